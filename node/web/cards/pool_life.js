// The overview's card of the pool: its miners and nodes, the owner's place, and its latest work.
import { make, partOf, setText, syncChildren } from '../widgets/dom.js';
import { poolHashrateFigure, waitWords } from '../figures/odds.js';
import { fillFigures, linkLink, makeCard, makeFigures, sharesOf } from '../widgets/parts.js';
import { ago, AUX_MONEY, count, counted, OWN_MONEY, percent, shortlyAgo } from '../figures/units.js';

const LINKS_SHOWN = 9;
const EXACT_NODES_MAX = 20; // the node knows all nodes of a small pool, and estimates larger ones

/** @param {string | null} address - Of the owner. @returns {Paths} */
export function poolDocuments(address) {
    return { luck: 'luck', links: `links?limit=${LINKS_SHOWN}`, standings: 'standings?limit=1' +
        (address === null ? '' : `&address=${encodeURIComponent(address)}`) };
}

/** @param {Shown} documents @returns {Figure[]} The work since the pool's last block. */
function effortFigures({ status, luck }) {
    return !luck || status.income.has_estimates === false ? [] : [{
        label: 'Current effort', value: percent(luck.round.expected),
        note: `${luck.round.is_complete ? '' : 'or more '}of an average ${OWN_MONEY.chain()} block’s work` }];
}

/** @param {Shown} documents @returns {Figure[]} None for a pool without recorded work. */
function figuresOf(documents) {
    const { status, standings } = documents;
    const { network } = status;
    if (!standings?.count)
        return [];
    const { own } = standings;
    const nodes = network?.nodes ?? 1;
    const isEstimate = nodes > EXACT_NODES_MAX;
    return [
        ...effortFigures(documents),
        { label: 'Miners', value: count(standings.count), note: 'in the last 24 hours' },
        { label: 'Nodes', value: count(isEstimate ? Number(nodes.toPrecision(2)) : nodes),
          note: nodes === 1 ? 'this one' :
              `${isEstimate ? 'estimated; ' : ''}connected to ${counted(network?.peers ?? 0, 'other')}` },
        poolHashrateFigure(status, 'estimated'),
        ...(own === undefined ? [] : [{ label: 'Your place', value: `#${count(own.place)}`,
                                        note: `${percent(own.part)} of the work` }]),
    ];
}

/**
 * For the whole pool, because the blocks of every node pay every miner.
 * @param {Shown} documents
 * @param {number} now
 * @returns {string} Empty before the pool's first work.
 */
function paceWords({ status, luck }, now) {
    const { job } = status;
    if (!job?.expected_s)
        return '';
    const block = `${OWN_MONEY.chain()} block`;
    const [wait, auxWait] = [job, job.aux].map((each) => waitWords(status, each?.expected_s));
    const aux = auxWait && ` and a ${AUX_MONEY.chain()} block every ${auxWait}`;
    const last = luck?.round.last_block_at ?? null;
    const pace = wait && `The pool finds a ${block} every ${wait}${aux}, on average. `;
    return pace + (last === null ? `This node has seen no ${block} of the pool so far.` :
        `${pace ? 'It' : 'The pool'} found its last ${block} ${ago(last, now)}` +
            `${luck?.round.is_unconfirmed ? ' (unconfirmed)' : ''}.`);
}

function makeLinkTile() {
    return make('li', {}, make('a', {}, make('strong'), make('span', { class: 'link-shares' }),
                               make('span', { class: 'link-age' }),
                               make('span', { class: 'link-finder' })));
}

/**
 * @param {HTMLElement} tile
 * @param {Api['Links']['links'][number]} link
 * @param {string | null | undefined} own - The owner's address.
 * @param {number} now
 */
function fillLinkTile(tile, link, own, now) {
    const isOwn = link.address !== null && link.address === own;
    tile.className = isOwn ? 'is-own' : '';
    partOf(tile, 'a').setAttribute('href', linkLink(link.id));
    setText(partOf(tile, 'strong'), count(sharesOf(link)));
    setText(partOf(tile, '.link-shares'), sharesOf(link) === 1 ? 'share' : 'shares');
    setText(partOf(tile, '.link-age'), shortlyAgo(link.time, now));
    setText(partOf(tile, '.link-finder'), isOwn ? 'by you' : `…${(link.address ?? '').slice(-6)}`);
}

export function makePool() {
    const { card, body } = makeCard('pool', 'The pool');
    const [figures, pace] = [makeFigures('The pool'), make('p', { class: 'after' })];
    const strip = make('ol', { class: 'link-strip' });
    const links = make('div', { id: 'newest-links' }, make('h3', {}, 'Latest recorded work'), strip);
    body.append(figures, links, pace);
    /** @param {Shown} documents @param {number} now */
    const show = (documents, now) => {
        // The record of a node that mines solo is not that of the pool.
        const isApart = documents.status.job?.is_alone ?? false;
        setText(pace, paceWords(documents, now));
        card.hidden = isApart || pace.textContent === '';
        fillFigures(figures, figuresOf(documents));
        const newest = documents.links?.links ?? [];
        const most = Math.max(...newest.map(sharesOf)); // the largest link fills its tile
        links.hidden = newest.length === 0;
        syncChildren(strip, newest, {
            key: ({ id }) => id, create: makeLinkTile,
            update: (tile, link) => {
                fillLinkTile(tile, link, documents.own?.address, now);
                tile.style.setProperty('--level', `${Math.round(100 * sharesOf(link) / most)}%`);
            } });
    };
    return { card, show };
}
