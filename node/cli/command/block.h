// The argument of `shoal block`: the hash of a block, or its height.
#ifndef SHOAL_NODE_CLI_COMMAND_BLOCK_H
#define SHOAL_NODE_CLI_COMMAND_BLOCK_H

#include "node/client/node_client.h"

#define COMMAND_BLOCK_HASH_SIZE 65

struct command_block {
    char hash[COMMAND_BLOCK_HASH_SIZE]; // "" until a height is resolved
    int64_t height;
};

// False if the text is neither a hash nor a height.
bool command_block_read(const char *text, struct command_block *block);
// Without a hash, asks the node for the block at the height, of either coin. False with the error
// if it has none, or several.
bool command_block_resolve(struct command_block *block, struct node_client *client,
                           struct error *error);

#endif
