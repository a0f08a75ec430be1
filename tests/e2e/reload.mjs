// Reloads the configuration while miners work: a new password of the daemon, a daemon at another
// address with a block found in between, and other host names of the dashboard.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Devchain } from './lib/daemons.mjs';
import { CpuMiner } from './lib/miner.mjs';
import { Node, newPool, shoal } from './lib/shoal.mjs';
import { addressOf } from './lib/addresses.mjs';
import { folder, freePort } from './lib/processes.mjs';
import { httpAnswer } from './lib/http.mjs';
import { check, checkEqual, checkReached, part, script, waitFor } from './lib/checks.mjs';

const NAME = 'pool.example';

class World {
    async begin() {
        const coin = ['--hashrate', '1M', '--spacing', '1', '--data', folder('reload-coin')];
        this.daemon = await Devchain.make('reload-devchain', coin);
        await this.daemon.start();
        const pool = await newPool('reload-pool', {
            chain: 'devchain', daemon: this.daemon.url, 'link-spacing': 1, 'half-life': 60,
            'easiest-bits': '1e200000', 'grains-per-link': 10 });
        this.file = join(folder('reload-config'), 'shoal.conf');
        this.port = await freePort();
        this.values = { url: this.daemon.url, password: 'one', page: this.port, host: '' };
        this.write({});
        this.node = await Node.make('reload-node', pool, [], { config: this.file });
        delete this.node.flags['http-listen']; // a flag would override the file
        await this.node.start();
        const { address } = addressOf('devchain', 'p2wpkh', 'shoal reload');
        this.miner = new CpuMiner('reload-miner', this.node.port, [`${address}.rig`], 500000);
        await this.waitForBlocks(3);
    }

    write(values) {
        Object.assign(this.values, values);
        const { url, password, page, host } = this.values;
        writeFileSync(this.file, `daemon = ${url}\n[daemon]\nuser = e2e\npassword = ${password}\n` +
                                 `[http]\nlisten = 127.0.0.1:${page}\nhost = ${host}\n`);
    }

    async reload(values) {
        this.write(values);
        const { code, out, error } = await shoal('reload', '--data', this.node.data);
        check('the reload is done', code === 0, error);
        return out.trim();
    }

    async blocks() {
        return (await this.node.report('blocks')).blocks;
    }

    async inChain() {
        return (await this.blocks()).filter(({ place }) => place === 'in_chain');
    }

    async waitForBlocks(more) {
        const before = (await this.inChain()).length;
        await waitFor(`${more} more blocks in the chain`, 120, async () =>
            (await this.inChain()).length >= before + more);
    }

    async sessions() {
        return (await this.node.report('miners')).miners.map(({ session }) => session).join();
    }
}

async function judgePassword(world) {
    const { daemon } = world;
    const sessions = await world.sessions();
    await daemon.process.kill();
    daemon.access = ['--user', 'e2e', '--password', 'two'];
    daemon.rpc.to.auth = 'e2e:two';
    await daemon.start();
    await waitFor('the node to be refused', 20, async () =>
        (await world.node.report('daemons')).daemons[0].state === 'down');
    checkEqual('another password comes in force', await world.reload({ password: 'two' }),
               'daemon-password: applied');
    await world.waitForBlocks(2);
    check('and blocks are found with it', true);
    checkEqual('the miner has noticed nothing', await world.sessions(), sessions);
}

// A block found without a daemon must reach the new daemon at its new address.
async function judgePlace(world) {
    const { daemon } = world;
    const tip = await daemon.rpc.call('getblockcount');
    const before = (await world.blocks()).map(({ id }) => id);
    await daemon.process.kill();
    const [found] = await waitFor('a block that nobody takes', 120, async () => {
        const news = (await world.blocks()).filter(({ id, fate, height }) =>
            !before.includes(id) && fate === null && height > tip);
        return news.length > 0 ? news.reverse() : null;
    });
    const other = await Devchain.make('reload-other', daemon.options);
    other.access = daemon.access;
    other.rpc.to.auth = 'e2e:two';
    await other.start();
    const said = await world.reload({ url: other.url });
    check('a daemon at another place comes in force', said.includes('daemon: applied'), said);
    await checkReached('the block found in between is not lost', 30, async () => {
        const block = (await world.blocks()).find(({ id }) => id === found.id);
        return block.fate !== null && block.fate !== 'not delivered';
    });
    check('the coin went on with a block of the pool',
          await other.rpc.call('getblockcount') > tip);
    await world.waitForBlocks(2);
    check('and goes on', true);
}

async function judgeName(world) {
    const status = async () =>
        (await httpAnswer(world.port, '/api/v1/status', { headers: { host: NAME } })).status;
    checkEqual('a name that nobody has given is refused', await status(), 403);
    checkEqual('another name of the dashboard comes in force', await world.reload({ host: NAME }),
               'http-host: applied');
    await checkReached('browsers may call it so', 10, async () => await status() === 200);
}

// The dashboard restarts after the answer, so the answer must already report failures.
async function judgeTakenPort(world) {
    world.write({ page: new URL(world.values.url).port });
    const { code, out } = await shoal('reload', '--data', world.node.data);
    check('a port that is taken is refused', out.includes('the port is in use'), out);
    checkEqual('and the command says no', code, 1);
}

await script('reload', async () => {
    const world = new World();
    await world.begin();
    await part('another password', () => judgePassword(world));
    await part('another place', () => judgePlace(world));
    await part('another name', () => judgeName(world));
    await part('a port that is taken', () => judgeTakenPort(world));
});
