// Pages of long lists. The page address stores the position in each list, so that a position can be
// bookmarked and shared: "#/blocks?found=41.31" shows the list "found" from entry 31 on; the page
// before it begins at 41.
import { make, setText } from './dom.js';

const TRAIL_MAX = 30; // pages that "Previous" can return to

/**
 * Returns the first entry of each page but the first.
 * @param {URLSearchParams} places
 * @param {string} list
 */
function trailOf(places, list) {
    return (places.get(list) ?? '').split('.').filter((from) => /^[1-9]\d*$/.test(from));
}

/** @param {URLSearchParams} places @param {string} list @returns The first entry of a later page. */
export function startOf(places, list) {
    return trailOf(places, list).at(-1);
}

/**
 * The path of a document for the page of the list selected in the page address.
 * @param {string} path - For the first page.
 * @param {URLSearchParams} places - Of the page address.
 * @param {string} list - The name of the list in the page address.
 * @param {string} [parameter] - Of the document.
 * @returns {string}
 */
export function pathAt(path, places, list, parameter = 'from') {
    const from = startOf(places, list);
    return from === undefined ? path : `${path}${path.includes('?') ? '&' : '?'}${parameter}=${from}`;
}

/**
 * The page address with another value for one name; the other places stay.
 * @param {URLSearchParams} places @param {string} list @param {(string | number | null)[]} trail
 */
export function hrefOf(places, list, trail) {
    const [page] = location.hash.split('?', 1);
    const others = new URLSearchParams(places);
    others.delete(list);
    if (trail.length > 0)
        others.set(list, trail.slice(-TRAIL_MAX).join('.'));
    const query = String(others);
    return `${page === '' ? '#/' : page}${query === '' ? '' : `?${query}`}`;
}

/** @param {HTMLElement} link @param {boolean} isThere @param {string} href */
function setLink(link, isThere, href) {
    if (link.getAttribute('href') !== href)
        link.setAttribute('href', href);
    link.hidden = !isThere;
}

/**
 * @param {HTMLElement} parent - Gets the links.
 * @param {string} name - The name of the list in the page address.
 * @param {string} label - For screen readers.
 */
export function makePager(parent, name, label) {
    const [first, back, on] = ['First', 'Previous', 'Next'].map((text) => make('a', {}, text));
    const page = make('span', { class: 'note', role: 'status' });
    const nav = make('nav', { class: 'choices pager', tabindex: '-1', 'aria-label': label },
                     first, back, on, page);
    nav.hidden = true;
    parent.append(nav);
    return { name, nav, first, back, on, page };
}

/**
 * @param {ReturnType<typeof makePager>} pager
 * @param {URLSearchParams} places
 * @param {number | string | null} next - Of the shown document; null on the last page.
 */
export function fillPager({ name, nav, first, back, on, page }, places, next) {
    const trail = trailOf(places, name);
    const hadFocus = nav.contains(document.activeElement);
    setLink(first, trail.length > 0, hrefOf(places, name, []));
    setLink(back, trail.length > 1, hrefOf(places, name, trail.slice(0, -1)));
    setLink(on, next !== null, hrefOf(places, name, [...trail, next]));
    // The list's own words for no rows would say that it has none at all.
    const isPastEnd = trail.length > 0 && next === null &&
        Boolean(nav.parentElement?.querySelector('table[hidden], .workers:empty'));
    nav.classList.toggle('is-past-end', isPastEnd);
    setText(page, isPastEnd ? 'The list ends before this page.' :
        trail.length > 0 ? `Page ${trail.length + 1}` : '');
    nav.hidden = trail.length === 0 && next === null;
    // The link that was followed may be hidden now.
    if (hadFocus && /** @type {HTMLElement} */ (document.activeElement).hidden)
        nav.focus();
}
