// A farm so large that other threads write its jobs (node/io/net/writers.h). During rounds of jobs,
// miners disconnect, stall with a full socket, and are handed over in a live upgrade. Each miner
// checks that its stream is whole, in order, and its own.
//
// The script has its own network, where sockets are so small that a few jobs fill them.
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { setDefaultHighWaterMark } from 'node:stream';
import { addressOf } from './lib/addresses.mjs';
import { reversed } from './lib/bytes.mjs';
import { WAIT_S, check, checkEqual, checkReached, script, skip, waitFor,
         within } from './lib/checks.mjs';
import { Scene } from './lib/devchain_scene.mjs';
import { MockPool } from './lib/mock_pool.mjs';
import { enterOwnNetwork } from './lib/netns.mjs';
import { adopt, isAlive } from './lib/processes.mjs';
import { FOR_RESTING_RIGS } from './lib/rig.mjs';
import { shoal } from './lib/shoal.mjs';
import { StratumConnection, wordsReversed } from './lib/stratum.mjs';
import { V2Miner } from './lib/stratum_v2.mjs';

const reason = await enterOwnNetwork(import.meta.filename);

const LARGE = 1000;     // NET_WRITERS_CONNECTIONS
const PLAIN = 1056;     // connections with V1; the farm stays large while some are replaced
const SECURE = 12;      // connections with TLS, and as many with V2
const ROUNDS = 5;       // of a short phase
const ROUNDS_MAX = 100; // until the socket of a stalled miner must be full
const POOL_SCRIPT = addressOf('devchain', 'p2wpkh', 'fall-back').script;

const miners = new Set();
const faults = [];
const jobIds = new Set(); // of all miners, because the node has one counter
let scene, minersCount = 0, isUpgrading = false, onNewTip = () => {};

const reading = (kind) => [...miners].filter((miner) => miner.kind === kind && !miner.isStalled);

class Miner {
    constructor() {
        this.name = `m${minersCount++}`;
        const { address, script: paid } = addressOf('devchain', 'p2wpkh', this.name);
        Object.assign(this, { user: `${address}.${this.name}`, paid, lastId: null,
                              isStalled: false, mayClose: false });
    }

    fault(text) {
        faults.push(`${this.kind} ${this.name}: ${text.slice(0, 200)}`);
    }

    takeJob(id, coinbase) {
        // The counter begins at random, and can wrap around.
        if (jobIds.has(id) || (this.lastId !== null && ((id - this.lastId) | 0) <= 0))
            this.fault(`job ${id} after ${this.lastId} is repeated or out of order`);
        if (!coinbase.includes(this.paid) && !coinbase.includes(POOL_SCRIPT))
            this.fault(`job ${id} pays another miner`);
        jobIds.add(id);
        this.lastId = id;
    }

    enter() {
        miners.add(this);
        this.connection.socket.on('close', () => {
            if (miners.delete(this) && !this.mayClose)
                this.fault(`the connection has ended${this.connection.fault ?? ''}`);
        });
    }

    leave(way) {
        miners.delete(this);
        this.connection.socket[way]();
    }

    stall(isStalled) {
        this.isStalled = isStalled;
        this.connection.socket[isStalled ? 'pause' : 'resume']();
    }
}

class LineMiner extends Miner {
    static add(count, kind) {
        return within(WAIT_S, 'miners to log in',
                      Promise.all(Array.from({ length: count }, () => new this().join(kind))));
    }

    // An upgrade resets the connections that the old process has not accepted yet.
    async join(kind) {
        try {
            await this.logIn(kind);
        } catch (error) {
            if (!isUpgrading || this.connection.socket.bytesRead > 0)
                throw error;
            await this.logIn(kind);
        }
    }

    async logIn(kind) {
        this.kind = kind;
        const tls = kind === 'tls' ? { rejectUnauthorized: false } : null;
        this.connection = new StratumConnection(scene.node.port, '127.0.0.1', tls);
        this.connection.take = (text) => this.take(text); // the usual one skips other lines
        this.connection.onMessage = (message) => this.takeMessage(message);
        this.rest = '';
        await this.connection.open();
        await this.connection.ask('mining.subscribe', ['shoal-e2e/1']);
        await this.connection.ask('mining.authorize', [this.user, 'x']);
        this.enter();
    }

    take(text) {
        const lines = (this.rest + text).split('\n');
        this.rest = lines.pop();
        for (const line of lines) {
            try {
                this.connection.takeMessage(JSON.parse(line));
            } catch (error) {
                this.fault(`${error.message}: ${line}`);
            }
        }
    }

    takeMessage({ method, params }) {
        if (method === undefined)
            throw new Error('an answer without a request');
        if (method !== 'mining.notify')
            return;
        const [id, prev, before, after, , , , , isClean] = params;
        if (params.length !== 9 || prev.length !== 64 || !/^([0-9a-f]{2})+$/.test(before + after))
            throw new Error('a malformed job');
        if (prev !== this.prev && this.prev !== undefined) {
            // Otherwise a later job on the same block would hide the loss.
            if (isClean !== true)
                throw new Error('the first job of a block is lost');
            onNewTip();
        }
        this.prev = prev;
        this.takeJob(parseInt(id, 16), before + after);
    }

    isOn(tip) {
        return this.prev === tip.inWords;
    }
}

// A proxy of V2. The encryption exposes any wrong byte. Its channels cause several writes to one
// connection in a round.
class FrameMiner extends Miner {
    kind = 'v2';
    channels = [];

    async join() {
        await this.addChannel('extended');
        this.connection.listeners.push(({ name, job_id: id, ...job }) => {
            if (name === 'NewExtendedMiningJob')
                this.takeJob(id, job.coinbase_tx_prefix + job.coinbase_tx_suffix);
        });
        this.enter();
    }

    async addChannel(kind) {
        const channel = new V2Miner(scene.node.port, {
            user: this.user, kind, shared: this.connection, requestId: this.channels.length + 1 });
        channel.fault = (text) => this.fault(text);
        await channel.connect();
        this.connection = channel.connection;
        this.channels.push(channel);
    }

    isOn(tip) {
        return this.channels.every(({ job }) => job?.prev === tip.prev);
    }
}

async function waitForJobs(prev) {
    const tip = { prev, inWords: wordsReversed(prev) };
    await waitFor('the newest job at each miner that reads', WAIT_S, () =>
        faults.length > 0 || [...miners].every((miner) => miner.isStalled || miner.isOn(tip)));
    if (faults.length > 0)
        throw new Error(`${faults.length} faults in streams: ${faults.slice(0, 3).join('; ')}`);
}

async function newBlock() {
    const [id] = await scene.daemon.rpc.call('generatetoaddress', 1, scene.address('p2wpkh'));
    return reversed(id);
}

// New miners get the descriptors of those that leave, because the kernel takes the lowest free one.
function replaceMiners() {
    const leaving = reading('plain').filter((_, i) => i % 100 === 99);
    leaving.forEach((miner, i) => miner.leave(['resetAndDestroy', 'destroy', 'end'][i % 3]));
    return LineMiner.add(leaving.length, 'plain');
}

// Miners leave as soon as the first job arrives, while the node writes the others.
async function round(begin = newBlock) {
    const replaced = new Promise((done) => { onNewTip = done; }).then(replaceMiners);
    const prev = await begin();
    await Promise.all([waitForJobs(prev), replaced]);
    return prev;
}

function stall(count, kinds = ['plain', 'tls', 'v2']) {
    const stalled = kinds.flatMap((kind) => reading(kind).slice(0, count));
    stalled.forEach((miner) => miner.stall(true));
    return stalled;
}

async function readAgain(stalled, prev) {
    stalled.forEach((miner) => miner.stall(false));
    await waitForJobs(prev);
}

// Each miner reads again once the node has a queue for it, because the node would close it in 30 s.
async function judgeStalls(what, begin) {
    let stalled = stall(SECURE / 2), rounds = 0, prev;
    while (stalled.length > 0 && rounds < ROUNDS_MAX) {
        for (let i = 0; i < ROUNDS; i++, rounds++)
            prev = await round(begin);
        const { miners: rows } = await scene.node.report('miners');
        await readAgain(stalled.filter(({ name }) =>
            rows.some((row) => row.worker === name && row.bytes_queued > 0)), prev);
        stalled = stalled.filter(({ isStalled }) => isStalled);
    }
    if (stalled.length > 0)
        throw new Error(`${what}: the node has no queue for ${stalled.length} stalled miners`);
    check(`${what}: sockets fill in ${rounds} rounds, and their streams stay whole`, true);
}

// Threads have no names, but a writer has the policy SCHED_BATCH, which is field 41 of its `stat`.
function batchThreads() {
    const tasks = `/proc/${scene.node.process.child.pid}/task`;
    return readdirSync(tasks).filter((id) =>
        readFileSync(`${tasks}/${id}/stat`, 'utf8').split(') ')[1].split(' ')[41 - 3] === '3');
}

async function judgeGrowth() {
    await LineMiner.add(SECURE, 'tls');
    for (let i = 0; i < SECURE; i++)
        await new FrameMiner().join();
    for (let i = 0; i < ROUNDS; i++)
        await waitForJobs(await newBlock());
    const small = batchThreads(); // such as that of the log
    for (const proxy of reading('v2')) {
        await LineMiner.add(PLAIN / SECURE, 'plain');
        await proxy.addChannel('standard');
    }
    await checkReached('a writer starts once the farm is large', WAIT_S, async () => {
        await round();
        return batchThreads().some((id) => !small.includes(id));
    });
}

// One more miner stalls in each round, so the hand-over finds sockets at each level. The node
// passes on neither a connection with queued bytes nor one with TLS. All other miners must stay.
async function judgeUpgrade() {
    const { node } = scene;
    const excuse = (some) => some.forEach((miner) => { miner.mayClose = true; });
    excuse([...stall(SECURE / 4), ...reading('tls')]);
    let ended = null;
    isUpgrading = true;
    for (let i = 0; ended === null; i++) {
        if (i < 4 * ROUNDS)
            excuse(stall(1, ['plain']));
        if (i === 3 * ROUNDS)
            shoal('upgrade', '--data', node.data).then((result) => { ended = result; });
        await round();
    }
    check('the live upgrade succeeds during rounds', ended.code === 0, ended.error);
    const { upgrade: { process: pid } } = await node.ask('status');
    adopt(pid);
    checkEqual('the old process ends with status 0', (await node.process.ended).code, 0);
    isUpgrading = false;
    const oomScore = (id) => readFileSync(`/proc/${id}/oom_score_adj`, 'utf8');
    checkEqual('the new process has the inherited OOM score', oomScore(pid), oomScore('self'));
    await readAgain(miners, await round());
    check(`${miners.size} connections continue with whole streams`, miners.size > LARGE);
    miners.forEach((miner) => { miner.mayClose = false; });
    await LineMiner.add(SECURE, 'tls');
    return pid;
}

async function judgeFallBack(pool) {
    const newJob = () => {
        pool.newJob(true);
        return pool.blocksCount.toString(16).padStart(64, '0');
    };
    await scene.daemon.expire();
    await waitForJobs(newJob());
    await judgeStalls('fall-back pool', newJob);
}

// The cores that the CPU quotas of this process and its ancestors grant, in both kinds of cgroups.
function countCores() {
    const read = (path) => (existsSync(path) ? readFileSync(path, 'utf8').trim() : '');
    let cores = availableParallelism();
    for (const line of read('/proc/self/cgroup').split('\n')) {
        const names = (line.split(':')[2] ?? '').split('/');
        for (const group of names.map((_, i) => names.slice(0, i + 1).join('/'))) {
            const v1 = (name) => read(`/sys/fs/cgroup/cpu${group}/cpu.cfs_${name}_us`);
            const text = read(`/sys/fs/cgroup${group}/cpu.max`) || `${v1('quota')} ${v1('period')}`;
            const [quota, period] = text.split(' ').map(Number);
            cores = quota > 0 ? Math.min(cores, quota / period) : cores;
        }
    }
    return cores;
}

function findObstacle() {
    const limits = readFileSync('/proc/self/limits', 'utf8');
    const [, files] = /^Max open files +\S+ +(\S+)/m.exec(limits);
    if (Number(files) < 2 * LARGE)
        return `a process may open only ${files} files`;
    return countCores() < 2 ? 'this machine grants less than two cores' : reason;
}

await script('farm', async () => {
    if (findObstacle() !== '') {
        skip('a farm with writer threads', findObstacle());
        return;
    }
    execFileSync('ip', ['link', 'set', 'lo', 'up']);
    for (const name of ['tcp_rmem', 'tcp_wmem'])
        writeFileSync(`/proc/sys/net/ipv4/${name}`, '4096 4096 4096');
    setDefaultHighWaterMark(false, 1); // a paused socket reads up to this many bytes
    const pool = await new MockPool({ script: POOL_SCRIPT, jobSeconds: 3600 }).listen();
    scene = await Scene.begin('farm', { ...FOR_RESTING_RIGS, 'log-level': 'info', rendezvous: 0,
        'upstream-url': pool.url, 'upstream-user': 'farm', 'upstream-allow': 'all',
        'upstream-after': 1,
        'upstream-back': 1 }); // a slow upgrade also leaves the node without work
    await judgeGrowth();
    // A full socket refuses a whole job, unless packets are smaller than the job.
    await judgeStalls('refused writes', newBlock);
    execFileSync('ip', 'link set lo mtu 400 gso_max_segs 1'.split(' '));
    await judgeStalls('partial writes', newBlock);
    const pid = await judgeUpgrade();
    await judgeFallBack(pool);
    // The successor must end before the script looks for the reports of sanitizers.
    miners.clear();
    process.kill(pid, 'SIGTERM');
    await checkReached('the new process stops', WAIT_S, () => !isAlive(pid));
});
