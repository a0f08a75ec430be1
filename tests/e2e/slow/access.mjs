// Accessibility: the setup and Settings by keyboard alone, and axe-core on every page of an admin.
// It has a network of its own, because the setup looks for coin daemons.
/* global document, getComputedStyle */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { shoalWithInput } from '../lib/api_client.mjs';
import { WatchedPage, everyPage, withBrowser } from '../lib/browser.mjs';
import { check, checkEqual, part, script, skip } from '../lib/checks.mjs';
import { Scene } from '../lib/devchain_scene.mjs';
import { enterOwnNetwork } from '../lib/netns.mjs';
import { BIN, Process, folder } from '../lib/processes.mjs';
import { ADMIN_PASSWORD, codeInLog } from '../lib/setup.mjs';

const STOPS_MAX = 400;

function hasFocus({ page }, selector) {
    return page.locator(selector).evaluateAll((all) => all.includes(document.activeElement));
}

async function pressUntil(watched, key, selector) {
    await watched.page.locator(selector).first().waitFor();
    for (let i = 0; !await hasFocus(watched, selector); i++) {
        if (i === STOPS_MAX)
            throw new Error(`${key} does not reach ${selector}`);
        await watched.page.keyboard.press(key);
    }
}

async function use(watched, selector, key = 'Enter') {
    await pressUntil(watched, 'Tab', selector);
    await watched.page.keyboard.press(key);
}

async function type(watched, selector, text) {
    await use(watched, selector, 'Control+A');
    await watched.page.keyboard.type(text);
}

async function choose(watched, group, value) {
    await pressUntil(watched, 'Tab', `${group} input`);
    await pressUntil(watched, 'ArrowDown', `${group} [value="${value}"]`);
    await watched.page.keyboard.press('Space');
}

// Presses Enter on a button, and answers its request only after the page has drawn the busy button.
async function judgeBusy(watched, what, button, pattern, answered) {
    const { page } = watched;
    let requests = 0;
    await page.route(pattern, async (routed) => {
        if (routed.request().method() === 'POST' && requests++ === 0) {
            await page.keyboard.press('Enter');
            await watched.resize(page.viewportSize().width); // waits for two frames
        }
        await routed.continue();
    });
    await use(watched, button);
    await answered();
    await page.unroute(pattern);
    check(`${what} keeps the focus`, await hasFocus(watched, button));
    checkEqual('and ignores a second press while it is busy', requests, 1);
}

async function judgeSetup(browser, scene) {
    const fresh = new Process('fresh', join(BIN, 'shoal'), ['node'], { isTested: true, env: {
        SHOAL_SETUP: '1', SHOAL_DATA: folder('fresh'), SHOAL_UPNP: '0', SHOAL_RENDEZVOUS: '0' } });
    const code = await codeInLog(() => fresh.log());
    const watched = await WatchedPage.open(browser, 'http://127.0.0.1:8080/');
    const { page } = watched;
    const judgeScreen = async (screen) => {
        await page.locator(`#main[data-screen="${screen}"]`).waitFor();
        check(`the screen “${screen}” has the focus`, await hasFocus(watched, '#main *'));
        await watched.judgeAccess(`the screen “${screen}”`);
    };
    await type(watched, '#code', code);
    await type(watched, '#new-password', ADMIN_PASSWORD);
    await judgeScreen('code');
    await page.keyboard.press('Enter');
    await judgeScreen('pool');
    if (await page.locator('#kind [value="new"]').count() === 0)
        await use(watched, '#more', 'Space');
    await choose(watched, '#kind', 'new');
    await type(watched, '#pool_name', 'Keys');
    await use(watched, '#next');
    await judgeScreen('work');
    await choose(watched, '#found', '');
    await type(watched, '#url', scene.daemon.url);
    await type(watched, '#hashrate', '1 MH/s');
    await use(watched, '#finish');
    await watched.waitForText('#steps', 'Miners can connect');
    await judgeScreen('running');
    await use(watched, '#dashboard');
    await watched.waitUntilAt('');
    check('the keyboard alone sets up a node', true);
    await watched.close();
}

async function judgeSignIn(watched) {
    await use(watched, '#pages a[href="#/settings"]');
    await type(watched, '#session [name="name"]', 'admin');
    await type(watched, '#session [name="password"]', 'a wrong password');
    await judgeBusy(watched, 'a refused “Sign in”', '#session .button', '**/api/v1/session',
                    () => watched.waitForText('#session .outcome', 'password'));
    await type(watched, '#session [name="password"]', ADMIN_PASSWORD);
    await watched.page.keyboard.press('Enter');
    await watched.waitForText('#session', 'Signed in as');
    check('after signing in, the focus is in the same card', await hasFocus(watched, '#session'));
}

// Runs in the page. Notes the focused element, and tells whether Enter would unfold it.
function visit() {
    const { activeElement: stop } = document;
    (globalThis.visited ??= new Set()).add(stop);
    return { isFolded: stop.matches('details:not([open]) > summary'),
             hasLeft: stop.closest('main') === null };
}

// Runs in the page. Tab stops only once in a group of radio buttons.
function unvisited() {
    const controls = 'a[href], button, summary, select, textarea, input:not([type="radio"])';
    return [...document.querySelectorAll(`main :is(${controls}, :checked):not(:disabled, option)`)]
        .filter((one) => one.checkVisibility() && !globalThis.visited.has(one))
        .map((one) => one.outerHTML.slice(0, 80));
}

async function judgeSettings(watched) {
    const { page } = watched;
    for (const card of ['audit', 'backup', 'notifications'])
        await page.locator(`#${card}-fold`).waitFor();
    await pressUntil(watched, 'Shift+Tab', '#pages a[href="#/settings"]');
    await pressUntil(watched, 'Tab', 'main *');
    for (let i = 0; i < STOPS_MAX; i++) {
        const { isFolded, hasLeft } = await page.evaluate(visit);
        if (hasLeft)
            break;
        if (isFolded)
            await page.keyboard.press('Enter');
        await page.keyboard.press('Tab');
    }
    checkEqual('the keyboard unfolds every card of Settings',
               await page.locator('main details:not([open]):visible').count(), 0);
    checkEqual('and reaches every control', (await page.evaluate(unvisited)).join(' '), '');
    await watched.judgeAccess('Settings with all cards unfolded');
    await use(watched, '#set-prices [name="devices"]', 'Space');
    await type(watched, '#set-prices [name="temperature_limit"]', '70');
    await use(watched, '#set-prices .button');
    await watched.waitForText('#set-prices .outcome', 'Saved.');
    check('“Save” keeps the focus', await hasFocus(watched, '#set-prices .button'));
    await judgeBusy(watched, '“Reload configuration”', '#deeds > .deed button', '**/config/reload',
                    () => watched.waitForText('#deeds', 'Nothing has changed.'));
    await use(watched, '#serving button');
    await watched.judgeAccess('a question');
    await page.keyboard.press('Escape');
    await watched.checkReached('after a question, its button has the focus again', () =>
        hasFocus(watched, '#serving button'));
}

async function judgeForcedColours(watched) {
    await watched.page.emulateMedia({ forcedColors: 'active' });
    for (const [name, choices] of [['', '#pages a'], ['', '.spans button'],
                                   ['standings', '.choices:not(.pager) a']]) {
        await watched.goTo(name);
        const marked = await watched.page.locator(choices).evaluateAll((all) => all.map((one) =>
            [one.matches('[aria-current], [aria-pressed="true"]'),
             getComputedStyle(one).outlineStyle !== 'none']));
        check(`with forced colours, the chosen one of ${choices} has an outline`,
              marked.some(([isChosen]) => isChosen) && marked.every(([a, b]) => a === b));
    }
}

await script('access', async () => {
    const reason = await enterOwnNetwork(import.meta.filename);
    if (reason !== '')
        return skip('the pages by keyboard', reason);
    execFileSync('ip', ['link', 'set', 'lo', 'up']);
    const scene = await Scene.begin('access');
    await scene.mine([await scene.connect('ana', 'p2wpkh'), await scene.connect('ben', 'p2tr')], 8);
    shoalWithInput(`${ADMIN_PASSWORD}\n`, 'account', 'add', 'admin', '--role', 'admin', '--data',
                   scene.node.data);
    return withBrowser(async (browser) => {
        await part('the setup', () => judgeSetup(browser, scene));
        const watched = await WatchedPage.open(browser, scene.url);
        await part('signing in', () => judgeSignIn(watched));
        await part('Settings', () => judgeSettings(watched));
        for (const name of await everyPage(scene)) {
            await watched.goTo(name);
            await watched.page.locator('main .fold, main .worker').evaluateAll((all) =>
                all.forEach((details) => { details.open = true; }));
            for (const colorScheme of ['light', 'dark']) {
                await watched.page.emulateMedia({ colorScheme, reducedMotion: 'reduce' });
                await watched.judgeAccess(`“${name.slice(0, 16)}”, ${colorScheme}`);
            }
        }
        await part('forced colours', () => judgeForcedColours(watched));
        watched.judgeQuiet('the keyboard', /status of 401/);
    });
});
