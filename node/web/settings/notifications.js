// The Notifications card of Settings: the receivers with their last answer, a test button, and a
// form for each kind of receiver. Also the subscription hint on the page of a payout address. The
// forms compose what an operator could also write as `notify` in the file.
import { make, setText, setTone } from '../widgets/dom.js';
import { send } from '../data/documents.js';
import { buttonOf, followActions, makeForm, makeOutcome, showFailure } from '../widgets/forms.js';
import { makeFold } from '../widgets/parts.js';
import { fillPlace, makeTablePlace } from '../widgets/table.js';
import { ago, counted } from '../figures/units.js';

const RECEIVERS_SHOWN = 10;
const ANSWER_LOOK_MS = 1000;
const ANSWER_WAIT_MS = 60000; // longer than the node waits for a receiver

const encode = encodeURIComponent;

/**
 * The URL of an ntfy server, as the node reads it.
 * @param {Values} values - `server` is a host, or a URL as browsers show it.
 * @returns {string}
 */
function ntfyUrl({ server, token = '', topic = '', click = '', public: shown = '' }) {
    const [host, scheme = 'https'] = server.split('://').reverse();
    const account = token === '' ? '' : `:${encode(token)}@`;
    const query = Object.entries({ click, public: shown }).filter(([, url]) => url !== '')
        .map(([name, url]) => `${name}=${encode(url)}`).join('&');
    return `ntfy${scheme.toLowerCase() === 'http' ? '+http' : ''}://${account}` +
        `${host.replace(/\/$/, '')}/${encode(topic)}${query === '' ? '' : `?${query}`}`;
}

/**
 * Servers use STARTTLS on the ports 25 and 587, and TLS from the beginning on 465.
 * @param {Values} values
 * @returns {string}
 */
function mailUrl({ to, server, user = '', password = '' }) {
    const isLocal = /^(localhost|127\.0\.0\.1|\[::1\])(?!:465$)(:\d+)?$/i.test(server);
    const scheme = isLocal || /:(25|587|2525)$/.test(server) ? 'smtp' : 'smtps';
    const account = user === '' ? '' : `${encode(user)}:${encode(password)}@`;
    return `${scheme}://${account}${server}/${encode(to)}`;
}

/**
 * @param {Values} values - `server` is the address of any page of Gotify, or that of its API.
 * @returns {string}
 */
function gotifyUrl({ server, token }) {
    const root = server.trim().replace(/\/*(#.*|\/message\/?(\?.*)?)?$/, '');
    return `${root}/message?token=${encode(token.trim())}`;
}

/** @typedef {Api['Notifications']['receivers'][number]} Receiver */

/**
 * @typedef {object} Kind
 * @property {string} label
 * @property {string} help - How to get the values of the fields.
 * @property {Field[]} fields
 * @property {(values: Values) => string} url - The receiver, as the node reads it.
 * @property {string} [service] - Whose form the URL must have.
 * @property {string} [audience] - Fixed; else the form asks for it.
 */

const TOKEN = { name: 'token', label: 'Access token, if the server needs one', type: 'password',
                optional: true };

const PASTED = { fields: [{ name: 'url', label: 'Webhook URL', type: 'password' }],
                 url: (/** @type {Values} */ { url }) => url };

// A phone cannot open an address on loopback.
const isReachable = !['localhost', '127.0.0.1', '[::1]'].includes(location.hostname);
const CLICK = { name: 'click', optional: true,
                label: 'Address of this dashboard, for a link in each message (optional)',
                value: isReachable ? new URL('.', location.href).href : '' };

// The topic is the only password at a public server. It has 80 random bits, in groups that can be
// typed into a phone.
function randomTopic() {
    return ['shoal', ...Array.from(crypto.getRandomValues(new Uint32Array(4)), (bits) =>
        (bits % 2 ** 20).toString(16).padStart(5, '0'))].join('-');
}

/** @type {Kind[]} */
const kinds = [
    { label: 'ntfy', help: 'Install the app ntfy on your phone, and subscribe to this topic before ' +
        'you add it. Anyone who knows the topic can read it, so it is random.',
      fields: [{ name: 'topic', label: 'Topic', value: randomTopic },
               { name: 'server', label: 'Server', value: 'ntfy.sh' },
               TOKEN, CLICK],
      url: ntfyUrl },
    { label: 'Telegram', help: 'Create a bot with @BotFather, which shows its token. Send the bot ' +
        'a message; https://api.telegram.org/botTOKEN/getUpdates then shows the id of the chat.',
      fields: [{ name: 'token', label: 'Token of the bot', type: 'password' },
               { name: 'chat', label: 'Chat id' },
               { name: 'thread', label: 'Number of a topic in the group (optional)',
                 optional: true }],
      url: ({ token, chat, thread = '' }) =>
          `telegram://${token}/${encode(chat)}${thread === '' ? '' : `/${encode(thread)}`}` },
    { label: 'Discord', help: 'In the settings of a channel, choose Integrations, Webhooks, New ' +
        'webhook, Copy webhook URL.', service: 'discord', ...PASTED },
    { label: 'Slack', help: 'Create an app at api.slack.com/apps, turn on Incoming Webhooks, add a ' +
        'webhook for a channel, and copy its URL.', service: 'slack', ...PASTED },
    { label: 'Mattermost', help: 'Choose Integrations, Incoming Webhooks, Add Incoming Webhook, ' +
        'and copy its URL.', service: 'mattermost', ...PASTED },
    { label: 'Gotify', help: 'Under Apps, create an application, and copy its token.',
      fields: [{ name: 'server', label: 'Address of Gotify, as your browser shows it' },
               { name: 'token', label: 'Token of the application', type: 'password' }],
      url: gotifyUrl },
    { label: 'E-mail', help: 'The account of the mail server is also the sender.',
      fields: [{ name: 'to', label: 'Send to' },
               { name: 'server', label: 'Mail server, with its port unless that is 465' },
               { name: 'user', label: 'User name', optional: true },
               { name: 'password', label: 'Password', type: 'password', optional: true }],
      url: mailUrl },
    { label: 'Webhook', help: 'The node sends JSON by POST.', ...PASTED },
    { label: 'ntfy server for owners', audience: 'owners', help: 'Each payout address gets a ' +
        'topic of its own on this server. The page of the address shows it to its owner.',
      fields: [{ name: 'server', label: 'Server' }, TOKEN,
               { name: 'public', optional: true,
                 label: 'URL of the server for owners, if it differs (optional)' },
               { ...CLICK, value: '' }],
      url: ntfyUrl },
];

const AUDIENCE = { name: 'audience', optional: true,
                   label: 'Payout address, for its messages only (optional)' };

/**
 * @param {Receiver & { now: number }} receiver
 * @returns {Cell}
 */
function answerCell({ answer, waiting, now }) {
    const note = waiting === 0 ? undefined : `${counted(waiting, 'message')} waiting`;
    if (answer === null)
        return { main: 'none since the node started', note, tone: 'none' };
    return { main: `${answer.text}, ${ago(answer.at, now)}`, note,
             tone: answer.result === 'delivered' ? 'ok' : 'bad' };
}

/** @type {Column<Receiver & Now>[]} */
const columns = [
    { label: 'Receiver', kind: 'text', cell: ({ name, audience }) => ({
        main: name, note: audience === null ? 'all messages' :
            audience === 'owners' ? 'a topic for each address' : `messages for ${audience}` }) },
    { label: 'Last answer', kind: 'wide', cell: answerCell },
    { label: 'Action', kind: 'number', cell: ({ id, name, is_configured: isConfigured }) => ({
        actions: [{ action: 'test', label: 'Send test', about: name, data: id },
                  ...(isConfigured ? [] :
                      [{ action: 'remove', label: 'Remove', about: name, data: id }])] }) },
];

/**
 * Pasted values often have a space at an end. In a password, it may be meant.
 * @param {Values} values
 * @returns {Values}
 */
function trimmed(values) {
    return Object.fromEntries(Object.entries(values).map(([name, value]) =>
        [name, name === 'password' ? value : value.trim()]));
}

/** @param {Context} context @param {Kind} kind @param {Map<string, string>} listed */
function makeKindForm(context, kind, listed) {
    let added = ''; // the list hides a topic, and the form offers the next one
    const form = makeForm({
        label: 'Add receiver', path: () => 'notifications/add', csrf: context.csrf,
        fields: [...kind.fields, ...(kind.audience === undefined ? [AUDIENCE] : [])],
        body: (typed) => {
            const { audience = kind.audience, ...values } = trimmed(typed);
            added = values.topic ? `, and its topic ${values.topic}` : '';
            return { url: kind.url(values), kind: kind.service, ...(audience ? { audience } : {}) };
        },
        done: ({ id }) => (listed.has(id) ? 'This receiver is in the list already.' :
            `Added. Its id is ${id.slice(0, 4)}${added}. Send a test message now.`),
        onDone: () => context.renew('notifications', 'audit'),
    });
    form.prepend(make('p', { class: 'lead' }, kind.help));
    return form;
}

/**
 * A choice of the kind, with the form of the chosen one.
 * @param {Context} context
 * @param {Map<string, string>} listed - The names of the receivers, by their ids.
 */
function makeAddition(context, listed) {
    const forms = kinds.map((kind) => makeKindForm(context, kind, listed));
    const choice = make('select', { id: 'receiver-kind' },
        ...kinds.map(({ label }) => make('option', {}, label)));
    const show = () => forms.forEach((form, i) => { form.hidden = i !== choice.selectedIndex; });
    choice.addEventListener('change', show);
    show();
    return make('div', {}, make('h3', {}, 'Add a receiver'),
        make('p', { class: 'field' }, make('label', { for: 'receiver-kind' }, 'Kind'), choice),
        ...forms);
}

/**
 * Sends test messages and shows the answers, which come later.
 * @param {HTMLElement} card
 * @param {HTMLElement} outcome
 * @param {Context} context
 * @returns {(receivers: Receiver[]) => void} To be called with each new document.
 */
function followTests(card, outcome, context) {
    /** @type {{ id: string, answers: number, until: number } | null} */
    let test = null;
    let isSending = false;
    /** @param {string} text @param {Tone} tone */
    const say = (text, tone) => {
        setTone(outcome, tone);
        setText(outcome, text);
    };
    const look = () => {
        if (test === null)
            return;
        if (Date.now() > test.until) {
            test = null;
            say('The receiver does not answer. The node tries again later.', 'bad');
            return;
        }
        context.renew('notifications');
        setTimeout(look, ANSWER_LOOK_MS);
    };
    card.addEventListener('click', async (event) => {
        const { action, about = '' } = buttonOf(event)?.dataset ?? {};
        if (action !== 'test' || isSending)
            return;
        say('Sending...', 'none');
        isSending = true;
        const { document, problem } = await send('POST', `notifications/${about}/test`, undefined,
                                                 context.csrf());
        isSending = false;
        if (problem)
            return showFailure(outcome, problem);
        test = { id: about, answers: document.answers, until: Date.now() + ANSWER_WAIT_MS };
        look();
    });
    return (receivers) => {
        const receiver = receivers.find(({ id }) => id === test?.id);
        const answer = receiver?.answer;
        if (test === null || !receiver || !answer || receiver.answers <= test.answers)
            return;
        test = null;
        const { result, text } = answer;
        say(`${receiver.name}: ${text}`, result === 'delivered' ? 'ok' : 'bad');
    };
}

/**
 * The topic of a payout address, for the page of its owner.
 * @param {string | null} url - Null if the operator offers none.
 * @returns {Generator<Node | string>}
 */
export function* subscriptionWords(url) {
    if (url === null)
        return;
    yield 'Get a message when a worker stops or a payment arrives: subscribe to ';
    yield make('a', { href: url, class: 'whole-id' }, url);
    yield ' in the app ntfy.';
}

/**
 * @param {Context} context
 * @returns {{ card: HTMLElement, show: (document: Api['Notifications']) => void }}
 */
export function makeNotifications(context) {
    const { card, body } = makeFold('notifications', 'Notifications', 'Stopped miners, payments, ' +
        'blocks and problems, on your phone or by mail. Each place that they go to is a receiver.');
    const list = make('div', {});
    const outcome = makeOutcome();
    const listed = new Map();
    body.append(list, outcome, makeAddition(context, listed));
    const place = makeTablePlace(list, 'Receivers of notifications', columns);
    const showTests = followTests(card, outcome, context);
    followActions(card, outcome, context.csrf, { remove: {
        question: (id) => `Remove the receiver “${listed.get(id)}”? ` +
            'Its waiting messages go to the receiver of the same kind that replaces it.',
        path: (id) => `notifications/${id}/remove`, done: 'Removed.',
        onDone: () => context.renew('notifications', 'audit') } });
    return { card, show: ({ receivers, now }) => {
        // A topic or path is a secret, so the id tells receivers on one server apart.
        const named = receivers.map((one) => ({ ...one, now, name: one.name + (receivers.some(
            ({ id, name }) => name === one.name && id !== one.id) ? ` (${one.id.slice(0, 4)})` : '') }));
        listed.clear();
        named.forEach(({ id, name }) => listed.set(id, name));
        fillPlace(place, named, { key: ({ id }) => id, shownMax: RECEIVERS_SHOWN, empty: 'No receivers.' });
        showTests(named);
    } };
}
