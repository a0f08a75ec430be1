// Shows a message of the node with remedies that work in a browser. The node words each message once,
// for its terminal, log and notifications, so a message can name a configuration key or a command.
// A page shows the field that does the same instead, as a link.
//
// tests/lint/remedies.py reads the table below. It refuses a message with a key, flag or command that
// has no row here, a row that no message uses, and a link to a field that Settings lacks.
import { make } from './dom.js';

/**
 * The phrase of a message, its words in a page, and their link. A row has no link if the remedy is at
 * another node or outside shoal, and no words if the message has a second remedy that a page can use.
 * @type {[string, string, string?][]}
 */
const REMEDIES = [
    // Daemons
    ['set daemon to its URL', 'enter its URL', '#/settings/daemon'],
    ['set aux-daemon to its URL', 'enter its URL', '#/settings/aux-daemon'],
    ['set aux-daemon', 'add that full node', '#/settings/aux-daemon'],
    ['set daemon-cookie, or daemon-user and daemon-password', 'enter its RPC user and password',
     '#/settings/daemon'],
    ['set aux-daemon-cookie, or aux-daemon-user and aux-daemon-password',
     'enter its RPC user and password', '#/settings/aux-daemon'],
    ['set borrow-templates = 1', 'borrow templates', '#/settings/templates'],
    ['set lend-templates = 1', 'turn on “Lend templates”', '#/settings/templates'],
    ['set lend-templates = 1 there', 'turn on “Lend templates” in Settings there'],
    ['set lender to a node that you trust', 'name a lender that you trust', '#/settings/lender'],
    ['the node id in lender', 'its node id', '#/settings/lender'],
    ['Run "shoal daemons"', 'Open the overview', '#/'],

    // Other nodes
    ['Copy the pool file from', 'Join with the invitation of', '#/settings/pool'],
    ['"shoal pool check FILE" prints', 'the Peers page shows', '#/peers'],
    ['"shoal chain"', 'the Peers page', '#/peers'],
    ['"shoal dht"', 'the Peers page', '#/peers'],
    ['"shoal dht" on another node prints', 'the Peers page of another node shows'],
    ['"shoal dht" there prints', 'the Peers page there shows'],
    ['"shoal dht" prints there', 'its Peers page shows'],
    [' and by "shoal dht"', ''],
    ['"shoal invite" there prints', 'its Peers page shows'],
    ['"shoal status" there', 'the dashboard there'],
    ['Use --first-node', 'Turn on “First node”', '#/settings/first-node'],
    ['set first-node = 1 and restart this node', 'turn on “First node”', '#/settings/first-node'],
    ['set rendezvous = 1 and restart it', 'make it findable without an open port',
     '#/settings/rendezvous'],
    ['run with rendezvous = 1,', 'are findable without an open port, and have'],
    [': set rendezvous-node to a node of a private mainline DHT', ''],
    ['the port of peer-listen', 'the peer port', '#/settings/peer-listen'],
    ['Set peer-listen, and forward its port', 'Set the peer port, and forward it',
     '#/settings/peer-listen'],
    ['peer-listen', 'the peer port', '#/settings/peer-listen'],
    ['peer-public', 'its public address', '#/settings/peer-public'],
    ['correct the key proxy and restart the node', 'correct it in Settings', '#/settings/proxy'],
    ['set proxy, or use "Hide the IP address (Tor)" in Settings', 'use “Hide the IP address (Tor)”',
     '#/settings/proxy'],
    ['set proxy again, or set it to an empty value to connect directly',
     'save the proxy again, or turn it off', '#/settings/proxy'],
    ['run "shoal upgrade" or restart', 'restart'],
    ['Stop one of the two, delete identity.key in its data directory, and start it again',
     'At one of the two, download a backup and restore it with an identity of its own',
     '#/settings/backup'],

    // Miners
    ['stratum-listen', 'the port for miners', '#/settings/stratum-listen'],
    ['another port (http-listen)', 'another port', '#/settings/http-listen'],
    ['connect the load balancer to an address of stratum-listen-proxied',
     'turn off the PROXY protocol in the load balancer'],
    ['Run "shoal undrain" or restart the node', 'Use “Node control”', '#/settings/deeds'],
    ['"shoal miners"', 'the Workers page', '#/miners'],
    ['"shoal workers"', 'the Workers page', '#/miners'],
    ['use "Try it anyway" on the Workers page, or set stratum-device-override',
     'use “Try it anyway” there', '#/miners'],
    ['upstream-url', 'the fall-back pools', '#/settings/upstream-url'],
    ['upstream-user', 'the user name for these pools', '#/settings/upstream-user'],
    ['run "shoal certificate install"', 'install it at the node', '#/manual/authority-key'],
    ['run "shoal certificate request"', 'request a certificate', '#/manual/authority-key'],
    ['delete authority.key in the data directory', 'delete the file authority.key at the node',
     '#/manual/authority-key'],
    ['Run "shoal reload"', 'Reload the configuration', '#/settings/deeds'],

    // Accounts and notifications
    ['"shoal account list"', 'the Accounts card', '#/settings/accounts'],
    [', or run "shoal account remove" on the node\'s machine', ''],
    ['in the settings and in "shoal status"', 'in Settings', '#/settings/notifications'],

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

// The longest phrase goes first, because it may contain another. A phrase is no part of a longer name.
const PHRASES = new RegExp(`(${REMEDIES.map(([phrase]) => phrase).sort((a, b) => b.length - a.length)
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
        element.replaceChildren(...makeMessage(text));
}
