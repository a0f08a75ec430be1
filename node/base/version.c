#include "node/base/version.h"
#include <string.h>

#define OLDEST_RUNNING "0.8.0"

bool version_check_running(const char *version, struct error *error)
{
    return strverscmp(version, OLDEST_RUNNING) >= 0 ||
           error_set_code(error, ERROR_OLD_NODE,
                          "the running node has version %s, which is too old for this program: "
                          "restart the node. If its disk is full, free some space first. Make any "
                          "backup while the node is stopped",
                          version);
}
