// Two nodes behind routers, with the kernel's TCP and NAT. Each has the other's router as a seed
// without a key. They connect if both routers keep ports, also after an upgrade of one.
import { WAIT_S, check, checkEqual, checkReached, script, skip, waitFor } from './lib/checks.mjs';
import { Scene } from './lib/devchain_scene.mjs';
import { adopt } from './lib/processes.mjs';
import { Home, enterInternet } from './lib/routers.mjs';
import { Node, shoal } from './lib/shoal.mjs';

const PORT = 8400;

const reason = await enterInternet(import.meta.filename);

const peersOf = async (node) => (await node.ask('peers')).peers.filter((peer) => peer.is_open);

async function areConnected(nodes) {
    const lists = await Promise.all(nodes.map(peersOf));
    return lists.every((peers) => peers.length === 1) && lists.flat();
}

async function startPair(scene, homes) {
    return Promise.all(homes.map(async (home, i) => {
        const node = await Node.make(home.name, scene.pool, [scene.daemon.url], {
            'peer-listen': `0.0.0.0:${PORT}`, seed: `${homes[1 - i].publicAddress}:${PORT}` });
        await home.host(node, [scene.daemon.port]);
        await node.start();
        return node;
    }));
}

async function checkPortIsTaken(scene, home) {
    const second = await Node.make('second', scene.pool, [scene.daemon.url],
                                   { 'peer-listen': `0.0.0.0:${PORT}` });
    second.through = home.through;
    second.launch();
    second.process.isTested = false;
    await waitFor('the second node to end', WAIT_S, () => !second.process.isRunning());
    check('a second node cannot listen on the shared port',
          second.process.log().includes(`cannot listen on 0.0.0.0:${PORT}: the port is in use`),
          second.process.log());
}

async function checkUpgrade(nodes) {
    checkEqual('one node upgrades', (await shoal('upgrade', '--data', nodes[0].data)).code, 0);
    adopt((await nodes[0].ask('status')).upgrade.process);
    await checkReached('they connect again, from the inherited listener', WAIT_S,
                       () => areConnected(nodes));
}

await script('routers', async () => {
    if (reason !== '')
        return skip('two nodes behind routers', reason);
    const scene = new Scene();
    await scene.startDaemons('routers', {});
    const homes = [await Home.make('ann'), await Home.make('ben')];
    const closed = [await Home.make('cat'), await Home.make('dan', { keepsPorts: false })];
    const apart = await startPair(scene, closed);
    const nodes = await startPair(scene, homes);
    const peers = await checkReached('nodes behind routers that keep ports connect', WAIT_S,
                                     () => areConnected(nodes));
    checkEqual('both ends of the connection have the listening port',
               peers.map(({ address }) => address).join(' '),
               `${homes[1].publicAddress}:${PORT} ${homes[0].publicAddress}:${PORT}`);
    await checkPortIsTaken(scene, homes[0]);
    await checkUpgrade(nodes);
    checkEqual('a router with random ports keeps its node apart',
               (await Promise.all(apart.map(peersOf))).flat().length, 0);
    await closed[0].forward(PORT);
    await checkReached('they connect when the other router forwards the port', WAIT_S,
                       () => areConnected(apart));
});
