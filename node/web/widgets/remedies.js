// Shows a message of the node with remedies that work in a browser. The node words each message once,
// for its terminal, log and notifications, so a message can name a configuration key or a command.
// A page shows the field that does the same instead, as a link. Banners need none of this: their
// messages have the remedy in words, and a key or command only in parentheses, which stay as they are.
//
// tests/lint/remedies.py reads the table below. It refuses a message with a key, flag or command that
// has no row here, a row that no message uses, and a link to a field that Settings lacks.
import { make, setChildren } from './dom.js';

/**
 * The phrase of a message, its words in a page, and their link. A row has no link if the remedy is at
 * another node or outside shoal, and no words if the message has a second remedy that a page can use.
 * @type {[string, string, string?][]}
 */
const REMEDIES = [
    // Daemons
    ['set aux-daemon', 'add that full node', '#/settings/aux-daemon'],
    ['set borrow-templates = 1', 'borrow templates', '#/settings/templates'],

    // Other nodes
    [' and by "shoal dht"', ''],
    ['"shoal pool secret" prints', 'a command prints', '#/manual/pools'],
    ['set rendezvous = 1 and restart it', 'make it findable without an open port',
     '#/settings/rendezvous'],
    ['peer-listen', 'the peer port', '#/settings/peer-listen'],
    ['peer-public', 'its public address', '#/settings/peer-public'],
    ['set proxy, or use "Hide the IP address (Tor)" in Settings', 'use “Hide the IP address (Tor)”',
     '#/settings/proxy'],
    ['set proxy again, or set it to an empty value to connect directly',
     'save the proxy again, or turn it off', '#/settings/proxy'],

    // Miners
    ['stratum-listen', 'the port for miners', '#/settings/stratum-listen'],
    ['stratum-listen-customers', 'the port for customers', '#/manual/federation'],
    ['another port (http-listen)', 'another port', '#/settings/http-listen'],
    ['connect the load balancer to an address of stratum-listen-proxied',
     'turn off the PROXY protocol in the load balancer'],
    ['set devices = 1', 'turn on “Read power and temperature of miners”', '#/settings/devices'],
    ['"shoal miners"', 'the Workers page', '#/miners'],
    ['"shoal workers"', 'the Workers page', '#/miners'],
    ['upstream-url', 'the fall-back pools', '#/settings/upstream-url'],
    ['upstream-user', 'the user name for these pools', '#/settings/upstream-user'],
    ['run "shoal certificate install"', 'install it at the node', '#/manual/authority-key'],
    ['run "shoal certificate request"', 'request a certificate', '#/manual/authority-key'],

    // Accounts and notifications
    ['"shoal account list"', 'the Accounts card', '#/settings/accounts'],
    [', or run "shoal account remove" on the node\'s machine', ''],

    // The configuration, as a reload or a card reads it
    ['"shoal help config"', 'the manual', '#/manual/configuration'],
    [', which --config names', ''],
    ['Or choose it in a browser: shoal node --setup', 'Or choose it in Settings', '#/settings/pool'],
    ['set --http-tls-cert and --http-tls-key, or listen on 127.0.0.1 behind a TLS proxy',
     'listen on an address of your home network, or on 127.0.0.1 behind a TLS proxy',
     '#/settings/http-listen'],
    ['. --http-plain 1 allows it without TLS; passwords and tokens are then readable on the network',
     ''],
];

// The longest phrase goes first, because it may contain another. A phrase does not match inside a
// longer name, or in parentheses.
const PHRASES = new RegExp(`(?<!\\([^()]*)(${REMEDIES.map(([phrase]) => phrase).sort((a, b) => b.length - a.length)
    .map((phrase) => (/^\w/.test(phrase) ? '(?<![\\w./-])' : '') + phrase.replace(/[()]/g, '\\$&'))
    .join('|')})(?![\\w-])`);

/** @param {string} text @returns {(HTMLElement | string)[]} */
export function makeMessage(text) {
    const parts = text.split(PHRASES); // each second one is a phrase
    return parts.map((part, i) => {
        const row = i % 2 === 0 ? undefined : REMEDIES.find(([phrase]) => phrase === part);
        if (row === undefined)
            return part;
        const [, plain, href] = row;
        const beginsSentence = (i === 1 && parts[0] === '') || parts[i - 1].endsWith('. ');
        const words = beginsSentence ? plain.charAt(0).toUpperCase() + plain.slice(1) : plain;
        return href === undefined ? words : make('a', { href }, words);
    });
}

/** @param {string} text @returns {string} The words of makeMessage, for a place without links. */
export function messageWords(text) {
    return make('span', {}, ...makeMessage(text)).textContent ?? '';
}

/** As setText of dom.js. @param {Element} element @param {string} text */
export function setMessage(element, text) {
    if (element.textContent !== messageWords(text))
        setChildren(element, makeMessage(text));
}
