// A node without a daemon and without a trusted lender mines empty blocks. The real daemon of its
// peer must accept them, also across a halving.
//
// The daemon is bcoin. SHOAL_BITCOIND=PATH and SHOAL_BITCOINCASHD=PATH add the same run on Bitcoin
// Core and on Bitcoin Cash Node.
import { addressOf } from './lib/addresses.mjs';
import { WAIT_S, checkEqual, checkReached, part, script, skip, waitFor } from './lib/checks.mjs';
import { USUAL_DAY_S, setClock } from './lib/clock.mjs';
import { Cluster } from './lib/cluster.mjs';
import { Bcoin, BitcoinCashd, Bitcoind } from './lib/daemons.mjs';
import { ownBlocksAbove } from './lib/merged.mjs';
import { subsidy } from './lib/payout.mjs';
import { freePort } from './lib/processes.mjs';
import { Rig, steadyPool } from './lib/rig.mjs';
import { Spender } from './lib/spender.mjs';

const BLOCKS = 8; // credits are paid six blocks later
const FIRST_HEIGHT = 146; // regtest halves its subsidy at 150

async function startPool(name, daemon) {
    await daemon.start();
    const address = daemon instanceof Bcoin ? new Spender(daemon).address() : // of its own form
        addressOf(daemon.chain, 'p2pkh', 'outside the pool').address;
    await daemon.rpc.call('generatetoaddress', FIRST_HEIGHT - 1, address);
    const cluster = new Cluster(name, daemon, await steadyPool(name, daemon, {
        'easiest-bits': '200fffff', 'window-multiple': 1000000 }));
    const stranger = await cluster.add({ rendezvous: 0, 'lend-templates': 1 });
    await stranger.start();
    cluster.seed = (await stranger.ask('dht')).own.seed;
    const node = await cluster.add({ rendezvous: 0, 'borrow-templates': 1 });
    // Nothing answers there. Without a URL, the node would look for a daemon on this machine.
    node.daemons = [`http://127.0.0.1:${await freePort()}`];
    await node.start(2 * WAIT_S);
    return cluster;
}

// A solo block is no link, which Rig.block would wait for.
async function findSolo(rig) {
    await rig.update();
    return rig.find((pow) => pow <= rig.blockTarget());
}

async function mineOn(name, daemon) {
    const { pool, nodes: [, node], users: [loner, user] } = await startPool(name, daemon);
    checkEqual(`${name}: the node does not trust its seed, and mines empty blocks`,
               (await node.ask('status')).borrowing.source, 'empty');
    const rig = await Rig.connect(node, pool, { user: user.address });
    const solo = await Rig.connect(node, pool, { user: loner.address, password: 'solo' });
    const shares = [];
    for (let i = 0; i <= BLOCKS; i++) {
        shares.push(await (i < BLOCKS ? rig.block() : findSolo(solo)));
        await waitFor('the daemon to accept the block', WAIT_S, async () =>
            await daemon.rpc.call('getblockcount') === FIRST_HEIGHT + i);
    }
    const blocks = await ownBlocksAbove(daemon.rpc, FIRST_HEIGHT - 1);
    checkEqual(`${name}: the daemon has ${BLOCKS} blocks of the pool and a solo block`,
               blocks.map(({ share }) => share).join(), shares.map(({ id }) => id).join());
    const value = subsidy(daemon.chain, FIRST_HEIGHT + BLOCKS);
    checkEqual(`${name}: they pay the whole subsidy to their miners`,
               blocks.slice(-2).flatMap(({ outputs }) => outputs).join(),
               [user, loner].map((payee) => `${payee.script}:${value}`).join());
    await checkReached(`${name}: the node learns that they were accepted`, WAIT_S, async () =>
        (await node.report('blocks')).blocks.every(({ fate }) => fate === 'accepted'));
}

await script('empty_blocks', async () => {
    setClock(USUAL_DAY_S); // before the fast blocks of Bitcoin Cash
    const { SHOAL_BITCOIND: core, SHOAL_BITCOINCASHD: cash } = process.env;
    await part('bcoin', async () => mineOn('bcoin', await Bcoin.make('bcoin')));
    if (core === undefined)
        skip('Bitcoin Core', 'SHOAL_BITCOIND is not set');
    else
        await part('Bitcoin Core', async () => mineOn('core', await Bitcoind.make('core', core)));
    if (cash === undefined)
        skip('Bitcoin Cash Node', 'SHOAL_BITCOINCASHD is not set');
    else
        await part('Bitcoin Cash Node', async () =>
            mineOn('bchn', await BitcoinCashd.make('bchn', cash)));
});
