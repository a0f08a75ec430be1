// The dashboard while the coin daemon or the node is down, and after they return.
import { WAIT_S, check, checkEqual, checkReached } from '../lib/checks.mjs';
import { httpAnswer } from '../lib/http.mjs';

// No page shows a green status below a red alarm.
async function judgePages(scene, watched) {
    const isBad = async () => await watched.tone() === 'bad';
    await watched.goTo(`miner/${scene.address('p2wpkh')}`);
    await watched.checkReached('the page of a miner is not green under an alarm', isBad);
    await watched.goTo('');
    await watched.checkReached('nor is the overview', isBad);
}

async function judgeConnect(watched) {
    for (const name of ['', 'miners']) {
        await watched.goTo(name);
        check(`“${name}” does not tell how to connect while miners are sent away`,
              !await watched.page.locator('#connect').isVisible());
    }
    await watched.goTo('');
}

async function loseDaemon(scene, watched) {
    const { daemon } = scene;
    await daemon.process.kill();
    await watched.until('an alarm for a visitor, without the URL of the daemon', async () => {
        const alarm = await watched.details('#alarms');
        return ['full node', 'devchain'].every((words) => alarm.includes(words)) &&
            !alarm.includes(daemon.url);
    });
    check('the title of the tab names the daemon too',
          (await watched.page.title()).includes('full node'));
    checkEqual('the alarm leads to the field of the daemon',
               await watched.page.locator('#alarms a').first().getAttribute('href'),
               '#/settings/daemon');
    await judgePages(scene, watched);
    await watched.judgeAccess('the alarm');
    watched.judgeQuiet('the loss of a daemon');
}

// Runs in the page. A request fails while an earlier one still waits for its answer.
async function staysLost() {
    const { Documents } = await import(new URL('data/documents.js', location.href));
    const store = Object.assign(Object.create(Documents.prototype),
                                { entries: new Map(), onChange() {} });
    const answered = store.request({ path: 'status' }, performance.now() - 1);
    store.setLost(true);
    await answered;
    return store.isLost;
}

// The node returns before the daemon, and so without work for its miners.
async function loseNode({ node, port }, watched) {
    check('a late answer does not make a lost node live', await watched.page.evaluate(staysLost));
    await node.process.kill();
    await watched.waitForText('#alarms', 'Connection lost');
    checkEqual('the page says that it is not live', await watched.text('#live'), 'Connection lost');
    node.launch();
    // For about a second, the reason is that the node waits for its first template.
    await checkReached('/readyz is a 503 with the reason', WAIT_S, async () => {
        const { status, body } = await httpAnswer(port, '/readyz');
        return status === 503 && body === 'not ready: no working full node\n';
    });
    await watched.waitForText('#live', 'Live');
    await watched.waitForDetails('#alarms', 'Miners get no work');
    checkEqual('a cause has one banner', await watched.page.locator('#alarms .banner').count(), 1);
    // The node chooses the sentence; with a fall-back pool, it says that miners wait for that.
    const { pause_effect: effect } = (await node.ask('status')).stratum;
    await watched.checkText('the alarm says what miners do meanwhile', '#alarms',
                            (text) => effect.includes('backup pool') && text.includes(effect));
    await watched.checkText('the sentence on top says it as well', '#verdict',
                            (text) => text.includes('no work'));
    await watched.goTo('payments');
    await watched.goTo('');
    check('“Node details” stays folded beneath that banner',
          !await watched.page.isVisible('#health'));
    await watched.unfold('health');
    await watched.checkText('one of its rows says that there is no work', '#health', (text) =>
        text.match(/no work\b|none that is current/g)?.length === 1);
    await judgeConnect(watched);
}

// This node has no fall-back pools, so they are added to its status.
async function judgeFallBack(watched) {
    const pool = (url, facts) => ({ url, is_in_use: false, problem: null, shares_accepted: 0,
                                    shares_rejected: 0, ...facts });
    const pools = [pool('first:3333', { problem: 'pool rejects most shares: <b>Stale</b>',
                                        shares_accepted: 3, shares_rejected: 12 }),
                   pool('second:3333', { is_in_use: true, shares_accepted: 1 }),
                   pool('third:3333')];
    const change = (document) => {
        if (document.upstream === null)
            document.upstream = { is_away: true, pools, split_percent: 90, hashrate_1h: 0 };
    };
    await watched.whileChanged(change, async () => {
        await watched.goTo('');
        await watched.unfold('health');
        await watched.waitForText('#health', 'accepted, 12 rejected');
        const text = await watched.text('#health');
        check('fall-back pools that were used have a row, with the reason of a failure as text',
              text.includes('<b>Stale</b>') && text.includes('second:3333: 1') &&
              !text.includes('third:3333'), text);
        check('a split has a row with both parts',
              /10\s% here, 90\s% fall-back pool/.test(text), text);
    });
}

export async function judgeLoss(scene, watched) {
    await judgeFallBack(watched);
    await watched.goTo('');
    await watched.page.evaluate(() => { globalThis.isSamePage = true; });
    await loseDaemon(scene, watched);
    await loseNode(scene, watched);
    await scene.daemon.start();
    await scene.node.waitForJob();
    await scene.mine([scene.ana, scene.ben], 1);
    await watched.until('the alarms to go', async () => await watched.text('#alarms') === '');
    await watched.waitForText('#verdict', 'Working');
    check('the page goes on without a reload',
          await watched.page.evaluate(() => globalThis.isSamePage === true));
    watched.judgeQuiet('the loss of the node', /net::ERR_/);
}
