// Blocks of the coin's chain, which any miner can fill. Payouts must fit into the bytes.
#include <stdlib.h>
#include "node/coin/block_payouts.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct coinbase_output outputs[COINBASE_OUTPUTS_MAX];
    size_t count = block_payouts_read(data, size, true, outputs), used = 0;
    for (size_t i = 0; i < count; i++) {
        if (outputs[i].amount == 0 || outputs[i].script.size > SCRIPT_SIZE_MAX)
            abort();
        used += sizeof(outputs[i].amount) + 1 + outputs[i].script.size;
    }
    if (used > size)
        abort();
    struct solo_payout solo;
    if (block_payouts_read_solo(data, size, true, &solo) &&
        (count > 0 || solo.output.amount == 0 || solo.miner.size > SCRIPT_SIZE_MAX))
        abort();
    return 0;
}
