// Compiled with -mavx2.
#include "node/coin/pow/roots_vector.h"

const struct roots_engine roots_engine_avx2 = {compress_blocks, climb};
