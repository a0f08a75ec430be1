// Finds devices that fail on long coinbases, by comparing them with short ones
// (docs/development/jobs.md, "Screening"). device.c acts on the verdict, and suspects.h keeps
// the evidence between connections.
//
// A job is *long* if its coinbase is longer than any that gave a valid share. A *control* is a solo
// job. A test has five rounds, each with a turn of long jobs and a turn of controls:
//
//   turn     event                               next
//   any      a valid share on a long job         the test ends
//   long     silence, invalid shares, a hang-up  the control
//   control  enough valid shares                 the next round; after the last one, the verdict
//   control  silence, an invalid share           the test begins anew; so does a hang-up between
//                                                its shares
//
// Invariants:
// - A turn's clock runs only while the miner's newest job is of that turn's kind, so slices for
//   solo or for another pool neither blame nor excuse it.
// - No function here sends a job. They only schedule one.
#ifndef SHOAL_STRATUM_DEVICES_SCREENING_H
#define SHOAL_STRATUM_DEVICES_SCREENING_H

#include "stratum/jobs/job.h"
#include "stratum/stratum.h"

#define SCREENING_ROUNDS     5
#define SCREENING_VERDICT_MS 3600000 // duration of the first verdict on a device

// The progress of a test.
struct screening_test {
    uint32_t size; // coinbase size of the latest long job
    uint8_t round;
    enum stratum_symptom symptom; // of the latest long turn
    uint8_t lapses;               // controls that were too short for a slow device
    bool is_control;
};

struct screening_verdict {
    struct mono_time until;
    uint32_t size; // coinbase size on which the device failed; 0: no verdict
    enum stratum_symptom symptom;
    bool lacks_control; // based on invalid shares alone, without a control job
};

// Part of each channel; all zeros at first.
struct screening {
    uint64_t device; // its key among the suspects
    struct screening_verdict verdict;
    struct screening_test test;
    struct mono_time turn_begun;
    struct mono_time counted_at; // spent_ms is counted up to this time
    uint32_t spent_ms;           // time spent in this turn
    uint32_t control_ms;         // duration of the previous control turn
    uint32_t proven;             // bytes of the longest coinbase that gave a valid share
    uint8_t shares;     // in this turn: invalid shares of long jobs, or valid shares of controls
    uint8_t spoiled;    // SCREENING_SPOILED shares since the last valid share on a long job
    uint8_t unanswered; // first-round controls that got no share
    bool is_running;
    bool has_worked; // it mined for the pool since its login or its return from the fall-back pool
    bool is_inherited;  // the test has begun on another connection
    bool lacks_control; // the node could not provide a control job at the last request
};

enum screening_share {
    SCREENING_VALID, // it meets its target, even if it is stale
    SCREENING_MISSED,
    SCREENING_SPOILED, // it misses by so much that the device has hashed another header
};

// Call it once user name and user agent are known: continues with the evidence on this device.
void screening_begin(struct channel *channel);
// The miner has ended its connection or channel, or has lost it through rejected shares.
void screening_note_hang_up(struct channel *channel);
// Records that this job is sent to the miner.
void screening_note_job(struct channel *channel, const struct sent_job *sent);
// Call it after the answer. May refuse the miner.
void screening_note_share(struct channel *channel, const struct sent_job *sent,
                          enum screening_share share);
// True if a spoiled share of this job must not count towards a ban. A ban would end the tests of
// all devices at that IP address.
bool screening_excuses(const struct channel *channel, const struct job *job);
struct mono_time screening_deadline(const struct channel *channel);
void screening_tick(struct channel *channel);

// A test needs frequent shares at a steady difficulty. Reduces an increase that vardiff wants, or
// returns false to prevent it.
bool screening_allows_difficulty(const struct channel *channel, double *wanted);
bool screening_wants_control(const struct channel *channel);
// Bytes of the largest coinbase that the verdict allows; 0 without a verdict.
uint32_t screening_coinbase_max(const struct channel *channel);

#endif
