// What a share costs the Stratum engine: the check alone, and all from the received line to the
// answer's bytes (what the socket costs comes on top). A template of 48 outputs, 12 branches, and
// the straightforward check with OpenSSL's low-level SHA-256 as baseline: hash the whole coinbase
// twice over, climb the branch, hash the header.
#define OPENSSL_SUPPRESS_DEPRECATED
#include <openssl/sha.h>
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/encoding/hex.h"
#include "node/base/json/json.h"
#include "node/base/telemetry/log.h"
#include "node/coin/pow/target.h"
#include "stratum/v1/line.h"
#include "stratum/connections/recording.h"
#include "tests/bench/stratum_bench.h"
#include "tests/support/deaf_stratum.h"

#define ROUNDS    31
#define OUTPUTS   48
#define BRANCHES  12
#define BATCH     16
#define CHECK_NS  4000
#define COLD_NS   6000
#define SUBMIT_NS 12000
#define PARSE_NS  200

static void fixed_random(void *, void *out, size_t size)
{
    memset(out, 0x21, size);
}

static size_t on_send(void *context, uint64_t session, const void *bytes, size_t size)
{
    struct bench_engine *engine = context;
    const char *text = bytes;
    engine->answers++;
    if (engine->v2 != nullptr)
        v2_miner_receive(engine->v2, session, bytes, size);
    if (!engine->is_listening)
        return 0;
    // A job follows an answer only rarely, and is longer than any answer.
    static const char notify[] = "\"mining.notify\",\"params\":[\"";
    const char *at = size > 200 ? memmem(text, size, notify, sizeof(notify) - 1) : nullptr;
    if (at != nullptr)
        memcpy(engine->line_job, at + sizeof(notify) - 1, 8);
    return 0;
}

static void on_close(void *, uint64_t, enum stratum_close reason)
{
    fprintf(stderr, "closed: %s\n", stratum_close_text(reason));
    abort();
}

static bool on_job_commitment(void *, const struct stratum_job_request *request,
                              struct stratum_commitment *commitment, struct buffer *)
{
    memcpy(commitment->share_info_hash.bytes, request->payee->payout.bytes, 22);
    commitment->grain_target = target_from_difficulty(1, pow_algorithm(POW_SHA256D));
    commitment->link_target = commitment->grain_target;
    commitment->time_max = UINT32_MAX;
    return true;
}

static void on_share_checked(void *context, const struct stratum_checked_share *checked)
{
    struct bench_engine *engine = context;
    engine->accepted += checked->verdict == STRATUM_ACCEPTED ? 1 : 0;
}

static void make_work(struct bench_engine *engine)
{
    struct coinbase_output outputs[OUTPUTS];
    struct hash256 commitment = {{1}};
    for (size_t i = 0; i < OUTPUTS; i++) {
        outputs[i].amount = 6000000 + i;
        outputs[i].script = (struct script){.size = 34, .bytes = {0x51, 0x20, (uint8_t)i}};
    }
    struct coinbase_spec spec = {.height = 840000,
                                 .outputs = outputs,
                                 .outputs_count = OUTPUTS,
                                 .witness_commitment = &commitment};
    struct buffer prefix = buffer_init_fixed(engine->prefix, sizeof(engine->prefix));
    coinbase_write_prefix(&spec, &prefix);
    assert(!prefix.failed);
    engine->work = (struct stratum_work){.height = 840000,
                                         .version = 0x20000000,
                                         .bits = 0x1d00ffff,
                                         .time = 1700000000,
                                         .min_time = 1699999000,
                                         .is_clean = true,
                                         .prefix = engine->prefix,
                                         .prefix_size = prefix.size};
    engine->work.branch.count = BRANCHES;
    for (size_t i = 0; i < BRANCHES; i++)
        memset(engine->work.branch.hashes[i].bytes, (int)i + 1, 32);
}

static void make_engine(struct bench_engine *engine)
{
    struct stratum_events events = deaf_stratum_events();
    events.context = engine;
    events.send = on_send;
    events.close = on_close;
    events.job_commitment = on_job_commitment;
    events.share_checked = on_share_checked;
    struct stratum_config config = stratum_config_default(chain_params_by_name("regtest"));
    config.lines_per_second = 0;
    config.difficulty_fixed = config.difficulty_min = 1e-10; // every hash is a share
    config.connections_burst = config.sessions_per_address_max = 1000000;
    config.pool_version = 3;
    engine->log = log_new_silent();
    engine->env = (struct env){.random = fixed_random, .log = engine->log};
    engine->stratum = stratum_new(&engine->env, &events, &config);
    stratum_set_work(engine->stratum, &engine->work, engine->now);
}

void engine_send_work(struct bench_engine *engine)
{
    stratum_set_work(engine->stratum, &engine->work, engine->now);
    while (mono_is_due(stratum_next_deadline(engine->stratum), engine->now))
        stratum_tick(engine->stratum, engine->now);
}

uint64_t engine_open_session(struct bench_engine *engine, const char *user_agent)
{
    char hello[ENGINE_LINE_SIZE];
    int size = snprintf(hello, sizeof(hello),
                        "{\"id\":1,\"method\":\"mining.subscribe\",\"params\":[\"%s\"]}\n"
                        "{\"id\":2,\"method\":\"mining.authorize\",\"params\":[\"" ENGINE_ADDRESS
                        ".worker\",\"x\"]}\n",
                        user_agent);
    struct stratum_peer peer = {.ip = {IP_V4, {127, 0, 0, 1}}};
    uint64_t session = 0;
    if (stratum_connected(engine->stratum, &peer, engine->now, &session) != STRATUM_CONNECTED)
        abort();
    stratum_receive(engine->stratum, session, hello, (size_t)size, engine->now);
    return session;
}

static void make_line(struct bench_engine *engine)
{
    int size =
        snprintf(engine->line, sizeof(engine->line),
                 "{\"params\": [\"" ENGINE_ADDRESS ".worker\", \"00000000\", \"0000000000000001\", "
                 "\"6553f100\", \"00000000\"], \"id\": 4711, \"method\": "
                 "\"mining.submit\"}\n");
    engine->line_size = (size_t)size;
    engine->line_job = strstr(engine->line, "\"00000000\"") + 1;
    engine->line_nonce = strstr(engine->line_job + 8, "\"00000000\"") + 1;
}

static struct job *make_job(struct bench_engine *engine, bool is_early)
{
    const struct job wanted = {.work = engine->own_work,
                               .is_early = is_early,
                               .payee = {.payout = {.size = 22}},
                               .commitment.grain_target =
                                   target_from_difficulty(1, pow_algorithm(POW_SHA256D))};
    return job_hold(&wanted, (struct bytes_view){nullptr, 0}, &(struct job_secret){});
}

static bool check(struct bench_engine *engine, const struct job *job)
{
    for (size_t i = 0; i < BATCH; i++) {
        engine->solution.nonce = engine->nonce++;
        engine->solution.extranonce[7] = (uint8_t)engine->hash.bytes[0];
        job_header(job, &engine->solution, engine->header);
        sha256d_80(engine->header, &engine->hash);
        if (target_is_met(&engine->hash, &job->commitment.grain_target))
            engine->accepted++;
    }
    return true;
}

static bool check_ours(void *context)
{
    struct bench_engine *engine = context;
    return check(engine, engine->job);
}

static bool check_ours_early(void *context)
{
    struct bench_engine *engine = context;
    return check(engine, engine->early_job);
}

// As when the first share of a work comes: the prefix is hashed as well.
static bool check_ours_cold(void *context)
{
    struct bench_engine *engine = context;
    for (size_t i = 0; i < BATCH; i++) {
        coinbase_prefix_init(&engine->own_work->prefixes[0], engine->prefix,
                             engine->work.prefix_size, false);
        engine->solution.nonce = engine->nonce++;
        job_header(engine->job, &engine->solution, engine->header);
        sha256d_80(engine->header, &engine->hash);
        if (target_is_met(&engine->hash, &engine->job->commitment.grain_target))
            engine->accepted++;
    }
    return true;
}

static void openssl_double(const uint8_t *data, size_t size, uint8_t out[32])
{
    SHA256_CTX sha;
    SHA256_Init(&sha);
    SHA256_Update(&sha, data, size);
    SHA256_Final(out, &sha);
    SHA256_Init(&sha);
    SHA256_Update(&sha, out, 32);
    SHA256_Final(out, &sha);
}

static bool check_openssl(void *context)
{
    struct bench_engine *engine = context;
    uint8_t coinbase[4200];
    uint8_t pair[64];
    for (size_t i = 0; i < BATCH; i++) {
        struct buffer out = buffer_init_fixed(coinbase, sizeof(coinbase));
        engine->solution.nonce = engine->nonce++;
        engine->solution.extranonce[7] = (uint8_t)engine->hash.bytes[0];
        write_bytes(&out, engine->prefix, engine->work.prefix_size);
        coinbase_write_tail(&engine->job->commitment.share_info_hash, engine->solution.extranonce,
                            engine->work.height, &out);
        openssl_double(coinbase, out.size, pair);
        for (size_t j = 0; j < BRANCHES; j++) {
            memcpy(pair + 32, engine->work.branch.hashes[j].bytes, 32);
            openssl_double(pair, 64, pair);
        }
        memcpy(engine->header + 36, pair, 32);
        memcpy(engine->header + 76, &engine->solution.nonce, 4);
        openssl_double(engine->header, 80, engine->hash.bytes);
        if (target_is_met(&engine->hash, &engine->job->commitment.grain_target))
            engine->accepted++;
    }
    return true;
}

void engine_write_nonce(struct bench_engine *engine)
{
    static const char digits[] = "0123456789abcdef";
    uint32_t nonce = engine->nonce++;
    for (size_t i = 0; i < 8; i++)
        engine->line_nonce[7 - i] = digits[nonce >> (4 * i) & 15];
}

static bool submit_ours(void *context)
{
    struct bench_engine *engine = context;
    for (size_t i = 0; i < BATCH; i++) {
        engine_write_nonce(engine);
        stratum_receive(engine->stratum, engine->session, engine->line, engine->line_size,
                        engine->now);
    }
    return true;
}

// The recording has ended, but the engine still has it.
static bool submit_after_recording(void *context)
{
    struct bench_engine *engine = context;
    if (stratum_recording(engine->stratum) == nullptr)
        stratum_record(engine->stratum, "worker",
                       (struct now){.mono = {engine->now.mono.ms - RECORDING_WAIT_MS}});
    return submit_ours(context);
}

static bool parse_ours(void *context)
{
    struct bench_engine *engine = context;
    for (size_t i = 0; i < BATCH; i++) {
        struct line line;
        uint32_t nonce;
        engine_write_nonce(engine);
        if (!line_parse(engine->line, engine->line_size - 1, &line) ||
            !line_to_hex_u32(&line.params[4], &nonce))
            return false;
        engine->accepted += nonce & 1;
    }
    return true;
}

static bool parse_general(void *context)
{
    struct bench_engine *engine = context;
    for (size_t i = 0; i < BATCH; i++) {
        engine_write_nonce(engine);
        struct json *json = json_parse(engine->line, engine->line_size - 1, 64);
        if (json == nullptr)
            return false;
        engine->accepted += json_size(json_get(json_root(json), "params"));
        json_free(json);
    }
    return true;
}

static void run_contests(struct bench *bench, struct bench_engine *engine)
{
    const struct bench_contest contests[] = {
        {.what = "share check, prefix mid-state known",
         .ours = {"ours", BATCH, check_ours},
         .baseline = {"OpenSSL, whole coinbase", BATCH, check_openssl},
         .most_ns = CHECK_NS,
         .least_speed = 1},
        {.what = "share check, extranonce in the scriptSig",
         .ours = {"ours", BATCH, check_ours_early},
         .baseline = {"OpenSSL, whole coinbase", BATCH, check_openssl},
         .most_ns = COLD_NS},
        {.what = "share check, cold",
         .ours = {"ours", BATCH, check_ours_cold},
         .baseline = {"OpenSSL, whole coinbase", BATCH, check_openssl},
         .most_ns = COLD_NS,
         .least_speed = 1},
        {.what = "submit, line to answer",
         .ours = {"ours", BATCH, submit_ours},
         .baseline = {"OpenSSL check alone", BATCH, check_openssl},
         .most_ns = SUBMIT_NS},
        {.what = "the same after a recording",
         .ours = {"ours", BATCH, submit_after_recording},
         .baseline = {"OpenSSL check alone", BATCH, check_openssl},
         .most_ns = SUBMIT_NS},
        {.what = "parse a submit line",
         .ours = {"ours", BATCH, parse_ours},
         .baseline = {"json_parse", BATCH, parse_general},
         .most_ns = PARSE_NS,
         .least_speed = 1},
    };
    for (size_t i = 0; i < sizeof(contests) / sizeof(contests[0]); i++)
        bench_contest_run(bench, &contests[i], engine);
}

// A new block for a thousand miners: commitment, job and notify line for each. The baseline is what
// it would cost to write the template's coinbase in hex for each of them, instead of once.
static void run_fan_out(struct bench *bench, struct bench_engine *engine, const char *what,
                        const char *user_agent)
{
    double ours[BENCH_ROUNDS_MAX];
    double baseline[BENCH_ROUNDS_MAX];
    static char copy[16384];
    assert(2 * engine->work.prefix_size < sizeof(copy));
    engine->is_listening = false;
    for (size_t i = 0; i < ENGINE_MINERS; i++)
        engine->sessions[i] = engine_open_session(engine, user_agent);
    for (size_t round = 0; round < bench->rounds; round++) {
        double begin = bench_now_ns();
        for (size_t i = 0; i < ENGINE_MINERS; i++) {
            hex_encode(engine->prefix, engine->work.prefix_size, copy);
            engine->accepted += (size_t)copy[i];
        }
        baseline[round] = (bench_now_ns() - begin) / ENGINE_MINERS;
        begin = bench_now_ns();
        engine_send_work(engine);
        ours[round] = (bench_now_ns() - begin) / ENGINE_MINERS;
    }
    for (size_t i = 0; i < ENGINE_MINERS; i++)
        stratum_disconnected(engine->stratum, engine->sessions[i], engine->now);
    struct bench_row row = {.what = what,
                            .unit = "ns",
                            .ours = bench_median(ours, bench->rounds),
                            .baseline_name = "coinbase in hex anew",
                            .baseline = bench_median(baseline, bench->rounds)};
    bench_row_print(bench, &row);
}

int main(int argc, char **argv)
{
    struct bench bench;
    if (!bench_init(&bench, ROUNDS, argc, argv))
        return 2;
    struct bench_engine *engine = calloc(1, sizeof(*engine));
    assert(engine != nullptr);
    engine->now = (struct now){{1000000}, {INT64_C(1700000000000)}};
    engine->is_listening = true;
    make_work(engine);
    make_line(engine);
    make_engine(engine);
    engine->own_work = workbase_new(&engine->work, 1, engine->now.mono);
    assert(engine->own_work != nullptr);
    engine->job = make_job(engine, false);
    engine->early_job = make_job(engine, true);
    engine->session = engine_open_session(engine, "bench/1");
    run_contests(&bench, engine);
    struct stratum_totals totals = stratum_totals(engine->stratum, engine->now);
    const uint64_t refused = totals.shares[STRATUM_LOW_DIFFICULTY] +
                             totals.shares[STRATUM_DUPLICATE] + totals.shares[STRATUM_JOB_UNKNOWN];
    printf("%llu submits accepted, %llu refused, coinbase of %zu bytes\n",
           (unsigned long long)totals.shares[STRATUM_ACCEPTED], (unsigned long long)refused,
           coinbase_size(engine->work.prefix_size));
    stratum_disconnected(engine->stratum, engine->session, engine->now);
    run_fan_out(&bench, engine, "new work, for each of 1000 miners", "bench/1");
    run_fan_out(&bench, engine, "the same, extranonce in the scriptSig", "ESP-Miner");
    v2_contests_run(&bench, engine);
    job_free(engine->early_job);
    workbase_free(job_free(engine->job));
    stratum_free(engine->stratum);
    log_free(engine->log);
    free(engine);
    return refused > 0 || totals.shares[STRATUM_ACCEPTED] == 0 ? 2 : bench_finish(&bench);
}
