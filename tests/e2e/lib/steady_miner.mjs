// A Bitaxe that sends a share at fixed times, so that a script knows what the figures must be.
import { sleep } from './checks.mjs';
import { StratumMiner } from './stratum.mjs';

const SHARE_MS = 2000;

export class SteadyMiner extends StratumMiner {
    /** It never reconnects. @param {Record<string, string>} settings of "Connect your miner" */
    static async start(settings) {
        const miner = new SteadyMiner(Number(settings['Stratum Port']),
                                      { user: settings.User, agent: 'bitaxe/BM1370/v2.9.0' });
        await miner.connect();
        miner.begunAt = Date.now();
        miner.mine();
        return miner;
    }

    async mine() {
        while (!this.connection.isClosed) {
            while (this.job !== null && this.hashOnce() === null)
                continue;
            await sleep(SHARE_MS);
        }
    }

    /** Hashes a second, by the targets of the accepted shares. */
    hashrate() {
        const work =
            this.accepted().reduce((sum, { target }) => sum + 2 ** 256 / Number(target), 0);
        return 1000 * work / (Date.now() - this.begunAt);
    }
}
