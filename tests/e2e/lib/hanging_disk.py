"""A file system in memory that hangs from SIGUSR1 until SIGCONT, like a network mount whose server
is gone.

Usage: hanging_disk.py FOLDER

Mounts itself on FOLDER, which needs the right to mount, and prints "ready". Speaks the kernel's
protocol (linux/fuse.h, version 7.31) without a library. Every open and every write waits. Its
files end with it. It stops between two requests, because a process cannot end before a request that
was taken has been answered.
"""

import ctypes
import errno
import os
import select
import signal
import stat
import struct
import sys
from collections.abc import Callable

NODEV_NOSUID = 6
SIZE_SET, MODE_SET = 1 << 3, 1 << 0
READ_MAX = 1 << 17
HEADER = struct.Struct("<IIQQIIII")  # of a request: size, opcode, unique, node, uid, gid, pid


class Node:
    def __init__(self, mode: int, text: bytes = b"") -> None:
        self.mode = mode
        self.data = bytearray(text)
        self.names: dict[bytes, int] = {}  # of a folder: names and numbers of nodes
        self.links = 1


class Disk:
    def __init__(self) -> None:
        self.nodes = {1: Node(stat.S_IFDIR | 0o700)}
        self.last = 1

    def attributes(self, number: int) -> bytes:
        node = self.nodes[number]
        size = len(node.data)
        return struct.pack("<QQQQQQIIIIIIIIII", number, size, (size + 511) // 512, 0, 0, 0, 0, 0, 0,
                           node.mode, node.links, os.getuid(), os.getgid(), 0, 4096, 0)

    def entry(self, number: int) -> bytes:
        return struct.pack("<QQQQII", number, 0, 0, 0, 0, 0) + self.attributes(number)

    def add(self, folder: int, name: bytes, mode: int, text: bytes = b"") -> bytes:
        if name in self.nodes[folder].names:
            raise OSError(errno.EEXIST, "")
        self.last += 1
        self.nodes[self.last] = Node(mode, text)
        self.nodes[folder].names[name] = self.last
        return self.entry(self.last)

    def find(self, folder: int, name: bytes) -> int:
        number = self.nodes[folder].names.get(name)
        if number is None:
            raise OSError(errno.ENOENT, "")
        return number

    def remove(self, folder: int, name: bytes) -> None:
        self.nodes[self.find(folder, name)].links = 0
        del self.nodes[folder].names[name]

    def lookup(self, number: int, body: bytes) -> bytes:
        return self.entry(self.find(number, name_of(body)))

    def getattr(self, number: int, _body: bytes) -> bytes:
        return struct.pack("<QII", 0, 0, 0) + self.attributes(number)

    def setattr(self, number: int, body: bytes) -> bytes:
        valid, _, _, size = struct.unpack_from("<IIQQ", body)
        mode = struct.unpack_from("<I", body, 68)[0]
        node = self.nodes[number]
        if valid & SIZE_SET:
            node.data = node.data[:size].ljust(size, b"\0")
        if valid & MODE_SET:
            node.mode = stat.S_IFMT(node.mode) | stat.S_IMODE(mode)
        return self.getattr(number, body)

    def readlink(self, number: int, _body: bytes) -> bytes:
        return bytes(self.nodes[number].data)

    def symlink(self, number: int, body: bytes) -> bytes:
        name, target = body.split(b"\0")[:2]
        return self.add(number, name, stat.S_IFLNK | 0o777, target)

    def mknod(self, number: int, body: bytes) -> bytes:
        return self.add(number, name_of(body[16:]), struct.unpack_from("<I", body)[0])

    def mkdir(self, number: int, body: bytes) -> bytes:
        return self.add(number, name_of(body[8:]),
                        stat.S_IFDIR | struct.unpack_from("<I", body)[0])

    def unlink(self, number: int, body: bytes) -> None:
        self.remove(number, name_of(body))

    def rename(self, number: int, body: bytes, head: int = 8) -> None:
        into = struct.unpack_from("<Q", body)[0]
        name, fresh = body[head:].split(b"\0")[:2]
        moved = self.find(number, name)
        if fresh in self.nodes[into].names:
            self.remove(into, fresh)
        del self.nodes[number].names[name]
        self.nodes[into].names[fresh] = moved

    def rename2(self, number: int, body: bytes) -> None:
        self.rename(number, body, 16)

    def open(self, _number: int, _body: bytes) -> bytes:
        return struct.pack("<QII", 0, 0, 0)

    def create(self, number: int, body: bytes) -> bytes:
        mode = struct.unpack_from("<II", body)[1]
        return self.add(number, name_of(body[16:]), mode) + self.open(0, b"")

    def read(self, number: int, body: bytes) -> bytes:
        _, offset, size = struct.unpack_from("<QQI", body)
        return bytes(self.nodes[number].data[offset:offset + size])

    def write(self, number: int, body: bytes) -> bytes:
        _, offset, size = struct.unpack_from("<QQI", body)
        data = self.nodes[number].data
        data.extend(b"\0" * (offset - len(data)))
        data[offset:offset + size] = body[40:40 + size]
        return struct.pack("<II", size, 0)

    def statfs(self, _number: int, _body: bytes) -> bytes:
        return struct.pack("<QQQQQIII", 1 << 20, 1 << 19, 1 << 19, 1 << 20, 1 << 19, 4096, 255,
                           4096).ljust(80, b"\0")

    def readdir(self, number: int, body: bytes) -> bytes:
        _, offset, size = struct.unpack_from("<QQI", body)
        out = b""
        for i, (name, node) in enumerate(list(self.nodes[number].names.items())[offset:], offset):
            entry = struct.pack("<QQII", node, i + 1, len(name), self.nodes[node].mode >> 12) + name
            entry = entry.ljust((len(entry) + 7) & ~7, b"\0")
            if len(out) + len(entry) > size:
                break
            out += entry
        return out

    def init(self, _number: int, body: bytes) -> bytes:
        major, minor, ahead = struct.unpack_from("<III", body)
        return struct.pack("<IIIIHHIIHH", major, min(minor, 31), ahead, 0, 12, 9, READ_MAX, 1, 32,
                           0).ljust(64, b"\0")

    def nothing(self, _number: int, _body: bytes) -> bytes:
        return b""


OPCODES: dict[int, Callable[[Disk, int, bytes], bytes | None]] = {
    1: Disk.lookup, 3: Disk.getattr, 4: Disk.setattr, 5: Disk.readlink, 6: Disk.symlink,
    8: Disk.mknod, 9: Disk.mkdir, 10: Disk.unlink, 11: Disk.unlink, 12: Disk.rename, 14: Disk.open,
    15: Disk.read, 16: Disk.write, 17: Disk.statfs, 18: Disk.nothing, 20: Disk.nothing,
    26: Disk.init, 27: Disk.open, 28: Disk.readdir, 29: Disk.nothing,
    30: Disk.nothing, 35: Disk.create, 45: Disk.rename2,
}
UNANSWERED = {2, 36, 42}  # forget, interrupt
# Without "flush", closing a file does not wait, as on a local disk. The end of a process would.


def name_of(body: bytes) -> bytes:
    return body.split(b"\0", 1)[0]


def serve(device: int, disk: Disk) -> None:
    signals: list[int] = []
    signal.signal(signal.SIGUSR1, lambda number, _frame: signals.append(number))
    requests = select.poll()
    requests.register(device, select.POLLIN)
    while True:
        if signals:
            signals.clear()
            os.kill(os.getpid(), signal.SIGSTOP)
        if not requests.poll(10):
            continue
        request = os.read(device, READ_MAX + 4096)
        _, opcode, unique, number = HEADER.unpack_from(request)[:4]
        error, answer = 0, b""
        if opcode in UNANSWERED:
            continue
        try:
            answer = OPCODES[opcode](disk, number, request[HEADER.size:]) or b""
        except KeyError:
            error = errno.ENOSYS
        except OSError as failed:
            error = failed.errno or errno.EIO
        os.write(device, struct.pack("<IiQ", 16 + len(answer), -error, unique) + answer)


def main() -> None:
    folder = sys.argv[1]
    device = os.open("/dev/fuse", os.O_RDWR)
    options = f"fd={device},rootmode=40000,user_id={os.getuid()},group_id={os.getgid()}"
    libc = ctypes.CDLL(None, use_errno=True)
    if libc.mount(b"shoal-e2e", folder.encode(), b"fuse", NODEV_NOSUID, options.encode()) != 0:
        sys.exit(f"mount: {os.strerror(ctypes.get_errno())}")
    print("ready", flush=True)
    serve(device, Disk())


main()
