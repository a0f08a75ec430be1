// The cookie file of a coin daemon: one line "user:password", which the daemon writes at each
// start. daemon.c reads it on another thread, because the file may be on a disk that does not
// respond.
#ifndef SHOAL_NODE_IO_DAEMON_COOKIE_H
#define SHOAL_NODE_IO_DAEMON_COOKIE_H

#include "node/io/daemon/backend.h"
#include "node/io/http/http_client.h"

#define COOKIE_PATH_SIZE 512

struct cookie {
    char path[COOKIE_PATH_SIZE];
    const struct chain_params *params; // of the daemon, for the error
    // Filled in by cookie_read.
    char user[HTTP_SECRET_SIZE], password[HTTP_SECRET_SIZE];
    char error[DAEMON_ERROR_SIZE]; // empty: the file was read
};

// Reads the file, and blocks meanwhile.
void cookie_read(struct cookie *cookie);
// Describes why the file cannot be read (`reason`, an errno) and what works with the daemon of this
// chain. params is NULL if the chain is not known.
void cookie_describe_unread(const struct chain_params *params, const char *path, int reason,
                            char error[DAEMON_ERROR_SIZE]);

#endif
