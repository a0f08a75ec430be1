// The card with power, temperature and margin of the devices of an address. Only nodes with the
// option "devices" have these figures.
import { fillFigures, makeFigures } from '../widgets/parts.js';
import { fillPlace, makeTablePlace } from '../widgets/table.js';
import { counted, inCurrency } from '../figures/units.js';

const SHOWN_MAX = 10;

/**
 * Formats a figure with two significant digits below 1, up to two decimals below 100, and no
 * decimals from there on: 0.084, 17.5, 3,420.
 * @param {number | null} value - null: unknown.
 * @param {string} unit - Follows the number; empty for money.
 * @returns {string}
 */
function figure(value, unit) {
    if (value === null)
        return 'unknown';
    const digits = value !== 0 && Math.abs(value) < 1 ? { maximumSignificantDigits: 2 } :
        { maximumFractionDigits: Math.abs(value) < 100 ? 2 : 0 };
    const number = value.toLocaleString(undefined, digits);
    return unit === '' ? inCurrency(number) : `${number}\u00a0${unit}`;
}

/** @type {Column<Api['Power']['workers'][number]>[]} */
const columns = [
    { label: 'Worker', kind: 'text', cell: ({ name }) => ({ main: name || 'no name' }) },
    { label: 'Power', kind: 'number', cell: ({ watts }) => ({ main: figure(watts, 'W') }) },
    { label: 'Temperature', kind: 'number', cell: ({ temperature_c: celsius }) => ({
        main: figure(celsius, '°C') }) },
    { label: 'Efficiency', kind: 'number', cell: ({ joules_per_th: joules }) => ({
        main: figure(joules, 'J/TH') }) },
    { label: 'Margin a day', kind: 'number', cell: ({ margin_per_day: margin }) => ({
        main: figure(margin, '') }) },
];

/**
 * The figures of all devices together.
 * @param {Api['Power']} power
 * @param {string} wait - For a payment to their address; may be empty.
 * @returns {Figure[]}
 */
function sums({ watts, joules_per_th: joules, margin_per_day: margin, income_per_day: income,
                cost_per_day: cost, workers }, wait) {
    const measured = workers.filter((worker) => worker.watts !== null).length;
    const note = measured === 0 ? 'the devices report only their temperature' :
        `${counted(measured, 'device')}, ${figure(joules, 'J/TH')}`;
    const list = [{ label: 'Power', value: figure(watts, 'W'), note }];
    if (margin !== null)
        list.push({ label: 'Margin a day', value: figure(margin, ''),
                    note: `${figure(income, '')} income on average, ${figure(cost, '')} for power` +
                        (wait && `; ${wait}`) });
    return list;
}

/**
 * Fills a card with the document and hides it while there are no figures.
 * @param {Card} card
 * @returns {(power: Api['Power'] | null, wait: string) => void}
 */
export function makePower({ card, body }) {
    const figures = makeFigures('Power of all devices');
    const list = document.createElement('div');
    body.append(figures, list);
    const place = makeTablePlace(list, 'Power of each device', columns);
    card.hidden = true;
    return (power, wait) => {
        card.hidden = power === null || power.workers.length === 0;
        if (power === null || card.hidden)
            return;
        fillFigures(figures, sums(power, wait));
        fillPlace(place, power.workers, { key: ({ name }) => name, shownMax: SHOWN_MAX, empty: '' });
    };
}
