// Estimates that follow from the difficulty alone: the odds of a hashrate that does not mine in a
// pool yet, and the range in which any estimate holds.
import { AUX_MONEY, average, hashrate, roughly } from './units.js';

const BLOCK_WORK_MIN = 16;  // hashes; a block on regtest needs two
const POOL_TIMES_MIN = 1.5; // a smaller pool may consist of the owner's own earlier work
const WAIT_MIN_S = 1;       // faster blocks depend on how soon miners get their next job

/**
 * On regtest a block is easier than a share, so miners find far fewer blocks than their hashrate
 * suggests. Pages then leave out all waits, daily incomes, luck and effort.
 * @param {Api['Status']} status
 */
export function hasEstimates({ income }) {
    return !(income.block_work < BLOCK_WORK_MIN); // a node of an earlier release does not tell
}

/**
 * @param {Api['Status']} status
 * @param {number | null | undefined} seconds - An average time between blocks or payments.
 * @returns {string} As "13 months"; empty if it is unknown or outside its range.
 */
export function waitWords(status, seconds) {
    return seconds && seconds >= WAIT_MIN_S && hasEstimates(status) ? average(seconds) : '';
}

/**
 * Returns the average wait for a payment, solo and in the pool. If the pool has no other miners,
 * the second figure is for an example pool: the smallest one that shortens the wait as far as the
 * number of payouts in a block allows. The wait is the main value, because a whole block in large
 * digits would look like the better offer.
 * @param {Api['Status']} status
 * @param {number} rate - In hashes per second.
 * @returns {Figure[]} None outside their range.
 */
export function oddsFigures(status, rate) {
    const { block_work: work, block_sats: sats, payouts_max: payouts, counts_after_s: countsAfter } =
        status.income;
    if (!(rate > 0) || waitWords(status, work / rate) === '')
        return [];
    /** @param {string} label @param {number} times - The pool's hashrate divided by this one. */
    const figureOf = (label, times) => ({ label, value: average(work / rate / times),
                                          note: `average wait for ${roughly(sats / times)}` });
    const others = status.income.pool_hashrate / rate;
    if (status.network?.peers && !status.job?.is_alone && others >= POOL_TIMES_MIN)
        return [figureOf('Alone', 1), figureOf('In this pool', Math.min(others + 1, payouts))];
    // A pool that found more than one block in six would raise the difficulty.
    const canGrow = payouts > 1 && work / rate / payouts >= Math.max(countsAfter, WAIT_MIN_S);
    return [figureOf('Alone', 1),
            ...(canGrow ? [figureOf(`In a pool of ${hashrate(rate * payouts)}`, payouts)] : [])];
}

/** @param {Api['Status']} status @param {number} rate @returns {string} Empty with one coin. */
function auxWords({ income: { aux_sats_per_day: sats, hashrate: example } }, rate) {
    if (sats === undefined)
        return '';
    return sats === null ? ` With its full node, ${AUX_MONEY.chain()} comes on top.` :
        ` ${AUX_MONEY.chain()} can add ${AUX_MONEY.roughly(sats * rate / example)} a day.`;
}

/** @param {Api['Status']} status @param {number} rate @returns {string} The footnote to the odds. */
export function oddsWords(status, rate) {
    const { block_work: work, block_sats: sats } = status.income;
    return oddsFigures(status, rate).length === 0 ? '' :
        `In the long run, ${hashrate(rate)} earns ${roughly(sats * rate * 86400 / work)} a day, ` +
        `alone or in a pool.${auxWords(status, rate)}`;
}
