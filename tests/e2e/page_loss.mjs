// The dashboard while the coin daemon or the node is down, and after they return.
import { Dashboard, WatchedPage, httpAnswer, launchBrowser } from './lib/dashboard.mjs';
import { check, checkEqual, checkReached, part, script, waitFor } from './lib/checks.mjs';

// No page shows a green status below a red alarm.
async function judgePages(dashboard, watched) {
    const tone = () => watched.page.locator('#verdict').getAttribute('data-tone');
    await watched.goTo(`miner/${dashboard.address('p2wpkh')}`);
    checkEqual('the page of a miner is not green under an alarm', await tone(), 'bad');
    await watched.goTo('');
    checkEqual('nor is the overview', await tone(), 'bad');
}

async function judgeConnect(watched) {
    for (const name of ['', 'miners']) {
        await watched.goTo(name);
        check(`“${name}” does not tell how to connect while miners are sent away`,
              !await watched.page.locator('#connect').isVisible());
    }
    await watched.goTo('');
}

async function judgeDaemon(dashboard, watched) {
    const { daemon, port } = dashboard;
    await daemon.process.kill();
    // The first alarm can be about a request that the kill interrupted.
    await checkReached('a daemon that is gone is told in red, with what to do', 30, async () => {
        const alarm = await watched.text('#alarms');
        return ['daemon', daemon.url, 'start'].every((words) => alarm.includes(words));
    });
    check('the title of the tab tells it too', (await watched.page.title()).includes('daemon'));
    await judgePages(dashboard, watched);
    const findings = await watched.axeFindings();
    check('axe finds nothing in the alarm', findings.length === 0, findings.join('; '));
    await watched.waitForText('#alarms', 'Miners are not served', 90);
    check('the sentence on top says it as well',
          (await watched.text('#verdict')).includes('not served'));
    await judgeConnect(watched);
    const ready = await httpAnswer(port, '/readyz');
    check('no safe work is told, and /readyz is a 503 with the reason',
          ready.status === 503 && ready.body.includes('daemon'), ready.body);
    await daemon.start();
    await waitFor('the alarms to go', 60, async () => (await watched.text('#alarms')) === '');
    check('the alarms go when the daemon is back', true);
    watched.judgeQuiet('the loss of a daemon');
}

async function judgeNode({ node }, watched) {
    await watched.page.evaluate(() => { globalThis.isSamePage = true; });
    await node.process.kill();
    await watched.waitForText('#alarms', 'Connection lost');
    checkEqual('the page says that it is not live', await watched.text('#live'), 'Connection lost');
    await node.start();
    await waitFor('the page to go on', 40, async () => (await watched.text('#live')) === 'Live');
    check('the page goes on by itself with the node',
          await watched.page.evaluate(() => globalThis.isSamePage === true));
    await watched.waitForText('#verdict', 'Working', 60);
    check('and shows its miners again', true);
    const others = watched.problems.filter((text) => !text.includes('net::ERR_'));
    check('the loss of the node breaks nothing', others.length === 0, others.join('; '));
}

await script('page_loss', async () => {
    const dashboard = new Dashboard();
    await dashboard.begin('page-loss');
    dashboard.startMiners();
    const browser = await launchBrowser();
    try {
        const watched = await WatchedPage.open(browser, dashboard.url);
        await watched.waitForText('#verdict', 'Working', 30);
        await part('the daemon', () => judgeDaemon(dashboard, watched));
        await part('the node', () => judgeNode(dashboard, watched));
    } finally {
        await browser.close();
    }
});
