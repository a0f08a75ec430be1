// Worker names in all alphabets look the same in the API, the dashboard, the terminal and the log,
// also after a restart. A refused user name is explained in all of them.
import { Dashboard, WatchedPage, launchBrowser } from './lib/dashboard.mjs';
import { StratumMiner } from './lib/stratum.mjs';
import { EventStream } from './lib/raw_http.mjs';
import { shoal } from './lib/shoal.mjs';
import { check, checkEqual, checkReached, part, script, waitFor } from './lib/checks.mjs';

// Two of them differ only in characters outside ASCII.
const NAMES = ['矿机一', '矿机二', 'Ферма', 'Küche'];
const MWEB = `ltcmweb1${'q'.repeat(113)}`;

async function workersOf(dashboard) {
    const path = `api/v1/addresses/${dashboard.address('p2wpkh')}`;
    return (await (await fetch(dashboard.url + path)).json()).workers;
}

const namesOf = (workers) => workers.map(({ name }) => name).sort().join();
const WANTED = [...NAMES].sort().join();

// The width in terminal columns; East Asian characters need two.
function columnsOf(text) {
    return [...text].reduce((sum, c) => sum + (/[\u2e80-\uffe6]/.test(c) ? 2 : 1), 0);
}

async function judgeTerminal(dashboard) {
    const { out } = await shoal('address', dashboard.address('p2wpkh'), '--data',
                                dashboard.node.data);
    const lines = out.split('\n').filter((line) => NAMES.some((name) => line.startsWith(name)));
    checkEqual('shoal address has a row for each', lines.length, NAMES.length);
    const places = new Set(lines.map((line) => columnsOf(line.slice(0, line.indexOf(' cgminer')))));
    checkEqual('whose columns stand below each other', places.size, 1);
    const miners = await shoal('miners', '--data', dashboard.node.data);
    check('shoal miners names them', NAMES.every((name) => miners.out.includes(`.${name} `)),
          miners.out);
}

async function judgePage(dashboard, browser) {
    const watched = await WatchedPage.open(browser, dashboard.url);
    await watched.goTo(`miner/${dashboard.address('p2wpkh')}`);
    for (const name of NAMES)
        await watched.waitForText('#workers', name);
    await watched.goTo('miners');
    for (const name of NAMES)
        await watched.waitForText('#workers', name);
    await watched.waitForText('#refused', 'MWEB');
    check('the dashboard names them, and the refused one', true);
    watched.judgeQuiet('names');
}

async function judgeRefusal(dashboard) {
    const wrong = new StratumMiner(dashboard.node.port, { user: `${MWEB}.rig` });
    const answer = await wrong.connect().then(() => 'let in', ({ message }) => message);
    const reason = /an MWEB address cannot be paid.*bcrt1q/;
    check('the miner reads why its user name is refused', reason.test(answer), answer);
    const { why } = await dashboard.node.logged({ event: 'user name refused' }, 5);
    check('the log says it', reason.test(why), why);
    const { out } = await shoal('miners', '--data', dashboard.node.data);
    check('and shoal miners', reason.test(out), out);
}

await script('names', async () => {
    const dashboard = new Dashboard();
    await dashboard.begin('names');
    const place = { port: dashboard.port };
    const events = await EventStream.open(place, '/api/v1/events?kinds=miner_up,share');
    const miners = NAMES.map((name) => new StratumMiner(dashboard.node.port, {
        user: `${dashboard.address('p2wpkh')}.${name}`, agent: 'cgminer/4.11.1',
        hashesPerSecond: 5000, password: 'd=0.000001' })); // a share per second
    for (const miner of miners) {
        await miner.connect();
        miner.mine();
    }
    await waitFor('a share of each', 60, async () =>
        (await workersOf(dashboard)).filter(({ shares }) => shares.accepted > 0).length ===
            NAMES.length);
    checkEqual('each machine is a worker of its own', namesOf(await workersOf(dashboard)), WANTED);
    await checkReached('events name them', 10, () => NAMES.every((name) =>
        events.events().some(({ data }) => data?.worker === name)));
    for (const name of NAMES)
        await dashboard.node.logged({ event: 'miner connected', user: `.${name}` }, 5);
    await part('the terminal', () => judgeTerminal(dashboard));
    await part('a refused user name', () => judgeRefusal(dashboard));
    const browser = await launchBrowser();
    try {
        await part('the dashboard', () => judgePage(dashboard, browser));
    } finally {
        await browser.close();
    }
    for (const miner of miners) {
        miner.stop();
        miner.connection.close();
    }
    await dashboard.node.process.stop();
    await dashboard.node.start();
    checkEqual('and a restart keeps them', namesOf(await workersOf(dashboard)), WANTED);
});
