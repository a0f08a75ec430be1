// "Node details": a row for each part of the node. The card is one line while all is well, and
// unfolds when an alert begins, unless a banner already says that all work has stopped.
import { isStarting, verdictOf } from '../frame/banners.js';
import { fillFacts, makeFacts, makeFold, troubleOf } from '../widgets/parts.js';
import { ago, AUX_MONEY, bytes, count, counted, duration, hashrate, latency, OWN_MONEY, percent,
         sentence, since } from '../figures/units.js';

const SLOW_MS = 200; // response time of a daemon worth showing
const REFUSED_S = 180; // a refused device tries again sooner than this
const UNKNOWN_MAX = 0.05; // two blocks in quick succession make some tips unknown

/** @typedef {Api['Daemons']['daemons'][number]} Daemon */

/** @type {Record<Api['Status']['choice']['supply'], string>} */
const SUPPLY_WORDS = { own: 'jobs of this node', fall_back_first: 'a fall-back pool first',
                       fall_back: 'a fall-back pool', none: 'no work' };

/** @type {Record<Daemon['state'], [Tone, string]>} */
const DAEMON_WORDS = {
    ready: ['ok', 'ready'],
    checking: ['idle', 'connecting'],
    syncing: ['warn', 'still syncing with its network'],
    'wrong chain': ['bad', 'on the wrong chain'],
    down: ['bad', 'not working'],
};

/** @param {Api['Borrowing'] | undefined} borrowing - Of one coin. */
function isBorrowed(borrowing) {
    return borrowing?.state === 'active';
}

/**
 * @param {Api['Status']} status
 * @param {boolean} isAux
 * @returns {Fact | null} Null unless the daemon of that coin is behind.
 */
function behindRow({ choice, upstream }, isAux) {
    if (!(isAux ? choice.is_aux_behind : choice.is_behind))
        return null;
    const isReplaced = (isAux ? choice.aux_source : choice.source) === 'peers' ||
        (upstream?.pool && (isAux ? choice.merged_supply : choice.supply) !== 'own');
    return { label: '', tone: isReplaced ? 'warn' : 'bad', words: 'behind: no new blocks arrive',
             href: '#/manual/choice-of-work?at=a-full-node-that-is-behind' };
}

/**
 * This row never warns, because the rows of the causes do.
 * @param {Api['Status']} status
 * @returns {Fact}
 */
function choiceRow({ choice: { code, reason, supply } }) {
    const tone = ['daemon', 'borrowing'].includes(code) ? 'ok' : 'idle';
    return { label: 'Choice of work', tone, words: SUPPLY_WORDS[supply], note: reason };
}

/**
 * @param {Daemon} daemon
 * @param {string} label
 * @param {Api['Borrowing'] | undefined} borrowing - Of its coin.
 * @param {Fact | null} behind - The row for the daemon in use, if it gets no new blocks.
 * @returns {Fact}
 */
function daemonRow(daemon, label, borrowing, behind) {
    const name = daemon.url || 'It'; // visitors get no URL
    if (behind !== null && daemon.is_active && daemon.state === 'ready')
        return { ...behind, label, note: `${name} is at block ${count(daemon.height)}` };
    if (isBorrowed(borrowing) && daemon.state === 'syncing')
        return { label, tone: 'idle', words: DAEMON_WORDS.syncing[1],
                 note: `${name} is at block ${count(daemon.height)}` };
    const [tone, words] = DAEMON_WORDS[daemon.state] ?? ['warn', daemon.state];
    const took = daemon.latency_ms < SLOW_MS ? '' : `, after ${latency(daemon.latency_ms)}`;
    const answered = daemon.answered_ms_ago < 0 ? 'has not answered yet' :
        `last answered ${since(daemon.answered_ms_ago)}${took}`;
    const isInUse = daemon.is_active && tone === 'ok';
    const isMild = tone === 'ok' ? daemon.warning !== null : tone === 'bad' && isBorrowed(borrowing);
    return { label, tone: isMild ? 'warn' : tone,
             words: isInUse ? `${words}, in use` : words, note: `${name} ${answered}`,
             problem: daemon.error ?? daemon.warning ?? '' };
}

/** @param {string} label @param {Api['Borrowing']} borrowing @returns {Fact} */
function borrowedRow(label, { source, lender, template_age_ms: ageMs }) {
    if (source === 'none')
        return { label, tone: 'bad', words: 'no new template from a full node or a peer' };
    if (source === 'empty')
        return { label, tone: 'ok', words: 'empty blocks', note: 'without fees, until a full node works' };
    return { label, tone: 'ok', words: 'borrowed template of a trusted lender',
             note: `received ${since(ageMs)}${lender === null ? '' : ` from ${lender}`}` };
}

/** @param {Api['Status']} status @param {Daemon[]} all @param {Fact | null} behind @returns {Fact} */
function templateRow({ borrowing, daemons, job }, all, behind) {
    if (borrowing.text !== null)
        return borrowedRow('Work of this pool', borrowing);
    if (!daemons.has_work && job === null && all.some(({ state }) => state === 'checking'))
        return { label: 'Work of this pool', tone: 'idle', words: 'none yet' };
    if (!daemons.has_work)
        return { label: 'Work of this pool', tone: 'bad', words: 'none that is current' };
    const block = `${OWN_MONEY.chain()} block ${count(daemons.template_height)}`;
    return { label: 'Work of this pool', tone: daemons.is_failing ? 'bad' : behind?.tone ?? 'ok',
             words: daemons.is_failing || behind ? `outdated, ${block}` : block,
             note: `received ${since(daemons.template_age_ms)}, checked ` +
                   `${since(daemons.confirmed_ms_ago)}` };
}

/**
 * @param {Api['SelfCheck'] | undefined} check
 * @param {string} chain
 * @param {number} now
 * @returns {Fact[]} A fact, if the node mines that chain.
 */
function selfCheckRows(check, chain, now) {
    if (check === undefined)
        return [];
    const label = `${chain} self-check`;
    const { state, product, reason } = check;
    if (state === 'not_yet')
        return [{ label, tone: 'idle', words: 'not yet',
                  note: reason === null ?
                      `${product} checks the first work within a minute` :
                      `the last try had no result (${reason})` }];
    if (state === 'unsupported')
        return [{ label, tone: 'idle', words: 'not checked',
                  note: `this ${product} has no proposal mode (${reason ?? ''})` }];
    const maker = state === 'refused' && check.user !== null ? 'a miner' : 'this node';
    const note = `${product} checked a block of ${maker} ${ago(check.checked_at ?? now, now)}`;
    if (state === 'valid')
        return [{ label, tone: 'ok', words: `valid, ${counted(check.payouts, 'payout')}`, note }];
    return [{ label, note, problem: reason ?? '', tone: state === 'refused' ? 'warn' : 'bad',
              words: state === 'refused' ? 'refused' : 'refused, work stopped' }];
}

/** @type {{ state: 'away' | 'silent' | 'low', label: string, note: string }[]} */
const TROUBLED = [
    { state: 'away', label: 'Away',
      note: 'disconnected in the last 3 days: stopped, or mining elsewhere' },
    { state: 'silent', label: 'Silent', note: 'connected without shares: hung, or a backup' },
    { state: 'low', label: 'Low', note: 'below half of their usual hashrate' },
];

/** @param {Shown} documents @returns {Fact[]} A fact for each state of workers with a problem. */
function troubledRows({ workers }) {
    return TROUBLED.flatMap(({ state, label, note }) => {
        const total = workers?.[`workers_${state}`] ?? 0;
        return total === 0 ? [] : [{ label, tone: 'warn', note, words: counted(total, 'worker'),
                                     href: `#/miners?state=${state}` }];
    });
}

/** @param {Shown} documents @returns {Fact[]} */
function refusedRows({ miners, status }) {
    const refused = (miners?.refused ?? [])
        .filter(({ at, is_overridden: isTried }) => status.now - at < REFUSED_S && !isTried);
    return refused.length === 0 ? [] : [{ label: 'Refused', tone: 'warn', href: '#/miners',
        words: counted(refused.length, 'miner'), note: sentence(refused[0].reason) }];
}

/** @param {Api['Status']} status @returns {Fact} */
function workRow({ stratum }) {
    if (stratum.is_paused)
        return { label: 'Miners', tone: 'bad', words: 'get no work',
                 note: stratum.pause_reason ?? '' };
    if (stratum.sessions_authorized === 0)
        return { label: 'Miners', tone: 'idle', words: 'none connected',
                 note: 'ready for connections' };
    const { accepted } = stratum.shares;
    const all = Object.values(stratum.shares).reduce((sum, number) => sum + number, 0);
    return { label: 'Miners', tone: 'ok',
             words: `${count(stratum.sessions_authorized)} connected`,
             note: `${counted(accepted, 'share')} accepted, ${count(all - accepted)} rejected ` +
                   'since the node started' };
}

/** @param {Api['Status']} status @returns {Fact[]} Both parts of a split, if there is one. */
function splitRows({ upstream, stratum }) {
    if (upstream === null || upstream.split_percent === 0)
        return [];
    const { split_percent: part, hashrate_1h: there } = upstream;
    return [{ label: 'Split', tone: upstream.pool === null || upstream.is_away ? 'idle' : 'ok',
              words: `${count(100 - part)} % here, ${count(part)} % fall-back pool`,
              note: `1 h: ${hashrate(Math.max(stratum.hashrate_1h - there, 0))} here, ` +
                    `${hashrate(there)} there` }];
}

/**
 * A pool's last failure matters only while miners need a fall-back pool.
 * @param {Api['Status']} status
 * @returns {Fact[]} A fact for each fall-back pool that is in use, fails, or has answered shares.
 */
function fallBackRows({ upstream }) {
    const isNeeded = upstream !== null && (upstream.is_away || upstream.split_percent > 0);
    return (upstream?.pools ?? []).flatMap((pool) => {
        const { url, is_in_use: isInUse, shares_accepted: accepted, shares_rejected: rejected } = pool;
        const problem = isNeeded && !isInUse ? pool.problem ?? '' : '';
        if (!isInUse && problem === '' && accepted + rejected === 0)
            return [];
        const user = pool.user === '{address}.{worker}' ? 'each miner’s own address' : pool.user;
        return [{ label: 'Fall-back pool', tone: problem !== '' ? 'warn' : isInUse ? 'ok' : 'idle',
                  words: problem !== '' ? 'not working' : isInUse ? 'in use' : 'not in use', problem,
                  note: `${url}: ${counted(accepted, 'share')} accepted, ${count(rejected)} rejected` +
                        (user ? `; login: ${user}` : '') }];
    });
}

/** @param {Api['Status']} status @param {number} now @returns {Fact} */
function recordRow({ tip, job, network }, now) {
    const label = 'Record of work';
    if (tip.height === 0)
        return { label, tone: 'idle',
                 words: job?.is_alone && !network?.may_mint ? 'empty until another node is found' :
                     'empty: the pool is new' };
    return { label, tone: job?.is_detached ? 'idle' : 'ok', words: `updated ${ago(tip.time, now)}`,
             href: '#/chain' };
}

/**
 * Work on an auxiliary tip that the own daemon does not have finds no blocks that count.
 * @param {Api['Status']} status
 * @param {Daemon[]} all - Of that chain.
 * @param {Fact | null} behind
 * @returns {Fact[]} A fact, if the pool has an auxiliary chain.
 */
function auxRows({ aux_tips: tips, aux_daemons: daemons, aux_borrowing: borrowing }, all, behind) {
    const label = AUX_MONEY.chain();
    const href = '#/settings/aux-daemon';
    if (tips === undefined)
        return [];
    if (borrowing !== undefined && borrowing.text !== null)
        return [borrowedRow(label, borrowing)];
    if (daemons === undefined)
        return [{ label, tone: 'idle', words: 'not mined: add its full node', href }];
    if (all.every(({ state }) => state !== 'ready') && all.some(({ state }) => state !== 'checking'))
        return [{ label, tone: 'bad', words: 'no full node is ready', href }];
    if (!daemons.has_work)
        return [{ label, tone: 'idle', words: 'no work yet' }];
    if (behind !== null)
        return [{ ...behind, label }];
    // Unknown tips are no evidence against this daemon: those of other nodes may be stale.
    return [tips.unknown <= UNKNOWN_MAX ? { label, tone: 'ok', words: 'in sync' } :
        { label, tone: 'idle', words: 'other nodes mine on other blocks',
          note: `${percent(tips.unknown)} of the pool’s work; their full nodes may be behind` }];
}

/** @type {Record<string, string>} */
const SYNC_WORDS = { alone: 'no node to sync with', done: 'synced with the pool' };

/** @param {NonNullable<Api['Status']['network']>} network */
function syncWords({ sync, peers, catching_up: progress }) {
    if (progress !== null) {
        const left = progress.remaining_s === null ? '' :
            `, about ${duration(progress.remaining_s)} left`;
        return `catching up: ${progress.done_percent} % done${left}`;
    }
    if (sync === 'done' && peers === 0)
        return 'synced until the last one disconnected';
    return SYNC_WORDS[sync] ?? `syncing: ${sync}`;
}

/** @param {Api['Status']} status @returns {Fact} */
function networkRow({ network }) {
    if (network === null)
        return { label: 'Other nodes', tone: 'idle', words: 'turned off' };
    const tone = network.problem ? 'warn' : network.peers > 0 ? 'ok' : 'idle';
    return { label: 'Other nodes', tone, words: network.peers === 0 ? 'none connected' :
        `${counted(network.peers, 'node')} connected`, note: syncWords(network) };
}

/** @param {Api['Status']} status @returns {Fact[]} */
function proxyRows({ proxy }) {
    return proxy === null ? [] : [{ label: 'Proxy', tone: proxy.is_up ? 'ok' : 'bad',
                                    words: proxy.is_up ? 'in use' : 'not usable',
                                    note: proxy.problem ?? 'hides the IP address of this node' }];
}

/** @param {Api['Status']} status @returns {Fact} */
function diskRow({ store }) {
    const isHealthy = store.health === 'healthy';
    const waiting = store.pending_bytes > 0 ? `saving ${bytes(store.pending_bytes)}` :
        'all data saved';
    return { label: 'Disk', tone: isHealthy ? 'ok' : 'bad',
             words: isHealthy ? 'healthy' : store.health.replaceAll('_', ' '), note: waiting,
             problem: store.problem ?? '' };
}

/** @param {Shown} documents @param {number} now @returns {Fact[]} */
function rowsOf(documents, now) {
    const { status, daemons } = documents;
    const all = daemons?.daemons ?? [];
    const aux = daemons?.aux_daemons ?? [];
    const behind = behindRow(status, false), auxBehind = behindRow(status, true);
    const trouble = troubleOf(documents);
    const isCalm = trouble === null && (isStarting(status) || status.checklist?.length > 0);
    /** What a new or starting node still lacks is no fault. @param {Fact} row @returns {Fact} */
    const awaited = (row) => (isCalm && row.tone !== 'ok' ? { ...row, tone: 'idle', problem: '' } : row);
    /** Only the node knows whether a fault loses money. @param {Fact} row @returns {Fact} */
    const judged = (row) => (row.tone === 'bad' && trouble?.tone !== 'bad' ? { ...row, tone: 'warn' } : row);
    /** Guests and idle backups are no fault. @param {Fact} row @returns {Fact} */
    const owned = (row) => (['warn', 'bad'].includes(verdictOf(status).tone) ? row : { ...row, tone: 'idle' });
    // Without any work, the row of the miners says so, and why.
    const isIdle = status.stratum.is_paused && status.choice.supply === 'none';
    const sources = [
        ...all.map((daemon) =>
            daemonRow(daemon, `${OWN_MONEY.chain()} full node`, status.borrowing, behind)),
        ...aux.map((daemon) =>
            daemonRow(daemon, `${AUX_MONEY.chain()} full node`, status.aux_borrowing, auxBehind)),
        ...(isIdle ? [] : [choiceRow(status), templateRow(status, all, behind)]),
        ...auxRows(status, aux, auxBehind)];
    return [...sources.map(awaited),
            ...selfCheckRows(status.borrowing.text === null ? status.self_check : undefined,
                             OWN_MONEY.chain(), now),
            ...selfCheckRows(status.aux_self_check, AUX_MONEY.chain(), now), awaited(workRow(status)),
            ...splitRows(status), ...fallBackRows(status),
            ...troubledRows(documents).map(owned), ...refusedRows(documents).map(owned),
            recordRow(status, now), ...proxyRows(status), awaited(networkRow(status)),
            diskRow(status)].map(judged);
}

export function makeHealth() {
    const fold = makeFold('health', 'Node details');
    const facts = makeFacts();
    fold.body.append(facts);
    let wasWell = true;
    /** @param {Shown} documents @param {number} now */
    const show = (documents, now) => {
        fillFacts(facts, rowsOf(documents, now));
        const isWell = troubleOf(documents) === null;
        if (documents.status.stratum.is_paused && !isWell)
            return;
        if (wasWell !== isWell) // only on a change, so that the reader's own choice stays
            fold.card.open = wasWell;
        wasWell = isWell;
    };
    return { card: fold.card, show };
}
