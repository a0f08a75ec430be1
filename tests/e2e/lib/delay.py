"""Returns each packet of a TUN device to the kernel after a delay. Arguments: DEVICE DELAY_MS."""

import collections
import fcntl
import os
import select
import struct
import sys
import time

TUNSETIFF, IFF_TUN, IFF_NO_PI = 0x400454CA, 0x0001, 0x1000
PACKET_MAX = 65535


def main() -> None:
    name, delay_s = sys.argv[1], float(sys.argv[2]) / 1000
    device = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH22x", name.encode(), IFF_TUN | IFF_NO_PI))
    print("ready", flush=True)
    queue: collections.deque[tuple[float, bytes]] = collections.deque()
    while True:
        wait_s = max(0, queue[0][0] - time.monotonic()) if queue else None
        if select.select([device], [], [], wait_s)[0]:
            queue.append((time.monotonic() + delay_s, os.read(device, PACKET_MAX)))
        while queue and queue[0][0] <= time.monotonic():
            os.write(device, queue.popleft()[1])


if __name__ == "__main__":
    main()
