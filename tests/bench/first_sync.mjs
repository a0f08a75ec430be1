// The first sync of a node, seen by its miner: a node of the pool serves 20,000 links; a second one
// starts without any and with the first one as its fall-back pool, and a miner connects at once.
// Prints how long the miner waits for work.
//
// Usage: node tests/bench/first_sync.mjs. Needs the targets shoal and grow_pool in build/,
// or in the build that E2E_BUILD names.
import { mkdirSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { Devchain } from '../e2e/lib/daemons.mjs';
import { BIN, folder, freePort, runCommand } from '../e2e/lib/processes.mjs';
import { ADDRESS } from '../e2e/lib/scene.mjs';
import { Node } from '../e2e/lib/shoal.mjs';
import { StratumMiner } from '../e2e/lib/stratum.mjs';
import { checkEqual, script, sleep, waitFor } from '../e2e/lib/checks.mjs';

const AFTER_S = 20; // the default
const BACK_S = 20;  // shorter than the default
const SYNC_MAX_S = 300;
const LOOK_MS = 500;
const SETTLE_MS = 10000; // of mining after the return
// The shares of the chain are easy to find; a faster miner would find a block each second.
const HASHRATE = 40;
const FLAGS = { 'stratum-difficulty-min': 1e-9, 'stratum-difficulty': 1e-9,
                'stratum-shares-per-minute': 600, 'daemon-poll': 1, 'log-level': 'info', upnp: 0 };

/** @returns {Promise<{ place: string, coin: Devchain }>} */
async function makeChain() {
    const place = folder('long-chain');
    const made = await runCommand(join(BIN, '../tests/bench/grow_pool'),
                                  [place, '--links', '20000'], { timeoutMs: 1000 * SYNC_MAX_S });
    if (made.code !== 0)
        throw new Error(`grow_pool: ${made.error}`);
    mkdirSync(join(place, 'node-1'));
    renameSync(join(place, 'chain'), join(place, 'node-1', 'chain'));
    const flags = made.out.trim().split(' ').slice(1); // of the command line of devchain
    const coin = await Devchain.make('coin', [...flags, '--transactions', '0']);
    await coin.start();
    return { place, coin };
}

/** @param {string} name
 *  @param {string} place
 *  @param {Devchain} coin
 *  @param {object} flags */
async function makeNode(name, place, coin, flags) {
    const data = join(place, name);
    mkdirSync(data, { recursive: true });
    const peers = `127.0.0.1:${await freePort()}`;
    return Node.make(name, { path: join(place, 'pool') }, [coin.url],
                     { ...FLAGS, data, 'peer-listen': peers, 'peer-public': peers, ...flags });
}

/** A miner that keeps the times of its accepted shares and connections. */
class TimedMiner extends StratumMiner {
    /** @param {number} port */
    constructor(port) {
        super(port, { user: `${ADDRESS}.rig`, hashesPerSecond: HASHRATE });
        /** @type {number[]} */
        this.times = [];
        this.connections = 0;
    }

    async connect() {
        await super.connect();
        this.connections++;
    }

    takeAnswer(share, answer) {
        super.takeAnswer(share, answer);
        if (answer.result === true)
            this.times.push(Date.now());
    }

    /** The longest time without an accepted share, in seconds. @param {number} from */
    longestWait(from) {
        const times = [from, ...this.times.filter((time) => time > from), Date.now()];
        return Math.max(...times.slice(1).map((time, i) => time - times[i])) / 1000;
    }
}

await script('first_sync', async () => {
    const { place, coin } = await makeChain();
    const first = await makeNode('node-1', place, coin, { 'stratum-public': 1 });
    await first.start(SYNC_MAX_S);
    const { seed } = (await first.report('dht')).own;
    const second = await makeNode('node-2', place, coin, { found: 0, seed, 'upstream-url': 'pool',
        'upstream-after': AFTER_S, 'upstream-back': BACK_S });
    const begin = Date.now();
    second.launch();
    const miner = new TimedMiner(second.port);
    const mining = miner.run();
    await waitFor('the end of the sync', SYNC_MAX_S, async () => {
        await sleep(LOOK_MS);
        return (await second.report('status')).job !== null;
    });
    const synced = Date.now();
    await waitFor('the return of the miner', BACK_S + 60, async () => {
        await sleep(LOOK_MS);
        return (await second.report('miners')).miners[0].upstream === null;
    });
    const returned = Date.now();
    await sleep(SETTLE_MS);
    miner.stop();
    await mining;
    const elsewhere = miner.times.filter((time) => time <= returned).length;
    const refused = miner.shares.filter(({ answer }) => answer !== null && answer.result !== true);
    checkEqual('reconnects', miner.connections - 1, 0);
    checkEqual('refused shares', refused.length, 0);
    console.log([
        '| sync of 20,000 links | first accepted share | longest time without one after that | ' +
            'accepted by the other node | by the own node |',
        '|---|---|---|---|---|',
        `| ${((synced - begin) / 1000).toFixed(0)} s | ` +
            `${((miner.times[0] - begin) / 1000).toFixed(1)} s | ` +
            `${miner.longestWait(miner.times[0]).toFixed(1)} s | ${elsewhere} | ` +
            `${miner.times.length - elsewhere} |`,
    ].join('\n'));
});
