// Two nodes, of which one borrows, mine on a real bchd: pool and solo blocks, transactions, the
// self-check, the long poll, Stratum V2 and a parked branch. SHOAL_BCHD has the path of bchd 0.23
// or later. Go ignores the library of lib/clock.mjs, so this script keeps today's date.
import { BchdScene } from './lib/bchd_scene.mjs';
import { reversed } from './lib/bytes.mjs';
import { WAIT_S, check, checkReached, script, skip, waitFor } from './lib/checks.mjs';
import { SLOW_CHANNEL } from './lib/rig.mjs';
import { V2Miner } from './lib/stratum_v2.mjs';

async function mineBesideParked(scene) {
    const { id: prev } = await scene.mine(12);
    await scene.mine(3);
    const parked = await scene.mineElsewhere(40, { prev });
    await scene.owner.process.stop();
    await scene.owner.start(); // it gives a daemon with headers ahead no time to catch up
    await scene.mine(4);
    check('mining goes on beside a longer, parked branch', await scene.tip() !== parked);
    await scene.rpc.call('unparkblock', parked);
    await scene.mine(2);
    await scene.checkPayments('after unparkblock');
}

async function followMempool(scene) {
    const { template: { coinbasevalue } } = await scene.mine(2);
    await scene.coins.fill(10);
    for (const node of scene.nodes)
        await checkReached(`without a block, ${node.name} gets the fees`, 3 * WAIT_S, async () =>
            BigInt((await node.ask('template')).template.value_sats) ===
            BigInt(coinbasevalue) + 10n * scene.coins.fee);
    check('the long poll is in use', (await scene.owner.ask('daemons')).daemons[0].has_longpoll);
    await scene.mine(2);
}

async function mineByV2(scene) {
    for (const kind of ['standard', 'extended']) {
        const prev = reversed(await scene.tip());
        const miner = new V2Miner(scene.owner.port,
                                  { user: scene.payees[0].address, kind, ...SLOW_CHANNEL });
        await miner.connect();
        await waitFor('a job on the tip', WAIT_S, () => miner.job?.prev === prev);
        const id = reversed((await miner.find()).id);
        await checkReached(`bchd accepts a block from the ${kind} channel of Stratum V2`, WAIT_S,
                           async () => await scene.tip() === id);
        miner.connection.close();
    }
}

async function mineInEachWay(scene) {
    await scene.mineEachKind();
    await scene.checkSelfCheck('meanwhile');
    await scene.checkPayments('meanwhile');
    await followMempool(scene);
    await mineByV2(scene);
}

await script('bchd', async () => {
    const program = process.env.SHOAL_BCHD;
    if (program === undefined) {
        skip('bchd', 'SHOAL_BCHD is not set');
        return;
    }
    await BchdScene.play('mining', program, { play: mineInEachWay });
    await BchdScene.play('parked', program,
                         { play: mineBesideParked, flags: ['--noautomaticunparking'] });
});
