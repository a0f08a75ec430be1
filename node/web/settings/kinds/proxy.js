// The card of the proxy, which hides the node's IP address (all.js).
import { TRUST, TRUST_HINT, trustValue } from './loans.js';
import { valueOf } from '../values.js';

const TOR = '127.0.0.1:9050';
const LEAD = 'Through Tor or another SOCKS5 proxy, other nodes, fall-back pools and receivers of ' +
    'notifications do not see your IP address. The node then joins only by an invitation or a ' +
    'seed, also in a public pool.';

/**
 * @param {string} stored - The value of the key; '' for none.
 * @param {Values} typed
 */
function stateOf(stored, typed) {
    const isUsed = (typed.use ?? (stored === '' ? '0' : '1')) === '1';
    return {
        title: 'Hide the IP address (Tor)',
        values: { use: stored === '' ? '0' : '1', ...(isUsed ? { proxy: stored || TOR } : {}) },
        hints: { use: isUsed ? 'Your full node needs a proxy setting of its own.' : '',
                 proxy: `HOST:PORT. Tor on the node’s machine usually has ${TOR}.`,
                 seeds: 'The node finds its peers anew. Empty keeps the stored seeds.', trust: TRUST_HINT } };
}

/** @type {import('./all.js').CardKind} */
export const proxy = {
    name: 'proxy',
    screens: ['pool', 'restore'],
    isFolded: true,
    fields: [{ key: 'proxy', name: 'use', id: 'use-proxy', type: 'switch',
               label: 'Connect only through a proxy' },
             { key: 'proxy', name: 'proxy', id: 'proxy-address', label: 'Address of the SOCKS5 proxy' },
             { key: 'seed', name: 'seeds', id: 'proxy-seeds', label: 'Seeds or an invitation', type: 'lines' },
             { ...TRUST, id: 'proxy-trust' }],
    question: ({ use }, stored) => (use === '0' && stored.use === '1' ?
        'Connect without the proxy? Other nodes then see your IP address, and can link it to the ' +
            'payout addresses that they have seen so far.' : undefined),
    state({ config }, typed) {
        const stored = valueOf(config, 'proxy');
        const state = stateOf(stored, typed);
        const isNew = stored === '' && 'proxy' in state.values;
        return { ...state, note: stored === '' ? 'off' : 'on',
                 values: { ...state.values, ...(isNew ? { seeds: '', ...trustValue(typed.seeds) } : {}) },
                 lead: `${LEAD} A change restarts the node.${stored === '' ?
                     ' Nodes that it has met already know its address.' : ''}` };
    },
    first: (start, typed) => ({ ...stateOf(start.proxy, typed), note: start.hasProxy ? 'on' : 'off',
                                lead: `${LEAD} Until you start it, it contacts only your full nodes.` }),
};
