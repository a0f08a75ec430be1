#include "sharechain/pool/built_in.h"
#include <assert.h>
#include <string.h>
#include <strings.h>

#define VERSION      "3"
#define GENESIS_TIME "1796083200" // 2026-12-01

// The keys that differ between the pools. Each pool has the name of its chain. Any change, also of
// a default of the other keys, creates another pool.
static const char *const keys[] = {
    "chain",         "aux_chain", "easiest_bits",  "grains_per_link",  "body_grains_max",
    "window_blocks", "outputs",   "anchor_height", "anchor_prev_time", "anchor_header"};

#define KEYS_COUNT (sizeof(keys) / sizeof(keys[0]))

// Each anchor header is one text in two lines. NOLINTBEGIN(bugprone-suspicious-missing-comma)
static const char *const values[][KEYS_COUNT] = {
    {"bitcoin", "none", "1b5dd332", "8", "64", "1008", "48", "953568", "0",
     "00e0ff3f5ddc01c0e95e627ca97a5280f77b86f4be6921e715b3010000000000000000007c5ead00"
     "9231dadb996a9301f5150c8b1001f919965721e37d71a4d476bd20589df42d6ac3400217895e0357"},
    {"bitcoincash", "none", "1b5dd332", "8", "64", "1008", "60", "969696", "0",
     "00e0b5303dd97c98e3696aea537f4fe4babdce0ee3c1b6ada16a7c0000000000000000002e8c4999"
     "ac50a87eb475d655e54639f373b394e7957545fbe7d23c2e777e2be317a2b26a974e021804b0f311"},
    {"litecoin", "dogecoin", "1d0e5109", "16", "128", "1152", "48", "3132864", "1782647569",
     "14000020069c16322f35fadf71c5a3951fc4c6e2ef3139e6b97d2630e211457b23539c61c52a1638"
     "a6586a3b4ed2094473b1e0916e4c0ee3b96a3f0e81eb708bd03331ad650b416a7c482f198040f9c4"},
    {"testnet4", "none", "1e008f2a", "8", "64", "1008", "48", "0", "0",
     "0100000000000000000000000000000000000000000000000000000000000000000000004e7b2b91"
     "28fe0291db0693af2ae418b767e657cd407e80cb1434221eaea7a07a046f3566ffff001dbb0c7817"},
    {"chipnet", "none", "1e008f2a", "8", "64", "1008", "60", "329000", "0",
     "e00000202a9383e8970c1414ba5bd6547840ebe60fb4d8d4b4c301a1ca34000000000000303b9396"
     "757836e6842e9b46824581a633c7ebb23de0a45362b288b5b30e37d6731fda6a6d97321abd42032d"},
    {"regtest", "none", "207fffff", "8", "64", "1008", "48", "0", "0",
     "0100000000000000000000000000000000000000000000000000000000000000000000003ba3edfd"
     "7a7b12b27ac72c3e67768f617fc81bc3888a51323a9fb8aa4b1e5e4adae5494dffff7f2002000000"},
    {"litecoin-regtest", "dogecoin-regtest", "207fffff", "16", "128", "1152", "48", "0", "0",
     "010000000000000000000000000000000000000000000000000000000000000000000000d9ced4ed"
     "1130f7b7faad9be25323ffafa33232a17c3edf6cfd97bee6bafbdd97dae5494dffff7f2000000000"},
    {"bitcoincash-regtest", "none", "207fffff", "8", "64", "1008", "60", "0", "0",
     "0100000000000000000000000000000000000000000000000000000000000000000000003ba3edfd"
     "7a7b12b27ac72c3e67768f617fc81bc3888a51323a9fb8aa4b1e5e4adae5494dffff7f2002000000"},
};
// NOLINTEND(bugprone-suspicious-missing-comma)

const char *pool_built_in_name(size_t i)
{
    return i < sizeof(values) / sizeof(values[0]) ? values[i][0] : nullptr;
}

static void make(size_t i, struct pool *pool)
{
    struct pool_error error;
    pool_defaults(pool);
    bool is_valid = pool_set(pool, "version", VERSION, &error) &&
                    pool_set(pool, "name", pool_built_in_name(i), &error) &&
                    pool_set(pool, "genesis_time", GENESIS_TIME, &error);
    for (size_t key = 0; key < KEYS_COUNT; key++)
        is_valid = is_valid && pool_set(pool, keys[key], values[i][key], &error);
    is_valid = is_valid && pool_finish(pool, &error);
    assert(is_valid);
}

bool pool_built_in_find(const char *name, struct pool *pool)
{
    for (size_t i = 0; pool_built_in_name(i) != nullptr; i++) {
        if (strcasecmp(name, pool_built_in_name(i)) == 0) {
            make(i, pool);
            return true;
        }
    }
    return false;
}

bool pool_is_built_in(const struct pool *pool)
{
    // The id covers the name, so only the built-in pool of that name can have the same id.
    struct pool built_in;
    return pool_built_in_find(pool->name, &built_in) &&
           memcmp(&pool->id, &built_in.id, sizeof(pool->id)) == 0;
}
