// Miners of Stratum V2 at the engine: channels, jobs, shares, and requests that are refused.
#include <math.h>
#include <stdlib.h>
#include "tests/support/unit.h"
#include "tests/unit/stratum/rig_v2.h"

#define STANDARD V2_OPEN_STANDARD_CHANNEL
#define EXTENDED V2_OPEN_EXTENDED_CHANNEL
#define NUMBER   1e-7 // the fixed difficulty of rig_calm

// The coinbase that the share-chain will build from the report has the merkle root of the header.
static void assert_report_is_complete(const struct rig_share *record, bool is_early)
{
    static const uint8_t zeros[12];
    const uint8_t locktime[] = {0xff, 0x34, 0x0c, 0x00}; // height 800000 - 1
    uint8_t coinbase[4096 + 64], root[32];
    const struct stratum_share *share = &record->share;
    struct buffer out = buffer_init_fixed(coinbase, sizeof(coinbase));
    if (is_early) {
        size_t head = RIG_SCRIPT_SIG_AT + 1 + 20;
        write_bytes(&out, record->prefix, head);
        coinbase[RIG_SCRIPT_SIG_AT] = 20 + 13;
        write_u8(&out, 12);
        write_bytes(&out, share->extranonce, 12);
        write_bytes(&out, record->prefix + head, record->prefix_size - head);
    } else {
        write_bytes(&out, record->prefix, record->prefix_size);
    }
    write_bytes(&out, record->commitment.share_info_hash.bytes, 32);
    write_bytes(&out, is_early ? zeros : share->extranonce, 12);
    write_bytes(&out, locktime, sizeof(locktime));
    rig_sha256d(coinbase, out.size, root);
    for (uint8_t i = 0; i < 3; i++) { // the branches of rig_work(rig, 0x11, ...)
        uint8_t pair[64];
        memcpy(pair, root, 32);
        memset(pair + 32, 0x40 + i, 32);
        pair[32] = 0x11;
        rig_sha256d(pair, sizeof(pair), root);
    }
    assert_memory_equal(share->header + 36, root, 32);
}

// With a coinbase prefix of this size for the miner alone; 0: with that of all.
static void mine_a_grain(uint8_t pool_version, enum v2_message_type type, size_t own_size)
{
    char own_prefix[101] = "";
    struct rig *rig = rig_new("regtest");
    memset(own_prefix, 'p', own_size);
    own_prefix[RIG_SCRIPT_SIG_AT] = 20;
    rig->own_prefix = own_size > 0 ? own_prefix : nullptr;
    rig->config.difficulty_fixed = NUMBER;
    rig->config.pool_version = pool_version;
    rig_start(rig);
    struct rig_v2 *v2 = rig_v2_open(rig, "test", 0);
    struct rig_v2_channel channel = rig_v2_channel(v2, type, RIG_ADDRESS ".v2");
    struct u256 target = rig_target(rig, NUMBER);
    assert_int_equal(u256_compare(&channel.target, &target), 0);
    struct v2_message share = rig_v2_mine(&channel, 2e-6);
    rig_v2_send(v2, &share);
    rig_v2_expect_acknowledged(v2, channel.id, 0, 1);
    rig_v2_expect_nothing(v2);
    assert_int_equal(rig->shares_count, 1);
    assert_string_equal(rig->shares[0].user, RIG_ADDRESS ".v2");
    assert_true(rig->shares[0].share.is_grain);
    assert_report_is_complete(&rig->shares[0], pool_version >= 2 && type == EXTENDED);
    rig_v2_free(v2);
    rig_free(rig);
}

UNIT_TEST(grains_of_each_kind_of_channel_are_reported)
{
    const size_t own_sizes[] = {0, RIG_SCRIPT_SIG_AT + 1 + 20, 100}; // none, the head, all
    for (size_t i = 0; i < sizeof(own_sizes) / sizeof(own_sizes[0]); i++) {
        for (uint8_t version = 1; version <= 3; version++) {
            mine_a_grain(version, STANDARD, own_sizes[i]);
            mine_a_grain(version, EXTENDED, own_sizes[i]);
        }
    }
}

// Of the specification: a job with a time is mined at once, the first one of a block waits for its
// SetNewPrevHash.
UNIT_TEST(new_block_and_new_work_reach_the_miner)
{
    struct rig *rig = rig_calm();
    struct rig_v2 *v2 = rig_v2_open(rig, "test", 0);
    struct rig_v2_channel channel = rig_v2_channel(v2, STANDARD, RIG_ADDRESS);
    uint8_t prev = channel.prev[0];
    rig_work(rig, 0x22, true);
    rig_v2_read_job(v2, &channel, true);
    assert_int_not_equal(channel.prev[0], prev);
    rig_work(rig, 0x22, false);
    rig_v2_read_job(v2, &channel, false);
    rig_v2_expect_nothing(v2);
    struct v2_message share = rig_v2_mine(&channel, NUMBER);
    rig_v2_send(v2, &share);
    rig_v2_expect_acknowledged(v2, channel.id, 0, 1);
    rig_v2_free(v2);
    rig_free(rig);
}

// A share of any difficulty that a miner may still use counts.
UNIT_TEST(difficulty_changes_before_the_job_for_it)
{
    struct rig *rig = rig_started();
    struct rig_v2 *v2 = rig_v2_open(rig, "test", 0);
    struct rig_v2_channel channel = rig_v2_channel(v2, STANDARD, RIG_ADDRESS);
    const struct v2_message *message;
    size_t changes = 0, rejected = 0;
    for (int i = 0; i < 20; i++) {
        struct v2_message share = rig_v2_mine(&channel, 1e-6);
        rig_v2_send(v2, &share);
        while ((message = rig_v2_next(v2)) != nullptr) {
            rejected += message->type == V2_SUBMIT_ERROR;
            if (message->type == V2_SET_TARGET) {
                assert_true(u256_compare(&message->set_target.maximum_target, &channel.target) < 0);
                rig_v2_expect(v2, V2_NEW_JOB);
                changes++;
            }
        }
    }
    assert_true(changes > 0);
    assert_int_equal(rejected, 0);
    rig_v2_free(v2);
    rig_free(rig);
}

UNIT_TEST(rejected_shares_get_the_codes_that_devices_show)
{
    struct rig *rig = rig_calm();
    struct rig_v2 *v2 = rig_v2_open(rig, "test", 0);
    struct rig_v2_channel channel = rig_v2_channel(v2, EXTENDED, RIG_ADDRESS);
    struct v2_message good = rig_v2_mine(&channel, NUMBER);
    struct v2_message bad = good;
    bad.submit.job_id += 1000;
    rig_v2_expect_rejected(v2, &bad, "invalid-job-id");
    bad = good;
    bad.submit.channel_id += 1;
    rig_v2_expect_rejected(v2, &bad, "invalid-channel-id");
    bad = good;
    bad.submit.extranonce.size--;
    rig_v2_expect_rejected(v2, &bad, "bad-extranonce-size");
    bad = good;
    bad.submit.version ^= 1;
    rig_v2_expect_rejected(v2, &bad, "invalid-non-rollable-version-bit");
    bad = good;
    bad.submit.ntime += 10000;
    rig_v2_expect_rejected(v2, &bad, "invalid-share");
    bad = good;
    bad.submit.nonce += 1;
    rig_v2_expect_rejected(v2, &bad, "difficulty-too-low");
    rig_v2_send(v2, &good);
    rig_v2_expect_acknowledged(v2, channel.id, good.submit.sequence_number, 1);
    rig_v2_expect_rejected(v2, &good, "duplicate-share");
    rig_work(rig, 0x22, true);
    rig_v2_read_job(v2, &channel, true);
    rig_pass_ms(rig, 6000);
    good.submit.ntime++;
    rig_v2_expect_rejected(v2, &good, "stale-share");
    rig_v2_free(v2);
    rig_free(rig);
}

static void expect_worker(const char *fields, size_t size, const char *worker)
{
    struct rig *rig = rig_calm();
    struct rig_v2 *v2 = rig_v2_open(rig, "proxy", 0);
    struct rig_v2_channel channel = rig_v2_channel(v2, EXTENDED, RIG_ADDRESS ".proxy");
    struct v2_message share = rig_v2_mine(&channel, NUMBER);
    share.remainder = (struct v2_bytes){fields, size};
    rig_v2_send(v2, &share);
    rig_v2_expect_acknowledged(v2, channel.id, 0, 1);
    assert_string_equal(rig->judged_worker, worker);
    rig_v2_free(v2);
    rig_free(rig);
}

UNIT_TEST(field_behind_a_share_names_the_worker)
{
    expect_worker("\0\2\1\0\4rig7", 9, "rig7");
    expect_worker("\2\0\1\4\0rig7", 9, "rig7");
    expect_worker("\3\0\1\2\0xx\2\0\1\4\0rig7", 16, "rig7");
    expect_worker("\2\0\1\0\0", 5, "proxy");
    expect_worker("\2\0\1\4\0rig", 8, "proxy");
    expect_worker("\3\0\1\xff\xff\2\0\1\4\0rig7", 14, "proxy");
    expect_worker("\2\0\1", 3, "proxy");
}

// A device that repeats itself has tried all nonces and versions of its merkle root.
UNIT_TEST(exhausted_standard_job_is_replaced)
{
    struct rig *rig = rig_calm();
    struct rig_v2 *v2 = rig_v2_open(rig, "test", 0);
    struct rig_v2_channel channel = rig_v2_channel(v2, STANDARD, RIG_ADDRESS);
    struct v2_message share = rig_v2_mine(&channel, NUMBER);
    rig_v2_send(v2, &share);
    rig_v2_expect_acknowledged(v2, channel.id, 0, 1);
    uint8_t root[32];
    memcpy(root, channel.root, 32);
    rig_v2_expect_rejected(v2, &share, "duplicate-share");
    rig_pass_ms(rig, 10);
    rig_v2_read_job(v2, &channel, false);
    assert_memory_not_equal(root, channel.root, 32);
    rig_v2_free(v2);
    rig_free(rig);
}

UNIT_TEST(options_follow_the_user_name)
{
    struct rig *rig = rig_started();
    struct rig_v2 *v2 = rig_v2_open(rig, "bitaxe", 0);
    struct rig_v2_channel channel =
        rig_v2_channel(v2, STANDARD, " " RIG_ADDRESS ".desk@reds+d=3e-7,sd=1 ");
    struct u256 target = rig_target(rig, 3e-7);
    assert_int_equal(u256_compare(&channel.target, &target), 0);
    assert_string_equal(rig->requested_team.name, "reds");
    rig_v2_free(v2);
    rig_free(rig);
}

UNIT_TEST(wrong_user_name_can_be_corrected)
{
    struct rig *rig = rig_calm();
    struct rig_v2 *v2 = rig_v2_open(rig, "bitaxe", 0);
    rig_v2_expect_refused(v2, STANDARD, "bc1qtypo.rig", "unknown-user");
    rig_v2_expect_refused(v2, STANDARD, "1BgGZ9tcN4rm9KBzDn7KprQz87SZ26SAMH", "unknown-user");
    rig_v2_channel(v2, STANDARD, RIG_ADDRESS);
    rig_run_ms(rig, 60000);
    rig_assert_open(rig, v2->session);
    rig_v2_free(v2);
    v2 = rig_v2_open(rig, "bitaxe", 0);
    rig_v2_expect_refused(v2, STANDARD, "", "unknown-user");
    rig_run_ms(rig, 60000);
    rig_assert_closed(rig, v2->session, STRATUM_CLOSE_NOT_AUTHORIZED);
    assert_int_equal(rig_totals(rig).bans, 0);
    rig_v2_free(v2);
    rig_free(rig);
}

// A standard channel suits every device, because it never sees the coinbase.
UNIT_TEST(large_coinbase_needs_a_standard_channel)
{
    struct rig *rig = rig_new("regtest");
    rig->prefix_size = 8000;
    rig->config.difficulty_fixed = NUMBER;
    rig_start(rig);
    struct rig_v2 *v2 = rig_v2_open(rig, "bitaxe", 0);
    rig_v2_channel(v2, EXTENDED, RIG_ADDRESS);
    assert_true(rig->asked_solo);
    assert_int_equal(rig->refused_count, 1);
    rig_v2_free(v2);
    v2 = rig_v2_open(rig, "bitaxe", 0);
    struct rig_v2_channel channel = rig_v2_channel(v2, STANDARD, RIG_ADDRESS);
    assert_false(rig->asked_solo);
    struct v2_message share = rig_v2_mine(&channel, NUMBER);
    rig_v2_send(v2, &share);
    rig_v2_expect_acknowledged(v2, channel.id, 0, 1);
    rig_v2_free(v2);
    rig_free(rig);
}

UNIT_TEST(miner_sets_the_easiest_target)
{
    struct rig *rig = rig_started();
    struct rig_v2 *v2 = rig_v2_open(rig, "proxy", 0);
    struct rig_v2_channel channel = rig_v2_channel(v2, STANDARD, RIG_ADDRESS);
    struct v2_message update = {
        .type = V2_UPDATE_CHANNEL,
        .update_channel = {.channel_id = channel.id, .maximum_target = rig_target(rig, 5e-7)}};
    rig_v2_send(v2, &update);
    rig_v2_read_job(v2, &channel, false);
    assert_true(u256_compare(&channel.target, &update.update_channel.maximum_target) <= 0);
    rig_v2_expect_nothing(v2);
    update.update_channel.channel_id++;
    rig_v2_send(v2, &update);
    rig_v2_expect(v2, V2_UPDATE_CHANNEL_ERROR);
    rig_v2_free(v2);
    rig_free(rig);
}

UNIT_TEST(update_keeps_the_minimum_of_the_password)
{
    struct rig *rig = rig_started();
    struct rig_v2 *v2 = rig_v2_open(rig, "proxy", 0);
    struct rig_v2_channel channel = rig_v2_channel(v2, STANDARD, RIG_ADDRESS "+md=5e-7");
    struct v2_message update = {.type = V2_UPDATE_CHANNEL,
                                .update_channel = {.channel_id = channel.id,
                                                   .nominal_hash_rate = 1,
                                                   .maximum_target = u256_max()}};
    rig_v2_send(v2, &update);
    rig_v2_read_job(v2, &channel, false);
    struct u256 most = rig_target(rig, 5e-7);
    assert_true(u256_compare(&channel.target, &most) <= 0);
    rig_v2_free(v2);
    rig_free(rig);
}

// No job is as hard as this miner wants it, but the miner may hold back all easier shares.
UNIT_TEST(target_is_never_above_the_miners_maximum)
{
    struct rig *rig = rig_started();
    struct rig_v2 *v2 = rig_v2_open(rig, "proxy", 0);
    struct rig_v2_channel channel = rig_v2_channel(v2, STANDARD, RIG_ADDRESS);
    struct v2_message update = {.type = V2_UPDATE_CHANNEL,
                                .update_channel = {.channel_id = channel.id}};
    const double difficulties[] = {1e-5, 1e-4, 1e-3, 1e-2, 1e-1};
    for (size_t i = 0; i < sizeof(difficulties) / sizeof(difficulties[0]); i++) {
        update.update_channel.maximum_target = rig_target(rig, difficulties[i]);
        rig_v2_send(v2, &update);
        rig_v2_read_job(v2, &channel, false);
        assert_memory_equal(&channel.target, &update.update_channel.maximum_target, 32);
        rig_v2_expect_nothing(v2);
    }
    rig_v2_free(v2);
    rig_free(rig);
}

static void expect_set_up_error(const struct v2_setup_connection *setup, const char *code,
                                uint32_t flags)
{
    struct rig *rig = rig_calm();
    struct rig_v2 *v2 = rig_v2_connect(rig);
    struct v2_message message = {.type = V2_SETUP_CONNECTION, .setup_connection = *setup};
    rig_v2_send(v2, &message);
    const struct v2_setup_connection_error *error =
        &rig_v2_expect(v2, V2_SETUP_CONNECTION_ERROR)->setup_connection_error;
    assert_int_equal(error->flags, flags);
    assert_memory_equal(error->error_code.data, code, strlen(code));
    rig_v2_free(v2);
    rig_free(rig);
}

UNIT_TEST(what_the_server_lacks_is_named)
{
    expect_set_up_error(
        &(struct v2_setup_connection){.protocol = 2, .min_version = 2, .max_version = 2},
        "unsupported-protocol", 0);
    expect_set_up_error(&(struct v2_setup_connection){.min_version = 3, .max_version = 4},
                        "protocol-version-mismatch", 0);
    expect_set_up_error(
        &(struct v2_setup_connection){.min_version = 2, .max_version = 2, .flags = 7},
        "unsupported-feature-flags", 2);
}

UNIT_TEST(extensions_are_always_answered)
{
    struct rig *rig = rig_calm();
    struct rig_v2 *v2 = rig_v2_open(rig, "proxy", 0);
    struct v2_message request = {.type = V2_REQUEST_EXTENSIONS,
                                 .extensions = {.request_id = 5, .extensions = {"\2\0\3\0", 4}}};
    rig_v2_send(v2, &request);
    const struct v2_extensions *answer =
        &rig_v2_expect(v2, V2_REQUEST_EXTENSIONS_SUCCESS)->extensions;
    assert_int_equal(answer->request_id, 5);
    assert_int_equal(answer->extensions.size, 2);
    assert_memory_equal(answer->extensions.data, "\2\0", 2);
    request.extensions.extensions = (struct v2_bytes){"\3\0", 2};
    rig_v2_send(v2, &request);
    answer = &rig_v2_expect(v2, V2_REQUEST_EXTENSIONS_ERROR)->extensions;
    assert_memory_equal(answer->extensions.data, "\3\0", 2);
    rig_v2_free(v2);
    rig_free(rig);
}

UNIT_TEST(first_message_must_set_the_connection_up)
{
    struct rig *rig = rig_calm();
    struct rig_v2 *v2 = rig_v2_connect(rig);
    rig_v2_request(v2, STANDARD, RIG_ADDRESS);
    rig_assert_closed(rig, v2->session, STRATUM_CLOSE_JUNK);
    rig_v2_free(v2);
    v2 = rig_v2_connect(rig);
    rig_run_ms(rig, 10000);
    rig_assert_closed(rig, v2->session, STRATUM_CLOSE_NO_FIRST_LINE);
    assert_int_equal(rig_totals(rig).bans, 0);
    rig_v2_free(v2);
    rig_free(rig);
}

UNIT_TEST(long_names_of_a_device_are_cut_off)
{
    struct rig *rig = rig_calm();
    struct rig_v2 *v2 = rig_v2_connect(rig);
    struct v2_bytes name = v2_text("0123456789012345678901234567890123456789 and more");
    struct v2_message setup = {.type = V2_SETUP_CONNECTION,
                               .setup_connection = {.min_version = 2,
                                                    .max_version = 2,
                                                    .vendor = name,
                                                    .hardware_version = name,
                                                    .firmware = name}};
    rig_v2_send(v2, &setup);
    rig_v2_expect(v2, V2_SETUP_CONNECTION_SUCCESS);
    assert_string_equal(rig_view(rig, v2->session).user_agent,
                        "0123456789012345678901234567890123456789/"
                        "0123456789012345678901234567890123456789/0123456789012");
    rig_v2_free(v2);
    rig_free(rig);
}

// Thousands of handshakes can wait for their turn. The client's time begins with the answer.
UNIT_TEST(late_handshake_is_not_the_clients_delay)
{
    struct rig *rig = rig_calm();
    const uint8_t hello[V2_NOISE_HELLO_SIZE] = {0x81};
    const uint8_t answer[V2_NOISE_ANSWER_SIZE] = {};
    rig->are_handshakes_late = true;
    uint64_t session = rig_connect(rig, "192.0.2.1");
    uint64_t lost = rig_connect(rig, "192.0.2.1");
    rig_send_bytes(rig, session, hello, sizeof(hello));
    rig_send_bytes(rig, lost, hello, sizeof(hello));
    rig_run_ms(rig, 9999);
    stratum_handshaken(rig->stratum, session, answer, &rig->v2_keys, rig->now);
    rig_run_ms(rig, 1);
    rig_assert_closed(rig, lost, STRATUM_CLOSE_BUSY);
    stratum_handshaken(rig->stratum, lost, answer, &rig->v2_keys, rig->now);
    rig_run_ms(rig, 9998);
    rig_assert_open(rig, session);
    rig_run_ms(rig, 1);
    rig_assert_closed(rig, session, STRATUM_CLOSE_NO_FIRST_LINE);
    rig_free(rig);
}

UNIT_TEST(incomplete_frame_ends_after_thirty_seconds)
{
    struct rig *rig = rig_calm();
    struct rig_v2 *v2 = rig_v2_open(rig, "test", 0);
    struct rig_v2_channel channel = rig_v2_channel(v2, STANDARD, RIG_ADDRESS);
    rig_run_ms(rig, 60000);
    while (rig_v2_next(v2) != nullptr)
        continue;
    struct v2_message share = rig_v2_mine(&channel, NUMBER);
    rig_v2_send(v2, &share);
    rig_send_bytes(rig, v2->session, "x", 1);
    rig_run_ms(rig, rig->config.blocked_ms - 1);
    rig_assert_open(rig, v2->session);
    rig_run_ms(rig, 1);
    rig_assert_closed(rig, v2->session, STRATUM_CLOSE_IDLE);
    rig_v2_free(v2);
    rig_free(rig);
}

UNIT_TEST(connections_come_and_go)
{
    struct rig *rig = rig_calm();
    for (size_t i = 0; i < 100; i++) {
        struct rig_v2 *v2 = rig_v2_open(rig, "test", 0);
        rig_v2_channel(v2, STANDARD, RIG_ADDRESS);
        stratum_disconnected(rig->stratum, v2->session, rig->now);
        rig_v2_free(v2);
        rig_pass_ms(rig, 1000);
    }
    assert_int_equal(rig_totals(rig).sessions, 0);
    assert_int_equal(stratum_next_deadline(rig->stratum).ms, MONO_NEVER.ms);
    rig_free(rig);
}

UNIT_TEST(incomplete_hello_ends_after_ten_seconds)
{
    struct rig *rig = rig_calm();
    const char hello[V2_NOISE_HELLO_SIZE] = {'{', '"', 7};
    uint64_t session = rig_connect(rig, "192.0.2.1");
    for (size_t i = 0; i < sizeof(hello) - 1; i++)
        rig_send_bytes(rig, session, hello + i, 1);
    rig_expect(rig, session, "");
    rig_run_ms(rig, 9999);
    rig_assert_open(rig, session);
    rig_run_ms(rig, 1);
    rig_assert_closed(rig, session, STRATUM_CLOSE_NO_FIRST_LINE);
    rig_free(rig);
}

UNIT_TEST(refused_hello_ends_the_connection)
{
    struct rig *rig = rig_calm();
    const uint8_t hello[V2_NOISE_HELLO_SIZE] = {0x81};
    rig->are_handshakes_refused = true;
    uint64_t session = rig_connect(rig, "192.0.2.1");
    rig_send_bytes(rig, session, hello, sizeof(hello));
    rig_assert_closed(rig, session, STRATUM_CLOSE_BUSY);
    rig_free(rig);
}
