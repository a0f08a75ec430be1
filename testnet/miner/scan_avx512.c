// Compiled with -mavx512vl; see scan_kernel.h.
#include "testnet/miner/scan_vector.h"

uint64_t scan_kernel_avx512(const struct scan_kernel *kernel, uint32_t first, uint64_t count)
{
    return scan_vectors(kernel, first, count);
}
