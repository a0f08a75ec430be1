// The time zone in which the node adds up payments: that of the browser, by its name. If the node
// does not know that name, the zone's offset at the beginning of the year replaces it.

/** @type {string | undefined} */
const NAME = Intl.DateTimeFormat().resolvedOptions().timeZone;
let refusal = '';

// How far the browser's time zone is behind UTC at the beginning of the year, in minutes.
function minutesBehind() {
    return new Date(new Date().getFullYear(), 0, 1).getTimezoneOffset();
}

/** @param {number} number */
export function twoDigits(number) {
    return String(number).padStart(2, '0');
}

/** @returns {string} As "Europe/London", or else as "+01:00". */
export function zone() {
    if (NAME && refusal === '')
        return NAME;
    const minutes = Math.abs(minutesBehind());
    return `${minutesBehind() > 0 ? '-' : '+'}${twoDigits(Math.floor(minutes / 60))}:` +
        twoDigits(minutes % 60);
}

/** @param {string} detail - The node's reason to refuse the name. */
export function refuseZone(detail) {
    refusal = detail;
}

/** @returns {string} Why dates ignore summer time; "" if they follow it. */
export function zoneWords() {
    return refusal === '' ? '' : `Dates ignore summer time. The node reports: ${refusal}.`;
}

/**
 * As "2026-12-31", in the zone.
 * @param {number} seconds
 */
export function dayOf(seconds) {
    const behind = zone() === NAME ? new Date(seconds * 1000).getTimezoneOffset() : minutesBehind();
    return new Date((seconds - behind * 60) * 1000).toISOString().slice(0, 10);
}
