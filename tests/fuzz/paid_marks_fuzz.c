// Any bytes as the marks of reported payments, which a backup brings from another machine. Each
// loaded mark is found, and so is a new one: otherwise a payment would be reported again and again.
#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/notify/detectors/paid_marks.h"
#include "tests/support/store_memory.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const struct chain_params chain = {.name = "x"};
    struct store *store = store_memory_new();
    struct paid_marks *marks = memory_new(1, sizeof(*marks));
    struct hash256 id = {};
    record_put(store, RECORD_NOTIFY_PAID, (struct bytes_view){(const uint8_t *)chain.name, 1},
               (struct bytes_view){data, size});
    bool is_loaded = paid_marks_load(marks, store, RECORD_NOTIFY_PAID, &chain);
    assert(is_loaded && marks->count <= PAID_MARKS_MAX);
    for (size_t i = 0; i < marks->count; i++) {
        memcpy(id.bytes, marks->items[i].id, sizeof(marks->items[i].id));
        assert(paid_marks_find(marks, marks->items[i].height, &id) != nullptr);
    }
    paid_marks_add(marks, 100, &id, (struct wall_time){});
    assert(paid_marks_find(marks, 100, &id) != nullptr || marks->history_height >= 100);
    free(marks);
    store_close(store);
    return 0;
}
