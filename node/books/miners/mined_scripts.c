#include "node/books/miners/mined_scripts.h"
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/books/miners/work_records.h"

static int compare(const void *a, const void *b)
{
    return memcmp(a, b, MINED_PREFIX_SIZE);
}

static void add(struct script_prefixes *list, const uint8_t *script)
{
    list->items = memory_grow(list->items, list->count, &list->capacity, MINED_PREFIX_SIZE);
    memcpy(list->items[list->count++], script, MINED_PREFIX_SIZE);
}

static bool add_day(void *context, struct bytes_view stored, struct bytes_view value)
{
    struct work_key key;
    (void)value;
    if (work_key_decode(stored, &key))
        add(context, key.payout.bytes);
    return true;
}

// The key begins with the size of the payout script, and that script (payments.c).
static bool add_pair(void *context, struct bytes_view key, struct bytes_view value)
{
    (void)value;
    if (key.size > MINED_PREFIX_SIZE)
        add(context, key.data + 1);
    return true;
}

static bool load(struct script_prefixes *list, struct store *store, enum record_kind kind,
                 record_visitor *visitor)
{
    const struct record_walk walk = {.kind = kind, .visitor = visitor, .context = list};
    if (record_each(store, &walk) == FOUND_LATER)
        return false;
    if (list->count > 0)
        qsort(list->items, list->count, MINED_PREFIX_SIZE, compare);
    return true;
}

bool mined_scripts_load(struct mined_scripts *scripts, struct store *store)
{
    return load(&scripts->all, store, RECORD_WORK_DAY, add_day) &&
           load(&scripts->paired, store, RECORD_PAIR, add_pair);
}

void mined_scripts_clear(struct mined_scripts *scripts)
{
    free(scripts->all.items);
    free(scripts->paired.items);
}

bool script_prefixes_have(const struct script_prefixes *list, const struct script *script)
{
    return list->count > 0 &&
           bsearch(script->bytes, list->items, list->count, MINED_PREFIX_SIZE, compare) != NULL;
}
