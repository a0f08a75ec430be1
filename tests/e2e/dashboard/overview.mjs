// The overview: its chart, workers, best shares, pool, amounts in money and good news.
import { WatchedPage } from '../lib/browser.mjs';
import { check, checkEqual, part } from '../lib/checks.mjs';
import { httpAnswer } from '../lib/http.mjs';
import { asOwner, OWNERS, stepsOf } from '../lib/owners.mjs';

const NOW = 1800000000;

function smooth(watched, series) {
    return watched.page.evaluate(async (all) => {
        const { smoothed } = await import(new URL('charts/smoothing.js', location.href));
        return all.map(smoothed);
    }, series);
}

// One miner with the hashrate 1, from seeded chance.
function measured(step, length, seed) {
    return stepsOf({ rate: 1, workers: 1, since: 0, seed }, step, length, NOW)
        .map(([, rate, shares]) => ({ seconds: step, hashes: rate * step, shares }));
}

async function judgeSmoothing(watched) {
    const seeds = Array.from({ length: 20 }, (_, i) => i + 1);
    const swing = (curves) =>
        Math.max(...curves.map((each) => Math.max(...each) / Math.min(...each)));
    for (const [what, series] of Object.entries({
        'an hour': seeds.map((seed) => measured(30, 120, seed)),
        'a day': seeds.map((seed) => measured(600, 144, seed)),
        'a pool with six links a step': seeds.map((seed) => measured(24, 20, seed)),
        'a large device among small ones': seeds.map((seed) =>
            measured(30, 120, seed).map((step) => ({ ...step, shares: step.shares + 700 }))) })) {
        const most = swing(await smooth(watched, series));
        check(`${what}: a constant hashrate does not swing`, most < 1.15, String(most));
    }
    const stop = (from, to) => measured(30, 120, 1).map((step, i) =>
        (i >= from && i < to ? { ...step, hashes: 0, shares: 0 } : step));
    const [paused, ended, idle] =
        await smooth(watched, [stop(50, 56), stop(116, 120), stop(0, 120)]);
    check('a pause of three minutes is drawn with its edges',
          paused[50] === 0 && paused[55] === 0 && paused[48] > 0.85 && paused[57] > 0.85);
    check('a miner that stops is at zero after two minutes', ended[119] === 0 && ended[114] > 0.85);
    check('an hour without work is at zero', idle.every((value) => value === 0));
}

async function judgeIcon({ port }, watched) {
    const hrefOf = (rel) => watched.page.locator(`link[rel="${rel}"]`).getAttribute('href');
    const manifest = await httpAnswer(port, `/${await hrefOf('manifest')}`);
    const { start_url: start, icons: [{ src }] } = JSON.parse(manifest.body);
    checkEqual('the manifest has relative addresses', `${start} ${src}`,
               `./ ${await hrefOf('apple-touch-icon')}`);
    checkEqual('the icon of a home screen is a PNG',
               (await httpAnswer(port, `/${src}`)).headers['content-type'], 'image/png');
}

async function judgeRealNode(watched) {
    await watched.page.evaluate(() => localStorage.removeItem('address')); // the whole node
    await watched.goTo('');
    await watched.page.locator('#history .chart-bar').first().waitFor();
    await watched.waitForText('#workers', 'ben');
    checkEqual('ten best shares are listed', await watched.page.locator('.best li').count(), 10);
    checkEqual('they have no marks while all are new',
               await watched.page.locator('#best .is-new:visible').count(), 0);
    const figures = await watched.text('#summary');
    check('a young node claims no average of 24 hours', !figures.includes('24 hours'), figures);
    check('the chart tells the time of its average', /Average over \d+\s\w+: /.test(figures),
          figures);
    await watched.waitForText('#news', 'found a devchain block');
    await watched.goTo('miners');
    check('other pages have the news, too', await watched.page.isVisible('#news'));
    await watched.goTo('');
    await watched.page.locator('#news').getByRole('button', { name: 'Dismiss' }).click();
    await watched.page.reload();
    await watched.waitUntilAt('');
    check('dismissed news stay away', !await watched.page.locator('#news').isVisible());
}

// Runs in the page. Browsers that block cookies refuse the storage like this.
function blockStorage() {
    Object.defineProperty(globalThis, 'localStorage', { get() { throw new Error('denied'); } });
}

async function judgeMemory(scene, browser) {
    const watched = await WatchedPage.open(browser, scene.url);
    const { page } = watched;
    await watched.waitUntilAt('');
    await page.evaluate((key) => localStorage.setItem(key, '{"since":4e9,"dismissed":[]}'),
                        `news ${scene.pool.id}`);
    await page.reload();
    await watched.waitUntilAt('');
    check('a clock that was ahead at the first visit hides no news', await page.isVisible('#news'));
    await page.addInitScript(blockStorage);
    await page.reload();
    await watched.waitUntilAt('');
    await page.locator('#news').getByRole('button', { name: 'Dismiss' }).click();
    await watched.goTo('pool');
    await watched.goTo('');
    check('without storage, dismissed news stay away until a reload',
          !await page.isVisible('#news'));
    await page.locator('#lookup').fill(scene.address('p2wpkh'));
    await page.keyboard.press('Enter');
    await watched.waitUntilAt('miner');
    await watched.goTo('');
    check('and the address is remembered', (await watched.text('main')).includes('Your hashrate'));
    watched.judgeQuiet('without storage');
    await watched.close();
}

// The public of a node with an admin, half a minute after the only miner has left.
async function judgeStopped(address, watched) {
    const asClub = asOwner(OWNERS.club, address);
    const change = (document) => {
        asClub(document);
        if (document.document !== 'activity')
            return;
        Object.assign(document, { workers_mining: 0, workers_away: 1, reads_devices: false,
                                  hides_temperatures: true });
        document.history.hour.slice(-4).forEach((step) => step.fill(0, 1));
    };
    await watched.whileChanged(change, async () => {
        await watched.goTo('');
        const label = await watched.page.getAttribute('#history .chart-plot', 'aria-label');
        check('a miner that has left is at zero in the figure and in the chart',
              /Now\s+0\s/.test(await watched.text('#rate')) && /now 0\s/.test(label), label);
        check('a visitor is not told to change settings',
              !(await watched.text('#workers')).includes('Turn on'));
        check('marked shares have a legend', (await watched.text('#best')).includes('24 hours'));
        await watched.goTo(`miner/${address}`);
        check('the page of its address agrees',
              /now 0\s/.test(await watched.page.getAttribute('main .chart-plot', 'aria-label')));
    });
}

async function judgeClub(address, watched) {
    const facts = { place: 'orphaned' }, alerts = [];
    let isElsewhere = false;
    const asClub = asOwner({ ...OWNERS.club, paid_s: [[90000]] }, address);
    const change = (document) => {
        asClub(document);
        [...document.paid ?? [], ...document.blocks ?? []].forEach((each) =>
            Object.assign(each, facts));
        document.alerts?.push(...alerts);
        if (document.credited !== undefined && isElsewhere)
            document.credited.is_elsewhere = true;
    };
    await watched.whileChanged(change, async () => {
        await watched.goTo('');
        for (const words of ['58 °C', 'Miners 200', 'Nodes 64', '#143', '48 times', '≈ 5 364 EUR',
                             'Current effort 0.036 %'])
            await watched.checkText(`the overview has “${words}”`, 'main',
                                    (text) => text.replace(/\s+/g, ' ').includes(words));
        const news = watched.page.locator('#news');
        check('an orphaned block is not celebrated', !await news.isVisible());
        facts.place = 'in_chain';
        await watched.until('the news', async () => // hidden, it has earlier news
            await news.isVisible() && (await news.innerText()).includes('You were paid'));
        check('a payment of yesterday is, with its value',
              /5\s364\sEUR/.test(await news.innerText()));
        await watched.page.emulateMedia({ reducedMotion: 'reduce' });
        checkEqual('with reduced motion nothing moves',
                   await watched.page.evaluate(() => document.getAnimations().length), 0);
        await watched.goTo(`miner/${address}`);
        await watched.checkText('income and payment name the work that they count', '#odds',
            (text) => /income.* at this node\. A payment.* all nodes/.test(text));
        checkEqual('a main chain has links to a block explorer',
                   await watched.page.locator('main a[href^="https:"]').getAttribute('href'),
                   `https://mempool.space/address/${address}`);
        isElsewhere = true;
        await watched.page.evaluate((own) => localStorage.setItem('address', own), address);
        for (const name of ['', 'payments']) {
            await watched.goTo(name);
            await watched.checkText(`so does “${name}” for an address at two nodes`, '#odds',
                                    (text) => text.includes('your work at all nodes'));
        }
        await watched.goTo('');
        await watched.waitForText('#rate-title', 'Your hashrate');
        alerts.push({ code: 'device_hot', severity: 'warning', title: 'Hot', text: '',
                      advice: '' });
        await watched.checkText('while a device is hot, the overview is about all addresses',
                                '#rate-title', (text) => text.includes('of this node'));
        await watched.page.evaluate(() => localStorage.removeItem('address'));
    });
}

// The node lists about 100 payments of a coin. Here each of them is tiny.
async function judgeLongNews({ node }, address, watched) {
    const change = (document) => {
        if (document.document === 'address') {
            document.paid = Array.from({ length: 100 }, (_, i) =>
                ({ ...document.paid[0], id: String(i).padStart(64, '0'), amount_sats: '1' }));
        }
    };
    const { sums } = await node.ask('payments', { address });
    const sum = await watched.page.evaluate(async (sats) =>
        (await import(new URL('figures/units.js', location.href))).roughly(sats),
                                            Number(sums[0].amount_sats));
    await watched.page.evaluate((own) => localStorage.setItem('address', own), address);
    await watched.whileChanged(change, async () => {
        await watched.goTo('');
        await watched.checkText('the news sum more payments than the node lists', '#news',
                                (text) => text.includes(`+${sum}`));
    });
    await watched.page.evaluate(() => localStorage.removeItem('address'));
}

async function judgeAlone(address, watched) {
    await watched.resize(1280); // with all steps of the checklist
    await watched.whileChanged(asOwner(OWNERS.alone, address), async () => {
        await watched.goTo('');
        await watched.waitForText('#checklist', 'You are first');
        const text = await watched.text('body');
        check('a node that is alone says so once, and calmly',
              text.match(/solo/gi).length === 1 && !/Problem|DHT|Warning/.test(text), text);
    });
}

export async function judgeOverview(scene, watched, browser) {
    const address = scene.address('p2wpkh');
    await part('smoothing', () => judgeSmoothing(watched));
    await part('the icon', () => judgeIcon(scene, watched));
    await part('a real node', () => judgeRealNode(watched));
    await part('long news', () => judgeLongNews(scene, address, watched));
    await part('what the browser remembers', () => judgeMemory(scene, browser));
    await part('a miner that has left', () => judgeStopped(address, watched));
    await part('a small miner in a pool', () => judgeClub(address, watched));
    await part('a node that is alone', () => judgeAlone(address, watched));
}
