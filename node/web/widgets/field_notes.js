// Hints and errors below the fields of a form. Screen readers read them with the field.
import { make, setText } from './dom.js';
import { setMessage } from './remedies.js';

/** @param {HTMLElement} input @param {string} kind @returns {HTMLElement} Made at the first call. */
function noteOf(input, kind) {
    const id = `${input.id}-${kind}`;
    const field = /** @type {HTMLElement} */ (input.closest('.field'));
    const known = field.querySelector(`.field-${kind}`);
    if (known instanceof HTMLElement)
        return known;
    input.setAttribute('aria-describedby',
                       `${input.getAttribute('aria-describedby') ?? ''} ${id}`.trim());
    return field.appendChild(make('span', { id, class: `field-${kind}`, 'aria-live': 'polite' }));
}

/** @param {HTMLElement} input - Inside a ".field". @param {string} text */
export function setFieldHint(input, text) {
    setText(noteOf(input, 'hint'), text);
}

/** @param {HTMLElement} input - Inside a ".field". @param {string} text - Empty: it is valid. */
export function setFieldProblem(input, text) {
    setMessage(noteOf(input, 'problem'), text);
    if (text === '')
        input.removeAttribute('aria-invalid');
    else
        input.setAttribute('aria-invalid', 'true');
}
