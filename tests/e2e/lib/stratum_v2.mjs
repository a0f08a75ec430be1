// A miner over Stratum V2: one channel, standard or extended, that follows the specification and
// records where the node does not. Several miners can share a connection, as behind a proxy.
import { sha256d, u32Bytes } from './bytes.mjs';
import { StratumMiner } from './stratum.mjs';
import { V2Connection } from './stratum_v2_connection.mjs';

/** @typedef {import('./stratum_v2_connection.mjs').Message} Message */

const EASIEST = (1n << 256n) - 1n;
const ROLLED_VERSIONS = 0x1fffe000; // the version bits that devices change
const FIRST_ROLLED_BIT = 13;

export const FLAGS = { standardJobs: 1, workSelection: 2, versionRolling: 4 };

/**
 * @typedef {object} Job
 * @property {number} id
 * @property {number} version
 * @property {string} prev
 * @property {number} time
 * @property {number} bits
 * @property {bigint} target - In force when the job was sent or became valid.
 * @property {number} top - The first 16 bits of the target.
 * @property {Message} message - The message that brought the job.
 */

/**
 * @param {{ merkle_path: string[], coinbase_tx_prefix: string, coinbase_tx_suffix: string }} job
 * @param {string} extranonce - All of it.
 */
export function merkleRootOf(job, extranonce) {
    const coinbase = Buffer.from(job.coinbase_tx_prefix + extranonce + job.coinbase_tx_suffix,
                                 'hex');
    return job.merkle_path.reduce((root, sibling) =>
        sha256d(Buffer.concat([root, Buffer.from(sibling, 'hex')])), sha256d(coinbase));
}

/**
 * A header with nonce 0.
 *
 * @param {{ version: number, prev: string, time: number, bits: number }} job
 * @param {Buffer} merkleRoot
 */
export function headerOf({ version, prev, time, bits }, merkleRoot) {
    return Buffer.concat([u32Bytes(version), Buffer.from(prev, 'hex'), merkleRoot, u32Bytes(time),
                          u32Bytes(bits), u32Bytes(0)]);
}

export class V2Miner extends StratumMiner {
    /**
     * @param {number} port
     * @param {object} options - Those of StratumMiner, and:
     * @param {string} options.user
     * @param {'standard' | 'extended'} options.kind - Of the channel.
     * @param {number} [options.hashesPerSecond]
     * @param {string | null} [options.authority] - The node's key; null: any node.
     * @param {number} [options.nominalHashrate]
     * @param {bigint} [options.maxTarget]
     * @param {number} [options.extranonceMin] - Bytes to roll.
     * @param {V2Connection} [options.shared] - A connection that is set up; the default is an own.
     */
    constructor(port, options) {
        super(port, { authority: null, nominalHashrate: options.hashesPerSecond ?? 1000,
                      maxTarget: EASIEST, extranonceMin: 2, requestId: 1, ...options });
        /** @type {string[]} - Messages of the node that break the specification. */
        this.faults = [];
        this.isExtended = options.kind === 'extended';
    }

    /** Values of SetupConnection. */
    device() {
        return { protocol: 0, min_version: 2, max_version: 2,
                 flags: this.isExtended ? 0 : FLAGS.standardJobs, endpoint_host: this.options.host,
                 endpoint_port: this.port, vendor: 'shoal-e2e', hardware_version: '1',
                 firmware: '', device_id: '' };
    }

    async connect() {
        this.job = null;
        this.prev = null;
        this.channel = null;
        this.sequence = 0;
        this.acknowledged = 0;
        /** @type {Map<number, Message>} */
        this.future = new Map();
        this.refusal = '';
        this.connection = this.options.shared ?? await this.setUp();
        this.connection.listeners.push((message) => this.take(message));
        await this.openChannel();
    }

    async setUp() {
        const connection = new V2Connection(this.port, this.options);
        this.connection = connection;
        await connection.open();
        const answer = await connection.ask('SetupConnection', this.device(),
            ['SetupConnection.Success', 'SetupConnection.Error']);
        if (answer.name === 'SetupConnection.Error')
            throw new Error(`set-up refused: ${answer.error_code}`);
        return connection;
    }

    async openChannel() {
        const kind = this.isExtended ? 'Extended' : 'Standard';
        const { requestId, user, nominalHashrate, maxTarget, extranonceMin } = this.options;
        this.connection.send(`Open${kind}MiningChannel`,
            { request_id: requestId, user_identity: user, nominal_hash_rate: nominalHashrate,
              max_target: maxTarget, min_extranonce_size: extranonceMin });
        await this.connection.until('an answer to the open request', () =>
            this.channel !== null || this.refusal !== '');
        if (this.refusal !== '')
            throw new Error(`channel refused: ${this.refusal}`);
    }

    /** @param {string} text */
    fault(text) {
        this.faults.push(text);
    }

    /** @param {Message} message */
    isForUs({ request_id: request, channel_id: id }) {
        if (request !== undefined)
            return request === this.options.requestId && this.channel === null;
        return this.channel !== null &&
               (id === this.channel.channel_id || id === this.channel.group_channel_id);
    }

    /** @param {Message} message */
    take(message) {
        const takers = {
            'OpenStandardMiningChannel.Success': this.takeChannel,
            'OpenExtendedMiningChannel.Success': this.takeChannel,
            'OpenMiningChannel.Error': this.takeRefusal,
            'NewMiningJob': this.takeNewJob,
            'NewExtendedMiningJob': this.takeNewJob,
            'SetNewPrevHash': this.takePrevHash,
            'SetTarget': this.takeTarget,
            'SubmitShares.Success': this.takeAccepted,
            'SubmitShares.Error': this.takeRejected,
        };
        if (this.isForUs(message))
            takers[message.name]?.call(this, message);
    }

    takeChannel(message) {
        this.channel = message;
        this.target = message.target;
        if (this.target > this.options.maxTarget)
            this.fault('the target is above the largest of the client');
        if (this.isExtended && message.extranonce_size < this.options.extranonceMin)
            this.fault(`extranonce_size is ${message.extranonce_size}`);
    }

    takeRefusal({ error_code: code }) {
        this.refusal = code;
    }

    takeTarget({ maximum_target: target }) {
        this.target = target;
    }

    takeNewJob(message) {
        if (message.version & ROLLED_VERSIONS)
            this.fault(`version ${message.version.toString(16)} uses bits of the device`);
        if (message.min_ntime === null)
            this.future.set(message.job_id, message);
        else if (this.prev === null)
            this.fault('a job before the first SetNewPrevHash');
        else if (message.min_ntime < this.prev.min_ntime)
            this.fault(`job ${message.job_id} begins before the time of SetNewPrevHash`);
        else
            this.begin(message, message.min_ntime);
    }

    takePrevHash(message) {
        const job = this.future.get(message.job_id);
        this.prev = message;
        this.future.delete(message.job_id);
        if (job === undefined)
            this.fault(`SetNewPrevHash names job ${message.job_id}, which is no future job`);
        else
            this.begin(job, message.min_ntime);
    }

    /**
     * Mines a job from now on.
     *
     * @param {Message} message
     * @param {number} time
     */
    begin(message, time) {
        /** @type {Job} */
        this.job = { id: message.job_id, version: message.version, prev: this.prev.prev_hash, time,
                     bits: this.prev.nbits, target: this.target, top: Number(this.target >> 240n),
                     message };
    }

    /** A header with a new extranonce or, on a standard channel, new version bits. */
    newHeader() {
        const { job, channel } = this;
        const counted = this.counter++;
        const extranonce = this.isExtended
            ? counted.toString(16).padStart(2 * channel.extranonce_size, '0') : '';
        const rolled = this.isExtended ? 0 : Number(counted % 0x10000n) << FIRST_ROLLED_BIT;
        const root = job.message.merkle_root !== undefined
            ? Buffer.from(job.message.merkle_root, 'hex')
            : merkleRootOf(job.message, channel.extranonce_prefix + extranonce);
        this.header = { job, extranonce2: extranonce,
                        bytes: headerOf({ ...job, version: job.version | rolled }, root) };
        this.nonce = 0;
    }

    /**
     * @param {Job} job
     * @param {Buffer} header
     * @param {string} extranonce - Its rolled part.
     * @param {bigint} pow
     */
    submit(job, header, extranonce, pow) {
        const share = { id: sha256d(header).toString('hex'), header, pow, job: job.id,
                        target: job.target, prev: job.prev, sentAt: Date.now(), answer: null,
                        connection: this.connection,
                        message: { channel_id: this.channel.channel_id,
                                   sequence_number: this.sequence++, job_id: job.id,
                                   nonce: header.readUInt32LE(76), ntime: header.readUInt32LE(68),
                                   version: header.readUInt32LE(0), extranonce } };
        this.shares.push(share);
        this.sendShare(share.message);
    }

    /** @param {Record<string, any>} values */
    sendShare(values) {
        this.connection.send(`SubmitShares${this.isExtended ? 'Extended' : 'Standard'}`, values);
    }

    /** Shares of this connection without an answer. */
    unanswered() {
        return this.shares.filter(({ answer, connection }) =>
            answer === null && connection === this.connection);
    }

    /** The node may answer later shares first, but counts each once. */
    takeAccepted({ last_sequence_number: last, new_submits_accepted_count: count }) {
        const open = this.unanswered().filter(({ message }) => message.sequence_number <= last);
        if (last < this.acknowledged)
            this.fault(`share ${last} acknowledged after ${this.acknowledged}`);
        if (count > open.length)
            this.fault(`${count} shares acknowledged, ${open.length} are open up to ${last}`);
        this.acknowledged = last;
        open.slice(0, count).forEach((share) => this.takeAnswer(share, { result: true }));
    }

    takeRejected({ sequence_number: sequence, error_code: error }) {
        const share = this.unanswered().find(({ message }) => message.sequence_number === sequence);
        if (share === undefined)
            this.fault(`${error} for share ${sequence}, which is not open`);
        else
            this.takeAnswer(share, { result: null, error });
    }
}
