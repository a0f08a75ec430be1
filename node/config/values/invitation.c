#include "node/config/values/invitation.h"
#include <string.h>
#include "node/base/encoding/hex.h"
#include "node/coin/bech32.h"

#define DATA_SIZE_MAX ((INVITATION_VALUES_MAX - BECH32_CHECKSUM_SIZE) * 5 / 8)
#define KEY_SIZE      32
#define MALFORMED     "the invitation is malformed: "

// A reader skips an unknown type only if it is odd, so a new optional field needs an odd type.
enum invitation_field { FIELD_POOL, FIELD_SEED, FIELD_SECRET, FIELD_RENDEZVOUS, FIELD_MAKER = 5 };

// Seeds are written to logs and configuration files, where other characters have a meaning.
static bool is_address(struct text_span text)
{
    static const char allowed[] =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-_:[]";
    char host[CONFIG_HOST_SIZE];
    uint16_t port;
    struct error wrong;
    for (size_t i = 0; i < text.size; i++) {
        if (memchr(allowed, text.at[i], sizeof(allowed) - 1) == nullptr)
            return false;
    }
    return text.size <= INVITATION_FIELD_MAX - KEY_SIZE &&
           host_port_parse(text, host, &port, &wrong);
}

bool invitation_add_seed(struct invitation *invitation, struct text_span address,
                         const uint8_t key[32])
{
    if (invitation->seeds_count == INVITATION_SEEDS_MAX || !is_address(address))
        return false;
    char *seed = invitation->seeds[invitation->seeds_count++];
    memcpy(seed, address.at, address.size);
    seed[address.size] = '/';
    hex_encode(key, KEY_SIZE, seed + address.size + 1);
    return true;
}

static void write_head(struct buffer *out, enum invitation_field type, size_t size)
{
    write_u8(out, (uint8_t)type);
    write_u8(out, (uint8_t)size);
}

// Both keys and secrets have 64 digits.
static void write_key(struct buffer *out, const char *hex)
{
    uint8_t key[KEY_SIZE];
    bool is_hex = hex_decode(hex, strlen(hex), key, sizeof(key));
    assert(is_hex);
    write_bytes(out, key, sizeof(key));
    explicit_bzero(key, sizeof(key));
}

static void write_fields(const struct invitation *invitation, struct buffer *out)
{
    write_head(out, FIELD_POOL, invitation->pool_size);
    write_bytes(out, invitation->pool, invitation->pool_size);
    for (size_t i = 0; i < invitation->seeds_count; i++) {
        const char *seed = invitation->seeds[i];
        size_t address_size = strcspn(seed, "/");
        write_head(out, FIELD_SEED, KEY_SIZE + address_size);
        write_key(out, seed + address_size + 1);
        write_bytes(out, seed, address_size);
    }
    if (invitation->secret[0] != '\0') {
        write_head(out, FIELD_SECRET, INVITATION_SECRET_SIZE);
        write_key(out, invitation->secret);
    }
    if (invitation->has_rendezvous)
        write_head(out, FIELD_RENDEZVOUS, 0);
    if (invitation->maker[0] != '\0') {
        write_head(out, FIELD_MAKER, KEY_SIZE);
        write_key(out, invitation->maker);
    }
}

bool invitation_encode(const struct invitation *invitation, char out[INVITATION_TEXT_SIZE])
{
    uint8_t bytes[DATA_SIZE_MAX], values[INVITATION_VALUES_MAX];
    struct buffer data = buffer_init_fixed(bytes, sizeof(bytes));
    write_fields(invitation, &data);
    if (!data.failed)
        bech32_write(BECH32M, INVITATION_PREFIX, values,
                     bech32_from_bytes(bytes, data.size, values), out);
    explicit_bzero(bytes, sizeof(bytes));
    explicit_bzero(values, sizeof(values));
    return !data.failed;
}

static bool fail(struct error *error, const char *text)
{
    return error_set(error, "%s; ask for a new one", text);
}

static bool read_pool(struct bytes_view value, struct invitation *invitation, struct error *error)
{
    if (invitation->pool_size > 0)
        return fail(error, MALFORMED "it has two pools");
    memcpy(invitation->pool, value.data, value.size);
    invitation->pool_size = value.size;
    return value.size > 0 || fail(error, MALFORMED "its pool is empty");
}

static bool read_seed(struct bytes_view value, struct invitation *invitation, struct error *error)
{
    if (invitation->seeds_count == INVITATION_SEEDS_MAX)
        return fail(error, MALFORMED "it has more than four seeds");
    if (value.size <= KEY_SIZE)
        return fail(error, MALFORMED "a seed is too short for a key and HOST:PORT");
    struct text_span address = {(const char *)value.data + KEY_SIZE, value.size - KEY_SIZE};
    return invitation_add_seed(invitation, address, value.data) ||
           fail(error, MALFORMED "a seed has no valid HOST:PORT");
}

static bool read_secret(struct bytes_view value, struct invitation *invitation, struct error *error)
{
    static const uint8_t zeros[INVITATION_SECRET_SIZE] = {};
    if (invitation->secret[0] != '\0')
        return fail(error, MALFORMED "it has two secrets");
    if (value.size != INVITATION_SECRET_SIZE || memcmp(value.data, zeros, value.size) == 0)
        return fail(error, MALFORMED "its secret is not 32 random bytes");
    hex_encode(value.data, value.size, invitation->secret);
    return true;
}

static bool read_maker(struct bytes_view value, struct invitation *invitation, struct error *error)
{
    if (invitation->maker[0] != '\0')
        return fail(error, MALFORMED "it has two makers");
    if (value.size != KEY_SIZE)
        return fail(error, MALFORMED "the id of its maker is not 32 bytes");
    hex_encode(value.data, value.size, invitation->maker);
    return true;
}

static bool read_field(struct reader *reader, struct invitation *invitation, struct error *error)
{
    uint8_t type = read_u8(reader);
    struct bytes_view value = {.size = read_u8(reader)};
    value.data = read_view(reader, value.size);
    if (reader->failed)
        return fail(error, MALFORMED "its last field is cut short");
    switch (type) {
    case FIELD_POOL:
        return read_pool(value, invitation, error);
    case FIELD_SEED:
        return read_seed(value, invitation, error);
    case FIELD_SECRET:
        return read_secret(value, invitation, error);
    case FIELD_RENDEZVOUS:
        invitation->has_rendezvous = true;
        return value.size == 0 || fail(error, MALFORMED "its field for rendezvous is not empty");
    case FIELD_MAKER:
        return read_maker(value, invitation, error);
    default:
        if (type % 2 == 0)
            error_set(error,
                      "the invitation has a field of the unknown type %u, which needs a newer "
                      "release: update shoal",
                      type);
        return type % 2 == 1;
    }
}

bool invitation_decode(const uint8_t *values, size_t count, struct invitation *invitation,
                       struct error *error)
{
    uint8_t bytes[DATA_SIZE_MAX];
    size_t size;
    memset(invitation, 0, sizeof(*invitation));
    bool is_good = bech32_to_bytes(values, count, bytes, sizeof(bytes), &size) ||
                   fail(error, MALFORMED "its padding is not valid");
    struct reader reader = reader_init(bytes, size);
    while (is_good && reader.left > 0)
        is_good = read_field(&reader, invitation, error);
    explicit_bzero(bytes, sizeof(bytes));
    return is_good && (invitation->pool_size > 0 || fail(error, MALFORMED "it has no pool"));
}

bool invitation_has_whole_fields(const uint8_t *values, size_t count)
{
    uint8_t bytes[DATA_SIZE_MAX];
    size_t size, end = 0;
    (void)bech32_to_bytes(values, count, bytes, sizeof(bytes), &size); // the padding may be wrong
    while (end + 2 <= size)
        end += 2 + (size_t)bytes[end + 1];
    explicit_bzero(bytes, sizeof(bytes));
    return end > 0 && (end * 8 + 4) / 5 == count;
}

bool invitation_equal(const struct invitation *a, const struct invitation *b)
{
    return a->pool_size == b->pool_size && memcmp(a->pool, b->pool, a->pool_size) == 0 &&
           memcmp(a->seeds, b->seeds, sizeof(a->seeds)) == 0 && strcmp(a->secret, b->secret) == 0 &&
           a->has_rendezvous == b->has_rendezvous && strcmp(a->maker, b->maker) == 0;
}

void invitation_clear(struct invitation *invitation)
{
    explicit_bzero(invitation, sizeof(*invitation));
}
