// The page of the first start (node/setup): shows cards of Settings (settings/kinds/all.js) on a few
// screens, and starts the node with all of them. running.js continues from there.
//
// Each event changes `inputs` and calls draw(), which shows their state (state.js).
import { BASE_HEADER, byId, make, partOf, setText } from '../widgets/dom.js';
import { whileBusy } from '../widgets/forms.js';
import { makeRestore } from '../settings/restore.js';
import { movedPage } from '../settings/kinds/all.js';
import { testNetworkOf } from '../settings/kinds/daemon.js';
import { worthlessWords } from '../frame/banners.js';
import { keep, readKept, withoutSecrets } from './kept.js';
import { followLinks } from './links.js';
import { showOdds } from './odds.js';
import { showRunning } from './running.js';
import { beginScreens, currentScreen, showScreen } from './screens.js';
import { STEPS, cardOf, ifUsable, stateOf } from './state.js';
import { Step, showOutcome } from './step.js';

const TYPING_MS = 200; // without input before the node checks a field

/** @typedef {import('./state.js').Fault} Fault */

/** @type {HTMLInputElement} */
const codeField = byId('code');
/** @type {HTMLButtonElement} */
const finishButton = byId('finish');
const steps = Object.fromEntries(STEPS.map((kind) => [kind.name, new Step(kind, takeAnswer)]));
const becomesPublic = make('p', { class: 'field-hint', id: 'becomes-public', role: 'status' });
const odds = make('div', { id: 'odds', role: 'status' });
const links = followLinks(Object.values(steps));
const kept = readKept();
/** @type {import('./state.js').Inputs} */
const inputs = { survey: null, answers: kept?.answers ?? {}, replies: {}, faults: [], wrong: {} };
let knowsOfAccount = false; // the owner was told that the node has one
let typingTimer = 0;
let faultsLine = ''; // as last shown beside the last button
let checks = Promise.resolve();

/** @param {number} faults - Their number. */
function showFaultsLine(faults) {
    showOutcome(byId('outcome'), faults === 0 ? '' : faults === 1 ? 'One answer needs a correction' :
        `${faults} answers need a correction`);
    faultsLine = byId('outcome').textContent;
}

function draw() {
    if (currentScreen() === 'running')
        return;
    if (faultsLine !== '' && byId('outcome').textContent === faultsLine)
        showFaultsLine(inputs.faults.length);
    const state = stateOf(inputs);
    for (const [name, step] of Object.entries(steps))
        step.draw(state.steps[name], inputs.survey?.locked ?? []);
    becomesPublic.hidden = state.becomesPublic === '';
    setText(becomesPublic, state.becomesPublic && `What becomes public: ${state.becomesPublic}`);
    byId('lost-pool').hidden = !inputs.survey?.warning;
    setText(byId('lost-pool'), inputs.survey?.warning ?? '');
    const test = testNetworkOf(state.start);
    byId('worthless').hidden = test === null;
    setText(byId('worthless'), test === null ? '' : worthlessWords(test.name, test.realCoin));
    showOdds(odds, state.odds);
    if (currentScreen() !== 'code')
        keep({ code: codeField.value, screen: currentScreen(), answers: withoutSecrets(inputs.answers,
            state.start.invited?.is_private === false ? state.steps.pool.typed.invitation : undefined) });
}

/** @param {string} card */
function typedIn(card) {
    return stateOf(inputs).steps[card].typed;
}

function headers() {
    return { ...BASE_HEADER, authorization: `Bearer ${codeField.value.replace(/[^0-9a-z]/gi, '')}` };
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
        if (answer.status === 404) // from the running node
            return { problems: [{ detail: 'The setup is finished already. Reload this page' }] };
        const document = await answer.json();
        return answer.ok ? { document, problems: [] } : { problems: document.problems ?? [document] };
    } catch {
        return { problems: [{ detail: 'The node does not answer. Check that it runs and try again' }] };
    }
}

/** @param {string[]} names @returns {Promise<{ cards: Record<string, Values> }>} */
async function bodyOf(names) {
    const state = stateOf(inputs);
    /** @type {Record<string, Values>} */
    const cards = {};
    for (const { name, sentAs = name, body } of names.map((each) => steps[each].kind)) {
        const { typed } = state.steps[name];
        if (sentAs !== null)
            cards[sentAs] = { ...cards[sentAs], ...await (body?.(typed, state.start) ?? typed) };
    }
    return { cards };
}

/** @param {string[]} cards */
function clearFaults(cards) {
    inputs.faults = inputs.faults.filter((fault) => !cards.includes(cardOf(fault)));
}

/**
 * Shows each fault at its field, else in its card, else beside the last button.
 * @param {Fault[]} faults
 * @returns {Step | undefined} The first card that has one.
 */
function addFaults(faults) {
    const { steps: states } = stateOf(inputs);
    for (const fault of faults.filter(({ field }) => !field)) {
        for (const [card, { form }] of Object.entries(steps)) {
            const field = form.keyedField(fault.detail) ?? '';
            if (field in states[card].typed)
                Object.assign(fault, { card, field });
        }
    }
    const placed = faults.filter((fault) => states[cardOf(fault)]?.content);
    for (const fault of placed) {
        inputs.faults.push(fault);
        inputs.wrong[cardOf(fault)] = fault.field ?? '';
        steps[cardOf(fault)].unfold();
    }
    for (const { detail } of faults.filter((fault) => !placed.includes(fault)))
        showOutcome(byId('outcome'), detail);
    draw();
    return Object.values(steps).find(({ kind }) => placed.map(cardOf).includes(kind.name));
}

/**
 * Has the node check the answers of some cards.
 * @param {string} task @param {string[]} cards @param {object} body
 * @returns {Promise<Fault[]>} None if the answers have changed meanwhile.
 */
async function check(task, cards, body) {
    const { steps: asked } = stateOf(inputs);
    const replies = cards.map((card) => {
        const { subject } = asked[card], last = inputs.replies[card];
        const stays = last?.subject === subject || card === 'chances';
        return inputs.replies[card] = { ...(stays ? last : {}), subject, isPending: true };
    });
    clearFaults(cards);
    draw();
    const { document, problems } = await request(task, body);
    replies.forEach((reply) => Object.assign(reply, { document, isPending: false }));
    draw();
    const { steps: now } = stateOf(inputs);
    return problems.filter((fault) => now[cardOf(fault)]?.subject === asked[cardOf(fault)]?.subject);
}

/** The node runs one test at a time. @param {() => Promise<void>} run */
function inTurn(run) {
    checks = checks.then(run, run);
    return checks;
}

async function testDaemons() {
    // Without a first daemon, the pool decides which second one is right.
    const sent = ['proxy', 'daemon', 'aux-daemon', ...(stateOf(inputs).start.hasNoDaemon ? ['pool'] : [])];
    clearFaults(sent);
    addFaults(await check('test', ['daemon', 'aux-daemon'], await bodyOf(sent)))?.reveal();
}

async function testProxy() {
    addFaults(await check('proxy', ['proxy'], await bodyOf(['proxy'])));
}

async function readInvitation() {
    clearTimeout(typingTimer);
    addFaults(await check('invitation', ['pool'],
                          { cards: { pool: { invitation: typedIn('pool').invitation } } }));
}

/** @param {boolean} isFinal - The field was left, so a text that is not a hashrate is an error. */
async function readHashrate(isFinal) {
    const { hashrate = '' } = typedIn('chances');
    if (hashrate.trim() === '')
        return;
    const faults = await check('hashrate', ['chances'], { cards: { pool: { hashrate } } });
    if (isFinal)
        addFaults(faults);
    // The odds need the difficulties, which the daemons report.
    const { start: { known, knownAux } } = stateOf(inputs);
    const { url, password } = typedIn('daemon');
    if (faults.length === 0 && ((ifUsable(known) === null && (url || password)) ||
                                (knownAux === null && typedIn('aux-daemon').password)))
        await testDaemons();
}

/** @param {string} card @param {Field} field @returns {string[]} Cards whose faults it may solve. */
function affectedBy(card, { name, type }) {
    if (name === 'borrow')
        return [];
    return [...(type === 'choice' || card.endsWith('daemon') ? [card] : []),
            ...(type === 'choice' || name === 'trust' || name === 'urls' ? ['templates'] : []),
            ...(card === 'daemon' || name === 'choice' ? ['pool', 'daemon'] : [])];
}

/** @param {string} card @param {Field} field @param {unknown} value */
function takeAnswer(card, field, value) {
    const { name } = field;
    inputs.answers[card] = { ...inputs.answers[card], [name]: value };
    inputs.faults = inputs.faults.filter((fault) => cardOf(fault) !== card || fault.field !== name);
    clearFaults(affectedBy(card, field));
    if (name === 'invitation' || name === 'choice') {
        delete inputs.answers.pool.trust; // that answer was about the previous invitation
        clearTimeout(typingTimer);
        if (typedIn('pool').invitation)
            typingTimer = setTimeout(readInvitation, TYPING_MS);
    } else if (name === 'hashrate') {
        clearTimeout(typingTimer);
        typingTimer = setTimeout(() => inTurn(() => readHashrate(false)), TYPING_MS);
    }
    draw();
}

/**
 * @returns {Promise<boolean>} False if the invitation is wrong, or if the page has only now said
 *     what becomes public.
 */
async function isPoolKnown() {
    if (typedIn('pool').invitation === undefined || stateOf(inputs).start.invited !== null)
        return true;
    await readInvitation();
    const { invited, hasProxy } = stateOf(inputs).start;
    if (invited !== null && (invited.becomes_public === null || hasProxy))
        return true;
    steps.pool.reveal();
    if (invited !== null)
        showOutcome(byId('outcome'), 'Read above what becomes public, then continue', 'idle');
    byId('invitation').scrollIntoView({ block: 'center' });
    return false;
}

/** @returns {Promise<boolean>} True if a test shows only now that the full node still syncs. */
async function bringsQuestion() {
    const isAsked = () => stateOf(inputs).steps['fall-back'].content !== null;
    const wasAsked = isAsked();
    await inTurn(async () => {
        if (ifUsable(stateOf(inputs).start.known) === null && 'password' in typedIn('daemon'))
            await testDaemons();
    });
    return !wasAsked && isAsked();
}

/** @param {Fault[]} faults */
function showRefusal(faults) {
    showFaultsLine(faults.length);
    const step = addFaults(faults);
    step?.reveal();
    const first = partOf(step?.card ?? byId('answers'),
                         '[aria-invalid], .outcome[data-tone="bad"]:not(:empty)');
    first.scrollIntoView({ block: 'center' });
    first.focus({ preventScroll: true });
}

/** @param {Parameters<typeof showRunning>[0]} answers */
function leave(answers) {
    links.end();
    showRunning(answers);
    keep(null);
}

async function finish() {
    showOutcome(byId('outcome'), 'Checking your answers …', 'idle');
    clearTimeout(typingTimer);
    if (await bringsQuestion()) {
        showOutcome(byId('outcome'), 'Your full node still syncs, so there is one more question', 'idle');
        byId('has_pool').scrollIntoView({ block: 'center' });
        return;
    }
    inputs.faults = [];
    draw();
    const { problems } = await request('finish', await bodyOf(Object.keys(steps)));
    if (problems.length > 0) {
        showRefusal(problems);
        return;
    }
    const { isFounder, hasProxy, device, ports } = stateOf(inputs).start;
    const { account: name, account_password: password } = typedIn('account');
    leave({ account: { name, password }, code: codeField.value.trim(), isFounder: isFounder && !hasProxy, device,
            moved: movedPage(typedIn('ports'), { http_port: String(ports.http_port.port) }) });
}

/** @param {SubmitEvent} event */
async function goOn(event) {
    const screen = currentScreen();
    event.preventDefault();
    if (finishButton.hasAttribute('aria-disabled') || screen === 'restore' || !await isPoolKnown())
        return;
    showOutcome(byId('outcome'), '');
    // The node converts the name, but only after the last screen. It refuses these in any case.
    const letters = (typedIn('pool').pool_name ?? 'none').replace(/[^\p{L}\d]/gu, '');
    if (!/^[\p{Script=Latin}\d]{1,32}$/u.test(letters)) {
        clearFaults(['pool']);
        showRefusal([{ card: 'pool', field: 'pool_name',
                       detail: 'Use 1 to 32 of these: a to z, digits, spaces and hyphens.' }]);
        return;
    }
    if (screen === 'pool') {
        showScreen('work');
        return;
    }
    await whileBusy(finishButton, finish);
}

/** @param {boolean} isRestore - A backup has its accounts. @returns {Promise<Fault[]>} */
async function checkCode(isRestore) {
    const { document = null, problems } = await request('find', {});
    inputs.survey ??= document;
    return problems.length > 0 || isRestore ? problems :
        check('account', ['account'], await bodyOf(['account']));
}

// After a reload, the owner continues on the same screen, unless an earlier one lacks a secret.
async function resume() {
    const { invitation, secret } = typedIn('pool');
    if (invitation)
        await readInvitation();
    showScreen('pool');
    if (kept?.screen === 'work' && invitation !== '' && secret !== '' && !typedIn('proxy').proxy)
        showScreen('work');
    if (kept !== null)
        kept.screen = 'pool';
    inTurn(() => readHashrate(false));
}

/** @param {SubmitEvent} event */
async function enter(event) {
    event.preventDefault();
    const isRestore = event.submitter === byId('to-restore');
    showOutcome(byId('code-outcome'), 'Checking …', 'idle');
    const problems = await checkCode(isRestore);
    showOutcome(byId('code-outcome'), problems.find(({ field }) => !field)?.detail ?? '');
    addFaults(problems.filter(({ field }) => field));
    if (problems.length > 0)
        return;
    if (!knowsOfAccount && !isRestore && inputs.survey?.has_account && typedIn('account').account_password) {
        knowsOfAccount = true;
        showOutcome(byId('code-outcome'), 'This node has an account already. Empty the password to ' +
            'keep the old one, or continue to set this one', 'idle');
        return;
    }
    if (isRestore)
        showScreen('restore');
    else
        await resume();
    links.follow();
}

byId('code-form').addEventListener('submit', enter);
byId('restore').append(makeRestore({
    path: 'setup/restore', headers, proxy: () => typedIn('proxy').proxy,
    onDone: (note) => {
        setText(byId('restored'), note);
        byId('restored').hidden = false;
        leave({ account: { name: '', password: '' } });
    } }));
byId('answers').prepend(...Object.values(steps).map(({ card }) => card));
byId('answers').addEventListener('submit', goOn);
byId('code-buttons').before(steps.account.card);
byId('hashrate').addEventListener('change', () => {
    clearTimeout(typingTimer);
    inTurn(() => readHashrate(true));
});
steps.daemon.addTest('test', () => inTurn(testDaemons));
steps['aux-daemon'].addTest('test-aux', () => inTurn(testDaemons));
steps.proxy.addTest('test-proxy', () => inTurn(testProxy));
steps.pool.body.append(becomesPublic);
steps.chances.body.append(odds);
beginScreens(draw);
if (kept !== null) {
    codeField.value = kept.code;
    showOutcome(byId('code-outcome'), 'Your answers are kept, except passwords. Enter those again', 'idle');
}
