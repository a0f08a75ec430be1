#include "node/books/payments/statement.h"
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/base/collections/sorted.h"
#include "node/base/encoding/u256.h"
#include "node/books/miners/worker_group.h"

#define AMOUNT_MAX  9e18
#define WEIGHT_BITS 62

const char *statement_explain(enum statement_method method)
{
    static const char *const texts[] = {
        [STATEMENT_PROPORTIONAL] =
            "Each worker gets the part of the sum that it has of all work in "
            "the period.",
        [STATEMENT_PPLNS] = "Only the last N shares of the period count, and each worker gets the "
                            "part of the sum that it has of them.",
        [STATEMENT_FIXED] = "Each worker gets a fixed price for each of its shares in the period, "
                            "and the rest of the sum stays with the site.",
    };
    return texts[method];
}

double statement_take(double *left, double shares)
{
    if (shares <= *left) {
        *left -= shares;
        return 1;
    }
    double part = *left / shares;
    *left = 0;
    return part;
}

static bool is_before(const void *row, const void *name)
{
    return strcmp(((const struct statement_row *)row)->name, name) < 0;
}

// The rows are sorted, so the first and the last worker have the prefix that all of them share.
static size_t find_common(const struct statement_row *rows, size_t count)
{
    if (count < 2)
        return 0;
    const size_t first = strcmp(rows[0].name, FEE_WORKER) == 0 ? 1 : 0;
    const size_t last = count - (strcmp(rows[count - 1].name, FEE_WORKER) == 0 ? 2 : 1);
    return first < last ? worker_group_common(rows[first].name, rows[last].name, SIZE_MAX) : 0;
}

size_t statement_group(struct statement_row *rows, size_t count)
{
    size_t groups = 0;
    const size_t common = find_common(rows, count);
    for (size_t i = 0; i < count; i++) {
        struct statement_row row = rows[i];
        size_t size = worker_group_size(row.name, common), at = groups;
        memset(row.name + size, 0, sizeof(row.name) - size);
        // Cutting the names can change their order: "ana2-1" was between "ana-1" and "ana_2". A new
        // group is inserted only before groups that begin with its name, so few rows move.
        int order = groups == 0 ? 1 : strcmp(row.name, rows[groups - 1].name);
        if (order <= 0)
            at = order == 0 ? groups - 1
                            : sorted_index(row.name, rows, groups, sizeof(row), is_before);
        if (at < groups && strcmp(rows[at].name, row.name) == 0) {
            rows[at].shares += row.shares;
            rows[at].counted += row.counted;
            continue;
        }
        memmove(rows + at + 1, rows + at, (groups++ - at) * sizeof(row));
        rows[at] = row;
    }
    return groups;
}

struct remainder {
    size_t row;
    uint64_t part; // of a unit that rounding has cut off, as a numerator
};

static int compare_remainders(const void *a, const void *b)
{
    const struct remainder *left = a, *right = b;
    if (left->part != right->part)
        return left->part > right->part ? -1 : 1;
    return left->row < right->row ? -1 : left->row > right->row;
}

// The counted shares as an integer. A power of two scales them, which changes no proportion.
static uint64_t weight_of(const struct statement_row *row, double total)
{
    int exponent;
    (void)frexp(total, &exponent);
    return (uint64_t)ldexp(row->counted, WEIGHT_BITS - exponent);
}

void statement_divide(struct statement_row *rows, size_t count, int64_t sum)
{
    double total = 0;
    uint64_t weights = 0;
    int64_t left = sum;
    for (size_t i = 0; i < count; i++)
        total += rows[i].counted;
    for (size_t i = 0; i < count; i++)
        weights += weight_of(&rows[i], total);
    if (weights == 0)
        return;
    struct remainder *remainders = memory_new(count, sizeof(*remainders));
    for (size_t i = 0; i < count; i++) {
        u128 exact = (u128)sum * weight_of(&rows[i], total);
        rows[i].amount = (int64_t)(exact / weights);
        remainders[i] = (struct remainder){i, (uint64_t)(exact % weights)};
        left -= rows[i].amount;
    }
    // The units that are left go to the rows that lost most by rounding. Each lost less than one.
    sorted_part(remainders, count, sizeof(*remainders), compare_remainders,
                (struct sorted_range){(size_t)left, (size_t)left + 1});
    for (int64_t i = 0; i < left; i++)
        rows[remainders[i].row].amount++;
    free(remainders);
}

int64_t statement_price(struct statement_row *rows, size_t count, int64_t sum, int64_t price,
                        int64_t shares)
{
    long double most = AMOUNT_MAX / (long double)count;
    for (size_t i = 0; i < count; i++) {
        // The division comes last: with a rounded price per share, an amount that is exactly whole
        // could come out one unit short.
        long double amount =
            floorl((long double)rows[i].counted * (long double)price / (long double)shares);
        rows[i].amount = (int64_t)(amount < most ? amount : most);
        sum -= rows[i].amount;
    }
    return sum;
}
