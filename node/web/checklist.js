// The checklist of a new node. The node words its steps, and sends none once it is done.
import { ADD_FALL_BACK } from './banners.js';
import { make, rebuild, setText, syncChildren } from './dom.js';
import { factoryWarning } from './factory_users.js';
import { makeFold } from './parts.js';

/** @typedef {Api['ChecklistStep']} Step */

const STATE_WORDS = { done: 'Done: ', active: 'Now: ', waiting: 'Later: ' };

/** @param {Step} step @param {Api['Status']} status @returns {Link | null} */
function actionOf({ code, state }, { upstream }) {
    if (code === 'miner' && state === 'waiting' && upstream === null)
        return ADD_FALL_BACK;
    return code === 'install' && state === 'active' ?
        { words: 'Show me how', href: '#/settings/daemon' } : null;
}

/** @param {Step} step @param {Link | null} link @param {string} warning */
function* stepChildren({ state, title, text, percent }, link, warning) {
    yield make('strong', {}, make('span', { class: 'for-readers' }, STATE_WORDS[state]),
               percent === null ? title : `${title}: ${percent}\u00a0%`);
    if (percent !== null)
        yield make('progress', { max: '100', value: String(percent), 'aria-label': title });
    if (text !== '')
        yield make('p', {}, text);
    if (warning !== '')
        yield make('p', { class: 'field-hint', 'data-tone': 'warn' }, warning);
    if (link !== null)
        yield make('a', { class: 'button', href: link.href }, link.words);
}

export function makeChecklist() {
    const { card, body, note } = makeFold('checklist', 'Getting started');
    const list = make('ol', { class: 'checklist' });
    body.append(list);
    card.open = true;
    card.hidden = true;
    /** @param {{ status: Api['Status'] }} documents */
    const show = ({ status }) => {
        const steps = status.checklist ?? []; // a node of an earlier release has none
        card.hidden = steps.length === 0;
        setText(note, `${steps.filter(({ state }) => state === 'done').length} of ${steps.length}`);
        syncChildren(list, steps, {
            key: ({ code }) => code,
            create: ({ code }) => make('li', { 'data-step': code }),
            update(item, step) {
                const link = actionOf(step, status);
                item.dataset.state = step.state;
                rebuild(item, [step, link], () => stepChildren(step, link, factoryWarning(step.text)));
            } });
    };
    return { card, show };
}
