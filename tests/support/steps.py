"""The steps of tests/run: their commands, dependencies and how results are counted."""

import argparse
import os
import pathlib
import re
import resource
import signal
import subprocess
import sys
import threading
import time
import xml.etree.ElementTree
from collections.abc import Callable
from typing import IO, NamedTuple

ROOT = pathlib.Path(__file__).resolve().parents[2]
BUILD = ROOT / "build"
LOGS = BUILD / "logs"
DETAILS_MAX = 12  # lines printed for a failure; the log has all of them


class Result(NamedTuple):
    passed: int
    failed: int
    skipped: int
    details: list[str]  # lines that help to find the cause


class Step(NamedTuple):
    name: str  # as on the command line
    level: str  # quick, default or all
    needs: list[str]  # steps that must pass first
    count_results: Callable[[str, str, bool], Result]  # from its name, log and success
    commands: list[list[str]]  # run in order until one fails
    # Without time limits of its own: it runs beside the other steps, at a lower priority.
    is_patient: bool = False


TOTALS = re.compile(r"^(\d+) passed, (\d+) failed$", re.MULTILINE)
# A failed check with the indented lines below it, or an error of compiler or linker.
FAILED_LINE = re.compile(
    r"^[ \d.]*FAILED\b.*(?:\n  +[^ \d].*){0,3}"
    r"|^.*\b(?:error: |undefined reference|multiple definition).*",
    re.MULTILINE,
)
SKIPPED_LINE = re.compile(r"^skipped: .*", re.MULTILINE)
SANITIZER = re.compile(r"^SUMMARY: .*|^.*runtime error: .*", re.MULTILINE)
CMOCKA = re.compile(r"^\[\s*(OK|FAILED|SKIPPED)\s*\] (\w+)$", re.MULTILINE)


def build(preset: str, *targets: str) -> list[list[str]]:
    chosen = ["--target", *targets] if targets else []
    return [["cmake", "--preset", preset], ["cmake", "--build", "--preset", preset, *chosen]]


def build_more(preset: str, *targets: str) -> list[list[str]]:
    """Builds in a tree that other steps are using, and that must not be configured again."""
    return build(preset, *targets)[1:]


def ctest(preset: str, name: str, *chosen: str) -> list[list[str]]:
    folder = BUILD if preset == "dev" else BUILD / preset
    jobs = (os.cpu_count() or 1) + 1  # some tests mostly wait for sockets or the disk
    command = ["ctest", "--test-dir", str(folder), "-j", str(jobs), *chosen]
    size = ["--test-output-size-passed", "1000000", "--test-output-size-failed", "1000000"]
    return [command + size + ["--output-on-failure", "--output-junit", str(LOGS / f"{name}.xml")]]


def install(*lists: str) -> list[list[str]]:
    return [["node/packaging/install-packages", *lists]]


def sim(*options: str) -> list[list[str]]:
    # Thousands of nodes touch memory at random, and huge pages save a tenth of the time.
    return [["env", "GLIBC_TUNABLES=glibc.malloc.hugetlb=1", str(BUILD / "tests/sim"), *options]]


def vectors(folder: pathlib.Path) -> list[list[str]]:
    return [[str(folder / "tests/vectors"), "tests/vectors/cases"]]


# Functions that count the results of a step from its log.


def count_one(_name: str, _log: str, is_good: bool) -> Result:
    return Result(int(is_good), int(not is_good), 0, [])


def count_totals(_name: str, log: str, is_good: bool) -> Result:
    """The last line of totals. A bad exit status without a failure in it counts as one."""
    totals = TOTALS.findall(log)
    passed, failed = map(int, totals[-1]) if totals else (0, 0)
    if not totals or (not is_good and failed == 0):
        failed += 1
    skipped = SKIPPED_LINE.findall(log)
    return Result(passed, failed, len(skipped), [] if failed else skipped)


def count_ctest(name: str, _log: str, is_good: bool) -> Result:
    """Counts the functions of cmocka programs. Other programs, and aborted ones, count as one."""
    passed = failed = 0
    skipped, details = [], []
    report = LOGS / f"{name}.xml"
    cases = xml.etree.ElementTree.parse(report).iter("testcase") if report.exists() else []
    for case in cases:
        program, status = case.get("name", ""), case.get("status")
        functions: dict[str, str] = {}
        for outcome, function in CMOCKA.findall(case.findtext("system-out") or ""):
            if functions.get(function) != "FAILED":
                functions[function] = outcome
        outcomes = list(functions.values())
        skipped += [function for function in functions if functions[function] == "SKIPPED"]
        details += [f"{program}: {f}" for f in functions if functions[f] == "FAILED"]
        if status == "fail" and "FAILED" not in outcomes:
            messages = [failure.get("message") for failure in case.iter("failure")]
            messages += SANITIZER.findall(case.findtext("system-out") or "")[:1]
            details.append(f"{program}: {' '.join(filter(None, messages)) or 'failed'}")
            outcomes.append("FAILED")
        elif status == "notrun":
            skipped.append(program)
        elif not outcomes:
            outcomes.append("OK")
        passed += outcomes.count("OK")
        failed += outcomes.count("FAILED")
    if passed + failed == 0 or (not is_good and failed == 0):
        failed += 1
    if skipped:
        details.append(f"skipped: {' '.join(skipped)}")
    return Result(passed, failed, len(skipped), details)


DEV_BUILDS = ["build", "unit-build", "tools-build"]  # the steps that build in build/
PROGRAMS = ["all", "testnet/all"]
UNIT = ["-L", "unit"]
SLOW = "slow"  # the label of SLOW_TESTS in tests/CMakeLists.txt
WORLD = "^world_"
WITHOUT_THREADS = "^(dht|sharechain|standings|stratum)_"
SLOW_SCENARIOS = "black-holes,nat,flood,eclipse,churn,catch-up-120,catch-up-v2,decade,replay"
WORLD_SEARCH = [str(BUILD / "tests/unit/world_search"), "--last-seed", "1000"]
SECOND = "tests/vectors/second/run"
FUZZ = "tests/fuzz/run"
TIDY = "tests/lint/tidy"
E2E = "tests/e2e/run"
# A node takes each variable SHOAL_* for a setting, so a program gets only those that it reads.
VARIABLES = {
    "tests/chain_data/run": ["SHOAL_CHAIN_DATA"],
    E2E: ["SHOAL_BITCOINCASHD", "SHOAL_BITCOIND", "SHOAL_DOGECOIND", "SHOAL_RELEASED"],
}


def ctest_step(name: str, level: str, needed: str, *chosen: str) -> Step:
    preset = "dev" if needed in DEV_BUILDS else needed.removesuffix("-build")
    return Step(name, level, [needed], count_ctest, ctest(preset, name, *chosen))


# `needs` contains only steps further up. Each of the two lanes begins with the steps that use one
# core, and ends with those that use all, so that no core is idle at the end.
STEPS = [
    Step("build", "quick", [], count_one, build("dev", *PROGRAMS, "vectors")),
    Step("lint", "quick", ["build"], count_totals, [["tests/lint/run"]], True),
    Step("symbols", "quick", ["build"], count_totals, [["tests/lint/symbols"]], True),
    Step("docs", "quick", ["build"], count_totals, [["tests/docs/run"]], True),
    Step("vectors", "quick", ["build"], count_totals, vectors(BUILD), True),
    Step("unit-build", "quick", ["build"], count_one, build_more("dev", "unit_tests")),
    ctest_step("unit", "quick", "unit-build", *UNIT, "-E", WORLD),
    ctest_step("world", "quick", "unit-build", "-R", WORLD),
    Step(
        "tools-build", "default", ["build"], count_one, build_more("dev", "tests/all", "slow_tests")
    ),
    ctest_step("unit-slow", "default", "tools-build", "-L", SLOW),
    Step("second", "default", [], count_totals, [[SECOND, "tests/vectors/cases"]], True),
    Step("wire", "default", ["tools-build"], count_totals, [["tests/wire/run"]], True),
    Step("chain-data", "default", ["tools-build"], count_totals, [["tests/chain_data/run"]], True),
    Step(
        "sim",
        "default",
        ["tools-build"],
        count_totals,
        sim("--selection", "--except", SLOW_SCENARIOS),
        True,
    ),
    ctest_step("files", "default", "tools-build", "-LE", "unit"),
    Step(
        "asan-build",
        "default",
        [],
        count_one,
        build("asan", *PROGRAMS, "unit_tests", "vectors", "fuzzers", "bad_peer"),
    ),
    Step("e2e", "default", ["asan-build"], count_totals, [*install("e2e", "browser"), [E2E]]),
    Step("asan-vectors", "default", ["asan-build"], count_totals, vectors(BUILD / "asan"), True),
    Step("fuzz", "default", ["asan-build"], count_totals, [[FUZZ]], True),
    Step("tidy", "default", ["build"], count_totals, [[TIDY, "--recent"]], True),
    ctest_step("asan", "default", "asan-build", *UNIT, "-LE", SLOW),
    Step("second-all", "all", ["build"], count_totals, [[SECOND]], True),
    Step("sim-all", "all", ["tools-build"], count_totals, sim("--all"), True),
    Step("search-all", "all", ["tools-build"], count_totals, [WORLD_SEARCH], True),
    Step("tidy-all", "all", ["build"], count_totals, [[TIDY]], True),
    ctest_step("asan-slow", "all", "asan-build", "-L", SLOW),
    Step(
        "e2e-slow",
        "all",
        ["tools-build"],
        count_totals,
        [*install("e2e", "browser", "proxy", "tor"), [E2E, "--build", "build", "--slow"]],
    ),
    Step(
        "package",
        "all",
        [],
        count_totals,
        [*install("package", "package-test"), ["tests/package/run"]],
    ),
    Step(
        "release",
        "all",
        ["build"],
        count_totals,
        [
            *install("package-test", "e2e", "browser"),
            ["node/packaging/release"],
            ["tests/package/release"],
        ],
    ),
    Step(
        "fuzz-guided",
        "all",
        [],
        count_totals,
        [*install("fuzz"), *build("fuzz", "fuzzers"), [FUZZ, "--guided", "6"]],
    ),
    Step("tsan-build", "all", [], count_one, build("tsan", "unit_tests")),
    ctest_step("tsan", "all", "tsan-build", *UNIT, "-E", WITHOUT_THREADS),
    Step(
        "arm64-build",
        "all",
        [],
        count_one,
        [*install("arm64"), ["tests/support/arm64_root"], *build("arm64")],
    ),
    ctest_step("arm64", "all", "arm64-build", *UNIT),
]
LEVELS = ["quick", "default", "all"]
NOT_IN_DEFAULT = ["unit-build", "unit", "world"]  # "asan" and "unit-slow" run the same tests
# These limits only end a step that hangs. An old processor takes three times as long as a new one,
# and a patient step also waits for all others.
SECONDS_MAX = {"quick": 1800, "default": 3600, "all": 10800}


def end_group(process: subprocess.Popen[bytes]) -> None:
    try:
        os.killpg(process.pid, signal.SIGKILL)
    except ProcessLookupError:
        pass
    process.wait()


class Run:
    """Runs the steps in two lanes, patient steps and others, each in order."""

    def __init__(self, steps: list[Step]) -> None:
        self.steps = steps
        self.results: dict[str, Result] = {}  # name -> Result; a missing step counts as failed
        self.changed = threading.Condition()
        self.processes: set[subprocess.Popen[bytes]] = set()
        self.is_ending = False
        self.cpu_seconds: dict[str, float] = {}  # by step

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
        counts = [(0, 0), *((result.passed, result.failed) for result in self.results.values())]
        passed, failed = map(sum, zip(*counts))
        return passed, failed + len(self.steps) - len(self.results)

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
        for suffix in ("log", "xml"):
            (LOGS / f"{step.name}.{suffix}").unlink(missing_ok=True)
        missing = [name for name in step.needs if self.wait(name).failed]
        start = time.monotonic()
        if missing:
            result = Result(0, 1, 0, [f"not run because {' '.join(missing)} failed"])
        else:
            result = self.run_step(step)
        with self.changed:
            if not self.is_ending:
                report(step, result, time.monotonic() - start, self.cpu_seconds.get(step.name, 0))
            self.results[step.name] = result
            self.changed.notify_all()

    def wait(self, name: str) -> Result:
        """Waits for the result of a step in any lane."""
        with self.changed:
            self.changed.wait_for(lambda: self.is_ending or name in self.results)
            return self.results.get(name, Result(0, 1, 0, []))

    def run_step(self, step: Step) -> Result:
        path = LOGS / f"{step.name}.log"
        end = time.monotonic() + SECONDS_MAX[step.level]
        # With a lower priority than this, the step would starve beside other programs.
        manners = ["nice", "-n", "5"] if step.is_patient else []
        with path.open("w", encoding="utf-8") as log:
            is_good = True
            for command in step.commands:
                is_good = self.run_command(manners + command, log, max(1, end - time.monotonic()))
                self.count_cpu(step.name)
                if not is_good:
                    break
        text = path.read_text(encoding="utf-8", errors="replace")
        result = step.count_results(step.name, text, is_good)
        if result.failed and not result.details:
            found = "\n".join(FAILED_LINE.findall(text))
            lines = found.splitlines() or text.splitlines()[-DETAILS_MAX:]
            result = result._replace(details=lines)
        return result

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
        wanted = {name for word in command for name in VARIABLES.get(word, [])}
        environment = {
            **{k: v for k, v in os.environ.items() if k in wanted or not k.startswith("SHOAL_")},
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


def report(step: Step, result: Result, seconds: float, cpu_seconds: float) -> None:
    parts = [f"{result.passed} passed"]
    parts += [f"{result.failed} failed"] if result.failed else []
    parts += [f"{result.skipped} skipped"] if result.skipped else []
    verdict = "FAILED" if result.failed else "ok"
    times = f"{seconds:6.1f} s {cpu_seconds:5.0f} s CPU"
    print(f"{step.name:<14}{verdict:<7}{times}  {', '.join(parts)}")
    shown = result.details[:DETAILS_MAX]
    if len(result.details) > len(shown):
        shown.append(f"... and {len(result.details) - len(shown)} more")
    log = LOGS / f"{step.name}.log"
    if result.failed and log.exists():
        shown.append(f"see {log.relative_to(ROOT)}")
    for line in shown:
        print(f"    {line.strip()}")
    sys.stdout.flush()


def choose(arguments: argparse.Namespace) -> list[Step]:
    """Returns the selected steps in order, including those that they need."""
    if not arguments.only:
        level = "quick" if arguments.quick else "all" if arguments.all else "default"
        steps = [step for step in STEPS if LEVELS.index(step.level) <= LEVELS.index(level)]
        return [step for step in steps if level != "default" or step.name not in NOT_IN_DEFAULT]
    wanted = set(arguments.only)
    for step in reversed(STEPS):
        if step.name in wanted:
            wanted.update(step.needs)
    return [step for step in STEPS if step.name in wanted]


def main() -> int:
    parser = argparse.ArgumentParser(prog="tests/run")
    parser.add_argument("--quick", action="store_true")
    parser.add_argument("--all", action="store_true")
    parser.add_argument("--only", metavar="STEP", action="append", choices=[s.name for s in STEPS])
    parser.add_argument("--list", action="store_true")
    arguments = parser.parse_args()
    if arguments.list:
        for step in STEPS:
            print(f"{step.name:<14}{step.level}")
        return 0
    LOGS.mkdir(parents=True, exist_ok=True)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    steps = choose(arguments)
    print("running; a line follows for each step:", *(step.name for step in steps), flush=True)
    start = time.monotonic()
    passed, failed = Run(steps).run()
    print(f"{(time.monotonic() - start) / 60:.1f} minutes; logs are in {LOGS.relative_to(ROOT)}/")
    print(f"{passed} passed, {failed} failed")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
