// What mining for an address earns: the state of its workers, figures and odds, for the overview,
// the address's page and Payments.
//
// An average per day suggests daily payments. While a payment is more than RARE_S away, the figures
// are its chance and its size instead.
//
// A payment follows the address's work in the PPLNS window, which lags behind its hashrate. The
// income follows the hashrate. A footnote appears while the two do not match.
import { firstWords, GAIN_MIN, oddsFigures, oddsWords } from './odds.js';
import { hashrateCell, isPaid } from '../widgets/parts.js';
import { ago, AUX_MONEY, average, chance, count, counted, difficulty, hashrate, OWN_MONEY, percent,
         roughly, shortlyAgo, worth } from './units.js';
import { dayOf, zone } from '../data/zone.js';

const RARE_S = 3 * 86400;
const MEASURED_S = 600; // the node's hashrate by the share-chain is too low in a shorter time
const CERTAIN = 0.95; // chances above this are not worth a word
const SHARES_ROUGH = 25; // with fewer, luck changes a hashrate by more than a fifth
const WORKERS_SHOWN = 10; // a farm has thousands; the page Workers lists them

export const ADDRESSES_PATH = 'addresses?limit=5&miners=own'; // all those of a home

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
export function received(payees, now) {
    const sums = payees.flatMap((payee) => payee.sums);
    const add = (/** @type {typeof sums} */ list) =>
        Number(list.reduce((sum, { amount_sats: sats }) => sum + BigInt(sats), 0n));
    return { month: add(sums.filter(({ period }) => dayOf(now).startsWith(period))), all: add(sums) };
}

/** @param {Api['Payments']} payments - Without a confirmed one. @returns {Figure} */
function unpaidFigure({ unconfirmed, gaps }) {
    const label = 'Payments';
    if (unconfirmed.length > 0)
        return { label, value: 'Unconfirmed', note: counted(unconfirmed.length, 'payment') };
    return gaps.some(isUnusualGap) ? { label, value: 'None recorded', note: 'the records have a gap' } :
        { label, value: 'Not paid yet', note: 'in this node’s records' };
}

/**
 * Gaps from before the node had joined, or had a daemon, are normal for a new node.
 * @param {{ cause: string }} gap
 */
export function isUnusualGap({ cause }) {
    return !['joined_later', 'no_daemon'].includes(cause);
}

/**
 * @param {Api['Address']} miner
 * @param {Api['Payments'] | null} payments
 * @param {number} now
 * @returns {Figure[]}
 */
function paidFigures(miner, payments, now) {
    if (payments === null)
        return [];
    const coins = [{ money: OWN_MONEY, ...received([payments], now) },
                   { money: AUX_MONEY, ...received(payments.related, now) }];
    const inMonth = coins.filter(({ month }) => month > 0)
        .map(({ money, month }) => money.roughly(month));
    const inTotal = coins.filter(({ all }) => all > 0).map(({ money, all }) => money.roughly(all));
    const last = Math.max(0, ...[...miner.paid, ...miner.aux?.paid ?? []].filter(isPaid)
        .map(({ found_at: at }) => at));
    if (inTotal.length === 0) // the sums can arrive some seconds after the first payment
        return last > 0 ? [] : [unpaidFigure(payments)];
    return [inMonth.length === 0 ?
        { label: 'Paid so far', value: inTotal[0], also: inTotal[1], note: 'nothing this month',
          worth: worth(coins[0].all, coins[1].all) } :
        { label: 'Paid this month', value: inMonth[0], also: inMonth[1],
          worth: worth(coins[0].month, coins[1].month),
          note: String(inMonth) !== String(inTotal) ? `${inTotal.join(' and ')} in total` :
              last > 0 ? `latest: ${shortlyAgo(last, now)}` : '' }];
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
function isMining({ state }) {
    return state !== 'idle' && state !== 'absent';
}

/**
 * @param {Api['Address']} miner
 * @param {number} now - The node's clock, in seconds.
 * @returns {Sentence} Whether its workers mine.
 */
export function stateOf(miner, now) {
    const { state, last_share_at: last, workers_mining: mining, workers_away: away,
            workers_silent: silent, address, credited } = miner;
    const all = mining + away + silent;
    const recorded = `last recorded share ${ago(credited.last_share_at ?? 0, now)}`;
    if (all === 0 && state === 'elsewhere')
        return { tone: 'ok', text: `Recent work at another node: ${recorded}.` };
    if (state === 'absent' && credited.last_share_at !== null)
        return { tone: 'idle', text: `Not mining here: ${recorded}.` };
    if (state === 'absent')
        return { tone: 'idle', text: 'No miner has worked for this address at this node.' };
    const share = last === null ? 'no share yet' : `last share ${ago(last, now)}`;
    if (all === 0)
        return { tone: 'idle', text: `Not mining here: ${share}.` };
    if (mining === 0)
        return { tone: 'warn', text: `Not mining here: ${share}.`,
                 advice: ' Check the power and network of your miner.' };
    if (last === null)
        return { tone: 'idle', text: `${counted(all, 'worker')} connected; no valid share yet.` };
    if (state === 'idle' || state === 'elsewhere')
        return { tone: 'warn', text: `Not mining here: this node has no work; ${share}.` };
    const words = workersWords(mining, all);
    const where = state === 'fall_back' ? 'at the fall-back pool' : 'here';
    return { tone: mining < all ? 'warn' : 'ok', text: `${words} mining ${where}; ${share}.`,
             link: { words, href: `#/miners?address=${encodeURIComponent(address ?? '')}` } };
}

/**
 * The next payment in each coin. Without a worker that mines, only recorded work is paid.
 * @param {Api['Address']} miner
 * @returns {Prospect[]}
 */
function prospectsOf(miner) {
    const { earnings, aux } = miner;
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

/**
 * @param {Pick<Prospect, 'money' | 'interval_s'>[]} prospects
 * @returns {string} As "average wait: 9 days (LTC), 2 days (DOGE)".
 */
function waitNote(prospects) {
    return `average wait: ${prospects.map(({ interval_s: seconds, money }) =>
        average(seconds) + (prospects.length > 1 ? ` (${money.name()})` : '')).join(', ')}`;
}

/** @typedef {Pick<Prospect, 'money' | 'sats'>} Amount */

/** @param {Amount[]} amounts @param {string} label @param {string} note @returns {Figure} */
function moneyFigure(amounts, label, note) {
    const [value, also] = amounts.map(({ money, sats }) => money.roughly(sats));
    const [own, aux] = [OWN_MONEY, AUX_MONEY].map((coin) =>
        amounts.find(({ money }) => money === coin)?.sats ?? 0);
    return { label, value, also, note, worth: worth(own, aux) };
}

/** @param {Prospect} prospect @returns {Figure} */
function chanceFigure({ chance_month: month, chance_year: year }) {
    const label = 'Chance of a payment';
    return year > CERTAIN ? { label, value: chance(month), note: 'within a month' } :
        { label, value: chance(year), note: `within a year; ${chance(month)} within a month` };
}

/** @param {Api['Address']} miner @returns {boolean} Whether the node knows its whole hashrate. */
function isMeasured({ credited: { is_elsewhere: isElsewhere, since }, now }) {
    return !isElsewhere || now - (since ?? now) >= MEASURED_S;
}

/** @param {Api['Address']} miner @returns {Figure} */
function dailyFigure({ earnings: { sats_per_day: sats, aux_sats_per_day: auxSats, payment } }) {
    return moneyFigure(
        [{ money: OWN_MONEY, sats: sats ?? 0 }, ...(auxSats ? [{ money: AUX_MONEY, sats: auxSats }] : [])],
        'Per day', payment?.is_steady ? 'on average' : 'if this hashrate continues');
}

/** @param {Api['Address']['earnings']} earnings @returns {string} Empty if it is unknown. */
function soloWaitNote({ solo, has_estimates: hasEstimates }) {
    return !hasEstimates || !solo?.block_s ? '' : waitNote([
        { money: OWN_MONEY, interval_s: solo.block_s },
        ...(solo.aux_block_s ? [{ money: AUX_MONEY, interval_s: solo.aux_block_s }] : [])]);
}

/**
 * @param {NonNullable<Api['Address']['earnings']['solo']>} solo
 * @param {string} wait
 * @returns {Figure[]}
 */
function soloFigures({ value_sats: sats, aux_value_sats: auxSats = null, ...chances }, wait) {
    return [{ label: 'Chance of a solo block', value: chance(chances.block_chance_year ?? 0),
              note: `within a year; ${chance(chances.block_chance_day ?? 0)} within a day` },
            { label: 'Size of a payment', value: roughly(Number(sats)),
              note: `the whole block${wait && `; ${wait}`}`,
              worth: worth(Number(sats), Number(auxSats)),
              also: auxSats === null ? undefined : AUX_MONEY.roughly(Number(auxSats)) }];
}

/** @param {Api['Address']} miner @param {Api['Status']} status @returns {Figure[]} */
function bestFigures({ best_difficulty: best, earnings: { best_part: part } }, status) {
    if (best === null)
        return [];
    const note = part === null ? '' : part >= 1 ? `enough for a ${OWN_MONEY.chain()} block` :
        `${part > 0.1 ? percent(part) : `1/${count(Number((1 / part).toPrecision(2)))}`} of the ` +
            `${difficulty(status.network_difficulty ?? 0)} that a ${OWN_MONEY.chain()} block needs`;
    return [{ label: 'Best share', value: difficulty(best), note }];
}

/**
 * The hashrate by the share-chain. Its count of shares tells how much of it may be luck.
 * @param {Api['Address']} miner
 * @returns {Figure[]}
 */
function creditedFigures(miner) {
    const { hashrate: rate, shares, is_elsewhere: isElsewhere } = miner.credited;
    return !isElsewhere ? [] : [{
        label: 'Hashrate at all nodes',
        value: rate > 0 && isMeasured(miner) ? hashrate(rate) : 'not measured yet',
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

/** @param {Api['Odds']} odds @returns {Figure[]} The pool's gain. */
function gainFigures({ times_solo: times, solo_wait_s: wait, payment }) {
    const rounded = Number(times?.toPrecision(2));
    // Until shared payouts start, the wait beside this figure can still be that of solo mining.
    const isSooner = wait && payment?.is_steady && wait / payment.interval_s >= GAIN_MIN;
    return !times || times < GAIN_MIN || !isSooner ? [] : [{
        label: 'The pool pays you', value: `${rounded < 10 ? rounded : count(rounded)} times as often`,
        note: `as solo (every ${average(wait)})` }];
}

/**
 * @param {Api['Address']} miner
 * @returns {Api['Odds'] | null} Its odds while it is alone or at the fall-back pool.
 */
function oddsApart({ state, earnings }) {
    const odds = state === 'fall_back' ? earnings.split : state === 'alone' ? earnings : null;
    return odds?.has_estimates && odds.hashrate > 0 ? odds : null;
}

/** @param {Api['Address']} miner @returns {boolean} Whether it has a wait and an income to show. */
function hasIncome(miner) {
    return isMining(miner) && miner.earnings.has_estimates && miner.earnings.hashrate > 0 &&
        (miner.state !== 'elsewhere' || isMeasured(miner));
}

/** @param {Prospect} prospect @returns {string} */
function sourceWords(prospect) {
    return prospect.work_part > 0.995 ? 'the whole block' : `from ${blocksWords(prospect)}`;
}

/**
 * Credit is shown in every state. It has an amount only while the node knows a block that pays it.
 * @param {Api['Address']} miner - With no forecast of a payment from the pool.
 * @returns {Figure[]}
 */
function creditFigures(miner) {
    const prospects = miner.state === 'alone' ? [] : prospectsOf(miner);
    if (prospects.length > 0)
        return [moneyFigure(prospects, isMining(miner) ? 'Payment for earlier work' : 'Size of a payment',
                            `${sourceWords(prospects[0])}, while its recent work counts`)];
    return !(miner.credit_part > 0) ? [] : [{
        label: 'Credit in the pool', value: percent(miner.credit_part),
        note: 'of its recent recorded work' }];
}

/** @param {Api['Address']} miner @param {Api['Status']} status @returns {Figure[]} */
function expectedFigures(miner, status) {
    const { state, earnings } = miner;
    const [prospects, apart] = [prospectsOf(miner), oddsApart(miner)];
    if (apart !== null)
        return [...oddsFigures(status, apart), ...creditFigures(miner)];
    if (state === 'solo' && earnings.solo !== null)
        return [...soloFigures(earnings.solo, soloWaitNote(earnings)), ...creditFigures(miner)];
    if (prospects.length === 0 || !['pool', 'alone', 'elsewhere'].includes(state))
        return creditFigures(miner);
    if (!hasIncome(miner))
        return [moneyFigure(prospects, 'Next payment', sourceWords(prospects[0])),
                ...(state === 'alone' ? creditFigures(miner) : [])];
    const [note, gain] = [waitNote(prospects), gainFigures(earnings)];
    if (soonest(prospects).wait_s > RARE_S)
        return [moneyFigure(prospects, 'Size of a payment', note), chanceFigure(soonest(prospects)),
                ...gain];
    return [moneyFigure(prospects, 'Next payment', `${note} (estimated)`), dailyFigure(miner), ...gain];
}

/**
 * @param {Api['Address']} miner
 * @param {{ status: Api['Status'], payments: Known['payments'] }} documents
 * @param {number} now - The node's clock, in seconds.
 * @returns {Figure[]} The most important first; none without a value.
 */
export function earningFigures(miner, { status, payments }, now) {
    const expected = expectedFigures(miner, status);
    return [...expected.slice(0, 2), ...paidFigures(miner, payments, now), ...expected.slice(2)];
}

/** @param {number} sats @param {number | null} [auxSats] */
function bothCoins(sats, auxSats) {
    return `${roughly(sats)}${auxSats ? ` and ${AUX_MONEY.roughly(auxSats)}` : ''}`;
}

/**
 * @param {Api['Address']} miner - With a prospect.
 * @param {Api['Status']} status
 * @returns {string[]} What the figures of a rare payment mean.
 */
function rareWords(miner, { job }) {
    const prospects = prospectsOf(miner);
    if (soonest(prospects).wait_s <= RARE_S)
        return [];
    const { value, also, worth: money } = dailyFigure(miner);
    return [job?.is_solo ? '' : `You are paid from ${blocksWords(prospects[0])}.`,
            `In the long run, you earn ${value}${also ? ` and ${also}` : ''}` +
                `${money ? ` (${money})` : ''} a day.`];
}

/** @param {Api['Address']} miner @returns {string} Empty if the next block pays the estimate. */
function nowWords({ is_exact: isExact, next_block_sats: sats, earnings: { payment } }) {
    const now = roughly(Number(sats));
    return !isExact || !payment || now === roughly(payment.sats) ? '' :
        `The estimate follows your hashrate. By your recent shares, a block found now pays ${now}.`;
}

/** @param {Api['Address']['earnings']} earnings @returns {string} For a mix of solo and pool. */
function soloWords({ solo, hashrate: shared }) {
    return solo === null || !(shared > 0) ? '' : `Solo: ${hashrate(solo.hashrate)} for a block ` +
        `of ${bothCoins(Number(solo.value_sats), Number(solo.aux_value_sats ?? 0))}. Chance ` +
        `within a year: ${chance(solo.block_chance_year ?? 0)}.`;
}

/** @param {Api['Address']} miner @returns {string} May be empty. */
function splitWords(miner) {
    const { split_hashrate: there, split, hashrate: shared, solo } = miner.earnings;
    const sats = split?.has_estimates && split.sats_per_day;
    if (miner.state === 'fall_back')
        return 'Your fall-back pool gets all your work, and pays for it itself.';
    const here = hashrate(shared + (solo?.hashrate ?? 0));
    return !(there > 0) ? '' : `Income and odds count only the ${here} mined ` +
        `here. Your fall-back pool pays for the other ${hashrate(there)}` +
        `${sats ? `: ${roughly(sats)} a day on this coin, before fees` : ''}.`;
}

/**
 * @param {Api['Address']} miner
 * @param {Api['Status']} status
 * @returns {string} The footnote to its figures; may be empty.
 */
export function earningWords(miner, status) {
    if (!isMining(miner))
        return '';
    const [prospects, apart] = [prospectsOf(miner), oddsApart(miner)];
    if (apart !== null)
        return [oddsWords(apart), soloWords(miner.earnings), splitWords(miner)].filter(Boolean).join(' ');
    const estimates = prospects.length === 0 || !hasIncome(miner) ? [] : [
        ...rareWords(miner, status), firstWords(soonest(prospects)), status.job && nowWords(miner),
        prospects[0].is_steady ? '' :
            'Payments follow your recent work (PPLNS), so they settle at this income only later.'];
    const here = miner.state === 'elsewhere' ? [] : [soloWords(miner.earnings), splitWords(miner)];
    return [...estimates, ...here].filter(Boolean).join(' ');
}

/**
 * The income follows the hashrate here, unless the recorded shares show a higher one at all nodes.
 * A payment always follows the work at all nodes.
 * @param {Api['Address']} miner
 * @param {Api['Status']} status
 * @returns {string} Empty if the pool has no other node.
 */
export function scopeWords(miner, { network }) {
    if (!hasIncome(miner) || !(miner.window.part > 0))
        return '';
    if (miner.credited.is_elsewhere && miner.earnings.hashrate <= miner.credited.hashrate)
        return 'Income and payments count your work at all nodes.';
    return (network?.nodes ?? 1) < 2 ? '' :
        'Daily income counts your hashrate at this node. A payment counts your work at all nodes.';
}

/** @param {Api['Address']} miner @param {Api['Status']} status @returns {string} For a card. */
export function earningNote(miner, status) {
    return [earningWords(miner, status), miner.credited.is_elsewhere && scopeWords(miner, status),
            miner.aux?.advice].filter(Boolean).join(' ');
}

/** @param {Api['Address']} miner @returns {string} To stand beside an income; may be empty. */
export function waitOf(miner) {
    if (miner.state === 'fall_back')
        return 'paid by your fall-back pool';
    if (!isMining(miner))
        return '';
    const prospects = hasIncome(miner) ? prospectsOf(miner) : [];
    const wait = prospects.length > 0 ? waitNote(prospects) : soloWaitNote(miner.earnings);
    return wait && miner.earnings.split_hashrate > 0 ? `${wait} for the part mined here` : wait;
}

/** @param {Api['Address']} miner @returns {string} The chance of its own workers; may be empty. */
export function findingWords({ state, earnings }) {
    const { block_chance_year: year, solo } = earnings;
    return !['pool', 'alone'].includes(state) || solo !== null || !year || year > CERTAIN ? '' :
        `Your chance to find a block within a year: ${chance(year)}.`;
}
