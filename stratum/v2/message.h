// Messages of Stratum V2: payloads of frames (frame.h). The table in message.c describes each
// one, so that clients and servers encode and decode with the same code. Custom jobs of miners are
// not included: a server that refuses them at set-up receives none.
//
// Names of fields are those of the specification.
#ifndef SHOAL_STRATUM_V2_MESSAGE_H
#define SHOAL_STRATUM_V2_MESSAGE_H

#include "node/base/encoding/hash.h"
#include "node/base/encoding/u256.h"
#include "stratum/v2/frame.h"

// The value is the type on the wire; the high byte is the extension.
enum v2_message_type {
    V2_SETUP_CONNECTION = 0x00,
    V2_SETUP_CONNECTION_SUCCESS = 0x01,
    V2_SETUP_CONNECTION_ERROR = 0x02,
    V2_CHANNEL_ENDPOINT_CHANGED = 0x03,
    V2_RECONNECT = 0x04,
    V2_OPEN_STANDARD_CHANNEL = 0x10,
    V2_OPEN_STANDARD_CHANNEL_SUCCESS = 0x11,
    V2_OPEN_CHANNEL_ERROR = 0x12,
    V2_OPEN_EXTENDED_CHANNEL = 0x13,
    V2_OPEN_EXTENDED_CHANNEL_SUCCESS = 0x14,
    V2_NEW_JOB = 0x15,
    V2_UPDATE_CHANNEL = 0x16,
    V2_UPDATE_CHANNEL_ERROR = 0x17,
    V2_CLOSE_CHANNEL = 0x18,
    V2_SET_EXTRANONCE_PREFIX = 0x19,
    V2_SUBMIT_STANDARD = 0x1a,
    V2_SUBMIT_EXTENDED = 0x1b,
    V2_SUBMIT_SUCCESS = 0x1c,
    V2_SUBMIT_ERROR = 0x1d,
    V2_NEW_EXTENDED_JOB = 0x1f,
    V2_SET_NEW_PREV_HASH = 0x20,
    V2_SET_TARGET = 0x21,
    V2_SET_GROUP_CHANNEL = 0x25,
    V2_REQUEST_EXTENSIONS = 0x100,
    V2_REQUEST_EXTENSIONS_SUCCESS = 0x101,
    V2_REQUEST_EXTENSIONS_ERROR = 0x102,
};

// Borrowed bytes. Texts have no terminating zero; lists contain elements as on the wire.
struct v2_bytes {
    const void *data;
    size_t size;
};

struct v2_optional_u32 {
    bool is_set;
    uint32_t value;
};

struct v2_setup_connection {
    uint8_t protocol; // 0: mining
    uint16_t min_version;
    uint16_t max_version;
    uint32_t flags;
    struct v2_bytes endpoint_host;
    uint16_t endpoint_port;
    struct v2_bytes vendor;
    struct v2_bytes hardware_version;
    struct v2_bytes firmware;
    struct v2_bytes device_id;
};

struct v2_setup_connection_success {
    uint16_t used_version;
    uint32_t flags;
};

struct v2_setup_connection_error {
    uint32_t flags;
    struct v2_bytes error_code;
};

struct v2_reconnect {
    struct v2_bytes new_host;
    uint16_t new_port;
};

struct v2_open_channel {
    uint32_t request_id;
    struct v2_bytes user_identity;
    double nominal_hash_rate; // hashes per second; below 0 if the client sent no valid number
    struct u256 max_target;
    uint16_t min_extranonce_size; // 0 for standard channels
};

struct v2_open_channel_success {
    uint32_t request_id;
    uint32_t channel_id;
    struct u256 target;
    uint16_t extranonce_size;          // 0 for standard channels
    struct v2_bytes extranonce_prefix; // at most 32 bytes
    uint32_t group_channel_id;
};

struct v2_open_channel_error {
    uint32_t request_id;
    struct v2_bytes error_code;
};

struct v2_new_job {
    uint32_t channel_id;
    uint32_t job_id;
    struct v2_optional_u32 min_ntime; // not set: a future job
    uint32_t version;
    struct hash256 merkle_root;
};

struct v2_new_extended_job {
    uint32_t channel_id;
    uint32_t job_id;
    struct v2_optional_u32 min_ntime; // not set: a future job
    uint32_t version;
    bool version_rolling_allowed;
    struct v2_bytes merkle_path; // list of 32-byte hashes
    struct v2_bytes coinbase_tx_prefix;
    struct v2_bytes coinbase_tx_suffix;
};

struct v2_update_channel {
    uint32_t channel_id;
    double nominal_hash_rate; // as in v2_open_channel
    struct u256 maximum_target;
};

// UpdateChannel.Error and CloseChannel.
struct v2_channel_reason {
    uint32_t channel_id;
    struct v2_bytes reason_code;
};

struct v2_set_extranonce_prefix {
    uint32_t channel_id;
    struct v2_bytes extranonce_prefix; // at most 32 bytes
};

struct v2_submit {
    uint32_t channel_id;
    uint32_t sequence_number;
    uint32_t job_id;
    uint32_t nonce;
    uint32_t ntime;
    uint32_t version;
    struct v2_bytes extranonce; // at most 32 bytes; none for standard channels
};

struct v2_submit_success {
    uint32_t channel_id;
    uint32_t last_sequence_number;
    uint32_t new_submits_accepted_count;
    uint64_t new_shares_sum;
};

struct v2_submit_error {
    uint32_t channel_id;
    uint32_t sequence_number;
    struct v2_bytes error_code;
};

struct v2_set_new_prev_hash {
    uint32_t channel_id;
    uint32_t job_id;
    struct hash256 prev_hash;
    uint32_t min_ntime;
    uint32_t nbits;
};

struct v2_set_target {
    uint32_t channel_id;
    struct u256 maximum_target;
};

struct v2_set_group_channel {
    uint32_t group_channel_id;
    struct v2_bytes channel_ids; // list of U32
};

// The three messages of extension 1. Lists of U16.
struct v2_extensions {
    uint16_t request_id;
    struct v2_bytes extensions; // requested, supported or, in an error, unsupported
    struct v2_bytes required;   // set only in an error message
};

struct v2_message {
    enum v2_message_type type;
    struct v2_bytes remainder; // bytes after the last field, added by extensions
    union {
        struct v2_setup_connection setup_connection;
        struct v2_setup_connection_success setup_connection_success;
        struct v2_setup_connection_error setup_connection_error;
        uint32_t changed_channel_id; // ChannelEndpointChanged
        struct v2_reconnect reconnect;
        struct v2_open_channel open_channel;
        struct v2_open_channel_success open_channel_success;
        struct v2_open_channel_error open_channel_error;
        struct v2_new_job new_job;
        struct v2_new_extended_job new_extended_job;
        struct v2_update_channel update_channel;
        struct v2_channel_reason channel_reason;
        struct v2_set_extranonce_prefix set_extranonce_prefix;
        struct v2_submit submit; // standard or extended
        struct v2_submit_success submit_success;
        struct v2_submit_error submit_error;
        struct v2_set_new_prev_hash set_new_prev_hash;
        struct v2_set_target set_target;
        struct v2_set_group_channel set_group_channel;
        struct v2_extensions extensions;
    };
};

enum v2_message_result {
    V2_MESSAGE_OK,
    V2_MESSAGE_UNKNOWN,   // of a type or extension without a row in the table: skip it
    V2_MESSAGE_MALFORMED, // shorter than its fields, or a value that its type does not allow
};

// The message borrows the payload of the frame. Ignores bytes after the last field: extensions
// append fields there.
enum v2_message_result v2_message_decode(const struct v2_frame *frame, struct v2_message *message);

// Replaces the content of `payload` and returns a frame that borrows it; seal it for each receiver.
// False if a text or list is too long for its field, or the buffer has no room.
bool v2_message_encode(const struct v2_message *message, struct buffer *payload,
                       struct v2_frame *frame);

// Appends the message as a JSON object for people. Bytes and lists are hex, as on the wire.
void v2_message_describe(const struct v2_message *message, struct buffer *out);

// The bytes of a constant text, such as an error code.
static inline struct v2_bytes v2_text(const char *text)
{
    return (struct v2_bytes){text, strlen(text)};
}

#endif
