"""The tables of metrics, from the texts that a node serves."""

import functools
import os
import pathlib
import re
import socket
import subprocess
import tempfile
import time
import urllib.request

SHOAL = pathlib.Path(__file__).resolve().parents[2] / "build/bin/shoal"
START_S_MAX = 60
# Any header with valid work will do: this is the first block of Bitcoin's regtest.
ANCHOR = (
    "0100000000000000000000000000000000000000000000000000000000000000000000003ba3edfd7a7b12b27ac7"
    "2c3e67768f617fc81bc3888a51323a9fb8aa4b1e5e4adae5494dffff7f2002000000"
)
# With an auxiliary chain, so that the node has all metrics.
POOL = ["--name=docs", "--chain=devchain-scrypt", "--aux-chain=devchain-aux", "--anchor-height=0",
        f"--anchor-header={ANCHOR}"]
METRIC = re.compile(
    r"^# HELP (?P<name>\w+) (?P<help>.*)\n# TYPE \w+ (?P<kind>\w+)\n"
    r"(?:\w+\{(?P<labels>.*)\})?",
    re.MULTILINE,
)
LABEL = re.compile(r'\b(?!le=)(\w+)="')
OWN_ROWS = "shoal_aux_template_"  # they name another unit, and the next text refers to their block


def scrape(node: "subprocess.Popen[bytes]", url: str) -> str:
    """Waits until the node listens, and has an alert that shows the labels of shoal_alert."""
    direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    deadline = time.monotonic() + START_S_MAX
    while True:
        try:
            with direct.open(url, timeout=START_S_MAX) as answer:
                text = str(answer.read().decode())
            if "TYPE shoal_alert " in text and "\nshoal_alert{" not in text:
                raise TimeoutError("the node has no alert")
            return text
        except OSError:
            if node.poll() is not None or time.monotonic() > deadline:
                raise
            time.sleep(0.02)


@functools.cache
def served() -> dict[str, str]:
    """The texts by path, from a node on loopback that has no full node and no peers."""
    environment = {k: v for k, v in os.environ.items() if not k.startswith("SHOAL_")}
    with tempfile.TemporaryDirectory() as home, socket.socket() as no_daemon:
        environment["HOME"] = home
        no_daemon.bind(("127.0.0.1", 0))
        with socket.socket() as free:
            free.bind(("127.0.0.1", 0))
            http = f"127.0.0.1:{free.getsockname()[1]}"
        subprocess.run([SHOAL, "pool", "new", f"{home}/pool", *POOL], env=environment,
                       capture_output=True, check=True)
        flags = [f"--pool={home}/pool", f"--data={home}/data", f"--http-listen={http}",
                 f"--daemon=http://127.0.0.1:{no_daemon.getsockname()[1]}", "--first-node=1",
                 f"--stratum-listen=unix:{home}/stratum", "--peer-listen=", "--upnp=0",
                 f"--aux-daemon=http://127.0.0.1:{no_daemon.getsockname()[1]}", "--rendezvous=0",
                 f"--upstream-url=127.0.0.1:{no_daemon.getsockname()[1]}"]
        with subprocess.Popen([SHOAL, "node", *flags], env=environment,
                              stderr=subprocess.DEVNULL) as node:
            try:
                return {path: scrape(node, f"http://{http}{path}")
                        for path in ("/metrics", "/metrics/workers")}
            finally:
                node.kill()


def selector(metric: "re.Match[str]") -> str:
    labels = ",".join(LABEL.findall(metric["labels"] or ""))
    return f"{metric['name']}{{{labels}}}" if labels else str(metric["name"])


def meaning(metric: "re.Match[str]") -> str:
    """Names the kind only if it does not follow from the name, as the page explains."""
    usual = "counter" if metric["name"].endswith("_total") else "gauge"
    kind = "" if metric["kind"] == usual else f"{metric['kind'].capitalize()}. "
    return f"{kind}{metric['help']}"


def of_node() -> str:
    """A metric of the auxiliary chain shares the row of its twin with the same labels and kind."""
    found = {(selector(m), m["kind"]): m for m in METRIC.finditer(served()["/metrics"])}
    rows: dict[tuple[str, str], list[re.Match[str]]] = {}
    for (name, kind), metric in found.items():
        twin = (name.replace("shoal_aux_", "shoal_", 1), kind)
        is_shared = twin in found and not name.startswith(OWN_ROWS)
        rows.setdefault(twin if is_shared else (name, kind), []).append(metric)
    return "| name and labels | what |\n|---|---|\n" + "".join(
        f"| {', '.join(f'`{selector(m)}`' for m in row)} | {meaning(found[key])} |\n"
        for key, row in rows.items())


def of_workers() -> str:
    rows = [f"| `{m['name']}` | {m['help']} |\n"
            for m in METRIC.finditer(served()["/metrics/workers"])]
    return "| name | what |\n|---|---|\n" + "".join(rows)
