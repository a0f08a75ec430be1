// A machine in a folder, for a script that runs in namespaces of its own (netns.mjs).
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { WAIT_S, part, waitFor } from '../e2e/lib/checks.mjs';
import { Process, runCommand } from '../e2e/lib/processes.mjs';
import { SETUP_PAGE } from './owner.mjs';

const ENVIRONMENT = ['PATH=/usr/local/bin:/usr/sbin:/usr/bin', 'HOME=/root', 'SHOAL_UPNP=0',
                     'SHOAL_RENDEZVOUS_NODE=127.0.0.1:6881'];

export class Chroot {
    // Calls `use` with the machine in a folder, and ends its node even after a failure.
    static async with(name, use) {
        const machine = new Chroot(name);
        await part(machine.name, () => use(machine));
        await machine.node?.stop();
    }

    // A folder of tests/package/release. If it has the file /emulator, that runs the programs.
    constructor(name) {
        this.name = name.split('/')[0];
        this.root = join(process.env.MACHINES, name);
        this.environment = [...ENVIRONMENT];
        this.user = 'root';
        mkdirSync(this.path('proc'), { recursive: true });
        execFileSync('mount', ['-t', 'proc', 'proc', this.path('proc')]);
        writeFileSync(this.path('dev/null'), '', { flag: 'a' });
        execFileSync('mount', ['--bind', '/dev/null', this.path('dev/null')]);
    }

    path(name) {
        return join(this.root, name);
    }

    has(name) {
        return existsSync(this.path(name));
    }

    words(user, [program, ...rest]) {
        const command = this.has('emulator')
            ? ['/emulator', '-cpu', process.arch === 'x64' ? 'cortex-a76' : 'max',
               program.startsWith('/') ? program : `/usr/bin/${program}`] : [program];
        return ['-i', ...this.environment, 'chroot', `--userspec=${user}`, this.root, ...command,
                ...rest];
    }

    run(...command) {
        return runCommand('env', this.words(this.user, command), { timeoutMs: this.timeoutMs });
    }

    // Returns the output of a command that must succeed.
    async must(...command) {
        const { code, out, error } = await this.run(...command);
        if (code !== 0)
            throw new Error(`${command.join(' ')}: status ${code}: ${out}${error}`);
        return out;
    }

    start(command, user = this.user) {
        this.node = new Process(this.name, 'env', this.words(user, command));
    }

    // Does what systemd would do with this unit.
    async startUnit(unit) {
        const text = readFileSync(this.path(unit), 'utf8');
        const value = (key) => new RegExp(`^${key}=(.*)`, 'm').exec(text)?.[1];
        const user = value('User');
        if (user !== undefined)
            await this.must('install', '-d', '-o', user, '-g', value('Group'), '-m',
                            value('StateDirectoryMode'), `/var/lib/${value('StateDirectory')}`);
        this.start(value('ExecStart').split(' '), user && `${user}:${value('Group')}`);
    }

    // Address and code, as the command shows them.
    setupPage(command = ['shoal', 'status', '--live']) {
        return waitFor('the setup page', WAIT_S, async () =>
            SETUP_PAGE.exec(await this.must(...command)).groups);
    }
}
