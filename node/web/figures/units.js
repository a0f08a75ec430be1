// Formats numbers with their units.

const PREFIXES = ['', 'k', 'M', 'G', 'T', 'P', 'E', 'Z', 'Y'];
const SATS_PER_COIN = 100000000n;
const NO_BREAK = '\u00a0';
const GROUP = '\u202f';

// Of the pool's coin and of its auxiliary chain: the unit of amounts, and the name in sentences.
let [coin, chain] = ['coins', 'coin'];
let [auxCoin, auxChain] = ['aux coins', 'second coin'];
let blocksPerLevel = 1;
/** @type {Api['Status']['prices']} */
let prices = null;

/** @type {Map<Money, string | null | undefined>} The block explorers. Pages only link to them. */
const explorers = new Map();

/** @param {string} text */
function capitalised(text) {
    return text.charAt(0).toUpperCase() + text.slice(1);
}

/**
 * Sets the units, names and explorers of the coins. Test networks have no ticker.
 * @param {Api['Status']['pool']} pool
 */
export function setCoins(pool) {
    [coin, chain] = [pool.coin ?? (pool.real ? 'test coins' : 'coins'), pool.coin_name];
    [auxCoin, auxChain] = [pool.aux_coin ?? 'aux coins', pool.aux_name ?? auxChain];
    explorers.set(OWN_MONEY, pool.explorer).set(AUX_MONEY, pool.aux_explorer);
    blocksPerLevel = pool.blocks_per_level;
}

/**
 * The blocks of the pool's coin in so many levels: ten each once they take a minute, else one.
 * @param {number} levels
 */
export function blocksIn(levels) {
    return levels * blocksPerLevel;
}

/** The wait until new work counts for payouts: "six Litecoin blocks". */
export function epochWords() {
    return `${blocksPerLevel > 1 ? 'sixty' : 'six'} ${chain} blocks`;
}

/** @param {Api['Status']['prices']} set */
export function setPrices(set) {
    prices = set;
}

/** @param {string} digits */
function grouped(digits) {
    return digits.replace(/\B(?=(\d{3})+$)/g, GROUP);
}

/** @param {number} number */
export function count(number) {
    return grouped(String(Math.round(number)));
}

/**
 * "1 miner", "2 miners"
 * @param {number} number
 * @param {string} word
 * @param {string} [many]
 */
export function counted(number, word, many = `${word}s`) {
    return `${count(number)}${NO_BREAK}${number === 1 ? word : many}`;
}

/**
 * Three significant digits: 999.6 is 1.00 of the next prefix.
 * @param {number} value
 * @param {string} unit
 */
function scaled(value, unit) {
    let place = 0;
    while (value >= 999.5 && place < PREFIXES.length - 1) {
        value /= 1000;
        place++;
    }
    const decimals = value >= 99.95 || (place === 0 && Number.isInteger(value)) ? 0
        : value >= 9.995 ? 1 : 2;
    return `${value.toFixed(decimals)}${NO_BREAK}${PREFIXES[place]}${unit}`;
}

/** @param {number} hashesPerSecond */
export function hashrate(hashesPerSecond) {
    if (hashesPerSecond > 0 && hashesPerSecond < 0.01) // on test chains; not "0.00" beside an income
        return `${Number(hashesPerSecond.toPrecision(2))}${NO_BREAK}H/s`;
    return hashesPerSecond > 0 ? scaled(hashesPerSecond, 'H/s') : `0${NO_BREAK}H/s`;
}

/** @param {number} size */
export function bytes(size) {
    return scaled(size, 'B');
}

/** @param {number} value */
export function difficulty(value) {
    return value >= 1000 ? scaled(value, '').trim() : String(Number(value.toPrecision(3)));
}

/** @param {number} part */
export function percent(part) {
    const value = part * 100;
    if (value === 0)
        return `0${NO_BREAK}%`;
    if (value < 0.0005)
        return `under 0.001${NO_BREAK}%`;
    if (value >= 999.5)
        return `${count(value)}${NO_BREAK}%`;
    return `${value.toFixed(value >= 9.995 ? 1 : value >= 0.0995 ? 2 : 3)}${NO_BREAK}%`;
}

/** @param {number} part - A chance, which is never certain. */
export function chance(part) {
    if (part > 0.99)
        return `over 99${NO_BREAK}%`;
    return part > 0 && part < 0.001 ? `1 in ${count(Number((1 / part).toPrecision(2)))}` :
        `${Number((part * 100).toPrecision(2))}${NO_BREAK}%`;
}

/**
 * sats: decimal text, as the documents carry amounts. Small ones of the first coin stay in sats.
 * @param {string} sats
 * @param {string} [unit] - Of whole coins.
 */
export function amount(sats, unit = coin) {
    const value = BigInt(sats);
    if (value < SATS_PER_COIN / 1000n && unit !== auxCoin)
        return counted(Number(value), 'sat');
    const whole = grouped(String(value / SATS_PER_COIN));
    return `${whole}.${String(value % SATS_PER_COIN).padStart(8, '0')} ${unit}`;
}

/**
 * @param {number} sats - An expected amount.
 * @param {string} [unit] - Of whole coins.
 * @returns {string} The amount, rounded to four digits.
 */
export function roughly(sats, unit = coin) {
    if (sats > 0 && sats < 0.5)
        return `under 1${NO_BREAK}sat`;
    if (sats < 99999.5)
        return counted(Math.round(sats), 'sat');
    const value = Number((sats / Number(SATS_PER_COIN)).toPrecision(4));
    const [whole, part] = value.toFixed(Math.max(0, 3 - Math.floor(Math.log10(value)))).split('.');
    return `${grouped(whole)}${part === undefined ? '' : `.${part}`}${NO_BREAK}${unit}`;
}

/** For lists of blocks, where a phone has no room for all digits of 10,000 Dogecoin.
 *  @param {Money} money @param {string} sats */
export function blockValue(money, sats) {
    const rounded = String(Math.round(Number(sats) / 1e6) * 1e6);
    return money === AUX_MONEY ? money.amount(rounded).replace('000000 ', ' ') : money.amount(sats);
}

/** @param {string} number @returns {string} As "85 EUR" or "-$85"; bare without a currency. */
export function inCurrency(number) {
    const currency = prices?.currency ?? '';
    return /^$|[$£¥]$/.test(currency) ? number.replace(/^-?/, (sign) => sign + currency) :
        `${number}${NO_BREAK}${currency}`;
}

/**
 * @param {number} sats - Of the pool's coin.
 * @param {number | null} [auxSats] - Of the second coin.
 * @returns {string} Their value at the prices that are set; empty if a price is missing.
 */
export function worth(sats, auxSats) {
    const parts = [[sats, prices?.coin], [auxSats, prices?.aux_coin]].filter(([each]) => each);
    const value = parts.reduce((sum, [each, price]) => sum + Number(each) * (price ?? NaN), 0) /
        Number(SATS_PER_COIN);
    if (!(value > 0))
        return '';
    const number = value >= 999.995 ? count(value) : Math.max(value, 0.01).toFixed(2);
    if (!prices?.currency)
        return `worth ${value < 0.005 ? 'under ' : ''}${number}`;
    return `${value < 0.005 ? 'under ' : `≈${NO_BREAK}`}${inCurrency(number)}`;
}

/**
 * @param {Money} money - Of the coin.
 * @param {'block' | 'address'} kind
 * @param {string} id
 * @returns {Link | null} Null on a test network.
 */
export function explorerLink(money, kind, id) {
    const site = explorers.get(money);
    return !site ? null :
        { words: new URL(site).host, href: `${site}/${kind}/${encodeURIComponent(bareAddress(id))}` };
}

/**
 * @param {string} address
 * @returns {string} Without the prefix up to a colon, which all addresses of its coin share.
 */
export function bareAddress(address) {
    return address.slice(address.indexOf(':') + 1);
}

/**
 * How pages write amounts of one coin: exact ones from decimal text, expected ones from numbers.
 * name: the unit, as "DOGE"; chain: as "Dogecoin".
 * @typedef {{ name: () => string, chain: () => string, amount: (sats: string) => string,
 *     roughly: (sats: number) => string, worth: (sats: string | number) => string }} Money
 */

/** @type {Money} */
export const OWN_MONEY = { name: () => coin, chain: () => chain, amount,
                           roughly: (sats) => roughly(sats), worth: (sats) => worth(Number(sats)) };
/** @type {Money} */
export const AUX_MONEY = { name: () => auxCoin, chain: () => auxChain,
                           amount: (sats) => amount(sats, auxCoin),
                           roughly: (sats) => roughly(sats, auxCoin),
                           worth: (sats) => worth(0, Number(sats)) };

/**
 * @param {{ coin_name: string, coin: string | null }} paid - Only an earlier pool has paid it.
 * @returns {Money}
 */
export function earlierMoney(paid) {
    const unit = paid.coin ?? paid.coin_name;
    return { name: () => unit, chain: () => paid.coin_name, amount: (sats) => amount(sats, unit),
             roughly: (sats) => roughly(sats, unit), worth: () => '' };
}

/** @param {number} seconds */
export function duration(seconds) {
    const s = Math.max(0, Math.floor(seconds));
    if (s < 60)
        return `${s}${NO_BREAK}s`;
    if (s < 3600)
        return `${Math.floor(s / 60)}${NO_BREAK}min`;
    if (s < 86400)
        return `${Math.floor(s / 3600)}${NO_BREAK}h ${Math.floor(s / 60) % 60}${NO_BREAK}min`;
    return `${Math.floor(s / 86400)}${NO_BREAK}d ${Math.floor(s / 3600) % 24}${NO_BREAK}h`;
}

/**
 * @type {[string, number, number][]} - Each unit, its length in seconds, and the count from which
 * the next unit is used.
 */
const LENGTHS = [['second', 1, 120], ['minute', 60, 120], ['hour', 3600, 48], ['day', 86400, 60],
                 ['month', 2629800, 24]];
const YEAR_S = 31557600;

/**
 * An average duration, in one unit because it is an estimate.
 * @param {number} seconds
 */
export function average(seconds) {
    if (seconds < 1)
        return 'under a second';
    const [word, length] = LENGTHS.find(([, each, most]) => seconds < (most - 0.5) * each) ??
        ['year', YEAR_S];
    const value = seconds / length;
    return counted(value < 1000 ? Math.round(value) : Number(value.toPrecision(3)), word);
}

/**
 * Timestamps of links can be ahead of the clock: they count as just now.
 * @param {number} then - In seconds since 1970; 0 means never.
 * @param {number} now - In seconds since 1970.
 * @returns {string}
 */
export function ago(then, now) {
    if (then === 0)
        return 'never';
    return now - then < 1 ? 'just now' : `${duration(now - then)} ago`;
}

/**
 * As `ago`, but with only the largest unit, for narrow places.
 * @param {number} then
 * @param {number} now
 */
export function shortlyAgo(then, now) {
    return ago(then, now).replace(/ \d+\u00a0\w+/, '');
}

// The exact time in the format of the browser's language.
const EXACT = new Intl.DateTimeFormat(undefined, { dateStyle: 'medium', timeStyle: 'long' });

/** @param {number} seconds */
export function exactTime(seconds) {
    return EXACT.format(new Date(seconds * 1000));
}

/**
 * A response time.
 * @param {number} ms
 */
export function latency(ms) {
    if (ms < 1)
        return `under 1${NO_BREAK}ms`;
    return ms < 1000 ? `${ms}${NO_BREAK}ms` : duration(ms / 1000);
}

/** @param {number} ms */
export function since(ms) {
    return ms < 1000 ? 'just now' : `${duration(ms / 1000)} ago`;
}

/**
 * @param {string} text - A fragment, such as "the disk is full".
 * @returns {string} A sentence with a full stop, and with a capital letter unless it begins with a
 *     URL, a path, a setting or the name of a program.
 */
export function sentence(text) {
    const isName = /^(\S*[-:/._\d]\w|\w+coind\b|devchain\b|shoal\b)/.test(text);
    const begun = isName ? text : capitalised(text);
    return /[.!?]$/.test(begun) ? begun : `${begun}.`;
}
