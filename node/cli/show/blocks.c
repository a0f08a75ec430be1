// Formats the documents "blocks", "block" and "payouts" for terminals.
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include "node/cli/show/parts.h"

static struct show_text block_state(struct json_value block)
{
    struct show_text fate = show_get_text(block, "fate"),
                     chain_state = show_get_text(block, "place"), state;
    struct show_text reason = show_get_text(block, "reason"), loss = show_get_text(block, "loss");
    if (strcmp(chain_state.value, "in_chain") == 0)
        return show_get_depth(block, show_get_count(block, "confirmations", "confirmation").value);
    if (show_get_bool(block, "is_unconfirmed"))
        snprintf(state.value, sizeof(state.value), "unconfirmed%s%.100s",
                 fate.value[0] != '\0' ? ", " : "", fate.value);
    else if (chain_state.value[0] != '\0')
        snprintf(state.value, sizeof(state.value), "%.100s", chain_state.value);
    else if (loss.value[0] != '\0' && strcmp(loss.value, fate.value) != 0)
        snprintf(state.value, sizeof(state.value), "lost: %.100s", loss.value);
    else if (fate.value[0] != '\0')
        snprintf(state.value, sizeof(state.value), "%.100s%s%.100s", fate.value,
                 reason.value[0] != '\0' ? ": " : "", reason.value);
    else
        snprintf(state.value, sizeof(state.value), "waiting for the full node");
    return state;
}

static void add_state(struct text_table *table, struct json_value row, const struct show_rows *)
{
    text_table_add(table, block_state(row).value);
}

static void add_luck(struct text_table *table, struct json_value row, const struct show_rows *)
{
    if (show_get_bool(row, "is_solo"))
        text_table_add(table, "solo");
    else if (json_is_present(json_get(row, "luck")))
        text_table_add_format(table, "%.0f %%", 100 * show_get_double(row, "luck"));
    else
        text_table_add(table, "-");
    text_table_set_key(table, show_get_double(row, "luck"));
}

// Only the finder's node knows the name of the worker.
static void add_user(struct text_table *table, struct json_value row, const struct show_rows *)
{
    text_table_add(table, json_exists(json_get(row, "user")) ? show_get_text(row, "user").value
                                                             : show_get_payee(row).value);
}

static void add_node(struct text_table *table, struct json_value row, const struct show_rows *)
{
    text_table_add(table, json_exists(json_get(row, "is_found_here")) ? "other" : "this");
}

static const struct show_cell blocks_layout[] = {
    {.member = "height"},
    {.member = "found_at"},
    {.member = "value_sats"},
    {.member = "place", .head = "state", .add = add_state},
    {.member = "luck", .fit = "~", .add = add_luck},
    {.member = "number", .fit = "~<", .head = "node", .add = add_node},
    {.member = "user", .fit = "~=", .add = add_user},
    {.member = "id", .fit = "="},
    {.member = nullptr},
};

// Merges the blocks of this node with those of the others.
struct text_table *show_blocks_table(struct json_value document, bool is_aux, const char *coin)
{
    struct json_value of_coin = is_aux ? json_get(document, "aux") : document;
    struct show_rows rows = {
        .list = json_get(of_coin, "blocks"), .now = show_get_number(document, "now"), .coin = coin};
    struct show_list list = show_list_begin(show_schema("blocks", "blocks"), blocks_layout, &rows);
    struct json_value own = json_first(rows.list), other = json_first(json_get(of_coin, "others"));
    while (json_exists(own) || json_exists(other)) {
        bool is_own = json_exists(own) &&
                      (!json_exists(other) ||
                       show_get_number(own, "height") >= show_get_number(other, "height"));
        struct json_value *next = is_own ? &own : &other;
        show_list_add(&list, *next, &rows);
        *next = json_next(*next);
    }
    return list.table;
}

static void show_older(struct json_value of_coin, struct show_out *out)
{
    int64_t more =
        show_get_number(of_coin, "others_total") - (int64_t)json_size(json_get(of_coin, "others"));
    show_more(out, of_coin, "blocks", "older");
    if (more > 0)
        write_format(out->text, "and %" PRId64 " more from other nodes: see the Blocks page\n",
                     more);
}

static void add_loss(struct text_table *table, struct json_value row, const struct show_rows *)
{
    struct show_text reason = show_get_text(row, "reason");
    text_table_add_format(table, "%s%s%s%s", show_get_bool(row, "is_fault") ? "fault, " : "",
                          show_get_text(row, "loss").value, reason.value[0] != '\0' ? ": " : "",
                          reason.value);
}

static void add_finder(struct text_table *table, struct json_value row, const struct show_rows *)
{
    struct json_value finder = json_get(row, "finder");
    text_table_add(table, json_is_object(finder) ? show_get_payee(finder).value : "-");
}

static const struct show_cell lost_layout[] = {
    {.member = "height"},
    {.member = "found_at"},
    {.member = "value_sats"},
    {.member = "loss", .head = "cause", .add = add_loss},
    {.member = "finder", .fit = "~=", .head = "by", .add = add_finder},
    {.member = "id", .fit = "="},
    {.member = nullptr},
};

static void show_lost(struct json_value document, bool is_aux, struct show_out *out)
{
    struct json_value of_coin = is_aux ? json_get(document, "aux") : document;
    struct show_rows rows = {.list = json_get(of_coin, "lost"),
                             .now = show_get_number(document, "now"),
                             .coin = is_aux ? out->aux_coin : out->coin};
    if (!json_exists(json_first(rows.list)))
        return;
    write_format(out->text, "\nLost blocks of the whole pool (%" PRId64 "):\n",
                 show_get_number(of_coin, "lost_total"));
    show_table(out, show_list_table(show_schema("blocks", "lost"), lost_layout, &rows), nullptr);
}

void show_blocks(struct json_value document, struct show_out *out)
{
    // Rows may be wider than the terminal, so that the whole hash can be copied.
    struct show_out whole = *out;
    whole.width = 0;
    struct json_value aux = json_get(document, "aux");
    if (json_is_object(aux))
        write_format(out->text, "%s blocks:\n", out->coin);
    show_table(&whole, show_blocks_table(document, false, out->coin), "No blocks found yet.\n");
    show_older(document, out);
    show_lost(document, false, &whole);
    if (!json_is_object(aux))
        return;
    write_format(out->text, "\n%s:\n", out->aux_name);
    show_table(&whole, show_blocks_table(document, true, out->aux_coin), "No blocks found yet.\n");
    show_older(aux, out);
    struct json_value unseen = json_get(aux, "unseen");
    for (struct json_value v = json_first(unseen); json_exists(v); v = json_next(v))
        show_line(out, "never seen", "%s found by %s: not received by this node's %s full node",
                  show_get_count(v, "blocks", "block").value, show_get_payee(v).value,
                  out->aux_name);
    show_lost(document, true, &whole);
}

// Adds a cell with the payee's addresses on the other chain.
static void add_beside(struct text_table *table, struct json_value row, const struct show_rows *)
{
    struct json_value beside = json_get(row, "beside");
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

static bool has_beside(struct json_value payees)
{
    return json_exists(json_get(json_first(payees), "beside"));
}

static bool has_amounts(struct json_value payees)
{
    return !json_text_equals(json_get(json_first(payees), "expected_sats"), "0");
}

static const struct show_cell payees_layout[] = {
    {.member = "address", .fit = "=", .head = "payee", .add = show_add_payee},
    {.member = "expected_sats", .is_shown = has_amounts},
    {.member = "part"},
    {.member = "beside",
     .fit = "~=",
     .head = "on the other chain",
     .add = add_beside,
     .is_shown = has_beside},
    {.member = nullptr},
};

static const struct show_cell outputs_layout[] = {
    {.member = "address", .fit = "=", .head = "payee", .add = show_add_payee},
    {.member = "amount_sats"},
    {.member = "part"},
    {.member = nullptr},
};

struct text_table *show_outputs_table(struct json_value block, const char *coin)
{
    struct show_rows rows = {.list = json_get(block, "outputs"), .coin = coin};
    return show_list_table(show_schema("block", "outputs"), outputs_layout, &rows);
}

static void show_window(struct json_value window, const char *what, struct show_out *out)
{
    struct show_rows rows = {.list = json_get(window, "payees"), .coin = out->coin};
    write_format(out->text, "\n%s (%s up to link %" PRId64 "; payees: %" PRId64 "):\n", what,
                 show_get_count(window, "links", "link").value,
                 show_get_number(window, "link_height"), show_get_number(window, "payees_count"));
    show_table(out,
               show_list_table(show_schema("payouts", "upcoming.payees"), payees_layout, &rows),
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
        show_table(out, show_outputs_table(block, out->coin), nullptr);
        if (!show_get_bool(block, "is_solo"))
            show_window(json_get(block, "window"), "Work paid by this block", out);
    } else {
        write_text(out->text, "No work yet; \"shoal status\" shows the reason.\n");
    }
    show_window(json_get(document, "upcoming"),
                out->has_fast_blocks ? "Work paid in about sixty blocks"
                                     : "Work paid in about six blocks",
                out);
}

void show_payouts(struct json_value document, struct show_out *out)
{
    struct json_value aux = json_get(document, "aux");
    struct show_out aux_out = show_for_aux(out);
    show_payouts_of(document, out);
    if (!json_is_object(aux))
        return;
    write_format(out->text, "\n%s:\n", out->aux_name);
    show_payouts_of(aux, &aux_out);
}

void show_block_head(struct json_value document, struct show_out *out)
{
    bool is_found_here = json_is_object(json_get(document, "found"));
    struct json_value block = json_get(document, is_found_here ? "found" : "pool");
    struct show_out of_coin = show_get_bool(document, "is_aux") ? show_for_aux(out) : *out;
    if (!json_is_object(block))
        return;
    show_line(out, "block", "%" PRId64 ", %s, %s", show_get_number(block, "height"),
              json_is_present(json_get(block, "value_sats"))
                  ? show_get_amount(block, "value_sats", &of_coin).value
                  : "value unknown",
              block_state(block).value);
    if (is_found_here)
        show_line(out, "found by", "%s", show_get_text(block, "user").value);
    else
        show_line(out, "found by", "%s, at another node", show_get_payee(block).value);
    if (json_text_equals(json_get(block, "place"), "orphaned") ||
        json_is_text(json_get(block, "loss")))
        show_line(out, "paid", "nothing: the amounts below are what it would have paid");
}

void show_block_outputs(struct json_value document, struct show_out *out)
{
    const char *coin = show_get_bool(document, "is_aux") ? out->aux_coin : out->coin;
    write_text(out->text, "\nAll payouts:\n");
    show_table(out, show_outputs_table(document, coin), "Its outputs are no longer stored.\n");
}

void show_block(struct json_value document, struct show_out *out)
{
    show_block_head(document, out);
    show_block_outputs(document, out);
}
