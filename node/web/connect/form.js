// The form of "Connect your miner". The owner enters payout addresses and chooses a device. The
// form shows the values for the device's settings, and the miner's progress up to its first share.
// The node checks the addresses (document "connect").
import { isOnThisMachine } from './card.js';
import { devicesFor, limitAdvice, PROTOCOLS, protocolsOf, settingsOf, userOf } from './devices.js';
import { copy } from '../widgets/copy.js';
import { send } from '../data/documents.js';
import { make, partOf, rebuild, setText } from '../widgets/dom.js';
import { setFieldHint, setFieldProblem } from '../widgets/field_notes.js';
import { makeField } from '../widgets/forms.js';
import { keepAddress, keptAddress, minerLink } from '../widgets/parts.js';
import { makeMessage, setMessage } from '../widgets/remedies.js';
import { counted, sentence } from '../figures/units.js';

const TYPING_MS = 250;  // without input before the addresses are checked
const IN_USE_MS = 900;  // between two requests
const IDLE_MS = 4000;
const COPIED_MS = 2000;
const ADDRESS_MAX = 255; // bytes, as in the API
const WORKER_MAX = 63;
const HOME_IP = /^(10\.\d+|172\.(1[6-9]|2\d|3[01])|192\.168)\.\d+\.\d+$/;
const VPN_IP = /^100\.(6[4-9]|[7-9]\d|1[01]\d|12[0-7])\./; // Tailscale
const CONTAINER_IP = /^(172\.(1[7-9]|2\d|3[01])|10\.8[89])\./; // the defaults of Docker and podman

/** @typedef {import('./devices.js').Setting} Setting */
/** @typedef {import('./devices.js').Protocol} Protocol */
/** @typedef {Api['Status']['stratum']} Stratum */
/** @typedef {{ tone: Tone, text: string, note?: string, links?: string[][] }} Step */

/** @param {string} text */
function sizeOf(text) {
    return new TextEncoder().encode(text).length;
}

/**
 * Returns the host to suggest for the miner. The page's host name may work only in this browser,
 * for example through a proxy or a VPN, so the node's IP address in a home network is preferred.
 * @param {Api['Connect']} answer @param {string} protocol
 */
function usualHost({ own_ip: ownIp, certificate }, protocol) {
    const page = location.hostname, own = ownIp ?? '';
    if (isOnThisMachine() || page.endsWith('.onion'))
        return own;
    const isPlainIp = /^[\d.]+$/.test(page) && !VPN_IP.test(page);
    const needsName = protocol === 'tls' && certificate === null;
    return isPlainIp || needsName || !HOME_IP.test(own) || CONTAINER_IP.test(own) ? page : own;
}

/** @param {string} host */
function hostAdvice(host) {
    if (host === '' || (CONTAINER_IP.test(host) && host !== location.hostname))
        return 'Enter the IP address of the node’s machine, not that of a container.';
    return HOME_IP.test(host) ? 'Reserve this address in your router.' :
        'If it cannot reach this host, enter the node’s IP address.';
}

/** @param {Setting} setting */
function* settingChildren({ label, value, note, isChoice }) {
    const text = make('span', { class: value.includes('\n') ? 'to-copy is-long' : 'to-copy' }, value);
    const button = make('button', { class: 'action', type: 'button' }, 'Copy');
    const name = make('span', { class: 'for-readers' }, ` ${label}`);
    const said = make('span', { role: 'status' }, button);
    button.append(name);
    button.addEventListener('click', async () => {
        button.replaceChildren(await copy(text) ? 'Copied' : 'Copy the selection', name);
        setTimeout(() => button.replaceChildren('Copy', name), COPIED_MS);
    });
    yield make('dt', {}, label);
    yield make('dd', isChoice ? { class: 'is-choice' } : {}, text, ...(isChoice ? [] : [said]),
               ...(note === undefined ? [] : [make('span', { class: 'note' }, note)]));
}

/** @param {Api['Connect']['refused'][number]} refusal @returns {Step} */
function refusalStep({ has_address: hasAddress, device, user, peer, reason, ...coinbase }) {
    const facts = [device === 'unknown' ? '' : device, peer?.replace(/:\d+$/, ''),
                   user && `user name ${user}`].filter(Boolean).join(', ');
    const outcome = coinbase.is_diverted ? 'works for the fall-back pool' :
        coinbase.is_solo ? 'cannot mine for the pool' : 'was refused';
    const offer = coinbase.is_presumed ? ' To try it anyway, see “Refused miners” under Workers.' : '';
    return { tone: 'bad', note: facts,
             text: `${hasAddress ? 'Your' : 'A'} miner ${outcome}. ${sentence(reason)}${offer}` };
}

/**
 * @param {Api['Connect']} answer
 * @param {Stratum} stratum
 * @param {boolean} hasValues
 * @returns {Generator<Step>}
 */
function* stepsOf(answer, stratum, hasValues) {
    const { refused, connections, shares, address, aux_name: aux } = answer;
    yield* refused.map(refusalStep);
    if (!hasValues)
        return;
    if (stratum.is_paused) {
        yield { tone: 'idle', text: 'Miners get no work now',
                note: 'Expect no share yet. Your miner uses its backup pool meanwhile, so check ' +
                    'that the user there is yours.' };
        return;
    }
    if (answer.is_aux_refused && answer.aux_address !== null) {
        yield { tone: 'bad', text: `Miners with a ${aux} address get no work now.`,
                note: `Your ${aux} full node still downloads its chain, or has failed. ` +
                    'Wait for it, or give up these coins above until it works.' };
        return;
    }
    if (connections === 0 && typeof answer.other_worker === 'string') {
        yield { tone: 'ok', text: 'A miner with this address is connected ' +
                    (answer.other_worker === '' ? 'without a name' : `as “${answer.other_worker}”`),
                note: 'If that is this device, you are done. If not, save the values, and restart it.',
                links: [[`./${minerLink(address)}`, 'Open its page']] };
        return;
    }
    if (connections === 0) {
        yield { tone: 'idle', text: 'Waiting for your miner',
                note: 'Save the values, and restart it. If nothing appears within a minute, check host, ' +
                    'port and user: the node cannot see a miner that calls another port.' };
        return;
    }
    yield { tone: 'ok', text: connections === 1 ? 'Your miner is connected' :
        `${counted(connections, 'miner')} are connected`,
            note: connections === 1 ? '' : 'Give each its own name, or the node cannot report that one has stopped.' };
    if (shares === 0) {
        yield { tone: 'idle', text: 'Waiting for its first share' };
        return;
    }
    yield { tone: 'ok', text: 'The first share is accepted',
            links: [[`./${minerLink(address)}`, 'Open its page']] };
    yield { tone: 'idle', text: 'Get a message if it stops',
            links: [['./#/settings/notifications', 'Set up notifications']] };
}

/** @param {Step} step */
function makeStep({ tone, text, note, links = [] }) {
    return make('li', { 'data-tone': tone }, make('div', {}, ...makeMessage(text),
        ...(note ? [make('span', { class: 'note' }, note)] : []),
        ...links.map(([href, words]) => make('a', { href }, words))));
}

/** @param {Field} field @param {string} hint */
function makeWideField(field, hint) {
    const row = makeField(field);
    row.classList.add('is-wide');
    setFieldHint(partOf(row, 'input'), hint);
    return row;
}

/** @param {Api['Connect']} pool */
function* auxFields({ aux_name: name, aux_beginnings: beginnings }) {
    if (name === undefined)
        return;
    yield makeWideField({ name: 'aux_address', label: `Your ${name} address` },
                        `It begins with ${beginnings}. The same work earns both coins. ` +
                        'Do not use an exchange.');
    yield make('label', { class: 'option' }, make('input', { type: 'checkbox', name: 'no_aux' }),
               `Mine without a ${name} address, and give up these coins`);
}

/**
 * @param {Api['Connect']} pool
 * @param {string} chosen - Id of a device, which is not asked again.
 */
function makeFields(pool, chosen) {
    const devices = devicesFor(pool.algorithm);
    const isChosen = devices.some(({ id }) => id === chosen);
    const device = makeField({ name: 'device', label: 'Device', value: isChosen ? chosen : undefined,
                               options: devices.map(({ id, name }) => [id, name]) });
    const options = make('div', { class: 'form' }, ...(isChosen ? [device] : []),
        makeField({ name: 'protocol', label: 'Protocol', options: [] }),
        makeField({ name: 'mode', label: 'Pool or solo', options: [
            ['pool', 'Pool: share all blocks'], ['solo', 'Solo: own blocks only']] }));
    const form = make('form', { class: 'form', autocomplete: 'off', novalidate: '' },
        makeWideField({ name: 'address', label: `Your ${pool.coin_name} address`, value: keptAddress() }, ''),
        ...auxFields(pool), ...(isChosen ? [] : [device]),
        makeField({ name: 'worker', label: 'Device name', value: `miner${pool.known_workers + 1}`,
                    optional: true }),
        makeField({ name: 'whose', label: 'Whose miner', value: pool.is_visitor ? 'customer' : 'own',
                    options: [['own', 'The operator’s'], ['customer', 'A customer’s']] }),
        makeField({ name: 'host', label: 'Node’s address' }),
        make('p', { class: 'field-hint', id: 'host-advice' }),
        make('details', { class: 'field is-wide' },
             make('summary', {}, isChosen ? 'Device, protocol, solo' : 'Protocol, solo'),
             options));
    for (const input of form.querySelectorAll('input'))
        input.autocapitalize = 'none';
    return form;
}

export class ConnectForm {
    /** @param {HTMLElement} root @param {string} device - Its id, or ''. */
    constructor(root, device) {
        this.root = root;
        this.device = device;
        this.isInUse = false; // the visitor has changed a field
        /** @type {HTMLFormElement | null} Null before the first answer. */
        this.form = null;
        this.values = make('dl', { class: 'settings' });
        this.advice = make('p', { class: 'after' });
        this.steps = make('ul', { class: 'progress', 'aria-live': 'polite' });
        /** @type {Api['Connect'] | null} */
        this.answer = null;
        /** @type {Stratum | null} */
        this.stratum = null;
        this.answeredPath = '';
        this.askedAt = -Infinity;
        this.pending = 0;
        this.typingTimer = 0;
    }

    /** Call it about once a second while the form is visible. @param {Stratum} stratum */
    update(stratum) {
        this.stratum = stratum;
        const pause = this.isInUse ? IN_USE_MS : IDLE_MS;
        if (this.pending === 0 && !document.hidden && performance.now() - this.askedAt >= pause)
            this.ask();
        this.show();
    }

    /** @param {string} name @returns {HTMLInputElement | null} */
    field(name) {
        return /** @type {HTMLInputElement | null} */ (this.form?.elements.namedItem(name) ?? null);
    }

    /** @param {string} name @returns {string} Without control characters and outer spaces. */
    text(name) {
        const field = this.field(name);
        return field === null || field.disabled ? '' : field.value.replace(/\p{Cc}/gu, ' ').trim();
    }

    // Separators of options, such as spaces, cannot be part of a worker name.
    worker() {
        return this.text('worker').replace(/[^\p{L}\p{N}_-]+/gu, '-').replace(/^-+|-+$/g, '');
    }

    path() {
        const query = new URLSearchParams();
        for (const name of ['address', 'aux_address'])
            if (this.text(name) !== '' && sizeOf(this.text(name)) <= ADDRESS_MAX)
                query.set(name, this.text(name));
        if (this.worker() !== '' && sizeOf(this.worker()) <= WORKER_MAX)
            query.set('worker', this.worker());
        return `connect?${query}`.replace(/\+/g, '%20').replace(/\?$/, '');
    }

    async ask() {
        const path = this.path();
        this.askedAt = performance.now();
        this.pending++;
        const { document: answer } = await send('GET', path, undefined, '');
        this.pending--;
        if (answer === undefined || path !== this.path())
            return;
        this.answer = answer;
        this.answeredPath = path;
        if (this.form === null)
            this.begin(answer);
        if (this.isInUse && answer.address !== null)
            keepAddress(answer.address);
        this.show();
    }

    /** @param {Api['Connect']} answer */
    begin(answer) {
        this.form = makeFields(answer, this.device);
        this.form.addEventListener('submit', (event) => event.preventDefault());
        this.form.addEventListener('input', () => {
            this.isInUse = true;
            this.show();
            clearTimeout(this.typingTimer);
            if (this.path() !== this.answeredPath)
                this.typingTimer = setTimeout(() => this.ask(), TYPING_MS);
        });
        this.root.append(this.form, this.values, this.advice, this.steps);
        if (this.path() !== this.answeredPath)
            this.ask();
    }

    /** @param {string} name @param {string | null} problem @returns {boolean} True without one. */
    check(name, problem) {
        const field = this.field(name);
        if (field !== null)
            setFieldProblem(field, problem === null ? '' : sentence(problem));
        return problem === null;
    }

    /** @param {Api['Connect']} answer @returns {string[] | null} Null if an address is missing. */
    checkAddresses(answer) {
        const isGivenUp = this.field('no_aux')?.checked ?? false;
        /** @param {string} name @param {string | null} problem */
        const check = (name, problem) => this.check(name, sizeOf(this.text(name)) > ADDRESS_MAX ?
            'this is too long for an address' : problem);
        setFieldHint(partOf(this.root, '[name="address"]'),
                     `It begins with ${answer.address_beginnings}. ` +
                     'Use your own wallet, not an exchange.');
        check('address', answer.address_problem);
        check('aux_address', answer.aux_problem ?? null);
        const aux = isGivenUp ? 'none' : answer.aux_address;
        if (answer.address === null || aux === null)
            return null;
        return [...(aux === undefined ? [] : [`${answer.aux_key}=${aux}`]),
                ...(this.text('mode') === 'solo' ? ['solo'] : [])];
    }

    /**
     * @param {Api['Connect']} answer
     * @param {Stratum} stratum
     * @returns {string | null} Null if the host is missing or wrong.
     */
    checkHost(answer, stratum) {
        // A field shows its default until the visitor edits it.
        const field = /** @type {HTMLInputElement} */ (this.field('host'));
        const usual = stratum.host ?? usualHost(answer, this.text('protocol'));
        if (field.defaultValue !== usual)
            field.defaultValue = usual;
        const host = this.text('host').replace(/^\[|\]$/g, '');
        setText(partOf(this.root, '#host-advice'), `Give each device its own name. ${hostAdvice(host)}`);
        const isValid = /^([\w.-]+|[\da-f.]*:[\da-f.]*:[\da-f:.]*)$/i.test(host);
        this.check('host', isValid || host === '' ? null :
            'enter only an IP address or a host name, such as 192.168.1.20');
        return isValid ? host : null;
    }

    /** @param {Api['Connect']} answer @returns {import('./devices.js').Device} */
    showDevice(answer) {
        const devices = devicesFor(answer.algorithm);
        const device = devices.find(({ id }) => id === this.text('device')) ?? devices[0];
        const protocols = protocolsOf(device, answer.certificate !== null);
        const select = partOf(this.root, '[name="protocol"]');
        const chosen = this.text('protocol');
        rebuild(select, protocols, () => protocols.map((value) =>
            make('option', value === chosen ? { value, selected: '' } : { value }, PROTOCOLS[value])));
        /** @type {HTMLElement} */ (select.parentElement).hidden = protocols.length === 1;
        return device;
    }

    /** @param {Stratum} stratum */
    isForCustomer(stratum) {
        return stratum.customer_port !== null &&
            (stratum.port === null || this.text('whose') === 'customer');
    }

    /** @param {Api['Connect']} answer @param {Stratum} stratum @returns {Setting[]} */
    settings(answer, stratum) {
        /** @type {HTMLElement} */ (partOf(this.root, '[name="whose"]').parentElement).hidden =
            stratum.customer_port === null || stratum.port === null;
        const port = this.isForCustomer(stratum) ? stratum.customer_port : stratum.port;
        const device = this.showDevice(answer);
        const host = this.checkHost(answer, stratum);
        // Values for an earlier address must not stay on the page.
        const options = this.answeredPath === this.path() ? this.checkAddresses(answer) : null;
        if (options === null || host === null || port === null)
            return [];
        const wish = {
            protocol: /** @type {Protocol} */ (this.text('protocol')), host, port,
            name: [answer.address, this.worker()].filter(Boolean).join('.'), options,
            key: stratum.authority_key, certificate: answer.certificate, algorithm: answer.algorithm,
            hasCashAddr: answer.has_cashaddr };
        // The node cannot tell a name of exactly userMax bytes from one that was cut off.
        const fits = sizeOf(this.worker()) <= WORKER_MAX &&
            sizeOf(userOf(wish)) < (device.userMax ?? Infinity);
        return this.check('worker', fits ? null : 'this name is too long: shorten or remove it') ?
            settingsOf(device, wish) : [];
    }

    /** @param {Api['Connect']} answer @param {Stratum} stratum @returns {Generator<string>} */
    *adviceOf(answer, stratum) {
        const isForCustomer = this.isForCustomer(stratum);
        if (isForCustomer && stratum.fee_percent > 0)
            yield `At this port, the node’s operator takes a fee of ${stratum.fee_percent} % of the ` +
                'work for the pool. Solo mining is free.';
        if (answer.is_local_only && stratum.host === null && !isForCustomer)
            yield 'This node accepts only miners on its own machine, because stratum-listen has ' +
                'a local address.';
        if (answer.aux_address && !answer.has_aux_daemon)
            yield `This node has no ${answer.aux_name} full node, so its miners earn no ` +
                `${answer.aux_name}: set aux-daemon.`;
        if (this.text('mode') === 'pool')
            yield* limitAdvice(this.showDevice(answer), this.text('protocol'), answer.has_segwit);
    }

    show() {
        const { answer, stratum } = this;
        if (answer === null || stratum === null)
            return;
        const aux = this.field('aux_address');
        if (aux !== null)
            aux.disabled = this.field('no_aux')?.checked ?? false;
        const settings = this.settings(answer, stratum);
        rebuild(this.values, settings, () => settings.flatMap((each) => [...settingChildren(each)]));
        setMessage(this.advice, settings.length > 0 ? [...this.adviceOf(answer, stratum)].join(' ') :
            'The values for your miner appear here when the form is complete.');
        const steps = [...stepsOf(answer, stratum, settings.length > 0)];
        rebuild(this.steps, steps, () => steps.map(makeStep));
        // Without values, refusals come first: on a phone, the form fills the screen.
        if ((settings.length === 0 && !this.isInUse) !== (this.root.firstChild === this.steps))
            this.root.insertBefore(this.steps, this.root.firstChild === this.steps ? null : this.form);
    }
}
