#include "node/mining/chain_news.h"
#include <stdio.h>
#include "node/base/telemetry/log.h"
#include "node/io/net/service.h"
#include "node/base/text/units.h"

#define LOOK_MS      1000
#define LOG_FIRST_MS 2000 // a shorter delay is not worth a line
#define LOG_EVERY_MS 10000

static void report_progress(struct chain_news *news, const struct swarm_progress *progress,
                            struct now now)
{
    char text[UNITS_PROGRESS_SIZE], status[UNITS_PROGRESS_SIZE + 48];
    if (!news->seen.is_behind)
        news->log_at = mono_after(now.mono, LOG_FIRST_MS);
    units_progress(progress->done_percent, progress->remaining_s, text);
    snprintf(status, sizeof(status), "STATUS=catching up with the pool: %s", text);
    net_service_notify(status);
    if (!mono_is_due(news->log_at, now))
        return;
    news->log_at = mono_after(now.mono, LOG_EVERY_MS);
    news->is_progress_logged = true;
    log_event(news->core->log, LOG_INFO, "network", "catching up with the pool",
              LOG_I64("done_percent", progress->done_percent),
              LOG_I64("remaining_s", progress->remaining_s));
}

static void report_end(struct chain_news *news)
{
    net_service_notify("STATUS=running");
    if (news->is_progress_logged)
        log_plain(news->core->log, LOG_INFO, "network", "catching up has ended");
    news->is_progress_logged = false;
}

static void report_change(const struct chain_news *news, enum event_kind kind, uint64_t links_left)
{
    const struct credit_figures loss = credit_watch_present_loss(news->credit);
    if (loss.lost_samples > 0)
        log_event(news->core->log, LOG_WARN, "credit", "own work has no credit on the new chain",
                  LOG_NUMBER("lost_part", loss.lost_part), LOG_I64("levels", loss.levels));
    core_publish(news->core,
                 &(struct event){.kind = kind, .fork = {links_left, loss.lost_part, loss.levels}});
}

static void report_changes(const struct chain_news *news, const struct swarm_progress *progress)
{
    // node/mining/chain_port logs a replacement.
    if (progress->replacements > news->seen.replacements)
        report_change(news, EVENT_CHAIN_REPLACED, progress->links_left);
    if (progress->deep_forks == news->seen.deep_forks)
        return;
    log_event(news->core->log, LOG_WARN, "sharechain", "switched to a branch after a deep fork",
              LOG_U64("links_left", progress->links_left));
    report_change(news, EVENT_DEEP_FORK, progress->links_left);
}

void chain_news_look(struct chain_news *news, const struct swarm_progress *progress, struct now now)
{
    if (progress->is_behind)
        report_progress(news, progress, now);
    else if (news->seen.is_behind)
        report_end(news);
    report_changes(news, progress);
    news->seen = *progress;
}

bool chain_news_turn_ended(struct chain_news *news, const struct swarm *swarm, struct now now)
{
    if (!mono_is_due(news->look_at, now))
        return false;
    news->look_at = mono_after(now.mono, LOOK_MS);
    struct swarm_progress progress = swarm_progress(swarm);
    news->is_synced =
        progress.phase == SYNC_DONE || (progress.phase == SYNC_ALONE && swarm_is_synced(swarm));
    chain_news_look(news, &progress, now);
    return true;
}
