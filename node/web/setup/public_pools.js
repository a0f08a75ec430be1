// The public pools that the first start offers for a device, and the one that it recommends.
import { algorithmOf } from '../connect/devices.js';
import { average, hashrate } from '../figures/units.js';

/** @typedef {import('./state.js').Start} Start */
/** @typedef {import('../settings/form.js').Option} Option */

/** @type {Record<string, { name: string, small: number }>} small: H/s of one miner for the home. */
const ALGORITHMS = { sha256d: { name: 'SHA-256', small: 1e12 }, scrypt: { name: 'scrypt', small: 1e9 } };

/** A public test network whose download is known to be small. @param {Start} start @param {string} name */
function isTrial(start, name) {
    const { real_title: real, download_gb: size } = start.public.coins[name];
    return real !== null && size > 0;
}

/** The odds are those of a miner alone: the pool may be empty. @param {Start} start @param {string} name */
function optionOf(start, name) {
    const { title, real_title: real, algorithm, block_work: estimate, download_gb: size } =
        start.public.coins[name];
    const daemon = start.found?.find(({ chain, is_accepted: isAccepted }) => isAccepted && chain === name);
    const work = daemon?.block_work || estimate; // only a daemon shows whether blocks have become fast
    const { name: algorithmName, small } = ALGORITHMS[algorithm];
    const aux = start.public.aux[name];
    if (isTrial(start, name))
        return { value: `pool ${name}`, words: `Try it on ${name}`, badge: 'Trial',
                 note: `Worthless test coins of ${real}, within hours. The download is ${size} GB.` };
    if (title === null)
        return { value: `pool ${name}`, words: name, badge: 'Test' };
    return { value: `pool ${name}`, words: aux ? `${title} and ${aux.aux_coin}` : title,
             note: (algorithmOf(start.device) === undefined ? `For ${algorithmName}. ` : '') +
                 `Alone, ${hashrate(small).replace(/\.0+/, '')} finds a block in about ${average(work / small)}.` +
                 (daemon === undefined ? '' : ' You have its full node.') };
}

/**
 * The first option is the coin whose blocks take the least work, and so pay most often.
 * @param {Start} start
 * @param {boolean} hasTests - With all test chains; else with trials, and those whose full node was found.
 * @returns {Option[]}
 */
export function publicOptions(start, hasTests) {
    const { chains, coins } = start.public;
    const algorithm = algorithmOf(start.device);
    const isOffered = (/** @type {string} */ name) => name !== start.daemon?.chain &&
        (algorithm ?? coins[name].algorithm) === coins[name].algorithm;
    const real = Object.keys(ALGORITHMS).flatMap((each) => chains
        .filter((name) => coins[name].title !== null && coins[name].algorithm === each)
        .sort((a, b) => coins[a].block_work - coins[b].block_work));
    const tests = chains.filter((name) => coins[name].title === null &&
        (hasTests || isTrial(start, name) || start.found?.some(({ chain }) => chain === name)));
    const best = real.find((name) => coins[name].algorithm === algorithm);
    return [...real, ...tests].filter(isOffered).map((name) =>
        ({ ...optionOf(start, name), ...(name === best ? { badge: 'Recommended' } : {}) }));
}
