// Problems that keep a node from joining its pool, and whether the node names the cause: a clock
// that is hours off, at the start or later, and a new pool file instead of a copy. The first node
// of a new pool must show no problem.
import { join } from 'node:path';
import { Clock } from './lib/clock.mjs';
import { Devchain } from './lib/daemons.mjs';
import { httpAnswer } from './lib/http.mjs';
import { folder, freePort } from './lib/processes.mjs';
import { Node, newPool, shoal } from './lib/shoal.mjs';
import { check, checkEqual, checkReached, part, script } from './lib/checks.mjs';

const HOUR = 3600;
const BLOCKS = 20;
const SPACING = 600;
const BITS = '1f00ffff';
const AGAIN_S = 15; // from correcting the clock to serving miners

// A coin with a block every ten minutes up to now.
async function makeCoin() {
    const begin = Math.floor(Date.now() / 1000) - (BLOCKS + 1) * SPACING;
    const daemon = await Devchain.make('coin', ['--bits', BITS, '--genesis-time', String(begin)]);
    const clock = await Clock.make('coin', '+0');
    const launch = daemon.launch.bind(daemon);
    daemon.launch = (command, args) =>
        launch(clock.through[0], [...clock.through.slice(1), command, ...args]);
    await daemon.start();
    for (let i = BLOCKS; i > 0; i--) {
        clock.set(`-${i * SPACING}`);
        await daemon.rpc.call('generate', 1);
    }
    clock.set('+0');
    return daemon;
}

async function makeNode(name, { pool, daemon, clock, options = {} }) {
    const httpPort = await freePort();
    const node = await Node.make(name, pool, [daemon.url],
        { 'http-listen': `127.0.0.1:${httpPort}`, upnp: 0,
          'peer-listen': `127.0.0.1:${await freePort()}`, ...options });
    node.httpPort = httpPort;
    node.through = clock === undefined ? [] : clock.through;
    return node;
}

const isServing = async (node) => !(await node.report('status')).stratum.is_paused;

// Log, status and dashboard show the same cause.
async function namesClock(name, node, pattern) {
    await checkReached(`${name}: the banner names the clock`, 20, async () =>
        pattern.test((await node.report('status')).banner?.text ?? ''));
    const { banner } = await node.report('status');
    check(`${name}: it says by how much and what to do`,
          pattern.test(banner?.text) && /timedatectl set-ntp true/.test(banner?.advice),
          JSON.stringify(banner));
    // Checked once a second, while the banner is of this moment.
    await checkReached(`${name}: miners are not served, for the same reason`, 5, async () => {
        const { stratum } = await node.report('status');
        return stratum.is_paused && pattern.test(stratum.pause_reason);
    });
    const ready = await httpAnswer(node.httpPort, '/readyz');
    check(`${name}: so says /readyz`, ready.status === 503 && pattern.test(ready.body),
          `${ready.status} ${ready.body}`);
    check(`${name}: and the log`, node.process.events().some(({ level, reason }) =>
        level === 'warn' && pattern.test(reason ?? '')));
    const shown = await shoal('status', '--data', node.data);
    check(`${name}: and "shoal status", without another cause`,
          pattern.test(shown.out) && !/secret|--first-node|Compare/.test(shown.out), shown.out);
    return (await httpAnswer(node.httpPort, '/metrics')).body;
}

async function servesAgain(name, node, clock) {
    clock.set('+0');
    await checkReached(`${name}: it serves when the clock is set`, AGAIN_S,
                       () => isServing(node));
    await checkReached(`${name}: nothing is wrong any more`, 5, async () =>
        (await node.report('status')).banner === null);
}

async function clockBehindAlone(pool, daemon) {
    const clock = await Clock.make('alone', `-${5 * HOUR}`);
    const node = await makeNode('alone', { pool, daemon, clock });
    node.launch();
    const metrics = await namesClock('a clock five hours behind', node,
                                     /clock is at least [1-5] h \d+ min behind/i);
    check('a clock five hours behind: the metric is below -7200',
          Number(/^shoal_clock_ahead_seconds (\S+)/m.exec(metrics)?.[1]) < -2 * HOUR);
    await servesAgain('a clock five hours behind', node, clock);
    clock.set(`-${5 * HOUR}`);
    await checkReached('a clock that is set back while miners are served: they are sent away', 10,
                       async () => !await isServing(node));
    await servesAgain('a clock that was set back', node, clock);
}

async function clockOf1970(pool, daemon) {
    const clock = await Clock.make('board', `-${Math.floor(Date.now() / 1000) - 30}`);
    const node = await makeNode('board', { pool, daemon, clock });
    node.launch();
    await namesClock('a board without a clock', node, /clock is at least 2\d{4} d \d+ h behind/i);
    await servesAgain('a board without a clock', node, clock);
}

async function joining(first, pool, daemon) {
    const { seed } = (await first.report('dht')).own;
    const options = { found: 0, seed };
    const clock = await Clock.make('joining', `-${3 * HOUR}`);
    const behind = await makeNode('behind', { pool, daemon, clock, options });
    behind.launch();
    await namesClock('joining with a clock three hours behind', behind,
                     /clock is (about|at least) [23] h \d+ min behind/i);
    await servesAgain('joining with a clock three hours behind', behind, clock);

    const late = await Clock.make('ahead', `+${5 * HOUR}`);
    const ahead = await makeNode('ahead', { pool, daemon, clock: late, options });
    ahead.launch();
    await checkReached('joining with a clock five hours ahead: the banner names the clock', 20,
        async () => /clock is about \d h \d+ min ahead/
            .test((await ahead.report('status')).banner?.text));
    await servesAgain('joining with a clock five hours ahead', ahead, late);
}

// The pool file of a second `shoal pool new` with the same settings.
async function otherPool(first, pool, daemon) {
    const made = await newPool('made-anew', { chain: 'devchain', daemon: daemon.url,
                                              'easiest-bits': BITS, outputs: 47 });
    const { seed } = (await first.report('dht')).own;
    const node = await makeNode('made-anew', { pool: made, daemon, options: { found: 0, seed } });
    node.launch();
    await checkReached('a pool file made anew: the banner names it', 20, async () =>
        /another pool/.test((await node.report('status')).banner?.text));
    const { banner } = await node.report('status');
    check('a pool file made anew: it says how to compare, with the digits of this node',
          banner.advice.includes('shoal pool check') &&
          banner.advice.includes(made.id.slice(0, 8)) && !/--first-node|secret/.test(banner.advice),
          banner.advice);
    check('and no more of the other pool than that', !JSON.stringify(await node.report('dht'))
        .includes(pool.id.slice(0, 8)));
}

// Its chain may have grown while the first node was stopped.
async function firstReturns(pool, daemon) {
    const first = await makeNode('returning', { pool, daemon });
    await first.start();
    const { seed } = (await first.report('dht')).own;
    const address = `127.0.0.1:${await freePort()}`;
    const second = await makeNode('second', { pool, daemon, options: {
        found: 0, seed, 'peer-listen': address, 'peer-public': address } });
    await second.start();
    check('a new peer does not interrupt the mining of a first node',
          !first.process.events().some(({ reason }) => /peers that it knows/.test(reason)));
    await first.process.stop();
    await first.start();
    await first.logged({ event: 'not serving miners', reason: 'peers that it knows' }, 5);
    const { peers } = await first.report('peers');
    check('a first node that returns connects to its peers before it mines', peers.length > 0);
    await second.process.stop();
    await first.process.stop();
    await first.start();
    check('without them it mines a little later', (await first.report('peers')).peers.length === 0);
}

// A node that was away while its pool moved to a newer version.
async function upgradedPool(daemon) {
    const old = await newPool('old', { chain: 'devchain', daemon: daemon.url, version: 2,
                                       'easiest-bits': BITS });
    const path = join(folder('pools'), 'successor');
    const made = await shoal('pool', 'upgrade', old.path, path, '--daemon', daemon.url);
    check('pool upgrade creates a successor and names the next steps', made.code === 0 &&
          /^pool_id [0-9a-f]{64}$/m.test(made.out) && /time at which/.test(made.error), made.error);
    const moved = await makeNode('moved', { pool: { path }, daemon });
    await moved.start();
    const { seed } = (await moved.report('dht')).own;
    const late = await makeNode('late', { pool: old, daemon, options: { found: 0, seed } });
    late.launch();
    await checkReached('a node with the file from before the upgrade: the banner names the cause',
        20, async () => {
            const { banner } = await late.report('status');
            return /another pool/.test(banner?.text) && /successor/.test(banner.advice);
        });
}

await script('joining', async () => {
    const daemon = await makeCoin();
    const begin = Math.floor(Date.now() / 1000) - BLOCKS * SPACING;
    const pool = await newPool('joining', { chain: 'devchain', daemon: daemon.url,
                                            'easiest-bits': BITS, 'genesis-time': begin });
    const first = await makeNode('first', { pool, daemon });
    await first.start();
    const { banner, network, job } = await first.report('status');
    checkEqual('the first node of a new pool has nothing to complain of', banner, null);
    check('it says that it is the first', network.is_first && network.problem === null);
    check('and that the pool is new', /^This pool is new/.test(job.explanation), job.explanation);
    await Promise.all([
        part('a node alone', () => clockBehindAlone(pool, daemon)),
        part('a board without a clock', () => clockOf1970(pool, daemon)),
        part('joining', () => joining(first, pool, daemon)),
        part('another pool', () => otherPool(first, pool, daemon)),
        part('an upgraded pool', () => upgradedPool(daemon)),
        part('a first node that returns', () => firstReturns(pool, daemon)),
    ]);
});
