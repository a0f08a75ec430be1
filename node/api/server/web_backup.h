// GET backup.tar: sends a backup (actions/backup_archive.h) in parts, each when the client has
// received the one before.
#ifndef SHOAL_NODE_API_SERVER_WEB_BACKUP_H
#define SHOAL_NODE_API_SERVER_WEB_BACKUP_H

#include "node/api/routing/route.h"
#include "node/io/http/server.h"

struct node_dashboard;

// Embedded in the web server. Begins zeroed, except for `dashboard` and `http`.
struct web_backup {
    struct node_dashboard *dashboard;
    struct http_server *http;
    uint64_t ticket; // identifies the download in progress; 0: none
    struct api_identity who;
};

extern const struct api_route web_backup_route;

api_answer web_backup_answer; // the context is the web_backup
// For http_server_options.part_sent.
void web_backup_part_sent(struct web_backup *backup, uint64_t ticket, bool wants_more);
// Ends the download in progress, before the server closes.
void web_backup_end(struct web_backup *backup);

#endif
