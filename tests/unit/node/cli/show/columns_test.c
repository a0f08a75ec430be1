// Tables and lines in the terminal follow from the columns of a schema.
#include "node/cli/show/columns.h"
#include <string.h>
#include "tests/support/unit.h"

struct fan {
    const char *name;
    unsigned speed, secret;
    double hashrate;
    uint64_t earned_sats;
    int64_t seen_at, delay_ms;
    bool is_loud;
};

static const struct column fan_columns[] = {
    COLUMN("speed", fan, speed, COUNT, nullptr, .head = "rpm"),
    COLUMN("name", fan, name, TEXT, nullptr, .head = "fan"),
    COLUMN("secret", fan, secret, COUNT, nullptr),
    COLUMN("hashrate", fan, hashrate, ESTIMATE, nullptr, .unit = UNIT_HASHRATE, .head = "rate"),
    COLUMN("earned_sats", fan, earned_sats, SATS, nullptr, .head = "earned COIN"),
    COLUMN("seen_at", fan, seen_at, TIME, nullptr, .null = IF_ZERO, .head = "seen"),
    COLUMN("delay_ms", fan, delay_ms, INTEGER, nullptr, .unit = UNIT_MS, .head = "delay"),
    COLUMN("is_loud", fan, is_loud, BOOL, nullptr, .head = "loud"),
};
static const struct schema fan_schema = SCHEMA(fan, fan_columns);

static const struct show_cell fan_layout[] = {
    {.member = "name"}, {.member = "speed"}, {.member = nullptr}};

static struct json *parse(const char *text)
{
    struct json *json = json_parse(text, strlen(text), 100);
    assert_non_null(json);
    return json;
}

static void assert_written(struct buffer *text, const char *wanted)
{
    write_u8(text, 0);
    assert_string_equal((const char *)text->data, wanted);
    buffer_clear(text);
}

static void assert_table(const char *list, size_t width, const char *wanted)
{
    struct json *json = parse(list);
    struct show_rows rows = {.list = json_root(json), .now = 1000, .coin = "BTC"};
    struct text_table *table = show_list_table(&fan_schema, fan_layout, &rows);
    struct buffer text = buffer_init(1000);
    text_table_write(table, &(struct text_table_look){.width = width}, &text);
    assert_written(&text, wanted);
    text_table_free(table);
    json_free(json);
}

UNIT_TEST(column_with_a_head_follows_the_layout_in_its_unit)
{
    assert_table("[{\"speed\":900,\"name\":\"left\",\"secret\":7,\"hashrate\":2.5e12,"
                 "\"earned_sats\":\"50000\",\"seen_at\":955,\"delay_ms\":12,\"is_loud\":true},"
                 "{\"speed\":0,\"name\":\"right\",\"secret\":7,\"hashrate\":0,"
                 "\"earned_sats\":\"0\",\"seen_at\":null,\"delay_ms\":-1,\"is_loud\":false}]",
                 0,
                 "fan    rpm       rate  earned BTC      seen  delay  loud\n"
                 "left   900  2.50 TH/s  0.00050000  45 s ago  12 ms  yes\n"
                 "right    0          -  0.00000000     never      -  no\n");
}

UNIT_TEST(column_that_an_older_node_lacks_is_left_out)
{
    assert_table("[{\"name\":\"left\",\"delay_ms\":12}]", 0,
                 "fan   rpm  delay\n"
                 "left    0  12 ms\n");
}

UNIT_TEST(appended_column_is_dropped_on_a_narrow_terminal)
{
    assert_table("[{\"name\":\"left\",\"speed\":900,\"delay_ms\":12}]", 12,
                 "fan   rpm\n"
                 "left  900\n");
}

struct room {
    struct fan fan;
    unsigned doors;
};

static const struct column room_columns[] = {
    NESTED("fan", room, fan, fan_schema, nullptr),
    COLUMN("doors", room, doors, COUNT, nullptr, .head = "doors"),
};
static const struct schema room_schema = SCHEMA(room, room_columns);

UNIT_TEST(member_with_a_head_gets_a_line_unless_it_is_skipped)
{
    struct json *json = parse("{\"now\":1000,\"doors\":2,\"fan\":{\"name\":\"left\",\"speed\":900,"
                              "\"secret\":7,\"seen_at\":955}}");
    struct buffer text = buffer_init(1000);
    show_fields(&room_schema, json_root(json), "door name", &(struct show_out){.text = &text});
    assert_written(&text, "rpm          900\n"
                          "seen         45 s ago\n"
                          "doors        2\n");
    json_free(json);
}
