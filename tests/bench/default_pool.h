// The pool of benchmarks that drive the engines directly: what `shoal pool new` writes, on the easy
// coin of share_maker.h. As in any small pool, window_blocks limits the payout window.
#ifndef SHOAL_TESTS_BENCH_DEFAULT_POOL_H
#define SHOAL_TESTS_BENCH_DEFAULT_POOL_H

#include <stdlib.h>
#include "tests/bench/bench.h"
#include "tests/support/share_maker.h"

static inline void default_pool(struct pool *pool)
{
    struct pool fresh;
    struct pool_error error;
    pool_defaults_new(&fresh, chain_params_by_code(CHAIN_DEVCHAIN));
    maker_pool(pool, fresh.link_spacing, fresh.grains_per_link);
    pool->body_grains_max = fresh.body_grains_max;
    pool->window_blocks = BENCH_SIZE(fresh.window_blocks, 20);
    pool->window_multiple = 1000000000;
    if (!pool_finish(pool, &error))
        abort();
}

#endif
