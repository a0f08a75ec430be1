// Calls to one coin daemon: its address and credentials, pending calls, and error messages that say
// what to do. Used only by the backend, which decides when to call and how to react.
#ifndef SHOAL_NODE_IO_DAEMON_DAEMON_H
#define SHOAL_NODE_IO_DAEMON_DAEMON_H

#include <sys/queue.h>
#include "node/base/error.h"
#include "node/coin/block_template_sieve.h"
#include "node/io/daemon/backend.h"
#include "node/io/daemon/cookie.h"
#include "node/io/daemon/local.h"
#include "node/io/daemon/program.h"
#include "node/io/daemon/rpc.h"
#include "node/io/net/lane.h"
#include "node/io/http/client.h"

struct daemon_client {
    struct http_client *http;
    const struct chain_params *params;
    struct daemon_program program; // a guess until the daemon has named itself
    int64_t connect_timeout_ms;
    struct http_url url;                // with the current user and password
    char shown[128];                    // the URL for messages: cut if long, and marked as private
    char cookie_file[COOKIE_PATH_SIZE]; // empty: user and password are configured
    bool is_local;                      // as in struct backend_daemon_config
    char data[COOKIE_PATH_SIZE];        // as in struct backend_daemon_config
    bool searches_cookie;               // cookie_file is the last one tried; empty before the first
    unsigned cookies_count;             // number of different cookies read so far
    bool skips_keys;                    // a leading rpcuser= or rpcpassword= is not sent
    struct net_lane *reader;            // reads the cookie file; nullptr before the first read
    bool is_reading;
    LIST_HEAD(, daemon_call) waiting;              // calls that wait for the cookie file
    size_t file;                                   // as in struct cookie
    struct mono_time login_at[LOCAL_LOGINS_COUNT]; // by file: until then, calls omit its login
    // Until a local daemon is found: its usual address, and another one from its configuration.
    char usual_url[LOCAL_URL_SIZE], other_url[LOCAL_URL_SIZE];
    bool needs_conf; // the first refused call has `reader` look for that one
    bool is_at_other;
    const char *remote_advice; // only if is_local
};

// False with a message in `error` if the configuration is wrong. Does not read the cookie file.
bool daemon_client_init(struct daemon_client *client, const struct backend_daemon_config *config,
                        const struct chain_params *params, struct error *error);
// Makes the next call begin at the usual address, while a local daemon is sought.
void daemon_client_search_anew(struct daemon_client *client);
// Wipes user and password. No call may be pending.
void daemon_client_clear(struct daemon_client *client);

// Result of a call: either body or error is set.
struct daemon_answer {
    struct buffer *body;       // not empty; nullptr on failure
    int status;                // HTTP status
    const struct error *error; // message for the log; nullptr if body is set
    bool is_unreachable;       // no connection was established
    bool has_timed_out;        // the daemon had no free thread for the call in time
    bool is_unsent;            // with has_timed_out: it was the connection that timed out
    int64_t duration_ms;
};
typedef void daemon_answered(void *context, const struct daemon_answer *answer);

// State of one call. The owner zeroes it before use and cancels it before freeing it.
struct daemon_call {
    struct daemon_client *client;
    struct http_exchange *exchange; // nullptr: nothing is being sent
    bool was_refused;               // it waits for the daemon's configuration, not for a cookie
    LIST_ENTRY(daemon_call) waiting_entry;
    bool is_waiting; // waits for the cookie file
    const char *body;
    size_t body_size;
    int64_t timeout_ms;
    size_t cut_size;
    struct template_sieve sieve;
    unsigned cookie;  // number of the cookie that was sent
    bool skips_keys;  // client->skips_keys when the call was sent
    bool has_login;   // a login was sent
    bool has_retried; // sent again with other credentials
    daemon_answered *answered;
    void *context;
};

struct daemon_call_spec {
    const struct buffer *body; // borrowed until answered or cancelled
    int64_t timeout_ms;
    daemon_answered *answered; // always called from a later turn of the loop
    void *context;
    size_t cut_size; // only this many bytes of the answer are kept; 0: all
};
// False with a message in `error` if the call could not be started. No other call may be pending in
// `call`.
bool daemon_call_start(struct daemon_call *call, struct daemon_client *client,
                       const struct daemon_call_spec *spec, struct error *error);
// True if `answered` will still be called.
bool daemon_call_is_pending(const struct daemon_call *call);
void daemon_call_cancel(struct daemon_call *call); // does nothing if no call is pending

// Writes "rules", the consensus rules that the caller of getblocktemplate supports, on chains that
// have this member.
void daemon_write_rules(const struct daemon_client *client, struct json_writer *writer);
// Describes an unsupported consensus rule of the daemon and what to do.
void daemon_describe_rule(const struct daemon_client *client, const char *rule,
                          struct error *error);
// Describes a failed reply to `method`: an error reply, or nullptr if the body was not JSON-RPC.
void daemon_describe_reply(const struct daemon_client *client, int status, const char *method,
                           const struct rpc_reply *reply, struct error *error);
// Parses a body with one reply. nullptr with a message in `error` if it is an error reply or no
// reply at all; reply->is_error distinguishes the two.
struct json *daemon_parse_reply(const struct daemon_client *client,
                                const struct daemon_answer *answer, const char *method,
                                struct rpc_reply *reply, struct error *error);

#endif
