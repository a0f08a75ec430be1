//   RECORD_HOME_ADDRESS   no key -> the four bytes of an IPv4 address
#include "node/mining/miners/home_address.h"
#include <stdlib.h>
#include "node/io/net/interfaces.h"
#include "sharechain/store/record.h"

#define LOOK_MS      10000
#define ADDRESS_SIZE 4

static void load(struct home_address *home, struct store *store)
{
    struct buffer value = buffer_init(SIZE_MAX);
    enum found found = record_get(store, RECORD_HOME_ADDRESS, RECORD_NO_KEY, &value);
    home->is_loaded = found != FOUND_LATER;
    if (found == FOUND_YES && value.size == ADDRESS_SIZE)
        home->known = ip_v4(value.data);
    buffer_clear(&value);
}

// True if no interface has this address. A machine with cable and Wi-Fi has several addresses.
static bool lacks(const struct net_loop *loop, const struct ip *ip)
{
    struct net_addresses own = net_interfaces_addresses(loop);
    bool is_lacking = own.items != nullptr;
    for (size_t i = 0; is_lacking && i < own.count; i++)
        is_lacking = !ip_equal(&own.items[i], ip);
    free(own.items);
    return is_lacking;
}

void home_address_follow(struct home_address *home, const struct node_core *core, struct now now)
{
    if (!mono_is_due(home->look_at, now))
        return;
    home->look_at = mono_after(now.mono, LOOK_MS);
    if (!home->is_loaded)
        load(home, core->store);
    const struct ip present = net_interfaces_own_ip(core->loop);
    // A share counts for the address of the last look: it may have come just before a change.
    if (home->has_share && home->present.family == IP_V4 &&
        !ip_equal(&home->present, &home->known)) {
        home->known = home->present;
        record_put(core->store, RECORD_HOME_ADDRESS, RECORD_NO_KEY,
                   (struct bytes_view){home->known.bytes, ADDRESS_SIZE});
    }
    home->has_share = false;
    home->present = present;
    // Without its cable or Wi-Fi, a machine may still have an address, such as that of Tailscale.
    bool is_cut_off = ip_is_home(&home->known) && !ip_is_home(&present);
    home->is_lost = !is_cut_off && present.family == IP_V4 && home->known.family == IP_V4 &&
                    !ip_equal(&present, &home->known) && lacks(core->loop, &home->known);
}
