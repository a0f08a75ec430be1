// Litecoin Core (regtest) with its default of four RPC threads, each of which an abandoned call
// keeps. After three quick restarts, crashes or reloads of the node, a found block is in the chain
// within two seconds.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { addressOf } from './lib/addresses.mjs';
import { reversed } from './lib/bytes.mjs';
import { WAIT_S, check, checkEqual, part, script, waitFor } from './lib/checks.mjs';
import { Litecoind } from './lib/daemons.mjs';
import { folder } from './lib/processes.mjs';
import { Rig, steadyPool } from './lib/rig.mjs';
import { Node, shoal } from './lib/shoal.mjs';

const TIMES = 3;
const LIMIT_MS = 2000;

async function restart({ node }) {
    await node.process.stop();
    await node.start();
}

async function crash({ node }) {
    await node.process.kill();
    await node.start();
}

// A changed setting of the full node makes the node connect to it anew.
async function reload({ node, config }, round) {
    const sessions = () => node.process.events()
        .filter(({ event }) => event === 'using this coin daemon for templates').length;
    const before = sessions();
    const began = performance.now();
    writeFileSync(config, `daemon-poll = ${6 + round}\n`);
    checkEqual('the node reloads', (await shoal('reload', '--data', node.data)).code, 0);
    await waitFor('a new connection to the daemon', WAIT_S, () => sessions() > before);
    await waitFor('a template from that connection', WAIT_S, async () => {
        const sinceMs = performance.now() - began;
        return (await node.ask('status')).daemons.template_age_ms < sinceMs;
    });
}

async function begin(name) {
    const daemon = await Litecoind.make(`litecoind-${name}`);
    daemon.rpcLimits = [];
    await daemon.start();
    const { address } = addressOf(daemon.chain, 'p2wpkh', name);
    await daemon.rpc.call('generatetoaddress', 1, address); // ends initialblockdownload
    const pool = await steadyPool(`${name}-pool`, daemon, { 'easiest-bits': '200fffff' });
    const config = join(folder(`${name}-config`), 'shoal.conf');
    writeFileSync(config, '');
    const node = await Node.make(`${name}-node`, pool, [daemon.url], { ...daemon.flags, config });
    await node.start();
    return { daemon, node, config, rig: await Rig.connect(node, pool, { user: address }) };
}

// The daemon's log is the witness, because a call would need a thread too.
async function findBlockAfter(replace) {
    const site = await begin(replace.name);
    const { daemon, rig } = site;
    await rig.block(); // the node now has a long-poll, which has no time limit
    for (let round = 0; round < TIMES; round++) {
        await replace(site, round);
        await rig.update();
    }
    const began = performance.now();
    const id = reversed((await rig.find((pow) => pow <= rig.blockTarget())).id);
    await waitFor('the block in the chain', 10, () =>
        daemon.process.log().includes(`new best=${id}`));
    const tookMs = performance.now() - began;
    check(`the block is in the chain within two seconds (${tookMs.toFixed(0)} ms)`,
          tookMs < LIMIT_MS);
    await site.node.process.stop();
    await daemon.process.stop();
}

await script('rpc_threads', async () => {
    await part('restarts', () => findBlockAfter(restart));
    await part('crashes', () => findBlockAfter(crash));
    await part('reloads', () => findBlockAfter(reload));
});
