// The card of an address's page that tells why each recent block of the pool paid it, or did not.
import { blockLink, makeCard, setLead } from '../widgets/parts.js';
import { fillPlace, makeTablePlace } from '../widgets/table.js';
import { ago, chance, count, OWN_MONEY } from '../figures/units.js';

/** @type {Column<Api['Address']['recent']['blocks'][number] & Now>[]} */
const columns = [
    { label: 'Block', kind: 'number', cell: (row) => ({
        main: count(row.height), href: blockLink(row.id) }) },
    { label: 'Found', kind: 'text', isMinor: true, cell: (row) => ({
        main: ago(row.found_at, row.now), time: row.found_at }) },
    { label: 'Outcome', kind: 'wide', cell: (row) => ({
        main: row.text, note: row.chance === null ? undefined : `${chance(row.chance)} chance` }) },
    { label: 'Paid', kind: 'number', cell: ({ amount_sats: paid, due_sats: due, outcome }) => ({
        main: paid === '0' ? 'nothing' : OWN_MONEY.amount(paid),
        note: outcome === 'exact' || !Number(due) ? undefined : `due ${OWN_MONEY.amount(due ?? '0')}` }) },
];

export function makeOutcomes() {
    const card = makeCard('outcomes', 'Recent blocks of the pool');
    const place = makeTablePlace(card.body, 'What recent blocks paid this address', columns);
    /** @param {Known['miner']} miner @param {number} now */
    const show = (miner, now) => {
        // While every block pays the address, the card of its payments has the same rows.
        card.card.hidden = !miner?.recent.blocks.some(({ amount_sats: paid }) => paid === '0');
        if (miner === null)
            return;
        const { blocks, due_sats: due, amount_sats: paid } = miner.recent;
        setLead(card, due === '0' ? '' :
            `Its work was due ${OWN_MONEY.amount(due)}, and was paid ${OWN_MONEY.amount(paid)}.`);
        fillPlace(place, card.card.hidden ? [] : blocks.map((each) => ({ ...each, now })),
                  { key: (each) => each.id, empty: '' });
    };
    return { card: card.card, show };
}
