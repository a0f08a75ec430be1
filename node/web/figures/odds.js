// Formats the node's odds for a hashrate that does not mine in a pool yet. The pages compute no wait
// and no income themselves (node/view/money/odds.h).
import { AUX_MONEY, average, hashrate, roughly } from './units.js';

export const GAIN_MIN = 1.1; // a smaller gain by the pool is within the noise of the hashrates
const NEW_LINKS = 60; // as many as the share-chain's estimate of the pool's hashrate needs
const MISSED_FACTOR = 2; // a smaller difference between the two estimates is noise

/**
 * The share-chain's estimate is the same at every member, so all pages show it. But the first links
 * can miss most of the work, and the pool must not look far smaller than this node's own miners.
 * @param {Api['Status']} status
 * @param {string} note - For the share-chain's estimate.
 * @returns {Figure}
 */
export function poolHashrateFigure({ pool_hashrate: measured, income, tip }, note) {
    const label = 'Pool hashrate';
    if (tip.height <= NEW_LINKS && income.pool_hashrate > MISSED_FACTOR * measured)
        return { label, value: hashrate(income.pool_hashrate), note: 'estimated here' };
    return { label, value: measured > 0 ? hashrate(measured) : 'not measured yet', note };
}

/**
 * @param {Api['Status']} status
 * @param {number | null | undefined} seconds - An average time between the pool's blocks.
 * @returns {string} As "13 months"; empty if it is unknown, under a second, or on regtest.
 */
export function waitWords({ income }, seconds) {
    return seconds && seconds >= 1 && income.has_estimates !== false ? average(seconds) : '';
}

/**
 * Returns the average wait for a payment, solo and in a pool. The wait is the main value, because a
 * whole block in large digits would look like the better offer.
 * @param {Api['Status']} status
 * @param {Api['Odds']} odds - With estimates.
 * @returns {Figure[]}
 */
export function oddsFigures({ income }, { payment, example, ...odds }) {
    /** @param {string} label @param {{ interval_s: number, sats: number }} paid */
    const figureOf = (label, paid) => ({ label, value: average(paid.interval_s),
                                         note: `average wait for ${roughly(paid.sats)}` });
    return [figureOf('Alone', { interval_s: odds.solo_wait_s ?? 0, sats: income.block_sats }),
            ...(payment && (odds.times_solo ?? 0) >= GAIN_MIN ? [figureOf('In this pool', payment)] : []),
            ...(example ? [figureOf(`If a pool had ${hashrate(odds.example_hashrate)}`, example)] : [])];
}

/** @param {Api['Odds']} odds @returns {string} Empty with one coin. */
function auxWords({ aux_sats_per_day: sats, aux_payment: payment }) {
    if (sats === undefined)
        return '';
    return !sats || !payment ? ` With its full node and an address, ${AUX_MONEY.chain()} comes on top.` :
        ` ${AUX_MONEY.chain()} can add ${AUX_MONEY.roughly(sats)} a day, paid once in ` +
            `${average(payment.interval_s)} on average.`;
}

/** @param {Api['Odds']} odds @returns {string} The footnote to their figures. */
export function oddsWords(odds) {
    return `In the long run, ${hashrate(odds.hashrate)} earns ${roughly(odds.sats_per_day ?? 0)} a ` +
        `day, alone or in a pool.${auxWords(odds)}`;
}

/** @param {Api['Prospect'] | null} payment @returns {string} Empty unless the first wait is longer. */
export function firstWords(payment) {
    return !payment || payment.wait_s < 1.25 * payment.interval_s ? '' :
        `New work counts after a delay, so its first payment takes about ${average(payment.wait_s)}.`;
}
