// Banners above every page: what is wrong and what to do. Red: miners lose work or money. Yellow:
// this can happen soon. Blue: a state that ends by itself. A node without peers gets one calm line.
import { make, rebuild } from './dom.js';
import { makeMessage } from './remedies.js';
import { AUX_MONEY, blocksIn, OWN_MONEY, sentence } from './units.js';

const EPOCH_LEVELS = 6;

/**
 * link: to the place that repairs the problem. steps: of the first payout, how many blocks have been
 * found. isAside: mining is not affected. isLine: only the title is shown until it is unfolded.
 * progress: of a daemon's sync, from 0 to 1.
 * @typedef {{ tone?: Tone, title: string, text: string, link?: Link, steps?: number,
 *     progress?: number, isAside?: boolean, isLine?: boolean }} Banner
 */

/** @type {Record<string, Link>} By the code of the problem. */
const REPAIRS = {
    daemon: { words: 'Change the full node', href: '#/settings/daemon' },
    aux_daemon: { words: 'Change the full node', href: '#/settings/aux-daemon' },
    daemon_behind: { words: 'Read what the node does', href: '#/manual/choice-of-work' },
    aux_daemon_behind: { words: 'Read what the node does', href: '#/manual/choice-of-work' },
    daemon_disagrees: { words: 'Read what the node does', href: '#/manual/choice-of-work' },
    coin_upgrade: { words: 'Read what the node does', href: '#/manual/choice-of-work' },
    no_lender: { words: 'Show the peers', href: '#/peers' },
    aux_no_lender: { words: 'Show the peers', href: '#/peers' },
    proxy: { words: 'Change the proxy', href: '#/settings/proxy' },
    network: { words: 'Change the seeds', href: '#/settings/seeds' },
    solo: { words: 'Change the seeds', href: '#/settings/seeds' },
    upstream: { words: 'Change the fall-back pools', href: '#/settings/fall-back' },
    split: { words: 'Change the fall-back pools', href: '#/settings/fall-back' },
    upstream_rejects: { words: 'Change the fall-back pools', href: '#/settings/fall-back' },
    notify: { words: 'Change the notifications', href: '#/settings/notifications' },
    daemon_refuses: { words: 'Change the full node', href: '#/settings/daemon' },
    aux_daemon_refuses: { words: 'Change the full node', href: '#/settings/aux-daemon' },
};

/** @param {Api['Status']} status @returns {Link | undefined} For the node's own banner. */
function repairOf({ banner, network }) {
    return banner?.code === 'network' && (network?.peers ?? 0) > 0 ?
        { words: 'Show the peers', href: '#/peers' } : REPAIRS[banner?.code ?? ''];
}

/** @param {Api['Status']} status - With a banner. */
function adviceOf({ banner }) {
    return banner?.advice ?? '';
}

/** @type {Banner} */
const LOST = {
    title: 'Connection lost',
    text: 'The node does not respond, so this page shows old data. Check that the node and its ' +
        'machine run. The page reconnects by itself.',
};

/**
 * From the list, because the summary in the status can be a second older.
 * @param {Api['Daemons']['daemons']} daemons - Of one chain.
 */
export function hasReady(daemons) {
    return daemons.some(({ state }) => state === 'ready');
}

/** @param {Api['Borrowing'] | undefined} borrowing - Of one coin. */
export function isBorrowed(borrowing) {
    return borrowing?.state === 'active';
}

const BORROWED = ' The node mines through its peers meanwhile.';

/**
 * The effect on the miners if no daemon is left.
 * @param {Api['Status']} status
 */
function meaningOfLoss({ borrowing, daemons, upstream }) {
    if (isBorrowed(borrowing))
        return BORROWED;
    if (!daemons.has_work)
        return '';
    return upstream !== null ? ' Miners keep their current work until a fall-back pool takes over.' :
        ' Miners keep their current work for up to a minute.';
}

/** @param {Api['Status']} status */
function meaningOfAuxLoss({ aux_borrowing: borrowing, aux_daemons: daemons }) {
    if (isBorrowed(borrowing))
        return BORROWED;
    return daemons?.has_work !== true ? ` Miners earn no ${AUX_MONEY.chain()}.` :
        ' For up to ten minutes, miners work on its last block, which is soon outdated.';
}

/**
 * @param {Api['Daemons']['daemons']} daemons - Of one chain.
 * @param {string} chain
 * @param {string} meaning - What the loss of all means for miners.
 * @param {Link} link
 * @returns {Banner[]}
 */
function daemonAlarms(daemons, chain, meaning, link) {
    const effect = hasReady(daemons) ? ' Another full node supplies the work.' : meaning;
    return daemons.filter((daemon) => ['down', 'wrong chain'].includes(daemon.state))
        .map((daemon) => ({
            ...(effect === BORROWED ? { tone: /** @type {Tone} */ ('warn') } : {}),
            title: `${daemons.length > 1 ? 'A' : 'The'} ${chain} full node ` +
                (daemon.state === 'down' ? 'is not working' : 'is on the wrong chain'),
            text: `${sentence(daemon.error ?? daemon.url)}${effect}`, link }));
}

/**
 * Problems of daemons that still work, if a worse problem takes the node's own banner.
 * @param {Api['Status']} status
 * @returns {Banner[]}
 */
function daemonWarnings({ banner, daemons }) {
    return [
        { code: 'daemon_version', title: 'A full node is too old', text: daemons.warning },
        { code: 'template_size', title: 'Block templates are too large',
          text: daemons.template_size },
        { code: 'daemon_warning', title: 'A full node reports a warning', text: daemons.notice },
    ].flatMap(({ code, title, text }) => (text === null || banner?.code === code ? [] :
        [{ tone: 'warn', title, text: sentence(text) }]));
}

/**
 * A change of the pool's rules, if a worse problem takes the node's own banner.
 * @param {Api['Status']} status
 * @returns {Banner[]}
 */
function ruleAlarms({ banner, network }) {
    const warning = network?.rule_change ?? null;
    return warning === null || banner?.code === 'rule_change' ? [] :
        [{ tone: 'warn', title: 'Update this node', text: sentence(warning) }];
}

/** @param {Api['Status']} status */
function listedProblems(status) {
    return [...status.block_problems, ...status.device_problems];
}

/**
 * Blocks that a daemon has refused, and devices that cannot work. No other problem may hide them.
 * @param {Api['Status']} status
 * @returns {Banner[]}
 */
function listedAlarms(status) {
    return listedProblems(status).map(({ code, level, text, advice }) => {
        const [title, ...rest] = text.split(/(?<=\.) /);
        return { tone: level === 'error' ? 'bad' : 'warn', title, text: [...rest, advice].join(' '),
                 link: /block_(rejected|lost)$/.test(code) ?
                     { words: 'Show the blocks', href: '#/blocks' } : REPAIRS[code] };
    });
}

/** @param {Api['Status']} status @param {Api['Daemons']} daemons */
function isStarting(status, daemons) {
    return status.job === null && daemons.daemons.some((daemon) => daemon.state === 'checking');
}

/**
 * Whether the node's own banner gives the reason why miners are not served.
 * @param {Api['Status']} status
 * @returns {boolean}
 */
function isAboutPause({ banner, stratum }) {
    return stratum.is_paused && banner?.is_pause_cause === true;
}

/** @param {Api['Status']} status @returns {Banner} */
function pauseAlarm(status) {
    const { banner, stratum } = status;
    const isOwn = isAboutPause(status) && banner?.advice !== stratum.pause_effect;
    const reason = isAboutPause(status) ? banner?.text : sentence(stratum.pause_reason ?? '');
    const sentences = [reason, isOwn ? adviceOf(status) : '', stratum.pause_effect];
    return { tone: stratum.is_drained ? 'warn' : 'bad', title: 'Miners get no work',
             text: sentences.filter(Boolean).join(' '), link: isOwn ? repairOf(status) : undefined };
}

/**
 * Whether the node mines without peers and nothing is wrong with its settings. Every node of a
 * young pool begins like this. A seed that fails is a problem that the operator can solve.
 * @param {Api['Status']} status
 */
export function isAlone({ banner, job, network, proxy, stratum, upstream }) {
    return proxy?.is_up !== false && network?.peers === 0 && job !== null &&
        (job.is_alone || network.is_first) && !stratum.is_paused && !upstream?.is_away &&
        !banner?.is_about_seeds && banner?.code !== 'daemon_disagrees';
}

/** @param {Api['Status']} status @returns {boolean} Whether the node's own banner is about that. */
function isAboutAlone(status) {
    return isAlone(status) && ['network', 'solo'].includes(status.banner?.code ?? '');
}

/**
 * The banner of the status document, unless another banner covers the same problem.
 * @param {Api['Status']} status
 * @param {boolean} hasDaemonAlarm
 * @param {boolean} hasAuxAlarm
 * @returns {Banner[]}
 */
function ownBanner(status, hasDaemonAlarm, hasAuxAlarm) {
    const { banner, daemons, job, upstream } = status;
    // Only the node's own banner says that miners work for a fall-back pool, or solo.
    const isElsewhere = Boolean(upstream?.pool || job?.is_alone);
    if (banner === null || isAboutPause(status) || isAboutAlone(status) ||
        /borrowing$|no_lender$/.test(banner.code) || (banner.code === 'aux_daemon' && hasAuxAlarm) ||
        listedProblems(status).some(({ code }) => code === banner.code) ||
        (banner.code === 'daemon' && !isElsewhere && daemons.ready === 0 && hasDaemonAlarm))
        return [];
    return [{ tone: banner.level === 'error' ? 'bad' : 'warn', title: banner.text,
              text: adviceOf(status), link: repairOf(status), isAside: banner.code === 'notify' }];
}

/**
 * @param {Api['Status']} status
 * @param {Api['Borrowing']['state']} state
 * @returns {Banner[]} For each coin.
 */
function borrowingBanners({ borrowing, aux_borrowing: aux }, state) {
    return [borrowing, aux].flatMap((one) => {
        if (one?.state !== state)
            return [];
        const [title, ...rest] = (one.text ?? '').split(/(?<=\.) /);
        return [{ title, text: [...rest, one.advice].join(' '),
                  ...(one.wanted_height > 0 ? { progress: one.daemon_height / one.wanted_height } : {}) }];
    });
}

/**
 * The worst alarm first; none before both documents have arrived.
 * @param {{ isLost: boolean, status: Known['status'], daemons: Known['daemons'] }} state
 * @returns {Banner[]}
 */
export function alarmsOf({ isLost, status, daemons }) {
    if (isLost)
        return [LOST];
    if (status === null || daemons === null ||
        (status.banner === null && isStarting(status, daemons)))
        return [];
    const lost = daemonAlarms(daemons.daemons, OWN_MONEY.chain(), meaningOfLoss(status),
                              REPAIRS.daemon);
    const auxLost = daemonAlarms(daemons.aux_daemons ?? [], AUX_MONEY.chain(),
                                 meaningOfAuxLoss(status), REPAIRS.aux_daemon);
    const listed = listedAlarms(status);
    return [...(status.stratum.is_paused ? [pauseAlarm(status)] : []),
            ...listed.filter(({ tone }) => tone === 'bad'),
            ...ownBanner(status, lost.length > 0, auxLost.length > 0), ...lost, ...auxLost,
            ...borrowingBanners(status, 'seeking'),
            ...listed.filter(({ tone }) => tone !== 'bad'), ...ruleAlarms(status),
            ...daemonWarnings(status)];
}

/**
 * How many of the six levels since the first link have passed.
 * @param {number} left - In blocks.
 */
function levelsCome(left) {
    return left < 0 ? 0 : Math.max(0, EPOCH_LEVELS - Math.ceil(left / blocksIn(1)));
}

/** @type {Banner} */
const CLOSED = {
    tone: 'info', title: 'Sign in to see this node',
    text: '', link: { words: 'Sign in', href: '#/settings' },
};

/** @param {Api['Status']} status - Of a node that is alone. @returns {Banner} */
function aloneLine(status) {
    const { banner, job, network, proxy, tip } = status;
    const hasCause = isAboutAlone(status) && banner?.code === 'network';
    const cause = hasCause ? [sentence(network?.problem ?? ''), adviceOf(status)] : [];
    if (job?.is_alone)
        return { tone: 'info', isLine: true, title: 'Solo mining until another node is found',
                 text: [job.explanation, ...cause].join(' '), link: repairOf(status) };
    return { tone: 'info', isLine: true, title: 'First node of a new pool',
             text: [proxy === null ? 'Other nodes need your invitation to join.' :
                 'Behind its proxy, no other node can join.',
                    tip.height === 0 ? job?.explanation : '', ...cause].join(' '),
             link: proxy === null ? { words: 'Show the invitation', href: '#/peers' } : undefined };
}

/**
 * Explains why the next block pays only the miner that finds it.
 * @param {NonNullable<Api['Status']['job']>} job
 * @param {Api['Status']['tip']} tip
 * @returns {Banner[]}
 */
function payoutNotices(job, tip) {
    if (job.is_alone)
        return [{ tone: 'info', isLine: true, title: 'Solo mining', text: job.explanation }];
    if (job.is_detached)
        return [{ tone: 'info', title: tip.height === 0 ? 'New pool' : 'Work is not recorded',
                  text: job.explanation }];
    return job.is_solo ? [{ tone: 'info', title: 'New pool', text: job.explanation,
                            steps: levelsCome(job.solo_blocks_left ?? 0) }] : [];
}

/**
 * @param {{ isLost: boolean, isClosed: boolean, status: Known['status'], daemons:
 *     Known['daemons'] }} state
 * @returns {Banner[]}
 */
export function noticesOf({ isLost, isClosed, status, daemons }) {
    if (isClosed && !isLost)
        return [CLOSED];
    if (isLost || status === null || daemons === null)
        return [];
    const { job, tip } = status;
    if (job === null)
        return isStarting(status, daemons) ? [{
            tone: 'info', title: 'Starting',
            text: 'Waiting for the first block template from the full node.' }] : [];
    if (isAlone(status) && (job.is_alone || tip.height === 0))
        return [aloneLine(status)];
    return [...(isAboutAlone(status) ? [aloneLine(status)] : []), ...payoutNotices(job, tip)];
}

/**
 * Missing daemons that raise no alarm: the node borrows instead, or lacks the second coin, which is
 * most of a scrypt miner's income.
 * @param {Known['status']} status
 * @returns {Banner[]}
 */
export function coinNoticesOf(status) {
    if (status === null)
        return [];
    if (status.aux_borrowing?.state === 'off' && status.aux_daemons === undefined)
        return [{ tone: 'info', title: `Miners earn no ${AUX_MONEY.chain()} here`, text: '',
                  link: { words: 'Add its full node', href: '#/settings/aux-daemon' } }];
    // The first one explains borrowing for both coins.
    const [first, second] = borrowingBanners(status, 'active');
    return [first, second && { ...second, text: status.aux_borrowing?.advice ?? '' }]
        .flatMap((banner) => (banner ? [{ ...banner, tone: 'info' }] : []));
}

/** @param {number} come */
function makeSteps(come) {
    const steps = Array.from({ length: EPOCH_LEVELS }, (_, i) =>
        make('span', { class: i < come ? 'step is-done' : 'step' }));
    return make('span', { class: 'steps', role: 'img',
                          'aria-label': `${blocksIn(come)} of ${blocksIn(EPOCH_LEVELS)} blocks` },
                ...steps);
}

/** @param {Banner} banner */
function makeBanner(banner) {
    const element = make(banner.isLine ? 'details' : 'div',
        { class: 'banner', 'data-tone': banner.tone ?? 'bad' },
        make(banner.isLine ? 'summary' : 'strong', {}, banner.title.replace(/\.$/, '')), ' ',
        make('span', {}, ...makeMessage(banner.text.trim())));
    if (banner.link !== undefined)
        element.append(' ', make('a', { href: banner.link.href }, banner.link.words));
    if (banner.steps !== undefined)
        element.append(makeSteps(banner.steps));
    if (banner.progress !== undefined)
        element.append(make('progress', { value: String(banner.progress),
                                          'aria-label': 'Blocks that the full node has' }));
    return element;
}

/** @param {HTMLElement} place @param {Banner[]} banners */
export function showBanners(place, banners) {
    rebuild(place, banners, (all) => all.map(makeBanner));
}
