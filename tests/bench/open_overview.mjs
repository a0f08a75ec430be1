// The traffic of each open page in Chromium: all bytes of its connections, in both directions and
// with header fields, after the page has loaded. The pool has 10,000 addresses and two coins. One
// miner sends 15 shares a minute, two of them links. The time until the overview counts a share
// shows whether it is as fresh as the baseline's.
//
// Usage: SHOAL_BASELINE=PROGRAM node tests/bench/open_overview.mjs [SECONDS]. Needs the targets
// shoal, devchain and grow_pool in build/, and the packages of tests/e2e. Each page is open for
// SECONDS, five pages at a time. Both programs run at the same time.
import { execFileSync } from 'node:child_process';
import { renameSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { WatchedPage, withBrowser } from '../e2e/lib/browser.mjs';
import { check, script, sleep } from '../e2e/lib/checks.mjs';
import { Devchain } from '../e2e/lib/daemons.mjs';
import { MergedScene } from '../e2e/lib/devchain_scene.mjs';
import { BIN, folder, freePort, runCommand } from '../e2e/lib/processes.mjs';
import { readPoolFile } from '../e2e/lib/shoal.mjs';
import { benchSize, checkGoal } from './sizes.mjs';

const SECONDS = Number(process.argv[2] ?? benchSize(108, 3));
const SHARE_MS = 3870; // no multiple of the page's intervals
const SHARES_PER_LINK = 7;
const SETTLE_MS = 5000;
const DAY_MB_MAX = 100;
const TIMES_OVERVIEW_MAX = 1.5;
const TABS = 5;
const PAYEES_MIN = 10000;
// Each share is of a random address, so some addresses have none.
const GROWTH = { coin: 'litecoin', addresses: 14000, links: benchSize(1300, 20) };
const GROWTH_MS = 600000;
const ACCOUNT = { name: 'admin', password: 'correct horse battery' };

class GrownScene extends MergedScene {
    async startDaemons(name) {
        const place = folder(`${name}-pool`), path = join(place, 'pool');
        const flags = Object.entries(GROWTH).flatMap(([key, value]) => [`--${key}`, `${value}`]);
        const made = await runCommand(join(BIN, '../tests/bench/grow_pool'), [place, ...flags],
                                      { timeoutMs: GROWTH_MS });
        if (made.code !== 0)
            throw new Error(`grow_pool: ${made.error}`);
        this.daemon = await Devchain.make(`${name}-devchain`, made.out.trim().split(' ').slice(1));
        this.auxDaemon = await Devchain.make(`${name}-aux`, ['--aux', '--bits', this.bits.aux]);
        await Promise.all([this.daemon.start(), this.auxDaemon.start()]);
        this.pool = { ...readPoolFile(path), path };
        this.data = folder(`${name}-data`);
        renameSync(join(place, 'chain'), join(this.data, 'chain'));
    }

    startNode(name, flags) {
        return super.startNode(name, { data: this.data, ...flags });
    }
}

/** A link that is no block. Its hash has a margin, because quick links raise the difficulty. */
function findLink(rig) {
    return rig.advance((pow) => pow <= rig.linkTarget * 3n / 5n && pow > rig.blockTarget());
}

/** The name and the address of each page, the overview first. */
async function pagesOf(scene, rig) {
    const address = scene.address('p2wpkh');
    const { blocks: [block] } = await scene.node.ask('blocks');
    return Object.entries({
        overview: '', miner: `miner/${address}`, worker: `miner/${address}/rig`,
        payments: `payments/${address}`, block: `block/${block.id}`,
        share: `share/${rig.shares.at(-1).id}`,
        ...Object.fromEntries(['miners', 'pool', 'blocks', 'chain', 'standings', 'peers', 'history',
                               'settings', 'manual'].map((name) => [name, name])) });
}

/** Passes connections on to the port, and counts their bytes. */
async function startCounter(port) {
    const counter = { bytes: 0, port: await freePort() };
    createServer({ noDelay: true }, (near) => {
        const far = connect({ port, host: '127.0.0.1', noDelay: true });
        for (const [from, to] of [[near, far], [far, near]]) {
            from.on('data', ({ length }) => { counter.bytes += length; });
            from.on('error', () => to.destroy()).pipe(to);
        }
    }).listen(counter.port, '127.0.0.1').unref();
    return counter;
}

async function openTab(browser, scene, isPublic) {
    const counter = await startCounter(scene.port);
    const watched = await WatchedPage.open(browser, `http://127.0.0.1:${counter.port}/`);
    if (!isPublic) {
        await watched.page.request.post(`${watched.url}api/v1/session`,
                                        { data: ACCOUNT, failOnStatusCode: true });
        await watched.page.reload();
    }
    return { counter, watched };
}

// Runs in the page. Notes when the figure "Shares" first reaches each number.
function watchShares() {
    const { document, MutationObserver } = globalThis;
    globalThis.shownAt = [];
    const card = document.querySelector('.sea');
    new MutationObserver(() => {
        const count = Number(/Shares\s*(\d+)/.exec(card.textContent)[1]);
        while (globalThis.shownAt.length < count)
            globalThis.shownAt.push(Date.now());
    }).observe(card, { subtree: true, childList: true, characterData: true });
}

/** Mines for SECONDS, and returns the traffic of each tab in MB a day. */
async function mineWatched(rig, tabs) {
    await sleep(SETTLE_MS);
    const begin = Date.now();
    tabs.forEach(({ counter }) => { counter.bytes = 0; });
    for (let i = 1; Date.now() - begin < SECONDS * 1000; i++) {
        await (i % SHARES_PER_LINK === 1 ? findLink(rig) : rig.grain());
        await sleep(begin + i * SHARE_MS - Date.now());
    }
    return tabs.map(({ counter }) => counter.bytes / 1e6 * 86400000 / (Date.now() - begin));
}

async function measure(browser, name, flags) {
    const scene = await GrownScene.begin(name, { rendezvous: 0, 'log-level': 'info', ...flags });
    const { node } = scene;
    const rig = await scene.connect('rig', 'p2wpkh', scene.auxAddress('rig'));
    await scene.mine([rig], 12); // fills the lists of links, blocks and payments
    const { upcoming, aux } = await node.ask('payouts');
    const payees = Math.min(upcoming.payees_count, aux.upcoming.payees_count);
    checkGoal(`${name}: each coin has ${payees} addresses`, payees >= PAYEES_MIN);
    execFileSync(node.program, ['account', 'add', ACCOUNT.name, '--role', 'admin',
                                '--data', node.data], { input: `${ACCOUNT.password}\n` });
    const [pages, tabs, dayMb, delays] = [await pagesOf(scene, rig), [], {}, []];
    while (tabs.length < TABS)
        tabs.push(await openTab(browser, scene, flags['http-public'] === 1));
    for (let at = 0; at < pages.length; at += TABS) {
        const shown = pages.slice(at, at + TABS), first = rig.shares.length;
        await Promise.all(shown.map(([, hash], i) => tabs[i].watched.goTo(hash)));
        const { page } = tabs[0].watched;
        if (at === 0)
            await page.evaluate(watchShares);
        const traffic = await mineWatched(rig, tabs);
        shown.forEach(([title], i) => { dayMb[title] = traffic[i]; });
        if (at > 0)
            continue;
        await sleep(SETTLE_MS);
        const shownAt = await page.evaluate(() => globalThis.shownAt);
        delays.push(...rig.shares.map(({ sentAt }, i) => shownAt[i] - sentAt).slice(first));
    }
    await Promise.all(tabs.map(({ watched }) => watched.close()));
    await node.process.stop();
    return { dayMb, delayS: delays.reduce((sum, ms) => sum + ms) / delays.length / 1000 };
}

await script('open_overview', () => withBrowser(async (browser) => {
    const program = process.env.SHOAL_BASELINE;
    const rows = [['measure', 'shoal', 'baseline', 'goal'], Array(4).fill('---')];
    for (const [who, isPublic] of [['visitor', 1], ['admin of a closed node', 0]]) {
        const flags = { 'http-public': isPublic };
        const both = await Promise.all([measure(browser, `own-${isPublic}`, flags),
            program && measure(browser, `baseline-${isPublic}`, { ...flags, program })]);
        const cells = (show) => both.map((each) => (each ? show(each) : ''));
        const { dayMb: own, delayS: ownDelayS } = both[0];
        for (const page of Object.keys(own)) {
            const most = page === 'overview' ? DAY_MB_MAX : TIMES_OVERVIEW_MAX * own.overview;
            const goal = `at most ${most.toFixed(0)} MB`;
            rows.push([`${who}: traffic a day, ${page}`,
                       ...cells(({ dayMb }) => `${dayMb[page].toFixed(0)} MB`), goal]);
            checkGoal(`${who}, ${page}: ${own[page].toFixed(0)} MB a day, ${goal}`,
                      own[page] <= most);
        }
        rows.push([`${who}: mean time until a share shows`,
                   ...cells(({ delayS }) => `${delayS.toFixed(1)} s`), '']);
        check(`${who}: the page shows every share`, ownDelayS > 0);
    }
    console.log(rows.map((row) => `| ${row.join(' | ')} |`).join('\n'));
}));
