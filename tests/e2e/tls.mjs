// Miners with stratum+ssl:// in their settings mine on the port of all others, also behind a load
// balancer. The certificate is that of the dashboard, or one that the node keeps.
import { execFileSync, spawnSync } from 'node:child_process';
import { connect } from 'node:net';
import { join } from 'node:path';
import { makeCertificate } from './lib/certificate.mjs';
import { check, checkEqual, checkReached, part, script, waitFor, within } from './lib/checks.mjs';
import { Devchain } from './lib/daemons.mjs';
import { folder, freePort } from './lib/processes.mjs';
import { Node } from './lib/shoal.mjs';
import { ADDRESS, EASY_BITS, poolOn } from './lib/scene.mjs';
import { StratumConnection, StratumMiner } from './lib/stratum.mjs';

const SHARES = 5;
const ANY = { rejectUnauthorized: false };

// As a miner's owner gets it, to install it in the miner.
function certificateOf(port) {
    const shown = execFileSync('openssl', ['s_client', '-connect', `127.0.0.1:${port}`],
                               { input: '', stdio: ['pipe', 'pipe', 'ignore'] }).toString();
    return shown.match(/-----BEGIN CERTIFICATE-----[^]*-----END CERTIFICATE-----/)[0];
}

async function mineWith(name, node, tls) {
    const miner = new StratumMiner(node.port, { user: `${ADDRESS}.${name}`, tls,
                                                hashesPerSecond: 30000 });
    const run = miner.run();
    await checkReached(`${name}: shares are accepted`, 20, () => miner.accepted().length >= SHARES);
    checkEqual(`${name}: none is refused`,
               miner.shares.filter(({ answer }) => answer?.error).length, 0);
    return { miner, run };
}

async function mineThroughBalancer(node) {
    const socket = connect({ host: '127.0.0.1', port: node.proxiedPort });
    socket.write('PROXY TCP4 192.0.2.7 198.51.100.1 40312 3333\r\n');
    const connection = new StratumConnection(0, '', { ...ANY, socket });
    await within(5, 'a handshake', connection.open());
    const answer = await within(5, 'an answer', connection.ask('mining.subscribe', ['balanced']));
    check('balancer: TLS follows the PROXY header', answer.result !== null);
    connection.close();
}

async function refuse(node, wanted, ...options) {
    const { status } = spawnSync('openssl', ['s_client', '-connect', `127.0.0.1:${node.port}`,
                                             ...options], { input: '' });
    check(`refusal: openssl ${options.join(' ')}`, status !== 0);
    const { what_to_do: advice } = await node.logged({ event: 'TLS handshake failed',
                                                       what_to_do: wanted }, 5);
    check(`refusal: the log says "${wanted}"`, advice !== undefined);
}

// Ends the node while a miner is connected.
async function restart(node, { miner, run }) {
    const { connection } = miner;
    miner.isPaused = true; // the kernel resets a closed connection that receives a share
    await within(10, 'pending answers', miner.allAnswered());
    const asked = new Promise((done) => {
        connection.onMessage = ({ method }) => method === 'client.reconnect' && done();
    });
    const ended = new Promise((done) => {
        connection.socket.on('end', () => done('closed'));
        connection.socket.on('error', ({ message }) => done(message));
    });
    const stopped = node.process.stop();
    await within(10, 'client.reconnect', asked);
    checkEqual('restart: the miner is asked to reconnect before an orderly end',
               await within(10, 'the end', ended), 'closed');
    miner.stop();
    await Promise.all([stopped, run]);
}

async function nameOf(node) {
    const connection = new StratumConnection(node.port, '127.0.0.1', ANY);
    await connection.open();
    const { subject } = connection.socket.getPeerCertificate();
    connection.close();
    return subject.CN;
}

async function renew(node) {
    const files = folder('tls-certificate');
    const [cert, key] = [join(files, 'cert.pem'), join(files, 'key.pem')];
    makeCertificate(cert, key, 'first', ['rsa:2048']);
    Object.assign(node.flags, { 'http-tls-cert': cert, 'http-tls-key': key });
    await node.start();
    checkEqual('dashboard: its certificate is used', await nameOf(node), 'first');
    const { miner, run } = await mineWith('rsa', node, { ...ANY, maxVersion: 'TLSv1.2' });
    makeCertificate(cert, key, 'second');
    node.process.child.kill('SIGHUP');
    await checkReached('dashboard: a renewed one, too', 10, async () =>
        await nameOf(node) === 'second');
    check('dashboard: connected miners continue', !miner.connection.isClosed);
    miner.stop();
    await run;
}

await script('tls', async () => {
    const daemon = await Devchain.make('tls-daemon', ['--bits', EASY_BITS]);
    await daemon.start();
    const proxiedPort = await freePort();
    const node = await Node.make('tls-node', await poolOn(daemon), [daemon.url],
        { upnp: 0, 'stratum-listen-proxied': `127.0.0.1:${proxiedPort}` });
    node.proxiedPort = proxiedPort;
    await node.start();
    const ca = certificateOf(node.port);
    const mining = await mineWith('trusting', node, { ca });
    checkEqual('trusting: the log says how it is connected',
               (await node.logged({ event: 'miner connected' }, 5)).tls, true);
    await part('balancer', () => mineThroughBalancer(node));
    await part('refusal', async () => {
        await refuse(node, 'does not trust the certificate', '-verify_return_error');
        await refuse(node, 'only RSA key exchange', '-tls1_2', '-cipher', 'AES256-GCM-SHA384');
    });
    await part('restart', async () => {
        await restart(node, mining);
        await node.start();
        checkEqual('restart: the certificate stays', certificateOf(node.port), ca);
        await node.process.stop();
    });
    await part('dashboard', () => renew(node));
    await waitFor('the node to end', 10, () => node.process.stop().then(() => true));
});
