// The state of borrowing for one coin, as plain data for the view. borrower.c keeps it up to date.
#ifndef SHOAL_NODE_MINING_LOANS_BORROW_STATUS_H
#define SHOAL_NODE_MINING_LOANS_BORROW_STATUS_H

#include <stdint.h>
#include "dht/transport/endpoint.h"
#include "node/base/encoding/hash.h"
#include "node/base/time.h"

enum borrow_state {
    BORROW_OFF,     // borrow-templates is off, or the pool lacks this coin
    BORROW_STANDBY, // an own daemon has a template, or has not answered yet
    BORROW_SEEKING, // no peer has lent a usable template
    BORROW_ACTIVE,  // a lender supplies the templates, or the node makes empty blocks
};

enum borrow_source {
    BORROW_FROM_TRUSTED, // a lender that the owner has named, or a member of a private pool
    BORROW_EMPTY_BLOCKS, // peers supply only the headers
};

// Why the node has no lender.
enum borrow_lack {
    BORROW_LACKS_OFFER,      // no peer that may lend offers a usable template
    BORROW_LACKS_TRUST,      // the coin allows no empty blocks, and no peer is trusted
    BORROW_LACKS_CONNECTION, // lenders are named, and none of them is connected
    BORROW_LACKS_NEW_BLOCK,  // the peers' tip is too old: 2 hours, or 20 minutes with COIN_AUX
};

struct borrow_status {
    enum borrow_state state;
    struct mono_time since; // of this state
    // While BORROW_ACTIVE:
    enum borrow_source source;
    struct hash256 lender; // node id; it and the endpoint are zero with BORROW_EMPTY_BLOCKS
    struct endpoint lender_endpoint;
    struct mono_time template_at; // arrival of the newest template
    struct mono_time empty_since; // with BORROW_EMPTY_BLOCKS
    // While BORROW_SEEKING, and with BORROW_EMPTY_BLOCKS:
    enum borrow_lack lack;
    // The last lender that has spoiled a block or sent an invalid template:
    struct mono_time barred_until; // in the past if it may lend again, or if there is none
    struct hash256 barred;         // its node id
    bool has_spoiled_block;        // else it has sent an invalid template
    bool is_bar_lasting;           // see borrower_bars.h; barred_until may then be MONO_NEVER
    // Since the start:
    uint64_t lenders_left; // lenders dropped because of a fault
    uint64_t blocks_handed_over;
};

#endif
