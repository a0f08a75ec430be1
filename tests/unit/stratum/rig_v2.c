#include "tests/unit/stratum/rig_v2.h"

#include <stdlib.h>
#include "tests/support/unit.h"

struct rig_v2 *rig_v2_connect(struct rig *rig)
{
    struct rig_v2 *v2 = calloc(1, sizeof(*v2));
    const uint8_t hello[V2_NOISE_HELLO_SIZE] = {0x81};
    assert_non_null(v2);
    v2->rig = rig;
    v2->session = rig_connect(rig, "192.0.2.1");
    rig_send_bytes(rig, v2->session, hello, sizeof(hello));
    assert_memory_equal(rig->hello, hello, sizeof(hello));
    const struct rig_tap *tap = rig_tap(rig, v2->session);
    assert_int_equal(tap->size, V2_NOISE_ANSWER_SIZE);
    rig_take(rig, v2->session);
    v2_frame_cipher_init(&v2->cipher, rig->v2_keys.to_server);
    v2_frame_reader_init(&v2->reader, rig->v2_keys.to_client, V2_FRAME_PAYLOAD_MAX);
    return v2;
}

struct rig_v2 *rig_v2_open(struct rig *rig, const char *vendor, uint32_t flags)
{
    struct rig_v2 *v2 = rig_v2_connect(rig);
    struct v2_message setup = {
        .type = V2_SETUP_CONNECTION,
        .setup_connection = {
            .min_version = 2, .max_version = 2, .flags = flags, .vendor = v2_text(vendor)}};
    rig_v2_send(v2, &setup);
    const struct v2_message *answer = rig_v2_expect(v2, V2_SETUP_CONNECTION_SUCCESS);
    assert_int_equal(answer->setup_connection_success.used_version, 2);
    assert_int_equal(answer->setup_connection_success.flags, 0);
    return v2;
}

void rig_v2_free(struct rig_v2 *v2)
{
    v2_frame_reader_clear(&v2->reader);
    free(v2->received);
    free(v2);
}

struct buffer rig_v2_seal(struct rig_v2 *v2, const struct v2_message *message)
{
    struct v2_frame frame;
    struct buffer payload = buffer_init(1 << 16);
    struct buffer out = buffer_init(1 << 17);
    assert_true(v2_message_encode(message, &payload, &frame));
    write_bytes(&payload, message->remainder.data, message->remainder.size);
    frame.payload = payload.data;
    frame.size = (uint32_t)payload.size;
    assert_true(v2_frame_seal(&v2->cipher, &frame, &out));
    buffer_clear(&payload);
    return out;
}

void rig_v2_send(struct rig_v2 *v2, const struct v2_message *message)
{
    struct buffer out = rig_v2_seal(v2, message);
    rig_send_bytes(v2->rig, v2->session, out.data, out.size);
    buffer_clear(&out);
}

static void receive(struct rig_v2 *v2)
{
    size_t size = rig_tap(v2->rig, v2->session)->size;
    if (size == 0)
        return;
    v2->received = realloc(v2->received, v2->received_size + size);
    assert_non_null(v2->received);
    memcpy(v2->received + v2->received_size, rig_take(v2->rig, v2->session), size);
    v2->received_size += size;
}

static bool read_message(struct rig_v2 *v2)
{
    struct v2_frame frame;
    receive(v2);
    struct reader input =
        reader_init(v2->received + v2->received_at, v2->received_size - v2->received_at);
    enum v2_frame_result result = v2_frame_read(&v2->reader, &input, &frame);
    v2->received_at = v2->received_size - input.left;
    if (result == V2_FRAME_INCOMPLETE)
        return false;
    assert_int_equal(result, V2_FRAME_COMPLETE);
    assert_true(frame.size <= sizeof(v2->payload));
    memcpy(v2->payload, frame.payload, frame.size);
    frame.payload = v2->payload;
    assert_int_equal(v2_message_decode(&frame, &v2->message), V2_MESSAGE_OK);
    return true;
}

const struct v2_message *rig_v2_next(struct rig_v2 *v2)
{
    return read_message(v2) ? &v2->message : nullptr;
}

const struct v2_message *rig_v2_expect(struct rig_v2 *v2, enum v2_message_type type)
{
    assert_true(read_message(v2));
    assert_int_equal(v2->message.type, type);
    return &v2->message;
}

void rig_v2_expect_nothing(struct rig_v2 *v2)
{
    if (read_message(v2))
        fail_msg("unexpected message of type %x", v2->message.type);
}

void rig_v2_request(struct rig_v2 *v2, enum v2_message_type type, const char *user)
{
    struct v2_message open = {.type = type,
                              .open_channel = {.request_id = 77,
                                               .user_identity = v2_text(user),
                                               .min_extranonce_size = 2}};
    memset(&open.open_channel.max_target, 0xff, sizeof(open.open_channel.max_target));
    rig_v2_send(v2, &open);
}

struct rig_v2_channel rig_v2_channel(struct rig_v2 *v2, enum v2_message_type type, const char *user)
{
    struct rig_v2_channel channel = {.id = 0};
    bool is_standard = type == V2_OPEN_STANDARD_CHANNEL;
    rig_v2_request(v2, type, user);
    const struct v2_open_channel_success *success =
        &rig_v2_expect(v2, is_standard ? V2_OPEN_STANDARD_CHANNEL_SUCCESS
                                       : V2_OPEN_EXTENDED_CHANNEL_SUCCESS)
             ->open_channel_success;
    assert_int_equal(success->request_id, 77);
    channel.id = success->channel_id;
    channel.group = success->group_channel_id;
    channel.target = success->target;
    channel.rolled_size = success->extranonce_size;
    channel.prefix_size = success->extranonce_prefix.size;
    memcpy(channel.extranonce, success->extranonce_prefix.data, channel.prefix_size);
    rig_v2_read_job(v2, &channel, true);
    return channel;
}

// The root for an extranonce that is zero where the miner rolls it.
static void compute_root(struct rig_v2_channel *channel)
{
    const struct v2_new_extended_job *job = &channel->job.new_extended_job;
    uint8_t *coinbase = calloc(1, job->coinbase_tx_prefix.size + 32 + job->coinbase_tx_suffix.size);
    assert_non_null(coinbase);
    size_t size = job->coinbase_tx_prefix.size;
    memcpy(coinbase, job->coinbase_tx_prefix.data, size);
    memcpy(coinbase + size, channel->extranonce, channel->prefix_size);
    size += channel->prefix_size + channel->rolled_size;
    memcpy(coinbase + size, job->coinbase_tx_suffix.data, job->coinbase_tx_suffix.size);
    rig_sha256d(coinbase, size + job->coinbase_tx_suffix.size, channel->root);
    for (size_t i = 0; i < job->merkle_path.size; i += 32) {
        uint8_t pair[64];
        memcpy(pair, channel->root, 32);
        memcpy(pair + 32, (const uint8_t *)job->merkle_path.data + i, 32);
        rig_sha256d(pair, sizeof(pair), channel->root);
    }
    free(coinbase);
}

void rig_v2_apply(struct rig_v2_channel *channel, const struct v2_message *message)
{
    uint32_t receiver = message->new_job.channel_id; // first in all of these messages
    if (receiver != channel->id && receiver != channel->group)
        return;
    if (message->type == V2_SET_TARGET) {
        channel->target = message->set_target.maximum_target;
    } else if (message->type == V2_SET_NEW_PREV_HASH) {
        const struct v2_set_new_prev_hash *start = &message->set_new_prev_hash;
        assert_int_equal(start->job_id, channel->job.new_job.job_id);
        memcpy(channel->prev, start->prev_hash.bytes, 32);
        channel->time = channel->min_time = start->min_ntime;
        channel->bits = start->nbits;
    } else {
        bool is_standard = message->type == V2_NEW_JOB;
        const struct v2_optional_u32 *time =
            is_standard ? &message->new_job.min_ntime : &message->new_extended_job.min_ntime;
        channel->job = *message;
        channel->time = time->is_set ? time->value : 0;
        assert_true(!time->is_set || time->value >= channel->min_time);
        if (is_standard)
            memcpy(channel->root, message->new_job.merkle_root.bytes, 32);
        else
            compute_root(channel);
    }
}

void rig_v2_read_job(struct rig_v2 *v2, struct rig_v2_channel *channel, bool is_future)
{
    assert_true(read_message(v2));
    if (v2->message.type == V2_SET_TARGET) {
        rig_v2_apply(channel, &v2->message);
        assert_true(read_message(v2));
    }
    assert_int_equal(v2->message.type,
                     channel->rolled_size == 0 ? V2_NEW_JOB : V2_NEW_EXTENDED_JOB);
    rig_v2_apply(channel, &v2->message);
    assert_int_equal(channel->time == 0, is_future);
    if (is_future)
        rig_v2_apply(channel, rig_v2_expect(v2, V2_SET_NEW_PREV_HASH));
    assert_true(channel->time > 0);
}

void rig_v2_expect_acknowledged(struct rig_v2 *v2, uint32_t channel, uint32_t last, uint32_t count)
{
    const struct v2_submit_success *success = &rig_v2_expect(v2, V2_SUBMIT_SUCCESS)->submit_success;
    assert_int_equal(success->channel_id, channel);
    assert_int_equal(success->last_sequence_number, last);
    assert_int_equal(success->new_submits_accepted_count, count);
}

void rig_v2_expect_rejected(struct rig_v2 *v2, const struct v2_message *share, const char *code)
{
    rig_v2_send(v2, share);
    const struct v2_submit_error *error = &rig_v2_expect(v2, V2_SUBMIT_ERROR)->submit_error;
    assert_int_equal(error->channel_id, share->submit.channel_id);
    assert_int_equal(error->sequence_number, share->submit.sequence_number);
    assert_int_equal(error->error_code.size, strlen(code));
    assert_memory_equal(error->error_code.data, code, strlen(code));
    rig_v2_expect_nothing(v2);
}

void rig_v2_expect_refused(struct rig_v2 *v2, enum v2_message_type type, const char *user,
                           const char *code)
{
    rig_v2_request(v2, type, user);
    const struct v2_open_channel_error *error =
        &rig_v2_expect(v2, V2_OPEN_CHANNEL_ERROR)->open_channel_error;
    assert_int_equal(error->request_id, 77);
    assert_int_equal(error->error_code.size, strlen(code));
    assert_memory_equal(error->error_code.data, code, strlen(code));
    rig_v2_expect_nothing(v2);
}

static void put_u32(uint8_t *out, uint32_t value)
{
    for (size_t i = 0; i < 4; i++)
        out[i] = (uint8_t)(value >> (8 * i));
}

struct v2_message rig_v2_mine(struct rig_v2_channel *channel, double difficulty)
{
    static const uint8_t zeros[32];
    bool is_standard = channel->rolled_size == 0;
    uint32_t version =
        is_standard ? channel->job.new_job.version : channel->job.new_extended_job.version;
    struct v2_submit share = {.channel_id = channel->id,
                              .sequence_number = channel->shares++,
                              .job_id = channel->job.new_job.job_id,
                              .ntime = channel->time,
                              .version = version | channel->shares << 5,
                              .extranonce = {zeros, channel->rolled_size}};
    uint8_t header[80], hash[32];
    put_u32(header, share.version);
    memcpy(header + 4, channel->prev, 32);
    memcpy(header + 36, channel->root, 32);
    put_u32(header + 68, share.ntime);
    put_u32(header + 72, channel->bits);
    double found = 0;
    for (; found < difficulty || found >= difficulty * 10000; share.nonce++) {
        put_u32(header + 76, share.nonce);
        rig_sha256d(header, sizeof(header), hash);
        found = rig_hash_difficulty(hash);
    }
    share.nonce--;
    return (struct v2_message){.type = is_standard ? V2_SUBMIT_STANDARD : V2_SUBMIT_EXTENDED,
                               .submit = share};
}
