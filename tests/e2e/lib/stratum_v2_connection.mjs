// An encrypted connection of Stratum V2: handshake, frames and messages, without mining.
import { connect } from 'node:net';
import { once } from 'node:events';
import { ANSWER_SIZE, Handshake, readAuthority } from './stratum_v2_handshake.mjs';
import { HEADER_SIZE, decode, encode, headerBytes, readHeader } from './stratum_v2_messages.mjs';
import { within } from './checks.mjs';

const MAC_SIZE = 16;
const BLOCK_MAX = 65519;   // plaintext bytes that are encrypted as one piece
const PAYLOAD_MAX = 0xffffff;
const ANSWER_SECONDS = 10; // longest wait for an answer

/** @typedef {import('./stratum_v2_messages.mjs').Frame} Frame */
/** @typedef {import('./stratum_v2_handshake.mjs').KeyPair} KeyPair */
/** @typedef {{ name: string, [field: string]: any }} Message */

/** @param {number} size - Of a payload. */
const sealedSize = (size) => size + MAC_SIZE * Math.ceil(size / BLOCK_MAX);

/**
 * Cuts bytes into the pieces that are encrypted separately.
 *
 * @param {Buffer} bytes
 * @param {number} size
 */
function piecesOf(bytes, size) {
    return Array.from({ length: Math.ceil(bytes.length / size) },
                      (_, i) => bytes.subarray(i * size, (i + 1) * size));
}

export class V2Connection {
    /**
     * @param {number} port
     * @param {object} [options]
     * @param {string} [options.host]
     * @param {string | null} [options.authority] - Text form of the node's key; null: any node.
     * @param {number} [options.payloadMax] - Largest payload that the client can read.
     * @param {KeyPair} [options.pair] - Of the client; random by default.
     * @param {number} [options.now] - The client's clock, in seconds since 1970.
     */
    constructor(port, { host = '127.0.0.1', authority = null, payloadMax = PAYLOAD_MAX,
                        pair = undefined, now = undefined } = {}) {
        this.now = now;
        this.place = { port, host };
        this.pair = pair;
        this.payloadMax = payloadMax;
        this.authority = authority === null ? null : readAuthority(authority);
        /** @type {Message[]} */
        this.messages = [];
        this.isClosed = false;
        this.closedAt = 0;
        this.fault = ''; // what the node sent wrong
        /** @type {import('./stratum_v2_handshake.mjs').Cipher | null} */
        this.toServer = null;
        /** @type {import('./stratum_v2_handshake.mjs').Cipher | null} */
        this.toClient = null;
        this.received = Buffer.alloc(0);
        /** @type {{ extension: number, type: number, size: number } | null} */
        this.header = null;
        /** @type {((message: Message) => void)[]} */
        this.listeners = [];
        /** @type {((value: void) => void)[]} */
        this.wakers = [];
    }

    /** Connects and completes the handshake. */
    async open() {
        await this.connect();
        const handshake = new Handshake(this.authority, this.pair);
        this.socket.write(handshake.pair.key);
        await this.until('the answer to the handshake', () => this.received.length >= ANSWER_SIZE);
        const { toServer, toClient } = handshake.finish(this.take(ANSWER_SIZE), this.now);
        Object.assign(this, { toServer, toClient });
        this.readFrames();
    }

    /** Connects only, to write other bytes than a handshake. */
    async connect() {
        this.socket = connect(this.place);
        this.socket.setNoDelay(true);
        this.socket.on('data', (bytes) => this.receive(bytes));
        this.socket.on('error', () => {});
        this.socket.on('close', () => this.end());
        await once(this.socket, 'connect');
    }

    end() {
        this.isClosed = true;
        this.closedAt = Date.now();
        this.wake();
    }

    wake() {
        this.wakers.splice(0).forEach((waker) => waker());
    }

    /**
     * Waits until the condition holds after a message; throws if the connection ends before.
     *
     * @template T
     * @param {string} what
     * @param {() => T} condition
     * @returns {Promise<T>}
     */
    async until(what, condition) {
        const wait = async () => {
            for (;;) {
                const value = condition();
                if (value)
                    return value;
                if (this.isClosed)
                    throw new Error(`the node closed the connection before ${what}${this.fault}`);
                await new Promise((done) => { this.wakers.push(done); });
            }
        };
        return within(ANSWER_SECONDS, what, wait());
    }

    /** @param {number} size */
    take(size) {
        const bytes = this.received.subarray(0, size);
        this.received = this.received.subarray(size);
        return bytes;
    }

    /** @param {Buffer} bytes */
    receive(bytes) {
        this.received = Buffer.concat([this.received, bytes]);
        try {
            this.readFrames();
        } catch (error) {
            this.fault = `: ${error.message}`;
            this.close();
        }
        this.wake();
    }

    readFrames() {
        while (this.toClient !== null && !this.isClosed) {
            if (this.header === null && this.received.length >= HEADER_SIZE + MAC_SIZE)
                this.header = readHeader(this.toClient.open(this.take(HEADER_SIZE + MAC_SIZE)));
            if (this.header === null)
                return;
            const { extension, type, size } = this.header;
            if (size > this.payloadMax)
                throw new Error(`message ${type} has ${size} bytes, ${this.payloadMax} at most`);
            if (this.received.length < sealedSize(size))
                return;
            const pieces = piecesOf(this.take(sealedSize(size)), BLOCK_MAX + MAC_SIZE);
            this.header = null;
            const payload = Buffer.concat(pieces.map((piece) => this.toClient.open(piece)));
            const message = decode({ extension, type, payload });
            this.messages.push(message);
            this.listeners.forEach((take) => take(message));
        }
    }

    /**
     * @param {string} name
     * @param {Record<string, any>} values
     * @param {Buffer} [more] - TLV fields.
     */
    send(name, values, more = undefined) {
        this.sendFrame(encode(name, values, more));
    }

    /** @param {Frame} frame */
    sendFrame(frame) {
        if (this.isClosed)
            return;
        this.socket.write(Buffer.concat([headerBytes(frame), ...piecesOf(frame.payload, BLOCK_MAX)]
            .map((piece) => this.toServer.seal(piece))));
    }

    /**
     * Sends a message and waits for the first one with one of these names.
     *
     * @param {string} name
     * @param {Record<string, any>} values
     * @param {string[]} answers
     * @returns {Promise<Message>}
     */
    async ask(name, values, answers) {
        const begin = this.messages.length;
        this.send(name, values);
        return this.until(answers[0], () =>
            this.messages.slice(begin).find((message) => answers.includes(message.name)));
    }

    close() {
        this.socket.destroy();
        this.end();
    }
}
