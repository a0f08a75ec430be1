// RECORD_NOTIFY_PAID and RECORD_NOTIFY_FOUND have the name of the chain as their key, and
// marks_fields as their value.
#include "node/notify/detectors/paid_marks.h"
#include <assert.h>
#include <string.h>
#include "node/base/encoding/codec.h"
#include "node/base/collections/sorted.h"
#include "node/books/payments/ledger.h"

#define VERSION 1

static_assert(PAID_MARKS_MAX > LEDGER_OWN_MAX + 2 * LEDGER_SCANNED_MAX,
              "each block can have a mark");

void paid_marks_begin(struct paid_marks *marks, int64_t height)
{
    marks->has_begun = marks->has_changed = true;
    marks->history_height = height;
}

int64_t paid_marks_top(const struct paid_marks *marks)
{
    int64_t last = marks->count == 0 ? 0 : marks->items[marks->count - 1].height;
    return last > marks->history_height ? last : marks->history_height;
}

static bool is_lower(const void *mark, const void *height)
{
    return ((const struct paid_mark *)mark)->height < *(const int64_t *)height;
}

static size_t index_at(const struct paid_marks *marks, int64_t height)
{
    return sorted_index(&height, marks->items, marks->count, sizeof(marks->items[0]), is_lower);
}

const struct paid_mark *paid_marks_find(const struct paid_marks *marks, int64_t height,
                                        const struct hash256 *id)
{
    for (const struct paid_mark *mark = marks->items + index_at(marks, height);
         mark < marks->items + marks->count && mark->height == height; mark++) {
        if (memcmp(mark->id, id->bytes, sizeof(mark->id)) == 0)
            return mark;
    }
    return nullptr;
}

static void remove_at(struct paid_marks *marks, size_t i)
{
    memmove(&marks->items[i], &marks->items[i + 1], (--marks->count - i) * sizeof(marks->items[0]));
    marks->has_changed = true;
}

void paid_marks_add(struct paid_marks *marks, int64_t height, const struct hash256 *id,
                    struct wall_time at)
{
    paid_marks_remove(marks, height, id);
    size_t i = index_at(marks, height);
    memmove(&marks->items[i + 1], &marks->items[i], (marks->count++ - i) * sizeof(marks->items[0]));
    marks->items[i] = (struct paid_mark){.height = height, .at = at};
    memcpy(marks->items[i].id, id->bytes, sizeof(marks->items[i].id));
    marks->has_changed = true;
    if (marks->count <= PAID_MARKS_MAX)
        return;
    if (marks->items[0].height > marks->history_height)
        marks->history_height = marks->items[0].height;
    remove_at(marks, 0);
}

void paid_marks_remove(struct paid_marks *marks, int64_t height, const struct hash256 *id)
{
    const struct paid_mark *mark = paid_marks_find(marks, height, id);
    if (mark != nullptr)
        remove_at(marks, (size_t)(mark - marks->items));
}

void paid_marks_note_restore(struct paid_marks *marks, struct wall_time now)
{
    marks->restored_at = now;
    paid_marks_doubt_up_to(marks, INT64_MAX);
}

void paid_marks_doubt_up_to(struct paid_marks *marks, int64_t height)
{
    marks->doubt_height = height;
    marks->has_changed = true;
}

bool paid_marks_doubt_messages(struct paid_marks *marks, struct wall_time at)
{
    bool has_any = false;
    for (size_t i = 0; i < marks->count; i++) {
        if (marks->items[i].at.ms == at.ms)
            has_any = marks->has_changed = marks->items[i].is_doubted = true;
    }
    return has_any;
}

static void marks_fields(struct codec *codec, struct paid_marks *marks)
{
    codec_version(codec, VERSION);
    codec_bool(codec, "has_begun", &marks->has_begun);
    codec_i64(codec, "history_height", &marks->history_height);
    codec_i64(codec, "doubt_height", &marks->doubt_height);
    codec_wall(codec, "restored_at", &marks->restored_at);
    codec_count(codec, "marks", &marks->count, PAID_MARKS_MAX);
    for (struct paid_mark *mark = marks->items; mark < marks->items + marks->count; mark++) {
        codec_i64(codec, "height", &mark->height);
        codec_require(codec, mark == marks->items || mark[-1].height <= mark->height);
        codec_bytes(codec, "id", mark->id, sizeof(mark->id));
        codec_wall(codec, "at", &mark->at);
        codec_bool(codec, "is_doubted", &mark->is_doubted);
    }
}

static struct bytes_view key_of(const struct chain_params *chain)
{
    return (struct bytes_view){(const uint8_t *)chain->name, strlen(chain->name)};
}

bool paid_marks_load(struct paid_marks *marks, struct store *store, enum record_kind kind,
                     const struct chain_params *chain)
{
    struct buffer saved = buffer_init(SIZE_MAX);
    enum found found = record_get(store, kind, key_of(chain), &saved);
    if (found == FOUND_YES) {
        struct codec codec = codec_reader(CODEC_PACKED, saved.data, saved.size);
        marks_fields(&codec, marks);
        if (!codec_is_ok(&codec))
            memset(marks, 0, sizeof(*marks));
    }
    buffer_clear(&saved);
    return found != FOUND_LATER;
}

void paid_marks_save(struct paid_marks *marks, struct store *store, enum record_kind kind,
                     const struct chain_params *chain)
{
    if (!marks->has_changed)
        return;
    struct buffer out = buffer_init(SIZE_MAX);
    struct codec codec = codec_writer(CODEC_PACKED, &out);
    marks_fields(&codec, marks);
    record_put(store, kind, key_of(chain), buffer_view(&out));
    buffer_clear(&out);
    marks->has_changed = false;
}
