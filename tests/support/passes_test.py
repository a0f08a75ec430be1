"""Tests of the passes that tests/run keeps. run_steps_test.py runs them."""

import contextlib
import io
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest
import unittest.mock

from passes import VERSIONS_MAX, Trees
from run_steps import Run, read_arguments, report_gaps, trusted_trees
from run_steps_test import shell
from step_results import Result, count_ctest, total_passed
from steps import E2E, FULL_NODES, PREVIOUS, ROOT, STEPS, Step


class Checkout(unittest.TestCase):
    def setUp(self) -> None:
        self.top = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.output = self.enterContext(contextlib.redirect_stdout(io.StringIO()))
        self.enterContext(unittest.mock.patch.dict(
            os.environ, clear=True, PATH=os.environ["PATH"], TOP=str(self.top)))
        self.change("git init; git config user.name Ada; git config user.email ada@example.org;"
                    "mkdir logs; (echo logs; echo build) >.gitignore; : >code; git add .;"
                    "git commit -m one")

    def change(self, script: str) -> None:
        subprocess.run(["sh", "-ec", script], cwd=self.top, check=True, capture_output=True)

    def step(self, name: str, script: str = "", *needs: str) -> Step:
        start = f'cd "$TOP"; printf {name} >>logs/ran; echo 2 passed, 0 failed'
        return shell(name, f"{start}; {script}", *needs)

    def ran(self, *steps: Step, trees: Trees = "any") -> str:
        """The names of the steps whose commands were started."""
        (self.top / "logs/ran").write_text("")
        self.last = Run(list(steps), self.top / "logs", self.top, trees)
        self.totals = self.last.run()
        return (self.top / "logs/ran").read_text()


class Resumes(Checkout):
    def test_counts_and_skips_are_kept(self) -> None:
        step = self.step("a", "echo skipped: no helm")
        self.assertEqual(self.ran(step), "a")
        self.assertEqual(self.ran(step), "")
        self.assertEqual((self.totals, total_passed(self.last.fresh)), ((2, 0), 0))
        self.assertIn("2 kept", self.output.getvalue())
        report_gaps(self.last.results)
        self.assertIn("a: no helm", self.output.getvalue())

    def test_coins_without_a_real_full_node_are_named(self) -> None:
        scripts = "".join(path.read_text() for path in ROOT.glob("tests/e2e/*.mjs"))
        scripts += (ROOT / "tests/e2e/lib/daemons.mjs").read_text()
        for coin, sign in FULL_NODES.items():
            self.assertIn(sign, scripts)
            report_gaps({"e2e": Result(1, 0, skips=["no helm", f"script: {sign}"])})
            self.assertRegex(self.output.getvalue().splitlines()[-1], rf": {coin}\. ")
        report_gaps({"e2e": Result(1, 0, skips=["no helm"])})
        self.assertTrue(self.output.getvalue().endswith("no helm\n"))

    def test_failed_step_runs_again_with_its_builds(self) -> None:
        steps = [self.step("a"), self.step("b", "", "a"), self.step("c", "", "a"),
                 self.step("d", "false", "b")]
        self.assertEqual([self.ran(*steps), self.ran(*steps)], ["abcd", "abd"])

    def test_interrupted_step_runs_again(self) -> None:
        steps = [self.step(name) for name in "abc"]
        interrupted = steps[1]._replace(count_results=lambda *_: sys.exit(1))  # as on a signal
        self.assertRaises(SystemExit, self.ran, steps[0], interrupted, steps[2])
        self.assertEqual((self.ran(*steps), self.totals), ("bc", (6, 0)))

    def test_any_change_of_the_tree_repeats_a_step(self) -> None:
        for script in (":", "echo 1 >code", "echo 2 >code", "echo 3 >code; git commit -am two",
                       "echo 1 >new", "echo 2 >new", "chmod +x code", "rm code", ": >logs/a.passed",
                       "echo [1, 2] >logs/a.passed", "ln -s . link", "ln -sfn missing link"):
            self.change(script)
            self.assertEqual([self.ran(self.step("a")) for _ in range(2)], ["a", ""], script)
        self.change("touch -d 2020-01-01 .gitignore; git commit --amend -m reworded")
        self.assertEqual(self.ran(self.step("a")), "")

    def test_change_during_the_run_proves_nothing(self) -> None:
        steps = [self.step("a", "echo 1 >code"), self.step("b", ": >code")]
        self.assertEqual([self.ran(*steps), self.ran(*steps)], ["ab", "ab"])

    def test_change_during_the_gate_fails_it(self) -> None:
        for resumes in (False, True):
            self.ran(self.step("a", "echo 1 >>code"), trees="this" if resumes else "no")
            self.assertEqual(self.totals, (2, int(resumes)))

    def test_new_programs_repeat_a_step_that_may_have_skipped_them(self) -> None:
        self.ran(self.step("a"))
        os.environ["PATH"] += ":/opt/helm"
        self.assertEqual(self.ran(self.step("a")), "a")

    def test_another_date_seed_or_browser_repeats_a_step(self) -> None:
        self.ran(self.step("a"))
        for name, ran in (("CLOCK_SHIFT_S", "a"), ("WORLD_SEED", "a"), ("CHROMIUM", "a"),
                          ("SSH_TTY", "")):
            os.environ[name] = "7"
            self.assertEqual(self.ran(self.step("a")), ran)

    def test_new_variable_repeats_the_step_that_reads_it(self) -> None:
        steps = [self.step("a"), self.step("b")]
        steps[1].commands[0].append(E2E)
        self.ran(*steps)
        os.environ["SHOAL_BITCOIND"] = "bitcoind"
        self.assertEqual(self.ran(*steps), "b")

    def test_new_variable_of_a_build_repeats_the_steps_that_need_it(self) -> None:
        steps = [self.step("a"), self.step("b", "", "a"), self.step("c")]
        steps[0].commands[0].append(PREVIOUS)
        with unittest.mock.patch.dict(os.environ, SHOAL_RELEASED="another"):
            self.ran(*steps)
        self.assertEqual(self.ran(*steps), "ab")

    def test_failure_in_another_tier_cancels_a_pass(self) -> None:
        step = self.step("a", "mkdir logs/once")
        self.assertEqual([self.ran(step), self.ran(step, trees="no"), self.ran(step)], ["a"] * 3)

    def test_tree_without_git_never_resumes(self) -> None:
        shutil.rmtree(self.top / ".git")
        self.assertEqual([self.ran(self.step("a")) for _ in range(2)], ["a", "a"])


class Changes(Checkout):
    def test_only_a_file_that_a_step_reads_repeats_it(self) -> None:
        self.change("mkdir build data; : >build/program; : >data/one")
        steps = [self.step("a")._replace(reads=["data", ":!data/unread"]),
                 self.step("b")._replace(reads=["build/program"])]
        for script, ran in ((":", "ab"), ("echo 1 >code; git add .; git commit -m two", ""),
                            (": >data/unread", ""), ("echo 1 >data/one", "a"),
                            (": >'data/ä b'", "a"), ("mv data/ä* data/two", "a"),
                            ("rm data/one", "a"), ("touch build/program", ""),
                            ("echo 1 >build/program", "b"), (": >build/program", ""),
                            ("mkdir -p tests/support; : >tests/support/run_steps.py", "ab")):
            self.change(script)
            self.assertEqual((self.ran(*steps), self.totals), (ran, (4, 0)), script)
            self.assertEqual(total_passed(self.last.fresh), 2 * len(ran))

    def test_other_arguments_repeat_a_step(self) -> None:
        self.assertEqual([self.ran(self.step("a", f": {seed}")) for seed in "112"], ["a", "", "a"])

    def test_key_has_the_program_of_this_runs_build(self) -> None:
        steps = [self.step("a", "mkdir -p build; cp code build"),
                 self.step("b", "test ! -s build/code", "a")._replace(reads=["build/code"])]
        self.assertEqual([self.ran(*steps), self.ran(*steps)], ["ab", "a"])
        self.change("echo fault >code")
        self.assertEqual((self.ran(*steps), self.totals), ("ab", (4, 1)))

    def test_gate_takes_no_pass_from_another_tree(self) -> None:
        step = self.step("a")._replace(reads=["code"])
        self.assertEqual([self.ran(step), self.ran(step, trees="this")], ["a", ""])
        self.change(": >page")
        self.assertEqual([self.ran(step), self.ran(step, trees="this")], ["", "a"])
        for script in ("git add .; git commit -m two", "git commit --amend -m reworded"):
            self.change(script)  # the files of a release name their commit
            self.assertEqual([self.ran(step), self.ran(step, trees="this")], ["", "a"])

    def test_step_without_a_list_of_files_always_runs(self) -> None:
        step = self.step("a")._replace(reads=())
        self.assertEqual([self.ran(step), self.ran(step)], ["a", "a"])

    def test_change_that_is_undone_during_a_step_leaves_no_pass(self) -> None:
        step = self.step("a", "echo 1 >code; : >code")
        self.assertEqual([self.ran(step), self.ran(step)], ["a", "a"])

    def test_change_that_is_undone_during_a_build_leaves_no_pass(self) -> None:
        steps = [self.step("a", "echo 1 >code; : >code"), self.step("b", "", "a")]
        self.assertEqual([self.ran(*steps), self.ran(*steps)], ["ab", "ab"])

    def test_checkout_inside_this_one_is_no_part_of_the_tree(self) -> None:
        self.change("git worktree add inner")
        step = self.step("a", "echo 1 >>inner/code")
        self.assertEqual([self.ran(step), self.totals, self.ran(step)], ["a", (2, 0), ""])

    def test_oldest_passes_are_forgotten(self) -> None:
        steps = [self.step("a", f": {i}") for i in range(VERSIONS_MAX + 2)]
        self.assertEqual([self.ran(step) for step in [*steps, steps[-2], steps[0]]][-2:], ["", "a"])

    def test_failure_of_no_single_test_leaves_no_pass(self) -> None:
        step = self.step("a", "echo b: 2 passed, 0 failed; false")._replace(tests={"b": ["code"]})
        self.assertEqual([self.ran(step), self.ran(step), self.totals], ["a", "a", (2, 1)])

    def test_new_program_or_package_repeats_a_step(self) -> None:
        step = self.step("a")
        step.commands[0].append(E2E)
        os.environ["PATH"] += f":{self.top}/build"
        os.environ["SHOAL_BITCOIND"] = "logs/daemon"
        self.enterContext(unittest.mock.patch("step_inputs.SYSTEM", [f"{self.top}/logs/packages"]))
        for script in ("mkdir build; : >logs/daemon", ": >build/helm", "echo 2 >logs/daemon",
                       ": >logs/packages"):
            self.change(script)
            self.assertEqual([self.ran(step), self.ran(step)], ["a", ""], script)

    def test_key_of_the_node_leaves_out_only_the_commit(self) -> None:
        os.environ["ROOT"] = str(ROOT)
        build = ('mkdir -p build/bin; cmake -DTREE=. -DOUT=build/c.c -P "$ROOT/node/commit.cmake";'
                 'gcc -g1 -I "$ROOT" -Wl,--build-id build/c.c -xc code -o build/bin/shoal')
        steps = [self.step("a", build), self.step("b", "", "a")._replace(reads=["build/bin"])]
        programs = set()
        for script, ran in (("echo 'int main(void) { return 1; }' >code", "ab"),
                            ("git commit -am two", "a"), ("sed -i s/1/2/ code", "ab")):
            self.change(script)
            self.assertEqual(self.ran(*steps), ran, script)
            programs.add((self.top / "build/bin/shoal").read_bytes())
        self.assertEqual(len(programs), 3)

    def test_embedded_files_have_no_time_of_the_build(self) -> None:
        os.environ["ROOT"] = str(ROOT)
        self.change('echo a >a.md; cmake -DOUT=a.c -DFILES=a.md -P "$ROOT/node/web/embed.cmake"')
        self.assertEqual((self.top / "a.c.0.gz").read_bytes()[4:8], bytes(4))  # MTIME of RFC 1952

    def test_each_test_of_ctest_has_its_own_pass(self) -> None:
        self.change(r"""mkdir build build/c.data; ln -s ../../code build/c.data; cd build
            for name in x a b y c; do
                printf '#!/bin/sh\nprintf %s >>../logs/ran\n' $name >$name; chmod +x $name
                echo "add_test($name \"$PWD/$name\" one)" >>CTestTestfile.cmake
            done
            echo 'set_tests_properties(a b y c PROPERTIES LABELS short)' >>CTestTestfile.cmake
            echo 'set_tests_properties(c PROPERTIES COST 100)' >>CTestTestfile.cmake""")
        step = Step("t", [], [["ctest", "--test-dir", f"{self.top}/build", "-j", "2", "-L", "short",
                               "-E", "y", "--output-junit", f"{self.top}/logs/t.xml"]], count_ctest)
        for script, ran, failed in (
                (":", "abc", 0), (":", "", 0), ("echo 1 >code", "c", 0),
                ("echo >>build/a; echo false >>build/b", "ab", 1), (":", "b", 1),
                ("mv build/b build/gone", "", 1), ("cd build; echo : >>gone; mv gone b", "b", 0),
                ("sed -i /test.a/s/one/two/ build/*.cmake", "a", 0),
                ("sed -i 's/COST/ENVIRONMENT A=1 COST/' build/*.cmake", "c", 0)):
            self.change(script)
            self.assertCountEqual(self.ran(step), ran, script)
            self.assertEqual(self.totals, (3 - failed, failed), script)

    def test_each_script_has_its_own_pass(self) -> None:
        each = 'cd "$TOP"; for s; do printf $s >>logs/ran; cat $s; done; echo $# passed, 0 failed'
        step = Step("t", [], [["sh", "-c", each, "sh", "a", "b"]], tests={"a": ["a"], "b": ["b"]})
        self.change("for s in a b; do echo $s: 1 passed, 0 failed >$s; done")
        self.change("echo skipped: a: no helm >>a")
        self.assertEqual([self.ran(step), self.ran(step), self.totals], ["ab", "", (2, 0)])
        self.assertEqual(self.last.results["t"].skips, ["a: no helm"])
        for script in ("echo 'FAILED  b: status 1' >>b", "echo b: 1 passed, 1 failed >b", ": >b"):
            self.change(script)
            self.assertEqual([self.ran(step), self.ran(step)], ["b", "b"], script)
        self.assertEqual(self.totals[1], 1)


class RealSteps(unittest.TestCase):
    def test_only_long_tiers_keep_passes(self) -> None:
        wanted = {"--full": "any", "--half plain": "any", "--release": "this", "--all": "this",
                  "": "no", "--quick": "no", "--full --only lint": "no", "--turn 1": "any"}
        self.assertEqual({each: trusted_trees(read_arguments(each.split())) for each in wanted},
                         wanted)

    def test_lists_of_files_have_no_outdated_path(self) -> None:
        paths = {path.removeprefix(f"{ROOT}/") for step in STEPS
                 for reads in [step.reads, *step.tests.values()] for path in reads}
        self.assertEqual([path for path in paths if not path.startswith((".", ":!", "build/"))
                          and not any(ROOT.glob(path))], [])
