// `shoal node --pool litecoin-regtest` as the whole command, beside Litecoin Core with its usual
// port and directory. It runs in a network of its own that has only loopback.
import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { addressOf } from './lib/addresses.mjs';
import { WatchedPage, withBrowser } from './lib/browser.mjs';
import { WAIT_S, check, checkEqual, checkReached, part, script, skip, waitFor }
    from './lib/checks.mjs';
import { Litecoind } from './lib/daemons.mjs';
import { enterOwnNetwork } from './lib/netns.mjs';
import { shoalWithInput } from './lib/api_client.mjs';
import { BIN, Process, folder, runCommand } from './lib/processes.mjs';
import { Rpc } from './lib/rpc.mjs';
import { judgeLook } from './lib/setup.mjs';
import { StratumMiner } from './lib/stratum.mjs';

const SHOAL = join(BIN, 'shoal');
const POOL = 'litecoin-regtest';
const RPC_PORT = 19443;
const PASSWORD = 'a long password';

// A user whose commands have no flags for the data directory.
class User {
    constructor(name) {
        this.name = name;
        this.home = folder(name);
        this.options = { cwd: this.home, env: { HOME: this.home, SHOAL_UPNP: '0',
                                                SHOAL_RENDEZVOUS_NODE: '127.0.0.1:6881' } };
    }

    start(...flags) {
        this.node = new Process(this.name, SHOAL, ['node', ...flags],
                                { ...this.options, isTested: true });
    }

    run(...args) {
        return runCommand(SHOAL, args, this.options);
    }

    async status() {
        const { code, out } = await this.run('status', '--json');
        return code === 0 ? JSON.parse(out) : {};
    }

    logs(name, text) {
        return checkReached(name, WAIT_S, () => // a value with a space is in quotes
            this.node.log().replaceAll('"', '').includes(text));
    }
}

async function startDaemon(home) {
    const daemon = await Litecoind.make('litecoind');
    daemon.folder = join(home, '.litecoin');
    daemon.cookie = join(daemon.folder, 'regtest/.cookie');
    daemon.port = RPC_PORT;
    daemon.rpc = new Rpc(RPC_PORT, { cookie: daemon.cookie });
    mkdirSync(daemon.folder);
    writeFileSync(join(daemon.folder, 'litecoin.conf'), 'server=1\n');
    await daemon.start();
    await daemon.rpc.call('generatetoaddress', 1, addressOf(POOL, 'p2wpkh', 'other').address);
    return daemon;
}

async function judgeSolo(user, daemon) {
    await checkReached('the lone node has solo work', WAIT_S,
                       async () => (await user.status()).job?.is_alone);
    check('the status says so', (await user.run('status')).out.includes('Miners mine solo'));
    const { address } = addressOf(POOL, 'p2wpkh', 'ana');
    const miner = new StratumMiner(3333, { algorithm: 'scrypt', user: address,
                                           password: 'd=0.0001,doge=none' });
    await miner.connect();
    await miner.find((pow) => pow < 1n << 254n);
    await waitFor('the block', WAIT_S, async () => await daemon.rpc.call('getblockcount') === 2);
    const block = await daemon.rpc.call('getblock', await daemon.rpc.call('getbestblockhash'), 2);
    const paid = block.tx[0].vout.filter(({ value }) => value > 0);
    checkEqual('litecoind accepts a block that pays its finder alone',
               paid.map(({ scriptPubKey }) => scriptPubKey.addresses).join(), address);
    miner.stop();
}

async function judgeUpkeep(user) {
    checkEqual('a reload changes nothing', (await user.run('reload')).code, 0);
    const backup = join(user.home, 'backup');
    checkEqual('the node makes a backup', (await user.run('backup', backup)).code, 0);
    await user.node.stop();
    const other = await user.run('node', '--pool', 'regtest');
    check('another pool is refused in this data directory',
          other.code === 1 && other.error.includes('another pool'), other.error);
    check('the refusal names the flag that changes the pool',
          /--leave-pool [0-9a-f]{16}\b/.test(other.error), other.error);
    const data = join(user.home, 'restored');
    checkEqual('it is restored', (await user.run('restore', backup, '--data', data)).code, 0);
    user.options.env.SHOAL_DATA = data;
    user.start();
    await checkReached('the restored node is in the built-in pool, and finds its daemon', WAIT_S,
                       async () => (await user.status()).job?.is_alone);
    await user.node.stop();
}

// The mount exists only in this script's namespace.
async function judgeStaleCookie(daemon) {
    const user = new User('mover');
    mkdirSync(join(user.home, '.litecoin/regtest'), { recursive: true });
    writeFileSync(join(user.home, '.litecoin/regtest/.cookie'), '__cookie__:stale');
    execFileSync('mount', ['-t', 'tmpfs', 'shoal', '/var/lib']);
    mkdirSync('/var/lib/litecoind/regtest', { recursive: true });
    copyFileSync(daemon.cookie, '/var/lib/litecoind/regtest/.cookie');
    user.start('--pool', POOL);
    await user.logs('a stale cookie file does not hide that of a service',
                    'cookie_file=/var/lib/litecoind/regtest/.cookie');
    await user.node.stop();
}

async function judgeOtherCoin(daemon) {
    const user = new User('bitcoiner');
    user.start('--pool', 'regtest', `--daemon=http://127.0.0.1:${RPC_PORT}`,
               `--daemon-cookie=${daemon.cookie}`);
    await user.logs("Bitcoin's pool refuses litecoind, whose chain has the same name",
                    'is a full node of litecoin-regtest, not of regtest');
    await user.node.stop();
}

// Debian's litecoind writes such a file at its first start.
async function judgePassword(daemon) {
    const user = new User('debian');
    const file = join(user.home, '.litecoin/litecoin.conf');
    await daemon.process.stop();
    mkdirSync(join(user.home, '.litecoin'));
    writeFileSync(file, 'rpcpassword=Swordfish1\n');
    copyFileSync(file, join(daemon.folder, 'litecoin.conf'));
    daemon.rpc = new Rpc(RPC_PORT, { login: ':Swordfish1' });
    await daemon.start();
    user.start('--pool', POOL);
    await user.logs("the password in the full node's configuration file is used",
                    `cookie_file=${file}`);
    check('and not logged', !user.node.log().includes('Swordfish1'));
    await user.node.stop();
}

// As for the service of the package, the node has no access to the daemon's cookie file.
async function judgeOfferedConfiguration(daemon, browser) {
    const user = new User('service');
    await daemon.process.stop();
    user.start('--pool', POOL);
    await waitFor('the node', WAIT_S, async () => (await user.status()).borrowing);
    shoalWithInput(`${PASSWORD}\n`, 'account', 'add', 'ada', '--role=admin', '--data',
                   join(user.home, '.shoal'));
    const watched = await WatchedPage.open(browser, 'http://127.0.0.1:8080/#/settings/daemon',
                                           { viewport: { width: 360, height: 740 } });
    const { page } = watched;
    await page.fill('#session [name="name"]', 'ada');
    await page.fill('#session [name="password"]', PASSWORD);
    await page.keyboard.press('Enter');
    await watched.waitForText('#set-daemon', 'Waiting for Litecoin Core');
    checkEqual('the page links to the program',
               await page.getAttribute('#set-daemon a[target]', 'href'), 'https://litecoin.org/');
    await page.click('#set-daemon >> text=I already run');
    checkEqual('an existing full node gets no line that costs its blocks or its wallet',
               (await watched.text('#set-daemon-configuration')).match(/^\w+/gm).join(),
               'server,rpcauth');
    await page.click('#set-daemon >> text=Copy lines');
    await watched.waitForText('#set-daemon', 'Copied.');
    await judgeLook(watched, 'daemon-steps', ['light', 'dark']);
    writeFileSync(join(daemon.folder, 'litecoin.conf'),
                  await watched.text('#set-daemon-configuration'));
    daemon.rpc = new Rpc(RPC_PORT, { cookie: daemon.cookie }); // it still serves other programs
    await daemon.start();
    await watched.waitForText('#set-daemon', 'Litecoin Core is connected.');
    await judgeLook(watched, 'daemon-connected');
    await watched.close();
    await user.logs('the copied configuration admits the node', '.shoal/daemon.cookie');
    await judgeUpkeep(user);
}

await script('one_word', async () => {
    const reason = await enterOwnNetwork(import.meta.filename);
    if (reason !== '')
        return skip('joining with one word', reason);
    execFileSync('ip', ['link', 'set', 'lo', 'up']);
    const user = new User('owner');
    mkdirSync(join(user.home, POOL)); // a directory is no pool file
    user.start('--pool', POOL);
    await user.logs('the log says what becomes public', 'Anyone can list the IP addresses');
    await user.logs('it names the port that it tried',
                    `no Litecoin Core found on this machine (tried http://127.0.0.1:${RPC_PORT}`);
    await user.logs('it says what miners lose without dogecoind', "the pool's own coin only");
    const daemon = await startDaemon(user.home);
    await user.logs('the node finds a full node that starts later', `cookie_file=${daemon.cookie}`);
    await part('solo', () => judgeSolo(user, daemon));
    await part('upkeep', () => judgeUpkeep(user));
    await part('stale cookie', () => judgeStaleCookie(daemon));
    await part('other coin', () => judgeOtherCoin(daemon));
    await part('password', () => judgePassword(daemon));
    await part('offered configuration',
               () => withBrowser((browser) => judgeOfferedConfiguration(daemon, browser)));
    return daemon.process.stop();
});
