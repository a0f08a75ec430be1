// Many HTTP clients that disconnect at random moments, together with some well-behaved ones that
// expect an answer to each request.
import { RawConnection } from './raw_http.mjs';
import { WAIT_S, sleep } from './checks.mjs';

const RUDE = 16;
const POLITE = 4;
const ANSWERS_MIN = 100;
// Rude connections during one polite request. The server has room for 256; beyond that it closes
// the longest idle one, which can be a polite one if the server has had no processor for a while.
const AHEAD_MAX = 100;
const PATHS = ['/', '/app.js', '/metrics', '/readyz', ...['status', 'blocks?limit=12', 'links',
    'miners', 'payouts', 'peers', 'luck', 'shares?limit=20', 'nothing'].map((name) =>
    `/api/v1/${name}`)];
const SOCKET = 'Upgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Version: 13\r\n' +
    'Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n';

// Numbers from 0 to below 1, the same for the same seed (xorshift).
function makeRandom(seed) {
    let state = seed + 1;
    return () => {
        state ^= state << 13;
        state ^= state >>> 17;
        state ^= state << 5;
        return (state >>> 0) / 2 ** 32;
    };
}

const pick = (random, list) => list[Math.floor(random() * list.length)];

function get(path, fields = '') {
    return `GET ${path} HTTP/1.1\r\nHost: localhost\r\n${fields}\r\n`;
}

function post(size, body) {
    return `POST /api/v1/session HTTP/1.1\r\nHost: localhost\r\nContent-Length: ${size}\r\n\r\n${
        body}`;
}

// What a client sends before it disconnects.
function lastWords(random) {
    const head = get(pick(random, PATHS));
    return pick(random, [
        '', head, head.slice(0, Math.floor(random() * head.length)), head.repeat(10),
        head + head.slice(0, 10), post(5, 'hello'), post(20, 'hello'), post(99999999, 'hello'),
        get('/api/v1/events', 'Accept: text/event-stream\r\n'), get('/api/v1/events', SOCKET),
        get('/api/v1/events', SOCKET.replace('websocket', 'nothing')), '\x16\x03\x01\xff\0\0',
    ]);
}

async function beRude(place, random, count, told) {
    while (told.connections < count) {
        if ([...told.askedAt.values()].some((then) => told.connections - then >= AHEAD_MAX)) {
            await sleep(5);
            continue;
        }
        const raw = await RawConnection.open(place);
        told.connections++;
        raw.write(lastWords(random));
        await sleep(random() * 10);
        if (random() < 0.3) {
            raw.socket.end();
            await sleep(random() * 10);
        }
        if (random() < 0.3 && !place.tls)
            raw.socket.resetAndDestroy();
        raw.close();
    }
}

async function bePolite(place, random, count, told) {
    const etags = new Map();
    const raw = await RawConnection.open(place);
    while (told.connections < count || told.answers < ANSWERS_MIN) {
        const path = pick(random, PATHS);
        const known = random() < 0.7 ? etags.get(path) : undefined;
        told.askedAt.set(raw, told.connections);
        raw.write(get(path, known === undefined ? '' : `If-None-Match: ${known}\r\n`));
        const answer = await raw.answer(false, WAIT_S).catch(() => null);
        if (answer === null) {
            told.lost.push(path);
            break;
        }
        told.answers++;
        told.notModified += answer.status === 304 ? 1 : 0;
        etags.set(path, answer.headers.etag);
    }
    told.askedAt.delete(raw);
    raw.close();
}

// place: { port, tls }. count: of the rude connections. Resolves to { answers, notModified, lost }
// of the polite ones; lost has the paths of requests without an answer.
export async function crowd(place, count, seed) {
    const told = { connections: 0, answers: 0, notModified: 0, lost: [], askedAt: new Map() };
    const all = Array.from({ length: RUDE + POLITE }, (_, i) =>
        (i < RUDE ? beRude : bePolite)(place, makeRandom(seed * 100 + i), count, told));
    await Promise.all(all);
    return told;
}
