// One block: its state and its payouts.
import { fateOf, fillFacts, isPaid, linkLink, makeCard, makeFacts, minerLink, paidCell, payeeCell,
         reversedId, setLead, shareLink, showProblem } from './parts.js';
import { fillPlace, makeTablePlace } from './table.js';
import { ago, AUX_MONEY, count, counted, explorerLink, OWN_MONEY, percent } from './units.js';

const ROWS_SHOWN = 100;

/** @param {Api['Block']} block */
function moneyOf({ is_aux: isAux }) {
    return isAux ? AUX_MONEY : OWN_MONEY;
}

/**
 * Addresses of the auxiliary chain have no page.
 * @type {Column<Api['Output'] & { money: import('./units.js').Money }>[]}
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
        block.is_solo ? { label: 'Pays', words: 'only its finder', note: 'which mines solo' } :
            { label: 'Share', words: 'all details', href: shareLink(share) },
    ];
    if (block.is_link)
        rows.push({ label: 'Share-chain', words: 'its place there', href: linkLink(share) });
    if (block.epoch)
        rows.push(block.epoch.links === 0 ? { label: 'Pays', words: 'only its finder',
                                              note: 'shared payouts had not started' } :
            { label: 'Pays for', words: 'the pool’s recent work', href: linkLink(block.epoch.id) });
    const explorer = explorerLink(moneyOf(document_), 'block', id);
    if (explorer !== null && isPaid(block))
        rows.push({ label: 'Block explorer', ...explorer });
    return rows;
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
    documents: (id) => ({ block: `blocks/${encodeURIComponent(id)}` }),

    make(root, context) {
        const about = makeCard('about', 'Status');
        const outputs = makeCard('outputs', 'Payouts');
        const facts = makeFacts();
        about.body.append(facts);
        root.append(about.card, outputs.card);
        const place = makeTablePlace(outputs.body, 'Outputs of the block', outputColumns);
        return (documents) => {
            const path = `blocks/${encodeURIComponent(context.parameter)}`;
            showProblem(about, context.problem(path));
            if (documents.block === null)
                return;
            const { found, pool } = documents.block;
            const isKnown = found !== null || pool !== null;
            setLead(about, isKnown ? '' : documents.block.is_from_chain ?
                'The node has read this block from the coin’s chain, and knows only its payouts.' :
                'This is a share of the pool, not a block of the coin.');
            fillFacts(facts, isKnown ? factsOf(documents.block, context.now()) : []);
            const money = moneyOf(documents.block);
            setLead(outputs, (found ?? pool)?.place === 'orphaned' ?
                'An orphaned block pays nothing. It would have paid:' :
                (found ?? pool)?.loss ? 'A lost block pays nothing. It would have paid:' : '');
            fillPlace(place, (documents.block.outputs ?? []).map((each) => ({ ...each, money })), {
                key: (output) => output.script, shownMax: ROWS_SHOWN,
                empty: 'The payouts are no longer stored.' });
        };
    },
};
