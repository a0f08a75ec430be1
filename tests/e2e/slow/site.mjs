// A site with three nodes, made of the files of docs/site. A node is killed, workers move, and all
// nodes restart in turn. Books, alarms and panels must agree with the miners and the chain.
//
// The files' addresses become loopback, and the times of Prometheus and Alertmanager are divided by
// 30. Grafana does not run, so Prometheus evaluates the queries of the panels.
import { createServer } from 'node:http';
import { addressOf } from '../lib/addresses.mjs';
import { readBlock } from '../lib/block.mjs';
import { WAIT_S, check, checkEqual, checkReached, part, script, waitFor } from '../lib/checks.mjs';
import { Postgres } from '../lib/databases.mjs';
import { httpAnswer } from '../lib/http.mjs';
import { BIN } from '../lib/processes.mjs';
import { Rig } from '../lib/rig.mjs';
import { shoal } from '../lib/shoal.mjs';
import { BALANCER, Site, readShipped } from '../lib/site.mjs';
import { targetOf } from '../lib/stratum.mjs';

const FARM = addressOf('devchain', 'p2wpkh', 'farm');
const LONE = addressOf('devchain', 'p2tr', 'lone'); // mines at one node, and stops with it
const NAMES = ['ana-1', 'ana-2', 'ana-3', 'bo-1', 'bo-2', 'bo-3', 'cy-1', 'cy-2', 'cy-3'];
const EVER = "'2000-01-01', '2100-01-01'";
const BLOCKS_UNTIL_PAID = 8;
const ROUNDING = 1e-6; // of a difficulty in Stratum

const sum = (numbers) => numbers.reduce((all, number) => all + number, 0);
const workOf = (shares) =>
    sum(shares.map(({ target }) => Number(targetOf(1, 'sha256d')) / Number(target)));
const placesOf = (rigs) => rigs.map(({ node }) => node.name).join();

// Finds the node that HAProxy has chosen.
async function locate(site, rig) {
    rig.node = await waitFor(`one node to have ${rig.name}`, WAIT_S, async () => {
        const nodes = [];
        for (const node of site.running()) {
            const { workers } = await node.ask('workers');
            if (workers.some(({ name, connections }) => name === rig.name && connections > 0))
                nodes.push(node);
        }
        return nodes.length === 1 && nodes[0];
    });
}

async function addRig(site, { address }, name, from) {
    const rig = await Rig.connect(null, site.pool,
        { user: `${address}.${name}`, host: BALANCER, port: site.ports.miners, from });
    rig.name = name;
    await locate(site, rig);
    return rig;
}

function reconnect(site, rigs) {
    return Promise.all(rigs.map(async (rig) => {
        rig.connection.close();
        await rig.connect();
        await locate(site, rig);
    }));
}

async function mine(site, rigs, blocks = 1) {
    for (let i = 0; i < blocks; i++) {
        await site.waitForAgreement(site.running());
        for (const rig of rigs)
            await rig.grain();
        await rigs[i % rigs.length].block();
    }
    await site.waitForAgreement(site.running());
}

async function failOver(site, node) {
    await site.waitForVerdict('miners', node, 'DOWN');
    const own = site.rigs.filter((rig) => rig.node === node);
    await checkReached(`only the ${own.length} workers of ${node.name} move`, WAIT_S, () =>
        site.rigs.every((rig) => rig.connection.isClosed === own.includes(rig)));
    await reconnect(site, own);
}

async function restart(site, node) {
    await node.start();
    await site.waitForVerdict('miners', node, 'UP');
}

// Accounts and tokens work only at the node that has made them.
async function judgeDashboard(site, node) {
    const made = await shoal('token', 'create', '--role', 'viewer', '--label', 'page',
                             '--data', node.data);
    const headers = { Authorization: `Bearer ${/shoal_\w+/.exec(made.out)[0]}` };
    const answers = await Promise.all([1, 2, 3, 4, 5, 6].map((i) => httpAnswer(site.ports.http,
        '/api/v1/work', { host: BALANCER, localAddress: `127.0.2.${i}`, headers })));
    checkEqual(`the dashboard stays at ${node.name}`,
               [...new Set(answers.map(({ status }) => status))].join(), '200');
}

// As timers on all machines would do it, at the same time.
async function load(site) {
    const runs = await Promise.all(site.running().map((node) => site.postgres.run(
        `sh load.sh ${node.name} env SHOAL_DATA="$DATA" "$BIN/shoal"`, { DATA: node.data, BIN })));
    const failed = runs.find(({ code, error }) => code !== 0 || error !== '');
    if (failed !== undefined)
        throw new Error(`a load has failed: ${failed.error}`);
}

async function paymentsInChain({ daemon: { rpc } }) {
    const rows = [];
    for (let height = await rpc.call('getblockcount'); height > 0; height--) {
        const hash = await rpc.call('getblockhash', height);
        const { outputs } = readBlock(await rpc.call('getblock', hash, 0)).coinbase;
        for (const { address, script: own } of [FARM, LONE]) {
            rows.push(...outputs.filter((output) => output.script === own)
                .map(({ amount }) => `${height} ${hash} ${address} ${amount}`));
        }
    }
    return rows.sort();
}

async function judgeTaxFile(site, when) {
    const paid = await paymentsInChain(site);
    await checkReached(`${when}: the tax file equals the chain's ${paid.length} payments`, WAIT_S,
                       async () => {
        await load(site);
        const [rows] = await site.postgres.lists("SELECT concat_ws(' ', block, hash, address, " +
            `(amount * 1e8)::bigint) AS line FROM site_tax_file(${EVER})`);
        const filed = rows.map(({ line }) => line).sort();
        if (filed.join() !== paid.join())
            throw new Error(`it has\n${filed.join('\n')}\ninstead of\n${paid.join('\n')}`);
        return true;
    });
    return paid.filter((line) => line.includes(LONE.address)).length;
}

async function judgeStatement(site, { address }, rigs) {
    const [rows] = await site.postgres.lists(
        `SELECT * FROM site_statement('${address}', ${EVER}, 900, decimals => 2)`);
    checkEqual('the statement has each worker once', rows.map(({ worker }) => worker).join(),
               rigs.map(({ name }) => name).join());
    const total = sum(rows.map(({ shares }) => shares));
    for (const [i, { worker, shares, amount }] of rows.entries()) {
        const most = workOf(rigs[i].accepted());
        const least = workOf(rigs[i].accepted().filter(({ mayBeLost }) => !mayBeLost));
        check(`${worker} has the work of its ${rigs[i].accepted().length} shares, and its part`,
              shares >= least * (1 - ROUNDING) && shares <= most * (1 + ROUNDING) &&
              Math.abs(amount - 900 * shares / total) < 0.01,
              `${amount} for ${shares}, wanted ${least} to ${most}`);
    }
    checkEqual('amounts add up', sum(rows.map(({ amount }) => Math.round(100 * amount))), 90000);
}

async function judgePanels(site, when) {
    const { panels } = JSON.parse(readShipped('monitoring/dashboard.json'));
    const show = (name) => site.prometheus.query(
        panels.find(({ title }) => title === name).targets[0].expr.replaceAll('$instance', '.*'));
    await checkReached(`${when}: Grafana counts each worker once`, WAIT_S, async () =>
        (await show('Workers by state')).map(({ labels, value }) => `${labels.state} ${value}`)
            .sort().join() === `away 1,mining ${NAMES.length}`);
    for (const name of ['Hashrate by worker', 'Time since the last share']) {
        await checkReached(`${when}: "${name}" has one line for each`, WAIT_S, async () =>
            (await show(name)).map(({ labels }) => labels.worker)
                .filter((worker) => worker !== site.lone.name).sort().join() === NAMES.join());
    }
}

const isAboutMiners = ({ labels }) => /WorkerStopped|MinersGone/.test(labels.alertname);
const alarmsOf = (site) => site.messages.flatMap(({ alerts }) => alerts).filter(isAboutMiners)
    .map(({ labels, status }) => `${labels.worker ?? labels.instance} ${status}`).join();

async function begin(site) {
    checkEqual('tables are created', (await site.postgres.run('psql -X -f schema.sql')).code, 0);
    site.rigs = await Promise.all(
        NAMES.map((name, i) => addRig(site, FARM, name, `127.0.1.${i + 1}`)));
    site.homes = placesOf(site.rigs);
    checkEqual('all nodes get workers', new Set(site.rigs.map(({ node }) => node)).size, 3);
    await reconnect(site, [...site.rigs].reverse());
    checkEqual('a worker that reconnects stays at its node', placesOf(site.rigs), site.homes);
    const neighbour = site.rigs.find(({ node }) => node === site.nodes[0]);
    site.lone = await addRig(site, LONE, 'lone', neighbour.options.from);
    await mine(site, [site.lone, ...site.rigs], BLOCKS_UNTIL_PAID);
    await judgeDashboard(site, site.nodes[0]);
    await waitFor('Prometheus to have all workers', WAIT_S, async () =>
        await site.prometheus.number('count(shoal:worker_state:best)') === NAMES.length + 1);
}

async function kill(site) {
    const [node, next] = site.nodes;
    const paidBefore = await judgeTaxFile(site, 'at first');
    await mine(site, [site.lone, ...site.rigs]); // only the node's disk has this work
    for (const rig of site.rigs.filter((each) => each.node === node)) {
        await rig.update();
        (await rig.find((pow) => pow > rig.job.target / 2n)).mayBeLost = true;
    }
    await node.process.kill();
    await failOver(site, node);
    await site.waitForVerdict('dashboard', node, 'DOWN');
    await judgeDashboard(site, next);
    await mine(site, site.rigs, 2);
    check('it has new payments to an address that only the dead node knows',
          await judgeTaxFile(site, 'with a dead node') > paidBefore + 1);
    await checkReached('the stopped worker is reported while its node is dead', 2 * WAIT_S,
                       () => alarmsOf(site) === 'lone firing');
    await judgePanels(site, 'with a dead node');
    await restart(site, node);
    await reconnect(site, site.rigs);
    checkEqual('workers return to their node', placesOf(site.rigs), site.homes);
}

async function roll(site) {
    for (const node of site.nodes) {
        await mine(site, site.rigs);
        checkEqual(`${node.name} drains`, (await shoal('drain', '--data', node.data)).code, 0);
        await failOver(site, node);
        checkEqual('and stops', (await node.process.stop()).code, 0);
        await waitFor('Prometheus to miss it', WAIT_S, async () =>
            await site.prometheus.number(`max(up{instance="${node.name}"})`) === 0);
        await restart(site, node);
    }
    await mine(site, site.rigs);
}

// No alarm can be on its way once Prometheus has read all nodes, and has none pending.
async function judgeAlarms(site) {
    const { prometheus } = site;
    await waitFor('the rules to have all nodes', WAIT_S, async () => await prometheus.number(
        'count(count by (instance) (shoal:worker_listed:timestamp == ' +
        'scalar(max(shoal:worker_listed:timestamp))))') === site.nodes.length);
    await checkReached('one alert about miners is active', WAIT_S, async () =>
        (await prometheus.ask('alerts')).alerts.filter(isAboutMiners).length === 1);
    const fired = await prometheus.query('count_over_time(ALERTS{alertstate="firing"}[1h])');
    checkEqual('no other has ever fired',
               fired.filter(isAboutMiners).map(({ labels }) => labels.worker).join(), 'lone');
    checkEqual('it has begun once',
               await prometheus.number('changes(ALERTS_FOR_STATE{worker="lone"}[1h])'), 0);
    checkEqual('the operator has got one alarm', alarmsOf(site), 'lone firing');
    await judgePanels(site, 'at the end');
    await reconnect(site, [site.lone]);
    await checkReached('and its end, when the worker returns', WAIT_S,
                       () => alarmsOf(site) === 'lone firing,lone resolved');
}

// A node limits no request from loopback, so a server takes its place.
async function judgeLimitedChecks(site) {
    const [node] = site.nodes;
    const verdicts = (state) => Promise.all(
        ['miners', 'dashboard'].map((listener) => site.waitForVerdict(listener, node, state)));
    await node.process.stop();
    await verdicts('DOWN');
    createServer((_, answer) => answer.writeHead(429).end()).listen(site.ports.http, '127.0.0.11');
    await checkReached('a node with too many visitors counts as up', WAIT_S, () => verdicts('UP'));
}

await script('site', async () => {
    const site = new Site();
    await site.start();
    site.postgres = await Postgres.start();
    await begin(site);
    await kill(site);
    await roll(site);
    await part('books', async () => {
        await judgeTaxFile(site, 'at the end');
        await judgeStatement(site, FARM, site.rigs);
        await judgeStatement(site, LONE, [site.lone]);
    });
    await part('alarms', () => judgeAlarms(site));
    await part('limited checks', () => judgeLimitedChecks(site));
    await site.postgres.process.stop();
});
