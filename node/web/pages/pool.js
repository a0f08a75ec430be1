// The pool: its hashrate, how often it finds blocks, the payouts of its next block, and its public
// nodes.
import { fillChart, makeChart } from '../charts/time_series.js';
import { make } from '../widgets/dom.js';
import { poolHashrateFigure, waitWords } from '../figures/odds.js';
import { fillFigures, makeCard, makeChoice, makeFigures, markChoice, minerLink, nameOf,
         namesByAddress, payeeCell, setLead, setTitle, showProblem } from '../widgets/parts.js';
import { fillPager, hrefOf, makePager, pathAt, startOf } from '../widgets/pager.js';
import { makePublicNodes } from '../cards/public_nodes.js';
import { smoothed } from '../charts/smoothing.js';
import { fillPlace, makeTablePlace } from '../widgets/table.js';
import { AUX_MONEY, counted, epochWords, hashrate, OWN_MONEY, percent, sentence }
    from '../figures/units.js';

const PAGE_ROWS = 12;

/** @typedef {import('../figures/units.js').Money} Money */
/** @typedef {NonNullable<Api['Payouts']['aux']>} Payouts - Of one coin. */
/** @typedef {Api['Window']['payees'][number]} Payee */

/**
 * @param {Money} money - Of the coin.
 * @param {{ expected_s: number | null, value_sats: string, is_solo: boolean, outputs: number }} job
 * @param {Api['Status']} status
 * @returns {Figure[]}
 */
function blockFigures(money, job, status) {
    const { value_sats: sats, is_solo: isSolo, outputs } = job;
    const wait = waitWords(status, job.expected_s);
    return [
        ...(wait === '' ? [] :
            [{ label: `Finds a ${money.chain()} block every`, value: wait, note: 'on average' }]),
        { label: `The next ${money.chain()} block pays`, value: money.roughly(Number(sats)),
          worth: money.worth(sats),
          note: isSolo ? 'all to its finder' : `to ${counted(outputs, 'address', 'addresses')}` },
    ];
}

/** @param {Api['Status']} status @returns {Figure[]} */
function figuresOf(status) {
    const { job } = status;
    const aux = job?.aux ?? null;
    const isBehind = aux === null || aux.height === null || aux.is_stale;
    const note = job?.is_alone ? 'from recorded work; this node now mines solo' : 'all nodes together';
    return [poolHashrateFigure(status, note),
            ...(job === null ? [] : blockFigures(OWN_MONEY, job, status)),
            ...(isBehind ? [] : blockFigures(AUX_MONEY, aux, status))];
}

// The pool's hashrate; the page address stores the time span: "#/pool?span=week".

const SPANS = [['hour', 'Hour'], ['day', 'Day'], ['week', 'Week'], ['window', 'PPLNS window']];

/** @param {URLSearchParams} places */
function spanOf(places) {
    const chosen = places.get('span');
    return SPANS.find(([name]) => name === chosen)?.[0] ?? 'hour';
}

/**
 * @param {{ chart: import('../charts/time_series.js').Chart, spans: HTMLElement }} parts
 * @param {Shown} documents
 * @param {URLSearchParams} places
 * @param {number} now
 */
function showHashrate({ chart, spans }, { hashrates }, places, now) {
    markChoice(spans, spanOf(places), (name) => hrefOf(places, 'span', [name]));
    if (hashrates === null)
        return;
    const { ends_at: end, step_s: step } = hashrates;
    const values = smoothed(hashrates.hashrates.map((value) => ({
        seconds: step, hashes: value * step, shares: hashrates.step_links })));
    fillChart(chart, values.map((value, i, { length }) => ({
        at: end - (length - 1 - i) * step, seconds: step, value })), Math.floor(now / step) * step);
}

/** @param {Payee & { isPaying: boolean }} row @param {Money} money @returns {Cell} */
function payoutCell({ isPaying, amount_sats: sats = '0', expected_sats: expected }, money) {
    const usual = money.roughly(Number(expected));
    if (!isPaying)
        return { main: 'not yet', note: expected === '0' ? '' : `later about ${usual}` };
    return { main: sats === '0' ? 'not this time' : money.amount(sats),
             note: money.roughly(Number(sats)) === usual ? '' : `${usual} on average` };
}

/**
 * @param {Money} money - Of the coin.
 * @returns {Column<Payee & { isPaying: boolean, name: string, owner: string | null }>[]}
 */
function payoutColumnsOf(money) {
    return [
        { label: 'Paid to', kind: 'wide', cell: (row) => ({
            ...payeeCell(row, row.name), href: minerLink(row.owner) }) },
        { label: 'Part of the work', kind: 'number', isMinor: true, cell: (row) => ({
            main: percent(row.part), bar: row.part,
            note: row.isPaying ? `with the newest work: ${percent(row.upcoming_part ?? 0)}` : '' }) },
        { label: 'Payout', kind: 'number', cell: (row) => payoutCell(row, money) },
    ];
}

/** @param {Payouts} payouts @param {Api['Status']} status */
function payoutLead({ next_block: next, upcoming }, status) {
    if (next === null)
        return 'This node does not mine for the pool yet.';
    if (status.job === null || !['own', undefined].includes(status.choice?.supply))
        return `${status.choice?.reason ?? 'This node does not mine for the pool now.'} Its last plan:`;
    if (next.is_solo && upcoming.payees.length === 0)
        return sentence(next.explanation);
    return `${sentence(next.explanation)} ${next.is_solo ? 'Work recorded so far:' :
        `New work counts after ${epochWords()}.`}`;
}

/**
 * @param {Known['addresses']} addresses - Its first page has the largest miners.
 * @param {string | null} address - The address of a payee.
 * @returns {number | undefined} The number of its workers here, if known.
 */
function workersOf(addresses, address) {
    const miner = addresses?.addresses.find((each) => each.address === address);
    return miner && miner.workers_count - miner.workers_away;
}

/**
 * @param {HTMLElement} root
 * @param {string} id - Also the name of its list in the page address.
 * @param {Money} money - Of the coin.
 * @returns {(payouts: Payouts | null | undefined, documents: Shown, places: URLSearchParams,
 *     problem?: { detail: string } | null) => void}
 */
function makePayouts(root, id, money) {
    const card = makeCard(id, 'Payouts');
    const place = makeTablePlace(card.body, 'Payouts of the pool’s next block',
                                 payoutColumnsOf(money));
    const pager = makePager(card.body, id, `Pages of ${money === AUX_MONEY ? 'second-coin ' : ''}payouts`);
    root.append(card.card);
    return (payouts, { miners, addresses, status }, places, problem = null) => {
        card.card.hidden = !payouts && !problem;
        showProblem(card, problem);
        if (!payouts)
            return;
        const names = namesByAddress(miners?.miners ?? []);
        const { next_block: next, upcoming } = payouts;
        const isPaying = next !== null && !next.is_solo;
        const { payees, payees_count: total } = isPaying ? next.window : upcoming;
        const rows = payees.map((row) => {
            // A payee of the auxiliary chain has no page: its row leads to the address beside it.
            const owner = money === AUX_MONEY ? row.beside?.[0]?.address ?? null : row.address;
            return { ...row, owner, isPaying,
                     name: nameOf(names, { address: owner }, workersOf(addresses, owner)) };
        });
        // An empty card for the second coin would only repeat the first coin's card.
        card.card.hidden = money === AUX_MONEY && total === 0;
        setTitle(card, `Payouts of the pool’s next ${money.chain()} block`);
        setLead(card, payoutLead(payouts, status));
        fillPlace(place, rows, {
            key: (row) => row.script, empty: total === 0 ? 'No work recorded yet.' : '' });
        const end = Number(startOf(places, id) ?? 0) + PAGE_ROWS;
        fillPager(pager, places, end < total ? end : null);
    };
}

/** @param {URLSearchParams} places */
function payoutsPath(places) {
    return pathAt(pathAt(`payouts?limit=${PAGE_ROWS}`, places, 'payouts'), places, 'aux-payouts', 'aux_from');
}

/** @type {Page} */
export const pool = {
    section: '#/pool',
    title: () => 'Pool',
    documents: (parameter, known, places) => ({
        miners: 'miners', addresses: 'addresses?limit=25',
        payouts: payoutsPath(places),
        hashrates: `hashrate?span=${spanOf(places)}`, publicNodes: 'public-nodes' }),

    make(root, context) {
        const figures = makeFigures('At a glance', 'of-three');
        const card = makeCard('hashrate', 'Pool hashrate', 'Estimated from recorded shares.');
        const spans = makeChoice('Time span', SPANS);
        const plot = make('div', {});
        card.body.append(spans, plot);
        const chart = makeChart(plot, { label: 'Pool hashrate', unit: hashrate,
                                        empty: 'The pool has too few shares for this chart.' });
        root.append(figures);
        const showOwn = makePayouts(root, 'payouts', OWN_MONEY);
        const showAux = makePayouts(root, 'aux-payouts', AUX_MONEY);
        const publicNodes = makePublicNodes();
        root.append(card.card, publicNodes.card);
        return (documents) => {
            publicNodes.show(documents.publicNodes);
            fillFigures(figures, figuresOf(documents.status));
            showOwn(documents.payouts, documents, context.places, context.problem(payoutsPath(context.places)));
            showAux(documents.payouts?.aux, documents, context.places);
            showHashrate({ chart, spans }, documents, context.places, context.now());
        };
    },
};
