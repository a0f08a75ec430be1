#include "node/view/view_problems_search.h"
#include "node/coin/chain_names.h"
#include "node/io/pool/pool_coins.h"
#include "node/view/view_checklist.h"
#include "node/view/view_upstream.h"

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
    if (words[0] >= 'a' && words[0] <= 'z')
        write_u8(text, (uint8_t)(*words++ - 'a' + 'A'));
    write_text(text, words);
}

void problem_add(struct problem_search *search, struct view_problem problem)
{
    enum problem_subject subject = view_problem_subject(problem.kind);
    problem.is_step = !(subject == SUBJECT_EFFECT && search->has_fault) &&
                      view_checklist_explains(search->view, &problem);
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
}

void problem_add_worded(struct problem_search *search, struct view_problem problem)
{
    problem_begin_sentence(&search->text, problem.text);
    write_text(&search->advice, problem.advice);
    problem_add(search, problem);
}

const char *problem_coin_title(const struct problem_search *search, enum coin coin)
{
    return chain_title(pool_coins_chain(search->view->pool, coin));
}

const char *problem_daemon_product(const struct problem_search *search, enum coin coin)
{
    return pool_coins_chain(search->view->pool, coin)->daemon_product;
}
