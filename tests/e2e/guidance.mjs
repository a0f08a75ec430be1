// What the dashboard tells an owner: its banners, questions and refusals lead to the right remedy.
import { WatchedPage, withBrowser } from './lib/browser.mjs';
import { WAIT_S, check, checkEqual, part, script, waitFor } from './lib/checks.mjs';
import { SkippingClock } from './lib/clock.mjs';
import { Scene } from './lib/devchain_scene.mjs';
import { freePort } from './lib/processes.mjs';
import { signIn } from './lib/settings_steps.mjs';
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

async function startMember(scene) {
    const http = `127.0.0.1:${await freePort()}`;
    const node = await scene.startPeer('member', { 'http-listen': http, rendezvous: 0 });
    const clock = new SkippingClock(Math.floor(Date.now() / 1000));
    await node.process.stop();
    node.env = clock.variables;
    await node.start();
    await (await scene.connect('rig', 'p2wpkh', { node })).link();
    shoalWithInput(`${ADMIN_PASSWORD}\n`, 'account', 'add', 'admin', '--role', 'admin', '--data',
                   node.data);
    return { node, clock, founder: scene.node, url: `http://${http}/` };
}

await script('guidance', () => withBrowser(async (browser) => {
    const scene = await Scene.begin('founder', { rendezvous: 0 });
    const member = await startMember(scene);
    const watched = await WatchedPage.open(browser, `${member.url}#/settings`, PHONE);
    await signIn(watched, 'admin', ADMIN_PASSWORD);
    await part('a ban', () => judgeBan(member, watched));
    await part('a node that is alone', () => judgeAlone(member, watched));
}));
