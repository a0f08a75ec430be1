#include "node/api/documents/queue.h"
#include <assert.h>
#include <stdlib.h>
#include "node/base/memory.h"
#include "node/io/net/loop.h"
#include "sharechain/store/store.h"

// Retry interval if the store sends no wake-up, as when a damaged header is fetched from a peer.
#define LOOK_MS 250
// The first request moves behind the others after this time, because it may take long or wait for a
// repair.
#define FIRST_MS 1000

struct document_queue {
    struct net_loop *loop;
    const struct store *store;
    struct net_timer *timer;
    TAILQ_HEAD(, document_wait) waits;
    size_t public_count;
    struct mono_time first_until;
    bool is_stopping;
};

static void look_in(struct document_queue *queue, int64_t ms)
{
    if (!TAILQ_EMPTY(&queue->waits))
        net_timer_start(queue->timer, mono_after(net_loop_now(queue->loop).mono, ms));
}

// Appends the request if `next` is nullptr.
static void insert_before(struct document_queue *queue, struct document_wait *next,
                          struct document_wait *wait)
{
    if (next == nullptr)
        TAILQ_INSERT_TAIL(&queue->waits, wait, link);
    else
        TAILQ_INSERT_BEFORE(next, wait, link);
    wait->is_queued = true;
    queue->public_count += wait->role == API_PUBLIC ? 1 : 0;
}

static void insert_last_of_its_rank(struct document_queue *queue, struct document_wait *wait)
{
    struct document_wait *next = wait->role == API_PUBLIC ? nullptr : TAILQ_FIRST(&queue->waits);
    while (next != nullptr && next->role != API_PUBLIC)
        next = TAILQ_NEXT(next, link);
    insert_before(queue, next, wait);
}

static void begin_first(struct document_queue *queue)
{
    queue->first_until = mono_after(net_loop_now(queue->loop).mono, FIRST_MS);
}

static void take(struct document_queue *queue, struct document_wait *wait)
{
    TAILQ_REMOVE(&queue->waits, wait, link);
    wait->is_queued = false;
    queue->public_count -= wait->role == API_PUBLIC ? 1 : 0;
}

// Returns a request that has timed out, or else the first in the queue.
static struct document_wait *find_due(const struct document_queue *queue, struct now now)
{
    struct document_wait *wait = TAILQ_FIRST(&queue->waits);
    while (wait != nullptr && !mono_is_due(wait->until, now))
        wait = TAILQ_NEXT(wait, link);
    return wait != nullptr ? wait : TAILQ_FIRST(&queue->waits);
}

static bool may_wait(const struct document_queue *queue, const struct document_wait *wait,
                     struct now now, struct api_problem *problem)
{
    if (store_is_silent(queue->store) && !wait->progress.has_steps_left)
        return api_problem_set(problem, 503, nullptr,
                               "the disk of the node has not answered a read for several seconds: "
                               "check the disk or network mount of the data directory");
    if (queue->is_stopping)
        return api_problem_set(problem, 503, nullptr, "the node is stopping: try again later");
    if (mono_is_due(wait->until, now))
        return api_problem_set(problem, 500, nullptr,
                               "the node could not read the data within %d seconds: it is "
                               "overloaded, or repairs its store; try again",
                               DOCUMENT_WAIT_MS / 1000);
    return true;
}

static void keep_waiting(struct document_queue *queue, struct document_wait *wait, struct now now)
{
    bool gives_way = mono_is_due(queue->first_until, now);
    if (gives_way) {
        insert_last_of_its_rank(queue, wait);
        begin_first(queue);
    } else {
        insert_before(queue, TAILQ_FIRST(&queue->waits), wait);
    }
    look_in(queue,
            TAILQ_FIRST(&queue->waits) == wait && !wait->progress.has_steps_left ? LOOK_MS : 0);
}

static void on_timer(void *context, struct now now)
{
    struct document_queue *queue = context;
    struct document_wait *wait = find_due(queue, now);
    struct api_problem problem = {.status = 0};
    if (wait == nullptr)
        return;
    take(queue, wait);
    if (!wait->repeat(wait->context)) {
        if (may_wait(queue, wait, now, &problem)) {
            keep_waiting(queue, wait, now);
            return;
        }
        wait->refuse(wait->context, &problem);
    }
    begin_first(queue);
    look_in(queue, 0);
}

struct document_queue *document_queue_new(struct net_loop *loop, const struct store *store)
{
    struct document_queue *queue = memory_new(1, sizeof(*queue));
    queue->loop = loop;
    queue->store = store;
    queue->timer = net_timer_new(loop, on_timer, queue);
    TAILQ_INIT(&queue->waits);
    return queue;
}

void document_queue_free(struct document_queue *queue)
{
    if (queue == nullptr)
        return;
    assert(TAILQ_EMPTY(&queue->waits));
    net_timer_free(queue->timer);
    free(queue);
}

bool document_queue_add(struct document_queue *queue, struct document_wait *wait,
                        struct api_problem *problem)
{
    assert(!wait->is_queued);
    if (wait->role == API_PUBLIC && queue->public_count == DOCUMENT_QUEUE_PUBLIC_MAX) {
        api_problem_set(problem, 429, nullptr,
                        "too many requests of visitors wait for data: sign in, or try again");
        problem->retry_after_s = 1;
        return false;
    }
    wait->until = mono_after(net_loop_now(queue->loop).mono, DOCUMENT_WAIT_MS);
    insert_last_of_its_rank(queue, wait);
    if (TAILQ_FIRST(&queue->waits) == wait) {
        begin_first(queue);
        bool is_hopeless = queue->is_stopping || store_is_silent(queue->store);
        look_in(queue, is_hopeless || wait->progress.has_steps_left ? 0 : LOOK_MS);
    }
    return true;
}

void document_queue_remove(struct document_queue *queue, struct document_wait *wait)
{
    if (wait->is_queued)
        take(queue, wait);
}

void document_queue_wake(struct document_queue *queue)
{
    look_in(queue, 0);
}

void document_queue_stop(struct document_queue *queue)
{
    queue->is_stopping = true;
    look_in(queue, 0);
}
