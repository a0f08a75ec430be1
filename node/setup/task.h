// The requests of the first start's page. Each is a change of the settings (api/settings) with some
// or all cards of the first start; only SETUP_FINISH saves it. setup.c runs one task at a time on a
// worker thread.
#ifndef SHOAL_NODE_SETUP_TASK_H
#define SHOAL_NODE_SETUP_TASK_H

#include "node/api/settings/settings.h"

enum setup_task_kind {
    SETUP_FIND,       // the configuration so far, and daemons and ports of this machine
    SETUP_ACCOUNT,    // checks name and password of the account
    SETUP_TEST,       // asks the daemons
    SETUP_PROXY,      // tests a handshake with the proxy
    SETUP_INVITATION, // describes an invitation; takes no time
    SETUP_HASHRATE,   // reads a hashrate; takes no time
    SETUP_FINISH,     // saves account and settings
};

// How the node was started. Borrowed, and constant while a task exists.
struct setup_start {
    const struct config *config; // http_listen is the address of the page
    int argc;
    const char *const *argv;
    struct pool stored;   // as pool_kept_read_active
    struct error warning; // if the settings have lost that pool
};

struct setup_task;

// Copies the body. nullptr if it is not JSON.
struct setup_task *setup_task_new(enum setup_task_kind kind, const struct setup_start *start,
                                  struct text_span body, struct wall_time now);
void setup_task_free(struct setup_task *task); // wipes the passwords
void setup_task_run(struct setup_task *task);
// Writes the result, or the problems. True if the settings are saved, so that the node can start.
bool setup_task_answer(const struct setup_task *task, struct http_reply *reply);
// Refuses a request without running a task, in the format of setup_task_answer.
void setup_task_refuse(const char *sentence, struct http_reply *reply);

#endif
