// Bad input from clients of Stratum V2, and what the node answers. An outcome is a text such as
// "SubmitShares.Error stale-share" or "closed"; it is empty if the node ignores the input.
import { randomBytes } from 'node:crypto';
import { sha256d } from './bytes.mjs';
import { WAIT_S, check, checkReached } from './checks.mjs';
import { FLAGS, V2Miner } from './stratum_v2.mjs';
import { V2Connection } from './stratum_v2_connection.mjs';
import { Handshake } from './stratum_v2_handshake.mjs';
import { encode } from './stratum_v2_messages.mjs';

const OVERSIZE = 3000; // bytes of a payload; a node reads at most 2048
const NO_CHANNEL = 0x7fffffff;
const PROBE = 4242; // sequence number of the share that ends a case
// Messages that may come at any time.
const ROUTINE = ['NewMiningJob', 'NewExtendedMiningJob', 'SetNewPrevHash', 'SetTarget',
                 'SubmitShares.Success'];
const EASIEST = (1n << 256n) - 1n;

// One key in 65536 begins like a request of Stratum V1.
const KEY_LIKE_V1 = {
    secret: Buffer.alloc(32, 0x55),
    key: Buffer.from('7b226964223a312c226d6574686f640404040404040404040404040404040404' +
                     '5fb7d38d7a28dfa7284e7308b744b62ad71c17cded3392202dac5532aff37ef6', 'hex'),
};

const SHARE = { sequence_number: 7, job_id: 0x7fffffff, nonce: 1, ntime: 1800000000,
                version: 0x20000000, extranonce: '' };
const OPEN = { request_id: 9, nominal_hash_rate: 1000, max_target: EASIEST,
               min_extranonce_size: 2 };

/** Valid values of what clients send, without user name and channel. */
const VALUES = {
    'SetupConnection': { protocol: 0, min_version: 2, max_version: 2, flags: 0, endpoint_host: 'x',
                         endpoint_port: 1, vendor: 'x', hardware_version: '', firmware: '',
                         device_id: '' },
    'OpenStandardMiningChannel': OPEN,
    'OpenExtendedMiningChannel': OPEN,
    'UpdateChannel': { nominal_hash_rate: 1000, maximum_target: EASIEST },
    'CloseChannel': { reason_code: 'end' },
    'SubmitSharesStandard': SHARE,
    'SubmitSharesExtended': SHARE,
    'SetCustomMiningJob': {
        request_id: 9, mining_job_token: '', version: 2, prev_hash: '00'.repeat(32), min_ntime: 0,
        nbits: 0x1d00ffff, coinbase_tx_version: 2, coinbase_prefix: '',
        coinbase_tx_input_nSequence: 0, coinbase_tx_outputs: '', coinbase_tx_locktime: 0,
        merkle_path: [] },
    'RequestExtensions': { request_id: 9, extensions: [2, 3] },
};

/** A miner that also sends what it should not. */
class BadClient extends V2Miner {
    /**
     * A message that is valid but for `values`.
     *
     * @param {string} name
     * @param {Record<string, any>} [values]
     */
    frameOf(name, values = {}) {
        return encode(name, { user_identity: this.options.user, ...VALUES[name],
                              channel_id: this.channel?.channel_id ?? NO_CHANNEL, ...values });
    }

    /**
     * @param {string} name
     * @param {Record<string, any>} [values]
     */
    say(name, values = {}) {
        this.connection.sendFrame(this.frameOf(name, values));
    }

    /** Mines until it has sent a valid share. */
    mineShare() {
        const count = this.shares.length;
        while (this.shares.length === count)
            this.hashOnce();
    }

    /**
     * What the node answers to `run`. The node answers in order, so a share for no channel ends it.
     *
     * @param {(client: BadClient) => void} run
     */
    async outcomeOf(run) {
        const { connection } = this;
        const begin = connection.messages.length;
        run(this);
        this.say('SubmitSharesStandard', { channel_id: NO_CHANNEL, sequence_number: PROBE });
        const answers = () => connection.messages.slice(begin);
        const isProbe = ({ sequence_number: sequence }) => sequence === PROBE;
        await connection.until('an answer', () => connection.isClosed || answers().some(isProbe));
        const texts = answers()
            .filter((message) => !isProbe(message) && !ROUTINE.includes(message.name))
            .map(({ name, error_code: code }) => (code === undefined ? name : `${name} ${code}`));
        return [...texts, ...(connection.isClosed ? ['closed'] : [])].join(', ');
    }
}

/** @typedef {[what: string, run: (client: BadClient) => void, outcome: RegExp]} Case */

/**
 * A message that cannot be read.
 *
 * @param {string} name
 * @returns {Case[]}
 */
function spoil(name) {
    const send = (change) => (client) => {
        const frame = client.frameOf(name);
        client.connection.sendFrame({ ...frame, payload: change(frame.payload) });
    };
    const refused = /^(?!.*Success)/;
    return [
        [`${name}, truncated`, send((payload) => payload.subarray(0, -1)), refused],
        [`${name}, empty`, send(() => Buffer.alloc(0)), refused],
        [`${name}, oversized`, send((payload) =>
            Buffer.concat([payload, Buffer.alloc(OVERSIZE)])), /^closed$/],
    ];
}

const OTHERS = Object.keys(VALUES).filter((name) => name !== 'SetupConnection');

/** @type {Case[]} - Instead of a valid set-up. */
const SET_UP_CASES = [
    ['version 3', (client) => client.say('SetupConnection', { min_version: 3, max_version: 3 }),
     /^SetupConnection.Error protocol-version-mismatch/],
    ['job declaration', (client) => client.say('SetupConnection', { protocol: 1 }),
     /^SetupConnection.Error unsupported-protocol/],
    ['templates', (client) => client.say('SetupConnection', { protocol: 2 }),
     /^SetupConnection.Error unsupported-protocol/],
    ['own jobs', (client) => client.say('SetupConnection', { flags: FLAGS.workSelection }),
     /^SetupConnection.Error unsupported-feature-flags/],
    ...spoil('SetupConnection'),
    ...OTHERS.map((name) => [`${name} without set-up`, (client) => client.say(name), /^closed$/]),
];

/**
 * @param {Record<string, any>} values
 * @param {string} [kind]
 */
const opening = (values, kind = 'Standard') =>
    (client) => client.say(`Open${kind}MiningChannel`, values);

/** @type {Case[]} - After the opening of a standard channel. */
const CHANNEL_CASES = [
    ['no address', opening({ user_identity: 'rig1' }),
     /^OpenMiningChannel.Error (unknown-user|invalid-user-identity)$/],
    ['a largest target of 0', opening({ max_target: 0n }),
     /^OpenMiningChannel.Error max-target-out-of-range$/],
    ['a negative hashrate', opening({ nominal_hash_rate: -1 }),
     /^OpenMiningChannel.Error invalid-nominal-hashrate$/],
    ['a hashrate of NaN', opening({ nominal_hash_rate: NaN }),
     /^OpenMiningChannel.Error invalid-nominal-hashrate$/],
    ['an extended channel with standard jobs', opening({}, 'Extended'),
     /^OpenMiningChannel.Error extended-channels-not-supported-for-standard-jobs$/],
    ['1025 channels', (client) => {
        for (let i = 1; i <= 1024; i++)
            client.say('OpenStandardMiningChannel');
    }, /^(OpenStandardMiningChannel.Success, ){1023}OpenMiningChannel.Error too-many-channels$/],
    ['another set-up', (client) => client.say('SetupConnection'), /^(SetupConnection.*|closed|)$/],
    ['an update of another channel',
     (client) => client.say('UpdateChannel', { channel_id: NO_CHANNEL }),
     /^UpdateChannel.Error invalid-channel-id$/],
    ['the end of another channel',
     (client) => client.say('CloseChannel', { channel_id: NO_CHANNEL }), /^$/],
    ['a job of the miner', (client) => client.say('SetCustomMiningJob'),
     /^(SetCustomMiningJob.Error .*|)$/],
    ['an experimental extension', ({ connection }) => connection.sendFrame(
        { extension: 0x4000, type: 0, payload: Buffer.alloc(20) }), /^$/],
    ['extensions', (client) => client.say('RequestExtensions'), /^RequestExtensions.Success$/],
];

/**
 * @param {Record<string, any>} values
 * @returns {(client: BadClient) => void}
 */
const altered = (values) => (client) => {
    const { message } = client.shares[0];
    client.sendShare({ ...message, sequence_number: 1, ...values });
};

/** A nonce that is far from a share. */
function poorNonce({ header }) {
    const bytes = Buffer.from(header);
    do
        bytes[76]++;
    while (sha256d(bytes)[31] < 0x80);
    return bytes.readUInt32LE(76);
}

/** @type {Case[]} - After a valid share. */
const SHARE_CASES = [
    ['the same share', altered({}), /^SubmitShares.Error duplicate-share$/],
    ['an unknown job', altered({ job_id: NO_CHANNEL }), /^SubmitShares.Error invalid-job-id$/],
    ['another channel', altered({ channel_id: NO_CHANNEL }),
     /^SubmitShares.Error invalid-channel-id$/],
    ['a time of 1970', altered({ ntime: 1 }), /^SubmitShares.Error invalid-share$/],
    ['fixed version bits', altered({ version: 1 }),
     /^SubmitShares.Error invalid-non-rollable-version-bit$/],
    ['a nonce without work', (client) => altered({ nonce: poorNonce(client.shares[0]) })(client),
     /^SubmitShares.Error difficulty-too-low$/],
];

/** @type {Case[]} - After a valid share of an extended channel. */
const EXTENDED_CASES = [
    ...SHARE_CASES,
    ['a short extranonce', altered({ extranonce: '00' }),
     /^SubmitShares.Error bad-extranonce-size$/],
    ['a channel with 9 bytes to roll', opening({ min_extranonce_size: 9 }, 'Extended'),
     /^OpenMiningChannel.Error min-extranonce-size-too-large$/],
];

/** @type {Case[]} - After the opening of a standard channel. */
const SPOILED_CASES = OTHERS.flatMap((name) => [
    ...spoil(name),
    [`${name}, twice`, (client) => { client.say(name); client.say(name); }, /^(?!.*closed)/],
]);

/** The outcome over a connection of its own; again if a new block has ended the client's job. */
async function outcomeOfCase(run, connect) {
    for (;;) {
        const client = await connect();
        const outcome = await client.outcomeOf(run);
        client.connection.close();
        if (!outcome.includes('stale-share'))
            return outcome;
    }
}

/**
 * @param {string} what
 * @param {Case[]} cases
 * @param {() => Promise<BadClient>} connect
 */
async function judgeCases(what, cases, connect) {
    const wrong = [];
    for (const [name, run, wanted] of cases) {
        const outcome = await outcomeOfCase(run, connect);
        if (!wanted.test(outcome))
            wrong.push(`${name}: ${outcome || 'no answer'}, wanted ${wanted}`);
    }
    check(`bad input: ${cases.length} ${what}`, wrong.length === 0, wrong.join('; '));
}

/**
 * @param {number} port
 * @param {string} user
 */
export async function sendBadMessages(port, user) {
    const client = (kind) => new BadClient(port, { kind, user, pair: KEY_LIKE_V1 });
    const withChannel = async (kind = 'standard') => {
        const made = client(kind);
        await made.connect();
        return made;
    };
    await judgeCases('messages without a set-up', SET_UP_CASES, async () => {
        const made = client('standard');
        made.connection = new V2Connection(port, made.options);
        await made.connection.open();
        return made;
    });
    await judgeCases('requests', CHANNEL_CASES, withChannel);
    await judgeCases('spoiled messages', SPOILED_CASES, withChannel);
    for (const [kind, cases] of [['standard', SHARE_CASES], ['extended', EXTENDED_CASES]])
        await judgeCases(`shares, ${kind} channel`, cases, async () => {
            const made = await withChannel(kind);
            made.mineShare();
            return made;
        });
}

/** @param {number} port */
export async function sendBadKeys(port) {
    const { key } = new Handshake(null).pair;
    const plain = encode('SetupConnection', VALUES.SetupConnection).payload;
    const cases = [['a key and noise', Buffer.concat([key, randomBytes(100)])],
                   ['messages without encryption', Buffer.concat([plain, plain, plain, plain])]];
    for (const [what, bytes] of cases) {
        const connection = new V2Connection(port);
        await connection.connect();
        connection.socket.write(bytes);
        await checkReached(`bad input: ${what}: closed`, WAIT_S, () => connection.isClosed);
    }
}
