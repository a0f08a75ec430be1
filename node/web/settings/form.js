// The fields of a card (settings/kinds/all.js), as the page Settings and the first start both show them.
// They keep what the operator has typed, and say which values are set outside the browser.
import { make, rebuild, setText } from '../widgets/dom.js';
import { setFieldHint, setFieldProblem } from '../widgets/field_notes.js';
import { makeField, withLabels } from '../widgets/forms.js';

/**
 * @typedef {Field & { key?: string, id?: string }} CardField - key: of the configuration; its lock
 *     disables the field. id: on the page of the first start, if not the name. Besides the types of
 *     an input, there are "switch", "choice", and "list" for a choice among many.
 */
/** @typedef {{ value: string, words: string, note?: string, badge?: string, isOff?: boolean }} Option */
/**
 * The content of a card. A field is hidden unless `values` has it.
 * @typedef {object} CardState
 * @property {string} title
 * @property {string} lead
 * @property {string} [note] - The state in a few words, beside the title of a folded card.
 * @property {boolean} [isOpen] - A folded card of the first start needs an answer.
 * @property {Record<string, string>} values - By the names of the fields; "0" or "1" for a switch.
 * @property {Record<string, string>} [labels] - That depend on the node.
 * @property {Record<string, string>} [hints]
 * @property {Record<string, Option[]>} [options] - Of choices.
 */
/**
 * @typedef {object} Entry
 * @property {HTMLElement} place
 * @property {HTMLInputElement} input - Of a choice, a select or a fieldset of radio buttons.
 * @property {Element} label
 * @property {string} [stored] - The value that the node or the card last gave it.
 * @property {string} [saved] - Stands in for the node's value, while documents may have an older one.
 * @property {string} [replaced] - The node's value, while the saved one is not in force.
 * @property {boolean} [isChosen] - By the operator, so another default does not replace it.
 */

/** @param {CardField} field @param {string} id @returns {Entry} */
function makeSwitch({ name, label }, id) {
    const input = make('input', { type: 'checkbox', id, name });
    const words = make('label', { for: id }, label);
    return { place: make('p', { class: 'field is-switch' }, input, words), input, label: words };
}

/** @param {CardField} field @param {string} id @returns {Entry} */
function makeRadios({ label }, id) {
    const input = make('fieldset', { id, 'aria-label': label });
    return { place: make('div', { class: 'field is-wide' }, input), label: make('span'),
             input: /** @type {any} */ (input) };
}

/** @param {CardField} field @param {string} id @param {boolean} hasRadios @returns {Entry} */
function makeEntry(field, id, hasRadios) {
    if (field.type === 'switch')
        return makeSwitch(field, id);
    if (field.type === 'choice' && hasRadios)
        return makeRadios(field, id);
    const place = makeField({ ...field, optional: true,
                              ...(field.type === 'choice' || field.type === 'list' ? { options: [] } : {}) });
    const [label, input] = /** @type {HTMLInputElement[]} */ ([...place.children]);
    input.id = id;
    label.setAttribute('for', id);
    return { place, input, label };
}

/** @param {Entry} entry @param {Option} option */
function makeOption({ input }, { value, words, note = '', badge, isOff = false }) {
    /** @type {Record<string, string>} */
    const own = { value, ...(isOff ? { disabled: '' } : {}) };
    if (input.tagName === 'SELECT')
        return make('option', own, words);
    return make('label', { class: 'option' }, make('input', { type: 'radio', name: input.id, ...own }),
                make('span', {}, words, ...(badge ? [' ', make('span', { class: 'tag' }, badge)] : []),
                     make('span', { class: 'note' }, note)));
}

/** @param {Entry} entry @returns {any} Text, a file, or undefined. */
function valueOf({ input }) {
    if (input.tagName === 'FIELDSET')
        return input.querySelector('input:checked')?.getAttribute('value') ?? undefined;
    if (input.type === 'checkbox')
        return input.checked ? '1' : '0';
    return input.type === 'file' ? input.files?.[0] : input.value;
}

/** @param {Entry} entry @param {string} value */
function setValue({ input }, value) {
    if (input.tagName === 'FIELDSET')
        input.querySelectorAll('input').forEach((radio) => { radio.checked = radio.value === value; });
    else if (input.type === 'checkbox')
        input.checked = value === '1';
    else
        input.value = value;
}

/** @param {Entry} entry @param {Option[]} options @param {string} usual */
function fillChoice(entry, options, usual) {
    const chosen = valueOf(entry);
    const stays = entry.isChosen && options.some(({ value, isOff }) => value === chosen && !isOff);
    rebuild(entry.input, options, (all) => all.map((option) => makeOption(entry, option)));
    if (valueOf(entry) !== (stays ? chosen : usual))
        setValue(entry, stays ? chosen : usual);
}

/**
 * Keeps what the operator has typed until the node's value changes.
 * @param {Entry} entry
 * @param {CardField} field
 * @param {CardState} state
 */
function fillEntry(entry, { name, label }, { values, labels, hints, options }) {
    entry.place.hidden = values[name] === undefined;
    if (entry.place.hidden)
        return;
    const value = entry.saved ?? values[name];
    setText(entry.label, labels?.[name] ?? label);
    setFieldHint(entry.input, hints?.[name] ?? '');
    if (options?.[name] !== undefined)
        fillChoice(entry, options[name], value);
    else if (entry.stored !== value && valueOf(entry) !== value)
        setValue(entry, value);
    entry.stored = value;
}

export class CardForm {
    /**
     * @param {import('./kinds/all.js').CardKind} kind
     * @param {boolean} isFirstStart - A choice then shows all its options with their notes.
     */
    constructor({ name, fields }, isFirstStart) {
        this.fields = fields;
        this.entries = new Map(fields.map((field) => [field.name, makeEntry(field,
            isFirstStart ? field.id ?? field.name : `set-${name}-${field.name}`, isFirstStart)]));
        this.locks = make('div', { class: 'locks' });
        this.element = make('div', { class: 'form is-settings' },
                            ...[...this.entries.values()].map(({ place }) => place), this.locks);
        this.wrong = ''; // the field that the last problem named
        this.isInForce = true; // the last save
        for (const entry of this.entries.values()) {
            entry.place.addEventListener('input', () => {
                entry.isChosen = !isFirstStart; // the setup keeps the answers in its own state
                if (entry.input.hasAttribute('aria-invalid'))
                    setFieldProblem(entry.input, '');
            });
        }
    }

    usableEntries() {
        return [...this.entries].filter(([, { place, input }]) => !place.hidden && !input.disabled);
    }

    /** @returns {Values} */
    typed() {
        return Object.fromEntries(this.usableEntries().map(([name, entry]) => [name, valueOf(entry)]));
    }

    /**
     * @param {(typed: Values, wrong: string) => CardState | null} stateOf
     * @param {{ key: string, reason: string }[]} locked
     * @returns {CardState | null} Null if the card is to be hidden.
     */
    show(stateOf, locked) {
        // The other fields depend on a choice, which the first pass may set to its default.
        this.fill(stateOf(this.typed(), this.wrong), locked);
        const state = stateOf(this.typed(), this.wrong);
        this.fill(state, locked);
        return state;
    }

    /** @param {CardState | null} state @param {{ key: string, reason: string }[]} locked */
    fill(state, locked) {
        const reasons = new Set();
        for (const field of this.fields) {
            const entry = /** @type {Entry} */ (this.entries.get(field.name));
            const lock = locked.find(({ key }) => key === field.key);
            fillEntry(entry, field, state ?? { title: '', lead: '', values: {} });
            entry.input.disabled = lock !== undefined;
            if (lock !== undefined && !entry.place.hidden)
                reasons.add(lock.reason);
        }
        rebuild(this.locks, [...reasons], (all) =>
            all.map((reason) => make('p', { class: 'field-hint' }, reason)));
    }

    /** @param {string} name @param {string} text @returns {boolean} False if it is not shown. */
    showProblem(name, text) {
        const entry = this.entries.get(name);
        if (entry === undefined || entry.place.hidden || entry.input.tagName === 'FIELDSET')
            return false;
        setFieldProblem(entry.input, text);
        return true;
    }

    clearProblems() {
        for (const { input } of this.entries.values()) {
            if (input.hasAttribute('aria-invalid'))
                setFieldProblem(input, '');
        }
    }

    /** Selects the option with this value, if a choice has it. @param {string} value */
    choose(value) {
        for (const entry of this.entries.values()) {
            if ([...entry.input.querySelectorAll('option')].some((one) => one.value === value)) {
                setValue(entry, value);
                entry.isChosen = true;
            }
        }
    }

    /**
     * @param {string} name - Of a field; else the first one that takes text gets the focus.
     * @returns {boolean} False if no field is usable.
     */
    focus(name) {
        const usable = this.usableEntries();
        const chosen = usable.find(([own]) => own === name) ??
            usable.find(([, { input }]) => input.matches('input, textarea')) ?? usable[0];
        chosen?.[1].input.focus();
        return chosen !== undefined;
    }

    /** After saving: the fields keep these values until `release`, except secrets and files.
     * @param {Values} typed - As they were sent. @param {boolean} isInForce */
    hold(typed, isInForce) {
        this.isInForce = isInForce;
        for (const [name, entry] of this.entries) {
            // A field that the save has not changed still shows the node's value.
            entry.replaced = entry.saved === undefined && typed[name] === entry.stored ? entry.stored : undefined;
            entry.isChosen = name in typed && valueOf(entry) !== typed[name]; // edited meanwhile
            if (['password', 'file'].includes(entry.input.type))
                entry.input.value = '';
            else
                entry.stored = entry.saved = typed[name];
        }
    }

    /** The fields follow the node again, except those edited since the save. The node does not show
     * a value that is not in force, so that one stays until the node's changes.
     * @param {Record<string, string>} values - Of the node, read after the save. */
    release(values) {
        for (const [name, entry] of this.entries) {
            entry.replaced ??= values[name];
            if (!entry.isChosen && (this.isInForce || entry.replaced !== values[name]))
                entry.saved = undefined;
        }
    }

    /** The checks of the whole configuration name a key instead of a field.
     * @param {string} detail - Of a problem. @returns {string | undefined} The field that has it. */
    keyedField(detail) {
        return this.fields.find(({ key, type }) => type !== 'switch' && detail.startsWith(`${key}: `))?.name;
    }

    /** @param {{ detail: string, parameter?: string }} problem */
    withLabels(problem) {
        return withLabels(problem, (name) =>
            this.entries.get(this.keyedField(`${name}: `) ?? name)?.label.textContent);
    }
}
