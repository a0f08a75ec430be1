// The cookie file of a coin daemon: one line "user:password", which the daemon writes at each
// start. daemon.c reads it on another thread, because the file may be on a disk that does not
// respond. A path that ends in ".conf" names the daemon's configuration file instead: with an
// rpcpassword there, the daemon writes no cookie file.
#ifndef SHOAL_NODE_IO_DAEMON_COOKIE_H
#define SHOAL_NODE_IO_DAEMON_COOKIE_H

#include "node/base/error.h"
#include "node/io/daemon/backend.h"
#include "node/io/daemon/local.h"
#include "node/io/http/client.h"

#define COOKIE_PATH_SIZE 512

struct cookie {
    char path[COOKIE_PATH_SIZE];
    const struct chain_params *params; // the daemon's chain, for error messages
    bool is_searched;                  // cookie_read chooses `path` among the usual ones (local.h)
    char data[COOKIE_PATH_SIZE];       // for a search: the data directory
    // Set by cookie_read. Before a search, they hold the credentials that the daemon last rejected.
    char user[HTTP_SECRET_SIZE], password[HTTP_SECRET_SIZE];
    size_t file;        // after a search: the number of `path` among the usual ones; else 0
    struct error error; // empty: the file was read
    bool reads_conf;    // in place of a login, cookie_read sets the next two (local.h)
    char other_url[LOCAL_URL_SIZE]; // empty: none
    const char *remote_advice;
};

// Reads the file, and blocks meanwhile. A search begins at `path` and takes the first file with
// other credentials, so that a file left by a stopped daemon does not hide the right one.
void cookie_read(struct cookie *cookie);
// Describes why the file cannot be read (`reason`, an errno) and what works with the daemon of this
// chain. params is nullptr if the chain is not known.
void cookie_describe_unread(const struct chain_params *params, const char *path, int reason,
                            struct error *error);

#endif
