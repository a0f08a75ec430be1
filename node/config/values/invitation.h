// An invitation: all that a node needs to join a pool, as one word (docs/protocol/wire.md,
// Invitation). This file has its format; invitation_text.h finds it in pasted text. The pool stays
// in its canonical form, which sharechain/pool/canonical.h reads. No I/O.
#ifndef SHOAL_NODE_CONFIG_VALUES_INVITATION_H
#define SHOAL_NODE_CONFIG_VALUES_INVITATION_H

#include "node/base/error.h"
#include "node/config/values/host_port.h"

#define INVITATION_PREFIX      "shoal"
#define INVITATION_TEXT_SIZE   1024 // with the terminating zero
#define INVITATION_VALUES_MAX  1017 // characters after "shoal1"
#define INVITATION_FIELD_MAX   255  // bytes of a value
#define INVITATION_SECRET_SIZE 32
#define INVITATION_SEEDS_MAX   4
#define INVITATION_SEED_SIZE   289 // the longest HOST:PORT, a slash, 64 digits and the zero
// What an operator is told before a node joins by an invitation with rendezvous.
#define INVITATION_RENDEZVOUS_PUBLIC                                                               \
    "Nodes of BitTorrent's public DHT see the IP addresses of the pool's nodes, including this "   \
    "one, but not the name of the pool."

struct invitation {
    uint8_t pool[INVITATION_FIELD_MAX];
    size_t pool_size;
    char seeds[INVITATION_SEEDS_MAX][INVITATION_SEED_SIZE]; // HOST:PORT/KEY
    size_t seeds_count;
    char secret[2 * INVITATION_SECRET_SIZE + 1]; // as the key `secret`; "" for none
    bool has_rendezvous;
    // The inviter's node id, as in the key `lender`. "" if absent, as it can be in setup.conf.
    char maker[65];
};

// Adds a seed. False if there are four already, or if `address` is not HOST:PORT.
bool invitation_add_seed(struct invitation *invitation, struct text_span address,
                         const uint8_t key[32]);
// Writes the invitation in lower case. False if it has more than 1,023 characters.
bool invitation_encode(const struct invitation *invitation, char out[INVITATION_TEXT_SIZE]);
// Reads the fields from five-bit values, without the checksum. False with a sentence about "the
// invitation" that repeats nothing of it.
bool invitation_decode(const uint8_t *values, size_t count, struct invitation *invitation,
                       struct error *error);
// True if the values end at a field boundary, so the invitation does not look truncated.
bool invitation_has_whole_fields(const uint8_t *values, size_t count);
bool invitation_equal(const struct invitation *a, const struct invitation *b);
// Wipes the secret.
void invitation_clear(struct invitation *invitation);

#endif
