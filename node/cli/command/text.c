#include "node/cli/command/text.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>
#include "node/cli/command/line.h"

#define TABLE_TEXT_MAX  (1u << 24)
#define ANSWER_TEXT_MAX (1u << 30)

size_t console_width(void)
{
    struct winsize size;
    if (!isatty(STDOUT_FILENO))
        return 0;
    if (ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) != 0 || size.ws_col == 0)
        return CONSOLE_WIDTH_USUAL;
    return size.ws_col;
}

bool console_has_colours(void)
{
    const char *none = getenv("NO_COLOR"), *terminal = getenv("TERM");
    return isatty(STDOUT_FILENO) && (none == nullptr || none[0] == '\0') && terminal != nullptr &&
           strcmp(terminal, "dumb") != 0;
}

int command_print(struct buffer *text)
{
    bool is_whole = !text->failed &&
                    (text->size == 0 || fwrite(text->data, 1, text->size, stdout) == text->size);
    if (text->failed)
        command_fail(EXIT_FAILED, "the answer is too long to print");
    buffer_clear(text);
    return is_whole ? EXIT_OK : EXIT_FAILED;
}

int command_print_table(struct text_table *table, const char *empty)
{
    struct buffer text = buffer_init(TABLE_TEXT_MAX);
    text_table_write(
        table, &(struct text_table_look){console_width(), console_has_colours(), empty}, &text);
    text_table_free(table);
    return command_print(&text);
}

int command_print_answer(const struct command_line *line, const struct command_answer *answer)
{
    const struct show_coins *coins = answer->coins;
    struct buffer text;
    struct show_out out = {&text,
                           console_width(),
                           console_has_colours(),
                           coins == nullptr ? nullptr : coins->own,
                           coins == nullptr ? nullptr : coins->aux,
                           coins == nullptr ? nullptr : coins->aux_name,
                           coins != nullptr && coins->has_fast_blocks};
    text = buffer_init(ANSWER_TEXT_MAX);
    if (command_line_has(line, "json") || !show_document(answer->name, answer->document, &out)) {
        write_bytes(&text, answer->text->data, answer->text->size);
        write_text(&text, "\n");
    }
    return command_print(&text);
}
