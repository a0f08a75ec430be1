// The work behind a block's payouts: its window, and what each address was due and was paid.
import { fillPager, makePager, pathAt } from '../widgets/pager.js';
import { fillFacts, makeCard, makeFacts, payeeCell, setLead, showProblem } from '../widgets/parts.js';
import { fillPlace, makeTablePlace } from '../widgets/table.js';
import { AUX_MONEY, chance, count, counted, difficulty, exactTime, OWN_MONEY,
         percent } from '../figures/units.js';

const PAGE_ROWS = 100;

/** @param {string} work */
function hashes(work) {
    return `${difficulty(Number(work))} hashes`;
}

/** @param {Api['BreakdownLine']} line */
function outcomeWords({ outcome, chance: odds, amount_sats: paid, due_sats: due }) {
    if (outcome === 'exact' && BigInt(paid) === BigInt(due) + 1n)
        return 'exact, rounded up';
    return outcome === 'exact' ? outcome : `${outcome.replace('_', ' ')}, ${chance(odds)} chance`;
}

/**
 * Addresses of the auxiliary chain have no page.
 * @type {Column<Api['BreakdownLine'] & { money: import('../figures/units.js').Money }>[]}
 */
const columns = [
    { label: 'Address', kind: 'wide', cell: (line) => ({
        ...payeeCell(line), ...(line.money === AUX_MONEY ? { href: undefined } : {}) }) },
    { label: 'Work', kind: 'number', cell: (line) => ({
        main: percent(line.part), note: hashes(line.work) }) },
    { label: 'Due', kind: 'number', cell: (line) => ({ main: line.money.amount(line.due_sats) }) },
    { label: 'Paid', kind: 'number', cell: (line) => ({
        main: line.outcome === 'not_drawn' ? 'nothing' : line.money.amount(line.amount_sats),
        note: outcomeWords(line) }) },
];

/** @param {Api['Breakdown']} breakdown @returns {Fact[]} */
function windowFacts({ window: paid, is_whole: isWhole }) {
    if (paid === null)
        return [{ label: 'Pays', words: 'only its finder',
                  note: 'shared payouts had not started, or had paused' }];
    return [
        { label: 'Window', words: `${exactTime(paid.since)} to ${exactTime(paid.until)}`,
          note: `links ${count(paid.first_link)} to ${count(paid.last_link)} of the share-chain, ` +
              'each a batch of shares' },
        { label: 'Work', words: hashes(paid.work),
          note: `by ${counted(paid.addresses, 'address', 'addresses')}` },
        { label: 'Payouts', words: `${count(paid.exact)} exact, ${count(paid.drawn)} drawn by lot`,
          note: `${count(paid.addresses - paid.exact - paid.drawn)} not drawn` },
        isWhole ? { label: 'Check', words: 'with another program',
                    href: '#/manual/payout-rules?at=check-a-payout' } :
            { label: 'Listed', words: 'only this node’s addresses',
              note: 'these shares have been pruned' },
    ];
}

/**
 * If the list has several pages, the node's own addresses are also shown in a separate list.
 * @param {string} block - The path of its document.
 * @param {Known} known
 * @param {URLSearchParams} places
 */
export function breakdownPaths(block, { breakdown }, places) {
    const path = `${block}/breakdown?limit=${PAGE_ROWS}`;
    const isLong = breakdown?.is_whole && breakdown.total > PAGE_ROWS;
    return { breakdown: pathAt(path, places, 'payees'),
             ...(isLong ? { ownBreakdown: `${path}&payees=own` } : {}) };
}

/** @param {Api['Breakdown'] | null} breakdown */
function rowsOf(breakdown) {
    const money = breakdown?.is_aux ? AUX_MONEY : OWN_MONEY;
    return (breakdown?.payees ?? []).map((line) => ({ ...line, money }));
}

/**
 * @param {HTMLElement} root
 * @param {Context} context
 * @returns {(documents: Shown, block: string, warning: string) => void}
 */
export function makeBreakdown(root, context) {
    const own = makeCard('own-breakdown', 'This node’s addresses');
    const all = makeCard('breakdown', 'Work and payouts');
    const facts = makeFacts();
    const ownPlace = makeTablePlace(own.body, 'Work and payouts of this node’s addresses', columns);
    const place = makeTablePlace(all.body, 'Work and payout of each address', columns);
    const pager = makePager(all.body, 'payees', 'Pages of addresses');
    all.body.prepend(facts);
    root.append(own.card, all.card);
    return (documents, block, warning) => {
        const { breakdown, ownBreakdown = null, block: shown } = documents;
        const isShared = Boolean(shown?.pool ?? (shown?.found && !shown.found.is_solo));
        own.card.hidden = !ownBreakdown?.total;
        all.card.hidden = breakdown === null && !isShared;
        for (const card of [own, all])
            setLead(card, breakdown?.window ? warning : '');
        showProblem(all, context.problem(breakdownPaths(block, documents, context.places).breakdown));
        fillFacts(facts, breakdown === null ? [] : windowFacts(breakdown));
        fillPlace(ownPlace, rowsOf(ownBreakdown), {
            key: (line) => line.script, empty: '', total: ownBreakdown?.total });
        fillPlace(place, rowsOf(breakdown), { key: (line) => line.script, empty: '' });
        fillPager(pager, context.places, breakdown?.next ?? null);
    };
}
