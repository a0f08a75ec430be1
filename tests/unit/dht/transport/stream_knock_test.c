#include <string.h>
#include "dht/transport/stream_knock.h"
#include "tests/support/seeded.h"
#include "tests/support/unit.h"

struct meeting {
    struct seeded seeded;
    struct env env;
    struct membership membership;
    struct identity seed, other;
    struct stream_knock knock;
    struct stream_knock_answer answer;
    uint8_t bytes[STREAM_KNOCK_ANSWER_SIZE];
};

static const struct dht_key unknown;

static void meet(struct meeting *meeting, bool is_private)
{
    *meeting = (struct meeting){.seeded = {3}, .membership = {.is_private = is_private}};
    meeting->env = seeded_env(&meeting->seeded);
    meeting->membership.pool_id = seeded_hash(&meeting->seeded);
    meeting->membership.secret[0] = is_private;
    identity_begin(&meeting->seed, &meeting->env);
    identity_begin(&meeting->other, &meeting->env);
}

// `node` answers, with a record that names the dht key of `named`. False if it ignores the knock.
static bool knock_at(struct meeting *meeting, const struct dht_key *key,
                     const struct identity *node, const struct identity *named)
{
    uint8_t bytes[2 + RECORD_SIZE_MAX] = {};
    struct node_record record;
    struct stream_knock_keys keys;
    stream_knock_init(&meeting->knock, &meeting->membership, key, &meeting->env);
    if (!stream_knock_open(meeting->knock.bytes, node, &meeting->membership, &keys))
        return false;
    record_init(&record, node, &meeting->membership, 1, (struct wall_time){1000});
    record.dht_key = named->dht_key;
    record_sign(&record, node);
    struct buffer out = buffer_init_fixed(bytes + 2, RECORD_SIZE_MAX);
    record_encode(&record, &out);
    bytes[0] = (uint8_t)out.size;
    stream_knock_answer(&keys, (struct bytes_view){bytes, 2 + out.size}, &meeting->env,
                        meeting->bytes);
    return true;
}

static enum stream_knock_result receive(struct meeting *meeting, size_t from, size_t size)
{
    return stream_knock_receive(&meeting->knock, &meeting->membership,
                                (struct bytes_view){meeting->bytes + from, size}, &meeting->answer);
}

UNIT_TEST(answer_brings_the_record_with_and_without_a_key_in_any_pieces)
{
    for (unsigned i = 0; i < 4; i++) {
        struct meeting meeting;
        meet(&meeting, i & 1);
        assert_true(knock_at(&meeting, i & 2 ? &meeting.seed.dht_key : &unknown, &meeting.seed,
                             &meeting.seed));
        for (size_t at = 0; at + 1 < sizeof meeting.bytes; at++)
            assert_int_equal(receive(&meeting, at, 1), STREAM_KNOCK_WAITING);
        assert_int_equal(receive(&meeting, sizeof meeting.bytes - 1, 1), STREAM_KNOCK_ANSWERED);
        assert_int_equal(meeting.answer.records_count, 1);
        assert_memory_equal(&meeting.answer.seed.transport_key, &meeting.seed.transport_key, 32);
        seeded_env_clear(&meeting.env);
    }
}

UNIT_TEST(other_member_cannot_pose_as_the_seed)
{
    struct meeting meeting;
    meet(&meeting, false);
    assert_true(knock_at(&meeting, &meeting.seed.dht_key, &meeting.other, &meeting.seed));
    assert_int_equal(receive(&meeting, 0, sizeof meeting.bytes), STREAM_KNOCK_INVALID);
    assert_true(knock_at(&meeting, &meeting.seed.dht_key, &meeting.other, &meeting.other));
    assert_int_equal(receive(&meeting, 0, sizeof meeting.bytes), STREAM_KNOCK_OTHER_KEY);
    seeded_env_clear(&meeting.env);
}

UNIT_TEST(knock_with_a_key_shows_no_other_member_of_a_private_pool)
{
    struct meeting meeting;
    meet(&meeting, true);
    assert_false(knock_at(&meeting, &meeting.seed.dht_key, &meeting.other, &meeting.other));
    assert_false(
        knock_at(&meeting, &(struct dht_key){{1}}, &meeting.seed, &meeting.seed)); // of low order
    seeded_env_clear(&meeting.env);
}

UNIT_TEST(knock_of_another_pool_or_secret_is_ignored)
{
    struct meeting meeting;
    struct stream_knock_keys keys;
    meet(&meeting, true);
    struct membership others[3] = {meeting.membership, meeting.membership, meeting.membership};
    others[0].pool_id.bytes[31] ^= 1;
    others[1].secret[31] ^= 1;
    others[2].is_private = false;
    for (size_t i = 0; i < 6; i++) {
        stream_knock_init(&meeting.knock, &others[i / 2], i % 2 ? &meeting.seed.dht_key : &unknown,
                          &meeting.env);
        assert_false(
            stream_knock_open(meeting.knock.bytes, &meeting.seed, &meeting.membership, &keys));
    }
    seeded_env_clear(&meeting.env);
}

UNIT_TEST(altered_or_longer_answer_is_invalid)
{
    struct meeting meeting;
    meet(&meeting, false);
    assert_true(knock_at(&meeting, &unknown, &meeting.seed, &meeting.seed));
    meeting.bytes[sizeof meeting.bytes - 1] ^= 1;
    assert_int_equal(receive(&meeting, 0, sizeof meeting.bytes), STREAM_KNOCK_INVALID);
    assert_true(knock_at(&meeting, &unknown, &meeting.seed, &meeting.seed));
    assert_int_equal(receive(&meeting, 0, 1), STREAM_KNOCK_WAITING);
    assert_int_equal(receive(&meeting, 0, sizeof meeting.bytes), STREAM_KNOCK_INVALID);
    seeded_env_clear(&meeting.env);
}
