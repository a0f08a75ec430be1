// The card "Connect your miner". Its form (form.js) loads when the card is first shown.
import { makeCard } from '../widgets/parts.js';

/** @returns {boolean} Whether the page was opened by a loopback address. */
export function isOnThisMachine() {
    return /^(127\.[\d.]+|0\.0\.0\.0|\[::1?\]|(.*\.)?localhost\.?)$/.test(location.hostname);
}

/** @returns {boolean} Whether other devices can read the input of this page. */
export function isReadable() {
    return location.protocol === 'http:' && !isOnThisMachine();
}

/** @typedef {Card & { form: import('./form.js').ConnectForm | null, device: string }} Connect */

/** @param {string} [device] - Its id, if the owner has chosen one. @returns {Connect} */
export function makeConnect(device = '') {
    const parts = makeCard('connect', 'Connect your miner');
    parts.card.hidden = true;
    return { ...parts, form: null, device };
}

/**
 * Keeps the card current; call it about once a second.
 * @param {Connect} parts
 * @param {Api['Status']['stratum']} stratum
 * @param {boolean} isWanted - If false, the card stays only while a visitor uses it.
 */
export async function fillConnect(parts, stratum, isWanted) {
    parts.card.hidden = (stratum.port ?? stratum.customer_port) === null ||
        !(isWanted || parts.form?.isInUse);
    if (parts.card.hidden)
        return;
    const module = await import('./form.js').catch(() => null); // null: no connection
    parts.form ??= module && new module.ConnectForm(parts.body, parts.device);
    parts.form?.update(stratum);
}
