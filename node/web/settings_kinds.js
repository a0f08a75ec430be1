// The cards of the settings page that change the configuration: their fields, words and requests.
// settings_card.js draws them.
import { counted } from './units.js';

/** @typedef {import('./settings_card.js').CardKind} CardKind */

const PASSWORD = { type: 'password', autocomplete: 'new-password' };

/** @param {Api['Config']} config @param {string} key */
function valueOf(config, key) {
    return config.values.find(({ name }) => name === key)?.value ?? '';
}

/** @param {string} list - As the document `config` has it. */
function lines(list) {
    return list.split(', ').join('\n');
}

/** @param {string} key - That locks them. */
function loginFields(key) {
    return [{ key, name: 'url', label: 'URL' }, { key, name: 'user', label: 'RPC user' },
            { key, name: 'password', label: 'RPC password', ...PASSWORD }];
}

/** @param {Api['SettingsDaemon']} daemon */
function daemonLead({ program, url, cookie, count }) {
    if (url === '')
        return `No URL of ${program} is set.`;
    return `The node uses ${program} at ${url}` +
        (cookie === null ? '.' : `, with the cookie file ${cookie}.`) +
        (count > 1 ? ` Another URL replaces all ${count} daemons.` : '');
}

/** @param {string} name - Also its key. @param {number} index @returns {CardKind} */
function daemonKind(name, index) {
    return {
        name,
        fields: [{ key: name, name: 'place', label: 'Daemon', options: [
                     ['url', 'At this URL'], ['local', 'On the node’s machine, by its cookie file']] },
                 ...loginFields(name)],
        state({ settings }, { place }) {
            const daemon = settings.daemons[index];
            if (daemon === undefined)
                return null;
            const { url, user } = daemon;
            return {
                title: settings.daemons.length > 1 ? `${daemon.coin} daemon` : 'Coin daemon',
                lead: daemonLead(daemon),
                values: { place: 'url', ...(place === 'local' ? {} : { url, user, password: '' }) },
                hints: {
                    url: `For example 192.168.1.20:${daemon.usual_port}` +
                        (index > 0 ? '. Empty removes the daemon.' : ''),
                    password: daemon.has_password ? 'Empty keeps the stored password, unless URL ' +
                        'or user change.' : '' } };
        },
    };
}

// Windows saves text as UTF-16.
/** @param {File | undefined} file */
async function textOf(file) {
    const bytes = new Uint8Array(await file?.slice(0, 65536).arrayBuffer() ?? []);
    const encoding = bytes[0] === 0xff || bytes[1] === 0 ? 'utf-16le' :
        bytes[0] === 0xfe || bytes[0] === 0 ? 'utf-16be' : 'utf-8';
    return new TextDecoder(encoding).decode(bytes);
}

/** @type {CardKind} */
const pool = {
    name: 'pool',
    fields: [{ key: 'pool', name: 'choice', label: 'New pool', options: [] },
             { key: 'pool', name: 'pool', label: 'Invitation', type: 'lines' },
             { key: 'pool', name: 'file', label: 'Pool file', type: 'file' },
             { key: 'pool', name: 'seeds', label: 'Seeds, one in each line', type: 'lines' },
             { key: 'pool', name: 'secret', label: 'Secret, if the pool is private', ...PASSWORD },
             ...loginFields('daemon')],
    question: 'Change the pool? The node restarts, and miners reconnect. Recorded payments stay ' +
        'listed, and you can return to the current pool here. New work in the other pool is paid ' +
        'from its sixth block on.',
    state({ settings }, typed, wrong) {
        const [current, ...others] = settings.pools;
        const choice = typed.choice || 'invitation';
        const chosen = others.find(({ value }) => `pool ${value}` === choice);
        const needsDaemon = chosen === undefined ?
            ['url', 'user', 'password'].includes(wrong) || Boolean(typed.url) :
            chosen.chain !== current.chain;
        return {
            title: 'Pool',
            lead: `The node mines in the pool ${current.name}, on the chain ${current.chain}.`,
            options: { choice: [['invitation', 'From an invitation'], ['file', 'From a pool file'],
                ...others.map(({ value, name, kind }) => [`pool ${value}`, kind === 'earlier' ?
                    `Return to ${name} (${value.slice(0, 6)})` : `Public pool ${name}`])] },
            values: {
                choice: 'invitation',
                ...(choice === 'invitation' ? { pool: '' } : {}),
                ...(choice === 'file' ? { file: '', secret: '' } : {}),
                ...(choice === 'file' || wrong === 'seeds' || typed.seeds ? { seeds: '' } : {}),
                ...(needsDaemon ? { url: '', user: '', password: '' } : {}) },
            labels: { url: 'URL of a daemon of the new pool’s coin' },
            hints: { url: 'Empty: an earlier one, or that on the node’s machine.' } };
    },
    body: async ({ choice, file, ...others }) => ({
        ...others,
        ...(choice === 'invitation' ? {} :
            { pool: choice === 'file' ? await textOf(file) : choice.slice('pool '.length) }) }),
};

/** @type {CardKind} */
const seeds = {
    name: 'seeds',
    fields: [{ key: 'seed', name: 'seeds', label: 'Seeds, one in each line', type: 'lines' }],
    state({ config }) {
        const list = valueOf(config, 'seed');
        return { title: 'Seeds', values: { seeds: lines(list) },
                 lead: 'A seed is a node through which this one finds the pool. The node has ' +
                     `${list === '' ? 'none' : counted(list.split(', ').length, 'seed')}.`,
                 hints: { seeds: 'HOST:PORT, or the line that the page Peers of that node shows' } };
    },
};

/** @type {CardKind} */
const fallBack = {
    name: 'fall-back',
    fields: [{ key: 'upstream-url', name: 'urls', label: 'Pools, one in each line', type: 'lines' },
             { key: 'upstream-user', name: 'user', label: 'User name at these pools' },
             { key: 'upstream-password', name: 'password', label: 'Password', ...PASSWORD }],
    state({ config }) {
        const urls = valueOf(config, 'upstream-url');
        return {
            title: 'Fall-back pools',
            lead: 'While the node has no work of its own, its miners work for ' +
                (urls === '' ? 'a fall-back pool. None is set.' : `${urls}.`),
            values: { urls: lines(urls), user: valueOf(config, 'upstream-user'), password: '' },
            hints: {
                urls: 'For example stratum+tcp://solo.example.org:3333. The first is preferred.',
                user: '{address} and {worker} stand for those of each miner.',
                password: valueOf(config, 'upstream-password') === '' ? 'Most pools need none.' :
                    'Empty keeps the stored password, unless you add a pool.' } };
    },
    body: ({ password, ...others }) => (password ? { ...others, password } : others),
};

/** @type {CardKind} */
const prices = {
    name: 'prices',
    fields: [{ key: 'power-price', name: 'power_price', label: 'Price of one kWh' },
             { key: 'coin-price', name: 'coin_price', label: 'Price of one coin' },
             { key: 'aux-coin-price', name: 'aux_coin_price', label: 'Price of the second coin' },
             { key: 'devices', name: 'devices', label: 'Read power and temperature of miners',
               options: [['0', 'No'], ['1', 'Yes']] }],
    state({ config, settings: { daemons: [own, aux] } }) {
        const price = (/** @type {string} */ key) => valueOf(config, key).replace(/^0$/, '');
        return {
            title: 'Prices and power',
            lead: 'With prices, all in one currency, the pages show costs and profit.',
            values: { power_price: price('power-price'), coin_price: price('coin-price'),
                      ...(aux === undefined ? {} : { aux_coin_price: price('aux-coin-price') }),
                      devices: valueOf(config, 'devices') },
            labels: { coin_price: `Price of one ${own.coin}`,
                      aux_coin_price: `Price of one ${aux?.coin}` } };
    },
};

/** @type {CardKind} */
const hosts = {
    name: 'hosts',
    fields: [{ key: 'http-host', name: 'http_hosts', type: 'lines',
               label: 'Names of this page, one in each line' },
             { key: 'stratum-address', name: 'stratum_address', label: 'Address shown to miners' }],
    state: ({ config }) => ({
        title: 'Host names',
        lead: 'The names by which browsers and miners reach the node.',
        values: { http_hosts: lines(valueOf(config, 'http-host')),
                  stratum_address: valueOf(config, 'stratum-address') },
        hints: { http_hosts: 'For example pool.example.org. IP addresses always work.',
                 stratum_address: 'HOST, HOST:PORT or :PORT. Empty: the host of this page.' } }),
};

export const KINDS = [daemonKind('daemon', 0), daemonKind('aux-daemon', 1), pool, seeds, fallBack,
                      prices, hosts];
