"""The algorithms of docs/protocol/wire.md in plain integers, without regard to side channels."""

import hashlib
import hmac
import struct
from collections.abc import Iterable

from reader import Refused, little

P = 2**255 - 19
MASK = 2**32 - 1
QUARTERS = [(i, 4 + i, 8 + i, 12 + i) for i in range(4)]
QUARTERS += [(i, 4 + (i + 1) % 4, 8 + (i + 2) % 4, 12 + (i + 3) % 4) for i in range(4)]


def blake2b_256(*parts: bytes) -> bytes:
    return hashlib.blake2b(b"".join(parts), digest_size=32).digest()


def blake2b_512(*parts: bytes) -> bytes:
    return hashlib.blake2b(b"".join(parts)).digest()


def derive(key: bytes, data: bytes) -> tuple[bytes, bytes]:
    """HKDF of the Noise specification, with two outputs."""
    temp = hmac.digest(key, data, "blake2b")
    first = hmac.digest(temp, b"\1", "blake2b")
    return first, hmac.digest(temp, first + b"\2", "blake2b")


def x25519(secret: bytes, public: bytes = b"\x09".ljust(32, b"\0")) -> bytes:
    """RFC 7748, section 5."""
    scalar = little(secret) & (2**254 - 8) | 2**254
    u = little(public) & (2**255 - 1)
    x2, z2, x3, z3 = 1, 0, u, 1
    for i in reversed(range(255)):
        bit = scalar >> i & 1
        if bit:
            x2, z2, x3, z3 = x3, z3, x2, z2
        a, b, c, d = x2 + z2, x2 - z2, x3 + z3, x3 - z3
        aa, bb, da, cb = a * a % P, b * b % P, d * a % P, c * b % P
        x3, z3 = (da + cb) ** 2 % P, u * (da - cb) ** 2 % P
        x2, z2 = aa * bb % P, (aa - bb) * (aa + 121665 * (aa - bb)) % P
        if bit:
            x2, z2, x3, z3 = x3, z3, x2, z2
    return (x2 * pow(z2, -1, P) % P).to_bytes(32, "little")


def chacha_rounds(words: Iterable[int]) -> list[int]:
    x = list(words)
    for _ in range(10):
        for a, b, c, d in QUARTERS:
            for left, right in ((16, 12), (8, 7)):
                x[a] = (x[a] + x[b]) & MASK
                mixed = x[d] ^ x[a]
                x[d] = (mixed << left | mixed >> 32 - left) & MASK
                x[c] = (x[c] + x[d]) & MASK
                mixed = x[b] ^ x[c]
                x[b] = (mixed << right | mixed >> 32 - right) & MASK
    return x


def chacha20(key: bytes, nonce: bytes, size: int) -> bytes:
    """The first bytes of the keystream, from block 0 on."""
    stream = b""
    for counter in range(-(-size // 64)):
        block = b"expand 32-byte k" + key + struct.pack("<L", counter) + nonce
        start = struct.unpack("<16L", block)
        mixed = chacha_rounds(start)
        stream += struct.pack("<16L", *((a + b) & MASK for a, b in zip(start, mixed)))
    return stream[:size]


def poly1305(key: bytes, data: bytes) -> bytes:
    r, total = little(key[:16]) & 0x0FFFFFFC0FFFFFFC0FFFFFFC0FFFFFFF, 0
    for at in range(0, len(data), 16):
        total = (total + little(data[at : at + 16] + b"\1")) * r % (2**130 - 5)
    return ((total + little(key[16:])) % 2**128).to_bytes(16, "little")


def unseal(key: bytes, nonce: bytes, sealed: bytes, associated: bytes = b"") -> bytes:
    """ChaCha20-Poly1305, or XChaCha20-Poly1305 if the nonce has 24 bytes."""
    if len(nonce) == 24:
        mixed = chacha_rounds(struct.unpack("<16L", b"expand 32-byte k" + key + nonce[:16]))
        key, nonce = struct.pack("<8L", *mixed[:4], *mixed[12:]), bytes(4) + nonce[16:]
    text, tag = sealed[:-16], sealed[-16:]
    stream = chacha20(key, nonce, 64 + len(text))
    padded = b"".join(part + bytes(-len(part) % 16) for part in (associated, text))
    if poly1305(stream[:32], padded + struct.pack("<QQ", len(associated), len(text))) != tag:
        raise Refused("a seal does not fit")
    return (little(text) ^ little(stream[64:])).to_bytes(len(text), "little")


# Ed25519, RFC 8032: points are (x, y).
D = -121665 * pow(121666, -1, P) % P


def add(one: tuple[int, int], other: tuple[int, int]) -> tuple[int, int]:
    (x1, y1), (x2, y2) = one, other
    product = D * x1 * x2 * y1 * y2
    x, y = x1 * y2 + x2 * y1, y1 * y2 + x1 * x2
    return x * pow(1 + product, -1, P) % P, y * pow(1 - product, -1, P) % P


def multiply(factor: int, point: tuple[int, int]) -> tuple[int, int]:
    total = (0, 1)
    for bit in f"{factor:b}":
        total = add(total, total)
        total = add(total, point) if bit == "1" else total
    return total


def to_point(data: bytes) -> tuple[int, int]:
    y = little(data) & (2**255 - 1)
    square = (y * y - 1) * pow(D * y * y + 1, -1, P) % P
    x = pow(square, (P + 3) // 8, P)
    if x * x % P != square:
        x = x * pow(2, (P - 1) // 4, P) % P
    if x * x % P != square:
        raise Refused("no point of the curve")
    return (x if x & 1 == data[31] >> 7 else P - x), y


def is_signed(public: bytes, message: bytes, signature: bytes) -> bool:
    base = to_point((4 * pow(5, -1, P) % P).to_bytes(32, "little"))
    factor = little(hashlib.sha512(signature[:32] + public + message).digest())
    proof = add(to_point(signature[:32]), multiply(factor, to_point(public)))
    return multiply(little(signature[32:]), base) == proof
