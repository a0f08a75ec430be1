// A node in a home whose only way out is Tor, a private network of it. It joins by an invitation
// with an onion address, and reaches the other member, a fall-back pool and a receiver by exits.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { check, checkEqual, checkReached, part, script, skip } from '../lib/checks.mjs';
import { EXIT, HOSTS, HiddenScene, PEER_PORT, PROXY, PROXY_PORT, RECEIVER, peersOf }
    from '../lib/hidden.mjs';
import { runCommand } from '../lib/processes.mjs';
import { INTERNET, enterInternet } from '../lib/routers.mjs';
import { TorNetwork } from '../lib/tor.mjs';

const JOIN_S = 300; // the onion service publishes its descriptor some time after its start

const reason = await enterInternet(import.meta.filename) ||
    ((await runCommand('tor', ['--version'])).code === 0 ? '' :
        'tor is missing: node/packaging/install-packages tor');

await script('tor', async () => {
    if (reason !== '')
        return skip('a node behind Tor', reason);
    const scene = await HiddenScene.open('tor');
    const tor = await TorNetwork.start(EXIT, Object.values(HOSTS));
    const [onion] = await Promise.all([
        tor.startOnion(PEER_PORT, `${HOSTS.seed.address}:${PEER_PORT}`),
        tor.startClient('client', [`SocksPort ${INTERNET}:${PROXY_PORT}`])]);
    const node = await scene.makeOwn('hidden', { proxy: PROXY, notify: RECEIVER });
    // As a flag, the invitation would lock the seeds in Settings.
    delete node.flags.pool;
    writeFileSync(join(node.data, 'setup.conf'), `pool = ${await scene.invitation(onion)}\n`,
                  { mode: 0o600 });
    await scene.openPort(node.port);
    await node.start(JOIN_S);
    check('the node joins by an invitation with an onion address', true);
    await checkReached('it reaches the other member through an exit', JOIN_S, async () =>
        (await peersOf(scene.member)).some(({ address }) => address.startsWith(`${EXIT}:`)));
    const rig = await scene.judgePayment(node);
    await part('a fall-back pool', () => scene.judgeFallBack(node, rig));
    await part('a receiver', () => scene.judgeReceiver(node));
    await part('a trial', async () => {
        const { result } = await node.ask('settings/seeds', { mode: 'test', seeds: onion });
        check('Settings tests an onion seed without a key', result.endsWith('answers.'), result);
    });
    await scene.judgeCapture('all the time');
    return checkEqual('the capture has missed no packet', await scene.capture.stop(), 0);
});
