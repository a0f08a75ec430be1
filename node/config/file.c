// Reads the INI file: [section] and key = value lines.
#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include "node/base/secret.h"
#include "node/base/text/text.h"
#include "node/config/reader.h"
#include "node/config/topic.h"
#include "node/config/values/daemon_setting.h"
#include "node/config/values/data_path.h"
#include "node/config/values/stray_word.h"
#include "node/config/values/text_file.h"

#define NAME_SIZE 128

struct ini_source {
    struct config_reader *reader;
    const char *path;
    unsigned line; // current line number
    char section[64];
    bool has_secrets;
};

static bool fail_line(struct ini_source *source, struct text_span line, const char *what)
{
    char note[PLAIN_TEXT_NOTE_SIZE];
    plain_text_note(line, note);
    return config_reader_fail(source->reader, "%s:%u: %s%s", source->path, source->line, what,
                              note);
}

static bool is_section(const char *name)
{
    const struct config_row *row;
    for (size_t i = 0; (row = config_row(i)) != nullptr; i++) {
        if (plain_text_is_same_name(row->section, name))
            return true;
    }
    return false;
}

// A key below [log] may be "level" or "log-level". The whole name of any other key is valid there,
// too, because new lines get added at the end of the file. Below an unknown section, whole names
// are refused: in bitcoin.conf, the lines below [test] apply to one network only.
static const struct config_row *find_row(struct ini_source *source, const char *key)
{
    char name[2 * NAME_SIZE];
    snprintf(name, sizeof(name), "%s-%s", source->section, key);
    const struct config_row *whole = config_row_find(key), *joined = config_row_find(name);
    if (joined == nullptr)
        return is_section(source->section) ? whole : nullptr;
    if (whole != nullptr && joined->section[0] == '\0')
        config_reader_warn(source->reader,
                           "%s:%u: \"%s\" below [%s] sets %s; write that name, or move the line "
                           "above the first section to set %s",
                           source->path, source->line, key, source->section, joined->name,
                           whole->name);
    return joined;
}

// Whether the key may stand for this row in the current section: "user" in [aux] for
// aux-daemon-user, "url" in [daemon] for daemon.
static bool is_meant(const struct ini_source *source, const char *key, const struct config_row *row)
{
    bool is_related = plain_text_is_same_name(row->section, source->section) ||
                      plain_text_is_same_name(row->name, source->section);
    const char *dash = strrchr(row->name, '-');
    bool has_urls = row->kind == CONFIG_URLS || row->kind == CONFIG_RECEIVERS;
    return is_related && ((dash != nullptr && plain_text_is_same_name(dash + 1, key)) ||
                          (has_urls && plain_text_is_same_name("url", key)));
}

// Lists the keys that have this name in their own section: "stratum-listen" or "http-listen".
static void list_elsewhere(const char *key, char out[NAME_SIZE])
{
    const struct config_row *row;
    out[0] = '\0';
    for (size_t i = 0; (row = config_row(i)) != nullptr; i++) {
        size_t size = strlen(out);
        if (row->section[0] != '\0' &&
            plain_text_is_same_name(row->name + strlen(row->section) + 1, key))
            snprintf(out + size, NAME_SIZE - size, "%s\"%s\"", size == 0 ? "" : " or ", row->name);
    }
}

static bool fail_key(struct ini_source *source, const char *key, const char *where)
{
    char name[2 * NAME_SIZE], meant[NAME_SIZE];
    const char *section = source->section;
    const struct config_row *row;
    snprintf(name, sizeof(name), "%s%s%s", section, section[0] == '\0' ? "" : "-", key);
    if (config_row_find(key) != nullptr)
        return config_reader_fail(source->reader,
                                  "%s: unknown setting (%s); [%s] is not a section: remove that "
                                  "line, or move \"%s\" above it",
                                  stray_word_show(name).text, where, section, key);
    if (daemon_setting_advice(key) != nullptr)
        return config_reader_unknown(source->reader, key, where);
    if (daemon_setting_is_network(section))
        return config_reader_fail(source->reader,
                                  "%s: unknown setting (%s); [%s] is a section of the full node's "
                                  "configuration, not of shoal's: remove it with its lines",
                                  stray_word_show(key).text, where, section);
    if (config_topic_find(name) != nullptr || daemon_setting_advice(name) != nullptr)
        return config_reader_unknown(source->reader, name, where);
    list_elsewhere(key, meant);
    for (size_t i = 0; section[0] != '\0' && (row = config_row(i)) != nullptr; i++) {
        if (is_meant(source, key, row))
            snprintf(meant, sizeof(meant), "\"%s\"", row->name);
    }
    if (meant[0] != '\0')
        return config_reader_fail(source->reader, "%s: unknown setting (%s); did you mean %s?",
                                  stray_word_show(name).text, where, meant);
    // A misspelt whole name, such as "notfy" below [stratum].
    const struct config_row *to_name = config_row_nearest(name), *to_key = config_row_nearest(key);
    bool is_whole = to_key != nullptr &&
                    (to_name == nullptr ||
                     text_distance(key, to_key->name) < text_distance(name, to_name->name));
    return config_reader_unknown(source->reader, is_whole ? key : name, where);
}

static bool set_stored_path(struct ini_source *source, const struct config_row *row,
                            struct text_span value, const char *where)
{
    char *stored = plain_text_value(value), *path = data_path_read(stored, source->path);
    bool is_same = strcmp(stored, path) == 0;
    bool is_set =
        config_reader_set(source->reader, row, is_same ? value : text_span_of(path), where);
    explicit_bzero(stored, strlen(stored)); // it may be an invitation with a secret
    explicit_bzero(path, strlen(path));
    free(stored);
    free(path);
    return is_set;
}

// True if the text begins with a known "[section]", "key =" or "key: ".
static bool begins_line(struct ini_source *source, struct text_span text)
{
    char name[NAME_SIZE];
    size_t first = text.at[0] == '[', end = first;
    while (end < text.size && strchr("]=:", text.at[end]) == nullptr)
        end++;
    struct text_span word = plain_text_trim((struct text_span){text.at + first, end - first});
    snprintf(name, sizeof(name), "%.*s", (int)word.size, word.at);
    if (end == text.size || text.at[end] == ']')
        return end < text.size && first == 1 && word.size > 0 && is_section(name);
    return (text.at[end] == '=' || (end + 1 < text.size && text.at[end + 1] == ' ')) &&
           find_row(source, name) != nullptr;
}

static bool has_joined_line(struct ini_source *source, struct text_span value)
{
    for (size_t i = 1; i + 1 < value.size && i < CONFIG_TEXT_SIZE; i++) {
        if (isblank((unsigned char)value.at[i]) &&
            begins_line(source, (struct text_span){value.at + i + 1, value.size - i - 1}))
            return true;
    }
    return false;
}

static bool set_value(struct ini_source *source, const char *key, struct text_span text)
{
    char where[CONFIG_TEXT_SIZE + 32];
    bool is_quoted;
    struct text_span value = plain_text_cut_comment(text, &is_quoted);
    const struct config_row *row = find_row(source, key);
    snprintf(where, sizeof(where), "%s:%u", source->path, source->line);
    if (row == nullptr && source->reader->layer == CONFIG_LAYER_SETUP)
        return source->reader->skips_later_keys ||
               config_reader_fail(source->reader,
                                  "%s: unknown setting (%s); if a later release has saved it, "
                                  "delete that line or restore a backup of this release",
                                  stray_word_show(key).text, where);
    if (row == nullptr)
        return fail_key(source, key, where);
    if (strcmp(row->name, "config") == 0)
        return fail_line(source, text, "config: cannot be set in the file itself");
    if (strcmp(row->name, "data") == 0 && source->reader->layer == CONFIG_LAYER_SETUP)
        return fail_line(source, text, "data: cannot be set in the data directory itself");
    // Flags and variables may have any bytes, as paths do. A backup stores these in the setup file.
    if (source->reader->layer != CONFIG_LAYER_SETUP && utf8_valid_size(value) < value.size) {
        config_reader_fail(source->reader, "%s: the value (%s) is not UTF-8: " PLAIN_TEXT_REMEDY,
                           row->name, where);
        source->reader->error->code = ERROR_NOT_UTF8;
        return false;
    }
    // Ambiguous: a password or path may contain the same characters.
    if (value.size < text.size && !is_quoted && config_row_is_free_text(row))
        return fail_line(source, text,
                         "ambiguous \" #\" or \" ;\": put the value in quotes, or the comment on "
                         "its own line");
    value = plain_text_trim(value);
    bool is_one_text = is_quoted && memchr(value.at + 1, value.at[0], value.size - 2) == nullptr;
    if (!is_one_text && source->reader->layer == CONFIG_LAYER_FILE &&
        has_joined_line(source, value))
        return fail_line(source, text,
                         "the value contains another setting or a section: begin a new line "
                         "there, or put the whole value in one pair of quotes");
    source->has_secrets =
        source->has_secrets || (value.size > 0 && config_row_is_secret_value(row, value));
    if (source->reader->layer == CONFIG_LAYER_SETUP &&
        (row->kind == CONFIG_PATH || row->kind == CONFIG_POOL_VALUE))
        return set_stored_path(source, row, value, where);
    return config_reader_set(source->reader, row, value, where);
}

static bool read_line(struct ini_source *source, struct text_span line)
{
    line = plain_text_trim(line);
    while (line.size > 0 && line.at[0] == '[') {
        const char *end = memchr(line.at, ']', line.size);
        if (end == nullptr)
            return fail_line(source, line, "\"[\" without \"]\"; write sections as [name]");
        struct text_span name =
            plain_text_trim((struct text_span){line.at + 1, (size_t)(end - line.at - 1)});
        snprintf(source->section, sizeof(source->section), "%.*s", (int)name.size, name.at);
        line =
            plain_text_trim((struct text_span){end + 1, line.size - (size_t)(end + 1 - line.at)});
    }
    if (line.size == 0 || line.at[0] == ';' || line.at[0] == '#')
        return true;
    size_t size = 0;
    while (size < line.size && line.at[size] != '=' && line.at[size] != ':')
        size++;
    if (size == line.size)
        return fail_line(source, line, "the line is neither \"key = value\" nor \"[section]\"");
    struct text_span key = plain_text_trim((struct text_span){line.at, size});
    char name[NAME_SIZE];
    snprintf(name, NAME_SIZE, "%.*s", (int)key.size, key.at);
    return set_value(source, name, (struct text_span){line.at + size + 1, line.size - size - 1});
}

void config_file_warn_if_readable(struct config_reader *reader, const char *path)
{
    struct stat status;
    if (stat(path, &status) != 0 || (status.st_mode & S_IROTH) == 0)
        return;
    config_reader_warn(reader,
                       "%s contains a password and is readable by all users; run \"chmod o= %s\"",
                       path, path);
}

static bool read_lines(struct ini_source *source, const struct buffer *text)
{
    struct text_span remainder = {(const char *)text->data, text->size};
    while (remainder.size > 0) {
        source->line++;
        if (!read_line(source, plain_text_line(&remainder)) &&
            !(source->reader->skips_damage && source->reader->layer == CONFIG_LAYER_SETUP))
            return false;
    }
    return true;
}

bool config_file_read(struct config_reader *reader, const char *path)
{
    struct ini_source source = {.reader = reader, .path = path};
    struct error wrong;
    struct buffer text = buffer_init(2 * LIMIT_CONFIG_FILE_SIZE);
    bool is_whole = text_file_read(path, LIMIT_CONFIG_FILE_SIZE, &text, &wrong);
    // The lines before a damaged one are read in any case, because they may set the proxy.
    bool is_read = read_lines(&source, &text);
    if (is_read && !is_whole) {
        is_read = config_reader_fail(reader, "config: cannot read \"%s\": %s", path, wrong.text);
        reader->error->code = wrong.code;
    }
    secret_clear(&text);
    if (source.has_secrets)
        config_file_warn_if_readable(reader, path);
    return is_read;
}
