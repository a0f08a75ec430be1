// The settings page: signing in, the view of each role, and the actions of operators and admins.
import { execFileSync } from 'node:child_process';
import { appendFileSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { shoalWithInput } from '../lib/api_client.mjs';
import { check, checkEqual, checkReached, part, WAIT_S } from '../lib/checks.mjs';
import { MockPool } from '../lib/mock_pool.mjs';
import { openSettings, submitCard } from '../lib/settings_steps.mjs';
import { judgeLook } from '../lib/setup.mjs';

const PASSWORD = 'a long enough password';
const SLOW_MS = 30000;

function addAccount(node, role) {
    const made = shoalWithInput(`${PASSWORD}\n`, 'account', 'add', role, '--role', role, '--data',
                                node.data);
    check(`the account ${role} is made`, made.code === 0, made.error);
}

function heading(watched, card) {
    return watched.page.locator(`#${card}-title`);
}

function focused(watched) {
    return watched.page.evaluate(() => document.activeElement.name);
}

async function fill(watched, card, values) {
    for (const [name, value] of Object.entries(values)) {
        const field = watched.page.locator(`#${card} [name="${name}"]`).last();
        if (await field.evaluate((element) => element.tagName) === 'SELECT')
            await field.selectOption(value);
        else
            await field.fill(value);
    }
}

async function press(watched, selector, label) {
    await watched.page.locator(selector).getByRole('button', { name: label, exact: true }).click();
}

// Presses a button and confirms the dialog; both buttons have the same label.
async function pressAndMean(watched, selector, label) {
    await press(watched, selector, label);
    await press(watched, 'dialog', label);
}

async function signIn(watched, name, password = PASSWORD, address = 'settings') {
    await watched.goTo(address);
    await fill(watched, 'session', { name, password });
    await press(watched, '#session', 'Sign in');
}

// An overloaded machine needs long to check a password.
async function judgeSlowSignIn(watched) {
    const { page } = watched;
    await page.evaluate(() => {
        const { fetch } = globalThis;
        const { timeout } = AbortSignal;
        AbortSignal.timeout = (ms) => Object.assign(timeout.call(AbortSignal, ms), { ms });
        globalThis.fetch = (path, options) => {
            if (options?.method === 'POST')
                globalThis.timeoutMs = options.signal.ms;
            return fetch(path, options);
        };
    });
    await signIn(watched, 'admin', PASSWORD, 'settings/fall-back');
    await watched.until('the focus in the card of the address', async () =>
        await focused(watched) === 'urls');
    check('the page would wait for the answer of a slow node',
          await page.evaluate(() => globalThis.timeoutMs) >= SLOW_MS);
}

async function judgeStranger(watched) {
    await watched.goTo('settings');
    await heading(watched, 'session').waitFor();
    for (const card of ['deeds', 'tokens', 'accounts', 'config', 'audit'])
        check(`a stranger sees nothing of “${card}”`, !await heading(watched, card).isVisible());
    await signIn(watched, 'admin', 'a wrong password');
    await watched.waitForText('#session .outcome', 'password');
    check('a wrong password is told, and not which part was wrong', true);
    watched.judgeQuiet('expected errors', /status of 401/);
}

// The session and a document of the viewer are being read at the moment of the sign-out.
async function judgeSignOut(watched) {
    const { page } = watched;
    const held = new Map();
    const pattern = /api\/v1\/(session|config)$/;
    const hold = (routed) => {
        const sent = routed.request();
        const isFirstRead = sent.method() === 'GET' && !held.has(sent.url());
        return isFirstRead ? held.set(sent.url(), sent) : routed.continue();
    };
    await page.route(pattern, hold);
    await watched.whileWhole(() => watched.until('reads of both', () => held.size === 2));
    await press(watched, '#session', 'Sign out');
    await page.locator('#session [name="password"]').waitFor();
    // The page's own time limit for a read is longer than this wait.
    await watched.checkReached('a sign-out gives up the reads under way', () =>
        [...held.values()].every((sent) => sent.failure() !== null));
    await page.unroute(pattern, hold);
    watched.judgeQuiet('a sign-out during reads');
}

async function judgeViewer(scene, watched) {
    await signIn(watched, 'viewer');
    await watched.waitForText('#session', 'Signed in as');
    await heading(watched, 'config').waitFor();
    check('the configuration is folded', !await watched.page.locator('#config').isVisible());
    await watched.unfold('config');
    await watched.waitForText('#config', 'log-format');
    check('a viewer sees it, and none of the deeds', !await heading(watched, 'deeds').isVisible());
    await watched.goTo('peers');
    await watched.waitForText('#dht', (await scene.node.ask('dht')).own.seed);
    check('the page Peers has the seed line that messages point to', true);
    await openSettings(watched);
    await fill(watched, 'tokens', { label: 'mine' });
    await press(watched, '#tokens', 'Create token');
    await watched.waitForText('#tokens table', 'mine');
    await press(watched, '#tokens', 'Revoke mine');
    await press(watched, 'dialog', 'Revoke');
    await watched.checkText('a viewer sees and revokes its own token', '#tokens',
                            (text) => text.includes('No tokens.'));
    checkEqual('the form is prefilled again',
               await watched.page.inputValue('#tokens [name="days"]'), '90');
    await fill(watched, 'tokens', { label: 'typed and left' });
    const left = () => watched.page.evaluate(() => [
        ...[...document.querySelectorAll('.outcome, td')].map((each) => each.textContent),
        ...[...document.querySelectorAll('[name="label"]')].map((each) => each.value)].join(''));
    check('the page has results and rows of the account', await left() !== '');
    await judgeSignOut(watched);
    // The form can appear just before the answer to the sign-out replaces the page.
    await watched.checkReached('none of them stays for the next one, not even hidden',
                               async () => await left() === '');
}

async function judgeOperator(watched) {
    await watched.goTo('peers');
    await watched.goTo('settings');
    await watched.resize(360);
    await heading(watched, 'audit').waitFor();
    const height = await watched.page.evaluate(() => document.documentElement.scrollHeight);
    check('an admin’s settings fill less than three screens of a phone', height < 1800, height);
    await judgeLook(watched, 'settings', ['dark', 'light']);
    await watched.resize(1280);
    await openSettings(watched);
    await press(watched, '#deeds', 'Reload configuration');
    await watched.waitForText('#deeds', 'Nothing has changed.');
    check('the configuration is read again', true);
    const level = () => watched.page.inputValue('#deeds [name="level"]');
    checkEqual('the list has the level of the node', await level(), 'debug');
    await fill(watched, 'deeds', { level: 'debug' });
    await press(watched, '#deeds', 'Set log level');
    await watched.waitForText('#deeds', 'Log level set.');
    checkEqual('and keeps the level that was set', await level(), 'debug');
    await fill(watched, 'deeds', { address: '192.0.2.77', seconds: '1 day', reason: 'a test' });
    await press(watched, '#deeds', 'Ban');
    await watched.waitForText('#deeds', 'Banned.');
    await watched.goTo('peers');
    await watched.waitForText('#bans', '192.0.2.77');
    check('a ban is in the list of bans', true);
    await press(watched, '#bans', 'End the ban 192.0.2.77');
    await press(watched, 'dialog', 'Cancel');
    await watched.waitForText('#bans', '192.0.2.77');
    check('a question that is answered with no changes nothing', true);
    await press(watched, '#bans', 'End the ban 192.0.2.77');
    await watched.page.route('**/peers/unban', async (route) => { // as with a full disk
        const response = await route.fetch();
        await route.fulfill({ response, json: { ...await response.json(), is_on_disk: false } });
    }, { times: 1 });
    await press(watched, 'dialog', 'End the ban');
    await heading(watched, 'bans').waitFor({ state: 'hidden' });
    check('a ban ends', true);
    await watched.checkText('an action that is not on the disk says so', 'dialog',
                            (text) => text.includes('not saved'));
    await press(watched, 'dialog', 'OK');
}

async function judgeMiners({ node, ana }, watched) {
    await watched.goTo('miners');
    await watched.unfold('miners');
    await watched.waitForText('#miners', 'ana');
    await press(watched, '#miners', 'Disconnect ana');
    await press(watched, 'dialog', 'Disconnect');
    await watched.until('the end of its connection', () => ana.connection.isClosed);
    check('a miner is disconnected', true);
    await ana.update();
    await press(watched, '#miners tr:has-text("ana")', 'Ban for an hour 127.0.0.1');
    await press(watched, 'dialog', 'Ban for an hour');
    await watched.waitForText('#bans', '127.0.0.1');
    checkEqual('miners are banned by their address', (await node.report('miners')).miners.length,
               0);
    await press(watched, '#bans', 'End the ban 127.0.0.1');
    await press(watched, 'dialog', 'End the ban');
    await heading(watched, 'bans').waitFor({ state: 'hidden' });
    await ana.update();
    await watched.waitForText('#miners', 'ana');
    check('and come back when the ban ends', true);
}

async function judgeReset(scene, watched) {
    const [ana, ben] = [scene.address('p2wpkh'), scene.address('p2tr')];
    const bestOf = async (path) => {
        const document = await (await fetch(`${scene.url}api/v1/${path}`)).json();
        return (document.worker ?? document).best_difficulty;
    };
    const unnamed = await scene.connect('', 'p2wpkh', { user: ana });
    await unnamed.grain();
    const reset = async (page, answer = 'Reset best share') => {
        await watched.goTo(`miner/${page}`);
        await press(watched, 'main', 'Reset best share');
        await press(watched, 'dialog', answer);
    };
    await watched.goTo(`miner/${ben}/ben`);
    await press(watched, 'main', 'Reset best share');
    await watched.checkText('the question names the worker', 'dialog',
                            (text) => text.includes('ben'));
    await press(watched, 'dialog', 'Cancel');
    await reset(ben, 'Cancel');
    await reset(`${ana}/`);
    await watched.checkText('an admin resets the best share of a worker', '.figures',
                            (text) => !text.includes('best share'));
    checkEqual('the page of the worker without a name lists only its own connection',
               await watched.page.locator('#miners tbody tr').count(), 1);
    check('other workers keep theirs, and Cancel resets nothing',
          await bestOf(`workers/${ana}?name=ana`) > 0 && await bestOf(`addresses/${ben}`) > 0);
    await reset(ana);
    await heading(watched, 'best').waitFor({ state: 'hidden' });
    await watched.waitForText('.deed', 'The best share is reset.');
    await watched.checkReached('and that of an address with its workers', async () =>
        await bestOf(`workers/${ana}?name=ana`) === null);
    watched.judgeQuiet('the resets');
    const spare = await scene.connect('spare', 'p2wpkh');
    await spare.grain();
    spare.connection.close();
    unnamed.connection.close();
    for (const name of ['', 'spare']) { // later parts count the absent workers
        const { workers } = await scene.node.report('workers');
        check(`the worker "${name}" stays until its own button is pressed`,
              workers.some((worker) => worker.name === name));
        await watched.goTo(`miner/${ana}/${name}`);
        await press(watched, 'main', `Remove ${name || 'this worker'}`);
        await press(watched, 'dialog', 'Remove');
        await watched.waitUntilAt('miner');
    }
    await watched.whileChanged((document, url) => {
        if (url.endsWith('/session'))
            document.role = 'operator';
    }, async () => {
        for (const page of [ben, `${ben}/ben`]) {
            await watched.goTo(`miner/${page}`);
            await watched.checkText('an operator is offered no reset', 'main',
                                    (text) => !text.includes('Reset best share'));
        }
    });
    // The page of the removed worker may have asked for it once more.
    watched.judgeQuiet('the removal', new RegExp(`status of 404.*/workers/${ana}(?!.*name=ana)`));
}

// Two addresses have a worker "twin", and the first attempt to remove one of them fails.
async function judgeRemoval(scene, watched) {
    const { page } = watched;
    const addresses = [scene.address('p2wpkh'), scene.address('p2tr')];
    for (const kind of ['p2wpkh', 'p2tr']) {
        const twin = await scene.connect('twin', kind);
        await twin.grain();
        twin.connection.close();
    }
    await watched.goTo('miners');
    await watched.checkText('namesakes have the ends of their addresses', '#workers', (text) =>
        addresses.every((address) => text.includes(`twin (…${address.slice(-6)})`)));
    await watched.page.evaluate(() => localStorage.removeItem('address')); // the whole node
    const { best_shares: best } = await scene.node.ask('activity');
    checkEqual('a best share of the node has its address',
               best.find(({ worker }) => worker === 'ben').address, addresses[1]);
    await watched.whileChanged(({ best_shares: shares = [] }) =>
        shares.forEach((share) => { share.worker = 'twin'; }), async () => {
        await watched.goTo('');
        await watched.checkText('and so have namesakes in Best shares', '#best', (text) =>
            best.every(({ address }) => text.includes(`twin (…${address.slice(-6)})`)));
    });
    await watched.goTo('miners');
    await watched.resize(320);
    const name = page.locator('#workers .worker-name').first();
    check('a narrow phone has room for a name', (await name.boundingBox()).width > 200);
    await watched.resize(1280);
    await page.evaluate(() => { location.hash = '#/miners?search=twin'; });
    await watched.until('the search', async () => await page.inputValue('[type="search"]') !== '');
    await page.click('#pages a[href="#/miners"]');
    await watched.checkReached('the tab empties the search', async () =>
        await page.inputValue('[type="search"]') === '');
    await watched.goTo(`miner/${addresses[0]}`);
    // Since the reset, the address has no other share.
    await watched.until('the best share', () => heading(watched, 'best').isVisible());
    await page.route('**/workers/remove', (route) => route.abort(), { times: 1 });
    for (const [i, address] of [addresses[0], ...addresses].entries()) {
        await watched.goTo(`miner/${address}/twin`);
        await press(watched, 'main', 'Remove twin');
        check('the question has the address', (await watched.text('dialog')).includes(address));
        await press(watched, 'dialog', 'Remove');
        if (i > 0) {
            await watched.waitUntilAt('miner');
            continue;
        }
        await page.locator('.page > .outcome[data-tone="bad"]').waitFor();
        check('a failed removal stays on its page', page.url().endsWith('/twin'));
    }
    await watched.goTo(`miner/${addresses[0]}`);
    await watched.checkReached('a removed worker has no best share', () =>
        heading(watched, 'best').isHidden());
    watched.judgeQuiet('the removals', /net::ERR_|status of 404.*name=twin/);
}

async function judgeDrain(watched) {
    await openSettings(watched);
    check('a serving node does not offer to serve again',
          !(await watched.text('#deeds')).includes('Serve miners again'));
    await pressAndMean(watched, '#deeds', 'Stop serving miners');
    await watched.waitForText('#alarms', 'Drained by the operator');
    check('a drained node says so on top of every page', true);
    await press(watched, '#deeds', 'Serve miners again');
    await watched.until('the banner to go', async () =>
        !(await watched.text('#alarms')).includes('rained'));
    check('and takes miners again', true);
}

async function judgeTokens(scene, watched) {
    await fill(watched, 'tokens', { label: 'a <b>test</b>', role: 'viewer', days: '1' });
    await press(watched, '#tokens', 'Create token');
    await watched.waitForText('#tokens', 'shoal_');
    const [token] = /shoal_\w+/.exec(await watched.text('#tokens'));
    await watched.waitForText('#tokens table', 'a <b>test</b>');
    check('a token is made, shown once, and its label is text', true);
    const ask = () => fetch(`${scene.url}api/v1/config`,
                            { headers: { authorization: `Bearer ${token}` } });
    checkEqual('it opens what its role may see', (await ask()).status, 200);
    await press(watched, '#tokens', 'Revoke a <b>test</b>');
    await press(watched, 'dialog', 'Revoke');
    await watched.waitForText('#tokens', 'No tokens.');
    checkEqual('and nothing once it is revoked', (await ask()).status, 401);
}

// The forms of other kinds are hidden.
async function addReceiver(watched, kind, values, outcome = 'Added.') {
    await watched.page.locator('#receiver-kind').selectOption(kind);
    for (const [name, value] of Object.entries(values))
        await watched.page.locator(`#notifications form:visible [name="${name}"]`).fill(value);
    await watched.page.locator('#notifications form:visible button').click();
    await watched.until(`"${outcome}"`, async () =>
        (await watched.text('#notifications form:visible .outcome')).includes(outcome));
}

// An HTTP server that accepts every message: { port, messages }.
async function listen() {
    const messages = [];
    const server = createServer(async (request, reply) => {
        messages.push({ ...JSON.parse(Buffer.concat(await request.toArray())), url: request.url });
        reply.end('{}');
    });
    await new Promise((done) => { server.listen(0, '127.0.0.1', done); });
    return { port: server.address().port, messages };
}

async function judgeNotifications(scene, watched) {
    const receiver = await listen();
    const server = `http://127.0.0.1:${receiver.port}`;
    const offered = () => watched.page.locator('#notifications [name="topic"]').inputValue();
    const first = await offered();
    await watched.page.reload();
    await openSettings(watched);
    check('the form offers a long topic, and another one at each visit',
          first.length >= 20 && await offered() !== first, first);
    await addReceiver(watched, 'ntfy', { topic: 'my rigs', server }, 'has no topic of');
    watched.judgeQuiet('the refused topic', /status of 400/);
    await addReceiver(watched, 'ntfy', { topic: 'rigs ', server, click: 'http://nas/' });
    await watched.waitForText('#notifications table', 'ntfy, 127.0.0.1');
    check('after a use, it offers a new topic', /^shoal-.{20,}/.test(await offered()));
    await addReceiver(watched, 'ntfy', { topic: 'rigs', server, click: 'http://nas/' }, 'already');
    await addReceiver(watched, 'ntfy', { topic: 'my-barn', server });
    const [, id] = /id is (\w+)/.exec(await watched.text('#notifications form:visible .outcome'));
    await press(watched, '#notifications', `Remove ntfy, 127.0.0.1:${receiver.port} (${id})`);
    check('two topics on one server differ', (await watched.text('dialog')).includes(id));
    await press(watched, 'dialog', 'Remove');
    await addReceiver(watched, 'Mattermost', { url: `${server}/town-square` }, 'not a webhook URL');
    watched.judgeQuiet('the refused URL', /status of 400/);
    await press(watched, '#notifications', `Send test ntfy, 127.0.0.1:${receiver.port}`);
    await watched.waitForText('#notifications', 'accepted (HTTP 200)');
    check('a test message arrives, and the page shows the answer',
          receiver.messages.some(({ topic, click }) =>
              topic === 'rigs' && click === 'http://nas/'));
    await press(watched, '#notifications', `Remove ntfy, 127.0.0.1:${receiver.port}`);
    await press(watched, 'dialog', 'Remove');
    await watched.waitForText('#notifications', 'No receivers.');
    await addReceiver(watched, 'Gotify', { server: `${server}/#/applications`, token: 'A1 ' });
    await press(watched, '#notifications', `Send test Gotify, 127.0.0.1:${receiver.port}`);
    await watched.waitForText('#notifications', 'accepted (HTTP 200)');
    const { url } = await watched.until('the message', () =>
        receiver.messages.find(({ extras }) => extras));
    checkEqual('Gotify gets its message, from the address of one of its pages', url,
               '/message?token=A1');
    await addReceiver(watched, 'ntfy server for owners', { server });
    await watched.goTo(`miner/${scene.address('p2wpkh')}`);
    await watched.waitForText('#workers', `${server}/shoal-`);
    check('the page of an address shows its topic', true);
    await openSettings(watched);
}

async function judgeAccounts(scene, watched) {
    await fill(watched, 'accounts', { name: 'third', role: 'viewer', password: PASSWORD });
    await press(watched, '#accounts', 'Add account');
    await watched.waitForText('#accounts table', 'third');
    appendFileSync(join(scene.node.data, 'audit.log'), '{"number":1000000}\n');
    await press(watched, '#accounts', 'Remove third');
    await press(watched, 'dialog', 'Remove');
    await watched.until('the account to go', async () =>
        !(await watched.text('#accounts table')).includes('third'));
    check('an account is made and removed', true);
    await watched.waitForText('#audit', 'accounts/remove');
    await watched.waitForText('#audit', 'notifications/add');
    check('all of it is in the audit log', true);
    await watched.waitForText('#audit', 'unknown');
    check('the page shows a damaged entry of the audit log', true);
    const asked = [];
    const note = (sent) => asked.push(new URL(sent.url()).pathname.split('/').at(-1));
    watched.page.on('request', note);
    await checkReached('the open page requests nothing but changes', WAIT_S, () =>
        asked.slice(-4).join() === 'changes,changes,changes,changes');
    watched.page.off('request', note);
    addAccount(scene.node, 'operator');
    await watched.checkText('and still shows a change from elsewhere', '#accounts table',
                            (text) => text.includes('operator'));
}

// The node's daemon and pool come from flags.
async function judgeCards(watched) {
    for (const [name, card] of [['notifications', 'notifications'], ['backup', 'backup'],
                                ['stratum-address', 'set-hosts']]) {
        await watched.goTo(`settings/${name}`);
        await watched.page.locator(`#${card} :focus`).waitFor();
    }
    for (const [address, field] of [['ports/peer_public', 'peer_public'], ['devices', 'devices'],
                                    ['secret', 'private'], ['rendezvous', 'rendezvous']]) {
        await watched.goTo(`settings/${address}`);
        await watched.until(`the focus in ${field}`, async () => await focused(watched) === field);
    }
    await watched.goTo('settings/daemon');
    await watched.waitForText('#set-daemon', 'started with the flag --daemon');
    check('a value of a flag cannot be edited',
          await watched.page.locator('#set-daemon [name="url"]').isDisabled());
    const refusal = await submitCard(watched, 'prices', { coin_price: 'much' }, 'Save');
    check('a wrong value is refused, and its field gets the focus',
          refusal.includes('not a number') && await focused(watched) === 'coin_price');
    check('a card tests without saving',
          (await submitCard(watched, 'prices', { coin_price: '' }, 'Test')).includes('Nothing is'));
    await watched.page.route('**/settings/hosts', async (route) => { // as with a full disk
        const response = await route.fetch();
        await route.fulfill({ response, json: { ...await response.json(), is_on_disk: false } });
    }, { times: 1 });
    check('and saves', (await submitCard(watched, 'hosts', { http_hosts: '' }, 'Save'))
        .startsWith('Saved.'));
    await watched.checkText('a setting that is not on the disk says so', 'dialog',
                            (text) => text.includes('not saved'));
    await press(watched, 'dialog', 'OK');
    await watched.unfold('backup');
    const [download] = await Promise.all([watched.page.waitForEvent('download'),
                                          watched.page.locator('#backup a').click()]);
    check('a backup is downloaded to its end',
          execFileSync('tar', ['tf', await download.path()]).includes('shoal-backup/backup.json'));
    await judgeReport(watched);
    watched.judgeQuiet('the wrong value', /status of 400/);
    await openSettings(watched);
}

async function judgeSaveWithProblem(node, watched) {
    const { page } = watched;
    const shows = (name, value) => async () =>
        await page.inputValue(`#set-prices-${name}`) === value;
    await page.route('**/settings/prices', (route) => route.fulfill({ json: {
        result: '', is_saved: true, restarts: false, problem: 'a reason' } }), { times: 1 });
    await submitCard(watched, 'prices', { currency: 'USD' }, 'Save');
    await node.ask('settings/prices', { mode: 'save', power_price: '0.4' });
    await watched.checkReached('after a save that is not in force, other fields follow the node',
                               shows('power_price', '0.4'));
    check('the saved field keeps its value', await shows('currency', 'USD')());
    await node.ask('settings/prices', { mode: 'save', currency: 'GBP' });
    await watched.checkReached('until the node’s changes', shows('currency', 'GBP'));
}

async function judgeSaves({ node }, watched) {
    const { page } = watched;
    const valueOf = async (key) =>
        (await node.ask('config')).values.find(({ name }) => name === key).value;
    const held = [];
    const hold = (route) => held.push(route);
    await page.route('**/v1/config', hold);
    await watched.whileWhole(async () => {
        await submitCard(watched, 'prices', { currency: 'EUR' }, 'Save');
        await submitCard(watched, 'prices', { power_price: '0.3' }, 'Save');
    });
    checkEqual('a second save keeps the first, however old the page’s documents are',
               await valueOf('currency'), 'EUR');
    await Promise.all(held.map((route) => route.continue()));
    await page.unroute('**/v1/config', hold);
    await node.ask('settings/prices', { mode: 'save', currency: 'CHF' });
    await watched.checkReached('later, the fields follow the node again', async () =>
        await page.inputValue('#set-prices-currency') === 'CHF');
    await judgeSaveWithProblem(node, watched);
    const refusal = await submitCard(watched, 'prices', { temperature_limit: '70' }, 'Test');
    check('a refusal names the field', refusal.startsWith('Temperature limit'), refusal);
    const [first, second] = await Promise.all([1, 2].map(() => new MockPool({}).listen()));
    const save = (pool, values) => submitCard(watched, 'fall-back',
        { urls: pool === null ? '' : `127.0.0.1:${pool.port}`, ...values }, 'Save');
    await save(first, { user: 'ada', password: 'secret' });
    await watched.until('the switch', () => page.isVisible('#set-fall-back-no_password'));
    await save(second, { no_password: '1' });
    checkEqual('a password is removed by its switch', await valueOf('upstream-password'), '');
    await node.ask('settings/fall-back', { mode: 'save', password: 'secret' });
    await save(null);
    checkEqual('and with the last pool', await valueOf('upstream-password'), '');
    await Promise.all([first.close(), second.close()]);
    await fill(watched, 'session', { old: 'not the password', password: PASSWORD });
    await press(watched, '#session', 'Change password');
    await watched.checkText('so does the refusal of a form', '#session',
                            (text) => text.includes('Current password: this is not'));
    watched.judgeQuiet('the refusals', /status of 40[03]/);
}

async function judgeReport(watched) {
    const card = watched.page.locator('#report');
    const saved = async (name) => {
        const [download] = await Promise.all([watched.page.waitForEvent('download'),
                                              card.getByRole('button', { name }).click()]);
        return readFileSync(await download.path(), 'utf8');
    };
    await watched.unfold('report');
    await card.locator('[name="device"]').fill('192.168.77.5');
    await card.getByRole('button', { name: 'Start recording' }).click();
    await watched.waitForText('#report', 'restart the device');
    check('the report has the recorded device as a label',
          (await saved('Download report')).includes('Recording of <private-ipv4-'));
    check('the private recording names it',
          /^PRIVATE[^]*192\.168\.77\.5/.test(await saved('Download private recording')));
}

async function judgeSignedInLooks(watched) {
    for (const name of ['settings', 'peers', 'miners']) {
        await (name === 'settings' ? openSettings(watched) : watched.goTo(name));
        for (const width of [360, 1280]) {
            const what = `“${name}” of an admin, ${width} pixels`;
            await watched.resize(width);
            const wide = await watched.tooWide();
            check(`${what}: nothing sticks out`, wide.length === 0, wide.slice(0, 5).join(' '));
            await watched.judgeAccess(what);
        }
    }
}

// A node that requires signing in.
export async function judgeClosed({ node }, watched) {
    await node.process.kill();
    node.flags['http-public'] = 0;
    await node.start();
    await watched.page.reload();
    await watched.waitForText('#notices', 'Sign in to see this node');
    check('a node that is not public asks who one is', true);
    await signIn(watched, 'viewer');
    await watched.waitForText('#session', 'Signed in as');
    await watched.goTo('');
    await watched.waitForText('#pool', 'block');
    check('and shows itself to whoever may see it', true);
    watched.judgeQuiet('the restart', /status of 401|net::ERR_/);
}

export async function judgeSettings(scene, watched) {
    addAccount(scene.node, 'admin');
    addAccount(scene.node, 'viewer');
    await part('a stranger', () => judgeStranger(watched));
    await part('a viewer', () => judgeViewer(scene, watched));
    await part('a slow node', () => judgeSlowSignIn(watched));
    await part('an operator', () => judgeOperator(watched));
    await part('miners', () => judgeMiners(scene, watched));
    await part('the best share', () => judgeReset(scene, watched));
    await part('a removal', () => judgeRemoval(scene, watched));
    await part('draining', () => judgeDrain(watched));
    await scene.mine([scene.ana, scene.ben], 1);
    await part('tokens', () => judgeTokens(scene, watched));
    await part('notifications', () => judgeNotifications(scene, watched));
    await part('accounts', () => judgeAccounts(scene, watched));
    await part('cards', () => judgeCards(watched));
    await part('saves', () => judgeSaves(scene, watched));
    await part('looks', () => judgeSignedInLooks(watched));
}
