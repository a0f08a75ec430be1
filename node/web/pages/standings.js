// Leaders, teams and milestones, computed from the share-chain.
import { make } from '../widgets/dom.js';
import { fillPager, makePager, pathAt } from '../widgets/pager.js';
import { makeCard, makeChoice, makePair, markChoice, minerLink, setTitle, shareLink,
         showProblem }
    from '../widgets/parts.js';
import { fillPlace, makeTablePlace } from '../widgets/table.js';
import { ago, count, counted, difficulty, hashrate, OWN_MONEY, percent } from '../figures/units.js';

const KINDS = [['hashrate', 'Hashrate'], ['best_share', 'Best share'], ['streak', 'Streak'],
               ['blocks', 'Blocks']];
const PERIODS = [['day', 'Day'], ['week', 'Week'], ['all', 'All time']];

/** @typedef {Api['Standings']['standings'][number] & { kind: string, period: string }} Leader */

// The selected list, stored in the page address: "hashrate/day" or "hashrate/day/team".

/** @param {string} parameter */
function chosenOf(parameter) {
    const [kind, period, team = ''] = parameter.split('/');
    return { team, kind: KINDS.some(([name]) => name === kind) ? kind : 'hashrate',
             period: PERIODS.some(([name]) => name === period) ? period : 'day' };
}

/** @param {string} parameter @param {URLSearchParams} places */
function pathsOf(parameter, places) {
    const { kind, period, team } = chosenOf(parameter);
    const filter = team === '' ? '' : `&team=${encodeURIComponent(team)}`;
    return { standings: pathAt(`standings?limit=25&kind=${kind}&period=${period}${filter}`, places,
                               'leaders'),
             milestones: pathAt('milestones?limit=10', places, 'milestones'),
             teams: pathAt(`teams?limit=10&period=${period}`, places, 'teams') };
}

/** @param {Leader} row @returns {Cell} */
function valueCell(row) {
    switch (row.kind) {
    case 'hashrate': return { main: hashrate(row.hashrate), note: percent(row.part) };
    case 'best_share': return { main: difficulty(row.best_difficulty ?? 0) };
    case 'streak': return { main: counted(row.period === 'all' ? row.streak_longest_days :
        row.streak_days, 'day') };
    default: return { main: counted(row.blocks, `${OWN_MONEY.chain()} block`),
                      note: 'including any lost ones' };
    }
}

/** @type {Column<Leader>[]} */
const leaderColumns = [
    { label: 'Place', kind: 'number', cell: (row) => ({ main: count(row.place) }) },
    { label: 'Address', kind: 'wide', cell: (row) => ({
        mainId: row.address ?? row.script, href: minerLink(row.address) }) },
    { label: 'Team', kind: 'text', isMinor: true, cell: (row) => ({ main: row.team || 'none' }) },
    { label: 'Value', kind: 'number', cell: valueCell },
];

/** @type {Column<Api['Teams']['teams'][number] & { list: string }>[]} */
const teamColumns = [
    { label: 'Team', kind: 'text', cell: (team) => ({
        main: team.name, href: `#/standings/${team.list}/${encodeURIComponent(team.name)}` }) },
    { label: 'Members', kind: 'number', isMinor: true, cell: (team) => ({
        main: count(team.members_count) }) },
    { label: 'Share of the work', kind: 'number', cell: (team) => ({
        main: percent(team.part), bar: team.part, note: hashrate(team.hashrate) }) },
];

/** @type {Column<Api['Milestones']['milestones'][number] & Now>[]} */
const milestoneColumns = [
    { label: 'Milestone', kind: 'text', cell: (milestone) => ({
        main: milestone.text,
        href: milestone.share === null ? undefined : shareLink(milestone.share) }) },
    { label: 'Miner', kind: 'wide', cell: (milestone) => ({
        mainId: milestone.address ?? milestone.script, href: minerLink(milestone.address) }) },
    { label: 'Reached', kind: 'text', isMinor: true, cell: (milestone) => ({
        main: ago(milestone.at, milestone.now), time: milestone.at }) },
];

/** @type {Page} */
export const standings = {
    section: '#/standings',
    keepsOpen: true,
    title: () => 'Standings',
    documents: (parameter, known, places) => pathsOf(parameter, places),

    make(root, context) {
        const leaders = makeCard('leaders', 'Leaders', 'Computed from the share-chain: every ' +
            'node shows the same list.');
        const teams = makeCard('teams', 'Teams', 'To join a team, add its name to the worker in ' +
            'your miner’s user name: “address.worker@team”.');
        const milestones = makeCard('milestones', 'Newest milestones');
        const kinds = makeChoice('Rank by', KINDS);
        const periods = makeChoice('Period', PERIODS);
        const place = make('div', {});
        const everybody = make('a', {}, 'All miners');
        leaders.body.append(make('div', { class: 'choices-row' }, kinds, periods, everybody),
                            place);
        const others = make('div', { class: 'stack' }, teams.card, milestones.card);
        root.append(makePair(leaders, { card: others }));
        const tables = {
            leaders: makeTablePlace(place, 'Leaders', leaderColumns),
            teams: makeTablePlace(teams.body, 'Teams', teamColumns),
            milestones: makeTablePlace(milestones.body, 'Milestones', milestoneColumns),
        };
        const pagers = {
            leaders: makePager(place, 'leaders', 'Pages of leaders'),
            teams: makePager(teams.body, 'teams', 'Pages of teams'),
            milestones: makePager(milestones.body, 'milestones', 'Pages of milestones'),
        };
        return (documents) => {
            const now = context.now();
            const { kind, period, team } = chosenOf(context.parameter);
            const end = team === '' ? '' : `/${encodeURIComponent(team)}`;
            markChoice(kinds, kind, (name) => `#/standings/${name}/${period}${end}`);
            markChoice(periods, period, (name) => `#/standings/${kind}/${name}${end}`);
            setTitle(leaders, team === '' ? 'Leaders' :
                `Leaders of the team ${team}`);
            everybody.hidden = team === '';
            everybody.setAttribute('href', `#/standings/${kind}/${period}`);
            const paths = pathsOf(context.parameter, context.places);
            showProblem(leaders, context.problem(paths.standings));
            showProblem(teams, context.problem(paths.teams));
            showProblem(milestones, context.problem(paths.milestones));
            if (documents.standings !== null) {
                fillPlace(tables.leaders, documents.standings.standings.map((row) => ({
                    ...row, kind, period })), {
                    key: (row) => row.script, empty: `No ${kind === 'blocks' ?
                        `${OWN_MONEY.chain()} block` : 'work'} in this period.` });
                fillPager(pagers.leaders, context.places, documents.standings.next);
            }
            if (documents.teams !== null) {
                fillPlace(tables.teams, documents.teams.teams.map((row) => ({
                    ...row, list: `${kind}/${period}` })), {
                    key: ({ name }) => name, empty: 'No teams yet.' });
                fillPager(pagers.teams, context.places, documents.teams.next);
            }
            if (documents.milestones !== null) {
                fillPlace(tables.milestones, documents.milestones.milestones.map((row) => ({
                    ...row, now })), { key: (row) => row.number, empty: 'None yet.' });
                fillPager(pagers.milestones, context.places, documents.milestones.next);
            }
        };
    },
};
