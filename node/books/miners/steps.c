#include "node/books/miners/steps.h"
#include <float.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"

#define STEP_SIZE_MAX 32
// The first allocation, in bytes, holds the periods of one hour plus the period in which they are
// merged. Growing in small steps would fragment the heap.
#define ROOM_FIRST 56
#define ROOM_MORE  256

// Each step is its distance from the one before it, and a bucket. The newest comes first, because
// nearly all shares are added there.
struct steps {
    uint32_t newest;
    uint16_t size; // enough for two months without a merge; a full list takes no more
    uint8_t bytes[];
};

void bucket_add(struct bucket *sum, struct bucket more)
{
    sum->work += more.work;
    sum->accepted += more.accepted;
    sum->rejected += more.rejected;
}

// Work is stored as a float, or as a double if there are many shares: a float would round each of
// the many rows that a large site adds to one step.
void bucket_fields(struct codec *codec, struct bucket *bucket)
{
    double wide = bucket->work < FLT_MAX ? bucket->work : FLT_MAX;
    float narrow = (float)wide;
    codec_count(codec, "accepted", &bucket->accepted, SIZE_MAX);
    codec_count(codec, "rejected", &bucket->rejected, SIZE_MAX);
    if (bucket->accepted > UINT16_MAX)
        codec_double(codec, "work", &wide);
    else
        codec_float(codec, "work", &narrow);
    bucket->work = bucket->accepted > UINT16_MAX ? wide : narrow;
    codec_require(codec, bucket->work >= 0);
}

struct steps_walk steps_walk(const struct steps *list)
{
    static const struct steps empty = {.size = 0};
    list = list == nullptr ? &empty : list;
    return (struct steps_walk){codec_reader(CODEC_PACKED, list->bytes, list->size),
                               .number = list->newest};
}

bool steps_next(struct steps_walk *walk)
{
    if (!codec_has_more(&walk->codec))
        return false;
    walk->number -= (uint32_t)read_varint(&walk->codec.in);
    bucket_fields(&walk->codec, &walk->bucket);
    return true;
}

static void write_step(struct buffer *out, uint32_t distance, struct bucket bucket)
{
    struct codec codec = codec_writer(CODEC_PACKED, out);
    write_varint(out, distance);
    bucket_fields(&codec, &bucket);
}

static size_t room_for(size_t size)
{
    size += offsetof(struct steps, bytes);
    return size <= ROOM_FIRST       ? ROOM_FIRST
           : size <= 2 * ROOM_FIRST ? size
                                    : (size / ROOM_MORE + 1) * ROOM_MORE;
}

// The fast path for nearly every row of a worker: the row belongs to the newest step, and both
// counts still fit into one byte each.
static bool add_in_place(struct steps *list, uint32_t number, struct bucket more)
{
    enum { DISTANCE, ACCEPTED, REJECTED, WORK, SHORT_MAX = 0xfc };
    float work;
    if (list == nullptr || list->newest != number || list->bytes[DISTANCE] != 0 ||
        list->bytes[ACCEPTED] + more.accepted > SHORT_MAX ||
        list->bytes[REJECTED] + more.rejected > SHORT_MAX ||
        __BYTE_ORDER__ != __ORDER_LITTLE_ENDIAN__)
        return false;
    memcpy(&work, list->bytes + WORK, sizeof(work));
    work = work + more.work < FLT_MAX ? (float)(work + more.work) : FLT_MAX;
    memcpy(list->bytes + WORK, &work, sizeof(work));
    list->bytes[ACCEPTED] += (uint8_t)more.accepted;
    list->bytes[REJECTED] += (uint8_t)more.rejected;
    return true;
}

void steps_add(struct steps **list, uint32_t number, struct bucket more)
{
    if (add_in_place(*list, number, more))
        return;
    struct steps_walk walk = steps_walk(*list);
    size_t size = walk.codec.in.left, at = 0;
    uint32_t before = number;
    uint8_t bytes[2 * STEP_SIZE_MAX];
    bool has_next;
    if ((more.accepted + more.rejected == 0 && more.work <= 0) || size + sizeof(bytes) > UINT16_MAX)
        return;
    while ((has_next = steps_next(&walk)) && walk.number > number) {
        before = walk.number;
        at = size - walk.codec.in.left;
    }
    if (has_next && walk.number == number)
        bucket_add(&more, walk.bucket);
    struct buffer out = buffer_init_fixed(bytes, sizeof(bytes));
    write_step(&out, before - number, more);
    if (has_next && walk.number < number)
        write_step(&out, number - walk.number, walk.bucket);
    size_t remainder = walk.codec.in.left, grown = at + out.size + remainder;
    if (*list == nullptr || room_for(grown) > room_for(size))
        *list = memory_resize(*list, 1, room_for(grown));
    memmove((*list)->bytes + at + out.size, (*list)->bytes + size - remainder, remainder);
    memcpy((*list)->bytes + at, bytes, out.size);
    (*list)->size = (uint16_t)grown;
    if (at == 0)
        (*list)->newest = number;
}

// Copies the packed bytes unchanged. That works because `newest` is the number from which the first
// distance counts.
struct steps *steps_copy(const struct steps *list, uint32_t first, uint32_t last)
{
    struct steps_walk walk = steps_walk(list);
    uint32_t newest = walk.number;
    size_t size = walk.codec.in.left, begin = 0, end = 0;
    while (steps_next(&walk) && walk.number >= first) {
        end = size - walk.codec.in.left;
        if (walk.number > last) {
            newest = walk.number;
            begin = end;
        }
    }
    if (list == nullptr || begin == end)
        return nullptr;
    struct steps *copy = memory_resize(nullptr, 1, room_for(end - begin));
    copy->newest = newest;
    copy->size = (uint16_t)(end - begin);
    memcpy(copy->bytes, list->bytes + begin, end - begin);
    return copy;
}

void steps_keep(struct steps **list, uint32_t first, uint32_t last)
{
    struct steps *kept = steps_copy(*list, first, last);
    free(*list);
    *list = kept;
}

void steps_read(const struct steps *list, int64_t first, struct bucket *buckets, int64_t count)
{
    for (struct steps_walk walk = steps_walk(list); steps_next(&walk) && walk.number >= first;) {
        if (walk.number - first < count)
            bucket_add(&buckets[walk.number - first], walk.bucket);
    }
}
