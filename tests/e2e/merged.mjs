// Merged mining on three nodes, one of them without an auxiliary daemon: blocks of Litecoin Core
// (regtest, with MWEB) and of an auxiliary chain pay the same miners. A node and both daemons are
// killed, and a fourth node joins late. The second implementation of the protocol computes all
// payouts from the stored shares.
//
// The auxiliary daemon is devchain, or Dogecoin Core if SHOAL_DOGECOIND has the path of dogecoind.
import { addressOf } from './lib/addresses.mjs';
import { Asker } from './lib/asker.mjs';
import { Cluster } from './lib/cluster.mjs';
import { Devchain, Dogecoind, Litecoind } from './lib/daemons.mjs';
import { auxBlocksAbove, computePayouts, ownBlocksAbove } from './lib/merged.mjs';
import { epochOf, expand, windowOf } from './lib/payout.mjs';
import { heldShares, linksOf } from './lib/referee.mjs';
import { folder } from './lib/processes.mjs';
import { FOR_RESTING_RIGS, Rig, steadyPool } from './lib/rig.mjs';
import { WAIT_S, check, checkEqual, checkReached, script, skip, waitFor } from './lib/checks.mjs';

const PLACES = 48;
const AUX_BITS = '207fffff';
const MWEB_HEIGHT = 432; // of litecoind's regtest
const EPOCH_BLOCKS = 6; // credits are paid this many blocks later
const NO_SCRIPT = '6a'; // gets an auxiliary block if there is no address to pay
// A Bitaxe gets the extranonce in the scriptSig, and accepts at most 1,024 bytes before it.
const EARLY = 'bitaxe/BM1370/v2.16.0';
const EARLY_BYTES_MAX = 1024;
const LATE = 'cpuminer/2.5.1';
// Each rig of a farm has a payout address of its own. The third node has no auxiliary daemon.
const FARMS = [
    { node: 0, agent: EARLY, rigs: 24, doge: addressOf('devchain', 'p2pkh', 'merged 1') },
    { node: 0, agent: LATE, rigs: 1, doge: null },
    { node: 1, agent: LATE, rigs: 24, doge: addressOf('devchain', 'p2sh', 'merged 2') },
    { node: 2, agent: EARLY, rigs: 1, doge: addressOf('devchain', 'p2pkh', 'merged 3') },
];

class Merged {
    async startDaemons() {
        this.daemon = await Litecoind.make('merged-litecoind');
        await this.daemon.start();
        const { rpc } = this.daemon;
        await rpc.call('createwallet', '');
        const address = await rpc.call('getnewaddress');
        await rpc.call('generatetoaddress', MWEB_HEIGHT - 1, address);
        // The first block with MWEB must contain a transaction to it.
        await rpc.call('sendtoaddress', await rpc.call('getnewaddress', '', 'mweb'), 10);
        await rpc.call('gettxoutsetinfo'); // writes the chain to disk
        this.ownBegin = MWEB_HEIGHT - 1;
        const path = process.env.SHOAL_DOGECOIND ?? '';
        if (path === '')
            skip('a real dogecoind', 'SHOAL_DOGECOIND is not set; devchain --aux replaces it');
        this.aux = path !== '' ? await Dogecoind.make('merged-dogecoind', path)
            : await Devchain.make('merged-devchain',
                                  ['--aux', '--bits', AUX_BITS, '--data', folder('aux')]);
        await this.aux.start();
        this.auxBegin = await this.aux.rpc.call('getblockcount');
    }

    async startNodes() {
        this.pool = await steadyPool('merged', this.daemon, {
            'aux-chain': this.aux.chain, 'easiest-bits': '200fffff', outputs: PLACES,
            'window-multiple': 1000000 });
        this.cluster = new Cluster('merged', this.daemon, this.pool);
        const aux = { 'aux-daemon': this.aux.url, ...this.aux.flags, ...FOR_RESTING_RIGS };
        await this.cluster.add(aux);
        [this.first] = this.cluster.nodes;
        await this.first.start();
        this.cluster.seed = (await this.first.report('dht')).own.seed;
        for (const options of [aux, FOR_RESTING_RIGS])
            (await this.cluster.add(options)).launch();
        this.nodes = this.cluster.nodes;
        await Promise.all(this.nodes.map((node) => node.waitForJob()));
    }

    async connectFarms() {
        this.shares = [];
        this.farms = await Promise.all(FARMS.map(({ node, agent, rigs, doge }, i) =>
            Promise.all(Array.from({ length: rigs }, (_, n) =>
                Rig.connect(this.nodes[node], this.pool, {
                    user: addressOf(this.daemon.chain, 'p2wpkh', `merged ${i} ${n}`).address,
                    password: `doge=${doge?.address ?? 'none'}`, agent,
                    auxTarget: node === 2 ? 0n : expand(AUX_BITS) })))));
    }

    // Waits until all nodes build on the same link and on the tips of their daemons.
    async settle() {
        await waitFor('all nodes to have the same job', WAIT_S, async () => {
            const prev = await this.daemon.rpc.call('getbestblockhash');
            const auxHeight = await this.aux.rpc.call('getblockcount') + 1;
            const all = await Promise.all(this.nodes.map((node) => node.ask('status')));
            return all.every(({ job, tip }, i) => tip.id === all[0].tip.id && job.prev === prev &&
                                                  (i === 2 || job.aux.height === auxHeight));
        });
    }

    // Each rig finds a block of both coins; every second one is a link.
    async mine(rigs) {
        for (const [i, rig] of rigs.entries()) {
            await this.settle();
            this.shares.push(await (i % 2 === 0 ? rig.block() : rig.grain()));
        }
    }

    // Kills a part and starts it again. Then a rig of each node mines.
    async kill(what, process, restart) {
        await this.settle();
        const { credited } = await heldShares(this.first);
        this.credited = credited;
        await process.kill();
        await restart();
        await this.mine([this.farms[0][0], this.farms[2][0], this.farms[3][0]]);
        await this.settle();
        const held = await Promise.all(this.nodes.map(heldShares));
        const lost = [...credited].filter((id) => !held.every((one) => one.credited.has(id)));
        check(`kill -9 of ${what}: ${credited.size} credited shares stay credited on all nodes`,
              lost.length === 0, lost.join(' '));
    }

    // dogecoind loses its last blocks, as litecoind does below. devchain keeps them.
    async killAuxDaemon() {
        await this.settle();
        const best = await this.aux.rpc.call('getbestblockhash');
        await this.kill('the auxiliary daemon', this.aux.process, async () => {
            await this.aux.start();
            await checkReached('the auxiliary daemon has all its blocks again', WAIT_S,
                               async () => await this.aux.rpc.call('getbestblockhash') === best);
        });
    }

    // litecoind writes its block index once an hour, and here it has no peers that would supply the
    // later blocks.
    async killLitecoind() {
        const { rpc } = this.daemon;
        await rpc.call('gettxoutsetinfo'); // writes everything
        await this.mine(this.farms[2].slice(0, 3));
        const best = await rpc.call('getbestblockhash');
        await this.kill('litecoind', this.daemon.process, async () => {
            await this.daemon.start();
            await checkReached('the nodes submit blocks again that litecoind has lost', WAIT_S,
                               async () => await rpc.call('getbestblockhash') === best);
        });
    }

    // A new node fetches the chain from its peers. Its block is judged like the others.
    async joinLate() {
        await this.settle();
        const { credited } = await heldShares(this.first);
        const node = await this.cluster.add({ 'aux-daemon': this.aux.url, ...this.aux.flags });
        node.launch();
        await node.waitForJob();
        await this.settle();
        const held = await heldShares(node);
        check(`a node that joins late credits the same ${credited.size} shares`,
              held.credited.size === credited.size &&
              [...credited].every((id) => held.credited.has(id)));
        const { address } = addressOf(this.daemon.chain, 'p2wpkh', 'merged 0 0');
        await this.mine([await Rig.connect(node, this.pool, {
            user: address, password: `doge=${FARMS[0].doge.address}`, agent: LATE,
            auxTarget: expand(AUX_BITS) })]);
        await this.settle();
        const peers = await Promise.all(this.nodes.map((each) => each.report('peers')));
        checkEqual('no node is banned', peers.flatMap(({ bans }) => bans).length, 0);
    }

    // The last block pays all credits up to here.
    async mineLargeBlock() {
        const rigs = this.farms[0].slice(0, EPOCH_BLOCKS + 2);
        await this.mine(rigs);
        const height = await this.daemon.rpc.call('getblockcount');
        const [{ outputs, isEarly }] = await ownBlocksAbove(this.daemon.rpc, height - 1);
        check(`a Bitaxe finds a block with ${PLACES} payouts`, outputs.length === PLACES &&
              isEarly && rigs.at(-1).job.coinbase1.length <= 2 * EARLY_BYTES_MAX,
              `${outputs.length} payouts`);
    }

    // The payouts of all shares, as the second implementation computes them. Shares on a block far
    // above the last link earn no credit: only the blocks name them.
    async compute(blocks) {
        await this.settle();
        const { tip } = await this.first.ask('status');
        const headers = [];
        for (let height = 0; height <= this.ownBegin; height++)
            headers.push(await this.daemon.rpc.headerAt(height));
        const held = await heldShares(this.first);
        const ids = new Set([...held.all, ...blocks.map(({ share }) => share)]);
        const computed = await computePayouts(this.pool, this.first, ids, headers);
        checkEqual('the second implementation has the same best link', computed.tip, tip.id);
        return computed.shares;
    }

    async judge() {
        const own = await ownBlocksAbove(this.daemon.rpc, this.ownBegin);
        const aux = await auxBlocksAbove(this.aux.rpc, this.auxBegin);
        checkEqual('every share is a block of Litecoin', own.length, this.shares.length);
        checkEqual('and of the auxiliary chain, unless its node has no daemon for it', aux.length,
                   this.shares.length - this.farms[3][0].shares.length);
        const shares = await this.compute([...own, ...aux]);
        judgeBlocks('Litecoin', own, shares, (share) => share.own);
        judgeBlocks('auxiliary', aux, shares, (share) => share.aux);
        await this.judgePaid(own.at(-1));
        const paid = new Set(aux.flatMap(({ outputs }) =>
            outputs.map((output) => output.split(':')[0])));
        paid.delete(NO_SCRIPT);
        checkEqual('auxiliary blocks pay exactly the miners behind nodes with a daemon for it',
                   [...paid].sort().join(),
                   [FARMS[0], FARMS[2]].map(({ doge }) => doge.script).sort().join());
    }

    // The window of this block must have all shares that were credited before the last kill.
    async judgePaid({ height, share }) {
        const links = linksOf(this.pool, await this.first.report('credits'));
        const asker = new Asker(this.first);
        const { share_info: { link_height: linkHeight } } = await asker.ask('share', { id: share });
        asker.close();
        const epoch = epochOf(links, linkHeight - 1, height - 1);
        const window = windowOf(this.pool, links, epoch);
        const paid = new Set(links.slice(epoch - window.links + 1, epoch + 1).flatMap((link) =>
            [link.id, ...link.included.map(([id]) => id)]));
        const unpaid = [...this.credited].filter((id) => !paid.has(id));
        check(`block ${height} pays for all ${this.credited.size} shares credited before the ` +
              'last kill', unpaid.length === 0, unpaid.join(' '));
    }
}

/** @param {import('./lib/merged.mjs').PaidBlock[]} blocks
 *  @param {Object<string, import('./lib/merged.mjs').Computed>} shares by id */
function judgeBlocks(coin, blocks, shares, payoutsOf) {
    const wrong = blocks.filter(({ share, outputs }) =>
        shares[share] === undefined || String(payoutsOf(shares[share])) !== String(outputs));
    const outputs = blocks.reduce((sum, block) => sum + block.outputs.length, 0);
    check(`all ${outputs} outputs of ${blocks.length} ${coin} blocks are as computed`,
          wrong.length === 0,
          wrong.slice(0, 3).map(({ height, share }) => `block ${height}, share ${share}`).join());
    const early = blocks.filter(({ isEarly }) => isEarly).length;
    check(`${early} of them have an early extranonce, ${blocks.length - early} a late one`,
          early > 0 && early < blocks.length);
}

await script('merged', async () => {
    const run = new Merged();
    await run.startDaemons();
    await run.startNodes();
    await run.connectFarms();
    await run.mine(run.farms.flat());
    const [, second] = run.nodes;
    await run.kill('a node', second.process, () => second.start());
    await run.killAuxDaemon();
    await run.killLitecoind();
    await run.joinLate();
    await run.mineLargeBlock();
    await run.judge();
});
