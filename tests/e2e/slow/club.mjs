// A club by browser alone, on phones, with the defaults of the setup. Its founder is behind a
// router, on a machine whose ports 8080 and 3333 are taken. A friend behind another router, without
// a daemon, pastes the invitation and mines. The only command is "shoal status".
import { createHmac } from 'node:crypto';
import { join } from 'node:path';
import { addressOf } from '../lib/addresses.mjs';
import { withBrowser } from '../lib/browser.mjs';
import { reversed } from '../lib/bytes.mjs';
import { judgeStep, openPhone } from '../lib/calm_phone.mjs';
import { WAIT_S, check, checkEqual, checkReached, script, skip, waitFor } from '../lib/checks.mjs';
import { fillConnect, waitForMiner } from '../lib/connect.mjs';
import { Litecoind, activateMweb } from '../lib/daemons.mjs';
import { startDht } from '../lib/mainline.mjs';
import { MEET_S, Member } from '../lib/member.mjs';
import { folder } from '../lib/processes.mjs';
import { enterInternet } from '../lib/routers.mjs';
import { submitCard } from '../lib/settings_steps.mjs';
import { choosePool, enterCode, finish, judgeLook, startNode, toScreen } from '../lib/setup.mjs';
import { StratumMiner } from '../lib/stratum.mjs';

const RPC = { port: 19443, user: 'club', password: 'the password of the daemon' };
// Nearly the greatest depth of a new pool's anchor, which here is block 0.
const BLOCKS = 2150;
const { address } = addressOf('litecoin-regtest', 'p2wpkh', 'friend');

const reason = await enterInternet(import.meta.filename);

async function growChain({ rpc }) {
    // Blocks that are made at once would run ahead of the clock.
    await rpc.call('setmocktime', Math.floor(Date.now() / 1000) - 3600);
    await rpc.call('createwallet', '');
    await activateMweb(rpc, await rpc.call('getnewaddress'), 10);
    await rpc.call('unloadwallet', '');
    await rpc.call('generatetoaddress', BLOCKS - await rpc.call('getblockcount'),
                   addressOf('litecoin-regtest', 'p2wpkh', 'x').address);
    await rpc.call('setmocktime', 0);
}

async function begin(browser, member, choice) {
    member.start();
    const { url, code } = await member.setupPage();
    member.watched = await openPhone(browser, url, member);
    await enterCode(member.watched, code);
    await choosePool(member.watched, choice, 'antminer-l');
}

async function found(founder) {
    const { watched, watched: { page } } = founder;
    checkEqual('the setup takes the next free port', new URL(page.url()).port, '8081');
    await page.fill('#pool_name', 'Garden club');
    await judgeStep(watched, 'club-01-name');
    await toScreen(watched, 'work');
    await watched.unfold('ports');
    await watched.waitForText('#ports', 'Port 3333 is in use. Port 3334 is free.');
    await page.fill('#user', RPC.user);
    await page.fill('#password', RPC.password);
    await page.fill('#hashrate', '1 kH/s');
    await watched.waitForText('#odds', 'This pool finds one block');
    await judgeStep(watched, 'club-02-full-node');
    await startNode(watched);
    await page.locator('#invitation-title').waitFor();
    await watched.unfold('invitation');
    await watched.waitForText('#invitation', 'send it like a password');
    await judgeStep(watched, 'club-03-invitation');
    const status = await founder.status();
    check('the node keeps both ports, and “shoal status” shows them',
          status.includes(':8081') && status.includes(':3334'), status);
    return watched.text('#invitation-text');
}

async function joinClub({ watched }, invitation) {
    await watched.page.fill('#invitation', invitation);
    await watched.waitForText('#pool .outcome', 'Invitation to the private pool “garden-club”');
    await judgeStep(watched, 'club-04-pasted');
    await toScreen(watched, 'work');
    await judgeStep(watched, 'club-05-no-full-node');
    await finish(watched);
    await watched.waitForText('#steps', 'This takes up to');
    await judgeStep(watched, 'club-06-searching');
    await checkReached('the friend joins the private pool, and miners can connect', MEET_S,
        async () => /can connect.*has joined/s.test(await watched.text('#steps')));
}

// On regtest, each share is a block.
async function mine({ watched, home }, daemon) {
    await fillConnect(watched, { address });
    await home.borrow(3333);
    const miner = new StratumMiner(3333, { user: `${address}.miner1`, algorithm: 'scrypt' });
    await miner.connect();
    await waitFor('a job', WAIT_S, () => miner.job !== null);
    const { id } = await miner.find();
    await waitForMiner(watched, 'The first share is accepted');
    await judgeStep(watched, 'club-07-first-share');
    await checkReached('the founder’s daemon has the block, which pays the friend', WAIT_S,
        async () => (await daemon.rpc.call('getblock', reversed(id), 2)).tx[0].vout.some(
            ({ value, scriptPubKey }) => value > 0 && scriptPubKey.addresses[0] === address));
    await watched.page.click('#dashboard');
    await watched.page.click('#all-steps');
    await watched.waitForText('#checklist', 'Mining in this pool');
    await judgeStep(watched, 'club-08-friend');
}

async function setLending({ watched }, isOn) {
    await submitCard(watched, 'templates', { lend: isOn ? '1' : '0' }, 'Save');
    await watched.waitForText('#set-templates', isOn ? 'The node lends' : 'does not lend');
}

async function judgeSwitch(founder, friend) {
    await founder.watched.goTo('settings/templates');
    await setLending(founder, false);
    await founder.watched.goTo('');
    await founder.watched.waitForText('#alarms', 'A member needs your templates');
    await judgeStep(founder.watched, 'club-10-founder-is-told');
    await checkReached('the friend’s message names the switch', 2 * WAIT_S, async () =>
        (await friend.watched.page.textContent('#alarms')).includes('whether lending is on'));
    await friend.watched.page.locator('#alarms summary').first().click();
    await judgeLook(friend.watched, 'club-11-friend-is-told', ['dark', 'light']);
    await founder.watched.page.getByRole('link', { name: 'Turn on lending' }).click();
    await setLending(founder, true);
    await checkReached('the friend has work again', WAIT_S, async () =>
        (await friend.ask('status')).borrowing.source === 'trusted');
}

await script('club', async () => {
    if (reason !== '')
        return skip('a club behind routers', reason);
    const hash = createHmac('sha256', 'salt').update(RPC.password).digest('hex');
    const daemon =
        await Litecoind.make('litecoind', [`-rpcauth=${RPC.user}:salt$${hash}`], RPC.port);
    const [dht] = await Promise.all([startDht(), daemon.start()]);
    await growChain(daemon);
    const founder = await Member.install({ name: 'founder', suite: 'bookworm', dht });
    const friend = await Member.install({ name: 'friend', suite: 'trixie', dht });
    await founder.home.lend(RPC.port);
    for (const taken of [8080, 3333])
        await founder.home.startRelay(taken, join(folder('founder'), 'nowhere'));
    return withBrowser(async (browser) => {
        await begin(browser, founder, 'new');
        const invitation = await found(founder);
        await begin(browser, friend, 'invitation');
        await joinClub(friend, invitation);
        await mine(friend, daemon);
        checkEqual('the founder has the friend as a peer',
                   (await founder.ask('status')).network.peers, 1);
        await founder.watched.page.click('#dashboard');
        await founder.watched.waitUntilAt('');
        await judgeStep(founder.watched, 'club-09-founder');
        await judgeSwitch(founder, friend);
    });
});
