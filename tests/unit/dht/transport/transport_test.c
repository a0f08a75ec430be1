#include <stdlib.h>
#include <string.h>
#include "tests/support/unit.h"
#include "tests/unit/dht/transport/fixture.h"

static void fill(uint8_t *data, size_t size)
{
    for (size_t i = 0; i < size; i++)
        data[i] = (uint8_t)(i * i >> 3);
}

UNIT_TEST(handshake_tells_each_side_who_the_other_is)
{
    struct end *a;
    struct end *b;
    end_pair(&a, &b);
    assert_int_equal(a->opened, 1);
    assert_int_equal(b->opened, 1);
    assert_false(a->has_record);
    assert_true(b->has_record);
    assert_memory_equal(&b->record.sign_key, &a->identity.sign_key, 32);
    assert_memory_equal(transport_peer(a->transport), &b->identity.transport_key, 32);
    assert_memory_equal(transport_peer(b->transport), &a->identity.transport_key, 32);
    assert_true(transport_is_open(a->transport) && transport_is_open(b->transport));
    assert_int_equal(a->closed + b->closed, 0);
    end_free(a);
    end_free(b);
}

// Compares the caller's output with that of the other implementation, and feeds it to the listener.
static void speak_as_the_other_implementation(struct end *a, struct end *b, const char *hash_hex)
{
    uint8_t body[300];
    uint8_t hash[32];
    char hex[65];
    uint8_t *big = malloc(40000);
    end_listen(b);
    end_call(a, &b->identity.transport_key);
    struct buffer wire = buffer_init(1 << 20);
    transport_pull(a->transport, &wire, SIZE_MAX, end_now(0));
    transport_receive(b->transport, wire.data, wire.size, end_now(0));
    end_carry(b, a, SIZE_MAX, end_now(0));
    size_t before = wire.size;
    for (unsigned i = 0; i < 600; i++) {
        memset(body, (int)(i & 255), sizeof body);
        assert_true(transport_send(a->transport, TRANSPORT_LANE_SHARE, (uint8_t)(16 + i % 200),
                                   body, i * 7 % 300));
    }
    transport_pull(a->transport, &wire, SIZE_MAX, end_now(0));
    fill(big, 40000);
    struct shared_bytes *shared = shared_bytes_new(big, 40000);
    assert_true(transport_send_shared(a->transport, TRANSPORT_LANE_BULK, 77, shared));
    shared_bytes_release(shared);
    transport_pull(a->transport, &wire, SIZE_MAX, end_now(0));
    transport_receive(b->transport, wire.data + before, wire.size - before, end_now(0));
    crypto_generichash(hash, sizeof hash, wire.data, wire.size, nullptr, 0);
    hex_encode(hash, sizeof hash, hex);
    assert_string_equal(hex, hash_hex);
    assert_int_equal(b->messages_count, 601);
    assert_int_equal(b->last.size, 40000);
    assert_memory_equal(b->last.data, big, 40000);
    free(big);
    buffer_clear(&wire);
    end_free(a);
    end_free(b);
}

// The literals come from another implementation (Python with OpenSSL): handshake, a ping, 600
// messages, two rekeys, and one message in three frames.
UNIT_TEST(wire_is_that_of_another_implementation)
{
    speak_as_the_other_implementation(
        end_new(1), end_new(2), "05e7df0b15399bb842a83556f1c6e22c275013dd6c16d658ac314738d31285e2");
    struct end *a = end_new(1);
    struct end *b = end_new(2);
    a->membership.is_private = b->membership.is_private = true;
    memset(a->membership.secret, 0x5c, MEMBERSHIP_SECRET_SIZE);
    memset(b->membership.secret, 0x5c, MEMBERSHIP_SECRET_SIZE);
    speak_as_the_other_implementation(
        a, b, "dcb268e96e76619c29c07b90f98882b94defaaeaefe87c76e8ba194542a5d3f0");
}

UNIT_TEST(messages_arrive_whole_and_in_order_however_bytes_are_cut)
{
    static const size_t pieces[] = {1, 2, 3, 17, 400, 16404, 100000};
    static const size_t sizes[] = {0, 1, 100, 16384, 16385, 50000};
    uint8_t *data = malloc(50000);
    fill(data, 50000);
    for (size_t p = 0; p < sizeof pieces / sizeof *pieces; p++) {
        struct end *a = end_new(1);
        struct end *b = end_new(2);
        end_listen(b);
        end_call(a, &b->identity.transport_key);
        end_settle(a, b, pieces[p], end_now(0));
        for (unsigned i = 0; i < 6; i++) {
            assert_true(transport_send(a->transport, TRANSPORT_LANE_ANSWER, (uint8_t)(100 + i),
                                       data, sizes[i]));
            assert_true(transport_send(b->transport, TRANSPORT_LANE_ANSWER, (uint8_t)(200 + i),
                                       data, sizes[i]));
        }
        end_settle(a, b, pieces[p], end_now(0));
        assert_int_equal(a->messages_count, 6);
        assert_int_equal(b->messages_count, 6);
        for (unsigned i = 0; i < 6; i++) {
            assert_int_equal(b->types[i], 100 + i);
            assert_int_equal(a->types[i], 200 + i);
            assert_int_equal(b->sizes[i], sizes[i]);
        }
        assert_memory_equal(b->last.data, data, 50000);
        end_free(a);
        end_free(b);
    }
    free(data);
}

UNIT_TEST(thousands_of_frames_pass_both_ways_over_many_rekeys)
{
    struct end *a;
    struct end *b;
    end_pair(&a, &b);
    for (unsigned i = 0; i < 4000; i++) {
        assert_true(transport_send(a->transport, TRANSPORT_LANE_SHARE, 20, &i, sizeof i));
        assert_true(transport_send(b->transport, TRANSPORT_LANE_SHARE, 20, &i, sizeof i));
        if (i % 100 == 99)
            end_settle(a, b, 1000, end_now(0));
        if (i % 100 == 99)
            assert_memory_equal(b->last.data, &i, sizeof i);
    }
    assert_int_equal(a->messages_count, 4000);
    assert_int_equal(b->messages_count, 4000);
    end_free(a);
    end_free(b);
}

UNIT_TEST(urgent_message_overtakes_bulk_after_one_frame)
{
    struct end *a;
    struct end *b;
    uint8_t *bulk = calloc(1, 100000);
    end_pair(&a, &b);
    struct buffer out = buffer_init(1 << 20);
    assert_true(transport_send(a->transport, TRANSPORT_LANE_BULK, 30, bulk, 100000));
    transport_pull(a->transport, &out, 1, end_now(0));
    assert_int_equal(out.size, FRAME_SIZE_MAX);
    assert_true(transport_send(a->transport, TRANSPORT_LANE_SHARE, 31, "share", 5));
    assert_true(transport_send(a->transport, TRANSPORT_LANE_URGENT, 32, "block", 5));
    transport_pull(a->transport, &out, SIZE_MAX, end_now(0));
    transport_receive(b->transport, out.data, FRAME_SIZE_MAX + 2 * (FRAME_OVERHEAD + 5),
                      end_now(0));
    assert_int_equal(b->messages_count, 2);
    assert_int_equal(b->types[0], 32);
    assert_int_equal(b->types[1], 31);
    transport_receive(b->transport, out.data + FRAME_SIZE_MAX + 2 * (FRAME_OVERHEAD + 5),
                      out.size - FRAME_SIZE_MAX - 2 * (FRAME_OVERHEAD + 5), end_now(0));
    assert_int_equal(b->types[2], 30);
    assert_int_equal(b->sizes[2], 100000);
    buffer_clear(&out);
    free(bulk);
    end_free(a);
    end_free(b);
}

UNIT_TEST(large_messages_of_all_lanes_interleave)
{
    struct end *a;
    struct end *b;
    uint8_t *data = calloc(1, 60000);
    end_pair(&a, &b);
    struct buffer out = buffer_init(1 << 20);
    // Each message begins while that of the lower lane is still being sent.
    for (unsigned lane = TRANSPORT_LANES_COUNT; lane-- > 0;) {
        struct shared_bytes *bytes = shared_bytes_new(data, 60000 - lane);
        assert_true(transport_send_shared(a->transport, (enum transport_lane)lane,
                                          (uint8_t)(40 + lane), bytes));
        shared_bytes_release(bytes);
        transport_pull(a->transport, &out, 1, end_now(0));
    }
    transport_pull(a->transport, &out, SIZE_MAX, end_now(0));
    transport_receive(b->transport, out.data, out.size, end_now(0));
    assert_int_equal(b->messages_count, 4);
    for (unsigned lane = 0; lane < TRANSPORT_LANES_COUNT; lane++) {
        assert_int_equal(b->types[lane], 40 + lane);
        assert_int_equal(b->sizes[lane], 60000 - lane);
    }
    buffer_clear(&out);
    free(data);
    end_free(a);
    end_free(b);
}

UNIT_TEST(full_queue_refuses_bulk_first_and_urgent_last)
{
    static const unsigned eighths[TRANSPORT_LANES_COUNT] = {8, 7, 6, 4};
    struct end *a;
    struct end *b;
    struct transport_stats stats;
    uint8_t data[976] = {};
    end_pair(&a, &b);
    for (unsigned lane = TRANSPORT_LANES_COUNT; lane-- > 0;) {
        while (transport_send(a->transport, (enum transport_lane)lane, 50, data, sizeof data))
            continue;
        stats = transport_stats(a->transport);
        assert_int_equal(stats.queued_bytes, TRANSPORT_QUEUE_BYTES / 8 * eighths[lane]);
    }
    assert_false(transport_send(a->transport, TRANSPORT_LANE_URGENT, 50, nullptr, 0));
    end_settle(a, b, SIZE_MAX, end_now(0));
    stats = transport_stats(a->transport);
    assert_int_equal(stats.queued_bytes, 0);
    assert_int_equal(b->messages_count, TRANSPORT_QUEUE_BYTES / 1024);
    end_free(a);
    end_free(b);
}

UNIT_TEST(shared_bytes_are_not_copied)
{
    struct end *a;
    struct end *b;
    uint8_t *data = malloc(4 << 20);
    fill(data, 4 << 20);
    struct shared_bytes *bytes = shared_bytes_new(data, 4 << 20);
    end_pair(&a, &b);
    assert_false(transport_send(a->transport, TRANSPORT_LANE_URGENT, 60, data, 4 << 20));
    assert_true(transport_send_shared(a->transport, TRANSPORT_LANE_URGENT, 60, bytes));
    shared_bytes_release(bytes);
    struct transport_stats stats = transport_stats(a->transport);
    assert_int_equal(stats.queued_bytes, TRANSPORT_QUEUED_OVERHEAD);
    end_settle(a, b, SIZE_MAX, end_now(0));
    assert_int_equal(b->sizes[0], 4 << 20);
    assert_memory_equal(b->last.data, data, 4 << 20);
    assert_int_equal(b->large_asked, 1);
    assert_int_equal(b->large.size, 4 << 20);
    assert_int_equal(b->large.type, 60);
    assert_int_equal(b->large.lane, TRANSPORT_LANE_URGENT);
    assert_int_equal(b->large_first_byte, data[0]);
    free(data);
    end_free(a);
    end_free(b);
}

UNIT_TEST(skipped_message_leaves_the_transport_as_it_was)
{
    struct end *a;
    struct end *b;
    static uint8_t data[100000];
    end_pair(&a, &b);
    b->skips_large = true;
    struct transport_stats before = transport_stats(b->transport);
    assert_true(transport_send(a->transport, TRANSPORT_LANE_URGENT, 60, data, sizeof data));
    end_carry(a, b, 40000, end_now(0));
    struct transport_stats stats = transport_stats(b->transport);
    assert_true(stats.memory <= before.memory + FRAME_SIZE_MAX);
    end_settle(a, b, SIZE_MAX, end_now(0));
    assert_int_equal(b->large_asked, 1);
    assert_int_equal(b->messages_count, 0);
    b->skips_large = false;
    assert_true(transport_send(a->transport, TRANSPORT_LANE_URGENT, 61, data, sizeof data));
    end_settle(a, b, SIZE_MAX, end_now(0));
    assert_int_equal(b->messages_count, 1);
    assert_int_equal(b->types[0], 61);
    assert_int_equal(a->closed + b->closed, 0);
    end_free(a);
    end_free(b);
}

UNIT_TEST(handshake_ends_after_six_seconds)
{
    struct end *b = end_new(2);
    end_listen(b);
    assert_int_equal(transport_next_deadline(b->transport).ms, end_now(6000).mono.ms);
    transport_receive(b->transport, "half a message", 14, end_now(5000));
    transport_tick(b->transport, end_now(5999));
    assert_int_equal(b->closed, 0);
    transport_tick(b->transport, end_now(6000));
    assert_int_equal(b->closed, 1);
    assert_int_equal(b->reason, TRANSPORT_CLOSE_HANDSHAKE_TIMEOUT);
    assert_int_equal(transport_next_deadline(b->transport).ms, MONO_NEVER.ms);
    assert_false(transport_has_output(b->transport));
    transport_tick(b->transport, end_now(7000));
    assert_int_equal(b->closed, 1);
    end_free(b);
}

UNIT_TEST(pings_measure_the_round_trip_and_keep_the_connection)
{
    struct end *a;
    struct end *b;
    end_pair(&a, &b);
    for (int64_t minute = 1; minute <= 5; minute++) {
        assert_int_equal(transport_next_deadline(a->transport).ms, end_now(minute * 60000).mono.ms);
        transport_tick(a->transport, end_now(minute * 60000));
        assert_true(transport_has_output(a->transport));
        end_carry(a, b, SIZE_MAX, end_now(minute * 60000));
        end_carry(b, a, SIZE_MAX, end_now(minute * 60000 + 80));
        assert_false(transport_has_output(a->transport));
    }
    struct transport_stats stats = transport_stats(a->transport);
    // From 1 ms, five steps of an eighth towards 80 ms.
    assert_in_range(stats.round_trip_ms, 38, 40);
    assert_int_equal(a->closed, 0);
    end_free(a);
    end_free(b);
}

UNIT_TEST(late_ping_shows_how_long_it_is_held_up)
{
    struct end *a;
    struct end *b;
    end_pair(&a, &b);
    transport_ping(a->transport, end_now(1000));
    assert_true(transport_awaits_pong(a->transport));
    end_carry(a, b, SIZE_MAX, end_now(1000));
    end_carry(b, a, SIZE_MAX, end_now(1040));
    assert_false(transport_awaits_pong(a->transport));
    assert_int_equal(transport_delay_ms(a->transport, end_now(5000)), 40);
    transport_ping(a->transport, end_now(5000));
    end_carry(a, b, SIZE_MAX, end_now(5000));
    transport_ping(a->transport, end_now(5200)); // only one ping at a time
    assert_int_equal(transport_delay_ms(a->transport, end_now(5300)), 300);
    end_carry(b, a, SIZE_MAX, end_now(5310));
    assert_in_range(transport_delay_ms(a->transport, end_now(9000)), 300, 310);
    end_free(a);
    end_free(b);
}

static int64_t delay_of_ping(struct end *a, struct end *b, int64_t at_ms, int64_t took_ms)
{
    transport_ping(a->transport, end_now(at_ms));
    end_carry(a, b, SIZE_MAX, end_now(at_ms));
    end_carry(b, a, SIZE_MAX, end_now(at_ms + took_ms));
    return transport_delay_ms(a->transport, end_now(at_ms + took_ms));
}

UNIT_TEST(way_that_became_longer_is_no_delay_for_ever)
{
    struct end *a;
    struct end *b;
    end_pair(&a, &b);
    assert_int_equal(delay_of_ping(a, b, 1000, 20), 20);
    int64_t at_ms = 2000;
    assert_in_range(delay_of_ping(a, b, at_ms, 220), 200, 220);
    for (unsigned i = 0; i < 150; i++)
        delay_of_ping(a, b, at_ms += 300, 220);
    assert_in_range(delay_of_ping(a, b, at_ms += 300, 220), 0, 30);
    // A fast ping counts at once.
    delay_of_ping(a, b, at_ms += 300, 20);
    assert_in_range(delay_of_ping(a, b, at_ms += 300, 220), 190, 200);
    end_free(a);
    end_free(b);
}

UNIT_TEST(peer_that_answers_no_ping_is_left_after_thirty_seconds)
{
    struct end *a;
    struct end *b;
    end_pair(&a, &b);
    transport_tick(a->transport, end_now(60000));
    struct buffer out = end_pull(a, end_now(60000));
    assert_int_equal(out.size, FRAME_OVERHEAD + 8);
    assert_int_equal(transport_next_deadline(a->transport).ms, end_now(90000).mono.ms);
    transport_tick(a->transport, end_now(89999));
    assert_int_equal(a->closed, 0);
    transport_tick(a->transport, end_now(90000));
    assert_int_equal(a->reason, TRANSPORT_CLOSE_SILENT);
    buffer_clear(&out);
    end_free(a);
    end_free(b);
}

UNIT_TEST(a_byte_a_second_is_silence)
{
    struct end *a;
    struct end *b;
    end_pair(&a, &b);
    uint8_t *data = calloc(1, 16000);
    assert_true(transport_send(b->transport, TRANSPORT_LANE_BULK, 70, data, 16000));
    struct buffer slow = end_pull(b, end_now(0));
    transport_tick(a->transport, end_now(60000));
    for (size_t i = 0; i < 30; i++) {
        assert_int_equal(a->closed, 0);
        transport_receive(a->transport, slow.data + i, 1, end_now(60000 + (int64_t)i * 1000));
        transport_tick(a->transport, end_now(60000 + (int64_t)i * 1000));
    }
    transport_tick(a->transport, end_now(90000));
    assert_int_equal(a->reason, TRANSPORT_CLOSE_SILENT);
    buffer_clear(&slow);
    free(data);
    end_free(a);
    end_free(b);
}

UNIT_TEST(whole_frames_are_no_silence_even_if_no_ping_is_answered)
{
    struct end *a;
    struct end *b;
    end_pair(&a, &b);
    for (int64_t seconds = 20; seconds <= 400; seconds += 20) {
        struct buffer lost = end_pull(b, end_now(seconds * 1000));
        buffer_clear(&lost);
        assert_true(transport_send(a->transport, TRANSPORT_LANE_SHARE, 71, "share", 5));
        end_carry(a, b, SIZE_MAX, end_now(seconds * 1000));
        transport_tick(b->transport, end_now(seconds * 1000));
        assert_int_equal(b->closed, 0);
    }
    transport_tick(b->transport, end_now(429999));
    assert_int_equal(b->closed, 0);
    transport_tick(b->transport, end_now(430000));
    assert_int_equal(b->reason, TRANSPORT_CLOSE_SILENT);
    end_free(a);
    end_free(b);
}

UNIT_TEST(idle_peer_costs_little_and_half_a_frame_within_the_bar)
{
    struct end *a;
    struct end *b;
    uint8_t *data = calloc(1, FRAME_PAYLOAD_MAX);
    end_pair(&a, &b);
    struct transport_stats stats = transport_stats(b->transport);
    assert_in_range(stats.memory, 1, 2048);
    assert_true(transport_send(a->transport, TRANSPORT_LANE_BULK, 80, data, FRAME_PAYLOAD_MAX));
    struct buffer out = end_pull(a, end_now(0));
    transport_receive(b->transport, out.data, out.size - 1, end_now(0));
    stats = transport_stats(b->transport);
    assert_in_range(stats.memory, FRAME_PAYLOAD_MAX, 24 * 1024);
    transport_receive(b->transport, out.data + out.size - 1, 1, end_now(0));
    assert_int_equal(b->messages_count, 1);
    stats = transport_stats(b->transport);
    assert_in_range(stats.memory, 1, 2048);
    buffer_clear(&out);
    free(data);
    end_free(a);
    end_free(b);
}

UNIT_TEST(handler_may_close_while_a_message_is_read)
{
    struct end *a;
    struct end *b;
    uint8_t *data = calloc(1, 20000);
    for (size_t size = 10; size <= 20000; size += 19990) {
        end_pair(&a, &b);
        b->closes_on_message = true;
        for (unsigned i = 0; i < 3; i++)
            assert_true(transport_send(a->transport, TRANSPORT_LANE_ANSWER, 90, data, size));
        end_carry(a, b, size / 3, end_now(0));
        assert_int_equal(b->messages_count, 1);
        assert_memory_equal(b->last.data, data, size);
        assert_int_equal(b->closed, 0);
        assert_false(transport_is_open(b->transport));
        assert_false(transport_send(b->transport, TRANSPORT_LANE_URGENT, 90, data, 1));
        end_free(a);
        end_free(b);
    }
    free(data);
}

UNIT_TEST(messages_queued_before_the_handshake_arrive_after_it)
{
    struct end *a = end_new(1);
    struct end *b = end_new(2);
    end_listen(b);
    end_call(a, &b->identity.transport_key);
    assert_true(transport_send(a->transport, TRANSPORT_LANE_SHARE, 16, "hello", 5));
    assert_true(transport_send(b->transport, TRANSPORT_LANE_SHARE, 16, "hello", 5));
    end_settle(a, b, 7, end_now(0));
    assert_int_equal(a->messages_count, 1);
    assert_int_equal(b->messages_count, 1);
    end_free(a);
    end_free(b);
}

UNIT_TEST(receiving_nothing_changes_nothing)
{
    struct end *a;
    struct end *b;
    end_pair(&a, &b);
    transport_receive(b->transport, nullptr, 0, end_now(0));
    assert_true(transport_send(a->transport, TRANSPORT_LANE_SHARE, 20, "share", 5));
    end_carry(a, b, SIZE_MAX, end_now(0));
    transport_receive(b->transport, nullptr, 0, end_now(0));
    assert_int_equal(b->messages_count, 1);
    assert_int_equal(b->closed, 0);
    end_free(a);
    end_free(b);
}

UNIT_TEST(every_reason_has_words)
{
    for (unsigned i = 0; i < TRANSPORT_CLOSES_COUNT; i++) {
        for (unsigned k = 0; k < i; k++)
            assert_string_not_equal(transport_close_text((enum transport_close)i),
                                    transport_close_text((enum transport_close)k));
    }
}
