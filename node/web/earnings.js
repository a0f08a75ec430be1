// What mining for an address earns: the state of its workers, figures and odds, for the overview
// and for the page of the miner. The node computes all numbers (docs/api-reference.md, Address).
import { hashrateCell } from './parts.js';
import { ago, AUX_MONEY, average, count, counted, difficulty, hashrate, percent, roughly }
    from './units.js';
import { monthOf, zone } from './zone.js';

const CERTAIN = 0.95; // chances above this are not worth a word
const WORKERS_SHOWN = 10; // a farm has thousands; the page of the miners lists them

/** @param {string} address */
function addressPath(address) {
    return `addresses/${encodeURIComponent(address)}`;
}

/** @param {string} address @returns {string} The path of its document, with its first workers. */
export function pathOf(address) {
    return `${addressPath(address)}?limit=${WORKERS_SHOWN}`;
}

/** @param {string} address @returns {string} The path of the power of its devices. */
export function powerPathOf(address) {
    return `${addressPath(address)}/power`;
}

/** @param {string} address @returns {string} The path of the sums of its payments by month. */
export function paymentsPathOf(address) {
    return `${addressPath(address)}/payments?coin=own&by=month&limit=1&zone=` +
        encodeURIComponent(zone());
}

/**
 * What the addresses have received in this month and in total.
 * @param {{ sums: Api['Payments']['sums'] }[]} payees
 * @param {number} now
 */
function received(payees, now) {
    const sums = payees.flatMap((payee) => payee.sums);
    const add = (/** @type {typeof sums} */ list) =>
        Number(list.reduce((sum, { amount_sats: sats }) => sum + BigInt(sats), 0n));
    return { month: add(sums.filter(({ period }) => period === monthOf(now))), all: add(sums) };
}

/** @param {Api['Payments'] | null} payments @param {number} now */
function thisMonth(payments, now) {
    const own = received(payments === null ? [] : [payments], now);
    const aux = received(payments?.related ?? [], now);
    const note = aux.all > 0 ? `and ${AUX_MONEY.roughly(aux.month)}; in total ` +
        `${roughly(own.all)} and ${AUX_MONEY.roughly(aux.all)}` :
        own.all > 0 ? `${roughly(own.all)} in total` : 'no payment yet';
    return { label: 'Paid this month', value: roughly(own.month), note };
}

/**
 * @param {Api['Address']} miner
 * @param {number} now - The node's clock, in seconds.
 * @returns {Sentence} Whether its workers mine.
 */
export function stateOf({ is_known_here: isKnown, last_share_at: last, workers_mining: mining,
                          workers_away: away, workers_silent: silent }, now) {
    if (!isKnown)
        return { tone: 'idle', text: 'No miner has worked for this address at this node.' };
    const share = last === null ? 'no share yet' : `last share ${ago(last, now)}`;
    const all = mining + away + silent;
    if (all === 0)
        return { tone: 'idle', text: `Not mining here: ${share}.` };
    if (mining === 0)
        return { tone: 'bad', text: `Not mining here: ${share}.`,
                 advice: ' Check the power and network of your miner.' };
    if (mining < all)
        return { tone: 'warn', text: `${count(mining)} of ${counted(all, 'worker')} mining here; ` +
            `${share}.` };
    return { tone: 'ok', text: `${counted(all, 'worker')} mining here; ${share}.` };
}

/** @param {Api['Address']} miner @param {Api['Status']} status */
function nextBlock(miner, { job, income }) {
    const { expected_sats: sats, is_exact: isExact, window, earnings, aux } = miner;
    const auxSats = (aux?.addresses ?? [])
        .reduce((sum, each) => sum + Number(each.expected_sats), 0);
    const second = auxSats > 0 ? `; ${AUX_MONEY.roughly(auxSats)} from the auxiliary chain` : '';
    const label = 'From next block';
    if (job === null)
        return { label, value: 'no work yet', note: 'the node waits for its coin daemon' };
    if (sats === '0')
        return { label, value: 'nothing yet', note: earnings.hashrate > 0 ?
            `new work counts after about ${average(income.counts_after_s ?? 0)}` :
            earnings.solo ? 'all miners mine solo' : 'no work recorded' };
    if (job.is_solo)
        return { label, value: roughly(Number(sats)),
                 note: 'on average; the finder gets all of it' };
    const part = `for ${percent(window.part)} of the work`;
    return { label, value: roughly(Number(sats)),
             note: `${isExact === false ? 'on average, ' : ''}${part}${second}` };
}

/**
 * @param {NonNullable<Api['Address']['earnings']['solo']>} solo
 * @returns {string} What a solo block of the auxiliary chain pays, to append; "" without one.
 */
function soloAuxWords({ aux_value_sats: sats = null }) {
    return sats === null ? '' : `; an auxiliary block pays ${AUX_MONEY.roughly(Number(sats))}`;
}

/**
 * @param {Api['Address']['earnings']} earnings
 * @returns {string} What its solo miners can find.
 */
function soloWords({ solo = null }) {
    return solo === null ? '' : `Solo: ${hashrate(solo.hashrate)} for a block of ` +
        `${roughly(Number(solo.value_sats))}. Chance within a year: ` +
        `${percent(solo.block_chance_year ?? 0)}${soloAuxWords(solo)}.`;
}

/** @param {Api['Address']} miner */
function perDay({ earnings: { hashrate: rate, solo = null, sats_per_day: sats,
                              aux_sats_per_day: auxSats = null } }) {
    const label = 'Per day';
    if (solo !== null && !(rate > 0))
        return { label: 'Solo block', value: roughly(Number(solo.value_sats)),
                 note: `chance within a year: ${percent(solo.block_chance_year ?? 0)}` };
    if (sats === null)
        return { label, value: 'unknown', note: 'no work yet' };
    return { label, value: roughly(sats), note: auxSats === null ?
        'on average, at the current hashrate' : `and ${AUX_MONEY.roughly(auxSats)}, on average` };
}

/**
 * @param {{ miner: Api['Address'], payments: Known['payments'], status: Api['Status'] }} documents
 * @param {number} now - The node's clock, in seconds.
 * @returns {Figure[]}
 */
export function earningFigures({ miner, payments, status }, now) {
    const { main, note } = hashrateCell(miner, miner.connections > 0);
    return [{ label: 'Hashrate', value: main, note }, nextBlock(miner, status), perDay(miner),
            thisMonth(payments, now)];
}

/** @param {Api['Address']} miner */
export function bestOf({ best_difficulty: best }) {
    return best === null ? 'none yet' : difficulty(best);
}

/**
 * @param {Api['Address']['earnings']} earnings
 * @returns {string} How close its best share came to a block; "" if unknown.
 */
export function closeness({ best_part: part }) {
    if (part === null)
        return '';
    return part >= 1 ? 'enough for a block' :
        `1/${count(Number((1 / part).toPrecision(2)))} of a block`;
}

/** @param {Api['Address']} miner */
function paymentWords({ connections, window, earnings }) {
    const { next_payment_s: wait, payment_chance_day: chance } = earnings;
    if (wait === null || chance === null || connections === 0)
        return '';
    if (!(window.part > 0))
        return `First payment: about ${average(wait)} after the start.`;
    return `Next payment: in about ${average(wait)}` + (chance > CERTAIN ? '.' :
        `, depending on luck. Chance within a day: ${percent(chance)}.`);
}

/** @param {Api['Status']} status @returns {string} What a hashrate earns. */
export function incomeWords({ income }) {
    const { hashrate: rate, sats_per_day: sats, aux_sats_per_day: auxSats = null } = income;
    const aux = auxSats === null ? '' : ` and ${AUX_MONEY.roughly(auxSats)}`;
    return sats === null ? '' :
        `${hashrate(rate).replace('.00', '')} earns about ${roughly(sats)}${aux} a day.`;
}

/** @param {Api['Status']} status @returns {string} For a new miner. */
export function firstPaymentWords({ income: { first_payment_s: wait } }) {
    return wait === null ? '' : `A new miner receives its first payment about ${average(wait)} ` +
        'after it starts; small miners can wait longer.';
}

/**
 * @param {Api['Address']} miner
 * @param {Api['Status']} status
 * @returns {string} What luck can bring, and what more hashrate would.
 */
export function oddsWords(miner, status) {
    const { earnings } = miner;
    const { block_chance_year: chance, solo = null } = earnings;
    const best = closeness(earnings);
    const isOpen = solo === null && chance !== null && chance > 0 && chance < CERTAIN;
    return [paymentWords(miner), best === '' ? '' : `Best share: ${best}.`,
            soloWords(earnings), isOpen ?
                `Chance of finding a block within a year: ${percent(chance)}.` : '',
            incomeWords(status)].filter(Boolean).join(' ');
}
