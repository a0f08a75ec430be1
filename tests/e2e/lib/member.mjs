// A node as the package installs it, in a home behind a router (routers.mjs).
//
// With MACHINES, the folder of tests/package/release, it is that of an installed package. Otherwise
// the build is installed into a folder by the rules that fill the package.
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Chroot } from '../../package/chroot.mjs';
import { Asker } from './asker.mjs';
import { WAIT_S, waitFor } from './checks.mjs';
import { BIN, Process, folder, runCommand } from './processes.mjs';
import { Home, run } from './routers.mjs';

// Nodes behind routers meet in their second or third look-up in the DHT.
export const MEET_S = 240;

const CONFIG = '/etc/shoal/shoal.conf';

// Both return the machine's root, its data directory, and the words that run a command there.
async function installBuild(name, settings) {
    const [root, build, data] = [folder(name), dirname(BIN), join(folder(name), 'data')];
    // An installation writes temporary files into the build, and scripts run in parallel.
    await run(['flock', build, 'env', `DESTDIR=${root}`],
              ['cmake', '--install', build, '--prefix', '/usr']);
    const inside = (word) => (word.startsWith('/') ? join(root, word) : word);
    return { root, data, words: (user, command) =>
        ['env', `HOME=${root}`, `SHOAL_DATA=${data}`, ...settings, ...command.map(inside)] };
}

async function usePackage(name, suite, settings) {
    const machine = new Chroot(`${suite}-package`);
    const data = `/var/lib/shoal-${name}`;
    await machine.must('install', '-d', '-o', 'shoal', '-g', 'shoal', '-m', '700', data);
    machine.environment.push(...settings, `SHOAL_DATA=${data}`);
    return { root: machine.root, data: machine.path(data),
             words: (user, command) => ['env', ...machine.words(user, command)] };
}

export class Member {
    /** @param {{name: string, suite: string, dht: string, settings?: string[]}} options */
    static async install({ name, suite, dht, settings = [] }) {
        const all = ['SHOAL_UPNP=0', `SHOAL_RENDEZVOUS_NODE=${dht}`, ...settings];
        const machine = process.env.MACHINES === undefined ? await installBuild(name, all) :
            await usePackage(name, suite, all);
        return Object.assign(new Member(), machine, { name, home: await Home.make(name) });
    }

    /** Runs the command of the systemd unit. */
    start(...flags) {
        const unit = readFileSync(join(this.root, 'usr/lib/systemd/system/shoal.service'), 'utf8');
        const words = [.../^ExecStart=(.*)/m.exec(unit)[1].split(' '), ...flags];
        const [command, ...args] = [...this.home.through, ...this.words('shoal:shoal', words)];
        this.process = new Process(this.name, command, args, { isTested: true });
    }

    /** The output of "shoal status". */
    async status() {
        const [command, ...args] =
            this.words('root', ['/usr/bin/shoal', 'status', '--config', CONFIG]);
        const { out, error } = await runCommand(command, args);
        return out + error;
    }

    ask(document, parameters = {}) {
        const asker = new Asker(this);
        return asker.ask(document, parameters).finally(() => asker.close());
    }

    /** The page and the code that "shoal status" shows. */
    async setupPage() {
        const { port, code } = await waitFor('the setup page', WAIT_S, async () =>
            /^Waiting for setup at http:\S+:(?<port>\d+)\/\nCode: (?<code>\S+)$/m
                .exec(await this.status())?.groups);
        await this.home.borrow(Number(port));
        return { url: `http://127.0.0.1:${port}/`, code };
    }
}
