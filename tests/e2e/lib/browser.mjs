// A page in headless Chromium, with checks for errors, layout and foreign requests.
import { readFileSync } from 'node:fs';
import { chromium } from 'playwright-core';
import { MissingProgram, WAIT_S, check, waitFor } from './checks.mjs';
import { findProgram } from './processes.mjs';

const CHROMIUM = process.env.CHROMIUM ?? findProgram('chromium-headless-shell');
const CHROMIUM_FLAGS = ['--no-sandbox', '--disable-gpu', '--disable-quic', '--no-first-run',
    '--disable-background-networking', '--disable-component-update', '--disable-sync'];
// Messages between processes, and compilers for pages that live for seconds, only cost time here.
const THRIFTY_FLAGS = ['--in-process-gpu', '--enable-features=NetworkServiceInProcess2',
    '--js-flags=--max-opt=1 --min-semi-space-size=16 --single-threaded-gc'];
const AXE = readFileSync(new URL(import.meta.resolve('axe-core/axe.min.js')), 'utf8');
const SKIP_MS = 5000; // the longest rest between requests for a document: web/data/documents.js
const SKIP_AFTER_MS = 300;
const DOCUMENTS = '**/api/v1/**';
const CHANGES = /\/api\/v1\/changes\?/;
// Documents that every page keeps (node/web/app.js), and that scripts change.
const EVERYWHERE = ['/status', '/addresses?', '/blocks?', '/payouts/history?'];
const OF_OWNER = '/addresses/';

export const POOL_PAGES = ['pool', 'blocks', 'standings', 'chain', 'peers'];
export const PAGES = ['', 'miners', 'payments', ...POOL_PAGES, 'settings'];

/** The pages of a Scene in which "ana" has found a block, the manual last. */
export async function everyPage(scene) {
    const { blocks } = await scene.node.ask('blocks');
    const { links } = await scene.node.ask('links');
    const address = scene.address('p2wpkh');
    return [...PAGES, 'history', `miner/${address}`, `miner/${address}/ana`, `payments/${address}`,
            `block/${blocks[0].id}`, `share/${links.at(-1).id}`, 'manual'];
}

/** Runs `use` with a browser that resolves no names.
 *  @param {Record<string, string>} hosts exceptions: addresses by name */
export async function withBrowser(use, hosts = {}) {
    if (CHROMIUM === undefined)
        throw new MissingProgram('chromium-headless-shell is not installed, and CHROMIUM names ' +
                                 'no other Chromium');
    const rules = [...Object.entries(hosts).map(([name, address]) => `MAP ${name} ${address}`),
                   'MAP * ~NOTFOUND', ...['127.0.0.1', ...new Set(Object.values(hosts))]
                       .map((address) => `EXCLUDE ${address}`)];
    const args = [...CHROMIUM_FLAGS, ...THRIFTY_FLAGS, `--host-resolver-rules=${rules}`];
    const browser = await chromium.launch({ executablePath: CHROMIUM, args });
    try {
        await use(browser);
    } finally {
        await browser.close();
    }
}

// Runs in the page. Timers keep their pace, so that no request times out by a skip.
function installClock() {
    const real = performance.now.bind(performance);
    let skipped = 0;
    performance.now = () => real() + skipped;
    globalThis.skipTime = (ms) => { skipped += ms; };
}

// Runs in the page. Answers as soon as the elements have the text, and at the latest after `ms`.
function hasTextSoon({ selector, wanted, ms }) {
    const hasText = () => [...document.querySelectorAll(selector)]
        .map((element) => element.innerText).join('\n').includes(wanted);
    return hasText() || new Promise((done) => {
        const observer = new MutationObserver(() => hasText() && done(true));
        observer.observe(document, { subtree: true, childList: true, attributes: true,
                                     characterData: true });
        setTimeout(() => {
            observer.disconnect();
            done(false);
        }, ms);
    });
}

// Runs in the page.
async function knowsOwner() {
    const { ownerAddress } = await import(new URL('widgets/parts.js', location.href));
    const addresses = await (await fetch('api/v1/addresses?limit=1&miners=own')).json();
    return ownerAddress({ addresses }) !== null;
}

// The handler of CHANGES that makes a page read its documents whole.
function withoutPatches(routed) {
    return routed.fulfill({ json: {} }).catch(() => {}); // the route may have ended meanwhile
}

// The handler of a route that changes each document.
function changing(change) {
    return async (routed) => {
        if (routed.request().resourceType() === 'eventsource' ||
            routed.request().url().includes('.csv?'))
            return routed.continue();
        if (CHANGES.test(routed.request().url()))
            return withoutPatches(routed);
        const response = await routed.fetch({ maxRetries: 2 }); // the node closes idle connections
        const json = await response.json();
        change(json, routed.request().url());
        const headers = response.headers();
        delete headers['shoal-version']; // the node's patches no longer fit
        delete headers['content-encoding'];
        delete headers['content-length'];
        return routed.fulfill({ response, headers, json });
    };
}

/** A page without the checks of WatchedPage, which waits as long as everything else. */
export async function plainPage(browser) {
    const page = await browser.newPage();
    page.setDefaultTimeout(WAIT_S * 1000);
    return page;
}

export class WatchedPage {
    // options: of the browser's context, and route: [pattern, handler]
    static async open(browser, url, options = {}) {
        const watched = new WatchedPage();
        const { route, ...contextOptions } = options;
        watched.url = url;
        watched.context = await browser.newContext(contextOptions);
        watched.context.setDefaultTimeout(WAIT_S * 1000);
        await watched.context.addInitScript(installClock);
        watched.page = await watched.context.newPage();
        watched.problems = []; // console errors, warnings and exceptions
        watched.hosts = new Set();
        watched.bytes = new Map(); // path -> size of its first response
        watched.listen();
        if (route !== undefined)
            await watched.page.route(...route);
        await watched.page.goto(url);
        return watched;
    }

    /** A page whose documents are changed on their way from the node.
     *  @param {(document: any, url: string) => void} change */
    static openChanged(browser, url, change) {
        return WatchedPage.open(browser, url, { route: [DOCUMENTS, changing(change)] });
    }

    /** The same on this page while `use` runs, which is far cheaper than a new page. */
    async whileChanged(change, use) {
        await this.page.route(DOCUMENTS, changing(change));
        await this.dropDocuments();
        try {
            await use();
        } finally {
            await this.page.unrouteAll({ behavior: 'ignoreErrors' });
            await this.dropDocuments();
        }
    }

    /** While `use` runs, the page has a request of its own for each document. */
    async whileWhole(use) {
        await this.page.route(CHANGES, withoutPatches);
        try {
            await use();
        } finally {
            await this.page.unroute(CHANGES, withoutPatches);
        }
    }

    // Goes to a page that has only the documents of all pages, and has those fetched again.
    async dropDocuments() {
        await this.goTo('manual');
        const renewed = [];
        const note = (sent) => sent.response().then((answer) => answer?.finished())
            .then(() => renewed.push(sent.url()), () => {});
        const has = (path) => renewed.some((url) => url.includes(path));
        this.page.on('request', note);
        await this.whileWhole(async () => {
            await this.skipTime();
            await this.until('new documents', () => EVERYWHERE.every(has));
            if (!has(OF_OWNER) && await this.page.evaluate(knowsOwner))
                await this.until('a new document of the owner', () => has(OF_OWNER));
        });
        this.page.off('request', note);
    }

    async close() {
        await this.page.unrouteAll({ behavior: 'ignoreErrors' }); // the page keeps sending requests
        await this.context.close();
    }

    listen() {
        const { page } = this;
        page.on('console', (message) => {
            if (['error', 'warning'].includes(message.type()))
                this.problems.push(`${message.text()} <${message.location().url}>`);
        });
        page.on('pageerror', (error) => this.problems.push(error.stack));
        page.on('dialog', (dialog) => {
            this.problems.push(`a dialog: ${dialog.message()}`);
            dialog.dismiss();
        });
        page.on('request', (sent) => this.hosts.add(new URL(sent.url()).host));
        page.on('response', (answer) => this.measure(answer));
    }

    async measure(answer) {
        const { pathname, search } = new URL(answer.url());
        const path = pathname + search;
        if (!this.bytes.has(path))
            this.bytes.set(path, Number(answer.headers()['content-length'] ?? 0));
    }

    // Opens another page of the dashboard, like a click on its link.
    // The previous page stays for a moment, and it can be of the same kind as the new one.
    async goTo(name) {
        const hash = await this.page.evaluate((wanted) => {
            location.hash = wanted;
            return location.hash; // as the browser encodes it
        }, `#/${name}`);
        await this.page.locator(`.page[data-hash=${JSON.stringify(hash)}]`)
            .waitFor({ state: 'attached' });
        await this.waitUntilAt(name);
    }

    waitUntilAt(name) {
        const [section, , worker] = name.split('/');
        const page = section === 'miner' && worker !== undefined ? 'worker' : section;
        return this.page.locator(`.page.is-filled[data-page="${page}"]`).waitFor();
    }

    // Opens a folded card.
    async unfold(id) {
        if (!await this.page.locator(`#${id}`).isVisible())
            await this.page.locator(`#${id}-fold`).click();
    }

    text(selector) {
        return this.page.locator(selector).innerText();
    }

    // The text of the banners in this place, after unfolding them.
    async details(selector) {
        await this.page.locator(`${selector} details`).evaluateAll((all) =>
            all.forEach((details) => { details.open = true; }));
        return this.text(selector);
    }

    waitForDetails(selector, words) {
        return this.until(words, async () => (await this.details(selector)).includes(words));
    }

    skipTime() {
        return this.page.evaluate((ms) => globalThis.skipTime(ms), SKIP_MS);
    }

    // Waits for a condition, and advances the page's clock meanwhile. Each skip makes the page
    // fetch and draw all its documents, so the first one is late, too: most waits need none.
    until(what, condition) {
        let skippedAt = Date.now();
        return waitFor(what, WAIT_S, async () => {
            const value = await condition();
            if (!value && Date.now() - skippedAt >= SKIP_AFTER_MS) {
                await this.skipTime();
                skippedAt = Date.now();
            }
            return value;
        });
    }

    /** A check of a state that the page reaches. Its documents arrive one by one, so a wait for one
     *  element says nothing about an element that shows another document. */
    async checkReached(name, condition) {
        await this.until(name, condition).then(() => check(name, true),
                                               ({ message }) => check(name, false, message));
    }

    /** The same for the text of an element; a failure shows the last text.
     *  @param {(text: string) => boolean} isRight */
    async checkText(name, selector, isRight) {
        let text = '';
        await this.until(name, async () => isRight(text = await this.text(selector)))
            .then(() => check(name, true), () => check(name, false, text));
    }

    tone() {
        return this.page.locator('#verdict').getAttribute('data-tone');
    }

    // selector: plain CSS, without the extensions of Playwright
    waitForText(selector, wanted) {
        return this.until(`"${wanted}" in ${selector}`, () =>
            this.page.evaluate(hasTextSoon, { selector, wanted, ms: SKIP_AFTER_MS }));
    }

    // Resizes the window, and waits until the charts are drawn again.
    async resize(width, height = 800) {
        await this.page.setViewportSize({ width, height });
        await this.page.evaluate(() => new Promise((done) => {
            requestAnimationFrame(() => requestAnimationFrame(done));
        }));
    }

    // Checks that nothing overflows, that no word or number is broken, and the size of fields.
    async judgeLayout(what) {
        const wide = await this.tooWide();
        check(`${what}: nothing sticks out`, wide.length === 0, wide.slice(0, 5).join(' '));
        const squeezed = await this.squeezed();
        check(`${what}: no word is squeezed`, squeezed.length === 0,
              squeezed.slice(0, 5).join(' '));
        const split = await this.splitNumbers();
        check(`${what}: every number is in one line`, split.length === 0,
              split.slice(0, 5).join(' '));
        const small = await this.smallFields();
        check(`${what}: no field makes an iPhone zoom`, small.length === 0, small.join(' '));
    }

    smallFields() {
        return this.page.evaluate(() => [...document.querySelectorAll('input, select, textarea')]
            .filter((one) => parseFloat(getComputedStyle(one).fontSize) < 16)
            .map((one) => one.name || one.id));
    }

    // Elements that are wider than the window.
    tooWide() {
        return this.page.evaluate(() => {
            const wide = [...document.querySelectorAll('body *')]
                .filter((one) => one.getBoundingClientRect().right > innerWidth + 0.5 &&
                                 one.closest('.id-head, .for-readers, thead, .skip') === null)
                .map((one) => `${one.tagName}.${one.className}`);
            const page = document.documentElement;
            return page.scrollWidth > innerWidth ? [`page ${page.scrollWidth}`, ...wide] : wide;
        });
    }

    // Elements so narrow that words break after every letter.
    squeezed() {
        return this.page.evaluate(() => [...document.querySelectorAll('th, td, main span')]
            .filter((one) => {
                const { width, height } = one.getBoundingClientRect();
                return one.textContent.length > 3 && width > 0 && width < 24 && height > 60;
            }).map((one) => `${one.tagName}.${one.className} “${one.textContent.slice(0, 20)}”`));
    }

    // Numbers with a line break inside, other than ids.
    splitNumbers() {
        return this.page.evaluate(() => {
            const split = [];
            const texts = document.createTreeWalker(document.querySelector('main'),
                                                    NodeFilter.SHOW_TEXT);
            while (texts.nextNode()) {
                const { currentNode: text } = texts;
                if (text.parentElement.closest('.id, .whole-id, .raw, .to-copy, svg') !== null)
                    continue;
                for (const { 0: number, index } of
                    text.data.matchAll(/(?<![0-9a-z])\d[\d.\u202f]*(?![0-9a-z])/g)) {
                    const range = document.createRange();
                    range.setStart(text, index);
                    range.setEnd(text, index + number.length);
                    if (new Set([...range.getClientRects()].map(({ top }) => top)).size > 1)
                        split.push(number);
                }
            }
            return split;
        });
    }

    async judgeAccess(what) {
        if (!await this.page.evaluate(() => 'axe' in globalThis))
            await this.page.evaluate(AXE);
        const findings = await this.page.evaluate(async () =>
            (await globalThis.axe.run({ resultTypes: ['violations'] })).violations
                .map(({ id, impact, nodes }) =>
                    `${impact} ${id}: ${nodes.slice(0, 2).map(({ target }) => target).join(' ')}`));
        check(`${what}: axe finds nothing`, findings.length === 0, findings.join('; '));
    }

    // expected: a pattern of the messages that the script has caused
    judgeQuiet(what, expected = null) {
        const others = this.problems.splice(0).filter((text) => !expected?.test(text));
        check(`${what}: no error on the console`, others.length === 0, others.join('; '));
    }

    // Checks that all requests went to the node.
    judgeHosts({ port }) {
        const hosts = [...this.hosts].join();
        check('nothing was asked of another host', hosts === `127.0.0.1:${port}`, hosts);
    }
}
