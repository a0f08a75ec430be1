// One pool for each form in which shares are encoded, for the fuzzers of their decoders.
#ifndef SHOAL_TESTS_FUZZ_POOL_FORMS_H
#define SHOAL_TESTS_FUZZ_POOL_FORMS_H

#include "sharechain/pool/pool.h"

#define POOL_FORMS_COUNT 6

static inline struct pool pool_form(size_t i)
{
    const struct chain_params *segwit = chain_params_by_name("litecoin");
    const struct pool forms[POOL_FORMS_COUNT] = {
        {.version = 1, .chain = segwit},
        {.version = 2, .chain = segwit},
        {.version = 2, .chain = segwit, .aux_chain = aux_chain_row(0)},
        {.version = 3, .chain = segwit, .id = {{1}}},
        {.version = 3, .chain = segwit, .id = {{2}}, .aux_chain = aux_chain_row(0)},
        {.version = 3, .chain = chain_params_by_name("bitcoincash"), .id = {{3}}},
    };
    return forms[i];
}

#endif
