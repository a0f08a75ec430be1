"""The version and its copies: the command `version` of node/packaging/publish, and its part of
`check`."""

import re
import sys
from collections.abc import Iterable

from command import fail, run_command, write_all
from program import TOP, version_in
from records import (NUMBER, check_records, git, newest_before, numbers, records,
                     released_versions, tagged_versions)

NOTES = "docs/reference/upgrade-notes.md"
NEXT = "\n## Next release\n"
# Other programs read these files as they are, so they have copies of the version.
MANIFESTS = [f"node/packaging/{name}" for name in ["helm", "kubernetes", "start9", "umbrel"]]
# A digest is dropped with the version, because it would keep the previous image running.
FIELD = (r"""(\b(?:version|appVersion): ["']?|\b(?:image|dockerTag): \S*shoal[\w.-]*:v?"""
         rf"|shoal VERSION )({NUMBER})(?:@sha256:\w+)?")


def read(path: str) -> str:
    return (TOP / path).read_text("utf-8", "replace")


def files(*patterns: str) -> list[str]:
    return git("ls-files", "-z", *patterns).split("\0")[:-1]


def pages_and_packages() -> list[str]:
    return files("*.md", "node/packaging", ":!node/packaging/releasing")


def manifests() -> list[str]:
    return [name for name in files(*MANIFESTS) if name.endswith((".yaml", ".yml", ".ts"))]


def check_tags_are_fetched(version: str) -> None:
    """Without the previous tag, this would pass for a first release."""
    previous = newest_before(version, re.findall(rf"^## ({NUMBER})$", read(NOTES), re.MULTILINE))
    if previous is not None and previous not in released_versions():
        fail(f'{NOTES} names {previous}, which has no tag: run "git fetch --tags"\n'
             f'If it was never published, join its section to "## {version}" instead.')


def check_heading(notes: str, version: str) -> None:
    """The release page has only the section of its version."""
    first = re.findall(r"^## (.*)", notes, re.MULTILINE)[:1]
    if f"\n## {version}\n" not in notes:
        fail(f'{NOTES} has no section "## {version}": write the release notes under '
             f'"{NEXT.strip()}", and run "node/packaging/publish version {version}"')
    if first != [version]:
        fail(f'{NOTES} has "## {first[0]}" above "## {version}": join the two sections')


def with_version(name: str, version: str) -> str:
    def replace(field: re.Match[str]) -> str:
        return field[0] if field[2] == version else field[1] + version

    return re.sub(FIELD, replace, read(name))


def check_copies(version: str) -> None:
    if stale := [name for name in manifests() if with_version(name, version) != read(name)]:
        fail("\n    ".join(["these manifests have another version: run "
                            f'"node/packaging/publish version {version}"', *stale]))
    previous = newest_before(version, released_versions())
    if previous is None:
        return
    pattern = re.compile(rf"(?<![\d.]){re.escape(previous)}(?!\.?\d)")
    if lines := [f"{name}:{number}: {line.strip()}"
                 for name in pages_and_packages() if name != NOTES
                 for number, line in enumerate(read(name).splitlines(), 1) if pattern.search(line)]:
        fail("\n    ".join([f"these lines still name {previous}: write VERSION or * instead, or "
                            "move the statement to the upgrade notes", *lines]))


def check_is_highest(version: str) -> None:
    def not_below(others: Iterable[str]) -> list[str]:
        return sorted((one for one in others if numbers(one) >= numbers(version)), key=numbers)

    if recorded := not_below(records().values()):
        fail(f"{recorded[-1]} is released already: give a higher version")
    if tagged := not_below(tagged_versions()):
        fail(f"{tagged[-1]} has a tag already: give a higher version\n"
             f'If it was never published, run "git tag -d v{tagged[-1]}" instead.')


def set_version(given: str) -> None:
    version = given.strip().lower().removeprefix("v")
    if not re.fullmatch(r"(0|[1-9]\d?)(\.(0|[1-9]\d?)){2}", version, re.ASCII):
        fail(f"{given!r} is not a version: give three numbers below 100, such as 1.2.3")
    current = version_in(read("CMakeLists.txt"))
    if version != current:
        check_is_highest(version)
    check_records(version)
    texts = {name: with_version(name, version) for name in ["CMakeLists.txt", *manifests()]}
    notes, heading = read(NOTES), f"\n## {version}\n"
    # Until the current version is released, its number can be corrected.
    old = NEXT if NEXT in notes or current in released_versions() else f"\n## {current}\n"
    texts[NOTES] = notes if heading in notes else notes.replace(old, heading)
    check_heading(texts[NOTES], version)
    changed = {name: text for name, text in texts.items() if text != read(name)}
    write_all(changed)
    if NOTES in changed:
        print(f'The section "{old.strip()}" of the upgrade notes is now "{heading.strip()}".')
    print("\n    ".join(["Read and commit these changed files:", *changed]) if changed
          else "The files have this version already.")


if __name__ == "__main__":
    run_command(set_version, sys.argv[1])
