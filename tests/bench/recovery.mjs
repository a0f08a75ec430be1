// What a killed node, coin daemon or machine costs a miner: the longest time without an accepted
// share, and shares.
//
// Usage: node tests/bench/recovery.mjs [ROUNDS] (default: 5). Needs the programs of build/bin, and
// root: a power failure is an ext4 file system that is shut down without writing anything more.
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { Devchain } from '../e2e/lib/daemons.mjs';
import { MockPool } from '../e2e/lib/mock_pool.mjs';
import { Node } from '../e2e/lib/shoal.mjs';
import { StratumMiner } from '../e2e/lib/stratum.mjs';
import { folder } from '../e2e/lib/processes.mjs';
import { readHeader } from '../e2e/lib/block.mjs';
import { heldShares } from '../e2e/lib/referee.mjs';
import { ADDRESS, HARD_BITS, known, poolOn } from '../e2e/lib/scene.mjs';
import { checkEqual, script, sleep, waitFor } from '../e2e/lib/checks.mjs';
import { benchSize, checkGoal } from './sizes.mjs';

const ROUNDS = Number(process.argv[2] ?? benchSize(5, 1));
const SETTLE_MS = benchSize(3000, 500); // of mining before and after an outage
const AWAY_S = benchSize(75, 1);
const AFTER_S = 2; // without own work until miners get that of the fall-back pool
const OTHER_WORK_S = AFTER_S + 5; // most, from the loss of the daemon on

// EXT4_IOC_SHUTDOWN with EXT4_GOING_FLAGS_NOLOGFLUSH (Linux, fs/ext4/ext4.h).
const SHUTDOWN = 'import fcntl, os, struct, sys; ' +
    'fcntl.ioctl(os.open(sys.argv[1], os.O_RDONLY), 0x8004587D, struct.pack("I", 2))';

/** @param {string} command
 *  @param {string[]} args */
function run(command, ...args) {
    const done = spawnSync(command, args, { encoding: 'utf8' });
    if (done.status !== 0)
        throw new Error(`${command}: ${done.stderr}`);
}

/** A disk whose power can fail. */
class Disk {
    /** @param {string} name */
    constructor(name) {
        this.path = folder(`${name}-disk`);
        this.image = join(folder('images'), name);
        run('truncate', '-s', '256M', this.image);
        run('mkfs.ext4', '-q', this.image);
        this.mount();
        process.on('exit', () => this.remove());
    }

    mount() {
        run('mount', '-o', 'loop', this.image, this.path);
    }

    /** Loses all that was not synced. */
    fail() {
        run('python3', '-c', SHUTDOWN, this.path);
    }

    restart() {
        run('umount', this.path);
        this.mount();
    }

    remove() {
        spawnSync('umount', ['-l', this.path]);
    }
}

class Scene {
    /** @param {string} name
     *  @param {number} daemons
     *  @param {Record<string, string|number>} flags - Of the node. */
    static async make(name, daemons, flags) {
        const scene = new Scene();
        scene.disk = new Disk(name);
        /** @type {Devchain[]} */
        scene.daemons = [];
        for (let i = 1; i <= daemons; i++) {
            const daemon = await Devchain.make(`${name}-${i}`, ['--bits', HARD_BITS, '--data',
                join(scene.disk.path, `coin-${i}`)]);
            await daemon.start();
            scene.daemons.push(daemon);
        }
        scene.node = await Node.make(`${name}-node`, await poolOn(scene.daemons[0]),
            scene.daemons.map(({ url }) => url), { data: join(scene.disk.path, 'node'),
                                                  upnp: 0, ...flags });
        await scene.node.start();
        return scene;
    }

    async end() {
        const all = [this.node, ...this.daemons].map(({ process }) => process);
        await Promise.all(all.map((process_) => process_.kill()));
        this.disk.remove();
    }
}

// Outages: each returns when all processes were started again.

/** @typedef {(scene: Scene) => Promise<void>} Outage */

/** @type {Outage} */
async function killNode({ node }) {
    await node.process.kill();
    node.launch();
}

/** @param {number} seconds
 *  @returns {Outage} */
function killDaemonFor(seconds) {
    return async ({ daemons: [daemon] }) => {
        await daemon.process.kill();
        await sleep(1000 * seconds);
        await daemon.start();
    };
}

/** @type {Outage} */
async function failPower({ disk, node, daemons: [daemon] }) {
    disk.fail();
    await Promise.all([node.process.kill(), daemon.process.kill()]);
    disk.restart();
    await daemon.start();
    node.launch();
}

/** The daemon returns once the miner works for the fall-back pool.
 *  @param {MockPool} other
 *  @returns {Outage} */
function killDaemonBeside(other) {
    return async ({ daemons: [daemon] }) => {
        await daemon.process.kill();
        const begun = Date.now();
        const before = other.accepted().length;
        await waitFor('a share for the fall-back pool', 60,
                      () => other.accepted().length > before);
        const seconds = (Date.now() - begun) / 1000;
        checkGoal(`work of the fall-back pool within ${OTHER_WORK_S} s`, seconds <= OTHER_WORK_S,
                  `${seconds} s`);
        await daemon.start();
        await waitFor('the return of the miner', 60, () => other.connections.size === 0);
    };
}

/** @typedef {{ seconds: number, lost: number, unanswered: number, accepted: number }} Cost */

/** @param {Scene} scene
 *  @param {Outage} outage
 *  @returns {Promise<Cost>} */
async function costOf(scene, outage) {
    const miner = new StratumMiner(scene.node.port, { user: ADDRESS, hashesPerSecond: 5000,
                                                      password: 'sd=0.000005' });
    /** @type {number[]} */
    const times = []; // of accepted shares
    const takeAnswer = miner.takeAnswer.bind(miner);
    miner.takeAnswer = (share, answer) => {
        takeAnswer(share, answer);
        if (answer.result === true)
            times.push(Date.now());
    };
    const mining = miner.run();
    await waitFor('shares', 60, () => times.length > 0);
    await sleep(SETTLE_MS);
    await outage(scene);
    const back = Date.now();
    await waitFor('shares after the outage', 60, () => times.at(-1) > back);
    await sleep(SETTLE_MS);
    miner.stop();
    await mining;
    const { all } = await heldShares(scene.node);
    const isOwn = (/** @type {{ header: Buffer }} */ { header }) =>
        !/^0{16}|0{16}$/.test(readHeader(header).prev); // of a mock pool otherwise
    return { seconds: Math.max(...times.slice(1).map((time, i) => time - times[i])) / 1000,
             lost: known(miner).filter((share) => isOwn(share) && !all.has(share.id)).length,
             unanswered: miner.shares.filter(({ answer }) => answer === null).length,
             accepted: miner.accepted().length };
}

/** @param {string} name
 *  @param {number} daemons
 *  @param {Outage} outage
 *  @param {number} rounds
 *  @param {Record<string, string|number>} flags - Of the node.
 *  @returns {Promise<string>} a row */
async function measure(name, daemons, outage, rounds, flags = {}) {
    const scene = await Scene.make(`outage-${rows.length}`, daemons, flags);
    /** @type {Cost[]} */
    const costs = [];
    while (costs.length < rounds)
        costs.push(await costOf(scene, outage));
    await scene.end();
    const most = (/** @type {keyof Cost} */ key) => Math.max(...costs.map((cost) => cost[key]));
    const sum = (/** @type {keyof Cost} */ key) => costs.reduce((all, cost) => all + cost[key], 0);
    checkEqual(`${name}: accepted shares that are lost, of ${sum('accepted')}`, sum('lost'), 0);
    return `| ${name} | ${most('seconds').toFixed(1)} s | ${sum('lost')} | ${most('unanswered')} |`;
}

/** @type {string[]} */
const rows = [];

await script('recovery', async () => {
    rows.push(await measure('node killed', 1, killNode, ROUNDS));
    rows.push(await measure(`coin daemon away for ${AWAY_S} s`, 1, killDaemonFor(AWAY_S), 1));
    rows.push(await measure('the same, with a second daemon', 2, killDaemonFor(AWAY_S), 1));
    const other = await new MockPool({ difficulty: 0.000001 }).listen();
    const flags = { 'upstream-url': other.url, 'upstream-user': 'recovery',
                    'upstream-after': AFTER_S, 'upstream-back': 1 };
    rows.push(await measure('coin daemon killed, with a fall-back pool', 1,
                            killDaemonBeside(other), ROUNDS, flags));
    await other.close();
    rows.push(await measure('power failure', 1, failPower, ROUNDS));
    console.log(['| outage | longest time without an accepted share | accepted shares lost | ' +
                 'shares without an answer |', '|---|---|---|---|', ...rows].join('\n'));
});
