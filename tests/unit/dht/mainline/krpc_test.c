#include <string.h>
#include "dht/mainline/krpc.h"
#include "tests/support/unit.h"
#include "tests/unit/dht/mainline/fixture.h"

#define RESULT "d1:rd2:id20:abcdefghij0123456789"
#define END    "e1:t4:wxyz1:y1:re"

static void assert_encodes(const struct krpc_query *query, const char *text)
{
    uint8_t bytes[KRPC_QUERY_SIZE_MAX];
    struct buffer out = buffer_init_fixed(bytes, sizeof bytes);
    krpc_query_encode(query, &out);
    assert_int_equal(out.size, strlen(text));
    assert_memory_equal(bytes, text, out.size);
}

static bool decode(const char *text, struct krpc_answer *answer)
{
    return krpc_answer_decode(text, strlen(text), answer);
}

UNIT_TEST(queries_have_the_form_of_bep_5_and_are_read_only)
{
    struct krpc_query query = {.port = 8400};
    memcpy(&query.transaction, "wxyz", sizeof query.transaction);
    memcpy(&query.id, "abcdefghij0123456789", sizeof query.id);
    memcpy(&query.info_hash, "mnopqrstuvwxyz123456", sizeof query.info_hash);
    assert_encodes(&query, "d1:ad2:id20:abcdefghij01234567899:info_hash20:mnopqrstuvwxyz123456e"
                           "1:q9:get_peers2:roi1e1:t4:wxyz1:y1:qe");
    query.token = &(struct krpc_token){3, "abc"};
    assert_encodes(&query, "d1:ad2:id20:abcdefghij01234567899:info_hash20:mnopqrstuvwxyz123456"
                           "4:porti8400e5:token3:abce1:q13:announce_peer2:roi1e1:t4:wxyz1:y1:qe");
}

UNIT_TEST(answer_gives_nodes_values_and_token_and_skips_the_rest)
{
    struct krpc_answer answer;
    assert_true(decode("d2:ip6:ABCDEF1:rd2:id20:abcdefghij01234567895:nodes26:"
                       "mnopqrstuvwxyz123456abcd !1:pi1e5:token3:abc"
                       "6:valuesl18:0123456789abcdefghi6e6:1234 \"lee"
                       "e1:t4:wxyz1:v4:LT201:y1:re",
                       &answer));
    const struct endpoint node = endpoint_at("97.98.99.100", 0x2021);
    const struct endpoint value = endpoint_at("49.50.51.52", 0x2022);
    assert_false(answer.is_error);
    assert_memory_equal(answer.transaction.bytes, "wxyz", 4);
    assert_memory_equal(answer.seen_as.bytes, "ABCD", 4);
    assert_int_equal(answer.token.size, 3);
    assert_int_equal(answer.nodes_count, 1);
    assert_true(endpoint_equal(&answer.nodes[0].endpoint, &node));
    assert_int_equal(answer.values_count, 1);
    assert_true(endpoint_equal(&answer.values[0], &value));
    assert_true(decode(RESULT "5:nodes27:mnopqrstuvwxyz123456abcd !?6:valuesi1e" END, &answer));
    assert_int_equal(answer.nodes_count + answer.values_count + answer.token.size, 0);
    assert_true(decode("d1:eli201e1:xe1:t4:wxyz1:y1:ee", &answer) && answer.is_error);
}

UNIT_TEST(queries_and_incomplete_answers_are_refused)
{
    struct krpc_answer answer;
    assert_true(decode(RESULT END, &answer));
    assert_false(decode(RESULT "e1:t4:wxyz1:y1:qe", &answer));
    assert_false(decode(RESULT "e1:t5:wxyz01:y1:re", &answer));
    assert_false(decode(RESULT "e1:y1:re", &answer));
    assert_false(decode("d1:rd2:id3:abc" END, &answer));
    assert_false(decode("d1:rl" END, &answer));
    assert_false(decode("le", &answer));
}

UNIT_TEST(large_answers_are_cut_and_those_above_1500_bytes_refused)
{
    struct krpc_answer answer;
    struct buffer out = buffer_init(2000);
    for (int size = 1500; size <= 1501; size++) {
        buffer_reset(&out);
        write_format(&out, RESULT "5:nodes260:%260s5:token65:%65s6:valuesl", "", "");
        for (unsigned i = 0; i < 120; i++)
            write_text(&out, "6:abcdef");
        int padding = size - (int)(out.size + strlen("e1:x100:" END));
        write_format(&out, "e1:x%d:%*s" END, padding, padding, "");
        assert_int_equal(out.size, size);
        assert_int_equal(krpc_answer_decode(out.data, out.size, &answer), size == 1500);
        assert_int_equal(answer.nodes_count, size == 1500 ? KRPC_NODES_MAX : 0);
        assert_int_equal(answer.values_count, size == 1500 ? KRPC_VALUES_MAX : 0);
        assert_int_equal(answer.token.size, 0);
    }
    buffer_clear(&out);
}

UNIT_TEST(members_of_another_kind_are_not_read_as_strings)
{
    struct krpc_answer answer;
    assert_true(decode(RESULT "5:tokenl1:ae6:valuesll4:abcdee" END, &answer));
    assert_int_equal(answer.token.size, 0);
    assert_int_equal(answer.values_count, 0);
    assert_false(decode(RESULT END "x", &answer));
    assert_false(decode(RESULT "e1:t4:wxyze", &answer));
}
