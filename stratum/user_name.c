#include "stratum/user_name.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include "node/base/bytes.h"
#include "node/base/hex.h"
#include "node/base/memory.h"
#include "node/base/plain_text.h"
#include "node/coin/address_typed.h"
#include "node/coin/pow/sha256.h"

#define RAW_SIZE_MAX     512
#define PIECE_SIZE_MAX   (3 * UTF8_SIZE_MAX) // of one character, as in =E2=80=AE
#define MARK_HASH_SIZE   4
#define MARK_SIZE        (1 + 2 * MARK_HASH_SIZE)
#define SEPARATORS       ",; " // of the options in a password
#define ACCENTS_MAX      2     // per character; more would overlap adjacent lines
#define DIFFICULTY_LEAST 1e-12
#define DIFFICULTY_MOST  1e18

bool difficulty_is_sane(double difficulty)
{
    return difficulty >= DIFFICULTY_LEAST && difficulty <= DIFFICULTY_MOST;
}

static bool is_name_character(char c)
{
    return (c >= '0' && c <= '9') || (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z') ||
           (c != '\0' && strchr("._:~@=-", c) != NULL);
}

static double number_of(const char *text, size_t size)
{
    struct line_value value = {.kind = LINE_TEXT, .text = text, .size = (uint32_t)size};
    double number;
    return line_to_double(&value, &number) && difficulty_is_sane(number) ? number : 0;
}

// Some firmware encodes all but letters, digits and a few other characters, as in %40.
static size_t unescape(char *text, size_t size)
{
    size_t kept = 0;
    for (size_t i = 0; i < size; i++) {
        int byte = hex_percent(text + i, size - i);
        text[kept++] = byte >= 0 ? (char)byte : text[i];
        i += byte >= 0 ? 2 : 0;
    }
    return kept;
}

// The length of the last character of a text; 0 if it is not valid UTF-8.
static size_t last_character(const char *text, size_t size, uint32_t *code)
{
    size_t begin = size - 1;
    while (begin > 0 && ((unsigned char)text[begin] & 0xc0) == 0x80)
        begin--;
    size_t used = utf8_read(text + begin, size - begin, code);
    return begin + used == size ? used : 0;
}

// Removes spaces and quotes, which are often copied with a name. Returns the new size.
static size_t trim(char *text, size_t size)
{
    uint32_t code;
    size_t begin = 0, used;
    while (size > 0 && (used = last_character(text, size, &code)) > 0 && utf8_is_blank(code))
        size -= used;
    while ((used = utf8_read(text + begin, size - begin, &code)) > 0 && utf8_is_blank(code))
        begin += used;
    while (size - begin >= 2 && strchr("\"'`", text[begin]) != NULL &&
           text[size - 1] == text[begin]) {
        begin++;
        size--;
    }
    memmove(text, text + begin, size - begin);
    return size - begin;
}

static bool is_key(const char *text, size_t size, const char *key)
{
    return size == strlen(key) && strncasecmp(text, key, size) == 0;
}

static bool is_digit(char c)
{
    return c >= '0' && c <= '9';
}

// An option of a password, without the spaces around its parts.
struct password_option {
    const char *key, *value; // value: NULL if there is none
    size_t key_size, value_size;
};

// True also for "solo20" and "solo:20".
static bool is_solo(const struct password_option *option)
{
    const size_t size = strlen("solo");
    return option->key_size >= size && strncasecmp(option->key, "solo", size) == 0 &&
           (option->key_size == size || is_digit(option->key[size]) || option->key[size] == ':');
}

// A mistake is not ignored: the miner would be paid in another way than it expects.
static struct solo_wish read_solo(const struct password_option *option)
{
    struct solo_wish wish = {.is_given = true, .percent = 100};
    const char *value = option->value;
    unsigned percent = 0;
    size_t digits = 0;
    if (value == NULL) {
        wish.is_bad = !is_key(option->key, option->key_size, "solo");
        wish.percent = wish.is_bad ? 0 : 100;
        return wish;
    }
    while (digits < option->value_size && digits < 4 && is_digit(value[digits]))
        percent = 10 * percent + (unsigned)(value[digits++] - '0');
    size_t end = digits + (digits < option->value_size && value[digits] == '%' ? 1 : 0);
    wish.is_bad = percent < 1 || percent > 100 || end != option->value_size;
    wish.percent = wish.is_bad ? 0 : (uint8_t)percent;
    return wish;
}

static void read_option(const struct password_option *option, const char *aux_key,
                        struct password_options *options)
{
    if (is_solo(option)) {
        options->solo = read_solo(option);
        return;
    }
    if (option->value == NULL)
        return;
    if (is_key(option->key, option->key_size, "team")) {
        options->has_bad_team = !team_from_text(option->value, option->value_size, &options->team);
        return;
    }
    if (aux_key != NULL && is_key(option->key, option->key_size, aux_key)) {
        struct address_typed address;
        address_typed_read(option->value, option->value_size, &address);
        memcpy(options->aux, address.text, sizeof(options->aux));
        return;
    }
    double number = number_of(option->value, option->value_size);
    if (number <= 0)
        return;
    if (is_key(option->key, option->key_size, "d") || is_key(option->key, option->key_size, "diff"))
        options->fixed = number;
    else if (is_key(option->key, option->key_size, "sd"))
        options->start = number;
    else if (is_key(option->key, option->key_size, "md"))
        options->min = number;
}

// Replaces quotes and blanks of any width, which people copy with an option, by spaces.
static void blank_out(char *text, size_t size)
{
    uint32_t code = 0;
    for (size_t i = 0, used; i<size; i += used> 0 ? used : 1) {
        used = utf8_read(text + i, size - i, &code);
        bool is_quote =
            code == '"' || code == '\'' || code == '`' || (code >= 0x2018 && code <= 0x201f);
        if (used > 0 && (is_quote || utf8_is_blank(code)))
            memset(text + i, ' ', used);
    }
}

// Both parts of "solo 20" are of one option.
static bool has_value(const struct password_option *option, const char *rest)
{
    return *rest == '=' || (is_solo(option) && is_digit(*rest));
}

static void read_options(const char *raw, size_t size, const char *aux_key,
                         struct password_options *options)
{
    char text[RAW_SIZE_MAX + 1];
    *options = (struct password_options){.fixed = 0};
    memcpy(text, raw, size);
    text[size] = '\0';
    blank_out(text, size);
    const char *at = text;
    while (*at != '\0') {
        struct password_option option = {.key = at, .key_size = strcspn(at, "=" SEPARATORS)};
        at += option.key_size + strspn(at + option.key_size, " ");
        if (has_value(&option, at)) {
            option.value = at + (*at == '=' ? 1 : 0);
            option.value += strspn(option.value, " ");
            option.value_size = strcspn(option.value, SEPARATORS);
            at = option.value + option.value_size;
        }
        read_option(&option, aux_key, options);
        at += strspn(at, SEPARATORS);
    }
}

void password_parse(const struct line_value *value, const char *aux_key,
                    struct password_options *options)
{
    char text[RAW_SIZE_MAX];
    size_t size;
    if (line_to_text(value, text, sizeof(text), &size))
        read_options(text, unescape(text, size), aux_key, options);
    else
        *options = (struct password_options){.fixed = 0};
}

static void read_wish(const char *text, size_t size, struct user_wishes *wishes)
{
    struct password_options options;
    read_options(text, size, NULL, &options);
    if (options.solo.is_given)
        wishes->solo = options.solo;
    double difficulty = number_of(text, size);
    if (difficulty > 0)
        wishes->difficulty = difficulty;
}

// Removes "@team", "+number" and "+solo" from the end, in any order. Returns the size of the rest.
static size_t cut_wishes(const char *raw, size_t size, struct user_wishes *wishes)
{
    size_t kept = size, end = size;
    bool has_team = false;
    memset(wishes, 0, sizeof(*wishes));
    for (size_t at = size; at > 0; at--) {
        const char *text = raw + at;
        if (text[-1] == '+') {
            read_wish(text, end - at, wishes);
            end = at - 1;
            kept = end;
        } else if (text[-1] == '@' && !has_team) {
            has_team = true;
            wishes->has_bad_team = !team_from_text(text, end - at, &wishes->team);
            end = at - 1;
            kept = wishes->has_bad_team ? kept : end;
        }
    }
    return kept;
}

static void write_hex(const char *text, size_t size, struct buffer *out)
{
    for (size_t i = 0; i < size; i++)
        write_format(out, "=%02X", (unsigned char)text[i]);
}

static bool is_utf8(const char *text, size_t size)
{
    uint32_t code;
    size_t at = 0, used = 1;
    while (at < size && used > 0) {
        used = utf8_read(text + at, size - at, &code);
        at += used;
    }
    return at == size;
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

// Appends up to size_max bytes. A longer name is truncated and ends with a hash, so that different
// names stay different.
static void write_name(const char *text, size_t size, size_t size_max, struct buffer *out)
{
    size_t begin = out->size, whole = out->size, accents = 0;
    bool is_readable = is_utf8(text, size);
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
    struct hash256 hash;
    char hex[2 * MARK_HASH_SIZE + 1];
    sha256_once(text, size, &hash);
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
static void read_addresses(const char *raw, size_t size, const struct chain_params *aux,
                           struct address_typed *address, struct user_wishes *wishes)
{
    struct address_typed second;
    const char *comma = aux != NULL ? memchr(raw, ',', size) : NULL;
    size_t first_size = comma != NULL ? (size_t)(comma - raw) : size;
    address_typed_read(raw, first_size, address);
    if (comma == NULL || address->separator != '\0') {
        address_typed_read(raw, size, address); // a comma of the worker name
        return;
    }
    address_typed_read(comma + 1, size - first_size - 1, &second);
    char separator = second.separator;
    size_t rest = first_size + 1 + second.rest;
    bool is_swapped = is_payable(aux, address) && !is_payable(aux, &second);
    const struct address_typed *other = is_swapped ? address : &second;
    memcpy(wishes->aux, other->text, sizeof(wishes->aux));
    if (is_swapped)
        *address = second;
    address->separator = separator;
    address->rest = rest;
}

bool user_name_parse(const struct line_value *value, const struct chain_params *aux,
                     struct user_name *name, struct user_wishes *wishes)
{
    char raw[RAW_SIZE_MAX];
    size_t size;
    struct address_typed address;
    struct buffer out;
    memset(wishes, 0, sizeof(*wishes));
    memset(name, 0, sizeof(*name));
    if (!line_to_text(value, raw, sizeof(raw), &size))
        return false;
    size = cut_wishes(raw, trim(raw, unescape(raw, size)), wishes);
    read_addresses(raw, size, aux, &address, wishes);
    char text[LIMIT_USER_NAME + PIECE_SIZE_MAX + 1];
    buffer_init_fixed(&out, text, sizeof(text));
    write_name(address.text, address.size, ADDRESS_SIZE_MAX, &out);
    name->address_size = (uint8_t)out.size;
    if (address.separator != '\0')
        write_u8(&out, (uint8_t)address.separator);
    name->worker_at = (uint8_t)out.size;
    size_t room = LIMIT_USER_NAME - out.size;
    write_name(raw + address.rest, size - address.rest,
               room < LIMIT_WORKER_NAME ? room : LIMIT_WORKER_NAME, &out);
    name->size = (uint8_t)out.size;
    memcpy(name->text, text, out.size);
    return out.size > 0;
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
    struct hash256 full;
    uint32_t hash;
    sha256_once(name->text, name->size, &full);
    memcpy(&hash, full.bytes, sizeof(hash));
    names_add_hash(names, hash == 0 ? 1 : hash, seed);
}

void names_clear(struct names *names)
{
    free(names->slots);
    *names = (struct names){.slots = NULL};
}
