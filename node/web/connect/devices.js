// The devices of "Connect your miner", and the values for the fields of their settings
// (docs/guides/miners.md). No access to the page.

/** @typedef {'v1' | 'tls' | 'v2'} Protocol */
/**
 * The answers of the form, checked.
 * @typedef {object} Wish
 * @property {Protocol} protocol
 * @property {string} host - An IPv6 address has no brackets.
 * @property {number} port
 * @property {string} name - ADDRESS or ADDRESS.WORKER.
 * @property {string[]} options - Such as "solo" and "doge=ADDRESS".
 * @property {string} key - The authority key of Stratum V2.
 * @property {string | null} certificate - Null if the operator has installed one; empty if it is hidden.
 * @property {string} algorithm
 * @property {boolean} hasCashAddr - Devices do not find such an address among the payouts.
 */
/**
 * One field of a device. isChoice: the value is selected there, not typed.
 * @typedef {{ label: string, value: string, note?: string, isChoice?: boolean }} Setting
 */
/**
 * The most payouts that fit into the coinbase of a device, if a pool can have more.
 * @typedef {object} Limit
 * @property {string} subject - Begins a sentence.
 * @property {number} withSegwit - On a coin with segwit, whose payouts are the longest.
 * @property {number} withoutSegwit
 * @property {Protocol} [protocol] - The only one that has the limit.
 * @property {boolean} [isPresumed]
 */
/**
 * @typedef {object} Device
 * @property {string} id
 * @property {string} name
 * @property {string} [algorithm] - The only one that it mines.
 * @property {Protocol[]} protocols
 * @property {boolean} [needsAuthority] - Its TLS refuses self-signed certificates.
 * @property {number} [userMax] - Bytes of the longest user name that its firmware keeps.
 * @property {Limit} [limit]
 * @property {string | null} [secondPool] - Its name in the device, if unusual; null: it has none.
 * @property {(wish: Wish) => Setting[]} settings
 */

/** @type {Record<Protocol, string>} */
export const PROTOCOLS = { v1: 'Stratum V1', tls: 'Stratum V1 with TLS', v2: 'Stratum V2' };
const ADVANCED = 'Under Show Advanced Options.';
const SCHEMES = { v1: 'stratum+tcp', tls: 'stratum+ssl', v2: 'stratum2+tcp' };

/** @param {Wish} wish */
function urlOf({ protocol, host, port, key }) {
    return `${SCHEMES[protocol]}://${host.includes(':') ? `[${host}]` : host}:${port}` +
        (protocol === 'v2' ? `/${key}` : '');
}

/** @param {Wish} wish @returns {string} With the options in Stratum V2, which has no password. */
export function userOf({ protocol, name, options }) {
    return protocol === 'v2' ? [name, ...options].join('+') : name;
}

/** @param {Wish} wish @returns {string} An Avalon Nano 3S refuses commas, and cuts at a space. */
function passwordOf({ protocol, options }) {
    return protocol === 'v2' || options.length === 0 ? 'x' : options.join('+');
}

/** @param {string} label @param {string} value @returns {Setting} */
function choice(label, value) {
    return { label, value, isChoice: true };
}

/** @param {string} pem @returns {Setting} */
function certificateSetting(pem) {
    return pem === '' ? choice('Certificate', 'Sign in to copy it') : { label: 'Certificate', value: pem };
}

/** @param {Wish} wish @param {string} userLabel @returns {Setting[]} The fields of AxeOS. */
function axeSettings(wish, userLabel) {
    return [
        { label: 'Stratum Host', value: wish.host },
        { label: 'Stratum Port', value: String(wish.port) },
        choice('Stratum Protocol', wish.protocol === 'v2' ? 'Stratum V2' : 'Stratum V1'),
        { label: userLabel, value: userOf(wish) },
        { label: 'Password', value: passwordOf(wish) },
    ];
}

/** @param {Wish} wish @returns {Setting[]} */
function bitaxeSettings(wish) {
    const settings = axeSettings(wish, 'User');
    if (wish.protocol === 'v2')
        settings.push({ ...choice('SV2 Channel Type', 'Standard Channels'),
                        note: 'A Bitaxe Max has only Extended Channels.' },
                      { label: 'SV2 Authority Pubkey', value: wish.key },
                      choice('Require Authentication', 'on'));
    const tls = wish.certificate === null ? 'TLS (System certificate)' : 'TLS (Custom CA certificate)';
    if (wish.protocol !== 'v2')
        settings.push({ ...choice('Connection Security', wish.protocol === 'tls' ? tls : 'No TLS'),
                        note: ADVANCED });
    if (wish.protocol === 'tls' && wish.certificate !== null)
        settings.push(certificateSetting(wish.certificate));
    if (wish.hasCashAddr)
        settings.push({ ...choice('Decode Coinbase Tx', 'off'),
                        note: `${ADVANCED} It misreads the payouts of this coin.` });
    return settings;
}

/** @param {Wish} wish @returns {Setting[]} */
function nerdAxeSettings(wish) {
    const settings = axeSettings(wish, 'Username');
    if (wish.hasCashAddr || !wish.options.includes('solo'))
        settings.push({ ...choice('Coinbase Verification: Enforce', 'off'), note: wish.hasCashAddr ?
            'This check always fails with the addresses of this coin, also solo.' :
            'Otherwise it blocks the pool at the first job that does not pay you.' });
    if (wish.protocol === 'v2')
        return [...settings, choice('SV2 Channel Type', 'Extended Channel'),
                { label: 'SV2 Authority Public Key', value: wish.key }];
    return [...settings, choice('Encrypted connection (TLS)', wish.protocol === 'tls' ? 'on' : 'off')];
}

/** @param {Wish} wish @returns {Setting[]} */
function nerdMinerSettings(wish) {
    return [
        { label: 'Pool url', value: wish.host },
        { label: 'Pool port', value: String(wish.port) },
        { label: 'Pool password', value: passwordOf(wish) },
        { label: 'Your BTC address', value: userOf(wish) },
    ];
}

/** @param {Wish} wish @returns {Setting[]} */
function urlSettings(wish) {
    return [
        { label: 'URL', value: urlOf(wish), note: 'Also called pool or mining address.' },
        { label: 'Worker', value: userOf(wish), note: 'Also called user or miner name.' },
        { label: 'Password', value: passwordOf(wish) },
    ];
}

/** @param {Wish} wish @returns {Setting[]} */
function otherSettings(wish) {
    const settings = [...urlSettings(wish),
                      { label: 'Host', value: wish.host, note: 'If there is no field for a URL.' },
                      { label: 'Port', value: String(wish.port) }];
    if (wish.protocol === 'v2')
        settings.push({ label: 'Authority public key', value: wish.key });
    if (wish.protocol === 'tls' && wish.certificate !== null)
        settings.push({ ...certificateSetting(wish.certificate),
                        note: 'Self-signed. Install it if the device checks certificates.' });
    return settings;
}

/** @param {Wish} wish @returns {Setting[]} No value has a character that a shell would act on. */
function cpuminerSettings(wish) {
    return [{ label: 'Command', value: `minerd -a ${wish.algorithm} -o "${urlOf(wish)}" ` +
        `-u ${userOf(wish)} -p ${passwordOf(wish)}` }];
}

/** @type {Device[]} */
const DEVICES = [
    { id: 'bitaxe', name: 'Bitaxe', algorithm: 'sha256d', protocols: ['v1', 'tls', 'v2'],
      secondPool: 'Fallback Pool', settings: bitaxeSettings },
    { id: 'nerdaxe', name: 'NerdAxe, NerdQAxe', algorithm: 'sha256d', protocols: ['v1', 'tls', 'v2'],
      limit: { subject: 'With Stratum V2, firmware before 1.1.1 or 1.0.37.4-LTS',
               protocol: 'v2', withSegwit: 34, withoutSegwit: 44 },
      needsAuthority: true, secondPool: 'Fallback Stratum Pool', settings: nerdAxeSettings },
    { id: 'nerdminer', name: 'NerdMiner', algorithm: 'sha256d', protocols: ['v1'], userMax: 79,
      limit: { subject: 'A NerdMiner', withSegwit: 2, withoutSegwit: 3 },
      secondPool: null, settings: nerdMinerSettings },
    { id: 'antminer', name: 'Antminer S', algorithm: 'sha256d', protocols: ['v1'],
      limit: { subject: 'An S11 to S19 with stock firmware', withSegwit: 13, withoutSegwit: 18,
               isPresumed: true },
      settings: urlSettings },
    { id: 'antminer-l', name: 'Antminer L', algorithm: 'scrypt', protocols: ['v1'],
      settings: urlSettings },
    { id: 'goldshell', name: 'Goldshell Mini-DOGE', algorithm: 'scrypt', protocols: ['v1'],
      settings: urlSettings },
    { id: 'elphapex', name: 'ElphaPex DG Home 1, DG1', algorithm: 'scrypt', protocols: ['v1'],
      settings: urlSettings },
    { id: 'volcminer', name: 'VolcMiner D1, Hammer D10', algorithm: 'scrypt', protocols: ['v1'],
      settings: urlSettings },
    { id: 'avalon', name: 'Avalon', algorithm: 'sha256d', protocols: ['v1'], userMax: 63,
      settings: urlSettings },
    { id: 'whatsminer', name: 'Whatsminer', algorithm: 'sha256d', protocols: ['v1'], userMax: 127,
      settings: urlSettings },
    { id: 'braiins', name: 'Braiins OS', algorithm: 'sha256d', protocols: ['v1', 'v2'],
      settings: urlSettings },
    { id: 'cpuminer', name: 'cpuminer', protocols: ['v1'], secondPool: null, settings: cpuminerSettings },
    { id: 'other', name: 'Another device', protocols: ['v1', 'tls', 'v2'], settings: otherSettings },
];

/**
 * A device changes to its second pool whenever the node is off or has no work.
 * @param {Device} device @param {Wish} wish
 * @returns {Setting[]}
 */
export function settingsOf({ settings, secondPool = 'Second and third pool' }, wish) {
    return secondPool === null ? settings(wish) :
        [...settings(wish), { ...choice(secondPool, 'Your fall-back pool, or as above'),
                              note: 'A factory setting there pays a stranger.' }];
}

/** @param {string} [algorithm] - Undefined: any. */
export function devicesFor(algorithm) {
    return DEVICES.filter((device) =>
        algorithm === undefined || (device.algorithm ?? algorithm) === algorithm);
}

/** @param {string} id - Of a device. @returns {string | undefined} Undefined: any. */
export function algorithmOf(id) {
    return DEVICES.find((device) => device.id === id)?.algorithm;
}

/**
 * @param {Device} device
 * @param {string} protocol
 * @param {boolean} hasSegwit
 * @returns {string[]} Advice about its limit of payouts, for mining in the pool.
 */
export function limitAdvice({ limit }, protocol, hasSegwit) {
    if (limit === undefined || (limit.protocol ?? protocol) !== protocol)
        return [];
    return [`${limit.subject} mines for a fall-back pool, or else solo, while the pool pays ` +
                `more than about ${hasSegwit ? limit.withSegwit : limit.withoutSegwit} addresses.`,
            ...(limit.isPresumed ? ['That limit is only presumed, so you can try it anyway.'] : []),
            ...(limit.protocol === undefined ? [] : ['Stratum V1 fits more.'])];
}

/** @param {Device} device @param {boolean} isSelfSigned - About the node's certificate. */
export function protocolsOf({ protocols, needsAuthority }, isSelfSigned) {
    return protocols.filter((each) => !(each === 'tls' && needsAuthority && isSelfSigned));
}
