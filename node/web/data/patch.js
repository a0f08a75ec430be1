// Applies the patches of the request "changes". docs/reference/api-reference.md, Patches, has their
// format.

/** @param {any} before - Stays unchanged. @param {any} patch @returns {any} The new value. */
export function patched(before, patch) {
    if (patch === null || typeof patch !== 'object')
        return patch;
    if (Array.isArray(patch))
        return patch[0];
    /** @param {any} value @param {number} i */
    const renewed = (value, i) => (i in patch ? patched(value, patch[i]) : value);
    if (!Array.isArray(before))
        return Object.fromEntries(
            Object.entries(before).map(([name, value], i) => [name, renewed(value, i)]));
    const { shift = 0, length = before.length } = patch;
    return Array.from({ length }, (_, i) => renewed(before[i + shift], i));
}
