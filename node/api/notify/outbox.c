#include "node/api/notify/outbox.h"
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/backoff.h"
#include "node/base/codec.h"
#include "node/base/memory.h"

#define KEY_NAME        "notify-out"
#define KEY_NAME_SIZE   (sizeof(KEY_NAME) - 1)
#define KEY_SIZE        (KEY_NAME_SIZE + 8)
#define RECORD_VERSION  3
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

// Version 1 has a number for the kind.
static void kind_field(struct codec *codec, uint8_t version, const struct notify_kind **kind)
{
    static const char *const numbered[] = {
        "worker_away",         "worker_back", "worker_low", "worker_usual",   "worker_rejects",
        "worker_unprofitable", "problem",     "solved",     "block",          "payment",
        "best_share",          "summary",     "test",       "chain_replaced", "deep_fork"};
    char name[NOTIFY_KIND_SIZE];
    snprintf(name, sizeof(name), "%s", *kind == NULL ? "" : (*kind)->name);
    if (version == 1) {
        unsigned number = codec_enum(codec, "kind", 0, sizeof(numbered) / sizeof(numbered[0]));
        *kind = notify_kind_find(numbered[number]);
    } else {
        codec_text(codec, "kind", name, sizeof(name));
        *kind = notify_kind_find(name);
    }
    codec_require(codec, *kind != NULL);
}

static void message_fields(struct codec *codec, struct waiting_message *waiting)
{
    struct notify_message *message = &waiting->message;
    uint8_t version = RECORD_VERSION;
    codec_u8(codec, "version", &version);
    codec_require(codec, version >= 1 && version <= RECORD_VERSION);
    codec_bytes(codec, "receiver", waiting->receiver.bytes, sizeof(waiting->receiver.bytes));
    codec_text16(codec, "topic", waiting->topic, sizeof(waiting->topic));
    kind_field(codec, version, &message->kind);
    codec_wall(codec, "at", &message->at);
    codec_text16(codec, "title", message->title, sizeof(message->title));
    codec_text16(codec, "text", message->text, sizeof(message->text));
    codec_text16(codec, "address", message->address, sizeof(message->address));
    codec_text16(codec, "code", message->code, sizeof(message->code));
    codec_text16(codec, "workers", message->workers, sizeof(message->workers));
    codec_u64(codec, "workers_count", &message->workers_count);
    codec_u64(codec, "sats", &message->sats);
    codec_i64(codec, "height", &message->height);
    if (version >= 3)
        codec_text(codec, "coin", message->coin, sizeof(message->coin));
}

static void save(const struct outbox *outbox, struct waiting_message *waiting)
{
    uint8_t key[KEY_SIZE];
    struct buffer out;
    if (outbox->store == NULL)
        return;
    buffer_init(&out, RECORD_SIZE_MAX);
    struct codec codec = codec_writer(CODEC_PACKED, &out);
    message_fields(&codec, waiting);
    make_key(waiting->number, key);
    if (codec_is_ok(&codec))
        store_put(outbox->store, STORE_META, key, KEY_SIZE, out.data, out.size);
    buffer_clear(&out);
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

// The oldest message of the queue; outbox->count if there is none.
static size_t find_first(const struct outbox *outbox, const struct outbox_queue *queue)
{
    size_t i = 0;
    while (i < outbox->count && !is_same(&outbox->items[i]->receiver, &queue->id))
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
    struct codec codec = codec_reader(CODEC_PACKED, value, value_size);
    struct waiting_message *waiting = memory_new(1, sizeof(*waiting));
    waiting->number = outbox->last_number = read_u64_be(&number);
    message_fields(&codec, waiting);
    if (codec_is_done(&codec))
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

void outbox_open_queue(const struct outbox *outbox, struct outbox_queue *queue)
{
    queue->waiting = 0;
    for (size_t i = 0; i < outbox->count; i++)
        queue->waiting += is_same(&outbox->items[i]->receiver, &queue->id) ? 1 : 0;
}

// The message being sent stays until its answer.
static void make_room(struct outbox *outbox, struct outbox_queue *queue)
{
    size_t i = find_first(outbox, queue);
    if (queue->is_sending) {
        do
            i++;
        while (i < outbox->count && !is_same(&outbox->items[i]->receiver, &queue->id));
    }
    if (queue->waiting < queue->waiting_max || i >= outbox->count)
        return;
    drop(outbox, i);
    queue->waiting--;
}

void outbox_add(struct outbox *outbox, struct outbox_queue *queue, const char *topic,
                const struct notify_message *message)
{
    make_room(outbox, queue);
    struct waiting_message *waiting = memory_new(1, sizeof(*waiting));
    // Starts from the time, so that numbers rise even after all messages were delivered.
    uint64_t number = (uint64_t)message->at.ms;
    waiting->number = number > outbox->last_number ? number : outbox->last_number + 1;
    outbox->last_number = waiting->number;
    waiting->receiver = queue->id;
    memcpy(waiting->topic, topic, strnlen(topic, sizeof(waiting->topic) - 1));
    // Without the unused end: thousands of messages can wait.
    memcpy(&waiting->message, message,
           offsetof(struct notify_message, workers) + strlen(message->workers));
    append(outbox, waiting);
    queue->waiting++;
    save(outbox, waiting);
}

const struct waiting_message *outbox_take(const struct outbox *outbox, struct outbox_queue *queue,
                                          struct now now)
{
    if (queue->is_sending || queue->waiting == 0 || !mono_is_due(queue->next_at, now))
        return NULL;
    size_t i = find_first(outbox, queue);
    if (i == outbox->count)
        return NULL;
    queue->is_sending = true;
    return outbox->items[i];
}

void outbox_answered(struct outbox *outbox, struct outbox_queue *queue,
                     const struct outbox_answer *answer, int64_t wait_ms, struct now now)
{
    size_t i = find_first(outbox, queue);
    queue->is_sending = false;
    queue->answer = *answer;
    queue->failures = answer->result == OUTBOX_FAILED ? queue->failures + 1 : 0;
    int64_t usual_ms =
        queue->failures > 0 ? backoff_after(queue->failures, RETRY_MS_MIN, RETRY_MS_MAX) : PAUSE_MS;
    if (wait_ms > OUTBOX_LIFE_MS)
        wait_ms = OUTBOX_LIFE_MS;
    queue->next_at = mono_after(now.mono, wait_ms > 0 ? wait_ms : usual_ms);
    if (answer->result == OUTBOX_FAILED || i == outbox->count)
        return;
    drop(outbox, i);
    queue->waiting--;
}

static struct outbox_queue *queue_of(const struct waiting_message *waiting,
                                     struct outbox_queue *const *queues, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (is_same(&waiting->receiver, &queues[i]->id))
            return queues[i];
    }
    return NULL;
}

void outbox_clean(struct outbox *outbox, struct outbox_queue *const *queues, size_t queues_count,
                  struct now now)
{
    for (size_t i = outbox->count; i > 0; i--) {
        const struct waiting_message *waiting = outbox->items[i - 1];
        struct outbox_queue *queue = queue_of(waiting, queues, queues_count);
        bool is_old = now.wall.ms - waiting->message.at.ms >= OUTBOX_LIFE_MS;
        if (queue != NULL && (!is_old || queue->is_sending))
            continue;
        if (queue != NULL)
            queue->waiting--;
        drop(outbox, i - 1);
    }
}
