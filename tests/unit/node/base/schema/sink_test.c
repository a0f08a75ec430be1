// Rows as JSON: each type, each condition and each shape.
#include "node/base/schema/sink.h"
#include <math.h>
#include <string.h>
#include "tests/support/unit.h"

// `wanted` has ' in place of ".
static void assert_writes(const struct schema *schema, const void *row, const char *wanted)
{
    char text[1024] = "";
    struct buffer out = buffer_init_fixed(text, sizeof(text) - 1);
    struct json_writer writer = json_writer_init(&out);
    struct sink sink = sink_make(&sink_json, &writer, schema, nullptr);
    sink_put(&sink, row, schema->row_size);
    for (char *quote; (quote = strchr(text, '"')) != nullptr;)
        *quote = '\'';
    assert_string_equal(text, wanted);
}

struct values {
    bool flag;
    uint8_t small;
    uint16_t port;
    int level;
    uint32_t bits;
    uint64_t large;
    double third;
    char text[4];
    struct wall_time time;
    struct u256 work;
    struct hash256 id;
    uint8_t tag[2];
};

UNIT_TEST(each_type_is_read_with_its_size_and_written_in_its_form)
{
    static const struct column columns[] = {
        COLUMN("flag", values, flag, BOOL, nullptr),
        COLUMN("small", values, small, COUNT, nullptr),
        COLUMN("port", values, port, COUNT, nullptr),
        COLUMN("level", values, level, INTEGER, nullptr),
        COLUMN("bits", values, bits, BITS, nullptr),
        COLUMN("large", values, large, COUNT, nullptr),
        COLUMN("sats", values, large, SATS, nullptr),
        COLUMN("exact", values, third, NUMBER, nullptr),
        COLUMN("about", values, third, ESTIMATE, nullptr),
        COLUMN("text", values, text, TEXT, nullptr),
        COLUMN("time", values, time, TIME, nullptr),
        COLUMN("work", values, work, DECIMAL, nullptr),
        COLUMN("id", values, id, ID, nullptr),
        COLUMN("block", values, id, BLOCK_ID, nullptr),
        COLUMN("tag", values, tag, HEX, nullptr),
    };
    static const struct schema schema = SCHEMA(values, columns);
    struct values row = {true,    255,   65535,  -2,       0x0d00ffff, UINT64_MAX,
                         1.0 / 3, "abc", {7999}, {{0, 1}}, {{0xab}},   {1, 0xfe}};
    assert_writes(&schema, &row,
                  "'flag':true,'small':255,'port':65535,'level':-2,'bits':'0d00ffff',"
                  "'large':18446744073709551615,'sats':'18446744073709551615',"
                  "'exact':0.3333333333333333,'about':0.333333333,'text':'abc','time':7,"
                  "'work':'18446744073709551616',"
                  "'id':'ab00000000000000000000000000000000000000000000000000000000000000',"
                  "'block':'00000000000000000000000000000000000000000000000000000000000000ab',"
                  "'tag':'01fe'");
}

struct maybe {
    const char *text;
    int64_t count;
    double part;
    bool is_known;
};

UNIT_TEST(conditions_make_a_value_null_or_leave_it_out)
{
    static const struct column columns[] = {
        COLUMN("a", maybe, text, TEXT, nullptr, .omit = IF_UNSET),
        COLUMN("b", maybe, text, TEXT, nullptr, .null = IF_ZERO),
        COLUMN("c", maybe, count, INTEGER, nullptr, .omit = IF_ZERO),
        COLUMN("d", maybe, count, INTEGER, nullptr, .null = IF_NEGATIVE),
        COLUMN("e", maybe, part, NUMBER, nullptr, .null = IF_UNSET),
        COLUMN("f", maybe, count, INTEGER, nullptr, .null = UNLESS(maybe, is_known)),
        COLUMN("g", maybe, count, INTEGER, nullptr, .omit = UNLESS(maybe, is_known)),
    };
    static const struct schema schema = SCHEMA(maybe, columns);
    assert_writes(&schema, &(struct maybe){nullptr, 0, NAN, false},
                  "'b':null,'d':0,'e':null,'f':null");
    assert_writes(&schema, &(struct maybe){"", -1, 0, true},
                  "'a':'','b':null,'c':-1,'d':null,'e':0,'f':-1,'g':-1");
    assert_writes(&schema, &(struct maybe){"0", 2, 1, false},
                  "'a':'0','b':'0','c':2,'d':2,'e':1,'f':null");
}

struct item {
    const char *name;
    int count;
};

struct shelf {
    const struct item *items;
    size_t count;
};

static void put_items(struct sink *sink, const void *parent)
{
    const struct shelf *shelf = parent;
    for (size_t i = 0; i < shelf->count; i++)
        SINK_PUT(sink, &shelf->items[i]);
}

static const struct item items[] = {{"x", 1}, {"y", 2}};
static const struct column item_columns[] = {
    COLUMN("name", item, name, TEXT, nullptr),
    COLUMN("count", item, count, COUNT, nullptr),
};
static const struct schema object_schema = SCHEMA(item, item_columns);

UNIT_TEST(list_has_the_shape_of_its_rows_also_when_empty)
{
    static const struct schema tuple = SCHEMA(item, item_columns, .shape = SCHEMA_TUPLE);
    static const struct schema value = SCHEMA(item, item_columns, .shape = SCHEMA_VALUE);
    static const struct schema pair = SCHEMA(item, item_columns, .shape = SCHEMA_PAIR);
    static const struct column columns[] = {
        LIST("objects", put_items, object_schema, nullptr),
        LIST("pairs", put_items, pair, nullptr),
        LIST("tuples", put_items, tuple, nullptr, .null = IF_UNSET),
        LIST("values", put_items, value, nullptr, .omit = IF_UNSET),
    };
    static const struct schema schema = SCHEMA(shelf, columns);
    assert_writes(&schema, &(struct shelf){items, 0}, "'objects':[],'pairs':{},'tuples':null");
    assert_writes(&schema, &(struct shelf){items, 2},
                  "'objects':[{'name':'x','count':1},{'name':'y','count':2}],"
                  "'pairs':{'x':1,'y':2},'tuples':[['x',1],['y',2]],'values':['x','y']");
}

UNIT_TEST(row_is_nested_or_inline_and_may_be_missing)
{
    static const struct column columns[] = {
        NESTED_BY("at", put_items, object_schema, nullptr, .null = IF_UNSET),
        NESTED_BY("by", put_items, object_schema, nullptr, .omit = IF_UNSET),
        INLINE_AT(shelf, items, object_schema, .omit = IF_UNSET),
    };
    static const struct schema schema = SCHEMA(shelf, columns);
    assert_writes(&schema, &(struct shelf){nullptr, 0}, "'at':null");
    assert_writes(&schema, &(struct shelf){items, 1},
                  "'at':{'name':'x','count':1},'by':{'name':'x','count':1},'name':'x','count':1");
}

static void put_late(struct sink *sink, const void *parent)
{
    if (sink_found(sink, ((const struct shelf *)parent)->count == 0 ? FOUND_LATER : FOUND_YES))
        SINK_PUT(sink, &items[0]);
}

UNIT_TEST(late_read_in_a_nested_row_makes_the_whole_output_late)
{
    static const struct column inner_columns[] = {
        NESTED_BY("by", put_late, object_schema, nullptr)};
    static const struct schema inner = SCHEMA(shelf, inner_columns);
    static const struct column columns[] = {GROUP("group", shelf, inner, nullptr)};
    static const struct schema schema = SCHEMA(shelf, columns);
    for (size_t count = 0; count < 2; count++) {
        char text[256];
        struct buffer out = buffer_init_fixed(text, sizeof(text));
        struct json_writer writer = json_writer_init(&out);
        struct sink sink = sink_make(&sink_json, &writer, &schema, nullptr);
        SINK_PUT(&sink, (&(struct shelf){items, count}));
        assert_int_equal(sink.is_late, count == 0);
    }
}
