// Checks a node independently, from its exported data and the coin daemon's: links, credits, the
// coinbase of every block, and that no accepted share is missing.
import { eased, expand, epochOf, grainTarget, isDetached, levelOf, linkBitsAfter, split, subsidy,
         tipLevel, windowOf, work } from './payout.mjs';
import { Asker } from './asker.mjs';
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
    const bits = eased(pool, plain, tipLevel(link) - tipLevel(anchor));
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

function listFor(pool, links, block, anchor) {
    const prevLevel = levelOf(block.height - 1, block.fastAbove);
    if (isDetached(links, anchor, prevLevel))
        return { payees: 0, outputs: [{ script: block.finder, amount: block.reward }] };
    const { payees } = windowOf(pool, links, epochOf(links, anchor, prevLevel));
    const outputs = split(payees, {
        places: Number(pool.outputs), minPayout: BigInt(pool.min_payout),
        r0: subsidy(pool.chain, block.height, block.fastAbove), reward: block.reward,
        poolId: pool.id, prev: block.prev, ownScript: block.finder,
    });
    return { payees: payees.length, outputs };
}

const textOf = (outputs) => outputs.map(({ script, amount }) => `${script}:${amount}`).join(' ');

// Checks the coinbase of a block from the node's report "blocks". Returns { problem, block,
// coinbase, outputs, payees, fees }; problem is '' if every output is as computed.
export async function judgeBlock(daemon, asker, pool, links, found) {
    const block = readBlock(await daemon.rpc.blockAt(found.height));
    const hasAux = (pool.aux_chain ?? 'none') !== 'none';
    const fastAbove = links.at(-1).fast_above;
    const coinbase = readPoolCoinbase(block.coinbase, found.height, hasAux,
                                      found.height > fastAbove);
    const reward = coinbase.payouts.reduce((sum, { amount }) => sum + amount, 0n);
    const facts = { height: found.height, prev: block.header.prev, reward, finder: found.script,
                    fastAbove };
    const { share_info: { anchor } } = await asker.ask('share', { id: block.header.id });
    const { outputs, payees } = listFor(pool, links, facts,
                                        links.find(({ id }) => id === anchor).height);
    const [paid, wanted] = [textOf(coinbase.payouts), textOf(outputs)];
    const problem = reversed(block.header.id) !== found.id ? 'another block is at its height'
        : paid !== wanted ? `it pays ${paid}, wanted ${wanted}` : '';
    return { problem, block, coinbase, outputs: coinbase.payouts.length, payees,
             fees: reward - subsidy(pool.chain, found.height, fastAbove) };
}

// Judges each block that the node has found.
export async function judgeFound(daemon, node, pool, links) {
    const asker = new Asker(node);
    const judged = [];
    await node.waitForFates();
    for (const found of (await node.report('blocks')).blocks)
        judged.push(await judgeBlock(daemon, asker, pool, links, found));
    asker.close();
    return judged;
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
