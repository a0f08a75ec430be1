// "Try it anyway" on a phone: a presumed limit gives a stock S19 solo jobs, an admin admits it to
// the pool, and undoes that in Settings.
import { addressOf } from '../lib/addresses.mjs';
import { shoalWithInput } from '../lib/api_client.mjs';
import { WatchedPage, withBrowser } from '../lib/browser.mjs';
import { check, checkEqual, script } from '../lib/checks.mjs';
import { Scene } from '../lib/devchain_scene.mjs';
import { signIn, submitCard } from '../lib/settings_steps.mjs';
import { judgeLook } from '../lib/setup.mjs';

const PASSWORD = 'a long enough password';
const AGENT = 'Antminer S19 XP/Fri Apr 12 <b>2024</b>';
const PAYEES = 16;
const SOLO_SIZE_MAX = 255; // bytes of a coinbase

async function beginCrowded() {
    const scene = await Scene.begin('tried');
    const rigs = await Promise.all(Array.from({ length: PAYEES }, (_, i) => scene.connect(
        '', 'p2tr', { user: addressOf(scene.daemon.chain, 'p2tr', `payee ${i}`).address })));
    await scene.mine(rigs, 2);
    while ((await scene.node.ask('template')).template.coinbase.outputs < PAYEES)
        await rigs[0].block();
    return scene;
}

async function isAdmitted(scene) {
    const { job } = await scene.connect('attic', 'p2wpkh', { agent: AGENT });
    return (job.coinbase1 + job.coinbase2).length / 2 > SOLO_SIZE_MAX;
}

await script('tried_device', () => withBrowser(async (browser) => {
    const scene = await beginCrowded();
    shoalWithInput(`${PASSWORD}\n`, 'account', 'add', 'ada', '--role', 'admin', '--data',
                   scene.node.data);
    check('the S19 mines solo', !await isAdmitted(scene));
    const watched = await WatchedPage.open(browser, scene.url);
    const button = (place) => watched.page.locator(place).getByRole('button', { name: 'Try it' });
    await watched.goTo('miners');
    await watched.resize(360);
    await watched.waitForText('#alarms', 'Jobs may be too large for a miner');
    await watched.waitForText('#refused', 'Sign in as an admin to try it anyway');
    checkEqual('a visitor has no button', await button('#refused').count(), 0);

    await watched.goTo('settings');
    await signIn(watched, 'ada', PASSWORD);
    await watched.goTo('miners');
    await watched.waitForText('#refused', AGENT);
    const top = async (id) => (await watched.page.locator(id).boundingBox()).y;
    check('the refusal comes before the workers', await top('#refused') < await top('#workers'));
    await judgeLook(watched, 'the refusal');
    await button('#refused').click();
    await button('dialog').click();
    await watched.waitForText('#refused', 'now tries this device');
    check('the button admits it', await isAdmitted(scene));

    await watched.goTo('settings/stratum-device-override');
    await watched.checkReached('Settings lists the model', async () =>
        await watched.page.locator('[name="agents"]').inputValue() === 'Antminer S19 XP');
    await judgeLook(watched, 'the card');
    await submitCard(watched, 'tried-devices', { agents: '' }, 'Save');
    check('without that line it mines solo again', !await isAdmitted(scene));
    watched.judgeQuiet('the trial');
}));
