#include "node/cli/show/show.h"
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include "node/cli/show/show_parts.h"
#include "node/base/text/text_table.h"
#include "node/base/text/units.h"

static int64_t count_rejected(struct json_value shares)
{
    int64_t rejected = 0;
    for (struct json_value v = json_first(shares); json_exists(v); v = json_next(v)) {
        int64_t count = 0;
        json_to_i64(v, &count);
        rejected += count;
    }
    return rejected - show_get_number(shares, "accepted");
}

// Not a table: it would cut off the end of the reason, which says what to do.
static void show_refused(struct json_value document, struct show_out *out)
{
    struct json_value refused = json_get(document, "refused");
    int64_t now = show_get_number(document, "now");
    if (json_size(refused) > 0)
        write_text(out->text, "\n");
    for (struct json_value v = json_first(refused); json_exists(v); v = json_next(v)) {
        struct show_text user = show_get_text(v, "user"), peer = show_get_text(v, "peer");
        show_line(out, "refused", "%s%s%s, %s%s%s", show_get_text(v, "device").value,
                  user.value[0] == '\0' ? "" : " as ", user.value, show_get_ago(v, "at", now).value,
                  peer.value[0] == '\0' ? "" : ", from ", peer.value);
        show_problem_of(out, "", "", v, "reason");
    }
}

static void add_difficulty(struct text_table *table, struct json_value miner)
{
    double difficulty = show_get_double(miner, "difficulty");
    double minimum = show_get_double(miner, "difficulty_min");
    char text[UNITS_TEXT_SIZE], wanted[UNITS_TEXT_SIZE], both[2 * UNITS_TEXT_SIZE + 16];
    units_count(difficulty, text);
    units_count(minimum, wanted);
    if (difficulty > 0 && difficulty < minimum)
        snprintf(both, sizeof(both), "%s, minimum %s", text, wanted);
    else
        snprintf(both, sizeof(both), "%s", text);
    text_table_add(table, both);
    text_table_set_key(table, difficulty);
}

#define MINER_COLUMNS                                                                              \
    "=user|~from|~device|~>difficulty|>1 min|>10 min|>accepted|>rejected|~>blocks|>last share"     \
    "|~>session"

static bool has_away(struct json_value miners)
{
    struct json_value v = json_first(miners);
    while (json_exists(v) && !json_is_present(json_get(v, "upstream")))
        v = json_next(v);
    return json_exists(v);
}

struct text_table *show_miners_table(struct json_value document)
{
    struct json_value miners = json_get(document, "miners");
    bool has_aux = json_exists(json_get(json_first(miners), "aux_address"));
    bool has_solo = show_has_solo(miners);
    bool is_any_away = has_away(miners);
    // Last, so that the place of the others does not depend on the pool.
    char columns[sizeof(MINER_COLUMNS) + 48];
    snprintf(columns, sizeof(columns), "%s%s%s%s", MINER_COLUMNS, has_aux ? "|~=aux address" : "",
             has_solo ? "|mode" : "", is_any_away ? "|works for" : "");
    struct text_table *table = text_table_new(columns);
    int64_t now = show_get_number(document, "now");
    for (struct json_value v = json_first(miners); json_exists(v); v = json_next(v)) {
        struct json_value shares = json_get(v, "shares");
        text_table_add(table, show_get_text(v, "user").value);
        text_table_add(table, show_get_text(v, "peer").value);
        text_table_add(table, show_get_text(v, "device").value);
        add_difficulty(table, v);
        show_add_hashrate(table, v, "hashrate_1m");
        show_add_hashrate(table, v, "hashrate_10m");
        show_add_number(table, show_get_number(shares, "accepted"));
        show_add_number(table, count_rejected(shares));
        show_add_number(table, show_get_number(v, "blocks"));
        show_add_ago(table, v, "share_at", now);
        show_add_number(table, show_get_number(v, "session"));
        if (has_aux)
            text_table_add(table, json_is_null(json_get(v, "aux_address"))
                                      ? "none"
                                      : show_get_text(v, "aux_address").value);
        if (has_solo)
            show_add_mode(table, v);
        if (is_any_away)
            text_table_add(table, json_is_null(json_get(v, "upstream"))
                                      ? "this node"
                                      : show_get_text(v, "upstream").value);
    }
    return table;
}

static void show_miners(struct json_value document, struct show_out *out)
{
    show_table(out, show_miners_table(document), "No miner is connected.\n");
    show_more(out, document, "miners", "smaller");
    show_idle(document, out, ": shoal workers");
    show_refused(document, out);
    show_bans(document, out);
}

static struct show_text block_state(struct json_value block)
{
    struct show_text fate = show_get_text(block, "fate"), place = show_get_text(block, "place"),
                     state;
    struct show_text reason = show_get_text(block, "reason");
    if (strcmp(place.value, "in_chain") == 0)
        return show_get_depth(block, show_get_count(block, "confirmations", "confirmation").value);
    if (place.value[0] != '\0')
        snprintf(state.value, sizeof(state.value), "%.100s", place.value);
    else if (fate.value[0] != '\0')
        snprintf(state.value, sizeof(state.value), "%.100s%s%.100s", fate.value,
                 reason.value[0] != '\0' ? ": " : "", reason.value);
    else
        snprintf(state.value, sizeof(state.value), "waiting for the daemon");
    return state;
}

struct text_table *show_blocks_table(struct json_value document, bool is_aux, const char *coin)
{
    char headings[80];
    snprintf(headings, sizeof(headings), ">height|>found|>%.*s|state|~>luck|~=by|=hash",
             SHOW_COIN_SIZE, coin);
    struct text_table *table = text_table_new(headings);
    int64_t now = show_get_number(document, "now");
    struct json_value blocks = json_get(is_aux ? json_get(document, "aux") : document, "blocks");
    for (struct json_value v = json_first(blocks); json_exists(v); v = json_next(v)) {
        show_add_number(table, show_get_number(v, "height"));
        show_add_ago(table, v, "found_at", now);
        show_add_coins(table, v, "value_sats");
        text_table_add(table, block_state(v).value);
        if (show_get_bool(v, "is_solo"))
            text_table_add(table, "solo");
        else if (json_is_present(json_get(v, "luck")))
            text_table_add_format(table, "%.0f %%", 100 * show_get_double(v, "luck"));
        else
            text_table_add(table, "-");
        text_table_set_key(table, show_get_double(v, "luck"));
        text_table_add(table, show_get_text(v, "user").value);
        text_table_add(table, show_get_text(v, "id").value);
    }
    return table;
}

static void show_blocks(struct json_value document, struct show_out *out)
{
    // Rows may be wider than the terminal, so that the whole hash can be copied.
    struct show_out whole = *out;
    whole.width = 0;
    show_table(&whole, show_blocks_table(document, false, out->coin), "No blocks found yet.\n");
    show_more(out, document, "blocks", "older");
    struct json_value aux = json_get(document, "aux");
    if (!json_is_object(aux))
        return;
    write_text(out->text, "\nAuxiliary chain:\n");
    show_table(&whole, show_blocks_table(document, true, out->aux_coin), "No blocks found yet.\n");
    show_more(out, aux, "blocks", "older");
    struct json_value unseen = json_get(aux, "unseen");
    for (struct json_value v = json_first(unseen); json_exists(v); v = json_next(v))
        show_line(out, "never seen",
                  "%s found by %s: the auxiliary daemon of this node has not received them",
                  show_get_count(v, "blocks", "block").value, show_get_payee(v).value);
}

// The addresses of the other chain beside that of a payee.
static void add_beside(struct text_table *table, struct json_value beside)
{
    struct show_text all = {""};
    size_t used = 0;
    for (struct json_value v = json_first(beside); json_exists(v) && used < sizeof(all.value);
         v = json_next(v)) {
        int added = snprintf(all.value + used, sizeof(all.value) - used, "%s%s",
                             used == 0 ? "" : ", ", show_get_payee(v).value);
        used += added > 0 ? (size_t)added : 0;
    }
    text_table_add(table, used == 0 ? "-" : all.value);
}

// what: precedes the coin in the heading of the amounts.
static struct text_table *payees_table(struct json_value payees, const char *amount,
                                       const char *what, const char *coin)
{
    char headings[96];
    bool has_beside = json_exists(json_get(json_first(payees), "beside"));
    snprintf(headings, sizeof(headings), "=payee|>%s%.*s|>part%s", what, SHOW_COIN_SIZE, coin,
             has_beside ? "|~=on the other chain" : "");
    struct text_table *table = text_table_new(headings);
    for (struct json_value v = json_first(payees); json_exists(v); v = json_next(v)) {
        text_table_add(table, show_get_payee(v).value);
        show_add_coins(table, v, amount);
        text_table_add(table, show_get_part(v, "part").value);
        text_table_set_key(table, show_get_double(v, "part"));
        if (has_beside)
            add_beside(table, json_get(v, "beside"));
    }
    return table;
}

struct text_table *show_outputs_table(struct json_value block, const char *coin)
{
    return payees_table(json_get(block, "outputs"), "amount_sats", "", coin);
}

static void show_window(struct json_value window, const char *what, struct show_out *out)
{
    write_format(out->text,
                 "\n%s (%" PRId64 " links up to link %" PRId64 "; payees: %" PRId64 "):\n", what,
                 show_get_number(window, "links"), show_get_number(window, "link_height"),
                 show_get_number(window, "payees_count"));
    show_table(out,
               payees_table(json_get(window, "payees"), "expected_sats", "expected ", out->coin),
               "none yet\n");
}

// The payouts of one coin.
static void show_payouts_of(struct json_value document, struct show_out *out)
{
    struct json_value block = json_get(document, "next_block");
    if (json_is_object(block)) {
        char height[32] = "";
        if (json_is_present(json_get(block, "height")))
            snprintf(height, sizeof(height), "%" PRId64 ", ", show_get_number(block, "height"));
        show_line(out, "next block", "%s%s: %s.", height,
                  show_get_amount(block, "value_sats", out).value,
                  show_get_text(block, "explanation").value);
        show_table(out, show_outputs_table(block, out->coin), NULL);
        show_window(json_get(block, "window"), "Work paid by this block", out);
    } else {
        write_text(out->text, "No work yet; \"shoal status\" shows the reason.\n");
    }
    show_window(json_get(document, "upcoming"), "Work paid in about six blocks", out);
}

static void show_payouts(struct json_value document, struct show_out *out)
{
    struct json_value aux = json_get(document, "aux");
    struct show_out aux_out = show_for_aux(out);
    show_payouts_of(document, out);
    if (!json_is_object(aux))
        return;
    write_text(out->text, "\nAuxiliary chain:\n");
    show_payouts_of(aux, &aux_out);
}

static void show_block(struct json_value document, struct show_out *out)
{
    struct json_value found = json_get(document, "found"), epoch = json_get(found, "epoch");
    struct show_out aux_out = show_for_aux(out);
    if (show_get_bool(document, "is_aux"))
        out = &aux_out;
    if (json_is_object(found)) {
        show_line(out, "block", "%" PRId64 ", %s, %s", show_get_number(found, "height"),
                  show_get_amount(found, "value_sats", out).value, block_state(found).value);
        show_line(out, "found by", "%s", show_get_text(found, "user").value);
    }
    if (show_get_number(epoch, "links") > 0)
        show_line(out, "pays for", "the work of %" PRId64 " links up to link %" PRId64,
                  show_get_number(epoch, "links"), show_get_number(epoch, "height"));
    else if (json_is_object(epoch))
        show_line(out, "pays", "only the finder: shared payouts had not started");
    if (json_is_array(json_get(document, "outputs")))
        show_table(out, show_outputs_table(document, out->coin), NULL);
    else
        write_text(out->text, "This node stores no share with this hash.\n");
}

static void add_daemons(struct text_table *table, struct json_value daemons, const char *note)
{
    for (struct json_value v = json_first(daemons); json_exists(v); v = json_next(v)) {
        int64_t latency = show_get_number(v, "latency_ms");
        text_table_add_format(table, "%s%s", show_get_text(v, "url").value, note);
        text_table_add_format(table, "%s%s", show_get_text(v, "state").value,
                              show_get_bool(v, "is_active") ? ", in use" : "");
        if (show_get_number(v, "height") < 0)
            text_table_add(table, "-");
        else
            show_add_number(table, show_get_number(v, "height"));
        if (latency < 0)
            text_table_add(table, "-");
        else
            text_table_add_format(table, "%" PRId64 " ms", latency);
        show_add_number(table, show_get_number(v, "failures"));
    }
}

// Not in the table, which would cut them off.
static void show_daemon_problems(struct json_value daemons, struct show_out *out)
{
    for (struct json_value v = json_first(daemons); json_exists(v); v = json_next(v))
        show_problem_of(out, "problem", "", v, "error");
}

static void show_daemons(struct json_value document, struct show_out *out)
{
    struct text_table *table = text_table_new("daemon|state|>height|>latency|~>failures");
    struct json_value daemons = json_get(document, "daemons");
    struct json_value aux_daemons = json_get(document, "aux_daemons");
    add_daemons(table, daemons, "");
    add_daemons(table, aux_daemons, " (auxiliary chain)");
    show_table(out, table, "No daemon is configured.\n");
    show_daemon_problems(daemons, out);
    show_daemon_problems(aux_daemons, out);
}

struct show_coins show_coins(struct json_value status)
{
    struct show_coins coins;
    struct json_value pool = json_get(status, "pool");
    if (!json_to_text(json_get(pool, "coin"), coins.own, SHOW_COIN_SIZE))
        snprintf(coins.own, SHOW_COIN_SIZE, "coins");
    if (!json_to_text(json_get(pool, "aux_coin"), coins.aux, SHOW_COIN_SIZE))
        snprintf(coins.aux, SHOW_COIN_SIZE, "aux coins");
    return coins;
}

bool show_document(const char *name, struct json_value document, struct show_out *out)
{
    static const struct {
        const char *name;
        void (*show)(struct json_value document, struct show_out *out);
    } shows[] = {
        {"status", show_status},
        {"overview", show_overview},
        {"miners", show_miners},
        {"addresses", show_addresses},
        {"workers", show_workers},
        {"address", show_address},
        {"blocks", show_blocks},
        {"block", show_block},
        {"payouts", show_payouts},
        {"payments", show_payments},
        {"statement", show_statement},
        {"luck", show_luck},
        {"template", show_template},
        {"standings", show_standings},
        {"daemons", show_daemons},
        {"peers", show_peers},
        {"dht", show_dht},
        {"chain", show_chain_document},
    };
    for (size_t i = 0; i < sizeof(shows) / sizeof(shows[0]); i++) {
        if (strcmp(name, shows[i].name) != 0)
            continue;
        struct show_coins coins = show_coins(document);
        struct show_out with_coins = *out;
        if (out->coin == NULL) {
            with_coins.coin = coins.own;
            with_coins.aux_coin = coins.aux;
        }
        shows[i].show(document, &with_coins);
        return true;
    }
    return false;
}
