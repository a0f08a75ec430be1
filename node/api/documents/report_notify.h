// What notifications read of the node: the same functions from which the documents are made.
#ifndef SHOAL_NODE_API_DOCUMENTS_REPORT_NOTIFY_H
#define SHOAL_NODE_API_DOCUMENTS_REPORT_NOTIFY_H

#include "node/notify/source.h"

struct report_sources;

struct notify_source report_notify_source(struct report_sources *sources);
// Prices, and what a hashrate earns now.
struct notify_market report_market(const struct report_sources *sources);
// The part of the work of an address that earns the auxiliary coin, too.
double report_aux_part(const struct report_sources *sources, const struct script *payout);

#endif
