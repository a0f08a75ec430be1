"""Rules for the places where a node is hosted: below a path of a proxy, and on the platforms of
node/packaging. tests/package tests the packages with the platforms' own programs."""

import re
from collections.abc import Iterator
from typing import NamedTuple

from tree import Finding, Rule, Tree, line_of

WEB = "node/web/"
ABSOLUTE = re.compile(
    r"""\b(?:src|href)(?:=|: | = )["'`]/|\burl\(["']?/|["'`]/[a-z][\w-]*(?:/|\.\w)"""
    r"""|\b(?:fetch|import|EventSource|assign|replace)\(["'`]/(?!["'`],)"""
)


class Need(NamedTuple):
    path: str  # in node/packaging
    pattern: str
    sample: str  # a text that meets it
    reason: str


def line(path: str, text: str, reason: str) -> Need:
    return Need(path, re.escape(text), text, reason)


KUBERNETES = [
    ("fsGroupChangePolicy: OnRootMismatch", "the kubelet would give the group access to the keys"),
    ("enableServiceLinks: false", "Kubernetes would set variables such as SHOAL_PORT"),
    ("publishNotReadyAddresses: true # the dashboard", "it would be gone when it is needed"),
    ("port: 8400, protocol: UDP", "no Service would have the port for peers"),
    ("SHOAL_STRATUM_ADDRESS:", "miners would be told the dashboard's host"),
    ("statefulset.kubernetes.io/pod-name:", "a session is valid at one pod only"),
    ("SHOAL_HTTP_PLAIN:", "an ingress in 100.64.0.0/10 would be refused"),
]
UMBREL = "umbrel/shoal-bitcoin/docker-compose.yml"
LOGGING = "logging: {driver: json-file, options: {max-size: "
NEEDS = [
    *(line(path, LOGGING, "Docker and podman limit a log with this driver")
      for path in ("compose.yaml", "home/compose.yaml", UMBREL)),
    *(line(path, *need) for need in KUBERNETES
      for path in ("kubernetes/statefulset.yaml", "helm/templates/node.yaml")),
    line("helm/templates/config.yaml", "toJson $value", "1000000 would become 1e+06"),
    line("helm/templates/config.yaml", "gt (int .Values.replicas) 1", "pods would mine apart"),
    line("helm/templates/node.yaml", "podManagementPolicy: Parallel", "pod 0 would lack a peer"),
    line(UMBREL, 'WHITELIST: "/api/client/*,/api/pool,/api/network"', "tools would get a login"),
    line(UMBREL, "shoal account add admin", "the password that Umbrel shows must sign in"),
    line(UMBREL, "SHOAL_STRATUM_ADDRESS:", "miners would be told the container's address"),
    line("start9/startos/main.ts", "mountDependency<BitcoinManifest>", "tsc must check the volume"),
    line("start9/startos/main.ts", "volumes: ['public'] }", "bitcoind's volume main has wallets"),
    line("start9/startos/main.ts", "SHOAL_STRATUM_ADDRESS:", "StartOS may assign another port"),
    line("start9/startos/manifest/index.ts", "icon: 'assets/bitcoin.svg'", "start-cli opens it"),
    line("start9/assets/bitcoin.svg", "<svg", "start-cli packs this folder"),
    Need("sandbox.conf", r"(?s)\A(?!.*ProcSubset=pid).", "\n", "the node reads /proc/sys/net"),
    *(Need(f"{folder}/README.md", r"has (not )?run", "has run", "say if it has run on its platform")
      for folder in ("helm", "kubernetes", "start9", "umbrel")),
]


def check_addresses(tree: Tree) -> Iterator[Finding]:
    for path in tree.paths(".html", ".js", ".css"):
        text = tree.texts[path]
        for match in ABSOLUTE.finditer(text) if path.startswith(WEB) else ():
            yield Finding(path, line_of(text, match.start()),
                          "an absolute address fails below a path: remove the first slash")
        if path.startswith(WEB) and path.endswith(".html") and 'src="theme.js"' in text:
            yield Finding(path, 1, 'only "?theme.js" loads if the path lacks its trailing slash')


def check_packages(tree: Tree) -> Iterator[Finding]:
    for need in NEEDS:
        path = f"node/packaging/{need.path}"
        if not re.search(need.pattern, tree.texts.get(path, "")):
            yield Finding(path, 1, f"must match {need.pattern}: {need.reason}")


def packages_without(missing: Need | None) -> dict[str, str]:
    texts: dict[str, str] = {}
    for need in NEEDS:
        path = f"node/packaging/{need.path}"
        texts[path] = texts.get(path, "") + ("" if need is missing else need.sample)
    return texts


RULES = [
    Rule(
        "pages have relative addresses",
        check_addresses,
        refused=[
            {WEB + "a.html": '<a href="/">'},
            {WEB + "a.html": '<script src="/a.js">'},
            {WEB + "a.html": '<script src="theme.js">'},
            {WEB + "a.css": "background: url(/a.svg)"},
            {WEB + "a.js": "const BASE = '/api/v1/';"},
            {WEB + "a.js": "fetch(`/${path}`)"},
            {WEB + "a.js": "make('a', { href: '/metrics' })"},
        ],
        accepted=[
            {WEB + "a.html": '<a href="#/miners"><a href="./"><img src="a.svg">'},
            {WEB + "a.js": "fetch(`api/v1/${path}`); text.split('/'); text.replace('/', '-')"},
        ],
    ),
    Rule(
        "packages have what their platforms need",
        check_packages,
        refused=[packages_without(need) for need in NEEDS],
        accepted=[packages_without(None)],
    ),
]
