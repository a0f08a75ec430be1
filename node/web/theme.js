// Runs before the page is first drawn, which a module cannot. Written in ES5, so that a browser that
// is too old for the other scripts can say so.

// Applies the theme saved in this browser; without one the system's theme applies.
(function () {
    try {
        var choice = localStorage.getItem('theme');
        if (choice === 'light' || choice === 'dark')
            document.documentElement.setAttribute('data-theme', choice);
    } catch (ignored) {
        // No storage: use the system's theme.
    }
})();

// These features came with the oldest Safari, Firefox and Chrome of docs/reference/platforms.md, in
// that order.
document.addEventListener('DOMContentLoaded', function () {
    if ('cssRules' in CSSStyleRule.prototype && 'registerProperty' in CSS &&
        CSS.supports('grid-template-columns', 'subgrid'))
        return;
    document.body.insertAdjacentHTML('afterbegin', '<p class="banner" data-tone="bad" role="alert">' +
        'This browser is too old for shoal. Update it, or open this page on another device.</p>');
});

// A proxy may serve the page at /shoal, but its relative addresses need /shoal/. Pages load this
// script as "?theme.js", the one kind of address that works in both places (web_files.c).
if (!/(\/|\.html)$/.test(location.pathname))
    location.pathname += '/';
