// Two homes in litecoin-regtest, each with its own Litecoin Core. That of the larger home loses its
// peer and gets no blocks. Its links on the old block would outweigh those of the smaller home, so
// its miner must work solo until the full node has caught up.
import { WAIT_S, checkEqual, checkReached, script } from '../lib/checks.mjs';
import { SkippingClock, USUAL_DAY_S } from '../lib/clock.mjs';
import { ownBlocksAbove } from '../lib/merged.mjs';
import { freePort } from '../lib/processes.mjs';
import { connectDaemons, findShare, hasAlert, judgeCredit, makeHome, mineApart, mineOutside,
         mineTogether, partDaemons, pass, startMining, statusOf, waitForAgreement,
         waitForShareChain, waitForTemplate } from '../lib/two_members.mjs';

const POOL = { path: 'litecoin-regtest', chain: 'litecoin-regtest', easiest_bits: '2003ffff' };
const DETECTION_S = 15 * 60; // a lead of ten minutes, with time to spare

async function begin() {
    const clock = new SkippingClock(USUAL_DAY_S);
    const places = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`];
    const small = await makeHome('small', clock, places[0], places[1]);
    const large = await makeHome('large', clock, places[1], places[0]);
    const scene = { clock, small, large, homes: [small, large] };
    await startMining(scene, POOL);
    return scene;
}

async function stall(scene) {
    const { small, large } = scene;
    await partDaemons(scene);
    await mineOutside(scene, 3);
    await findShare(scene, small); // its link names the new blocks
    await waitForShareChain(scene);
    await pass(scene, DETECTION_S);
    await checkReached('the larger home reports its full node', WAIT_S, async () =>
        hasAlert(await statusOf(large), 'daemon_behind'));
    await waitForTemplate(large);
    const { choice } = await statusOf(large);
    checkEqual('its jobs are solo', [choice.jobs, choice.code].join(), 'solo,daemon_behind');
}

async function recover(scene) {
    const { small, large } = scene;
    await connectDaemons(scene);
    await waitForAgreement(scene);
    await checkReached('the larger home has jobs of the pool again', WAIT_S, async () => {
        const status = await statusOf(large);
        return status.choice.jobs === 'pool' && !hasAlert(status, 'daemon_behind');
    });
    // Solo work has earned no credit, and new credit is paid from the sixth block on.
    await mineTogether(scene, [large, small, large, small, large, small, large, small]);
    const height = await small.daemon.rpc.call('getblockcount');
    await mineTogether(scene, [large]);
    const [{ outputs }] = await ownBlocksAbove(small.daemon.rpc, height);
    checkEqual('a block then pays both homes',
               outputs.map((output) => output.split(':')[0]).sort().join(),
               scene.homes.map(({ user }) => user.script).sort().join());
}

await script('stalled_majority', async () => {
    const scene = await begin();
    await stall(scene);
    const shares = await mineApart(scene);
    await judgeCredit(scene, shares, 'during the stall');
    await recover(scene);
    await judgeCredit(scene, shares, 'after the stall');
});
