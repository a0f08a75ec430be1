#include "tests/fuzz/v2_client.h"

#include <assert.h>
#include <string.h>

const struct v2_noise_keys v2_client_keys = {.to_server = {1}, .to_client = {2}};

void v2_client_open(struct v2_client *client, uint64_t session)
{
    *client = (struct v2_client){.session = session, .hello_left = V2_NOISE_ANSWER_SIZE};
    v2_frame_cipher_init(&client->cipher, v2_client_keys.to_server);
    v2_frame_reader_init(&client->reader, v2_client_keys.to_client, V2_FRAME_PAYLOAD_MAX);
}

void v2_client_close(struct v2_client *client)
{
    v2_frame_reader_clear(&client->reader);
    client->session = 0;
}

static struct v2_client_channel *find(struct v2_client *client, uint32_t id)
{
    for (size_t i = 0; i < client->channels_count; i++) {
        if (client->channels[i].id == id)
            return &client->channels[i];
    }
    return nullptr;
}

void v2_client_forget(struct v2_client *client, uint32_t id, bool is_late)
{
    for (size_t i = client->channels_count; i-- > 0;) {
        struct v2_client_channel *channel = &client->channels[i];
        if (channel->id != id && channel->group != id)
            continue;
        channel->is_closing = true;
        if (!is_late)
            *channel = client->channels[--client->channels_count];
    }
}

static void learn_channel(struct v2_client *client, const struct v2_message *message)
{
    const struct v2_open_channel_success *success = &message->open_channel_success;
    bool is_standard = message->type == V2_OPEN_STANDARD_CHANNEL_SUCCESS;
    for (size_t i = client->channels_count; i-- > 0;) {
        if (client->channels_count == V2_CLIENT_CHANNELS_MAX && client->channels[i].is_closing)
            client->channels[i] = client->channels[--client->channels_count];
    }
    assert(client->channels_count < V2_CLIENT_CHANNELS_MAX);
    assert(find(client, success->channel_id) == nullptr);
    assert(success->group_channel_id != success->channel_id);
    assert(is_standard ? success->extranonce_size == 0 : success->extranonce_size >= 2);
    assert(success->extranonce_prefix.size > 0);
    client->channels[client->channels_count++] =
        (struct v2_client_channel){.id = success->channel_id,
                                   .group = success->group_channel_id,
                                   .is_standard = is_standard,
                                   .rolled_size = success->extranonce_size};
}

// Applies a job or its start to the channel, if the message is for it or its group.
static bool apply(struct v2_client_channel *channel, const struct v2_message *message)
{
    uint32_t receiver = message->new_job.channel_id; // first in all of these messages
    if (receiver != channel->id && receiver != channel->group)
        return false;
    if (channel->is_closing)
        return true;
    if (message->type == V2_SET_NEW_PREV_HASH) {
        assert(channel->job == message->set_new_prev_hash.job_id && channel->job_time == 0);
        channel->job_time = message->set_new_prev_hash.min_ntime;
        channel->has_block = true;
        return true;
    }
    bool is_standard = message->type == V2_NEW_JOB;
    const struct v2_optional_u32 *time =
        is_standard ? &message->new_job.min_ntime : &message->new_extended_job.min_ntime;
    assert(is_standard == channel->is_standard);
    assert(channel->has_block || !time->is_set);
    assert(channel->job_time != 0 || !channel->has_block);
    channel->job = message->new_job.job_id;
    channel->job_time = time->is_set ? time->value : 0;
    return true;
}

static void receive(struct v2_client *client, const struct v2_message *message)
{
    bool is_known = false;
    struct v2_client_channel *channel = nullptr;
    switch ((int)message->type) {
    case V2_OPEN_STANDARD_CHANNEL_SUCCESS:
    case V2_OPEN_EXTENDED_CHANNEL_SUCCESS:
        learn_channel(client, message);
        break;
    case V2_NEW_JOB:
    case V2_NEW_EXTENDED_JOB:
    case V2_SET_NEW_PREV_HASH:
        for (size_t i = 0; i < client->channels_count; i++)
            is_known = apply(&client->channels[i], message) || is_known;
        assert(is_known);
        break;
    case V2_SET_TARGET:
        assert(find(client, message->set_target.channel_id) != nullptr);
        break;
    case V2_SUBMIT_SUCCESS:
        channel = find(client, message->submit_success.channel_id);
        assert(channel != nullptr);
        channel->answered += message->submit_success.new_submits_accepted_count;
        assert(channel->answered <= channel->shares);
        assert(channel->last_answered <= message->submit_success.last_sequence_number);
        channel->last_answered = message->submit_success.last_sequence_number;
        break;
    case V2_CLOSE_CHANNEL:
        assert(find(client, message->channel_reason.channel_id) != nullptr);
        v2_client_forget(client, message->channel_reason.channel_id, false);
        break;
    case V2_SETUP_CONNECTION_SUCCESS:
    case V2_SETUP_CONNECTION_ERROR:
    case V2_OPEN_CHANNEL_ERROR:
    case V2_UPDATE_CHANNEL_ERROR:
    case V2_SUBMIT_ERROR:
    case V2_REQUEST_EXTENSIONS_SUCCESS:
    case V2_REQUEST_EXTENSIONS_ERROR:
        break;
    default:
        assert(message->type == V2_RECONNECT); // the server sends no others
    }
}

void v2_client_receive(struct v2_client *client, const uint8_t *bytes, size_t size)
{
    struct v2_frame frame;
    struct v2_message message;
    struct reader input = reader_init(bytes, size);
    size_t hello = size < client->hello_left ? size : client->hello_left;
    client->hello_left -= hello;
    read_view(&input, hello);
    while (v2_frame_read(&client->reader, &input, &frame) == V2_FRAME_COMPLETE) {
        assert(v2_message_decode(&frame, &message) == V2_MESSAGE_OK && message.remainder.size == 0);
        receive(client, &message);
    }
    // The engine writes only whole frames.
    assert(client->reader.failure == V2_FRAME_COMPLETE && !client->reader.has_header);
    assert(client->reader.sealed.size == 0 && input.left == 0);
}
