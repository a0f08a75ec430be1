// Processes under test. Each uses free loopback ports and has a log file. All end with the script,
// even if it fails. Sanitizers of all processes write their reports to the folder of the logs.
import { execFileSync, spawn } from 'node:child_process';
import { connect, createServer } from 'node:net';
import { appendFileSync, closeSync, existsSync, mkdirSync, mkdtempSync, openSync, readFileSync,
         readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';

export const TOP = resolve(import.meta.dirname, '../../..');
export const BIN = resolve(process.env.E2E_BUILD ?? join(TOP, 'build'), 'bin');
export const IN_OWN_NETWORK = 'E2E_NETNS'; // a variable that netns.mjs sets

const PORTS_BEGIN = 21000; // above those of testnet/run
const PORTS_END = 32768;
const STOP_S = 60;
const REPORT = 'sanitizer'; // followed by the id of the process
// The loader only warns if it cannot load the library of clock.mjs, and the date stays real.
const NO_CLOCK = /shifted_clock\S* from LD_PRELOAD cannot be preloaded/;

const running = new Set();
const commandsWithoutClock = new Set();
const adopted = []; // process numbers
// tests/e2e/run creates and removes the folder; a script that runs alone does it itself.
const root = process.env.E2E_TEMP ?? mkdtempSync(join(tmpdir(), 'shoal-e2e.'));
const ownsRoot = process.env.E2E_TEMP === undefined;

export function folder(name) {
    const path = join(root, name);
    mkdirSync(path, { recursive: true });
    return path;
}

for (const name of ['ASAN_OPTIONS', 'UBSAN_OPTIONS', 'TSAN_OPTIONS'])
    process.env[name] = `${process.env[name] ?? ''}:log_path="${join(folder('logs'), REPORT)}"`;

// The reports of all processes: { path, summary }.
export function sanitizerReports() {
    return readdirSync(folder('logs')).filter((name) => name.startsWith(REPORT)).map((name) => {
        const path = join(folder('logs'), name);
        const text = readFileSync(path, 'utf8');
        return { path, summary: /^SUMMARY.*|.*runtime error.*/m.exec(text)?.[0] ?? text };
    });
}

// The commands and the logs of the processes that have lacked the script's clock.
export function processesWithoutClock() {
    const logs = readdirSync(folder('logs')).filter((name) => name.endsWith('.log') &&
        NO_CLOCK.test(readFileSync(join(folder('logs'), name), 'latin1')));
    return [...commandsWithoutClock, ...logs];
}

// The path of a program in PATH or /usr/sbin; undefined if it is not installed.
export function findProgram(name) {
    const places = [...process.env.PATH.split(':'), '/usr/sbin']; // as install-packages searches
    return places.map((place) => resolve(place, name)).find(existsSync);
}

// The text as one word of a shell command.
export function quoted(text) {
    return `'${text.replaceAll("'", "'\\''")}'`;
}

export function isListening(port, host = '127.0.0.1') {
    return new Promise((done) => {
        const probe = connect(port, host, () => probe.destroy());
        probe.on('error', () => {}).on('close', (hadError) => done(!hadError));
    });
}

function isFree(port) {
    return new Promise((done) => {
        const server = createServer();
        server.on('error', () => done(false));
        server.listen(port, '127.0.0.1', () => server.close(() => done(true)));
    });
}

// Reserves a port among all scripts until this one ends, also while no process listens on it. The
// lock is an abstract Unix socket, which the kernel removes with the script.
function reserve(port) {
    return new Promise((done, reject) => {
        const lock = createServer().unref();
        lock.on('error', (error) => (error.code === 'EADDRINUSE' ? done(false) : reject(error)));
        lock.listen(`\0shoal-e2e-port-${port}`, () => done(true));
    });
}

// A free port, below the range for outgoing connections, which could otherwise take it before the
// process listens.
export async function freePort() {
    let port;
    do
        port = PORTS_BEGIN + Math.floor(Math.random() * (PORTS_END - PORTS_BEGIN));
    while (!await reserve(port) || !await isFree(port));
    return port;
}

// Throws if the command starts a node that may ask the public bootstrap hosts of the mainline DHT.
// It sees flags and environment, not configuration files.
function refusePublicRendezvous(args, env = {}) {
    const settings = [...args, ...Object.entries(env).flat()].join(' ').toLowerCase();
    const maySearch =
        /pool[= ]((bitcoin(cash)?|litecoin|testnet4|chipnet)( |$)|shoal1)|rendezvous[= ]1( |$)/;
    const staysLocal = /rendezvous([= ]0( |$)|[-_]node[= ]127\.)/;
    if (args.includes('node') && maySearch.test(settings) && !staysLocal.test(settings) &&
        process.env[IN_OWN_NETWORK] === undefined)
        throw new Error('this node needs rendezvous 0, a rendezvous-node on loopback, or ' +
                        'enterOwnNetwork');
}

// Two running processes never share a log: each would take the other's lines, such as "ready", for
// its own.
function freeLogPath(name) {
    const taken = new Set([...running].map(({ logPath }) => logPath));
    let path = join(folder('logs'), `${name}.log`);
    for (let n = 2; taken.has(path); n++)
        path = join(folder('logs'), `${name}.${n}.log`);
    return path;
}

export class Process {
    // options: env, cwd, isTested (the script ends it with SIGTERM, so that leaks are reported)
    constructor(name, command, args, options = {}) {
        refusePublicRendezvous(args, options.env);
        this.name = name;
        this.isTested = options.isTested ?? false;
        this.logPath = freeLogPath(name);
        appendFileSync(this.logPath, `---- ${command} ${args.join(' ')}\n`);
        this.logBegin = readFileSync(this.logPath, 'utf8').length;
        const log = openSync(this.logPath, 'a');
        this.startedAt = Date.now();
        this.child = spawn(command, args, {
            stdio: ['ignore', log, log],
            cwd: options.cwd,
            env: { ...process.env, ...options.env },
        });
        closeSync(log);
        running.add(this);
        this.status = null; // or { code, signal } once it has ended
        this.ended = new Promise((done) => {
            const end = (code, signal) => {
                running.delete(this);
                this.status = { code, signal };
                done(this.status);
            };
            this.child.on('exit', end);
            this.child.on('error', (error) => {
                appendFileSync(this.logPath, `${error.message}\n`);
                end(-1, null);
            });
        });
    }

    // The output of this process, without that of earlier ones with the same name.
    log() {
        return readFileSync(this.logPath, 'utf8').slice(this.logBegin);
    }

    // Lines of a log in JSON, objects only.
    events() {
        return this.log().split('\n').flatMap((line) => {
            try {
                const event = JSON.parse(line);
                return typeof event === 'object' && event !== null ? [event] : [];
            } catch {
                return [];
            }
        });
    }

    isRunning() {
        return this.status === null;
    }

    send(signal) {
        this.child.kill(signal);
    }

    async kill() {
        this.send('SIGKILL');
        return this.ended;
    }

    // Stops the process, by force after a time limit; returns its status.
    async stop(secondsMax = STOP_S) {
        this.send('SIGCONT');
        this.send('SIGTERM');
        const timer = setTimeout(() => this.send('SIGKILL'), secondsMax * 1000);
        const status = await this.ended;
        clearTimeout(timer);
        return status;
    }
}

// Runs a command to its end: { code, out, error }.
export function runCommand(command, args, options = {}) {
    refusePublicRendezvous(args, options.env);
    return new Promise((done) => {
        const child = spawn(command, args, {
            stdio: [options.input === undefined ? 'ignore' : 'pipe', 'pipe', 'pipe'],
            cwd: options.cwd,
            env: { ...process.env, ...options.env },
        });
        child.stdin?.end(options.input);
        const timer = setTimeout(() => child.kill('SIGKILL'), options.timeoutMs ?? 60000);
        const texts = { out: '', error: '' };
        child.stdout.on('data', (data) => { texts.out += data; });
        child.stderr.on('data', (data) => { texts.error += data; });
        child.on('error', (error) => { texts.error += error.message; });
        child.on('close', (code, signal) => {
            clearTimeout(timer);
            if (NO_CLOCK.test(texts.error))
                commandsWithoutClock.add([command, ...args].join(' '));
            done({ code: code ?? -1, signal, ...texts });
        });
    });
}

// A process that another one has started to continue for it. It ends with the script, too.
export function adopt(pid) {
    adopted.push(pid);
}

function signalAdopted(pid, signal) {
    try {
        process.kill(pid, signal);
    } catch {
        // it has ended
    }
}

// True unless the process has ended. An orphan remains a zombie if process 1 does not reap it.
export function isAlive(pid) {
    try {
        return !/\) Z /.test(readFileSync(`/proc/${pid}/stat`, 'utf8'));
    } catch {
        return false;
    }
}

function killAll() {
    for (const process_ of running)
        process_.child.kill('SIGKILL');
    adopted.splice(0).forEach((pid) => signalAdopted(pid, 'SIGKILL'));
}

// Stops the programs under test, and returns their { name, code, signal }.
export function stopTested() {
    return Promise.all([...running].filter(({ isTested }) => isTested).map(async (process_) =>
        ({ name: process_.name, ...await process_.stop() })));
}

export async function stopAll() {
    killAll();
    await Promise.all([...running].map((process_) => process_.ended));
    if (ownsRoot && process.env.E2E_KEEP === undefined)
        rmSync(root, { recursive: true, force: true });
}

process.on('exit', killAll);
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'])
    process.on(signal, () => process.exit(1));

/** The C library's text for an error such as 'ENOENT'. Node.js has only the texts of libuv. */
export function strerror(name) {
    const program = `import errno, os; print(os.strerror(errno.${name}))`;
    return execFileSync('python3', ['-c', program], { encoding: 'utf8' }).trim();
}
