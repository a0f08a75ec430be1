#include "node/base/text/prices.h"
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include "node/base/memory.h"
#include "node/base/text/price_heading.h"
#include "node/base/text/typed_date.h"

#define DIGITS     "0123456789"
#define BLANKS     " \t;=\"|"
#define BETWEEN    BLANKS ","
#define DAY_S      86400
#define SHOWN_MAX  40   // bytes of a value in a message
#define FACTOR_MAX 10   // largest plausible ratio of a price to its neighbour
#define TEXTS_MAX  1000 // titles, headings and remarks; a file with more is no table of prices

static const char not_a_price[] = "is not a price: write it as 61000.00";
static const char unknown_unit[] = "is not a price: write it as 61000.00 or 61000.00 EUR";
static const char not_a_date[] = "is not a date: write it as 2026-12-31, before its price";
static const char two_dates[] =
    "could begin with the day or with the month: write dates as 2026-12-31";
static const char many_columns[] =
    "has more than a date and a price: begin the file with a heading "
    "that names the columns, such as date,price,volume";
static const char other_columns[] =
    "does not have the columns of the heading: complete the line, and put quotes around values "
    "with a separator";
static const char no_prices[] = "has no column of prices: export the prices, or name it \"price\"";
static const char unknown_heading[] =
    "has no known name for the column of prices: name that column \"price\", and that of the dates "
    "\"date\"";
static const char only_text[] = "is not a date with a price, like too many lines before it: use a "
                                "CSV file of dates and prices";
static const char only_zeros[] =
    "ends a table without any price, because 0 counts as missing: give a price above 0";
static const char two_prices[] = "has several columns of prices: keep only one";

struct row {
    struct price price;
    int64_t midnight_s; // start of the row's day; since_s if the column is timeOpen
    size_t number;
    struct text_span typed; // the price; size 0 unless it is ambiguous
};

struct reading {
    enum date_order order;
    struct prices prices; // without items
    struct row *rows;
    size_t count, capacity;
    struct price_heading heading; // count 0: none
    const char *text;             // the latest line of text that is no known heading, or nullptr
    size_t text_line, texts_count;
    struct typed_date date;
    bool awaits_price; // of `date`, which stood alone in its line
    size_t line;
    bool has_lines; // more than one
    bool is_table;  // its prices have dates
    struct error error;
    struct error doubt; // about the first ambiguous date
};

static void describe(const struct reading *reading, struct text_span value, const char *problem,
                     struct error *out)
{
    char line[32] = "";
    size_t size = value.size < SHOWN_MAX ? value.size : SHOWN_MAX;
    while (size > 0 && size < value.size && (value.at[size] & 0xc0) == 0x80)
        size--;
    if (reading->has_lines)
        snprintf(line, sizeof(line), "line %zu: ", reading->line);
    error_set(out, "%s\"%.*s\" %s", line, (int)size, value.at, problem);
}

static bool fail(struct reading *reading, struct text_span value, const char *problem)
{
    describe(reading, value, problem, &reading->error);
    return false;
}

static void count_unused(struct reading *reading, enum prices_unused why, size_t line)
{
    size_t *first = &reading->prices.unused[why].first_line;
    if (reading->prices.unused[why].count++ == 0 || line < *first)
        *first = line;
}

// Returns the size of the date; 0 if there is none.
static size_t read_date(struct reading *reading, const char *text)
{
    size_t size = typed_date_read(text, reading->order, &reading->date);
    if (size > 0 && reading->date.is_ambiguous && !error_is_set(&reading->doubt))
        describe(reading, (struct text_span){text, size}, two_dates, &reading->doubt);
    return size;
}

// Adds the price of the date that was read last.
static bool add_row(struct reading *reading, struct text_span typed)
{
    const struct typed_date *date = &reading->date;
    struct row row = {.midnight_s = date->first_day * DAY_S - date->offset_s,
                      .price.end_s = date->end_day * DAY_S - date->offset_s,
                      .price.line = reading->line,
                      .number = reading->count};
    row.price.since_s = row.midnight_s + date->time_s;
    if (reading->heading.is_time_open) {
        row.midnight_s = row.price.since_s;
        row.price.end_s += date->time_s;
    }
    if (typed_price_is_missing(typed)) {
        count_unused(reading, PRICES_EMPTY, reading->line);
        return true;
    }
    enum typed_number result = typed_price_read(typed, row.price.text);
    if (result == TYPED_NUMBER_INVALID)
        return fail(reading, typed, not_a_price);
    // Some tables have 0 where they lack data.
    if (reading->is_table && strtod(row.price.text, nullptr) == 0) {
        count_unused(reading, PRICES_ZERO, reading->line);
        return true;
    }
    if (typed_number_is_unclear(result))
        row.typed = typed;
    reading->prices.is_utc |= date->has_zone;
    MEMORY_APPEND(reading->rows, reading->count, reading->capacity, row);
    return true;
}

static bool is_price(struct text_span text)
{
    char digits[TYPED_NUMBER_SIZE];
    return typed_price_read(text, digits) != TYPED_NUMBER_INVALID;
}

// The price after a date and its separator, which is `gap` bytes long.
static struct text_span find_price(const char *text, size_t gap)
{
    const char *at = text + gap;
    // Only a cell that is set off by more than spaces may contain some: 61 000,50.
    const bool is_set_off = strspn(text, " =,") < gap;
    struct text_span cell = {at, strcspn(at, is_set_off ? "\t;\"|" : BLANKS)};
    if (is_set_off && is_price(cell))
        return cell;
    struct text_span word = {at, typed_price_currency_size(cell)};
    word.size += word.size > 0 ? strspn(at + word.size, " ") : 0;
    word.size += strcspn(at + word.size, BLANKS);
    while (word.size > 0 && at[word.size - 1] == ',')
        word.size--;
    return word;
}

// True if a comma within `price` really begins another column. That is assumed if commas separate
// the cells and the price has no quotes. The exceptions are cents, as in 90,50, and a price below
// 1.
static bool has_column(const char *text, size_t gap, struct text_span price)
{
    const char *comma = memchr(price.at, ',', price.size);
    if (comma == nullptr || memchr(text, ',', gap) == nullptr || text[gap - 1] == '"')
        return false;
    return !is_price(price) || (price.at[0] != '0' && strspn(comma + 1, DIGITS) > 2);
}

// True for a multiplier, as in "61 k". It changes the price, so it cannot be skipped as a remark.
static bool is_factor(struct text_span word)
{
    static const char *const names[] = {"k", "m", "mio", "tsd", "thousand", "million"};
    size_t size = strcspn(word.at, BETWEEN ".");
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        if (strlen(names[i]) == size && strncasecmp(word.at, names[i], size) == 0)
            return true;
    }
    return false;
}

// Reads the price that follows a date, and moves *at behind it and its currency.
static bool take_price(struct reading *reading, const char *line, const char **at)
{
    size_t gap = strspn(*at, BETWEEN);
    struct text_span price = find_price(*at, gap);
    if (has_column(*at, gap, price))
        return fail(reading, text_span_of(line), many_columns);
    *at = price.at + price.size;
    *at += strspn(*at, BETWEEN);
    struct text_span word = {*at, strcspn(*at, BETWEEN)};
    if (is_factor(word))
        return fail(reading, (struct text_span){price.at, (size_t)(*at - price.at) + word.size},
                    not_a_price);
    struct typed_date next;
    if (typed_price_currency_size(word) == word.size &&
        typed_date_read(*at, reading->order, &next) == 0)
        *at += word.size;
    return add_row(reading, price);
}

// A line of dates that are each followed by a price. A remark may end it.
static bool read_pairs(struct reading *reading, const char *line)
{
    const char *at = line;
    if (reading->awaits_price && !take_price(reading, line, &at))
        return false;
    reading->awaits_price = false;
    while (*(at += strspn(at, BETWEEN)) != '\0') {
        size_t size = read_date(reading, at);
        if (size == 0)
            break;
        at += size;
        reading->awaits_price = at[strspn(at, " ")] == '\0';
        if (reading->awaits_price)
            return true;
        if (!take_price(reading, line, &at))
            return false;
    }
    struct text_span word = {at, strcspn(at, BLANKS)};
    if (is_price(word))
        return fail(reading, text_span_of(line), many_columns);
    if (strspn(at, DIGITS) > 0)
        return fail(reading, word, not_a_date);
    if (strpbrk(at, DIGITS) != nullptr)
        count_unused(reading, PRICES_TEXT, reading->line);
    return true;
}

static bool has_digit(struct text_span text)
{
    return strcspn(text.at, DIGITS) < text.size;
}

// Whether a line without a valid date is meant as a price: a number follows other digits.
static bool is_like_row(const char *line)
{
    const char *digit = strpbrk(line, DIGITS);
    const char *end = line + strlen(line);
    while (end > line && strchr(BETWEEN, end[-1]) != nullptr)
        end--;
    const char *last = end;
    while (last > line && strchr(BETWEEN, last[-1]) == nullptr)
        last--;
    return digit != nullptr && digit < last &&
           is_price((struct text_span){last, (size_t)(end - last)});
}

// Reads a line without a valid date: a heading, a title or a remark. If the line looks like a row
// (is_row), it fails and reports `date` as invalid.
static bool read_text(struct reading *reading, const char *line, struct text_span date, bool is_row)
{
    if (is_row)
        return fail(reading, date, not_a_date);
    if (++reading->texts_count > TEXTS_MAX)
        return fail(reading, text_span_of(line), only_text);
    if (price_heading_read(line, &reading->heading))
        return !reading->heading.has_two_prices || fail(reading, text_span_of(line), two_prices);
    if (price_heading_has_other_figures(line))
        return fail(reading, text_span_of(line), no_prices);
    reading->text = line;
    reading->text_line = reading->line;
    if (reading->count > 0 || strpbrk(line, DIGITS) != nullptr)
        count_unused(reading, PRICES_TEXT, reading->line);
    return true;
}

static bool read_cells(struct reading *reading, const char *line)
{
    const struct price_heading *heading = &reading->heading;
    struct text_span date = price_heading_cell(heading, line, heading->date);
    struct text_span price = price_heading_cell(heading, line, heading->price);
    size_t filled, count = price_heading_count(heading, line, &filled);
    if (date.size == 0 || read_date(reading, date.at) != date.size)
        return read_text(reading, line, date,
                         strspn(date.at, DIGITS) > 0 ||
                             ((date.size == 0 || has_digit(date)) && is_price(price)));
    // A row that lacks cells may be shifted or cut off. One that was added by hand has only two.
    if (filled > heading->count || count <= heading->price || (count > 2 && count < heading->count))
        return fail(reading, text_span_of(line), other_columns);
    return add_row(reading, price);
}

static bool read_line(struct reading *reading, const char *line)
{
    const struct price_heading *heading = &reading->heading;
    const char *first = line + strspn(line, BETWEEN);
    struct typed_date date;
    if (*first == '\0')
        return true;
    if (reading->awaits_price)
        return read_pairs(reading, line);
    if ((heading->count > 2 || heading->date > 0) && strchr(line, heading->separator) != nullptr)
        return read_cells(reading, line);
    if (typed_date_read(first, reading->order, &date) > 0)
        return read_pairs(reading, line);
    bool is_numeric = strspn(first, DIGITS) > 0;
    const struct text_span number = {first, strspn(first, DIGITS ".,")};
    if (!reading->has_lines && is_price(number) && strpbrk(first + number.size, DIGITS) == nullptr)
        return fail(reading, text_span_of(first), unknown_unit);
    return read_text(reading, line,
                     (struct text_span){first, strcspn(first, is_numeric ? BETWEEN : "\t;\"")},
                     is_numeric || is_like_row(first));
}

// Reads a line. If the first row fails below a heading with unknown names, the error names the
// heading instead. It also does so if that row has two numbers, because the two columns 89,90 would
// be misread as one price.
static bool read_line_or_blame_heading(struct reading *reading, const char *row)
{
    const char *above =
        reading->count == 0 && reading->heading.count == 0 ? reading->text : nullptr;
    const bool is_read = read_line(reading, row);
    size_t numbers;
    if (above == nullptr || (is_read && reading->count == 0) ||
        !price_heading_is_above(above, row, &numbers) || numbers < (is_read ? 2 : 1))
        return is_read;
    reading->line = reading->text_line;
    return fail(reading, text_span_of(above), unknown_heading);
}

static int compare_rows(const void *a, const void *b)
{
    const struct row *left = a, *right = b;
    if (left->price.since_s != right->price.since_s)
        return left->price.since_s < right->price.since_s ? -1 : 1;
    return left->number < right->number ? -1 : left->number > right->number;
}

static bool is_near(double value, double other)
{
    return value <= other * FACTOR_MAX && other <= value * FACTOR_MAX;
}

// Resolves an ambiguous price such as 85.125, which could also mean 85125. The two readings differ
// by a factor of 1,000, so the price next to it tells which one is meant.
static void settle(struct row *row, const struct row *neighbour)
{
    if (row->typed.size == 0 || neighbour->typed.size > 0)
        return;
    double value = strtod(row->price.text, nullptr), other = strtod(neighbour->price.text, nullptr);
    char *point = strchr(row->price.text, '.');
    if (is_near(1000 * value, other))
        memmove(point, point + 1, strlen(point));
    else if (!is_near(value, other))
        return;
    row->typed.size = 0;
}

static bool settle_all(struct reading *reading)
{
    struct row *rows = reading->rows;
    for (size_t i = 1; i < reading->count; i++)
        settle(&rows[i], &rows[i - 1]);
    for (size_t i = reading->count; i > 1; i--)
        settle(&rows[i - 2], &rows[i - 1]);
    for (size_t i = 0; i < reading->count; i++) {
        reading->line = rows[i].price.line;
        if (rows[i].typed.size == 0)
            continue;
        struct error wrong;
        typed_number_refuse(rows[i].price.text, &wrong);
        return fail(reading, rows[i].typed, wrong.text);
    }
    return true;
}

static void make_items(struct reading *reading)
{
    struct prices *prices = &reading->prices;
    int64_t previous_s = INT64_MIN;
    prices->items = memory_new(reading->count, sizeof(*prices->items));
    for (size_t i = 0; i < reading->count; i++) {
        const struct row *row = &reading->rows[i], *next = row + 1;
        if (i + 1 < reading->count && next->price.since_s == row->price.since_s) {
            if (strcmp(next->price.text, row->price.text) != 0)
                count_unused(reading, PRICES_REPLACED, row->price.line);
            continue;
        }
        struct price *price = &prices->items[prices->count++];
        *price = row->price;
        if (previous_s < row->midnight_s)
            price->since_s = row->midnight_s;
        previous_s = row->price.since_s;
    }
}

// The margin makes exactly ten times a jump, however the two numbers are rounded.
static bool is_jump(const struct price *a, const struct price *b)
{
    const double left = strtod(a->text, nullptr), right = strtod(b->text, nullptr);
    return fmax(left, right) > fmin(left, right) * (FACTOR_MAX - 1e-9);
}

// Marks the later price of each jump. Either may be the wrong one, as wrong prices come in rows.
static void mark_jumps(struct prices *prices)
{
    for (size_t i = 1; i < prices->count; i++)
        prices->items[i].is_odd = is_jump(&prices->items[i - 1], &prices->items[i]);
}

// lines: each ends with a zero.
static bool read_table(struct reading *reading, struct text_span lines)
{
    const char *line = lines.at;
    struct text_span last = text_span_of("");
    size_t last_line = 1;
    reading->is_table = true;
    for (; line < lines.at + lines.size; line += strlen(line) + 1) {
        reading->line++;
        if (!read_line_or_blame_heading(reading, line))
            return false;
        if (line[0] != '\0') {
            last = text_span_of(line);
            last_line = reading->line;
        }
    }
    reading->line = last_line;
    if (reading->count == 0 && reading->prices.unused[PRICES_ZERO].count > 0)
        return fail(reading, last, only_zeros);
    if (reading->count == 0 || reading->awaits_price)
        return fail(reading, last,
                    "is not a price, or a date with a price: write 2026-12-31 90.50");
    qsort(reading->rows, reading->count, sizeof(reading->rows[0]), compare_rows);
    return settle_all(reading);
}

// Copies valid UTF-8, ending each line with a zero byte. Unicode spaces and apostrophes become
// ASCII, and invisible characters are dropped. The caller frees the copy.
static char *copy_lines(const char *text, size_t *size)
{
    struct text_span remainder = plain_text_trim(text_span_of(text));
    // Empty lines at the beginning count for the numbers in messages.
    remainder = (struct text_span){text, remainder.size + (size_t)(remainder.at - text)};
    char *lines = memory_new(remainder.size + 2, 1);
    for (*size = 0; remainder.size > 0; (*size)++) {
        struct text_span line = plain_text_line(&remainder);
        for (size_t i = 0, step; i < line.size; i += step) {
            uint32_t code;
            step = utf8_read(line.at + i, line.size - i, &code);
            if (code >= ' ' && code <= '~') {
                lines[(*size)++] = (char)code;
            } else if (code == 0x2019) {
                lines[(*size)++] = '\'';
            } else if (code != '\t' && utf8_is_blank(code)) {
                lines[(*size)++] = ' ';
            } else if (code == '\t' || !utf8_is_hidden(code)) {
                memcpy(lines + *size, line.at + i, step);
                *size += step;
            }
        }
    }
    return lines;
}

// The only line that is not empty, without separators around it; size 0 if there is no such line.
static struct text_span find_only_line(struct text_span lines)
{
    struct text_span only = {lines.at, 0};
    for (const char *line = lines.at; line < lines.at + lines.size; line += strlen(line) + 1) {
        const char *first = line + strspn(line, BETWEEN);
        if (*first != '\0' && only.size > 0)
            return (struct text_span){lines.at, 0};
        if (*first != '\0')
            only = text_span_of(first);
    }
    while (only.size > 0 && strchr(BETWEEN, only.at[only.size - 1]) != nullptr)
        only.size--;
    return only;
}

// Tries both day-first and month-first dates, and picks the order in which all dates are valid.
// Returns the reading that has the prices or the error.
static struct reading *read_in_any_order(struct reading readings[2], struct text_span lines)
{
    struct reading *first = &readings[0], *second = &readings[1];
    bool is_read = read_table(first, lines);
    if (is_read && !error_is_set(&first->doubt))
        return first;
    if (!read_table(second, lines))
        return is_read || first->line >= second->line ? first : second;
    if (is_read)
        second->error = second->doubt;
    return second;
}

bool prices_read(struct prices *prices, const char *text, struct error *error)
{
    size_t size;
    *prices = (struct prices){};
    // Headings and remarks count as values: they choose the column, and name coin and currency.
    if (!plain_text_check(text_span_of(text), text_span_of(text), error))
        return false;
    char *copy = copy_lines(text, &size);
    struct text_span lines = {copy, size}, only = find_only_line(lines);
    struct reading readings[2] = {
        {.order = DATE_DAY_FIRST, .has_lines = only.size == 0 && size > 0},
        {.order = DATE_MONTH_FIRST}};
    struct reading *reading = &readings[0];
    readings[1].has_lines = reading->has_lines;
    if (is_price(only)) {
        reading->date =
            (struct typed_date){.first_day = INT64_MIN / DAY_S, .end_day = INT64_MAX / DAY_S};
        if (add_row(reading, only))
            settle_all(reading);
    } else {
        reading = read_in_any_order(readings, lines);
    }
    if (!error_is_set(&reading->error))
        make_items(reading);
    *prices = reading->prices;
    mark_jumps(prices);
    *error = reading->error;
    free(readings[0].rows);
    free(readings[1].rows);
    free(copy);
    return !error_is_set(error);
}

void prices_clear(struct prices *prices)
{
    free(prices->items);
    *prices = (struct prices){};
}

const char *prices_at(const struct prices *prices, const struct zone *zone, int64_t time_s,
                      int64_t *age_days)
{
    size_t low = 0, high = prices->count;
    time_s += prices->is_utc ? 0 : zone_offset(zone, time_s);
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (prices->items[middle].since_s <= time_s)
            low = middle + 1;
        else
            high = middle;
    }
    const struct price *price = low == 0 ? nullptr : &prices->items[low - 1];
    *age_days = price == nullptr || time_s < price->end_s ? 0 : (time_s - price->end_s) / DAY_S + 1;
    return price == nullptr ? "" : price->text;
}
