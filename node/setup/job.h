// The work of the first start that takes time: calls to coin daemons, hashing a password, writing
// files. setup.c runs one job at a time on a worker thread.
//
// Daemons are looked for on this machine's loopback address and at the configured URLs only; no
// network is scanned.
#ifndef SHOAL_NODE_SETUP_JOB_H
#define SHOAL_NODE_SETUP_JOB_H

#include "node/setup/wish.h"

#define SETUP_LISTEN "0.0.0.0:8080" // default of http-listen, for browsers in the home network

enum setup_task {
    SETUP_FIND,       // the configuration so far, and daemons on this machine
    SETUP_TEST,       // checks the daemon of the wish
    SETUP_INVITATION, // describes the invitation of the wish; takes no time
    SETUP_HASHRATE,   // reads the hashrate of the wish; takes no time
    SETUP_FINISH,     // creates pool file, account and configuration
};

struct setup_job {
    enum setup_task task;
    const struct config *config; // read only
    struct setup_wish wish;
    struct setup_problems problems; // of the wish; the job adds its own
    struct buffer document;         // JSON; the result if there are no problems
};

void setup_job_run(struct setup_job *job);

#endif
