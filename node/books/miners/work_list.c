#include "node/books/miners/work_list.h"
#include <stdlib.h>
#include <string.h>
#include "node/base/encoding/codec.h"
#include "node/base/memory.h"

#define VERSION 1
// Precedes the mark. No name has this size, so the list ends there, also for earlier releases.
#define END_OF_NAMES 0xfc

static void reserve(struct work_list *list, size_t count)
{
    if (count <= list->capacity)
        return;
    list->capacity = count > 2 * list->capacity ? count : 2 * list->capacity;
    list->items = memory_resize(list->items, list->capacity, sizeof(*list->items));
}

static bool work_part_skips(struct work_part part, const struct worker_work *work)
{
    return part.after != nullptr && strcmp(work->name, part.after) <= 0;
}

void work_list_clear(struct work_list *list)
{
    free(list->items);
    *list = (struct work_list){};
}

void work_list_append(struct work_list *list, const struct worker_work *work)
{
    reserve(list, list->count + 1);
    list->items[list->count++] = *work;
}

// Both lists are sorted, so one walk from their ends merges them in place.
void work_list_add(struct work_list *list, const struct work_list *more)
{
    if (more->count == 0)
        return;
    reserve(list, list->count + more->count);
    struct worker_work *items = list->items;
    size_t left = list->count, begin = list->count + more->count, end = begin;
    for (size_t i = more->count; i > 0 || left > 0; begin--) {
        int order = i == 0      ? 1
                    : left == 0 ? -1
                                : strcmp(items[left - 1].name, more->items[i - 1].name);
        struct worker_work work = order > 0 ? items[left - 1] : more->items[i - 1];
        if (order == 0)
            work.shares += items[left - 1].shares;
        left -= order >= 0 ? 1 : 0;
        i -= order <= 0 ? 1 : 0;
        items[begin - 1] = work;
    }
    list->count = end - begin;
    memmove(items, items + begin, list->count * sizeof(*items));
}

void work_list_take(struct work_list *list, struct work_list *more)
{
    if (list->count == 0) {
        const struct work_list empty = *list;
        *list = *more;
        *more = empty;
    }
    work_list_add(list, more);
    work_list_clear(more);
}

void work_list_cut(struct work_list *list, struct work_part part)
{
    size_t first = 0;
    while (first < list->count && work_part_skips(part, &list->items[first]))
        first++;
    list->count = list->count - first < part.count_max ? list->count - first : part.count_max;
    if (first > 0)
        memmove(list->items, list->items + first, list->count * sizeof(*list->items));
}

static void worker_work_fields(struct codec *codec, struct worker_work *work)
{
    codec_text(codec, "name", work->name, sizeof(work->name));
    codec_double(codec, "shares", &work->shares);
}

// Merges while it decodes. Decoding the whole value first would stall the loop with 100,000
// workers.
void work_list_encode(const struct work_list *list, struct bytes_view stored, uint64_t mark,
                      struct buffer *out)
{
    struct codec in = codec_reader(CODEC_PACKED, stored.data, stored.size);
    struct codec codec = codec_writer(CODEC_PACKED, out);
    struct worker_work work = {.shares = 0};
    size_t i = 0;
    codec_version(&in, VERSION);
    codec_version(&codec, VERSION);
    for (worker_work_fields(&in, &work); codec_is_ok(&in); worker_work_fields(&in, &work)) {
        while (i < list->count && strcmp(list->items[i].name, work.name) < 0)
            worker_work_fields(&codec, &list->items[i++]);
        if (i < list->count && strcmp(list->items[i].name, work.name) == 0)
            work.shares += list->items[i++].shares;
        worker_work_fields(&codec, &work);
    }
    while (i < list->count)
        worker_work_fields(&codec, &list->items[i++]);
    write_u8(out, END_OF_NAMES);
    write_u64(out, mark);
}

uint64_t work_list_decode_mark(struct bytes_view value)
{
    struct reader reader = reader_init(value.data, value.size);
    if (read_u8(&reader) != VERSION)
        return 0;
    for (uint8_t size; (size = read_u8(&reader)) != END_OF_NAMES;) {
        if (read_view(&reader, size + sizeof(double)) == nullptr)
            return 0;
    }
    return read_u64(&reader);
}

void work_list_decode(struct work_list *list, struct bytes_view value)
{
    work_list_decode_part(list, value, WORK_WHOLE);
}

void work_list_decode_part(struct work_list *list, struct bytes_view value, struct work_part part)
{
    struct codec codec = codec_reader(CODEC_PACKED, value.data, value.size);
    list->count = 0;
    codec_version(&codec, VERSION);
    while (list->count < part.count_max && codec_has_more(&codec)) {
        reserve(list, list->count + 1);
        worker_work_fields(&codec, &list->items[list->count]);
        if (codec_is_ok(&codec) && !work_part_skips(part, &list->items[list->count]))
            list->count++;
    }
}
