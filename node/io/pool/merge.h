// Merges the records that belong to the node, such as payments, from the store of an earlier pool
// into the store in use. The books decide about records of CARRY_MERGE (node/books/intake.h).
//
// The earlier store never changes, and a merge that is repeated adds nothing twice. So a merge that
// a crash or a full disk has ended is done again. It blocks on the disk, and keeps a few
// megabytes in memory. After a failure, no function reads or writes any more.
#ifndef SHOAL_NODE_IO_POOL_MERGE_H
#define SHOAL_NODE_IO_POOL_MERGE_H

#include "node/io/pool/coins.h"
#include "sharechain/store/record.h"

enum pool_merge_result {
    POOL_MERGE_OK,
    POOL_MERGE_READ_FAILED,
    POOL_MERGE_WRITE_FAILED, // or the disk is nearly full
    POOL_MERGE_TOO_LARGE,    // for a live upgrade
};
// The cause and what to do.
const char *pool_merge_result_text(enum pool_merge_result result);

struct pool_merge {
    struct store *from, *to;
    const struct pool *from_pool, *to_pool;
    bool is_live; // in a live upgrade, miners wait and puts stay in memory
    enum pool_merge_result result;
    size_t step_bytes; // read from earlier stores since the last commit
};

// A coin by its numbers in both stores.
struct merge_coin {
    enum coin from, to;
    const struct chain_params *chain;
};
// False if no coin has this number in the earlier store.
bool pool_merge_coin(const struct pool_merge *merge, unsigned number, struct merge_coin *coin);

// Where a store has the records of one kind and coin.
struct merge_place {
    enum record_kind kind;
    bool has_coin; // the coin is the first byte of the keys
    enum coin coin;
};

// The keys of these functions lack the byte of the coin.
// Walks the earlier store. The visitor may call the other functions.
void pool_merge_each(struct pool_merge *merge, struct merge_place place, record_visitor *visitor,
                     void *context);
// Walks the store in use. The visitor must not change it.
void pool_merge_each_own(struct pool_merge *merge, struct merge_place place,
                         record_visitor *visitor, void *context);
// A value that is read replaces the content of `out`.
enum found pool_merge_get_earlier(struct pool_merge *merge, struct merge_place place,
                                  struct bytes_view key, struct buffer *out);
// These work on the store in use.
enum found pool_merge_get(struct pool_merge *merge, struct merge_place place, struct bytes_view key,
                          struct buffer *out);
void pool_merge_put(struct pool_merge *merge, struct merge_place place, struct bytes_view key,
                    struct bytes_view value);
// Puts the record unless it exists.
void pool_merge_add(struct pool_merge *merge, struct merge_place place, struct bytes_view key,
                    struct bytes_view value);

// Adds the missing records of one kind.
void pool_merge_kind(struct pool_merge *merge, enum record_kind kind);
// Calls pool_merge_kind for all kinds of CARRY_ADD and CARRY_BY_COIN.
void pool_merge_plain_kinds(struct pool_merge *merge);

#endif
