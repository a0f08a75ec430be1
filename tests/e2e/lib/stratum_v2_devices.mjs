// Miners over Stratum V2 that behave like real devices and proxies, with their limits. What breaks
// such a device becomes a fault.
import { FLAGS, V2Miner } from './stratum_v2.mjs';
import { workerBytes } from './stratum_v2_messages.mjs';

/** @typedef {import('./stratum_v2_connection.mjs').Message} Message */

export const DIFFICULTY_1 = 0xffffn << 208n;

/** AxeOS 2.16: reads whatever the node sends as a message for its only channel. */
export class Bitaxe extends V2Miner {
    constructor(port, options) {
        super(port, { kind: 'extended', nominalHashrate: 1e12, payloadMax: 8192, ...options });
        /** @type {number[]} - Ids of the last 16 jobs. */
        this.recent = [];
    }

    device() {
        return { ...super.device(), vendor: 'bitaxe', hardware_version: 'BM1370' };
    }

    take(message) {
        const answers = [`Open${this.isExtended ? 'Extended' : 'Standard'}MiningChannel.Success`,
                         'OpenMiningChannel.Error'];
        if (this.channel === null && !answers.includes(message.name))
            this.fault(`${message.name} before the answer to the open request`);
        super.take(message);
    }

    isForUs() {
        return true;
    }

    takeNewJob(message) {
        if (message.name === 'NewExtendedMiningJob' && !this.canRead(message)) {
            this.fault(`a job that it cannot read: ${JSON.stringify(message)}`);
            return;
        }
        const sameSlot = [...this.future.keys()].filter((id) => id % 8 === message.job_id % 8);
        sameSlot.forEach((id) => this.future.delete(id));
        super.takeNewJob(message);
    }

    /** It looks for an input's sequence and a number of outputs after the extranonce. */
    canRead({ merkle_path: path, coinbase_tx_prefix: prefix, coinbase_tx_suffix: suffix }) {
        return path.length <= 20 && prefix.length / 2 <= 1024 && suffix.length / 2 >= 5;
    }

    begin(message, time) {
        if (this.recent.includes(message.job_id)) {
            this.fault(`job ${message.job_id} has an id of the last 16 jobs`);
            return;
        }
        this.recent = [...this.recent, message.job_id].slice(-16);
        super.begin(message, time);
    }
}

/** NerdQAxe 1.0.37: a small buffer, and only whole difficulties above 1. */
export class NerdQaxe extends Bitaxe {
    constructor(port, options) {
        super(port, { payloadMax: 2048, extranonceMin: 6, ...options });
    }

    device() {
        return { ...super.device(), vendor: 'NerdQAxe++' };
    }

    begin(message, time) {
        super.begin(message, time);
        const difficulty = DIFFICULTY_1 / this.job.target;
        if (difficulty >= 1n)
            this.job.target = DIFFICULTY_1 / difficulty;
    }
}

/** A strict fork of ESP-Miner. */
export class Bitforge extends Bitaxe {
    isForUs(message) {
        const isOurs = V2Miner.prototype.isForUs.call(this, message);
        if (!isOurs)
            this.fault(`${message.name} for another channel`);
        return isOurs;
    }

    takeChannel(message) {
        super.takeChannel(message);
        const { extranonce_size: size = 2 } = message;
        if (size < 2 || size > 32)
            this.fault(`extranonce_size is ${size}`);
        const [setUp] = this.connection.messages;
        if (setUp.flags & 1)
            this.fault('the node requires a fixed version');
    }
}

/**
 * BraiinsOS: crashes on another order of the first messages, and uses a target at once, so that its
 * job must follow.
 */
export class Braiins extends V2Miner {
    constructor(port, options) {
        super(port, { kind: 'standard', ...options });
    }

    device() {
        return { ...super.device(), vendor: 'Braiins', hardware_version: 'Antminer S19' };
    }

    take(message) {
        const before = this.connection.messages.at(-2);
        if (before.name === 'SetTarget' && !message.name.endsWith('MiningJob'))
            this.fault(`${message.name} between SetTarget and its job`);
        super.take(message);
    }

    takePrevHash(message) {
        const isFirst = this.prev === null;
        super.takePrevHash(message);
        const order = this.connection.messages.slice(-3).map(({ name }) => name).join(', ');
        const job = this.isExtended ? 'NewExtendedMiningJob' : 'NewMiningJob';
        if (isFirst && !order.endsWith(`Channel.Success, ${job}, SetNewPrevHash`))
            this.fault(`first messages: ${order}`);
    }

    takeTarget(message) {
        super.takeTarget(message);
        if (this.job !== null)
            this.begin(this.job.message, this.job.time);
    }
}

/** A miner behind a proxy, which names its worker with each share. */
class Proxied extends V2Miner {
    sendShare(values) {
        const { worker, isBigEndian } = this.options;
        this.connection.send('SubmitSharesExtended', values, workerBytes(worker, isBigEndian));
    }
}

/** The reference implementation's translator: one connection, a channel for each miner. */
export class Proxy extends V2Miner {
    /**
     * @param {number} port
     * @param {object} options - Those of V2Miner, without user.
     * @param {{ user: string, worker: string }[]} options.miners
     */
    constructor(port, options) {
        super(port, { kind: 'extended', nominalHashrate: 0, extranonceMin: 4, ...options });
        this.miners = options.miners.map((miner, i) => new Proxied(port,
            { ...this.options, ...miner, requestId: i, isBigEndian: i % 2 === 1 }));
    }

    device() {
        return { ...super.device(), flags: FLAGS.versionRolling, vendor: '', hardware_version: '' };
    }

    async connect() {
        this.connection = await this.setUp();
        this.extensions = await this.connection.ask('RequestExtensions',
            { request_id: 1, extensions: [2] },
            ['RequestExtensions.Success', 'RequestExtensions.Error']);
        await Promise.all(this.miners.map((miner) => {
            miner.options.shared = this.connection;
            return miner.connect();
        }));
    }
}
