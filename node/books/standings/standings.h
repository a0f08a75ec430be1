// Standings and milestones of addresses and teams, computed from the share-chain. Nodes that follow
// the same chain from the same link get the same results. docs/protocol/standings.md defines each
// number.
//
// The module counts the best chain link by link, in short steps. After a reorganisation it returns
// to an older state and counts again from there. That state is also in the store, so the counts
// survive restarts, pruning and a replacement of the chain. A share counts at its own time.
#ifndef SHOAL_NODE_BOOKS_STANDINGS_STANDINGS_H
#define SHOAL_NODE_BOOKS_STANDINGS_STANDINGS_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/env.h"
#include "node/base/team.h"
#include "sharechain/sharechain.h"

// At the limit, the addresses and team members with the least work are dropped. See Limits in
// docs/protocol/standings.md.
#define STANDINGS_ADDRESSES_MAX  4096
#define STANDINGS_TEAMS_MAX      512
#define STANDINGS_MILESTONES_MAX 4096 // older ones are dropped

struct standings;

// env and chain are borrowed; the chain is loaded. store: that of the chain, or nullptr to save no
// states. Returns nullptr if the store cannot be read.
struct standings *standings_new(const struct env *env, struct sharechain *chain,
                                struct store *store);
void standings_free(struct standings *standings);
// Spends a few milliseconds on counting links towards the best tip and on saving. Returns true if
// it should be called again soon. Call it whenever the chain may have changed (it is cheap
// otherwise), but not from an event of the chain. While the node catches up, it saves only to stay
// ahead of pruning. A pending read ends the step; the next call continues at the same link.
bool standings_follow(struct standings *standings, bool is_catching_up);
// Lets the periods of rankings move on while the pool makes no links.
void standings_set_clock(struct standings *standings, int64_t now_s);

enum standings_kind {
    STANDINGS_HASHRATE, // by credited work
    STANDINGS_BEST_SHARE,
    STANDINGS_STREAK,
    STANDINGS_BLOCKS
};
enum standings_period { STANDINGS_DAY, STANDINGS_WEEK, STANDINGS_ALL };
// The subject of a list: addresses, teams, or the members of one team with their work for it.
enum standings_subject { STANDINGS_ADDRESSES, STANDINGS_TEAMS, STANDINGS_MEMBERS };
#define STANDINGS_SUBJECTS_COUNT 3

// The work of the links after the last one that has a block.
struct standings_round {
    uint32_t since; // time of that link; 0: unknown
    struct u256 work;
};

// The range of links counted.
struct standings_view {
    bool is_known;       // false: nothing was counted yet; the other fields are unset
    uint32_t height;     // of the last link counted
    struct hash256 id;   // id of this link
    uint32_t time;       // time of this link
    uint32_t since;      // the first link counted
    uint32_t since_time; // time of the link before it
    struct standings_round round;
};
struct standings_view standings_view(const struct standings *standings);
// The start of the period, and the seconds of it that were counted (at least 1).
uint32_t standings_period_start(const struct standings *standings, enum standings_period period,
                                uint32_t *seconds);

struct standings_entry {
    struct u256 rank; // sort key in a list, the largest first
    enum standings_subject subject;
    struct script script; // of an address or a member
    struct team team;     // of a team or a member
    // Within the period:
    struct u256 work;
    double hashrate;
    uint64_t shares;
    uint64_t blocks;
    struct hash256 best; // lowest hash; only with shares > 0
    // Within all counted links:
    uint32_t streak_days; // current streak; 0 if it has ended
    uint32_t streak_longest_days;
    uint32_t first_at; // time of the earliest credited share; 0: none
    uint32_t last_at;
};

struct standings_query {
    enum standings_subject subject;
    enum standings_kind kind;
    enum standings_period period;
    struct team team; // for STANDINGS_MEMBERS
};
// All entries with a value above zero, the best first, as an array that the caller frees.
struct standings_entry *standings_rank(const struct standings *standings,
                                       const struct standings_query *query, size_t *count);
// The entry of one address or team; false if it has none.
bool standings_find(const struct standings *standings, const struct standings_entry *who,
                    enum standings_period period, struct standings_entry *found);
// The number of members of a team.
size_t standings_members(const struct standings *standings, const struct team *team);
// The team for which the address did most work; false if there is none.
bool standings_main_team(const struct standings *standings, const struct script *script,
                         struct team *team);
// The total work of all addresses in a period.
struct u256 standings_work(const struct standings *standings, enum standings_period period);

// The recent work of an address, up to the last link counted: that of an hour or two, or of up to a
// week if the address has few shares. All zero without any share.
struct standings_pace {
    double hashrate; // 0 with a single share
    double work;
    uint64_t shares;
    uint32_t since;   // start of the period
    uint32_t last_at; // time of the latest credited share of the address
};
struct standings_pace standings_pace(const struct standings *standings,
                                     const struct script *script);

// The credits of an address on a day of UTC. The last STANDINGS_DAYS days are kept; earlier ones
// may be zero.
#define STANDINGS_DAYS 7
struct standings_day {
    double work;
    uint64_t shares;
};
struct standings_day standings_day(const struct standings *standings, const struct script *script,
                                   int64_t day);

enum milestone_kind {
    MILESTONE_FIRST_GRAIN, // an address's first credited share
    MILESTONE_GRAINS,      // its 10th, 100th, ...
    MILESTONE_BLOCK,       // a block found by the address
    MILESTONE_BEST_SHARE,  // the lowest hash of the pool so far
    MILESTONE_STREAK       // its longest streak reached 7, 30, 100, 365, 730, ... days
};
const char *milestone_kind_text(enum milestone_kind kind);

struct milestone {
    uint64_t number; // 1, 2, ... since standings_view.since
    enum milestone_kind kind;
    struct script script;
    uint64_t value;       // shares, blocks or days; for a best share the number of earlier ones
    struct hash256 share; // id of the share that reached it
    struct hash256 pow;
    uint32_t height; // height of the link that credits the share
    uint32_t time;
};
// The i-th stored milestone, the newest first; false past the end.
bool standings_milestone(const struct standings *standings, size_t i, struct milestone *milestone);

#endif
