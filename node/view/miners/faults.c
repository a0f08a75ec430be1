#include "node/view/miners/faults.h"
#include <stdio.h>
#include "node/base/telemetry/log_warnings.h"
#include "node/view/state.h"

// One device that fails outweighs others of its kind that work.
static const char *judge_limit(const struct view_kind *kind)
{
    if (kind->presumed_limit == 0)
        return nullptr;
    if (kind->coinbase_bad > 0)
        return kind->coinbase_bad > kind->presumed_limit ? "held" : "too high";
    return kind->coinbase_good > kind->presumed_limit ? "too low" : "not reached";
}

static void add_coinbases(struct view_kind *kind, const struct stratum_session_view *session)
{
    if (session->is_max_presumed)
        kind->presumed_limit = session->coinbase_max;
    if (session->coinbase_good > kind->coinbase_good)
        kind->coinbase_good = session->coinbase_good;
    if (session->coinbase_bad > 0 &&
        (kind->coinbase_bad == 0 || session->coinbase_bad < kind->coinbase_bad))
        kind->coinbase_bad = session->coinbase_bad;
    kind->limit_verdict = judge_limit(kind);
}

static void add_to_kind(void *context, const struct stratum_session_line *line)
{
    struct view_kinds *kinds = context;
    struct view_kind *kind = kinds->items, *end = kind + kinds->count;
    struct stratum_session_view session;
    uint64_t rejected = 0;
    if (!stratum_find_session(kinds->view->mining->miners.stratum, line->channel,
                              view_now(kinds->view), &session))
        return;
    while (kind < end &&
           (strcmp(kind->name, session.kind) != 0 || strcmp(kind->protocol, session.protocol) != 0))
        kind++;
    assert(kind < kinds->items + VIEW_KINDS_MAX);
    if (kind == end)
        kinds->items[kinds->count++] =
            (struct view_kind){session.kind, .protocol = session.protocol};
    for (size_t i = 0; i < STRATUM_VERDICTS_COUNT; i++) {
        kind->shares[i] += session.shares[i];
        rejected += i == STRATUM_ACCEPTED ? 0 : session.shares[i];
    }
    add_coinbases(kind, &session);
    if (kind->connections++ == 0 || rejected > kind->rejected_max) {
        snprintf(kind->user_agent, sizeof(kind->user_agent), "%s", session.user_agent);
        kind->rejected_max = rejected;
    }
}

bool view_kinds_step(struct view_kinds *kinds, const struct view *view)
{
    kinds->view = view;
    return kinds->walk.is_done || stratum_next_lines(view->mining->miners.stratum, &kinds->walk,
                                                     view_now(view), add_to_kind, kinds);
}

const struct recording *view_recording(const struct view *view)
{
    return stratum_recording(view->mining->miners.stratum);
}

void view_write_warnings(const struct view *view, struct buffer *out)
{
    log_write_warnings(view->core->log, out);
}
