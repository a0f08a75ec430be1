// Prints a row of the table in docs/reference/devices.md for each kind of miner. devices.py joins
// equal rows.
#include <stdio.h>
#include "stratum/devices/miner_kind.h"

// A coinbase on Bitcoin whose payouts all have the longest address.
#define COINBASE_FRAME_SIZE 164
#define PAYOUT_SIZE         43

static void print_need(double value, enum miner_basis basis)
{
    printf(" %.0f, %s |", value, basis == MINER_READ ? "read" : "presumed");
}

static void print_kind(const struct miner_kind *kind)
{
    bool is_later = kind->message_max_later > 0; // the page names the earlier limit below the table
    uint32_t most = kind->message_max > 0 ? miner_kind_message_room(kind, is_later, 0)
                                          : miner_kind_coinbase_max(kind, kind->wants_early);
    printf("%s%s |", kind->is_v2 ? "V2: " : "",
           kind->devices != nullptr ? kind->devices : kind->name);
    if (most > 0) {
        print_need(most, kind->coinbase_basis);
        printf(" %u |", (most - COINBASE_FRAME_SIZE) / PAYOUT_SIZE);
    } else {
        printf(" %s | |", kind->coinbase_basis == MINER_READ ? "any, read" : "no limit known");
    }
    if (kind->is_v2)
        printf(" as it asks |");
    else
        print_need(kind->extranonce2_min, kind->extranonce2_basis);
    if (kind->difficulty_min > 0)
        print_need(kind->difficulty_min, kind->difficulty_basis);
    else if (kind->ticket_mask > 0)
        print_need(kind->ticket_mask, MINER_READ);
    else
        printf(" |");
    printf("\n");
}

int main(void)
{
    for (size_t i = 0; miner_kind_at(i) != nullptr; i++)
        print_kind(miner_kind_at(i));
    return 0;
}
