#include "stratum/login/user_name.h"

#include <stdlib.h>
#include <string.h>
#include "node/base/bytes.h"
#include "node/base/encoding/hex.h"
#include "node/base/memory.h"
#include "node/coin/address_typed.h"
#include "node/coin/pow/sha256.h"

#define MARK_HASH_SIZE   4
#define MARK_SIZE        (1 + 2 * MARK_HASH_SIZE)
#define ACCENTS_MAX      2 // per character; more would overlap adjacent lines
#define DIFFICULTY_LEAST 1e-12
#define DIFFICULTY_MOST  1e18

bool difficulty_is_sane(double difficulty)
{
    return difficulty >= DIFFICULTY_LEAST && difficulty <= DIFFICULTY_MOST;
}

static bool is_name_character(char c)
{
    return (c >= '0' && c <= '9') || (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z') ||
           (c != '\0' && strchr("._:~@=-", c) != nullptr);
}

static void write_hex(const char *text, size_t size, struct buffer *out)
{
    for (size_t i = 0; i < size; i++)
        write_format(out, "=%02X", (unsigned char)text[i]);
}

// Writes the first character of a text in visible form and returns its length in the text. *accents
// counts the accents before it.
static size_t write_safe(const char *text, size_t size, size_t *accents, struct buffer *out)
{
    uint32_t code;
    if (is_name_character(text[0])) {
        *accents = 0;
        write_u8(out, (uint8_t)text[0]);
        return 1;
    }
    size_t used = utf8_read(text, size, &code);
    *accents = utf8_is_accent(code) ? *accents + 1 : 0;
    if (utf8_is_hidden(code) || *accents > ACCENTS_MAX)
        write_hex(text, used, out);
    else if (code < 0x80)
        write_u8(out, '-');
    else
        write_bytes(out, text, used);
    return used;
}

void user_name_write_safe(struct text_span typed, size_t size_max, struct buffer *out)
{
    const char *text = typed.at;
    size_t size = typed.size, safe = 0;
    while (safe < size && is_name_character(text[safe]))
        safe++;
    // Fast path for a name that is already safe, because a proxy submits shares under many names.
    if (safe == size && size <= size_max) {
        write_bytes(out, text, size);
        return;
    }
    size_t begin = out->size, whole = out->size, accents = 0;
    bool is_readable = utf8_valid_size((struct text_span){text, size}) == size;
    for (size_t i = 0; i < size && out->size - begin <= size_max;) {
        if (out->size - begin + MARK_SIZE <= size_max)
            whole = out->size;
        if (is_readable || (unsigned char)text[i] < 0x80)
            i += write_safe(text + i, size - i, &accents, out);
        else
            write_hex(text + i++, 1, out); // in GBK or Latin-1
    }
    if (out->size - begin <= size_max)
        return;
    char hex[2 * MARK_HASH_SIZE + 1];
    struct hash256 hash = sha256_once(text, size);
    hex_encode(hash.bytes, MARK_HASH_SIZE, hex);
    out->size = whole;
    write_format(out, "~%s", hex);
}

static bool is_payable(const struct chain_params *params, const struct address_typed *address)
{
    struct script script;
    return address_decode(params, address->text, address->size, &script) == ADDRESS_OK;
}

// Reads the address at the start of a name, or one of each chain.
static void read_addresses(const char *raw, size_t size, struct login_chains chains,
                           struct address_typed *address, char aux_address[ADDRESS_SIZE_MAX + 1])
{
    struct address_typed first, second;
    const struct chain_params *aux = chains.aux != nullptr ? &chains.aux->params : nullptr;
    const char *comma = aux != nullptr ? memchr(raw, ',', size) : nullptr;
    size_t first_size = comma != nullptr ? (size_t)(comma - raw) : size;
    address_typed_read(chains.own, raw, first_size, address);
    if (comma == nullptr || address->separator != '\0') {
        address_typed_read(chains.own, raw, size, address); // a comma of the worker name
        return;
    }
    address_typed_read(aux, raw, first_size, &first);
    address_typed_read(aux, comma + 1, size - first_size - 1, &second);
    bool is_swapped = is_payable(aux, &first) && !is_payable(aux, &second);
    memcpy(aux_address, is_swapped ? first.text : second.text, sizeof(first.text));
    if (is_swapped)
        address_typed_read(chains.own, comma + 1, size - first_size - 1, address);
    address->separator = second.separator;
    address->remainder = first_size + 1 + second.remainder;
}

struct text_span user_name_read(struct text_span typed, struct login_chains chains,
                                struct user_name *name, char aux_address[ADDRESS_SIZE_MAX + 1])
{
    struct address_typed address;
    char text[LIMIT_USER_NAME + USER_NAME_SLACK + 1];
    memset(name, 0, sizeof(*name));
    aux_address[0] = '\0';
    read_addresses(typed.at, typed.size, chains, &address, aux_address);
    struct buffer out = buffer_init_fixed(text, sizeof(text));
    user_name_write_safe((struct text_span){address.text, address.size}, ADDRESS_SIZE_MAX, &out);
    name->address_size = (uint8_t)out.size;
    if (address.separator != '\0')
        write_u8(&out, (uint8_t)address.separator);
    name->worker_at = (uint8_t)out.size;
    size_t room = LIMIT_USER_NAME - out.size;
    struct text_span worker = {typed.at + address.remainder, typed.size - address.remainder};
    user_name_write_safe(worker, room < LIMIT_WORKER_NAME ? room : LIMIT_WORKER_NAME, &out);
    name->size = (uint8_t)out.size;
    memcpy(name->text, text, out.size);
    return worker;
}

#define CAPACITY_FIRST 4

// The slot with this hash, or the free slot for it. There is always a free one.
static uint32_t *find_slot(const struct names *names, uint32_t hash, uint64_t seed)
{
    uint32_t i = (uint32_t)((hash + 1) * (seed | 1) >> 32) & (names->capacity - 1);
    while (names->slots[i] != 0 && names->slots[i] != hash)
        i = (i + 1) & (names->capacity - 1);
    return &names->slots[i];
}

static void grow(struct names *names, uint64_t seed)
{
    struct names larger = {.capacity = names->capacity == 0 ? CAPACITY_FIRST : 2 * names->capacity,
                           .count = names->count};
    larger.slots = memory_new(larger.capacity, sizeof(*larger.slots));
    for (uint32_t i = 0; i < names->capacity; i++) {
        if (names->slots[i] != 0)
            *find_slot(&larger, names->slots[i], seed) = names->slots[i];
    }
    free(names->slots);
    *names = larger;
}

void names_add_hash(struct names *names, uint32_t hash, uint64_t seed)
{
    if (hash == 0 || names->count == LIMIT_SESSION_USERS ||
        (names->capacity > 0 && *find_slot(names, hash, seed) == hash))
        return;
    if (names->count >= names->capacity / 4 * 3)
        grow(names, seed);
    *find_slot(names, hash, seed) = hash;
    names->count++;
}

void names_add(struct names *names, const struct user_name *name, uint64_t seed)
{
    uint32_t hash;
    struct hash256 full = sha256_once(name->text, name->size);
    memcpy(&hash, full.bytes, sizeof(hash));
    names_add_hash(names, hash == 0 ? 1 : hash, seed);
}

void names_clear(struct names *names)
{
    free(names->slots);
    *names = (struct names){.slots = nullptr};
}
