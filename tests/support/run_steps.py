"""The program behind tests/run: chooses steps, installs what they need, and runs them."""

import argparse
import contextlib
import os
import pathlib
import resource
import signal
import subprocess
import sys
import threading
import time
from typing import IO

from passed_steps import PassedSteps
from step_results import DETAILS_MAX, Result, causes, total_passed
from steps import (ALL, DEFAULT, FIRST, FULL, LOGS, QUICK, RELEASE, ROOT, STEPS, TIERS, Command,
                   Step, variables_of)

# These limits only end a step that hangs. An old processor takes three times as long as a new one,
# and a patient step also waits for all others.
SECONDS_MAX = 3600
SECONDS_MAX_LONG = 8 * 3600  # for the steps of --release and --all
CLEAN_UP_SECONDS = 20
APT_LOG = str(LOGS.relative_to(ROOT) / "apt.log")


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
                 resumes: bool = False) -> None:
        self.steps = steps
        self.logs = logs
        self.passed = PassedSteps(top, logs, steps)
        self.proves_tree = resumes and self.passed.tree is not None
        self.earlier = self.find_earlier() if resumes else {}
        self.results: dict[str, Result] = {}  # name -> Result; a missing step counts as failed
        self.changed = threading.Condition()
        self.processes: set[subprocess.Popen[bytes]] = set()
        self.is_ending = False
        self.cpu_seconds: dict[str, float] = {}  # by step
        self.count_cpu("installation")

    def find_earlier(self) -> dict[str, Result]:
        """A build that a remaining step needs runs again: its folder may have changed since."""
        earlier: dict[str, Result] = {}
        needed: set[str] = set()
        for step in reversed(self.steps):
            if step.name not in needed and (result := self.passed.find(step)):
                earlier[step.name] = result
            else:
                needed.update(step.needs)
        return earlier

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
        if self.proves_tree and self.passed.tree is None:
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
        result = self.earlier.get(step.name) or self.attempt(step)
        with self.changed:
            if not self.is_ending:
                if not result.failed:
                    self.passed.add(step, result)
                report(step, result, step.name in self.earlier)
            self.results[step.name] = result
            self.changed.notify_all()

    def attempt(self, step: Step) -> Result:
        self.passed.remove(step)
        for suffix in ("log", "xml"):
            (self.logs / f"{step.name}.{suffix}").unlink(missing_ok=True)
        if missing := [name for name in step.needs if self.wait(name).failed]:
            return Result(0, 1, [f"not run because {' '.join(missing)} failed"])
        start = time.monotonic()
        result = self.run_step(step)
        return result._replace(seconds=time.monotonic() - start,
                               cpu_seconds=self.cpu_seconds[step.name])

    def wait(self, name: str) -> Result:
        """Waits for the result of a step in any lane."""
        with self.changed:
            self.changed.wait_for(lambda: self.is_ending or name in self.results)
            return self.results.get(name, Result(0, 1))

    def run_step(self, step: Step) -> Result:
        path = self.logs / f"{step.name}.log"
        end = time.monotonic() + (SECONDS_MAX_LONG if step in RELEASE + ALL else SECONDS_MAX)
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
            "ASAN_OPTIONS": "detect_stack_use_after_return=1",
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


def report(step: Step, result: Result, is_earlier: bool) -> None:
    parts = [f"{result.passed} passed"]
    parts += [f"{result.failed} failed"] if result.failed else []
    parts += [f"{len(result.skips)} skipped"] if result.skips else []
    parts += ["in an earlier run"] if is_earlier else []
    verdict = "FAILED" if result.failed else "ok" if result.passed else "skipped"
    times = f"{result.seconds:6.1f} s {result.cpu_seconds:5.0f} s CPU"
    print(f"{step.name:<13} {verdict:<8}{times}  {', '.join(parts)}")
    for line in [*result.details, *(f"skipped: {skip}" for skip in result.skips)]:
        print(f"    {line.strip()}")
    sys.stdout.flush()


def report_gaps(results: dict[str, Result]) -> None:
    """Repeats all that the run has not proved."""
    if skips := [f"{name}: {skip}" for name, result in results.items() for skip in result.skips]:
        print(f"{len(skips)} skipped:", *skips, sep="\n    ")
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
    return DEFAULT + FULL if arguments.full else DEFAULT


def installations(steps: list[Step]) -> list[Command]:
    lists = dict.fromkeys(name for step in steps for name in step.packages)
    folders = dict.fromkeys(folder for step in steps for folder in step.npm)
    commands = [["node/packaging/install-packages", "--log", APT_LOG, *lists]] if lists else []
    return commands + [["tests/support/npm_install", folder] for folder in folders]


def read_arguments(words: list[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="tests/run")
    tier = parser.add_mutually_exclusive_group()
    for option in ("--quick", "--full", "--release", "--all"):
        tier.add_argument(option, action="store_true")
    tier.add_argument("--half", choices=["plain", "sanitized"])
    parser.add_argument("--only", metavar="STEP", action="append", choices=[s.name for s in STEPS])
    parser.add_argument("--list", action="store_true")
    return parser.parse_args(words)


def is_resumed(arguments: argparse.Namespace) -> bool:
    is_long = arguments.full or arguments.half or arguments.release or arguments.all
    return bool(is_long) and not arguments.only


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
    if any(subprocess.call(command, cwd=ROOT) != 0 for command in installations(steps)):
        print("No test has run, because the installation failed.\n0 passed, 1 failed")
        return 1
    for number in (signal.SIGHUP, signal.SIGINT, signal.SIGTERM):
        signal.signal(number, lambda *_: sys.exit(1))
    print("running; a line follows for each step:", *(step.name for step in steps), flush=True)
    start = time.monotonic()
    is_long = is_resumed(arguments)
    run = Run(steps, LOGS, resumes=is_long)
    passed, failed = run.run()
    if is_long:
        report_gaps(run.results)
        if run.passed.tree is None:
            print("This run cannot be resumed: the tree has changed, or is no checkout of git.")
    print(f"{(time.monotonic() - start) / 60:.1f} minutes; logs are in {LOGS.relative_to(ROOT)}/")
    print(f"{passed} passed, {failed} failed")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
