// The dashboard of a pool that pays two coins: both are on every page about money, in one line also
// on phones; each miner sees its auxiliary addresses, or what to do without one.
import { readFileSync } from 'node:fs';
import { WatchedPage } from '../lib/browser.mjs';
import { check, checkEqual, part } from '../lib/checks.mjs';
import { fillConnect, readSettings } from '../lib/connect.mjs';
import { MergedScene } from '../lib/devchain_scene.mjs';
import { shoal } from '../lib/shoal.mjs';
import { StratumMiner } from '../lib/stratum.mjs';

const BLOCKS = 10; // the last ones pay a window
const WIDTHS = [320, 768, 1280];

async function judgeWords(watched, scene) {
    await watched.goTo('');
    await watched.checkText('the best shares name the coin of their block', '#best',
                            (text) => text.includes('devchain-scrypt'));
    await watched.goTo('pool');
    await watched.waitForText('#payouts', 'cleo');
    await watched.until('the payouts of the second coin to name the miners', async () => {
        const text = await watched.text('#aux-payouts');
        return text.includes('ana') && text.includes('ben');
    });
    const payouts = await watched.text('#aux-payouts');
    check('the second coin does not pay the miner that gave it up', !payouts.includes('cleo'),
          payouts);
    await watched.goTo('blocks');
    await watched.unfold('aux-blocks');
    await watched.waitForText('#aux-blocks', 'spendable in');
    await watched.waitForText('#aux-pool-blocks', 'aux coins');
    await watched.goTo(`miner/${scene.address('p2wpkh')}`);
    await watched.waitForText('#aux', scene.auxAddress('ana').slice(-6));
    check('a miner sees its auxiliary address', true);
    await watched.waitForText('#paid', 'aux coins');
    await watched.checkText('and payments in both coins in one list', '#paid',
                            (text) => /\d coins/.test(text));
    await watched.until('both coins in all figures about money', async () =>
        await watched.page.locator('.figure .also', { hasText: 'aux coins' }).count() === 3);
    await watched.goTo(`miner/${scene.address('p2pkh')}`);
    await watched.waitForText('#aux', 'put doge=ADDRESS into the password of your miner');
    check('a miner without one sees what to do', true);
}

// A miner that has just begun: each block so far was found without its work.
async function judgeOutcomes(watched, scene) {
    const late = await scene.connect('dora', 'p2sh', scene.auxAddress('dora'));
    await late.grain();
    await watched.goTo(`miner/${scene.address('p2sh')}`);
    for (const card of ['#outcomes', '#aux-outcomes'])
        await watched.checkText(`${card} says why recent blocks did not pay`, card,
                                (text) => text.includes('no work of this address'));
    await watched.judgeLayout('the outcomes of recent blocks');
}

async function judgeCoinNames(watched, scene) {
    const change = ({ aux }) => aux?.paid?.forEach((paid) => { paid.place = 'orphaned'; });
    await watched.whileChanged(change, async () => {
        await watched.goTo(`miner/${scene.address('p2wpkh')}`);
        await watched.checkText('an orphaned payment names its coin', '#paid',
                                (text) => text.includes('orphaned devchain-aux'));
        await watched.checkText('the best share names the coin of its block',
                                '[aria-label="At a glance"]',
                                (text) => /Best share.*devchain-scrypt block/is.test(text));
    });
}

async function judgeEfficiency(watched) {
    const change = (document) => {
        if (document.document === 'status') {
            Object.assign(document.efficiency, { useful_part: 0.7, rejected_part: 0.2,
                                                 upstream_part: 0.1, late_part: 0 });
            Object.assign(document.aux_efficiency,
                          { useful_part: 0.55, rejected_part: 0.2, late_part: 0.25 });
        }
        return document;
    };
    await watched.whileChanged(change, async () => {
        await watched.goTo('');
        await watched.checkText('the overview has the useful part of both coins',
                                '#efficiency-fold', (text) => /dev\S+ 70\.0.*55\.0/s.test(text));
        await watched.unfold('efficiency');
        await watched.checkText('one click shows the losses, and what a lone node cannot measure',
                                '#efficiency',
                                (text) => /20\.0.*10\.0.*not measured.*25\.0/s.test(text));
        await watched.judgeLayout('the losses by cause');
    });
}

async function judgeEarlierCoin(watched, scene) {
    const change = (document) => Object.assign(document, document.document !== 'payments' ? {} : {
        is_earlier_coin: true, coin_name: 'Bitcoin', coin: 'BTC', related: [] });
    await watched.whileChanged(change, async () => {
        await watched.goTo(`payments/${scene.address('p2wpkh')}?by=year`);
        await watched.waitForText('#payments', 'in a previous pool');
        check('payments of an earlier coin have its unit, and no link to a block or a miner',
              (await watched.text('#payments')).includes('BTC') &&
              await watched.page.locator('#payments tbody a, .whole-id a[href]').count() === 0);
    });
}

// Each state of the self-check has its row, and each refusal its alarm, also behind another one.
async function judgeSelfCheck(watched) {
    const reason = '<b>bad-cb-amount</b>';
    const problem = (code, severity, title, action) =>
        ({ code, severity, title, text: '', advice: `Reason: ${reason}.`, action });
    const problems = [problem('aux_work_refused', 'loss', 'Your full node refuses the work'),
                      problem('block_rejected', 'loss', 'A found block was rejected',
                              { words: 'Show the blocks', href: '#/blocks' }),
                      problem('share_refused', 'warning', 'A test block was refused')];
    const cases = [
        { own: { state: 'valid', payouts: 48 }, aux: { state: 'unsupported', reason },
          words: ['valid, 48\u00a0payouts', 'not checked', `no proposal mode (${reason})`] },
        { own: { state: 'not_yet', reason: null }, aux: { state: 'not_yet', reason },
          words: ['within a minute', `had no result (${reason})`] },
        { own: { state: 'refused', user: 'ana', reason }, aux: { state: 'stopped', reason },
          words: ['a block of a miner', 'refused, work stopped'], problems },
    ];
    let shown = cases[0];
    const change = (document) => {
        if (document.document !== 'status')
            return;
        Object.assign(document.self_check, shown.own);
        Object.assign(document.aux_self_check, shown.aux);
        document.alerts = shown.problems ?? [];
    };
    await watched.whileChanged(change, async () => {
        await watched.goTo('');
        await watched.unfold('health');
        for (shown of cases) {
            for (const words of shown.words)
                await watched.waitForText('#health', words);
            check(`the self-checks are shown as ${shown.own.state} and ${shown.aux.state}`, true);
        }
        await watched.waitForText('#alarms', 'A test block was refused');
        const alarms = await watched.details('#alarms');
        check('each refusal has one alarm, with its reason as text',
              alarms.split(reason).length - 1 === problems.length, alarms);
        check('a rejected block leads to the blocks',
              await watched.page.locator('#alarms a[href="#/blocks"]').count() === 1);
    });
    const lagging = { is_aux_behind: true, reason: 'The second full node has stalled.' };
    await watched.whileChanged(({ choice }) => Object.assign(choice ?? {}, lagging), async () => {
        await watched.goTo('');
        await watched.unfold('health');
        await watched.waitForText('#health', 'behind: no new blocks arrive');
        check('a daemon that is behind is shown, with the reason for the choice of work',
              (await watched.text('#health')).includes(lagging.reason));
    });
}

async function judgeBrokenDownload(watched) {
    const { page } = watched;
    let saved = 0;
    page.on('download', () => saved++);
    await page.evaluate(() => {
        const usual = globalThis.fetch;
        globalThis.fetch = async (path, options) => (!String(path).includes('payments.csv') ?
            usual(path, options) :
            new Response(new ReadableStream({ pull: (stream) => stream.error(new Error()) })));
    });
    await page.click('#payments-file button');
    await watched.waitForText('#payments-file', 'broke off');
    check('a download that breaks off is not saved', saved === 0);
}

// The payments of an auxiliary address, and the file that the browser saves.
async function judgePayments(watched, scene) {
    const address = scene.auxAddress('ana');
    await watched.goTo(`payments/${address}?coin=aux`);
    await watched.waitForText('#payments', 'in the chain');
    const { page } = watched;
    await watched.unfold('payments-file');
    const [file] = await Promise.all([page.waitForEvent('download'),
                                      page.click('#payments-file button')]);
    const text = readFileSync(await file.path(), 'utf8');
    check('the browser saves the payments as a file', file.suggestedFilename().endsWith('.csv') &&
          new RegExp(`,${address},[0-9a-f]{64},false$`).test(text.split('\r\n')[1]),
          text.slice(0, 300));
    await watched.goTo(`payments/${scene.address('p2wpkh')}`);
    await watched.waitForText('#sums', 'aux coins');
    await watched.waitForText('#aux-payments', 'aux coins');
    await watched.waitForText('#expected', 'aux coins');
    await watched.unfold('payments-file');
    await page.fill('#payments-file input[name=price]', '90');
    await page.fill('#payments-file input[name=aux_price]', '0.2');
    for (const name of ['since', 'until'])
        await page.fill(`#payments-file input[name=${name}]`, '');
    const [both] = await Promise.all([page.waitForEvent('download'),
                                      page.click('#payments-file button')]);
    checkEqual('a file without dates has a plain name', both.suggestedFilename(), 'payments.csv');
    const rows = readFileSync(await both.path(), 'utf8');
    check('the file of a payout address has each coin at its own price',
          rows.includes(`${scene.address('p2wpkh')},90,`) && rows.includes(`${address},0.2,`),
          rows);
    await page.selectOption('#payments-file select', 'koinly');
    await page.fill('#payments-file input[name=price]', '90 EUR');
    await page.fill('#payments-file input[name=aux_price]', '');
    await page.click('#payments-file button');
    await watched.waitForText('#payments-file', 'not yet mature');
    check('a file without rows is not saved, and its notes say why',
          await watched.text('#payments-file .outcome') !== '');
    const answer = await fetch(new URL(`api/v1/addresses/${scene.address('p2wpkh')}/payments.csv` +
        '?format=koinly&price=90EUR', scene.url));
    const imported = await answer.text();
    check('the file for a tax program has its notes beside it',
          imported.startsWith('Koinly Date,') && !imported.includes(',mining,') &&
          !imported.includes('Note') && rows.startsWith('\ufeff'), imported);
    check('a program that gets such a file learns that it has notes',
          Number(answer.headers.get('shoal-notes')) > 0);
    await judgeBrokenDownload(watched);
    await watched.unfold('statement');
    await page.fill('#statement input[name=sum]', '0.1');
    await page.click('#statement button');
    await watched.waitForText('#statement', '0.10000000');
    check('a sum is divided among the workers', true);
}

async function judgeOldBlock(watched, { id }) {
    const change = (document) => Object.assign(document, document.document !== 'breakdown' ? {} : {
        is_whole: false,
        payees: [{ ...document.payees[0], outcome: 'not_drawn', amount_sats: '0',
                   chance: 0.12 }] });
    await watched.goTo('blocks');
    await watched.whileChanged(change, async () => {
        await watched.goTo(`block/${id}`);
        await watched.checkText('an address that was not drawn sees its chance', '#breakdown',
                                (text) => /\b12\s%/.test(text));
        check('without its links, a block still lists all outputs',
              await watched.page.locator('#outputs').isVisible());
    });
}

async function judgeCrowdedBlock(watched, { node }, { id }) {
    const change = (document) => Object.assign(document,
        document.document === 'breakdown' && document.is_whole ? { total: 150, next: 100 } : {});
    await watched.until('the node to save its figures', () =>
        node.ask('breakdown', { id, payees: 'own' }).catch(() => false));
    await watched.goTo('blocks');
    await watched.whileChanged(change, async () => {
        await watched.goTo(`block/${id}`);
        await watched.checkText('own addresses stand above a list of several pages',
                                '#own-breakdown', (text) => text.includes('aux coins'));
    });
}

async function judgeCommands(scene) {
    const { data } = scene.node;
    const payouts = (await shoal('payouts', '--data', data)).out;
    check('“shoal payouts” lists both coins', payouts.includes(scene.auxAddress('ana')), payouts);
    const blocks = (await shoal('blocks', '--data', data)).out;
    check('“shoal blocks” lists both coins', /devchain-aux:\n.*aux coins/.test(blocks), blocks);
    const miners = (await shoal('miners', '--data', data)).out;
    check('“shoal miners” shows auxiliary addresses',
          miners.includes(scene.auxAddress('ben')), miners);
    const daemons = (await shoal('daemons', '--data', data)).out;
    check('“shoal daemons” lists those of both chains',
          /in use[^]* \(devchain-aux\) +ready, in use/.test(daemons), daemons);
}

async function judgeLostDaemon({ auxDaemon }, watched) {
    await watched.goTo('');
    await auxDaemon.process.kill();
    await watched.waitForText('#alarms', 'Your full node is not working (devchain-aux)');
    checkEqual('the alarm leads to the field of that daemon',
               await watched.page.locator('#alarms a').getAttribute('href'),
               '#/settings/aux-daemon');
    await watched.checkText('the overview names the auxiliary daemon that is down', '#health',
        (text) => /devchain-aux full node\s+not working/.test(text) &&
                  !text.includes(auxDaemon.url) &&
                  text.includes('no full node is ready') && !text.includes('in sync'));
}

async function judgeHistory(watched) {
    await watched.page.reload();
    await watched.waitForText('#notified', 'full node is ready');
    await watched.page.locator('#notified').getByRole('link', { name: 'History' }).click();
    await watched.waitUntilAt('history');
    await watched.waitForText('#notified', 'found');
    check('a page that is opened later has the history of notifications', true);
}

async function judgeNodeWithoutDaemon(scene, watched, rig) {
    const { node } = scene;
    await node.process.kill();
    delete node.flags['aux-daemon'];
    await node.start();
    await watched.goTo('miners');
    await fillConnect(watched, { address: scene.address('p2wsh'),
                                 aux_address: scene.auxAddress('dan') });
    await watched.waitForText('#connect .progress', 'address get no work');
    check('the form says that miners of both coins are sent away', true);
    await node.process.kill();
    node.flags['aux-required'] = 0;
    await node.start();
    await rig.update();
    await rig.find((pow) => rig.isGrain(pow));
    await watched.goTo(`miner/${scene.address('p2wpkh')}`);
    await watched.waitForText('#aux', 'because it has no full node of that chain');
    await watched.waitForText('#aux a[href="#/settings/aux-daemon"]', 'add that full node');
    await watched.waitForText('#alarms a[href="#/settings/aux-daemon"]', 'Check the full node');
    check('the advice and an alert on each page lead to the card of the missing daemon', true);
}

async function judgeConnecting(watched, scene) {
    await watched.goTo('miners');
    await fillConnect(watched, { address: scene.address('p2wsh'),
                                 aux_address: scene.auxAddress('dan') });
    const { URL: url, Worker: user, Password: password } = await readSettings(watched);
    const warnings = watched.page.locator('#connect .field-hint', { hasText: 'exchange' });
    check('both address fields warn against exchanges', await warnings.count() === 2);
    const miner = new StratumMiner(Number(url.split(':')[2]), { user, password });
    await miner.connect();
    await watched.until('a job', () => miner.job !== null);
    const { miners } = await scene.node.ask('miners');
    check('a miner with the values of the form is paid in both coins', miners.some((each) =>
        each.user === user && each.aux_address === scene.auxAddress('dan')));
    miner.connection.close();
    await watched.page.evaluate(() => localStorage.removeItem('address'));
}

export async function judgeMerged(browser) {
    const scene = await MergedScene.begin('merged', { 'notify-away': 0.01 });
    const rigs = [await scene.connect('ana', 'p2wpkh', scene.auxAddress('ana')),
                  await scene.connect('ben', 'p2tr', scene.auxAddress('ben')),
                  await scene.connect('cleo', 'p2pkh', 'none')];
    const watched = await WatchedPage.open(browser, scene.url);
    await watched.waitForText('#live', 'Live');
    await scene.mine(rigs, BLOCKS);
    await part('words', () => judgeWords(watched, scene));
    await part('payments', () => judgePayments(watched, scene));
    await part('an earlier coin', () => judgeEarlierCoin(watched, scene));
    await part('useful work', () => judgeEfficiency(watched));
    await part('the self-check', () => judgeSelfCheck(watched));
    await part('commands', () => judgeCommands(scene));
    const { aux: { blocks: [block] } } = await scene.node.ask('blocks');
    await watched.goTo(`block/${block.id}`);
    await watched.checkText('a block shows the work behind each payout', '#breakdown', (text) =>
        ['ana', 'ben'].every((name) => text.includes(scene.auxAddress(name).slice(-6))) &&
        /links 1 to \d.*hashes.*aux coins.*exact/s.test(text));
    await part('an old block', () => judgeOldBlock(watched, block));
    for (const name of ['', 'miners', 'pool', 'blocks', `block/${block.id}`,
                        `payments/${scene.address('p2wpkh')}`,
                        ...['p2wpkh', 'p2pkh'].map((kind) => `miner/${scene.address(kind)}`)]) {
        await watched.goTo(name);
        const text = await watched.page.locator('main').textContent();
        check(`two coins, “${name}”: the second coin has its name`, !/auxiliary/i.test(text));
        if (name.startsWith('block/'))
            check('a block names its coin', text.includes(`${block.height} of devchain-aux`), text);
        for (const width of WIDTHS) {
            await watched.resize(width);
            await watched.judgeLayout(`two coins, “${name}”, ${width} pixels`);
        }
    }
    await part('a crowded block', () => judgeCrowdedBlock(watched, scene, block));
    await part('the coin of a block', () => judgeCoinNames(watched, scene));
    await part('blocks that did not pay', () => judgeOutcomes(watched, scene));
    await part('connecting', () => judgeConnecting(watched, scene));
    watched.judgeQuiet('two coins');
    await part('a lost daemon', () => judgeLostDaemon(scene, watched));
    await part('the history', () => judgeHistory(watched));
    await judgeNodeWithoutDaemon(scene, watched, rigs[0]);
    await watched.close();
}
