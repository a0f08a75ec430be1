// Two nodes of one pool on a real bchd: its owner, and a member that borrows templates. The checks
// compare the nodes with what bchd itself says.
import { addressOfScript } from './addresses.mjs';
import { readBlock } from './block.mjs';
import { reversed } from './bytes.mjs';
import { WAIT_S, check, checkEqual, checkReached, part, say, waitFor } from './checks.mjs';
import { CASH_ACTIVATION_S } from './clock.mjs';
import { Crossing } from './crossing.mjs';
import { Bchd } from './daemons.mjs';
import { OpenCoins, spendOpenly, submitEmptyBlock } from './open_coins.mjs';
import { freePort } from './processes.mjs';
import { FOR_RESTING_RIGS, Rig } from './rig.mjs';

const MATURITY_TICKS = 60000;
const FAST_TICKS = 60; // of one block
const RECENT_BLOCKS = 40; // in which a borrower lists unconfirmed payments
const ALARMS = ['coin_upgrade', 'daemon_disagrees', 'clock'];

/** A payout address whose coins a script can spend, as addressOf returns it. */
export function openPayee(number) {
    const redeemScript = Buffer.from([2, number, 0x11, 0x75, 0x51]); // a push, OP_DROP, OP_TRUE
    return { ...addressOfScript('bitcoincash-regtest', redeemScript), redeemScript };
}

export const valueOf = (outputs) => outputs.reduce((sum, { amount }) => sum + amount, 0n);

export class BchdScene extends Crossing {
    payees = [0, 1, 2].map(openPayee);
    found = []; // the blocks of `mine`
    rigs = new Map();

    /** @param {object} options blocks: of bchd's own miner, after the 103 slow ones that give
     *      coins. isTrusted: false if the borrower does not share a secret with its lender, and so
     *      mines empty blocks. */
    static async begin(daemon, { blocks = 6, isTrusted = true } = {}) {
        await daemon.start();
        const isFast = Date.now() / 1000 > CASH_ACTIVATION_S;
        const coins = await OpenCoins.begin(daemon, null, isFast ? 10 : 1);
        await daemon.generate(blocks);
        const scene = Object.assign(await this.on(daemon), { coins, rpc: daemon.rpc });
        Object.assign(daemon.flags, FOR_RESTING_RIGS, isTrusted ? { secret: '5a'.repeat(32) } : {});
        await scene.start(1);
        [scene.owner] = scene.nodes;
        scene.borrower = await scene.add({ 'borrow-templates': 1 });
        // Nothing answers there. Without a URL, the node would look for a daemon on this machine.
        scene.borrower.daemons = [`http://127.0.0.1:${await freePort()}`];
        await scene.borrower.start(2 * WAIT_S);
        return scene;
    }

    /** A part of a script, with a bchd and nodes of its own.
     *  @param {object} options those of `begin`, flags of bchd, and play(scene) */
    static async play(name, program, { play, flags, ...options }) {
        say(name);
        await part(name, async () => {
            const scene = await this.begin(await Bchd.make(name, program, flags), options);
            await play(scene);
            scene.checkCoinbases();
            await scene.stop();
        });
    }

    tip() {
        return this.rpc.call('getbestblockhash');
    }

    /** U, the last slow block; undefined on a branch that has not reached it. */
    async lastSlow() {
        const { upgrade_status: status } = await this.rpc.call('getblockchaininfo');
        return status.block_preactivation_height ?? undefined;
    }

    /** Blocks of another miner, with the options of submitEmptyBlock. Returns the last id. */
    async mineElsewhere(count, { prev, time } = {}) {
        for (let i = 0; i < count; i++)
            ({ id: prev } = await submitEmptyBlock(this.daemon, { prev, time, amount: 1000n }));
        return prev;
    }

    /** A miner that has the node's job on bchd's tip. */
    async rigAt(node, { address }, password = 'x') {
        const key = `${node.name} ${address} ${password}`;
        if (!this.rigs.has(key))
            this.rigs.set(key, await Rig.connect(node, this.pool, { user: address, password }));
        const rig = this.rigs.get(key);
        await waitFor(`a job of ${node.name} on the tip`, WAIT_S, async () =>
            (await rig.update()).prev === await this.tip());
        return rig;
    }

    /** Finds a link that is a block, and returns that block once it is bchd's tip. */
    async findBlock(rig) {
        const id = reversed((await rig.find((pow) => pow <= rig.linkTarget)).id);
        await waitFor(`bchd to accept a block of ${rig.node.name}`, WAIT_S, async () =>
            await this.tip() === id);
        return { id, ...readBlock(await this.rpc.call('getblock', id, 0)) };
    }

    /** Nodes and payees take turns. With `fill`, which sends transactions, each block has some.
     *  Returns the last block. */
    async mine(count, { nodes = this.nodes, password = 'x', fill = null } = {}) {
        for (let i = 0; i < count; i++) {
            const turn = this.found.length;
            const node = nodes[turn % nodes.length];
            if (fill !== null) {
                await fill();
                await this.mineElsewhere(1); // otherwise bchd keeps its template for 5 s
            }
            await this.agree(nodes);
            const rig = await this.rigAt(node, this.payees[turn % this.payees.length], password);
            await waitFor('a job with transactions', WAIT_S, () =>
                fill === null || rig.job.branch.length > 0);
            const template = await this.rpc.call('getblocktemplate', {});
            this.found.push({ ...await this.findBlock(rig), template, height: template.height, node,
                              isSolo: password === 'solo' });
        }
        await this.agree(nodes);
        return this.found.at(-1);
    }

    async mineEachKind() {
        await this.mine(12);
        await this.mine(4, { fill: () => this.coins.sendEarlyChild() });
        await this.mine(2, { password: 'solo' });
    }

    async paymentsAt(node, { address }) {
        const listed = await node.ask('payments', { address, limit: 1000 });
        return node === this.borrower ? listed.unconfirmed : listed.payments;
    }

    // A borrower does not see the solo blocks of its lender. After a restart, it lists unconfirmed
    // payments without their txid.
    async checkPayments(when) {
        const kept = [];
        for (const block of this.found)
            if ((await this.rpc.call('getblockheader', block.id)).confirmations > 0)
                kept.push(block);
        const top = await this.rpc.call('getblockcount');
        for (const node of this.nodes) {
            const borrows = node === this.borrower;
            const isListed = ({ height }) => !borrows || height > top - RECENT_BLOCKS;
            const wanted = kept.filter(isListed)
                .filter((block) => !borrows || !block.isSolo || block.node === node)
                .flatMap(({ id, coinbase }) => coinbase.outputs
                    .filter((output) => this.payees.some(({ script }) => script === output.script))
                    .map(({ amount }) => `${borrows ? id : reversed(coinbase.txid)} ${amount}`))
                .sort();
            await checkReached(`${when}, ${node.name} lists the ${wanted.length} payments of bchd`,
                WAIT_S, async () => {
                    const all = this.payees.map((payee) => this.paymentsAt(node, payee));
                    const listed = (await Promise.all(all)).flat().filter(isListed)
                        .map((one) => `${borrows ? one.id : one.txid} ${one.amount_sats}`).sort();
                    if (String(listed) !== String(wanted))
                        throw new Error(`${listed}, wanted ${wanted}`);
                    return true;
                });
        }
    }

    // A block may leave out transactions of the template, and then their fees.
    checkCoinbases() {
        const wrong = this.found.filter(({ coinbase, transactions, template }) => {
            const taken = new Set(transactions.map(({ txid }) => reversed(txid)));
            const lost = template.transactions.filter(({ txid }) => !taken.has(txid))
                .reduce((sum, { fee }) => sum + fee, 0);
            return valueOf(coinbase.outputs) !== BigInt(template.coinbasevalue - lost);
        });
        check(`all ${this.found.length} coinbases claim the value of bchd's template`,
              wrong.length === 0, wrong.map(({ height }) => height).join());
    }

    async checkPace(when, spacing) {
        checkEqual(`${when}, the spacing of bchd's next block`, await this.nextSpacing(), spacing);
        for (const node of this.nodes)
            await checkReached(`${node.name} has that pace`, WAIT_S, async () =>
                (await node.ask('status')).pool.blocks_per_level === 600 / spacing);
    }

    async checkQuiet(when) {
        for (const node of this.nodes) {
            const { alerts } = await node.ask('status');
            const { bans } = await node.ask('peers');
            checkEqual(`${when}, ${node.name} has no alarm and no ban`,
                JSON.stringify([...alerts.filter(({ code }) => ALARMS.includes(code)), ...bans]),
                '[]');
        }
    }

    checkSelfCheck(when, above = 0) {
        return checkReached(`${when}, the self-check is valid`, 2 * WAIT_S, async () => {
            const { self_check: { state, height } } = await this.owner.ask('status');
            return state === 'valid' && height > above;
        });
    }

    /** Mines to the last block before bchd lets this block's payments be spent, and one more. */
    async checkMaturity({ id, height, coinbase }) {
        const payee = this.payees.find(({ script }) => script === coinbase.outputs[0].script);
        const spending = spendOpenly({ txid: Buffer.from(coinbase.txid, 'hex'), index: 0,
                                       amount: coinbase.outputs[0].amount }, payee.redeemScript);
        const ticksOf = async (block) => (await this.rpc.call('getblockheader', block)).ticks;
        const left = await ticksOf(id) + MATURITY_TICKS - await ticksOf(await this.tip());
        await this.mineElsewhere(Math.ceil(left / FAST_TICKS) - 2);
        for (const isSpendable of [false, true]) {
            await this.mineElsewhere(Number(isSpendable));
            const confirmations = await this.rpc.call('getblockcount') - height + 1;
            const [{ allowed }] = await this.rpc.call('testmempoolaccept', [spending]);
            checkEqual(`bchd's verdict on a coin of block ${height} with ${confirmations} ` +
                       'confirmations', allowed, isSpendable);
            for (const node of this.nodes.filter((each) => each !== this.borrower))
                await checkReached(`${node.name} agrees`, WAIT_S, async () => {
                    const paid = (await this.paymentsAt(node, payee)).find((one) => one.id === id);
                    return paid.confirmations === confirmations &&
                           (paid.place === 'mature') === isSpendable;
                });
        }
    }
}
