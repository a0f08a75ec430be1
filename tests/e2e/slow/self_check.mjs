// The self-check with Litecoin Core (regtest, with MWEB and a full mempool) and an auxiliary chain.
// Blocks of the pool and of a solo miner are valid. With a fault from a relay before the daemon,
// the owner is notified and miners fail over; without it, the own work returns.
//
// The auxiliary daemon is devchain, and also Dogecoin Core if SHOAL_DOGECOIND has the path of
// dogecoind. The faults run side by side on a node each, because a node repeats a refused check
// only after a minute.
import { createServer } from 'node:http';
import { addressOf } from '../lib/addresses.mjs';
import { FaultyRelay, NO_MWEB, ONE_SATOSHI_MORE, WRONG_COMMITMENT, layoutOf }
    from '../lib/block_faults.mjs';
import { reversed, varintBytes } from '../lib/bytes.mjs';
import { WAIT_S, check, checkEqual, checkReached, part, script, skip, waitFor }
    from '../lib/checks.mjs';
import { textOf } from '../lib/daemon_relay.mjs';
import { Devchain, Dogecoind, Litecoind } from '../lib/daemons.mjs';
import { MockPool } from '../lib/mock_pool.mjs';
import { Rig, steadyPool } from '../lib/rig.mjs';
import { Run } from '../lib/run.mjs';
import { Node } from '../lib/shoal.mjs';

const MWEB_HEIGHT = 432; // of litecoind's regtest
const ALARM_S = 120; // from a miner's first share to the notification and the fail-over
const RETURN_S = 180; // a new template and the next check
const FULL_WEIGHT = 3980000;
const DOGE = addressOf('devchain', 'p2pkh', 'self-check').address;

const sendToMweb = async (rpc, amount) =>
    rpc.call('sendtoaddress', await rpc.call('getnewaddress', '', 'mweb'), amount);

async function startLitecoind() {
    // With these checks of regtest, each proposal of a full block takes seconds.
    const daemon = await Litecoind.make('litecoind', ['-checkmempool=0', '-checkblockindex=0']);
    await daemon.start();
    const { rpc } = daemon;
    await rpc.call('createwallet', '');
    await rpc.call('generatetoaddress', MWEB_HEIGHT - 1, await rpc.call('getnewaddress'));
    await sendToMweb(rpc, 10); // the first block with MWEB must contain a transaction to it
    return daemon;
}

async function spend(rpc, outputsCount, feeRate) {
    const output = `204e000000000000220020${'5a'.repeat(32)}`; // 20,000 satoshi to P2WSH
    const outputs = varintBytes(outputsCount).toString('hex') + output.repeat(outputsCount);
    const { hex } = await rpc.call('fundrawtransaction', `0200000000${outputs}00000000`,
                                   { feeRate, lockUnspents: true }, false);
    await rpc.call('sendrawtransaction', (await rpc.call('signrawtransactionwithwallet', hex)).hex,
                   0);
}

// A peg-in, ten transactions of almost a tenth of a block each, and more small ones than fit.
async function fillMempool(rpc) {
    await sendToMweb(rpc, 100);
    for (let i = 0; i < 10; i++)
        await spend(rpc, 2300, 0.0005);
    for (let i = 0; i < 25; i++)
        await spend(rpc, 10, 0.0002);
    const { size } = await rpc.call('getmempoolinfo');
    // The daemon reuses a template for five seconds.
    await waitFor('a full template that leaves transactions behind', WAIT_S, async () => {
        const { transactions } = await rpc.call('getblocktemplate', { rules: ['segwit', 'mweb'] });
        return transactions.reduce((sum, { weight }) => sum + weight, 0) > FULL_WEIGHT &&
               transactions.length < size;
    });
}

// Half of all hashes are blocks on regtest. A share of the other half leaves the chains as they
// are, and has no proof of work for the daemon, like a share on a real network.
async function submitShare(rig) {
    await rig.update();
    await rig.find((pow) => pow > rig.blockTarget());
}

const hasState = (node, member, state) => async () => {
    const result = (await node.ask('status'))[member];
    return result.state === state && result;
};

async function judgeFullBlock(kind, relay, node, rig, payoutsCount) {
    const before = relay.proposals.length;
    await submitShare(rig);
    const { block, result } = await waitFor('a proposal', WAIT_S, () => relay.proposals[before]);
    const { weight, transactions, mwebAt } = layoutOf(block);
    checkEqual(`litecoind accepts a ${kind} block`, result, null);
    check(`it has the weight ${weight}, a peg-in and ${block.length - mwebAt} bytes of MWEB`,
          weight > FULL_WEIGHT && transactions.at(-1).inputs.length > 1 && block[mwebAt] === 1);
    checkEqual('its payouts', transactions[0].outputs.filter(({ amount }) => amount > 0n).length,
               payoutsCount);
    await checkReached('the status shows this check', WAIT_S, async () => {
        const shown = await hasState(node, 'self_check', 'valid')();
        return shown.is_solo === (kind === 'solo') && shown.payouts === payoutsCount;
    });
}

// Five miners earn credit, and the mempool fills. The node then starts again behind a relay.
async function judgeValidBlocks(daemon) {
    const run = await Run.begin(daemon, { 'window-multiple': 80000 });
    const { node, pool, rigs } = run;
    await run.mine(14);
    await run.stopNode();
    await fillMempool(daemon.rpc);
    const relay = await FaultyRelay.open(daemon.port);
    node.daemons = [relay.url];
    await node.start();
    await judgeFullBlock('pool', relay, node, rigs[0], rigs.length);
    const solo = await Rig.connect(node, pool, { user: rigs[0].options.user, password: 'solo' });
    await judgeFullBlock('solo', relay, node, solo, 1);
    await run.stopNode();
}

// A webhook on loopback.
async function openReceiver() {
    const messages = [];
    const server = createServer(async (call, answer) => {
        messages.push(JSON.parse(await textOf(call)));
        answer.end();
    });
    await new Promise((done) => { server.listen(0, '127.0.0.1', done); });
    return { messages, url: `http://127.0.0.1:${server.address().port}/hook` };
}

// A node with a receiver, a miner, and a relay before the daemon of the coin under test.
class Site {
    /** @param {{aux?: object, hasFallBack?: boolean}} options aux: its coin is under test */
    static async begin(name, daemon, fault, { aux = null, hasFallBack = false } = {}) {
        const site = Object.assign(new Site(), { name, daemon, aux });
        site.member = aux === null ? 'self_check' : 'aux_self_check';
        site.relay = await FaultyRelay.open((aux ?? daemon).port);
        site.relay.fault = fault;
        site.receiver = await openReceiver();
        site.fallBack = hasFallBack ? await new MockPool().listen() : null;
        const pool = await steadyPool(name, daemon, { 'aux-chain': aux?.chain ?? 'none',
                                                      'easiest-bits': '200fffff' });
        site.node = await Node.make(name, pool, [aux === null ? site.relay.url : daemon.url], {
            ...daemon.flags, notify: site.receiver.url,
            ...(aux && { 'aux-daemon': site.relay.url, ...aux.flags }),
            // By default, miners return five minutes after the own work.
            ...(hasFallBack && { 'upstream-url': site.fallBack.url, 'upstream-back': 5,
                                 'upstream-user': '{address}.{worker}' }) });
        await site.node.start();
        await waitFor('work for the auxiliary chain', WAIT_S, async () =>
            aux === null || (await site.node.ask('status')).job.aux);
        site.rig = await Rig.connect(site.node, pool, {
            user: addressOf(daemon.chain, 'p2wpkh', name).address,
            ...(aux && { password: `doge=${DOGE}` }) });
        await submitShare(site.rig);
        return site;
    }

    async hasOwnJob() {
        return !this.rig.connection.isClosed &&
               this.rig.job?.prev === reversed(await this.daemon.rpc.call('getbestblockhash'));
    }

    async hasFailedOver() {
        if (this.fallBack === null)
            return this.rig.connection.isClosed;
        return this.fallBack.users().length > 0 && !this.rig.connection.isClosed &&
               !await this.hasOwnJob();
    }

    async judgeAlarm(reason) {
        const { name, node, relay, receiver } = this;
        const move = this.fallBack === null ? 'is disconnected' : 'gets work of the fall-back pool';
        await Promise.all([
            checkReached(`${name}: the owner is notified of "${reason}"`, ALARM_S, () =>
                receiver.messages.some(({ event, title, text }) =>
                    event === 'problem' && `${title} ${text}`.includes(reason))),
            checkReached(`${name}: the miner ${move}`, ALARM_S, () => this.hasFailedOver())]);
        checkEqual(`${name}: the daemon has refused the blocks of a share and of a fresh job`,
                   relay.proposals.slice(0, 2).map(({ result }) => result).join(),
                   `${reason},${reason}`);
        const { state, reason: shown } = (await node.ask('status'))[this.member];
        checkEqual(`${name}: the status`, `${state} ${shown}`, `stopped ${reason}`);
    }

    async judgeReturn() {
        const { name, node, rig } = this;
        this.relay.fault = {};
        await checkReached(`${name}: the check passes without the fault`, RETURN_S,
                           hasState(node, this.member, 'valid'));
        await checkReached(`${name}: the miner gets own work again`, RETURN_S, async () => {
            if (rig.connection.isClosed && this.fallBack === null)
                await rig.connect();
            return await this.hasOwnJob() &&
                   (this.aux === null || rig.job.coinbase1.includes('fabe6d6d'));
        });
        await submitShare(rig);
    }
}

function judgeFault(name, daemon, fault, reason, options) {
    return part(name, async () => {
        const site = await Site.begin(name, daemon, fault, options);
        await site.judgeAlarm(reason);
        await site.judgeReturn();
    });
}

async function judgeAux(daemon, aux) {
    await aux.start();
    await part(`${aux.name}-valid`, async () => {
        const { node, relay, member } = await Site.begin(`${aux.name}-valid`, daemon, {}, { aux });
        await checkReached(`${aux.name} accepts the block of a share`, WAIT_S, async () =>
            await hasState(node, member, 'valid')() && relay.proposals[0].result === null);
    });
    await judgeFault(`${aux.name}-satoshi`, daemon, ONE_SATOSHI_MORE, 'bad-cb-amount', { aux });
}

async function auxDaemons() {
    const devchain = await Devchain.make('devchain', ['--aux', '--bits', '207fffff']);
    const path = process.env.SHOAL_DOGECOIND ?? '';
    if (path !== '')
        return [devchain, await Dogecoind.make('dogecoind', path)];
    skip('a real dogecoind', 'SHOAL_DOGECOIND is not set');
    return [devchain];
}

await script('self_check', async () => {
    const daemon = await startLitecoind();
    await judgeValidBlocks(daemon);
    await Promise.all([
        judgeFault('satoshi', daemon, ONE_SATOSHI_MORE, 'bad-cb-amount', { hasFallBack: true }),
        judgeFault('commitment', daemon, WRONG_COMMITMENT, 'bad-witness-merkle-match',
                   { hasFallBack: true }),
        judgeFault('mweb', daemon, NO_MWEB, 'mweb-missing'),
        ...(await auxDaemons()).map((aux) => judgeAux(daemon, aux))]);
});
