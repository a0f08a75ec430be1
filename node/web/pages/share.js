// One share: its kind, miner, credit and payouts, and its raw data.
import { make, rebuild } from '../widgets/dom.js';
import { blockLink, fateOf, fillFacts, linkLink, makeCard, makeFacts, minerLink, setLead, shareLink,
         showProblem } from '../widgets/parts.js';
import { fillPlace, makeTablePlace } from '../widgets/table.js';
import { ago, AUX_MONEY, blocksIn, count, difficulty, epochWords, OWN_MONEY } from '../figures/units.js';

const ROWS_SHOWN = 12;

/** @param {string} id */
function pathOf(id) {
    return `shares/${encodeURIComponent(id)}`;
}

const KINDS = {
    block: ['Block', 'This share is a block of the coin. It paid the miners of the pool.'],
    link: ['Link', 'This share added the latest recorded shares to the share-chain.'],
    grain: ['Share', 'Checked by every node. It counts for payouts once it is in a link, a batch ' +
        'of shares in the share-chain.'],
};

/** @param {Api['Share']} share */
function kindOf({ is_block: isBlock, is_link: isLink }) {
    return KINDS[isBlock ? 'block' : isLink ? 'link' : 'grain'];
}

/** @param {Api['Share']} share @returns {Fact} */
function creditRow({ credited_by: link, is_detached: isDetached }) {
    if (link === null)
        return { label: 'Credited', tone: 'idle', words: isDetached ? 'no' : 'not yet',
                 note: isDetached ?
                     `found while the pool had no new link for over ${blocksIn(5)} blocks` :
                     'the next link includes it' };
    return { label: 'Credited', tone: 'ok', words: `by link ${count(link.height)}`,
             href: linkLink(link.id) };
}

/** @param {Api['Share']} share @returns {Fact} */
function nextBlockRow(share) {
    const label = 'Pool’s next block';
    if (share.counts_next)
        return { label, tone: 'ok', words: 'pays for this share', note: '' };
    return share.counted_in_total > 0 ?
        { label, words: 'no longer pays for this share', note: 'newer work has replaced it' } :
        { label, words: 'does not pay for this share yet',
          note: `work counts after ${epochWords()}` };
}

/** @param {Api['Share']} share @param {number} now @returns {Fact[]} */
function rowsOf(share, now) {
    return [
        { label: 'Found by', words: share.address ?? 'a script without an address',
          href: minerLink(share.address), note: share.team ? `team ${share.team}` : '' },
        ...(share.aux_address === undefined ? [] : [{ label: `${AUX_MONEY.chain()} address`,
            words: share.aux_address ?? 'none' }]),
        { label: 'Found', words: ago(share.time, now), time: share.time },
        { label: 'Work', words: `${difficulty(Number(share.weight))} hashes`,
          note: 'needed on average to find such a share' },
        { label: 'Difficulty', words: difficulty(share.difficulty),
          note: 'reached by luck; it does not change the payout' },
        creditRow(share), nextBlockRow(share),
        ...(share.is_link ? [{ label: 'Link', words: 'included shares',
                               href: linkLink(share.id) }] : []),
        ...(share.is_block ? [{ label: 'Block', words: 'status and payouts',
                                href: blockLink(share.block_id) }] : []),
    ];
}

/** @type {Column<Api['Share']['counted_in'][number] & Now & { money: typeof OWN_MONEY }>[]} */
const blockColumns = [
    { label: 'Block', kind: 'number', cell: (block) => ({
        main: count(block.height), href: blockLink(block.id) }) },
    { label: 'Found', kind: 'text', cell: (block) => ({
        main: ago(block.found_at, block.now), time: block.found_at }) },
    { label: 'State', kind: 'text', cell: (block) => fateOf({ fate: null, ...block }) },
    { label: 'Paid to the miner', kind: 'number', cell: (block) => ({
        main: block.amount_sats === '0' ? 'nothing' : block.money.amount(block.amount_sats) }) },
];

/** @param {Api['Share']} share @returns {[string, string | number, string?][]} */
function rawOf(share) {
    const { header, share_info: info } = share;
    return [
        ['id', share.id], ['block hash', share.block_id], ['proof of work', share.proof_of_work],
        ['header: version', (header.version >>> 0).toString(16).padStart(8, '0')],
        ['header: previous block', header.prev], ['header: merkle root', header.merkle_root],
        ['header: time', header.time], ['header: bits', header.bits],
        ['header: nonce', header.nonce],
        ['anchor (previous link)', info.anchor, shareLink(info.anchor)],
        ['link height', info.link_height], ['time', info.time], ['link bits', info.link_bits],
        ['grain shift', info.grain_shift], ['node tag', info.node_tag],
        ['body root', info.body_root], ['aux', info.aux ?? 'none'],
        ['coinbase value', `${share.value_sats} sats`], ['extranonce', share.extranonce],
        ['payout script', share.script], ['whole share', share.raw ?? 'no longer stored'],
    ];
}

/** @param {ReturnType<typeof rawOf>} rows */
function* rawChildren(rows) {
    for (const [name, value, href] of rows) {
        const text = String(value);
        yield make('dt', {}, name);
        yield make('dd', {}, href === undefined ? text : make('a', { href }, text));
    }
}

/** @type {Page} */
export const share = {
    section: '#/chain',
    title: (id, documents) => (documents?.share ? kindOf(documents.share)[0] : 'Share'),
    documents: (id) => ({ share: pathOf(id) }),

    make(root, context) {
        const about = makeCard('about', 'About this share');
        const blocks = makeCard('counted', 'Blocks that paid for it', 'Each amount is the ' +
            'miner’s payout for all of its shares together.');
        const raw = makeCard('raw', 'Raw data', 'The share as nodes exchange it. Anyone can ' +
            'verify it with these values.');
        const facts = makeFacts();
        const list = make('dl', { class: 'raw' });
        about.body.append(facts);
        raw.body.append(list);
        root.append(make('p', { class: 'whole-id' }, context.parameter), about.card, blocks.card,
                    raw.card);
        const place = makeTablePlace(blocks.body, 'Blocks that paid for this share', blockColumns);
        return (documents) => {
            const problem = context.problem(pathOf(context.parameter));
            const isGone = problem?.status === 404;
            showProblem(about, isGone ? null : problem);
            if (isGone)
                setLead(about, 'This node has no share with this id. Old shares are deleted; ' +
                    'their payouts are final.');
            const { share: document_ } = documents;
            blocks.card.hidden = raw.card.hidden = document_ === null;
            if (document_ === null)
                return;
            const now = context.now();
            setLead(about, kindOf(document_)[1]);
            fillFacts(facts, rowsOf(document_, now));
            const { counted_in: own, aux_counted_in: aux = [] } = document_;
            const rows = [...own.map((block) => ({ ...block, now, money: OWN_MONEY })),
                          ...aux.map((block) => ({ ...block, now, money: AUX_MONEY }))];
            blocks.card.hidden = rows.length === 0;
            fillPlace(place, rows.sort((a, b) => b.found_at - a.found_at), {
                key: (block) => block.id, shownMax: ROWS_SHOWN, empty: '',
                total: document_.counted_in_total + (document_.aux_counted_in_total ?? 0) });
            rebuild(list, rawOf(document_), rawChildren);
        };
    },
};
