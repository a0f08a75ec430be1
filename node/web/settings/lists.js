// The lists of the settings page: tokens, accounts, configuration and audit log.
import { make, rebuild } from '../widgets/dom.js';
import { followActions, makeForm, makeOutcome } from '../widgets/forms.js';
import { fillPager, makePager } from '../widgets/pager.js';
import { makeFold } from '../widgets/parts.js';
import { rolesUpTo } from '../data/roles.js';
import { fillPlace, makeTablePlace } from '../widgets/table.js';
import { ago } from '../figures/units.js';

const ROWS_SHOWN = 20;
const DAY_S = 86400;

/**
 * @template Row
 * @param {string} id
 * @param {string} title
 * @param {string} lead
 * @param {Column<Row>[]} columns
 */
function makeList(id, title, lead, columns) {
    const card = makeFold(id, title, lead);
    const list = make('div', {});
    const outcome = makeOutcome();
    card.body.append(list, outcome);
    return { ...card, outcome, place: makeTablePlace(list, title, columns) };
}

/** @type {Column<Api['Tokens']['tokens'][number] & Now>[]} */
const tokenColumns = [
    { label: 'Token', kind: 'text', cell: (token) => ({
        main: token.label, note: `${token.role}, owner ${token.owner}, id ${token.id}` }) },
    { label: 'Last used', kind: 'text', cell: (token) => ({
        main: token.used_at === null ? 'no use known' : ago(token.used_at, token.now),
        time: token.used_at }) },
    { label: 'Expires', kind: 'text', cell: (token) => ({
        main: token.is_expired ? 'expired' : token.expires_at === null ? 'never' :
            new Date(token.expires_at * 1000).toLocaleDateString(),
        tone: token.is_expired ? 'bad' : 'none', time: token.expires_at }) },
    { label: 'Action', kind: 'number', cell: ({ id, label }) => ({
        actions: [{ action: 'revoke', label: 'Revoke', about: label, data: id }] }) },
];

/** @param {Context} context */
export function makeTokens(context) {
    const list = makeList('tokens', 'API tokens', 'A token gives a program a role. It is shown only once.',
                          tokenColumns);
    const formFor = (/** @type {Api['Role']} */ account) => makeForm({
        label: 'Create token', path: () => 'tokens', csrf: context.csrf,
        fields: [{ name: 'label', label: 'Label' },
                 { name: 'role', label: 'Role', options: rolesUpTo(account) },
                 { name: 'days', label: 'Valid for days (0: for ever)', type: 'number', value: 90,
                   max: 3650 }],
        body: ({ label, role, days }) => ({ label, role, expires_s: days * DAY_S }),
        done: ({ token }) => `Copy this token now, it is not shown again: ${token}`,
        onDone: () => context.renew('tokens', 'audit'),
    });
    const place = make('div', {});
    list.body.append(place);
    /** @type {Map<string, string>} By id. */
    let labels = new Map();
    followActions(list.card, list.outcome, context.csrf, { revoke: {
        question: (id) => `Revoke the token “${labels.get(id)}”? Programs that use it lose access.`,
        method: 'DELETE', path: (id) => `tokens/${encodeURIComponent(id)}`, done: 'Revoked.',
        onDone: () => context.renew('tokens', 'audit') } });
    return { ...list, showForm: (/** @type {Api['Role']} */ role) =>
                 rebuild(place, role, () => [formFor(role)]),
             show: (/** @type {Api['Tokens']} */ { tokens, now }) => {
                 labels = new Map(tokens.map(({ id, label }) => [id, label]));
                 fillPlace(list.place, tokens.map((token) => ({ ...token, now })), {
                     key: (token) => token.id, shownMax: ROWS_SHOWN, empty: 'No tokens.' });
             } };
}

/** @type {Column<Api['Accounts']['accounts'][number] & Now>[]} */
const accountColumns = [
    { label: 'Account', kind: 'text', cell: (account) => ({
        main: account.name, note: account.role }) },
    { label: 'Two-factor sign-in', kind: 'text', cell: (account) => ({
        main: account.has_totp ? 'on' : 'off' }) },
    { label: 'Created', kind: 'text', cell: (account) => ({
        main: ago(account.created_at, account.now), time: account.created_at }) },
    { label: 'Action', kind: 'number', cell: ({ name }) => ({
        actions: [{ action: 'remove', label: 'Remove', about: name, data: name }] }) },
];

/** @param {Context} context */
export function makeAccounts(context) {
    const list = makeList('accounts', 'Accounts', 'Viewers read, operators also control the node, ' +
        'and admins also change settings.', accountColumns);
    const form = makeForm({
        label: 'Add account', path: () => 'accounts', csrf: context.csrf,
        fields: [{ name: 'name', label: 'Name' },
                 { name: 'role', label: 'Role', options: rolesUpTo('admin') },
                 { name: 'password', label: 'Password, at least 10 characters', type: 'password',
                   autocomplete: 'new-password' }],
        done: 'Added.', onDone: () => context.renew('accounts', 'audit'),
    });
    list.body.append(form);
    followActions(list.card, list.outcome, context.csrf, { remove: {
        question: (name) => `Remove the account ${name} with its sessions and tokens?`,
        method: 'DELETE', path: (name) => `accounts/${encodeURIComponent(name)}`,
        done: 'Removed.', onDone: () => context.renew('accounts', 'tokens', 'audit') } });
    return { ...list, show: (/** @type {Api['Accounts']} */ { accounts, now }) =>
        fillPlace(list.place, accounts.map((account) => ({ ...account, now })), {
            key: (account) => account.name, shownMax: ROWS_SHOWN, empty: 'No accounts.' }) };
}

/** @type {Column<Api['Config']['values'][number]>[]} */
const configColumns = [
    { label: 'Key', kind: 'wide', cell: (row) => ({ main: row.name, note: row.meaning }) },
    { label: 'Value', kind: 'wide', cell: (row) => ({ main: row.value === '' ? 'empty' :
        row.value }) },
    { label: 'Source', kind: 'text', cell: (row) => ({
        main: row.source === 'setup' ? 'browser' : row.source,
        note: row.can_reload ? 'changed by a reload' : 'needs a restart' }) },
];

export function makeConfiguration() {
    const list = makeList('config', 'Configuration', 'The first source wins: flag, environment, ' +
        'file, browser.', configColumns);
    return { ...list, show: (/** @type {Api['Config']} */ { values }) =>
        fillPlace(list.place, values, { key: (row) => row.key, empty: 'No values.' }) };
}

/** @type {Column<Api['Audit']['entries'][number] & Now>[]} */
const auditColumns = [
    { label: 'Time', kind: 'text', cell: (entry) => ({
        main: ago(entry.at ?? 0, entry.now), time: entry.at }) },
    { label: 'Account', kind: 'text', cell: (entry) => ({
        main: entry.who || 'not signed in', note: entry.token ? `token ${entry.token}` :
            `from ${entry.from ?? 'an unknown address'}` }) },
    { label: 'Action', kind: 'wide', cell: (entry) => ({
        main: entry.action ?? 'unknown', note: entry.what ?? '' }) },
    { label: 'Result', kind: 'wide', cell: (entry) => ({
        main: entry.result ?? 'unknown', tone: entry.result === 'done' ? 'ok' : 'warn' }) },
];

/** @param {Context} context */
export function makeAudit(context) {
    const list = makeList('audit', 'Audit log', 'All changes and sign-in attempts.', auditColumns);
    const pager = makePager(list.body, 'audit', 'Pages of the audit log');
    return { ...list, show: (/** @type {Api['Audit']} */ { entries, next, now }) => {
        fillPlace(list.place, entries.map((entry) => ({ ...entry, now })), {
            key: (entry) => entry.number, empty: 'No entries yet.' });
        fillPager(pager, context.places, next);
    } };
}
