"""The steps of tests/run: their tiers, commands, and what they need."""

import os
import pathlib
import re
from collections.abc import Callable, Mapping, Sequence
from typing import NamedTuple

from step_results import Result, count_again, count_ctest, count_each, count_one, count_totals

ROOT = pathlib.Path(__file__).resolve().parents[2]
BUILD = ROOT / "build"
LOGS = BUILD / "logs"

Command = list[str]


class Step(NamedTuple):
    name: str  # as on the command line
    needs: list[str]  # builds further up that must pass first
    commands: list[Command]  # run in order until one fails
    count_results: Callable[[pathlib.Path, bool], Result] = count_totals  # from log and success
    # Without time limits of its own: it runs beside the other steps, at a lower priority.
    is_patient: bool = False
    packages: Sequence[str] = ()  # lists of node/packaging/install-packages
    npm: Sequence[str] = ()  # folders with a package-lock.json
    # A pass holds until one of these changes: paths in build/, or pathspecs of git. When in doubt,
    # keep the whole tree; without any, no pass is kept. The tests of ctest have their programs and
    # shoal_test_data instead.
    reads: Sequence[str] = (".",)
    # Arguments of the command that are tests with passes of their own, and what each of them reads.
    tests: Mapping[str, Sequence[str]] = {}


def folder_of(preset: str) -> pathlib.Path:
    return BUILD if preset == "dev" else BUILD / preset


def build_more(preset: str, *targets: str) -> list[Command]:
    """Builds in a tree that other steps are using, and that must not be configured again."""
    return [["cmake", "--build", "--preset", preset, "--target", *targets]]


def build(preset: str, *targets: str) -> list[Command]:
    return [["node/packaging/configure", preset], *build_more(preset, *targets)]


def ctest(name: str, needed: str, preset: str, *chosen: str) -> Step:
    jobs = len(os.sched_getaffinity(0)) + 1  # some tests mostly wait for sockets or the disk
    command = ["ctest", "--test-dir", str(folder_of(preset)), "-j", str(jobs), *chosen]
    command += ["--fixture-exclude-any", "programs"]  # the needed step has built them
    command += ["--test-output-size-passed", "1000000", "--test-output-size-failed", "1000000"]
    command += ["--output-on-failure", "--output-junit", str(LOGS / f"{name}.xml")]
    return Step(name, [needed], [command], count_ctest)


def sim(*options: str) -> list[Command]:
    # Thousands of nodes touch memory at random, and huge pages save a tenth of the time.
    return [["env", "GLIBC_TUNABLES=glibc.malloc.hugetlb=1", SIM, *options]]


def vectors(name: str, needed: str, preset: str) -> Step:
    program = str(folder_of(preset) / "tests/vectors")
    return Step(name, [needed], [[program, CASES]], is_patient=True, reads=[program, CASES])


def variables_of(command: Command) -> dict[str, str]:
    names = [name for word in command for name in VARIABLES.get(word, [])]
    return {name: os.environ[name] for name in names if name in os.environ}


def version_number(cmake_lists: str) -> int:
    """10203 for version 1.2.3."""
    (parts,) = re.findall(r"project\(shoal VERSION (\d+)\.(\d+)\.(\d+)", cmake_lists)
    return int("".join(part.zfill(2) for part in parts))


def seeds_of(version: int, count: int) -> list[str]:
    """Each version has its own thousand seeds. A fix does not replace the seed that has failed."""
    return ["--seed", str(1000 * version), "--last-seed", str(1000 * version + count - 1)]


def stories(name: str, count: int, *options: str) -> Step:
    # One job leaves the other cores to the scripts with time limits.
    command = [SEARCH, *options, "--jobs", "1", *seeds_of(VERSION, count)]
    return Step(name, ["tools-build"], [command], is_patient=True)


def scenarios(step: str, names: Sequence[str], *options: str) -> Step:
    commands = [command for name in names for command in sim("--scenario", name, *options)]
    return Step(step, ["tools-build"], commands, count_each, is_patient=True)


def scripts(folder: str, containing: bytes = b"") -> list[str]:
    paths = sorted((ROOT / "tests/e2e" / folder).glob("*.mjs"))
    return [folder + path.stem for path in paths if containing in path.read_bytes()]


def script_reads(name: str) -> list[str]:
    """Scripts read pages, sources and the files of other tests, so this names the exceptions."""
    built = ["bin", "tests/bad_peer", "tests/main_pool", "openapi.json", "node/web/manual.md"]
    unread = ["bench", "docs", "e2e/slow", "lint", "sim", "unit", "world",
              *(f"e2e/{other}.mjs" for other in scripts("") if other != name)]
    return [".", ":!docs/development", *(f":!tests/{path}" for path in unread),
            *(f"build/asan/{path}" for path in built)]


def e2e(step: str, names: Sequence[str]) -> Step:
    return Step(step, ["asan-build"], [[E2E, *names]], packages=E2E_PACKAGES, npm=["tests/e2e"],
                tests={name: script_reads(name) for name in names})


def fuzzer_reads(name: str) -> list[str]:
    program = f"build/asan/tests/fuzz/{name}"
    return [FUZZ, program, f"{program}.data", f"{ROOT}/tests/fuzz/corpus/{name}"]


VERSION = version_number((ROOT / "CMakeLists.txt").read_text(encoding="utf-8"))
PROGRAMS = ["all", "testnet/all"]
# tests/speeds.cmake explains the labels, such as short and tsan_core.
WORLD = "^world_"
SECOND_HALF = "^world_[n-z]"  # of the time of the label long
WITHOUT_THREADS = "^(dht|sharechain|standings|stratum)_"
# --release has this part of a long run, and --all has the rest.
V2_CORE = ("^world_(cash|connect|extranonce|fallback|job_time|merged|needs|screening|split|"
           "upstream)[.]")
# These slow tests play one story for each combination, so they wait for --release.
MATRICES = "^world_(backup_pool|dogecoin_ways|firmware)$"
SLOW_SCENARIOS = "black-holes,nat,flood,eclipse,churn,catch-up-120,catch-up-v2,decade,replay"
# The scenarios of the credit watch, with their numbers of seeds. Seeds take three coins in turn.
CREDIT_SEEDS = {"majority": 3, "mishaps": 100, "minority": 100, "search-credit": 100, "return": 100,
                "tiny-pool": 100, "stall": 30, "thermostat": 3, "homes": 20, "many-homes": 3,
                "outage": 10}
CASES = "tests/vectors/cases"
SECOND = "tests/vectors/second/run"
FUZZ = "tests/fuzz/run"
FUZZERS = sorted(path.stem for path in ROOT.glob("tests/fuzz/*_fuzz.c"))
SIM = "build/tests/sim"
TIDY = "tests/lint/tidy"
SEARCH = "build/tests/unit/world_search"
E2E = "tests/e2e/run"
PREVIOUS = "tests/support/previous_release"
# A node takes each variable SHOAL_* for a setting, so a program gets only those that it reads.
VARIABLES = {
    "tests/chain_data/run": ["SHOAL_CHAIN_DATA"],
    E2E: ["SHOAL_BCHD", "SHOAL_BITCOINCASHD", "SHOAL_BITCOIND", "SHOAL_DOGECOIND"],
    PREVIOUS: ["SHOAL_RELEASED"],
}
# What the scripts say when they skip the real full node of a coin.
FULL_NODES = {"Bitcoin": "SHOAL_BITCOIND is not set",
              "Bitcoin Cash": "SHOAL_BITCOINCASHD is not set",
              "Bitcoin Cash on bchd": "SHOAL_BCHD is not set",
              "Litecoin": "litecoind is not installed",
              "Dogecoin": "SHOAL_DOGECOIND is not set"}
PACKAGING = ["node/packaging", "tests/package"]
E2E_PACKAGES = ["web", "e2e", "browser"]
# These scripts take more time than all others together, so they have steps that can take turns.
PAGE_SCRIPTS = ["dashboard", "dashboard_merged", "earnings"]
OWNER_SCRIPTS = ["dashboard_admin", "first_start", "databases"]
UPGRADE_SCRIPTS = [name for folder in ("slow/", "")
                   for name in scripts(folder, b"env.SHOAL_RELEASED")]
# bitcoin_cash measures memory only in a build without sanitizers.
SLOW_SCRIPTS = [name for name in [*scripts("slow/"), "bitcoin_cash"] if name not in UPGRADE_SCRIPTS]

# Each of the two lanes of a tier begins with the steps that use one core, and ends with those that
# use all, so that no core is idle at the end.
DEFAULT = [
    Step("build", [], build("dev", *PROGRAMS, "vectors", "device_table"), count_one,
         packages=["build", "test"]),
    vectors("vectors", "build", "dev"),
    Step("smoke", ["build"], [["tests/smoke/run"]], reads=["build/bin", "testnet", "tests/smoke"]),
    Step("unit-build", ["build"], build_more("dev", "short_tests"), count_one),
    ctest("unit", "unit-build", "dev", "-L", "short", "-E", WORLD),
    ctest("world", "unit-build", "dev", "-L", "short", "-R", WORLD),
]
FULL = [
    Step("lint", ["build"], [["tests/lint/run"]], is_patient=True,
         packages=["lint"], npm=["tests/lint"]),
    Step("symbols", ["build"], [["tests/lint/symbols"]], is_patient=True),
    Step("docs", ["build"], [["tests/docs/run"]], is_patient=True, packages=["lint"]),
    Step("runner", [], [["tests/support/run_steps_test.py"]], is_patient=True,
         packages=["build", "lint"], reads=[".", ":!docs", ":!tests/unit", ":!tests/world"]),
    Step("scripts", [], [["tests/package/scripts"]], is_patient=True, packages=["build", "lint"],
         reads=[*PACKAGING, "CMake*", "node/*.cmake", "testnet", "tests/run",
                "tests/support"]),
    Step("publish", [], [["tests/package/publish"]], is_patient=True, packages=["lint"],
         reads=[".", ":!*.[ch]"]),
    Step("chart", [], [["tests/package/chart"]], reads=PACKAGING),
    Step("tools-build", ["build"], build_more("dev", "tests/all", "unit_tests"), count_one),
    ctest("medium", "tools-build", "dev", "-L", "medium"),
    ctest("unit-slow", "tools-build", "dev", "-L", "slow", "-E", MATRICES),
    Step("second", [], [[SECOND, CASES]], count_again, is_patient=True, reads=["tests/vectors"]),
    Step("wire", ["tools-build"], [["tests/wire/run"]], is_patient=True,
         reads=["build/tests/record", "tests/wire"]),
    Step("chain-data", ["tools-build"], [["tests/chain_data/run"]], is_patient=True,
         reads=["build/tests/chain_data", "tests/chain_data"]),
    Step("sim-search", ["tools-build"], sim("--scenario", "search-short"), is_patient=True,
         reads=[SIM]),
    Step("sim", ["tools-build"], sim("--selection", "--except", f"{SLOW_SCENARIOS},search-short"),
         is_patient=True, reads=[SIM]),
    ctest("files", "tools-build", "dev", "-L", "files"),
    Step("asan-build", [],
         build("asan", *PROGRAMS, "unit_tests", "vectors", "fuzzers", "bad_peer", "main_pool"),
         count_one, packages=["build", "test", "web"]),
    e2e("e2e", [name for name in scripts("") if name not in PAGE_SCRIPTS + OWNER_SCRIPTS]),
    e2e("e2e-pages", PAGE_SCRIPTS),
    e2e("e2e-owner", OWNER_SCRIPTS),
    vectors("asan-vectors", "asan-build", "asan")._replace(count_results=count_again),
    Step("fuzz", ["asan-build"], [[FUZZ, *FUZZERS]], is_patient=True,
         tests={name: fuzzer_reads(name) for name in FUZZERS}),
    # No pass is kept: the step chooses its files by the history, and has a cache of its own.
    Step("tidy", ["build"], [[TIDY, "--recent"]], is_patient=True, packages=["lint"], reads=()),
    ctest("world-long", "tools-build", "dev", "-L", "long_world"),
    ctest("asan-long-1", "asan-build", "asan", "-L", "long$", "-E", SECOND_HALF),
    ctest("asan-long-2", "asan-build", "asan", "-L", "long$", "-R", SECOND_HALF),
    ctest("asan-medium", "asan-build", "asan", "-L", "medium"),
    ctest("asan-scenes", "asan-build", "asan", "-L", "short", "-R", WORLD),
    ctest("asan", "asan-build", "asan", "-L", "short", "-E", WORLD),
]
# The slowest steps of --full, in groups of similar time. --turn runs only one of the groups.
TURNS = [["unit-slow"], ["world-long"], ["asan-long-1"], ["asan-long-2", "asan-scenes"],
         ["asan-medium", "sim"], ["asan"], ["e2e-pages"], ["e2e-owner"]]
INSTALLED = [
    Step("release", ["build"], [["node/packaging/release"], ["tests/package/release"]],
         packages=[*E2E_PACKAGES, "release", "cross", "package-test"], npm=["tests/e2e"]),
    Step("package", [], [["tests/package/run"]],
         packages=["build", "web", "package", "package-test"]),
    Step("previous", [], [[PREVIOUS]], count_one, packages=["build", "web", "release"]),
    Step("upgrade", ["tools-build", "previous"],
         [["env", f"SHOAL_RELEASED={BUILD}/previous/shoal", E2E, "--build", "build",
           *UPGRADE_SCRIPTS]], packages=[*E2E_PACKAGES, "ansible"], npm=["tests/e2e"]),
    Step("e2e-slow", ["tools-build"], [[E2E, "--build", "build", *SLOW_SCRIPTS]],
         packages=[*E2E_PACKAGES, "firefox", "proxy", "tor", "site"], npm=["tests/e2e"],
         tests=dict.fromkeys(SLOW_SCRIPTS, ["."])),
]
SEARCHES = [
    scenarios("sim-slow", SLOW_SCENARIOS.split(","), "--small"),
    # The kept seeds, and 50 from 1000 * VERSION on.
    scenarios("seeds-sim", ["search-seeds"], "--seed", str(VERSION)),
    scenarios("seeds-credit", ["mishaps", "minority", "search-credit", "return", "tiny-pool"],
              *seeds_of(VERSION, 3)),
    scenarios("seeds-homes", ["stall", "thermostat", "homes"], "--small", *seeds_of(VERSION, 3)),
    scenarios("sim-apart", ["apart"]),
    # The same seeds in each version, because a rare kind of event could miss others by chance.
    Step("search-effects", ["tools-build"],
         [[SEARCH, "--effects", "--jobs", "1", "--last-seed", "80"]], is_patient=True),
    stories("seeds-world", 90),
    stories("seeds-main", 10, "--main-rules"),
    stories("seeds-fast", 10, "--fast-blocks", "during"),
    stories("seeds-slow", 10, "--fast-blocks", "dropped"),
    stories("seeds-devices", 30, "--devices", "real"),
    stories("seeds-failing", 10, "--devices", "failing"),
    stories("seeds-customer", 10, "--customer"),
    stories("seeds-rest", 10, "--rest"),
    stories("seeds-outdated", 10, "--store", "outdated"),
    stories("seeds-damaged", 10, "--store", "damaged"),
]
RELEASE = [
    *INSTALLED,
    *SEARCHES,
    ctest("matrices", "tools-build", "dev", "-L", "slow", "-R", MATRICES),
    ctest("world-v2-core", "tools-build", "dev", "-C", "all", "-L", "v2", "-R", V2_CORE),
    ctest("asan-world", "asan-build", "asan", "-L", "long_world"),
    Step("tsan-build", [], build("tsan", *PROGRAMS, "tsan_core_tests", "bad_peer"), count_one,
         packages=["build", "test", "web"]),
    ctest("tsan-core", "tsan-build", "tsan", "-L", "tsan_core"),
    Step("tsan-e2e", ["tsan-build"], [[E2E, "--build", "build/tsan", "web", "peers", "farm"]],
         count_again, packages=E2E_PACKAGES, npm=["tests/e2e"]),
    Step("arm64-build", [],
         [["tests/support/arm64_root"], *build("arm64", "vectors", "arm64_core_tests")],
         count_one, packages=["build", "test", "arm64"]),
    ctest("arm64-core", "arm64-build", "arm64", "-L", "arm64_core"),
    ctest("arm64-vectors", "arm64-build", "arm64", "-R", "^vectors$"),
]
ALL = [
    Step("second-all", ["build"], [[SECOND]], count_again, is_patient=True),
    Step("sim-all", ["tools-build"], sim("--all", "--except",
                                         ",".join(["search-short", "apart", *CREDIT_SEEDS])),
         is_patient=True),
    *(Step(f"sim-{name}", ["tools-build"], sim("--scenario", name, "--last-seed", str(seeds)),
           is_patient=True) for name, seeds in CREDIT_SEEDS.items()),
    Step("search-all", ["tools-build"], [[SEARCH, "--last-seed", "1000"]], is_patient=True),
    Step("search-fast", ["tools-build"], [[SEARCH, "--fast-blocks", "during", "--last-seed", "50"]],
         is_patient=True),
    Step("screening-week", ["tools-build"],
         [["build/tests/unit/stratum_devices_screening_test", "--week"]],
         count_one, is_patient=True),
    Step("healthy-week", ["tools-build"], [["build/tests/unit/world_test", "healthy_week"]],
         count_one, is_patient=True),
    Step("fee-month", ["tools-build"], [["build/tests/unit/world_test", "fee_month"]],
         count_one, is_patient=True),
    Step("search-devices", ["tools-build"], [[SEARCH, "--devices", "real", "--last-seed", "200"]],
         is_patient=True),
    Step("search-failing", ["tools-build"], [[SEARCH, "--devices", "failing", "--last-seed", "40"]],
         is_patient=True),
    Step("search-rest", ["tools-build"], [[SEARCH, "--rest", "--last-seed", "50"]],
         is_patient=True),
    Step("search-main", ["tools-build"], [[SEARCH, "--main-rules", "--last-seed", "100"]],
         is_patient=True),
    Step("search-outdated", ["tools-build"], [[SEARCH, "--store", "outdated", "--last-seed", "50"]],
         is_patient=True),
    Step("search-damaged", ["tools-build"], [[SEARCH, "--store", "damaged", "--last-seed", "100"]],
         is_patient=True),
    Step("benches", ["tools-build"], [*build_more("dev", "benches"), ["tests/bench/brief"]],
         packages=E2E_PACKAGES, npm=["tests/e2e"]),
    Step("tidy-all", ["build"], [[TIDY]], is_patient=True, packages=["lint"]),
    ctest("unit-long", "tools-build", "dev", "-L", "long$"),
    ctest("world-v2", "tools-build", "dev", "-C", "all", "-L", "v2", "-E", V2_CORE),
    ctest("asan-slow", "asan-build", "asan", "-L", "slow"),
    Step("fuzz-guided", [], [*build("fuzz", "fuzzers"), [FUZZ, "--guided", "6"]],
         packages=["build", "fuzz"]),
    Step("tsan-build-all", ["tsan-build"], build_more("tsan", "unit_tests"), count_one),
    ctest("tsan", "tsan-build-all", "tsan", "-L", "unit", "-LE", "tsan_core",
          "-E", WITHOUT_THREADS),
    Step("arm64-build-all", ["arm64-build"],
         build_more("arm64", *PROGRAMS, "tests/all", "unit_tests"), count_one),
    ctest("arm64", "arm64-build-all", "arm64", "-L", "unit", "-LE", "arm64_core"),
]
# A tier runs its own steps and those of the tiers before it.
TIERS = {"default": DEFAULT, "full": FULL, "release": RELEASE, "all": ALL}
STEPS = [*DEFAULT, *FULL, *RELEASE, *ALL]
QUICK = ["lint", "symbols", "docs", "vectors", "unit", "world"]
# --release and --all begin with these. The searches use the time in which the scripts wait.
FIRST = [*(step.name for step in INSTALLED), *QUICK, *(step.name for step in SEARCHES)]
