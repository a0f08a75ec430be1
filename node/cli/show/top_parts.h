// Internal to top*.c: the state of the screen and its views.
#ifndef SHOAL_NODE_CLI_SHOW_TOP_PARTS_H
#define SHOAL_NODE_CLI_SHOW_TOP_PARTS_H

#include "node/base/error.h"
#include "node/base/json/json.h"
#include "node/cli/show/top.h"
#include "node/base/text/table.h"

#define RATES_MAX 120 // samples of the hashrate, one per second
#define WANTS_MAX 2
#define UNSORTED  SIZE_MAX

enum top_document { STATUS, MINERS, PEERS, BLOCKS, PAYOUTS, WORKERS };
#define DOCUMENTS_COUNT 6

enum top_screen {
    VIEW_OVERVIEW,
    VIEW_MINERS,
    VIEW_PEERS,
    VIEW_BLOCKS,
    VIEW_PAYOUTS,
    VIEW_WORKERS,
    VIEW_KEYS
};
#define VIEWS_COUNT 7

struct view_row {
    const char *name;
    char key; // the number of the view works as well
    enum top_document documents[WANTS_MAX];
    size_t documents_count;
    size_t sort; // initial sort column; UNSORTED: keep the document's order
};

struct top {
    bool has_colours;
    size_t columns, rows;
    enum top_screen view;
    size_t sorts[VIEWS_COUNT];
    bool is_reversed[VIEWS_COUNT];
    size_t scroll;      // rows of the list above the screen
    size_t scroll_most; // the highest value of scroll in the last drawing
    struct buffer texts[DOCUMENTS_COUNT];
    struct json *documents[DOCUMENTS_COUNT]; // nullptr: none yet
    struct error problem;                    // clear if there is none
    double rates[RATES_MAX];                 // oldest first
    size_t rates_count;
    struct buffer frames[2]; // zero-terminated lines
    unsigned current;        // index of the next frame; the other one is on the screen
    bool is_blank;           // the screen must be redrawn completely
};

extern const struct view_row top_views[VIEWS_COUNT];

// The list of the current view, unsorted; nullptr for none. is_aux: its second list.
struct text_table *top_table(const struct top *top, bool is_aux);

#endif
