// The list of the cards that change the configuration, with their fields, words and requests. The
// page Settings shows those with `state` (settings/card.js), and the first start those with `first`
// (setup/page.js). The cards of daemons, loans, proxy, pool and public node have files of their own.
import { isReadable } from '../../connect/card.js';
import { devicesFor } from '../../connect/devices.js';
import { auxDaemon, daemon, testNetworkOf } from './daemon.js';
import { needsLender, templates } from './loans.js';
import { odds, pool, seeds } from './pool.js';
import { proxy } from './proxy.js';
import { publicNode } from './public.js';
import { PASSWORD, hasProxy, lines, sourceOf, valueOf } from '../values.js';

/** @typedef {import('../form.js').CardState} CardState */
/** @typedef {import('../../setup/state.js').Start} Start */
/**
 * @typedef {{ settings: Api['Settings'], config: Api['Config'], status: Api['Status'],
 *     dht?: Known['dht'] }} Sources
 */
/**
 * In `state` and `first`, `wrong` is the field that the last problem named, and null hides the card.
 * @typedef {object} CardKind
 * @property {string} name - In the page address and in the request.
 * @property {import('../../setup/screens.js').Screen[]} [screens] - That show it at the first start.
 * @property {string | null} [sentAs] - The card whose request has its fields; null: none.
 * @property {boolean} [isFolded] - At the first start: most owners leave it as it is.
 * @property {import('../form.js').CardField[]} fields
 * @property {(sources: Sources, typed: Values, wrong: string) => CardState | null} [state]
 * @property {(start: Start, typed: Values, wrong: string) => CardState | null} [first]
 * @property {(typed: Values, start?: Start) => Values | Promise<Values>} [body]
 * @property {() => import('../card.js').CardGuide} [makeGuide] - In Settings.
 * @property {(typed: Values, stored: Values) => string | undefined} [question] - Before saving.
 * @property {(typed: Values) => Link | undefined} [saved] - After saving. Returns the next step.
 */

const PORTS = [{ key: 'stratum-listen', name: 'stratum_port', label: 'Port for miners' },
               { key: 'peer-listen', name: 'peer_port', label: 'Peer port' },
               { key: 'http-listen', name: 'http_port', label: 'Port of this page' }];

/**
 * The address of this page after its port has changed. Behind a proxy, the page has another port
 * than the node, and stays where it is.
 * @param {Values} typed
 * @param {Values} stored
 * @returns {string | null}
 */
export function movedPage({ http_port: typed }, { http_port: stored }) {
    const port = typed?.replace(/^\D*0*|\D/g, '');
    const own = location.port || (location.protocol === 'https:' ? '443' : '80');
    return !port || port === stored || own !== stored ? null :
        `${location.protocol}//${location.hostname}:${port}/`;
}

/** @type {CardKind} */
const ports = {
    name: 'ports',
    screens: ['work'],
    isFolded: true,
    fields: [...PORTS,
             { key: 'peer-public', name: 'peer_public', label: 'Public IP address, if it is fixed' },
             { key: 'upnp', name: 'upnp', type: 'switch',
               label: 'Ask the router to forward the peer port (UPnP)' }],
    question: ({ http_port: typed }, { http_port: stored }) =>
        (typed === undefined || typed === stored ? undefined : 'Move this page to another port? If ' +
            'you reach it through a proxy, a container or a firewall, change the port there too.'),
    state({ config }) {
        const known = PORTS.map(({ key, name }) => [name, /:(\d+)(,|$)/.exec(valueOf(config, key))?.[1]])
            .filter(([name, port]) => port !== undefined && !(name === 'peer_port' && hasProxy(config)));
        return {
            title: 'Ports', note: known.map(([, port]) => port).join(', '),
            lead: `The node tests a port before it saves it. ${hasProxy(config) ?
                'Behind its proxy, it needs none for other nodes.' :
                'A change for other nodes restarts it.'}`,
            values: { ...Object.fromEntries(known), ...(hasProxy(config) ? {} : {
                peer_public: valueOf(config, 'peer-public'), upnp: valueOf(config, 'upnp') }) },
            hints: { stratum_port: 'After a change, enter the new port in each miner.',
                     peer_port: 'TCP and UDP', peer_public: 'Empty: the node finds it out.' } };
    },
    first(start) {
        const known = Object.entries(start.ports).filter(([name, { port }]) =>
            port !== 0 && !(name === 'peer_port' && start.hasProxy));
        const isLocked = (/** @type {string} */ name) => start.locked.some(({ key }) =>
            key === PORTS.find((field) => field.name === name)?.key);
        const offered = known.map(([name, { port, free }]) =>
            [name, String(isLocked(name) ? port : free || port)]);
        const taken = known.filter(([, { port, free }]) => free !== port);
        return {
            title: 'Ports', isOpen: taken.some(([name, { free }]) => free === 0 || isLocked(name)),
            lead: taken.length === 0 ? '' : 'Another program uses a port that the node usually takes.',
            values: Object.fromEntries(offered),
            hints: { http_port: 'Keep it if the node runs in a container, or behind a proxy.',
                     ...Object.fromEntries(taken.map(([name, { port, free }]) => [name,
                         `Port ${port} is in use.${free === 0 ? '' : ` Port ${free} is free.`}`])) } };
    },
};

/** @type {CardKind} */
const device = {
    name: 'miner',
    screens: ['pool'],
    sentAs: null,
    fields: [{ name: 'device', label: 'Device', type: 'list' }],
    first(start) {
        const chain = (start.pool ?? start.daemon)?.chain ?? '';
        return { title: 'What do you mine with?', lead: '',
                 values: { device: devicesFor(start.public.coins[chain]?.algorithm)[0].id },
                 options: { device: devicesFor().map(({ id, name }) => ({ value: id, words: name })) } };
    },
};

// This card is on the screen of the setup code, so it cannot use any facts about the node yet.
/** @type {CardKind} */
const account = {
    name: 'account',
    screens: ['code'],
    fields: [{ name: 'account', id: 'name', label: 'Name', autocomplete: 'username' },
             { name: 'account_password', id: 'new-password', ...PASSWORD,
               label: 'Password, at least 10 characters' }],
    first: () => ({
        title: 'Choose a password',
        lead: 'It protects the settings; anyone in your network can read the statistics.',
        values: { account: 'admin', account_password: '' },
        hints: { account_password: !isReadable() ? '' :
            'This connection is not encrypted, so use a password that you use nowhere else.' } }),
};

/** @param {Start} start @param {Values} typed @returns {CardState | null} */
function oldPoolState(start, { has_pool: hasPool }) {
    const isInvited = !start.isFounder && start.publicName === null &&
        (start.isPrivate || start.trustsMaker);
    // On a test network, the node is usually alone, and a fall-back pool would then get all work.
    if (!(start.hasNoDaemon || start.known?.is_syncing) || (isInvited && start.wouldBorrow) ||
        testNetworkOf(start) !== null ||
        start.locked.some(({ key }) => key === 'upstream-url'))
        return null;
    const without = needsLender(start) && start.hasNoDaemon ?
        'On this coin, you then need a full node, or a lender that you trust.' :
        'Your miner may have no work until your full node has synced, which takes hours or days.';
    return {
        title: 'Where do you mine today?',
        lead: 'That is your fall-back pool, used while this node has no work.',
        options: { has_pool: [{ value: '1', words: 'At a pool' },
                              { value: '0', words: 'Nowhere yet' }] },
        values: { has_pool: start.invited === null ? '1' : '0',
                  ...(hasPool === '0' ? {} : { urls: '', port: '', user: '', password: '' }) },
        labels: { urls: 'Pool host or URL', user: 'User', password: 'Password (optional)' },
        hints: { has_pool: hasPool === '0' ? without :
                     'Copy these from your miner’s settings, even if they are for another coin.',
                 user: 'It must be yours: the pool pays this user for your miners.' } };
}

const MINERS_USER = '{address}.{worker}';

/** @param {string} urls - Of fall-back pools. */
function hostsOf(urls) {
    return urls.toLowerCase().split(/[\s,]+/).filter(Boolean)
        .map((url) => url.replace(/^.*:\/\//, '').replace(/(:\d*)?([/#?].*)?$/, ''));
}

/** @type {CardKind} */
const fallBack = {
    name: 'fall-back',
    screens: ['work'],
    fields: [{ name: 'has_pool', label: 'Where you mine today', type: 'choice' },
             { key: 'upstream-url', name: 'urls', label: 'Pools, one in each line', type: 'lines' },
             { name: 'port', id: 'upstream-port', label: 'Port' },
             { name: 'payee', label: 'Who is paid there', type: 'choice' },
             { key: 'upstream-user', name: 'user', id: 'upstream-user',
               label: 'User name at these pools' },
             { key: 'upstream-allow', name: 'allow', id: 'upstream-allow', type: 'lines',
               label: 'Further payout addresses that may mine for this user' },
             { key: 'upstream-password', name: 'password', id: 'upstream-password', label: 'Password',
               ...PASSWORD },
             { key: 'upstream-password', name: 'no_password', type: 'switch',
               label: 'Remove the stored password' },
             { key: 'upstream-share', name: 'share', label: 'Split: percent of the time for these pools' }],
    state({ config, settings }, typed) {
        const urls = valueOf(config, 'upstream-url');
        const user = valueOf(config, 'upstream-user');
        const share = valueOf(config, 'upstream-share');
        // The node cannot tell whether a pool needs an account, so the user has no default.
        const isChosen = !['', 'pool'].includes(urls) &&
            (share !== '0' || sourceOf(config, 'upstream-user') !== 'default');
        // The stored login belongs to the stored pools.
        const hosts = hostsOf(typed.urls ?? urls);
        const isOther = hosts.length > 0 && !hosts.some((host) => hostsOf(urls).includes(host));
        const asks = (isOther || urls === '' || (user === MINERS_USER && !isChosen)) &&
            !settings.locked.some(({ key }) => key === 'upstream-user');
        const hasPassword = valueOf(config, 'upstream-password') !== '';
        const payee = { payee: 'user', ...(typed.payee === 'miner' ? {} : { user: '' }) };
        const allow = valueOf(config, 'upstream-allow');
        const isFixed = !user.startsWith('{address}') || hasPassword;
        return {
            title: 'Fall-back pools', note: urls === '' ? 'none' : String(urls.split(', ').length),
            lead: 'While the node has no work of its own, its miners work for ' +
                (urls === '' ? 'a fall-back pool. None is set.' : `${urls}, as the user ${user}.`) +
                (share === '0' ? '' : ` Otherwise they do so for ${share} % of their time.`),
            values: { urls: lines(urls), ...(asks ? payee : { user }), password: '', share,
                      ...(isFixed || allow !== '' ? { allow: lines(allow) } : {}),
                      ...(hasPassword ? { no_password: isOther ? '1' : '0' } : {}) },
            options: { payee: [{ value: 'user', words: 'My account or address' },
                               { value: 'miner', words: 'Each miner’s own address' }] },
            hints: {
                urls: 'For example stratum+tcp://solo.example.org:3333. The first is preferred.',
                user: '{address} and {worker} stand for those of each miner.',
                allow: 'One in each line, or the word all. The pool pays this user for their work.',
                share: 'With 90, the first working pool pays for 90 % of the work, and this pool ' +
                    'gets the rest. 0: no split.',
                password: hasPassword ? 'Empty keeps the stored password.' : 'Most pools need none.' } };
    },
    first: oldPoolState,
    body({ password, no_password: removes, payee, ...others }) {
        return { ...others, ...(payee === 'miner' ? { user: MINERS_USER } : {}),
                 ...(password || removes === '1' ? { password } : {}) };
    },
};

/** @type {CardKind} */
const prices = {
    name: 'prices',
    fields: [{ key: 'power-price', name: 'power_price', label: 'Price of one kWh' },
             { key: 'coin-price', name: 'coin_price', label: 'Price of one coin' },
             { key: 'aux-coin-price', name: 'aux_coin_price', label: 'Price of the second coin' },
             { key: 'currency', name: 'currency', label: 'Currency, such as EUR' },
             { key: 'devices', name: 'devices', type: 'switch',
               label: 'Read power and temperature of miners' },
             { key: 'temperature-limit', name: 'temperature_limit', label: 'Temperature limit in °C' }],
    state({ config, settings: { daemons: [own, aux] }, status }) {
        const hasPrice = status.pool.real === undefined;
        const number = (/** @type {string} */ key) => valueOf(config, key).replace(/^0$/, '');
        return {
            title: 'Prices and power', note: !hasPrice || number('coin-price') === '' ? 'no prices' : '',
            lead: !hasPrice ? `The coins of ${own.coin} are worthless, so they get no price.` :
                'With prices, all in one currency, the pages show amounts in money and the margin.',
            values: { power_price: number('power-price'),
                      ...(hasPrice ? { coin_price: number('coin-price') } : {}),
                      ...(aux === undefined ? {} : { aux_coin_price: number('aux-coin-price') }),
                      currency: valueOf(config, 'currency'), devices: valueOf(config, 'devices'),
                      temperature_limit: number('temperature-limit') },
            hints: { temperature_limit: 'A hotter miner causes an alert and a notification. For ' +
                'a Bitaxe, enter 70: AxeOS shuts down at 75 °C. An Avalon’s limit is at least ' +
                'its own target plus 10 °C. Empty: no limit.' },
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
                 stratum_address: 'HOST, HOST:PORT or :PORT. Empty: the node’s IP address, or the host of this page.' } }),
};

/** @type {CardKind} */
const triedDevices = {
    name: 'tried-devices',
    fields: [{ key: 'stratum-device-override', name: 'agents', type: 'lines',
               label: 'Beginnings of user agents, one in each line' }],
    state({ config }) {
        const agents = lines(valueOf(config, 'stratum-device-override'));
        return {
            title: 'Devices to try', note: agents === '' ? 'none' : '',
            lead: 'These devices get work even if the coinbase may be too long for them. The ' +
                'node watches their shares, and tells you if one fails.',
            values: { agents },
            hints: { agents: 'For example Antminer S19, or * for all. Remove a line to undo it.' } };
    },
};

// In the order of the first start.
export const KINDS = [account, device, pool, proxy, seeds, daemon, fallBack, auxDaemon, templates, odds,
                      ports, prices, hosts, publicNode, triedDevices];
