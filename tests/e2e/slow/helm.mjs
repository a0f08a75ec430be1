// Three replicas of the Helm chart start from cold, without a peer outside. Each pod is a real node
// in a network namespace, with the settings that helm renders. A hosts file stands in for the
// cluster's DNS. tests/package/chart gives the chart to a real API server.
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { MissingProgram, WAIT_S, checkReached, script, skip, waitFor } from '../lib/checks.mjs';
import { addressOf } from '../lib/addresses.mjs';
import { Devchain } from '../lib/daemons.mjs';
import { httpAnswer } from '../lib/http.mjs';
import { enterOwnNetwork } from '../lib/netns.mjs';
import { BIN, Process, TOP, findProgram, folder } from '../lib/processes.mjs';
import { steadyPool } from '../lib/rig.mjs';
import { StratumMiner } from '../lib/stratum.mjs';

const GATEWAY = '10.244.0.1';
const PODS = ['10.244.0.2', '10.244.0.3', '10.244.0.4'];
const NETWORK = `
mount -t tmpfs run /run
mount --bind "$0" /etc/hosts
ip link set lo up
ip link add pods up type bridge
ip address add ${GATEWAY}/24 dev pods
for pod; do
    ip netns add $pod
    ip link add v$pod up master pods type veth peer name eth0 netns $pod
    ip -n $pod address add $pod/24 dev eth0
    ip -n $pod link set eth0 up
    ip -n $pod link set lo up
done`;

function renderedSettings(pool, daemon) {
    const values = { replicas: PODS.length, authorityKey: 'unused', config: {
        SHOAL_POOL: pool.path, SHOAL_DAEMON: daemon.url, SHOAL_RENDEZVOUS: 0 } };
    const text = execFileSync('helm',
        ['template', 'site', join(TOP, 'node/packaging/helm'), '--values', '-'],
        { input: JSON.stringify(values), encoding: 'utf8' });
    const named = text.replace(/valueFrom: \{fieldRef: \{fieldPath: metadata.name.*/, 'value: pod');
    return Object.fromEntries(named.split('\n---\n').flatMap((object) =>
        [...object.matchAll(/(SHOAL_\w+)(?:, value)?: "?([^"\n]+)/g)].map(([, name, value]) =>
            [name, object.includes('kind: Secret') ? `${Buffer.from(value, 'base64')}` : value])));
}

async function forAll(path, isRight) {
    return (await Promise.all(PODS.map((host) => httpAnswer(8080, path, { host })))).every(isRight);
}

async function judge() {
    const hosts = join(folder('dns'), 'hosts');
    writeFileSync(hosts, '');
    execFileSync('sh', ['-ec', NETWORK, hosts, ...PODS]);
    const daemon = await Devchain.make('daemon', ['--bits', '1d00ffff'], GATEWAY);
    await daemon.start();
    const pool = await steadyPool('site', daemon, { 'easiest-bits': '2000ffff' });
    const settings = renderedSettings(pool, daemon);
    for (const [round, when] of ['in a new pool', 'after a power cut'].entries()) {
        writeFileSync(hosts, ''); // the Service gets its addresses after the pods have started
        // Pods return with other addresses.
        const pods = PODS.map((_, i) => new Process(`site-${i}`, 'ip',
            ['netns', 'exec', PODS[(i + round) % PODS.length], join(BIN, 'shoal'), 'node'],
            { env: { ...settings, SHOAL_DATA: folder(`site-${i}`), RESOLV_MULTI: 'on',
                     SHOAL_NODE_NAME: settings.SHOAL_NODE_NAME.replace('pod', `site-${i}`) } }));
        await waitFor('the pods', WAIT_S, () => forAll('/livez', ({ status }) => status === 200));
        writeFileSync(hosts, PODS.map((pod) => `${pod} site-peers\n`).join(''));
        await checkReached(`all pods become ready ${when}`, WAIT_S, () =>
            forAll('/readyz', ({ status }) => status === 200));
        const user = addressOf('devchain', 'p2wpkh', 'a').address;
        const miner = new StratumMiner(3333, { host: PODS[0], user, password: 'd=0.000000001' });
        await miner.connect();
        await waitFor('a job', WAIT_S, () => miner.job !== null);
        const link = await miner.find((pow) => pow < 1n << 246n);
        await checkReached('and have one share-chain', WAIT_S, () =>
            forAll('/api/v1/status', ({ body }) => JSON.parse(body).tip.id === link.id));
        await Promise.all(pods.map((pod) => pod.kill()));
    }
}

const problem = await enterOwnNetwork(import.meta.filename);
await script('helm', () => {
    if (findProgram('helm') === undefined)
        throw new MissingProgram('helm is not installed');
    return problem === '' ? judge() : skip('the cold start', problem);
});
