// Manages accounts, tokens and the audit log: through the node that runs on the data directory, or
// in its files, under the same lock, if none runs. Used by the commands and by the first start.
#ifndef SHOAL_NODE_CLIENT_ACCESS_CLIENT_H
#define SHOAL_NODE_CLIENT_ACCESS_CLIENT_H

#include "node/base/error.h"
#include "node/client/node_client.h"

struct access_client;

// nullptr with an error: no node runs, and its files are not accessible.
struct access_client *access_client_open(const char *data, struct error *error);
void access_client_close(struct access_client *client); // accepts nullptr

// As node_client_request and node_client_answer.
struct json_writer *access_client_request(struct access_client *client, const char *command);
struct json *access_client_answer(struct access_client *client, struct error *error);

#endif
