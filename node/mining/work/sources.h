// The two sources of one coin's templates: the owner's daemons, and the peers (borrower.h). Each
// keeps its own newest template. Events only change the facts here; plan_choose picks the source.
#ifndef SHOAL_NODE_MINING_WORK_SOURCES_H
#define SHOAL_NODE_MINING_WORK_SOURCES_H

#include "node/mining/daemons/agreement.h"
#include "node/mining/daemons/blocks_handed.h"
#include "node/mining/daemons/daemons.h"
#include "node/mining/plan.h"

struct books;
struct node_borrower;

struct coin_sources {
    // Borrowed
    struct node_daemons *daemons;
    struct node_borrower *borrower;
    const struct books *books;
    const struct blocks_handed *handed;
    // State
    struct block_template *own; // the daemons' newest, or a provisional one; nullptr: none
    struct mono_time own_at;    // when it came; MONO_NEVER once the next one is requested
    bool is_new_block;          // the daemons have reported a block since the last sources_follow
    bool has_failed_since;      // all daemons have failed since `own` came
    struct error expiry;        // why `own` has expired; empty if it has not
    bool is_refused;            // the self-check has stopped the work on the daemons' templates
    struct agreement agreement;
    bool seeks_peers;
    struct mono_time level_at;       // when the peers were last not ahead
    struct mono_time starting_until; // deadline for the daemons' first template
    struct mono_time untried_until;  // deadline for the peers' first template, during a search
};

void sources_open(struct coin_sources *sources);
// Forgets the daemons' template.
void sources_drop_own(struct coin_sources *sources);

// The events template_changed and work_unsafe of the daemons. The context is the struct above.
void sources_template_changed(void *context, struct block_template *block_template,
                              bool is_new_block);
void sources_template_expired(void *context, const char *reason);
// Restores a template of the previous process in a live upgrade. False if its source is gone.
bool sources_continue(struct coin_sources *sources, struct block_template *block_template);

// Call sources_look before plan_choose and sources_follow after it, at each turn of the loop.
struct coin_facts sources_look(struct coin_sources *sources, struct now now);
struct chosen_template {
    struct block_template *block_template; // borrowed; nullptr: none
    bool is_new_block;                     // its daemon has reported it as that of a new block
};
struct chosen_template sources_follow(struct coin_sources *sources, const struct coin_plan *plan,
                                      struct now now);
// The next time at which the facts change without an event.
struct mono_time sources_deadline(const struct coin_sources *sources, struct now now);

#endif
