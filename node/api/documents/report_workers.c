// The documents "workers" and "worker": all workers of this node, those with a problem first, and
// one of them with its history.
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/api/documents/report_parts.h"

#define GROUPS_MAX 100
// The characters that end the name of a group: "hall1-07", "rack3.s19".
#define SEPARATORS "-_./:# "

// All members of a worker except its address.
static void write_worker(struct json_writer *writer, const struct worker_view *worker)
{
    json_write_text(writer, "name", worker->name);
    json_write_text(writer, "device", worker->device);
    json_write_text(writer, "team", worker->team[0] == '\0' ? NULL : worker->team);
    json_write_u64(writer, "solo_percent", worker->solo_percent);
    json_write_bool(writer, "is_online", worker->connections > 0);
    json_write_bool(writer, "is_silent", worker->state == WORKER_SILENT);
    json_write_bool(writer, "is_away", worker->state == WORKER_AWAY);
    json_write_text(writer, "state", worker_state_text(worker->state));
    json_write_i64(writer, "state_since", wall_seconds(worker->since));
    json_write_estimate(writer, "hashrate_usual",
                        worker->pace->usual > 0 ? worker->pace->usual : NAN);
    json_write_u64(writer, "connections", worker->connections);
    report_write_figures(writer, &worker->figures);
}

struct row_list {
    const struct report_sources *sources;
    struct now now;
    struct worker_line *lines; // by name
    size_t count;
};

// Keeps the workers whose names begin so. payout: NULL for all addresses.
static void collect(struct row_list *list, const struct script *payout, const char *prefix)
{
    const struct miner_book *book = list->sources->miner_book;
    size_t count = miner_book_list_workers(book, payout, list->now, NULL, 0);
    list->lines = memory_new(count, sizeof(*list->lines));
    miner_book_list_workers(book, payout, list->now, list->lines, count);
    for (size_t i = 0; i < count; i++) {
        if (strncmp(list->lines[i].name, prefix, strlen(prefix)) == 0)
            list->lines[list->count++] = list->lines[i];
    }
}

// The part of all names that cannot tell groups apart.
static size_t common_size(const struct row_list *list)
{
    size_t size = list->count == 0 ? 0 : strlen(list->lines[0].name);
    for (size_t i = 1; i < list->count; i++) {
        size_t same = 0;
        while (same < size && list->lines[i].name[same] == list->lines[0].name[same])
            same++;
        size = same;
    }
    while (size > 0 && strchr(SEPARATORS, list->lines[0].name[size - 1]) == NULL)
        size--;
    return size;
}

// The size of the group's name in the name of a worker; 0: it belongs to none.
static size_t group_size(const char *name, size_t common)
{
    size_t size = strlen(name) < common ? 0 : common + strcspn(name + common, SEPARATORS);
    return name[size] == '\0' ? 0 : size + 1;
}

static void write_group(struct json_writer *writer, const struct worker_line *lines, size_t size,
                        size_t count)
{
    struct worker_counts counts = {{0}};
    for (size_t i = 0; i < count; i++)
        counts.of[lines[i].state]++;
    json_begin_object(writer, NULL);
    json_write_text_sized(writer, "prefix", lines[0].name, size);
    json_write_u64(writer, "workers_count", count);
    report_write_counts(writer, &counts);
    json_end_object(writer);
}

static void write_groups(const struct row_list *list, struct json_writer *writer)
{
    size_t common = common_size(list), groups = 0;
    json_begin_array(writer, "groups");
    for (size_t i = 0; i < list->count && groups < GROUPS_MAX;) {
        const struct worker_line *lines = &list->lines[i];
        size_t size = group_size(lines[0].name, common), count = 1;
        while (size > 0 && i + count < list->count &&
               strncmp(lines[0].name, lines[count].name, size) == 0)
            count++;
        if (count > 1) {
            write_group(writer, lines, size, count);
            groups++;
        }
        i += count;
    }
    json_end_array(writer);
}

// Sets the states named in a list such as "away,low"; all for an empty one.
static bool read_states(struct report_call *call, bool wanted[WORKER_STATES_COUNT])
{
    const char *text = report_value(call, "state")->text;
    for (size_t i = 0; i < WORKER_STATES_COUNT; i++)
        wanted[i] = text[0] == '\0';
    for (const char *at = text; *at != '\0';) {
        size_t size = strcspn(at, ","), state = 0;
        while (state < WORKER_STATES_COUNT &&
               (strlen(worker_state_text((enum worker_state)state)) != size ||
                strncmp(worker_state_text((enum worker_state)state), at, size) != 0))
            state++;
        if (state == WORKER_STATES_COUNT) {
            report_fail(call, 400, "state",
                        "\"state\" is \"%.60s\", but must be a list of these words, separated by "
                        "commas: away, silent, low, mining, inactive",
                        text);
            return false;
        }
        wanted[state] = true;
        at += size + (at[size] == ',' ? 1 : 0);
    }
    return true;
}

// A chosen worker. Equal keys: by name.
struct pick {
    double key;
    const struct worker_line *line;
};

static int compare_picks(const void *a, const void *b)
{
    const struct pick *left = a, *right = b;
    if (left->key < right->key || left->key > right->key)
        return left->key < right->key ? -1 : 1;
    return left->line < right->line ? -1 : left->line > right->line;
}

// Workers with a problem first, and among them the latest one; the others by name.
static double state_key(const struct worker_line *line)
{
    const double span_ms = 1e14; // longer than any time since 1970
    double since_ms = line->state == WORKER_MINING ? 0 : (double)line->since.ms;
    return (double)line->state * span_ms - since_ms;
}

static double make_key(const struct row_list *list, const struct worker_line *line,
                       const char *order)
{
    struct worker_view view;
    if (strcmp(order, "name") == 0)
        return 0;
    if (strcmp(order, "state") == 0)
        return state_key(line);
    miner_book_view_worker(list->sources->miner_book, line->worker, list->now, &view);
    if (strcmp(order, "share") == 0)
        return (double)view.figures.share_at.ms;
    // The ten-minute average outlasts a connection.
    return view.connections > 0 ? -view.figures.hashrates[RATE_10M] : 0;
}

struct worker_choice {
    bool states[WORKER_STATES_COUNT];
    const char *text;  // in the name or device
    const char *order; // the parameter "sort"
};

// Chooses and sorts. Returns the number of picks.
static size_t pick(const struct row_list *list, const struct worker_choice *choice,
                   struct pick *picks)
{
    size_t count = 0;
    bool is_sorted = true;
    for (size_t i = 0; i < list->count; i++) {
        const struct worker_line *line = &list->lines[i];
        if (!choice->states[line->state] ||
            (choice->text[0] != '\0' && strcasestr(line->name, choice->text) == NULL &&
             strcasestr(line->device, choice->text) == NULL))
            continue;
        picks[count] = (struct pick){make_key(list, line, choice->order), line};
        is_sorted = is_sorted && (count == 0 || picks[count - 1].key <= picks[count].key);
        count++;
    }
    if (!is_sorted)
        qsort(picks, count, sizeof(*picks), compare_picks);
    return count;
}

static void write_page(const struct row_list *list, const struct pick *picks, size_t count,
                       const struct report_call *call, struct json_writer *writer)
{
    struct report_page page = report_page(call, count);
    json_write_u64(writer, "total", count);
    json_begin_array(writer, "workers");
    for (size_t i = page.begin; i < page.end; i++) {
        const struct worker_line *line = picks[i].line;
        struct worker_view view;
        miner_book_view_worker(list->sources->miner_book, line->worker, list->now, &view);
        json_begin_object(writer, NULL);
        report_write_payee(writer, list->sources, line->payout);
        write_worker(writer, &view);
        json_end_object(writer);
    }
    json_end_array(writer);
    report_write_next(writer, page.end < count, page.end);
}

static void report_workers(const struct report_sources *sources, struct report_call *call,
                           struct json_writer *writer)
{
    struct row_list list = {.sources = sources, .now = net_loop_now(sources->loop)};
    struct worker_choice choice = {.text = report_value(call, "search")->text,
                                   .order = report_value(call, "sort")->text};
    bool has_address = report_value(call, "address")->is_given;
    struct worker_counts counts = {{0}};
    struct script payout;
    if (!read_states(call, choice.states) ||
        (has_address && !report_script(sources, call, "address", &payout)))
        return;
    collect(&list, has_address ? &payout : NULL, report_value(call, "prefix")->text);
    struct pick *picks = memory_new(list.count, sizeof(*picks));
    for (size_t i = 0; i < list.count; i++)
        counts.of[list.lines[i].state]++;
    json_write_u64(writer, "workers_count", list.count);
    report_write_counts(writer, &counts);
    write_groups(&list, writer);
    write_page(&list, picks, pick(&list, &choice, picks), call, writer);
    free(picks);
    free(list.lines);
}

static const struct api_parameter workers_parameters[] = {
    {PARAMETER_ADDRESS("Only workers of this address.")},
    {"state", API_NAME, .min = 1, .max = 64,
     .meaning = "Only workers in these states, separated by commas, such as \"away,low\"."},
    {"search", API_NAME, .min = 1, .max = 64,
     .meaning = "Only workers whose name or device contains this text."},
    {"prefix", API_NAME, .min = 1, .max = 64,
     .meaning = "Only workers whose name begins with this text."},
    {"sort", API_WORD, .words = "state name hashrate share",
     .meaning = "Order: problems first, by name, highest hashrate first, or longest without a "
                "share first."},
    {PARAMETER_LIMIT(500, 50)},
    {PARAMETER_SKIPPED},
};

const struct report_document report_workers_document = {
    .route = {.name = "workers",
              .path = "workers",
              .summary = "Workers of this node, those with a problem first.",
              .doc = "Totals and groups cover the chosen address and prefix; the other parameters "
                     "only choose rows.",
              API_PARAMETERS(workers_parameters)},
    .life_ms = 1000,
    .write = report_workers,
};

void report_write_own_workers(const struct report_sources *sources, const struct script *payout,
                              size_t limit, struct json_writer *writer)
{
    struct row_list list = {.sources = sources, .now = net_loop_now(sources->loop)};
    struct worker_choice choice = {
        .states = {true, true, true, true, true}, .text = "", .order = "state"};
    collect(&list, payout, "");
    struct pick *picks = memory_new(list.count, sizeof(*picks));
    size_t count = pick(&list, &choice, picks);
    json_begin_array(writer, "workers");
    for (size_t i = 0; i < count && i < limit; i++) {
        struct worker_view view;
        miner_book_view_worker(sources->miner_book, picks[i].line->worker, list.now, &view);
        json_begin_object(writer, NULL);
        write_worker(writer, &view);
        json_end_object(writer);
    }
    json_end_array(writer);
    free(picks);
    free(list.lines);
}

static void report_worker(const struct report_sources *sources, struct report_call *call,
                          struct json_writer *writer)
{
    const char *name = report_value(call, "name")->text;
    struct script payout;
    struct worker_view view;
    if (!report_script(sources, call, "address", &payout))
        return;
    report_write_payee(writer, sources, &payout);
    if (!miner_book_find_worker(sources->miner_book, &payout, name, net_loop_now(sources->loop),
                                &view)) {
        report_fail(call, 404, "name",
                    "No worker \"%.63s\" of this address has mined here in the last 30 days.",
                    name);
        return;
    }
    json_begin_object(writer, "worker");
    write_worker(writer, &view);
    json_end_object(writer);
    report_write_history(sources, &payout, name, writer);
}

static const struct api_parameter worker_parameters[] = {
    {PARAMETER_PAYEE},
    {"name", API_NAME, .min = 1, .max = 63,
     .meaning = "Name of the worker; without it, the one without a name."},
};

const struct report_document report_worker_document = {
    .route = {.name = "worker",
              .path = "workers/{address}",
              .summary = "One worker with its history.",
              API_PARAMETERS(worker_parameters),
              .problems = {404}},
    .life_ms = 1000,
    .write = report_worker,
};
