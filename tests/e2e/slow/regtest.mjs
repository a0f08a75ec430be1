// The steps of docs/development/testing.md for trying a pool: made for regtest without a hashrate,
// mined by a processor at full speed. Each second hash is a block there, and still it finds links.
import { addressOf } from '../lib/addresses.mjs';
import { checkReached, script } from '../lib/checks.mjs';
import { Bcoin } from '../lib/daemons.mjs';
import { CpuMiner } from '../lib/miner.mjs';
import { Node, newPool } from '../lib/shoal.mjs';

const FULL_SPEED = 0;

await script('regtest', async () => {
    const daemon = await Bcoin.make('regtest-daemon');
    await daemon.start();
    const pool = await newPool('regtest-pool', { chain: 'regtest', daemon: daemon.url });
    const node = await Node.make('regtest-node', pool, [daemon.url]);
    await node.start();
    const { address } = addressOf('regtest', 'p2wpkh', 'regtest');
    const miner = new CpuMiner('regtest-miner', node.port, [address], FULL_SPEED);
    await checkReached('one core finds links within a minute', 60, async () =>
        (await node.report('status')).tip.height >= 2);
    await checkReached('blocks pay by the credits of the share-chain', 30, async () => {
        const { next_block: next } = await node.report('payouts');
        return !next.is_solo && next.window.payees.length === 1;
    });
    await miner.process.stop();
    await node.process.stop();
});
