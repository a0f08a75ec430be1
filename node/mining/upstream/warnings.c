#include "node/mining/upstream/warnings.h"
#include <string.h>
#include "node/base/private.h"
#include "node/base/telemetry/log_limit.h"

#define TERMS_MS 660000 // longer than a miner waits before it tries an unsuitable pool again

void warnings_rejected(struct warnings *all, const char *reason, struct now now)
{
    all->rejected++;
    if (!log_take_turn(&all->rejected_log_again_at, now))
        return;
    log_event(all->log, LOG_WARN, "upstream", "fall-back pool rejects shares",
              LOG_U64("shares", all->rejected), LOG_TEXT("reason", reason));
    all->rejected = 0;
}

void warnings_lost(struct warnings *all, const struct pool_url *url, uint64_t total, struct now now)
{
    if (log_take_turn(&all->lost_log_again_at, now))
        log_event(all->log, LOG_WARN, "upstream",
                  "shares lost with a failed connection to a fall-back pool",
                  LOG_TEXT("host", url->host), LOG_U64("port", url->port), LOG_U64("total", total));
}

void warnings_failed(struct pool_warnings *pool, enum upstream_end end, const char *reason)
{
    const struct error failure = private_foreign(reason); // it may quote the pool
    bool is_news = strcmp(pool->failure.text, failure.text) != 0;
    pool->failure = failure;
    log_event(pool->all->log, is_news ? LOG_WARN : LOG_DEBUG, "upstream", "fall-back pool failed",
              LOG_TEXT("pool", pool->url), LOG_TEXT("kind", upstream_end_text(end)),
              LOG_TEXT("reason", reason));
}

static bool has_unsuitable_terms(const struct pool_warnings *pool, struct now now)
{
    return error_is_set(&pool->terms) && !mono_is_due(pool->terms_until, now);
}

void warnings_terms(struct pool_warnings *pool, const char *user, enum stratum_lack lack,
                    const char *reason, struct now now)
{
    bool is_news = !has_unsuitable_terms(pool, now) || strcmp(pool->terms.text, reason) != 0;
    error_set(&pool->terms, "%s", reason);
    pool->terms_until = mono_after(now.mono, TERMS_MS);
    if (!is_news || !log_take_turn(&pool->terms_log_again_at, now))
        return;
    log_event(pool->all->log, LOG_WARN, "upstream",
              lack == STRATUM_LACKS_VERSION_BITS
                  ? "fall-back pool does not suit miners that roll the version"
                  : "fall-back pool does not suit a miner",
              LOG_TEXT("pool", pool->url), LOG_TEXT("reason", reason), LOG_TEXT("user", user),
              LOG_TEXT("what_to_do", "list a further pool in upstream-url; such miners get no "
                                     "work of this one"));
}

void warnings_payment(struct pool_warnings *pool, const char *user)
{
    if (pool->is_payment_logged)
        return;
    pool->is_payment_logged = true;
    log_event(pool->all->log, LOG_WARN, "upstream",
              "blocks of the fall-back pool do not pay the miner's address directly",
              LOG_TEXT("pool", pool->url), LOG_TEXT("user", user),
              LOG_TEXT("what_to_do", "check that this pool pays the addresses of its users later"));
}

void warnings_flaw(struct pool_warnings *pool, const char *user, enum flaw_kind kind,
                   struct now now)
{
    bool is_unpaid = kind == FLAW_UNPAID;
    if (log_take_turn(&pool->flaw_log_again_at, now))
        log_event(pool->all->log, LOG_WARN, "upstream",
                  "fall-back pool is not used while the node has jobs", LOG_TEXT("pool", pool->url),
                  LOG_TEXT("user", user),
                  LOG_TEXT("reason", is_unpaid ? "its blocks do not pay the miner's address"
                                               : "its jobs lack merged mining"),
                  LOG_TEXT("what_to_do", is_unpaid ? "set upstream-user"
                                                   : "list a further pool in upstream-url"));
}

void warnings_options(struct pool_warnings *pool, const char *user,
                      const struct credentials_miner *miner, enum passed_options passed)
{
    if (pool->refuses_options)
        return;
    pool->refuses_options = true;
    log_event(
        pool->all->log, LOG_WARN, "upstream",
        "fall-back pool accepts a miner only with fewer options", LOG_TEXT("pool", pool->url),
        LOG_TEXT("user", user), LOG_TEXT("refused", miner->options[PASSED_ALL]),
        LOG_TEXT("accepted", miner->options[passed]),
        LOG_TEXT("what_to_do", "if the pool has another form for them, set upstream-password"));
}

// The status has no name of the miner, because visitors see it, too.
void warnings_login_left(struct pool_warnings *pool, const char *user, const char *reason,
                         struct mono_time until)
{
    error_set(&pool->loss, "for a login that the log names, the %s", private_foreign(reason).text);
    pool->loss_until = until.ms > pool->loss_until.ms ? until : pool->loss_until;
    log_event(pool->all->log, LOG_WARN, "upstream", "fall-back pool loses the work of one login",
              LOG_TEXT("pool", pool->url), LOG_TEXT("miner", user), LOG_TEXT("reason", reason),
              LOG_TEXT("what_to_do", "check that the pool accepts this user and its devices"));
}

const char *warnings_loss_text(const struct pool_warnings *pool, struct now now)
{
    return mono_is_due(pool->loss_until, now) ? "" : pool->loss.text;
}

void warnings_files(struct warnings *all)
{
    log_event(all->log, LOG_ERROR, "upstream",
              "too many open files, some miners get no fall-back pool",
              LOG_TEXT("what_to_do", "raise the limit (ulimit -n, LimitNOFILE=)"));
}

void warnings_shared_name(struct warnings *all, const char *user, size_t limit)
{
    if (all->is_sharing_logged)
        return;
    all->is_sharing_logged = true;
    log_event(all->log, LOG_WARN, "upstream",
              "limit of logins reached, further workers mine under the names of others",
              LOG_TEXT("user", user), LOG_U64("limit", limit));
}

const char *warnings_text(const struct pool_warnings *pool, struct now now)
{
    if (has_unsuitable_terms(pool, now))
        return pool->terms.text;
    if (!mono_is_due(pool->loss_until, now))
        return pool->loss.text;
    return pool->refuses_options
               ? "pool refuses options, so miners work there without some, such as team and d="
               : "";
}

const char *warnings_doubt_text(const struct login_doubts *doubts)
{
    if (doubts->shares_name)
        return "pool sees some workers under the names of others, because shoal has reached its "
               "limit of logins";
    return doubts->lacks_payment ? "pool's blocks do not pay the miner's address: check whether it "
                                   "pays this address later or needs an account"
                                 : "";
}
