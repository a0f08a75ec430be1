// Each figure is about the right coin, pool and time: with two coins, and in a later pool.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { check, checkEqual, part, waitFor, WAIT_S } from '../lib/checks.mjs';
import { readPage, satsOf } from './estimates.mjs';

const BLOCKS = 8; // the last ones pay a window
const [OWN, AUX] = ['devchain-scrypt', 'devchain-aux'];

async function judgeBeforeBlocks(scene, watched) {
    await watched.goTo('standings/blocks/day');
    await watched.checkText('a pool with work lacks only a block', '#leaders',
                            (text) => text.includes(`No ${OWN} block`));
    await watched.goTo(`miner/${scene.address('p2wpkh')}`);
    await watched.checkText('work that does not count yet has lost no draw', '#aux',
                            (text) => text.includes('not yet') && !text.includes('not this time'));
}

async function judgeCoins(scene, watched) {
    const { miners } = await scene.node.ask('miners');
    const { aux_blocks: found } = miners.find(({ worker }) => worker === 'ana');
    for (const [name, selector, words] of [
        [`miner/${scene.address('p2wpkh')}/ana`, '#miners', `and ${found} ${AUX} block`],
        ['standings/blocks/day', '#leaders', `${OWN} blocks`],
        ['standings/blocks/day', '#milestones', `${OWN} block number`],
        ['', '#pool', `average ${OWN} block`]]) {
        await watched.goTo(name);
        await watched.checkText(`${selector} names the coin of its blocks`, selector,
                                (text) => text.replace(/\s/g, ' ').includes(words));
    }
    const { aux: { blocks: [block] } } = await scene.node.ask('blocks');
    const text = await readPage(watched, `block/${block.id}`, '#breakdown td[data-label=Paid]');
    const amounts = [...text.matchAll(/([\d.]+) aux/g)].map(([, each]) => Math.round(satsOf(each)));
    checkEqual('the payouts of the second coin add up to the block',
               String(amounts.reduce((sum, each) => sum + each)), block.value_sats);
}

async function judgePages({ node }, watched) {
    const whole = await node.ask('payouts');
    const paged = await node.ask('payouts', { limit: 1, from: 1, aux_from: 2 });
    for (const [all, page, from] of [[whole, paged, 1], [whole.aux, paged.aux, 2]]) {
        const payee = all.next_block.window.payees[from];
        const find = (list) => list.find(({ script }) => script === payee.script);
        checkEqual('a page has its payee, with the output and the upcoming part',
                   page.next_block.window.payees.map((each) =>
                       [each.script, each.amount_sats, each.upcoming_part]).join(),
                   [payee.script, find(all.next_block.outputs).amount_sats,
                    find(all.upcoming.payees).part].join());
        check('and no other list of all payees', page.next_block.outputs === undefined &&
              page.upcoming.payees.length === 1 && payee.amount_sats === undefined);
    }
    await watched.goTo('pool');
    await watched.page.evaluate(() => { location.hash += '?payouts=2'; });
    await watched.checkReached('Pool shows one page of each coin', async () =>
        await watched.page.locator('#payouts tbody tr').count() === 1 &&
        await watched.page.locator('#aux-payouts tbody tr').count() === 3);
}

// The worker came two minutes into a step of ten, and stopped three minutes later.
async function judgeChart(scene, watched) {
    const address = scene.address('p2wpkh');
    const { history: { mined }, now } = await scene.node.ask('worker', { address, name: 'ana' });
    check('a history has the times of its work',
          mined.since > now - 3600 && mined.since <= mined.until && mined.until <= now);
    const change = (document) => {
        if (document.history?.day === undefined || document.worker === undefined)
            return;
        const begin = document.now - 420;
        document.worker.is_online = false;
        document.history = { day: [[begin, 600, 100, 0]], week: [],
                             mined: { since: begin + 120, until: begin + 299 } };
    };
    await watched.whileChanged(change, async () => {
        await watched.goTo(`miner/${address}/ana`);
        await watched.checkText('a chart begins when its worker came', '#history',
                                (text) => /over 5\sminutes: 600\s/.test(text));
        const label = await watched.page.getAttribute('main .chart-plot', 'aria-label');
        check('and is zero after its last share', /now 0\s.*highest 1\.00\sk/.test(label), label);
    });
}

// Settings can change only a pool that is in setup.conf.
async function changePool({ node }) {
    await node.process.stop();
    let settings = '';
    for (const key of ['pool', 'first-node', 'aux-daemon']) {
        settings += `${key} = ${node.flags[key]}\n`;
        delete node.flags[key];
    }
    node.flags.setup = 1;
    writeFileSync(join(node.data, 'setup.conf'), settings, { mode: 0o600 });
    await node.start();
    await node.ask('settings/pool',
                   { mode: 'save', pool: 'new', pool_name: 'bay', hashrate: '1 kH/s' });
    await waitFor('the blocks in the new pool', WAIT_S, async () =>
        (await node.ask('status')).pool.name === 'bay' && (await node.ask('blocks')).total > 0);
    await node.waitForJob();
}

async function judgeOtherPool(scene, watched) {
    await changePool(scene);
    await watched.page.reload();
    // The card of the pool needs a hashrate.
    const change = ({ job }) => Object.assign(job ?? {}, { expected_s: 60 });
    await watched.whileChanged(change, async () => {
        const text = await readPage(watched, '', '#pool');
        check('a new pool has found no block',
              text.includes('has seen no') && !text.includes('its last'), text);
    });
    await watched.goTo('blocks');
    await watched.unfold('blocks');
    await watched.checkText('a shared block of the earlier pool stays shared',
                            '#blocks tbody tr:first-child', (text) => /to 3\saddresses/.test(text));
    const { blocks: [block] } = await scene.node.ask('blocks');
    const text = await readPage(watched, `block/${block.id}`);
    check('its page has no link to a share that this pool lacks',
          await watched.page.locator('#about a[href^="#/share/"]').count() === 0 &&
          !text.includes('only its finder'), text);
}

export async function judgeFigures(scene, watched) {
    await part('before the first block', () => judgeBeforeBlocks(scene, watched));
    const rigs = [scene.ana, await scene.connect('ben', 'p2tr', scene.auxAddress('ben')),
                  await scene.connect('cho', 'p2pkh', scene.auxAddress('cho'))];
    await scene.mine(rigs, 2);
    await scene.mine([scene.ana], BLOCKS - 2);
    await part('coins', () => judgeCoins(scene, watched));
    await part('pages of payouts', () => judgePages(scene, watched));
    await part('the chart', () => judgeChart(scene, watched));
    await part('another pool', () => judgeOtherPool(scene, watched));
}
