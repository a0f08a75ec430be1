// The screen of `shoal top`: draws views of a node's documents for a terminal of any size and
// handles the keys. It does no I/O: command/top.c fetches the documents, reads the keys and writes
// the drawing.
#ifndef SHOAL_NODE_CLI_SHOW_TOP_H
#define SHOAL_NODE_CLI_SHOW_TOP_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/bytes.h"

struct top;

struct top *top_new(bool has_colours);
void top_free(struct top *top);
// The next drawing clears the screen first.
void top_resize(struct top *top, size_t columns, size_t rows);

// The name of the i-th document that the view needs; nullptr past the end.
const char *top_wants(const struct top *top, size_t i);
// Stores a received document (JSON, copied) and clears the problem.
void top_set_document(struct top *top, const char *name, const void *text, size_t size);
// Shows why no documents arrive. The old ones stay on the screen, marked as old.
void top_set_problem(struct top *top, const char *problem);

enum top_action {
    TOP_NOTHING,
    TOP_DRAW,    // redraw
    TOP_REQUEST, // fetch the documents of the new view at once
    TOP_SUSPEND, // Ctrl-Z
    TOP_QUIT,
};
// Handles typed bytes, as terminals send them. Returns the most important action.
enum top_action top_type(struct top *top, const uint8_t *keys, size_t size);

// Appends the output that updates the screen: only lines that changed since the last call.
void top_draw(struct top *top, struct buffer *out);

#endif
