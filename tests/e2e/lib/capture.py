"""Prints a line for each packet on all interfaces, and after SIGTERM the number of missed ones.

tcpdump cannot do this for a plain user: it changes its groups, which a user namespace forbids.
"""

import signal
import socket
import struct
import sys

ALL_PROTOCOLS, IPV4, IPV6, ARP = 0x0003, 0x0800, 0x86DD, 0x0806
SOL_PACKET, PACKET_STATISTICS = 263, 6
TRANSPORTS = {6: "TCP", 17: "UDP"}


def describe(kind: int, packet: bytes) -> str:
    if kind == IPV4:
        protocol, payload = packet[9], packet[4 * (packet[0] & 15) :]
        ends = [socket.inet_ntop(socket.AF_INET, packet[at : at + 4]) for at in (12, 16)]
    elif kind == IPV6:
        protocol, payload = packet[6], packet[40:]
        ends = [socket.inet_ntop(socket.AF_INET6, packet[at : at + 16]) for at in (8, 24)]
    else:
        return "ARP" if kind == ARP else f"frame {kind:04x}"
    if protocol not in TRANSPORTS:
        return f"IP-{protocol} {ends[0]} > {ends[1]}"
    ports = struct.unpack("!HH", payload[:4])
    return f"{TRANSPORTS[protocol]} {ends[0]}:{ports[0]} > {ends[1]}:{ports[1]}"


def main() -> None:
    capture = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(ALL_PROTOCOLS))
    capture.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 24)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    print("ready", flush=True)
    try:
        while True:
            packet, (_, kind, *_) = capture.recvfrom(128)
            print(describe(kind, packet), flush=True)
    finally:
        _, missed = struct.unpack("II", capture.getsockopt(SOL_PACKET, PACKET_STATISTICS, 8))
        print(f"missed {missed}")


main()
