// Two nodes, of which one borrows, mine on a real bchd before, across and after the change to
// one-minute blocks. SHOAL_BCHD has the path of bchd 0.23 or later. Go ignores the library of
// lib/clock.mjs, so the time.Now of that build must add the seconds of CLOCK_SHIFT_S.
import { BchdScene, openPayee, valueOf } from '../lib/bchd_scene.mjs';
import { reversed } from '../lib/bytes.mjs';
import { WAIT_S, check, checkEqual, checkReached, script, skip } from '../lib/checks.mjs';
import { CASH_ACTIVATION_S, setClock } from '../lib/clock.mjs';
import { MEDIAN_BLOCKS } from '../lib/crossing.mjs';
import { Bchd } from '../lib/daemons.mjs';
import { expand, work } from '../lib/payout.mjs';

const PROGRAM = process.env.SHOAL_BCHD;
const BEFORE_S = CASH_ACTIVATION_S - 1800;
const AFTER_S = CASH_ACTIVATION_S + 60;
const HALVING_LEVEL = 150;
const DAY_S = 86400;

const now = () => Math.floor(Date.now() / 1000);

/** Sets the clock past the activation, and mines the last slow blocks. Returns U. */
async function activate(scene) {
    await scene.restartAt(AFTER_S);
    await scene.mine(MEDIAN_BLOCKS - 1);
    await scene.checkPace('before U', 600);
    await scene.mine(1);
    await scene.checkPace('at U', 60);
    return scene.lastSlow();
}

async function crossHalving(scene, lastSlow) {
    const first = lastSlow + (HALVING_LEVEL - 1 - lastSlow) * 10 + 1;
    await scene.mineElsewhere(first - 4 - await scene.rpc.call('getblockcount'));
    await scene.mine(6);
    checkEqual(`the subsidy halves at block ${first}`,
               scene.found.slice(-6).map(({ coinbase }) => valueOf(coinbase.outputs)).join(),
               [5e8, 5e8, 5e8, 25e7, 25e7, 25e7].join());
}

async function restartEach(scene) {
    const { owner, borrower, daemon } = scene;
    for (const [program, end] of [[owner, 'stop'], [borrower, 'kill'], [daemon, 'stop'],
                                  [daemon, 'kill']]) {
        await program.process[end]();
        await program.start();
        await checkReached(`after the ${end} of ${program.name}, bchd has the last block`,
                           2 * WAIT_S, async () => await scene.tip() === scene.found.at(-1).id);
        await scene.mine(2);
    }
}

async function cross(scene) {
    await scene.mineEachKind();
    await scene.checkSelfCheck('before the change');
    await scene.checkQuiet('before the change');
    await scene.checkPayments('before the change');
    const lastSlow = await activate(scene);
    await scene.mineEachKind();
    await restartEach(scene);
    await scene.checkSelfCheck('after a restart, on a fast block', lastSlow);
    await crossHalving(scene, lastSlow);
    await scene.checkQuiet('after the change');
    await scene.checkPayments('after the change');
    const template = await scene.rpc.call('getblocktemplate', {});
    await checkReached('the odds use the value and work of the template', WAIT_S, async () => {
        const { income } = await scene.owner.ask('status');
        return Number(income.block_sats) === template.coinbasevalue &&
               Number(income.block_work) === Number(work(expand(template.bits)));
    });
    for (const offset of [-3, 0, 1, 12])
        await scene.checkMaturity(scene.found.find(({ height }) => height === lastSlow + offset));
    await (await scene.add()).start();
    await scene.mine(3);
    await scene.checkPayments('after a newcomer has joined');
}

// bchd parks a rival branch until that has twice the work.
async function reorganise(scene) {
    const { id: root, height } = await scene.mine(12);
    const first = await activate(scene);
    await scene.mine(4);
    await scene.checkPayments('on the first branch');
    let prev = await scene.mineElsewhere(12, { prev: root, time: BEFORE_S });
    check('bchd parks a longer branch that is dated earlier', await scene.tip() !== prev);
    await scene.mine(2);
    prev = await scene.mineElsewhere(15, { prev, time: BEFORE_S });
    checkEqual('bchd follows that branch once it has twice the work', await scene.tip(), prev);
    await scene.checkPace('behind the activation', 600);
    await scene.checkPayments('after the reorganisation');
    await scene.mine(MEDIAN_BLOCKS + 12);
    check('the second branch has a later U', await scene.lastSlow() > first);
    await scene.checkQuiet('on the second branch');
    await scene.checkPayments('on the second branch');
    await scene.restartAt(now());
    await scene.mine(2);
    await scene.mineElsewhere(2 * (await scene.rpc.call('getblockcount') - height) + 2,
                              { prev: root });
    checkEqual('the third branch has the earlier U', await scene.lastSlow(), first);
    const last = await scene.mine(4);
    await scene.checkPayments('on the third branch');
    await scene.checkMaturity(last);
}

/** Sends a block whose time is this far ahead of the clock, and returns its share. */
async function findAhead(scene, node, seconds) {
    await scene.agree();
    const rig = await scene.rigAt(node, scene.payees[0]);
    rig.job = { ...rig.job, time: (now() + seconds).toString(16) };
    await rig.find((pow) => pow <= rig.linkTarget).catch(() => {}); // the share keeps the answer
    return rig.shares.at(-1);
}

// A share may be 600 s ahead, and a fast block 720 s.
async function mineAhead(scene) {
    await scene.mine(4);
    await scene.mineElsewhere(MEDIAN_BLOCKS, { time: CASH_ACTIVATION_S + 4000 });
    const { mintime, maxtime } = await scene.rpc.call('getblocktemplate', {});
    checkEqual('with a median time far ahead, bchd allows only one time', mintime, maxtime);
    await scene.mine(8);
    await scene.checkQuiet('then');
    await scene.restartAt(CASH_ACTIVATION_S + 5000);
    await scene.mine(12);
    for (const seconds of [590, 700, 735])
        for (const node of scene.nodes) {
            const { id, answer } = await findAhead(scene, node, seconds);
            checkEqual(`${node.name} accepts a share that is ${seconds} s ahead`,
                       answer.result === true, seconds < 600);
            await checkReached('its block is delivered, at the latest once it is valid',
                               2 * WAIT_S, async () => await scene.tip() === reversed(id));
            await scene.mine(2);
        }
}

// The borrower trusts no lender, so it computes the subsidy and time of its blocks itself.
async function mineEmptyBlocks(scene) {
    const nodes = [scene.borrower];
    await scene.mine(4);
    checkEqual('the borrower\'s source of work',
               (await scene.borrower.ask('status')).borrowing.source, 'empty');
    await scene.restartAt(AFTER_S);
    await scene.mine(30, { nodes });
    await scene.checkPace('after its blocks', 60);
    await scene.mineElsewhere(MEDIAN_BLOCKS, { time: now() + 700 });
    await scene.mine(4, { nodes });
}

// Whatever work the miners get, its blocks must be valid.
async function disagree(scene, activation) {
    await scene.mine(4);
    await checkReached('the node warns of another day of activation', WAIT_S, async () =>
        (await scene.owner.ask('status')).alerts.some(({ code }) => code === 'coin_upgrade'));
    await scene.restartAt(Math.min(activation, CASH_ACTIVATION_S) + 60);
    await scene.mineElsewhere(MEDIAN_BLOCKS);
    for (let i = 0; i < 4; i++) {
        const rig = await scene.rigAt(scene.owner, scene.payees[0]);
        const { coinbasevalue, height } = await scene.rpc.call('getblocktemplate', {});
        checkEqual(`block ${height} has bchd's subsidy`,
                   valueOf((await scene.findBlock(rig)).coinbase.outputs), BigInt(coinbasevalue));
    }
}

// bchd leaves 1,000 bytes for the coinbase, and 60 payouts need twice as many.
async function fillBlocks(scene) {
    scene.payees = Array.from({ length: 63 }, (_, i) => openPayee(i));
    await scene.mine(scene.payees.length);
    await scene.mineElsewhere(70); // blocks pay for links that are six levels old
    await scene.mine(2);
    const fill = async () => {
        const { sizelimit } = await scene.rpc.call('getblocktemplate', {});
        scene.coins.fee = 180000n;
        await scene.coins.fill(Math.floor(sizelimit / 90000) - 1, 90000);
        scene.coins.fee = 500n; // these come last, and fill the rest
        await scene.coins.fill(500);
    };
    for (let i = 0; i < scene.nodes.length; i++) {
        const { id, node, coinbase, transactions, template } = await scene.mine(1, { fill });
        const { size } = await scene.rpc.call('getblock', id, 1);
        check(`a block of ${node.name} has ${size} of ${template.sizelimit} bytes, and 60 payouts`,
              size > template.sizelimit - 2000 && coinbase.outputs.length === 61 &&
              transactions.length - 1 < template.transactions.length,
              `${coinbase.outputs.length} outputs, ${transactions.length} transactions`);
        // A large child of a transaction that is left over would be dropped with its parent.
        await scene.daemon.generate(1);
    }
}

const activatingAt = (seconds) => ({ play: (scene) => disagree(scene, seconds),
                                     flags: [`--upgrade2027activationtime=${seconds}`] });

// The options of BchdScene.play.
const PARTS = {
    cross: { play: cross },
    reorganise: { play: reorganise, flags: ['--maxreorgticks=-1'] },
    ahead: { play: mineAhead },
    empty: { play: mineEmptyBlocks, blocks: 36, isTrusted: false },
    early: activatingAt(CASH_ACTIVATION_S - 500),
    late: activatingAt(CASH_ACTIVATION_S + DAY_S),
};

async function followsClock() {
    setClock(now() + DAY_S);
    const daemon = await Bchd.make('clock', PROGRAM);
    await daemon.start();
    const { curtime } = await daemon.rpc.call('getblocktemplate', {});
    await daemon.process.stop();
    return curtime > now() - DAY_S / 2;
}

await script('bchd_activation', async () => {
    if (PROGRAM === undefined)
        return skip('bchd', 'SHOAL_BCHD is not set');
    if (!await followsClock())
        return skip('bchd', 'the time.Now of this build does not add CLOCK_SHIFT_S');
    for (const [name, options] of Object.entries(PARTS)) {
        setClock(BEFORE_S);
        await BchdScene.play(name, PROGRAM, options);
    }
    setClock(CASH_ACTIVATION_S + DAY_S); // a slow block would have 32 MB
    return BchdScene.play('full', PROGRAM, { play: fillBlocks });
});
