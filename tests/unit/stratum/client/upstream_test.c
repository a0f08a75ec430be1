// Client of other pools: login, jobs, shares, and each way in which a pool can fail.
#include "stratum/client/upstream.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/bytes.h"
#include "node/base/encoding/hex.h"
#include "tests/support/unit.h"

#define ANSWER_MS    30000
#define FIRST_JOB_MS 60000
#define JOB_MS       600000

struct rig {
    struct upstream *upstream;
    struct now now;
    char sent[65536]; // since the last clear
    size_t sent_size;
    struct upstream_job job; // the newest
    uint8_t coinbase[512];   // its parts
    unsigned jobs;
    char reason[ERROR_TEXT_SIZE]; // of the last answer or the end
    unsigned answers;
    struct upstream_answer answer; // the last one
    char message[UPSTREAM_WORDS_SIZE + 64];
    char reconnect[UPSTREAM_WORDS_SIZE + 64]; // "HOST PORT WAIT"
    enum upstream_end end;
    unsigned ends;
};

static void on_send(void *context, const void *bytes, size_t size)
{
    struct rig *rig = context;
    assert_true(rig->sent_size + size < sizeof(rig->sent));
    memcpy(rig->sent + rig->sent_size, bytes, size);
    rig->sent_size += size;
    rig->sent[rig->sent_size] = '\0';
}

static void on_job(void *context, const struct upstream_job *job)
{
    struct rig *rig = context;
    rig->job = *job;
    rig->jobs++;
    assert_true(job->before_size + job->after_size <= sizeof(rig->coinbase));
    memcpy(rig->coinbase, job->before, job->before_size);
    memcpy(rig->coinbase + job->before_size, job->after, job->after_size);
}

static void on_answered(void *context, const struct upstream_answer *answer)
{
    struct rig *rig = context;
    const char *rejection = answer->rejection;
    rig->answer = *answer;
    rig->answers++;
    snprintf(rig->reason, sizeof(rig->reason), "%s", rejection != nullptr ? rejection : "accepted");
}

static void on_message(void *context, const char *text)
{
    struct rig *rig = context;
    snprintf(rig->message, sizeof(rig->message), "%s", text);
}

static void on_reconnect(void *context, const struct upstream_reconnect *request)
{
    struct rig *rig = context;
    snprintf(rig->reconnect, sizeof(rig->reconnect), "%s %u %lld", request->host,
             (unsigned)request->port, (long long)request->wait_ms);
}

static void on_ended(void *context, enum upstream_end end, const struct error *error)
{
    struct rig *rig = context;
    rig->end = end;
    rig->ends++;
    snprintf(rig->reason, sizeof(rig->reason), "%s", error->text);
}

static int set_up(void **state)
{
    struct rig *rig = calloc(1, sizeof(*rig));
    const struct upstream_events events = {.context = rig,
                                           .send = on_send,
                                           .job = on_job,
                                           .answered = on_answered,
                                           .message = on_message,
                                           .reconnect = on_reconnect,
                                           .ended = on_ended};
    const struct upstream_options options = {.user = "bc1qme.rig",
                                             .password = "x",
                                             .agent = "shoal/1",
                                             .version_mask = 0x1fffe000,
                                             .number = 7,
                                             .answer_ms = ANSWER_MS,
                                             .first_job_ms = FIRST_JOB_MS,
                                             .job_ms = JOB_MS};
    assert_non_null(rig);
    rig->now.mono.ms = 1000;
    rig->upstream = upstream_new(&events, &options, rig->now);
    *state = rig;
    return rig->upstream == nullptr;
}

static int tear_down(void **state)
{
    struct rig *rig = *state;
    upstream_free(rig->upstream);
    free(rig);
    return 0;
}

static void clear_sent(struct rig *rig)
{
    rig->sent_size = 0;
    rig->sent[0] = '\0';
}

static void receive(struct rig *rig, const char *line)
{
    upstream_receive(rig->upstream, line, strlen(line), rig->now);
    upstream_receive(rig->upstream, "\n", 1, rig->now);
}

static void pass(struct rig *rig, int64_t ms)
{
    rig->now.mono.ms += ms;
    upstream_tick(rig->upstream, rig->now);
}

#define CONFIGURED                                                                                 \
    "{\"id\":1,\"result\":{\"version-rolling\":true,\"version-rolling.mask\":\"1fffe000\"},"       \
    "\"error\":null}"
#define SUBSCRIBED                                                                                 \
    "{\"id\":2,\"result\":[[[\"mining.notify\",\"ae\"]],\"08000002\",8],\"error\":null}"
#define AUTHORIZED             "{\"id\":3,\"result\":true,\"error\":null}"
#define DIFFICULTY(text)       NOTICE("mining.set_difficulty", text)
#define NOTICE(method, params) "{\"id\":null,\"method\":\"" method "\",\"params\":[" params "]}"
#define MASK(text)             NOTICE("mining.set_version_mask", "\"" text "\"")
// A job with this id and flag for new blocks.
#define NOTIFY(id, is_clean)                                                                       \
    "{\"id\":null,\"method\":\"mining.notify\",\"params\":[\"" id "\","                            \
    "\"4d16b6f85af6e2198f44ae2a6de67f78487ae5611b77c6c0440b921e00000000\",\"01000000\","           \
    "\"ffffffff\",[\"00112233445566778899aabbccddeeff00112233445566778899aabbccddeeff\"],"         \
    "\"20000000\",\"1c2ac4af\",\"504e86b9\"," is_clean "]}"

static void log_in(struct rig *rig)
{
    receive(rig, CONFIGURED);
    receive(rig, SUBSCRIBED);
    receive(rig, AUTHORIZED);
    receive(rig, DIFFICULTY("1000"));
    clear_sent(rig);
}

static bool submit(struct rig *rig)
{
    const struct upstream_share share = {.job = rig->job.id,
                                         .extranonce2 = (const uint8_t *)"\1\2\3\4\5\6\7\10",
                                         .time = 0x504e86ba,
                                         .nonce = 0xb2957c02,
                                         .version =
                                             rig->job.version | (0x4000 & rig->job.version_mask)};
    return upstream_submit(rig->upstream, &share, rig->now);
}

static void assert_sent(const struct rig *rig, const char *part)
{
    if (strstr(rig->sent, part) == nullptr)
        fail_msg("\"%s\" is not in \"%s\"", part, rig->sent);
}

UNIT_TEST(login_names_device_and_user, set_up, tear_down)
{
    struct rig *rig = *state;
    assert_sent(rig, "\"mining.configure\",\"params\":[[\"version-rolling\"],"
                     "{\"version-rolling.mask\":\"1fffe000\"");
    assert_sent(rig, "\"mining.subscribe\",\"params\":[\"shoal/1\"]");
    clear_sent(rig);
    receive(rig, CONFIGURED);
    receive(rig, SUBSCRIBED);
    assert_sent(rig, "\"mining.authorize\",\"params\":[\"bc1qme.rig\",\"x\"]");
    assert_null(strstr(rig->sent, "extranonce"));
    receive(rig, AUTHORIZED);
    assert_sent(rig, "mining.extranonce.subscribe");
}

UNIT_TEST(pool_that_does_not_answer_the_login_is_given_up, set_up, tear_down)
{
    struct rig *rig = *state;
    assert_int_equal(upstream_next_deadline(rig->upstream).ms, 1000 + ANSWER_MS);
    pass(rig, ANSWER_MS - 1);
    assert_int_equal(rig->end, UPSTREAM_OPEN);
    pass(rig, 1);
    assert_int_equal(rig->end, UPSTREAM_SILENT);
    pass(rig, ANSWER_MS);
    assert_int_equal(rig->ends, 1);
    assert_int_equal(upstream_next_deadline(rig->upstream).ms, INT64_MAX);
}

UNIT_TEST(refused_user_name_is_told_with_the_reason_of_the_pool, set_up, tear_down)
{
    struct rig *rig = *state;
    receive(rig, SUBSCRIBED);
    receive(rig, "{\"id\":3,\"result\":false,\"error\":[24,\"Invalid \\u0007 address\",null]}");
    assert_int_equal(rig->end, UPSTREAM_REFUSED);
    assert_non_null(strstr(rig->reason, "user name: Invalid"));
}

UNIT_TEST(web_server_is_not_a_pool, set_up, tear_down)
{
    struct rig *rig = *state;
    receive(rig, "HTTP/1.1 400 Bad Request\r");
    assert_int_equal(rig->end, UPSTREAM_INVALID);
}

UNIT_TEST(extranonce_without_room_is_refused, set_up, tear_down)
{
    struct rig *rig = *state;
    receive(rig, "{\"id\":2,\"result\":[[],\"08000002\",0],\"error\":null}");
    assert_int_equal(rig->end, UPSTREAM_INVALID);
}

UNIT_TEST(job_has_all_that_a_server_needs, set_up, tear_down)
{
    struct rig *rig = *state;
    char prev[65];
    log_in(rig);
    receive(rig, NOTIFY("bf", "true"));
    assert_int_equal(rig->jobs, 1);
    hash_to_hex(&rig->job.prev, prev);
    // Each word reversed: a header with this hash ends with its zeros.
    assert_string_equal(prev, "f8b6164d19e2f65a2aae448f787fe66d61e57a48c0c6771b1e920b4400000000");
    assert_memory_equal(rig->coinbase, "\1\0\0\0\377\377\377\377", 8);
    assert_int_equal(rig->job.before_size, 4);
    assert_memory_equal(rig->job.extranonce1, "\10\0\0\2", 4);
    assert_int_equal(rig->job.extranonce1_size, 4);
    assert_int_equal(rig->job.extranonce2_size, 8);
    assert_int_equal(rig->job.branch.count, 1);
    assert_int_equal(rig->job.branch.hashes[0].bytes[1], 0x11);
    assert_int_equal(rig->job.version, 0x20000000);
    assert_int_equal(rig->job.version_mask, 0x1fffe000);
    assert_int_equal(rig->job.bits, 0x1c2ac4af);
    assert_int_equal(rig->job.time, 0x504e86b9);
    assert_true(rig->job.is_clean);
    assert_true(rig->job.difficulty == 1000);
}

UNIT_TEST(first_job_of_a_connection_replaces_all_earlier_ones, set_up, tear_down)
{
    struct rig *rig = *state;
    log_in(rig);
    receive(rig, NOTIFY("1", "false"));
    assert_true(rig->job.is_clean);
    receive(rig, NOTIFY("2", "false"));
    assert_false(rig->job.is_clean);
}

UNIT_TEST(job_before_the_login_is_kept_until_then, set_up, tear_down)
{
    struct rig *rig = *state;
    receive(rig, DIFFICULTY("512") "\n" NOTIFY("1", "true"));
    receive(rig, CONFIGURED "\n" SUBSCRIBED);
    assert_int_equal(rig->jobs, 0);
    receive(rig, AUTHORIZED);
    assert_int_equal(rig->jobs, 1);
    clear_sent(rig);
    assert_true(submit(rig));
    assert_sent(rig, "[\"bc1qme.rig\",\"1\",\"0102030405060708\",");
    assert_memory_equal(rig->job.extranonce1, "\10\0\0\2", 4);
    assert_int_equal(rig->job.version_mask, 0x1fffe000);
    assert_true(rig->job.difficulty == 512);
}

UNIT_TEST(new_difficulty_is_valid_from_the_next_job_on, set_up, tear_down)
{
    struct rig *rig = *state;
    log_in(rig);
    receive(rig, NOTIFY("1", "true"));
    receive(rig, DIFFICULTY("5000"));
    assert_int_equal(rig->jobs, 1);
    assert_true(rig->job.difficulty == 1000);
    receive(rig, NOTIFY("2", "false"));
    assert_true(rig->job.difficulty == 5000);
}

UNIT_TEST(terms_that_overtake_the_answers_are_kept, set_up, tear_down)
{
    struct rig *rig = *state;
    receive(rig, NOTICE("mining.set_extranonce", "\"aabb\",4") "\n" MASK("ffe000"));
    receive(rig, NOTIFY("1", "false") "\n" DIFFICULTY("512"));
    receive(rig, SUBSCRIBED "\n" CONFIGURED "\n" AUTHORIZED);
    assert_int_equal(rig->jobs, 1);
    assert_true(rig->job.is_clean && rig->job.difficulty == 512);
    assert_int_equal(rig->job.extranonce1_size, 2);
    assert_int_equal(rig->job.extranonce2_size, 4);
    assert_int_equal(rig->job.version_mask, 0x00ffe000);
}

UNIT_TEST(first_job_waits_for_the_version_mask, set_up, tear_down)
{
    struct rig *rig = *state;
    receive(rig, SUBSCRIBED "\n" AUTHORIZED "\n" DIFFICULTY("512") "\n" NOTIFY("1", "true"));
    pass(rig, UPSTREAM_SETTLE_MS - 1);
    assert_int_equal(rig->jobs, 0);
    receive(rig, CONFIGURED);
    assert_int_equal(rig->jobs, 1);
    assert_int_equal(rig->job.version_mask, 0x1fffe000);
}

UNIT_TEST(later_terms_apply_to_the_current_job, set_up, tear_down)
{
    struct rig *rig = *state;
    receive(rig, SUBSCRIBED "\n" AUTHORIZED "\n" NOTIFY("1", "true"));
    pass(rig, UPSTREAM_SETTLE_MS);
    assert_true(rig->jobs == 1 && rig->job.difficulty == 1 && rig->job.version_mask == 0);
    receive(rig, DIFFICULTY("5000") "\n" CONFIGURED);
    assert_true(rig->job.difficulty == 5000 && rig->job.version_mask == 0x1fffe000);
    receive(rig, MASK("00000000"));
    assert_int_equal(rig->job.version_mask, 0);
    receive(rig, MASK("ffffffff"));
    assert_int_equal(rig->job.version_mask, 0x1fffe000);
    assert_false(rig->job.is_clean);
}

UNIT_TEST(new_extranonce_is_valid_from_the_next_job_on, set_up, tear_down)
{
    struct rig *rig = *state;
    log_in(rig);
    receive(rig, NOTIFY("1", "true"));
    receive(rig, "{\"id\":null,\"method\":\"mining.set_extranonce\",\"params\":[\"aabb\",4]}");
    assert_int_equal(rig->jobs, 1);
    assert_true(submit(rig));
    assert_sent(rig, "\"1\",\"0102030405060708\",");
    receive(rig, NOTIFY("2", "true"));
    assert_int_equal(rig->job.extranonce1_size, 2);
    assert_int_equal(rig->job.extranonce2_size, 4);
    assert_true(submit(rig));
    assert_sent(rig, "\"2\",\"01020304\",");
}

// The line must end a new connection, which has logged in or not, with this reason.
static void assert_invalid(const char *line, bool is_logged_in, const char *reason)
{
    void *state;
    set_up(&state);
    struct rig *rig = state;
    if (is_logged_in)
        log_in(rig);
    receive(rig, line);
    receive(rig, NOTIFY("1", "true"));
    if (rig->ends != 1 || rig->end != UPSTREAM_INVALID || strstr(rig->reason, reason) == nullptr)
        fail_msg("%.200s: expected \"%s\", got \"%s\"", line, reason, rig->reason);
    assert_int_equal(rig->jobs, 0);
    tear_down(&state);
}

// The text `before`, so many copies of `piece`, and `after`. The caller frees it.
static char *repeat(const char *before, const char *piece, size_t count, const char *after)
{
    struct buffer text = buffer_init(strlen(before) + count * strlen(piece) + strlen(after) + 1);
    write_text(&text, before);
    for (size_t i = 0; i < count; i++)
        write_text(&text, piece);
    write_text(&text, after);
    write_u8(&text, 0);
    return (char *)text.data;
}

#define HASH "\"00112233445566778899aabbccddeeff00112233445566778899aabbccddeeff\""

static void assert_invalid_job(size_t position, const char *value, const char *reason)
{
    const char *params[] = {"\"1\"",        HASH,           "\"01\"",       "\"02\"", "[]",
                            "\"20000000\"", "\"1c2ac4af\"", "\"504e86b9\"", "true"};
    char *line;
    params[position] = value;
    assert_true(asprintf(&line, NOTICE("mining.notify", "%s,%s,%s,%s,%s,%s,%s,%s,%s"), params[0],
                         params[1], params[2], params[3], params[4], params[5], params[6],
                         params[7], params[8]) > 0);
    assert_invalid(line, true, reason);
    free(line);
}

UNIT_TEST(invalid_job_ends_the_connection, set_up, tear_down)
{
    static const struct {
        size_t position;
        const char *value, *reason;
    } cases[] = {
        {0, "\"\"", "invalid id"},
        {0, "[]", "invalid id"},
        {1, "\"00\"", "previous hash"},
        {2, "10", "coinbase"},
        {3, "10", "coinbase"},
        {2, "\"012\"", "coinbase"},
        {3, "\"012\"", "coinbase"},
        {2, "\"xy\"", "coinbase"},
        {3, "\"xy\"", "coinbase"},
        {4, "null", "merkle branch"},
        {4, "[\"00\"]", "merkle branch"},
        {5, "\"20\"", "version"},
        {6, "null", "target"},
        {7, "\"later\"", "time"},
        {8, "[]", "flag"},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
        assert_invalid_job(cases[i].position, cases[i].value, cases[i].reason);
    assert_invalid(NOTICE("mining.notify", "\"1\""), true, "previous hash");
}

UNIT_TEST(sizes_of_the_pool_are_limited, set_up, tear_down)
{
    char *coinbase = repeat("\"", "00", UPSTREAM_COINBASE_MAX + 1, "\"");
    char *branch = repeat("[", HASH ",", MERKLE_BRANCH_MAX, HASH "]");
    char *line = repeat("", " ", (size_t)5 * UPSTREAM_COINBASE_MAX, "");
    char *extranonce =
        repeat("{\"id\":2,\"result\":[[],\"", "00", UPSTREAM_EXTRANONCE_MAX + 1, "\",4]}");
    assert_invalid_job(2, coinbase, "coinbase");
    assert_invalid_job(3, coinbase, "coinbase");
    assert_invalid_job(4, branch, "merkle branch");
    assert_invalid(line, true, "too long");
    assert_invalid(extranonce, false, "extranonce");
    free(coinbase);
    free(branch);
    free(line);
    free(extranonce);
}

UNIT_TEST(invalid_terms_end_the_connection, set_up, tear_down)
{
    assert_invalid("{\"id\":2,\"error\":\"Full\"}", false, "refuses the connection: Full");
    assert_invalid("[]", false, "does not use Stratum");
    assert_invalid(DIFFICULTY("0"), true, "difficulty");
    assert_invalid(DIFFICULTY("1e19"), true, "difficulty");
    assert_invalid(DIFFICULTY("null"), true, "difficulty");
    assert_invalid(NOTICE("mining.set_extranonce", "\"aab\",4"), true, "extranonce");
    assert_invalid(NOTICE("mining.set_extranonce", "\"aa\",33"), true, "extranonce");
    assert_invalid(NOTICE("mining.set_extranonce", "\"aa\""), true, "extranonce");
    assert_invalid(NOTICE("mining.set_extranonce", "10,4"), true, "extranonce");
    assert_invalid(MASK(""), true, "version mask");
    assert_invalid(MASK("0x1f"), true, "version mask");
    assert_invalid(MASK("11fffe000"), true, "version mask");
}

UNIT_TEST(answers_that_nothing_waits_for_are_ignored, set_up, tear_down)
{
    struct rig *rig = *state;
    receive(rig, AUTHORIZED "\n" CONFIGURED "\n" DIFFICULTY("1") "\n" NOTIFY("1", "true"));
    assert_int_equal(rig->jobs, 0);
    log_in(rig);
    assert_true(submit(rig) && submit(rig));
    clear_sent(rig);
    receive(rig, "\n\r\n" SUBSCRIBED "\n" AUTHORIZED "\n" NOTICE("mining.other", ""));
    receive(rig, "{\"id\":\"x\",\"result\":true}\n{\"id\":102,\"result\":true}\n{\"method\":1}");
    receive(rig, "{\"id\":101,\"result\":true}\n{\"id\":101,\"result\":true}");
    assert_string_equal(rig->sent, "");
    assert_true(rig->jobs == 1 && rig->answers == 1 && rig->ends == 0);
}

UNIT_TEST(mask_is_ignored_after_the_pool_has_refused_version_rolling, set_up, tear_down)
{
    struct rig *rig = *state;
    receive(rig, "{\"id\":1,\"result\":{\"version-rolling\":false}}\n" MASK("1fffe000"));
    receive(rig, SUBSCRIBED "\n" AUTHORIZED "\n" DIFFICULTY("1") "\n" NOTIFY("1", "true"));
    assert_true(rig->jobs == 1 && rig->job.version_mask == 0);
}

UNIT_TEST(text_of_the_pool_is_cut_and_printable, set_up, tear_down)
{
    struct rig *rig = *state;
    char *line =
        repeat("{\"method\":\"client.show_message\",\"params\":[\"\xc3\xa4", "a", 500, "\"]}");
    receive(rig, line);
    free(line);
    assert_int_equal(strlen(rig->message), UPSTREAM_WORDS_SIZE - 1);
    assert_memory_equal(rig->message, "??a", 3);
}

UNIT_TEST(flood_of_requests_ends_the_connection, set_up, tear_down)
{
    struct rig *rig = *state;
    char *lines = repeat("", "{\"id\":8,\"method\":\"mining.ping\"}\n", 2000, "");
    clear_sent(rig);
    receive(rig, lines);
    free(lines);
    assert_int_equal(rig->end, UPSTREAM_MEMORY);
    assert_string_equal(rig->sent, "");
}

UNIT_TEST(pool_without_a_first_job_is_given_up, set_up, tear_down)
{
    struct rig *rig = *state;
    log_in(rig);
    pass(rig, FIRST_JOB_MS);
    assert_int_equal(rig->end, UPSTREAM_NO_JOB);
}

// Its template source has failed: the miners would work on an old block for ever.
UNIT_TEST(pool_without_new_jobs_is_given_up, set_up, tear_down)
{
    struct rig *rig = *state;
    log_in(rig);
    receive(rig, NOTIFY("1", "true"));
    pass(rig, JOB_MS - 1);
    receive(rig, NOTIFY("2", "false"));
    pass(rig, JOB_MS - 1);
    assert_int_equal(rig->end, UPSTREAM_OPEN);
    pass(rig, 1);
    assert_int_equal(rig->end, UPSTREAM_NO_JOB);
    assert_false(submit(rig));
}

UNIT_TEST(share_is_submitted_and_answered, set_up, tear_down)
{
    struct rig *rig = *state;
    log_in(rig);
    receive(rig, NOTIFY("bf", "true"));
    assert_true(submit(rig));
    assert_sent(rig, "{\"id\":100,\"method\":\"mining.submit\",\"params\":[\"bc1qme.rig\",\"bf\","
                     "\"0102030405060708\",\"504e86ba\",\"b2957c02\",\"00004000\"]}\n");
    receive(rig, "{\"id\":100,\"result\":true,\"error\":null}");
    receive(rig, "{\"id\":100,\"result\":true,\"error\":null}"); // twice
    assert_int_equal(rig->answers, 1);
    assert_string_equal(rig->reason, "accepted");
}

UNIT_TEST(version_bits_are_sent_only_if_granted, set_up, tear_down)
{
    struct rig *rig = *state;
    receive(rig, "{\"id\":1,\"result\":null,\"error\":[20,\"Method not found\",null]}");
    receive(rig, SUBSCRIBED);
    receive(rig, AUTHORIZED "\n" DIFFICULTY("1") "\n" NOTIFY("1", "true"));
    assert_int_equal(rig->job.version_mask, 0);
    assert_true(submit(rig));
    assert_sent(rig, "\"b2957c02\"]}\n");
}

UNIT_TEST(reasons_of_rejections_are_recognised, set_up, tear_down)
{
    static const struct {
        const char *answer;
        const char *reason;
    } cases[] = {
        {"\"result\":null,\"error\":[21,\"Job not found\",null]", "Job not found"},
        {"\"result\":null,\"error\":[22,\"Schon da\",null]", "Schon da"},
        {"\"result\":false,\"error\":{\"code\":23,\"message\":\"low\"}", "low"},
        {"\"result\":false,\"error\":null,\"reject-reason\":\"Above target\"", "Above target"},
        {"\"result\":false,\"error\":\"Invalid JobID\"", "Invalid JobID"},
        {"\"result\":false,\"error\":null", "no reason given"},
    };
    struct rig *rig = *state;
    log_in(rig);
    receive(rig, NOTIFY("1", "true"));
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        char line[256];
        assert_true(submit(rig));
        snprintf(line, sizeof(line), "{\"id\":%zu,%s}", 100 + i, cases[i].answer);
        receive(rig, line);
        assert_string_equal(rig->reason, cases[i].reason);
    }
}

UNIT_TEST(share_under_way_at_a_new_block_is_submitted, set_up, tear_down)
{
    struct rig *rig = *state;
    log_in(rig);
    receive(rig, NOTIFY("1", "true"));
    uint64_t first = rig->job.id;
    receive(rig, NOTIFY("2", "true"));
    rig->job.id = first;
    assert_true(submit(rig));
    assert_sent(rig, "[\"bc1qme.rig\",\"1\",");
    rig->job.id = first + 1;
    assert_true(submit(rig));
    receive(rig, "{\"id\":101,\"result\":true}");
    assert_false(rig->answer.was_stale);
    receive(rig, "{\"id\":100,\"result\":false}");
    assert_true(rig->answer.was_stale);
    rig->job.id = first + 2;
    assert_false(submit(rig));
}

UNIT_TEST(pool_that_does_not_answer_shares_is_given_up, set_up, tear_down)
{
    struct rig *rig = *state;
    log_in(rig);
    receive(rig, NOTIFY("1", "true"));
    assert_true(submit(rig));
    pass(rig, ANSWER_MS - 1);
    assert_true(submit(rig));
    receive(rig, "{\"id\":100,\"result\":true,\"error\":null}");
    pass(rig, ANSWER_MS - 1);
    assert_int_equal(rig->end, UPSTREAM_OPEN);
    pass(rig, 1);
    assert_int_equal(rig->end, UPSTREAM_SILENT);
}

UNIT_TEST(shares_without_answer_are_limited, set_up, tear_down)
{
    struct rig *rig = *state;
    unsigned sent = 0;
    log_in(rig);
    receive(rig, NOTIFY("1", "true"));
    while (sent < 100000 && submit(rig)) {
        sent++;
        clear_sent(rig);
    }
    assert_int_equal(sent, 65536);
    assert_int_equal(rig->end, UPSTREAM_SILENT);
}

UNIT_TEST(request_to_connect_again_is_read_in_each_form, set_up, tear_down)
{
    static const char *const cases[][2] = {
        {NOTICE("client.reconnect", ""), " 0 0"},
        {"{\"id\":4,\"method\":\"client.reconnect\"}", " 0 0"},
        {NOTICE("client.reconnect", "\"a.example\",3334"), "a.example 3334 0"},
        {NOTICE("client.reconnect", "\"a.example\",\"3334\",\"5\""), "a.example 3334 5000"},
        {NOTICE("client.reconnect", "null,3334.0,0.5"), " 3334 500"},
        {NOTICE("client.reconnect", "\"\",\"\",-1"), " 0 0"},
        {NOTICE("client.reconnect", "\"\",65536"), ""},
        {NOTICE("client.reconnect", "\"\",\"http\""), ""},
        {NOTICE("client.reconnect", "\"\",[]"), ""},
    };
    struct rig *rig = *state;
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        rig->reconnect[0] = '\0';
        receive(rig, cases[i][0]);
        assert_string_equal(rig->reconnect, cases[i][1]);
    }
    assert_non_null(strstr(rig->message, "invalid port"));
    assert_int_equal(rig->end, UPSTREAM_OPEN);
}

UNIT_TEST(requests_of_the_pool_are_answered, set_up, tear_down)
{
    struct rig *rig = *state;
    log_in(rig);
    receive(rig, "{\"id\":\"a7\",\"method\":\"mining.ping\",\"params\":[]}");
    assert_sent(rig, "{\"id\":\"a7\",\"result\":\"pong\",\"error\":null}\n");
    receive(rig, "{\"id\":8,\"method\":\"client.get_version\",\"params\":[]}");
    assert_sent(rig, "{\"id\":8,\"result\":\"shoal/1\",\"error\":null}\n");
    receive(rig, "{\"id\":9,\"method\":\"client.other\"}");
    assert_sent(rig, "{\"id\":9,\"result\":null,\"error\":null}\n");
    receive(rig, "{\"id\":null,\"method\":\"client.show_message\",\"params\":[\"Hi\"]}");
    assert_string_equal(rig->message, "Hi");
}

UNIT_TEST(answer_without_a_result_is_a_rejection_in_printable_words, set_up, tear_down)
{
    struct rig *rig = *state;
    log_in(rig);
    receive(rig, NOTIFY("a", "true"));
    assert_false(upstream_submit(rig->upstream, &(struct upstream_share){.job = 0}, rig->now));
    assert_true(submit(rig));
    receive(rig, "{\"id\":100,\"reject-reason\":\"late\x7f\"}");
    assert_string_equal(rig->reason, "late?");
}

UNIT_TEST(further_parameters_of_a_job_are_ignored, set_up, tear_down)
{
    struct rig *rig = *state;
    log_in(rig);
    receive(rig, NOTIFY("a", "true,1,2,3,4,5,6,7,8,9,10,11,12,13,14,15,16,17,18,19,20"));
    assert_true(submit(rig));
    receive(rig, "x");
    assert_int_equal(rig->end, UPSTREAM_INVALID);
}

UNIT_TEST(version_rolling_without_a_mask_waits_for_one, set_up, tear_down)
{
    struct rig *rig = *state;
    receive(rig, "{\"id\":1,\"result\":{\"version-rolling\":true}}");
    receive(rig, SUBSCRIBED);
    receive(rig, AUTHORIZED);
    receive(rig, DIFFICULTY("1000"));
    receive(rig, NOTIFY("a", "true"));
    assert_int_equal(rig->job.id, 0);
    receive(rig, MASK("1fffe000"));
    assert_int_equal(rig->job.version_mask, 0x1fffe000);
}
