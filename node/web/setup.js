// The page of the first start (node/cli/setup): asks for the code, coin daemon, pool and account, starts
// the node, and shows how to connect a miner until its first share is accepted.
import { fillConnect, isReadable, makeConnect } from './connect.js';
import { byId, make, partOf, setText, setTone } from './dom.js';
import { count, sentence } from './units.js';

const POLL_MS = 1000;
const PATIENCE = 30; // polls without an answer before the page points to the log

/**
 * @typedef {object} Daemon
 * @property {string} url
 * @property {string} cookie - Path of its cookie file; '' for none.
 * @property {string | null} chain
 * @property {string | null} program
 * @property {number} height
 * @property {boolean} is_syncing
 * @property {string | null} problem - Null if the daemon is usable.
 */

/**
 * @typedef {object} State - The configuration so far.
 * @property {boolean} has_account
 * @property {{ name: string, chain: string }} [pool]
 * @property {boolean} has_peers - Seeds are configured, or the node is the first of its pool.
 * @property {{ coin: string, aux_coin: string, program: string, port: number }[]} merged
 * @property {Daemon} [daemon] - The configured one.
 * @property {Daemon[]} [found] - Those on the node's machine.
 */

/** @type {HTMLFormElement} */
const answers = byId('answers');
/** @type {HTMLButtonElement} */
const testButton = byId('test');
/** @type {HTMLButtonElement} */
const finishButton = byId('finish');
/** @type {HTMLInputElement} */
const codeInput = byId('code');
let code = '';
/** @type {Daemon[]} */
let found = [];

/**
 * @param {string} task - find, test or finish.
 * @param {object} body
 * @returns {Promise<{ document?: any, problem?: { detail: string, parameter?: string } }>}
 */
async function request(task, body) {
    try {
        const answer = await fetch(`/setup/${task}`, {
            method: 'POST', body: JSON.stringify(body),
            headers: { 'content-type': 'application/json', authorization: `Bearer ${code}` },
        });
        const document = await answer.json();
        return answer.ok ? { document } : { problem: document };
    } catch {
        return { problem: { detail: 'The node does not answer. Check that it runs, then try again' } };
    }
}

/** @param {HTMLElement} root @param {string} text @param {Tone} [tone] */
function showOutcome(root, text, tone = 'bad') {
    const outcome = root.classList.contains('outcome') ? root : partOf(root, '.outcome');
    setTone(outcome, tone);
    setText(outcome, text === '' ? '' : sentence(text));
}

/** @param {Daemon} daemon */
function describe({ program, chain, height, is_syncing: isSyncing, problem }) {
    if (problem !== null)
        return problem;
    return `${program} answers: ${chain}, block ${count(height)}` +
        (isSyncing ? '; it still downloads the chain, and mining begins after that' : '');
}

/** @param {string} value @param {string} title @param {string} note */
function makeOption(value, title, note) {
    return make('label', { class: 'option' }, make('input', { type: 'radio', name: 'found', value }),
        make('span', {}, title, make('span', { class: 'note' }, note)));
}

/** @param {string} name - Of an answer. @returns {string} Empty if the form does not have it. */
function answerTo(name) {
    return String(new FormData(answers).get(name) ?? '');
}

function chosenDaemon() {
    return found[Number(answerTo('found') || -1)];
}

function showDaemonFields() {
    const daemon = chosenDaemon();
    byId('daemon-fields').hidden = daemon !== undefined && daemon.problem === null;
    if (daemon !== undefined)
        /** @type {HTMLInputElement} */ (answers.elements.namedItem('url')).value = daemon.url;
    showOutcome(byId('daemon'), '');
}

/** @param {State} state */
function fillDaemon(state) {
    found = state.found ?? [];
    if (state.daemon !== undefined) {
        byId('daemon-fields').hidden = testButton.hidden = true;
        showOutcome(byId('daemon'), describe(state.daemon),
                    state.daemon.problem === null ? 'ok' : 'bad');
        return;
    }
    if (found.length === 0)
        return;
    byId('found').append(...found.map((daemon, i) => makeOption(String(i),
        `${daemon.program} on this machine`, daemon.problem === null ? describe(daemon) :
            'needs its user and password')),
        makeOption('', 'Another one', 'on this or another machine'));
    /** @type {HTMLInputElement} */ (partOf(byId('found'), 'input')).checked = true;
    byId('found').addEventListener('change', showDaemonFields);
    showDaemonFields();
}

/** @param {State} state */
function fillAuxDaemon({ merged }) {
    /** @param {'coin' | 'aux_coin' | 'program'} member */
    const list = (member) => merged.map((pair) => pair[member]).join(' or ');
    setText(byId('aux-title'), `${list('aux_coin')} daemon, for pools on ${list('coin')}`);
    setText(byId('aux-gain'), `The same work earns ${list('aux_coin')} as well.`);
    setText(byId('aux-label'), `URL of ${list('program')}`);
    byId('aux_url').setAttribute('placeholder', `http://192.168.1.20:${merged[0].port}`);
}

/** @param {State} state */
function fillPool({ pool, has_peers: hasPeers }) {
    if (pool === undefined)
        return;
    byId('pool-fields').hidden = true;
    byId('peers').hidden = hasPeers;
    byId('alone').hidden = false;
    showOutcome(byId('pool'), `${pool.name}, on ${pool.chain}`, 'ok');
}

function showPoolKind() {
    const isNew = answerTo('kind') === 'new';
    byId('new-pool').hidden = !isNew;
    byId('old-pool').hidden = isNew;
    if (!byId('pool-fields').hidden)
        byId('peers').hidden = isNew;
}

// The bytes as hex digits: the node recognises the encoding of the file.
async function poolFile() {
    /** @type {HTMLInputElement} */
    const { files } = byId('file');
    /** @type {HTMLTextAreaElement} */
    const { value } = byId('text');
    const file = files?.[0];
    const bytes = file === undefined ? new TextEncoder().encode(value) :
        new Uint8Array(await file.arrayBuffer());
    return [...bytes].map((byte) => byte.toString(16).padStart(2, '0')).join('');
}

function daemonAnswers() {
    const { url, user, password, ...others } = Object.fromEntries(new FormData(answers));
    const { aux_url, aux_user, aux_password } = others;
    const aux = { aux_url, aux_user, aux_password };
    const daemon = chosenDaemon();
    return daemon?.problem === null ? { url: daemon.url, cookie: daemon.cookie, ...aux } :
        { url, user, password, ...aux };
}

async function allAnswers() {
    const { kind, pool_name, hashrate, seed, secret, account, account_password } =
        Object.fromEntries(new FormData(answers));
    const file = kind === 'join' ? await poolFile() : '';
    return { ...daemonAnswers(), account, account_password,
             seed: byId('peers').hidden ? '' : seed,
             ...(kind === 'join' ? { pool_file: file, secret } : { pool_name, hashrate }) };
}

async function test() {
    testButton.disabled = true;
    showOutcome(byId('daemon'), 'Connecting …', 'idle');
    const { document, problem } = await request('test', daemonAnswers());
    testButton.disabled = false;
    showOutcome(byId('daemon'), problem?.detail ?? describe(document.daemon),
                problem ? 'bad' : 'ok');
}

/** @param {{ detail: string, parameter?: string }} problem */
function showProblem({ detail, parameter = '' }) {
    const card = byId(parameter === 'seed' ? 'pool' : parameter) ?? byId('outcome');
    showOutcome(card, detail);
    if (card !== byId('outcome'))
        showOutcome(byId('outcome'), 'One answer needs a correction, see above');
    card.scrollIntoView({ block: 'center' });
}

/** @param {SubmitEvent} event */
async function finish(event) {
    event.preventDefault();
    for (const id of ['pool', 'account'])
        showOutcome(byId(id), '');
    finishButton.disabled = true;
    showOutcome(byId('outcome'), 'Creating the configuration …', 'idle');
    const wish = await allAnswers();
    const { problem } = await request('finish', wish);
    finishButton.disabled = false;
    if (problem)
        showProblem(problem);
    else
        showRunning({ name: String(wish.account), password: String(wish.account_password) });
}

/** @param {string} path @param {RequestInit} [options] @returns {Promise<any>} Null: no answer. */
async function read(path, options) {
    const answer = await fetch(`/api/v1/${path}`, options).catch(() => null);
    return answer?.ok ? answer.json() : null;
}

/** @param {{ name: string, password: string }} account */
function signIn(account) {
    return read('session', { method: 'POST', headers: { 'content-type': 'application/json' },
                             body: JSON.stringify(account) });
}

/**
 * @param {Api['Status'] | null} status - Null until the node answers.
 * @param {boolean} isLate
 * @returns {Generator<[boolean, string]>} Whether each step is done, and its text.
 */
function* stepsOf(status, isLate) {
    const stratum = status?.stratum;
    const isServing = stratum !== undefined && !stratum.is_paused;
    const miners = stratum?.sessions_authorized ?? 0;
    const shares = stratum?.shares.accepted ?? 0;
    yield [status !== null, status !== null ? 'The node runs' :
        isLate ? 'The node does not answer. Its log tells why' : 'The node starts'];
    yield [isServing, isServing || !stratum ? 'Miners can connect' :
        `Miners cannot connect yet: ${stratum.pause_reason}`];
    yield [miners > 0 || shares > 0, isServing && miners === 0 && shares === 0 ?
        'Connect your first miner with the values below' : 'A miner is connected'];
    yield [shares > 0, shares > 0 ? 'The first share is accepted: your miner works' :
        'The first share of your miner'];
}

/** @param {Api['Status'] | null} status @param {boolean} [isLate] - As in stepsOf. */
function showSteps(status, isLate = false) {
    byId('steps').replaceChildren(...[...stepsOf(status, isLate)].map(([isDone, text]) =>
        make('li', isDone ? { class: 'is-done' } : {}, text)));
}

/** @param {{ name: string, password: string }} account */
async function showRunning(account) {
    const connect = makeConnect();
    connect.card.hidden = true;
    answers.hidden = true;
    byId('running').hidden = false;
    byId('running').append(connect.card);
    setText(byId('title'), 'Your node');
    byId('title').focus();
    showSteps(null);
    let isSignedIn = account.password === '';
    for (let shares = 0, polls = 0; shares === 0; polls++) {
        await new Promise((done) => { setTimeout(done, POLL_MS); });
        isSignedIn ||= await signIn(account) !== null;
        const status = await read('status');
        showSteps(status, polls > PATIENCE);
        if (status === null)
            continue;
        fillConnect(connect, status.stratum);
        shares = status.stratum.shares.accepted;
    }
}

async function begin() {
    const form = byId('code-form');
    showOutcome(form, 'Looking for your coin daemon …', 'idle');
    const { document, problem } = await request('find', {});
    if (problem) {
        showOutcome(form, problem.detail);
        return;
    }
    form.hidden = true;
    answers.hidden = false;
    byId('account').hidden = document.has_account;
    byId('plain').hidden = !isReadable();
    fillDaemon(document);
    fillAuxDaemon(document);
    fillPool(document);
    byId('title').focus();
}

byId('code-form').addEventListener('submit', (event) => {
    event.preventDefault();
    code = codeInput.value.replace(/[^0-9a-z]/gi, '');
    begin();
});
testButton.addEventListener('click', test);
answers.addEventListener('submit', finish);
answers.addEventListener('change', showPoolKind);
