// Finds whether a statement lacks work. Shares do not name their node, so the evidence is that the
// share-chain credits more work to the address than this node has accepted, beyond chance. Single
// days are tested for a fail-over, and the whole period for a small, steady shortfall. No I/O.
#ifndef SHOAL_NODE_BOOKS_PAYMENTS_COVERAGE_H
#define SHOAL_NODE_BOOKS_PAYMENTS_COVERAGE_H

#include <stdint.h>

struct coverage_work {
    double here, credited; // in the same unit
    uint64_t shares;       // the credited ones
};

// Begins zeroed.
struct coverage {
    struct coverage_work total, first_day;
    bool lacks_work;
};

// Adds the days of the period, from the last one back.
void coverage_add(struct coverage *coverage, struct coverage_work day);
// A link after midnight can credit work of the day before. True if the result depends on the day
// before the period; pass it to coverage_finish then.
bool coverage_needs_day_before(const struct coverage *coverage);
void coverage_finish(struct coverage *coverage, struct coverage_work day_before);

#endif
