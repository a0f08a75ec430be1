// The coin and the currency of prices, as exports and their names state them.
#include "node/coin/prices.h"
#include <string.h>
#include "tests/support/unit.h"

#define PAIR(pair) "unix,date,symbol,open,close\n1798243200,2026-12-26 00:00:00," pair ",1,90\n"

struct price_case {
    const char *chain, *file_name, *text;
    const char *result; // a part of the error, or the currency
};

static void assert_cases(const struct price_case *cases, size_t count, bool is_valid)
{
    for (const struct price_case *each = cases; each < cases + count; each++) {
        const struct chain_params *chains[COINS_RECORDED_MAX] = {chain_params_by_name(each->chain)};
        const struct coin_prices_input input = {each->text, each->file_name, chains, COIN_OWN};
        struct prices prices;
        struct error error;
        const bool is_read = coin_prices_read(&prices, &input, &error);
        const char *result = !is_read ? error.text : prices.currency ? prices.currency : "none";
        if (is_read != is_valid || strstr(result, each->result) == nullptr)
            fail_msg("%s, %s: %s", each->file_name, each->text, result);
        prices_clear(&prices);
    }
}

UNIT_TEST(prices_of_another_coin_are_refused_with_its_name)
{
    static const struct price_case cases[] = {
        {"bitcoincash", "Bitstamp_BTCUSD_d.csv", "90", "for BCH mention BTC in the name"},
        {"bitcoincash", "BitcoinPrices.csv", "90", "mention BTC"},
        {"bitcoincash", "bch.csv", PAIR("BTC/USD"), "mention BTC:"},
        {"litecoin", "", "Date,BTC/USD\n2026-12-26,90", "mention BTC"},
        {"litecoin", "dogeusdt-1d.csv", "90", "mention DOGE"},
        {"litecoin", "", PAIR("LTCBTC"), "mention BTC"},
        {"bitcoin", "Binance_LTCBTC_d.csv", "90", "mention LTC"},
        {"bitcoin", "BitcoinCash.csv", "90", "mention BCH"},
        {"bitcoin", "bitcoin-sv.csv", "90", "mention Bitcoin SV"},
        {"bitcoin", "eth-usd-max.csv", "90", "mention ETH"},
        {"bitcoin", "", PAIR("SOL-EUR"), "mention SOL"},
        {"bitcoincash-regtest", "BTCUSD.csv", "90", "mention BTC"},
        {"bitcoin", "", "Date,Close,Volume LTC\n2026-12-26,90,1", "mention LTC"},
        {"bitcoincash", "XBTEUR_1440.csv", "90", "mention BTC"},
        {"litecoin", "", PAIR("XDG/USD"), "mention DOGE"},
        {"litecoin", "", "date,price_btc\n2026-12-26,1", "mention BTC"},
        {"regtest", "LTCUSD.csv", "90", "mention LTC"},
    };
    assert_cases(cases, sizeof(cases) / sizeof(cases[0]), false);
}

UNIT_TEST(prices_of_the_coin_have_the_currency_that_they_name)
{
    static const struct price_case cases[] = {
        {"bitcoin", "Bitstamp_BTCUSD_d.csv", PAIR("BTC/USD"), "USD"},
        {"bitcoin", "", PAIR("BTCUSDT"), "none"},
        {"bitcoin", "", "date,close_price_usd\n2026-12-26,90", "USD"},
        {"bitcoincash", "bitcoin.de.csv", "90 \u20ac", "EUR"},
        {"bitcoin", "ethan try etc.csv", "$90", "none"},
        {"bitcoin", "", "Cota\u00e7\u00e3o\n2026 90", "none"}, // has the byte of the pound
        {"litecoin-regtest", "ltc-chf-max.csv", "90", "CHF"},
        {"bitcoin", "", "90 eur", "EUR"},
        {"bitcoin", "", "Title\nDate,Close,Volume USD\n2026-12-26,90,1", "none"},
        {"bitcoin", "", "Date,Volume (USD),Close (EUR)\n2026-12-26,1,90", "EUR"},
        {"bitcoin", "", "Date,Close,Currency\n2026-12-26,90,CHF", "CHF"},
        {"bitcoincash", "Bitcoin - Cash.csv", "Bitcoin\u00a0Cash\n2026 90", "none"},
        {"bitcoincash", "bitcoin-cash.de.csv", "90", "none"},
        {"litecoin", "BTCMarkets.csv", "Source: Bitcoin Suisse\n2026 90", "none"},
        {"bitcoin", "XBTEUR_1440.csv", "90", "EUR"},
        {"litecoin", "", "date,price_btc,close_usd\n2026-12-26,0.001,90", "USD"},
        {"regtest", "BTCEUR.csv", "90", "EUR"},
    };
    assert_cases(cases, sizeof(cases) / sizeof(cases[0]), true);
}
