// A log remembers its latest warnings and errors for the fault report, whatever its level. It keeps
// only the newest line of each event, so that a repeated one does not displace the others.
#ifndef SHOAL_NODE_BASE_TELEMETRY_LOG_WARNINGS_H
#define SHOAL_NODE_BASE_TELEMETRY_LOG_WARNINGS_H

#include "node/base/bytes.h"
#include "node/base/telemetry/log.h"

// Appends a JSON array, the newest first. An item has "minutes_ago", "occurrences", "event" and the
// fields of the line.
void log_write_warnings(struct log *log, struct buffer *out);

#endif
