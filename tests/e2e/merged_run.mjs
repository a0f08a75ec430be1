// Merged mining on three nodes, one of them without an auxiliary daemon: blocks of Litecoin Core
// (regtest, with MWEB) and of an auxiliary chain pay the same miners. Every part is killed once.
// The second implementation of the protocol computes all payouts from the stored shares.
//
// The auxiliary daemon is devchain, or Dogecoin Core if SHOAL_DOGECOIND has the path of dogecoind.
import { addressOf } from './lib/addresses.mjs';
import { Asker } from './lib/asker.mjs';
import { Cluster } from './lib/cluster.mjs';
import { Devchain, Dogecoind, Litecoind } from './lib/daemons.mjs';
import { CpuMiner } from './lib/miner.mjs';
import { auxBlocksAbove, computePayouts, ownBlocksAbove } from './lib/merged.mjs';
import { epochOf, windowOf } from './lib/payout.mjs';
import { heldShares, linksOf } from './lib/referee.mjs';
import { folder } from './lib/processes.mjs';
import { newPool } from './lib/shoal.mjs';
import { check, checkEqual, checkReached, script, skip, waitFor } from './lib/checks.mjs';

const BLOCKS = 60; // of each coin
const PLACES = 48;
const MWEB_HEIGHT = 432; // of litecoind's regtest
const EPOCH_BLOCKS = 6; // credits are paid this many blocks later
const NO_SCRIPT = '6a'; // gets an auxiliary block if there is no address to pay
// A Bitaxe gets the extranonce in the scriptSig, and accepts at most 1,024 bytes before it.
const EARLY = ['--agent', 'bitaxe/BM1370/v2.16.0', '--coinbase1-max', '1024'];
const LATE = ['--agent', 'cpuminer/2.5.1'];
// Connections of a miner have a payout address each. The last node has no auxiliary daemon.
const MINERS = [
    { node: 0, device: EARLY, connections: 25, doge: addressOf('devchain', 'p2pkh', 'merged 1') },
    { node: 0, device: LATE, connections: 1, doge: null },
    { node: 1, device: LATE, connections: 25, doge: addressOf('devchain', 'p2sh', 'merged 2') },
    { node: 2, device: EARLY, connections: 25, doge: addressOf('devchain', 'p2pkh', 'merged 3') },
];

class Merged {
    async startDaemons() {
        this.daemon = await Litecoind.make('merged-run-litecoind');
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
        this.aux = path !== '' ? await Dogecoind.make('merged-run-dogecoind', path)
            : await Devchain.make('merged-run-devchain',
                                  ['--aux', '--bits', '207fffff',
                                   '--data', folder('merged-run-aux')]);
        await this.aux.start();
        this.auxBegin = await this.aux.rpc.call('getblockcount');
    }

    async startNodes() {
        this.pool = await newPool('merged-run', {
            chain: this.daemon.chain, 'aux-chain': this.aux.chain, daemon: this.daemon.url,
            ...this.daemon.flags, 'link-spacing': 1, 'half-life': 60, 'easiest-bits': '203fffff',
            'grains-per-link': 1000, outputs: PLACES, 'window-multiple': 1000000,
        });
        this.cluster = new Cluster('merged-run', this.daemon, this.pool);
        const aux = { 'aux-daemon': this.aux.url, ...this.aux.flags };
        await this.cluster.add(aux);
        [this.first] = this.cluster.nodes;
        await this.first.start();
        this.cluster.seed = (await this.first.report('dht')).own.seed;
        for (const options of [aux, {}])
            (await this.cluster.add(options)).launch();
        this.nodes = this.cluster.nodes;
        await waitFor('all nodes to serve miners', 30, async () =>
            (await this.cluster.reports('status')).every(({ job }) => job !== null));
    }

    startMiners() {
        this.miners = MINERS.map(({ node, device, connections, doge }, i) => new CpuMiner(
            `merged-run-miner-${i + 1}`, this.nodes[node].port,
            Array.from({ length: connections }, (_, n) =>
                addressOf(this.daemon.chain, 'p2wpkh', `merged ${i} ${n}`).address),
            1, ['--scrypt', '--doge', doge?.address ?? 'none', ...device]));
    }

    async heights() {
        const [own, aux] = await Promise.all([this.daemon, this.aux].map(({ rpc }) =>
            rpc.call('getblockcount')));
        return { own: own - this.ownBegin, aux: aux - this.auxBegin };
    }

    async waitForBlocks(count, secondsMax) {
        await waitFor(`${count} blocks of both coins`, secondsMax, async () => {
            const { own, aux } = await this.heights();
            return own >= count && aux >= count;
        });
    }

    signalMiners(signal) {
        this.miners.forEach(({ process }) => process.send(signal));
    }

    async moreBlocks(count) {
        const { own, aux } = await this.heights();
        await this.waitForBlocks(Math.min(own, aux) + count, 60);
    }

    // Kills a part and starts it again. All shares credited before must be credited afterwards.
    async kill(what, process, restart) {
        const before = await Promise.all(this.nodes.map(heldShares));
        // A detached link earns no credit, so no other link includes it if it loses a race.
        const detached = before.flatMap(({ links }) =>
            links.filter((link) => link.is_detached).map(({ id }) => id));
        this.credited = new Set(before.flatMap((held) => [...held.credited])
            .filter((id) => !detached.includes(id)));
        await process.kill();
        await restart();
        await this.moreBlocks(4);
        await checkReached(`kill -9 of ${what}: ${this.credited.size} credited shares are ` +
                           'credited on all nodes', 40, async () => {
            for (const node of this.nodes) {
                const held = await heldShares(node);
                const lost = [...this.credited].filter((id) => !held.credited.has(id));
                if (lost.length > 0)
                    throw new Error(`${node.name} has lost ${lost.join(' ')}`);
            }
            return true;
        });
    }

    // The first node of a pool mines without peers. With a seed, it waits for the others.
    async killNodes() {
        const { seed } = (await this.nodes[1].report('dht')).own;
        Object.assign(this.first.flags, { found: 0, seed });
        for (const [i, node] of this.nodes.entries())
            await this.kill(`node ${i + 1}`, node.process, () => node.launch());
    }

    // litecoind writes its block index once an hour, and here it has no peers that would supply the
    // later blocks. The nodes submit them again; the miners pause so that no new ones replace them.
    // A block that was on its way can still follow the best one.
    async killLitecoind() {
        const { rpc } = this.daemon;
        await rpc.call('gettxoutsetinfo'); // writes everything
        await this.moreBlocks(3);
        this.signalMiners('SIGSTOP');
        const best = await rpc.call('getbestblockhash');
        const hasBest = async () => (await rpc.call('getblockheader', best)).confirmations > 0;
        await this.kill('litecoind', this.daemon.process, async () => {
            await this.daemon.start();
            await checkReached('the nodes submit blocks again that litecoind has lost', 60,
                               hasBest);
            this.signalMiners('SIGCONT');
        });
    }

    // count: of the pool's blocks that must precede it.
    async waitForLargeBlock(count) {
        await checkReached(`a Bitaxe finds a block with ${PLACES} payouts`, 60, async () => {
            const { own } = await this.heights();
            return (await ownBlocksAbove(this.daemon.rpc, this.ownBegin + Math.max(own - 5, count)))
                .some(({ outputs, isEarly }) => outputs.length === PLACES && isEarly);
        });
    }

    // The payouts of all shares, as the second implementation computes them. Shares on a block far
    // above the last link earn no credit: only the blocks name them.
    async compute(blocks) {
        const tip = await this.cluster.waitForOneTip(20);
        const headers = [];
        for (let height = 0; height <= this.ownBegin; height++)
            headers.push(await this.daemon.rpc.headerAt(height));
        const held = await heldShares(this.first);
        const ids = new Set([...held.all, ...blocks.map(({ share }) => share)]);
        const computed = await computePayouts(this.pool, this.first, ids, headers);
        checkEqual('the second implementation has the same best link', computed.tip,
                   tip.split(' ')[1]);
        return computed.shares;
    }

    async judge() {
        const own = await ownBlocksAbove(this.daemon.rpc, this.ownBegin);
        const aux = await auxBlocksAbove(this.aux.rpc, this.auxBegin);
        const shares = await this.compute([...own, ...aux]);
        judgeBlocks('Litecoin', own, shares, (share) => share.own);
        judgeBlocks('auxiliary', aux, shares, (share) => share.aux);
        await this.judgePaid(own.findLast(({ outputs }) => outputs.length === PLACES));
        const paid = new Set(aux.flatMap(({ outputs }) =>
            outputs.map((output) => output.split(':')[0])));
        paid.delete(NO_SCRIPT);
        checkEqual('auxiliary blocks pay exactly the miners behind nodes with a daemon for it',
                   [...paid].sort().join(),
                   [MINERS[0], MINERS[2]].map(({ doge }) => doge.script).sort().join());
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
          blocks.length >= BLOCKS && wrong.length === 0,
          wrong.slice(0, 3).map(({ height, share }) => `block ${height}, share ${share}`).join());
    const early = blocks.filter(({ isEarly }) => isEarly).length;
    check(`${early} of them have an early extranonce, ${blocks.length - early} a late one`,
          early > 0 && early < blocks.length);
}

await script('merged_run', async () => {
    const run = new Merged();
    await run.startDaemons();
    await run.startNodes();
    run.startMiners();
    await run.waitForBlocks(8, 60);
    await run.killNodes();
    await run.kill('the auxiliary daemon', run.aux.process, () => run.aux.start());
    await run.killLitecoind();
    const { own } = await run.heights();
    await run.waitForBlocks(BLOCKS, 90);
    await run.waitForLargeBlock(own + EPOCH_BLOCKS); // so that it pays all credits up to here
    await Promise.all(run.miners.map(({ process }) => process.stop()));
    await run.judge();
});
