// All payments to one address, with sums by period and files for spreadsheets, and statements that
// divide a sum among its workers.
import { make, partOf, rebuild, setText, setTone } from './dom.js';
import { makeField, makeOutcome } from './forms.js';
import { fillPager, makePager, pathAt } from './pager.js';
import { blockLink, fateOf, makeCard, makeChoice, makeFold, makeLookup, markChoice, minerLink,
         paidCell, setLead, setTitle, showProblem } from './parts.js';
import { setMessage } from './remedies.js';
import { fillPlace, makeTablePlace } from './table.js';
import { ago, AUX_MONEY, count, counted, difficulty, earlierMoney, OWN_MONEY, percent, sentence }
    from './units.js';
import { twoDigits, zone, zoneWords } from './zone.js';

const BASE = 'api/v1/';
const ROWS_SHOWN = 12;
const WORKERS_SHOWN = 25;
const PERIODS = [['month', 'Months'], ['year', 'Years'], ['day', 'Days']];
const REVOKE_MS = 60000;

/** @typedef {{ money: import('./units.js').Money }} Paid */

/**
 * @param {string} address
 * @param {string} what - "payments", "payments/file", "statement" or "statement.csv".
 * @param {Record<string, string | null | undefined>} query - Empty values are left out.
 * @returns {string} The path of a document.
 */
function pathOf(address, what, query) {
    const given = Object.entries(query).flatMap(([name, value]) => (value ? [[name, value]] : []));
    return `addresses/${encodeURIComponent(address)}/${what}?${new URLSearchParams(given)}`;
}

const FORMATS = [['comma', 'Spreadsheet: 0.5, separated by commas'],
                 ['decimal-comma', 'Spreadsheet: 0,5, separated by semicolons'],
                 ['semicolon', 'Spreadsheet: 0.5, separated by semicolons'],
                 ['koinly', 'Koinly'],
                 ['cointracking', 'CoinTracking']];
/** @type {Record<string, (() => string) | undefined>} */
const IMPORT_HINTS = {
    koinly: () => 'Import the file into a wallet of its own in Koinly. Its times are in UTC. ' +
        'Koinly has its own prices; yours need a currency, as in 90 EUR.',
    cointracking: () => 'Use the CSV Import of CoinTracking. Your account there must have the ' +
        `time zone of the file, ${zone()}, and the currency of any prices that you enter.`,
};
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
 * @returns {Promise<Response | null>} Null after a problem.
 */
async function request(path, outcome) {
    const answer = await fetch(BASE + path).catch(() => null);
    const { detail = '' } = answer === null ? { detail: 'the node does not respond' } :
        answer.ok ? {} : await answer.json().catch(() => ({ detail: `HTTP ${answer.status}` }));
    setTone(outcome, 'bad');
    setMessage(outcome, detail === '' ? '' : sentence(detail));
    return detail === '' ? answer : null;
}

/** @param {Blob} content @param {string} name - Of the file. */
function save(content, name) {
    const url = URL.createObjectURL(content);
    make('a', { href: url, download: name }).click();
    setTimeout(() => URL.revokeObjectURL(url), REVOKE_MS);
}

/**
 * Saves a document as a file.
 * @param {string} path
 * @param {string} name - Of the file.
 * @param {HTMLElement} outcome - Shows the problem, if there is one.
 */
async function download(path, name, outcome) {
    const answer = await request(path, outcome);
    if (answer !== null)
        save(await answer.blob(), name);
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
        deeds[button.value](Object.fromEntries(new FormData(form)), outcome);
    });
    return form;
}

/** @type {Column<Api['Payments']['sums'][number] & Paid & { index: number }>[]} */
const sumColumns = [
    { label: 'Period', kind: 'text', cell: ({ period }) => ({ main: period }) },
    { label: 'Payments', kind: 'number', cell: ({ payments: number }) => ({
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
 * @returns {Record<string, string>} That parameter of the page, if it has one.
 */
function chosenCoin(places) {
    return Object.fromEntries([...places].filter(([name]) => ['coin', 'chain'].includes(name)));
}

/**
 * The sums of an address and of its miner's addresses on the other chain, the latest period first.
 * @param {Api['Payments']} payments
 */
function sumRows(payments) {
    return [payments, ...payments.related]
        .flatMap((payee, index) => payee.sums.map((sum) => ({
            ...sum, index, money: moneyOf(payee) })))
        .sort((a, b) => b.period.localeCompare(a.period));
}

/** @param {Api['Payments']} payments @returns {string[]} Why sums may be incomplete. */
function notesOf({ gaps, notes }) {
    return [...gaps, ...notes, { text: zoneWords() }].map(({ text }) => text).filter(Boolean);
}

/** @type {Column<Api['Payments']['related'][number]>[]} */
const relatedColumns = [
    { label: 'Address', kind: 'wide', cell: ({ address, script, ...paid }) => ({
        mainId: address ?? script, href: address === null ? undefined :
            `#/payments/${encodeURIComponent(address)}?${new URLSearchParams(coinOf(paid))}` }) },
    { label: 'Payments', kind: 'number', cell: ({ total }) => ({
        main: total === null ? 'see its page' : count(total) }) },
];

/** @type {Column<Api['Payments']['payments'][number] & Paid & Now & { isEarlier: boolean }>[]} */
const paymentColumns = [
    { label: 'Block', kind: 'number', cell: ({ height, id, isEarlier }) => ({
        main: count(height), href: isEarlier ? undefined : blockLink(id) }) },
    { label: 'Found', kind: 'text', cell: ({ found_at: at, now }) => ({
        main: ago(at, now), time: at }) },
    { label: 'State', kind: 'text', cell: (payment) => (payment.isEarlier ?
        { main: 'recorded', note: 'in an earlier pool' } : fateOf({ fate: null, ...payment })) },
    { label: 'Amount', kind: 'number', cell: (payment) => paidCell(payment.money, payment) },
];

/** @param {HTMLElement} place @param {string[]} texts */
function showNotes(place, texts) {
    rebuild(place, texts, () => texts.map((text) => make('p', { class: 'exactness' }, text)));
}

/**
 * Saves the file of payments, and shows its notes: that of a tax program has no rows for them.
 * @param {Context} context
 * @param {Values} values
 * @param {HTMLElement} outcome
 * @param {HTMLElement} notes
 */
async function downloadPayments({ parameter, places }, values, outcome, notes) {
    showNotes(notes, []);
    const answer = await request(pathOf(parameter, 'payments/file', {
        ...values, zone: zone(), ...chosenCoin(places) }), outcome);
    if (answer === null)
        return;
    /** @type {Api['PaymentsFile']} */
    const file = await answer.json();
    const program = values.format in IMPORT_HINTS ? ` ${values.format}` : '';
    save(new Blob([file.text], { type: 'text/csv' }),
         `payments ${values.since} ${values.until}${program}.csv`);
    showNotes(notes, file.notes.map(({ text }) => `Note on this file: ${text}`));
}

/** @param {Context} context */
function makeFileCard(context) {
    const card = makeCard('payments-file', 'File for tax records', 'A CSV file with date, block, ' +
        'hash, amount, address and transaction id of each payment, for a spreadsheet or a tax ' +
        'program. A price adds the value. For several prices, write each after the date from ' +
        'which it applies: 2026-01 61000.00 2026-02 58000.00.');
    const hint = make('p', { class: 'after', hidden: '' });
    const notes = make('div', { role: 'status' });
    const form = makeQuery([
        ...dateFields(new Date(new Date().getFullYear(), 0, 1)),
        { name: 'price', label: 'Price of one coin (optional)', optional: true },
        { name: 'aux_price', label: 'Price of the second coin (optional)', optional: true },
        { name: 'format', label: 'Format', options: FORMATS, value: usualFormat() },
    ], { 'Download CSV': (values, outcome) => downloadPayments(context, values, outcome, notes) });
    form.addEventListener('change', () => {
        setText(hint, IMPORT_HINTS[String(new FormData(form).get('format'))]?.() ?? '');
        hint.hidden = hint.textContent === '';
    });
    card.body.append(form, hint, notes);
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
    label('price', moneyOf(payments));
    label('aux_price', hasBoth ? moneyOf(payments.related[0]) : AUX_MONEY);
}

/** @type {Record<string, string>} */
const METHODS = {
    proportional: 'Each worker gets the part of the sum that it has of all work in the period.',
    pplns: 'Only the last N shares of the period count, and each worker gets the part of the sum ' +
        'that it has of them.',
    fixed: 'Each worker gets a fixed price for each of its shares in the period, and the rest of ' +
        'the sum stays with the site.',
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

/** @param {Context} context */
function makeStatementCard(context) {
    const card = makeFold('statement', 'Divide a sum among workers', 'For sites that mine for ' +
        'several owners under this address. Work is counted in difficulty-1 shares, per UTC day.');
    const explanation = make('p', { class: 'after' });
    const covered = make('p', { class: 'after', role: 'status' });
    const result = make('div', {});
    const place = makeTablePlace(result, 'Parts of the workers', workerColumns);
    const rest = make('p', { class: 'after' });
    const path = (/** @type {string} */ what, /** @type {Values} */ values) =>
        pathOf(context.parameter, what, values);
    const form = makeQuery([
        ...dateFields(new Date(new Date().getFullYear(), new Date().getMonth(), 1)),
        ...statementFields,
    ], {
        'Show': async (values, outcome) => {
            const answer = await request(path('statement', values), outcome);
            if (answer === null)
                return;
            const { workers, rest: left, sum, scope, is_incomplete: isIncomplete } =
                await answer.json();
            covered.replaceChildren(isIncomplete ? make('strong', {}, `Warning: ${scope}`) : scope);
            fillPlace(place, workers, { key: ({ name }) => name, shownMax: WORKERS_SHOWN,
                empty: 'No worker of this address has mined here in this time.' });
            setText(rest, `Sum: ${sum}. Not divided: ${left}.`);
        },
        'Download CSV': (values, outcome) => download(
            path('statement.csv', { ...values, format: usualFormat() }),
            `statement ${values.since} ${values.until}.csv`, outcome),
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
    return `#/payments/${encodeURIComponent(address)}?${query}`;
}

/** @param {string} address @param {URLSearchParams} places */
function listPathOf(address, places) {
    return pathAt(pathOf(address, 'payments', {
        by: places.get('by') ?? 'month', ...chosenCoin(places), zone: zone(), limit: '10' }),
                  places, 'page');
}

/**
 * @param {Known['payments']} payments - Of the page's address.
 * @param {URLSearchParams} places
 * @returns {Paths} The payments to the first address of its miner on the auxiliary chain.
 */
function auxDocuments(payments, places) {
    const paid = payments?.related.find(({ is_aux: isAux, total }) => isAux && total);
    return !paid?.address ? {} : { auxPayments: pathAt(
        pathOf(paid.address, 'payments', { ...coinOf(paid), limit: '10' }), places, 'aux_page') };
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
    /** @param {Known['payments']} list */
    const show = (list) => {
        card.card.hidden = !list?.total;
        if (list === null)
            return;
        const [money, now] = [moneyOf(list), context.now()];
        setTitle(card, `Payments in ${money.chain()}`);
        const isEarlier = list.is_earlier_coin;
        fillPlace(place, list.payments.map((each) => ({ ...each, money, now, isEarlier })), {
            key: (each) => each.id, empty: '' });
        fillPager(pager, context.places, list.next);
    };
    return { card: card.card, show };
}

/** @param {Context} context */
function makeUnconfirmed(context) {
    const card = makeCard('unconfirmed', 'Unconfirmed payments', 'No full node that follows the ' +
        'coin’s chain has confirmed these blocks. Once one works, each payment is confirmed or ' +
        'disappears.');
    const place = makeTablePlace(card.body, 'Unconfirmed payments by block', paymentColumns);
    /** @param {Known['payments']} payments */
    const show = (payments) => {
        const rows = (payments?.unconfirmed ?? []).map((each) => ({
            ...each, money: each.is_aux ? AUX_MONEY : OWN_MONEY, now: context.now(), isEarlier: false }));
        card.card.hidden = rows.length === 0;
        fillPlace(place, rows.sort((a, b) => b.found_at - a.found_at), {
            key: (each) => `${each.id} ${each.amount_sats}`, shownMax: ROWS_SHOWN, empty: '' });
    };
    return { card: card.card, show };
}

/** @type {Page} */
export const payments = {
    section: '#/miners',
    title: () => 'Payments',
    documents: (address, known, places) => (address === '' ? {} : {
        payments: listPathOf(address, places), ...auxDocuments(known.payments ?? null, places) }),

    make(root, context) {
        const address = make('a', { href: minerLink(context.parameter) ?? '#/miners' },
                             context.parameter);
        const whole = make('p', { class: 'whole-id' }, address);
        const lookup = makeLookup();
        const sums = makeCard('sums', 'Sums');
        const list = makeList('payments', 'page', context);
        const auxList = makeList('aux-payments', 'aux_page', context);
        const unconfirmed = makeUnconfirmed(context);
        const related = makeCard('related', '', 'Miners have named these together with this address.');
        const file = makeFileCard(context);
        const notes = make('div', {});
        const relatedPlace = makeTablePlace(related.body, 'Addresses for the other coin',
                                            relatedColumns);
        const statement = makeStatementCard(context);
        const choice = makeChoice('Period', PERIODS);
        const sumPlace = makeTablePlace(sums.body, 'Payments by period', sumColumns);
        sums.body.prepend(notes, choice);
        root.append(whole, sums.card, unconfirmed.card, file.card, list.card, auxList.card,
                    related.card, statement.card, lookup);
        return ({ payments: last = null, auxPayments = null }) => {
            const { places, parameter } = context;
            showProblem(sums, context.problem(listPathOf(parameter, places)));
            lookup.hidden = last !== null;
            for (const { card } of [file, related, statement])
                card.hidden = !lookup.hidden;
            unconfirmed.show(last);
            list.show(last);
            auxList.show(auxPayments);
            markChoice(choice, places.get('by') ?? 'month', (by) => hrefOf(parameter, places, by));
            if (last === null)
                return;
            if (last.is_earlier_coin) // it has no page of a miner
                address.removeAttribute('href');
            related.card.hidden = last.related.length === 0;
            if (last.related.length > 0)
                setTitle(related, `${moneyOf(last.related[0]).chain()} addresses`);
            fillPlace(relatedPlace, last.related, { key: ({ script }) => script, empty: '' });
            labelPrices(file, last);
            showNotes(notes, notesOf(last));
            const total = last.related.reduce((sum, each) => sum + (each.total ?? 0), last.total);
            statement.card.hidden = last.is_aux || last.is_earlier_coin;
            file.card.hidden = choice.hidden = total === 0;
            setLead(sums, total === 0 ? '' : `${counted(total, 'payment')} by blocks that ` +
                `the full node has accepted. Dates are in ${last.zone}.` +
                (moneyOf(last).worth(1) === '' ? '' : ' Values in money use the price that is ' +
                    'set now, not that of the day of the payment.'));
            fillPlace(sumPlace, sumRows(last), {
                key: ({ period, index }) => `${period} ${index}`, shownMax: ROWS_SHOWN,
                empty: last.unconfirmed.length > 0 ? 'No payment is confirmed yet.' :
                    'No block has paid this address yet.' });
        };
    },
};
