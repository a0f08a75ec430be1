// What the owner of a miner can do about its rejected shares. Alerts and notifications take their
// advice from here, by the most frequent reason.
#ifndef SHOAL_STRATUM_SHARES_ADVICE_H
#define SHOAL_STRATUM_SHARES_ADVICE_H

#include "stratum/stratum.h"

// ckproxy before 1.9.0 lets its devices roll the version, but does not forward these bits.
#define ADVICE_ROLLING                                                                             \
    "It sends no version bits (AsicBoost): if it is a proxy, update it or connect the ASICs "      \
    "directly"

// The reason with the largest amount, or STRATUM_ACCEPTED if no share was rejected. The amounts are
// indexed by verdict, and may be counts or work.
enum stratum_verdict advice_main_reason(const double amounts[STRATUM_VERDICTS_COUNT]);
// Static sentences that name the reason and what to check. STRATUM_ACCEPTED gives general advice.
const char *advice_for_reason(enum stratum_verdict reason);

#endif
