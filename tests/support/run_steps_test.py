#!/usr/bin/env python3
"""Tests of tests/run itself: a runner that miscounts can hide any other failure."""

import contextlib
import io
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

sys.dont_write_bytecode = True

from run_steps import Run, choose, end_group, installations, read_arguments
from step_results import count_again, count_ctest
from steps import STEPS, Step


def shell(name: str, script: str, *needs: str) -> Step:
    return Step(name, list(needs), [["sh", "-c", script]])


def chosen(*words: str) -> list[Step]:
    return choose(read_arguments(list(words)))


class Tiers(unittest.TestCase):
    def test_default_installs_no_server(self) -> None:
        self.assertEqual(installations(chosen()),
                         [["node/packaging/install-packages", "build", "test"]])

    def test_one_step_gets_the_packages_of_those_that_it_needs(self) -> None:
        apt, npm = installations(chosen("--only", "e2e"))
        self.assertLessEqual({"build", "web", "e2e", "browser"}, set(apt))
        self.assertEqual(npm, ["tests/support/npm_install", "tests/e2e"])

    def test_needed_steps_come_first(self) -> None:
        for options in ("", "--quick", "--full", "--all"):
            done: set[str] = set()
            for step in chosen(*options.split()):
                self.assertLessEqual(set(step.needs), done, step.name)
                self.assertNotIn(step.name, done)
                done.add(step.name)
        self.assertEqual(len(done), len(STEPS))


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
            return Run(list(steps), self.folder).run()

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

    def test_vectors_count_once(self) -> None:
        first = shell("a", "echo 50 passed, 0 failed")
        again = first._replace(name="b", count_results=count_again)
        self.assertEqual(self.totals(first, again), (51, 0))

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


if __name__ == "__main__":
    outcome = unittest.main(exit=False).result
    failures = len(outcome.failures) + len(outcome.errors)
    print(f"{outcome.testsRun - failures} passed, {failures} failed")
    sys.exit(1 if failures else 0)
