#include "node/base/telemetry/log_limit.h"

#include <stdio.h>
#include <string.h>
#include "tests/support/test_log.h"
#include "tests/support/unit.h"

static size_t count_allowed(struct log_budget *budget, struct log *log, size_t lines, int64_t at_ms)
{
    size_t allowed = 0;
    while (lines-- > 0)
        allowed += log_budget_take(budget, log, "network", "bans", (struct now){.mono = {at_ms}});
    return allowed;
}

UNIT_TEST(lines_above_the_budget_are_counted_before_the_next_one)
{
    struct test_log lines;
    struct log_budget budget = {};
    struct log *log = test_log_new(&lines, LOG_INFO);
    assert_int_equal(count_allowed(&budget, log, LOG_BUDGET_BURST + 25, 1000), LOG_BUDGET_BURST);
    assert_string_equal(lines.last, "");
    assert_int_equal(count_allowed(&budget, log, 10, 61000), LOG_BUDGET_PER_MINUTE - 1);
    assert_non_null(strstr(lines.last, "subject=bans left_out=25"));
    log_set_level(log, LOG_DEBUG);
    assert_int_equal(count_allowed(&budget, log, 1000, 61000), 1000);
    assert_non_null(strstr(lines.last, "left_out=7"));
    log_free(log);
}
