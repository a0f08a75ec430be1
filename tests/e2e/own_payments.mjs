// The Payments tab lists all of the owner's payments without an address being typed: those of a
// second Dogecoin address, and those of an earlier coin.
import { shoalWithInput } from './lib/api_client.mjs';
import { WatchedPage, withBrowser } from './lib/browser.mjs';
import { check, checkEqual, part, script } from './lib/checks.mjs';
import { MergedScene, Scene } from './lib/devchain_scene.mjs';
import { httpAnswer } from './lib/http.mjs';
import { signIn } from './lib/settings_steps.mjs';

const PASSWORD = 'a password for tests';
const SUMS = '.card:has(#sums)';
const end = (address) => address.slice(-6);
const statusOf = async ({ port }) => (await httpAnswer(port, '/api/v1/own-payments')).status;

/** The rows of all pages of the list. */
async function readRows(watched) {
    const rows = [];
    const next = watched.page.locator('#payments').getByRole('link', { name: 'Next' });
    for (let number = 2; ; number++) {
        rows.push(...await watched.page.locator('#payments tbody tr').allInnerTexts());
        if (!await next.isVisible())
            return rows;
        await next.click();
        await watched.waitForText('#payments', `Page ${number}`);
    }
}

async function judgeSecondAddress(scene, watched) {
    const addresses = ['first', 'second'].map((name) => scene.auxAddress(name));
    for (const address of addresses) {
        const rig = await scene.connect('ana', 'p2wpkh', address);
        await scene.mine([rig], 3);
        rig.connection.close();
    }
    await scene.node.waitForFates();
    const { payments } = await scene.node.ask('payment_rows', { address: scene.address('p2wpkh') });
    await watched.goTo('payments');
    await watched.checkText('the sums have both Dogecoin addresses', SUMS,
                            (text) => text.includes(`${payments.length}\u00a0payments`));
    const rows = await readRows(watched);
    checkEqual('the list has each payment of the tax file once', rows.length, payments.length);
    check('it says whose they are', addresses.every((address) =>
        rows.some((row) => row.includes(end(address)))), rows.join('\n'));
    await watched.resize(320);
    await watched.judgeLayout('all payments on a phone');
    await watched.resize(1280);

    await watched.goTo(`payments/${scene.address('p2wpkh')}`);
    await watched.checkText('the page of the payout address names both', '#aux-payments',
                            (text) => addresses.every((address) => text.includes(address)));
    const own = payments.filter(({ address }) => address === addresses[0]).length;
    await watched.goTo(`payments/${addresses[0]}?coin=aux`);
    await watched.checkText('the page of one of them counts what its file has', SUMS,
                            (text) => new RegExp(`(^|\\s)${own}\\spayments?,`).test(text));
    return payments.length;
}

async function judgeNews(scene, watched) {
    await watched.goTo(`miner/${scene.address('p2wpkh')}`);
    await watched.checkReached('the page of an address announces its block',
                               () => watched.page.isVisible('#news'));
    await watched.goTo(`miner/${scene.address('p2tr')}`);
    await watched.checkReached('that of another address does not',
                               () => watched.page.isHidden('#news'));
}

async function judgeEarlierCoin(scene, watched, total) {
    await watched.goTo('payments');
    await watched.checkText('after a change of coin, the earlier payments are summed', SUMS,
                            (text) => text.includes(`${total}\u00a0payments`));
    checkEqual('and listed', (await readRows(watched)).length, total);
}

async function judgeSignIn(scene, browser, total) {
    checkEqual('without an account or guests, the list is open', await statusOf(scene), 200);
    shoalWithInput(`${PASSWORD}\n`, 'account', 'add', 'ada', '--role', 'admin', '--data',
                   scene.node.data);
    await scene.node.process.kill();
    await scene.node.start();
    checkEqual('with an account, it is not', await statusOf(scene), 401);
    const watched = await WatchedPage.open(browser, scene.url);
    await watched.goTo('payments');
    check('the tab then offers a sign-in', await watched.page.isVisible('#sign-in-note') &&
          !await watched.page.isVisible('#payments'));
    await watched.goTo('settings');
    await signIn(watched, 'ada', PASSWORD);
    await watched.goTo('payments');
    await watched.checkText('which shows the payments', SUMS,
                            (text) => text.includes(`${total}\u00a0payments`));
    watched.judgeQuiet('the sign-in');
    await watched.close();
}

await script('own_payments', () => withBrowser(async (browser) => {
    const merged = await MergedScene.begin('merged', { rendezvous: 0 });
    let watched = await WatchedPage.open(browser, merged.url);
    let total = 0;
    await part('a second Dogecoin address', async () => {
        total = await judgeSecondAddress(merged, watched);
    });
    await part('news', () => judgeNews(merged, watched));
    watched.judgeQuiet('two coins');
    await watched.close();
    await merged.node.process.stop();

    const later = await Scene.begin('later', {
        data: merged.node.data, 'leave-pool': merged.pool.id.slice(0, 16), rendezvous: 0 });
    watched = await WatchedPage.open(browser, later.url);
    await part('an earlier coin', () => judgeEarlierCoin(later, watched, total));
    await watched.close();
    await part('the sign-in', () => judgeSignIn(later, browser, total));
}));
