// The document "work": the work of all workers by day, in pages. `shoal work` joins them into a
// file.
//
// A page continues after the key of the last row, and not after a number of rows, so that workers
// that appear meanwhile make no row repeat or disappear.
#include <stdlib.h>
#include <string.h>
#include "node/api/documents/parts.h"
#include "node/base/encoding/hex.h"
#include "node/base/memory.h"
#include "node/base/text/calendar.h"
#include "node/books/miners/work_restored.h"
#include "node/view/node/node.h"

#define ROWS_MAX  5000
#define LISTS_MAX 100 // days of addresses on a page; each takes two reads of the store

#define CURSOR_SIZE_MAX  (4 + 1 + SCRIPT_SIZE_MAX + LIMIT_WORKER_NAME)
#define CURSOR_TEXT_SIZE (2 * CURSOR_SIZE_MAX + 1)
static_assert(CURSOR_TEXT_SIZE <= API_TEXT_SIZE, "a cursor fits into a parameter");

// The last row that a client has. Before the first row of a day, the script is empty.
struct work_cursor {
    struct work_key key;
    char worker[LIMIT_WORKER_NAME + 1];
};

static void write_cursor(const struct work_cursor *cursor, char out[CURSOR_TEXT_SIZE])
{
    struct buffer fields = BUFFER_ON_STACK(CURSOR_SIZE_MAX);
    write_u32_be(&fields, (uint32_t)cursor->key.day);
    write_u8(&fields, cursor->key.payout.size);
    write_bytes(&fields, cursor->key.payout.bytes, cursor->key.payout.size);
    write_text(&fields, cursor->worker);
    hex_encode(fields.data, fields.size, out);
}

static bool read_cursor(const char *text, struct work_cursor *cursor)
{
    uint8_t bytes[CURSOR_SIZE_MAX], script[UINT8_MAX];
    size_t size = strlen(text) / 2;
    if (size > sizeof(bytes) || !hex_decode(text, strlen(text), bytes, size))
        return false;
    struct reader reader = reader_init(bytes, size);
    *cursor = (struct work_cursor){.key.day = read_u32_be(&reader)};
    size_t script_size = read_u8(&reader);
    read_bytes(&reader, script, script_size);
    if (reader.left <= LIMIT_WORKER_NAME)
        read_bytes(&reader, cursor->worker, reader.left);
    return reader_is_done(&reader) && script_from_bytes(&cursor->key.payout, script, script_size);
}

struct work_row {
    char day[CALENDAR_TEXT_SIZE], address[ADDRESS_SIZE_MAX];
    struct worker_work work;
};

static const struct column work_columns[] = {
    COLUMN("day", work_row, day, TEXT, "Day of UTC, such as 2026-12-31.", .unit = UNIT_DAY,
           .csv_head = "day (UTC)"),
    COLUMN("address", work_row, address, TEXT, "Payout address.", .csv_head = "address"),
    COLUMN("worker", work_row, work.name, TEXT, "Worker name; empty if the miner has none.",
           .csv_head = "worker"),
    COLUMN("shares", work_row, work.shares, NUMBER, "Accepted work, in shares of difficulty 1.",
           .has_min = true, .unit = UNIT_LARGE, .csv_head = "shares"),
};
static const struct schema work_schema = SCHEMA(work_row, work_columns);

struct work_page {
    char node[CONFIG_NODE_NAME_SIZE];
    struct work_cursor cursor;
    int64_t end_day;
    bool is_of_restore;
    struct work_row *rows;
    size_t count, capacity;
    char next[CURSOR_TEXT_SIZE]; // "" on the last page
};

// Adds the workers of the key's day and address whose names follow `after`, until the page is full.
// False if the read must wait for the disk.
[[nodiscard]] static bool add_rows(const struct document_sources *sources,
                                   const struct work_key *key, const char *after,
                                   struct work_list *list, struct work_page *page)
{
    const struct work_part part = {after, ROWS_MAX - page->count};
    struct work_row row = {.address = ""};
    enum found found =
        page->is_of_restore
            ? work_restored_read(sources->store, key, part, list)
            : work_days_read_part(sources->books->work_days, &key->payout, key->day, part, list);
    if (found == FOUND_LATER)
        return false;
    calendar_write_day(key->day, CALENDAR_DAY, row.day);
    address_encode(sources->pool->chain, &key->payout, row.address);
    page->cursor.key = *key;
    for (size_t i = 0; i < list->count; i++) {
        row.work = list->items[i];
        MEMORY_APPEND(page->rows, page->count, page->capacity, row);
        memcpy(page->cursor.worker, row.work.name, sizeof(page->cursor.worker));
    }
    return true;
}

// FOUND_YES: the page is full. FOUND_NO: it is the last one.
static enum found read_rows(const struct document_sources *sources, struct work_list *list,
                            struct work_page *page)
{
    struct work_key key = page->cursor.key;
    if (key.payout.size > 0 && !add_rows(sources, &key, page->cursor.worker, list, page))
        return FOUND_LATER;
    for (size_t i = 0; i < LISTS_MAX && page->count < ROWS_MAX; i++) {
        enum found found = page->is_of_restore ? work_restored_next(sources->store, &key)
                                               : work_days_next(sources->books->work_days, &key);
        if (found != FOUND_YES)
            return found;
        if (key.day >= page->end_day)
            return FOUND_NO;
        if (!add_rows(sources, &key, nullptr, list, page))
            return FOUND_LATER;
    }
    return FOUND_YES;
}

static void put_rows(struct sink *sink, const void *parent)
{
    const struct work_page *page = parent;
    SINK_PUT_ARRAY(sink, page->rows, page->count);
}

static const struct column page_columns[] = {
    COLUMN_NODE(work_page, node),
    LIST("work", put_rows, work_schema, "Ordered by day, script and worker name."),
    COLUMN("next", work_page, next, TEXT, "`after` of the next page; null: this is the last one.",
           .null = IF_ZERO),
};
static const struct schema page_schema = SCHEMA(work_page, page_columns, .name = "Work");

static void put_work(const struct document_sources *sources, struct document_call *call,
                     struct sink *sink)
{
    const struct api_value *after = document_value(call, "after");
    struct work_page page = {.is_of_restore =
                                 strcmp(document_value(call, "at")->text, "restore") == 0};
    struct work_list list = {};
    int64_t first_day;
    if (!document_days(call, &first_day, &page.end_day))
        return;
    view_node_name(sources->view, document_is_private(call), page.node);
    page.cursor.key.day = first_day > 0 ? first_day : 0;
    if (after->is_given && !read_cursor(after->text, &page.cursor)) {
        document_fail(call, 400, "after", "\"after\" must be \"next\" of the previous page");
        return;
    }
    enum found found = read_rows(sources, &list, &page);
    if (found != FOUND_NO)
        write_cursor(&page.cursor, page.next);
    // Wait for the disk only if the page is empty. Otherwise send it as it is, because each new
    // attempt would read all its rows again.
    if (page.count == 0)
        document_found(call, found);
    if (call->status == 200)
        SINK_PUT(sink, &page);
    work_list_clear(&list);
    free(page.rows);
}

static const struct api_parameter work_parameters[] = {
    {PARAMETER_SINCE},
    {PARAMETER_UNTIL},
    {"at", API_WORD, .words = "now restore",
     .meaning =
         "restore: the newest three days of the backup from which the node was last restored."},
    {"after", API_NAME, .min = 1, .max = CURSOR_TEXT_SIZE - 1,
     .meaning = "`next` of the previous page. Repeat the other parameters."},
};

const struct document work_document = {
    .route = {.name = "work",
              .path = "work",
              .role = API_VIEWER,
              .summary = "The work of each worker of this node on each day.",
              .doc = "Days are kept for three years, and today's work still grows. A page has at "
                     "most 5000 rows; the last one can be empty.",
              API_PARAMETERS(work_parameters),
              .schema = &page_schema},
    .life_ms = 1000,
    .put = put_work,
};
