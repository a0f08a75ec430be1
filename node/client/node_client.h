// Client of a running node's control socket. Sends one request at a time and either blocks until
// the answer arrives (most commands) or calls back on the caller's event loop (`shoal top`). If the
// node is too old for this program, "status" fails with ERROR_OLD_NODE, and so does each later
// request that blocks.
#ifndef SHOAL_NODE_CLIENT_NODE_CLIENT_H
#define SHOAL_NODE_CLIENT_NODE_CLIENT_H

#include "node/base/error.h"
#include "node/base/json/json.h"
#include "node/io/net/loop.h"

#define NODE_ERROR_PREFIX "error from the node: " // before the text of a refusal

struct node_client;

// nullptr with an error: no node runs on this data directory, or this user may not connect to it.
struct node_client *node_client_open(const char *data, struct error *error);
void node_client_close(struct node_client *client); // accepts nullptr

// Begins the request {"command": ...}; the caller may write more members.
struct json_writer *node_client_request(struct node_client *client, const char *command);
// Sends the request and waits. Returns the answer, to be freed with json_free; its text stays valid
// until the next request. nullptr with an error, also if the node answers with one. Warns on
// standard error of a change that is not on the disk.
struct json *node_client_answer(struct node_client *client, struct error *error);
// Sends a request that has only a command, and waits as node_client_answer does.
struct json *node_client_get(struct node_client *client, const char *command, struct error *error);
// Waits between two requests.
void node_client_pause(struct node_client *client, int64_t ms);
// The text of the last answer, without the newline.
const struct buffer *node_client_text(const struct node_client *client);
// Parses an answer. nullptr with an error if the answer reports an error or is not JSON.
struct json *node_client_parse(const struct buffer *answer, struct error *error);

// Receives the answer, to be freed with json_free (its text stays valid until the next request), or
// nullptr with an error. Called from a later turn of the loop; may send the next request or close.
typedef void node_client_answered(void *context, struct json *answer, const struct error *error);
// Uses the caller's loop. Connects with the first request.
struct node_client *node_client_new(struct net_loop *loop, const char *data,
                                    node_client_answered *answered, void *context);
// Sends the request without waiting; the previous one must be answered. False if it is too long.
bool node_client_send(struct node_client *client);

#endif
