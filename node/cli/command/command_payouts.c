// `shoal payouts`: the next block's payouts (command_query.c), and payments of past blocks as a
// table or a CSV file.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/base/plain_text.h"
#include "node/cli/command/command_line.h"
#include "node/cli/command/command_text.h"
#include "node/cli/client/node_client.h"
#include "node/config/text_file.h"
#include "node/base/text/calendar.h"
#include "node/base/text/payment_csv.h"

#define PAGE_LIMIT      2000 // the maximum of one answer
#define ADDRESSES_LIMIT 500
#define PRICES_SIZE_MAX (4u << 20)
#define FILE_SIZE_MAX   (1u << 30)
#define ADDRESS_SIZE    100
#define COIN_SIZE       32

struct payment_row {
    int64_t time_s, height;
    uint64_t amount_sats;
    char hash[65], address[ADDRESS_SIZE], coin[COIN_SIZE];
};

// An address of which the payments are read.
struct paid_address {
    char address[ADDRESS_SIZE];
    bool is_aux;
};

struct payouts {
    const struct command_line *line;
    struct node_client *client;
    struct payment_row *rows;
    size_t count, capacity;
    struct paid_address *payees;
    size_t payees_count, payees_capacity;
    char error[CLIENT_ERROR_SIZE];
};

// One page of the payments to an address. from: as in the document. NULL with an error.
static struct json *get_payments(struct payouts *payouts, const char *address, bool is_aux,
                                 uint64_t from)
{
    static const char *const options[][2] = {{"since", "from"}, {"until", "to"}, {"zone", "zone"}};
    struct json_writer *request = node_client_request(payouts->client, "payments");
    json_write_text(request, "address", address);
    json_write_text(request, "coin", is_aux ? "aux" : "own");
    json_write_u64(request, "limit", PAGE_LIMIT);
    json_write_u64(request, "from", from);
    for (size_t i = 0; i < sizeof(options) / sizeof(options[0]); i++) {
        const char *value = command_line_value(payouts->line, options[i][1]);
        if (value != NULL)
            json_write_text(request, options[i][0], value);
    }
    return node_client_answer(payouts->client, payouts->error);
}

static void add_page(struct payouts *payouts, struct json_value page)
{
    struct payment_row row = {.time_s = 0};
    char amount[32] = "";
    json_to_text(json_get(page, "address"), row.address, sizeof(row.address));
    if (!json_to_text(json_get(page, "coin"), row.coin, sizeof(row.coin)))
        json_to_text(json_get(page, "chain"), row.coin, sizeof(row.coin));
    struct json_value list = json_get(page, "payments");
    for (struct json_value v = json_first(list); json_exists(v); v = json_next(v)) {
        json_to_i64(json_get(v, "found_at"), &row.time_s);
        json_to_i64(json_get(v, "height"), &row.height);
        json_to_text(json_get(v, "id"), row.hash, sizeof(row.hash));
        json_to_text(json_get(v, "amount_sats"), amount, sizeof(amount));
        row.amount_sats = strtoull(amount, NULL, 10);
        payouts->rows = memory_grow(payouts->rows, payouts->count, &payouts->capacity,
                                    sizeof(payouts->rows[0]));
        payouts->rows[payouts->count++] = row;
    }
}

// Several miners can have the same address of the auxiliary chain, and an address can appear on two
// pages of a list that changes meanwhile.
static bool has_payee(const struct payouts *payouts, const char *address, bool is_aux)
{
    for (size_t i = 0; i < payouts->payees_count; i++) {
        if (payouts->payees[i].is_aux == is_aux && strcmp(payouts->payees[i].address, address) == 0)
            return true;
    }
    return false;
}

static bool add_payments(struct payouts *payouts, const char *address, bool is_aux)
{
    uint64_t from = 0;
    if (has_payee(payouts, address, is_aux))
        return true;
    payouts->payees = memory_grow(payouts->payees, payouts->payees_count, &payouts->payees_capacity,
                                  sizeof(payouts->payees[0]));
    struct paid_address *payee = &payouts->payees[payouts->payees_count++];
    payee->is_aux = is_aux;
    snprintf(payee->address, sizeof(payee->address), "%s", address);
    for (bool is_last = false; !is_last;) {
        struct json *json = get_payments(payouts, address, is_aux, from);
        if (json == NULL)
            return false;
        add_page(payouts, json_root(json));
        is_last = !json_to_u64(json_get(json_root(json), "next"), &from);
        json_free(json);
    }
    return true;
}

// The addresses of the auxiliary chain that the miner of this address uses now.
static bool add_aux_payments(struct payouts *payouts, const char *address)
{
    json_write_text(node_client_request(payouts->client, "address"), "address", address);
    struct json *json = node_client_answer(payouts->client, payouts->error);
    if (json == NULL)
        return false;
    // The next request overwrites the text of this answer.
    struct json_value list = json_get(json_get(json_root(json), "aux"), "addresses");
    size_t count = json_size(list), i = 0;
    char(*names)[ADDRESS_SIZE] = memory_new(count, ADDRESS_SIZE);
    for (struct json_value v = json_first(list); json_exists(v); v = json_next(v))
        json_to_text(json_get(v, "address"), names[i++], ADDRESS_SIZE);
    json_free(json);
    bool is_added = true;
    for (size_t j = 0; j < i && is_added; j++)
        is_added = names[j][0] == '\0' || add_payments(payouts, names[j], true);
    free(names);
    return is_added;
}

static bool add_all(struct payouts *payouts)
{
    char names[ADDRESSES_LIMIT][ADDRESS_SIZE];
    uint64_t from = 0;
    for (bool is_last = false; !is_last;) {
        json_write_u64(node_client_request(payouts->client, "addresses"), "from", from);
        struct json *json = node_client_answer(payouts->client, payouts->error);
        size_t count = 0;
        if (json == NULL)
            return false;
        struct json_value list = json_get(json_root(json), "addresses");
        for (struct json_value v = json_first(list); json_exists(v) && count < ADDRESSES_LIMIT;
             v = json_next(v)) {
            if (json_to_text(json_get(v, "address"), names[count], ADDRESS_SIZE))
                count++;
        }
        is_last = !json_to_u64(json_get(json_root(json), "next"), &from);
        json_free(json);
        for (size_t i = 0; i < count; i++) {
            if (!add_payments(payouts, names[i], false) || !add_aux_payments(payouts, names[i]))
                return false;
        }
    }
    return true;
}

static bool read_prices(const char *given, struct prices *prices, char error[PRICES_ERROR_SIZE])
{
    struct buffer file, text;
    char wrong[TEXT_FILE_ERROR_SIZE];
    if (given == NULL || prices_read(prices, given, error))
        return true;
    prices_clear(prices);
    if (strspn(given, "0123456789.,") == strlen(given))
        return false; // a price in a wrong form
    buffer_init(&file, PRICES_SIZE_MAX);
    buffer_init(&text, PRICES_SIZE_MAX);
    bool is_read = text_file_read(given, PRICES_SIZE_MAX, &file, wrong);
    if (is_read) {
        plain_text_decode(file.data, file.size, &text);
        write_u8(&text, 0);
        is_read = !text.failed && prices_read(prices, (const char *)text.data, error);
    } else {
        snprintf(error, PRICES_ERROR_SIZE, "cannot read the file: %s", wrong);
    }
    buffer_clear(&file);
    buffer_clear(&text);
    return is_read;
}

static int compare_rows(const void *a, const void *b)
{
    const struct payment_row *left = a, *right = b;
    if (left->time_s != right->time_s)
        return left->time_s < right->time_s ? -1 : 1;
    return left->height < right->height ? -1 : left->height > right->height;
}

static int print_file(struct payouts *payouts, struct payment_csv *file)
{
    struct buffer text;
    buffer_init(&text, FILE_SIZE_MAX);
    if (payouts->count > 0)
        qsort(payouts->rows, payouts->count, sizeof(payouts->rows[0]), compare_rows);
    payment_csv_begin(file, &text);
    for (size_t i = 0; i < payouts->count; i++) {
        const struct payment_row *row = &payouts->rows[i];
        payment_csv_add(file, &(struct payment_csv_row){row->time_s, row->coin, row->height,
                                                        row->hash, row->amount_sats, row->address});
    }
    return command_print(&text);
}

static int run_csv(struct payouts *payouts)
{
    const struct command_line *line = payouts->line;
    struct payment_csv file = {.csv.form = csv_form(command_line_value(line, "format"))};
    const char *zone = command_line_value(line, "zone");
    const char *address = line->arguments[0];
    char error[PRICES_ERROR_SIZE];
    if (zone != NULL && !calendar_read_zone(zone, &file.csv.offset_s))
        return command_fail(EXIT_MISUSED, "--zone: \"%.40s\" must be UTC or as +01:00", zone);
    int status = EXIT_OK;
    if (!read_prices(command_line_value(line, "price"), &file.prices, error))
        status = command_fail(EXIT_MISUSED, "--price: %s", error);
    else if (address != NULL ? !add_payments(payouts, address, false) : !add_all(payouts))
        status = command_fail(EXIT_FAILED, "%s", payouts->error);
    else
        status = print_file(payouts, &file);
    prices_clear(&file.prices);
    free(payouts->rows);
    free(payouts->payees);
    return status;
}

static int run_table(struct payouts *payouts)
{
    struct json *json = get_payments(payouts, payouts->line->arguments[0], false, 0);
    if (json == NULL)
        return command_fail(EXIT_FAILED, "%s", payouts->error);
    int status = command_print_answer(
        payouts->line, &(struct command_answer){"payments", json_root(json),
                                                node_client_text(payouts->client), NULL});
    json_free(json);
    return status;
}

int command_payouts(struct command_line *line)
{
    bool is_csv = command_line_has(line, "csv");
    struct payouts payouts = {.line = line};
    if (!is_csv && line->arguments[0] == NULL)
        return command_query(line);
    payouts.client = node_client_open(line->config.data, payouts.error);
    if (payouts.client == NULL)
        return command_fail_unreached(line, payouts.error);
    int status = is_csv ? run_csv(&payouts) : run_table(&payouts);
    node_client_close(payouts.client);
    return status;
}
