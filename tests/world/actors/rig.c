#include "tests/world/actors/rig.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/coin/address.h"
#include "node/coin/pow/target.h"
#include "node/io/net/tcp.h"
#include "sharechain/rules/retarget.h"
#include "testnet/miner/client.h"
#include "tests/support/cheap_pow.h"
#include "tests/world/actors/coin_daemon.h"
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/document.h"
#include "tests/world/scale.h"

// Four hashes of SHA-256d. The node then takes the miner for a slow one and gives it light grains,
// as long as its shares are SHARE_MS apart.
#define FIXED_DIFFICULTY "d=0.000000001"
#define SHARE_MS         100
#define NONCES_AT_ONCE   256                // of SHA-256d
#define V2_LOGIN_MS      (20 * WORLD_DELAY) // it has four round trips
#define HASHES_MAX       1e9

#define DIFFICULTY_ROUNDING 0.99 // a difficulty below 1 is sent with three digits

struct rig {
    struct world *world;
    struct shoal *node;
    const char *server; // NULL: the node
    uint16_t port;
    struct net_loop *loop;
    const char *address, *aux_address, *user;
    struct miner_settings settings;
    struct stats stats;
    struct client_config config;
    struct miner_client *client;
    struct scanner *scanner;
    bool has_cheap_pow;
    struct net_connection *connection; // NULL: none
    const char *error;
    struct device_model model;
    struct extranonce first_extranonce; // of the connection; all zero before its first job
    // Of its last job.
    enum rig_lack lack;
    size_t coinbase_size;
    char job_id[JOB_ID_MAX + 1]; // empty: the connection has had none
    struct net_timer *job_timer;

    unsigned silence_s; // from its next job on
    int64_t awake_ms;   // the world's time at which its silence ends
    int64_t counted_ms; // up to which `repeats` has its time
    struct repeats repeats;
    uint32_t tasks_count;
    double hashes_owed; // the fraction that rig_mine has left
};

enum rig_protocol rig_protocol_of_run(void)
{
    const char *name = getenv("WORLD_STRATUM");
    if (name == NULL)
        return RIG_V1;
    if (strcmp(name, "standard") == 0)
        return RIG_V2_STANDARD;
    if (strcmp(name, "extended") == 0)
        return RIG_V2_EXTENDED;
    fprintf(stderr, "WORLD_STRATUM is \"%s\": use standard or extended\n", name);
    exit(EXIT_FAILURE);
}

const char *owner_address(struct world *world, const char *chain, const char *name)
{
    const struct aux_chain *aux = aux_chain_by_name(chain);
    const struct chain_params *params = aux != NULL ? &aux->params : chain_params_by_name(chain);
    char address[ADDRESS_SIZE_MAX];
    struct hash256 hash;
    sha256_once(name, strcspn(name, "."), &hash);
    struct script script = script_p2pkh(hash.bytes);
    if (aux == NULL && chain_has_segwit(params))
        assert_true(script_witness(0, hash.bytes, 20, &script));
    assert_true(address_encode(params, &script, address));
    return world_text(world, "%s", address);
}

static int64_t now_us(const struct rig *rig)
{
    return net_loop_now(rig->loop).mono.ms * 1000;
}

static void flush(struct rig *rig)
{
    struct buffer *output = miner_client_output(rig->client);
    if (output->size > 0)
        net_connection_write(rig->connection, output->data, output->size);
    buffer_reset(output);
}

static void ignore_bytes(void *context, struct net_connection *connection, const uint8_t *data,
                         size_t size)
{
    (void)context, (void)connection, (void)data, (void)size;
}

static void ignore_end(void *context, struct net_connection *connection, const char *reason)
{
    (void)context, (void)connection, (void)reason;
}

static void count_time(struct rig *rig)
{
    int64_t from_ms = rig->counted_ms > rig->awake_ms ? rig->counted_ms : rig->awake_ms;
    rig->counted_ms = world_elapsed(rig->world);
    if (rig->job_id[0] != '\0' && rig->lack == RIG_LACKS_NOTHING && from_ms < rig->counted_ms)
        repeats_add_time(&rig->repeats, rig->counted_ms - from_ms);
}

static void forget_connection(struct rig *rig, const char *reason)
{
    count_time(rig);
    if (rig->job_id[0] == '\0' && rig->silence_s < rig->model.habits.return_s)
        rig->silence_s = rig->model.habits.return_s;
    rig->job_id[0] = '\0';
    net_timer_stop(rig->job_timer);
    rig->connection = NULL;
    rig->error = world_text(rig->world, "%s", reason);
    miner_client_end(rig->client);
}

static void close_connection(struct rig *rig, const char *reason)
{
    static const struct net_connection_events ignored = {.received = ignore_bytes,
                                                         .closed = ignore_end};
    if (rig->connection == NULL)
        return;
    net_connection_hand_over(rig->connection, &ignored, NULL);
    net_connection_close(rig->connection);
    forget_connection(rig, reason);
}

static void on_connected(void *context, struct net_connection *connection)
{
    struct rig *rig = context;
    (void)connection;
    rig->first_extranonce = (struct extranonce){0};
    miner_client_begin(rig->client, &rig->settings.pools.list[0], net_loop_now(rig->loop).wall,
                       now_us(rig));
    flush(rig);
}

static bool is_same_extranonce(const struct extranonce *a, const struct extranonce *b)
{
    return a->first_size == b->first_size && a->second_size == b->second_size &&
           memcmp(a->first, b->first, a->first_size) == 0;
}

static enum rig_lack find_lack(const struct rig *rig, const struct device_channel *channel)
{
    const struct device_model *model = &rig->model;
    if (rig->lack == RIG_LACKS_WHOLE_DIFFICULTY ||
        (model->habits.fails_below_one && rig_difficulty(rig) < 1))
        return RIG_LACKS_WHOLE_DIFFICULTY;
    if (!channel->job.has_root && channel->extranonce.second_size < model->extranonce2_min)
        return RIG_LACKS_EXTRANONCE_SIZE;
    if (model->needs_extranonce1 && channel->extranonce.first_size == 0)
        return RIG_LACKS_EXTRANONCE_SIZE;
    if (model->keeps_extranonce && !rig->settings.pools.list[0].is_v2 &&
        !is_same_extranonce(&channel->extranonce, &rig->first_extranonce))
        return RIG_LACKS_FIRST_EXTRANONCE;
    if (rig_difficulty(rig) < model->difficulty_min * DIFFICULTY_ROUNDING)
        return RIG_LACKS_DIFFICULTY;
    if (model->coinbase_max != 0 && rig->coinbase_size > model->coinbase_max)
        return RIG_LACKS_SHORT_COINBASE;
    return RIG_LACKS_NOTHING;
}

static bool overflows(const struct rig *rig, enum device_overflow overflow)
{
    return rig->lack == RIG_LACKS_SHORT_COINBASE && rig->model.overflow == overflow;
}

static void on_job_timer(void *context, struct now now)
{
    (void)now;
    close_connection(context, "no new job in time");
}

static void begin_job(struct rig *rig, const struct device_channel *channel)
{
    int64_t wait_ms = rig->model.habits.job_wait_s * SECOND;
    count_time(rig);
    repeats_begin_job(&rig->repeats, channel);
    memcpy(rig->job_id, channel->job.id, sizeof rig->job_id);
    if (rig->silence_s > 0)
        rig->awake_ms = world_elapsed(rig->world) + rig->silence_s * SECOND;
    rig->silence_s = 0;
    if (wait_ms > 0)
        net_timer_start(rig->job_timer, mono_after(net_loop_now(rig->loop).mono, wait_ms));
}

static void examine_job(struct rig *rig)
{
    const struct device_channel *channel = miner_client_channel(rig->client, 0);
    const struct extranonce *extranonce = &channel->extranonce;
    if (strcmp(rig->job_id, channel->job.id) != 0)
        begin_job(rig, channel);
    if (rig->first_extranonce.second_size == 0)
        rig->first_extranonce = *extranonce;
    rig->coinbase_size = channel->job.has_root
                             ? 0
                             : channel->job.coinbase1_size + extranonce->first_size +
                                   extranonce->second_size + channel->job.coinbase2_size;
    rig->lack = find_lack(rig, channel);
    if (overflows(rig, OVERFLOW_DISCONNECTS))
        close_connection(rig, "restarted on a long coinbase");
}

static void on_received(void *context, struct net_connection *connection, const uint8_t *data,
                        size_t size)
{
    struct rig *rig = context;
    (void)connection;
    if (miner_client_receive(rig->client, data, size, now_us(rig)))
        flush(rig);
    else
        close_connection(rig, miner_client_error(rig->client));
    if (rig_has_job(rig))
        examine_job(rig);
}

static void on_closed(void *context, struct net_connection *connection, const char *reason)
{
    (void)connection;
    forget_connection(context, reason);
}

void rig_dial(struct rig *rig)
{
    static const struct net_connection_events events = {
        .connected = on_connected, .received = on_received, .closed = on_closed};
    const struct net_connect_options options = {
        .host = rig->server != NULL ? rig->server : host_ip(shoal_host(rig->node)),
        .port = rig->port};
    rig_disconnect(rig);
    rig->error = "";
    rig->connection = net_connect(rig->loop, &options, &events, rig);
}

// In Stratum V2, a refusal comes at once, but the answer to a valid login only with the first job.
static bool has_login_ended(const struct rig *rig, int64_t dialed_ms)
{
    if (rig->connection == NULL || miner_client_state(rig->client) == CLIENT_MINING)
        return true;
    return rig->settings.pools.list[0].is_v2 && world_elapsed(rig->world) > dialed_ms + V2_LOGIN_MS;
}

bool rig_connect(struct rig *rig)
{
    int64_t dialed_ms = world_elapsed(rig->world);
    rig_dial(rig);
    world_until(rig->world, has_login_ended(rig, dialed_ms), MINUTE);
    return rig_is_connected(rig);
}

void rig_disconnect(struct rig *rig)
{
    close_connection(rig, "closed by the test");
}

void rig_move(struct rig *rig, struct shoal *node)
{
    rig_disconnect(rig);
    rig->node = node;
}

static void ignore_text(void *context, const char *text)
{
    (void)context, (void)text;
}

static void end(void *context)
{
    struct rig *rig = context;
    rig_disconnect(rig);
    miner_client_free(rig->client);
    scanner_free(rig->scanner);
    net_timer_free(rig->job_timer);
    free(rig);
}

static const char *password_for(struct world *world, const char *options)
{
    if (options == NULL)
        return FIXED_DIFFICULTY;
    return strstr(options, "d=") != NULL ? options
                                         : world_text(world, "%s," FIXED_DIFFICULTY, options);
}

static void follow_model(struct rig *rig, const struct rig_options *options)
{
    rig->model = *options->model;
    if (options->agent == NULL && rig->model.agent != NULL)
        rig->settings.agent = rig->model.agent;
    if (options->extranonce_min == 0)
        rig->settings.extranonce_min = (uint16_t)rig->model.extranonce2_min;
    rig->model.keeps_extranonce |= options->keeps_extranonce;
    rig->settings.wants_extranonce = !rig->model.keeps_extranonce;
    rig->settings.keeps_counter = rig->model.habits.keeps_counter;
    rig->repeats.rolled_s = rig->model.habits.rolled_s;
    rig->repeats.extranonces_per_s = rig->model.extranonces_per_s;
    if (!world_is_scaled(rig->world))
        rig->model.habits = (struct device_habits){0};
    rig->silence_s = rig->model.habits.warm_up_s;
}

// The port for peers serves guests only with Stratum V1.
static enum rig_protocol choose_protocol(const struct rig_options *options)
{
    if (options->protocol != RIG_ANY)
        return options->protocol;
    return options->port == SHOAL_PEER_PORT ? RIG_V1 : rig_protocol_of_run();
}

struct rig *rig_new(struct shoal *node, const struct rig_options *options)
{
    struct world *world = shoal_world(node);
    const struct pool *pool = shoal_pool(node);
    const char *worker = options->name + strcspn(options->name, ".");
    uint32_t version_mask = options->version_mask != 0 ? options->version_mask : 0x1fffe000;
    enum rig_protocol protocol = choose_protocol(options);
    struct rig *rig = memory_new(1, sizeof *rig);
    rig->world = world;
    rig->port = options->port != 0 ? options->port : SHOAL_STRATUM_PORT;
    rig->has_cheap_pow = options->has_cheap_pow;
    rig->node = node;
    rig->server = options->server;
    rig->loop = host_loop(world_host(world, options->host != NULL ? options->host : "rigs"));
    rig->address = options->address != NULL
                       ? options->address
                       : owner_address(world, pool->chain->name, options->name);
    rig->aux_address = options->aux_address;
    if (pool->aux_chain != NULL && rig->aux_address == NULL)
        rig->aux_address =
            owner_address(world, pool->aux_chain->params.name,
                          options->aux_name != NULL ? options->aux_name : options->name);
    rig->user = world_text(world, "%s%s", rig->address, worker);
    rig->error = "not connected yet";
    rig->settings = (struct miner_settings){
        .pools = {.list = {{.host = "node", .port = "3333", .is_v2 = protocol != RIG_V1}},
                  .count = 1},
        .users = {.items = {rig->user}, .count = 1},
        .password = options->has_vardiff ? "x" : password_for(world, options->password),
        .doge = options->has_no_aux_address ? "none" : rig->aux_address,
        .agent = options->agent != NULL ? options->agent : "shoal-miner/" SHOAL_VERSION,
        .pow = pool->chain->pow,
        .hashrate = options->hashrate,
        .suggest_difficulty = options->suggested,
        .connections = 1,
        .channels = 1,
        .extranonce_min = options->extranonce_min,
        .is_extended = protocol == RIG_V2_EXTENDED,
        .version_mask = options->has_fixed_version ? 0 : version_mask,
        .ignores_version_mask = options->ignores_version_mask,
        .wants_extranonce = !options->keeps_extranonce};
    if (options->model != NULL)
        follow_model(rig, options);
    rig->config = (struct client_config){.settings = &rig->settings,
                                         .env = world_env(world),
                                         .stats = &rig->stats,
                                         .print = ignore_text};
    rig->client = miner_client_new(&rig->config, 0);
    rig->scanner = scanner_new(world_is_scaled(world) ? POW_SHA256D : pool->chain->pow);
    rig->job_timer = net_timer_new(rig->loop, on_job_timer, rig);
    world_at_end(world, end, rig);
    return rig;
}

struct rig *rig_start(struct shoal *node, const char *name)
{
    return rig_start_with(node, name, RIG_ANY, NULL);
}

struct rig *rig_start_with(struct shoal *node, const char *name, enum rig_protocol protocol,
                           const char *password)
{
    const struct rig_options options = {.name = name, .protocol = protocol, .password = password};
    struct rig *rig = rig_new(node, &options);
    if (!rig_connect(rig))
        fail_msg("the miner %s cannot connect: %s", name, rig->error);
    world_until(rig->world, rig_has_job(rig), MINUTE);
    return rig;
}

bool rig_is_connected(const struct rig *rig)
{
    return rig->connection != NULL;
}

const char *rig_error(const struct rig *rig)
{
    return rig->error;
}

const char *rig_address(const struct rig *rig)
{
    return rig->address;
}

const char *rig_aux_address(const struct rig *rig)
{
    assert_non_null(rig->aux_address);
    return rig->aux_address;
}

const char *rig_user(const struct rig *rig)
{
    return rig->user;
}

bool rig_has_job(const struct rig *rig)
{
    return miner_client_has_work(rig->client);
}

static const struct device_channel *working_channel(const struct rig *rig)
{
    if (!rig_has_job(rig))
        fail_msg("the miner %s has no job. %s", rig->user, rig->error);
    return miner_client_channel(rig->client, 0);
}

const struct device_job *rig_job(const struct rig *rig)
{
    return &working_channel(rig)->job;
}

bool rig_works_on(const struct rig *rig, const char *block_id)
{
    struct hash256 id;
    assert_true(hash_from_display(&id, block_id));
    return rig_has_job(rig) && hash_equal(&rig_job(rig)->prev, &id);
}

double rig_difficulty(const struct rig *rig)
{
    return target_to_difficulty(&working_channel(rig)->target, pow_algorithm(rig->settings.pow));
}

size_t rig_coinbase_size(const struct rig *rig)
{
    return rig->coinbase_size;
}

enum rig_lack rig_lack(const struct rig *rig)
{
    return rig->lack;
}

const char *rig_unusable(const struct rig *rig)
{
    switch (rig->lack) {
    case RIG_LACKS_EXTRANONCE_SIZE:
        return world_text(rig->world, "an extranonce2 of %zu bytes",
                          miner_client_channel(rig->client, 0)->extranonce.second_size);
    case RIG_LACKS_FIRST_EXTRANONCE:
        return "a changed extranonce";
    case RIG_LACKS_DIFFICULTY:
        return world_text(rig->world, "a difficulty below %g", rig->model.difficulty_min);
    case RIG_LACKS_WHOLE_DIFFICULTY:
        return "a difficulty below 1";
    case RIG_LACKS_SHORT_COINBASE:
        return world_text(rig->world, "a coinbase of %zu bytes", rig->coinbase_size);
    case RIG_LACKS_NOTHING:
        break;
    }
    return NULL;
}

uint64_t rig_interruptions(const struct rig *rig)
{
    return miner_client_channel(rig->client, 0)->epoch;
}

// The target of the job, unless its chips report only harder shares.
static struct u256 reported_target(const struct rig *rig)
{
    unsigned mask = rig->model.habits.ticket_mask;
    return rig_difficulty(rig) < mask
               ? target_from_difficulty(mask, pow_algorithm(rig->settings.pow))
               : working_channel(rig)->target;
}

static struct u256 expanded(uint32_t bits)
{
    struct u256 target;
    assert_true(target_expand(bits, &target));
    return target;
}

// Stratum does not tell it, so it follows from the node's last two links (protocol section 4).
static struct u256 link_target(const struct rig *rig)
{
    const struct pool *pool = shoal_pool(rig->node);
    struct json_value status = shoal_ask(rig->node, "status");
    int64_t height = integer_at(status, "tip.height");
    if (height == 0)
        return expanded(pool->easiest_bits);
    struct json_value credits =
        shoal_ask(rig->node, "{\"command\":\"credits\",\"from\":%lld}", (long long)height - 1);
    struct json_value tip = value_at(credits, height == 1 ? "links.0" : "links.1");
    int64_t before = height == 1 ? pool->genesis_time : integer_at(credits, "links.0.time");
    uint32_t bits = (uint32_t)strtoul(text_at(tip, "link_bits"), NULL, 16);
    bits = retarget_link_bits(pool, bits, (uint32_t)integer_at(tip, "time"), (uint32_t)before);
    // Easing counts levels, which no document shows. The harder target also gives a link.
    if (pool->chain->fast_time != 0)
        return expanded(bits);
    int64_t blocks = integer_at(status, "job.height") - 1 - integer_at(tip, "tip_height");
    return expanded(retarget_ease(pool, bits, (struct level){blocks}, (struct level){0}));
}

// Searches a few nonces at a time, because an easy target is met by many of a task.
static bool find_in_task(struct rig *rig, const struct u256 *missed, const struct u256 *met,
                         struct rig_share *share)
{
    struct scan_work work = share->task.work;
    work.target = *met;
    uint64_t step = scanner_lanes(rig->scanner);
    for (uint64_t done = 0; done < share->task.count; step *= 2) {
        struct scan_hits hits;
        uint64_t left = share->task.count - done;
        done += scanner_scan(rig->scanner, &work, share->task.first + (uint32_t)done,
                             step < left ? step : left, &hits);
        for (size_t i = 0; i < hits.count; i++) {
            share->hit = hits.hits[i];
            if (!target_is_met(&share->hit.hash, missed))
                return true;
        }
    }
    return false;
}

// Each share needs a header of its own, so it takes all nonces.
static struct rig_share find_cheaply(struct rig *rig, const struct u256 *target)
{
    struct rig_share share = {.task = rig_take(rig, UINT64_C(1) << 32)};
    share.hit.nonce = cheap_pow_solve(share.task.work.header, target);
    header_id(share.task.work.header, &share.hit.hash);
    return share;
}

// Finds a hash that misses the first target and meets the second one.
static struct rig_share find_between(struct rig *rig, struct u256 missed, struct u256 met)
{
    if (rig->has_cheap_pow)
        return find_cheaply(rig, &met);
    uint32_t count = rig->settings.pow == POW_SCRYPT ? scanner_lanes(rig->scanner) : NONCES_AT_ONCE;
    struct u256 all = u256_max();
    if ((u256_to_double(&met) - u256_to_double(&missed)) * HASHES_MAX < u256_to_double(&all))
        fail_msg("the targets of the job leave no room for a share of this kind");
    struct rig_share share;
    do
        share.task = rig_take(rig, count);
    while (!find_in_task(rig, &missed, &met, &share));
    return share;
}

static struct rig_share with_ids(const struct rig *rig, struct rig_share share)
{
    uint8_t bytes[HEADER_SIZE];
    struct header header;
    struct hash256 id;
    char text[65];
    header_decode(share.task.work.header, &header);
    header.nonce = share.hit.nonce;
    header_encode(&header, bytes);
    header_id(bytes, &id);
    hash_to_hex(&id, text);
    share.id = world_text(rig->world, "%s", text);
    hash_to_display(&id, text);
    share.block_id = world_text(rig->world, "%s", text);
    return share;
}

struct rig_share rig_find_difficulty(struct rig *rig, double difficulty)
{
    struct u256 met = target_from_difficulty(difficulty, pow_algorithm(rig->settings.pow));
    return with_ids(rig, find_between(rig, u256_shift_right(&met, 1), met));
}

struct rig_share rig_find_bits(struct rig *rig, uint32_t met_bits, uint32_t missed_bits)
{
    struct u256 met = expanded(met_bits), job = reported_target(rig);
    struct u256 missed = missed_bits == 0 ? u256_from_u64(0) : expanded(missed_bits);
    if (u256_compare(&job, &met) < 0)
        met = job;
    if (u256_to_double(&met) < 1.1 * u256_to_double(&missed))
        missed = u256_from_u64(0);
    return with_ids(rig, find_between(rig, missed, met));
}

struct rig_share rig_find_extranonce(struct rig *rig, uint64_t extranonce)
{
    struct device_channel channel = *working_channel(rig);
    struct scan_hits hits = {0};
    struct rig_share share = {0};
    channel.counter = extranonce;
    channel.unit_next = channel.unit_end; // the next task begins a header
    while (hits.count == 0) {
        assert_true(channel_take(&channel, scanner_lanes(rig->scanner), &share.task));
        scanner_scan(rig->scanner, &share.task.work, share.task.first, share.task.count, &hits);
    }
    share.hit = hits.hits[0];
    return with_ids(rig, share);
}

static struct rig_share find_kind(struct rig *rig, enum rig_share_kind kind)
{
    const struct pool *pool = shoal_pool(rig->node);
    const struct u256 job = working_channel(rig)->target;
    const struct u256 block = expanded(rig_job(rig)->bits);
    const struct u256 any_block = pool->aux_chain != NULL ? expanded(COIN_DAEMON_AUX_BITS) : block;
    struct u256 link, grain;
    switch (kind) {
    case SHARE_TOO_EASY:
        // With a margin, because a difficulty is sent with few digits.
        return find_between(rig, u256_multiply_u64(&job, 2, NULL), u256_max());
    case SHARE_PLAIN:
        link = link_target(rig);
        assert_true(retarget_grain_target(pool, &link, 0, &grain));
        return find_between(rig, grain, job);
    case SHARE_GRAIN:
        // The heaviest grain that is no link, because the miner's grain shift is not known.
        link = link_target(rig);
        return find_between(rig, link, u256_multiply_u64(&link, 2, NULL));
    case SHARE_LINK:
        return find_between(rig, any_block, link_target(rig));
    case SHARE_AUX_BLOCK:
        return find_between(rig, block, any_block);
    case SHARE_BLOCK:
        link = pool->chain->bits_rule == BITS_CONSTANT ? link_target(rig) : block; // regtest
        return find_between(rig, u256_from_u64(0), u256_compare(&link, &block) < 0 ? link : block);
    case SHARE_FOREIGN:
        break;
    }
    return rig_find_difficulty(rig, FOREIGN_POOL_DIFFICULTY);
}

struct rig_share rig_find(struct rig *rig, enum rig_share_kind kind)
{
    return with_ids(rig, find_kind(rig, kind));
}

// The targets of a world are so easy that the nonce of another header would often meet them. This
// one gives a hash among the highest eighth.
static struct scan_hit spoil(struct rig *rig, const struct client_task *task, uint32_t nonce)
{
    struct u256 all = u256_max(), eighth = u256_shift_right(&all, 3);
    struct u256 missed = u256_multiply_u64(&eighth, 7, NULL);
    struct rig_share share = {.task = *task};
    share.task.first = nonce * NONCES_AT_ONCE; // apart from those of other shares
    share.task.count = NONCES_AT_ONCE;
    assert_true(find_in_task(rig, &missed, &all, &share));
    return share.hit;
}

// False if its model sends nothing.
static bool report_hit(struct rig *rig, const struct client_task *task, struct scan_hit hit)
{
    if (overflows(rig, OVERFLOW_SPOILS))
        hit = spoil(rig, task, hit.nonce);
    else if (rig->lack != RIG_LACKS_NOTHING)
        return false;
    miner_client_found(rig->client, task, &hit, now_us(rig));
    return true;
}

static const char *v1_number_of(const char *code)
{
    static const char *const numbers[][2] = {{"invalid-job-id", "21 "},
                                             {"stale-share", "21 "},
                                             {"duplicate-share", "22 "},
                                             {"difficulty-too-low", "23 "},
                                             {"invalid-share", "20 "}};
    for (size_t i = 0; i < sizeof numbers / sizeof *numbers; i++) {
        if (strcmp(code, numbers[i][0]) == 0)
            return numbers[i][1];
    }
    return "";
}

const char *rig_send(struct rig *rig, const struct rig_share *share)
{
    struct client_task task = share->task;
    task.epoch = working_channel(rig)->epoch; // the client would discard a stale share
    rig->stats = (struct stats){0};
    bool is_sent = report_hit(rig, &task, share->hit);
    flush(rig);
    world_advance(rig->world, SHARE_MS);
    world_until(rig->world, miner_client_pending(rig->client) == 0, MINUTE);
    if (!is_sent)
        return "not sent";
    if (rig->stats.accepted > 0)
        return "accepted";
    const char *reason = rig->stats.rejected > 0 ? rig->stats.reasons[0].text : rig->error;
    return world_text(rig->world, "%s%s", v1_number_of(reason), reason);
}

const char *rig_submit(struct rig *rig, enum rig_share_kind kind)
{
    struct rig_share share = rig_find(rig, kind);
    assert_string_equal(rig_send(rig, &share), "accepted");
    return share.id;
}

static void roll_time(struct rig *rig, struct client_task *task)
{
    struct header header;
    header_decode(task->work.header, &header);
    task->time += rig->tasks_count++ % (rig->repeats.rolled_s + 1);
    header.time = task->time;
    header_encode(&header, task->work.header);
}

struct client_task rig_take(struct rig *rig, uint64_t count)
{
    struct client_task task;
    if (!miner_client_take(rig->client, count, &task))
        fail_msg("the miner %s has no job. %s", rig->user, rig->error);
    roll_time(rig, &task);
    return task;
}

void rig_hash(struct rig *rig, const struct client_task *task, struct scan_hits *hits)
{
    assert_int_equal(scanner_scan(rig->scanner, &task->work, task->first, task->count, hits),
                     task->count);
    for (size_t i = 0; i < hits->count; i++)
        (void)report_hit(rig, task, hits->hits[i]);
    flush(rig);
}

// Between 0 and 1, without these two.
static double draw_fraction(const struct rig *rig)
{
    return ldexp((double)(env_random_u64(world_env(rig->world)) >> 12) + 0.5, -52);
}

// As with real hashes, the gaps between shares are exponential, and every second share also meets
// half the target.
static void mine_cheaply(struct rig *rig, double hashes)
{
    const struct u256 target = reported_target(rig);
    double expected = ldexp(hashes * u256_to_double(&target), -256);
    while ((expected += log(draw_fraction(rig))) > 0) {
        const struct u256 met = u256_shift_right(&target, (unsigned)-log2(draw_fraction(rig)));
        const struct rig_share share = find_cheaply(rig, &met);
        (void)report_hit(rig, &share.task, share.hit);
    }
    flush(rig);
}

void rig_mine(struct rig *rig, double hashes)
{
    if (rig_is_silent(rig))
        return;
    if (rig->has_cheap_pow) {
        mine_cheaply(rig, hashes);
        return;
    }
    for (rig->hashes_owed += hashes; rig->hashes_owed >= 1;) {
        struct client_task task = rig_take(rig, (uint64_t)rig->hashes_owed);
        struct scan_work work = task.work;
        work.target = reported_target(rig);
        rig->hashes_owed -= (double)task.count;
        for (uint64_t done = 0; done < task.count;) {
            struct scan_hits hits;
            done += scanner_scan(rig->scanner, &work, task.first + (uint32_t)done,
                                 task.count - done, &hits);
            for (size_t i = 0; i < hits.count; i++)
                (void)report_hit(rig, &task, hits.hits[i]);
        }
    }
    flush(rig);
}

bool rig_is_silent(const struct rig *rig)
{
    return !rig_has_job(rig) || world_elapsed(rig->world) < rig->awake_ms;
}

struct hashing_time rig_hashing_time(struct rig *rig)
{
    count_time(rig);
    return rig->repeats.time;
}

const struct stats *rig_stats(const struct rig *rig)
{
    return &rig->stats;
}
