// The estimates on each page agree with each other, and those outside their range are left out.
import { check, part } from '../lib/checks.mjs';
import { oddsOf } from '../lib/owners.mjs';
import { asRealPool, BITCOIN } from '../lib/real_pool.mjs';

export const DAY_S = 86400;
export const SECONDS = { second: 1, minute: 60, hour: 3600, day: DAY_S,
                         month: 2629800, year: 31557600 };
const AMOUNT = String.raw`(?<amount>[\d.]+) (?<coin>sat|coin|BTC)s?`;
const WAIT = String.raw`(?<wait>\d+) (?<unit>[a-z]+?)s?\b`;
const PAYMENTS = [`${AMOUNT} average wait: ${WAIT}`, `${WAIT} average wait for ${AMOUNT}`];
const DAILY = new RegExp(`(?:Per day|earns?) ${AMOUNT}`);
const BLOCK = { sats: 3.125e8, work: 6e23 };
const DIGITS_ERROR = 0.006; // of numbers with three or four digits

export const satsOf = (number, unit) => number * (unit === 'sat' ? 1 : 1e8);
export const pagesOf = (address) => ['', `miner/${address}`, `payments/${address}`];

export async function readPage(watched, name, selector = 'main') {
    await watched.goTo(name);
    const texts = await watched.page.locator(selector).allInnerTexts();
    return texts.join(' ').replaceAll('\u202f', '').replace(/\s+/g, ' ');
}

/** True if each payment with its wait gives the daily income, within the rounding of the wait. */
function agrees(text, paymentsCount, times) {
    const payments = PAYMENTS.flatMap((pattern) => [...text.matchAll(pattern)]);
    const daily = DAILY.exec(text);
    return payments.length === paymentsCount && daily !== null &&
        payments.every(({ groups: { amount, coin, wait, unit } }) => {
            const days = times * satsOf(amount, coin) / satsOf(daily[1], daily[2]);
            const due = days * DAY_S / SECONDS[unit];
            return Math.abs(due - wait) <= 0.5 + DIGITS_ERROR * due;
        });
}

// The window of a few shares fits their hashrate only by luck, so each state sets the ratio.
function setIncome(earnings, times) {
    earnings.sats_per_day = times * earnings.payment.sats * DAY_S / earnings.payment.interval_s;
    earnings.payment.is_steady = times === 1;
}

function atFallBack(others) {
    return (earnings, miner) => {
        miner.state = 'fall_back';
        Object.assign(earnings, {
            hashrate: 0, split_hashrate: 1e14, split: oddsOf(1e14, others, [BLOCK], 1 / 48) });
    };
}

// Each state changes the earnings of a real node, after they are scaled to one block in block_s.
const STATES = {
    'a block every 90 seconds': { block_s: 90 },
    'a block a year': { block_s: BITCOIN.block_s },
    'a hashrate that has grown': { block_s: 20 * 3600, footnote: /settle at/, times: 3 },
    'a rare payment that will shrink': { block_s: 9 * DAY_S, footnote: /settle at/, times: 1 / 3 },
    'work that does not count yet': {
        block_s: 1800, footnote: /first payment takes/,
        change: ({ payment }) => { payment.wait_s = 3 * payment.interval_s; } },
    'the fall-back pool': {
        block_s: BITCOIN.block_s, footnote: /If a pool/, paymentsCount: 2, change: atFallBack(0) },
    'the fall-back pool, with peers': { block_s: BITCOIN.block_s, footnote: /In this pool/,
                                        paymentsCount: 2, change: atFallBack(1e15) },
};

async function judgeAgreement(scene, watched, what, state) {
    const { block_s: blockS, footnote = /./, paymentsCount = 1, times = 1 } = state;
    await scene.ana.grain(); // or a slow machine would see a silent worker
    const scale = await asRealPool(scene.node, { ...BITCOIN, block_s: blockS });
    const change = (document) => {
        scale(document);
        if (document.document === 'status')
            document.income.block_sats = BLOCK.sats;
        if (document.document !== 'address')
            return;
        setIncome(document.earnings, times);
        state.change?.(document.earnings, document);
    };
    await watched.whileChanged(change, async () => {
        for (const name of pagesOf(scene.address('p2wpkh'))) {
            const text = await readPage(watched, name);
            const isRight = agrees(text, paymentsCount, times) &&
                /settle/.test(text) === (times !== 1);
            check(`${what}, “${name}”: income per day, payment and wait agree`,
                  isRight && footnote.test(text), text);
        }
    });
}

async function judgeRange(scene, watched) {
    const { blocks: [block] } = await scene.node.ask('blocks');
    const estimates = /Per day|a day|average wait|block every|effort|Luck|expected on|as often/;
    const pages = [...pagesOf(scene.address('p2wpkh')), 'pool', 'blocks', `block/${block.id}`];
    for (const [what, isShown] of [['devchain', true], ['regtest', false]]) {
        const change = ({ document, income, job, found, earnings }) => {
            if (document === 'status')
                [income.has_estimates, job.expected_s] = [isShown, 60];
            if (document === 'address')
                earnings.has_estimates = isShown;
            if (document === 'block')
                found.luck = isShown ? 0.5 : null;
        };
        await watched.whileChanged(change, async () => {
            for (const name of pages) {
                const text = await readPage(watched, name);
                check(`${what}: “${name}” has ${isShown ? 'its' : 'no'} estimates`,
                      estimates.test(text) === isShown, text);
            }
        });
    }
}

async function judgeGaps(watched) {
    const change = (document) => Object.assign(document, {
        address: { paid: [] }, payments: { sums: [], gaps: [{ cause: 'no_blocks' }] },
        luck: { round: { expected: 0.25, is_complete: false, last_block_at: null } },
    }[document.document]);
    await watched.whileChanged(change, async () => {
        const text = await readPage(watched, '');
        check('with a gap in the records, the owner may have been paid',
              text.includes('a gap') && !text.includes('Not paid'), text);
        check('an effort that lacks work is a lower bound', text.includes('25.0 % or more'), text);
    });
}

async function judgeGain(watched) {
    const change = ({ earnings }) => {
        if (earnings !== undefined) {
            Object.assign(earnings, { times_solo: 1.7, solo_wait_s: 480 });
            Object.assign(earnings.payment, { is_steady: true, interval_s: 480 });
        }
    };
    await watched.whileChanged(change, async () => {
        const text = await readPage(watched, '');
        check('a wait as long as that of solo mining is no gain',
              text.includes('8 minutes') && !text.includes('as often'), text);
    });
}

export async function judgeEstimates(scene, watched) {
    await watched.page.evaluate((own) => localStorage.setItem('address', own),
                                scene.address('p2wpkh'));
    for (const [what, state] of Object.entries(STATES))
        await part(what, () => judgeAgreement(scene, watched, what, state));
    await part('missing records', () => judgeGaps(watched));
    await part('the gain', () => judgeGain(watched));
    await part('their range', () => judgeRange(scene, watched));
    await watched.page.evaluate(() => localStorage.removeItem('address'));
}
