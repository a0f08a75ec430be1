// CSV files of payments, their cells and their notes.
#include "node/base/text/payment_csv.h"
#include <stdlib.h>
#include <string.h>
#include "tests/support/unit.h"

#define MARK "\xef\xbb\xbf"

static void assert_written(struct buffer *out, const char *wanted)
{
    write_u8(out, 0);
    assert_string_equal((const char *)out->data, wanted);
    buffer_clear(out);
}

struct name_row {
    const char *name;
};
static const struct column name_columns[] = {
    COLUMN("name", name_row, name, TEXT, nullptr, .csv_head = "worker")};
static const struct schema name_schema = SCHEMA(name_row, name_columns);

UNIT_TEST(text_stays_text_in_a_spreadsheet)
{
    static const char *const cells[][2] = {
        {"rig 1", "rig 1"},
        {"", ""},
        {"=1+1", "'=1+1"},
        {"+49", "'+49"},
        {"-rig", "'-rig"},
        {"@SUM(A1)", "'@SUM(A1)"},
        {"17", "17"},
        {"0", "0"},
        {"007", "'007"},
        {"1-2", "'1-2"},
        {"1e5", "'1e5"},
        {"1234567890123456", "'1234567890123456"},
        {"3rd rack", "3rd rack"},
        {"a,b", "\"a,b\""},
        {"a;b", "\"a;b\""},
        {"say \"hi\"", "\"say \"\"hi\"\"\""},
        {"=HYPERLINK(\"x\",\"y\")", "\"'=HYPERLINK(\"\"x\"\",\"\"y\"\")\""},
        {"Z\xc3\xbcrich", "Z\xc3\xbcrich"},
    };
    for (size_t i = 0; i < sizeof(cells) / sizeof(cells[0]); i++) {
        struct csv csv = {.form = CSV_COMMA};
        struct buffer out = buffer_init(1000);
        struct buffer wanted = buffer_init(1000);
        csv_begin(&csv, &name_schema, &out);
        CSV_ADD(&csv, &(struct name_row){cells[i][0]});
        write_format(&wanted, MARK "worker\r\n%s\r\n", cells[i][1]);
        write_u8(&wanted, 0);
        assert_written(&out, (const char *)wanted.data);
        buffer_clear(&wanted);
    }
}

UNIT_TEST(plain_text_is_neither_a_formula_nor_null_nor_the_end_of_a_file)
{
    static const char *const names[] = {"=1+1", "007", "", "\\.", "a,\"b\"\nc"};
    struct csv csv = {.form = CSV_PLAIN};
    struct buffer out = buffer_init(1000);
    csv_begin(&csv, &name_schema, &out);
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
        CSV_ADD(&csv, &(struct name_row){names[i]});
    assert_written(&out, "name\n'=1+1\n007\n\"\"\n\"\\.\"\n\"a,\"\"b\"\"\nc\"\n");
}

struct portion {
    const char *name, *amount;
    double shares, part;
    unsigned hidden;
};
static const struct column portion_columns[] = {
    COLUMN("name", portion, name, TEXT, nullptr, .null = IF_UNSET, .csv_head = "worker"),
    COLUMN("hidden", portion, hidden, COUNT, nullptr),
    COLUMN("shares", portion, shares, ESTIMATE, nullptr, .unit = UNIT_LARGE, .csv_head = "shares"),
    COLUMN("part", portion, part, ESTIMATE, nullptr, .unit = UNIT_PART, .csv_head = "percent"),
    COLUMN("amount", portion, amount, TEXT, nullptr, .unit = UNIT_AMOUNT, .csv_head = "amount"),
};
static const struct schema portion_schema = SCHEMA(portion, portion_columns);

// Explorers show the last byte of a hash first.
#define ZEROS "00000000000000000000000000000000000000000000000000000000000000"
#define HASH  ZEROS "ab"
#define TXID  ZEROS "cd"

static const struct payment_csv_row row = {.time_s = 1798759800, // 2026-12-31 23:30:00 UTC
                                           .coin = "BTC",
                                           .height = 1,
                                           .hash = {{0xab}},
                                           .amount_sats = 6300000,
                                           .address = "bc1q",
                                           .txid = {{0xcd}}};

static void write_file(struct payment_csv *file, struct buffer *out)
{
    file->labels[COIN_OWN] = "BTC";
    payment_csv_add(file, &row);
    payment_csv_write(file, out);
}

static void assert_file(struct payment_csv *file, const char *wanted)
{
    struct buffer out = buffer_init(4000);
    write_file(file, &out);
    assert_written(&out, wanted);
    payment_csv_clear(file);
}

UNIT_TEST(plain_file_has_utc_and_exact_amounts_and_leaves_notes_to_the_caller)
{
    struct zone zone;
    struct payment_csv file = {.csv.form = CSV_PLAIN, .csv.zone = &zone};
    zone_init_fixed(&zone, 3600);
    payment_csv_add_note(&file, "A gap.");
    payment_csv_add(&file, &(struct payment_csv_row){.coin = "BTC",
                                                     .hash = {{0xef}},
                                                     .address = "bc1q",
                                                     .amount_sats = UINT64_MAX,
                                                     .is_mature = true});
    assert_file(&file, "time,coin,height,hash,amount,address,is_mature,txid\n"
                       "1970-01-01T00:00:00Z,BTC,0," ZEROS "ef,184467440737.09551615,bc1q,true,\n"
                       "2026-12-31T23:30:00Z,BTC,1," HASH ",0.06300000,bc1q,false," TXID "\n");
}

UNIT_TEST(row_and_its_json_give_the_same_line)
{
    static const char text[] =
        "{\"name\":null,\"hidden\":7,\"shares\":1.5e12,\"part\":0.125,\"amount\":\"-1.50\"}";
    const struct portion portion = {nullptr, "-1.50", 1.5e12, 0.125, 7};
    struct json *json = json_parse(text, strlen(text), 20);
    struct csv csv = {.form = CSV_DECIMAL_COMMA};
    struct buffer out = buffer_init(1000);
    csv_begin(&csv, &portion_schema, &out);
    CSV_ADD(&csv, &portion);
    csv_add_json(&csv, json_root(json));
    assert_written(&out, MARK "worker;shares;percent;amount\r\n"
                              ";1500000000000;12,5000;-1,50\r\n"
                              ";1500000000000;12,5000;-1,50\r\n");
    csv.form = CSV_PLAIN;
    out = buffer_init(1000);
    csv_begin(&csv, &portion_schema, &out);
    CSV_ADD(&csv, &portion);
    csv_add_json(&csv, json_root(json));
    assert_written(&out, "name,hidden,shares,part,amount\n"
                         ",7,1.5e+12,0.125,-1.50\n"
                         ",7,1.5e+12,0.125,-1.50\n");
    json_free(json);
}

UNIT_TEST(small_work_keeps_six_digits)
{
    static const double shares[] = {0, 4.656683e-10, 0.25, 1.4, 99.9999999, 2048, 1234567.8};
    struct csv csv = {.form = CSV_DECIMAL_COMMA};
    struct buffer out = buffer_init(1000);
    csv_begin(&csv, &portion_schema, &out);
    for (size_t i = 0; i < sizeof(shares) / sizeof(*shares); i++)
        CSV_ADD(&csv, (&(struct portion){nullptr, "1", shares[i], 0, 0}));
    assert_written(&out, MARK "worker;shares;percent;amount\r\n"
                              ";0;0,0000;1\r\n"
                              ";0,000000000465668;0,0000;1\r\n"
                              ";0,25;0,0000;1\r\n"
                              ";1,4;0,0000;1\r\n"
                              ";100;0,0000;1\r\n"
                              ";2048;0,0000;1\r\n"
                              ";1234568;0,0000;1\r\n");
}

UNIT_TEST(file_has_the_separator_and_decimal_sign_of_the_country)
{
    struct error error;
    struct payment_csv file = {.csv.form = CSV_COMMA};
    assert_file(&file,
                MARK "date (UTC),coin,block,hash,amount,address,txid,mature\r\n"
                     "2026-12-31 23:30:00,BTC,1," HASH ",0.06300000,bc1q," TXID ",false\r\n");
    struct zone zone;
    zone_init_fixed(&zone, 3600);
    file = (struct payment_csv){.csv.form = CSV_SEMICOLON, .csv.zone = &zone};
    assert_file(&file,
                MARK "date (UTC+01:00);coin;block;hash;amount;address;txid;mature\r\n"
                     "2027-01-01 00:30:00;BTC;1;" HASH ";0.06300000;bc1q;" TXID ";false\r\n");
    file = (struct payment_csv){.csv.form = CSV_DECIMAL_COMMA};
    assert_true(prices_read(&file.prices[COIN_OWN], "61000,50", &error));
    assert_file(&file, MARK "date (UTC);coin;block;hash;amount;address;price;value;txid;mature\r\n"
                            "2026-12-31 23:30:00;BTC;1;" HASH
                            ";0,06300000;bc1q;61000,50;3843,03;" TXID ";false\r\n");
}

UNIT_TEST(rows_are_sorted_by_time_then_by_arrival_and_notes_follow_once)
{
    static const struct payment_csv_row rows[] = {
        {.time_s = 2, .coin = "LTC", .height = 7, .hash = {{0xab}}, .address = "L"},
        {.time_s = 2, .coin = "LTC", .height = 8, .hash = {{0xab}}, .address = "L"},
        {.time_s = 2, .coin = "DOGE", .height = 1, .hash = {{0xab}}, .address = "D"},
        {.time_s = 1, .coin = "DOGE", .height = 9, .hash = {{0xab}}, .address = "D"},
    };
    struct payment_csv file = {.csv.form = CSV_COMMA};
    struct buffer out = buffer_init(4000);
    payment_csv_add_note(&file, "A gap.");
    payment_csv_add_note(&file, "An address.");
    payment_csv_add_note(&file, "An address.");
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++)
        payment_csv_add(&file, &rows[i]);
    payment_csv_write(&file, &out);
    assert_written(&out, MARK "date (UTC),coin,block,hash,amount,address,txid,mature\r\n"
                              "1970-01-01 00:00:01,DOGE,9," HASH ",0.00000000,D,,false\r\n"
                              "1970-01-01 00:00:02,LTC,7," HASH ",0.00000000,L,,false\r\n"
                              "1970-01-01 00:00:02,LTC,8," HASH ",0.00000000,L,,false\r\n"
                              "1970-01-01 00:00:02,DOGE,1," HASH ",0.00000000,D,,false\r\n"
                              "Note: A gap.,,,,,,,\r\n"
                              "Note: An address.,,,,,,,\r\n");
    payment_csv_clear(&file);
}

UNIT_TEST(old_prices_and_unused_lines_are_noted)
{
    static const char *const cases[][2] = {
        {"90", nullptr},
        {"2026-12 90", nullptr},
        {"2026-12-31 90", nullptr},
        {"2027 90", "have an empty value (1)"},
        {"2026-12-30 90", "The payment of BTC on 2026-12-31 has a price that is 1 day old"},
        {"2026-11 90", "The payment of BTC on 2026-12-31 has a price that is 31 days old"},
        {"2026-12-29,null\n2026-12-30,\n2026-12-31,90",
         "a date has no price in line 1 and in 1 more."},
        {"2026-12-28 612\n2026-12-29 612\n2026-12-30 61234\n2026-12-31 61234",
         "line 2 (612) and line 3 (61234)"},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct error error;
        struct payment_csv file = {.csv.form = CSV_COMMA};
        struct buffer out = buffer_init(4000);
        assert_true(prices_read(&file.prices[COIN_OWN], cases[i][0], &error));
        write_file(&file, &out);
        write_u8(&out, 0);
        const char *note = strstr((const char *)out.data, "Note: ");
        if (cases[i][1] == nullptr ? note != nullptr
                                   : note == nullptr || strstr(note, cases[i][1]) == nullptr)
            fail_msg("%s: %s", cases[i][0], (const char *)out.data);
        buffer_clear(&out);
        payment_csv_clear(&file);
    }
}

// Two blocks of one second. The first pays equal amounts to two addresses; the second has no txid.
static void assert_import(const char *format, const char *wanted, const char *const notes[3])
{
    struct zone zone;
    struct error error;
    struct payment_csv file = {.csv.zone = &zone, .labels = {"BTC"}};
    struct payment_csv_row rows[] = {row, row, row};
    rows[1].height = 2;
    rows[1].hash = (struct hash256){{0xef}};
    rows[1].txid = (struct hash256){};
    memcpy(rows[2].address, "bc1q12345678", sizeof("bc1q12345678"));
    zone_init_fixed(&zone, 3600);
    payment_csv_set_format(&file, format);
    assert_true(prices_read(&file.prices[COIN_OWN], "2026 500 2027 1000", &error));
    file.prices[COIN_OWN].currency = "EUR";
    payment_csv_add_note(&file, "A gap.");
    for (size_t i = 0; i < 3; i++) {
        rows[i].is_mature = true;
        payment_csv_add(&file, &rows[i]);
    }
    struct buffer out = buffer_init(4000);
    payment_csv_write(&file, &out);
    assert_written(&out, wanted);
    assert_int_equal(file.notes_count, 3);
    for (size_t i = 0; i < 3; i++)
        assert_non_null(strstr(file.notes[i].text, notes[i]));
    payment_csv_clear(&file);
}

UNIT_TEST(koinly_gets_one_row_for_each_transaction_in_utc)
{
    assert_import(
        "koinly",
        "Koinly Date,Amount,Currency,Net Worth Amount,Net Worth Currency,Tag,Description,TxHash\n"
        "2026-12-31 23:30:00,0.12600000,BTC,126.00,EUR,mining,Block 1 to 2 addresses," TXID "\n"
        "2026-12-31 23:30:00,0.06300000,BTC,63.00,EUR,mining,Block 2 to bc1q,\n",
        (const char *[]){"A gap.", "are added up", "no transaction id (1)"});
}

UNIT_TEST(cointracking_gets_an_id_for_each_payment_and_local_times)
{
    assert_import(
        "cointracking",
        "Type,Buy Amount,Buy Currency,Sell Amount,Sell Currency,Fee,Fee Currency,Exchange,"
        "Trade-Group,Comment,Date,Liquidity pool (optional),Tx-ID (optional),"
        "Buy Value in Account Currency (optional),Sell Value in Account Currency (optional)\n"
        "Mining,0.06300000,BTC,,,,,shoal,,Block 1 to bc1q,2027-01-01 00:30:00,," TXID
        "-bc1q,63.00,\n"
        "Mining,0.06300000,BTC,,,,,shoal,,Block 1 to bc1q12345678,2027-01-01 00:30:00,," TXID
        "-12345678,63.00,\n"
        "Mining,0.06300000,BTC,,,,,shoal,,Block 2 to bc1q,2027-01-01 00:30:00,," ZEROS
        "ef-bc1q,63.00,\n",
        (const char *[]){"A gap.", "no transaction id (1)", "account is EUR"});
}

UNIT_TEST(zero_and_odd_price_get_a_note_with_their_line_in_each_format)
{
    static const char *const formats[] = {"comma", "plain", "koinly", "cointracking"};
    for (size_t i = 0; i < sizeof(formats) / sizeof(formats[0]); i++) {
        struct payment_csv file = {.labels = {"BTC"}};
        struct payment_csv_row mature = row;
        struct buffer out = buffer_init(4000);
        struct error error;
        unsigned lines = 0;
        mature.is_mature = true;
        payment_csv_set_format(&file, formats[i]);
        assert_true(prices_read(&file.prices[COIN_OWN],
                                "2026-12-28 1000\n2026-12-29 10\n2026-12-30 1000\n2026-12-31 0",
                                &error));
        file.prices[COIN_OWN].currency = "EUR";
        payment_csv_add(&file, &mature);
        payment_csv_write(&file, &out);
        write_u8(&out, 0);
        assert_non_null(strstr((const char *)out.data, ",63.00"));
        for (size_t n = 0; n < file.notes_count; n++) {
            for (const char *at = file.notes[n].text; (at = strstr(at, "line ")) != nullptr; at++)
                lines |= 1u << (at[5] - '0');
        }
        assert_int_equal(lines, 1u << 1 | 1u << 2 | 1u << 3 | 1u << 4);
        buffer_clear(&out);
        payment_csv_clear(&file);
    }
}
