"""Describes a cluster: in testnet.json for programs, and in tables for people."""

from contextlib import suppress
from typing import Any

from . import miners
from .daemons import daemons_of
from .errors import Failure
from .nodes import Node, nodes_of
from .processes import DEVCHAIN, MINER
from .state import Cluster, write_json

FILE = "testnet.json"


def describe_node(node: Node) -> dict[str, Any]:
    return {
        "number": node.number,
        "stratum_url": f"stratum+tcp://{node.stratum}",
        "lan_stratum_urls": [f"stratum+tcp://{each}" for each in node.home_stratum],
        "http_url": f"http://{node.http}",
        "token": node.token_file.read_text().strip() if node.token_file.exists() else None,
        "data": str(node.data),
        "config": str(node.config),
        "log": str(node.process.log),
    }


def describe(cluster: Cluster) -> dict[str, Any]:
    daemons = {
        daemon.name.replace("-", "_"): {
            "rpc_url": daemon.url,
            "cookie": str(daemon.cookie) if daemon.cookie else None,
            "addresses": daemon.addresses,
        }
        for daemon in daemons_of(cluster)
    }
    nodes = [describe_node(node) for node in nodes_of(cluster)]
    programs = {"devchain": str(DEVCHAIN), "miner": str(MINER)}
    pool = {"chain": cluster.state.chain, "payees": cluster.state.payees}
    return {**pool, "nodes": nodes, **daemons, "programs": programs}


def publish(cluster: Cluster) -> None:
    write_json(cluster.folder / FILE, describe(cluster))


def is_serving(status: Any) -> bool:
    """Solo jobs before the sync do not count."""
    has_jobs = status["job"] is not None and not status["stratum"]["is_paused"]
    return has_jobs and bool(status["network"]["may_mint"])


def observe_node(node: Node) -> dict[str, Any]:
    try:
        status = node.ask("status")
    except Failure:
        return {"state": "silent" if node.process.is_running() else "stopped"}
    return {
        "state": "serving" if is_serving(status) else "waiting",
        "pid": status["upgrade"]["process"],
        "peers": status["network"]["peers"],
        "miners": status["stratum"]["sessions_authorized"],
        "link_height": status["tip"]["height"],
        "link": status["tip"]["id"],
    }


def observe(cluster: Cluster) -> dict[str, Any]:
    """The description, with the present state."""
    found = describe(cluster)
    for node, entry in zip(nodes_of(cluster), found["nodes"]):
        entry |= observe_node(node)
    for daemon in daemons_of(cluster):
        entry = found[daemon.name.replace("-", "_")]
        entry["state"] = "failing" if daemon.process.is_running() else "stopped"
        with suppress(Failure):
            if daemon.is_aux or cluster.state.fault == "off":
                entry |= {"height": daemon.height(), "state": "serving"}
    return found | {"groups": cluster.state.groups, "is_mining": miners.are_running(cluster)}


def print_table(rows: list[list[str]], indent: int = 2, has_numbers: bool = False) -> None:
    """Numbers stand in all columns but the first, and are aligned to the right."""
    align = str.rjust if has_numbers else str.ljust
    widths = [max(map(len, column)) for column in zip(*rows)]
    for row in rows:
        cells = [row[0].ljust(widths[0]), *map(align, row[1:], widths[1:])]
        print(" " * indent + "  ".join(cells).rstrip())


def print_status(cluster: Cluster) -> None:
    found = observe(cluster)
    keys = ["number", "state", "pid", "peers", "miners", "link_height"]
    rows = [["node", "state", "process", "peers", "miners", "links", "best link", "Stratum"]]
    for node in found["nodes"]:
        cells = [str(node.get(key, "-")) for key in keys]
        rows.append([*cells, node.get("link", "-")[:8], node["stratum_url"]])
    print_table(rows, 0)
    for daemon in daemons_of(cluster):
        entry = found[daemon.name.replace("-", "_")]
        print(f"{daemon.name}: {entry['state']}, height {entry.get('height', 'unknown')}")
    print("built-in miners:", "running" if found["is_mining"] else "paused")
    if found["groups"]:
        print("split:", *(",".join(map(str, group)) for group in found["groups"]))


def print_nodes(nodes: list[Node]) -> None:
    rows = [["node", "miners (Stratum V1 and V2)", "dashboard and API"]]
    for entry in map(describe_node, nodes):
        first, *others = entry["lan_stratum_urls"] or [entry["stratum_url"]]
        rows.append([str(entry["number"]), first, entry["http_url"] + "/"])
        rows += [["", url, ""] for url in others]
    print_table(rows)


def print_urls(cluster: Cluster) -> None:
    print(f"\nA pool with worthless coins is running on {cluster.state.chain}.")
    if cluster.state.payees:
        print(f"Number of payees in every job: {cluster.state.payees}")
    print()
    print_nodes(nodes_of(cluster))
    print()
    owner = miners.OWNERS[0]
    rows = [[f"RPC of the {daemon.name}", daemon.url] for daemon in daemons_of(cluster)]
    rows.append(["User for your miner", f"{cluster.coin.addresses[owner.name]}.test"])
    rows.append(["Password", miners.password_of(cluster, owner)])
    rows.append(["URLs and API tokens", str(cluster.folder / FILE)])
    print_table(rows)
    print()
