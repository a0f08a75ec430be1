// Connections of Stratum V2, between the engine and the frames of frame.h.
#ifndef SHOAL_STRATUM_V2_SESSION_H
#define SHOAL_STRATUM_V2_SESSION_H

#include "stratum/engine.h"
#include "stratum/v2/message.h"

#define V2_EXTENSION_WORKERS 2 // names of workers behind an extended channel

struct v2_group {
    LIST_ENTRY(v2_group) link;
    struct channel **members;
    uint32_t count;  // never 0
    uint32_t cursor; // see has_other_apart
};

struct v2_session {
    struct v2_frame_cipher cipher; // to the client
    struct v2_frame_reader reader;
    // The ids and numbers of the session's channels, in the same order. With these arrays, a search
    // touches only the channel that it finds.
    uint64_t *ids, *numbers;
    LIST_HEAD(, v2_group) groups;
    uint32_t next_number; // number for the next channel or group
    bool is_set_up;
    bool wants_standard_jobs; // its devices cannot read extended jobs
    bool requires_rolling;    // it has set REQUIRES_VERSION_ROLLING, which can reveal its firmware
};

// Begins encryption after the handshake.
void v2_session_begin(struct session *session, const struct v2_noise_keys *keys);
void v2_session_free(struct v2_session *v2); // accepts nullptr
// Handles the frames in these bytes while the session may have more pending hashes. Returns the
// number of bytes used.
size_t v2_session_receive(struct session *session, const uint8_t *bytes, size_t size);
void v2_session_write(struct session *session, const struct v2_message *message);

// The number of a request or share, as the id that its answer repeats.
struct request_id v2_request_id(uint32_t number);
uint32_t v2_request_number(const struct request_id *id);

typedef void v2_handler(struct session *session, const struct v2_message *message);

// channel.c
v2_handler v2_channel_open, v2_channel_update, v2_channel_close;
struct channel *v2_channel_new(struct session *session);
// Adds a new channel to those of its session.
void v2_channel_attach(struct channel *channel);
// Answers a request to open a channel.
void v2_channel_write_error(struct session *session, uint32_t request, const char *code);
struct channel *v2_channel_find(const struct session *session, uint32_t number); // nullptr: unknown
struct channel *v2_channel_find_id(const struct session *session, struct channel_id id);
// Notifies the miner and closes the channel.
void v2_channel_end(struct channel *channel, enum stratum_close reason);
// Ends the channel with this error code. If the channel is the only one, the connection is closed,
// so that the miner fails over.
void v2_channel_refuse(struct channel *channel, const char *code);
#define V2_EXTRANONCE_TOO_LARGE "min-extranonce-size-too-large"
void v2_channel_free(struct channel *channel);

// group.c
// Adds an opening channel to the group that suits it, or a restored one to that of its group_id.
void v2_group_join(struct channel *channel);
void v2_group_leave(struct channel *channel); // does nothing if it is in no group
// True if the channel's group has further members, and all of them can have its next job.
bool v2_group_can_share(const struct channel *channel);
// A job serves the whole group, so its grains must suit the largest miner.
void v2_group_raise(const struct channel *channel, struct stratum_job_request *request);

// job.c
extern const struct dialect dialect_v2;
void v2_job_write_batch(struct stratum *stratum); // see struct job_batch
v2_handler v2_share_submit;
// Acknowledges accepted shares: one message for all shares of a channel that are
// on disk at the same time.
void v2_share_acknowledge(struct stratum *stratum);

#endif
