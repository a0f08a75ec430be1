// The cards that choose the pool, and how the node finds its other nodes (settings_kinds.js).
import { loginFields } from './settings_kinds_daemon.js';
import { TRUST, TRUST_HINT, trustValue } from './settings_kinds_loans.js';
import { PASSWORD, hasProxy, lines, valueOf } from './settings_values.js';
import { counted } from './units.js';

/** @typedef {import('./settings_kinds.js').CardKind} CardKind */
/** @typedef {import('./settings_form.js').Option} Option */

const SECRET = { key: 'secret', name: 'secret', label: 'Secret, if the pool is private', ...PASSWORD };
const SWITCHES = [{ key: 'secret', name: 'private', type: 'switch', label: 'Private' },
                  { key: 'rendezvous', name: 'rendezvous', type: 'switch',
                    label: 'Findable without an open port' }];
const HINTS = {
    private: 'Only nodes with an invitation can connect.',
    rendezvous: 'Choose this behind a home router. The nodes then find each other in BitTorrent’s ' +
        'public DHT, which sees their IP addresses, but not the name of the pool.',
    seeds: 'HOST:PORT of a running node, or the line that its Peers page shows',
    hashrate: 'For example 1.2 TH/s or 9 GH/s',
    trust: TRUST_HINT,
};
const SEED_OF_PUBLIC = 'Behind a proxy, the node cannot search for the pool. Enter HOST:PORT of one ' +
    'of its nodes, or join with the invitation of a member.';
const NEW_HASHRATE = 'Hashrate of all miners of the pool, roughly';
/** @type {Option[]} */
const WAYS = [
    { value: 'invitation', words: 'Join with an invitation',
      note: 'from a member of the pool: one long word that begins with shoal1' },
    { value: 'new', words: 'Create a new pool', note: 'for your own miners, or for a club' },
    { value: 'file', words: 'Use a pool file',
      note: 'if you have no invitation; with the address of a running node' }];

/** @param {boolean} isHidden - The node is behind a proxy. @returns {Option[]} */
function waysOf(isHidden) {
    return WAYS.map((way) => (isHidden && way.value === 'new' ?
        { ...way, note: 'for your own miners: behind a proxy, no other node can join' } : way));
}

/** @param {string | undefined} choice */
function isByName(choice) {
    return /^(public$|pool )/.test(choice ?? '');
}

/** @param {string} choice @param {boolean} isHidden */
function hintsOf(choice, isHidden) {
    return isHidden && isByName(choice) ? { ...HINTS, seeds: SEED_OF_PUBLIC } : HINTS;
}

// Windows saves text as UTF-16.
/** @param {File} file */
async function textOf(file) {
    const bytes = new Uint8Array(await file.slice(0, 65536).arrayBuffer());
    const encoding = bytes[0] === 0xff || bytes[1] === 0 ? 'utf-16le' :
        bytes[0] === 0xfe || bytes[0] === 0 ? 'utf-16be' : 'utf-8';
    return new TextDecoder(encoding).decode(bytes);
}

/**
 * The fields that belong to a choice. Seeds appear for any pool once the node has missed them.
 * @param {string} choice
 * @param {Values} typed
 * @param {string} wrong
 * @param {boolean} isHidden - The node is behind a proxy, and so has no rendezvous.
 * @returns {Record<string, string>}
 */
function valuesOf(choice, typed, wrong, isHidden) {
    if (choice === 'new')
        return { pool_name: 'home', private: '0', ...(isHidden ? {} : { rendezvous: '0' }), hashrate: '' };
    const needsSeed = choice === 'file' || (isHidden && isByName(choice));
    return { ...(choice === 'invitation' ? { invitation: '' } : {}),
             ...(choice === 'file' ? { file: '', pool: '', secret: '' } : {}),
             ...(needsSeed || wrong === 'seeds' || typed.seeds ? { seeds: '' } : {}) };
}

/** @param {import('./setup.js').Start} start @returns {Option} */
function publicOption({ known, public: pools, hasProxy: isHidden }) {
    const chain = known?.chain ?? null;
    return chain !== null && !pools.chains.includes(chain) ?
        { value: 'public', words: 'Join the public pool', note: `${chain} has none`, isOff: true } :
        { value: 'public', words: `Join the public pool of ${chain ?? 'your coin'}`,
          note: `Open to all miners, without an operator. ${isHidden ?
              'Behind a proxy, it needs a seed.' : pools.becomes_public}` };
}

/**
 * Without a daemon, the choice of the pool decides the coin, and a new pool has no first block.
 * @param {import('./setup.js').Start} start
 * @returns {Option[]}
 */
function firstOptions(start) {
    if (!start.hasNoDaemon)
        return [publicOption(start), ...waysOf(start.hasProxy)];
    return [...start.public.chains.map((name) => ({ value: `pool ${name}`,
                                                    words: `Join the public pool of ${name}` })),
            ...WAYS.map((way) => (way.value === 'new' ?
                { ...way, note: 'needs a full node', isOff: true } : way))];
}

/** @type {CardKind} */
export const pool = {
    name: 'pool',
    fields: [{ key: 'pool', name: 'choice', id: 'kind', label: 'Pool', type: 'choice' },
             { key: 'pool', name: 'invitation', label: 'Invitation', type: 'lines' }, TRUST,
             { key: 'pool', name: 'pool_name', label: 'Name' },
             { key: 'pool', name: 'file', label: 'Pool file', type: 'file' },
             { key: 'pool', name: 'pool', id: 'text', label: '… or its text', type: 'lines' },
             { key: 'seed', name: 'seeds', id: 'seed', label: 'Seeds, one in each line', type: 'lines' },
             SECRET, ...SWITCHES, { name: 'hashrate', label: NEW_HASHRATE },
             ...loginFields('daemon', 'pool_')],
    question: () => 'Save this pool? If it is another one, the node restarts, and miners reconnect. ' +
        'Recorded payments stay listed, and you can return to the current pool here. New work in ' +
        'the other pool is paid after a delay of up to about an hour.',
    state({ config, settings }, typed, wrong) {
        const isHidden = hasProxy(config);
        const [current, ...others] = settings.pools;
        const choice = typed.choice ?? 'invitation';
        const chosen = others.find(({ value }) => `pool ${value}` === choice);
        const needsDaemon = chosen === undefined ?
            ['url', 'user', 'password'].includes(wrong) || Boolean(typed.url) :
            chosen.chain !== current.chain;
        return {
            title: 'Pool', note: current.name,
            lead: `The node mines in the pool ${current.name}, on the chain ${current.chain}.`,
            options: { choice: [...waysOf(isHidden), ...others.map(({ value, name, kind }) => ({
                value: `pool ${value}`, words: kind === 'earlier' ?
                    `Return to ${name} (${value.slice(0, 6)})` : `Join the public pool ${name}` }))] },
            values: { choice: 'invitation', ...valuesOf(choice, typed, wrong, isHidden),
                      ...trustValue(typed.invitation),
                      ...(needsDaemon || choice === 'new' ? { url: '' } : {}),
                      ...(needsDaemon ? { user: '', password: '' } : {}) },
            labels: { choice: 'Change the pool', url: choice === 'new' ?
                'For another coin: URL of its full node' : 'URL of a full node of the new pool’s coin' },
            hints: { ...hintsOf(choice, isHidden && chosen?.kind !== 'earlier'),
                     url: choice === 'new' ? `Empty: the pool is on ${current.chain}.` :
                         'Empty: an earlier one, or that on the node’s machine.' } };
    },
    first(start, typed, wrong) {
        const own = 'Hashrate of your miners, to see how often blocks come (optional)';
        // Without a proxy, the node would search for this pool.
        const needsSeed = start.hasProxy && !start.has_seeds && Boolean(start.pool?.becomes_public);
        /** @type {Record<string, string>} */
        const trust = (start.invited ?? start).has_maker && !start.isPrivate ? { trust: '0' } : {};
        if (start.pool !== undefined)
            return { title: 'Pool', lead: `The node joins ${start.pool.name}, on ${start.pool.chain}.`,
                     values: { ...(start.has_peers && !needsSeed ? {} : { seeds: '' }), ...trust,
                               ...(start.hasNoDaemon ? {} : { hashrate: '' }) },
                     labels: { hashrate: own },
                     hints: { ...HINTS, seeds: needsSeed ? SEED_OF_PUBLIC :
                         `${HINTS.seeds}. Leave it empty for the first node of a new pool.` } };
        const options = firstOptions(start);
        // A locked check box shows the configured value.
        const fixed = (/** @type {string} */ name, /** @type {boolean} */ isOn) =>
            (isOn && start.locked.some(({ key }) => key === name) ? '1' : '0');
        return {
            title: 'Pool', lead: '', options: { choice: options },
            values: { choice: options[0].isOff ? 'new' : options[0].value,
                      ...(start.hasNoDaemon ? {} : { hashrate: '' }), // the odds need a daemon
                      ...valuesOf(typed.choice, typed, wrong, start.hasProxy), ...trust,
                      ...(typed.choice === 'new' ? { private: fixed('secret', start.has_secret) } : {}),
                      ...(typed.choice === 'new' && !start.hasProxy ?
                          { rendezvous: fixed('rendezvous', start.has_rendezvous) } : {}) },
            labels: { hashrate: typed.choice === 'new' ? NEW_HASHRATE : own },
            hints: hintsOf(typed.choice, start.hasProxy) };
    },
    async body({ choice, file, ...others }) {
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
             { key: 'first-node', name: 'first_node', type: 'switch', label: 'First node' }],
    question({ private: isPrivate }, stored) {
        if (isPrivate === undefined || isPrivate === stored.private)
            return undefined;
        return `${isPrivate === '1' ? 'Make the pool private' : 'Remove the secret'}? This node ` +
            'then connects only to nodes that join with its new invitation.';
    },
    state({ config, settings: { pools: [current] } }, typed) {
        const list = valueOf(config, 'seed'), rendezvous = valueOf(config, 'rendezvous');
        const isPublic = current.value === current.name; // other pools have an id as their value
        const searches = !hasProxy(config) && (rendezvous === 'auto' ? isPublic : rendezvous === '1');
        const isPrivate = valueOf(config, 'secret') !== '';
        const isFirst = valueOf(config, 'first-node');
        return {
            title: 'Finding other nodes',
            note: list !== '' ? counted(list.split(', ').length, 'seed') : searches ? 'findable' :
                isFirst === '1' ? 'first node' : '',
            lead: 'A seed is a node through which this one finds the pool. The node restarts for a ' +
                'change other than of seeds.',
            values: { seeds: lines(list), ...(hasProxy(config) ? {} : { rendezvous: searches ? '1' : '0' }),
                      ...trustValue(typed.seeds),
                      ...(isPublic && !isPrivate ? {} : { private: isPrivate ? '1' : '0' }),
                      ...(typed.private === '1' ? { secret: '' } : {}),
                      ...(isPublic ? {} : { first_node: isFirst }) },
            hints: {
                ...HINTS, seeds: 'HOST:PORT of running nodes, one in each line, or the invitation ' +
                    `of a member of this pool. ${hasProxy(config) ? 'Onion addresses work with Tor.' :
                        'An invitation can turn on the two options below.'}`,
                secret: isPrivate ? 'Empty keeps the stored one.' : 'Empty: the node creates one.',
                first_node: 'The node mines without other nodes. Turn this off once the pool has more.' } };
    },
};
