#include "stratum/shares/advice.h"

#include <stdlib.h>

enum stratum_verdict advice_main_reason(const double amounts[STRATUM_VERDICTS_COUNT])
{
    enum stratum_verdict reason = STRATUM_ACCEPTED;
    double most = 0;
    for (enum stratum_verdict each = STRATUM_ACCEPTED + 1; each < STRATUM_VERDICTS_COUNT; each++) {
        if (amounts[each] > most) {
            most = amounts[each];
            reason = each;
        }
    }
    return reason;
}

const char *advice_for_reason(enum stratum_verdict reason)
{
    switch (reason) {
    case STRATUM_ACCEPTED:
        return "Check the miner's firmware, and any proxy in front of it.";
    case STRATUM_NOT_SUBSCRIBED:
    case STRATUM_MALFORMED:
        return "The shares break the Stratum protocol. Update the miner's firmware or proxy.";
    case STRATUM_JOB_UNKNOWN:
    case STRATUM_STALE:
        return "The shares are for old jobs. Check the miner's network connection and any proxy.";
    case STRATUM_TIME_INVALID:
        return "The shares have a wrong time. Check the miner's firmware and the node's clock.";
    case STRATUM_VERSION_INVALID:
        return "The shares change version bits that their job does not allow. Check version "
               "rolling (AsicBoost) in the miner, its proxy or the fall-back pool.";
    case STRATUM_DUPLICATE:
        return "The shares are duplicates. Restart the miner, and check its chips and any proxy.";
    case STRATUM_BUSY:
        return "The shares come too fast. Raise the miner's difficulty.";
    case STRATUM_LOW_DIFFICULTY:
        return "The shares miss their difficulty. Check the miner's mining algorithm, firmware and "
               "overclocking.";
    case STRATUM_UNAUTHORIZED:
        return "The shares have a user name that has not logged in. Check the names in the miner "
               "or its proxy.";
    case STRATUM_VERDICTS_COUNT:
        break;
    }
    abort();
}
