#include "node/api/notify/outbox.h"
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include "node/api/notify/saved_text.h"
#include "node/base/memory.h"

#define KEY_NAME        "notify-out"
#define KEY_NAME_SIZE   (sizeof(KEY_NAME) - 1)
#define KEY_SIZE        (KEY_NAME_SIZE + 8)
#define RECORD_VERSION  1
#define RECORD_SIZE_MAX 16384
// The first repetition follows soon, because most failures are short.
#define RETRY_MS_MIN (INT64_C(5) * 1000)
#define RETRY_MS_MAX (INT64_C(30) * 60 * 1000)
// Telegram allows one message a second in a chat.
#define PAUSE_MS 1000

struct outbox {
    struct store *store;
    struct waiting_message **items; // by number
    size_t count, capacity;
    uint64_t last_number;
};

static bool is_same(const struct receiver_id *a, const struct receiver_id *b)
{
    return memcmp(a->bytes, b->bytes, sizeof(a->bytes)) == 0;
}

static void make_key(uint64_t number, uint8_t key[KEY_SIZE])
{
    struct buffer buffer;
    buffer_init_fixed(&buffer, key, KEY_SIZE);
    write_bytes(&buffer, KEY_NAME, KEY_NAME_SIZE);
    write_u64_be(&buffer, number);
}

static void keep(const struct outbox *outbox, const struct waiting_message *waiting)
{
    const struct notify_message *message = &waiting->message;
    uint8_t key[KEY_SIZE];
    struct buffer out;
    if (outbox->store == NULL)
        return;
    buffer_init(&out, RECORD_SIZE_MAX);
    write_u8(&out, RECORD_VERSION);
    write_bytes(&out, waiting->receiver.bytes, sizeof(waiting->receiver.bytes));
    saved_text_write(&out, waiting->topic);
    write_u8(&out, (uint8_t)message->kind);
    write_u64(&out, (uint64_t)message->at.ms);
    saved_text_write(&out, message->title);
    saved_text_write(&out, message->text);
    saved_text_write(&out, message->address);
    saved_text_write(&out, message->code);
    saved_text_write(&out, message->workers);
    write_u64(&out, message->workers_count);
    write_u64(&out, message->sats);
    write_u64(&out, (uint64_t)message->height);
    make_key(waiting->number, key);
    if (!out.failed)
        store_put(outbox->store, STORE_META, key, KEY_SIZE, out.data, out.size);
    buffer_clear(&out);
}

static bool read_message(struct reader *reader, struct waiting_message *waiting)
{
    struct notify_message *message = &waiting->message;
    bool is_known = read_u8(reader) == RECORD_VERSION;
    read_bytes(reader, waiting->receiver.bytes, sizeof(waiting->receiver.bytes));
    saved_text_read(reader, waiting->topic, sizeof(waiting->topic));
    uint8_t kind = read_u8(reader);
    message->kind = kind < NOTIFY_KINDS_COUNT ? (enum notify_kind)kind : NOTIFY_TEST;
    message->at.ms = (int64_t)read_u64(reader);
    saved_text_read(reader, message->title, sizeof(message->title));
    saved_text_read(reader, message->text, sizeof(message->text));
    saved_text_read(reader, message->address, sizeof(message->address));
    saved_text_read(reader, message->code, sizeof(message->code));
    saved_text_read(reader, message->workers, sizeof(message->workers));
    message->workers_count = read_u64(reader);
    message->sats = read_u64(reader);
    message->height = (int64_t)read_u64(reader);
    return is_known && kind < NOTIFY_KINDS_COUNT && reader_is_done(reader);
}

static void append(struct outbox *outbox, struct waiting_message *waiting)
{
    outbox->items = memory_grow(outbox->items, outbox->count, &outbox->capacity,
                                sizeof(struct waiting_message *));
    outbox->items[outbox->count++] = waiting;
}

static void drop(struct outbox *outbox, size_t i)
{
    uint8_t key[KEY_SIZE];
    make_key(outbox->items[i]->number, key);
    if (outbox->store != NULL)
        store_remove(outbox->store, STORE_META, key, KEY_SIZE);
    free(outbox->items[i]);
    outbox->count--;
    memmove(&outbox->items[i], &outbox->items[i + 1],
            (outbox->count - i) * sizeof(struct waiting_message *));
}

// The oldest message of the lane; outbox->count if there is none.
static size_t find_first(const struct outbox *outbox, const struct outbox_lane *lane)
{
    size_t i = 0;
    while (i < outbox->count && !is_same(&outbox->items[i]->receiver, &lane->id))
        i++;
    return i;
}

static bool load_message(void *context, const void *key, size_t key_size, const void *value,
                         size_t value_size)
{
    struct outbox *outbox = context;
    if (key_size != KEY_SIZE || memcmp(key, KEY_NAME, KEY_NAME_SIZE) != 0)
        return false; // past the last
    struct reader number =
        reader_init((const uint8_t *)key + KEY_NAME_SIZE, key_size - KEY_NAME_SIZE);
    struct reader reader = reader_init(value, value_size);
    struct waiting_message *waiting = memory_new(1, sizeof(*waiting));
    waiting->number = outbox->last_number = read_u64_be(&number);
    if (read_message(&reader, waiting))
        append(outbox, waiting);
    else
        free(waiting);
    return true;
}

struct outbox *outbox_new(struct store *store)
{
    struct outbox *outbox = memory_new(1, sizeof(*outbox));
    outbox->store = store;
    if (store != NULL)
        store_each(store, STORE_META, KEY_NAME, KEY_NAME_SIZE, load_message, outbox);
    return outbox;
}

void outbox_free(struct outbox *outbox)
{
    if (outbox == NULL)
        return;
    for (size_t i = 0; i < outbox->count; i++)
        free(outbox->items[i]);
    free(outbox->items);
    free(outbox);
}

void outbox_open_lane(const struct outbox *outbox, struct outbox_lane *lane)
{
    lane->waiting = 0;
    for (size_t i = 0; i < outbox->count; i++)
        lane->waiting += is_same(&outbox->items[i]->receiver, &lane->id) ? 1 : 0;
}

// The message being sent stays until its answer.
static void make_room(struct outbox *outbox, struct outbox_lane *lane)
{
    size_t i = find_first(outbox, lane);
    if (lane->is_sending) {
        do
            i++;
        while (i < outbox->count && !is_same(&outbox->items[i]->receiver, &lane->id));
    }
    if (lane->waiting < lane->waiting_max || i >= outbox->count)
        return;
    drop(outbox, i);
    lane->waiting--;
}

void outbox_add(struct outbox *outbox, struct outbox_lane *lane, const char *topic,
                const struct notify_message *message)
{
    make_room(outbox, lane);
    struct waiting_message *waiting = memory_new(1, sizeof(*waiting));
    // Starts from the time, so that numbers rise even after all messages were delivered.
    uint64_t number = (uint64_t)message->at.ms;
    waiting->number = number > outbox->last_number ? number : outbox->last_number + 1;
    outbox->last_number = waiting->number;
    waiting->receiver = lane->id;
    memcpy(waiting->topic, topic, strnlen(topic, sizeof(waiting->topic) - 1));
    // Without the unused end: thousands of messages can wait.
    memcpy(&waiting->message, message,
           offsetof(struct notify_message, workers) + strlen(message->workers));
    append(outbox, waiting);
    lane->waiting++;
    keep(outbox, waiting);
}

const struct waiting_message *outbox_take(const struct outbox *outbox, struct outbox_lane *lane,
                                          struct now now)
{
    if (lane->is_sending || lane->waiting == 0 || !mono_is_due(lane->next_at, now))
        return NULL;
    size_t i = find_first(outbox, lane);
    if (i == outbox->count)
        return NULL;
    lane->is_sending = true;
    return outbox->items[i];
}

static int64_t retry_ms(unsigned failures)
{
    int64_t wait_ms = RETRY_MS_MIN;
    for (unsigned i = 1; i < failures && wait_ms < RETRY_MS_MAX; i++)
        wait_ms *= 2;
    return wait_ms < RETRY_MS_MAX ? wait_ms : RETRY_MS_MAX;
}

void outbox_answered(struct outbox *outbox, struct outbox_lane *lane,
                     const struct outbox_answer *answer, int64_t wait_ms, struct now now)
{
    size_t i = find_first(outbox, lane);
    lane->is_sending = false;
    lane->answer = *answer;
    lane->failures = answer->result == OUTBOX_FAILED ? lane->failures + 1 : 0;
    int64_t usual_ms = lane->failures > 0 ? retry_ms(lane->failures) : PAUSE_MS;
    if (wait_ms > OUTBOX_LIFE_MS)
        wait_ms = OUTBOX_LIFE_MS;
    lane->next_at = mono_after(now.mono, wait_ms > 0 ? wait_ms : usual_ms);
    if (answer->result == OUTBOX_FAILED || i == outbox->count)
        return;
    drop(outbox, i);
    lane->waiting--;
}

static struct outbox_lane *lane_of(const struct waiting_message *waiting,
                                   struct outbox_lane *const *lanes, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (is_same(&waiting->receiver, &lanes[i]->id))
            return lanes[i];
    }
    return NULL;
}

void outbox_clean(struct outbox *outbox, struct outbox_lane *const *lanes, size_t lanes_count,
                  struct now now)
{
    for (size_t i = outbox->count; i > 0; i--) {
        const struct waiting_message *waiting = outbox->items[i - 1];
        struct outbox_lane *lane = lane_of(waiting, lanes, lanes_count);
        bool is_old = now.wall.ms - waiting->message.at.ms >= OUTBOX_LIFE_MS;
        if (lane != NULL && (!is_old || lane->is_sending))
            continue;
        if (lane != NULL)
            lane->waiting--;
        drop(outbox, i - 1);
    }
}
