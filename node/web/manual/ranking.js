// Ranks the sections of the manual for a typed question, by BM25. It has no DOM and no imports, so
// that tests/e2e/manual_search.mjs can run it in Node.js. That test shows the effect of a weight.

/** @typedef {import('./pages.js').Section} Section */
/**
 * A section, or an entry of a long one. name: the terms of its heading, without fillers.
 * @typedef {{ section: Section, text: string, name: string[] }} Passage
 */
/**
 * counts: for each term and pair, its weighted count in each passage. size: the number of passages.
 * @typedef {{ counts: Map<string, Map<Passage, number>>, terms: Set<string>, size: number }} Index
 */
/** @typedef {{ terms: string[], weight: number }} Wish - A typed term, then its substitutes. */
/** @typedef {Section & { excerpt: string }} Result */

export const QUESTION_MAX = 300; // characters, as in the next three
const EXCERPT_MAX = 160;
const LONG_SECTION = 2500;
const USUAL_LENGTH = { text: 600, heading: 30 };
const RESULTS_MAX = 10;
const SATURATION = 2; // k1 of BM25
const RARE = 5; // passages; a term in still fewer says little more
const WEIGHTS = { heading: 5, summary: 1.5, page: 0.6, wholeHeading: 0.9, pair: 0.4, filler: 0.2,
                  substitute: 0.85, reference: 0.8 };
/** @type {[RegExp, number][]} By path. The first match counts; other pages are reference. */
const PAGE_WEIGHTS = [[/faq|troubleshooting/, 1.15], [/messages|glossary/, 0.7],
    [/\/(start|guides|help)\//, 1], [/api|monitoring|site\/|upgrade-notes/, 0.4]];
const ENTRY = /^(?=\| | {2}--\w)/m; // a row of a table, or a setting

const FILLERS = new Set(termsOf(`a about after am an and any are as at be been but by can could did
    do does for from get go goes got happen has have how i if im in into is it its just keep me mean
    much my need of on or our shoal should so still than that the their them there they this to use
    want was we what whats when where which who why will with would you your`));
// Everyday words, and after the colon the manual's words. Two words are written as one: pairsOf.
const SYNONYMS = `pay paid payout payment reward money: pay paid payment payout, cashout: withdraw,
    profit profitable income worth make: earn, charge cost commission: fee, pending: unconfirmed,
    bitaxe nerdaxe nerdqaxe axeos asic rig antminer device: miner device, minimum: threshold lowest,
    btc: bitcoin, bch: bitcoincash, ltc: litecoin, doge: dogecoin,
    ckpool oldpool backuppool: fallback, blockchain bitcoind bitcoinnode: fullnode,
    computer pc server laptop: machine, peer: othernode, ssd hdd drive storage space: disk,
    ram: memory, docker: container, bandwidth: traffic, web website ui gui interface: dashboard,
    load access: open, login: signin password, forgot forgotten reset: lost, 2fa twofactor: totp,
    config: configuration setting, update: upgrade, delete rid remove: uninstall remove,
    alert alarm email notify warn: notification, invite: invitation, scam steal safe: cheat trust,
    anonymous private hide: privacy, lottery: solo, speed: hashrate, electricity watt energy: power,
    hot overheat heat: temperature, offline dead: idle silent stop off, turn shut unplug: switch,
    switch migrate: change move, hit win solve found: find, different: another,
    outside remotely: remote away, lower slow less: low, nothing never zero 0 cannot: no cannot,
    big huge whale: large, macbook apple osx: mac, text sms push: message notification,
    send sell: spend, split: divide, half percent: split, register signup: account, nobody: alone,
    crash break: fail, check watch monitor view: see dashboard, restart reboot: start,
    vs versus difference better: compare, friend everyone: member, kick: remove`
    .split(',').map((entry) => entry.split(':').map(termsOf));

/** Joins the forms of a word: "mine", "mines", "mined" and "mining". @param {string} word */
function stemOf(word) {
    return word.replace(/(..)ie[sd]$/, '$1y').replace(/(..[^s])s$/, '$1')
        .replace(/(?<=...)(ing|ed|(?<=ct)ion|e)$/, '').replace(/(..([a-z]))\2$/, '$1');
}

/** "Not", "won't" and "isn't working" all give "cannot". @param {string} text */
function termsOf(text) {
    const plain = text.normalize('NFKD').toLowerCase().replace(/[\p{M}'‘’]/gu, '')
        .replace(/\b(not|(ca|wo|do|does|did|is|are|has|have)nt)( work(ing)?)?\b/g, 'cannot');
    return (plain.match(/[\p{L}\p{N}]+/gu) ?? []).map(stemOf);
}

/** With pairs, a phrase counts, and "fall-back" equals "fallback". @param {string[]} terms */
function pairsOf(terms) {
    return terms.slice(1).map((term, i) => terms[i] + term);
}

/** @param {string} markdown */
function plainOf(markdown) {
    return markdown.replace(/<!--[^]*?-->|!\[[^\]]*\]|(?<=\])\([^)]*\)|```.*|^\|[-|: ]+$|^- /gm, '')
        .replace(/[`*[\]]/g, '').replace(/(?<=\S) \| /g, ' – ').replace(/[\s|]+/g, ' ').trim();
}

/** @param {Index} index @param {Section} section @param {string} heading @param {string} text */
function addPassage(index, section, heading, text) {
    const passage = { section, text, name: termsOf(heading).filter((term) => !FILLERS.has(term)) };
    const add = (/** @type {string} */ words, /** @type {number} */ weight) => {
        const terms = termsOf(words);
        terms.forEach((term) => index.terms.add(term));
        for (const term of [...terms, ...pairsOf(terms)]) {
            const counts = index.counts.get(term) ?? new Map();
            index.counts.set(term, counts.set(passage, (counts.get(passage) ?? 0) + weight));
        }
    };
    add(text, 2 / (1 + text.length / USUAL_LENGTH.text));
    add(heading, WEIGHTS.heading * 2 / (1 + heading.length / USUAL_LENGTH.heading));
    add(section.summary, WEIGHTS.summary);
    add(section.page, WEIGHTS.page);
    index.size++;
}

/** @param {Section[]} sections @returns {Index} */
export function makeIndex(sections) {
    const index = { counts: new Map(), terms: new Set(), size: 0 };
    for (const section of sections.filter(({ text, summary }) => (text + summary).trim() !== '')) {
        // In a long list, such as the glossary, each entry competes by itself under its own name.
        const { text, heading } = section;
        const [first, ...entries] = text.length > LONG_SECTION ? text.split(ENTRY) : [text];
        addPassage(index, section, heading, plainOf(first));
        for (const entry of entries)
            addPassage(index, section, entry.split(/ \||\n/)[0], plainOf(entry));
    }
    return index;
}

/** Whether one letter is missing, added, wrong or swapped. @param {string} a @param {string} b */
function isTypo(a, b) {
    const i = [...a].findIndex((letter, at) => letter !== b[at]);
    return i > 0 && ([[0, 1], [1, 0], [1, 1]].some(([m, n]) => a.slice(i + m) === b.slice(i + n)) ||
        a[i + 1] + a[i] + a.slice(i + 2) === b.slice(i));
}

/** @param {Index} index @param {string[]} typed @returns {Wish[]} For each term and each pair. */
function wishesOf(index, typed) {
    const weightOf = (/** @type {string} */ term) => (FILLERS.has(term) ? WEIGHTS.filler : 1);
    const synonymsOf = (/** @type {string} */ term) =>
        SYNONYMS.flatMap(([everyday, own]) => (everyday.includes(term) ? own : []));
    const isWord = (/** @type {string} */ term) =>
        index.terms.has(term) || FILLERS.has(term) || synonymsOf(term).length > 0;
    // The last word may be unfinished, also within an ending that stemOf removes.
    const guessesOf = (/** @type {string} */ term) => [...index.terms].filter((known) =>
        (term === typed.at(-1) && `${known}ing`.startsWith(term)) ||
        (term.length > 4 && isTypo(term, known)));
    return [...[...new Set(typed)].map((term) => ({ weight: weightOf(term),
                terms: [term, ...(isWord(term) ? synonymsOf(term) : guessesOf(term))] })),
            ...pairsOf(typed).map((pair, i) => ({ terms: [pair, ...synonymsOf(pair)],
                weight: isWord(pair) ? weightOf(pair) :
                    WEIGHTS.pair * Math.sqrt(weightOf(typed[i]) * weightOf(typed[i + 1])) }))];
}

/** Of a term and its substitutes, the best one counts. @param {Index} index @param {Wish} wish */
function scoresOf({ counts, size }, { terms, weight }) {
    const rarityOf = (/** @type {string} */ term) =>
        Math.log(size / (RARE + (counts.get(term)?.size ?? 0)));
    /** @type {Map<Passage, number>} */
    const scores = new Map();
    for (const [i, term] of terms.entries()) {
        const most = weight * (i === 0 ? rarityOf(term) :
            WEIGHTS.substitute * Math.min(rarityOf(term), rarityOf(terms[0])));
        counts.get(term)?.forEach((count, passage) => scores.set(passage,
            Math.max(scores.get(passage) ?? 0, most * count / (count + SATURATION))));
    }
    return scores;
}

/**
 * Prefers the owners' pages, and headings that have few other terms than the wanted ones.
 * @param {Passage} passage
 * @param {Set<string>} wanted
 */
function preferenceOf({ section, name }, wanted) {
    const covered = name.filter((term) => wanted.has(term)).length / (name.length + 0.5);
    return (PAGE_WEIGHTS.find(([path]) => path.test(section.path))?.[1] ?? WEIGHTS.reference) *
        (1 + WEIGHTS.wholeHeading * covered);
}

/**
 * Begins at the top if the heading matches, or else at the sentence with the most wanted terms.
 * @param {Passage} passage
 * @param {Set<string>} wanted
 */
function excerptOf({ text, name }, wanted) {
    const sentences = text.split(/(?<=\D[.?]) /);
    const hits = sentences.map((each) => termsOf(each).filter((term) => wanted.has(term)).length);
    const rest = name.some((term) => wanted.has(term)) ? text :
        sentences.slice(hits.indexOf(Math.max(...hits))).join(' ');
    return rest.length > EXCERPT_MAX ? rest.slice(0, EXCERPT_MAX).replace(/ \S*$/, ' …') : rest;
}

/** @param {Index} index @param {string} question - Any text. @returns {Result[]} The best first. */
export function findSections(index, question) {
    const wishes = wishesOf(index, termsOf(question.slice(0, QUESTION_MAX)));
    const wanted = new Set(wishes.flatMap(({ terms, weight }) => (weight === 1 ? terms : [])));
    if (wanted.size > 0 && ![...wanted].some((term) => index.counts.has(term)))
        return []; // only fillers would match
    /** @type {Map<Passage, number>} */
    const totals = new Map();
    for (const [passage, score] of wishes.flatMap((wish) => [...scoresOf(index, wish)]))
        totals.set(passage, (totals.get(passage) ?? 0) + score);
    totals.forEach((total, passage) => totals.set(passage, total * preferenceOf(passage, wanted)));
    return [...totals].sort((a, b) => b[1] - a[1]).map(([passage]) => passage)
        .filter(({ section }, i, all) => all.findIndex((other) => other.section === section) === i)
        .slice(0, RESULTS_MAX).map((passage) => ({ ...passage.section,
            heading: plainOf(passage.section.heading), excerpt: excerptOf(passage, wanted) }));
}
