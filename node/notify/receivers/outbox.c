#include "node/notify/receivers/outbox.h"
#include <assert.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/pacing/backoff.h"
#include "node/base/encoding/codec.h"
#include "node/base/memory.h"
#include "node/base/collections/sorted.h"
#include "node/base/private.h"

#define KEY_SIZE        8 // be64 number
#define RECORD_VERSION  3
#define RECORD_SIZE_MAX 16384
// The first repetition follows soon, because most failures are short.
#define RETRY_MS_MIN (INT64_C(5) * 1000)
#define RETRY_MS_MAX (INT64_C(30) * 60 * 1000)
#define WAIT_MS_MAX  (INT64_C(24) * 3600 * 1000) // whatever the receiver asks for

// A message waits as its record, usually a tenth of its struct: a site can have thousands.
struct outbox_item {
    uint64_t number;
    uint64_t sequence; // of its put into the store; 0: it was loaded
    struct receiver_id receiver;
    const struct notify_kind *kind;
    bool is_guest;
    size_t size;
    uint8_t record[] __attribute__((counted_by(size)));
};

struct outbox {
    struct store *store;
    struct outbox_item **items; // by number
    size_t count, capacity;
    uint64_t last_number;
    struct waiting_message *lent;
};

static bool is_same(const struct receiver_id *a, const struct receiver_id *b)
{
    return memcmp(a->bytes, b->bytes, sizeof(a->bytes)) == 0;
}

static struct bytes_view make_key(uint64_t number, uint8_t key[KEY_SIZE])
{
    struct buffer buffer = buffer_init_fixed(key, KEY_SIZE);
    write_u64_be(&buffer, number);
    return (struct bytes_view){key, KEY_SIZE};
}

// Records of version 1 have a number instead of the kind's name, so this list must keep its order.
static void kind_field(struct codec *codec, uint8_t version, const struct notify_kind **kind)
{
    static const char *const numbered[] = {
        "worker_away",         "worker_back", "worker_low", "worker_usual",   "worker_rejects",
        "worker_unprofitable", "problem",     "solved",     "block",          "payment",
        "best_share",          "summary",     "test",       "chain_replaced", "deep_fork"};
    char name[NOTIFY_KIND_SIZE];
    snprintf(name, sizeof(name), "%s", *kind == nullptr ? "" : (*kind)->name);
    if (version == 1) {
        unsigned number = codec_enum(codec, "kind", 0, sizeof(numbered) / sizeof(numbered[0]));
        *kind = notify_kind_find(numbered[number]);
    } else {
        codec_text(codec, "kind", name, sizeof(name));
        *kind = notify_kind_find(name);
    }
    codec_require(codec, *kind != nullptr);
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
    // Earlier releases end the record here.
    if (!codec_has_more(codec))
        return;
    codec_wall(codec, "since", &message->since);
    codec_wall(codec, "until", &message->until);
    codec_text(codec, "device", message->device, sizeof(message->device));
}

static bool decode(struct bytes_view record, uint64_t number, struct waiting_message *waiting)
{
    struct codec codec = codec_reader(CODEC_PACKED, record.data, record.size);
    *waiting = (struct waiting_message){.number = number};
    message_fields(&codec, waiting);
    if (codec_has_more(&codec))
        codec_bool(&codec, "is_guest", &waiting->message.is_guest);
    return codec_is_done(&codec);
}

static const struct waiting_message *lend(const struct outbox *outbox,
                                          const struct outbox_item *item)
{
    decode((struct bytes_view){item->record, item->size}, item->number, outbox->lent);
    return outbox->lent;
}

static struct outbox_item *item_new(const struct waiting_message *waiting, struct bytes_view record)
{
    struct outbox_item *item = memory_new(1, sizeof(*item) + record.size);
    *item = (struct outbox_item){.number = waiting->number,
                                 .receiver = waiting->receiver,
                                 .kind = waiting->message.kind,
                                 .is_guest = waiting->message.is_guest,
                                 .size = record.size};
    memcpy(item->record, record.data, record.size);
    return item;
}

static void append(struct outbox *outbox, struct outbox_item *item)
{
    MEMORY_APPEND(outbox->items, outbox->count, outbox->capacity, item);
}

// Puts the record into the store, and returns a new item with it.
static struct outbox_item *save(const struct outbox *outbox, struct waiting_message *waiting)
{
    static_assert(sizeof(*waiting) + 1024 < RECORD_SIZE_MAX, "every message fits");
    uint8_t key[KEY_SIZE], bytes[RECORD_SIZE_MAX];
    struct buffer out = buffer_init_fixed(bytes, sizeof(bytes));
    struct codec codec = codec_writer(CODEC_PACKED, &out);
    message_fields(&codec, waiting);
    codec_bool(&codec, "is_guest", &waiting->message.is_guest);
    const struct bytes_view record = {bytes, out.size};
    struct outbox_item *item = item_new(waiting, record);
    item->sequence =
        record_put(outbox->store, RECORD_NOTIFY_OUTBOX, make_key(item->number, key), record);
    return item;
}

static void drop(struct outbox *outbox, size_t i)
{
    uint8_t key[KEY_SIZE];
    record_remove(outbox->store, RECORD_NOTIFY_OUTBOX, make_key(outbox->items[i]->number, key));
    free(outbox->items[i]);
    outbox->count--;
    memmove(&outbox->items[i], &outbox->items[i + 1],
            (outbox->count - i) * sizeof(struct outbox_item *));
}

// A lower rank is sent earlier and dropped later. A trouble and its end have the same rank, so that
// the last message that arrives describes the present state.
static int rank_of(const struct outbox_item *waiting, const struct outbox_queue *queue)
{
    const struct notify_kind *kind = waiting->kind;
    if (kind->level == NOTIFY_INFO && strcmp(kind->name, "test") == 0)
        return 0;
    if (queue->keeps_order)
        return 1;
    int first = waiting->is_guest ? 4 : 1;
    if (kind->level == NOTIFY_INFO && kind->end == nullptr)
        return first + 2;
    return kind->subject == NOTIFY_OF_COINS ? first + 1 : first;
}

static bool is_of(const struct outbox *outbox, size_t i, const struct outbox_queue *queue)
{
    return is_same(&outbox->items[i]->receiver, &queue->id);
}

static bool may_send(const struct outbox *outbox, const struct outbox_item *waiting)
{
    return !waiting->kind->awaits_disk || waiting->sequence <= store_durable(outbox->store);
}

static const struct outbox_item *find_first(const struct outbox *outbox,
                                            const struct outbox_queue *queue)
{
    const struct outbox_item *first = nullptr;
    for (size_t i = 0; i < outbox->count; i++) {
        if (is_of(outbox, i, queue) &&
            (first == nullptr || rank_of(outbox->items[i], queue) < rank_of(first, queue)) &&
            may_send(outbox, outbox->items[i]))
            first = outbox->items[i];
    }
    return first;
}

const struct waiting_message *outbox_find_first(const struct outbox *outbox,
                                                const struct outbox_queue *queue)
{
    const struct outbox_item *first = find_first(outbox, queue);
    return first == nullptr ? nullptr : lend(outbox, first);
}

// Chooses the message to send in place of the disputed one. The others take turns, because the
// receiver may refuse several of them, and one that it accepts has to come up in the end.
static const struct outbox_item *find_probe(const struct outbox *outbox,
                                            const struct outbox_queue *queue)
{
    const struct outbox_item *oldest = nullptr;
    for (size_t i = 0; i < outbox->count; i++) {
        const struct outbox_item *waiting = outbox->items[i];
        if (!is_of(outbox, i, queue) || waiting->number == queue->dispute.number ||
            !may_send(outbox, waiting))
            continue;
        if (waiting->number > queue->dispute.probe)
            return waiting;
        oldest = oldest == nullptr ? waiting : oldest;
    }
    return oldest;
}

static bool load_message(void *context, struct bytes_view key, struct bytes_view value)
{
    struct outbox *outbox = context;
    if (key.size != KEY_SIZE)
        return true;
    struct reader number = reader_init(key.data, key.size);
    outbox->last_number = read_u64_be(&number);
    if (decode(value, outbox->last_number, outbox->lent))
        append(outbox, item_new(outbox->lent, value));
    return true;
}

struct outbox *outbox_new(struct store *store)
{
    struct outbox *outbox = memory_new(1, sizeof(*outbox));
    outbox->store = store;
    outbox->lent = memory_new(1, sizeof(*outbox->lent));
    const struct record_walk walk = {
        .kind = RECORD_NOTIFY_OUTBOX, .visitor = load_message, .context = outbox};
    if (record_each(store, &walk) != FOUND_LATER)
        return outbox;
    outbox_free(outbox);
    return nullptr;
}

void outbox_free(struct outbox *outbox)
{
    if (outbox == nullptr)
        return;
    for (size_t i = 0; i < outbox->count; i++)
        free(outbox->items[i]);
    free(outbox->items);
    free(outbox->lent);
    free(outbox);
}

void outbox_withdraw(struct outbox *outbox,
                     bool (*is_withdrawn)(void *context, const struct notify_message *message),
                     void *context)
{
    for (size_t i = outbox->count; i > 0; i--) {
        if (is_withdrawn(context, &lend(outbox, outbox->items[i - 1])->message))
            drop(outbox, i - 1);
    }
}

void outbox_open_queue(const struct outbox *outbox, struct outbox_queue *queue)
{
    queue->waiting = 0;
    for (size_t i = 0; i < outbox->count; i++)
        queue->waiting += is_same(&outbox->items[i]->receiver, &queue->id) ? 1 : 0;
}

static bool is_before(const void *item, const void *number)
{
    return (*(struct outbox_item *const *)item)->number < *(const uint64_t *)number;
}

// Returns the index of the oldest message of this rank that may be dropped, or outbox->count. Each
// search continues the last one, because an event can add thousands of messages to a full queue.
// The message under way is passed over, but `rank_from` stays before it: it may wait again later.
static size_t find_oldest(const struct outbox *outbox, struct outbox_queue *queue, int rank)
{
    uint64_t *from = &queue->rank_from[rank];
    size_t i =
        sorted_index(from, outbox->items, outbox->count, sizeof(struct outbox_item *), is_before);
    bool has_passed_one = false;
    for (; i < outbox->count; i++) {
        const struct outbox_item *waiting = outbox->items[i];
        if (!has_passed_one)
            *from = waiting->number;
        if (!is_of(outbox, i, queue) || rank_of(waiting, queue) != rank)
            continue;
        if (waiting->number != queue->sending)
            break;
        has_passed_one = true;
    }
    return i;
}

static void trim(struct outbox *outbox, struct outbox_queue *queue)
{
    while (queue->waiting > queue->waiting_max) {
        size_t last = outbox->count;
        for (int rank = OUTBOX_RANKS - 1; rank >= 0 && last == outbox->count; rank--)
            last = find_oldest(outbox, queue, rank);
        assert(last < outbox->count);
        drop(outbox, last);
        queue->waiting--;
        queue->dropped++;
    }
}

// Ends a retry pause that only messages about guests have caused, so that other messages do not
// wait for it. A pause that the receiver has asked for stays.
static void end_pause_of_guests(struct outbox_queue *queue)
{
    if (queue->failures > 0 && queue->answer.wait_ms == 0)
        queue->next_at = (struct mono_time){};
    queue->failures = 0;
    queue->has_only_guests = false;
}

void outbox_add(struct outbox *outbox, struct outbox_queue *queue, const char *topic,
                const struct notify_message *message)
{
    struct waiting_message waiting = {.receiver = queue->id, .message = *message};
    private_unmark(waiting.message.title);
    private_unmark(waiting.message.text);
    // Receivers recognise a repeated message by its number. An empty outbox stores no last number,
    // so numbers begin at the time in order to rise over a restart.
    uint64_t number = (uint64_t)message->at.ms;
    waiting.number = number > outbox->last_number ? number : outbox->last_number + 1;
    outbox->last_number = waiting.number;
    memcpy(waiting.topic, topic, strnlen(topic, sizeof(waiting.topic) - 1));
    append(outbox, save(outbox, &waiting));
    queue->waiting++;
    trim(outbox, queue);
    if (queue->has_only_guests && !message->is_guest)
        end_pause_of_guests(queue);
    // A disputed message that was alone had no probe. This message can be one, and it must not wait
    // out a pause of up to 30 minutes at a receiver that may work.
    if (queue->waiting == 2 && queue->answer.result == OUTBOX_DISPUTED &&
        queue->answer.wait_ms == 0)
        queue->next_at = (struct mono_time){};
}

static void cancel_probe(struct outbox_queue *queue)
{
    if (queue->dispute.state == OUTBOX_PROBING)
        queue->dispute.state = OUTBOX_UNPROVEN;
}

const struct waiting_message *outbox_take(const struct outbox *outbox, struct outbox_queue *queue,
                                          struct now now)
{
    if (queue->state != OUTBOX_READY || queue->waiting == 0 || !mono_is_due(queue->next_at, now))
        return nullptr;
    const struct outbox_item *next =
        queue->dispute.state == OUTBOX_PROBING ? find_probe(outbox, queue) : nullptr;
    if (next != nullptr) {
        queue->dispute.probe = next->number;
    } else {
        cancel_probe(queue);
        next = find_first(outbox, queue);
        queue->has_only_guests = next != nullptr && next->is_guest;
    }
    queue->state = next == nullptr ? OUTBOX_READY : OUTBOX_SENDING;
    queue->sending = next == nullptr ? 0 : next->number;
    return next == nullptr ? nullptr : lend(outbox, next);
}

// Moves the dispute on by one answer. Returns OUTBOX_REFUSED instead of OUTBOX_DISPUTED once the
// message is proven to be the cause.
static enum outbox_result settle(struct outbox_queue *queue, enum outbox_result result)
{
    bool is_again = queue->sending == queue->dispute.number;
    enum outbox_dispute before = queue->dispute.state;
    queue->dispute.state = result == OUTBOX_DELIVERED ? OUTBOX_PROVEN : OUTBOX_UNPROVEN;
    if (result != OUTBOX_DISPUTED || before == OUTBOX_PROBING)
        return result;
    if (is_again && before == OUTBOX_PROVEN)
        return OUTBOX_REFUSED;
    queue->dispute.number = queue->sending;
    if (queue->waiting > 1)
        queue->dispute.state = OUTBOX_PROBING;
    return result;
}

void outbox_answered(struct outbox *outbox, struct outbox_queue *queue,
                     const struct outbox_answer *answer, struct now now)
{
    enum outbox_result result = settle(queue, answer->result);
    bool is_done = result == OUTBOX_DELIVERED || result == OUTBOX_REFUSED;
    uint64_t number = queue->sending;
    queue->sending = 0;
    queue->has_delivered = result == OUTBOX_DELIVERED;
    queue->answer = *answer;
    queue->answer.result = result;
    queue->state = result == OUTBOX_GONE ? OUTBOX_STOPPED : OUTBOX_READY;
    queue->failures = is_done ? 0 : queue->failures + 1;
    // A probe follows without the pause of a failure. If the operator repaired the receiver during
    // such a pause, the probe would arrive before an older message for no reason.
    int64_t wait_ms = is_done || queue->dispute.state == OUTBOX_PROBING
                          ? queue->pause_ms
                          : backoff_after(queue->failures, RETRY_MS_MIN, RETRY_MS_MAX);
    if (answer->wait_ms > 0)
        wait_ms = answer->wait_ms < WAIT_MS_MAX ? answer->wait_ms : WAIT_MS_MAX;
    queue->next_at = mono_after(now.mono, wait_ms);
    if (!is_done)
        return;
    size_t i = 0;
    while (outbox->items[i]->number != number)
        i++;
    drop(outbox, i);
    store_flush(outbox->store);
    queue->waiting--;
    queue->dropped += result == OUTBOX_REFUSED ? 1 : 0;
}

void outbox_hasten(struct outbox_queue *queue, struct now now)
{
    queue->next_at = now.mono;
    // A probe that is under way must still count as one when its answer arrives.
    if (queue->state == OUTBOX_SENDING)
        return;
    queue->state = OUTBOX_READY;
    cancel_probe(queue);
}

uint64_t outbox_last_number(const struct outbox *outbox)
{
    return outbox->last_number;
}

uint64_t outbox_oldest_number(const struct outbox *outbox, struct receiver_id id)
{
    for (size_t i = 0; i < outbox->count; i++) {
        if (is_same(&outbox->items[i]->receiver, &id))
            return outbox->items[i]->number;
    }
    return 0;
}

void outbox_pass(struct outbox *outbox, struct receiver_id id, uint64_t number_max,
                 struct outbox_queue *heir)
{
    for (size_t i = outbox->count; i > 0; i--) {
        struct outbox_item *waiting = outbox->items[i - 1];
        if (!is_same(&waiting->receiver, &id))
            continue;
        if (waiting->number > number_max) {
            drop(outbox, i - 1);
            continue;
        }
        struct waiting_message passed = *lend(outbox, waiting);
        passed.receiver = heir->id;
        heir->waiting++;
        outbox->items[i - 1] = save(outbox, &passed);
        free(waiting);
    }
    // The moved messages may be older than the places where the searches of trim have stopped.
    memset(heir->rank_from, 0, sizeof(heir->rank_from));
    trim(outbox, heir);
}

size_t outbox_keep(struct outbox *outbox, const struct receiver_id *ids, size_t count)
{
    size_t before = outbox->count;
    for (size_t i = outbox->count; i > 0; i--) {
        size_t j = 0;
        while (j < count && !is_same(&outbox->items[i - 1]->receiver, &ids[j]))
            j++;
        if (j == count)
            drop(outbox, i - 1);
    }
    return before - outbox->count;
}
