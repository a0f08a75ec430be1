#include "sharechain/store/lmdb_thread.h"

#include <errno.h>

static void clear(struct lmdb_thread *thread)
{
    pthread_cond_destroy(&thread->done);
    pthread_cond_destroy(&thread->changed);
    pthread_mutex_destroy(&thread->mutex);
}

bool lmdb_thread_start(struct lmdb_thread *thread, void *(*run)(void *), void *context)
{
    pthread_mutex_init(&thread->mutex, nullptr);
    thread_condition_init(&thread->changed);
    thread_condition_init(&thread->done);
    bool is_started = thread_start(&thread->id, run, context);
    if (!is_started)
        clear(thread);
    return is_started;
}

void lmdb_thread_end(struct lmdb_thread *thread)
{
    thread->state = LMDB_THREAD_ENDED;
    pthread_cond_broadcast(&thread->done);
    pthread_mutex_unlock(&thread->mutex);
}

bool lmdb_thread_stop(struct lmdb_thread *thread, unsigned timeout_ms)
{
    struct timespec until = thread_after_us(timeout_ms * UINT64_C(1000));
    pthread_mutex_lock(&thread->mutex);
    thread->state = LMDB_THREAD_STOPPING;
    pthread_cond_signal(&thread->changed);
    while (thread->state != LMDB_THREAD_ENDED &&
           pthread_cond_timedwait(&thread->done, &thread->mutex, &until) != ETIMEDOUT)
        continue;
    bool has_ended = thread->state == LMDB_THREAD_ENDED;
    pthread_mutex_unlock(&thread->mutex);
    if (has_ended) {
        pthread_join(thread->id, nullptr);
        clear(thread);
    } else {
        pthread_detach(thread->id);
    }
    return has_ended;
}
