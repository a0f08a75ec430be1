// A Stratum V2 miner for the engine's test bench. It uses the engine's code for frames and
// messages, which is tested separately, but computes headers with OpenSSL.
#ifndef SHOAL_TESTS_UNIT_STRATUM_RIG_V2_H
#define SHOAL_TESTS_UNIT_STRATUM_RIG_V2_H

#include "stratum/v2/message.h"
#include "tests/unit/stratum/rig.h"

struct rig_v2 {
    struct rig *rig;
    uint64_t session;
    struct v2_frame_cipher cipher;
    struct v2_frame_reader reader;
    uint8_t *received; // since the last message was read
    size_t received_size;
    size_t received_at;
    uint8_t payload[65536]; // of the last message read
    struct v2_message message;
};

// The values that one channel has received.
struct rig_v2_channel {
    uint32_t id;
    uint32_t group;
    struct u256 target;
    uint8_t extranonce[32]; // the prefix
    size_t prefix_size;
    size_t rolled_size; // 0 for standard channels
    struct v2_message job;
    uint8_t root[32]; // merkle root of the job with an all-zero extranonce
    uint8_t prev[32];
    uint32_t time;
    uint32_t min_time; // of the last SetNewPrevHash
    uint32_t bits;
    uint32_t shares;
};

// Connects, and completes the handshake.
struct rig_v2 *rig_v2_connect(struct rig *rig);
// The same, and sets the connection up with these flags for a device of this vendor.
struct rig_v2 *rig_v2_open(struct rig *rig, const char *vendor, uint32_t flags);
void rig_v2_free(struct rig_v2 *v2);

// The next frame of the client. The caller sends and clears it.
struct buffer rig_v2_seal(struct rig_v2 *v2, const struct v2_message *message);
void rig_v2_send(struct rig_v2 *v2, const struct v2_message *message);
// Reads the next message. It is valid until the next call. nullptr: there is none.
const struct v2_message *rig_v2_next(struct rig_v2 *v2);
// The same, and asserts its type.
const struct v2_message *rig_v2_expect(struct rig_v2 *v2, enum v2_message_type type);
void rig_v2_expect_nothing(struct rig_v2 *v2);

void rig_v2_request(struct rig_v2 *v2, enum v2_message_type type, const char *user);
// Opens a channel for this user, and reads everything up to its first job.
struct rig_v2_channel rig_v2_channel(struct rig_v2 *v2, enum v2_message_type type,
                                     const char *user);
// Reads a job for the channel or its group, and any SetTarget that precedes it.
void rig_v2_read_job(struct rig_v2 *v2, struct rig_v2_channel *channel, bool is_future);
// Applies a job or SetNewPrevHash if it is for the channel or its group.
void rig_v2_apply(struct rig_v2_channel *channel, const struct v2_message *message);
// Asserts that the next message acknowledges this number of shares.
void rig_v2_expect_acknowledged(struct rig_v2 *v2, uint32_t channel, uint32_t last, uint32_t count);
// Sends a share, and asserts that it is rejected with this code and nothing else follows.
void rig_v2_expect_rejected(struct rig_v2 *v2, const struct v2_message *share, const char *code);
// Requests a channel, and asserts that it is refused with this code.
void rig_v2_expect_refused(struct rig_v2 *v2, enum v2_message_type type, const char *user,
                           const char *code);
// Finds a share of the present job with at least this difficulty.
struct v2_message rig_v2_mine(struct rig_v2_channel *channel, double difficulty);

#endif
