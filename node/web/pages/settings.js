// Settings: notifications, the configuration, backup, node control, signing in, tokens, accounts
// and audit log. The page shows what the role of the account permits; the node enforces it.
import { isReadable } from '../connect/card.js';
import { make, partOf, rebuild } from '../widgets/dom.js';
import { makeDeed, makeForm, save } from '../widgets/forms.js';
import { makeInvitation } from '../cards/invitation.js';
import { pathAt } from '../widgets/pager.js';
import { makeCard, makeFold } from '../widgets/parts.js';
import { makeQrCode } from '../widgets/qr_code.js';
import { announceRestore, makeRestore } from '../settings/restore.js';
import { hasRole } from '../data/roles.js';
import { SettingsCard } from '../settings/card.js';
import { KINDS } from '../settings/kinds/all.js';
import { makeAccounts, makeAudit, makeConfiguration, makeTokens } from '../settings/lists.js';
import { makeNotifications } from '../settings/notifications.js';
import { valueOf } from '../settings/values.js';
import { sentence } from '../figures/units.js';

const LEVELS = ['info', 'debug', 'warn', 'error'];
const BAN_DURATIONS = [['3600', '1 hour'], ['86400', '1 day'], ['604800', '1 week'],
                       ['2592000', '30 days'], ['31536000', '1 year']];
// The cards by their names in the page address. All but the account are folded.
const GROUPS = {
    Mining: ['daemon', 'aux-daemon', 'templates', 'fall-back', 'tried-devices', 'prices'],
    Pool: ['pool', 'seeds', 'proxy', 'invitation', 'public'],
    Node: ['notifications', 'ports', 'hosts', 'backup', 'report', 'deeds', 'config'],
    Access: ['accounts', 'tokens', 'audit'],
};
const CODE = { name: 'code', label: 'Authenticator code, if turned on', optional: true,
               autocomplete: 'one-time-code' };

/** @param {Context} context */
function makeLogin(context) {
    return makeForm({
        label: 'Sign in', method: 'POST', path: () => 'session', csrf: context.csrf,
        fields: [
            { name: 'name', label: 'Name', autocomplete: 'username' },
            { name: 'password', label: 'Password', type: 'password',
              autocomplete: 'current-password' }, CODE],
        done: 'Signed in.', onDone: (session) => context.setSession(session),
    });
}

/** @param {Context} context @param {string} name */
function makePassword(context, name) {
    return makeForm({
        label: 'Change password', method: 'PUT', csrf: context.csrf,
        path: () => `accounts/${encodeURIComponent(name)}/password`,
        fields: [
            { name: 'old', label: 'Current password', type: 'password',
              autocomplete: 'current-password' },
            { name: 'password', label: 'New password, at least 10 characters', type: 'password',
              autocomplete: 'new-password' }],
        done: 'Password changed. Your other sessions are signed out. Your API tokens stay valid: ' +
            'revoke any that you no longer trust.',
    });
}

/**
 * Forms for two-factor authentication. A new secret needs a valid code before it takes effect, so
 * that a failed set-up locks no account.
 * @param {Context} context
 * @param {string} name - The account.
 * @param {boolean} isOn
 * @returns {HTMLElement[]}
 */
function makeSecondFactor(context, name, isOn) {
    const path = `accounts/${encodeURIComponent(name)}/totp`;
    const shown = make('div', {});
    const confirm = makeForm({
        label: 'Turn on', path: () => path, csrf: context.csrf,
        fields: [{ ...CODE, label: 'Code from your authenticator app', optional: false }],
        done: 'Turned on. Signing in now requires a code.',
        onDone: () => context.renew('session', 'accounts', 'audit'),
    });
    confirm.hidden = true;
    const create = makeDeed({
        label: 'Create a secret', path, body: {}, csrf: context.csrf,
        done: 'Add this secret to your authenticator app, then enter a code. It is shown only once:',
        onDone: async ({ secret, uri }) => {
            shown.replaceChildren(await makeQrCode(uri, 'Byte', 'The secret as a QR code') ?? '',
                make('p', { class: 'invitation-text' }, secret),
                make('a', { href: uri }, 'Add it to an app on this device'));
            confirm.hidden = false;
        } });
    const remove = makeForm({
        label: 'Turn off', method: 'DELETE', path: () => path, csrf: context.csrf,
        fields: [{ name: 'password', label: 'Your password', type: 'password', optional: true,
                   autocomplete: 'current-password' },
                 { ...CODE, label: 'Or a code from your app' }],
        done: 'Turned off.', onDone: () => context.renew('session', 'accounts', 'audit') });
    return [make('p', { class: 'lead' }, isOn ? 'Turned on. Signing in requires a code.' :
        'Turned off. Your password is enough to sign in.'),
            ...(isOn ? [remove] : [create, shown, confirm])];
}

/** @param {Context} context @param {{ role: string, name: string }} session */
function* sessionChildren(context, { role, name }) {
    if (role === 'public') {
        yield make('p', { class: 'lead' }, 'Sign in with the account from the setup.');
        yield makeLogin(context);
        yield make('p', { class: 'after' }, 'To set a new password, run “sudo shoal account password NAME” ' +
            'on the node’s machine. If you have lost your one-time codes, run “sudo shoal account ' +
            'totp NAME --remove”. Without an account, run “shoal account add NAME --role admin”.');
        if (isReadable())
            yield make('p', { class: 'after' }, 'This connection is not encrypted: other devices ' +
                'in your network could read the password.');
        return;
    }
    yield make('p', {}, 'Signed in as ', make('strong', {}, name), `. Your role: ${role}.`);
    yield makeDeed({ label: 'Sign out', method: 'DELETE', path: 'session', csrf: context.csrf,
                     done: 'Signed out.',
                     onDone: (session) => context.setSession(session) });
    yield make('details', {}, make('summary', {}, 'Password and two-factor authentication'),
               make('h3', {}, 'Password'), makePassword(context, name),
               make('h3', {}, 'Two-factor authentication'), make('div', { id: 'factor' }));
}

/**
 * The answer of config/reload.
 * @typedef {{ changed: { name: string, needs_restart: boolean, problem: string | null }[],
 *     warnings: string[] }} Reloaded
 */

/** @param {Reloaded} answer */
function reloadWords({ changed, warnings }) {
    const later = changed.filter((each) => each.needs_restart).map(({ name }) => name);
    const now = changed.filter((each) => !each.needs_restart && each.problem === null)
        .map(({ name }) => name);
    const problems = changed.filter((each) => each.problem !== null)
        .map(({ name, problem }) => `${name} is unchanged: ${sentence(problem ?? '')}`);
    return [changed.length === 0 ? 'Nothing has changed.' : '',
            now.length === 0 ? '' : `Changed: ${now.join(', ')}.`,
            later.length === 0 ? '' : `Restart the node to apply: ${later.join(', ')}.`,
            ...problems, ...warnings]
        .filter((text) => text !== '').join(' ');
}

/** @param {Context} context @param {boolean} isDrained */
function makeServing({ csrf, renew }, isDrained) {
    return makeDeed(isDrained ?
        { label: 'Serve miners again', path: 'undrain', csrf, done: 'Miners can connect again.',
          onDone: () => renew() } :
        { label: 'Stop serving miners', path: 'drain', csrf,
          question: 'Disconnect all miners and accept no new ones? They switch to their backup ' +
              'pool. The node keeps running.',
          done: 'Miners are being disconnected.', onDone: () => renew() });
}

/** @param {Context} context */
function makeRejoin({ csrf, renew }) {
    return makeDeed({ label: 'Rejoin the pool', path: 'rejoin', csrf,
                      question: 'Return to the pool, and clear all warnings about dropped work? ' +
                          'If a large miner drops your shares, your miners work for it again.',
                      done: 'The warnings are cleared.', onDone: () => renew() });
}

/** @param {Context} context */
function* deeds(context) {
    const { csrf } = context;
    yield makeDeed({ label: 'Reload configuration', path: 'config/reload', csrf,
                     done: reloadWords, onDone: () => context.renew() });
    yield make('span', { id: 'serving' });
    yield make('span', { id: 'rejoin' });
    yield make('h3', {}, 'Log');
    yield makeForm({ label: 'Set log level', path: () => 'log-level', csrf,
                     fields: [{ name: 'level', label: 'Log level', options: LEVELS }],
                     done: 'Log level set.', onDone: () => context.renew('config') });
    yield make('h3', {}, 'Ban a peer');
    yield makeForm({ label: 'Ban', path: () => 'peers/ban', csrf,
                     fields: [{ name: 'address', label: 'Address' },
                              { name: 'seconds', label: 'Duration', type: 'number',
                                options: BAN_DURATIONS },
                              { name: 'reason', label: 'Reason', optional: true }],
                     done: 'Banned. The Peers page lists all bans.' });
}

/** @param {Context} context */
function makeBackup(context) {
    const backup = makeFold('backup', 'Backup', 'Keys, accounts, settings and payments in one ' +
        'file. It contains passwords: keep it private.');
    backup.body.append(
        make('a', { class: 'button', href: 'api/v1/backup.tar', download: '' }, 'Download backup'),
        make('h3', {}, 'Restore a backup'),
        makeRestore({
            path: 'api/v1/restore', headers: () => ({ 'X-Shoal-Csrf': context.csrf() }),
            onDone: announceRestore }));
    return backup.card;
}

/** @param {Context} context */
function makeReport({ csrf }) {
    const { card, body } = makeFold('report', 'Report a fault', 'One text file without secrets, ' +
        'names or addresses. Nothing is sent. In a small pool, a reader may still recognise you.');
    /** @param {string} label @param {string} path @param {string} file */
    const download = (label, path, file) => makeDeed({
        label, method: 'GET', path, csrf, done: `Saved as ${file}.`,
        onDone: ({ text }) => save(new Blob([text], { type: 'text/plain' }), file) });
    body.append(
        download('Download report', 'report', 'shoal-report.txt'),
        make('h3', {}, 'Record the messages of a device'),
        makeForm({ label: 'Start recording', path: () => 'miners/record', csrf,
                   fields: [{ name: 'device', label: 'Worker name or IP address' }],
                   done: ({ device }) => `Waiting for “${device}”: restart the device. The report ` +
                       'will include up to ten minutes of its messages.' }),
        make('p', { class: 'after' }, 'The whole recording has your addresses. Do not publish it.'),
        download('Download private recording', 'recording', 'shoal-recording-PRIVATE.txt'));
    return card;
}

/**
 * The card and field that the page address names: CARD, CARD/FIELD, or a key of the configuration.
 * @param {string} parameter
 * @returns {string[]}
 */
function placeOf(parameter) {
    // Where two cards have a key, the later one changes it without leaving the pool.
    const kind = KINDS.findLast(({ fields }) => fields.some(({ key }) => key === parameter));
    if (kind === undefined || KINDS.some(({ name }) => name === parameter))
        return parameter.split('/');
    return [kind.name, kind.fields.find(({ key }) => key === parameter)?.name ?? ''];
}

/**
 * Unfolds the card that the page address names, and focuses its field.
 * @param {string} parameter
 * @param {SettingsCard[]} changing
 * @param {Map<string, HTMLElement>} cards - All, by their names.
 * @returns {boolean} False if the card is not there yet.
 */
function reveal(parameter, changing, cards) {
    const [name, field] = placeOf(parameter);
    const card = cards.get(name);
    if (card === undefined || card.hidden)
        return false;
    if (card instanceof HTMLDetailsElement)
        card.open = true;
    const own = changing.find(({ kind }) => kind.name === name);
    const first = [...card.querySelectorAll('a.button, select, input')].find((each) =>
        each.getClientRects().length > 0 && each.closest('details:not([open])') === null);
    if (own !== undefined)
        own.open(field);
    else if (first instanceof HTMLElement)
        first.focus();
    card.scrollIntoView({ block: 'nearest' });
    return true;
}

/** @param {Map<string, HTMLElement>} cards */
function makeGroups(cards) {
    return make('div', { class: 'settings-cards' }, ...Object.entries(GROUPS).map(([title, names]) =>
        make('div', { class: 'settings-group', role: 'group', 'aria-label': title },
             make('p', { class: 'group-title', 'aria-hidden': 'true' }, title),
             make('div', {}, ...names.flatMap((name) => cards.get(name) ?? [])))));
}

/** @param {Context} context @param {Card} who @param {Api['Session'] | null} session */
function showAccount(context, who, session) {
    const { role, name, has_totp: isOn } = session ?? { role: 'public', name: '', has_totp: false };
    rebuild(who.body, { role, name }, (one) => sessionChildren(context, one));
    if (role !== 'public')
        rebuild(partOf(who.body, '#factor'), isOn, () => makeSecondFactor(context, name, isOn));
}

/** @type {Page} */
export const settings = {
    section: '#/settings',
    isAlwaysThere: true,
    title: () => 'Settings',
    documents: (parameter, { session }, places) => {
        const role = session?.role ?? 'public';
        return {
            ...(hasRole(role, 'viewer') ? { config: 'config', tokens: 'tokens' } : {}),
            ...(hasRole(role, 'operator') ? { notifications: 'notifications' } : {}),
            ...(hasRole(role, 'admin') ? {
                settings: 'settings', dht: 'dht', accounts: 'accounts',
                audit: pathAt('audit?limit=15', places, 'audit') } : {}),
        };
    },

    make(root, context) {
        const who = makeCard('session', 'Your account');
        const operator = makeFold('deeds', 'Node control');
        const parts = { notifications: makeNotifications(context), tokens: makeTokens(context),
                        accounts: makeAccounts(context), config: makeConfiguration(),
                        audit: makeAudit(context) };
        const changing = KINDS.filter(({ state }) => state !== undefined)
            .map((kind) => new SettingsCard(context, kind));
        const backup = makeBackup(context);
        const report = makeReport(context);
        const invitation = makeInvitation(makeFold);
        /** @type {Map<string, HTMLElement>} */
        const cards = new Map(Object.entries({
            ...Object.fromEntries(changing.map(({ kind, card }) => [kind.name, card])),
            ...Object.fromEntries(Object.entries(parts).map(([name, { card }]) => [name, card])),
            backup, report, invitation: invitation.card, deeds: operator.card, session: who.card }));
        const forAdmins = make('p', { class: 'lead' }, 'Only an admin can change full nodes, pool ' +
            'and prices, or download a backup or a fault report.');
        root.append(makeGroups(cards), forAdmins, who.card);
        let revealedFor = '';
        return (documents) => {
            const { status, config, settings: view } = documents;
            const role = documents.session?.role ?? 'public';
            showAccount(context, who, documents.session);
            operator.card.hidden = !hasRole(role, 'operator');
            rebuild(operator.body, role, () => deeds(context));
            const level = config ? valueOf(config, 'log-level') : '';
            const levels = /** @type {HTMLSelectElement} */ (partOf(operator.body, '[name="level"]'));
            if (level !== levels.dataset.stored)
                levels.value = levels.dataset.stored = level;
            rebuild(partOf(operator.body, '#serving'), Boolean(status?.stratum.is_drained),
                    (isDrained) => [makeServing(context, isDrained)]);
            rebuild(partOf(operator.body, '#rejoin'), Boolean(status?.credit?.can_rejoin),
                    (canRejoin) => (canRejoin ? [makeRejoin(context)] : []));
            for (const [part, { card, show }] of Object.entries(parts)) {
                const last = documents[/** @type {keyof Shown} */ (part)];
                card.hidden = last === undefined;
                if (last)
                    show(/** @type {any} */ (last));
            }
            parts.tokens.showForm(role);
            const sources = config && view ? { config, settings: view, status, dht: documents.dht } : null;
            changing.forEach((card) => card.show(sources));
            invitation.card.hidden = backup.hidden = sources === null;
            report.hidden = role !== 'admin';
            invitation.show(role, documents.dht ?? null);
            forAdmins.hidden = role === 'public' || role === 'admin';
            // Cards above it would move the card away when their documents arrive.
            const isComplete = Object.values(documents).every((each) => each !== null);
            // A field takes the focus only after the frame has made the filled page visible.
            queueMicrotask(() => {
                if (context.parameter !== '' && revealedFor !== role &&
                    (role === 'public' ? reveal('session', [], cards) :
                        isComplete && reveal(context.parameter, changing, cards)))
                    revealedFor = role;
            });
        };
    },
};
