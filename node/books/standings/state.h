// Internal to node/books/standings: standings.c (follows the chain), count.c (counts links in
// rows), save.c (encodes states), store.c (keeps them in the store), rank.c (ranked lists), pace.c
// (recent hashrates).
#ifndef SHOAL_NODE_BOOKS_STANDINGS_STATE_H
#define SHOAL_NODE_BOOKS_STANDINGS_STATE_H

#include "node/base/collections/map.h"
#include "node/coin/pow/sha256.h"
#include "node/books/standings/standings.h"

#define HOUR_S      3600u
#define DAY_S       86400u
#define HOURS_COUNT 24u // per day
#define DAYS_COUNT  ((unsigned)STANDINGS_DAYS)

// Credited work of an hour, a day, or all time.
struct credited_work {
    uint32_t number; // hour or day since 1970; 0: empty
    uint64_t shares;
    uint64_t blocks;
    struct u256 work;
    struct hash256 best; // valid if shares > 0
};

// The tallies of an address, a team, or a member of a team.
struct standings_row {
    enum standings_subject subject;
    struct script script;
    struct team team;
    struct credited_work all;
    struct credited_work hours[HOURS_COUNT]; // at index number % HOURS_COUNT, replacing older ones
    struct credited_work days[DAYS_COUNT];
    uint32_t first_at, last_at;
    uint32_t streak; // consecutive days up to streak_day
    uint32_t streak_day;
    uint32_t streak_longest;
};

struct counted_share {
    struct hash256 id;
    struct hash256 pow;
    struct script script;
    struct team team;
    struct u256 weight;
    struct u256 fee;
    uint32_t time; // its own, but not later than that of its link
    bool is_credited;
    bool is_block;
};

// The data of a link that is counted. The first share is the link's own.
struct counted_link {
    struct hash256 id;
    uint32_t height;
    uint32_t time;
    size_t shares_count, shares_capacity;
    struct counted_share *shares;
};

// The result of counting the links since..height; saved and restored as a whole.
struct standings_state {
    const struct env *env;
    struct standings_view at;
    struct standings_row **rows;
    size_t rows_count, rows_capacity;
    size_t counts[STANDINGS_SUBJECTS_COUNT];
    struct map *keys;             // subject, script and team -> row
    struct milestone *milestones; // oldest first
    size_t milestones_count, milestones_capacity;
    uint64_t milestones_made;
    uint64_t records; // number of best shares so far
    struct hash256 best;
};

// count.c
void state_clear(struct standings_state *state);
// Clears all counts. Call it before the first use, too, with state->env set.
void state_reset(struct standings_state *state);
// Both replace `to`. state_move leaves `from` cleared.
void state_copy(struct standings_state *to, const struct standings_state *from);
void state_move(struct standings_state *to, struct standings_state *from);
// True if the state's last link is on the best chain, and the credits after it are known.
bool state_can_continue(const struct standings_state *state, const struct sharechain *chain);
struct standings_row *state_find(const struct standings_state *state,
                                 enum standings_subject subject, const struct script *script,
                                 const struct team *team);
// Returns the row and creates it if missing.
struct standings_row *state_row(struct standings_state *state, enum standings_subject subject,
                                const struct script *script, const struct team *team);
void state_add_milestone(struct standings_state *state, const struct milestone *milestone);
// Counts the link after state->at.
void state_count(struct standings_state *state, const struct counted_link *link);

// save.c
struct state_encoder {
    size_t parts_done; // 0 at the beginning
    struct sha256 sum;
};
// Appends the next part of the encoding, a few kilobytes at most. False if it was the last one.
bool state_encode_next(const struct standings_state *state, struct state_encoder *encoder,
                       struct buffer *out);
// False if the bytes are invalid; the state is then invalid.
bool state_decode(struct standings_state *state, const uint8_t *bytes, size_t size);

// store.c
struct saved_states {
    struct store *store; // nullptr: nothing is saved
    unsigned slot;       // of the next save, or of the one in progress
    bool has_wholes;     // the store has states of an earlier release
    bool is_saving;
    uint32_t pieces_count; // written so far
    struct state_encoder encoder;
};
// Replaces a cleared state by the newest saved one, preferring those that can continue. False if
// the store cannot be read.
bool saved_load(struct saved_states *saved, const struct sharechain *chain,
                struct standings_state *state);
// Begins a save, and takes its first step.
void saved_begin(struct saved_states *saved, const struct standings_state *state);
// Writes the next pieces while is_saving. The state must not change during the save.
void saved_step(struct saved_states *saved, const struct standings_state *state);

// standings.c
const struct standings_state *standings_state(const struct standings *standings);
// The time at which the periods of rankings end.
uint32_t standings_present(const struct standings *standings);

#endif
