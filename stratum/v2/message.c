#include "stratum/v2/message.h"

#include <assert.h>
#include <math.h>
#include "node/base/json/json.h"

#define FIELDS_MAX 10

enum kind {
    NONE,
    U8,
    U16,
    U32,
    BITS32, // a U32 that people read in hex
    U64,
    BOOL,
    F32,
    TARGET, // a number
    HASH,   // in the order of bytes in which block headers contain it
    OPTION_U32,
    // Bytes and lists, described by `lists`.
    STR0_255,
    B0_32,
    B0_64K,
    SEQ0_255_U256,
    SEQ0_64K_U32,
    SEQ0_64K_U16,
};

struct list {
    uint8_t count_size; // bytes of the number of elements
    uint8_t element_size;
    uint16_t count_max;
};

static const struct list lists[] = {
    [STR0_255] = {1, 1, UINT8_MAX},      [B0_32] = {1, 1, 32},
    [B0_64K] = {2, 1, UINT16_MAX},       [SEQ0_255_U256] = {1, 32, UINT8_MAX},
    [SEQ0_64K_U32] = {2, 4, UINT16_MAX}, [SEQ0_64K_U16] = {2, 2, UINT16_MAX},
};

struct message_field {
    enum kind kind;
    uint16_t offset; // in struct v2_message
    const char *member;
};

struct message_row {
    const char *name; // in the specification
    enum v2_message_type type;
    bool has_channel;
    struct message_field fields[FIELDS_MAX + 1]; // the last one has the kind NONE
};

#define AT(member) offsetof(struct v2_message, member), #member

// All messages, with their fields in the order on the wire.
// clang-format off
static const struct message_row rows[] = {
    {"SetupConnection", V2_SETUP_CONNECTION, false,
     {{U8, AT(setup_connection.protocol)},
      {U16, AT(setup_connection.min_version)},
      {U16, AT(setup_connection.max_version)},
      {BITS32, AT(setup_connection.flags)},
      {STR0_255, AT(setup_connection.endpoint_host)},
      {U16, AT(setup_connection.endpoint_port)},
      {STR0_255, AT(setup_connection.vendor)},
      {STR0_255, AT(setup_connection.hardware_version)},
      {STR0_255, AT(setup_connection.firmware)},
      {STR0_255, AT(setup_connection.device_id)}}},
    {"SetupConnection.Success", V2_SETUP_CONNECTION_SUCCESS, false,
     {{U16, AT(setup_connection_success.used_version)},
      {BITS32, AT(setup_connection_success.flags)}}},
    {"SetupConnection.Error", V2_SETUP_CONNECTION_ERROR, false,
     {{BITS32, AT(setup_connection_error.flags)},
      {STR0_255, AT(setup_connection_error.error_code)}}},
    {"ChannelEndpointChanged", V2_CHANNEL_ENDPOINT_CHANGED, true,
     {{U32, AT(changed_channel_id)}}},
    {"Reconnect", V2_RECONNECT, false,
     {{STR0_255, AT(reconnect.new_host)}, {U16, AT(reconnect.new_port)}}},
    {"OpenStandardMiningChannel", V2_OPEN_STANDARD_CHANNEL, false,
     {{U32, AT(open_channel.request_id)},
      {STR0_255, AT(open_channel.user_identity)},
      {F32, AT(open_channel.nominal_hash_rate)},
      {TARGET, AT(open_channel.max_target)}}},
    {"OpenStandardMiningChannel.Success", V2_OPEN_STANDARD_CHANNEL_SUCCESS, false,
     {{U32, AT(open_channel_success.request_id)},
      {U32, AT(open_channel_success.channel_id)},
      {TARGET, AT(open_channel_success.target)},
      {B0_32, AT(open_channel_success.extranonce_prefix)},
      {U32, AT(open_channel_success.group_channel_id)}}},
    {"OpenMiningChannel.Error", V2_OPEN_CHANNEL_ERROR, false,
     {{U32, AT(open_channel_error.request_id)}, {STR0_255, AT(open_channel_error.error_code)}}},
    {"OpenExtendedMiningChannel", V2_OPEN_EXTENDED_CHANNEL, false,
     {{U32, AT(open_channel.request_id)},
      {STR0_255, AT(open_channel.user_identity)},
      {F32, AT(open_channel.nominal_hash_rate)},
      {TARGET, AT(open_channel.max_target)},
      {U16, AT(open_channel.min_extranonce_size)}}},
    {"OpenExtendedMiningChannel.Success", V2_OPEN_EXTENDED_CHANNEL_SUCCESS, false,
     {{U32, AT(open_channel_success.request_id)},
      {U32, AT(open_channel_success.channel_id)},
      {TARGET, AT(open_channel_success.target)},
      {U16, AT(open_channel_success.extranonce_size)},
      {B0_32, AT(open_channel_success.extranonce_prefix)},
      {U32, AT(open_channel_success.group_channel_id)}}},
    {"NewMiningJob", V2_NEW_JOB, true,
     {{U32, AT(new_job.channel_id)},
      {U32, AT(new_job.job_id)},
      {OPTION_U32, AT(new_job.min_ntime)},
      {BITS32, AT(new_job.version)},
      {HASH, AT(new_job.merkle_root)}}},
    {"UpdateChannel", V2_UPDATE_CHANNEL, true,
     {{U32, AT(update_channel.channel_id)},
      {F32, AT(update_channel.nominal_hash_rate)},
      {TARGET, AT(update_channel.maximum_target)}}},
    {"UpdateChannel.Error", V2_UPDATE_CHANNEL_ERROR, true,
     {{U32, AT(channel_reason.channel_id)}, {STR0_255, AT(channel_reason.reason_code)}}},
    {"CloseChannel", V2_CLOSE_CHANNEL, true,
     {{U32, AT(channel_reason.channel_id)}, {STR0_255, AT(channel_reason.reason_code)}}},
    {"SetExtranoncePrefix", V2_SET_EXTRANONCE_PREFIX, true,
     {{U32, AT(set_extranonce_prefix.channel_id)},
      {B0_32, AT(set_extranonce_prefix.extranonce_prefix)}}},
    {"SubmitSharesStandard", V2_SUBMIT_STANDARD, true,
     {{U32, AT(submit.channel_id)},
      {U32, AT(submit.sequence_number)},
      {U32, AT(submit.job_id)},
      {BITS32, AT(submit.nonce)},
      {BITS32, AT(submit.ntime)},
      {BITS32, AT(submit.version)}}},
    {"SubmitSharesExtended", V2_SUBMIT_EXTENDED, true,
     {{U32, AT(submit.channel_id)},
      {U32, AT(submit.sequence_number)},
      {U32, AT(submit.job_id)},
      {BITS32, AT(submit.nonce)},
      {BITS32, AT(submit.ntime)},
      {BITS32, AT(submit.version)},
      {B0_32, AT(submit.extranonce)}}},
    {"SubmitShares.Success", V2_SUBMIT_SUCCESS, true,
     {{U32, AT(submit_success.channel_id)},
      {U32, AT(submit_success.last_sequence_number)},
      {U32, AT(submit_success.new_submits_accepted_count)},
      {U64, AT(submit_success.new_shares_sum)}}},
    {"SubmitShares.Error", V2_SUBMIT_ERROR, true,
     {{U32, AT(submit_error.channel_id)},
      {U32, AT(submit_error.sequence_number)},
      {STR0_255, AT(submit_error.error_code)}}},
    {"NewExtendedMiningJob", V2_NEW_EXTENDED_JOB, true,
     {{U32, AT(new_extended_job.channel_id)},
      {U32, AT(new_extended_job.job_id)},
      {OPTION_U32, AT(new_extended_job.min_ntime)},
      {BITS32, AT(new_extended_job.version)},
      {BOOL, AT(new_extended_job.version_rolling_allowed)},
      {SEQ0_255_U256, AT(new_extended_job.merkle_path)},
      {B0_64K, AT(new_extended_job.coinbase_tx_prefix)},
      {B0_64K, AT(new_extended_job.coinbase_tx_suffix)}}},
    {"SetNewPrevHash", V2_SET_NEW_PREV_HASH, true,
     {{U32, AT(set_new_prev_hash.channel_id)},
      {U32, AT(set_new_prev_hash.job_id)},
      {HASH, AT(set_new_prev_hash.prev_hash)},
      {BITS32, AT(set_new_prev_hash.min_ntime)},
      {BITS32, AT(set_new_prev_hash.nbits)}}},
    {"SetTarget", V2_SET_TARGET, true,
     {{U32, AT(set_target.channel_id)}, {TARGET, AT(set_target.maximum_target)}}},
    {"SetGroupChannel", V2_SET_GROUP_CHANNEL, false,
     {{U32, AT(set_group_channel.group_channel_id)},
      {SEQ0_64K_U32, AT(set_group_channel.channel_ids)}}},
    {"RequestExtensions", V2_REQUEST_EXTENSIONS, false,
     {{U16, AT(extensions.request_id)}, {SEQ0_64K_U16, AT(extensions.extensions)}}},
    {"RequestExtensions.Success", V2_REQUEST_EXTENSIONS_SUCCESS, false,
     {{U16, AT(extensions.request_id)}, {SEQ0_64K_U16, AT(extensions.extensions)}}},
    {"RequestExtensions.Error", V2_REQUEST_EXTENSIONS_ERROR, false,
     {{U16, AT(extensions.request_id)},
      {SEQ0_64K_U16, AT(extensions.extensions)},
      {SEQ0_64K_U16, AT(extensions.required)}}},
};
// clang-format on

static const struct message_row *find_row(unsigned type)
{
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        if (rows[i].type == type)
            return &rows[i];
    }
    return nullptr;
}

// -1 for values that are no hashrate.
static double read_f32(struct reader *reader)
{
    float value;
    uint32_t bits = read_u32(reader);
    memcpy(&value, &bits, sizeof value);
    return isfinite(value) && value >= 0 ? (double)value : -1;
}

static void write_f32(struct buffer *buffer, double value)
{
    float rounded = (float)value;
    uint32_t bits;
    memcpy(&bits, &rounded, sizeof bits);
    write_u32(buffer, bits);
}

static struct u256 read_target(struct reader *reader)
{
    uint8_t bytes[32];
    read_bytes(reader, bytes, sizeof bytes);
    return u256_from_bytes_le(bytes);
}

static void write_target(struct buffer *buffer, const struct u256 *target)
{
    uint8_t bytes[32];
    u256_to_bytes_le(target, bytes);
    write_bytes(buffer, bytes, sizeof bytes);
}

static struct v2_optional_u32 read_option(struct reader *reader)
{
    uint8_t count = read_u8(reader);
    reader->failed = reader->failed || count > 1;
    return (struct v2_optional_u32){count == 1, count == 1 ? read_u32(reader) : 0};
}

static void write_option(struct buffer *buffer, const struct v2_optional_u32 *option)
{
    write_u8(buffer, option->is_set);
    if (option->is_set)
        write_u32(buffer, option->value);
}

static struct v2_bytes read_list(struct reader *reader, const struct list *list)
{
    struct v2_bytes bytes;
    size_t count = list->count_size == 1 ? read_u8(reader) : read_u16(reader);
    reader->failed = reader->failed || count > list->count_max;
    bytes.size = count * list->element_size;
    bytes.data = read_view(reader, bytes.size);
    return bytes;
}

static void write_list(struct buffer *buffer, const struct list *list, const struct v2_bytes *bytes)
{
    size_t count = bytes->size / list->element_size;
    assert(bytes->size % list->element_size == 0);
    buffer->failed = buffer->failed || count > list->count_max;
    if (list->count_size == 1)
        write_u8(buffer, (uint8_t)count);
    else
        write_u16(buffer, (uint16_t)count);
    write_bytes(buffer, bytes->data, bytes->size);
}

static void read_field(struct reader *reader, enum kind kind, void *at)
{
    switch (kind) {
    case NONE:
        break;
    case U8:
        *(uint8_t *)at = read_u8(reader);
        break;
    case U16:
        *(uint16_t *)at = read_u16(reader);
        break;
    case U32:
    case BITS32:
        *(uint32_t *)at = read_u32(reader);
        break;
    case U64:
        *(uint64_t *)at = read_u64(reader);
        break;
    case BOOL:
        *(bool *)at = (read_u8(reader) & 1) != 0;
        break;
    case F32:
        *(double *)at = read_f32(reader);
        break;
    case TARGET:
        *(struct u256 *)at = read_target(reader);
        break;
    case HASH:
        read_bytes(reader, at, sizeof(struct hash256));
        break;
    case OPTION_U32:
        *(struct v2_optional_u32 *)at = read_option(reader);
        break;
    case STR0_255:
    case B0_32:
    case B0_64K:
    case SEQ0_255_U256:
    case SEQ0_64K_U32:
    case SEQ0_64K_U16:
        *(struct v2_bytes *)at = read_list(reader, &lists[kind]);
        break;
    }
}

static void write_field(struct buffer *buffer, enum kind kind, const void *at)
{
    switch (kind) {
    case NONE:
        break;
    case U8:
        write_u8(buffer, *(const uint8_t *)at);
        break;
    case U16:
        write_u16(buffer, *(const uint16_t *)at);
        break;
    case U32:
    case BITS32:
        write_u32(buffer, *(const uint32_t *)at);
        break;
    case U64:
        write_u64(buffer, *(const uint64_t *)at);
        break;
    case BOOL:
        write_u8(buffer, *(const bool *)at);
        break;
    case F32:
        write_f32(buffer, *(const double *)at);
        break;
    case TARGET:
        write_target(buffer, at);
        break;
    case HASH:
        write_bytes(buffer, at, sizeof(struct hash256));
        break;
    case OPTION_U32:
        write_option(buffer, at);
        break;
    case STR0_255:
    case B0_32:
    case B0_64K:
    case SEQ0_255_U256:
    case SEQ0_64K_U32:
    case SEQ0_64K_U16:
        write_list(buffer, &lists[kind], at);
        break;
    }
}

enum v2_message_result v2_message_decode(const struct v2_frame *frame, struct v2_message *message)
{
    const struct message_row *row = find_row((unsigned)frame->extension << 8 | frame->type);
    if (row == nullptr)
        return V2_MESSAGE_UNKNOWN;
    struct reader reader = reader_init(frame->payload, frame->size);
    memset(message, 0, sizeof *message);
    message->type = row->type;
    for (const struct message_field *field = row->fields; field->kind != NONE; field++)
        read_field(&reader, field->kind, (char *)message + field->offset);
    message->remainder.size = reader.left;
    message->remainder.data = read_view(&reader, reader.left);
    return reader.failed ? V2_MESSAGE_MALFORMED : V2_MESSAGE_OK;
}

bool v2_message_encode(const struct v2_message *message, struct buffer *payload,
                       struct v2_frame *frame)
{
    const struct message_row *row = find_row(message->type);
    assert(row != nullptr);
    buffer_reset(payload);
    for (const struct message_field *field = row->fields; field->kind != NONE; field++)
        write_field(payload, field->kind, (const char *)message + field->offset);
    *frame = (struct v2_frame){.extension = (uint16_t)(message->type >> 8),
                               .has_channel = row->has_channel,
                               .type = (uint8_t)message->type,
                               .size = (uint32_t)payload->size,
                               .payload = payload->data};
    return !payload->failed;
}

static void describe_field(struct json_writer *writer, const char *name, enum kind kind,
                           const void *at)
{
    const struct v2_bytes *bytes = at;
    const struct v2_optional_u32 *option = at;
    char hex[65];
    if (kind == U8 || kind == U16 || kind == U32 || kind == U64) {
        uint8_t wire[8] = {};
        struct buffer number = buffer_init_fixed(wire, sizeof(wire));
        write_field(&number, kind, at);
        json_write_u64(writer, name, read_u64(&(struct reader){wire, .left = sizeof(wire)}));
    } else if (kind == BITS32 || (kind == OPTION_U32 && option->is_set)) {
        uint32_t bits = htobe32(kind == BITS32 ? *(const uint32_t *)at : option->value);
        json_write_hex(writer, name, &bits, sizeof(bits));
    } else if (kind == OPTION_U32) {
        json_write_null(writer, name);
    } else if (kind == BOOL) {
        json_write_bool(writer, name, *(const bool *)at);
    } else if (kind == F32) {
        json_write_estimate(writer, name, *(const double *)at);
    } else if (kind == TARGET) {
        u256_to_hex(at, hex);
        json_write_text(writer, name, hex);
    } else if (kind == STR0_255) {
        json_write_text_sized(writer, name, bytes->data, bytes->size);
    } else {
        json_write_hex(writer, name, kind == HASH ? at : bytes->data,
                       kind == HASH ? 32 : bytes->size);
    }
}

void v2_message_describe(const struct v2_message *message, struct buffer *out)
{
    const struct message_row *row = find_row(message->type);
    struct json_writer writer = json_begin_document(out);
    json_write_text(&writer, "message", row->name);
    for (const struct message_field *field = row->fields; field->kind != NONE; field++) {
        const char *dot = strchr(field->member, '.');
        describe_field(&writer, dot != nullptr ? dot + 1 : "channel_id", field->kind,
                       (const char *)message + field->offset);
    }
    if (message->remainder.size > 0)
        json_write_hex(&writer, "rest", message->remainder.data, message->remainder.size);
    json_end_object(&writer);
}
