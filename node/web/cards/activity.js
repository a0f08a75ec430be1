// The cards of the document "activity": the hashrate with its chart, the workers, the best shares.
import { make, makeBar, makeTime, partOf, rebuild, setText } from '../widgets/dom.js';
import { makeHistory } from '../charts/hashrate.js';
import { fillFigures, makeCard, makeFigures, setTitle } from '../widgets/parts.js';
import { count, counted, difficulty, hashrate, OWN_MONEY, shortlyAgo } from '../figures/units.js';
import { hashrateNow, nameAmong, rejectedWords, stateOf, STATES, workerLink } from './workers.js';

const DAY_S = 86400;
// From this many workers on, the card sums them up by state. Phones list only the first four.
const SUMMED_FROM = 5;

/** @typedef {Api['Activity']} Activity */

/** @param {string | null} address @returns {string} The path; without an address, the owner's. */
export function activityPathOf(address) {
    return `activity?${address === null ? 'miners=own' : `address=${encodeURIComponent(address)}`}`;
}

/** @param {Activity} activity @returns {boolean} Whether no worker is connected. */
export function hasStopped({ workers_mining: mining, workers_silent: silent }) {
    return mining + silent === 0;
}

/** @param {Activity} activity @param {number} now @returns {Figure[]} */
function rateFigures(activity, now) {
    const { hashrate_10m: all, hashrate_here: here, last_share_at: last, history: { week } } = activity;
    const isNew = week.every(([begin, value]) => value === null || begin > now - DAY_S);
    return [
        // The average outlasts a connection.
        hasStopped(activity) ? { label: 'Now', value: hashrate(0) } :
            { label: 'Last 10 minutes', value: hashrate(all),
              note: !(here < all) ? undefined :
                  `${here > 0 ? `${hashrate(here)} here, the rest` : 'all'} for a fall-back pool` },
        { label: isNew ? 'So far' : '24 hours', value: hashrate(activity.hashrate_24h) },
        { label: 'Shares', value: count(activity.shares.accepted ?? 0) },
        { label: 'Last share', value: last === null ? 'none yet' : shortlyAgo(last, now) },
    ];
}

/** Returns three separate elements, so that the overview can put the earnings between them. */
export function makeRate() {
    const parts = makeCard('rate', '');
    const [main, others] = [makeFigures('Hashrate'), makeFigures('Average and shares', 'of-shares')];
    const chart = make('div', { id: 'history' });
    parts.card.className = 'of-rate';
    parts.body.append(main);
    const showHistory = makeHistory(chart, ['hour', 'day', 'week']);
    /** @param {Activity | null} activity @param {number} now @param {string} title */
    const show = (activity, now, title) => {
        parts.card.hidden = others.hidden = chart.hidden = activity === null;
        if (activity === null)
            return;
        const [first, ...rest] = rateFigures(activity, now);
        setTitle(parts, title);
        fillFigures(main, [first]);
        fillFigures(others, rest);
        showHistory(activity.history, activity.now, hasStopped(activity));
    };
    return { main: parts.card, others, chart, show };
}

/** @param {Activity} activity @returns {{ state: Api['WorkerState'], total: number }[]} */
function statesOf({ workers_mining: mining, workers_low: low, workers_silent: silent,
                    workers_away: away }) {
    return /** @type {const} */ ([['mining', mining - low], ['low', low], ['silent', silent],
                                  ['away', away]])
        .map(([state, total]) => ({ state, total })).filter(({ total }) => total > 0);
}

/** @param {{ states: ReturnType<typeof statesOf>, query: string }} content */
function* fleetChildren({ states, query }) {
    yield make('p', { class: 'fleet', 'aria-hidden': 'true' }, ...states.map(({ state, total }) => {
        const part = make('span', { 'data-tone': STATES[state].tone });
        part.style.flexGrow = String(total);
        return part;
    }));
    yield make('ul', { class: 'legend' }, ...states.map(({ state, total }) =>
        make('li', { class: `of-${state}` },
             make('span', { class: 'dot', 'data-tone': STATES[state].tone }),
             make('a', { href: `#/miners?state=${state}${query}` }, `${count(total)} ${state}`))));
}

/** @param {Activity['workers'][number]} row @param {Api['Worker'][]} listed */
function tileOf({ worker, temperature_c: celsius, is_hot: isHot }, listed) {
    const { name, device } = worker;
    const { word: state, tone } = isHot ? { word: 'too hot', tone: 'warn' } : stateOf(worker);
    return { name: nameAmong(worker, listed), state, device, href: workerLink(worker.address ?? '', name),
             rate: hashrate(hashrateNow(worker)), tone, rejected: rejectedWords(worker),
             heat: celsius === null ? '' : `${Math.round(celsius)}\u00a0°C` };
}

/** @param {ReturnType<typeof tileOf>} tile */
function makeTile({ name, state, device, href, rate, tone, heat, rejected }) {
    return make('li', { 'data-key': href, 'data-tone': tone },
        make('span', { class: 'dot', 'data-tone': tone }),
        make('a', { href }, name), make('strong', {}, rate),
        make('span', { class: 'note' }, make('span', { class: 'worker-state', 'data-tone': tone },
                                             state), device === 'unknown' ? '' : ` · ${device}`),
        make('span', { class: 'heat' }, heat),
        ...(rejected === '' ? [] : [make('span', { class: 'worker-rejected' }, rejected)]));
}

/** @param {Activity} activity @returns {string} How to get the temperatures; may be empty. */
function heatHint({ reads_devices: isReading, hides_temperatures: isHidden }) {
    if (isHidden) // A visitor sees no temperatures, and cannot turn them on.
        return isReading ? 'Sign in to see temperatures' : '';
    return isReading ? '' : 'Turn on temperatures';
}

export function makeFleet() {
    const { card, body } = makeCard('workers', 'Workers');
    const [fleet, tiles] = [make('div'), make('ul', { class: 'tiles' })];
    const [all, hint] = [make('a'), make('a', { href: '#/settings/prices' })];
    body.append(fleet, tiles, make('p', { class: 'after links' }, all, hint));
    /** @param {Activity} activity @param {string | null} address - Null: all of the owner. */
    const show = (activity, address) => {
        const states = statesOf(activity);
        const total = states.reduce((sum, each) => sum + each.total, 0);
        const filter = address === null ? '' : `address=${encodeURIComponent(address)}`;
        card.hidden = total === 0;
        fleet.hidden = total < SUMMED_FROM;
        rebuild(fleet, { states, query: filter && `&${filter}` }, fleetChildren);
        const listed = activity.workers.map(({ worker }) => worker);
        rebuild(tiles, activity.workers.map((row) => tileOf(row, listed)), (shown) => shown.map(makeTile));
        all.hidden = fleet.hidden;
        all.setAttribute('href', `#/miners?${filter}`);
        setText(all, `All ${counted(total, 'worker')}`);
        setText(hint, heatHint(activity));
        hint.hidden = hint.textContent === '';
    };
    return { card, show };
}

/** @param {{ value: string, part: number, worker: string, when: string, at: number,
 *      isNew: boolean }} row */
function makeBestRow({ value, part, worker, when, at, isNew }) {
    return make('li', { 'data-key': `${at} ${value}`, class: isNew ? 'is-new' : '' },
                make('strong', {}, value), makeBar(part),
                make('span', { class: 'best-worker', title: worker }, worker),
                make('span', { class: 'best-age' }, makeTime(when, at)));
}

/** @param {number} best @param {number | null} needed - For a block. */
function distanceWords(best, needed) {
    if (needed === null)
        return '';
    const block = `A block of ${OWN_MONEY.chain()} needs difficulty ${difficulty(needed)}`;
    const times = Number((needed / best).toPrecision(2));
    return best >= needed ? `${block}.` :
        `${block}, ${times < 10 ? times : count(times)} times the best share.`;
}

export function makeBest() {
    const { card, body } = makeCard('best', 'Best shares');
    const legend = make('ul', { class: 'legend' },
        make('li', {}, make('span', { class: 'sample is-new' }), 'Found in the last 24 hours'));
    body.append(make('ol', { class: 'best' }), legend, make('p', { class: 'after' }));
    /** @param {Activity} activity @param {Api['Status']} status @param {number} now */
    const show = ({ best_shares: shares }, status, now) => {
        card.hidden = shares.length === 0;
        if (card.hidden)
            return;
        const best = shares[0].difficulty;
        const finders = shares.map(({ worker: name, address }) => ({ name, address }));
        const names = finders.map((finder) => nameAmong(finder, finders));
        const isNew = (/** @type {{ at: number }} */ { at }) => now - at < DAY_S;
        // A mark on all of them would tell nothing.
        const hasMarks = shares.some(isNew) && !shares.every(isNew);
        legend.hidden = !hasMarks;
        rebuild(partOf(body, 'ol'), shares.map((share, i) => ({
            value: difficulty(share.difficulty), part: share.difficulty / best,
            worker: new Set(names).size > 1 ? names[i] : '', isNew: hasMarks && isNew(share),
            at: share.at, when: shortlyAgo(share.at, now),
        })), (rows) => rows.map(makeBestRow));
        setText(partOf(body, '.after'), distanceWords(best, status.network_difficulty));
    };
    return { card, show };
}
