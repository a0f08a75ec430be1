#include "node/coin/test_networks.h"
#include <string.h>
#include "node/coin/chain_params.h"

bool chain_is_test(const struct chain_params *chain)
{
    return chain->coin == nullptr;
}

// All networks of a coin have the same daemon.
const struct chain_params *chain_real_network(const struct chain_params *chain)
{
    const struct chain_params *row;
    if (!chain_is_test(chain) || chain_is_toy(chain))
        return nullptr;
    for (size_t i = 0; (row = chain_params_row(i)) != nullptr; i++) {
        if (!chain_is_test(row) && strcmp(row->daemon_product, chain->daemon_product) == 0)
            return row;
    }
    return nullptr;
}

bool chain_has_price(const struct chain_params *chain)
{
    return chain_real_network(chain) == nullptr;
}
