// Formats the document "breakdown" for terminals.
#include <inttypes.h>
#include <stdlib.h>
#include "node/base/text/units.h"
#include "node/cli/show/parts.h"

static struct show_text work_of(struct json_value object)
{
    struct show_text text;
    units_count(strtod(show_get_text(object, "work").value, nullptr), text.value);
    return text;
}

static void add_work(struct text_table *table, struct json_value row, const struct show_rows *)
{
    text_table_add(table, work_of(row).value);
}

static void add_outcome(struct text_table *table, struct json_value row, const struct show_rows *)
{
    struct json_value outcome = json_get(row, "outcome");
    if (json_text_equals(outcome, "exact"))
        text_table_add(table, "exact");
    else
        text_table_add_format(table, "%s, %s chance",
                              json_text_equals(outcome, "drawn") ? "drawn" : "not drawn",
                              show_chance(show_get_double(row, "chance")).value);
}

static const struct show_cell lines_layout[] = {
    {.member = "address", .fit = "=", .head = "payee", .add = show_add_payee},
    {.member = "work", .fit = ">", .head = "work", .add = add_work},
    {.member = "part"},
    {.member = "due_sats"},
    {.member = "amount_sats"},
    {.member = "outcome", .head = "payout", .add = add_outcome},
    {.member = nullptr},
};

static void show_paid_window(struct json_value window, int64_t now, struct show_out *out)
{
    int64_t exact = show_get_number(window, "exact"), drawn = show_get_number(window, "drawn");
    show_line(out, "window", "%s (%" PRId64 " to %" PRId64 "), from %s to %s",
              show_get_count(window, "links", "link").value, show_get_number(window, "first_link"),
              show_get_number(window, "last_link"), show_get_ago(window, "since", now).value,
              show_get_ago(window, "until", now).value);
    show_line(out, "work", "%s hashes by %s", work_of(window).value,
              show_get_count(window, "addresses", "address").value);
    show_line(out, "payouts", "%" PRId64 " exact, %" PRId64 " drawn by lot, %" PRId64 " not drawn",
              exact, drawn, show_get_number(window, "addresses") - exact - drawn);
}

void show_breakdown_head(struct json_value document, struct show_out *out)
{
    struct show_out of_coin = show_get_bool(document, "is_aux") ? show_for_aux(out) : *out;
    show_line(out, "block", "%" PRId64 ", %s", show_get_number(document, "height"),
              show_get_amount(document, "value_sats", &of_coin).value);
    show_line(out, "found by", "%s", show_get_payee(json_get(document, "finder")).value);
}

void show_breakdown(struct json_value document, struct show_out *out)
{
    struct json_value window = json_get(document, "window");
    struct show_out whole = show_get_bool(document, "is_aux") ? show_for_aux(out) : *out;
    struct show_rows rows = {.list = json_get(document, "payees"), .coin = whole.coin};
    if (!json_is_object(window)) {
        show_line(out, "pays", "only the finder: shared payouts had not started, or had paused");
        return;
    }
    show_paid_window(window, show_get_number(document, "now"), out);
    write_text(out->text, show_get_bool(document, "is_whole")
                              ? "\n"
                              : "\nThese shares have been pruned. This node's own addresses:\n");
    whole.width = 0; // a check needs whole addresses and all columns
    show_table(&whole, show_list_table(show_schema("breakdown", "payees"), lines_layout, &rows),
               "none\n");
}
