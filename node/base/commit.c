// For test programs. The linker takes this file only if the program has no definition of its own.
#include "node/base/commit.h"

const char commit_id[] = "unknown";
