// Two hundred clients that never read, on every channel of a node: log, Stratum, peers, dashboard
// documents and events, control socket. Other clients must still be served, and memory stays
// bounded.
import { closeSync, constants, openSync, readFileSync, readSync } from 'node:fs';
import { join } from 'node:path';
import { addressOf } from '../lib/addresses.mjs';
import { Devchain } from '../lib/daemons.mjs';
import { httpAnswer } from '../lib/http.mjs';
import { BIN, Process, folder, freePort, runCommand } from '../lib/processes.mjs';
import { httpText, readMetrics } from '../lib/prometheus.mjs';
import { Node, newPool, shoal } from '../lib/shoal.mjs';
import { StratumMiner } from '../lib/stratum.mjs';
import { check, checkEqual, checkReached, script, sleep, within } from '../lib/checks.mjs';

const CLIENTS = 200;
const ROUNDS = 10;
const SETTLE_MS = 8000; // until buffers are full
const ANSWER_S = 10;
const GROWN_MB = 300;

const TESTS = join(BIN, '../tests');

// A node that logs to a 64 KiB pipe without a reader.
async function startNode(daemon, pool) {
    const pipe = join(folder('pipes'), 'log');
    await runCommand('mkfifo', [pipe]);
    const [httpPort, peerPort] = [await freePort(), await freePort()];
    const node = await Node.make('unread', pool, [daemon.url], {
        'http-listen': `127.0.0.1:${httpPort}`,
        'peer-listen': `127.0.0.1:${peerPort}`, upnp: 0, 'stratum-difficulty-min': 1e-9 });
    node.through = ['sh', '-c', 'exec "$@" 2<>"$0"', pipe];
    await node.start();
    return { node, pipe, peerPort, httpPort };
}

function standAndWait({ node, peerPort, httpPort }, pool) {
    const { address } = addressOf('devchain', 'p2wpkh', 'unread');
    const clients = new Process('unread-clients', join(TESTS, 'unread_clients'), [
        `--stratum=${node.port}`, `--user=${address}`, `--http=${httpPort}`,
        `--control=${join(node.data, 'control.sock')}`, `--clients=${CLIENTS}`]);
    const peers = new Process('unread-peers', join(TESTS, 'bad_peer'), [
        '--way=deaf', `--port=${peerPort}`, `--victim=${join(node.data, 'identity.key')}`,
        `--pool-id=${pool.id}`, `--members=${CLIENTS}`, `--addresses=${CLIENTS}`, '--seconds=120']);
    return [clients, peers];
}

function residentMb(node) {
    const status = readFileSync(`/proc/${node.process.child.pid}/status`, 'utf8');
    return Number(/^VmRSS:\s+(\d+)/m.exec(status)[1]) / 1024;
}

// The errors of one round, as text.
async function serve({ node, httpPort }, miner) {
    const wrong = [];
    const judge = async (what, answered) => {
        const begin = Date.now();
        const isRight = await within(ANSWER_S, what, answered()).catch(() => false);
        if (!isRight)
            wrong.push(`${what} after ${Date.now() - begin} ms`);
    };
    await judge('a share', async () => (await miner.nextAccepted()).answer.result);
    await judge('/readyz', async () => (await httpAnswer(httpPort, '/readyz')).status === 200);
    await judge('shoal status', async () =>
        (await shoal('status', '--data', node.data, '--json')).code === 0);
    return wrong;
}

async function judgeCrowd(httpPort) {
    const metrics = readMetrics((await httpText(httpPort, '/metrics')).body);
    const value = (name, label) => metrics[name].samples.find(({ labels }) =>
        label === undefined || Object.values(labels).includes(label)).value;
    const standing = { miners: value('shoal_sessions', 'connected'),
                       peers: value('shoal_peers', 'inbound'),
                       'readers of events': value('shoal_http_streams'),
                       'HTTP connections': value('shoal_http_connections') };
    // The limits are 64 peers and 256 HTTP connections.
    check(`there are ${Object.entries(standing).map((one) => one.reverse().join(' ')).join(', ')}`,
          Object.values(standing).every((count) => count > 20));
}

// Reads the pipe and what the node writes afterwards.
async function readLog(pipe) {
    const file = openSync(pipe, constants.O_RDONLY | constants.O_NONBLOCK);
    const piece = Buffer.alloc(65536);
    let text = '';
    for (let quiet = 0; quiet < 10;) {
        let size = 0;
        try {
            size = readSync(file, piece);
        } catch { // nothing is there
        }
        text += piece.toString('latin1', 0, size);
        quiet = size === 0 ? quiet + 1 : 0;
        await sleep(size === 0 ? 50 : 0);
    }
    closeSync(file);
    return text;
}

await script('deaf_clients', async () => {
    const daemon = await Devchain.make('unread-daemon', ['--hashrate', '100k', '--spacing', '2']);
    await daemon.start();
    const pool = await newPool('unread-pool', { chain: daemon.chain, daemon: daemon.url,
        'link-spacing': 1, 'half-life': 60, 'easiest-bits': '1e7fffff', 'grains-per-link': 20 });
    const served = await startNode(daemon, pool);
    const { node, pipe, httpPort } = served;
    const miner = new StratumMiner(node.port,
        { user: addressOf('devchain', 'p2wpkh', 'reads').address, hashesPerSecond: 2000,
          password: 'd=0.0000001' }); // several shares a second
    await miner.connect();
    miner.mine();
    await checkReached('a miner has its first share accepted', 20, () => miner.nextAccepted());
    const before = residentMb(node);
    const crowd = standAndWait(served, pool);
    await checkReached('the deaf peers connect', 60, async () =>
        (await node.ask('status')).network.peers > 20);
    await sleep(SETTLE_MS);
    for (let i = 1; i <= ROUNDS; i++) {
        const wrong = await serve(served, miner);
        check(`round ${i}: a share, /readyz and the status are answered`, wrong.length === 0,
              wrong.join(', '));
    }
    const grown = residentMb(node) - before;
    check(`memory grows by ${grown.toFixed(0)} MB`, grown < GROWN_MB);
    await judgeCrowd(httpPort);
    for (const process_ of crowd) {
        check(`${process_.name} stand there to the end`, process_.isRunning(), process_.log());
        await process_.kill();
    }
    const log = await readLog(pipe);
    const lines = log.split('\n').filter((line) => line.includes('"event"'));
    check(`the log goes on once it is read: ${lines.length} lines`, log.length > 2 * 65536);
    miner.stop();
    checkEqual('the node ends well', (await node.process.stop()).code, 0);
});
