// A pool on the regtest of Bitcoin Cash, near the change to one-minute blocks.
import { setClock } from './clock.mjs';
import { Cluster, waitForAgreement } from './cluster.mjs';
import { steadyPool } from './rig.mjs';

export const MEDIAN_BLOCKS = 6; // dated after the activation, until the median time has reached it

export class Crossing extends Cluster {
    /** @param {object} daemon a running one. The pool has no nodes yet. */
    static async on(daemon) {
        Object.assign(daemon.flags, { 'stratum-difficulty-min': 1e-9, rendezvous: 0 });
        const pool = await steadyPool(`${daemon.name}-pool`,
                                      { chain: daemon.chain, url: daemon.url },
                                      { 'easiest-bits': '200fffff', 'window-multiple': 1e9 });
        return new this(`${daemon.name}-node`, daemon, pool);
    }

    async agree(nodes = this.nodes) {
        await waitForAgreement(this.daemon, nodes);
    }

    async stop() {
        for (const { process } of [...this.nodes, this.daemon])
            await process.stop();
    }

    /** A process keeps the clock that it was started with. */
    async restartAt(seconds) {
        await this.stop();
        setClock(seconds);
        await this.daemon.start();
        await Promise.all(this.nodes.map((node) => node.start())); // each waits for a peer
    }

    async nextSpacing() {
        return (await this.daemon.rpc.call('getblockchaininfo')).next_target_time;
    }
}
