// The first command of the README, testnet/run: nodes connect, blocks are found and paid, a killed
// node restarts on request, and Ctrl-C prints a table and leaves no process. With --merged, blocks
// of a second coin are paid, too. With --cash, blocks pay CashAddr addresses. With --strangers,
// nodes without seeds find each other.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { check, checkEqual, checkReached, script, waitFor } from '../lib/checks.mjs';
import { CASH_ACTIVATION_S, USUAL_DAY_S, setClock } from '../lib/clock.mjs';
import { folder, isAlive, Process, runCommand, TOP } from '../lib/processes.mjs';
import { shoal } from '../lib/shoal.mjs';

const WAIT_S = 60;
const RUN = join(TOP, 'testnet/run');

// Only a payout to the miner's own address has its name.
const paidBlock = (kind) =>
    new RegExp(`${kind} +\\d+, found by .* pays .*\n +(ana|ben|cho) +\\d`);

class Demo {
    /** @param {string} name
     *  @param {string[]} options of testnet/run */
    constructor(name, options) {
        this.data = folder(name);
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

    async stop(coins = 1) {
        const { pid } = this.process.child;
        const pids = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').match(/\d+/g);
        pids.push(...(await this.nodes()).map((node) => node.pid));
        check('nothing else went wrong',
              !/^testnet\/run:|^[\d:]+ +error/m.test(this.process.log()));
        this.process.send('SIGTERM');
        checkEqual('it ends well', (await this.process.ended).code, 0);
        check('and leaves no process behind', !pids.some(isAlive));
        const parts = this.process.log().split('coins paid')[1].match(/[\d.]+(?= %)/g);
        checkEqual('its table divides all work and all coins',
                   Math.round(parts.reduce((sum, part) => sum + Number(part), 0)),
                   100 * (1 + coins));
    }
}

async function tryOneCoin() {
    const demo = new Demo('demo', ['--nodes', '3']);
    const nodes = await demo.nodes();
    const pages = await Promise.all(nodes.map(async (node) => (await fetch(node.http_url)).status));
    checkEqual('each page is there', pages.join(' '), '200 200 200');
    check('it prints the URLs', nodes.flatMap((node) => [node.http_url, node.stratum_url])
        .every((url) => demo.process.log().includes(url)));
    await demo.says('the nodes meet', /node 3 connected to node[^]*node 3 is synced/);
    await demo.says('a block is shown with its payouts', paidBlock('block'));
    check('links are not shown', !/^[\d:]+ +link/m.test(demo.process.log()));
    await checkReached('the third node has a link on disk', WAIT_S, async () => {
        const { tip, store } = JSON.parse(await demo.command('shoal', '3', 'status', '--json'));
        return tip.height > 0 && store.pending_bytes === 0;
    });
    process.kill(nodes[2].pid, 'SIGKILL');
    await demo.says('it tells that the node has stopped', /node 3 has stopped/);
    await demo.command('start', '3');
    await demo.says('it starts again, with what was on its disk', /node 3 continues from link/);
    await demo.says('it is synced again', /has stopped[^]*node 3 is synced/);
    await demo.says('its miner is back', /has stopped[^]*cho connected to node 3/);
    await demo.stop();
}

async function tryTwoCoins() {
    const demo = new Demo('demo-merged', ['--merged', '--nodes', '2', '--verbose']);
    await demo.says('--verbose shows links', /^[\d:]+ +link/m);
    await demo.says('merged mining: a block of the pool is paid', paidBlock('block'));
    await demo.says('merged mining: a block of the auxiliary chain is paid', paidBlock('aux'));
    await demo.stop(2);
}

async function tryCash(name, clock, firstPaid, coins) {
    setClock(clock);
    const demo = new Demo(`demo-${name}`, ['--cash', '--nodes', '2']);
    await demo.says(`${name}: work is paid from the ${firstPaid} block on`,
                    new RegExp(`the ${firstPaid} block on`));
    await demo.says(`${name}: a block is worth ${coins} coins`,
                    new RegExp(`pays ${coins}\\.\\d+ coins`));
    await demo.says(`${name}: a block pays a CashAddr address`, paidBlock('block'));
    await demo.stop();
}

async function tryStrangers() {
    const demo = new Demo('demo-strangers', ['--strangers']);
    const nodes = await demo.nodes();
    checkEqual('strangers: there are three', nodes.length, 3);
    for (const [i, { data }] of nodes.entries()) {
        await demo.says(`strangers: node ${i + 1} is synced`,
                        new RegExp(`node ${i + 1} is synced`));
        const dht = JSON.parse((await shoal('dht', '--json', '--data', data)).out);
        check('it has no seed, is no first node, and the DHT has answered',
              dht.seeds === 0 && !dht.is_found && dht.rendezvous.nodes_answered >= 8,
              JSON.stringify(dht));
    }
    await demo.says('strangers: a block is paid', paidBlock('block'));
    await demo.stop();
}

await script('demo', async () => {
    await tryOneCoin();
    await tryTwoCoins();
    await tryStrangers();
    await tryCash('cash', USUAL_DAY_S, 'sixth', 50);
    await tryCash('fast-cash', CASH_ACTIVATION_S + 3600, '60th', 5);
});
