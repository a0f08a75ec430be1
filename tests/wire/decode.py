"""Decodes messages and node records, from docs/protocol/wire.md alone.

What the page does not allow raises Refused. That holds for additional elements too, which nodes
skip: the page is to name everything that this version sends.
"""

import functools
from collections.abc import Callable
from typing import Any, NamedTuple

from crypto import blake2b_256, is_signed
from reader import Reader, Refused

Decoder = Callable[[Any], Any]


class Record(NamedTuple):
    pool: bytes
    seq: int
    sign_key: bytes
    pow_nonce: bytes
    transport_key: bytes
    dht_key: bytes
    flags: int
    ipv4: tuple[bytes, int] | None
    ipv6: tuple[bytes, int] | None
    work: tuple[bytes, bytes] | None
    expiry: int


@functools.cache
def decode_record(data: bytes) -> Record:
    reader = Reader(data)
    if reader.uint(1) != 1:
        raise Refused("a record of another version")
    pool, seq = reader.take(8), reader.uint(8)
    sign_key, pow_nonce = reader.take(32), reader.take(8)
    transport_key, dht_key, flags = reader.take(32), reader.take(32), reader.uint(1)
    ipv4 = (reader.take(4), reader.uint(2)) if flags & 1 else None
    ipv6 = (reader.take(16), reader.uint(2)) if flags & 2 else None
    work = (reader.take(32), reader.take(8)) if flags & 4 else None
    expiry, end = reader.uint(4), reader.at
    if not is_signed(sign_key, b"shoal record" + data[:end], reader.take(64)):
        raise Refused("a record with a wrong signature")
    if not reader.is_at_end() or not has_pow(sign_key, pow_nonce):
        raise Refused("a record with bytes left over, or an identity without work")
    return Record(
        pool, seq, sign_key, pow_nonce, transport_key, dht_key, flags, ipv4, ipv6, work, expiry
    )


def node_id(sign_key: bytes, pow_nonce: bytes) -> bytes:
    return blake2b_256(b"shoal node", sign_key, pow_nonce)


def has_pow(sign_key: bytes, pow_nonce: bytes) -> bool:
    """As pools on regtest and devchain require it."""
    return blake2b_256(b"shoal id", sign_key, pow_nonce)[0] == 0


def unpack(reader: Reader) -> Any:
    """One msgpack value."""
    first = reader.uint(1)
    if first < 0x80:
        return first
    if first >> 4 == 9:
        return [unpack(reader) for _ in range(first & 15)]
    if first in (0xC4, 0xC5, 0xC6):
        return reader.take(int.from_bytes(reader.take(1 << first - 0xC4)))
    if first in (0xCC, 0xCD, 0xCE, 0xCF):
        return int.from_bytes(reader.take(1 << first - 0xCC))
    if first in (0xDC, 0xDD):
        return [unpack(reader) for _ in range(int.from_bytes(reader.take(2 << first - 0xDC)))]
    raise Refused(f"msgpack type {first:#x}")


def uint(least: int = 0, most: int = 2**32 - 1) -> Decoder:
    def decode(value: Any) -> int:
        if not isinstance(value, int) or not least <= value <= most:
            raise Refused(f"{value!r} is no number from {least} to {most}")
        return value

    return decode


def blob(*sizes: int) -> Decoder:
    def decode(value: Any) -> bytes:
        if not isinstance(value, bytes) or (sizes and len(value) not in sizes):
            raise Refused(f"{value!r} is no byte string of {sizes or 'any'} bytes")
        return value

    return decode


def repeated(size: int, least: int, most: int) -> Decoder:
    """Elements of one size."""

    def decode(value: Any) -> list[bytes]:
        found = [value[at : at + size] for at in range(0, len(blob()(value)), size)]
        if len(value) % size or not least <= len(found) <= most:
            raise Refused(f"{len(value)} bytes are not {least} to {most} times {size}")
        return found

    return decode


def sequence(prefix: int, decode_one: Decoder = bytes, most: int = 4096) -> Decoder:
    """Elements behind their sizes."""

    def decode(value: Any) -> list[Any]:
        reader, found = Reader(blob()(value)), []
        while not reader.is_at_end():
            found.append(reader.take(reader.uint(prefix)))
        if b"" in found or len(found) > most:
            raise Refused("a sequence with too many elements, or an empty one")
        return [decode_one(one) for one in found]

    return decode


def optional_record(value: Any) -> Record | None:
    return decode_record(value) if blob()(value) else None


ELEMENTS: dict[str, Decoder] = {
    "asker": blob(6, 18),
    "aux_ids": repeated(32, 0, 64),
    "block": blob(),
    "blocks": uint(),
    "bodies": sequence(4),
    "body": blob(),
    "capabilities": uint(0, 7),
    "coin": uint(0, 1),
    "flags": uint(0, 15),
    "from": blob(32),
    "headers": repeated(80, 0, 1600),
    "height": uint(),
    "ids": repeated(32, 0, 4096),
    "ids64": repeated(32, 1, 64),
    "ids128": repeated(32, 1, 128),
    "is_wanted": uint(0, 1),
    "key": blob(0, 32),
    "max512": uint(1, 512),
    "max1600": uint(1, 1600),
    "method": uint(1, 5),
    "nodes4": repeated(46, 0, 16),
    "nodes6": repeated(58, 0, 16),
    "oldest": uint(),
    "places": repeated(1, 0, 64),
    "port": uint(0, 65535),
    "reason": uint(0, 5),
    "receipt": uint(0, 3),
    "record": optional_record,
    "records": sequence(2, decode_record, 16),
    "request": uint(),
    "share": blob(),
    "shares": sequence(2),
    "skeletons": sequence(2),
    "status": uint(0, 7),
    "steps": uint(1),
    "switch": uint(),
    "template": blob(),
    "time": uint(),
    "tip": blob(32),
    "token": uint(0, 2**64 - 1),
    "value": optional_record,
    "values": lambda values: [decode_record(value) for value in values],
    "version": uint(1, 1),
    "wanted": blob(32),
    "work": blob(32),
}
# By frame type: name and elements. Those with a question mark may be left out.
MESSAGES = {
    16: "HELLO version height tip work capabilities port time switch oldest blocks",
    17: "SHARE share steps?",
    18: "LINK share body steps?",
    19: "HAVE ids64",
    20: "WANT ids64",
    21: "GET_LINKS request max512 ids64",
    22: "LINKS request from skeletons",
    23: "GET_HEADERS request max1600 ids64 wanted?",
    24: "HEADERS request headers",
    25: "GET_BODIES request ids128",
    26: "BODIES request ids bodies",
    27: "GET_SHARES request ids128",
    28: "SHARES request shares",
    29: "CHOKE",
    30: "UNCHOKE",
    31: "PEERS records",
    32: "BLOCK share block",
    33: "BYE reason",
    34: "GET_LOOSE request",
    35: "LOOSE request ids",
    37: "BORROW coin is_wanted",
    38: "TEMPLATE coin template",
    39: "HAND_OVER request coin block",
    40: "RECEIPT request receipt",
    41: "EMPTY_BLOCK block",
    42: "GET_AUX_IDS aux_ids",
    43: "AUX_IDS aux_ids places",
}
DATAGRAMS = {
    1: "request method flags key port value",
    2: "answer status token asker record nodes4 nodes6 values",
    4: "knock method flags key port value",
}


def decode_message(layout: str | None, data: bytes) -> tuple[dict[str, Any], bytes]:
    """Elements by name, and the bytes behind the message."""
    if layout is None:
        raise Refused("a message of unknown type")
    _, *names = layout.split()
    least = sum(not name.endswith("?") for name in names)
    reader = Reader(data)
    values = unpack(reader)
    if not isinstance(values, list) or not least <= len(values) <= len(names):
        raise Refused(f"{values!r} instead of {layout}")
    pairs = zip((name.rstrip("?") for name in names), values)
    return {name: ELEMENTS[name](value) for name, value in pairs}, reader.rest()
