// What notifications read of the node: the same functions from which the documents are made.
#ifndef SHOAL_NODE_API_DOCUMENTS_REPORT_NOTIFY_H
#define SHOAL_NODE_API_DOCUMENTS_REPORT_NOTIFY_H

#include "node/notify/source.h"

struct report_sources;

struct notify_source report_notify_source(struct report_sources *sources);

#endif
