// Describes a document once: a schema is a table of columns, each with a name, a type, a sentence
// and the struct member that holds its value. Code fills the struct, which is called a row, and
// puts it into a sink. The JSON writer is one sink; OpenAPI is generated from the tables alone.
//
//   static const struct column ban_columns[] = {
//       COLUMN("address", ban, address, TEXT, "The banned address."),
//       COLUMN("until", ban, until, TIME, "null: for ever.", .null = IF_ZERO),
//   };
//   static const struct schema ban_schema = SCHEMA(ban, ban_columns, .name = "Ban");
#ifndef SHOAL_NODE_BASE_SCHEMA_SCHEMA_H
#define SHOAL_NODE_BASE_SCHEMA_SCHEMA_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/encoding/hash.h"
#include "node/base/time.h"
#include "node/base/encoding/u256.h"

struct schema;
struct sink;

// The output type of a column, and the C types that may hold its value.
enum column_type {
    COLUMN_BOOL,     // bool
    COLUMN_COUNT,    // integer, never negative: any integer type
    COLUMN_INTEGER,  // any integer type
    COLUMN_NUMBER,   // double, with all its digits
    COLUMN_ESTIMATE, // double, with nine digits: for measured values
    COLUMN_TEXT,     // char array or pointer
    COLUMN_TIME,     // seconds since 1970: any integer type, struct wall_time
    COLUMN_SATS,     // decimal text: uint64_t
    COLUMN_DECIMAL,  // decimal text: struct u256
    COLUMN_ID,       // hex in wire order: struct hash256, uint8_t[32]
    COLUMN_BLOCK_ID, // hex in the order of explorers: struct hash256
    COLUMN_HEX,      // uint8_t array, struct column_bytes
    COLUMN_BITS,     // eight hex digits: uint32_t
    COLUMN_NESTED,   // a row of another schema; without a name, its columns are part of this row
    COLUMN_LIST,     // any number of such rows
};

struct column_bytes {
    const void *data;
    size_t size;
};

// How the member holds the value. The macros derive it from the member's type.
enum column_storage {
    STORED_BOOL,
    STORED_SIGNED,
    STORED_UNSIGNED,
    STORED_DOUBLE,
    STORED_WALL_TIME,
    STORED_U256,
    STORED_BYTES,    // struct column_bytes
    STORED_IN_PLACE, // an array, a hash or a row
    STORED_POINTER,  // to a text or a row
    STORED_NOWHERE,  // a function puts the rows
};

struct column_condition {
    enum { WHEN_NEVER, WHEN_UNSET, WHEN_ZERO, WHEN_NEGATIVE, WHEN_FLAG_IS_FALSE } test;
    size_t flag_offset;
};
// clang-format off
#define IF_UNSET    {WHEN_UNSET, 0}    // a nullptr pointer, NaN, or a function that puts no row
#define IF_ZERO     {WHEN_ZERO, 0}     // as IF_UNSET, and 0, false, "" or a hash of zeros
#define IF_NEGATIVE {WHEN_NEGATIVE, 0} // an integer below 0
#define UNLESS(row, flag) \
    {WHEN_FLAG_IS_FALSE, _Generic(ROW_MEMBER(row, flag), bool: offsetof(struct row, flag))}
// clang-format on

// What a number measures, where its type does not say it. JSON has the plain number.
enum column_unit {
    UNIT_NONE,
    UNIT_HASHRATE, // hashes per second
    UNIT_LARGE,    // a count that people read with a prefix: 12.3M
    UNIT_PART,     // from 0 to 1; people read a percentage
    UNIT_MS,       // metrics have seconds
    UNIT_AMOUNT,   // money: a text that is a decimal number, or a double with two decimals
    UNIT_DAY,      // a text such as 2026-12-31, which spreadsheets may read as a date
};

// The metric that shows a column; see base/telemetry/prometheus.h for name and help. Columns with
// the same name are series of one metric, and the first of them has the help.
struct column_metric {
    const char *name, *help;
    const char *label; // nullptr: none
    // The label's value; columns with the same value are added up. nullptr: the column's text or,
    // for a number, the position of its row in the list.
    const char *value;
};
// clang-format off
#define METRIC(name, help) METRIC_SERIES(name, nullptr, nullptr, help)
#define METRIC_SERIES(name, label, value, help) \
    (&(const struct column_metric){name, help, label, value})
// clang-format on

// Puts the rows of a column into the sink, one at a time. `parent` is the row that has the column.
// Columns are read in order, so the function may leave a result, such as a count, for a later one.
typedef void column_source(struct sink *sink, const void *parent);

struct column {
    const char *name;
    enum column_type type;
    enum column_storage storage;
    size_t offset, size;         // the member's place; for a pointer to a row, size is that row's
    const struct schema *schema; // describes nested rows
    column_source *source;
    const char *doc; // a sentence, or nullptr where the name and the type say all

    // Options, given after the sentence.
    struct column_condition omit; // when the member is left out
    struct column_condition null; // when it is null
    const char *words;            // all values of a text: "hour day week"
    bool has_min;                 // `min` applies; implied for COUNT
    uint32_t min, max;            // range of a number; `max` also limits a list; 0: no maximum
    const char *ref;              // OpenAPI defines the column once, under this name

    // Other outputs than JSON.
    enum column_unit unit;
    const char *head;     // heading or line label in terminals; COIN is replaced by the coin
    const char *csv_head; // heading in a CSV file for spreadsheets
    const struct column_metric *metric; // in the documents that api/metrics reads
    bool has_metrics;                   // metrics read a list only if this is set
};

enum schema_shape {
    SCHEMA_OBJECT,
    SCHEMA_TUPLE, // an array of the values, without names
    SCHEMA_VALUE, // the value of the only column
    SCHEMA_PAIR,  // a text and a value; a list of pairs is an object with these members
};

struct schema {
    size_t row_size;
    const struct column *columns;
    size_t columns_count;
    enum schema_shape shape;
    const char *name; // in OpenAPI; nullptr: described where it is used
    const char *doc;
};

#define SCHEMA_MEMBERS_MAX 64
// The columns that are members of the schema's object, those of inline schemas included.
struct schema_members {
    const struct column *columns[SCHEMA_MEMBERS_MAX];
    size_t count;
};
struct schema_members schema_members(const struct schema *schema);
// The member at a path such as "aux.blocks", which must exist.
const struct column *schema_get(const struct schema *schema, const char *path);

// In all macros `row` is the tag of a struct. The last arguments are the sentence and the options.
// clang-format off
#define SCHEMA(row, ...) SCHEMA_OF(struct row, __VA_ARGS__, )
#define SCHEMA_OF(type, table, ...) \
    {.row_size = sizeof(type), .columns = (table), \
     .columns_count = sizeof(table) / sizeof(*(table)), __VA_ARGS__}

// A member of the row. A member whose C type does not fit `kind` does not compile.
#define COLUMN(key, row, member, kind, ...) \
    {.name = (key), .type = COLUMN_##kind, ROW_PLACE(row, member), \
     .storage = _Generic(&ROW_MEMBER(row, member), HOLDS_##kind(sizeof(ROW_MEMBER(row, member)))), \
     .doc = __VA_ARGS__}

// An object: a struct in the row, or the one that a function puts.
#define NESTED(key, row, member, of, ...) \
    {.name = (key), ROW_IN_PLACE(row, member), .schema = &(of), .doc = __VA_ARGS__}
#define NESTED_BY(key, function, of, ...) \
    {.name = (key), ROWS_BY(function, NESTED), .schema = &(of), .doc = __VA_ARGS__}

// An object of some members of the row itself: `of` describes the same struct.
#define GROUP(key, row, of, ...) \
    {.name = (key), .type = COLUMN_NESTED, .storage = STORED_IN_PLACE, .size = sizeof(struct row), \
     .schema = &(of), .doc = __VA_ARGS__}

// Like NESTED, but the columns of the other schema become columns of this one. The last arguments
// are that schema and the options; the option `.doc` replaces the sentence of its first column.
#define INLINE(row, member, ...)    {ROW_IN_PLACE(row, member), .schema = &__VA_ARGS__}
#define INLINE_AT(row, member, ...) {ROW_BY_POINTER(row, member), .schema = &__VA_ARGS__}
#define INLINE_BY(function, ...)    {ROWS_BY(function, NESTED), .schema = &__VA_ARGS__}
// The columns of another schema of the same struct.
#define INLINE_SELF(row, of) GROUP(nullptr, row, of, nullptr)

// An array of the rows that a function puts.
#define LIST(key, function, of, ...) \
    {.name = (key), ROWS_BY(function, LIST), .schema = &(of), .doc = __VA_ARGS__}

// Parts of the macros above.
#define ROW_MEMBER(row, member) (((struct row *)0)->member)
#define ROW_PLACE(row, member) \
    .offset = offsetof(struct row, member), .size = sizeof(ROW_MEMBER(row, member))
#define ROW_IN_PLACE(row, member) \
    .type = COLUMN_NESTED, .storage = STORED_IN_PLACE, ROW_PLACE(row, member)
#define ROW_BY_POINTER(row, member) \
    .type = COLUMN_NESTED, .storage = STORED_POINTER, .offset = offsetof(struct row, member), \
    .size = sizeof(*ROW_MEMBER(row, member))
#define ROWS_BY(function, kind) \
    .type = COLUMN_##kind, .storage = STORED_NOWHERE, .source = (function)
// The associations of _Generic allow no parentheses. NOLINTBEGIN(bugprone-macro-parentheses)
#define HOLDS_BOOL(size) bool *: STORED_BOOL
#define HOLDS_INTEGER(size) \
    int *: STORED_SIGNED, long *: STORED_SIGNED, long long *: STORED_SIGNED, \
    unsigned char *: STORED_UNSIGNED, unsigned short *: STORED_UNSIGNED, \
    unsigned *: STORED_UNSIGNED, unsigned long *: STORED_UNSIGNED, \
    unsigned long long *: STORED_UNSIGNED
#define HOLDS_COUNT(size)    HOLDS_INTEGER(size)
#define HOLDS_NUMBER(size)   double *: STORED_DOUBLE
#define HOLDS_ESTIMATE(size) double *: STORED_DOUBLE
#define HOLDS_TEXT(size) \
    char (*)[size]: STORED_IN_PLACE, char **: STORED_POINTER, const char **: STORED_POINTER
#define HOLDS_TIME(size)     HOLDS_INTEGER(size), struct wall_time *: STORED_WALL_TIME
#define HOLDS_SATS(size)     uint64_t *: STORED_UNSIGNED
#define HOLDS_DECIMAL(size)  struct u256 *: STORED_U256
#define HOLDS_ID(size)       struct hash256 *: STORED_IN_PLACE, uint8_t (*)[32]: STORED_IN_PLACE
#define HOLDS_BLOCK_ID(size) struct hash256 *: STORED_IN_PLACE
#define HOLDS_HEX(size)      uint8_t (*)[size]: STORED_IN_PLACE, struct column_bytes *: STORED_BYTES
#define HOLDS_BITS(size)     uint32_t *: STORED_UNSIGNED
// NOLINTEND(bugprone-macro-parentheses)
// clang-format on

#endif
