// Kills nodes and daemons while blocks are found, reorganises chains and changes clocks. No block
// and no credited share may be lost, and miners must keep working.
import { Clock } from './lib/clock.mjs';
import { Devchain } from './lib/daemons.mjs';
import { Node } from './lib/shoal.mjs';
import { folder } from './lib/processes.mjs';
import { StratumMiner, timeToFirstJob } from './lib/stratum.mjs';
import { heldShares, mayBeDetached } from './lib/referee.mjs';
import { ADDRESS, known, poolOn } from './lib/scene.mjs';
import { check, checkEqual, checkReached, part, script, sleep, waitFor } from './lib/checks.mjs';

const BITS = '1f07ffff'; // 8 thousand hashes

function newMiner(node, hashesPerSecond = 10000) {
    return new StratumMiner(node.port, { user: ADDRESS, hashesPerSecond, password: 'sd=0.00001' });
}

async function begin(name, options = []) {
    const daemon = await Devchain.make(`${name}-daemon`, ['--bits', BITS, ...options]);
    await daemon.start();
    const node = await Node.make(`${name}-node`, await poolOn(daemon), [daemon.url]);
    return { daemon, node };
}

const blocksOf = async (node) => (await node.report('blocks')).blocks;

const blocksInChain = async (node) => (await blocksOf(node)).filter(({ place }) =>
    place === 'in_chain');

// Whether the daemon has all blocks. Of two found at once only one can be in its chain.
async function hasAll(daemon, blocks) {
    const isKnown = await Promise.all(blocks.map(({ id }) =>
        daemon.rpc.call('getblockheader', id).then(() => true, () => false)));
    return isKnown.every(Boolean);
}

// Accepted grains that are missing. Grains of a detached pool are never credited.
async function lostGrains(node, miner) {
    const { all, links } = await heldShares(node);
    return known(miner)
        .filter(({ id, prevHeight }) => !all.has(id) && !mayBeDetached(links, id, prevHeight))
        .map(({ id }) => id);
}

// The daemon stores its chain in memory only, so killing it loses every block.
async function daemonLosesBlocks() {
    const { daemon, node } = await begin('lost');
    await node.start();
    const miner = newMiner(node);
    const run = miner.run();
    await waitFor('two blocks', 120, async () => (await blocksInChain(node)).length >= 2);
    miner.isPaused = true;
    await miner.allAnswered();
    miner.stop();
    await run;
    await node.waitForFates();
    const found = await blocksInChain(node);
    await daemon.process.kill();
    await daemon.start();
    const said = await node.logged({ event: 'submitting a found block again' }, 60);
    checkEqual('lost blocks: the node says why it sends them again', said.reason,
               "not on the daemon's chain");
    await checkReached(`lost blocks: ${found.length} blocks that a killed daemon has lost are in ` +
        'its chain again', 60, async () => (await hasAll(daemon, found)) &&
        (await blocksInChain(node)).length === found.length);
}

// Kills the node with SIGKILL at random moments while blocks are found.
async function nodeIsKilled() {
    const rounds = 8;
    const { daemon, node } = await begin('killed');
    node.launch();
    await timeToFirstJob(node.port, ADDRESS, 20);
    const miner = newMiner(node);
    const run = miner.run();
    for (let i = 0; i < rounds; i++) {
        await sleep(500 + 2500 * Math.random());
        await node.process.kill();
        node.launch();
        await timeToFirstJob(node.port, ADDRESS, 20);
    }
    await waitFor('blocks', 120, async () => (await blocksOf(node)).length >= 3);
    miner.isPaused = true;
    await sleep(1500); // time for pending answers
    await node.process.kill();
    miner.stop();
    await run;
    await node.start();
    const lost = await lostGrains(node, miner);
    check(`killed node: all ${known(miner).length} grains that were accepted are there after ` +
          `${rounds + 1} times kill -9`, lost.length === 0 && known(miner).length > 20,
          `lost ${lost.join()}`);
    const blocks = await blocksOf(node);
    check(`killed node: the daemon has each of the ${blocks.length} blocks that it found`,
          await hasAll(daemon, blocks));
    const height = await daemon.rpc.call('getblockcount');
    check('killed node: and its ledger has all but those of the last moment before a kill',
          blocks.length >= height - rounds, `${blocks.length} of ${height}`);
}

async function daemonReorganises() {
    const { daemon, node } = await begin('reorg', ['--data', folder('reorg-coin')]);
    await node.start();
    const miner = newMiner(node);
    const run = miner.run();
    await waitFor('four blocks', 90, async () => (await blocksInChain(node)).length >= 4);
    miner.isPaused = true;
    await sleep(500);
    await daemon.process.kill();
    await daemon.start();
    await daemon.rpc.call('devreorg', 3);
    await checkReached('reorganisation: three blocks of a restarted daemon count as orphaned', 60,
        async () => (await blocksOf(node)).filter(({ place }) => place === 'orphaned').length >= 3);
    miner.isPaused = false;
    const tip = await daemon.rpc.call('getblockcount');
    await checkReached('reorganisation: and the next one is found on the new branch', 60,
        async () => (await daemon.rpc.call('getblockcount')) > tip);
    miner.stop();
    await run;
}

async function clockJumps() {
    const { daemon, node } = await begin('clock');
    const clock = await Clock.make('jumping', '+0');
    node.through = clock.through;
    await node.start();
    const miner = newMiner(node);
    const run = miner.run();
    await waitFor('a first block', 120, async () => (await blocksOf(node)).length >= 1);
    for (const [offset, name] of [['+3600', 'an hour forward'], ['+0', 'an hour back']]) {
        clock.set(offset);
        await sleep(1000);
        const shares = known(miner).length;
        const height = await daemon.rpc.call('getblockcount');
        await checkReached(`clock: ${name}, and shares are accepted`, 40, () =>
            known(miner).length > shares + 5);
        await checkReached(`clock: ${name}, and blocks are found`, 60, async () =>
            (await daemon.rpc.call('getblockcount')) > height);
    }
    miner.isPaused = true;
    await sleep(1500);
    const lost = await lostGrains(node, miner);
    check(`clock: all ${known(miner).length} grains are there`, lost.length === 0,
          `lost ${lost.join()}`);
    miner.stop();
    await run;
}

await script('crashes', async () => {
    await Promise.all([
        part('lost blocks', daemonLosesBlocks),
        part('killed node', nodeIsKilled),
        part('reorganisation', daemonReorganises),
        part('clock', clockJumps),
    ]);
});
