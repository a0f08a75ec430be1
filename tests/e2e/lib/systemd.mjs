// A real systemd in namespaces of its own (systemd.sh), with the shipped unit. Needs root.
import { spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, readdirSync, rmdirSync,
         writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { WAIT_S, waitFor } from './checks.mjs';
import { Process, TOP, folder, runCommand } from './processes.mjs';

const NAMESPACES = ['-mnpuiCf', '--kill-child'];
const USER_ID = 990;

// As the Debian package installs it, with the program in the folder `bin`.
export function shippedUnit(bin) {
    const read = (name) => readFileSync(join(TOP, 'node/packaging', name), 'utf8');
    const values = { bin, etc: '/etc/shoal', target: 'multi-user.target',
                     sandbox: read('sandbox.conf') };
    return read('shoal.service.in').replace(/@(bin|etc|target|sandbox)@/g, (_, key) => values[key]);
}

// The directory of this process's cgroup of version 2, or null.
function ownCgroup() {
    const mounted = /^\S+ (\S+) cgroup2 /m.exec(readFileSync('/proc/mounts', 'utf8'));
    const own = /^0::(.*)$/m.exec(readFileSync('/proc/self/cgroup', 'utf8'));
    return mounted === null || own === null ? null : join(mounted[1], own[1]);
}

function removeCgroup(path) {
    for (const entry of readdirSync(path, { withFileTypes: true })) {
        if (entry.isDirectory())
            removeCgroup(join(path, entry.name));
    }
    rmdirSync(path);
}

export class Systemd {
    // problem: why it cannot run here, or ''.
    static make(name = 'machine') {
        const systemd = new Systemd();
        systemd.path = folder(name);
        systemd.problem = systemd.makeCgroup(name);
        return systemd;
    }

    makeCgroup(name) {
        if (!existsSync('/usr/lib/systemd/systemd'))
            return 'systemd is not installed';
        if (process.getuid() !== 0)
            return 'it needs root';
        const probe = spawnSync('unshare', [...NAMESPACES, 'mount', '-t', 'proc', 'proc', '/proc']);
        if (probe.status !== 0)
            return 'namespaces cannot be created';
        if (spawnSync('unshare', ['--user', 'true']).status !== 0) // the sandbox needs one
            return 'a user namespace cannot be created, as in a chroot';
        try {
            this.cgroup = join(ownCgroup(), `shoal-e2e-${randomUUID()}-${name}`);
            mkdirSync(this.cgroup);
            return '';
        } catch {
            return 'a cgroup of version 2 cannot be created';
        }
    }

    // Writes a file of the machine.
    write(name, text, mode = 0o644) {
        mkdirSync(dirname(join(this.path, name)), { recursive: true });
        writeFileSync(join(this.path, name), text, { mode });
    }

    async start(settings) {
        this.prepare(settings);
        await this.boot();
    }

    // settings: more lines for the section [Service].
    prepare(settings) {
        const units = 'etc/systemd/system';
        for (const name of ['root', 'opt', 'var/lib', 'var/log', 'var/tmp'])
            mkdirSync(join(this.path, name), { recursive: true });
        this.write('etc/passwd',
                   `root:x:0:0::/:/bin/sh\nshoal:x:${USER_ID}:${USER_ID}::/:/bin/sh\n`);
        this.write('etc/group', `root:x:0:\nshoal:x:${USER_ID}:\n`);
        this.write('etc/os-release', 'ID=debian\n');
        this.write('etc/machine-id', `${'5'.repeat(32)}\n`);
        for (const name of ['multi-user', 'sysinit', 'basic'])
            this.write(`${units}/${name}.target`, '[Unit]\nDefaultDependencies=no\n');
        this.write(`${units}/shoal.service`, shippedUnit('/opt'));
        this.write(`${units}/shoal.service.d/test.conf`, `[Service]\n${settings}\n`);
    }

    // Also after stop(), which is a power cut.
    async boot() {
        mkdirSync(this.cgroup, { recursive: true });
        this.process = new Process('systemd', 'sh', [
            '-c', 'echo $$ >"$0/cgroup.procs" && exec "$@"', this.cgroup, 'unshare', ...NAMESPACES,
            'sh', join(TOP, 'tests/e2e/lib/systemd.sh'), this.path]);
        await waitFor('systemd to start', WAIT_S, async () => {
            if (!this.process.isRunning())
                throw new Error(this.process.log());
            // Commands may enter the machine only when it has its own root.
            this.first = readFileSync(join(this.cgroup, 'init.scope/cgroup.procs'), 'utf8')
                .split('\n').find((pid) => pid !== '' && this.nameOf(pid) === 'systemd');
            return this.first !== undefined &&
                   (await this.run('systemctl', 'is-system-running')).code === 0;
        });
    }

    nameOf(pid) {
        return readFileSync(`/proc/${pid}/comm`, 'utf8').trim();
    }

    // Runs a command in the machine, as root.
    run(...command) {
        return runCommand('nsenter', ['-t', this.first, '-m', '-n', '-p', '-u', '-i', '-C',
                                      ...command],
                          { env: { ASAN_OPTIONS: '', UBSAN_OPTIONS: '' } });
    }

    // A property of the service.
    async show(name) {
        return (await this.run('systemctl', 'show', '--value', '-p', name, 'shoal')).out.trim();
    }

    async stop() {
        await this.process?.kill();
        await waitFor('the cgroup to be empty', WAIT_S, () => {
            removeCgroup(this.cgroup);
            return true;
        });
    }
}
