// Runs two nodes for minutes or hours while miners, peers, API clients and backups come and go.
// Prints their memory and open files over time, and fails if either grows more than the share-chain
// explains.
//
// Usage: node tests/bench/soak.mjs [MINUTES] (default: 20). Needs the programs of build/bin.
import { readFileSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '../e2e/lib/cluster.mjs';
import { CpuMiner } from '../e2e/lib/miner.mjs';
import { Devchain } from '../e2e/lib/daemons.mjs';
import { StratumConnection } from '../e2e/lib/stratum.mjs';
import { folder, freePort } from '../e2e/lib/processes.mjs';
import { newPool, shoal } from '../e2e/lib/shoal.mjs';
import { httpAnswer } from '../e2e/lib/http.mjs';
import { check, say, script, sleep } from '../e2e/lib/checks.mjs';
import { benchSize } from './sizes.mjs';

const MINUTES = Number(process.argv[2] ?? benchSize(20, 0.3));
const ROUND_MS = 10000;
const ROWS = 60;
const HASHRATE = 20000;
const POOL = { 'link-spacing': 5, 'half-life': 120, 'grains-per-link': 10 };

// Memory that fills up once: the latest puts of the store (4 MB), events of the API for clients
// that reconnect (2 MB), and gaps that the allocator keeps after long answers.
const CACHES_KB = 16384;
const SHARE_KB = 1;  // in the share-chain, with its standings
const FILES_MAX = 8; // more than at first: connections that are just being opened or closed

/** @typedef {import('../e2e/lib/shoal.mjs').Node & { httpPort: number }} SoakedNode */
/** @typedef {{ memory: number, files: number, threads: number, shares: number }} Sample */

/** @param {SoakedNode} node
 *  @returns {Promise<Sample>} memory in KB, without mapped files */
async function sampleOf(node) {
    const { pid } = node.process.child;
    const status = readFileSync(`/proc/${pid}/status`, 'utf8');
    const field = (/** @type {string} */ name) =>
        Number(new RegExp(`^${name}:\\s+(\\d+)`, 'm').exec(status)[1]);
    return { memory: field('RssAnon'), threads: field('Threads'),
             files: readdirSync(`/proc/${pid}/fd`).length,
             shares: (await node.report('chain')).shares };
}

/** @param {string} name
 *  @param {Sample} first
 *  @param {Sample} last */
function judge(name, first, last) {
    const grown = last.memory - first.memory;
    const explained = CACHES_KB + SHARE_KB * (last.shares - first.shares);
    check(`${name}: memory grew by ${grown} KB, at most ${explained} KB by caches and share-chain`,
          grown <= explained, 'memory leak: heaptrack shows where');
    check(`${name}: ${last.files} open files after ${first.files} at first`,
          last.files <= first.files + FILES_MAX, 'file leak: ls -l /proc/PID/fd shows which');
    check(`${name}: ${last.threads} threads after ${first.threads} at first`,
          last.threads <= first.threads + FILES_MAX);
}

/** Miners that connect, mine for some seconds and leave.
 *  @param {SoakedNode} node
 *  @param {string} address */
async function passMiners(node, address) {
    const kinds = [[], ['--v2'], ['--v2', '--extended', '--channels', '3'],
                   ['--extranonce-subscribe']];
    const miners = kinds.map((options, i) => new CpuMiner(`${node.name}-passing-${i}`, node.port,
        [`${address}.passing%n`], HASHRATE, ['--connections', '5', '--seconds', '4', ...options]));
    await Promise.all(miners.map(({ process }) => process.ended));
}

/** Connections that are no miners, or not yet.
 *  @param {SoakedNode} node */
async function passStrangers(node) {
    const texts = ['', 'GET / HTTP/1.1\r\n\r\n', '\x16\x03\x01\x00', 'garbage\n',
                   '{"id":1,"method":"mining.subscribe","params":[]}\n'];
    await Promise.all(texts.map(async (text) => {
        const connection = new StratumConnection(node.port);
        await connection.open();
        connection.write(text);
        await sleep(1000);
        connection.close();
    }));
}

/** @param {SoakedNode} node */
async function passReaders(node) {
    for (const path of ['', 'metrics', 'api/v1/status', 'api/v1/workers', 'api/v1/shares', 'none'])
        await httpAnswer(node.httpPort, `/${path}`);
    for (const document of ['peers', 'miners', 'credits'])
        await node.report(document);
    const saved = join(folder('backups'), node.name);
    const { code, error } = await shoal('backup', saved, '--data', node.data);
    if (code !== 0)
        throw new Error(error);
    rmSync(saved, { recursive: true });
}

/** A node that joins, catches up, and is stopped or killed.
 *  @param {import('../e2e/lib/shoal.mjs').Node} peer
 *  @param {boolean} isKilled */
async function passPeer(peer, isKilled) {
    await peer.start(60);
    await (isKilled ? peer.process.kill() : peer.process.stop());
}

/** @param {Cluster} cluster
 *  @returns {Promise<SoakedNode>} */
async function addNode(cluster) {
    const httpPort = await freePort();
    const node = await cluster.add({ 'http-listen': `127.0.0.1:${httpPort}`, 'log-level': 'warn' });
    return Object.assign(node, { httpPort });
}

await script('soak', async () => {
    const daemon = await Devchain.make('soak-daemon', ['--hashrate', '100k', '--spacing', '20']);
    await daemon.start();
    const pool = await newPool('soak-pool', { chain: 'devchain', daemon: daemon.url, ...POOL });
    const cluster = new Cluster('soak', daemon, pool);
    const nodes = [await addNode(cluster)];
    await nodes[0].start();
    cluster.seed = (await nodes[0].report('dht')).own.seed;
    nodes.push(await addNode(cluster));
    await nodes[1].start();
    const peer = await cluster.add({ 'log-level': 'warn' });
    nodes.forEach((_, i) => cluster.mineBehind(i, HASHRATE));

    const begin = Date.now();
    const minutes = () => (Date.now() - begin) / 60000;
    /** @type {Sample[]} */
    let first = null;
    /** @type {Sample[]} */
    let last = [];
    let shown = -Infinity;
    for (let round = 0; minutes() < MINUTES; round++) {
        const next = Date.now() + ROUND_MS;
        await Promise.all([passPeer(peer, round % 2 === 1), ...nodes.flatMap((node, i) =>
            [passMiners(node, cluster.users[i].address), passStrangers(node), passReaders(node)])]);
        await sleep(Math.max(2000, next - Date.now()));
        last = await Promise.all(nodes.map(sampleOf));
        first ??= last;
        if (minutes() - shown < MINUTES / ROWS)
            continue;
        shown = minutes();
        say(`${shown.toFixed(1).padStart(7)} min` + last.map(({ memory, files, threads, shares }) =>
            ` | ${memory} KB, ${files} files, ${threads} threads, ${shares} shares`).join(''));
    }
    nodes.forEach(({ name }, i) => judge(name, first[i], last[i]));
});
