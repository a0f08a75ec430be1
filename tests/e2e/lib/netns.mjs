// A separate network for a script that needs fixed ports or addresses.
//
// The script runs again inside namespaces for users, mounts and processes. It needs no root if the
// kernel allows unprivileged namespaces, uses no interface of the machine, and sends no packet
// outside. When its first process ends, the kernel removes all processes and interfaces.
import { spawn, spawnSync } from 'node:child_process';
import { IN_OWN_NETWORK, folder, stopAll } from './processes.mjs';

const BOTTLE = ['--net', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc'];

function firstLine(text) {
    return (text ?? '').trim().split('\n')[0];
}

function bottleArguments() {
    return process.getuid() === 0 ? BOTTLE : ['--user', '--map-root-user', ...BOTTLE];
}

// Why namespaces are not available; '' if they are.
function problem() {
    const done = spawnSync('unshare', [...bottleArguments(), 'ip', 'link', 'set', 'lo', 'up'],
                           { encoding: 'utf8' });
    return done.status === 0 ? '' : firstLine(done.stderr) || firstLine(done.error?.message) ||
                                    `unshare ended with status ${done.status}`;
}

// Runs the script `path` again inside, and ends with its status. Returns inside: ''; outside, if
// this machine has no such namespaces: why.
export async function enterOwnNetwork(path) {
    if (process.env[IN_OWN_NETWORK] !== undefined) {
        // The one outside is gone: so are we, and with us all that is in here.
        process.stdin.on('end', () => process.exit(1)).resume();
        return '';
    }
    const reason = problem();
    if (reason !== '')
        return `no network namespaces: ${reason}`;
    const child = spawn('unshare', [...bottleArguments(), process.execPath, path], {
        stdio: ['pipe', 'inherit', 'inherit'],
        env: { ...process.env, [IN_OWN_NETWORK]: '1', E2E_TEMP: folder('.') },
    });
    process.on('exit', () => child.kill('SIGKILL'));
    const status = await new Promise((done) => {
        child.on('exit', (code) => done(code ?? 1));
        child.on('error', () => done(1));
    });
    await stopAll();
    return process.exit(status);
}
