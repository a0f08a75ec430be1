// Scales the documents of a node on devchain to those of a pool on a real coin, which no CPU can
// mine. Parts, states and texts stay the node's own; names, amounts, hashrates and times change.
const DAY_S = 86400;
const YEAR_S = 365.25 * DAY_S;
const DEVCHAIN_COINS = 50; // per block

// block_s: the pool's time for a block. example: the hashrate of the member "income".
export const BITCOIN = {
    pool: { name: 'Reef', chain: 'bitcoin', coin: 'BTC', coin_name: 'Bitcoin' },
    coins: 3.125, hashrate: 19e15, block_s: YEAR_S, example: 1e12 };
export const LITECOIN = {
    pool: { name: 'Lagoon', chain: 'litecoin', coin: 'LTC', coin_name: 'Litecoin',
            aux_chain: 'dogecoin', aux_coin: 'DOGE', aux_name: 'Dogecoin' },
    coins: 6.25, hashrate: 4.5e12, block_s: DAY_S, example: 1e9 };

// byName: by the name of a member; the first match applies.
function factorsOf(status, real) {
    const rate = real.hashrate / status.income.pool_hashrate;
    const time = real.block_s / status.job.expected_s;
    const coins = real.coins / DEVCHAIN_COINS;
    return { rate, time, coins, byName: [
        [/hashrate/, rate], [/^(network_difficulty|block_work)$/, rate * time],
        [/difficulty$/, rate], [/^(best_part|expected)$/, 1 / time],
        [/^(expected|interval|(solo_)?wait|(next|first)_payment)_s$/, time],
        [/^aux_sats_per_day$/, 1 / time], [/^sats_per_day$/, coins / time]] };
}

function scale(object, factors, coins) {
    for (const [name, value] of Object.entries(object)) {
        const factor = /(^|_)sats$/.test(name) ? coins :
            factors.byName.find(([pattern]) => pattern.test(name))?.[1];
        if (name === 'hashrates')
            object[name] = value.map((each) => each * factor);
        else if (name === 'history' && value?.day !== undefined)
            Object.values(value).flat()
                .forEach((step) => { step[1] &&= step[1] * factors.rate; });
        else if (typeof value === 'object' && value !== null)
            scale(value, factors, /^aux(_payment)?$/.test(name) || value.is_aux ? 1 : coins);
        else if (factor !== undefined && value !== null)
            object[name] = typeof value === 'string' ? String(Math.round(value * factor)) :
                value * factor;
    }
}

function setChances(payment) {
    if (payment)
        Object.assign(payment, { chance_month: -Math.expm1(-YEAR_S / 12 / payment.wait_s),
                                 chance_year: -Math.expm1(-YEAR_S / payment.wait_s) });
}

/** @returns {Promise<(document: any, url?: string) => void>} for WatchedPage.openChanged */
export async function asRealPool(node, real) {
    const factors = factorsOf(await node.ask('status'), real);
    return (document, url = '') => {
        const { income, earnings } = document;
        const example = income?.hashrate * factors.rate;
        scale(document, factors, document.is_aux || url.includes('coin=aux') ? 1 : factors.coins);
        if (document.document === 'status') {
            Object.assign(document.pool, real.pool);
            for (const name of Object.keys(income).filter((each) => /^hashrate|per_day/.test(each)))
                income[name] *= real.example / example;
        }
        if (document.document === 'address') {
            [earnings.payment, document.aux?.payment].forEach(setChances);
            earnings.block_chance_year =
                -Math.expm1(-YEAR_S / real.block_s * earnings.hashrate / real.hashrate);
        }
    };
}
