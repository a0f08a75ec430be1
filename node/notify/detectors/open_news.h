// The blocks of one coin whose loss must be reported: those found here, and those whose payments
// were reported. money.c follows each until it is mature or lost.
#ifndef SHOAL_NODE_NOTIFY_DETECTORS_OPEN_NEWS_H
#define SHOAL_NODE_NOTIFY_DETECTORS_OPEN_NEWS_H

#include "node/base/encoding/codec.h"
#include "node/base/encoding/hash.h"

// Without a daemon no block is final, so the list can fill. The oldest, deepest one is then
// dropped.
#define OPEN_NEWS_MAX 512

struct open_block {
    struct hash256 id;
    bool is_found_here, is_payment_reported;
};

// A zeroed struct is empty.
struct open_news {
    bool has_begun;
    uint64_t find_number;                    // of the last find that was considered
    struct open_block blocks[OPEN_NEWS_MAX]; // oldest first
    size_t count;
};

// The entry of this block, which is added if there is none.
struct open_block *open_news_get(struct open_news *news, const struct hash256 *id);
bool open_news_has_payment(const struct open_news *news, const struct hash256 *id);
void open_news_fields(struct codec *codec, struct open_news *news);

#endif
