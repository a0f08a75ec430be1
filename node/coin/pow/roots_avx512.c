// Compiled with -mavx512vl, for its rotations and its logic with three inputs. The vectors keep 256
// bits, because wider ones lower the clock of these processors.
#include "node/coin/pow/roots_vector.h"

const struct roots_engine roots_engine_avx512 = {compress_blocks, climb};
