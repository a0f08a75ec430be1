// Keeps a state in the store as records that fit one page each. A larger value needs contiguous
// free pages, for which the file would grow at every save. Two slots are written in turn, so an
// interrupted save leaves the previous state.
//   "standings/" || u8 slot || be32 0 -> u32 number of pieces
//   "standings/" || u8 slot || be32 n -> piece n of the encoded state, from 1
//   "standings0" to "standings3"      -> a whole encoded state, as earlier releases wrote it
#include <stdio.h>
#include <string.h>
#include "node/books/standings/standings_state.h"

#define PIECE_SIZE     4000u // leaves room for the headers of page and record
#define PIECES_AT_ONCE 32u
#define STATE_SIZE_MAX (128u << 20)
#define SLOTS_COUNT    2u
#define WHOLES_COUNT   4u
#define KEY_NAME       "standings/"
#define KEY_SIZE       (sizeof(KEY_NAME) - 1 + 1 + 4)

static void piece_key(unsigned slot, uint32_t number, uint8_t key[KEY_SIZE])
{
    struct buffer out;
    buffer_init_fixed(&out, key, KEY_SIZE);
    write_bytes(&out, KEY_NAME, sizeof(KEY_NAME) - 1);
    write_u8(&out, (uint8_t)slot);
    write_u32_be(&out, number);
}

static size_t whole_key(unsigned number, char key[24])
{
    return (size_t)snprintf(key, 24, "standings%u", number);
}

static bool read_pieces(struct store *store, unsigned slot, struct buffer *out)
{
    uint8_t key[KEY_SIZE];
    piece_key(slot, 0, key);
    if (!store_get(store, STORE_META, key, KEY_SIZE, out))
        return false;
    struct reader reader = reader_init(out->data, out->size);
    uint32_t count = read_u32(&reader);
    buffer_reset(out);
    for (uint32_t i = 0; i < count; i++) {
        piece_key(slot, i + 1, key);
        if (!store_get(store, STORE_META, key, KEY_SIZE, out))
            return false;
    }
    return true;
}

// source: a slot, or SLOTS_COUNT plus the number of a whole state.
static bool read_state(struct saved_states *saved, unsigned source, struct standings_state *state)
{
    char key[24];
    struct buffer bytes;
    buffer_init(&bytes, STATE_SIZE_MAX);
    bool is_there = source < SLOTS_COUNT ? read_pieces(saved->store, source, &bytes)
                                         : store_get(saved->store, STORE_META, key,
                                                     whole_key(source - SLOTS_COUNT, key), &bytes);
    saved->has_wholes = saved->has_wholes || (is_there && source >= SLOTS_COUNT);
    bool is_read = is_there && state_decode(state, bytes.data, bytes.size);
    buffer_clear(&bytes);
    return is_read;
}

static bool is_better(const struct sharechain *chain, const struct standings_state *state,
                      const struct standings_state *other)
{
    bool can_continue = state_can_continue(state, chain);
    if (can_continue != state_can_continue(other, chain))
        return can_continue;
    return !other->at.is_known || state->at.time > other->at.time;
}

void saved_load(struct saved_states *saved, const struct sharechain *chain,
                struct standings_state *state)
{
    for (unsigned source = 0; saved->store != NULL && source < SLOTS_COUNT + WHOLES_COUNT;
         source++) {
        struct standings_state found = {.env = state->env};
        if (read_state(saved, source, &found) && is_better(chain, &found, state)) {
            state_move(state, &found);
            saved->slot = (source + 1) % SLOTS_COUNT;
        }
        state_clear(&found);
    }
}

void saved_begin(struct saved_states *saved, const struct standings_state *state)
{
    if (saved->store == NULL)
        return;
    saved->is_saving = true;
    saved->pieces_count = 0;
    saved->encoder = (struct state_encoder){.parts_done = 0};
    saved_step(saved, state);
}

static void put_piece(const struct saved_states *saved, uint32_t number, const uint8_t *bytes,
                      size_t size)
{
    uint8_t key[KEY_SIZE];
    piece_key(saved->slot, number, key);
    store_put(saved->store, STORE_META, key, KEY_SIZE, bytes, size);
}

static void finish(struct saved_states *saved)
{
    uint8_t bytes[4];
    struct buffer count;
    buffer_init_fixed(&count, bytes, sizeof(bytes));
    write_u32(&count, saved->pieces_count);
    put_piece(saved, 0, count.data, count.size);
    for (unsigned i = 0; saved->has_wholes && i < WHOLES_COUNT; i++) {
        char key[24];
        store_remove(saved->store, STORE_META, key, whole_key(i, key));
    }
    saved->has_wholes = false;
    saved->is_saving = false;
    saved->slot = (saved->slot + 1) % SLOTS_COUNT;
}

void saved_step(struct saved_states *saved, const struct standings_state *state)
{
    struct buffer bytes;
    bool has_more = true;
    buffer_init(&bytes, STATE_SIZE_MAX);
    while (has_more && bytes.size < PIECES_AT_ONCE * PIECE_SIZE)
        has_more = state_encode_next(state, &saved->encoder, &bytes);
    for (size_t at = 0; at < bytes.size; at += PIECE_SIZE) {
        size_t left = bytes.size - at;
        put_piece(saved, ++saved->pieces_count, bytes.data + at,
                  left < PIECE_SIZE ? left : PIECE_SIZE);
    }
    buffer_clear(&bytes);
    if (!has_more)
        finish(saved);
}
