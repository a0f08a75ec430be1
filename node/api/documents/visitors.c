// The JSON that visitors get: it hides the marked parts of each text (base/private.h). The advice
// around them stays, because the owner of a node without accounts is a visitor too.
#include "node/api/documents/document.h"
#include "node/base/private.h"

static void write_cell(void *writer, const char *name, const struct column *column,
                       const struct cell *cell)
{
    if (cell->is != CELL_TEXT || !private_has_marks(cell->text)) {
        sink_json.cell(writer, name, column, cell);
        return;
    }
    struct buffer shown = buffer_init(SIZE_MAX);
    private_write_hidden(&shown, cell->text);
    write_u8(&shown, '\0');
    json_write_text(writer, name, (const char *)shown.data);
    buffer_clear(&shown);
}

struct sink_format document_visitors_format(void)
{
    return (struct sink_format){.cell = write_cell, .begin = sink_json.begin, .end = sink_json.end};
}
