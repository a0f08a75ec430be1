"""The parts of node/, and circles among them.

A part is a subfolder of a layer, or a loose file together with its header. The subfolders in GROUPS
hold several parts of the second kind, and form no circle as a whole either. There, a file without a
header belongs to the header that its name begins with, or else to that of the folder's name.
"""

import graphlib
import posixpath
from collections.abc import Callable, Container, Iterable, Iterator
from typing import NamedTuple

GROUPS = [f"node/mining/{name}" for name in ("daemons", "loans", "miners", "self_check", "work")]
GROUPS += [f"node/notify/{name}" for name in ("detectors", "messages", "receivers")]
# Layers whose loose files are one part.
WHOLE = ["node/config", "node/view"]


class Use(NamedTuple):
    path: str  # the file that uses the other
    line: int
    other: str
    what: str  # "includes x.h", "calls f"


def part_of(path: str, paths: Container[str]) -> str:
    names = path.split("/")
    if len(names) > 3 and posixpath.dirname(path) not in GROUPS:
        return "/".join(names[:3])
    if posixpath.dirname(path) in WHOLE:
        return posixpath.dirname(path)
    stem = posixpath.splitext(path)[0]
    beginnings = (stem[:i] for i, letter in enumerate(stem) if letter == "_")
    owners = [*beginnings, stem]
    if posixpath.dirname(path) in GROUPS:
        owners.append(f"{posixpath.dirname(path)}/{names[-2]}")
    return next((owner for owner in owners if f"{owner}.h" in paths), stem)


def group_of(path: str, paths: Container[str]) -> str:
    folder = posixpath.dirname(path)
    return folder if folder in GROUPS else part_of(path, paths)


def circles(uses: Iterable[Use], paths: Container[str]) -> list[list[Use]]:
    """Returns the circles among parts, or without any, those among groups."""
    listed = list(uses)
    among_parts = list(circles_by(listed, lambda path: part_of(path, paths)))
    return among_parts or list(circles_by(listed, lambda path: group_of(path, paths)))


def circles_by(uses: list[Use], name_of: Callable[[str], str]) -> Iterator[list[Use]]:
    """Yields circles, each as one use of every step, until the rest has none."""
    steps: dict[str, dict[str, Use]] = {}
    for use in uses:
        user, used = name_of(use.path), name_of(use.other)
        if user != used and user.startswith("node/") and used.startswith("node/"):
            steps.setdefault(user, {}).setdefault(used, use)
    while True:
        try:
            graphlib.TopologicalSorter(steps).prepare()
            return
        except graphlib.CycleError as error:
            parts: list[str] = error.args[1][::-1]
            circle = [steps[user][used] for user, used in zip(parts, parts[1:])]
            del steps[parts[0]][parts[1]]
        yield circle


def describe(circle: list[Use]) -> str:
    return "a circle of parts: " + "; ".join(f"{use.path} {use.what}" for use in circle)
