// Setup and dashboard in Firefox: scripts, colours, live data in many tabs and windows, and the
// notice for old browsers. It has a network of its own, because the setup looks for coin daemons.
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { WAIT_S, check, checkEqual, checkReached, part, script, skip, waitFor }
    from '../lib/checks.mjs';
import { Scene } from '../lib/devchain_scene.mjs';
import { Firefox } from '../lib/firefox.mjs';
import { enterOwnNetwork } from '../lib/netns.mjs';
import { BIN, Process, folder } from '../lib/processes.mjs';
import { ADMIN_PASSWORD, codeInLog } from '../lib/setup.mjs';

const SETUP = 'http://127.0.0.1:8080/';
const PAGES = ['miners', 'payments', 'pool', 'blocks', 'standings', 'chain', 'peers', 'settings',
               'manual', ''];
const MANY = 7; // a browser has six connections to a host
const TOO_OLD = 'This browser is too old';
const GROUNDS = { light: 'rgb(243, 246, 247)', dark: 'rgb(13, 20, 24)' };
const ACCENTS = { light: 'rgb(11, 114, 133)', dark: 'rgb(76, 192, 214)' };

// These run in the page.
const has = (selector) => document.querySelector(selector) !== null;
const says = (words) => document.body.innerText.includes(words);
const click = (selector) => document.querySelector(selector).click();
const colours = () => `${getComputedStyle(document.body).backgroundColor} ` +
    getComputedStyle(document.querySelector('.brand')).color;

async function judgeColours(firefox, page, what, theme) {
    checkEqual(`${what} is ${theme}`, await firefox.evaluate(page, colours),
               `${GROUNDS[theme]} ${ACCENTS[theme]}`);
}

async function judgeSetup(firefox, node) {
    const code = await codeInLog(() => node.log());
    const page = await firefox.open(SETUP);
    await waitFor('the first screen', WAIT_S, () => firefox.evaluate(page, has, '#new-password'));
    await firefox.evaluate(page, (values) => Object.entries(values).forEach(([id, value]) => {
        const field = Object.assign(document.getElementById(id), { value });
        field.dispatchEvent(new Event('input', { bubbles: true }));
    }), { code, 'new-password': ADMIN_PASSWORD });
    await firefox.evaluate(page, click, '#code-form .button');
    await checkReached('the code leads to the choice of a pool', WAIT_S, () =>
        firefox.evaluate(page, has, '#main[data-screen="pool"]'));
    await judgeColours(firefox, page, 'like the system, the setup', 'dark');
    check('the setup accepts this browser', !await firefox.evaluate(page, says, TOO_OLD));
    await firefox.call('browsingContext.close', { context: page });
}

async function judgeDashboard(firefox, { url }) {
    const page = await firefox.open(url);
    for (const name of PAGES) {
        await firefox.evaluate(page, (hash) => { location.hash = hash; }, `#/${name}`);
        await checkReached(`the page “${name}” appears`, WAIT_S, () =>
            firefox.evaluate(page, has, `.page.is-filled[data-page="${name}"]`));
    }
    check('the dashboard accepts this browser', !await firefox.evaluate(page, says, TOO_OLD));
    await judgeColours(firefox, page, 'like the system, the dashboard', 'dark');
    for (const theme of ['light', 'dark']) {
        await firefox.evaluate(page, click, '#theme');
        await judgeColours(firefox, page, 'by choice, the dashboard', theme);
    }
    await firefox.call('browsingContext.close', { context: page });
}

/** @param {'tab' | 'window'} type */
async function judgeMany(firefox, { url, ana }, type) {
    const pages = [];
    const shows = (page, { id }) => firefox.evaluate(page, has, `#links a[href$="${id}"]`);
    const first = await ana.link();
    while (pages.length < MANY) {
        pages.push(await firefox.open(`${url}#/chain`, type));
        await waitFor(`${type} ${pages.length}`, WAIT_S, () => shows(pages.at(-1), first));
    }
    checkEqual(`the first ${type} is hidden only if it is a tab`,
               await firefox.evaluate(pages[0], () => document.hidden), type === 'tab');
    const second = await ana.link();
    for (const [i, context] of [...pages.entries()].reverse()) {
        if (type === 'tab')
            await firefox.call('browsingContext.activate', { context });
        await checkReached(`${type} ${i + 1} is live, and shows a new link`, WAIT_S, async () =>
            await shows(context, second) &&
            firefox.evaluate(context, has, '#live[data-tone="ok"]'));
    }
    await checkReached(`one ${type} has an event stream`, WAIT_S, async () =>
        /^shoal_http_streams 1$/m.test(await (await fetch(`${url}metrics`)).text()));
    for (const context of pages)
        await firefox.call('browsingContext.close', { context });
}

async function judgeOldBrowsers(firefox, { url }) {
    const olderOnes = { Safari: () => { window.CSSStyleRule = class {}; },
                        Firefox: () => { delete CSS.registerProperty; },
                        Chrome: () => { CSS.supports = () => false; } };
    for (const [name, imitate] of Object.entries(olderOnes)) {
        const added = await firefox.call('script.addPreloadScript',
                                         { functionDeclaration: String(imitate) });
        for (const [what, address] of Object.entries({ setup: SETUP, dashboard: url })) {
            const context = await firefox.open(address);
            await checkReached(`the ${what} tells an older ${name} that it is too old`, WAIT_S,
                               () => firefox.evaluate(context, says, TOO_OLD));
            await firefox.call('browsingContext.close', { context });
        }
        await firefox.call('script.removePreloadScript', added);
    }
}

await script('firefox', async () => {
    const reason = await enterOwnNetwork(import.meta.filename);
    if (reason !== '')
        return skip('the pages in Firefox', reason);
    execFileSync('ip', ['link', 'set', 'lo', 'up']);
    const firefox = await Firefox.start();
    const fresh = new Process('fresh', join(BIN, 'shoal'), ['node'], { isTested: true, env: {
        SHOAL_SETUP: '1', SHOAL_DATA: folder('fresh'), SHOAL_UPNP: '0', SHOAL_RENDEZVOUS: '0' } });
    const scene = await Scene.begin('firefox');
    scene.ana = await scene.connect('ana', 'p2wpkh');
    await scene.mine([scene.ana], 8);
    await part('the setup', () => judgeSetup(firefox, fresh));
    await part('the dashboard', () => judgeDashboard(firefox, scene));
    await part('many tabs', () => judgeMany(firefox, scene, 'tab'));
    await part('many windows', () => judgeMany(firefox, scene, 'window'));
    checkEqual('no script has failed', firefox.errors().join('; '), '');
    return part('old browsers', () => judgeOldBrowsers(firefox, scene));
});
