// Answers the handshakes of Stratum V2 on another thread. A handshake takes as much CPU as ten
// shares, so thousands of miners that return after an outage would otherwise delay those that mine.
//
// Owns the node's keys (v2_keys.h), and a stock of keys for single handshakes, made while no
// handshake waits. With the authority key, it makes a server key that lasts until the node stops,
// and signs it daily. Without that key, it sends the installed certificate, even outside its
// validity period: miners check it by their own clocks, or not at all if they lack the authority's
// public key.
#ifndef SHOAL_NODE_MINING_MINERS_HANDSHAKES_H
#define SHOAL_NODE_MINING_MINERS_HANDSHAKES_H

#include "node/io/net/loop.h"
#include "node/mining/miners/v2_keys.h"
#include "stratum/v2/noise.h"

// The engine admits 4000 connections at once, then 1000 a second; one thread answers more than
// that.
#define HANDSHAKES_WAITING_MAX 16384
#define HANDSHAKES_TURN_MAX    4 // answers in one turn of the loop

struct handshakes;

struct handshakes_options {
    struct net_loop *loop;
    const struct env *env;      // copied; its random numbers are also used on that thread
    const struct v2_keys *keys; // copied
    // Called on the loop, in the order of handshakes_add, but for guests only while none of the
    // owner's miners waits. `answer` and `keys` are borrowed.
    void (*answered)(void *context, uint64_t session, const uint8_t answer[V2_NOISE_ANSWER_SIZE],
                     const struct v2_noise_keys *keys);
    // False if the client has left. Its handshake is then not computed.
    bool (*is_open)(void *context, uint64_t session);
    void *context;
};

struct handshakes *handshakes_new(const struct handshakes_options *options);
void handshakes_free(struct handshakes *handshakes);

// Queues a handshake; `answered` is called later if the session is still open. Returns false if the
// queue is full; the caller then closes the connection. Guests have a queue of their own.
bool handshakes_add(struct handshakes *handshakes, uint64_t session, bool is_guest,
                    const uint8_t hello[V2_NOISE_HELLO_SIZE], struct now now);
// Uses these keys for further handshakes; connected miners are not affected. False if they are the
// present ones.
bool handshakes_set_keys(struct handshakes *handshakes, const struct v2_keys *keys);
// Records that the files of the keys are unusable, until the next handshakes_set_keys.
void handshakes_refuse_keys(struct handshakes *handshakes);

struct handshakes_view {
    const char *authority; // the text form of its public key, for the settings of miners
    enum v2_authority place;
    const struct v2_whole_certificate
        *certificate; // nullptr while the authority key is on the node
    bool has_refused_keys;
};
// Empty for nullptr. The pointers are valid until the keys change.
struct handshakes_view handshakes_view(const struct handshakes *handshakes);

#endif
