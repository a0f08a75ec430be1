// Another pool, to which a node sends its miners while it has no work of its own. Checks each share
// itself, and fails in all the ways in which pools do.
import { createServer } from 'node:net';
import { createServer as createTls } from 'node:tls';
import { numberOfLe, reversed, sha256d, u32Bytes, u64Bytes } from './bytes.mjs';
import { targetOf, wordsReversed } from './stratum.mjs';

/**
 * Ways to fail. "hangs": accepts connections and sends nothing. "silent": answers the login, and
 * sends no job. "stale": sends one job and no new ones. "closes": ends each connection after its
 * first job. "rejects": rejects every share. "refuses": refuses every user name. "mute": does not
 * answer shares.
 * @typedef {'none'|'hangs'|'silent'|'stale'|'closes'|'rejects'|'refuses'|'mute'} Fault
 */

/**
 * @typedef {object} Submitted
 * @property {string} user
 * @property {string} agent - Of the connection.
 * @property {string} job
 * @property {string} extranonce2 - As sent.
 * @property {number} difficulty - Of the job.
 * @property {string|null} reason - Why it was rejected; null: accepted.
 */

export class MockPool {
    /**
     * All options can be changed later; they are then valid for the next message.
     * @param {object} options
     * @param {Fault} [options.fault]
     * @param {number} [options.difficulty]
     * @param {number} [options.extranonce2Size]
     * @param {string|null} [options.versionMask] - null: does not support version rolling.
     * @param {number} [options.jobSeconds] - Between two jobs.
     * @param {string} [options.script] - Paid by its coinbase, as hex.
     * @param {{ cert: Buffer, key: Buffer }|null} [options.tls]
     */
    constructor({ fault = 'none', difficulty = 0.001, extranonce2Size = 8,
                  versionMask = '1fffe000', jobSeconds = 1, script = '51', tls = null } = {}) {
        Object.assign(this, { fault, difficulty, extranonce2Size, versionMask, jobSeconds, script,
                              tls });
        /** @type {Submitted[]} */
        this.shares = [];
        /** @type {Set<PoolConnection>} */
        this.connections = new Set();
        this.connectionsCount = 0; // since the start
        this.jobsCount = 0;
        this.blocksCount = 1;
    }

    /** @param {number} port - 0: any free one. */
    async listen(port = 0, host = '127.0.0.1') {
        const accept = (socket) => this.accept(socket);
        this.server = this.tls === null ? createServer(accept) : createTls(this.tls, accept);
        this.server.on('tlsClientError', () => {}); // the client refuses the certificate
        await new Promise((done) => this.server.listen(port, host, done));
        this.port = this.server.address().port;
        this.timer = setInterval(() => this.newJob(false), 1000 * this.jobSeconds);
        return this;
    }

    get url() {
        return `${this.tls === null ? 'stratum+tcp' : 'stratum+ssl'}://127.0.0.1:${this.port}`;
    }

    accept(socket) {
        const connection = new PoolConnection(this, socket, ++this.connectionsCount);
        this.connections.add(connection);
        socket.on('close', () => this.connections.delete(connection));
    }

    /** @param {boolean} isClean - A new block: earlier jobs are stale. */
    newJob(isClean) {
        this.blocksCount += isClean ? 1 : 0;
        for (const connection of this.connections)
            connection.sendJob(isClean);
    }

    /**
     * The new difficulty is valid from the next job on.
     * @param {number} difficulty
     */
    /** Asks all clients to connect to another host. @param {string} host */
    reconnect(host) {
        for (const connection of this.connections)
            connection.notify('client.reconnect', [host, this.port, 0]);
    }

    accepted() {
        return this.shares.filter(({ reason }) => reason === null);
    }

    /** The user names of all present connections that are logged in. */
    users() {
        return [...this.connections].map(({ user }) => user).filter((user) => user !== '');
    }

    /** Ends all connections, and accepts no new ones until `listen` is called again. */
    async close() {
        clearInterval(this.timer);
        const closed = new Promise((done) => this.server.close(done));
        for (const { socket } of this.connections)
            socket.destroy();
        await closed;
    }
}

class PoolConnection {
    /**
     * @param {MockPool} pool
     * @param {import('node:net').Socket} socket
     * @param {number} number
     */
    constructor(pool, socket, number) {
        this.pool = pool;
        this.socket = socket;
        this.extranonce1 = number.toString(16).padStart(8, '0');
        this.user = '';
        this.agent = '';
        this.mask = 0;
        this.jobs = new Map();
        this.seen = new Set();
        this.text = '';
        socket.setEncoding('latin1');
        socket.on('error', () => {});
        socket.on('data', (text) => this.take(text));
    }

    take(text) {
        if (this.pool.fault === 'hangs')
            return;
        const lines = (this.text + text).split('\n');
        this.text = lines.pop();
        for (const line of lines)
            this.handle(JSON.parse(line));
    }

    send(message) {
        this.socket.write(JSON.stringify(message) + '\n');
    }

    notify(method, params) {
        this.send({ id: null, method, params });
    }

    answer(id, result, error = null) {
        this.send({ id, result, error });
    }

    handle({ id, method, params }) {
        if (method === 'mining.configure')
            this.configure(id, params[1]);
        else if (method === 'mining.subscribe')
            this.subscribe(id, params[0]);
        else if (method === 'mining.authorize')
            this.authorize(id, params[0]);
        else if (method === 'mining.submit')
            this.submit(id, params);
        else
            this.answer(id, null, [20, 'Unknown method', null]);
    }

    configure(id, wishes) {
        const { versionMask } = this.pool;
        if (versionMask === null) {
            this.answer(id, null, [20, 'Unknown method', null]);
            return;
        }
        this.mask = parseInt(versionMask, 16) & parseInt(wishes['version-rolling.mask'], 16);
        this.answer(id, { 'version-rolling': true,
                          'version-rolling.mask': this.mask.toString(16).padStart(8, '0') });
    }

    subscribe(id, agent) {
        this.agent = agent;
        this.extranonce2Size = this.pool.extranonce2Size;
        this.answer(id, [[['mining.notify', this.extranonce1]], this.extranonce1,
                         this.extranonce2Size]);
    }

    authorize(id, user) {
        if (this.pool.fault === 'refuses') {
            this.answer(id, false, [24, 'Unknown user', null]);
            return;
        }
        this.answer(id, true);
        this.user = user;
        this.sendDifficulty();
        this.sendJob(true);
        if (this.pool.fault === 'closes')
            this.socket.end();
    }

    sendDifficulty() {
        if (this.user !== '')
            this.notify('mining.set_difficulty', [this.pool.difficulty]);
    }

    sendJob(isClean) {
        const { fault } = this.pool;
        if (this.user === '' || fault === 'silent' || (fault === 'stale' && this.jobs.size > 0))
            return;
        if (isClean)
            this.jobs.clear();
        const job = this.makeJob();
        this.jobs.set(job.id, job);
        this.notify('mining.notify', [job.id, wordsReversed(job.prev), job.coinbase1, job.coinbase2,
                                      [], job.version, job.bits, job.time, isClean]);
    }

    makeJob() {
        const scriptSize = 4 + this.extranonce1.length / 2 + this.extranonce2Size;
        const { script } = this.pool;
        return {
            id: (++this.pool.jobsCount).toString(16),
            prev: this.pool.blocksCount.toString(16).padStart(64, '0'),
            coinbase1: '01000000' + '01' + '00'.repeat(32) + 'ffffffff' +
                scriptSize.toString(16).padStart(2, '0') + '03a08601',
            coinbase2: 'ffffffff' + '01' + u64Bytes(312500000).toString('hex') +
                (script.length / 2).toString(16).padStart(2, '0') + script + '00000000',
            version: '20000000',
            bits: '1d00ffff',
            time: Math.floor(Date.now() / 1000).toString(16),
            difficulty: this.pool.difficulty,
        };
    }

    submit(id, [user, jobId, extranonce2, time, nonce, versionBits]) {
        const reason = this.judge({ user, job: this.jobs.get(jobId), extranonce2, time, nonce,
                                    versionBits });
        this.pool.shares.push({ user, agent: this.agent, job: jobId, extranonce2,
                                difficulty: this.jobs.get(jobId)?.difficulty ?? 0,
                                reason: reason?.[1] ?? null });
        if (this.pool.fault === 'mute')
            return;
        this.answer(id, reason === null, reason === null ? null : [...reason, null]);
    }

    /** The code and text of the rejection; null: the share is valid. */
    judge({ user, job, extranonce2, time, nonce, versionBits }) {
        if (this.pool.fault === 'rejects')
            return [20, 'Rejected'];
        if (user !== this.user)
            return [24, 'Worker mismatch'];
        if (job === undefined)
            return [21, 'Job not found'];
        if (extranonce2.length !== 2 * this.extranonce2Size)
            return [20, 'Invalid extranonce2'];
        if ((versionBits !== undefined) !== (this.mask !== 0))
            return [20, 'Version rolling was not negotiated'];
        const header = this.makeHeader({ job, extranonce2, time, nonce, versionBits });
        const key = header.toString('hex');
        if (this.seen.has(key))
            return [22, 'Duplicate share'];
        this.seen.add(key);
        const isEnough = numberOfLe(sha256d(header)) <= targetOf(job.difficulty, 'sha256d');
        return isEnough ? null : [23, 'Low difficulty'];
    }

    makeHeader({ job, extranonce2, time, nonce, versionBits = '0' }) {
        const coinbase = Buffer.from(job.coinbase1 + this.extranonce1 + extranonce2 +
                                     job.coinbase2, 'hex');
        const version = (parseInt(job.version, 16) & ~this.mask) |
            (parseInt(versionBits, 16) & this.mask);
        return Buffer.concat([u32Bytes(version), Buffer.from(job.prev, 'hex'), sha256d(coinbase),
                              ...[time, job.bits, nonce].map((hex) =>
                                  Buffer.from(reversed(hex), 'hex'))]);
    }
}
