// `shoal payouts`: the next block's payouts (command_query.c), and payments of past blocks as a
// table or a CSV file.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/cli/command/command_period.h"
#include "node/cli/command/command_prices.h"
#include "node/cli/command/command_text.h"
#include "node/client/node_client.h"
#include "node/base/text/payment_csv.h"
#include "node/io/zone_file.h"

#define PAGE_LIMIT    2000 // the maximum of one answer
#define FILE_SIZE_MAX (1u << 30)
#define CURSOR_SIZE   256

struct payouts {
    const struct command_line *line;
    struct node_client *client;
    struct command_chains chains;
    struct command_period period;
    struct zone zone;
    struct payment_csv file;
    struct error error;
};

static const char *const coin_words[] = {[COIN_OWN] = "own", [COIN_AUX] = "aux"};

// Begins a request about the days of the command line. coin NULL: the node decides.
static struct json_writer *begin_request(struct payouts *payouts, const char *name,
                                         const enum coin *coin)
{
    const char *zone = command_line_value(payouts->line, "zone");
    struct json_writer *request = node_client_request(payouts->client, name);
    if (coin != NULL && *coin < COINS_COUNT) // earlier releases know only this parameter
        json_write_text(request, "coin", coin_words[*coin]);
    else if (coin != NULL)
        json_write_text(request, "chain", payouts->chains.of[*coin]->name);
    command_period_write(&payouts->period, request);
    if (zone != NULL)
        json_write_text(request, "zone", zone);
    return request;
}

// NULL with an error.
static struct json *get_answer(struct payouts *payouts)
{
    struct json *json = node_client_answer(payouts->client, &payouts->error);
    if (json == NULL && payouts->error.code == ERROR_UNKNOWN_COMMAND)
        error_set(&payouts->error,
                  "the running node is an older release, which cannot list these payments: run "
                  "\"shoal upgrade\" first, or restart the node");
    return json;
}

// One page of the payments to an address. from: as in the document. NULL with an error.
static struct json *get_payments(struct payouts *payouts, const char *address,
                                 const enum coin *coin, uint64_t from)
{
    struct json_writer *request = begin_request(payouts, "payments", coin);
    json_write_text(request, "address", address);
    json_write_u64(request, "limit", PAGE_LIMIT);
    json_write_u64(request, "from", from);
    return get_answer(payouts);
}

// Adds the member "text" of each entry.
static void add_notes(struct payouts *payouts, struct json_value list)
{
    for (struct json_value v = json_first(list); json_exists(v); v = json_next(v)) {
        char text[PAYMENT_CSV_NOTE_SIZE];
        if (json_to_text(json_get(v, "text"), text, sizeof(text)))
            payment_csv_add_note(&payouts->file, "%s", text);
    }
}

// Adds the member "address" of the entry, unless its script has none. With --all, the file is not
// about this node's miners, so it does not matter whose address it is.
static void add_payee(struct payouts *payouts, struct json_value entry, enum coin coin)
{
    struct payment_csv_payee payee = {.coin = coin,
                                      .is_of_unknown_miner =
                                          json_is_null(json_get(entry, "is_known_here")) &&
                                          !command_line_has(payouts->line, "all")};
    if (json_to_text(json_get(entry, "address"), payee.address, sizeof(payee.address)))
        payment_csv_add_payee(&payouts->file, &payee);
}

// usual: for an earlier release, whose entries name no chain.
static enum coin coin_of(const struct payouts *payouts, struct json_value entry, enum coin usual)
{
    enum coin coin;
    return command_chains_find(&payouts->chains, json_get(entry, "chain"), &coin) ? coin : usual;
}

// The address, and for one of the pool's chain the auxiliary addresses of its miner.
static bool list_payees_of(struct payouts *payouts, const char *address)
{
    bool is_aux = false;
    struct json *json = get_payments(payouts, address, NULL, 1);
    if (json == NULL)
        return false;
    struct json_value page = json_root(json), related = json_get(page, "related");
    json_to_bool(json_get(page, "is_aux"), &is_aux);
    add_payee(payouts, page, coin_of(payouts, page, is_aux ? COIN_AUX : COIN_OWN));
    for (struct json_value v = json_first(related); json_exists(v) && !is_aux; v = json_next(v))
        add_payee(payouts, v, coin_of(payouts, v, COIN_AUX));
    add_notes(payouts, json_get(page, "gaps"));
    add_notes(payouts, json_get(page, "notes"));
    if (!json_exists(related) && payouts->chains.of[COIN_AUX] != NULL)
        payment_csv_add_note(
            &payouts->file,
            "The node runs an older release, which lists one coin only: upgrade it.");
    json_free(json);
    return true;
}

static void add_rows(struct payouts *payouts, size_t payee, struct json_value list)
{
    for (struct json_value v = json_first(list); json_exists(v); v = json_next(v)) {
        struct payment_csv_row row = {.payee = payee};
        char amount[32] = "", place[16] = "";
        json_to_i64(json_get(v, "found_at"), &row.time_s);
        json_to_i64(json_get(v, "height"), &row.height);
        json_to_text(json_get(v, "id"), row.hash, sizeof(row.hash));
        json_to_text(json_get(v, "txid"), row.txid, sizeof(row.txid));
        json_to_text(json_get(v, "amount_sats"), amount, sizeof(amount));
        json_to_text(json_get(v, "place"), place, sizeof(place));
        row.amount_sats = strtoull(amount, NULL, 10);
        row.is_mature = strcmp(place, "mature") == 0;
        payment_csv_add(&payouts->file, &row);
    }
}

static bool read_payments_of(struct payouts *payouts, size_t i)
{
    const struct payment_csv_payee *payee = &payouts->file.payees[i];
    uint64_t from = 0;
    for (bool is_last = false; !is_last;) {
        struct json *json = get_payments(payouts, payee->address, &payee->coin, from);
        if (json == NULL)
            return false;
        add_rows(payouts, i, json_get(json_root(json), "payments"));
        is_last = !json_to_u64(json_get(json_root(json), "next"), &from);
        json_free(json);
    }
    return true;
}

// The payments of an address can continue on the next page.
static void add_run(struct payouts *payouts, struct json_value run, enum coin coin)
{
    char address[PAYMENT_CSV_ADDRESS_SIZE];
    const struct payment_csv_payee *last =
        payouts->file.payees_count == 0 ? NULL
                                        : &payouts->file.payees[payouts->file.payees_count - 1];
    if (!json_to_text(json_get(run, "address"), address, sizeof(address)))
        return;
    if (last == NULL || last->coin != coin || strcmp(last->address, address) != 0)
        add_payee(payouts, run, coin);
    add_rows(payouts, payouts->file.payees_count - 1, json_get(run, "payments"));
}

// Without --all, the income of miners at other nodes stays out of the file.
static bool read_coin(struct payouts *payouts, enum coin coin)
{
    char after[CURSOR_SIZE] = "";
    for (bool has_more = true; has_more;) {
        struct json_writer *request = begin_request(payouts, "pool_payments", &coin);
        json_write_text(request, "miners", command_line_has(payouts->line, "all") ? "all" : "here");
        if (after[0] != '\0')
            json_write_text(request, "after", after);
        struct json *json = get_answer(payouts);
        if (json == NULL)
            return false;
        struct json_value page = json_root(json);
        for (struct json_value v = json_first(json_get(page, "payees")); json_exists(v);
             v = json_next(v))
            add_run(payouts, v, coin);
        has_more = json_to_text(json_get(page, "next"), after, sizeof(after));
        if (!has_more)
            add_notes(payouts, json_get(page, "gaps"));
        json_free(json);
    }
    return true;
}

static bool read_all_payments(struct payouts *payouts)
{
    for (enum coin coin = COIN_OWN; coin < COINS_RECORDED_MAX; coin++) {
        if (payouts->chains.of[coin] != NULL && !read_coin(payouts, coin))
            return false;
    }
    return true;
}

static bool read_payments(struct payouts *payouts)
{
    if (payouts->line->arguments[0] == NULL)
        return read_all_payments(payouts);
    for (size_t i = 0; i < payouts->file.payees_count; i++) {
        if (!read_payments_of(payouts, i))
            return false;
    }
    return true;
}

// On standard error, because the file itself is usually redirected, and a plain one has no notes.
static void print_warnings(const struct payment_csv *file)
{
    for (size_t i = 0; i < file->notes_count; i++)
        command_fail(EXIT_OK, "%s", file->notes[i]);
    for (size_t i = 0; i < COINS_RECORDED_MAX; i++) {
        if (file->unpriced[i] == 0)
            continue;
        const char *coin = file->labels[i];
        char advice[100] = "they are older than its first price";
        if (file->prices[i].count == 0)
            snprintf(advice, sizeof(advice), "add --price %s=PRICE", coin);
        command_fail(EXIT_OK, "payments of %s without a price have an empty value (%zu): %s", coin,
                     file->unpriced[i], advice);
    }
}

static int print_file(struct payouts *payouts)
{
    struct buffer text;
    if (!read_payments(payouts))
        return command_fail(EXIT_FAILED, "%s", payouts->error.text);
    for (enum coin coin = COIN_OWN; coin < COINS_RECORDED_MAX; coin++) {
        if (payouts->chains.of[coin] != NULL)
            payouts->file.labels[coin] = command_chains_label(&payouts->chains, coin);
    }
    buffer_init(&text, FILE_SIZE_MAX);
    payment_csv_write(&payouts->file, &text);
    int status = command_print(&text);
    print_warnings(&payouts->file);
    return status;
}

static int run_csv(struct payouts *payouts)
{
    const struct command_line *line = payouts->line;
    const char *name = command_line_value(line, "zone");
    struct payment_csv *file = &payouts->file;
    struct error error;
    file->csv =
        (struct csv){.form = csv_form(command_line_value(line, "format")), .zone = &payouts->zone};
    if (!zone_file_read(name == NULL ? "UTC" : name, &payouts->zone, &error))
        return command_fail(EXIT_MISUSED, "--zone: %s", error.text);
    if (line->arguments[0] != NULL && !list_payees_of(payouts, line->arguments[0]))
        return command_fail(EXIT_FAILED, "%s", payouts->error.text);
    // The file of an auxiliary address has only that coin.
    enum coin usual = file->payees_count > 0 ? file->payees[0].coin : COIN_OWN;
    return command_prices_read(line, &payouts->chains, usual, file->prices) ? print_file(payouts)
                                                                            : EXIT_MISUSED;
}

static int run_table(struct payouts *payouts, const struct show_coins *coins)
{
    struct json *json = get_payments(payouts, payouts->line->arguments[0], NULL, 0);
    if (json == NULL)
        return command_fail(EXIT_FAILED, "%s", payouts->error.text);
    int status = command_print_answer(
        payouts->line, &(struct command_answer){"payments", json_root(json),
                                                node_client_text(payouts->client), coins});
    json_free(json);
    return status;
}

static int run(struct payouts *payouts)
{
    struct json *status = node_client_get(payouts->client, "status", &payouts->error);
    if (status == NULL)
        return command_fail(EXIT_FAILED, "%s", payouts->error.text);
    struct show_coins coins = show_coins(json_root(status));
    bool is_known = command_chains_read(&payouts->chains, json_root(status));
    json_free(status);
    if (!command_line_has(payouts->line, "csv"))
        return run_table(payouts, &coins);
    return is_known ? run_csv(payouts)
                    : command_fail(EXIT_FAILED, "the chain of the node is unknown to this program: "
                                                "use the program that the node runs");
}

int command_payouts(struct command_line *line)
{
    bool is_csv = command_line_has(line, "csv"), has_address = line->arguments[0] != NULL;
    struct payouts payouts = {.line = line};
    if (command_line_has(line, "all") && (!is_csv || has_address))
        return command_fail(EXIT_MISUSED, "--all needs --csv, and no ADDRESS");
    if (!command_period_read(line, &payouts.period))
        return EXIT_MISUSED;
    if (!is_csv && !has_address)
        return command_query(line);
    payouts.client = node_client_open(line->config.data, &payouts.error);
    if (payouts.client == NULL)
        return command_fail_unreached(line, payouts.error.text);
    int status = run(&payouts);
    node_client_close(payouts.client);
    payment_csv_clear(&payouts.file);
    return status;
}
