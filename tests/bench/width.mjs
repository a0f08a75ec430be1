// The cost of every command and route, at the usual size of a pool and at ten times that. A real
// node has a week of Bitcoin's share-chain, and workers that are channels of Stratum V2. Each block
// pays the largest address, which also has most workers, and three others.
//
// Each figure is the median of five runs, of which none finds its answer in the node's cache.
// The store is in the kernel's cache at both sizes.
// "node" is the processor time of all its threads, "command" that of the command itself, and "turn"
// the processor time of the longest turn of the event loop. `shoal node` is the start. Then
// open_overview.mjs gives the traffic of the dashboard's pages.
//
// Usage: tests/bench/run [--beside SHOAL] width.mjs, or
// SHOAL_BASELINE=PROGRAM node tests/bench/width.mjs [--no-pages] [--rounds N] [PATTERN]
// Needs the target `benches` in build/, or in the build that E2E_BUILD names. The baseline is
// optional. It must be in a build folder with its own grow_pool, and takes turns with this build.
// PATTERN is a regular expression for the names of the requests.
import { spawnSync } from 'node:child_process';
import { dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { check, say, script, sleep } from '../e2e/lib/checks.mjs';
import { httpAnswer } from '../e2e/lib/http.mjs';
import { BIN, TOP, quoted, runCommand } from '../e2e/lib/processes.mjs';
import { benchSize, checkGoal } from './sizes.mjs';
import { WideNode, growPool } from './width_node.mjs';
import { NOT_MEASURED, listRequests } from './width_requests.mjs';

const { values: flags, positionals: [PATTERN = ''] } = parseArgs({
    options: { 'no-pages': { type: 'boolean' }, rounds: { type: 'string' } },
    allowPositionals: true });
const BASELINE = process.env.SHOAL_BASELINE;
delete process.env.SHOAL_BASELINE; // shoal would take it for a setting
const SIZES = benchSize([1000, 10000], [50, 100]).map((addresses) => ({
    addresses, workers: 3 * addresses, payments: 10 * addresses, links: benchSize(20160, 300) }));
const ROUNDS = Number(flags.rounds ?? benchSize(5, 1));
const CACHED_MS = 5000; // the longest life_ms of a document
const COMMAND_MS_MAX = 300000;
const PAGE_SECONDS = 30;

const GROWTH_MAX = 15;
const SMALL_MS = 5; // a request that costs less may grow by any factor
const TURN_MS_MAX = 10;
const NOISE = { factor: 1.15, ms: 1 }; // of the comparison with the baseline
const OF_RECORDS = /[/-]pay(ments|ees)|\/work\b|^shoal (work$|payouts .)/; // payments and work
const IN_SUMMARY = /^shoal (payouts \S+ --(csv|all)|work|workers)$/;

const totalMs = ({ nodeMs, commandMs }) => nodeMs + commandMs;
const median = (values) => values.sort((a, b) => a - b)[values.length >> 1];

async function runRoute({ port, cookie, csrf }, { method, path, body }, fill) {
    const answer = await fetch(`http://127.0.0.1:${port}${fill(path)}`, {
        method, body: body && fill(JSON.stringify(body)),
        headers: { Cookie: cookie, 'X-Shoal-Csrf': csrf,
                   ...(body && { 'Content-Type': 'application/json' }) } });
    const reason = Buffer.from(await answer.arrayBuffer()).toString('utf8', 0, 300);
    return { status: answer.ok ? 0 : answer.status, reason, commandMs: 0 };
}

// The shell's `times` has the processor time of its children, in its second line.
async function runWords(wide, { words, input, isInTerminal }, fill) {
    const line = [wide.node.program, ...fill(words).split(' ')].map(quoted).join(' ');
    const command = isInTerminal ? `script -qec ${quoted(line)} /dev/null` : line;
    const { code, out, error } = await runCommand('bash',
        ['-c', `${command} >/dev/null; code=$?; times; exit $code`],
        { input, timeoutMs: COMMAND_MS_MAX,
          env: { SHOAL_DATA: wide.node.data, LC_ALL: 'C', TERM: 'xterm' } });
    const [, , user, system] = [...out.matchAll(/(\d+)m([\d.]+)s/g)]
        .map(([, minutes, seconds]) => 1000 * (60 * minutes + Number(seconds)));
    return { status: code, reason: error, commandMs: user + system };
}

async function run(wide, request, { round, serial }) {
    if (request.words === 'node')
        return { ...wide.startCost, status: 0, commandMs: 0 };
    const values = { ...wide.values, round, fresh: `x${round}-${serial}`, folder: wide.folder };
    const fill = (text) => text.replace(/\{(\w+)\}/g, (all, name) => values[name] ?? all);
    values.made = await request.before?.(wide, values.fresh);
    const client = request.isOfOwnSession ? values.made : wide.client;
    for (;;) {
        const result = await wide.measure(() =>
            (request.words ? runWords(wide, request, fill) : runRoute(client, request, fill)));
        if (result.status !== 429)
            return result;
        await sleep(1000);
    }
}

async function readRequests({ node, port }) {
    const { out } = await runCommand(node.program, ['help', '--all']);
    const { body } = await httpAnswer(port, '/api/v1/openapi.json');
    return listRequests(out, JSON.parse(body)).filter(({ name }) => name.match(PATTERN));
}

/** By the names of the requests: the results of all runs of this build and of the baseline. */
async function measure(size) {
    const grown = await growPool(BASELINE ? dirname(BASELINE) : BIN, size);
    const nodes = [];
    // With a fee, estimates cost more. A baseline may lack that feature, so then neither has one.
    for (const program of [join(BIN, 'shoal'), BASELINE].filter(Boolean))
        nodes.push(await WideNode.start(`${size.addresses}-${nodes.length}`, program, grown, size,
                                        !BASELINE));
    await Promise.all(nodes.map((wide) => wide.untilIdle()));
    say(`${size.addresses} addresses are ready`);
    const requests = await readRequests(nodes[0]);
    const results = new Map(requests.map((request) => [request.name, { request, runs: [[], []] }]));
    const runAll = async (isWanted, round) => {
        await Promise.all(nodes.map((wide) => wide.cacheStore()));
        for (const [serial, request] of requests.entries()) {
            // Payments and work have goals of their own, and took minutes in earlier releases.
            const asked = OF_RECORDS.test(request.name) ? nodes.slice(0, 1) : nodes;
            for (const [i, wide] of isWanted(request) ? asked.entries() : [])
                results.get(request.name).runs[i].push(await run(wide, request, { round, serial }));
        }
    };
    for (let round = 0; round < ROUNDS; round++) {
        await runAll(({ isLast }) => !isLast, round);
        say(`round ${round + 1}`);
        await sleep(benchSize(CACHED_MS, 0));
    }
    await runAll(({ isLast }) => isLast, ROUNDS);
    await Promise.all(nodes.map((wide) => wide.stop()));
    return results;
}

/** The medians, or `failure`. */
function summarise(request, runs) {
    const failed = runs.find(({ status }) => status !== (request.status ?? 0));
    if (failed || runs.length === 0)
        return { failure: failed ? `status ${failed.status}: ${failed.reason}` : 'not run' };
    return Object.fromEntries(['nodeMs', 'commandMs', 'turnMs'].map((key) =>
        [key, median(runs.map((each) => each[key]))]));
}

/** Checks the goals of a request. Returns its figures, or nothing if it has failed. */
function judge(request, sizes) {
    const pairs = sizes.map(({ runs }) => runs.map((each) => summarise(request, each)));
    const [[usual], [large]] = pairs;
    if (usual.failure || large.failure) {
        check(request.name, false, usual.failure ?? large.failure);
        return [];
    }
    const isOfRecords = OF_RECORDS.test(request.name);
    const growth = Math.max(0, ...['nodeMs', 'commandMs'].filter((key) => large[key] > SMALL_MS)
        .map((key) => large[key] / usual[key]));
    const compared = pairs.filter(([, old]) => !old.failure).map((pair) => pair.map(totalMs));
    const misses = Object.entries({
        growth: growth > GROWTH_MAX,
        turn: isOfRecords && large.turnMs > TURN_MS_MAX,
        baseline: compared.some(([own, old]) => own > NOISE.factor * old + NOISE.ms),
    }).filter(([, isMissed]) => isMissed).map(([goal]) => goal).join(', ');
    if (misses !== '')
        checkGoal(request.name, false, misses);
    return [{ name: request.name, usual, large, isOfRecords, growth, compared, misses }];
}

function printRequests(figures) {
    const width = Math.max(...figures.map(({ name }) => name.length));
    const print = (name, cells, end) =>
        console.log(name.padEnd(width), ...cells.map((cell) => cell.padStart(9)), end);
    print('ms at the usual size, and at ten times', ['node', 'x10', 'command', 'x10', 'growth',
        'turn', 'x10', 'base/own', 'x10'], 'misses');
    for (const { name, usual, large, growth, compared, misses } of figures) {
        const times = [usual.nodeMs, large.nodeMs, usual.commandMs, large.commandMs, growth,
                       usual.turnMs, large.turnMs].map((each) => (each ? each.toFixed(1) : ''));
        print(name, [...times, ...compared.map(([own, old]) => (old / own).toFixed(2))], misses);
    }
    for (const [name, reason] of Object.entries(NOT_MEASURED))
        console.log(`not measured: ${name}: ${reason}`);
}

// As bench.h describes it, for tests/bench/run.
function printRow(what, value, unit, most) {
    const goal = most ? `at most ${most} ${unit} | ${value <= most ? 'yes' : 'no'}` : ' | ';
    console.log(`| ${what} | ${value.toFixed(1)} ${unit} | | | ${goal} |`);
}

function printSummary(figures) {
    const longestTurn = (isWanted) => Math.max(0, ...figures.filter(isWanted).map(({ large }) =>
        large.turnMs));
    printRow('highest growth of CPU time', Math.max(...figures.map(({ growth }) => growth)),
             'times', GROWTH_MAX);
    printRow('longest turn for payments or work', longestTurn(({ isOfRecords }) => isOfRecords),
             'ms', TURN_MS_MAX);
    printRow('longest turn for another GET request',
             longestTurn(({ name, isOfRecords }) => name.startsWith('GET') && !isOfRecords), 'ms');
    for (const { name, large } of figures.filter((each) => IN_SUMMARY.test(each.name)))
        printRow(`CPU of \`${name.replace('{address}', 'ADDRESS')}\``, totalMs(large), 'ms');
}

function measurePages() {
    const { status, stdout } = spawnSync(process.execPath,
        [join(TOP, 'tests/bench/open_overview.mjs'), `${PAGE_SECONDS}`], { encoding: 'utf8' });
    for (const [, what, mb] of stdout.matchAll(/^\| (.*traffic.*?) \| (\d+) MB/gm))
        printRow(what, Number(mb), 'MB');
    check('the traffic of the pages', status === 0, stdout.match(/FAILED.*/g)?.join('; '));
}

await script('width', async () => {
    const [usual, large] = [await measure(SIZES[0]), await measure(SIZES[1])];
    const figures = [...usual.values()].flatMap((each) =>
        judge(each.request, [each, large.get(each.request.name)]));
    check(`${figures.length} requests are measured`, figures.length > 0);
    printRequests(figures);
    printSummary(figures);
    if (benchSize(!flags['no-pages'], false))
        measurePages();
});
