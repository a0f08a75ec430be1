// Documents about miners as text for terminals: "addresses", "address", "workers", "payments",
// "statement", "luck", "template" and "standings".
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/cli/show/show_parts.h"
#include "node/base/text/units.h"

// Workers of several addresses have one more column.
#define WORKER_COLUMNS                                                                             \
    "+=worker|state|~>began|>10 min|~>24 h|~>accepted|~>best|>last share|~device|~team"

struct text_table *show_workers_table(struct json_value document)
{
    struct json_value workers = json_get(document, "workers");
    bool has_address = json_exists(json_get(json_first(workers), "script"));
    bool has_solo = show_has_solo(workers);
    char columns[sizeof(WORKER_COLUMNS) + 32];
    snprintf(columns, sizeof(columns), "%s%s%s", WORKER_COLUMNS, has_address ? "|~=address" : "",
             has_solo ? "|mode" : "");
    struct text_table *table = text_table_new(columns);
    int64_t now = show_get_number(document, "now");
    for (struct json_value v = json_first(workers); json_exists(v); v = json_next(v)) {
        struct show_text name = show_get_text(v, "name");
        text_table_add(table, name.value[0] == '\0' ? "(no name)" : name.value);
        text_table_add(table, show_get_text(v, "state").value);
        show_add_ago(table, v, "state_since", now);
        show_add_current_hashrate(table, v, show_get_bool(v, "is_online"));
        show_add_hashrate(table, v, "hashrate_24h");
        show_add_number(table, show_get_number(json_get(v, "shares"), "accepted"));
        show_add_count(table, v, "best_difficulty");
        show_add_ago(table, v, "last_share_at", now);
        text_table_add(table, show_get_text(v, "device").value);
        text_table_add(table, show_get_text(v, "team").value);
        if (has_address)
            text_table_add(table, show_get_payee(v).value);
        if (has_solo)
            show_add_mode(table, v);
    }
    return table;
}

void show_idle(struct json_value counts, struct show_out *out, const char *advice)
{
    int64_t away = show_get_number(counts, "workers_away");
    int64_t silent = show_get_number(counts, "workers_silent");
    int64_t low = show_get_number(counts, "workers_low");
    if (away + silent + low > 0)
        show_line(out, "workers",
                  "%" PRId64 " away, %" PRId64 " silent, %" PRId64 " with a low hashrate%s", away,
                  silent, low, advice);
}

void show_workers(struct json_value document, struct show_out *out)
{
    show_table(out, show_workers_table(document), "No worker.\n");
}

void show_addresses(struct json_value document, struct show_out *out)
{
    struct text_table *table = text_table_new(
        "=address|>workers|~>away|~>silent|~>connections|>10 min|~>1 h|>24 h|~>accepted|~>best|"
        ">last share");
    int64_t now = show_get_number(document, "now");
    struct json_value addresses = json_get(document, "addresses");
    for (struct json_value v = json_first(addresses); json_exists(v); v = json_next(v)) {
        text_table_add(table, show_get_payee(v).value);
        show_add_number(table, show_get_number(v, "workers_count"));
        show_add_number(table, show_get_number(v, "workers_away"));
        show_add_number(table, show_get_number(v, "workers_silent"));
        show_add_number(table, show_get_number(v, "connections"));
        show_add_current_hashrate(table, v, show_get_number(v, "connections") > 0);
        show_add_hashrate(table, v, "hashrate_1h");
        show_add_hashrate(table, v, "hashrate_24h");
        show_add_number(table, show_get_number(json_get(v, "shares"), "accepted"));
        show_add_count(table, v, "best_difficulty");
        show_add_ago(table, v, "last_share_at", now);
    }
    show_table(out, table, "No address has mined here yet.\n");
    show_more(out, document, "addresses", "smaller");
}

static void show_owed(struct json_value document, struct show_out *out)
{
    struct json_value pending = json_get(document, "pending"),
                      window = json_get(document, "window");
    double later = strtod(show_get_text(pending, "credited").value, NULL);
    double credited = later + strtod(show_get_text(window, "weight").value, NULL);
    show_line(out, "next block", "%s expected",
              show_get_amount(document, "expected_sats", out).value);
    show_line(out, "", "%s", show_get_text(document, "explanation").value);
    show_line(out, "work",
              "%s of all work that the next block pays for; %s of your recent work counts within "
              "six blocks",
              show_get_part(window, "part").value,
              show_part(credited > 0 ? later / credited : 0).value);
}

static void show_earnings(struct json_value earnings, struct show_out *out)
{
    char amount[UNITS_TEXT_SIZE];
    if (!json_exists(earnings))
        return;
    struct json_value solo = json_get(earnings, "solo");
    units_coins((uint64_t)show_get_double(earnings, "sats_per_day"), amount);
    if (show_get_double(earnings, "hashrate") > 0 || !json_is_object(solo))
        show_line(out, "per day", "%s %s on average at this hashrate", amount, out->coin);
    if (json_is_object(solo))
        show_line(out, "solo", "%s chance of finding a block of %s within a year, at %s",
                  show_get_part(solo, "block_chance_year").value,
                  show_get_amount(solo, "value_sats", out).value,
                  show_get_hashrate(solo, "hashrate").value);
    else
        show_line(out, "luck", "%s chance of finding a block within a year",
                  show_get_part(earnings, "block_chance_year").value);
}

static void show_aux(struct json_value aux, struct show_out *out)
{
    struct show_out aux_out = show_for_aux(out);
    struct json_value addresses = json_get(aux, "addresses");
    for (struct json_value v = json_first(addresses); json_exists(v); v = json_next(v))
        show_line(out, "aux address", "%s: %s expected from its next block; in %s of the work",
                  show_get_payee(v).value, show_get_amount(v, "expected_sats", &aux_out).value,
                  show_get_part(v, "part").value);
    show_problem_of(out, "aux address", "", aux, "advice");
}

static void show_own_workers(struct json_value document, struct show_out *out)
{
    write_text(out->text, "\n");
    show_table(out, show_workers_table(document), "No worker of this address has mined here.\n");
    int64_t shown = (int64_t)json_size(json_get(document, "workers"));
    int64_t count = show_get_number(document, "workers_count");
    if (count > shown)
        write_format(out->text, "and %" PRId64 " more: shoal workers %s\n", count - shown,
                     show_get_payee(document).value);
}

static void show_paid(struct json_value paid, int64_t now, struct show_out *out)
{
    char headings[64];
    snprintf(headings, sizeof(headings), ">block|>%.*s|>found|state", SHOW_COIN_SIZE, out->coin);
    struct text_table *table = text_table_new(headings);
    for (struct json_value v = json_first(paid); json_exists(v); v = json_next(v)) {
        show_add_number(table, show_get_number(v, "height"));
        show_add_coins(table, v, "amount_sats");
        show_add_ago(table, v, "found_at", now);
        struct show_text place = show_get_text(v, "place");
        text_table_add(table, strcmp(place.value, "in_chain") == 0
                                  ? show_get_depth(v, "in the chain").value
                              : place.value[0] == '\0' ? "not in the chain yet"
                                                       : place.value);
    }
    write_text(out->text, "\n");
    show_table(out, table, "No block of the pool has paid this address yet.\n");
}

void show_address(struct json_value document, struct show_out *out)
{
    char best[UNITS_TEXT_SIZE];
    units_count(show_get_double(document, "best_difficulty"), best);
    show_line(out, "address", "%s", show_get_payee(document).value);
    bool is_connected = show_get_number(document, "connections") > 0;
    show_line(out, "hashrate", "%s%s, %s (24 h); %s, %s",
              is_connected ? show_get_hashrate(document, "hashrate_10m").value : "not connected",
              is_connected ? " (10 min)" : "", show_get_hashrate(document, "hashrate_24h").value,
              show_get_count(document, "workers_count", "worker").value,
              show_get_count(document, "connections", "connection").value);
    show_line(out, "best share", "difficulty %s", best);
    show_owed(document, out);
    show_earnings(json_get(document, "earnings"), out);
    show_aux(json_get(document, "aux"), out);
    show_own_workers(document, out);
    int64_t now = show_get_number(document, "now");
    struct json_value aux_paid = json_get(json_get(document, "aux"), "paid");
    struct show_out aux_out = show_for_aux(out);
    show_paid(json_get(document, "paid"), now, out);
    if (json_size(aux_paid) > 0)
        show_paid(aux_paid, now, &aux_out);
}

void show_payments(struct json_value document, struct show_out *out)
{
    struct text_table *table = text_table_new("month|>payments|>amount");
    struct json_value sums = json_get(document, "sums");
    struct show_text zone = show_get_text(document, "zone");
    show_line(out, "address", "%s", show_get_payee(document).value);
    for (struct json_value v = json_first(sums); json_exists(v); v = json_next(v)) {
        text_table_add(table, show_get_text(v, "period").value);
        show_add_number(table, show_get_number(v, "payments"));
        show_add_coins(table, v, "amount_sats");
    }
    show_line(out, "months", "in %s; --csv lists each payment", zone.value);
    write_text(out->text, "\n");
    show_table(out, table, "No block has paid this address in this time.\n");
}

void show_statement(struct json_value document, struct show_out *out)
{
    struct text_table *table = text_table_new("worker|>shares|>part|>amount");
    struct json_value workers = json_get(document, "workers");
    show_line(out, "address", "%s", show_get_payee(document).value);
    show_line(out, "period", "%s to %s (days of UTC)", show_get_text(document, "since").value,
              show_get_text(document, "until").value);
    show_line(out, "sum", "%s; %s left", show_get_text(document, "sum").value,
              show_get_text(document, "rest").value);
    show_line(out, "method", "%s", show_get_text(document, "explanation").value);
    for (struct json_value v = json_first(workers); json_exists(v); v = json_next(v)) {
        char shares[UNITS_TEXT_SIZE];
        struct show_text name = show_get_text(v, "name");
        units_count(show_get_double(v, "shares"), shares);
        text_table_add(table, name.value[0] == '\0' ? "(unnamed)" : name.value);
        text_table_add(table, shares);
        text_table_add(table, show_get_part(v, "part").value);
        text_table_add(table, show_get_text(v, "amount").value);
    }
    write_text(out->text, "\n");
    show_table(out, table, "No worker of this address has mined here in this time.\n");
}

void show_luck(struct json_value document, struct show_out *out)
{
    struct text_table *table =
        text_table_new("period|>blocks of the pool|>expected|>luck|>found here");
    struct json_value spans = json_get(document, "spans");
    for (struct json_value v = json_first(spans); json_exists(v); v = json_next(v)) {
        double expected = show_get_double(v, "expected");
        text_table_add(table, show_get_text(v, "name").value);
        show_add_number(table, show_get_number(v, "found"));
        text_table_add_format(table, "%.2f", expected);
        if (expected > 0)
            text_table_add_format(table, "%.0f %%", 100 * show_get_double(v, "luck"));
        else
            text_table_add(table, "-");
        show_add_number(table, show_get_number(v, "found_here"));
    }
    show_table(out, table, "No data yet.\n");
}

void show_template(struct json_value document, struct show_out *out)
{
    struct json_value template = json_get(document, "template");
    struct json_value coinbase = json_get(template, "coinbase");
    struct text_table *table = text_table_new("device|>connections|>largest coinbase");
    if (!json_is_object(template)) {
        write_text(out->text, "No work yet; \"shoal status\" shows the reason.\n");
        text_table_free(table);
        return;
    }
    show_line(out, "block", "%" PRId64 ", after %s", show_get_number(template, "height"),
              show_get_text(template, "prev").value);
    show_line(out, "value", "%s, including %s in fees",
              show_get_amount(template, "value_sats", out).value,
              show_get_coins(template, "fees_sats").value);
    show_line(out, "content",
              "%" PRId64 " transactions (%" PRId64 " left out), weight %" PRId64 ", %" PRId64
              " signature operations",
              show_get_number(template, "transactions"),
              show_get_number(template, "transactions_dropped"),
              show_get_number(template, "weight"), show_get_number(template, "sigops"));
    show_line(out, "created", "%" PRId64 " ms ago, for link %" PRId64 " with %" PRId64 " grains",
              show_get_number(template, "age_ms"), show_get_number(template, "link_height"),
              show_get_number(template, "grains"));
    show_line(out, "coinbase", "%" PRId64 " bytes, %" PRId64 " outputs",
              show_get_number(coinbase, "size"), show_get_number(coinbase, "outputs"));
    struct json_value devices = json_get(coinbase, "devices");
    for (struct json_value v = json_first(devices); json_exists(v); v = json_next(v)) {
        int64_t most = show_get_number(v, "coinbase_max");
        text_table_add(table, show_get_text(v, "device").value);
        show_add_number(table, show_get_number(v, "connections"));
        if (most > 0)
            text_table_add_format(table, "%" PRId64 " bytes", most);
        else
            text_table_add(table, "no limit");
    }
    write_text(out->text, "\n");
    show_table(out, table, "No miner is connected.\n");
}

void show_standings(struct json_value document, struct show_out *out)
{
    struct text_table *table =
        text_table_new(">place|=address|~team|>hashrate|>part|>blocks|>best share|>days in a row");
    struct json_value standings = json_get(document, "standings");
    for (struct json_value v = json_first(standings); json_exists(v); v = json_next(v)) {
        show_add_number(table, show_get_number(v, "place"));
        text_table_add(table, show_get_payee(v).value);
        text_table_add(table, show_get_text(v, "team").value);
        show_add_hashrate(table, v, "hashrate");
        text_table_add(table, show_get_part(v, "part").value);
        show_add_number(table, show_get_number(v, "blocks"));
        show_add_count(table, v, "best_difficulty");
        show_add_number(table, show_get_number(v, "streak_days"));
    }
    show_table(out, table, "No work has been credited yet.\n");
}
