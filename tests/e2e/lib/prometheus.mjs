// Prometheus as a process on loopback: scrapes given targets, evaluates rules and answers queries.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Process, folder, freePort, runCommand } from './processes.mjs';
import { WAIT_S, waitFor } from './checks.mjs';

// The text of /metrics of a node, or of another path.
export async function httpText(port, path) {
    const answer = await fetch(`http://127.0.0.1:${port}${path}`);
    return { status: answer.status, type: answer.headers.get('content-type'),
             body: await answer.text() };
}

export function promtool(...args) {
    return runCommand('promtool', args, { timeoutMs: 120000 });
}

// Passes the text on standard input.
export async function checkMetrics(name, text) {
    const path = join(folder('prometheus'), `${name}.txt`);
    writeFileSync(path, text);
    return runCommand('sh', ['-c', 'promtool check metrics <"$1"', 'sh', path]);
}

// { name: { kind, help, samples: [{ labels, value }] } }, for all lines of the text format.
export function readMetrics(text) {
    const metrics = {};
    for (const line of text.split('\n').filter((one) => one !== '')) {
        const head = /^# (HELP|TYPE) (\S+) (.*)$/.exec(line);
        if (head !== null) {
            metrics[head[2]] ??= { samples: [] };
            metrics[head[2]][head[1] === 'HELP' ? 'help' : 'kind'] = head[3];
            continue;
        }
        const [, series, labelText = '', value] = /^(\w+)(?:\{(.*)\})? (\S+)$/.exec(line);
        const name = series in metrics ? series : series.replace(/_(bucket|sum|count)$/, '');
        const labels = Object.fromEntries([...labelText.matchAll(/(\w+)="((?:\\.|[^"\\])*)"/g)]
            .map(([, label, its]) => [label, its]));
        const number = Number(value.replace('Inf', 'Infinity'));
        metrics[name].samples.push({ series, labels, value: number });
    }
    return metrics;
}

export class Prometheus {
    // targets: { port, token (if required), path and job (if unusual) }.
    // options: rules (paths), intervalMs
    static async start(name, targets, { rules = [], intervalMs = 500 } = {}) {
        const config = join(folder(name), 'prometheus.yml');
        writeFileSync(config, JSON.stringify({
            global: { scrape_interval: `${intervalMs}ms`, evaluation_interval: `${intervalMs}ms` },
            rule_files: rules,
            scrape_configs: targets.map(({ port, token, path = '/metrics', job = 'shoal' }) => ({
                job_name: `${job}-${port}`,
                metrics_path: path,
                ...(token === undefined ? {} : { authorization: { credentials: token } }),
                static_configs: [{ targets: [`127.0.0.1:${port}`], labels: { job } }],
            })),
        }));
        return Prometheus.launch(name, config);
    }

    static async launch(name, config) {
        const prometheus = new Prometheus();
        prometheus.port = await freePort();
        prometheus.process = new Process(name, 'prometheus', [`--config.file=${config}`,
            `--storage.tsdb.path=${join(folder(name), 'data')}`, '--log.level=warn',
            `--web.listen-address=127.0.0.1:${prometheus.port}`]);
        await waitFor('Prometheus to be ready', WAIT_S, async () =>
            (await httpText(prometheus.port, '/-/ready')).status === 200);
        return prometheus;
    }

    async ask(path, values = {}) {
        const text = await httpText(this.port, `/api/v1/${path}?${new URLSearchParams(values)}`);
        const answer = JSON.parse(text.body);
        if (answer.status !== 'success')
            throw new Error(`${path}: ${answer.error}`);
        return answer.data;
    }

    // [{ labels, value }] of an instant query.
    async query(expression) {
        const { result } = await this.ask('query', { query: expression });
        return result.map(({ metric, value }) => ({ labels: metric, value: Number(value[1]) }));
    }

    // The value of a query with one result; null without a result.
    async number(expression) {
        const [first] = await this.query(expression);
        return first === undefined ? null : first.value;
    }

    // The names of firing alerts.
    async firing() {
        const { alerts } = await this.ask('alerts');
        return alerts.filter(({ state }) => state === 'firing')
            .map(({ labels }) => labels.alertname);
    }
}
