// Members check the payouts of their pool with `shoal evidence` and the installed
// shoal-check-payout. Three nodes, each with its own litecoind, pay more addresses than a coinbase
// has outputs. Dogecoin and Bitcoin Cash are played by devchain, which litecoin-cli also reaches.
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { addressOf } from '../lib/addresses.mjs';
import { reversed } from '../lib/bytes.mjs';
import { WAIT_S, check, checkEqual, part, script, waitFor } from '../lib/checks.mjs';
import { CASH_ACTIVATION_S, USUAL_DAY_S, setClock } from '../lib/clock.mjs';
import { Cluster } from '../lib/cluster.mjs';
import { Devchain, Litecoind, activateMweb } from '../lib/daemons.mjs';
import { expand } from '../lib/payout.mjs';
import { BIN, folder, runCommand } from '../lib/processes.mjs';
import { FOR_RESTING_RIGS, Rig, steadyPool } from '../lib/rig.mjs';
import { shoal } from '../lib/shoal.mjs';

const NODES = 3;
const MINERS = 63;
const BLOCKS = 20;
const UNTIL_PAID = 9; // blocks from a share to the first one that pays it
const AUX_BITS = '207fffff';
const FILE = join(folder('evidence'), 'block.json');

class Federation {
    /** @param {object[]} daemons one for each node */
    static async begin(name, daemons, aux = null, keys = {}) {
        const pool = await steadyPool(name, daemons[0], {
            'easiest-bits': '200fffff', 'window-multiple': 1e9, ...keys,
            ...(aux && { 'aux-chain': aux.chain }) });
        const cluster = new Cluster(name, daemons[0], pool);
        for (const daemon of daemons) {
            cluster.daemon = daemon;
            const node = await cluster.add({
                ...FOR_RESTING_RIGS, rendezvous: 0, 'stratum-difficulty-min': 1e-9,
                ...(aux && { 'aux-daemon': aux.url }) });
            await node.start();
            cluster.seed ??= (await node.report('dht')).own.seed;
        }
        const { nodes } = cluster;
        const rigs = [];
        for (let i = 0; i < MINERS; i++)
            rigs.push(await Rig.connect(nodes[i % NODES], pool, {
                user: addressOf(pool.chain, cluster.kinds[i % cluster.kinds.length], i).address,
                ...(aux && { password: `doge=${addressOf('devchain', 'p2pkh', -i).address}`,
                             auxTarget: expand(AUX_BITS) }) }));
        return Object.assign(new Federation(), { daemons, aux, nodes, rigs });
    }

    async agree() {
        await waitFor('all nodes and daemons to agree', WAIT_S, async () => {
            const tips = await Promise.all(this.daemons.map(tipOf));
            const auxHeight = this.aux && await this.aux.rpc.call('getblockcount') + 1;
            const all = await Promise.all(this.nodes.map((node) => node.ask('status')));
            return all.every(({ job, tip }) => tip.id === all[0].tip.id &&
                tips.every((id) => id === job.prev) && (job.aux?.height ?? null) === auxHeight);
        });
    }

    /** Each of these rigs finds a block; every second one is a link. Returns the ids by coin. */
    async mine(rigs) {
        const ids = { own: [], aux: [] };
        await this.agree();
        for (const [i, rig] of rigs.entries()) {
            ids.own.push(reversed((await (i % 2 === 0 ? rig.block() : rig.grain())).id));
            await this.agree();
            ids.aux.push(this.aux && await tipOf(this.aux));
        }
        return ids;
    }

    /** Gives all miners work in the window, and the first two enough for exact payouts. */
    fillWindow() {
        const [first, second] = this.rigs;
        return this.mine([...Array(8).fill(first), ...Array(4).fill(second), ...this.rigs,
                          ...Array(UNTIL_PAID).fill(first)]);
    }
}

function tipOf({ rpc }) {
    return rpc.call('getbestblockhash');
}

async function saveEvidence(node, id) {
    await waitFor(`${node.name} to know block ${id}`, WAIT_S, async () =>
        (await node.ask('breakdown', { id })).id === id);
    writeFileSync(FILE, (await shoal('evidence', id, '--data', node.data)).out);
}

function runCheck(daemon) {
    const login = daemon.cookie ? [`-rpccookiefile=${daemon.cookie}`] : ['-rpcpassword=none'];
    return runCommand(join(folder('installed'), 'bin/shoal-check-payout'),
        [FILE, 'litecoin-cli', '-rpcconnect=127.0.0.1', `-rpcport=${daemon.port}`, ...login],
        { env: { HOME: folder('evidence') } });
}

/** Each node checks each block with its daemon. Returns the blocks' windows. */
async function confirm(what, nodes, daemons, ids) {
    const failures = [], different = [], windows = [];
    for (const id of ids) {
        const texts = new Set();
        for (const [i, node] of nodes.entries()) {
            await saveEvidence(node, id);
            const { code, out, error } = await runCheck(daemons[i]);
            if (code !== 0 || !out.includes(id))
                failures.push(`${node.name} ${id}: ${out}${error}`);
            texts.add(JSON.stringify({ ...await node.ask('breakdown', { id }), now: 0 }));
        }
        if (texts.size !== 1)
            different.push(id);
        windows.push(JSON.parse([...texts][0]).window);
    }
    checkEqual(`${what}: the script confirms ${ids.length} at each node`, String(failures), '');
    checkEqual(`${what}: all nodes explain them alike`, String(different), '');
    return windows;
}

function checkDraws(windows, outputs) {
    check(`each pays ${outputs} of ${MINERS} addresses, exact and drawn`,
          windows.every(({ addresses, exact, drawn }) =>
              addresses === MINERS && exact > 0 && drawn > 0 && exact + drawn === outputs),
          JSON.stringify(windows));
}

async function checkResult(what, daemon, status, words) {
    const { code, out, error } = await runCheck(daemon);
    check(what, code === status && words.test(out + error), `${code} ${out}${error}`);
}

/** Returns a function that writes the present file again, with one change. */
function editor() {
    const text = readFileSync(FILE, 'utf8');
    return (change) => {
        const evidence = JSON.parse(text);
        change(evidence);
        writeFileSync(FILE, JSON.stringify(evidence));
    };
}

// People read these members, but the payouts do not depend on them.
async function alterLabels(daemon) {
    const alter = editor();
    const { credits: all } = JSON.parse(readFileSync(FILE, 'utf8'));
    for (const i of new Map(all.map((row, at) => [row.script.slice(0, 4), at])).values()) {
        alter(({ credits }) => { credits[i].address = credits.at(i - 1).address; });
        await checkResult(`another address for ${all[i].address} is refused`, daemon, 2, /script/);
    }
    alter((evidence) => evidence.height++);
    await checkResult('another height is refused', daemon, 2, /height/);
    alter(({ credits }) => credits.forEach((row) => { row.work += '0'; }));
    await checkResult('tenfold credits are refused', daemon, 2, /add up/);
    alter(() => {});
}

async function alterAuxShare(node, daemon, [other, id]) {
    const { share } = await node.ask('evidence', { id: other });
    await saveEvidence(node, id);
    const alter = editor();
    alter((evidence) => { evidence.share = share; });
    await checkResult('the share of another merged block is noticed', daemon, 1, /does not commit/);
    alter((evidence) => {
        const bytes = Buffer.from(evidence.share, 'hex');
        bytes[2 + 76] ^= 1; // the nonce
        evidence.share = bytes.toString('hex');
    });
    await checkResult('a second share of the block proves no pool', daemon, 0, /Not checked.*pool/);
}

async function alterEvidence(node, daemon, id) {
    await saveEvidence(node, id);
    await alterLabels(daemon);
    await saveEvidence(node, id);
    const text = readFileSync(FILE, 'utf8');
    const alter = editor();
    for (const encoding of ['utf8', 'utf16le']) {
        writeFileSync(FILE, `\ufeff${text.replaceAll('\n', '\r\n')}`, encoding);
        await checkResult(`a file from Windows in ${encoding} is read`, daemon, 0, /Confirmed/);
    }
    alter((evidence) => { evidence.last_slow_height = evidence.height - 1; });
    await checkResult('Litecoin has no fast blocks', daemon, 2, /fast/);
    alter(({ credits }) => { credits[0].work = String(BigInt(credits[0].work) + 1n); });
    await checkResult('one more hash of credit changes the first output', daemon, 1, /output 0 /);
    alter(({ credits }) => {
        credits[1].work = String(BigInt(credits[1].work) + 1n);
        credits.at(-1).work = String(BigInt(credits.at(-1).work) - 1n);
    });
    await checkResult('a hash that moves to the second miner changes its output', daemon, 1,
                      /output 1 /);
    alter((evidence) => {
        evidence.pool_file = evidence.pool_file.replace(/^outputs *= 48/m, 'outputs = 47');
    });
    await checkResult('other rules are noticed', daemon, 1, /does not commit/);
    alter(({ credits }) => credits.pop());
    await checkResult('a shortened list is refused', daemon, 2, /cut off/);
    for (const size of [0, text.length >> 1, text.length - 2]) {
        writeFileSync(FILE, text.slice(0, size));
        await checkResult(`a file cut to ${size} bytes is refused`, daemon, 2, /cut off/);
    }
    writeFileSync(FILE, text);
}

// litecoind prunes only whole files of 128 MB, so its answer comes from a script.
async function checkPrunedBlock() {
    const client = `[ "$0" = getblock ] || exec echo '{"confirmations": 600, "height": 1}'
        printf 'error code: -1\\nerror message:\\nBlock not available (pruned data)\\n' >&2
        exit 1`;
    const { code, error } =
        await runCommand(join(BIN, 'shoal-check-payout'), [FILE, 'sh', '-c', client]);
    check('a pruned block is named as the cause', code === 2 && /has pruned/.test(error), error);
}

async function startLitecoinds() {
    const daemons = [];
    for (let i = 0; i < NODES; i++) {
        daemons.push(await Litecoind.make(`litecoind-${i + 1}`));
        await daemons[i].start();
    }
    const { rpc, p2pPort } = daemons[0];
    await rpc.call('createwallet', '');
    const address = await rpc.call('getnewaddress');
    await activateMweb(rpc, address, 10);
    const [tip] = await rpc.call('generatetoaddress', 1, address);
    for (const daemon of daemons.slice(1)) {
        await daemon.rpc.call('addnode', `127.0.0.1:${p2pPort}`, 'onetry');
        await waitFor(`${daemon.name} to sync`, WAIT_S, async () => await tipOf(daemon) === tip);
    }
    return daemons;
}

async function checkLitecoin() {
    const daemons = await startLitecoinds();
    const aux = await Devchain.make('dogecoin', ['--aux', '--bits', AUX_BITS]);
    await aux.start();
    const federation = await Federation.begin('litecoin', daemons, aux);
    const { nodes, rigs } = federation;
    const early = await federation.fillWindow();
    const { rpc } = daemons[0];
    await rpc.call('sendtoaddress', await rpc.call('getnewaddress'), 1); // for a fee
    const ids = await federation.mine(rigs.slice(0, BLOCKS));
    checkDraws(await confirm('Litecoin blocks', nodes, daemons, ids.own), 48);
    await confirm('blocks of a new pool', nodes, daemons, early.own.slice(0, 2));
    await confirm('Dogecoin blocks', nodes, Array(NODES).fill(aux),
                  [early.aux[0], ...ids.aux.slice(-NODES)]);
    await checkResult('the full node of the other coin lacks the block', daemons[0], 2, /not have/);
    await alterAuxShare(nodes[0], aux, ids.aux.slice(-2));
    const last = ids.own.at(-1);
    await alterEvidence(nodes[0], daemons[0], last);
    await checkPrunedBlock();
    await rpc.call('invalidateblock', last);
    await checkResult('an orphan is not confirmed', daemons[0], 2, /best chain/);
    await daemons[0].process.stop();
    await checkResult('a stopped full node confirms nothing', daemons[0], 2, /litecoin-cli/);
}

async function checkCash(name, clockS) {
    setClock(clockS);
    const daemon = await Devchain.make(name, ['--cash']);
    await daemon.start();
    const daemons = Array(NODES).fill(daemon);
    const federation = await Federation.begin(name, daemons);
    await federation.fillWindow();
    const { own } = await federation.mine(federation.rigs.slice(0, NODES));
    const windows = await confirm(`${name} blocks`, federation.nodes, daemons, own);
    await alterLabels(daemon);
    return windows;
}

async function checkOldPool(version) {
    const name = `version-${version}`;
    const daemon = await Devchain.make(name, ['--bits', '207fffff']);
    await daemon.start();
    const federation = await Federation.begin(name, Array(NODES).fill(daemon), null, { version });
    const { own } = await federation.mine(federation.rigs.slice(0, UNTIL_PAID + NODES));
    await saveEvidence(federation.nodes[0], own.at(-1));
    await checkResult('its block is confirmed, but proves no pool', daemon, 0, /Not checked.*pool/);
}

await script('payout_check', async () => {
    const installed = await runCommand('cmake',
        ['--install', dirname(BIN), '--component', 'check', '--prefix', folder('installed')]);
    check('the script is installed', installed.code === 0, installed.error);
    await part('Litecoin and Dogecoin', checkLitecoin);
    for (const version of [1, 2])
        await part(`a pool of version ${version}`, () => checkOldPool(version));
    await part('Bitcoin Cash', async () => checkDraws(await checkCash('cash', USUAL_DAY_S), 60));
    await part('fast blocks', async () => {
        await checkCash('fast-cash', CASH_ACTIVATION_S + 3600);
        const { last_slow_height: lastSlow, total } = JSON.parse(readFileSync(FILE, 'utf8'));
        check('these blocks are fast, and pay a window', lastSlow > 0 && total > 1);
    });
});
