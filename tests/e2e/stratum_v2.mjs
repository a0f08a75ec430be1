// Stratum V2, seen by a client that shares no code with the node.
import { addressOf } from './lib/addresses.mjs';
import { Asker } from './lib/asker.mjs';
import { reversed, sha256d } from './lib/bytes.mjs';
import { Devchain } from './lib/daemons.mjs';
import { expand } from './lib/payout.mjs';
import { judgeBlock, linksOf } from './lib/referee.mjs';
import { EASY_BITS, poolOn } from './lib/scene.mjs';
import { Node } from './lib/shoal.mjs';
import { StratumMiner } from './lib/stratum.mjs';
import { V2Miner, headerOf, merkleRootOf } from './lib/stratum_v2.mjs';
import { sendBadKeys, sendBadMessages } from './lib/stratum_v2_bad.mjs';
import { V2Connection } from './lib/stratum_v2_connection.mjs';
import { Bitaxe, Bitforge, Braiins, DIFFICULTY_1, NerdQaxe, Proxy }
    from './lib/stratum_v2_devices.mjs';
import { Handshake, readAuthority } from './lib/stratum_v2_handshake.mjs';
import { HEADER_SIZE, decode, encode, headerBytes, readHeader }
    from './lib/stratum_v2_messages.mjs';
import { HANDSHAKE, MESSAGES, SHARE_HASH } from './lib/stratum_v2_vectors.mjs';
import { check, checkEqual, checkReached, part, script, sleep, waitFor, within }
    from './lib/checks.mjs';

const SHARES = 5;               // of each miner
const HASHES_PER_SECOND = 20000;
const SECONDS = 60;             // longest wait for what takes two on average, six if slow
const OTHER_BLOCKS_MS = 700;    // between blocks of other pools
const GRAIN_DIFFICULTY = 0.000002; // shares of it are grains; jobs may be easier
const GRAIN_TARGET = DIFFICULTY_1 * 500000n;
const KINDS = ['standard', 'extended'];
const STANDARD = { kind: 'standard' };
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

/**
 * The accepted shares that are grains, whatever their job asked for.
 * @param {V2Miner} miner
 */
function surelyGrains(miner) {
    return miner.accepted().filter(({ pow }) => pow <= GRAIN_TARGET);
}

/** A node and the miners that must not notice what others do. */
class Scene {
    async begin() {
        this.daemon = await Devchain.make('v2-daemon', ['--bits', EASY_BITS]);
        await this.daemon.start();
        this.coin = setInterval(() => this.daemon.rpc.call('generate', 1).catch(() => {}),
                                OTHER_BLOCKS_MS);
        // A fast miner's grains can be as hard as links, so these must stay below GRAIN_DIFFICULTY.
        this.pool = await poolOn(this.daemon, { version: 2 });
        this.node = await Node.make('v2-node', this.pool, [this.daemon.url],
                                    { 'upnp': 0, 'stratum-shares-per-minute': 600 });
        await this.node.start();
        this.authority = (await this.node.report('status')).stratum.authority_key;
        // They hash in this process: faster ones would delay each message on a slow processor.
        this.v1 = this.miner(StratumMiner, 'v1', { hashesPerSecond: HASHES_PER_SECOND / 4 });
        this.v2 = KINDS.map((kind) => this.miner(V2Miner, kind, { kind }));
        this.runs = [this.v1, ...this.v2].map((miner) => miner.run());
    }

    /**
     * @template {StratumMiner} T
     * @param {new (port: number, options: object) => T} Kind
     * @param {string} name
     * @param {object} [options]
     * @returns {T}
     */
    miner(Kind, name, options = {}) {
        return new Kind(this.node.port, { user: userOf(name), authority: this.authority,
                                          hashesPerSecond: HASHES_PER_SECOND, ...options });
    }

    /** Shares that were acknowledged before `kill -9` are there after it. */
    async kill() {
        const user = `${userOf('killed')}+d=${GRAIN_DIFFICULTY}`;
        const miners = KINDS.map((kind) => this.miner(V2Miner, kind, { kind, user }));
        const runs = miners.map((miner) => miner.run());
        await waitFor('shares before the kill', SECONDS, () =>
            miners.every((miner) => surelyGrains(miner).length > 1));
        await this.node.process.kill();
        miners.forEach((miner) => miner.stop());
        await Promise.all(runs);
        await this.node.start();
        await this.judgeGrains('kill -9 of the node', user,
                               miners.flatMap(surelyGrains));
    }

    async judgeCredit() {
        for (const miner of this.v2) {
            const { kind, user } = miner.options;
            await this.judgeGrains(kind, user, surelyGrains(miner));
        }
    }

    /** The node has all these shares, under the address of the user. */
    async judgeGrains(what, user, grains) {
        const asker = new Asker(this.node);
        const found = [];
        for (const { id } of grains) // the control socket holds only 4 KB of waiting requests
            found.push(await asker.ask('share', { id }).catch(({ message }) => ({ message })));
        asker.close();
        const lost = found.filter(({ address }) => address !== user.split('.')[0]);
        check(`${what}: the share-chain has all ${grains.length} grains`,
              grains.length > 0 && lost.length === 0, lost[0]?.message);
    }

    /** Mines a block over this miner's channel, and judges what it pays. */
    async judgeBlock(miner) {
        const { kind } = miner.options;
        const blocks = () => miner.accepted().filter(({ pow }) => pow <= expand(EASY_BITS));
        const before = blocks().length;
        for (; blocks().length === before; await sleep(0))
            for (let i = 0; i < 1000; i++)
                miner.hashOnce();
        const ids = blocks().slice(before).map(({ id }) => reversed(id)); // of the same height
        const found = await waitFor(`${kind}: a block in the chain`, SECONDS, async () =>
            (await this.node.report('blocks')).blocks
                .find((block) => ids.includes(block.id) && block.place === 'in_chain'));
        const links = linksOf(this.pool, await this.node.report('credits'));
        const asker = new Asker(this.node);
        const { problem, outputs } = await judgeBlock(this.daemon, asker, this.pool, links, found);
        asker.close();
        check(`${kind}: block ${found.height} pays ${outputs} outputs as computed`,
              outputs > 1 && problem === '', problem);
    }

    /** Without competitors, every block gets into the chain. */
    async judgeBlocks() {
        const all = [this.v1, ...this.v2];
        await waitFor('jobs for all', SECONDS, () => all.every(({ job }) => job !== null));
        clearInterval(this.coin);
        all.forEach((miner) => { miner.isPaused = true; });
        for (const miner of this.v2)
            await within(SECONDS, 'a block', this.judgeBlock(miner));
    }

    async end() {
        [this.v1, ...this.v2].forEach((miner) => miner.stop());
        await Promise.all(this.runs);
        this.v2.forEach((miner) => judgeShares(miner.options.kind, miner));
        checkEqual('the node ends well', (await this.node.process.stop()).code, 0);
    }
}

function judgeShares(name, miner) {
    const errors = miner.shares.flatMap(({ answer }) => answer?.error ?? [])
        .filter((error) => error !== 'stale-share');
    const faults = [...errors, ...miner.faults, miner.connection?.fault ?? ''];
    const accepted = miner.accepted().length;
    check(`${name}: ${accepted} shares are accepted, and none refused`,
          accepted >= SHARES && faults.every((text) => text === ''),
          faults.filter((text) => text !== '').slice(0, 3).join('; '));
}

async function judgeCounts({ node }, miner) {
    const { kind, user } = miner.options;
    const accepted = miner.accepted().length;
    const { miners } = await node.report('miners');
    const shown = miners.find((one) => one.user === user);
    check(`${kind}: the API counts ${accepted} shares of ${user}`,
          shown?.shares.accepted >= accepted, JSON.stringify(shown));
}

/** New blocks, another difficulty, and a connection that is lost. */
async function changeWork(scene, miner) {
    const { kind } = miner.options;
    const next = (what, isIt) => checkReached(`${kind}: it mines ${what}`, SECONDS, () =>
        miner.accepted().some((share) => share.connection === miner.connection && isIt(share)));
    await waitFor(`shares of ${kind}`, SECONDS, () => miner.accepted().length > SHARES);
    const { connection } = miner;
    const { prev } = miner.accepted()[0];
    await next('on the next block', (share) => share.prev !== prev);
    await judgeCounts(scene, miner);
    const harder = miner.target / 2n;
    connection.send('UpdateChannel', { channel_id: miner.channel.channel_id,
                                       nominal_hash_rate: HASHES_PER_SECOND,
                                       maximum_target: harder });
    await next('with another target', (share) => share.target <= harder);
    check(`${kind}: all of this over one connection`, miner.connection === connection);
    connection.close();
    await next('after a loss', () => miner.connection !== connection);
}

const PROXIED = ['rig1', 'rig2', 'rig3'];
const DEVICES = [['Bitaxe', Bitaxe, {}], ['Bitaxe with a standard channel', Bitaxe, STANDARD],
                 ['NerdQAxe', NerdQaxe, {}], ['bitforge', Bitforge, {}],
                 ['BraiinsOS', Braiins, {}]];

async function mineLikeDevices(scene) {
    const devices = DEVICES.map(([, Kind, options], i) =>
        scene.miner(Kind, `device${i}`, options));
    const proxy = scene.miner(Proxy, 'proxy', {
        miners: PROXIED.map((worker) => ({ worker, user: userOf('proxy') })),
    });
    const runs = [...devices, proxy].map((miner) => miner.run());
    const all = [...devices, ...proxy.miners];
    await waitFor('shares of all devices', SECONDS, () =>
        all.every((miner) => miner.accepted().length >= SHARES)).catch(() => {});
    [...devices, proxy].forEach((miner) => miner.stop());
    await Promise.all(runs);
    DEVICES.forEach(([name], i) => judgeShares(name, devices[i]));
    proxy.miners.forEach((miner, i) => judgeShares(`proxy, channel ${i + 1}`, miner));
    await judgeProxy(scene, proxy);
}

/** Channels of one address share jobs, and the API names the workers behind them. */
async function judgeProxy({ node }, { connection, miners: [{ channel }], options }) {
    const shared = connection.messages.filter((message) =>
        message.name === 'NewExtendedMiningJob' && message.channel_id === channel.group_channel_id);
    check(`proxy: ${shared.length} jobs for all channels`, shared.length > 0);
    const asker = new Asker(node);
    const { workers } = await asker.ask('address',
        { address: options.miners[0].user.split('.')[0] });
    asker.close();
    const named = workers.filter(({ name, shares }) =>
        PROXIED.includes(name) && shares.accepted > 0);
    checkEqual('proxy: the API names the workers behind it', named.length, PROXIED.length);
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
        await waitFor('a job', SECONDS, () => miner.job !== null);
        checkEqual('NerdQAxe: it reads the job', miner.faults.join(), '');
        miner.connection.close();
    }
}

async function judgeAuthority({ node: { port } }) {
    const connection = new V2Connection(port, { authority: HANDSHAKE.authorityText });
    const refusal = await connection.open().then(() => 'connected', ({ message }) => message);
    checkEqual('a client with the key of another node refuses this one', refusal,
               'certificate: not signed by the authority');
    connection.close();
}

/** Sends all bad messages; the other miners go on over their connections. */
async function sendBadInput(scene) {
    const others = [scene.v1, ...scene.v2];
    const before = others.map((miner) => [miner.connection, miner.accepted().length]);
    await sendBadMessages(scene.node.port, userOf('bad'));
    const isUnharmed = others.every((miner, i) =>
        miner.connection === before[i][0] && miner.accepted().length > before[i][1]);
    check('bad input: other miners do not notice', isUnharmed);
}

// ----

await script('stratum_v2', async () => {
    await part('client', () => {
        knowsHandshake();
        knowsMessages();
        knowsShares();
    });
    const scene = new Scene();
    await scene.begin();
    await part('authority', () => judgeAuthority(scene));
    const keys = part('bad keys', () => sendBadKeys(scene.node.port));
    await Promise.all([
        part('devices', () => mineLikeDevices(scene)),
        part('difficulties', judgeDifficulties),
        ...scene.v2.map((miner) => part('changes', () => changeWork(scene, miner))),
    ]);
    await part('bad input', () => sendBadInput(scene));
    await keys;
    await part('credit', () => scene.judgeCredit());
    await part('kill', () => scene.kill());
    await part('blocks', () => scene.judgeBlocks());
    await part('end', () => scene.end());
});
