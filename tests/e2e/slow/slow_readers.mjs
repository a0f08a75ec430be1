// 250 visitors read different tax files slowly, first of the largest size and then of the largest
// that is sent whole. Memory stays bounded, and miners, probes and the owner are served.
import { readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { addressOf } from '../lib/addresses.mjs';
import { ApiClient, shoalWithInput } from '../lib/api_client.mjs';
import { Devchain } from '../lib/daemons.mjs';
import { httpAnswer } from '../lib/http.mjs';
import { BIN, freePort, runCommand } from '../lib/processes.mjs';
import { Node, newPool } from '../lib/shoal.mjs';
import { StratumMiner } from '../lib/stratum.mjs';
import { check, checkEqual, checkReached, script, sleep } from '../lib/checks.mjs';

const READERS = 250;
const PIECE_SIZE = 10000; // read every TURN_MS
const TURN_MS = 100;
const WATCH_MS = 10000;
const STALL_S = 30; // the HTTP library's own clock ends a download after 20 s
const GROWN_MB = 100;
const USUAL_MS = 50;
const LONGEST_MS = 250; // of a miner, on a busy machine
const PROBE_MS = 1000;
const PASSWORD = 'a long password of the owner';
const LARGEST = { ...addressOf('devchain', 'p2wpkh', 'largest'), payments: 90000 };
const COMPRESSED = { ...addressOf('devchain', 'p2wpkh', 'compressed'), payments: 185 };

// An odd price asks for the file inside a JSON document.
const fileOf = ({ address }, price) =>
    `/api/v1/addresses/${address}/payments${price % 2 ? '/file' : '.csv'}?price=${price}`;

function memoryMb(node, field) {
    const status = readFileSync(`/proc/${node.process.child.pid}/status`, 'utf8');
    return Number(new RegExp(`^${field}:\\s+(\\d+)`, 'm').exec(status)[1]) * 1024 / 1e6;
}

async function openReaders(port, payee) {
    const sockets = [];
    for (let i = 0; i < READERS; i++) {
        const socket = connect({ port, host: '127.0.0.1' }).on('error', () => {});
        socket.write(`GET ${fileOf(payee, 60000 + i)} HTTP/1.1\r\nHost: localhost\r\n` +
                     'Accept-Encoding: gzip\r\n\r\n');
        sockets.push(socket);
        await sleep(1);
    }
    const timer = setInterval(() => sockets.forEach((one) => one.read(PIECE_SIZE)), TURN_MS);
    return () => {
        clearInterval(timer);
        sockets.forEach((one) => one.destroy());
    };
}

// Follows Retry-After, as the manual asks. Returns the size of the body.
async function download(port, path, headers = {}) {
    for (;;) {
        const answer = await fetch(`http://127.0.0.1:${port}${path}`, { headers });
        const size = (await answer.arrayBuffer()).byteLength;
        if (answer.status !== 429)
            return answer.ok ? size : 0;
        await sleep(1000 * answer.headers.get('retry-after'));
    }
}

async function judgeDownload(what, port, path, headers) {
    const began = Date.now(), size = await download(port, path, headers);
    check(`${what}: ${(size / 1e6).toFixed(1)} MB in ${Date.now() - began} ms`, size > 1e6);
}

// The check of a password takes 67 MB for a moment, with or without readers.
async function visitAsOwner(port, judgeMemory) {
    const owner = new ApiClient(port), began = Date.now();
    const { status } = await owner.signIn('ada', PASSWORD);
    checkEqual(`the owner signs in after ${Date.now() - began} ms`, status, 200);
    judgeMemory('with the check of the password');
    await judgeDownload('a tax file', port, fileOf(LARGEST, 1), { Cookie: owner.cookie });
    await judgeDownload('a backup', port, '/api/v1/backup.tar', { Cookie: owner.cookie });
}

// Returns the longest wait, or Infinity after a failure.
async function probe(port, isOver) {
    let longest = 0;
    while (!isOver()) {
        for (const path of ['/livez', '/readyz']) {
            const began = Date.now(), { status } = await httpAnswer(port, path);
            longest = Math.max(longest, status === 200 ? Date.now() - began : Infinity);
        }
        await sleep(TURN_MS);
    }
    return longest;
}

async function judgeReaders({ node, port, miner }, payee, visit) {
    const before = memoryMb(node, 'VmRSS'), waits = [];
    const forgetPeak = () => writeFileSync(`/proc/${node.process.child.pid}/clear_refs`, '5');
    const judgeMemory = (when) => {
        const grown = memoryMb(node, 'VmHWM') - before;
        check(`${when}, memory has grown by at most ${grown.toFixed(0)} MB`, grown <= GROWN_MB);
        forgetPeak();
    };
    forgetPeak();
    miner.onAccepted = ({ sentAt }) => waits.push(Date.now() - sentAt);
    let isOver = false;
    const probing = probe(port, () => isOver), closeReaders = await openReaders(port, payee);
    await sleep(WATCH_MS);
    judgeMemory('with the readers');
    await visit(port, judgeMemory);
    judgeMemory('with the downloads');
    isOver = true;
    const probeMs = await probing;
    closeReaders();
    waits.sort((a, b) => a - b);
    check(`a probe takes at most ${probeMs} ms`, probeMs < PROBE_MS);
    const [median, longest] = [waits[waits.length >> 1], waits.at(-1)];
    check(`shares are answered in a median of ${median} ms, and at most ${longest} ms`,
          median < USUAL_MS && longest < LONGEST_MS);
}

// Such a client has no chunks, so a clean end would make half a file look whole. libuv can report a
// reset behind unread data as a clean end, so Python reads.
async function judgeStalledOldClient(port) {
    const { error } = await runCommand('python3', ['-c', `import socket, time
client = socket.create_connection(("127.0.0.1", ${port}))
client.sendall(b"GET ${fileOf(LARGEST, 2)} HTTP/1.0\\r\\n\\r\\n")
time.sleep(${STALL_S})
while client.recv(65536): pass`]);
    check('a stalled download over HTTP/1.0 ends with a reset',
          error.includes('ConnectionResetError'), error);
}

await script('slow_readers', async () => {
    const daemon = await Devchain.make('readers-daemon', []);
    await daemon.start();
    const pool = await newPool('readers-pool', { chain: daemon.chain, daemon: daemon.url,
        'link-spacing': 1, 'half-life': 60, 'easiest-bits': '1e7fffff', 'grains-per-link': 20 });
    const port = await freePort();
    const node = await Node.make('readers', pool, [daemon.url], {
        'http-listen': `127.0.0.1:${port}`, upnp: 0, 'stratum-difficulty-min': 1e-9 });
    await node.start();
    await node.process.stop();
    for (const { script: paid, payments } of [LARGEST, COMPRESSED]) {
        const { code } = await runCommand(join(BIN, '../tests/add_payments'),
            [join(node.data, 'chain'), paid.toString('hex'), `${payments}`]);
        checkEqual(`an address gets ${payments} payments`, code, 0);
    }
    await node.start();
    const miner = new StratumMiner(node.port,
        { user: LARGEST.address, hashesPerSecond: 2000, password: 'd=0.00000005' });
    await miner.connect();
    miner.mine();
    await checkReached('a miner has its first share accepted', 20, () => miner.nextAccepted());
    const served = { node, port, miner };
    await judgeReaders(served, LARGEST, () =>
        judgeDownload('without any account, a tax file', port, fileOf(LARGEST, 2)));
    shoalWithInput(`${PASSWORD}\n`, 'account', 'add', 'ada', '--role=admin', '--data', node.data);
    for (const payee of [LARGEST, COMPRESSED]) {
        await node.process.stop();
        await node.start();
        await miner.connect();
        miner.mine();
        await checkReached('the miner is back', 20, () => miner.nextAccepted());
        await judgeReaders(served, payee, visitAsOwner);
    }
    await judgeStalledOldClient(port);
    miner.stop();
    checkEqual('the node ends well', (await node.process.stop()).code, 0);
});
