// Any bytes as pasted text, and as the fields of an invitation with a valid checksum. Each is
// refused with a sentence, or reads back the same after writing. So does its pool.
#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/coin/bech32.h"
#include "node/config/check.h"
#include "node/config/values/invitation_text.h"
#include "node/config/values/text_file.h"
#include "sharechain/pool/canonical.h"

#define FIELDS_SIZE_MAX 700 // more than an invitation holds

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void check_pool(const struct invitation *invitation)
{
    struct pool pool;
    struct pool_error error;
    uint8_t bytes[INVITATION_FIELD_MAX];
    if (!pool_canonical_read(invitation->pool, invitation->pool_size, &pool, &error)) {
        assert(error.cause.text[0] != '\0');
        return;
    }
    struct buffer again = buffer_init_fixed(bytes, sizeof(bytes));
    pool_write_canonical(&pool, &again);
    assert(again.size == invitation->pool_size && memcmp(bytes, invitation->pool, again.size) == 0);
}

static void check_text(struct text_span text)
{
    struct invitation invitation, again;
    struct seed_name seed;
    struct error wrong;
    char written[INVITATION_TEXT_SIZE];
    struct error error = {};
    if (invitation_text_read(text, &invitation, &error) != INVITATION_OK) {
        assert(error.text[0] != '\0');
        return;
    }
    for (size_t i = 0; i < invitation.seeds_count; i++)
        assert(seed_name_parse(invitation.seeds[i], &seed, &wrong));
    assert(invitation_encode(&invitation, written));
    assert(invitation_text_read(text_span_of(written), &again, &error) == INVITATION_OK);
    assert(invitation_equal(&invitation, &again));
    check_pool(&invitation);
}

static void check_file(const uint8_t *data, size_t size)
{
    struct error wrong;
    struct buffer text = buffer_init(2 * size + 1);
    assert(text_file_decode(data, size, &text, &wrong) || wrong.code == ERROR_NOT_UTF8);
    assert(text.size == 0 || memchr(text.data, '\0', text.size) == nullptr);
    buffer_clear(&text);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    uint8_t values[2 * FIELDS_SIZE_MAX];
    char text[2 * FIELDS_SIZE_MAX];
    check_text((struct text_span){(const char *)data, size});
    check_file(data, size);
    char *message = memory_new(size + 1, 1);
    if (size > 0)
        memcpy(message, data, size);
    invitation_text_hide(message, size + 1);
    free(message);
    if (size > FIELDS_SIZE_MAX)
        return 0;
    bech32_write(BECH32M, INVITATION_PREFIX, values, bech32_from_bytes(data, size, values), text);
    check_text(text_span_of(text));
    return 0;
}
