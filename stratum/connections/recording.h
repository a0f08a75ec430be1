// Records the messages between one device and the node, so that its owner can find a fault. The
// engine keeps the latest recording in memory. It has addresses and shares, but never a password.
#ifndef SHOAL_STRATUM_CONNECTIONS_RECORDING_H
#define SHOAL_STRATUM_CONNECTIONS_RECORDING_H

#include "stratum/stratum.h"

#define RECORDING_WAIT_MS     3600000 // how long to wait for the device to connect
#define RECORDING_MS          600000  // how long to record once it has connected
#define RECORDING_ENTRIES_MAX 500
#define RECORDING_SIZE_MAX    (1u << 20)

// RECEIVED and SENT entries hold a message as JSON, even for Stratum V2. UNREADABLE and EVENT
// entries contain no free text from the device.
enum recorded { RECORDED_RECEIVED, RECORDED_SENT, RECORDED_UNREADABLE, RECORDED_EVENT };

// What the engine has found out about a received share.
struct recorded_share {
    uint64_t line;                // stratum_totals.lines after its arrival
    enum stratum_verdict verdict; // STRATUM_VERDICTS_COUNT: none yet
    // A public chain may have its values. That holds for each share until it is rejected, and
    // afterwards for a repeated one and for a block.
    bool is_private;
    uint32_t nonce, time, job_time;
};

struct transcript {
    struct transcript_entry {
        struct mono_time at;
        uint32_t connection; // numbers the recorded connections from 1; 0: a refused one
        enum recorded kind;
        struct recorded_share share; // zero for any other message
        char *text;
    } *entries;
    size_t count, capacity, size;
};

struct recording {
    char device[256]; // as the operator has named it
    struct ip ip;     // IP_NONE if `device` is a name
    struct now begun;
    struct mono_time until;
    uint32_t connections;
    struct transcript transcript;
};

// Replaces the recording. `device` is an IP address, a worker name, a payout address or a whole
// user name; letter case does not matter. Open connections are recorded only from a new login on.
void stratum_record(struct stratum *stratum, const char *device, struct now now);
const struct recording *stratum_recording(const struct stratum *stratum); // nullptr: none yet

// Hooks for the engine. It passes messages to them only while stratum.recording is set.
struct session;
struct submit;
struct v2_frame;
void recording_note_connection(struct stratum *stratum, const struct stratum_peer *peer,
                               enum stratum_refusal refusal, struct session *session);
void recording_note_line(struct session *session, const char *text, size_t size);
void recording_note_output(struct session *session, const struct buffer *lines);
void recording_note_verdict(struct session *session, const struct submit *submit,
                            enum stratum_verdict verdict);
void recording_note_frame(struct session *session, const struct v2_frame *frame,
                          enum recorded kind);
void recording_note_close(struct session *session);
void recording_free(struct stratum *stratum);

#endif
