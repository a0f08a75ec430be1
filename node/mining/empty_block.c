#include "node/mining/empty_block.h"

// A clock that is 720 s ahead would lose each fast block, so the parent's time limits that of its
// child. This lead leaves room for the 300 s that a job may add, and for rolling.
#define LEAD_S 120

struct block_template *empty_block_template(const struct sharechain *chain, uint32_t version,
                                            const struct header_node *prev,
                                            struct mono_time prev_since, struct now now)
{
    const struct header_chain *headers = sharechain_headers(chain);
    uint32_t min_time = header_chain_time_min(headers, prev);
    int64_t time = wall_seconds(now.wall);
    int64_t latest = prev->time + (now.mono.ms - prev_since.ms) / 1000 + LEAD_S;
    if (pace_is_fast(prev->pace, prev->height + 1) && time > latest)
        time = latest;
    struct header header = {
        .version = version, .prev = prev->id, .time = time > min_time ? (uint32_t)time : min_time};
    header.bits = header_chain_required_bits(headers, prev, header.time);
    return block_template_new_empty(sharechain_pool(chain)->chain, prev->pace, &header,
                                    prev->height + 1, min_time);
}
