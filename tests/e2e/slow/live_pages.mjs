// A pool whose figures change each second, in Chromium and Firefox: 200 slow clicks all count, and
// the focus and a selected address outlast a minute of updates on every page.
/* global document, location, getSelection, addEventListener, MutationObserver */
import { execFileSync } from 'node:child_process';
import { everyPage, plainPage, withBrowser } from '../lib/browser.mjs';
import { WAIT_S, check, checkEqual, part, script, skip, sleep, waitFor }
    from '../lib/checks.mjs';
import { Scene } from '../lib/devchain_scene.mjs';
import { Firefox } from '../lib/firefox.mjs';
import { enterOwnNetwork } from '../lib/netns.mjs';

const HOLD_MS = 60000;
const PRESS_MS = 120;
const SHARE_MS = 500;
const CLICKS = 40; // on each of the targets
const TARGETS = [['miners', '.worker summary'], ['', '.tiles a'], ['', '.link-strip a'],
                 ['chain', '#links tbody a'], ['blocks', 'tbody a']];
const UPDATES_MIN = 10; // of a page in a minute

// A page: { run(function, ...values), press(x, y) }.
async function openInChromium(browser, url) {
    const page = await plainPage(browser);
    await page.goto(url);
    return { run: (run, ...values) => page.evaluate(`(${run})(...${JSON.stringify(values)})`),
             press: (x, y) => page.mouse.click(x, y, { delay: PRESS_MS }) };
}

async function openInFirefox(firefox, url) {
    const context = await firefox.open(url, 'window'); // a hidden tab gets no updates
    const press = (x, y) => firefox.call('input.performActions', { context, actions: [{
        type: 'pointer', id: 'mouse', actions: [
            { type: 'pointerMove', x, y }, { type: 'pointerDown', button: 0 },
            { type: 'pause', duration: PRESS_MS }, { type: 'pointerUp', button: 0 }] }] });
    return { run: (run, ...values) => firefox.evaluate(context, run, ...values), press };
}

// Runs in the page. Prefers a link and an address in a list, where updates are most likely.
function hold(first) {
    const visible = (...selectors) => selectors
        .flatMap((selector) => [...document.querySelectorAll(`.page.is-filled ${selector}`)])
        .find((one) => one.checkVisibility() && one.textContent !== '');
    if (location.hash === '#/history' && visible('.notified li') === undefined)
        return false;
    document.querySelector('.worker')?.setAttribute('open', '');
    const control = first ? visible(first) : visible(':is(tr, li) a', ':is(a, button, summary)');
    const text = visible('.id', '.short-id', '.whole-id', '.worker-name', '.tiles a',
                         '.notified strong', 'p');
    if (control === undefined || text === undefined)
        return false;
    control.focus();
    getSelection().selectAllChildren(text);
    globalThis.held = { control, text: String(getSelection()), updates: 0 };
    new MutationObserver(() => globalThis.held.updates++).observe(document.body,
        { subtree: true, childList: true, characterData: true, attributes: true });
    return globalThis.held.text !== '';
}

// Runs in the page.
function heldState() {
    const { control, text, updates } = globalThis.held;
    return { hasFocus: document.activeElement === control, text, updates,
             selected: String(getSelection()), control: control.textContent.slice(0, 30) };
}

// Runs in the page. A click counts if it reaches the control that was pressed, with the same
// target. Links are not followed, so that the page stays.
function countClicks() {
    const tally = globalThis.tally = { selector: 'none', pressed: 0, counted: 0 };
    let [control, href] = [null, null];
    addEventListener('pointerdown', ({ target }) => {
        control = target.closest(tally.selector);
        href = control?.href;
        tally.pressed += Number(control !== null);
    });
    addEventListener('click', (event) => {
        tally.counted += Number(Boolean(control?.contains(event.target)) && control.href === href);
        if (event.target.closest('.worker summary') === null)
            event.preventDefault();
    });
}

// Runs in the page.
function aim(selector) {
    const { pressed, counted } = Object.assign(globalThis.tally, { selector });
    const all = [...document.querySelectorAll(`.page.is-filled ${selector}`)].slice(0, 3);
    const target = all[pressed % all.length];
    target.scrollIntoView({ block: 'center' });
    const { x, y, height } = target.getBoundingClientRect();
    return { x: Math.round(x + 8), y: Math.round(y + height / 2), pressed, counted };
}

async function judgeClicks(name, page) {
    await page.run(countClicks);
    for (const [hash, selector] of TARGETS) {
        await page.run((to) => {
            location.hash = to;
            Object.assign(globalThis.tally, { pressed: 0, counted: 0 });
        }, `#/${hash}`);
        await waitFor(hash, WAIT_S, () => page.run((to) =>
            document.querySelector('.page.is-filled')?.dataset.page === to, hash));
        const next = () => waitFor(selector, WAIT_S, () => page.run(aim, selector));
        let at = await next();
        // An update between aiming and pressing can move the target. Such a miss is no press.
        for (let tries = 0; at.pressed < CLICKS && tries < 2 * CLICKS; tries++) {
            await page.press(at.x, at.y);
            at = await next();
        }
        checkEqual(`${name}: slow clicks on ${selector} of “${hash}”`, at.counted, CLICKS);
    }
}

async function judgeBrowser(name, scene, open) {
    const places = [...(await everyPage(scene)).map((hash) => [hash, '']), ['', '.link-strip a']];
    const pages = [];
    for (const [hash] of places)
        pages.push(await open(`${scene.url}#/${hash}`));
    const clicked = await open(scene.url);
    // The first entry rightly replaces the text of an empty history.
    await waitFor('a notification', 2 * WAIT_S, () => clicked.run(() =>
        document.querySelector('.notified li') !== null));
    for (const [i, [hash, first]] of places.entries())
        await waitFor(`a link on “${hash}”`, WAIT_S, () => pages[i].run(hold, first));
    await Promise.all([judgeClicks(name, clicked), sleep(HOLD_MS)]);
    for (const [i, [hash, first]] of places.entries()) {
        const state = await pages[i].run(heldState);
        const isLive = state.updates >= UPDATES_MIN || /^(manual|settings)/.test(hash);
        check(`${name}: focus and selection outlast ${state.updates} updates of ` +
                  `“${hash.slice(0, 16)}” ${first}`,
              isLive && state.hasFocus && state.selected === state.text, JSON.stringify(state));
    }
}

// Two shares a second, a link every two seconds, and a block every ten.
async function mineUntil(rigs, isDone) {
    for (let i = 1; !isDone(); i++) {
        const kind = i % 20 === 0 ? 'block' : i % 4 === 0 ? 'link' : 'grain';
        await Promise.all([rigs[i % rigs.length][kind](), sleep(SHARE_MS)]);
    }
}

await script('live_pages', async () => {
    const reason = await enterOwnNetwork(import.meta.filename);
    if (reason !== '')
        return skip('live pages', reason);
    execFileSync('ip', ['link', 'set', 'lo', 'up']);
    const scene = await Scene.begin('live');
    const rigs = [await scene.connect('ana', 'p2wpkh'), await scene.connect('ben', 'p2tr'),
                  await scene.connect('cho', 'p2wpkh')];
    await scene.mine(rigs, 8);
    await scene.startPeer('peer');
    let isDone = false;
    const mining = part('mining', () => mineUntil(rigs, () => isDone));
    await part('Chromium', () => withBrowser((browser) =>
        judgeBrowser('Chromium', scene, (url) => openInChromium(browser, url))));
    await part('Firefox', async () => {
        const firefox = await Firefox.start();
        await judgeBrowser('Firefox', scene, (url) => openInFirefox(firefox, url));
        checkEqual('no script has failed in Firefox', firefox.errors().join('; '), '');
    });
    isDone = true;
    return mining;
});
