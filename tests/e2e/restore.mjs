// Backup and restore with real processes: earlier releases, a full disk, a killed restore.
import { createHash } from 'node:crypto';
import { cpSync, existsSync, readFileSync, readdirSync, statSync, symlinkSync,
         writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { BIN, TOP, folder, runCommand } from './lib/processes.mjs';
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
    const server = createServer((socket) =>
        socket.on('data', () => socket.write(`${JSON.stringify(NO_SUCH_COMMAND)}\n`))
            .on('error', () => {}));
    await new Promise((done) => server.listen(join(data, 'control.sock'), () => done(null)));
    const { code, error } = await shoal('backup', backup, '--data', data);
    server.close();
    check('a backup of a running 7ad9790 says to stop it first',
          code === 1 && error.includes('stop the node first') && !existsSync(backup), error);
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
          full.code === 1 && /No space/.test(full.error), full.error);
    checkEqual('the data stays', contentOf(data), before);
    disk.empty();
    const { code, error } = await shoal('restore', backup, '--data', data, '--replace');
    check('it succeeds once there is room', code === 0, error);
    check('the store is that of the backup', readFileSync(join(data, 'chain/store.mdb'))
        .equals(readFileSync(join(backup, 'chain/store.mdb'))));
    disk.remove();
}

async function judgeKill() {
    const backup = await earlierBackup('killed'), data = fillData(folder('killed-data'));
    const key = () => readFileSync(join(data, 'identity.key'), 'hex');
    await runCommand('chmod', ['-R', 'go=', data]);
    const before = { key: key(), content: contentOf(data) };
    const renames = '?rename,?renameat,?renameat2';
    // The journal takes one rename, each file to replace or remove one; the new files follow.
    const killed = await runCommand('strace', [
        '-o', '/dev/null', '-e', `trace=${renames}`, '-e', `inject=${renames}:signal=KILL:when=14`,
        join(BIN, 'shoal'), 'restore', backup, '--data', data, '--replace']);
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
}

await script('restore', async () => {
    await part('an earlier store', judgeEarlierStore);
    await part('the first release', judgeFirstRelease);
    await part('a full disk', judgeFullDisk);
    await part('a kill', judgeKill);
});
