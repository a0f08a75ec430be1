// The state of the first start's page as a function of the owner's answers and the node's replies.
// It reads no element and changes nothing; page.js draws the result.
import { KINDS } from '../settings/kinds/all.js';
import { auxCoinOf, chainOf, chosenDaemon, describeDaemon, offeredAuxDaemons, offeredDaemons }
    from '../settings/kinds/daemon.js';

/** @typedef {{ detail: string, card?: string, field?: string | null }} Fault */
/** @typedef {{ chain: string, aux_coin: string, program: string, product: string, port: number }} AuxCoin */
/**
 * The coin of a public pool. title: null on a test chain. real_title: that of the real coin, on a
 * public test network. block_work: hashes for an average block. download_gb: 0 if it is not known.
 * @typedef {{ title: string | null, real_title: string | null, algorithm: string, block_work: number,
 *     download_gb: number, port: number, product: string }} Coin
 */

/**
 * @typedef {object} Daemon
 * @property {string} url
 * @property {string} cookie - Path of its cookie file; '' for none.
 * @property {string | null} chain - Null if it is unknown.
 * @property {string | null} program
 * @property {string | null} product - The name under which it is published.
 * @property {string | null} usual_product - `product`, or a guess from the daemon's port.
 * @property {boolean} is_accepted - It needs no other user and password.
 * @property {number} height
 * @property {boolean} is_syncing
 * @property {number} block_work - Hashes for an average block; 0: unknown.
 * @property {number} block_work_height - The block that this figure is from.
 * @property {AuxCoin | null} aux - The second coin of new pools on its chain.
 * @property {AuxCoin | null} public_aux - That of the public pool.
 * @property {string | null} problem - Null if the daemon is usable.
 * @property {boolean} [needs_lender] - Its chain allows no empty blocks.
 * @property {boolean} [isConfigured]
 */

/**
 * @typedef {object} Pool
 * @property {string} name
 * @property {string} chain
 * @property {string} product - Of its daemon.
 * @property {AuxCoin | null} aux
 * @property {boolean} needs_lender - One of its coins allows no empty blocks.
 * @property {string | null} becomes_public - What others see of a node that joins; null: nothing.
 */

/**
 * The answer of setup/find.
 * @typedef {object} Survey
 * @property {boolean} has_account
 * @property {string} warning - That the node has lost its pool setting; else ''.
 * @property {Pool} [pool] - The configured one.
 * @property {{ chains: string[], aux: Record<string, AuxCoin | null>, needs_lender: string[],
 *     coins: Record<string, Coin>, becomes_public: string }} public - The built-in pools.
 * @property {boolean} has_peers - The node has seeds or rendezvous, or is the first of its pool.
 * @property {boolean} has_seeds - It needs no rendezvous for that.
 * @property {string} proxy - The configured one; '' for none.
 * @property {string} proxy_public - As `becomes_public`, behind a proxy.
 * @property {boolean} has_secret
 * @property {boolean} has_rendezvous
 * @property {boolean} has_maker - The configured pool is an invitation that names its maker.
 * @property {(Omit<AuxCoin, 'chain'> & { coin: string })[]} merged
 * @property {Daemon} [daemon] - The configured one.
 * @property {Daemon[]} [found] - Those on the node's machine.
 * @property {string} aux_url - Of the configured daemon of the second coin; '' for none.
 * @property {Daemon[]} found_aux
 * @property {{ key: string, reason: string }[]} locked
 * @property {Record<string, { port: number, free: number }>} ports - By the names of the fields.
 */

/**
 * Facts that follow from the answers, and that other cards depend on.
 * @typedef {object} Choices
 * @property {string} device - Its id in connect/devices.js.
 * @property {Daemon | null} known - The daemon of the answers, once its program is known.
 * @property {Daemon | null} knownAux - The daemon of the second coin, once it has answered a test.
 * @property {boolean} hasProxy - A proxy is chosen or configured.
 * @property {boolean} isFounder - A new pool is chosen.
 * @property {boolean} hasNoDaemon - "No daemon yet" is chosen for the first coin.
 * @property {string | null} publicName - Of the public pool, if it is chosen by its name.
 * @property {Pool & { is_private: boolean, has_maker: boolean } | null} invited - The pool of the
 *     typed invitation.
 * @property {boolean} isPrivate - The pool has a secret.
 * @property {boolean} trustsMaker - Of the invitation.
 * @property {boolean} wouldBorrow - The answer about the first daemon implies borrowing.
 * @property {boolean} wouldBorrowAux
 */

/** @typedef {Survey & Choices} Start */
/** @typedef {import('../settings/form.js').CardState} CardState */
/** @typedef {import('../settings/kinds/all.js').CardKind} CardKind */
/** @typedef {{ text: string, tone: Tone }} Outcome */

/**
 * All records are by the names of the cards.
 * @typedef {object} Inputs
 * @property {Survey | null} survey - Null until the code is accepted.
 * @property {Record<string, Values>} answers - Only the fields that the owner has changed.
 * @property {Record<string, { subject: string, document?: any, isPending?: boolean }>} replies - To
 *     the last check of a card. A reply counts while the card has the same subject.
 * @property {Fault[]} faults
 * @property {Record<string, string>} wrong - The field of the last fault, which stays visible.
 */
/**
 * @typedef {object} StepState
 * @property {CardState | null} content - With the answers as its values. Null: the card is hidden.
 * @property {Values} typed - Of the fields that are visible and not locked.
 * @property {string} subject - The answers that a check of this card is about.
 * @property {Record<string, string>} problems - By the names of the fields.
 * @property {Outcome} outcome
 */

export const STEPS = KINDS.filter(({ first }) => first !== undefined);

/** @type {Choices} */
const NO_CHOICES = {
    device: '', known: null, knownAux: null, invited: null, hasProxy: false, isFounder: false,
    hasNoDaemon: false, publicName: null, isPrivate: false, trustsMaker: false, wouldBorrow: false,
    wouldBorrowAux: false };
const CHECKED_FIELDS = ['place', 'url', 'user', 'password', 'proxy', 'invitation', 'hashrate'];
const DEPTH = 3; // a choice reveals a field, whose text reveals others

/** @param {Fault} fault @returns {string} The name of the card that has its field. */
export function cardOf({ card = '', field }) {
    return STEPS.find(({ sentAs, fields }) =>
        sentAs === card && fields.some(({ name }) => name === field))?.name ?? card;
}

/**
 * A field has its default unless the owner has given an answer that is still offered.
 * @param {CardKind} kind @param {CardState | null} content @param {Values} answers
 * @param {Survey['locked']} locked
 * @returns {Values}
 */
function typedOf({ fields }, content, answers, locked) {
    const usable = fields.filter(({ name, key }) =>
        content?.values[name] !== undefined && !locked.some((lock) => lock.key === key));
    return Object.fromEntries(usable.map(({ name, type }) => {
        const isValid = content?.options?.[name]?.some(({ value, isOff }) =>
            value === answers[name] && !isOff) ?? (name in answers || type === 'file');
        return [name, isValid ? answers[name] : content?.values[name]];
    }));
}

/** @param {Inputs} inputs @param {Start} start @param {string} name - Of a card. */
function resolve({ survey, answers, replies, wrong }, start, name) {
    const kind = /** @type {CardKind} */ (STEPS.find((each) => each.name === name));
    let typed = answers[name] ?? {};
    let content = null;
    for (let i = 0; i < DEPTH; i++) {
        if (survey !== null || kind.screens?.includes('code'))
            content = kind.first?.(start, typed, wrong[name] ?? '') ?? null;
        typed = typedOf(kind, content, answers[name] ?? {}, survey?.locked ?? []);
    }
    const subject = JSON.stringify(typed, CHECKED_FIELDS);
    return { content, typed, subject, reply: replies[name]?.subject === subject ? replies[name] : null };
}

/** @param {Daemon | null | undefined} daemon */
export function ifUsable(daemon) {
    return daemon?.problem === null ? daemon : null;
}

/** Each fact depends only on those above it. @param {Inputs} inputs @returns {Start} */
function startOf(inputs) {
    const start = /** @type {Start} */ ({ ...inputs.survey, ...NO_CHOICES });
    if (inputs.survey === null)
        return start;
    const card = (/** @type {string} */ name) => resolve(inputs, start, name);
    start.device = card('miner').typed.device;
    const { use = start.proxy === '' ? '0' : '1' } = card('proxy').typed; // unless it is locked
    start.hasProxy = use === '1';

    const { typed: { choice = '', secret }, reply } = card('pool');
    start.invited = reply?.document ? { ...reply.document, ...reply.document.pool } : null;
    start.isFounder = choice === 'new';
    start.publicName = /^pool (.*)/.exec(choice)?.[1] ?? null;
    start.isPrivate = start.has_secret || Boolean(start.invited?.is_private || secret);
    start.trustsMaker = card('pool').typed.trust === '1';

    // The port of a daemon suggests its program, and so the second coin, even without a password.
    const { typed, reply: tested } = card('daemon');
    const chosen = 'place' in typed ? chosenDaemon(offeredDaemons(start), typed.place) : ifUsable(start.daemon);
    start.known = tested?.document?.daemon ?? (chosen?.program ? chosen : null);
    start.hasNoDaemon = typed.place === 'none';
    start.knownAux = card('aux-daemon').reply?.document?.aux_daemon ?? null;
    [start.wouldBorrow, start.wouldBorrowAux] = ['daemon', 'aux-daemon']
        .map((name) => card(name).typed).map(({ place, borrow }) => place === 'none' || borrow === '1');
    return start;
}

/** @param {Start} start @param {Daemon} daemon @returns {Outcome} */
function daemonOutcome(start, daemon) {
    const wanted = chainOf(start) ?? daemon.chain;
    if (daemon.problem !== null || daemon.chain === wanted)
        return { text: describeDaemon(daemon), tone: daemon.problem === null ? 'ok' : 'bad' };
    return { tone: 'bad', text: `This is ${daemon.product} on ${daemon.chain}, but your pool is on ` +
        `${wanted}. Choose another full node or none, or go back and change the pool` };
}

/** @param {Start} start @param {string} name @param {ReturnType<typeof resolve>} card @returns {Outcome} */
function outcomeOf(start, name, { typed, reply }) {
    const { invited, knownAux } = start;
    const daemon = reply?.document?.daemon ?? ('place' in typed ? undefined : start.daemon);
    if (reply?.isPending && ('password' in typed || 'proxy' in typed))
        return { text: 'Connecting …', tone: 'idle' };
    if (name === 'daemon' && daemon !== undefined)
        return daemonOutcome(start, daemon);
    if (name === 'aux-daemon' && knownAux !== null)
        return { text: describeDaemon(knownAux), tone: 'ok' };
    if (name === 'pool' && invited !== null)
        return { tone: 'ok', text: `Invitation to the ${invited.is_private ? 'private ' : ''}pool ` +
            `“${invited.name}”, on ${invited.chain}` };
    return { text: reply?.document?.result ?? '', tone: 'ok' };
}

/** @param {Inputs} inputs @param {Start} start @param {string} name @returns {StepState} */
function stepOf(inputs, start, name) {
    const card = resolve(inputs, start, name);
    const { content, typed, subject } = card;
    const faults = inputs.faults.filter((fault) => cardOf(fault) === name);
    const atFields = faults.filter(({ field }) =>
        field && content?.values[field] !== undefined && content.options?.[field] === undefined);
    const other = faults.findLast((fault) => !atFields.includes(fault));
    return { content: content && { ...content, values: { ...content.values, ...typed,
                 ...('file' in typed ? { file: typed.file ?? '' } : {}) } },
             typed, subject,
             problems: Object.fromEntries(atFields.map(({ field, detail }) => [field, detail])),
             outcome: other ? { text: other.detail, tone: 'bad' } : outcomeOf(start, name, card) };
}

/** @param {Start} start @param {Values} typed - Of the pool's card. @returns {string} '': nothing. */
function publicOf(start, { choice }) {
    if (start.hasProxy)
        return start.proxy_public;
    return start.publicName !== null || choice === 'public' ? start.public.becomes_public :
        (start.pool ?? start.invited)?.becomes_public ?? '';
}

/** @param {Inputs} inputs */
export function stateOf(inputs) {
    const start = startOf(inputs);
    const steps = Object.fromEntries(STEPS.map(({ name }) => [name, stepOf(inputs, start, name)]));
    const foundAux = inputs.survey && chosenDaemon(offeredAuxDaemons(start), steps['aux-daemon'].typed.place);
    // The odds keep the last hashrate while the owner types the next one.
    const hashrate = steps.chances.typed.hashrate ? inputs.replies.chances?.document?.hashrate : null;
    return {
        start, steps, becomesPublic: publicOf(start, steps.pool.typed),
        odds: { isNew: start.isFounder, hashrate: hashrate ?? null, daemon: ifUsable(start.known),
                auxCoin: start.known && (auxCoinOf(start)?.aux_coin ?? null),
                auxDaemon: start.knownAux ?? ifUsable(foundAux) } };
}
