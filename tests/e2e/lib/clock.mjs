// A wall clock for programs under test that can be changed while they run.
import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { folder, runCommand } from './processes.mjs';

// The monotonic clock is unaffected, as when the clock of a machine is set. libfaketime shifts the
// timed waits on it nevertheless, so that they end at once, unless FAKETIME_FORCE_MONOTONIC_FIX
// is 0.
export class Clock {
    /** @type {string | null} path of libfaketime */
    static library = null;

    /** @param {string} name
     *  @param {string} setting as in set()
     *  @returns {Promise<Clock>} */
    static async make(name, setting) {
        Clock.library ??= (await runCommand('faketime', ['-f', '+0', 'printenv', 'LD_PRELOAD']))
            .out.trim();
        return new Clock(join(folder('clocks'), name), setting);
    }

    /** @param {string} path
     *  @param {string} setting */
    constructor(path, setting) {
        this.path = path;
        this.set(setting);
        /** The command that runs another command with this clock. */
        this.through = ['env', `LD_PRELOAD=${Clock.library}`, `FAKETIME_TIMESTAMP_FILE=${path}`,
            'FAKETIME_NO_CACHE=1', 'FAKETIME_DONT_FAKE_MONOTONIC=1',
            'FAKETIME_FORCE_MONOTONIC_FIX=0'];
    }

    /** @param {string} setting offset in seconds, such as '-7200' */
    set(setting) {
        // Programs read the file at any time, and must not find it empty.
        writeFileSync(`${this.path}.new`, `${setting}\n`);
        renameSync(`${this.path}.new`, this.path);
    }
}
