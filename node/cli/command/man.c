// `shoal man`: writes the manual pages shoal(1) and shoal.conf(5) from the tables of commands,
// configuration keys and pool file keys. The packages install them.
#include <stdio.h>
#include <string.h>
#include "node/cli/command/help.h"
#include "node/cli/command/line.h"
#include "node/cli/command/text.h"
#include "node/config/table.h"
#include "node/config/topic.h"
#include "node/base/text/text.h"

#define SOURCE_WIDTH 72

// The date of the build, or SOURCE_DATE_EPOCH if it is set.
#ifndef SHOAL_DATE
#define SHOAL_DATE "1970-01-01"
#endif

// Escapes text for roff: nothing in it acts as a request or escape, and hyphens stay ASCII.
static void write_roff_size(struct buffer *out, const char *text, size_t size)
{
    bool is_line_begun = false;
    for (const char *c = text; c < text + size; c++) {
        if (!is_line_begun && (*c == '.' || *c == '\'' || *c == ' '))
            write_text(out, "\\&");
        is_line_begun = *c != '\n';
        if (*c == '\\')
            write_text(out, "\\e");
        else if (*c == '-')
            write_text(out, "\\-");
        else
            write_u8(out, (uint8_t)*c);
    }
}

static void write_roff(struct buffer *out, const char *text)
{
    write_roff_size(out, text, strlen(text));
}

// Wraps the lines of the roff source. A line that begins with a space is kept as it is; an empty
// line begins a paragraph.
static void write_paragraphs(struct buffer *out, const char *text)
{
    struct buffer lines = buffer_init(COMMAND_TEXT_MAX);
    text_wrap(&lines, text, 0, SOURCE_WIDTH);
    const char *line = (const char *)lines.data, *end = line + lines.size;
    while (!lines.failed && line < end) {
        size_t size = (size_t)((const char *)memchr(line, '\n', (size_t)(end - line)) - line);
        if (size == 0)
            write_text(out, ".IP \"\" 8\n");
        else if (line[0] == ' ')
            write_text(out, ".br\n");
        write_roff_size(out, line, size);
        write_text(out, size == 0 ? "" : "\n");
        line += size + 1;
    }
    buffer_clear(&lines);
}

static void write_sentence(struct buffer *out, const char *text)
{
    char sentence[COMMAND_SENTENCE_SIZE];
    command_sentence(text, sentence);
    write_paragraphs(out, sentence);
}

static void write_head(struct buffer *out, const char *title, const char *section, const char *name,
                       const char *meaning)
{
    write_format(out, ".TH %s %s %s \"shoal %s\" \"shoal\"\n.SH NAME\n", title, section, SHOAL_DATE,
                 SHOAL_VERSION);
    write_format(out, "%s \\- ", name);
    write_roff(out, meaning);
    write_text(out, "\n");
}

static void write_default(struct buffer *out, const char *text)
{
    if (text[0] == '\0')
        return;
    write_text(out, "Default: ");
    write_roff(out, text);
    write_text(out, ".\n");
}

static void write_options(struct buffer *out, const struct command_option *options)
{
    for (; options != nullptr && options->name != nullptr; options++) {
        // "--flag VALUE" in bold and italics.
        write_text(out, ".TP 8\n\\fB\\-\\-");
        write_roff(out, options->name);
        write_text(out, "\\fR");
        if (options->value != nullptr) {
            write_text(out, " \\fI");
            write_roff(out, options->value);
            write_text(out, "\\fR");
        }
        write_text(out, "\n");
        write_sentence(out, options->meaning);
    }
}

static void write_command_usage(struct buffer *out, const struct command *command,
                                const struct command_verb *verb)
{
    struct buffer usage = buffer_init(COMMAND_TEXT_MAX);
    command_write_usage(command, verb, &usage);
    size_t name_size = strlen(command->name);
    write_text(out, ".TP 8\n\\fBshoal ");
    write_roff(out, command->name);
    write_text(out, "\\fR");
    if (!usage.failed)
        write_roff_size(out, (const char *)usage.data + name_size, usage.size - name_size);
    write_text(out, "\n");
    buffer_clear(&usage);
}

static void write_command(struct buffer *out, const struct command *command)
{
    if (command->verbs == nullptr) {
        write_command_usage(out, command, nullptr);
        write_sentence(out, command->meaning);
        write_text(out, ".IP \"\" 8\n");
        write_paragraphs(out, command->description);
    }
    for (const struct command_verb *verb = command->verbs; verb != nullptr && verb->name != nullptr;
         verb++) {
        write_command_usage(out, command, verb);
        write_sentence(out, verb->meaning);
        write_text(out, verb->options != nullptr ? ".RS\n" : "");
        write_options(out, verb->options);
        write_text(out, verb->options != nullptr ? ".RE\n" : "");
    }
    if (command->verbs != nullptr) {
        write_text(out, ".IP \"\" 8\n");
        write_paragraphs(out, command->description);
    }
    write_text(out, command->options != nullptr ? ".RS\n" : "");
    write_options(out, command->options);
    write_text(out, command->options != nullptr ? ".RE\n" : "");
}

static void write_topics(struct buffer *out)
{
    write_text(out, ".SH TOPICS\n");
    for (const struct config_topic *topic = config_topics; topic->name != nullptr; topic++) {
        write_format(out, ".TP 8\n.B %s\n", topic->name);
        write_sentence(out, topic->meaning);
        write_paragraphs(out, topic->description);
    }
}

// The purpose of each example is the tag of a paragraph, whose lines are not filled.
static void write_examples(struct buffer *out, const char *examples)
{
    for (const char *at = examples; at != nullptr && *at != '\0';) {
        const char *lines = strchr(at, '\n') + 1, *next = strstr(lines, "\n#");
        const char *purpose = at + strlen("# ");
        at = next == nullptr ? lines + strlen(lines) : next + 1;
        write_text(out, ".TP 2\n");
        write_roff_size(out, purpose, (size_t)(lines - 1 - purpose));
        write_text(out, ":\n.nf\n");
        write_roff_size(out, lines, (size_t)(at - lines));
        write_text(out, ".fi\n");
    }
}

static void write_all_examples(const struct command *commands, struct buffer *out)
{
    write_text(out, ".SH EXAMPLES\nIf the node runs as the system service, put\n.B sudo\n"
                    "before the commands that query or control it.\n");
    for (const struct command *command = commands; command->name != nullptr; command++) {
        if (command_group_begins(commands, command) != nullptr)
            write_format(out, ".SS %s\n", command_group_begins(commands, command));
        write_examples(out, command->examples);
    }
    write_text(out, ".SS Topics\n");
    for (const struct config_topic *topic = config_topics; topic->name != nullptr; topic++)
        write_examples(out, topic->examples);
}

static const char shoal_end[] =
    ".SH EXIT STATUS\n"
    ".TP 8\n.B 0\nSuccess. For a node stopped by a signal: all data is on disk.\n"
    ".TP 8\n.B 1\nFailure, or a negative answer of the node.\n"
    ".TP 8\n.B 2\nWrong arguments or configuration.\n"
    ".TP 8\n.B 3\nNo node runs on this data directory.\n"
    ".SH ENVIRONMENT\n"
    ".TP 8\n.B SHOAL_*\nSettings, see\n.BR shoal.conf (5).\n"
    ".TP 8\n.B NO_COLOR\nIf set and not empty, output has no colours.\n"
    ".TP 8\n.BR NOTIFY_SOCKET \", \" WATCHDOG_USEC\n"
    "Set by\n.BR systemd (1):\nthe node reports when miners can connect, and that it is alive.\n"
    ".SH FILES\n"
    ".TP 8\n.I ~/.shoal\nThe default data directory.\n"
    ".TP 8\n.I /etc/shoal/shoal.conf\nThe configuration of the system service.\n"
    "Commands use that service if ~/.shoal does not exist:\n.B sudo shoal status\n"
    ".TP 8\n.I control.sock\nThe control socket, in the data directory. Commands connect to it.\n"
    "Accessible only to its owner.\n";

static void write_shoal_page(const struct command *commands, struct buffer *out)
{
    write_head(out, "SHOAL", "1", "shoal", "node of a decentralized mining pool");
    write_text(out, ".SH SYNOPSIS\n.B shoal\n.I COMMAND\n[\\fIARGUMENT\\fR ...]\n"
                    "[\\fB\\-\\-\\fIflag value\\fR ...]\n"
                    ".SH DESCRIPTION\n"
                    "The nodes of a pool record the work of all miners in a common share\\-chain.\n"
                    "Every block found pays the miners directly in its coinbase:\n"
                    "there is no operator, no account and no balance to withdraw.\n"
                    ".PP\n.B shoal node\nruns a node. The other commands prepare, query or control "
                    "it.\nThey connect to a socket in its data directory,\n"
                    "which only the same user and root can open.\n");
    write_text(out, ".SH COMMANDS\n");
    for (const struct command *command = commands; command->name != nullptr; command++) {
        if (command_group_begins(commands, command) != nullptr)
            write_format(out, ".SS %s\n", command_group_begins(commands, command));
        write_command(out, command);
    }
    write_topics(out);
    struct command_pool_key key;
    char text[512];
    write_text(out, ".SH POOL FILES\n"
                    "Lines \\(lqname = value\\(rq; the same names, with hyphens, are flags of\n"
                    ".BR \"shoal pool new\" ,\nwhich has these defaults.\n");
    for (size_t i = 0; command_pool_key(i, &key); i++) {
        write_text(out, ".TP 8\n\\fB");
        write_roff(out, key.info.name);
        write_text(out, "\\fR\n");
        snprintf(text, sizeof(text), "%s: %s", key.info.meaning, key.info.range);
        write_sentence(out, text);
        write_default(out, key.default_text);
    }
    write_text(out, shoal_end);
    write_all_examples(commands, out);
    write_text(out, ".SH SEE ALSO\n.BR shoal.conf (5)\n");
}

static void write_key(struct buffer *out, const struct config_row *row)
{
    size_t skipped = row->section[0] == '\0' ? 0 : strlen(row->section) + 1;
    write_text(out, ".TP 8\n\\fB");
    write_roff(out, row->name + skipped);
    write_text(out, "\\fR = \\fI");
    write_roff(out, row->value_name);
    write_text(out, "\\fR\n");
    struct buffer text = buffer_init(COMMAND_TEXT_MAX);
    config_row_write_help(row, &text);
    write_u8(&text, '\0');
    if (!text.failed)
        write_paragraphs(out, (const char *)text.data);
    out->failed = out->failed || text.failed;
    buffer_clear(&text);
}

static void write_conf_page(struct buffer *out)
{
    const struct config_row *row;
    const char *section = "";
    write_head(out, "SHOAL.CONF", "5", "shoal.conf", "configuration of a shoal node");
    write_text(out,
               ".SH DESCRIPTION\n"
               "The file consists of lines \\(lqname = value\\(rq.\n"
               "Settings without a section come first.\n"
               "A line \\(lq[section]\\(rq begins a section.\n"
               "Comments begin with # or ;. Quotes around a value are removed.\n"
               "Settings that can be repeated also accept several values, separated by commas.\n"
               ".PP\nEvery setting is also a flag\n.RB ( \\-\\-stratum\\-listen )\n"
               "and an environment variable\n.RB ( SHOAL_STRATUM_LISTEN ).\n"
               "Flags override the environment, which overrides the file.\n"
               ".PP\n.B shoal config\nchecks a configuration and prints all values.\n"
               ".B shoal reload\napplies changes to settings marked as reloadable; other changes "
               "need a restart.\n"
               ".SH SETTINGS WITHOUT A SECTION\n");
    for (size_t i = 0; (row = config_row(i)) != nullptr; i++) {
        if (strcmp(row->name, "config") == 0)
            continue; // cannot be set in the file itself
        if (strcmp(row->section, section) != 0)
            write_format(out, ".SH SECTION [%s]\n", row->section);
        section = row->section;
        write_key(out, row);
    }
    write_text(out, ".SH EXAMPLE\n.nf\npool = /etc/shoal/reef.pool\ndata = /var/lib/shoal\n"
                    "daemon = http://127.0.0.1:8332\n\n[daemon]\n"
                    "cookie = /var/lib/bitcoind/.cookie\n\n[stratum]\n"
                    "listen = 0.0.0.0:3333, [::]:3333\n.fi\n"
                    ".SH SEE ALSO\n.BR shoal (1)\n");
}

int command_man(struct command_line *line)
{
    struct buffer text = buffer_init(COMMAND_TEXT_MAX);
    if (line->arguments[0] != nullptr && strcmp(line->arguments[0], "shoal.conf") == 0)
        write_conf_page(&text);
    else
        write_shoal_page(line->commands, &text);
    return command_print(&text);
}
