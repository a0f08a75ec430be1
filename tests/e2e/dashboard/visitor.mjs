// The pages show the right data, follow changes, and never insert foreign text as markup.
import * as units from '../../../node/web/figures/units.js';
import { PAGES, POOL_PAGES, WatchedPage } from '../lib/browser.mjs';
import { check, checkEqual, part } from '../lib/checks.mjs';
import { httpAnswer } from '../lib/http.mjs';
import { StratumMiner } from '../lib/stratum.mjs';
import { judgeManual } from './manual.mjs';

const BLOCKS = 38; // more than three pages of a list
const OTHER_COIN = '1A1zP1eP5QGefi2DMPTfTL5SLmv7DivfNa';
const HTML = '<img src=x onerror=alert(1)>';

async function judgeUnits() {
    const plain = (text) => text.replace(/[\u00a0\u202f]/g, ' ');
    const cases = [
        [units.hashrate(0), '0 H/s'], [units.hashrate(1), '1 H/s'],
        [units.hashrate(0.00123), '0.0012 H/s'],
        [units.hashrate(999.4), '999 H/s'], [units.hashrate(999.6), '1.00 kH/s'],
        [units.hashrate(1234567), '1.23 MH/s'], [units.hashrate(99.96e12), '100 TH/s'],
        [units.amount('5000012345'), '50.00012345 coins'], [units.amount('99999'), '99 999 sats'],
        [units.amount('100000'), '0.00100000 coins'],
        [units.amount('2100000000000001'), '21 000 000.00000001 coins'],
        [units.AUX_MONEY.amount('386666666667'), '3 866.66666667 aux coins'],
        [units.blockValue(units.AUX_MONEY, '1000066666667'), '10 000.67 aux coins'],
        [units.roughly(0), '0 sats'], [units.roughly(0.4), 'under 1 sat'],
        [units.roughly(1), '1 sat'], [units.roughly(312345), '0.003123 coins'],
        [units.roughly(5000012345), '50.00 coins'], [units.roughly(21e14), '21 000 000 coins'],
        [units.average(5.2), '5 seconds'], [units.average(600), '10 minutes'],
        [units.average(1.9e6), '22 days'], [units.average(4.8e11), '15 200 years'],
        [units.percent(22.35), '2 235 %'], [units.percent(1e-9), 'under 0.001 %'],
        [units.percent(1), '100.0 %'], [units.percent(0.0123), '1.23 %'],
        [units.percent(0.00001), '0.001 %'], [units.percent(0), '0 %'],
        [units.ago(0, 5), 'never'], [units.ago(95, 100), '5 s ago'],
        [units.ago(160, 100), 'just now'], [units.duration(59.9), '59 s'],
        [units.duration(3599), '59 min'], [units.duration(7500), '2 h 5 min'],
        [units.duration(90000), '1 d 1 h'], [units.counted(1, 'link'), '1 link'],
        [units.counted(1234, 'link'), '1 234 links'],
        [units.sentence('the disk is full'), 'The disk is full.'],
        [units.sentence('http://a:1 rejected it'), 'http://a:1 rejected it.'],
        [units.sentence('dogecoind answers'), 'dogecoind answers.'],
        [units.chance(0.6321), '63 %'], [units.chance(0.9999), 'over 99 %'],
        [units.chance(1 / 19234), '1 in 19 000'],
    ];
    const wrong = cases.filter(([is, wanted]) => plain(is) !== wanted);
    check(`${cases.length} numbers are written as people read them`, wrong.length === 0,
          wrong.map(([is, wanted]) => `${plain(is)}, wanted ${wanted}`).join('; '));
    checkEqual('a test network has no explorer',
               units.explorerLink(units.OWN_MONEY, 'block', ''), null);
    units.setPrices({ coin: 80, aux_coin: null, currency: 'EUR' });
    checkEqual('amounts have a value only if each coin in them has a price',
               plain([units.worth(5e7), units.worth(5e9), units.worth(1),
                      units.worth(5e7, 1)].join()),
               '≈ 40.00 EUR,≈ 4 000 EUR,under 0.01 EUR,');
    units.setPrices({ coin: 80, aux_coin: null, currency: '$' });
    checkEqual('a dollar sign comes first', plain(`${units.worth(5e9)} ${units.inCurrency('-1')}`),
               '≈ $4 000 -$1');
    units.setCoins({ coin_name: 'Bitcoin Cash', coin: 'BCH', explorer: 'https://a.example/bch' });
    checkEqual('amounts are in the coin of the pool',
               plain(`${units.OWN_MONEY.chain()}: ${units.amount('312500000')}`),
               'Bitcoin Cash: 3.12500000 BCH');
    checkEqual('the explorer gets an address without its prefix',
               units.explorerLink(units.OWN_MONEY, 'address', 'bitcoincash:qp').href,
               'https://a.example/bch/address/qp');
}

async function judgeServer({ port }) {
    const page = await httpAnswer(port, '/');
    checkEqual('the page is served as HTML', page.headers['content-type'],
               'text/html; charset=utf-8');
    const policy = page.headers['content-security-policy'] ?? '';
    check('the policy allows nothing from elsewhere and nothing inline',
          policy.includes("default-src 'none'") && !policy.includes('unsafe') &&
          !/https?:/.test(policy), policy);
    check('the page holds no inline script or style',
          !/<script(?![^>]* src=)|<style| style=| on\w+=/.test(page.body));
    const head = await httpAnswer(port, '/', { method: 'HEAD' });
    check('HEAD gets the headers alone', head.status === 200 && head.body === '' &&
          head.headers['content-length'] === String(Buffer.byteLength(page.body)));
    const missing = await httpAnswer(port, '/api/v1/secrets');
    check('an unknown path is a 404 that says so as JSON', missing.status === 404 &&
          missing.headers['content-type'] === 'application/problem+json' &&
          JSON.parse(missing.body).detail.length > 0, missing.body);
    checkEqual('POST is refused', (await httpAnswer(port, '/', { method: 'POST' })).status, 405);
    const foreign = await httpAnswer(port, '/api/v1/status', { headers: { host: 'evil.example' } });
    checkEqual('a foreign name that points here is refused', foreign.status, 403);
    checkEqual('/healthz', (await httpAnswer(port, '/healthz')).status, 200);
    checkEqual('/readyz while work is served', (await httpAnswer(port, '/readyz')).status, 200);
}

export async function judgeBeginning(scene, watched) {
    await watched.waitForDetails('#notices', 'Shared payouts start in about 6 devchain blocks');
    check('the page says when shared payouts start', true);
    await watched.goTo('pool');
    scene.ben = await scene.connect('ben', 'p2tr');
    const rigs = [scene.ana, scene.ben];
    await scene.mine(rigs, 2);
    await watched.waitForText('#payouts', 'ana');
    await watched.waitForText('#payouts', 'ben');
    check('both miners are on the page', true);
    await scene.mine(rigs, BLOCKS - 2);
    await judgePayouts(watched, scene.node);
    await judgeChart(watched);
    await watched.goTo('');
    await watched.waitForText('#verdict', 'Working: 2');
    await watched.waitForText('#pool', 'found its last devchain block');
    await watched.checkReached('while all is well, “Node details” is one line', async () =>
        await watched.text('#health') === '');
}

async function judgePayouts(watched, node) {
    await watched.until('the notice to go', async () =>
        !(await watched.text('#notices')).includes('Shared payouts'));
    const shown = await watched.until('both to be paid', async () => {
        const rows = await watched.page.locator('#payouts tbody tr').allInnerTexts();
        const arePaid = rows.every((row) => row.includes('with the newest work'));
        return rows.length === 2 && arePaid ? rows : null;
    });
    check('the next block pays both, by name', shown.some((row) => row.includes('ana')) &&
          shown.some((row) => row.includes('ben')), shown.join(' | '));
    const payouts = await node.report('payouts');
    const whole = payouts.next_block.outputs.map(({ address }) => address);
    const ids = await watched.page.locator('#payouts .id').allTextContents();
    check('addresses are there in full', ids.length === 2 && ids.every((id) => whole.includes(id)),
          ids.join(' '));
}

async function judgeChart(watched) {
    const plot = watched.page.locator('#hashrate .chart-plot');
    await watched.until('the chart', async () => await plot.locator('.chart-line').count() === 1);
    const label = await plot.getAttribute('aria-label');
    check('the chart says in words what it shows', /now .*H\/s; lowest .*highest/.test(label),
          label);
    await watched.page.locator('#hashrate summary').click();
    await watched.until('the chart as a table', async () =>
        await watched.page.locator('#hashrate tbody tr').count() > 0);
    check('the chart is there as a table', true);
    await watched.page.locator('#hashrate summary').click();
    await plot.hover();
    await watched.until('the mark at the pointer', async () =>
        await plot.locator('.chart-mark').count() === 1);
    check('pointing into the chart tells of a moment',
          /: .*H\/s/.test(await watched.text('#hashrate .readout')));
}

async function judgeNewMiner(scene, watched) {
    await watched.page.evaluate(() => { globalThis.isSamePage = true; });
    await watched.goTo('miners');
    await watched.unfold('miners');
    scene.cho = await scene.connect('cho', 'p2pkh');
    await scene.cho.grain();
    const { connection } = await scene.connect('html', 'p2sh', { agent: HTML });
    await watched.waitForText('#miners', 'cho');
    check('a new miner appears without reload',
          await watched.page.evaluate(() => globalThis.isSamePage === true));
    await watched.waitForText('#miners', HTML);
    check('HTML in a user agent is shown as text',
          await watched.page.locator('#main img').count() === 0);
    connection.close();
    await watched.until('the miner that left to go from the page', async () =>
        !(await watched.text('#miners')).includes('html'));
    check('a miner that leaves goes from the page', true);
}

async function judgeNames(scene, watched) {
    const names = ['矿机一', '矿机二', 'Ферма', 'Küche'];
    const rigs = [];
    for (const name of names)
        rigs.push(await scene.connect(name, 'p2sh'));
    const refused = new StratumMiner(scene.node.port, { user: `ltcmweb1${'q'.repeat(113)}` });
    await refused.connect().catch(() => {});
    await watched.goTo(`miner/${scene.address('p2sh')}`);
    for (const name of names)
        await watched.waitForText('#workers', name);
    await watched.goTo('miners');
    await watched.waitForText('#refused', 'MWEB');
    check('the page shows names in other alphabets, and why a user name is refused', true);
    [refused, ...rigs].forEach(({ connection }) => connection.close());
}

async function judgeBlocks(watched) {
    await watched.goTo('blocks');
    await watched.unfold('blocks');
    await watched.waitForText('#blocks', 'in the chain');
    await watched.page.locator('#blocks tbody tr a').first().click();
    await watched.waitUntilAt('block');
    check('a block leads to its own page', /#\/block\/[0-9a-f]{64}$/.test(watched.page.url()),
          watched.page.url());
}

async function judgeChain(watched) {
    await watched.goTo('');
    const tile = watched.page.locator('.link-strip a').first();
    const shares = await tile.locator('strong').innerText();
    await tile.click();
    await watched.checkText('a link has as many shares as the overview says', '#inside-lead',
                            (text) => text.startsWith(`${shares}\u00a0share`));
    await watched.goTo('chain');
    const columns = watched.page.locator('.column:not(.is-next)');
    await watched.until('links in the picture', async () => await columns.count() > 3);
    const [label, shown] = await watched.page.evaluate(() => [
        document.querySelector('.plot').getAttribute('aria-label'),
        document.querySelectorAll('.column:not(.is-next)').length]);
    check('the picture has as many columns as its words say',
          label.includes(`newest ${shown} links`), label);
    await watched.until('a column that is paid and one that waits', async () =>
        await watched.page.locator('.column.is-paid').count() > 0 &&
        await watched.page.locator('.column.is-waiting').count() > 0);
    check('some columns are in what the next block pays, some wait', true);
    await columns.first().hover();
    check('pointing at a column tells of its link',
          /^Link \d+: /.test(await watched.text('.readout')), await watched.text('.readout'));
    await columns.last().click();
    await watched.until('the address of the link', () =>
        /#\/chain\/[0-9a-f]{64}$/.test(watched.page.url()));
    check('pressing a column looks into its link', true);
}

async function judgePeers(scene, watched) {
    await watched.goTo('peers');
    await watched.waitForText('#peers', 'No other node');
    check('a node that is alone says so', true);
    const other = await scene.startPeer('dashboard-peer');
    await watched.waitForText('#peers', 'of our chain');
    check('another node appears without reload', true);
    check('its address is not shown to strangers',
          !(await watched.text('#peers')).includes('127.0.0.1'));
    await other.process.kill();
    await watched.waitForText('#peers', 'No other node');
    check('and goes from the page when it is gone', true);
}

async function judgeNavigation(watched) {
    const { page } = watched;
    checkEqual('there are five tabs', (await page.locator('#pages a').allInnerTexts()).join(),
               'Overview,Workers,Payments,Pool,Settings');
    for (const name of PAGES) {
        await page.locator(`.top nav a[href="#/${name}"]`).first().click();
        await watched.waitUntilAt(name);
        const state = await page.evaluate(() => [document.activeElement.id,
            ...[...document.querySelectorAll('.top [aria-current="page"]')]
                .map((link) => link.getAttribute('href'))]);
        checkEqual(`going to “${name}” moves the focus to its title`, state.join(' '),
                   `page-title ${POOL_PAGES.includes(name) ? '#/pool ' : ''}#/${name}`);
    }
    await page.goBack();
    await watched.waitUntilAt(PAGES.at(-2));
    checkEqual('the browser goes back through pages', await page.evaluate(() => location.hash),
               `#/${PAGES.at(-2)}`);
    await page.evaluate(() => { location.hash = '#/nothing-like-that'; });
    await watched.waitUntilAt('nothing-like-that');
    await watched.waitForText('#verdict', 'Working');
    check('an address that is no page shows the overview', true);
}

async function judgeKeyboard(scene, watched) {
    const { page } = watched;
    await watched.goTo('');
    await page.reload();
    await watched.waitUntilAt('');
    await page.keyboard.press('Tab');
    checkEqual('the first stop of the keyboard skips to the content',
               await page.evaluate(() => document.activeElement.className), 'skip');
    await page.keyboard.press('Enter');
    checkEqual('and leads there', await page.evaluate(() => document.activeElement.id), 'main');
    // A fixed link, because the newest one changes, and a link without grains has no table.
    const { links } = await scene.node.report('links');
    await watched.goTo(`chain/${links.findLast(({ grains }) => grains > 0).id}`);
    const squares = page.locator('#inside summary');
    await squares.waitFor();
    await squares.focus();
    await page.keyboard.press('Enter');
    await page.locator('#inside table').waitFor();
    check('what is in a link unfolds as a table by keyboard', true);
    await watched.goTo('');
    const kept = () => page.evaluate(() => localStorage.getItem('address'));
    await page.locator('#lookup').fill(OTHER_COIN);
    await page.keyboard.press('Enter');
    await watched.waitForText('.lookup .outcome', 'ddress');
    checkEqual('an address of another coin is refused, and not remembered', await kept(), null);
    const refused = [];
    page.on('request', (sent) => sent.url().includes(OTHER_COIN) && refused.push(sent.url()));
    await page.evaluate((address) => localStorage.setItem('address', address), OTHER_COIN);
    await watched.until('a remembered one to be forgotten', async () => await kept() === '');
    checkEqual('only one document is requested for it', new Set(refused).size, 1);
    watched.judgeQuiet('expected errors', /status of 400/);
    await page.locator('#lookup').fill(`${scene.address('p2pkh')}.cho`);
    await page.keyboard.press('Enter');
    await watched.waitUntilAt('miner');
    checkEqual('an address that is typed in leads to its page', await watched.text('.whole-id'),
               scene.address('p2pkh'));
    await watched.goTo('miners');
    await page.locator('#lookup').fill(scene.address('p2wpkh'));
    await page.keyboard.press('Enter');
    await watched.waitUntilAt('miner');
    await watched.goTo('');
    await watched.checkText('the overview names its address, which a lookup keeps', '#own',
                            (text) => text.includes(scene.address('p2pkh')));
    await page.getByRole('button', { name: 'Show all miners' }).click();
    await watched.checkText('a button brings all miners back', 'main',
                            (text) => text.includes('Hashrate of this node'));
    await page.evaluate((address) => localStorage.setItem('address', address),
                        scene.address('p2pkh'));
}

// One of two workers of an address disconnects.
async function judgeAway(scene, watched) {
    const address = scene.address('p2wpkh');
    const dan = await scene.connect('dan', 'p2wpkh');
    await dan.grain(); // workers without a share never count as away
    await watched.goTo(`miner/${address}`);
    await watched.until('both to mine', async () =>
        /2.workers mining here/.test(await watched.text('#verdict')));
    dan.connection.close();
    await watched.waitForText('#workers', 'away');
    const first = watched.page.locator('#workers summary').first();
    check('the worker that is down comes first', /^dan\b/.test(await first.innerText()));
    await first.click();
    await watched.page.locator('#workers').getByRole('link', { name: 'Chart' }).click();
    await watched.waitUntilAt('worker');
    await watched.waitForText('.verdict', 'Away for');
    await watched.page.locator('#history .chart-bar').first().waitFor();
    check('and has a page with its history', await watched.text('h1') === 'dan');
    await watched.goTo('');
    await watched.waitForText('#workers', 'away');
    await watched.checkReached('the overview shows that worker, and is not green',
                               async () => await watched.tone() === 'warn');
    check('and its count leads to the workers',
          /^\d+ of \d+\sworkers$/.test(await watched.text('#verdict a[href="#/miners"]')));
}

async function judgeMiner(scene, watched) {
    const address = scene.address('p2wpkh');
    await watched.goTo(`payments/${address}`);
    await watched.waitForText('#expected', 'pays you exactly');
    check('a miner reads that he is paid exactly', true);
    await watched.goTo(`miner/${address}`);
    await watched.waitForText('#workers', 'ana');
    await watched.waitForText('#verdict', 'mining here; last share');
    await watched.checkText('and that his worker mines', '#workers',
                            (text) => text.includes('mining'));
    const paid = await watched.page.locator('#paid tbody tr').count(); // first: the list grows
    const told = await httpAnswer(scene.port, `/api/v1/addresses/${address}`);
    check('his payments are listed', paid > 0 && JSON.parse(told.body).paid.length >= paid,
          String(paid));
    await watched.unfold('shares');
    await watched.waitForText('#shares', 'yes');
    check('and his newest receipts with what credits them', true);
    const plot = watched.page.locator('#history .chart-plot');
    await watched.until('the chart of an hour', async () =>
        await plot.locator('.chart-bar').count() > 0);
    const hour = await plot.getAttribute('aria-label');
    await watched.page.locator('[data-span="week"]').click();
    await watched.until('the chart of a week', async () =>
        await plot.getAttribute('aria-label') !== hour);
    checkEqual('which span is shown is told', await watched.page.locator('[data-span="week"]')
        .getAttribute('aria-pressed'), 'true');
    scene.cho.connection.close();
    await watched.goTo(`miner/${scene.address('p2pkh')}`);
    await watched.waitForText('#verdict', 'Not mining here');
    check('who lost his only worker reads it at once', true);
    await watched.goTo(`payments/${scene.address('p2wsh')}`);
    await watched.waitForText('#expected', 'No work is recorded');
    check('a stranger sees that nothing is credited to him', true);
    watched.judgeQuiet('pages of miners');
    await watched.goTo('miner/not-an-address');
    await watched.waitForText('main', 'Not available');
    check('what is no address is told to be none', true);
    await watched.goTo('');
    watched.judgeQuiet('expected errors', /status of 400/);
}

async function judgeTheme(watched) {
    const { page } = watched;
    const ground = () => page.evaluate(() => getComputedStyle(document.body).backgroundColor);
    const light = await ground();
    await page.locator('#theme').click();
    await page.locator('#theme').click();
    const dark = await ground();
    check('the colours can be chosen', dark !== light, `${light} ${dark}`);
    await page.reload();
    await watched.waitUntilAt('nothing-like-that');
    checkEqual('and the choice is kept', await ground(), dark);
    await page.locator('#theme').click();
    checkEqual('and given back to the system', await ground(), light);
}

const NAMES = ['name', 'worker', 'user', 'address', 'explanation', 'url', 'user_agent', 'device',
               'peer', 'reason', 'version', 'chain', 'team', 'text', 'advice', 'title'];

function makeHostile(value) {
    for (const [key, member] of Object.entries(value)) {
        if (NAMES.includes(key) && typeof member === 'string')
            value[key] = HTML;
        else if (typeof member === 'object' && member !== null)
            makeHostile(member);
    }
}

async function judgeHostileNames(watched) {
    await watched.whileChanged(makeHostile, async () => {
        for (const name of [...PAGES, 'history']) {
            await watched.goTo(name);
            await watched.waitForText('body', HTML);
            check(`HTML in names is text on “${name}”`, await watched.page.locator(
                'main img, h1 img, .banners img, .foot img, #pool-name img').count() === 0);
        }
        watched.judgeQuiet('hostile names');
    });
}

// Pretends that every worker has been silent for a long time.
async function judgeSilent(watched) {
    const change = (document) => {
        if (document.document === 'workers')
            Object.assign(document, { workers_silent: document.workers_count, total: 0 });
        for (const miner of document.document === 'addresses' ? document.addresses : [])
            miner.workers_silent = miner.workers_count;
    };
    await watched.whileChanged(change, async () => {
        await watched.goTo('');
        await watched.unfold('health');
        await watched.waitForText('#health', 'Silent');
        check('the overview lists miners that send no shares', true);
        await watched.goTo('miners');
        await watched.unfold('addresses');
        await watched.waitForText('#addresses', 'silent');
        check('and so does the list of miners', true);
    });
}

// A proxy that blocks event streams.
async function judgePolling(browser, { url, ana }) {
    const route = ['**/api/v1/events*', (routed) => routed.fulfill({ status: 404, body: '' })];
    const watched = await WatchedPage.open(browser, url, { route });
    await watched.goTo('chain');
    const { id } = await ana.link();
    await watched.until('a new link without events', async () =>
        await watched.page.locator(`#links a[href$="${id}"]`).count() > 0);
    check('without events the page asks again, and is current as well', true);
    await watched.close();
}

export async function judgeVisitor(scene, watched, browser) {
    await part('the units', judgeUnits);
    await part('the server', () => judgeServer(scene));
    await part('a new miner', () => judgeNewMiner(scene, watched));
    await part('the blocks', () => judgeBlocks(watched));
    await part('the chain', () => judgeChain(watched));
    await part('the manual', () => judgeManual(watched));
    await scene.keepMining();
    await part('navigation', () => judgeNavigation(watched));
    await part('the theme', () => judgeTheme(watched));
    await part('the keyboard', () => judgeKeyboard(scene, watched));
    await scene.keepMining();
    await part('a miner', () => judgeMiner(scene, watched));
    await part('a worker that is down', () => judgeAway(scene, watched));
    await part('names', () => judgeNames(scene, watched));
    await part('silent miners', () => judgeSilent(watched));
    await part('hostile names', () => judgeHostileNames(watched));
    await part('polling', () => judgePolling(browser, scene));
    // Last: two minutes after its only peer has left, the node has a problem in its headline.
    await part('the peers', () => judgePeers(scene, watched));
}
