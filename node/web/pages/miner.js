// The page of one payout address: its workers, its payouts so far and what it can expect.
import { activityPathOf, hasStopped, makeBest } from '../cards/activity.js';
import { make, rebuild, setText } from '../widgets/dom.js';
import { earningFigures, earningWords, findingWords, pathOf, paymentsPathOf, powerPathOf,
         scopeWords, stateOf, waitOf, workFigures } from '../figures/earnings.js';
import { followActions, makeOutcome } from '../widgets/forms.js';
import { makeHistory } from '../charts/hashrate.js';
import { rejectionWords } from './miners.js';
import { makeOutcomes } from '../cards/outcomes.js';
import { fillPager, makePager, pathAt } from '../widgets/pager.js';
import { blockLink, fateOf, fillFigures, fillVerdict, isPaid, makeCard, makeFigures, makeFold,
         makeLookup, makeVerdict, paidCell, paymentsLink, setLead, setTitle, shareLink, showProblem,
         troubleOf } from '../widgets/parts.js';
import { makePower } from '../cards/power.js';
import { setMessage } from '../widgets/remedies.js';
import { hasRole } from '../data/roles.js';
import { subscriptionWords } from '../settings/notifications.js';
import { fillPlace, makeTablePlace } from '../widgets/table.js';
import { ago, AUX_MONEY, count, epochWords, explorerLink, OWN_MONEY, percent } from '../figures/units.js';
import { fillWorkers, makeBestReset, makeWorkers, removalDeed } from '../cards/workers.js';

const ROWS_SHOWN = 6;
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
    const { tone, text, advice = '', link } = stateOf(miner, now);
    const trouble = troubleOf(documents);
    if (trouble !== null)
        return { tone: trouble.tone, text: `${trouble.text} ${text}`, link };
    return { tone, text: text + advice, link };
}

/** @param {Api['Address']} miner @returns {Figure[]} */
function shareFigures(miner) {
    return !miner.is_known_here ? [] : [{ label: 'Shares', note: rejectionWords(miner),
                                          value: `${count(miner.shares.accepted ?? 0)} accepted` }];
}

/** @typedef {Api['Address']['paid'][number] & { money: import('../figures/units.js').Money }} Paid */

/** Phones hide the state of a block, so its amount must not look paid. @param {Paid} paid */
function amountCell(paid) {
    const amount = paid.money.amount(paid.amount_sats);
    if (isPaid(paid))
        return paidCell(paid.money, paid);
    return paid.place === 'orphaned' || paid.loss ?
        { main: 'nothing', note: `${paid.place ?? 'lost'} ${paid.money.chain()} block` } :
        { main: amount, note: paid.is_unconfirmed ? 'unconfirmed' : 'not paid yet' };
}

/** @type {Column<Paid & Now>[]} */
const paidColumns = [
    { label: 'Block', kind: 'number', cell: (paid) => ({
        main: count(paid.height), href: blockLink(paid.id) }) },
    { label: 'Found', kind: 'text', cell: (paid) => ({
        main: ago(paid.found_at, paid.now), time: paid.found_at }) },
    { label: 'State', kind: 'text', isMinor: true, cell: (paid) => fateOf({ fate: null, ...paid }) },
    { label: 'Amount', kind: 'number', cell: amountCell },
];

/** @param {Api['Address']} miner @param {number} now @returns Both coins, the newest first. */
function paidRows({ paid, aux }, now) {
    return [...paid.map((each) => ({ ...each, money: OWN_MONEY, now })),
            ...(aux?.paid ?? []).map((each) => ({ ...each, money: AUX_MONEY, now }))]
        .sort((a, b) => b.found_at - a.found_at);
}

/**
 * Every auxiliary address in the shares of this payout address. One that its owner does not know
 * was put there by the operator of a node.
 * @type {Column<Aux['addresses'][number]>[]}
 */
const auxColumns = [
    { label: 'Address', kind: 'wide', cell: ({ address, script }) => ({
        mainId: address ?? script,
        href: address === null ? undefined : `${paymentsLink(address)}?coin=aux` }) },
    { label: 'Part of your work', kind: 'number', cell: ({ part }) => ({
        main: percent(part), bar: part }) },
    { label: 'Pool’s next block', kind: 'number', cell: (row) => (row.expected_sats === '0' ?
        { main: 'not yet', note: `new work counts after ${epochWords()}` } : {
        main: row.next_block_sats === '0' ? 'not this time' : AUX_MONEY.amount(row.next_block_sats),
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
    const explorer = make('span');
    const parts = {
        explorer,
        best: makeBest(),
        whole: make('p', { class: 'whole-id' }, address),
        lookup: makeLookup(),
        verdict: makeVerdict('verdict'),
        figures: makeFigures('At a glance', 'of-three'),
        odds: make('p', { class: 'after', id: 'odds' }),
        aux: makeCard('aux', ''),
        power: makeCard('power', 'Power'),
        chart: makeCard('history', 'Hashrate of your workers'),
        workers: makeCard('workers', 'Workers'),
        shares: makeFold('shares', 'Your recorded shares',
                         'Only your hardest shares are recorded. They decide your payouts.'),
        paid: makeCard('paid', 'Blocks that paid you'),
        outcomes: makeOutcomes('outcomes', OWN_MONEY),
        auxOutcomes: makeOutcomes('aux-outcomes', AUX_MONEY),
        more: make('p', { class: 'links' },
            make('a', { href: paymentsLink(address) }, 'Payments and tax file'),
            make('a', { href: `#/history/${encodeURIComponent(address)}` }, 'History'), explorer),
    };
    root.append(parts.whole, parts.verdict, parts.figures, parts.odds, parts.more,
                parts.workers.card, parts.power.card, parts.chart.card, parts.paid.card,
                parts.outcomes.card, parts.auxOutcomes.card, parts.aux.card, parts.best.card,
                parts.shares.card, parts.lookup);
    return parts;
}

/**
 * @param {Card} card
 * @returns {(miner: Api['Address']) => void}
 */
function makeAux(card) {
    const advice = make('p', { class: 'after exactness' });
    const addresses = make('div', {});
    card.body.append(advice, addresses);
    const place = makeTablePlace(addresses, 'Your addresses for the second coin', auxColumns);
    return ({ aux }) => {
        card.card.hidden = aux === undefined || (aux.addresses.length === 0 && aux.advice === null);
        if (aux === undefined)
            return;
        setTitle(card, `Your payout in ${AUX_MONEY.chain()}`);
        setLead(card, aux.addresses.length === 0 ? '' :
            'If an address is not yours, leave the node that you mine at.');
        setMessage(advice, aux.advice ?? '');
        advice.hidden = aux.advice === null;
        fillPlace(place, aux.addresses, { key: (each) => each.script, empty: '' });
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
    parts.more.hidden = parts.paid.card.hidden = parts.aux.card.hidden = !isThere;
    parts.best.card.hidden ||= !isThere;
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
        fillVerdict(words, stateOfMiner(documents, miner_, options.now));
        fillWorkers(list, workers.map((worker) => ({ ...worker, address: owner })),
                    { ...options, empty: 'No workers yet.' });
        setText(all, `All ${count(total)} workers`);
        more.hidden = workers.length === total;
    };
}

/** @type {Page} */
export const miner = {
    section: '#/miners',
    title: () => 'Payout address',
    documents: (address, known, places) => ({
        miner: pathOf(address), payments: paymentsPathOf(address),
        power: powerPathOf(address), activity: activityPathOf(address),
        shares: pathAt(sharesPathOf(address), places, 'shares') }),

    make(root, context) {
        const parts = makeParts(root, context.parameter);
        const showHistory = makeHistory(parts.chart.body, ['hour', 'day', 'week']);
        const showWorkers = makeWorkersPart(parts, context.parameter);
        const showPower = makePower(parts.power);
        const outcome = makeOutcome();
        parts.workers.card.append(outcome);
        followActions(root, outcome, context.csrf, {
            remove: removalDeed(() => context.renew('addresses')) });
        const subscription = make('p', { class: 'after' });
        parts.workers.body.append(subscription);
        const paid = makeTablePlace(parts.paid.body, 'Blocks that paid this address', paidColumns);
        parts.shares.card.open = context.places.has('shares');
        // Outside the card, which a reset hides.
        const reset = makeBestReset(context, { address: context.parameter });
        parts.best.card.after(reset);
        const showAux = makeAux(parts.aux);
        const shares = makeTablePlace(parts.shares.body, 'Recorded shares of this address',
                                      shareColumns);
        const pager = makePager(parts.shares.body, 'shares', 'Pages of recorded shares');
        return (documents) => {
            const now = context.now();
            showProblem({ card: root }, context.problem(pathOf(context.parameter)));
            parts.shares.card.hidden = !documents.shares?.shares.length;
            if (documents.shares !== null) {
                fillPlace(shares, documents.shares.shares.map((each) => ({ ...each, now })), {
                    key: (share) => share.id, empty: '' });
                fillPager(pager, context.places, documents.shares.next);
            }
            hideEmpty(parts, documents.miner);
            parts.outcomes.show(documents.miner?.recent, now);
            parts.auxOutcomes.show(documents.miner?.aux_recent, now);
            reset.hidden = !documents.miner?.is_known_here || !hasRole(context.role(), 'admin');
            if (documents.miner === null)
                return;
            const last = documents.miner;
            showAux(last);
            showPower(documents.power, waitOf(last));
            showWorkers(documents, last, { now, mayAct: hasRole(context.role(), 'operator') });
            rebuild(subscription, last.notifications_url, subscriptionWords);
            fillFigures(parts.figures, [...earningFigures(last, documents, now),
                                        ...workFigures(last, documents.status),
                                        ...shareFigures(last)]);
            setText(parts.odds, [earningWords, scopeWords, findingWords]
                .map((words) => words(last, documents.status)).filter(Boolean).join(' '));
            if (documents.activity !== null) {
                showHistory(documents.activity.history, documents.activity.now,
                            hasStopped(documents.activity));
                parts.best.show(documents.activity, documents.status, now);
            }
            rebuild(parts.explorer, explorerLink(OWN_MONEY, 'address', last.address ?? ''), (link) =>
                (link === null ? [] : [make('a', { href: link.href }, `On ${link.words}`)]));
            const payments = paidRows(last, now);
            parts.paid.card.hidden = payments.length === 0;
            fillPlace(paid, payments, { key: (each) => each.id, shownMax: ROWS_SHOWN, empty: '' });
        };
    },
};
