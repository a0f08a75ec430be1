// Bans set by the operator, for nodes and for miners, stored in STORE_META until they end.
// Automatic bans are short and not stored.
#ifndef SHOAL_NODE_MINING_SWARM_BANS_H
#define SHOAL_NODE_MINING_SWARM_BANS_H

#include "dht/network.h"
#include "stratum/stratum.h"

struct store;

enum bans_kind { BANS_NODES, BANS_MINERS };

// Stores a ban until until_s (seconds since 1970). Replaces an earlier one of the address.
void bans_keep(struct store *store, enum bans_kind kind, const struct ip *address, int64_t until_s);
void bans_forget(struct store *store, enum bans_kind kind, const struct ip *address);
// Applies the stored bans that have not ended, and deletes the others.
void bans_restore_nodes(struct store *store, struct network *network, struct now now);
void bans_restore_miners(struct store *store, struct stratum *stratum, struct now now);

#endif
