// The frame of a card of the settings page that changes the configuration: folded to its title and
// state, and unfolded with its fields and the buttons Test and Save.
import { send } from '../data/documents.js';
import { make, partOf, setText, setTone } from '../widgets/dom.js';
import { isMeant, makeOutcome, revealProblem, warnIfUnsaved } from '../widgets/forms.js';
import { makeFold, setLead, setTitle } from '../widgets/parts.js';
import { setMessage } from '../widgets/remedies.js';
import { CardForm } from './form.js';
import { movedPage } from './kinds/all.js';
import { sentence } from '../figures/units.js';

/** @typedef {import('./kinds/all.js').Sources} Sources */
/**
 * Instructions between the fields and the buttons of a card.
 * @typedef {{ element: HTMLElement, show: (sources: Sources, typed: Values) => void }} CardGuide
 */

/**
 * @param {{ result: string, is_saved: boolean, restarts: boolean, problem: string | null }} answer
 */
function resultWords({ result, is_saved, restarts, problem }) {
    if (!is_saved)
        return `${result} Nothing is saved yet.`;
    if (problem !== null)
        return `Saved, but not in force yet: ${problem}.`;
    return restarts ? 'Saved. The node restarts now. Sign in again in a moment.' :
        `Saved. ${result}`;
}

export class SettingsCard {
    /** @param {Context} context @param {import('./kinds/all.js').CardKind} kind */
    constructor(context, kind) {
        this.context = context;
        this.kind = kind;
        this.form = new CardForm(kind, false);
        /** @type {Sources | null} */
        this.sources = null;
        /** @type {Record<string, string>} The values of the fields in the node. */
        this.stored = {};
        this.parts = makeFold(`set-${kind.name}`, kind.name);
        this.card = this.parts.card;
        this.outcome = makeOutcome();
        const test = make('button', { class: 'action', type: 'button' }, 'Test');
        this.buttons = make('p', { class: 'buttons' }, test,
                            make('button', { class: 'button' }, 'Save'));
        this.guide = kind.makeGuide?.();
        this.form.element.append(this.guide?.element ?? '', this.buttons, this.outcome);
        const form = make('form', { autocomplete: 'off' }, this.form.element);
        this.parts.body.append(form);
        this.isBusy = false;
        this.savedAt = Infinity;
        test.addEventListener('click', () => this.submit('test'));
        form.addEventListener('input', () => this.show(this.sources));
        form.addEventListener('submit', (event) => {
            event.preventDefault();
            this.submit('save');
        });
    }

    /** @param {Sources | null} sources */
    show(sources) {
        this.sources = sources;
        const state = sources && this.form.show(
            (typed, wrong) => this.kind.state?.(sources, typed, wrong) ?? null, sources.settings.locked);
        this.card.hidden = state === null;
        if (sources === null || state === null)
            return;
        this.guide?.show(sources, this.form.typed());
        this.stored = state.values;
        if (['config', 'settings', 'status'].every((path) => this.context.isAfter(path, this.savedAt)))
            this.form.release(state.values);
        setTitle(this.parts, state.title);
        setLead(this.parts, state.lead);
        setText(this.parts.note, state.note ?? '');
        this.buttons.hidden = this.form.usableEntries().length === 0;
    }

    /** @param {string} [name] - Of a field, or of an option. */
    open(name = '') {
        this.card.open = true;
        this.form.choose(name);
        this.show(this.sources);
        if (!this.form.focus(name))
            partOf(this.card, 'summary').focus();
    }

    /** @param {Problem} problem */
    showProblem(problem) {
        const parameter = problem.parameter ?? this.form.keyedField(problem.detail) ?? '';
        const text = sentence(this.form.withLabels(problem));
        this.form.wrong = parameter;
        this.show(this.sources);
        const isAtField = this.form.showProblem(parameter, text);
        setTone(this.outcome, 'bad');
        setMessage(this.outcome, isAtField ? 'Nothing is saved.' : text);
        revealProblem(this.outcome, text);
        if (isAtField)
            this.form.focus(parameter);
    }

    /** @param {'test' | 'save'} mode */
    async submit(mode) {
        const { name, question, body = (/** @type {Values} */ typed) => typed } = this.kind;
        const typed = this.form.typed();
        const asked = mode === 'save' ? question?.(typed, this.stored) : undefined;
        if (this.isBusy || (asked && !await isMeant(asked, 'Save')))
            return;
        this.isBusy = true;
        this.form.clearProblems();
        setTone(this.outcome, 'none');
        setText(this.outcome, 'Testing…');
        const moved = movedPage(typed, this.stored);
        const { document, problem } = await send('POST', `settings/${name}`,
            { mode, ...await body(typed) }, this.context.csrf());
        this.isBusy = false;
        if (problem)
            return this.showProblem(problem);
        setTone(this.outcome, document.problem ? 'bad' : 'ok');
        setMessage(this.outcome, resultWords(document));
        warnIfUnsaved(document);
        if (document.is_saved && document.problem === null && moved !== null)
            this.outcome.append(' This page has moved to ', make('a', { href: moved }, moved));
        if (document.is_saved) {
            const next = this.kind.saved?.(typed);
            if (next !== undefined)
                this.outcome.append(' Next: ', make('a', { href: next.href }, next.words));
            this.form.wrong = '';
            this.form.hold(typed, document.problem === null);
            this.savedAt = performance.now();
        }
        this.context.renew();
    }
}
