#include "node/base/telemetry/prometheus.h"

#include <math.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>
#include "tests/support/unit.h"

struct test {
    struct buffer out;
    struct prometheus_text text;
};

static int set_up(void **state)
{
    struct test *test = calloc(1, sizeof(*test));
    test->out = buffer_init(1 << 16);
    test->text.out = &test->out;
    *state = test;
    return 0;
}

static int tear_down(void **state)
{
    struct test *test = *state;
    buffer_clear(&test->out);
    free(test);
    return 0;
}

// Compares what was written since the last call.
static void assert_text(struct test *test, const char *wanted)
{
    write_u8(&test->out, 0);
    assert_false(test->out.failed);
    assert_string_equal((const char *)test->out.data, wanted);
    buffer_reset(&test->out);
}

UNIT_TEST(name_of_a_counter_ends_with_total, set_up, tear_down)
{
    struct test *test = *state;
    prometheus_write(&test->text, "a_total", "Things.", 3.5);
    prometheus_begin(&test->text, "shares_total", "Shares by verdict.", "verdict");
    prometheus_add(&test->text, "good", 0);
    prometheus_add(&test->text, "bad", 7);
    prometheus_write(&test->text, "total", "Not a counter.", -4.25);
    assert_text(test, "# HELP a_total Things.\n"
                      "# TYPE a_total counter\n"
                      "a_total 3.5\n"
                      "# HELP shares_total Shares by verdict.\n"
                      "# TYPE shares_total counter\n"
                      "shares_total{verdict=\"good\"} 0\n"
                      "shares_total{verdict=\"bad\"} 7\n"
                      "# HELP total Not a counter.\n"
                      "# TYPE total gauge\n"
                      "total -4.25\n");
}

// One gauge with this number.
static void assert_number(struct test *test, double number, const char *wanted)
{
    char text[128];
    snprintf(text, sizeof(text), "# HELP level How high.\n# TYPE level gauge\nlevel %s\n", wanted);
    prometheus_write(&test->text, "level", "How high.", number);
    assert_text(test, text);
}

UNIT_TEST(numbers_that_are_not_finite_have_their_words, set_up, tear_down)
{
    assert_number(*state, NAN, "NaN");
    assert_number(*state, INFINITY, "+Inf");
    assert_number(*state, -INFINITY, "-Inf");
}

// 2^53 - 1, the last number that can be incremented exactly, and one without a short decimal form.
UNIT_TEST(large_and_odd_numbers_read_back_as_they_were, set_up, tear_down)
{
    assert_number(*state, 9007199254740991.0, "9007199254740991");
    assert_number(*state, 0.1 + 0.2, "0.30000000000000004");
    assert_number(*state, 1e-9, "1e-09");
}

UNIT_TEST(buckets_are_cumulative, set_up, tear_down)
{
    struct test *test = *state;
    const struct prometheus_histogram histogram = {
        .sum = 8.5, .counts = {1, [11] = 2, [PROMETHEUS_BOUNDS_COUNT] = 1}};
    prometheus_begin_histogram(&test->text, "wait_seconds", "How long.", nullptr);
    prometheus_add_histogram(&test->text, nullptr, &histogram);
    assert_text(test, "# HELP wait_seconds How long.\n"
                      "# TYPE wait_seconds histogram\n"
                      "wait_seconds_bucket{le=\"5e-05\"} 1\n"
                      "wait_seconds_bucket{le=\"0.0001\"} 1\n"
                      "wait_seconds_bucket{le=\"0.00025\"} 1\n"
                      "wait_seconds_bucket{le=\"0.0005\"} 1\n"
                      "wait_seconds_bucket{le=\"0.001\"} 1\n"
                      "wait_seconds_bucket{le=\"0.0025\"} 1\n"
                      "wait_seconds_bucket{le=\"0.005\"} 1\n"
                      "wait_seconds_bucket{le=\"0.01\"} 1\n"
                      "wait_seconds_bucket{le=\"0.025\"} 1\n"
                      "wait_seconds_bucket{le=\"0.05\"} 1\n"
                      "wait_seconds_bucket{le=\"0.1\"} 1\n"
                      "wait_seconds_bucket{le=\"0.25\"} 3\n"
                      "wait_seconds_bucket{le=\"0.5\"} 3\n"
                      "wait_seconds_bucket{le=\"1\"} 3\n"
                      "wait_seconds_bucket{le=\"2.5\"} 3\n"
                      "wait_seconds_bucket{le=\"5\"} 3\n"
                      "wait_seconds_bucket{le=\"10\"} 3\n"
                      "wait_seconds_bucket{le=\"+Inf\"} 4\n"
                      "wait_seconds_sum 8.5\n"
                      "wait_seconds_count 4\n");
}

UNIT_TEST(each_value_of_a_label_has_a_histogram_of_its_own, set_up, tear_down)
{
    struct test *test = *state;
    const struct prometheus_histogram none = {}, one = {.sum = 20, {[PROMETHEUS_BOUNDS_COUNT] = 1}};
    prometheus_begin_histogram(&test->text, "way_seconds", "How far.", "stage");
    prometheus_add_histogram(&test->text, "good", &none);
    prometheus_add_histogram(&test->text, "bad", &one);
    write_u8(&test->out, 0);
    const char *text = (const char *)test->out.data;
    assert_non_null(strstr(text, "way_seconds_bucket{stage=\"good\",le=\"+Inf\"} 0\n"
                                 "way_seconds_sum{stage=\"good\"} 0\n"
                                 "way_seconds_count{stage=\"good\"} 0\n"
                                 "way_seconds_bucket{stage=\"bad\",le=\"5e-05\"} 0\n"));
    assert_non_null(strstr(text, "way_seconds_bucket{stage=\"bad\",le=\"10\"} 0\n"
                                 "way_seconds_bucket{stage=\"bad\",le=\"+Inf\"} 1\n"
                                 "way_seconds_sum{stage=\"bad\"} 20\n"
                                 "way_seconds_count{stage=\"bad\"} 1\n"));
}

// The pool's name is chosen by the operator and used in a label.
UNIT_TEST(help_and_values_are_escaped, set_up, tear_down)
{
    struct test *test = *state;
    prometheus_begin(&test->text, "info", "Say \"yes\",\nor \\no.", "name");
    prometheus_add(&test->text, "a\"b\\c\nd", 1);
    assert_text(test, "# HELP info Say \"yes\",\\nor \\\\no.\n"
                      "# TYPE info gauge\n"
                      "info{name=\"a\\\"b\\\\c\\nd\"} 1\n");
}

UNIT_TEST(writing_appends_and_a_full_buffer_says_so, set_up, tear_down)
{
    uint8_t room[48];
    struct buffer out;
    struct prometheus_text text = {.out = &out};
    out = buffer_init_fixed(room, sizeof(room));
    prometheus_write(&text, "a", "A.", 1);
    assert_false(out.failed);
    prometheus_write(&text, "b", "B.", 1);
    assert_true(out.failed);
}

UNIT_TEST(invalid_name_ends_the_program, set_up, tear_down)
{
    struct test *test = *state;
    pid_t child = fork();
    assert_true(child >= 0);
    if (child == 0) {
        signal(SIGABRT, SIG_DFL); // cmocka catches it
        close(STDERR_FILENO);
        prometheus_write(&test->text, "how-high", "How high.", 1);
        _exit(0);
    }
    int status = 0;
    assert_int_equal(waitpid(child, &status, 0), child);
    assert_true(WIFSIGNALED(status) && WTERMSIG(status) == SIGABRT);
}
