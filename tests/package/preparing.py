"""The tests of "publish prepare", on a copy of the project's own pages and packages."""

import json
import os
import pathlib
import re
import shutil
import subprocess
import sys

from checks import ROOT, Checks, run

NOTES = "docs/reference/upgrade-notes.md"
ADDRESS = "https://github.com/ada/shoal"
MAINTAINER = "Ada Lovelace <ada@example.org>"
ADDRESSES = ["git@github.com:ada/shoal.git", f"{ADDRESS}.git/", f' "{ADDRESS}/" ',
             "github.com/ada/shoal", "ssh://git@github.com/ada/shoal.git",
             "https://ada:token@www.GitHub.com/ada/shoal"]
MAINTAINERS = {
    '"Lovelace, Ada"<ada@example.org>': "Lovelace, Ada <ada@example.org>",
    f"'{MAINTAINER}'": MAINTAINER,
    "Zoe\u0308  O'Neil & \u674e <z+x@example.org>": "Zo\u00eb O'Neil & \u674e <z+x@example.org>",
}
BAD_ADDRESSES = {
    "": "on GitHub", "https://example.org/ada/shoal": "on GitHub",
    "https://github.com/ada": "OWNER/NAME", f"{ADDRESS}/tree/main": "OWNER/NAME",
    f"{ADDRESS}'#)": "OWNER/NAME", ADDRESS + "l" * 60: "shorter",
    "https://github.com/OWNER/NAME": "placeholder",
}
BAD_MAINTAINERS = {
    "ada@example.org": "a name and", "<ada@example.org>": "a name and", "Ada <ada>": "not a mail",
    "Ada <none@shoal.invalid>": "placeholder", "Zo\udceb <z@example.org>": "UTF-8",
    "A" * 62 + " <ada@example.org>": "shorter",
    **{f"A{sign}a <ada@example.org>": repr(sign) for sign in '";$\\'},
}
# Prints the tables of the script.
TABLES = ("import json, placeholders as p; "
          "print(json.dumps([p.PASSAGES, p.STORE_FILES, p.CONTACT_FILE]))")


class Copy:
    def __init__(self, top: pathlib.Path) -> None:
        self.top = top
        tables = run(sys.executable, "-B", "-c", TABLES, cwd=ROOT / "node/packaging/releasing")
        self.passages, self.stores, self.contact = json.loads(tables.stdout)
        shutil.copytree(ROOT / "node/packaging", top / "node/packaging")
        for page in [*ROOT.glob("*.md"), *ROOT.glob(".github/*.md"), *ROOT.glob("docs/**/*.md")]:
            self.write(str(page.relative_to(ROOT)), page.read_text(encoding="utf-8"))
        shutil.copy(ROOT / "CMakeLists.txt", top)
        (self.version,) = re.findall(r"project\(shoal VERSION (\S+)", self.read("CMakeLists.txt"))
        self.write(NOTES, f"# Notes\n\n## {self.version}\n\nNew.\n")
        if "shoal.example" not in self.read(self.stores[0]):
            self.restore_placeholders()
        self.git("init")

    def restore_placeholders(self) -> None:
        """The project has been prepared, so its files have none left to test with."""
        for path, _, _ in self.passages:
            self.write(path, "".join(f"{old}\n" for at, old, _ in self.passages if at == path))
        for path in self.stores:
            self.write(path, "repo: https://shoal.example/source\n"
                             "icon: https://shoal.example/raw/HEAD/node/web/icon.svg\n")
        self.write(self.contact, 'set(SHOAL_CONTACT "no contact <none@shoal.invalid>")\n')

    def read(self, path: str) -> str:
        return (self.top / path).read_text(encoding="utf-8")

    def write(self, path: str, text: str) -> None:
        (self.top / path).parent.mkdir(parents=True, exist_ok=True)
        (self.top / path).write_text(text, encoding="utf-8")

    def git(self, *words: str) -> str:
        return run("git", "-c", "user.name=Ada", "-c", "user.email=ada@example.org", *words,
                   cwd=self.top, env={"HOME": str(self.top), "PATH": os.environ["PATH"]}).stdout

    def changes(self) -> str:
        return self.git("status", "--porcelain")

    def publish(self, *words: str) -> subprocess.CompletedProcess[str]:
        return run(self.top / "node/packaging/publish", *words)

    def prepare(self, address: str, maintainer: str) -> subprocess.CompletedProcess[str]:
        return self.publish("prepare", address, maintainer)

    def commit(self) -> None:
        self.git("add", ".")
        self.git("commit", "-m", "change")

    def commit_and_check(self) -> subprocess.CompletedProcess[str]:
        self.commit()
        self.git("tag", "-f", f"v{self.version}")
        return self.publish("check", f"v{self.version}")


def check_refusals(checks: Checks, copy: Copy) -> None:
    def refuses(what: str, reason: str, address: str, maintainer: str) -> None:
        before, done = copy.changes(), copy.prepare(address, maintainer)
        checks.check(f"prepare refuses {what}, and changes nothing",
                     done.returncode == 1 and reason in done.stdout and
                     "Traceback" not in done.stdout and copy.changes() == before, done.stdout)

    for address, reason in BAD_ADDRESSES.items():
        refuses(ascii(address[:50]), reason, address, MAINTAINER)
    for maintainer, reason in BAD_MAINTAINERS.items():
        refuses(ascii(maintainer), reason, ADDRESS, maintainer)
    path, old, _ = copy.passages[-1]
    text = copy.read(path)
    copy.write(path, text.replace(old.split()[-1], "reworded"))
    refuses("a reworded passage", f"{path} lacks", ADDRESS, MAINTAINER)
    copy.write(path, text)
    (copy.top / f"{path}.new").mkdir()
    refuses("a file that it cannot write", path, ADDRESS, MAINTAINER)
    (copy.top / f"{path}.new").rmdir()


def check_repeats(checks: Checks, copy: Copy) -> None:
    for address in ADDRESSES:
        done = copy.prepare(address, MAINTAINER)
        checks.check(f"a second run with {address} changes nothing",
                     done.returncode == 0 and not copy.changes(), done.stdout)
    for given, clean in MAINTAINERS.items():
        done = copy.prepare(f"{ADDRESS}.js", given)
        checks.check(f"prepare corrects the address, and the maintainer to {ascii(clean)}",
                     f'set(SHOAL_CONTACT "{clean}")\n' in copy.read(copy.contact) and
                     f"({ADDRESS}.js/releases/latest)" in copy.read("README.md"), done.stdout)
    copy.prepare(ADDRESS, MAINTAINER)
    checks.check("a correction leaves no trace", not copy.changes(), copy.changes())


def check_prepare(checks: Checks, copy: Copy) -> None:
    listed = copy.commit_and_check().stdout
    places = [*(f"{path}: {' '.join(old.split()[:3])}" for path, old, _ in copy.passages),
              *copy.stores, copy.contact]
    missed = [place for place in places if place not in listed]
    checks.check("check lists each placeholder", not missed, missed)
    check_refusals(checks, copy)
    done = copy.prepare(ADDRESS, MAINTAINER)
    if not checks.check("prepare finds each passage", done.returncode == 0, done.stdout):
        return
    done = copy.commit_and_check()
    checks.check("check passes after it", done.returncode == 0, done.stdout)
    for path in ["README.md", "docs/start/install.md"]:
        text = copy.read(path)
        checks.check(f"{path} installs a download", "build-package" not in text and
                     "apt install ./shoal_VERSION_amd64.deb\n" in text, text)
    icon = f"\nicon: {ADDRESS}/raw/HEAD/node/web/icon.svg\n"
    checks.check("Umbrel's icon keeps its path", icon in copy.read(copy.stores[0]), icon)
    check_repeats(checks, copy)
