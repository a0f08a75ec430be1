#include "node/view/problems/search.h"
#include <string.h>
#include "node/coin/chain_names.h"
#include "node/io/pool/coins.h"
#include "node/view/problems/checklist.h"
#include "node/view/miners/own_miners.h"
#include "node/view/work/choice.h"
#include "node/view/work/daemons.h"
#include "node/view/work/upstream.h"

const char *problem_finish(struct buffer *text)
{
    write_u8(text, 0);
    return (const char *)text->data;
}

void problem_end_sentence(struct buffer *text)
{
    if (text->size == 0 || text->data[text->size - 1] != '.')
        write_text(text, ".");
}

// The parts of mining word their troubles in lower case, because log lines continue with them.
void problem_begin_sentence(struct buffer *text, const char *words)
{
    if (words[0] >= 'a' && words[0] <= 'z' && words[strcspn(words, " /")] != '/') // not a URL
        write_u8(text, (uint8_t)(*words++ - 'a' + 'A'));
    write_text(text, words);
}

enum finding problem_find(struct problem_search *search, enum problem_kind kind, enum coin coin)
{
    const struct problem_kind_row *row = view_problem_row(kind);
    enum finding *finding = &search->findings.of[kind][coin];
    enum problem_kind asking = search->kind;
    enum coin asking_coin = search->coin;
    if (*finding != FINDING_NOT_ASKED)
        return *finding;
    bool has_coin =
        coin == COIN_OWN || (row->aux_code != nullptr && search->view->pool->aux_chain != nullptr);
    search->kind = kind;
    search->coin = coin;
    *finding = has_coin && row->find != nullptr ? row->find(search) : FINDING_ABSENT;
    search->kind = asking;
    search->coin = asking_coin;
    return *finding;
}

enum finding problem_absent_unless(bool is_unknown)
{
    return is_unknown ? FINDING_UNKNOWN : FINDING_ABSENT;
}

bool problem_is_early(const struct problem_search *search, int64_t ms)
{
    return view_now(search->view).mono.ms - search->view->core->process_started.mono.ms < ms;
}

bool problem_may_lack_service(const struct problem_search *search)
{
    return view_turned_away(search->view).all.unserved > 0 ||
           (problem_is_early(search, STRATUM_UNSERVED_MS) &&
            search->mining->work.plan.supply[STRATUM_BOTH_COINS] != SUPPLY_OWN);
}

// Miners of this coin work for a fall-back pool, or are about to.
static bool is_covered(const struct view *view, enum coin coin)
{
    enum stratum_group group = coin == COIN_AUX ? STRATUM_BOTH_COINS : STRATUM_ONE_COIN;
    return view->mining->work.plan.supply[group] == SUPPLY_FALL_BACK ||
           view_choice_is_in_reserve(view, coin);
}

static bool loses_money(const struct view *view, const struct view_problem *problem)
{
    bool has_lost_aux =
        problem->coin == COIN_AUX && !problem->is_first_sync && view_misses_aux(view);
    switch (view_problem_row(problem->kind)->cost) {
    case COST_NONE:
        break;
    case COST_DIRECT:
        return (problem->is_error || problem->idles_miner) && !problem->may_be_stranger;
    case COST_WORK:
        return (problem->is_error || has_lost_aux) && !problem->is_intended &&
               view_has_miners(view) && !is_covered(view, problem->coin);
    }
    return false;
}

static bool fails_health(const struct view *view, const struct view_problem *problem)
{
    enum problem_health health = view_problem_row(problem->kind)->health;
    if (health == HEALTH_FAILS_IF_STILL)
        return view_choice_is_still(view);
    return health == HEALTH_FAILS && !view_choice_is_elsewhere(view, problem->coin) &&
           view->mining->work.plan.coins[problem->coin].source == WORK_SOURCE_DAEMON;
}

enum finding problem_add(struct problem_search *search, struct view_problem problem)
{
    problem.kind = search->kind;
    problem.coin = search->coin;
    enum problem_subject subject = view_problem_row(problem.kind)->subject;
    problem.is_first_sync = problem.kind == PROBLEM_NO_DAEMON &&
                            view_first_sync(search->view, problem.coin) > SYNC_STALLED;
    problem.is_for_guests = problem.coin == COIN_AUX && subject == SUBJECT_SOURCE &&
                            search->mining->work.is_aux_for_guests &&
                            !view_has_daemon(search->view, COIN_AUX);
    problem.is_step = !(subject == SUBJECT_EFFECT && search->has_fault) &&
                      view_checklist_explains(search->view, &problem);
    problem.is_loss = loses_money(search->view, &problem);
    problem.fails_health = fails_health(search->view, &problem);
    search->has_fault |= !problem.is_step && subject != SUBJECT_OWN &&
                         (problem.coin == COIN_OWN || problem.is_error);
    problem_end_sentence(&search->text);
    struct error payee;
    if (problem.names_upstream || subject == SUBJECT_FALL_BACK) {
        payee = view_upstream_payee(search->view);
        problem.payee = payee.text;
        if (search->is_private)
            write_format(&search->text, " %s", payee.text);
    }
    problem.text = problem_finish(&search->text);
    problem.advice = problem_finish(&search->advice);
    search->visit(search->context, &problem);
    buffer_reset(&search->text);
    buffer_reset(&search->advice);
    return FINDING_PRESENT;
}

enum finding problem_add_worded(struct problem_search *search, struct view_problem problem)
{
    problem_begin_sentence(&search->text, problem.text);
    write_text(&search->advice, problem.advice);
    return problem_add(search, problem);
}

const char *problem_coin_title(const struct problem_search *search, enum coin coin)
{
    return chain_title(pool_coins_chain(search->view->pool, coin));
}

const char *problem_daemon_product(const struct problem_search *search, enum coin coin)
{
    return view_daemon_program(search->view, coin, "").name;
}
