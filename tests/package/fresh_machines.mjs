// Package, archive and image of a release on machines without a compiler, from the installation to
// the first share. tests/package/release prepares the machines, and runs this script.
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, cpSync, readFileSync, readdirSync, rmSync,
         writeFileSync } from 'node:fs';
import { createServer } from 'node:tls';
import { withBrowser } from '../e2e/lib/browser.mjs';
import { makeCertificate } from '../e2e/lib/certificate.mjs';
import { WAIT_S, check, checkReached, part, script, skip, waitFor } from '../e2e/lib/checks.mjs';
import { enterOwnNetwork } from '../e2e/lib/netns.mjs';
import { TOP, isAlive, runCommand } from '../e2e/lib/processes.mjs';
import { Systemd } from '../e2e/lib/systemd.mjs';
import { Chroot } from './chroot.mjs';
import { Owner } from './owner.mjs';

const OWN = process.arch === 'x64' ? 'amd64' : 'arm64';
const UNPACK = 'umask 077; mkdir "$0"; tar -xf /shoal.tar.gz -C "$0" --strip-components=1 ' +
               '--no-same-permissions';

// glibc loads its converter for UTF-16 at run time, so no list of needed libraries shows it.
async function judgeUtf16(machine, program) {
    writeFileSync(machine.path('wide.conf'),
                  '\ufeffpool = litecoin-regtest\r\nupstream-user = K\xf6ln\r\n', 'utf16le');
    const { out, error } = await machine.run(program, 'config', '--config=/wide.conf');
    check(`${machine.name}: ${program} reads UTF-16`, out.includes('user = K\xf6ln\n'), error);
}

async function judgeProgram(machine) {
    check(`${machine.name}: has no compiler`,
          !machine.has('usr/bin/cc') && !machine.has('usr/bin/gcc'));
    const version = await machine.must('shoal', 'version');
    const commit = /^Commit: ([0-9a-f]{40})/m.exec(version)?.[1];
    const known = await runCommand('git', ['-C', TOP, 'cat-file', '-t', String(commit)]);
    check(`${machine.name}: the program names its commit`, known.out === 'commit\n', version);
    await judgeUtf16(machine, 'shoal');
}

async function usePackage(owner, machine) {
    await judgeProgram(machine);
    await machine.startUnit('usr/lib/systemd/system/shoal.service');
    await owner.use(machine.name, await machine.setupPage());
}

// The same archive again, over a node that runs. Returns with that node stopped.
async function judgeUpgrade(machine, install) {
    await machine.must(install);
    const { upgrade } = JSON.parse(await machine.must('shoal', 'status', '--json'));
    check(`${machine.name}: a second installation upgrades the running node`,
          upgrade.process !== machine.node.child.pid && (await machine.node.ended).code === 0);
    process.kill(upgrade.process, 'SIGTERM');
    await waitFor('the node to stop', WAIT_S, () => !isAlive(upgrade.process));
}

// A server that the bundled authorities and /etc/hosts know. Notes the clients that accept it.
async function startTrustedServer(machine) {
    const [cert, key] = [machine.path('cert.pem'), machine.path('key.pem')];
    makeCertificate(cert, key, 'trusted.test');
    appendFileSync(machine.path('usr/local/share/shoal/ca-certificates.crt'), readFileSync(cert));
    appendFileSync(machine.path('etc/hosts'), '127.0.0.1 trusted.test\n');
    const server = createServer({ cert: readFileSync(cert), key: readFileSync(key) });
    server.received = '';
    server.on('secureConnection', (socket) => socket.on('error', () => {}).once('data', (data) => {
        server.received += data;
        socket.destroy();
    }).write('220 trusted.test\r\n'));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return server;
}

async function judgeBundle(machine) {
    const libraries = await machine.must('ldd', '/usr/local/bin/shoal');
    const foreign = libraries.split('\n').filter((line) =>
        line.includes('=>') && !/\/lib\/shoal\/|^\tlib(c|m|pthread|resolv)\.so/.test(line));
    check(`${machine.name}: all libraries but glibc are bundled`, foreign.length === 0, foreign);

    for (const name of ['etc/ssl', 'usr/share/zoneinfo'])
        rmSync(machine.path(name), { recursive: true, force: true });
    const server = await startTrustedServer(machine);
    const trusted = `trusted.test:${server.address().port}`;
    machine.start(['shoal', 'node', '--data=/plain', '--pool=litecoin-regtest',
        `--daemon=https://${trusted}`, `--notify=smtps://ana:secret@${trusted}/ana@trusted.test`,
        '--http-listen=127.0.0.1:8443', '--http-tls-cert=/cert.pem', '--http-tls-key=/key.pem']);
    await checkReached(`${machine.name}: the node finds a daemon by name, and trusts it`, WAIT_S,
                       () => server.received.includes('POST /'));
    await machine.run('shoal', 'notify-test', '--data=/plain');
    check(`${machine.name}: and a mail server`, server.received.includes('EHLO'));
    const page = execFileSync('openssl', ['s_client', '-quiet', '-connect', '127.0.0.1:8443'],
                              { input: 'GET /livez HTTP/1.0\r\n\r\n', stdio: 'pipe' });
    check(`${machine.name}: the dashboard has TLS`, String(page).includes(' 200 '), page);
    const { code, error } =
        await machine.run('shoal', 'payouts', '--csv', '--zone=Europe/London', '--data=/plain');
    check(`${machine.name}: time zones are known`, code === 0, error);
    await machine.node.stop();
    server.close();
}

// Without root: first in the unpacked folder, then installed.
async function judgeHome(machine) {
    await machine.must('useradd', '--create-home', '--user-group', 'ana');
    machine.user = 'ana:ana';
    machine.environment.push('HOME=/home/ana');
    await machine.must('sh', '-ec', UNPACK, '/home/ana/unpacked');
    machine.start(['/home/ana/unpacked/bin/shoal', 'node', '--setup']);
    await machine.setupPage(['/home/ana/unpacked/bin/shoal', 'status', '--live']);
    check(`${machine.name}: the program runs where it is unpacked`, true);
    await machine.node.stop();
    await machine.must('/home/ana/unpacked/install');
    await machine.must('rm', '-r', '/home/ana/unpacked');
    await machine.startUnit('home/ana/.local/share/systemd/user/shoal.service');
    const { url } = await machine.setupPage(['/home/ana/.local/bin/shoal', 'status', '--live']);
    check(`${machine.name}: a user's service shows the setup page`, (await fetch(url)).ok);
}

async function useArchive(owner, machine) {
    await machine.must('sh', '-ec', UNPACK, '/unpacked');
    await machine.must('/unpacked/install');
    await judgeProgram(machine);
    await machine.startUnit('usr/local/lib/systemd/system/shoal.service');
    await owner.use(machine.name, await machine.setupPage());
    await judgeUpgrade(machine, '/unpacked/install');
    await judgeBundle(machine);
    await judgeHome(machine);
}

// As a container engine runs it.
async function useImage(owner, machine, architecture) {
    const image = JSON.parse(readFileSync(machine.path('../image.json'), 'utf8'));
    const [, ...health] = image.Healthcheck.Test;
    machine.user = image.User;
    machine.environment.push(...image.Env);
    await judgeProgram(machine);
    check(`${machine.name}: is unhealthy without a node`,
          (await machine.run(...health)).code !== 0);
    machine.start([...image.Entrypoint, ...image.Cmd]);
    const page = await machine.setupPage(health);
    check(`${machine.name}: is healthy while the setup page waits`, true);
    await owner.use(machine.name, page);
    check(`${machine.name}: is healthy afterwards`, (await machine.run(...health)).code === 0);
    await machine.node.stop();

    // Only glibc remains for the archive of this processor.
    const libraries = `usr/lib/${architecture === 'amd64' ? 'x86_64' : 'aarch64'}-linux-gnu`;
    cpSync(machine.path(`../../archive-${architecture}`), machine.path('archive'),
           { recursive: true });
    for (const name of readdirSync(machine.path('archive/lib/shoal')))
        rmSync(machine.path(`${libraries}/${name}`));
    check(`archive-${architecture}: runs`,
          (await machine.run('/archive/bin/shoal', 'version')).code === 0);
    await judgeUtf16(machine, '/archive/bin/shoal');
}

// The machine's systemd reads units only in /etc, so a link there leads to the installed one.
async function installWithSystemd() {
    const systemd = Systemd.make();
    if (systemd.problem !== '')
        return skip('the archive starts its service', systemd.problem);
    try {
        await systemd.start('Environment=SHOAL_UPNP=0\nStandardOutput=null');
        cpSync(`${process.env.MACHINES}/archive-${OWN}`, `${systemd.path}/opt/archive`,
               { recursive: true });
        const { code, out, error } = await systemd.run('sh', '-ec', `
            mount -t tmpfs -o mode=755 local /usr/local
            ln -sf /usr/local/lib/systemd/system/shoal.service /etc/systemd/system
            /opt/archive/install && systemctl is-enabled shoal`);
        return check('the archive starts its service, and shows the setup page with its code',
                     code === 0 && /Waiting for setup at http.*\nCode: [^]*\nenabled/.test(out),
                     out + error);
    } finally {
        await systemd.stop();
    }
}

await script('fresh_machines', async () => {
    const reason = await enterOwnNetwork(import.meta.filename);
    if (reason !== '')
        return skip('the release on fresh machines', reason);
    execFileSync('ip', ['link', 'set', 'lo', 'up']);
    await part('systemd', installWithSystemd);
    return withBrowser(async (browser) => {
        const owner = await Owner.make(browser);
        for (const suite of ['bookworm', 'trixie']) {
            await Chroot.with(`${suite}-package`, (machine) => usePackage(owner, machine));
            await Chroot.with(`${suite}-archive`, (machine) => useArchive(owner, machine));
        }
        for (const architecture of ['amd64', 'arm64'])
            await Chroot.with(`image-${architecture}/rootfs`,
                              (machine) => useImage(owner, machine, architecture));
    }, { [Owner.HOME_IP]: Owner.HOME_IP });
});
