// The page of the first start (node/setup): shows cards of Settings (settings_kinds.js) on a few
// screens, and starts the node with all of them. setup_running.js continues from there.
import { BASE_HEADER, byId, make, partOf, setText } from './dom.js';
import { makeRestore } from './restore.js';
import { KINDS, movedPage } from './settings_kinds.js';
import { auxCoinOf, chainOf, describeDaemon, offeredAuxDaemons, offeredDaemons }
    from './settings_kinds_daemon.js';
import { followLinks } from './setup_links.js';
import { showOdds } from './setup_odds.js';
import { showRunning } from './setup_running.js';
import { beginScreens, currentScreen, showScreen } from './setup_screens.js';
import { Step, showOutcome } from './setup_step.js';

const TYPING_MS = 200; // without input before the node checks a field

/** @typedef {{ detail: string, card?: string, field?: string | null }} Fault */
/** @typedef {{ chain: string, aux_coin: string, program: string, product: string, port: number }} AuxCoin */
/**
 * The coin of a public pool. title: null on a test chain. block_work: hashes for an average block.
 * @typedef {{ title: string | null, algorithm: string, block_work: number, port: number,
 *     product: string }} Coin
 */

/**
 * @typedef {object} Daemon
 * @property {string} url
 * @property {string} cookie - Path of its cookie file; '' for none.
 * @property {string | null} chain - Null if it is unknown.
 * @property {string | null} program
 * @property {string | null} product - The name under which it is published.
 * @property {string | null} size_option - A line that its configuration file needs.
 * @property {boolean} is_accepted - It needs no other user and password.
 * @property {number} height
 * @property {boolean} is_syncing
 * @property {number} block_work - Hashes for an average block; 0: unknown.
 * @property {number} block_work_height - The block that this figure is from.
 * @property {AuxCoin | null} aux - The second coin of new pools on its chain.
 * @property {AuxCoin | null} public_aux - That of the public pool.
 * @property {string | null} problem - Null if the daemon is usable.
 * @property {boolean} [needs_lender] - Its chain allows no empty blocks.
 * @property {boolean} [isConfigured]
 */

/**
 * @typedef {object} Pool
 * @property {string} name
 * @property {string} chain
 * @property {string} product - Of its daemon.
 * @property {AuxCoin | null} aux
 * @property {boolean} needs_lender - One of its coins allows no empty blocks.
 * @property {string | null} becomes_public - What others see of a node that joins; null: nothing.
 */

/**
 * The answer of setup/find, and from `device` on what the page has learned since.
 * @typedef {object} Start
 * @property {boolean} has_account
 * @property {Pool} [pool] - The configured one.
 * @property {{ chains: string[], aux: Record<string, AuxCoin | null>, needs_lender: string[],
 *     coins: Record<string, Coin>, becomes_public: string }} public - The built-in pools.
 * @property {boolean} has_peers - The node has seeds or rendezvous, or is the first of its pool.
 * @property {boolean} has_seeds - It needs no rendezvous for that.
 * @property {string} proxy - The configured one; '' for none.
 * @property {string} proxy_public - As `becomes_public`, behind a proxy.
 * @property {boolean} has_secret
 * @property {boolean} has_rendezvous
 * @property {boolean} has_maker - The configured pool is an invitation that names its maker.
 * @property {(Omit<AuxCoin, 'chain'> & { coin: string })[]} merged
 * @property {Daemon} [daemon] - The configured one.
 * @property {Daemon[]} [found] - Those on the node's machine.
 * @property {string} aux_url - Of the configured daemon of the second coin; '' for none.
 * @property {Daemon[]} found_aux
 * @property {{ key: string, reason: string }[]} locked
 * @property {Record<string, { port: number, free: number }>} ports - By the names of the fields.
 * @property {string} device - Its id in connect_devices.js.
 * @property {Daemon | null} known - The daemon of the answers, once its program is known.
 * @property {Daemon | null} knownAux - The same of the second coin, once it has answered a test.
 * @property {boolean} hasProxy - A proxy is chosen or configured.
 * @property {boolean} isFounder - A new pool is chosen.
 * @property {boolean} hasNoDaemon - "No daemon yet" is chosen for the first coin.
 * @property {string | null} publicName - Of the public pool, if it is chosen by its name.
 * @property {Pool & { is_private: boolean, has_maker: boolean } | null} invited - The pool of the
 *     typed invitation.
 * @property {boolean} isPrivate - The pool has a secret.
 * @property {boolean} trustsMaker - Of the invitation.
 * @property {boolean} wouldBorrow - The answer about the first daemon asks for that.
 * @property {boolean} wouldBorrowAux
 */

/** @type {HTMLFormElement} */
const answers = byId('answers');
/** @type {HTMLButtonElement} */
const finishButton = byId('finish');
const steps = KINDS.filter(({ first }) => first !== undefined).map((kind) => new Step(kind));
const stepOf = (/** @type {string | undefined} */ name) => steps.find(({ kind }) => kind.name === name);
const [accountStep, minerStep, poolStep, proxyStep, daemonStep, auxStep, oddsStep, portsStep] =
    /** @type {Step[]} */ (
        ['account', 'miner', 'pool', 'proxy', 'daemon', 'aux-daemon', 'chances', 'ports'].map(stepOf));
const becomesPublic = make('p', { class: 'field-hint', id: 'becomes-public', role: 'status', hidden: '' });
const odds = make('div', { id: 'odds', role: 'status' });
const links = followLinks(steps);
let code = '';
let knowsOfAccount = false; // the owner was told that the node has one
/** @type {Start} */
let start;
let describedInvitation = ''; // the text whose pool the page shows
/** @type {string | undefined} The choice of the daemon that start.known is about. */
let knownPlace;
let typingTimer = 0;
let hashrateTimer = 0;
/** @type {number | null} */
let typedHashrate = null;
/** @type {Promise<void> | null} The node runs one test at a time. */
let testing = null;
let reading = Promise.resolve(); // of the hashrate, which may begin a test

function headers() {
    return { ...BASE_HEADER, authorization: `Bearer ${code}` };
}

/**
 * @param {string} task - find, account, test, proxy, invitation, hashrate or finish.
 * @param {object} body
 * @returns {Promise<{ document?: any, problems: Fault[] }>}
 */
async function request(task, body) {
    try {
        const answer = await fetch(`setup/${task}`, {
            method: 'POST', body: JSON.stringify(body),
            headers: { ...headers(), 'content-type': 'application/json' } });
        const document = await answer.json();
        return answer.ok ? { document, problems: [] } : { problems: document.problems ?? [document] };
    } catch {
        return { problems: [{ detail: 'The node does not answer. Check that it runs and try again' }] };
    }
}

/** @param {Step[]} some @returns {Promise<{ cards: Record<string, Values> }>} */
async function requestOf(some) {
    /** @type {Record<string, Values>} */
    const cards = {};
    for (const { kind: { name, sentAs = name, body }, form } of some) {
        if (sentAs !== null)
            cards[sentAs] = { strangers: '0', ...cards[sentAs],
                              ...await (body?.(form.typed(), start) ?? form.typed()) };
    }
    return { cards };
}

/** @param {Step} step @param {Daemon[]} offered @returns {Daemon | null} */
function chosenDaemon({ form }, offered) {
    return offered[Number(form.typed().place || -1)] ?? null;
}

/** @param {Daemon | null} daemon */
function ifUsable(daemon) {
    return daemon?.problem === null ? daemon : null;
}

function showPublic() {
    const isPublic = start.publicName !== null || poolStep.form.typed().choice === 'public';
    const text = isPublic ? start.public.becomes_public :
        (start.pool ?? start.invited)?.becomes_public ?? '';
    becomesPublic.hidden = text === '' && !start.hasProxy;
    setText(becomesPublic, becomesPublic.hidden ? '' :
        `What becomes public: ${start.hasProxy ? start.proxy_public : text}`);
}

/** @param {Step} step - Of a daemon. */
function asksToBorrow(step) {
    step.show(start);
    const { place, borrow } = step.form.typed();
    return place === 'none' || borrow === '1';
}

function show() {
    minerStep.show(start);
    start.device = minerStep.form.typed().device;
    proxyStep.show(start);
    const { use = start.proxy === '' ? '0' : '1' } = proxyStep.form.typed(); // unless it is locked
    start.hasProxy = use === '1';
    poolStep.show(start); // the daemons depend on its choice
    const { choice = '', secret, trust } = poolStep.form.typed();
    start.isFounder = choice === 'new';
    start.publicName = /^pool (.*)/.exec(choice)?.[1] ?? null;
    start.isPrivate = start.has_secret || Boolean(start.invited?.is_private || secret);
    start.trustsMaker = trust === '1';
    daemonStep.show(start);
    if (daemonStep.form.typed().place !== knownPlace)
        forgetDaemon();
    start.hasNoDaemon = knownPlace === 'none';
    [start.wouldBorrow, start.wouldBorrowAux] = [daemonStep, auxStep].map(asksToBorrow);
    steps.forEach((step) => step.show(start));
    showPublic();
    showOdds(odds, {
        isNew: start.isFounder, hashrate: typedHashrate,
        daemon: ifUsable(start.known), auxCoin: start.known && (auxCoinOf(start)?.aux_coin ?? null),
        auxDaemon: start.knownAux ?? ifUsable(chosenDaemon(auxStep, offeredAuxDaemons(start))) });
}

/** @param {Fault} fault @returns {Step | undefined} The card that can show it. */
function stepAtFault({ card, field }) {
    const step = steps.find(({ kind, form }) => card !== undefined && kind.sentAs === card &&
                                                form.entries.has(field ?? '')) ?? stepOf(card);
    return step?.card.hidden ? undefined : step;
}

/** @param {Fault} fault - Shown at its field, else in its card, else beside the last button. */
function showFault(fault) {
    const { detail, field } = fault;
    const step = stepAtFault(fault);
    if (step === undefined) {
        showOutcome(byId('outcome'), detail);
        return;
    }
    step.form.wrong = field ?? ''; // may reveal the field
    show();
    step.showProblem(field ?? '', detail);
}

// A daemon that the node has found tells its program, and so the second coin, even before it has
// a password.
function forgetDaemon() {
    knownPlace = daemonStep.form.typed().place;
    showOutcome(daemonStep.outcome, '');
    start.known = chosenDaemon(daemonStep, offeredDaemons(start));
    if (start.known?.program === null)
        start.known = null;
}

/** @param {Daemon | undefined} daemon - It has answered the test. */
function showTested(daemon) {
    const wanted = chainOf(start);
    const isOther = daemon !== undefined && wanted !== undefined && daemon.chain !== wanted;
    if (isOther)
        showOutcome(daemonStep.outcome, `This is ${daemon.product} on ${daemon.chain}, but your pool ` +
            `is on ${wanted}. Choose another full node or none, or go back and change the pool`);
    else
        showOutcome(daemonStep.outcome, daemon ? describeDaemon(daemon) : '', 'ok');
}

async function runTest() {
    // Without a first daemon, the pool decides which second one is right.
    const tested = [proxyStep, daemonStep, auxStep, ...(start.hasNoDaemon ? [poolStep] : [])];
    tested.forEach((step) => step.clearProblems());
    showOutcome(daemonStep.outcome, 'Connecting …', 'idle');
    const { document, problems } = await request('test', await requestOf(tested));
    showTested(document?.daemon);
    showOutcome(auxStep.outcome, document?.aux_daemon ? describeDaemon(document.aux_daemon) : '', 'ok');
    start.known = document?.daemon ?? start.known;
    start.knownAux = document?.aux_daemon ?? null;
    show();
    problems.forEach(showFault);
    revealFirst(problems);
    testing = null;
}

function test() {
    testing ??= runTest();
}

async function testProxy() {
    await testing;
    proxyStep.clearProblems();
    showOutcome(proxyStep.outcome, 'Connecting …', 'idle');
    const { document, problems } = await request('proxy', await requestOf([proxyStep]));
    showOutcome(proxyStep.outcome, document?.result ?? '', 'ok');
    problems.forEach(showFault);
}

/** @returns {Promise<Pool | undefined>} The pool, if the invitation is valid and still chosen. */
async function describeInvitation() {
    clearTimeout(typingTimer);
    const { invitation } = poolStep.form.typed();
    const { document, problems } = await request('invitation', { invitation });
    if (invitation !== poolStep.form.typed().invitation)
        return undefined;
    start.invited = document ? { ...document, ...document.pool } : null;
    describedInvitation = document ? invitation : '';
    poolStep.clearProblems();
    showOutcome(poolStep.outcome, document ? `Invitation to the ${document.is_private ?
        'private ' : ''}pool “${document.pool.name}”, on ${document.pool.chain}` : '', 'ok');
    show();
    problems.forEach(showFault);
    return document?.pool;
}

function forgetInvitation() {
    clearTimeout(typingTimer);
    describedInvitation = '';
    start.invited = null;
    /** @type {HTMLInputElement} */ (byId('trust')).checked = false; // it was about another maker
    showOutcome(poolStep.outcome, '');
    show();
    if (poolStep.form.typed().invitation)
        typingTimer = setTimeout(describeInvitation, TYPING_MS);
}

/** @param {boolean} isFinal - The field was left, so a text that is not a hashrate is an error. */
async function readHashrate(isFinal) {
    const { hashrate = '' } = oddsStep.form.typed();
    const { document, problems } = hashrate.trim() === '' ? { document: undefined, problems: [] } :
        await request('hashrate', { hashrate });
    if (hashrate !== oddsStep.form.typed().hashrate)
        return;
    typedHashrate = document?.hashrate ?? null;
    show();
    if (isFinal)
        problems.forEach(showFault);
    // The odds need the difficulties, which the daemons report.
    const { url, password } = daemonStep.form.typed();
    if (typedHashrate !== null && ((ifUsable(start.known) === null && (url || password)) ||
                                   (start.knownAux === null && auxStep.form.typed().password)))
        test();
}

/** @param {Fault[]} faults @returns {Step | undefined} The first card that has one. */
function revealFirst(faults) {
    const first = steps.find((step) => faults.some((fault) => stepAtFault(fault) === step));
    first?.reveal();
    return first;
}

/** @param {Fault[]} faults */
function showFaults(faults) {
    const count = faults.filter(stepAtFault).length;
    showOutcome(byId('outcome'), count === 1 ? 'One answer needs a correction' :
        `${count} answers need a correction`);
    faults.forEach(showFault);
    const first = partOf(revealFirst(faults)?.card ?? answers,
                         '[aria-invalid], .outcome[data-tone="bad"]:not(:empty)');
    first.scrollIntoView({ block: 'center' });
    first.focus({ preventScroll: true });
}

/**
 * @returns {Promise<boolean>} False if the invitation is wrong, or if the page has only now said
 *     what becomes public.
 */
async function isPoolKnown() {
    const { invitation } = poolStep.form.typed();
    if (invitation === undefined || (invitation !== '' && invitation === describedInvitation))
        return true;
    const pool = await describeInvitation();
    if (pool !== undefined && (pool.becomes_public === null || start.hasProxy))
        return true;
    poolStep.reveal();
    if (pool !== undefined)
        showOutcome(byId('outcome'), 'Read above what becomes public, then continue', 'idle');
    byId('invitation').scrollIntoView({ block: 'center' });
    return false;
}

/** @param {SubmitEvent} event */
async function goOn(event) {
    const screen = currentScreen();
    event.preventDefault();
    if (finishButton.disabled || screen === 'restore' || !await isPoolKnown())
        return;
    showOutcome(byId('outcome'), '');
    if (screen === 'pool')
        showScreen('work');
    else
        await finish();
}

/** @returns {Promise<boolean>} True if a test shows only now that the full node still syncs. */
async function bringsQuestion() {
    const { card } = /** @type {Step} */ (stepOf('fall-back'));
    const wasAsked = !card.hidden;
    await reading;
    if (ifUsable(start.known) === null && 'password' in daemonStep.form.typed())
        test();
    await testing;
    return !wasAsked && !card.hidden;
}

async function finish() {
    finishButton.disabled = true;
    showOutcome(byId('outcome'), 'Checking your answers …', 'idle');
    clearTimeout(hashrateTimer);
    if (await bringsQuestion()) {
        finishButton.disabled = false;
        showOutcome(byId('outcome'), 'Your full node still syncs, so there is one more question', 'idle');
        byId('has_pool').scrollIntoView({ block: 'center' });
        return;
    }
    steps.forEach((step) => step.clearProblems());
    const { problems } = await request('finish', await requestOf(steps));
    finishButton.disabled = false;
    if (problems.length > 0) {
        showFaults(problems);
        return;
    }
    const { account: name = '', account_password: password = '' } = accountStep.form.typed();
    links.end();
    showRunning({ account: { name, password }, isFounder: start.isFounder && !start.hasProxy,
                  device: start.device,
                  moved: movedPage(portsStep.form.typed(),
                                   { http_port: String(start.ports.http_port.port) }) });
}

/** @param {Event} event */
function followInput({ target }) {
    const input = /** @type {HTMLInputElement} */ (target);
    const step = steps.find(({ card }) => card.contains(input));
    if (input.name === 'borrow') { // the daemon stays the same
        show();
        return;
    }
    if (input.type === 'radio' || step === daemonStep || step === auxStep)
        step?.clearProblems();
    if (input.type === 'radio' || ['trust', 'urls'].includes(input.name)) // other ways to work
        stepOf('templates')?.clearProblems();
    if (step === daemonStep) // the pool may have had another coin
        poolStep.clearProblems();
    if (input.name === 'kind' && knownPlace !== undefined)
        daemonStep.clearProblems();
    if (step === proxyStep)
        showOutcome(proxyStep.outcome, '');
    if (step === daemonStep)
        forgetDaemon();
    if (step === auxStep)
        start.knownAux = null;
    if (input.id === 'hashrate') {
        clearTimeout(hashrateTimer);
        hashrateTimer = setTimeout(() => { reading = readHashrate(false); }, TYPING_MS);
    }
    if (input.id === 'invitation' || input.name === 'kind')
        forgetInvitation();
    show();
}

/** @param {Start} found */
function showSteps(found) {
    start = { ...found, device: '', known: null, knownAux: null, invited: null,
              hasProxy: false, isFounder: false, hasNoDaemon: false, publicName: null,
              isPrivate: false, trustsMaker: false, wouldBorrow: false, wouldBorrowAux: false };
    show();
    if (start.daemon !== undefined && daemonStep.form.typed().place === undefined) {
        start.known = ifUsable(start.daemon);
        showOutcome(daemonStep.outcome, describeDaemon(start.daemon), start.known ? 'ok' : 'bad');
    }
    show();
}

/** @param {boolean} isRestore - A backup has its accounts. @returns {Promise<Fault[]>} */
async function checkCode(isRestore) {
    const { document, problems } = await request('find', {});
    if (problems.length > 0)
        return problems;
    if (start === undefined)
        showSteps(document);
    return isRestore ? [] : (await request('account', await requestOf([accountStep]))).problems;
}

/** @param {SubmitEvent} event */
async function enter(event) {
    event.preventDefault();
    const isRestore = event.submitter === byId('to-restore');
    code = /** @type {HTMLInputElement} */ (byId('code')).value.replace(/[^0-9a-z]/gi, '');
    showOutcome(byId('code-outcome'), 'Checking …', 'idle');
    const problems = await checkCode(isRestore);
    showOutcome(byId('code-outcome'), problems.find(({ field }) => !field)?.detail ?? '');
    problems.filter(({ field }) => field).forEach(showFault);
    if (problems.length > 0)
        return;
    if (!knowsOfAccount && !isRestore && start.has_account && accountStep.form.typed().account_password) {
        knowsOfAccount = true;
        showOutcome(byId('code-outcome'), 'This node has an account already. Empty the password to ' +
            'keep the old one, or continue to set this one', 'idle');
        return;
    }
    showScreen(isRestore ? 'restore' : 'pool');
    links.follow();
}

byId('code-form').addEventListener('submit', enter);
byId('restore').append(makeRestore({
    path: 'setup/restore', headers, proxy: () => proxyStep.form.typed().proxy,
    onDone: (note) => {
        setText(byId('restored'), note);
        byId('restored').hidden = false;
        links.end();
        showRunning({ account: { name: '', password: '' } });
    } }));
answers.prepend(...steps.map(({ card }) => card));
byId('code-buttons').before(accountStep.card);
accountStep.show(/** @type {any} */ (undefined));
beginScreens();
daemonStep.addTest('test', test);
auxStep.addTest('test-aux', test);
proxyStep.addTest('test-proxy', testProxy);
poolStep.body.append(becomesPublic);
oddsStep.body.append(odds);
answers.addEventListener('submit', goOn);
answers.addEventListener('input', followInput);
byId('hashrate').addEventListener('change', () => { reading = readHashrate(true); });
