// Keeps the answers of the first start over a reload, in the storage of this tab. Browsers write
// that to disk, so it gets no password.
import { STEPS } from './state.js';

const KEY = `setup ${location.pathname}`;

/** @typedef {{ code: string, screen: string, answers: Record<string, Values> }} Kept */

/** @param {Kept | null} kept - Null removes it. */
export function keep(kept) {
    try {
        if (kept === null)
            sessionStorage.removeItem(KEY);
        else
            sessionStorage.setItem(KEY, JSON.stringify(kept));
    } catch {
        // The browser allows no storage.
    }
}

/** @returns {Kept | null} */
export function readKept() {
    try {
        return JSON.parse(sessionStorage.getItem(KEY) ?? 'null');
    } catch {
        return null;
    }
}

/**
 * A URL may contain a password, and an invitation the secret of its pool, even if it is damaged or
 * a mail program has wrapped it (invitation_text.c).
 * @param {string} name - Of a field. @param {string} text
 */
function mayHaveSecret(name, text) {
    return name === 'invitation' || /:.*@/.test(text) ||
        /shoal1q/i.test(text.replace(/[=%](20|0[9ad]|3e)|\W/gi, ''));
}

/**
 * @param {Kept['answers']} answers
 * @param {string} [harmless] - An invitation that is known to have no secret.
 * @returns {Kept['answers']}
 */
export function withoutSecrets(answers, harmless) {
    const isPlain = (/** @type {string} */ name, /** @type {unknown} */ value) =>
        typeof value === 'string' && (value === harmless || !mayHaveSecret(name, value));
    return Object.fromEntries(STEPS.map(({ name: card, fields }) => [card, Object.fromEntries(fields
        .filter(({ name, type }) => type !== 'password' && isPlain(name, answers[card]?.[name]))
        .map(({ name }) => [name, answers[card][name]]))]));
}
