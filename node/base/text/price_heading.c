#include "node/base/text/price_heading.h"
#include <string.h>

#define NAME_SIZE   32
#define COLUMNS_MAX 200
#define SEPARATORS  "\t;,|"

// Names in small letters without other signs, the best first. A star stands for any rest, such as a
// currency. The exports have these headings:
//   CoinGecko      snapped_at,price,... or event_date,close_price_usd,...
//   CoinMarketCap  timeOpen;timeClose;...;open;high;low;close;... or timestamp;price;volume
//   Yahoo          Date,Open,High,Low,Close,Adj Close,Volume, or Price,Close,... from yfinance
static const char *const date_names[] = {"timeopen", "snappedat", "eventdate", "date*", "datum",
                                         "day",      "time*",     "opentime",  NULL};
static const char *const price_names[] = {"close*", "closing*", "priceclose", "adjclose*", "price",
                                          "price*", "schluss*", "kurs*",      "preis*",    NULL};
static const char *const other_names[] = {"closetime*", "closedate*",   "priceopen",  "pricehigh",
                                          "pricelow",   "pricechange*", "pricedate*", NULL};
static const char *const figure_names[] = {"marketcap*", "volume*", "totalvolume*", NULL};

// Removes the next cell from *rest, which becomes NULL after the last one.
static struct text_span take_cell(const char **rest, char separator)
{
    const char *begin = *rest, *at = begin;
    for (bool is_quoted = false; *at != '\0' && (is_quoted || *at != separator); at++)
        is_quoted = is_quoted != (*at == '"');
    *rest = *at == '\0' ? NULL : at + 1;
    return plain_text_trim_item((struct text_span){begin, (size_t)(at - begin)});
}

struct text_span price_heading_cell(const struct price_heading *heading, const char *line,
                                    size_t index)
{
    for (; index > 0 && line != NULL; index--)
        take_cell(&line, heading->separator);
    return line == NULL ? text_span_of("") : take_cell(&line, heading->separator);
}

size_t price_heading_count(const struct price_heading *heading, const char *line, size_t *filled)
{
    size_t count = 0;
    for (*filled = 0; line != NULL; count++) {
        if (take_cell(&line, heading->separator).size > 0)
            *filled = count + 1;
    }
    return count;
}

// The place of the cell's name in the list; SIZE_MAX if it has none.
static size_t find_name(struct text_span cell, const char *const *names)
{
    char name[NAME_SIZE] = "";
    for (size_t i = 0, size = 0; i < cell.size && size + 1 < sizeof(name); i++) {
        char letter = (char)(cell.at[i] | 0x20);
        if (letter >= 'a' && letter <= 'z')
            name[size++] = letter;
    }
    for (size_t i = 0; names[i] != NULL; i++) {
        size_t size = strcspn(names[i], "*");
        if (strncmp(name, names[i], size) == 0 && (names[i][size] == '*' || name[size] == '\0'))
            return i;
    }
    return SIZE_MAX;
}

static bool read_with(const char *line, char separator, struct price_heading *heading)
{
    size_t best_date = SIZE_MAX, best_price = SIZE_MAX;
    *heading = (struct price_heading){.separator = separator};
    for (size_t i = 0; line != NULL && i < COLUMNS_MAX; i++) {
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

bool price_heading_has_other_figures(const char *line)
{
    const char separator = line[strcspn(line, SEPARATORS)];
    return find_name(take_cell(&line, separator), date_names) != SIZE_MAX && line != NULL &&
           find_name(take_cell(&line, separator), figure_names) != SIZE_MAX;
}
