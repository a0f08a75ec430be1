// The image of a release under podman: setup, a share, a stop, and a new container with the same
// volume. tests/package/release runs this script. The "host" network is this script's own one.
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { withBrowser } from '../e2e/lib/browser.mjs';
import { WAIT_S, check, checkReached, script, skip, waitFor } from '../e2e/lib/checks.mjs';
import { enterOwnNetwork } from '../e2e/lib/netns.mjs';
import { TOP, folder, runCommand } from '../e2e/lib/processes.mjs';
import { Owner, SETUP_PAGE } from './owner.mjs';

// podman's default limits may exceed those that this machine allows.
const LIMITS = ['--ulimit=nofile=4096:4096', '--ulimit=nproc=4096:4096'];
// Those of node/packaging/home/compose.yaml.
const RESTRICTIONS = ['--read-only', '--cap-drop=ALL', '--security-opt=no-new-privileges'];
const LOG_OPTIONS = readFileSync(join(TOP, 'docs/start/install.md'), 'utf8').match(/--log-\S+/g);

// A podman with its own images and volumes, which needs no systemd. Returns its output.
// Unlike crun, runc also works on a machine with both versions of cgroups.
async function podman(...words) {
    const { code, out, error } = await runCommand('podman', [
        `--root=${join(folder('.'), 'podman')}`, '--storage-driver=vfs', '--runtime=runc',
        '--cgroup-manager=cgroupfs', '--events-backend=none', ...words]);
    if (code !== 0)
        throw new Error(`podman ${words.join(' ')}: status ${code}: ${out}${error}`);
    return words[0] === 'logs' ? out + error : out;
}

function start(image) {
    return podman('run', '--detach', '--name=shoal', '--pull=never', '--network=host',
        '--volume=shoal:/var/lib/shoal', '--stop-timeout=60', ...LOG_OPTIONS,
        ...LIMITS, ...RESTRICTIONS, '--env=SHOAL_UPNP=0',
        '--env=SHOAL_RENDEZVOUS_NODE=127.0.0.1:6881', image);
}

async function stop() {
    await podman('stop', 'shoal');
    const status = await podman('inspect', '--format={{.State.ExitCode}}', 'shoal');
    check('podman: the node stops with status 0', status === '0\n', status);
    await podman('rm', 'shoal');
}

function shoal(...words) {
    return waitFor(`shoal ${words[0]}`, WAIT_S, () => podman('exec', 'shoal', 'shoal', ...words));
}

// In shares of difficulty 1.
async function readWork() {
    const [, ...rows] = (await shoal('work', '--format=plain')).trim().split('\n');
    return rows.reduce((sum, row) => sum + Number(row.split(',').at(-1)), 0);
}

async function useImage(owner) {
    const [image] = /shoal:\S+/.exec(await podman('load', '--input', process.env.IMAGE));
    await start(image);
    const page = SETUP_PAGE.exec(await shoal('status', '--live')).groups;
    check('podman: the log has the setup code',
          (await podman('logs', 'shoal')).includes(page.code));
    const values = await owner.use('podman', page);
    const work = await readWork();
    await stop();

    await start(image);
    const kept = await readWork();
    check('podman: a new container with the volume has the work of the miner',
          work > 0 && kept === work, `${work} before, ${kept} now`);
    await owner.mineAgain(values);
    await checkReached('podman: it accepts a share without another setup', WAIT_S,
                       async () => await readWork() > kept);
    await stop();
}

await script('container', async () => {
    const reason = await enterOwnNetwork(import.meta.filename);
    if (reason !== '')
        return skip('the image under podman', reason);
    execFileSync('ip', ['link', 'set', 'lo', 'up']);
    // podman's locks and running state must not mix with those of the machine's own podman.
    for (const place of ['/run', '/dev/shm'])
        execFileSync('mount', ['-t', 'tmpfs', 'podman', place]);
    return withBrowser(async (browser) => useImage(await Owner.make(browser)),
                       { [Owner.HOME_IP]: Owner.HOME_IP });
});
