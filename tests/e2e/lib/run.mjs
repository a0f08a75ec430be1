// Shared by bitcoin.mjs and litecoin.mjs: a pool on a regtest daemon with a node, miners with all
// five script kinds, and one miner that records every accepted share. On regtest every second hash
// is a block, so the hashrate of the miners is limited to get three blocks per second. Every second
// block is a link; more links would run ahead of the clock.
import { addressesOfAllKinds } from './addresses.mjs';
import { Asker } from './asker.mjs';
import { Node, newPool } from './shoal.mjs';
import { CpuMiner } from './miner.mjs';
import { StratumMiner, timeToFirstJob } from './stratum.mjs';
import { check, checkEqual, checkReached, say, waitFor, within } from './checks.mjs';
import { checkLinkHeaders, heldShares, judgeBlock, linksOf, mayBeDetached, problemsOfLinks,
         surelyGrain } from './referee.mjs';

const GRAINS_MIN = 2; // that must exist before a kill
const LINKS_MIN = 11; // that are blocks of the daemon
const LOST_MAX = 2;   // blocks: see isLost in referee.mjs

// Fates of a valid block. The last one occurs when two blocks are found at the same time.
const TAKEN = ['accepted', 'already known', 'good, but not on the best chain'];

// True for a block of the report "blocks" that is in the daemon's best chain.
function isInChain({ place }) {
    return place === 'in_chain' || place === 'mature';
}

export class Run {
    // options: algorithm, pool (keys), hashrate of the CPU miner, notedHashrate, notedPassword,
    // isNotedByJob
    constructor(daemon, options) {
        this.daemon = daemon;
        this.options = options;
        this.addresses = addressesOfAllKinds(daemon.chain, 'shoal e2e');
        this.miners = [];
        this.jobTimes = [];
        this.kills = []; // seconds since 1970
    }

    async begin() {
        this.pool = await newPool(`${this.daemon.name}-pool`,
            { chain: this.daemon.chain, daemon: this.daemon.url, ...this.daemon.flags,
              ...this.options.pool });
        checkEqual('the anchor header is the daemon\'s genesis header', this.pool.anchor_header,
                   await this.daemon.rpc.headerAt(0));
        this.node = await Node.make(`${this.daemon.name}-node`, this.pool, [this.daemon.url],
                                    this.daemon.flags);
        await this.startNode();
    }

    async startNode() {
        const begin = Date.now();
        this.node.launch();
        await timeToFirstJob(this.node.port, this.addresses[0].address, 20);
        this.jobTimes.push(Date.now() - begin);
    }

    startMiners() {
        this.addMiner(new CpuMiner(`${this.daemon.name}-miner`, this.node.port,
            this.addresses.map(({ kind, address }) => `${address}.${kind}`), this.options.hashrate,
            this.options.algorithm === 'scrypt' ? ['--scrypt'] : []));
        this.noted = new StratumMiner(this.node.port, {
            user: `${this.addresses[0].address}.noted`, algorithm: this.options.algorithm,
            hashesPerSecond: this.options.notedHashrate,
            password: this.options.notedPassword ?? 'x',
        });
        this.notedRun = this.noted.run();
    }

    addMiner(miner) {
        this.miners.push(miner);
    }

    async stopMiners() {
        this.noted.stop();
        await this.notedRun;
        for (const miner of this.miners) {
            const { code } = await miner.process.stop();
            const { accepted, rejected, reasons } = miner.report();
            // "Job not found": during a pause, more jobs passed than a session keeps.
            check(`a miner exits with status 0, ${accepted} shares accepted and ${rejected} ` +
                  'rejected as stale', code === 0 && accepted > rejected &&
                  Object.keys(reasons).every((reason) => /stale|^21 Job not found/i.test(reason)),
                  `status ${code}, ${JSON.stringify(reasons)}`);
        }
    }

    // Stops all miners of the pool while `run` executes.
    async whileAsleep(run) {
        this.noted.isPaused = true;
        this.miners.forEach(({ process }) => process.send('SIGSTOP'));
        await run();
        this.miners.forEach(({ process }) => process.send('SIGCONT'));
        this.noted.isPaused = false;
    }

    async blocksFound() {
        return (await this.node.report('blocks')).blocks;
    }

    async blocksInChain() {
        return (await this.blocksFound()).filter(isInChain);
    }

    async waitForBlocks(count, secondsMax) {
        await waitFor(`${count} blocks of the pool in the chain`, secondsMax, async () =>
            (await this.blocksInChain()).length >= count);
    }

    // Accepted shares of the recording miner that the chain must credit: not detached, and grains
    // on any link. If the miner sets a higher difficulty than that of the easiest grains
    // (isNotedByJob), the grain target is more than half of the job's target. A share once counted
    // as a grain remains one, also when a later link has a harder target.
    notedGrains(links) {
        const byLinks = surelyGrain(links);
        const grains = [];
        for (const share of this.noted.accepted()) {
            const target = this.options.isNotedByJob ? share.target * 49n / 100n : byLinks;
            share.isGrain ||= share.pow <= target;
            if (share.isGrain && !mayBeDetached(links, share.id, share.prevHeight))
                grains.push(share);
        }
        return grains;
    }

    async waitForGrains() {
        await waitFor('grains to look for', 120, async () => {
            const links = linksOf(this.pool, await this.node.report('credits'));
            return this.notedGrains(links).length >= GRAINS_MIN;
        });
    }

    // Only every second block of regtest is a link. One more, because the tip can be replaced.
    async waitForLinks() {
        await waitFor('links that are blocks of the daemon', 60, async () => {
            const links = linksOf(this.pool, await this.node.report('credits'));
            const { seen } = await checkLinkHeaders(this.daemon, this.pool, links,
                                                    this.options.algorithm);
            return seen > LINKS_MIN;
        });
    }

    // Kills the node right after it answered a share. After the restart every accepted share must
    // be present.
    async killNode(number) {
        await this.waitForGrains();
        await within(120, 'a share that is answered', this.noted.nextAccepted());
        const { connection } = this.noted;
        await this.node.process.kill();
        this.kills.push(Math.floor(Date.now() / 1000));
        await waitFor('the last answers', 20, () => connection.isClosed);
        const told = this.noted.accepted(); // before the restarted node accepts more
        await this.startNode();
        const held = await heldShares(this.node);
        const grains = this.notedGrains(linksOf(this.pool, { links: held.links }))
            .filter((share) => told.includes(share));
        const lost = grains.filter(({ id }) => !held.all.has(id));
        check(`kill -9 of the node, number ${number}: all ${grains.length} recorded grains are ` +
              `still there (of ${told.length} accepted shares)`,
              grains.length > 0 && lost.length === 0,
              `lost ${lost.map(({ id }) => id).join(' ')}`);
        this.judgeCredited(held);
    }

    // Shares credited at the last check must still be credited, or loose after a reorganisation.
    judgeCredited(held) {
        const before = this.credited ?? new Set();
        const gone = [...before].filter((id) => !held.all.has(id));
        check(`all ${before.size} shares credited earlier are still there`, gone.length === 0,
              gone.join(' '));
        this.credited = held.credited;
    }

    async judgeLinks() {
        const held = await heldShares(this.node);
        this.judgeCredited(held);
        this.links = linksOf(this.pool, { links: held.links });
        const problems = problemsOfLinks(this.pool, this.links);
        check(`the chain of ${this.links.length - 1} links follows the protocol: bits, work, ` +
              'credits, fees', this.links.length >= LINKS_MIN && problems.length === 0,
              problems.slice(0, 3).join('; '));
        const headers = await checkLinkHeaders(this.daemon, this.pool, this.links,
                                               this.options.algorithm);
        check(`${headers.seen} links are blocks of the daemon, with the work and the tip they ` +
              'claim', headers.seen >= LINKS_MIN && headers.problems.length === 0,
              headers.problems.slice(0, 3).join('; '));
        const grains = this.notedGrains(this.links);
        const lost = grains.filter(({ id }) => !held.all.has(id));
        check(`all ${grains.length} recorded grains are credited or loose at the end`,
              grains.length > 0 && lost.length === 0, lost.map(({ id }) => id).join(' '));
    }

    // Throws an error that lists blocks rejected by the daemon or still without an answer.
    async areBlocksTaken() {
        // The node may not have sent a block that was found just before a kill.
        const isCut = (block) => block.fate === null &&
            this.kills.some((at) => Math.abs(at - block.found_at) <= 1);
        const odd = (await this.blocksFound())
            .filter((block) => !TAKEN.includes(block.fate) && !isCut(block));
        if (odd.length > 0)
            throw new Error(JSON.stringify(odd));
        return true;
    }

    // For each block, the result of judgeBlock and the block itself as `found`.
    async judgeEach(blocks, links) {
        const judged = [];
        const asker = new Asker(this.node);
        try {
            for (const found of blocks)
                judged.push({ found,
                              ...await judgeBlock(this.daemon, asker, this.pool, links, found) });
        } finally {
            asker.close();
        }
        return judged;
    }

    // Waits for a block in the chain whose result of judgeBlock meets the condition.
    async waitForPayout(what, condition) {
        await waitFor(what, 60, async () => {
            const blocks = await this.blocksInChain();
            const links = linksOf(this.pool, await this.node.report('credits'));
            return (await this.judgeEach(blocks, links)).some(condition);
        });
    }

    // Checks that the daemon accepted every block of the pool and that its payouts are as computed.
    async judgeBlocks(wanted) {
        await checkReached('the daemon accepted all blocks found', 15, () => this.areBlocksTaken());
        const all = await this.blocksFound();
        const inChain = all.filter(isInChain);
        check(`${inChain.length} of these ${all.length} are in its chain, ${wanted} wanted`,
              inChain.length >= wanted);
        const judged = await this.judgeEach(inChain, this.links);
        const wrong = judged.filter(({ problem, isLost }) => problem !== '' && !isLost);
        const lost = judged.filter(({ isLost }) => isLost).length;
        const outputs = judged.reduce((sum, { outputs: count }) => sum + count, 0);
        check(`every one of ${outputs} outputs of ${judged.length} coinbases is as computed from ` +
              'the exported credits',
              judged.length >= wanted && wrong.length === 0 && lost <= LOST_MAX,
              wrong.slice(0, 2).map(({ found, problem }) => `block ${found.height}: ${problem}`)
                  .join('; '));
        const kinds = {};
        for (const { kind } of judged)
            kinds[kind] = (kinds[kind] ?? 0) + 1;
        say(`        paid by: ${Object.entries(kinds).map(([kind, count]) => `${kind} ${count}`)
            .join(', ')}`);
        return judged;
    }

    sayJobTimes() {
        say(`        from the node's start to a miner's first job: ${this.jobTimes.join(', ')} ms`);
    }
}
