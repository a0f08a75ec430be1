// A mock of Bitcoin Cash Node on chipnet or on the main network, and a device for it. The chain
// begins at the real anchor of the built-in pool, and has real difficulties. Proof of work is that
// of tests/support/cheap_pow.h, so the node must be the program cheap_shoal.
//
// The rules are written apart from the product's. The mock has no transactions and no branches.
import { createHmac } from 'node:crypto';
import { EventEmitter, once } from 'node:events';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { heightPush, readBlock, readHeader } from './block.mjs';
import { numberOfLe, reversed, sha256d, u32Bytes, u64Bytes, varintBytes } from './bytes.mjs';
import { CASH_ACTIVATION_S } from './clock.mjs';
import { StratumMiner } from './stratum.mjs';

// asert: bits, height and time of the schedule's beginning, and the half-life.
const NETWORKS = {
    chipnet: {
        rpcName: 'chip', port: 48332, fastAt: 1794744000, hasEasyBlocks: true, base: 329000,
        asert: [0x1d00ffff, 16843, 1605451779, 3600],
        anchor: 'e00000202a9383e8970c1414ba5bd6547840ebe60fb4d8d4b4c301a1ca34000000000000303b9396' +
            '757836e6842e9b46824581a633c7ebb23de0a45362b288b5b30e37d6731fda6a6d97321abd42032d',
        ids: { 0: '000000001dd410c49a788668ce26751718cc797474d3152a5fc073dd44fd9f7b' } },
    bitcoincash: {
        rpcName: 'main', port: 8332, fastAt: CASH_ACTIVATION_S, hasEasyBlocks: false, base: 969696,
        asert: [0x1804dafe, 661646, 1605447844, 172800],
        anchor: '00e0b5303dd97c98e3696aea537f4fe4babdce0ee3c1b6ada16a7c0000000000000000002e8c4999' +
            'ac50a87eb475d655e54639f373b394e7957545fbe7d23c2e777e2be317a2b26a974e021804b0f311',
        ids: { 0: '000000000019d6689c085ae165831e934ff763ae46a2a6c172b3f1b60a8ce26f',
               478559: '000000000000000000651ef99cb9fcbe0dadde1d424bd9f15ff20136191a5eec',
               556767: '0000000000000000004626ff6e3b936941d341c5932ece4357eeccac44e6d56c',
               661648: '0000000000000000029e471c41818d24b8b74c911071c4ef0b4a0509f9b5a8ce' } },
};
const EASY_BITS = 0x1d00ffff;
const VERSION = 0x20000000;
const CHEAP_MARK = 0x7473;
const LONG_POLL_MS = 60000;

const nowS = () => Math.floor(Date.now() / 1000);
const expand = (bits) => BigInt(bits & 0x7fffff) << BigInt(8 * ((bits >>> 24) - 3));
const bitLength = (number) => number.toString(2).length;
const hexOf = (number, digits) => number.toString(16).padStart(digits, '0');

function compact(target) {
    const size = (bitLength(target) >> 3) + 1; // the highest bit would be a sign
    return size << 24 | Number(target >> BigInt(8 * (size - 3)));
}

/** A header's hash as cheap_shoal computes it. */
function cheapHash(header) {
    const hash = sha256d(header);
    if (header.readUInt16LE(78) !== CHEAP_MARK || header[77] === 0)
        return hash;
    const zeroBits = header[77] - 1, kept = 32 - (zeroBits >> 3);
    hash.fill(0, kept);
    hash[kept - 1] &= 0xff >> zeroBits % 8;
    return hash;
}

/** Sets a nonce with which the hash meets the target. Returns that hash. */
function solve(header, target) {
    header.writeUInt32LE(CHEAP_MARK << 16 | (257 - bitLength(target)) << 8, 76);
    while (numberOfLe(cheapHash(header)) > target)
        header[76]++;
    return cheapHash(header);
}

function coinbaseOfStranger(height) {
    const script = Buffer.concat([heightPush(height), Buffer.from('0400000000', 'hex')]);
    return Buffer.concat([
        Buffer.from(`0100000001${'00'.repeat(32)}ffffffff`, 'hex'), varintBytes(script.length),
        script, Buffer.from('ffffffff01', 'hex'), u64Bytes(1n),
        Buffer.from(`1976a914${'00'.repeat(20)}88ac00000000`, 'hex')]);
}

class Refusal extends Error {
    constructor(code, message) {
        super(message);
        this.code = code;
    }
}

/** Emits "block" with { height, outputs } for each submitted block that it accepts. */
export class CashNetwork extends EventEmitter {
    blocks = [];
    heights = new Map(); // by id
    lastSlow = Infinity;
    refusals = [];

    /** The chain is on schedule up to now. @param {'chipnet' | 'bitcoincash'} name */
    constructor(name) {
        super();
        this.setMaxListeners(0); // one for each long poll
        Object.assign(this, NETWORKS[name]);
        this.#attach(Buffer.from(this.anchor, 'hex'));
        while (this.tip.time + this.spacing <= nowS())
            this.add(this.tip.time + this.spacing);
    }

    get tip() {
        return this.blocks.at(-1);
    }

    /** Of the next block. */
    get spacing() {
        return this.tip.height >= this.lastSlow ? 60 : 600;
    }

    get medianTime() {
        const times = this.blocks.slice(-11).map(({ time }) => time).sort((a, b) => a - b);
        return times[times.length >> 1];
    }

    get nextTime() {
        return Math.max(nowS(), this.medianTime + 1);
    }

    get subsidy() {
        const level = Math.ceil(this.#scheduleOf(this.tip.height + 1) / 600);
        return (5000000000n >> BigInt(Math.floor(level / 210000))) / BigInt(600 / this.spacing);
    }

    /** The seconds that the chain should take up to this height. */
    #scheduleOf(height) {
        return 600 * height - 540 * Math.max(0, height - this.lastSlow);
    }

    /** Of the next block, if it has this time. */
    bitsAt(time) {
        if (this.hasEasyBlocks && time > this.tip.time + 2 * this.spacing)
            return EASY_BITS;
        const [bits, height, begin, halfLife] = this.asert;
        const lateS = this.tip.time - begin - (this.#scheduleOf(this.tip.height) - 600 * height);
        const exponent = BigInt(lateS) * 65536n / BigInt(halfLife), part = exponent & 65535n;
        const factor = 65536n + (195766423245049n * part + 971821376n * part ** 2n +
                                 5127n * part ** 3n + 2n ** 47n >> 48n);
        const target = (expand(bits) * factor << (exponent >> 16n) - 16n) *
            BigInt(600 / this.spacing);
        return target > expand(EASY_BITS) ? EASY_BITS : compact(target);
    }

    #attach(header, hex) {
        const id = cheapHash(header).reverse().toString('hex');
        const height = this.base + this.blocks.length;
        this.blocks.push({ id, height, header, hex, time: header.readUInt32LE(68) });
        this.heights.set(id, height);
        if (this.lastSlow === Infinity && this.medianTime >= this.fastAt)
            this.lastSlow = height;
        this.emit('tip');
    }

    /** Another miner finds a block. */
    add(time = this.nextTime) {
        const bits = this.bitsAt(time);
        const header = Buffer.concat([
            u32Bytes(VERSION), Buffer.from(this.tip.id, 'hex').reverse(),
            sha256d(coinbaseOfStranger(this.tip.height + 1)), u32Bytes(time), u32Bytes(bits),
            u32Bytes(0)]);
        solve(header, expand(bits));
        this.#attach(header);
    }

    /** What a wallet with this script has received, in satoshi. */
    paidTo(script) {
        return this.blocks.filter(({ hex }) => hex !== undefined)
            .flatMap(({ hex }) => readBlock(hex).coinbase.outputs)
            .reduce((sum, output) => sum + (output.script === script ? output.amount : 0n), 0n);
    }

    /** Returns the answer of BIP 22; null for a valid block. */
    #judge(hex, needsWork) {
        const bytes = Buffer.from(hex.slice(0, 160), 'hex');
        const { header, transactions, coinbase } = readBlock(hex);
        if (this.heights.has(cheapHash(bytes).reverse().toString('hex')))
            return 'duplicate';
        if (reversed(header.prev) !== this.tip.id)
            return needsWork ? 'inconclusive' : 'inconclusive-not-best-prevblk';
        const [reason = null] = Object.entries({
            'bad-diffbits': header.bits === this.bitsAt(header.time),
            'time-too-old': header.time > this.medianTime,
            'time-too-new': header.time <= nowS() + 12 * this.spacing,
            'high-hash': !needsWork || numberOfLe(cheapHash(bytes)) <= expand(header.bits),
            'bad-txnmrklroot': transactions.length === 1 && header.merkleRoot === coinbase.txid,
            'bad-cb-height':
                coinbase.inputs[0].script.indexOf(heightPush(this.tip.height + 1)) === 0,
            'bad-cb-amount': coinbase.outputs.reduce((sum, { amount }) => sum + amount, 0n) <=
                this.subsidy,
        }).find(([, holds]) => !holds) ?? [];
        if (reason !== null)
            this.refusals.push(reason);
        return reason;
    }

    #submit(hex) {
        const reason = this.#judge(hex, true);
        if (reason === null) {
            this.#attach(Buffer.from(hex.slice(0, 160), 'hex'), hex);
            const { outputs } = readBlock(hex).coinbase;
            this.emit('block', { height: this.tip.height, outputs });
        }
        return reason;
    }

    #nextTip(ms) {
        return once(this, 'tip', { signal: AbortSignal.timeout(ms) }).catch(() => {});
    }

    async #template({ mode, data, longpollid } = {}) {
        if (mode === 'proposal')
            return this.#judge(data, false);
        if (longpollid === this.tip.id)
            await this.#nextTip(LONG_POLL_MS);
        const curtime = this.nextTime, bits = this.bitsAt(curtime);
        return { capabilities: ['proposal'], version: VERSION, previousblockhash: this.tip.id,
                 transactions: [], coinbaseaux: { flags: '' }, coinbasevalue: Number(this.subsidy),
                 longpollid: this.tip.id, target: hexOf(expand(bits), 64),
                 mintime: this.medianTime + 1, mutable: ['time', 'transactions', 'prevblock'],
                 noncerange: '00000000ffffffff', sigoplimit: 14184, sizelimit: 200000, curtime,
                 bits: hexOf(bits, 8), height: this.tip.height + 1 };
    }

    #info() {
        const { height, id, header } = this.tip;
        return { chain: this.rpcName, blocks: height, headers: height, bestblockhash: id,
                 difficulty: Number(expand(EASY_BITS)) / Number(expand(readHeader(header).bits)),
                 mediantime: this.medianTime, verificationprogress: 1, initialblockdownload: false,
                 chainwork: hexOf(BigInt(height) << 44n, 64), pruned: false, warnings: '',
                 upgrade_status: { mempool_activated: this.lastSlow !== Infinity,
                                   mempool_activation_mtp: this.fastAt } };
    }

    #idAt(height) {
        if (height > this.tip.height)
            throw new Refusal(-8, 'Block height out of range');
        return this.blocks[height - this.base]?.id ?? this.ids[height] ?? hexOf(height, 64);
    }

    #blockOf(id) {
        if (!this.heights.has(id))
            throw new Refusal(-5, 'Block not found');
        return this.blocks[this.heights.get(id) - this.base];
    }

    #methods = {
        getblockchaininfo: () => this.#info(),
        getnetworkinfo: () => ({ version: 29020100, subversion: '/Bitcoin Cash Node:29.2.1(EB2.0)/',
                                 localrelay: true, connections: 8 }),
        getbestblockhash: () => this.tip.id,
        getchaintips: () => [{ height: this.tip.height, hash: this.tip.id, branchlen: 0,
                               status: 'active' }],
        getblockhash: (height) => this.#idAt(height),
        getblockheader: (id, isVerbose = true) => {
            const { header, height, time } = this.#blockOf(id);
            const confirmations = this.tip.height - height + 1;
            return isVerbose ? { hash: id, height, time, confirmations } : header.toString('hex');
        },
        getblock: (id) => {
            const { header, height, hex } = this.#blockOf(id);
            return hex ??
                `${header.toString('hex')}01${coinbaseOfStranger(height).toString('hex')}`;
        },
        waitforblockheight: async (height, ms) => {
            if (this.tip.height < height)
                await this.#nextTip(ms);
            return { hash: this.tip.id, height: this.tip.height };
        },
        getblocktemplate: (wish) => this.#template(wish),
        submitblock: (hex) => this.#submit(hex),
    };

    async #answer({ id, method, params = [] }) {
        try {
            if (!Object.hasOwn(this.#methods, method))
                throw new Refusal(-32601, 'Method not found');
            return { id, result: await this.#methods[method](...params), error: null };
        } catch (error) {
            if (!(error instanceof Refusal))
                throw error;
            return { id, result: null, error: { code: error.code, message: error.message } };
        }
    }

    /** Listens on loopback.
     *  @param {string} configuration lines of bitcoin.conf: rpcauth, or rpcuser and rpcpassword */
    async listen(configuration, port = this.port) {
        this.server = createServer(async (request, answer) => {
            const body = await text(request).catch(() => null);
            if (body === null || !allowsLogin(configuration, request.headers.authorization))
                return answer.writeHead(401).end();
            const calls = JSON.parse(body);
            const replies = await Promise.all([calls].flat().map((call) => this.#answer(call)));
            const reply = Array.isArray(calls) ? replies : replies[0];
            return answer.writeHead(reply.error ? 500 : 200).end(JSON.stringify(reply));
        }).listen(port, '127.0.0.1');
        await once(this.server, 'listening');
        return this;
    }

    close() {
        this.server.close();
        this.server.closeAllConnections();
    }
}

function allowsLogin(configuration, authorization = '') {
    const login = Buffer.from(authorization.slice('Basic '.length), 'base64').toString();
    const valueOf = (key) => new RegExp(`^${key}=(.*)$`, 'm').exec(configuration)?.[1];
    const [user, salt, hash] = valueOf('rpcauth')?.split(/[:$]/) ?? [];
    return login === `${valueOf('rpcuser')}:${valueOf('rpcpassword')}` ||
        (login.startsWith(`${user}:`) &&
         createHmac('sha256', salt).update(login.slice(user.length + 1)).digest('hex') === hash);
}

/** A Bitaxe whose shares need no work. */
export class CheapDevice extends StratumMiner {
    constructor(port, user) {
        super(port, { user, agent: 'bitaxe/BM1370/v2.15.0' });
    }

    /** Submits a share of the current job, and returns the node's answer. */
    async share(target = this.job.target) {
        this.newHeader();
        const { job, bytes, extranonce2 } = this.header;
        this.submit(job, bytes, extranonce2, numberOfLe(solve(bytes, target)));
        await this.allAnswered();
        return this.shares.at(-1).answer;
    }

    /** The same for a share that is a block. */
    block() {
        const needed = expand(parseInt(reversed(this.job.bits), 16));
        return this.share(needed < this.job.target ? needed : this.job.target);
    }
}
