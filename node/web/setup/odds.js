// How often a pool finds a block, shown by the first start before the pool is joined or created.
import { make, rebuild } from '../widgets/dom.js';
import { average, count, hashrate as rate, percent } from '../figures/units.js';

const MONTH_S = 2629800;
const YEAR_S = 12 * MONTH_S;

/** @typedef {{ block_work: number, block_work_height: number, is_syncing: boolean }} Difficulty */
/**
 * auxCoin: the name of the pool's second coin; null: it has none.
 * @typedef {{ isNew: boolean, hashrate: number | null, daemon: Difficulty | null,
 *     auxCoin: string | null, auxDaemon: Difficulty | null }} Facts
 */
/** @typedef {{ tone: Tone, title: string, text: string, note?: string }} Odds */

/** @param {number} seconds - Between two blocks. */
function chanceWords(seconds) {
    return seconds < YEAR_S ? '' :
        ` The chance of a block within a year is ${percent(-Math.expm1(-YEAR_S / seconds))}.`;
}

/** @param {number} seconds @param {string} monthly - The hashrate for a block a month. */
function oddsOfNew(seconds, monthly) {
    const title = `This pool finds one block in ${average(seconds)}, on average`;
    if (seconds <= MONTH_S)
        return { tone: /** @type {Tone} */ ('info'), title, text: 'Only these blocks pay its miners.' };
    return { tone: /** @type {Tone} */ ('warn'), title,
             text: 'That is as good as solo mining: nothing is paid until a block is found.' +
                 `${chanceWords(seconds)} One block a month needs ${monthly}. Join a larger pool ` +
                 'for more regular payments.' };
}

/** @param {number | null} seconds - For the own miners alone. @param {string} monthly */
function oddsOfJoined(seconds, monthly) {
    const isRare = seconds !== null && seconds > MONTH_S;
    const alone = seconds === null ? '' :
        `With your miners alone, it finds one block in ${average(seconds)}` +
        (isRare ? `: as good as solo mining.${chanceWords(seconds)} ` : '. ');
    return { tone: /** @type {Tone} */ (isRare ? 'warn' : 'info'),
             title: 'The hashrate of this pool is known only after joining',
             text: `${alone}A pool pays only when it finds a block, and one block a month needs ` +
                 `${monthly}. More miners make payments more frequent and smaller.` };
}

/** The difficulty of a daemon that still downloads its chain is too low. @param {Facts} facts */
function auxWords({ isNew, hashrate, auxCoin, auxDaemon }) {
    if (auxCoin === null)
        return '';
    if (auxDaemon === null || auxDaemon.block_work === 0 || auxDaemon.is_syncing || hashrate === null)
        return ` Blocks of ${auxCoin} come on top, once its full node is connected and synced.`;
    return ` On top of that, ${isNew ? 'the pool finds' : 'your miners alone find'} one block of ` +
        `${auxCoin} in ${average(auxDaemon.block_work / hashrate)}.`;
}

/** @param {Facts} facts @returns {Odds | null} */
function oddsOf(facts) {
    const { isNew, hashrate, daemon } = facts;
    if (daemon === null || daemon.block_work === 0)
        return hashrate === null ? null : { tone: 'info', title: 'The time between blocks is unknown',
            text: 'It follows from the difficulty, which your full node has not reported yet.' };
    const seconds = hashrate === null ? null : daemon.block_work / hashrate;
    const monthly = rate(Math.max(1, daemon.block_work / MONTH_S));
    if (isNew && seconds === null)
        return null;
    const odds = isNew && seconds !== null ? oddsOfNew(seconds, monthly) :
        oddsOfJoined(seconds, monthly);
    return { ...odds, text: odds.text + auxWords(facts),
             note: daemon.is_syncing ? `At the difficulty of block ${count(daemon.block_work_height)}` +
                 ', because your full node still downloads the chain.' : undefined };
}

/** @param {HTMLElement} root @param {Facts} facts */
export function showOdds(root, facts) {
    rebuild(root, oddsOf(facts), (odds) => (odds === null ? [] : [
        make('p', { class: 'banner', 'data-tone': odds.tone }, make('strong', {}, odds.title),
             make('span', {}, odds.text),
             ...(odds.note === undefined ? [] : [make('span', { class: 'note' }, odds.note)]))]));
}
