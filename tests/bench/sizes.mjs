// A brief run of a script (tests/bench/brief) has small sizes, and checks no goal.
import { check } from '../e2e/lib/checks.mjs';

const IS_BRIEF = process.env.BENCH_BRIEF !== undefined;

export function benchSize(full, brief) {
    return IS_BRIEF ? brief : full;
}

export function checkGoal(name, isMet, detail = '') {
    if (!IS_BRIEF)
        check(name, isMet, detail);
}
