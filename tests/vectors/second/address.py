"""Addresses of Bitcoin Cash (protocol section 9, and the CashAddr specification 1.0), and the
hash in an address of any chain."""

from basics import require

ALPHABET = "qpzry9x8gf2tvdw0s3jn54khce6mua7l"
BASE58 = "123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz"
GENERATORS = (0x98F2BC8E61, 0x79B76D99E2, 0xF33E5FB3C4, 0xAE2EABE2A8, 0x1E4F43E470)
P2PKH, P2SH = 0x00, 0x08
TOKEN_AWARE = 0x10


def checksum(prefix: str, values: list[int]) -> int:
    """0 for values that end with their checksum."""
    rest = 1
    for value in [ord(letter) & 31 for letter in prefix] + [0] + values:
        top, rest = rest >> 35, (rest % 2**35) << 5 ^ value
        for i, generator in enumerate(GENERATORS):
            rest ^= generator * (top >> i & 1)
    return rest ^ 1


def digits(value: int, count: int) -> list[int]:
    return [value >> 5 * i & 31 for i in reversed(range(count))]


def read_address(prefix: str, text: str) -> tuple[int, bytes]:
    """The version byte that is written for this address, and its hash."""
    require(text in (text.lower(), text.upper()), "mixed case")
    letters = text.lower().removeprefix(prefix + ":")
    require(all(letter in ALPHABET for letter in letters), "character, or another prefix")
    values = [ALPHABET.index(letter) for letter in letters]
    require(checksum(prefix, values) == 0, "checksum")
    # 21 bytes take 34 values, of which the last two bits are padding. The checksum takes 8.
    require(len(values) == 42, "length")
    payload = sum(value << 5 * i for i, value in enumerate(reversed(values[:34])))
    require(payload % 4 == 0, "padding")
    data = (payload >> 2).to_bytes(21, "big")
    version = data[0] & ~TOKEN_AWARE
    require(version in (P2PKH, P2SH), "version byte")
    return version, data[1:]


def write_address(prefix: str, version: int, hashed: bytes) -> str:
    values = digits(int.from_bytes(bytes([version]) + hashed, "big") << 2, 34)
    values += digits(checksum(prefix, values + [0] * 8), 8)
    return prefix + ":" + "".join(ALPHABET[value] for value in values)


def script_of(version: int, hashed: bytes) -> bytes:
    if version == P2PKH:
        return b"\x76\xa9\x14" + hashed + b"\x88\xac"
    return b"\xa9\x14" + hashed + b"\x87"


def has_hash_of(text: str, script: bytes) -> bool:
    """True if the address encodes the hash or key of this payout script, on whichever chain."""
    if ":" in text:
        return script_of(*read_address(text.split(":")[0], text)) == script
    if script[0] in (0x00, 0x51):  # BIP 173: "1", the version, the program, a checksum of six
        bits = 8 * len(script[2:])
        program = digits(int.from_bytes(script[2:], "big") << -bits % 5, (bits + 4) // 5)
        return text[:-6].endswith("1" + "".join(ALPHABET[v] for v in [script[0] & 1, *program]))
    value = sum(BASE58.find(letter) * 58**i for i, letter in enumerate(reversed(text)))
    hashed = ((value >> 32) % 2**160).to_bytes(20, "big")
    return script in (script_of(P2PKH, hashed), script_of(P2SH, hashed))
