// A miner that finds a share of a wanted kind on demand, and pools that suit it.
//
// These pools have one link per second and links are at least a second apart, so the link target
// stays at easiest_bits. A link may be 60 s ahead of the clock: after 60 links in a row, each
// further one waits a second. With 7 grains per link, the grain target is at least 7/4 of the link
// target, whichever grain shift the node chooses.
import { reversed } from './bytes.mjs';
import { WAIT_S, waitFor } from './checks.mjs';
import { expand } from './payout.mjs';
import { newPool } from './shoal.mjs';
import { StratumMiner } from './stratum.mjs';

const EASIEST = 'd=0.000000001';

// Flags for the nodes of a pool whose coinbase exceeds 500 bytes. At the default share rate, a rig
// that rests for 30 s gets a solo job as a test (stratum/devices/screening.h); at this one, after
// 75 minutes.
export const FOR_RESTING_RIGS = { 'stratum-shares-per-minute': 0.1 };
// Options for a V2Miner at such a node. Its first share takes 600 s at the hashrate that it states.
export const SLOW_CHANNEL = { nominalHashrate: 1 };

/** @param {object} keys of `shoal pool new`, with `easiest-bits` */
export function steadyPool(name, daemon, keys) {
    return newPool(name, { chain: daemon.chain, daemon: daemon.url, ...daemon.flags,
                           'link-spacing': 1, 'half-life': 60, 'grains-per-link': 7, ...keys });
}

export class Rig extends StratumMiner {
    /** @param {import('./shoal.mjs').Node} node
     *  @param {object} pool from steadyPool
     *  @param {object} options those of StratumMiner, the port if it is not the node's, and
     *      auxTarget if the node mines an auxiliary chain */
    static async connect(node, pool, options) {
        const algorithm = /scrypt|litecoin/.test(pool.chain) ? 'scrypt' : 'sha256d';
        const password = `${options.password ?? 'x'},${EASIEST}`;
        const rig = new Rig(options.port ?? node.port,
                            { algorithm, auxTarget: 0n, ...options, password });
        rig.node = node;
        rig.linkTarget = expand(pool.easiest_bits);
        await rig.connect();
        return rig;
    }

    /** Takes the job on the daemon's template, after connecting again if necessary. Returns that
     *  job of the document "status". */
    async update() {
        if (this.connection.isClosed)
            await this.connect();
        return waitFor(`a current job for ${this.options.user}`, WAIT_S, async () => {
            const { job, tip } = await this.node.ask('status');
            const { template } = await this.node.ask('template');
            // Jobs that the node has sent arrive before this answer.
            await this.connection.ask('mining.extranonce.subscribe', []);
            return job.link_height === tip.height + 1 && template.height === job.height &&
                   this.job?.prev === reversed(job.prev) && job;
        });
    }

    isGrain(pow) {
        return pow > this.linkTarget && pow <= this.linkTarget * 3n / 2n;
    }

    blockTarget() {
        return expand(reversed(this.job.bits));
    }

    /** A grain that is no link. On regtest it is a block, like every grain there. */
    grain() {
        return this.advance((pow) => this.isGrain(pow));
    }

    /** A link that is no block. Impossible on regtest. */
    link() {
        return this.advance((pow) => pow <= this.linkTarget && pow > this.blockTarget());
    }

    /** A link that is a block. */
    block() {
        return this.advance((pow) => pow <= this.linkTarget && pow <= this.blockTarget());
    }

    /** Finds a share on the current job, and waits until the node builds on it. */
    async advance(isWanted) {
        const before = await this.update();
        const blockTarget = this.blockTarget();
        const share = await this.find(isWanted);
        await waitFor(`a job after share ${share.id}`, WAIT_S, async () => {
            const { job, tip } = await this.node.ask('status');
            return (share.pow > this.linkTarget || tip.id === share.id) &&
                   (share.pow > blockTarget || job.height > before.height) &&
                   (share.pow > this.options.auxTarget || job.aux.height > before.aux.height);
        });
        return share;
    }
}
