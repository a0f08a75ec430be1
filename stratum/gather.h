// For a caller that has read from many connections at once: their shares are hashed together, which
// is several times as fast on some processors (roots.h). Verdicts and their order stay the same.
#ifndef SHOAL_STRATUM_GATHER_H
#define SHOAL_STRATUM_GATHER_H

#include "stratum/stratum.h"

#define GATHER_SHARES_MAX 32 // that wait

// From now on, stratum_receive may leave shares unchecked. Until gather_end, only event handlers
// may call other functions of the engine.
void gather_begin(struct stratum *stratum);
// Checks and answers those shares. Returns the milliseconds for which the caller should let further
// ones arrive before it reads again; 0 except at a large site.
unsigned gather_end(struct stratum *stratum, struct now now);
// The milliseconds for which even shares that have arrived should wait, because the jobs of a new
// block are going out; 0 except at a large site.
unsigned gather_yield_ms(const struct stratum *stratum);

#endif
