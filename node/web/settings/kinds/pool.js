// The cards that choose the pool, and how the node finds its other nodes (all.js).
import { loginFields } from './daemon.js';
import { TRUST, TRUST_HINT, trustValue } from './loans.js';
import { PASSWORD, hasProxy, lines, valueOf } from '../values.js';
import { publicOptions } from '../../setup/public_pools.js';
import { keepAddressFor } from '../../widgets/parts.js';
import { counted } from '../../figures/units.js';

/** @typedef {import('./all.js').CardKind} CardKind */
/** @typedef {import('../form.js').Option} Option */

const SECRET = { key: 'secret', name: 'secret', label: 'Secret, if the pool is private', ...PASSWORD };
const SWITCHES = [{ key: 'secret', name: 'private', type: 'switch', label: 'Private' },
                  { key: 'rendezvous', name: 'rendezvous', type: 'switch',
                    label: 'Findable without an open port' }];
const HINTS = {
    private: 'Only nodes with an invitation can connect. They trust each other as lenders.',
    rendezvous: 'Nodes behind home routers find each other in BitTorrent’s public DHT. It sees ' +
        'their IP addresses, but not the name of the pool.',
    seeds: 'HOST:PORT of a running node, or the line that its Peers page shows',
    hashrate: 'For example 1.2 TH/s or 9 GH/s',
    trust: TRUST_HINT,
};
const SEED_OF_PUBLIC = 'Behind a proxy, the node cannot search for the pool. Enter HOST:PORT of one ' +
    'of its nodes, or join with the invitation of a member.';
const NEW_HASHRATE = 'Hashrate of all miners of the pool, roughly';
/** @type {Option[]} */
const WAYS = [
    { value: 'invitation', words: 'Join with an invitation' },
    { value: 'new', words: 'Create a new pool', note: 'For a club. It needs a full node.' },
    { value: 'file', words: 'Use a pool file' }];

/** @type {Option[]} */
const PLACES = [{ value: 'url', words: 'I have one' }, { value: 'none', words: 'No full node yet' }];

/** @param {boolean} isHidden - The node is behind a proxy. @returns {Option[]} */
function waysOf(isHidden) {
    return WAYS.map((way) => (isHidden && way.value === 'new' ?
        { ...way, note: 'Behind a proxy, no other node can join.' } : way));
}

/** @param {string | undefined} choice */
function isByName(choice) {
    return /^(public$|pool )/.test(choice ?? '');
}

/** @param {string} choice @param {boolean} isHidden */
function hintsOf(choice, isHidden) {
    return isHidden && isByName(choice) ? { ...HINTS, seeds: SEED_OF_PUBLIC } : HINTS;
}

// Windows saves text as UTF-16. Unlike Blob.text, readAsText follows the byte order mark.
/** @param {File} file @returns {Promise<string>} */
function textOf(file) {
    return new Promise((resolve, reject) => {
        const reader = new FileReader();
        reader.onload = () => resolve(String(reader.result));
        reader.onerror = () => reject(reader.error);
        reader.readAsText(file.slice(0, 65536));
    });
}

/**
 * The fields that belong to a choice. Seeds appear for any pool once the node has reported a
 * problem with that field.
 * @param {string} choice
 * @param {Values} typed
 * @param {string} wrong
 * @param {boolean} isHidden - The node is behind a proxy, and so has no rendezvous.
 * @returns {Record<string, string>}
 */
function valuesOf(choice, typed, wrong, isHidden) {
    if (choice === 'new')
        return { pool_name: 'home', private: '1', ...(isHidden ? {} : { rendezvous: '1' }) };
    const needsSeed = choice === 'file' || (isHidden && isByName(choice));
    return { ...(choice === 'invitation' ? { invitation: '' } : {}),
             ...(choice === 'file' ? { file: '', pool: '', secret: '' } : {}),
             ...(needsSeed || wrong === 'seeds' || typed.seeds ? { seeds: '' } : {}) };
}

/**
 * Turns off the check boxes of a new pool whose settings are off and locked.
 * @param {Record<string, string>} values
 * @param {{ key: string }[]} locked
 * @param {Record<string, boolean>} isOn - By the keys.
 */
function withLocks(values, locked, isOn) {
    const off = SWITCHES.filter(({ key, name }) =>
        name in values && !isOn[key] && locked.some((lock) => lock.key === key));
    return { ...values, ...Object.fromEntries(off.map(({ name }) => [name, '0'])) };
}

/** @param {import('../../setup/state.js').Start} start @returns {Option[]} That of a configured daemon. */
function configuredOptions({ daemon, public: { coins } }) {
    if (daemon === undefined)
        return [];
    const { chain } = daemon;
    if (chain === null)
        return [{ value: 'public', words: 'The coin of your full node' }];
    return [chain in coins ?
        { value: `pool ${chain}`, words: coins[chain].title ?? chain, note: 'You have its full node.' } :
        { value: 'public', words: chain, note: 'It has no public pool.', isOff: true }];
}

/** @param {import('../../setup/state.js').Start} start @param {Values} typed @returns {Option[]} */
function firstOptions(start, { more }) {
    const isFixed = start.daemon !== undefined && start.locked.some(({ key }) => key === 'daemon');
    return [...configuredOptions(start), ...(isFixed ? [] : publicOptions(start, more === '1')),
            ...waysOf(start.hasProxy).filter(({ value }) => more === '1' || value !== 'file')];
}

// At the first start, the card of the hashrate comes after that of the full node, which reports the
// difficulty.
/** @type {CardKind} */
export const odds = {
    name: 'chances',
    screens: ['work'],
    isFolded: true,
    sentAs: 'pool',
    fields: [{ name: 'hashrate', label: 'Hashrate of your miners (optional)' }],
    first: ({ hasNoDaemon, isFounder }) => (hasNoDaemon ? null : {
        title: 'How often do blocks come?', lead: '', note: '', isOpen: isFounder, values: { hashrate: '' },
        labels: { ...(isFounder ? { hashrate: NEW_HASHRATE } : {}) }, hints: HINTS }),
};

/** @type {CardKind} */
export const pool = {
    name: 'pool',
    screens: ['pool'],
    fields: [{ key: 'pool', name: 'choice', id: 'kind', label: 'Pool', type: 'choice' },
             { key: 'pool', name: 'invitation', label: 'Invitation', type: 'lines' }, TRUST,
             { key: 'pool', name: 'pool_name', label: 'Name' },
             { key: 'pool', name: 'file', label: 'Pool file', type: 'file' },
             { key: 'pool', name: 'pool', id: 'text', label: '… or its text', type: 'lines' },
             { key: 'seed', name: 'seeds', id: 'seed', label: 'Seeds, one in each line', type: 'lines' },
             SECRET, ...SWITCHES, { name: 'hashrate', id: 'pool_hashrate', label: NEW_HASHRATE },
             { name: 'address', id: 'pool_address', label: 'Your address' },
             { key: 'daemon', name: 'place', id: 'pool_place', label: 'Full node of that coin', type: 'choice' },
             ...loginFields('daemon', 'pool_'),
             { name: 'more', type: 'switch', label: 'Show test chains and pool files' }],
    question: () => 'Save this pool? If it is another one, the node restarts, and miners reconnect. ' +
        'Recorded payments stay listed, and you can return to the previous pool here. Work in ' +
        'the new pool is paid after a delay of up to about an hour.',
    saved({ choice, address }) {
        if (address === undefined)
            return undefined;
        keepAddressFor(choice.replace(/^pool /, ''), address.trim());
        return { words: 'give your miner this address', href: '#/miners' };
    },
    state({ config, settings, status: { pool: { real } } }, typed, wrong) {
        const isHidden = hasProxy(config);
        const [current, ...others] = settings.pools;
        const usual = real === undefined ? 'invitation' : `pool ${real.pool}`;
        const choice = typed.choice ?? usual;
        const endsTrial = real !== undefined && choice === usual;
        const chosen = others.find(({ value }) => `pool ${value}` === choice);
        const hasOtherCoin = chosen !== undefined && chosen.chain !== current.chain;
        const needsDaemon = chosen === undefined ?
            ['url', 'user', 'password'].includes(wrong) || Boolean(typed.url) :
            hasOtherCoin && typed.place !== 'none';
        return {
            title: 'Pool', note: current.name,
            lead: `The node mines in the pool ${current.name}, on the chain ${current.chain}.` +
                (real === undefined ? '' : ` To earn real ${real.coin_name}, join the pool ${real.pool}. ` +
                    `The full node and the address of ${current.chain} do not work there.`),
            options: { place: PLACES, choice: [...waysOf(isHidden), ...others.map(({ value, name, kind }) => ({
                value: `pool ${value}`, words: kind === 'earlier' ?
                    `Return to ${name} (${value.slice(0, 6)})` : `Join the public pool ${name}` }))] },
            values: { choice: usual, ...(endsTrial ? { address: '' } : {}),
                      ...(hasOtherCoin ? { place: 'url' } : {}),
                      ...withLocks(valuesOf(choice, typed, wrong, isHidden), settings.locked,
                                   { secret: valueOf(config, 'secret') !== '',
                                     rendezvous: valueOf(config, 'rendezvous') === '1' }),
                      ...(choice === 'new' ? { hashrate: '' } : {}),
                      ...trustValue(typed.invitation),
                      ...(needsDaemon || choice === 'new' ? { url: '' } : {}),
                      ...(needsDaemon ? { user: '', password: '' } : {}) },
            labels: { choice: 'Change the pool', address: `Your ${real?.coin_name} address`,
                      url: choice === 'new' ?
                'For another coin: URL of its full node' : 'URL of a full node of the new pool’s coin' },
            hints: { ...hintsOf(choice, isHidden && chosen?.kind !== 'earlier'),
                     address: 'Copy it from a real wallet. Your miner needs it as its user after the change.',
                     place: typed.place === 'none' ? 'The dashboard helps you install one after the change.' : '',
                     url: choice === 'new' ? `Empty: the pool is on ${current.chain}.` :
                         'Empty: an earlier one, or that on the node’s machine.' } };
    },
    first(start, typed, wrong) {
        // Without a proxy, the node would search for this pool.
        const needsSeed = start.hasProxy && !start.has_seeds && Boolean(start.pool?.becomes_public);
        /** @type {Record<string, string>} */
        const trust = (start.invited ?? start).has_maker && !start.isPrivate ? { trust: '0' } : {};
        if (start.pool !== undefined)
            return { title: 'Pool', lead: `The node joins ${start.pool.name}, on ${start.pool.chain}.`,
                     values: { ...(start.has_peers && !needsSeed ? {} : { seeds: '' }), ...trust },
                     hints: { ...HINTS, seeds: needsSeed ? SEED_OF_PUBLIC :
                         `${HINTS.seeds}. Leave it empty if this node is the founder of the pool.` } };
        const options = firstOptions(start, typed);
        return {
            title: 'Which pool?', options: { choice: options },
            lead: 'Each coin has a public pool, which pays only when it finds a block. These pools ' +
                'are new: you may be the first miner.',
            values: { choice: options[0].isOff ? 'new' : options[0].value, more: '0', ...trust,
                      ...withLocks(valuesOf(typed.choice, typed, wrong, start.hasProxy), start.locked,
                                   { secret: start.has_secret, rendezvous: start.has_rendezvous }) },
            hints: hintsOf(typed.choice, start.hasProxy) };
    },
    async body({ choice, file, ...others }) {
        delete others.more;
        if (choice === 'file')
            return { ...others, pool: file === undefined ? others.pool : await textOf(file) };
        return choice === undefined || choice === 'invitation' ? others :
            { ...others, pool: choice.replace(/^pool /, '') };
    },
};

/** @type {CardKind} */
export const seeds = {
    name: 'seeds',
    fields: [{ key: 'seed', name: 'seeds', label: 'Seeds or an invitation', type: 'lines' }, TRUST,
             SWITCHES[1], SWITCHES[0], { ...SECRET, label: 'Secret of the private pool' },
             { key: 'secret', name: 'new_secret', type: 'switch', label: 'Replace the secret' },
             { name: 'first_node', type: 'switch', label: 'First node' }],
    question({ private: isPrivate, new_secret: replaces, first_node: isFirst }, stored) {
        if (replaces === '1')
            return 'Replace the secret? All other nodes are disconnected until they have it. ' +
                'Then open “Invite another node”, and send the new invitation at once to the ' +
                'members who stay.';
        if (isFirst === '1' && stored.first_node === '0')
            return 'Mine for the pool without the other members? If one of them still mines, the ' +
                'pool splits, and the weaker part loses its credit.';
        if (isPrivate === undefined || isPrivate === stored.private)
            return undefined;
        return `${isPrivate === '1' ? 'Make the pool private' : 'Remove the secret'}? This node ` +
            'then connects only to nodes that join with its new invitation.';
    },
    state({ config, settings: { pools: [current], is_first_node: isFirst } }, typed) {
        const list = valueOf(config, 'seed'), rendezvous = valueOf(config, 'rendezvous');
        const isPublic = current.value === current.name; // other pools have an id as their value
        const searches = !hasProxy(config) && (rendezvous === 'auto' ? isPublic : rendezvous === '1');
        const isPrivate = valueOf(config, 'secret') !== '';
        return {
            title: 'Finding other nodes',
            note: list !== '' ? counted(list.split(', ').length, 'seed') : searches ? 'findable' :
                isFirst ? 'first node' : '',
            lead: 'A seed is a node through which this one finds the pool. The node restarts for a ' +
                'change other than of seeds or First node.',
            values: { seeds: lines(list), ...(hasProxy(config) ? {} : { rendezvous: searches ? '1' : '0' }),
                      ...trustValue(typed.seeds),
                      ...(isPublic && !isPrivate ? {} : { private: isPrivate ? '1' : '0' }),
                      ...(typed.private === '1' ? { secret: '' } : {}),
                      ...(isPrivate && typed.private === '1' && !hasProxy(config) ? { new_secret: '0' } : {}),
                      ...(isPublic ? {} : { first_node: isFirst ? '1' : '0' }) },
            hints: {
                ...HINTS, seeds: 'HOST:PORT of running nodes, one in each line, or the invitation ' +
                    `of a member of this pool. ${hasProxy(config) ? 'Onion addresses work with Tor.' :
                        'An invitation can turn on the two options below.'}`,
                secret: isPrivate ? 'Empty keeps the stored one.' : 'Empty: the node creates one.',
                new_secret: 'Removes a member: only nodes with your new invitation can connect.',
                first_node: 'Only if all other members have left for good: the node mines for the pool ' +
                    'without them. This ends when a member connects, unless the node is part of ' +
                    'a site.' } };
    },
};
