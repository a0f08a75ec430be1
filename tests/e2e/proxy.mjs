// Nodes in a home whose only way out is microsocks, under a capture of all its interfaces. One is
// set up as the page of the first start does it, and one by flags. At last an ordinary node joins
// from there without UDP, which also shows that the capture notices leaks.
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { WAIT_S, check, checkEqual, checkReached, part, script, skip, waitFor }
    from './lib/checks.mjs';
import { EXIT, HOSTS, HiddenScene, PEER_PORT, PROXY, PROXY_PORT, RECEIVER, knowingHosts, peersOf }
    from './lib/hidden.mjs';
import { BIN, Process, freePort, isListening, runCommand } from './lib/processes.mjs';
import { INTERNET, enterInternet } from './lib/routers.mjs';
import { shoal } from './lib/shoal.mjs';

const CODE = 'SHOWNBYTHEHOMESERVER';
// The setup looks for a daemon of each second coin on the node's machine.
const LOCAL_AUX_DAEMONS = [22555, 18332, 20643].map((port) => `127.0.0.1:${port}`);

const reason = await enterInternet(import.meta.filename);

async function startProxy() {
    const [command, ...args] = [...knowingHosts(), 'microsocks', '-i', INTERNET,
                                '-p', `${PROXY_PORT}`, '-b', EXIT];
    const proxy = new Process('microsocks', command, args);
    await waitFor('the proxy', WAIT_S, () => isListening(PROXY_PORT, INTERNET));
    return proxy;
}

async function setUp(scene) {
    const port = await freePort();
    const node = await scene.makeOwn('hidden', {
        setup: 1, 'setup-code': CODE, 'http-listen': `127.0.0.1:${port}`, notify: RECEIVER });
    delete node.flags.pool;
    node.url = `http://127.0.0.1:${port}/`;
    node.launch();
    scene.capture.allow(...LOCAL_AUX_DAEMONS);
    await Promise.all([scene.openPort(port), scene.openPort(node.port),
                       node.logged({ code: 'setup-code' })]);
    const ask = async (task, body) => (await fetch(`${node.url}setup/${task}`, {
        method: 'POST', body: JSON.stringify(body),
        headers: { authorization: `Bearer ${CODE}` } })).json();
    const invitation = await scene.invitation(HOSTS.seed.name);
    const cards = { proxy: { use: '1', proxy: `${INTERNET}:${PROXY_PORT}` }, pool: { invitation },
                    account: { account: 'admin', account_password: 'a long enough password' } };
    await ask('find', {});
    check('the invitation would turn on rendezvous',
          (await ask('invitation', { cards })).pool.becomes_public.includes('BitTorrent'));
    checkEqual('the setup sends nothing before the owner has chosen',
               scene.capture.leaksOf(await scene.capture.take()).join('\n'), '');
    const { problems } = await ask('finish', { cards });
    checkEqual('it does not end while the proxy is down', problems?.map(({ card }) => card).join(),
               'proxy');
    scene.proxy = await startProxy();
    const finished = await ask('finish', { cards });
    check('it ends once the proxy runs', finished.problems === undefined, JSON.stringify(finished));
    await scene.judgeCapture('the setup');
    return node;
}

/** The addresses of a node's peers that come from the proxy. */
async function ofExit(node) {
    return (await peersOf(node)).map(({ address }) => address)
        .filter((address) => address.startsWith(`${EXIT}:`)).sort();
}

async function judgeJoined(scene, node) {
    await node.waitForJob();
    await checkReached('the node joins by the name in the invitation, and finds the other member',
                       WAIT_S, async () => (await ofExit(scene.seed)).length === 1 &&
                           (await ofExit(scene.member)).length === 1);
    const [command, ...args] = [...node.through, 'ss', '-Hlntu', 'not', 'src', '127.0.0.1'];
    const listed = await runCommand(command, args);
    checkEqual('it has no port for peers', listed.out + listed.error, '');
}

async function joinByFlags(scene) {
    const node = await scene.makeOwn('by-flags', {
        proxy: PROXY, pool: await scene.invitation(HOSTS.seed.name) });
    await node.start();
    check('another node joins by the invitation as a flag', true);
    return node;
}

// Leads the connections of bad_peer, which dials loopback, through the proxy to the seed.
function tunnelToSeed(port) {
    return createServer(async (near) => {
        const far = connect(PROXY_PORT, INTERNET);
        near.on('error', () => far.destroy());
        far.on('error', () => near.destroy());
        for (const request of [[5, 1, 0], [5, 1, 0, 1, ...HOSTS.seed.address.split('.').map(Number),
                                           PEER_PORT >> 8, PEER_PORT & 255]]) {
            far.write(Buffer.from(request));
            await new Promise((done) => { far.once('data', done); });
        }
        near.pipe(far).pipe(near);
    }).listen(port, '127.0.0.1');
}

async function judgeBan(scene) {
    const port = await freePort();
    const before = await waitFor('both nodes at the seed', WAIT_S, async () => {
        const addresses = await ofExit(scene.seed);
        return addresses.length === 2 && addresses;
    });
    const tunnel = tunnelToSeed(port);
    const bad = new Process('bad-peer', join(BIN, '../tests/bad_peer'), [
        '--way', 'junk', '--port', `${port}`, '--victim', join(scene.seed.data, 'identity.key'),
        '--pool-id', scene.pool.id, '--rate', '2000', '--seconds', `${WAIT_S}`]);
    await scene.seed.logged({ event: 'peer banned', address: EXIT });
    await bad.kill();
    tunnel.close();
    await scene.mine([scene.seedRig], 1);
    await scene.waitForAgreement([scene.seed, ...scene.own]);
    const after = await ofExit(scene.seed);
    check('a ban of a peer behind the same exit leaves the two connections of the others',
          after.join() === before.join(), `${before}; ${after}`);
}

async function judgeOutage(scene, node) {
    await scene.proxy.kill();
    await checkReached('the status names a proxy that is down', WAIT_S, async () =>
        (await node.ask('status')).banner?.code === 'proxy');
    const { out } = await shoal('status', '--data', node.data);
    check('so does the command', out.includes('The proxy is down'), out);
    const metrics = await (await fetch(`${node.url}metrics`)).text();
    check('and the metrics', /^shoal_proxy_up 0$/m.test(metrics));
    const urls = `stratum+tcp://${HOSTS.pool.address}:3333`;
    const failures = async (command, values) =>
        node.ask(command, { mode: 'test', ...values }).then(() => 0, ({ message }) =>
            (/proxy/i.test(message) ? 1 : 0));
    checkEqual('trials of a seed and a fall-back pool, and a notification fail for the proxy',
               await failures('settings/seeds', { seeds: HOSTS.member.name }) +
               await failures('settings/fall-back', { urls }) +
               (await shoal('notify-test', '--data', node.data)).code, 3);
    await scene.judgeCapture('while the proxy is down');
    scene.proxy = await startProxy();
    await checkReached('the node returns to the pool with the proxy', WAIT_S, async () =>
        (await peersOf(node)).length > 0 && (await node.ask('status')).proxy.is_up);
}

async function judgeWithoutUdp(scene) {
    await scene.home.allowOnly('ip protocol tcp');
    const node = await scene.makeOwn('without-udp', {
        seed: `${HOSTS.seed.address}:${PEER_PORT}`, notify: RECEIVER });
    await node.start();
    await scene.waitForPeers(node, 2);
    check('an ordinary node whose UDP is dropped joins, and finds the other member', true);
    await shoal('notify-test', '--data', node.data);
    const leaks = scene.capture.leaksOf(await scene.capture.take()).join('\n');
    for (const [what, pattern] of [['datagrams', /^UDP .*:8400$/m],
                                   ['connections', /^TCP .*:8400$/m],
                                   ['look-ups', /^UDP .*:53$/m]])
        check(`the capture notices its ${what}`, pattern.test(leaks), leaks.slice(0, 500));
}

await script('proxy', async () => {
    if (reason !== '')
        return skip('a node behind a proxy', reason);
    const scene = await HiddenScene.open('proxy');
    const node = await setUp(scene);
    await judgeJoined(scene, node);
    const rig = await scene.judgePayment(node);
    await part('a fall-back pool', () => scene.judgeFallBack(node, rig));
    await part('a receiver', () => scene.judgeReceiver(node));
    await scene.judgeCapture('joining and mining');
    scene.own = [node, await joinByFlags(scene)];
    await part('a ban', () => judgeBan(scene));
    await part('an outage', () => judgeOutage(scene, node));
    await Promise.all(scene.own.map(async ({ name, process: own }) =>
        checkEqual(`${name} stops with status 0`, (await own.stop()).code, 0)));
    await scene.judgeCapture('up to their end');
    await part('without UDP', () => judgeWithoutUdp(scene));
    return checkEqual('the capture has missed no packet', await scene.capture.stop(), 0);
});
