// Requests that no world makes, and the answers that collectors give.
#include "node/api/traces/otlp.h"
#include <stdlib.h>
#include <string.h>
#include "node/base/json/json.h"
#include "tests/support/seeded.h"
#include "tests/support/unit.h"

// The caller frees the text.
static char *request_of(const struct trace *trace)
{
    struct seeded seeded = {1};
    struct env env = seeded_env(&seeded);
    const struct otlp_origin origin = {&env, nullptr, "pool", "bitcoin", UINT64_C(1) << 60};
    struct buffer out = buffer_init(OTLP_REQUEST_SIZE_MAX);
    otlp_write_request(trace, &origin, &out);
    struct json *json = json_parse((const char *)out.data, out.size, 4096);
    assert_non_null(json);
    json_free(json);
    write_u8(&out, '\0');
    assert_false(out.failed);
    seeded_env_clear(&env);
    return (char *)out.data;
}

UNIT_TEST(overtaken_block_has_the_stages_that_it_reached)
{
    char *text = request_of(&(struct trace){
        .began_ns = 1, .work_made_ns = 2, .first_ns = 3, .ended_ns = 4, .is_overtaken = true});
    assert_non_null(strstr(text, "{\"stringValue\":\"overtaken\"}"));
    assert_non_null(strstr(text, "\"notify first miner\",\"kind\":1,"
                                 "\"startTimeUnixNano\":\"1152921504606846978\","
                                 "\"endTimeUnixNano\":\"1152921504606846979\""));
    assert_null(strstr(text, "notify other miners"));
    assert_null(strstr(text, "service.instance.id"));
    free(text);
}

UNIT_TEST(longest_reasons_of_all_daemons_fit_as_text)
{
    struct trace trace = {
        .kind = TRACE_FOUND_BLOCK, .first_ns = 1, .last_ns = 1, .answers_count = LIMIT_DAEMONS};
    for (size_t i = 0; i < LIMIT_DAEMONS; i++) {
        trace.answers[i] = (struct trace_answer){.at_ns = 1, .fate = "rejected"};
        memset(trace.answers[i].reason, i == 0 ? '"' : 1, sizeof(trace.answers[i].reason) - 1);
    }
    free(request_of(&trace));
}

UNIT_TEST(answer_decides_whether_a_trace_is_sent_again)
{
    static const struct {
        int status;
        enum otlp_result result;
        const char *body, *problem;
    } cases[] = {
        {200, OTLP_TAKEN, "", ""},
        {200, OTLP_TAKEN, "{\"partialSuccess\":{}}", ""},
        {202, OTLP_TAKEN, "OK", ""},
        {200, OTLP_TAKEN, "{\"partialSuccess\":{\"rejectedSpans\":\"0\",\"errorMessage\":\"a\"}}",
         ""},
        {200, OTLP_TAKEN, "{\"partialSuccess\":{\"rejectedSpans\":0}}", ""},
        {200, OTLP_REFUSED,
         "{\"partialSuccess\":{\"rejectedSpans\":\"2\",\"errorMessage\":\"old\"}}",
         "the collector has rejected spans: old"},
        {200, OTLP_REFUSED, "{\"partialSuccess\":{\"rejectedSpans\":2}}",
         "the collector has rejected spans"},
        {200, OTLP_REFUSED, "<!doctype html>", "the answer is a web page"},
        {400, OTLP_REFUSED, "{\"code\":3,\"message\":\"bad id\"}", "HTTP status 400: bad id"},
        {301, OTLP_REFUSED, "", "HTTP status 301"},
        {500, OTLP_REFUSED, "{\"message\":7", "HTTP status 500"},
        {429, OTLP_LATER, "[]", "HTTP status 429"},
        {502, OTLP_LATER, "<html>", "HTTP status 502"},
        {503, OTLP_LATER, "", "HTTP status 503"},
        {504, OTLP_LATER, "", "HTTP status 504"},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct error problem = {};
        struct buffer body = buffer_init(256);
        write_text(&body, cases[i].body);
        const struct http_answer answer = {.status = cases[i].status, .body = &body};
        assert_int_equal(otlp_read_answer(&answer, true, &problem), cases[i].result);
        assert_string_equal(problem.text, cases[i].problem);
        buffer_clear(&body);
    }
}
