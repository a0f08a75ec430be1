#include "node/coin/block_template_sieve.h"

#include "node/base/limits.h"
#include "tests/support/unit.h"
#include "tests/unit/node/coin/support.h"

#define HEAD "{\"result\":{\"capabilities\":[\"proposal\"],\"transactions\":"
// Brackets and quotes in strings do not count.
#define TXS                                                                                        \
    "[{\"data\":\"]}\\\"]\\\\\",\"depends\":[2],\"fee\":1000},"                                    \
    "{ \"fee\" :\n200 ,\"data\":\"{[,\\\"fee\\\":7,\"},"                                           \
    "{\"fees\":5,\"of\":{\"a\":1,\"fee\":6},\"fee\":30,\"data\":\"\"}]"
#define SUMMARY "{\"count\":3,\"fee\":1230}"
#define TAIL    ",\"height\":7},\"error\":null}"

// Sifts HEAD TXS TAIL in parts of `step` bytes, into a body that has `room` bytes left.
static void assert_sifted(size_t room, size_t step, const char *expected)
{
    static const char text[] = HEAD TXS TAIL;
    static uint8_t memory[LIMIT_TEMPLATE_TEXT_SIZE + sizeof text]; // only its end is touched
    struct template_sieve sieve = {};
    size_t used = LIMIT_TEMPLATE_TEXT_SIZE - room;
    struct buffer body = buffer_init_fixed(memory, sizeof memory);
    body.size = used;
    for (size_t at = 0; at < strlen(text); at += step) {
        size_t left = strlen(text) - at;
        template_sieve_write(&sieve, text + at, left < step ? left : step, &body);
    }
    write_u8(&body, 0);
    assert_string_equal((const char *)memory + used, expected);
}

UNIT_TEST(overlong_list_becomes_its_summary_however_the_answer_is_split)
{
    for (size_t step = 1; step <= strlen(HEAD TXS TAIL); step++) {
        assert_sifted(strlen(HEAD TXS), step, HEAD TXS TAIL);
        assert_sifted(strlen(HEAD TXS) - 1, step, HEAD SUMMARY TAIL);
        assert_sifted(strlen(HEAD) + 5, step, HEAD SUMMARY TAIL);
    }
}

// The parser would refuse the whole answer.
UNIT_TEST(list_of_too_many_tokens_becomes_its_count)
{
    for (uint32_t count = SIEVE_TOKENS_MAX / 2; count <= SIEVE_TOKENS_MAX / 2 + 1; count++) {
        struct template_sieve sieve = {};
        struct buffer body = buffer_init(SIEVE_REPLY_SIZE);
        template_sieve_write(&sieve, HEAD "[{}", strlen(HEAD "[{}"), &body);
        for (uint32_t i = 1; i < count; i++)
            template_sieve_write(&sieve, ",{}", 3, &body);
        template_sieve_write(&sieve, "]" TAIL, sizeof("]" TAIL), &body);
        if (count > SIEVE_TOKENS_MAX / 2)
            assert_string_equal((const char *)body.data, HEAD "{\"count\":995001}" TAIL);
        else
            assert_int_equal(body.size, strlen(HEAD) + 3 * count + sizeof("]" TAIL));
        buffer_clear(&body);
    }
}

UNIT_TEST(fee_that_is_no_amount_gives_no_sum)
{
    static const char *const fees[] = {"",      "-1",  "1.5",  "1e3",
                                       "\"1\"", "[1]", "null", "18446744073709551617"};
    for (size_t i = 0; i < sizeof(fees) / sizeof(*fees); i++) {
        struct template_sieve sieve = {};
        struct buffer body = buffer_init(LIMIT_RPC_REPLY_SIZE);
        template_sieve_write(&sieve, HEAD "[{\"fee\":", strlen(HEAD "[{\"fee\":"), &body);
        template_sieve_write(&sieve, fees[i], strlen(fees[i]), &body);
        template_sieve_write(&sieve, "}", 1, &body);
        assert_int_equal(sieve.fees_count, 0);
        buffer_clear(&body);
    }
}
