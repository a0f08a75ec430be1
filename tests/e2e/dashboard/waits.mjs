// On the main networks, every place shows the same wait, payment and income, and a simulation of
// the draw confirms them. The documents and the commands' texts come from main_pool.c.
import { join } from 'node:path';
import { check, checkEqual, part } from '../lib/checks.mjs';
import { BIN, runCommand } from '../lib/processes.mjs';
import { DAY_S, SECONDS, pagesOf, readPage, satsOf } from './estimates.mjs';

const DEVICES = { 'a Bitaxe': ['bitcoincash', 1e12], '200 TH/s': ['bitcoin', 2e14],
                  'a scrypt machine': ['litecoin', 1e9] };
const AMOUNTS = /([\d.]+) (sat|BTC|BCH|LTC|DOGE)/g;
const WAITS = /(\d+) (hour|day|month|year)/g;
const POWER = { watts: 17, joules_per_th: 17, income_per_day: 2, cost_per_day: 1,
                margin_per_day: 1 };

const isNear = (value, wanted, error) => Math.abs(value / wanted - 1) <= error;
const coinsOf = (odds) => [
    { ...odds.payment, daily: odds.sats_per_day },
    ...(odds.aux_payment ? [{ ...odds.aux_payment, daily: odds.aux_sats_per_day }] : [])];

/** True if the text has these waits and amounts, within their rounding, and no others. */
function shows(text, { waits, amounts }, optional) {
    const agree = (pattern, wanted, further, isShown) => {
        const shown = [...text.matchAll(pattern)];
        return wanted.every((value) => shown.some((each) => isShown(each, value))) &&
            shown.every((each) => [...wanted, ...further].some((value) => isShown(each, value)));
    };
    return agree(WAITS, waits, optional.waits, ([, number, unit], seconds) =>
        Math.abs(seconds / SECONDS[unit] - number) <= 0.5 + 0.005 * number) &&
        agree(AMOUNTS, amounts, optional.amounts, ([, number, unit], sats) =>
            isNear(satsOf(number, unit), sats, 0.001 + 0.5 / sats));
}

/** nowSats: the exact payout of a block found now, which is named if it is not the estimate. */
function judgeText(what, text, odds, blockSats, nowSats = odds.payment.sats) {
    const coins = coinsOf(odds);
    const examples = odds.example ? [odds.example] : [];
    const wanted = { waits: [...coins, ...examples].map((each) => each.interval_s),
                     amounts: [odds.payment.sats, nowSats, ...coins.map((each) => each.daily),
                               ...examples.map((each) => each.sats)] };
    const optional = { waits: [odds.solo_wait_s, ...coins.map((each) => each.wait_s)],
                       amounts: [blockSats, ...coins.map((each) => each.sats)] };
    check(`${what} shows the node's figures`, shows(text, wanted, optional) &&
        /if a pool had/i.test(text) === examples.length > 0, `${text}\n${JSON.stringify(wanted)}`);
}

function judgeDraw(what, odds, draws) {
    const coins = coinsOf(odds);
    check(`${what}: the draw gives this wait, payment and income`, coins.length === draws.length &&
        draws.every(({ wait, size }, i) => isNear(coins[i].interval_s, wait, 0.1) &&
            isNear(coins[i].sats, size, 0.1) && isNear(coins[i].daily, size * DAY_S / wait, 0.1)),
          JSON.stringify([coins, draws]));
}

async function judgePages(what, watched, own, { status, address }) {
    const { income, pool, job } = status;
    // In a small pool, a few lucky shares are enough for such a difference.
    const isExact = address.is_exact === true && !job.is_alone;
    const nowSats = isExact ? Math.round(income.own.payment.sats * 1.5) : undefined;
    const lucky = isExact ? { next_block_sats: String(nowSats) } : {};
    const change = (document) => Object.assign(document, {
        status: { income, job, pool: { ...pool, id: document.pool?.id } },
        address: { ...address, ...lucky, address: own, now: document.now },
        payments: { sums: [], related: [] },
        power: { ...POWER, workers: [{ ...POWER, name: 'desk', temperature_c: 58 }] },
    }[document.document]);
    const read = (name) => readPage(watched, name,
        'main :is([aria-label="Your earnings"], [aria-label="At a glance"], ' +
        '[aria-label="What to expect"], #odds)');
    await watched.whileChanged(change, async () => {
        await watched.page.evaluate((text) => localStorage.setItem('address', text), own);
        for (const name of pagesOf(own))
            judgeText(`${what}: page “${name}”`, await read(name), income.own, income.block_sats,
                      nowSats);
        const power = await readPage(watched, `miner/${own}`, '#power');
        const waits = coinsOf(income.own).map((each) => each.interval_s);
        check(`${what}: the margin has the wait beside it`,
              shows(power, { waits, amounts: [] }, { waits: [], amounts: [] }), power);
        await watched.page.evaluate(() => localStorage.removeItem('address'));
        judgeText(`${what}: a visitor's overview`, await read(''),
                  job.is_alone ? income.own : income.newcomer, income.block_sats);
    });
}

async function judgePool(what, scene, watched, [pool, rate, addresses]) {
    const { out } = await runCommand(join(BIN, '../tests/main_pool'),
                                     [pool, rate, addresses].map(String),
                                     { timeoutMs: 300000 });
    const [status, address, more] = out.trim().split(/\n+/).map((line) => JSON.parse(line));
    const { income } = status;
    judgeDraw(what, address.earnings, more.own);
    if (income.hashrate === rate) {
        const draws = more.joined ?? more.own;
        judgeDraw(`${what}, as a newcomer`, income.newcomer, draws);
        check(`${what}: the newcomer's first payment`,
              isNear(income.first_payment_s, draws[0].wait, 0.1));
    }
    const waits = coinsOf(income.own).map((each) => each.interval_s);
    check(`${what}: notifications have its shortest wait`,
          isNear(more.notified, Math.min(...waits), 0.001));
    checkEqual(`${what}: only a lone node imagines a pool`,
               income.own.example !== null, addresses === 1);
    for (const name of ['status', 'address'])
        judgeText(`${what}: shoal ${name}`, /^payment[^]*^earnings.*/m.exec(more[name])[0],
                  income.own, NaN);
    await judgePages(what, watched, scene.address('p2wpkh'), { status, address });
}

export async function judgeWaits(scene, watched) {
    for (const [device, facts] of Object.entries(DEVICES)) {
        for (const addresses of [1, 60, 5000]) {
            const what = `${device} ${addresses === 1 ? 'alone' : `among ${addresses}`}`;
            await part(what, () => judgePool(what, scene, watched, [...facts, addresses]));
        }
    }
}
