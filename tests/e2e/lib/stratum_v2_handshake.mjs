// The client's side of Stratum V2's handshake, Noise_NX_Secp256k1+EllSwift_ChaChaPoly_SHA256, and
// the encryption of frames. Shares no code with the node: keys and signatures come from npm
// packages, the rest from the specification.
import { createCipheriv, createDecipheriv, createECDH, createHmac } from 'node:crypto';
import { schnorr } from '@noble/curves/secp256k1.js';
import { createBase58check } from '@scure/base';
import { elligatorSwift } from '@scure/btc-signer/p2p.js';
import { sha256, taggedHash } from './bytes.mjs';

const PROTOCOL = 'Noise_NX_Secp256k1+EllSwift_ChaChaPoly_SHA256';
const MAC_SIZE = 16;
const KEY_SIZE = 64; // an encoded public key
const CERTIFICATE_SIZE = 74;
const CLOCK_TOLERANCE = 10; // seconds
const EMPTY = Buffer.alloc(0);

export const ANSWER_SIZE = KEY_SIZE + KEY_SIZE + MAC_SIZE + CERTIFICATE_SIZE + MAC_SIZE;

/**
 * Reads an authority key from its text form, as in `stratum2+tcp://HOST:PORT/KEY`.
 *
 * @param {string} text
 * @returns {Buffer} The x coordinate.
 */
export function readAuthority(text) {
    const bytes = Buffer.from(createBase58check(sha256).decode(text));
    if (bytes.length !== 34 || bytes.readUInt16LE() !== 1)
        throw new Error(`not an authority key: ${text}`);
    return bytes.subarray(2);
}

/** @returns {KeyPair} */
function newPair() {
    const { privateKey, publicKey } = elligatorSwift.keygen();
    return { secret: Buffer.from(privateKey), key: Buffer.from(publicKey) };
}

/** One direction of an encrypted connection. */
export class Cipher {
    /** @param {Buffer} key */
    constructor(key) {
        this.key = key;
        this.count = 0n;
    }

    nonce() {
        const nonce = Buffer.alloc(12);
        nonce.writeBigUInt64LE(this.count++, 4);
        return nonce;
    }

    /**
     * @param {Uint8Array} plain
     * @param {Buffer} [associated]
     */
    seal(plain, associated = EMPTY) {
        const cipher = createCipheriv('chacha20-poly1305', this.key, this.nonce(),
                                      { authTagLength: MAC_SIZE });
        cipher.setAAD(associated, { plaintextLength: plain.length });
        const sealed = [cipher.update(plain), cipher.final()];
        return Buffer.concat([...sealed, cipher.getAuthTag()]);
    }

    /**
     * Throws if the MAC is wrong.
     *
     * @param {Buffer} sealed
     * @param {Buffer} [associated]
     */
    open(sealed, associated = EMPTY) {
        const size = sealed.length - MAC_SIZE;
        const cipher = createDecipheriv('chacha20-poly1305', this.key, this.nonce(),
                                        { authTagLength: MAC_SIZE });
        cipher.setAAD(associated, { plaintextLength: size });
        cipher.setAuthTag(sealed.subarray(size));
        return Buffer.concat([cipher.update(sealed.subarray(0, size)), cipher.final()]);
    }
}

/**
 * @param {Buffer} chaining
 * @param {Uint8Array} input
 * @returns {[Buffer, Buffer]}
 */
function deriveKeys(chaining, input) {
    const hmac = (key, ...parts) =>
        createHmac('sha256', key).update(Buffer.concat(parts)).digest();
    const secret = hmac(chaining, input);
    const first = hmac(secret, Buffer.from([1]));
    return [first, hmac(secret, first, Buffer.from([2]))];
}

/**
 * The secret that the client shares with one of the server's keys.
 *
 * @param {KeyPair} pair
 * @param {Buffer} serverKey - Encoded.
 */
function sharedSecret({ secret, key }, serverKey) {
    const exchange = createECDH('secp256k1');
    exchange.setPrivateKey(secret);
    const x = exchange.computeSecret(Buffer.concat([Buffer.from([2]),
                                                    elligatorSwift.decode(serverKey)]));
    return taggedHash('bip324_ellswift_xonly_ecdh', Buffer.concat([key, serverKey, x]));
}

/**
 * @typedef {object} KeyPair
 * @property {Buffer} secret
 * @property {Buffer} key - Encoded.
 *
 * @typedef {object} Certificate
 * @property {number} version
 * @property {number} validFrom - Seconds since 1970.
 * @property {number} validUntil - Seconds since 1970.
 */

/**
 * Throws unless the authority has signed the server's key for this time.
 *
 * @param {Buffer} bytes
 * @param {Buffer} serverKey - Encoded.
 * @param {Buffer} authority - The x coordinate.
 * @param {number} now - Seconds since 1970.
 */
function checkCertificate(bytes, serverKey, authority, now) {
    const signed = sha256(Buffer.concat([bytes.subarray(0, 10), elligatorSwift.decode(serverKey)]));
    if (bytes.readUInt16LE() !== 0)
        throw new Error('certificate: unknown version');
    if (now < bytes.readUInt32LE(2) - CLOCK_TOLERANCE ||
        now > bytes.readUInt32LE(6) + CLOCK_TOLERANCE)
        throw new Error('certificate: not valid at this time');
    if (!schnorr.verify(bytes.subarray(10), signed, authority))
        throw new Error('certificate: not signed by the authority');
}

export class Handshake {
    /**
     * @param {Buffer | null} authority - Without one, the server's certificate is not checked.
     * @param {KeyPair} [pair] - Of the client.
     */
    constructor(authority, pair = newPair()) {
        this.authority = authority;
        this.pair = pair;
        this.chaining = sha256(Buffer.from(PROTOCOL, 'ascii'));
        this.hash = this.chaining;
        this.mix(EMPTY);
        this.mix(pair.key);
        this.mix(EMPTY);
    }

    /** @param {Uint8Array} bytes */
    mix(bytes) {
        this.hash = sha256(Buffer.concat([this.hash, bytes]));
    }

    /**
     * The cipher for the next sealed part of the answer.
     *
     * @param {Buffer} serverKey
     */
    agree(serverKey) {
        const [chaining, key] = deriveKeys(this.chaining, sharedSecret(this.pair, serverKey));
        this.chaining = chaining;
        return new Cipher(key);
    }

    /**
     * @param {Cipher} cipher
     * @param {Buffer} sealed
     */
    openPart(cipher, sealed) {
        const plain = cipher.open(sealed, this.hash);
        this.mix(sealed);
        return plain;
    }

    /**
     * Reads the server's answer of ANSWER_SIZE bytes; throws if it is wrong.
     *
     * @param {Buffer} answer
     * @param {number} [now] - Seconds since 1970.
     * @returns {{ toServer: Cipher, toClient: Cipher, certificate: Certificate }}
     */
    finish(answer, now = Date.now() / 1000) {
        const fresh = answer.subarray(0, KEY_SIZE);
        const split = KEY_SIZE + KEY_SIZE + MAC_SIZE;
        this.mix(fresh);
        const serverKey = this.openPart(this.agree(fresh), answer.subarray(KEY_SIZE, split));
        const bytes = this.openPart(this.agree(serverKey), answer.subarray(split, ANSWER_SIZE));
        if (this.authority !== null)
            checkCertificate(bytes, serverKey, this.authority, now);
        const [toServer, toClient] = deriveKeys(this.chaining, EMPTY).map((key) => new Cipher(key));
        return { toServer, toClient,
                 certificate: { version: bytes.readUInt16LE(), validFrom: bytes.readUInt32LE(2),
                                validUntil: bytes.readUInt32LE(6) } };
    }
}
