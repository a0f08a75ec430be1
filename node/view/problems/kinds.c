#include "node/view/problems/kinds.h"
#include <string.h>

#define DECLARE(kind, code) extern const struct problem_kind_row problem_row_##code;
#define LIST(kind, code)    &problem_row_##code,
PROBLEM_KINDS(DECLARE)
static const struct problem_kind_row *const kinds[] = {PROBLEM_KINDS(LIST)};

const struct problem_kind_row *view_problem_row(enum problem_kind kind)
{
    return kinds[kind];
}

const char *view_problem_code(enum problem_kind kind, enum coin coin)
{
    return coin == COIN_AUX && kinds[kind]->aux_code != nullptr ? kinds[kind]->aux_code
                                                                : kinds[kind]->code;
}

enum problem_kind view_problem_of_code(const char *code, enum coin *coin)
{
    for (enum problem_kind kind = 0; kind < PROBLEM_KINDS_COUNT; kind++) {
        for (*coin = COIN_OWN; *coin < COINS_COUNT; ++*coin) {
            if (strcmp(code, view_problem_code(kind, *coin)) == 0)
                return kind;
        }
    }
    *coin = COIN_OWN;
    return PROBLEM_KINDS_COUNT;
}
