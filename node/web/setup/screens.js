// The screens of the first start, of which one is visible. The attribute data-screens of an element
// lists the screens on which it appears. The browser's history has an entry for each screen, so
// "back" keeps the answers.
import { byId, setText } from '../widgets/dom.js';

/** @typedef {'code' | 'pool' | 'work' | 'restore' | 'running'} Screen */

/** @type {Screen[]} */
const ORDER = ['code', 'pool', 'work', 'running'];
/** @type {Record<Screen, string>} */
const TITLES = { code: 'Set up this node', pool: 'Your miner and its coin', work: 'Work for your miner',
                 restore: 'Restore a backup', running: 'Your node' };
/** @type {Screen} */
let current = 'code';
let onChange = () => {};

export function currentScreen() {
    return current;
}

/** @param {Screen} screen */
function draw(screen) {
    const number = ORDER.indexOf(screen) + 1;
    current = screen;
    onChange();
    byId('main').dataset.screen = screen;
    for (const part of document.querySelectorAll('[data-screens]'))
        part.classList.toggle('is-away', !part.matches(`[data-screens~="${screen}"]`));
    byId('place').dataset.number = String(number);
    setText(byId('place'), number === 0 ? '' : `Step ${number} of ${ORDER.length}`);
    setText(byId('title'), TITLES[screen]);
    byId('title').focus();
    scrollTo(0, 0);
}

/** @param {Screen} screen */
export function showScreen(screen) {
    if (screen === current)
        return;
    history.pushState({ screen, page: performance.timeOrigin }, '');
    draw(screen);
}

/** @param {() => void} follow - Called for each screen, including the first. */
export function beginScreens(follow) {
    onChange = follow;
    history.replaceState({ screen: current, page: performance.timeOrigin }, '');
    draw(current);
    byId('back').addEventListener('click', () => showScreen(current === 'work' ? 'pool' : 'code'));
    // Ignore history entries from before a reload: they would skip the screen for the password.
    addEventListener('popstate', ({ state }) => {
        if (state?.page === performance.timeOrigin && current !== 'running')
            draw(state.screen);
    });
}
