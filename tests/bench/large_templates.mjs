// The memory of a node whose daemon of Bitcoin Cash has large templates. A relay fills the
// templates of devchain with made-up transactions. Blocks follow each other quickly, so that the
// jobs of a miner keep as many templates as they ever can. At the end the miner finds a block.
//
// Usage: node tests/bench/large_templates.mjs. Needs the targets shoal and devchain in build/,
// or in the build that E2E_BUILD names.
import { readFileSync } from 'node:fs';
import { reversed, sha256d } from '../e2e/lib/bytes.mjs';
import { WAIT_S, check, checkEqual, script, waitFor } from '../e2e/lib/checks.mjs';
import { USUAL_DAY_S, setClock } from '../e2e/lib/clock.mjs';
import { DaemonRelay } from '../e2e/lib/daemon_relay.mjs';
import { Devchain } from '../e2e/lib/daemons.mjs';
import { freePort } from '../e2e/lib/processes.mjs';
import { httpText } from '../e2e/lib/prometheus.mjs';
import { Rig, steadyPool } from '../e2e/lib/rig.mjs';
import { Node } from '../e2e/lib/shoal.mjs';
import { benchSize } from './sizes.mjs';

// The memory that docs/reference/platforms.md states: usually, and with large templates.
const USUAL_MB = 200, LARGE_MB = 350;
// This node's share-chain is empty. A full one, of 15 days and 1000 addresses, takes this much.
const SHARE_CHAIN_MB = 90;
const BLOCKS = benchSize(12, 2); // more than a miner has jobs
const ADDRESS = 'bchreg:qz693kls2hz9clfx9fxwfkn8359qwxdejqcxmmndfh';
const CASES = [
    { mb: 4, txSize: 220, mined: 'whole', memoryMb: USUAL_MB },
    { mb: 4, txSize: 65, mined: 'whole', memoryMb: USUAL_MB },
    { mb: 4, txSize: 65, mined: 'whole', hasLongpoll: true },
    { mb: 8.3, txSize: 127, mined: 'whole' }, // the most that fits
    { mb: 8.3, txSize: 127, mined: 'whole', hasLongpoll: true },
    { mb: 6.5, txSize: 65, mined: 'trimmed' },
    { mb: 16, txSize: 220, mined: 'trimmed' },
    { mb: 32, txSize: 220, mined: 'trimmed' },
    { mb: 32, txSize: 185, mined: 'trimmed' }, // the most that is parsed
    { mb: 32, txSize: 65, mined: 'empty' },
];

/** The entries as Bitcoin Cash Node writes them. */
function listOf(count, size) {
    const scriptSize = (size - 60).toString(16).padStart(2, '0');
    return Buffer.from(Array.from({ length: count }, (_, i) => {
        const data = `0200000001${i.toString(16).padStart(72, '0')}00ffffffff01${'00'.repeat(8)}` +
            `${scriptSize}${'6a'.repeat(size - 60)}00000000`;
        const txid = reversed(sha256d(Buffer.from(data, 'hex'))).toString('hex');
        return JSON.stringify({ data, txid, hash: txid, fee: 0, sigops: 1 });
    }).join());
}

class FillingRelay extends DaemonRelay {
    list = Buffer.alloc(0);
    // With a long-poll, as for bchd, no job has an empty block, and two answers can overlap.
    hasLongpoll = false;

    async exchange(call, send) {
        if (call.includes('"proposal"'))
            return { status: 200, body: '{"result":null}' };
        if (call.includes('"submitblock"'))
            return { status: 200, body: '{"result":"inconclusive"}' };
        if (this.hasLongpoll && call.includes('waitforblockheight'))
            return { status: 403, body: '' };
        const reply = await send(call);
        const [head, tail] = reply.body.split(/(?<="transactions":\[)/);
        return tail === undefined ? reply :
            { ...reply, body: Buffer.concat([Buffer.from(head), this.list, Buffer.from(tail)]) };
    }
}

/** The bound of the highest bucket that a turn of the event loop has reached. */
async function longestTurnMs(port) {
    const buckets = [...(await httpText(port, '/metrics')).body
        .matchAll(/^shoal_loop_turn_seconds_bucket\{le="(.+)"\} (\d+)/gm)];
    return 1000 * buckets.find(([, , count]) => count === buckets.at(-1)[2])[1];
}

async function measure(daemon, pool,
                       { mb, txSize, mined, hasLongpoll = false, memoryMb = LARGE_MB }) {
    const name = `${mb}-${txSize}${hasLongpoll ? '-longpoll' : ''}`;
    const count = Math.floor(1e6 * mb / txSize);
    const relay = await FillingRelay.open(daemon.port);
    relay.list = listOf(count, txSize);
    relay.hasLongpoll = hasLongpoll;
    const port = await freePort();
    const node = await Node.make(name, pool, [relay.url],
                                 { 'log-level': 'info', 'http-listen': `127.0.0.1:${port}` });
    await node.start();
    const rig = await Rig.connect(node, pool, { user: ADDRESS });
    const proc = (file) => readFileSync(`/proc/${node.process.child.pid}/${file}`, 'utf8');
    const loopMs = () => Number(proc('schedstat').split(' ')[0]) / 1e6;
    const before = loopMs();
    let template;
    for (let i = 0; i < BLOCKS; i++) {
        if (i === BLOCKS - 1) { // its copies are in memory while the next template arrives
            await rig.update();
            await rig.find();
        }
        await daemon.rpc.call('generatetoaddress', 1, ADDRESS);
        const height = await daemon.rpc.call('getblockcount') + 1;
        await waitFor('the template', WAIT_S, async () => {
            ({ template } = await node.ask('template'));
            return template.height === height &&
                template.transactions + template.transactions_dropped > 0;
        });
    }
    const peak = Number(/VmHWM:\s*(\d+)/.exec(proc('status'))[1]) * 1024 / 1e6;
    const row = `| ${mb} MB${hasLongpoll ? ', long-poll' : ''} | ${count} | ` +
        `${(relay.list.length / 1e6).toFixed()} MB | ` +
        `${mined} | ${peak.toFixed()} MB | ` +
        `${((loopMs() - before) / BLOCKS).toFixed()} ms | ${await longestTurnMs(port)} ms |`;
    checkEqual(`${name}: transactions that are mined`,
               { 0: 'empty', [count]: 'whole' }[template.transactions] ?? 'trimmed', mined);
    check(`${name}: memory`, peak <= memoryMb - SHARE_CHAIN_MB, `${peak} MB`);
    await node.process.stop();
    relay.close();
    return row;
}

await script('large_templates', async () => {
    setClock(USUAL_DAY_S); // before the fast blocks, which are smaller
    const daemon = await Devchain.make('coin', ['--cash', '--transactions', '0']);
    await daemon.start();
    const pool = await steadyPool('pool', daemon, { 'easiest-bits': '200fffff' });
    const rows = ['| template | transactions | answer | mined | peak of memory | loop CPU each | ' +
                  'longest turn, at most |', '|---|---|---|---|---|---|---|'];
    for (const sizes of benchSize(CASES, [CASES[0], CASES[5]]))
        rows.push(await measure(daemon, pool, sizes));
    console.log(rows.join('\n'));
});
