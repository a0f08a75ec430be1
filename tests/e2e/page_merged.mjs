// The dashboard of a pool that pays two coins: both are on every page about money, in one line also
// on phones; each miner sees its auxiliary addresses, or what to do without one.
import { readFileSync } from 'node:fs';
import { MergedDashboard, WatchedPage, launchBrowser } from './lib/dashboard.mjs';
import { check, checkReached, part, script, waitFor } from './lib/checks.mjs';
import { shoal } from './lib/shoal.mjs';

const WIDTHS = [320, 768, 1280];

async function judgeWords(watched, dashboard) {
    await watched.goTo('');
    // The first payout windows have only a few grains. Both coins use the same window.
    await watched.waitForText('#payouts', 'cleo', 60);
    await checkReached('the payouts of the second coin name the miners', 60, async () => {
        const text = await watched.text('#aux-payouts');
        return text.includes('ana') && text.includes('ben');
    });
    const payouts = await watched.text('#aux-payouts');
    check('and not the one that gave it up', !payouts.includes('cleo'), payouts);
    await watched.waitForText('#aux-blocks', 'spendable in', 60);
    await watched.waitForText('#activity', 'of the auxiliary chain', 30);
    check('the latest events name blocks of the auxiliary chain', true);
    await watched.goTo(`miner/${dashboard.address('p2wpkh')}`);
    await watched.waitForText('#aux', dashboard.auxAddress('ana').slice(-6));
    check('a miner sees its auxiliary address', true);
    await watched.goTo(`miner/${dashboard.address('p2pkh')}`);
    await watched.waitForText('#aux', 'put doge=ADDRESS into the password of your miner');
    check('a miner without one sees what to do', true);
}

// The payments of an auxiliary address, and the file that the browser saves.
async function judgePayments(watched, dashboard) {
    const address = dashboard.auxAddress('ana');
    await watched.goTo(`payments/${address}?coin=aux`);
    await watched.waitForText('#payments', 'in the chain', 60);
    const { page } = watched;
    const [file] = await Promise.all([page.waitForEvent('download'),
                                      page.click('#payments-file button')]);
    const text = readFileSync(await file.path(), 'utf8');
    check('the browser saves the payments as a file', file.suggestedFilename().endsWith('.csv') &&
          text.split('\r\n')[1].endsWith(address), text.slice(0, 300));
    await watched.goTo(`payments/${dashboard.address('p2wpkh')}`);
    await page.fill('#statement input[name=sum]', '0.1');
    await page.click('#statement button');
    await watched.waitForText('#statement', '0.10000000', 10);
    check('a sum is divided among the workers', true);
}

async function judgeCommands(dashboard) {
    const { data } = dashboard.node;
    const payouts = (await shoal('payouts', '--data', data)).out;
    check('“shoal payouts” lists both coins', payouts.includes('Auxiliary chain:') &&
        payouts.includes(dashboard.auxAddress('ana')), payouts);
    const blocks = (await shoal('blocks', '--data', data)).out;
    check('“shoal blocks” lists both coins', /Auxiliary chain:\n.*aux coins/.test(blocks), blocks);
    const miners = (await shoal('miners', '--data', data)).out;
    check('“shoal miners” shows auxiliary addresses',
          miners.includes(dashboard.auxAddress('ben')), miners);
    const daemons = (await shoal('daemons', '--data', data)).out;
    check('“shoal daemons” lists those of both chains',
          /in use[^]* \(auxiliary chain\) +ready, in use/.test(daemons), daemons);
}

async function judgeNodeWithoutDaemon(browser) {
    const dashboard = new MergedDashboard();
    await dashboard.begin('page-merged-alone', false);
    dashboard.startMiner('ana', 'p2wpkh', dashboard.auxAddress('ana'));
    const watched = await WatchedPage.open(browser, dashboard.url);
    await watched.goTo(`miner/${dashboard.address('p2wpkh')}`);
    await watched.waitForText('#aux', 'because it has no daemon of that chain');
    const advice = await watched.text('#aux');
    check('a miner is told to use another node, or to ask for a daemon',
          advice.includes('use another node, or ask its operator to set aux-daemon'), advice);
    await watched.context.close();
}

await script('page_merged', async () => {
    const dashboard = new MergedDashboard();
    await dashboard.begin('page-merged');
    dashboard.startMiners();
    const browser = await launchBrowser();
    try {
        const block = await waitFor('a shared block of the auxiliary chain', 120, async () => {
            const { aux } = await dashboard.node.report('blocks');
            return aux.blocks.find(({ epoch }) => epoch?.links > 0);
        });
        const watched = await WatchedPage.open(browser, dashboard.url);
        await part('words', () => judgeWords(watched, dashboard));
        await part('payments', () => judgePayments(watched, dashboard));
        await part('commands', () => judgeCommands(dashboard));
        const pages = ['', 'miners', 'blocks', `block/${block.id}`,
                       `payments/${dashboard.address('p2wpkh')}`,
                       ...['p2wpkh', 'p2pkh'].map((kind) => `miner/${dashboard.address(kind)}`)];
        for (const width of WIDTHS) {
            await watched.page.setViewportSize({ width, height: 800 });
            for (const name of pages)
                await watched.judgeLayout(name, `“${name}”, ${width} pixels`);
        }
        watched.judgeQuiet('everything');
        await part('without a daemon', () => judgeNodeWithoutDaemon(browser));
    } finally {
        await browser.close();
    }
});
