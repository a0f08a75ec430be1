#include "node/base/text/price_heading.h"
#include <string.h>
#include "node/base/text/currency.h"
#include "node/base/text/typed_price.h"

#define NAME_SIZE   48
#define COLUMNS_MAX 200
#define SEPARATORS  "\t;,|"

// Column names in lower case, without accents or punctuation, the preferred ones first. A currency
// may follow a name, and a star matches any ending. The exports have these headings:
//   CoinGecko      snapped_at,price,... or event_date,close_price_usd,...
//   CoinMarketCap  timeOpen;timeClose;...;open;high;low;close;... or timestamp;price;volume
//   Yahoo          Date,Open,High,Low,Close,Adj Close,Volume, or Price,Close,... from yfinance
// clang-format off
static const char *const date_names[] = {
    "timeopen", "snappedat", "eventdate", "date*", "datum*", "day", "time*", "opentime", "fecha",
    "data", "dato", "tarih", "дата", "日付*", "日期", "날짜", "tag", "zeitstempel*", "zeitpunkt*",
    "zeit", nullptr};
static const char *const price_names[] = {
    // The closing or last price
    "close*", "closing*", "priceclose", "adjclose*", "schluss*", "zuletzt", "letzter", "cloture",
    "coursdecloture", "prixdecloture", "fermeture", "dernier", "cierre", "preciodecierre", "ultimo",
    "chiusura", "prezzodichiusura", "fechamento", "precodefechamento", "slotkoers",
    "laatste", "zamkniecie", "zamknięcie", "ostatnio", "закрытие", "ценазакрытия", "終値", "收盘",
    "收盘价", "종가",
    // Any price. The Dutch "slot" is a closing price, but also an English word.
    "price", "price*", "kurs*", "preis*", "slot", "cours", "prix", "precio", "prezzo", "preco",
    "koers", "prijs", "cena", "pris", "fiyat", "цена", "курс", "価格", "价格", "가격", nullptr};
static const char *const figure_names[] = {
    "marketcap*", "volume*", "totalvolume*", "marktkap*", "capitali*", "umsatz*", "handelsvolum*",
    "wolumen*", "объем*", "объём*", "出来高", "交易量", "거래량", nullptr};
// clang-format on
// These names begin like those of prices, but must not be chosen as the price column.
static const char *const other_names[] = {
    "closetime*", "closedate*", "priceopen",   "pricehigh", "pricelow",     "pricechange*",
    "pricedate*", "kursander*", "preisander*", "kursdatum", "schlusszeit*", nullptr};

// Removes the next cell from *remainder, which becomes nullptr after the last one.
static struct text_span take_cell(const char **remainder, char separator)
{
    const char *begin = *remainder, *at = begin;
    for (bool is_quoted = false; *at != '\0' && (is_quoted || *at != separator); at++)
        is_quoted = is_quoted != (*at == '"');
    *remainder = *at == '\0' ? nullptr : at + 1;
    return plain_text_trim_item((struct text_span){begin, (size_t)(at - begin)});
}

struct text_span price_heading_take_cell(const struct price_heading *heading,
                                         const char **remainder)
{
    return take_cell(remainder, heading->separator);
}

struct text_span price_heading_cell(const struct price_heading *heading, const char *line,
                                    size_t index)
{
    for (; index > 0 && line != nullptr; index--)
        take_cell(&line, heading->separator);
    return line == nullptr ? text_span_of("") : take_cell(&line, heading->separator);
}

size_t price_heading_count(const struct price_heading *heading, const char *line, size_t *filled)
{
    size_t count = 0;
    for (*filled = 0; line != nullptr; count++) {
        if (take_cell(&line, heading->separator).size > 0)
            *filled = count + 1;
    }
    return count;
}

// The small letter without its accent; 0 for a character that is no letter.
static uint32_t fold_letter(uint32_t code)
{
    static const char latin_1[] = "aaaaaaaceeeeiiiidnoooooxouuuuyts"; // from U+00C0, and U+00E0
    // Extended Latin, Cyrillic, and the scripts of East Asia
    static const struct utf8_range others[] = {{0x100, 0x17f}, {0x430, 0x45f}, {0x3040, 0xd7a3}};
    if ((code | 0x20) >= 'a' && (code | 0x20) <= 'z')
        return code | 0x20;
    if (code >= 0xc0 && code <= 0xff)
        return (uint32_t)latin_1[code & 0x1f];
    if (code >= 0x410 && code <= 0x42f) // Cyrillic capitals
        return code + 0x20;
    return utf8_is_in(others, sizeof(others) / sizeof(others[0]), code) ? code : 0;
}

static void fold_name(struct text_span cell, char name[NAME_SIZE])
{
    size_t size = 0;
    for (size_t i = 0, step; i < cell.size && size + UTF8_SIZE_MAX < NAME_SIZE; i += step) {
        uint32_t code;
        step = utf8_read(cell.at + i, cell.size - i, &code); // prices_read has checked the text
        code = fold_letter(code);
        if (code != 0)
            size += utf8_write(code, name + size);
    }
    name[size] = '\0';
}

static size_t find_folded(const char *name, const char *const *names)
{
    size_t with_currency = SIZE_MAX;
    for (size_t i = 0; names[i] != nullptr; i++) {
        size_t size = strcspn(names[i], "*");
        if (strncmp(name, names[i], size) != 0)
            continue;
        if (names[i][size] == '*' || name[size] == '\0')
            return i;
        if (currency_of_word(text_span_of(name + size)) != nullptr)
            with_currency = i;
    }
    return with_currency;
}

// Returns the index of the cell's name in `names`, or SIZE_MAX. In a bilingual heading, the Latin
// name may follow a name in another alphabet.
static size_t find_name(struct text_span cell, const char *const *names)
{
    char name[NAME_SIZE] = "";
    fold_name(cell, name);
    const size_t place = find_folded(name, names);
    const char *latin = name + strcspn(name, "abcdefghijklmnopqrstuvwxyz");
    return place != SIZE_MAX || latin == name ? place : find_folded(latin, names);
}

bool price_heading_names_price(struct text_span cell)
{
    return find_name(cell, price_names) != SIZE_MAX;
}

static bool read_with(const char *line, char separator, struct price_heading *heading)
{
    size_t best_date = SIZE_MAX, best_price = SIZE_MAX;
    *heading = (struct price_heading){.separator = separator};
    for (size_t i = 0; line != nullptr && i < COLUMNS_MAX; i++) {
        struct text_span cell = take_cell(&line, separator);
        size_t date = find_name(cell, date_names);
        size_t price =
            find_name(cell, other_names) == SIZE_MAX ? find_name(cell, price_names) : SIZE_MAX;
        if (cell.size > 0)
            heading->count = i + 1;
        if (date < best_date) {
            best_date = date;
            heading->date = i;
        }
        if (price <= best_price && price != SIZE_MAX) {
            heading->has_two_prices = price == best_price;
            best_price = price;
            heading->price = i;
        }
    }
    heading->is_time_open = best_date == 0;
    return best_price != SIZE_MAX && heading->price != heading->date;
}

bool price_heading_read(const char *line, struct price_heading *heading)
{
    for (const char *separator = SEPARATORS; *separator != '\0'; separator++) {
        struct price_heading read;
        if (read_with(line, *separator, &read)) {
            *heading = read;
            return true;
        }
    }
    return false;
}

bool price_heading_is_above(const char *line, const char *row, size_t *numbers)
{
    for (const char *separator = SEPARATORS; *separator != '\0'; separator++) {
        const struct price_heading heading = {.separator = *separator};
        char digits[TYPED_NUMBER_SIZE];
        size_t names, cells;
        price_heading_count(&heading, line, &names);
        price_heading_count(&heading, row, &cells);
        if (cells <= 2 || cells > names)
            continue;
        take_cell(&row, *separator);
        for (*numbers = 0; row != nullptr;)
            *numbers +=
                typed_price_read(take_cell(&row, *separator), digits) != TYPED_NUMBER_INVALID;
        return true;
    }
    return false;
}

bool price_heading_has_other_figures(const char *line)
{
    const char separator = line[strcspn(line, SEPARATORS)];
    return find_name(take_cell(&line, separator), date_names) != SIZE_MAX && line != nullptr &&
           find_name(take_cell(&line, separator), figure_names) != SIZE_MAX;
}
