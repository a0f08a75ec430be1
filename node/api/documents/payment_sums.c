#include "node/api/documents/payment_sums.h"
#include <string.h>
#include "node/base/collections/sorted.h"
#include "node/base/memory.h"
#include "node/coin/chain_names.h"
#include "node/coin/test_networks.h"

struct payment_sum {
    int64_t day; // the first one
    char period[CALENDAR_TEXT_SIZE];
    size_t payments;
    uint64_t amount_sats;
};

enum calendar_unit payment_sums_read_unit(const struct document_call *call)
{
    const char *by = document_value(call, "by")->text;
    return strcmp(by, "day") == 0     ? CALENDAR_DAY
           : strcmp(by, "month") == 0 ? CALENDAR_MONTH
                                      : CALENDAR_YEAR;
}

static bool begins_by(const void *sum, const void *day)
{
    return ((const struct payment_sum *)sum)->day <= *(const int64_t *)day;
}

void payment_sums_add(struct payment_sums *sums, const struct zone *zone, enum calendar_unit unit,
                      const struct payment *payment)
{
    int64_t day = calendar_begin(zone_day(zone, payment->time), unit);
    size_t end = sorted_index(&day, sums->items, sums->count, sizeof(*sums->items), begins_by);
    if (end == 0 || sums->items[end - 1].day != day) {
        sums->items = memory_grow(sums->items, sums->count, &sums->capacity, sizeof(*sums->items));
        memmove(sums->items + end + 1, sums->items + end,
                (sums->count++ - end) * sizeof(*sums->items));
        sums->items[end] = (struct payment_sum){.day = day};
        calendar_write_day(day, unit, sums->items[end++].period);
    }
    sums->items[end - 1].payments++;
    sums->items[end - 1].amount_sats += payment->amount_sats;
}

struct coin_sums payment_sums_of_coin(const struct document_sources *sources, enum coin coin,
                                      const struct payment_sums *sums)
{
    const struct chain_params *params = document_chain_params(sources, coin);
    return (struct coin_sums){.sums = sums,
                              .chain = params->name,
                              .coin = params->coin,
                              .coin_name = chain_title(params),
                              .is_aux = chain_params_is_aux(params),
                              .is_earlier_coin = coin >= COINS_COUNT,
                              .has_price = chain_has_price(params)};
}

static const struct column sum_columns[] = {
    COLUMN("period", payment_sum, period, TEXT, "Such as 2026-12-31, 2026-12 or 2026.",
           .head = "month"),
    COLUMN("payments", payment_sum, payments, COUNT, nullptr, .min = 1, .head = "payments"),
    COLUMN("amount_sats", payment_sum, amount_sats, SATS, nullptr, .head = "COIN"),
};
static const struct schema sum_schema = SCHEMA(payment_sum, sum_columns);

static void put_sums(struct sink *sink, const void *parent)
{
    const struct payment_sums *sums = ((const struct coin_sums *)parent)->sums;
    for (size_t i = sums->count; i > 0; i--)
        SINK_PUT(sink, &sums->items[i - 1]);
}

static const struct column coin_columns[] = {
    COLUMN("chain", coin_sums, chain, TEXT, "Chain that pays, such as bitcoin."),
    COLUMN("coin", coin_sums, coin, TEXT,
           "Unit of the amounts, such as BTC; null on test networks.", .null = IF_UNSET),
    COLUMN("coin_name", coin_sums, coin_name, TEXT,
           "Name in sentences, such as Bitcoin Cash; on test networks that of the chain."),
    COLUMN("is_aux", coin_sums, is_aux, BOOL, "Whether that is an auxiliary chain."),
    COLUMN("is_earlier_coin", coin_sums, is_earlier_coin, BOOL,
           "Whether only a previous pool has paid this coin. No daemon checks its payments any "
           "more; they are listed as mature and not solo."),
    COLUMN("has_price", coin_sums, has_price, BOOL,
           "False for the worthless coins of a public test network."),
    LIST("sums", put_sums, sum_schema, "Periods with payments, the latest first."),
};
const struct schema document_coin_sums_schema = SCHEMA(coin_sums, coin_columns);
