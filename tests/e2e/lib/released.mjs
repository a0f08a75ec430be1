// Compatibility with earlier releases: compares their public names with those of the build under
// test.
import { cpSync, chmodSync, mkdtempSync, readFileSync, readdirSync, statSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { waitFor } from './checks.mjs';
import { TOP, folder } from './processes.mjs';
import { shoal } from './shoal.mjs';

export const RELEASES = process.env.E2E_RECORDS ?? join(TOP, 'tests/released');
// The flags of the daemons that have written the folders data/coin and data/merged of a record.
export const DAEMONS = { coin: ['--scrypt', '--bits', '1f3fffff'],
                         merged: ['--aux', '--bits', '1f7fffff'] };
// The stored receivers of notifications have this port of the loopback address.
export const RECEIVERS_PORT = 42999;

const SOURCES = ['node', 'dht', 'sharechain', 'stratum'];
const LOG_CALL = /\blog_event\([^]*?"(\w+)",([^]*?)\);/g;
const LOG_FIELD = /\bLOG_(?:TEXT|I64|U64|NUMBER|BOOL)\(\s*"(\w+)"/g;
const PROSE = new Set(['description', 'summary', 'example', 'examples', 'title', 'version',
                       'info']);

/**
 * @typedef {{flags: string[], commands: string[], metrics: string[], log_fields: string[]}}
 *     Names
 */

/**
 * The first group of each match, sorted, each once.
 * @param {string} text @param {RegExp} pattern @returns {string[]}
 */
function matches(text, pattern) {
    return [...new Set([...text.matchAll(pattern)].map(([, name]) => name))].sort();
}

/** @param {string} top @returns {string[]} "part field" of each event that its sources can log */
function logFields(top) {
    const found = new Set();
    for (const source of SOURCES) {
        for (const path of readdirSync(join(top, source), { recursive: true })) {
            if (!path.endsWith('.c'))
                continue;
            const text = readFileSync(join(top, source, path), 'utf8');
            for (const [, part, rest] of text.matchAll(LOG_CALL))
                matches(rest, LOG_FIELD).forEach((field) => found.add(`${part} ${field}`));
        }
    }
    return [...found].sort();
}

const answers = new Map(); // by command line

// The releases share most of their names, and the build under test is the same for all.
function shoalOnce(...args) {
    const line = args.join(' ');
    if (!answers.has(line))
        answers.set(line, shoal(...args));
    return answers.get(line);
}

/** @returns {Promise<string[]>} all commands, and their verbs, as in "pool new" */
async function commands() {
    const [list] = (await shoalOnce('help', '--all')).out.split('\nTopics');
    const names = matches(list, /^ {2}([a-z-]+) +\S/gm);
    for (const name of [...names]) {
        const [usage] = (await shoalOnce('help', name)).out.split('\nExamples:');
        names.push(...matches(usage, /^ {2}shoal ([a-z-]+ [a-z]+)\b/gm));
    }
    return names.sort();
}

/**
 * The names that the build under test makes public.
 * @param {string} metrics the text of /metrics
 * @param {string} top the folder of its sources
 * @returns {Promise<Names>}
 */
export async function publicNames(metrics, top = TOP) {
    const config = await shoalOnce('help', 'config');
    return {
        flags: matches(config.out, /^ {2}--([a-z0-9-]+)/gm),
        commands: await commands(),
        metrics: matches(metrics, /^# TYPE (\w+)/gm),
        log_fields: logFields(top),
    };
}

/** @param {string} flag @returns {Promise<string>} the answer to this flag with a wrong value */
async function answerTo(flag) {
    const { error } = await shoalOnce('config', `--${flag}`);
    return error.replaceAll(flag, 'FLAG').slice(0, 25);
}

/**
 * Names of a release that the build under test has lost. A flag or command may leave the help and
 * still work.
 * @param {Names} released @param {Names} current @returns {Promise<string[]>}
 */
export async function lostNames(released, current) {
    const lost = [];
    const unknown = await answerTo('never-was');
    for (const flag of released.flags) {
        if (await answerTo(flag) === unknown)
            lost.push(`flag --${flag}`);
    }
    for (const command of released.commands) {
        const isKept = command.includes(' ') ? current.commands.includes(command)
                                             : (await shoalOnce('help', command)).code === 0;
        if (!isKept)
            lost.push(`command ${command}`);
    }
    for (const kind of ['metrics', 'log_fields'])
        lost.push(...released[kind].filter((name) => !current[kind].includes(name))
            .map((name) => `${kind}: ${name}`));
    return lost;
}

/**
 * Members of a published description that another one lacks, prose aside.
 * @param {any} released @param {any} current @param {string} at @returns {string[]}
 */
export function lostMembers(released, current, at = '') {
    if (Array.isArray(released)) {
        if (!/\/(?:enum|parameters)$/.test(at))
            return [];
        const name = (item) => JSON.stringify(item?.name ?? item?.$ref ?? item);
        const kept = new Set((Array.isArray(current) ? current : []).map(name));
        return released.map(name).filter((each) => !kept.has(each)).map((each) => `${at}: ${each}`);
    }
    if (typeof released !== 'object' || released === null)
        return [];
    if (typeof current !== 'object' || current === null)
        return [at];
    return Object.entries(released).flatMap(([key, value]) => {
        if (PROSE.has(key))
            return [];
        return key in current ? lostMembers(value, current[key], `${at}/${key}`) : [`${at}/${key}`];
    });
}

/** @param {string} release @returns {string} a new copy of its data, with a node's modes */
export function copyOfData(release) {
    const copy = mkdtempSync(join(folder('released'), `${release}-`));
    cpSync(join(RELEASES, release, 'data'), copy, { recursive: true });
    for (const name of readdirSync(copy, { recursive: true })) {
        const path = join(copy, name);
        chmodSync(path, statSync(path).isDirectory() ? 0o700 : 0o600);
    }
    return copy;
}

/** @returns {Promise<import('node:http').Server>} a receiver that accepts every notification */
export function openReceiver() {
    return waitFor(`port ${RECEIVERS_PORT} to be free`, 60, () => new Promise((resolve) => {
        const server = createServer((request, answer) =>
            request.resume().on('end', () => answer.end()));
        server.on('error', () => resolve(null));
        server.listen(RECEIVERS_PORT, '127.0.0.1', () => resolve(server));
    }));
}
