// The owner of one miner, with a phone and a litecoind: from the setup page to the first share, and
// through a changed password of the daemon.
import { execFileSync } from 'node:child_process';
import { createHmac } from 'node:crypto';
import { addressOf } from '../e2e/lib/addresses.mjs';
import { WatchedPage } from '../e2e/lib/browser.mjs';
import { WAIT_S, check, waitFor } from '../e2e/lib/checks.mjs';
import { copySetting, fillConnect, waitForMiner } from '../e2e/lib/connect.mjs';
import { Litecoind } from '../e2e/lib/daemons.mjs';
import { submitCard } from '../e2e/lib/settings_steps.mjs';
import { PHONE, choosePool, enterCode, startNode, toScreen } from '../e2e/lib/setup.mjs';
import { StratumMiner } from '../e2e/lib/stratum.mjs';

const RPC_PORT = 19443; // the usual one, at which the page finds the daemon
const RPC_USER = 'ana';
const { address: ADDRESS } = addressOf('litecoin-regtest', 'p2wpkh', 'owner');
// In the output of `shoal status`.
export const SETUP_PAGE = /^Waiting for setup at (?<url>\S+)\nCode: (?<code>\S+)$/m;

async function copyValues(watched) {
    await fillConnect(watched, { address: ADDRESS, no_aux: true });
    const { hostname, port } = new URL(await copySetting(watched, 'URL'));
    return { host: hostname, port: Number(port), user: await copySetting(watched, 'Worker'),
             password: await copySetting(watched, 'Password') };
}

// Connects a miner, and returns it once it has a job on this block or a later one.
async function connectMiner(values, height) {
    const miner = new StratumMiner(values.port, { ...values, algorithm: 'scrypt' });
    await miner.connect();
    await waitFor(`a job on block ${height}`, WAIT_S, () => miner.job?.prevHeight >= height);
    return miner;
}

export class Owner {
    static HOME_IP = '192.168.77.1';

    static async make(browser) {
        execFileSync('ip', ['addr', 'add', `${Owner.HOME_IP}/32`, 'dev', 'lo']);
        const owner = new Owner();
        owner.browser = browser;
        owner.daemon = await Litecoind.make('litecoind', [], RPC_PORT);
        owner.passwords = 0;
        await owner.changePassword();
        await owner.daemon.rpc.call('generatetoaddress', 1, ADDRESS);
        return owner;
    }

    // Starts the daemon with a new password.
    async changePassword() {
        this.password = `password ${++this.passwords}`;
        const hash = createHmac('sha256', 'salt').update(this.password).digest('hex');
        await this.daemon.process?.stop();
        this.daemon.options = [`-rpcauth=${RPC_USER}:salt$${hash}`];
        await this.daemon.start();
    }

    // url and code: as the node shows them. Returns the miner's settings.
    async use(name, { url, code }) {
        const watched =
            await WatchedPage.open(this.browser, url.replace('127.0.0.1', Owner.HOME_IP), PHONE);
        try {
            await this.setUp(watched, code);
            check(`${name}: the node joins litecoin-regtest in the browser`, true);
            const values = await copyValues(watched);
            const miner = await connectMiner(values, 0);
            await miner.find();
            await waitForMiner(watched, 'The first share is accepted');
            miner.connection.close();
            check(`${name}: a miner with the values of the page has its first share`, true);
            await watched.page.click('text=Open the dashboard');
            await this.changePassword();
            await this.repair(watched);
            await this.awaitNewJob(values);
            check(`${name}: after the repair of the password, miners get new blocks`, true);
            return values;
        } finally {
            await watched.close();
        }
    }

    async setUp(watched, code) {
        const { page } = watched;
        await enterCode(watched, code);
        await choosePool(watched, 'pool litecoin-regtest', 'antminer-l');
        await toScreen(watched, 'work');
        await page.click('#found .option:has-text("Litecoin Core")');
        await page.fill('#user', RPC_USER);
        await page.fill('#password', this.password);
        await page.click('#test');
        await startNode(watched);
    }

    async repair(watched) {
        await watched.waitForDetails('#alarms', 'password');
        await watched.page.click('.banner >> text=Check the full node');
        const result = await submitCard(watched, 'daemon', { password: this.password }, 'Save');
        if (!result.startsWith('Saved.'))
            throw new Error(result);
    }

    // A node that has just started may replace its job while the miner computes.
    mineAgain(values) {
        return waitFor('an accepted share', WAIT_S, async () => {
            const miner = await connectMiner(values, 0);
            return miner.find().finally(() => miner.connection.close());
        });
    }

    async awaitNewJob(values) {
        await this.daemon.rpc.call('generatetoaddress', 1, ADDRESS);
        const miner = await connectMiner(values, await this.daemon.rpc.call('getblockcount'));
        miner.connection.close();
    }
}
