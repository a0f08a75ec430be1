// The local control socket DATA/control.sock (mode 0600). Each request is a line and is answered by
// one JSON document: the documents of documents/document.h, the actions of actions/action.h and
// those of actions/access.h. Clients have the rights of an admin, because only the owner of the
// node can open the socket. Created by node.c.
#ifndef SHOAL_NODE_API_SERVER_CONTROL_H
#define SHOAL_NODE_API_SERVER_CONTROL_H

#include "node/base/error.h"

struct control;
struct node_actions;
struct document_queue;

// nullptr with an error.
struct control *control_new(struct node_actions *actions, struct document_queue *queue,
                            struct error *error);
void control_free(struct control *control); // nullptr is allowed

#endif
