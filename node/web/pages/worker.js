// The page of one worker: its state, hashrate over time, and connections.
import { banDeeds } from '../cards/bans.js';
import { make, rebuild } from '../widgets/dom.js';
import { followActions, makeOutcome } from '../widgets/forms.js';
import { makeHistory } from '../charts/hashrate.js';
import { disconnectDeed, minerColumns, rejectionWords } from './miners.js';
import { fillFigures, fillVerdict, makeCard, makeFigures, makeVerdict, minerLink, showProblem,
         troubleOf } from '../widgets/parts.js';
import { hasRole } from '../data/roles.js';
import { fillPlace, makeTablePlace } from '../widgets/table.js';
import { ago, count, difficulty, duration, hashrate } from '../figures/units.js';
import { hashrateNow, ignoredWords, makeBestReset, makeRemoval, modeWords, removalDeed, stateOf }
    from '../cards/workers.js';

/** @param {string} parameter - "ADDRESS/NAME". @returns {{ address: string, name: string }} */
function worked(parameter) {
    const slash = parameter.indexOf('/');
    return { address: parameter.slice(0, slash), name: parameter.slice(slash + 1) };
}

/** @param {string} parameter */
function pathOf(parameter) {
    const { address, name } = worked(parameter);
    return `workers/${encodeURIComponent(address)}?name=${encodeURIComponent(name)}`;
}

/** @param {string} parameter */
function connectionsOf(parameter) {
    const { address, name } = worked(parameter);
    return `miners?address=${encodeURIComponent(address)}&worker=${encodeURIComponent(name)}`;
}

/**
 * @param {Shown} documents
 * @param {Api['Worker']} worker
 * @param {number} now
 * @returns {Sentence} The status sentence; the node's alarm comes first.
 */
function stateOfWorker(documents, worker, now) {
    const { state_since: since } = worker;
    const { word: state, tone, advice } = stateOf(worker);
    // The alarm about heat may be another miner's, and the banner names that one.
    const trouble = documents.status.verdict?.code === 'device_hot' ? null : troubleOf(documents);
    const words = state.charAt(0).toUpperCase() + state.slice(1);
    const obstacle = documents.miners?.miners.find((each) => each.split_obstacle)?.split_obstacle;
    const mode = worker.is_online ? modeWords(worker) : '';
    const text = [`${words} for ${duration(now - since)}${mode && ` (${mode})`}.`, advice, obstacle,
                  ignoredWords(worker)].filter(Boolean).join(' ');
    return trouble === null ? { tone, text } : { tone: trouble.tone, text: `${trouble.text} ${text}` };
}

/** @param {Api['Worker']} worker @param {number} now @returns {Figure[]} */
function figuresOf(worker, now) {
    const { hashrate_usual: usual, last_share_at: last, best_difficulty: best } = worker;
    return [
        { label: 'Hashrate', value: hashrate(hashrateNow(worker)),
          note: usual === null ? `24 h: ${hashrate(worker.hashrate_24h)}` :
              `usually ${hashrate(usual)}` },
        { label: 'Shares', value: `${count(worker.shares.accepted ?? 0)} accepted`,
          note: rejectionWords(worker) },
        { label: 'Last share', value: last === null ? 'none yet' : ago(last, now),
          note: best === null ? '' : `best share: difficulty ${difficulty(best)}` },
    ];
}

/** @type {Page} */
export const worker = {
    section: '#/miners',
    title: (parameter) => worked(parameter).name || 'Worker without a name',
    documents: (parameter) => ({ worker: pathOf(parameter), miners: connectionsOf(parameter) }),

    make(root, context) {
        const { address, name } = worked(context.parameter);
        const verdict = makeVerdict();
        const figures = makeFigures('At a glance', 'of-three');
        const chart = makeCard('history', 'Hashrate');
        const connections = makeCard('miners', 'Connections');
        const removal = make('p', {});
        const reset = makeBestReset(context, { address, name });
        const outcome = makeOutcome();
        const link = make('a', { href: minerLink(address) }, address);
        root.append(make('p', { class: 'whole-id' }, link), verdict, figures, chart.card,
                    connections.card, reset, removal, outcome);
        const showHistory = makeHistory(chart.body, ['day', 'week']);
        const table = makeTablePlace(connections.body, 'Connections of this worker', minerColumns);
        const onDone = () => context.renew('workers', 'miners');
        followActions(root, outcome, context.csrf, {
            ...banDeeds('miners', onDone), disconnect: disconnectDeed(onDone),
            remove: removalDeed(() => { location.hash = minerLink(address); }) });
        return (documents) => {
            const now = context.now();
            const mayAct = hasRole(context.role(), 'operator');
            showProblem(chart, context.problem(pathOf(context.parameter)));
            const last = documents.worker;
            const isKnown = last !== null;
            verdict.hidden = figures.hidden = chart.body.hidden = connections.card.hidden = !isKnown;
            reset.hidden = !isKnown || !hasRole(context.role(), 'admin');
            if (!isKnown)
                return;
            fillVerdict(verdict, stateOfWorker(documents, last.worker, now));
            fillFigures(figures, figuresOf(last.worker, now));
            showHistory(last.history, last.now, !last.worker.is_online);
            rebuild(removal, mayAct && !last.worker.is_online,
                    (canRemove) => (canRemove ? [makeRemoval(address, name)] : []));
            fillPlace(table, (documents.miners?.miners ?? []).map((each) => ({ ...each, now, mayAct })), {
                key: (each) => each.session, empty: 'Not connected.' });
        };
    },
};
