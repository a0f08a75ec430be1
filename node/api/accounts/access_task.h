// Tasks: the requests of operators that use files, one at a time and in order.
//
//   read     on another thread: the files that the task needs
//   check    on the event loop: may refuse; plans the change (access.h)
//   save     on another thread: the line of the audit log, accounts.json
//   saved    on the event loop: the change takes effect
//   answer   on the event loop, once the change is no longer pending
//
// So a disk that does not respond delays only tasks. A task that exceeds its time is given up: it
// is answered with status 503 and changes nothing, even if the disk responds later.
//
// Without a loop, as in a command while no node runs, access_task_run does all of this at once.
#ifndef SHOAL_NODE_API_ACCOUNTS_ACCESS_TASK_H
#define SHOAL_NODE_API_ACCOUNTS_ACCESS_TASK_H

#include "node/api/accounts/access.h"
#include "node/io/net/lane.h"

#define ACCESS_TASKS_MAX 64    // waiting; at the limit the oldest is refused
#define ACCESS_TASK_MS   60000 // less than DOCUMENT_ANSWER_MS, for which clients wait

struct access_task;

// Receives the answer: the document of the task, or the problem of its change.
struct access_caller {
    void (*answer)(struct access_task *task);
    void *context;
    uint64_t ticket; // identifies the request
};

// The first member of a larger struct. Its creator sets the caller and those callbacks that it
// needs.
struct access_task {
    struct access_caller caller;
    struct access_change change; // if its problem is set, the task is refused at its turn
    struct api_identity who;     // change.who points to it
    struct buffer document;
    char version[HTTP_VERSION_SIZE]; // of the document, for HTTP; "": none

    // Called first, once per loop turn until it returns true. May set change.problem and the
    // members below.
    bool (*prepare)(struct access_task *task);
    net_task_run *read; // gets `files`, and uses nothing else
    void (*free_files)(void *files);
    void *files;
    bool (*check)(struct access_task *task); // false if it has set change.problem
    void (*saved)(struct access_task *task); // change.problem is set if saving failed
    // True while the change is on its way to the disk. The answer waits for that, but only for some
    // seconds, because the change has taken effect.
    bool (*is_pending)(const struct access_task *task);
    void (*finish)(struct access_task *task); // completes the document, just before the answer

    // Set by access_task.c.
    struct access *access;
    size_t size; // size of the enclosing struct
    struct mono_time until;
    bool is_saved; // only its answer is left
};

// From now on runs tasks on the loop.
void access_serve(struct access *access, struct net_loop *loop);
// True while a task uses files.
bool access_is_busy(const struct access *access);

// Zeroed memory of this size, which begins with a task.
void *access_task_new(size_t size, const struct api_identity *who, struct now now);
void access_task_free(struct access_task *task); // for a task that does not run; wipes the memory
// Runs the task, then frees it. The caller gets one answer; after access_serve, in a later turn.
void access_task_run(struct access *access, struct access_task *task);

#endif
