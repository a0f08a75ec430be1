// Formats the documents of a node (documents/document.h) as text for terminals. Called by the query
// commands (node/cli/command) and by top.c.
#ifndef SHOAL_NODE_CLI_SHOW_SHOW_H
#define SHOAL_NODE_CLI_SHOW_SHOW_H

#include "node/base/json/json.h"
#include "node/base/text/table.h"

struct show_out {
    struct buffer *text;
    size_t width; // columns of the terminal; 0 without one: text is neither cut nor wrapped
    bool has_colours;
    const char *coin;     // unit of amounts; nullptr: use show_coins on the document
    const char *aux_coin; // unit of amounts on the auxiliary chain
    const char *aux_name; // display name of that chain: "Dogecoin"
    bool has_fast_blocks;
};

#define SHOW_COIN_SIZE 16
struct show_coins {
    char own[SHOW_COIN_SIZE], aux[SHOW_COIN_SIZE];
    const char *aux_name;
    bool has_fast_blocks;
};
// The units of amounts from the document "status"; "coins" and "aux coins" if it names none.
struct show_coins show_coins(struct json_value status);

// False if the document is unknown or has no text form. The name "overview" shows the document
// "status" without verdict, version, ids, URLs and storage, for small screens. The names "refused",
// "reachability" and "sync" show parts of "miners", "dht" and "chain". The names "block_head" and
// "block_outputs" show parts of "block", and "breakdown_head" a part of "breakdown".
bool show_document(const char *name, struct json_value document, struct show_out *out);

// The lists of some documents as sortable tables, in the document's order.
struct text_table *show_miners_table(struct json_value document, const char *coin);
struct text_table *show_workers_table(struct json_value document);
// coin: unit of amounts. With is_aux the blocks are those of the auxiliary chain.
struct text_table *show_blocks_table(struct json_value document, bool is_aux, const char *coin);
struct text_table *show_peers_table(struct json_value document);
// The payouts of a block.
struct text_table *show_outputs_table(struct json_value block, const char *coin);
// The answers of the actions "accounts", "tokens" and "audit".
struct text_table *show_accounts_table(struct json_value answer);
struct text_table *show_tokens_table(struct json_value answer);
struct text_table *show_audit_table(struct json_value answer);

#endif
