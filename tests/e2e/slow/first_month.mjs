// The tutorial in an ordinary home, on a phone: three new Bitaxes, and Bitcoin Core on port 8332.
// Then the power fails during the sync, the machine gets another address, and a device dies.
import { join } from 'node:path';
import { addressOf } from '../lib/addresses.mjs';
import { withBrowser } from '../lib/browser.mjs';
import { WAIT_S, check, checkEqual, checkReached, script, skip, sleep, waitFor }
    from '../lib/checks.mjs';
import { fillConnect, readSettings, waitForMiner } from '../lib/connect.mjs';
import { FIRST_ADDRESS, HomeMachine, ROUTER, copyCommands } from '../lib/home_machine.mjs';
import { startDht } from '../lib/mainline.mjs';
import { MockPool } from '../lib/mock_pool.mjs';
import { TOP } from '../lib/processes.mjs';
import { enterInternet, ip } from '../lib/routers.mjs';
import { FACTORY_USER, choosePool, enterOldPool, judgeLook, startNode }
    from '../lib/setup.mjs';
import { StratumMiner } from '../lib/stratum.mjs';
import { Systemd } from '../lib/systemd.mjs';

const NEW_ADDRESS = '192.168.1.40';
const BITCOIND = join(TOP, 'tests/e2e/lib/syncing_bitcoind.py');
const CORE_CONF = 'var/lib/bitcoind/bitcoin.conf';
const NAMES = ['desk', 'shelf', 'cellar'];
const SHARE_MS = 1000;
const HASHES_MAX = 100; // for a share that takes two
const ALARM_S = 240;
const SETTLED_SHARES = 40; // the node looks at its address and its workers every ten seconds
const SAVED_SHARES = 105; // and a power cut can cost what it has learnt in the last 90 s
const { address } = addressOf('bitcoincash', 'p2pkh', 'owner');
const { address: bitcoinAddress } = addressOf('bitcoin', 'p2wpkh', 'owner');

const reason = await enterInternet(import.meta.filename);

// As AxeOS, it mines at its second pool while the first has no work, and keeps trying the first.
// It lacks the firmware's user agent, which on a main chain brings the difficulty of an ASIC.
class Bitaxe {
    miners = [];

    constructor(name, from, factoryPool) {
        Object.assign(this, { name, from, pools: [factoryPool, factoryPool] });
    }

    restart() {
        this.stop();
        this.timer = setInterval(() => this.work(), SHARE_MS);
    }

    stop() {
        clearInterval(this.timer);
        this.miners.splice(0).forEach(({ connection }) => connection.close());
    }

    work() {
        this.pools.forEach(({ port, ...login }, i) => {
            const last = this.miners[i];
            if (last?.connection.isClosed === false && !last.connection.socket.connecting)
                return;
            last?.connection.close();
            const miner = this.miners[i] = new StratumMiner(port, { ...login, from: this.from });
            miner.connect().catch(() => miner.connection.close());
        });
        const miner = this.miners.find(({ job }) => job !== null);
        for (let i = 0; i < HASHES_MAX && miner?.hashOnce() === null; i++)
            continue;
    }

    /** Of its present connection to the first pool, or to the second. */
    sharesAt(index) {
        return this.miners[index]?.accepted().length ?? 0;
    }
}

async function installCore(machine) {
    machine.systemd.write(CORE_CONF, 'txindex=1\n');
    machine.systemd.write('etc/systemd/system/bitcoind.service', '[Service]\n' +
        'ExecStart=/opt/bitcoin-30.0/bin/bitcoind -datadir=/var/lib/bitcoind\n' +
        '[Install]\nWantedBy=multi-user.target\n');
    await machine.download('bitcoin-30.0', { bitcoind: BITCOIND });
    await machine.must('tar -xf bitcoin-30.0-* -C /opt; systemctl enable --now bitcoind');
    await waitFor('Bitcoin Core', WAIT_S, () => machine.must('ss -ltn | grep :8332'));
}

async function setUp({ watched, oldPool }) {
    const { page } = watched;
    await choosePool(watched, 'pool bitcoincash', 'bitaxe');
    await enterOldPool(watched, { url: ROUTER, port: oldPool.port, user: FACTORY_USER });
    check('the program on port 8332 is neither chosen nor called Bitcoin Cash Node',
          await page.isChecked('#found [value="none"]') &&
          !(await watched.text('#found .option:has([value*="8332"])')).includes('Cash'));
    await page.click('#finish');
    await watched.waitForText('#upstream-user-problem', 'factory address');
    await judgeLook(watched, 'month-1-factory', ['dark', 'light']);
    await page.fill('#upstream-user', bitcoinAddress);
    await startNode(watched);
}

// A device changes only the fields that the form shows.
async function copyValues(watched, device) {
    await fillConnect(watched, { address, worker: device.name });
    await watched.waitForText('#connect .settings', `.${device.name}`);
    const values = await readSettings(watched);
    device.pools[0] =
        { host: values['Stratum Host'], port: Number(values['Stratum Port']), user: values.User };
    if ('Fallback Pool' in values)
        device.pools[1] = { ...device.pools[1], user: bitcoinAddress };
    device.restart();
    await waitForMiner(watched, 'The first share is accepted');
}

async function connectDevices({ watched, devices }) {
    const hasty = new StratumMiner(3333, { host: FIRST_ADDRESS, user: FACTORY_USER,
                                           from: devices[0].from });
    await hasty.connect().catch(() => hasty.connection.close());
    await watched.checkText('a device that keeps the factory’s user is reported',
                            '#connect .progress', (text) => text.includes('factory'));
    for (const device of devices)
        await copyValues(watched, device);
    await judgeLook(watched, 'month-2-devices');
    await watched.page.click('#dashboard');
    await watched.page.click('#all-steps');
    await watched.checkText('the checklist says whom the old pool pays', '[data-step="miner"]',
                            (text) => text.includes(bitcoinAddress));
    await judgeLook(watched, 'month-3-checklist');
}

async function judgeSyncing({ watched, machine, devices }, when) {
    await watched.checkText(`${when}, the checklist has the full node’s own progress`,
                            '[data-step="sync"]', (text) => /\b10\s%/.test(text));
    await checkReached(`${when}, all devices mine through the node`, WAIT_S, () =>
        devices.every((device) => device.sharesAt(0) > 0));
    await watched.checkText(`${when}, there is no alarm`, '#alarms', (text) => text === '');
    checkEqual(`${when}, Bitcoin Core runs with its configuration`,
               await machine.must(`systemctl is-active bitcoind; cat /${CORE_CONF}`),
               'active\ntxindex=1');
}

async function installFullNode(story) {
    const { watched, machine } = story;
    await machine.download('bitcoin-cash-node-29.0.0', { bitcoind: BITCOIND });
    const commands = await copyCommands(watched);
    await watched.waitForText('#set-daemon .presence', '8332');
    await watched.checkText('the card names the first download', '#set-daemon',
                            (text) => text.includes('250 GB'));
    checkEqual('Bitcoin Core raises no alarm', await watched.text('#alarms'), '');
    await judgeLook(watched, 'month-4-commands');
    await machine.must(commands);
    await waitFor('the full node', WAIT_S, () => machine.must('ss -ltn | grep :8432'));
    await watched.page.click('#set-daemon button:text-is("Save")');
    await watched.waitForText('#set-daemon .outcome', 'Saved');
    await judgeLook(watched, 'month-5-saved');
    await watched.goTo('');
    await judgeSyncing(story, 'after the paste');
}

function settle({ devices }, shares = SETTLED_SHARES) {
    return waitFor('steady work', ALARM_S, () =>
        devices.every((device) => device.sharesAt(0) >= shares));
}

async function cutPower(story, addressAfter) {
    const { machine, devices, browser } = story;
    await story.watched.close();
    await machine.systemd.stop();
    devices.forEach((device) => device.restart());
    await checkReached('while the machine is off, the devices use their second pool', WAIT_S, () =>
        devices.every((device) => device.sharesAt(1) > 0));
    await machine.boot(addressAfter);
    story.watched = await machine.openDashboard(browser);
}

async function checkNotified(watched, name, isRight) {
    await watched.goTo('history');
    await checkReached(name, ALARM_S, async () => {
        await sleep(SHARE_MS);
        return (await watched.page.locator('.notified li').allTextContents()).some(isRight);
    });
    await judgeLook(watched, 'month-history');
    await watched.goTo('');
}

async function changeAddress(story) {
    await settle(story, SAVED_SHARES);
    await cutPower(story, NEW_ADDRESS);
    const { watched, machine, devices } = story;
    const hasBoth = (text) => text.includes(FIRST_ADDRESS) && text.includes(NEW_ADDRESS);
    await checkReached('the verdict is that the address has changed', WAIT_S, async () =>
        (await machine.status()).verdict.code === 'address_changed');
    await watched.checkText('the overview names both addresses', '#verdict', hasBoth);
    await checkNotified(watched, 'and so does a notification', hasBoth);
    await judgeLook(watched, 'month-7-new-address');
    for (const device of devices)
        await copyValues(watched, device);
    await judgeSyncing(story, 'with the form’s new values');
}

async function loseDevice(story) {
    const { watched, devices } = story;
    await settle(story);
    devices[2].stop();
    await checkNotified(watched, 'a notification names the dead device, and no other cause',
        (text) => [...NAMES, NEW_ADDRESS].filter((word) => text.includes(word)).join() ===
                  devices[2].name && /stopped/.test(text));
    await judgeLook(watched, 'month-8-dead-device');
    await watched.goTo('miners');
    await judgeLook(watched, 'month-9-workers');
}

async function live(systemd, browser) {
    const oldPool =
        await new MockPool({ difficulty: 2 ** -31, jobSeconds: 20 }).listen(0, '0.0.0.0');
    const devices = NAMES.map((name, i) => new Bitaxe(name, `192.168.1.${31 + i}`,
        { host: ROUTER, port: oldPool.port, user: FACTORY_USER }));
    await ip([], devices.map(({ from }) => `address add ${from}/32 dev lo`));
    // By default, an alarm waits for ten minutes.
    const machine = await HomeMachine.install(systemd, await startDht(), ['SHOAL_NOTIFY_AWAY=0.5']);
    await installCore(machine);
    const story = { browser, machine, oldPool, devices, watched: await machine.openSetup(browser) };
    await setUp(story);
    await connectDevices(story);
    await installFullNode(story);
    await cutPower(story, FIRST_ADDRESS);
    await judgeSyncing(story, 'after a power cut');
    await judgeLook(story.watched, 'month-6-restarted');
    await changeAddress(story);
    await loseDevice(story);
    devices.forEach((device) => device.stop());
    checkEqual(`all ${oldPool.shares.length} shares were for the owner`,
               [...new Set(oldPool.shares.map(({ user }) => user))].join(), bitcoinAddress);
}

await script('first_month', async () => {
    const systemd = reason === '' ? Systemd.make() : { problem: reason };
    if (systemd.problem !== '')
        return skip('the first month', systemd.problem);
    return withBrowser((browser) => live(systemd, browser),
                       { before: FIRST_ADDRESS, after: NEW_ADDRESS }).finally(() => systemd.stop());
});
