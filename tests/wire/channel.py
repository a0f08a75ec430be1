"""Opens the datagrams and streams of docs/protocol/wire.md, with the secrets of both ends."""

import hashlib
from collections.abc import Iterator, Mapping
from typing import NamedTuple

from crypto import blake2b_256, blake2b_512, chacha20, derive, unseal, x25519
from reader import Reader, Refused, little

FRAME_MAX = 16384
FRAMES_PER_KEY = 256
FIRST, NEXT = 2, 3
DATAGRAM_MAX = 1200
REQUEST, ANSWER, RETRY, KNOCK = 1, 2, 3, 4


def nonce(number: int) -> bytes:
    return bytes(4) + number.to_bytes(8, "little")


def pair_key(pool: bytes, secret: bytes, other_secret: bytes) -> bytes:
    """Seals the datagrams between two nodes of a public pool."""
    public = x25519(other_secret)
    ends = sorted((x25519(secret), public))
    return blake2b_256(b"shoal datagram", b"\0", pool, x25519(secret, public), *ends)


def knock_key(pool: bytes) -> bytes:
    """Seals the knocks of a public pool, and their answers."""
    return blake2b_256(b"shoal knock", b"\0", pool)


class Datagram(NamedTuple):
    kind: int
    token: int | None  # of a request or a retry datagram
    transaction: bytes
    identity: tuple[bytes, bytes, bytes] | None  # of a requester: sign key, pow nonce, dht key
    text: bytes


def open_datagram(key: bytes, data: bytes) -> Datagram:
    """`key` is that of the pair, or the knock key."""
    reader = Reader(data)
    kind, token, identity = reader.uint(1), None, None
    if kind == RETRY:
        transaction, token = reader.take(8), reader.uint(8)
        text = b""
    elif kind in (REQUEST, ANSWER, KNOCK):
        token = None if kind == ANSWER else reader.uint(8)
        long_nonce = reader.take(24)
        transaction = long_nonce[:8]
        if kind != ANSWER:
            identity = reader.take(32), reader.take(8), reader.take(32)
        associated = data[: reader.at]
        text = unseal(key, long_nonce, reader.rest(), associated)
    if not reader.is_at_end() or len(data) > DATAGRAM_MAX:
        raise Refused(f"a datagram of {len(data)} bytes and kind {kind}")
    return Datagram(kind, token, transaction, identity, text)


def open_stream_knock(
    pool: bytes, seed_secret: bytes, initiator: Reader, responder: Reader
) -> list[bytes]:
    """The records in the answer to a knock of a public pool; none if the stream has no knock."""
    knock = initiator.data[:48]
    start = b"shoal stream knock" + b"\0" + pool + knock[:32]
    pool_key, seed_key = blake2b_256(start), blake2b_256(start, x25519(seed_secret, knock[:32]))
    if hashlib.blake2b(b"knock", key=pool_key, digest_size=16).digest() != knock[32:]:
        return []
    initiator.take(48)
    long_nonce = responder.take(24)
    text = unseal(pool_key, long_nonce, responder.take(2112))
    if hashlib.blake2b(text[:2064], key=seed_key, digest_size=32).digest() != text[2064:]:
        raise Refused("the proof of a knock's answer does not fit")
    reader, records = Reader(text[:2064]), list[bytes]()
    while len(records) < 8 and (size := reader.uint(2)):
        records.append(reader.take(size))
    if not records or any(reader.rest()):
        raise Refused("the records of a knock's answer")
    return records


class Noise:
    """Noise_XK as far as its reader needs it."""

    def __init__(self, prologue: bytes, responder: bytes) -> None:
        self.chain = self.hash = b"Noise_XK_25519_ChaChaPoly_BLAKE2b".ljust(64, b"\0")
        self.key = b""
        self.mix(prologue)
        self.mix(responder)

    def mix(self, data: bytes) -> bytes:
        self.hash = blake2b_512(self.hash, data)
        return data

    def mix_key(self, shared: bytes) -> None:
        self.chain, key = derive(self.chain, shared)
        self.key = key[:32]

    def open(self, sealed: bytes, number: int = 0) -> bytes:
        text = unseal(self.key, nonce(number), sealed, self.hash)
        self.mix(sealed)
        return text


class Opened(NamedTuple):
    """What a handshake proved and brought, and the keys of both directions: sealing, lengths."""

    initiator_key: bytes
    payload: bytes
    from_initiator: tuple[bytes, bytes]
    from_responder: tuple[bytes, bytes]


def open_handshake(
    pool: bytes,
    responder_secret: bytes,
    ephemerals: Mapping[bytes, bytes],
    initiator: Reader,
    responder: Reader,
) -> Opened:
    """`ephemerals`: secrets by their public keys, with the responder's among them."""
    noise = Noise(b"shoal/1" + pool, x25519(responder_secret))
    initiator_ephemeral = noise.mix(initiator.take(32))
    noise.mix_key(x25519(responder_secret, initiator_ephemeral))
    noise.open(initiator.take(16))
    secret = ephemerals.get(noise.mix(responder.take(32)))
    if secret is None:
        raise Refused("an ephemeral key of unknown secret")
    noise.mix_key(x25519(secret, initiator_ephemeral))
    noise.open(responder.take(16))
    initiator_key = noise.open(initiator.take(48), 1)
    noise.mix_key(x25519(secret, initiator_key))
    payload = noise.open(initiator.take(272))
    seals, lengths = derive(noise.chain, b""), derive(noise.chain, b"shoal length")
    directions = [(seal[:32], length[:32]) for seal, length in zip(seals, lengths)]
    return Opened(initiator_key, payload, *directions)


def open_frames(reader: Reader, key: bytes, length_key: bytes) -> Iterator[tuple[int, bytes]]:
    """Types and payloads."""
    number, masks = 0, b""
    while not reader.is_at_end():
        at = number % FRAMES_PER_KEY
        if at == 0:
            if number:
                key, length_key = chacha20(key, nonce(2**64 - 1), 96)[64:], masks[-32:]
            masks = chacha20(length_key, nonce(number // FRAMES_PER_KEY), 3 * FRAMES_PER_KEY + 32)
        length = reader.uint(3) ^ little(masks[3 * at : 3 * at + 3])
        if length > FRAME_MAX:
            raise Refused(f"a frame of {length} bytes")
        frame = unseal(key, nonce(number), reader.take(1 + length + 16))
        yield frame[0], frame[1:]
        number += 1


def join_frames(frames: Iterator[tuple[int, bytes]]) -> Iterator[tuple[int, bytes]]:
    """The same with large messages put together."""
    lanes: dict[int, tuple[int, int, bytes]] = {}
    for kind, payload in frames:
        if kind not in (FIRST, NEXT):
            yield kind, payload
            continue
        reader = Reader(payload)
        lane = reader.uint(1)
        if lane > 3 or (lane in lanes) != (kind == NEXT):
            raise Refused(f"lane {lane} in a frame of type {kind}")
        if lane not in lanes:
            lanes[lane] = reader.uint(1), reader.uint(4), b""
        kind, size, data = lanes.pop(lane)
        data += reader.rest()
        if len(data) < size and len(payload) == FRAME_MAX:
            lanes[lane] = kind, size, data
        elif len(data) == size > FRAME_MAX:
            yield kind, data
        else:
            raise Refused(f"{len(data)} bytes of a large message of {size}")
    if lanes:
        raise Refused("a large message without its end")
