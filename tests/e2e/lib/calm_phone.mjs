// A page on a phone that notes everything that is ever red, if only between two frames.
import { WatchedPage } from './browser.mjs';
import { check, sleep } from './checks.mjs';
import { PHONE, judgeLook } from './setup.mjs';

const ALERTS_MS = 200;

// Runs in the page. It compares colours, so that it needs no list of the rules that use them.
function observeRed() {
    const properties = ['color', 'backgroundColor', 'borderLeftColor', 'fill', 'stroke'];
    const rgbOf = (hex) =>
        `rgb(${hex.match(/\w\w/g).map((byte) => parseInt(byte, 16)).join(', ')})`;
    new MutationObserver(() => {
        const theme = getComputedStyle(document.documentElement);
        const reds = ['--bad', '--bad-ground']
            .flatMap((name) => theme.getPropertyValue(name).match(/#\w{6}/g) ?? []).map(rgbOf);
        const isRed = (style) => properties.some((name) => reds.includes(style[name]));
        for (const element of document.querySelectorAll('body *')) {
            if (element.checkVisibility() && (isRed(getComputedStyle(element)) ||
                                              isRed(getComputedStyle(element, '::before'))) &&
                element.getBoundingClientRect().height > 0)
                globalThis.noteRed(element.textContent.slice(0, 200) || element.outerHTML);
        }
    }).observe(document, { subtree: true, childList: true, attributes: true, characterData: true });
}

// Runs in the page.
async function flashRed(text) {
    const line = document.body.appendChild(document.createElement('p'));
    line.textContent = text;
    line.style.color = 'var(--bad)';
    await Promise.resolve();
    line.remove();
}

// Runs in the page.
function observeScreens() {
    new MutationObserver(() => {
        const screen = document.querySelector('[data-screen]')?.dataset.screen;
        if (screen !== undefined)
            globalThis.noteScreen(screen);
    }).observe(document, { subtree: true, childList: true, attributeFilter: ['data-screen'] });
}

// A page asks only every few seconds, and so misses a short alarm by luck.
async function watchAlerts(member, reds) {
    while (member.process.isRunning()) {
        const { alerts = [] } = await member.ask('status').catch(() => ({})); // none in the setup
        for (const { title } of alerts.filter(({ severity }) => severity === 'loss'))
            reds.add(`alert: ${title}`);
        await sleep(ALERTS_MS);
    }
}

/** @param {import('./member.mjs').Member} member the node that serves the page */
export async function openPhone(browser, url, member) {
    const watched = await WatchedPage.open(browser, 'about:blank', PHONE);
    watched.reds = new Set();
    await watched.context.exposeFunction('noteRed', (text) => { watched.reds.add(text); });
    await watched.context.addInitScript(observeRed);
    watched.screens = new Set(); // of the setup
    await watched.context.exposeFunction('noteScreen', (name) => { watched.screens.add(name); });
    await watched.context.addInitScript(observeScreens);
    watchAlerts(member, watched.reds);
    await watched.page.goto(url);
    return watched;
}

/** Judges the present look, and the time since the last step. */
export async function judgeStep(watched, what) {
    await judgeLook(watched, what, ['dark', 'light']);
    await watched.page.evaluate(flashRed, 'probe');
    await watched.until('the observer to see a red line', () => watched.reds.delete('probe'));
    check(`${what}: nothing has been red`, watched.reds.size === 0, [...watched.reds].join(' | '));
    watched.reds.clear();
}
