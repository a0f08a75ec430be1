// The card of the Payments tab that chooses an address: typed in, or one of those that mine here.
import { make, setText } from '../widgets/dom.js';
import { fillPager, makePager, pathAt } from '../widgets/pager.js';
import { hashrateCell, makeFold, makeLookup, paymentsLink, setLead, setTitle } from '../widgets/parts.js';
import { fillPlace, makeTablePlace } from '../widgets/table.js';
import { count } from '../figures/units.js';

/** @type {Column<Api['Addresses']['addresses'][number]>[]} */
const columns = [
    { label: 'Address', kind: 'wide', cell: ({ address, script, is_guest: isGuest }) => ({
        mainId: address ?? script, note: isGuest ? 'guest' : undefined,
        href: address === null ? undefined : paymentsLink(address) }) },
    { label: 'Workers', kind: 'number', isMinor: true, cell: (miner) => ({
        main: count(miner.workers_count) }) },
    { label: 'Hashrate', kind: 'number', cell: (miner) => ({
        main: hashrateCell(miner, miner.connections > 0).main }) },
];

/** @param {URLSearchParams} places */
export function choicePathOf(places) {
    return pathAt('addresses?limit=10', places, 'addresses');
}

/** @param {Context} context */
export function makeAddressChoice(context) {
    const fold = makeFold('addresses', '');
    const list = make('div');
    const connect = make('p', { class: 'after' }, 'No miner of this node has worked in this pool yet. ',
                         make('a', { href: '#/' }, 'Connect a miner'));
    fold.body.append(makeLookup(paymentsLink), connect, list);
    const place = makeTablePlace(list, 'Addresses that mine at this node', columns);
    const pager = makePager(list, 'addresses', 'Pages of addresses');
    /** @type {boolean | null} */
    let wasNeeded = null;
    /** @param {Known['choices']} choices @param {string | null} chosen - A valid address. */
    const show = (choices, chosen) => {
        const isNeeded = chosen === null;
        if (isNeeded !== wasNeeded)
            fold.card.open = isNeeded || context.places.has('addresses');
        wasNeeded = isNeeded;
        setTitle(fold, isNeeded ? 'Choose an address' : 'Another address');
        setLead(fold, isNeeded ? 'See its next payout, past payments and tax file.' : '');
        if (choices === null)
            return; // the next page is on its way
        const { total, addresses, next } = choices;
        connect.hidden = total > 0;
        list.hidden = total <= 1 && addresses.every(({ address }) => address === chosen);
        setText(fold.note, total > 1 ? `${count(total)} here` : '');
        fillPlace(place, addresses, { key: ({ script }) => script, empty: '' });
        fillPager(pager, context.places, next);
    };
    return { card: fold.card, show };
}
