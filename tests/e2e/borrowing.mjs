// A newcomer without daemons joins a pool in a browser, and mines on the templates of a node with
// Litecoin Core (regtest, with MWEB and a full mempool) and an auxiliary daemon. Later the owner
// adds daemons while the miner works. The script has a network of its own, because the page looks
// for coin daemons at their usual ports.
//
// The auxiliary daemon is devchain, or Dogecoin Core if SHOAL_DOGECOIND has the path of dogecoind.
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { addressOf } from './lib/addresses.mjs';
import { WatchedPage, withBrowser } from './lib/browser.mjs';
import { WAIT_S, check, checkEqual, checkReached, script, skip, sleep, waitFor }
    from './lib/checks.mjs';
import { Cluster } from './lib/cluster.mjs';
import { Devchain, Dogecoind, Litecoind, MWEB_HEIGHT, activateMweb, sendToMweb }
    from './lib/daemons.mjs';
import { auxBlocksAbove, ownBlocksAbove } from './lib/merged.mjs';
import { enterOwnNetwork } from './lib/netns.mjs';
import { OpenCoins, TX_SIZE } from './lib/open_coins.mjs';
import { expand } from './lib/payout.mjs';
import { BIN, Process, folder } from './lib/processes.mjs';
import { heldShares } from './lib/referee.mjs';
import { Rig, steadyPool } from './lib/rig.mjs';
import { submitCard } from './lib/settings_steps.mjs';
import { PHONE, codeInLog, enterCode, startNode, toScreen } from './lib/setup.mjs';
import { Node, shoal } from './lib/shoal.mjs';

const AUX_BITS = '207fffff';
const BLOCK_SIZE = 1000000; // without witnesses
const FULL_BLOCKS = 4; // two for the pool, then two solo
const AUX_TXS = 20; // for each block
const PAUSE_MS = 500; // between blocks while the owner adds daemons
const EPOCH_BLOCKS = 6; // credits are paid this many blocks later
// The checks of regtest would take minutes with a large mempool.
const LARGE_MEMPOOL = ['-acceptnonstdtxn=1', '-checkmempool=0'];

function ownerOf(name) {
    return { own: addressOf('litecoin-regtest', 'p2wpkh', name),
             aux: addressOf('devchain', 'p2pkh', name) };
}

const [FOUNDER, NEWCOMER, LONER] = ['founder', 'newcomer', 'loner'].map(ownerOf);

class Borrowing {
    async startLitecoind() {
        this.daemon = await Litecoind.make('litecoind', LARGE_MEMPOOL);
        await this.daemon.start();
        const { rpc } = this.daemon;
        await rpc.call('createwallet', '');
        const address = await rpc.call('getnewaddress');
        this.coins = await OpenCoins.beginOnCore(this.daemon, 5000n);
        await activateMweb(rpc, address, 100);
        await rpc.call('generatetoaddress', 1, address);
    }

    async startAuxDaemon() {
        const path = process.env.SHOAL_DOGECOIND ?? '';
        if (path === '')
            skip('a real dogecoind', 'SHOAL_DOGECOIND is not set; devchain --aux replaces it');
        this.aux = path !== '' ? await Dogecoind.make('dogecoind', path)
            : await Devchain.make('devchain', ['--aux', '--bits', AUX_BITS]);
        await this.aux.start();
        const coins = path !== '' ? await OpenCoins.beginOnCore(this.aux, 100000000n) : null;
        this.fillAux = () => coins?.fill(AUX_TXS) ?? this.aux.rpc.call('devfill', AUX_TXS, TX_SIZE);
    }

    // The second node has the same daemons, and lends nothing.
    async startPool() {
        this.pool = await steadyPool('borrowing', this.daemon, {
            'aux-chain': this.aux.chain, 'easiest-bits': '200fffff', 'window-multiple': 1000000 });
        const cluster = new Cluster('borrowing', this.daemon, this.pool);
        const aux = { 'aux-daemon': this.aux.url, ...this.aux.flags, rendezvous: 0 };
        this.lender = await cluster.add({ ...aux, 'lend-templates': 1 });
        await this.lender.start();
        cluster.seed = (await this.lender.report('dht')).own.seed;
        this.bystander = await cluster.add(aux);
        await this.bystander.start();
        const rig = await this.connect(this.lender, FOUNDER);
        for (let i = 0; i <= EPOCH_BLOCKS; i++)
            await rig.block();
    }

    // Transactions for more blocks than the newcomer will find at first.
    async fillMempools() {
        await this.coins.fill((FULL_BLOCKS + 2) * BLOCK_SIZE / TX_SIZE);
        await this.fillAux();
        await (await this.connect(this.lender, FOUNDER)).block(); // makes the daemons look again
    }

    connect(node, owner, password = 'x') {
        return Rig.connect(node, this.pool, {
            user: owner.own.address, password: `${password},doge=${owner.aux.address}`,
            auxTarget: expand(AUX_BITS) });
    }

    // Nothing but --setup and the data directory, as a container starts.
    async setUp(browser) {
        const invited = await shoal('invite', '--data', this.lender.data, '--address', '127.0.0.1');
        const node = Object.assign(new Node(), { name: 'newcomer', data: folder('newcomer-data'),
                                                 port: 3333 });
        node.process = new Process(node.name, join(BIN, 'shoal'), ['node'], { isTested: true, env: {
            HOME: folder('home'), SHOAL_SETUP: '1', SHOAL_DATA: node.data, SHOAL_UPNP: '0',
            SHOAL_RENDEZVOUS: '0', SHOAL_PEER_LISTEN: '127.0.0.1:8400' } });
        this.borrower = node;
        this.watched = await WatchedPage.open(browser, await waitFor('the page', WAIT_S,
            async () => (await fetch('http://127.0.0.1:8080/')).url), PHONE);
        const { page } = this.watched;
        await enterCode(this.watched, await codeInLog(() => node.process.log()));
        await page.check('[value="invitation"]');
        await page.fill('#invitation', /shoal1\w+/.exec(invited.out + invited.error)[0]);
        await page.check('#trust');
        await toScreen(this.watched, 'work');
        await page.check('#found [value="none"]');
        const began = Date.now();
        await startNode(this.watched);
        this.rig = await this.connect(node, NEWCOMER);
        await this.rig.update();
        await waitFor('work of both coins', WAIT_S, async () => (await node.ask('status')).job.aux);
        const seconds = (Date.now() - began) / 1000;
        check(`the miner has work of both coins ${seconds} s after the setup`, seconds < 60);
        await checkReached('it comes from the trusted inviting node', WAIT_S, async () => {
            const { borrowing, aux_borrowing: aux } = await node.ask('status');
            return borrowing.source === 'trusted' && aux.source === 'trusted';
        });
        // A template can arrive before the sync has ended, and the jobs are solo until then.
        await checkReached('the jobs are for the pool', WAIT_S,
                           async () => (await node.ask('status')).job.is_solo === false);
    }

    // Finds a block of both coins, and returns what the daemons have at their tips then.
    async findFullBlock(find) {
        await sendToMweb(this.daemon.rpc, 1); // for this block or the next
        await this.fillAux();
        const share = await find();
        const [own, aux] = await Promise.all([this.daemon, this.aux].map(({ rpc }) =>
            rpc.call('getblockcount')));
        const tipOf = async ({ rpc }) => rpc.call('getblock', await rpc.call('getbestblockhash'));
        return { share,
                 own: { ...await tipOf(this.daemon),
                        ...(await ownBlocksAbove(this.daemon.rpc, own - 1))[0] },
                 aux: { ...await tipOf(this.aux),
                        ...(await auxBlocksAbove(this.aux.rpc, aux - 1))[0] } };
    }

    async judgeBlocks(kind, payee, find) {
        const found = [await this.findFullBlock(find), await this.findFullBlock(find)];
        for (const coin of ['own', 'aux']) {
            const blocks = found.map((each) => each[coin]);
            check(`${kind}: the ${coin} daemon accepts both blocks, with ` +
                  `${blocks.map(({ tx }) => tx.length).join(' and ')} transactions`,
                  found.every(({ share }, i) => blocks[i].share === share.id) &&
                  blocks.some(({ tx }) => tx.length > AUX_TXS));
            check(`${kind}: they pay as they should`, blocks.every(({ outputs }) =>
                outputs.length === 1 && outputs[0].startsWith(`${payee[coin].script}:`)),
                  JSON.stringify(blocks.map(({ outputs }) => outputs)));
        }
        check(`${kind}: the blocks of Litecoin are full`,
              found.every(({ own }) => own.weight > 0.98 * 4 * BLOCK_SIZE),
              found.map(({ own }) => own.weight).join());
        check(`${kind}: they have transactions in MWEB`,
              found.some(({ own }) => own.mweb.num_kernels > 0));
        return found;
    }

    // The window has only the founder's credits as yet.
    async findBlocks() {
        const found = await this.judgeBlocks('pool', FOUNDER, () => this.rig.block());
        await checkReached('another node receives these blocks from the lender', WAIT_S, () =>
            found.every(({ own, aux }) => [own, aux].every(({ hash }) =>
                this.bystander.process.events().some((event) =>
                    /received from peer/.test(event.event) && event.hash === hash))));
        const solo = await this.connect(this.borrower, LONER, 'solo');
        await this.judgeBlocks('solo', LONER, () => solo.grain());
        solo.connection.close();
    }

    async addDaemon(card, { url, cookie }) {
        const [user, password] = cookie === undefined ? ['', ''] :
            readFileSync(cookie, 'utf8').split(':');
        await this.watched.goTo(`settings/${card}`);
        const result = await submitCard(this.watched, card,
                                        { place: 'url', url, user, password }, 'Save');
        check(`Settings saves the card ${card}`, result.startsWith('Saved.'), result);
    }

    async addDaemons() {
        const { connection } = this.rig;
        this.isAdding = true;
        const mining = (async () => {
            while (this.isAdding) {
                await this.rig.block();
                await sleep(PAUSE_MS);
            }
        })();
        await Promise.race([mining, this.addDaemon('daemon', this.daemon)]);
        await Promise.race([mining, this.addDaemon('aux-daemon', this.aux)]);
        await checkReached('the node changes to its own templates', WAIT_S, async () => {
            const { borrowing, aux_borrowing: aux } = await this.borrower.ask('status');
            return borrowing.state === 'standby' && aux.state === 'standby';
        });
        this.isAdding = false;
        await mining;
        await this.lender.process.stop();
        for (let i = 0; i <= EPOCH_BLOCKS; i++)
            await this.rig.block();
        check('the miner has kept its connection',
              this.rig.connection === connection && !connection.isClosed);
    }

    async judgeShares() {
        const { shares } = this.rig;
        checkEqual('the node has accepted every share', this.rig.accepted().length, shares.length);
        await checkReached(`another node credits all ${shares.length}`, WAIT_S, async () => {
            const { credited } = await heldShares(this.bystander);
            return shares.every(({ id }) => credited.has(id));
        });
        for (const [coin, blocks] of [['own', await ownBlocksAbove(this.daemon.rpc, MWEB_HEIGHT)],
                                      ['aux', await auxBlocksAbove(this.aux.rpc, this.auxBegin)]]) {
            check(`each of them is a block of the ${coin} daemon`,
                  shares.every(({ id }) => blocks.some(({ share }) => share === id)));
            check('and its last block pays the newcomer', blocks.at(-1).outputs.some((output) =>
                output.startsWith(NEWCOMER[coin].script)));
        }
        const peers = await Promise.all([this.borrower, this.bystander].map((node) =>
            node.report('peers')));
        checkEqual('no node is banned', peers.flatMap(({ bans }) => bans).length, 0);
    }
}

await script('borrowing', async () => {
    const reason = await enterOwnNetwork(import.meta.filename);
    if (reason !== '')
        return skip('a node without daemons', reason);
    execFileSync('ip', ['link', 'set', 'lo', 'up']);
    const run = new Borrowing();
    await withBrowser(async (browser) => {
        await run.startLitecoind();
        await run.startAuxDaemon();
        run.auxBegin = await run.aux.rpc.call('getblockcount');
        await run.startPool();
        await run.fillMempools();
        await run.setUp(browser);
        await run.findBlocks();
        await run.addDaemons();
    });
    await run.judgeShares();
});
