// The program that SHOAL_RELEASED names and this build mine in one pool of version 2, and each
// catches up from the other.
import { checkEqual, script, skip } from '../lib/checks.mjs';
import { Scene } from '../lib/devchain_scene.mjs';
import { firstDifference } from '../lib/referee.mjs';

const LINKS_AWAY = 8;

// Starts a node after its peer has found more links, and lets it mine.
async function catchUp(scene, node, peer) {
    await node.process.stop();
    await scene.mine([await scene.connect('stays', 'p2wpkh', { node: peer })], LINKS_AWAY);
    await node.start();
    await scene.waitForAgreement([node, peer]);
    await scene.mine([await scene.connect('returns', 'p2tr', { node })], 2);
    await scene.waitForAgreement([node, peer]);
    const [own, other] = await Promise.all([node.report('credits'), peer.report('credits')]);
    checkEqual(`${node.name} catches up, and has the same ${own.links.length} links`,
               firstDifference(own.links, other.links), '');
}

await script('earlier_release', async () => {
    const program = process.env.SHOAL_RELEASED;
    if (program === undefined) {
        skip('an earlier release', 'SHOAL_RELEASED is not set');
        return;
    }
    const scene = await Scene.begin('build', {}, { version: 2 });
    const released = await scene.startPeer('released', { program });
    await catchUp(scene, released, scene.node);
    Object.assign(scene.node.flags, { found: 0, seed: (await released.ask('dht')).own.seed });
    await catchUp(scene, scene.node, released);
});
