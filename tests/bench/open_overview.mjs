// The traffic of an open overview in Chromium: all bytes of its connections, in both directions and
// with header fields, after the page has loaded. One miner sends 15 shares a minute, two of them
// links. The time until the page counts a share shows whether it is as fresh as the baseline's.
//
// Usage: SHOAL_BASELINE=PROGRAM node tests/bench/open_overview.mjs [SECONDS]. Needs the targets
// shoal and devchain in build/, and the packages of tests/e2e. Both programs run at the same time.
import { execFileSync } from 'node:child_process';
import { connect, createServer } from 'node:net';
import { WatchedPage, withBrowser } from '../e2e/lib/browser.mjs';
import { check, script, sleep } from '../e2e/lib/checks.mjs';
import { Scene } from '../e2e/lib/devchain_scene.mjs';
import { freePort } from '../e2e/lib/processes.mjs';
import { benchSize, checkGoal } from './sizes.mjs';

const SECONDS = Number(process.argv[2] ?? benchSize(300, 3));
const SHARE_MS = 3870; // no multiple of the page's intervals
const SHARES_PER_LINK = 7;
const SETTLE_MS = 5000;
const DAY_MB_MAX = 100;
const ACCOUNT = { name: 'admin', password: 'correct horse battery' };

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

async function signIn({ node }, { page, url }) {
    execFileSync(node.program, ['account', 'add', ACCOUNT.name, '--role', 'admin',
                                '--data', node.data], { input: `${ACCOUNT.password}\n` });
    await page.request.post(`${url}api/v1/session`, { data: ACCOUNT, failOnStatusCode: true });
    await page.reload();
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

async function measure(browser, name, flags) {
    const scene = await Scene.begin(name, { rendezvous: 0, 'log-level': 'info', ...flags });
    const rig = await scene.connect('rig', 'p2wpkh');
    await scene.mine([rig], 12); // fills the lists of links, blocks and payments
    const counter = await startCounter(scene.port);
    const watched = await WatchedPage.open(browser, `http://127.0.0.1:${counter.port}/`);
    if (flags['http-public'] === 0)
        await signIn(scene, watched);
    await watched.waitUntilAt('');
    await watched.page.evaluate(watchShares);
    await sleep(SETTLE_MS);
    const [begin, first] = [Date.now(), rig.shares.length];
    counter.bytes = 0;
    for (let i = 1; Date.now() - begin < SECONDS * 1000; i++) {
        await (i % SHARES_PER_LINK === 0 ? rig.link() : rig.grain());
        await sleep(begin + i * SHARE_MS - Date.now());
    }
    const dayMb = counter.bytes / 1e6 * 86400000 / (Date.now() - begin);
    await sleep(SETTLE_MS);
    const shownAt = await watched.page.evaluate(() => globalThis.shownAt);
    const delays = rig.shares.map(({ sentAt }, i) => shownAt[i] - sentAt).slice(first);
    await watched.close();
    await scene.node.process.stop();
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
        rows.push([`${who}: traffic a day`, ...cells(({ dayMb }) => `${dayMb.toFixed(0)} MB`),
                   `at most ${DAY_MB_MAX} MB`],
                  [`${who}: mean time until a share shows`,
                   ...cells(({ delayS }) => `${delayS.toFixed(1)} s`), '']);
        checkGoal(`${who}: at most ${DAY_MB_MAX} MB a day`, both[0].dayMb <= DAY_MB_MAX);
        check(`${who}: the page shows every share`, both[0].delayS > 0);
    }
    console.log(rows.map((row) => `| ${row.join(' | ')} |`).join('\n'));
}));
