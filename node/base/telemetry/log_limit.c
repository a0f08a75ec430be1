#include "node/base/telemetry/log_limit.h"

static const struct token_limit lines_allowed = {
    .count = LOG_BUDGET_PER_MINUTE, .per_ms = 60000, .burst = LOG_BUDGET_BURST};

bool log_budget_take(struct log_budget *budget, struct log *log, const char *part,
                     const char *subject, struct now now)
{
    // The line with the count is paid from the budget, too.
    double lines = budget->left_out > 0 ? 2 : 1;
    if (!log_wants(log, LOG_DEBUG) &&
        !token_bucket_take(&budget->lines, &lines_allowed, lines, now.mono)) {
        budget->left_out++;
        return false;
    }
    if (budget->left_out > 0)
        log_event(log, LOG_INFO, part, "log lines left out", LOG_TEXT("subject", subject),
                  LOG_U64("left_out", budget->left_out));
    budget->left_out = 0;
    return true;
}
