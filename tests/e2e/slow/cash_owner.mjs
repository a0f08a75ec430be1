// The owner of a Bitaxe joins the public pool of Bitcoin Cash on a phone, up to the first payment.
// It runs in a network of its own, because the page looks for coin daemons at their usual ports.
import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { addressOf } from '../lib/addresses.mjs';
import { WatchedPage, withBrowser } from '../lib/browser.mjs';
import { WAIT_S, check, checkEqual, script, skip, waitFor } from '../lib/checks.mjs';
import { USUAL_DAY_S, setClock } from '../lib/clock.mjs';
import { fillConnect, readSettings, waitForMiner } from '../lib/connect.mjs';
import { enterOwnNetwork } from '../lib/netns.mjs';
import { BIN, Process, folder } from '../lib/processes.mjs';
import { Rpc } from '../lib/rpc.mjs';
import { PHONE, choosePool, codeInLog, enterCode, judgeLook, startNode, toScreen }
    from '../lib/setup.mjs';
import { StratumMiner } from '../lib/stratum.mjs';

const CHAIN = 'bitcoincash-regtest';
const { address } = addressOf(CHAIN, 'p2pkh', 'owner');
const bare = address.split(':')[1];

// At the port that Bitcoin and Bitcoin Cash share. Its coin is unknown without its password.
function startLockedBitcoind() {
    return createServer((request, answer) => answer.writeHead(401).end())
        .listen(8332, '127.0.0.1').unref();
}

// Its port and cookie file are also those of Bitcoin's regtest.
async function startUsualDaemon(home) {
    const place = join(home, '.bitcoin/regtest');
    mkdirSync(place, { recursive: true });
    const daemon = new Process('coin', join(BIN, 'devchain'),
                               ['--cash', '--cookie', join(place, '.cookie')]);
    await waitFor('the daemon', WAIT_S, () => fetch('http://127.0.0.1:18443/'));
    return daemon;
}

// The node has found the cookie file of a daemon that still loads its blocks.
async function meetStartingDaemon(watched, code) {
    const rpc = new Rpc(18443, { cookie: join(folder('home'), '.bitcoin/regtest/.cookie') });
    await rpc.call('devfault', 'warmup', 'getblockchaininfo');
    await enterCode(watched, code);
    await toScreen(watched, 'work');
    await watched.page.click('text=is starting');
    check('a daemon that is starting needs no password',
          await watched.page.isHidden('#password'));
    await rpc.call('devfault', 'off');
    await watched.page.evaluate(() => globalThis.sessionStorage.clear()); // as in a new tab
    await watched.page.reload();
    await enterCode(watched, code);
}

async function joinPublicPool(watched) {
    const { page } = watched;
    checkEqual('each daemon is offered once',
               await page.locator('#found .option:not(:has([value="none"]))').count(), 3);
    await choosePool(watched, 'pool bitcoin');
    await toScreen(watched, 'work');
    await watched.waitForText('#found .option:has(:checked)', 'Program at port 8332');
    check('a daemon without its password has no coin yet, and no second one',
          await page.isHidden('#aux-daemon'));
    await choosePool(watched, `pool ${CHAIN}`);
    await toScreen(watched, 'work');
    await watched.waitForText('#found .option:has(:checked)',
                              `Your Bitcoin Cash Node answers: ${CHAIN}`);
    await judgeLook(watched, 'cash-setup', ['dark', 'light']);
    await startNode(watched);
}

async function judgeDevices(watched) {
    await fillConnect(watched, { address: addressOf('regtest', 'p2pkh', 'owner').address });
    await watched.waitForText('#connect .field-problem', 'wallet');
    check('an old-style address is refused', true);
    await fillConnect(watched, { address: bare.toUpperCase(), host: '127.0.0.1',
                                 device: 'antminer' });
    await watched.waitForText('#connect .after', 'more than about 18 addresses');
    await fillConnect(watched, { device: 'nerdaxe', protocol: 'v2' });
    await watched.waitForText('#connect .after', 'more than about 44 addresses');
    await fillConnect(watched, { protocol: 'v1' });
    checkEqual('a NerdQAxe has that limit only with Stratum V2',
               await watched.text('#connect .after'), '');
    await fillConnect(watched, { mode: 'solo' });
    checkEqual('it must not enforce its check, also solo',
               (await readSettings(watched))['Coinbase Verification: Enforce'], 'off');
    await fillConnect(watched, { device: 'bitaxe', mode: 'pool', worker: 'desk' });
    await watched.waitForText('#connect .settings', '.desk');
    const settings = await readSettings(watched);
    checkEqual('a Bitaxe gets the whole address, and does not decode the coinbase',
               `${settings.User} ${settings['Decode Coinbase Tx']}`, `${address}.desk off`);
}

// The node is alone, and on regtest each of its solo shares is a block.
async function judgePayment(watched) {
    const miner = new StratumMiner(3333, { user: `${bare}.desk` });
    await miner.connect();
    await waitFor('a job', WAIT_S, () => miner.job !== null);
    await miner.find();
    await waitForMiner(watched, 'The first share is accepted');
    await judgeLook(watched, 'cash-connect');
    const pages = [['overview', '', '50.00'], ['blocks', 'blocks', 'found here'],
                   ['miner', `miner/${address}`, 'desk'],
                   ['payments', `payments/${address}`, '50.00'],
                   ['settings', 'settings/pool', CHAIN]];
    for (const [name, path, text] of pages) {
        await watched.goTo(path);
        await watched.waitForText('main', text);
        await judgeLook(watched, `cash-${name}`);
    }
    await watched.goTo('blocks');
    await watched.unfold('template');
    await watched.waitForText('#template', 'in all');
    const text = await watched.text('main');
    check('a block has a size here, and no weight', /\d\sk?B in all/.test(text) &&
          !/weight|signature/.test(text), text);
    await watched.until('the finder', async () =>
        (await watched.page.textContent('#blocks')).includes('desk'));
    check('a block names its worker, although the user name has no prefix', true);
    miner.connection.close();
}

await script('cash_owner', async () => {
    const reason = await enterOwnNetwork(import.meta.filename);
    if (reason !== '')
        return skip('an owner on Bitcoin Cash', reason);
    execFileSync('ip', ['link', 'set', 'lo', 'up']);
    setClock(USUAL_DAY_S); // before the fast blocks, which pay a tenth
    const home = folder('home');
    const locked = startLockedBitcoind();
    const daemon = await startUsualDaemon(home);
    const node = new Process('node', join(BIN, 'shoal'), ['node'], { isTested: true, env: {
        HOME: home, SHOAL_SETUP: '1', SHOAL_DATA: folder('data'), SHOAL_UPNP: '0',
        SHOAL_RENDEZVOUS_NODE: '127.0.0.1:6881', SHOAL_STRATUM_DIFFICULTY: '1e-9',
        SHOAL_STRATUM_DIFFICULTY_MIN: '1e-9' } });
    await withBrowser(async (browser) => {
        const code = await codeInLog(() => node.log());
        const watched = await WatchedPage.open(browser, 'http://127.0.0.1:8080/', PHONE);
        await meetStartingDaemon(watched, code);
        await joinPublicPool(watched);
        await judgeDevices(watched);
        await judgePayment(watched);
        await watched.close();
    });
    locked.close();
    await node.stop();
    return daemon.stop();
});
