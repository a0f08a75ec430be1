#include "node/io/net/proxy.h"
#include "node/io/pool/daemon.h"
#include <errno.h>
#include <string.h>
#include "node/io/daemon/daemon.h"
#include "node/io/daemon/lineage.h"
#include "node/base/encoding/hex.h"
#include "node/base/telemetry/log.h"
#include "sharechain/headers/chain.h"
#include "sharechain/pool/anchor.h"

// Anchor heights are multiples of this (protocol section 1).
#define ANCHOR_PERIOD 2016
// Deeper than any expected reorganisation.
#define ANCHOR_DEPTH    144
#define CALL_TIMEOUT_MS 10000
// Longer answers are cut. Only a template can be longer, and getblocktemplate is called only to see
// whether it fails.
#define ANSWER_SIZE_MAX 65536
// Headers above the anchor whose median time covers fewer than eleven headers.
#define HEADERS_OF_FEW 10

struct rpc_client {
    struct net_loop *loop;
    struct http_client *http;
    struct daemon_client daemon;
    struct daemon_call call;
    struct json *reply; // of the last call; a view of `body`
    struct buffer body;
    struct json_value result;
    const char *method;
    bool is_good;
    bool is_reached, is_accepted; // by any call
    bool lacks_rule; // the daemon requires a consensus rule that shoal does not support
    bool is_behind;  // it refuses the call until it has synced
    struct error *error;
};

static void on_answered(void *context, const struct daemon_answer *answer)
{
    struct rpc_client *client = context;
    struct rpc_reply reply;
    net_loop_stop(client->loop);
    client->is_reached = client->is_reached || !answer->is_unreachable;
    if (answer->error != nullptr) {
        *client->error = *answer->error;
        return;
    }
    struct error problem;
    client->reply = daemon_parse_reply(&client->daemon, answer, client->method, &reply, &problem);
    if (client->reply == nullptr) {
        char rule[RPC_RULE_SIZE];
        client->lacks_rule = rpc_read_rule(&reply, rule);
        client->is_behind = reply.code == RPC_STILL_SYNCING;
        client->is_accepted = client->is_accepted || reply.is_error;
        *client->error = problem;
        return;
    }
    client->body = *answer->body; // the reply is a view of it
    *answer->body = buffer_init(client->body.size_max);
    client->result = reply.result;
    client->is_accepted = true;
    client->is_good = true;
}

struct parameter {
    const char *text; // nullptr: the parameter is `number`
    int64_t number;
    bool is_false; // a boolean false
    bool is_rules; // the argument of getblocktemplate
};

static void forget_reply(struct rpc_client *client)
{
    json_free(client->reply);
    buffer_clear(&client->body);
    client->reply = nullptr;
    client->result = (struct json_value){.document = nullptr};
}

// Makes one call and waits for client->result. False with client->error set.
static bool call(struct rpc_client *client, const char *method, const struct parameter *parameters,
                 size_t count)
{
    struct error problem;
    forget_reply(client);
    struct buffer body = buffer_init(4096);
    struct json_writer writer = json_writer_init(&body);
    rpc_begin_call(&writer, 1, method);
    for (size_t i = 0; i < count; i++) {
        if (parameters[i].is_rules) {
            json_begin_object(&writer, nullptr);
            daemon_write_rules(&client->daemon, &writer);
            json_end_object(&writer);
        } else if (parameters[i].is_false)
            json_write_bool(&writer, nullptr, false);
        else if (parameters[i].text != nullptr)
            json_write_text(&writer, nullptr, parameters[i].text);
        else
            json_write_i64(&writer, nullptr, parameters[i].number);
    }
    rpc_end_call(&writer);
    client->method = method;
    client->is_good = false;
    client->call = (struct daemon_call){};
    struct daemon_call_spec spec = {&body, CALL_TIMEOUT_MS, on_answered, client, ANSWER_SIZE_MAX};
    if (daemon_call_start(&client->call, &client->daemon, &spec, &problem)) {
        net_loop_run(client->loop);
        daemon_call_cancel(&client->call);
    } else {
        *client->error = problem;
    }
    buffer_clear(&body);
    return client->is_good;
}

static bool fail(struct rpc_client *client, const char *text)
{
    return error_set(client->error, "%s", text);
}

// Test chains never count as syncing: they report a sync whenever their last block is a day old.
static bool check_chain(struct rpc_client *client, struct pool_daemon_state *state)
{
    const struct chain_params *chain = client->daemon.params;
    char name[RPC_MESSAGE_SIZE] = "none";
    bool is_downloading = false;
    if (!call(client, "getblockchaininfo", nullptr, 0))
        return false;
    if (json_is_text(json_get(client->result, "chain")))
        rpc_read_message(json_get(client->result, "chain"), name);
    if (!lineage_has_name(chain, name))
        return error_set(
            client->error,
            "the full node runs the chain \"%s\", but the pool uses %s; correct the URL or the "
            "chain",
            name, chain->name);
    if (!json_to_i64(json_get(client->result, "blocks"), &state->height))
        return fail(client, "the reply to getblockchaininfo has no block count");
    (void)json_to_double(json_get(client->result, "difficulty"), &state->difficulty);
    if (chain->has_easy_blocks && state->difficulty <= 1)
        state->difficulty = 0; // an easy tip says nothing about the next blocks
    json_to_bool(json_get(client->result, "initialblockdownload"), &is_downloading);
    state->is_syncing =
        (is_downloading || state->height < chain->anchor_height_min) && !chain_is_toy(chain);
    int64_t median_time = 0;
    json_to_i64(json_get(client->result, "mediantime"), &median_time);
    state->lacks_fast_blocks = state->is_syncing && chain->fast_time != 0 &&
                               median_time < chain->fast_time &&
                               wall_seconds(net_loop_now(client->loop).wall) >= chain->fast_time;
    return true;
}

static const struct chain_params *ask_for_hint(struct rpc_client *client)
{
    char subversion[RPC_MESSAGE_SIZE];
    if (!call(client, "getnetworkinfo", nullptr, 0))
        return nullptr;
    rpc_read_message(json_get(client->result, "subversion"), subversion);
    return lineage_hint(client->daemon.params, subversion);
}

// Detects the daemon of another coin, also while it has no template. pool: nullptr if there is
// none.
static bool check_coin(struct rpc_client *client, const struct pool *pool,
                       struct pool_daemon_state *state)
{
    struct lineage lineage = {.wanted = client->daemon.params, .tip_height = state->height};
    int64_t height;
    if (pool != nullptr) {
        lineage.anchor_height = pool->anchor_height;
        lineage.anchor = header_id(pool->anchor_header);
        state->is_syncing |= state->height < pool->anchor_height && !chain_is_toy(pool->chain);
    }
    while (lineage_next(&lineage, &height)) {
        if (!call(client, "getblockhash", &(struct parameter){.number = height}, 1) &&
            lineage.step == LINEAGE_ANCHOR)
            return false;
        lineage_take(&lineage, client->result);
    }
    state->other_coin = lineage_other_coin(&lineage);
    state->lacks_anchor = lineage.lacks_anchor;
    if (!lineage_is_right(&lineage, client->daemon.shown, client->error))
        return false;
    state->hinted = lineage_is_open(&lineage) ? ask_for_hint(client) : nullptr;
    return true;
}

// Detects a daemon that has forked off the coin's chain under the same name: it requires unknown
// rules. Other errors do not matter here; a daemon without peers has no template.
static bool check_rules(struct rpc_client *client, struct pool_daemon_state *state)
{
    if (call(client, "getblocktemplate", &(struct parameter){.is_rules = true}, 1))
        return true;
    // This is how btcd and bchd report their sync; they lack "initialblockdownload".
    state->is_syncing = client->is_behind && !chain_is_toy(client->daemon.params);
    return !client->lacks_rule;
}

static bool check(struct rpc_client *client, const struct pool *pool,
                  struct pool_daemon_state *state)
{
    return check_chain(client, state) && check_coin(client, pool, state) &&
           (state->is_syncing || check_rules(client, state));
}

// The serialized header at a height.
static bool get_header(struct rpc_client *client, int64_t height, uint8_t header[HEADER_SIZE])
{
    char id[65];
    if (!call(client, "getblockhash", &(struct parameter){.number = height}, 1))
        return false;
    if (!json_to_text(client->result, id, sizeof(id)))
        return fail(client, "the reply to getblockhash has no hash");
    const struct parameter parameters[2] = {{.text = id}, {.is_false = true}};
    if (!call(client, "getblockheader", parameters, 2))
        return false;
    struct hash256 wanted;
    if (!json_to_hex(client->result, header, HEADER_SIZE) || !hash_from_display(&wanted, id))
        return fail(client, "the reply to getblockheader has no header of 80 bytes");
    struct hash256 found = header_id(header);
    return hash_equal(&wanted, &found) || fail(client, "getblockheader returned another header");
}

static bool try_headers(struct rpc_client *client, struct header_chain *chain, bool *fits)
{
    static const struct hash256 done = {}; // the daemon has checked their proof of work
    int64_t height = header_chain_anchor(chain)->height;
    uint8_t header[HEADER_SIZE];
    *fits = true;
    for (int64_t i = 1; i <= HEADERS_OF_FEW && *fits; i++) {
        if (!get_header(client, height + i, header))
            return false;
        *fits = header_chain_add(chain, header, &done) == VERDICT_VALID;
    }
    return true;
}

// Checks that the pool accepts the headers above the anchor. Its median time looks back to the
// anchor at most, while the coin's looks further, so the coin may have accepted a header that the
// pool rejects. At height 0 both rules are the same.
static bool try_anchor(struct rpc_client *client, const struct pool *pool, bool *fits)
{
    struct env env;
    *fits = pool->anchor_height == 0;
    if (*fits)
        return true;
    struct log *log = log_new_silent();
    bool is_tried = net_env_init(&env, log) || fail(client, "no random numbers from the system");
    if (is_tried) {
        struct header_chain *chain = header_chain_new(&env, pool, nullptr);
        is_tried = try_headers(client, chain, fits);
        header_chain_free(chain);
    }
    log_free(log);
    return is_tried;
}

// Lowers *height to the last possible anchor that is early enough before the change to fast blocks
// (pool_anchor_is_late). It uses a binary search, because each year of fast blocks adds 260
// candidates that are too late. Overwrites the pool's anchor.
static bool skip_late_anchors(struct rpc_client *client, struct pool *pool, int64_t *height)
{
    if (pool->chain->fast_time == 0)
        return true;
    int64_t low = pool->chain->anchor_height_min / ANCHOR_PERIOD, high = *height / ANCHOR_PERIOD;
    for (int64_t tried = high; low < high; tried = (low + high + 1) / 2) {
        pool->anchor_height = (uint32_t)(tried * ANCHOR_PERIOD);
        if (!get_header(client, pool->anchor_height, pool->anchor_header))
            return false;
        if (pool_anchor_is_late(pool))
            high = tried - 1;
        else
            low = tried;
    }
    *height = high * ANCHOR_PERIOD;
    return true;
}

static bool read_anchor(struct rpc_client *client, struct pool *pool)
{
    struct pool_daemon_state state = {.height = 0};
    if (!check(client, nullptr, &state))
        return false;
    // The anchor of a pool never changes, and one from a half-synced chain could be years old.
    if (state.is_syncing)
        return error_set(
            client->error,
            "the full node still downloads the chain and is at block %lld; wait until it is "
            "synced: the pool's anchor comes from the end of the chain and cannot be changed "
            "later",
            (long long)state.height);
    int64_t deep = state.height > ANCHOR_DEPTH ? state.height - ANCHOR_DEPTH : 0;
    int64_t height = deep - deep % ANCHOR_PERIOD;
    if (!skip_late_anchors(client, pool, &height))
        return false;
    for (bool fits = false; !fits; height -= ANCHOR_PERIOD) {
        pool->anchor_height = (uint32_t)height;
        if (!get_header(client, height, pool->anchor_header) || !try_anchor(client, pool, &fits))
            return false;
    }
    if (!pool->chain->retarget_reaches_before || pool->anchor_height == 0)
        return true;
    uint8_t bytes[HEADER_SIZE];
    if (!get_header(client, (int64_t)pool->anchor_height - 1, bytes))
        return false;
    pool->anchor_prev_time = header_decode(bytes).time;
    return true;
}

static bool client_open(struct rpc_client *client, const struct pool_daemon *daemon,
                        const struct chain_params *chain)
{
    struct backend_daemon_config config = {.url = daemon->url,
                                           .user = daemon->user,
                                           .password = daemon->password,
                                           .cookie_file = daemon->cookie_file};
    struct error problem;
    client->daemon.params = chain;
    client->loop = net_loop_new();
    if (client->loop == nullptr)
        return error_set(client->error, "cannot start the event loop: %s", strerror(errno));
    net_proxy_set(client->loop, daemon->proxy != nullptr ? daemon->proxy : "");
    client->http = http_client_new(client->loop);
    if (client->http == nullptr)
        return fail(client, "the system lacks resources for the HTTP client");
    if (!daemon_client_init(&client->daemon, &config, chain, &problem))
        return fail(client, problem.text);
    client->daemon.http = client->http;
    client->daemon.connect_timeout_ms = CALL_TIMEOUT_MS;
    return true;
}

static void client_close(struct rpc_client *client)
{
    forget_reply(client);
    daemon_client_clear(&client->daemon);
    http_client_free(client->http);
    net_loop_free(client->loop);
}

// A daemon may deny this call, so its failure is no error.
static bool is_blocks_only(struct rpc_client *client)
{
    const struct error before = *client->error;
    bool is_answered = call(client, "getnetworkinfo", nullptr, 0);
    *client->error = before;
    return is_answered && rpc_is_blocks_only(client->result);
}

bool pool_daemon_check(const struct pool_daemon *daemon, const struct chain_params *chain,
                       const struct pool *pool, struct pool_daemon_state *state,
                       struct error *error)
{
    struct rpc_client client = {.error = error};
    *state = (struct pool_daemon_state){.height = 0};
    bool is_good = client_open(&client, daemon, chain) && check(&client, pool, state);
    state->is_blocks_only = is_good && is_blocks_only(&client);
    state->is_reached = client.is_reached;
    state->is_accepted = client.is_accepted;
    client_close(&client);
    return is_good;
}

bool pool_daemon_anchor(const struct pool_daemon *daemon, struct pool *pool, struct error *error)
{
    struct rpc_client client = {.error = error};
    bool is_good = client_open(&client, daemon, pool->chain) && read_anchor(&client, pool);
    client_close(&client);
    return is_good;
}
