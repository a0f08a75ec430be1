#include "node/notify/messages/history.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/encoding/codec.h"
#include "node/base/memory.h"
#include "node/base/collections/ring.h"

#define KEY_SIZE        8 // be64 number
#define RECORD_SIZE_MAX 2048

// An entry as it is stored, which is a tenth of the size of its struct.
struct history_record {
    uint64_t number;
    struct script payout; // size 0: of the node
    size_t size;
    uint8_t bytes[] __attribute__((counted_by(size)));
};

struct history_list {
    struct history_record **records;
    size_t capacity;
    struct ring ring;
};

struct notify_history {
    struct store *store;
    // Separate, so that the events of many addresses do not displace those of the node, and guests
    // displace only each other.
    struct history_list of_node, of_addresses, of_guests;
    uint64_t last_number;
};

// False if the record is damaged, or of a kind that this version lacks.
static bool entry_fields(struct codec *codec, struct script *payout, struct history_entry *entry)
{
    char kind[NOTIFY_KIND_SIZE];
    snprintf(kind, sizeof(kind), "%s", entry->kind == nullptr ? "" : entry->kind->name);
    codec_script_or_none(codec, "payout", payout);
    codec_text(codec, "kind", kind, sizeof(kind));
    codec_wall(codec, "at", &entry->at);
    codec_wall(codec, "since", &entry->since);
    codec_wall(codec, "until", &entry->until);
    codec_text(codec, "title", entry->title, sizeof(entry->title));
    codec_text(codec, "text", entry->text, sizeof(entry->text));
    codec_text(codec, "code", entry->code, sizeof(entry->code));
    if (codec_has_more(codec)) // earlier releases end the record here
        codec_bool(codec, "is_guest", &entry->is_guest);
    if (codec_has_more(codec)) // or here
        codec_count(codec, "private_size", &entry->private_size, strlen(entry->text));
    entry->kind = notify_kind_find(kind);
    return codec_is_ok(codec) && entry->kind != nullptr;
}

static bool decode(const void *bytes, size_t size, struct script *payout,
                   struct history_entry *entry)
{
    struct codec codec = codec_reader(CODEC_PACKED, bytes, size);
    *payout = (struct script){.size = 0};
    *entry = (struct history_entry){.kind = nullptr};
    return entry_fields(&codec, payout, entry);
}

static struct bytes_view make_key(uint64_t number, uint8_t key[KEY_SIZE])
{
    struct buffer buffer = buffer_init_fixed(key, KEY_SIZE);
    write_u64_be(&buffer, number);
    return (struct bytes_view){key, KEY_SIZE};
}

// Keeps the record with the last number. Returns the number of the one that it displaces, or 0.
static uint64_t keep(struct notify_history *history, const struct script *payout, bool is_guest,
                     const void *bytes, size_t size)
{
    struct history_list *of_address = is_guest ? &history->of_guests : &history->of_addresses;
    struct history_list *list = payout->size == 0 ? &history->of_node : of_address;
    struct history_record **slot = &list->records[ring_push(&list->ring, list->capacity)];
    uint64_t displaced = *slot == nullptr ? 0 : (*slot)->number;
    free(*slot);
    *slot = memory_new(1, sizeof(**slot) + size);
    (*slot)->number = history->last_number;
    (*slot)->payout = *payout;
    (*slot)->size = size;
    memcpy((*slot)->bytes, bytes, size);
    return displaced;
}

static void add_message(struct notify_history *history, const struct script *payout,
                        const struct notify_message *message)
{
    struct script whose = *payout;
    struct history_entry entry = {.kind = message->kind,
                                  .at = message->at,
                                  .since = message->since,
                                  .until = message->until,
                                  .is_guest = message->is_guest,
                                  .private_size = message->private_size};
    uint8_t key[KEY_SIZE], bytes[RECORD_SIZE_MAX];
    memcpy(entry.title, message->title, sizeof(entry.title));
    memcpy(entry.text, message->text, sizeof(entry.text));
    memcpy(entry.code, message->code, sizeof(entry.code));
    struct buffer out = buffer_init_fixed(bytes, sizeof(bytes));
    struct codec codec = codec_writer(CODEC_PACKED, &out);
    if (!entry_fields(&codec, &whose, &entry))
        return;
    record_put(history->store, RECORD_NOTIFY_HISTORY, make_key(++history->last_number, key),
               buffer_view(&out));
    uint64_t displaced = keep(history, payout, entry.is_guest, out.data, out.size);
    if (displaced != 0)
        record_remove(history->store, RECORD_NOTIFY_HISTORY, make_key(displaced, key));
}

void history_add(struct notify_history *history, const struct script *payout,
                 const struct notify_message *message)
{
    // Each morning, the summaries of many owners would displace the events of the night.
    if (payout == nullptr)
        add_message(history, &(struct script){.size = 0}, message);
    else if (strcmp(message->kind->name, "summary") != 0)
        add_message(history, payout, message);
}

// nullptr after the oldest one.
static const struct history_record *find_from_newest(const struct history_list *list, size_t i)
{
    return i < list->ring.count ? list->records[ring_from_newest(&list->ring, i, list->capacity)]
                                : nullptr;
}

struct history_walk {
    const struct history_list *lists[2];
    size_t taken[2];
};

// The newest record that is left in either list; nullptr: none.
static const struct history_record *take_newest(struct history_walk *walk)
{
    const struct history_record *next[] = {find_from_newest(walk->lists[0], walk->taken[0]),
                                           find_from_newest(walk->lists[1], walk->taken[1])};
    size_t i =
        next[0] == nullptr || (next[1] != nullptr && next[1]->number > next[0]->number) ? 1 : 0;
    walk->taken[i]++;
    return next[i];
}

void history_each(const struct notify_history *history, const struct script *payout, uint64_t from,
                  history_seen *seen, void *visitor)
{
    const struct history_list empty = {.records = nullptr};
    struct history_walk walk = {.lists = {&history->of_addresses, &history->of_guests}};
    if (payout == nullptr)
        walk = (struct history_walk){.lists = {&history->of_node, &empty}};
    for (const struct history_record *record; (record = take_newest(&walk)) != nullptr;) {
        struct history_entry entry;
        struct script whose;
        if (record->number > from ||
            (payout != nullptr && !script_equal(&record->payout, payout)) ||
            !decode(record->bytes, record->size, &whose, &entry))
            continue;
        entry.number = record->number;
        if (!seen(visitor, &entry))
            return;
    }
}

static bool load_record(void *context, struct bytes_view key, struct bytes_view value)
{
    struct notify_history *history = context;
    struct history_entry entry;
    struct script payout;
    if (key.size != KEY_SIZE)
        return true;
    struct reader number = reader_init(key.data, key.size);
    history->last_number = read_u64_be(&number);
    // A damaged record is kept too, so that it is removed in its turn.
    (void)decode(value.data, value.size, &payout, &entry);
    (void)keep(history, &payout, entry.is_guest, value.data, value.size);
    return true;
}

static struct history_list make_list(size_t capacity)
{
    return (struct history_list){.records = memory_new(capacity, sizeof(struct history_record *)),
                                 .capacity = capacity};
}

static void clear_list(struct history_list *list)
{
    for (size_t i = 0; i < list->ring.count; i++)
        free(list->records[ring_at(&list->ring, i, list->capacity)]);
    free(list->records);
}

struct notify_history *history_new(struct store *store)
{
    struct notify_history *history = memory_new(1, sizeof(*history));
    history->store = store;
    history->of_node = make_list(HISTORY_NODE_MAX);
    history->of_addresses = make_list(HISTORY_ADDRESSES_MAX);
    history->of_guests = make_list(HISTORY_GUESTS_MAX);
    const struct record_walk walk = {
        .kind = RECORD_NOTIFY_HISTORY, .visitor = load_record, .context = history};
    if (record_each(store, &walk) != FOUND_LATER)
        return history;
    history_free(history);
    return nullptr;
}

void history_free(struct notify_history *history)
{
    if (history == nullptr)
        return;
    clear_list(&history->of_node);
    clear_list(&history->of_addresses);
    clear_list(&history->of_guests);
    free(history);
}
