#include "node/cli/command/password_prompt.h"
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <termios.h>
#include <unistd.h>
#include "node/base/encoding/plain_text.h"
#include "node/config/values/text_file.h"

#define BREAK     '\x03'
#define BYTES_MAX (2 * PASSWORD_PROMPT_SIZE)

bool password_prompt_is_terminal(void)
{
    return isatty(STDIN_FILENO) == 1;
}

// Reads byte by byte: input after the line belongs to the next prompt. False if it is too long.
static bool read_raw(char bytes[BYTES_MAX], size_t *size)
{
    for (*size = 0; *size < BYTES_MAX;) {
        ssize_t got = read(STDIN_FILENO, bytes + *size, 1);
        if (got < 0 && errno == EINTR)
            continue;
        if (got <= 0)
            return *size > 0;
        if (bytes[*size] == '\n') {
            // In big-endian UTF-16, a zero byte is the first half of the line feed.
            *size -= *size % 2 == 1 && bytes[*size - 1] == '\0';
            return true;
        }
        ++*size;
    }
    return false;
}

// PowerShell ends lines with CR LF and writes files as UTF-16.
static bool read_line(char out[PASSWORD_PROMPT_SIZE], struct error *wrong)
{
    char bytes[BYTES_MAX];
    size_t size;
    struct buffer plain = buffer_init_fixed(out, PASSWORD_PROMPT_SIZE - 1);
    bool is_read = read_raw(bytes, &size) && text_file_decode(bytes, size, &plain, wrong);
    explicit_bzero(bytes, sizeof(bytes));
    struct text_span remainder = {out, plain.size}, line = plain_text_line(&remainder);
    out[line.size] = '\0';
    return is_read && strchr(out, BREAK) == nullptr && plain_text_check(line, line, wrong);
}

bool password_prompt_read(const char *text, char out[PASSWORD_PROMPT_SIZE], struct error *wrong)
{
    struct termios old, silent;
    error_clear(wrong);
    bool is_terminal = password_prompt_is_terminal() && tcgetattr(STDIN_FILENO, &old) == 0;
    if (!is_terminal)
        return read_line(out, wrong);
    silent = old;
    // Read Ctrl-C as a character: a signal would leave the terminal without echo.
    silent.c_lflag &= ~(tcflag_t)(ECHO | ISIG);
    fprintf(stderr, "%s", text);
    if (tcsetattr(STDIN_FILENO, TCSAFLUSH, &silent) != 0)
        return false;
    bool is_read = read_line(out, wrong);
    tcsetattr(STDIN_FILENO, TCSAFLUSH, &old);
    fprintf(stderr, "\n");
    return is_read;
}
