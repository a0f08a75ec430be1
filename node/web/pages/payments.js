// The Payments tab: the next payout of one address, its past payments with sums by period, the file
// for tax records, and statements that divide a sum among its workers. If the URL names no address,
// the past payments are all of the owner's, and the other cards use his address or ask for one.
import { choicePathOf, makeAddressChoice } from '../cards/address_choice.js';
import { make, partOf, rebuild, setText, setTone } from '../widgets/dom.js';
import { ADDRESSES_PATH, isUnusualGap, pathOf as minerPathOf } from '../figures/earnings.js';
import { makeField, makeOutcome, save, showFailure, whileBusy } from '../widgets/forms.js';
import { makeNextPayout } from '../cards/next_payout.js';
import { makePaidAddresses, makeSignInNote, ownPathOf, showsOwn } from '../cards/own_payments.js';
import { fillPager, makePager, pathAt } from '../widgets/pager.js';
import { blockLink, fateOf, makeCard, makeChoice, makeFold, markChoice, minerLink, ownerAddress,
         paidCell, paymentsLink, setLead, setTitle, showProblem } from '../widgets/parts.js';
import { setMessage } from '../widgets/remedies.js';
import { fillPlace, makeTablePlace } from '../widgets/table.js';
import { ago, AUX_MONEY, count, counted, difficulty, earlierMoney, OWN_MONEY, percent }
    from '../figures/units.js';
import { twoDigits, zone, zoneWords } from '../data/zone.js';

const BASE = 'api/v1/';
const ROWS_SHOWN = 12;
const WORKERS_SHOWN = 25;
const PERIODS = [['month', 'Months'], ['year', 'Years'], ['day', 'Days']];

/** @typedef {{ money: import('../figures/units.js').Money }} Paid */
/** @typedef {{ address: string, places: URLSearchParams }} Chosen - What the page shows now. */
/** @typedef {Omit<Api['Payments']['payments'][number], 'txid'> & Paid & { isEarlier: boolean, to?: string | null }} Row */
/** @typedef {Omit<Api['OwnPayments']['coins'][number], 'total'> & { total: number | null }} Summed */

/**
 * @param {string} address
 * @param {string} what - Such as "payments" or "statement.csv".
 * @param {Record<string, string | null | undefined>} query - Empty values are left out.
 * @returns {string} The path of a document.
 */
function pathOf(address, what, query) {
    const given = Object.entries(query).flatMap(([name, value]) => (value ? [[name, value]] : []));
    return `addresses/${encodeURIComponent(address)}/${what}?${new URLSearchParams(given)}`;
}

const FORMATS = [['comma', 'Sheet: 0.5, commas'],
                 ['decimal-comma', 'Sheet: 0,5, semicolons'],
                 ['semicolon', 'Sheet: 0.5, semicolons'],
                 ['koinly', 'Koinly'],
                 ['cointracking', 'CoinTracking']];
/** @type {Record<string, (() => string) | undefined>} */
const IMPORT_HINTS = {
    koinly: () => 'Import the file into a wallet of its own in Koinly. Its times are in UTC. ' +
        'Koinly has its own prices; yours need a currency, as in 90 EUR.',
    cointracking: () => 'Use the CSV Import of CoinTracking. Your account there must have the ' +
        `time zone of the file, ${zone()}, and the currency of any prices that you enter.`,
};
const ROWS_SEARCHED_BYTES = 65536;
const SEMICOLON_REGIONS = ['CH', 'LI'];

/** @returns {string} The CSV format that spreadsheets of this country expect. */
function usualFormat() {
    const decimal = new Intl.NumberFormat().formatToParts(0.5)
        .find(({ type }) => type === 'decimal')?.value;
    const { region } = new Intl.Locale(navigator.language);
    return decimal === ',' ? 'decimal-comma' :
        SEMICOLON_REGIONS.includes(region ?? '') ? 'semicolon' : 'comma';
}

/**
 * @param {string} path - Of a document.
 * @param {HTMLElement} outcome - Shows the problem, if there is one.
 * @returns {Promise<{ body: Blob, headers: Headers } | null>} Null after a problem.
 */
async function request(path, outcome) {
    const answer = await fetch(BASE + path).catch(() => null);
    const body = answer?.ok ? await answer.blob().catch(() => null) : null;
    const { detail = '', parameter } = answer === null ? { detail: 'the node does not respond' } :
        !answer.ok ? await answer.json().catch(() => ({ detail: `HTTP ${answer.status}` })) :
        body === null ? { detail: 'the download broke off: try again' } : {};
    setTone(outcome, 'bad');
    setMessage(outcome, '');
    if (detail !== '')
        showFailure(outcome, { detail, parameter });
    return answer && body && { body, headers: answer.headers };
}

/**
 * Saves a CSV file, unless it has only its header and notes.
 * @param {Blob} body @param {string} name @param {HTMLElement} outcome
 */
async function saveRows(body, name, outcome) {
    const [, ...rows] = (await body.slice(0, ROWS_SEARCHED_BYTES).text()).split('\n');
    if (rows.some((row) => !/^("?Note:|\s*$)/.test(row)))
        save(body, name);
    else
        setMessage(outcome, 'This period has nothing to list, so no file was saved.');
}

/** @param {...string} words - Empty ones are left out. @returns {string} */
function fileName(...words) {
    return `${words.filter(Boolean).join(' ')}.csv`;
}

/**
 * @param {Date} date
 * @returns {string} As "2026-12-31".
 */
function day(date) {
    return `${date.getFullYear()}-${twoDigits(date.getMonth() + 1)}-${twoDigits(date.getDate())}`;
}

/**
 * @param {Date} first - The suggested first day.
 * @returns {Field[]}
 */
function dateFields(first) {
    return [{ name: 'since', label: 'From', type: 'date', value: day(first), optional: true },
            { name: 'until', label: 'To', type: 'date', value: day(new Date()), optional: true }];
}

/**
 * A form whose buttons each do something with its values.
 * @param {Field[]} fields
 * @param {Record<string, (values: Values, outcome: HTMLElement) => void>} deeds - By
 *     the label of the button.
 * @returns {HTMLFormElement}
 */
function makeQuery(fields, deeds) {
    const outcome = makeOutcome();
    const buttons = Object.keys(deeds).map((label, i) => make('button', {
        class: i === 0 ? 'button' : 'action', value: label }, label));
    const form = make('form', { class: 'form', autocomplete: 'off' }, ...fields.map(makeField),
                      ...buttons, outcome);
    form.addEventListener('submit', (event) => {
        event.preventDefault();
        const button = buttons.find((each) => each === event.submitter) ?? buttons[0];
        whileBusy(button, async () => deeds[button.value](Object.fromEntries(new FormData(form)), outcome));
    });
    return form;
}

/** @type {Column<Api['Payments']['sums'][number] & Paid & { index: number }>[]} */
const sumColumns = [
    { label: 'Period', kind: 'text', cell: ({ period }) => ({ main: period }) },
    { label: 'Payments', kind: 'number', isMinor: true, cell: ({ payments: number }) => ({
        main: count(number) }) },
    { label: 'Amount', kind: 'number', cell: (sum) => paidCell(sum.money, sum) },
];

/** @param {Pick<Api['Payments'], 'is_aux' | 'is_earlier_coin' | 'coin_name' | 'coin'>} payee */
function moneyOf(payee) {
    return payee.is_earlier_coin ? earlierMoney(payee) : payee.is_aux ? AUX_MONEY : OWN_MONEY;
}

/**
 * @param {Pick<Api['Payments'], 'is_aux' | 'is_earlier_coin' | 'chain'>} payee
 * @returns {Record<string, string>} The parameter that selects its coin.
 */
function coinOf({ is_aux: isAux, is_earlier_coin: isEarlier, chain }) {
    return isEarlier ? { chain } : { coin: isAux ? 'aux' : 'own' };
}

/**
 * @param {URLSearchParams} places
 * @returns {Record<string, string>} The parameter of the page's URL that selects a coin, if any.
 */
function chosenCoin(places) {
    return Object.fromEntries([...places].filter(([name]) => ['coin', 'chain'].includes(name)));
}

/**
 * @param {Api['Payments']} payments
 * @returns {Summed[]} What the page counts is what its file has: only a payout address includes
 *     the addresses of the other chain.
 */
function payeesOf(payments) {
    return [payments, ...(payments.is_aux ? [] : payments.related)];
}

/** @param {Summed[]} payees @returns Their sums, the latest period first. */
function sumRows(payees) {
    return payees
        .flatMap((payee, index) => payee.sums.map((sum) => ({
            ...sum, index, money: moneyOf(payee) })))
        .sort((a, b) => b.period.localeCompare(a.period));
}

/** @type {Column<Api['Payments']['related'][number]>[]} */
const relatedColumns = [
    { label: 'Address', kind: 'wide', cell: ({ address, script, ...paid }) => ({
        mainId: address ?? script, href: address === null ? undefined :
            `${paymentsLink(address)}?${new URLSearchParams(coinOf(paid))}` }) },
    { label: 'Payments', kind: 'number', cell: ({ total }) => ({
        main: total === null ? 'see its page' : count(total) }) },
];

/** @type {Column<Row & Now>[]} */
const paymentColumns = [
    { label: 'Block', kind: 'text', cell: ({ height, id, isEarlier, found_at: at, now }) => ({
        main: count(height), href: isEarlier ? undefined : blockLink(id), note: ago(at, now),
        noteTime: at }) },
    { label: 'State', kind: 'text', isMinor: true, cell: (payment) => (
        !payment.isEarlier ? fateOf({ fate: null, ...payment }) :
        payment.is_unconfirmed ?
            { main: 'unconfirmed', tone: 'warn', note: 'in a previous pool: check your wallet' } :
            { main: 'recorded', note: 'in a previous pool' }) },
    { label: 'Amount', kind: 'number', cell: (payment) => {
        const cell = paidCell(payment.money, payment);
        const to = payment.to ? `to …${payment.to.slice(-6)}` : '';
        return { ...cell, note: [cell.note, to].filter(Boolean).join(', ') };
    } },
];

/** @param {Api['Payments']} list @returns {Row[]} */
function rowsOf(list) {
    return list.payments.map((each) => ({ ...each, money: moneyOf(list), isEarlier: list.is_earlier_coin }));
}

/** @param {Api['OwnPayments']} own @param {'payments' | 'unconfirmed' | 'orphaned'} list @returns {Row[]} */
function ownRowsOf(own, list) {
    return own[list].flatMap((each) => own.coins.filter(({ chain }) => chain === each.chain).map((coin) => ({
        ...each, money: moneyOf(coin), isEarlier: coin.is_earlier_coin, to: each.address })));
}

/** @param {Known['payments']} payments @param {'unconfirmed' | 'orphaned'} list @returns {Row[]} */
function unrecordedOf(payments, list) {
    return !payments ? [] : payments[list].flatMap((each) => {
        const coin = payeesOf(payments).find(({ is_aux: isAux }) => isAux === each.is_aux);
        return coin ? [{ ...each, money: moneyOf(coin), isEarlier: coin.is_earlier_coin }] : [];
    });
}

/** @param {HTMLElement} place @param {string[]} texts */
function showNotes(place, texts) {
    rebuild(place, texts, () => texts.map((text) => make('p', { class: 'exactness' }, text)));
}

/**
 * Saves the file of payments, and shows its notes: the formats of tax programs have no rows for
 * them.
 * @param {Chosen} chosen
 * @param {Values} values
 * @param {HTMLElement} outcome
 * @param {HTMLElement} notes
 */
async function downloadPayments({ address, places }, values, outcome, notes) {
    showNotes(notes, []);
    const query = { ...values, zone: zone(), ...chosenCoin(places) };
    const file = await request(pathOf(address, 'payments.csv', query), outcome);
    const noted = file?.headers.has('Shoal-Notes') &&
        await request(pathOf(address, 'payments/notes', query), outcome);
    if (file === null || noted === null)
        return;
    /** @type {Api['PaymentsNotes']['notes']} */
    const rows = noted ? JSON.parse(await noted.body.text()).notes : [];
    if (rows.length < Number(file.headers.get('Shoal-Notes'))) {
        setMessage(outcome, 'The records changed during the download. Try again.');
        return;
    }
    const program = values.format in IMPORT_HINTS ? values.format : '';
    await saveRows(file.body, fileName('payments', values.since, values.until, program), outcome);
    showNotes(notes, rows.map(({ text }) => `Note on this file: ${text}`));
}

/** @param {Chosen} chosen */
function makeFileCard(chosen) {
    const card = makeFold('payments-file', 'Tax file',
                          'Each confirmed payment, for a spreadsheet, Koinly or CoinTracking.');
    const hint = make('p', { class: 'after', hidden: '' });
    const notes = make('div', { role: 'status' });
    const form = makeQuery([
        ...dateFields(new Date(new Date().getFullYear(), 0, 1)),
        { name: 'price', label: 'Price of one coin (optional)', optional: true },
        { name: 'aux_price', label: 'Price of the second coin (optional)', optional: true },
        { name: 'format', label: 'Format', options: FORMATS, value: usualFormat() },
    ], { 'Download CSV': (values, outcome) => downloadPayments(chosen, values, outcome, notes) });
    form.addEventListener('change', () => {
        setText(hint, IMPORT_HINTS[String(new FormData(form).get('format'))]?.() ?? '');
        hint.hidden = hint.textContent === '';
    });
    card.body.append(form, hint, notes, make('p', { class: 'after price-hint' },
        'For a price per month, write: 2026-01 610.00 2026-02 580.00'));
    return card;
}

/**
 * Names the coin of each price. Only the file of a payout address has a second one.
 * @param {Card} card
 * @param {Api['Payments']} payments
 */
function labelPrices({ body }, payments) {
    const hasBoth = !payments.is_aux && payments.related.length > 0;
    const label = (/** @type {string} */ name, /** @type {Paid['money']} */ money) =>
        setText(partOf(fieldOf(body, name), 'label'), `Price of ${money.name()} (optional)`);
    fieldOf(body, 'aux_price').hidden = !hasBoth;
    fieldOf(body, 'price').hidden = partOf(body, '.price-hint').hidden = !payments.has_price;
    label('price', moneyOf(payments));
    label('aux_price', hasBoth ? moneyOf(payments.related[0]) : AUX_MONEY);
}

/** @type {Record<string, string>} */
const METHODS = {
    proportional: 'Each worker gets its part of all work in the period.',
    pplns: 'Each worker gets its part of the period’s last N shares.',
    fixed: 'Each worker gets a fixed price per share. The site keeps the rest.',
};

/** @type {Column<Api['Statement']['workers'][number]>[]} */
const workerColumns = [
    { label: 'Worker', kind: 'text', cell: ({ name }) => ({ main: name || 'unnamed' }) },
    { label: 'Shares', kind: 'number', cell: ({ shares }) => ({ main: difficulty(shares) }) },
    { label: 'Part', kind: 'number', cell: ({ part }) => ({ main: percent(part), bar: part }) },
    { label: 'Amount', kind: 'number', cell: ({ amount }) => ({ main: amount }) },
];

/** @type {Field[]} */
const statementFields = [
    { name: 'sum', label: 'Sum to divide' },
    { name: 'decimals', label: 'Currency', options: [['8', 'coins, 8 decimals'],
                                                     ['2', 'other, 2 decimals']] },
    { name: 'by', label: 'Rows', options: [['worker', 'workers'],
                                           ['group', 'groups: ana-1 and ana-2 are ana']] },
    { name: 'method', label: 'Method', options: [['proportional', 'by work'],
                                                 ['pplns', 'last N shares (PPLNS)'],
                                                 ['fixed', 'fixed price per share']] },
    { name: 'last', label: 'N, for PPLNS', type: 'number', optional: true },
    { name: 'price', label: 'Price of a million shares', optional: true },
];

/** @param {HTMLElement} form @param {string} name @returns {HTMLElement} Input and label. */
function fieldOf(form, name) {
    return /** @type {HTMLElement} */ (partOf(form, `[name="${name}"]`).parentElement);
}

/** @param {Chosen} chosen */
function makeStatementCard(chosen) {
    const card = makeFold('statement', 'Divide a sum among workers',
                          'For hosting sites. Counts difficulty-1 shares per UTC day.');
    const explanation = make('p', { class: 'after' });
    const covered = make('p', { class: 'after', role: 'status' });
    const result = make('div', {});
    const place = makeTablePlace(result, 'Parts of the workers', workerColumns);
    const rest = make('p', { class: 'after' });
    const path = (/** @type {string} */ what, /** @type {Values} */ values) =>
        pathOf(chosen.address, what, values);
    const form = makeQuery([
        ...dateFields(new Date(new Date().getFullYear(), new Date().getMonth(), 1)),
        ...statementFields,
    ], {
        'Show': async (values, outcome) => {
            const answer = await request(path('statement', values), outcome);
            if (answer === null)
                return;
            const { workers, rest: left, sum, scope, is_incomplete: isIncomplete } =
                JSON.parse(await answer.body.text());
            covered.replaceChildren(isIncomplete ? make('strong', {}, `Warning: ${scope}`) : scope);
            fillPlace(place, workers, { key: ({ name }) => name, shownMax: WORKERS_SHOWN,
                empty: 'No worker of this address has mined here in this time.' });
            setText(rest, `Sum: ${sum}. Not divided: ${left}.`);
        },
        'Download CSV': async (values, outcome) => {
            const file =
                await request(path('statement.csv', { ...values, format: usualFormat() }), outcome);
            if (file !== null)
                await saveRows(file.body, fileName('statement', values.since, values.until), outcome);
        },
    });
    const showMethod = () => {
        const method = String(new FormData(form).get('method'));
        setText(explanation, METHODS[method]);
        fieldOf(form, 'last').hidden = method !== 'pplns';
        fieldOf(form, 'price').hidden = method !== 'fixed';
    };
    form.addEventListener('change', showMethod);
    showMethod();
    card.body.append(form, explanation, covered, result, rest);
    return card;
}

/** @param {string} address @param {URLSearchParams} places @param {string} by */
function hrefOf(address, places, by) {
    const query = new URLSearchParams({ by, ...chosenCoin(places) });
    return `${address === '' ? '#/payments' : paymentsLink(address)}?${query}`;
}

/** @param {string} address @param {URLSearchParams} places */
function listPathOf(address, places) {
    return pathAt(pathOf(address, 'payments', {
        by: places.get('by') ?? 'month', ...chosenCoin(places), zone: zone(), limit: '10' }),
                  places, 'page');
}

/** @param {Known['payments']} payments @returns Its miner's paid addresses on the auxiliary chain. */
function auxPayeesOf(payments) {
    return (payments?.related ?? []).filter(({ is_aux: isAux, total, address }) => isAux && total && address)
        .sort((a, b) => (b.total ?? 0) - (a.total ?? 0));
}

/**
 * @param {Known['payments']} payments - Of the page's address.
 * @param {URLSearchParams} places
 * @returns {Paths} The payments to the most often paid of those addresses.
 */
function auxDocuments(payments, places) {
    const [paid] = auxPayeesOf(payments);
    return !paid?.address ? {} : { auxPayments: pathAt(
        pathOf(paid.address, 'payments', { ...coinOf(paid), limit: '10' }), places, 'aux_page') };
}

/** @param {Api['Payments']} payments @returns {Node[]} Whose payments that list has, and the others. */
function auxWords(payments) {
    const [listed, ...others] = auxPayeesOf(payments).map(({ address, total, ...paid }) =>
        make('p', { class: 'after whole-id' }, `${counted(total ?? 0, 'payment')} to `, make('a', {
            href: `${paymentsLink(address ?? '')}?${new URLSearchParams(coinOf(paid))}` }, address ?? '')));
    return others.length === 0 ? [] : [make('p', { class: 'after' }, 'This list has:'), listed,
                                       make('p', { class: 'after' }, 'Listed on their own pages:'), ...others];
}

/**
 * @param {string} id - Of the card.
 * @param {string} name - Of the list in the page address.
 * @param {Context} context
 */
function makeList(id, name, context) {
    const card = makeCard(id, '');
    const place = makeTablePlace(card.body, 'Payments by block', paymentColumns);
    const pager = makePager(card.body, name, `Pages of ${id.replace('-', ' ')}`);
    /** @param {{ title: string, rows: Row[], next: number | null } | null} list */
    const show = (list) => {
        card.card.hidden = list === null;
        if (list === null)
            return;
        setTitle(card, list.title);
        fillPlace(place, list.rows.map((each) => ({ ...each, now: context.now() })), {
            key: keyOf, empty: 'No payment is on this page.' });
        fillPager(pager, context.places, list.next);
    };
    return { ...card, show };
}

/** @param {Row} row */
function keyOf({ id, to, amount_sats: sats }) {
    return `${id} ${to} ${sats}`;
}

/** @param {Known['payments']} list */
function listOf(list) {
    return !list?.total ? null :
        { title: `Payments in ${moneyOf(list).chain()}`, rows: rowsOf(list), next: list.next };
}

/**
 * A card of payments that no sum or file has.
 * @param {'unconfirmed' | 'orphaned'} list
 * @param {string} title
 * @param {string} lead
 * @param {Context} context
 */
function makeUnrecorded(list, title, lead, context) {
    const card = makeCard(list, title, lead);
    // The state has the cause, so phones show it, too.
    const place = makeTablePlace(card.body, `${title} by block`,
                                 paymentColumns.map((column) => ({ ...column, isMinor: false })));
    /** @param {Row[]} rows */
    const show = (rows) => {
        card.card.hidden = rows.length === 0;
        fillPlace(place, rows.map((each) => ({ ...each, now: context.now() }))
            .sort((a, b) => b.found_at - a.found_at), { key: keyOf, shownMax: ROWS_SHOWN, empty: '' });
    };
    return { card: card.card, show };
}

/** @param {Summed[]} payees @returns {number} */
function totalOf(payees) {
    return payees.reduce((sum, each) => sum + (each.total ?? 0), 0);
}

/** @param {Api['Payments']} payments @returns {boolean} Only such an address has workers. */
function isPayoutAddress({ is_aux: isAux, is_earlier_coin: isEarlier }) {
    return !isAux && !isEarlier;
}

/**
 * The records of every new node have a gap before its start. That gap is shown only once the
 * address has earned something.
 * @param {Api['Payments']} last
 * @param {Api['Address'] | null} miner
 */
function showsGaps(last, miner) {
    const hasEarned = totalOf(payeesOf(last)) + last.unconfirmed.length > 0 || !isPayoutAddress(last) ||
        (miner !== null && miner.credited.last_share_at !== null);
    return last.gaps.some((gap) => hasEarned || isUnusualGap(gap));
}

/** @param {Context} context */
function makeSums(context) {
    const card = makeCard('sums', 'Past payments');
    const [notes, choice] = [make('div', {}), makeChoice('Period', PERIODS)];
    const place = makeTablePlace(card.body, 'Payments by period', sumColumns);
    const gaps = make('div');
    const fold = make('details', {}, make('summary', {}, 'The records have a gap'), gaps);
    card.body.prepend(choice);
    card.body.append(notes, fold);
    /**
     * @param {Api['Payments'] | Api['OwnPayments']} last
     * @param {Summed[]} payees
     * @param {boolean} hasGaps
     */
    const show = (last, payees, hasGaps) => {
        const { places, parameter } = context;
        const total = totalOf(payees.some((each) => each.has_price) ?
            payees.filter((each) => each.has_price) : payees);
        markChoice(choice, places.get('by') ?? 'month', (by) => hrefOf(parameter, places, by));
        // The banner above the page is only about the pool's coin.
        const worthless = payees.filter((each) => each.is_earlier_coin && !each.has_price)
            .map(({ chain }) => `The coins of ${chain} are worthless.`);
        showNotes(notes, [...worthless, ...last.notes.map(({ text }) => text), zoneWords()].filter(Boolean));
        showNotes(gaps, last.gaps.map(({ text }) => text));
        fold.hidden = !hasGaps;
        choice.hidden = totalOf(payees) === 0;
        setLead(card, total === 0 ? '' : `${counted(total, 'payment')}, dated in ${last.zone}` +
            (moneyOf(payees[0]).worth(1) === '' ? '.' : ' and valued at the price that is set now.'));
        fillPlace(place, sumRows(payees), {
            key: ({ period, index }) => `${period} ${index}`, shownMax: ROWS_SHOWN,
            empty: last.unconfirmed.length > 0 ? 'No payment is confirmed yet.' :
                'None from this pool yet. Its blocks pay straight to your wallet.' });
    };
    return { ...card, show };
}

/** @param {ReturnType<typeof makeFileCard>} file @param {Api['Payments']} last */
function showFile(file, last) {
    const isEmpty = totalOf(payeesOf(last)) === 0;
    labelPrices(file, last);
    file.body.hidden = isEmpty;
    setText(file.note, isEmpty ? 'empty so far' : 'CSV');
}

/** @param {string} parameter @param {Known} documents @returns {string} Empty without one. */
function addressOf(parameter, documents) {
    return parameter || (ownerAddress(documents) ?? '');
}

/** @type {Page} */
export const payments = {
    section: '#/payments',
    title: () => 'Payments',
    documents(parameter, known, places) {
        const address = addressOf(parameter, known);
        const { payments: last = null, miner = null } = known;
        // The next payout stays while another page of the payments is on its way.
        const hasMiner = last === null ? miner !== null : isPayoutAddress(last);
        const allPayments = parameter === '' ? ownPathOf(known, places) : null;
        return { addresses: ADDRESSES_PATH, choices: choicePathOf(places),
            ...(allPayments === null ? {} : { allPayments }), ...(address === '' ? {} : {
            payments: listPathOf(address, places), ...auxDocuments(last, places),
            ...(hasMiner ? { miner: minerPathOf(address) } : {}) }) };
    },

    make(root, context) {
        const chosen = { address: '', places: context.places };
        const whole = make('p', { class: 'whole-id' });
        const [next, sums, choice] = [makeNextPayout(), makeSums(context), makeAddressChoice(context)];
        const list = makeList('payments', 'page', context);
        const auxList = makeList('aux-payments', 'aux_page', context);
        const unconfirmed = makeUnrecorded('unconfirmed', 'Unconfirmed payments',
            'Each counts once it is mature, or your full node confirms it.', context);
        const orphaned = makeUnrecorded('orphaned', 'Orphaned payments',
            'The chain has replaced these blocks. No sum or file counts them.', context);
        const related = makeFold('related', '', 'Miners have named these together with this address.');
        const relatedPlace = makeTablePlace(related.body, 'Addresses for the other coin',
                                            relatedColumns);
        const [file, statement] = [makeFileCard(chosen), makeStatementCard(chosen)];
        const [paidAddresses, signIn, whose] = [makePaidAddresses(), makeSignInNote(), make('div')];
        auxList.body.prepend(whose);
        root.append(whole, next.card, sums.card, unconfirmed.card, file.card, list.card, auxList.card,
                    orphaned.card, paidAddresses.card, related.card, statement.card, signIn.card,
                    choice.card);
        /** @param {Api['OwnPayments']} own */
        const showOwn = (own) => {
            sums.show(own, own.coins, own.gaps.length > 0);
            unconfirmed.show(ownRowsOf(own, 'unconfirmed'));
            orphaned.show(ownRowsOf(own, 'orphaned'));
            list.show(own.payees_count === 0 ? null :
                { title: 'All your payments', rows: ownRowsOf(own, 'payments'), next: own.next });
            auxList.show(null);
        };
        /** @param {Shown} documents */
        const showOne = ({ payments: last = null, auxPayments = null, miner = null }) => {
            unconfirmed.show(unrecordedOf(last, 'unconfirmed'));
            orphaned.show(unrecordedOf(last, 'orphaned'));
            list.show(listOf(last));
            auxList.show(listOf(auxPayments));
            if (last === null)
                return;
            sums.show(last, payeesOf(last), showsGaps(last, miner));
            rebuild(whose, auxPayeesOf(last), () => auxWords(last));
        };
        return (documents) => {
            const { payments: last = null, allPayments: all = null, miner = null } = documents;
            const address = addressOf(context.parameter, documents);
            const problem = context.problem(listPathOf(address, context.places));
            const isValid = address !== '' && problem === null;
            const ownPath = context.parameter === '' ? ownPathOf(documents, context.places) : null;
            const ownProblem = ownPath === null ? null : context.problem(ownPath);
            Object.assign(chosen, { address, places: context.places });
            whole.hidden = address === '';
            rebuild(whole, [address, miner === null], () => [
                miner === null ? address : make('a', { href: minerLink(address) }, address)]);
            showProblem(sums, problem ?? ownProblem);
            next.show(documents, context.now());
            choice.show(documents.choices, isValid ? address : null);
            signIn.show(documents, context.parameter === '');
            if ((isValid && last === null) || (ownPath !== null && all === null && ownProblem === null))
                return; // the next page is on its way
            const own = all !== null && showsOwn(all, documents) ? all : null;
            sums.card.hidden = address === '' && own === null && ownProblem === null;
            sums.body.hidden = last === null && own === null;
            file.card.hidden = last === null;
            related.card.hidden = own !== null || !last?.related.length;
            statement.card.hidden = last === null || !isPayoutAddress(last);
            paidAddresses.show(own);
            if (own === null)
                showOne(documents);
            else
                showOwn(own);
            if (last === null)
                return;
            showFile(file, last);
            if (last.related.length > 0)
                setTitle(related, `${moneyOf(last.related[0]).chain()} addresses`);
            fillPlace(relatedPlace, last.related, { key: ({ script }) => script, empty: '' });
        };
    },
};
