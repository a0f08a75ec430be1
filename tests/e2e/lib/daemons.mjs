// The coin daemons that the scripts run: devchain, litecoind, bcoin and lcoin, and those that
// variables name.
//
// `node/packaging/install-packages e2e` installs Debian's litecoind. In tests/e2e,
// `npm ci --ignore-scripts` installs bcoin and lcoin without compiling anything: package.json
// replaces their leveldown by a release with prebuilt binaries for current versions of Node.js.
//
// litecoind gives templates once it has a peer, for which an open connection is enough, and a
// block of today (`generatetoaddress 1`). Its MWEB begins at height 432, and getblocktemplate
// fails unless the first block with it brings coins there: at height 431 the wallet must send some
// to an address from `getnewaddress "" mweb`. `gettxoutsetinfo` makes it write its chain to disk;
// `kill -9` loses later blocks.
//
// bcoin loses no blocks when killed. --no-wallet and --listen=false avoid a wallet and a listener
// on the usual port; --workers=false saves a process for each core. lcoin keeps its chain in
// memory and rejects batches of calls ("no routes"); otherwise it behaves like bcoin.
import { connect } from 'node:net';
import { join } from 'node:path';
import { addressOf } from './addresses.mjs';
import { BIN, Process, TOP, findProgram, folder, freePort } from './processes.mjs';
import { Rpc } from './rpc.mjs';
import { MissingProgram, WAIT_S, waitFor } from './checks.mjs';

const PACKAGES = join(TOP, 'tests/e2e/node_modules');
export const MWEB_HEIGHT = 432; // of litecoind's regtest
const TEN_YEARS_S = 3653 * 86400;
const DEVCHAINS = { '--scrypt': 'devchain-scrypt', '--aux': 'devchain-aux',
                    '--cash': 'bitcoincash-regtest' }; // by option

class Daemon {
    constructor(name, chain, port, place = {}) {
        this.name = name;
        this.chain = chain;
        this.rpc = new Rpc(port, place);
        this.port = port;
        this.url = this.rpc.url;
        this.flags = {}; // flags of a node that connects to this daemon
        this.env = {};
        this.process = null;
    }

    // For daemons that store a chain on disk and connect to peers.
    async prepare() {
        this.folder = folder(this.name);
        this.p2pPort = await freePort();
        return this;
    }

    launch(command, args, env = {}) {
        this.process = new Process(this.name, command, args, { env: { ...this.env, ...env } });
    }

    // Mines blocks with the daemon's own miner.
    generate(count, address) {
        return this.rpc.call('generatetoaddress', count, address);
    }

    async ready() {
        await waitFor(`${this.name} to answer`, WAIT_S, async () => {
            if (!this.process.isRunning())
                throw new Error(`${this.name} has ended: ${this.process.log().slice(-500)}`);
            return await this.rpc.call('getblockcount') >= 0;
        });
    }
}

// bcoin, and lcoin, which is derived from it.
class Coin extends Daemon {
    async startNode(script, more, env) {
        this.launch(process.execPath, [join(PACKAGES, script), '--network=regtest',
            `--prefix=${this.folder}`, '--no-auth=true', '--no-wallet', '--log-file=false',
            '--log-level=info', '--http-host=127.0.0.1', `--http-port=${this.port}`,
            '--listen=false', `--port=${this.p2pPort}`, ...more], { BCOIN_NO_NATIVE: '1', ...env });
        await this.ready();
    }
}

export class Bcoin extends Coin {
    static async make(name) {
        return new Bcoin(name, 'regtest', await freePort()).prepare();
    }

    async start() {
        await this.startNode('bcoin/bin/node', ['--memory=false', '--workers=false'],
                             { NODE_BACKEND: 'js' });
    }
}

export class Lcoin extends Coin {
    static async make(name) {
        return new Lcoin(name, 'litecoin-regtest', await freePort()).prepare();
    }

    async start() {
        await this.startNode('lcoin/bin/node', ['--db=memory'], { BCOIN_USE_ELLIPTIC: '1' });
    }
}

// Daemons derived from Bitcoin Core, with a wallet and cookie authentication.
class Core extends Daemon {
    rpcLimits = ['-rpcthreads=16', '-rpcworkqueue=64']; // for several nodes

    // flag: that of a node for the cookie file
    static async makeCore(name, chain, program, flag, port = 0) {
        const cookie = join(folder(name), 'regtest/.cookie');
        const daemon = new this(name, chain, port || await freePort(), { cookie });
        daemon.cookie = cookie;
        daemon.program = program;
        daemon.flags = { [flag]: cookie };
        return daemon.prepare();
    }

    // Sets HOME, because Debian's litecoind is a script that writes a configuration there.
    async startCore(more = []) {
        this.launch(this.program, ['-regtest', `-datadir=${this.folder}`, '-printtoconsole',
            `-rpcport=${this.port}`, ...this.rpcLimits,
            `-bind=127.0.0.1:${this.p2pPort}`, '-dnsseed=0', '-discover=0', '-listenonion=0',
            ...more],
                    { HOME: this.folder });
        await this.ready();
        await this.givePeer();
    }

    connectPeer() {
        connect(this.p2pPort, '127.0.0.1').on('error', () => {});
    }

    // A peer, without which it supplies no templates even on regtest; a silent one is enough.
    async givePeer() {
        this.connectPeer();
        await waitFor('a peer', WAIT_S, async () => await this.rpc.call('getconnectioncount') > 0);
    }
}

export class Litecoind extends Core {
    // options: those of the program, as in ['-blocknotify=true']
    static async make(name, options = [], port = 0) {
        if (findProgram('litecoind') === undefined)
            throw new MissingProgram('litecoind is not installed');
        const daemon =
            await this.makeCore(name, 'litecoin-regtest', 'litecoind', 'daemon-cookie', port);
        daemon.options = options;
        return daemon;
    }

    // By default a wallet begins with thousands of keys, and regtest walks the whole block index
    // after each block.
    async start() {
        await this.startCore(['-fallbackfee=0.001', '-peertimeout=100000', '-keypool=1',
                              '-checkblockindex=0', '-maxsigcachesize=1', '-upnp=0',
                              ...this.options]);
    }
}

// Sends coins to an MWEB address of litecoind's own wallet, from its MWEB balance if sufficient.
export async function sendToMweb(rpc, amount) {
    await rpc.call('sendtoaddress', await rpc.call('getnewaddress', '', 'mweb'), amount);
}

// Mines to this address of the wallet until the next block is the first with MWEB. That block must
// contain a transaction to MWEB, else litecoind gives no template.
export async function activateMweb(rpc, address, amount) {
    await rpc.call('generatetoaddress', MWEB_HEIGHT - 1 - await rpc.call('getblockcount'), address);
    await sendToMweb(rpc, amount);
}

export class Bitcoind extends Core {
    // program: path of bitcoind
    static make(name, program) {
        return this.makeCore(name, 'regtest', program, 'daemon-cookie');
    }

    // Since release 30, it refuses -upnp, and maps its port by NAT-PMP unless that is turned off.
    async start() {
        await this.startCore(['-peertimeout=100000', '-natpmp=0']);
    }
}

export class Dogecoind extends Core {
    // program: path of dogecoind
    static make(name, program) {
        return this.makeCore(name, 'dogecoin-regtest', program, 'aux-daemon-cookie');
    }

    // Blocks with an AuxPoW are valid from height 20 on.
    async start() {
        // Blocks that arrive at once can set its tip back for a moment. Only regtest checks the
        // block index by default, and that check then aborts the daemon.
        await this.startCore(['-checkblockindex=0', '-upnp=0']);
        // It has no option -peertimeout, and drops a silent peer after a minute.
        this.peerTimer ??= setInterval(() => this.connectPeer(), 20000);
        const missing = 20 - await this.rpc.call('getblockcount');
        if (missing <= 0)
            return;
        const { address } = addressOf('devchain', 'p2pkh', 'outside the pool'); // of the same form
        await this.rpc.call('generatetoaddress', missing, address);
        await this.rpc.call('gettxoutsetinfo'); // writes them
    }
}

// Bitcoin Cash Node. It needs no peer.
export class BitcoinCashd extends Core {
    // program: path of its bitcoind
    static make(name, program) {
        return this.makeCore(name, 'bitcoincash-regtest', program, 'daemon-cookie');
    }

    // The checks of regtest would take minutes with a large mempool.
    launchWith(more) {
        this.launch(this.program, ['-regtest', `-datadir=${this.folder}`, '-printtoconsole',
            `-rpcport=${this.port}`, '-rpcthreads=16', '-rpcworkqueue=64', '-listen=0',
            '-connect=0', '-dnsseed=0', '-discover=0', '-allowunconnectedmining',
            '-acceptnonstdtxn=1', '-checkmempool=0', '-checkblockindex=0', '-persistmempool=0',
            '-automaticunparking=0', ...more], { HOME: this.folder });
    }

    async start() {
        this.launchWith(['-expire=0']);
        await this.ready();
    }

    // Restarts it with its last day in the past.
    async expire() {
        await this.process.stop();
        const now = Math.floor(Date.now() / 1000);
        this.launchWith(['-expire=1', `-mocktime=${now + TEN_YEARS_S}`]);
        await waitFor(`${this.name} to refuse calls`, WAIT_S, () =>
            this.rpc.call('getblockcount').then(() => false, ({ code }) => code === -100));
    }
}

// bchd has no cookie and no wallet, and needs no peer. Without --regtestnoreset, each start erases
// its chain. It maps a port only with --upnp.
export class Bchd extends Daemon {
    // program: path of bchd. options: more of its own.
    static async make(name, program, options = []) {
        const place = { login: 'e2e:e2e' };
        const daemon = new Bchd(name, 'bitcoincash-regtest', await freePort(), place);
        return Object.assign(daemon, { program, options }).prepare();
    }

    async start() {
        const { address } = addressOf(this.chain, 'p2pkh', 'outside the pool');
        this.launch(this.program, ['--regtest', '--regtestnoreset', `--datadir=${this.folder}`,
            `--logdir=${this.folder}`, '--nolisten', '--nodnsseed', '--nocfilters', '--notls',
            '--rpcuser=e2e', '--rpcpass=e2e', `--rpclisten=127.0.0.1:${this.port}`,
            `--miningaddr=${address}`, ...this.options], { HOME: this.folder });
        await this.ready();
    }

    // Its miner pays only the address of its options.
    generate(count) {
        return this.rpc.call('generate', count);
    }
}

export class Devchain extends Daemon {
    // options: those of the program, as in ['--bits', '1e0fffff']. host: for other machines.
    static async make(name, options, host = null) {
        const chain = DEVCHAINS[options.find((option) => option in DEVCHAINS)] ?? 'devchain';
        const place = host === null ? {} : { host, login: 'e2e:e2e' };
        const daemon = new Devchain(name, chain, await freePort(), place);
        daemon.options = options;
        daemon.access = host === null ? ['--no-auth']
                                      : ['--bind', host, '--user', 'e2e', '--password', 'e2e'];
        return daemon;
    }

    async start(more = [], env = {}) {
        this.launch(join(BIN, 'devchain'), [...this.options, '--port', String(this.port),
            ...this.access, ...more], env);
        await this.ready();
    }

    async fault(kind, method = '') {
        await this.rpc.call('devfault', kind, ...(method === '' ? [] : [method]));
    }

    expire() {
        return this.fault('expired');
    }
}
