//   RECORD_CREDIT_WATCH   no key -> credit_watch_fields
#include "node/mining/own_credit.h"
#include "node/mining/swarm/swarm.h"

void own_credit_init(struct own_credit *credit, const struct node_core *core,
                     struct node_work *work)
{
    *credit = (struct own_credit){
        .work = work,
        .watch = {.env = core->env, .chain = core->sharechain, .may_rest = core->is_built_in}};
}

bool own_credit_load(struct own_credit *credit, struct error *error)
{
    const struct node_core *core = credit->work->core;
    struct buffer value = buffer_init(SIZE_MAX);
    enum found found = record_get(core->store, RECORD_CREDIT_WATCH, RECORD_NO_KEY, &value);
    struct codec codec = codec_reader(CODEC_PACKED, value.data, value.size);
    if (found == FOUND_YES && !credit_watch_fields(&codec, &credit->watch))
        log_plain(core->log, LOG_WARN, "credit", "stored credit watch is damaged, starting anew");
    buffer_clear(&value);
    if (found == FOUND_LATER)
        return error_set(error, "the credit watch" RECORD_UNREADABLE);
    credit->is_loaded = true;
    work_set_resting(credit->work, credit_watch_is_resting(&credit->watch));
    return true;
}

void own_credit_save(struct own_credit *credit)
{
    if (!credit->is_loaded || !credit_watch_applies(&credit->watch))
        return;
    struct buffer value = buffer_init(SIZE_MAX);
    struct codec codec = codec_writer(CODEC_PACKED, &value);
    credit_watch_fields(&codec, &credit->watch);
    record_put(credit->work->core->store, RECORD_CREDIT_WATCH, RECORD_NO_KEY, buffer_view(&value));
    buffer_clear(&value);
}

void own_credit_share_checked(struct own_credit *credit,
                              const struct stratum_checked_share *checked)
{
    // A session that has closed has no payout, and may have been a guest's.
    if (!checked->is_own || !checked->is_grain || checked->share == nullptr ||
        checked->payout == nullptr)
        return;
    struct hash256 id = header_id(checked->share->header);
    credit_watch_add(&credit->watch, checked->is_guest ? CREDIT_GUESTS : CREDIT_OWNER, &id);
}

static void log_strike(const struct own_credit *credit, enum credit_group group)
{
    const struct credit_watch *watch = &credit->watch;
    log_event(credit->work->core->log, LOG_WARN, "credit", "the pool has not credited own shares",
              LOG_BOOL("guests", group == CREDIT_GUESTS),
              LOG_NUMBER("lost_part", watch->sets[group].strike.lost_part),
              LOG_U64("strikes", watch->count), LOG_BOOL("resting", credit_watch_is_resting(watch)),
              LOG_TEXT("what_to_do", "see \"shoal status\""));
}

// The record goes to disk at once, if the disk has room, so that a crash does not undo this news.
static void apply(struct own_credit *credit)
{
    own_credit_save(credit);
    store_flush(credit->work->core->store);
    work_set_resting(credit->work, credit_watch_is_resting(&credit->watch));
}

// A node that may mint counts as synced. The phase of the sync is no measure: a peer could keep it
// busy, and so blind the watch.
void own_credit_follow(struct own_credit *credit, struct now now)
{
    bool is_synced = swarm_is_synced(credit->work->swarm);
    const struct credit_news news = credit_watch_follow(&credit->watch, is_synced, now.wall);
    if (news.has_rest_ended)
        log_plain(credit->work->core->log, LOG_INFO, "credit", "the rest from the pool has ended");
    for (enum credit_group group = 0; group < CREDIT_GROUPS_COUNT; group++) {
        if (news.has_strike[group])
            log_strike(credit, group);
    }
    if (news.wants_save)
        apply(credit);
}

void own_credit_rejoin(struct own_credit *credit)
{
    credit_watch_rejoin(&credit->watch);
    apply(credit);
}
