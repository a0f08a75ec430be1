// One block: its state, its payouts, and the work behind them.
import { breakdownPaths, makeBreakdown } from '../cards/breakdown.js';
import { fateOf, fillFacts, isPaid, linkLink, makeCard, makeFacts, minerLink, paidCell, payeeCell,
         reversedId, setLead, shareLink, showProblem } from '../widgets/parts.js';
import { fillPlace, makeTablePlace } from '../widgets/table.js';
import { ago, AUX_MONEY, count, counted, explorerLink, OWN_MONEY, percent } from '../figures/units.js';

const ROWS_SHOWN = 100;

/** @param {{ is_aux?: boolean }} block */
function moneyOf({ is_aux: isAux }) {
    return isAux ? AUX_MONEY : OWN_MONEY;
}

/**
 * Addresses of the auxiliary chain have no page.
 * @type {Column<Api['Output'] & { money: import('../figures/units.js').Money }>[]}
 */
const outputColumns = [
    { label: 'Paid to', kind: 'wide', cell: (output) => ({
        ...payeeCell(output), ...(output.money === AUX_MONEY ? { href: undefined } : {}) }) },
    { label: 'Part of the block', kind: 'number', cell: (output) => ({
        main: percent(output.part), bar: output.part }) },
    { label: 'Amount', kind: 'number', cell: (output) => paidCell(output.money, output) },
];

/** @param {{ luck?: number | null }} block @returns {Fact[]} */
function luckRow({ luck = null }) {
    if (luck === null)
        return [];
    return [{ label: 'Luck', words: percent(luck), note: luck >= 1 ?
        'took less work than average' : 'took more work than average' }];
}

/**
 * A block that this node or another one found.
 * @typedef {Omit<Api['FoundBlock'], 'value_sats'> & Partial<Pick<Api['PoolBlock'], 'luck'>> &
 *     Pick<Api['PoolBlock'], 'value_sats'>} Known
 */

/** @param {Api['Block']} document_ - Of a known block. @param {number} now */
function factsOf(document_, now) {
    const { found, pool, id } = document_;
    const block = /** @type {Known} */ ({ fate: null, ...pool, ...found });
    const fate = fateOf(block);
    const share = block.share ?? reversedId(id);
    /** @type {Fact[]} */
    const rows = [
        { label: 'State', tone: fate.tone, words: fate.main ?? '', note: block.place === 'in_chain' ?
            `${fate.note}; ${counted(block.confirmations, 'confirmation')}` : fate.note },
        { label: 'Height', words: count(block.height), note: `hash ${id}` },
        { label: 'Found', words: ago(block.found_at, now), time: block.found_at,
          note: found === null ? 'at another node' : 'at this node' },
        { label: 'Found by', words: found?.user ?? block.address ?? block.script,
          href: minerLink(block.address) },
        ...(block.value_sats === null ? [] :
            [{ label: 'Value', words: moneyOf(document_).amount(block.value_sats),
               note: moneyOf(document_).worth(block.value_sats) }]),
        ...luckRow(block),
    ];
    const hasShare = block.epoch !== null; // pruning and a change of pool remove it
    if (block.is_solo)
        rows.push({ label: 'Pays', words: 'only its finder', note: 'which mines solo' });
    else if (hasShare)
        rows.push({ label: 'Share', words: 'all details', href: shareLink(share) });
    if (block.is_link && hasShare)
        rows.push({ label: 'Share-chain', words: 'its place there', href: linkLink(share) });
    if (block.epoch?.links)
        rows.push({ label: 'Pays for', words: 'the pool’s recent work',
                    href: linkLink(block.epoch.id) });
    const explorer = explorerLink(moneyOf(document_), 'block', id);
    if (explorer !== null && isPaid(block))
        rows.push({ label: 'Block explorer', ...explorer });
    return rows;
}

/**
 * For an old block, of which the node has only saved its own figures.
 * @param {Api['Breakdown']} saved
 * @returns {Fact[]}
 */
function savedFacts(saved) {
    return [
        { label: 'Height', words: count(saved.height), note: `hash ${saved.id}` },
        { label: 'Found by', words: saved.finder.address ?? saved.finder.script,
          href: minerLink(saved.finder.address) },
        { label: 'Value', words: moneyOf(saved).amount(saved.value_sats) },
    ];
}

/** @param {Api['Block']} block */
function unknownWords({ is_from_chain: isFromChain }) {
    return isFromChain ?
        'The node has read this block from the coin’s chain, and knows only its payouts.' :
        'This is a share of the pool, not a block of the coin.';
}

/** @param {string} id */
function pathOf(id) {
    return `blocks/${encodeURIComponent(id)}`;
}

/** @type {Page} */
export const block = {
    section: '#/blocks',
    title: (id, documents) => {
        const shown = documents?.block;
        const height = (shown?.found ?? shown?.pool)?.height;
        return !shown || height === undefined ? 'Block' :
            `Block ${count(height)} of ${moneyOf(shown).chain()}`;
    },
    documents: (id, known, places) => ({
        block: pathOf(id), ...breakdownPaths(pathOf(id), known, places) }),

    make(root, context) {
        const about = makeCard('about', 'Status');
        const outputs = makeCard('outputs', 'Payouts');
        const facts = makeFacts();
        about.body.append(facts);
        root.append(about.card);
        const showBreakdown = makeBreakdown(root, context);
        root.append(outputs.card);
        const place = makeTablePlace(outputs.body, 'Outputs of the block', outputColumns);
        return (documents) => {
            const { block: shown, breakdown } = documents;
            const path = pathOf(context.parameter);
            const known = shown?.found ?? shown?.pool ?? null;
            const warning = known?.place === 'orphaned' ?
                'An orphaned block pays nothing. It would have paid:' :
                known?.loss ? 'A lost block pays nothing. It would have paid:' : '';
            showProblem(about, breakdown === null ? context.problem(path) : null);
            setLead(about, shown && !known && !breakdown ? unknownWords(shown) : '');
            fillFacts(facts, shown && known ? factsOf(shown, context.now()) :
                breakdown ? savedFacts(breakdown) : []);
            showBreakdown(documents, path, warning);
            outputs.card.hidden = shown === null || Boolean(breakdown?.is_whole && breakdown.window);
            if (shown === null)
                return;
            const money = moneyOf(shown);
            setLead(outputs, warning);
            fillPlace(place, (shown.outputs ?? []).map((each) => ({ ...each, money })), {
                key: (output) => output.script, shownMax: ROWS_SHOWN,
                empty: 'The payouts are no longer stored.' });
        };
    },
};
