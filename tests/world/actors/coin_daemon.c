#include "tests/world/actors/coin_daemon.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/coin/address.h"
#include "sharechain/pool/built_in.h"
#include "testnet/devchain/genesis.h"
#include "testnet/devchain/http.h"
#include "testnet/devchain/open_script.h"
#include "tests/world/actors/coin_history.h"

#define PEERS_MAX    8
#define THREADS      16
#define TRANSACTIONS 2 // in each template, so that it has fees and a merkle branch

#define HARD_BITS         0x1800ffffu
#define SHA256D_LINK_BITS 0x2000ffffu // 256 hashes
#define SCRYPT_LINK_BITS  0x2007ffffu // 32
#define EASIEST_BITS      0x207fffffu // 2

// The tip of a peer, on its way to a daemon with a delay.
struct late_tip {
    const struct block_entry *block;
    struct mono_time due;
};

struct coin_daemon {
    struct world *world;
    struct net_loop *loop;
    struct host *host;
    uint16_t port;
    const char *login;
    struct daemon *core;
    struct http *server; // nullptr while stopped
    struct coin_daemon *peers[PEERS_MAX];
    size_t peers_count;
    bool is_isolated, has_left_rules;
    int64_t delay_ms;
    struct late_tip *late_tips; // oldest first
    size_t late_count, late_capacity;
    struct net_timer *late_timer;
};

static struct wall_time wall_of(const struct coin_daemon *daemon)
{
    return net_loop_now(daemon->loop).wall;
}

// Returns true if the tip of `to` has changed.
static bool copy_blocks(const struct block_entry *tip, struct coin_daemon *to)
{
    const struct block_entry *old_tip = chain_tip(to->core->chain);
    const struct block_entry *known = tip;
    while (chain_find(to->core->chain, &known->block.id) == nullptr)
        known = known->parent;
    if (chain_find(to->core->chain, &known->block.id)->is_invalid)
        return false;
    for (int64_t height = known->height + 1; height <= tip->height; height++) {
        const struct block_entry *next = tip;
        while (next->height > height)
            next = next->parent;
        daemon_submit(to->core, next->block.bytes, next->block.size, wall_of(to));
    }
    return chain_tip(to->core->chain) != old_tip;
}

static void send_late(const struct block_entry *tip, struct coin_daemon *to)
{
    if (chain_find(to->core->chain, &tip->block.id) != nullptr)
        return;
    for (size_t i = 0; i < to->late_count; i++) {
        if (to->late_tips[i].block == tip)
            return;
    }
    to->late_tips =
        memory_grow(to->late_tips, to->late_count, &to->late_capacity, sizeof *to->late_tips);
    to->late_tips[to->late_count++] =
        (struct late_tip){tip, {net_loop_now(to->loop).mono.ms + to->delay_ms}};
    net_timer_start(to->late_timer, to->late_tips[0].due);
}

static bool is_reachable(const struct coin_daemon *daemon)
{
    return daemon->server != nullptr && !daemon->is_isolated && !daemon->has_left_rules;
}

static void refill_mempool(struct daemon *core)
{
    size_t waiting = mempool_count(core->mempool);
    if (waiting < TRANSACTIONS)
        generator_add(core->generator, core->chain, core->mempool, TRANSACTIONS - waiting);
}

static void relay(void *context) // NOLINT(misc-no-recursion): ends when all have the blocks
{
    struct coin_daemon *daemon = context;
    if (daemon->server == nullptr)
        return;
    refill_mempool(daemon->core);
    http_wake(daemon->server);
    for (size_t i = 0; i < daemon->peers_count && !daemon->is_isolated && !daemon->has_left_rules;
         i++) {
        struct coin_daemon *peer = daemon->peers[i];
        const struct block_entry *tip = chain_tip(daemon->core->chain);
        if (!is_reachable(peer))
            continue;
        if (peer->delay_ms > 0)
            send_late(tip, peer);
        else if (copy_blocks(tip, peer))
            relay(peer);
    }
}

static void receive_late(void *context, struct now)
{
    struct coin_daemon *daemon = context;
    const struct block_entry *tip = daemon->late_tips[0].block;
    daemon->late_count--;
    memmove(daemon->late_tips, daemon->late_tips + 1,
            daemon->late_count * sizeof *daemon->late_tips);
    if (daemon->late_count > 0)
        net_timer_start(daemon->late_timer, daemon->late_tips[0].due);
    if (is_reachable(daemon) && copy_blocks(tip, daemon))
        relay(daemon);
}

static void relay_both_ways(struct coin_daemon *daemon)
{
    for (size_t i = 0; i < daemon->peers_count; i++)
        relay(daemon->peers[i]);
    relay(daemon);
}

void coin_daemon_start(struct coin_daemon *daemon)
{
    const struct http_options options = {.bind = "0.0.0.0",
                                         .port = daemon->port,
                                         .password = daemon->login,
                                         .tick_ms = 5 * SECOND,
                                         .requested = relay,
                                         .context = daemon};
    assert_null(daemon->server);
    daemon->server = http_open(daemon->loop, daemon->core, &options);
    assert_non_null(daemon->server);
    relay_both_ways(daemon);
}

void coin_daemon_stop(struct coin_daemon *daemon)
{
    http_close(daemon->server);
    daemon->server = nullptr;
}

void coin_daemon_require(struct coin_daemon *daemon, const char *login)
{
    coin_daemon_stop(daemon);
    daemon->login = login;
    coin_daemon_start(daemon);
}

uint64_t coin_daemon_wrong_logins(const struct coin_daemon *daemon)
{
    return daemon->core->wrong_logins_count;
}

void coin_daemon_use_usual_port(struct coin_daemon *daemon)
{
    coin_daemon_stop(daemon);
    daemon->port = daemon->core->options.params->rpc_port;
    coin_daemon_start(daemon);
}

static void end(void *context)
{
    struct coin_daemon *daemon = context;
    coin_daemon_stop(daemon);
    daemon_free(daemon->core);
    net_timer_free(daemon->late_timer);
    free(daemon->late_tips);
    free(daemon);
}

static uint32_t first_tip_time(const struct world *world)
{
    return (uint32_t)world_start(world) - 600;
}

static uint32_t history = HISTORY; // a process has one world at a time

static void reset_history(void *)
{
    history = HISTORY;
}

void coin_daemon_set_history(struct world *world, uint32_t blocks)
{
    history = blocks;
    world_at_end(world, reset_history, nullptr);
}

static uint32_t history_of(const struct chain_params *chain)
{
    return chain->code == CHAIN_LITECOIN ? HISTORY_LITECOIN : history;
}

static struct daemon_options options_for(const struct world *world, const char *chain)
{
    const struct aux_chain *aux = aux_chain_by_name(chain);
    struct daemon_options options = {.params = chain_params_by_name(chain),
                                     .kind = BLOCK_SEGWIT,
                                     .genesis_time = first_tip_time(world),
                                     .spacing = 600,
                                     .transactions = TRANSACTIONS};
    if (aux != nullptr) {
        options.params = &aux->params;
        options.kind = BLOCK_AUX;
        options.bits = COIN_DAEMON_AUX_BITS;
        return options;
    }
    assert_non_null(options.params);
    options.genesis_time -= history_of(options.params) * options.params->spacing;
    if (strcmp(chain, COIN_DAEMON_CASH) == 0) {
        options.kind = BLOCK_CASH;
        options.bits = CASH_BITS;
        options.activation_time = CASH_ACTIVATION_TIME;
        options.genesis_header = genesis_of_regtest;
        return options;
    }
    bool is_scrypt = options.params->pow == POW_SCRYPT;
    options.bits = is_scrypt ? COIN_DAEMON_SCRYPT_BITS : COIN_DAEMON_SHA256D_BITS;
    return options;
}

static struct coin_daemon *make_unsynced(struct world *world, const char *name,
                                         const struct daemon_options *options)
{
    struct error error;
    struct host *host = world_host(world, name);
    struct coin_daemon *daemon = memory_new(1, sizeof *daemon);
    daemon->world = world;
    daemon->loop = host_loop(host);
    daemon->host = host;
    daemon->port = COIN_DAEMON_PORT;
    daemon->late_timer = net_timer_new(daemon->loop, receive_late, daemon);
    daemon->core = daemon_new(world_env(world), options, net_loop_now(daemon->loop), &error);
    daemon->core->threads = THREADS;
    world_at_end(world, end, daemon);
    coin_daemon_start(daemon);
    return daemon;
}

static struct coin_daemon *make(struct world *world, const char *name,
                                const struct daemon_options *options)
{
    struct coin_daemon *daemon = make_unsynced(world, name, options);
    if (options->kind != BLOCK_AUX)
        coin_history_add(daemon->core->chain, history_of(options->params), first_tip_time(world));
    return daemon;
}

struct coin_daemon *coin_daemon_new_unsynced(struct world *world, const char *name,
                                             const char *chain)
{
    const struct daemon_options options = options_for(world, chain);
    return make_unsynced(world, name, &options);
}

struct coin_daemon *coin_daemon_new(struct world *world, const char *name, const char *chain)
{
    const struct daemon_options options = options_for(world, chain);
    return make(world, name, &options);
}

struct coin_daemon *coin_daemon_new_cash(struct world *world, const char *name, uint64_t size_limit)
{
    struct daemon_options options = options_for(world, COIN_DAEMON_CASH);
    options.size_limit = size_limit;
    options.transactions = 0;
    return make(world, name, &options);
}

#define BITCOIN_ID "000000000019d6689c085ae165831e934ff763ae46a2a6c172b3f1b60a8ce26f"
#define FORK_1_ID  "000000000000000000651ef99cb9fcbe0dadde1d424bd9f15ff20136191a5eec"
#define FORK_2_ID  "0000000000000000004626ff6e3b936941d341c5932ece4357eeccac44e6d56c"
#define FORK_3_ID  "0000000000000000029e471c41818d24b8b74c911071c4ef0b4a0509f9b5a8ce"

// Each coin shares the blocks of Bitcoin Cash up to its fork. `bits` are those of the block after
// the anchor.
static const struct {
    const char *pool;
    uint32_t bits;
    const char *subversion;
    struct earlier_block blocks[5];
} main_coins[] = {
    [MAIN_BITCOIN] = {"bitcoin", 0x170240c3, "/Satoshi:29.0.0/", {{0, BITCOIN_ID}}},
    [MAIN_CASH] =
        {"bitcoincash",
         0x18024d65,
         nullptr,
         {{0, BITCOIN_ID}, {478559, FORK_1_ID}, {556767, FORK_2_ID}, {661648, FORK_3_ID}}},
    [MAIN_SV] = {"bitcoincash",
                 HARD_BITS,
                 "/Bitcoin SV:1.1.0/",
                 {{0, BITCOIN_ID}, {478559, FORK_1_ID}}},
    [MAIN_ECASH] = {"bitcoincash",
                    HARD_BITS,
                    "/Bitcoin ABC:0.31.0(EB32.0)/",
                    {{0, BITCOIN_ID}, {478559, FORK_1_ID}, {556767, FORK_2_ID}}},
};

// The options borrow the anchor of `pool`.
static struct daemon_options options_for_main(const struct world *world, enum main_coin coin,
                                              int64_t height, struct pool *pool)
{
    assert_true(pool_built_in_find(main_coins[coin].pool, pool));
    struct daemon_options options = options_for(world, pool->chain->name);
    options.kind = coin == MAIN_BITCOIN ? BLOCK_SEGWIT : BLOCK_CASH;
    options.bits = main_coins[coin].bits;
    options.version = coin == MAIN_BITCOIN ? 290000 : 0;
    options.subversion = main_coins[coin].subversion;
    options.earlier_blocks = main_coins[coin].blocks;
    options.genesis_height = height > 0 ? height : (int64_t)pool->anchor_height;
    options.genesis_time = first_tip_time(world) - (uint32_t)height - coin; // for an id of its own
    if (height == 0 && (coin == MAIN_BITCOIN || coin == MAIN_CASH))
        options.genesis_header = pool->anchor_header;
    return options;
}

struct coin_daemon *coin_daemon_new_main(struct world *world, const char *name, enum main_coin coin,
                                         int64_t height)
{
    struct pool pool;
    const struct daemon_options options = options_for_main(world, coin, height, &pool);
    return make_unsynced(world, name, &options);
}

static void free_core(void *core)
{
    daemon_free(core);
}

// A server keeps its pointer, so the contents change places.
static void swap_cores(struct daemon *a, struct daemon *b)
{
    const struct daemon old = *a;
    *a = *b;
    *b = old;
    b->queued_count = a->queued_count; // the calls stay with their servers
    a->queued_count = old.queued_count;
}

void coin_daemon_swap(struct coin_daemon *a, struct coin_daemon *b)
{
    swap_cores(a->core, b->core);
    relay(a);
    relay(b);
}

// Returns the old core. The new chain still refers to that struct, which therefore lasts as long as
// the world.
static const struct daemon *replace_core(struct coin_daemon *daemon,
                                         const struct daemon_options *options)
{
    struct error error;
    struct daemon *other =
        daemon_new(daemon->core->env, options, net_loop_now(daemon->loop), &error);
    other->threads = daemon->core->threads;
    other->lacks_wait = daemon->core->lacks_wait;
    swap_cores(daemon->core, other);
    world_at_end(daemon->world, free_core, other);
    return other;
}

void coin_daemon_set_main(struct coin_daemon *daemon, enum main_coin coin, int64_t height)
{
    struct pool pool;
    const struct daemon_options options = options_for_main(daemon->world, coin, height, &pool);
    replace_core(daemon, &options);
    relay(daemon);
}

struct coin_daemon *coin_daemon_new_bip54(struct world *world, const char *name,
                                          enum bip54_state state)
{
    struct daemon_options options = options_for(world, "devchain");
    options.bits = EASIEST_BITS;
    options.bip54 = state;
    options.transactions = 0;
    return make(world, name, &options);
}

struct coin_daemon *coin_daemon_new_bits(struct world *world, const char *name, const char *chain,
                                         uint32_t bits)
{
    struct daemon_options options = options_for(world, chain);
    options.bits = bits;
    return make(world, name, &options);
}

struct coin_daemon *coin_daemon_new_hard(struct world *world, const char *name, const char *chain)
{
    return coin_daemon_new_bits(world, name, chain, HARD_BITS);
}

struct coin_daemon *coin_daemon_new_built_in(struct world *world, const char *name,
                                             const struct pool *pool)
{
    struct daemon_options options = options_for(world, pool->chain->name);
    options.bits = EASIEST_BITS;
    options.genesis_header = pool->anchor_header;
    return make(world, name, &options);
}

void coin_daemon_set_activation(struct coin_daemon *daemon, uint32_t time)
{
    struct daemon_options options = daemon->core->options;
    assert_string_equal(options.params->name, COIN_DAEMON_CASH);
    options.activation_time = time;
    const struct daemon *old = replace_core(daemon, &options);
    daemon->core->fault = old->fault;
    for (int64_t height = 1; height <= chain_tip(old->chain)->height; height++) {
        const struct block *block = &chain_at(old->chain, height)->block;
        daemon_submit(daemon->core, block->bytes, block->size, wall_of(daemon));
    }
    generator_find_funds(daemon->core->generator, daemon->core->chain, daemon->core->mempool);
    relay_both_ways(daemon);
}

void coin_daemon_set_bits(struct coin_daemon *daemon, uint32_t bits)
{
    chain_set_bits(daemon->core->chain, bits);
}

void coin_daemon_set_retarget(struct coin_daemon *daemon, int64_t height, uint32_t bits)
{
    chain_set_retarget(daemon->core->chain, height, bits);
}

void coin_daemon_set_clock(struct coin_daemon *daemon, int64_t ahead_ms)
{
    host_set_clock(daemon->host, ahead_ms);
}

int64_t coin_daemon_last_slow(const struct coin_daemon *daemon)
{
    const struct block_entry *last_slow = chain_tip(daemon->core->chain)->last_slow;
    return last_slow != nullptr ? last_slow->height : 0;
}

void coin_daemon_set_version(struct coin_daemon *daemon, uint32_t version, const char *program)
{
    daemon->core->options.version = version;
    if (program != nullptr)
        daemon->core->options.subversion = program;
}

void coin_daemon_set_program(struct coin_daemon *daemon, const char *program)
{
    daemon->core->options.subversion = program;
}

void coin_daemon_set_blocks_only(struct coin_daemon *daemon, bool is_on)
{
    daemon->core->is_blocks_only = is_on;
}

void coin_daemon_set_expiry(struct coin_daemon *daemon, int64_t time)
{
    daemon->core->expiry_time = time;
}

void coin_daemon_set_warning(struct coin_daemon *daemon, const char *text)
{
    daemon->core->warning = text;
}

void coin_daemon_connect(struct coin_daemon *a, struct coin_daemon *b)
{
    assert_true(a->peers_count < PEERS_MAX && b->peers_count < PEERS_MAX);
    assert_ptr_equal(a->core->options.params, b->core->options.params);
    a->peers[a->peers_count++] = b;
    b->peers[b->peers_count++] = a;
    relay_both_ways(a);
}

void coin_daemon_isolate(struct coin_daemon *daemon, bool is_isolated)
{
    daemon->is_isolated = is_isolated;
    relay_both_ways(daemon);
}

void coin_daemon_leave_rules(struct coin_daemon *daemon, bool has_left)
{
    struct chain *chain = daemon->core->chain;
    uint32_t bits = chain_bits(chain);
    daemon->has_left_rules = has_left;
    if (has_left) {
        chain_set_bits(chain, bits - 1);
        coin_daemon_mine(daemon, 1);
        chain_set_bits(chain, bits);
    }
    relay_both_ways(daemon);
}

void coin_daemon_set_delay(struct coin_daemon *daemon, int64_t delay_ms)
{
    daemon->delay_ms = delay_ms;
    daemon->late_count = 0;
    net_timer_stop(daemon->late_timer);
    relay_both_ways(daemon);
}

void coin_daemon_reject_next_block(struct coin_daemon *daemon)
{
    chain_reject_next(daemon->core->chain);
}

struct net_loop *coin_daemon_loop(const struct coin_daemon *daemon)
{
    return daemon->loop;
}

const char *coin_daemon_url(const struct coin_daemon *daemon)
{
    return world_text(daemon->world, "http://%s:%d/", host_ip(daemon->host), daemon->port);
}

struct pool coin_daemon_pool(const struct coin_daemon *daemon)
{
    const struct chain_params *chain = daemon->core->options.params;
    struct pool_error error;
    struct pool pool;
    pool_defaults_new(&pool, chain);
    pool.easiest_bits = chain->pow == POW_SCRYPT ? SCRYPT_LINK_BITS : SHA256D_LINK_BITS;
    pool.genesis_time = (uint32_t)wall_seconds(wall_of(daemon)) - pool.link_spacing;
    memcpy(pool.anchor_header, chain_genesis(daemon->core->chain)->block.bytes, HEADER_SIZE);
    if (!pool_set(&pool, "name", "world", &error) || !pool_finish(&pool, &error))
        fail_msg("%s: %s", error.key, error.cause.text);
    return pool;
}

void coin_daemon_break(struct coin_daemon *daemon, enum fault_kind fault, const char *method)
{
    daemon->core->fault = (struct fault){.kind = fault};
    if (method != nullptr)
        snprintf(daemon->core->fault.method, FAULT_METHOD_SIZE, "%s", method);
    if (daemon->server != nullptr)
        http_wake(daemon->server);
}

void coin_daemon_set_slow(struct coin_daemon *daemon, int64_t template_ms, int64_t proposal_ms)
{
    daemon->core->lock.template_ms = template_ms;
    daemon->core->lock.proposal_ms = proposal_ms;
}

void coin_daemon_set_headers(struct coin_daemon *daemon, int64_t height)
{
    daemon->core->headers_height = height;
}

void coin_daemon_set_syncing(struct coin_daemon *daemon, int64_t height)
{
    daemon->core->syncing_height = height;
}

void coin_daemon_set_threads(struct coin_daemon *daemon, size_t count)
{
    daemon->core->threads = count;
}

void coin_daemon_remove_wait(struct coin_daemon *daemon)
{
    daemon->core->lacks_wait = true;
    daemon->core->threads = 0;
}

void coin_daemon_limit_queue(struct coin_daemon *daemon, size_t places)
{
    daemon->core->queued_max = places;
}

size_t coin_daemon_queued(const struct coin_daemon *daemon)
{
    return daemon->core->queued_count;
}

void coin_daemon_prune(struct coin_daemon *daemon, int64_t height)
{
    daemon->core->pruned_below = height;
}

uint64_t coin_daemon_block_requests(const struct coin_daemon *daemon)
{
    return daemon->core->getblock_count;
}

uint64_t coin_daemon_header_requests(const struct coin_daemon *daemon)
{
    return daemon->core->getblockheader_count;
}

void coin_daemon_script_proposals(struct coin_daemon *daemon, struct proposal_script script)
{
    daemon->core->proposal_script = script;
    if (daemon->server != nullptr)
        http_wake(daemon->server);
}

uint64_t coin_daemon_proposals(const struct coin_daemon *daemon)
{
    return daemon->core->proposals_count;
}

void coin_daemon_mine(struct coin_daemon *daemon, unsigned count)
{
    struct script script;
    open_script_witness(0, &script);
    const struct mine_options mine = {script.bytes, script.size, UINT32_MAX};
    for (unsigned i = 0; i < count; i++) {
        struct hash256 id;
        assert_true(daemon_generate(daemon->core, &mine, wall_of(daemon), &id));
    }
    relay(daemon);
}

void coin_daemon_skip(struct coin_daemon *daemon, unsigned count)
{
    coin_daemon_stop(daemon);
    world_advance(daemon->world, SECOND * count * daemon->core->options.params->spacing);
    coin_history_add(daemon->core->chain, count, (uint32_t)wall_seconds(wall_of(daemon)));
    coin_daemon_start(daemon);
}

void coin_daemon_activate(struct coin_daemon *daemon)
{
    int64_t time_ms = daemon->core->options.activation_time * SECOND;
    assert_true(time_ms > 0);
    if (wall_of(daemon).ms < time_ms)
        world_advance(daemon->world, time_ms - wall_of(daemon).ms);
    while (chain_tip(daemon->core->chain)->last_slow == nullptr)
        coin_daemon_mine(daemon, 1);
}

void coin_daemon_fill(struct coin_daemon *daemon, size_t count, size_t size)
{
    struct daemon *core = daemon->core;
    assert_int_equal(generator_fill(core->generator, core->chain, core->mempool, count, size),
                     count);
}

void coin_daemon_reorganise(struct coin_daemon *daemon, unsigned count)
{
    assert_true(count <= coin_daemon_height(daemon));
    assert_true(daemon_reorganise(daemon->core, count, UINT32_MAX, wall_of(daemon)));
    relay(daemon);
}

const struct chain *coin_daemon_chain(const struct coin_daemon *daemon)
{
    return daemon->core->chain;
}

bool coin_daemon_has_transactions(const struct coin_daemon *daemon)
{
    return mempool_count(daemon->core->mempool) > 0;
}

int64_t coin_daemon_height(const struct coin_daemon *daemon)
{
    return chain_tip(daemon->core->chain)->height;
}

static const struct block *block_at(const struct coin_daemon *daemon, int64_t height)
{
    const struct block_entry *entry = chain_at(daemon->core->chain, height);
    if (entry == nullptr)
        fail_msg("the full node has no block %lld", (long long)height);
    return &entry->block; // NOLINT(clang-analyzer-core.NullDereference): fail_msg does not return
}

struct coin_block coin_daemon_block(const struct coin_daemon *daemon, int64_t height)
{
    const struct block *block = block_at(daemon, height);
    char id[65], txid[65];
    hash_to_display(&block->id, id);
    hash_to_display(&block->txs[0].summary.txid, txid);
    struct coin_block view = {.height = height,
                              .id = world_text(daemon->world, "%s", id),
                              .txid = world_text(daemon->world, "%s", txid),
                              .version = block->header.version,
                              .time = block->header.time,
                              .transactions = block->txs_count};
    struct tx_outputs walk = tx_outputs_begin(&block->txs[0]);
    for (struct tx_output output; tx_outputs_next(&walk, &output);) {
        view.payouts += output.amount > 0;
        view.value_sats += (int64_t)output.amount;
    }
    return view;
}

struct coin_block coin_daemon_tip(const struct coin_daemon *daemon)
{
    return coin_daemon_block(daemon, coin_daemon_height(daemon));
}

int64_t coin_daemon_paid(const struct coin_daemon *daemon, int64_t height, const char *address)
{
    assert_in_range(height, 0, coin_daemon_height(daemon));
    return coin_daemon_paid_by(daemon, chain_at(coin_daemon_chain(daemon), height), address);
}

int64_t coin_daemon_paid_by(const struct coin_daemon *daemon, const struct block_entry *block,
                            const char *address)
{
    const struct chain_params *chain = daemon->core->options.params;
    struct script script;
    int64_t sats = 0;
    assert_int_equal(address_decode(chain, address, strlen(address), &script), ADDRESS_OK);
    struct tx_outputs walk = tx_outputs_begin(&block->block.txs[0]);
    for (struct tx_output output; tx_outputs_next(&walk, &output);) {
        if (output.script_size == script.size &&
            memcmp(output.script, script.bytes, script.size) == 0)
            sats += (int64_t)output.amount;
    }
    return sats;
}
