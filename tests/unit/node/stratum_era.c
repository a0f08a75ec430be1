#include "stratum/feeds/feeds.h"
#include "tests/unit/node/stratum_era.h"

uint64_t stratum_era(const struct stratum *stratum)
{
    return stratum->own->era;
}

uint32_t stratum_header_time(const struct stratum *stratum)
{
    return stratum->own->work->time;
}

uint64_t stratum_templates_size(const struct stratum *stratum)
{
    return stratum->own->templates_size;
}
