#include "node/setup/survey.h"
#include <stdio.h>
#include <string.h>
#include "node/api/settings/ports.h"
#include "node/base/addresses/url.h"
#include "node/coin/chain_names.h"
#include "node/coin/pow/target.h"
#include "node/coin/test_networks.h"
#include "node/config/table.h"
#include "node/config/values/invitation_text.h"
#include "node/config/values/proxy_url.h"
#include "sharechain/pool/built_in.h"

#define HASHES_PER_DIFFICULTY 4294967296.0 // of the daemons' unit, for all algorithms

static double anchor_difficulty(const struct pool *pool)
{
    struct u256 target;
    (void)target_expand(header_decode(pool->anchor_header).bits, &target);
    return target_to_difficulty(&target, pow_algorithm(POW_SHA256D));
}

// The hashes for an average block. The blocks of a daemon that still downloads its chain may be
// millions of times easier than new ones; the anchor of the built-in pool is then more recent.
static void write_block_work(struct json_writer *writer, const struct trial_daemon *found)
{
    struct pool pool;
    double difficulty = found->state.difficulty;
    int64_t height = found->state.height;
    if (found->state.is_syncing && found->chain != nullptr &&
        pool_built_in_find(found->chain->name, &pool) && pool.anchor_height > height) {
        difficulty = anchor_difficulty(&pool);
        height = pool.anchor_height;
    }
    if (found->state.lacks_fast_blocks)
        difficulty /= FAST_BLOCKS_PER_LEVEL;
    json_write_double(writer, "block_work", difficulty * HASHES_PER_DIFFICULTY);
    json_write_i64(writer, "block_work_height", height);
}

// `chain` is nullptr if it is unknown.
static void write_product(struct json_writer *writer, const struct chain_params *chain)
{
    json_write_text(writer, "product", chain == nullptr ? nullptr : chain->daemon_product);
    json_write_text(writer, "product_url", chain == nullptr ? nullptr : chain->daemon_site);
}

static void write_coin(struct json_writer *writer, const struct chain_params *chain)
{
    json_write_text(writer, "aux_coin", chain_title(chain));
    json_write_text(writer, "program", chain->daemon_name);
    write_product(writer, chain);
    json_write_u64(writer, "port", chain->rpc_port);
}

// The second coin of a pool.
static void write_aux(struct json_writer *writer, const char *name, const struct aux_chain *aux)
{
    if (aux == nullptr) {
        json_write_null(writer, name);
        return;
    }
    json_begin_object(writer, name);
    json_write_text(writer, "chain", aux->params.name);
    write_coin(writer, &aux->params);
    json_end_object(writer);
}

// The first row that has the usual port of this chain. `except` is skipped. nullptr: none.
static const struct chain_params *find_by_port(const struct chain_params *chain,
                                               const struct chain_params *except)
{
    const struct chain_params *row;
    for (size_t i = 0; (row = chain_params_row(i)) != nullptr; i++) {
        if (row != except && row->rpc_port == chain->rpc_port)
            return row;
    }
    return nullptr;
}

// Returns the daemon's chain, or nullptr if it is unknown. If the daemon has not answered, the
// chain is inferred from its port, unless two chains use that port.
static const struct chain_params *known_chain(const struct trial_daemon *found)
{
    const struct chain_params *chain = found->chain;
    bool is_guess = chain != nullptr && error_is_set(&found->error);
    return is_guess && find_by_port(chain, chain) != nullptr ? nullptr : chain;
}

void setup_survey_write_daemon(struct json_writer *writer, const char *name,
                               const struct trial_daemon *found)
{
    struct pool public;
    const struct chain_params *known = known_chain(found);
    bool has_public = found->chain != nullptr && pool_built_in_find(found->chain->name, &public);
    json_begin_object(writer, name);
    json_write_text(writer, "url", found->url);
    json_write_text(writer, "cookie", found->cookie);
    json_write_text(writer, "chain", known == nullptr ? nullptr : known->name);
    json_write_text(writer, "program",
                    found->chain == nullptr ? nullptr : found->chain->daemon_name);
    write_product(writer, known);
    json_write_text(writer, "usual_product",
                    found->chain == nullptr ? nullptr : found->chain->daemon_product);
    json_write_bool(writer, "is_accepted", found->state.is_accepted);
    json_write_i64(writer, "height", found->state.height);
    json_write_bool(writer, "is_syncing", found->state.is_syncing);
    write_block_work(writer, found);
    if (found->chain != nullptr)
        json_write_bool(writer, "needs_lender", !chain_allows_empty_blocks(found->chain));
    write_aux(writer, "aux", found->chain == nullptr ? nullptr : aux_chain_usual(found->chain));
    write_aux(writer, "public_aux", has_public ? public.aux_chain : nullptr);
    json_write_text(writer, "problem", !error_is_set(&found->error) ? nullptr : found->error.text);
    json_end_object(writer);
}

void setup_survey_write_pool(struct json_writer *writer, const struct pool *pool,
                             bool has_rendezvous)
{
    json_begin_object(writer, "pool");
    json_write_text(writer, "name", pool->name);
    json_write_text(writer, "chain", pool->chain->name);
    write_product(writer, pool->chain);
    write_aux(writer, "aux", pool->aux_chain);
    json_write_bool(writer, "needs_lender", settings_needs_lender(pool));
    json_write_text(writer, "becomes_public",
                    pool_is_built_in(pool) ? POOL_BUILT_IN_PUBLIC
                    : has_rendezvous       ? INVITATION_RENDEZVOUS_PUBLIC
                                           : nullptr);
    json_end_object(writer);
}

// The hashes for a block of today, at the coin's hashrate of the anchor's time, if fast blocks have
// come as planned. The page prefers the figure of a daemon.
static double estimate_block_work(const struct pool *pool, struct wall_time now)
{
    struct header anchor = header_decode(pool->anchor_header);
    uint32_t fast_time = pool->chain->fast_time;
    double work = anchor_difficulty(pool) * HASHES_PER_DIFFICULTY;
    bool has_become_fast = anchor.time < fast_time && wall_seconds(now) >= fast_time;
    return has_become_fast ? work / FAST_BLOCKS_PER_LEVEL : work;
}

// The facts by which the page recommends a coin. A test chain has no title.
static void write_public_coin(struct json_writer *writer, const struct pool *pool,
                              struct wall_time now)
{
    const struct chain_params *real = chain_real_network(pool->chain);
    json_begin_object(writer, pool->name);
    json_write_text(writer, "title", pool->chain->title);
    json_write_text(writer, "real_title", real == nullptr ? nullptr : real->title);
    json_write_u64(writer, "download_gb", pool->chain->daemon_download_gb);
    json_write_text(writer, "algorithm", pow_algorithm(pool->chain->pow)->name);
    json_write_double(writer, "block_work", estimate_block_work(pool, now));
    json_write_u64(writer, "port", pool->chain->rpc_port);
    write_product(writer, pool->chain);
    json_end_object(writer);
}

static void write_public(struct json_writer *writer, struct wall_time now)
{
    struct pool pool;
    json_begin_object(writer, "public");
    json_begin_array(writer, "chains");
    for (size_t i = 0; pool_built_in_name(i) != nullptr; i++)
        json_write_text(writer, nullptr, pool_built_in_name(i));
    json_end_array(writer);
    // Without a daemon, the chosen pool decides the second coin.
    json_begin_object(writer, "aux");
    for (size_t i = 0; pool_built_in_name(i) != nullptr; i++) {
        if (pool_built_in_find(pool_built_in_name(i), &pool))
            write_aux(writer, pool_built_in_name(i), pool.aux_chain);
    }
    json_end_object(writer);
    json_begin_object(writer, "coins");
    for (size_t i = 0; pool_built_in_name(i) != nullptr; i++) {
        if (pool_built_in_find(pool_built_in_name(i), &pool))
            write_public_coin(writer, &pool, now);
    }
    json_end_object(writer);
    json_begin_array(writer, "needs_lender");
    for (size_t i = 0; pool_built_in_name(i) != nullptr; i++) {
        if (pool_built_in_find(pool_built_in_name(i), &pool) && settings_needs_lender(&pool))
            json_write_text(writer, nullptr, pool_built_in_name(i));
    }
    json_end_array(writer);
    json_write_text(writer, "becomes_public", POOL_BUILT_IN_PUBLIC);
    json_end_object(writer);
}

// Without user and password.
static const char *shown_url(const struct config_daemons *daemons)
{
    const char *text = daemons->urls.items[0];
    const struct url url = url_split_at_last_login(text_span_of(text));
    return url.has_login ? url.address.at : text;
}

static void write_configured(struct json_writer *writer, const struct config *config)
{
    const struct config_daemons *configured = &config->daemon;
    struct trial_daemon found = {.chain = nullptr};
    const struct pool_daemon daemon = {configured->urls.items[0], configured->user,
                                       configured->password, configured->cookie, config->proxy};
    (void)trial_daemon_detect(&daemon, &found);
    snprintf(found.url, sizeof(found.url), "%s", shown_url(configured));
    setup_survey_write_daemon(writer, "daemon", &found);
}

// Chains with one port can keep their cookie files in different folders, as testnet4 and chipnet
// do.
static void try_other_folders(const struct chain_params *usual, const char *data,
                              struct trial_daemon *found)
{
    const struct chain_params *row;
    struct trial_daemon other;
    for (size_t i = 0; !found->state.is_accepted && (row = chain_params_row(i)) != nullptr; i++) {
        if (row->rpc_port == usual->rpc_port && row->daemon_folder != nullptr &&
            usual->daemon_folder != nullptr &&
            strcmp(row->daemon_folder, usual->daemon_folder) != 0 &&
            trial_daemon_find(row, data, &other) && other.state.is_accepted &&
            trial_daemon_is_usual(data, other.url, other.cookie))
            *found = other;
    }
}

// Several chains may have this port and these cookie files, so the daemon's answers decide.
static void write_found_at_port(struct json_writer *writer, const struct chain_params *usual,
                                const char *data)
{
    struct trial_daemon found;
    if (!trial_daemon_find(usual, data, &found))
        return;
    try_other_folders(usual, data, &found);
    const struct trial_daemon place = found;
    const struct pool_daemon daemon = {.url = place.url, .cookie_file = place.cookie};
    if (found.state.is_accepted && !trial_daemon_detect(&daemon, &found))
        found.chain = usual;
    setup_survey_write_daemon(writer, nullptr, &found);
}

static void write_found(struct json_writer *writer, const char *data)
{
    const struct chain_params *chain;
    json_begin_array(writer, "found");
    for (size_t i = 0; (chain = chain_params_row(i)) != nullptr; i++) {
        if (find_by_port(chain, nullptr) == chain)
            write_found_at_port(writer, chain, data);
    }
    json_end_array(writer);
}

static void write_found_aux(struct json_writer *writer, const struct config *config)
{
    const struct config_daemons *configured = &config->aux_daemon;
    struct trial_daemon found;
    json_write_text(writer, "aux_url", shown_url(configured));
    json_begin_array(writer, "found_aux");
    for (size_t i = 0; configured->urls.count == 0 && aux_chain_row(i) != nullptr; i++) {
        if (trial_daemon_find(&aux_chain_row(i)->params, config->data, &found))
            setup_survey_write_daemon(writer, nullptr, &found);
    }
    json_end_array(writer);
}

// The pairs of coins that new pools mine together.
static void write_merged(struct json_writer *writer)
{
    const struct chain_params *chain;
    json_begin_array(writer, "merged");
    for (size_t i = 0; (chain = chain_params_row(i)) != nullptr; i++) {
        const struct aux_chain *aux = aux_chain_usual(chain);
        if (aux == nullptr || chain->title == nullptr)
            continue;
        json_begin_object(writer, nullptr);
        json_write_text(writer, "coin", chain->title);
        write_coin(writer, &aux->params);
        json_end_object(writer);
    }
    json_end_array(writer);
}

static void write_locked(struct json_writer *writer, const struct config *config)
{
    const char *key;
    struct error reason;
    json_begin_array(writer, "locked");
    for (size_t i = 0; (key = settings_key(i)) != nullptr; i++) {
        if (config->given[config_row_index(config_row_find(key))] <= CONFIG_LAYER_SETUP)
            continue;
        (void)settings_is_locked(config, nullptr, key, &reason);
        json_begin_object(writer, nullptr);
        json_write_text(writer, "key", key);
        json_write_text(writer, "reason", reason.text);
        json_end_object(writer);
    }
    json_end_array(writer);
}

// `free` is the port itself, or the one that the page offers instead; 0: none was found.
static void write_ports(struct json_writer *writer, const struct config *config)
{
    json_begin_object(writer, "ports");
    for (enum settings_port which = 0; which < SETTINGS_PORTS_COUNT; which++) {
        uint16_t port = settings_ports_get(config, which);
        json_begin_object(writer, settings_ports_member(which));
        json_write_u64(writer, "port", port);
        json_write_u64(writer, "free",
                       which == SETTINGS_PORT_HTTP ? port
                                                   : settings_ports_find_free(config, which));
        json_end_object(writer);
    }
    json_end_object(writer);
}

static void write_proxy(struct json_writer *writer, const struct config *config)
{
    char shown[CONFIG_TEXT_SIZE] = "";
    struct buffer out = buffer_init_fixed(shown, sizeof(shown) - 1);
    config_row_write(config_row_find("proxy"), config, &out);
    json_write_text(writer, "proxy", shown);
    json_write_text(writer, "proxy_public", PROXY_PUBLIC);
}

static bool has_maker(const struct config *config)
{
    struct invitation invitation;
    struct error ignored;
    bool is_named =
        invitation_text_read_value(config->pool, &invitation, &ignored) == INVITATION_OK &&
        invitation.maker[0] != '\0';
    invitation_clear(&invitation);
    return is_named;
}

void setup_survey_write(struct json_writer *writer, const struct config *config,
                        const struct pool *pool, struct wall_time now)
{
    if (pool != nullptr)
        setup_survey_write_pool(writer, pool, config->rendezvous == CONFIG_ON);
    json_write_bool(writer, "has_peers", settings_has_way_in(config, pool));
    json_write_bool(writer, "has_seeds", settings_has_way_in(config, nullptr));
    write_proxy(writer, config);
    json_write_bool(writer, "has_secret", config->secret[0] != '\0');
    json_write_bool(writer, "has_rendezvous", config->rendezvous == CONFIG_ON);
    json_write_bool(writer, "has_maker", has_maker(config));
    write_public(writer, now);
    write_merged(writer);
    if (config->daemon.urls.count > 0)
        write_configured(writer, config);
    else
        write_found(writer, config->data);
    write_found_aux(writer, config);
    write_locked(writer, config);
    write_ports(writer, config);
}
