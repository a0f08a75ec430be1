#include "tests/sim/credit/pass.h"

#include "sharechain/state.h"

#define PEER        1
#define FETCH_DEPTH 64 // links that a node fetches below a share

struct fetch {
    const struct sharechain *from;
    struct sharechain *to;
    unsigned depth;
};

static void fetch_share(struct fetch fetch, const struct hash256 *id);

static void fetch_grain(void *context, const struct share_view *grain)
{
    fetch_share(*(const struct fetch *)context, &grain->id);
}

// Copies a share with all that it refers to, as a node requests these from the sender.
static void fetch_share(struct fetch fetch, const struct hash256 *id)
{
    struct share_view view;
    if (fetch.depth++ == FETCH_DEPTH || !sharechain_share(fetch.from, id, &view))
        return;
    if (view.is_link ? find_entry_link(fetch.to, id) != nullptr
                     : sharechain_has_share(fetch.to, id))
        return;
    fetch_share(fetch, &view.anchor);
    // Each grain would try the refused links again, and the time would grow exponentially.
    if (find_entry_link(fetch.from, &view.anchor) != nullptr &&
        find_entry_link(fetch.to, &view.anchor) == nullptr)
        return;
    struct buffer share = buffer_init(SHARE_SIZE_MAX);
    struct buffer body = buffer_init(CHAIN_BODY_MAX);
    bool has_body = view.is_link &&
                    sharechain_each_included(fetch.from, id, fetch_grain, &fetch) == FOUND_YES &&
                    sharechain_body_bytes(fetch.from, id, &body) == FOUND_YES;
    if (sharechain_share_bytes(fetch.from, id, &share) == FOUND_YES)
        sharechain_add_share(fetch.to,
                             &(struct share_arrival){.source = PEER,
                                                     .bytes = share.data,
                                                     .size = share.size,
                                                     .body = has_body ? body.data : nullptr,
                                                     .body_size = body.size,
                                                     .is_sync = true});
    buffer_clear(&share);
    buffer_clear(&body);
}

void pass_share(const struct full_node *from, struct full_node *to, const struct hash256 *id)
{
    fetch_share((struct fetch){.from = from->chain, .to = to->chain}, id);
}

void pass_new_share(const struct full_node *from, struct full_node *to,
                    const struct made_share *made)
{
    if (maker_add(to->chain, made, PEER) != VERDICT_VALID ||
        (made->body != nullptr && find_entry_link(to->chain, &made->id) == nullptr))
        pass_share(from, to, &made->id);
}
