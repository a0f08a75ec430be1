// Formats the document "notified" for terminals.
#include "node/cli/show/parts.h"

void show_events(struct json_value document, struct show_out *out)
{
    struct json_value entries = json_get(document, "entries");
    if (json_size(entries) == 0)
        write_text(out->text, "Nothing has happened yet.\n");
    for (struct json_value v = json_first(entries); json_exists(v); v = json_next(v)) {
        struct json_value level = json_get(v, "level");
        show_text_of(out, show_get_ago(v, "at", show_get_number(document, "now")).value,
                     json_text_equals(level, "problem") ? SHOW_WARNING
                     : json_text_equals(level, "good")  ? SHOW_GOOD
                                                        : SHOW_PLAIN,
                     v, "title");
        show_text_of(out, "", SHOW_PLAIN, v, "text");
    }
    if (json_is_present(json_get(document, "next")))
        write_text(out->text, "Older events: shoal events --json\n");
}
