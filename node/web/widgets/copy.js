// Copies text to the clipboard, also on pages without TLS.

/**
 * Copies the text of an element, and leaves it selected.
 * @param {HTMLElement} element
 * @returns {Promise<boolean>} False if the browser refuses.
 */
export async function copy(element) {
    getSelection()?.selectAllChildren(element);
    try {
        await navigator.clipboard.writeText(element.textContent ?? '');
        return true;
    } catch {
        // Browsers have no navigator.clipboard on pages without TLS, as in most home networks.
        return document.execCommand('copy');
    }
}
