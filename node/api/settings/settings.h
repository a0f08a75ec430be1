// A change of the configuration from a browser. A card edits some keys of CONFIG_SETUP_FILE, and
// leaves the others as they are. The result is written beside that file, read as a start would read
// it, and tested against daemons, seeds, pools or ports. The caller then puts the file in place:
// actions/settings.c for one card of the page Settings, node/setup for all cards of the
// first start at once.
//
// Flags, environment and the configuration file override the browser, so their keys are locked.
#ifndef SHOAL_NODE_API_SETTINGS_SETTINGS_H
#define SHOAL_NODE_API_SETTINGS_SETTINGS_H

#include "node/api/routing/parameter.h"
#include "node/base/error.h"
#include "node/base/encoding/plain_text.h"
#include "node/config/setup.h"
#include "node/io/certificate.h"
#include "node/io/http/request.h"
#include "node/io/net/lane.h"
#include "node/mining/trial/daemon.h"
#include "sharechain/pool/pool.h"

#define SETTINGS_TEXT_MAX     8192 // bytes of a member of the request
#define SETTINGS_RESULT_SIZE  512
#define SETTINGS_HOST_SIZE    256
#define SETTINGS_PROBLEMS_MAX 16 // more than the first start has fields

struct settings_change;

// Both functions block, and return false after they have added a problem to the change.
struct settings_card {
    const char *name;
    bool (*edit)(struct settings_change *change);
    bool (*test)(struct settings_change *change); // tests `fresh`, sets `result`; may be nullptr
};
extern const struct settings_card settings_daemon, settings_aux_daemon, settings_templates,
    settings_proxy, settings_pool, settings_seeds, settings_ports, settings_public,
    settings_fall_back, settings_prices, settings_hosts, settings_tried_devices;

struct settings_problem {
    const char *card; // its name; "" if the problem is one of the whole change
    struct api_problem problem;
};

// Has copies of all that it uses, so that any thread can run it.
struct settings_change {
    const struct settings_card *const *cards; // static, in the order in which they run
    size_t cards_count;
    bool is_test; // nothing is to be saved
    // No node runs yet. The request has an object for each card, under the card's name. A locked
    // key keeps its value without a problem, and `pool` is zero unless one is configured.
    bool is_first_start;
    bool has_had_peers; // the running node knows other nodes of its pool
    bool is_first_node; // swarm_is_first_node
    bool has_synced_peer;
    struct buffer request_text;
    struct json *request;
    // How the request has reached the node; zeros on the control socket.
    struct http_request route;                                                 // without its texts
    char host[SETTINGS_HOST_SIZE], origin[SETTINGS_HOST_SIZE], connection[32]; // header fields
    int argc;
    const char *const *argv;
    struct config running; // at the first start, http_listen is the address of its page
    struct pool pool;      // the running one; after settings_pool's edit, the new one

    const struct settings_card *card; // the one that runs now, or nullptr
    struct config before;             // all layers, as the files are now
    struct config setup;              // CONFIG_SETUP_FILE alone, with the edits
    struct config fresh;              // all layers, with the edits
    struct pool left;                 // the running pool, once settings_pool's edit has begun
    struct pool stored;    // only at the first start: the pool of the store; zeros if there is none
    bool is_return;        // the node returns to an earlier pool and its seeds
    bool has_other_secret; // the pool stays, but not its secret
    bool has_invited_secret, has_invited_rendezvous; // an invitation supplied these
    bool has_invited_maker, trusts_maker;
    bool has_created_secret;
    bool toggles_first_node; // the caller must do that: the store has this state, not a key
    struct trial_daemon daemon, aux_daemon; // results of detecting each daemon's coin
    struct certificate_files certificate;   // for a restart of the dashboard's server
    char path[CONFIG_PATH_SIZE];            // path of CONFIG_SETUP_FILE
    bool needs_restart;                     // a reload cannot apply the change
    char result[SETTINGS_RESULT_SIZE];      // sentences for the operator
    struct settings_problem problems[SETTINGS_PROBLEMS_MAX];
    size_t problems_count;
};

// `request` is a JSON object; it is copied. The caller fills the other inputs.
struct settings_change *settings_change_new(const struct settings_card *const *cards, size_t count,
                                            struct text_span request);
void settings_change_free(struct settings_change *change);
// Reads the files and makes the edits of all cards in memory, also after one has failed, so that
// the operator sees all wrong answers at once. False if there are problems.
bool settings_change_edit(struct settings_change *change);
// Edits and tests; blocks for seconds. Unless there is a problem or it is only a test,
// private_file_commit of change->path then saves the change.
void settings_change_run(struct settings_change *change);
// Call it after the commit. Blocks on the disk only if the proxy has changed, which restarts the
// node.
void settings_change_finish(const struct settings_change *change);
// Edits the CONFIG_SETUP_FILE of this data directory without any test. `call` is that of the
// lane, or nullptr.
bool settings_rewrite(const char *data, void (*edit)(void *context, struct config *setup),
                      void *context, struct net_call *call, struct error *error);

// Whether the configuration says how the node joins its pool: by seeds, by rendezvous, or as the
// first node. `pool` may be nullptr.
bool settings_has_way_in(const struct config *config, const struct pool *pool);
// True if a coin of the pool allows no empty blocks, so that borrowing needs a trusted lender.
bool settings_needs_lender(const struct pool *pool);
// Reads a hashrate as the card of the pool does. False with a sentence.
bool settings_read_hashrate(const char *text, double *hashrate, struct error *sentence);

// The i-th key that a browser may set; nullptr past the end.
const char *settings_key(size_t i);
// True if a browser may not set this key; `sentence` then says why. A key is locked if a flag, the
// environment or the configuration file sets it or a related key, such as a daemon's password.
// `running` is the node's pool, for the advice on the key `pool`; nullptr for other keys, or before
// the first start.
bool settings_is_locked(const struct config *config, const struct pool *running, const char *key,
                        struct error *sentence);

#endif
