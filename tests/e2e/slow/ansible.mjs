// The playbook of node/packaging/ansible on two machines with a real systemd, apt and dpkg. Each is
// a set of namespaces with only loopback, and has a daemon of its own. nsenter stands in for SSH.
// The packages have this build, the shipped unit and the shipped scripts.
//
// SHOAL_RELEASED=PROGRAM makes that release the first package.
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { MissingProgram, WAIT_S, check, checkEqual, script, skip,
         waitFor } from '../lib/checks.mjs';
import { BIN, TOP, findProgram, folder, runCommand } from '../lib/processes.mjs';
import { shoal } from '../lib/shoal.mjs';
import { Systemd, shippedUnit } from '../lib/systemd.mjs';

const PACKAGING = join(TOP, 'node/packaging');
const DAEMON = 'http://127.0.0.1:18443';
const CONFIG = `pool = /opt/pool\ndaemon = ${DAEMON}\nfirst-node = 1\nupnp = 0\nrendezvous = 0\n`;
const SETTINGS = 'StandardOutput=append:/var/log/shoal\nEnvironment=ASAN_OPTIONS=detect_leaks=0';
// $0: the path of /opt outside, where Ansible puts its files.
const PREPARE = `
mkdir -p /run/upper /run/work /var/cache/apt/archives/partial /var/lib/apt/lists/partial \\
    /var/lib/dpkg/updates /etc/apt/apt.conf.d /etc/apt/sources.list.d "$(dirname "$0")"
ln -s /opt "$0"
touch /var/lib/dpkg/status /etc/apt/sources.list
mount -t overlay overlay -o lowerdir=/usr,upperdir=/run/upper,workdir=/run/work /usr
ln -sf /usr/lib/systemd/system/shoal.service /etc/systemd/system
systemd-run /opt/devchain --no-auth --port ${new URL(DAEMON).port}`;

function makePackage(version, program) {
    const root = folder(`package-${version}`);
    const shipped = (name) => readFileSync(join(PACKAGING, name));
    const files = {
        'DEBIAN/control': `Package: shoal\nVersion: ${version}\nArchitecture: all\n` +
            'Maintainer: test\nDescription: test\n',
        'DEBIAN/conffiles': '/etc/shoal/shoal.conf\n',
        'DEBIAN/postinst': shipped('postinst'),
        'DEBIAN/prerm': shipped('prerm'),
        'etc/shoal/shoal.conf': `# of version ${version}\n`,
        'usr/bin/shoal': program,
        'usr/lib/systemd/system/shoal.service': shippedUnit('/usr/bin'),
    };
    for (const [name, content] of Object.entries(files)) {
        mkdirSync(dirname(join(root, name)), { recursive: true });
        writeFileSync(join(root, name), content, { mode: 0o755 });
    }
    execFileSync('dpkg-deb', ['-Znone', '--build', root]);
    return `${root}.deb`;
}

// Returns its variables in the inventory.
async function prepare(machine) {
    const opt = join(machine.path, 'opt');
    await machine.start(SETTINGS);
    for (const name of ['shoal', 'devchain'])
        machine.write(`opt/${name}`, readFileSync(join(BIN, name)), 0o755);
    const { code, error } = await machine.run('sh', '-ec', PREPARE, opt);
    if (code !== 0)
        throw new Error(error);
    await waitFor('a pool file', WAIT_S, async () => (await machine.run('/opt/shoal', 'pool', 'new',
        '--name', 'site', '--chain', 'devchain', '--daemon', DAEMON, '/opt/pool')).code === 0);
    machine.write('python', `#!/bin/sh\nexec nsenter -t ${machine.first} -m -n -p -u -i -C ` +
        'env -i PATH=/usr/sbin:/usr/bin python3 "$@"\n', 0o755);
    return { ansible_connection: 'local', ansible_become: false, ansible_remote_tmp: opt,
             ansible_python_interpreter: join(machine.path, 'python') };
}

async function judge(machines) {
    const hosts = { first: await prepare(machines[0]), second: await prepare(machines[1]) };
    const home = folder('ansible');
    const program = readFileSync(join(BIN, 'shoal'));
    const vars = { shoal_config: CONFIG, shoal_wait_s: WAIT_S,
                   shoal_authority_key: join(home, 'key') };
    await shoal('authority', 'new', vars.shoal_authority_key);
    const groups = { shoal: { hosts, vars } };
    const play = async (what, changes, failure = null) => {
        const inventory = join(home, 'inventory.json');
        Object.assign(vars, changes);
        writeFileSync(inventory, JSON.stringify(groups));
        // Ansible refuses descriptors that do not block.
        const command = ['-c', 'ansible-playbook -i "$0" "$1" </dev/null 2>&1 | cat', inventory,
                         join(PACKAGING, 'ansible/shoal.yml')];
        const env = { ANSIBLE_HOME: home, ANSIBLE_PIPELINING: '1', LC_ALL: 'C.UTF-8' };
        const { out } = await runCommand('sh', command, { env, timeoutMs: 600000 });
        check(what, failure === null ? out.match(/unreachable=0 +failed=0/g)?.length === 2 :
            failure.test(out), out.slice(-2500));
        return out;
    };
    const both = (name) => Promise.all(machines.map((machine) => machine.show(name)));

    const released = readFileSync(process.env.SHOAL_RELEASED ?? join(BIN, 'shoal'));
    const start = await play('the playbook installs both nodes',
                             { shoal_package: makePackage(1, released) });
    checkEqual('together, as each may need a peer', start.match(/TASK .Start the node/g).length, 1);
    const [started, old] = [await both('InvocationID'), await both('MainPID')];
    const upgrade = await play('it upgrades them', { shoal_package: makePackage(2, program) });
    const processes = await both('MainPID');
    check('both have a new process', processes.every((process, i) => process !== old[i]));
    checkEqual('without a restart', String(await both('InvocationID')), String(started));
    check('the first serves before the second begins',
          /Wait until[^]*ok: \[first\][^]*Copy the package.*\nchanged: \[second\]/.test(upgrade));
    check('and changes nothing', !/changed=[1-9]/.test(await play('it runs again', {})));

    // The second node now enters the group first, as it does if its task finishes earlier.
    groups.shoal_serving = { hosts: { second: {} } };
    await play('an unknown key ends the run', { shoal_config: `${CONFIG}no-such = 1` },
               /fatal: \[first\].*no-such/);
    checkEqual('before a node restarts', String(await both('MainPID')), String(processes));
    await play('a node that gets no work ends the run',
               { shoal_config: CONFIG.replace(DAEMON, 'http://127.0.0.1:1'), shoal_wait_s: 5 },
               /Wait until[^]*fatal: \[first\]/);
    const broken = '#!/bin/sh\n[ "$1" != node ] && exec /opt/shoal "$@"\n';
    await play('so does a program that does not start',
               { shoal_config: CONFIG, shoal_package: makePackage(3, broken) },
               /runs the installed program.*\nfatal: \[first\]/);
    checkEqual('the second node is untouched', await machines[1].show('MainPID'), processes[1]);
    checkEqual('and so is its package', (await machines[1].run('dpkg-query', '-W', 'shoal')).out,
               'shoal\t2\n');
}

await script('ansible', async () => {
    if (findProgram('ansible-playbook') === undefined)
        throw new MissingProgram('ansible-playbook is not installed');
    const machines = [Systemd.make('first'), Systemd.make('second')];
    if (machines[0].problem !== '')
        return skip('the playbook', machines[0].problem);
    try {
        return await judge(machines);
    } finally {
        await Promise.all(machines.map((machine) => machine.stop()));
    }
});
