// Devices with peculiar Stratum implementations can mine: their shares are accepted, and their
// blocks are valid. In a pool that pays 48 addresses, devices with a short coinbase limit mine if
// the place of the extranonce helps, and others are refused. A miner that requests a minimum
// difficulty gets the same credit for its work as others.
import { addressOf } from './lib/addresses.mjs';
import { Devchain } from './lib/daemons.mjs';
import { CpuMiner } from './lib/miner.mjs';
import { heldShares } from './lib/referee.mjs';
import { Node } from './lib/shoal.mjs';
import { StratumMiner, timeToFirstJob } from './lib/stratum.mjs';
import { ADDRESS, EASY_BITS, HARD_BITS, poolOn } from './lib/scene.mjs';
import { check, part, script, sleep, waitFor } from './lib/checks.mjs';

const SHARES = 10;
const MINIMUM = 0.000000625; // 2,700 hashes
const GRAINS = 160; // luck alone breaks the bounds of their credit once in ten million runs

const PAYEES = 48;

// NerdMiner 1.7.0 pads its extranonce2 with blanks. ESP-Miner looks for outputs after it: in pools
// of version 2 they follow the sequence.
const DEVICES = [
    { name: 'NerdMiner 1.7.0', agent: 'NerdMinerV2/V1.7.0', padding: ' ', coinbase2: /^.{8}$/ },
    { name: 'Bitaxe', agent: 'bitaxe/BM1370/v2.14.2', padding: '0', coinbase2: /^feffffff/ },
    { name: 'Old pool', agent: 'bitaxe/BM1370/v2.14.2', padding: '0', coinbase2: /^00.{8}$/,
      version: 1 },
];

async function mineLike(node, { name, agent, padding, coinbase2 }) {
    const miner = new StratumMiner(node.port, { user: `${ADDRESS}.${name.slice(0, 3)}`, agent,
                                                padding, hashesPerSecond: 30000 });
    const run = miner.run();
    const blocksOf = async () => (await node.report('blocks')).blocks
        .filter(({ user, place }) => user === miner.options.user && place === 'in_chain');
    await waitFor(`a block of ${name}`, 120, async () =>
        miner.accepted().length >= SHARES && (await blocksOf()).length > 0);
    check(`${name}: coinb2 is ${miner.job.coinbase2}`, coinbase2.test(miner.job.coinbase2));
    miner.stop();
    await run;
    const refused = miner.shares.map(({ answer }) => answer?.error).filter((error) => error);
    check(`${name}: none of ${miner.shares.length} shares is refused`, refused.length === 0,
          JSON.stringify(refused[0]));
}

async function mineInLargePool(node) {
    const users = Array.from({ length: PAYEES + 12 }, (_, i) =>
        addressOf('devchain', 'p2wpkh', `payee ${i}`).address);
    const others = new CpuMiner('large-others', node.port, users, 200000);
    const coinbase = async () => (await node.report('template')).template.coinbase;
    await waitFor(`${PAYEES} payees`, 60, async () => (await coinbase()).outputs === PAYEES);
    await others.process.stop();
    const { size } = await coinbase();
    const bitaxe = new CpuMiner('large-bitaxe', node.port, [`${ADDRESS}.bitaxe`], 60000,
                                ['--agent', 'bitaxe/BM1370/v2.16.0', '--coinbase1-max', '1024']);
    await waitFor('shares of a Bitaxe', 60, () => bitaxe.report().accepted >= SHARES);
    check(`large pool: a Bitaxe mines with ${size} bytes of coinbase`,
          size > 1040 && bitaxe.report().rejected === 0, JSON.stringify(bitaxe.report()));
    const antminer = new StratumMiner(node.port, { user: ADDRESS, agent: 'Antminer S19/x' });
    const reason = await antminer.connect().then(() => 'it mines', ({ message }) => message);
    check('large pool: an older Antminer is refused with the reason',
          /coinbase has \d+ bytes, Antminer \(stock\) accepts at most 755/.test(reason), reason);
    antminer.connection.close();
    await bitaxe.process.stop();
}

// Credited work of a payout script: its links, and its grains included by links.
function workCredited(links, wanted) {
    return links.flatMap(({ script: of, weight, included }) =>
        [[of, weight], ...included.map(([, grainOf, text]) => [grainOf, text])])
        .filter(([of]) => of === wanted)
        .map(([, weight]) => Number(weight));
}

async function mineWithMinimum(node) {
    const { address, script: own } = addressOf('devchain', 'p2wpkh', 'minimum');
    const others = new CpuMiner('minimum-others', node.port, [ADDRESS], 100000);
    const miner = new StratumMiner(node.port, { user: address, hashesPerSecond: 60000,
                                                password: `md=${MINIMUM.toFixed(9)}` });
    const run = miner.run();
    const credited = async () => workCredited((await heldShares(node)).links, own);
    await waitFor(`${GRAINS} credited shares`, 200,
                  async () => (await credited()).length >= GRAINS);
    miner.stop();
    await run;
    const { hashes } = miner;
    await sleep(3000); // time for links to include the remaining grains
    const weights = await credited();
    const credit = weights.reduce((sum, weight) => sum + weight) / hashes;
    check(`minimum: jobs have difficulty ${miner.difficulty}`, miner.difficulty >= MINIMUM);
    check(`minimum: all of ${weights.length} credited shares are at least as hard`,
          weights.every((weight) => weight >= 0.99 * MINIMUM * 2 ** 32));
    check(`minimum: ${(100 * credit).toFixed(0)} % of its hashes are credited`,
          credit > 0.5 && credit < 1.6);
    await others.process.stop();
}

async function begin(name, bits, keys = {}) {
    const daemon = await Devchain.make(`${name}-daemon`, ['--bits', bits]);
    await daemon.start();
    const node = await Node.make(`${name}-node`, await poolOn(daemon, keys), [daemon.url]);
    node.launch();
    await timeToFirstJob(node.port, ADDRESS, 20);
    return node;
}

await script('devices', async () => {
    const nodes = { 1: await begin('devices-1', EASY_BITS, { version: 1 }),
                    2: await begin('devices-2', EASY_BITS, { version: 2 }) };
    for (const device of DEVICES)
        await part(device.name, () => mineLike(nodes[device.version ?? 2], device));
    await part('large pool', async () => {
        // Every block is a link, so no job is detached: that would pay a single address.
        const keys = { 'easiest-bits': EASY_BITS, 'grains-per-link': 100 };
        await mineInLargePool(await begin('large', EASY_BITS, keys));
    });
    await part('minimum', async () => {
        // Links need at least 250,000 hashes, grains 1,600.
        const keys = { 'easiest-bits': '1e400000', 'grains-per-link': 160 };
        await mineWithMinimum(await begin('minimum', HARD_BITS, keys));
    });
});
