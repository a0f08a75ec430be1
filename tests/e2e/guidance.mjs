// What the dashboard tells an owner: its banners, questions and refusals lead to the right remedy.
import { WatchedPage, withBrowser } from './lib/browser.mjs';
import { WAIT_S, check, checkEqual, part, script, waitFor } from './lib/checks.mjs';
import { SkippingClock } from './lib/clock.mjs';
import { Scene } from './lib/devchain_scene.mjs';
import { MockPool } from './lib/mock_pool.mjs';
import { freePort } from './lib/processes.mjs';
import { openSettings, signIn } from './lib/settings_steps.mjs';
import { ADMIN_PASSWORD, PHONE } from './lib/setup.mjs';
import { shoalWithInput } from './lib/api_client.mjs';

const STEP_S = 3; // of the node's clock; a call to the full node may take three steps

function passUntilAlone({ node, clock }) {
    return waitFor('the alert about peers', WAIT_S, async () => {
        clock.skip(STEP_S);
        return (await node.ask('status')).alerts.some(({ code }) => code === 'network');
    });
}

async function judgeBan(member, watched) {
    const { page } = watched;
    await watched.goTo('peers');
    await page.click('[data-action="ban"]');
    check('the question before a ban of the last peer warns of solo mining',
          (await watched.text('dialog')).includes('solo'));
    await page.click('dialog [value="yes"]');
    await passUntilAlone(member);
    await watched.goTo('');
    await page.locator('#alarms a').click();
    await watched.checkReached('the banner of a ban leads to the button that ends it',
                               () => page.isVisible('[data-action="unban"]'));
    check('and it blames no router', !/router|port/.test(await watched.details('#alarms')));
    check('a node without peers is not shown as reachable',
          await page.locator('#dht li').first().getAttribute('data-tone') !== 'ok');
}

async function judgeAlone(member, watched) {
    const { page } = watched;
    await member.founder.process.stop();
    await page.click('[data-action="unban"]');
    await page.click('dialog [value="yes"]');
    await watched.until('the banner without the ban', async () =>
        !(await watched.details('#alarms')).includes('banned'));
    checkEqual('the miners of a node that is alone get solo jobs',
               (await member.node.ask('status')).choice.jobs, 'solo');
    const line = await watched.text('#alarms summary');
    check('the first line of its banner says so', line.includes('solo'), line);
    const text = await watched.text('#alarms p');
    check('its details reach the remedy within 50 words',
          /^(\S+\s+){0,50}"First node"/.test(text), text);
    await page.locator('#alarms a').click();
    await watched.checkReached('its link leads to the remedy', () =>
        page.locator('.manual :focus').evaluate((heading) => {
            let section = '';
            for (let next = heading.nextElementSibling; next?.matches(':not(h2, h3)');
                 next = next.nextElementSibling)
                section += next.textContent;
            return section.includes('First node');
        }));
}

async function judgeLists(watched) {
    await watched.page.goto(watched.url.replace(/#.*/, '#/pool?payouts=240'));
    await watched.checkReached('a page past the end of a list says so', () =>
        watched.page.isVisible('#payouts .is-past-end'));
    await watched.page.click('#hashrate [data-name="week"]');
    check('the choice of a span keeps the page of the list',
          watched.page.url().endsWith('payouts=240&span=week'), watched.page.url());
}

async function judgeFile(scene, watched) {
    const { page } = watched;
    const saved = [], asked = [];
    page.on('download', (file) => saved.push(file));
    page.on('request', (sent) => sent.url().includes('payments.csv') && asked.push(sent));
    await watched.goTo(`payments/${scene.address('p2wpkh')}`);
    await watched.unfold('payments-file');
    const cut = await page.locator('#payments-file [name="format"]').evaluate((menu) => {
        const { offsetWidth: room } = menu;
        menu.style.width = 'max-content';
        return menu.offsetWidth - room;
    });
    check('the entries of the menu of formats fit on a phone', cut <= 0, `${cut} px`);
    const button = page.locator('#payments-file .button');
    await page.fill('#payments-file [name="since"]', '2020-01-01');
    await page.fill('#payments-file [name="until"]', '2020-02-01');
    await button.click();
    await watched.checkText('a period without payments gets a message', '#payments-file .outcome',
                            (text) => text !== '');
    await button.dispatchEvent('click', { detail: 2 });
    await page.fill('#payments-file [name="until"]', '');
    await Promise.all([page.waitForEvent('download'), button.click()]);
    checkEqual('and no file', saved.length, 1);
    checkEqual('the second half of a double click sends nothing', asked.length, 2);
    await watched.waitForText('#payments-file', 'price');
    check('the page advises no option of a command',
          !(await watched.text('#payments-file')).includes('--'));
}

async function judgeOtherName(scene, watched) {
    await watched.goTo('miners');
    await watched.page.fill('#connect [name="address"]', scene.address('p2wpkh'));
    await watched.checkText('the connect form shows a miner that has another name',
                            '#connect .progress', (text) => text.includes('“rig”'));
}

async function judgeOwnAddress(watched) {
    await watched.goTo('');
    const line = watched.page.locator('#own .whole-id');
    await line.waitFor();
    const [above, own] = await Promise.all([watched.page.locator('#own .links'), line]
        .map((each) => each.boundingBox()));
    check('the owner’s address is below the line before it', own.y >= above.y + above.height);
}

/** @param {number} measured by the share-chain of a new pool; the node itself estimates 24,600 */
async function judgePoolHashrate(watched, measured, shown) {
    const change = (document) => {
        if (document.document === 'status')
            Object.assign(document, { pool_hashrate: measured }).income.pool_hashrate = 24600;
    };
    await watched.whileChanged(change, async () => {
        for (const page of ['', 'pool', 'chain']) {
            await watched.goTo(page);
            await watched.checkText(`#/${page} shows ${shown} kH/s for a measured ${measured} H/s`,
                'main', (text) => /Pool hashrate\s+([\d.]+)/i.exec(text)?.[1] === shown);
        }
    });
}

async function judgeBlocks(watched) {
    const change = ({ blocks = [], spans = [] }) => {
        blocks.forEach((block) => Object.assign(block, { place: null, fate: null }));
        spans.forEach((span) => Object.assign(span, { found: 9, lost: 7 }));
    };
    await watched.whileChanged(change, async () => {
        await watched.goTo('blocks');
        await watched.checkText('a block that is only submitted has not paid', '#pool-blocks',
                                (text) => text.includes('not yet'));
        await watched.checkText('the count of found blocks tells the lost ones',
                                '[aria-label="Luck"]', (text) => /7.*lost/.test(text));
    });
    await watched.goTo('standings/blocks/all');
    await watched.checkText('the standings say that they count lost blocks', 'main',
                            (text) => text.includes('lost'));
}

async function judgeSettings({ node }, watched) {
    const { page } = watched;
    await openSettings(watched);
    await page.fill('#tokens [name="label"]', 'grafana');
    await page.click('#tokens .button');
    await page.click('[data-action="revoke"]');
    check('the question before a revocation names the label',
          (await watched.text('dialog')).includes('grafana'));
    await page.click('dialog [value="no"]');
    const old = await new MockPool().listen();
    await node.ask('settings/fall-back', { mode: 'save', urls: old.url, user: 'ana' });
    const user = () => page.inputValue('#set-fall-back [name="user"]');
    await watched.until('the stored user', async () => await user() === 'ana');
    await page.fill('#set-fall-back [name="urls"]', 'stratum+tcp://next.invalid:3333');
    checkEqual('the next fall-back pool does not get the last one’s user', await user(), '');
    await node.ask('settings/fall-back', { mode: 'save', urls: '' });
    await old.close();
}

// The node speaks no TLS on the port of its dashboard.
async function judgePlainWebhook({ node, url }) {
    const { id } = await node.ask('notifications/add', { url: `${new URL(url).host}/hook` });
    await node.ask('notifications/test', { id });
    const { text } = await waitFor('the answer of the receiver', WAIT_S, async () =>
        (await node.ask('notifications')).receivers[0].answer);
    check('a webhook without a scheme and without TLS is told to use http://',
          text.includes('http://'), text);
    await node.ask('notifications/remove', { id });
}

async function judgeClosing({ node, url }, browser) {
    const watched = await WatchedPage.open(browser, `${url}#/miners`);
    await watched.waitForText('#workers', 'rig');
    await node.process.stop();
    node.flags['http-public'] = 0;
    node.launch();
    await watched.checkReached('an open page drops its data when the node is closed to visitors',
        async () => !(await watched.page.textContent('#main')).includes('rig'));
}

async function startMember(scene) {
    const http = `127.0.0.1:${await freePort()}`;
    const node = await scene.startPeer('member', { 'http-listen': http, rendezvous: 0 });
    const clock = new SkippingClock(Math.floor(Date.now() / 1000));
    await node.process.stop();
    node.env = clock.variables;
    await node.start();
    const rig = await scene.connect('rig', 'p2wpkh', { node });
    await rig.link();
    await rig.block();
    await (await scene.connect('other', 'p2pkh', { node })).grain();
    shoalWithInput(`${ADMIN_PASSWORD}\n`, 'account', 'add', 'admin', '--role', 'admin', '--data',
                   node.data);
    return { node, clock, founder: scene.node, url: `http://${http}/` };
}

await script('guidance', () => withBrowser(async (browser) => {
    const scene = await Scene.begin('founder', { rendezvous: 0 });
    const member = await startMember(scene);
    const watched = await WatchedPage.open(browser, `${member.url}#/settings`, PHONE);
    await signIn(watched, 'admin', ADMIN_PASSWORD);
    await part('lists', () => judgeLists(watched));
    await part('the tax file', () => judgeFile(scene, watched));
    await part('the connect form', () => judgeOtherName(scene, watched));
    await part('the overview', () => judgeOwnAddress(watched));
    await part('the pool’s hashrate', () => judgePoolHashrate(watched, 17100, '17.1'));
    await part('links that miss most work', () => judgePoolHashrate(watched, 171, '24.6'));
    await part('blocks', () => judgeBlocks(watched));
    await part('Settings', () => judgeSettings(member, watched));
    await part('a webhook', () => judgePlainWebhook(member));
    await part('a ban', () => judgeBan(member, watched));
    await part('a node that is alone', () => judgeAlone(member, watched));
    await part('a closed node', () => judgeClosing(member, browser));
}));
