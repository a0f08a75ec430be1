"""The tests of "publish version" and "publish record", and of what "publish check" demands of a
second release. They continue with the copy of preparing.py, whose first release has its tag."""

import os
import re

from checks import Checks, run
from preparing import NOTES, Copy

SECOND, THIRD = "98.0.0", "98.0.1"
APP = "node/packaging/umbrel/shoal-bitcoin/docker-compose.yml"
# The real programs run in the end-to-end test slow/record_release.
STAND_INS = {
    "node/packaging/install-packages": "#!/bin/sh\n",
    "tests/support/build_commit":
        '#!/bin/sh\nmkdir -p "$2" && git show "$1:program.c" >"$2/built"\n',
    "tests/support/record_release.mjs": """import { cpSync, existsSync, writeFileSync }
            from 'node:fs';
        const [sources, out] = process.argv.slice(2);
        if (existsSync(out) || 'SHOAL_DATA' in process.env)
            process.exit(1);
        cpSync(`${sources}/built`, `${out}/expected.json`);
        if (existsSync('build/interrupt')) {
            writeFileSync(`${process.env.E2E_TEMP}/log`, '');
            writeFileSync('build/interrupt', process.env.E2E_TEMP);
            process.kill(process.ppid, 'SIGINT');
        }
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
                for path in self.copy.top.glob("tests/released/*/expected.json")}


def check_recording(owner: Owner) -> None:
    copy, first = owner.copy, f"v{owner.copy.version}"
    released = copy.git("rev-parse", "--short=8", "HEAD").strip()
    copy.write("program.c", "second")
    copy.write("küche.md", "")
    copy.git("tag", "other")
    copy.git("config", "column.ui", "always")
    (copy.top / "tests/released" / released).mkdir(parents=True)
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
    copy.write("build/interrupt", "")
    owner.is_refused("to go on after Ctrl-C", "interrupted", "record", first)
    temp = copy.read("build/interrupt")
    owner.checks.check("and leaves no temporary folder", temp != "" and not os.path.exists(temp))
    (copy.top / "build/interrupt").unlink()
    (copy.top / "tests/released" / released).rmdir()
    for what in ["a release is recorded", "a second recording does nothing"]:
        owner.succeeds(what, "record", first)
    owner.checks.check("the record is that of the tag, not of the checkout",
                       owner.records() == {released: "first"}, owner.records())


def check_copies(owner: Owner) -> None:
    copy, first = owner.copy, owner.copy.version
    owner.is_refused("the previous version in a manifest", "helm/Chart.yaml", "check",
                     owner.tag(SECOND))
    other = "  other:\n    image: busybox:1.36.1@sha256:ab\n"
    copy.write(APP, re.sub(r"image: .*", f"image: host:5000/ada/shoal:{first}@sha256:00ff",
                           copy.read(APP)) + other)
    owner.succeeds("version completes a change by hand", "version", f" V{SECOND}")
    owner.checks.check("a published image keeps its name, and loses the previous digest",
                       f"image: host:5000/ada/shoal:{SECOND}\n" in copy.read(APP), copy.read(APP))
    owner.checks.check("another image stays", copy.read(APP).endswith(other), copy.read(APP))
    right = copy.read(APP)
    copy.write(APP, right.replace(SECOND, "97.0.0"))
    owner.is_refused("any other version in a manifest", APP, "check", owner.tag(SECOND))
    copy.write(APP, right)
    owner.succeeds("no page or package has the previous version left", "check", owner.tag(SECOND))
    for text, passes in {f"shoal_{first}_amd64.deb": False, f"Install v{first}.": False,
                         f"1{first} 10.{first} {first}.1 {first}1": True}.items():
        copy.write("NEW.md", f"# New\n{text}\n")
        if passes:
            owner.succeeds("other numbers are not that version", "check", owner.tag(SECOND))
        else:
            owner.is_refused(text, "NEW.md:2", "check", owner.tag(SECOND))


def check_untagged_release(owner: Owner) -> None:
    copy, first = owner.copy, owner.copy.version
    commit = copy.git("rev-parse", f"v{first}^{{commit}}").strip()
    copy.git("tag", "-d", f"v{first}")
    owner.succeeds("a release is the first if the one before has no tag", "check", f"v{SECOND}")
    copy.write("NEW.md", first)
    owner.is_refused("the version of that record", "NEW.md:1", "check", owner.tag(SECOND))
    copy.write("NEW.md", "")
    copy.git("tag", f"v{first}", commit)
    owner.begin_notes()
    owner.is_refused("notes above those of this version", "join", "version", SECOND)
    copy.git("checkout", NOTES)
    owner.tag(SECOND)


def check_third_release(owner: Owner) -> None:
    copy = owner.copy
    released = copy.git("rev-parse", "HEAD").strip()
    owner.succeeds("a commit is recorded", "record", released)
    owner.is_refused("the record of a withdrawn tag", f"git rm -r tests/released/{released[:8]}",
                     "check", owner.tag(SECOND))
    copy.git("reset", "--mixed", released)
    copy.write("README.md", "Prepared.\n")
    copy.write(APP, copy.read(APP) + "# Prepared.\n")
    copy.git("commit", "-m", "prepare", "README.md", APP)
    copy.git("tag", "-f", f"v{SECOND}")
    owner.is_refused("a release without notes", "write the release notes", "version", THIRD)
    owner.begin_notes()
    owner.is_refused("a tag before its version", f"version {THIRD}", "check", owner.tag(THIRD))
    for given in ["", "1.2", "98.0.1-rc1", "98.01.0", "98.0.100"]:
        owner.is_refused(repr(given), "three numbers", "version", given)
    owner.succeeds("that record serves a tag with other pages", "version", "99.0.0")
    copy.git("commit", "-a", "-m", "too high")
    copy.git("tag", "v99.0.0")
    owner.is_refused("a version below a record", f"{SECOND} is released", "version", "97.0.0")
    owner.is_refused("a version below a tag", "git tag -d v99.0.0", "version", THIRD)
    copy.git("tag", "-d", "v99.0.0")
    owner.succeeds("the version can be corrected, also after a refused tag", "version", THIRD)
    headings = re.findall(r"^## (.*)", copy.read(NOTES), re.MULTILINE)
    owner.checks.check("the notes have each release", headings == [THIRD, SECOND, copy.version],
                       headings)
    owner.succeeds("the third release passes", "check", owner.tag(THIRD))
    without_record = copy.top / "build/without-tags"
    copy.git("clone", "--no-tags", ".", str(without_record))
    for words in [["rm", "-r", f"tests/released/{released[:8]}"], ["commit", "-m", "forget"],
                  ["tag", f"v{THIRD}"]]:
        copy.git("-C", str(without_record), *words)
    done = run(without_record / "node/packaging/publish", "check", f"v{THIRD}")
    owner.checks.check("a clone without tags does not pass for a first release",
                       done.returncode == 1 and "fetch --tags" in done.stdout, done.stdout)
    shallow = copy.top / "build/shallow"
    copy.git("clone", "--depth=1", copy.top.as_uri(), str(shallow))
    done = run(shallow / "node/packaging/publish", "check", f"v{THIRD}")
    owner.checks.check("a shallow clone does not pass for a first release",
                       done.returncode == 1 and "--unshallow" in done.stdout, done.stdout)


def check_later_releases(checks: Checks, copy: Copy) -> None:
    for name, text in {**STAND_INS, "program.c": "first", ".gitignore": "/build/\n"}.items():
        copy.write(name, text)
        (copy.top / name).chmod(0o755)
    os.environ["SHOAL_DATA"] = "the data of a real node"
    owner = Owner(checks, copy)
    owner.tag(copy.version)
    check_recording(owner)
    check_copies(owner)
    check_untagged_release(owner)
    check_third_release(owner)
