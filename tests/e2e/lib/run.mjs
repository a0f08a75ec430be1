// A pool on a real daemon in regtest, with one node and a miner for each kind of address. Every
// share there is a block; every second one is also a link.
import { addressesOfAllKinds } from './addresses.mjs';
import { Asker } from './asker.mjs';
import { WAIT_S, check, checkEqual, checkReached, waitFor } from './checks.mjs';
import { checkLinkHeaders, heldShares, judgeBlock, linksOf, problemsOfLinks } from './referee.mjs';
import { Rig, steadyPool } from './rig.mjs';
import { Node } from './shoal.mjs';
import { SlowTemplates } from './slow_templates.mjs';

export class Run {
    /** @param {object} keys of the pool */
    static async begin(daemon, keys) {
        const run = new Run();
        run.daemon = daemon;
        run.addresses = addressesOfAllKinds(daemon.chain, 'shoal e2e');
        run.shares = [];
        run.pool = await steadyPool(`${daemon.name}-pool`, daemon,
                                    { 'easiest-bits': '200fffff', ...keys });
        checkEqual('the anchor header is the daemon\'s genesis header', run.pool.anchor_header,
                   await daemon.rpc.headerAt(0));
        run.node = await Node.make(`${daemon.name}-node`, run.pool, [daemon.url], daemon.flags);
        await run.node.start();
        run.rigs = await Promise.all(run.addresses.map(({ kind, address }) =>
            Rig.connect(run.node, run.pool, { user: `${address}.${kind}` })));
        return run;
    }

    /** The miners take turns to find this many blocks on the daemon's tip. */
    async mine(count) {
        const { rpc } = this.daemon;
        await waitFor('a job on the tip of the daemon', WAIT_S, async () =>
            (await this.node.ask('status')).job.prev === await rpc.call('getbestblockhash'));
        for (let i = 0; i < count; i++) {
            const rig = this.rigs[this.shares.length % this.rigs.length];
            this.shares.push(await (i % 2 === 0 ? rig.block() : rig.grain()));
        }
    }

    /** Runs the node with a proxy before the daemon, until `use` returns.
     *  @param {(proxy: SlowTemplates) => Promise<void>} use */
    async withProxy(use, { hasLongpoll = true, pollSeconds = 1 } = {}) {
        const proxy = await SlowTemplates.open(this.daemon.port);
        proxy.hasLongpoll = hasLongpoll;
        await this.stopNode();
        this.node.flags['daemon-poll'] = pollSeconds;
        this.node.daemons = [proxy.url];
        await this.node.start();
        await use(proxy);
        await this.stopNode();
        proxy.close();
    }

    async stopNode() {
        this.rigs.forEach(({ connection }) => connection.close());
        checkEqual('the node stops with status 0', (await this.node.process.stop()).code, 0);
    }

    async blocksFound() {
        return (await this.node.report('blocks')).blocks;
    }

    /** Kills the node right after it answered a grain. */
    async killNode() {
        const [rig] = this.rigs;
        await rig.update();
        const share = await rig.find((pow) => rig.isGrain(pow));
        await this.node.process.kill();
        this.shares.push(share);
        await this.node.start();
        await this.judgeShares('after kill -9 of the node');
        await waitFor('the block found before the kill', WAIT_S, async () =>
            await this.daemon.rpc.call('getblockcount') > share.prevHeight);
    }

    async judgeShares(when) {
        const held = await heldShares(this.node);
        const lost = this.shares.filter(({ id }) => !held.all.has(id));
        check(`${when}: all ${this.shares.length} accepted shares are credited or loose`,
              lost.length === 0, lost.map(({ id }) => id).join(' '));
    }

    async judgeLinks() {
        const links = linksOf(this.pool, await this.node.report('credits'));
        const problems = problemsOfLinks(this.pool, links);
        check(`the chain of ${links.length - 1} links follows the protocol: bits, work, credits, ` +
              'fees', problems.length === 0, problems.slice(0, 3).join('; '));
        const [{ linkTarget, options }] = this.rigs;
        const headers = await checkLinkHeaders(this.daemon, this.pool, links, options.algorithm);
        const wanted = this.shares.filter(({ pow }) => pow <= linkTarget).length;
        check(`${wanted} links are blocks of the daemon, with the work and the tip they claim`,
              headers.seen === wanted && headers.problems.length === 0,
              `${headers.seen} are known; ${headers.problems.slice(0, 3).join('; ')}`);
        return links;
    }

    /** Checks shares, links and the coinbase of every block in the daemon's chain. Returns the
     *  results of judgeBlock, each with the block of the document "blocks" as `found`. */
    async judge(orphansCount = 0) {
        await this.judgeShares('at the end');
        const links = await this.judgeLinks();
        await this.node.waitForFates();
        const wanted = this.shares.length - orphansCount;
        let inChain = [];
        await checkReached(`the daemon has the pool's ${wanted} blocks`, WAIT_S, async () => {
            inChain = (await this.blocksFound())
                .filter(({ place }) => place === 'in_chain' || place === 'mature');
            return inChain.length === wanted;
        });
        const asker = new Asker(this.node);
        const judged = [];
        for (const found of inChain)
            judged.push({ found,
                          ...await judgeBlock(this.daemon, asker, this.pool, links, found) });
        asker.close();
        const wrong = judged.filter(({ problem }) => problem !== '');
        const outputs = judged.reduce((sum, { outputs: count }) => sum + count, 0);
        check(`all ${outputs} outputs of ${judged.length} coinbases are as computed from the ` +
              'exported credits', wrong.length === 0,
              wrong.slice(0, 2).map(({ found, problem }) => `block ${found.height}: ${problem}`)
                  .join('; '));
        return judged;
    }
}
