// The verdict: one answer to "is the owner's work earning?", from the alerts and the owner's
// workers. The terminal and the dashboard print it, and have no rules of their own.
#ifndef SHOAL_NODE_VIEW_PROBLEMS_VERDICT_H
#define SHOAL_NODE_VIEW_PROBLEMS_VERDICT_H

#include "node/base/error.h"
#include "node/view/problems/alerts.h"

#define VIEW_VERDICT_SEVERITIES VIEW_SEVERITIES " ok"

struct view_verdict {
    const char *code;     // that of the worst alert, or a state such as "working"
    const char *severity; // "loss" if and only if an alert has that severity
    const char *label;    // one word before the title
    struct error title;   // one line, without a full stop
    struct error text;    // further sentences; may be empty
    bool is_alert;
    bool has_failed_daemon; // in any alert, not only the worst
};

// is_private: as for view_each_alert.
void view_verdict(const struct view *view, bool is_private, struct view_verdict *verdict);

#endif
