// Handshake of Stratum V2: Noise_NX_Secp256k1+EllSwift_ChaChaPoly_SHA256. The client sends a public
// key; the server answers with its own, its static key and the certificate for it. Then both sides
// have the keys for v2_frame.h.
//
// A side does its part in one call and keeps no state between calls other than its keys, which the
// caller provides.
#ifndef SHOAL_STRATUM_V2_NOISE_H
#define SHOAL_STRATUM_V2_NOISE_H

#include <stddef.h>
#include "node/base/env.h"
#include "node/base/time.h"
#include "node/coin/curve.h"

// Key pairs for handshakes, and a stock of them that is made in advance:
// a pair costs as much CPU as the rest of a handshake, and many miners connect at once after an
// outage.

#define V2_KEY_STOCK_MAX 64

// Contains a secret: call v2_key_clear.
struct v2_key {
    uint8_t secret[CURVE_SECRET_SIZE];
    struct ellswift encoded; // the public key
};

void v2_key_init(struct v2_key *key, const struct env *env);
// The key pair of a given secret; false if it is invalid.
bool v2_key_from_secret(struct v2_key *key, const uint8_t secret[CURVE_SECRET_SIZE],
                        const struct env *env);
void v2_key_clear(struct v2_key *key);

// Keys for a single handshake each. A zeroed struct is an empty stock.
struct v2_key_stock {
    struct v2_key keys[V2_KEY_STOCK_MAX];
    size_t count;
};

// Adds one key; call it while the node is idle. False if the stock is full.
bool v2_key_stock_add(struct v2_key_stock *stock, const struct env *env);
// Moves a key out of the stock, or makes one if it is empty.
void v2_key_stock_take(struct v2_key_stock *stock, const struct env *env, struct v2_key *key);

// Certificate of a server: the node's authority key signs the static key of its
// handshakes. Miners have the authority key in their settings (v2_url.h).

#define V2_CERTIFICATE_SIZE 74

struct v2_certificate {
    uint16_t version; // 0
    uint32_t valid_from;
    uint32_t valid_until;
    uint8_t signature[CURVE_SIGNATURE_SIZE];
};

enum v2_certificate_result {
    V2_CERTIFICATE_OK,
    V2_CERTIFICATE_UNKNOWN_VERSION,
    V2_CERTIFICATE_WRONG_TIME, // not yet or no longer valid
    V2_CERTIFICATE_WRONG_SIGNATURE,
};

// Signs a static key. The certificate is valid from a day ago, because clocks of miners are
// unreliable, for 30 days. False if the authority's secret is invalid.
bool v2_certificate_sign(struct v2_certificate *certificate,
                         const uint8_t authority_secret[CURVE_SECRET_SIZE],
                         const struct curve_x *key, struct wall_time now, const struct env *env);
// Whether the server should sign a new one: after a day, or if its clock was set back by a day.
bool v2_certificate_is_due(const struct v2_certificate *certificate, struct wall_time now);

// For clients. Clocks may differ by ten seconds. `authority` is NULL if the user has set none; then
// the signature is not checked, and any server can take the place of the real one.
enum v2_certificate_result v2_certificate_check(const struct v2_certificate *certificate,
                                                const struct curve_x *key,
                                                const struct curve_x *authority,
                                                struct wall_time now);
const char *v2_certificate_result_text(enum v2_certificate_result result);
void v2_certificate_decode(struct v2_certificate *certificate,
                           const uint8_t bytes[V2_CERTIFICATE_SIZE]);

#define V2_NOISE_HELLO_SIZE  64
#define V2_NOISE_ANSWER_SIZE 234
#define V2_NOISE_KEY_SIZE    32
#define V2_NOISE_MAC_SIZE    16

struct v2_noise_keys {
    uint8_t to_server[V2_NOISE_KEY_SIZE];
    uint8_t to_client[V2_NOISE_KEY_SIZE];
};

// What a server shows to all clients.
struct v2_noise_server {
    struct v2_key key; // the static key
    struct v2_certificate certificate;
};

// The server's part. Any hello is valid. `fresh` is a key that no other handshake uses; it is
// wiped.
void v2_noise_answer(const struct v2_noise_server *server, struct v2_key *fresh,
                     const uint8_t hello[V2_NOISE_HELLO_SIZE], uint8_t answer[V2_NOISE_ANSWER_SIZE],
                     struct v2_noise_keys *keys);

// The client's part. Its hello is `fresh->encoded`, of a key that no other handshake uses; this
// function wipes the key. False if the answer is forged or damaged. Otherwise the caller checks the
// certificate, which is for the server's key `key`.
bool v2_noise_finish(struct v2_key *fresh, const uint8_t answer[V2_NOISE_ANSWER_SIZE],
                     struct v2_certificate *certificate, struct curve_x *key,
                     struct v2_noise_keys *keys);

#endif
