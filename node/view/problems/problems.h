// Decides what counts as a problem of the node, and describes it. The status, the banner of the
// dashboard, the probes of health and readiness, and notifications show these answers.
#ifndef SHOAL_NODE_VIEW_PROBLEMS_PROBLEMS_H
#define SHOAL_NODE_VIEW_PROBLEMS_PROBLEMS_H

#include <stddef.h>
#include "node/view/view.h"
#include "node/view/problems/kinds.h"

#define VIEW_SOLO_TEXT "Miners mine solo. A block pays only its finder."

// Kind and coin stay the same for as long as a problem lasts; its texts may change.
struct view_problem {
    enum problem_kind kind;
    enum coin coin;      // COIN_OWN for a problem that is not about one coin
    bool is_error;       // miners or payouts are affected; otherwise it is a warning
    bool is_intended;    // the operator has caused it, for example by draining
    bool names_upstream; // its text says that miners work for a fall-back pool
    bool is_pause_cause; // its text is the reason to give while miners are not served
    bool is_about_seeds;
    bool is_urgent;       // it is notified at once and on its own, as a problem about a block is
    bool idles_miner;     // a warning by which one miner earns nothing, or only solo
    bool may_be_stranger; // the miner is outside the node's network, so the owner loses nothing
    bool is_for_guests; // it concerns only guests, and any stranger can be one: it is not notified
    bool is_first_sync; // a daemon is not ready yet, but nothing is wrong with it
    bool is_step;       // a setup step of a new node, not a fault (checklist.h)
    bool is_loss;       // the owner loses money by it now, according to the row's `cost`
    bool fails_health;  // according to the row's `health`
    const char *text;   // sentences; the first one names the problem
    const char *advice; // what to do
    // The user at the fall-back pool, if the problem is about one; else nullptr. Not for visitors,
    // so `text` includes it only in a private search.
    const char *payee;
    // The time of the newest incident, or of the last step of a problem that gets worse in steps.
    // Each new time is notified. It is 0 for a problem that is a steady state.
    struct wall_time happened_at;
    size_t affected; // devices; each new maximum is notified. 0: not counted
};
// The texts are valid during the call.
typedef void view_problem_visit(void *context, const struct view_problem *problem);

struct findings {
    enum finding of[PROBLEM_KINDS_COUNT][COINS_COUNT];
};

// Visits all problems, the most important first, also those of private kinds. Only private texts
// name the owner's payee.
struct findings view_each_problem(const struct view *view, bool is_private,
                                  view_problem_visit *visit, void *context);
void view_each_problem_in(const struct view *view, enum problem_list list,
                          view_problem_visit *visit, void *context);
// Visits the first problem that /healthz lists, if any, with a sentence on where miners work
// meanwhile. is_private: the reader may see failing seeds, and the user at that pool.
void view_first_problem(const struct view *view, bool is_private, view_problem_visit *visit,
                        void *context);

// Miners that work for a fall-back pool count as served.
struct view_readiness {
    bool is_ready;      // miners are served
    const char *reason; // why they get no own work of the node; nullptr while they do
};
struct view_readiness view_readiness(const struct view *view);
// True if the owner's miners are connected, or probably would be if the node did not turn them
// away. A remote miner counts only after a valid share.
bool view_has_miners(const struct view *view);
bool view_is_mining_solo(const struct view *view);

#endif
