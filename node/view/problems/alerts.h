// The problems as the owner reads them: one alert for each cause, with a title of one line. Steps
// of the checklist raise no alert, and the usual problems during a start become one mild alert.
#ifndef SHOAL_NODE_VIEW_PROBLEMS_ALERTS_H
#define SHOAL_NODE_VIEW_PROBLEMS_ALERTS_H

#include "node/view/view.h"
#include "node/view/problems/kinds.h"

#define VIEW_SEVERITIES "loss warning info"

// The texts are valid during the visit.
struct view_alert {
    const char *code;     // that of its problem, or "starting"
    const char *severity; // "loss" only while the owner loses money
    const char *level;    // of a banner: "error" for a loss, or if its cause affects miners now
    const char *title, *text, *advice;
    const char
        *effect; // on the miners, in a few words; nullptr for a notice, or if the title has it
    const struct problem_action *action; // may be nullptr
    bool is_loss, is_about_seeds, is_pause_cause;
    bool has_failed_daemon; // a failed daemon is its cause or one of its effects
};
typedef void view_alert_visit(void *context, const struct view_alert *alert);

// The most severe first. is_private: the reader may see private kinds of problems, and the
// addresses of seeds that fail.
void view_each_alert(const struct view *view, bool is_private, view_alert_visit *visit,
                     void *context);

#endif
