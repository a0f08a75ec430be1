// Keys on the curve secp256k1, without addresses: shared secrets, BIP 340 signatures, and
// ElligatorSwift. Used by Stratum V2. A public key is its x coordinate alone.
//
// Functions with a secret fail if it is 0 or not below the order of the curve. Callers wipe
// secrets.
#ifndef SHOAL_NODE_COIN_CURVE_H
#define SHOAL_NODE_COIN_CURVE_H

#include "node/base/env.h"
#include "node/base/encoding/hash.h"

#define CURVE_SECRET_SIZE    32
#define CURVE_SIGNATURE_SIZE 64

struct curve_x {
    uint8_t bytes[32]; // big-endian
};

bool curve_public(const uint8_t secret[CURVE_SECRET_SIZE], struct curve_x *x);
// The x coordinate of secret * peer, in constant time. Also fails if no point has the peer's x.
bool curve_shared(const uint8_t secret[CURVE_SECRET_SIZE], const struct curve_x *peer,
                  struct curve_x *shared);
// `random`: 32 fresh bytes that protect the secret against side channels.
bool curve_sign(const uint8_t secret[CURVE_SECRET_SIZE], const struct hash256 *message,
                const uint8_t random[32], uint8_t signature[CURVE_SIGNATURE_SIZE]);
bool curve_verify(const struct curve_x *key, const struct hash256 *message,
                  const uint8_t signature[CURVE_SIGNATURE_SIZE]);

// ElligatorSwift of BIP 324: public keys in 64 bytes that look random. Replaces the module
// `ellswift` of libsecp256k1, which begins with version 0.4.0; Debian 12 has 0.2.0.
struct ellswift {
    uint8_t bytes[64];
};

// Any 64 bytes are valid and give an x on the curve.
void ellswift_decode(const struct ellswift *encoded, struct curve_x *x);
// One of about 2^256 encodings, chosen at random. x must be on the curve.
void ellswift_encode(const struct curve_x *x, const struct env *env, struct ellswift *out);

// The public keys of a handshake, in the same order on both sides.
struct ellswift_sides {
    const struct ellswift *initiator;
    const struct ellswift *responder;
};
// The shared secret: a hash of both public keys and of curve_shared(secret, peer), where `peer` is
// the decoded key of the other side. Fails like curve_shared.
bool ellswift_shared(const uint8_t secret[CURVE_SECRET_SIZE], const struct curve_x *peer,
                     const struct ellswift_sides *sides, struct hash256 *shared);

#endif
