// The commands in a pseudo-terminal. `shoal top` draws its views at several sizes, follows the
// node, reconnects after a loss and always restores the terminal. Tables fit the terminal, and
// foreign names cannot inject control sequences. The examples of the help work.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { WAIT_S, check, checkEqual, checkReached, part, script, waitFor } from './lib/checks.mjs';
import { Scene } from './lib/devchain_scene.mjs';
import { BIN, folder, runCommand } from './lib/processes.mjs';
import { shoal } from './lib/shoal.mjs';
import { StratumConnection } from './lib/stratum.mjs';
import { Terminal } from './lib/terminal.mjs';

const SHOAL = join(BIN, 'shoal');
const BYTES_MAX = 500; // for a screen on which only the clock changes
// A bidirectional override, a zero-width character, a control character and invalid UTF-8, as raw
// bytes. text_test.c tests names that the node rejects.
const HOSTILE = Buffer.from('\u202egnorw\u200b\u009b31m').toString('latin1') + '\xff';
// A warning can push later details off a small screen.
const DETAILS = /^miners +\d+ connected/;

const sees = (look, pattern) => look.lines.some((line) => pattern.test(line));

class Top extends Terminal {
    constructor(node, columns, rows, env = {}) {
        super(columns, rows, [SHOAL, 'top', '--data', node.data], env);
    }

    waitFor(what, condition) {
        return checkReached(what, WAIT_S, async () => {
            const look = await this.look();
            return condition(look) && look;
        });
    }

    shows(what, pattern) {
        return this.waitFor(what, (look) => sees(look, pattern));
    }
}

function judgeEnd(name, look, status) {
    checkEqual(`${name}: the status`, look.status, status);
    check(`${name}: the terminal is as it was`, !look.isSecond && look.hasCursor &&
          look.isWrapping && look.isAsBefore, JSON.stringify({ ...look, lines: [] }));
}

async function judgeViews(top, user) {
    // With its last line, because a screen can arrive in pieces.
    const overview = await top.waitFor('the overview shows the miner', (look) =>
        sees(look, new RegExp(user.slice(0, 6))) && sees(look, /q quit/));
    check('it begins with the verdict', /^Working: /.test(overview.lines[2]), overview.lines[2]);
    check('it fills 24 lines of 80 columns', overview.lines.length === 24 &&
          overview.lines[0] !== '' && /q quit/.test(overview.lines[23]), overview.lines.join('\n'));
    check('the terminal is in its second screen, without a cursor',
          overview.isSecond && !overview.hasCursor && !overview.isAsBefore);
    await top.order({ resize: [80, 40] });
    await top.waitFor('with room, it has pool, share-chain, miners and daemons', (look) =>
        [/^pool +terminal-pool on devchain/, /^share-chain +link \d+/, /^miners +\d+ connected/,
         /^full nodes +1 of 1 ready/].every((pattern) => sees(look, pattern)));
    await top.order({ resize: [80, 24] });
    await top.type('2');
    await top.shows('key 2: the miners', /^user .*accepted/);
    await top.type('p');
    await top.shows('key p: the other nodes', /^address .*round trip|No node is connected/);
    await top.type('\t');
    await top.shows('Tab: the blocks', /^ *height .*state|No blocks found yet/);
    await top.type('\x1b[C');
    await top.shows('right: the payouts', /^payee .*coins|pays only the miner/);
    await top.type('?');
    await top.shows('?: the keys', /sort by the column/);
    await top.type('m');
    await top.shows('m: the miners again', /^user .*10 min\*/);
    await top.type('>');
    await top.shows('>: sorted by the next column', /^user .*accepted\*/);
    await top.type('<<');
    await top.shows('<: and back', /^user .* 1 min\*/);
}

async function judgeDrawing(top) {
    await top.type('h');
    const begin = await top.shows('a view where little changes', /sort by the column/);
    const nextSecond = (before) => top.waitFor('the clock goes on', (look) =>
        look.lines[0] !== before.lines[0]);
    const before = await nextSecond(begin);
    const after = await nextSecond(before);
    check(`only what changes is drawn: ${after.bytes - before.bytes} bytes`,
          after.bytes - before.bytes < BYTES_MAX);
    checkEqual('the screen is never cleared for that', after.cleared, begin.cleared);
    check('there is nothing but known sequences', after.unknown.length === 0,
          after.unknown.join(' '));
}

async function judgeSizes(top) {
    await top.type('o');
    for (const [columns, rows] of [[120, 40], [40, 10], [20, 5], [10, 1], [80, 24]]) {
        await top.order({ resize: [columns, rows] });
        await top.waitFor(`drawn anew for ${columns} x ${rows}`, ({ lines }) =>
            lines.length === rows && (rows === 1 || /q quit/.test(lines[rows - 1])) &&
            lines.every((line) => line.length <= columns));
    }
}

// The last column is complete, and worker names are distinguishable.
async function judgeColumns(top, worker) {
    await top.type('m');
    for (const columns of [100, 200, 80]) {
        await top.order({ resize: [columns, 24] });
        await top.shows(`${columns} columns: the miners`, /^user .* last share( +session)?$/);
        await top.shows(`${columns} columns: a miner`, new RegExp(`${worker} .*( ago|\\d)$`));
    }
    await top.type('o');
}

async function judgeLoss({ node }, top) {
    await node.process.kill();
    await top.shows('a node that was killed is said to be away', /no node answers|gave no answer/);
    await top.shows('what it said last stays, as old', /\(old\)/);
    await node.start();
    await top.waitFor('it is found again by itself', (look) =>
        !sees(look, /no node answers|gave no answer|\(old\)/) && sees(look, DETAILS));
}

async function judgePause(top) {
    const before = (await top.look()).bytes;
    await top.type('\x1a');
    const stopped = await top.waitFor('Ctrl-Z puts it aside', ({ isStopped }) => isStopped);
    check('and gives the terminal back meanwhile', !stopped.isSecond && stopped.hasCursor &&
          stopped.isAsBefore);
    await top.order({ signal: 'CONT' });
    await top.waitFor('fg brings it back', (look) =>
        look.isSecond && !look.isAsBefore && sees(look, DETAILS) && look.bytes > before);
}

async function judgeEnds(node) {
    const ends = [['q', { type: 'q' }, 0], ['Ctrl-C', { type: '\x03' }, 0],
                  ['SIGTERM', { signal: 'TERM' }, 0], ['SIGHUP', { signal: 'HUP' }, 0]];
    for (const [name, order, status] of ends) {
        const top = new Top(node, 80, 24);
        await top.shows(`before ${name}: it shows the node`, DETAILS);
        await top.order(order);
        const look = await top.waitFor(`${name} ends it`, ({ status: end }) => end !== null);
        judgeEnd(name, look, status);
        top.close();
    }
}

async function judgeTop(scene) {
    const top = new Top(scene.node, 80, 24);
    await part('views', () => judgeViews(top, scene.address('p2wpkh')));
    await part('drawing', () => judgeDrawing(top));
    await part('sizes', () => judgeSizes(top));
    await part('columns', () => judgeColumns(top, 'rig1'));
    await part('a node that goes away', () => judgeLoss(scene, top));
    await part('putting aside', () => judgePause(top));
    top.close();
    await part('ends', () => judgeEnds(scene.node));
    const away = new Top({ data: folder('nowhere') }, 80, 24);
    await away.shows('without a node it says so, and waits', /no node answers/);
    await away.type('q');
    judgeEnd('q without a node', await away.waitFor('q ends it', ({ status }) => status !== null),
             0);
    away.close();
    const piped = await runCommand(SHOAL, ['top', '--data', scene.node.data]);
    check('without a terminal it says what is wrong',
          piped.code === 1 && /needs a terminal/.test(piped.error), JSON.stringify(piped));
    const lost = await runCommand(SHOAL, ['top'], { env: { HOME: folder('nowhere') } });
    check('it does not wait for a node that never ran',
          lost.code === 3 && /~\/\.shoal does not exist/.test(lost.error), JSON.stringify(lost));
}

async function judgeHostile(scene) {
    const { node } = scene;
    const address = scene.address('p2wpkh');
    const stranger = new StratumConnection(node.port);
    await stranger.open();
    await stranger.ask('mining.subscribe', [`miner${HOSTILE}`]);
    await stranger.ask('mining.authorize', [`${address}.${HOSTILE}`, 'x']);
    const top = new Top(node, 200, 24);
    await top.type('m');
    await top.shows('the miner with the hostile name is there', /gnorw/);
    const look = await top.look();
    check('its name does nothing to the terminal', look.unknown.length === 0 &&
          look.cleared <= 2, JSON.stringify(look.unknown));
    top.close();
    const { out } = await shoal('miners', '--data', node.data);
    check('nor in a table', /gnorw/.test(out) &&
          !/[\p{Cc}\u200b\u202e\ufffd]/u.test(out.replaceAll('\n', '')), out);
    stranger.close();
}

async function seen(node, args, columns, env = {}) {
    const terminal = new Terminal(columns, 60, [SHOAL, ...args, '--data', node.data], env);
    const look = await waitFor(`shoal ${args[0]} to end`, WAIT_S, async () => {
        const now = await terminal.look();
        return now.status !== null && now;
    });
    terminal.close();
    return look;
}

async function judgeTables(node) {
    const wide = await seen(node, ['miners'], 200);
    check('headings are bold on a terminal', wide.styles.includes(1), wide.styles.join());
    check('a wide terminal has all columns', sees(wide, /^user .*device .*difficulty .*blocks/),
          wide.lines[0]);
    const narrow = await seen(node, ['miners'], 80);
    check('a table fits 80 columns', sees(narrow, /^user .*accepted.*last share/) &&
          narrow.lines.filter((line) => line !== '').length ===
          wide.lines.filter((line) => line !== '').length, narrow.lines.slice(0, 6).join('\n'));
    const plain = await seen(node, ['status'], 80, { NO_COLOR: '1' });
    checkEqual('NO_COLOR: there are no styles', plain.styles.join(), '');
    const dumb = await seen(node, ['status'], 80, { TERM: 'dumb' });
    checkEqual('TERM=dumb: there are none, either', dumb.styles.join(), '');
    const piped = await shoal('status', '--data', node.data);
    check('in a pipe there are no sequences, and nothing is cut',
          piped.code === 0 && !piped.out.includes('\x1b') && !piped.out.includes('…'));
}

async function judgeProxy(scene) {
    const proxy = new StratumConnection(scene.node.port);
    await proxy.open();
    await proxy.ask('mining.subscribe', ['proxy']);
    for (const name of ['first', 'second'])
        await proxy.ask('mining.authorize', [`${scene.address('p2wpkh')}.${name}`, 'x']);
    const { code, error } = await shoal('disconnect', 'first', '--data', scene.node.data);
    check('the name of one worker does not disconnect a whole proxy',
          code === 1 && /shares a proxy's connection/.test(error), error);
    proxy.close();
}

const examplesIn = (text) =>
    [...text.replace(/ \\\n */g, ' ').matchAll(/^ *shoal (.*)$/gm)].map(([, words]) => words);

async function readExamples() {
    const examples = [];
    for (const [, name] of (await shoal('help', '--all')).out.matchAll(/^ {2}(\S+)/gm)) {
        const { out } = await shoal('help', name);
        examples.push(...examplesIn(/^Examples:\n(( .*)?\n)*/m.exec(out)?.[0] ?? ''));
    }
    const page = (await shoal('man')).out.split('.SH EXAMPLES')[1]
        .replaceAll('\\-', '-').replaceAll('\\&', '').replaceAll('\\e', '\\');
    check('the help has examples', examples.length > 30);
    checkEqual('the manual page has the same', examplesIn(page).join('\n'), examples.join('\n'));
    return examples;
}

async function judgeExamples() {
    const scene = await Scene.begin('examples');
    const { node } = scene;
    await scene.mine([await scene.connect('rig1', 'p2wpkh')], 1);
    const cwd = folder('examples');
    writeFileSync(join(cwd, 'shoal.conf'), 'pool = bitcoincash\n');
    const own = (...words) => shoal(...words, '--data', node.data);
    const values = {
        ADDRESS: scene.address('p2wpkh'),
        912345: String((await node.ask('blocks')).blocks[0].height),
        'SERVER-KEY': (await own('certificate', 'request')).out.trim(),
        node: 'config', // reads the same flags, and does not join the public pool
    };
    const preparations = {
        async disconnect() {
            await own('unban', '127.0.0.1', '--miners');
            await scene.connect('rig1', 'p2wpkh');
        },
        'reset-best': async () => (await scene.connect('bitaxe', 'p2wpkh')).grain(),
        async forget() {
            await (await scene.connect('old-rig', 'p2wpkh')).grain();
            await own('disconnect', 'old-rig');
        },
    };
    for (const example of await readExamples()) {
        const words = example.replace(/ > \S+$/, '').split(' ').map((word) => values[word] ?? word);
        await preparations[words[0]]?.();
        // These examples name another pool, which the node's data directory would refuse.
        const data = words[0] === 'config' ? join(cwd, 'unused-data') : node.data;
        const { code, error } = await runCommand(SHOAL, words, {
            cwd, env: { HOME: cwd, SHOAL_DATA: data },
            input: { 'account': 'correct horse battery\n', 'reset-best': 'y\n' }[words[0]] });
        check(`shoal ${example}`, code === 0, error);
    }
}

await script('terminal', async () => {
    const scene = await Scene.begin('terminal');
    const rig = await scene.connect('rig1', 'p2wpkh');
    await scene.mine([rig], 2);
    await part('tables', () => judgeTables(scene.node));
    await part('hostile names', () => judgeHostile(scene));
    await part('top', () => judgeTop(scene));
    await part('a proxy', () => judgeProxy(scene));
    await part('examples', judgeExamples);
});
