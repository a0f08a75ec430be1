// Nodes catch up while their pool mines. Three nodes mine on Litecoin Core (regtest) with the
// grains that `pool new` chooses; one joins late, and one returns. Every coinbase must equal the
// independent calculation, and no node may be banned.
//
// With SHOAL_RELEASED=PATH, that program and this build also share a pool of version 2, and each
// catches up from the other.
import { Asker } from './lib/asker.mjs';
import { Cluster } from './lib/cluster.mjs';
import { Devchain, Litecoind } from './lib/daemons.mjs';
import { CpuMiner } from './lib/miner.mjs';
import { judgeBlock, linksOf, problemsOfLinks } from './lib/referee.mjs';
import { newPool } from './lib/shoal.mjs';
import { check, checkEqual, checkReached, part, script, skip, waitFor } from './lib/checks.mjs';

const LINKS_AWAY = 8; // that a node misses

const heightOf = async (node) => (await node.report('status')).tip.height;
const isInChain = ({ place }) => place === 'in_chain' || place === 'mature';

async function waitForMoreLinks(node, count) {
    const height = await heightOf(node) + count;
    await waitFor(`link ${height}`, 120, async () => await heightOf(node) >= height);
}

// Starts a node that is behind its peer, and waits until it has caught up.
async function catchUp(what, node, peer) {
    const height = await heightOf(peer);
    node.launch();
    await checkReached(`${what} reaches link ${height} and serves miners`, 60, async () => {
        const { tip, job } = await node.report('status');
        return tip.height >= height && job !== null;
    });
}

// Stops a node while its peer finds more links, then lets it catch up.
async function leaveAndReturn(what, node, peer) {
    node.earlier = [...node.earlier ?? [], node.process];
    checkEqual(`${node.name} stops`, (await node.process.stop()).code, 0);
    await waitForMoreLinks(peer, LINKS_AWAY);
    await catchUp(what, node, peer);
}

// The results of judgeBlock for the blocks of a node that are in the coin's chain.
async function judgedBlocks(cluster, node) {
    const blocks = (await node.report('blocks')).blocks.filter(isInChain);
    const links = linksOf(cluster.pool, await node.report('credits'));
    const asker = new Asker(node);
    const judged = [];
    try {
        for (const found of blocks)
            judged.push(await judgeBlock(cluster.daemon, asker, cluster.pool, links, found));
    } finally {
        asker.close();
    }
    return judged;
}

// Mines until each of these nodes has found a block that pays this many miners, then checks all.
async function judgePool(cluster, mining) {
    for (const node of mining)
        await checkReached(`a block of ${node.name} pays ${mining.length} miners`, 180, async () =>
            (await judgedBlocks(cluster, node)).some(({ outputs }) => outputs === mining.length));
    await cluster.stopMiners();
    await checkReached('all nodes have the same tip', 30, () => cluster.waitForOneTip(30));
    const judged = [];
    for (const node of cluster.nodes) {
        const problems = problemsOfLinks(cluster.pool,
                                         linksOf(cluster.pool, await node.report('credits')));
        check(`the chain of ${node.name} follows the protocol`, problems.length === 0,
              problems.slice(0, 3).join('; '));
        judged.push(...await judgedBlocks(cluster, node));
    }
    // A block on a link that lost cannot be computed from the best chain.
    const known = judged.filter(({ isLost }) => !isLost);
    const wrong = known.map(({ problem }) => problem).filter((problem) => problem !== '');
    check(`${known.length} of ${judged.length} coinbases can be computed, and all are right`,
          known.length > judged.length / 2 && wrong.length === 0, wrong.slice(0, 2).join('; '));
    const runs = cluster.nodes.flatMap((node) => [...node.earlier ?? [], node.process]);
    const bans = runs.flatMap((run) => run.events()).filter(({ event }) => event === 'peer banned');
    check('no node was banned', bans.length === 0, JSON.stringify(bans));
    await checkReached('all nodes are connected', 30, async () =>
        (await cluster.neighbours()).every(({ size }) => size >= 1));
}

// On regtest every second hash is a block, and so is every grain. Harder links would come after
// more than five blocks, so the easiest link is every second block.
async function threeOnLitecoin() {
    const daemon = await Litecoind.make('litecoind');
    await daemon.start();
    const pool = await newPool('three', {
        chain: daemon.chain, daemon: daemon.url, ...daemon.flags, 'link-spacing': 1,
        'easiest-bits': '203fffff' });
    checkEqual('the pool has version 3 and the grains of scrypt chains',
               `${pool.version} ${pool.grains_per_link} ${pool.body_grains_max}`, '3 16 128');
    const cluster = new Cluster('three', daemon, pool);
    const mineBehind = (i) => cluster.miners.push(new CpuMiner(`three-miner-${i + 1}`,
        cluster.nodes[i].port, [cluster.users[i].address], 2, ['--scrypt']));
    const first = await cluster.add();
    // The first block ends initialblockdownload.
    await daemon.rpc.call('generatetoaddress', 1, cluster.users[0].address);
    await first.start();
    cluster.seed = (await first.report('dht')).own.seed;
    const second = await cluster.add();
    await second.start(60);
    [0, 1].forEach(mineBehind);
    await waitForMoreLinks(first, LINKS_AWAY);
    await catchUp('a node that joins late', await cluster.add(), first);
    mineBehind(2);
    await leaveAndReturn('a node that returns', second, first);
    await judgePool(cluster, cluster.nodes);
}

async function withRelease(program) {
    const daemon = await Devchain.make('mixed-daemon', ['--hashrate', '500k', '--spacing', '2.5']);
    await daemon.start();
    const pool = await newPool('mixed', {
        chain: daemon.chain, daemon: daemon.url, version: 2, 'link-spacing': 1, 'half-life': 60,
        'easiest-bits': '1e200000', 'grains-per-link': 20 });
    const cluster = new Cluster('mixed', daemon, pool);
    const old = await cluster.add({ program });
    await old.start();
    cluster.seed = (await old.report('dht')).own.seed;
    cluster.mineBehind(0, 250000);
    await waitForMoreLinks(old, LINKS_AWAY);
    const current = await cluster.add();
    await catchUp('this build, which joins the release,', current, old);
    cluster.mineBehind(1, 250000);
    await leaveAndReturn('this build, which returns to the release,', current, old);
    cluster.seed = (await current.report('dht')).own.seed;
    Object.assign(old.flags, { found: 0, seed: cluster.seed });
    await leaveAndReturn('the release, which returns to this build,', old, current);
    await old.process.stop();
    await catchUp('the release, which joins this build,', await cluster.add({ program }), current);
    old.earlier.push(old.process);
    await catchUp('the first node of the release', old, current);
    await judgePool(cluster, [old, current]);
}

await script('catching_up', async () => {
    await part('three nodes on Litecoin', threeOnLitecoin);
    if (process.env.SHOAL_RELEASED)
        await part('with an earlier release', () => withRelease(process.env.SHOAL_RELEASED));
    else
        skip('a pool with an earlier release', 'SHOAL_RELEASED is not set');
});
