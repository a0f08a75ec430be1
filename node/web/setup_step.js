// The frame of a card (settings_kinds.js) on the page of the first start: a question, or a fold
// for a card that most owners leave as it is.
import { make, setText, setTone } from './dom.js';
import { makeOutcome } from './forms.js';
import { makeCard, makeFold, setLead, setTitle } from './parts.js';
import { setMessage } from './remedies.js';
import { CardForm } from './settings_form.js';
import { showScreen } from './setup_screens.js';
import { sentence } from './units.js';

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
    /** @param {import('./settings_kinds.js').CardKind} kind */
    constructor(kind) {
        this.kind = kind;
        this.form = new CardForm(kind, true);
        this.fold = kind.isFolded ? makeFold(kind.name, kind.name) : null;
        this.parts = this.fold ?? makeCard(kind.name, kind.name);
        this.card = this.parts.card;
        this.card.dataset.screens = kind.screens?.join(' ');
        this.wasOpen = false; // by its state; the owner may fold it again
        this.body = this.parts.body;
        this.outcome = makeOutcome();
        this.buttons = make('p', { class: 'buttons', hidden: '' });
        this.form.element.append(this.buttons, this.outcome);
        this.body.append(this.form.element);
    }

    /** The button is shown while the card has something to test. @param {string} id @param {() => void} run */
    addTest(id, run) {
        const button = make('button', { class: 'action', type: 'button', id }, 'Test');
        button.addEventListener('click', run);
        this.buttons.append(button);
    }

    /** @param {import('./setup.js').Start} start - Undefined on the screen of the code. */
    show(start) {
        const state = this.form.show((typed, wrong) => this.kind.first?.(start, typed, wrong) ?? null,
                                     start?.locked ?? []);
        this.card.hidden = state === null;
        if (state === null)
            return;
        if ((state.isOpen ?? false) !== this.wasOpen) {
            this.wasOpen = !this.wasOpen;
            this.fold?.card.toggleAttribute('open', this.wasOpen);
        }
        setTitle(this.parts, state.title);
        setLead(this.parts, state.lead);
        if (this.fold !== null)
            setText(this.fold.note,
                    state.note ?? Object.values({ ...state.values, ...this.form.typed() }).join(', '));
        const { password, proxy } = this.form.typed();
        this.buttons.hidden = (password ?? proxy) === undefined || !this.buttons.hasChildNodes();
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

    /** @param {string} field @param {string} text */
    showProblem(field, text) {
        this.unfold();
        if (!this.form.showProblem(field, sentenceOf(text)))
            showOutcome(this.outcome, text);
    }

    clearProblems() {
        this.form.clearProblems();
        if (this.outcome.dataset.tone === 'bad')
            showOutcome(this.outcome, '');
    }
}
