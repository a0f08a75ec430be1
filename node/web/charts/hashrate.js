// The chart of the hashrate of a node, an address or a worker, with a choice of the time span.
import { fillChart, makeChart } from './time_series.js';
import { make } from '../widgets/dom.js';
import { smoothed } from './smoothing.js';
import { count, counted, hashrate } from '../figures/units.js';

const SPANS = { hour: 'Hour', day: 'Day', week: 'Week' };
const FINE_S = 10;          // a step of the hour
const FINE_STEPS_MAX = 120; // more are joined, so that their bars stay visible on a phone

/** @typedef {keyof typeof SPANS} Span */
/** @typedef {Partial<Api['Activity']['history']>} History - That of a worker lacks the hour. */
/** @typedef {import('./smoothing.js').Step & { begin: number, rejected: number }} Step */

/**
 * @param {History} history
 * @param {Span} span
 * @param {number} now - When the document was made.
 * @returns {Step[]}
 */
function stepsOf(history, span, now) {
    const known = (history[span] ?? []).filter(([, value]) => value !== null);
    const joinedS = span === 'hour' ? FINE_S * Math.ceil(known.length / FINE_STEPS_MAX) : 1;
    /** @type {Step[]} */
    const steps = [];
    known.forEach(([border, value, shares, rejected], i) => {
        const end = known[i + 1]?.[0] ?? now;
        // A new miner has started partway through its first step.
        const came = i === 0 ? history.mined?.since ?? 0 : 0;
        const begin = came > border && came <= end ? came : border;
        const seconds = Math.max(1, end - begin);
        let step = steps.at(-1);
        if (step === undefined || Math.floor(step.begin / joinedS) !== Math.floor(begin / joinedS))
            steps.push(step = { begin, seconds: 0, hashes: 0, shares: 0, rejected: 0 });
        step.seconds += seconds;
        step.hashes += (value ?? 0) * seconds;
        step.shares += shares;
        step.rejected += rejected;
    });
    return steps;
}

/** Splits the step of the last share at its time. @param {Step[]} steps @param {number} until */
function cutAt(steps, until) {
    return steps.flatMap((step) => {
        const seconds = Math.max(FINE_S, until + 1 - step.begin);
        return until < step.begin || seconds >= step.seconds ? [step] : [{ ...step, seconds },
            { begin: step.begin + seconds, seconds: step.seconds - seconds, hashes: 0, shares: 0,
              rejected: 0 }];
    });
}

/**
 * @param {Step[]} steps
 * @param {boolean} hasStopped - No miner is connected: the last steps without work are not bad luck.
 * @returns {import('./time_series.js').Point[]}
 */
function pointsOf(steps, hasStopped) {
    const end = hasStopped ? steps.findLastIndex(({ hashes }) => hashes > 0) + 1 : steps.length;
    const values = smoothed(steps.slice(0, end));
    return steps.map(({ begin, seconds, shares, rejected }, i) => ({
        at: begin + seconds, seconds, value: values[i] ?? 0, bar: shares,
        note: `${counted(shares, 'share')} accepted` +
            (rejected > 0 ? `, ${count(rejected)} rejected` : '') }));
}

/**
 * @param {HTMLElement} parent
 * @param {Span[]} spans - The first is shown at first.
 * @returns {(history: History, now: number, hasStopped: boolean) => void} Shows the history of a
 *     document. It takes the time of that document, and whether all its miners are disconnected.
 */
export function makeHistory(parent, spans) {
    const place = make('div', {});
    const buttons = spans.map((name) => make('button', {
        class: 'action', type: 'button', 'data-span': name }, SPANS[name]));
    parent.append(make('p', { class: 'buttons spans', role: 'group', 'aria-label': 'Time span' },
                       ...buttons), place);
    const chart = makeChart(place, { label: 'Hashrate', unit: hashrate, bars: 'Bars: shares.',
                                     empty: 'The chart begins with the first share.' });
    /** @type {{ history: History, now: number, hasStopped: boolean, span: Span }} */
    const shown = { history: {}, now: 0, hasStopped: false, span: spans[0] };
    const redraw = () => {
        buttons.forEach((button, i) =>
            button.setAttribute('aria-pressed', String(spans[i] === shown.span)));
        const { history, span, now, hasStopped } = shown;
        const steps = stepsOf(history, span, now);
        fillChart(chart, pointsOf(hasStopped ? cutAt(steps, history.mined?.until ?? 0) : steps,
                                  hasStopped));
    };
    buttons.forEach((button, i) => button.addEventListener('click', () => {
        shown.span = spans[i];
        redraw();
    }));
    return (history, now, hasStopped) => {
        if (history === shown.history)
            return;
        Object.assign(shown, { history, now, hasStopped });
        redraw();
    };
}
