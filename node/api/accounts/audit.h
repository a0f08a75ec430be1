// The audit log: one line of JSON for each change and each sign-in attempt, with account, address,
// action and result. At 4 MiB, audit.log (mode 0600) becomes audit.log.1 and a new file begins.
// Line numbers continue across files and restarts.
//
// A caller writes the line before it makes a change, and makes no change if that fails;
// may_stay_unsaved in access.h is the exception. All functions except audit_note and
// audit_next_number may block on the disk: a node calls them off the event loop.
#ifndef SHOAL_NODE_API_ACCOUNTS_AUDIT_H
#define SHOAL_NODE_API_ACCOUNTS_AUDIT_H

#include <stdint.h>
#include "node/api/routing/route.h"
#include "node/base/error.h"
#include "node/base/time.h"
#include "node/io/net/lane.h"

#define AUDIT_SIZE_MAX      ((uint64_t)4 << 20) // size limit of each of the two files
#define AUDIT_LINE_SIZE_MAX 4096
#define AUDIT_PATH_SIZE     2048

struct audit;

struct audit_entry {
    const struct api_identity *who;
    const char *action; // "accounts/add"
    const char *what;   // "name=bob role=viewer"; never a secret
    const char *result; // "done", or a sentence
};

// Opens the log and continues its line numbers. nullptr on error. size_max limits each file,
// normally to AUDIT_SIZE_MAX. `writer` is the lane for audit_note, with its load in bytes. It is
// borrowed; free it before audit_close.
struct audit *audit_open(const char *path, uint64_t size_max, struct net_lane *writer,
                         struct error *error);
void audit_close(struct audit *audit); // nullptr is allowed
uint64_t audit_next_number(const struct audit *audit);

// Writes a line behind the queued ones and waits until it is on disk. False (503) if it could not
// be written completely; then the log is unchanged.
bool audit_write(struct audit *audit, const struct audit_entry *entry, struct now now,
                 struct api_problem *problem);
// Queues a line for an event that does not depend on it, such as a refusal. A line that cannot be
// written leaves a gap in the numbers.
void audit_note(struct audit *audit, const struct audit_entry *entry, struct now now);

// Puts a page of entries: the newest first, at most `limit`, with numbers up to `from`; 0 for all.
// Skips damaged lines.
extern const struct schema audit_schema;
void audit_list(struct audit *audit, uint64_t from, uint64_t limit, struct sink *sink);

#endif
