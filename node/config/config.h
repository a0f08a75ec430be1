// The configuration of a node. One table (table.c) defines all keys; the INI file, the
// environment variables, the flags and their help follow from it. Key "stratum-listen" is the flag
// --stratum-listen, the variable SHOAL_STRATUM_LISTEN and `listen` in section [stratum] of the
// file. Flags override the environment, which overrides the file. All override the answers of the
// first start in a browser (node/setup), which are in the data directory. Commands read the
// configuration; other code receives the finished struct.
#ifndef SHOAL_NODE_CONFIG_CONFIG_H
#define SHOAL_NODE_CONFIG_CONFIG_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/bytes.h"
#include "node/base/error.h"
#include "node/base/telemetry/log.h"
#include "node/base/limits.h"

#define CONFIG_TEXT_SIZE      1024
#define CONFIG_LIST_MAX       8
#define CONFIG_NOTIFY_MAX     100 // the longest list
#define CONFIG_WARNINGS_MAX   4
#define CONFIG_ROWS_MAX       80
#define CONFIG_NODE_NAME_SIZE 64
// Placeholders in upstream_user and upstream_password.
#define UPSTREAM_ADDRESS     "{address}"
#define UPSTREAM_WORKER      "{worker}"
#define UPSTREAM_AUX_ADDRESS "{doge}"
#define UPSTREAM_OPTIONS     "{options}"
#define UPSTREAM_ALLOW_ALL   "all"        // in upstream_allow
#define UPSTREAM_ALLOW_ONLY  "only"       // likewise
#define CONFIG_DEFAULT_FILE  "shoal.conf" // in the data directory, unless `config` names another
#define CONFIG_SETUP_FILE    "setup.conf" // in the data directory: answers of the first start

// The source of a value; later ones override earlier ones.
enum config_layer {
    CONFIG_LAYER_DEFAULT,
    CONFIG_LAYER_SETUP,
    CONFIG_LAYER_FILE,
    CONFIG_LAYER_ENVIRONMENT,
    CONFIG_LAYER_FLAG
};

// How a reload applies a changed key.
enum config_reload {
    CONFIG_RESTART = 0, // not applied; reported as needing a restart
    CONFIG_AT_ONCE,     // takes effect immediately
    CONFIG_DAEMONS,     // reconnects to the daemons
    CONFIG_AUX_DAEMONS, // reconnects to the daemons of the auxiliary chain
    CONFIG_LISTENERS,   // reopens the miners' ports; connected miners stay
    CONFIG_DASHBOARD,   // restarts the HTTP server
};

// A switch whose default depends on the pool, which the configuration does not contain.
enum config_choice { CONFIG_AUTO, CONFIG_OFF, CONFIG_ON };

struct config_list {
    size_t count;
    char items[CONFIG_LIST_MAX][CONFIG_TEXT_SIZE];
};

// Like config_list, with room for a line for each owner.
struct config_receivers {
    size_t count;
    char items[CONFIG_NOTIFY_MAX][CONFIG_TEXT_SIZE];
};

// How to reach the daemons of a chain.
struct config_daemons {
    struct config_list urls; // most preferred first
    char user[256];
    char password[256];
    char cookie[CONFIG_TEXT_SIZE];
    uint32_t poll_s;
};

// Messages about suspicious settings that are not errors.
struct config_warnings {
    size_t count;
    struct error items[CONFIG_WARNINGS_MAX];
};

// Checked values from all sources.
struct config {
    char config_file[CONFIG_TEXT_SIZE]; // "" if none
    char pool[CONFIG_TEXT_SIZE];        // the pool file
    char leave_pool[65];         // the id of a pool that `pool` may replace, or its beginning
    char data[CONFIG_TEXT_SIZE]; // the data directory
    char node_name[CONFIG_NODE_NAME_SIZE];   // "" if not set
    bool is_one_of_several;                  // the setting `site`; see config_is_site
    struct config_list seed;                 // "host:port/key"
    bool is_first_node;                      // first node of its pool (--first-node)
    char secret[65];                         // 64 hex digits, or ""
    char replaced_secrets[CONFIG_TEXT_SIZE]; // see replaced.h
    bool setup; // serve a page for the first start while pool or daemon are missing
    char setup_code[65];
    char proxy[CONFIG_TEXT_SIZE]; // proxy_url.h; "" for none. It switches off keys: proxy.c
    bool upnp;
    enum config_choice rendezvous;      // auto: on in built-in pools
    struct config_list rendezvous_node; // "host:port"; replaces the bootstrap hosts
    struct config_daemons daemon;       // without URLs, a daemon is sought on this machine
    struct config_daemons aux_daemon;
    // While the auxiliary chain is unavailable, miners with an address on it are disconnected.
    bool aux_required;
    enum config_choice borrow;         // read it with config_borrows
    struct config_list lender;         // node ids of trusted lenders as lower-case hex
    enum config_choice lend_templates; // auto: on in built-in pools
    struct config_list peer_listen;    // "0.0.0.0:8400"; empty: outbound connections only
    struct config_list peer_public;    // "203.0.113.5" or "203.0.113.5:8400"
    bool peer_entry, peer_proof;
    uint32_t peer_inbound, peer_outbound; // maximum numbers of connections
    struct config_list stratum_listen;    // "0.0.0.0:3333"
    uint32_t stratum_connections;         // maximum
    uint32_t stratum_connections_per_address;
    struct config_list stratum_listen_proxied;
    struct config_list stratum_listen_customers;
    uint32_t stratum_fee; // percent of the customers' work for the pool
    char stratum_fee_address[256], stratum_fee_aux_address[256]; // as typed
    char stratum_address[272];     // as miners reach it (host_port.h); "": detected
    double stratum_difficulty;     // initial; 0: by chain and device
    double stratum_difficulty_min; // 0: by chain
    double stratum_shares_per_minute;
    uint32_t stratum_version_mask;              // 1fffe000
    struct config_list stratum_device_override; // user-agent prefixes, "*" for all
    bool stratum_public;                        // serve miners of other nodes
    struct config_list upstream_url;            // fall-back pools (pool_url.h), preferred first
    char upstream_user[256];                    // "{address}.{worker}"
    bool is_upstream_user_ignored;              // it was a factory address
    struct config_list upstream_allow;          // payout addresses that may use a fixed user
    char upstream_password[256];                // "": the miner's options
    uint32_t upstream_after_s, upstream_back_s; // delays after own work ends and returns
    uint32_t upstream_share;            // percent of each miner's time, while the node has work
    char http_listen[CONFIG_TEXT_SIZE]; // "" for no dashboard
    struct config_list http_host;       // host names of the dashboard
    struct config_list http_origin;     // websites that may embed it: "https://host:port"
    char http_tls_cert[CONFIG_TEXT_SIZE], http_tls_key[CONFIG_TEXT_SIZE]; // PEM files; "" for none
    bool http_plain;            // no TLS, also for clients with public addresses
    bool http_public;           // public pages need no account
    bool devices;               // read power and temperature of miners
    double temperature_limit_c; // of a device; 0: none
    double power_price, coin_price, aux_coin_price; // 0: unknown
    char currency[16];
    struct config_receivers notify; // receivers of notifications (receiver.h)
    double notify_away_minutes;
    char notify_secret[65];          // 64 hex digits; "": the one in the store
    char notify_program[512];        // an absolute path; "" for none
    char otlp_url[CONFIG_TEXT_SIZE]; // full URL of a trace collector; "" for none
    enum log_level log_level;
    enum log_form log_form;
    struct config_warnings warnings;
    enum config_layer given[CONFIG_ROWS_MAX]; // the source of each row's value
    bool is_invited[CONFIG_ROWS_MAX];         // the value comes from the invitation in `pool`
};

// Reads defaults, CONFIG_SETUP_FILE, the file (if `config` is set in arguments or environment), the
// environment and the arguments after the command's name; later ones override earlier ones. False
// with an error that names key, value, source and valid values.
bool config_read(int argc, const char *const *argv, struct config *config, struct error *error);
// Like config_read, but without the check for required keys, for commands that only need the data
// directory. It ignores unknown keys in CONFIG_SETUP_FILE: a later release may have saved them, and
// a restore must lead back from it.
bool config_read_partly(int argc, const char *const *argv, struct config *config,
                        struct error *error);
// The same, but it skips the bad lines of a damaged CONFIG_SETUP_FILE.
bool config_read_for_restore(int argc, const char *const *argv, struct config *config,
                             struct error *error);
// True if the pool is set, and a daemon or a way to mine without one, so that a first start in a
// browser has nothing to ask.
bool config_is_complete(const struct config *config);
// Whether visitors without a role, and owners of miners, may see the node's name. Operators often
// choose a host name, so it is hidden if the node has guests or may hide its IP address.
bool config_is_name_public(const struct config *config);
// True for a node of a site, whose miners have other places to go to: it is one of several nodes,
// or behind a load balancer.
bool config_is_site(const struct config *config);
// True if the node may borrow templates for each coin whose daemons have none. The default follows
// `secret`, so a running node keeps it until the restart that changes the secret.
bool config_borrows(const struct config *config);
// True if the owner has named lenders, or the pool is private.
bool config_has_trusted_lenders(const struct config *config);
// The reference of all keys, wrapped to `width` columns; docs/reference/configuration.md contains
// it.
void config_write_help(struct buffer *out, size_t width);
// All values as an INI file, without secrets.
void config_write_values(const struct config *config, struct buffer *out);
// Writes all values that were set, with secrets, as a CONFIG_SETUP_FILE for another data directory.
// Leaves out the pool file, whose path differs there, and programs, which that file may not set.
void config_write_setup(const struct config *config, struct buffer *out);
// Completes the error of a value that cannot be used, such as a port that is taken: names the key,
// and the place in which a change of it takes effect. Returns false.
bool config_error_name_key(const struct config *config, const char *key, struct error *error);
// The source of the value of one key.
enum config_layer config_layer_of(const struct config *config, const char *key);
// True if the owner has chosen upstream-user, even if that has its default value.
bool config_has_upstream_user(const struct config *config);
// Copies the value of one key, and its source.
void config_copy_key(struct config *to, const struct config *from, const char *key);
// Calls config_copy_key for all keys whose kind of reload is `part`.
void config_copy_part(struct config *to, const struct config *from, enum config_reload part);
// Calls `visit` with the name of every key whose value differs between the two.
void config_compare(const struct config *a, const struct config *b,
                    void (*visit)(void *context, const char *key), void *context);

#endif
