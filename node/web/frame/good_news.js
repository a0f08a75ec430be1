// The large notice for a block or a payment, above every page. It stays until it is dismissed, so
// it also reports what happened while the page was closed. Only blocks in the coin's chain count,
// and unconfirmed ones, which the notice marks as unconfirmed. The notice of a block that is lost
// later goes away. The page of an address announces only the blocks of that address.
import { byId, make, rebuild } from '../widgets/dom.js';
import { dayOf } from '../data/zone.js';
import { ADDRESSES_PATH, pathOf, paymentsPathOf, received } from '../figures/earnings.js';
import { blockLink, isPaid, ownerAddress } from '../widgets/parts.js';
import { ago, AUX_MONEY, count, counted, OWN_MONEY, worth } from '../figures/units.js';

const FIRST_VISIT_S = 7 * 86400; // how far a browser looks back when it first opens the page
const ID_DIGITS = 12;            // from the end of a hash, whose beginning is zeros
const DISMISSED_MAX = 1000;      // more than the documents list
const LISTED_MIN = 100;          // payments of a coin in a list that may lack older ones
const SPARKS = 14;

/**
 * A block that this node's miners or the pool found, or that paid the owner. sats: that payment.
 * @typedef {{ id: string, height: number, found_at: number, place: string | null, isAux: boolean,
 *     is_unconfirmed: boolean, sats?: number, finder?: string }} News
 */
/** @typedef {{ since: number, dismissed: string[], dismissedAt?: number }} Memory */

let firstDay = ''; // of the news, while they have more payments than the node lists

/** @param {Known} documents @returns {Paths} */
export function newsDocuments(documents) {
    const address = ownerAddress(documents);
    return { addresses: ADDRESSES_PATH, blocks: 'blocks?limit=5', history: 'payouts/history?limit=1',
             ...(address === null ? {} : { own: pathOf(address) }),
             ...(address && firstDay ? { ownPayments: `${paymentsPathOf(address)}&since=${firstDay}` } : {}) };
}

/** @param {string} key @param {Memory} memory */
function save(key, memory) {
    try {
        localStorage.setItem(key, JSON.stringify(memory));
    } catch {
        // Storage is disabled: the memory lasts as long as the page.
    }
}

/** @param {string} key @param {number} now @returns {Memory} */
function load(key, now) {
    try {
        const { since, dismissed, dismissedAt } = JSON.parse(localStorage.getItem(key) ?? '');
        // The node's clock may have been ahead at the first visit.
        return { since: Math.min(since, now - FIRST_VISIT_S), dismissed: [...dismissed], dismissedAt };
    } catch {
        const memory = { since: now - FIRST_VISIT_S, dismissed: [] };
        save(key, memory);
        return memory;
    }
}

/**
 * @param {Known} documents
 * @param {string | null} subject - The address that the page is about.
 * @returns {News[]} One for each block, the newest first.
 */
function newsOf({ own: owner, addresses, blocks, history }, subject) {
    const own = subject === null || subject === owner?.address ? owner : null;
    const only = subject ?? own?.address;
    const isWanted = (/** @type {string | null} */ address) => (only ? address === only :
        !addresses?.guests_count || addresses.addresses.some((each) => each.address === address));
    /** @type {Map<string, News>} */
    const all = new Map();
    const add = (/** @type {Omit<News, 'isAux'>} */ block,
                 /** @type {boolean} */ isAux, /** @type {Partial<News>} */ facts = {}) =>
        all.set(block.id, { ...all.get(block.id), ...block, isAux, ...facts });
    if (subject === null)
        history?.blocks.forEach((block) => add(block, false));
    for (const [isAux, found, paid] of /** @type {const} */ ([
        [false, blocks?.blocks, own?.paid], [true, blocks?.aux?.blocks, own?.aux?.paid]])) {
        for (const block of found ?? [])
            if (isWanted(block.address))
                add(block, isAux, { finder: /[._]([^@]*)/.exec(block.user)?.[1] ?? '' });
        for (const payment of paid ?? [])
            add(payment, isAux,
                { sats: (all.get(payment.id)?.sats ?? 0) + Number(payment.amount_sats) });
    }
    return [...all.values()].filter((each) => isPaid(each) || each.is_unconfirmed)
        .sort((a, b) => b.found_at - a.found_at);
}

/** @param {News[]} news - At least one. @param {Known['ownPayments']} sums @param {number} now */
function wordsOf(news, sums, now) {
    const found = news.find(({ finder }) => finder !== undefined);
    const paid = news.filter(({ sats }) => sats !== undefined);
    const first = found ?? paid[0] ?? news[0];
    const chain = (first.isAux ? AUX_MONEY : OWN_MONEY).chain();
    const [own, aux] = sums ? [[sums], sums.related].map((payees) => received(payees, now).all) :
        [false, true].map((isAux) =>
            paid.reduce((sum, each) => sum + (each.isAux === isAux ? each.sats ?? 0 : 0), 0));
    const title = found ? `${found.finder || 'A miner here'} found a ${chain} block!` :
        paid.length > 0 ? 'You were paid!' : `The pool found a ${chain} block!`;
    const isUnconfirmed = [first, ...paid].some((each) => each.is_unconfirmed);
    return {
        title: isUnconfirmed ? `Unconfirmed: ${title.replace('You were paid', 'A block pays you')}` : title,
        href: blockLink(first.id), block: `${chain} block ${count(first.height)}`,
        when: ago(first.found_at, now), worth: paid.length > 0 ? worth(own, aux) : '',
        amounts: [own && OWN_MONEY.roughly(own), aux && AUX_MONEY.roughly(aux)].filter(Boolean)
            .map((amount) => `+${amount}`),
        more: sums ? `The sum of your confirmed payments since ${firstDay}. ` :
            paid.length > 1 ? `The sum of your latest ${counted(paid.length, 'payment')}. ` : '' };
}

/** @param {Omit<ReturnType<typeof wordsOf>, 'when'>} words */
function* newsChildren({ title, amounts, worth: value }) {
    yield make('h2', {}, title);
    yield make('p', { class: 'news-amounts' }, ...amounts.map((text) => make('strong', {}, text)),
               ...(value === '' ? [] : [make('span', {}, value)]));
}

export function makeNews() {
    const [head, detail] = [make('div', { role: 'status' }), make('p', { class: 'news-detail' })];
    const dismiss = make('button', { class: 'action', type: 'button' }, 'Dismiss');
    const sparks = Array.from({ length: SPARKS }, (_, i) => {
        const spark = make('i');
        spark.style.setProperty('--spark', String(i / SPARKS));
        spark.style.setProperty('--lift', String(i * 5 % SPARKS / SPARKS));
        return spark;
    });
    const card = make('section', { id: 'news', class: 'news', 'aria-label': 'Good news', hidden: '' },
        make('span', { class: 'sparks', 'aria-hidden': 'true' }, ...sparks),
        make('span', { class: 'coin', 'aria-hidden': 'true' }), make('div', {}, head, detail),
        dismiss);
    /** @type {Memory | null} */
    let memory = null;
    addEventListener('storage', () => { memory = null; }); // another tab has dismissed news
    /** @param {Known} documents @param {number} now @param {string | null} subject - See newsOf. */
    const show = (documents, now, subject) => {
        if (documents.status === null) {
            card.hidden = true;
            return;
        }
        const key = `news ${documents.status.pool.id}`;
        const { since, dismissed, dismissedAt = since } = memory ??= load(key, now);
        const isNew = (/** @type {{ id: string, found_at: number }} */ { id, found_at: at }) =>
            at >= since && !dismissed.includes(id.slice(-ID_DIGITS));
        const news = newsOf(documents, subject).filter(isNew);
        // Unconfirmed payments are in no sum of the node.
        const isCut = [documents.own?.paid, documents.own?.aux?.paid].some((paid = []) =>
            paid.length >= LISTED_MIN && paid.every(isNew) && paid.some(isPaid));
        firstDay = isCut ? dayOf(Math.min(dismissedAt, now)) : '';
        card.hidden = news.length === 0;
        if (card.hidden)
            return;
        const isOwn = subject === null || subject === documents.own?.address;
        const { when, ...words } = wordsOf(news, isCut && isOwn ? documents.ownPayments : null, now);
        rebuild(head, words, newsChildren);
        rebuild(detail, { when, ...words }, () =>
            [words.more, make('a', { href: words.href }, words.block), `, ${when}.`]);
        dismiss.onclick = () => {
            memory = { since, dismissed: [...news.map(({ id }) => id.slice(-ID_DIGITS)), ...dismissed]
                .slice(0, DISMISSED_MAX), dismissedAt: now };
            save(key, memory);
            card.hidden = true;
            byId('page-title').focus();
        };
    };
    return { card, show };
}
