// The card of an address's page that tells why each recent block of the pool paid it, or did not.
import { blockLink, makeCard, setLead, setTitle } from '../widgets/parts.js';
import { fillPlace, makeTablePlace } from '../widgets/table.js';
import { ago, chance, count } from '../figures/units.js';

/** @typedef {import('../figures/units.js').Money} Money */

/** @type {Column<Api['Outcomes']['blocks'][number] & Now & { money: Money }>[]} */
const columns = [
    { label: 'Block', kind: 'number', cell: (row) => ({
        main: count(row.height), href: blockLink(row.id) }) },
    { label: 'Found', kind: 'text', isMinor: true, cell: (row) => ({
        main: ago(row.found_at, row.now), time: row.found_at }) },
    { label: 'Outcome', kind: 'wide', cell: (row) => ({
        main: row.text, note: row.chance === null ? undefined : `${chance(row.chance)} chance` }) },
    { label: 'Paid', kind: 'number', cell: ({ amount_sats: paid, due_sats: due, outcome, money }) => ({
        main: paid === '0' ? 'nothing' : money.amount(paid),
        note: outcome === 'exact' || !Number(due) ? undefined : `due ${money.amount(due ?? '0')}` }) },
];

/** @param {string} id @param {Money} money - The coin of the blocks. */
export function makeOutcomes(id, money) {
    const card = makeCard(id, '');
    const place = makeTablePlace(card.body, 'What recent blocks paid this address', columns);
    /** @param {Api['Outcomes'] | undefined} recent @param {number} now */
    const show = (recent, now) => {
        // While every block pays the address, the card of its payments has the same rows.
        card.card.hidden = !recent?.blocks.some(({ amount_sats: paid }) => paid === '0');
        if (recent === undefined)
            return;
        const { blocks, due_sats: due, amount_sats: paid } = recent;
        setTitle(card, `Recent ${money.chain()} blocks of the pool`);
        setLead(card, due === '0' ? '' :
            `Its work was due ${money.amount(due)}, and was paid ${money.amount(paid)}.`);
        fillPlace(place, card.card.hidden ? [] : blocks.map((each) => ({ ...each, now, money })),
                  { key: (each) => each.id, empty: '' });
    };
    return { card: card.card, show };
}
