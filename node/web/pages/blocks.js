// Blocks: luck, the block being mined, blocks found here, blocks of the whole pool, lost blocks.
import { setText } from '../widgets/dom.js';
import { waitWords } from '../figures/odds.js';
import { fillPager, makePager, pathAt } from '../widgets/pager.js';
import { blockColumnsOf, blockLink, fateOf, fillFacts, fillFigures, isPaid, lossWords,
         makeCard, makeFacts, makeFigures, makeFold, payeeCell, setLead, setTitle,
         showProblem } from '../widgets/parts.js';
import { fillPlace, makeTablePlace } from '../widgets/table.js';
import { ago, amount, AUX_MONEY, blocksIn, blockValue, bytes, count, counted, difficulty, OWN_MONEY,
         percent, since } from '../figures/units.js';

/**
 * Returns the path of the document that lists the blocks found here, for both coins.
 * @param {URLSearchParams} places
 */
function foundAt(places) {
    return pathAt(pathAt('blocks?limit=12', places, 'found'), places, 'aux', 'aux_from');
}

/** @type {Record<string, string>} */
const SPANS = { day: 'Last 24 hours', week: 'Last 7 days', all: 'All stored history' };

/** @param {Api['Luck']['spans'][number]} span */
function luckWords({ expected }) {
    if (!(expected > 0))
        return 'no work yet';
    return `${expected < 99.5 ? Number(expected.toPrecision(2)) : count(expected)} expected on average`;
}

/**
 * A young pool has the same numbers in all spans, so only the longest span is shown.
 * @param {Api['Luck']} luck
 * @returns {Figure[]}
 */
function luckFigures({ spans }) {
    const all = spans[spans.length - 1];
    const isYoung = spans.every(({ found, expected }) =>
        found === all.found && expected === all.expected);
    return (isYoung ? [all] : spans).map((span) => ({
        label: SPANS[span.name] ?? span.name, value: `${count(span.found)} found`,
        note: `${OWN_MONEY.chain()} blocks${span.lost > 0 ? `, ${count(span.lost)} of them lost` : ''}; ` +
            luckWords(span) }));
}

/** @type {Column<{ is_solo?: boolean, luck?: number | null }>} */
const luckColumn = { label: 'Luck', kind: 'number', isMinor: true, cell: (block) => ({
    main: block.is_solo ? 'solo' :
        block.luck === null || block.luck === undefined ? 'unknown' : percent(block.luck) }) };

const WEIGHT_MAX = 4000000;

/**
 * Describes the transactions of a template and their fees.
 * @param {NonNullable<Api['Template']['template']>} template
 * @param {boolean} isEmpty
 */
function contentsOf(template, isEmpty) {
    if (isEmpty)
        return { words: 'none', note: 'an empty block', fees: 'without fees' };
    if (template.is_borrowed)
        return { words: 'chosen by the lender', note: 'this node borrows the template',
                 fees: 'including fees' };
    return { words: count(template.transactions),
             fees: `including ${amount(template.fees_sats)} in fees`,
             note: !template.has_weight_limit ? `${bytes(template.size)} in all` :
                 `weight ${count(template.weight)}, ${percent(template.weight / WEIGHT_MAX)} of ` +
                 `the limit; ${counted(template.sigops, 'signature operation')}` };
}

/**
 * @param {NonNullable<Api['Template']['template']>} template
 * @param {Api['Status']} status
 * @returns {Fact[]}
 */
function templateRows(template, { borrowing, network_difficulty: networkDifficulty }) {
    const { coinbase } = template;
    const { fees, ...contents } = contentsOf(template, borrowing.source === 'empty');
    return [
        { label: 'Height', words: count(template.height), note: `after block ${template.prev}` },
        { label: 'Difficulty', words: difficulty(networkDifficulty ?? 0),
          note: 'that a share must reach to be a block' },
        { label: 'Value', words: amount(template.value_sats), note: fees },
        { label: 'Transactions', ...contents },
        { label: 'Coinbase', words: counted(coinbase.outputs, 'output'),
          note: `${bytes(coinbase.size)}; template received ${since(template.age_ms)}` },
    ];
}

/** @param {HTMLElement} root @returns {(documents: Shown, context: Context) => void} */
function makeTemplate(root) {
    const fold = makeFold('template', 'The block being mined');
    const facts = fold.body.appendChild(makeFacts());
    root.append(fold.card);
    return (documents, context) => {
        showProblem(fold, context.problem('template'));
        const template = documents.template?.template ?? null;
        setText(fold.note, template === null ? 'none' : count(template.height));
        fillFacts(facts, template !== null ? templateRows(template, documents.status) :
            [{ label: 'Block', tone: 'idle', words: 'none for this pool yet' }]);
    };
}

/** @param {Api['Status']} status */
function noBlockWords(status) {
    const wait = waitWords(status, status.job?.expected_s);
    return `None yet.${wait && ` The pool finds one every ${wait}, on average.`}`;
}

const HISTORY = 'payouts/history?limit=12&outputs=none';

/**
 * @param {import('../figures/units.js').Money} money
 * @returns {Column<Api['PayoutsHistory']['blocks'][number] & Now>[]}
 */
function poolColumnsOf(money) {
    return [
        { label: 'Block', kind: 'number', cell: (block) => ({
            main: count(block.height), href: blockLink(block.id),
            note: ago(block.found_at, block.now), noteTime: block.found_at }) },
        { label: 'Found by', kind: 'wide', isMinor: true, cell: (block) => ({
            ...payeeCell(block),
            note: block.is_found_here ? 'at this node' : 'at another node' }) },
        { label: 'State', kind: 'text', cell: fateOf },
        { label: 'Paid', kind: 'number', cell: (block) => (
            block.place === 'orphaned' || block.loss ? { main: 'nothing' } :
            block.outputs_count === null ? { main: 'no longer stored' } :
            !isPaid(block) && !block.is_unconfirmed ?
                { main: 'not yet', note: `worth ${blockValue(money, block.value_sats ?? '0')}` } :
            { main: blockValue(money, block.value_sats ?? '0'),
              note: `to ${counted(block.outputs_count, 'address', 'addresses')}` +
                  (block.is_unconfirmed ? ', if confirmed' : '') }) },
    ];
}

/** @param {HTMLElement} root @param {import('../figures/units.js').Money} money */
function makePoolList(root, money) {
    const isAux = money === AUX_MONEY, coin = isAux ? ' in its second coin' : '';
    const card = makeCard(isAux ? 'aux-pool-blocks' : 'pool-blocks', '');
    const place = makeTablePlace(card.body, `Newest blocks of the pool${coin}`,
                                 poolColumnsOf(money).concat(isAux ? [] : luckColumn));
    const pager = makePager(card.body, isAux ? 'aux_pool' : 'pool',
                            `Pages of blocks of the whole pool${coin}`);
    root.append(card.card);
    /** @param {Known['history']} history @param {Context} context @param {string} empty */
    const show = (history, context, empty) => {
        card.card.hidden = isAux && !history?.blocks.length;
        setTitle(card, `${money.chain()} blocks of the whole pool`);
        if (!history)
            return;
        fillPlace(place, history.blocks.map((block) => ({ ...block, now: context.now() })), {
            key: (block) => block.id, empty });
        fillPager(pager, context.places, history.next);
    };
    return { ...card, show };
}

/**
 * @param {import('../figures/units.js').Money} money
 * @returns {Column<Api['LostBlock'] & Now>[]}
 */
function lostColumnsOf(money) {
    return [
        { label: 'Block', kind: 'number', cell: (block) => ({
            main: count(block.height), href: block.finder ? blockLink(block.id) : undefined,
            note: ago(block.found_at, block.now), noteTime: block.found_at }) },
        { label: 'Found by', kind: 'wide', isMinor: true, cell: (block) => ({
            ...(block.finder ? payeeCell(block.finder) : { main: 'unknown' }),
            note: block.is_found_here ? 'at this node' : 'at another node' }) },
        { label: 'Cause', kind: 'text', cell: ({ loss, reason, is_fault: isFault }) => ({
            main: isFault ? 'fault' : loss, tone: isFault ? 'bad' : 'idle',
            note: lossWords(loss, reason) }) },
        { label: 'Value', kind: 'number', cell: ({ value_sats: sats }) => ({
            main: sats === null ? 'unknown' : blockValue(money, sats) }) },
    ];
}

/**
 * @param {HTMLElement} root
 * @param {string} id
 * @param {import('../figures/units.js').Money} money
 * @returns {(losses: Pick<Api['Blocks'], 'lost' | 'lost_total'> | null, now: number) => void}
 */
function makeLost(root, id, money) {
    const card = makeCard(id, '', 'They pay nothing. A lost race is bad luck; a fault lies with ' +
        'the finder’s node, full node or lender.');
    const place = makeTablePlace(card.body, 'Lost blocks', lostColumnsOf(money));
    root.append(card.card);
    return (losses, now) => {
        card.card.hidden = !losses?.lost_total;
        if (!losses?.lost_total)
            return;
        setTitle(card, counted(losses.lost_total, `lost ${money.chain()} block`));
        fillPlace(place, losses.lost.map((block) => ({ ...block, now })), {
            key: (block) => block.id, empty: '' });
    };
}

/** @type {Column<NonNullable<Api['Blocks']['aux']>['unseen'][number]>[]} */
const unseenColumns = [
    { label: 'Payout address', kind: 'wide', cell: (row) => payeeCell(row) },
    { label: 'Blocks', kind: 'number', cell: (row) => ({ main: count(row.blocks) }) },
];

/**
 * The pool's list also has the blocks found here, so their own list is folded. It opens if it has a
 * block that the pool's list lacks, or if the URL selects one of its pages.
 * @param {ReturnType<typeof makeFold>} fold
 * @param {{ total: number, blocks: Api['FoundBlock'][] }} found
 * @param {Known['history']} pool
 * @param {boolean} isPaged
 */
function showFold({ card, note }, { total, blocks: found }, pool, isPaged) {
    const isFirstTime = note.textContent === '';
    const listed = pool?.blocks ?? [];
    const from = pool?.next ? listed[listed.length - 1].height : 0;
    card.hidden = total === 0;
    setText(note, count(total));
    card.open ||= isFirstTime && (isPaged || found.some(({ id, height, fate }) =>
        fate === 'rejected' || (height > from && !listed.some((each) => each.id === id))));
}

/** @param {HTMLElement} root @returns {(documents: Shown, context: Context) => void} */
function makeAux(root) {
    const card = makeFold('aux-blocks', '');
    const place = makeTablePlace(card.body, 'Blocks of the second coin found by miners of this ' +
        'node', blockColumnsOf(AUX_MONEY));
    const pager = makePager(card.body, 'aux', 'Pages of blocks of the second coin');
    const lost = makeCard('unseen', '', 'Shares of these addresses prove blocks that your full node ' +
        'never received. If there are many, their nodes are broken or withhold blocks.');
    const unseen = makeTablePlace(lost.body, 'Blocks that never arrived', unseenColumns);
    root.append(card.card, lost.card);
    return ({ blocks: found, auxHistory }, context) => {
        const aux = found?.aux;
        card.card.hidden = aux === undefined;
        lost.card.hidden = (aux?.unseen.length ?? 0) === 0;
        if (aux === undefined)
            return;
        showFold(card, aux, auxHistory, context.places.has('aux'));
        setTitle(lost, `${AUX_MONEY.chain()} blocks that never arrived`);
        fillPlace(unseen, aux.unseen, { key: (each) => each.script, empty: '' });
        setTitle(card, `${AUX_MONEY.chain()} blocks found here`);
        fillPlace(place, aux.blocks.map((each) => ({ ...each, now: context.now() })), {
            key: (each) => each.number, empty: 'None yet.' });
        fillPager(pager, context.places, aux.next);
    };
}

/** @param {boolean} hasLuck */
function maturityWords(hasLuck) {
    return `Spendable after ${count(blocksIn(100))} confirmations.` +
        (hasLuck ? ' Luck above 100 % is good.' : '');
}

/** @type {Page} */
export const blocks = {
    section: '#/blocks',
    title: () => 'Blocks',
    documents: (parameter, known, places) => ({
        blocks: foundAt(places), luck: 'luck',
        history: pathAt(HISTORY, places, 'pool'), template: 'template',
        ...(known.status?.pool.aux_chain === undefined ? {} :
            { auxHistory: pathAt(`${HISTORY}&coin=aux`, places, 'aux_pool') }) }),

    make(root, context) {
        const figures = makeFigures('Luck', 'of-three');
        const list = makeFold('blocks', '');
        root.append(figures);
        const [pool, auxPool] = [makePoolList(root, OWN_MONEY), makePoolList(root, AUX_MONEY)];
        const showLost = makeLost(root, 'lost-blocks', OWN_MONEY);
        const showAuxLost = makeLost(root, 'aux-lost-blocks', AUX_MONEY);
        root.append(list.card);
        const showAux = makeAux(root);
        const showTemplate = makeTemplate(root);
        const place = makeTablePlace(list.body, 'Blocks found by miners of this node',
                                     blockColumnsOf(OWN_MONEY).concat(luckColumn));
        const pager = makePager(list.body, 'found', 'Pages of blocks found here');
        return (documents) => {
            const hasLuck = documents.status.income.has_estimates !== false;
            root.classList.toggle('lacks-luck', !hasLuck);
            setLead(pool, documents.history?.blocks.length ? maturityWords(hasLuck) : '');
            const now = context.now();
            showAux(documents, context);
            pool.show(documents.history, context, noBlockWords(documents.status));
            auxPool.show(documents.auxHistory, context, '');
            showLost(documents.blocks, now);
            showAuxLost(documents.blocks?.aux ?? null, now);
            showProblem(list, context.problem(foundAt(context.places)));
            setTitle(list, `${OWN_MONEY.chain()} blocks found here`);
            if (documents.luck !== null)
                fillFigures(figures, luckFigures(documents.luck));
            figures.hidden = !hasLuck || !documents.luck?.spans.some(({ found }) => found > 0);
            showTemplate(documents, context);
            showProblem(pool, context.problem(pathAt(HISTORY, context.places, 'pool')));
            if (documents.blocks === null)
                return;
            showFold(list, documents.blocks, documents.history, context.places.has('found'));
            const rows = documents.blocks.blocks.map((block) => ({ ...block, now }));
            fillPlace(place, rows, { key: (block) => block.number, empty: '' });
            fillPager(pager, context.places, documents.blocks.next);
        };
    },
};
