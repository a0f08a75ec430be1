// How to connect a miner to this node: what to type into its settings.
import { make, rebuild } from './dom.js';
import { makeCard } from './parts.js';

const HERE = ['127.0.0.1', '[::1]', 'localhost'];

/** @returns {boolean} Whether other devices can read the input of this page. */
export function isReadable() {
    return location.protocol === 'http:' && !HERE.includes(location.hostname);
}

/**
 * @typedef {object} Target
 * @property {string} host - As in a URL: an IPv6 address has brackets.
 * @property {number} port
 * @property {string} key - The authority key of Stratum V2.
 */

/** @param {Target} target @returns {string[][]} Rows: label, value, explanation. */
function rowsOfV1({ host, port }) {
    return [
        ['Pool or URL', `stratum+tcp://${host}:${port}`, 'stratum+ssl:// instead encrypts the ' +
            'connection; the certificate is self-signed unless http-tls-cert is set'],
        ['User or worker', 'ADDRESS.bitaxe', 'ADDRESS is your payout address; the name after the ' +
            'dot is your choice'],
        ['Password', 'x', 'or options, separated by commas: solo, solo=20, team=NAME, d=1024'],
    ];
}

/** @param {Target} target @returns {string[][]} The same for Stratum V2. */
function rowsOfV2({ host, port, key }) {
    return [
        ['Host', host.replace(/^\[|\]$/g, '')],
        ['Port', String(port)],
        ['User or worker', 'ADDRESS.bitaxe', 'as above; options follow the name: ADDRESS.bitaxe+solo'],
        ['Authority public key', key, 'proves to the miner that it is connected to this node'],
        ['Channel type', 'Standard', 'on a Bitaxe: accepts any number of payouts'],
        ['Or as a URL', `stratum2+tcp://${host}:${port}/${key}`, 'for miners without these fields'],
    ];
}

/** @param {string[][]} rows */
function* rowChildren(rows) {
    for (const [name, value, note = ''] of rows) {
        yield make('dt', {}, name);
        yield make('dd', {}, make('span', { class: 'to-copy' }, value),
                   ...(note === '' ? [] : [make('span', { class: 'note' }, note)]));
    }
}

export function makeConnect() {
    const card = makeCard('connect', 'Connect your miner',
        'Enter these values in the pool settings of your miner.');
    const rows = make('dl', { class: 'raw' });
    const rowsV2 = make('dl', { class: 'raw' });
    const hint = make('p', { class: 'after' });
    card.body.append(rows, make('details', {},
        make('summary', {}, 'Stratum V2: encrypted, for miners that support it'), rowsV2), hint);
    return { ...card, rows, rowsV2, hint };
}

/**
 * Shows how to connect, unless the node accepts no miners.
 * @param {ReturnType<typeof makeConnect>} parts - The card.
 * @param {Api['Status']['stratum']} stratum
 */
export function fillConnect({ card, rows, rowsV2, hint }, stratum) {
    const host = location.hostname;
    card.hidden = stratum.ports.length === 0 || stratum.is_paused;
    if (card.hidden)
        return;
    const target = { host, port: stratum.ports[0], key: stratum.authority_key };
    rebuild(rows, rowsOfV1(target), rowChildren);
    rebuild(rowsV2, rowsOfV2(target), rowChildren);
    hint.textContent = HERE.includes(host) ? `For a miner on another device, replace ${host} ` +
        'with the address of this machine in your network.' : '';
    hint.hidden = hint.textContent === '';
}
