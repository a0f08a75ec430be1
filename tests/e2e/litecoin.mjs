// Mines scrypt blocks on Litecoin Core (regtest), before and after the activation of MWEB. Five
// miners share three coinbase outputs, so payouts are drawn by lot. Meanwhile the chain is
// reorganised, the daemon is killed before it has written its last blocks, and the node is killed
// once. The last parts test a template with too little room for a large coinbase, and a second
// daemon that receives its blocks through the pool.
import { Cluster } from './lib/cluster.mjs';
import { Litecoind } from './lib/daemons.mjs';
import { Run } from './lib/run.mjs';
import { CpuMiner } from './lib/miner.mjs';
import { newPool } from './lib/shoal.mjs';
import { check, checkEqual, checkReached, script, sleep, waitFor } from './lib/checks.mjs';

const BLOCKS_BEFORE = 6;
const BLOCKS = 20; // with MWEB, as on the live chain
const MWEB_HEIGHT = 432; // of litecoind's regtest

// Sends coins to an MWEB address of the daemon's own wallet, from its MWEB balance if sufficient.
async function sendToMweb(rpc, amount) {
    await rpc.call('sendtoaddress', await rpc.call('getnewaddress', '', 'mweb'), amount);
}

// Mines up to the activation of MWEB while the pool pauses. The first block with MWEB must contain
// a transaction to it, else the daemon gives no template.
async function runAway(run, address) {
    const { rpc } = run.daemon;
    await run.whileAsleep(async () => {
        // In two steps, because a block of the pool may arrive during the first.
        for (const height of [MWEB_HEIGHT - 10, MWEB_HEIGHT - 1])
            await rpc.call('generatetoaddress', height - await rpc.call('getblockcount'), address);
        await sendToMweb(rpc, 10);
    });
    await waitFor('a link after the long pause of the pool', 60, async () =>
        (await run.node.report('status')).tip.block_height >= MWEB_HEIGHT - 1);
}

async function moreBlocks(run, count) {
    await run.waitForBlocks((await run.blocksInChain()).length + count, 40);
}

// Three foreign blocks replace two of the pool.
async function reorganise(run, address) {
    const { rpc } = run.daemon;
    let lost;
    await run.whileAsleep(async () => {
        await sleep(500); // for a share that is still being hashed
        await run.node.waitForFates();
        lost = await rpc.call('getblockhash', await rpc.call('getblockcount') - 1);
        await rpc.call('invalidateblock', lost);
        await rpc.call('generatetoaddress', 3, address);
        await rpc.call('reconsiderblock', lost); // valid, but on the shorter branch
    });
    await checkReached('a block replaced by another branch is reported as orphaned', 20,
        async () => (await run.blocksFound()).find(({ id }) => id === lost).place === 'orphaned');
    await moreBlocks(run, 2);
}

async function areInChain(rpc, blocks) {
    for (const { id } of blocks)
        if ((await rpc.call('getblockheader', id)).confirmations < 1)
            return false;
    return true;
}

// litecoind writes its block index once an hour and forgets the last blocks if killed. Here only
// the node can submit them again.
async function killDaemon(run) {
    const { daemon, node } = run;
    await daemon.rpc.call('gettxoutsetinfo'); // writes everything
    const written = await daemon.rpc.call('getblockcount');
    await run.waitForBlocks((await run.blocksInChain()).length + 3, 40);
    const unwritten = (await run.blocksInChain()).filter(({ height }) => height > written);
    await daemon.process.kill();
    await node.logged({ event: 'coin daemon not usable', problem: 'connection refused' }, 20);
    // The miners pause, so that no new block replaces the old ones.
    await run.whileAsleep(async () => {
        await daemon.start();
        await checkReached(`${unwritten.length} blocks lost by the daemon are submitted again`, 40,
                           async () => unwritten.length > 0 && areInChain(daemon.rpc, unwritten));
    });
    await moreBlocks(run, 2);
}

async function judgeFees(rpc, judged) {
    const wrong = [];
    for (const { found, fees } of judged) {
        const { totalfee } = await rpc.call('getblockstats', found.height, ['totalfee']);
        if (fees !== BigInt(totalfee))
            wrong.push(`block ${found.height}: ${fees}, wanted ${totalfee}`);
    }
    check('coinbases hold the subsidy and exactly the fees, those of MWEB among them',
          wrong.length === 0 && judged.some(({ fees }) => fees > 0n), wrong.join('; '));
}

async function judgeMweb(rpc, judged) {
    const parts = [];
    for (const { found } of judged)
        parts.push((await rpc.call('getblock', found.id)).mweb);
    const filled = parts.filter((mweb) => mweb?.num_kernels > 0);
    const count = parts.filter((mweb) => mweb !== undefined).length;
    check(`${count} blocks with an MWEB part, ${filled.length} of them with transactions there`,
          count >= BLOCKS && count < judged.length && filled.length >= 2);
}

// Five transactions that use up the signature checks of a block, except those of the coinbase.
async function fillBlock(rpc, address) {
    const { pubkey } = await rpc.call('getaddressinfo', address);
    const count = 197;
    const output = `204e000000000000255121${pubkey}51ae`; // 20,000 satoshi, one key of one
    const body = `0200000000${count.toString(16)}${output.repeat(count)}00000000`;
    for (let i = 0; i < 5; i++) {
        const { hex } = await rpc.call('fundrawtransaction', body,
                                       { feeRate: 0.01, lockUnspents: true }, false);
        const signed = await rpc.call('signrawtransactionwithwallet', hex);
        await rpc.call('sendrawtransaction', signed.hex, 0);
    }
}

// The daemon adds new transactions to its template after five seconds at the earliest.
async function fullTemplate(rpc) {
    const { length } = await rpc.call('getrawmempool');
    return waitFor('a template with all transactions and the one for MWEB', 20, async () => {
        const template = await rpc.call('getblocktemplate', { rules: ['segwit', 'mweb'] });
        return template.transactions.length === length + 1 ? template : null;
    });
}

// A second daemon with the same chain that receives new blocks only from its own node.
async function copyOf(daemon) {
    const copy = await Litecoind.make('litecoind-copy');
    await copy.start();
    const height = await daemon.rpc.call('getblockcount');
    for (let i = 1; i <= height; i++)
        await copy.rpc.call('submitblock', await daemon.rpc.blockAt(i));
    return copy;
}

// Two nodes with a daemon each. Every block is a grain, because nodes relay no other blocks.
async function startPair(daemon, copy) {
    const pool = await newPool('litecoin-pair', {
        chain: daemon.chain, daemon: daemon.url, ...daemon.flags, 'link-spacing': 1,
        'easiest-bits': '207fffff', 'grains-per-link': 1000, outputs: 1000 });
    const pair = new Cluster('litecoin-pair', daemon, pool);
    await pair.start(1);
    pair.daemon = copy;
    await pair.start(2);
    await waitFor('the second node to serve miners', 30, async () =>
        (await pair.nodes[1].report('status')).job !== null);
    return pair.nodes;
}

// The node must drop one transaction, but neither the last, which represents MWEB, nor the
// cheapest, whose output the last one spends.
async function makeRoom(daemon, address) {
    const { rpc } = daemon;
    const copy = await copyOf(daemon);
    await fillBlock(rpc, address);
    await rpc.call('settxfee', 0.0001);
    await sendToMweb(rpc, 100);
    const template = await fullTemplate(rpc);
    const [node] = await startPair(daemon, copy);
    const miner = new CpuMiner('litecoin-pair-miner', node.port, [address], 2, ['--scrypt']);
    const { id } = await waitFor('the next block', 20, async () =>
        (await node.report('blocks')).blocks.find(({ height, place }) =>
            height === template.height && place === 'in_chain'));
    await miner.process.stop();
    const block = await rpc.call('getblock', id);
    checkEqual('a block without the transaction that would leave no room for its coinbase',
               block.nTx, template.transactions.length);
    checkEqual('what goes to MWEB is in it', block.mweb.num_kernels, 1);
    await checkReached('another node has brought it whole to its own daemon', 20, async () =>
        (await copy.rpc.call('getblock', id)).nTx === block.nTx);
}

await script('litecoin', async () => {
    const daemon = await Litecoind.make('litecoind');
    await daemon.start();
    const { rpc } = daemon;
    await rpc.call('createwallet', '');
    const address = await rpc.call('getnewaddress');
    await rpc.call('generatetoaddress', 1, address); // ends initialblockdownload
    const run = new Run(daemon, {
        algorithm: 'scrypt', hashrate: 5, notedHashrate: 1,
        pool: { 'link-spacing': 1, 'half-life': 60, 'easiest-bits': '203fffff',
                'grains-per-link': 4, outputs: 3, 'min-payout': 100000000,
                'window-multiple': 20000 },
    });
    await run.begin();
    run.startMiners();
    await run.waitForBlocks(BLOCKS_BEFORE, 40);
    await runAway(run, address);
    const before = (await run.blocksInChain()).length;
    await run.waitForBlocks(before + 4, 40);
    await reorganise(run, address);
    await sendToMweb(rpc, 1);
    await rpc.call('sendtoaddress', address, 1);
    await killDaemon(run);
    await run.killNode(1);
    await run.waitForBlocks(before + BLOCKS, 40);
    await run.waitForLinks();
    const isDrawn = ({ payees, outputs }) => payees > 3 && outputs === 3;
    await run.waitForPayout('a block that pays three of more payees', isDrawn);
    await run.stopMiners();
    await run.judgeLinks();
    const judged = await run.judgeBlocks(BLOCKS + BLOCKS_BEFORE);
    check('lots were drawn: blocks that pay three of five', judged.some(isDrawn));
    checkEqual('no coinbase has more outputs than the pool allows',
               Math.max(...judged.map(({ outputs }) => outputs)), 3);
    await judgeFees(rpc, judged);
    await judgeMweb(rpc, judged);
    const { daemons: [{ has_longpoll: hasLongpoll }] } = await run.node.report('daemons');
    check('the daemon tells of new blocks by long-poll', hasLongpoll);
    run.sayJobTimes();
    await makeRoom(daemon, address);
});
