// A JSON-RPC client for coin daemons.
import { readFileSync } from 'node:fs';
import { request } from 'node:http';

const TIMEOUT_MS = 180000; // one call may mine hundreds of blocks

export class RpcError extends Error {
    constructor(method, error) {
        super(`${method}: ${error.message} (${error.code})`);
        this.code = error.code;
    }
}

function post(to, body) {
    return new Promise((done, reject) => {
        const headers = { 'content-type': 'application/json' };
        // A daemon with a fast clock would close a kept connection just as it is used again.
        const call = request({ ...to, method: 'POST', path: '/', headers, agent: false },
            (answer) => {
                let text = '';
                answer.setEncoding('utf8');
                answer.on('data', (data) => { text += data; });
                answer.on('end', () => done(text));
                answer.on('error', reject);
            });
        call.on('timeout', () => call.destroy(new Error(`no answer within ${to.timeout} ms`)));
        call.on('error', reject);
        call.end(body);
    });
}

function resultOf(method, reply) {
    if (reply.error)
        throw new RpcError(method, reply.error);
    return reply.result;
}

export class Rpc {
    // place: host, if not loopback, and login, as in 'user:password', or the file that has it.
    constructor(port, { host = '127.0.0.1', login = '', cookie = null } = {}) {
        this.cookie = cookie;
        this.to = { host, port, timeout: TIMEOUT_MS, ...(login === '' ? {} : { auth: login }) };
        this.url = `http://${login === '' ? '' : `${login}@`}${host}:${port}`;
    }

    async send(message) {
        if (this.cookie !== null)
            this.to.auth = readFileSync(this.cookie, 'utf8'); // new at each start
        return JSON.parse(await post(this.to, JSON.stringify(message)));
    }

    async call(method, ...params) {
        return resultOf(method, await this.send({ jsonrpc: '1.0', id: 1, method, params }));
    }

    // Calls a method with each of these values as its only parameter, in one batch.
    async callEach(method, values) {
        const calls = values.map((value, id) => ({ jsonrpc: '1.0', id, method, params: [value] }));
        return (await this.send(calls)).map((reply) => resultOf(method, reply));
    }

    async blockAt(height) {
        return this.call('getblock', await this.call('getblockhash', height), 0);
    }

    async headerAt(height) {
        return this.call('getblockheader', await this.call('getblockhash', height), false);
    }
}
