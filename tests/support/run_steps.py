"""The program behind tests/run: chooses steps, installs what they need, and runs them."""

import argparse
import contextlib
import os
import pathlib
import re
import resource
import signal
import subprocess
import sys
import threading
import time
from typing import IO

from passes import Passes, Trees, command_for
from step_results import DETAILS_MAX, Result, causes, count_tests, joined, total_passed
from steps import (ALL, DEFAULT, FIRST, FULL, FULL_NODES, LOGS, QUICK, RELEASE, ROOT, STEPS, TIERS,
                   TURNS, Command, Step, variables_of)

# These limits only end a step that hangs. An old processor takes three times as long as a new one,
# and a patient step also waits for all others.
SECONDS_MAX = 3600
SECONDS_MAX_LONG = 8 * 3600  # for the steps of --release and --all
CLEAN_UP_SECONDS = 20
TOOLCHAIN = "node/packaging/toolchain"
APT_LOG = str(LOGS.relative_to(ROOT) / "apt.log")
# Small fake stacks and short traces of allocations save a twelfth of the time. Traces must not be
# empty: with malloc_context_size=0, LeakSanitizer reports no leak.
ASAN_OPTIONS = "detect_stack_use_after_return=1:max_uar_stack_size_log=16:malloc_context_size=2"


def end_group(process: subprocess.Popen[bytes]) -> None:
    # Ninja and tests/e2e/run have children in other groups, which only they can end.
    with contextlib.suppress(ProcessLookupError, subprocess.TimeoutExpired):
        os.killpg(process.pid, signal.SIGTERM)
        process.wait(CLEAN_UP_SECONDS)
    with contextlib.suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGKILL)
    process.wait()


class Run:
    """Runs the steps in two lanes, patient steps and others, each in order."""

    def __init__(self, steps: list[Step], logs: pathlib.Path, top: pathlib.Path = ROOT,
                 trees: Trees = "no") -> None:
        self.steps = steps
        self.logs = logs
        self.passes = Passes(top, logs, steps)
        self.trees = trees
        self.proves_tree = trees != "no" and self.passes.tree is not None
        self.fresh: list[Result] = []  # without the kept passes
        self.results: dict[str, Result] = {}  # name -> Result; a missing step counts as failed
        self.changed = threading.Condition()
        self.processes: set[subprocess.Popen[bytes]] = set()
        self.is_ending = False
        self.cpu_seconds: dict[str, float] = {}  # by step
        self.count_cpu("installation")

    def run(self) -> tuple[int, int]:
        """Returns the numbers of passed and failed tests."""
        patient = threading.Thread(target=self.run_lane, args=(True,))
        patient.start()
        try:
            self.run_lane(False)
            patient.join()
        except BaseException:
            self.end()  # a signal can also arrive while only the patient lane works
            raise
        results = list(self.results.values())
        failed = sum(result.failed for result in results) + len(self.steps) - len(results)
        if self.proves_tree and self.passes.tree is None:
            print("FAILED: files have changed during the run; see git status, and run it again")
            failed += 1
        return total_passed(results), failed

    def end(self) -> None:
        with self.changed:
            self.is_ending = True
            self.changed.notify_all()
            processes = list(self.processes)
        for process in processes:
            end_group(process)

    def run_lane(self, is_patient: bool) -> None:
        try:
            for step in self.steps:
                if step.is_patient == is_patient and not self.is_ending:
                    self.take(step)
        except BaseException:
            self.end()  # also ends the other lane
            raise

    def take(self, step: Step) -> None:
        missing = [name for name in step.needs if self.wait(name).failed]
        start = time.monotonic()
        if missing:
            self.remove_logs(step)
            result, kept = Result(0, 1, [f"not run because {' '.join(missing)} failed"]), 0
        else:
            result, kept = self.attempt(step)
        with self.changed:
            if not self.is_ending:
                report(step, result, kept, time.monotonic() - start,
                       self.cpu_seconds.get(step.name, 0))
            self.results[step.name] = result
            self.changed.notify_all()

    def attempt(self, step: Step) -> tuple[Result, int]:
        """Runs the tests without a kept pass. Also returns the number of kept passes."""
        # A build always runs: its folder may have changed, and the keys depend on its programs.
        is_build = any(step.name in other.needs for other in self.steps)
        keys = {} if is_build else self.passes.keys(step)
        kept = self.passes.take(step, keys, self.trees)
        due = [name for name in keys if name not in kept]
        result, results = Result(0, 0), {}
        if due or not kept:
            commands = [command_for(step, list(keys), due)] if kept else step.commands
            result = self.run_step(step._replace(commands=commands))
            results = count_tests(self.logs / f"{step.name}.log", step.tests) or {step.name: result}
            absent = [name for name in due if name not in results]
            if absent and not result.failed:
                result = result._replace(failed=1, details=[f"no result of {' '.join(absent)}"])
            elif result.failed and not absent and not any(one.failed for one in results.values()):
                results = {}  # any of the tests may be the cause
        self.passes.add(step, keys, results)
        self.fresh.append(result)
        whole = joined([result, *kept.values()])
        return whole, whole.passed - result.passed

    def remove_logs(self, step: Step) -> None:
        for suffix in ("log", "xml"):
            (self.logs / f"{step.name}.{suffix}").unlink(missing_ok=True)

    def wait(self, name: str) -> Result:
        """Waits for the result of a step in any lane."""
        with self.changed:
            self.changed.wait_for(lambda: self.is_ending or name in self.results)
            return self.results.get(name, Result(0, 1))

    def run_step(self, step: Step) -> Result:
        self.remove_logs(step)
        path = self.logs / f"{step.name}.log"
        is_long = any(step.name == other.name for other in RELEASE + ALL)
        end = time.monotonic() + (SECONDS_MAX_LONG if is_long else SECONDS_MAX)
        # With a lower priority than this, the step would starve beside other programs.
        manners = ["nice", "-n", "5"] if step.is_patient else []
        with path.open("w", encoding="utf-8") as log:
            is_good = True
            for command in step.commands:
                is_good = self.run_command(manners + command, log, max(1, end - time.monotonic()))
                self.count_cpu(step.name)
                if not is_good:
                    break
        result = step.count_results(path, is_good)
        return explain(result, path) if result.failed else result

    def count_cpu(self, name: str) -> None:
        """The kernel adds the time of a command when it ends, so the increase belongs to it."""
        with self.changed:
            usage = resource.getrusage(resource.RUSAGE_CHILDREN)
            others = sum(seconds for step, seconds in self.cpu_seconds.items() if step != name)
            self.cpu_seconds[name] = usage.ru_utime + usage.ru_stime - others

    def run_command(self, command: list[str], log: IO[str], seconds: float) -> bool:
        """True if the command succeeded in time. Its whole process group is killed afterwards."""
        log.write(f"$ {' '.join(command)}\n")
        log.flush()
        try:
            process = self.start(command, log)
        except OSError as error:
            log.write(f"error: {error}\n")
            return False
        try:
            return process.wait(timeout=seconds) == 0
        except subprocess.TimeoutExpired:
            log.write(f"\nerror: stopped after {seconds:.0f} s\n")
            return False
        finally:
            self.processes.discard(process)
            end_group(process)

    def start(self, command: list[str], log: IO[str]) -> subprocess.Popen[bytes]:
        environment = {
            **{k: v for k, v in os.environ.items() if not k.startswith("SHOAL_")},
            **variables_of(command),
            "ASAN_OPTIONS": ASAN_OPTIONS,
            "UBSAN_OPTIONS": "print_stacktrace=1",
        }
        with self.changed:
            if self.is_ending:
                raise OSError("the run is ending")
            process = subprocess.Popen(
                command,
                cwd=ROOT,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=subprocess.STDOUT,
                env=environment,
                process_group=0,  # no new session, because priorities apply within a session
            )
            self.processes.add(process)
        return process


def report(step: Step, result: Result, kept: int, seconds: float, cpu_seconds: float) -> None:
    parts = [f"{result.passed} passed"]
    parts += [f"{result.failed} failed"] if result.failed else []
    parts += [f"{len(result.skips)} skipped"] if result.skips else []
    parts += [f"{kept} kept"] if kept else []
    verdict = "FAILED" if result.failed else "ok" if result.passed else "skipped"
    times = f"{seconds:6.1f} s {cpu_seconds:5.0f} s CPU"
    print(f"{step.name:<13} {verdict:<8}{times}  {', '.join(parts)}")
    for line in [*result.details, *(f"skipped: {skip}" for skip in result.skips)]:
        print(f"    {line.strip()}")
    sys.stdout.flush()


def report_gaps(results: dict[str, Result]) -> None:
    """Repeats all that the run has not proved."""
    if skips := [f"{name}: {skip}" for name, result in results.items() for skip in result.skips]:
        print(f"{len(skips)} skipped:", *skips, sep="\n    ")
    if coins := [coin for coin, sign in FULL_NODES.items() if any(sign in skip for skip in skips)]:
        print(f"Not tried with a real full node: {', '.join(coins)}.",
              "See docs/development/releasing.md.")
    if failed := [name for name, result in results.items() if result.failed]:
        print("failed steps:", *failed)


def explain(result: Result, log: pathlib.Path) -> Result:
    details = result.details or causes(log)
    shown = list(details[:DETAILS_MAX])
    if len(details) > len(shown):
        shown.append(f"... and {len(details) - len(shown)} more")
    return result._replace(details=[*shown, f"see {os.path.relpath(log, ROOT)}"])


def with_needs(names: list[str]) -> list[Step]:
    """These steps in this order, each once, and after those that it needs."""
    known = {step.name: step for step in STEPS}
    steps = [step for name in names for step in [*with_needs(known[name].needs), known[name]]]
    return list({step.name: step for step in steps}.values())


def choose(arguments: argparse.Namespace) -> list[Step]:
    """Returns the selected steps in order, including those that they need."""
    if arguments.only or arguments.quick:
        return sorted(with_needs(arguments.only or QUICK), key=STEPS.index)
    if arguments.release or arguments.all:
        steps = STEPS if arguments.all else DEFAULT + FULL + RELEASE
        return with_needs(FIRST + [step.name for step in steps])
    if arguments.half:
        return [step for step in DEFAULT + FULL
                if ("asan-build" in (step.name, *step.needs)) == (arguments.half == "sanitized")]
    if arguments.turn:
        return [step for step in DEFAULT + FULL if step.name not in left_out(arguments.turn)]
    return DEFAULT + FULL if arguments.full else DEFAULT


def left_out(commit: str) -> list[str]:
    """The steps that wait for the turn of another commit."""
    turn = TURNS[int(commit, 16) % len(TURNS)]
    return [name for group in TURNS if group is not turn for name in group]


def commit_id(word: str) -> str:
    if not re.fullmatch("[0-9a-fA-F]+", word):
        raise argparse.ArgumentTypeError("give the id of a commit, or another hexadecimal number")
    return word


def installations(steps: list[Step], may_install: bool = True) -> list[Command]:
    if not may_install:
        return [[TOOLCHAIN, "--no-install"]]
    lists = dict.fromkeys(name for step in steps for name in step.packages)
    folders = dict.fromkeys(folder for step in steps for folder in step.npm)
    commands = [["node/packaging/install-packages", "--log", APT_LOG, *lists]] if lists else []
    commands += [[TOOLCHAIN]] if "build" in lists else []
    return commands + [["tests/support/npm_install", folder] for folder in folders]


def read_arguments(words: list[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="tests/run")
    tier = parser.add_mutually_exclusive_group()
    for option in ("--quick", "--full", "--release", "--all", "--no-install"):
        tier.add_argument(option, action="store_true")
    tier.add_argument("--half", choices=["plain", "sanitized"])
    tier.add_argument("--turn", metavar="COMMIT", type=commit_id)
    parser.add_argument("--only", metavar="STEP", action="append", choices=[s.name for s in STEPS])
    parser.add_argument("--list", action="store_true")
    return parser.parse_args(words)


def trusted_trees(arguments: argparse.Namespace) -> Trees:
    """A release must not rely on complete lists of the files that tests read."""
    if arguments.only:
        return "no"
    if arguments.release or arguments.all:
        return "this"
    return "any" if arguments.full or arguments.half or arguments.turn else "no"


def main() -> int:
    arguments = read_arguments(sys.argv[1:])
    if arguments.list:
        for tier, steps in TIERS.items():
            for step in steps:
                print(f"{step.name:<18} {tier}")
        return 0
    steps = choose(arguments)
    LOGS.mkdir(parents=True, exist_ok=True)
    # Ctrl-C also reaches the installer, which ends as soon as that is safe.
    signal.signal(signal.SIGINT, lambda *_: None)
    # Only here can sudo ask for a password: steps run in the background, without the terminal.
    commands = installations(steps, not arguments.no_install)
    if any(subprocess.call(command, cwd=ROOT) != 0 for command in commands):
        print("No test has run, because the installation failed.\n0 passed, 1 failed")
        return 1
    for number in (signal.SIGHUP, signal.SIGINT, signal.SIGTERM):
        signal.signal(number, lambda *_: sys.exit(1))
    print("running; a line follows for each step:", *(step.name for step in steps), flush=True)
    start = time.monotonic()
    run = Run(steps, LOGS, trees=trusted_trees(arguments))
    passed, failed = run.run()
    if run.trees != "no":
        report_gaps(run.results)
        print(f"{passed - total_passed(run.fresh)} passes were kept from earlier runs")
        if not (run.passes.tree and run.passes.times):
            print("Not all passes are kept: a file was written during the run, or git is missing.")
    if arguments.turn and not arguments.only:
        print("Left to other commits and to --full:", *left_out(arguments.turn))
    print(f"{(time.monotonic() - start) / 60:.1f} minutes; logs are in {LOGS.relative_to(ROOT)}/")
    print(f"{passed} passed, {failed} failed")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
