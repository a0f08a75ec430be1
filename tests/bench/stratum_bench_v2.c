// The same work for the engine over Stratum V2 as over V1: a share, a new block, memory. The bar
// for shares is on the whole node (v2_node_bench.c).
#include <assert.h>
#include <malloc.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "stratum/v2/message.h"
#include "tests/bench/stratum_bench.h"

#define SUBMITS   128 // in one turn; the node refuses too many shares of a job
#define JOBS_MORE 7   // a channel keeps eight

#define BLOCK_MS_MAX   5
#define CONNECTION_BAR 8192 // bytes, with one channel
#define CHANNEL_BAR    1024 // each further one, without jobs
#define JOB_BAR        512

struct v2_miner {
    uint64_t session;
    struct v2_frame_cipher cipher;
    struct v2_frame_reader reader;
    struct buffer out;
    uint32_t channel; // the newest
    uint32_t job;
    size_t rolled; // bytes of extranonce
};

void v2_miner_receive(struct v2_miner *miner, uint64_t session, const void *bytes, size_t size)
{
    struct reader input = reader_init(bytes, size);
    struct v2_frame frame;
    struct v2_message message;
    if (session != miner->session)
        return;
    while (v2_frame_read(&miner->reader, &input, &frame) == V2_FRAME_COMPLETE) {
        if (v2_message_decode(&frame, &message) != V2_MESSAGE_OK)
            abort();
        if (message.type == V2_SET_NEW_PREV_HASH)
            miner->job = message.set_new_prev_hash.job_id;
        if (message.type == V2_OPEN_STANDARD_CHANNEL_SUCCESS ||
            message.type == V2_OPEN_EXTENDED_CHANNEL_SUCCESS) {
            miner->channel = message.open_channel_success.channel_id;
            miner->rolled = message.open_channel_success.extranonce_size;
        }
    }
}

static void write_message(struct v2_miner *miner, const struct v2_message *message)
{
    uint8_t bytes[V2_FRAME_MINER_PAYLOAD_MAX];
    struct v2_frame frame;
    struct buffer payload = buffer_init_fixed(bytes, sizeof bytes);
    if (!v2_message_encode(message, &payload, &frame) ||
        !v2_frame_seal(&miner->cipher, &frame, &miner->out))
        abort();
}

static void flush(struct bench_engine *engine, struct v2_miner *miner)
{
    stratum_receive(engine->stratum, miner->session, miner->out.data, miner->out.size, engine->now);
    buffer_reset(&miner->out);
}

// The handshake is not measured here, so its keys are zeros.
static void connect_miner(struct bench_engine *engine, struct v2_miner *miner)
{
    static const uint8_t hello[V2_NOISE_HELLO_SIZE] = {0x81};
    static const uint8_t answer[V2_NOISE_ANSWER_SIZE];
    const struct v2_noise_keys keys = {{}, {}};
    const struct stratum_peer peer = {.ip = {IP_V4, {127, 0, 0, 1}}};
    *miner = (struct v2_miner){.session = 0};
    miner->out = buffer_init(1 << 20);
    if (stratum_connected(engine->stratum, &peer, engine->now, &miner->session) !=
        STRATUM_CONNECTED)
        abort();
    stratum_receive(engine->stratum, miner->session, hello, sizeof hello, engine->now);
    stratum_handshaken(engine->stratum, miner->session, answer, &keys, engine->now);
    v2_frame_cipher_init(&miner->cipher, keys.to_server);
    v2_frame_reader_init(&miner->reader, keys.to_client, V2_FRAME_PAYLOAD_MAX);
}

static void set_up(struct bench_engine *engine, struct v2_miner *miner)
{
    const struct v2_message message = {
        .type = V2_SETUP_CONNECTION,
        .setup_connection = {.min_version = 2, .max_version = 2, .vendor = v2_text("bench")}};
    write_message(miner, &message);
    flush(engine, miner);
}

static void open_channel(struct bench_engine *engine, struct v2_miner *miner,
                         enum v2_message_type type)
{
    const struct v2_message open = {
        .type = type,
        .open_channel = {.user_identity = v2_text(ENGINE_ADDRESS ".rig"),
                         .nominal_hash_rate = 1e12,
                         .max_target = u256_max(),
                         .min_extranonce_size = 2}};
    write_message(miner, &open);
    flush(engine, miner);
}

static void open_miner(struct bench_engine *engine, struct v2_miner *miner,
                       enum v2_message_type type)
{
    connect_miner(engine, miner);
    engine->v2 = miner;
    set_up(engine, miner);
    open_channel(engine, miner, type);
    engine->v2 = nullptr;
}

static void close_miner(struct bench_engine *engine, struct v2_miner *miner)
{
    stratum_disconnected(engine->stratum, miner->session, engine->now);
    v2_frame_reader_clear(&miner->reader);
    buffer_clear(&miner->out);
}

static void write_share(struct bench_engine *engine, struct v2_miner *miner)
{
    static const uint8_t extranonce[32];
    const struct v2_message share = {.type = miner->rolled == 0 ? V2_SUBMIT_STANDARD
                                                                : V2_SUBMIT_EXTENDED,
                                     .submit = {.channel_id = miner->channel,
                                                .job_id = miner->job,
                                                .nonce = engine->nonce++,
                                                .ntime = engine->work.time,
                                                .version = engine->work.version,
                                                .extranonce = {extranonce, miner->rolled}}};
    write_message(miner, &share);
}

static double submit_v1_ns(struct bench_engine *engine)
{
    double passed = 0;
    for (size_t i = 0; i < SUBMITS; i++) {
        engine_write_nonce(engine);
        double begin = bench_now_ns();
        stratum_receive(engine->stratum, engine->session, engine->line, engine->line_size,
                        engine->now);
        passed += bench_now_ns() - begin;
    }
    return passed / SUBMITS;
}

static double submit_v2_ns(struct bench_engine *engine, struct v2_miner *miner)
{
    double passed = 0;
    for (size_t i = 0; i < SUBMITS; i++) {
        write_share(engine, miner);
        double begin = bench_now_ns();
        stratum_receive(engine->stratum, miner->session, miner->out.data, miner->out.size,
                        engine->now);
        passed += bench_now_ns() - begin;
        buffer_reset(&miner->out);
    }
    return passed / SUBMITS;
}

// The V1 device gets the extranonce at the same place of the coinbase as an extended channel.
static void run_submits(struct bench *bench, struct bench_engine *engine, const char *what,
                        enum v2_message_type type)
{
    double ours[BENCH_ROUNDS_MAX], baseline[BENCH_ROUNDS_MAX];
    const char *v1_agent = type == V2_OPEN_EXTENDED_CHANNEL ? "ESP-Miner" : "bench/1";
    struct v2_miner miner;
    engine->is_listening = true;
    engine->session = engine_open_session(engine, v1_agent);
    engine->is_listening = false;
    open_miner(engine, &miner, type);
    size_t accepted = engine->accepted;
    for (size_t i = 0; i < bench->rounds; i++) {
        baseline[i] = submit_v1_ns(engine);
        ours[i] = submit_v2_ns(engine, &miner);
    }
    if (engine->accepted != accepted + 2 * SUBMITS * bench->rounds)
        abort();
    struct bench_row row = {.what = what,
                            .unit = "ns",
                            .ours = bench_median(ours, bench->rounds),
                            .baseline_name = "Stratum V1",
                            .baseline = bench_median(baseline, bench->rounds)};
    bench_row_print(bench, &row);
    close_miner(engine, &miner);
    stratum_disconnected(engine->stratum, engine->session, engine->now);
}

static double new_block_ms(struct bench_engine *engine)
{
    double begin = bench_cpu_ns();
    engine_send_work(engine);
    return (bench_cpu_ns() - begin) / 1e6;
}

static double new_blocks_ms(const struct bench *bench, struct bench_engine *engine)
{
    double times[BENCH_ROUNDS_MAX];
    for (size_t i = 0; i < bench->rounds; i++)
        times[i] = new_block_ms(engine);
    return bench_median(times, bench->rounds);
}

static void print_block(struct bench *bench, const char *what, double ms, double v1_ms)
{
    struct bench_row row = {.what = what,
                            .unit = "ms",
                            .ours = ms,
                            .baseline_name = "Stratum V1",
                            .baseline = v1_ms,
                            .most = BLOCK_MS_MAX};
    bench_row_print(bench, &row);
}

static double v1_blocks_ms(const struct bench *bench, struct bench_engine *engine)
{
    for (size_t i = 0; i < ENGINE_MINERS; i++)
        engine->sessions[i] = engine_open_session(engine, "bench/1");
    double ms = new_blocks_ms(bench, engine);
    for (size_t i = 0; i < ENGINE_MINERS; i++)
        stratum_disconnected(engine->stratum, engine->sessions[i], engine->now);
    return ms;
}

static double heap_used(void)
{
    struct mallinfo2 info = mallinfo2();
    return (double)info.uordblks + (double)info.hblkhd;
}

static void print_memory(struct bench *bench, const char *what, double bytes, double most)
{
    struct bench_row row = {.what = what, .unit = "bytes", .ours = bytes, .most = most};
    bench_row_print(bench, &row);
}

// As many miners as for V1, each with a connection.
static void run_connections(struct bench *bench, struct bench_engine *engine, double v1_ms)
{
    struct v2_miner *miners = calloc(ENGINE_MINERS, sizeof *miners);
    assert(miners != nullptr);
    double before = heap_used();
    for (size_t i = 0; i < ENGINE_MINERS; i++) {
        open_miner(engine, &miners[i], V2_OPEN_STANDARD_CHANNEL);
        buffer_clear(&miners[i].out);
    }
    print_memory(bench, "Stratum V2: memory of a connection with a channel",
                 (heap_used() - before) / ENGINE_MINERS, CONNECTION_BAR);
    print_block(bench, "Stratum V2: new block for 1000 connections", new_blocks_ms(bench, engine),
                v1_ms);
    for (size_t i = 0; i < ENGINE_MINERS; i++)
        close_miner(engine, &miners[i]);
    free(miners);
}

// A proxy with as many channels.
static void run_channels(struct bench *bench, struct bench_engine *engine, double v1_ms)
{
    struct v2_miner miner;
    open_miner(engine, &miner, V2_OPEN_STANDARD_CHANNEL);
    double before = heap_used();
    for (size_t i = 1; i < ENGINE_MINERS; i++)
        open_channel(engine, &miner, V2_OPEN_STANDARD_CHANNEL);
    double with_job = heap_used();
    print_block(bench, "Stratum V2: new block for 1000 channels", new_blocks_ms(bench, engine),
                v1_ms);
    for (size_t i = 0; i < JOBS_MORE; i++)
        new_block_ms(engine);
    double job = (heap_used() - with_job) / ENGINE_MINERS / JOBS_MORE;
    print_memory(bench, "Stratum V2: memory of a further channel",
                 (with_job - before) / (ENGINE_MINERS - 1) - job, CHANNEL_BAR);
    print_memory(bench, "Stratum V2: memory of each of its jobs", job, JOB_BAR);
    close_miner(engine, &miner);
}

void v2_contests_run(struct bench *bench, struct bench_engine *engine)
{
    if (sodium_init() < 0) // selects its implementations, as in the node
        abort();
    run_submits(bench, engine, "submit over Stratum V2, standard channel",
                V2_OPEN_STANDARD_CHANNEL);
    run_submits(bench, engine, "submit over Stratum V2, extended channel",
                V2_OPEN_EXTENDED_CHANNEL);
    double v1_ms = v1_blocks_ms(bench, engine);
    run_connections(bench, engine, v1_ms);
    run_channels(bench, engine, v1_ms);
}
