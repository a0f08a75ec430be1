// The last step of the first start: waits for the node, signs in, and shows "Connect your miner". A
// founder also gets the invitation.
import { alarmsOf, coinNoticesOf, showBanners } from '../frame/banners.js';
import { fillConnect, makeConnect } from '../connect/card.js';
import { BASE_HEADER, byId, make, rebuild } from '../widgets/dom.js';
import { makeInvitation } from '../cards/invitation.js';
import { makeFold } from '../widgets/parts.js';
import { showScreen } from './screens.js';
import { setCoins } from '../figures/units.js';

const STARTING_MS = 300; // between two requests until the node answers
const POLL_MS = 1000;
const PATIENCE = 100; // requests without an answer before the page points to the log

/** @param {string} path @param {RequestInit} [options] */
function ask(path, options) {
    return fetch(`api/v1/${path}`, options).catch(() => null);
}

/** @param {Response | null} answer @returns {Promise<any>} Null: no answer, or a refusal. */
function documentOf(answer) {
    return answer?.ok ? answer.json().catch(() => null) : Promise.resolve(null);
}

/** @param {string} path @param {RequestInit} [options] */
function read(path, options) {
    return ask(path, options).then(documentOf);
}

/** @param {{ name: string, password: string }} account */
function signIn(account) {
    return read('session', { method: 'POST', body: JSON.stringify(account),
                             headers: { ...BASE_HEADER, 'content-type': 'application/json' } });
}

/**
 * @param {Api['Status'] | null} status - Null while the node does not answer.
 * @param {boolean} isLate
 * @returns {[Tone, string][]}
 */
function stepsOf(status, isLate) {
    if (status === null)
        return [isLate ? ['bad', 'The node does not answer. On its machine, “sudo shoal status” ' +
            'shows the reason'] :
            ['idle', 'Waiting for the node to start']];
    /** @type {[Tone, string][]} */
    const next = status.checklist.filter(({ code, state }) => code === 'install' && state !== 'done')
        .map(({ title }) => ['idle', `Next, in the dashboard: ${title}`]);
    if (status.job?.is_alone && !status.credit?.is_resting && !status.network?.may_mint)
        next.push(['idle', 'They mine solo until the node has synced with another one']);
    if (status.network?.may_mint && status.network.peers > 0)
        next.unshift(['ok', 'The node has joined the pool']);
    /** @type {[Tone, string][]} */
    const awaited = status.checklist
        .filter(({ code, state }) => status.stratum.is_paused && code === 'peers' && state === 'active')
        .map(({ title, text }) => ['idle', `${title}. ${text}`]);
    return [['ok', 'The node runs'], ...awaited,
            status.stratum.is_paused ? ['idle', 'Miners cannot connect yet'] : ['ok', 'Miners can connect'],
            ...next];
}

/** @param {[Tone, string][]} steps */
function showSteps(steps) {
    rebuild(byId('steps'), steps, () =>
        steps.map(([tone, text]) => make('li', { 'data-tone': tone }, text)));
}

/** The banners of the dashboard, which have the cause and a link to its card. @param {any} status */
function showCause(status) {
    if (status !== null)
        setCoins(status.pool);
    showBanners(byId('banners'), [...alarmsOf({ isLost: false, status }), ...coinNoticesOf(status)]);
}

/**
 * Links to a dashboard on another port, which the browser does not let this page query.
 * @param {string} address
 */
function showMoved(address) {
    rebuild(byId('steps'), address, () => [make('li', { 'data-tone': 'ok' },
        `The node starts. Its dashboard is at ${address}, where you connect your miner`)]);
    byId('dashboard').setAttribute('href', address);
    for (const link of document.querySelectorAll('.foot a'))
        link.setAttribute('href', address + link.getAttribute('href'));
}

/**
 * @param {{ account: { name: string, password: string }, isFounder?: boolean, device?: string,
 *     code?: string, moved?: string | null }} answers - code: that of the setup. moved: the address of the
 *     dashboard, if it is not that of this page.
 */
export async function showRunning({ account, code = '', isFounder = false, device, moved = null }) {
    const connect = makeConnect(device);
    const invitation = makeInvitation(makeFold);
    byId('answers').remove();
    byId('code-form').remove();
    showScreen('running');
    if (moved !== null) {
        showMoved(moved);
        return;
    }
    invitation.card.hidden = true;
    byId('to-dashboard').before(connect.card, invitation.card);
    showSteps(stepsOf(null, false));
    // This address now serves the dashboard, so links to its pages change only the hash.
    addEventListener('hashchange', () => location.reload());
    let isSignedIn = false;
    // On Umbrel, the code is the password of the existing account. Elsewhere, repeated tries would lock it.
    let mayTryCode = account.password === '' && code !== '';
    for (let misses = 1; ;) {
        const pauseMs = misses > 0 && misses < PATIENCE ? STARTING_MS : POLL_MS;
        await new Promise((done) => { setTimeout(done, pauseMs); });
        isSignedIn ||= account.password !== '' && await signIn(account) !== null;
        const answer = await ask('status');
        const status = await documentOf(answer);
        const isClosed = answer?.status === 401 && account.password === ''; // by http-public = 0
        if (mayTryCode && (status !== null || isClosed)) {
            mayTryCode = false;
            isSignedIn = await signIn({ ...account, password: code }) !== null;
            continue;
        }
        misses = status === null && !isClosed ? misses + 1 : 0;
        showSteps(isClosed ? [['ok', 'The node runs. Open the dashboard to sign in']] :
            stepsOf(status, misses >= PATIENCE));
        showCause(status);
        if (status === null)
            continue;
        fillConnect(connect, status.stratum, true);
        invitation.card.hidden = !isFounder || (!isSignedIn && account.password !== '');
        if (!invitation.card.hidden)
            invitation.show(isSignedIn ? 'admin' : 'public', isSignedIn ? await read('dht') : null);
    }
}
