// The disk, memory and processor time that faulty peers cost an honest node. All three are
// counted, so a verdict does not depend on the machine.
#include <math.h>
#include "tests/sim/search/search.h"
#include "tests/support/heap.h"

#define DISK_MB_MAX   100 // a day
#define MEMORY_MB_MAX 50
#define CORE_MAX      0.1 // in any minute
// A surge happens once, and has about 200 links of up to 128 grains. Chance decides how many of
// them a faulty miner fills, and whether its branch arrives within one minute.
#define SURGE_DISK_MB_MAX 20 // in all
#define SURGE_CORE_MAX    0.2

// Prices in microseconds, rounded up from a small server.
#define SCRYPT_US     330
#define SHA256D_US    20 // with the other checks of a share, which scrypt needs as well
#define MESSAGE_US    10
#define BYTE_US       0.01
#define RECORD_US     20   // in the store
#define CONNECTION_US 1500 // the handshake, and the signatures of the records that follow

// Bytes stored with a share: its key and its hash, and for a link also its skeleton.
#define SHARE_EXTRA_BYTES 40
#define LINK_EXTRA_BYTES  700

static uint64_t add_counted(struct store *store, struct store_entry *entry)
{
    struct counted_store *counted = ((const struct counted_store *)store->kind)->self;
    counted->bytes += store_entry_size(entry);
    counted->records++;
    return counted->real->add(store, entry);
}

void costs_count_store(struct search_node *node)
{
    struct counted_store *counted = &node->costs.store;
    struct store *store = node->full->store;
    *counted = (struct counted_store){.kind = *store->kind, .self = counted, .real = store->kind};
    counted->kind.add = add_counted;
    store->kind = &counted->kind;
}

static double proof_us(const struct pool *pool)
{
    return SHA256D_US + (pow_algorithm(pool->chain->pow)->is_slow ? SCRYPT_US : 0);
}

void costs_add_honest(struct search *search, const struct new_share *share)
{
    search->honest_bytes += (double)(share->size + SHARE_EXTRA_BYTES);
    search->honest_bytes +=
        share->body != nullptr ? (double)(share->body_size + LINK_EXTRA_BYTES) : 0;
    search->honest_us += proof_us(&search->net->pool) + MESSAGE_US + RECORD_US;
}

static double work_us(const struct search_node *node, const struct network_stats *stats)
{
    const struct host *host = search_host(node);
    uint64_t messages = 0;
    for (size_t i = 0; i < NETWORK_TYPES_COUNT; i++)
        messages += stats->traffic[i].messages_received + stats->traffic[i].messages_sent;
    return (double)host->proofs_checked * proof_us(node->full->pool) +
           (double)messages * MESSAGE_US +
           (double)(host->bytes_received + host->bytes_sent) * BYTE_US +
           (double)node->costs.store.records * RECORD_US +
           (double)(stats->accepted + stats->dialled) * CONNECTION_US;
}

// The usual traffic is small and counts too, except while the node catches up.
static void sample(struct search_node *node, bool is_new_minute)
{
    struct costs *costs = &node->costs;
    struct network_stats stats = full_node_stats(node->full);
    struct chain_port_stats port;
    struct sharechain_counts counts = sharechain_counts(node->full->chain);
    chain_port_stats(node->full->port, &port);
    size_t buffered = stats.memory + stats.gossip.memory + counts.waiting_bytes + port.held_bytes;
    costs->buffered_most = buffered > costs->buffered_most ? buffered : costs->buffered_most;
    if (node->joining_ms >= 0)
        costs->work_us = NAN;
    if (node->joining_ms >= 0 || !is_new_minute)
        return;
    double us = work_us(node, &stats) - node->search->honest_us;
    if (!isnan(costs->work_us))
        costs->minute_most_us = fmax(costs->minute_most_us, us - costs->work_us);
    costs->work_us = us;
}

void costs_each_second(struct search *search)
{
    int64_t second = search->now_ms / 1000;
    for (size_t i = 0; i < search->plan.nodes_count; i++) {
        struct search_node *node = &search->nodes[i];
        if (second == 0) {
            node->costs.bytes_at_join = node->costs.store.bytes;
            node->costs.work_us = NAN;
        }
        if (search_is_honest(node) && search_is_up(node) &&
            (second % 5 == 0 || node->joining_ms >= 0))
            sample(node, second % 60 == 0);
    }
}

// The store outlasts a stop, so it does not count as memory.
void costs_stop(struct search_node *node)
{
    int64_t before = heap()->bytes;
    full_node_stop(node->full);
    int64_t freed = before - heap()->bytes;
    node->costs.freed_most = freed > node->costs.freed_most ? freed : node->costs.freed_most;
    node->costs.work_us = NAN;
}

// Disk counts all writes, also of data that is deleted later, except a newcomer's first fetch.
void costs_report(struct search *search, bool is_surge)
{
    const struct costs *control = &search->nodes[search_control_index(search)].costs;
    struct report *report = search->run->report;
    double disk = 0, memory = 0, minute_us = 0;
    for (size_t i = 0; i < search_control_index(search); i++) {
        struct search_node *node = &search->nodes[i];
        const struct costs *costs = &node->costs;
        if (!search_is_honest(node))
            continue;
        costs_stop(node);
        if (node->has_joined)
            disk = fmax(disk,
                        (double)(costs->store.bytes - costs->bytes_at_join) - search->honest_bytes);
        memory = fmax(memory, (double)(costs->freed_most - control->freed_most) +
                                  (double)costs->buffered_most);
        minute_us = fmax(minute_us, costs->minute_most_us);
    }
    if (is_surge)
        report_at_most(report, "added writes to the disk, in all", disk / 1e6,
                       (struct unit){"MB", 1}, SURGE_DISK_MB_MAX);
    else
        report_at_most(report, "added writes to the disk, a day",
                       disk / 1e6 * 86400 / (PLAN_END_S - PLAN_CALM_S), (struct unit){"MB", 1},
                       DISK_MB_MAX);
    report_at_most(report, "added memory", memory / 1e6, (struct unit){"MB", 1}, MEMORY_MB_MAX);
    report_at_most(report, "processor time in the busiest minute", minute_us / 60e6,
                   (struct unit){"cores", 3}, is_surge ? SURGE_CORE_MAX : CORE_MAX);
}
