// Charts over time. d3-scale and d3-shape compute axes and curves; this file draws them as SVG with
// the colours of the style sheet, so that themes and forced colours work and no inline style is
// needed. The chart libraries in Debian draw on a canvas, which offers neither, nor any content for
// screen readers. The data of a chart is also in its label and in the table below it.
import d3 from './d3.js';
import { make, rebuild, setText } from './dom.js';
import { fillTable, makeTable } from './table.js';
import { exactTime } from './units.js';

const SVG = 'http://www.w3.org/2000/svg';
const HEIGHT = 220;
const MARGIN = { top: 10, right: 8, bottom: 24, left: 76 };
const TICKS_Y = 4;
const PIXELS_PER_TICK = 90;
const PIXELS_PER_LETTER = 7;
const GAP = 0.15; // between two bars

/**
 * at: the end of the period of the value, in seconds since 1970.
 * @typedef {{ at: number, value: number, note?: string }} Point
 */
/** @typedef {{ first: number, last: number, step?: number }} Span - In seconds; step: of bars. */
/**
 * empty: the text without points.
 * @typedef {{ label: string, unit: (value: number) => string, shape: 'area' | 'bars',
 *     empty: string }} Options
 */
/**
 * @typedef {Options & { plot: SVGElement, readout: HTMLElement, details: HTMLDetailsElement,
 *     table: { body: HTMLElement, columns: Column<Point>[] }, points: Point[], span: Span | null,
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
    const table = makeTable(options.label, columns);
    const details = make('details', {}, make('summary', {}, 'Show as table'), table.table);
    parent.replaceChildren(plot, readout, details);
    /** @type {Chart} */
    const chart = { ...options, plot, readout, details, table, points: [], span: null,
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
        fillTable(table, points.toReversed(), (each) => each.at);
}

/**
 * @param {Chart} chart
 * @param {Point[]} points - Oldest first.
 * @param {Span | null} [span] - By default from the first to the last point.
 */
export function fillChart(chart, points, span = null) {
    chart.points = points;
    chart.span = span;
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
        setText(chart.readout, `Lowest ${unit(Math.min(...values))}, highest ` +
            `${unit(Math.max(...values))}`);
}

/** @param {Chart} chart */
function scalesOf({ points, width, span }) {
    const { first, last, step = 0 } = span ??
        { first: points[0].at, last: points[points.length - 1].at };
    const x = d3.scaleTime().domain([first * 1000, Math.max(last, first + 1) * 1000])
        .range([MARGIN.left, width - MARGIN.right]);
    const most = Math.max(...points.map(({ value }) => value));
    const y = d3.scaleLinear().domain([0, most > 0 ? most : 1]).nice(TICKS_Y)
        .range([HEIGHT - MARGIN.bottom, MARGIN.top]);
    return { x, y, step: step * 1000 };
}

/** @param {Chart} chart @param {Scales} scales */
function* axes({ unit, width }, { x, y }) {
    for (const value of y.ticks(TICKS_Y)) {
        yield draw('line', { class: 'chart-grid', x1: MARGIN.left, x2: width - MARGIN.right,
                             y1: y(value), y2: y(value) });
        yield draw('text', { class: 'chart-tick', x: MARGIN.left - 8, y: y(value) + 4,
                             'text-anchor': 'end' }, unit(value));
    }
    const format = timeFormat(x);
    let free = MARGIN.left + 16; // where the next label has room
    for (const time of x.ticks(Math.max(2, Math.floor(width / PIXELS_PER_TICK)))) {
        if (x(time) < free || x(time) > width - 24)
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
        hour: '2-digit', minute: '2-digit', second: last - first < 600e3 ? '2-digit' : undefined });
}

/** @param {Chart} chart @param {Scales} scales */
function* areaOf({ points }, { x, y }) {
    const place = (/** @type {Point} */ each) => x(each.at * 1000);
    const curve = d3.curveMonotoneX;
    yield draw('path', { class: 'chart-area', d: d3.area().curve(curve).x(place).y0(y(0))
        .y1((/** @type {Point} */ { value }) => y(value))(points) });
    yield draw('path', { class: 'chart-line', d: d3.line().curve(curve).x(place)
        .y((/** @type {Point} */ { value }) => y(value))(points) });
}

/** @param {Chart} chart @param {Scales} scales */
function* barsOf({ points }, { x, y, step }) {
    for (const { at, value } of points) {
        const left = x(at * 1000 - step * (1 - GAP / 2));
        const right = x(at * 1000 - step * GAP / 2);
        yield draw('rect', { class: 'chart-bar', x: left, width: Math.max(1, right - left),
                             y: y(value), height: y(0) - y(value) });
    }
}

/** @param {Chart} chart @param {Scales} scales */
function* markOf({ points, pointed, shape }, { x, y, step }) {
    if (pointed === null)
        return;
    const { at, value } = points[pointed];
    const place = x(at * 1000 - (shape === 'bars' ? step / 2 : 0));
    yield draw('line', { class: 'chart-rule', x1: place, x2: place, y1: MARGIN.top, y2: y(0) });
    yield draw('circle', { class: 'chart-mark', cx: place, cy: y(value), r: 4 });
}

/** @param {Chart} chart */
function* pictureOf(chart) {
    const scales = scalesOf(chart);
    yield* axes(chart, scales);
    yield* chart.shape === 'bars' ? barsOf(chart, scales) : areaOf(chart, scales);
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
    const isDrawn = points.length > 0 && width > MARGIN.left + MARGIN.right;
    rebuild(plot, { points, span: chart.span, width, pointed: chart.pointed, isDrawn },
            () => (isDrawn ? pictureOf(chart) : []));
}

/** @param {Chart} chart @param {PointerEvent | null} event */
function point(chart, event) {
    chart.pointed = null;
    if (event !== null && chart.points.length > 0) {
        const at = scalesOf(chart).x.invert(event.offsetX) / 1000;
        const nearest = d3.bisector((/** @type {Point} */ each) => each.at);
        chart.pointed = chart.shape === 'bars' ?
            Math.min(chart.points.length - 1, nearest.left(chart.points, at)) :
            nearest.center(chart.points, at);
    }
    redraw(chart);
}
