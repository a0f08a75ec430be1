"""Makes up payout addresses of the longest kind that a coin has. Their private keys are unknown."""

import hashlib

ALPHABET = "qpzry9x8gf2tvdw0s3jn54khce6mua7l"
BECH32 = (0x3B6A57B2, 0x26508E6D, 0x1EA119FA, 0x3D4233DD, 0x2A1462B3)
BECH32M_FINAL = 0x2BC830A3
CASHADDR = (0x98F2BC8E61, 0x79B76D99E2, 0xF33E5FB3C4, 0xAE2EABE2A8, 0x1E4F43E470)
PRIME = 2**256 - 2**32 - 977  # of secp256k1


def digits_of(number: int, bits: int) -> list[int]:
    """Five bits each, with zeros after the last bit."""
    padding = -bits % 5
    return [(number << padding) >> at & 31 for at in reversed(range(0, bits + padding, 5))]


def spell(head: list[int], digits: list[int], generators: tuple[int, ...], final: int) -> str:
    """Appends the checksum, which also covers the head. Both formats use this kind of code."""
    bits = max(generators).bit_length()
    rest = 1
    for digit in head + digits + digits_of(0, bits):
        top, rest = divmod(rest << 5 | digit, 1 << bits)
        for i, generator in enumerate(generators):
            rest ^= generator * (top >> i & 1)
    return "".join(ALPHABET[digit] for digit in digits + digits_of(rest ^ final, bits))


def make_up(prefix: str, number: int) -> str:
    """P2PKH for a prefix of CashAddr, which ends with a colon; else P2TR (BIP 350)."""
    key = int.from_bytes(hashlib.sha256(b"payee %d" % number).digest())
    letters = prefix[:-1].encode()
    head = [0, *(letter & 31 for letter in letters)]
    if prefix.endswith(":"):
        return prefix + spell([*head[1:], 0], digits_of(key >> 96, 8 + 160), CASHADDR, 1)
    while pow(key**3 + 7, PRIME // 2, PRIME) != 1:  # nodes refuse a key that is not on the curve
        key += 1
    head[:0] = (letter >> 5 for letter in letters)
    return prefix + spell(head, [1, *digits_of(key, 256)], BECH32, BECH32M_FINAL)
