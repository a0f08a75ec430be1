// Recordings of the real Stratum engine, as the private file and the report show them.
#include <byteswap.h>
#include <inttypes.h>
#include <stdio.h>
#include "node/api/fault_report/conversation.h"
#include "tests/support/unit.h"
#include "tests/unit/stratum/rig_v2.h"

#define SUBSCRIBE     "{\"id\":1,\"method\":\"mining.subscribe\",\"params\":[\"test/1\"]}"
#define PING          "{\"id\":9,\"method\":\"mining.ping\"}"
#define LOGIN(params) "{\"id\":2,\"method\":\"mining.authorize\",\"params\":" params "}"
#define PRIVATE_KEY   "5HueCGU8rMjxEXxiPuD5BDku4MkFqeZyd4dZ1jvhTVqvbTLvyTJ"
#define COUNT(array)  (sizeof(array) / sizeof((array)[0]))

enum form { WHOLE, PUBLIC };

static const char *text_of(struct rig *rig, enum form form)
{
    static char text[2 * RECORDING_SIZE_MAX];
    struct buffer out;
    struct labels labels = {.out = &out};
    out = buffer_init_fixed(text, sizeof(text));
    conversation_write(stratum_recording(rig->stratum), rig->now,
                       form == PUBLIC ? &labels : nullptr, &out);
    write_u8(&out, '\0');
    assert_false(out.failed);
    labels_clear(&labels);
    return text;
}

static void assert_count(struct rig *rig, enum form form, const char *part, size_t count)
{
    if (rig_count(text_of(rig, form), part) != count)
        fail_msg("not %zu times %s in %s", count, part, text_of(rig, form));
}

static struct rig *begin(const char *device)
{
    struct rig *rig = rig_calm();
    rig_work(rig, 1, true);
    stratum_record(rig->stratum, device, rig->now);
    return rig;
}

static uint64_t log_in(struct rig *rig, const char *address, const char *line)
{
    uint64_t session = rig_connect(rig, address);
    rig_send(rig, session, SUBSCRIBE);
    rig_send(rig, session, line);
    return session;
}

UNIT_TEST(only_the_named_device_is_recorded_from_its_first_message)
{
    static const char *const names[] = {
        "my-desk",   " \"My Desk\" ",   RIG_ADDRESS,         (RIG_ADDRESS ".my-desk"),
        "192.0.2.7", "192.0.2.7:40000", "http://192.0.2.7/", "::ffff:192.0.2.7"};
    for (size_t i = 0; i < COUNT(names); i++) {
        struct rig *rig = begin(names[i]);
        log_in(rig, "192.0.2.8", LOGIN("[\"" RIG_OTHER_ADDRESS ".my-desk2\"]"));
        rig_pass_ms(rig, 1500);
        log_in(rig, "192.0.2.7", LOGIN("[\"" RIG_ADDRESS ".my desk\"]"));
        assert_count(rig, WHOLE, "1.500  #1 device: " SUBSCRIBE, 1);
        assert_count(rig, WHOLE, "#1 node:   {\"id\":null,\"method\":\"mining.notify\"", 1);
        assert_count(rig, WHOLE, "#2", 0);
        rig_free(rig);
    }
}

UNIT_TEST(further_worker_of_a_proxy_is_recorded_from_its_login)
{
    struct rig *rig = begin("second");
    uint64_t session = log_in(rig, "192.0.2.7", LOGIN("[\"" RIG_ADDRESS ".first\"]"));
    rig_send(rig, session, LOGIN("[\"" RIG_ADDRESS ".second\"]"));
    assert_count(rig, WHOLE, "#1", 2);
    stratum_record(rig->stratum, "third", rig->now);
    rig_send(rig, session, PING);
    assert_count(rig, WHOLE, "#", 0);
    rig_free(rig);
}

UNIT_TEST(no_form_of_a_login_leaves_a_password_or_a_key)
{
    static const char *const lines[] = {
        LOGIN("[\"" RIG_ADDRESS "\",\"hunter2,d=512,pin=hunter2;solo=20\"]"),
        LOGIN("[\"" RIG_ADDRESS "\",[\"hunter2\"],\"hunter2\"]"),
        LOGIN("{\"user\":\"a\",\"pass\":\"hunter2\"}"),
        LOGIN("[null,\"hunter2\"]"),
        LOGIN("[\"" PRIVATE_KEY
              ".rig\",\"x\"]") "\n{\"method\":\"mining.suggest_target\",\"params\":[\"" PRIVATE_KEY
                               "\"]}",
        LOGIN("[\"a\",\"solo=hunter2\"]"),
        LOGIN("[\"a\",\"hunter2"),
        "{\"id\":2,\"method\":\"mining.authorize(a,hunter2)\"}",
        "{\"id\":2,\"method\":\"login\",\"params\":{\"pass\":\"hunter2\"}}",
        "{\"id\":2,\"result\":\"hunter2\"}",
        "Authorization: Basic hunter2"};
    struct rig *rig = begin("192.0.2.7");
    for (size_t i = 0; i < COUNT(lines); i++)
        log_in(rig, "192.0.2.7", lines[i]);
    for (enum form form = WHOLE; form <= PUBLIC; form++) {
        assert_count(rig, form, "***,solo=20,d=512\"", 1);
        assert_count(rig, form, " device", 2 * COUNT(lines) + 1);
        assert_count(rig, form, "solo=100", 0);
        assert_count(rig, form, "hunter", 0);
        assert_count(rig, form, PRIVATE_KEY, 0);
    }
    rig_free(rig);
}

static void assert_only_private(struct rig *rig, uint32_t value)
{
    char hex[9];
    snprintf(hex, sizeof(hex), "%08" PRIx32, value);
    assert_non_null(strstr(text_of(rig, WHOLE), hex));
    assert_count(rig, PUBLIC, hex, 0);
}

UNIT_TEST(report_has_only_the_lengths_of_a_malformed_share)
{
    struct rig *rig = begin("rig");
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    const struct rig_solution solution = {.time = miner.job.time,
                                          .nonce = 0x00001234,
                                          .version_bits = 0x00246000,
                                          .has_version_bits = true};
    miner.extranonce2_size = 3;
    rig_miner_submit(&miner, &solution);
    assert_count(rig, PUBLIC, "\"<3 bytes>\",\"<4 bytes>\",\"<4 bytes>\",\"<4 bytes>\"]", 1);
    assert_count(rig, PUBLIC, RIG_MALFORMED, 1);
    assert_only_private(rig, solution.nonce);
    assert_only_private(rig, solution.version_bits);

    struct rig_v2 *v2 = rig_v2_open(rig, "test", 0);
    struct rig_v2_channel channel =
        rig_v2_channel(v2, V2_OPEN_EXTENDED_CHANNEL, RIG_ADDRESS ".rig");
    struct v2_message share = rig_v2_mine(&channel, 1e-7);
    share.submit.extranonce.size--;
    share.submit.nonce = 0x00005678;
    share.submit.version = 0x20468000;
    rig_v2_send(v2, &share);
    assert_count(rig, WHOLE, "#2 device: {\"message\":\"SetupConnection\",\"protocol\":0,", 1);
    assert_count(rig, PUBLIC, "#2 node:   {message:\"SubmitShares.Error\"", 1);
    assert_count(rig, PUBLIC, "#2 device: {message:\"SubmitSharesExtended\"", 1);
    assert_only_private(rig, share.submit.nonce);
    assert_only_private(rig, share.submit.version);
    assert_only_private(rig, share.submit.ntime);
    assert_count(rig, PUBLIC, RIG_ADDRESS, 0);
    rig_v2_free(v2);
    rig_free(rig);
}

UNIT_TEST(report_has_no_time_of_an_accepted_share)
{
    struct rig *rig = begin("rig");
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    struct rig_v2 *v2 = rig_v2_open(rig, "test", 0);
    struct rig_v2_channel channel =
        rig_v2_channel(v2, V2_OPEN_STANDARD_CHANNEL, RIG_ADDRESS ".rig");
    struct v2_message share = rig_v2_mine(&channel, 1e-6);
    rig_pass_ms(rig, 1234);
    rig_miner_share(&miner);
    rig_v2_send(v2, &share);
    assert_int_equal(rig_totals(rig).shares[STRATUM_ACCEPTED], 2);
    assert_count(rig, WHOLE, "1.234", 4);
    assert_count(rig, PUBLIC, "1.234", 0);
    assert_count(rig, PUBLIC, "mining.submit", 1);
    assert_count(rig, WHOLE, "UTC", 1);
    assert_count(rig, PUBLIC, "UTC", 0);
    rig_v2_free(v2);
    rig_free(rig);
}

static struct rig_miner open_rolling(struct rig *rig)
{
    struct rig_miner miner = {.rig = rig, .session = rig_connect(rig, "192.0.2.7")};
    rig_send(rig, miner.session,
             "{\"id\":0,\"method\":\"mining.configure\",\"params\":[[\"version-rolling\"],"
             "{\"version-rolling.mask\":\"1fffe000\"}]}");
    rig_take(rig, miner.session);
    rig_miner_begin(&miner, "test/1", RIG_ADDRESS ".rig", nullptr);
    return miner;
}

UNIT_TEST(report_has_the_version_bits_and_time_offset_that_explain_a_rejection)
{
    struct rig *rig = begin("rig");
    struct rig_miner miner = open_rolling(rig);
    const uint32_t time = miner.job.time;
    const struct {
        uint32_t time, bits;
        const char *error, *shown;
    } faults[] = {
        {time, 0x00e0ff00, RIG_BAD_VERSION, "\"00e0ff00\"]} (time: that of the job +0 s)\n"},
        {time + 9000, 0x2000, RIG_BAD_TIME, "\"00002000\"]} (time: that of the job +9000 s)\n"},
        {bswap_32(time + 3), 0x4000, RIG_BAD_TIME,
         "\"00004000\"]} (time, in reversed byte order: that of the job +3 s)\n"},
        {0, 0x6000, RIG_BAD_TIME, "\"00006000\"]} (time: days before that of the job)\n"},
        {time + 1, 0x8000, RIG_LOW, "\"00008000\"]} (time: that of the job +1 s)\n"}};
    for (uint32_t i = 0; i < COUNT(faults); i++) {
        const struct rig_solution solution = {.time = faults[i].time,
                                              .nonce = 0x7e570000 + i,
                                              .version_bits = faults[i].bits,
                                              .has_version_bits = true};
        rig_miner_expect(&miner, &solution, faults[i].error);
        assert_count(rig, PUBLIC, faults[i].shown, 1);
        assert_count(rig, WHOLE, faults[i].shown, 1);
        assert_only_private(rig, solution.nonce);
    }
    assert_only_private(rig, time);

    struct rig_v2 *v2 = rig_v2_open(rig, "test", 0);
    struct rig_v2_channel channel =
        rig_v2_channel(v2, V2_OPEN_STANDARD_CHANNEL, RIG_ADDRESS ".rig");
    struct v2_message share = rig_v2_mine(&channel, 1e-7);
    share.submit.version = 0x20000fff;
    share.submit.ntime += 7;
    rig_v2_send(v2, &share);
    assert_count(rig, PUBLIC, "version:\"20000fff\"} (time: that of the job +7 s)\n", 1);
    rig_v2_free(v2);
    rig_free(rig);
}

// Sends a share that the node accepts, and returns it.
static struct rig_solution submit_accepted(struct rig_miner *miner, uint32_t bits)
{
    struct rig_miner rolled = *miner;
    rolled.job.version |= bits;
    struct rig_solution solution = rig_miner_mine(&rolled, 1e-6);
    solution.version_bits = bits;
    solution.has_version_bits = true;
    rig_miner_expect(miner, &solution, "null");
    return solution;
}

UNIT_TEST(repeated_share_shows_neither_its_values_nor_its_time)
{
    struct rig *rig = begin("rig");
    struct rig_miner miner = open_rolling(rig);
    struct rig_solution solution = submit_accepted(&miner, 0x00246000);
    rig_pass_ms(rig, 1234);
    rig_miner_expect(&miner, &solution, RIG_DUPLICATE);
    rig_miner_expect(&miner, &solution, RIG_DUPLICATE);
    assert_count(rig, WHOLE, "1.234", 4);
    assert_count(rig, PUBLIC, "1.234", 0);
    assert_count(rig, PUBLIC, "1 accepted, 2 others", 1);
    assert_count(rig, PUBLIC, RIG_DUPLICATE, 2);

    solution.extranonce2[0]++; // the node no longer recognises it
    rig_miner_expect(&miner, &solution, RIG_LOW);
    assert_count(rig, PUBLIC, RIG_LOW, 1);
    assert_count(rig, PUBLIC, "(time", 0);
    assert_only_private(rig, solution.version_bits);
    rig_free(rig);
}

UNIT_TEST(repeat_of_a_share_from_before_the_recording_is_private_with_any_verdict)
{
    struct rig *rig = begin("other");
    struct rig_miner miner = open_rolling(rig);
    const struct rig_solution solution = submit_accepted(&miner, 0x00246000);
    stratum_record(rig->stratum, "rig", rig->now);
    rig_send(rig, miner.session, LOGIN("[\"" RIG_ADDRESS ".rig\"]"));
    rig_send(rig, miner.session,
             "{\"id\":3,\"method\":\"mining.configure\",\"params\":[[\"version-rolling\"],"
             "{\"version-rolling.mask\":\"00006000\"}]}");
    rig_miner_submit(&miner, &solution);
    assert_count(rig, WHOLE, "\"result\":false", 1);
    assert_count(rig, PUBLIC, "0 accepted, 1 others", 1);
    assert_only_private(rig, solution.version_bits);
    rig_free(rig);
}

UNIT_TEST(rejected_block_is_private)
{
    struct rig *rig = rig_calm();
    rig->network_target = rig_target(rig, 1e-6);
    rig_work(rig, 1, true);
    stratum_record(rig->stratum, "rig", rig->now);
    struct rig_miner miner = open_rolling(rig), rolled = miner;
    rolled.job.version |= 0x1000;
    struct rig_solution solution = rig_miner_mine(&rolled, 1e-6);
    solution.version_bits = 0x1000;
    solution.has_version_bits = true;
    rig_miner_expect(&miner, &solution, RIG_BAD_VERSION);
    assert_int_equal(rig_totals(rig).blocks, 1);
    assert_count(rig, PUBLIC, "0 accepted, 1 others", 1);
    assert_only_private(rig, solution.version_bits);
    rig_free(rig);
}

// The answer to a recorded share waits for the disk, so the rejection of a later one overtakes it.
UNIT_TEST(shares_with_the_same_id_keep_their_own_verdicts)
{
    struct rig *rig = begin("rig");
    struct rig_miner miner = open_rolling(rig);
    const struct rig_solution good = rig_miner_mine(&miner, 1e-6);
    rig->next_sequence = 1;
    rig_pass_ms(rig, 1234);
    rig_miner_submit(&miner, &good);
    rig_pass_ms(rig, 111);
    miner.next_id--;
    rig_miner_expect(&miner, &(struct rig_solution){.time = good.time + 9000, .nonce = ~good.nonce},
                     RIG_BAD_TIME);
    rig_pass_ms(rig, 1000);
    assert_count(rig, WHOLE, "2.345", 1);
    assert_count(rig, PUBLIC, "1.234", 0);
    assert_count(rig, PUBLIC, "1.345", 1);
    assert_count(rig, PUBLIC, "2.345", 0);
    rig_free(rig);
}

UNIT_TEST(share_is_private_while_its_hash_is_pending_and_gets_its_verdict_later)
{
    struct rig *rig = rig_new("litecoin-regtest");
    rig_start(rig);
    rig_work(rig, 1, true);
    stratum_record(rig->stratum, "192.0.2.7", rig->now);
    struct rig_miner miner = {.rig = rig, .session = rig_connect(rig, "192.0.2.7")};
    rig_miner_begin(&miner, "test/1", RIG_OTHER_ADDRESS, nullptr);
    for (uint32_t i = 1; i <= 2; i++) {
        rig_miner_submit(&miner,
                         &(struct rig_solution){.time = miner.job.time + 9000 * i, .nonce = i});
    }
    assert_count(rig, PUBLIC, "2 others", 1);
    struct hash256 poor;
    memset(&poor, 0xff, sizeof(poor));
    stratum_hashed(rig->stratum, rig->hash_tokens[0], &poor, rig->now);
    assert_count(rig, PUBLIC, "1 others", 1);
    assert_count(rig, PUBLIC, "+9000 s)", 1);
    rig_free(rig);
}

UNIT_TEST(report_has_no_time_of_a_job)
{
    struct rig *rig = begin("rig");
    open_rolling(rig);
    rig_pass_ms(rig, 1234);
    rig_work(rig, 2, true);
    assert_count(rig, WHOLE, "1.234  #1 node:", 1);
    assert_count(rig, PUBLIC, "1.234", 0);
    assert_count(rig, PUBLIC, "method:\"mining.notify\"", 2);
    rig_free(rig);
}

UNIT_TEST(recording_ends_after_its_time)
{
    struct rig *rig = begin("rig");
    rig_pass_ms(rig, RECORDING_WAIT_MS - 1);
    uint64_t session = rig_miner_open(rig, "test/1").session;
    rig_pass_ms(rig, RECORDING_MS - 1);
    rig_send(rig, session, PING);
    rig_pass_ms(rig, 1);
    rig_send(rig, session, PING);
    assert_count(rig, WHOLE, PING, 1);
    stratum_record(rig->stratum, "rig", rig->now);
    rig_pass_ms(rig, RECORDING_WAIT_MS);
    rig_miner_open(rig, "test/1");
    assert_count(rig, WHOLE, "#", 0);
    rig_free(rig);
}

UNIT_TEST(recording_ends_at_its_size_and_the_report_stays_small)
{
    static const size_t paddings[] = {0, 3000};
    for (size_t i = 0; i < COUNT(paddings); i++) {
        char line[8000] = "";
        struct rig *rig = begin("rig");
        uint64_t session = rig_miner_open(rig, "test/1").session;
        struct buffer out = buffer_init_fixed(line, sizeof(line));
        write_text(&out, "{\"method\":\"mining.ping\",\"params\":[[");
        for (size_t n = 0; n < paddings[i]; n++)
            write_text(&out, "1,");
        write_text(&out, "1]]}");
        for (size_t n = 0; n < RECORDING_ENTRIES_MAX; n++)
            rig_send(rig, session, line);
        rig_assert_open(rig, session);
        const struct recording *recording = stratum_recording(rig->stratum);
        assert_int_equal(recording->until.ms, rig->now.mono.ms);
        assert_in_range(recording->transcript.count, 100, RECORDING_ENTRIES_MAX);
        assert_in_range(recording->transcript.size, 1, RECORDING_SIZE_MAX);
        assert_in_range(strlen(text_of(rig, PUBLIC)), 1, 100000);
        rig_free(rig);
    }
}

UNIT_TEST(ends_and_refusals_of_connections_are_recorded_with_their_reasons)
{
    struct rig *rig = begin("192.0.2.7");
    uint64_t session = rig_connect(rig, "192.0.2.7");
    rig_send_bytes(rig, session, SUBSCRIBE, strlen(SUBSCRIBE));
    rig_run_ms(rig, rig->config.first_line_ms);
    assert_count(rig, PUBLIC, stratum_close_text(STRATUM_CLOSE_NO_FIRST_LINE), 1);
    stratum_ban(rig->stratum, &stratum_recording(rig->stratum)->ip, 1000, rig->now);
    assert_int_equal(rig_try_connect(rig, "192.0.2.7", &session), STRATUM_REFUSED_BANNED);
    assert_count(rig, PUBLIC, stratum_refusal_text(STRATUM_REFUSED_BANNED), 1);
    rig_free(rig);
}
