// Mines scrypt blocks on Litecoin Core (regtest), before and after the activation of MWEB. Five
// miners share three coinbase outputs, so payouts are drawn by lot. Meanwhile the chain is
// reorganised, and the daemon is killed before it has written its last blocks. Further parts: a
// template with too little room for a large coinbase, a second daemon that receives its blocks
// through the pool, blocknotify, and lcoin, a light daemon without MWEB and batched calls.
import { join } from 'node:path';
import { addressOf } from './lib/addresses.mjs';
import { reversed } from './lib/bytes.mjs';
import { WAIT_S, check, checkEqual, checkReached, part, script, waitFor } from './lib/checks.mjs';
import { Cluster } from './lib/cluster.mjs';
import { Lcoin, Litecoind, activateMweb, sendToMweb } from './lib/daemons.mjs';
import { BIN, folder, quoted } from './lib/processes.mjs';
import { Rig, steadyPool } from './lib/rig.mjs';
import { Run } from './lib/run.mjs';

const BLOCKS_BEFORE = 12; // before MWEB
const ORPHANS = 2;

// Foreign blocks replace the last ones of the pool.
async function reorganise(run, address) {
    const { rpc } = run.daemon;
    const lost = await rpc.call('getblockhash', await rpc.call('getblockcount') - ORPHANS + 1);
    await rpc.call('invalidateblock', lost);
    await rpc.call('generatetoaddress', ORPHANS + 1, address);
    await rpc.call('reconsiderblock', lost); // valid, but on the shorter branch
    await checkReached('a block replaced by another branch is reported as orphaned', WAIT_S,
        async () => (await run.blocksFound()).find(({ id }) => id === lost).place === 'orphaned');
}

// litecoind writes its block index once an hour and forgets the last blocks if killed. Here only
// the node can submit them again.
async function killDaemon(run) {
    const { daemon, node } = run;
    await daemon.rpc.call('gettxoutsetinfo'); // writes everything
    await run.mine(3);
    const best = await daemon.rpc.call('getbestblockhash');
    await daemon.process.kill();
    await node.logged({ event: 'coin daemon not usable', problem: 'connection refused' });
    await daemon.start();
    await checkReached('blocks that the daemon has lost are submitted again', WAIT_S, async () =>
        await daemon.rpc.call('getbestblockhash') === best);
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
          count === judged.length - BLOCKS_BEFORE && filled.length >= 2);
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

// The daemon reuses a template for five seconds by its own clock.
async function fullTemplate(rpc) {
    await rpc.call('setmocktime', Math.floor(Date.now() / 1000) + 10);
    const template = await rpc.call('getblocktemplate', { rules: ['segwit', 'mweb'] });
    await rpc.call('setmocktime', 0);
    checkEqual('the template has all transactions and the one for MWEB',
               template.transactions.length, (await rpc.call('getrawmempool')).length + 1);
    return template;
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

// Two nodes with a daemon each.
async function startPair(daemon, copy) {
    const pool = await steadyPool('litecoin-pair', daemon,
                                  { 'easiest-bits': '200fffff', outputs: 1000 });
    const pair = new Cluster('litecoin-pair', daemon, pool);
    await pair.start(1);
    pair.daemon = copy;
    await pair.start(2);
    await pair.nodes[1].waitForJob();
    return pair;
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
    const { nodes: [node], pool } = await startPair(daemon, copy);
    const rig = await Rig.connect(node, pool, { user: address });
    const id = reversed((await rig.block()).id);
    const block = await rpc.call('getblock', id);
    checkEqual('a block without the transaction that would leave no room for its coinbase',
               block.nTx, template.transactions.length);
    checkEqual('what goes to MWEB is in it', block.mweb.num_kernels, 1);
    await checkReached('another node has brought it whole to its own daemon', WAIT_S, async () =>
        (await copy.rpc.call('getblock', id)).nTx === block.nTx);
}

// A block of Litecoin needs the transaction for MWEB, which only a template has.
async function waitForTemplate({ daemon, node, rigs: [rig] }, proxy, address) {
    const { prev } = await rig.update();
    proxy.hold();
    const [tip] = await daemon.rpc.call('generatetoaddress', 1, address);
    await waitFor('the node to learn of the block', WAIT_S, async () =>
        (await node.ask('daemons')).daemons[0].tip === tip);
    checkEqual('no work on a new block without its template', (await node.ask('status')).job.prev,
               prev);
    proxy.release();
    await checkReached('work with the template', WAIT_S, () => rig.job.prev === reversed(tip));
}

// The node has no long-poll, and polls only every 30 seconds.
async function followBlocknotify({ daemon, rigs: [rig] }, address) {
    await rig.update();
    for (const number of ['first', 'second', 'third']) {
        const [tip] = await daemon.rpc.call('generatetoaddress', 1, address);
        await checkReached(`work on the ${number} block that blocknotify reports`, 15,
                           () => rig.job.prev === reversed(tip));
    }
}

async function judgeBlocks(run) {
    const { rpc } = run.daemon;
    const judged = await run.judge(ORPHANS);
    check('lots were drawn: blocks that pay three of five',
          judged.some(({ payees, outputs }) => payees === 5 && outputs === 3));
    checkEqual('no coinbase has more outputs than the pool allows',
               Math.max(...judged.map(({ outputs }) => outputs)), 3);
    await judgeFees(rpc, judged);
    await judgeMweb(rpc, judged);
}

async function mineOnLitecoinCore() {
    const daemon = await Litecoind.make('litecoind');
    await daemon.start();
    const { rpc } = daemon;
    await rpc.call('createwallet', '');
    const address = await rpc.call('getnewaddress');
    await rpc.call('generatetoaddress', 1, address); // ends initialblockdownload
    const run = await Run.begin(daemon, { outputs: 3, 'min-payout': 100000000,
                                          'window-multiple': 80000 });
    await run.mine(BLOCKS_BEFORE);
    check('the daemon reports new blocks by long-poll',
          (await run.node.ask('daemons')).daemons[0].has_longpoll);
    await activateMweb(rpc, address, 10);
    await run.mine(6);
    await reorganise(run, address);
    await sendToMweb(rpc, 1);
    await rpc.call('sendtoaddress', address, 1);
    await run.mine(2);
    await killDaemon(run);
    await run.mine(2);
    await judgeBlocks(run);
    await run.withProxy((proxy) => waitForTemplate(run, proxy, address));
    await part('a full template', () => makeRoom(daemon, address));
}

async function mineWithBlocknotify() {
    const name = 'litecoind-blocknotify';
    const data = folder(`${name}-node-data`);
    const command = `${quoted(join(BIN, 'shoal'))} new-block %s --data ${quoted(data)}`;
    const daemon = await Litecoind.make(name, [`-blocknotify=${command}`]);
    await daemon.start();
    const { address } = addressOf(daemon.chain, 'p2wpkh', 'outside the pool');
    await daemon.rpc.call('generatetoaddress', 1, address);
    const run = await Run.begin(daemon, {});
    await run.withProxy(() => followBlocknotify(run, address),
                        { hasLongpoll: false, pollSeconds: 30 });
}

async function mineOnLcoin() {
    const daemon = await Lcoin.make('lcoin');
    await daemon.start();
    const run = await Run.begin(daemon, { 'window-multiple': 80000 });
    await run.mine(12);
    await run.judge();
}

await script('litecoin', async () => {
    await part('Litecoin Core', mineOnLitecoinCore);
    await part('blocknotify', mineWithBlocknotify);
    await part('lcoin', mineOnLcoin);
});
