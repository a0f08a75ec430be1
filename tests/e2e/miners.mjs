// The ways of miners to a node, with real TLS libraries and a real HAProxy: stratum+ssl:// on the
// port of all others, a load balancer with the health checks of its manual, and a fall-back pool
// with TLS.
import { execFileSync, spawnSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { connect, isIP } from 'node:net';
import { join } from 'node:path';
import { makeCertificate } from './lib/certificate.mjs';
import { WAIT_S, check, checkEqual, checkReached, part, script, within } from './lib/checks.mjs';
import { Scene } from './lib/devchain_scene.mjs';
import { httpAnswer } from './lib/http.mjs';
import { MockPool } from './lib/mock_pool.mjs';
import { Process, findProgram, folder, freePort } from './lib/processes.mjs';
import { Node, shoal } from './lib/shoal.mjs';
import { StratumConnection, timeToFirstJob } from './lib/stratum.mjs';

const ANY = { rejectUnauthorized: false };

const SEND = 'option httpchk\n    http-check send';
// Options of HAProxy, and its verdict on a drained node: without a path it checks the HTTP server.
const CHECKS = [
    ['option httpchk GET /readyz', 'DOWN'],
    ['option httpchk HEAD /readyz', 'DOWN'],
    [`${SEND} meth GET uri /readyz ver HTTP/1.1 hdr Host pool.example`, 'DOWN'],
    ['option httpchk', 'UP'],
    [`${SEND} meth OPTIONS uri * ver HTTP/1.1 hdr Host www`, 'UP'],
];

// As a miner's owner gets it, to install it in the miner.
function certificateOf(port, ...options) {
    const shown = execFileSync('openssl', ['s_client', '-connect', `127.0.0.1:${port}`, ...options],
                               { input: '', stdio: ['pipe', 'pipe', 'ignore'] }).toString();
    return shown.match(/-----BEGIN CERTIFICATE-----[^]*-----END CERTIFICATE-----/)[0];
}

async function mineWith(scene, name, tls) {
    const rig = await scene.connect(name, 'p2wpkh', { tls });
    await rig.grain();
    check(`${name}: a share over TLS is accepted`, true);
    return rig;
}

async function connectProxied(port) {
    const socket = connect({ host: '127.0.0.1', port });
    socket.write('PROXY TCP4 192.0.2.7 198.51.100.1 40312 3333\r\n');
    const connection = new StratumConnection(0, '', { ...ANY, socket });
    await within(WAIT_S, 'a handshake', connection.open());
    const answer = await within(WAIT_S, 'an answer',
                                connection.ask('mining.subscribe', ['balanced']));
    check('balancer: TLS follows the PROXY header', answer.result !== null);
    connection.close();
}

async function refuse(node, wanted, ...options) {
    const { status } = spawnSync('openssl', ['s_client', '-connect', `127.0.0.1:${node.port}`,
                                             ...options], { input: '' });
    check(`refusal: openssl ${options.join(' ')}`, status !== 0);
    const { what_to_do: advice } = await node.logged({ event: 'TLS handshake failed',
                                                       what_to_do: wanted });
    check(`refusal: the log says "${wanted}"`, advice !== undefined);
}

// Ends the node while a miner is connected.
async function stop(node, { connection }) {
    const asked = new Promise((done) => {
        connection.onMessage = ({ method }) => method === 'client.reconnect' && done();
    });
    const ended = new Promise((done) => {
        connection.socket.on('end', () => done('closed'));
        connection.socket.on('error', ({ message }) => done(message));
    });
    const stopped = node.process.stop();
    await within(WAIT_S, 'client.reconnect', asked);
    checkEqual('restart: the miner is asked to reconnect before an orderly end',
               await within(WAIT_S, 'the end', ended), 'closed');
    await stopped;
}

async function nameOf(node) {
    const connection = new StratumConnection(node.port, '127.0.0.1', ANY);
    await connection.open();
    const { subject } = connection.socket.getPeerCertificate();
    connection.close();
    return subject.CN;
}

async function renew(scene) {
    const { node } = scene;
    const files = folder('tls-certificate');
    const [cert, key] = [join(files, 'cert.pem'), join(files, 'key.pem')];
    makeCertificate(cert, key, 'first', ['rsa:2048']);
    Object.assign(node.flags, { 'http-tls-cert': cert, 'http-tls-key': key });
    await node.start();
    checkEqual('dashboard: its certificate is used', await nameOf(node), 'first');
    const rig = await mineWith(scene, 'rsa', { ...ANY, maxVersion: 'TLSv1.2' });
    makeCertificate(cert, key, 'second');
    node.process.child.kill('SIGHUP');
    await checkReached('dashboard: a renewed one, too', WAIT_S, async () =>
        await nameOf(node) === 'second');
    check('dashboard: connected miners continue', !rig.connection.isClosed);
    rig.connection.close();
}

// Whether a miner that has installed `ca` accepts the node under this name or address.
function accepts(node, ca, host) {
    const path = join(folder('tls-certificate'), 'installed.pem');
    writeFileSync(path, ca);
    const name = isIP(host) ? ['-verify_ip', host]
        : ['-servername', host, '-verify_hostname', host];
    return spawnSync('openssl', ['s_client', '-connect', `127.0.0.1:${node.port}`, '-CAfile', path,
                                 '-verify_return_error', ...name], { input: '' }).status === 0;
}

async function judgeLaterNames(node, ca) {
    const configure = async (text) => {
        writeFileSync(node.flags.config, text);
        await shoal('reload', '--data', node.data);
    };
    check('names: an unknown one is refused', !accepts(node, ca, 'later.example'));
    await configure('http-host = first.example, later.example\n');
    check('names: one that is added needs no new certificate in the miner',
          accepts(node, ca, 'later.example'));
    checkEqual('names: the old ones keep their certificate',
               certificateOf(node.port, '-servername', 'first.example'), ca);
    await configure('stratum-address = 192.0.2.7:3333\n');
    check('names: a new IP address is accepted beside the old ones',
          accepts(node, ca, '192.0.2.7') && accepts(node, ca, '127.0.0.1'));
    await configure('');
}

async function judgeTls(scene, proxiedPort) {
    const { node } = scene;
    const ca = certificateOf(node.port);
    const first = new X509Certificate(ca);
    check('names: the certificate has those of the first start',
          ['first.example', 'mine.example'].every((name) => first.checkHost(name)));
    await judgeLaterNames(node, ca);
    const rig = await mineWith(scene, 'trusting', { ca });
    checkEqual('trusting: the log says how it is connected',
               (await node.logged({ event: 'miner connected', user: '.trusting' })).tls, true);
    await connectProxied(proxiedPort);
    await refuse(node, 'does not trust the certificate', '-verify_return_error');
    await refuse(node, 'only RSA key exchange', '-tls1_2', '-cipher', 'AES256-GCM-SHA384');
    await stop(node, rig);
    await node.start();
    checkEqual('restart: the certificate stays', certificateOf(node.port), ca);
    await node.process.stop();
    await renew(scene);
}

class Balancer {
    async start(proxiedPort, httpPort) {
        this.ports = [];
        for (let i = 0; i < CHECKS.length; i++)
            this.ports.push(await freePort());
        this.page = await freePort();
        const listeners = CHECKS.map(([options], i) => `
listen miners${i}
    bind 127.0.0.1:${this.ports[i]}
    ${options}
    server node1 127.0.0.1:${proxiedPort} send-proxy-v2 check port ${httpPort} inter 200ms \
fall 1 rise 1`);
        const path = join(folder('balancer'), 'haproxy.cfg');
        writeFileSync(path, `defaults
    timeout connect 5s
    timeout client 1m
    timeout server 1m
listen page
    mode http
    bind 127.0.0.1:${this.page}
    stats enable
    stats uri /
${listeners.join('\n')}
`);
        this.process = new Process('haproxy', findProgram('haproxy'), ['-db', '-f', path]);
    }

    // The node's status behind each listener, and the last answer to the health check.
    async verdicts() {
        const { body } = await httpAnswer(this.page, '/;csv');
        const [names, ...rows] = body.replace('# ', '').trim().split('\n')
            .map((line) => line.split(','));
        const [name, status, code] = ['svname', 'status', 'check_code']
            .map((column) => names.indexOf(column));
        return rows.filter((row) => row[name] === 'node1')
            .map((row) => ({ status: row[status], code: row[code] }));
    }

    async judge(state, wanted) {
        const isChecked = ({ status, code }, i) => code !== '' && status === wanted[i];
        await checkReached(`${state} node: ${wanted.join()} in HAProxy`, WAIT_S, async () => {
            const verdicts = await this.verdicts();
            if (verdicts.length === CHECKS.length && verdicts.every(isChecked))
                return true;
            throw new Error(JSON.stringify(verdicts));
        });
    }
}

async function judgeBalancer(scene, proxiedPort) {
    const balancer = new Balancer();
    await balancer.start(proxiedPort, scene.port);
    await balancer.judge('ready', CHECKS.map(() => 'UP'));
    for (const [i, port] of balancer.ports.entries())
        check(`work through listener ${i}`,
              await timeToFirstJob(port, scene.address('p2wpkh'), WAIT_S) >= 0);
    checkEqual('drained', (await shoal('drain', '--data', scene.node.data)).code, 0);
    await balancer.judge('drained', CHECKS.map(([, verdict]) => verdict));
    await balancer.process.kill();
}

// The node's coin daemon does not run. It passes over the first of two fall-back pools.
async function judgeForeignCertificate(scene) {
    const [cert, key] = ['cert.pem', 'key.pem'].map((name) => join(folder('fall-back'), name));
    makeCertificate(cert, key, '127.0.0.1');
    const tls = { cert: readFileSync(cert), key: readFileSync(key) };
    const [foreign, plain] = [await new MockPool({ tls }).listen(), await new MockPool().listen()];
    const node = await Node.make('idle', scene.pool, [`http://127.0.0.1:${await freePort()}`],
                                 { 'upstream-url': `${foreign.url},${plain.url}`,
                                   'upstream-after': 1 });
    node.launch();
    await timeToFirstJob(node.port, scene.address('p2wpkh'), WAIT_S);
    check('a pool with an unknown certificate is passed over',
          foreign.connectionsCount === 0 && plain.connectionsCount > 0);
}

await script('miners', async () => {
    const proxiedPort = await freePort();
    const config = join(folder('miners-config'), 'shoal.conf');
    writeFileSync(config, 'http-host = first.example\nstratum-address = mine.example:3333\n');
    const scene = await Scene.begin('miners', {
        config, 'stratum-listen-proxied': `127.0.0.1:${proxiedPort}` });
    await part('a balancer', () => judgeBalancer(scene, proxiedPort));
    await shoal('undrain', '--data', scene.node.data);
    await part('TLS', () => judgeTls(scene, proxiedPort));
    await part('a fall-back pool', () => judgeForeignCertificate(scene));
});
