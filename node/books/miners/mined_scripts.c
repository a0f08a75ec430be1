#include "node/books/miners/mined_scripts.h"
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/books/miners/work_records.h"

static int compare(const void *a, const void *b)
{
    return memcmp(a, b, MINED_PREFIX_SIZE);
}

static bool add_day(void *context, struct bytes_view stored, struct bytes_view)
{
    struct mined_scripts *scripts = context;
    struct work_key key;
    if (work_key_decode(stored, &key)) {
        scripts->items =
            memory_grow(scripts->items, scripts->count, &scripts->capacity, MINED_PREFIX_SIZE);
        memcpy(scripts->items[scripts->count++], key.payout.bytes, MINED_PREFIX_SIZE);
    }
    return true;
}

bool mined_scripts_load(struct mined_scripts *scripts, struct store *store)
{
    const struct record_walk days = {
        .kind = RECORD_WORK_DAY, .visitor = add_day, .context = scripts};
    if (record_each(store, &days) == FOUND_LATER)
        return false;
    if (scripts->count > 0)
        qsort(scripts->items, scripts->count, MINED_PREFIX_SIZE, compare);
    return true;
}

bool mined_scripts_has(const struct mined_scripts *scripts, const struct script *script)
{
    return scripts->count > 0 && bsearch(script->bytes, scripts->items, scripts->count,
                                         MINED_PREFIX_SIZE, compare) != nullptr;
}
