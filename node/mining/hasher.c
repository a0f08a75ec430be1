#include "node/mining/hasher.h"
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/io/net/worker.h"
#include "node/coin/pow/scrypt.h"

#define BATCH_HEADERS_MAX 16
#define BATCHES           2
#define QUEUE_MAX         4096

struct hash_request {
    uint64_t token;
    uint8_t header[HEADER_SIZE];
};

struct header_batch {
    struct hasher *hasher;
    struct pow_memory *memory;
    bool is_running;
    size_t count;
    uint64_t tokens[BATCH_HEADERS_MAX];
    uint8_t headers[BATCH_HEADERS_MAX][HEADER_SIZE];
    struct hash256 hashes[BATCH_HEADERS_MAX];
};

struct hasher {
    struct net_loop *loop;
    hasher_done *done;
    void *context;
    struct net_worker *worker;
    struct header_batch batches[BATCHES];
    struct hash_request *queue; // ring buffer
    size_t queue_first, queue_count;
    bool is_freed; // the node is closed; the last running batch frees the hasher
    unsigned running;
};

static void hasher_destroy(struct hasher *hasher)
{
    for (size_t i = 0; i < BATCHES; i++)
        pow_memory_free(hasher->batches[i].memory);
    free(hasher->queue);
    free(hasher);
}

struct hasher *hasher_new(struct net_loop *loop, enum pow_kind pow, hasher_done *done,
                          void *context)
{
    struct hasher *hasher = memory_new(1, sizeof(*hasher));
    hasher->loop = loop;
    hasher->done = done;
    hasher->context = context;
    hasher->queue = memory_new(QUEUE_MAX, sizeof(*hasher->queue));
    hasher->worker = net_worker_new(loop, BATCHES);
    for (size_t i = 0; i < BATCHES; i++) {
        hasher->batches[i].hasher = hasher;
        hasher->batches[i].memory = pow_memory_new(pow);
    }
    return hasher;
}

void hasher_free(struct hasher *hasher)
{
    if (hasher == NULL)
        return;
    hasher->is_freed = true;
    net_worker_free(hasher->worker);
    if (hasher->running == 0)
        hasher_destroy(hasher);
}

static void batch_run(void *request)
{
    struct header_batch *batch = request;
    pow_hash_many(batch->memory, (const uint8_t(*)[HEADER_SIZE])batch->headers, batch->count,
                  batch->hashes);
}

static void hasher_start(struct hasher *hasher);

static void batch_done(void *request, bool was_run)
{
    struct header_batch *batch = request;
    struct hasher *hasher = batch->hasher;
    hasher->running--;
    if (hasher->is_freed) {
        if (hasher->running == 0)
            hasher_destroy(hasher);
        return;
    }
    struct now now = net_loop_now(hasher->loop);
    for (size_t i = 0; was_run && i < batch->count; i++)
        hasher->done(hasher->context, batch->tokens[i], &batch->hashes[i], now);
    batch->is_running = false; // only after the results: a result may add the next request
    hasher_start(hasher);
}

// Copies the oldest requests. They stay in the queue until the worker has accepted the batch.
static void batch_fill(const struct hasher *hasher, struct header_batch *batch)
{
    size_t lanes = scrypt_lanes() < BATCH_HEADERS_MAX ? scrypt_lanes() : BATCH_HEADERS_MAX;
    batch->count = hasher->queue_count < lanes ? hasher->queue_count : lanes;
    for (size_t i = 0; i < batch->count; i++) {
        const struct hash_request *request = &hasher->queue[(hasher->queue_first + i) % QUEUE_MAX];
        batch->tokens[i] = request->token;
        memcpy(batch->headers[i], request->header, HEADER_SIZE);
    }
}

static void hasher_start(struct hasher *hasher)
{
    for (size_t i = 0; i < BATCHES && hasher->queue_count > 0; i++) {
        struct header_batch *batch = &hasher->batches[i];
        if (batch->is_running)
            continue;
        batch_fill(hasher, batch);
        // The worker's queue has room for every batch, so this fails only without a thread. The
        // requests then wait for the next call.
        if (!net_worker_submit(hasher->worker, batch_run, batch_done, batch))
            return;
        batch->is_running = true;
        hasher->running++;
        hasher->queue_first = (hasher->queue_first + batch->count) % QUEUE_MAX;
        hasher->queue_count -= batch->count;
    }
}

void hasher_add(struct hasher *hasher, uint64_t token, const uint8_t header[HEADER_SIZE])
{
    if (hasher->queue_count == QUEUE_MAX)
        return;
    size_t place = (hasher->queue_first + hasher->queue_count) % QUEUE_MAX;
    hasher->queue[place].token = token;
    memcpy(hasher->queue[place].header, header, HEADER_SIZE);
    hasher->queue_count++;
    hasher_start(hasher);
}
