#!/usr/bin/python3
"""Runs a private mainline DHT: some sessions of libtorrent that know only each other.

Prints "ready IP:PORT", the value for `rendezvous-node`, and runs until it is terminated. It uses
Debian's own Python, as only that has the modules of Debian's packages.
"""

import argparse
import importlib
import signal
import sys
import time
from typing import Any

SESSIONS = 16
CONTACTS_MIN = 8  # a look-up needs this many nodes
START_S = 25

SETTINGS: dict[str, object] = {
    # No packet leaves the machine.
    "dht_bootstrap_nodes": "",
    "enable_lsd": False,
    "enable_upnp": False,
    "enable_natpmp": False,
    # Each session would read all interfaces and routes again whenever a test changes one.
    "enable_ip_notifier": False,
    # All nodes have the same private address, so the limits for one address must be off.
    "dht_restrict_routing_ips": False,
    "dht_restrict_search_ips": False,
    "dht_ignore_dark_internet": False,
    "dht_prefer_verified_node_ids": False,
    "dht_block_ratelimit": 100000,
    "dht_upload_rate_limit": 1000000,
}


def load_libtorrent() -> Any:
    try:
        return importlib.import_module("libtorrent")
    except ImportError:
        sys.exit(
            "testnet/mainline.py: libtorrent's module for Python is missing: "
            "install the Debian package python3-libtorrent"
        )


def count_contacts(libtorrent: Any, session: Any) -> int:
    session.post_dht_stats()
    session.wait_for_alert(1000)
    for alert in session.pop_alerts():
        if isinstance(alert, libtorrent.dht_stats_alert):
            return sum(bucket["num_nodes"] for bucket in alert.routing_table)
    return 0


def connect(libtorrent: Any, sessions: list[Any], address: str) -> None:
    deadline = time.monotonic() + START_S
    while lonely := [each for each in sessions if count_contacts(libtorrent, each) < CONTACTS_MIN]:
        if time.monotonic() > deadline:
            sys.exit(f"testnet/mainline.py: the sessions cannot reach each other at {address}")
        for session in lonely:
            for other in sessions:
                if other is not session:
                    session.add_dht_node((address, other.listen_port()))
        time.sleep(0.2)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--address", default="127.0.0.1", help="IPv4 address to listen on")
    parser.add_argument("--check", action="store_true", help="only check that libtorrent is there")
    options = parser.parse_args()
    libtorrent = load_libtorrent()
    if options.check:
        return
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    settings = dict(SETTINGS, listen_interfaces=f"{options.address}:0")
    sessions = [libtorrent.session(settings) for _ in range(SESSIONS)]
    connect(libtorrent, sessions, options.address)
    print(f"ready {options.address}:{sessions[0].listen_port()}", flush=True)
    signal.pause()


if __name__ == "__main__":
    main()
