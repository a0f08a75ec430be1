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

// The old chain is gone, so only the samples of the credit watch show the loss.
// node/mining/chain_port logs the replacement itself.
static void report_replacement(const struct chain_news *news, uint64_t links_left, struct now now)
{
    const struct credit_figures figures = credit_watch_present_loss(news->credit);
    int64_t span_ms = 1000 * (figures.levels + 1) * news->core->pool->chain->spacing;
    const struct fork_loss loss = {
        .links_left = links_left, .lost_part = figures.lost_part, .since = {now.wall.ms - span_ms}};
    if (figures.lost_samples > 0)
        log_event(news->core->log, LOG_WARN, "credit", "own work has no credit on the new chain",
                  LOG_NUMBER("lost_part", figures.lost_part), LOG_I64("levels", figures.levels));
    core_publish(news->core, &(struct event){.kind = EVENT_CHAIN_REPLACED, .fork = loss});
}

void chain_news_look(struct chain_news *news, const struct swarm_progress *progress, struct now now)
{
    if (progress->is_behind)
        report_progress(news, progress, now);
    else if (news->seen.is_behind)
        report_end(news);
    if (progress->replacements > news->seen.replacements)
        report_replacement(news, progress->links_left, now);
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
