// The commands of docs/databases.md, taken from that page, with PostgreSQL, Redis and a node that
// mines two coins.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { WAIT_S, check, checkEqual, part, script, waitFor } from './lib/checks.mjs';
import { USUAL_DAY_S, setClock } from './lib/clock.mjs';
import { Postgres, Redis } from './lib/databases.mjs';
import { MergedScene } from './lib/devchain_scene.mjs';
import { BIN, Process, TOP, folder, quoted, runCommand } from './lib/processes.mjs';

const PAGE = readFileSync(join(TOP, 'docs/databases.md'), 'utf8');
const [CREATE, LOAD, FEED, READ, ...untested] =
    [...PAGE.matchAll(/```sh\n(.*?)```/gs)].map(([, commands]) => commands);
// Worker names as miners send them, and as the node lists them.
const NAMES = new Map([['', ''], ['=1-2', '=1-2'], ['007', '007'], ['\\.', '-.'],
                       ['\'x', '-x'], ['Zürich', 'Zürich'],
                       ['a\'b"c,$(id)`id`\\n', 'a-b-c---id--id--n']]);
const FLOOD = 25; // shares at once
const MATURITY = 100;

function writeProgram(folderName, name, commands) {
    writeFileSync(join(folder(folderName), name), `#!/bin/sh\n${commands}\n`, { mode: 0o755 });
    return folder(folderName);
}

class Site {
    async start() {
        [this.scene, this.postgres, this.redis] = await Promise.all(
            [MergedScene.begin('databases'), Postgres.start(), Redis.start()]);
        this.node = this.scene.node;
        const wrappers = writeProgram('wrappers', 'redis-cli',
            `PATH=${quoted(process.env.PATH)} exec redis-cli -s ${quoted(this.redis.socket)} "$@"`);
        this.env = { ...this.postgres.env, SHOAL_DATA: this.node.data,
                     PATH: `${wrappers}:${BIN}:${this.postgres.env.PATH}` };
        this.doge = this.scene.auxAddress('ana');
    }

    // The feeder is the leader of a process group, so that curl ends with it.
    startFeeder() {
        const url = `http://127.0.0.1:${this.scene.port}`;
        this.feeder = new Process('feeder', 'setsid', ['sh', '-c', FEED, 'feed', url],
                                  { env: this.env });
    }

    async stopFeeder() {
        if (this.feeder?.isRunning())
            process.kill(-this.feeder.child.pid, 'SIGKILL');
        await this.feeder?.ended;
    }

    run(commands, env = {}) {
        return runCommand('sh', ['-c', commands], { env: { ...this.env, ...env } });
    }

    async tables() {
        const [payments, work, notes] = await this.postgres.lists(
            'SELECT coin, hash, address, txid, is_mature, (amount * 1e8)::bigint::text AS sats, ' +
            'extract(epoch FROM time) AS time, height FROM payments ORDER BY 1, 2, 3',
            'SELECT * FROM work ORDER BY 1, 2, 3', 'SELECT * FROM notes');
        return { payments, work, notes };
    }

    async load() {
        const { code, error } = await this.run(LOAD);
        if (code !== 0 || error !== '')
            throw new Error(`the load has ended with status ${code}: ${error}`);
        return this.tables();
    }

    /** The node's payments, in the form and order of the table. */
    async payments() {
        const rows = [];
        for (const [coin, label] of [['aux', 'devchain-aux'], ['own', 'devchain-scrypt']]) {
            const { payees } = await this.node.ask('payees', { coin });
            for (const { address, is_known_here: isHere } of payees) {
                if (address === null || isHere === false)
                    continue;
                const { payments } =
                    await this.node.ask('payments', { address, coin, limit: 2000 });
                rows.push(...payments.map((paid) => ({
                    coin: label, hash: paid.id, address, txid: paid.txid,
                    is_mature: paid.place === 'mature', sats: paid.amount_sats,
                    time: paid.found_at, height: paid.height })));
            }
        }
        const key = ({ coin, hash, address }) => coin + hash + address;
        return rows.sort((a, b) => (key(a) < key(b) ? -1 : 1));
    }

    waitForPayments(what, isWanted) {
        return waitFor(what, WAIT_S, async () => {
            const rows = await this.payments();
            return isWanted(rows) && rows;
        });
    }

    /** Waits until the stream has such an event, and returns all its events. */
    waitForEvent(what, isWanted) {
        return waitFor(what, WAIT_S, async () => {
            const entries = await this.redis.call('XRANGE', 'shoal', '-', '+');
            const events = entries.map(([, fields]) => JSON.parse(fields[5]));
            return events.some((event) => isWanted(event, events)) && events;
        });
    }
}

function checkSame(name, actual, expected) {
    checkEqual(name, JSON.stringify(actual), JSON.stringify(expected));
}

// The notes have a gap while a slow node is still reading the daemon's blocks.
const rowsOf = ({ payments, work }) => ({ payments, work });
const sumOf = (rows, member) => rows.reduce((sum, row) => sum + row[member], 0);
const ofKind = (events, kind) => events.filter(({ event }) => event === kind);

async function judgeLoads(site) {
    checkEqual('the tables are created', (await site.run(CREATE)).code, 0);
    site.rigs = [];
    for (const name of NAMES.keys()) {
        site.rigs.push(await site.scene.connect(name, 'p2wpkh', site.doge));
        await site.rigs.at(-1).grain();
    }
    const [rig] = site.rigs;
    await rig.block();
    await rig.block();
    const paid = await site.waitForPayments('payments of two blocks', (rows) => rows.length === 4);
    const first = await site.load();
    checkSame('the payments of both coins are loaded exactly', first.payments, paid);
    checkSame('worker names stay text', [...new Set(first.work.map(({ worker }) => worker))].sort(),
              [...NAMES.values()].sort());
    checkSame('work is loaded with all digits', first.work, (await site.node.ask('work')).work);
    checkSame('a second run changes no row', rowsOf(await site.load()), rowsOf(first));

    await rig.grain();
    await site.scene.daemon.rpc.call('devreorg', 1);
    const left = await site.waitForPayments('the reorganisation', (rows) => rows.length === 3);
    const second = await site.load();
    checkSame('a reorganisation removes its payment', second.payments, left);
    checkSame('the work of today is renewed', second.work, (await site.node.ask('work')).work);
    check('and has grown', sumOf(second.work, 'shares') > sumOf(first.work, 'shares'));

    await site.scene.daemon.rpc.call('generate', MATURITY);
    const mature =
        await site.waitForPayments('maturity', (rows) => rows.some((row) => row.is_mature));
    checkSame('a payment becomes mature', (await site.load()).payments, mature);
}

// A program named shoal stands before the real one, and spoils its output.
async function judgeFailures(site) {
    const before = await site.tables();
    const real = `${quoted(join(BIN, 'shoal'))} "$@"`;
    const load = (commands) => site.run(LOAD,
        { PATH: `${writeProgram('spoilers', 'shoal', commands)}:${site.env.PATH}` });
    const faults = {
        'payments that end after a whole line': `${real} | head -n 1; [ $1 = work ]`,
        'work that ends after a whole line': `${real} | head -n 1; [ $1 = payouts ]`,
        'an empty file': 'true',
        'a row that the database refuses': `${real} | head -n 1; [ $1 = payouts ] || echo x,y,z,0`,
    };
    for (const [name, commands] of Object.entries(faults)) {
        const { code } = await load(commands);
        checkSame(`${name}: the run fails and changes nothing`, [code !== 0, await site.tables()],
                  [true, before]);
    }
    const note = 'shoal: a note';
    await load(`[ $1 = work ] || echo '${note}' >&2
                ${real} 2>/dev/null | sed '/Z,/d; s/,[0-9.e-]*$/,0/'`);
    checkSame('a node that has lost its data leaves mature payments, all work, and its notes',
              await site.tables(), { payments: before.payments.filter((row) => row.is_mature),
                                     work: before.work, notes: [{ note }] });
    const after = await site.load();
    checkSame('the next run completes the tables', rowsOf(after), rowsOf(before));
    check('and replaces the notes', after.notes.every((row) => row.note !== note));
}

async function judgeStream(site) {
    const [rig] = site.rigs;
    await rig.update();
    await site.stopFeeder();
    await Promise.all(Array.from({ length: FLOOD }, () =>
        rig.connection.ask('mining.submit', [rig.options.user, 'ffff', '00', '00', '00'])));
    const shares = Object.values((await site.node.ask('status')).stratum.shares)
        .reduce((sum, count) => sum + count);
    await site.redis.call('ACL', 'SETUSER', 'default', '-xadd');
    site.startFeeder();
    await waitFor('Redis to refuse an event', WAIT_S, async () =>
        (await site.redis.call('ACL', 'LOG')).length > 0);
    await site.redis.call('ACL', 'SETUSER', 'default', '+xadd');
    const skipped = (events) => ofKind(events, 'skipped').filter(({ kind }) => kind === 'share');
    const events = await site.waitForEvent(`${shares} shares, sent or counted`, (_, all) =>
        ofKind(all, 'share').length + sumOf(skipped(all), 'count') === shares);
    check('the stream counts the shares that it lacks', skipped(events).length > 0);
    const [beginning, ...rest] = events;
    check('it has each event once, after a stop of the script and a refusal by Redis',
          beginning.event === 'missed' &&
          rest.every(({ number }, i) => number === rest[0].number + i),
          events.map(({ number }) => number).join());
    checkSame('worker names stay text there',
              ofKind(events, 'miner_up').map(({ worker }) => worker), [...NAMES.values()]);

    checkEqual('the node stops', (await site.node.process.stop()).code, 0);
    await site.node.start();
    const after = await site.waitForEvent('the restart', (last, all) =>
        last === all.at(-1) && last.event !== 'missed' && ofKind(all, 'missed').length > 1);
    const at = after.findLastIndex(({ event }) => event === 'missed');
    checkSame('it states a restart, and goes on', [after[at].cause, after[at].number],
              ['restart', after[at - 1].number]);
    check('the page reads it', (await site.run(READ)).out.includes('{"event":'));
}

await script('databases', async () => {
    setClock(USUAL_DAY_S); // work is listed by day
    checkEqual('this script knows all commands of the page', untested.length, 0);
    const site = new Site();
    await site.start();
    site.startFeeder();
    await part('loads', () => judgeLoads(site));
    await part('failed loads', () => judgeFailures(site));
    await part('the stream', () => judgeStream(site));
    await site.stopFeeder();
    await Promise.all([site.postgres.process.stop(), site.redis.process.stop()]);
});
