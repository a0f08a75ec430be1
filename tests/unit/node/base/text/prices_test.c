// Prices as owners type them, and as web sites and spreadsheets export them.
#include "node/base/text/prices.h"
#include <string.h>
#include "node/base/text/calendar.h"
#include "tests/support/unit.h"

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))
#define HOUR_S       3600
#define DAY_S        86400

static struct prices read_valid(const char *text)
{
    struct prices prices;
    struct error error;
    if (!prices_read(&prices, text, &error))
        fail_msg("%s: %s", text, error.text);
    return prices;
}

// hour: of that date in UTC.
static const char *price_in(const struct prices *prices, int32_t offset_s, const char *date,
                            int64_t hour)
{
    int64_t first, end, age_days;
    struct zone zone;
    zone_init_fixed(&zone, offset_s);
    assert_true(calendar_read_days(date, &first, &end));
    return prices_at(prices, &zone, first * DAY_S + hour * HOUR_S, &age_days);
}

static const char *price_of(const struct prices *prices, const char *date)
{
    return price_in(prices, 0, date, 0);
}

UNIT_TEST(price_applies_from_its_day_until_the_next)
{
    static const char *const tables[] = {
        "2026-01-01 61000 2026-02 58000.50",
        "Date,Price\r\n2026-02-01,58000.50\r\n2026-01-01,61000\r\n",
        "2026-01;61000\n2026-02;58000,50",
        "2026-01,61000\r2026-02,58000,50",
        "2026-01,61000, 2026-02,58000.50,",
        "\"2026-01-01\";\"61000\"\n\"2026-02-01\";\"58000,50\"\n",
        "2026-01=61000;2026-02=58000.50",
        "2026-01\u00a061000\u00a0\r\n2026-02\u00a058000.50",
        "2026-01\n61000\n2026-02\n58000.50\n",
        "Bitcoin, price, EUR\n2026-01 61000 EUR 2026-02 58000.50 EUR\n",
        "2026 61000 from the exchange\n2026-02 58000.50",
        "Jan 2026 $61,000\nFeb 1, 2026 $58,000.50",
        "Datum;Kurs\n1.1.2026;61.000 \u20ac\n01.02.2026;58.000,50 \u20ac\n;\n",
        "2026/1/1\t61\u202f000\n20260201\t58'000.50",
        "Price,Date\n61000,1-Jan-26\n\"58,000.50\",1 February 2026\n",
    };
    for (size_t i = 0; i < COUNT(tables); i++) {
        struct prices prices = read_valid(tables[i]);
        assert_int_equal(prices.count, 2);
        assert_string_equal(price_of(&prices, "2025-12-31"), "");
        assert_string_equal(price_of(&prices, "2026-01-01"), "61000");
        assert_string_equal(price_of(&prices, "2026-01-31"), "61000");
        assert_string_equal(price_of(&prices, "2026-02-01"), "58000.50");
        assert_string_equal(price_of(&prices, "2030-01-01"), "58000.50");
        prices_clear(&prices);
    }
}

UNIT_TEST(exports_give_the_price_of_each_day)
{
    static const char *const tables[] = {
        "snapped_at,price,market_cap,total_volume\n"
        "2026-12-25 00:00:00 UTC,85.125,6400000000.5,310000000.25\n"
        "2026-12-26 00:00:00 UTC,90.5,,0.0\n",
        "event_date,close_price_usd,market_cap_usd,volume_usd\r\n"
        "2026-12-25 00:00:00 UTC,85.125,1,2\r\n2026-12-26 00:00:00 UTC,90.5,-1,2\r\n"
        "2026-12-27 00:00:00 UTC,\"\",1,2\r\n",
        "\ufefftimeOpen;timeClose;name;open;high;low;close;volume;timestamp\n"
        "\"2026-12-26T00:00:00.000Z\";\"2026-12-26T23:59:59.999Z\";\"2\";1;2;3;90.5;4;\"x\"\n"
        "\"2026-12-25T00:00:00.000Z\";\"2026-12-25T23:59:59.999Z\";\"2\";1;2;3;85.125;4;\"x\"\n",
        "timeOpen;timeClose;priceOpen;priceHigh;priceLow;priceClose;volume\n"
        "1798243200000;1798329599999;1;2;3;90,5;4\n1798156800000;1798243199999;1;2;3;85,125;4\n",
        "Date,Open*,High,Low,Close**,Volume\n\"Dec 26, 2026\",$1,$2,$3,$90.5 ,\"$1,234,567\"\n"
        "\"Dec 25, 2026\",$1,$2,$3,$85.125 ,\"$1,234,567\"\n",
        "Date,Open,High,Low,Close,Adj Close,Volume\n2026-12-24,null,null,null,null,null,null\n"
        "2026-12-25,1,2,3,85.125,4,5\n2026-12-26,1,2,3,90.5,4,5",
        "Price,Close,High,Low,Open,Volume\nTicker,LTC-USD,LTC-USD,LTC-USD,LTC-USD,LTC-USD\n"
        "Date,,,,,\n2026-12-25 00:00:00+00:00,85.125,1,2,3,4\n2026-12-26,90.5,1,2,3,4\n",
        "Date\tOpen\tClose Close price adjusted for splits.\tAdj Close\tVolume\n"
        "Dec 26, 2026\t1\t90.5\t2\t1,234\nDec 25, 2026\t1\t85.125\t2\t-\n",
        "Date,Price,Open,Vol.\n12/26/2026 11:59 PM,90.5,1,2K\n12/25/2026,85.125,1,2K\n",
        "Date,Price\n26/12/2026,90.5\n25/12/2026,85.125\n",
        "2026-12-25,85.125\nDec 26 2026,90.5\n",
        "Datum;Eröffnungskurs;Zuletzt;Kursänderung\n26.12.2026;1;90,5;2\n25.12.2026;1;85,125;2\n",
        "Ouv.;Date;CLÔTURE (EUR)\n1;26/12/2026;90,5\n1;25/12/2026;85,125\n",
        "Apertura;Fecha;Último\n1;26.12.2026;90,5\n1;25.12.2026;85,125\n",
        "Data,Abertura,Fechamento\n2026-12-26,1,90.5\n2026-12-25,1,85.125\n",
        "Дата;Откр.;Цена\n26.12.2026;1;90,5\n25.12.2026;1;85,125\n",
        "日付,始値,終値\n2026年12月26日,1,90.5\n2026年12月25日,1,85.125\n",
        "Date,Slot,Price\n2026-12-26,1,90.5\n2026-12-25,1,85.125\n",
        "Timestamp,Price,Data\n2026-12-26,90.5,final\n2026-12-25,85.125,final\n",
        "Tag;Zeit;Kurs\n26.12.2026;18:00;90,5\n25.12.2026;18:00;85,125\n",
        "Stand;Kurs;Zeitzone\n26.12.2026;90,5;MEZ\n25.12.2026;85,125;MEZ\n",
        "日期 Date,开盘 Open,收盘 Close\n2026-12-26,1,90.5\n2026-12-25,1,85.125\n",
        "Päivä;Hinta;Lähde\n26.12.2026;90,5;pörssi\n25.12.2026;85,125;pörssi\n",
    };
    for (size_t i = 0; i < COUNT(tables); i++) {
        struct prices prices = read_valid(tables[i]);
        assert_int_equal(prices.count, 2);
        assert_int_equal(prices.unused[PRICES_TEXT].count, 0);
        assert_string_equal(price_in(&prices, 0, "2026-12-24", 23), "");
        assert_string_equal(price_of(&prices, "2026-12-25"), "85.125");
        assert_string_equal(price_in(&prices, 0, "2026-12-25", 23), "85.125");
        assert_string_equal(price_of(&prices, "2026-12-26"), "90.5");
        prices_clear(&prices);
    }
}

UNIT_TEST(table_that_is_not_utf8_is_refused_at_its_line)
{
    static const char *const cases[][2] = {
        {"Apertura;Fecha;\xdaltimo\n1;26.12.2026;90,5\n", "line 1 "},
        {"Datum;Kurs\r\n25.12.2026;85\r\n26.12.2026;90 \x80\r\n", "line 3 "},
    };
    for (size_t i = 0; i < COUNT(cases); i++) {
        struct prices prices;
        struct error error;
        assert_false(prices_read(&prices, cases[i][0], &error));
        assert_int_equal(error.code, ERROR_NOT_UTF8);
        assert_non_null(strstr(error.text, cases[i][1]));
        prices_clear(&prices);
    }
}

UNIT_TEST(one_price_keeps_its_digits)
{
    static const char *const cases[][2] = {
        {"0.081", "0.081"},        {"2026", "2026"},         {"90,50,\n", "90.50"},
        {"61.000,50", "61000.50"}, {"1,234,567", "1234567"}, {"US$ 90", "90"},
        {"9.35e-05", "0.0000935"}, {"1.5E+3", "1500"},       {"1234,567", "1234.567"},
    };
    for (size_t i = 0; i < COUNT(cases); i++) {
        struct prices prices = read_valid(cases[i][0]);
        assert_string_equal(price_of(&prices, "1970"), cases[i][1]);
        prices_clear(&prices);
    }
}

UNIT_TEST(date_is_in_the_zone_of_the_table_or_else_of_the_user)
{
    struct prices plain = read_valid("2026-12-25 1 2026-12-26 2");
    struct prices utc = read_valid("2026-12-25 00:00:00 UTC,1\n2026-12-26 00:00:00 UTC,2");
    struct prices hours = read_valid("2026-12-25 09:00-05:00;1\n2026-12-25 10:00-05:00;2");
    assert_string_equal(price_in(&plain, 13 * HOUR_S, "2026-12-25", 20), "2");
    assert_string_equal(price_in(&utc, 13 * HOUR_S, "2026-12-25", 20), "1");
    assert_string_equal(price_in(&hours, 0, "2026-12-25", 4), "");
    assert_string_equal(price_in(&hours, 0, "2026-12-25", 5), "1");
    assert_string_equal(price_in(&hours, 0, "2026-12-25", 15), "2");
    prices_clear(&plain);
    prices_clear(&utc);
    prices_clear(&hours);
}

UNIT_TEST(each_line_without_a_price_is_counted)
{
    struct prices prices = read_valid("Litecoin\nDate,Close,Volume\n2026-12-24,null,null\n"
                                      "2026-12-25,80,1\n2026-12-25,81,1\n2026-12-25,81,1\n"
                                      "Date,Volume,Close\n2026-12-26,1,82\nSource: my exchange\n"
                                      "2026-12-27,1,0\n");
    static const size_t lines[] = {
        [PRICES_EMPTY] = 3, [PRICES_ZERO] = 10, [PRICES_REPLACED] = 4, [PRICES_TEXT] = 9};
    for (size_t i = 0; i < PRICES_UNUSED_COUNT; i++) {
        assert_int_equal(prices.unused[i].count, 1);
        assert_int_equal(prices.unused[i].first_line, lines[i]);
    }
    assert_string_equal(price_of(&prices, "2026-12-25"), "81");
    assert_string_equal(price_of(&prices, "2026-12-26"), "82");
    prices_clear(&prices);
}

UNIT_TEST(unclear_prices_are_refused_with_line_value_and_cause)
{
    static const char *const cases[][2] = {
        {"61.000", "\"61.000\" is ambiguous: write 61000 for"},
        {"61,000", "\"61,000\""},
        {"2026-01 0.01\n2026-02 61.000", "line 2: \"61.000\""},
        {"2026-01-01 6'10'00", "6'10'00"},
        {"2026-01-01", "price"},
        {"2026-01-01 -5", "\"-5\" is not a price"},
        {"01/02/2026 61000", "\"01/02/2026\" could begin with the day or with the month"},
        {"13/01/2026 1\n01/13/2026 2", "line 2: \"01/13/2026\" is not a date"},
        {"2026-02-30 61000", "\"2026-02-30\""},
        {"2026-12-25 80\nDez 26 2026 90", "line 2: \"Dez 26 2026 90\" is not a date"},
        {"Date,Close,Volume\n2026-12-25,80,1\nDez 26 2026,90,1", "line 3: \"Dez 26 2026\""},
        {"2026-12-26,90,1234567", "heading that names the columns"},
        {"Date,Price\n2026-12-26,90,1234567", "heading that names the columns"},
        {"Date;Open;High\n2026-12-26;90;91", "line 1: \"Date;Open;High\" has no known name"},
        {"Päivä,Avaus,Päätös\n2026-12-26,89,90", "has no known name"},
        {"Pari;Päivä;Päätös\nLTC;2026-12-26;90", "has no known name"},
        {"Datum;Marktkapitalisierung\n26.12.2026;7000000000", "no column of prices"},
        {"Date,Close,Volume\n2026-12-26,61,234.50,7", "columns of the heading"},
        {"Date,Open,Close\n2026-12-26,90", "columns of the heading"},
        {"Date,Open,Close,Volume\n2026-12-26,90,500000", "columns of the heading"},
        {"Date,Open,Close,Volume\n2026-12-25,89,90,500000\n2026-12-26,90,9", "line 3"},
        {"DateTime,Market cap\n2026-12-26,7000000000", "no column of prices"},
        {"snapped_at,total_volume\n2026-12-26,500000", "no column of prices"},
        {"2026-12-26 61 k", "\"61 k\" is not a price"},
        {"2026-12-26 1,2 Mio. EUR", "is not a price"},
        {"date,price_usd,price_eur\n2026-12-26,90,80", "several columns of prices"},
        {"Date,Open,Close\n2026-12-26\nSum,1,2\n90", "line 3: \"Sum,1,2\" is not a price"},
        {"90,50 Euro", "\"90,50 Euro\" is not a price"},
        {"-5", "-5"},
        {"", "price"},
        {"Date,Price\n", "price"},
    };
    for (size_t i = 0; i < COUNT(cases); i++) {
        struct prices prices;
        struct error error;
        if (prices_read(&prices, cases[i][0], &error) || strstr(error.text, cases[i][1]) == nullptr)
            fail_msg("%s: %s", cases[i][0], error.text);
        prices_clear(&prices);
    }
}

UNIT_TEST(long_text_is_refused_before_its_end)
{
    struct prices prices;
    struct error error;
    struct buffer text = buffer_init(100000);
    for (size_t i = 0; i < 5000; i++)
        write_text(&text, "a,b,c\n");
    write_u8(&text, 0);
    assert_false(prices_read(&prices, (const char *)text.data, &error));
    assert_non_null(strstr(error.text, "line 1001: \"a,b,c\" is not a date with a price"));
    prices_clear(&prices);
    buffer_clear(&text);
}

UNIT_TEST(zero_in_a_table_is_a_missing_price)
{
    static const char *const tables[] = {
        "date,price\n2026-01-01,61234.50\n2026-01-02,0\n2026-01-03,61480.25\n",
        "date;close;volume\n2026-01-01;61234,50;1\n2026-01-02;0,000;0\n2026-01-03;61480,25;1\n",
        "2026-01-01 61234.50\n2026-01-02 61234.50\n2026-01-02 $0.00\n2026-01-03 61480.25\n"};
    for (size_t i = 0; i < COUNT(tables); i++) {
        struct prices prices = read_valid(tables[i]);
        assert_string_equal(price_of(&prices, "2026-01-02"), "61234.50");
        assert_int_equal(prices.unused[PRICES_ZERO].count, 1);
        assert_int_equal(prices.unused[PRICES_ZERO].first_line, 3);
        prices_clear(&prices);
    }
    struct prices prices = read_valid("0");
    struct error error;
    assert_string_equal(price_of(&prices, "2026-01-02"), "0");
    prices_clear(&prices);
    assert_false(prices_read(&prices, "2026-01-01 0\n2026-01-02 0", &error));
    prices_clear(&prices);
}

UNIT_TEST(price_far_from_the_one_before_it_is_odd)
{
    static const struct {
        const char *prices[7];
        unsigned odd_lines; // a bit for each, from line 1 on
    } cases[] = {
        {{"61000", "6123450", "61300"}, 0b110},
        {{"61000", "61100", "612"}, 0b100},
        {{"612", "61000", "61100"}, 0b010},
        {{"61000", "612"}, 0b10},
        {{"0.07", "0.7", "0.07", "0.0070", "0.07"}, 0b11110},
        {{"90", "91", "9200", "9300", "94", "95"}, 0b010100},
        {{"61234.50", "612", "612", "612", "61234.50", "61234.50"}, 0b010010},
        {{"90", "91", "92", "9300", "9400", "9500"}, 0b001000},
        {{"1", "9.99", "99", "900", "91"}, 0},
        {{"61000", "0", "null", "61300"}, 0},
    };
    for (size_t i = 0; i < COUNT(cases); i++) {
        struct buffer text = BUFFER_ON_STACK(256);
        unsigned odd_lines = 0;
        for (size_t n = 0; cases[i].prices[n] != nullptr; n++)
            write_format(&text, "2026-01-0%zu %s\n", n + 1, cases[i].prices[n]);
        struct prices prices = read_valid((const char *)text.data);
        for (size_t n = 0; n < prices.count; n++)
            odd_lines |= (unsigned)prices.items[n].is_odd << (prices.items[n].line - 1);
        assert_int_equal(odd_lines, cases[i].odd_lines);
        prices_clear(&prices);
    }
}
