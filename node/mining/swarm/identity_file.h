// The file `identity.key` in the data directory, with this node's keys (docs/protocol/wire.md, Node
// identity). Mode 0600, written atomically. Created at the first start, read at every start.
#ifndef SHOAL_NODE_MINING_SWARM_IDENTITY_FILE_H
#define SHOAL_NODE_MINING_SWARM_IDENTITY_FILE_H

#include "dht/transport/identity.h"
#include "node/base/error.h"
#include "node/base/telemetry/log.h"

#define IDENTITY_FILE_NAME "identity.key"
// A node behind a proxy uses a separate identity: peers can link the usual one to its address.
#define IDENTITY_PROXY_FILE_NAME "identity-proxy.key"

enum identity_file {
    IDENTITY_FILE_READ,
    IDENTITY_FILE_MISSING, // the file does not exist
    // The file was made for a test chain, and has too little proof of work. Its keys are read;
    // identity_search completes them.
    IDENTITY_FILE_UNSOLVED,
    IDENTITY_FILE_FAILED, // the error names the cause and what to do
};

// log: as for private_file_read.
enum identity_file identity_file_read(const char *path, struct log *log, unsigned puzzle_bits,
                                      struct identity *identity, struct error *error);
// False with an error message.
bool identity_file_write(const char *path, const struct identity *identity, struct error *error);

#endif
