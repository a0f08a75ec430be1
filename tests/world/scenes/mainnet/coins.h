// The facts of the four main networks and of chipnet. They repeat chain_params.c and built_in.c on
// purpose: a wrong value there must disagree with the one here.
#ifndef SHOAL_TESTS_WORLD_SCENES_MAINNET_COINS_H
#define SHOAL_TESTS_WORLD_SCENES_MAINNET_COINS_H

#include <stdint.h>

#define MAINNET_PERIOD    2016       // blocks between two retargets
#define MAINNET_FAST_TIME 1810382400 // 2027-05-15 12:00 UTC
#define CHIPNET_FAST_TIME 1794744000 // 2026-11-15 12:00 UTC
#define CHIPNET_EASY_BITS 0x1d00ffff

enum mainnet_kind { MAINNET_BITCOIN, MAINNET_CASH, MAINNET_LITECOIN, MAINNET_DOGECOIN };

struct mainnet_address {
    const char *text;
    const char *script; // in hex
};

struct mainnet_coin {
    enum mainnet_kind kind;
    const char *name;
    int64_t spacing_s, halving_blocks, maturity_blocks;
    int64_t anchor_height;
    const char *anchor; // its header in hex; made up for Dogecoin, which has no anchor
    uint32_t time_before_anchor;
    // Only for MAINNET_CASH: the reference block of aserti3-2d, and the time of the upgrade.
    struct {
        int64_t height, parent_time, half_life_s;
        uint32_t bits;
    } asert;
    uint32_t fast_time;
    bool is_chipnet;
    struct {
        int64_t height;
        const char *id;
    } old_blocks[5]; // ends with a nullptr id
    uint16_t rpc_port;
    uint32_t version;
    const char *subversion;
    struct mainnet_address addresses[3]; // of each kind; a coin with fewer kinds repeats one
};

const struct mainnet_coin *mainnet_coin(enum mainnet_kind kind);
// The test network of Bitcoin Cash, which is of the kind MAINNET_CASH.
const struct mainnet_coin *mainnet_chipnet(void);

#endif
