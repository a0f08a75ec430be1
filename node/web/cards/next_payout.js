// The card of the Payments tab that tells what an address can expect next, and why.
import { make, setText } from '../widgets/dom.js';
import { blocksWords, earningFigures, earningNote } from '../figures/earnings.js';
import { fillFigures, isPaid, makeCard, makeFigures } from '../widgets/parts.js';
import { setMessage } from '../widgets/remedies.js';
import { epochWords, percent, roughly, sentence } from '../figures/units.js';

/** @param {Api['Address']} miner @returns {string} Whether its payout is exact, or drawn. */
function payoutWords({ window, is_exact: isExact, explanation, earnings: { payment } }) {
    if (isExact === null || payment === null)
        return sentence(explanation);
    const part = `You have ${percent(window.part)} of the pool’s recent work (PPLNS)`;
    return isExact ? `${part}. A block found now pays you exactly that part.` :
        `${part}, too little for a payout from every block. Instead ${blocksWords(payment)}, ` +
            `drawn by lot, pays you about ${roughly(payment.sats)}: the same on average.`;
}

/** @param {Api['Address']} miner @param {Api['Status']} status @returns {string} May be empty. */
function reasonWords(miner, { job }) {
    const { state, pending, window, paid } = miner;
    if (job === null) // the last plan is outdated
        return state === 'fall_back' ? '' : sentence(miner.explanation);
    if (window.part > 0)
        return payoutWords(miner);
    if (!job.is_solo && Number(pending.credited) + pending.loose_count > 0)
        return `Your work is recorded, and counts for payouts after ${epochWords()}.`;
    if (state === 'fall_back')
        return ''; // earningWords names the pool that pays
    if (job.is_solo || state === 'solo')
        return payoutWords(miner);
    if (paid.some(isPaid))
        return 'This address has no recent work to be paid for.';
    return 'No work is recorded for this address yet.' +
        (state === 'pool' ? ' A small miner can need hours or days for that.' : '');
}

export function makeNextPayout() {
    const { card, body } = makeCard('expected', 'What to expect');
    const figures = makeFigures('What to expect');
    const [reason, odds] = [make('p', { class: 'after' }), make('p', { class: 'after', id: 'odds' })];
    card.classList.add('sea');
    body.append(figures, reason, odds);
    /** @param {Shown} documents @param {number} now */
    const show = ({ miner = null, status }, now) => {
        card.hidden = miner === null;
        if (miner === null)
            return;
        // The sums have their own card.
        fillFigures(figures, earningFigures(miner, { status, payments: null }, now));
        setText(reason, reasonWords(miner, status));
        setMessage(odds, earningNote(miner, status));
    };
    return { card, show };
}
