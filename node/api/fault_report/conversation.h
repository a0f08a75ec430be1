// Writes a recording (stratum/connections/recording.h) as text, with one message on each line.
#ifndef SHOAL_NODE_API_FAULT_REPORT_CONVERSATION_H
#define SHOAL_NODE_API_FAULT_REPORT_CONVERSATION_H

#include "node/api/fault_report/labels.h"
#include "stratum/connections/recording.h"

// With `labels`, whose buffer must be `out`, the text is that of the report. nullptr redacts
// nothing.
void conversation_write(const struct recording *recording, struct now now, struct labels *labels,
                        struct buffer *out);

#endif
