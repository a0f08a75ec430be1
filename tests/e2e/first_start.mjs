// The first start in a browser: a node without any configuration is set up from another device in
// the home network, up to the first accepted share of a miner. Other nodes join its private pool
// by an invitation and by the pool file, and one joins a public pool. All of it runs in a network
// of its own, because the page looks for coin daemons at their usual ports.
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer, get } from 'node:http';
import { join } from 'node:path';
import { addressOf } from './lib/addresses.mjs';
import { WatchedPage, withBrowser } from './lib/browser.mjs';
import { Litecoind } from './lib/daemons.mjs';
import { enterOwnNetwork } from './lib/netns.mjs';
import { BIN, Process, TOP, folder } from './lib/processes.mjs';
import { shoal } from './lib/shoal.mjs';
import { StratumMiner } from './lib/stratum.mjs';
import { WAIT_S, check, checkEqual, part, script, skip, waitFor } from './lib/checks.mjs';

const SHOAL = join(BIN, 'shoal');
const HOME_IP = '192.168.77.1'; // of this machine in the home network
const PUBLIC_IP = '203.0.113.7';
const RPC = { user: 'ana', password: 'p@ss: w/ord' };
const PASSWORD = 'a long enough password';
const SECRET = '5ec2e7'.repeat(10) + '5ec2';
const DAEMON = { SHOAL_DAEMON: 'http://127.0.0.1:18643', SHOAL_DAEMON_USER: RPC.user,
                 SHOAL_DAEMON_PASSWORD: RPC.password };
const LITECOIN_REGTEST_PORT = 19443;
const DOGECOIN_REGTEST_PORT = 18332;
// To a pool on regtest, with rendezvous.
const OTHER_INVITATION =
    readFileSync(join(TOP, 'tests/fuzz/corpus/invitation_fuzz/00-text'), 'utf8');
const PHONE = { viewport: { width: 360, height: 740 } };

// Nothing but --setup and the data directory, as a container starts; further nodes need ports.
class FreshNode {
    constructor(name, address, env = {}) {
        this.name = name;
        this.data = folder(`${name}-data`);
        this.url = `http://${address}/`;
        this.env = { SHOAL_SETUP: '1', SHOAL_DATA: this.data, SHOAL_UPNP: '0', ...env };
        this.start();
    }

    start() {
        this.process = new Process(this.name, SHOAL, ['node'], { env: this.env, isTested: true });
    }

    async code() {
        return waitFor('the code in the log', WAIT_S, () =>
            / code=(\S+)/.exec(this.process.log())?.[1]);
    }

    async report(name) {
        return JSON.parse((await shoal(name, '--json', '--data', this.data)).out);
    }
}

// The n-th further node, and its page after the code.
async function openFurther(browser, name, n, env) {
    const node = new FreshNode(name, `${HOME_IP}:${8080 + n}`, {
        SHOAL_HTTP_LISTEN: `0.0.0.0:${8080 + n}`, SHOAL_STRATUM_LISTEN: `127.0.0.1:${3333 + n}`,
        SHOAL_PEER_LISTEN: `127.0.0.1:${8400 + n}`, SHOAL_SETUP_CODE: 'shown by-the home server',
        SHOAL_RENDEZVOUS_NODE: '127.0.0.1:6881', ...env,
    });
    await waitFor('the page', WAIT_S, () => node.process.log().includes('setup-code'));
    const watched = await WatchedPage.open(browser, node.url, PHONE);
    await enterCode(watched, 'SHOWNBYTHEHOMESERVER');
    await watched.page.fill('#new-password', PASSWORD);
    return { node, watched };
}

async function outcome(watched, card, wanted) {
    await watched.waitForText(`#${card} .outcome`, wanted);
    check(`${card}: “${wanted}”`, true);
}

async function enterCode(watched, code) {
    await watched.page.fill('#code', code);
    await watched.page.click('#code-form .button');
}

async function judgeLook(watched, what, schemes = ['light']) {
    for (const colorScheme of schemes) {
        await watched.page.emulateMedia({ colorScheme });
        await watched.judgeAccess(`${what}, ${colorScheme}`);
        if (process.env.E2E_SHOTS !== undefined)
            await watched.page.screenshot({
                path: join(process.env.E2E_SHOTS, `${what}-${colorScheme}.png`), fullPage: true });
    }
    const wide = await watched.tooWide();
    check(`${what}: nothing sticks out`, wide.length === 0, wide.join(' '));
}

function statusFor(localAddress, url) {
    return new Promise((done, fail) => {
        get(url, { localAddress }, (answer) => done(answer.resume().statusCode)).on('error', fail);
    });
}

async function judgeStrangers(browser, node) {
    checkEqual('a client with a public address is refused', await statusFor(PUBLIC_IP, node.url),
               403);
    const strange = await browser.newPage();
    const answer = await strange.goto('http://evil.example:8080/');
    checkEqual('a name that a website can have is refused', answer.status(), 403);
    check('with a page that tells what to do',
          (await strange.locator('main').innerText()).includes('http-host'));
    await strange.close();
    const guessed = await fetch(`${node.url}setup/find`, {
        method: 'POST', body: '{}', headers: { authorization: 'Bearer ABCDEFGH' } });
    checkEqual('a wrong code is refused', guessed.status, 401);
}

async function answerAll(watched) {
    const { page } = watched;
    await watched.waitForText('#found', 'devchain on this machine');
    check('the coin daemon of the machine is found', true);
    await page.fill('#user', RPC.user);
    await page.fill('#password', 'wrong');
    await page.click('#test');
    await outcome(watched, 'daemon', 'rejected the user and password');
    await page.fill('#password', ` ${RPC.password} `);
    await page.click('#test');
    await outcome(watched, 'daemon', 'Devchain answers: devchain, block');
    await page.fill('#pool_name', 'My Home');
    await page.click('#finish');
    await outcome(watched, 'account', 'fewer than 10');
    await page.fill('#new-password', PASSWORD);
    await page.click('#finish');
    await outcome(watched, 'pool', 'such as 5 TH/s');
    await page.fill('#hashrate', '0,5 mh/s');
    await judgeLook(watched, 'questions');
    await page.click('#finish');
}

async function mineFirstShare(watched) {
    await watched.waitForText('#steps', 'Connect your first miner');
    const url = /stratum\+tcp:\/\/(\S+)/.exec(await watched.text('#connect'))?.[1];
    checkEqual('the page names the address for miners', url, 'shoal.local:3333');
    const { address } = addressOf('devchain', 'p2wpkh', 'first start');
    const miner = new StratumMiner(3333, { host: HOME_IP, user: `${address}.bitaxe`,
                                           password: 'd=0.000000001' });
    await miner.connect();
    await waitFor('a job', WAIT_S, () => miner.job !== null);
    await miner.find();
    await watched.waitForText('#steps', 'The first share is accepted');
    miner.connection.close();
    check('the page shows the first accepted share of a miner', true);
    await judgeLook(watched, 'running');
    await watched.page.click('text=Open the dashboard');
    await watched.goTo('settings');
    await watched.waitForText('#session', 'Signed in as admin');
    check('the operator is signed in at the dashboard', true);
}

async function judgeRestart(browser, node) {
    await node.process.stop();
    node.start();
    await waitFor('the node to run again', WAIT_S, async () =>
        (await node.report('status')).pool.name === 'my-home');
    check('a restart needs no page', !node.process.log().includes('code='));
    const visitor = await WatchedPage.open(browser, `${node.url}#/settings`);
    await visitor.waitForText('#session', 'This connection is not encrypted');
    check('visitors in the home network read that the connection is not encrypted', true);
    const { out } = await shoal('config', '--data', node.data, '--daemon', 'http://127.0.0.1:1');
    check('“shoal config” names the source of the answers',
          out.includes(`# from ${node.data}/setup.conf\npool = ${node.data}/pool\n`), out);
    check('and a flag overrides them', out.includes('\ndaemon = http://127.0.0.1:1\n'));
}

// The pool file comes as UTF-16, as Windows saves it, and the seed as part of a command.
async function judgeJoining(browser, first) {
    const { node, watched } = await openFurther(browser, 'second', 1, DAEMON);
    await outcome(watched, 'daemon', 'Devchain answers');
    const file = join(folder('uploads'), 'pool.txt');
    writeFileSync(file, `\ufeff${readFileSync(join(first.data, 'pool'), 'utf8')}`, 'utf16le');
    const { seed } = (await first.report('dht')).own;
    await watched.page.check('[value="join"]');
    await watched.page.setInputFiles('#file', file);
    await watched.page.fill('#secret', SECRET);
    await watched.page.click('#finish');
    await outcome(watched, 'pool', 'Enter the seed line');
    await watched.page.fill('#seed', `--seed "${seed.replace(/^.*:8400/, '127.0.0.1:8400')}"`);
    await watched.page.click('#finish');
    await waitFor('both nodes to connect', WAIT_S, async () =>
        (await node.report('peers')).peers.length === 1);
    check('a second node joins with pool file and seed', true);
    await node.process.stop();
}

// The first node has no peer yet, so its owner enters the address. Leaves the invitation in the
// clipboard.
async function judgeInviting(watched) {
    const { page } = watched;
    await watched.goTo('peers');
    await watched.waitForText('#invitation', 'rendezvous = 1');
    await page.fill('#invitation [name="address"]', HOME_IP);
    await page.click('text=Use this address');
    await watched.waitForText('#invitation', 'send it like a password');
    const invitation = await watched.text('#invitation-text');
    await judgeLook(watched, 'invitation', ['light', 'dark']);
    const picture = join(folder('pictures'), 'card.png');
    await page.locator('#invitation').screenshot({ path: picture });
    checkEqual('the QR code has the invitation in capitals',
               execFileSync('zbarimg', ['--quiet', '--raw', '--nodbus', picture]).toString().trim(),
               invitation.toUpperCase());
    check('the page has no navigator.clipboard', await page.evaluate(() => !navigator.clipboard));
    await page.click('text=Copy invitation');
    await watched.waitForText('#invitation', 'Copied');
    return invitation;
}

async function judgeInvited(browser, first, invitation) {
    const { node, watched } = await openFurther(browser, 'guest', 2,
        { ...DAEMON, SHOAL_PEER_LISTEN: `${HOME_IP}:8402` });
    const { page } = watched;
    check('devchain has no public pool', await page.isDisabled('[value="public"]'));
    await page.check('[value="invitation"]');
    await page.fill('#invitation', invitation.slice(0, -20));
    await outcome(watched, 'pool', 'cut short');
    await page.fill('#invitation', '');
    await page.press('#invitation', 'Control+V');
    await outcome(watched, 'pool', 'Invitation to the private pool “my-home”, on devchain');
    check('nothing becomes public', await page.isHidden('#becomes-public'));
    await page.click('#finish');
    await watched.waitForText('#steps', 'Connect your first miner');
    checkEqual('a second person joins a private pool with a browser alone, by pasting one value',
               (await node.report('peers')).peers.length, 1);
    check('no log has the invitation or its secret', [first, node].every(({ process }) =>
        !process.log().includes('shoal1') && !process.log().includes(SECRET)));
    await node.process.stop();
}

// litecoind with its usual port, and a home directory that has its cookie.
async function startUsualLitecoind() {
    const daemon = await Litecoind.make('litecoind', [], LITECOIN_REGTEST_PORT);
    const home = folder('home');
    symlinkSync(daemon.folder, join(home, '.litecoin'));
    await daemon.start();
    await daemon.rpc.call('generatetoaddress', 1,
                          addressOf('litecoin-regtest', 'p2wpkh', 'other').address);
    return { daemon, home };
}

// As much of a dogecoind as the first start asks for. Its password is in its configuration file.
function startUsualDogecoind(home) {
    mkdirSync(join(home, '.dogecoin'));
    writeFileSync(join(home, '.dogecoin/dogecoin.conf'), 'rpcuser=such\nrpcpassword=wow\n');
    return createServer((request, answer) => {
        if (request.headers.authorization !== `Basic ${btoa('such:wow')}`)
            answer.statusCode = 401;
        answer.end(JSON.stringify({ id: 1, error: null, result: { chain: 'regtest', blocks: 0 } }));
    }).listen(DOGECOIN_REGTEST_PORT, '127.0.0.1').unref();
}

// No peer of this test knows new rules, so the warning is added to the node's status.
async function judgeLoneDashboard(browser, node) {
    const watched = await WatchedPage.openChanged(browser, node.url, (document) => {
        if (document.network?.rule_change === null)
            document.network.rule_change = 'the rules of the pool change: update before block 900';
    });
    await watched.waitForText('.banner', 'Solo mining');
    await watched.waitForText('.banner', 'update before block 900');
    await watched.resize(PHONE.viewport.width);
    await judgeLook(watched, 'alone');
    await watched.goTo('peers');
    await watched.waitForText('.page[data-page="peers"]', 'DHT nodes answered');
    await judgeLook(watched, 'rendezvous');
    await watched.close();
}

async function judgePublicPool(browser) {
    const { daemon, home } = await startUsualLitecoind();
    const dogecoind = startUsualDogecoind(home);
    const { node, watched } = await openFurther(browser, 'public', 3, { HOME: home });
    const { page } = watched;
    await page.click('text=litecoind on this machine');
    checkEqual('the page offers the public pool, an invitation and a new pool in this order',
               (await page.$$eval('[name="kind"]', (all) => all.map(({ value }) => value))).join(),
               'public,invitation,new,join');
    await page.click('#finish');
    await outcome(watched, 'pool', 'Choose a pool');

    await page.check('[value="invitation"]');
    // In one step, before the page has checked the invitation.
    await page.locator('#invitation').evaluate((field, text) => {
        field.value = text;
        field.form.requestSubmit();
    }, OTHER_INVITATION);
    await watched.waitForText('#outcome', 'Read above what becomes public');
    check('an invitation with rendezvous first says what becomes public',
          (await watched.text('#becomes-public')).includes('see the IP addresses'));
    await judgeLook(watched, 'invited', ['light', 'dark']);
    await page.click('#finish');
    await outcome(watched, 'pool', 'on regtest, but your coin daemon is on litecoin-regtest');

    check('the public pool says what becomes public',
          (await watched.text('#public-note')).includes('Anyone can list the IP addresses'));
    await page.click('text=Join the public pool of litecoin-regtest');
    await page.click('#finish');
    await watched.waitForText('#steps', 'The node runs');
    checkEqual('one click joins the public pool', (await node.report('status')).pool.id,
               (await shoal('pool', 'check', 'litecoin-regtest')).out.trim());
    check('and uses the dogecoind of this machine',
          (await shoal('config', '--data', node.data)).out.includes('.dogecoin/dogecoin.conf'));
    dogecoind.close();
    await judgeLoneDashboard(browser, node);
    await node.process.stop();
    await daemon.process.stop();
}

await script('first_start', async () => {
    const reason = await enterOwnNetwork(import.meta.url);
    if (reason !== '')
        return skip('the first start in a browser', reason);
    execFileSync('ip', ['link', 'set', 'lo', 'up']);
    for (const address of [HOME_IP, PUBLIC_IP])
        execFileSync('ip', ['addr', 'add', `${address}/32`, 'dev', 'lo']);
    const daemon = new Process('first-coin', join(BIN, 'devchain'), ['--hashrate', '1M',
        '--user', RPC.user, '--password', RPC.password]);
    const node = new FreshNode('first', `${HOME_IP}:8080`,
                               { SHOAL_LOG_LEVEL: 'error', SHOAL_SECRET: SECRET });
    await withBrowser(async (browser) => {
        const code = await node.code();
        await part('strangers', () => judgeStrangers(browser, node));
        const watched = await WatchedPage.open(browser, 'http://shoal.local:8080/', PHONE);
        await enterCode(watched, code.toLowerCase().replace('-', ' '));
        await answerAll(watched);
        await mineFirstShare(watched);
        await part('invitation', async () =>
            judgeInvited(browser, node, await judgeInviting(watched)));
        await part('public pool', () => judgePublicPool(browser));
        await part('joining', () => judgeJoining(browser, node));
        await part('restart', () => judgeRestart(browser, node));
    }, { 'shoal.local': HOME_IP, 'evil.example': HOME_IP });
    return daemon.stop();
});
