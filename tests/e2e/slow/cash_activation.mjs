// The program that SHOAL_RELEASED names mines with this build across the activation of Bitcoin
// Cash. One of its nodes is updated at the last moment, and the other after the first fast blocks.
// Both keep their data.
import { addressOf } from '../lib/addresses.mjs';
import { reversed } from '../lib/bytes.mjs';
import { WAIT_S, check, checkEqual, checkReached, script, skip, waitFor } from '../lib/checks.mjs';
import { CASH_ACTIVATION_S, setClock } from '../lib/clock.mjs';
import { Crossing, MEDIAN_BLOCKS } from '../lib/crossing.mjs';
import { Devchain } from '../lib/daemons.mjs';
import { folder } from '../lib/processes.mjs';
import { firstDifference, judgeFound, linksOf, problemsOfLinks } from '../lib/referee.mjs';
import { Rig } from '../lib/rig.mjs';

const FAST_SUBSIDY = 5;

class MixedPool extends Crossing {
    shares = [];

    static async begin(released) {
        const daemon = await Devchain.make('devchain',
            ['--cash', '--transactions', '0', '--data', folder('coin')]);
        await daemon.start();
        const crossing = await this.on(daemon);
        await crossing.start(1);
        while (crossing.nodes.length < 3)
            await (await crossing.add({ program: released })).start();
        return crossing;
    }

    /** The miners of these nodes find links in turns. The daemon must accept each as a block. */
    async mine(nodes, count) {
        for (let i = 0; i < count; i++) {
            const node = nodes[i % nodes.length];
            const user = this.users[this.nodes.indexOf(node)].address;
            await this.agree(nodes);
            const { id } = await (await Rig.connect(node, this.pool, { user })).block();
            await waitFor(`the daemon to accept the block of ${node.name}`, WAIT_S, async () =>
                await this.daemon.rpc.call('getbestblockhash') === reversed(id));
            this.shares.push(id);
        }
        await this.agree(nodes);
    }

    mineElsewhere(count) {
        const { address } = addressOf(this.daemon.chain, 'p2pkh', 'another pool');
        return this.daemon.rpc.call('generatetoaddress', count, address);
    }

    async update(node) {
        await node.process.stop();
        node.program = this.nodes[0].program;
        await node.start();
    }

    /** For each block of the chain, the outputs of its coinbase that have an amount. */
    async payouts() {
        const { rpc } = this.daemon;
        const all = [];
        for (let height = 1; height <= await rpc.call('getblockcount'); height++) {
            const { tx } = await rpc.call('getblock', await rpc.call('getblockhash', height), 2);
            all.push(tx[0].vout.filter(({ value }) => value > 0));
        }
        return all;
    }
}

async function checkCredits(pool, when) {
    const reports = await Promise.all(pool.nodes.map((node) => node.report('credits')));
    const credited = reports[0].links.filter((link) => !link.is_detached).map(({ id }) => id);
    check(`${when}, all ${pool.shares.length} shares have credit`,
          pool.shares.every((id) => credited.includes(id)));
    for (const [i, node] of pool.nodes.entries()) {
        checkEqual(`${node.name} has these links`,
                   firstDifference(reports[i].links, reports[0].links), '');
        checkEqual(`${node.name} has no bans`, (await node.ask('peers')).bans.length, 0);
    }
}

async function checkCoinbases({ daemon, pool, nodes, shares }) {
    const links = linksOf(pool, await nodes[0].report('credits'));
    checkEqual('the links follow the protocol', problemsOfLinks(pool, links).join('; '), '');
    const judged = await Promise.all(nodes.map((node) => judgeFound(daemon, node, pool, links)));
    const problems = judged.flat().map(({ problem }) => problem);
    checkEqual('the nodes list all their blocks', problems.length, shares.length);
    checkEqual('each coinbase is as computed from the credits', problems.join(''), '');
}

async function checkPayments(pool) {
    const payouts = await pool.payouts();
    checkEqual('the last block pays all miners', payouts.at(-1).length, pool.users.length);
    checkEqual('it pays a tenth of the subsidy',
               payouts.at(-1).reduce((sum, { value }) => sum + value, 0).toFixed(8),
               FAST_SUBSIDY.toFixed(8));
    for (const [i, node] of pool.nodes.entries()) {
        const { address, script: hex } = pool.users[i];
        const count = payouts.flat().filter(({ scriptPubKey }) => scriptPubKey.hex === hex).length;
        await checkReached(`${node.name} has recorded the ${count} payments to its miner`, WAIT_S,
                           async () => (await node.ask('payments', { address })).total === count);
    }
}

async function cross(released) {
    setClock(CASH_ACTIVATION_S - 1800);
    const pool = await MixedPool.begin(released);
    const [build, early, late] = pool.nodes;
    await pool.mine(pool.nodes, 12);
    await pool.restartAt(CASH_ACTIVATION_S + 60);
    await pool.mine(pool.nodes, MEDIAN_BLOCKS - 1);
    checkEqual('one slow block remains', await pool.nextSpacing(), 600);
    await checkCredits(pool, 'up to there');

    await pool.update(early);
    await pool.mine([early, build], 1);
    checkEqual('the next block is fast', await pool.nextSpacing(), 60);
    await pool.mine([build, early], 12);
    await pool.mineElsewhere(20);
    await pool.mine([build, early], 1);

    await pool.update(late);
    await (await pool.add()).start();
    await pool.mine(pool.nodes, pool.nodes.length);
    for (const node of pool.nodes.slice(0, 3)) { // six levels later, blocks pay for those links
        await pool.mineElsewhere(30);
        await pool.agree(pool.nodes);
        await pool.mine([node], 1);
    }
    await pool.agree(pool.nodes);
    await checkCredits(pool, 'after both updates and a join');
    await checkCoinbases(pool);
    await checkPayments(pool);
}

await script('cash_activation', async () => {
    if (process.env.SHOAL_RELEASED === undefined)
        skip('an earlier release', 'SHOAL_RELEASED is not set; this build plays its part');
    await cross(process.env.SHOAL_RELEASED);
});
