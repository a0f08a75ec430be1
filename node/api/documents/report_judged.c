#include "node/api/documents/report_judged.h"
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/coin/chain_names.h"
#include "node/view/view_daemons.h"
#include "node/view/view_upstream.h"

// A rejected block is a problem for this long. The next block may be years away, so it cannot end
// the problem. Neither can the self-check, which leaves out the proof of work.
#define REJECTED_S 86400
// One daemon may reject a block that another one accepts. The others get this long to answer.
#define OTHER_DAEMONS_S 60

#define WORKER_SIZE 64
#define TEXT_SIZE   (VIEW_HOST_SIZE + 192)
#define ADVICE_SIZE 400

const char *report_judged_code(enum judged_kind kind, enum coin coin)
{
    static const char *const codes[JUDGED_KINDS_COUNT][COINS_COUNT] = {
        [JUDGED_WORK_REFUSED] = {"work_refused", "aux_work_refused"},
        [JUDGED_BLOCK_REJECTED] = {"block_rejected", "aux_block_rejected"},
        [JUDGED_DAEMON_REFUSES] = {"daemon_refuses", "aux_daemon_refuses"},
        [JUDGED_SHARE_REFUSED] = {"share_refused", "aux_share_refused"},
    };
    return codes[kind][coin];
}

static const char *title_of(const struct report_sources *sources, enum coin coin)
{
    return chain_title(report_chain_params(sources, coin));
}

struct wording {
    char text[TEXT_SIZE], advice[ADVICE_SIZE];
};

static void write_whereabouts(const struct report_sources *sources, enum coin coin, char *out,
                              size_t size)
{
    char host[VIEW_HOST_SIZE];
    if (coin == COIN_AUX)
        snprintf(out, size, "%s", report_aux_loss_effect(sources));
    else if (view_upstream_host(sources->view, host))
        snprintf(out, size, "Miners work for %s.", host);
    else
        snprintf(out, size, "%s", view_pause_effect(sources->view));
}

static bool find_refused_work(const struct report_sources *sources, enum coin coin,
                              struct wording *out)
{
    const struct self_check_result *check = &sources->self_checks[coin];
    char reason[VIEW_REASON_SIZE];
    if (check->state != SELF_CHECK_STOPPED)
        return false;
    view_quote(check->reason, reason, sizeof(reason));
    snprintf(out->text, sizeof(out->text),
             "The %s daemon refuses the blocks of this node. Own work for this coin has stopped. ",
             title_of(sources, coin));
    size_t size = strlen(out->text);
    write_whereabouts(sources, coin, out->text + size, sizeof(out->text) - size);
    snprintf(out->advice, sizeof(out->advice),
             "Reason: %s. Update shoal and the daemon; if that does not help, report a bug with "
             "both logs. The node checks again each minute, and resumes by itself.",
             reason);
    return true;
}

// A refused block without a miner stops the work, unless another daemon has taken over.
static bool find_refusing_daemon(const struct report_sources *sources, enum coin coin,
                                 struct wording *out)
{
    const struct self_check_result *check = &sources->self_checks[coin];
    char reason[VIEW_REASON_SIZE];
    if (check->state != SELF_CHECK_REFUSED || check->user[0] != '\0')
        return false;
    view_quote(check->reason, reason, sizeof(reason));
    snprintf(out->text, sizeof(out->text),
             "One %s daemon refused a test block of this node. Its address is %s.",
             title_of(sources, coin), check->daemon);
    snprintf(out->advice, sizeof(out->advice),
             "Reason: %s. Mining continues with another daemon. Update this one, or remove it from "
             "the configuration.",
             reason);
    return true;
}

// The user name is ADDRESS.WORKER, or an address alone.
static const char *worker_or_address(const char *user)
{
    const char *point = strchr(user, '.');
    return point == NULL || point[1] == '\0' ? user : point + 1;
}

static bool find_refused_share(const struct report_sources *sources, enum coin coin,
                               struct wording *out)
{
    const struct self_check_result *check = &sources->self_checks[coin];
    char reason[VIEW_REASON_SIZE], worker[WORKER_SIZE];
    if (check->state != SELF_CHECK_REFUSED || check->user[0] == '\0')
        return false;
    view_quote(check->reason, reason, sizeof(reason));
    view_quote(worker_or_address(check->user), worker, sizeof(worker));
    snprintf(out->text, sizeof(out->text),
             "The %s daemon refused the test block of a miner. The worker is \"%s\".",
             title_of(sources, coin), worker);
    snprintf(out->advice, sizeof(out->advice),
             "Reason: %s. The node's own test block was not refused, so the miner is the likely "
             "cause, and a block that it finds would be lost. Check its firmware and any proxy "
             "before it. Mining continues.",
             reason);
    return true;
}

// A block that has lost a race is stale or inconclusive, never rejected.
static bool is_rejected(const struct ledger_block *block)
{
    return block->find.has_fate && block->find.fate == BLOCK_REJECTED;
}

// The ledger has the fate, so the problem survives a restart. It keeps the bytes of a rejected
// block only while a daemon has yet to answer. The age counts in both directions, because a clock
// that was years ahead must not leave the problem standing for years.
static bool is_alarming(const struct ledger_block *block, int64_t now_s)
{
    int64_t age_s = llabs(now_s - block->find.found_at);
    return is_rejected(block) && age_s < REJECTED_S &&
           (!block->find.is_kept || age_s >= OTHER_DAEMONS_S);
}

static bool find_rejected_block(const struct report_sources *sources, enum coin coin,
                                struct wording *out)
{
    struct ledger_list found = ledger_found(sources->ledger, coin);
    int64_t now_s = wall_seconds(net_loop_now(sources->loop).wall);
    const struct ledger_block *newest = NULL;
    size_t count = 0;
    char reason[VIEW_REASON_SIZE], more[64] = "";
    for (size_t i = 0; i < found.count; i++) {
        if (!is_alarming(found.items[i], now_s))
            continue;
        newest = found.items[i];
        count++;
    }
    if (newest == NULL)
        return false;
    view_quote(newest->find.reason, reason, sizeof(reason));
    if (count > 1)
        snprintf(more, sizeof(more), " It has rejected %zu blocks within a day.", count);
    snprintf(out->text, sizeof(out->text),
             "The %s daemon rejected %sblock %" PRId64 " of this node.%s", title_of(sources, coin),
             newest->is_solo ? "solo " : "", newest->height, more);
    snprintf(out->advice, sizeof(out->advice),
             "Reason: %s. The block pays nothing, and the next one may fail, too. Update shoal and "
             "the daemon, and report a bug with both logs. This problem is shown for a day.",
             reason);
    return true;
}

void report_judged_each_problem(const struct report_sources *sources, enum judged_kind kind,
                                report_problem_seen *seen, void *context)
{
    static bool (*const finders[JUDGED_KINDS_COUNT])(const struct report_sources *, enum coin,
                                                     struct wording *) = {
        [JUDGED_WORK_REFUSED] = find_refused_work,
        [JUDGED_BLOCK_REJECTED] = find_rejected_block,
        [JUDGED_DAEMON_REFUSES] = find_refusing_daemon,
        [JUDGED_SHARE_REFUSED] = find_refused_share,
    };
    // Mining continues after the others, and a stranger's miner must not make `status --check`
    // fail.
    bool is_error = kind == JUDGED_WORK_REFUSED || kind == JUDGED_BLOCK_REJECTED;
    const char *level = is_error ? "error" : "warning";
    enum coin last = sources->pool->aux_chain != NULL ? COIN_AUX : COIN_OWN;
    for (enum coin coin = COIN_OWN; coin <= last; coin++) {
        struct wording wording;
        if (finders[kind](sources, coin, &wording))
            seen(context, &(struct report_problem){report_judged_code(kind, coin), level,
                                                   wording.text, wording.advice, false});
    }
}

static void put_problem(void *sink, const struct report_problem *problem)
{
    SINK_PUT(sink, problem);
}

void report_put_block_problems(struct sink *sink, const void *parent)
{
    (void)parent;
    for (enum judged_kind kind = 0; kind < JUDGED_KINDS_COUNT; kind++)
        report_judged_each_problem(sink->context, kind, put_problem, sink);
}

uint64_t report_judged_count_rejected(const struct report_sources *sources, bool is_solo)
{
    struct ledger_list found = ledger_found(sources->ledger, COIN_OWN);
    uint64_t count = 0;
    for (size_t i = 0; i < found.count; i++)
        count += found.items[i]->is_solo == is_solo && is_rejected(found.items[i]) ? 1 : 0;
    return count;
}
