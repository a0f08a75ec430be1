// The pages of an address that is absent, and of a pool that has been idle, in a real browser.
import { readPage } from './dashboard/estimates.mjs';
import { addressOf } from './lib/addresses.mjs';
import { WatchedPage, withBrowser } from './lib/browser.mjs';
import { WAIT_S, check, part, script, waitFor } from './lib/checks.mjs';
import { USUAL_DAY_S, setClock } from './lib/clock.mjs';
import { Scene } from './lib/devchain_scene.mjs';

const SECRET = '5ec2e7'.repeat(11).slice(0, 64);
const IDLE_S = 8 * 86400;

async function judgeAbsentMember(browser) {
    const flags = { secret: SECRET, rendezvous: 0, upnp: 0 };
    const scene = await Scene.begin('club', flags);
    const ana = await scene.connect('ana', 'p2wpkh');
    await ana.link();
    const friend = await scene.startPeer('friend', flags);
    await scene.waitForAgreement([scene.node, friend]);
    await waitFor('jobs for the pool at the friend', WAIT_S,
                  async () => (await friend.ask('status')).choice.jobs === 'pool');
    const ben = await scene.connect('ben', 'p2tr', { node: friend });
    for (let i = 0; i < 3; i++)
        await ben.link();
    await scene.waitForAgreement([scene.node, friend]);
    const watched = await WatchedPage.open(browser, scene.url);
    const page = `miner/${scene.address('p2tr')}`;
    await watched.goTo(page);
    await watched.waitForText('#verdict', 'another node');
    await friend.process.stop();
    await waitFor('the node to lose its peer', WAIT_S,
                  async () => (await scene.node.ask('status')).network.peers === 0);
    await watched.checkText('an absent member is not said to mine', '#verdict',
                            (text) => text.includes('Not mining'));
    const text = await readPage(watched, page, 'main .figures');
    check('it is promised no payment and no wait', !/payment\b|whole block|wait/.test(text), text);
    check('its credit is shown', text.includes('Credit in the pool'), text);
    await watched.close();
}

async function judgeIdlePool(browser) {
    const scene = await Scene.begin('idle', { rendezvous: 0, upnp: 0 });
    const [ana, ben] = [await scene.connect('ana', 'p2wpkh'), await scene.connect('ben', 'p2tr')];
    await scene.mine([ana, ben], 3);
    await ben.grain(); // no link credits it before the pause
    await Promise.all([scene.node.process.stop(), scene.daemon.process.stop()]);
    setClock(USUAL_DAY_S + IDLE_S);
    await scene.daemon.start();
    await scene.daemon.generate(70, addressOf(scene.daemon.chain, 'p2wpkh', 'outside').address);
    await scene.node.start();
    await scene.waitForAgreement([scene.node]);
    const watched = await WatchedPage.open(browser, scene.url);
    const page = `miner/${scene.address('p2tr')}`;
    const overview = await readPage(watched, '');
    check('an idle pool has no miners of the last day', !/Miners \d/.test(overview), overview);
    const standings = await readPage(watched, 'standings');
    check('and no hashrates of that day', !/H\/s/.test(standings), standings);
    const figures = await readPage(watched, page, 'main .figures');
    check('a stopped address has no odds', !/\de\+|wait|Per day/.test(figures), figures);

    const rig = await scene.connect('ana', 'p2wpkh');
    for (let i = 0; i < 2; i++)
        await rig.link();
    const { credited, now } = await scene.node.ask('address', { address: scene.address('p2tr') });
    check('a share that a new link credits keeps its own time',
          now - credited.last_share_at > IDLE_S - 3600, JSON.stringify(credited));
    const verdict = await readPage(watched, page, '#verdict');
    check('so its address is not said to mine', /Not mining.* [78] d /.test(verdict), verdict);
    await watched.close();
}

setClock(USUAL_DAY_S);
await script('absence', () => withBrowser(async (browser) => {
    await part('an absent member', () => judgeAbsentMember(browser));
    await part('an idle pool', () => judgeIdlePool(browser));
}));
