#include "tests/world/scenes/mainnet/daemon.h"

#include <stdlib.h>
#include "node/base/memory.h"
#include "node/io/http/server.h"
#include "tests/world/document.h"

#define BODY_MAX (64u << 20)

static int64_t now_of(const struct mainnet_daemon *daemon)
{
    return world_start(daemon->world) + world_elapsed(daemon->world) / SECOND + daemon->ahead_s;
}

static void answer(struct mainnet_daemon *daemon, struct json_value request,
                   struct http_reply *reply)
{
    struct json_writer out = json_writer_init(reply->text);
    reply->content_type = "application/json";
    reply->status = 200;
    if (json_is_array(request)) {
        json_begin_array(&out, nullptr);
        for (struct json_value call = json_first(request); json_exists(call);
             call = json_next(call))
            mainnet_rpc_answer(&daemon->state, call, now_of(daemon), &out);
        json_end_array(&out);
    } else if (!mainnet_rpc_answer(&daemon->state, request, now_of(daemon), &out)) {
        reply->status = 500;
    }
}

static void answer_held(struct mainnet_daemon *daemon)
{
    for (size_t i = daemon->held_count; i-- > 0;) {
        const struct mainnet_held held = daemon->held[i];
        if (mainnet_rpc_waits(&daemon->state, held.call))
            continue;
        struct buffer text;
        struct http_reply reply = {.cache_control = "no-store", .text = &text};
        daemon->held[i] = daemon->held[--daemon->held_count];
        text = buffer_init(BODY_MAX);
        answer(daemon, held.call, &reply);
        http_server_answer(daemon->server, held.ticket, &reply);
        buffer_clear(&text);
    }
}

static void on_request(void *context, const struct http_request *request, struct http_reply *reply)
{
    struct mainnet_daemon *daemon = context;
    struct json *json = json_parse(request->body, request->body_size, request->body_size);
    assert_non_null(json);
    reply->is_held = mainnet_rpc_waits(&daemon->state, json_root(json));
    if (reply->is_held) {
        assert_true(daemon->held_count < MAINNET_HELD_MAX);
        daemon->held[daemon->held_count++] = (struct mainnet_held){
            request->ticket, document_parse(daemon->world, request->body, request->body_size)};
    } else {
        answer(daemon, json_root(json), reply);
        answer_held(daemon);
    }
    json_free(json);
}

static void end(void *context)
{
    struct mainnet_daemon *daemon = context;
    mainnet_daemon_stop(daemon);
    mainnet_mempool_clear(&daemon->state.mempool);
    mainnet_chain_clear(&daemon->state.chain);
    free(daemon);
}

// Adds all but the last of `count` blocks.
static void add_history(struct mainnet_chain *chain, int64_t count, int64_t end_time)
{
    int64_t spacing_s = chain->coin->spacing_s;
    for (int64_t i = 1; i < count; i++) {
        bool is_before_gap = i <= MAINNET_PERIOD && count > MAINNET_PERIOD;
        int64_t start = is_before_gap ? chain->blocks[0]->time : end_time - count * spacing_s;
        int64_t early_s = i * i % 59; // so that each retarget changes the bits
        mainnet_chain_mine(chain, start + i * spacing_s - early_s);
    }
}

void mainnet_daemon_stop(struct mainnet_daemon *daemon)
{
    if (daemon->server != nullptr)
        http_server_close(daemon->server);
    daemon->server = nullptr;
    daemon->held_count = 0;
}

void mainnet_daemon_start(struct mainnet_daemon *daemon)
{
    struct error error;
    const struct http_server_options options = {
        .address = world_text(daemon->world, "0.0.0.0:%d", daemon->state.chain.coin->rpc_port),
        .body_size_max = BODY_MAX,
        .reply_size_max = BODY_MAX,
        .held_ms = DAY,
        .handler = on_request,
        .context = daemon,
        .log = world_env(daemon->world)->log};
    daemon->server = http_server_open(daemon->loop, &options, &error);
    assert_non_null(daemon->server);
}

static struct mainnet_daemon *open_daemon(struct world *world, const struct mainnet_coin *coin,
                                          const char *name)
{
    struct mainnet_daemon *daemon = memory_new(1, sizeof(*daemon));
    daemon->world = world;
    daemon->host = world_host(world, name);
    daemon->loop = host_loop(daemon->host);
    world_at_end(world, end, daemon);
    mainnet_chain_init(&daemon->state.chain, coin, world_env(world));
    mainnet_daemon_start(daemon);
    return daemon;
}

struct mainnet_daemon *mainnet_daemon_new(struct world *world, enum mainnet_kind kind,
                                          int64_t height)
{
    const struct mainnet_coin *coin = mainnet_coin(kind);
    struct mainnet_daemon *daemon = open_daemon(world, coin, coin->name);
    add_history(&daemon->state.chain, height - coin->anchor_height, now_of(daemon));
    mainnet_daemon_mine(daemon);
    return daemon;
}

struct mainnet_daemon *mainnet_daemon_new_chipnet(struct world *world)
{
    struct mainnet_daemon *daemon = open_daemon(world, mainnet_chipnet(), "chipnet");
    struct mainnet_chain *chain = &daemon->state.chain;
    chain->has_upgrade = true;
    for (;;) {
        // Every eighth block is easy, and the next two make up for its delay. So is each block that
        // begins a period.
        static const int64_t tenths[] = {21, 4, 5, 10, 10, 10, 10, 10};
        const struct mainnet_block *tip = mainnet_tip(chain);
        int64_t time = tip->time + 60 * tenths[(tip->height + 1) % 8] / mainnet_speed(chain);
        if (time >= now_of(daemon))
            break;
        mainnet_chain_mine(chain, time);
    }
    mainnet_daemon_mine(daemon);
    return daemon;
}

struct mainnet_daemon *mainnet_daemon_copy(const struct mainnet_daemon *daemon, const char *name)
{
    struct mainnet_daemon *copy = open_daemon(daemon->world, daemon->state.chain.coin, name);
    copy->state.chain.has_upgrade = daemon->state.chain.has_upgrade;
    mainnet_daemon_follow(copy, daemon);
    return copy;
}

void mainnet_daemon_follow(struct mainnet_daemon *daemon, const struct mainnet_daemon *other)
{
    struct mainnet_state *state = &daemon->state;
    const struct hash256 before = mainnet_tip(&state->chain)->id;
    mainnet_chain_follow(&state->chain, &other->state.chain);
    if (hash_equal(&before, &mainnet_tip(&state->chain)->id))
        return;
    mainnet_mempool_renew(&state->mempool, &state->chain, state->block_size);
    answer_held(daemon);
}

void mainnet_daemon_mine(struct mainnet_daemon *daemon)
{
    struct mainnet_state *state = &daemon->state;
    mainnet_chain_mine(&state->chain, now_of(daemon));
    mainnet_mempool_renew(&state->mempool, &state->chain, state->block_size);
    answer_held(daemon);
}
