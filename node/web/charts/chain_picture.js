// The share-chain as a bar chart: one column per link with the link being mined at the right end,
// and below them the coin's blocks on which the links were mined.
import { make, partOf, rebuild, setText, syncChildren } from '../widgets/dom.js';
import { sharesOf } from '../widgets/parts.js';
import { ago, count, counted } from '../figures/units.js';

const LINKS_SHOWN = 40;

/**
 * A link of the chain, or the next one.
 * @typedef {Pick<Api['Links']['links'][number], 'id' | 'height' | 'grains' | 'tip_height'> &
 *     { time?: number, is_found_block?: boolean, isNext?: boolean }} Drawn
 */
/**
 * chosen: the id of a link. paidHeight: the height of the newest link whose credits the next block
 * pays; 0 if it pays none.
 * @typedef {{ now: number, job: Api['Status']['job'], chosen?: string, paidHeight: number }} Options
 */
/** @typedef {ReturnType<typeof makePicture>} Picture */

const NEXT = 'next'; // the id of the column of the next link

const LEGEND = [
    ['paid', 'paid by the pool’s next block'],
    ['waiting', 'credited, counts for later blocks'],
    ['next', 'shares for the next link'],
    ['found', 'block found here'],
];

function makeLegend() {
    const items = LEGEND.map(([kind, text]) => make('li', {},
        make('span', { class: `sample is-${kind}`, 'aria-hidden': 'true' }), text));
    return make('ul', { class: 'legend' }, ...items);
}

/**
 * @param {HTMLElement} parent
 * @param {(id: string) => void} onChoose - Called with the link of a clicked column.
 */
export function makePicture(parent, onChoose) {
    const columns = make('div', { class: 'columns' });
    const strip = make('div', { class: 'strip' });
    const plot = make('div', { class: 'plot', role: 'img' }, columns, strip);
    const scale = make('p', { class: 'scale' });
    const readout = make('p', { class: 'readout' });
    parent.replaceChildren(scale, plot, readout, makeLegend());
    const picture = { columns, strip, plot, scale, readout, now: 0,
                      all: /** @type {Drawn[]} */ ([]),
                      pointed: /** @type {string | null} */ (null) };
    columns.addEventListener('pointerover', (event) => point(picture, event.target));
    columns.addEventListener('pointerleave', () => point(picture, null));
    columns.addEventListener('click', (event) => {
        const id = columnAt(event.target);
        if (id !== null && id !== NEXT)
            onChoose(id);
    });
    return picture;
}

/** @param {EventTarget | null} target @returns {string | null} The id of the link there. */
function columnAt(target) {
    const column = target instanceof HTMLElement ? target.closest('.column') : null;
    return column instanceof HTMLElement ? column.dataset.key ?? null : null;
}

/** @param {Drawn} link @param {Options} options */
function columnClass(link, { paidHeight, chosen }) {
    const kind = link.isNext ? 'is-next' : link.height <= paidHeight ? 'is-paid' : 'is-waiting';
    return ['column', kind, link.is_found_block ? 'is-found' : '',
            link.id === chosen ? 'is-chosen' : ''].filter(Boolean).join(' ');
}

/** @param {Drawn} link @returns {number} The next link lacks its own share. */
function sizeOf(link) {
    return link.isNext ? link.grains : sharesOf(link);
}

/** @param {Picture} picture @param {Options} options */
function fillColumns(picture, options) {
    const most = Math.max(0, ...picture.all.map(sizeOf));
    syncChildren(picture.columns, picture.all, {
        key: (link) => link.id,
        create: () => make('div', {}, make('span', { class: 'column-bar' })),
        update: (column, link) => {
            column.className = columnClass(link, options);
            const height = `${(100 * sizeOf(link) / (most || 1)).toFixed(1)}%`;
            partOf(column, '.column-bar').style.height = height;
        },
    });
    setText(picture.scale, most === 0 ? '' : `Tallest column: ${counted(most, 'share')}`);
}

/** @param {Drawn[]} links */
function blockRuns(links) {
    /** @type {{ height: number, length: number }[]} */
    const runs = [];
    for (const link of links) {
        const last = runs.at(-1);
        if (last?.height === link.tip_height)
            last.length++;
        else
            runs.push({ height: link.tip_height, length: 1 });
    }
    return runs;
}

/** @param {Picture} picture */
function fillStrip({ strip, all }) {
    rebuild(strip, blockRuns(all), (runs) => runs.map((run) => {
        const isRoomy = run.length / LINKS_SHOWN > 0.09;
        const block = make('span', { class: `block${run.height % 2 === 0 ? ' is-even' : ''}` },
                           isRoomy ? String(run.height) : '');
        block.style.gridColumn = `span ${run.length}`;
        return block;
    }));
}

/** @param {Drawn[]} links */
function describe(links) {
    if (links.length === 0)
        return 'The share-chain has no link yet.';
    const shares = links.reduce((sum, link) => sum + sizeOf(link), 0);
    return `The newest ${links.length} links, heights ${links[0].height} to ` +
        `${links[links.length - 1].height}; together they include ${counted(shares, 'share')}.`;
}

/** @param {Drawn} link @param {number} now */
function describeLink(link, now) {
    if (link.isNext)
        return `Next link, ${count(link.height)}: ${counted(sizeOf(link), 'share')} so far, after ` +
            `block ${count(link.tip_height)}`;
    const block = link.is_found_block ? ', a block found here' : '';
    return `Link ${count(link.height)}: ${counted(sizeOf(link), 'share')}, found ` +
        `${ago(link.time ?? 0, now)}, after block ${count(link.tip_height)}${block}`;
}

/** @param {Picture} picture @param {EventTarget | null} target */
function point(picture, target) {
    picture.pointed = columnAt(target);
    showReadout(picture);
}

/** @param {Picture} picture */
function showReadout(picture) {
    const { all, pointed, now } = picture;
    const link = all.find((each) => each.id === pointed) ??
        all.findLast((each) => !each.isNext);
    setText(picture.readout, link ? describeLink(link, now) :
        'No link yet.');
}

/** @param {Picture} picture @param {Drawn[]} links - Oldest first. @param {Options} options */
export function fillPicture(picture, links, options) {
    const { job, now } = options;
    const shown = links.slice(-LINKS_SHOWN + 1);
    const next = job === null ? [] : [{ id: NEXT, isNext: true, height: job.link_height,
                                        grains: job.grains, tip_height: job.height - 1 }];
    picture.all = [...shown, ...next];
    picture.now = now;
    fillColumns(picture, options);
    fillStrip(picture);
    picture.plot.setAttribute('aria-label', describe(shown));
    showReadout(picture);
}
