// Replaces the program of a running node while miners work: the new process continues with their
// connections. New programs that fail, at once or in the middle, change nothing.
import { chmodSync, copyFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Devchain } from './lib/daemons.mjs';
import { CpuMiner } from './lib/miner.mjs';
import { Node, newPool, shoal } from './lib/shoal.mjs';
import { addressOf } from './lib/addresses.mjs';
import { BIN, adopt, folder, freePort } from './lib/processes.mjs';
import { check, checkEqual, checkReached, part, script, waitFor } from './lib/checks.mjs';

const CONNECTIONS = 40;
const SHOAL = join(BIN, 'shoal');

class World {
    async begin() {
        const coin = ['--hashrate', '200k', '--spacing', '3', '--data', folder('upgrade-coin')];
        this.daemon = await Devchain.make('upgrade-devchain', coin);
        await this.daemon.start();
        const pool = await newPool('upgrade-pool', {
            chain: 'devchain', daemon: this.daemon.url, 'link-spacing': 1, 'half-life': 60,
            'easiest-bits': '1e200000', 'grains-per-link': 10 });
        this.program = join(folder('upgrade-bin'), 'shoal');
        copyFileSync(SHOAL, this.program);
        this.node = await Node.make('upgrade-node', pool, [this.daemon.url], {
            ...this.daemon.flags, program: this.program, upnp: 0,
            'http-listen': `127.0.0.1:${await freePort()}`,
            'peer-listen': `127.0.0.1:${await freePort()}` });
        await this.node.start();
        const users = Array.from({ length: CONNECTIONS }, (_, i) =>
            `${addressOf('devchain', 'p2wpkh', `upgrade ${i % 5}`).address}.rig${i}`);
        this.miner = new CpuMiner('upgrade-miner', this.node.port, users, 200000,
                                  ['--password', 'd=0.0000002']);
        // Encrypted connections end: their keys do not pass to the new process.
        this.encrypted = new CpuMiner('upgrade-miner-v2', this.node.port, [`${
            addressOf('devchain', 'p2wpkh', 'upgrade v2').address}.v2+d=0.0000002`], 2000,
                                      ['--v2']);
        await waitFor('all miners to have shares', 60, async () =>
            (await this.miners()).filter(({ shares }) => shares.accepted > 5).length ===
                CONNECTIONS && this.encrypted.report().accepted > 0);
    }

    // Like a package manager: the running process keeps the old file.
    install(write) {
        const fresh = `${this.program}.new`;
        write(fresh);
        chmodSync(fresh, 0o755);
        renameSync(fresh, this.program);
    }

    async miners() {
        return (await this.node.report('miners')).miners.filter(({ protocol }) =>
            protocol === 'Stratum V1');
    }

    async sessions() {
        return (await this.miners()).map(({ session }) => session).sort().join();
    }

    async upgrade() {
        return shoal('upgrade', '--data', this.node.data);
    }

    async process() {
        return (await this.node.report('status')).upgrade.process;
    }

    async goesOn(name) {
        const { accepted } = this.miner.report();
        await checkReached(name, 60, () => this.miner.report().accepted > accepted + 100);
    }
}

async function judgeFailure(world, what, write, reason) {
    const before = await world.process();
    const sessions = await world.sessions();
    world.install(write);
    const { code, error } = await world.upgrade();
    checkEqual(`${what}: the command fails`, code, 1);
    check('it shows the reason', error.includes(reason), error);
    checkEqual('the same process continues', await world.process(), before);
    checkEqual('with the same connections', await world.sessions(), sessions);
    await world.goesOn('and accepts shares');
}

async function judgeUpgrade(world, number) {
    const before = await world.process();
    const sessions = await world.sessions();
    const started = (await world.node.report('status')).started_at;
    world.install((path) => copyFileSync(SHOAL, path));
    const { code, out, error } = await world.upgrade();
    check(`upgrade ${number} succeeds`, code === 0, error);
    const after = await world.process();
    adopt(after);
    check('another process continues', after !== before, out);
    checkEqual('with the same connections', await world.sessions(), sessions);
    const status = await world.node.report('status');
    check('the uptime goes on', Math.abs(status.started_at - started) <= 1);
    await world.goesOn('and accepts shares');
    const { accepted } = world.encrypted.report();
    await checkReached('a miner with Stratum V2 connects again', 60, () =>
        world.encrypted.report().accepted > accepted + 5);
    await checkReached('with new jobs of the coin daemon', 60, async () =>
        (await world.node.report('status')).job.height > status.job.height);
}

const world = new World();

// The new process may have read the configuration before it changed.
async function judgeReload() {
    const before = await world.process();
    world.install((path) => writeFileSync(path, '#!/bin/sh\nexec sleep 300\n'));
    const upgrade = world.upgrade();
    await waitFor('the new program to start', 60, async () =>
        (await world.node.report('status')).upgrade.state === 'loading');
    await shoal('reload', '--data', world.node.data);
    const { code, error } = await upgrade;
    checkEqual('a reload ends an upgrade', code, 1);
    check('the command shows that', error.includes('reloaded'), error);
    checkEqual('the running process has the new configuration', await world.process(), before);
}

async function judgeFailures() {
    await judgeFailure(world, 'no program', (path) =>
        writeFileSync(path, '#!/bin/sh\necho "shoal: a library is missing" >&2\nexit 1\n'),
                       'a library is missing');
    await judgeFailure(world, 'wrong configuration', (path) =>
        writeFileSync(path, `#!/bin/sh\nexec ${SHOAL} "$@" --stratum-difficulty=none\n`),
                       'stratum-difficulty');
    await judgeFailure(world, 'a failure in the middle', (path) =>
        writeFileSync(path, `#!/bin/sh\nulimit -n 60\nexec ${SHOAL} "$@"\n`), 'open files');
}

async function judgeMiners() {
    await world.miner.process.stop();
    await world.encrypted.process.stop();
    const { accepted, rejected, connects } = world.miner.report();
    const ours = world.encrypted.report();
    const { stratum } = await world.node.report('status');
    check('no share was refused', rejected === 0, String(rejected));
    checkEqual('no miner connected again', connects, CONNECTIONS);
    const lost = stratum.shares.accepted - accepted - ours.accepted;
    check('miners and node count the same shares', lost >= 0 && lost <= ours.unanswered,
          String(lost));
}

await script('upgrade', async () => {
    await part('the pool starts', () => world.begin());
    await part('new programs that fail', judgeFailures);
    await part('a reload during an upgrade', judgeReload);
    await part('first upgrade', () => judgeUpgrade(world, 1));
    await part('second upgrade', () => judgeUpgrade(world, 2));
    await part('the miners', judgeMiners);
});
