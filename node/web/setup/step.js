// The frame of a card (settings/kinds/all.js) on the page of the first start: a question, or a fold
// for a card that most owners leave as it is.
import { make, setText, setTone } from '../widgets/dom.js';
import { setFieldProblem } from '../widgets/field_notes.js';
import { makeOutcome } from '../widgets/forms.js';
import { makeCard, makeFold, setLead, setTitle } from '../widgets/parts.js';
import { setMessage } from '../widgets/remedies.js';
import { CardForm } from '../settings/form.js';
import { showScreen } from './screens.js';
import { sentence } from '../figures/units.js';

/** @param {string} text - Messages about a daemon begin with its URL. Empty stays empty. */
function sentenceOf(text) {
    return text && sentence(text.replace(/^https?:/, 'the full node at $&'));
}

/** @param {HTMLElement} outcome @param {string} text @param {Tone} [tone] */
export function showOutcome(outcome, text, tone = 'bad') {
    setTone(outcome, tone);
    setMessage(outcome, sentenceOf(text));
}

export class Step {
    /**
     * @param {import('../settings/kinds/all.js').CardKind} kind
     * @param {(card: string, field: Field, value: unknown) => void} onAnswer
     */
    constructor(kind, onAnswer) {
        this.kind = kind;
        this.form = new CardForm(kind, true);
        this.fold = kind.isFolded ? makeFold(kind.name, kind.name) : null;
        this.parts = this.fold ?? makeCard(kind.name, kind.name);
        this.card = this.parts.card;
        this.card.dataset.screens = kind.screens?.join(' ');
        // The last value of content.isOpen. The fold follows only its changes, so that a redraw
        // does not reopen a card that the owner has closed.
        this.wasOpen = false;
        this.body = this.parts.body;
        this.outcome = makeOutcome();
        this.buttons = make('p', { class: 'buttons', hidden: '' });
        this.form.element.append(this.buttons, this.outcome);
        this.body.append(this.form.element);
        for (const field of kind.fields)
            this.form.entries.get(field.name)?.place.addEventListener('input', () =>
                onAnswer(kind.name, field, this.form.typed()[field.name]));
    }

    /** The button is shown while the card has something to test. @param {string} id @param {() => void} run */
    addTest(id, run) {
        const button = make('button', { class: 'action', type: 'button', id }, 'Test');
        button.addEventListener('click', run);
        this.buttons.append(button);
    }

    /**
     * @param {import('./state.js').StepState} state
     * @param {{ key: string, reason: string }[]} locked
     */
    draw({ content, typed, problems, outcome }, locked) {
        this.form.fill(content, locked);
        this.card.hidden = content === null;
        if (content === null)
            return;
        if ((content.isOpen ?? false) !== this.wasOpen) {
            this.wasOpen = !this.wasOpen;
            this.fold?.card.toggleAttribute('open', this.wasOpen);
        }
        setTitle(this.parts, content.title);
        setLead(this.parts, content.lead);
        if (this.fold !== null)
            setText(this.fold.note, content.note ?? Object.values(content.values).join(', '));
        for (const [name, { input }] of this.form.entries) {
            if (name in problems || input.hasAttribute('aria-invalid'))
                setFieldProblem(input, sentenceOf(
                    this.form.withLabels({ detail: problems[name] ?? '', parameter: name })));
        }
        showOutcome(this.outcome, this.form.withLabels({ detail: outcome.text }), outcome.tone);
        this.buttons.hidden = (typed.password ?? typed.proxy) === undefined || !this.buttons.hasChildNodes();
    }

    // Goes to its screen.
    reveal() {
        if (this.card.classList.contains('is-away') && this.kind.screens !== undefined)
            showScreen(this.kind.screens[0]);
        this.unfold();
    }

    unfold() {
        this.fold?.card.setAttribute('open', '');
    }
}
