// Banned addresses of peers or miners: the list, and the buttons that ban and unban.
import { makeCard } from '../widgets/parts.js';
import { fillPlace, makeTablePlace } from '../widgets/table.js';
import { duration } from '../figures/units.js';

const ROWS_SHOWN = 50;
const HOUR_S = 3600;

/**
 * "192.0.2.1:9333" or "[2001:db8::1]:9333": without port and brackets.
 * @param {string} endpoint
 */
export function hostOf(endpoint) {
    return endpoint.replace(/:\d+$/, '').replace(/^\[|\]$/g, '');
}

/**
 * @param {string | null} endpoint - Of a connection, such as "192.0.2.1:9333" or "unix".
 * @returns {Action[]} The ban button; none for Unix sockets.
 */
export function banActions(endpoint) {
    if (!endpoint?.includes(':'))
        return [];
    const host = hostOf(endpoint);
    return [{ action: 'ban', label: 'Ban for an hour', about: host, data: host }];
}

/** @type {Column<Api['Bans'][number] & Now & Rights>[]} */
const columns = [
    { label: 'Address', kind: 'wide', cell: (ban) => ({ main: ban.address }) },
    { label: 'Until', kind: 'number', cell: (ban) => ({
        main: duration(ban.until - ban.now), time: ban.until,
        actions: ban.mayAct ? [{ action: 'unban', label: 'End the ban', about: ban.address,
                                 data: ban.address }] : [] }) },
];

export function makeBans() {
    const { card, body } = makeCard('bans', 'Banned addresses');
    return { card, place: makeTablePlace(body, 'Banned addresses', columns) };
}

/**
 * @param {ReturnType<typeof makeBans>} parts
 * @param {Api['Bans']} bans
 * @param {Now & Rights} options
 */
export function fillBans({ card, place }, bans, { now, mayAct }) {
    card.hidden = bans.length === 0;
    fillPlace(place, bans.map((ban) => ({ ...ban, now, mayAct })), {
        key: (ban) => ban.address, shownMax: ROWS_SHOWN, empty: '' });
}

/**
 * @param {'peers' | 'miners'} kind
 * @param {() => void} onDone
 * @param {(host: string) => string} [warn] - Says what the ban does to the miners.
 * @returns {Record<string, Deed>} The actions of the buttons, for followActions.
 */
export function banDeeds(kind, onDone, warn = () => 'Its miners get no work here meanwhile.') {
    return {
        ban: { question: (address) => `Ban ${address} for an hour? ${warn(address)}`.trim(),
               path: () => `${kind}/ban`,
               body: (address) => ({ address, seconds: HOUR_S, reason: 'by an operator' }),
               done: 'Banned.', onDone },
        unban: { question: (address) => `End the ban of ${address}?`, path: () => `${kind}/unban`,
                 body: (address) => ({ address }), done: 'The ban has ended.', onDone },
    };
}
