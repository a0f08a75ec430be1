// Any bytes as the file of a certificate, and as a pasted server key. Each is refused, the
// certificate with a reason, or reads back the same after writing.
#include <assert.h>
#include <stdlib.h>
#include "node/base/memory.h"
#include "stratum/v2/certificate_text.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void check_certificate(const uint8_t *data, size_t size)
{
    struct v2_whole_certificate certificate, again;
    char text[V2_CERTIFICATE_TEXT_SIZE];
    struct error wrong = {};
    if (!v2_certificate_text_read(data, size, &certificate, &wrong)) {
        assert(error_is_set(&wrong));
        return;
    }
    v2_certificate_text_write(&certificate, text);
    assert(v2_certificate_text_read(text, strlen(text), &again, &wrong));
    assert(v2_certificate_equal(&certificate.sent, &again.sent));
}

static void check_key(const char *pasted)
{
    struct curve_x key, again;
    char text[V2_SERVER_KEY_TEXT_SIZE];
    if (!v2_server_key_read(pasted, &key))
        return;
    v2_server_key_write(&key, text);
    assert(v2_server_key_read(text, &again) && memcmp(&key, &again, sizeof(key)) == 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char *text = memory_new(size + 1, 1);
    if (size > 0)
        memcpy(text, data, size);
    check_certificate(data, size);
    check_key(text);
    free(text);
    return 0;
}
