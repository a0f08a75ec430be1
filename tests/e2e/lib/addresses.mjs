// Payout addresses of all five script kinds, derived from a seed without private keys. Has its own
// encoders for base58check, bech32, bech32m and CashAddr, independent of the node.
import { hash as digest } from 'node:crypto';
import { sha256, sha256d } from './bytes.mjs';

// Address versions and prefixes of the chains in docs/protocol/protocol.md, section 1.
const FORMS = {
    bitcoin: { prefix: 'bc' },
    bitcoincash: { cashPrefix: 'bitcoincash' },
    chipnet: { cashPrefix: 'bchtest' },
    regtest: { p2pkh: 0x6f, p2sh: 0xc4, prefix: 'bcrt' },
    'litecoin-regtest': { p2pkh: 0x6f, p2sh: 0x3a, prefix: 'rltc' },
    'bitcoincash-regtest': { cashPrefix: 'bchreg' },
    devchain: { p2pkh: 0x6f, p2sh: 0xc4, prefix: 'bcrt' },
    'devchain-scrypt': { p2pkh: 0x6f, p2sh: 0x3a, prefix: 'rltc' },
};

const BASE58 = '123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz';
const BECH32 = 'qpzry9x8gf2tvdw0s3jn54khce6mua7l';
const BECH32_GENERATOR = [0x3b6a57b2, 0x26508e6d, 0x1ea119fa, 0x3d4233dd, 0x2a1462b3];
const CASH_GENERATOR = [0x98f2bc8e61n, 0x79b76d99e2n, 0xf33e5fb3c4n, 0xae2eabe2a8n, 0x1e4f43e470n];
const CASH_VERSIONS = { p2pkh: 0, p2sh: 8 };
const FIELD = (1n << 256n) - (1n << 32n) - 977n; // of secp256k1

function base58Check(version, hash) {
    const payload = Buffer.concat([Buffer.from([version]), hash]);
    const bytes = Buffer.concat([payload, sha256d(payload).subarray(0, 4)]);
    let number = BigInt('0x' + bytes.toString('hex'));
    let text = '';
    for (; number > 0n; number /= 58n)
        text = BASE58[Number(number % 58n)] + text;
    return text;
}

function bech32Polymod(values) {
    let sum = 1;
    for (const value of values) {
        const top = sum >>> 25;
        sum = ((sum & 0x1ffffff) << 5) ^ value;
        for (let i = 0; i < 5; i++)
            sum ^= (top >>> i) & 1 ? BECH32_GENERATOR[i] : 0;
    }
    return sum >>> 0;
}

function toFiveBits(bytes) {
    const values = [];
    let bits = 0;
    let count = 0;
    for (const byte of bytes) {
        bits = (bits << 8 | byte) & 0xfff;
        for (count += 8; count >= 5; count -= 5)
            values.push(bits >> (count - 5) & 31);
    }
    if (count > 0)
        values.push(bits << (5 - count) & 31);
    return values;
}

function segwit(prefix, version, program) {
    const values = [version, ...toFiveBits(program)];
    const letters = [...prefix].map((letter) => letter.charCodeAt(0));
    const head = [...letters.map((code) => code >> 5), 0, ...letters.map((code) => code & 31)];
    const constant = version === 0 ? 1 : 0x2bc830a3;
    const sum = (bech32Polymod([...head, ...values, 0, 0, 0, 0, 0, 0]) ^ constant) >>> 0;
    for (let i = 0; i < 6; i++)
        values.push(sum >>> (5 * (5 - i)) & 31);
    return prefix + '1' + values.map((value) => BECH32[value]).join('');
}

function cashPolymod(values) {
    let sum = 1n;
    for (const value of values) {
        const top = sum >> 35n;
        sum = (sum & 0x7ffffffffn) << 5n ^ BigInt(value);
        for (let i = 0n; i < 5n; i++)
            sum ^= top >> i & 1n ? CASH_GENERATOR[i] : 0n;
    }
    return sum ^ 1n;
}

function cashAddr(prefix, version, hash) {
    const values = toFiveBits([version, ...hash]);
    const head = [...prefix].map((letter) => letter.charCodeAt(0) & 31);
    const sum = cashPolymod([...head, 0, ...values, ...Array(8).fill(0)]);
    for (let shift = 35n; shift >= 0n; shift -= 5n)
        values.push(Number(sum >> shift & 31n));
    return `${prefix}:${values.map((value) => BECH32[value]).join('')}`;
}

// kind: p2pkh or p2sh
function ofHash(form, kind, hash) {
    return form.cashPrefix === undefined ? base58Check(form[kind], hash)
                                         : cashAddr(form.cashPrefix, CASH_VERSIONS[kind], hash);
}

function power(base, exponent) {
    let result = 1n;
    for (; exponent > 0n; exponent >>= 1n) {
        if (exponent & 1n)
            result = result * base % FIELD;
        base = base * base % FIELD;
    }
    return result;
}

// The x coordinate of a curve point, as required for taproot addresses.
function curveKey(seed) {
    for (let i = 0; ; i++) {
        const bytes = sha256(Buffer.from(`${seed} ${i}`));
        const x = BigInt('0x' + bytes.toString('hex'));
        const square = (x * x % FIELD * x + 7n) % FIELD;
        if (x < FIELD && power(square, (FIELD - 1n) / 2n) === 1n)
            return bytes;
    }
}

const hash20 = (seed) => sha256(Buffer.from(seed)).subarray(0, 20);
const hash32 = (seed) => sha256(Buffer.from(seed));

const KINDS = {
    p2wpkh: (form, seed) => [segwit(form.prefix, 0, hash20(seed)),
                             '0014' + hash20(seed).toString('hex')],
    p2wsh: (form, seed) => [segwit(form.prefix, 0, hash32(seed)),
                            '0020' + hash32(seed).toString('hex')],
    p2tr: (form, seed) => [segwit(form.prefix, 1, curveKey(seed)),
                           '5120' + curveKey(seed).toString('hex')],
    p2pkh: (form, seed) => [ofHash(form, 'p2pkh', hash20(seed)),
                            '76a914' + hash20(seed).toString('hex') + '88ac'],
    p2sh: (form, seed) => [ofHash(form, 'p2sh', hash20(seed)),
                           'a914' + hash20(seed).toString('hex') + '87'],
};

// [{ kind, address, script }], one of each kind, the same for the same seed.
export function addressesOfAllKinds(chain, seed) {
    return Object.keys(KINDS).map((kind) => addressOf(chain, kind, seed));
}

/** The factory address of a NerdQAxe, converted for this chain. */
export function factoryAddress(chain) {
    return segwit(FORMS[chain].prefix, 0,
                  Buffer.from('f4fcf1f36466bece1fac0efefc4788432104f28a', 'hex'));
}

export function addressOf(chain, kind, seed) {
    const [address, script] = KINDS[kind](FORMS[chain], `${seed} ${kind}`);
    return { kind, address, script };
}

/** The P2SH address of this script, in the form of addressOf. */
export function addressOfScript(chain, redeemScript) {
    const hash = digest('ripemd160', sha256(redeemScript), 'buffer');
    return { kind: 'p2sh', address: ofHash(FORMS[chain], 'p2sh', hash),
             script: `a914${hash.toString('hex')}87` };
}
