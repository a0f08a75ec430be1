// Runs a program of the operator and waits for it, so the caller is a task on a lane (lane.h).
//
// There is no shell and no argument. The program has a process group of its own, which ends with
// it. It inherits no descriptor, and of the environment only TZ, LANG and HOME.
#ifndef SHOAL_NODE_IO_NET_PROGRAM_H
#define SHOAL_NODE_IO_NET_PROGRAM_H

#include <stdatomic.h>
#include <stdint.h>
#include "node/base/bytes.h"

#define PROGRAM_ANSWER_SIZE 200

struct program_call {
    const char *path;
    const char *proxy_url; // for its variable ALL_PROXY, which curl and others obey; may be nullptr
    struct bytes_view input; // its standard input
    int64_t timeout_ms;
    const atomic_bool *is_cancelled; // ends it soon; may be nullptr
};

// Returns its exit status, or -1 if it has none. `answer` says how it ended, with the last line of
// its standard error: "exit status 1: no route to host".
int program_run(const struct program_call *call, char answer[PROGRAM_ANSWER_SIZE]);

#endif
