// The route that receives a backup from a browser, for Settings and for the setup page. The file
// comes in pieces of one request each: memory stays bounded, and proxies with their limits on size
// and time let it pass. A lane does all work on files (api/backup/upload.h).
#ifndef SHOAL_NODE_API_SERVER_WEB_RESTORE_H
#define SHOAL_NODE_API_SERVER_WEB_RESTORE_H

#include "node/api/routing/route.h"
#include "node/config/config.h"
#include "node/io/http/server.h"

struct web_restore;

// All pointers are borrowed.
struct web_restore_options {
    struct net_loop *loop;
    struct log *log;
    struct http_server *http;
    const struct config *config;
    int argc; // the program's arguments
    const char *const *argv;
    const char *setup_address; // address of the setup page; nullptr if a node runs
    // Why the program cannot restart now, as a sentence; nullptr if it can.
    const char *(*refusal)(void *context);
    // The upload is committed: ends the node or the setup, so that the program restores it.
    void (*restart)(void *context);
    void *context;
};

extern const struct api_route web_restore_route;

struct web_restore *web_restore_new(const struct web_restore_options *options);
// Removes an unfinished upload. Accepts nullptr.
void web_restore_free(struct web_restore *restore);
// The context is a struct web_restore. The caller has checked that the client may restore.
api_answer web_restore_answer;

#endif
