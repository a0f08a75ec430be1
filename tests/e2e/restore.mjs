// Backup and restore with real processes: earlier releases, a full disk, a killed restore, and a
// restore in the browser. The program bin/shoal of the build may be a link to an installed one.
import { createHash } from 'node:crypto';
import { chmodSync, cpSync, existsSync, mkdirSync, readFileSync, readdirSync, renameSync, statSync,
         symlinkSync, truncateSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { shoalWithInput } from './lib/api_client.mjs';
import { WatchedPage, withBrowser } from './lib/browser.mjs';
import { Scene } from './lib/devchain_scene.mjs';
import { BIN, Process, TOP, folder, freePort, runCommand, strerror } from './lib/processes.mjs';
import { signIn } from './lib/settings_steps.mjs';
import { ADMIN_PASSWORD, PHONE, codeInLog } from './lib/setup.mjs';
import { Node, readPoolFile, shoal } from './lib/shoal.mjs';
import { SmallDisk } from './lib/small_disk.mjs';
import { WAIT_S, check, checkEqual, part, script, skip, waitFor } from './lib/checks.mjs';

const RELEASED = join(TOP, 'tests/released/7abf79fc/data');
const OTHER = join(TOP, 'tests/released/7ad9790/data');
// What 7ad9790 answers to a command that it lacks (node/report/report.c there).
const NO_SUCH_COMMAND = {
    error: 'there is no such command; there are: status, miners, addresses, address, shares, ' +
           'share, blocks, block, payouts, payouts_history, luck, hashrate, template, credits, ' +
           'loose, daemons, links, link, peers, dht, chain, standings, teams, team, milestones, ' +
           'routes, config',
};
const PAGE_SIZE = 4096; // of the released stores
const RENAMES = '?rename,?renameat,?renameat2';
// For strace. The journal takes one rename, each old file one; the new files follow.
const KILL_IN_RESTORE = ['-o', '/dev/null', '-e', `trace=${RENAMES}`,
                         '-e', `inject=${RENAMES}:signal=KILL:when=16`];

/** @param {string} path @returns {string} names and hashes of the files, without locks */
function contentOf(path) {
    return readdirSync(path).filter((name) => !name.endsWith('.lock')).sort().map((name) => {
        const inner = join(path, name);
        return statSync(inner).isDirectory() ? contentOf(inner)
            : `${name} ${createHash('sha256').update(readFileSync(inner)).digest('hex')}\n`;
    }).join('');
}

/** @param {string} path @returns {string} that path, now the data directory of another node */
function fillData(path) {
    cpSync(join(OTHER, 'node'), path, { recursive: true });
    return path;
}

/** @param {string} name @returns {Promise<string>} a backup as 7abf79fc writes it */
async function earlierBackup(name) {
    const path = folder(name), pool = join(RELEASED, 'pool');
    cpSync(join(RELEASED, 'node'), path, { recursive: true });
    cpSync(pool, join(path, 'pool'));
    writeFileSync(join(path, 'setup.conf'), 'upnp = 0\ndaemon = http://127.0.0.1:1\n');
    writeFileSync(join(path, 'backup.json'), JSON.stringify({
        document: 'backup', now: 1798237429, version: '0.1.0', schema: 1,
        pool: readPoolFile(pool).name,
        pool_id: /[0-9a-f]{64}/.exec((await shoal('pool', 'check', pool)).out)?.[0],
        directory: '/var/backups/shoal',
        store_bytes: statSync(join(path, 'chain/store.mdb')).size }));
    return path;
}

// Flips a bit wherever the store has these bytes.
/** @param {Buffer} store @param {Buffer} mark */
function flipAll(store, mark) {
    for (let at = 0; (at = store.indexOf(mark, at)) >= 0;)
        store[at] ^= 1;
}

async function judgeEarlierStore() {
    const { links } = JSON.parse(readFileSync(join(RELEASED, '../expected.json'), 'utf8'));
    const damages = {
        'zeros at its end': (/** @type {Buffer} */ store) => store.fill(0, store.length / 2),
        'a flipped bit in a share': (/** @type {Buffer} */ store) =>
            flipAll(store, Buffer.from(links[10].id, 'hex')),
    };
    const data = fillData(folder('damaged-data')), before = contentOf(data);
    for (const [what, damage] of Object.entries(damages)) {
        const backup = await earlierBackup('damaged'), path = join(backup, 'chain/store.mdb');
        const store = readFileSync(path);
        damage(store);
        writeFileSync(path, store);
        const { code, error } = await shoal('restore', backup, '--data', data, '--replace');
        check(`an earlier store with ${what} is refused`,
              code === 1 && error.includes('store.mdb" is damaged'), error);
        check('data and backup stay',
              contentOf(data) === before && store.equals(readFileSync(path)));
    }
}

async function judgeFirstRelease() {
    const data = fillData(folder('first')), backup = join(folder('first-backup'), 'saved');
    const status = { document: 'status', version: '0.1.0' };
    const server = createServer((socket) => socket.on('error', () => {}).on('data', (line) =>
        socket.write(`${JSON.stringify(line.includes('"status"') ? status : NO_SUCH_COMMAND)}\n`)));
    await new Promise((done) => server.listen(join(data, 'control.sock'), () => done(null)));
    const { code, error } = await shoal('backup', backup, '--data', data);
    server.close();
    check('a backup of a running 7ad9790 says to stop it first',
          code === 1 && error.includes('node is stopped') && !existsSync(backup), error);
}

// The data directory is a link to a mount point.
async function judgeFullDisk() {
    const disk = SmallDisk.make('restore', 2);
    if (disk.problem !== '') {
        skip('a restore to a full disk', disk.problem);
        return;
    }
    const backup = await earlierBackup('full'), data = join(folder('full-link'), 'data');
    symlinkSync(fillData(disk.path), data);
    writeFileSync(disk.filler, Buffer.alloc(1300 << 10)); // room for the small files only
    const before = contentOf(data);
    const full = await shoal('restore', backup, '--data', data, '--replace');
    check('a restore to a full disk fails',
          full.code === 1 && full.error.includes(strerror('ENOSPC')), full.error);
    checkEqual('the data stays', contentOf(data), before);
    disk.empty();
    const { code, error } = await shoal('restore', backup, '--data', data, '--replace');
    check('it succeeds once there is room', code === 0, error);
    check('the store is that of the backup', readFileSync(join(data, 'chain/store.mdb'))
        .equals(readFileSync(join(backup, 'chain/store.mdb'))));
    disk.remove();
}

async function judgeReadOnlyDisk() {
    const disk = SmallDisk.make('read-only', 2);
    if (disk.problem !== '') {
        skip('a backup of a read-only disk', disk.problem);
        return;
    }
    const path = join(fillData(disk.path), 'chain/store.mdb');
    const { links } = JSON.parse(readFileSync(join(OTHER, '../expected.json'), 'utf8'));
    const store = readFileSync(path), mark = Buffer.from(links[10].id, 'hex');
    for (let at = 0; (at = store.indexOf(mark, at)) >= 0;)
        store.fill(0, at - at % PAGE_SIZE, at - at % PAGE_SIZE + PAGE_SIZE);
    for (const state of ['intact', 'damaged']) {
        await runCommand('mount', ['-o', 'remount,rw', disk.path]);
        if (state === 'damaged')
            writeFileSync(path, store);
        await runCommand('mount', ['-o', 'remount,ro', disk.path]);
        const backup = join(folder(`read-only-${state}`), 'saved');
        const { code, error } =
            await shoal('backup', backup, '--data', disk.path, '--pool', join(OTHER, 'pool'));
        check(`a stopped node with a store that is ${state} is backed up from a read-only disk`,
              code === 0 && error.includes('damaged') === (state === 'damaged') &&
              !existsSync(join(backup, 'copy.new')), error);
        checkEqual('that backup is restored',
                   (await shoal('restore', backup, '--data', folder(`from-${state}`))).code, 0);
    }
    disk.remove();
}

async function judgeKill() {
    const backup = await earlierBackup('killed'), data = fillData(folder('killed-data'));
    const key = () => readFileSync(join(data, 'identity.key'), 'hex');
    await runCommand('chmod', ['-R', 'go=', data]);
    const before = { key: key(), content: contentOf(data) };
    const killed = await runCommand('strace', [
        ...KILL_IN_RESTORE, join(BIN, 'shoal'), 'restore', backup, '--data', data, '--replace']);
    if (killed.signal !== 'SIGKILL') {
        skip('a restore that is killed', `strace does not work (${killed.error.trim()})`);
        return;
    }
    check('a killed restore leaves a mix of files', contentOf(data) !== before.content);
    const node = await Node.make('killed', { path: join(OTHER, 'pool') }, ['http://127.0.0.1:1'],
                                 { data });
    node.launch();
    await waitFor('the node to run', WAIT_S, () => node.ask('status'));
    check('the next start undoes it',
          node.process.log().includes('interrupted restore was undone') &&
          key() === before.key && !/shoal-(new|old)|journal/.test(readdirSync(data).join()));
    await node.process.stop();
    await judgeKilledUpload(node, backup);
}

// The folder restore.ready is what a complete upload of another node leaves for the next start.
async function leaveUpload(node, source) {
    const ready = join(node.data, 'restore.ready');
    await shoal('backup', ready, '--data', source);
    writeFileSync(join(ready, 'restore.client'), JSON.stringify({
        name: 'ada', token: '', address: '', proxy: '', new_identity: false, take: 0, age: 1,
        kept: 0, has_other_pool: false, pool: '0'.repeat(64) }));
    return ready;
}

async function judgeKilledUpload(node, backup) {
    const source = folder('uploaded');
    await shoal('restore', backup, '--data', source);
    await leaveUpload(node, source);
    node.flags.pool = join(RELEASED, 'pool');
    node.through = ['strace', ...KILL_IN_RESTORE];
    node.launch();
    node.process.isTested = false;
    await waitFor('the kill', WAIT_S, () => !node.process.isRunning());
    check('a start is killed while it restores', existsSync(join(node.data, 'restore.journal')));
    node.through = [];
    node.launch();
    await waitFor('the node to run', WAIT_S, () => node.ask('status'));
    check('the next start completes the upload',
          !/restore|shoal-/.test(readdirSync(node.data).join()) &&
          readFileSync(join(node.data, 'identity.key'))
              .equals(readFileSync(join(backup, 'identity.key'))));
    await judgeDamagedUpload(node, source);
}

// A power failure has damaged the upload that the start finds.
async function judgeDamagedUpload(node, source) {
    await node.process.stop();
    const ready = await leaveUpload(node, source);
    truncateSync(join(ready, 'pool'), 1);
    const empty = folder('damaged-upload');
    cpSync(ready, join(empty, 'restore.ready'), { recursive: true });
    node.launch();
    await waitFor('the node to run with its own files', WAIT_S, () => node.ask('status'));
    const [entry] = (await node.ask('audit')).entries;
    check('its audit log says why the upload was not restored', !existsSync(ready) &&
          entry.action === 'restore' && entry.result.includes('/pool" has 1 bytes'), entry.result);
    await node.process.stop();
    const { code } = await shoal('node', '--setup', '--data', empty, '--upnp=0', '--rendezvous=0',
                                 '--http-listen=127.0.0.1:0');
    const { error } = await shoal('status', '--data', empty);
    check('without a node, the start ends, and shoal status says why',
          code === 1 && error.includes('was not restored'), error);
}

// The command changes no setting, because the port may be that of a node that is about to stop.
async function judgeMisfit() {
    const backup = await earlierBackup('misfit'), data = folder('misfit-data');
    const other = createServer(), free = await freePort();
    await new Promise((done) => other.listen(0, '127.0.0.1', () => done(null)));
    const taken = `127.0.0.1:${other.address().port}`;
    writeFileSync(join(backup, 'setup.conf'),
                  `stratum-listen = ${taken}\nhttp-listen = ${taken}\n` +
                  `peer-listen = 127.0.0.1:${free}\n` +
                  'http-tls-cert = /nowhere/cert.pem\nhttp-tls-key = /nowhere/key.pem\n');
    const { code, error } = await shoal('restore', backup, '--data', data);
    check('the command warns of taken ports and of a missing certificate', code === 0 &&
          [`stratum-listen: this machine cannot listen on ${taken}`, 'http-listen: this machine',
           '/nowhere/cert.pem', `${data}/setup.conf`].every((words) => error.includes(words)) &&
          !error.includes('peer-listen'), error);
    const own = await shoal('restore', backup, '--data', data, '--replace', '--all',
                            `--stratum-listen=127.0.0.1:${free}`, '--http-tls-cert=');
    check('but not if this machine has other values',
          own.code === 0 && !/stratum-listen: |nowhere/.test(own.error), own.error);
    other.close();
}

// The service's configuration exists only in a mount namespace of this test.
async function judgeService() {
    const home = folder('home');
    mkdirSync(join(home, '.shoal'));
    const { code, error } = await runCommand('unshare', ['-m', 'sh', '-c',
        'mount -t tmpfs etc /etc && mkdir /etc/shoal && : >/etc/shoal/shoal.conf || exit 77; "$@"',
        'sh', 'env', `HOME=${home}`, join(BIN, 'shoal'), 'restore',
        await earlierBackup('home-saved')]);
    if (code === 77 || error.startsWith('unshare'))
        skip('a restore beside the system service', error.trim());
    else
        check('a restore beside the service names sudo', /not use.*sudo shoal/.test(error), error);
}

// As after "mv" to /root: the owner of the files cannot enter the parent of their folder.
async function judgeOtherOwner() {
    if (process.getuid() !== 0) {
        skip('a backup of another user', 'it needs root');
        return;
    }
    const closed = folder('closed'), backup = join(closed, 'saved'), next = join(closed, 'next');
    const data = join(folder('closed-data'), 'data');
    renameSync(await earlierBackup('owned'), backup);
    mkdirSync(next);
    chmodSync(closed, 0o700);
    await runCommand('chown', ['-R', '1000:1000', backup, next]);
    const restored = await shoal('restore', backup, '--data', data);
    check('root restores a backup of another user', restored.code === 0, restored.error);
    renameSync(data, `${data}-moved`);
    const saved = await shoal('backup', next, '--data', `${data}-moved`);
    check('and writes one to such a folder, from a moved node', saved.code === 0, saved.error);
}

// A new installation, which waits for its setup. The answers that it has keep it on loopback.
async function install() {
    const data = folder('new-data'), port = await freePort(), minersPort = await freePort();
    writeFileSync(join(data, 'setup.conf'), `stratum-listen = 127.0.0.1:${minersPort}\n` +
        `peer-listen = 127.0.0.1:${await freePort()}\n`);
    const running = new Process('new', join(BIN, 'shoal'), [
        'node', '--setup', '--data', data, '--upnp=0', '--rendezvous=0',
        `--http-listen=127.0.0.1:${port}`], { isTested: true });
    return { data, port, minersPort, url: `http://127.0.0.1:${port}/`,
             code: await codeInLog(() => running.log()) };
}

// Returns the path of the download.
async function download(browser, scene, name) {
    const path = join(folder(name), 'shoal-backup.tar');
    const watched = await WatchedPage.open(browser, `${scene.url}#/settings/backup`, PHONE);
    await signIn(watched, 'ada', ADMIN_PASSWORD);
    const arrived = watched.page.waitForEvent('download');
    await watched.page.getByRole('link', { name: 'Download backup' }).click();
    await (await arrived).saveAs(path);
    await watched.close();
    return path;
}

async function upload({ page }, path) {
    await page.setInputFiles('#restore-file', path);
    await page.click('#restore-start');
}

// The status of a request whose body never comes.
function statusOfHead(port, target, size) {
    return new Promise((done, fail) => {
        const socket = connect(port, '127.0.0.1').on('error', fail);
        socket.write(`POST ${target} HTTP/1.1\r\nHost: localhost\r\n` +
                     `Content-Length: ${size}\r\n\r\n`);
        socket.once('data', (answer) => {
            socket.destroy();
            done(Number(String(answer).split(' ')[1]));
        });
    });
}

async function judgeRefusals(watched, fresh, saved) {
    const whole = readFileSync(saved), flipped = Buffer.from(whole), path = `${saved}.wrong`;
    flipped[whole.indexOf('store-000001.part') + 600] ^= 1;
    const state = () => `${readdirSync(fresh.data)} ${contentOf(fresh.data)}`, before = state();
    for (const [what, content, size, cause] of [
        ['damaged', flipped, whole.length, 'store-000001.part" is damaged'],
        ['cut', whole, whole.length >> 1, 'is incomplete'],
        ['foreign', readFileSync(join(TOP, 'README.md')), 2000, 'is not a backup of shoal'],
        ['oversized', '', 65e9, 'has 65 GB, and the limit is 64 GB']]) {
        writeFileSync(path, content);
        truncateSync(path, size); // the large file has no blocks
        await upload(watched, path);
        await watched.waitForText('#restore-form .outcome', cause);
        checkEqual(`the ${what} file is refused, and changes nothing`, state(), before);
    }
    truncateSync(path, 0);
    await watched.judgeLayout('a refused upload');
    await watched.judgeAccess('a refused upload');
    checkEqual('an upload needs the code',
               await statusOfHead(fresh.port, '/setup/restore?bytes=1', 0), 401);
    checkEqual('a piece of a stranger is refused unread',
               await statusOfHead(fresh.port, '/setup/restore?upload=guessed', 500000), 413);
}

async function judgeInterruptions(watched, fresh, saved) {
    const isPiece = (url) => url.searchParams.has('upload');
    await watched.page.evaluate(() => { // the page does not pause between its tries
        const real = globalThis.realTimeout = globalThis.setTimeout.bind(globalThis);
        globalThis.setTimeout = (run, ms) => real(run, ms === 1000 ? 0 : ms);
    });
    const interrupt = async (handler, cause) => {
        await watched.page.route(isPiece, handler);
        await upload(watched, saved);
        await watched.waitForText('#restore-form .outcome', cause);
        await watched.page.unroute(isPiece);
    };
    await part('a second upload', () => interrupt(async (route) => {
        await fetch(`${fresh.url}setup/restore?bytes=1`,
                    { method: 'POST', headers: { authorization: `Bearer ${fresh.code}` } });
        await route.continue();
    }, 'another one has begun'));
    // Some proxies close the connection of a request that is too large for them.
    await part('a proxy that cuts pieces off', () => interrupt((route) =>
        (route.request().postDataBuffer()?.length > 0 ? route.abort() : route.continue()),
    'must accept requests of 1 MB'));
    await watched.page.evaluate(() => { globalThis.setTimeout = globalThis.realTimeout; });
}

// The payments and settings that the owner must find again.
async function belongings(data, address) {
    const { out } = await shoal('payouts', address, '--json', '--data', data);
    const { payments } = JSON.parse(out);
    const keys = /^(seed|first-node|daemon|power-price|coin-price|url|host|address) = .*/gm;
    return { payments: payments.map(({ id, amount_sats: sats }) => `${id} ${sats}`),
             settings: (await shoal('config', '--data', data)).out.match(keys) };
}

function lastAudited({ data }) {
    const lines = readFileSync(join(data, 'audit.log'), 'utf8').trim().split('\n');
    const entry = JSON.parse(lines.at(-1));
    return `${entry.action} ${entry.who} ${entry.from}`;
}

// `later` has a change that the node lacks.
async function judgeChoice(watched, fresh, later) {
    await shoal('token', 'create', '--role', 'viewer', '--label', 'new', '--data', fresh.data);
    await upload(watched, later);
    await watched.waitForText('dialog.question', 'have each changed');
    await watched.judgeLayout('the choice of a side');
    await watched.page.locator('dialog.question [value="all"]').click();
    await watched.waitForText('dialog.question', 'come from the backup');
    await watched.page.locator('dialog.question [value="no"]').click();
    await watched.waitForText('#restore-form', 'Nothing was changed');
}

async function judgeSettings(watched, fresh, saved, later) {
    const extra = join(fresh.data, 'notes.txt');
    writeFileSync(extra, 'changed');
    await watched.page.goto(`${fresh.url}?again#/settings/backup`);
    await signIn(watched, 'ada', ADMIN_PASSWORD);
    await upload(watched, saved);
    await watched.waitForText('dialog.question', 'stay as they are');
    await watched.judgeLayout('the question before a restore');
    await watched.page.locator('dialog.question [value="no"]').click();
    await watched.waitForText('#restore-form', 'Nothing was changed');
    await judgeChoice(watched, fresh, later);
    checkEqual('a refused question changes nothing', readFileSync(extra, 'utf8'), 'changed');
    await watched.page.check('#restore-all');
    await upload(watched, saved);
    await watched.waitForText('dialog.question', 'come from the backup');
    await watched.page.locator('dialog.question [value="yes"]').click();
    await waitFor('the restore', WAIT_S, () => existsSync(extra) && statSync(extra).size > 100);
    await waitFor('the node', WAIT_S,
                  async () => (await shoal('status', '--data', fresh.data)).code === 0);
    await watched.waitForText('#session', 'Sign in with');
    check('Settings restores after a confirmation, and its notes outlast the session',
          /store\.replaced.*Sign in with an account.*The full node is/s
              .test(await watched.text('dialog')));
    await watched.judgeLayout('the notes of a restore');
    checkEqual('the audit log names the admin', lastAudited(fresh), 'restore ada 127.0.0.1');
}

// The old node keeps running, so its ports are taken.
async function judgeBrowser(browser) {
    const scene = await Scene.begin('old', {
        rendezvous: 0, 'power-price': 0.25, 'coin-price': 7, 'http-host': 'nas.example',
        'upstream-url': 'stratum+tcp://127.0.0.1:1', 'stratum-address': 'nas.example:3333' });
    const { data } = scene.node, address = scene.address('p2wpkh');
    shoalWithInput(`${ADMIN_PASSWORD}\n`, 'account', 'add', 'ada', '--role', 'admin',
                   '--data', data);
    writeFileSync(join(data, 'notes.txt'), Buffer.alloc(1200000, 'x')); // makes several pieces
    await scene.mine([await scene.connect('rig', 'p2wpkh')], 2);
    const { payments } = await waitFor('two payments', WAIT_S, async () => {
        const found = await belongings(data, address);
        return found.payments.length === 2 && found;
    });
    const saved = await download(browser, scene, 'download'), fresh = await install();
    const refused = await shoal('restore', await earlierBackup('waiting'), '--data', fresh.data);
    check('the command refuses a node that waits for its setup',
          refused.code === 1 && refused.error.includes('waits for its setup'), refused.error);

    const watched = await WatchedPage.open(browser, fresh.url, PHONE);
    await watched.page.fill('#code', fresh.code);
    await watched.page.click('#to-restore');
    await watched.page.locator('#restore').waitFor();
    await judgeRefusals(watched, fresh, saved);
    await judgeInterruptions(watched, fresh, saved);
    await watched.page.check('#restore-twin');
    await upload(watched, saved);
    await watched.waitForText('#steps', 'The node runs');
    await watched.waitForText('main', `so miners connect to 127.0.0.1:${fresh.minersPort}`);
    const restored = await belongings(fresh.data, address);
    checkEqual('all payments are there', restored.payments.join(), payments.join());
    checkEqual('all settings are there', restored.settings.filter((line) => !/= $/.test(line))
        .sort().join(), ['address = nas.example:3333', 'coin-price = 7',
                         `daemon = ${scene.daemon.url}`, 'first-node = 0', 'host = nas.example',
                         'power-price = 0.25', 'url = stratum+tcp://127.0.0.1:1'].join());
    checkEqual('the audit log has the restore', lastAudited(fresh),
               'restore setup page 127.0.0.1');
    const keyOf = (path) => readFileSync(join(path, 'identity.key'), 'hex');
    check('the twin has an identity of its own', keyOf(fresh.data) !== keyOf(data));
    await shoal('token', 'create', '--role', 'viewer', '--label', 'old', '--data', data);
    const later = await download(browser, scene, 'later');
    await scene.node.process.stop();
    await judgeSettings(watched, fresh, saved, later);
    checkEqual('without a twin, the identity is the old one', keyOf(fresh.data), keyOf(data));
    await watched.close();
}

await script('restore', async () => {
    await part('an earlier store', judgeEarlierStore);
    await part('the first release', judgeFirstRelease);
    await part('a full disk', judgeFullDisk);
    await part('a read-only disk', judgeReadOnlyDisk);
    await part('a kill', judgeKill);
    await part('another machine', judgeMisfit);
    await part('the service', judgeService);
    await part('another owner', judgeOtherOwner);
    await part('the browser', () => withBrowser(judgeBrowser));
});
