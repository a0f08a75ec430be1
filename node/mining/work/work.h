// Creates the work of this node's miners: facts -> plan -> template -> mint -> job -> every
// session. Events only change facts or request new work. The end of the loop's turn then has two
// steps:
//
//   work_follow_sources  always: takes the template that the plan chooses for each coin
//   work_make            on a new block, link or plan, and every 30 s: moves the miners as the plan
//                        says, and makes their jobs. Without jobs, it runs every second
//
// Only plan.h decides. If no jobs can be made of a new template, miners keep their last ones
// for up to a minute; then that failure becomes a fact.
#ifndef SHOAL_NODE_MINING_WORK_WORK_H
#define SHOAL_NODE_MINING_WORK_WORK_H

#include "node/base/telemetry/trace.h"
#include "node/io/daemon/backend.h"
#include "node/io/daemon/proposal.h"
#include "node/mining/core.h"
#include "node/mining/work/grain_shift.h"
#include "node/mining/work/surge.h"
#include "node/mining/plan.h"

struct coin_mining;
struct feeds;
struct net_timer;
struct node_clock;
struct node_merged;
struct stopwatch;
struct swarm;

// Data shared by all jobs of one template. The jobs in the Stratum engine hold the references.
struct node_workbase {
    struct mint *mint;
    struct block_template *block_template;
    struct block_template *aux_template; // of the auxiliary chain; nullptr: none
    struct buffer prefix;     // of the coinbase; if mint->is_solo, each miner has its own
    struct hash256 solo_salt; // random, so that the solo coinbases of two works differ
    const char *solo_text;    // as plan_solo_text; nullptr after a live upgrade
    // The daemons that sent the templates; empty for a borrowed one, and after a live upgrade.
    char daemons[COINS_COUNT][PROPOSAL_URL_SIZE];
};

struct paced_fetch {
    struct hash256 id;
    struct mono_time again_at;
};

struct node_work {
    // Borrowed
    const struct node_core *core;
    struct stopwatch *stopwatch;
    struct stratum *stratum;
    struct feeds *feeds;
    struct swarm *swarm;
    struct coin_mining *coins; // COINS_COUNT of them
    struct node_merged *merged;
    struct node_clock *clock;
    // State
    struct work_facts facts;
    struct work_plan plan;  // chosen from `facts`
    bool is_aux_for_guests; // only guests have made facts.is_aux_required true
    struct net_timer *facts_timer;
    struct block_template *block_template; // the chosen one; nullptr: none
    bool is_template_new;                  // no work has been served on it
    struct hash256 new_tip;     // the daemon's tip, while its header is fetched; zero: none
    struct mint *mint;          // the newest; nullptr before the first
    struct address_parts parts; // the fraction of the pool that each address has (grain_shift.h)
    struct surge surge;
    // Previous block of the work that is served; zero: none is served
    struct hash256 prev;
    struct net_timer *timer;        // next renewal or retry
    struct mono_time renew_at;      // of the work that is served
    bool is_wanted;                 // create new work at the end of this turn
    bool is_loan_broken;            // a lender may have forgotten the templates of the present jobs
    struct paced_fetch lost_header; // the last damaged header requested from the daemon
    struct paced_fetch daemon_header; // prev of a daemon's template that no job uses
    bool is_fetching_headers;
    struct hash256 fetched_tip; // of the last fetch
    bool has_daemon_rules;      // the newest work is that of a daemon which disagrees with the pool
    // Since when the template is newer than the work served; or MONO_NEVER
    struct mono_time stale_since;
    // Counts jobs while swarm_wants_proof, so that one in JOBS_PER_PROOF carries the node tag.
    uint64_t jobs_made;
    // The last log lines, and when each may be repeated.
    enum mint_result mint_logged;
    struct mono_time mint_log_again_at;
    struct work_plan logged;
    struct mono_time chain_log_again_at;
};

void work_open(struct node_work *work);
void work_close(struct node_work *work);
// Requests new work at the end of this turn of the loop.
void work_want(struct node_work *work);
// True while the jobs of an empty block should pause, so that the daemon's template is parsed
// sooner.
bool work_waits_for_parser(const struct node_work *work);
// True while all miners get solo jobs, because this node may not mint.
bool work_is_alone(const struct node_work *work);
// True while the daemon and the pool disagree about the coin's upgrade.
bool work_disagrees(const struct node_work *work);
// Called after a found block: the next work waits for the daemon's template on it.
void work_leave_to_next_block(struct node_work *work);
// The daemons were replaced: pending requests to the old ones get no answer.
void work_daemons_changed(struct node_work *work);

// The daemon has accepted a block: miners get an empty block on it until its template arrives. That
// takes the daemon tens of milliseconds.
void work_tip_changed(void *context, const struct hash256 *tip);
void work_headers_arrived(void *context, const uint8_t *headers, size_t count);
bool work_has_header(void *context, const struct hash256 *id);
void work_headers_finished(void *context, const struct hash256 *tip, enum headers_result result);
void work_fetch_headers(struct node_work *work, const struct hash256 *tip);
// As work_fetch_headers, but once a minute per id: a daemon on another chain can never supply it.
void work_fetch_now_and_then(struct node_work *work, struct paced_fetch *last,
                             const struct hash256 *id, struct now now);
// Asks the daemon for a stored header that is damaged; for the same one once a minute.
void work_fetch_lost_header(struct node_work *work, struct now now);

// Renews the facts of the sources and the plan, and requests new work if miners need it.
void work_follow_sources(struct node_work *work);
// True in the first seconds, while the first work waits for a template of the auxiliary chain. That
// may arrive a little later than the other.
bool work_awaits_aux(const struct node_work *work);
// Creates new work from the newest template and the best link, or logs why it cannot.
void work_make(struct node_work *work);
// Creates work as work_make does, without serving it, also while its blocks are refused. It has a
// block of this coin, on a template of a daemon. nullptr if there is none now; else free it with
// work_released.
struct node_workbase *work_draft(struct node_work *work, enum coin coin);
enum trace_source work_template_source(const struct block_template *block_template);
// The first header time of its jobs.
uint32_t work_time(const struct node_workbase *base);
// While the daemon of a coin refuses the node's blocks, miners are treated as if it were down.
void work_set_refused(struct node_work *work, enum coin coin, bool is_refused);
// True while miners with an address on the auxiliary chain are disconnected for lack of its work.
bool work_refuses_both_coins(const struct node_work *work);
// Asks miners to reconnect elsewhere (client.reconnect), and serves none until work_undrain.
void work_drain(struct node_work *work);
void work_undrain(struct node_work *work);
// While the node rests from the pool, it makes solo jobs (credit_watch.h).
void work_set_resting(struct node_work *work, bool is_resting);
// Sets the facts of these names. Call it before work_make in the same turn.
void work_set_doubts(struct node_work *work, bool is_in_doubt, bool has_old_tips);
// Continues a drain that began before a live upgrade.
void work_stay_drained(struct node_work *work);
// The drain as the reason why no miner is served; nullptr if the node is not drained.
const char *work_drain_reason(const struct node_work *work);
void work_clear_base(struct node_workbase *base);
// Clears and frees a struct node_workbase.
void work_released(void *context, void *owner);
// Serves the previous process's work after a live upgrade. New jobs have its templates until a
// daemon or a lender sends others.
void work_continue(struct node_work *work, const struct node_workbase *base);

#endif
