// Forms and buttons that change the node: they ask for confirmation, send the request and show its
// result.
import { make, setTone } from './dom.js';
import { send } from '../data/documents.js';
import { setMessage } from './remedies.js';
import { sentence } from '../figures/units.js';

const REVOKE_MS = 60000;
let fieldsMade = 0; // for unique ids, by which labels refer to fields

// A double click acts once, even if the node has answered the first click before the second.
document.addEventListener('click', (event) => {
    if (event.detail > 1 && event.target instanceof Element && event.target.closest('.button, .action')) {
        event.preventDefault();
        event.stopPropagation();
    }
}, true);

/** @param {Field} field */
function firstValue({ value = '' }) {
    return String(typeof value === 'function' ? value() : value);
}

/** @param {Field} field */
export function makeField(field) {
    const id = `field-${++fieldsMade}`;
    const { name, label, type = 'text', options, optional = false, autocomplete = 'off' } = field;
    const attributes = { id, name, ...(optional ? {} : { required: '' }) };
    const plain = { ...attributes, autocomplete, spellcheck: 'false', autocapitalize: 'none' };
    const input = type === 'lines' ? make('textarea', { ...plain, rows: '3' }) :
        options === undefined ? make('input', { ...plain, type }) :
        make('select', attributes, ...options.map((each) =>
            (Array.isArray(each) ? make('option', { value: each[0] }, each[1]) :
                make('option', {}, each))));
    if (field.max !== undefined)
        Object.assign(input, { min: 0, max: field.max });
    if (field.value !== undefined)
        input.value = firstValue(field);
    return make('p', { class: 'field' }, make('label', { for: id }, label), input);
}

/** @param {HTMLFormElement} form @param {Field[]} fields */
function valuesOf(form, fields) {
    /** @type {Values} */
    const values = {};
    for (const { name, type, optional } of fields) {
        const { value } = /** @type {HTMLInputElement} */ (form.elements.namedItem(name));
        if (value !== '' || !optional)
            values[name] = type === 'number' ? Number(value) : value;
    }
    return values;
}

// The result of an action; screen readers announce it once.
export function makeOutcome() {
    return make('p', { class: 'outcome', role: 'status' });
}

/**
 * The text of a problem, with labels of fields in place of the names of the API.
 * @param {{ detail: string, parameter?: string }} problem
 * @param {(name: string) => string | null | undefined} labelOf
 */
export function withLabels({ detail, parameter }, labelOf) {
    const short = (/** @type {string} */ name) => labelOf(name)?.replace(/([,:]| \().*/, '');
    return detail.startsWith(`"${parameter}"`) ?
        detail.replace(/(?<! is )"(\w+)"/g, (all, name) => `"${short(name) ?? name}"`) :
        detail.replace(/^([\w-]+): /, (all, name) =>
            (short(name) ? `${short(name)}: ` : name === parameter ? '' : all));
}

/** @param {HTMLElement} outcome @param {string} text - Its problem. */
export function revealProblem(outcome, text) {
    if (outcome.getClientRects().length > 0)
        outcome.scrollIntoView({ block: 'nearest' });
    else // its card has gone, as at the end of a session
        isMeant(text, 'OK', false);
}

/** @param {HTMLElement} outcome @param {{ detail: string, parameter?: string }} problem */
export function showFailure(outcome, problem) {
    const text = sentence(withLabels(problem, (name) =>
        outcome.closest('form')?.querySelector(`[name="${name}"]`)?.previousSibling?.textContent));
    setTone(outcome, 'bad');
    setMessage(outcome, text);
    revealProblem(outcome, text);
}

/**
 * Sends a request and shows its result. Only a success leads to `onDone`.
 * @param {HTMLElement} outcome
 * @param {Omit<DeedOptions, 'label' | 'question'>} options
 */
async function act(outcome, { method = 'POST', path, body, csrf, done, onDone }) {
    const { document, problem } = await send(method, path, body, csrf());
    if (problem)
        return showFailure(outcome, problem);
    setTone(outcome, 'ok');
    setMessage(outcome, typeof done === 'function' ? done(document) : done);
    warnIfUnsaved(document);
    onDone?.(document);
}

/** @param {{ is_on_disk?: boolean } | undefined} document - The answer to an action. */
export function warnIfUnsaved(document) {
    if (document?.is_on_disk === false) // a dialog, because the outcome may vanish with its card
        isMeant('Done, but not saved yet, so a restart may undo it. Check the disk.', 'OK', false);
}

/**
 * Runs one request of a button at a time. The attribute "disabled" would drop the focus.
 * @param {HTMLElement} button
 * @param {() => Promise<void>} run
 */
export async function whileBusy(button, run) {
    if (button.hasAttribute('aria-disabled'))
        return;
    button.setAttribute('aria-disabled', 'true');
    await run().finally(() => button.removeAttribute('aria-disabled'));
}

/** @param {FormOptions} options */
export function makeForm(options) {
    const { fields, label, path, body = (values) => values } = options;
    const outcome = makeOutcome();
    const button = make('button', { class: 'button' }, label);
    const form = make('form', { class: 'form', autocomplete: 'off' }, ...fields.map(makeField),
                      button, outcome);
    form.addEventListener('submit', (event) => event.preventDefault());
    const onDone = (/** @type {unknown} */ document) => {
        if (fields.length > 1) // a lone choice shows the state that it has set
            form.reset();
        for (const field of fields.filter((each) => each.options === undefined))
            /** @type {HTMLInputElement} */ (form.elements.namedItem(field.name)).value = firstValue(field);
        options.onDone?.(document);
    };
    form.addEventListener('submit', () => whileBusy(button, () => {
        const values = valuesOf(form, fields);
        return act(outcome, { ...options, path: path(values), body: body(values), onDone });
    }));
    return form;
}

/**
 * A button for one action, confirmed first if there is a question.
 * @param {DeedOptions} options
 */
export function makeDeed(options) {
    const { label, question } = options;
    const outcome = makeOutcome();
    const button = make('button', { class: 'action', type: 'button' }, label);
    button.addEventListener('click', () => whileBusy(button, async () => {
        if (question === undefined || await isMeant(question, label))
            await act(outcome, options);
    }));
    return make('div', { class: 'deed' }, button, outcome);
}

/** @param {Blob} content @param {string} name - Of the file. */
export function save(content, name) {
    const url = URL.createObjectURL(content);
    make('a', { href: url, download: name }).click();
    setTimeout(() => URL.revokeObjectURL(url), REVOKE_MS);
}

/**
 * Asks in a dialog; true if the user chose `label`.
 * @param {string} question
 * @param {string} label
 * @param {boolean} [canCancel]
 * @returns {Promise<boolean>}
 */
export function isMeant(question, label, canCancel = true) {
    const yes = make('button', { class: 'button', value: 'yes' }, label);
    const no = make('button', { class: 'action', value: 'no', autofocus: '' }, 'Cancel');
    const dialog = make('dialog', { class: 'question', 'aria-label': label },
        make('form', { method: 'dialog' }, make('p', {}, question),
             make('p', { class: 'buttons' }, ...(canCancel ? [no] : []), yes)));
    document.body.append(dialog);
    dialog.showModal();
    return new Promise((resolve) => {
        dialog.addEventListener('close', () => {
            dialog.remove();
            resolve(dialog.returnValue === 'yes');
        });
    });
}

/** @param {Event} event - A click. @returns {HTMLElement | null} The button with an action. */
export function buttonOf({ target }) {
    return target instanceof Element ? target.closest('button[data-action]') : null;
}

/**
 * Handles the buttons in tables.
 * @param {HTMLElement} root
 * @param {HTMLElement} outcome - Shows the result.
 * @param {() => string} csrf
 * @param {Record<string, Deed>} deeds - By the name of the action.
 */
export function followActions(root, outcome, csrf, deeds) {
    root.addEventListener('click', async (event) => {
        const button = buttonOf(event);
        const deed = deeds[button?.dataset.action ?? ''];
        if (button === null || deed === undefined)
            return;
        const { about = '' } = button.dataset;
        if (await isMeant(deed.question(about), button.textContent))
            await act(outcome, { ...deed, csrf, path: deed.path(about), body: deed.body?.(about) });
    });
}
