// The connection of a rig, and what its device model makes of the jobs.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/coin/address.h"
#include "node/coin/pow/target.h"
#include "testnet/miner/v1.h"
#include "tests/world/actors/rig_state.h"
#include "tests/world/scale.h"

// Four hashes of SHA-256d. The node then takes the miner for a slow one and gives it light grains,
// as long as its shares are a tenth of a second apart.
#define FIXED_DIFFICULTY "d=0.000000001"
#define V1_LOGIN_MS      SECOND             // the node may withhold an answer for half a second
#define V2_LOGIN_MS      (20 * WORLD_DELAY) // it has four round trips

#define DIFFICULTY_ROUNDING 0.99 // a difficulty below 1 is sent with three digits

enum rig_protocol rig_protocol_of_run(void)
{
    const char *name = getenv("WORLD_STRATUM");
    if (name == nullptr)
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
    const struct chain_params *params = aux != nullptr ? &aux->params : chain_params_by_name(chain);
    char address[ADDRESS_SIZE_MAX];
    struct hash256 hash = sha256_once(name, strcspn(name, "."));
    struct script script = script_p2pkh(hash.bytes);
    if (aux == nullptr && chain_has_segwit(params))
        assert_true(script_witness(0, hash.bytes, 20, &script));
    assert_true(address_encode(params, &script, address));
    return world_text(world, "%s", address);
}

int64_t rig_now_us(const struct rig *rig)
{
    return net_loop_now(rig->loop).mono.ms * 1000;
}

void rig_flush(struct rig *rig)
{
    struct buffer *output = miner_client_output(rig->client);
    if (output->size > 0)
        net_connection_write(rig->connection, output->data, output->size);
    buffer_reset(output);
}

static void ignore_bytes(void *, struct net_connection *, const uint8_t *, size_t)
{
}

static void ignore_end(void *, struct net_connection *, const char *)
{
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
    if (rig->pools != nullptr)
        pool_switch_note_closed(rig->pools, miner_client_state(rig->client) == CLIENT_FAILED &&
                                                miner_client_wants_reconnect(rig->client));
    else if (rig->job_id[0] == '\0' && rig->silence_s < rig->model.habits.return_s)
        rig->silence_s = rig->model.habits.return_s;
    if (rig->job_id[0] != '\0')
        rig->job_lost_ms = world_elapsed(rig->world);
    rig->job_id[0] = '\0';
    net_timer_stop(rig->job_timer);
    rig->connection = nullptr;
    rig->error = world_text(rig->world, "%s", reason);
    net_timer_stop(rig->habits_timer);
    buffer_reset(&rig->input);
    v1_habits_end(&rig->habits);
    miner_client_end(rig->client);
}

static void close_connection(struct rig *rig, const char *reason)
{
    static const struct net_connection_events ignored = {.received = ignore_bytes,
                                                         .closed = ignore_end};
    if (rig->connection == nullptr)
        return;
    net_connection_hand_over(rig->connection, &ignored, nullptr);
    net_connection_close(rig->connection);
    forget_connection(rig, reason);
}

static bool has_v1_habits(const struct rig *rig)
{
    return rig->model.switching.failover != FAILOVER_NONE && !rig->settings.pools.list[0].is_v2;
}

static void answer_configure(struct rig *rig)
{
    const char *line = world_text(rig->world,
                                  "{\"id\":%d,\"result\":{\"version-rolling\":true,"
                                  "\"version-rolling.mask\":\"%08x\"},\"error\":null}\n",
                                  V1_REQUEST_CONFIGURE, (unsigned)rig->settings.version_mask);
    buffer_reset(miner_client_output(rig->client));
    assert_true(miner_client_receive(rig->client, line, strlen(line), rig_now_us(rig)));
}

static void on_connected(void *context, struct net_connection *)
{
    struct rig *rig = context;
    rig->first_extranonce = (struct extranonce){};
    miner_client_begin(rig->client, &rig->settings.pools.list[0], net_loop_now(rig->loop).wall,
                       rig_now_us(rig));
    if (rig->loses_configure)
        answer_configure(rig);
    if (has_v1_habits(rig))
        v1_habits_begin(&rig->habits, net_loop_now(rig->loop).mono);
    if (rig->pools != nullptr)
        pool_switch_note_connected(rig->pools);
    rig_flush(rig);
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

bool rig_overflows(const struct rig *rig, enum device_overflow overflow)
{
    return rig->lack == RIG_LACKS_SHORT_COINBASE && rig->model.overflow == overflow;
}

static void on_job_timer(void *context, struct now)
{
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
    if (rig->pools != nullptr)
        pool_switch_note_job(rig->pools);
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
    if (rig_overflows(rig, OVERFLOW_DISCONNECTS))
        close_connection(rig, "restarted on a long coinbase");
}

static void act_on_input(struct rig *rig, bool is_fine)
{
    if (is_fine)
        rig_flush(rig);
    else
        close_connection(rig, miner_client_error(rig->client));
    if (rig_has_job(rig))
        examine_job(rig);
    if (has_v1_habits(rig))
        net_timer_start(rig->habits_timer, v1_habits_deadline(&rig->habits));
}

static void on_habits_timer(void *context, struct now now)
{
    struct rig *rig = context;
    act_on_input(rig, v1_habits_tick(&rig->habits, now.mono));
}

static bool read_lines(struct rig *rig)
{
    bool is_fine = true;
    for (const uint8_t *end; is_fine && rig->input.size > 0 &&
                             (end = memchr(rig->input.data, '\n', rig->input.size)) != nullptr;) {
        size_t size = (size_t)(end + 1 - rig->input.data);
        char *line = strndup((const char *)rig->input.data, size);
        buffer_consume(&rig->input, size);
        is_fine = rig->pools == nullptr || pool_switch_note_line(rig->pools, line);
        is_fine &= v1_habits_receive(&rig->habits, line, net_loop_now(rig->loop).mono);
        free(line);
    }
    return is_fine;
}

static void on_received(void *context, struct net_connection *, const uint8_t *data, size_t size)
{
    struct rig *rig = context;
    if (has_v1_habits(rig))
        write_bytes(&rig->input, data, size);
    act_on_input(rig, has_v1_habits(rig)
                          ? read_lines(rig)
                          : miner_client_receive(rig->client, data, size, rig_now_us(rig)));
}

static void on_closed(void *context, struct net_connection *, const char *reason)
{
    forget_connection(context, reason);
}

static struct net_connect_options target_of(void *context)
{
    const struct rig *rig = context;
    return (struct net_connect_options){
        .host = rig->server != nullptr ? rig->server : host_ip(shoal_host(rig->node)),
        .port = rig->port};
}

void rig_dial(struct rig *rig)
{
    static const struct net_connection_events events = {
        .connected = on_connected, .received = on_received, .closed = on_closed};
    const struct net_connect_options options = target_of(rig);
    rig_disconnect(rig);
    rig->error = "";
    rig->dialed_ms = world_elapsed(rig->world);
    rig->connection = net_connect(rig->loop, &options, &events, rig);
}

int64_t rig_dialed_ms(const struct rig *rig)
{
    return rig->dialed_ms;
}

int64_t rig_job_lost_ms(const struct rig *rig)
{
    return rig->job_lost_ms;
}

static void dial(void *context)
{
    rig_dial(context);
}

static void hang_up(void *context, const char *reason)
{
    close_connection(context, reason);
}

void rig_switch_on(struct rig *rig, bool has_backup)
{
    char password[SETTINGS_PASSWORD_SIZE];
    rig_switch_off(rig);
    rig->pools = pool_switch_new(&(struct pool_switch_options){
        .loop = rig->loop,
        .model = &rig->model,
        .is_v2 = rig->settings.pools.list[0].is_v2,
        .has_backup = has_backup,
        .probe =
            world_text(rig->world,
                       "{\"id\":1,\"method\":\"mining.subscribe\",\"params\":[\"%s\"]}\n"
                       "{\"id\":2,\"method\":\"mining.authorize\",\"params\":[\"%s\",\"%s\"]}\n",
                       rig->settings.agent, rig->user, settings_password(&rig->settings, password)),
        .context = rig,
        .target = target_of,
        .dial = dial,
        .hang_up = hang_up});
}

void rig_switch_off(struct rig *rig)
{
    rig_disconnect(rig);
    pool_switch_free(rig->pools);
    rig->pools = nullptr;
}

bool rig_is_switched_on(const struct rig *rig)
{
    return rig->pools != nullptr;
}

bool rig_is_at_backup(const struct rig *rig)
{
    return rig->pools != nullptr && pool_switch_is_at_backup(rig->pools);
}

// A refusal comes at once, but the answer to a valid login only with the first job.
static bool has_login_ended(const struct rig *rig)
{
    if (rig->connection == nullptr || miner_client_state(rig->client) == CLIENT_MINING)
        return true;
    int64_t waited_ms = world_elapsed(rig->world) - rig->dialed_ms;
    if (rig->settings.pools.list[0].is_v2)
        return waited_ms > V2_LOGIN_MS;
    return waited_ms > V1_LOGIN_MS && miner_client_state(rig->client) == CLIENT_LOGGING_IN;
}

bool rig_connect(struct rig *rig)
{
    rig_dial(rig);
    world_until(rig->world, has_login_ended(rig), MINUTE);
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

static void ignore_text(void *, const char *)
{
}

static void end(void *context)
{
    struct rig *rig = context;
    rig_switch_off(rig);
    buffer_clear(&rig->input);
    net_timer_free(rig->habits_timer);
    miner_client_free(rig->client);
    scanner_free(rig->scanner);
    net_timer_free(rig->job_timer);
    free(rig);
}

static const char *password_for(struct world *world, const char *options)
{
    if (options == nullptr)
        return FIXED_DIFFICULTY;
    return strstr(options, "d=") != nullptr ? options
                                            : world_text(world, "%s," FIXED_DIFFICULTY, options);
}

static void follow_model(struct rig *rig, const struct rig_options *options)
{
    rig->model = *options->model;
    if (options->agent == nullptr && rig->model.agent != nullptr)
        rig->settings.agent = rig->model.agent;
    if (options->extranonce_min == 0)
        rig->settings.extranonce_min = (uint16_t)rig->model.extranonce2_min;
    rig->model.keeps_extranonce |= options->keeps_extranonce;
    rig->settings.wants_extranonce = !rig->model.keeps_extranonce;
    rig->settings.keeps_counter = rig->model.habits.keeps_counter;
    rig->repeats.rolled_s = rig->model.habits.rolled_s;
    rig->repeats.extranonces_per_s = rig->model.extranonces_per_s;
    if (!world_is_scaled(rig->world))
        rig->model.habits = (struct device_habits){};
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
    rig->loses_configure = options->loses_configure;
    rig->has_cheap_pow = options->has_cheap_pow;
    rig->node = node;
    rig->server = options->server;
    rig->loop = host_loop(world_host(world, options->host != nullptr ? options->host : "rigs"));
    rig->address = options->address != nullptr
                       ? options->address
                       : owner_address(world, pool->chain->name, options->name);
    rig->aux_address = options->aux_address;
    if (pool->aux_chain != nullptr && rig->aux_address == nullptr)
        rig->aux_address =
            owner_address(world, pool->aux_chain->params.name,
                          options->aux_name != nullptr ? options->aux_name : options->name);
    rig->user = world_text(world, "%s%s", rig->address, worker);
    rig->error = "not connected yet";
    rig->settings = (struct miner_settings){
        .pools = {.list = {{.host = "node", .port = "3333", .is_v2 = protocol != RIG_V1}},
                  .count = 1},
        .users = {.items = {rig->user}, .count = 1},
        .password = options->has_vardiff ? "x" : password_for(world, options->password),
        .doge = options->omits_aux_address    ? nullptr
                : options->has_no_aux_address ? "none"
                                              : rig->aux_address,
        .agent = options->agent != nullptr ? options->agent : "shoal-miner/" SHOAL_VERSION,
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
    if (options->model != nullptr)
        follow_model(rig, options);
    rig->config = (struct client_config){.settings = &rig->settings,
                                         .env = world_env(world),
                                         .stats = &rig->stats,
                                         .print = ignore_text};
    rig->client = miner_client_new(&rig->config, 0);
    rig->scanner = scanner_new(world_is_scaled(world) ? POW_SHA256D : pool->chain->pow);
    rig->job_timer = net_timer_new(rig->loop, on_job_timer, rig);
    rig->habits_timer = net_timer_new(rig->loop, on_habits_timer, rig);
    rig->habits =
        (struct v1_habits){.model = &rig->model, .client = rig->client, .settings = &rig->settings};
    rig->input = buffer_init(CLIENT_MESSAGE_MAX);
    world_at_end(world, end, rig);
    return rig;
}

struct rig *rig_start(struct shoal *node, const char *name)
{
    return rig_start_with(node, name, RIG_ANY, nullptr);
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
    return rig->connection != nullptr;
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

const struct device_channel *rig_working_channel(const struct rig *rig)
{
    if (!rig_has_job(rig))
        fail_msg("the miner %s has no job. %s", rig->user, rig->error);
    return miner_client_channel(rig->client, 0);
}

const struct device_job *rig_job(const struct rig *rig)
{
    return &rig_working_channel(rig)->job;
}

bool rig_works_on(const struct rig *rig, const char *block_id)
{
    struct hash256 id;
    assert_true(hash_from_display(&id, block_id));
    return rig_has_job(rig) && hash_equal(&rig_job(rig)->prev, &id);
}

double rig_difficulty(const struct rig *rig)
{
    return target_to_difficulty(&rig_working_channel(rig)->target,
                                pow_algorithm(rig->settings.pow));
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
    return nullptr;
}

uint64_t rig_interruptions(const struct rig *rig)
{
    return miner_client_channel(rig->client, 0)->epoch;
}

bool rig_is_silent(const struct rig *rig)
{
    return !rig_has_job(rig) || world_elapsed(rig->world) < rig->awake_ms ||
           (rig->pools != nullptr && pool_switch_is_away(rig->pools));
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
