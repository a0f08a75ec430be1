// What mining for an address earns: the state of its workers, figures and odds, for the overview,
// the address's page and Payments.
//
// An average per day suggests daily payments. While a payment is more than RARE_S away, the figures
// are its chance and its size instead.
//
// A payment follows the address's work in the PPLNS window, which lags behind its hashrate. All
// figures are derived from that payment, so that they agree. A footnote tells where they are heading.
import { hasEstimates, oddsFigures, oddsWords, waitWords } from './odds.js';
import { hashrateCell, isPaid } from '../widgets/parts.js';
import { ago, AUX_MONEY, average, chance, count, counted, difficulty, hashrate, OWN_MONEY, percent,
         roughly, shortlyAgo, worth } from './units.js';
import { monthOf, zone } from '../data/zone.js';

const DAY_S = 86400;
const RARE_S = 3 * DAY_S;
const MEASURED_S = 600; // the node's hashrate by the share-chain is too low in a shorter time
const TREND_MIN = 1.25; // luck explains a smaller ratio between the window and the hashrate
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

/** @param {Prospect} prospect @returns {number} A node of an earlier release has only the wait. */
function intervalOf({ interval_s: interval, wait_s: wait }) {
    return interval ?? wait;
}

/**
 * @param {Prospect[]} prospects
 * @param {Api['Status']} status
 * @returns {string} As "average wait: 12 months (LTC), 4 months (DOGE)"; empty outside its range.
 */
function waitNote(prospects, status) {
    const waits = prospects.map((each) => waitWords(status, intervalOf(each)));
    return waits.includes('') ? '' : `average wait: ${waits.map((wait, i) =>
        (waits.length > 1 ? `${wait} (${prospects[i].money.name()})` : wait)).join(', ')}`;
}

/** @typedef {Pick<Prospect, 'money' | 'sats'>} Amount */

/** @param {Prospect} prospect @returns {Amount} */
function dailyOf(prospect) {
    return { money: prospect.money, sats: prospect.sats * DAY_S / intervalOf(prospect) };
}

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

/** @param {Api['Address']} miner @returns {boolean} Whether its payments fit its hashrate. */
function isSteady({ earnings: { payment, sats_per_day: sats } }) {
    const ratio = payment && sats ? dailyOf({ ...payment, money: OWN_MONEY }).sats / sats : 1;
    return ratio < TREND_MIN && ratio > 1 / TREND_MIN;
}

/**
 * A node without work expects no payment, but it can still value the hashrate at other nodes.
 * @param {Api['Address']} miner
 * @returns {Figure[]}
 */
function elsewhereFigures(miner) {
    const { sats_per_day: sats, aux_sats_per_day: auxSats } = miner.earnings;
    return !sats || !miner.credited.is_elsewhere || !isMeasured(miner) ? [] : [moneyFigure(
        [{ money: OWN_MONEY, sats }, ...(auxSats ? [{ money: AUX_MONEY, sats: auxSats }] : [])],
        'Per day', 'on average, at all nodes together')];
}

/**
 * @param {NonNullable<Api['Address']['earnings']['solo']>} solo
 * @param {Api['Status']} status
 * @returns {Figure[]}
 */
function soloFigures({ value_sats: sats, aux_value_sats: auxSats = null, ...chances }, status) {
    const wait = waitWords(status, chances.block_s);
    return [{ label: 'Chance of a solo block', value: chance(chances.block_chance_year ?? 0),
              note: `within a year; ${chance(chances.block_chance_day ?? 0)} within a day` },
            { label: 'Size of a payment', value: roughly(Number(sats)),
              note: `the whole block${wait && `; average wait: ${wait}`}`,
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

/** @param {Prospect} prospect @param {Api['Status']} status @returns {Figure[]} The pool's gain. */
function gainFigures(prospect, status) {
    const times = prospect.blocks_part / prospect.work_part;
    const wait = waitWords(status, intervalOf(prospect) * times);
    const rounded = Number(times.toPrecision(2));
    return times < GAIN_MIN || wait === '' ? [] : [{
        label: 'The pool pays you', value: `${rounded < 10 ? rounded : count(rounded)} times as often`,
        note: `as solo (every ${wait})` }];
}

/**
 * @param {Api['Address']} miner
 * @param {Api['Status']} status
 * @returns {number} Its hashrate while it is alone or at the fall-back pool, if that has odds; or 0.
 */
function rateApart(miner, status) {
    const { hashrate: shared, split_hashrate: there, solo } = miner.earnings;
    const isAlone = miner.workers_mining > 0 && status.job?.is_alone && solo === null;
    const rate = isAtFallBack(miner) ? there : isAlone ? shared : 0;
    return oddsFigures(status, rate).length > 0 ? rate : 0;
}

/** @param {Api['Address']} miner @param {Api['Status']} status @returns {Figure[]} */
function expectedFigures(miner, status) {
    const { earnings } = miner;
    const prospects = prospectsOf(miner);
    if (rateApart(miner, status) > 0)
        return oddsFigures(status, rateApart(miner, status));
    if (miner.workers_mining > 0 && earnings.solo !== null && !(earnings.hashrate > 0))
        return soloFigures(earnings.solo, status);
    if (prospects.length === 0)
        return hasEstimates(status) ? elsewhereFigures(miner) : [];
    const blocks = prospects[0].work_part > 0.995 ? 'the whole block' :
        `from ${blocksWords(prospects[0])}`;
    if (!isMining(miner))
        return [moneyFigure(prospects, 'Size of a payment', `${blocks}, while its recent work counts`)];
    const note = waitNote(prospects, status) || blocks;
    if (!hasEstimates(status))
        return [moneyFigure(prospects, 'Next payment', note)];
    const gain = isSteady(miner) ? gainFigures(prospects[0], status) : [];
    if (soonest(prospects).wait_s > RARE_S)
        return [moneyFigure(prospects, 'Size of a payment', note), chanceFigure(soonest(prospects)),
                ...gain];
    return [moneyFigure(prospects, 'Next payment', note),
            moneyFigure(prospects.map(dailyOf), 'Per day', 'on average'), ...gain];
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
    const { value, also, worth: money } = moneyFigure(prospects.map(dailyOf), '', '');
    return [job?.is_solo ? '' : `You are paid from ${blocksWords(prospects[0])}.`,
            !isSteady(miner) ? '' : `In the long run, you earn ${value}${also ? ` and ${also}` : ''}` +
                `${money ? ` (${money})` : ''} a day.`];
}

/** @param {Prospect} prospect @returns {string} Empty unless the first wait is clearly longer. */
function firstWords(prospect) {
    return prospect.wait_s < TREND_MIN * intervalOf(prospect) ? '' :
        `New work counts after a delay, so its first payment takes about ${average(prospect.wait_s)}.`;
}

/** @param {Api['Address']} miner @returns {string} Empty while its payments fit its hashrate. */
function trendWords(miner) {
    const { sats_per_day: sats, aux_sats_per_day: auxSats } = miner.earnings;
    return !sats || isSteady(miner) || !isMeasured(miner) ? '' : 'Payments follow your recent work ' +
        `(PPLNS). At the last hour’s hashrate, they will settle at ${bothCoins(sats, auxSats)} a day.`;
}

/** @param {Api['Address']['earnings']} earnings @returns {string} For a mix of solo and pool. */
function soloWords({ solo, hashrate: shared }) {
    return solo === null || !(shared > 0) ? '' : `Solo: ${hashrate(solo.hashrate)} for a block ` +
        `of ${bothCoins(Number(solo.value_sats), Number(solo.aux_value_sats ?? 0))}. Chance ` +
        `within a year: ${chance(solo.block_chance_year ?? 0)}.`;
}

/** @param {Api['Address']} miner @param {Api['Status']} status @returns {string} May be empty. */
function splitWords(miner, status) {
    const { split_hashrate: there, split_sats_per_day: sats, hashrate: shared, solo } = miner.earnings;
    if (isAtFallBack(miner))
        return 'Your fall-back pool gets all your work now, and pays for it itself.';
    const here = hashrate(shared + (solo?.hashrate ?? 0));
    return !isMining(miner) || !(there > 0) ? '' : `Income and odds count only the ${here} mined ` +
        `here. Your fall-back pool pays for the other ${hashrate(there)}` +
        `${sats && hasEstimates(status) ? `: ${roughly(sats)} a day on this coin, before fees` : ''}.`;
}

/**
 * @param {Api['Address']} miner
 * @param {Api['Status']} status
 * @returns {string} The footnote to its figures; may be empty.
 */
export function earningWords(miner, status) {
    if (!isMining(miner))
        return '';
    if (rateApart(miner, status) > 0)
        return `${oddsWords(status, rateApart(miner, status))} ${splitWords(miner, status)}`.trim();
    const prospects = miner.earnings.hashrate > 0 && hasEstimates(status) ? prospectsOf(miner) : [];
    const estimates = prospects.length === 0 ? [] :
        [...rareWords(miner, status), firstWords(soonest(prospects)), trendWords(miner)];
    return [...estimates, soloWords(miner.earnings), splitWords(miner, status)].filter(Boolean).join(' ');
}

/** @param {Api['Address']} miner @returns {string} The chance of its own workers; may be empty. */
export function findingWords({ workers_mining: mining, earnings }) {
    const { block_chance_year: year, solo } = earnings;
    return mining === 0 || solo !== null || !year || year > CERTAIN ? '' :
        `Your chance to find a block within a year: ${chance(year)}.`;
}

/** @param {Api['Status']} status @returns {string} What a new miner can expect; may be empty. */
export function newcomerWords(status) {
    const { income, job } = status;
    const { first_payment_s: wait, counts_after_s: delay, pool_hashrate: pool, sats_per_day: sats } =
        income;
    if (!hasEstimates(status))
        return '';
    const growth = 1 + income.hashrate / pool; // the new miner enlarges the pool
    // The blocks of a node that is alone pay a newcomer nothing.
    const first = wait === null || job?.is_alone ? ', paid only when a block is found.' :
        `. The first payment takes about ${average(delay + (wait - delay) / growth)}, or longer ` +
            'for a small miner.';
    return sats === null ? '' : `On average, ${hashrate(income.hashrate).replace('.00', '')} ` +
        `earns ${bothCoins(sats, income.aux_sats_per_day)} a day${first}`;
}
