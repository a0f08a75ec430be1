#include "node/books/payments/coverage.h"
#include <math.h>

// How far the credited shares may exceed the expected number. Four standard deviations are allowed,
// because a month makes 30 tests. EXCESS_SHARES covers the long tail of small counts, and
// EXCESS_PART covers the work that a killed node has not saved.
#define EXCESS_DEVIATIONS 4
#define EXCESS_SHARES     4
#define EXCESS_PART       0.005

static struct coverage_work sum_of(struct coverage_work a, struct coverage_work b)
{
    return (struct coverage_work){a.here + b.here, a.credited + b.credited, a.shares + b.shares};
}

static bool has_excess(struct coverage_work work)
{
    if (!(work.credited > 0))
        return false;
    double expected = (double)work.shares * work.here / work.credited;
    return (double)work.shares >
           (1 + EXCESS_PART) * expected + EXCESS_DEVIATIONS * sqrt(expected) + EXCESS_SHARES;
}

static bool is_unexplained(struct coverage_work work, struct coverage_work day_before)
{
    return has_excess(work) && has_excess(sum_of(work, day_before));
}

void coverage_add(struct coverage *coverage, struct coverage_work day)
{
    coverage->lacks_work |= is_unexplained(coverage->first_day, day);
    coverage->first_day = day;
    coverage->total = sum_of(coverage->total, day);
}

bool coverage_needs_day_before(const struct coverage *coverage)
{
    return !coverage->lacks_work &&
           (has_excess(coverage->first_day) || has_excess(coverage->total));
}

void coverage_finish(struct coverage *coverage, struct coverage_work day_before)
{
    coverage->lacks_work |= is_unexplained(coverage->first_day, day_before) ||
                            is_unexplained(coverage->total, day_before);
}
