// The JSON that visitors get. Many places word a problem for the owner, and the store has such
// texts of earlier releases. So their private parts are removed here, on the way out. The advice
// around them stays, because the owner of a node without accounts is a visitor too.
#include <string.h>
#include "node/api/documents/document.h"

// A private word begins with `mark`, after the bytes that are kept of it.
static const struct {
    const char *mark;
    size_t kept;
} marks[] = {{"http://", 0}, {"https://", 0}, {" /", 1}, {" device \"", 8}, {" file \"", 6}};

// The start of the first private word; nullptr if there is none.
static const char *find_private(const char *text)
{
    const char *first = nullptr;
    for (size_t i = 0; i < sizeof(marks) / sizeof(marks[0]); i++) {
        const char *mark = strstr(text, marks[i].mark);
        while (mark != nullptr && marks[i].kept == 0 && mark[strlen(marks[i].mark)] == ' ')
            mark = strstr(mark + 1, marks[i].mark); // only a scheme, as in "use an https:// URL"
        if (mark != nullptr && (first == nullptr || mark + marks[i].kept < first))
            first = mark + marks[i].kept;
    }
    return first;
}

// A name in quotes may contain spaces and quotes, and libcurl's reason for a failure names the
// host.
static const char *skip_private(const char *word)
{
    const char *end = word[0] == '"' ? strrchr(word, '"') + 1 : word + strcspn(word, " ");
    if (strncmp(end, " failed", strlen(" failed")) == 0)
        return " failed";
    while (end > word + 1 && strchr(".,:;)", end[-1]) != nullptr)
        end--;
    return end;
}

static void write_cell(void *writer, const char *name, const struct column *column,
                       const struct cell *cell)
{
    if (cell->is != CELL_TEXT || find_private(cell->text) == nullptr ||
        strstr(column->name, "explorer") != nullptr || strcmp(column->name, "product_url") == 0 ||
        strcmp(column->name, "user_agent") == 0) {
        sink_json.cell(writer, name, column, cell);
        return;
    }
    struct error shown = {.text = ""};
    const char *rest = cell->text;
    for (const char *word; (word = find_private(rest)) != nullptr; rest = skip_private(word))
        error_append(&shown, "%.*s[hidden]", (int)(word - rest), rest);
    error_append(&shown, "%s", rest);
    json_write_text(writer, name, strchr(cell->text, ' ') == nullptr ? "" : shown.text);
}

struct sink_format document_visitors_format(void)
{
    return (struct sink_format){.cell = write_cell, .begin = sink_json.begin, .end = sink_json.end};
}
