// Checks a node independently, from its exported data and the coin daemon's: links, credits, the
// coinbase of every block, and that no accepted share is missing.
import { eased, expand, epochOf, grainTarget, isDetached, linkBitsAfter, split, subsidy, windowOf,
         work } from './payout.mjs';
import { readBlock, readPoolCoinbase } from './block.mjs';
import { numberOfLe, reversed, scryptOf, sha256d } from './bytes.mjs';

// Link 0 and the exported ones, by height.
export function linksOf(pool, credits) {
    const genesis = {
        height: 0, id: pool.id, time: Number(pool.genesis_time),
        tip_height: Number(pool.anchor_height), link_bits: pool.easiest_bits, work: '0',
        credits: [], included: [],
    };
    return [genesis, ...credits.links];
}

// Credits of a link from its own weight and the grains that it includes (section 7).
function creditsOf(pool, link) {
    const sums = new Map();
    const add = (script, weight) => sums.set(script, (sums.get(script) ?? 0n) + weight);
    if (!link.is_detached)
        add(link.script, BigInt(link.weight));
    for (const [, script, text] of link.included) {
        const weight = BigInt(text);
        const fee = weight * BigInt(pool.inclusion_fee_bp) / 10000n;
        add(link.script, fee);
        add(script, weight - fee);
    }
    return [...sums].filter(([, weight]) => weight > 0n).sort();
}

function isWeightRight(pool, link) {
    const own = BigInt(link.weight);
    for (let shift = 0; shift < 256; shift++) {
        let target;
        try {
            target = grainTarget(pool, link.link_bits, shift);
        } catch {
            return false; // no valid shift gives this weight
        }
        if (work(target) === own)
            return true;
    }
    return false;
}

function problemsOfLink(pool, links, height) {
    const link = links[height];
    const anchor = links[height - 1];
    const plain = height === 1 ? pool.easiest_bits
                               : linkBitsAfter(pool, anchor, links[height - 2]);
    // The tip of a link is its prev, unless that has no more work than the anchor's tip.
    const bits = eased(pool, plain, link.tip_height - anchor.tip_height);
    const total = BigInt(anchor.work) + work(expand(bits));
    const exported = link.credits.map(([script, weight]) => [script, BigInt(weight)]).sort();
    const ids = link.included.map(([id]) => id);
    const rules = [
        ['its height is its place', link.height === height],
        ['it stands on the link before', link.anchor === anchor.id],
        ['its bits follow section 4', link.link_bits === bits],
        ['its work is the sum', BigInt(link.work) === total],
        ['its time is later', link.time > anchor.time],
        ['its tip does not go back', link.tip_height >= anchor.tip_height],
        ['its weight is that of a grain target', isWeightRight(pool, link)],
        ['its credits are those of its grains',
         String(exported) === String(creditsOf(pool, link))],
        ['its grains are ascending', String(ids) === String([...new Set(ids)].sort())],
        ['it holds as many grains as it says', link.grains === ids.length],
    ];
    return rules.filter(([, isMet]) => !isMet).map(([rule]) => `link ${height}: not so: ${rule}`);
}

// Errors in the chain of links; [] for none.
export function problemsOfLinks(pool, links) {
    const seen = new Set();
    const twice = [];
    for (const link of links.slice(1))
        for (const id of [link.id, ...link.included.map(([grain]) => grain)]) {
            if (seen.has(id))
                twice.push(`${id} is credited twice`);
            seen.add(id);
        }
    return [...twice,
            ...links.slice(1).flatMap((_, i) => problemsOfLink(pool, links, i + 1))];
}

// Checks links that are also blocks of the daemon: proof of work of the header, and height of the
// coin's tip (section 6). Returns { problems, seen }; seen is the number of such links.
export async function checkLinkHeaders(daemon, pool, links, algorithm) {
    const problems = [];
    let seen = 0;
    for (const link of links.slice(1)) {
        let known;
        try {
            known = await daemon.rpc.call('getblockheader', reversed(link.id), true);
        } catch {
            continue; // not a block, or an orphaned one
        }
        seen++;
        const header = Buffer.from(
            await daemon.rpc.call('getblockheader', reversed(link.id), false), 'hex');
        const pow = numberOfLe(algorithm === 'scrypt' ? scryptOf(header) : sha256d(header));
        if (pow > expand(link.link_bits))
            problems.push(`link ${link.height} misses its target`);
        const tip = Math.max(links[link.height - 1].tip_height, known.height - 1);
        if (link.tip_height !== tip)
            problems.push(`link ${link.height} has tip ${link.tip_height}, wanted ${tip}`);
    }
    return { problems, seen };
}

// Possible heights of a share's anchor, for a share that the node no longer has: the last link that
// the share's block allows, and earlier ones, since a miner may have used an older job.
function anchorsOf(links, shareId, prevHeight) {
    const own = links.find((link) => link.id === shareId);
    if (own !== undefined)
        return [own.height - 1];
    const lastAt = (height) => links.findLastIndex((link) => link.tip_height <= height);
    const [oldest, newest] = [lastAt(prevHeight - 1) - 1, lastAt(prevHeight)];
    return links.map(({ height }) => height).filter((at) => at >= oldest && at <= newest);
}

// True if the share may be detached, and thus earn no credit.
export function mayBeDetached(links, shareId, prevHeight) {
    return anchorsOf(links, shareId, prevHeight)
        .some((anchor) => isDetached(links, anchor, prevHeight));
}

// Possible heights of the anchor of a block's share: one if the node has the share. On regtest a
// block may be no grain; the node does not store its share then.
async function anchorsOfBlock(asker, links, block, prevHeight) {
    const { id } = block.header;
    const share = await asker.ask('share', { id }).catch((error) => {
        if (!error.message.includes('no share with this id'))
            throw error;
        return null;
    });
    return share === null ? anchorsOf(links, id, prevHeight)
        : links.filter((link) => link.id === share.share_info.anchor).map(({ height }) => height);
}

function listFor(pool, links, block, anchor) {
    const prevHeight = block.height - 1;
    if (isDetached(links, anchor, prevHeight))
        return { kind: 'detached', outputs: [{ script: block.finder, amount: block.reward }] };
    const { payees } = windowOf(pool, links, epochOf(links, anchor, prevHeight));
    const outputs = split(payees, {
        places: Number(pool.outputs), minPayout: BigInt(pool.min_payout),
        r0: subsidy(pool.chain, block.height), reward: block.reward,
        poolId: pool.id, prev: block.prev, ownScript: block.finder,
    });
    const kind = payees.length === 0 ? 'empty window' : 'window';
    return { kind, payees: payees.length, outputs };
}

const textOf = (outputs) => outputs.map(({ script, amount }) => `${script}:${amount}`).join(' ');

// Checks the coinbase of a block from the node's report "blocks". Returns
// { problem, isLost, kind, outputs, payees, fees }; problem is '' if every output is as computed.
// isLost: it cannot be computed, because the block's anchor is no longer in the best chain.
export async function judgeBlock(daemon, asker, pool, links, found) {
    const block = readBlock(await daemon.rpc.blockAt(found.height));
    const coinbase = readPoolCoinbase(block.coinbase, found.height);
    const reward = coinbase.payouts.reduce((sum, { amount }) => sum + amount, 0n);
    const facts = { height: found.height, prev: block.header.prev, reward, finder: found.script };
    const lists = (await anchorsOfBlock(asker, links, block, found.height - 1))
        .map((anchor) => listFor(pool, links, facts, anchor));
    const paid = textOf(coinbase.payouts);
    const right = lists.find(({ outputs }) => textOf(outputs) === paid);
    const wanted = lists.map(({ outputs }) => textOf(outputs)).join(' or ');
    const problem = reversed(block.header.id) !== found.id ? 'another block is at its height'
        : right === undefined ? `it pays ${paid}, wanted ${wanted}` : '';
    return {
        problem, isLost: lists.length === 0, block, coinbase, outputs: coinbase.payouts.length,
        kind: right?.kind, payees: right?.payees ?? 0,
        fees: reward - subsidy(pool.chain, found.height),
    };
}

// Ids of all shares that the node has, credited by its best chain or loose. The loose ones are read
// first: a link that arrives between the two requests credits some of them.
export async function heldShares(node) {
    const loose = await node.report('loose');
    const credits = await node.report('credits');
    const credited = credits.links.flatMap((link) =>
        [link.id, ...link.included.map(([id]) => id)]);
    if (!loose.is_complete)
        throw new Error('there are too many loose shares for one document');
    return {
        links: credits.links,
        credited: new Set(credited),
        all: new Set([...credited, ...loose.shares.map(([id]) => id)]),
    };
}

// The hardest link target. A share that meets it is a grain on any link and with any grain shift,
// because grain targets are never below link targets.
export function surelyGrain(links) {
    return links.map((link) => expand(link.link_bits))
        .reduce((least, target) => (target < least ? target : least));
}

// '' if two nodes export the same data; credits within a link have no order.
export function firstDifference(links, others) {
    const asText = (name, value) => JSON.stringify(name === 'credits' ? [...value ?? []].sort()
                                                                       : value);
    for (let i = 0; i < Math.max(links.length, others.length); i++)
        for (const [name, value] of Object.entries(links[i] ?? others[i])) {
            const [one, other] = [asText(name, value), asText(name, others[i]?.[name])];
            if (one !== other)
                return `link ${i + 1}, ${name}: ${one} and ${other}`.slice(0, 400);
        }
    return '';
}
