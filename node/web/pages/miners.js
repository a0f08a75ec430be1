// The miners of this node: workers, payout addresses, connections, and refused devices.
import { banActions, banDeeds, fillBans, makeBans } from '../cards/bans.js';
import { fillConnect, makeConnect } from '../connect/card.js';
import { make, partOf, rebuild, setText } from '../widgets/dom.js';
import { followActions, makeOutcome } from '../widgets/forms.js';
import { fillPager, makePager, pathAt } from '../widgets/pager.js';
import { messageWords } from '../widgets/remedies.js';
import { hasRole } from '../data/roles.js';
import { foundWords, hashrateCell, makeCard, makeFold, makeLookup, payeeCell, setLead, showProblem }
    from '../widgets/parts.js';
import { fillPlace, makeTablePlace } from '../widgets/table.js';
import { ago, count, counted, difficulty, duration, hashrate, sentence } from '../figures/units.js';
import { fillWorkers, ignoredWords, makeWorkers, removalDeed, modeWords } from '../cards/workers.js';

const ADDRESSES = 'addresses?limit=25';
const CONNECTIONS = 'miners?limit=25';

/** @typedef {Api['Miners']['miners'][number]} Miner */

/**
 * Reasons of rejected shares, [verdict, number], the most frequent first.
 * @param {Api['Shares']} shares
 * @returns {[string, number][]}
 */
function rejectionsOf(shares) {
    return Object.entries(shares)
        .filter(([verdict, number]) => verdict !== 'accepted' && number > 0)
        .sort(([, a], [, b]) => b - a)
        .map(([verdict, number]) => [verdict.replaceAll('_', ' '), number]);
}

/** @param {{ shares: Api['Shares'] }} miner */
export function rejectionWords({ shares }) {
    const reasons = rejectionsOf(shares);
    return reasons.length === 0 ? 'none rejected' : `rejected: ${reasons.map(([verdict, number]) =>
        `${count(number)} ${verdict}`).join(', ')}`;
}

/**
 * @param {{ shares: Api['Shares'] }} miner - With its shares by verdict.
 * @returns {{ main: string, note: string }} The cell; it has room for one reason.
 */
export function sharesCell({ shares }) {
    const reasons = rejectionsOf(shares);
    const sum = reasons.reduce((all, [, number]) => all + number, 0);
    return { main: `${count(shares.accepted ?? 0)} accepted`,
             note: sum === 0 ? 'none rejected' :
                 `${count(sum)} rejected, ${reasons.length > 1 ? 'most ' : ''}${reasons[0][0]}` };
}

/** @param {Miner} miner @returns {Cell} */
function workerCell(miner) {
    if (!miner.is_authorized)
        return { main: miner.is_subscribed ? 'logging in' : 'connecting', note: miner.peer ?? '' };
    return payeeCell(miner, `${miner.worker}${miner.is_guest ? ' (guest)' : ''}`.trim());
}

/** @param {Miner} miner @returns {Cell} */
function deviceCell(miner) {
    const isKnown = miner.device !== 'unknown';
    const agent = miner.user_agent === '' ? 'no user agent' : miner.user_agent;
    const note = [isKnown ? agent : miner.peer, ignoredWords(miner), miner.split_obstacle]
        .filter(Boolean).join('; ');
    return { main: isKnown ? miner.device : agent, note };
}

/** @param {Miner & Now} miner @returns {Cell} */
function lastShareCell(miner) {
    return { main: ago(miner.share_at, miner.now), time: miner.share_at,
             note: `difficulty ${difficulty(miner.difficulty)}` };
}

/** @type {Column<Miner & Now & Rights>[]} */
export const minerColumns = [
    { label: 'Worker', kind: 'wide', cell: workerCell },
    { label: 'Device', kind: 'text', cell: deviceCell },
    { label: 'Hashrate', kind: 'number', cell: (miner) => ({
        main: hashrate(miner.hashrate_1m),
        note: [`1 h: ${hashrate(miner.hashrate_1h)}`, modeWords(miner)].filter(Boolean).join('; ') }) },
    { label: 'Shares', kind: 'number', cell: sharesCell },
    { label: 'Last share', kind: 'number', cell: lastShareCell },
    { label: 'Connected', kind: 'number', cell: (miner) => ({
        main: duration(miner.now - miner.connected_at), time: miner.connected_at,
        note: foundWords(miner),
        actions: miner.mayAct ? [{ action: 'disconnect', label: 'Disconnect', about: miner.worker,
                                   data: miner.session }, ...banActions(miner.peer)] : [] }) },
];

/** @type {('away' | 'silent' | 'low')[]} */
const IDLE_STATES = ['away', 'silent', 'low'];

/** @type {Column<Api['Addresses']['addresses'][number] & Now>[]} */
const addressColumns = [
    { label: 'Address', kind: 'wide', cell: (miner) => ({
        ...payeeCell(miner),
        note: [...(miner.is_guest ? ['guest'] : []), counted(miner.workers_count, 'worker'),
               ...IDLE_STATES.filter((state) => miner[`workers_${state}`] > 0)
                   .map((state) => `${count(miner[`workers_${state}`])} ${state}`)].join(', ') }) },
    { label: 'Hashrate', kind: 'number', cell: (miner) =>
        hashrateCell(miner, miner.connections > 0) },
    { label: 'Shares', kind: 'number', cell: sharesCell },
    { label: 'Best share', kind: 'number', cell: (miner) => ({
        main: miner.best_difficulty === null ? 'none yet' : difficulty(miner.best_difficulty) }) },
    { label: 'Last share', kind: 'number', cell: (miner) => ({
        main: ago(miner.last_share_at ?? 0, miner.now), time: miner.last_share_at }) },
];

/** @typedef {Api['Miners']['refused'][number] & Now & { isAdmin: boolean }} Refusal */

/** @param {Refusal} device @returns {Cell} */
function reasonCell({ reason, cause, user_agent: agent, is_overridden: isTried, isAdmin }) {
    if (isTried)
        return { main: 'The node now tries this device anyway, and watches its shares.',
                 note: 'To undo that, open “Devices to try” in Settings.' };
    const main = messageWords(sentence(reason));
    if (cause !== 'presumed_limit')
        return { main };
    const note = 'This limit is only presumed: the device may work.';
    if (!isAdmin)
        return { main, note: `${note} Sign in as an admin to try it anyway.` };
    return { main, note,
             actions: [{ action: 'try', label: 'Try it anyway', about: agent, data: agent }] };
}

/** @param {() => void} onDone @returns {Deed} */
function tryDeed(onDone) {
    return { question: (agent) => `Give work to “${agent}” and other devices of this model? The ` +
                 'node tells you within minutes if one fails. Some firmware then needs a restart.',
             path: () => 'settings/tried-devices', body: (add) => ({ mode: 'save', add }),
             done: 'Saved. The device is admitted with its next connection or job.', onDone };
}

/** @type {Column<Refusal>[]} */
const refusedColumns = [
    { label: 'Refused miner', kind: 'wide', cell: (device) => ({
        main: device.user_agent || device.device, note: device.user || (device.peer ?? '') }) },
    { label: 'When', kind: 'text', cell: (device) => ({
        main: ago(device.at, device.now), time: device.at,
        note: device.is_overridden ? '' : device.is_diverted ? 'moved to the fall-back pool' :
            device.is_solo ? 'mines solo' : '' }) },
    { label: 'Why', kind: 'wide', cell: reasonCell },
];

// Workers: the page address stores the choices: "#/miners?state=away&prefix=hall1-".

const CHOICES = ['address', 'state', 'search', 'prefix', 'sort'];
const STATES_SHOWN = [['', 'All'], ['away', 'Away'], ['silent', 'Silent'], ['low', 'Low']];
const ORDERS = [['', 'Problems first'], ['name', 'By name'], ['hashrate', 'Highest hashrate'],
                ['share', 'Longest without a share']];
const TYPING_MS = 250;
const SEARCHED_FROM = 5; // workers; fewer need no search or order

/** @param {URLSearchParams} places - Of the page address. @returns {string} */
function workersPath(places) {
    const query = new URLSearchParams({ limit: '50' });
    for (const name of CHOICES)
        if (places.get(name))
            query.set(name, places.get(name) ?? '');
    return pathAt(`workers?${query}`, places, 'workers');
}

/**
 * @param {URLSearchParams} places
 * @param {string} name - Of the choice.
 * @param {string} value - Empty for the default.
 * @returns {string} The page address with this choice, at the first page of the list.
 */
function hrefWith(places, name, value) {
    const changed = new URLSearchParams(places);
    changed.delete('workers');
    if (value === '')
        changed.delete(name);
    else
        changed.set(name, value);
    const query = String(changed);
    return `#/miners${query === '' ? '' : `?${query}`}`;
}

/**
 * @param {Api['Workers']['groups'][number]} group
 * @returns {string} As in "hall1- (20, 3 with a problem)".
 */
function groupWords({ prefix, workers_count: all, ...states }) {
    const troubled = states.workers_away + states.workers_silent + states.workers_low;
    return `${prefix} (${count(all)}${troubled === 0 ? '' : `, ${count(troubled)} with a problem`})`;
}

/** @param {string} label @param {string[][]} options */
function makeSelect(label, options) {
    return make('select', { 'aria-label': label },
                ...options.map(([value, words]) => make('option', { value }, words)));
}

// Search, group and order above the list.
function makeControls() {
    const search = make('input', { type: 'search', 'aria-label': 'Search workers', maxlength: '64',
                                   placeholder: 'Name or device', autocomplete: 'off',
                                   autocapitalize: 'none', spellcheck: 'false' });
    const groups = makeSelect('Group', []);
    const order = makeSelect('Order', ORDERS);
    // Not context.places: on a busy page, the last choice has not arrived there yet.
    const places = () => new URLSearchParams(location.hash.split('?')[1]);
    const choose = (/** @type {string} */ name, /** @type {string} */ value) =>
        location.replace(hrefWith(places(), name, value));
    /** @type {number | undefined} */
    let typing;
    let searched = '';
    const showSearch = () => { // a link may have changed it
        if ((places().get('search') ?? '') !== searched)
            search.value = searched = places().get('search') ?? '';
    };
    search.addEventListener('input', () => {
        clearTimeout(typing);
        typing = setTimeout(() => choose('search', searched = search.value.trim()), TYPING_MS);
    });
    groups.addEventListener('change', () => choose('prefix', groups.value));
    order.addEventListener('change', () => choose('sort', order.value));
    return { search, showSearch, groups, order, states: make('p', {
        class: 'choices worker-states', role: 'group', 'aria-label': 'State' }) };
}

/** @param {{ words: string, href: string, isChosen: boolean }[]} links */
function* stateLinks(links) {
    for (const { words, href, isChosen } of links)
        yield make('a', { href, ...(isChosen ? { 'aria-current': 'true' } : {}) }, words);
}

/**
 * @param {ReturnType<typeof makeControls>} controls
 * @param {Api['Workers']} workers
 * @param {URLSearchParams} places
 */
function showControls({ groups, order, states }, workers, places) {
    const chosen = places.get('state') ?? '';
    const prefix = places.get('prefix') ?? '';
    /** @type {Record<string, number>} */
    const totals = { '': workers.workers_count, away: workers.workers_away,
                     silent: workers.workers_silent, low: workers.workers_low };
    rebuild(states, STATES_SHOWN.filter(([state]) => totals[state] > 0 || state === chosen ||
                                                     state === '')
        .map(([state, words]) => ({ words: `${words} ${count(totals[state])}`,
                                    href: hrefWith(places, 'state', state),
                                    isChosen: state === chosen })), stateLinks);
    order.value = places.get('sort') ?? '';
    groups.hidden = workers.groups.length === 0 && prefix === '';
    if (document.activeElement === groups)
        return; // an open menu would close
    rebuild(groups, [['', 'All groups'], ...(prefix === '' ? [] : [[prefix, prefix]]),
                     ...workers.groups.map((group) => [group.prefix, groupWords(group)])],
            (options) => options.map(([value, words]) => make('option', { value }, words)));
    groups.value = prefix;
}

/**
 * @param {Context} context
 * @returns {Card & { show: (workers: Known['workers'], options: Now & Rights) => void }}
 */
function makeWorkersCard(context) {
    const parts = makeCard('workers', 'Workers');
    partOf(parts.card, 'h2').className = 'for-readers'; // the page's title says the same
    const controls = makeControls();
    const all = make('a', {}, 'Show the workers of all addresses');
    const ofAddress = make('p', { class: 'after' }, all);
    const tools = make('div', { hidden: '' }, controls.states,
        make('div', { class: 'worker-controls' }, controls.search, controls.groups, controls.order));
    parts.body.append(tools, ofAddress);
    const list = makeWorkers(parts.body, 'Workers');
    const pager = makePager(parts.body, 'workers', 'Pages of workers');
    return { ...parts, show: (workers, options) => {
        const { places } = context;
        controls.showSearch();
        const address = places.get('address') ?? '';
        showProblem(parts, context.problem(workersPath(places)));
        setLead(parts, address === '' ? '' : `Of the address ${address}`);
        ofAddress.hidden = address === '';
        all.setAttribute('href', hrefWith(places, 'address', ''));
        if (workers === null)
            return; // the next page is on its way
        tools.hidden &&= workers.workers_count < SEARCHED_FROM &&
            !CHOICES.some((name) => name !== 'address' && places.has(name));
        showControls(controls, workers, places);
        fillWorkers(list, workers.workers, { ...options, empty: workers.workers_count === 0 ?
            'No miner has worked here yet.' : 'No worker matches.' });
        fillPager(pager, places, workers.next);
    } };
}

/** @param {() => void} onDone @returns {Deed} For followActions (widgets/forms.js). */
export function disconnectDeed(onDone) {
    return { question: () => 'Disconnect this miner? It can reconnect at once.',
             path: (session) => `miners/${session}/disconnect`, done: 'Disconnected.', onDone };
}

/**
 * @template Row
 * @param {Row[]} rows
 * @param {number} now
 * @returns {(Row & { now: number, i: number })[]}
 */
function withNow(rows, now) {
    return rows.map((row, i) => ({ ...row, now, i }));
}

/**
 * @param {{ miners: TablePlace<any>, refused: TablePlace<any> }} places
 * @param {Api['Miners']} miners
 * @param {Now & Rights & { isAdmin: boolean }} options
 */
function showMiners(places, miners, { now, mayAct, isAdmin }) {
    const rows = withNow(miners.miners, now).map((miner) => ({ ...miner, mayAct }));
    fillPlace(places.miners, rows, { key: (miner) => miner.session, empty: '' });
    fillPlace(places.refused, withNow(miners.refused, now).map((one) => ({ ...one, isAdmin })), {
        key: (device) => device.i, empty: '' });
}

/**
 * The connections, folded: most owners look at their workers instead.
 * @param {Context} context
 */
function makeConnections(context) {
    const parts = makeFold('miners', 'Connections');
    parts.card.open = context.places.has('connections');
    return { ...parts,
             table: makeTablePlace(parts.body, 'Miners connected to this node', minerColumns),
             pager: makePager(parts.body, 'connections', 'Pages of connections') };
}

/** @type {Page} */
export const miners = {
    section: '#/miners',
    title: () => 'Workers',
    documents: (parameter, known, places) => ({
        workers: workersPath(places),
        miners: pathAt(CONNECTIONS, places, 'connections'),
        addresses: pathAt(ADDRESSES, places, 'addresses') }),

    make(root, context) {
        const workers = makeWorkersCard(context);
        const byAddress = makeFold('addresses', 'Payout addresses');
        byAddress.card.open = context.places.has('addresses');
        const connections = makeConnections(context);
        const refused = makeCard('refused', 'Refused miners', 'They got no work for this pool.');
        const bans = makeBans();
        const connect = makeConnect();
        const outcome = makeOutcome();
        root.append(workers.card, outcome, refused.card, makeLookup(), byAddress.card,
                    connections.card, bans.card, connect.card);
        const places = {
            addresses: makeTablePlace(byAddress.body, 'Miners by payout address', addressColumns),
            miners: connections.table,
            refused: makeTablePlace(refused.body, 'Refused miners', refusedColumns),
        };
        const pager = makePager(byAddress.body, 'addresses', 'Pages of addresses');
        const onDone = () => context.renew('workers', 'miners', 'addresses');
        followActions(root, outcome, context.csrf, {
            ...banDeeds('miners', onDone), remove: removalDeed(onDone),
            disconnect: disconnectDeed(onDone), try: tryDeed(() => context.renew()) });
        return (documents) => {
            const now = context.now();
            const mayAct = hasRole(context.role(), 'operator');
            const { stratum, checklist } = documents.status; // a new node may have no work for days
            fillConnect(connect, stratum, !stratum.is_paused || checklist.length > 0);
            workers.show(documents.workers, { now, mayAct });
            showProblem(byAddress, context.problem(pathAt(ADDRESSES, context.places, 'addresses')));
            showProblem(connections,
                        context.problem(pathAt(CONNECTIONS, context.places, 'connections')));
            byAddress.card.hidden = documents.addresses?.total === 0;
            connections.card.hidden = documents.miners?.total === 0;
            if (documents.addresses !== null) {
                setText(byAddress.note, count(documents.addresses.total));
                fillPlace(places.addresses, withNow(documents.addresses.addresses, now), {
                    key: (miner) => miner.script, empty: '' });
                fillPager(pager, context.places, documents.addresses.next);
            }
            refused.card.hidden = (documents.miners?.refused.length ?? 0) === 0;
            // The banner leads here, and a long list of workers would hide the card.
            if (documents.status.device_problems.length > 0 && outcome.nextSibling === refused.card)
                workers.card.before(refused.card, outcome);
            fillBans(bans, documents.miners?.bans ?? [], { now, mayAct });
            if (documents.miners === null)
                return;
            setText(connections.note, count(documents.miners.total));
            showMiners(places, documents.miners,
                       { now, mayAct, isAdmin: hasRole(context.role(), 'admin') });
            fillPager(connections.pager, context.places, documents.miners.next);
        };
    },
};
