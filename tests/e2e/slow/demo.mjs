// The first command of the README, testnet/run: nodes connect, blocks are found and paid, a killed
// node restarts with its state, and Ctrl-C leaves no process or file behind. With --merged, blocks
// of a second coin are paid, too. With --cash, blocks pay CashAddr addresses. With --strangers,
// nodes without seeds find each other.
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { check, checkEqual, checkReached, script, waitFor } from '../lib/checks.mjs';
import { CASH_ACTIVATION_S, USUAL_DAY_S, setClock } from '../lib/clock.mjs';
import { folder, Process, TOP } from '../lib/processes.mjs';
import { shoal } from '../lib/shoal.mjs';

const WAIT_S = 60;

const isAlive = (pid) => existsSync(`/proc/${pid}`);

class Demo {
    /** @param {string} name
     *  @param {string[]} options of testnet/run */
    constructor(name, options) {
        this.data = folder(name);
        this.process = new Process(name, join(TOP, 'testnet/run'),
                                   [...options, '--data', this.data, '--no-install', '--no-build'],
                                   { isTested: true }); // SIGKILL would leave its processes
    }

    // Waits for this text in the output.
    says(what, pattern) {
        return checkReached(what, WAIT_S, () => pattern.exec(this.process.log()));
    }

    // The nodes that it lists: { url, pid, data }.
    nodes(count) {
        return waitFor(`${count} nodes`, WAIT_S, () => {
            const lines = [...this.process.log().matchAll(
                /node \d +(?<url>http:\S+) +\(process (?<pid>\d+), --data (?<data>.+)\)/g)];
            return lines.length === count && lines.map(({ groups }) => groups);
        });
    }

    async stop(pids) {
        check('nothing else went wrong',
              !/^testnet\/run:|^[\d:]+ +error/m.test(this.process.log()));
        this.process.send('SIGTERM');
        checkEqual('it ends well', (await this.process.ended).code, 0);
        check('and leaves no node behind', !pids.some(isAlive));
    }
}

async function tryOneCoin() {
    const demo = new Demo('demo', ['--nodes', '3']);
    const nodes = await demo.nodes(3);
    const pages = await Promise.all(nodes.map(async ({ url }) => (await fetch(url)).status));
    checkEqual('each page is there', pages.join(' '), '200 200 200');
    await demo.says('the third node is synced', /node 3: synced with the pool/);
    await demo.says('a block is accepted, and told who is paid',
                    /accepted by the coin daemon\n(?: .*\n)*? +payee /);
    const { pid } = /kill -9 (?<pid>\d+)/.exec(demo.process.log()).groups;
    checkEqual('the process that it offers to kill is a node', pid, nodes[2].pid);
    await demo.says('it tells of a link', /link +height/);
    await checkReached('the third node has a link on disk', WAIT_S, async () => {
        const { out } = await shoal('status', '--json', '--data', nodes[2].data);
        const { tip, store } = JSON.parse(out);
        return tip.height > 0 && store.pending_bytes === 0;
    });
    process.kill(Number(pid), 'SIGKILL');
    await demo.says('it tells that the node was killed', /node 3: killed by signal 9/);
    const back = await demo.says('it starts again, with what was on its disk',
                                 /restarted as process (\d+)[^]*node 3: has [1-9]\d* links? and/);
    await demo.says('it is synced again', /restarted as process[^]*node 3: synced with the pool/);
    await demo.says('its miner is back', /restarted as process[^]*node 3: cho connected/);
    await demo.stop([back?.[1], nodes[0].pid, nodes[1].pid]);
}

async function tryTwoCoins() {
    const demo = new Demo('demo-merged', ['--merged', '--nodes', '2']);
    const nodes = await demo.nodes(2);
    await demo.says('merged mining: a block of the pool is paid',
                    /block +node \d: accepted by the coin daemon\n(?: .*\n)*? +payee /);
    await demo.says('merged mining: a block of the auxiliary chain is paid',
                    /aux +node \d: accepted by the coin daemon\n(?: .*\n)*? +payee /);
    await demo.stop(nodes.map(({ pid }) => pid));
}

async function tryCash(name, clock, firstPaid, coins) {
    setClock(clock);
    const demo = new Demo(`demo-${name}`, ['--cash', '--nodes', '2']);
    const nodes = await demo.nodes(2);
    await demo.says(`${name}: work is paid from the ${firstPaid} block on`,
                    new RegExp(`the ${firstPaid} block on`));
    await demo.says(`${name}: a block is worth ${coins} coins`,
                    new RegExp(`found by \\S+, ${coins}\\d{8} sat`));
    await demo.says(`${name}: a block pays a CashAddr address`,
                    /accepted by the coin daemon\n(?: .*\n)*? +payee .*\n +bchreg:/);
    await demo.stop(nodes.map(({ pid }) => pid));
}

async function tryStrangers() {
    const demo = new Demo('demo-strangers', ['--strangers']);
    const nodes = await demo.nodes(3);
    for (const [i, { data }] of nodes.entries()) {
        await demo.says(`strangers: node ${i + 1} is synced`, new RegExp(`node ${i + 1}: synced`));
        const dht = JSON.parse((await shoal('dht', '--json', '--data', data)).out);
        check('it has no seed, is no first node, and the DHT has answered',
              dht.seeds === 0 && !dht.is_found && dht.rendezvous.nodes_answered >= 8,
              JSON.stringify(dht));
    }
    await demo.says('strangers: a block is paid',
                    /accepted by the coin daemon\n(?: .*\n)*? +payee /);
    const { pid } = demo.process.child;
    const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8');
    await demo.stop(children.match(/\d+/g));
}

await script('demo', async () => {
    await tryOneCoin();
    await tryTwoCoins();
    await tryStrangers();
    await tryCash('cash', USUAL_DAY_S, 'sixth', 50);
    await tryCash('fast-cash', CASH_ACTIVATION_S + 3600, '60th', 5);
});
