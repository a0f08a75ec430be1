"""Keeps the passes of tests, so that a later run repeats only what a change can affect."""

import json
import os
import pathlib
import subprocess
from collections.abc import Iterator, Sequence
from typing import Literal

from step_inputs import Inputs, hash_of, tree_state
from step_results import Result
from steps import Command, Step, variables_of

# These files start and judge each test. steps.py is left out, because each key has the command.
RUNNER = ["tests/support/passes.py", "tests/support/run_steps.py", "tests/support/step_*.py"]
VERSIONS_MAX = 4  # passes for each test, on average: an undone change finds the earlier ones

Trees = Literal["any", "this", "no"]  # from which tree a run takes passes
Records = dict[str, tuple[str, Result]]  # by key, with the tree on which the test ran


def tests_of(step: Step) -> Iterator[tuple[str, object, Sequence[str]]]:
    """The parts of a step that can run alone, each with its name, its call, and its files."""
    command = step.commands[0]
    if command[0] == "ctest":
        for test in json.loads(subprocess.check_output([*command, "--show-only=json-v1"]))["tests"]:
            call = test.get("command", [])
            paths = [word for word in call if os.path.isabs(word)]
            # shoal_test_data of tests/CMakeLists.txt makes the folder PROGRAM.data.
            yield test["name"], [call, test["properties"]], paths + [f"{p}.data" for p in paths]
    elif step.tests:
        for name, reads in step.tests.items():
            yield name, [word for word in command if word not in step.tests], reads
    elif step.reads:
        yield step.name, step.commands, step.reads


def command_for(step: Step, names: list[str], due: list[str]) -> Command:
    """Runs only the tests `due`. `names` has all tests of the step, in the order of tests_of."""
    (command,) = step.commands
    if step.tests:
        return [word for word in command if word in due or word not in names]
    return [*command, "-I", "0,0,0," + ",".join(str(names.index(name) + 1) for name in due)]


class Passes:
    """Keeps a file STEP.passed beside each log."""

    def __init__(self, top: pathlib.Path, logs: pathlib.Path, steps: list[Step]) -> None:
        self.steps = {step.name: step for step in steps}
        self.top = top
        self.logs = logs
        self.tree = tree_state(top)
        self.machine = Inputs(top).machine()
        self.times = self.tree and Inputs(top).times()

    def variables(self, step: Step) -> list[tuple[str, str]]:
        """The variables of the step and of its builds. Each names a program or a folder."""
        own = [pair for command in step.commands for pair in variables_of(command).items()]
        return own + [pair for name in step.needs for pair in self.variables(self.steps[name])]

    def keys(self, step: Step) -> dict[str, str]:
        """The key of each test. Without keys, the whole step runs and nothing is recorded."""
        inputs = Inputs(self.top)
        try:
            named = [(name, path and inputs.path(path)) for name, path in self.variables(step)]
            common = [self.machine, inputs.files(RUNNER), named, step.count_results.__name__]
            return {name: hash_of(common, name, call, inputs.files(reads))
                    for name, call, reads in tests_of(step)}
        except (OSError, ValueError, subprocess.CalledProcessError):
            return {}

    def load(self, step: Step) -> Records:
        try:
            records = json.loads((self.logs / f"{step.name}.passed").read_text())
            return {key: (tree, Result(*fields)) for key, (tree, fields) in records.items()}
        except (OSError, ValueError, TypeError, AttributeError):
            return {}

    def save(self, step: Step, records: Records) -> None:
        (self.logs / f"{step.name}.passed").write_text(json.dumps(records, default=sorted))

    def take(self, step: Step, keys: dict[str, str], trees: Trees) -> dict[str, Result]:
        """Returns the passes that hold. It forgets those of the other tests, which may fail now."""
        records, kept = self.load(step), {}
        for name, key in keys.items():
            record = records.pop(key, None)
            if record and (trees == "any" or (trees == "this" and record[0] == self.tree)):
                records[key], kept[name] = record, record[1]  # the newest records come last
        self.save(step, dict(list(records.items())[-VERSIONS_MAX * len(keys):]))
        return kept

    def add(self, step: Step, keys: dict[str, str], results: dict[str, Result]) -> None:
        if self.tree != tree_state(self.top):
            self.tree = None  # from now on, the built programs may belong to either tree
        # The times also show a change that was undone during this step or one of its builds.
        if self.times and self.times != Inputs(self.top).times():
            self.times = None
        if (tree := self.tree) and keys and self.times:
            passed = {keys[name]: (tree, result) for name, result in results.items()
                      if name in keys and not result.failed}
            self.save(step, self.load(step) | passed)
