#include "node/api/accounts/audit.h"
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "node/base/memory.h"

#define LINE_TOKENS_MAX 64
#define NOTES_WAIT_MS   1000
#define NUMBER_SIZE     32 // of "{"number":N," at the beginning of a line

struct audit {
    char path[AUDIT_PATH_SIZE];
    char old_path[AUDIT_PATH_SIZE + 2]; // audit.log.1
    uint64_t size_max;
    struct net_lane *writer;
    atomic_uint_fast64_t dropped_count; // notes that were not queued; they leave a gap
    pthread_mutex_t mutex;              // guards the members below; held during writes
    int file;                           // -1 if it could not be reopened
    atomic_uint_fast64_t next_number;   // may be read without the mutex
};

uint64_t audit_next_number(const struct audit *audit)
{
    return audit->next_number;
}

static bool fail(struct api_problem *problem, const struct audit *audit, int error)
{
    return api_problem_set(problem, 503, nullptr,
                           "Nothing was changed: the audit log \"%.300s\" cannot be written (%s). "
                           "Free disk space or correct its permissions.",
                           audit->path, strerror(error));
}

// The newest lines of a file, at most `size_max` bytes.
static void read_tail(const char *path, uint64_t size_max, struct buffer *out)
{
    struct stat status;
    int file = open(path, O_RDONLY | O_CLOEXEC);
    if (file < 0)
        return;
    uint64_t size = fstat(file, &status) == 0 && status.st_size > 0 ? (uint64_t)status.st_size : 0;
    uint64_t begin = size > size_max ? size - size_max : 0;
    size_t wanted = (size_t)(size - begin);
    if (wanted > 0 && buffer_reserve(out, wanted)) {
        ssize_t got = pread(file, out->data + out->size, wanted, (off_t)begin);
        out->size += got > 0 ? (size_t)got : 0;
    }
    close(file);
}

struct lines {
    const char *text;
    size_t size; // of the text not yet read
};

// text: holds the lines; the caller clears it.
static struct lines lines_open(const char *path, uint64_t size_max, struct buffer *text)
{
    *text = buffer_init(size_max);
    read_tail(path, size_max, text);
    return (struct lines){(const char *)text->data, text->size};
}

// Returns the lines from the last to the first; false at the end.
static bool lines_previous(struct lines *lines, const char **line, size_t *size)
{
    while (lines->size > 0 && lines->text[lines->size - 1] == '\n')
        lines->size--;
    if (lines->size == 0)
        return false;
    const char *before = memrchr(lines->text, '\n', lines->size);
    *line = before == nullptr ? lines->text : before + 1;
    *size = (size_t)(lines->text + lines->size - *line);
    lines->size -= *size;
    return true;
}

// Parses a line; nullptr if it is damaged.
static struct json *parse_line(const char *line, size_t size, uint64_t *number)
{
    struct json *json = json_parse(line, size, LINE_TOKENS_MAX);
    if (json != nullptr && json_to_u64(json_get(json_root(json), "number"), number) && *number > 0)
        return json;
    json_free(json);
    return nullptr;
}

// The number of the last line of a file; 0 if it has none.
static uint64_t last_number(const char *path, uint64_t size_max)
{
    struct buffer text;
    struct lines lines = lines_open(path, size_max, &text);
    const char *line;
    size_t size;
    uint64_t number = 0;
    struct json *json = nullptr;
    while (json == nullptr && lines_previous(&lines, &line, &size))
        json = parse_line(line, size, &number);
    number = json == nullptr ? 0 : number;
    json_free(json);
    buffer_clear(&text);
    return number;
}

static bool open_file(struct audit *audit)
{
    audit->file = open(audit->path, O_RDWR | O_APPEND | O_CREAT | O_CLOEXEC, 0600);
    if (audit->file < 0)
        return false;
    if (fchmod(audit->file, 0600) == 0)
        return true;
    close(audit->file);
    audit->file = -1;
    return false;
}

struct audit *audit_open(const char *path, uint64_t size_max, struct net_lane *writer,
                         struct error *error)
{
    struct audit *audit = memory_new(1, sizeof(*audit));
    snprintf(audit->path, sizeof(audit->path), "%s", path);
    snprintf(audit->old_path, sizeof(audit->old_path), "%s.1", path);
    audit->size_max = size_max;
    audit->writer = writer;
    pthread_mutex_init(&audit->mutex, nullptr);
    if (!open_file(audit)) {
        error_set(error, "audit: cannot open \"%.300s\": %s; correct its permissions", path,
                  strerror(errno));
        audit_close(audit);
        return nullptr;
    }
    uint64_t number = last_number(path, size_max + AUDIT_LINE_SIZE_MAX);
    if (number == 0)
        number = last_number(audit->old_path, size_max + AUDIT_LINE_SIZE_MAX);
    audit->next_number = number + 1;
    return audit;
}

void audit_close(struct audit *audit)
{
    if (audit == nullptr)
        return;
    if (audit->file >= 0)
        close(audit->file);
    pthread_mutex_destroy(&audit->mutex);
    free(audit);
}

// The line without its number, which depends on the lines written before.
static void write_line(const struct audit_entry *entry, struct now now, struct buffer *out)
{
    struct json_writer writer = json_begin_document(out);
    json_write_i64(&writer, "at", wall_seconds(now.wall));
    json_write_text(&writer, "who", entry->who->name);
    json_write_text(&writer, "token", entry->who->token[0] == '\0' ? nullptr : entry->who->token);
    json_write_text(&writer, "from", entry->who->address);
    json_write_text(&writer, "action", entry->action);
    json_write_text(&writer, "what", entry->what);
    json_write_text(&writer, "result", entry->result);
    json_end_object(&writer);
    write_u8(out, '\n');
}

static bool is_at_path(const struct audit *audit, const struct stat *file)
{
    struct stat named;
    return stat(audit->path, &named) == 0 && named.st_dev == file->st_dev &&
           named.st_ino == file->st_ino;
}

// Reopens the file if it was moved or deleted, and starts a new one at the size limit.
static bool be_ready(struct audit *audit, size_t size)
{
    struct stat status;
    if (audit->file < 0 && !open_file(audit))
        return false;
    if (fstat(audit->file, &status) != 0)
        return false;
    bool is_gone = !is_at_path(audit, &status);
    bool is_full = status.st_size > 0 && (uint64_t)status.st_size + size > audit->size_max;
    if (!is_gone && !is_full)
        return true;
    // If renaming fails, the file grows over the limit rather than losing lines.
    if (!is_gone && rename(audit->path, audit->old_path) != 0)
        return true;
    close(audit->file);
    return open_file(audit);
}

// Ends a line that a crash or a failing disk cut off, so that the next one starts on its own line.
static bool end_last_line(int file, off_t size)
{
    char last;
    if (size == 0 || (pread(file, &last, 1, size - 1) == 1 && last == '\n'))
        return true;
    return write(file, "\n", 1) == 1;
}

// Writes a whole line or nothing. Returns 0 or the error.
static int append(int file, const void *line, size_t size, bool must_sync)
{
    struct stat status;
    if (fstat(file, &status) != 0 || !end_last_line(file, status.st_size))
        return errno;
    ssize_t written = write(file, line, size);
    bool is_whole = written == (ssize_t)size;
    if (is_whole && (!must_sync || fdatasync(file) == 0))
        return 0;
    int error = is_whole || written < 0 ? errno : ENOSPC;
    // Remove the partial line, but report the first error. If the removal fails, end_last_line
    // terminates the fragment before the next line is written.
    [[maybe_unused]] int ignored = ftruncate(file, status.st_size);
    return error;
}

// Adds the number to a line and appends it. Returns 0 or the error.
static int append_numbered(struct audit *audit, const char *line, size_t size, bool must_sync)
{
    char whole[AUDIT_LINE_SIZE_MAX];
    audit->next_number += atomic_exchange(&audit->dropped_count, 0);
    int begin =
        snprintf(whole, NUMBER_SIZE, "{\"number\":%llu,", (unsigned long long)audit->next_number);
    memcpy(whole + begin, line + 1, size - 1); // without its "{"
    size += (size_t)begin - 1;
    return be_ready(audit, size) ? append(audit->file, whole, size, must_sync) : errno;
}

struct audit_note {
    struct audit *audit;
    size_t size;
    char line[] __attribute__((counted_by(size)));
};

static void write_note(void *data, struct net_call *)
{
    const struct audit_note *note = data;
    struct audit *audit = note->audit;
    pthread_mutex_lock(&audit->mutex);
    (void)append_numbered(audit, note->line, note->size, false);
    audit->next_number++; // a line that was not written leaves a gap
    pthread_mutex_unlock(&audit->mutex);
}

void audit_note(struct audit *audit, const struct audit_entry *entry, struct now now)
{
    uint8_t bytes[AUDIT_LINE_SIZE_MAX - NUMBER_SIZE];
    struct buffer line = buffer_init_fixed(bytes, sizeof(bytes));
    write_line(entry, now, &line);
    struct audit_note *note = memory_new(1, sizeof(*note) + line.size);
    *note = (struct audit_note){audit, line.size};
    memcpy(note->line, line.data, line.size);
    const struct net_task task = {
        .run = write_note, .free_data = free, .data = note, .load = sizeof(*note) + line.size};
    if (!line.failed && net_lane_submit(audit->writer, &task))
        return;
    atomic_fetch_add(&audit->dropped_count, 1);
    free(note);
}

// Waits for the lines that audit_note has queued, so that the log stays in order. On a busy machine
// or a hanging disk the wait times out, and they are written later.
static void await_notes(struct audit *audit)
{
    (void)net_lane_wait(audit->writer, NOTES_WAIT_MS);
}

bool audit_write(struct audit *audit, const struct audit_entry *entry, struct now now,
                 struct api_problem *problem)
{
    uint8_t bytes[AUDIT_LINE_SIZE_MAX - NUMBER_SIZE];
    struct buffer line = buffer_init_fixed(bytes, sizeof(bytes));
    write_line(entry, now, &line);
    if (line.failed)
        return fail(problem, audit, EMSGSIZE);
    await_notes(audit);
    pthread_mutex_lock(&audit->mutex);
    int error = append_numbered(audit, (const char *)line.data, line.size, true);
    audit->next_number += error == 0 ? 1 : 0;
    pthread_mutex_unlock(&audit->mutex);
    return error == 0 || fail(problem, audit, error);
}

struct page {
    uint64_t from, limit;
    uint64_t count;
    uint64_t next; // 0: no older entries
};

struct audit_row {
    uint64_t number;
    int64_t at;
    bool has_at;
    const char *who, *token, *from, *action, *what, *result;
};

static const struct column entry_columns[] = {
    COLUMN("number", audit_row, number, COUNT,
           "Number of the entry; it keeps counting over restarts.", .head = "number"),
    COLUMN("at", audit_row, at, TIME, "When it was written.", .null = UNLESS(audit_row, has_at),
           .head = "time"),
    COLUMN("who", audit_row, who, TEXT,
           "Name of the account; \"local\" for the control socket. Null: unknown.",
           .null = IF_UNSET, .head = "user"),
    COLUMN("token", audit_row, token, TEXT, "Id of the token that was used; null: none.",
           .null = IF_UNSET),
    COLUMN("from", audit_row, from, TEXT, "IP address of the client; null: unknown.",
           .null = IF_UNSET, .head = "from"),
    COLUMN("action", audit_row, action, TEXT, "Name of the action, such as peers/ban.",
           .null = IF_UNSET, .head = "action"),
    COLUMN("what", audit_row, what, TEXT, "Parameters of the action, without secrets.",
           .null = IF_UNSET, .head = "details"),
    COLUMN("result", audit_row, result, TEXT, "\"done\", or why the action was refused.",
           .null = IF_UNSET, .head = "result"),
};
static const struct schema entry_schema = SCHEMA(audit_row, entry_columns);

static const char *read_text(struct json_value entry, const char *name,
                             char out[AUDIT_LINE_SIZE_MAX])
{
    return json_to_text(json_get(entry, name), out, AUDIT_LINE_SIZE_MAX) ? out : nullptr;
}

static void put_entry(struct json_value entry, uint64_t number, struct sink *sink)
{
    char texts[6][AUDIT_LINE_SIZE_MAX];
    struct audit_row row = {
        .number = number,
        .who = read_text(entry, "who", texts[0]),
        .token = read_text(entry, "token", texts[1]),
        .from = read_text(entry, "from", texts[2]),
        .action = read_text(entry, "action", texts[3]),
        .what = read_text(entry, "what", texts[4]),
        .result = read_text(entry, "result", texts[5]),
    };
    row.has_at = json_to_i64(json_get(entry, "at"), &row.at);
    SINK_PUT(sink, &row);
}

static void list_file(const char *path, uint64_t size_max, struct page *page, struct sink *sink)
{
    struct buffer text;
    struct lines lines = lines_open(path, size_max, &text);
    const char *line;
    size_t size;
    while (page->next == 0 && lines_previous(&lines, &line, &size)) {
        uint64_t number;
        struct json *json = parse_line(line, size, &number);
        if (json != nullptr && number <= page->from && page->count == page->limit)
            page->next = number;
        else if (json != nullptr && number <= page->from) {
            put_entry(json_root(json), number, sink);
            page->count++;
        }
        json_free(json);
    }
    buffer_clear(&text);
}

struct audit_listing {
    const struct audit *audit;
    struct page *page; // the list sets its `next`
};

static void put_entries(struct sink *sink, const void *parent)
{
    const struct audit_listing *listing = parent;
    const struct audit *audit = listing->audit;
    uint64_t size_max = audit->size_max + AUDIT_LINE_SIZE_MAX;
    list_file(audit->path, size_max, listing->page, sink);
    if (listing->page->next == 0)
        list_file(audit->old_path, size_max, listing->page, sink);
}

static const struct column next_columns[] = {COLUMN_NEXT(page, next)};
static const struct schema next_schema = SCHEMA(page, next_columns);

static const struct column audit_columns[] = {
    LIST("entries", put_entries, entry_schema, "Entries of the audit log, the newest first."),
    INLINE_AT(audit_listing, page, next_schema),
};
const struct schema audit_schema = SCHEMA(audit_listing, audit_columns, .name = "Audit");

void audit_list(struct audit *audit, uint64_t from, uint64_t limit, struct sink *sink)
{
    struct page page = {.from = from == 0 ? UINT64_MAX : from, .limit = limit};
    struct audit_listing listing = {audit, &page};
    await_notes(audit);
    SINK_PUT(sink, &listing);
}
