#include "node/books/miners/worker_facts.h"
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"

static_assert(alignof(struct worker_facts) == 1, "facts are compared as bytes, without padding");

struct facts_copy {
    uint64_t key;
    size_t users;
    struct worker_facts facts;
};

static struct facts_copy *get_copy(struct map *copies, const struct worker_facts *facts)
{
    uint64_t key = map_number_of(copies, facts, sizeof(*facts));
    struct facts_copy *copy = map_find_number(copies, key);
    if (copy == nullptr) {
        copy = memory_copy(&(struct facts_copy){key, 0, *facts}, sizeof(*copy));
        map_set_number(copies, key, copy);
    }
    return copy;
}

void worker_facts_set(struct map *copies, const struct worker_facts **shared,
                      const struct worker_facts *facts)
{
    if (*shared != nullptr && facts != nullptr && memcmp(*shared, facts, sizeof(*facts)) == 0)
        return;
    struct facts_copy *before = *shared == nullptr ? nullptr : get_copy(copies, *shared);
    struct facts_copy *after = facts == nullptr ? nullptr : get_copy(copies, facts);
    *shared = after == nullptr ? nullptr : &after->facts;
    if (after != nullptr)
        after->users++;
    if (before != nullptr && --before->users == 0)
        free(map_remove_number(copies, before->key));
}
