// The search field of the manual, and its results. ranking.js chooses them.
import { make, setText } from '../widgets/dom.js';
import { allSections } from './pages.js';
import { QUESTION_MAX, findSections, makeIndex } from './ranking.js';

const TYPING_MS = 350; // Safari refuses more than 100 calls of replaceState in 30 seconds
const NOTHING = 'Nothing found. Try other words, or choose a page from the contents.';

/** @type {import('./ranking.js').Index | undefined} Built at the first search. */
let index;

/** @param {import('./ranking.js').Result} result */
function makeResult({ href, page, heading, excerpt }) {
    return make('li', {}, make('a', { href }, make('strong', {}, heading)),
                make('span', { class: 'note' }, page), make('p', {}, excerpt));
}

/** @param {HTMLElement} frame - Is hidden while there are results. */
export function makeSearch(frame) {
    const input = make('input', { id: 'manual-search', type: 'search', autocomplete: 'off',
                                  autocapitalize: 'none', maxlength: String(QUESTION_MAX) });
    const outcome = make('p', { class: 'note', role: 'status' });
    const form = make('form', { class: 'manual-search', role: 'search' },
        make('label', { for: input.id }, 'Search the manual'), input, outcome);
    const results = make('ol', { class: 'card manual-results', hidden: '' });
    const show = (/** @type {string} */ question) => {
        if (input.value !== question)
            input.value = question;
        const isAsked = question.trim() !== '';
        const found = isAsked ? findSections(index ??= makeIndex(allSections()), question) : [];
        results.replaceChildren(...found.map(makeResult));
        results.hidden = found.length === 0;
        frame.hidden = !results.hidden;
        setText(outcome, !isAsked ? '' : results.hidden ? NOTHING : `Results: ${found.length}`);
    };
    // The address keeps the question for Back. A change of location.hash would make the setup's
    // page build the field anew.
    const ask = () => {
        const query = new URLSearchParams({ search: input.value });
        history.replaceState(history.state, '', `${location.hash.split('?')[0]}?${query}`);
        show(input.value);
    };
    let typing = 0;
    input.addEventListener('input', () => {
        const { hash } = location;
        clearTimeout(typing);
        typing = setTimeout(() => location.hash === hash && ask(), TYPING_MS);
    });
    form.addEventListener('submit', (event) => {
        event.preventDefault();
        clearTimeout(typing);
        ask();
        results.querySelector('a')?.focus(); // also closes a phone's keyboard
    });
    return { form, results, show };
}
