// All documents and their parameters. node/api/openapi.json describes those of the HTTP API.
#include "node/api/documents/report_parts.h"
#include "node/books/payments/statement.h"
#include "node/base/text/csv.h"

// What JSON readers keep exactly.
#define NUMBER_MAX (UINT64_C(1) << 53)

// Parameters of several documents.
#define LIMIT(most, usual) "limit", API_NUMBER, 1, most, usual, NULL, "Maximum number of entries."
#define FROM(meaning)      "from", API_NUMBER, 0, NUMBER_MAX, 0, NULL, meaning
#define SKIPPED            FROM("Number of entries to skip.")
#define ADDRESS(meaning)   "address", API_NAME, 1, 90, 0, NULL, meaning
#define PAYEE              ADDRESS("Payout address on the chain of the pool.")

#define PERIOD "period", API_WORD, 0, 0, 0, "day week all", "Time span, back from the newest link."
#define SINCE  "since", API_NAME, 1, 10, 0, NULL, "First day: 2026-12-31, 2026-12 or 2026."
#define UNTIL  "until", API_NAME, 1, 10, 0, NULL, "Last day, in the same form."

#define ZONE "zone", API_NAME, 1, 9, 0, NULL, "Time zone of the days, such as +01:00. Default: UTC."

#define PAYEE_OF_BOTH ADDRESS("Payout address on the chain of the pool or on its auxiliary chain.")

#define COIN                                                                                       \
    "coin", API_WORD, 0, 0, 0, "own aux",                                                          \
        "Coin of an address that is valid on both chains, on test networks."
#define FORMAT                                                                                     \
    "format", API_WORD, 0, 0, 0, CSV_FORMS,                                                        \
        "Separator of the cells; decimal-comma: semicolons, and commas in numbers."

static const struct api_parameter block[] = {
    {"id", API_HASH, 0, 0, 0, NULL, "Hash of the block, as explorers show it."},
};
static const struct api_parameter blocks[] = {
    {LIMIT(500, 50)},
    {FROM("Number of the first block on the page; 0: the newest.")},
    {"aux_from", API_NUMBER, 0, NUMBER_MAX, 0, NULL, "The same for the auxiliary chain."},
};
static const struct api_parameter links[] = {
    {LIMIT(500, 60)},
    {FROM("Height of the first link on the page; 0: the newest.")},
};
static const struct api_parameter link[] = {
    {"id", API_HASH, 0, 0, 0, NULL, "Id of the link, as the document links shows it."},
};
static const struct api_parameter share[] = {
    {"id", API_HASH, 0, 0, 0, NULL, "Id of the share, as the document shares shows it."},
};
static const struct api_parameter shares[] = {
    {LIMIT(500, 50)},
    {FROM("The member next of the previous page; 0: the newest.")},
    {ADDRESS("Only shares that pay this address.")},
};
static const struct api_parameter miners[] = {
    {LIMIT(500, 50)},
    {SKIPPED},
    {ADDRESS("Only connections of this address.")},
    {"worker", API_NAME, 1, 63, 0, NULL, "Only connections of the worker with this name."},
};
static const struct api_parameter addresses[] = {{LIMIT(500, 50)}, {SKIPPED}};
static const struct api_parameter workers[] = {
    {ADDRESS("Only workers of this address.")},
    {"state", API_NAME, 1, 64, 0, NULL,
     "Only workers in these states, separated by commas, such as \"away,low\"."},
    {"search", API_NAME, 1, 64, 0, NULL, "Only workers whose name or device contains this text."},
    {"prefix", API_NAME, 1, 64, 0, NULL, "Only workers whose name begins with this text."},
    {"sort", API_WORD, 0, 0, 0, "state name hashrate share",
     "Order: problems first, by name, highest hashrate first, or longest without a share first."},
    {LIMIT(500, 50)},
    {SKIPPED},
};
static const struct api_parameter worker[] = {
    {PAYEE},
    {"name", API_NAME, 1, 63, 0, NULL, "Name of the worker; without it, the one without a name."},
};
static const struct api_parameter address[] = {
    {PAYEE},
    {"limit", API_NUMBER, 1, 2000, 2000, NULL, "Maximum number of workers."},
};
static const struct api_parameter power[] = {{PAYEE}};
static const struct api_parameter history[] = {
    {LIMIT(100, 20)}, // each has all its outputs
    {FROM("Height of the first block on the page; 0: the newest.")},
};
static const struct api_parameter payments[] = {
    {PAYEE_OF_BOTH},
    {SINCE},
    {UNTIL},
    {ZONE},
    {COIN},
    {"by", API_WORD, 0, 0, 0, "month day year", "Length of the periods of the sums."},
    {LIMIT(2000, 50)},
    {FROM("Number of the first payment on the page; 0: the newest.")},
};
static const struct api_parameter payments_csv[] = {
    {PAYEE_OF_BOTH},
    {SINCE},
    {UNTIL},
    {ZONE},
    {COIN},
    {FORMAT},
    {"price", API_NAME, 1, 255, 0, NULL,
     "Price of a coin, or several with the dates from which they apply: 2026-01 61000 2026-02 "
     "58000.50. Adds the columns price and value."},
};
static const struct api_parameter statement_csv[] = {
    {PAYEE},
    {SINCE},
    {UNTIL},
    {"method", API_WORD, 0, 0, 0, STATEMENT_METHODS, "How the sum is divided."},
    {"sum", API_NAME, 1, 23, 0, NULL, "Sum to divide, such as 1234.50, in any currency."},
    {"decimals", API_NUMBER, 0, 8, 8, NULL, "Decimals of the amounts: 8 for coins."},
    {"price", API_NAME, 1, 23, 0, NULL,
     "Price of a million shares of difficulty 1, for the method fixed."},
    {"last", API_NUMBER, 0, NUMBER_MAX, 0, NULL,
     "Number of shares of difficulty 1 that count, for the method pplns."},
    {"by", API_WORD, 0, 0, 0, "worker group",
     "Rows: workers, or groups of workers whose names begin alike."},
    {FORMAT}, // last: the document "statement" has all others
};
static const struct api_parameter hashrate[] = {
    {"span", API_WORD, 0, 0, 0, "hour day week window", "Time span, back from the newest link."},
};
static const struct api_parameter credits[] = {
    {FROM("Height of the first link on the page.")},
    {"tip", API_HASH, 0, 0, 0, NULL, "Id of the last link; it must be on the best chain."},
};
static const struct api_parameter standings[] = {
    {"kind", API_WORD, 0, 0, 0, "hashrate best_share streak blocks", "What the ranking is by."},
    {PERIOD},
    {"team", API_NAME, 1, 64, 0, NULL, "Only members of this team, ranked by their work for it."},
    {LIMIT(500, 50)},
    {SKIPPED},
};
static const struct api_parameter teams[] = {{PERIOD}, {LIMIT(500, 50)}, {SKIPPED}};
static const struct api_parameter team[] = {
    {"name", API_NAME, 1, 64, 0, NULL, "Name of the team."},
    {PERIOD},
    {LIMIT(500, 50)},
    {FROM("Number of members to skip.")},
};
static const struct api_parameter milestones[] = {
    {ADDRESS("Only milestones of this address.")},
    {LIMIT(500, 50)},
    {FROM("Number of the first milestone on the page; 0: the newest.")},
};

#define COUNT(array)      (sizeof(array) / sizeof(*(array)))
#define PARAMETERS(array) array, COUNT(array)

static const struct report_document documents[] = {
    {"status", "status", 250, NULL, 0, .write = report_status},
    {"miners", "miners", 500, PARAMETERS(miners), .write = report_miners, .has_private_part = true},
    {"addresses", "addresses", 1000, PARAMETERS(addresses), .write = report_addresses},
    {"address", "addresses/{address}", 1000, PARAMETERS(address), .write = report_address},
    {"power", "addresses/{address}/power", 5000, PARAMETERS(power), .write = report_power,
     .has_private_part = true},
    {"workers", "workers", 1000, PARAMETERS(workers), .write = report_workers},
    {"worker", "workers/{address}", 1000, PARAMETERS(worker), .write = report_worker},
    {"payments", "addresses/{address}/payments", 1000, PARAMETERS(payments),
     .write = report_payments},
    {"payments_csv", "addresses/{address}/payments.csv", 1000, PARAMETERS(payments_csv),
     .write_csv = report_payments_csv},
    {"statement", "addresses/{address}/statement", 5000, statement_csv, COUNT(statement_csv) - 1,
     .write = report_statement},
    {"statement_csv", "addresses/{address}/statement.csv", 5000, PARAMETERS(statement_csv),
     .write_csv = report_statement_csv},
    {"shares", "shares", 500, PARAMETERS(shares), .write = report_shares},
    {"share", "shares/{id}", 1000, PARAMETERS(share), .write = report_share},
    {"blocks", "blocks", 250, PARAMETERS(blocks), .write = report_blocks},
    {"block", "blocks/{id}", 1000, PARAMETERS(block), .write = report_block},
    {"payouts", "payouts", 250, NULL, 0, .write = report_payouts},
    {"payouts_history", "payouts/history", 1000, PARAMETERS(history),
     .write = report_payouts_history},
    {"luck", "luck", 2000, NULL, 0, .write = report_luck},
    {"hashrate", "hashrate", 2000, PARAMETERS(hashrate), .write = report_hashrate},
    {"template", "template", 500, NULL, 0, .write = report_template},
    // Those without a path are for the control socket only. All links of the best chain with their
    // credits: payouts can be recomputed from them.
    {"credits", NULL, 0, PARAMETERS(credits), .write = report_credits},
    // Shares that no link has credited yet.
    {"loose", NULL, 0, NULL, 0, .write = report_loose},
    {"daemons", "daemons", 500, NULL, 0, .write = report_daemons},
    {"links", "links", 250, PARAMETERS(links), .write = report_links},
    {"link", "links/{id}", 1000, PARAMETERS(link), .write = report_link},
    {"peers", "peers", 500, NULL, 0, .write = report_peers, .has_private_part = true},
    {"dht", "dht", 500, NULL, 0, .write = report_dht},
    {"chain", "chain", 500, NULL, 0, .write = report_chain},
    {"standings", "standings", 1000, PARAMETERS(standings), .write = report_standings},
    {"teams", "teams", 1000, PARAMETERS(teams), .write = report_teams},
    {"team", "teams/{name}", 1000, PARAMETERS(team), .write = report_team},
    {"milestones", "milestones", 1000, PARAMETERS(milestones), .write = report_milestones},
    // What the HTTP API accepts; tests compare node/api/openapi.json with it.
    {"routes", NULL, 0, NULL, 0, .write = report_routes},
    {"config", "config", 1000, NULL, 0, .write = report_config, .role = API_VIEWER},
    {"notifications", "notifications", 0, NULL, 0, .write = report_notifications,
     .role = API_OPERATOR},
};

const struct report_document *report_get(size_t i)
{
    return i < COUNT(documents) ? &documents[i] : NULL;
}
