// The dashboard under test: a node whose miners find about one block per second, and a page in
// headless Chromium with checks for errors, layout and foreign requests.
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { chromium } from 'playwright-core';
import { Devchain } from './daemons.mjs';
import { CpuMiner } from './miner.mjs';
import { Node, newPool } from './shoal.mjs';
import { addressOf } from './addresses.mjs';
import { folder, freePort } from './processes.mjs';
import { check, waitFor } from './checks.mjs';

export { httpAnswer } from './http.mjs';

const CHROMIUM = process.env.CHROMIUM ?? '/usr/bin/chromium';
const CHROMIUM_FLAGS = ['--no-sandbox', '--disable-gpu', '--disable-quic', '--no-first-run',
    '--disable-background-networking', '--disable-component-update', '--disable-sync'];
const HASHRATE = 300000; // of each miner
const SCRYPT_HASHRATE = 300; // of all miners together
const AXE = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');

export const PAGES = ['', 'miners', 'blocks', 'chain', 'peers', 'standings', 'settings'];

export function launchBrowser(flags = []) {
    return chromium.launch({ executablePath: CHROMIUM, args: [...CHROMIUM_FLAGS, ...flags] });
}

export class Dashboard {
    // options: flags of the node. spacing: seconds between blocks at 1 MH/s.
    async begin(name, options = {}, spacing = 1) {
        const coin = ['--hashrate', '1M', '--spacing', spacing, '--data', folder(`${name}-coin`)];
        this.name = name;
        this.daemon = await Devchain.make(`${name}-devchain`, coin);
        await this.daemon.start();
        this.pool = await newPool(`${name}-pool`, {
            chain: 'devchain', daemon: this.daemon.url, 'link-spacing': 1, 'half-life': 60,
            'easiest-bits': '1e200000', 'grains-per-link': 10 });
        await this.startNode(this.pool, options);
    }

    async startNode(pool, options) {
        this.port = await freePort();
        this.node = await Node.make(`${this.name}-node`, pool, [this.daemon.url],
                                    { 'http-listen': `127.0.0.1:${this.port}`, ...options });
        await this.node.start();
        this.url = `http://127.0.0.1:${this.port}/`;
    }

    address(kind) {
        return addressOf('devchain', kind, 'shoal page').address;
    }

    startMiner(name, kind) {
        return new CpuMiner(`${this.name}-miner-${name}`, this.node.port,
                            [`${this.address(kind)}.${name}`], HASHRATE);
    }

    startMiners() {
        return [this.startMiner('ana', 'p2wpkh'), this.startMiner('ben', 'p2tr')];
    }
}

// A pool with an auxiliary chain: devchain-aux stands for Dogecoin. Ana and Ben have addresses
// there, Cleo gives these coins up.
export class MergedDashboard extends Dashboard {
    async begin(name, hasAuxDaemon = true) {
        this.name = name;
        const rate = ['--hashrate', SCRYPT_HASHRATE, '--spacing', 2];
        this.daemon = await Devchain.make(`${name}-devchain`, ['--scrypt', ...rate]);
        this.auxDaemon = await Devchain.make(`${name}-aux`, ['--aux', ...rate]);
        await Promise.all([this.daemon.start(), this.auxDaemon.start()]);
        const pool = await newPool(`${name}-pool`, {
            chain: 'devchain-scrypt', 'aux-chain': 'devchain-aux', daemon: this.daemon.url,
            'link-spacing': 1, 'half-life': 60, 'easiest-bits': '2000a3d7',
            'grains-per-link': 10 });
        await this.startNode(pool, hasAuxDaemon ? { 'aux-daemon': this.auxDaemon.url } : {});
    }

    address(kind) {
        return addressOf('devchain-scrypt', kind, 'shoal page').address;
    }

    auxAddress(name) {
        return addressOf('devchain', 'p2pkh', name).address; // of the same form
    }

    startMiner(name, kind, doge) {
        return new CpuMiner(`${this.name}-miner-${name}`, this.node.port,
                            [`${this.address(kind)}.${name}`], SCRYPT_HASHRATE / 3,
                            ['--scrypt', '--password', `doge=${doge}`]);
    }

    startMiners() {
        this.startMiner('ana', 'p2wpkh', this.auxAddress('ana'));
        this.startMiner('ben', 'p2tr', this.auxAddress('ben'));
        this.startMiner('cleo', 'p2pkh', 'none');
    }
}

export class WatchedPage {
    // options: of the browser's context, and route: [pattern, handler]
    static async open(browser, url, options = {}) {
        const watched = new WatchedPage();
        const { route, ...contextOptions } = options;
        watched.url = url;
        watched.context = await browser.newContext(contextOptions);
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

    listen() {
        const { page } = this;
        page.on('console', (message) => {
            if (['error', 'warning'].includes(message.type()))
                this.problems.push(message.text());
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
    async goTo(name) {
        await this.page.evaluate((hash) => { location.hash = hash; }, `#/${name}`);
        await this.waitUntilAt(name);
    }

    waitUntilAt(name) {
        const [section, , worker] = name.split('/');
        const page = worker === undefined ? section : 'worker';
        return this.page.locator(`.page.is-filled[data-page="${page}"]`)
            .waitFor({ timeout: 20000 });
    }

    text(selector) {
        return this.page.locator(selector).innerText();
    }

    waitForText(selector, wanted, secondsMax = 20) {
        return waitFor(`"${wanted}" in ${selector}`, secondsMax, async () =>
            (await this.text(selector)).includes(wanted));
    }

    // Opens a page and checks that nothing overflows, and that no word or number is broken.
    async judgeLayout(name, what) {
        await this.goTo(name);
        const wide = await this.tooWide();
        check(`${what}: nothing sticks out`, wide.length === 0, wide.slice(0, 5).join(' '));
        const squeezed = await this.squeezed();
        check(`${what}: no word is squeezed`, squeezed.length === 0,
              squeezed.slice(0, 5).join(' '));
        const split = await this.splitNumbers();
        check(`${what}: every number is in one line`, split.length === 0,
              split.slice(0, 5).join(' '));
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
                if (text.parentElement.closest('.id, .whole-id, .raw, svg') !== null)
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

    async axeFindings() {
        await this.page.evaluate(AXE);
        const { violations } = await this.page.evaluate(() => globalThis.axe.run());
        return violations.map(({ id, impact, nodes }) =>
            `${impact} ${id}: ${nodes.slice(0, 2).map(({ target }) => target).join(' ')}`);
    }

    judgeQuiet(what) {
        check(`nothing on the console, nothing broken: ${what}`, this.problems.length === 0,
              this.problems.join('; '));
        this.problems.length = 0;
    }

    // Checks that all requests went to the node.
    judgeHosts({ port }) {
        const hosts = [...this.hosts].join();
        check('nothing was asked of another host', hosts === `127.0.0.1:${port}`, hosts);
    }
}
