"""The version, its copies, and the releases before it: the commands `version` and `record` of
node/packaging/publish, and their part of `check`."""

import os
import re
import shutil
import subprocess
import sys

from mirror import output
from placeholders import fail, write_all
from program import TOP, version_in

NOTES = "docs/reference/upgrade-notes.md"
NEXT = "\n## Next release\n"
RECORDS = TOP / "tests/released"
NUMBER = r"\d+\.\d+\.\d+"
# Other programs read these files as they are, so they have copies of the version.
MANIFESTS = [f"node/packaging/{name}" for name in ["helm", "kubernetes", "start9", "umbrel"]]
# A digest is dropped with the version, because it would keep the previous image running.
FIELD = (r"""(\b(?:version|appVersion): ["']?|\b(?:image|dockerTag): \S*shoal[\w.-]*:v?"""
         rf"|shoal VERSION )({NUMBER})(?:@sha256:\w+)?")


def git(*arguments: str) -> str:
    return output("git", "-C", TOP, *arguments).rstrip()


def read(path: str) -> str:
    return (TOP / path).read_text("utf-8", "replace")


def numbers(version: str) -> list[int]:
    return [int(part) for part in version.split(".")]


def files(*patterns: str) -> list[str]:
    return git("ls-files", "-z", *patterns).split("\0")[:-1]


def pages_and_packages() -> list[str]:
    return files("*.md", "node/packaging", ":!node/packaging/releasing")


def manifests() -> list[str]:
    return [name for name in files(*MANIFESTS) if name.endswith((".yaml", ".yml", ".ts"))]


def history() -> list[str]:
    if git("rev-parse", "--is-shallow-repository") == "true":
        fail('this clone lacks the earlier releases: run "git fetch --unshallow --tags"')
    return git("rev-list", "HEAD").split()


def version_at(revision: str) -> str:
    return version_in(git("show", f"{revision}:CMakeLists.txt"))


def records() -> dict[str, str]:
    """The version of each recorded commit. The gate finds only those in the history of HEAD."""
    names = tuple(path.parent.name for path in RECORDS.glob("*/expected.json"))
    return {commit: version_at(commit) for commit in history() if commit.startswith(names)}


def tagged_versions() -> list[str]:
    """A tag on a commit with another version has failed `check`, so it is no release."""
    tagged = re.findall(rf"^v({NUMBER})$", git("tag", "--no-column"), re.MULTILINE)
    return [version for version in tagged if version_at(f"refs/tags/v{version}") == version]


def released_versions() -> list[str]:
    return [*tagged_versions(), *records().values()]


def newest_before(version: str, others: list[str]) -> str | None:
    earlier = [one for one in others if numbers(one) < numbers(version)]
    return max(earlier, key=numbers) if earlier else None


def record_of(revision: str) -> str | None:
    """A release may have been recorded before `prepare`, which changes nothing of the program."""
    return next((commit for commit in records()
                 if not git("diff", "--no-renames", "--name-only", commit, revision, "--", ":!*.md",
                            ":!node/packaging")), None)


def check_records(version: str) -> None:
    """The gate upgrades from the newest record, which must be that of the previous release."""
    previous = newest_before(version, tagged_versions())
    if previous is not None and record_of(f"refs/tags/v{previous}") is None:
        fail(f'the previous release is not recorded: run "node/packaging/publish record '
             f'v{previous}", and commit its folder\n'
             f'If it was never published, run "git tag -d v{previous}" instead.')
    for commit, recorded in records().items():
        if numbers(recorded) >= numbers(version):
            fail(f"{recorded} is recorded as a release already: use a higher version\n"
                 f'If it was withdrawn, run "git rm -r tests/released/{commit[:8]}" instead.')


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


def set_version(given: str) -> None:
    version = given.strip().lower().removeprefix("v")
    if not re.fullmatch(r"(0|[1-9]\d?)(\.(0|[1-9]\d?)){2}", version, re.ASCII):
        fail(f"{given!r} is not a version: give three numbers below 100, such as 1.2.3")
    current, released = version_in(read("CMakeLists.txt")), released_versions()
    newest = max(released, key=numbers, default="0.0.0")
    if version != current and numbers(version) <= numbers(newest):
        fail(f"{newest} is released already: give a higher version")
    check_records(version)
    texts = {name: with_version(name, version) for name in ["CMakeLists.txt", *manifests()]}
    notes, heading = read(NOTES), f"\n## {version}\n"
    # Until the current version is released, its number can be corrected.
    old = NEXT if NEXT in notes or current in released else f"\n## {current}\n"
    texts[NOTES] = notes if heading in notes else notes.replace(old, heading)
    check_heading(texts[NOTES], version)
    changed = {name: text for name, text in texts.items() if text != read(name)}
    write_all(changed)
    if NOTES in changed:
        print(f'The section "{old.strip()}" of the upgrade notes is now "{heading.strip()}".')
    print("\n    ".join(["Read and commit these changed files:", *changed]) if changed
          else "The files have this version already.")


def record(revision: str) -> None:
    words = ["rev-parse", "--verify", "--end-of-options", f"{revision}^{{commit}}"]
    found = subprocess.run(["git", *words], cwd=TOP, capture_output=True, text=True, check=False)
    commit = found.stdout.strip()
    if found.returncode != 0:
        fail(f'git does not know {revision!r}: give the tag of the release; "git tag" lists them')
    if commit not in history():
        fail(f"{revision} is not in the history of this branch: merge it first")
    if earlier := record_of(commit):
        print(f"{revision} is recorded already, as {earlier[:8]}.")
        return
    tree = TOP / "build/previous" / commit
    draft = tree / "record"  # moved when it is whole, so that a failure leaves no part of a record
    shutil.rmtree(draft, ignore_errors=True)
    # A node takes each variable SHOAL_* for a setting.
    variables = {name: value for name, value in os.environ.items() if not name.startswith("SHOAL_")}
    for command in [["node/packaging/install-packages", "build", "web", "record"],
                    ["tests/support/build_commit", commit, str(tree), "all", "testnet/all"],
                    ["node", "tests/support/record_release.mjs", str(tree), str(draft)]]:
        subprocess.run(command, cwd=TOP, env={**variables, "E2E_BUILD": str(tree / "build")},
                       check=True)
    shutil.move(draft, RECORDS / commit[:8])
    print(f"Commit the new folder tests/released/{commit[:8]}.")


if __name__ == "__main__":
    try:
        {"version": set_version, "record": record}[sys.argv[1]](sys.argv[2])
    except subprocess.CalledProcessError as error:
        fail(f"failed: {' '.join(map(str, error.cmd))}")
    except OSError as error:
        fail(f"{error.filename or 'cannot write the files'}: {error.strerror}")
