// `shoal backup` of a node that serves miners, and what the restored node has: identity, shares,
// blocks, accounts and configuration. Incomplete backups and nodes that would be overwritten are
// refused.
import { existsSync, mkdirSync, readFileSync, readdirSync, statSync, truncateSync, writeFileSync }
    from 'node:fs';
import { join } from 'node:path';
import { Devchain } from './lib/daemons.mjs';
import { Node } from './lib/shoal.mjs';
import { SmallDisk } from './lib/small_disk.mjs';
import { StratumMiner } from './lib/stratum.mjs';
import { BIN, folder, runCommand } from './lib/processes.mjs';
import { heldShares } from './lib/referee.mjs';
import { shoalWithInput } from './lib/api_client.mjs';
import { ADDRESS, EASY_BITS, known, poolOn } from './lib/scene.mjs';
import { check, checkEqual, part, script, skip, waitFor } from './lib/checks.mjs';

const GRAINS = 10; // to look for
const SMALL_FILES_BYTES = 40960; // enough for all files except the store

/** @typedef {{ code: number, out: string, error: string }} Ended */

/** @param {string[]} args
 *  @returns {Promise<Ended>} */
const shoal = (...args) => runCommand(join(BIN, 'shoal'), args, { timeoutMs: 120000 });

/** @param {string} name
 *  @param {RegExp} text what the message must say
 *  @param {Ended} ended */
function checkRefused(name, text, { code, error }) {
    check(`${name} is refused with the reason`, code === 1 && text.test(error),
          `status ${code}: ${error}`);
}

/** Files that others than their owner can use.
 *  @param {string} path
 *  @returns {string[]} */
function openFiles(path) {
    const names = readdirSync(path).map((name) => join(path, name));
    return names.filter((name) => (statSync(name).mode & 0o077) !== 0);
}

/** @param {Node} node */
async function contentOf(node) {
    const [{ blocks }, { own }, { all }] = await Promise.all(
        [node.report('blocks'), node.report('dht'), heldShares(node)]);
    const { out: accounts } = await shoal('account', 'list', '--data', node.data);
    return { identity: own.node_id, blocks: blocks.map(({ id }) => id), shares: all, accounts };
}

/** @param {Node} node running
 *  @param {string} saved a backup of it */
async function judgeRefusals(node, saved) {
    const data = ['--data', node.data];
    checkRefused('a backup over another', /already has a backup/,
                 await shoal('backup', saved, ...data));
    checkRefused('a directory without a parent', /parent directory must exist/,
                 await shoal('backup', join(saved, 'none/of/these'), ...data));
    checkRefused('restoring over a node', /already has a node\. --replace/,
                 await shoal('restore', saved, ...data));
    checkRefused('restoring over a running node', /in use by another program, process \d+/,
                 await shoal('restore', saved, '--replace', ...data));
    const half = folder('half');
    mkdirSync(join(half, 'chain'));
    writeFileSync(join(half, 'identity.key'), 'x');
    const data2 = join(folder('nodes'), 'none');
    checkRefused('an unfinished backup', /no complete backup/,
                 await shoal('restore', half, '--data', data2));
    check('nothing is written for it', !existsSync(data2));
}

/** @param {Node} node
 *  @param {number} storeBytes */
async function judgeFullDisk(node, storeBytes) {
    const disk = SmallDisk.make('backup', 1);
    if (disk.problem !== '') {
        skip('a full disk', disk.problem);
        return;
    }
    const target = join(disk.path, 'saved');
    disk.fill();
    checkRefused('a full disk', /free some space/,
                 await shoal('backup', target, '--data', node.data));
    truncateSync(disk.filler, statSync(disk.filler).size - SMALL_FILES_BYTES -
                 Math.floor(storeBytes / 2));
    checkRefused('a disk that is too small for the store', /free some space/,
                 await shoal('backup', target, '--data', node.data));
    check('nothing is left there', !existsSync(target));
    disk.remove();
}

/** Starts a node from a restored directory, without any configuration except its ports.
 *  @param {Node} old
 *  @param {string} saved
 *  @param {string[]} options of `shoal restore` */
async function startRestored(old, saved, options = []) {
    const node = await Node.make('restored', old, [], { data: join(folder('nodes'), 'restored') });
    const { code, error } = await shoal('restore', saved, '--data', node.data, ...options);
    check('the backup is restored without warnings', code === 0 && error === '', error);
    ['pool', 'found', 'peer-listen', 'stratum-listen'].forEach((key) => delete node.flags[key]);
    node.port = old.port;
    await node.start();
    return node;
}

// Flips a bit of LMDB's magic number.
function damageStore(node) {
    const path = join(node.data, 'chain', 'store.mdb');
    const file = readFileSync(path);
    file[16] ^= 1;
    writeFileSync(path, file);
}

await script('backup', async () => {
    const daemon = await Devchain.make('backup-daemon', ['--bits', EASY_BITS]);
    await daemon.start();
    const node = await Node.make('backup-node', await poolOn(daemon), [daemon.url]);
    shoalWithInput('correct horse battery\n', 'account', 'add', 'ada', '--role', 'admin',
                   '--data', node.data);
    await node.start();
    const miner = new StratumMiner(node.port, { user: ADDRESS, hashesPerSecond: 10000,
                                                password: 'sd=0.00001' });
    const run = miner.run();
    await waitFor('grains and a block', 120, async () => known(miner).length >= GRAINS &&
        (await node.report('blocks')).blocks.length >= 1);
    const grains = known(miner);
    const old = await contentOf(node);
    const saved = join(folder('backups'), 'first');
    const made = await shoal('backup', saved, '--data', node.data, '--json');
    const { directory, store_bytes: storeBytes } = JSON.parse(made.out || '{}');
    checkEqual('a running node is saved', directory, saved);
    checkEqual('no other user can read it', openFiles(saved).join(), '');
    await part('refusals', () => judgeRefusals(node, saved));
    await part('full disk', () => judgeFullDisk(node, storeBytes));
    miner.stop();
    await run;
    await node.process.kill();

    const restored = await startRestored(node, saved);
    const content = await contentOf(restored);
    checkEqual('the restored node has the identity', content.identity, old.identity);
    check('and the accounts', /^ada +admin /m.test(content.accounts), content.accounts);
    const lost = grains.filter(({ id }) => !content.shares.has(id));
    check(`and all ${grains.length} grains accepted before the backup`, lost.length === 0,
          lost.map(({ id }) => id).join());
    check(`and all ${old.blocks.length} blocks`,
          old.blocks.every((id) => content.blocks.includes(id)));

    await restored.process.stop();
    const again = join(folder('backups'), 'second');
    damageStore(restored);
    const second = await shoal('backup', again, '--data', restored.data);
    checkEqual('a stopped node is saved', second.code, 0);
    check('with a warning about its damaged store', /damaged and is repaired/.test(second.error));
    const replaced = await startRestored(restored, again, ['--replace']);
    check('and restored in place', (await contentOf(replaced)).shares.size >= grains.length);

    await replaced.process.stop();
    damageStore(replaced);
    await replaced.start();
    const report = await replaced.logged({ event: 'damaged file repaired' }, 5);
    checkEqual('a node repairs its store at the start', report.lost, 'no known record');
    check('and has its shares', (await contentOf(replaced)).shares.size >= grains.length);
});
