// What the two threads of an LMDB store have in common: start, stop and the conditions on which
// they and the event loop wait. They cannot be lanes (node/io/net/lane.h), because the store lies
// below that layer, and because the writer times its own batches and repeats those that fail.
#ifndef SHOAL_SHARECHAIN_STORE_LMDB_THREAD_H
#define SHOAL_SHARECHAIN_STORE_LMDB_THREAD_H

#include <pthread.h>
#include "node/base/thread.h"

enum lmdb_thread_state {
    LMDB_THREAD_RUNNING,
    LMDB_THREAD_STOPPING, // the event loop has asked it to end
    LMDB_THREAD_ENDED,
};

struct lmdb_thread {
    pthread_t id;
    pthread_mutex_t mutex;  // protects the state, and the data that the thread shares
    pthread_cond_t changed; // wakes the thread: work, or stop
    pthread_cond_t done;    // wakes the event loop: work was done, or the thread has ended
    enum lmdb_thread_state state;
};

// Returns false if the system lacks resources; the thread needs no stop then.
bool lmdb_thread_start(struct lmdb_thread *thread, void *(*run)(void *), void *context);
// `run` calls this last, with the mutex held, which it releases.
void lmdb_thread_end(struct lmdb_thread *thread);
// False if the thread does not end within timeout_ms: it then still uses its data.
bool lmdb_thread_stop(struct lmdb_thread *thread, unsigned timeout_ms);

#endif
