// Asks the daemon whose template is in use whether a block is valid, apart from its proof of work
// (BIP 23, getblocktemplate in proposal mode). node/mining/self_check/self_check.c decides when.
//
// A proposal has an HTTP client of its own, so it takes no connection from a template or a found
// block. Neither its failure nor the calls that it delays count against the daemon's health.
#ifndef SHOAL_NODE_IO_DAEMON_PROPOSAL_H
#define SHOAL_NODE_IO_DAEMON_PROPOSAL_H

#include "node/io/daemon/backend.h"

#define PROPOSAL_URL_SIZE 128

enum proposal_verdict {
    PROPOSAL_PENDING,
    PROPOSAL_VALID,
    PROPOSAL_REFUSED,
    PROPOSAL_INCONCLUSIVE, // no answer, or one that says nothing about the block
    PROPOSAL_UNSUPPORTED,  // the daemon refuses or ignores the mode
};

struct proposal;

// The URL of the daemon whose template is in use; empty if there is none. backend may be nullptr.
const char *proposal_daemon(const struct backend *backend);
// True if that daemon works, and neither a template nor a found block is under way.
bool proposal_is_welcome(const struct backend *backend);
// True while a found block is on its way to a daemon.
bool proposal_is_in_the_way(const struct backend *backend);
// Call it when the daemon has refused a block made of its own template: the backend continues with
// another one, as after any failure. False, and nothing changes, if no other daemon works.
bool proposal_fail_over(struct backend *backend, const char *reason);

// A proposal for the daemon that proposal_daemon names, which must exist.
struct proposal *proposal_new(const struct backend *backend);
// Cancels the call. Accepts nullptr.
void proposal_free(struct proposal *proposal);
// Encodes the call, which takes milliseconds for a large block. It may run on another thread.
void proposal_write(struct proposal *proposal, const uint8_t *block, size_t size);
// The daemon must still be that of the template in use, and the backend must outlive the call.
void proposal_send(struct proposal *proposal, struct backend *backend);
enum proposal_verdict proposal_verdict(const struct proposal *proposal);
// The reason for the verdict, in printable ASCII; empty for a valid block.
const char *proposal_reason(const struct proposal *proposal);

#endif
