// Finds the worker that an argument names, by asking the running node. The forms are NAME,
// ADDRESS.NAME and ADDRESS. Miners choose their own names, so a text that is a payout address is
// never taken for a name.
#ifndef SHOAL_NODE_CLI_COMMAND_WORKER_H
#define SHOAL_NODE_CLI_COMMAND_WORKER_H

#include "node/base/addresses/ip.h"
#include "node/client/node_client.h"

#define COMMAND_WORKER_TEXT_SIZE 512

struct command_worker {
    char address[COMMAND_WORKER_TEXT_SIZE]; // "": any
    char name[COMMAND_WORKER_TEXT_SIZE];    // "": none, or the worker without a name
    bool is_one;                            // false: the argument is only an address
    bool is_connected;                      // set by command_worker_choose
};

// Which of several workers with the same name a command can act on.
enum command_worker_wish {
    COMMAND_WORKER_ANY,
    COMMAND_WORKER_CONNECTED,
    COMMAND_WORKER_ABSENT,
};

// Splits an argument into address and name. False if it is neither an address nor a worker's name.
// A mistyped address passes as an address, because the node explains best what is wrong with it.
bool command_worker_read(struct node_client *client, const char *typed,
                         struct command_worker *worker, struct error *error);
// Sets the address and the exact name of the one worker that is meant; does nothing without a name.
// If several workers match, letter case breaks the tie, and then `wish`. False if none or several
// remain; the error lists them.
bool command_worker_choose(struct node_client *client, enum command_worker_wish wish,
                           struct command_worker *worker, struct error *error);
// Reads the argument, and chooses a worker only if it names no address. For commands that need only
// the payout address.
bool command_worker_read_address(struct node_client *client, const char *typed,
                                 struct command_worker *worker, struct error *error);

struct command_connection {
    uint64_t session;
    struct ip ip; // IP_NONE for a Unix socket
};
// The connections of a chosen worker; without a name, those that use only the address. The caller
// frees them. nullptr with an error if there are none, or if other workers share one through a
// proxy.
struct command_connection *command_worker_connections(struct node_client *client,
                                                      const struct command_worker *worker,
                                                      size_t *count, struct error *error);

#endif
