// Two homes in litecoin-regtest, each with its own Litecoin Core. That of the larger home loses its
// peer and gets no blocks. Its links on the old block would outweigh those of the smaller home, so
// its miner must work solo until the full node has caught up.
import { addressOf } from '../lib/addresses.mjs';
import { reversed } from '../lib/bytes.mjs';
import { WAIT_S, check, checkEqual, checkReached, script, waitFor } from '../lib/checks.mjs';
import { SkippingClock, USUAL_DAY_S } from '../lib/clock.mjs';
import { Litecoind } from '../lib/daemons.mjs';
import { ownBlocksAbove } from '../lib/merged.mjs';
import { freePort } from '../lib/processes.mjs';
import { FOR_RESTING_RIGS, Rig } from '../lib/rig.mjs';
import { Node } from '../lib/shoal.mjs';

const POOL = { path: 'litecoin-regtest', chain: 'litecoin-regtest', easiest_bits: '2003ffff' };
const STEP_S = 3; // of the clock; a call to a full node may take three steps
const LINK_SPACING_S = 30; // of the pool, so that the link target stays easy
const DETECTION_S = 15 * 60; // a lead of ten minutes, with time to spare
const STALLED_ROUNDS = 14; // of four blocks; enough samples for a strike of the credit watch

const userOf = (name) => addressOf(POOL.chain, 'p2wpkh', name);
const statusOf = ({ node }) => node.ask('status');
const tipOf = ({ daemon }) => daemon.rpc.call('getbestblockhash');
const hasAlert = ({ alerts }, wanted) => alerts.some(({ code }) => code === wanted);

async function makeHome(name, clock, place, seed) {
    const daemon = await Litecoind.make(`${name}-litecoind`);
    daemon.env = clock.variables;
    await daemon.start();
    const node = await Node.make(name, POOL, [daemon.url], {
        ...daemon.flags, ...FOR_RESTING_RIGS, found: 0, rendezvous: 0, seed,
        'peer-listen': place });
    node.env = clock.variables;
    return { daemon, node, user: userOf(name) };
}

const peerAddress = ({ small }) => `127.0.0.1:${small.daemon.p2pPort}`;

function connectDaemons(scene) {
    return scene.large.daemon.rpc.call('addnode', peerAddress(scene), 'onetry');
}

async function pass({ clock, homes }, seconds) {
    for (let passed = 0; passed < seconds; passed += STEP_S) {
        clock.skip(STEP_S);
        await Promise.all(homes.map(statusOf)); // wakes the nodes
        await Promise.all(homes.map(tipOf)); // lets their calls end before the next step
    }
}

function waitForTemplate(home) {
    return waitFor(`${home.node.name} to build on the block of its full node`, WAIT_S, async () =>
        (await statusOf(home)).job?.prev === await tipOf(home));
}

function waitForShareChain({ small, large }) {
    return waitFor('one share-chain', WAIT_S, async () =>
        (await statusOf(small)).tip.id === (await statusOf(large)).tip.id);
}

async function waitForAgreement(scene) {
    await waitFor('one chain of the coin', WAIT_S, async () =>
        await tipOf(scene.small) === await tipOf(scene.large));
    await Promise.all(scene.homes.map(waitForTemplate));
    await waitForShareChain(scene);
}

// Blocks of the rest of the network reach the smaller home's full node first.
function mineOutside({ small }, count) {
    return small.daemon.rpc.call('generatetoaddress', count, userOf('outside').address);
}

// On regtest, each share that is good for a link is also a block.
async function findShare(scene, home) {
    await pass(scene, LINK_SPACING_S);
    await waitForTemplate(home);
    await waitFor('a job on that block', WAIT_S, async () => {
        // On a slow machine, the skipped time can make a full node seem to hang for a moment.
        if (home.rig.connection.isClosed)
            await home.rig.connect();
        return home.rig.job.prev === reversed(await tipOf(home));
    });
    if (!hasAlert(await statusOf(home), 'daemon_behind'))
        await home.rig.update(); // else its job cannot build on the best link
    const share = await home.rig.find((pow) => pow <= home.rig.linkTarget);
    await waitFor('the full node to have the block', WAIT_S, async () =>
        await tipOf(home) === reversed(share.id));
    return share;
}

async function mineTogether(scene, finders) {
    for (const home of finders) {
        await waitForAgreement(scene);
        await findShare(scene, home);
    }
    await waitForAgreement(scene);
}

async function begin() {
    const clock = new SkippingClock(USUAL_DAY_S);
    const places = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`];
    const small = await makeHome('small', clock, places[0], places[1]);
    const large = await makeHome('large', clock, places[1], places[0]);
    const scene = { clock, small, large, homes: [small, large] };
    await mineOutside(scene, 1);
    await connectDaemons(scene);
    for (const { node } of scene.homes)
        await node.start();
    for (const home of scene.homes) {
        await waitFor('jobs of the pool', WAIT_S, async () =>
            (await statusOf(home)).choice.jobs === 'pool');
        home.rig = await Rig.connect(home.node, POOL, { user: home.user.address });
    }
    await mineTogether(scene, [large, small, large, large, small, large]);
    return scene;
}

async function stall(scene) {
    const { small, large } = scene;
    await large.daemon.rpc.call('disconnectnode', peerAddress(scene));
    await waitFor('the full nodes to part', WAIT_S, async () =>
        (await large.daemon.rpc.call('getpeerinfo')).every(({ inbound }) => inbound));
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

// Returns the shares of the smaller home, which finds two in five. The watch samples only the
// second of each pair if the larger home leads, because the first one is then detached.
async function mineApart(scene) {
    const { small, large } = scene, shares = [];
    for (let round = 0; round < STALLED_ROUNDS; round++) {
        await mineOutside(scene, 2); // the larger home's branch stays the shorter one
        for (const home of [small, small, large, large, large]) {
            const share = await findShare(scene, home);
            if (home === small)
                shares.push(share);
        }
    }
    return shares;
}

async function judgeCredit(scene, shares, when) {
    await waitForShareChain(scene);
    const { links } = await scene.large.node.ask('credits');
    const credited = links.flatMap(({ id, included }) => [id, ...included.map((each) => each.id)]);
    checkEqual(`${when}: all shares of the smaller home have credit`,
               shares.filter(({ id }) => credited.includes(id)).length, shares.length);
    const status = await statusOf(scene.small);
    check(`${when}: its credit watch has samples, and misses none`,
          status.credit.credited_part === 1 && status.credit.strikes === 0 &&
          !hasAlert(status, 'not_credited'), JSON.stringify(status.credit));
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
