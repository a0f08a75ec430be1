#include "node/cli/show/show.h"
#include <stdio.h>
#include <string.h>
#include "node/cli/show/parts.h"
#include "node/coin/chain_names.h"
#include "node/coin/chain_params.h"
#include "node/coin/test_networks.h"

struct show_coins show_coins(struct json_value status)
{
    struct show_coins coins;
    struct json_value pool = json_get(status, "pool");
    if (!json_to_text(json_get(pool, "coin"), coins.own, SHOW_COIN_SIZE))
        snprintf(coins.own, SHOW_COIN_SIZE, "%s",
                 json_is_object(json_get(pool, "real")) ? TEST_COINS_UNIT : "coins");
    if (!json_to_text(json_get(pool, "aux_coin"), coins.aux, SHOW_COIN_SIZE))
        snprintf(coins.aux, SHOW_COIN_SIZE, "aux coins");
    const struct aux_chain *aux = aux_chain_by_name(show_get_text(pool, "aux_chain").value);
    coins.aux_name = aux == nullptr ? "second coin" : chain_title(&aux->params);
    coins.has_fast_blocks = show_get_number(pool, "blocks_per_level") > 1;
    return coins;
}

static const struct {
    const char *name;
    void (*show)(struct json_value document, struct show_out *out);
    // After `show`, show_fields prints a line for each member with a heading, except those named
    // here. nullptr: show_fields is not called.
    const char *skipped;
} shows[] = {
    {"overview", show_overview, nullptr},
    {"refused", show_refused, nullptr},
    {"reachability", show_reachability, nullptr},
    {"sync", show_sync, nullptr},
    {"status", show_status, ""},
    {"miners", show_miners, ""},
    {"addresses", show_addresses, ""},
    {"workers", show_workers, ""},
    {"address", show_address, "hashrate_10m hashrate_24h best_difficulty last_share_at"},
    {"blocks", show_blocks, ""},
    {"block", show_block, "found"},
    {"block_head", show_block_head, nullptr},
    {"block_outputs", show_block_outputs, nullptr},
    {"breakdown_head", show_breakdown_head, nullptr},
    {"breakdown", show_breakdown, nullptr},
    {"payouts", show_payouts, ""},
    {"payments", show_payments, ""},
    {"statement", show_statement, ""},
    {"notified", show_events, nullptr},
    {"luck", show_luck, ""},
    {"template", show_template, ""},
    {"standings", show_standings, ""},
    {"daemons", show_daemons, ""},
    {"peers", show_peers, ""},
    {"dht", show_dht, ""},
    {"chain", show_chain_document, ""},
};

bool show_document(const char *name, struct json_value document, struct show_out *out)
{
    for (size_t i = 0; i < sizeof(shows) / sizeof(shows[0]); i++) {
        if (strcmp(name, shows[i].name) != 0)
            continue;
        struct show_coins coins = show_coins(document);
        struct show_out with_coins = *out;
        if (out->coin == nullptr) {
            with_coins.coin = coins.own;
            with_coins.aux_coin = coins.aux;
            with_coins.aux_name = coins.aux_name;
            with_coins.has_fast_blocks = coins.has_fast_blocks;
        }
        shows[i].show(document, &with_coins);
        if (shows[i].skipped != nullptr)
            show_fields(show_schema(name, nullptr), document, shows[i].skipped, &with_coins);
        return true;
    }
    return false;
}
