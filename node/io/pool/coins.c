#include "node/io/pool/coins.h"

const struct chain_params *pool_coins_chain(const struct pool *pool, enum coin coin)
{
    if (coin == COIN_OWN)
        return pool->chain;
    if (coin == COIN_AUX)
        return pool->aux_chain == nullptr ? nullptr : &pool->aux_chain->params;
    const struct chain_params *chain = chain_params_by_record_number(coin);
    return chain != nullptr && pool_coins_number(pool, chain) == coin ? chain : nullptr;
}

enum coin pool_coins_number(const struct pool *pool, const struct chain_params *chain)
{
    if (chain == pool->chain)
        return COIN_OWN;
    if (pool->aux_chain != nullptr && chain == &pool->aux_chain->params)
        return COIN_AUX;
    return (enum coin)chain->record_number;
}
