// Writes the data directory of a release's record, and what the release itself reports of it.
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ApiClient, shoalWithInput } from './api_client.mjs';
import { WAIT_S, waitFor } from './checks.mjs';
import { Devchain } from './daemons.mjs';
import { MergedScene } from './devchain_scene.mjs';
import { httpAnswer } from './http.mjs';
import { folder } from './processes.mjs';
import { DAEMONS, RECEIVERS_PORT, openReceiver } from './released.mjs';
import { steadyPool } from './rig.mjs';

const BLOCKS = 12; // credits are paid six blocks later
const WORKERS = { p2wpkh: 'hall-1', p2pkh: 'küche', p2tr: 'shed' }; // by kind of address
// The members that are the same whenever the data is opened.
const BLOCK_MEMBERS = ['id', 'number', 'height', 'value_sats', 'found_at', 'user', 'address',
                       'script', 'is_link', 'is_solo', 'fate', 'place'];

class RecordedScene extends MergedScene {
    bits = { block: DAEMONS.coin.at(-1), aux: DAEMONS.merged.at(-1), link: '2000ffff' };

    /** @param {string} name */
    async startDaemons(name) {
        [this.daemon, this.auxDaemon] = await Promise.all(['coin', 'merged'].map(async (coin) => {
            const daemon = await Devchain.make(coin, [...DAEMONS[coin], '--data', folder(coin)]);
            await daemon.start();
            return daemon;
        }));
        this.pool = await steadyPool(name, this.daemon,
            { 'aux-chain': 'devchain-aux', 'easiest-bits': this.bits.link });
    }
}

/** @param {RecordedScene} scene Adds an account, a token, a ban and a receiver. */
async function operate({ node, port }) {
    const must = (input, ...words) => {
        const { code, out, error } = shoalWithInput(input, ...words, '--data', node.data);
        if (code !== 0)
            throw new Error(`shoal ${words.join(' ')}: ${error}`);
        return out.trim();
    };
    must('a password for tests\n', 'account', 'add', 'olga', '--role', 'admin');
    must('', 'ban', '192.0.2.7', '--for', '30d');
    const token = must('', 'token', 'create', '--role', 'operator', '--label', 'grafana',
                       '--expires', 'never');
    const { status } = await new ApiClient(port, { token })
        .send('POST', 'notifications/add', { url: `http://127.0.0.1:${RECEIVERS_PORT}/hook` });
    if (status !== 200)
        throw new Error(`notifications/add: status ${status}`);
}

/** @param {import('./shoal.mjs').Node} node @returns {Promise<object>} for expected.json */
async function readExpected(node) {
    const { blocks, aux } = await waitFor('the places of all blocks', WAIT_S, async () => {
        const found = await node.report('blocks');
        return [...found.blocks, ...found.aux.blocks].every(({ place }) => place !== null) && found;
    });
    const lasting = (block) => Object.fromEntries(BLOCK_MEMBERS.map((key) => [key, block[key]]));
    const { pool, links } = await node.report('credits');
    const { stratum } = await node.report('status');
    return { pool_id: pool.pool_id, links, blocks: blocks.map(lasting),
             aux_blocks: aux.blocks.map(lasting), authority_key: stratum.authority_key };
}

/**
 * Mines two coins with the programs under test, and writes data/ and expected.json.
 * @param {string} out the folder of the record
 * @returns {Promise<string>} the node's metrics
 */
export async function recordData(out) {
    const receiver = await openReceiver();
    const scene = await RecordedScene.begin('released');
    const { node } = scene;
    await operate(scene);
    const rigs = await Promise.all(Object.entries(WORKERS).map(([kind, worker]) =>
        scene.connect(worker, kind, scene.auxAddress(worker))));
    await scene.mine(rigs, BLOCKS);
    const expected = await readExpected(node);
    const metrics = (await httpAnswer(scene.port, '/metrics')).body;
    for (const { process } of [node, scene.daemon, scene.auxDaemon])
        await process.stop();
    receiver.close();
    const sources = { pool: scene.pool.path, node: node.data, coin: folder('coin'),
                      merged: folder('merged') };
    for (const [name, source] of Object.entries(sources))
        cpSync(source, join(out, 'data', name), { recursive: true });
    writeFileSync(join(out, 'expected.json'), `${JSON.stringify(expected, null, 1)}\n`);
    return metrics;
}
