"""The parts of the documentation that follow from the program."""

import re
from collections.abc import Callable, Iterator

import api_reference
import devices
import metrics
import problems

PART = re.compile(r"<!-- (?P<name>\w+): begin -->\n(?P<old>.*?)<!-- (?P=name): end -->", re.DOTALL)

Help = Callable[..., str]


def configuration(help_of: Help) -> str:
    """The keys, as `shoal help config` describes them after its introduction."""
    text = help_of("config")
    return f"```text\n{text[text.index('  --') :]}```\n"


def api(_help_of: Help) -> str:
    """The reference of the HTTP API, from its published description."""
    return api_reference.markdown()


PARTS: dict[str, Callable[[Help], str]] = {
    "configuration": configuration,
    "api": api,
    "devices": lambda _help_of: devices.markdown(),
    "metrics": lambda _help_of: metrics.of_node(),
    "problems": lambda _help_of: problems.markdown(),
    "worker_metrics": lambda _help_of: metrics.of_workers(),
}


def generated(text: str, help_of: Help) -> Iterator[tuple[str, str, str]]:
    """Name, old and new text of each generated part."""
    for match in PART.finditer(text):
        if match["name"] in PARTS:
            yield match["name"], match["old"], PARTS[match["name"]](help_of)


def renewed(text: str, help_of: Help) -> str:
    for name, old, new in generated(text, help_of):
        begin = f"<!-- {name}: begin -->\n"
        text = text.replace(begin + old, begin + new)
    return text
