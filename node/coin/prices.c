#include "node/coin/prices.h"
#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/base/text/currency.h"
#include "node/base/text/price_heading.h"
#include "node/coin/chain_names.h"
#include "node/coin/test_networks.h"

#define COUNT(array)  (sizeof(array) / sizeof((array)[0]))
#define JOINERS       " -_/\u00a0" // between the words of a name or of a pair
#define TITLES_MAX    20           // lines above a heading
#define WORD_SIZE_MAX 32

// Much traded or mined coins that no pool pays.
static const char *const other_coins[] = {
    "Ethereum", "ETH", "Monero", "XMR", "Zcash",      "ZEC", "Kaspa",        "Solana", "Cardano",
    "XRP",      "BNB", "eCash",  "XEC", "Bitcoin SV", "BSV", "Bitcoin Gold", "BTG"};
// These are also ordinary words, and count only before a currency.
static const char *const other_tickers[] = {"ADA", "DASH", "DOT", "ETC", "KAS", "SOL", "TRX"};
// Exchanges quote prices in these coins, but they do not count as currencies for taxes.
static const char *const stablecoins[] = {"USDT", "USDC", "BUSD"};
// These firms, and sites such as bitcoin.de, publish the prices of other coins, too.
static const char *const firms[] = {"Bitcoin Suisse", "BTC Direct", "BTC Echo", "BTC Markets",
                                    "BtcTurk"};
static const char *const domains[] = {".com", ".de", ".org"};

struct coin_name {
    const char *word, *label;
    bool is_wanted, needs_currency;
};

struct coin_names {
    struct coin_name
        items[(size_t)4 * COINS_RECORDED_MAX + COUNT(other_coins) + COUNT(other_tickers)];
    size_t count;
};

// What the words of a text name.
struct mentions {
    bool has_wanted;   // other than as the second coin of a pair
    const char *other; // the first other coin
    const char *currencies[2];
};

// True for two networks of one coin, such as litecoin-regtest and litecoin.
static bool is_of_one_family(const struct chain_params *a, const struct chain_params *b)
{
    const size_t size = strcspn(a->name, "-");
    return size == strcspn(b->name, "-") && strncmp(a->name, b->name, size) == 0 &&
           chain_params_is_aux(a) == chain_params_is_aux(b);
}

// True if `chain` uses the prices of the main network `real`. A local test network uses those of
// the chain in its name, or else those of any chain that is mined in the same way.
static bool stands_for(const struct chain_params *chain, const struct chain_params *real)
{
    for (unsigned number = 0; number < COINS_RECORDED_MAX; number++) {
        const struct chain_params *each = chain_params_by_record_number(number);
        if (each != nullptr && each->coin != nullptr && is_of_one_family(chain, each))
            return each == real;
    }
    return chain->pow == real->pow && chain_params_is_aux(chain) == chain_params_is_aux(real);
}

static void add_name(struct coin_names *names, const char *word, const char *label, bool is_wanted)
{
    names->items[names->count++] = (struct coin_name){word, label, is_wanted, false};
}

static void list_names(const struct coin_prices_input *input, struct coin_names *names)
{
    const struct chain_params *wanted = input->chains[input->coin];
    for (unsigned i = 0; i < COINS_RECORDED_MAX; i++) {
        const struct chain_params *real = chain_params_by_record_number(i),
                                  *paid = input->chains[i];
        if (real != nullptr && real->coin != nullptr) {
            add_name(names, real->title, real->coin, stands_for(wanted, real));
            add_name(names, real->coin, real->coin, stands_for(wanted, real));
        }
        if (real != nullptr && real->coin_alias != nullptr)
            add_name(names, real->coin_alias, real->coin, stands_for(wanted, real));
        if (paid != nullptr && paid->coin == nullptr)
            add_name(names, paid->name, paid->name, is_of_one_family(wanted, paid));
    }
    for (size_t i = 0; i < COUNT(other_coins); i++)
        add_name(names, other_coins[i], other_coins[i], false);
    for (size_t i = 0; i < COUNT(other_tickers); i++)
        names->items[names->count++] =
            (struct coin_name){other_tickers[i], other_tickers[i], .needs_currency = true};
}

// The limit keeps the time linear where names follow each other without a joiner.
static struct text_span word_at(const char *text)
{
    struct text_span word = {text, 0};
    while (word.size < WORD_SIZE_MAX && isalpha((unsigned char)text[word.size]))
        word.size++;
    return word;
}

static const char *skip_joiners(const char *text)
{
    return text + strspn(text, JOINERS);
}

// The text behind a name at its beginning, or nullptr. Letter case and joiners do not matter.
static const char *skip_name(const char *text, const char *name)
{
    for (; *name != '\0'; name++) {
        if (*name == ' ' || *name == '-')
            text = skip_joiners(text);
        else if (tolower((unsigned char)*text++) != tolower((unsigned char)*name))
            return nullptr;
    }
    return text;
}

static bool begins_with_word(const char *text, const char *const *words, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        const char *end = skip_name(text, words[i]);
        if (end != nullptr && !isalpha((unsigned char)*end))
            return true;
    }
    return false;
}

// A name ends with its word, or before the second half of a pair: BTCUSD, LTCBTC, BitcoinPrices.
static bool is_end_of(const struct coin_names *names, const struct coin_name *name, const char *end)
{
    const char *next = skip_joiners(end);
    if (currency_of_word(word_at(next)) != nullptr ||
        begins_with_word(next, stablecoins, COUNT(stablecoins)))
        return true;
    if (name->needs_currency)
        return false;
    if (!isalpha((unsigned char)end[0]) ||
        (isupper((unsigned char)end[0]) && islower((unsigned char)end[1])))
        return true;
    for (size_t i = 0; i < names->count; i++) {
        if (begins_with_word(end, &names->items[i].word, 1))
            return true;
    }
    return false;
}

// Takes the longest name, so that "Bitcoin Cash" does not mention Bitcoin. nullptr if there is
// none.
static const struct coin_name *take_coin(const struct coin_names *names, const char **text)
{
    const struct coin_name *longest = nullptr;
    const char *begin = *text;
    for (size_t i = 0; i < names->count; i++) {
        const char *end = skip_name(begin, names->items[i].word);
        if (end != nullptr && end > *text && is_end_of(names, &names->items[i], end)) {
            longest = &names->items[i];
            *text = end;
        }
    }
    return longest;
}

// Moves *text behind its first word or character, and keeps the first two different currencies.
static void take_currency(struct mentions *found, const char **text)
{
    const struct text_span word = word_at(*text);
    const char *code = currency_of_word(word);
    uint32_t character;
    if (code == nullptr)
        code = currency_of_sign(*text);
    if (found->currencies[0] == nullptr)
        found->currencies[0] = code;
    else if (code != nullptr && strcmp(code, found->currencies[0]) != 0)
        found->currencies[1] = code;
    const size_t size = word.size > 0 ? word.size : utf8_read(*text, UTF8_SIZE_MAX, &character);
    *text += size > 0 ? size : 1;
}

static void find_mentions(const struct coin_names *names, const char *text, struct mentions *found)
{
    const char *second = nullptr; // where the second half of a pair would begin
    while (*text != '\0') {
        const char *begin = text;
        const struct coin_name *name =
            isalpha((unsigned char)*text) ? take_coin(names, &text) : nullptr;
        if (name == nullptr) {
            take_currency(found, &text);
            continue;
        }
        if (begins_with_word(begin, firms, COUNT(firms)) ||
            begins_with_word(text, domains, COUNT(domains)))
            continue;
        found->has_wanted |= name->is_wanted && begin != second;
        if (!name->is_wanted && found->other == nullptr)
            found->other = name->label;
        second = skip_joiners(text);
    }
}

static char *copy_of(struct text_span span)
{
    return memcpy(memory_new(span.size + 1, 1), span.at, span.size);
}

// Any column can show that the table is about another coin, except an additional price column,
// which may be quoted in another coin (price_btc). Only the chosen price tells the currency:
// volumes are often in dollars.
static void find_in_heading(const struct coin_names *names, const char *line,
                            const struct price_heading *heading, struct mentions *found)
{
    for (size_t i = 0; i < heading->count; i++) {
        const struct text_span cell = price_heading_take_cell(heading, &line);
        if (i != heading->price && price_heading_names_price(cell))
            continue;
        char *text = copy_of(cell);
        struct mentions all = *found;
        find_mentions(names, text, &all);
        free(text);
        found->other = all.other;
        if (i == heading->price)
            *found = all;
    }
}

static void find_in_table(const struct coin_names *names, const char *text, struct mentions *found)
{
    struct text_span remainder = text_span_of(text);
    for (size_t i = 0; i <= TITLES_MAX && remainder.size > 0; i++) {
        char *line = copy_of(plain_text_line(&remainder));
        struct price_heading heading;
        if (price_heading_read(line, &heading))
            find_in_heading(names, line, &heading, found);
        else
            find_mentions(names, line, found);
        free(line);
    }
    find_mentions(names, remainder.at, found);
}

bool coin_prices_read(struct prices *prices, const struct coin_prices_input *input,
                      struct error *error)
{
    const char *label = chain_label(input->chains[input->coin]);
    struct coin_names names = {.count = 0};
    struct mentions found = {.other = nullptr};
    if (!prices_read(prices, input->text, error))
        return false;
    if (!chain_has_price(input->chains[input->coin])) {
        *prices = (struct prices){.items = prices->items, .count = prices->count, .is_void = true};
        return true;
    }
    list_names(input, &names);
    find_in_table(&names, input->text, &found);
    if (found.other != nullptr)
        return error_set(error,
                         "the prices for %s mention %s: give each coin its own prices, in a "
                         "currency such as USD, or delete the column or remark with that name",
                         label, found.other);
    found.has_wanted = false;
    find_mentions(&names, input->file_name, &found);
    if (found.other != nullptr && !found.has_wanted)
        return error_set(error,
                         "the prices for %s mention %s in the name of their file: give each coin "
                         "its own prices, or correct the name",
                         label, found.other);
    prices->currency = found.currencies[0];
    prices->other_currency = found.currencies[1];
    return true;
}
