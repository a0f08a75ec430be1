// The documents "statement" and "statement_csv": the work of each worker of an address in a period,
// and its part of a sum. A large statement takes several turns: it passes through the stages
// in their order, and an attempt ends once it has handled ROWS_AT_ONCE rows.
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include "node/base/memory.h"
#include "node/api/documents/parts.h"
#include "node/api/documents/records.h"
#include "node/books/credited_days.h"
#include "node/books/payments/coverage.h"
#include "node/books/payments/payment_walk.h"
#include "node/books/payments/statement.h"
#include "node/base/text/calendar.h"
#include "node/base/text/units.h"
#include "node/view/node/node.h"

#define DECIMALS_MAX 8
#define DAY_S        INT64_C(86400)
#define MILLION      1000000
#define ROWS_AT_ONCE 2048
#define READ_AT_ONCE 16384 // workers per read of one day's work

enum statement_stage { UNBEGUN, READING, SUMMING, GROUPING, DIVIDING, WRITING };

struct statement {
    struct script script;
    enum statement_method method;
    int64_t first_day, last_day;
    int64_t sum, remainder; // in units of 10^-decimals
    int decimals;
    int64_t price, price_shares; // the method "fixed" pays `price` units per `price_shares` shares
    double last;                 // number of shares that PPLNS still counts
    struct statement_row *rows;
    size_t count, capacity;
    struct coverage coverage;
    bool is_sum_paid;    // the sum is that of the address's payments in the period
    bool lacks_payments; // the records of these payments have a gap

    enum statement_stage stage;
    size_t effort;            // rows that this attempt has handled
    int64_t day, charged_day; // next day to read; next day to charge to the visitors' budget
    struct work_list list;    // workers of the day that was read last
    bool is_within_day;       // `list` has only the first workers of that day so far
    double counted;           // shares that the method counts, summed over all rows
    struct payment_walk walk; // over the payments that make up the sum
    uint64_t paid_sats;
    struct buffer text; // the rows written so far
    size_t written;
};

// A decimal number in units of 10^-decimals. False if the call has failed.
static bool read_units(struct document_call *call, const char *name, int decimals, int64_t *units)
{
    const char *text = document_value(call, name)->text;
    struct error wrong;
    if (units_parse_amount(text, decimals, units, &wrong))
        return true;
    document_fail(call, 400, name, "\"%s\" is \"%.40s\", but %s", name, text, wrong.text);
    return false;
}

static bool fail_missing(struct document_call *call, const char *name, const char *meaning)
{
    document_fail(call, 400, name, "this method needs \"%s\": %s", name, meaning);
    return false;
}

static bool read_method(struct document_call *call, struct statement *statement)
{
    const char *method = document_value(call, "method")->text;
    statement->method = strcmp(method, "pplns") == 0   ? STATEMENT_PPLNS
                        : strcmp(method, "fixed") == 0 ? STATEMENT_FIXED
                                                       : STATEMENT_PROPORTIONAL;
    statement->decimals = (int)document_number(call, "decimals");
    statement->last = (double)document_number(call, "last");
    if (statement->method == STATEMENT_PPLNS && !(statement->last > 0))
        return fail_missing(call, "last", "the number N of shares of difficulty 1 that count");
    if (statement->method == STATEMENT_FIXED && !document_value(call, "price")->is_given)
        return fail_missing(call, "price", "the price of a million shares of difficulty 1");
    statement->is_sum_paid = strcasecmp(document_value(call, "sum")->text, "paid") == 0;
    if (document_value(call, "sum")->is_given && !statement->is_sum_paid &&
        !read_units(call, "sum", statement->decimals, &statement->sum))
        return false;
    statement->price_shares = MILLION;
    for (int i = statement->decimals; i < DECIMALS_MAX; i++)
        statement->price_shares *= 10;
    return statement->method != STATEMENT_FIXED ||
           read_units(call, "price", DECIMALS_MAX, &statement->price);
}

// Reads the period of the statement, which defaults to the current month.
static bool read_days(const struct document_sources *sources, struct document_call *call,
                      struct statement *statement)
{
    int64_t first, end;
    int64_t today = calendar_day(wall_seconds(view_now(sources->view).wall), 0);
    if (!document_days(call, &first, &end))
        return false;
    statement->last_day = end - 1 < today ? end - 1 : today;
    statement->first_day =
        first == INT64_MIN ? calendar_begin(statement->last_day, CALENDAR_MONTH) : first;
    if (statement->first_day < today - WORK_DAYS_KEPT)
        statement->first_day = today - WORK_DAYS_KEPT;
    return true;
}

// Adds the workers of the day that have no row yet.
static void insert(struct statement *statement, const struct work_list *day, size_t missing,
                   double counted)
{
    size_t left = statement->count, at = left + missing;
    if (at > statement->capacity) {
        statement->capacity = 2 * at;
        statement->rows = memory_resize(statement->rows, 2 * at, sizeof(*statement->rows));
    }
    struct statement_row *rows = statement->rows;
    statement->count = at;
    for (size_t i = day->count; i > 0; i--) { // merge backwards, because rows move towards the end
        const struct worker_work *work = &day->items[i - 1];
        int order = -1;
        while (left > 0 && (order = strcmp(rows[left - 1].name, work->name)) > 0)
            rows[--at] = rows[--left];
        if (left > 0 && order == 0)
            continue;
        rows[--at] =
            (struct statement_row){.shares = work->shares, .counted = work->shares * counted};
        memcpy(rows[at].name, work->name, strlen(work->name));
    }
}

// counted: the part of the day's shares that the method counts. Both lists are sorted by name.
static void add_day(struct statement *statement, const struct work_list *day, double counted)
{
    size_t at = 0, missing = 0;
    for (size_t i = 0; i < day->count; i++) {
        const struct worker_work *work = &day->items[i];
        int order = 1;
        while (at < statement->count && (order = strcmp(statement->rows[at].name, work->name)) < 0)
            at++;
        if (at == statement->count || order != 0) {
            missing++;
            continue;
        }
        statement->rows[at].shares += work->shares;
        statement->rows[at].counted += work->shares * counted;
    }
    if (missing > 0)
        insert(statement, day, missing, counted);
}

// Adds the next workers of the day to the list. False if the day has more for the next attempt.
static bool read_workers(const struct books *books, struct document_call *call,
                         struct statement *statement, int64_t day)
{
    struct work_list *list = &statement->list, more = {};
    if (!statement->is_within_day)
        list->count = 0;
    const struct work_part part = {list->count == 0 ? nullptr : list->items[list->count - 1].name,
                                   READ_AT_ONCE};
    document_found(call,
                   work_days_read_part(books->work_days, &statement->script, day, part, &more));
    if (call->status != DOCUMENT_LATE) {
        statement->is_within_day = more.count == READ_AT_ONCE;
        // From now on the statement holds rows in memory, and may_read no longer stops it. Charge
        // the visitors' budget in advance.
        if (statement->is_within_day && list->count + statement->count == 0)
            work_days_charge(books->work_days, 0, WORK_WORKERS_MAX);
        for (size_t i = 0; i < more.count; i++)
            work_list_append(list, &more.items[i]);
    }
    if (statement->is_within_day || call->status == DOCUMENT_LATE)
        statement->effort += more.count;
    work_list_clear(&more);
    return !statement->is_within_day;
}

// The sum of the day's workers, and what the share-chain has credited.
static struct coverage_work sum_day(const struct books *books, struct document_call *call,
                                    const struct script *script, int64_t day,
                                    const struct work_list *list)
{
    struct standings_day credited;
    document_found(call, credited_days_read(books->credited_days, script, day, &credited));
    struct coverage_work work = {.credited = credited.work / books->hashes_per_difficulty,
                                 .shares = credited.shares};
    for (size_t i = 0; i < list->count; i++)
        work.here += list->items[i].shares;
    return work;
}

// Reads from the last day back, because PPLNS counts the last shares. Continues after FOUND_LATER,
// so that the store fetches many days for the next attempt. True once all days are read.
static bool read_work(const struct books *books, struct document_call *call,
                      struct statement *statement)
{
    struct work_list *list = &statement->list;
    size_t workers_count = 0;
    for (int64_t day = statement->day;
         day >= statement->first_day && statement->effort < ROWS_AT_ONCE; day--) {
        if (!read_workers(books, call, statement, day))
            break;
        struct coverage_work work = sum_day(books, call, &statement->script, day, list);
        statement->effort += list->count > 0 ? list->count + statement->count : 0;
        if (call->status == DOCUMENT_LATE)
            continue;
        coverage_add(&statement->coverage, work);
        statement->day--;
        workers_count += list->count;
        add_day(statement, list,
                statement->method == STATEMENT_PPLNS ? statement_take(&statement->last, work.here)
                                                     : 1);
    }
    bool is_read = statement->day < statement->first_day;
    if (is_read && coverage_needs_day_before(&statement->coverage)) {
        is_read = read_workers(books, call, statement, statement->day);
        struct coverage_work before =
            sum_day(books, call, &statement->script, statement->day, list);
        is_read &= call->status != DOCUMENT_LATE;
        if (is_read)
            coverage_finish(&statement->coverage, before);
    }
    if (is_read || statement->count > 0) {
        work_days_charge(books->work_days, (size_t)(statement->charged_day - statement->day),
                         workers_count);
        statement->charged_day = statement->day;
    }
    return is_read;
}

static void begin_payments(struct statement *statement)
{
    statement->walk = (struct payment_walk){.coin = COIN_OWN,
                                            .since_s = statement->first_day * DAY_S,
                                            .end_s = (statement->last_day + 1) * DAY_S,
                                            .omits_txids = true};
    payment_walk_resume_script(&statement->walk, &statement->script, nullptr);
}

static void note_gap(void *statement, const struct document_gap *)
{
    ((struct statement *)statement)->lacks_payments = true;
}

// Sets the sum to what the address was paid in the period, rounded down. True once that is known.
static bool sum_payments(const struct document_sources *sources, struct document_call *call,
                         struct statement *statement)
{
    while (!statement->walk.is_done && statement->effort < ROWS_AT_ONCE) {
        struct payment_walk walk = statement->walk;
        struct payment_page page;
        bool is_late = payment_walk_read(sources->store, &walk, &page) == FOUND_LATER;
        for (size_t i = 0; !is_late && i < page.payments.count; i++)
            statement->paid_sats += page.payments.items[i].amount_sats;
        payment_page_clear(&page);
        if (is_late)
            return document_found(call, FOUND_LATER);
        statement->walk = walk;
        statement->effort += PAYMENT_WALK_PAGE_MAX;
    }
    statement->sum = (int64_t)statement->paid_sats;
    for (int i = statement->decimals; i < DECIMALS_MAX; i++)
        statement->sum /= 10;
    const struct document_period period = {.first_day = statement->first_day,
                                           .end_day = statement->last_day + 1};
    document_each_gap(sources, COIN_OWN, &period, note_gap, statement);
    return statement->walk.is_done;
}

static void divide(struct statement *statement)
{
    for (size_t i = 0; i < statement->count; i++)
        statement->counted += statement->rows[i].counted;
    if (statement->method == STATEMENT_FIXED) {
        statement->remainder = statement_price(statement->rows, statement->count, statement->sum,
                                               statement->price, statement->price_shares);
        return;
    }
    statement_divide(statement->rows, statement->count, statement->sum);
    statement->remainder = statement->sum;
    for (size_t i = 0; i < statement->count; i++)
        statement->remainder -= statement->rows[i].amount;
}

// Refuses a visitor's statement if the read budget of all visitors is spent, unless it already has
// rows. The budget thus also limits how many of their statements hold rows in memory at once.
static bool may_read(const struct document_sources *sources, struct document_call *call,
                     const struct statement *statement)
{
    if (call->role != API_PUBLIC || statement->count > 0 || statement->is_within_day ||
        work_days_may_read(sources->books->work_days, view_now(sources->view)))
        return true;
    document_fail(call, 429, nullptr,
                  "the node is busy with other statements: try again in a few seconds");
    return false;
}

// Returns true if the stage is finished.
static bool run_stage(const struct document_sources *sources, struct document_call *call,
                      struct statement *statement)
{
    switch (statement->stage) {
    case UNBEGUN:
        statement->text = buffer_init(DOCUMENT_SIZE_MAX);
        if (!document_script(sources, call, "address", &statement->script) ||
            !read_method(call, statement) || !read_days(sources, call, statement))
            return false;
        statement->day = statement->charged_day = statement->last_day;
        begin_payments(statement);
        return true;
    case READING:
        return may_read(sources, call, statement) && read_work(sources->books, call, statement);
    case SUMMING:
        return !statement->is_sum_paid || sum_payments(sources, call, statement);
    case GROUPING:
        work_list_clear(&statement->list);
        statement->effort += statement->count;
        if (strcmp(document_value(call, "by")->text, "group") == 0)
            statement->count = statement_group(statement->rows, statement->count);
        return true;
    case DIVIDING:
        statement->effort += statement->count;
        divide(statement);
        return true;
    case WRITING:
        break;
    }
    return false;
}

static void clear_statement(void *state)
{
    struct statement *statement = state;
    work_list_clear(&statement->list);
    buffer_clear(&statement->text);
    free(statement->rows);
}

// nullptr if the call has failed, or needs another attempt before the rows can be written.
static struct statement *make_statement(const struct document_sources *sources,
                                        struct document_call *call)
{
    struct statement *statement = document_state(call, sizeof(*statement), clear_statement);
    statement->effort = 0;
    while (statement->effort < ROWS_AT_ONCE && run_stage(sources, call, statement))
        statement->stage++;
    return call->status == 200 && document_stepped(call, statement->effort < ROWS_AT_ONCE)
               ? statement
               : nullptr;
}

#define AMOUNT_SIZE 32

static void write_amount(int64_t units, int decimals, char out[AMOUNT_SIZE])
{
    char digits[AMOUNT_SIZE];
    int64_t value = units < 0 ? -units : units;
    int size = snprintf(digits, sizeof(digits), "%0*" PRId64, decimals + 1, value);
    snprintf(out, AMOUNT_SIZE, "%s%.*s%s%s", units < 0 ? "-" : "", size - decimals, digits,
             decimals > 0 ? "." : "", digits + size - decimals);
}

struct portion_row {
    const char *name;
    double shares, part;
    char amount[AMOUNT_SIZE];
};

static const struct column portion_columns[] = {
    COLUMN("name", portion_row, name, TEXT, nullptr, .head = "worker", .csv_head = "worker"),
    COLUMN("shares", portion_row, shares, ESTIMATE,
           "Accepted work in the period, in shares of difficulty 1.", .has_min = true,
           .unit = UNIT_LARGE, .head = "shares", .csv_head = "shares"),
    COLUMN("part", portion_row, part, ESTIMATE, "Part of the work that the method counts.",
           .unit = UNIT_PART, .head = "part", .csv_head = "percent"),
    COLUMN("amount", portion_row, amount, TEXT, "Its part of the sum.", .unit = UNIT_AMOUNT,
           .head = "amount", .csv_head = "amount"),
};
static const struct schema portion_schema = SCHEMA(portion_row, portion_columns);

#define SCOPE_SIZE 500

static bool is_incomplete(const struct statement *statement)
{
    return statement->coverage.lacks_work || statement->lacks_payments;
}

static void write_scope(const struct document_sources *sources, const struct document_call *call,
                        const struct statement *statement, char out[SCOPE_SIZE])
{
    static const char warning[] =
        " The share-chain credits more work to the address in this period, so it has also mined at "
        "other nodes, or records are missing here. Add that work before you divide a sum.";
    static const char gap[] = " The records of payments have a gap in or just after this period, "
                              "so the sum may be too low.";
    char node[DOCUMENT_THIS_NODE_SIZE];
    document_this_node(sources, call, node);
    snprintf(out, SCOPE_SIZE, "This statement covers only %s.%s%s", node,
             statement->coverage.lacks_work ? warning : "", statement->lacks_payments ? gap : "");
}

struct statement_page {
    char node[CONFIG_NODE_NAME_SIZE], scope[SCOPE_SIZE];
    struct statement statement;
    char since[CALENDAR_TEXT_SIZE], until[CALENDAR_TEXT_SIZE];
    const char *method, *explanation;
    char sum[AMOUNT_SIZE], remainder[AMOUNT_SIZE];
    bool is_incomplete;
};

// False after the last row of this attempt.
static bool next_portion(struct statement *statement, struct portion_row *row)
{
    if (statement->written == statement->count || statement->effort++ >= ROWS_AT_ONCE)
        return false;
    const struct statement_row *worker = &statement->rows[statement->written++];
    *row = (struct portion_row){
        .name = worker->name,
        .shares = worker->shares,
        .part = statement->counted > 0 ? worker->counted / statement->counted : 0};
    write_amount(worker->amount, statement->decimals, row->amount);
    return true;
}

// True after the last row.
static bool write_portions(struct statement *statement)
{
    struct json_writer writer = {&statement->text, .needs_comma = statement->written > 0};
    for (struct portion_row row; next_portion(statement, &row);) {
        struct sink sink = sink_make(&sink_json, &writer, &portion_schema, nullptr);
        json_begin_object(&writer, nullptr);
        SINK_PUT(&sink, &row);
        json_end_object(&writer);
    }
    return statement->written == statement->count;
}

static void put_portions(struct sink *sink, const void *parent)
{
    const struct statement_page *page = parent;
    sink_put_json(sink, &page->statement.text);
}

static const struct column statement_columns[] = {
    INLINE(statement_page, statement.script, document_payee_schema),
    COLUMN("since", statement_page, since, TEXT, "First day, such as 2026-12-01."),
    COLUMN("until", statement_page, until, TEXT, "Last day."),
    COLUMN("method", statement_page, method, TEXT, nullptr, .words = "proportional pplns fixed"),
    COLUMN("explanation", statement_page, explanation, TEXT,
           "What the method means, in one sentence."),
    COLUMN("sum", statement_page, sum, TEXT, "Sum to divide, with the requested decimals."),
    COLUMN("rest", statement_page, remainder, TEXT,
           "What no worker gets; the amounts and the rest add up to the sum exactly."),
    COLUMN_NODE(statement_page, node),
    COLUMN("is_incomplete", statement_page, is_incomplete, BOOL,
           "True if the share-chain shows that the address has also mined elsewhere in the period, "
           "or if the sum is \"paid\" and the records of payments have a gap in or just after it."),
    COLUMN("scope", statement_page, scope, TEXT,
           "What the statement covers, with a warning if it is incomplete."),
    LIST("workers", put_portions, portion_schema, "Workers or groups by name."),
};
static const struct schema statement_schema =
    SCHEMA(statement_page, statement_columns, .name = "Statement");

static void put_statement(const struct document_sources *sources, struct document_call *call,
                          struct sink *sink)
{
    struct statement *statement = make_statement(sources, call);
    if (statement == nullptr || !document_stepped(call, write_portions(statement)))
        return;
    struct statement_page page = {.statement = *statement,
                                  .method = document_value(call, "method")->text,
                                  .is_incomplete = is_incomplete(statement)};
    calendar_write_day(statement->first_day, CALENDAR_DAY, page.since);
    calendar_write_day(statement->last_day, CALENDAR_DAY, page.until);
    page.explanation = statement_explain(statement->method);
    write_amount(statement->sum, statement->decimals, page.sum);
    write_amount(statement->remainder, statement->decimals, page.remainder);
    view_node_name(sources->view, document_is_private(call), page.node);
    write_scope(sources, call, statement, page.scope);
    SINK_PUT(sink, &page);
}

static const struct api_parameter statement_csv_parameters[] = {
    {PARAMETER_PAYEE},
    {PARAMETER_SINCE},
    {PARAMETER_UNTIL},
    {"method", API_WORD, .words = STATEMENT_METHODS, .meaning = "How the sum is divided."},
    {"sum", API_NAME, .min = 1, .max = 23,
     .meaning = "Sum to divide, such as 1234.50, in any currency. The word \"paid\" stands for "
                "the address's recorded payments of the period in the pool's own coin."},
    {"decimals", API_NUMBER, .max = 8, .number = 8,
     .meaning = "Decimals of the amounts: 8 for coins."},
    {"price", API_NAME, .min = 1, .max = 23,
     .meaning = "Price of a million shares of difficulty 1, for the method fixed."},
    {"last", API_NUMBER, .max = API_NUMBER_MAX,
     .meaning = "Number of shares of difficulty 1 that count, for the method pplns."},
    {"by", API_WORD, .words = "worker group",
     .meaning = "Rows: workers, or groups of workers whose names begin alike."},
    {PARAMETER_FORMAT}, // must be last: the document "statement" omits this parameter
};

const struct document statement_document = {
    .route = {.name = "statement",
              .path = "addresses/{address}/statement",
              .summary =
                  "The work of each worker of an address in a period, and its part of a sum.",
              .doc = "For sites that mine for several owners under one address. Days are those of "
                     "UTC and are kept for three years; without dates, the current month counts.",
              .parameters = statement_csv_parameters,
              .parameters_count =
                  sizeof(statement_csv_parameters) / sizeof(*statement_csv_parameters) - 1,
              .schema = &statement_schema},
    .life_ms = 5000,
    .has_private_part = true,
    .put = put_statement,
};

static void document_statement_csv(const struct document_sources *sources,
                                   struct document_call *call, struct buffer *out)
{
    struct statement *statement = make_statement(sources, call);
    if (statement == nullptr)
        return;
    struct csv csv = {&statement->text, &portion_schema,
                      .form = csv_form(document_value(call, "format")->text)};
    for (struct portion_row row; next_portion(statement, &row);)
        CSV_ADD(&csv, &row);
    if (!document_stepped(call, statement->written == statement->count))
        return;
    csv_begin(&csv, &portion_schema, out);
    write_bytes(out, statement->text.data, statement->text.size);
    out->failed |= statement->text.failed;
    if (is_incomplete(statement)) {
        char scope[SCOPE_SIZE];
        write_scope(sources, call, statement, scope);
        csv_add_note(&csv, scope);
        call->notes_count = 1;
    }
}

const struct document statement_csv_document = {
    .route = {.name = "statement_csv",
              .path = "addresses/{address}/statement.csv",
              .summary = "The same statement as a CSV file.",
              .doc = "Columns: worker, shares, percent, amount. The plain format has those of the "
                     "JSON document. In the others, an incomplete statement ends with a note.",
              API_PARAMETERS(statement_csv_parameters),
              .media_type = "text/csv"},
    .life_ms = 5000,
    .has_private_part = true,
    .write_csv = document_statement_csv,
};
