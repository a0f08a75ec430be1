// The wall clock of a script whose result would otherwise depend on the day on which it runs.
import { execFileSync } from 'node:child_process';
import { chmodSync, copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { TOP, folder } from './processes.mjs';

// From this median time on, Bitcoin Cash has fast blocks, also on regtest.
export const CASH_ACTIVATION_S = 1810382400;
// Before that, after the start of the built-in pools, and hours from midnight in UTC.
export const USUAL_DAY_S = Date.parse('2027-01-15T12:00:00Z') / 1000;

const VARIABLES = ['LD_LIBRARY_PATH', 'LD_PRELOAD', 'CLOCK_SHIFT_S'];
const ownNow = Date.now;
const ownShift = Number(process.env.CLOCK_SHIFT_S ?? 0); // the whole run may be shifted

/** The environment of a process whose clock starts at these seconds since 1970. */
export function clockVariables(seconds) {
    const values = execFileSync(join(TOP, 'tests/support/at_date'),
        [`@${seconds}`, 'printenv', ...VARIABLES], { encoding: 'utf8' }).split('\n');
    return Object.fromEntries(VARIABLES.map((name, i) => [name, values[i]]));
}

/** Sets the clock of Date.now, and of all processes that start from now on. It keeps running.
 *  @param {number} seconds since 1970 */
export function setClock(seconds) {
    Object.assign(process.env, clockVariables(seconds));
    const aheadMs = (Number(process.env.CLOCK_SHIFT_S) - ownShift) * 1000;
    Date.now = () => ownNow() + aheadMs;
}

/** The environment for a process of another user, which may be unable to read the checkout.
 *  @param {string} home a folder that this user can read; it gets a copy of the clock's library */
export function lendClock(home) {
    const { CLOCK_SHIFT_S: shift, LD_LIBRARY_PATH: paths, LD_PRELOAD: library } = process.env;
    if (shift === undefined)
        return {};
    copyFileSync(join(TOP, 'build/shifted_clock', library), join(home, library));
    chmodSync(join(home, library), 0o755);
    return { LD_LIBRARY_PATH: `${home}:${paths}` };
}

/** Wall and monotonic clocks that run faster, for nodes and devchain. The script and the kernel,
 *  and thus the timers of TCP, keep the real time. */
export class FastClock {
    /** @param {number} seconds since 1970, at which it starts */
    constructor(seconds, speed) {
        this.variables = { ...clockVariables(seconds), CLOCK_SPEED: speed,
                           CLOCK_SPEED_SINCE_S: process.hrtime()[0] };
    }

    /** Moves the wall clock of the processes that start from now on. */
    skip(seconds) {
        this.variables.CLOCK_SHIFT_S = Number(this.variables.CLOCK_SHIFT_S) + seconds;
    }
}

/** Wall and monotonic clocks that the script can move forward, also in running processes. Each
 *  process notices that when it next wakes. The script keeps the real time. */
export class SkippingClock {
    /** @param {number} seconds since 1970, at which it starts */
    constructor(seconds) {
        this.path = join(folder('clock'), 'skipped');
        this.skipped = new BigInt64Array(1);
        writeFileSync(this.path, this.skipped);
        this.variables = { ...clockVariables(seconds), CLOCK_SKIP_FILE: this.path };
    }

    skip(seconds) {
        this.skipped[0] += BigInt(seconds);
        writeFileSync(this.path, this.skipped, { flag: 'r+' }); // the file is mapped
    }
}
