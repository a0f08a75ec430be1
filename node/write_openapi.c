// A program of the build: writes the description of the HTTP API, as a node serves it, to the file
// that its argument names.
#include <stdio.h>
#include "node/api/routing/openapi.h"
#include "node/api/server/web_routes.h"

int main(int argc, char **argv)
{
    struct buffer text = buffer_init(OPENAPI_SIZE_MAX);
    openapi_write(web_route_get, &text);
    FILE *file = argc == 2 && !text.failed ? fopen(argv[1], "w") : nullptr;
    bool is_written = file != nullptr && fwrite(text.data, 1, text.size, file) == text.size;
    is_written = file != nullptr && fclose(file) == 0 && is_written;
    buffer_clear(&text);
    if (!is_written)
        fprintf(stderr, "cannot write the description; usage: write_openapi FILE\n");
    return is_written ? 0 : 1;
}
