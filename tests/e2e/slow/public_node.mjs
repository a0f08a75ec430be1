// A public node in the browser: its operator turns it on, a guest finds it on the pool's page of
// another node, mines there, and checks its hashrate and income at that other node.
import { shoalWithInput } from '../lib/api_client.mjs';
import { WatchedPage, withBrowser } from '../lib/browser.mjs';
import { check, part, script, WAIT_S, waitFor } from '../lib/checks.mjs';
import { MergedScene } from '../lib/devchain_scene.mjs';
import { freePort } from '../lib/processes.mjs';
import { Rig } from '../lib/rig.mjs';
import { signIn, submitCard } from '../lib/settings_steps.mjs';
import { judgeLook } from '../lib/setup.mjs';

const PASSWORD = 'a long enough password';
const LINKS = 12;

async function look(watched, what) {
    for (const width of [360, 1280]) {
        await watched.resize(width);
        await judgeLook(watched, `${what} at ${width}`);
    }
}

async function turnOn(watched, server) {
    shoalWithInput(`${PASSWORD}\n`, 'account', 'add', 'ada', '--role', 'admin', '--data',
                   server.data);
    await watched.goTo('settings/stratum-public');
    await signIn(watched, 'ada', PASSWORD);
    await watched.waitForText('#set-public', 'Miners then use stratum+tcp://127.0.0.1:');
    const card = await watched.text('details:has(#set-public)');
    check('the card says what it exposes', card.includes('show your IP address'), card);
    await look(watched, 'the card');
    const result = await submitCard(watched, 'public', { public: '1' }, 'Save');
    check('the switch is saved', result.includes('The node restarts now'), result);
}

async function mineAsGuest(watched, scene, server) {
    await watched.goTo('pool');
    await watched.waitForText('#public-nodes', 'seen at this address');
    const text = await watched.text('#public-nodes');
    check('the list names the risk', text.includes('credit your work to itself'), text);
    await look(watched, 'the list');
    await waitFor('jobs for the pool at the public node', WAIT_S,
                  async () => (await server.ask('status')).choice.jobs === 'pool');
    const rig = await Rig.connect(server, scene.pool, {
        port: Number(/stratum\+tcp:\/\/127\.0\.0\.1:(\d+)/.exec(text)[1]),
        user: `${scene.address('p2wpkh')}.guest`, password: `doge=${scene.auxAddress('guest')}` });
    for (let i = 0; i < LINKS; i++)
        await rig.block();
}

async function checkAtAnotherNode(watched, scene) {
    await watched.goTo(`miner/${scene.address('p2wpkh')}`);
    await watched.waitForText('#verdict', 'Recent work at another node');
    await watched.waitForText('.figures', `from ${LINKS}\u00a0recorded shares`);
    const next = await watched.page.locator('.figure', { hasText: 'Next payment' }).innerText();
    check('the page has the payment in both coins', /\d coins[^]*\d aux coins/.test(next), next);
    check('and no income from a hashrate of seconds', !/Per day/.test(await watched.text('main')));
    await look(watched, 'the address');
}

await script('public_node', () => withBrowser(async (browser) => {
    const scene = await MergedScene.begin('public');
    const [http, peer] = [await freePort(), await freePort()];
    const server = await scene.startPeer('server', {
        'aux-daemon': scene.auxDaemon.url, 'http-listen': `127.0.0.1:${http}`,
        'peer-listen': `127.0.0.1:${peer}`, 'peer-public': '127.0.0.1' });
    const operator = await WatchedPage.open(browser, `http://127.0.0.1:${http}/`);
    await part('the switch', () => turnOn(operator, server));
    await operator.close();
    const guest = await WatchedPage.open(browser, scene.url);
    await part('the list', () => mineAsGuest(guest, scene, server));
    await part('the check', () => checkAtAnotherNode(guest, scene));
    guest.judgeQuiet('the pages of a guest');
}));
