// The overview's documents for owners of real miners, which no CPU can imitate. All figures follow
// from the hashrates and difficulties below; shares arrive by seeded chance. The rest of each
// document stays that of a node on devchain, at which the owner's address has found a share.
const DAY_S = 86400;
const YEAR_S = 365.25 * DAY_S;
const SHARES_PER_S = 15 / 60; // of each worker
const LINK_S = 30;
const COIN = 1e8;

// work: the hashes of an average block. unit: those of a share of difficulty 1.
const BITCOIN = { pool: { name: 'Reef', chain: 'bitcoin', coin: 'BTC', coin_name: 'Bitcoin',
                          explorer: 'https://mempool.space' },
                  unit: 2 ** 32,
                  coins: [{ sats: 3.14 * COIN, work: 140e12 * 2 ** 32, height: 976540 }],
                  prices: { coin: 82000, aux_coin: null, currency: 'EUR' } };
const CASH = {
    pool: { name: 'bitcoincash', chain: 'bitcoincash', coin: 'BCH', coin_name: 'Bitcoin Cash' },
    unit: 2 ** 32, lot: 1 / 60, prices: { coin: 500, aux_coin: null, currency: 'EUR' },
    coins: [{ sats: 3.13 * COIN, work: 3400e15 * 600, height: 986210 }] };
const LITECOIN = {
    pool: { name: 'Lagoon', chain: 'litecoin', coin: 'LTC', coin_name: 'Litecoin',
            aux_chain: 'dogecoin', aux_coin: 'DOGE', aux_name: 'Dogecoin' },
    unit: 2 ** 16, prices: { coin: 85, aux_coin: 0.16, currency: 'USD' },
    coins: [{ sats: 6.26 * COIN, work: 95e6 * 2 ** 32, height: 3221870 },
            { sats: 10004 * COIN, work: 42e6 * 2 ** 32, height: 6472115 }] };

const BITAXE = [{ name: 'desk', device: 'bitaxe', rate: 1e12, celsius: 58, state: 'mining' }];
const HALLS = Array.from({ length: 200 }, (_, i) => ({
    name: `hall${1 + Math.floor(i / 50)}-${String(1 + i % 50).padStart(2, '0')}`,
    device: 'antminer', rate: 16e9 * (0.97 + i * 7 % 6 / 100), celsius: 64 + i * 5 % 9,
    state: 'mining',
    ...(i === 16 ? { state: 'away', rate: 0, celsius: null } :
        i === 101 ? { state: 'low', rate: 5.4e9, celsius: 83 } : {}) }));

const SMALL_POOL = { miners: 40, nodes: 24, peers: 12, rate: 59e12, place: 14 };

const ALONE = [
    ['miner', 'done', 'Your miner works solo', 'A block found here pays only its finder.'],
    ['install', 'done', 'Bitcoin Core is installed'],
    ['sync', 'done', 'Your full node is synced'],
    ['peers', 'active', 'You are first in this pool', 'The next node will find yours.'],
    ['pool', 'waiting', 'Mine in this pool']];
const AT_OLD_POOL = [
    ['miner', 'done', 'Your miner works at your fall-back pool',
     'pool.example:3333 pays for this work.'],
    ['install', 'active', 'Install Bitcoin Cash Node', 'This full node builds your blocks.'],
    ['sync', 'waiting', 'Let it sync'], ...ALONE.slice(3)];

// age_s: since the owner began. paid_s: the ages of the pool's blocks, for each coin.
export const OWNERS = {
    alone: { ...BITCOIN, workers: BITAXE, age_s: 240, prices: null, steps: ALONE },
    newcomer: { ...CASH, workers: BITAXE, age_s: 240, prices: null, steps: AT_OLD_POOL },
    club: { ...BITCOIN, workers: BITAXE, age_s: 41 * DAY_S,
            others: { miners: 200, nodes: 64, peers: 12, rate: 2.4e15, place: 143 } },
    cash: { ...CASH, workers: BITAXE, age_s: 41 * DAY_S, others: SMALL_POOL },
    paid: { ...CASH, workers: BITAXE, age_s: 41 * DAY_S, others: SMALL_POOL, paid_s: [[420]] },
    farm: { ...LITECOIN, workers: HALLS, age_s: 19 * DAY_S, paid_s: [[31000], [1500]],
            others: { miners: 57, nodes: 18, peers: 11, rate: 7.1e12, place: 2 } },
};

/** @returns {() => number} Numbers above 0 and below 1 (the generator of Park and Miller). */
function seeded(seed) {
    let state = seed * 7919 + 104729;
    return () => (state = state * 48271 % 2147483647) / 2147483647;
}

function poisson(random, mean) {
    if (mean > 100)
        return Math.round(mean + Math.sqrt(-2 * mean * Math.log(random())) *
                          Math.cos(2 * Math.PI * random()));
    let events = 0;
    for (let time = -Math.log(random()); time < mean; time -= Math.log(random()))
        events++;
    return events;
}

/** Steps of a history: [begin, hashrate, accepted, rejected]. */
export function stepsOf({ rate, workers, since, seed = 1 }, step, length, now) {
    const random = seeded(seed);
    const last = Math.ceil(now / step) - 1;
    return Array.from({ length }, (_, i) => (last - length + 1 + i) * step)
        .filter((begin) => begin >= since).map((begin) => {
            const mean = Math.min(step, now - begin) * workers * SHARES_PER_S;
            const shares = poisson(random, mean);
            return [begin, rate * shares / mean, shares, 0];
        });
}

// As the node averages: the weight of a step falls with its age.
function averageOf(steps, now, span) {
    const weights = steps.map(([begin], i) =>
        ((steps[i + 1]?.[0] ?? now) - begin) * Math.exp((begin - now) / span));
    const sum = (all) => all.reduce((total, each) => total + each, 0);
    return sum(steps.map(([, rate], i) => rate * weights[i])) / sum(weights);
}

const hexOf = (random) => Array.from({ length: 64 }, () => Math.floor(random() * 16).toString(16))
    .join('');
const chanceIn = (seconds, wait) => -Math.expm1(-seconds / wait);

function paymentOf(rate, others, { sats, work }, lot) {
    const part = rate / (rate + others);
    const paid = Math.max(part, lot);
    const wait = work * paid / rate;
    return { wait_s: wait, interval_s: wait, sats: paid * sats, work_part: part,
             blocks_part: part / paid, is_steady: true,
             chance_month: chanceIn(YEAR_S / 12, wait), chance_year: chanceIn(YEAR_S, wait) };
}

/** The API's type Odds, beside the hashrate `others`. lot: the smallest part of a block. */
export function oddsOf(rate, others, coins, lot) {
    const [payment, auxPayment = null] = coins.map((coin) => paymentOf(rate, others, coin, lot));
    const [daily, auxDaily] = coins.map(({ sats, work }) => sats * rate * DAY_S / work);
    return { hashrate: rate, sats_per_day: daily, aux_sats_per_day: auxDaily, has_estimates: true,
             payment, aux_payment: auxPayment, solo_wait_s: coins[0].work / rate,
             times_solo: coins[0].sats / payment.sats, example_hashrate: rate / lot,
             example: others > 0 ? null : paymentOf(rate, rate / lot, coins[0], lot) };
}

class Owner {
    lot = 1 / 48; // the smallest part of a block

    constructor(facts, address) {
        Object.assign(this, facts, { address, now: Math.floor(Date.now() / 1000) });
        this.rate = this.workers.reduce((sum, { rate }) => sum + rate, 0);
        this.poolRate = this.rate + (this.others?.rate ?? 0);
        this.part = this.rate / this.poolRate;
        this.odds = oddsOf(this.rate, this.poolRate - this.rate, this.coins, this.lot);
        const count = (...states) =>
            this.workers.filter(({ state }) => states.includes(state)).length;
        this.counts = { workers_mining: count('mining', 'low'), workers_away: count('away'),
                        workers_low: count('low'), workers_silent: 0 };
    }

    prospect(coin) {
        return paymentOf(this.rate, this.poolRate - this.rate, coin, this.lot);
    }

    paid(index) {
        const coin = this.coins[index];
        return (this.paid_s?.[index] ?? []).map((age) => ({
            id: hexOf(seeded(age)), height: coin.height, found_at: this.now - age,
            place: 'in_chain', amount_sats: String(Math.round(this.prospect(coin).sats)) }));
    }

    status(status) {
        const [own, aux] = this.coins;
        Object.assign(status.pool, this.pool);
        Object.assign(status, { prices: this.prices, network_difficulty: own.work / this.unit,
                                uptime_s: this.age_s, alerts: [], pool_hashrate: this.poolRate });
        Object.assign(status.job, { expected_s: own.work / this.poolRate, is_solo: !this.others,
                                    is_detached: false, is_alone: !this.others });
        Object.assign(status.job.aux ?? {}, { expected_s: aux?.work / this.poolRate });
        Object.assign(status.network, { is_first: false, sync: this.others ? 'done' : 'alone',
                                        peers: this.others?.peers ?? 0,
                                        nodes: this.others?.nodes ?? 1 });
        Object.assign(status.income, { pool_hashrate: this.poolRate, block_sats: own.sats,
                                       newcomer: this.odds, own: this.odds });
        status.stratum.sessions_authorized = this.counts.workers_mining;
        const stopped = this.counts.workers_away + this.counts.workers_silent;
        const are = (count) => (count === 1 ? '1 worker is' : `${count} workers are`);
        Object.assign(status.verdict, { text: '', is_alert: false }, stopped > 0 ?
            { severity: 'warning', label: 'Warning', title: `${are(stopped)} not mining` } :
            { severity: 'ok', label: 'Working',
              title: `${are(this.counts.workers_mining)} mining` });
        if (this.others)
            return;
        status.network.problem = 'no other node found';
        status.checklist = this.steps.map(([code, state, title, text = '']) =>
            ({ code, state, title, text, percent: null }));
        if (this.steps === AT_OLD_POOL)
            Object.assign(status, { job: null, network_difficulty: null });
    }

    miner(miner) {
        const [, aux] = this.coins;
        Object.assign(miner, this.counts, { paid: this.paid(0), last_share_at: miner.now - 2 });
        Object.assign(miner, this.others ? { state: 'pool' } :
            { state: this.steps === AT_OLD_POOL ? 'fall_back' : 'alone', credit_part: 0 });
        Object.assign(miner.earnings, this.odds);
        if (this.steps === AT_OLD_POOL)
            Object.assign(miner.earnings, { hashrate: 0, sats_per_day: 0, payment: null,
                                            split_hashrate: this.rate, split: this.odds });
        if (aux === undefined)
            return;
        Object.assign(miner.aux, { payment: this.prospect(aux), paid: this.paid(1), advice: null });
    }

    payments(payments) {
        const period = new Date(this.now * 1000).toISOString().slice(0, 7);
        const sumOf = ({ sats, wait_s: wait }) => Math.round(sats * Math.ceil(this.age_s / wait));
        const [own, aux] = this.coins.map((coin) => (!this.paid_s ? [] :
            [{ period, amount_sats: String(sumOf(this.prospect(coin))) }]));
        Object.assign(payments, { sums: own, related: aux ? [{ sums: aux }] : [] });
    }

    // The difficulties of the best shares are the work divided by the times of a Poisson process.
    bestShares() {
        const random = seeded(29);
        let time = 0;
        return Array.from({ length: 10 }, (_, i) => ({
            difficulty: this.rate * this.age_s / this.unit / (time -= Math.log(random())),
            at: this.now - Math.round(random() * Math.min(i === 3 ? DAY_S : YEAR_S, this.age_s)),
            worker: this.workers[Math.floor(random() * this.workers.length)].name }));
    }

    activity(activity) {
        const { now, workers: [{ worker: model }] } = activity;
        const mining = { rate: this.rate, workers: this.counts.workers_mining,
                         since: this.now - this.age_s };
        const workers = this.workers.toSorted((a, b) => a.state.localeCompare(b.state)).slice(0, 8);
        const [hour, day, week] = [[10, 360], [600, 144], [3600, 168]].map(([step, length]) =>
            stepsOf(mining, step, length, now));
        const recent = averageOf(hour, now, 600);
        Object.assign(activity, this.counts, {
            hashrate_10m: recent, hashrate_here: this.steps === AT_OLD_POOL ? 0 : recent,
            hashrate_24h: averageOf(this.others ? day : hour, now, DAY_S),
            last_share_at: now - 2, reads_devices: true, best_shares: this.bestShares(),
            shares: { accepted: !this.others ? hour.reduce((sum, step) => sum + step[2], 0) :
                Math.round(this.age_s * mining.workers * SHARES_PER_S * 0.9973) },
            history: { hour, day, week },
            workers: workers.map(({ name, device, rate, state, celsius }) => ({
                temperature_c: celsius,
                worker: { ...model, name, device, state, condition: state,
                          is_online: state !== 'away',
                          shares: { accepted: 40310, stale: state === 'low' ? 1290 : 0 },
                          hashrate_10m: rate * recent / this.rate } })) });
    }

    links(document) {
        const random = seeded(5);
        let time = document.now - 8;
        document.links = Array.from({ length: 9 }, (_, i) => ({
            height: 118204 - i, id: hexOf(random),
            time: time -= i && Math.ceil(random() * 2 * LINK_S),
            grains: 6 + Math.floor(random() * 22),
            address: random() < this.part ? this.address : hexOf(random) }));
    }

    round() {
        const last = this.paid(0)[0]?.found_at ?? null;
        const seconds = last === null ? this.age_s : this.now - last;
        return { last_block_at: last, is_complete: true,
                 expected: seconds * this.poolRate / this.coins[0].work };
    }

    change(document) {
        const { others, counts } = this;
        const changes = {
            status: () => this.status(document), address: () => this.miner(document),
            payments: () => this.payments(document), activity: () => this.activity(document),
            links: () => this.links(document),
            addresses: () => ({ total: 1, addresses: [{ address: this.address }] }),
            workers: () => ({ ...counts, total: counts.workers_mining - counts.workers_low }),
            standings: () => ({ count: others?.miners ?? 0,
                                own: others && { place: others.place, part: this.part } }),
            luck: () => ({ round: this.round() }),
            blocks: () => ({ blocks: [], aux: undefined }),
            payouts_history: () => ({ blocks: this.paid(0) }), notified: () => ({ entries: [] }),
        };
        Object.assign(document, changes[document.document]?.());
    }
}

/** @returns {(document: any) => void} for WatchedPage.openChanged, on the overview only */
export function asOwner(facts, address) {
    const owner = new Owner(facts, address);
    return (document) => owner.change(document);
}
