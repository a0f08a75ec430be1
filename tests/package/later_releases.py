"""The tests of "publish version" and "publish record", and of what "publish check" demands of a
second release. They continue with the copy of preparing.py, whose first release has its tag."""

import pathlib
import re
import shutil

from checks import Checks, run
from preparing import NOTES, Copy

SECOND, THIRD = "98.0.0", "98.0.1"
APP = "node/packaging/umbrel/shoal/docker-compose.yml"
# The real programs run in the end-to-end test slow/record_release.
STAND_INS = {
    "node/packaging/install-packages": "#!/bin/sh\n",
    "tests/support/build_commit":
        '#!/bin/sh\nmkdir -p "$2" && git show "$1:program.c" >"$2/built"\n',
    "tests/support/record_release.mjs": """import { cpSync, existsSync } from 'node:fs';
        cpSync(`${process.argv[2]}/built`, `${process.argv[3]}/built`);
        process.exit(existsSync('build/fails') ? 1 : 0);""",
}


class Owner:
    def __init__(self, checks: Checks, copy: Copy) -> None:
        self.checks, self.copy = checks, copy

    def is_refused(self, what: str, remedy: str, *words: str) -> None:
        before, done = self.copy.changes(), self.copy.publish(*words)
        self.checks.check(f"{words[0]} refuses {what}, and changes nothing",
                          done.returncode == 1 and remedy in done.stdout and
                          "Traceback" not in done.stdout and self.copy.changes() == before,
                          done.stdout)

    def succeeds(self, what: str, *words: str) -> None:
        done = self.copy.publish(*words)
        self.checks.check(what, done.returncode == 0, done.stdout)

    def tag(self, version: str) -> str:
        self.copy.commit()
        self.copy.git("tag", "-f", "-a", "-m", version, f"v{version}")
        return f"v{version}"

    def begin_notes(self, heading: str = "Next release") -> None:
        self.copy.write(NOTES, self.copy.read(NOTES).replace("\n", f"\n\n## {heading}\n\nDo.\n", 1))

    def set_by_hand(self, version: str) -> None:
        self.copy.write("CMakeLists.txt", re.sub(r"(?<=shoal VERSION )\S+", version,
                                                 self.copy.read("CMakeLists.txt")))
        self.begin_notes(version)

    def records(self) -> dict[str, str]:
        return {path.parent.name: path.read_text()
                for path in self.copy.top.glob("tests/released/*/built")}


def check_recording(owner: Owner) -> None:
    copy, first = owner.copy, f"v{owner.copy.version}"
    released = copy.git("rev-parse", "--short=8", "HEAD").strip()
    copy.write("program.c", "second")
    owner.is_refused("a missing record", f"publish record {first}", "version", SECOND)
    owner.set_by_hand(SECOND)
    owner.is_refused("a missing record", f"publish record {first}", "check", owner.tag(SECOND))
    for name in ["v97.0.0", "", "--all"]:
        owner.is_refused(f"the name {name!r}", "git tag", "record", name)
    aside = copy.git("commit-tree", "-m", "aside", "HEAD^{tree}").strip()
    owner.is_refused("a commit of another branch", "merge", "record", aside)
    copy.write("build/fails", "")
    owner.is_refused("a recording that fails", "failed", "record", first)
    (copy.top / "build/fails").unlink()
    for what in ["a release is recorded", "a second recording does nothing"]:
        owner.succeeds(what, "record", first)
    owner.checks.check("the record is that of the tag, not of the checkout",
                       owner.records() == {released: "first"}, owner.records())


def check_copies(owner: Owner) -> None:
    copy, first = owner.copy, owner.copy.version
    owner.is_refused("the previous version in a manifest", "helm/Chart.yaml", "check",
                     owner.tag(SECOND))
    copy.write(APP, re.sub(r"image: .*", f"image: host:5000/ada/shoal:{first}@sha256:00ff",
                           copy.read(APP)))
    owner.succeeds("version completes a change by hand", "version", f" V{SECOND}")
    owner.checks.check("a published image keeps its name, and loses the previous digest",
                       f"image: host:5000/ada/shoal:{SECOND}\n" in copy.read(APP), copy.read(APP))
    owner.succeeds("no page or package has the previous version left", "check", owner.tag(SECOND))
    for text, passes in {f"shoal_{first}_amd64.deb": False, f"Install v{first}.": False,
                         f"1{first} 10.{first} {first}.1 {first}1": True}.items():
        copy.write("NEW.md", f"# New\n{text}\n")
        if passes:
            owner.succeeds("other numbers are not that version", "check", owner.tag(SECOND))
        else:
            owner.is_refused(text, "NEW.md:2", "check", owner.tag(SECOND))


def check_third_release(owner: Owner) -> None:
    copy = owner.copy
    owner.succeeds("a commit is recorded before its tag", "record", "HEAD")
    record = copy.top / "tests/released" / copy.git("rev-parse", "--short=8", "HEAD").strip()
    kept = pathlib.Path(shutil.move(record, copy.top / "build"))
    copy.write("README.md", "Prepared.\n")
    owner.tag(SECOND)
    shutil.move(kept, record)
    owner.is_refused("a release without notes", "write the release notes", "version", THIRD)
    owner.begin_notes()
    for given in ["", "1.2", "98.0.1-rc1", "98.01.0", "98.0.100"]:
        owner.is_refused(repr(given), "three numbers", "version", given)
    owner.is_refused("a lower version", "higher", "version", "97.0.0")
    owner.succeeds("that record serves a tag with other pages", "version", "99.0.0")
    owner.succeeds("a version can be corrected before its tag", "version", THIRD)
    headings = re.findall(r"^## (.*)", copy.read(NOTES), re.MULTILINE)
    owner.checks.check("the notes have each release", headings == [THIRD, SECOND, copy.version],
                       headings)
    owner.succeeds("the third release passes", "check", owner.tag(THIRD))
    shallow = copy.top / "build/shallow"
    copy.git("clone", "--depth=1", copy.top.as_uri(), str(shallow))
    done = run(shallow / "node/packaging/publish", "check", f"v{THIRD}")
    owner.checks.check("a shallow clone does not pass for a first release",
                       done.returncode == 1 and "--unshallow" in done.stdout, done.stdout)


def check_later_releases(checks: Checks, copy: Copy) -> None:
    for name, text in {**STAND_INS, "program.c": "first", ".gitignore": "/build/\n"}.items():
        copy.write(name, text)
        (copy.top / name).chmod(0o755)
    owner = Owner(checks, copy)
    owner.tag(copy.version)
    check_recording(owner)
    check_copies(owner)
    check_third_release(owner)
