// Adds payments to the store of a stopped node, a quarter of an hour apart, for tests that need a
// large tax file. The store keeps its schema, so that an earlier release can still open its own.
//
// add_payments STORE SCRIPT_IN_HEX COUNT [OTHERS END]
// With OTHERS, each block has a txid, and also pays three of that many other addresses in turn. The
// last block then has the Unix time END.
#include <limits.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/encoding/hex.h"
#include "node/books/payments/coinbases.h"
#include "sharechain/store/store.h"
#include "tests/support/share_maker.h"

#define BEGIN_S     1600000000
#define STEP_S      900
#define SETTLE_MS   60000
#define AMOUNT_SATS 1000000
#define OUTPUTS     4
#define PENDING_MAX (32u << 20)

static struct store *open_store(const char *path, uint32_t schema)
{
    struct error error;
    struct store *store = store_lmdb_open(
        &(struct store_lmdb_options){.path = path, .delay_ms = UINT_MAX, .schema = schema}, &error);
    if (store == nullptr) {
        fprintf(stderr, "%s\n", error.text);
        exit(1);
    }
    return store;
}

static bool add_block(struct store *store, uint32_t begin_s, uint32_t height, struct script script,
                      uint32_t others)
{
    struct coinbase_output outputs[OUTPUTS] = {{AMOUNT_SATS, script}};
    struct ledger_block block = {.height = height,
                                 .time = begin_s + STEP_S * height,
                                 .outputs = outputs,
                                 .outputs_count = 1};
    crypto_generichash(block.id.bytes, sizeof(block.id), (const uint8_t *)&height, sizeof(height),
                       nullptr, 0);
    if (others > 0) {
        for (uint32_t i = 1; i < OUTPUTS; i++)
            outputs[block.outputs_count++] = (struct coinbase_output){
                AMOUNT_SATS, maker_script((height * (OUTPUTS - 1) + i) % others)};
        block.txid = block.id;
        coinbases_save(store, &block);
    }
    return payments_set(store, &block, true) &&
           (store_pending_bytes(store) < PENDING_MAX || store_settle(store, SETTLE_MS));
}

int main(int argc, char **argv)
{
    struct script script = {.size = 0};
    if ((argc != 4 && argc != 6) || strlen(argv[2]) > 2 * SCRIPT_SIZE_MAX)
        return 2;
    script.size = (uint8_t)(strlen(argv[2]) / 2);
    if (!hex_decode(argv[2], strlen(argv[2]), script.bytes, script.size))
        return 2;
    struct store *store = open_store(argv[1], 0);
    const uint32_t schema = store_read_schema(store);
    if (!store_close(store))
        return 1;
    store = open_store(argv[1], schema);
    const uint32_t others = argc == 6 ? (uint32_t)strtoul(argv[4], nullptr, 10) : 0;
    const uint32_t count = (uint32_t)strtoul(argv[3], nullptr, 10);
    const uint32_t begin_s =
        argc == 4 ? BEGIN_S : (uint32_t)strtoul(argv[5], nullptr, 10) - STEP_S * count;
    for (uint32_t i = 1; i <= count; i++) {
        if (!add_block(store, begin_s, i, script, others))
            return 1;
    }
    return store_settle(store, SETTLE_MS) && store_close(store) ? 0 : 1;
}
