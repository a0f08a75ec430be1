// Three operators, each with a Litecoin Core of its own (regtest, with MWEB), run the commands of
// docs/farms/federation.md. The script stands in for systemd. On regtest, each share is a block.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { addressOf } from '../lib/addresses.mjs';
import { shoalWithInput } from '../lib/api_client.mjs';
import { WatchedPage, withBrowser } from '../lib/browser.mjs';
import { WAIT_S, check, checkEqual, checkReached, part, script, waitFor } from '../lib/checks.mjs';
import { Litecoind, activateMweb } from '../lib/daemons.mjs';
import { BIN, TOP, adopt, folder, freePort, isAlive, runCommand } from '../lib/processes.mjs';
import { heldShares } from '../lib/referee.mjs';
import { FOR_RESTING_RIGS, Rig } from '../lib/rig.mjs';
import { signIn } from '../lib/settings_steps.mjs';
import { Node, readPoolFile } from '../lib/shoal.mjs';

const CHAIN = 'litecoin-regtest';
const OUTPUTS = 48;
const SMALL_MINERS = 54;
const CHECKED_BLOCKS = 3;
const PASSWORD = 'the password of the founder';
// The rules of steadyPool, and a window that holds more than a few of regtest's blocks.
const RULES = `--chain ${CHAIN} --easiest-bits 200fffff --link-spacing 1 --half-life 60 ` +
    '--grains-per-link 7 --window-multiple 10000000';

// The blocks of code that the script has not used yet, in the order of the page.
const guide = [...readFileSync(join(TOP, 'docs/farms/federation.md'), 'utf8')
    .matchAll(/^```\w+\n(.*?)^```/gms)].map(([, text]) => text.replaceAll('\\\n', ''));

class Operator {
    static async make(name) {
        const daemon = await Litecoind.make(`${name}-litecoind`, ['-whitelist=127.0.0.1']);
        await daemon.start();
        const [home, peerPort, httpPort] = [folder(name), await freePort(), await freePort()];
        const node = await Node.make(name, {}, [daemon.url], {
            ...daemon.flags, ...FOR_RESTING_RIGS, config: join(home, 'shoal.conf'), rendezvous: 0,
            'peer-listen': `127.0.0.1:${peerPort}`, 'peer-public': '127.0.0.1',
            'http-listen': `127.0.0.1:${httpPort}` });
        delete node.flags.pool;
        delete node.flags.found;
        return Object.assign(new Operator(), { name, daemon, home, node, httpPort, shares: [] },
                             addressOf(CHAIN, 'p2wpkh', name));
    }

    adapt(text) {
        const { url, cookie, port, folder: data } = this.daemon;
        return Object.entries({
            'sudo ': '', '/etc/shoal': this.home, '/var/backups': this.home,
            '--chain litecoin --hashrate 500G': RULES, 'http://127.0.0.1:9332': url,
            '~/.litecoin/.cookie': cookie, 'reef.example.org': '127.0.0.1',
            '-u shoal-litecoin /opt/shoal-litecoin/bin/': '',
            ' -datadir=/var/lib/shoal-litecoin': '',
            'litecoin-cli': `litecoin-cli -regtest -datadir=${data} -rpcport=${port}`,
        }).reduce((adapted, [from, to]) => adapted.replaceAll(from, to), text);
    }

    configure(text) {
        writeFileSync(this.node.flags.config, this.adapt(text), { mode: 0o600 });
    }

    async stop() {
        const pid = (await this.node.ask('status')).upgrade.process;
        process.kill(pid, 'SIGTERM');
        await waitFor(`${this.name} to stop`, WAIT_S, () => !isAlive(pid));
    }

    /** Returns the output of the last command; throws if one fails. */
    async run(commands) {
        const env = { PATH: `${BIN}:${process.env.PATH}`, HOME: this.home,
                      SHOAL_DATA: this.node.data };
        let result = { out: '' };
        for (const line of this.adapt(commands).trim().split('\n')) {
            if (line === 'systemctl restart shoal') {
                if (this.node.process !== null)
                    await this.stop();
                await this.node.start();
                continue;
            }
            result =
                await runCommand('sh', ['-c', line], { env, cwd: folder(`${this.name}-files`) });
            if (result.code !== 0)
                throw new Error(`${this.name}: ${line}: ${result.out}${result.error}`);
            if (line === 'shoal upgrade')
                adopt((await this.node.ask('status')).upgrade.process);
        }
        return result.out.trim();
    }

    // After an upgrade, the node has another process than `node` knows.
    waitForJob() {
        return waitFor(`a job of ${this.name}`, WAIT_S, async () =>
            (await this.node.ask('status')).job);
    }

    async peers() {
        return (await this.node.ask('status')).network.peers;
    }
}

class Federation {
    static async begin() {
        const all = await Promise.all(['ana', 'ben', 'cho'].map(Operator.make));
        const [{ daemon: { rpc, p2pPort } }, ...others] = all;
        await rpc.call('createwallet', '');
        const address = await rpc.call('getnewaddress');
        await activateMweb(rpc, address, 1);
        const [tip] = await rpc.call('generatetoaddress', 1, address);
        for (const { daemon } of others) {
            await daemon.rpc.call('addnode', `127.0.0.1:${p2pPort}`, 'onetry');
            await waitFor('the chain', WAIT_S, async () =>
                await daemon.rpc.call('getbestblockhash') === tip);
        }
        return Object.assign(new Federation(), { all });
    }

    /** Waits until these operators have one share-chain. */
    agree(operators) {
        return waitFor('one share-chain', WAIT_S, async () => new Set(await Promise.all(
            operators.map(async ({ node }) => (await node.ask('status')).tip.id))).size === 1);
    }

    /** Finds a block that is a link, or with kind 'grain' no link. Returns the daemon's block. */
    async mine(operator, side, { user = operator.address, kind = 'block' } = {}) {
        const rig = await Rig.connect(operator.node, this.pool, { user });
        operator.shares.push((await rig[kind]()).id);
        rig.connection.close();
        const tip = await operator.daemon.rpc.call('getbestblockhash');
        for (const { node } of this.all)
            await waitFor('a job on the block', WAIT_S, async () =>
                (await node.ask('status')).job.prev === tip);
        await this.agree(side);
        return operator.daemon.rpc.call('getblock', tip, 2);
    }
}

async function found(federation) {
    const [founder, ...members] = federation.all;
    const [create, founderFile, invite, show, memberFile, start] = guide.splice(0, 6);
    await founder.run(create);
    federation.pool = readPoolFile(join(founder.home, 'reef.pool'));
    federation.memberFile = memberFile;
    founder.configure(founderFile);
    const invitation = await founder.run(invite);
    for (const member of members) {
        writeFileSync(join(folder(`${member.name}-files`), 'invitation.txt'), invitation);
        check(`${member.name} reads the rules`, (await member.run(show)).includes(CHAIN));
        member.configure(memberFile.replace('INVITATION', invitation));
        await member.run(start);
    }
    founder.configure(founderFile.replace('first-node = 1\n', ''));
    const { own, is_private: isPrivate } = await founder.node.ask('dht');
    check('the pool is private', isPrivate);
    check('a local address is reachable, but not from the internet', own.is_reachable &&
          !own.is_on_internet && !(await founder.run('shoal peers')).includes('internet'));
}

async function checkPayouts(federation) {
    const { all } = federation;
    const [explain, verify] = guide.splice(0, 2);
    await federation.mine(all[0], all);
    for (let i = 0; i < SMALL_MINERS; i++)
        await federation.mine(all[i % 3], all,
            { user: addressOf(CHAIN, 'p2wpkh', `small ${i}`).address });
    for (let i = 0; i < 9; i++)
        await federation.mine(all[i % 3], all);
    for (let i = 0; i < CHECKED_BLOCKS; i++) {
        const { height, tx } = await federation.mine(all[i % 3], all,
            { kind: i % 2 ? 'block' : 'grain' });
        const run = (operator, commands) => operator.run(commands.replace('2912345', height));
        checkEqual(`block ${height} has all outputs`,
            tx[0].vout.filter(({ value }) => value > 0).length, OUTPUTS);
        await checkReached('all nodes explain it alike', WAIT_S, async () => {
            const tables = await Promise.all(all.map(async (operator) =>
                (await run(operator, explain)).split('\n')
                    .filter((line) => /^\s*rltc1/.test(line))));
            return tables[0].length > OUTPUTS && new Set(tables.map(String)).size === 1;
        });
        const verdict = await run(all[(i + 1) % 3], verify);
        check('another member confirms it with the script', verdict.includes('Confirmed'), verdict);
    }
}

async function upgrade({ all }) {
    const commands = guide.splice(0, 2).join('');
    for (const operator of all) {
        await operator.run(commands);
        await checkReached(`${operator.name} has upgraded, and has its peers again`, 2 * WAIT_S,
                           async () => await operator.peers() === 2);
    }
}

async function remove(federation) {
    const [founder, member, removed] = federation.all;
    const [replace, follow] = guide.splice(0, 2);
    const stay = [founder, member], old = [member, removed];
    const invitation = await founder.run(replace);
    await founder.waitForJob();
    await federation.mine(founder, [founder]);
    await federation.mine(member, old);
    await federation.mine(member, old, { kind: 'grain' });
    await federation.mine(founder, [founder]);
    checkEqual('the founder has mined without peers', await founder.peers(), 0);
    member.configure(federation.memberFile.replace('INVITATION', invitation));
    await member.run(follow);
    await federation.agree(stay);
    let block;
    for (let i = 0; i < 8; i++)
        block = await federation.mine(stay[(i + 1) % 2], stay);
    for (const { name, node } of stay) {
        const { credited } = await heldShares(node);
        const lost =
            federation.all.flatMap(({ shares }) => shares).filter((id) => !credited.has(id));
        checkEqual(`${name}'s node credits every share of all three`, lost.join(), '');
    }
    check('a new block pays the removed member', block.tx[0].vout.some(({ value, scriptPubKey }) =>
        value > 0 && scriptPubKey.addresses[0] === removed.address));
    await removed.stop();
    removed.node.launch();
    await checkReached('its node names the secret', WAIT_S, async () =>
        (await removed.run('shoal status')).match(/secret\s+may\s+have\s+changed/));
    checkEqual('and has no peer', await removed.peers(), 0);
}

async function replaceInBrowser(browser, founder) {
    const { invitation: old } = await founder.node.ask('invitation');
    shoalWithInput(`${PASSWORD}\n`, 'account', 'add', 'ana', '--role', 'admin',
        '--data', founder.node.data);
    const watched = await WatchedPage.open(browser, `http://127.0.0.1:${founder.httpPort}/`);
    await watched.goTo('settings/seeds');
    await signIn(watched, 'ana', PASSWORD);
    const card = watched.page.locator('#set-seeds');
    await card.getByLabel('Replace the secret').check();
    await card.getByRole('button', { name: 'Save' }).click();
    await watched.page.locator('dialog').getByRole('button', { name: 'Save' }).click();
    const invitation = await waitFor('a new invitation', WAIT_S, async () => {
        const answer = await founder.node.ask('invitation');
        return answer.invitation !== old && answer.invitation;
    });
    await founder.waitForJob();
    await watched.page.reload();
    await signIn(watched, 'ana', PASSWORD);
    await watched.unfold('invitation');
    await watched.waitForText('#invitation-text', invitation);
    checkEqual('the browser replaces the secret, too', await founder.peers(), 0);
}

await script('federation', async () => {
    const federation = await Federation.begin();
    await found(federation);
    await part('the payouts', () => checkPayouts(federation));
    await upgrade(federation);
    await remove(federation);
    checkEqual('all commands of the guide have run', guide.join(''), '');
    await part('the browser', () =>
        withBrowser((browser) => replaceInBrowser(browser, federation.all[0])));
    await federation.all[0].stop();
});
