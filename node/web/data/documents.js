// Keeps the documents of the open page current. They are polled, and the node's events make them
// due earlier. Each is read whole once; after that, one request fetches the changes of all that are
// due. A hidden tab requests nothing.
import { BASE_HEADER } from '../widgets/dom.js';
import { makeFeed } from './feed.js';
import { patched } from './patch.js';
import { refuseZone } from './zone.js';

const BASE = 'api/v1/';
const STATUS_TIMEOUT_MS = 5000; // short, because the status shows whether the node responds
const TIMEOUT_MS = 75000;       // other documents and changes may take the node a minute
const TICK_MS = 200;
const PAUSE_MS = 900;       // between two requests for one document
const PAUSE_FACTOR = 5;     // times the duration of the last request, if that is longer
const PAUSE_MAX_MS = 5000;  // the longest pause, so that a returning node is noticed
const RENEW_MS = 5000;     // confirmations, ages and counters cause no event
// Replaces RENEW_MS for the LIVELY documents. It selects the tick nearest to two seconds.
const LIVELY_MS = 2000 - TICK_MS / 2;
const MISSING_MS = 15000;  // after a problem
const LIFE_MAX_MS = 2000;  // how long the node may answer from its cache
const KEPT_MS = 15000;     // how long the node keeps a version
const VERSIONS_MAX = 16;   // in one request for changes

/**
 * A document that is kept current. source: as the node has sent it, if the node can send its changes.
 * askedAt: when the request for its data was sent.
 * @typedef {{ path: string, data: any, problem: Problem | null, isStale: boolean, isPending: boolean,
 *     sentAt: number, askedAt: number, tookMs: number, receivedAt: number,
 *     source: { version: string, data: any } | null }} Entry
 */

// The documents that change with each share.
const LIVELY = ['status', 'activity', 'miners', 'addresses', 'workers', 'shares'];

/**
 * Event -> the documents that it makes stale, by the first part of their path.
 * @type {Record<string, string[]>}
 */
const MAKES_OLD = {
    link: ['status', 'links', 'payouts', 'chain', 'hashrate', 'luck', 'shares',
           'standings', 'teams', 'milestones'],
    block: ['status', 'blocks', 'payouts', 'luck', 'milestones'],
    aux_block: ['status', 'blocks', 'payouts'],
    job: ['status', 'payouts', 'template', 'daemons'],
    miner_up: ['status', 'activity', 'miners', 'addresses', 'workers'],
    miner_down: ['status', 'activity', 'miners', 'addresses', 'workers'],
    peer_up: ['status', 'peers', 'dht', 'chain'],
    peer_down: ['status', 'peers', 'dht', 'chain'],
    daemon: ['status', 'daemons'],
    missed: ['status', 'links', 'blocks', 'miners', 'workers', 'payouts', 'peers'],
};

class NoAnswer extends Error {}

// No read overlaps a sign-in or sign-out. The node could refuse it, or its late answer could put the
// page back into the earlier session.
/** @type {Set<AbortController>} */
const reads = new Set();
let sessionChanges = 0; // under way
const SUPERSEDED = new Error('the session changes');

/**
 * @param {string} path - Relative to BASE.
 * @param {RequestInit} options - For fetch, with the signal of a time limit.
 * @returns {Promise<Response>} The answer with any status; rejects with NoAnswer without one.
 */
async function answerOf(path, options) {
    return fetch(BASE + path, options).catch((error) => { throw new NoAnswer(error.message); });
}

/** @param {Response} answer @returns {Promise<Problem>} Described by an error response. */
async function problemOf(answer) {
    const problem = await answer.json().catch(() => ({}));
    if (problem.parameter === 'zone')
        refuseZone(problem.detail);
    return { status: answer.status, detail: problem.detail ?? `HTTP ${answer.status}`,
             parameter: problem.parameter };
}

/**
 * Sends a request that changes the node.
 * @param {string} method - Of HTTP.
 * @param {string} path - Relative to BASE.
 * @param {object | undefined} body
 * @param {string} csrf - The CSRF token of the session.
 * @returns {Promise<{ document?: any, problem?: Problem }>}
 */
export async function send(method, path, body, csrf) {
    /** @type {Record<string, string>} */
    const headers = { ...BASE_HEADER, 'X-Shoal-Csrf': csrf ?? '' };
    if (body !== undefined)
        headers['Content-Type'] = 'application/json';
    const isOfSession = path === 'session';
    if (isOfSession) {
        sessionChanges++;
        reads.forEach((read) => read.abort(SUPERSEDED));
    }
    try {
        const answer = await answerOf(path, { method, headers, body: JSON.stringify(body),
                                              signal: AbortSignal.timeout(TIMEOUT_MS) });
        if (!answer.ok)
            return { problem: await problemOf(answer) };
        return { document: await answer.json().catch(() => ({})) };
    } catch (error) {
        return { problem: { status: 0, detail: `the node did not respond: ${error.message}. ` +
            'The change may have been made: reload the page to check' } };
    } finally {
        if (isOfSession)
            sessionChanges--;
    }
}

/** @param {string} path @returns {Entry} */
function makeEntry(path) {
    return { path, data: null, problem: null, isStale: true, isPending: false, sentAt: -Infinity,
             askedAt: -Infinity, tookMs: 0, receivedAt: 0, source: null };
}

/** @param {Entry} entry @returns {string} The first part of its path. */
function nameOf(entry) {
    return entry.path.split(/[/?]/, 1)[0];
}

/** @param {Entry} entry @param {any} data @param {string | null} version */
function setData(entry, data, version) {
    // A page may sort or extend its documents, and patches fit only the original.
    entry.source = version === null ? null : { version, data: structuredClone(data) };
    Object.assign(entry, { data, receivedAt: performance.now() });
}

export class Documents {
    /** @param {() => void} onChange - Called after each answer and each failed request. */
    constructor(onChange) {
        this.onChange = onChange;
        /** @type {Map<string, Entry>} By path. */
        this.entries = new Map();
        this.isLost = false;
        this.lostAt = -Infinity;
        this.sessionMark = '';
        this.followFocus = makeFeed((event) => this.receive(event));
        document.addEventListener('visibilitychange', () => this.tick());
        setInterval(() => this.tick(), TICK_MS);
    }

    // Replaces the set of documents to keep current. Copies fetched earlier stay usable.
    /** @param {string[]} paths */
    want(paths) {
        const wanted = new Map();
        for (const path of paths)
            wanted.set(path, this.entries.get(path) ?? makeEntry(path));
        this.entries = wanted;
        this.tick();
    }

    /** @param {string} path @returns {any} The document; null without one. */
    get(path) {
        return this.entries.get(path)?.data ?? null;
    }

    /** @param {string} path */
    problem(path) {
        return this.entries.get(path)?.problem ?? null;
    }

    /** @param {string} path */
    hasAnswered(path) {
        const entry = this.entries.get(path);
        return entry !== undefined && (entry.data !== null || entry.problem !== null);
    }

    // The node's clock in seconds since 1970, continued between two answers.
    now() {
        const { data, receivedAt } = this.entries.get('status') ?? makeEntry('');
        return data === null ? Date.now() / 1000 :
            data.now + (performance.now() - receivedAt) / 1000;
    }

    // Fetches the named documents again after a change, or all without names. It repeats that after
    // LIFE_MAX_MS, because the node may answer the first request from its cache.
    /** @param {string[]} names */
    renew(...names) {
        this.makeOld(names);
        setTimeout(() => this.makeOld(names), LIFE_MAX_MS);
    }

    // Whether the document is certain to show a change that the node has confirmed at this time.
    /** @param {string} path @param {number} time - Of performance.now(). */
    isAfter(path, time) {
        return (this.entries.get(path)?.askedAt ?? -Infinity) >= time + LIFE_MAX_MS;
    }

    /** @param {string[]} names */
    makeOld(names) {
        for (const entry of this.entries.values())
            if (names.length === 0 || names.includes(nameOf(entry)))
                Object.assign(entry, { isStale: true, sentAt: -Infinity });
        this.tick();
    }

    // Stores a document that came as the answer to a change.
    /** @param {string} path @param {object} data */
    put(path, data) {
        const entry = this.entries.get(path) ?? makeEntry(path);
        entry.problem = null;
        setData(entry, data, null);
        this.entries.set(path, entry);
    }

    // Drops all documents but one. Answers that are under way go to the dropped entries.
    /** @param {string} path */
    keepOnly(path) {
        this.entries = new Map([...this.entries].filter(([each]) => each === path));
    }

    /** @param {Api['Event']} event */
    receive(event) {
        const old = MAKES_OLD[event.event] ?? [];
        // No event makes an invalid request valid.
        for (const entry of this.entries.values())
            entry.isStale ||= entry.problem?.status !== 400 && old.includes(nameOf(entry));
    }

    /** @param {Entry} entry @returns {number} The longest time between two requests. */
    intervalOf(entry) {
        if (LIVELY.includes(nameOf(entry)) && entry.problem?.status !== 400)
            return LIVELY_MS;
        return entry.problem !== null ? MISSING_MS : RENEW_MS;
    }

    /** @param {Entry} entry @param {number} now @param {number} earlyMs - Shortens its interval. */
    isDue(entry, now, earlyMs = 0) {
        const age = now - entry.sentAt;
        const pause = Math.min(Math.max(PAUSE_MS, entry.tookMs * PAUSE_FACTOR), PAUSE_MAX_MS);
        if (entry.isPending || age < pause)
            return false;
        return entry.isStale || age >= this.intervalOf(entry) - earlyMs;
    }

    tick() {
        this.followFocus();
        if (document.hidden || sessionChanges > 0)
            return;
        const now = performance.now();
        const known = [];
        for (const entry of this.entries.values()) {
            if (this.isLost && entry.path !== 'status') // until the node responds
                continue;
            if (entry.source !== null && now - entry.receivedAt < KEPT_MS)
                known.push(entry);
            else if (this.isDue(entry, now))
                this.request(entry, now);
        }
        if (!known.some((entry) => this.isDue(entry, now)))
            return;
        // A request costs more than a patch, so it includes the documents due before the next one.
        const due = known.filter((entry) => this.isDue(entry, now, LIVELY_MS));
        while (due.length > 0)
            this.requestChanges(due.splice(0, VERSIONS_MAX), now);
    }

    /** @param {Entry} entry @param {number} now */
    request(entry, now) {
        return this.read([entry], entry.path, now, async (answer) => {
            entry.problem = answer.ok ? null : await problemOf(answer);
            setData(entry, answer.ok ? await answer.json() : null, answer.headers.get('Shoal-Version'));
        });
    }

    // A document without a patch is read whole at once. That also tells the reason of a refusal.
    /** @param {Entry[]} entries @param {number} now */
    async requestChanges(entries, now) {
        const sources = entries.map(({ source }) => source);
        const path = `changes?since=${sources.map((source) => source?.version).join(',')}`;
        await this.read(entries, path, now, async (answer) => {
            const { changes = [], session = '' } = await answer.json().catch(() => ({}));
            entries.forEach((entry, i) => {
                const [version, patch] = changes[i] ?? [];
                if (version === undefined)
                    Object.assign(entry, { source: null, isStale: true, sentAt: -Infinity });
                else
                    setData(entry, patched(sources[i]?.data, patch), version);
            });
            this.followSession(session, now);
        });
        this.tick();
    }

    // The session has a secret and thus no patches. It is read again when its mark changes.
    /** @param {string} mark - Empty if unknown. @param {number} now */
    followSession(mark, now) {
        const entry = this.entries.get('session') ?? makeEntry('');
        if (mark === '' || mark !== this.sessionMark)
            entry.isStale = true;
        else if (!entry.isStale && entry.problem === null)
            entry.sentAt = now;
        this.sessionMark = mark;
    }

    /**
     * @param {Entry[]} entries - Those that the request renews.
     * @param {string} path
     * @param {number} now
     * @param {(answer: Response) => Promise<void>} take
     */
    async read(entries, path, now, take) {
        /** @param {Partial<Entry>} facts */
        const set = (facts) => entries.forEach((entry) => Object.assign(entry, facts));
        set({ isPending: true, isStale: false, sentAt: now });
        const read = new AbortController();
        const hasStatus = entries.some((entry) => entry.path === 'status');
        const timer = setTimeout(() => read.abort(), hasStatus ? STATUS_TIMEOUT_MS : TIMEOUT_MS);
        reads.add(read);
        try {
            await take(await answerOf(path, { signal: read.signal }));
            set({ askedAt: now });
            if (now >= this.lostAt) // an earlier request may have got the node's last answer
                this.setLost(false);
        } catch (error) {
            set({ isStale: true, source: null });
            if (read.signal.reason === SUPERSEDED)
                set({ sentAt: -Infinity });
            else if (error instanceof NoAnswer)
                this.setLost(true);
            else
                set({ problem: { status: 0, detail: error.message } });
        }
        clearTimeout(timer);
        reads.delete(read);
        set({ isPending: false, tookMs: performance.now() - now });
        this.onChange();
    }

    /** @param {boolean} isLost */
    setLost(isLost) {
        if (this.isLost && !isLost)
            this.entries.forEach((entry) => { entry.isStale = true; });
        if (isLost)
            this.lostAt = performance.now();
        this.isLost = isLost;
    }
}
