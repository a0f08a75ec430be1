// Checks whether found blocks are still on the best chain. Looks them up by height at each new tip,
// because some daemons report confirmations for blocks that have left it.
#include <string.h>
#include "node/io/daemon/internal.h"

#define UNKNOWN_MAX    3 // answers in a row before a block counts as missing
#define UNKNOWN_FORGET 100

static void remove_at(struct watch_state *watch, size_t i)
{
    watch->count--;
    memmove(&watch->blocks[i], &watch->blocks[i + 1],
            (watch->count - i) * sizeof(watch->blocks[0]));
}

void backend_watch_block(struct backend *backend, const struct hash256 *hash)
{
    struct watch_state *watch = &backend->watch;
    for (size_t i = 0; i < watch->count; i++) {
        if (hash_equal(&watch->blocks[i].hash, hash))
            return;
    }
    many_cancel(&watch->many); // the indices change: runs again after this
    if (watch->count == WATCHED_MAX)
        remove_at(watch, 0);
    watch->blocks[watch->count++] = (struct watched_block){.hash = *hash, .height = -1};
    watch->is_wanted = true;
    backend_wake(backend);
}

static void write_call(void *context, size_t i, struct json_writer *writer)
{
    struct backend *backend = context;
    const struct watched_block *block = &backend->watch.blocks[i];
    char text[65];
    if (block->height >= 0) {
        rpc_begin_call(writer, i, "getblockhash");
        json_write_i64(writer, NULL, block->height);
    } else {
        hash_to_display(&block->hash, text);
        rpc_begin_call(writer, i, "getblockheader");
        json_write_text(writer, NULL, text);
        json_write_bool(writer, NULL, true);
    }
    rpc_end_call(writer);
}

static void set_state(struct backend *backend, struct watched_block *block, enum block_state state)
{
    int64_t confirmations =
        state == BLOCK_ORPHANED ? -1 : backend->watch.tip_height - block->height + 1;
    if (block->has_state && block->state == state)
        return;
    block->has_state = true;
    block->state = state;
    struct hash256 hash = block->hash;
    backend->events.block_moved(backend->events.blocks_context, &hash, state, confirmations);
}

static void report_missing(struct backend *backend, const struct watched_block *block)
{
    struct hash256 hash = block->hash;
    backend->events.block_missing(backend->events.blocks_context, &hash);
}

static void receive_hash(struct backend *backend, struct watched_block *block,
                         const struct rpc_reply *reply)
{
    char text[65] = "";
    struct hash256 hash;
    bool was_in_chain = block->has_state && block->state == BLOCK_IN_CHAIN;
    if (block->height > backend->watch.tip_height) {
        // The daemon's chain ends below a block that was in it, so the daemon has lost its last
        // blocks. The current template may be older than the block; in that case the next template
        // triggers another check.
        if (was_in_chain) {
            set_state(backend, block, BLOCK_ORPHANED);
            report_missing(backend, block);
        }
        return;
    }
    if (reply->is_error || !json_to_text(reply->result, text, sizeof(text)) ||
        !hash_from_display(&hash, text))
        return; // the daemon's chain no longer reaches this height
    bool is_in_chain = hash_equal(&hash, &block->hash);
    bool is_mature = backend->watch.tip_height - block->height + 1 >= backend->config.maturity;
    set_state(backend, block,
              !is_in_chain ? BLOCK_ORPHANED
              : is_mature  ? BLOCK_MATURE
                           : BLOCK_IN_CHAIN);
    if (was_in_chain && !is_in_chain)
        report_missing(backend, block);
}

static void receive_height(struct backend *backend, struct watched_block *block,
                           const struct rpc_reply *reply)
{
    int64_t height = -1;
    if (!reply->is_error && json_to_i64(json_get(reply->result, "height"), &height) &&
        height >= 0 && height <= UINT32_MAX) {
        block->height = height;
        block->unknown_count = 0;
        backend->watch.is_wanted = true; // check whether it is the block at this height
        return;
    }
    if (++block->unknown_count >= UNKNOWN_MAX)
        set_state(backend, block, BLOCK_ORPHANED);
    if (block->unknown_count <= UNKNOWN_MAX)
        report_missing(backend, block);
}

static bool receive_reply(void *context, size_t i, const struct rpc_reply *reply)
{
    struct backend *backend = context;
    struct watched_block *block = &backend->watch.blocks[i];
    if (block->height >= 0)
        receive_hash(backend, block, reply);
    else
        receive_height(backend, block, reply);
    return true;
}

static bool is_settled(const struct backend *backend, const struct watched_block *block)
{
    if (!block->has_state || block->state == BLOCK_IN_CHAIN)
        return false;
    return block->state == BLOCK_MATURE || block->unknown_count >= UNKNOWN_FORGET ||
           (block->height >= 0 &&
            backend->watch.tip_height - block->height >= backend->config.maturity);
}

static void on_ended(void *context, const char *error)
{
    struct backend *backend = context;
    struct watch_state *watch = &backend->watch;
    for (size_t i = watch->count; i > 0; i--) {
        if (is_settled(backend, &watch->blocks[i - 1]))
            remove_at(watch, i - 1);
    }
    (void)error; // the next tip triggers another check
    backend_wake(backend);
}

void watch_tick(struct backend *backend, struct now now)
{
    struct watch_state *watch = &backend->watch;
    (void)now;
    if (!watch->is_wanted || watch->many.is_running || backend->active == NO_DAEMON ||
        backend->templates.current == NULL)
        return;
    watch->is_wanted = false;
    if (watch->count == 0)
        return;
    struct coin_daemon *daemon = &backend->daemons[backend->active];
    char error[DAEMON_ERROR_SIZE];
    watch->tip_height = backend->templates.current->height - 1;
    const struct many_spec spec = {.client = &daemon->client,
                                   .has_batch = &daemon->has_batch,
                                   .count = watch->count,
                                   .timeout_ms = backend->config.request_timeout_ms,
                                   .write = write_call,
                                   .take = receive_reply,
                                   .ended = on_ended,
                                   .context = backend};
    many_start(&watch->many, &spec, error);
}
