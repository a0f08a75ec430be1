// No text of a daemon reaches the log or a message with characters that control a terminal or
// change the writing direction.
#include <stdio.h>
#include <string.h>
#include "node/io/daemon/rpc.h"
#include "tests/support/unit.h"
#include "tests/unit/node/io/daemon/harness.h"

// U+009B, which begins a terminal's command, and U+202E, which reverses text.
static const char hostile[] = {'a', '\xc2', '\x9b', 'b', '\xe2', '\x80', '\xae', 'c', '\0'};
#define SHOWN "a?b?c"

UNIT_TEST(copy_keeps_letters_and_cuts_no_character_in_half)
{
    char out[8];
    rpc_copy_safe("d\xc3\xa9j\xc3\xa0\n", out, sizeof(out));
    assert_string_equal(out, "d\xc3\xa9j\xc3\xa0 ");
    rpc_copy_safe("123456\xc3\xa9", out, sizeof(out));
    assert_string_equal(out, "123456?");
    rpc_copy_safe("\x1b[m\xff", out, sizeof(out));
    assert_string_equal(out, "?[m?");
}

static bool has_error(struct harness *harness)
{
    return harness_daemon_view(harness, 0).error.text[0] != '\0';
}

static void assert_error_is_safe(struct harness *harness)
{
    harness_start(harness);
    harness_run_until(harness, has_error);
    struct daemon_view view = harness_daemon_view(harness, 0);
    assert_non_null(strstr(view.error.text, SHOWN));
    assert_int_not_equal(test_log_count(&harness->lines, SHOWN), 0);
    harness_clear(harness);
}

UNIT_TEST(error_message_is_safe)
{
    struct harness harness;
    harness_init(&harness, 1);
    struct fake_daemon_settings *settings = fake_daemon_settings(harness.daemons[0]);
    settings->error_method = "getblocktemplate";
    settings->error_code = -1;
    settings->error_message = hostile;
    assert_error_is_safe(&harness);
}

UNIT_TEST(name_of_the_chain_is_safe)
{
    struct harness harness;
    harness_init(&harness, 1);
    fake_daemon_settings(harness.daemons[0])->chain = hostile;
    assert_error_is_safe(&harness);
}

UNIT_TEST(name_of_an_unknown_rule_is_safe)
{
    struct harness harness;
    char body[128]; // a writer of JSON would escape the characters
    snprintf(body, sizeof(body), "{\"result\":{\"rules\":[\"!%s\"]},\"id\":1}", hostile);
    harness_init(&harness, 1);
    struct fake_daemon_settings *settings = fake_daemon_settings(harness.daemons[0]);
    settings->recorded_method = "getblocktemplate";
    settings->recorded_status = 200;
    settings->recorded_body = body;
    assert_error_is_safe(&harness);
}

UNIT_TEST(reason_for_a_rejected_block_is_safe)
{
    struct harness harness;
    harness_init(&harness, 1);
    fake_daemon_settings(harness.daemons[0])->submit_result = hostile;
    harness_start(&harness);
    harness_run_until(&harness, has_work);
    harness_submit(&harness);
    harness_run_until(&harness, has_report);
    assert_string_equal(harness.reasons[0], SHOWN);
    harness_clear(&harness);
}
