// A relay before a coin daemon that puts a fault into the node's blocks, and records what the
// daemon answers to each proposed block. The node itself has no switch for such faults.
import { readTransaction } from './block.mjs';
import { Reader, sha256d } from './bytes.mjs';
import { DaemonRelay } from './daemon_relay.mjs';

const COMMITMENT = Buffer.from('6a24aa21a9ed', 'hex');
const ROOT_AT = 36;

/**
 * @typedef {object} Fault
 * @property {(answer: string) => string} [inTemplate] changes the daemon's answers
 * @property {(block: Buffer) => Buffer} [inBlock] changes a proposed block
 */

/** The transactions of a block without AuxPoW, its weight (BIP 141), and the offset of its MWEB
 *  part. */
export function layoutOf(block) {
    const reader = new Reader(block);
    reader.take(80);
    const count = reader.varint();
    const headWeight = 4 * reader.at;
    const transactions = Array.from({ length: count }, () => readTransaction(reader));
    return { transactions, mwebAt: reader.at,
             weight: transactions.reduce((sum, { weight }) => sum + weight, headWeight) };
}

function merkleRoot(hashes) {
    if (hashes.length === 1)
        return hashes[0];
    return merkleRoot(Array.from({ length: Math.ceil(hashes.length / 2) }, (_, i) =>
        sha256d(Buffer.concat([hashes[2 * i], hashes[2 * i + 1] ?? hashes[2 * i]]))));
}

/** The node pays out what the template allows, so its own code builds the invalid block.
 *  @type {Fault} */
export const ONE_SATOSHI_MORE = {
    inTemplate: (answer) => answer.replace(/("coinbasevalue": ?)(\d+)/,
                                           (_, name, value) => `${name}${BigInt(value) + 1n}`),
};

/** The merkle root follows the changed coinbase, so that the block has no other fault.
 *  @type {Fault} */
export const WRONG_COMMITMENT = {
    inBlock(block) {
        block[block.indexOf(COMMITMENT) + COMMITMENT.length] ^= 1;
        const txids = layoutOf(block).transactions.map(({ txid }) => Buffer.from(txid, 'hex'));
        merkleRoot(txids).copy(block, ROOT_AT);
        return block;
    },
};

/** A zero byte stands for an absent MWEB part.
 *  @type {Fault} */
export const NO_MWEB = {
    inBlock: (block) => Buffer.concat([block.subarray(0, layoutOf(block).mwebAt), Buffer.alloc(1)]),
};

export class FaultyRelay extends DaemonRelay {
    /** @type {Fault} */
    fault = {};
    /** @type {{block: Buffer, result: string | null}[]} as the daemon has seen them */
    proposals = [];

    async exchange(call, send) {
        const parsed = JSON.parse(call);
        if (parsed.params?.[0]?.mode === 'proposal')
            return this.propose(parsed, send);
        const reply = await send(call);
        return { ...reply, body: this.fault.inTemplate?.(reply.body) ?? reply.body };
    }

    async propose(call, send) {
        const built = Buffer.from(call.params[0].data, 'hex');
        const block = this.fault.inBlock?.(built) ?? built;
        call.params[0].data = block.toString('hex');
        const reply = await send(JSON.stringify(call));
        const { result, error } = JSON.parse(reply.body);
        this.proposals.push({ block, result: error?.message ?? result });
        return reply;
    }
}
