// The node that width.mjs measures: its pool, payments and workers, and what a request costs it.
import { cpSync, createReadStream, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { addressOf } from '../e2e/lib/addresses.mjs';
import { ApiClient } from '../e2e/lib/api_client.mjs';
import { WAIT_S, sleep, waitFor } from '../e2e/lib/checks.mjs';
import { Devchain } from '../e2e/lib/daemons.mjs';
import { BIN, folder, freePort, runCommand } from '../e2e/lib/processes.mjs';
import { FOR_RESTING_RIGS, Rig } from '../e2e/lib/rig.mjs';
import { Node, readPoolFile } from '../e2e/lib/shoal.mjs';
import { V2Miner } from '../e2e/lib/stratum_v2.mjs';

export const PASSWORD = 'correct horse battery';
const TEAM = 'reef';
const LARGEST = addressOf('devchain', 'p2wpkh', 'largest'); // every block pays it
const CHANNELS = 50; // of a connection
const ADDRESSES_HERE = 0.4; // of the pool's, because a node lists at most 4096
const NO_CREDIT = 1n << 253n; // a higher hash is no grain
const LAST_YEAR = new Date(Date.now() - 365 * 86400e3).toISOString().slice(0, 10);
const PAID_UNTIL_S = Math.floor(Date.now() / 1000) - 30 * 86400; // statements reach back 3 years
const LONG_S = 300;
const IDLE = { forMs: 500, cpuMs: 10 };
const TURN_OFFSET = 8; // of longest_turn_ns in life_probe.h

async function output(program, words, input) {
    const { code, out, error } =
        await runCommand(program, words.map(String), { input, timeoutMs: 1000 * LONG_S });
    if (code !== 0)
        throw new Error(`${program} ${words[0]}: ${error}`);
    return out.trim();
}

/** Both programs get a copy of one store, so the earlier one's build has to grow it. */
export async function growPool(bin, { links, addresses, payments }) {
    const place = folder(`grown-${addresses}`);
    const coin = await output(join(bin, '../tests/bench/grow_pool'),
                              [place, '--links', links, '--addresses', addresses]);
    await output(join(BIN, '../tests/add_payments'),
                 [join(place, 'chain'), LARGEST.script, payments, addresses, PAID_UNTIL_S]);
    return { place, coinFlags: coin.split(' ').slice(3) }; // those after --data
}

export class WideNode {
    connections = [];
    /** What requests refer to. */
    values = { address: LARGEST.address, team: TEAM, lastYear: LAST_YEAR };

    static async start(name, program, { place, coinFlags }, size, hasFee) {
        const wide = new WideNode();
        wide.folder = folder(name);
        cpSync(place, wide.folder, { recursive: true });
        const coin = await Devchain.make(`${name}-coin`,
            ['--data', join(wide.folder, 'coin'), ...coinFlags, '--transactions', '0']);
        await coin.start();
        wide.coin = coin;
        wide.port = await freePort();
        wide.probe = join(wide.folder, 'probe');
        writeFileSync(wide.probe, Buffer.alloc(3 * TURN_OFFSET));
        const path = join(wide.folder, 'pool');
        wide.pool = { ...readPoolFile(path), path };
        wide.node = await Node.make(name, wide.pool, [coin.url], {
            program, data: wide.folder, 'http-listen': `127.0.0.1:${wide.port}`, rendezvous: 0,
            'peer-listen': `127.0.0.1:${await freePort()}`, 'log-level': 'warn',
            'stratum-connections': 2 * size.workers, 'stratum-difficulty': 1e-9,
            'stratum-difficulty-min': 1e-9, ...FOR_RESTING_RIGS,
            ...(hasFee && {
                'stratum-listen-customers': `127.0.0.1:${await freePort()}`, 'stratum-fee': 2,
                'stratum-fee-address': LARGEST.address }) });
        wide.node.env = { LD_PRELOAD: join(BIN, '../tests/liblife_probe.so'),
                          LIFE_PROBE_FILE: wide.probe };
        await wide.node.start(LONG_S);
        wide.pid = wide.node.process.child.pid;
        wide.startCost = wide.cost(0);
        await wide.addAccount('ada');
        wide.client = await wide.signIn();
        await wide.addReceiver();
        await wide.mineBlock();
        await wide.addWorkers(size);
        return wide;
    }

    ask(words, input) {
        return output(this.node.program, [...words.split(' '), '--data', this.node.data], input);
    }

    async addAccount(name) {
        await this.ask(`account add ${name} --role admin`, `${PASSWORD}\n`);
        return name;
    }

    async signIn() {
        const client = new ApiClient(this.port);
        await client.signIn('ada', PASSWORD);
        return client;
    }

    async addReceiver() {
        const port = await freePort();
        createServer((_, answer) => answer.end()).listen(port, '127.0.0.1').unref();
        const url = `http://127.0.0.1:${port}/hook`;
        const { document } = await this.client.post('notifications/add', { url });
        Object.assign(this.values, { hook: url, receiver: document.id });
    }

    async mineBlock() {
        const rig = await Rig.connect(this.node, this.pool, { user: `${LARGEST.address}.finder`,
                                                              password: `team=${TEAM}` });
        await rig.block();
        rig.connection.close();
        const { tip } = await this.node.ask('status');
        const block = await waitFor('the block', WAIT_S, async () =>
            (await this.node.report('blocks')).blocks[0]);
        Object.assign(this.values, { link: tip.id, block: block.id });
    }

    /** Each sends one share. The largest address has all workers but one of each other. */
    async addWorkers({ addresses, workers }) {
        const others = addresses * ADDRESSES_HERE;
        const minerOf = (i, shared) => new V2Miner(this.node.port, {
            kind: 'standard', requestId: i, shared, nominalHashrate: 1e-3, user:
            `${(i < others ? addressOf('devchain', 'p2wpkh', i) : LARGEST).address}.rig${i}` });
        for (let first = 0; first < workers; first += CHANNELS) {
            const shared = await minerOf(0).setUp();
            await Promise.all(Array.from({ length: CHANNELS }, async (_, i) => {
                const miner = minerOf(first + i, shared);
                await miner.connect();
                await shared.until('a job', () => miner.job);
                await miner.find((pow) => pow > NO_CREDIT);
            }));
            shared.socket.removeAllListeners('data'); // decoding further jobs would take a core
            this.connections.push(shared.socket);
        }
        this.values.worker = `rig${2 * addresses}`;
    }

    /** A page of the store costs five times as much if the kernel has dropped it from its cache. */
    cacheStore() {
        const nowhere = new Writable({ write: (_, encoding, done) => done() });
        return pipeline(createReadStream(join(this.node.data, 'chain/store.mdb')), nowhere);
    }

    /** Of all threads. */
    cpuMs() {
        const tasks = `/proc/${this.pid}/task`;
        return readdirSync(tasks).reduce((sum, task) =>
            sum + parseInt(readFileSync(`${tasks}/${task}/schedstat`, 'utf8')) / 1e6, 0);
    }

    cost(beforeMs) {
        return { nodeMs: this.cpuMs() - beforeMs,
                 turnMs: Number(readFileSync(this.probe).readBigUInt64LE(TURN_OFFSET)) / 1e6 };
    }

    /** The kernel and the probe count a turn when the event loop waits again. */
    untilAsleep() {
        return waitFor('the event loop to wait', WAIT_S, () =>
            /\) S /.test(readFileSync(`/proc/${this.pid}/stat`, 'utf8')));
    }

    untilIdle() {
        return waitFor('the node to rest', LONG_S, async () => {
            const before = this.cpuMs();
            await sleep(IDLE.forMs);
            return this.cpuMs() - before < IDLE.cpuMs;
        });
    }

    /** The result of `run`, with nodeMs and turnMs. */
    async measure(run) {
        await this.untilAsleep();
        writeFileSync(this.probe, Buffer.alloc(2 * TURN_OFFSET), { flag: 'r+' });
        const before = this.cpuMs();
        const result = await run();
        await this.untilAsleep();
        return { ...result, ...this.cost(before) };
    }

    async stop() {
        this.connections.forEach((socket) => socket.destroy());
        await this.node.process.stop();
        await this.coin.process.stop();
    }
}
