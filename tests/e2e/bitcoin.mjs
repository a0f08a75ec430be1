// Mines blocks over Stratum on a real Bitcoin daemon (bcoin in regtest), for addresses of all five
// kinds, and checks every coinbase output against an independent computation. Meanwhile segwit
// activates, transactions pay fees, and the daemon and the node are killed.
//
// SHOAL_BITCOIND=PATH adds a short run on Bitcoin Core.
import { addressOf } from './lib/addresses.mjs';
import { readBlock, readPoolCoinbase } from './lib/block.mjs';
import { reversed } from './lib/bytes.mjs';
import { WAIT_S, check, checkEqual, checkReached, part, script, skip, waitFor }
    from './lib/checks.mjs';
import { Bcoin, Bitcoind } from './lib/daemons.mjs';
import { subsidy } from './lib/payout.mjs';
import { Run } from './lib/run.mjs';
import { Spender } from './lib/spender.mjs';

const POOL = { outputs: 48, 'window-multiple': 80000, 'inclusion-fee-bp': 1000 };
const SEGWIT_HEIGHT = 432; // of bcoin's regtest: three windows of 144 blocks
const SPENDER_HEIGHT = 300; // this block and those around it pay the spender

// Blocks from outside the pool: the pool detaches, and the coin's rules change meanwhile.
async function activateSegwit(run, spender) {
    const { rpc } = run.daemon;
    const height = await rpc.call('getblockcount');
    await rpc.call('generatetoaddress', SEGWIT_HEIGHT + 6 - height, spender.address());
    const template = await rpc.call('getblocktemplate', { rules: ['segwit'] });
    check('segwit is active on the daemon', template.rules.includes('!segwit'));
    await run.mine(1);
    const { links } = await run.node.report('credits');
    check('the first link after the pause is detached', links.at(-1).is_detached);
}

async function killDaemon({ daemon, node, rigs }) {
    await rigs[0].update();
    await daemon.process.kill();
    await node.logged({ event: 'coin daemon not usable', problem: 'connection refused' });
    check('miners stay connected while the daemon is away', !rigs[0].connection.isClosed);
    await daemon.start();
}

// The daemon reports a new block, but needs long for its template.
async function mineWithoutTemplate({ daemon, rigs: [rig] }, proxy, address) {
    const { rpc, name } = daemon;
    await rig.update();
    proxy.hold();
    const [tip] = await rpc.call('generatetoaddress', 1, address);
    await checkReached(`${name}: miners have work on a new block before its template`, WAIT_S,
                       () => rig.job.prev === reversed(tip));
    const { id, prevHeight } = await rig.find((pow) => pow <= rig.blockTarget());
    await waitFor('the daemon to accept the block', WAIT_S, async () =>
        await rpc.call('getbestblockhash') === reversed(id));
    proxy.release();
    const { transactions, coinbase } = readBlock(await rpc.blockAt(prevHeight + 1));
    checkEqual(`${name}: the block has only a coinbase`, transactions.length, 1);
    const { payouts } = readPoolCoinbase(coinbase, prevHeight + 1);
    checkEqual(`${name}: it pays the subsidy`,
               payouts.reduce((sum, { amount }) => sum + amount, 0n),
               subsidy(daemon.chain, prevHeight + 1));
}

async function judgeTransactions(judged, spender) {
    const ids = new Set();
    const wrong = [];
    for (const { block, fees, found } of judged) {
        const txids = block.transactions.slice(1)
            .map(({ txid }) => Buffer.from(txid, 'hex').reverse().toString('hex'));
        const wanted = txids.reduce((sum, txid) => sum + (spender.sent.get(txid) ?? 0n), 0n);
        if (fees !== wanted)
            wrong.push(`block ${found.height}: ${fees} of fees, wanted ${wanted}`);
        txids.forEach((txid) => ids.add(txid));
    }
    const left = [...spender.sent.keys()].filter((txid) => !ids.has(txid));
    check(`all ${spender.sent.size} fee-paying transactions are in blocks of the pool`,
          left.length === 0 && ids.size > 0,
          `not ${left.join(', ')}; mempool: ${await spender.daemon.rpc.call('getrawmempool')}`);
    check('coinbases hold the subsidy and exactly the fees of their blocks', wrong.length === 0,
          wrong.join('; '));
    const witnessed = judged.filter(({ coinbase }) => coinbase.witnessCommitment !== null);
    check(`${judged.length - witnessed.length} blocks without and ${witnessed.length} with a ` +
          'witness commitment', witnessed.length > 0 && witnessed.length < judged.length);
}

function judgePayees(run, judged) {
    const scripts = new Map(run.addresses.map(({ script: hex, kind }) => [hex, kind]));
    const paid = new Set(judged.flatMap(({ coinbase }) =>
        coinbase.payouts.map((payout) => payout.script)));
    const kinds = [...paid].map((hex) => scripts.get(hex) ?? `unknown ${hex}`);
    checkEqual('coinbases pay all five kinds of addresses and nobody else', kinds.sort().join(),
               [...scripts.values()].sort().join());
    check('most blocks pay all five at once',
          judged.filter(({ payees }) => payees === 5).length > judged.length / 2);
}

async function mineOnBcoin() {
    const daemon = await Bcoin.make('bcoin');
    await daemon.start();
    const spender = new Spender(daemon);
    const run = await Run.begin(daemon, POOL);
    await run.mine(22);
    await run.killNode();
    await activateSegwit(run, spender);
    await spender.spendCoinbase(SPENDER_HEIGHT);
    await spender.spendCoinbase(SPENDER_HEIGHT + 1);
    await run.mine(8);
    await killDaemon(run);
    await spender.spendCoinbase(SPENDER_HEIGHT + 2);
    await run.mine(8);
    const judged = await run.judge();
    judgePayees(run, judged);
    await judgeTransactions(judged, spender);
    await run.withProxy((proxy) => mineWithoutTemplate(run, proxy, spender.address()));
}

async function mineOnBitcoinCore(program) {
    const daemon = await Bitcoind.make('bitcoind', program);
    await daemon.start();
    const { address } = addressOf(daemon.chain, 'p2wpkh', 'outside the pool');
    await daemon.rpc.call('generatetoaddress', 1, address); // ends initialblockdownload
    const run = await Run.begin(daemon, POOL);
    await run.mine(22);
    await run.judge();
    await run.withProxy((proxy) => mineWithoutTemplate(run, proxy, address));
}

await script('bitcoin', async () => {
    await part('bcoin', mineOnBcoin);
    const program = process.env.SHOAL_BITCOIND;
    if (program === undefined)
        skip('Bitcoin Core', 'SHOAL_BITCOIND is not set');
    else
        await part('Bitcoin Core', () => mineOnBitcoinCore(program));
});
