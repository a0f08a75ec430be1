// Any two lines as Host and Origin of a request, as a list in a header, and as the value of each
// kind of parameter. A refusal has a reason without markup, and a value keeps its limits.
#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include "node/api/routing/parameter.h"
#include "node/base/memory.h"
#include "node/io/http/guard.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void check_guard(const char *host, const char *origin)
{
    const struct http_server_options options = {.names = {"pool.example"},
                                                .names_count = 1,
                                                .origins = {"https://site.example"},
                                                .origins_count = 1};
    struct http_request request = {.method = HTTP_POST, .path = "/", .address = "127.0.0.1"};
    struct error reason = {};
    for (size_t i = 0; i < HTTP_FIELDS_COUNT; i++)
        request.fields[i] = i == HTTP_HOST ? host : i == HTTP_ORIGIN ? origin : "";
    if (!http_guard_allows(&request, &options, &reason))
        assert(reason.text[0] != '\0' && strpbrk(reason.text, "<>") == nullptr);
}

static void check_parameters(const char *text, size_t size)
{
    for (enum api_kind kind = API_NUMBER; kind <= API_NAME; kind++) {
        const struct api_parameter parameter = {
            .name = "x", .kind = kind, .min = 1, .max = 100, .words = "hour day", .meaning = "x"};
        struct api_value value = {.is_given = false};
        struct error detail = {};
        if (!api_parameter_read(&parameter, text, size, &value, &detail))
            assert(detail.text[0] != '\0');
        else if (kind == API_NUMBER)
            assert(value.number >= 1 && value.number <= 100);
        else
            assert(strlen(value.text) >= 1 && strlen(value.text) <= 100);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char *host = memory_new(size + 1, 1);
    memcpy(host, data, size);
    char *origin = host + strcspn(host, "\n");
    if (*origin != '\0')
        *origin++ = '\0';
    check_guard(host, origin);
    (void)http_list_has(origin, "gzip");
    check_parameters((const char *)data, size);
    free(host);
    return 0;
}
