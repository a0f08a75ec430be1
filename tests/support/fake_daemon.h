// A coin daemon for tests that runs on the test's loop: a chain of headers that the test extends
// and reorganises, the RPC that a pool needs, and configurable faults. Does not check proof of
// work. Two daemons with the same branches have the same chain.
//
// It is for tests of the HTTP client side of node/io/daemon, which need what a correct daemon does
// not do: broken HTTP (fake_daemon_http.h), the answers of other implementations, recorded answers,
// a stuck template, a header with an invalid time, and a count of each call. It has only headers,
// and accepts any bytes as a block. testnet/devchain validates blocks and could hold neither such a
// chain nor such blocks; tests/world runs it, but has no HTTP on the wire. Test there whatever
// depends on transactions, payouts or validity.
#ifndef SHOAL_TESTS_SUPPORT_FAKE_DAEMON_H
#define SHOAL_TESTS_SUPPORT_FAKE_DAEMON_H

#include "node/base/encoding/hash.h"
#include "node/coin/header.h"
#include "tests/support/fake_daemon_http.h"

enum fake_batch {
    BATCH_TAKEN,
    BATCH_REFUSED, // an error object instead of an array
    BATCH_HTTP_400,
    BATCH_RESETS, // like lcoin: an error, and the next request on the connection is reset
    BATCH_SHORT,  // the last reply is missing
};

struct fake_daemon_settings {
    enum fake_fault fault;
    const char *fault_method; // only for this method; nullptr = all
    const char *chain;        // default: "regtest"
    int64_t early_height;     // the block at this height is dated FAKE_EARLY_S too early; 0 = none
    int64_t error_code;       // 0 = none
    const char *error_method; // the method that returns this error
    const char *error_message;
    const char *rule; // additional rule of the templates; nullptr = none
    bool has_no_longpoll;
    bool longpoll_never_waits;
    bool has_no_wait; // no waitforblockheight, like bcoin and btcd
    enum fake_batch batch;
    bool says_syncing;
    const char *first_block; // the answer of getblockhash at height 0; nullptr = the true one
    int64_t claimed_height;  // "blocks" of getblockchaininfo; 0 = the true height
    int64_t claimed_headers; // its "headers"; 0 = none
    const char *claimed_id;  // the answer of getblockhash above the true height; nullptr = an error
    const char *warnings;    // of getblockchaininfo; nullptr = null
    bool tells_no_chainwork;
    bool template_is_stuck;    // templates keep the tip of the time when this was set
    const char *authorization; // required value of the header field; nullptr = any
    size_t refused_logins;     // requests without that value
    int status;                // HTTP status to return instead of an answer; 0 = none
    const char *status_text;   // body of that answer; nullptr = none
    const char *submit_result; // JSON; nullptr = "null"
    bool submit_extends;       // an accepted block becomes the tip
    int64_t submit_delay_ms;   // delay of the answer to submitblock, like a slow connection
    int64_t template_delay_ms; // delay of getblocktemplate without long-poll
    // A method that is answered with this HTTP status and body, and the number of its calls.
    const char *recorded_method, *recorded_body;
    int recorded_status;
    size_t recorded_calls;
};

#define FAKE_METHODS 7

#define FAKE_EARLY_S 3300 // 5.5 blocks, beyond the median of eleven

struct fake_daemon;

struct fake_daemon *fake_daemon_new(struct net_loop *loop, uint16_t port);
// Closes all connections, as if the daemon was killed
void fake_daemon_free(struct fake_daemon *daemon);
struct fake_daemon_settings *fake_daemon_settings(struct fake_daemon *daemon);
uint16_t fake_daemon_port(const struct fake_daemon *daemon);

// Adds blocks and answers long-polls. `branch` makes blocks differ from others at the same height.
void fake_daemon_mine(struct fake_daemon *daemon, size_t count, uint32_t branch);
// Removes the last `depth` blocks from the best chain, then adds `count` blocks of another branch.
void fake_daemon_reorganise(struct fake_daemon *daemon, size_t depth, size_t count,
                            uint32_t branch);
int64_t fake_daemon_height(const struct fake_daemon *daemon);
struct hash256 fake_daemon_id(const struct fake_daemon *daemon, int64_t height);
struct hash256 fake_daemon_tip(const struct fake_daemon *daemon);
const uint8_t *fake_daemon_header(const struct fake_daemon *daemon, int64_t height);

// Number of calls so far, including those in batches.
size_t fake_daemon_calls(const struct fake_daemon *daemon, const char *method);
size_t fake_daemon_requests(const struct fake_daemon *daemon);  // HTTP requests
size_t fake_daemon_longpolls(const struct fake_daemon *daemon); // currently waiting
size_t fake_daemon_longpolls_begun(const struct fake_daemon *daemon);
bool fake_daemon_has_wait(const struct fake_daemon *daemon); // a waitforblockheight is pending
// The block of the last submitblock as hex; empty if there was none.
const char *fake_daemon_submitted(const struct fake_daemon *daemon);

#endif
