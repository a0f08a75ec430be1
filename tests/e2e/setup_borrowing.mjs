// The setup saves borrow-templates only if its owner departs from the pool's default.
import { execFileSync } from 'node:child_process';
import { addressOf } from './lib/addresses.mjs';
import { WAIT_S, check, checkEqual, script, skip, waitFor } from './lib/checks.mjs';
import { Litecoind } from './lib/daemons.mjs';
import { enterOwnNetwork } from './lib/netns.mjs';
import { finishByRequest, launchSetup } from './lib/setup.mjs';
import { Node, newPool } from './lib/shoal.mjs';

async function judge(name, node, [pool, others], expected) {
    delete node.flags['first-node'];
    await launchSetup(node);
    const answer = await finishByRequest(node, pool, others);
    check(`${name}: the setup ends`, answer.ok, await answer.text());
    const { values } =
        await waitFor('the node', WAIT_S, () => node.ask('config').catch(() => null));
    const { value, source } = values.find((each) => each.name === 'borrow-templates');
    checkEqual(`${name}: value and source`, `${value} ${source}`, expected);
    await node.process.stop();
}

await script('setup_borrowing', async () => {
    const reason = await enterOwnNetwork(import.meta.filename); // nodes look at the usual ports
    if (reason !== '')
        return skip('the setup', reason);
    execFileSync('ip', ['link', 'set', 'lo', 'up']);
    const daemon = await Litecoind.make('litecoind');
    await daemon.start();
    await daemon.rpc.call('generatetoaddress', 1, addressOf(daemon.chain, 'p2wpkh', 'x').address);
    for (const [name, isPrivate, daemonCard, expected] of [
        ['club', '1', {}, '1 default'],
        ['unchanged', '1', { borrow: '1' }, '1 default'],
        ['refused', '1', { borrow: '0' }, '0 setup'],
        ['no-lender', '0', { borrow: '1' }, '0 default']]) {
        const node = await Node.make(name, {}, [daemon.url], { ...daemon.flags, rendezvous: 0 });
        delete node.flags.pool;
        const pool = { pool: 'new', pool_name: name, hashrate: '1 kH/s', private: isPrivate };
        await judge(name, node, [pool, { daemon: daemonCard }], expected);
    }
    const pool = await newPool('reef', { chain: daemon.chain, daemon: daemon.url, ...daemon.flags,
                                         'easiest-bits': '2003ffff' });
    const member = await Node.make('member', pool, [],
                                   { secret: 'ab'.repeat(32), seed: '127.0.0.1:1', rendezvous: 0 });
    await judge('no full node', member, [{}, { daemon: { place: 'none' } }], '1 setup');
});
