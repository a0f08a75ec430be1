// What the two threads of an LMDB store have in common: start, stop and the conditions on which
// they and the event loop wait. They are no lanes (node/io/net/lane.h): the writer forms its
// batches by its own clock and repeats a commit that failed, and the store is an engine,
// below that layer.
#ifndef SHOAL_SHARECHAIN_STORE_LMDB_THREAD_H
#define SHOAL_SHARECHAIN_STORE_LMDB_THREAD_H

#include <pthread.h>
#include <stdbool.h>
#include "node/base/thread.h"

struct lmdb_thread {
    pthread_t id;
    pthread_mutex_t mutex;  // protects the rest, and data of the thread
    pthread_cond_t changed; // wakes the thread: work, or stop
    pthread_cond_t done;    // wakes the event loop: work was done, or the thread has ended
    bool is_stopping;
    bool has_ended;
};

// False if the system lacks resources; nothing is left then.
bool lmdb_thread_start(struct lmdb_thread *thread, void *(*run)(void *), void *context);
// The last step of `run`, which holds the mutex.
void lmdb_thread_end(struct lmdb_thread *thread);
// False if the thread does not end within timeout_ms: it then still uses its data.
bool lmdb_thread_stop(struct lmdb_thread *thread, unsigned timeout_ms);

#endif
