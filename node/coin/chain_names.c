#include "node/coin/chain_names.h"

#include "node/base/bytes.h"
#include "node/coin/chain_params.h"

// Row i of the table that the choice is made from; nullptr after the last one.
static const struct chain_params *row_of(enum chain_choice choice, size_t i)
{
    if (choice != CHAINS_AUX)
        return chain_params_row(i);
    return aux_chain_row(i) == nullptr ? nullptr : &aux_chain_row(i)->params;
}

static bool is_chosen(enum chain_choice choice, const struct chain_params *chain)
{
    return (choice != CHAINS_REACHING_BEFORE || chain->retarget_reaches_before) &&
           (choice != CHAINS_ANY_ANCHOR || chain->allows_any_anchor) &&
           (choice != CHAINS_MERGED || chain->usual_aux_chain != nullptr);
}

struct chain_names chain_names_of(enum chain_choice choice)
{
    struct chain_names names;
    const struct chain_params *chain;
    size_t left = 0;
    struct buffer out = buffer_init_fixed(names.text, sizeof(names.text) - 1);
    for (size_t i = 0; (chain = row_of(choice, i)) != nullptr; i++)
        left += is_chosen(choice, chain) ? 1 : 0;
    for (size_t i = 0; (chain = row_of(choice, i)) != nullptr; i++) {
        if (!is_chosen(choice, chain))
            continue;
        if (choice == CHAINS_MERGED)
            write_format(&out, "%s on ", chain->usual_aux_chain);
        left--;
        write_format(&out, "%s%s", chain->name, left > 1 ? ", " : left == 1 ? " or " : "");
    }
    names.text[out.size] = '\0';
    return names;
}

const char *chain_title(const struct chain_params *chain)
{
    return chain->title != nullptr ? chain->title : chain->name;
}

const char *chain_label(const struct chain_params *chain)
{
    return chain->coin != nullptr ? chain->coin : chain->name;
}
