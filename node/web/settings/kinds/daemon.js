// The cards of the two coins' daemons (all.js).
import { makeDaemonSteps } from '../daemon_steps.js';
import { describeLoans } from './loans.js';
import { PASSWORD, valueOf } from '../values.js';
import { count } from '../../figures/units.js';

/** @typedef {import('./all.js').CardKind} CardKind */
/** @typedef {import('../../setup/state.js').Daemon} Daemon */
/** @typedef {import('../../setup/state.js').Start} Start */

const NONE = { value: 'none', words: 'No full node yet' };
const BORROWING = 'Only if another node lends.';
const MEANWHILE = { key: 'borrow-templates', name: 'borrow', type: 'switch',
                    label: 'Borrow work until it has synced' };

/** @param {string} key - That locks them. @param {string} [prefix] - Of their ids. */
export function loginFields(key, prefix = '') {
    return [{ key, name: 'url', id: `${prefix}url`, label: 'URL' },
            { key, name: 'user', id: `${prefix}user`, label: 'User (rpcuser)' },
            { key, name: 'password', id: `${prefix}password`, label: 'Password (rpcpassword)',
              ...PASSWORD }];
}

/** @param {string | null} [program] - Such as litecoind, whose file is litecoin.conf. */
function loginHint(program) {
    const file = program?.endsWith('coind') ? `${program.slice(0, -1)}.conf` :
        'the full node’s configuration file, such as bitcoin.conf';
    return `Both are in ${file}. If not, add the lines server=1, rpcuser=shoal and rpcpassword= ` +
        'with a long password of your choice there, and restart the full node.';
}

/** @param {Daemon} daemon */
export function describeDaemon({ product, chain, height, is_syncing: isSyncing, problem }) {
    return problem ?? `Your ${product ?? 'full node'} answers: ${chain}, block ${count(height)}` +
        (isSyncing ? '; it still downloads the chain' : '');
}

/** @param {Api['SettingsDaemon']} daemon @param {boolean} borrows */
function daemonLead({ product, url, cookie, count: daemons }, borrows) {
    if (url === '')
        return `With ${product}, your node makes its own blocks.` +
            (borrows ? ' Without it, shoal needs block templates from another node.' : '');
    return `The node uses ${product} at ${url}` +
        (cookie === null ? '.' : `, with the cookie file ${cookie}.`) +
        (daemons > 1 ? ` Another URL replaces all ${daemons} full nodes.` : '');
}

/** @param {number} index @returns {NonNullable<CardKind['state']>} */
function stateOf(index) {
    return (sources, { place }) => {
        const { config, settings, status } = sources;
        const daemon = settings.daemons[index];
        if (daemon === undefined)
            return null;
        const { url, user, program, product } = daemon;
        const seen = index === 0 ? status?.borrowing : status?.aux_borrowing;
        const usual = url === '' && daemon.configuration_file !== null ? 'local' : 'url';
        return {
            title: settings.daemons.length > 1 ? `${daemon.coin} full node` : 'Full node',
            lead: daemonLead(daemon, valueOf(config, 'borrow-templates') === '1'),
            note: url === '' && seen?.daemon === 'none' ? 'not set' : product,
            options: { place: [
                { value: 'url', words: 'At this URL' },
                { value: 'local', words: 'On the node’s machine' }, NONE] },
            values: { place: usual, ...((place ?? usual) === 'url' ? { url, user, password: '' } : {}) },
            hints: {
                place: place === NONE.value ? describeLoans(sources) : '',
                url: `For example 192.168.1.20:${daemon.usual_port}` +
                    (index > 0 ? '. Empty removes the full node.' : ''),
                password: daemon.has_password ?
                    'Empty keeps the stored password, unless URL or user change.' :
                    daemon.cookie !== null ? 'Leave both empty to keep the cookie file.' :
                    loginHint(program) } };
    };
}

/** The choice is a URL: after a reload, the list may differ. @param {Daemon[]} offered @param {string} place */
export function chosenDaemon(offered, place) {
    return offered.find(({ url }) => url === place);
}

/**
 * The fields of the first start: a choice among the daemons that the node knows, and a login
 * unless the node can take the chosen one as it is. Borrowing is proposed while that daemon syncs.
 * @param {{ daemons: Daemon[], canTake: (daemon: Daemon) => boolean, url: string, usual: string,
 *     tested: Daemon | null, canPropose: boolean, isNoneOff: boolean, product?: string | null,
 *     isOptional?: boolean }} offer - tested: the daemon of the answers, if it is known.
 * @param {Values} typed
 * @param {string} [program]
 */
function firstFields(offer, { place, url: typedUrl }, program) {
    const { daemons, canTake, url, tested, isNoneOff, usual, product, isOptional } = offer;
    const chosen = chosenDaemon(daemons, place);
    const options = daemons.map((daemon) => ({
        value: daemon.url, words: placeWords(daemon),
        note: daemon.is_accepted || daemon.isConfigured ? describeDaemon(daemon) :
            `Perhaps ${daemon.usual_product}.` }));
    const hasNone = place === NONE.value;
    const needsLogin = chosen === undefined ? !hasNone && !(isOptional && !typedUrl) :
        !(canTake(chosen) || chosen.isConfigured);
    const isSyncing = !hasNone && (tested ?? chosen)?.is_syncing === true;
    return {
        options: { place: [
            ...options,
            { value: '', words: daemons.length === 0 ? 'Yes, at a URL' : 'Another one, at a URL' },
            ...(isNoneOff ? [] : [{ ...NONE, note: !hasNone ? '' :
                `The dashboard helps you install ${product ?? 'one'} later.` }])] },
        values: { place: usual,
                  ...(isSyncing && offer.canPropose ? { borrow: '1' } : {}),
                  ...(!hasNone && chosen === undefined ? { url: '' } : {}),
                  ...(needsLogin ? { user: '', password: '' } : {}) },
        labels: { user: 'rpcuser', password: 'rpcpassword' },
        hints: { borrow: BORROWING, ...(tested?.problem === null ? {} :
            { url, password: loginHint(chosen?.program ?? program) + (!chosen || isNoneOff ? '' :
                ` If shoal’s commands installed it, choose “${NONE.words}” instead, and paste them ` +
                'again after the setup.') }) } };
}

/** @param {Start} start @returns {string | undefined} The chain of the chosen pool. */
export function chainOf({ publicName, pool, invited }) {
    return publicName ?? (pool ?? invited)?.chain;
}

/**
 * @param {Start} start
 * @returns {{ name: string, realCoin: string } | null} The chosen chain, if it is a public test network.
 */
export function testNetworkOf(start) {
    const name = chainOf(start) ?? start.known?.chain ?? '';
    const realCoin = start.public?.coins[name]?.real_title;
    return realCoin ? { name, realCoin } : null;
}

/**
 * A daemon that has not answered may be the right one if it has the coin's port, unless that is
 * also the port of a more common program.
 * @param {Start} start
 * @returns {string} The choice that suits the chosen pool.
 */
function usualPlace(start) {
    const wanted = chainOf(start);
    const coin = start.public.coins[wanted ?? ''];
    const suited = offeredDaemons(start).find(({ chain, url, usual_product: usual, isConfigured }) =>
        wanted === undefined || chain === wanted ||
        (chain === null && (isConfigured || (new URL(url).port === String(coin?.port) && usual === coin.product))));
    return suited?.url ?? (start.isFounder ? '' : NONE.value);
}

/** @param {Start} start */
function canPropose({ isFounder, hasNoDaemon, locked }) {
    return !isFounder && !hasNoDaemon && !locked.some(({ key }) => key === MEANWHILE.key);
}

/** @param {Start} start @returns {Pick<import('../form.js').CardState, 'values' | 'hints'>} */
function lockedFields(start) {
    return { values: start.known?.is_syncing && canPropose(start) ? { borrow: '1' } : {},
             hints: { borrow: BORROWING } };
}

/** @param {Daemon} daemon */
function placeWords({ product, url, is_accepted: isAccepted, isConfigured }) {
    return isConfigured ? `The full node at ${url}` :
        isAccepted && product ? `${product} on this machine` : `Program at port ${new URL(url).port}`;
}

/** @param {Start} start @returns {Daemon[]} Those that the card of the first daemon offers. */
export function offeredDaemons({ daemon, found = [] }) {
    return daemon === undefined ? found : [{ ...daemon, isConfigured: true }];
}

/**
 * Returns the pool's second coin, or null. While neither the pool nor the first daemon is known, it
 * returns the second coin of the first pair in `merged`.
 * @param {Start} start
 */
export function auxCoinOf({ pool, invited, known, isFounder, merged, publicName, public: pools }) {
    if (publicName !== null) {
        const named = pools.aux[publicName];
        return named ? { ...named, coin: undefined } : null;
    }
    if (!(pool ?? invited ?? known))
        return { chain: '', ...merged[0] };
    const chosen = pool ?? invited;
    const aux = chosen ? chosen.aux : (isFounder ? null : known?.public_aux) ?? known?.aux;
    return aux ? { ...aux, coin: undefined } : null;
}

/** @param {Start} start */
export function offeredAuxDaemons(start) {
    return start.found_aux.filter(({ chain }) => chain === auxCoinOf(start)?.chain);
}

/** @type {CardKind} */
export const daemon = {
    name: 'daemon',
    screens: ['work'],
    fields: [{ key: 'daemon', name: 'place', id: 'found', label: 'Full node', type: 'choice' },
             ...loginFields('daemon'), MEANWHILE],
    state: stateOf(0),
    makeGuide: () => makeDaemonSteps('daemon', 0),
    first(start, typed) {
        const isLocked = start.locked.some(({ key }) => key === 'daemon');
        const coin = start.public.coins[chainOf(start) ?? ''];
        const product = (start.pool ?? start.invited ?? coin)?.product;
        return {
            title: isLocked ? 'Your full node' : 'Do you have a full node?',
            lead: start.isFounder ? 'A new pool needs one, and mines its coin.' :
                start.known !== null ? '' :
                `That is the coin’s own program${product ? `, ${product}` : ''}. It proposes your blocks.`,
            ...(isLocked ? lockedFields(start) : firstFields({
                tested: start.known, canPropose: canPropose(start),
                daemons: offeredDaemons(start), canTake: (found) => found.is_accepted,
                usual: usualPlace(start), isNoneOff: start.isFounder, product,
                url: `For example 192.168.1.20:${coin?.port ?? 8332}` }, typed)) };
    },
    body(typed, start) {
        if (start === undefined)
            return typed;
        const { place, ...login } = typed;
        if (place === NONE.value)
            return { place };
        const chosen = chosenDaemon(offeredDaemons(start), place);
        if (chosen === undefined || chosen.isConfigured)
            return login;
        return { ...login, url: chosen.url, ...(chosen.is_accepted ? { cookie: chosen.cookie } : {}) };
    },
};

/** @type {CardKind} */
export const auxDaemon = {
    name: 'aux-daemon',
    screens: ['work'],
    isFolded: true,
    fields: [{ key: 'aux-daemon', name: 'place', id: 'found-aux', label: 'Full node of the second coin',
               type: 'choice' }, ...loginFields('aux-daemon', 'aux_'),
             { ...MEANWHILE, id: 'aux_borrow' }],
    state: stateOf(1),
    makeGuide: () => makeDaemonSteps('aux-daemon', 1),
    first(start, typed) {
        const aux = auxCoinOf(start);
        if (aux === null)
            return null;
        const title = `${aux.aux_coin} full node`;
        if (start.aux_url !== '')
            return { title, note: 'set', lead: `The node uses ${aux.product} at ${start.aux_url}.`, values: {} };
        const daemons = offeredAuxDaemons(start);
        const isSet = Boolean(typed.url || chosenDaemon(daemons, typed.place));
        return {
            title, note: isSet ? 'set' : '',
            isOpen: daemons.length > 0 || (!start.hasNoDaemon && aux.coin === undefined),
            lead: `${aux.coin === undefined ? 'The' : `Only for ${aux.coin}: the`} same work earns ` +
                `${aux.aux_coin} as well, often most of the income. That needs ${aux.product}, ` +
                'or a lender that you trust.',
            ...firstFields({
                // Without a URL, the node would leave out a daemon that has a problem.
                daemons, canTake: (found) => found.problem === null,
                product: aux.product, isOptional: true, tested: start.knownAux,
                canPropose: canPropose(start), isNoneOff: start.isFounder,
                usual: daemons[0]?.url ?? (start.hasNoDaemon ? NONE.value : ''),
                url: `For example 192.168.1.20:${aux.port}. Empty: add it later.` }, typed, aux.program) };
    },
    body(typed, start) {
        const chosen = start && chosenDaemon(offeredAuxDaemons(start), typed.place);
        return chosen && 'password' in typed ? { ...typed, url: chosen.url } : typed;
    },
};
