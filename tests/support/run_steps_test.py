#!/usr/bin/env python3
"""Tests of tests/run itself: a runner that miscounts can hide any other failure."""

import contextlib
import io
import os
import pathlib
import re
import select
import shutil
import subprocess
import sys
import tempfile
import time
import unittest

sys.dont_write_bytecode = True

from run_steps import TOOLCHAIN, Run, choose, end_group, installations, read_arguments
from step_results import count_again, count_ctest, count_each, count_one
from steps import E2E, FUZZ, PREVIOUS, ROOT, STEPS, TURNS, VERSION, Step, seeds_of, version_number


def shell(name: str, script: str, *needs: str) -> Step:
    return Step(name, list(needs), [["sh", "-c", script]])


def chosen(*words: str) -> list[Step]:
    return choose(read_arguments(list(words)))


class Tiers(unittest.TestCase):
    def test_default_installs_no_server(self) -> None:
        self.assertEqual(installations(chosen()),
                         [["node/packaging/install-packages", "--log", "build/logs/apt.log",
                           "build", "test"], [TOOLCHAIN]])

    def test_no_install_only_checks_the_tools(self) -> None:
        self.assertEqual(chosen("--no-install"), chosen())
        self.assertEqual(installations(chosen(), False), [[TOOLCHAIN, "--no-install"]])

    def test_one_step_gets_the_packages_of_those_that_it_needs(self) -> None:
        apt, _, npm = installations(chosen("--only", "e2e"))
        self.assertLessEqual({"build", "web", "e2e", "browser"}, set(apt))
        self.assertEqual(npm, ["tests/support/npm_install", "tests/e2e"])

    def test_needed_steps_come_first(self) -> None:
        for options in ("", "--quick", "--half plain", "--half sanitized", "--turn 0", "--full",
                        "--release", "--all"):
            done: set[str] = set()
            for step in chosen(*options.split()):
                self.assertLessEqual(set(step.needs), done, step.name)
                self.assertNotIn(step.name, done)
                done.add(step.name)
        self.assertEqual(len(done), len(STEPS))

    def test_each_tier_includes_the_one_before(self) -> None:
        tiers = [{step.name for step in chosen(*options.split())}
                 for options in ("", "--full", "--release", "--all")]
        for lower, higher in zip(tiers, tiers[1:]):
            self.assertLess(lower, higher)

    def test_halves_have_each_step_of_full_once(self) -> None:
        self.assertCountEqual(chosen("--half", "plain") + chosen("--half", "sanitized"),
                              chosen("--full"))

    def test_turns_have_each_step_of_full_and_each_slow_one_once(self) -> None:
        turns = [step.name for i in range(len(TURNS)) for step in chosen("--turn", f"fa{i}")]
        slow = [name for group in TURNS for name in group]
        self.assertLess(set(slow), set(turns))
        self.assertEqual({name: turns.count(name) for name in turns},
                         {step.name: 1 if step.name in slow else len(TURNS)
                          for step in chosen("--full")})

    def test_each_label_runs_in_the_builds_and_tiers_of_speeds_cmake(self) -> None:
        def builds(label: str, *tier: str) -> set[str]:
            calls = [step.commands[0] for step in chosen(*tier) if "-L" in step.commands[0]]
            return {pathlib.Path(words[2]).name for words in calls
                    if re.search(words[words.index("-L") + 1], label)}

        both = {"build", "asan"}
        labels = ["short", "medium", "long", "long_world", "slow"]
        self.assertEqual([builds(label, "--full") for label in labels],
                         [both, both, {"asan"}, {"build"}, {"build"}])
        self.assertEqual(builds("long_world", "--release"), both)
        self.assertEqual([builds(label, "--all") for label in labels], [both] * 5)

    def test_release_runs_what_full_leaves_out_of_a_label(self) -> None:
        calls = {step.name: step.commands[0] for step in chosen("--release")}
        self.assertEqual(calls["unit-slow"][calls["unit-slow"].index("-E") + 1],
                         calls["matrices"][calls["matrices"].index("-R") + 1])

    def test_steps_that_divide_a_label_have_all_of_it(self) -> None:
        calls = {step.name: step.commands[0] for step in chosen("--full")}
        for rest, part in ("asan", "asan-scenes"), ("asan-long-1", "asan-long-2"):
            self.assertEqual([calls[rest][calls[rest].index(word) + 1] for word in ("-L", "-E")],
                             [calls[part][calls[part].index(word) + 1] for word in ("-L", "-R")])

    def test_release_begins_with_what_users_install(self) -> None:
        names = [step.name for step in chosen("--release")]
        self.assertEqual(names[:3], ["build", "release", "package"])
        self.assertLess(names.index("e2e-slow"), names.index("unit"))

    def test_release_has_each_slow_script_once(self) -> None:
        words = [word for step in chosen("--release") for word in step.commands[0]]
        self.assertCountEqual([word for word in words if word.startswith("slow/")],
                              [f"slow/{path.stem}" for path in ROOT.glob("tests/e2e/slow/*.mjs")])

    def test_upgrades_get_the_previous_release(self) -> None:
        *_, previous, upgrade = chosen("--only", "upgrade")
        self.assertEqual(previous.commands, [[PREVIOUS]])
        self.assertLess({f"SHOAL_RELEASED={ROOT}/build/previous/shoal", "slow/earlier_release",
                         "systemd"}, set(upgrade.commands[0]))

    def test_seeds_follow_the_version(self) -> None:
        self.assertEqual(seeds_of(version_number("project(shoal VERSION 1.12.3 LANGUAGES C)"), 10),
                         ["--seed", "11203000", "--last-seed", "11203009"])
        searches = [command for step in chosen("--release") for command in step.commands
                    if "--last-seed" in command and "--effects" not in command]
        self.assertEqual({words[words.index("--seed") + 1] for words in searches},
                         {f"{VERSION}000"})
        self.assertTrue(any("--rest" in words for words in searches))


FAULTS = """#include <stdlib.h>
char *kept;
void keep_local(void) { char local[8]; kept = local; }
int main(void)
{
    for (int i = 0; i < 10; i++) kept = malloc(8);
    if (*getenv("FAULT") == 's') keep_local();
    if (*getenv("FAULT") == 'h') free(kept);
    return *kept = 0;
}
"""


class Ends(unittest.TestCase):
    def test_interrupted_command_cleans_up(self) -> None:
        script = "trap 'echo cleaned; exit' TERM; echo ready; while :; do sleep 1; done"
        with subprocess.Popen(["sh", "-c", script], stdout=subprocess.PIPE,
                              stderr=subprocess.DEVNULL, process_group=0) as process:
            assert process.stdout is not None
            process.stdout.readline()
            end_group(process)
            self.assertEqual(process.stdout.read(), b"cleaned\n")


class Counts(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = pathlib.Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.folder)
        self.output = io.StringIO()

    def totals(self, *steps: Step) -> tuple[int, int]:
        with contextlib.redirect_stdout(self.output):
            return Run(list(steps), self.folder, self.folder).run()

    def ctest(self, name: str, tests: str) -> Step:
        (self.folder / name).mkdir()
        (self.folder / name / "CTestTestfile.cmake").write_text(tests)
        command = ["ctest", "--test-dir", str(self.folder / name)]
        return Step(name, [], [[*command, "--output-junit", f"{self.folder / name}.xml"]],
                    count_ctest)

    def test_silence_and_bad_status_fail(self) -> None:
        self.assertEqual(self.totals(shell("a", "true")), (0, 1))
        self.assertEqual(self.totals(shell("a", "echo 0 passed, 0 failed")), (0, 1))
        self.assertEqual(self.totals(shell("a", "echo 2 passed, 0 failed; false")), (2, 1))

    def test_step_after_a_failure_fails(self) -> None:
        later = shell("b", "echo 1 passed, 0 failed", "a")._replace(is_patient=True)
        self.assertEqual(self.totals(shell("a", "false"), later), (0, 2))

    def test_all_skips_are_listed_beside_a_failure(self) -> None:
        self.totals(shell("a", "seq -f 'skipped: part %g' 30; echo FAILED x; false"))
        self.assertEqual(self.output.getvalue().count("    skipped: part "), 30)

    def script(self, body: str) -> Step:
        """The real tests/e2e/run and its checks, with one script and without programs."""
        e2e = self.folder / "e2e"
        if not e2e.exists():
            for name in ("bin/shoal", "bin/devchain", "bin/miner", "support/npm_install"):
                (self.folder / name).parent.mkdir(exist_ok=True)
                (self.folder / name).touch(0o755)
            e2e.mkdir()
            shutil.copy(ROOT / E2E, e2e)
            (e2e / "lib").symlink_to(ROOT / "tests/e2e/lib")
        (e2e / "a.mjs").write_text("import { check, script, skip } from './lib/checks.mjs';"
                                   f"await script('a', async () => {{ {body} }});")
        return Step("a", [], [["env", f"TMPDIR={self.folder}", str(e2e / "run"),
                               "--build", str(self.folder), "a"]])

    def test_wholly_skipped_script_is_no_pass(self) -> None:
        self.assertEqual(self.totals(self.script("skip('all', 'no helm')")), (0, 0))
        self.assertRegex(self.output.getvalue(), r"^a +skipped .*\n +skipped: a: all: no helm")
        self.assertEqual(self.totals(self.script("skip('b', 'no helm'); check('c', 1)")), (2, 0))

    def test_empty_or_aborted_script_fails(self) -> None:
        for body in ("", "skip('b', 'no helm'); process.exit(0)"):
            self.assertEqual(self.totals(self.script(body)), (0, 1))

    def test_killed_script_leaves_no_process_in_another_session(self) -> None:
        os.mkfifo(pipe := self.folder / "pipe")
        reader = os.open(pipe, os.O_RDONLY | os.O_NONBLOCK)
        self.addCleanup(os.close, reader)
        body = (f"const out = (await import('node:fs')).openSync('{pipe}', 'w');"
                "(await import('node:child_process'))"
                ".spawn('sleep', ['60'], { detached: true, stdio: [0, out, out] });"
                "process.kill(process.pid, 'SIGKILL');")
        self.assertEqual(self.totals(self.script(body)), (0, 1))
        # The pipe becomes readable when its last writer has ended.
        self.assertEqual(select.select([reader], [], [], 10)[0], [reader])

    def test_options_of_the_sanitizer_hide_no_kind_of_fault(self) -> None:
        program = self.folder / "build/asan/tests/fuzz/a_fuzz"
        program.parent.mkdir(parents=True)
        subprocess.run(["gcc", "-w", "-fsanitize=address", "-static-libasan", "-no-pie", "-xc", "-",
                        "-o", program], input=FAULTS.encode(), check=True)
        (self.folder / "tests/fuzz/corpus/a_fuzz").mkdir(parents=True)
        (self.folder / "tests/fuzz/a_fuzz.c").touch()
        fuzz = shutil.copy(ROOT / FUZZ, self.folder / FUZZ)
        for command, log in ((program, "a.log"), (fuzz, "build/logs/fuzz-a_fuzz.log")):
            for kind in ("LeakSanitizer", "stack-use-after-return", "heap-use-after-free"):
                step = Step("a", [], [["env", f"FAULT={kind}", str(command)]], count_one)
                self.assertEqual(self.totals(step), (0, 1))
                self.assertRegex((self.folder / log).read_text(), f"ERROR: .*{kind}")

    def test_totals_of_several_commands_add_up(self) -> None:
        commands = [["echo", "2 passed, 0 failed"]] * 2 + [["false"]]
        self.assertEqual(self.totals(Step("a", [], commands, count_each)), (4, 1))

    def test_vectors_count_once(self) -> None:
        first = shell("a", "echo 50 passed, 0 failed")
        again = first._replace(name="b", count_results=count_again)
        self.assertEqual(self.totals(first, again), (51, 0))

    def test_skipped_repetition_is_no_pass(self) -> None:
        step = shell("a", "echo skipped: all; echo 0 passed, 0 failed")
        self.assertEqual(self.totals(step._replace(count_results=count_again)), (0, 0))

    def test_function_counts_once_in_two_builds(self) -> None:
        tests = r'add_test(p printf "[  OK ] f\n[  OK ] g\n[ SKIPPED ] h\n")'
        self.assertEqual(self.totals(self.ctest("a", tests), self.ctest("b", tests)), (2, 0))
        self.assertIn("skipped: p: h", self.output.getvalue())

    def test_missing_or_aborted_program_is_no_skip(self) -> None:
        tests = """add_test(missing /nonexistent)
                   add_test(aborted sh -c "echo '[  OK ] f' && false")
                   add_test(skips sh -c "echo skipped: needs root && exit 77")
                   set_tests_properties(skips PROPERTIES SKIP_RETURN_CODE 77)"""
        self.assertEqual(self.totals(self.ctest("a", tests)), (1, 2))
        self.assertIn("1 skipped", self.output.getvalue())
        self.assertIn("skipped: skips: needs root", self.output.getvalue())


AT_DATE = str(ROOT / "tests/support/at_date")
# Prints how long each function waits for a deadline in 50 ms. All zeros is a default object.
TIMED_WAITS = """
mutex, plain, monotonic, semaphore, options = ((ctypes.c_long * 16)() for _ in range(5))
c.pthread_condattr_setclock(options, time.CLOCK_MONOTONIC)
c.pthread_cond_init(monotonic, options)
c.pthread_mutex_lock(mutex)
for clock, wait, *objects in ((time.time_ns, c.pthread_mutex_timedlock, mutex),
                              (time.time_ns, c.sem_timedwait, semaphore),
                              (time.time_ns, c.pthread_cond_timedwait, plain, mutex),
                              (time.monotonic_ns, c.pthread_cond_timedwait, monotonic, mutex)):
    start = time.monotonic()
    wait(*objects, (ctypes.c_long * 2)(*divmod(clock() + 50_000_000, 10**9)))
    print(time.monotonic() - start)
"""


def numbers_at(date: str, code: str) -> list[float]:
    """What this Python code prints, inside a run that has yet another date."""
    code = f"import ctypes, os, time; c = ctypes.CDLL(None)\n{code}"
    command = [AT_DATE, "2035-01-01", AT_DATE, date, sys.executable, "-c", code]
    return [float(word) for word in subprocess.check_output(command, timeout=120).split()]


class OtherDate(unittest.TestCase):
    def test_each_wall_clock_is_shifted(self) -> None:
        code = ("a, b = (ctypes.c_long * 2)(), (ctypes.c_long * 2)()\n"
                "c.gettimeofday(a, None); c.timespec_get(b, 1)\n"
                "print(time.time(), c.time(None), a[0], b[0])")
        self.assertEqual([s // 3600 for s in numbers_at("2030-01-01", code)], [525960] * 4)

    @unittest.skipUnless(shutil.which("node"), "needs Node.js")
    def test_process_without_its_clock_fails_the_script_by_name(self) -> None:
        code = """import { check, script } from './checks.mjs';
            import { USUAL_DAY_S, setClock } from './clock.mjs';
            import { Process, runCommand } from './processes.mjs';
            await script('clocks', async () => {
                setClock(USUAL_DAY_S);
                const env = { LD_LIBRARY_PATH: '' };
                await new Process('server', 'true', [], { env }).ended;
                await runCommand('true', ['client'], { env });
                check('a third process runs', (await runCommand('true', [])).code === 0);
            });"""
        done = subprocess.run(["node", "--input-type=module"], input=code, text=True, timeout=120,
                              cwd=ROOT / "tests/e2e/lib", capture_output=True, check=False)
        self.assertEqual(done.returncode, 1)
        self.assertRegex(done.stdout, r"(?s)true client.*server\.log.*passed, 2 failed")

    def test_monotonic_clock_and_files_stay(self) -> None:
        code = f"print(time.monotonic(), os.path.getmtime({AT_DATE!r}))"
        before = time.monotonic()
        monotonic, changed = numbers_at("2030-01-01", code)
        self.assertTrue(before <= monotonic <= time.monotonic())
        self.assertEqual(changed, pathlib.Path(AT_DATE).stat().st_mtime)

    def test_waits_end_at_their_deadline(self) -> None:
        for date in ("2020-01-01", "2099-01-01"):
            self.assertEqual([s > 0.04 for s in numbers_at(date, TIMED_WAITS)], [True] * 4)


if __name__ == "__main__":
    names = sys.argv[1:] or ["run_steps_test", "passes_test"]
    outcome = unittest.main(None, argv=[sys.argv[0], *names], exit=False).result
    failures = len(outcome.failures) + len(outcome.errors)
    print(f"{outcome.testsRun - failures} passed, {failures} failed")
    sys.exit(1 if failures else 0)
