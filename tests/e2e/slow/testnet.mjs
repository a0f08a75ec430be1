// The cluster of testnet/run, as an ordinary user: the recipes of its page, each command, wrong
// input, a real full node, and the ports for a device. slow/demo has the run in the foreground.
import { execFileSync } from 'node:child_process';
import { chmodSync, cpSync, existsSync, mkdirSync, readFileSync, readdirSync, symlinkSync,
         writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { dirname, join } from 'node:path';
import { MissingProgram, WAIT_S, check, checkEqual, checkReached, part, script, skip, waitFor }
    from '../lib/checks.mjs';
import { lendClock } from '../lib/clock.mjs';
import { enterOwnNetwork } from '../lib/netns.mjs';
import { BIN, TOP, findProgram, isAlive, runCommand } from '../lib/processes.mjs';
import { followRecipes, recipe } from '../lib/recipes.mjs';
import { StratumMiner } from '../lib/stratum.mjs';

const HOME = '/mnt'; // of this script's own mounts; the user may be unable to read the checkout
const HOME_IP = '192.168.77.20';
const [FAILED, MISUSED, NOT_RUNNING] = [1, 2, 3];
const AS_BUILT = '--no-install --no-build';

const reason = await enterOwnNetwork(import.meta.filename);
const system = (line) => execFileSync('sh', ['-ec', line], { encoding: 'utf8' });
const processes = () => readdirSync('/proc').filter((pid) => /^\d+$/.test(pid) && isAlive(pid));
let clock; // the variables of lendClock

function install() {
    system(`ip link set lo up; mount -t tmpfs tmpfs ${HOME}`);
    cpSync(join(TOP, 'testnet'), join(HOME, 'testnet'), { recursive: true });
    for (const name of ['shoal', 'devchain', 'miner'])
        cpSync(join(BIN, name), join(HOME, 'build/bin', name));
    symlinkSync('../../testnet/run', join(HOME, 'build/bin/shoal-testnet'));
    mkdirSync(join(HOME, 'tmp'));
    chmodSync(join(HOME, 'tmp'), 0o1777);
    clock = lendClock(HOME);
    system(`chmod -R a+rX ${HOME}`);
}

// In the namespace of an ordinary user, root is that user, and no other exists.
function shell(lines) {
    const isMapped = /\s1\n$/.test(readFileSync('/proc/self/uid_map', 'utf8'));
    const user = isMapped ? ['--bounding-set=-all']
                          : ['--reuid=65534', '--regid=65534', '--clear-groups'];
    return runCommand('setpriv',
        [...user, 'sh', '-ec', lines.replaceAll('--detach', `--detach ${AS_BUILT}`)],
        { cwd: HOME, timeoutMs: 300000,
          env: { HOME, TMPDIR: join(HOME, 'tmp'), TESTNET_DATA: '', SHOAL_SECRET: 'of another',
                 PATH: `${HOME}/build/bin:${process.env.PATH}`, ...clock } });
}

async function output(lines) {
    const { code, out, error } = await shell(lines);
    if (code !== 0)
        throw new Error(`status ${code} of ${lines}: ${out}${error}`);
    return out;
}

const run = (...commands) => output(commands.map((words) => `testnet/run ${words}`).join('\n'));
const ask = async (words) => JSON.parse(await run(`${words} --json`));
const column = async (key) => (await ask('status')).nodes.map((node) => node[key]).join();
const portOf = (url) => Number(new URL(url).port);

async function refuses(words, status, named) {
    const { code, error } = await shell(`testnet/run ${words}`);
    check(`"${words}" ends with ${status}, and names ${named}`,
          code === status && error.startsWith('testnet/run: ') && error.includes(named),
          `${code}: ${error}`);
}

async function tryNodes() {
    await run('--detach --nodes 3 --hashrate 100k', 'mine', 'stop 1');
    const { nodes } = await ask('status');
    process.kill(nodes[1].pid);
    await checkReached('nodes stay down, and the others up', WAIT_S, async () =>
        await column('state').then((states) => /^stopped,stopped,(serving|waiting)$/.test(states)));
    await refuses('upgrade 1', NOT_RUNNING, 'start 1');
    const port = portOf(nodes[0].stratum_url);
    const squatter = createServer().listen(port, '127.0.0.1');
    await refuses('start 1', FAILED, String(port));
    squatter.close();
    await refuses('start 1 --program false', FAILED, 'node.log');
    await run('start 1', 'start 2', 'add', 'wait');
    checkEqual('they return, and one is added', await column('peers'), '3,3,3,3');
    check('a log is printed', (await run('logs 4')).includes('"event":"serving miners"'));

    const other = join(HOME, 'other-shoal');
    cpSync(join(HOME, 'build/bin/shoal'), other);
    await refuses('upgrade 3 --program false', FAILED, 'shoal');
    await run(`upgrade 3 --program ${other}`);
    const { pid } = (await ask('status')).nodes[2];
    checkEqual('an upgrade runs the other program',
               (await output(`readlink /proc/${pid}/exe`)).trim(), other);
    await run('kill 3');
    await checkReached('the new process belongs to the cluster', WAIT_S, () => !isAlive(pid));

    await run('start 3', 'split 1,2 3,4', 'mine', 'kill 4', 'start 4');
    checkEqual('a split outlasts a restart', await column('peers'), '1,1,1,1');
    await refuses('wait --timeout 1', FAILED, 'node 3');
    await refuses('add', FAILED, 'heal');
    await refuses('split 1,2 2,3,4', MISUSED, 'once');
    await run('stop 3', 'stop 4', 'heal', 'start 4', 'wait');
    check('a node that has missed the healing joins, too', true);
}

// On regtest, each block is exactly one link.
async function tryTie() {
    await run('--detach --cash --payees 0 --nodes 2 --no-miners', 'split 1 2', 'mine',
              'mine --node 2');
    const links = (await column('link')).split(',');
    await run('heal', 'mine', 'wait');
    check('"wait" includes the shares of the other side',
          (await run('shoal 1 loose', 'shoal 1 credits')).includes(links[1]));
    await run('mine 2');
    const credits = await run('shoal 2 credits');
    check('two chains of equal work are both credited', links.every((id) => credits.includes(id)));
}

async function tryDaemon() {
    await run('--detach --hashrate 100k', 'mine 2 --outside', 'fault garbage');
    await refuses('wait --timeout 1', FAILED, 'daemon');
    await run('fault off', 'stop daemon', 'start daemon', 'mine');
    checkEqual('the daemon continues its chain', (await ask('status')).daemon.height, 3);
    await refuses('reorg 9', FAILED, '3 blocks');
    for (const [command, miners] of [['resume', '3'], ['pause', '0']]) {
        await run(command);
        await checkReached(`${command}: ${miners} miners`, WAIT_S, async () =>
            await column('miners') === miners);
    }
}

async function tryDirectories() {
    await refuses('status', NOT_RUNNING, '--detach');
    for (const words of ['--nodes 17', '--hashrate fast', '--daemon none', '--cash --merged',
                         '--lan status', '--payees 1001', '--payees 0 status', 'dance'])
        await refuses(words, MISUSED, words.split(' ')[0]);
    const second = '--data "tmp/a b"';
    await Promise.all([run('--detach --no-miners'), run(`--detach --hashrate 100k ${second}`)]);
    await refuses('--detach', FAILED, 'down');
    await refuses('stop 2', MISUSED, '"2"');
    await run(`mine ${second}`, `down ${second}`);
    checkEqual('two clusters are separate', (await ask('status')).daemon.height, 0);

    for (const name of ['ports', 'node']) // as after a reboot, the number of another process
        writeFileSync(join(HOME, `tmp/a b/${name}.pid`), await column('pid'));
    await refuses(`status ${second}`, NOT_RUNNING, 'a b');
    await refuses(`--detach --cash ${second}`, FAILED, '--cash');
    await refuses(`--detach ${second}`, FAILED, '--hashrate 100000');
    await run(`down ${second}`, `--detach --hashrate 100k ${second}`);
    checkEqual('stale files harm no other process', await column('state'), 'serving');
    check('a kept directory continues', (await ask(`status ${second}`)).nodes[0].link_height > 0);
    writeFileSync(join(HOME, 'tmp/a b/state.json'), '{');
    await refuses(`status ${second}`, FAILED, 'state.json');
    const data = await column('data');
    await run(`down ${second}`, 'down');
    check('a temporary directory is removed', !existsSync(data));
}

async function tryFilesOfTheUser() {
    await output(`mkdir tmp/shared; cd tmp/shared
                  for name in http cluster; do echo 'open("ran", "w")' >$name.py; done
                  shoal-testnet --help`);
    check('no file of the current folder is run', !existsSync(join(HOME, 'tmp/shared/ran')));
    const usual = 'tmp/shoal-testnet-$(id -u)';
    await output(`mkdir tmp/own; echo mine >tmp/own/state.json; ln -s own ${usual}`);
    await refuses('--detach', MISUSED, '--data');
    await refuses('--detach --data tmp/own', FAILED, 'state.json');
    await output(`rm ${usual}; mv tmp/own ${usual}`);
    await refuses('--detach', FAILED, '--data');
    checkEqual('a file of the user is kept', await output(`cat ${usual}/state.json`), 'mine\n');
    await output(`rm -r ${usual}; testnet/run --detach --no-miners; cp -a ${usual} tmp/copy`);
    await run('down --data tmp/copy');
    check('so is a copy of a temporary directory', existsSync(join(HOME, 'tmp/copy/pool')));
}

// The full node of the user's real node is stopped, so its cookie file is gone.
async function tryHomeOfTheUser() {
    await output(`umask 077; mkdir -p tmp/home/.shoal
                  printf '%s\\n' 'pool = bitcoincash' 'daemon = http://127.0.0.1:8332' \\
                      'daemon-cookie = ${HOME}/tmp/home/.cookie' >tmp/home/.shoal/setup.conf`);
    const program = join(HOME, 'noting-shoal');
    writeFileSync(program, `#!/bin/sh
        echo "$HOME" >>${HOME}/tmp/homes; exec ${HOME}/build/bin/shoal "$@"`);
    chmodSync(program, 0o755);
    for (const setting of [`export HOME=${HOME}/tmp/home`, 'unset HOME']) {
        await output(`${setting}; testnet/run --detach --no-miners
                      testnet/run add --program ${program}; testnet/run shoal 2 status`);
        checkEqual(`after "${setting}", the programs' home is the cluster's directory`,
                   (await output('sort -u tmp/homes')).trim(),
                   dirname((await ask('status')).nodes[0].data));
        await run('down');
    }
}

// As the time limit of a CI job does it.
async function tryKilledDemo() {
    await output(`setsid testnet/run ${AS_BUILT} --no-miners >tmp/demo.log 2>&1 &
                  until grep -qs testnet.json tmp/demo.log; do kill -0 $!; sleep 0.1; done
                  kill -9 -$!`);
    await checkReached('a killed demo takes its cluster down', WAIT_S, () =>
        !readdirSync(join(HOME, 'tmp')).some((name) => name.startsWith('shoal-testnet')));
}

async function tryFullNode(name, program) {
    if (program === undefined)
        throw new MissingProgram(`${name} is not installed`);
    const mined = await output(recipe('A real full node').replace('litecoind', program));
    const { daemon } = await ask('status');
    const answer = await fetch(daemon.rpc_url, {
        method: 'POST',
        headers: { Authorization: `Basic ${readFileSync(daemon.cookie, 'base64')}` },
        body: JSON.stringify({ method: 'getblock', params: [mined.trim().slice(-64), 2] }) });
    const paid = (await answer.json()).result.tx[0].vout.filter(({ value }) => value > 0)
        .map(({ scriptPubKey }) => scriptPubKey.address ?? scriptPubKey.addresses[0]);
    checkEqual(`a block of ${name} pays all miners`, paid.sort().join(),
               Object.values(daemon.addresses).sort().join());
    await refuses('fault hang', MISUSED, 'kill daemon');
    await run('reorg 2', 'stop daemon', 'start daemon', 'mine');
    checkEqual('it reorganises and restarts', (await ask('status')).daemon.height,
               daemon.height + 2);
    await run('mine 2', 'kill daemon', 'kill daemon', 'start daemon', 'mine');
    checkEqual('it keeps its chain when it is killed', (await ask('status')).daemon.height,
               daemon.height + 5);
    const start = `testnet/run --detach --nodes 1 --no-miners --daemon ${program}`;
    const heights = await output(`testnet/run down; export TESTNET_DATA=tmp/${name}
        ${start}; testnet/run mine 2; testnet/run down
        ${start}; testnet/run mine; testnet/run down`);
    checkEqual('and when the cluster is taken down', heights.match(/^block \d+/gm).join(),
               'block 2,block 3,block 4');
}

// The scripts that the daemon's newest block pays.
async function paidByTip() {
    const { daemon } = await ask('status');
    const call = async (method, ...params) => (await (await fetch(daemon.rpc_url,
        { method: 'POST', body: JSON.stringify({ method, params }) })).json()).result;
    const { tx } = await call('getblock', await call('getbestblockhash'), 2);
    return new Set(tx[0].vout.filter(({ value }) => value > 0).map((out) => out.scriptPubKey.hex));
}

// After eight blocks, the miners' own shares count, too.
async function tryPayees() {
    for (const [words, count] of [['--payees 1', 1], ['--payees 130 --nodes 2', 130],
                                  ['--merged --payees 48', 48], ['--cash', 60]]) {
        await run(`--detach --no-miners ${words}`);
        for (const blocks of [1, 8]) {
            await run(`mine ${blocks}`);
            checkEqual(`${words}: after "mine ${blocks}", a block pays all`,
                       (await paidByTip()).size, count);
        }
        if (words === '--cash')
            checkEqual('it has three nodes', await column('state'), 'serving,serving,serving');
        await run('down');
    }
    const kept = '--detach --no-miners --data tmp/kept';
    await run(`${kept} --payees 5`, 'down --data tmp/kept');
    await refuses(`${kept} --payees 6`, FAILED, '--payees 5');
    const { job } = JSON.parse(await output(`testnet/run ${kept} >/dev/null
        testnet/run --data tmp/kept shoal 1 status --json
        testnet/run down --data tmp/kept >/dev/null`));
    checkEqual('a directory keeps its payees', job.outputs, 5);
}

// Firmware on a PC has the name and the suggested difficulty of its device.
async function tryEmulator() {
    for (const words of ['--cash --nodes 1', '--cash --payees 0 --nodes 1', '--payees 48']) {
        await run(`--detach --hashrate 20k ${words}`);
        const { nodes, daemon, programs } = await ask('status');
        const { code, error } = await shell(`${programs.miner} --url ${nodes[0].stratum_url} \
            --user ${daemon.addresses.ana} --agent bitaxe/BM1370/v2.14.2 \
            --suggest-difficulty 1000 --hashrate 200k --shares 1 --seconds ${WAIT_S}`);
        check(`${words}: emulated firmware finds a share`, code === 0, error);
        await run('down');
    }
}

async function tryHelp() {
    const kinds = /--fault (\S+)/.exec(await output('build/bin/devchain --help'))[1].split('|');
    for (const words of ['--help', 'fault --help']) {
        const help = await run(words);
        const missing = kinds.filter((kind) => !new RegExp(`^  ${kind} +\\w`, 'm').test(help));
        check(`"${words}" explains each fault of the daemon`,
              kinds.length > 1 && missing.length === 0, String(missing));
    }
}

async function tryDevice() {
    await refuses('--detach --lan', FAILED, '--lan');
    system(`ip link add home type veth peer name router; ip link set home up
            ip address add ${HOME_IP}/24 dev home; ip address add 203.0.113.7/24 dev router`);
    await output(`${recipe('A real device').trim()} --detach`);
    const { nodes: [{ lan_stratum_urls: [url] }], daemon } = await ask('status');
    const open = system('ss -Htuln').trim().split('\n').map((line) => line.split(/\s+/)[4]);
    checkEqual('only Stratum is open, and only to the home network',
               open.filter((place) => !place.startsWith('127.')).join(), new URL(url).host);
    const bitaxe = new StratumMiner(portOf(url),
        { host: HOME_IP, user: daemon.addresses.ana, agent: 'bitaxe/BM1370/v2.9.0' });
    await bitaxe.connect();
    await waitFor('a job', WAIT_S, () => bitaxe.job !== null);
    check('a Bitaxe gets a share in 2 to 10 seconds',
          bitaxe.difficulty >= 512 && bitaxe.difficulty <= 2800, String(bitaxe.difficulty));
    const { miners } = await ask('shoal 1 miners');
    check('the screening may lower that to its floor', miners[0].difficulty_min < 512);
    bitaxe.connection.close();
    const s19 = new StratumMiner(portOf(url),
        { host: HOME_IP, user: daemon.addresses.ana, agent: 'Antminer S19/Fri Apr 12 2024' });
    await s19.connect();
    await waitFor('a job', WAIT_S, () => s19.job !== null);
    check('a stock S19 gets 48 of the longest outputs, despite its presumed limit',
          (s19.job.coinbase1 + s19.job.coinbase2).match(/225120[0-9a-f]{64}/g)?.length === 48);
    s19.connection.close();
    await refuses('mine', FAILED, '--hashrate');
}

await script('testnet', async () => {
    if (reason !== '')
        return skip('the cluster', reason);
    install();
    const before = processes().join();
    for (const [name, story] of Object.entries({
        recipes: () => followRecipes(output, '/'), nodes: tryNodes, tie: tryTie, daemon: tryDaemon,
        directories: tryDirectories, files: tryFilesOfTheUser, home: tryHomeOfTheUser,
        killed: tryKilledDemo, payees: tryPayees, emulator: tryEmulator, help: tryHelp,
        litecoind: () => tryFullNode('litecoind', findProgram('litecoind')),
        bitcoind: () => tryFullNode('bitcoind', process.env.SHOAL_BITCOIND),
        device: tryDevice })) {
        await part(name, story);
        await run('down');
        await checkReached(`${name}: no process is left`, WAIT_S, () =>
            processes().join() === before);
    }
});
