"""The reference of the HTTP API as Markdown, generated from build/openapi.json."""

import json
import pathlib
import textwrap
from collections.abc import Iterator
from typing import Any

OPENAPI = pathlib.Path(__file__).resolve().parents[2] / "build/openapi.json"
COLUMNS = 120
WORDS = {"string": "text", "boolean": "true or false"}
# The page itself explains these.
COMMON = {"document", "now"}
COMMON_OF_EVENTS = {"event", "number", "at", "skipped"}

Json = dict[str, Any]


def name_of(reference: str) -> str:
    """The component of "#/components/schemas/NAME", also if the reference is to a part of it."""
    return reference.split("/")[3]


def kinds(schema: Json) -> list[str]:
    """What a value can be, each in words or as a link to its type."""
    if "$ref" in schema:
        name = name_of(schema["$ref"])
        return [f"[{name}](#{name.lower()})"]
    if "oneOf" in schema:
        return [kind for each in schema["oneOf"] for kind in kinds(each)]
    if "const" in schema:
        return [f'"{schema["const"]}"']
    if "enum" in schema:
        return [", ".join(f'"{value}"' for value in schema["enum"])]
    types = schema.get("type", "object")
    words = {**WORDS, "array": kind_of_list(schema)}
    return [words.get(each, each) for each in ([types] if isinstance(types, str) else types)]


def kind_of_list(schema: Json) -> str:
    items = schema.get("items")
    if not isinstance(items, dict) or "properties" in items:
        return "list"  # its members are described below it
    kind = kinds(items)[0]
    return f"list of {kind}" if "$ref" in items else f"list of {kind}s"


def limits(schema: Json) -> str:
    """The range and default of a parameter."""
    low, high = schema.get("minimum"), schema.get("maximum")
    unit = ""
    if "maxLength" in schema:
        low, high, unit = schema["minLength"], schema["maxLength"], " bytes"
    size = f"{low}{unit}" if low == high else f"{low} to {high}{unit}"
    parts = [" or ".join(kinds(schema))]
    if high is not None and high < 2**53:
        parts.append(size)
    if "default" in schema:
        parts.append(f"default {schema['default']}")
    return ", ".join(parts)


def item(name: str, kind: str, schema: Json, depth: int = 0) -> str:
    """One entry of a list, wrapped."""
    indent = "  " * depth
    text = " ".join(f"- `{name}` ({kind}): {schema.get('description', '')}".split())
    return textwrap.fill(
        text.removesuffix(":"),
        COLUMNS,
        initial_indent=indent,
        subsequent_indent=indent + "  ",
        break_long_words=False,
        break_on_hyphens=False,
    )


def members(schema: Json, left_out: set[str], depth: int = 0) -> Iterator[str]:
    """All members of an object, or of the objects in a list, with their own members below them."""
    items = schema.get("items")
    properties = (items if isinstance(items, dict) else schema).get("properties", {})
    for name, value in properties.items():
        if name not in left_out:
            yield item(name, " or ".join(kinds(value)), value, depth)
            yield from members(value, set(), depth + 1)


def paragraph(*sentences: str) -> str:
    text = " ".join(filter(None, sentences))
    return textwrap.fill(text, COLUMNS, break_long_words=False, break_on_hyphens=False)


def body_of(operation: Json) -> Json:
    content = operation.get("requestBody", {}).get("content", {})
    schema: Json = content.get("application/json", {}).get("schema", {})
    return schema


def inputs(operation: Json) -> Iterator[str]:
    for parameter in operation.get("parameters", []):
        kind = f"{parameter['in']}, {limits(parameter['schema'])}"
        yield item(parameter["name"], kind, parameter)
    body = body_of(operation)
    for name, value in body.get("properties", {}).items():
        need = "" if name in body["required"] else ", optional"
        yield item(name, f"body, {limits(value)}{need}", value)


def request(method: str, path: str, operation: Json) -> Iterator[str]:
    yield f"### {method.upper()} {path}\n"
    content = operation["responses"]["200"].get("content", {})
    schema = next(iter(content.values()))["schema"]
    answer = f"Answer: {kinds(schema)[0]}." if "$ref" in schema else ""
    role = f"Role: {operation['x-role']}."
    yield paragraph(operation["summary"], operation.get("description", "")) + "\n"
    yield paragraph(role, answer) + "\n"
    lines = list(inputs(operation))
    if lines:
        yield "\n".join(lines) + "\n"
    lines = list(members(schema, COMMON))
    if lines:
        yield "Answer:\n\n" + "\n".join(lines) + "\n"


def schema_section(name: str, schema: Json) -> Iterator[str]:
    yield f"### {name}\n"
    if "description" in schema:
        yield paragraph(schema["description"]) + "\n"
    left_out = COMMON_OF_EVENTS if name.startswith("Event_") else COMMON
    lines = list(members(schema, left_out))
    yield "\n".join(lines or [paragraph("Form:", " or ".join(kinds(schema)) + ".")]) + "\n"


def markdown() -> str:
    description = json.loads(OPENAPI.read_text(encoding="utf-8"))
    sections = ["## Requests\n"]
    for path, operations in description["paths"].items():
        for method, operation in operations.items():
            sections += request(method, path, operation)
    sections.append("## Documents and types\n")
    for name, schema in description["components"]["schemas"].items():
        sections += schema_section(name, schema)
    return "\n" + "\n".join(sections) + "\n"
