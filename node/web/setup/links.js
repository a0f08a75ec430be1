// Handles the dashboard's links on the page of the first start: those to the manual, and those to a
// card of Settings or to the field of a key (widgets/remedies.js). Typed answers are kept.
import { byId, make } from '../widgets/dom.js';
import { manual } from '../pages/manual.js';
import { currentScreen } from './screens.js';

/** @param {string} parameter @param {string} query */
function showManual(parameter, query) {
    const root = make('div', { class: 'page is-filled' });
    byId('manual-page').replaceChildren(root);
    manual.make(root, /** @type {Context} */ ({ parameter, places: new URLSearchParams(query) }));
    byId('manual').focus();
}

/** @param {import('./step.js').Step[]} steps @param {string} name - Of a card, or a key. */
function showStep(steps, name) {
    const step = steps.find(({ kind, card }) => !card.hidden &&
        (kind.name === name || kind.fields.some(({ key }) => key === name)));
    if (step === undefined || currentScreen() === 'code')
        return;
    forgetAddress();
    step.reveal();
    step.card.scrollIntoView({ block: 'center' });
    step.form.focus(step.kind.fields.find(({ key, type }) =>
        key === name && type !== 'choice')?.name ?? '');
}

// Clears the URL's hash, because a second click on the same link would fire no hashchange event.
function forgetAddress() {
    history.replaceState(history.state, '', location.pathname + location.search);
}

/**
 * @param {import('./step.js').Step[]} steps
 * @returns {{ follow: () => void, end: () => void }} `follow` shows the current address again.
 *     After `end`, the addresses belong to the dashboard.
 */
export function followLinks(steps) {
    const follow = () => {
        const [path, query = ''] = location.hash.split('?');
        const [, page, parameter = ''] = path.split('/');
        byId('main').hidden = page === 'manual';
        byId('manual').hidden = page !== 'manual';
        if (page === 'manual')
            showManual(parameter, query);
        else if (page === 'settings')
            showStep(steps, parameter);
    };
    addEventListener('hashchange', follow);
    follow();
    return { follow, end() {
        removeEventListener('hashchange', follow);
        forgetAddress();
        follow();
    } };
}
