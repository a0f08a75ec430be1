// Stratum V2, seen by a client that shares no code with the node and has the limits of devices.
import { chmodSync, existsSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { addressOf } from './lib/addresses.mjs';
import { reversed, sha256d } from './lib/bytes.mjs';
import { Devchain } from './lib/daemons.mjs';
import { expand } from './lib/payout.mjs';
import { BIN, folder, runCommand, strerror } from './lib/processes.mjs';
import { EASY_BITS, poolOn } from './lib/scene.mjs';
import { Node, shoal } from './lib/shoal.mjs';
import { V2Miner, headerOf, merkleRootOf } from './lib/stratum_v2.mjs';
import { sendBadKeys, sendBadMessages } from './lib/stratum_v2_bad.mjs';
import { V2Connection } from './lib/stratum_v2_connection.mjs';
import { Bitaxe, Bitforge, Braiins, DIFFICULTY_1, NerdQaxe, Proxy }
    from './lib/stratum_v2_devices.mjs';
import { Handshake, readAuthority } from './lib/stratum_v2_handshake.mjs';
import { HEADER_SIZE, decode, encode, headerBytes, readHeader }
    from './lib/stratum_v2_messages.mjs';
import { HANDSHAKE, MESSAGES, SHARE_HASH } from './lib/stratum_v2_vectors.mjs';
import { WAIT_S, check, checkEqual, part, script, waitFor, within } from './lib/checks.mjs';

const hex = (text) => Buffer.from(text, 'hex');

function shakeHands(authority, now) {
    const pair = { secret: hex(HANDSHAKE.secret), key: hex(HANDSHAKE.request) };
    return new Handshake(authority, pair).finish(hex(HANDSHAKE.answer), now);
}

function refusalOf(authority, now) {
    try {
        shakeHands(authority, now);
        return '';
    } catch ({ message }) {
        return message;
    }
}

function knowsHandshake() {
    const { validFrom, validUntil } = HANDSHAKE;
    const authority = readAuthority(HANDSHAKE.authorityText);
    const { toServer, toClient, certificate } = shakeHands(authority, validFrom);
    const plain = hex(HANDSHAKE.fromClientPlain);
    const sealed = [plain.subarray(0, 6), plain.subarray(6)].map((piece) => toServer.seal(piece));
    checkEqual('client: it reads the authority key', authority.toString('hex'),
               HANDSHAKE.authority);
    checkEqual('client: it reads the certificate', certificate.validUntil, validUntil);
    checkEqual('client: it encrypts a frame', Buffer.concat(sealed).toString('hex'),
               HANDSHAKE.fromClient);
    checkEqual('client: it decrypts a frame',
               toClient.open(hex(HANDSHAKE.fromServer).subarray(0, 22)).toString('hex'),
               '000001060000');
    const other = Buffer.from(authority).reverse();
    checkEqual('client: it refuses another authority', refusalOf(other, validFrom),
               'certificate: not signed by the authority');
    checkEqual('client: it refuses an old certificate', refusalOf(authority, validUntil + 60),
               'certificate: not valid at this time');
}

function knowsMessages() {
    const wrong = MESSAGES.filter(({ name, values, bytes }) => {
        const frame = encode(name, values);
        const read = decode({ ...readHeader(bytes), payload: bytes.subarray(HEADER_SIZE) });
        const isRead = Object.entries(values)
            .every(([field, value]) => String(read[field]) === String(value));
        return !isRead || !bytes.equals(Buffer.concat([headerBytes(frame), frame.payload]));
    });
    check(`client: it reads and writes ${MESSAGES.length} messages`, wrong.length === 0,
          wrong.map(({ name }) => name).join(', '));
}

function knowsShares() {
    const [standard, extended, prevHash, opened, share] = ['NewMiningJob', 'NewExtendedMiningJob',
        'SetNewPrevHash', 'OpenExtendedMiningChannel.Success', 'SubmitSharesExtended']
        .map((wanted) => MESSAGES.find(({ name }) => name === wanted).values);
    const roots = [hex(standard.merkle_root),
                   merkleRootOf(extended, opened.extranonce_prefix + share.extranonce)];
    for (const root of roots) {
        const header = headerOf({ version: share.version, prev: prevHash.prev_hash,
                                  time: share.ntime, bits: prevHash.nbits }, root);
        header.writeUInt32LE(share.nonce, 76);
        checkEqual('client: it hashes a share', sha256d(header).toString('hex'), SHARE_HASH);
    }
}

const userOf = (name) => `${addressOf('devchain', 'p2wpkh', name).address}.${name}`;

const DEVICES = [
    ['standard channel', V2Miner, { kind: 'standard' }],
    ['extended channel', V2Miner, { kind: 'extended' }],
    ['Bitaxe', Bitaxe, {}],
    ['Bitaxe with a standard channel', Bitaxe, { kind: 'standard' }],
    ['NerdQAxe', NerdQaxe, {}],
    ['bitforge', Bitforge, {}],
    ['BraiinsOS', Braiins, {}],
];
const PROXIED = ['rig1', 'rig2', 'rig3'];

async function begin() {
    const daemon = await Devchain.make('v2-daemon', ['--bits', EASY_BITS]);
    await daemon.start();
    const pool = await poolOn(daemon, { version: 2 });
    const node = await Node.make('v2-node', pool, [daemon.url], { 'stratum-difficulty-min': 1e-9 });
    await node.start();
    return { daemon, node, authority: (await node.ask('status')).stratum.authority_key };
}

/** Each miner gets a job on a new block of another pool. */
async function nextBlock({ daemon }, miners) {
    const [id] = await daemon.rpc.call('generate', 1);
    await waitFor('jobs on the new block', WAIT_S, () =>
        miners.every(({ job }) => job?.prev === reversed(id)));
}

/** Submits one share that is no block, and waits for its answer.
 *  @param {V2Miner} miner */
async function submitShare(miner) {
    let share = null;
    while (share === null)
        share = miner.hashOnce((pow) => pow > expand(EASY_BITS));
    await within(WAIT_S, 'the answer to a share', miner.allAnswered());
}

function judgeShares(name, miner, count) {
    const errors = miner.shares.flatMap(({ answer }) => answer?.error ?? []);
    const faults = [...errors, ...miner.faults, miner.connection.fault].filter(Boolean);
    check(`${name}: its shares are accepted, and it can read all messages`,
          miner.accepted().length === count && faults.length === 0, faults.join('; '));
}

/** A share on the first job, one with another target, and one on the next block. */
async function mineLike(scene, [name, Kind, options]) {
    const miner = new Kind(scene.node.port, { user: `${userOf('device')}+sd=0.000000001`,
                                              authority: scene.authority, ...options });
    await miner.connect();
    await waitFor('a job', WAIT_S, () => miner.job !== null);
    await submitShare(miner);
    const harder = miner.target / 2n;
    miner.connection.send('UpdateChannel', { channel_id: miner.channel.channel_id,
                                             nominal_hash_rate: 1, maximum_target: harder });
    await waitFor('a job with another target', WAIT_S, () => miner.job.target <= harder);
    await submitShare(miner);
    await nextBlock(scene, [miner]);
    await submitShare(miner);
    judgeShares(name, miner, 3);
    miner.connection.close();
}

/** Channels of one address share jobs, and the API names the workers behind them. */
async function mineLikeProxy(scene) {
    const user = userOf('proxy');
    const proxy = new Proxy(scene.node.port, {
        authority: scene.authority, miners: PROXIED.map((worker) => ({ worker, user })) });
    await proxy.connect();
    for (const [i, miner] of proxy.miners.entries()) {
        await nextBlock(scene, proxy.miners);
        await submitShare(miner);
        judgeShares(`proxy, channel ${i + 1}`, miner, 1);
    }
    const group = proxy.miners[0].channel.group_channel_id;
    check('proxy: one job serves all channels', proxy.connection.messages.some((message) =>
        message.name === 'NewExtendedMiningJob' && message.channel_id === group));
    const { workers } = await scene.node.ask('address', { address: user.split('.')[0] });
    checkEqual('proxy: the API names the workers behind it',
               workers.filter(({ shares }) => shares.accepted > 0).map(({ name }) => name).sort()
                   .join(), PROXIED.join());
    proxy.connection.close();
}

/** In a pool of version 1: firmware of NerdQAxe cuts off what follows the point of a difficulty. */
async function judgeDifficulties() {
    const daemon = await Devchain.make('v2-hard', ['--bits', '1a00ffff']);
    await daemon.start();
    const pool = await poolOn(daemon, { 'version': 1, 'easiest-bits': '1b00ffff' });
    const node = await Node.make('v2-hard-node', pool, [daemon.url], { upnp: 0 });
    await node.start();
    for (const options of [{ nominalHashrate: 5e9 }, { maxTarget: DIFFICULTY_1 * 10n / 25n },
                           { user: `${userOf('whole')}+d=2.5` }]) {
        const miner = new NerdQaxe(node.port, { user: userOf('whole'), ...options });
        await miner.connect();
        const difficulty = DIFFICULTY_1 / miner.target;
        check(`NerdQAxe: difficulty ${difficulty} is whole`,
              difficulty > 1n && miner.target === DIFFICULTY_1 / difficulty);
        await waitFor('a job', WAIT_S, () => miner.job !== null);
        checkEqual('NerdQAxe: it reads the job', miner.faults.join(), '');
        miner.connection.close();
    }
}

async function verdictOf(port, options) {
    const connection = new V2Connection(port, options);
    const verdict = await connection.open().then(() => 'connected', ({ message }) => message);
    connection.close();
    return verdict;
}

async function judgeAuthority({ node: { port } }) {
    checkEqual('a client with the key of another node refuses this one',
               await verdictOf(port, { authority: HANDSHAKE.authorityText }),
               'certificate: not signed by the authority');
}

const DAY_S = 86400;

/** `shoal authority` on a machine without a home directory or a usable configuration. */
function offline(...args) {
    return runCommand(join(BIN, 'shoal'), ['authority', ...args],
                      { cwd: folder('offline'), env: { HOME: '', SHOAL_CONFIG: 'missing' } });
}

/** Installs the certificate as a Windows editor saves it, and checks the command's success. */
async function install({ node }, signed, ...flags) {
    const path = join(folder('offline'), 'node.cert');
    writeFileSync(path, `\ufeff${signed.out.replaceAll('\n', '\r\n')}`);
    const { code, error } =
        await shoal('certificate', 'install', path, '--data', node.data, ...flags);
    check('offline: the certificate is installed', code === 0, signed.error + error);
}

async function judgeOfflineMistakes({ node }, server) {
    const key = readFileSync(join(folder('offline'), 'authority.key'), 'utf8');
    writeFileSync(join(folder('offline'), 'next.key.new'), key);
    const mistakes = [
        [['new', 'authority.key'], 'already exists'],
        [['new', 'next.key'], 'next.key.new" already exists'],
        [['sign', join(node.data, 'miners-v2.key'), server], 'is the node\'s server key'],
        [['sign', 'authority.key', key], 'another kind of key'],
        [['sign', 'authority.key', server, '--for', '90'], 'such as 90d'],
        [['sign', 'node.cert', server], 'is not an authority key'],
        [['sign', 'missing.key', server], strerror('ENOENT')],
    ];
    for (const [args, words] of mistakes) {
        const { code, out, error } = await offline(...args);
        check(`offline: a mistake gets "${words}"`,
              code > 0 && out === '' && error.includes(words) && !error.includes(key.trim()),
              error);
    }
    for (const args of [['sign', 'authority.key', server], ['new', 'unprinted.key']]) {
        const { code, error } = await runCommand(
            'sh', ['-c', '"$0" authority "$@" >/dev/full', join(BIN, 'shoal'), ...args],
            { cwd: folder('offline') });
        check(`offline: "${args[0]}" fails if its output finds a full disk`,
              code === 1 && !error.includes('Signed'), error);
    }
}

async function judgeNewAuthority(scene, server) {
    const key = join(folder('offline'), 'new.key');
    const authority = (await offline('new', key)).out.trim();
    checkEqual('offline: only its owner can read a new key', statSync(key).mode & 0o777, 0o600);
    chmodSync(key, 0o755); // as on a USB stick
    const signed = await offline('sign', key, server);
    check('offline: an open key file causes a warning', signed.error.includes('chmod 600'));
    await install(scene, signed, '--new-authority');
    checkEqual('offline: a client with the new key connects',
               await verdictOf(scene.node.port, { authority }), 'connected');
}

/** The node's authority key moves to another machine, and miners keep its public key. */
async function mineWithOfflineKey(scene) {
    const { node, authority } = scene;
    const connectIn = (days) =>
        verdictOf(node.port, { authority, now: Date.now() / 1000 + days * DAY_S });
    const server = (await shoal('certificate', 'request', '--data', node.data)).out;
    renameSync(join(node.data, 'authority.key'), join(folder('offline'), 'authority.key'));
    await install(scene, await offline('sign', 'authority.key', server, '--for', '2d'));
    await node.process.stop();
    await node.start();
    check('offline: a restart makes no authority key',
          !existsSync(join(node.data, 'authority.key')));
    const miner = new Bitaxe(node.port, { user: `${userOf('offline')}+sd=0.000000001`, authority });
    await miner.connect();
    await waitFor('a job', WAIT_S, () => miner.job !== null);
    await submitShare(miner);
    checkEqual('offline: a client accepts the certificate tomorrow', await connectIn(1),
               'connected');
    checkEqual('offline: a client refuses the expired certificate', await connectIn(2.01),
               'certificate: not valid at this time');
    await install(scene, await offline('sign', 'authority.key', server));
    checkEqual('offline: a client accepts the renewed one', await connectIn(179), 'connected');
    await submitShare(miner);
    judgeShares('offline: miner across a renewal', miner, 2);
    miner.connection.close();
    await judgeOfflineMistakes(scene, server);
    await judgeNewAuthority(scene, server);
}

/** Another miner continues on its connection. */
async function sendBadInput(scene) {
    const other = new V2Miner(scene.node.port, { user: userOf('other'), kind: 'extended' });
    await other.connect();
    await sendBadKeys(scene.node.port);
    await sendBadMessages(scene.node.port, userOf('bad'));
    await nextBlock(scene, [other]);
    await submitShare(other);
    judgeShares('miner beside bad input', other, 1);
    other.connection.close();
}

await script('stratum_v2', async () => {
    await part('client', () => {
        knowsHandshake();
        knowsMessages();
        knowsShares();
    });
    const scene = await begin();
    await part('authority', () => judgeAuthority(scene));
    for (const device of DEVICES)
        await part(device[0], () => mineLike(scene, device));
    await part('proxy', () => mineLikeProxy(scene));
    await part('difficulties', judgeDifficulties);
    await part('bad input', () => sendBadInput(scene));
    await part('offline key', () => mineWithOfflineKey(scene));
});
