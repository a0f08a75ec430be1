// Restores a backup from a file, on the setup page and in Settings: sends it in pieces, and shows
// the progress and the result.
import { BASE_HEADER, make, setText, setTone } from '../widgets/dom.js';
import { isMeant, makeOutcome, whileBusy } from '../widgets/forms.js';
import { sentence } from '../figures/units.js';

const POLL_MS = 200; // while the node checks the backup
const RETRY_MS = 1000;
const RETRIES_MAX = 30; // without progress, after requests without an answer or above the rate limit
const PROXY_ADVICE = 'It must accept requests of 1 MB';
const LABEL = 'Restore backup';
const RESTARTS = 'The node restarts with the backup.';

/**
 * @typedef {object} RestoreOptions
 * @property {string} path - Of the route, relative to the page.
 * @property {() => Record<string, string>} headers - That prove the right to restore.
 * @property {(note: string) => void} onDone - The node restarts with the backup.
 * @property {() => string | undefined} [proxy] - That the owner has chosen in the setup.
 */

/** @typedef {{ upload: string, state: string, received: number, piece_max: number,
 *     side: string | null, note: string | null }} Progress */

/** @param {number} ms */
function pause(ms) {
    return new Promise((done) => { setTimeout(done, ms); });
}

/**
 * Throws the reason of a refusal.
 * @param {RestoreOptions} options
 * @param {string} query
 * @param {ArrayBuffer} [body]
 * @returns {Promise<Progress | null>} Null if the request may succeed later.
 */
async function post({ path, headers }, query, body) {
    const answer = await fetch(`${path}?${query}`, {
        method: 'POST', body,
        headers: { ...BASE_HEADER, ...headers(), 'content-type': 'application/octet-stream' },
    }).catch(() => null);
    if (answer === null || [429, 502, 504].includes(answer.status))
        return null;
    const document = await answer.json().catch(() => null);
    if (answer.ok)
        return document;
    // The node refuses a piece of an ended upload unread. A request without a body tells why.
    if (answer.status === 413 && document?.detail !== undefined && (body?.byteLength ?? 0) > 0)
        return null;
    if (answer.status === 404 && path.startsWith('setup/')) // from the running node
        throw new Error('The setup is finished already. Reload this page');
    throw new Error(document?.detail ??
        `A proxy before the node refuses the upload (HTTP ${answer.status}). ${PROXY_ADVICE}`);
}

/** @param {File} file @param {Progress} progress @returns {Promise<ArrayBuffer>} */
function readPiece(file, { received, piece_max: size }) {
    return file.slice(received, received + size).arrayBuffer().catch(() => {
        throw new Error('The browser cannot read the file. Choose it again');
    });
}

/**
 * @param {RestoreOptions} options
 * @param {File} file
 * @param {string} choices - Parameters of the first request.
 * @param {(progress: Progress) => void} show
 * @returns {Promise<Progress>} The last one. Unless the node restarts, nothing has changed.
 */
async function upload(options, file, choices, show) {
    /** @type {Progress | null} */
    let progress = null;
    const proxy = options.proxy?.();
    let hasMissed = false, onlyPiecesFail = false, isConfirmed = false;
    for (let misses = 0; misses < RETRIES_MAX;) {
        // After a miss, a request without a body tells how far the node has got.
        /** @type {Progress | null} */
        const next = progress === null ?
            await post(options, `bytes=${file.size}&confirm=1&${choices}${
                proxy === undefined ? '' : `&proxy=${encodeURIComponent(proxy)}`}`) :
            await post(options, `upload=${progress.upload}&offset=${progress.received}&confirm=${
                isConfirmed ? 1 : 0}`,
                       hasMissed ? undefined : await readPiece(file, progress));
        onlyPiecesFail = !hasMissed; // the request before this one had an answer
        hasMissed = next === null;
        if (next === null)
            misses++;
        else if (next.state !== 'receiving' || next.received !== progress?.received)
            misses = 0;
        progress = next ?? progress;
        if (next?.state === 'restarting')
            return next;
        if (next?.state === 'ready' && !isConfirmed) {
            // An empty node has nothing to lose.
            isConfirmed = next.side === null ||
                (next.side !== 'undecided' && await isMeant(next.note ?? '', LABEL));
            if (!isConfirmed)
                return next;
        }
        if (next !== null)
            show(next);
        if (next?.state !== 'receiving')
            await pause(next === null ? RETRY_MS : POLL_MS);
    }
    throw new Error(onlyPiecesFail ?
        `The node answers, but the file does not arrive. Check any proxy before it. ${PROXY_ADVICE}` :
        'The node does not answer. Check that it runs, and try again');
}

/** @param {string} reason @returns {Promise<string>} A value of `take`, or '' for neither side. */
function askForSide(reason) {
    const dialog = make('dialog', { class: 'question', 'aria-label': 'Choose a side' },
        make('form', { method: 'dialog' }, make('p', {}, reason),
             make('p', { class: 'buttons' },
                  make('button', { class: 'action', value: '', autofocus: '' }, 'Cancel'),
                  make('button', { class: 'button', value: 'keep' }, 'Those of this node'),
                  make('button', { class: 'button', value: 'all' }, 'Those of the backup'))));
    document.body.append(dialog);
    dialog.showModal();
    return new Promise((resolve) => {
        dialog.addEventListener('close', () => {
            dialog.remove();
            resolve(dialog.returnValue);
        });
    });
}

/** @param {RestoreOptions} options @returns {HTMLElement} */
export function makeRestore(options) {
    const input = make('input', { id: 'restore-file', type: 'file', required: '' });
    const twin = make('input', { id: 'restore-twin', type: 'checkbox' });
    const all = make('input', { id: 'restore-all', type: 'checkbox' });
    const button = make('button', { class: 'action', id: 'restore-start' }, LABEL);
    const bar = make('progress', { 'aria-label': 'Upload', hidden: '' });
    const outcome = makeOutcome();
    const form = make('form', { class: 'form restore', id: 'restore-form' },
        make('p', { class: 'field is-wide' },
             make('label', { for: 'restore-file' }, 'Backup file (shoal-backup.tar)'), input),
        make('label', { class: 'option' }, twin,
             make('span', {}, 'The node that made the backup keeps running on another machine. ' +
                 'This one then gets an identity of its own: peers accept each identity once.')),
        make('label', { class: 'option' }, all,
             make('span', {}, 'Even if this node is newer, take pool, settings, accounts, keys, ' +
                 'bans and receivers from the backup.')),
        button, bar, outcome);

    /** @param {Tone} tone @param {string} text */
    const say = (tone, text) => {
        setTone(outcome, tone);
        setText(outcome, text);
    };
    /** @param {File} file @param {string} take */
    const send = (file, take) =>
        upload(options, file, `identity=${twin.checked ? 'new' : 'keep'}&take=${take}`,
               ({ state, received }) => {
                   bar.hidden = state !== 'receiving';
                   bar.value = received / Math.max(file.size, 1);
                   say('idle', state === 'receiving' ? 'Sending the file. Keep this page open.' :
                       'Checking the backup. A large one takes some minutes.');
               });
    /** @param {File} file */
    const restore = async (file) => {
        const first = await send(file, all.checked ? 'all' : 'data');
        const take = first.side === 'undecided' ? await askForSide(first.note ?? '') : '';
        const { state, note } = take === '' ? first : await send(file, take);
        if (state !== 'restarting') {
            say('idle', 'Nothing was changed.');
            return;
        }
        say('ok', `${RESTARTS} ${note ?? ''}`);
        form.reset();
        options.onDone(note ?? '');
    };
    form.addEventListener('submit', (event) => event.preventDefault());
    form.addEventListener('submit', () => whileBusy(button, async () => {
        const file = input.files?.[0];
        if (file === undefined)
            return;
        say('idle', 'Sending the file. Keep this page open.');
        await restore(file).catch((error) => say('bad', sentence(error.message)));
        bar.hidden = true;
    }));
    return form;
}

/**
 * For Settings: the restart ends the session, which hides the form with its result.
 * @param {string} note
 */
export function announceRestore(note) {
    const dialog = make('dialog', { class: 'question', 'aria-label': 'Backup restored' },
        make('form', { method: 'dialog' }, make('p', {}, RESTARTS), make('p', {}, note),
             make('p', { class: 'buttons' }, make('button', { class: 'button' }, 'Close'))));
    dialog.addEventListener('close', () => dialog.remove());
    document.body.append(dialog);
    dialog.showModal();
}
