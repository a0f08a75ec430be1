"""Counts the tests of a step of tests/run, from its log."""

import pathlib
import re
import xml.etree.ElementTree
from collections.abc import Collection, Iterable, Sequence
from typing import NamedTuple

DETAILS_MAX = 12  # lines printed for a failure; the log has all of them

TOTALS = re.compile(r"^(\d+) passed, (\d+) failed$", re.MULTILINE)
# A failed check with the indented lines below it, or an error of compiler or linker.
FAILED_LINE = re.compile(
    r"^[ \d.]*FAILED\b.*(?:\n  +[^ \d].*){0,3}"
    r"|^.*\b(?:error: |undefined reference|multiple definition).*",
    re.MULTILINE,
)
SKIPPED_LINE = re.compile(r"^skipped: (.*)", re.MULTILINE)
SANITIZER = re.compile(r"^SUMMARY: .*|^.*runtime error: .*", re.MULTILINE)
CMOCKA = re.compile(r"^\[\s*(OK|FAILED|SKIPPED)\s*\] (\w+)$", re.MULTILINE)
SKIP_STATUS = "SKIP_"  # begins ctest's message for a test that has skipped itself


class Result(NamedTuple):
    passed: int
    failed: int
    details: Sequence[str] = ()  # lines that help to find the cause of a failure
    skips: Sequence[str] = ()
    names: Collection[str] = ()  # of passed tests that another build can run too


def total_passed(results: Sequence[Result]) -> int:
    """A test that has passed in several builds counts once."""
    names = {name for result in results for name in result.names}
    return len(names) + sum(result.passed - len(result.names) for result in results)


def joined(results: Sequence[Result]) -> Result:
    return Result(total_passed(results), sum(result.failed for result in results),
                  [line for result in results for line in result.details],
                  [line for result in results for line in result.skips],
                  {name for result in results for name in result.names})


def read(log: pathlib.Path) -> str:
    return log.read_text(encoding="utf-8", errors="replace")


def causes(log: pathlib.Path) -> list[str]:
    text = read(log)
    return "\n".join(FAILED_LINE.findall(text)).splitlines() or text.splitlines()[-DETAILS_MAX:]


def count_one(_log: pathlib.Path, is_good: bool) -> Result:
    return Result(int(is_good), int(not is_good))


def count_totals(log: pathlib.Path, is_good: bool) -> Result:
    """The last line of totals. A bad exit status without a failure in it counts as one."""
    text = read(log)
    totals = TOTALS.findall(text)
    passed, failed = map(int, totals[-1]) if totals else (0, 0)
    skips = SKIPPED_LINE.findall(text)
    if not totals or not is_good or passed + len(skips) == 0:
        failed = max(failed, 1)
    return Result(passed, failed, skips=skips)


def count_each(log: pathlib.Path, is_good: bool) -> Result:
    """For several commands, each with one line of totals."""
    passed = sum(int(count) for count, _ in TOTALS.findall(read(log)))
    return count_totals(log, is_good)._replace(passed=passed)


def count_again(log: pathlib.Path, is_good: bool) -> Result:
    """For cases that another step has counted: together they are one test."""
    result = count_totals(log, is_good)
    return result._replace(passed=int(result.passed > 0 and not result.failed))


def count_program(case: xml.etree.ElementTree.Element) -> Result:
    """Counts the functions of a cmocka program. Another program, or an aborted one, is one test."""
    program, output = case.get("name", ""), case.findtext("system-out") or ""
    outcomes: dict[str, str] = {}
    for outcome, function in CMOCKA.findall(output):
        if outcomes.get(function) != "FAILED":
            outcomes[function] = outcome

    def tests(wanted: str) -> list[str]:
        return [f"{program}: {name}" for name, outcome in outcomes.items() if outcome == wanted]

    passed, failed, skips = tests("OK"), tests("FAILED"), tests("SKIPPED")
    skips += [f"{program}: {text}" for text in SKIPPED_LINE.findall(output)]
    message = " ".join(each.get("message", "") for each in case).strip()
    if message.startswith(SKIP_STATUS):
        skips = skips or [program]
    elif case.get("status") != "run" and not failed:
        cause = " ".join([message, *SANITIZER.findall(output)[:1]]).strip()
        failed = [f"{program}: {cause or 'failed'}"]
    elif not outcomes:
        passed = [program]
    # world_NAME.standard and world_NAME.extended repeat the functions of world_NAME.
    names = frozenset(name.replace(program, program.partition(".")[0], 1) for name in passed)
    return Result(len(passed), len(failed), failed, skips, names)


def count_tests(log: pathlib.Path, scripts: Iterable[str] = ()) -> dict[str, Result]:
    """The result of each test in the JUnit report beside the log, or of these scripts in the log.
    The lines of a script have its name without the folder."""
    if (report := log.with_suffix(".xml")).exists():
        cases = xml.etree.ElementTree.parse(report).iter("testcase")
        return {case.get("name", ""): count_program(case) for case in cases}
    text, results = read(log), {}
    for script in scripts:
        start = script.rpartition("/")[2] + ": "
        if totals := re.search(rf"^{start}(\d+) passed, (\d+) failed", text, re.MULTILINE):
            failed = max(int(totals[2]), text.count(f"FAILED  {start}"))
            skips = [line for line in SKIPPED_LINE.findall(text) if line.startswith(start)]
            results[script] = Result(int(totals[1]), failed, skips=skips)
    return results


def count_ctest(log: pathlib.Path, is_good: bool) -> Result:
    programs = list(count_tests(log).values())
    result = joined(programs)
    return result._replace(failed=max(result.failed, int(not is_good or not programs)))
