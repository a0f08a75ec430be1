// Redacts text for the report. Sentences of the node can quote anything: settings, names, and the
// errors of daemons and pools. So only short numbers and the words of shoal's own messages stay.
// Everything else becomes a label such as <name-3>, <private-ipv4-4> or <bitcoin-p2tr-address-5>.
// Equal texts get equal labels, which are numbered in sequence and thus reveal nothing about the
// text.
#ifndef SHOAL_NODE_API_FAULT_REPORT_LABELS_H
#define SHOAL_NODE_API_FAULT_REPORT_LABELS_H

#include "node/base/encoding/plain_text.h"

// The allowed words, in lower case and sorted; made by node/vocabulary.cmake.
extern const char *const vocabulary[];
extern const size_t vocabulary_count;

#define LABELS_BUCKETS 1021

// Begins zeroed, except for `out`.
struct labels {
    struct buffer *out;
    struct label *buckets[LABELS_BUCKETS];
    size_t count;
};
void labels_clear(struct labels *labels);

// Hides this value in later texts even if it is a number, or consists of several allowed words.
// A single allowed word stays within a sentence, where a reader could guess it from the gap.
void labels_hide(struct labels *labels, struct text_span value);
void labels_write_text(struct labels *labels, const char *text);
// Writes a name, address, URL or path, which gets labels even if it is an allowed word.
void labels_write_value(struct labels *labels, struct text_span value);
// Writes a member of a document in the way that suits its name.
void labels_write_member(struct labels *labels, const char *name, const char *text);
// True if the name is in the list, which has a space before and after each word: " a b c ".
bool labels_is_listed(const char *list, struct text_span name);

#endif
