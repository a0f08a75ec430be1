// Functions for fields and values that several cards of the settings share.

export const PASSWORD = { type: 'password', autocomplete: 'new-password' };

/** @param {Api['Config']} config @param {string} key */
export function valueOf(config, key) {
    return config.values.find(({ name }) => name === key)?.value ?? '';
}

/** @param {Api['Config']} config @param {string} key */
export function sourceOf(config, key) {
    return config.values.find(({ name }) => name === key)?.source ?? 'default';
}

/** @param {Api['Config']} config */
export function hasProxy(config) {
    return valueOf(config, 'proxy') !== '';
}

/** @param {string} list - As the document `config` has it. */
export function lines(list) {
    return list.split(', ').join('\n');
}
