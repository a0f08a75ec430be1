// Turns a page of the manual into elements. It knows the Markdown that docs/ uses: headings,
// paragraphs, lists of one level, tables, code, emphasis, links and pictures. HTML stays text.
import { make } from '../widgets/dom.js';
import { anchorOf } from './pages.js';

/** @typedef {(target: string) => string | null} Resolve - The address of a link; null: no link. */

const INLINE = /`([^`]+)`|\*\*(.+?)\*\*|\*([^*]+)\*|\[([^\]]+)\]\(([^)]+)\)|<(https?:[^>]+)>/g;
// Code, a heading, or the lines up to an empty one or to code.
const BLOCK = /^ *```.*\n([^]*?)^ *```$|^(#+) (.+)$|^(.+(?:\n(?! *```).+)*)/gm;
const COMMENT = /^ *<!--[^]*?-->$/gm;
const PICTURE = /^ *!\[([^\]]*)\]\(([^)]+)\)/;
const ITEM = /^(?:-|\d+\.) /m;

/** @param {RegExpMatchArray} match - Of INLINE. @param {Resolve} resolve */
function makeSpan([, code, strong, emphasis, words, target, url], resolve) {
    if (code !== undefined)
        return make('code', {}, code);
    if (strong !== undefined || emphasis !== undefined)
        return make(strong === undefined ? 'em' : 'strong', {}, ...inline(strong ?? emphasis, resolve));
    const href = resolve(target ?? url);
    const children = url === undefined ? inline(words, resolve) : [url];
    return href === null ? make('span', {}, ...children) :
        make('a', { href, rel: 'noreferrer' }, ...children);
}

/** @param {string} lines @param {Resolve} resolve @returns {(HTMLElement | string)[]} */
function inline(lines, resolve) {
    const text = lines.trim().replace(/\s*\n\s*/g, ' ');
    const children = [];
    let at = 0;
    for (const match of text.matchAll(INLINE)) {
        children.push(text.slice(at, match.index), makeSpan(match, resolve));
        at = (match.index ?? 0) + match[0].length;
    }
    return [...children, text.slice(at)];
}

/** @param {string} lines @param {Resolve} resolve */
function makeTable(lines, resolve) {
    const [head, , ...rows] = lines.split('\n').map((line) =>
        line.split(/(?<!\\)\|/).slice(1, -1).map((cell) => cell.trim().replaceAll('\\|', '|')));
    // On a phone, each cell stands below the label of its column.
    const makeRow = (/** @type {string[]} */ cells) => make('tr', {}, ...cells.map((cell, i) =>
        make('td', { 'data-label': head[i].replaceAll('`', '') }, ...inline(cell, resolve))));
    return make('table', {},
        make('thead', {}, make('tr', {}, ...head.map((cell) =>
            make(cell === '' ? 'td' : 'th', {}, ...inline(cell, resolve))))),
        make('tbody', {}, ...rows.map(makeRow)));
}

/** @param {string} lines @param {Resolve} resolve */
function makeText(lines, resolve) {
    const picture = lines.match(PICTURE);
    if (picture !== null) {
        const src = resolve(picture[2]) ?? '';
        return make('p', {}, make('a', { href: src, target: '_blank' }, make('img', { src, alt: picture[1] })),
                    ...inline(lines.slice(picture[0].length), resolve));
    }
    if (lines.startsWith('    '))
        return make('pre', { tabindex: '0' }, lines.replace(/^ {4}/gm, ''));
    if (lines.startsWith('|'))
        return makeTable(lines, resolve);
    if (lines.search(ITEM) !== 0)
        return make('p', {}, ...inline(lines, resolve));
    const items = lines.split(ITEM).slice(1).map((item) => make('li', {}, ...inline(item, resolve)));
    return lines.startsWith('-') ? make('ul', {}, ...items) :
        make('ol', { start: String(parseInt(lines, 10)) }, ...items);
}

/**
 * A heading has its anchor in `data-anchor`.
 * @param {string} text
 * @param {Resolve} resolve
 * @returns {HTMLElement[]}
 */
export function makeMarkdown(text, resolve) {
    return [...text.replace(COMMENT, '').matchAll(BLOCK)].map(([, code, level, title, lines]) => {
        if (code !== undefined)
            return make('pre', { tabindex: '0' }, code);
        if (level === undefined)
            return makeText(lines, resolve);
        return make(level.length > 2 ? 'h3' : 'h2', { 'data-anchor': anchorOf(title) },
                    ...inline(title, resolve));
    });
}
