// The content of a link: a square for each grain in the colour of its miner, a legend of the
// miners, and a table of the grains. Grains and miners link to their pages.
import { make, rebuild, syncChildren } from '../widgets/dom.js';
import { minerLink, payeeCell, setLead, setTitle, shareLink, sharesOf } from '../widgets/parts.js';
import { fillTable, makeTable } from '../widgets/table.js';
import { ago, bareAddress, count, counted, difficulty, percent } from '../figures/units.js';

const COLOURS = 6;

/** @typedef {Api['Link']['included'][number]} Grain */
/** @typedef {{ address: string | null, part: number, colour: number }} Miner */
/** @typedef {ReturnType<typeof makeLink>} View */

/** @type {Column<Grain>[]} */
const grainColumns = [
    { label: 'Share', kind: 'wide', cell: ({ id }) => ({ mainId: id, href: shareLink(id) }) },
    { label: 'Found by', kind: 'wide', cell: (grain) => payeeCell(grain) },
    { label: 'Work', kind: 'number', cell: ({ weight }) => ({
        main: `${difficulty(Number(weight))} hashes` }) },
];

/** @param {HTMLElement} parent */
export function makeLink(parent) {
    const squares = make('div', { class: 'grains', role: 'img', 'aria-label': 'Loading' });
    const miners = make('ul', { class: 'legend of-miners' });
    const own = make('a', {}, 'All details of this link');
    const table = makeTable('Shares of the link', grainColumns);
    const details = make('details', {}, make('summary', {}, 'Show as table'), table.table);
    own.hidden = details.hidden = true;
    const view = { squares, miners, own, table, details, grains: /** @type {Grain[]} */ ([]) };
    squares.addEventListener('click', ({ target }) => {
        if (target instanceof HTMLElement && target.title !== '')
            location.hash = shareLink(target.title);
    });
    details.addEventListener('toggle', () => fillDetails(view));
    parent.replaceChildren(squares, miners, make('p', { class: 'after' }, own), details);
    return view;
}

/** @param {View} view */
function fillDetails({ details, table, grains }) {
    if (details.open)
        fillTable(table, grains, ({ id }) => id);
}

/**
 * The miners of the grains, the largest first. Miners without a colour of their own share the last.
 * @param {Grain[]} grains
 */
function minersOf(grains) {
    /** @type {Map<string | null, number>} */
    const weights = new Map();
    for (const { address, weight } of grains)
        weights.set(address, (weights.get(address) ?? 0) + Number(weight));
    const sum = [...weights.values()].reduce((all, weight) => all + weight, 0);
    const sorted = [...weights].sort((a, b) => b[1] - a[1]).map(([address, weight]) => ({
        address, part: sum > 0 ? weight / sum : 0 }));
    const some = sorted.length > COLOURS ? sorted.slice(0, COLOURS - 1) : sorted;
    return some.map((miner, i) => ({ ...miner, colour: i + 1 }));
}

/** @param {Miner} miner */
function* minerChildren({ address, part, colour }) {
    yield make('span', { class: `sample is-colour-${colour}`, 'aria-hidden': 'true' });
    const words = address ? bareAddress(address) : 'script without an address';
    yield address ? make('a', { href: minerLink(address), class: 'short-id', title: address },
                         `${words.slice(0, 10)}…${words.slice(-6)}`) : words;
    yield percent(part);
}

/** @param {Grain[]} grains @param {Miner[]} miners */
function describe(grains, miners) {
    return grains.length === 0 ? 'No other shares' : `${counted(grains.length, 'other share')} by work: ` +
        miners.map(({ address, part }) =>
            `${address ?? 'script without an address'} ${percent(part)}`).join(', ');
}

/**
 * @param {View} view
 * @param {Card} card
 * @param {Api['Link']} document_
 * @param {{ now: number, isNewest: boolean }} options - isNewest: no link is selected.
 */
export function fillLink(view, card, document_, { now, isNewest }) {
    const grains = document_.included;
    const miners = minersOf(grains);
    const colours = new Map(miners.map(({ address, colour }) => [address, colour]));
    setTitle(card, `Inside link ${count(document_.height)}` +
        (isNewest ? ', the newest' : ''));
    setLead(card, `${counted(sharesOf({ grains: grains.length }), 'share')}: the link itself, found ` +
        `${ago(document_.time, now)}${grains.length === 0 ? '' : ', and these, coloured by miner'}.`);
    rebuild(view.squares, grains.map(({ id, address }) => ({
        id, colour: colours.get(address) ?? COLOURS })), (all) => all.map(({ id, colour }) =>
                make('span', { class: `grain is-colour-${colour}`, title: id })));
    view.squares.setAttribute('aria-label', describe(grains, miners));
    view.own.setAttribute('href', shareLink(document_.id));
    view.own.hidden = false;
    view.grains = grains;
    view.details.hidden = grains.length === 0;
    fillDetails(view);
    syncChildren(view.miners, miners, {
        key: ({ address }) => String(address),
        create: () => make('li'),
        update: (li, miner) => rebuild(li, miner, minerChildren),
    });
}
