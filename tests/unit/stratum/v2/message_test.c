#include "stratum/v2/message.h"

#include <stdio.h>
#include <stdlib.h>
#include "tests/support/unit.h"
#include "tests/unit/stratum/v2/messages.h"
#include "tests/unit/stratum/v2/support.h"

#define KNOWN_COUNT (sizeof known_messages / sizeof known_messages[0])

static struct v2_frame unhex_frame(const struct known_message *known, uint8_t payload[2048])
{
    uint8_t header[6];
    unhex(known->header, header, sizeof header);
    struct v2_frame frame = {.has_channel = header[1] == 0x80, .type = header[2]};
    frame.size = (uint32_t)unhex(known->payload, payload, 2048);
    assert_int_equal(frame.size, header[3] + 256 * header[4]);
    frame.payload = payload;
    return frame;
}

UNIT_TEST(known_messages_are_decoded_and_encoded)
{
    struct buffer buffer = buffer_init(2048);
    for (size_t i = 0; i < KNOWN_COUNT; i++) {
        uint8_t payload[2048];
        struct v2_message message;
        struct v2_frame encoded;
        struct v2_frame frame = unhex_frame(&known_messages[i], payload);
        assert_int_equal(v2_message_decode(&frame, &message), V2_MESSAGE_OK);
        assert_int_equal(message.type, frame.type);
        assert_true(v2_message_encode(&message, &buffer, &encoded));
        assert_int_equal(encoded.extension, 0);
        assert_int_equal(encoded.has_channel, frame.has_channel);
        assert_int_equal(encoded.type, frame.type);
        assert_hex_equal(encoded.payload, encoded.size, known_messages[i].payload);
    }
    buffer_clear(&buffer);
}

// The known message of this type, the one at `index` of several.
static struct v2_message decode_known(enum v2_message_type type, size_t index,
                                      uint8_t payload[2048])
{
    struct v2_message message = {.type = V2_REQUEST_EXTENSIONS};
    for (size_t i = 0; i < KNOWN_COUNT; i++) {
        struct v2_frame frame = unhex_frame(&known_messages[i], payload);
        if (frame.type != type || index-- > 0)
            continue;
        assert_int_equal(v2_message_decode(&frame, &message), V2_MESSAGE_OK);
        return message;
    }
    fail_msg("no known message has type %d", type);
    return message;
}

static void assert_text(struct v2_bytes bytes, const char *text)
{
    assert_int_equal(bytes.size, strlen(text));
    assert_memory_equal(bytes.data, text, bytes.size);
}

UNIT_TEST(fields_of_clients_have_their_values)
{
    uint8_t payload[2048];
    struct v2_message message = decode_known(V2_SETUP_CONNECTION, 0, payload);
    assert_int_equal(message.setup_connection.protocol, 0);
    assert_int_equal(message.setup_connection.min_version, 2);
    assert_int_equal(message.setup_connection.max_version, 2);
    assert_int_equal(message.setup_connection.flags, 1);
    assert_text(message.setup_connection.endpoint_host, "127.0.0.1");
    assert_int_equal(message.setup_connection.endpoint_port, 3336);
    assert_text(message.setup_connection.vendor, "bitaxe");
    assert_text(message.setup_connection.hardware_version, "BM1370");
    assert_text(message.setup_connection.firmware, "");
    assert_text(message.setup_connection.device_id, "");

    message = decode_known(V2_OPEN_EXTENDED_CHANNEL, 0, payload);
    assert_int_equal(message.open_channel.request_id, 2);
    assert_text(message.open_channel.user_identity, "bc1qaddress.axe");
    assert_true(message.open_channel.nominal_hash_rate == (double)1e12f);
    struct u256 max = u256_max();
    assert_memory_equal(&message.open_channel.max_target, &max, sizeof max);
    assert_int_equal(message.open_channel.min_extranonce_size, 2);

    message = decode_known(V2_SUBMIT_EXTENDED, 0, payload);
    assert_int_equal(message.submit.channel_id, 8);
    assert_int_equal(message.submit.sequence_number, 0);
    assert_int_equal(message.submit.job_id, 3);
    assert_int_equal(message.submit.nonce, 0x41382);
    assert_int_equal(message.submit.ntime, 1800000000);
    assert_int_equal(message.submit.version, 0x20000000);
    assert_int_equal(message.submit.extranonce.size, 7);
}

UNIT_TEST(targets_and_optional_times_have_their_values)
{
    uint8_t payload[2048];
    struct v2_message message = decode_known(V2_SET_TARGET, 0, payload);
    char hex[65];
    u256_to_hex(&message.set_target.maximum_target, hex);
    assert_string_equal(hex, "00000fffffffffffffffffffffffffffffffffffffffffffffffffffffffffff");
    message = decode_known(V2_NEW_JOB, 0, payload);
    assert_false(message.new_job.min_ntime.is_set);
    message = decode_known(V2_NEW_JOB, 1, payload);
    assert_true(message.new_job.min_ntime.is_set);
    assert_int_equal(message.new_job.min_ntime.value, 1800000030);
}

// Extensions append fields.
UNIT_TEST(bytes_after_the_fields_are_ignored)
{
    struct buffer buffer = buffer_init(2048);
    for (size_t i = 0; i < KNOWN_COUNT; i++) {
        uint8_t payload[2048];
        struct v2_message message;
        struct v2_frame frame = unhex_frame(&known_messages[i], payload);
        memset(payload + frame.size, 0xff, 5);
        frame.size += 5;
        assert_int_equal(v2_message_decode(&frame, &message), V2_MESSAGE_OK);
        assert_true(v2_message_encode(&message, &buffer, &frame));
        assert_hex_equal(frame.payload, frame.size, known_messages[i].payload);
    }
    buffer_clear(&buffer);
}

UNIT_TEST(truncated_messages_are_malformed)
{
    for (size_t i = 0; i < KNOWN_COUNT; i++) {
        uint8_t payload[2048];
        struct v2_message message;
        struct v2_frame frame = unhex_frame(&known_messages[i], payload);
        while (frame.size-- > 0) {
            uint8_t *exact = malloc(frame.size + 1); // so that sanitizers find reads beyond it
            assert_non_null(exact);
            memcpy(exact + 1, payload, frame.size);
            frame.payload = exact + 1;
            assert_int_equal(v2_message_decode(&frame, &message), V2_MESSAGE_MALFORMED);
            free(exact);
        }
    }
}

static enum v2_message_result decode(enum v2_message_type type, const char *hex,
                                     struct v2_message *message)
{
    uint8_t payload[100];
    struct v2_frame frame = {.type = (uint8_t)type, .extension = (uint16_t)(type >> 8)};
    frame.size = (uint32_t)unhex(hex, payload, sizeof payload);
    frame.payload = payload;
    return v2_message_decode(&frame, message);
}

UNIT_TEST(values_outside_their_type_are_malformed)
{
    struct v2_message message;
    // SetExtranoncePrefix with 32 and with 33 bytes.
    static const char prefix[] =
        "000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f20";
    char hex[120];
    snprintf(hex, sizeof hex, "0100000020%s", prefix);
    assert_int_equal(decode(V2_SET_EXTRANONCE_PREFIX, hex, &message), V2_MESSAGE_OK);
    snprintf(hex, sizeof hex, "0100000021%s", prefix);
    assert_int_equal(decode(V2_SET_EXTRANONCE_PREFIX, hex, &message), V2_MESSAGE_MALFORMED);
    // NewMiningJob with an option that has two values.
    snprintf(hex, sizeof hex, "010000000100000002%s%.22s", prefix, prefix);
    assert_int_equal(decode(V2_NEW_JOB, hex, &message), V2_MESSAGE_MALFORMED);
}

UNIT_TEST(hashrates_that_are_no_number_are_negative)
{
    static const char *const values[] = {"0000c07f", "0000807f", "000080ff", "000080bf"};
    char hex[100];
    struct v2_message message;
    for (size_t i = 0; i < 4; i++) { // NaN, the two infinities, -1
        snprintf(hex, sizeof hex, "01000000%s%064d", values[i], 0);
        assert_int_equal(decode(V2_UPDATE_CHANNEL, hex, &message), V2_MESSAGE_OK);
        assert_true(message.update_channel.nominal_hash_rate < 0);
    }
}

UNIT_TEST(unknown_types_and_extensions_are_reported)
{
    struct v2_message message;
    assert_int_equal(decode(0x22, "", &message), V2_MESSAGE_UNKNOWN);
    assert_int_equal(decode(0x7fff00, "", &message), V2_MESSAGE_UNKNOWN);
    assert_int_equal(decode(V2_REQUEST_EXTENSIONS, "070002000100ffff", &message), V2_MESSAGE_OK);
    assert_int_equal(message.extensions.request_id, 7);
    assert_int_equal(message.extensions.extensions.size, 4);
}

UNIT_TEST(long_values_and_full_buffers_fail)
{
    static const char text[256] = {};
    struct v2_frame frame;
    struct v2_message message = {.type = V2_SUBMIT_ERROR,
                                 .submit_error = {.error_code = {text, sizeof text}}};
    struct buffer buffer = buffer_init(264);
    assert_false(v2_message_encode(&message, &buffer, &frame));
    message.submit_error.error_code.size = 255;
    assert_true(v2_message_encode(&message, &buffer, &frame));
    assert_int_equal(frame.size, 264);
    buffer_clear(&buffer);
    buffer = buffer_init(263);
    assert_false(v2_message_encode(&message, &buffer, &frame));
    buffer_clear(&buffer);
}

// Whatever decodes has the same value after it was encoded.
UNIT_TEST(random_payloads_survive_a_round_trip)
{
    uint64_t seed = 7;
    size_t valid = 0;
    struct buffer buffers[2];
    buffers[0] = buffer_init(70000);
    buffers[1] = buffer_init(70000);
    for (size_t i = 0; i < 20000; i++) {
        uint8_t payload[400];
        struct v2_message message;
        struct v2_frame frames[2];
        struct v2_frame frame = {.type = (uint8_t)(i % 0x26), .size = sizeof payload};
        frame.extension = i % 0x26 < 3 && i % 2 == 0;
        frame.payload = payload;
        seeded_random(&seed, payload, sizeof payload);
        payload[8] &= 1;
        if (v2_message_decode(&frame, &message) != V2_MESSAGE_OK)
            continue;
        valid++;
        assert_true(v2_message_encode(&message, &buffers[0], &frames[0]));
        assert_int_equal(v2_message_decode(&frames[0], &message), V2_MESSAGE_OK);
        assert_true(v2_message_encode(&message, &buffers[1], &frames[1]));
        assert_int_equal(frames[0].size, frames[1].size);
        assert_memory_equal(frames[0].payload, frames[1].payload, frames[0].size);
    }
    assert_in_range(valid, 5000, 20000);
    buffer_clear(&buffers[0]);
    buffer_clear(&buffers[1]);
}
