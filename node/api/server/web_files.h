// Serves the files of node/web: pages, scripts, styles. Used by the dashboard and by the first
// start in a browser.
#ifndef SHOAL_NODE_API_SERVER_WEB_FILES_H
#define SHOAL_NODE_API_SERVER_WEB_FILES_H

#include "node/io/http/server.h"

struct web_files;

struct web_files *web_files_new(void);
void web_files_free(struct web_files *files); // nullptr is allowed
// Answers with the file at `path`, compressed if the client accepts it. False if there is none.
bool web_files_answer(const struct web_files *files, const char *path,
                      const struct http_request *request, struct http_reply *reply);

#endif
