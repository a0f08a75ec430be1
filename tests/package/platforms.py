"""Tests the packages for Kubernetes, StartOS and Umbrel, as far as that needs no cluster and no
server. Called by tests/package/run; tests/package/chart tests the Helm chart.

The SDK of StartOS comes from npm.
"""

import contextlib
import json
import os
import pathlib
import re
import shutil
import socket
import subprocess
import textwrap
import time
import urllib.request
from collections.abc import Callable, Iterator
from typing import Any

PACKAGING = pathlib.Path(__file__).resolve().parents[2] / "node/packaging"
WAIT_S = 120
ANCHOR = "00" * 72 + "ffff7f2000000000"
OFFLINE = {"SHOAL_UPNP": "0", "SHOAL_RENDEZVOUS": "0", "SHOAL_PEER_LISTEN": "",
           "SHOAL_DAEMON": "http://127.0.0.1:1"}
# Plays StartOS after another service has taken the preferred port; types: osBindings of the SDK.
MINERS_ADDRESS = """
const port = 50123;
const at = (hostname, gateway) =>
    ({ hostname, port, ssl: false, public: false, metadata: { kind: 'ipv4', gateway } });
const available = [at('127.0.0.1', 'lo'), at('10.0.3.1', 'lxcbr0'), at('192.168.1.20', 'eth0')];
const host = { bindings: { 3358: {
    net: { assignedPort: port, assignedSslPort: null },
    addresses: { enabled: [], disabled: [], available },
    interfaces: { miners: { addressInfo: { hostId: 'miners', internalPort: 3358 } } } } } };
require('./interfaces').minersAddress({ getHostInfo: async () => host, isInContext: true,
                                        onLeaveContext() {} }).then(console.log);
"""
# Prints those of its arguments that satisfy the package's dependency on bitcoind.
ACCEPTED_VERSIONS = """
const { ExtendedVersion, VersionRange } = require('@start9labs/start-sdk');
const accepted = ({ versionRange }) => process.argv.slice(1).filter(
    (one) => ExtendedVersion.parse(one).satisfies(VersionRange.parse(versionRange)));
require('./init').setDependencies({
    setDependencies: async ({ dependencies }) => console.log(...accepted(dependencies[0])) });
"""
# The releases of bitcoin-core-startos before and with its volume "public".
WITHOUT_PUBLIC = ["28.4:41", "29.4:9", "29.5:3", "30.4:3", "31.2:3"]
WITH_PUBLIC = ["28.4:42", "29.5:4", "30.4:4", "31.2:4", "32.2:0"]

Check = Callable[[str, bool, object], bool]
Word = str | pathlib.Path


def run(*command: Word, **options: Any) -> subprocess.CompletedProcess[str]:
    options = {"input": "", **options}
    return subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                          check=False, timeout=900, **options)


def has(*tools: str) -> bool:
    missing = [tool for tool in tools if not shutil.which(tool)]
    if missing:
        print(f"skipped: the checks with {' '.join(missing)}: not installed; "
              "see docs/development/testing.md")
    return not missing


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as server:
        return int(server.getsockname()[1])


@contextlib.contextmanager
def running(*command: Word, **options: Any) -> Iterator[subprocess.Popen[bytes]]:
    with subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL,
                          stderr=subprocess.DEVNULL, **options) as process:
        try:
            yield process
        finally:
            process.kill()


def wait_for(process: subprocess.Popen[bytes], condition: Callable[[], bool]) -> bool:
    end = time.monotonic() + WAIT_S
    while process.poll() is None and time.monotonic() < end:
        if condition():
            return True
        time.sleep(0.2)
    return False


def status_of(port: int, path: str, body: object = None) -> int:
    """0 for a refusal or no answer."""
    data = None if body is None else json.dumps(body).encode()
    request = urllib.request.Request(f"http://127.0.0.1:{port}{path}", data,
                                     {"Content-Type": "application/json"})
    try:
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request) as answer:
            return int(answer.status)
    except OSError:
        return 0


def node_environment(shoal: pathlib.Path, data: pathlib.Path, port: int) -> dict[str, str]:
    """For a first node on loopback, with a new pool."""
    data.mkdir()
    pool = data.with_suffix(".pool")
    run(shoal, "pool", "new", "--name", "test", "--chain", "regtest", "--easiest-bits", "207fffff",
        "--anchor-header", ANCHOR, pool)
    return {**OFFLINE, "PATH": f"{shoal.parent}:{os.environ['PATH']}", "SHOAL_DATA": str(data),
            "SHOAL_POOL": str(pool), "SHOAL_FIRST_NODE": "1",
            "SHOAL_HTTP_LISTEN": f"127.0.0.1:{port}",
            "SHOAL_STRATUM_LISTEN": f"127.0.0.1:{free_port()}"}


def second_pod(check: Check, shoal: pathlib.Path, folder: pathlib.Path) -> None:
    """With fsGroup, a mount adds these modes (kubernetes, pkg/volume/volume_linux.go)."""
    port, data = free_port(), folder / "volume"
    env = {**node_environment(shoal, data, port), "SHOAL_PEER_LISTEN": f"127.0.0.1:{free_port()}"}
    run(shoal, "account", "add", "ada", "--role", "admin", env=env, input="a long enough password")
    for name in ("the first pod starts", "the next pod starts on the files of the first"):
        with running(shoal, "node", env=env) as node:
            check(name, wait_for(node, lambda: status_of(port, "/livez") == 200), node.poll())
        for path in [data, *data.rglob("*")]:
            path.chmod(path.stat().st_mode | (0o2770 if path.is_dir() else 0o660))


def field(file: pathlib.Path, name: str) -> str:
    """The value of the first YAML key with this name, or an empty text."""
    match = re.search(rf"^ *{name}: (\S+)", file.read_text(), re.MULTILINE)
    return match[1] if match else ""


def umbrel_store(check: Check) -> None:
    """The rules are those of .agents/skills/umbrel-package-app in getumbrel/umbrel-apps."""
    store = field(PACKAGING / "umbrel/umbrel-app-store.yml", "id")
    for manifest in sorted(PACKAGING.glob("umbrel/*/umbrel-app.yml")):
        app, name = manifest.parent, field(manifest, "id")
        check(f"{app.name} has its folder's name as id, and the store's id in front",
              name == app.name and name.startswith(f"{store}-"), name)
        host = field(app / "docker-compose.yml", "APP_HOST")
        check("Umbrel's proxy finds its container", host == f"{name}_node_1", host)
        check("its data can move to another disk", field(manifest, "dataRoot") == "data", "")
        icon = field(manifest, "icon").partition("/raw/HEAD/")[2]
        check("its icon is a file of the repository", (PACKAGING.parents[1] / icon).is_file(), icon)


def umbrel(check: Check, shoal: pathlib.Path, folder: pathlib.Path) -> None:
    compose = (PACKAGING / "umbrel/shoal-bitcoin/docker-compose.yml").read_text()
    script = re.findall(r"^      - \|\n((?:        .*\n)+)", compose, re.MULTILINE)[0]
    user = field(PACKAGING / "umbrel/shoal-bitcoin/umbrel-app.yml", "defaultUsername")
    port, password = free_port(), "5e" * 32
    env = {**node_environment(shoal, folder / "umbrel", port), "SHOAL_SETUP_CODE": password}
    for start in ("first", "second"):
        with running("sh", "-ec", textwrap.dedent(script).replace("$$", "$"), env=env) as node:
            wait_for(node, lambda: status_of(port, "/livez") == 200)
            status = status_of(port, "/api/v1/session", {"name": user, "password": password})
            check(f"the password that Umbrel shows signs in at the {start} start", status == 200,
                  status)


def umbrel_for_cash(check: Check) -> None:
    """The variables are those of bitcoin-cash-node/exports.sh in getumbrel/umbrel-apps."""
    wanted = (PACKAGING / "umbrel/shoal-bitcoin/docker-compose.yml").read_text()
    for old, new in (("shoal-bitcoin_node_1", "shoal-bitcoincash_node_1"), ("3358", "3360"),
                     ("8437", "8438"), ("APP_BITCOIN_", "APP_BITCOIN_CASH_NODE_")):
        wanted = wanted.replace(old, new)
    app = PACKAGING / "umbrel/shoal-bitcoincash"
    compose, manifest = ((app / name).read_text() for name in ("docker-compose.yml",
                                                               "umbrel-app.yml"))
    check("the app for Bitcoin Cash differs only in name, ports and daemon", compose == wanted,
          compose)
    check("and needs no Bitcoin node", "dependencies:\n  - bitcoin-cash-node\nrepo:" in manifest,
          manifest)


def start_os(check: Check, folder: pathlib.Path) -> None:
    package = folder / "start9"
    shutil.copytree(PACKAGING / "start9", package, ignore=shutil.ignore_patterns("node_modules"))
    run("npm", "install", "--ignore-scripts", "--no-audit", cwd=package)
    said = run("make", "javascript/index.js", cwd=package)
    if not check("the package for StartOS passes tsc and the SDK's linter, and is bundled",
                 said.returncode == 0, said.stdout):
        return
    node = ["node", "--no-deprecation"]  # the SDK's libraries load punycode
    # As "start-cli s9pk pack" reads it (start-technologies, s9pk/v2/pack.rs).
    manifest = json.loads(run(*node, "-p", "JSON.stringify(require('./javascript').manifest)",
                              cwd=package).stdout)
    icons = [one["metadata"]["icon"] for one in manifest["dependencies"].values()]
    missing = [name for name in ["instructions.md", *icons] if not (package / name).is_file()]
    check("it has the files that start-cli packs", not missing and (package / "assets").is_dir(),
          missing)
    run("node_modules/.bin/ncc", "build", "startos/interfaces.ts", "-o", "interfaces", cwd=package)
    said = run(*node, "-e", MINERS_ADDRESS, cwd=package)
    check("miners are told the port that StartOS has assigned",
          said.stdout == "192.168.1.20:50123\n", said.stdout)
    run("node_modules/.bin/ncc", "build", "startos/init.ts", "-o", "init", cwd=package)
    said = run(*node, "-e", ACCEPTED_VERSIONS, *WITHOUT_PUBLIC, *WITH_PUBLIC, cwd=package)
    check("it needs a bitcoind that offers its cookie apart from the wallets",
          said.stdout.split() == WITH_PUBLIC, said.stdout)


def test(check: Check, shoal: pathlib.Path, folder: pathlib.Path) -> None:
    folder.mkdir()
    second_pod(check, shoal, folder)
    umbrel(check, shoal, folder)
    umbrel_for_cash(check)
    umbrel_store(check)
    if has("npm", "make"):
        start_os(check, folder)
