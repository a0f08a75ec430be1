// The reload of a running node, for commands that have changed its files.
#ifndef SHOAL_NODE_CLI_COMMAND_OPERATE_H
#define SHOAL_NODE_CLI_COMMAND_OPERATE_H

#include "node/client/node_client.h"

// Does and prints the same as `shoal reload`, and returns its exit status.
int command_operate_reload(struct node_client *client);

#endif
