// Estimates the hashrate behind measured steps. Shares arrive by chance, so short steps swing even
// at a constant hashrate. An average removes that noise, but would also blur a real change, such as
// a miner that stops. The steps are therefore first cut wherever they differ by more than chance
// explains, and then averaged only within each piece.

// An average includes this many shares on each side, which leaves under 2 % of noise.
const REACH_SHARES = 2500;
const REACH_STEPS_MIN = 8; // with fewer steps, the curve of a farm would be jagged
// Twice the logarithm of the likelihood ratio from which a change counts as real: five standard
// deviations, because thousands of intervals are tried.
const CHANGE_MIN = 25;
const MEDIAN_SQUARE = 0.455; // of a normal variable with variance 1

/** @typedef {{ seconds: number, hashes: number, shares: number }} Step - seconds is above 0. */

/** @param {Step[]} steps @param {(step: Step) => number} valueOf */
function sum(steps, valueOf) {
    return steps.reduce((total, step) => total + valueOf(step), 0);
}

/**
 * The work of a typical share, which sets the size of the noise. If devices of different sizes mine
 * together, the large shares decide; only the scatter of neighbouring steps shows these.
 * @param {Step[]} steps - With some work.
 */
function shareWork(steps) {
    const counted = sum(steps, ({ hashes, shares }) => hashes * hashes / Math.max(1, shares)) /
        sum(steps, ({ hashes }) => hashes);
    const scatter = steps.slice(1).flatMap((step, i) => {
        const before = steps[i];
        const difference = step.hashes / step.seconds - before.hashes / before.seconds;
        const hashes = step.hashes + before.hashes;
        return hashes > 0 ? [difference ** 2 * step.seconds * before.seconds / hashes] : [];
    }).sort((a, b) => a - b);
    return Math.max(counted, (scatter[(scatter.length - 1) >> 1] ?? 0) / MEDIAN_SQUARE);
}

/** The log-likelihood of a Poisson process at its best rate, less a constant.
 *  @param {number} hashes @param {number} seconds */
function fit(hashes, seconds) {
    return hashes > 0 && seconds > 0 ? hashes * Math.log(hashes / seconds) : 0;
}

/**
 * @param {Step[]} steps
 * @param {number} work - Of a share.
 * @returns {Step[][]} The steps in pieces, each without a real change.
 */
function piecesOf(steps, work) {
    const [allHashes, allSeconds] = [sum(steps, (each) => each.hashes),
                                     sum(steps, (each) => each.seconds)];
    let best = { fit: fit(allHashes, allSeconds) + CHANGE_MIN * work / 2, begin: 0, end: 0 };
    for (let begin = 1; begin < steps.length; begin++) {
        let [hashes, seconds] = [0, 0];
        for (let end = begin + 1; end <= steps.length; end++) {
            hashes += steps[end - 1].hashes;
            seconds += steps[end - 1].seconds;
            const both = fit(hashes, seconds) + fit(allHashes - hashes, allSeconds - seconds);
            if (both > best.fit)
                best = { fit: both, begin, end };
        }
    }
    return best.end === 0 ? [steps] :
        [steps.slice(0, best.begin), steps.slice(best.begin, best.end), steps.slice(best.end)]
            .flatMap((part) => piecesOf(part, work));
}

/** @param {Step[]} steps @param {number} work @returns {number[]} Nearer steps weigh more. */
function averagesOf(steps, work) {
    const reach = Math.max(REACH_STEPS_MIN,
                           REACH_SHARES * work * steps.length / sum(steps, (each) => each.hashes));
    return steps.map((_, middle) => {
        let [hashes, seconds] = [0, 0];
        steps.forEach((step, i) => {
            const weight = Math.max(0, 1 - Math.abs(i - middle) / reach);
            hashes += weight * step.hashes;
            seconds += weight * step.seconds;
        });
        return hashes / seconds;
    });
}

/**
 * @param {Step[]} steps - Without gaps, the oldest first.
 * @returns {number[]} The hashrate in each of them.
 */
export function smoothed(steps) {
    if (!steps.some(({ hashes }) => hashes > 0))
        return steps.map(() => 0);
    const work = shareWork(steps);
    return piecesOf(steps, work).flatMap((piece) => averagesOf(piece, work));
}
