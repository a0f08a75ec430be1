// The report takes only the listed members of documents, and stays small whatever these contain.
#include "node/api/fault_report/fault_report.h"
#include "tests/support/unit.h"

static const char *report_of(struct buffer *facts)
{
    static char text[200000];
    static const struct config defaults;
    struct buffer out = buffer_init(SIZE_MAX);
    fault_report_write(&defaults, facts, nullptr, (struct now){}, &out);
    assert_in_range(out.size, 1, sizeof(text) / 2); // the rest is for a recording
    memcpy(text, out.data, out.size);
    text[out.size] = '\0';
    buffer_clear(&out);
    buffer_clear(facts);
    return text;
}

UNIT_TEST(unlisted_members_and_names_of_later_sections_are_hidden)
{
    struct buffer facts = buffer_init(SIZE_MAX);
    write_text(&facts, "{\"status\":{\"verdict\":{\"text\":\"unknown 777001\"}},"
                       "\"workers\":{\"workers\":[{\"name\":\"777001\",\"best_difficulty\":777002,"
                       "\"last_share_at\":777003}]},\"warnings\":[{\"height\":777004,"
                       "\"link_height\":777005,\"who\":\"admin\",\"occurrences\":3}]}");
    const char *text = report_of(&facts);
    assert_non_null(strstr(text, "text: unknown <number-1>"));
    assert_non_null(strstr(text, "- occurrences: 3\n"));
    assert_null(strstr(text, "77700"));
}

UNIT_TEST(times_since_the_start_and_since_faults_are_coarse)
{
    struct buffer facts = buffer_init(SIZE_MAX);
    write_text(&facts, "{\"status\":{\"uptime_s\":17,\"daemons\":{\"template_age_ms\":59999,"
                       "\"confirmed_ms_ago\":60000}},\"daemons\":{\"daemons\":[{"
                       "\"answered_ms_ago\":3600000},{\"answered_ms_ago\":-1}]},"
                       "\"warnings\":[{\"minutes_ago\":1440},{\"minutes_ago\":60}]}");
    static const char *const lines[] = {
        "- uptime_s: under an hour\n",
        "- template_age_ms: under a minute | confirmed_ms_ago: under an hour\n",
        "- answered_ms_ago: hours\n- answered_ms_ago: -1\n",
        "- minutes_ago: days\n- minutes_ago: hours\n"};
    const char *text = report_of(&facts);
    for (size_t i = 0; i < sizeof(lines) / sizeof(lines[0]); i++)
        assert_non_null(strstr(text, lines[i]));
}

UNIT_TEST(long_list_is_cut_and_leaves_room_for_the_warnings)
{
    struct buffer facts = buffer_init(SIZE_MAX);
    write_text(&facts, "{\"warnings\":[{\"occurrences\":3}],\"peers\":{\"peers\":[");
    for (unsigned i = 0; i < 10000; i++)
        write_format(&facts, "{\"address\":\"10.0.%u.%u\"},", i / 256, i % 256);
    write_text(&facts, "{}]}}");
    assert_non_null(strstr(report_of(&facts), "- occurrences: 3\n"));
}
