// The traces of a real node are valid by OpenTelemetry's own decoder, and have the times of its
// metrics. tests/world/scenes/api/traces_test.c has the other cases.
import { WAIT_S, check, checkEqual, part, script, waitFor } from './lib/checks.mjs';
import { Scene } from './lib/devchain_scene.mjs';
import { Collector, faultOfRequest } from './lib/otlp.mjs';
import { httpText, readMetrics } from './lib/prometheus.mjs';

const NAMES = ['new block', 'make work', 'notify first miner', 'notify other miners', 'found block',
               'submit block', 'send to first peer', 'send to other peers'];
const REQUEST_LIMIT_MS = 10000; // of the node

const began = (span) => BigInt(span.startTimeUnixNano);
const ended = (span) => BigInt(span.endTimeUnixNano);
const spansOf = (collector) => collector.requests.flatMap(({ spans }) => spans);

async function mine(scene, collector) {
    const peer = await scene.startPeer('traces-peer');
    await scene.waitForAgreement([scene.node, peer]);
    const rig = await scene.connect('rig', 'p2wpkh');
    await rig.block();
    await scene.daemon.rpc.call('devfault', 'reject', 'submitblock');
    await rig.update();
    await rig.find((pow) => pow <= rig.blockTarget());
    await waitFor('traces of two new and two found blocks', WAIT_S,
                  () => collector.requests.length === 4);
    await scene.daemon.rpc.call('devfault', 'off');
    return rig;
}

function judgeFormat(collector) {
    const { requests } = collector;
    const names = new Set(spansOf(collector).map(({ name }) => name));
    checkEqual('the traces have every span', [...names].sort().join(), [...NAMES].sort().join());
    checkEqual('each request is valid by the decoder of OpenTelemetry',
               requests.map(({ text }) => faultOfRequest(text)).join(''), '');
    check('each is a POST of JSON to /v1/traces, with the password of the URL',
          requests.every(({ method, url, headers }) => method === 'POST' && url === '/v1/traces' &&
              headers['content-type'] === 'application/json' &&
              headers.authorization === `Basic ${btoa('7:hu/sh')}`));
    const { text } = requests.find((request) => request.text.includes('bad-cb-amount'));
    const faults = [
        ['an unknown member', '"kind":1', '"kind":1,"colour":1'],
        ['a name as in the schema', '"traceId"', '"trace_id"'],
        ['the name of an enum', '"code":2', '"code":"STATUS_CODE_ERROR"'],
        ['an unknown enum', '"kind":3', '"kind":9'],
        ['a time without quotes', /("endTimeUnixNano":)"(\d+)"/, '$1$2'],
        ['a text as a number', /"intValue":"\d+"/, '"intValue":"many"'],
        ['a number as a text', '"stringValue":"shoal"', '"stringValue":7'],
        ['a short id', /("spanId":")../, '$1'],
    ];
    for (const [name, from, to] of faults)
        check(`the check refuses ${name}`, faultOfRequest(text.replace(from, to)) !== '');
}

async function judgeTimes(scene, collector, beganMs) {
    const all = spansOf(collector);
    checkEqual('each request has its own trace id', new Set(all.map(({ traceId }) => traceId)).size,
               collector.requests.length);
    checkEqual('each span has its own id', new Set(all.map(({ spanId }) => spanId)).size,
               all.length);
    check('each span lies within its root, and that within the test',
          collector.requests.every(({ spans: [root, ...others] }) =>
              began(root) >= BigInt(beganMs) * 1000000n &&
              ended(root) <= BigInt(Date.now()) * 1000000n &&
              others.every((span) => span.parentSpanId === root.spanId &&
                  span.traceId === root.traceId && began(root) <= began(span) &&
                  began(span) <= ended(span) && ended(span) <= ended(root))));
    const metrics = readMetrics((await httpText(scene.port, '/metrics')).body);
    const stages = [
        ['make work', 'shoal_new_block_seconds', 'work_made'],
        ['notify first miner', 'shoal_new_block_seconds', 'first_notified'],
        ['notify other miners', 'shoal_new_block_seconds', 'last_notified'],
        ['submit block', 'shoal_block_answer_seconds', undefined],
    ];
    for (const [name, metric, stage] of stages) {
        const { value } = metrics[metric].samples.find(({ series, labels }) =>
            series === `${metric}_sum` && labels.stage === stage);
        const sum = collector.requests.reduce((total, { spans }) => total + spans
            .filter((span) => span.name === name)
            .reduce((ns, span) => ns + Number(ended(span) - began(spans[0])), 0), 0);
        check(`the spans "${name}" end at the times in ${metric}`,
              sum > 0 && Math.abs(sum - value * 1e9) < 10, `${sum} ns, and ${value} s`);
    }
}

async function stopBesideHangingCollector(scene, collector, rig) {
    const count = collector.requests.length;
    collector.isHanging = true;
    await rig.block();
    await waitFor('a request that hangs', WAIT_S, () => collector.requests.length > count);
    const beganMs = Date.now();
    checkEqual('the node stops with status 0', (await scene.node.process.stop()).code, 0);
    check('it does not wait for the request', Date.now() - beganMs < 0.8 * REQUEST_LIMIT_MS);
    check('its log lacks the password', !/hu(\/|%2F)sh/.test(
        JSON.stringify(scene.node.process.events())));
}

await script('traces', async () => {
    const beganMs = Date.now();
    const collector = await Collector.open();
    try {
        const scene = await Scene.begin('traces',
                                        { 'otlp-url': `7:hu%2Fsh@127.0.0.1:${collector.port}` });
        const rig = await mine(scene, collector);
        await part('format', () => judgeFormat(collector));
        await part('times', () => judgeTimes(scene, collector, beganMs));
        await part('stop', () => stopBesideHangingCollector(scene, collector, rig));
    } finally {
        collector.close();
    }
});
