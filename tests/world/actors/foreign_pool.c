#include "tests/world/actors/foreign_pool.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/hex.h"
#include "node/base/json.h"
#include "node/base/memory.h"
#include "node/coin/header.h"
#include "node/coin/pow/sha256.h"
#include "node/coin/pow/target.h"
#include "node/io/net/tcp.h"

#define PORT       3333
#define JOB_MS     (30 * SECOND)
#define JOBS_KEPT  64
#define SHARES_MAX 1024
#define LINE_SIZE  1024
#define USER_SIZE  256
#define PARAMS_MAX 6
#define VERSION    0x20000000u
#define BITS       0x1d00ffffu
#define BRANCH     "5555555555555555555555555555555555555555555555555555555555555555"
// Around the script's size; the script is a height, the job's number and the extranonce.
#define COINBASE_HEAD                                                                              \
    "01000000010000000000000000000000000000000000000000000000000000000000000000ffffffff"
#define COINBASE_TAIL "ffffffff01205fa01200000000015100000000" // 3.125 coins for OP_TRUE

struct foreign_job {
    uint32_t number; // 0: none
    uint32_t time;
    double difficulty;
};

struct foreign_session {
    struct foreign_session *next;
    struct foreign_pool *pool; // NULL once the pool has closed the session
    struct net_connection *connection;
    struct buffer input;
    uint32_t extranonce1;
    size_t extranonce2_size;
    uint32_t version_mask;
    char user[USER_SIZE]; // empty before the login
    size_t jobs_sent;
    struct foreign_job jobs[JOBS_KEPT]; // by number
};

struct foreign_share {
    struct hash256 hash;
    const char *user;
};

struct foreign_pool {
    struct world *world;
    struct net_loop *loop;
    const char *url;
    struct foreign_settings settings;
    struct net_listener *listener; // NULL while stopped
    struct net_timer *timer;
    struct foreign_session *sessions;
    struct hash256 tip;
    uint32_t jobs_count;
    struct foreign_counts counts;
    struct foreign_share accepted[SHARES_MAX];
};

__attribute__((format(printf, 2, 3))) static void send_line(struct foreign_session *session,
                                                            const char *format, ...)
{
    char line[LINE_SIZE];
    va_list arguments;
    va_start(arguments, format);
    int size = vsnprintf(line, sizeof line - 1, format, arguments);
    va_end(arguments);
    assert_in_range(size, 1, sizeof line - 2);
    line[size] = '\n';
    net_connection_write(session->connection, line, (size_t)size + 1);
}

static void send_result(struct foreign_session *session, uint64_t id, const char *result)
{
    send_line(session, "{\"id\":%" PRIu64 ",\"result\":%s,\"error\":null}", id, result);
}

// `error` is a code and a text, as in: 21,"Job not found"
static void send_error(struct foreign_session *session, uint64_t id, const char *error)
{
    send_line(session, "{\"id\":%" PRIu64 ",\"result\":null,\"error\":[%s,null]}", id, error);
}

static void write_coinbase1(const struct foreign_session *session, uint32_t job,
                            char out[LINE_SIZE])
{
    snprintf(out, LINE_SIZE, COINBASE_HEAD "%02zx03a08601%08" PRIx32,
             12 + session->extranonce2_size, job);
}

static void send_job(struct foreign_session *session, bool is_clean)
{
    struct foreign_pool *pool = session->pool;
    enum foreign_fault fault = pool->settings.fault;
    if (session->user[0] == '\0' || fault == FOREIGN_HANGS || fault == FOREIGN_SILENT ||
        (fault == FOREIGN_STALE && session->jobs_sent > 0))
        return;
    const struct foreign_job job = {.number = ++pool->jobs_count,
                                    .time = (uint32_t)wall_seconds(net_loop_now(pool->loop).wall),
                                    .difficulty = pool->settings.difficulty};
    if (is_clean)
        memset(session->jobs, 0, sizeof session->jobs);
    session->jobs[job.number % JOBS_KEPT] = job;
    session->jobs_sent++;

    char prev[65], coinbase1[LINE_SIZE];
    for (size_t i = 0; i < 32; i++) // each word is reversed
        hex_encode(&pool->tip.bytes[i ^ 3], 1, prev + 2 * i);
    write_coinbase1(session, job.number, coinbase1);
    send_line(session, "{\"id\":null,\"method\":\"mining.set_difficulty\",\"params\":[%.17g]}",
              job.difficulty);
    send_line(session,
              "{\"id\":null,\"method\":\"mining.notify\",\"params\":[\"%" PRIx32 "\",\"%s\",\"%s\","
              "\"" COINBASE_TAIL "\",[\"" BRANCH "\"],\"%08x\",\"%08x\",\"%08" PRIx32 "\",%s]}",
              job.number, prev, coinbase1, VERSION, BITS, job.time, is_clean ? "true" : "false");
}

// The session is freed when its connection has closed.
static void unlist_session(struct foreign_session *session)
{
    struct foreign_session **at = &session->pool->sessions;
    while (*at != session)
        at = &(*at)->next;
    *at = session->next;
    session->pool->counts.open--;
    session->pool = NULL;
}

// The parameters of a request that are texts; others are empty.
struct foreign_params {
    size_t count;
    char texts[PARAMS_MAX][USER_SIZE];
};

enum { SUBMIT_USER, SUBMIT_JOB, SUBMIT_EXTRANONCE2, SUBMIT_TIME, SUBMIT_NONCE, SUBMIT_VERSION };

static uint32_t number_of(const char *hex)
{
    return (uint32_t)strtoul(hex, NULL, 16);
}

static struct hash256 hash_share(const struct foreign_session *session,
                                 const struct foreign_params *share)
{
    char coinbase1[LINE_SIZE], hex[2 * LINE_SIZE];
    uint8_t coinbase[LINE_SIZE], bytes[HEADER_SIZE];
    struct hash256 pair[2], hash;
    write_coinbase1(session, number_of(share->texts[SUBMIT_JOB]), coinbase1);
    size_t size = (size_t)snprintf(hex, sizeof hex, "%s%08" PRIx32 "%s" COINBASE_TAIL, coinbase1,
                                   session->extranonce1, share->texts[SUBMIT_EXTRANONCE2]);
    assert_true(hex_decode(hex, size, coinbase, size / 2));
    sha256d(coinbase, size / 2, &pair[0]);
    assert_true(hash_from_hex(&pair[1], BRANCH));
    struct header header = {
        .version = VERSION | (number_of(share->texts[SUBMIT_VERSION]) & session->version_mask),
        .prev = session->pool->tip,
        .time = number_of(share->texts[SUBMIT_TIME]),
        .bits = BITS,
        .nonce = number_of(share->texts[SUBMIT_NONCE])};
    sha256d(pair, sizeof pair, &header.merkle_root);
    header_encode(&header, bytes);
    sha256d(bytes, sizeof bytes, &hash);
    return hash;
}

// Credits a valid share and returns NULL; returns the error for any other.
static const char *judge(struct foreign_session *session, const struct foreign_params *share)
{
    struct foreign_pool *pool = session->pool;
    uint32_t number = number_of(share->texts[SUBMIT_JOB]);
    const struct foreign_job *job = &session->jobs[number % JOBS_KEPT];
    if (pool->settings.fault == FOREIGN_REJECTS)
        return "20,\"Rejected\"";
    if (strcmp(share->texts[SUBMIT_USER], session->user) != 0)
        return "24,\"Worker mismatch\"";
    if (number == 0 || job->number != number)
        return "21,\"Job not found\"";
    if (strlen(share->texts[SUBMIT_EXTRANONCE2]) != 2 * session->extranonce2_size)
        return "20,\"Invalid extranonce2\"";
    if (number_of(share->texts[SUBMIT_TIME]) - job->time > 7200)
        return "20,\"Time out of range\"";
    if ((share->count > SUBMIT_VERSION) != (session->version_mask != 0))
        return "20,\"Version rolling was not negotiated\"";
    struct hash256 hash = hash_share(session, share);
    struct u256 target = target_from_difficulty(job->difficulty, pow_algorithm(POW_SHA256D));
    if (!target_is_met(&hash, &target))
        return "23,\"Low difficulty\"";
    for (size_t i = 0; i < pool->counts.accepted; i++) {
        if (hash_equal(&pool->accepted[i].hash, &hash))
            return "22,\"Duplicate share\"";
    }
    assert_true(pool->counts.accepted < SHARES_MAX);
    pool->accepted[pool->counts.accepted++] =
        (struct foreign_share){hash, world_text(pool->world, "%s", session->user)};
    return NULL;
}

static void submit(struct foreign_session *session, uint64_t id, const struct foreign_params *share)
{
    const char *error = judge(session, share);
    session->pool->counts.rejected += error != NULL;
    if (session->pool->settings.fault == FOREIGN_MUTE)
        return;
    if (error != NULL)
        send_error(session, id, error);
    else
        send_result(session, id, "true");
}

static void authorize(struct foreign_session *session, uint64_t id, const char *user)
{
    enum foreign_fault fault = session->pool->settings.fault;
    if (fault == FOREIGN_REFUSES) {
        send_error(session, id, "24,\"Unknown user\"");
        return;
    }
    send_result(session, id, "true");
    snprintf(session->user, sizeof session->user, "%s", user);
    send_job(session, true);
    if (fault == FOREIGN_CLOSES)
        net_connection_close(session->connection);
}

static void configure(struct foreign_session *session, uint64_t id, struct json_value wishes)
{
    char text[LINE_SIZE] = "";
    json_to_text(json_get(wishes, "version-rolling.mask"), text, sizeof text);
    session->version_mask = session->pool->settings.version_mask & number_of(text);
    snprintf(text, sizeof text,
             "{\"version-rolling\":true,\"version-rolling.mask\":\"%08" PRIx32 "\"}",
             session->version_mask);
    send_result(session, id, text);
}

static void subscribe(struct foreign_session *session, uint64_t id)
{
    char text[LINE_SIZE];
    session->extranonce2_size = session->pool->settings.extranonce2_size;
    snprintf(text, sizeof text, "[[[\"mining.notify\",\"1\"]],\"%08" PRIx32 "\",%zu]",
             session->extranonce1, session->extranonce2_size);
    send_result(session, id, text);
}

static void handle(struct foreign_session *session, struct json_value request)
{
    struct json_value method = json_get(request, "method");
    struct json_value first = json_first(json_get(request, "params"));
    struct foreign_params params = {0};
    uint64_t id;
    assert_true(json_to_u64(json_get(request, "id"), &id));
    for (struct json_value v = first; json_exists(v) && params.count < PARAMS_MAX; v = json_next(v))
        json_to_text(v, params.texts[params.count++], USER_SIZE);
    if (json_text_equals(method, "mining.configure") && session->pool->settings.version_mask != 0)
        configure(session, id, json_next(first));
    else if (json_text_equals(method, "mining.subscribe"))
        subscribe(session, id);
    else if (json_text_equals(method, "mining.authorize"))
        authorize(session, id, params.texts[0]);
    else if (json_text_equals(method, "mining.submit"))
        submit(session, id, &params);
    else
        send_error(session, id, "20,\"Unknown method\"");
}

static void on_received(void *context, struct net_connection *connection, const uint8_t *data,
                        size_t size)
{
    struct foreign_session *session = context;
    struct buffer *input = &session->input;
    (void)connection;
    if (session->pool->settings.fault == FOREIGN_HANGS)
        return;
    write_bytes(input, data, size);
    for (const uint8_t *end; (end = memchr(input->data, '\n', input->size)) != NULL;) {
        size_t line_size = (size_t)(end - input->data);
        struct json *json = json_parse((const char *)input->data, line_size, 64);
        assert_non_null(json);
        handle(session, json_root(json));
        json_free(json);
        buffer_consume(input, line_size + 1);
    }
}

static void on_closed(void *context, struct net_connection *connection, const char *reason)
{
    struct foreign_session *session = context;
    (void)connection, (void)reason;
    if (session->pool != NULL)
        unlist_session(session);
    buffer_clear(&session->input);
    free(session);
}

static void on_accepted(void *context, struct net_connection *connection)
{
    static const struct net_connection_events events = {.received = on_received,
                                                        .closed = on_closed};
    struct foreign_pool *pool = context;
    struct foreign_session *session = memory_new(1, sizeof *session);
    session->next = pool->sessions;
    session->pool = pool;
    session->connection = connection;
    session->extranonce1 = (uint32_t)env_random_u64(world_env(pool->world));
    buffer_init(&session->input, 1 << 20);
    pool->sessions = session;
    pool->counts.connections++;
    pool->counts.open++;
    net_connection_begin(connection, &events, session);
}

void foreign_pool_send_job(struct foreign_pool *pool, bool is_new_block)
{
    if (is_new_block)
        env_random_bytes(world_env(pool->world), &pool->tip, sizeof pool->tip);
    for (struct foreign_session *each = pool->sessions; each != NULL; each = each->next)
        send_job(each, is_new_block);
}

static void on_timer(void *context, struct now now)
{
    struct foreign_pool *pool = context;
    foreign_pool_send_job(pool, false);
    net_timer_start(pool->timer, mono_after(now.mono, JOB_MS));
}

void foreign_pool_start(struct foreign_pool *pool)
{
    char error[NET_ERROR_SIZE];
    const struct net_listen_options options = {.address =
                                                   world_text(pool->world, "0.0.0.0:%d", PORT),
                                               .accepted = on_accepted,
                                               .context = pool,
                                               .log = world_env(pool->world)->log};
    pool->listener = net_listener_open(pool->loop, &options, error);
    if (pool->listener == NULL)
        fail_msg("%s", error);
    net_timer_start(pool->timer, mono_after(net_loop_now(pool->loop).mono, JOB_MS));
}

void foreign_pool_stop(struct foreign_pool *pool)
{
    while (pool->sessions != NULL) {
        net_connection_reset(pool->sessions->connection);
        unlist_session(pool->sessions);
    }
    if (pool->listener != NULL)
        net_listener_close(pool->listener);
    pool->listener = NULL;
    net_timer_stop(pool->timer);
}

static void end(void *context)
{
    struct foreign_pool *pool = context;
    foreign_pool_stop(pool);
    net_timer_free(pool->timer);
    free(pool);
}

struct foreign_pool *foreign_pool_new(struct world *world, const char *name)
{
    struct foreign_pool *pool = memory_new(1, sizeof *pool);
    pool->world = world;
    pool->loop = host_loop(world_host(world, name));
    pool->url = world_text(world, "stratum+tcp://%s:%d", name, PORT);
    pool->settings = (struct foreign_settings){
        .difficulty = FOREIGN_POOL_DIFFICULTY, .extranonce2_size = 8, .version_mask = 0x1fffe000};
    pool->timer = net_timer_new(pool->loop, on_timer, pool);
    world_at_end(world, end, pool);
    foreign_pool_send_job(pool, true);
    foreign_pool_start(pool);
    return pool;
}

const char *foreign_pool_url(const struct foreign_pool *pool)
{
    return pool->url;
}

struct foreign_settings *foreign_pool_settings(struct foreign_pool *pool)
{
    return &pool->settings;
}

struct foreign_counts foreign_pool_counts(const struct foreign_pool *pool)
{
    return pool->counts;
}

size_t foreign_pool_credited(const struct foreign_pool *pool, const char *user)
{
    size_t count = 0;
    for (size_t i = 0; i < pool->counts.accepted; i++)
        count += strcmp(pool->accepted[i].user, user) == 0;
    return count;
}

const char *foreign_pool_tip(const struct foreign_pool *pool)
{
    char id[65];
    hash_to_display(&pool->tip, id);
    return world_text(pool->world, "%s", id);
}
