// Reads the fields of a getblocktemplate result (BIP 22, 145) other than its transactions. A step
// of block_template_parse.
#ifndef SHOAL_NODE_COIN_BLOCK_TEMPLATE_PARSE_H
#define SHOAL_NODE_COIN_BLOCK_TEMPLATE_PARSE_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/json/json.h"
#include "node/coin/block_template.h"
#include "node/coin/block_template_txs.h"

// Memory owned by a template.
struct template_memory {
    size_t references;
    struct template_txs txs;
    uint8_t *mweb;
    uint64_t fees_sats; // of the kept transactions; at most the coinbase value
};

// A template without values, with its memory and one reference.
struct block_template *block_template_new(void);
// Call once the transactions are chosen. The sum is cached, because block_template_has_pace is
// called in every turn of the event loop.
void block_template_sum_fees(struct block_template *made);

struct template_parse {
    const struct chain_params *params;
    struct json_value source;
    struct block_template *made; // filled field by field; its memory is allocated at the start
    const char *field;           // the field being read, for error messages
    bool has_segwit;             // the rule is active for this block
    bool has_mweb;               // the mweb rule is active for this block
    bool has_commitment;
    struct hash256 commitment; // sent by the daemon
    uint64_t weight_limit;
    uint64_t sigop_limit;
    uint64_t size_limit; // replaces the two limits above if transactions are sorted
};

// Reads and checks all fields except the transactions.
enum template_result template_parse_fields(struct template_parse *parse);

#endif
