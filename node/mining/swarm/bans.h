// Bans set by the operator, for nodes and for miners, stored until they end.
// Automatic bans are short and not stored.
#ifndef SHOAL_NODE_MINING_SWARM_BANS_H
#define SHOAL_NODE_MINING_SWARM_BANS_H

#include "dht/network/network.h"
#include "sharechain/store/record.h"
#include "stratum/stratum.h"

enum bans_kind { BANS_NODES, BANS_MINERS };

// Stores a ban until until_s (seconds since 1970). Replaces an earlier one of the address.
void bans_keep(struct store *store, enum bans_kind kind, const struct ip *address, int64_t until_s);
void bans_forget(struct store *store, enum bans_kind kind, const struct ip *address);

struct ban_list {
    struct stored_ban {
        struct ip address;
        int64_t until_s;
    } *items;
    size_t count, capacity;
};

// Fills an empty list. False if the store cannot be read; the list is empty then.
[[nodiscard]] bool bans_load(struct store *store, enum bans_kind kind, struct ban_list *list);
void ban_list_clear(struct ban_list *list);
// Both apply the bans that have not ended.
void bans_apply_to_nodes(const struct ban_list *list, struct network *network, struct now now);
void bans_apply_to_miners(const struct ban_list *list, struct stratum *stratum, struct now now);
// Removes the stored bans that have ended by this time. False if a read is pending: call it again.
[[nodiscard]] bool bans_remove_ended(struct store *store, struct wall_time time);

#endif
