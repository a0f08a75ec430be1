// The finished CSV file of the payments to one address. The document "payments_csv" is that file,
// "payments_notes" has its notes, and "payments_file" has both.
//
// The notes depend on all rows, but an answer begins with the notes or their number. A first pass
// therefore finds the notes, and keeps the text only if that is short. Otherwise a second pass
// writes the text in parts. That can take minutes, so it writes the file as of the first pass: with
// its gaps, and without the payments that have come or matured since.
#include <string.h>
#include "node/api/documents/file_rows.h"
#include "node/coin/prices.h"

#define WHOLE_SIZE_MAX (32u << 10) // a larger file is sent in parts

struct first_pass {
    bool has_ended;
    struct row_heights heights[COINS_RECORDED_MAX];
    struct payment_csv address_notes; // has no rows
    size_t damaged_count;             // gaps of GAP_DAMAGED
};

struct file_pass {
    struct payment_csv file;
    struct document_payments payments;
    struct buffer kept;
    size_t dropped_size;
    const char *text; // `kept` with a terminating zero
    struct first_pass first;
};

static void refuse_change(struct document_call *call)
{
    document_fail(call, 409, nullptr, "the records have changed: try again");
}

static void read_price(const struct document_sources *sources, struct document_call *call,
                       const char *parameter, enum coin coin, struct payment_csv *file)
{
    const struct api_value *value = document_value(call, parameter);
    const struct chain_params *chains[COINS_RECORDED_MAX];
    const struct coin_prices_input input = {value->text, "", chains, coin};
    struct error error;
    if (!value->is_given || call->status != 200)
        return;
    for (enum coin each = COIN_OWN; each < COINS_RECORDED_MAX; each++)
        chains[each] =
            document_coins_has(sources, each) ? document_chain_params(sources, each) : nullptr;
    if (!coin_prices_read(&file->prices[coin], &input, &error) ||
        !payment_csv_check_prices(file, &error))
        document_fail(call, 400, parameter, "\"%s\": %s", parameter, error.text);
}

// "price" is for the coin of the address. False if the call has failed.
static bool read_prices(const struct document_sources *sources, struct document_call *call,
                        const struct document_payments *payments, struct payment_csv *file)
{
    enum coin coin = payments->paid.payees[0].coin,
              aux = payments->paid.is_aux ? coin : payments->paid.other;
    const struct api_value *price = document_value(call, "price");
    const struct api_value *aux_price = document_value(call, "aux_price");
    if (aux_price->is_given && !payments->paid.is_aux && !payments->paid.has_other)
        document_fail(call, 400, "aux_price", "this coin was mined with no auxiliary chain");
    else if (aux_price->is_given && price->is_given && payments->paid.is_aux)
        document_fail(call, 400, "price",
                      "the file of an auxiliary address has one coin: give only one price");
    read_price(sources, call, "price", coin, file);
    read_price(sources, call, "aux_price", aux, file);
    return call->status == 200;
}

// Keeps only what the second pass needs of the first.
static void end_pass(struct file_pass *pass)
{
    const struct first_pass first = pass->first;
    payment_csv_clear(&pass->file);
    view_payments_clear(&pass->payments.paid);
    buffer_clear(&pass->kept);
    memset(pass, 0, sizeof(*pass));
    pass->first = first;
    pass->first.has_ended = true;
}

static void clear_pass(void *state)
{
    struct file_pass *pass = state;
    end_pass(pass);
    payment_csv_clear(&pass->first.address_notes);
}

static void count_damaged(void *count, const struct document_gap *gap)
{
    *(size_t *)count += strcmp(gap->cause, gap_cause_word(GAP_DAMAGED)) == 0 ? 1 : 0;
}

// Of the gaps that have begun since the first pass, only damage can have cost this file a row.
static void add_pass_notes(const struct document_sources *sources, struct document_call *call,
                           struct file_pass *pass)
{
    struct first_pass *first = &pass->first;
    size_t damaged_count = 0;
    document_payments_each_gap(sources, &pass->payments, count_damaged, &damaged_count);
    if (!first->has_ended) {
        first->damaged_count = damaged_count;
        file_rows_add_address_notes(sources, &pass->payments, true, &first->address_notes);
    }
    if (damaged_count > first->damaged_count)
        refuse_change(call);
    for (size_t i = 0; i < first->address_notes.notes_count; i++)
        file_rows_add_note(&pass->file, &first->address_notes.notes[i]);
}

static bool begin_pass(const struct document_sources *sources, struct document_call *call,
                       struct file_pass *pass)
{
    struct payment_csv *file = &pass->file;
    pass->kept = buffer_init(SIZE_MAX);
    file->csv.zone = &pass->payments.period.zone;
    payment_csv_set_format(file, document_value(call, "format")->text);
    for (enum coin coin = COIN_OWN; coin < COINS_RECORDED_MAX; coin++)
        file->labels[coin] =
            document_coins_has(sources, coin) ? document_coin_label(sources, coin) : nullptr;
    return file_rows_begin(sources, call, &pass->payments) &&
           read_prices(sources, call, &pass->payments, file);
}

// Appends the next batch of rows to `kept`, and the notes after the last. nullptr if the call has
// failed or is late.
static struct file_pass *write_batch(const struct document_sources *sources,
                                     struct document_call *call)
{
    struct file_pass *pass = document_state(call, sizeof(*pass), clear_pass);
    struct view_payments *paid = &pass->payments.paid;
    if ((!pass->payments.has_begun && !begin_pass(sources, call, pass)) ||
        !document_found(call, view_payments_next(sources->view, paid)))
        return nullptr;
    for (const struct view_paid *at = paid->payees; at < paid->payees + paid->count; at++) {
        struct row_heights *heights = &pass->first.heights[at->coin];
        file_rows_raise_heights(
            heights,
            file_rows_add(sources, (struct view_payee){at->coin, &at->script},
                          (struct payment_list){.items = at->list.items, .count = at->ready},
                          pass->first.has_ended ? heights : nullptr, &pass->file));
    }
    if (paid->is_done)
        add_pass_notes(sources, call, pass);
    (paid->is_done ? payment_csv_write : payment_csv_write_rows)(&pass->file, &pass->kept);
    return pass;
}

// One step of the first pass. nullptr until it has ended.
static struct file_pass *find_notes(const struct document_sources *sources,
                                    struct document_call *call, size_t size_max, bool keeps_text)
{
    struct file_pass *pass = write_batch(sources, call);
    if (pass == nullptr)
        return nullptr;
    if (pass->dropped_size + pass->kept.size > size_max)
        document_fail(call, 400, "since",
                      "the file exceeds %zu MiB: choose a shorter period, or use payments.csv",
                      size_max >> 20);
    if (!keeps_text ||
        (call->accepts_parts && pass->dropped_size + pass->kept.size > WHOLE_SIZE_MAX)) {
        pass->dropped_size += pass->kept.size;
        buffer_clear(&pass->kept);
    }
    if (call->status != 200 || !document_stepped(call, pass->payments.paid.is_done))
        return nullptr;
    call->has_parts = keeps_text && pass->dropped_size > 0;
    call->notes_count = pass->file.notes_count;
    return pass;
}

static void write_file(const struct document_sources *sources, struct document_call *call,
                       struct buffer *out)
{
    struct file_pass *pass = find_notes(sources, call, SIZE_MAX, true);
    if (pass != nullptr)
        write_bytes(out, pass->kept.data, pass->kept.size);
}

// Writes the text as the middle or the end of a document's last member.
static void continue_json(const struct buffer *text, bool is_last, struct buffer *out)
{
    struct json_writer writer = json_writer_init(out);
    json_write_text_sized(&writer, nullptr, text->size == 0 ? "" : (const char *)text->data,
                          text->size);
    buffer_consume(out, 1);
    out->size--;
    write_text(out, is_last ? "\"}" : "");
}

// The answer breaks off if it has announced too few notes, as when older payments have been read.
static void write_part(const struct document_sources *sources, struct document_call *call,
                       struct buffer *out)
{
    struct file_pass *pass = call->progress->state;
    if (pass->payments.paid.is_done)
        end_pass(pass);
    if (write_batch(sources, call) == nullptr || call->status != 200)
        return;
    call->has_parts = !pass->payments.paid.is_done;
    if (pass->file.notes_count > call->notes_count)
        refuse_change(call);
    else if (call->document->write_csv != nullptr)
        write_bytes(out, pass->kept.data, pass->kept.size);
    else
        continue_json(&pass->kept, !call->has_parts, out);
    buffer_clear(&pass->kept);
}

static const struct column file_columns[] = {
    LIST("notes", file_rows_put_notes, payment_csv_note_schema,
         "Gaps, and what else a reader of this file must know."),
    COLUMN("text", file_pass, text, TEXT, "The whole CSV file."),
};
static const struct schema file_schema = SCHEMA(file_pass, file_columns, .name = "PaymentsFile");

static const struct column notes_columns[] = {
    LIST("notes", file_rows_put_notes, payment_csv_note_schema, "As in `payments/file`."),
};
static const struct schema notes_schema = SCHEMA(file_pass, notes_columns, .name = "PaymentsNotes");

static void put_file(const struct document_sources *sources, struct document_call *call,
                     struct sink *sink)
{
    const bool has_text = call->document->route.schema == &file_schema;
    struct file_pass *pass =
        find_notes(sources, call, has_text ? DOCUMENT_SIZE_MAX : SIZE_MAX, has_text);
    if (pass == nullptr)
        return;
    write_u8(&pass->kept, 0);
    pass->text = (const char *)pass->kept.data;
    SINK_PUT(sink, pass);
}

static const struct api_parameter payments_csv_parameters[] = {
    {PARAMETER_PAYEE_OF_BOTH},
    {PARAMETER_SINCE},
    {PARAMETER_UNTIL},
    {PARAMETER_ZONE},
    {PARAMETER_COIN},
    {PARAMETER_RECORDED_CHAIN},
    {"format", API_WORD, .words = CSV_FORMS " " TAX_PROGRAMS,
     .meaning = "Separator of the cells; decimal-comma: semicolons, and commas in numbers; plain: "
                "for databases and programs; koinly, cointracking: for these tax programs."},
    {"price", API_NAME, .min = 1, .max = 255,
     .meaning =
         "Price of the coin of the address, or several with the dates from which they apply: "
         "2026-01 61000 2026-02 58000.50. Adds the columns price and value. Koinly needs a "
         "currency: 90 EUR."},
    {"aux_price", API_NAME, .min = 1, .max = 255,
     .meaning = "The same for the coin of the auxiliary chain."},
};

const struct document payments_csv_document = {
    .route =
        {.name = "payments_csv",
         .path = "addresses/{address}/payments.csv",
         .summary = "The same payments as a CSV file, the oldest first.",
         .doc =
             "Columns: date, coin, block, hash, amount, address, with prices also price "
             "and value, txid and mature. An unknown price or txid is empty. The file of a payout "
             "address also has the payments to its auxiliary addresses. Gaps and notes "
             "follow as rows whose only cell begins with `Note:`. The plain format has the "
             "columns time, coin, height, hash, amount, address, is_mature and txid, and "
             "no such rows; neither have the formats of tax programs, which leave out immature "
             "payments. If a file has gaps or notes, "
             "the header field `Shoal-Notes` has their number, and `payments/notes` their texts. "
             "A large file is sent in chunks, and a download that breaks off lacks the last chunk.",
         API_PARAMETERS(payments_csv_parameters),
         .media_type = "text/csv"},
    .life_ms = 1000,
    .write_csv = write_file,
    .write_part = write_part,
};

const struct document payments_file_document = {
    .route = {.name = "payments_file",
              .path = "addresses/{address}/payments/file",
              .summary = "The CSV file of payments together with its gaps and notes.",
              .doc = "Above 16 MiB of text, the status is 400.",
              API_PARAMETERS(payments_csv_parameters),
              .schema = &file_schema},
    .life_ms = 1000,
    .put = put_file,
    .write_part = write_part,
};

const struct document payments_notes_document = {
    .route = {.name = "payments_notes",
              .path = "addresses/{address}/payments/notes",
              .summary = "The gaps and notes of the CSV file of payments.",
              API_PARAMETERS(payments_csv_parameters),
              .schema = &notes_schema},
    .life_ms = 1000,
    .put = put_file,
};
