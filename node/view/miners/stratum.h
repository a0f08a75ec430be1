// The connections of miners: all together, each one, and those that were refused or banned.
#ifndef SHOAL_NODE_VIEW_MINERS_STRATUM_H
#define SHOAL_NODE_VIEW_MINERS_STRATUM_H

#include "node/base/collections/shortlist.h"
#include "node/base/collections/sorted.h"
#include "node/books/miners/miner_book.h"
#include "node/config/config.h"
#include "node/config/values/host_port.h"
#include "node/view/work/hashrate.h"
#include "stratum/stratum.h"

struct stratum_totals view_stratum_totals(const struct view *view);
// False while the node itself keeps miners away: no work, drained, or stopping.
bool view_is_serving(const struct view *view);

struct view_stratum {
    struct stratum_totals totals;
    struct view_hashrate hashrate;
    const char *pause_effect; // what miners do while they are not served
    bool is_drained;
    struct worker_counts workers;
    // Where miners connect
    uint16_t ports[2 * CONFIG_LIST_MAX];
    size_t ports_count;
    char host[CONFIG_HOST_SIZE]; // "" unless it is configured
    uint16_t port;               // the configured one, else the first; 0: none
    uint16_t customer_port;      // 0: none
    uint32_t fee_percent;        // at that port
    const char *authority_key;   // of Stratum V2
};
void view_stratum(const struct view *view, struct view_stratum *stratum);

struct view_sessions {
    size_t count;
    // Private
    struct stratum_walk walk;
    struct shortlist picks;
};
// Selects the sessions with this address and worker name; nullptr matches any. `page` is a range of
// positions in the list, which has the highest hashrate first.
bool view_sessions_step(struct view_sessions *list, const struct view *view,
                        const struct script *payout, const char *worker, struct sorted_range page);
void view_sessions_clear(struct view_sessions *list);

// A session, with details that are computed only for the rows of a page.
struct view_connection {
    struct stratum_session_view session;
    const char *upstream;       // URL of the fall-back pool that it works for, or nullptr
    const char *split_obstacle; // why a split leaves it out, or nullptr
    struct script aux_payout;   // empty without one
};
// `place` must be below `count`, and within the page. False if that miner has left since.
bool view_sessions_find(const struct view_sessions *list, const struct view *view, size_t place,
                        struct view_connection *row);

// Visits the miners that were refused last, the newest first.
void view_each_refused(const struct view *view,
                       void (*visit)(void *context, const struct stratum_refused_device *device),
                       void *context);
void view_each_miner_ban(const struct view *view, view_ban_visit *visit, void *context);

#endif
