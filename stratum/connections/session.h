// A session is one connection of a miner or proxy, with its output, time limits and closing.
#ifndef SHOAL_STRATUM_CONNECTIONS_SESSION_H
#define SHOAL_STRATUM_CONNECTIONS_SESSION_H

#include <sys/queue.h>
#include "node/base/pacing/token_bucket.h"
#include "stratum/admission/ban.h"
#include "stratum/connections/channel.h"
#include "stratum/v1/line.h"
#include "stratum/devices/miner_kind.h"
#include "stratum/walk.h"

#define SESSION_RESUME_KEY_SIZE 8
// A session's name is hex text with a terminating zero.
#define SESSION_NAME_SIZE      (2 * (EXTRANONCE_NUMBER_SIZE + SESSION_RESUME_KEY_SIZE) + 1)
#define SESSION_USER_AGENT_MAX 96
#define SESSION_LINES_PER_MS   1000 // The limit of lines applies to this interval.
#define FLOOD_PART             4 // A miner is asked for at most its limit of lines divided by this.
// The low bits of an id are the session's slot. The others are a serial number that is never
// reused.
#define SESSION_SLOT_BITS 24

enum session_state : uint8_t {
    SESSION_OPEN,
    SESSION_ENDING, // It waits for its turn to close. Received lines are processed, not answered.
    SESSION_CLOSED,
};

enum session_protocol {
    SESSION_UNKNOWN, // The first bytes have not arrived yet.
    SESSION_V1,
    SESSION_GREETED, // The client waits for the node's part of the V2 handshake.
    SESSION_V2,
};

// Whether a miner rolls version bits that it has not negotiated. See rolling.h.
enum unasked_rolling : uint8_t { UNASKED_NONE, UNASKED_RECALLED, UNASKED_SEEN };

// These answers wait for the miner's login or its first job. See failover.c.
struct withheld {
    struct buffer answers;
    struct request_id login; // It is empty until the miner has logged in.
    struct mono_time until;
};

// These bytes had already arrived when reading was paused.
struct unread_bytes {
    struct session *session;
    TAILQ_ENTRY(unread_bytes) waiting; // It is queued in struct hashing if is_waiting.
    bool is_waiting;
    size_t at, size;
    char bytes[] __attribute__((counted_by(size)));
};

struct session {
    struct schedule_node node; // It must be first, because the schedule returns its address.
    struct stratum *engine;
    uint64_t id;
    struct stratum_peer peer;
    struct session *next_closed;
    TAILQ_ENTRY(session) guest; // This links a guest into a list of struct guests.

    bool has_line; // A first valid line has arrived.
    bool is_subscribed;
    bool takes_extranonce; // The miner accepts mining.set_extranonce.
    enum session_state state;
    bool is_failing_over;  // The miner was refused and is closed soon. See failover_begin.
    bool is_working_guest; // This guest has an accepted share, so it is in the list `working`.
    uint8_t junk_lines;
    enum unasked_rolling unasked;
    enum stratum_close close_reason;
    uint32_t channels_count; // It counts `channels`, and stands here to avoid padding.

    const struct dialect *dialect;
    enum session_protocol protocol;
    uint32_t hashes_pending;
    struct v2_session *v2;     // It is nullptr unless the client speaks Stratum V2.
    struct withheld *withheld; // It is nullptr unless answers are held back.
    uint8_t resume_key[SESSION_RESUME_KEY_SIZE];
    uint32_t version_mask; // The miner negotiated to roll these version bits, if any.
    uint32_t version_sent; // This part of version_mask was announced for the current job.
    const struct miner_kind *kind;
    char user_agent[SESSION_USER_AGENT_MAX];
    struct channel channel;    // Stratum V1 has only this channel.
    struct channel **channels; // Stratum V2 has these, sorted by number and by id.

    // These deadlines and start times are MONO_NEVER while they are not in use.
    struct mono_time line_awaited; // The wait for the first line began then.
    struct mono_time line_at;
    struct mono_time authorize_by;
    struct mono_time blocked_since;
    struct mono_time partial_since;
    struct mono_time parked_until;

    char *partial; // This holds a line whose end has not arrived.
    size_t partial_size;
    struct unread_bytes *unread; // It is nullptr unless reading is paused.
    size_t queued;               // The transport has this many bytes left to send.
    struct token_bucket lines;
    struct recorded_session *recorded; // It is nullptr unless a recording may want the messages.
};

// A dialect writes the messages that differ between Stratum V1 and V2.
struct dialect {
    // Announces the extranonce of the next job. Returns false if the miner accepts no change.
    bool (*extranonce)(struct channel *channel);
    // Writes the difficulty if it has changed, and then the job. May raise the job's time.
    void (*job)(struct channel *channel, struct sent_job *sent, bool is_clean);
    void (*accepted)(struct channel *channel, const struct request_id *id, double difficulty);
    void (*rejected)(struct channel *channel, const struct request_id *id,
                     enum stratum_verdict verdict);
    // Tells the device that it is refused. `id` is nullptr if that answers no request. Stratum V1
    // sends the reason, and V2 the code.
    void (*refused)(struct channel *channel, const struct request_id *id, const char *reason,
                    const char *code);
    // Writes a text for the miner's display or log.
    void (*message)(struct session *session, const char *text);
    void (*reconnect)(struct session *session);
    bool accepts_earlier; // Accepting a share also acknowledges the channel's earlier ones.
};

struct session *session_open(struct stratum *stratum, const struct stratum_peer *peer);
void session_free(struct session *session);
struct entrance *session_entrance(const struct session *session);
enum log_level session_log_level(const struct session *session,
                                 enum log_level level); // See stratum_log_level.
// Closes the session and reports that by event. It stays in memory until engine_leave.
void session_close(struct session *session, enum stratum_close reason);
// Closes the session now, or in the next ticks if this turn has closed enough miners.
void session_end(struct session *session, enum stratum_close reason);
// Returns true if the operator has banned its address while it was open. WALK_BAN then ends it.
bool session_is_expelled(const struct session *session);
walk_visitor session_expel_some;
// Returns the buffer for the session's output. Write only complete lines or frames.
struct buffer *session_out(struct session *session);
struct buffer *session_out_ahead(struct session *session); // It overtakes withheld answers.
void session_flush(struct stratum *stratum);
void session_drained(struct session *session);
// Closes the session if it has exceeded a time limit. Else sets the next deadline.
void session_tick(struct session *session);
// Call it when a deadline may have moved closer.
void session_reschedule(struct session *session);
struct channel_id session_next_channel(const struct session *session);
// Adds or removes a channel beyond the first, which counts against the limits like a connection.
void session_count_further(struct session *session, bool is_added);
// Stores the user agent of the client.
void session_set_device(struct session *session, const char *text, size_t size);
// Counts a line or message. Returns false and closes the session if there are too many.
bool session_take_token(struct session *session);
void session_return_token(struct session *session);
// Returns true if miners of this session receive jobs.
bool session_has_miner(const struct session *session);
void session_name(const struct session *session, char out[SESSION_NAME_SIZE]);
// Records an offence of this miner. If it leads to a ban, closes the session with the given reason.
void session_offend(struct channel *channel, enum ban_offence offence, enum stratum_close reason);

#endif
