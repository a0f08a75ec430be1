// The shipped unit under a real systemd: the stop after a live upgrade is orderly, and the sandbox
// lets the node run a program.
//
// SHOAL_RELEASED=PROGRAM adds an upgrade from that program, a release with live upgrades.
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { BIN, TOP } from './lib/processes.mjs';
import { Systemd } from './lib/systemd.mjs';
import { WAIT_S, check, checkEqual, checkReached, part, script, skip } from './lib/checks.mjs';

const SHOAL = join(BIN, 'shoal');
const CONFIG = `pool = /etc/shoal/pool
data = /var/lib/shoal
daemon = http://127.0.0.1:1
first-node = 1
upnp = 0
peer-listen =
http-listen =
stratum-listen = 127.0.0.1:3333
`;
const PROGRAM = '#!/bin/sh\ncd /var/lib/shoal && cat >>events && env >environment\n';
// The machine has no journal. LeakSanitizer needs ptrace, which the unit forbids.
const SETTINGS = 'StandardOutput=append:/var/log/shoal\nEnvironment=ASAN_OPTIONS=detect_leaks=0';

/** @param {Systemd} systemd @param {string | Buffer} program */
function install(systemd, program) {
    systemd.write('opt/shoal.new', program, 0o755);
    renameSync(join(systemd.path, 'opt/shoal.new'), join(systemd.path, 'opt/shoal'));
}

/** @param {Systemd} systemd @param {string[]} words */
function command(systemd, ...words) {
    return systemd.run('/opt/command', ...words, '--config', '/etc/shoal/shoal.conf');
}

/** @param {Systemd} systemd @param {string} what @param {string} program */
async function start(systemd, what, program) {
    install(systemd, readFileSync(program));
    writeFileSync(join(systemd.path, 'var/log/shoal'), '');
    const { code, error } = await systemd.run('systemctl', 'start', 'shoal');
    check(`${what}: the service starts`, code === 0,
          `${error}status ${await systemd.show('ExecMainStatus')}`);
}

/** @param {Systemd} systemd @param {string} what */
async function upgrade(systemd, what) {
    const before = await systemd.show('MainPID');
    install(systemd, readFileSync(SHOAL));
    const { code, error } = await command(systemd, 'upgrade');
    check(`${what}: the upgrade succeeds`, code === 0, error);
    const status = JSON.parse((await command(systemd, 'status', '--json')).out);
    const node = String(status.upgrade.process);
    await checkReached(`${what}: systemd follows the new process`, WAIT_S, async () =>
        node !== before && node === await systemd.show('MainPID'));
}

/** @param {Systemd} systemd @param {string} what */
async function stop(systemd, what) {
    await systemd.run('systemctl', 'stop', 'shoal');
    const log = readFileSync(join(systemd.path, 'var/log/shoal'), 'utf8');
    check(`${what}: the node stops in order`,
          /asking miners to reconnect[^]*node: stopped/.test(log), log.slice(-400));
    checkEqual(`${what}: systemd reports no failure`, await systemd.show('Result'), 'success');
}

/** @param {Systemd} systemd */
async function judgeProgram(systemd) {
    const read = (name) => readFileSync(join(systemd.path, 'var/lib/shoal', name), 'utf8');
    systemd.write('opt/program', PROGRAM, 0o755);
    systemd.write('etc/shoal/shoal.conf', `${CONFIG}notify-program = /opt/program\n`);
    await command(systemd, 'reload');
    const { code, out, error } = await command(systemd, 'notify-test');
    check('notify-program runs in the sandbox',
          code === 0 && read('events').includes('"event":"test"'), out + error);
    check('it cannot report to systemd', !read('environment').includes('NOTIFY_SOCKET'));
}

/** @param {Systemd} systemd */
async function judgeUpgrades(systemd) {
    await start(systemd, 'upgrades', SHOAL);
    const first = await systemd.show('MainPID');
    install(systemd, '#!/bin/sh\necho this version is broken >&2\n');
    const { code, error } = await command(systemd, 'upgrade');
    check('a new version that ends is reported', code === 1 && error.includes('is broken'), error);
    checkEqual('the old process remains the service', await systemd.show('MainPID'), first);
    await upgrade(systemd, 'first upgrade');
    await upgrade(systemd, 'second upgrade');
    await judgeProgram(systemd);
    await stop(systemd, 'upgrades');
}

/** @param {Systemd} systemd @param {string | undefined} program */
async function judgeRelease(systemd, program) {
    if (program === undefined) {
        skip('upgrade from a release', 'SHOAL_RELEASED is not set');
        return;
    }
    await start(systemd, 'release', program);
    await upgrade(systemd, 'release');
    // At once, so that this build has had no other reason to commit.
    install(systemd, readFileSync(program));
    const { code, error } = await command(systemd, 'upgrade');
    if (code === 0) {
        await stop(systemd, 'the way back');
        await start(systemd, 'a release that has taken over can open the store', program);
    } else {
        check('the release refuses the newer store', error.includes('newer shoal'), error);
    }
    await stop(systemd, 'release');
}

await script('systemd', async () => {
    const systemd = Systemd.make();
    if (systemd.problem !== '') {
        skip('the service under systemd', systemd.problem);
        return;
    }
    try {
        systemd.write('opt/command', readFileSync(SHOAL), 0o755);
        systemd.write('etc/shoal/shoal.conf', CONFIG);
        systemd.write('etc/shoal/pool',
                      readFileSync(join(TOP, 'tests/released/7ad9790/data/pool')));
        await systemd.start(SETTINGS);
        // First, because a release cannot open the data of this build.
        await part('upgrade from a release',
                   () => judgeRelease(systemd, process.env.SHOAL_RELEASED));
        await part('upgrades', () => judgeUpgrades(systemd));
    } finally {
        await systemd.stop();
    }
});
