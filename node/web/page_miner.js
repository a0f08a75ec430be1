// The page of one payout address: its workers, its payouts so far and what it can expect.
import { make, rebuild, setText, setTone } from './dom.js';
import { bestOf, closeness, earningFigures, oddsWords, pathOf, paymentsPathOf, powerPathOf,
         stateOf } from './earnings.js';
import { followActions, makeOutcome } from './forms.js';
import { makeHistory } from './history_chart.js';
import { rejectionWords } from './page_miners.js';
import { fillPager, makePager, pathAt } from './pager.js';
import { blockLink, fateOf, fillFigures, makeCard, makeFigures, makeLookup, makePair, setLead,
         setTitle, shareLink, showProblem, titleOf, troubleOf } from './parts.js';
import { makePower } from './power.js';
import { hasRole } from './roles.js';
import { subscriptionWords } from './settings_notifications.js';
import { fillPlace, makeTablePlace } from './table.js';
import { ago, amount, AUX_MONEY, count, counted, OWN_MONEY, percent, sentence } from './units.js';
import { fillWorkers, makeWorkers, removalDeed } from './workers.js';

const ROWS_SHOWN = 10;
const SHORT_ID = 8; // digits that tell shares apart

/** @typedef {NonNullable<Api['Address']['aux']>} Aux */
/** @typedef {ReturnType<typeof makeParts>} Parts */

/** @param {string} address */
function sharesPathOf(address) {
    return `shares?limit=10&address=${encodeURIComponent(address)}`;
}

/**
 * The status sentence of the page. It shows the node's alarm first, if there is one.
 * @param {Shown} documents
 * @param {Api['Address']} miner
 * @param {number} now - The node's clock, in seconds.
 * @returns {Sentence}
 */
function stateOfMiner(documents, miner, now) {
    const { tone, text, advice = '' } = stateOf(miner, now);
    const trouble = troubleOf(documents);
    if (trouble !== null)
        return { tone: trouble.tone, text: `${trouble.text} ${text}` };
    return { tone, text: tone === 'ok' ? `Working: ${text}` : text + advice };
}

/**
 * Orphaned blocks pay nothing, nor do blocks that no daemon has accepted yet.
 * @param {{ place: string | null }} block
 */
function isPaid({ place }) {
    return place === 'in_chain' || place === 'mature';
}

/** @param {Api['Address']} miner @param {number} now @returns {Figure[]} */
function efforts(miner, now) {
    const found = miner.best_at === null ? '' : `found ${ago(miner.best_at, now)}`;
    return [
        { label: 'Best share', value: bestOf(miner),
          note: [closeness(miner.earnings), found].filter(Boolean).join('; ') },
        { label: 'Shares', value: `${count(miner.shares.accepted ?? 0)} accepted`,
          note: rejectionWords(miner) },
    ];
}

/**
 * Explains the payout: exact, or drawn for small miners. is_exact is null if neither applies.
 * @param {Api['Address']} miner
 */
function exactness({ window, is_exact: isExact, next_block_sats: sats, explanation }) {
    const now = isExact || sats === '0' ? '' : ` The next block would pay ${amount(sats)}.`;
    if (!(window.part > 0) || isExact === null)
        return ['', `${sentence(explanation)}${now}`];
    return [isExact ? 'Exact. ' : 'Drawn by lot. ',
            `Your share of the work is ${percent(window.part)}. ${sentence(explanation)}${now}`];
}

/**
 * @param {import('./units.js').Money} money - Of the coin.
 * @returns {Column<Api['Address']['paid'][number] & Now>[]} The columns of past payouts.
 */
function paidColumnsOf(money) {
    return [
        { label: 'Block', kind: 'number', cell: (paid) => ({
            main: count(paid.height), href: blockLink(paid.id) }) },
        { label: 'Found', kind: 'text', cell: (paid) => ({
            main: ago(paid.found_at, paid.now), time: paid.found_at }) },
        { label: 'State', kind: 'text', isMinor: true, cell: (paid) =>
            fateOf({ fate: null, ...paid }) },
        { label: 'Amount', kind: 'number', cell: (paid) => ({
            main: money.amount(paid.amount_sats), note: paid.is_solo ? 'solo block' : '' }) },
    ];
}

/**
 * Every auxiliary address in the shares of this payout address. One that its owner does not know
 * was put there by the operator of a node.
 * @type {Column<Aux['addresses'][number]>[]}
 */
const auxColumns = [
    { label: 'Address', kind: 'wide', cell: ({ address, script }) => ({
        mainId: address ?? script,
        href: address === null ? undefined :
            `#/payments/${encodeURIComponent(address)}?coin=aux` }) },
    { label: 'Part of your work', kind: 'number', cell: ({ part }) => ({
        main: percent(part), bar: part }) },
    { label: 'Next block', kind: 'number', cell: (row) => ({
        main: AUX_MONEY.amount(row.next_block_sats),
        note: `on average ${AUX_MONEY.roughly(Number(row.expected_sats))}` }) },
];

/** @type {Column<Api['SharesPage']['shares'][number] & Now>[]} */
const shareColumns = [
    { label: 'Share', kind: 'text', cell: ({ id }) => ({
        main: id.slice(0, SHORT_ID), href: shareLink(id) }) },
    { label: 'Found', kind: 'text', cell: (share) => (share.time === null ?
        { main: 'some time ago' } : { main: ago(share.time, share.now), time: share.time }) },
    { label: 'Counted', kind: 'text', cell: (share) => (share.credited_height === null ?
        { main: 'not yet', tone: 'idle' } : { main: 'yes', tone: 'ok' }) },
];

/** @param {HTMLElement} root @param {string} address */
function makeParts(root, address) {
    const parts = {
        whole: make('p', { class: 'whole-id' }, address),
        lookup: makeLookup(),
        verdict: make('p', { class: 'verdict', id: 'verdict', 'data-tone': 'idle' }),
        figures: makeFigures('At a glance', 'of-three'),
        odds: make('p', { class: 'after', id: 'odds' }),
        next: makeCard('expected', 'Your payout'),
        aux: makeCard('aux', ''),
        power: makeCard('power', 'Power'),
        chart: makeCard('history', 'Your hashrate here'),
        workers: makeCard('workers', 'Workers'),
        shares: makeCard('shares', 'Your recorded work', 'Your best shares, checked and stored ' +
            'by every node of the pool. They decide your payouts.'),
        paid: makeCard('paid', 'Blocks that paid you', 'Each block pays you directly. The coins ' +
            'can be spent after 100 confirmations.'),
    };
    root.append(parts.whole, parts.verdict, parts.figures, parts.odds, parts.workers.card,
                parts.power.card, parts.chart.card, parts.next.card, parts.aux.card,
                makePair(parts.paid, parts.shares), parts.lookup);
    return parts;
}

/** @param {Api['Address']} miner */
function pendingWords({ pending, window, paid }) {
    const credited = Number(pending.credited);
    const total = credited + Number(window.weight);
    const loose = pending.loose_count === 0 ? '' :
        ` Waiting to be counted: ${counted(pending.loose_count, 'new share')}.`;
    if (!(total > 0) && paid.some(isPaid))
        return `All earlier work of this address has been paid.${loose}`;
    if (!(total > 0))
        return 'No work is recorded for this address yet. A small miner can need hours for its ' +
            `first record.${loose}`;
    return `${percent(1 - credited / total)} of your recent work counts for the next block. The ` +
        `other ${percent(credited / total)} counts within six blocks.${loose}`;
}

/**
 * @param {Card} card
 * @returns {(miner: Api['Address'], status: Api['Status'], now: number) => void}
 */
function makeAux(card) {
    const advice = make('p', { class: 'after exactness' });
    const addresses = make('div', {});
    const blocks = make('div', {});
    card.body.append(advice, addresses, blocks);
    const place = makeTablePlace(addresses, 'Your addresses on the auxiliary chain', auxColumns);
    const paid = makeTablePlace(blocks, 'Blocks of the auxiliary chain that paid you',
                                paidColumnsOf(AUX_MONEY));
    return ({ aux }, status, now) => {
        card.card.hidden = aux === undefined;
        if (aux === undefined)
            return;
        const { aux_chain: chain } = status.pool;
        setTitle(card, titleOf(chain ?? '', 'your payout'));
        setLead(card, aux.addresses.length === 0 ? '' : `Your work also earns coins of ${chain}, ` +
            'for the addresses below. If one is not yours, leave the node that you mine at.');
        setText(advice, aux.advice ?? '');
        advice.hidden = aux.advice === null;
        fillPlace(place, aux.addresses, { key: (each) => each.script, empty: '' });
        fillPlace(paid, aux.paid.map((each) => ({ ...each, now })), {
            key: (each) => each.id, shownMax: ROWS_SHOWN,
            empty: aux.addresses.length === 0 ? '' : 'No block has paid these addresses yet.' });
    };
}

/**
 * Hides cards without content: for an invalid address, and for one that never mined here.
 * @param {Parts} parts
 * @param {Known['miner']} miner
 */
function hideEmpty(parts, miner) {
    const isThere = miner !== null;
    parts.lookup.hidden = isThere;
    parts.verdict.hidden = parts.figures.hidden = parts.odds.hidden = !isThere;
    parts.shares.card.hidden = parts.paid.card.hidden = parts.aux.card.hidden = !isThere;
    parts.workers.card.hidden = parts.chart.card.hidden = !miner?.is_known_here;
}

/** @param {Parts} parts @param {string} address */
function makeWorkersPart({ workers: card, verdict: words }, address) {
    const list = makeWorkers(card.body, 'Workers of this address');
    const all = make('a', { href: `#/miners?address=${encodeURIComponent(address)}` });
    const more = make('p', { class: 'after' }, all);
    card.body.append(more);
    return (/** @type {Shown} */ documents, /** @type {Api['Address']} */ miner_,
            /** @type {Now & Rights} */ options) => {
        const { address: owner, workers, workers_count: total } = miner_;
        const { tone, text } = stateOfMiner(documents, miner_, options.now);
        setTone(words, tone);
        setText(words, text);
        fillWorkers(list, workers.map((worker) => ({ ...worker, address: owner })),
                    { ...options, empty: 'No workers yet.' });
        setText(all, `All ${count(total)} workers, with search and groups`);
        more.hidden = workers.length === total;
    };
}

/** @type {Page} */
export const miner = {
    section: '#/miners',
    title: () => 'Miner',
    documents: (address, known, places) => ({
        miner: pathOf(address), payments: paymentsPathOf(address),
        power: powerPathOf(address),
        shares: pathAt(sharesPathOf(address), places, 'shares') }),

    make(root, context) {
        const parts = makeParts(root, context.parameter);
        const exact = make('p', { class: 'exactness' });
        parts.next.body.append(exact);
        const showHistory = makeHistory(parts.chart.body);
        const showWorkers = makeWorkersPart(parts, context.parameter);
        const showPower = makePower(parts.power);
        const outcome = makeOutcome();
        parts.workers.card.append(outcome);
        followActions(root, outcome, context.csrf, {
            remove: removalDeed(() => context.renew('addresses')) });
        const subscription = make('p', { class: 'after' });
        parts.workers.body.append(subscription);
        const paid = makeTablePlace(parts.paid.body, 'Blocks that paid this address',
                                    paidColumnsOf(OWN_MONEY));
        parts.paid.body.append(make('p', { class: 'after' }, make('a', {
            href: `#/payments/${encodeURIComponent(context.parameter)}` },
            'All payments, sums by month, and files for tax records')));
        const showAux = makeAux(parts.aux);
        const shares = makeTablePlace(parts.shares.body, 'Recorded shares of this address',
                                      shareColumns);
        const pager = makePager(parts.shares.body, 'shares', 'Pages of recorded shares');
        return (documents) => {
            const now = context.now();
            showProblem(parts.next, context.problem(pathOf(context.parameter)));
            if (documents.shares !== null) {
                fillPlace(shares, documents.shares.shares.map((each) => ({ ...each, now })), {
                    key: (share) => share.id, empty: 'None yet.' });
                fillPager(pager, context.places, documents.shares.next);
            }
            hideEmpty(parts, documents.miner);
            if (documents.miner === null)
                return;
            const last = documents.miner;
            showAux(last, documents.status, now);
            showPower(documents.power);
            showWorkers(documents, last, { now, mayAct: hasRole(context.role(), 'operator') });
            rebuild(subscription, last.notifications_url, subscriptionWords);
            parts.figures.classList.toggle('of-three', last.is_known_here);
            fillFigures(parts.figures, [...earningFigures({ ...documents, miner: last }, now),
                                        ...(last.is_known_here ? efforts(last, now) : [])]);
            setText(parts.odds, oddsWords(last, documents.status));
            setLead(parts.next, pendingWords(last));
            rebuild(exact, exactness(last), ([title, text]) => [make('strong', {}, title), text]);
            showHistory(last.history, now);
            fillPlace(paid, last.paid.map((each) => ({ ...each, now })), {
                key: (each) => each.id, shownMax: ROWS_SHOWN, empty: 'None yet.' });
        };
    },
};
