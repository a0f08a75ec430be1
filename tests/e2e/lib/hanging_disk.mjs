// A file system that can hang, like a network mount whose server is gone; needs the right to mount.
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { waitFor } from './checks.mjs';
import { Process, folder } from './processes.mjs';

const SERVER = join(import.meta.dirname, 'hanging_disk.py');

export class HangingDisk {
    /**
     * @param {string} name
     * @returns {Promise<HangingDisk>} with `problem`: why mounting failed, or ''
     */
    static async make(name) {
        const disk = new HangingDisk();
        disk.path = folder(`disk-${name}`);
        disk.server = new Process(`disk-${name}`, 'python3', ['-B', SERVER, disk.path]);
        await waitFor('the disk', 10, () =>
            !disk.server.isRunning() || disk.server.log().includes('ready'));
        disk.problem = disk.server.isRunning() ? ''
            : `a file system cannot be mounted (${disk.server.log().trim().split('\n').at(-1)})`;
        if (disk.problem === '')
            process.on('exit', () => disk.remove());
        return disk;
    }

    // From now on every access waits.
    hang() {
        this.server.send('SIGUSR1');
        while (!/\) T /.test(readFileSync(`/proc/${this.server.child.pid}/stat`, 'utf8')))
            ; // a few milliseconds
    }

    resume() {
        this.server.send('SIGCONT');
    }

    remove() {
        this.server.send('SIGKILL');
        spawnSync('umount', ['-l', this.path]);
    }
}
