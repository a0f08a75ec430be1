// The HTTP server on real sockets: floods, many readers of events, clients that vanish, and TLS.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { makeCertificate } from '../lib/certificate.mjs';
import { WAIT_S, check, checkEqual, checkReached, part, sleep, waitFor } from '../lib/checks.mjs';
import { folder, freePort } from '../lib/processes.mjs';
import { RawConnection, RawWebSocket, ask } from '../lib/raw_http.mjs';
import { crowd } from '../lib/rude_clients.mjs';
import { Node, shoal } from '../lib/shoal.mjs';

const CONNECTIONS_MAX = 256;
const FLOOD = 2000;
const CROWD = 300;
const SEED = 1;

// The node is stopped meanwhile. As on a busy machine, it then finds all connections waiting.
async function openFlood(place, node) {
    const raws = [];
    node.process.send('SIGSTOP');
    try {
        while (raws.length < FLOOD)
            raws.push(await RawConnection.open(place));
    } finally {
        node.process.send('SIGCONT');
    }
    return raws;
}

async function judgeFlood(place, node) {
    const raws = await openFlood(place, node);
    await waitFor('most connections to be closed', WAIT_S,
                  () => raws.filter(({ isClosed }) => !isClosed).length <= CONNECTIONS_MAX);
    const open = raws.filter(({ isClosed }) => !isClosed);
    check(`of ${FLOOD} connections at most ${CONNECTIONS_MAX} stay`,
          open.length > CONNECTIONS_MAX / 2 && open.length <= CONNECTIONS_MAX, `${open.length}`);
    const newest = raws.at(-1);
    newest.write('GET /livez HTTP/1.1\r\nHost: localhost\r\n\r\n');
    checkEqual('the newest is served', (await newest.answer())?.status, 200);
    check('a new client is served, too', (await ask(place, { path: '/livez' }))?.status === 200);
    for (const raw of raws)
        raw.close();
}

async function judgeManyReaders(place) {
    await waitFor('earlier readers to be forgotten', WAIT_S, async () =>
        /\nshoal_http_streams 0\n/.test((await ask(place, { path: '/metrics' })).body));
    const sockets = await Promise.all(Array.from({ length: 230 },
        () => RawWebSocket.open(place, '/api/v1/events?kinds=status')));
    const accepted = sockets.filter(({ isAccepted }) => isAccepted);
    const refused = sockets.filter(({ head }) => head?.status === 503);
    check('220 readers, and room for requests', accepted.length === 220 && refused.length === 10,
          `${accepted.length} and ${refused.length}`);
    checkEqual('which are answered', (await ask(place, { path: '/livez' })).status, 200);
    await checkReached('every reader gets the same', WAIT_S,
                       () => accepted.every((socket) => socket.events().length > 0));
    for (const socket of sockets)
        socket.close();
}

async function servedName(place) {
    const raw = await RawConnection.open(place);
    const name = raw.socket.getPeerCertificate().subject?.CN;
    raw.close();
    return name;
}

// Like certbot: replaces the content of the files, then sends a signal.
async function judgeRenewal(place, node, cert, key) {
    const socket = await RawWebSocket.open(place, '/api/v1/events?kinds=status');
    makeCertificate(cert, key, 'renewed');
    node.process.child.kill('SIGHUP');
    await checkReached('a renewed certificate is taken over', WAIT_S,
                       async () => await servedName(place) === 'renewed');
    const heard = socket.events().length;
    await checkReached('while streams go on', WAIT_S, () => socket.events().length > heard);
    socket.close();
    writeFileSync(cert, 'no certificate');
    node.process.child.kill('SIGHUP');
    await checkReached('one that is none is told', WAIT_S, () => node.process.events()
        .some(({ event }) => event === 'certificate not reloaded, the old one stays'));
    checkEqual('and changes nothing', await servedName(place), 'renewed');
}

function processorSeconds(node) {
    const fields = readFileSync(`/proc/${node.process.child.pid}/stat`, 'utf8').split(' ');
    return (Number(fields[13]) + Number(fields[14])) / 100;
}

// An incomplete ClientHello, on which libmicrohttpd polls for the rest.
async function judgeHalfHandshake(place, node) {
    const raw = await RawConnection.open({ port: place.port });
    raw.write(Buffer.from('160301020001', 'hex'));
    await ask(place, { path: '/livez' }); // the server has read it by now
    const began = processorSeconds(node);
    await sleep(1000);
    const used = processorSeconds(node) - began;
    check('half a handshake costs no time', used < 0.5, `${used} s of 1`);
    raw.close();
}

// Clients that vanish without closing do not affect others.
async function judgeCrowd(how, place) {
    const { answers, notModified, lost } = await crowd(place, CROWD, SEED);
    check(`${answers} requests ${how} are answered among ${CROWD} clients that vanish`,
          notModified > 0 && lost.length === 0, lost.join());
}

// The server closes the connection first (RFC 6455, 7.1.1), which frees its slot.
async function judgeGoodbyes(place) {
    const headers = { Origin: `https://127.0.0.1:${place.port}` };
    const isClosedWell = async () => {
        const socket = await RawWebSocket.open(place, '/api/v1/events?kinds=block', headers);
        socket.send(8, [1000 >> 8, 1000 & 255]);
        await socket.raw.ends();
        return socket.isAccepted && socket.frames().at(-1)?.kind === 8;
    };
    const results = [];
    while (results.length <= CONNECTIONS_MAX)
        results.push(...await Promise.all(Array.from({ length: 20 }, isClosedWell)));
    check(`${results.length} WebSockets over TLS are closed with an answer`,
          !results.includes(false));
}

async function judgeTls({ pool, daemon }) {
    const files = folder('web-tls');
    const [cert, key] = [join(files, 'cert.pem'), join(files, 'key.pem')];
    makeCertificate(cert, key, 'localhost');
    const place = { port: await freePort(), tls: true };
    const node = await Node.make('web-tls-node', pool, [daemon.url], {
        'http-listen': `127.0.0.1:${place.port}`, 'http-tls-cert': cert, 'http-tls-key': key,
        'http-host': 'localhost' });
    await node.start();
    checkEqual("the status names the certificate's host", (await node.ask('status')).dashboard_url,
               `https://localhost:${place.port}/`);
    const answer = await ask(place, { path: '/api/v1/status' });
    check('served over TLS',
          answer.status === 200 && JSON.parse(answer.body).document === 'status');
    checkEqual('other services of this host name may do without',
               answer.headers['strict-transport-security'], undefined);
    const file = await ask(place, { path: '/d3.js' });
    checkEqual('a large file is whole', file.bytes.length, Number(file.headers['content-length']));
    const raw = await RawConnection.open(place);
    checkEqual('by TLS 1.2 or better', /TLSv1\.[23]/.test(raw.socket.getProtocol()), true);
    raw.close();
    const old = await RawConnection.open({ ...place, tls: {
        maxVersion: 'TLSv1.2', ciphers: 'AES256-GCM-SHA384:AES128-SHA' } });
    checkEqual('never with keys that the certificate alone protects', old.isClosed, true);
    const socket = await RawWebSocket.open(place, '/api/v1/events',
                                           { Origin: `https://127.0.0.1:${place.port}` });
    check('a WebSocket over TLS', socket.isAccepted);
    await checkReached('tells', WAIT_S, () => socket.events().length > 0);
    socket.close();
    await judgeGoodbyes(place);
    const plain = await RawConnection.open({ port: place.port });
    plain.write('GET / HTTP/1.1\r\nHost: localhost\r\n\r\n');
    check('without TLS nothing is told', await plain.ends() &&
          !plain.received.includes('HTTP/1.1 200'));
    checkEqual('and nothing breaks', (await ask(place, { path: '/livez' })).status, 200);
    await judgeHalfHandshake(place, node);
    await judgeCrowd('over TLS', place);
    await judgeRenewal(place, node, cert, key);
    const last = await RawWebSocket.open(place, '/api/v1/events?kinds=status');
    await checkReached('a last reader is served', WAIT_S, () => last.events().length > 0);
    await node.process.stop();
    await last.raw.ends();
    checkEqual('a stop closes a WebSocket over TLS with status 1001',
               last.raw.received.subarray(-4).toString('hex'), '880203e9');
    const broken = await shoal('node', '--pool', pool.path, '--data', folder('web-tls-data'),
        '--daemon', daemon.url, '--first-node', '1', '--upnp=0', '--peer-listen=',
        '--stratum-listen', `127.0.0.1:${await freePort()}`,
        '--http-listen', `127.0.0.1:${place.port}`, '--http-tls-cert', cert, '--http-tls-key', key);
    check('a file that is no certificate is named', broken.code !== 0 &&
          /http-tls-cert: .*cert\.pem.* is not a PEM certificate/.test(broken.error + broken.out),
          broken.error.slice(0, 300));
}

export async function judgeServer(scene) {
    const place = { port: scene.port };
    await part('a flood', () => judgeFlood(place, scene.node));
    await part('a crowd', () => judgeCrowd('in the clear', place));
    await part('TLS', () => judgeTls(scene));
    // Last, because closed readers keep their places until the server has noticed.
    await part('many readers', () => judgeManyReaders(place));
}
