// Charts over time. d3-scale and d3-shape compute axes and curves; this file draws them as SVG with
// the colours of the style sheet, so that themes and forced colours work and no inline style is
// needed. The chart libraries in Debian draw on a canvas, which offers neither, nor any content for
// screen readers. The data of a chart is also in its label and in the table below it. A build
// without D3 shows that table in place of the picture.
import d3 from '../d3.js';
import { make, rebuild, setText } from '../widgets/dom.js';
import { fillPlace, makeTablePlace } from '../widgets/table.js';
import { average, exactTime } from '../figures/units.js';

const CAN_DRAW = d3 !== null;
const ROWS_FOLDED = 4; // about as high as the picture that they replace
const SVG = 'http://www.w3.org/2000/svg';
const HEIGHT = 220;
const MARGIN = { top: 18, right: 6, bottom: 24, left: 0 };
const TICKS_Y = 3;
const HEADROOM = 1.15;
const BARS_HEIGHT = 26;
const PIXELS_PER_TICK = 90;
const PIXELS_PER_LETTER = 7;
const BAR_WIDTH_MAX = 14;
const GAP = 0.35; // between two bars

/**
 * The value of a period that ends at `at`, in seconds since 1970. bar: a count for the small bars
 * below the curve.
 * @typedef {{ at: number, seconds: number, value: number, bar?: number, note?: string }} Point
 */
/**
 * empty: the text without points. bars: a sentence on what the bars show.
 * @typedef {{ label: string, unit: (value: number) => string, empty: string, bars?: string }} Options
 */
/**
 * @typedef {Options & { plot: SVGElement, readout: HTMLElement, details: HTMLDetailsElement,
 *     table: TablePlace<Point>, points: Point[], last: number,
 *     pointed: number | null, width: number }} Chart
 */
/** @typedef {ReturnType<typeof scalesOf>} Scales */

/**
 * @template {keyof SVGElementTagNameMap} Tag
 * @param {Tag} tag
 * @param {Record<string, string | number>} attributes
 * @param {(Node | string)[]} children
 * @returns {SVGElementTagNameMap[Tag]}
 */
function draw(tag, attributes, ...children) {
    const element = document.createElementNS(SVG, tag);
    for (const [name, value] of Object.entries(attributes))
        element.setAttribute(name, String(value));
    element.append(...children);
    return element;
}

/** @param {HTMLElement} parent @param {Options} options @returns {Chart} */
export function makeChart(parent, options) {
    const plot = draw('svg', { class: 'chart-plot', role: 'img', height: HEIGHT });
    const readout = make('p', { class: 'readout' });
    /** @type {Column<Point>[]} */
    const columns = [
        { label: 'Until', kind: 'text', cell: ({ at }) => ({ main: exactTime(at) }) },
        { label: options.label, kind: 'number', cell: ({ value, note }) => ({
            main: options.unit(value), note }) },
    ];
    const details = make('details', {});
    const table = makeTablePlace(details, options.label, columns);
    details.prepend(make('summary', {},
                         CAN_DRAW ? 'Show as table' : 'Table (this build has no charts)'));
    details.open = !CAN_DRAW;
    parent.classList.add('chart');
    parent.replaceChildren(...(CAN_DRAW ? [plot] : []), readout, details);
    /** @type {Chart} */
    const chart = { ...options, plot, readout, details, table, points: [], last: 0,
                    pointed: null, width: 0 };
    const observer = new ResizeObserver(([{ contentRect }]) => {
        chart.width = Math.floor(contentRect.width);
        redraw(chart);
    });
    observer.observe(parent);
    plot.addEventListener('pointermove', (event) => point(chart, event));
    plot.addEventListener('pointerleave', () => point(chart, null));
    details.addEventListener('toggle', () => fillDetails(chart));
    return chart;
}

/** @param {Chart} chart */
function fillDetails({ details, table, points }) {
    if (details.open)
        fillPlace(table, points.toReversed(), { key: (each) => each.at, empty: '',
                                                shownMax: CAN_DRAW ? Infinity : ROWS_FOLDED });
}

/**
 * @param {Chart} chart
 * @param {Point[]} points - Oldest first.
 * @param {number} [last] - Where the time axis ends, if that is after the last point.
 */
export function fillChart(chart, points, last = 0) {
    chart.points = points;
    chart.last = last;
    redraw(chart);
    fillDetails(chart);
}

/** @param {Chart} chart */
function inWords({ points, unit, label, empty }) {
    if (points.length === 0)
        return empty;
    const values = points.map(({ value }) => value);
    return `${label}: now ${unit(values[values.length - 1])}; lowest ` +
        `${unit(Math.min(...values))}, highest ${unit(Math.max(...values))}, ` +
        `${exactTime(points[0].at)} to ${exactTime(points[points.length - 1].at)}.`;
}

/**
 * Describes the average, not the extremes: those of the smoothed curve would contradict the
 * short-term figures beside the chart.
 * @param {Chart} chart - With points.
 */
function averageWords({ points, unit }) {
    const seconds = points.reduce((sum, each) => sum + each.seconds, 0);
    const total = points.reduce((sum, each) => sum + each.seconds * each.value, 0);
    return `Average over ${average(seconds)}: ${unit(total / seconds)}.`;
}

/** @param {Chart} chart */
function showReadout(chart) {
    const { points, unit, pointed, empty } = chart;
    const values = points.map(({ value }) => value);
    if (points.length === 0)
        setText(chart.readout, empty);
    else if (pointed !== null)
        setText(chart.readout, [`${exactTime(points[pointed].at)}: ${unit(values[pointed])}`,
                                points[pointed].note].filter(Boolean).join(', '));
    else
        setText(chart.readout,
                [averageWords(chart), CAN_DRAW && chart.bars].filter(Boolean).join(' '));
}

/** @param {Chart} chart */
function scalesOf({ points, width, last }) {
    const x = d3.scaleTime().domain([(points[0].at - points[0].seconds) * 1000,
                                     Math.max(last, points[points.length - 1].at) * 1000])
        .range([MARGIN.left, width - MARGIN.right]);
    const most = Math.max(...points.map(({ value }) => value));
    const y = d3.scaleLinear().domain([0, most > 0 ? most * HEADROOM : 1])
        .range([HEIGHT - MARGIN.bottom, MARGIN.top]);
    return { x, y };
}

/** @param {Chart} chart @param {Scales} scales */
function* axes({ unit, width, points, bars }, { x, y }) {
    for (const value of y.ticks(TICKS_Y)) {
        yield draw('line', { class: 'chart-grid', x1: MARGIN.left, x2: width - MARGIN.right,
                             y1: y(value), y2: y(value) });
        const offset = value > points[0].value ? -6 : 16; // away from the curve
        if (value > 0 && y(value) + offset < y(0) - (bars ? BARS_HEIGHT : 0))
            yield draw('text', { class: 'chart-tick', x: MARGIN.left + 6, y: y(value) + offset },
                       unit(value));
    }
    const format = timeFormat(x);
    let free = MARGIN.left + 36; // where the next label has room
    for (const time of x.ticks(Math.max(2, Math.floor(width / PIXELS_PER_TICK)))) {
        if (x(time) < free || x(time) > width - 36)
            continue;
        const words = format.format(time);
        yield draw('text', { class: 'chart-tick', x: x(time), y: HEIGHT - 6,
                             'text-anchor': 'middle' }, words);
        free = x(time) + Math.max(0.8 * PIXELS_PER_TICK, words.length * PIXELS_PER_LETTER + 10);
    }
}

/**
 * The shortest time format in which two ticks differ.
 * @param {any} x - The scale.
 */
function timeFormat(x) {
    const [first, last] = x.domain();
    if (last - first > 2 * 86400e3)
        return new Intl.DateTimeFormat(undefined, { day: 'numeric', month: 'short' });
    return new Intl.DateTimeFormat(undefined, {
        hour: 'numeric', minute: '2-digit', second: last - first < 600e3 ? '2-digit' : undefined });
}

/** @param {Point} point_ @returns {number} The middle of its period, in ms since 1970. */
function middleOf({ at, seconds }) {
    return (at - seconds / 2) * 1000;
}

/** @param {Chart} chart @param {Scales} scales */
function* areaOf({ points }, { x, y }) {
    const [first, last] = [points[0], points[points.length - 1]];
    const end = [x(last.at * 1000), y(last.value)];
    const places = [[MARGIN.left, y(first.value)],
                    ...points.map((each) => [x(middleOf(each)), y(each.value)]), end];
    const curve = d3.curveMonotoneX;
    yield draw('linearGradient', { id: 'chart-fade', x2: 0, y2: 1 },
               draw('stop', { offset: 0 }), draw('stop', { offset: 1 }));
    yield draw('path', { class: 'chart-area', fill: 'url(#chart-fade)',
                         d: d3.area().curve(curve).y0(y(0))
                             .y1((/** @type {number[]} */ place) => place[1])(places) });
    yield draw('path', { class: 'chart-line', d: d3.line().curve(curve)(places) });
    yield draw('circle', { class: 'chart-now', cx: end[0], cy: end[1], r: 4 });
}

/** @param {Chart} chart @param {Scales} scales */
function* barsOf({ points }, { x, y }) {
    const most = Math.max(...points.map(({ bar = 0 }) => bar));
    for (const each of points.filter(({ bar }) => bar)) {
        const room = x(each.at * 1000) - x((each.at - each.seconds) * 1000);
        const width = Math.min(BAR_WIDTH_MAX, Math.max(1, room * (1 - GAP)));
        const height = BARS_HEIGHT * (each.bar ?? 0) / most;
        yield draw('rect', { class: 'chart-bar', x: x(middleOf(each)) - width / 2, width,
                             y: y(0) - height, height, rx: 1 });
    }
}

/** @param {Chart} chart @param {Scales} scales */
function* markOf({ points, pointed }, { x, y }) {
    if (pointed === null)
        return;
    const place = x(middleOf(points[pointed]));
    yield draw('line', { class: 'chart-rule', x1: place, x2: place, y1: MARGIN.top, y2: y(0) });
    yield draw('circle', { class: 'chart-mark', cx: place, cy: y(points[pointed].value), r: 4 });
}

/** @param {Chart} chart */
function* pictureOf(chart) {
    const scales = scalesOf(chart);
    yield* areaOf(chart, scales);
    yield* barsOf(chart, scales);
    yield* axes(chart, scales);
    yield* markOf(chart, scales);
}

/** @param {Chart} chart */
function redraw(chart) {
    const { plot, points, width, pointed } = chart;
    if (pointed !== null && pointed >= points.length)
        chart.pointed = null;
    plot.setAttribute('aria-label', inWords(chart));
    plot.classList.toggle('is-empty', points.length === 0);
    chart.details.hidden = points.length === 0;
    showReadout(chart);
    const isDrawn = CAN_DRAW && points.length > 0 && width > MARGIN.left + MARGIN.right;
    rebuild(plot, { points, last: chart.last, width, pointed: chart.pointed, isDrawn },
            () => (isDrawn ? pictureOf(chart) : []));
}

/** @param {Chart} chart @param {PointerEvent | null} event */
function point(chart, event) {
    chart.pointed = null;
    if (event !== null && chart.points.length > 0) {
        const at = scalesOf(chart).x.invert(event.offsetX) / 1000;
        const nearest = d3.bisector((/** @type {Point} */ each) => each.at);
        chart.pointed = Math.min(chart.points.length - 1, nearest.left(chart.points, at));
    }
    redraw(chart);
}
