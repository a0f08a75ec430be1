// Parts shared by several pages: cards, figures, payees, blocks and their states.
import { verdictOf } from '../frame/banners.js';
import { send } from '../data/documents.js';
import { make, makeTime, partOf, rebuild, setText, setTone, syncChildren } from './dom.js';
import { makeMessage, setMessage } from './remedies.js';
import { ago, AUX_MONEY, blockValue, count, counted, duration, hashrate, OWN_MONEY, sentence }
    from '../figures/units.js';

const NAMES_SHOWN = 3;

/**
 * A section of a page with its own heading.
 * @param {string} id - Of the body.
 * @param {string} title
 * @param {string} [lead] - An introduction below the title.
 * @returns {Card}
 */
export function makeCard(id, title, lead = '') {
    const body = make('div', { id });
    const words = make('p', { class: 'lead', id: `${id}-lead` }, lead);
    words.hidden = lead === '';
    const card = make('section', { class: 'card', 'aria-labelledby': `${id}-title` },
        make('h2', { id: `${id}-title` }, title), words, body);
    return { card, body, lead: words };
}

/**
 * A card that is folded to its title and a note.
 * @param {string} id - Of the body.
 * @param {string} title
 * @param {string} [lead]
 * @returns {Card & { card: HTMLDetailsElement, note: HTMLElement }}
 */
export function makeFold(id, title, lead = '') {
    const parts = makeCard(id, title, lead);
    const note = make('span', { class: 'fold-note' });
    const summary = make('summary', { id: `${id}-fold` }, partOf(parts.card, 'h2'), note);
    return { ...parts, note,
             card: make('details', { class: 'card fold' }, summary, parts.lead, parts.body) };
}

/** @param {{ card: HTMLElement }} parts @param {string} text */
export function setTitle({ card }, text) {
    setText(partOf(card, 'h2'), text);
}

/** @param {{ lead: HTMLElement }} parts @param {string} text */
export function setLead({ lead }, text) {
    setText(lead, text);
    lead.hidden = text === '';
}

/** @param {{ card: HTMLElement }[]} cards */
export function makePair(...cards) {
    return make('div', { class: 'pair' }, ...cards.map(({ card }) => card));
}

/**
 * Shows why the node did not provide the data of a card.
 * @param {{ card: HTMLElement }} parts
 * @param {{ detail: string } | null} problem - Null if there is none.
 */
export function showProblem({ card }, problem) {
    /** @type {HTMLElement | null} */
    let words = card.querySelector('.not-available');
    if (problem !== null && words === null) {
        words = make('p', { class: 'after not-available' });
        card.append(words);
    }
    if (words !== null) {
        words.hidden = problem === null;
        setMessage(words, problem === null ? '' : `Not available: ${problem.detail}`);
    }
}

/**
 * The node's verdict as the beginning of a page's status sentence, so that no page shows "Working"
 * below an alarm.
 * @param {{ status: Api['Status'] }} documents - Of the page.
 * @returns {Sentence | null} Null unless it is about an alert.
 */
export function troubleOf({ status }) {
    const verdict = verdictOf(status);
    return verdict.isAlert ? verdict : null;
}

/** @param {string} [id] @returns {HTMLElement} For the status sentence of a page or a card. */
export function makeVerdict(id) {
    return make('p', { class: 'verdict', 'data-tone': 'idle', ...(id ? { id } : {}) },
                make('span'), make('a'), make('span'));
}

/**
 * The link stays the same element, so that it keeps the focus while the text changes.
 * @param {HTMLElement} verdict
 * @param {Sentence} sentence_
 */
export function fillVerdict(verdict, { tone, text, link }) {
    const [before, anchor, after] = /** @type {HTMLElement[]} */ ([...verdict.children]);
    const { words, href } = link ?? { words: '', href: '' };
    const at = text.indexOf(words);
    setTone(verdict, tone);
    setText(before, text.slice(0, at));
    setText(anchor, words);
    setText(after, text.slice(at + words.length));
    anchor.hidden = words === '';
    anchor.setAttribute('href', href);
}

/** @param {string} label @param {string} [kind] - "of-three": rows of three on wide screens. */
export function makeFigures(label, kind = '') {
    return make('dl', { class: `figures ${kind}`.trim(), 'aria-label': label });
}

/**
 * Fills the value of a figure. The unit after the last digit is smaller. The style sheet needs the
 * length of the number to keep it in one line.
 * @param {HTMLElement} element - Shows the value.
 * @param {string} value - As "1.23 TH/s", or words.
 */
function fillValue(element, value) {
    const [, number, unit = ''] = /^(.*\d)([\u00a0 ]\D+)?$/.exec(value) ?? [];
    element.style.setProperty('--letters', String(number?.length ?? 1));
    rebuild(element, value, () => (number === undefined ? [value] :
        [make('span', { class: 'whole' }, number), ' ', make('small', {}, unit.trim())]));
}

/** @param {HTMLElement} list @param {Figure[]} figures */
export function fillFigures(list, figures) {
    syncChildren(list, figures, {
        key: (figure) => figure.label,
        create: (figure) => make('div', { class: 'figure' }, make('dt', {}, figure.label),
            make('dd', { class: 'value' }), make('dd', { class: 'value also' }),
            make('dd', { class: 'worth' }), make('dd', { class: 'note' })),
        update: (element, figure) => {
            fillValue(partOf(element, '.value'), figure.value);
            fillValue(partOf(element, '.also'), figure.also ?? '');
            partOf(element, '.also').hidden = figure.also === undefined;
            setText(partOf(element, '.worth'), figure.worth ?? '');
            setText(partOf(element, '.note'), figure.note ?? '');
        },
    });
}

// Facts: a list of { label, words, href (of the words), time (exact), note, tone, problem }.

/** @param {Fact} row */
function* factChildren(row) {
    yield make('span', { class: 'health-label' }, row.label);
    const words = makeTime(row.words, row.time);
    yield make('span', { class: 'health-words' },
               row.href === undefined ? words : make('a', { href: row.href }, words));
    if (row.note)
        yield make('span', { class: 'note' }, ...makeMessage(row.note));
    if (row.problem)
        yield make('span', { class: 'problem' }, ...makeMessage(row.problem));
}

export function makeFacts() {
    return make('ul', { class: 'health' });
}

/** @param {HTMLElement} list @param {Fact[]} rows */
export function fillFacts(list, rows) {
    syncChildren(list, rows, {
        key: (row) => row.label + rows.filter(({ label }) => label === row.label).indexOf(row),
        create: () => make('li'),
        update: (li, row) => {
            setTone(li, row.tone ?? 'none');
            rebuild(li, row, factChildren);
        },
    });
}

// Names: the workers that mine or found a block here for an address.

/**
 * A miner or a block with its finder.
 * @typedef {{ worker?: string, user?: string | null, address?: string | null }} Finder
 */

/**
 * The worker of a miner or block whose user is "address.worker" or "address_worker".
 * @param {Finder} miner
 */
function workerOf({ worker, user, address }) {
    if (worker !== undefined)
        return worker;
    // The user name has the address as typed, which may differ from its usual form.
    return (address && /^[^._@+]+[._](.*)/.exec(user ?? '')?.[1]) || '';
}

/** @param {Finder[][]} lists */
export function namesByAddress(...lists) {
    const names = new Map();
    for (const one of lists.flat()) {
        const worker = workerOf(one);
        if (!one.address || worker === '')
            continue;
        const known = names.get(one.address) ?? [];
        if (!known.includes(worker))
            known.push(worker);
        names.set(one.address, known);
    }
    return names;
}

/**
 * The first workers of an address and the number of the others.
 * @param {Map<string | null, string[]>} names - Known names by address; incomplete for large miners.
 * @param {{address: string | null}} payee - The owner of the workers.
 * @param {number} [count_] - The number of workers, if the node reports it.
 * @returns {string} As "a, b, c and 197 more"; "" if no name is known.
 */
export function nameOf(names, { address }, count_) {
    const known = names.get(address) ?? [];
    const shown = known.slice(0, NAMES_SHOWN);
    const more = Math.max(count_ ?? 0, known.length) - shown.length;
    return shown.join(', ') + (more <= 0 || shown.length === 0 ? '' :
        count_ === undefined ? ' and others' : ` and ${count(more)} more`);
}

/**
 * @overload
 * @param {string} address
 * @returns {string}
 *
 * @overload
 * @param {string | null | undefined} address
 * @returns {string | undefined} Undefined for a script without an address.
 *
 * @param {string | null | undefined} address
 */
export function minerLink(address) {
    return address ? `#/miner/${encodeURIComponent(address)}` : undefined;
}

/** @param {string} address */
export function paymentsLink(address) {
    return `#/payments/${encodeURIComponent(address)}`;
}

/**
 * @param {{ address?: string | null, script?: string | null }} payee
 * @param {string} [name] - Empty for none.
 */
export function payeeCell(payee, name = '') {
    const id = payee.address ?? payee.script ?? 'unknown';
    const href = minerLink(payee.address);
    return name === '' ? { mainId: id, href } : { main: name, noteId: id, href };
}

/**
 * @param {{hashrate_10m: number, hashrate_24h: number}} figures - Of an address or a worker.
 * @param {boolean} isConnected - If false, shows 0: the ten-minute average outlasts a connection.
 * @returns {{main: string, note: string}} The cell.
 */
export function hashrateCell({ hashrate_10m: now, hashrate_24h: day }, isConnected) {
    return { main: hashrate(isConnected ? now : 0), note: `24 h: ${hashrate(day)}` };
}

/** @param {{ blocks: number, aux_blocks: number }} finds - Of a connection. */
export function foundWords({ blocks, aux_blocks: aux }) {
    return counted(blocks, `${OWN_MONEY.chain()} block`) +
        `${aux > 0 ? ` and ${counted(aux, `${AUX_MONEY.chain()} block`)}` : ''} found`;
}

/** @param {{ grains: number }} link @returns {number} A link is a share itself. */
export function sharesOf({ grains }) {
    return grains + 1;
}

// Shares, links and blocks share one id; blocks show its bytes in reverse order.

/** @param {string} id */
export function shareLink(id) {
    return `#/share/${id}`;
}

/** @param {string} id */
export function linkLink(id) {
    return `#/chain/${id}`;
}

/** @param {string} id */
export function blockLink(id) {
    return `#/block/${id}`;
}

/** @param {string} id */
export function reversedId(id) {
    return (id.match(/../g) ?? []).reverse().join('');
}

/** @typedef {Api['FoundBlock']} FoundBlock */
/**
 * The state of a block in the documents that have blocks.
 * @typedef {Pick<Api['FoundBlock'], 'confirmations' | 'is_unconfirmed' | 'place' | 'spendable_in_s'> &
 *     Partial<Pick<Api['FoundBlock'], 'fate' | 'loss' | 'reason'>>} Fate
 */

/**
 * Orphaned blocks pay nothing, nor do blocks that no daemon has accepted yet.
 * @param {{ place: string | null }} block
 */
export function isPaid({ place }) {
    return place === 'in_chain' || place === 'mature';
}

/**
 * @param {import('../figures/units.js').Money} money - Of the coin.
 * @param {{ amount_sats: string, is_solo?: boolean }} paid
 * @returns {Cell} The amount, with its value in money.
 */
export function paidCell(money, { amount_sats: sats, is_solo: isSolo }) {
    return { main: money.amount(sats),
             note: [money.worth(sats), isSolo ? 'solo block' : ''].filter(Boolean).join(', ') };
}

const LOSSES = { race: 'another block came at the same time', unknown: 'replaced by another block',
                 rejected: 'rejected by the full node', undelivered: 'never reached the chain',
                 stale: 'mined on an outdated block' };

/** @param {Api['LostBlock']['loss']} loss @param {string | null} [reason] */
export function lossWords(loss, reason) {
    return reason ? `${LOSSES[loss]}: ${reason}` : LOSSES[loss];
}

/** @param {Fate} block @returns {Cell} */
export function fateOf(block) {
    const deep = counted(block.confirmations, 'confirmation');
    if (block.place === 'mature')
        return { main: 'mature', tone: 'ok', note: `${deep}: spendable` };
    if (block.place === 'in_chain')
        return { main: 'in the chain', tone: 'ok',
                 note: `spendable in ${duration(block.spendable_in_s ?? 0)}` };
    if (block.place === 'orphaned')
        return { main: 'orphaned', tone: 'bad', note: lossWords(block.loss ?? 'unknown') };
    if (block.loss && block.fate !== 'rejected')
        return { main: 'lost', tone: 'bad',
                 note: lossWords(block.loss, block.fate === 'accepted' ? null : block.reason) };
    if (block.is_unconfirmed)
        return { main: 'unconfirmed', tone: 'warn', note: block.fate === 'not delivered' ?
            `not delivered${block.reason ? `: ${block.reason}` : ''}` : 'no full node here confirms it' };
    if ((block.fate ?? null) === null)
        return { main: 'submitted', tone: 'idle', note: 'waiting for the full node' };
    if (block.fate === 'rejected')
        return { main: 'rejected', tone: 'bad', note: block.reason ?? '' };
    return { main: block.fate ?? '', tone: block.fate === 'accepted' ? 'ok' : 'warn',
             note: block.reason ?? 'not in the chain yet' };
}

/** @param {FoundBlock & Now} block */
function heightCell(block) {
    return { main: count(block.height), href: blockLink(block.id),
             note: ago(block.found_at, block.now), noteTime: block.found_at };
}

/** A block has no epoch after its share was pruned, or the pool changed. @param {FoundBlock} block */
function splitWords({ is_solo: isSolo, epoch, outputs_count: outputs }) {
    if (isSolo)
        return 'solo: all to its finder';
    if (epoch === null)
        return outputs === null ? '' : `to ${counted(outputs, 'address', 'addresses')}`;
    return epoch.links > 0 ? 'shared by work' : 'all to its finder';
}

/**
 * @param {import('../figures/units.js').Money} money - Of the coin.
 * @returns {Column<FoundBlock & Now>[]} The columns of a table of blocks found here.
 */
export function blockColumnsOf(money) {
    return [
        { label: 'Block', kind: 'number', cell: heightCell },
        { label: 'Found by', kind: 'wide', isMinor: true, cell: (block) =>
            payeeCell(block, workerOf(block)) },
        { label: 'State', kind: 'text', cell: fateOf },
        { label: 'Value', kind: 'number', cell: (block) => ({
            main: blockValue(money, block.value_sats), note: splitWords(block) }) },
    ];
}

/** @param {string} label @param {string[][]} choices - Name and words of each. */
export function makeChoice(label, choices) {
    const links = choices.map(([name, words]) => make('a', { 'data-name': name }, words));
    return make('p', { class: 'choices', role: 'group', 'aria-label': label }, ...links);
}

/**
 * @param {HTMLElement} choice
 * @param {string} chosen
 * @param {(name: string) => string} href - The link of an option.
 */
export function markChoice(choice, chosen, href) {
    for (const link of choice.querySelectorAll('a')) {
        link.setAttribute('href', href(link.dataset.name ?? ''));
        if (link.dataset.name === chosen)
            link.setAttribute('aria-current', 'true');
        else
            link.removeAttribute('aria-current');
    }
}

let addressOfPage = ''; // while storage is disabled

/** @returns {string} The last valid address entered; "" if there is none. */
export function keptAddress() {
    try {
        return localStorage.getItem('address') ?? '';
    } catch {
        return addressOfPage;
    }
}

/** @param {string} address - Valid; "" for none. */
export function keepAddress(address) {
    try {
        localStorage.setItem('address', address);
    } catch {
        addressOfPage = address;
    }
}

/** @type {{ chain: string, address: string } | null} */
let nextAddress = null;

/**
 * Remembers the address once the node has restarted on this chain. Until then, the node refuses it.
 * @param {string} chain @param {string} address
 */
export function keepAddressFor(chain, address) {
    nextAddress = { chain, address };
}

/** @param {string} [chain] - Of the node's pool. */
export function takeAddressFor(chain) {
    if (nextAddress === null || nextAddress.chain !== chain)
        return;
    keepAddress(nextAddress.address);
    nextAddress = null;
}

/**
 * On a node with guests, the reader may be one of them.
 * @param {Known} documents @returns {string | null} The address of all miners, if there is one.
 */
export function onlyAddress({ addresses }) {
    return addresses?.total === 1 && !addresses.guests_count ? addresses.addresses[0].address : null;
}

/** @param {Known} documents @returns {string | null} The remembered address, or the only one. */
export function ownerAddress(documents) {
    return keptAddress() || onlyAddress(documents);
}

/**
 * @param {string} address
 * @returns {Promise<boolean>} True for the second coin, and for one that only an earlier pool has
 *     paid. Such an address has payments, but no page of a miner.
 */
async function isOfOtherCoin(address) {
    const { document: paid, problem } =
        await send('GET', `addresses/${encodeURIComponent(address)}/payments?limit=1`, undefined, '');
    return problem === undefined && (paid.is_earlier_coin || paid.is_aux);
}

/**
 * @param {(address: string) => string} [linkOf] - The page to open.
 * @param {boolean} [isOwn] - The browser remembers the address as that of its user.
 */
export function makeLookup(linkOf = (address) => minerLink(address), isOwn = false) {
    const input = make('input', { id: 'lookup', name: 'address', required: '', type: 'text',
                                  autocomplete: 'off', autocapitalize: 'none', spellcheck: 'false',
                                  placeholder: 'payout address' });
    const outcome = make('p', { class: 'outcome', role: 'status', 'data-tone': 'bad' });
    const form = make('form', { class: 'lookup', role: 'search' },
        make('label', { for: 'lookup' }, isOwn ? 'Your address' : 'Look up an address'), input,
        make('button', { class: 'button' }, 'Show'), outcome);
    form.addEventListener('submit', async (event) => {
        event.preventDefault();
        // Accept a miner's user name as well: the address ends at the first dot.
        const [address] = input.value.trim().split('.', 1);
        if (address === '') {
            setMessage(outcome, 'Enter a payout address.');
            return;
        }
        const { document: miner, problem } =
            await send('GET', `addresses/${encodeURIComponent(address)}?limit=1`, undefined, '');
        if (problem !== undefined && await isOfOtherCoin(address)) {
            location.hash = paymentsLink(address);
            return;
        }
        setMessage(outcome, problem === undefined ? '' : sentence(problem.detail));
        if (problem !== undefined)
            return;
        if (isOwn)
            keepAddress(miner.address ?? address);
        location.hash = linkOf(String(miner.address ?? address));
    });
    return form;
}
