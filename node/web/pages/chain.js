// The share-chain: a picture of its newest links, the content of one link, and a table of all
// links.
import { fillPicture, makePicture } from '../charts/chain_picture.js';
import { make } from '../widgets/dom.js';
import { fillLink, makeLink } from '../charts/link_picture.js';
import { fillPager, makePager, pathAt } from '../widgets/pager.js';
import { fillFigures, makeCard, makeFigures, linkLink, payeeCell, setLead, sharesOf, showProblem }
    from '../widgets/parts.js';
import { fillPlace, makeTablePlace } from '../widgets/table.js';
import { poolHashrateFigure } from '../figures/odds.js';
import { ago, count, counted, duration } from '../figures/units.js';

const LIST = 'links?limit=12';

/** @typedef {Api['Links']['links'][number]} Link */

const STEPS = [
    ['Share', 'Your miner’s proof of work.'],
    ['Recorded share', 'A harder share, also called a grain. Every node checks and stores it.'],
    ['Link', 'A still harder share. It adds the latest recorded shares to the share-chain.'],
    ['Block', 'A share hard enough for the coin’s own chain. It pays for recent shares (PPLNS).'],
];

const DRAWN = 'Every block pays large miners their exact part. Small miners are drawn by lot, and ' +
    'get the same on average.';

function makeSteps() {
    return make('ol', { class: 'ladder' }, ...STEPS.map(([name, text]) => make('li', {},
        make('strong', {}, name), ' ', make('span', {}, text))));
}

/** @type {Column<Link & Now>[]} */
const linkColumns = [
    { label: 'Link', kind: 'number', cell: (link) => ({
        main: count(link.height), href: linkLink(link.id) }) },
    { label: 'Found', kind: 'text', cell: (link) => ({
        main: ago(link.time, link.now), time: link.time }) },
    { label: 'Shares', kind: 'number', cell: (link) => ({ main: count(sharesOf(link)) }) },
    { label: 'After block', kind: 'number', isMinor: true, cell: (link) => ({
        main: count(link.tip_height), note: link.is_found_block ? 'block found here' : '' }) },
    { label: 'Found by', kind: 'wide', isMinor: true, cell: (link) => payeeCell(link) },
];

/** @param {Link[]} links */
function spacingOf(links) {
    const seconds = links[0].time - links[links.length - 1].time;
    return links.length > 1 ? seconds / (links.length - 1) : null;
}

/** @param {Shown} documents @param {number} now @returns {Figure[]} */
function figures({ status, links }, now) {
    const { tip } = status;
    const spacing = links === null || links.links.length === 0 ? null : spacingOf(links.links);
    return [
        { label: 'Newest link', value: count(tip.height),
          note: tip.height === 0 ? 'none yet' : `found ${ago(tip.time, now)}` },
        { label: 'Time between links', value: spacing === null ? 'unknown' : duration(spacing),
          note: 'average of the newest links' },
        { label: 'For the next link', value: counted(status.job?.grains ?? 0, 'share'),
          note: `${counted(status.counts.shares_loose, 'share')} not yet credited` },
        poolHashrateFigure(status, 'all nodes together'),
    ];
}

/** @param {Shown} documents */
function paidHeight({ payouts }) {
    const next = payouts?.next_block ?? null;
    return next === null || next.is_solo ? 0 : next.window.link_height;
}

/** @type {Page} */
export const chain = {
    section: '#/chain',
    keepsOpen: true,
    title: () => 'Share-chain',
    documents: (id, { links, status }, places) => {
        // Before the first link the tip is the genesis, which has no document.
        const newest = links?.links[0]?.id ??
            (status && status.tip.height > 0 ? status.tip.id : undefined);
        const shown = id !== '' ? id : newest;
        return { links: 'links', list: pathAt(LIST, places, 'links'), payouts: 'payouts?limit=1',
                 ...(shown === undefined ? {} : { link: `links/${encodeURIComponent(shown)}` }) };
    },

    make(root, context) {
        const top = makeFigures('At a glance');
        const map = makeCard('picture', 'Newest links', 'One column per link, above the coin’s blocks.');
        const inside = makeCard('inside', 'Inside a link');
        const list = makeCard('links', 'All links');
        const steps = makeCard('steps', 'From share to payout');
        steps.body.append(makeSteps(), make('p', { class: 'after exactness' }, DRAWN));
        root.append(make('p', { class: 'lead' }, 'The pool records its shares in batches, called links.'),
                    top, map.card, inside.card, steps.card, list.card);
        const picture = makePicture(map.body, (id) => { location.hash = linkLink(id); });
        const link = makeLink(inside.body);
        const place = makeTablePlace(list.body, 'Links of the share-chain', linkColumns);
        const pager = makePager(list.body, 'links', 'Pages of links');
        return (documents) => {
            const now = context.now();
            const links = documents.links?.links ?? [];
            const chosen = context.parameter || links[0]?.id;
            fillFigures(top, figures(documents, now));
            fillPicture(picture, links.toReversed(), { now, job: documents.status.job, chosen,
                                          paidHeight: paidHeight(documents) });
            showProblem(inside, chosen === undefined ? null :
                context.problem(`links/${encodeURIComponent(chosen)}`));
            if (documents.link)
                fillLink(link, inside, documents.link, { now, isNewest: context.parameter === '' });
            else if (chosen === undefined)
                setLead(inside, 'No link yet.');
            if (documents.list === null)
                return;
            fillPlace(place, documents.list.links.map((each) => ({ ...each, now })), {
                key: (each) => each.id, empty: 'No link yet.' });
            fillPager(pager, context.places, documents.list.next);
        };
    },
};
