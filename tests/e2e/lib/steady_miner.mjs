// A Bitaxe that sends a share at fixed times, so that a script knows what the figures must be.
import { sleep } from './checks.mjs';
import { StratumMiner } from './stratum.mjs';

const SHARE_MS = 2000;
const EASIEST = 'd=0.000000001'; // a processor finds no share at the difficulty of a Bitaxe

export class SteadyMiner extends StratumMiner {
    /** It never reconnects. @param {Record<string, string>} settings of "Connect your miner" */
    static async start(settings) {
        const miner = new SteadyMiner(Number(settings['Stratum Port']),
            { user: settings.User, password: EASIEST, agent: 'bitaxe/BM1370/v2.9.0' });
        await miner.connect();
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
}
