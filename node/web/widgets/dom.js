// Builds and updates the page. Data is inserted as text, never as markup. Updates touch only
// elements that changed, which preserves selections and focus and keeps screen readers quiet.
import { exactTime } from '../figures/units.js';

const LONG = 30; // longest cell text that stays in one line

/** @type {WeakMap<Element, string>} */
const shown = new WeakMap(); // element -> its content as JSON

/**
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag
 * @param {Record<string, string>} [attributes]
 * @param {(Node | string)[]} children
 * @returns {HTMLElementTagNameMap[Tag]}
 */
export function make(tag, attributes = {}, ...children) {
    const element = document.createElement(tag);
    for (const [name, value] of Object.entries(attributes))
        element.setAttribute(name, value);
    element.append(...children);
    return element;
}

/**
 * @template {HTMLElement} [Kind=HTMLElement]
 * @param {string} id - Of an element that the page always has.
 * @returns {Kind}
 */
export function byId(id) {
    return /** @type {Kind} */ (document.getElementById(id));
}

/**
 * @param {Element} root
 * @param {string} selector - Of an element that the root always has.
 * @returns {HTMLElement}
 */
export function partOf(root, selector) {
    return /** @type {HTMLElement} */ (root.querySelector(selector));
}

/** @param {Element} element @param {string} text */
export function setText(element, text) {
    if (element.textContent !== text)
        element.textContent = text;
}

/** @param {HTMLElement} element @param {Tone} tone */
export function setTone(element, tone) {
    if (element.dataset.tone !== tone)
        element.dataset.tone = tone;
}

/**
 * Replaces the children of the element if the content has changed.
 * @template T
 * @param {Element} element
 * @param {T} content - Compared as JSON.
 * @param {(content: T) => Iterable<Node | string>} build - Makes the new children.
 */
export function rebuild(element, content, build) {
    const text = JSON.stringify(content);
    if (shown.get(element) === text)
        return;
    shown.set(element, text);
    element.replaceChildren(...build(content));
}

/**
 * Keeps one child per item, in the order of the items, and reuses existing children.
 * @template T
 * @param {Element} parent
 * @param {T[]} items
 * @param {{ key: (item: T) => string | number, create: (item: T) => HTMLElement,
 *     update: (child: HTMLElement, item: T) => void }} options
 */
export function syncChildren(parent, items, options) {
    const { key, create, update } = options;
    const present = /** @type {HTMLElement[]} */ ([...parent.children]);
    const old = new Map(present.map((child) => [child.dataset.key, child]));
    let place = parent.firstElementChild;
    for (const item of items) {
        const name = String(key(item));
        let child = old.get(name);
        if (child === undefined) {
            child = create(item);
            child.dataset.key = name;
        }
        old.delete(name);
        if (child === place)
            place = place.nextElementSibling;
        else
            parent.insertBefore(child, place);
        update(child, item);
    }
    for (const child of old.values())
        child.remove();
}

/**
 * An address or hash. The whole text can be copied and read out; if room is short, its middle is
 * cut off and its end stays visible.
 * @param {string} text
 */
function makeId(text) {
    const id = make('span', { class: 'id', title: text });
    id.append(make('span', { class: 'id-head' }, text.slice(0, -6)),
              make('span', { class: 'id-tail' }, text.slice(-6)));
    return id;
}

/**
 * A time in words with the exact time as tooltip.
 * @param {string} words
 * @param {number | null} [seconds] - Since 1970; 0 or null for none.
 * @returns {HTMLElement | string}
 */
export function makeTime(words, seconds) {
    if (!seconds)
        return words;
    return make('time', { datetime: new Date(seconds * 1000).toISOString(),
                          title: exactTime(seconds) }, words);
}

/** @param {number} part */
export function makeBar(part) {
    const fill = make('span', { class: 'bar-fill' });
    fill.style.width = `${Math.min(100, Math.max(0, part * 100)).toFixed(2)}%`;
    return make('span', { class: 'bar', 'aria-hidden': 'true' }, fill);
}

/** @param {string | undefined} href @param {Node | string} child */
function inLink(href, child) {
    return href === undefined ? child : make('a', { href }, child);
}

/**
 * A button for followActions (forms.js). `about` names its subject for screen readers.
 * @param {Action} action
 */
function makeAction({ action, label, about, data }) {
    return make('button', { class: 'action', type: 'button', 'data-action': action,
                            'data-about': data, 'aria-label': `${label} ${about}` }, label);
}

/** @param {Cell} content */
export function* cellChildren(content) {
    if (content.main !== undefined)
        yield make('span', { 'data-tone': content.tone ?? 'none', ...(content.main.length > LONG ?
            { class: 'main is-long', title: content.main } : { class: 'main' }) },
                   inLink(content.href, makeTime(content.main, content.time)));
    if (content.mainId !== undefined)
        yield make('span', { class: 'main' }, inLink(content.href, makeId(content.mainId)));
    if (content.bar !== undefined)
        yield makeBar(content.bar);
    if (content.note !== undefined)
        yield make('span', { class: 'note' }, makeTime(content.note, content.noteTime));
    if (content.noteId !== undefined)
        yield make('span', { class: 'note' }, makeId(content.noteId));
    for (const action of content.actions ?? [])
        yield makeAction(action);
}

// For requests that change the node. Behind a proxy, it shows that the request comes from this page,
// and sets the path of the session cookie (node/io/http/guard.c).
export const BASE_HEADER = { 'X-Shoal-Base': location.pathname.replace(/[^/]*$/, '') };
