// What mining for an address earns: the state of its workers, figures and odds, for the overview,
// the address's page and Payments. The node computes all numbers (docs/reference/api-reference.md, Address).
//
// An average per day suggests daily payments. While a payment is more than RARE_S away, the figures
// are its chance and its size instead.
import { hashrateCell } from './parts.js';
import { ago, AUX_MONEY, average, chance, count, counted, difficulty, hashrate, OWN_MONEY, percent,
         roughly, worth } from './units.js';
import { monthOf, zone } from './zone.js';

const RARE_S = 3 * 86400;
// No miner finds blocks faster. On a test chain, a block can be easier than a share, and estimates
// from its difficulty are then far too high.
const BLOCK_MIN_S = 0.01;
const CERTAIN = 0.95; // chances above this are not worth a word
const GAIN_MIN = 1.1; // less is within the noise of the hashrates
const SHARES_ROUGH = 25; // with fewer, luck changes a hashrate by more than a fifth
const WORKERS_SHOWN = 10; // a farm has thousands; the page Workers lists them

export const ADDRESSES_PATH = 'addresses?limit=5'; // all those of a home

/** @typedef {Api['Prospect'] & { money: import('./units.js').Money }} Prospect */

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

/**
 * @param {Api['Payments'] | null} payments
 * @param {number} now
 * @returns {Figure[]} None before the first payment.
 */
function paidFigures(payments, now) {
    const coins = [{ money: OWN_MONEY, ...received(payments === null ? [] : [payments], now) },
                   { money: AUX_MONEY, ...received(payments?.related ?? [], now) }];
    const inMonth = coins.filter(({ month }) => month > 0)
        .map(({ money, month }) => money.roughly(month));
    const inTotal = coins.filter(({ all }) => all > 0).map(({ money, all }) => money.roughly(all));
    if (inTotal.length === 0)
        return [];
    return [inMonth.length === 0 ?
        { label: 'Paid so far', value: inTotal[0], also: inTotal[1], note: 'nothing this month',
          worth: worth(coins[0].all, coins[1].all) } :
        { label: 'Paid this month', value: inMonth[0], also: inMonth[1],
          worth: worth(coins[0].month, coins[1].month),
          note: String(inMonth) === String(inTotal) ? '' : `${inTotal.join(' and ')} in total` }];
}

/**
 * @param {number} mining
 * @param {number} all - Those that mine, are away or are silent.
 * @returns {string} As "190 of 200 workers".
 */
function workersWords(mining, all) {
    return `${mining < all ? `${count(mining)} of ` : ''}${counted(all, 'worker')}`;
}

/** @param {Api['Address']} miner @returns {boolean} At this node or at another one. */
function isMining({ workers_mining: mining, credited }) {
    return mining > 0 || credited.is_elsewhere;
}

/** @param {Api['Address']} miner @returns {boolean} Whether a fall-back pool gets all its work. */
export function isAtFallBack({ workers_mining: mining, earnings }) {
    return mining > 0 && earnings.split_hashrate > 0 && !(earnings.hashrate > 0) &&
        earnings.solo === null;
}

/**
 * @param {Api['Address']} miner
 * @param {number} now - The node's clock, in seconds.
 * @returns {Sentence} Whether its workers mine.
 */
export function stateOf(miner, now) {
    const { is_known_here: isKnown, last_share_at: last, workers_mining: mining, workers_away: away,
            workers_silent: silent, address, credited } = miner;
    const all = mining + away + silent;
    const recorded = `last recorded share ${ago(credited.last_share_at ?? 0, now)}`;
    if (all === 0 && credited.is_elsewhere)
        return { tone: 'ok', text: `Mining at another node; ${recorded}.` };
    if (!isKnown && credited.last_share_at !== null)
        return { tone: 'idle', text: `Not mining at any node of this pool: ${recorded}.` };
    if (!isKnown)
        return { tone: 'idle', text: 'No miner has worked for this address at this node.' };
    const share = last === null ? 'no share yet' : `last share ${ago(last, now)}`;
    if (all === 0)
        return { tone: 'idle', text: `Not mining here: ${share}.` };
    if (mining === 0)
        return { tone: 'warn', text: `Not mining here: ${share}.`,
                 advice: ' Check the power and network of your miner.' };
    const words = workersWords(mining, all);
    const where = isAtFallBack(miner) ? 'at the fall-back pool' : 'here';
    return { tone: mining < all ? 'warn' : 'ok', text: `${words} mining ${where}; ${share}.`,
             link: { words, href: `#/miners?address=${encodeURIComponent(address ?? '')}` } };
}

/**
 * The next payment in each coin. Without a worker that mines, only recorded work is paid.
 * @param {Api['Address']} miner
 * @returns {Prospect[]}
 */
function prospectsOf(miner) {
    const { earnings, aux, window } = miner;
    if (!isMining(miner) && !(window.part > 0))
        return [];
    return [...(earnings.payment ? [{ ...earnings.payment, money: OWN_MONEY }] : []),
            ...(aux?.payment ? [{ ...aux.payment, money: AUX_MONEY }] : [])];
}

/** @param {Prospect[]} prospects - At least one. */
function soonest(prospects) {
    return prospects.reduce((first, each) => (each.wait_s < first.wait_s ? each : first));
}

/** @param {Api['Prospect']} prospect @returns {string} The blocks that pay the address. */
export function blocksWords({ blocks_part: part }) {
    if (part > 0.995)
        return 'each block of the pool';
    return part > 0.6 ? `${percent(part)} of the pool’s blocks` :
        `1 in ${count(Number((1 / part).toPrecision(2)))} blocks of the pool`;
}

/** @param {Prospect[]} prospects @returns {string} As "12 months (LTC), 4 months (DOGE)". */
function waitWords(prospects) {
    return prospects.map(({ wait_s: wait, money }) =>
        `${average(wait)}${prospects.length > 1 ? ` (${money.name()})` : ''}`).join(' and ');
}

/** @param {Prospect[]} prospects @param {string} label @param {string} note @returns {Figure} */
function sizeFigure(prospects, label, note) {
    const [value, also] = prospects.map(({ money, sats }) => money.roughly(sats));
    const [own, aux] = [OWN_MONEY, AUX_MONEY].map((coin) =>
        prospects.find(({ money }) => money === coin)?.sats ?? 0);
    return { label, value, also, note, worth: worth(own, aux) };
}

/** @param {Prospect} prospect @returns {Figure} */
function chanceFigure({ chance_month: month, chance_year: year }) {
    const label = 'Chance of a payment';
    return year > CERTAIN ? { label, value: chance(month), note: 'within a month' } :
        { label, value: chance(year), note: `within a year; ${chance(month)} within a month` };
}

/** @param {Api['Address']} miner @returns {Figure[]} */
function dayFigures({ earnings: { sats_per_day: sats, aux_sats_per_day: auxSats = null },
                      credited }) {
    return !sats ? [] : [{ label: 'Per day', value: roughly(sats), worth: worth(sats, auxSats),
                           also: auxSats ? AUX_MONEY.roughly(auxSats) : undefined,
                           note: credited.is_elsewhere ? 'on average, at all nodes together' :
                               'on average, at the last hour’s hashrate' }];
}

/** @param {NonNullable<Api['Address']['earnings']['solo']>} solo @returns {Figure[]} */
function soloFigures({ value_sats: sats, aux_value_sats: auxSats = null, ...chances }) {
    return [{ label: 'Chance of a solo block', value: chance(chances.block_chance_year ?? 0),
              note: `within a year; ${chance(chances.block_chance_day ?? 0)} within a day` },
            { label: 'Size of a payment', value: roughly(Number(sats)), note: 'the whole block',
              worth: worth(Number(sats), Number(auxSats)),
              also: auxSats === null ? undefined : AUX_MONEY.roughly(Number(auxSats)) }];
}

/** @param {Api['Address']} miner @param {Api['Status']} status @returns {Figure[]} */
function bestFigures({ best_difficulty: best, earnings: { best_part: part } }, status) {
    if (best === null)
        return [];
    const note = part === null ? '' : part >= 1 ? 'enough for a block' :
        `${part > 0.1 ? percent(part) : `1/${count(Number((1 / part).toPrecision(2)))}`} of the ` +
            `${difficulty(status.network_difficulty ?? 0)} that a block needs`;
    return [{ label: 'Best share', value: difficulty(best), note }];
}

/**
 * The hashrate by the share-chain. Its count of shares tells how much of it may be luck.
 * @param {Api['Address']} miner
 * @returns {Figure[]}
 */
function creditedFigures({ credited: { hashrate: rate, shares, is_elsewhere: isElsewhere } }) {
    return !isElsewhere ? [] : [{
        label: 'Hashrate at all nodes', value: rate > 0 ? hashrate(rate) : 'not measured yet',
        note: `${shares < SHARES_ROUGH ? 'a rough estimate ' : ''}from ` +
            counted(shares, 'recorded share') }];
}

/** @param {Api['Address']} miner @param {Api['Status']} status @returns {Figure[]} */
export function workFigures(miner, status) {
    const { main, note } = hashrateCell(miner, miner.connections > 0);
    const label = miner.credited.is_elsewhere ? 'Hashrate here' : 'Hashrate';
    return [...creditedFigures(miner), ...(miner.is_known_here ? [{ label, value: main, note }] : []),
            ...bestFigures(miner, status)];
}

/** @param {Api['Address']['earnings']} earnings @returns {Figure[]} What the pool gains. */
function gainFigures({ times_solo: times, solo_wait_s: wait }) {
    if (times === null || wait === null || times < GAIN_MIN)
        return [];
    const rounded = Number(times.toPrecision(2));
    return [{ label: 'The pool pays you',
              value: `${rounded < 10 ? rounded : count(rounded)} times as often`,
              note: `as solo (every ${average(wait)})` }];
}

/**
 * @param {Api['Address']} miner
 * @param {Known['payments']} payments
 * @param {number} now - The node's clock, in seconds.
 * @returns {Figure[]} The most important first; none without a value.
 */
export function earningFigures(miner, payments, now) {
    const { earnings } = miner;
    const paid = paidFigures(payments, now);
    if (miner.workers_mining > 0 && earnings.solo !== null && !(earnings.hashrate > 0))
        return [...soloFigures(earnings.solo), ...paid];
    const prospects = prospectsOf(miner);
    if (prospects.length === 0)
        return [...(miner.credited.is_elsewhere ? dayFigures(miner) : []), ...paid];
    const blocks = prospects[0].work_part > 0.995 ? 'the whole block' :
        `from ${blocksWords(prospects[0])}`;
    if (!isMining(miner))
        return [sizeFigure(prospects, 'Size of a payment', `${blocks}, while its recent work counts`),
                ...paid];
    if (soonest(prospects).wait_s > RARE_S)
        return [chanceFigure(soonest(prospects)), sizeFigure(prospects, 'Size of a payment', blocks),
                ...gainFigures(earnings), ...paid];
    if ((earnings.solo_wait_s ?? Infinity) < BLOCK_MIN_S)
        return [sizeFigure(prospects, 'Next payment', blocks), ...paid];
    return [sizeFigure(prospects, 'Next payment', `average wait: ${waitWords(prospects)}`),
            ...dayFigures(miner), ...paid, ...gainFigures(earnings)];
}

/** @param {number} sats @param {number | null} [auxSats] */
function bothCoins(sats, auxSats) {
    return `${roughly(sats)}${auxSats ? ` and ${AUX_MONEY.roughly(auxSats)}` : ''}`;
}

/** @param {Api['Address']} miner @returns {string} What the figures of a rare payment mean. */
function rareWords(miner) {
    const { sats_per_day: sats, aux_sats_per_day: auxSats } = miner.earnings;
    const prospects = prospectsOf(miner);
    if (prospects.length === 0 || !sats || soonest(prospects).wait_s <= RARE_S)
        return '';
    const value = worth(sats, auxSats);
    return `On average, a payment comes every ${waitWords(prospects)}: that is ` +
        `${bothCoins(sats, auxSats)}${value === '' ? '' : ` (${value})`} a day.`;
}

/** @param {Api['Address']['earnings']} earnings @returns {string} For a mix of solo and pool. */
function soloWords({ solo, hashrate: shared }) {
    return solo === null || !(shared > 0) ? '' : `Solo: ${hashrate(solo.hashrate)} for a block ` +
        `of ${bothCoins(Number(solo.value_sats), Number(solo.aux_value_sats ?? 0))}. Chance ` +
        `within a year: ${chance(solo.block_chance_year ?? 0)}.`;
}

/** @param {Api['Address']} miner @returns {string} The part of another pool; may be empty. */
export function splitWords(miner) {
    const { split_hashrate: there, split_sats_per_day: sats, hashrate: shared, solo } = miner.earnings;
    if (isAtFallBack(miner))
        return 'Your fall-back pool gets all your work now, and pays for it itself.';
    const here = hashrate(shared + (solo?.hashrate ?? 0));
    return !isMining(miner) || !(there > 0) ? '' : `Income and odds count only the ${here} mined ` +
        `here. Your fall-back pool pays for the other ${hashrate(there)}` +
        `${sats ? `: ${roughly(sats)} a day on this coin, before fees` : ''}.`;
}

/** @param {Api['Address']} miner @returns {string} The footnote to its figures; may be empty. */
export function oddsWords(miner) {
    return !isMining(miner) ? '' :
        [rareWords(miner), soloWords(miner.earnings), splitWords(miner)].filter(Boolean).join(' ');
}

/** @param {Api['Address']} miner @returns {string} The chance of its own workers; may be empty. */
export function findingWords({ workers_mining: mining, earnings }) {
    const { block_chance_year: year, solo } = earnings;
    return mining === 0 || solo !== null || !year || year > CERTAIN ? '' :
        `Your chance to find a block within a year: ${chance(year)}.`;
}

/** @param {Api['Status']} status @returns {string} What a new miner can expect; may be empty. */
export function newcomerWords({ income, job }) {
    const { first_payment_s: wait, sats_per_day: sats } = income;
    if (job && sats && Number(job.value_sats) / sats * 86400 < BLOCK_MIN_S)
        return '';
    // The blocks of a node that is alone pay a newcomer nothing.
    const first = wait === null || job?.is_alone ? ', paid only when a block is found.' :
        `. The first payment takes about ${average(wait)}, or longer for a small miner.`;
    return sats === null ? '' : `On average, ${hashrate(income.hashrate).replace('.00', '')} ` +
        `earns ${bothCoins(sats, income.aux_sats_per_day)} a day${first}`;
}
