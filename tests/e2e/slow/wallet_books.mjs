// The tax file equals the wallet of Litecoin Core after two accidents: a page of payments reads as
// zeros, and the owner restores a backup that is older than the links that the peer keeps. Most of
// each block goes to a visitor, who has left by then, so only the coin's chain shows the payments.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { addressOf } from '../lib/addresses.mjs';
import { WAIT_S, check, checkEqual, checkReached, part, script, waitFor } from '../lib/checks.mjs';
import { SkippingClock, USUAL_DAY_S } from '../lib/clock.mjs';
import { Cluster } from '../lib/cluster.mjs';
import { Litecoind, activateMweb } from '../lib/daemons.mjs';
import { folder } from '../lib/processes.mjs';
import { FOR_RESTING_RIGS, Rig, steadyPool } from '../lib/rig.mjs';
import { shoal } from '../lib/shoal.mjs';

const ROUNDS = 20; // of seven blocks; the owner's payments then fill several pages
const PRUNED_AFTER = 800; // links, at most, with the keys below (protocol.md, "History")
const KEYS = { 'easiest-bits': '207fffff', 'window-multiple': 1e9, 'window-blocks': 13,
               horizon: 8 };
const SCAN_S = 8 * WAIT_S; // for up to 1,000 blocks; a busy machine reads three a second
const PAGE_SIZE = 4096;
const BACKUP = join(folder('backups'), 'owner');

const satsOf = (amount) => Math.round(Number(amount) * 1e8);

async function run(node, ...words) {
    const { code, out, error } = await shoal(...words, '--data', node.data);
    if (code !== 0)
        throw new Error(`shoal ${words.join(' ')}: ${error}`);
    return out;
}

function waitForAgreement({ rpc, friend, owner }) {
    const nodes = [friend, owner].filter((node) => node.process.isRunning());
    return waitFor('the nodes and the full node to agree', WAIT_S, async () => {
        const block = await rpc.call('getbestblockhash');
        const all = await Promise.all(nodes.map((node) => node.ask('status')));
        return all.every(({ job, tip }) => tip.id === all[0].tip.id && job?.prev === block);
    });
}

// On regtest, each link is a block. Returns the id of the last one.
async function mine(scene, rigs) {
    let share;
    for (const rig of rigs) {
        scene.clock.skip(1); // the pool's spacing of links
        await waitForAgreement(scene);
        share = await rig.block();
    }
    await waitForAgreement(scene);
    return share.id;
}

async function begin() {
    const clock = new SkippingClock(USUAL_DAY_S);
    const daemon = await Litecoind.make('litecoind');
    daemon.env = clock.variables;
    await daemon.start();
    const { rpc } = daemon;
    await rpc.call('createwallet', '');
    const spare = await rpc.call('getnewaddress'), address = await rpc.call('getnewaddress');
    await activateMweb(rpc, spare, 10);
    await rpc.call('generatetoaddress', 1, spare);
    Object.assign(process.env, clock.variables); // also dates the pool and the backup
    const pool = await steadyPool('books', daemon, KEYS);
    const cluster = new Cluster('books', daemon, pool);
    for (let i = 0; i < 2; i++) {
        const node = await cluster.add({ ...FOR_RESTING_RIGS, rendezvous: 0, 'log-level': 'info' });
        await node.start();
        cluster.seed ??= (await node.report('dht')).own.seed;
    }
    const [friend, owner] = cluster.nodes;
    const connect = (name) =>
        Rig.connect(friend, pool, { user: addressOf(pool.chain, 'p2wpkh', name).address });
    return { clock, rpc, friend, owner, address,
             own: await Rig.connect(owner, pool, { user: address }),
             visitor: await connect('visitor'), regular: await connect('regular') };
}

/** @returns {Promise<{txid: string, sats: number, height: number}[]>} the oldest first */
async function readWallet({ rpc, address }) {
    const entries = await rpc.call('listtransactions', '*', 1e6);
    return entries.filter((entry) => entry.address === address).map(
        ({ txid, amount, blockheight }) => ({ txid, sats: satsOf(amount), height: blockheight }));
}

async function readTaxFile({ owner, address }) {
    const file = await run(owner, 'payouts', address, '--csv', '--format', 'plain');
    const [headings, ...rows] = file.trim().split(/\r?\n/).map((line) => line.split(','));
    const amount = headings.indexOf('amount');
    return rows.map((cells) => ({ txid: cells.at(-1), sats: satsOf(cells[amount]) }));
}

async function compareBooks(scene, when) {
    const total = (rows) => rows.reduce((sum, { sats }) => sum + sats, 0);
    const ids = (rows) => rows.map(({ txid }) => txid).sort().join();
    const wallet = await readWallet(scene);
    await checkReached(`${when}: the records have all blocks, and no gap`, SCAN_S, async () => {
        const page = await scene.owner.ask('payments', { address: scene.address });
        const causes = new Set(page.gaps.map(({ cause }) => cause));
        if (page.total < wallet.length || causes.size > 0)
            throw new Error(`${page.total} of ${wallet.length} payments, gaps: ${[...causes]}`);
        return true;
    });
    const file = await readTaxFile(scene);
    checkEqual(`${when}: the tax file has the wallet's total`, total(file), total(wallet));
    check(`${when}: it has the wallet's ${wallet.length} transactions`, ids(file) === ids(wallet),
          `it has ${file.length}`);
}

// Free pages may keep older copies of the record, so each page with its key is erased.
async function erasePayments(scene) {
    const wallet = await readWallet(scene);
    const { scriptPubKey } = await scene.rpc.call('getaddressinfo', scene.address);
    const output = Buffer.from(scriptPubKey, 'hex'), height = Buffer.alloc(4);
    height.writeUInt32BE(wallet[wallet.length >> 1].height);
    const key = Buffer.concat([Buffer.from('payment\0'), Buffer.of(output.length), output, height]);
    const path = join(scene.owner.data, 'chain/store.mdb'), store = readFileSync(path);
    check('the store has the middle payment', store.includes(key));
    for (let at; (at = store.indexOf(key)) >= 0;)
        store.fill(0, at - at % PAGE_SIZE, at - at % PAGE_SIZE + PAGE_SIZE);
    writeFileSync(path, store);
}

async function repair(scene) {
    const { owner } = scene;
    await owner.process.stop();
    await erasePayments(scene);
    await owner.start();
    await compareBooks(scene, 'after the repair');
    await checkReached('the node reports the repair', WAIT_S, async () =>
        (await owner.ask('status')).alerts.some(({ code }) => code === 'store_repaired'));
}

async function restore(scene, lastLink) {
    const { owner, friend, regular } = scene;
    const hasLink = () => friend.ask('link', { id: lastLink }).then(() => true, () => false);
    await owner.process.stop();
    await waitFor('the peer to be alone', WAIT_S,
                  async () => (await friend.ask('status')).network.peers === 0);
    await run(friend, 'first-node', 'on');
    check('the peer has a link from after the last payment', await hasLink());
    await mine(scene, Array(PRUNED_AFTER).fill(regular));
    await checkReached('the peer prunes it', WAIT_S, async () => !await hasLink());
    await run(owner, 'restore', BACKUP, '--replace');
    await owner.start();
    await waitForAgreement(scene);
    await compareBooks(scene, 'after the restore');
}

await script('wallet_books', async () => {
    const scene = await begin();
    const { own, visitor, regular } = scene;
    await mine(scene, [own, own]);
    await run(scene.owner, 'backup', BACKUP);
    // The owner's output lies between two others, so neither end of a coinbase shows its loss.
    for (let round = 0; round < ROUNDS; round++)
        await mine(scene, [visitor, visitor, own, visitor, visitor, own, regular]);
    // The owner's credit then leaves the window, so no later block pays that address.
    const lastLink = await mine(scene, Array(KEYS['window-blocks'] + 8).fill(regular));
    await compareBooks(scene, 'at first');
    await part('a damaged page', () => repair(scene));
    await part('an old backup', () => restore(scene, lastLink));
});
