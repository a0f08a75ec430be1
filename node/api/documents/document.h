// The documents of a running node: read-only JSON views of its state. The control socket and the
// HTTP API serve the same documents.
//
// A document is a route with a schema and the function that fills it; table.h has the list.
// Long lists are divided into pages. A document about all miners of a large site takes several
// attempts, each of which does one step of the work (struct document_progress).
#ifndef SHOAL_NODE_API_DOCUMENTS_DOCUMENT_H
#define SHOAL_NODE_API_DOCUMENTS_DOCUMENT_H

#include <stdint.h>
#include "node/api/routing/route.h"
#include "node/base/bytes.h"
#include "node/base/error.h"
#include "node/base/addresses/ip.h"
#include "node/base/schema/sink.h"
#include "node/books/books.h"
#include "node/view/view.h"

// The sources of the documents, all borrowed. Questions about mining go to the view.
struct document_sources {
    const struct config *config;
    const struct pool *pool;
    const struct view *view;
    const struct books *books;
    struct sharechain *sharechain;
    struct store *store;
    const struct access *access; // nullptr in tests without accounts
    struct notify *notify;       // nullptr in tests without notifications
    struct exporter *exporter;   // nullptr in tests without traces
};

// Size limit of a document.
#define DOCUMENT_SIZE_MAX (16u << 20)

// The status of a call that waits for a disk read or has steps left. No client gets this status:
// the call is repeated.
#define DOCUMENT_LATE 0
// How long a request may wait for its data (queue.h), and how long servers and clients allow
// for its answer.
#define DOCUMENT_WAIT_MS   60000
#define DOCUMENT_ANSWER_MS (DOCUMENT_WAIT_MS + 15000)

struct document;

// State kept between the attempts at one request. It begins zeroed.
struct document_progress {
    void *state;
    void (*clear)(void *state);
    bool has_steps_left; // the next attempt need not wait for the disk
};
void document_progress_clear(struct document_progress *progress);

// A request for a document, and its outcome.
struct document_call {
    const struct document *document;
    struct api_value values[API_PARAMETERS_MAX]; // in the order of the document's parameters
    enum api_role role;                          // the caller's role
    struct ip client;                            // address of an HTTP client; else family IP_NONE
    int status;                                  // 200, unless the document could not be made
    const char *parameter;                       // the invalid parameter, or nullptr
    struct error detail;                         // a sentence, unless status is 200
    size_t notes_count; // number of notes on a CSV file, even if its format omits them
    bool accepts_parts; // set by a caller that can send the answer in parts
    bool keeps_state;   // set by a caller that takes the state after a success, for the next call
    bool has_parts;     // the answer is not complete: the next attempt writes its next part
    struct document_progress *progress; // during an attempt
};

typedef void document_csv_writer(const struct document_sources *sources, struct document_call *call,
                                 struct buffer *out);

struct document {
    struct api_route route;
    int64_t life_ms;        // how long an answer may be cached
    bool has_private_part;  // higher roles see more than the public
    bool has_lasting_state; // it depends only on the parameters and on the payment records
    // Puts the row of the route's schema, or calls document_fail. The sink's context is `sources`.
    // nullptr if all columns have functions: the call itself is then the row.
    void (*put)(const struct document_sources *sources, struct document_call *call,
                struct sink *sink);
    document_csv_writer *write_csv; // instead of `put`, for a CSV file; HTTP API only
    // Writes the parts after the first. In JSON, they continue the text of the last member.
    document_csv_writer *write_part;
};

// Prepares a call with default values. The caller then sets parameters with document_set, or writes
// validated ones to `values`.
void document_call_init(struct document_call *call, const struct document *document,
                        enum api_role role);
// Sets a parameter from text. False if the name or the text is invalid; the call has then failed.
bool document_set(struct document_call *call, const char *name, const char *text, size_t size);
// Writes the document into the empty buffer `out`. FOUND_NO: the call has failed, with the reason
// in its status and detail. FOUND_LATER: the call can be repeated. Both leave `out` empty.
// FOUND_LATER and has_parts leave something in `progress`: pass it to the next attempt, or clear
// it.
enum found document_attempt(const struct document_sources *sources, struct document_call *call,
                            struct document_progress *progress, struct buffer *out);

// As sink_json, but hides the private parts of texts (base/private.h).
struct sink_format document_visitors_format(void);

// For writers: the value of a parameter, which must be one of the document's.
const struct api_value *document_value(const struct document_call *call, const char *name);
uint64_t document_number(const struct document_call *call, const char *name);
// For a writer that has read the disk: true for FOUND_YES. FOUND_LATER sets the status
// DOCUMENT_LATE; the writer may then return at once. Functions of columns use sink_found instead.
bool document_found(struct document_call *call, enum found found);
// The writer's own state, which is zeroed at the first attempt. `clear` may be nullptr.
void *document_state(struct document_call *call, size_t size, void (*clear)(void *state));
// For a writer that has done a step: returns `is_done`. Else the call is repeated in the next turn,
// and the writer returns at once.
bool document_stepped(struct document_call *call, bool is_done);
// Fails the call, unless its status is DOCUMENT_LATE: 404 not found, 409 outdated, 429 too often.
// The sentence says what is wrong and what would be valid. parameter may be nullptr.
void document_fail(struct document_call *call, int status, const char *parameter,
                   const char *format, ...) __attribute__((format(printf, 4, 5)));

#endif
