// The problems of the node in the status, in live events and in the health check.
#ifndef SHOAL_NODE_API_DOCUMENTS_PROBLEMS_H
#define SHOAL_NODE_API_DOCUMENTS_PROBLEMS_H

#include "node/api/documents/document.h"
#include "node/view/problems/alerts.h"
#include "node/view/problems/problems.h"

// Visits all problems, the most important first. Visitors may see the texts of all but private
// kinds.
void document_each_problem(const struct document_sources *sources, view_problem_visit *visit,
                           void *context);
// Visits all alerts, the most severe first, with the names that this role may see.
void document_each_alert(const struct document_sources *sources, enum api_role role,
                         view_alert_visit *visit, void *context);

// The row of a problem.
extern const struct schema document_banner_schema;
// Puts the worst loss or warning that this role may see, or else the first problem.
void document_put_banner_for(struct sink *sink, enum api_role role);
// These put the banner for visitors, the problems of this node's blocks, and those of devices.
column_source document_put_banner, document_put_block_problems, document_put_device_problems;

extern const struct schema document_alert_schema, document_verdict_schema, document_step_schema;
void document_put_alerts_for(struct sink *sink, enum api_role role);
void document_put_verdict_for(struct sink *sink, enum api_role role);
void document_put_checklist_for(struct sink *sink, enum api_role role);

#endif
