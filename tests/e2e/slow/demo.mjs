// The first command of the README, testnet/run: the warm-up favours no miner, a killed node
// restarts on request, and Ctrl-C compares due and paid, and leaves no process. With --merged,
// blocks of a second coin are paid, too. With --cash, blocks pay CashAddr addresses. With
// --strangers, nodes without seeds find each other.
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { check, checkEqual, checkReached, script, waitFor } from '../lib/checks.mjs';
import { CASH_ACTIVATION_S, USUAL_DAY_S, setClock } from '../lib/clock.mjs';
import { folder, isAlive, Process, runCommand, TOP } from '../lib/processes.mjs';
import { shoal } from '../lib/shoal.mjs';

const WAIT_S = 120; // a block takes longer than this less than once in a billion times
const RUN = join(TOP, 'testnet/run');

const WARM_PARTS = 'ana 50.0 50.0, ben 33.3 33.3, cho 16.7 16.7'; // of the work and of the coins
const DELAY_BLOCKS = 6;

// The name and the numbers in each row. Only a payout to the miner's own address has its name.
const rowsOf = (table) => table.trim().split('\n').map((row) => row.match(/ana|ben|cho|[\d.]+/g));
const partsOf = (table) => rowsOf(table).map((row) => row?.slice(0, 3).join(' ')).join(', ');
// Skips a block that has lost a race.
const blockPattern = (kind, height = '\\d+') => new RegExp(
    `^[\\d:]+  ${kind} (${height}),(?!.*(?:lost|not accepted)).*\n((?: .*\n){3}|(?=[^ ]))`, 'm');

async function call(daemon, method, ...params) {
    const body = JSON.stringify({ id: 1, method, params });
    return (await (await fetch(daemon.rpc_url, { method: 'POST', body })).json()).result;
}

class Demo {
    /** @param {string} name
     *  @param {string[]} options of testnet/run */
    constructor(name, options, data = folder(name)) {
        this.data = data;
        this.process = new Process(name, RUN,
                                   [...options, '--data', this.data, '--no-install', '--no-build'],
                                   { isTested: true }); // SIGKILL would leave its processes
    }

    // Waits for this text in the output.
    says(what, pattern) {
        return checkReached(what, WAIT_S, () => pattern.exec(this.process.log()));
    }

    async command(...words) {
        return (await runCommand(RUN, ['--data', this.data, ...words])).out;
    }

    async nodes() {
        await waitFor('the URLs', WAIT_S, () => this.process.log().includes('testnet.json'));
        return JSON.parse(await this.command('status', '--json')).nodes;
    }

    async checkFirstBlock(kind = 'block') {
        await this.says(`the first ${kind} is shown`, blockPattern(kind));
        const [, height, table] = blockPattern(kind).exec(this.process.log());
        const rows = rowsOf(table);
        checkEqual('it pays each miner its part of the work', partsOf(table), WARM_PARTS);
        const listed = JSON.parse(await this.command('status', '--json'));
        const daemon = kind === 'block' ? listed.daemon : listed.aux_daemon;
        const hash = await call(daemon, 'getblockhash', Number(height));
        const { vout } = (await call(daemon, 'getblock', hash, 2)).tx[0];
        checkEqual('the amounts are those of the daemon', rows.map((row) => Number(row[3])).join(),
                   vout.map(({ value }) => value).filter((value) => value > 0).join());
    }

    // Shares that are found by chance count only in later blocks, so luck plays no part here.
    async checkWarmUp() {
        await this.checkFirstBlock();
        const first = blockPattern('block').exec(this.process.log());
        const before = this.process.log().slice(0, first.index).replace(/\s+/g, ' ');
        check('the text names the staged shares', before.includes('(ana 3, ben 2, cho 1)'));
        const finder = /found by (\w+)/.exec(first[0])[1];
        check('a regular miner has found the first block', before.includes(`${finder} connected`));
        await this.command('pause');
        await this.command('mine', String(DELAY_BLOCKS - 1));
        for (let i = 1; i < DELAY_BLOCKS; i++) {
            const pattern = blockPattern('block', String(Number(first[1]) + i));
            await this.says(`block ${i + 1} of the demo is shown`, pattern);
            checkEqual('it pays only the staged shares',
                       partsOf(pattern.exec(this.process.log())[2]), WARM_PARTS);
        }
        await this.command('resume');
    }

    async stop(rows = 3) {
        const { pid } = this.process.child;
        const pids = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').match(/\d+/g);
        pids.push(...(await this.nodes()).map((node) => node.pid));
        check('nothing else went wrong',
              !/^testnet\/run:|^[\d:]+ +error/m.test(this.process.log()));
        this.process.send('SIGTERM');
        checkEqual('it ends well', (await this.process.ended).code, 0);
        check('and leaves no process behind', !pids.some(isAlive));
        const log = this.process.log();
        const totals = rowsOf(log.match(/^ {2}(ana|ben|cho|\d+ staged) .*\n/gm).join(''));
        checkEqual('due and paid agree for each miner and coin',
                   totals.filter(([, due, paid]) => due === paid && Number(paid) > 0).length,
                   rows);
        checkEqual('the lines fit 80 columns',
                   log.split('\n').filter((line) => line.length > 80 && !line.includes(this.data))
                       .join('\n'), '');
    }
}

async function tryOneCoin() {
    const demo = new Demo('demo', ['--nodes', '4']);
    const nodes = await demo.nodes();
    const pages = await Promise.all(nodes.map(async (node) => (await fetch(node.http_url)).status));
    checkEqual('each page is there', pages.join(' '), '200 200 200 200');
    check('it prints the URLs', nodes.flatMap((node) => [node.http_url, node.stratum_url])
        .every((url) => demo.process.log().includes(url)));
    await demo.checkWarmUp();
    await checkReached('the nodes meet, and each owner mines at one of them', WAIT_S, async () =>
        (await demo.nodes()).map(({ peers, miners }) => `${peers} ${miners}`).join() ===
            '3 1,3 1,3 1,3 0');
    check('links are not shown', !/^[\d:]+ +link/m.test(demo.process.log()));
    await demo.command('pause'); // or new shares would nearly always be waiting for the disk
    await checkReached('the third node has a link on disk', WAIT_S, async () => {
        const { tip, store } = JSON.parse(await demo.command('shoal', '3', 'status', '--json'));
        return tip.height > 0 && store.pending_bytes === 0;
    });
    await demo.command('resume');
    process.kill(nodes[2].pid, 'SIGKILL');
    await demo.says('it tells that the node has stopped', /node 3 has stopped/);
    await demo.command('start', '3');
    await demo.says('it starts again, with what was on its disk', /node 3 continues from link/);
    await demo.says('it meets the others', /has stopped[^]*node \d connected to node/);
    await demo.says('it is synced again', /has stopped[^]*node 3 is synced/);
    await demo.says('its miner is back', /has stopped[^]*cho connected to node 3/);
    await demo.stop();

    const again = new Demo('demo-again', ['--nodes', '4'], demo.data);
    await again.says('a kept directory continues', /^ +cho +[\d.]+ %/m);
    await again.stop();
}

// The demo is suspended, so that it learns of a block only when another one has replaced it.
async function tryReplacedBlock() {
    const demo = new Demo('demo-replaced', []);
    await demo.checkFirstBlock();
    await demo.command('pause');
    demo.process.send('SIGSTOP');
    const mined = await demo.command('mine');
    await demo.command('reorg', '1');
    demo.process.send('SIGCONT');
    const line = new RegExp(`  block ${mined.match(/\d+/)[0]},.*\n`);
    await demo.says('a replaced block is shown', line);
    check('without a payout', !line.exec(demo.process.log())[0].includes('coins'));
    await demo.stop();
}

async function tryDetached() {
    const demo = new Demo('demo-detached', ['--detach', '--nodes', '4']);
    checkEqual('--detach returns', (await demo.process.ended).code, 0);
    try {
        await checkReached('it has a miner at each node', WAIT_S, async () =>
            (await demo.nodes()).every(({ miners }) => miners === 1));
        check('and has not warmed up', !existsSync(join(demo.data, 'miner-on-demand.log')));
    } finally {
        await demo.command('down');
    }
    const again = new Demo('demo-after-detached', ['--seconds', '1'], demo.data);
    checkEqual('the demo continues in that directory', (await again.process.ended).code, 0);
    check('without a warm-up, which would be slow at its difficulty',
          !existsSync(join(demo.data, 'miner-on-demand.log')));
}

async function tryTwoCoins() {
    const demo = new Demo('demo-merged', ['--merged', '--nodes', '2', '--verbose']);
    await demo.says('--verbose shows links', /^[\d:]+ +link/m);
    await demo.checkWarmUp();
    await demo.checkFirstBlock('aux block');
    await demo.stop(6);
}

async function tryCash(name, clock, delay, coins) {
    setClock(clock);
    const demo = new Demo(`demo-${name}`, ['--cash', '--payees', '0', '--nodes', '2']);
    await demo.says(`${name}: a share counts after ${delay} blocks`,
                    new RegExp(`counts after ${delay} blocks`));
    await demo.says(`${name}: a block is worth ${coins} coins`,
                    new RegExp(`pays ${coins}\\.\\d+ coins`));
    await demo.checkWarmUp();
    await demo.stop();
}

async function tryPayees(name, clock) {
    setClock(clock);
    const demo = new Demo(`demo-${name}`, ['--cash']);
    await demo.says(`${name}: the 60 payees share a row`, /^ +60 staged +100\.0 % of the work/m);
    await demo.stop(1);
}

async function tryStrangers() {
    const demo = new Demo('demo-strangers', ['--strangers']);
    const nodes = await demo.nodes();
    checkEqual('strangers: there are three', nodes.length, 3);
    await demo.checkFirstBlock();
    for (const [i, { data, state }] of (await demo.nodes()).entries()) {
        checkEqual(`strangers: node ${i + 1} is synced`, state, 'serving');
        const dht = JSON.parse((await shoal('dht', '--json', '--data', data)).out);
        check('it has no seed, is no first node, and the DHT has answered',
              dht.seeds === 0 && !dht.is_found && dht.rendezvous.nodes_answered >= 8,
              JSON.stringify(dht));
    }
    await demo.stop();
}

await script('demo', async () => {
    await tryOneCoin();
    await tryReplacedBlock();
    await tryDetached();
    await tryTwoCoins();
    await tryStrangers();
    await tryCash('cash', USUAL_DAY_S, 6, 50);
    await tryPayees('payees', USUAL_DAY_S);
    await tryCash('fast-cash', CASH_ACTIVATION_S + 3600, 60, 5);
    await tryPayees('fast-payees', CASH_ACTIVATION_S + 7200);
});
