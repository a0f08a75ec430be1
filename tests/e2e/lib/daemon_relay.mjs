// A relay between a node and its coin daemon. It passes on every call unchanged; a subclass
// overrides `exchange` to delay, change or record calls and answers.
import { createServer, request } from 'node:http';

const DOWNLOADING = { code: -10, message: 'Bitcoin is downloading blocks...' };

/** @typedef {{status: number, body: string}} Reply */

export class DaemonRelay {
    /** @param {number} port RPC port of the daemon on loopback */
    static async open(port) {
        const relay = new this();
        relay.server = createServer((call, answer) =>
            relay.pass(port, call, answer).catch(() => answer.destroy()));
        await new Promise((done) => { relay.server.listen(0, '127.0.0.1', done); });
        relay.url = `http://127.0.0.1:${relay.server.address().port}`;
        return relay;
    }

    /**
     * @param {number} port
     * @param {import('node:http').IncomingMessage} call
     * @param {import('node:http').ServerResponse} answer
     */
    async pass(port, call, answer) {
        const { authorization = '' } = call.headers;
        const send = async (body) => {
            const headers = { 'content-length': Buffer.byteLength(body),
                              ...(authorization && { authorization }) };
            const onward = request({ host: '127.0.0.1', port, method: 'POST', path: '/', headers });
            answer.on('close', () => onward.destroy());
            const reply = await new Promise((done, reject) => {
                onward.on('response', done).on('error', reject).end(body);
            });
            return { status: reply.statusCode, body: await textOf(reply) };
        };
        const reply = await this.exchange(await textOf(call), send);
        if (reply !== null)
            answer.writeHead(reply.status, { 'content-type': 'application/json' }).end(reply.body);
    }

    /**
     * @param {string} call the node's request
     * @param {(call: string) => Promise<Reply>} send asks the daemon
     * @returns {Promise<Reply | null>} null: the node gets no answer
     */
    exchange(call, send) {
        return send(call);
    }

    close() {
        this.server.closeAllConnections();
        this.server.close();
    }
}

// Shows a daemon as one in its first sync, which has only a part of the coin's blocks.
export class SyncingDaemon extends DaemonRelay {
    isSyncing = true;
    headers = 0; // the height of the coin

    async exchange(call, send) {
        const { method, id } = JSON.parse(call);
        if (this.isSyncing && method === 'getblocktemplate')
            return { status: 500, body: JSON.stringify({ id, result: null, error: DOWNLOADING }) };
        if (!this.isSyncing || method !== 'getblockchaininfo')
            return send(call);
        const answer = JSON.parse((await send(call)).body);
        Object.assign(answer.result, { initialblockdownload: true, headers: this.headers,
                                       verificationprogress: answer.result.blocks / this.headers });
        return { status: 200, body: JSON.stringify(answer) };
    }
}

export async function textOf(stream) {
    return Buffer.concat(await stream.toArray()).toString();
}
