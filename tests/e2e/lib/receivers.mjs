// A receiver of notifications: an HTTP server that keeps what it received.
import { createServer as createHttp } from 'node:http';

/** Answers HTTP requests as one receiver does. */
export class HttpReceiver {
    /**
     * @param {object} options
     * @param {string} [options.answer] - Of the receiver, for a delivered message.
     * @param {number} [options.failures] - Requests that get status 500 first.
     * @param {boolean} [options.isHanging] - Never answers.
     */
    constructor({ answer = '{}', failures = 0, isHanging = false } = {}) {
        this.answer = answer;
        this.failures = failures;
        this.isHanging = isHanging;
        /** @type {{ path: string, headers: object, body: object }[]} */
        this.accepted = [];
        this.requests = 0;
        this.sockets = new Set();
    }

    /** @param {number} port */
    async listen(port = 0) {
        this.server = createHttp((request, reply) => this.take(request, reply));
        this.server.on('connection', (socket) => {
            this.sockets.add(socket);
            socket.on('close', () => this.sockets.delete(socket));
        });
        await new Promise((done) => this.server.listen(port, '127.0.0.1', done));
        this.port = this.server.address().port;
        return this;
    }

    async take(request, reply) {
        let text = '';
        for await (const part of request)
            text += part;
        this.requests++;
        if (this.isHanging)
            return;
        if (this.failures > 0) {
            this.failures--;
            reply.writeHead(500).end('{"error":"not now"}');
            return;
        }
        this.accepted.push({ path: request.url, headers: request.headers, body: JSON.parse(text) });
        reply.writeHead(200, { 'Content-Type': 'application/json' }).end(this.answer);
    }

    close() {
        for (const socket of this.sockets)
            socket.destroy();
        this.server.close();
    }
}
