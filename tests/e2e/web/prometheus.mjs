// A real Prometheus scrapes two nodes. The alerts and the dashboard of docs/monitoring use only
// existing metrics, and alerts fire when the daemon is killed.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { WAIT_S, check, checkReached, part, waitFor } from '../lib/checks.mjs';
import { TOP, folder, freePort } from '../lib/processes.mjs';
import { Prometheus, checkMetrics, httpText, promtool } from '../lib/prometheus.mjs';
import { shoal } from '../lib/shoal.mjs';

const MONITORING = join(TOP, 'docs/monitoring');
const METRIC = /\b(?:shoal|process)_\w+(?:\{[^}]*\})?/g; // with its label filter

function readText(name) {
    return readFileSync(join(MONITORING, name), 'utf8');
}

// The expressions of the dashboard, with all nodes selected.
function expressionsOf(dashboard) {
    const all = dashboard.panels.flatMap(({ targets = [] }) => targets.map(({ expr }) => expr));
    return [...all, ...dashboard.annotations.list.map(({ expr }) => expr)].map((expression) =>
        expression.replaceAll('$instance', '.*').replaceAll('$__rate_interval', '10s'));
}

// The rules without their waiting times.
function hastyRules() {
    const path = join(folder('prometheus'), 'alerts.yml');
    writeFileSync(path, readText('alerts.yml').replace(/^( *(for|interval):) .*$/gm, '$1 0s'));
    return path;
}

export async function judgeFiles() {
    const rules = await promtool('check', 'rules', join(MONITORING, 'alerts.yml'));
    check('promtool takes the rules', rules.code === 0,
          `${rules.error}; is it there? node/packaging/install-packages e2e`);
    const tests = await promtool('test', 'rules', join(MONITORING, 'alerts_test.yml'));
    check('the alerts pass their own tests', tests.code === 0, tests.out + tests.error);
    const config = await promtool('check', 'config', join(MONITORING, 'prometheus.yml'));
    check('promtool takes the example of a configuration', config.code === 0, config.error);
    const names = [...readText('alerts.yml').matchAll(/alert: (\w+)/g)].map(([, name]) => name);
    const tested = readText('alerts_test.yml');
    const untested = names.filter((name) => !RegExp(`alertname(="|: )${name}\\b`).test(tested));
    check(`each of ${names.length} alerts has a test`, names.length > 0 && untested.length === 0,
          untested.join());
}

/** Starts a second node, which requires a token, and Prometheus. */
export async function startMonitoring(scene) {
    const port = await freePort();
    const peer = await scene.startPeer('web-peer',
                                       { 'http-listen': `127.0.0.1:${port}`, 'http-public': 0 });
    const made = await shoal('token', 'create', '--role', 'viewer', '--label', 'prometheus',
                             '--data', peer.data);
    const [token] = /shoal_\w+/.exec(made.out);
    const targets = [{ port: scene.port }, { port, token },
                     { port: scene.port, path: '/metrics/workers', job: 'shoal-workers' }];
    return { peer, prometheus: await Prometheus.start('prometheus-server', targets,
                                                      { rules: [hastyRules()] }) };
}

async function judgeText({ port }, prometheus) {
    for (const path of ['/metrics', '/metrics/workers']) {
        const { type, body } = await httpText(port, path);
        const { code, out, error } = await checkMetrics('scraped', body);
        check(`promtool accepts ${path}`, type === 'text/plain; version=0.0.4; charset=utf-8' &&
              code === 0 && error + out === '', `${type} ${error}${out}`);
    }
    await checkReached('Prometheus reads both nodes, one of them with a token', WAIT_S, async () =>
        await prometheus.number('sum(up{job="shoal"})') === 2);
}

// The expressions without a result. They get some time, because a rate needs two scrapes.
async function emptyOf(prometheus, expressions) {
    let empty = expressions;
    await waitFor('results of all expressions', WAIT_S, async () => {
        const results = [];
        for (const expression of empty)
            results.push(await prometheus.query(expression));
        empty = empty.filter((_, i) => results[i].length === 0);
        return empty.length === 0;
    }).catch(() => {}); // the caller names them
    return empty;
}

// The series used by the expressions, and those that are missing.
async function missingOf(prometheus, expressions) {
    const selectors = new Set(expressions.flatMap((expression) => expression.match(METRIC) ?? []));
    // This pool has no auxiliary chain, its nodes have no alert yet, and a worker has one state
    // at a time and is not idle.
    const asked = [...selectors]
        .filter((selector) => !/^shoal_(aux_|worker_idle|alert\b)/.test(selector))
        .map((selector) => selector.replace(/(?<=_worker_state){.*/, ''));
    return { count: selectors.size, missing: await emptyOf(prometheus, asked) };
}

async function judgeNames(prometheus) {
    const rules = await waitFor('the first evaluation of all rules', WAIT_S, async () => {
        const all = (await prometheus.ask('rules')).groups.flatMap((group) => group.rules);
        return all.every(({ health }) => health !== 'unknown') && all;
    });
    const alerts = await missingOf(prometheus, rules.map(({ query }) => query));
    check(`the node tells all ${alerts.count} series that alerts look at`, alerts.count > 20 &&
          alerts.missing.length === 0, alerts.missing.join(' '));
    const expressions = expressionsOf(JSON.parse(readText('dashboard.json')));
    const dashboard = await missingOf(prometheus, expressions);
    check(`the node tells all ${dashboard.count} series that the dashboard shows`,
          dashboard.count > 50 && dashboard.missing.length === 0, dashboard.missing.join(' '));
    // Expressions with a threshold can be empty, but must be valid.
    const hasThreshold = (expression) => /[<>]/.test(expression);
    for (const expression of expressions.filter(hasThreshold))
        await prometheus.query(expression);
    const empty = await emptyOf(prometheus, expressions.filter((each) => !hasThreshold(each)));
    check(`${expressions.length} expressions of the dashboard show something`, empty.length === 0,
          empty.join('\n'));
    const broken = rules.filter(({ health }) => health !== 'ok');
    check(`${rules.length} rules are evaluated`, broken.length === 0, JSON.stringify(broken));
}

async function judgeAlerts({ daemon }, { peer, prometheus }) {
    const areFiring = async (...names) => {
        const firing = await prometheus.firing();
        return names.map((name) => firing.includes(name));
    };
    await checkReached('no alert about nodes and daemons fires while they run', WAIT_S, async () =>
        !(await areFiring('ShoalNoDaemon', 'ShoalDaemonDown', 'ShoalNodeDown')).includes(true));
    await daemon.process.kill();
    await peer.process.kill();
    await checkReached('the node exports its own alert', WAIT_S, async () =>
        (await prometheus.query('shoal_alert{code="daemon"}')).length > 0);
    await checkReached('they fire after the daemon and a node are killed', WAIT_S, async () =>
        !(await areFiring('ShoalNoDaemon', 'ShoalDaemonDown', 'ShoalNodeDown')).includes(false));
}

export async function judgeMonitoring(scene, monitoring) {
    const rig = await scene.connect('ana', 'p2wpkh');
    await scene.mine([rig], 3);
    await part('text', () => judgeText(scene, monitoring.prometheus));
    await part('names', () => judgeNames(monitoring.prometheus));
    rig.connection.close();
    await part('alerts', () => judgeAlerts(scene, monitoring));
}
