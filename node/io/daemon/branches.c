// Asks a daemon for the branches that it knows and does not follow (getchaintips). The call walks
// over the daemon's whole index of blocks, so it is made only while the answer decides something.
#include "node/io/daemon/internal.h"

#define ASK_AGAIN_MS 60000
#define VALID_MS     (3 * ASK_AGAIN_MS)

// Keeps the highest tips: a chain's old forks say nothing about its present one.
static void add_refused(struct refused_branches *refused, const struct branch_tip *tip)
{
    struct branch_tip *lowest = &refused->tips[0];
    if (refused->count < REFUSED_BRANCHES_MAX) {
        refused->tips[refused->count++] = *tip;
        return;
    }
    for (size_t i = 1; i < refused->count; i++)
        lowest = refused->tips[i].height < lowest->height ? &refused->tips[i] : lowest;
    if (tip->height > lowest->height)
        *lowest = *tip;
}

// The member "headers" of getblockchaininfo also counts a branch that the daemon has parked. The
// coin's miners stay on the daemon's tip then, so the node must keep using its templates.
static bool may_have_parked_headers(const struct coin_daemon *daemon)
{
    return daemon->client.params->daemon_parks_blocks && !daemon->is_syncing &&
           coin_daemon_has_headers_ahead(daemon);
}

static void read_tip(struct coin_daemon *daemon, struct json_value value)
{
    char id[65];
    struct branch_tip tip;
    bool is_parked = json_text_equals(json_get(value, "status"), "parked");
    if ((!is_parked && !json_text_equals(json_get(value, "status"), "invalid")) ||
        !json_to_i64(json_get(value, "height"), &tip.height))
        return;
    if (is_parked && tip.height == daemon->headers_height && may_have_parked_headers(daemon)) {
        coin_daemon_ignore_headers(daemon);
        daemon->probe_at = net_loop_now(daemon->backend->loop).mono; // miners may wait for it
    }
    if (json_to_text(json_get(value, "hash"), id, sizeof(id)) && hash_from_display(&tip.id, id))
        add_refused(&daemon->branches.refused, &tip);
}

// If the call fails, the known refused branches stay as they are, and headers beyond the daemon's
// tip still count as a backlog.
static void on_branches(void *context, const struct daemon_answer *answer)
{
    struct coin_daemon *daemon = context;
    struct error error;
    struct rpc_reply reply;
    struct json *json = nullptr;
    if (answer->body != nullptr)
        json = daemon_parse_reply(&daemon->client, answer, "getchaintips", &reply, &error);
    if (json != nullptr) {
        daemon->branches.refused.count = 0;
        for (struct json_value tip = json_first(reply.result); json_exists(tip);
             tip = json_next(tip))
            read_tip(daemon, tip);
    }
    json_free(json);
    struct mono_time now = net_loop_now(daemon->backend->loop).mono;
    daemon->branches.is_wanted = false;
    daemon->branches.again_at = mono_after(now, ASK_AGAIN_MS);
    daemon->branches.valid_until = mono_after(now, VALID_MS);
    backend_wake(daemon->backend);
}

void branches_request(struct coin_daemon *daemon)
{
    if ((!daemon->branches.is_wanted && !may_have_parked_headers(daemon)) ||
        daemon_call_is_pending(&daemon->probe.call))
        return;
    call_slot_begin(&daemon->probe, "getchaintips");
    call_slot_send(&daemon->probe, daemon, coin_daemon_timeout_ms(daemon), on_branches, false);
}

const struct refused_branches *backend_refused_branches(struct backend *backend)
{
    if (backend->active == NO_DAEMON)
        return nullptr;
    struct daemon_branches *branches = &backend_active(backend)->branches;
    struct now now = net_loop_now(backend->loop);
    branches->is_wanted = mono_is_due(branches->again_at, now);
    return mono_is_due(branches->valid_until, now) ? nullptr : &branches->refused;
}
