// Answers the handshakes of Stratum V2 on another thread. One takes as much CPU as ten shares, so
// thousands of miners that return after an outage would otherwise delay those that mine.
//
// Owns the node's keys: the authority key (v2_keys.h), the static key, which lasts until the
// node stops, its certificate, which is renewed daily, and a stock of keys for single handshakes,
// made while no handshake waits.
#ifndef SHOAL_NODE_MINING_HANDSHAKES_H
#define SHOAL_NODE_MINING_HANDSHAKES_H

#include "node/io/net/loop.h"
#include "stratum/v2_noise.h"
#include "stratum/v2_url.h"

// The engine admits 4000 connections at once, then 1000 a second; one thread answers more than
// that.
#define HANDSHAKES_WAITING_MAX 16384
#define HANDSHAKES_TURN_MAX    4 // answers in one turn of the loop

struct handshakes;

struct handshakes_options {
    struct net_loop *loop;
    const struct env *env;           // copied; its random numbers are also used on that thread
    const uint8_t *authority_secret; // CURVE_SECRET_SIZE bytes, valid; copied
    // Called on the loop, in the order of handshakes_add. `answer` and `keys` are borrowed.
    void (*answered)(void *context, uint64_t session, const uint8_t answer[V2_NOISE_ANSWER_SIZE],
                     const struct v2_noise_keys *keys);
    // False if the client has left. Its handshake is then not computed.
    bool (*is_open)(void *context, uint64_t session);
    void *context;
};

struct handshakes *handshakes_new(const struct handshakes_options *options);
void handshakes_free(struct handshakes *handshakes);

// `answered` follows while the session is open, unless this returns false because too many wait:
// then close the connection.
bool handshakes_add(struct handshakes *handshakes, uint64_t session,
                    const uint8_t hello[V2_NOISE_HELLO_SIZE], struct now now);
// The text form of the authority's public key, for the settings of miners. NULL for NULL.
const char *handshakes_authority(const struct handshakes *handshakes);

#endif
