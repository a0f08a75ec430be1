// The owner's payments on the Payments tab: when they replace those of one address, the addresses
// that were paid, and why a visitor does not see them.
import { make } from '../widgets/dom.js';
import { pathAt } from '../widgets/pager.js';
import { makeCard, makeFold, paymentsLink, setLead } from '../widgets/parts.js';
import { fillPlace, makeTablePlace } from '../widgets/table.js';
import { count } from '../figures/units.js';
import { zone } from '../data/zone.js';

/** @param {Known} documents @returns {boolean} */
function needsSignIn({ addresses, session }) {
    return Boolean(addresses?.hides_own_payments) && (session?.role ?? 'public') === 'public';
}

/** @param {Known} documents @param {URLSearchParams} places @returns {string | null} */
export function ownPathOf(documents, places) {
    const query = new URLSearchParams({ by: places.get('by') ?? 'month', zone: zone(), limit: '10' });
    return !documents.addresses || needsSignIn(documents) ? null :
        pathAt(`own-payments?${query}`, places, 'page');
}

/**
 * Decides whether the tab shows all of the owner's payments, or only those of one address: the
 * address that the browser remembers, or else the owner's only one.
 * @param {Api['OwnPayments']} own
 * @param {Known} documents - Includes the documents of that address.
 * @returns {boolean} True if the owner has payments to another address or in another coin. Always
 *     false if the address belongs to a guest, or to a miner at another node.
 */
export function showsOwn({ payees, coins, unconfirmed, orphaned }, { payments, miner }) {
    const paid = [...payees, ...unconfirmed, ...orphaned];
    const isOfIt = (/** @type {typeof paid[number]} */ { address }) => address === payments?.address;
    const isOthers = miner?.is_guest || (miner?.is_known_here === false && !paid.some(isOfIt) &&
                                         Boolean(payments?.total));
    return !isOthers && paid.some((each) => !isOfIt(each) || each.chain !== coins[0].chain);
}

/** @type {Column<Api['OwnPayments']['payees'][number] & { name: string }>[]} */
const columns = [
    { label: 'Address', kind: 'wide', cell: ({ address, script, chain, name }) => ({
        mainId: address ?? script, note: name,
        href: address === null ? undefined : `${paymentsLink(address)}?chain=${chain}` }) },
    { label: 'Payments', kind: 'number', cell: ({ total }) => ({ main: count(total) }) },
];

export function makePaidAddresses() {
    const fold = makeFold('paid-addresses', 'Paid addresses');
    const place = makeTablePlace(fold.body, 'Your paid addresses', columns);
    fold.card.open = true;
    /** @param {Known['allPayments']} own */
    const show = (own) => {
        fold.card.hidden = !own?.payees.length;
        if (own === null)
            return;
        const more = own.payees_count - own.payees.length;
        setLead(fold, `Open an address for its tax file.${more > 0 ? ` ${count(more)} more are not listed.` : ''}`);
        fillPlace(place, own.payees.map((payee) => ({
            ...payee, name: own.coins.find(({ chain }) => chain === payee.chain)?.coin_name ?? '' })),
                  { key: ({ chain, script }) => `${chain} ${script}`, shownMax: 12, empty: '' });
    };
    return { card: fold.card, show };
}

export function makeSignInNote() {
    const { card, body } = makeCard('sign-in-note', 'All payments of the owner');
    body.append(make('p', { class: 'after' }, 'This node has an account or guests. ',
                     make('a', { href: '#/settings' }, 'Sign in'),
                     ' to see the payments of all your addresses, coins and earlier pools.'));
    /** @param {Known} documents @param {boolean} isWanted */
    const show = (documents, isWanted) => { card.hidden = !isWanted || !needsSignIn(documents); };
    return { card, show };
}
