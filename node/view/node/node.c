#include "node/view/node/node.h"
#include <string.h>
#include <unistd.h>
#include "node/base/encoding/hex.h"
#include "node/mining/upgrade/upgrade.h"
#include "node/view/node/network.h"
#include "node/view/state.h"

#define NAME_ID_BYTES 4

struct view_node view_node(const struct view *view)
{
    struct now now = view_now(view);
    int64_t uptime_ms = now.mono.ms - view->core->started.mono.ms;
    return (struct view_node){
        .started = view->core->started.wall,
        .started_at = (now.wall.ms - uptime_ms) / 1000,
        .uptime_s = uptime_ms / 1000,
        .shares_found = view->mining->own_shares.count,
        .links_found = view->mining->own_shares.links,
    };
}

void view_node_name(const struct view *view, bool is_private, char out[CONFIG_NODE_NAME_SIZE])
{
    out[0] = '\0';
    if (!is_private && !config_is_name_public(view->config))
        return;
    memcpy(out, view->config->node_name, CONFIG_NODE_NAME_SIZE);
    if (out[0] != '\0')
        return;
    struct view_discovery own = view_discovery(view, true);
    if (own.has_identity)
        hex_encode(own.identity->id.hash.bytes, NAME_ID_BYTES, out);
}

int64_t view_clock_ahead_s(const struct view *view)
{
    struct clock_view clock;
    clock_view(&view->mining->clock, view->mining->work.block_template, &clock);
    return clock.ahead_s;
}

struct view_upgrade view_upgrade(const struct view *view)
{
    static const char *const states[] = {[UPGRADE_NONE] = "none",
                                         [UPGRADE_LOADING] = "loading",
                                         [UPGRADE_FAILED] = "failed",
                                         [UPGRADE_DONE] = "done"};
    const struct node_upgrade *upgrade = view->upgrade;
    return (struct view_upgrade){
        .state = states[upgrade->state],
        .problem = upgrade->problem.text,
        .before = upgrade->before,
        .silence_ms = upgrade->silence_ms,
        .process = getpid(),
    };
}

struct view_times view_times(const struct view *view)
{
    const struct prometheus_histogram *stages = view->mining->stopwatch.stages;
    return (struct view_times){
        .submit = &stages[STAGE_SUBMIT],
        .work_made = &stages[STAGE_WORK_MADE],
        .first_notified = &stages[STAGE_FIRST_NOTIFIED],
        .last_notified = &stages[STAGE_LAST_NOTIFIED],
        .first_peer = &stages[STAGE_FIRST_PEER],
        .last_peer = &stages[STAGE_LAST_PEER],
        .block = &stages[STAGE_BLOCK],
        .commit = &stages[STAGE_COMMIT],
        .turn = &stages[STAGE_TURN],
        .committed_bytes = view->mining->stopwatch.committed_bytes,
    };
}
