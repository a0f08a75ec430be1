// The text of `shoal report`, which its owner may publish. It has only the settings and the members
// of documents that fault_report.c lists, and each text passes through labels.h.
#ifndef SHOAL_NODE_API_FAULT_REPORT_FAULT_REPORT_H
#define SHOAL_NODE_API_FAULT_REPORT_FAULT_REPORT_H

#include "node/config/config.h"
#include "stratum/connections/recording.h"

// Writes at most 200 KB into the empty buffer. `facts` is a JSON object of documents by their
// names, of which any may be missing. `recording` may be nullptr.
void fault_report_write(const struct config *config, const struct buffer *facts,
                        const struct recording *recording, struct now now, struct buffer *out);

#endif
