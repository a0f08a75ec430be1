// Transactions without signatures, for a daemon without a wallet. They move coins of a script that
// anyone can spend, which devchain knows, too. Real daemons must accept non-standard transactions.
import { heightPush } from './block.mjs';
import { numberOfLe, reversed, sha256d, u32Bytes, u64Bytes, varintBytes } from './bytes.mjs';
import { expand, subsidy } from './payout.mjs';

const OPEN_SCRIPT = Buffer.from('0200107551', 'hex'); // a push of two bytes, OP_DROP, OP_TRUE
const OP_RETURN = 0x6a;
const OP_TRUE = '51';
const MATURITY = 100;
// Chains of unconfirmed transactions must stay short: a daemon's time grows with their square.
const COINS = 1000;
const FEE_SATS = 5000n;
const BATCH = 1000;
const UNPADDED_SIZE = 76; // with the amount and length of the padding

export const TX_SIZE = 400;

const withLength = (bytes) => Buffer.concat([varintBytes(bytes.length), bytes]);

// input: { txid, index, script }; outputs: [{ amount, script }]
function transaction({ txid, index, script = Buffer.alloc(0) }, outputs) {
    const bytes = Buffer.concat([
        u32Bytes(2), varintBytes(1), txid, u32Bytes(index), withLength(script), u32Bytes(-1),
        varintBytes(outputs.length),
        ...outputs.flatMap((output) => [u64Bytes(output.amount), withLength(output.script)]),
        u32Bytes(0)]);
    return { hex: bytes.toString('hex'), txid: sha256d(bytes) };
}

// A transaction of this size, and the coin that it creates.
function move(coin, fee, size = TX_SIZE) {
    const amount = coin.amount - fee;
    const padding = { amount: 0, script: Buffer.alloc(size - UNPADDED_SIZE, OP_RETURN) };
    const { hex, txid } = transaction(coin, [{ amount, script: OPEN_SCRIPT }, padding]);
    return { hex, txid, index: 0, amount };
}

/** Submits a block of a miner outside the pool. Returns its id, and the coin of its coinbase.
 *  @param {object} options prev: the parent, by default the tip. time: at least this, by default
 *      the clock's. amount: by default the subsidy of a slow block. */
export async function submitEmptyBlock({ rpc, chain }, options = {}) {
    const prev = options.prev ?? await rpc.call('getbestblockhash');
    const { height, mediantime, bits } = await rpc.call('getblockheader', prev);
    const { amount = subsidy(chain, height + 1), time = Math.floor(Date.now() / 1000) } = options;
    const script = Buffer.concat([heightPush(height + 1), Buffer.from('\x04open')]);
    const { hex, txid } = transaction({ txid: Buffer.alloc(32), index: -1, script },
                                      [{ amount, script: OPEN_SCRIPT }]);
    const header = Buffer.concat([u32Bytes(0x20000000), Buffer.from(reversed(prev), 'hex'), txid,
        u32Bytes(Math.max(mediantime + 1, time)), Buffer.from(reversed(bits), 'hex'), u32Bytes(0)]);
    for (let nonce = 1; numberOfLe(sha256d(header)) > expand(bits); nonce++)
        header.writeUInt32LE(nonce, 76);
    const refusal = await rpc.call('submitblock', `${header.toString('hex')}01${hex}`);
    const isOnBranch = refusal === 'inconclusive' && options.prev !== undefined;
    if (refusal !== null && !isOnBranch)
        throw new Error(`submitblock: ${refusal}`);
    return { id: reversed(sha256d(header).toString('hex')), coin: { txid, index: 0, amount } };
}

/** A transaction that spends a coin of a P2SH address whose script needs no signature.
 *  @param {{txid: Buffer, index: number, amount: bigint}} coin
 *  @param {Buffer} script */
export function spendOpenly(coin, script) {
    return move({ ...coin, script: withLength(script) }, FEE_SATS).hex;
}

export class OpenCoins {
    constructor(daemon, fee = FEE_SATS) {
        this.daemon = daemon;
        this.fee = fee;
    }

    /** Mines the blocks that it takes to have coins, one of them here. address: receives the
     *  others. blocksPerLevel: 10 on a chain with one-minute blocks. */
    static async begin(daemon, address, blocksPerLevel = 1) {
        const open = new OpenCoins(daemon);
        await daemon.generate(1, address); // ends initialblockdownload
        const amount = subsidy(daemon.chain, 0) / BigInt(blocksPerLevel);
        const { coin } = await submitEmptyBlock(daemon, { amount });
        await open.divide(coin, address, MATURITY * blocksPerLevel);
        return open;
    }

    /** The same for a real daemon, which mines all blocks itself. fee: of each transaction. */
    static async beginOnCore(daemon, fee) {
        const { rpc } = daemon;
        const open = new OpenCoins(daemon, fee);
        const { p2sh } = await rpc.call('decodescript', OP_TRUE);
        const [id] = await rpc.call('generatetoaddress', 1, p2sh);
        const { tx: [txid] } = await rpc.call('getblock', id);
        const { value } = await rpc.call('gettxout', txid, 0);
        await open.divide({ txid: Buffer.from(reversed(txid), 'hex'), index: 0,
                            script: withLength(Buffer.from(OP_TRUE, 'hex')),
                            amount: BigInt(Math.round(value * 1e8)) }, p2sh);
        return open;
    }

    // Divides the coin of a coinbase into COINS parts.
    async divide(coin, address, maturity = MATURITY) {
        const { rpc } = this.daemon;
        await this.daemon.generate(maturity, address);
        const amount = (coin.amount - 40n * this.fee) / BigInt(COINS); // it is 35 times as large
        const { hex, txid } = transaction(coin, Array(COINS).fill({ amount, script: OPEN_SCRIPT }));
        await rpc.call('sendrawtransaction', hex);
        await this.daemon.generate(1, address);
        this.coins = Array.from({ length: COINS }, (_, index) => ({ txid, index, amount }));
    }

    /** A block that leaves the mempool as it is. The daemon makes a new template after it, which it
     *  otherwise does only after some time. */
    async mineEmptyBlock() {
        await submitEmptyBlock(this.daemon);
    }

    /** Sends a chain of transactions that ends with a child whose id sorts before its parent's.
     *  Returns the ids of these two, as daemons show them. */
    async sendEarlyChild() {
        const ids = [];
        while (ids.length < 2 || ids.at(-1) > ids.at(-2)) {
            this.coins[0] = move(this.coins[0], this.fee);
            ids.push(await this.daemon.rpc.call('sendrawtransaction', this.coins[0].hex));
        }
        return { parent: ids.at(-2), child: ids.at(-1) };
    }

    /** Sends this many transactions. */
    async fill(count, size = TX_SIZE) {
        for (let sent = 0; sent < count; sent += BATCH) {
            const batch = Array.from({ length: Math.min(BATCH, count - sent) }, (_, i) => {
                this.coins[i % COINS] = move(this.coins[i % COINS], this.fee, size);
                return this.coins[i % COINS].hex;
            });
            await this.daemon.rpc.callEach('sendrawtransaction', batch);
        }
    }
}
