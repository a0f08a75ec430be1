// The first miner of an empty public pool, with a phone and one device: the setup, mining at the
// old pool, a daemon that syncs, and a second node without one. Both nodes are behind routers.
import { createHmac } from 'node:crypto';
import { addressOf } from '../lib/addresses.mjs';
import { readTransaction } from '../lib/block.mjs';
import { withBrowser } from '../lib/browser.mjs';
import { Reader } from '../lib/bytes.mjs';
import { judgeStep, openPhone } from '../lib/calm_phone.mjs';
import { WAIT_S, check, checkEqual, checkReached, script, skip, waitFor } from '../lib/checks.mjs';
import { USUAL_DAY_S, setClock } from '../lib/clock.mjs';
import { fillConnect, readSettings, waitForMiner } from '../lib/connect.mjs';
import { SyncingDaemon } from '../lib/daemon_relay.mjs';
import { Devchain } from '../lib/daemons.mjs';
import { startDht } from '../lib/mainline.mjs';
import { MEET_S, Member } from '../lib/member.mjs';
import { MockPool } from '../lib/mock_pool.mjs';
import { relay } from '../lib/relay.mjs';
import { enterInternet } from '../lib/routers.mjs';
import { choosePool, enterCode, enterOldPool, judgeHeight, startNode } from '../lib/setup.mjs';
import { StratumMiner } from '../lib/stratum.mjs';

const CHAIN = 'bitcoincash-regtest';
const RPC_PORT = 18443;
// Of the coin, from the anchor until the pool finds one. Regtest halves the subsidy every 150
// blocks, so many more would leave less than the smallest payout.
const BLOCKS = 2100;
const HASHRATE = 2000;
const { address } = addressOf(CHAIN, 'p2pkh', 'owner');

const reason = await enterInternet(import.meta.filename);

// It hashes all the time, sends every share, and never reconnects.
class Device extends StratumMiner {
    static async start(settings) {
        const miner = new Device(Number(settings['Stratum Port']),
                                 { user: settings.User, hashesPerSecond: HASHRATE });
        await miner.connect();
        miner.begunAt = Date.now();
        miner.mine();
        return miner;
    }

    /** Hashes a second, by the targets of the accepted shares. */
    hashrate() {
        const work =
            this.accepted().reduce((sum, { target }) => sum + 2 ** 256 / Number(target), 0);
        return 1000 * work / (Date.now() - this.begunAt);
    }

    /** The coins of its job's first payout. A new template would have the latest fees, too. */
    payout() {
        const { coinbase1, coinbase2 } = this.job;
        const hex = coinbase1 + this.extranonce1 + '0'.repeat(this.extranonce2Digits) + coinbase2;
        return Number(readTransaction(new Reader(Buffer.from(hex, 'hex'))).outputs[0].amount) / 1e8;
    }
}

// A daemon in its first sync. It admits only the login in its configuration.
class NewDaemon extends SyncingDaemon {
    headers = BLOCKS;
    configuration = '';

    async pass(port, call, answer) {
        const login = atob(call.headers.authorization?.split(' ')[1] ?? '').split(':');
        const [, user, salt, hash] = /^rpcauth=(.+):(.+)\$(.+)$/m.exec(this.configuration);
        const isKnown = login[0] === user &&
            createHmac('sha256', salt).update(login[1]).digest('hex') === hash;
        return isKnown ? super.pass(port, call, answer) : answer.writeHead(401).end();
    }
}

async function judgeScreen(watched, what) {
    await judgeHeight(watched, what);
    await judgeStep(watched, what);
}

async function setUp({ watched, owner, oldPool }, code) {
    await watched.page.locator('#code').waitFor();
    await judgeScreen(watched, 'hour-01-code');
    await enterCode(watched, code);
    await judgeScreen(watched, 'hour-02-device');
    await choosePool(watched, `pool ${CHAIN}`, 'bitaxe');
    await judgeScreen(watched, 'hour-02-test-chain');
    await enterOldPool(watched, { url: '127.0.0.1', port: oldPool.port, user: `${address}.desk` });
    await judgeScreen(watched, 'hour-03-old-pool');
    await startNode(watched);
    await fillConnect(watched, { address });
    const settings = await readSettings(watched);
    await owner.home.borrow(Number(settings['Stratum Port']));
    const miner = await Device.start(settings);
    await checkReached('the miner gets work at once', 5, () => miner.job !== null);
    await waitForMiner(watched, 'The first share is accepted');
    await judgeScreen(watched, 'hour-04-first-share');
    checkEqual('the first share is accepted on the fourth screen', watched.screens.size, 4);
    return miner;
}

// The numbers of the visible figures, by their labels.
async function readFigures({ page }) {
    const texts = await page.$$eval('.figure:visible', (all) =>
        all.map(({ children: [label, value] }) => [label.textContent, value.textContent]));
    return Object.fromEntries(texts.map(([label, text]) =>
        [label, parseFloat(text.replace(/just now|Not paid yet/, '0').replace(/[\s#]/g, '')) *
                (text.includes('kH/s') ? 1000 : 1)]));
}

/** The page must have exactly these figures.
 *  @param {() => Promise<Record<string, number[]>>} truth the least and the most of each */
async function judgeFigures(watched, what, truth) {
    let wrong = [];
    const areTrue = await watched.until('true figures', async () => {
        const [shown, ranges] = [await readFigures(watched), await truth()];
        wrong = Object.keys({ ...shown, ...ranges }).filter((label) =>
            !(shown[label] >= ranges[label]?.[0] && shown[label] <= ranges[label].at(-1)))
            .map((label) => `${label}: ${shown[label]}, wanted ${ranges[label]}`);
        return wrong.length === 0;
    }).catch(() => false);
    check(`${what}: each figure is true`, areTrue, wrong.join('; '));
}

const about = (value, part = 0.1) => [value * (1 - part), value * (1 + part)];

function minerFigures(miner) {
    const ageS = (Date.now() - miner.accepted().at(-1).sentAt) / 1000;
    return { 'Last 10 minutes': about(miner.hashrate()), 'So far': about(miner.hashrate()),
             Shares: [miner.accepted().length], 'Last share': [ageS - 5, ageS + 5] };
}

/** @param {string} states of the steps miner, install, sync, peers and pool */
async function judgeAtOldPool({ watched, miner, oldPool }, what, states) {
    await watched.checkReached(`${what}: the checklist is at ${states}`, async () => states ===
        await watched.page.$$eval('#checklist li', (all) =>
            all.map(({ dataset }) => dataset.state).join(' ')));
    await judgeFigures(watched, what, async () => ({ ...minerFigures(miner), Payments: [0] }));
    await checkReached(`${what}: the old pool has every share`, WAIT_S, () =>
        oldPool.accepted().length === miner.shares.length);
    await watched.waitForText('#own', 'Your fall-back pool gets all your work');
    checkEqual(`${what}: there is no warning`, await watched.text('#alarms'), '');
    await judgeStep(watched, what);
}

async function installDaemon(story) {
    const { watched, owner, coin } = story;
    await watched.waitForText('#checklist', 'Install Bitcoin Cash Node');
    await watched.page.click('#checklist [data-step="install"] a');
    await watched.waitForText('#set-daemon-commands', 'rpcauth');
    await judgeStep(watched, 'hour-06-install');
    await coin.rpc.call('generate', 0.4 * BLOCKS);
    const daemon = await NewDaemon.open(coin.port);
    daemon.configuration = await watched.text('#set-daemon-commands');
    await relay(RPC_PORT, daemon.server.address().port);
    await owner.home.lend(RPC_PORT);
    await watched.goTo('');
    await watched.checkText('the node notices the daemon, and shows its progress', '#checklist',
                            (text) => /\b40\s%/.test(text));
    await judgeAtOldPool(story, 'hour-07-syncing', 'done done active active waiting');
    await coin.rpc.call('generate', 0.6 * BLOCKS);
    daemon.isSyncing = false;
    await judgeAtOldPool(story, 'hour-08-synced', 'done done done active waiting');
}

/** The first payout of each block of the pool, in coins; the newest first. */
async function payments({ rpc }) {
    const amounts = [];
    for (let height = await rpc.call('getblockcount'); height > BLOCKS; height--) {
        const hash = await rpc.call('getblockhash', height);
        amounts.push((await rpc.call('getblock', hash, 2)).tx[0].vout[0].value);
    }
    return amounts;
}

// On regtest, each share is a block. A hashrate says nothing about the income per day there.
async function poolFigures({ miner, coin }) {
    const paid = (await payments(coin)).reduce((sum, amount) => sum + amount, 0);
    return { ...minerFigures(miner), Miners: [1], Nodes: [2], 'Your place': [1],
             'Pool hashrate': about(miner.hashrate(), 0.2),
             'Next payment': about(miner.payout(), 0.01), 'Paid this month': about(paid, 0.01) };
}

async function meetSecondNode(story, dht) {
    const { watched, owner, coin } = story;
    const second = await Member.install({ name: 'second', suite: 'trixie', dht });
    second.start(`--pool=${CHAIN}`, '--borrow-templates=1');
    await waitFor('the nodes to meet', MEET_S, async () =>
        (await owner.ask('status')).network.peers === 1);
    await watched.waitForText('#checklist', 'Moving to this pool');
    await judgeAtOldPool(story, 'hour-09-second-node', 'done done done done active');
    await checkReached('the second node records work of the miner', WAIT_S, async () =>
        (await second.ask('standings')).count === 1);
    await watched.checkReached('the checklist ends', () => watched.page.isHidden('#checklist'));
    await judgeFigures(watched, 'in the pool', () => poolFigures(story));
    await judgeStep(watched, 'hour-10-in-the-pool');
    await watched.goTo('payments');
    await watched.waitForText('main', (await payments(coin))[0].toFixed(8));
    await judgeStep(watched, 'hour-11-payments');
}

async function judgeWork({ miner, oldPool, coin }) {
    check('the miner has never lost its connection', !miner.connection.isClosed);
    miner.stop();
    await miner.allAnswered();
    // Of two shares on one block, only the first extends the chain.
    const inPool = miner.shares.slice(oldPool.accepted().length);
    const heights = new Set(inPool.map(({ prevHeight }) => prevHeight));
    checkEqual('each of its shares is accepted', miner.accepted().length, miner.shares.length);
    await checkReached('they have reached the old pool or the chain', WAIT_S,
        async () => await coin.rpc.call('getblockcount') - BLOCKS === heights.size);
    check('no job of the pool floods it with blocks',
          inPool.every(({ target }) => 2 ** 256 / Number(target) > HASHRATE / 2));
    miner.connection.close();
}

await script('first_hour', async () => {
    if (reason !== '')
        return skip('the first hour', reason);
    if (process.env.MACHINES === undefined) // a node in a chroot would keep the real time
        setClock(USUAL_DAY_S); // before the fast blocks
    const dht = await startDht();
    const oldPool =
        await new MockPool({ difficulty: 2 * HASHRATE / 2 ** 32, jobSeconds: 20 }).listen();
    const coin = await Devchain.make('coin', ['--cash']);
    await coin.start();
    // By default, the miner would leave the old pool after five minutes.
    const owner = await Member.install({ name: 'owner', suite: 'bookworm', dht,
                                         settings: ['SHOAL_UPSTREAM_BACK=30'] });
    await owner.home.lend(oldPool.port);
    owner.start();
    const { url, code } = await owner.setupPage();
    return withBrowser(async (browser) => {
        const watched = await openPhone(browser, url, owner);
        const story = { watched, owner, oldPool, coin };
        story.miner = await setUp(story, code);
        await watched.page.click('#dashboard');
        await watched.page.click('#all-steps');
        await watched.waitForText('#checklist', 'You are first in this pool');
        await judgeAtOldPool(story, 'hour-05-first', 'done active waiting active waiting');
        await installDaemon(story);
        await meetSecondNode(story, dht);
        await judgeWork(story);
    });
});
