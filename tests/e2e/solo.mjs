// Solo miners beside a miner of the pool, on one port: the daemon accepts the blocks of all, each
// block pays exactly its miner or the pool's payees, and other nodes know only the pool's. The same
// after a kill of the node, and on the auxiliary chain.
import { addressOf } from './lib/addresses.mjs';
import { Asker } from './lib/asker.mjs';
import { heightPush, readBlock } from './lib/block.mjs';
import { Cluster } from './lib/cluster.mjs';
import { Devchain } from './lib/daemons.mjs';
import { CpuMiner } from './lib/miner.mjs';
import { auxBlocksAbove } from './lib/merged.mjs';
import { judgeBlock, linksOf } from './lib/referee.mjs';
import { Node, newPool } from './lib/shoal.mjs';
import { check, checkEqual, checkReached, script, waitFor } from './lib/checks.mjs';

const HASHRATE = 150000; // of each miner
const BLOCKS = 2;        // of each miner before the kill, and of each after it
const SETTLED = 8;       // blocks of the pool until its payouts are shared

function isInChain({ place }) {
    return place === 'in_chain' || place === 'mature';
}

class Scene {
    async start() {
        this.daemon = await Devchain.make('solo', ['--hashrate', '450k', '--spacing', '2']);
        await this.daemon.start();
        const pool = await newPool('solo', { chain: this.daemon.chain, daemon: this.daemon.url,
            'link-spacing': 1, 'half-life': 60, 'easiest-bits': '1e400000',
            'grains-per-link': 50 });
        this.cluster = new Cluster('solo', this.daemon, pool);
        await this.cluster.start(2);
        [this.node, this.peer] = this.cluster.nodes;
        this.pool = this.mine('pool', ['--password', 'd=0.00001']);
        this.solo = this.mine('alone', ['--password', 'solo,d=0.00001']);
        this.second = this.mine('v2', ['--v2', '--extended'], '+solo=100,d=0.00001');
    }

    mine(name, options, more = '') {
        const owner = addressOf(this.daemon.chain, 'p2wpkh', `solo ${name}`);
        const miner = new CpuMiner(`solo-${name}`, this.node.port,
                                   [`${owner.address}.${name}${more}`], HASHRATE, options);
        return { ...owner, miner };
    }

    async ask(node, command, parameters) {
        const asker = new Asker(node);
        try {
            return await asker.ask(command, parameters);
        } finally {
            asker.close();
        }
    }

    async blocksOf({ address }) {
        const { blocks } = await this.ask(this.node, 'blocks', { limit: 500 });
        return blocks.filter((block) => block.address === address && isInChain(block));
    }

    // Each miner finds this number of blocks from now on.
    async findBlocks(count) {
        const owners = [this.pool, this.solo, this.second];
        const before = await Promise.all(owners.map((owner) => this.blocksOf(owner)));
        await waitFor(`${count} more blocks of each miner`, 100, async () =>
            (await Promise.all(owners.map((owner) => this.blocksOf(owner))))
                .every((blocks, i) => blocks.length >= before[i].length + count));
    }

    async stopMiners() {
        for (const { miner } of [this.pool, this.solo, this.second])
            await miner.process.stop();
    }

    async stop() {
        await Promise.all(this.cluster.nodes.map(({ process }) => process.stop()));
    }
}

// What is wrong with the coinbase of a solo block; '' if it pays only its miner.
async function soloProblem({ daemon }, owner, found) {
    const { coinbase, header } = readBlock(await daemon.rpc.blockAt(found.height));
    const push = heightPush(found.height);
    const paid = coinbase.outputs.filter(({ amount }) => amount > 0n);
    const [input] = coinbase.inputs;
    const rules = [
        [Buffer.from(header.id, 'hex').reverse().toString('hex') === found.id, 'in the chain'],
        [paid.length === 1 && paid[0].script === owner.script, 'one payout, to its miner'],
        [String(paid[0]?.amount) === String(found.value_sats), 'the whole value'],
        [input.script.subarray(push.length, push.length + 5).toString('latin1') === '\x04solo',
         'named solo'],
        [coinbase.outputs.every(({ script: hex }) => !hex.startsWith('6a3053484c31')), 'no share'],
    ];
    return rules.filter(([isMet]) => !isMet)
        .map(([, rule]) => `block ${found.height} is not so: ${rule}`).join('; ');
}

async function judgeSolo(scene, owner, name) {
    const blocks = await scene.blocksOf(owner);
    const problems = await Promise.all(blocks.map((block) => soloProblem(scene, owner, block)));
    const wrong = problems.filter((problem) => problem !== '');
    check(`${blocks.length} solo blocks of the ${name} miner pay only this miner, and all of it`,
          blocks.length >= 2 * BLOCKS && wrong.length === 0 &&
          blocks.every(({ is_solo: isSolo }) => isSolo), wrong[0]);
    const { payments } = await scene.ask(scene.node, 'payments',
                                         { address: owner.address, limit: 500 });
    checkEqual(`they are the payments of the ${name} miner`,
               payments.map(({ height, amount_sats: sats }) => `${height} ${sats}`).join(', '),
               blocks.map(({ height, value_sats: sats }) => `${height} ${sats}`).join(', '));
}

async function judgePool(scene) {
    const { node, daemon, cluster } = scene;
    const links = linksOf(cluster.pool, await node.report('credits'));
    const blocks = await scene.blocksOf(scene.pool);
    const asker = new Asker(node);
    const judged = [];
    for (const block of blocks)
        judged.push(await judgeBlock(daemon, asker, cluster.pool, links, block));
    asker.close();
    const wrong = judged.filter(({ problem, isLost }) => problem !== '' && !isLost);
    check(`${judged.length} blocks of the pool miner pay the pool's payees`,
          judged.some(({ kind }) => kind === 'window') && wrong.length === 0, wrong[0]?.problem);
    const solo = new Set([scene.solo.script, scene.second.script]);
    check('solo work earns no credit in the pool', links.every(({ credits }) =>
        credits.every(([hex]) => !solo.has(hex))));
}

async function judgePeer(scene) {
    const known = await scene.ask(scene.peer, 'payouts_history', { limit: 100 });
    const ids = new Set(known.blocks.map(({ id }) => id));
    const solo = [...await scene.blocksOf(scene.solo), ...await scene.blocksOf(scene.second)];
    check('another node counts the pool\'s blocks, and no solo block',
          ids.size > 0 && solo.every(({ id }) => !ids.has(id)));
}

// A solo miner of a pool with merged mining also owns its blocks of the auxiliary chain.
async function judgeMerged() {
    const daemon = await Devchain.make('solo-parent',
                                       ['--scrypt', '--hashrate', '2000', '--spacing', '5']);
    const aux = await Devchain.make('solo-aux', ['--aux', '--hashrate', '2000', '--spacing', '2']);
    await Promise.all([daemon.start(), aux.start()]);
    const pool = await newPool('solo-merged', { chain: daemon.chain, daemon: daemon.url,
        'aux-chain': aux.chain, 'link-spacing': 1, 'half-life': 60, 'easiest-bits': '1f0fffff',
        'grains-per-link': 50 });
    const node = await Node.make('solo-merged', pool, [daemon.url], { 'aux-daemon': aux.url });
    await node.start();
    const own = addressOf(daemon.chain, 'p2wpkh', 'solo merged');
    const doge = addressOf('devchain', 'p2pkh', 'solo merged');
    const miner = new CpuMiner('solo-merged', node.port, [own.address], 2000,
        ['--scrypt', '--doge', doge.address, '--password', 'solo,d=0.01']);
    await waitFor('auxiliary blocks of a solo miner', 60, async () =>
        await aux.rpc.call('getblockcount') >= BLOCKS);
    await miner.process.stop();
    const blocks = await auxBlocksAbove(aux.rpc, 0);
    const other = blocks.find(({ outputs }) =>
        outputs.length !== 1 || !outputs[0].startsWith(`${doge.script}:`));
    check(`${blocks.length} auxiliary blocks pay only the solo miner`, other === undefined,
          JSON.stringify(other));
    await node.process.stop();
}

await script('solo', async () => {
    const scene = new Scene();
    await scene.start();
    await waitFor('shared payouts', 100, async () =>
        (await scene.node.report('status')).job.is_solo === false &&
        await scene.daemon.rpc.call('getblockcount') > SETTLED);
    await scene.findBlocks(BLOCKS);
    await scene.node.process.kill();
    await scene.node.start();
    await scene.findBlocks(BLOCKS);
    await scene.stopMiners();
    await checkReached('the daemon has answered for each block', 20, () =>
        scene.node.waitForFates());
    await judgeSolo(scene, scene.solo, 'V1');
    await judgeSolo(scene, scene.second, 'V2');
    await judgePool(scene);
    await judgePeer(scene);
    await scene.stop();
    await judgeMerged();
});
