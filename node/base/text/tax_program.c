#include "node/base/text/tax_program.h"
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include "node/base/text/calendar.h"

#define ADDRESS_END_SIZE 8 // characters; every address format ends with a checksum

struct import_row {
    struct tax_income income;
    const char *kind, *source, *unused;
    char date[CALENDAR_TEXT_SIZE], id[80], description[160];
};

// clang-format off
#define TEXT_CELL(head, member) COLUMN(head, import_row, member, TEXT, nullptr, .null = IF_ZERO)
#define VALUE_CELL(head) \
    COLUMN(head, import_row, income.value, NUMBER, nullptr, .null = IF_UNSET, .unit = UNIT_AMOUNT)
// clang-format on

// The "simple template" in Koinly's article "How to create a custom CSV file with your data".
static const struct column koinly_columns[] = {
    TEXT_CELL("Koinly Date", date),
    COLUMN("Amount", import_row, income.amount_sats, SATS, nullptr),
    TEXT_CELL("Currency", income.coin),
    VALUE_CELL("Net Worth Amount"),
    TEXT_CELL("Net Worth Currency", income.currency),
    TEXT_CELL("Tag", kind),
    TEXT_CELL("Description", description),
    TEXT_CELL("TxHash", id),
};
static const struct schema koinly_schema = SCHEMA(import_row, koinly_columns);

// CoinTracking's "CSV Import" prescribes the order, so the unused columns stay.
static const struct column cointracking_columns[] = {
    TEXT_CELL("Type", kind),
    COLUMN("Buy Amount", import_row, income.amount_sats, SATS, nullptr),
    TEXT_CELL("Buy Currency", income.coin),
    TEXT_CELL("Sell Amount", unused),
    TEXT_CELL("Sell Currency", unused),
    TEXT_CELL("Fee", unused),
    TEXT_CELL("Fee Currency", unused),
    TEXT_CELL("Exchange", source),
    TEXT_CELL("Trade-Group", unused),
    TEXT_CELL("Comment", description),
    TEXT_CELL("Date", date),
    TEXT_CELL("Liquidity pool (optional)", unused),
    TEXT_CELL("Tx-ID (optional)", id),
    VALUE_CELL("Buy Value in Account Currency (optional)"),
    TEXT_CELL("Sell Value in Account Currency (optional)", unused),
};
static const struct schema cointracking_schema = SCHEMA(import_row, cointracking_columns);

enum tax_program tax_program_find(const char *word)
{
    return word == nullptr                     ? TAX_PROGRAM_NONE
           : strcmp(word, "koinly") == 0       ? TAX_PROGRAM_KOINLY
           : strcmp(word, "cointracking") == 0 ? TAX_PROGRAM_COINTRACKING
                                               : TAX_PROGRAM_NONE;
}

const struct schema *tax_program_schema(enum tax_program program)
{
    return program == TAX_PROGRAM_KOINLY ? &koinly_schema : &cointracking_schema;
}

static void fill_for_koinly(struct import_row *row)
{
    row->kind = "mining";
    calendar_write_time(row->income.time_s, 0, row->date);
    if (row->income.txid != nullptr)
        hash_to_display(row->income.txid, row->id);
}

static void fill_for_cointracking(struct import_row *row, const struct zone *zone)
{
    const struct tax_income *income = &row->income;
    const size_t size = strlen(income->address);
    char hash[65];
    row->kind = "Mining";
    row->source = "shoal";
    calendar_write_time(income->time_s, zone_offset(zone, income->time_s), row->date);
    hash_to_display(income->txid != nullptr ? income->txid : income->block, hash);
    snprintf(row->id, sizeof(row->id), "%s-%s", hash,
             income->address + (size > ADDRESS_END_SIZE ? size - ADDRESS_END_SIZE : 0));
}

void tax_program_add(enum tax_program program, struct csv *csv, const struct tax_income *income)
{
    struct import_row row = {.income = *income, .unused = ""};
    if (program == TAX_PROGRAM_KOINLY)
        fill_for_koinly(&row);
    else
        fill_for_cointracking(&row, csv->zone);
    if (income->addresses_count == 1)
        snprintf(row.description, sizeof(row.description), "Block %" PRId64 " to %s",
                 income->height, income->address);
    else
        snprintf(row.description, sizeof(row.description), "Block %" PRId64 " to %zu addresses",
                 income->height, income->addresses_count);
    CSV_ADD(csv, &row);
}
