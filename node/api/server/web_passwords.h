// A queue of passwords to check or hash, one at a time on a worker thread. Each takes 50 to 100 ms
// and 64 MiB: too long for the event loop, and in parallel they would take the worker threads that
// check shares.
#ifndef SHOAL_NODE_API_SERVER_WEB_PASSWORDS_H
#define SHOAL_NODE_API_SERVER_WEB_PASSWORDS_H

#include <stdbool.h>
#include "node/api/accounts/password.h"
#include "node/io/net/loop.h"

#define WEB_PASSWORDS_MAX 4 // waiting and running

struct web_passwords;

// Called on the loop exactly once for each accepted job; was_run is false if the queue was freed
// before the job ran.
typedef void web_password_done(void *context, bool was_run);

struct web_passwords *web_passwords_new(struct net_loop *loop);
// Calls back waiting jobs at once, the running one when it ends (at the latest in net_loop_free).
void web_passwords_free(struct web_passwords *passwords); // NULL is allowed
// The caller owns the job and must not touch it until the callback. False if the queue already has
// WEB_PASSWORDS_MAX jobs.
bool web_passwords_add(struct web_passwords *passwords, struct password_job *job,
                       web_password_done *done, void *context);

#endif
