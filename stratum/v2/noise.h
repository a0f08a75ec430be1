// Handshake of Stratum V2: Noise_NX_Secp256k1+EllSwift_ChaChaPoly_SHA256. The client sends a public
// key; the server answers with its own, its static key and the certificate for it. Then both sides
// have the keys for frame.h.
//
// A side does its part in one call and keeps no state between calls other than its keys, which the
// caller provides.
#ifndef SHOAL_STRATUM_V2_NOISE_H
#define SHOAL_STRATUM_V2_NOISE_H

#include "stratum/v2/certificate.h"
#include "stratum/v2/key.h"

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
