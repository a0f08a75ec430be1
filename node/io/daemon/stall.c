#include "node/io/daemon/stall.h"
#include "node/io/daemon/internal.h"

bool stall_is_found(struct backend *backend)
{
    struct backend_view seen;
    bool is_syncing = false;
    backend_get_view(backend, &seen);
    for (size_t i = 0; i < seen.daemons_count; i++) {
        if (seen.daemons[i].state != DAEMON_SYNCING)
            continue;
        if (!mono_is_due(mono_after(backend->daemons[i].moved_at, STALL_HOURS * INT64_C(3600000)),
                         net_loop_now(backend->loop)))
            return false;
        is_syncing = true;
    }
    return is_syncing;
}
