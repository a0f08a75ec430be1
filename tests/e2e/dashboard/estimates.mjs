// The estimates on each page agree with each other, and those outside their range are left out.
import { check, part } from '../lib/checks.mjs';
import { asRealPool, BITCOIN } from '../lib/real_pool.mjs';

const DAY_S = 86400;
const SECONDS = { second: 1, minute: 60, hour: 3600, day: DAY_S, month: 2629800, year: 31557600 };
const AMOUNT = String.raw`(?<amount>[\d.]+) (?<coin>sat|coin|BTC)s?`;
const WAIT = String.raw`(?<wait>\d+) (?<unit>[a-z]+?)s?\b`;
const PAYMENTS = [`${AMOUNT} average wait: ${WAIT}`, `${WAIT} average wait for ${AMOUNT}`];
const DAILY = new RegExp(`(?:Per day|earns?) ${AMOUNT}`);
const DIGITS_ERROR = 0.006; // of numbers with three or four digits

const satsOf = (number, unit) => number * (unit === 'sat' ? 1 : 1e8);
const pagesOf = (address) => ['', `miner/${address}`, `payments/${address}`];

async function readPage(watched, name) {
    await watched.goTo(name);
    return (await watched.text('main')).replaceAll('\u202f', '').replace(/\s+/g, ' ');
}

/** True if each payment with its wait gives the daily income, within the rounding of the wait. */
function agrees(text, paymentsCount) {
    const payments = PAYMENTS.flatMap((pattern) => [...text.matchAll(pattern)]);
    const daily = DAILY.exec(text);
    return payments.length === paymentsCount && daily !== null &&
        payments.every(({ groups: { amount, coin, wait, unit } }) => {
            const due = satsOf(amount, coin) / satsOf(daily[1], daily[2]) * DAY_S / SECONDS[unit];
            return Math.abs(due - wait) <= 0.5 + DIGITS_ERROR * due;
        });
}

// The window of a few shares fits their hashrate only by luck, so each state sets the ratio.
function earning(times) {
    return (earnings) => {
        earnings.sats_per_day = times * earnings.payment.sats * DAY_S / earnings.payment.interval_s;
    };
}

const atFallBack = (earnings) => Object.assign(earnings, { hashrate: 0, split_hashrate: 1e14 });

// Each state changes the earnings of a real node, after they are scaled to one block in block_s.
const STATES = {
    'a block every 90 seconds': { block_s: 90 },
    'a block a year': { block_s: BITCOIN.block_s, change: earning(1.2) },
    'a hashrate that has grown': { block_s: 20 * 3600, footnote: /settle at/, change: earning(3) },
    'a rare payment that will shrink': {
        block_s: 9 * DAY_S, footnote: /settle at/, change: earning(1 / 3), hasDaily: false },
    'work that does not count yet': {
        block_s: 1800, footnote: /first payment takes/,
        change: ({ payment }) => { payment.wait_s = 3 * payment.interval_s; } },
    'the fall-back pool': {
        block_s: BITCOIN.block_s, footnote: /In a pool of/, paymentsCount: 2, change: atFallBack },
    'the fall-back pool, with peers': { block_s: BITCOIN.block_s, footnote: /In this pool/,
                                        paymentsCount: 2, change: atFallBack, peers: 3 },
};

async function judgeAgreement(scene, watched, what, state) {
    const { block_s: blockS, footnote = /./, paymentsCount = 1, hasDaily = true } = state;
    await scene.ana.grain(); // or a slow machine would see a silent worker
    const scale = await asRealPool(scene.node, { ...BITCOIN, block_s: blockS });
    const change = (document) => {
        scale(document);
        if (document.document === 'status')
            document.network.peers = state.peers ?? 0;
        if (document.document === 'address')
            state.change?.(document.earnings);
    };
    await watched.whileChanged(change, async () => {
        for (const name of pagesOf(scene.address('p2wpkh'))) {
            const text = await readPage(watched, name);
            const isRight = hasDaily ? agrees(text, paymentsCount) : !DAILY.test(text);
            check(`${what}, “${name}”: income per day, payment and wait agree`,
                  isRight && footnote.test(text), text);
        }
    });
}

async function judgeRange(scene, watched) {
    const { blocks: [block] } = await scene.node.ask('blocks');
    const estimates = /Per day|a day|average wait|block every|effort|Luck|expected on|as often/;
    const pages = [...pagesOf(scene.address('p2wpkh')), 'pool', 'blocks', `block/${block.id}`];
    for (const [what, work, isShown] of [['devchain', 4096, true], ['regtest', 2, false]]) {
        const change = ({ document, income, job, found }) => {
            if (document === 'status')
                [income.block_work, job.expected_s] = [work, 60];
            if (document === 'block')
                found.luck = 0.5;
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

export async function judgeEstimates(scene, watched) {
    await watched.page.evaluate((own) => localStorage.setItem('address', own),
                                scene.address('p2wpkh'));
    for (const [what, state] of Object.entries(STATES))
        await part(what, () => judgeAgreement(scene, watched, what, state));
    await part('missing records', () => judgeGaps(watched));
    await part('their range', () => judgeRange(scene, watched));
    await watched.page.evaluate(() => localStorage.removeItem('address'));
}
