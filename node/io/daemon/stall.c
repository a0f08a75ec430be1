#include "node/io/daemon/stall.h"
#include "node/io/daemon/internal.h"

#define STALL_MS (STALL_HOURS * INT64_C(3600000))
// The runs of a crash loop differ a little in length, so a new height proves nothing at once.
#define SETTLE_MS 300000

void stall_follow(struct stall_watch *watch, int64_t height, int64_t headers, struct mono_time now)
{
    // Even a daemon that is stuck receives headers.
    int64_t position = 1 + (height > 0 ? UINT32_MAX + height : headers);
    if (position < watch->position) {
        int64_t depth = watch->lost - watch->floor;
        bool is_second = watch->position <= watch->lost + depth && position >= watch->floor - depth;
        watch->lost = watch->mark;
        watch->floor = position;
        watch->mark = is_second ? watch->mark : position;
        watch->proven_at = MONO_NEVER;
    }
    if (position > watch->mark) {
        int64_t wait_ms = position > watch->lost ? SETTLE_MS : STALL_MS;
        if (watch->position > 0)
            watch->proven_at = mono_min(watch->proven_at, mono_after(now, wait_ms));
        watch->mark = position;
        watch->moved_at = now;
    }
    watch->position = position;
}

enum sync_state stall_judge(const struct backend *backend)
{
    enum sync_state best = SYNC_NONE;
    for (size_t i = 0; backend != nullptr && i < backend->config.daemons_count; i++) {
        const struct stall_watch *watch = &backend->daemons[i].stall;
        struct now now = net_loop_now(backend->loop);
        enum sync_state state = mono_is_due(mono_after(watch->moved_at, STALL_MS), now)
                                    ? SYNC_STALLED
                                : mono_is_due(watch->proven_at, now) ? SYNC_ADVANCES
                                                                     : SYNC_UNPROVEN;
        enum daemon_state shown = coin_daemon_shown_state(&backend->daemons[i]);
        // A new process may find the daemon silent, while it writes its cache.
        bool is_syncing =
            shown == DAEMON_SYNCING || (shown == DAEMON_CHECKING && backend->is_in_first_sync);
        if (is_syncing && state > best)
            best = state;
    }
    return best;
}
