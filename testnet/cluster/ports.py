"""Gives each cluster ports of its own, and finds this machine's addresses in the home network."""

import fcntl
import socket
from contextlib import suppress
from ipaddress import ip_address, ip_network

from .errors import Failure
from .processes import IDLE, Process

LOOPBACK = "127.0.0.1"
NODES_MAX = 16
# The ports of the first cluster. Further ones add an offset.
STRATUM, HTTP, PEER, RPC, DAEMON_PEER, AUX_RPC = 13333, 18080, 18401, 18643, 18644, 20643
OFFSETS = range(0, 240, 20)
HOME_NETWORKS = [ip_network(text) for text in ("192.168.0.0/16", "10.0.0.0/8", "172.16.0.0/12")]
HOME_ADDRESSES_MAX = 7  # a node listens at eight addresses at most
SIOCGIFADDR = 0x8915


def peer_host(number: int) -> str:
    """Each node has its own address, so that bans can split the cluster."""
    return f"127.{number}.0.1"


def of_node(number: int, offset: int) -> list[tuple[str, int]]:
    """For miners, browsers and peers."""
    step = offset + number - 1
    return [(LOOPBACK, STRATUM + step), (LOOPBACK, HTTP + step), (peer_host(number), PEER + step)]


def check_free(endpoints: list[tuple[str, int]]) -> None:
    for host, port in endpoints:
        with socket.socket() as probe:
            probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            try:
                probe.bind((host, port))
            except OSError as error:
                raise Failure(
                    f"cannot use port {port} of {host}: {error.strerror}; "
                    f'"ss -tlnp sport = {port}" shows the program that has it'
                ) from None


def reserve(holder: Process) -> int:
    """Returns an offset. An abstract socket keeps other clusters from it while the holder runs."""
    for offset in OFFSETS:
        with socket.socket(socket.AF_UNIX) as lock:
            try:
                lock.bind(f"\0shoal-testnet-{offset}")
                check_free([(LOOPBACK, port + offset) for port in (RPC, DAEMON_PEER, AUX_RPC)])
                for number in range(1, NODES_MAX + 2):  # the last one stages payees
                    check_free(of_node(number, offset))
            except (OSError, Failure):
                continue
            holder.start(IDLE, [lock.fileno()])
            return offset
    raise Failure(f"all {len(OFFSETS)} ranges of ports are taken; take another cluster down")


def home_addresses() -> list[str]:
    found = []
    for _, name in socket.if_nameindex():
        with socket.socket() as probe, suppress(OSError):  # it may have no IPv4 address
            answer = fcntl.ioctl(probe, SIOCGIFADDR, name.encode().ljust(40, b"\0"))
            found.append(ip_address(answer[20:24]))
    private = [str(each) for network in HOME_NETWORKS for each in found if each in network]
    if not private:
        raise Failure("--lan: this machine has no private IPv4 address, such as 192.168.1.20")
    return private[:HOME_ADDRESSES_MAX]
