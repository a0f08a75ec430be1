#include "node/mining/hasher.h"
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/io/net/cores.h"
#include "node/io/net/lane.h"
#include "node/coin/pow/scrypt.h"

#define BATCH_HEADERS_MAX 16
#define THREADS_MAX       12   // the loop handles no more shares than these can hash
#define QUEUE_MAX         4096 // headers

struct header_batch {
    struct pow_memory *const *memories; // one for each thread
    size_t count;
    uint64_t tokens[BATCH_HEADERS_MAX];
    uint8_t headers[BATCH_HEADERS_MAX][HEADER_SIZE];
    struct hash256 hashes[BATCH_HEADERS_MAX];
};

struct hasher {
    struct net_loop *loop;
    hasher_done *done;
    void *context;
    struct net_lane *lane;
    struct pow_memory *memories[THREADS_MAX];
    size_t threads;
    size_t batch_size;            // as many headers as SIMD hashes at once
    size_t batches_count;         // in the lane
    struct header_batch *filling; // nullptr if no header waits outside the lane
};

size_t hasher_threads(struct net_loop *loop)
{
    size_t cores = net_loop_cores(loop);
    return cores < THREADS_MAX ? cores : THREADS_MAX;
}

struct hasher *hasher_new(struct net_loop *loop, enum pow_kind pow, hasher_done *done,
                          void *context)
{
    struct hasher *hasher = memory_new(1, sizeof(*hasher));
    *hasher = (struct hasher){
        .loop = loop, .done = done, .context = context, .threads = hasher_threads(loop)};
    hasher->batch_size = scrypt_lanes() < BATCH_HEADERS_MAX ? scrypt_lanes() : BATCH_HEADERS_MAX;
    const struct net_lane_options options = {.loop = loop,
                                             .load_max =
                                                 QUEUE_MAX + hasher->threads * BATCH_HEADERS_MAX,
                                             .threads_max = hasher->threads,
                                             .is_low_priority = true};
    hasher->lane = net_lane_new(&options);
    for (size_t i = 0; i < hasher->threads; i++)
        hasher->memories[i] = pow_memory_new(pow);
    return hasher;
}

void hasher_free(struct hasher *hasher)
{
    if (hasher == nullptr)
        return;
    (void)net_lane_free(hasher->lane, NET_LANE_FOREVER);
    for (size_t i = 0; i < hasher->threads; i++)
        pow_memory_free(hasher->memories[i]);
    free(hasher->filling);
    free(hasher);
}

static void run_batch(void *data, struct net_call *call)
{
    struct header_batch *batch = data;
    pow_hash_many(batch->memories[net_call_thread(call)],
                  (const uint8_t (*)[HEADER_SIZE])batch->headers, batch->count, batch->hashes);
}

static void on_batch_done(void *context, void *data);

// A batch fills up only while all threads are busy. If the lane refuses it, it stays for the next
// call.
static void submit_if_due(struct hasher *hasher)
{
    struct header_batch *batch = hasher->filling;
    if (batch == nullptr ||
        (batch->count < hasher->batch_size && hasher->batches_count >= hasher->threads))
        return;
    const struct net_task task = {.run = run_batch,
                                  .done = on_batch_done,
                                  .free_data = free,
                                  .context = hasher,
                                  .data = batch,
                                  .load = batch->count};
    if (!net_lane_submit(hasher->lane, &task))
        return;
    hasher->filling = nullptr;
    hasher->batches_count++;
}

static void on_batch_done(void *context, void *data)
{
    struct hasher *hasher = context;
    struct header_batch *batch = data;
    struct now now = net_loop_now(hasher->loop);
    for (size_t i = 0; i < batch->count; i++)
        hasher->done(hasher->context, batch->tokens[i], &batch->hashes[i], now);
    free(batch);
    hasher->batches_count--; // only after the results, so that requests that they add share a batch
    submit_if_due(hasher);
}

void hasher_add(struct hasher *hasher, uint64_t token, const uint8_t header[HEADER_SIZE])
{
    submit_if_due(hasher); // makes room if the lane has refused a full batch
    if (hasher->filling == nullptr) {
        hasher->filling = memory_new(1, sizeof(*hasher->filling));
        hasher->filling->memories = hasher->memories;
    }
    struct header_batch *batch = hasher->filling;
    if (batch->count == hasher->batch_size)
        return;
    batch->tokens[batch->count] = token;
    memcpy(batch->headers[batch->count], header, HEADER_SIZE);
    batch->count++;
    submit_if_due(hasher);
}
