// For a caller that has read from many connections at once: their shares are hashed together, which
// is several times as fast on some processors (roots.h). Verdicts and their order stay the same.
#ifndef SHOAL_STRATUM_SHARES_GATHER_H
#define SHOAL_STRATUM_SHARES_GATHER_H

#include "stratum/stratum.h"

#define GATHER_SHARES_MAX 32 // shares that may wait to be hashed together

// From now on, stratum_receive may leave shares unchecked. Until gather_end, only event handlers
// may call other functions of the engine.
void gather_begin(struct stratum *stratum);
// Checks and answers the gathered shares. Returns how many milliseconds the caller should wait
// before it reads again, so that more shares arrive; 0 except at a large site.
unsigned gather_end(struct stratum *stratum, struct now now);
// How many milliseconds the caller should delay shares that have already arrived, because the jobs
// of a new block are being sent; 0 except at a large site.
unsigned gather_yield_ms(const struct stratum *stratum);

#endif
