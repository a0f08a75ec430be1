// The reasons to refuse a start that follow from the settings and the pool. The start and `shoal
// config` both use them, so add each new reason here. Blocks on the disk.
#ifndef SHOAL_NODE_IO_START_CHECK_H
#define SHOAL_NODE_IO_START_CHECK_H

#include "node/base/error.h"
#include "node/coin/script.h"
#include "node/config/config.h"
#include "sharechain/pool/pool.h"

// Reads the configured pool. False if no node can start in it.
bool start_check_read_pool(const struct config *config, struct pool *pool, struct error *error);
// Reads the addresses of stratum-fee. They are empty without a fee.
bool start_check_read_fee(const struct config *config, const struct pool *pool, struct payee *payee,
                          struct error *error);
bool start_check(const struct config *config, const struct pool *pool, struct error *error);
// The part of start_check that a reload needs.
bool start_check_aux_daemon(const struct config *config, const struct pool *pool,
                            struct error *error);
// Sets the error of a node that has no seed and no other way to find peers, and returns false. Only
// the start can tell that for sure, because saved peers replace a seed.
bool start_check_refuse_seedless(const struct config *config, const struct pool *pool,
                                 struct error *error);

#endif
