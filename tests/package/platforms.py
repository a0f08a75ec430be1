"""Tests the packages for Kubernetes, StartOS and Umbrel with the programs of these platforms, as
far as that needs no cluster and no server. Called by tests/package/run.

helm, kubectl, kube-apiserver and etcd are in conda-forge: kubernetes-helm, kubernetes-client,
kubernetes-server and etcd. The SDK of StartOS comes from npm.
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
              "see tests/package/platforms.py")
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


def umbrel(check: Check, shoal: pathlib.Path, folder: pathlib.Path) -> None:
    compose = (PACKAGING / "umbrel/shoal/docker-compose.yml").read_text()
    script = re.findall(r"^      - \|\n((?:        .*\n)+)", compose, re.MULTILINE)[0]
    user = re.findall(r"^defaultUsername: (.*)",
                      (PACKAGING / "umbrel/shoal/umbrel-app.yml").read_text(), re.MULTILINE)[0]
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
    wanted = (PACKAGING / "umbrel/shoal/docker-compose.yml").read_text()
    for old, new in (("shoal_node_1", "shoal-bitcoincash_node_1"), ("3358", "3360"),
                     ("8437", "8438"), ("APP_BITCOIN_", "APP_BITCOIN_CASH_NODE_")):
        wanted = wanted.replace(old, new)
    app = PACKAGING / "umbrel/shoal-bitcoincash"
    compose, manifest = ((app / name).read_text() for name in ("docker-compose.yml",
                                                               "umbrel-app.yml"))
    check("the app for Bitcoin Cash differs only in name, ports and daemon", compose == wanted,
          compose)
    check("and needs no Bitcoin node", "dependencies:\n  - bitcoin-cash-node\nrepo:" in manifest,
          manifest)


def key_files(check: Check, folder: pathlib.Path) -> None:
    """Runs the chart's init container on one volume, before and after a change of the values."""
    chart = (PACKAGING / "helm/templates/node.yaml").read_text()
    script = re.findall(r"^            - \|\n((?:              .*\n)+)", chart, re.MULTILINE)[0]
    data = folder / "key-files"
    data.mkdir()
    for name, certificate in (("miners-v2.key", "c"), ("authority.key", "")):
        run("sh", "-ec", script.replace("/var/lib/shoal", "."), cwd=data,
            env={**os.environ, "KEY": "k", "KEY_FILE": name, "CERTIFICATE": certificate})
        files = sorted(path.name for path in data.iterdir())
        check(f"a pod with {name} has a certificate only if the values have one",
              name in files and ("miners-v2.cert" in files) == bool(certificate), files)


def render(folder: pathlib.Path, values: object) -> subprocess.CompletedProcess[str]:
    path = folder / "values.json"
    path.write_text(json.dumps(values))
    return run("helm", "template", "shoal", PACKAGING / "helm", "--set", "pool=x", "--values", path)


def helm(check: Check, folder: pathlib.Path) -> None:
    said = run("helm", "lint", "--strict", "--set", "pool=x", PACKAGING / "helm")
    check("helm lint finds nothing", said.returncode == 0, said.stdout)
    said = render(folder, {"config": {"A": 1000000, "B": 0.25, "C": "x y"}})
    check("the chart keeps numbers as they are written",
          'A: "1000000"\n  B: "0.25"\n  C: "x y"' in said.stdout, said.stdout)
    said = render(folder, {"replicas": 2, "authorityKey": "k", "config": {"SHOAL_FIRST_NODE": 1}})
    check("it refuses several first nodes", said.returncode != 0 and "SHOAL_SEED" in said.stdout,
          said.stdout)
    said = render(folder, {"replicas": 2})
    check("it refuses replicas with different keys for Stratum V2",
          said.returncode != 0 and "authorityKey" in said.stdout, said.stdout)
    said = render(folder, {"replicas": 2, "serverKey": "k", "certificate": "c"})
    check("it gives replicas a certificate instead of the authority key",
          'CERTIFICATE: "c"' in said.stdout and "authority.key" not in said.stdout, said.stdout)
    said = render(folder, {"certificate": "c"})
    check("it refuses a certificate without its server key",
          said.returncode != 0 and "serverKey" in said.stdout, said.stdout)


def helm_replicas(check: Check, folder: pathlib.Path) -> None:
    def site(**config: str) -> str:
        return render(folder, {"replicas": 3, "authorityKey": "k", "config": config}).stdout

    alone, seeded = site(), site(SHOAL_SEED="a,b")
    check("replicas are seeds for each other, beside the operator's",
          'SEED: "shoal-peers:8400"' in alone and 'SEED: "shoal-peers:8400,a,b"' in seeded, seeded)
    check("they have names, avoid each other, and leave one by one",
          all(word in alone for word in ("NODE_NAME", "podAntiAffinity", "DisruptionBudget")),
          alone)
    single = render(folder, {"replicas": 1}).stdout
    check("a single one has no name, which would silence alarms",
          "StatefulSet" in single and "NODE_NAME" not in single, single)
    sums = re.findall(r"checksum/settings: \w+", alone + seeded + site())
    check("only changed settings restart them", sums[0] == sums[2] != sums[1], sums)
    said = site(SHOAL_NODE_NAME="a", SHOAL_NOTIFY="owners http://127.0.0.1")
    check("values that earlier charts accepted still render", "kind: StatefulSet" in said, said)


def helm_upgrade(check: Check, folder: pathlib.Path, kubectl: list[str], port: str) -> None:
    """The manifest has the immutable fields of earlier charts."""
    def upgrade(chart: pathlib.Path, replicas: int) -> subprocess.CompletedProcess[str]:
        return run("helm", "upgrade", "--install", "shoal", chart, "--kubeconfig=/dev/null",
                   f"--kube-apiserver=https://{port}", "--kube-token=test", "--namespace=default",
                   f"--kube-ca-file={folder}/certs/apiserver.crt",
                   f"--set=pool=x,authorityKey=k,replicas={replicas}",
                   env={"PATH": os.environ["PATH"], "HOME": str(folder)})

    old, new = folder / "old-chart", PACKAGING / "helm"
    (old / "templates").mkdir(parents=True)
    shutil.copy(new / "Chart.yaml", old)
    shutil.copy(PACKAGING / "kubernetes/statefulset.yaml", old / "templates")
    said = [upgrade(old, 1), upgrade(new, 1), upgrade(new, 3)]
    check("helm upgrades an earlier installation, and says how it gets replicas",
          [one.returncode for one in said] == [0, 0, 1] and "=orphan" in said[2].stdout, said)
    run(*kubectl, "delete", "statefulset", "shoal")  # "orphan" would wait for a controller
    said = [upgrade(new, 1), upgrade(new, 3)]
    check("a new StatefulSet grows to three replicas", not any(one.returncode for one in said),
          said)


def api_server(check: Check, folder: pathlib.Path) -> None:
    store, peers, port = (f"127.0.0.1:{free_port()}" for _ in range(3))
    key, tokens = folder / "accounts.key", folder / "tokens"
    run("openssl", "genrsa", "-out", key, "2048")
    tokens.write_text("test,admin,1,system:masters\n")
    kubectl = ["kubectl", f"--server=https://{port}", "--token=test", "--kubeconfig=/dev/null",
               f"--certificate-authority={folder}/certs/apiserver.crt",
               f"--cache-dir={folder}/cache"]
    replicas = {"replicas": 2, "authorityKey": "k", "config": {"SHOAL_FIRST_NODE": 0}}
    objects = {"the manifest": (PACKAGING / "kubernetes/statefulset.yaml").read_text(),
               "the chart": render(folder, {}).stdout,
               "the chart with two replicas": render(folder, replicas).stdout}
    with running("etcd", f"--data-dir={folder}/etcd", f"--listen-client-urls=http://{store}",
                 f"--advertise-client-urls=http://{store}", f"--listen-peer-urls=http://{peers}"), \
         running("kube-apiserver", f"--etcd-servers=http://{store}", f"--cert-dir={folder}/certs",
                 "--bind-address=127.0.0.1", f"--secure-port={port.partition(':')[2]}",
                 "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none",
                 "--service-cluster-ip-range=10.96.0.0/24", f"--token-auth-file={tokens}",
                 "--service-account-issuer=test", f"--service-account-key-file={key}",
                 f"--service-account-signing-key-file={key}") as server:
        label = ["label", "namespace", "default", "pod-security.kubernetes.io/warn=restricted"]
        is_up = wait_for(server, lambda: run(*kubectl, *label).returncode == 0)
        for name, text in objects.items():
            said = run(*kubectl, "apply", "--dry-run=server", "--validate=strict",
                       "--warnings-as-errors", "-f", "-", input=text)
            check(f"the API server accepts {name}", is_up and said.returncode == 0, said.stdout)
        helm_upgrade(check, folder, kubectl, port)


def start_os(check: Check, folder: pathlib.Path) -> None:
    package = folder / "start9"
    shutil.copytree(PACKAGING / "start9", package, ignore=shutil.ignore_patterns("node_modules"))
    run("npm", "install", "--ignore-scripts", "--no-audit", cwd=package)
    said = run("make", "javascript/index.js", cwd=package)
    if not check("the package for StartOS passes tsc and the SDK's linter, and is bundled",
                 said.returncode == 0, said.stdout):
        return
    # As "start-cli s9pk pack" reads it (start-technologies, s9pk/v2/pack.rs).
    manifest = json.loads(run("node", "-p", "JSON.stringify(require('./javascript').manifest)",
                              cwd=package).stdout)
    icons = [one["metadata"]["icon"] for one in manifest["dependencies"].values()]
    missing = [name for name in ["instructions.md", *icons] if not (package / name).is_file()]
    check("it has the files that start-cli packs", not missing and (package / "assets").is_dir(),
          missing)
    run("node_modules/.bin/ncc", "build", "startos/interfaces.ts", "-o", "interfaces", cwd=package)
    said = run("node", "-e", MINERS_ADDRESS, cwd=package)
    check("miners are told the port that StartOS has assigned",
          said.stdout == "192.168.1.20:50123\n", said.stdout)


def test(check: Check, shoal: pathlib.Path, folder: pathlib.Path) -> None:
    folder.mkdir()
    second_pod(check, shoal, folder)
    umbrel(check, shoal, folder)
    umbrel_for_cash(check)
    key_files(check, folder)
    if has("helm"):
        helm(check, folder)
        helm_replicas(check, folder)
    if has("helm", "kubectl", "kube-apiserver", "etcd", "openssl"):
        api_server(check, folder)
    if has("npm", "make"):
        start_os(check, folder)
