// Keeps a state in the store as records that fit one page each. A larger value needs contiguous
// free pages, for which the file would grow at every save. Two slots are written in turn, so an
// interrupted save leaves the previous state.
// The keys of RECORD_STANDINGS:
//   "/" || u8 slot || be32 0 -> u32 number of pieces
//   "/" || u8 slot || be32 n -> piece n of the encoded state, from 1
//   "0" to "3"               -> a whole encoded state, as earlier releases wrote it
#include "node/books/standings/state.h"

#define PIECE_SIZE     4000u // leaves room for the headers of page and record
#define PIECES_AT_ONCE 32u
#define STATE_SIZE_MAX (128u << 20)
#define SLOTS_COUNT    2u
#define WHOLES_COUNT   4u
#define KEY_SIZE       (1 + 1 + 4)

static struct bytes_view piece_key(unsigned slot, uint32_t number, uint8_t key[KEY_SIZE])
{
    struct buffer out = buffer_init_fixed(key, KEY_SIZE);
    write_u8(&out, '/');
    write_u8(&out, (uint8_t)slot);
    write_u32_be(&out, number);
    return (struct bytes_view){key, KEY_SIZE};
}

static struct bytes_view whole_key(unsigned number)
{
    static const uint8_t digits[WHOLES_COUNT] = {'0', '1', '2', '3'};
    return (struct bytes_view){&digits[number], 1};
}

static enum found read_pieces(struct store *store, unsigned slot, struct buffer *out)
{
    uint8_t key[KEY_SIZE];
    enum found found = record_get(store, RECORD_STANDINGS, piece_key(slot, 0, key), out);
    if (found != FOUND_YES)
        return found;
    struct reader reader = reader_init(out->data, out->size);
    uint32_t count = read_u32(&reader);
    buffer_reset(out);
    for (uint32_t i = 0; i < count && found == FOUND_YES; i++)
        found = record_get(store, RECORD_STANDINGS, piece_key(slot, i + 1, key), out);
    return found;
}

// source: a slot, or SLOTS_COUNT plus the number of a whole state. An invalid state is absent.
static enum found read_state(struct saved_states *saved, unsigned source,
                             struct standings_state *state)
{
    struct buffer bytes = buffer_init(STATE_SIZE_MAX);
    enum found found = source < SLOTS_COUNT ? read_pieces(saved->store, source, &bytes)
                                            : record_get(saved->store, RECORD_STANDINGS,
                                                         whole_key(source - SLOTS_COUNT), &bytes);
    saved->has_wholes = saved->has_wholes || (found == FOUND_YES && source >= SLOTS_COUNT);
    if (found == FOUND_YES && !state_decode(state, bytes.data, bytes.size))
        found = FOUND_NO;
    buffer_clear(&bytes);
    return found;
}

static bool is_better(const struct sharechain *chain, const struct standings_state *state,
                      const struct standings_state *other)
{
    bool can_continue = state_can_continue(state, chain);
    if (can_continue != state_can_continue(other, chain))
        return can_continue;
    return !other->at.is_known || state->at.time > other->at.time;
}

bool saved_load(struct saved_states *saved, const struct sharechain *chain,
                struct standings_state *state)
{
    for (unsigned source = 0; saved->store != nullptr && source < SLOTS_COUNT + WHOLES_COUNT;
         source++) {
        struct standings_state stored = {.env = state->env};
        enum found found = read_state(saved, source, &stored);
        if (found == FOUND_YES && is_better(chain, &stored, state)) {
            state_move(state, &stored);
            saved->slot = (source + 1) % SLOTS_COUNT;
        }
        state_clear(&stored);
        if (found == FOUND_LATER)
            return false;
    }
    return true;
}

void saved_begin(struct saved_states *saved, const struct standings_state *state)
{
    if (saved->store == nullptr)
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
    record_put(saved->store, RECORD_STANDINGS, piece_key(saved->slot, number, key),
               (struct bytes_view){bytes, size});
}

static void finish(struct saved_states *saved)
{
    struct buffer count = BUFFER_ON_STACK(4);
    write_u32(&count, saved->pieces_count);
    put_piece(saved, 0, count.data, count.size);
    for (unsigned i = 0; saved->has_wholes && i < WHOLES_COUNT; i++)
        record_remove(saved->store, RECORD_STANDINGS, whole_key(i));
    saved->has_wholes = false;
    saved->is_saving = false;
    saved->slot = (saved->slot + 1) % SLOTS_COUNT;
}

void saved_step(struct saved_states *saved, const struct standings_state *state)
{
    bool has_more = true;
    struct buffer bytes = buffer_init(STATE_SIZE_MAX);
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
