// Tables. Rows are reused and updated in place; long tables are folded; an empty table shows a
// text.
import { cellChildren, make, rebuild, setText, syncChildren } from './dom.js';
import { count } from '../figures/units.js';

/** @param {Column<any>} column */
function classOf({ kind, isMinor }) {
    return isMinor ? `of-${kind} is-minor` : `of-${kind}`;
}

/**
 * The first column is the row header. Phones leave out minor columns. If a table has no minor
 * columns, phones show each row as a card; the ARIA roles keep it a table for screen readers.
 * @template Row
 * @param {string} caption
 * @param {Column<Row>[]} columns
 */
export function makeTable(caption, columns) {
    const heads = columns.map((column) => make('th',
        { scope: 'col', role: 'columnheader', class: classOf(column) }, column.label));
    const body = make('tbody', { role: 'rowgroup' });
    const isShort = columns.some(({ isMinor }) => isMinor);
    const table = make('table', { role: 'table', class: isShort ? 'is-short' : '' },
        make('caption', { class: 'for-readers' }, caption),
        make('thead', { role: 'rowgroup' }, make('tr', { role: 'row' }, ...heads)), body);
    return { table, body, columns };
}

/** @param {Column<any>[]} columns */
function makeRow(columns) {
    const cells = columns.map((column, i) => make(i === 0 ? 'th' : 'td', {
        ...(i === 0 ? { scope: 'row' } : {}), role: i === 0 ? 'rowheader' : 'cell',
        class: classOf(column), 'data-label': column.label,
    }));
    return make('tr', { role: 'row' }, ...cells);
}

/**
 * @template Row
 * @param {{ body: HTMLElement, columns: Column<Row>[] }} table
 * @param {Row[]} rows
 * @param {(row: Row) => string | number} key
 */
export function fillTable({ body, columns }, rows, key) {
    syncChildren(body, rows, {
        key,
        create: () => makeRow(columns),
        update: (tr, row) => columns.forEach((column, i) =>
            rebuild(tr.children[i], column.cell(row), cellChildren)),
    });
}

/**
 * Switches a table without its minor columns to cards with all of them. Only phones show it.
 * @param {HTMLElement} table
 */
function makeDetailsButton(table) {
    const button = make('button', { class: 'more of-details', type: 'button',
                                    'aria-pressed': 'false' }, 'Show all details');
    button.addEventListener('click', () => {
        const isShort = table.classList.toggle('is-short');
        button.setAttribute('aria-pressed', String(!isShort));
    });
    return button;
}

/**
 * A table with a button that unfolds it, and a text below it.
 * @template Row
 * @param {HTMLElement} parent
 * @param {string} caption
 * @param {Column<Row>[]} columns
 * @returns {TablePlace<Row>}
 */
export function makeTablePlace(parent, caption, columns) {
    const after = make('p', { class: 'after' });
    const more = make('button', { class: 'more', type: 'button', 'aria-expanded': 'false' });
    const parts = makeTable(caption, columns);
    const details = parts.table.className === '' ? null : makeDetailsButton(parts.table);
    const place = { ...parts, after, more, details, isOpen: false, refill: () => {} };
    more.addEventListener('click', () => {
        place.isOpen = !place.isOpen;
        more.setAttribute('aria-expanded', String(place.isOpen));
        place.refill();
    });
    more.hidden = true;
    place.table.hidden = true;
    parent.replaceChildren(place.table, more, ...(details ? [details] : []), after);
    return place;
}

/**
 * shownMax: rows shown while folded. empty: the text without rows. total: the number of all rows.
 * @template Row
 * @param {TablePlace<Row>} place
 * @param {Row[]} rows
 * @param {{ key: (row: Row) => string | number, empty: string, shownMax?: number,
 *     total?: number }} options
 */
export function fillPlace(place, rows, options) {
    const { key, shownMax = Infinity, empty, total = rows.length } = options;
    place.refill = () => fillPlace(place, rows, options);
    const shown = place.isOpen ? rows : rows.slice(0, shownMax);
    fillTable(place, shown, key);
    place.table.hidden = rows.length === 0;
    if (place.details !== null)
        place.details.hidden = rows.length === 0;
    place.more.hidden = rows.length <= shownMax;
    setText(place.more, place.isOpen ? 'Show fewer' : `Show ${count(rows.length - shownMax)} more`);
    const missing = total - rows.length;
    setText(place.after, rows.length === 0 ? empty :
        missing > 0 ? `${count(missing)} more are not on this page.` : '');
    place.after.hidden = place.after.textContent === '';
}
