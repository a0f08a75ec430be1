// Follows docs/help/chipnet.md on a phone, with mocks of both networks: the setup, the full node, a
// block and its payment, and then the change to the real pool. It runs in a network of its own,
// because the node looks for full nodes at their usual ports.
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { addressOf } from '../lib/addresses.mjs';
import { PAGES, WatchedPage, withBrowser } from '../lib/browser.mjs';
import { CashNetwork, CheapDevice } from '../lib/cash_network.mjs';
import { WAIT_S, check, checkEqual, checkReached, script, skip, waitFor } from '../lib/checks.mjs';
import { USUAL_DAY_S, setClock } from '../lib/clock.mjs';
import { fillConnect, readSettings, waitForMiner } from '../lib/connect.mjs';
import { copyCommands } from '../lib/home_machine.mjs';
import { enterOwnNetwork } from '../lib/netns.mjs';
import { BIN, Process, folder, runCommand } from '../lib/processes.mjs';
import { signIn, submitCard } from '../lib/settings_steps.mjs';
import { ADMIN_PASSWORD, PHONE, codeInLog, enterCode, judgeHeight, judgeLook, toScreen }
    from '../lib/setup.mjs';

const SHOAL = join(BIN, '../tests/cheap_shoal');
const URL = 'http://127.0.0.1:8080/';
const SYNC_S = 300; // for 90,000 headers
const LOGIN = 'rpcuser=ana\nrpcpassword=secret\n';
// One key on both networks, so that only the coin tells the records apart.
const [TEST, REAL] = ['chipnet', 'bitcoincash'].map((chain) => addressOf(chain, 'p2pkh', 'owner'));

function startNode(name) {
    return new Process(name, SHOAL, ['node'], { isTested: true, env: {
        HOME: folder('home'), SHOAL_SETUP: '1', SHOAL_DATA: folder(name), SHOAL_UPNP: '0',
        SHOAL_RENDEZVOUS_NODE: '127.0.0.1:6881', SHOAL_COIN_PRICE: '400 EUR' } });
}

async function openSetup(browser, node) {
    const code = await codeInLog(() => node.log());
    const watched = await WatchedPage.open(browser, URL, PHONE);
    await enterCode(watched, code);
    await watched.page.selectOption('#device', 'bitaxe');
    await watched.page.click('text=Try it on chipnet');
    return watched;
}

const ask = async (path) => (await fetch(`${URL}api/v1/${path}`)).json();
const command = (...words) => runCommand(SHOAL, [...words, '--data', folder('node')]);

/** A mock that reports this chain, with its cookie file in this folder of ~/.bitcoin. */
function playDaemon(network, rpcName, subfolder) {
    network.rpcName = rpcName;
    writeFileSync(join(folder(`home/.bitcoin/${subfolder}`), '.cookie'), `ana:${rpcName}`);
    return network.listen(`rpcuser=ana\nrpcpassword=${rpcName}\n`);
}

// The names are those of Bitcoin Cash Node on chipnet and on its testnet4, and of bchd on the
// latter, which is also Bitcoin Core's name for Bitcoin's testnet4.
async function judgeNeighbours(browser, network) {
    for (const [rpcName, subfolder] of [['testnet4', 'testnet4'], ['test4', 'testnet4'],
                                        ['chip', 'chipnet']]) {
        await playDaemon(network, rpcName, subfolder);
        const node = startNode(rpcName);
        const watched = await openSetup(browser, node);
        await toScreen(watched, 'work');
        const isChipnet = rpcName === 'chip';
        checkEqual(`with a full node of ${rpcName} at port 48332, the setup proposes`,
                   await watched.page.getAttribute('#found :checked', 'value'),
                   isChipnet ? 'http://127.0.0.1:48332' : 'none');
        await watched.page.check('#found [value$=":48332"]');
        const words = await watched.text('#found');
        check(`${rpcName}: the page names chipnet only for chipnet`,
              words.includes('chipnet') === isChipnet, words);
        if (!isChipnet) {
            await watched.page.click('#finish');
            await watched.waitForText('#outcome', 'correction');
        }
        await watched.close();
        await node.stop();
        network.close();
    }
}

/** Step 2. */
async function setUp(watched) {
    await judgeHeight(watched, 'the choice of the trial');
    await judgeLook(watched, 'chipnet-choice');
    await toScreen(watched, 'work');
    await watched.waitForText('#worthless', 'worthless');
    check('the trial asks for no fall-back pool', await watched.page.isHidden('#has_pool'));
    await watched.page.click('text=No full node yet');
    await watched.page.click('#finish');
    await watched.waitForText('#steps', 'The node runs');
    check('the last screen says that the coins are worthless',
          await watched.page.isVisible('#worthless'));
}

/** Step 3. slow/full_node_service.mjs runs such commands; the mock takes their configuration. */
async function installFullNode(watched, network) {
    await watched.page.click('text=Open the dashboard');
    await watched.waitForText('#checklist', 'Show me how');
    const steps = await watched.page.textContent('#checklist') + (await command('status')).out;
    check('the checklist proposes no fall-back pool', !/fall-?back/.test(steps), steps);
    const commands = await copyCommands(watched);
    await watched.waitForText('#set-daemon', '29.2.1 or later');
    await judgeLook(watched, 'chipnet-full-node');
    const [, configuration] = /<<'CONF'\n(.*?)^CONF$/ms.exec(commands);
    check('the commands create a service of chipnet',
          /^name=shoal-chipnet$/m.test(commands) && /^chipnet=1$/m.test(configuration), commands);
    await network.listen(configuration + LOGIN);
    await watched.waitForText('#set-daemon', 'Bitcoin Cash Node is connected');
}

/** Copies the page's settings to a device, which finds a block. */
async function mineBlock(watched, network, owner) {
    await waitFor('jobs', SYNC_S, async () =>
        (await ask('status')).job?.height === network.tip.height + 1);
    await watched.goTo('miners');
    await fillConnect(watched, { host: '127.0.0.1', device: 'bitaxe' });
    await watched.waitForText('#connect .settings', owner.address);
    const settings = await readSettings(watched);
    const device = new CheapDevice(Number(settings['Stratum Port']), settings.User);
    await device.connect();
    await waitFor('a job', WAIT_S, () => device.job !== null);
    checkEqual('the share is accepted', (await device.block()).result, true);
    await waitForMiner(watched, 'accepted');
    await waitFor('the block', WAIT_S, () => network.paidTo(owner.script) > 0n);
    checkEqual('the lone node pays the whole reward', network.paidTo(owner.script),
               network.subsidy);
    checkEqual('the full node has refused nothing', network.refusals.join(), '');
    await waitFor('the payment', WAIT_S, async () =>
        (await ask(`addresses/${owner.address}/payments`)).total === 1);
    device.connection.close();
}

/** Step 4. The node has a price, which must not appear. */
async function seePayment(watched) {
    await watched.goTo('payments');
    await watched.waitForText('main', '1\u00a0payment, dated');
    await judgeLook(watched, 'chipnet-payments', ['dark', 'light']);
    check('the amount is in test coins', /2\.5\d*\stest coins/.test(await watched.text('main')),
          await watched.text('main'));
    for (const name of [...PAGES, 'manual/chipnet']) {
        await watched.goTo(name);
        check(`the page "${name}" says that the coins are worthless, and has no value in money`,
              await watched.page.isVisible('#worthless') &&
              !/\d\sEUR/.test(await watched.text('main')));
    }
    check('so does shoal status', /worthless/.test((await command('status')).out));
    const { out } = await command('payouts', '--csv', '--price', '400');
    check('a file gives the coins no price', out.includes(`${TEST.address},,,`), out);
}

/** Step 6. */
async function changePool(watched) {
    await watched.page.click('#worthless a');
    await watched.page.locator('#set-pool [name="address"]').waitFor();
    await judgeLook(watched, 'chipnet-change');
    const real = { address: REAL.address, url: '127.0.0.1:8332', user: 'ana', password: 'secret' };
    const mistakes = [['no address', { address: '' }, 'address'],
                      ['the test address', { address: TEST.address }, 'address'],
                      ['no full node', { url: '', user: '', password: '' }, 'url'],
                      ['the test full node', { url: '127.0.0.1:48332' }, 'url']];
    for (const [what, wrong, field] of mistakes) {
        const result = await submitCard(watched, 'pool', { ...real, ...wrong }, 'Save');
        check(`the real pool refuses ${what}`,
              await watched.page.isVisible(`#set-pool [name="${field}"][aria-invalid]`), result);
    }
    const result = await submitCard(watched, 'pool', real, 'Save');
    check('it accepts a real full node and address', result.startsWith('Saved'), result);
    await watched.page.locator('#session [name="name"]').waitFor();
    await signIn(watched, 'admin', ADMIN_PASSWORD);
    await checkReached('the notice ends', WAIT_S, () => watched.page.isHidden('#worthless'));
    const { out } = await command('config');
    check('the real pool does not inherit the borrowing of the trial',
          /borrow-templates = "?auto/.test(out), out);
}

async function judgeRecords(watched) {
    const rowsOf = async (...options) => (await command('payouts', '--csv', ...options)).out
        .split('\r\n').filter((row) => /^\d/.test(row)).map((row) => row.split(',')[1]).join();
    checkEqual('the file has only the real payment', await rowsOf(), 'BCH');
    checkEqual('the test payment comes by name', await rowsOf('--chain', 'chipnet'), 'chipnet');
    await watched.goTo(`payments/${REAL.address}`);
    await watched.waitForText('main', '1\u00a0payment, dated');
    await watched.waitForText('main', 'EUR');
    await watched.goTo(`payments/${TEST.address}`);
    await watched.waitForText('main', 'worthless');
    check('the test payment still has no value', !/\d\sEUR/.test(await watched.text('main')));
}

async function followPage(browser, chipnet) {
    const node = startNode('node');
    const watched = await openSetup(browser, node);
    await setUp(watched);
    await installFullNode(watched, chipnet);
    await watched.goTo('miners');
    await fillConnect(watched, { address: TEST.address });
    await mineBlock(watched, chipnet, TEST);
    await seePayment(watched);
    const main = await new CashNetwork('bitcoincash').listen(LOGIN);
    await changePool(watched);
    await mineBlock(watched, main, REAL);
    const old = new CheapDevice(3333, TEST.address);
    check('a miner with the test address is refused', await old.connect().catch(() => true));
    await judgeRecords(watched);
    await watched.close();
    await node.stop();
    [main, chipnet].forEach((network) => network.close());
}

await script('chipnet', async () => {
    const reason = await enterOwnNetwork(import.meta.filename);
    if (reason !== '')
        return skip('the trial on chipnet', reason);
    execFileSync('ip', ['link', 'set', 'lo', 'up']);
    setClock(USUAL_DAY_S);
    const chipnet = new CashNetwork('chipnet');
    return withBrowser(async (browser) => {
        await judgeNeighbours(browser, chipnet);
        await followPage(browser, chipnet);
    });
});
