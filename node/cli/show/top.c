#include "node/cli/show/top.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/cli/show/parts.h"
#include "node/cli/show/top_parts.h"
#include "node/base/text/text.h"
#include "node/base/text/units.h"

#define ROWS_MAX       400
#define COLUMNS_MAX    500
#define FRAME_MAX      (8u << 20)
#define DOCUMENT_MAX   (32u << 20)
#define TOKENS_MAX     4000000
#define MINER_ROWS_MIN 3 // an empty line, the headings and one miner

static const char *const document_names[DOCUMENTS_COUNT] = {
    [STATUS] = "status", [MINERS] = "miners",   [PEERS] = "peers",
    [BLOCKS] = "blocks", [PAYOUTS] = "payouts", [WORKERS] = "workers",
};

const struct view_row top_views[VIEWS_COUNT] = {
    [VIEW_OVERVIEW] = {"Overview", 'o', {STATUS, MINERS}, 2, 5},
    [VIEW_MINERS] = {"Miners", 'm', {STATUS, MINERS}, 2, 5},
    [VIEW_PEERS] = {"Peers", 'p', {STATUS, PEERS}, 2, 6},
    [VIEW_BLOCKS] = {"Blocks", 'b', {STATUS, BLOCKS}, 2, UNSORTED},
    [VIEW_PAYOUTS] = {"Payouts", 'y', {STATUS, PAYOUTS}, 2, 1},
    [VIEW_WORKERS] = {"Workers", 'w', {STATUS, WORKERS}, 2, UNSORTED},
    [VIEW_KEYS] = {"Keys", 'h', {STATUS}, 1, UNSORTED},
};

struct top *top_new(bool has_colours)
{
    struct top *top = memory_new(1, sizeof(*top));
    top->has_colours = has_colours;
    for (size_t i = 0; i < VIEWS_COUNT; i++)
        top->sorts[i] = top_views[i].sort;
    for (size_t i = 0; i < DOCUMENTS_COUNT; i++)
        top->texts[i] = buffer_init(DOCUMENT_MAX);
    for (size_t i = 0; i < 2; i++)
        top->frames[i] = buffer_init(FRAME_MAX);
    top_resize(top, 80, 24);
    return top;
}

void top_free(struct top *top)
{
    if (top == nullptr)
        return;
    for (size_t i = 0; i < DOCUMENTS_COUNT; i++) {
        json_free(top->documents[i]);
        buffer_clear(&top->texts[i]);
    }
    for (size_t i = 0; i < 2; i++)
        buffer_clear(&top->frames[i]);
    free(top);
}

void top_resize(struct top *top, size_t columns, size_t rows)
{
    top->columns = columns < COLUMNS_MAX ? columns : COLUMNS_MAX;
    top->rows = rows < ROWS_MAX ? rows : ROWS_MAX;
    top->is_blank = true;
}

const char *top_wants(const struct top *top, size_t i)
{
    const struct view_row *view = &top_views[top->view];
    return i < view->documents_count ? document_names[view->documents[i]] : nullptr;
}

static struct json_value root_of(const struct top *top, enum top_document document)
{
    struct json_value none = {};
    return top->documents[document] == nullptr ? none : json_root(top->documents[document]);
}

static void remember_rate(struct top *top)
{
    struct json_value stratum = json_get(root_of(top, STATUS), "stratum");
    if (top->rates_count == RATES_MAX) {
        memmove(top->rates, top->rates + 1, (RATES_MAX - 1) * sizeof(*top->rates));
        top->rates_count--;
    }
    top->rates[top->rates_count] = show_get_double(stratum, "hashrate_1m");
    top->rates_count++;
}

void top_set_document(struct top *top, const char *name, const void *text, size_t size)
{
    size_t i = 0;
    while (i < DOCUMENTS_COUNT && strcmp(document_names[i], name) != 0)
        i++;
    if (i == DOCUMENTS_COUNT)
        return;
    json_free(top->documents[i]);
    buffer_reset(&top->texts[i]);
    write_bytes(&top->texts[i], text, size);
    top->documents[i] = top->texts[i].failed ? nullptr
                                             : json_parse((const char *)top->texts[i].data,
                                                          top->texts[i].size, TOKENS_MAX);
    error_clear(&top->problem);
    if (i == STATUS)
        remember_rate(top);
}

void top_set_problem(struct top *top, const char *problem)
{
    error_set(&top->problem, "%s", problem);
}

// Blocks and payouts have a second list, that of the auxiliary chain.
static bool has_aux_list(const struct top *top)
{
    return (top->view == VIEW_BLOCKS || top->view == VIEW_PAYOUTS) &&
           json_is_object(json_get(root_of(top, top_views[top->view].documents[1]), "aux"));
}

static struct json_value next_block_of(const struct top *top, bool is_aux)
{
    struct json_value payouts = root_of(top, PAYOUTS);
    return json_get(is_aux ? json_get(payouts, "aux") : payouts, "next_block");
}

struct text_table *top_table(const struct top *top, bool is_aux)
{
    struct show_coins coins = show_coins(root_of(top, STATUS));
    const char *coin = is_aux ? coins.aux : coins.own;
    switch (top->view) {
    case VIEW_OVERVIEW:
    case VIEW_MINERS:
        return show_miners_table(root_of(top, MINERS), coins.own);
    case VIEW_PEERS:
        return show_peers_table(root_of(top, PEERS));
    case VIEW_BLOCKS:
        return show_blocks_table(root_of(top, BLOCKS), is_aux, coin);
    case VIEW_PAYOUTS:
        return show_outputs_table(next_block_of(top, is_aux), coin);
    case VIEW_WORKERS:
        return show_workers_table(root_of(top, WORKERS));
    case VIEW_KEYS:
        return nullptr;
    }
    abort();
}

struct drawing {
    struct top *top;
    struct buffer *frame;
    size_t rows_left; // still free on the screen, without the footer
};

static void add_text(struct drawing *drawing, const char *text, size_t size)
{
    if (drawing->rows_left == 0)
        return;
    write_bytes(drawing->frame, text, size);
    write_u8(drawing->frame, '\0');
    drawing->rows_left--;
}

// A line over the whole width. style: parameters of the SGR sequence.
static void add_bar(struct drawing *drawing, const char *style, const char *text)
{
    struct buffer safe = buffer_init(16384);
    struct buffer line = buffer_init(16384);
    text_write_safe(&safe, text);
    write_u8(&safe, '\0');
    write_format(&line, "\x1b[%sm", style);
    if (!safe.failed)
        text_write_column(&line, (const char *)safe.data, drawing->top->columns);
    write_text(&line, "\x1b[m");
    if (!line.failed)
        add_text(drawing, (const char *)line.data, line.size);
    buffer_clear(&safe);
    buffer_clear(&line);
}

// The lines of a text from line `first` on.
static void add_lines(struct drawing *drawing, const struct buffer *text, size_t first)
{
    if (text->failed || text->size == 0)
        return;
    const char *at = (const char *)text->data, *end = at + text->size;
    for (size_t i = 0; at < end; i++) {
        const char *newline = memchr(at, '\n', (size_t)(end - at));
        size_t size = newline == nullptr ? (size_t)(end - at) : (size_t)(newline - at);
        if (i >= first)
            add_text(drawing, at, size);
        at += size + 1;
    }
}

static void add_title(struct drawing *drawing)
{
    const struct top *top = drawing->top;
    struct json_value status = root_of(top, STATUS), pool = json_get(status, "pool");
    int64_t now = show_get_number(status, "now");
    char title[768] = " shoal top", tabs[256] = "";
    if (json_is_object(status))
        snprintf(title, sizeof(title), " %s on %s   %02d:%02d:%02d UTC%s",
                 show_get_text(pool, "name").value, show_get_text(pool, "chain").value,
                 (int)(now / 3600 % 24), (int)(now / 60 % 60), (int)(now % 60),
                 error_is_set(&top->problem) ? " (old)" : "");
    add_bar(drawing, "7", title);
    for (size_t i = 0; i < VIEWS_COUNT; i++) {
        size_t used = strlen(tabs);
        bool is_here = i == top->view;
        snprintf(tabs + used, sizeof(tabs) - used, "%s%zu %s%s ", is_here ? "[" : " ", i + 1,
                 top_views[i].name, is_here ? "]" : " ");
    }
    add_bar(drawing, "1", tabs);
}

// A chart of the hashrate, one line high.
static void add_rates(struct drawing *drawing)
{
    static const char *const bars[] = {"▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"};
    const struct top *top = drawing->top;
    char rate[UNITS_TEXT_SIZE];
    double most = 0;
    size_t room = top->columns > 40 ? top->columns - 40 : 0;
    size_t first = top->rates_count > room ? top->rates_count - room : 0;
    for (size_t i = first; i < top->rates_count; i++)
        most = top->rates[i] > most ? top->rates[i] : most;
    if (most <= 0)
        return;
    struct buffer line = buffer_init(4096);
    write_text(&line, "hashrate     ");
    for (size_t i = first; i < top->rates_count; i++) {
        int height = top->rates[i] <= 0 ? 0 : (int)(7 * top->rates[i] / most);
        write_text(&line, bars[height]);
    }
    units_hashrate(top->rates[top->rates_count - 1], rate);
    write_format(&line, " %s", rate);
    if (!line.failed)
        add_text(drawing, (const char *)line.data, line.size);
    buffer_clear(&line);
}

static void add_overview(struct drawing *drawing)
{
    struct buffer text;
    struct show_out out = {
        .text = &text, .width = drawing->top->columns, .has_colours = drawing->top->has_colours};
    text = buffer_init(FRAME_MAX);
    if (json_is_object(root_of(drawing->top, STATUS)) && !error_is_set(&drawing->top->problem))
        show_verdict(root_of(drawing->top, STATUS), &out); // a stale verdict could hide a problem
    add_lines(drawing, &text, 0);
    buffer_reset(&text);
    // The details are cut to leave room for the first rows of the miners' table. The verdict is
    // not.
    size_t reserved = drawing->rows_left < MINER_ROWS_MIN ? 0 : MINER_ROWS_MIN;
    drawing->rows_left -= reserved;
    add_rates(drawing);
    if (json_is_object(root_of(drawing->top, STATUS)))
        show_document("overview", root_of(drawing->top, STATUS), &out);
    add_lines(drawing, &text, 0);
    drawing->rows_left += reserved;
    buffer_clear(&text);
}

static void add_keys(struct drawing *drawing)
{
    static const char text[] =
        "1..7, o m p b y w h choose a view; Tab, right: next view; left: previous view\n"
        "up, down, j, k      scroll the list; also Page Up, Page Down, Home, End\n"
        "< >                 sort by the column to the left or right (marked with *)\n"
        "r                   reverse the order\n"
        "Ctrl-L              redraw the screen\n"
        "Ctrl-Z              suspend; \"fg\" in the shell resumes\n"
        "q, Ctrl-C           quit\n";
    struct buffer lines = buffer_init(sizeof(text));
    write_text(&lines, text);
    add_lines(drawing, &lines, 0);
    buffer_clear(&lines);
}

static const char *empty_text(const struct top *top, bool is_aux)
{
    static const char *const texts[VIEWS_COUNT] = {
        [VIEW_OVERVIEW] = "No miner is connected.\n",
        [VIEW_MINERS] = "No miner is connected.\n",
        [VIEW_PEERS] = "No node is connected.\n",
        [VIEW_BLOCKS] = "No blocks found yet.\n",
        [VIEW_PAYOUTS] = "No work yet; the overview shows the reason.\n",
        [VIEW_WORKERS] = "No worker has mined here yet.\n",
        [VIEW_KEYS] = ""};
    if (top->view == VIEW_PAYOUTS && json_is_object(next_block_of(top, is_aux)))
        return "The next block pays only the miner that finds it.\n";
    return texts[top->view];
}

// A list in the remaining rows. Frees the table.
static void add_table(struct drawing *drawing, struct text_table *table, const char *empty)
{
    struct top *top = drawing->top;
    if (drawing->rows_left == 0) {
        text_table_free(table);
        return;
    }
    struct text_table_look look = {top->columns, top->has_colours, empty};
    size_t rows = text_table_rows(table), shown = drawing->rows_left - 1;
    size_t most = rows > shown ? rows - shown : 0, sort = top->sorts[top->view];
    if (top->scroll_most < most)
        top->scroll_most = most;
    if (sort < text_table_columns(table)) // some columns exist only with rows
        text_table_sort(table, sort, top->is_reversed[top->view]);
    struct buffer text = buffer_init(FRAME_MAX);
    text_table_write(table, &look, &text);
    const char *newline = text.size == 0 ? nullptr : memchr(text.data, '\n', text.size);
    if (newline != nullptr) // the headings do not scroll
        add_text(drawing, (const char *)text.data, (size_t)(newline - (const char *)text.data));
    add_lines(drawing, &text, 1 + (top->scroll < most ? top->scroll : most));
    buffer_clear(&text);
    text_table_free(table);
}

// The lists of both coins. Each has half of the screen, and the rows that the other does not need.
static void add_both_lists(struct drawing *drawing)
{
    struct top *top = drawing->top;
    struct text_table *aux = top_table(top, true);
    size_t room = drawing->rows_left > 0 ? drawing->rows_left - 1 : 0;
    size_t aux_room = 1 + text_table_rows(aux);
    if (aux_room > room / 2)
        aux_room = room / 2;
    struct drawing own = {top, drawing->frame, room - aux_room};
    char none[64], heading[64];
    snprintf(none, sizeof(none), "No %s blocks yet.\n", show_coins(root_of(top, STATUS)).own);
    add_table(&own, top_table(top, false),
              top->view == VIEW_BLOCKS ? none : empty_text(top, false));
    drawing->rows_left -= room - aux_room - own.rows_left;
    snprintf(heading, sizeof(heading), "%s:", show_coins(root_of(top, STATUS)).aux_name);
    add_text(drawing, heading, strlen(heading));
    add_table(drawing, aux, empty_text(top, true));
}

static void add_list(struct drawing *drawing)
{
    struct top *top = drawing->top;
    if (has_aux_list(top))
        add_both_lists(drawing);
    else
        add_table(drawing, top_table(top, false), empty_text(top, false));
    if (top->scroll > top->scroll_most)
        top->scroll = top->scroll_most;
}

static void add_body(struct drawing *drawing)
{
    struct top *top = drawing->top;
    if (top->view == VIEW_KEYS) {
        add_keys(drawing);
        return;
    }
    if (top->view == VIEW_OVERVIEW) {
        add_overview(drawing);
        add_text(drawing, "", 0);
    }
    if (json_is_object(root_of(top, top_views[top->view].documents[1])))
        add_list(drawing);
}

static void add_footer(struct drawing *drawing)
{
    const struct top *top = drawing->top;
    char text[256];
    while (drawing->rows_left > 0)
        add_text(drawing, "", 0);
    drawing->rows_left = 1;
    snprintf(text, sizeof(text), " q quit   h keys   < > r sort%s%s",
             top->scroll_most > 0 ? "   up down more" : "", top->scroll > 0 ? " (scrolled)" : "");
    add_bar(drawing, "7", text);
}

// Wrapped over several lines if necessary, because its end says what to do.
static void add_problem(struct drawing *drawing)
{
    const struct top *top = drawing->top;
    struct buffer safe = buffer_init(4 * ERROR_TEXT_SIZE);
    struct buffer lines = buffer_init(8 * ERROR_TEXT_SIZE);
    text_write_safe(&safe, top->problem.text);
    write_u8(&safe, '\0');
    if (!safe.failed)
        text_wrap(&lines, (const char *)safe.data, 0, top->columns);
    write_u8(&lines, '\0');
    char *remainder = lines.failed ? nullptr : (char *)lines.data;
    for (char *end; remainder != nullptr && (end = strchr(remainder, '\n')) != nullptr;
         remainder = end + 1) {
        *end = '\0';
        add_bar(drawing, top->has_colours ? "1;31" : "1", remainder);
    }
    buffer_clear(&safe);
    buffer_clear(&lines);
}

static void make_frame(struct top *top, struct buffer *frame)
{
    struct drawing drawing = {top, frame, top->rows > 0 ? top->rows - 1 : 0};
    buffer_reset(frame);
    top->scroll_most = 0;
    add_title(&drawing);
    if (error_is_set(&top->problem))
        add_problem(&drawing);
    add_body(&drawing);
    add_footer(&drawing);
}

// Returns the line at *at and advances *at; nullptr past the end.
static const char *next_line(const struct buffer *frame, size_t *at)
{
    if (*at >= frame->size)
        return nullptr;
    const char *line = (const char *)frame->data + *at;
    *at += strlen(line) + 1;
    return line;
}

void top_draw(struct top *top, struct buffer *out)
{
    struct buffer *fresh = &top->frames[top->current], *shown = &top->frames[1 - top->current];
    size_t at_fresh = 0, at_shown = 0;
    make_frame(top, fresh);
    if (fresh->failed)
        return;
    if (top->is_blank) {
        buffer_reset(shown);
        write_text(out, "\x1b[2J");
    }
    for (size_t row = 1; row <= top->rows; row++) {
        const char *line = next_line(fresh, &at_fresh), *old = next_line(shown, &at_shown);
        if (line == nullptr || (old != nullptr && strcmp(line, old) == 0))
            continue;
        // Erase before writing: after a full line the cursor is on the last character and would
        // erase it.
        write_format(out, "\x1b[%zu;1H\x1b[K%s\x1b[m", row, line);
    }
    top->is_blank = false;
    top->current = 1 - top->current;
}
