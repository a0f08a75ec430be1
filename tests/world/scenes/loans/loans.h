// Lenders and borrowers in a scene.
#ifndef SHOAL_TESTS_WORLD_SCENES_LOANS_LOANS_H
#define SHOAL_TESTS_WORLD_SCENES_LOANS_LOANS_H

#include "tests/world/scenes/network/cluster.h"

// The lender's log line for each block that it completes.
#define LOGGED_COMPLETED "block of a borrower completed"
// In the finder's log line for a block that has not reached the chain.
#define LOGGED_LOST "fate=\"not delivered\""

// A node of the scene's pool without daemons, not started. It has `seed` as its seed, and names
// no lender.
struct shoal *loans_add_newcomer(const struct scene *scene, const char *name, struct shoal *seed);
// The value of the key `lender` that names this running node.
const char *loans_key(struct shoal *lender);
// Adds a newcomer whose lenders are its seed and, if it is running, the scene's node.
struct shoal *loans_add_borrower(const struct scene *scene, const char *name, struct shoal *seed);
// Changes lend-templates of a running node.
void loans_set_lending(struct shoal *node, bool is_on);
// Turns borrow-templates of a running node off and on.
void loans_lift_bars(struct shoal *node);
// True if the node has work of all coins on the tips of the scene's daemons.
bool loans_is_current(const struct scene *scene, struct shoal *node);
// Starts a borrower, and returns its miner once loans_is_current is true.
struct rig *loans_start(const struct scene *scene, struct shoal *borrower, const char *miner);
// Finds a block of all coins. True if it becomes the tip of the scene's daemons.
bool loans_find_block(const struct scene *scene, struct rig *rig);
// True if the node's status reports a lost block as a problem.
bool loans_reports_loss(struct shoal *node);
// Fails the test if the node has banned a peer, or has made an invalid share.
void loans_assert_harmless(struct shoal *node);

#endif
