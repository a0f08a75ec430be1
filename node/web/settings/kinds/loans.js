// The card of borrowed and lent templates (all.js), and the question whether to trust the
// maker of an invitation, which several cards ask.
import { lines, valueOf } from '../values.js';
import { counted } from '../../figures/units.js';

/** @typedef {import('../../setup/state.js').Start} Start */

const RISK = 'A lender chooses the transactions, and can spoil or withhold a block.';
const LENDERS = `The node id or an invitation of a node whose owner you trust. ${RISK}`;
const ALL_TRUSTED = `The pool is private, so the node trusts all its members as lenders. ${RISK}`;
const EMPTY_BLOCKS = 'Without a trusted lender, the node mines empty blocks. Miners earn credit as ' +
    'usual, but the pool gives up the fees of these blocks.';
const ONLY_TRUSTED = 'On this coin, a node without a working full node needs a lender that you ' +
    'trust, or a fall-back pool.';

export const TRUST = { key: 'lender', name: 'trust', type: 'switch',
                       label: 'Trust the maker of this invitation as a lender' };
export const TRUST_HINT = 'Only if you know its owner. While this node borrows, it then mines on ' +
    `that node’s block templates. ${RISK}`;

/** @param {string} [text] - Of a field. @returns {Record<string, string>} TRUST, for an invitation. */
export function trustValue(text = '') {
    return /shoal1/i.test(text) ? { trust: '0' } : {};
}

/** @param {boolean} isPrivate @param {boolean} isLenderNeeded */
function loanWords(isPrivate, isLenderNeeded) {
    return isPrivate ? ALL_TRUSTED : isLenderNeeded ? ONLY_TRUSTED : EMPTY_BLOCKS;
}

/** What the node mines without a daemon. @param {import('./all.js').Sources} sources */
export function describeLoans({ config, status }) {
    return loanWords(valueOf(config, 'secret') !== '',
                     !(status.aux_borrowing ?? status.borrowing).allows_empty_blocks);
}

/** @param {Start} start @returns {boolean | undefined} Undefined while the coin is unknown. */
export function needsLender({ publicName, public: pools, pool, invited, known }) {
    return publicName !== null ? pools.needs_lender.includes(publicName) :
        (pool ?? invited ?? known)?.needs_lender;
}

/** @param {Start} start */
function firstLead(start) {
    const needs = needsLender(start);
    if (!start.wouldBorrow && !start.isPrivate)
        return 'Until its full node works, miners earn the second coin only with a lender that you trust.';
    if (needs === undefined && !start.isPrivate)
        return `${EMPTY_BLOCKS} ${start.merged[0].coin} allows none, and needs a lender or a ` +
            'fall-back pool.';
    return loanWords(start.isPrivate, needs === true);
}

/** @type {import('./all.js').CardKind} */
export const templates = {
    name: 'templates',
    screens: ['work'],
    isFolded: true,
    fields: [{ key: 'borrow-templates', name: 'borrow', id: 'borrow-templates', type: 'switch',
               label: 'Borrow while no full node works' },
             { key: 'lender', name: 'lenders', type: 'lines',
               label: 'Trusted lenders, one in each line' },
             { key: 'lend-templates', name: 'lend', type: 'switch',
               label: 'Lend templates to nodes without a full node' }],
    state(sources) {
        const { config, dht, status: { lending } } = sources;
        const borrow = valueOf(config, 'borrow-templates');
        // One peer may borrow for both coins.
        const borrowers = Math.max(lending.borrowers, lending.aux_borrowers ?? 0);
        return {
            title: 'Borrow and lend',
            note: borrowers > 0 ? counted(borrowers, 'borrower') : borrow === '1' ? 'may borrow' :
                lending.is_on ? 'may lend' : 'off',
            lead: 'Nodes without a full node borrow their block templates from one that lends.' +
                (lending.is_on ? ` This node lends to ${counted(borrowers, 'node')} now.` : ''),
            values: { borrow, lenders: lines(valueOf(config, 'lender')),
                      lend: lending.is_on ? '1' : '0' },
            hints: { borrow: `${describeLoans(sources)} Your own full node always comes first.`,
                     lenders: LENDERS,
                     lend: 'The node then also submits the blocks that they find.' + (dht?.own.node_id ?
                         ` To trust this node, their owners enter its node id: ${dht.own.node_id}` : '') } };
    },
    first: (start) => (!start.wouldBorrow && !start.wouldBorrowAux ? null : {
        title: 'Borrow work', note: start.isPrivate ? 'from members' : start.trustsMaker ? 'from the inviter' : '',
        lead: 'This needs another node of the pool that has a full node. ' +
            `${firstLead(start)} Payments stay unconfirmed until they are mature.`,
        values: { ...(start.isPrivate ? {} : { lenders: '' }) },
        hints: { lenders: start.trustsMaker ? 'Optional: you trust the maker of the invitation already.' :
            `${LENDERS}${needsLender(start) ? ' Without one, the node does not borrow.' : ''}` } }),
};
