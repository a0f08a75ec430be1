// The theme button: cycles through the system's theme, light and dark.
import { setText } from '../widgets/dom.js';

const CHOICES = ['system', 'light', 'dark'];
/** @type {Record<string, string>} */
const WORDS = { system: 'Theme: system', light: 'Theme: light', dark: 'Theme: dark' };

/** @param {string} choice */
function keep(choice) {
    try {
        if (choice === 'system')
            localStorage.removeItem('theme');
        else
            localStorage.setItem('theme', choice);
    } catch {
        // Without storage the choice lasts until the page is closed.
    }
}

/** @param {HTMLElement} button */
export function makeThemeChoice(button) {
    const root = document.documentElement;
    let choice = root.dataset.theme ?? 'system';
    setText(button, WORDS[choice]);
    button.addEventListener('click', () => {
        choice = CHOICES[(CHOICES.indexOf(choice) + 1) % CHOICES.length];
        if (choice === 'system')
            delete root.dataset.theme;
        else
            root.dataset.theme = choice;
        keep(choice);
        setText(button, WORDS[choice]);
    });
}
