// The card that makes a node public: what that exposes, and whether its port is open.
import { hasProxy, valueOf } from '../values.js';

/** @type {import('../form.js').CardState} */
const BEHIND_PROXY = {
    title: 'Public node', note: 'off', values: {},
    lead: 'Behind its proxy, the node accepts no connections, and so no miners of others.' };

/** @param {Api['Dht']['own'] | undefined} own @returns {string} */
function portWords(own) {
    if (own === undefined)
        return '';
    if (own.port === 0)
        return 'It needs the peer port, and this node has none.';
    const port = `It needs only port ${own.port}, the one for other nodes.`;
    const address = own.ipv4 ?? own.ipv6;
    if (!own.is_reachable)
        return `${port} No node has reached it yet. ${own.advice ?? ''}`;
    return address ? `${port} Miners then use stratum+tcp://${address}.` : port;
}

/** @type {import('./all.js').CardKind} */
export const publicNode = {
    name: 'public',
    fields: [{ key: 'stratum-public', name: 'public', type: 'switch',
               label: 'Serve the miners of others' }],
    state: ({ config, dht }) => (hasProxy(config) ? BEHIND_PROXY : {
        title: 'Public node', note: valueOf(config, 'stratum-public') === '1' ? 'on' : 'off',
        lead: 'Anyone can then mine here without a fee, and appears in your workers and ' +
            'notifications. Other nodes show your IP address. A change restarts the node.',
        values: { public: valueOf(config, 'stratum-public') },
        hints: { public: portWords(dht?.own) } }),
};
