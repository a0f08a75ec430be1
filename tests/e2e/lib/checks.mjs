// Checks of an end-to-end script: prints a line for each and the total "N passed, M failed", which
// tests/e2e/run adds up. A script without a total counts as failed.
import { processesWithoutClock, sanitizerReports, stopAll, stopTested } from './processes.mjs';

// The limit of a wait for something that normally happens at once. It only ends a failing test.
export const WAIT_S = 60;

const began = performance.now();
let scriptName = '';
let passed = 0;
let failed = 0;
let skipped = 0;
const openParts = new Set();

function seconds() {
    return ((performance.now() - began) / 1000).toFixed(1).padStart(6);
}

export function say(text) {
    console.log(`${seconds()}  ${text}`);
}

// Returns whether the check passed.
export function check(name, isMet, detail = '') {
    if (isMet) {
        passed++;
        say(`ok      ${name}`);
    } else {
        failed++;
        say(`FAILED  ${name}${detail === '' ? '' : `: ${detail}`}`);
    }
    return Boolean(isMet);
}

export function checkEqual(name, actual, expected) {
    return check(name, actual === expected, `${String(actual)}, wanted ${String(expected)}`);
}

// Reports a check that is impossible on this machine; it counts neither as passed nor as failed.
export function skip(name, reason) {
    skipped++;
    console.log(`skipped: ${scriptName}: ${name}: ${reason.replace(/\s+/g, ' ')}`);
}

// A program that not every distribution has is missing. `part` turns this error into a skip.
export class MissingProgram extends Error {}

// Waits until `condition` returns a truthy value and returns it; throws after secondsMax.
export async function waitFor(what, secondsMax, condition) {
    const deadline = performance.now() + secondsMax * 1000;
    let last = '';
    for (let pauseMs = 5; performance.now() < deadline; pauseMs = Math.min(2 * pauseMs, 100)) {
        try {
            const value = await within(secondsMax + WAIT_S, 'its answer', condition());
            if (value)
                return value;
            last = '';
        } catch (error) {
            last = ` (${error.message})`;
        }
        await sleep(pauseMs);
    }
    throw new Error(`waited ${secondsMax} s in vain for: ${what}${last}`);
}

// Like waitFor, as a check; returns the value, or null after a failure.
export async function checkReached(name, secondsMax, condition) {
    const begin = performance.now();
    try {
        const value = await waitFor(name, secondsMax, condition);
        check(`${name} (${((performance.now() - begin) / 1000).toFixed(1)} s)`, true);
        return value;
    } catch (error) {
        check(name, false, error.message);
        return null;
    }
}

// The value of the promise; throws after the time limit.
export async function within(secondsMax, what, promise) {
    let timer;
    const late = new Promise((_, reject) => {
        timer = setTimeout(() => reject(new Error(`waited ${secondsMax} s in vain for: ${what}`)),
                           secondsMax * 1000);
    });
    try {
        return await Promise.race([promise, late]);
    } finally {
        clearTimeout(timer);
    }
}

export function sleep(ms) {
    return new Promise((resolve) => setTimeout(resolve, ms));
}

// Runs a part of a script. An exception counts as one failed check, and the next parts still run.
export async function part(name, run) {
    const open = { name, since: seconds().trim() };
    openParts.add(open);
    try {
        await run();
    } catch (error) {
        if (error instanceof MissingProgram)
            skip(name, error.message);
        else
            check(name, false, error.stack);
    }
    openParts.delete(open);
}

// tests/e2e/run ends a script that takes too long. Its summary shows only the failed checks.
function failOpenParts() {
    for (const { name, since } of openParts)
        check(name, false, `it began at ${since} s, and has not ended`);
}

async function checkEnds() {
    for (const { name, code, signal } of await stopTested())
        checkEqual(`${name} stops with status 0`, code ?? signal, 0);
    const reports = sanitizerReports();
    check('no sanitizer reports an error or a leak', reports.length === 0,
          reports.map(({ path, summary }) => `${summary} (${path})`).join('; '));
    for (const name of processesWithoutClock())
        check(`${name} has the clock of the test`, false, 'see lendClock in lib/clock.mjs');
}

// Runs a script and exits with the status of its checks.
export async function script(name, run) {
    scriptName = name;
    say(name);
    process.prependListener('SIGTERM', failOpenParts);
    await part('the script', run);
    const hasChecked = passed > 0;
    await checkEnds();
    if (!hasChecked)
        passed = 0; // a clean end alone proves nothing
    if (passed + failed + skipped === 0)
        check('the script checks or skips something', false);
    await stopAll();
    const more = skipped > 0 ? `, ${skipped} skipped` : '';
    console.log(`${name}: ${passed} passed, ${failed} failed${more}`);
    process.exit(failed > 0 ? 1 : 0);
}
