"""The C23 spelling of each construct that has several, and the results that no cast may drop."""

import re
from collections.abc import Iterator

from tree import LITERALS, Finding, Rule, Tree, blank, line_of

# The initialiser of an array without a size must keep its element.
UNSIZED = re.compile(r"\[\](?:\[[^]]*\])*\s*[=)]\s*\{")
OUTDATED = {
    r"\bNULL\b": "write nullptr",
    r"\{\s*(0|\{\})\s*\}": "write {}, which also clears a whole union",
    r"\(void\) ?\w+ *[;,]": "leave the parameter without a name, or use [[maybe_unused]]",
    r"<std(bool|align|noreturn)\.h>": "C23 needs no such header",
    r"\b(_Static_assert|_Align(as|of)|_Thread_local|_Noreturn|__typeof__)\b":
        "write static_assert, alignas, alignof, thread_local, [[noreturn]] or typeof",
}
NO_DISCARD = re.compile(r"(?:\benum found|\[\[nodiscard\]\][\w ]*?)\s+(?:\(\*)?(\w+)\)?\(")
DROPPED = re.compile(r"\(void\)\s*(?:\w+(?:\.|->))*(\w+)\(")


def check_spelling(tree: Tree) -> Iterator[Finding]:
    for path in tree.paths(".c", ".h"):
        # Unlike Tree.code, this keeps the macros.
        code = LITERALS.sub(lambda match: blank(match[0]), tree.texts[path])
        unsized = {match.end() - 1 for match in UNSIZED.finditer(code)}
        for pattern, advice in OUTDATED.items():
            for match in re.finditer(pattern, code):
                if match.start() not in unsized:
                    yield Finding(path, line_of(code, match.start()), f"{match[0]}: {advice}")


def check_results(tree: Tree) -> Iterator[Finding]:
    """The compiler accepts a cast to void as a use of a [[nodiscard]] result."""
    declared = {path: set(NO_DISCARD.findall(code)) for path, code in tree.code()}
    public = {name for path in tree.paths(".h") for name in declared[path]}
    for path, code in tree.code():
        for match in DROPPED.finditer(code):
            if match[1] in public or match[1] in declared[path]:
                message = f"the result of {match[1]}() must be used"
                yield Finding(path, line_of(code, match.start()), message)


RULES = [
    Rule(
        "one spelling",
        check_spelling,
        refused=[{"tests/a.c": text} for text in [
            "void *a = NULL;", "#define A(b) c(b, NULL)", "int a[2] = {0};", "a = (struct b){{}};",
            "struct a b[] = {{0}};", "(void)a;", "(void)a, (void)b;", "#include <stdbool.h>",
            '_Static_assert(1, "a");', "__typeof__(a) b;"]],
        accepted=[{"node/a.c": text} for text in [
            'a("NULL {0}", nullptr, B_NULL);', "int a[] = {0}, b[2] = {}, c[2] = {0, 1};",
            "a((const uint8_t[]){0});", "struct a b[] = {{}};", "(void)close(a);", "int a(void);"]],
    ),
    Rule(
        "results are used",
        check_results,
        refused=[
            {"node/a.h": "enum found a_read(int b);", "dht/b.c": "(void)a_read(1);"},
            {"node/a.h": "enum found (*get)(int b);", "dht/b.c": "(void)c->d.get(1);"},
            {"node/a.c": "static enum found b(void) {} (void)b();"},
            {"node/a.c": "[[nodiscard]] static bool b(void) {} (void)b();"},
        ],
        accepted=[
            {"node/a.h": "enum found a_read(int b);", "dht/b.c": "(void)c(a_read(1));"},
            {"node/a.c": "static enum found b(void) {}", "node/c.c": "(void)b();"},
        ],
    ),
]
