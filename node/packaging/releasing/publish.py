"""The commands `check` and `upload` of node/packaging/publish.

All checks precede the one call of `gh`. It uploads the files to a draft, and publishes that last,
so users never see a part of a release.
"""

import hashlib
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tarfile

from command import fail, run_command
from placeholders import placeholders_in
from program import PROCESSORS, TOP, version_in
from records import NUMBER, check_records, git
from versions import (NOTES, check_copies, check_heading, check_tags_are_fetched,
                      pages_and_packages, read)

VERSION = version_in(read("CMakeLists.txt"))
DIST = TOP / "build/dist"
SUMS = DIST / "SHA256SUMS"
PACKAGES = [DIST / f"{package}_{VERSION}_{name}.deb"
            for package in ["shoal", "shoal-testnet"] for name in PROCESSORS]
ARCHIVES = [DIST / f"shoal-{VERSION}-linux-{name}.tar.gz" for name in PROCESSORS]
IMAGES = [DIST / f"shoal-{VERSION}-image-{name}.oci.tar" for name in PROCESSORS]
SOURCES = DIST / f"shoal-{VERSION}-debian-sources.tar"
FILES = [*PACKAGES, *ARCHIVES, *IMAGES, SOURCES]
BUILD_AGAIN = 'run "tests/run --only release", then "node/packaging/publish sources"'


def check_tag(tag: str) -> None:
    if not re.fullmatch(f"v{NUMBER}", tag):
        fail(f"{tag} is not the tag of a release: use v and three numbers, as in v{VERSION}")
    if tag != f"v{VERSION}":
        fail(f"the tag is {tag}, but CMakeLists.txt has version {VERSION}: "
             f'run "node/packaging/publish version {tag[1:]}", or correct the tag')
    if not git("tag", "--list", tag):
        fail(f'this clone has no tag {tag}. If it is published, run "git fetch --tags", and check '
             f'it out.\nOtherwise run "git tag -a -m {VERSION} {tag}".')
    if not git("tag", "--list", "--points-at", "HEAD", tag):
        fail(f"{tag} is on another commit. If it is published, check it out, or use a higher "
             f'version.\nOtherwise run "git tag -f -a -m {VERSION} {tag}".')
    if changes := git("status", "--porcelain"):
        fail(f"the checkout has changes: commit or remove them\n{changes}")


def check_placeholders() -> None:
    found = [f"{name}: {words}" for name in pages_and_packages()
             for words in placeholders_in(name, read(name))]
    if found:
        fail("\n    ".join(['placeholders are left: run "node/packaging/publish prepare", '
                            "and edit any that remain", *found]))


def read_notes() -> str:
    """The section of this version. Relative links would not work on the release page."""
    text = read(NOTES)
    check_heading(text, VERSION)
    section = text.partition(f"\n## {VERSION}\n")[2].partition("\n## ")[0].strip()
    if not section:
        fail(f'{NOTES} has no text under "## {VERSION}": write the release notes')
    return re.sub(r"\[([^][]*)\]\((?!https?:)[^)]*\)", r"\1", section)


def release_page() -> str:
    """GitHub shows each line break, so wrapped lines are joined."""
    text = pathlib.Path(__file__).with_name("page.txt").read_text().replace("VERSION", VERSION)
    if repository := os.environ.get("GITHUB_REPOSITORY"):  # only the workflow attests its files
        text += ("To check that GitHub has built the file from this repository, run "
                 f"`gh attestation verify FILE --repo {repository}`.\n")
    text += ("\n## If you already run shoal\n\n**Make a backup first:** you need it to go back. If "
             f"you skip a release, also take its steps, which `{NOTES}` lists.\n\n{read_notes()}")
    return re.sub(r"(?<=\S)\n *(?=[^-\s])", " ", text)


def sum_line(path: pathlib.Path) -> str:
    with path.open("rb") as file:
        return f"{hashlib.file_digest(file, 'sha256').hexdigest()}  {path.name}"


def check_files() -> None:
    if missing := [path.name for path in [*FILES, SUMS] if not path.exists()]:
        fail(f"build/dist lacks {', '.join(missing)}: {BUILD_AGAIN}")
    if set(SUMS.read_text().splitlines()) != set(map(sum_line, FILES)):
        fail(f"{SUMS.name} does not match the files in build/dist: {BUILD_AGAIN}")
    # Package and image have the program of the archive. It may be for another processor, so it is
    # searched rather than run; the final NUL excludes "-modified".
    commit = git("rev-parse", "HEAD")
    for path in ARCHIVES:
        with tarfile.open(path) as archive:
            program = archive.extractfile(f"{path.name.removesuffix('.tar.gz')}/bin/shoal")
            if program is None or f"{commit}\0".encode() not in program.read():
                fail(f"{path.name} is not built from commit {commit}: {BUILD_AGAIN}")


def upload(tag: str, notes: str) -> None:
    check_files()
    if shutil.which("gh") is None:
        fail('gh not found: install the GitHub CLI, and run "gh auth login"')
    # Without --verify-tag, GitHub would create a missing tag on its default branch.
    subprocess.run(["gh", "release", "create", tag, "--verify-tag", "--title", f"shoal {VERSION}",
                    "--notes-file", "-", *(path.name for path in [*FILES, SUMS])],
                   cwd=DIST, input=notes.encode(), check=True)


def main(command: str, tag: str) -> None:
    check_tag(tag)
    check_placeholders()
    check_tags_are_fetched(VERSION)
    check_records(VERSION)
    check_copies(VERSION)
    notes = release_page()
    if command == "upload":
        upload(tag, notes)


if __name__ == "__main__":
    run_command(main, *sys.argv[1:])
