#include "node/notify/receivers/format.h"
#include <ctype.h>
#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include "node/base/json/json.h"
#include "node/base/encoding/plain_text.h"
#include "node/base/text/units.h"

// Limits of the receivers: ntfy 4096 bytes, Telegram 4096 characters, Discord 2000 characters,
// Slack 3000 characters in a block. Mattermost splits a long post, and Gotify has no limit.
#define SLACK_SIZE_MAX   3000
#define PLAIN_SIZE_MAX   4000
#define DISCORD_SIZE_MAX 2000
// A message that is sent this late states its delay, because durations in its text count from when
// it was written.
#define LATE_MS (INT64_C(5) * 60 * 1000)
// A line has at most 78 characters (RFC 5322) and an encoded word 75 (RFC 2047).
#define WORD_BYTES 36
#define LINE_BYTES 57 // 76 characters in base64 (RFC 2045)

#define ENTITIES_MAX 90 // Telegram ignores those after the hundredth

// Title and text; the title alone if there is no text.
static void write_plain(const struct format_options *options, const struct notify_message *message,
                        bool has_title, struct buffer *out)
{
    int64_t late_ms = options->now.wall.ms - message->at.ms;
    write_format(out, "%s%s%s", has_title ? message->title : "",
                 has_title && message->text[0] != '\0' ? "\n" : "", message->text);
    if (options->node != nullptr)
        write_format(out, "\nNode: %s", options->node);
    if (late_ms < LATE_MS)
        return;
    char delay[UNITS_TEXT_SIZE];
    units_duration(late_ms / 1000, delay);
    write_format(out, "\nThis message is %s late.", delay);
}

// Cuts the text before the character that would exceed the limit.
static void cut(struct buffer *text, size_t size_max)
{
    size_t size = text->size < size_max ? text->size : size_max;
    while (size < text->size && size > 0 && (text->data[size] & 0xc0) == 0x80)
        size--;
    text->size = size;
}

static void write_member(struct json_writer *writer, const char *name, const struct buffer *text)
{
    json_write_text_sized(writer, name, (const char *)text->data, text->size);
}

static void write_message(const struct format_options *options,
                          const struct notify_message *message, bool has_title,
                          struct json_writer *writer)
{
    struct buffer text = buffer_init(2 * PLAIN_SIZE_MAX);
    write_plain(options, message, has_title, &text);
    cut(&text, PLAIN_SIZE_MAX);
    write_member(writer, "message", &text);
    buffer_clear(&text);
}

// The members of a webhook, except `text` and `message`.
static void write_facts(const struct format_options *options, const struct notify_message *message,
                        struct json_writer *writer)
{
    char sats[24];
    snprintf(sats, sizeof(sats), "%" PRIu64, message->sats);
    json_write_text(writer, "event", message->kind->name);
    json_write_text(writer, "level", notify_level_text(message->kind->level));
    json_write_text(writer, "title", message->title);
    json_write_u64(writer, "number", options->number);
    json_write_i64(writer, "at", wall_seconds(message->at));
    json_write_text(writer, "pool", options->pool);
    json_write_text(writer, "node", options->node);
    json_write_text(writer, "address", message->address[0] == '\0' ? nullptr : message->address);
    json_write_text(writer, "code", message->code[0] == '\0' ? nullptr : message->code);
    const char *name = message->workers;
    json_begin_array(writer, "workers");
    for (const char *end; (end = strchr(name, '\n')) != nullptr; name = end + 1)
        json_write_text_sized(writer, nullptr, name, (size_t)(end - name));
    json_end_array(writer);
    json_write_u64(writer, "workers_count", message->workers_count);
    json_write_text(writer, "amount_sats", message->sats == 0 ? nullptr : sats);
    json_write_text(writer, "coin", message->coin[0] == '\0' ? nullptr : message->coin);
    if (message->height == 0)
        json_write_null(writer, "height");
    else
        json_write_i64(writer, "height", message->height);
}

// `message` is for receivers that show only one member.
static void write_webhook(const struct format_options *options,
                          const struct notify_message *message, struct json_writer *writer)
{
    write_facts(options, message, writer);
    json_write_text(writer, "text", message->text);
    write_message(options, message, true, writer);
}

static void write_time(struct json_writer *writer, const char *name, struct wall_time time)
{
    if (time.ms == 0)
        json_write_null(writer, name);
    else
        json_write_i64(writer, name, wall_seconds(time));
}

static void write_program(const struct format_options *options,
                          const struct notify_message *message, struct json_writer *writer)
{
    write_webhook(options, message, writer);
    json_write_text(writer, "device", message->device[0] == '\0' ? nullptr : message->device);
    write_time(writer, "since", message->since);
    write_time(writer, "until", message->until);
}

// A test shows how an alarm arrives, so it makes a sound.
static bool is_quiet(const struct notify_message *message)
{
    return message->kind->level == NOTIFY_INFO && strcmp(message->kind->name, "test") != 0;
}

// The page of the payout address, if the message is about one.
static void write_click(const struct format_options *options, const struct notify_message *message,
                        struct json_writer *writer)
{
    char url[2 * RECEIVER_PART_SIZE];
    if (options->click == nullptr || options->click[0] == '\0')
        return;
    snprintf(url, sizeof(url), "%s/%s%s", options->click,
             message->address[0] == '\0' ? "" : "#/miner/", message->address);
    json_write_text(writer, "click", url);
}

static void write_ntfy(const struct format_options *options, const struct notify_message *message,
                       struct json_writer *writer)
{
    // Priorities of ntfy: 4 high, 3 default, 2 without sound. These tags become symbols; it lists
    // others below the text.
    static const struct {
        int64_t priority;
        const char *tag;
    } levels[] = {[NOTIFY_BAD] = {4, "warning"},
                  [NOTIFY_GOOD] = {3, "white_check_mark"},
                  [NOTIFY_INFO] = {3, "pick"}};
    enum notify_level level = message->kind->level;
    char pool[80];
    snprintf(pool, sizeof(pool), "pool %.64s", options->pool);
    json_write_text(writer, "topic", options->topic);
    json_write_text(writer, "title", message->title);
    write_message(options, message, message->text[0] == '\0', writer); // else it shows "triggered"
    json_write_i64(writer, "priority", is_quiet(message) ? 2 : levels[level].priority);
    json_begin_array(writer, "tags");
    json_write_text(writer, nullptr, levels[level].tag);
    json_write_text(writer, nullptr, pool);
    json_end_array(writer);
    write_click(options, message, writer);
}

static bool is_digit_at(const char *word, size_t size, size_t i)
{
    return i < size && word[i] >= '0' && word[i] <= '9';
}

// Whether a chat may find a URL, mention, hashtag, cashtag or command in the word. 1.5 and TH/s
// are none.
static bool is_linked(const char *word, size_t size)
{
    size_t points = 0;
    for (size_t i = 0; i < size; i++) {
        bool is_after_letter = i > 0 && isalnum((unsigned char)word[i - 1]);
        if (strchr("@#$", word[i]) != nullptr || (word[i] == '/' && !is_after_letter))
            return true;
        if (word[i] == '.' && (++points > 1 || !is_digit_at(word, size, i + 1)))
            return true;
    }
    return false;
}

// Returns the size of the word at `at` without the punctuation after it. *end: the blank or line
// end that follows, or the end of the text.
static size_t measure_word(const struct buffer *text, size_t at, size_t *end)
{
    *end = at;
    while (*end < text->size && text->data[*end] != ' ' && text->data[*end] != '\n')
        ++*end;
    size_t size = *end - at;
    while (size > 0 && strchr(".,:;", text->data[at + size - 1]) != nullptr)
        size--;
    return size;
}

static uint64_t utf16_size(const char *text, size_t size)
{
    uint64_t units = 0;
    for (size_t at = 0; at < size;) {
        uint32_t code = 0;
        size_t step = utf8_read(text + at, size - at, &code);
        units += step == UTF8_SIZE_MAX ? 2 : 1;
        at += step > 0 ? step : 1;
    }
    return units;
}

// Telegram finds links in plain text, too, but not inside other entities. Strangers choose the
// names of workers.
static void write_entities(const struct buffer *buffer, struct json_writer *writer)
{
    const char *text = (const char *)buffer->data;
    size_t count = 0;
    json_begin_array(writer, "entities");
    for (size_t at = 0, end = 0; at < buffer->size; at = ++end) {
        size_t size = measure_word(buffer, at, &end);
        if (!is_linked(text + at, size))
            continue;
        if (++count == ENTITIES_MAX) {
            end = buffer->size;
            size = end - at;
        }
        json_begin_object(writer, nullptr);
        json_write_text(writer, "type", "code");
        json_write_u64(writer, "offset", utf16_size(text, at));
        json_write_u64(writer, "length", utf16_size(text + at, size));
        json_end_object(writer);
    }
    json_end_array(writer);
}

// Without parse_mode, Telegram reads neither Markdown nor HTML.
static void write_telegram(const struct format_options *options,
                           const struct notify_message *message, struct json_writer *writer)
{
    struct buffer text = buffer_init(2 * PLAIN_SIZE_MAX);
    write_plain(options, message, true, &text);
    cut(&text, PLAIN_SIZE_MAX);
    json_write_text(writer, "chat_id", options->receiver->to);
    if (options->receiver->thread != 0)
        json_write_u64(writer, "message_thread_id", options->receiver->thread);
    write_member(writer, "text", &text);
    write_entities(&text, writer);
    json_write_bool(writer, "disable_notification", is_quiet(message));
    json_begin_object(writer, "link_preview_options");
    json_write_bool(writer, "is_disabled", true);
    json_end_object(writer);
    buffer_clear(&text);
}

// Discord's Markdown takes punctuation literally after a backslash. A name must not become a link
// or a mention either.
static bool is_markdown(const struct buffer *text, size_t i)
{
    char c = (char)text->data[i];
    bool is_first = i == 0 || text->data[i - 1] == '\n';
    bool is_link = i + 2 < text->size && memcmp(text->data + i, "://", 3) == 0;
    return is_link || strchr("\\*_~`|<>[", c) != nullptr ||
           (is_first && strchr("-+#", c) != nullptr);
}

static void write_discord(const struct format_options *options,
                          const struct notify_message *message, struct json_writer *writer)
{
    struct buffer text = buffer_init(2 * PLAIN_SIZE_MAX);
    struct buffer escaped = buffer_init(4 * PLAIN_SIZE_MAX);
    write_plain(options, message, true, &text);
    for (size_t i = 0; i < text.size; i++) {
        if (is_markdown(&text, i))
            write_u8(&escaped, '\\');
        write_u8(&escaped, text.data[i]);
    }
    cut(&escaped, DISCORD_SIZE_MAX);
    write_member(writer, "content", &escaped);
    json_begin_object(writer, "allowed_mentions");
    json_begin_array(writer, "parse");
    json_end_array(writer);
    json_end_object(writer);
    buffer_clear(&text);
    buffer_clear(&escaped);
}

// Slack makes mentions and links of text between < and >. The result is cut before an entity.
static void escape_for_slack(const struct buffer *text, struct buffer *out)
{
    for (size_t i = 0; i < text->size; i++) {
        uint8_t c = text->data[i];
        const char *entity = c == '&' ? "&amp;" : c == '<' ? "&lt;" : c == '>' ? "&gt;" : nullptr;
        if (entity == nullptr)
            write_u8(out, c);
        else if (out->size + strlen(entity) <= SLACK_SIZE_MAX)
            write_text(out, entity);
        else
            break;
    }
    cut(out, SLACK_SIZE_MAX);
}

// The channel shows the block, in whose plain text Slack finds no links. Phones show `text`.
static void write_slack(const struct format_options *options, const struct notify_message *message,
                        struct json_writer *writer)
{
    struct buffer text = buffer_init(2 * PLAIN_SIZE_MAX);
    struct buffer escaped = buffer_init(4 * PLAIN_SIZE_MAX);
    write_plain(options, message, true, &text);
    escape_for_slack(&text, &escaped);
    write_member(writer, "text", &escaped);
    json_write_bool(writer, "mrkdwn", false);
    json_write_bool(writer, "unfurl_links", false);
    json_write_bool(writer, "unfurl_media", false);
    json_begin_array(writer, "blocks");
    json_begin_object(writer, nullptr);
    json_write_text(writer, "type", "section");
    json_begin_object(writer, "text");
    json_write_text(writer, "type", "plain_text");
    write_member(writer, "text", &escaped);
    json_write_bool(writer, "emoji", false);
    json_end_object(writer);
    json_end_object(writer);
    json_end_array(writer);
    buffer_clear(&text);
    buffer_clear(&escaped);
}

static bool has_markup(const char *word, size_t size)
{
    for (size_t i = 0; i < size; i++) {
        if (strchr("\\*_~`|<>[]&:", word[i]) != nullptr)
            return true;
    }
    return false;
}

// Two characters get a look-alike: a backtick would end the code, and Mattermost replaces
// <!channel>, <@ID> and <URL|TEXT> before it reads the Markdown.
static void write_code_span(const char *word, size_t size, struct buffer *out)
{
    write_u8(out, '`');
    for (size_t i = 0; i < size; i++) {
        if (word[i] == '<')
            write_text(out, "\xe2\x80\xb9"); // U+2039, an angle quotation mark
        else
            write_u8(out, word[i] == '`' ? '\'' : (uint8_t)word[i]);
    }
    write_u8(out, '`');
}

// Mattermost finds a mention also after a backslash, but no reader of Markdown finds one in code.
static void write_markdown(const struct buffer *text, const char *name, struct json_writer *writer)
{
    struct buffer escaped = buffer_init(4 * PLAIN_SIZE_MAX);
    for (size_t at = 0, end = 0; at < text->size; at = ++end) {
        const char *word = (const char *)text->data + at;
        size_t size = measure_word(text, at, &end);
        if (is_linked(word, size) || has_markup(word, size))
            write_code_span(word, size, &escaped);
        else
            write_bytes(&escaped, word, size);
        write_bytes(&escaped, word + size, end - at - size + (end < text->size ? 1 : 0));
    }
    write_member(writer, name, &escaped);
    buffer_clear(&escaped);
}

// Mattermost ignores members that it does not know. It gets those of a webhook, because the URL of
// another service may look like Mattermost's.
static void write_mattermost(const struct format_options *options,
                             const struct notify_message *message, struct json_writer *writer)
{
    struct buffer text = buffer_init(2 * PLAIN_SIZE_MAX);
    write_plain(options, message, true, &text);
    write_facts(options, message, writer);
    write_markdown(&text, "text", writer);
    buffer_clear(&text);
}

// Gotify refuses an empty message, and ignores members that it does not know. It gets those of a
// webhook, because the URL of another service may look like Gotify's. The message is Markdown,
// because the Android app makes links of host names in plain text.
static void write_gotify(const struct format_options *options, const struct notify_message *message,
                         struct json_writer *writer)
{
    // The app shows priorities from 1 on, sounds from 4 on, and interrupts from 8 on.
    int64_t priority = message->kind->level == NOTIFY_BAD ? 8 : 5;
    struct buffer text = buffer_init(2 * PLAIN_SIZE_MAX);
    write_plain(options, message, message->text[0] == '\0', &text);
    write_facts(options, message, writer);
    json_write_text(writer, "text", message->text);
    write_markdown(&text, "message", writer);
    json_write_i64(writer, "priority", is_quiet(message) ? 2 : priority);
    json_begin_object(writer, "extras");
    json_begin_object(writer, "client::display");
    json_write_text(writer, "contentType", "text/markdown");
    json_end_object(writer);
    json_end_object(writer);
    buffer_clear(&text);
}

static void write_base64(const void *data, size_t size, struct buffer *out)
{
    char text[4 * (LINE_BYTES / 3) + 1];
    sodium_bin2base64(text, sizeof(text), data, size, sodium_base64_VARIANT_ORIGINAL);
    write_text(out, text);
}

// The subject as encoded words (RFC 2047), whatever it contains: no name can add a header.
static void write_subject(const struct format_options *options,
                          const struct notify_message *message, struct buffer *out)
{
    char subject[MESSAGE_TITLE_SIZE + 80];
    int written = snprintf(subject, sizeof(subject), "[%.64s] %s", options->pool, message->title);
    size_t size = written < 0 ? 0 : strnlen(subject, sizeof(subject)), at = 0;
    write_text(out, "Subject:");
    while (at < size) {
        size_t step = size - at < WORD_BYTES ? size - at : WORD_BYTES;
        while (at + step < size && step > 1 && (subject[at + step] & 0xc0) == 0x80)
            step--; // a word ends between two characters
        write_text(out, " =?UTF-8?B?");
        write_base64(subject + at, step, out);
        write_text(out, at + step < size ? "?=\r\n" : "?=");
        at += step;
    }
    write_text(out, "\r\n");
}

static void write_mail(const struct format_options *options, const struct notify_message *message,
                       struct buffer *out)
{
    const struct receiver *receiver = options->receiver;
    static const char *const days[] = {"Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"};
    static const char *const months[] = {"Jan", "Feb", "Mar", "Apr", "May", "Jun",
                                         "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"};
    time_t seconds = (time_t)wall_seconds(message->at);
    struct tm utc = {.tm_mday = 1};
    gmtime_r(&seconds, &utc);
    write_format(out, "Date: %s, %02d %s %d %02d:%02d:%02d +0000\r\n", days[utc.tm_wday],
                 utc.tm_mday, months[utc.tm_mon], 1900 + utc.tm_year, utc.tm_hour, utc.tm_min,
                 utc.tm_sec);
    write_format(out, "From: shoal <%s>\r\nTo: <%s>\r\n", receiver->from, receiver->to);
    write_subject(options, message, out);
    write_format(out, "Message-ID: <%" PRIu64 ".%" PRId64 "%s>\r\n", options->number,
                 message->at.ms, strrchr(receiver->from, '@'));
    write_text(out, "Auto-Submitted: auto-generated\r\nMIME-Version: 1.0\r\n"
                    "Content-Type: text/plain; charset=utf-8\r\n"
                    "Content-Transfer-Encoding: base64\r\n\r\n");
    struct buffer text = buffer_init(2 * PLAIN_SIZE_MAX);
    write_plain(options, message, true, &text);
    write_text(&text, "\n");
    for (size_t at = 0; at < text.size; at += LINE_BYTES) {
        size_t left = text.size - at;
        write_base64(text.data + at, left < LINE_BYTES ? left : LINE_BYTES, out);
        write_text(out, "\r\n");
    }
    buffer_clear(&text);
}

void format_message(const struct format_options *options, const struct notify_message *message,
                    struct buffer *out)
{
    if (options->receiver->kind == RECEIVER_MAIL) {
        write_mail(options, message, out);
        return;
    }
    struct json_writer writer = json_begin_document(out);
    switch (options->receiver->kind) {
    case RECEIVER_WEBHOOK:
        write_webhook(options, message, &writer);
        break;
    case RECEIVER_NTFY:
        write_ntfy(options, message, &writer);
        break;
    case RECEIVER_TELEGRAM:
        write_telegram(options, message, &writer);
        break;
    case RECEIVER_DISCORD:
        write_discord(options, message, &writer);
        break;
    case RECEIVER_SLACK:
        write_slack(options, message, &writer);
        break;
    case RECEIVER_MATTERMOST:
        write_mattermost(options, message, &writer);
        break;
    case RECEIVER_GOTIFY:
        write_gotify(options, message, &writer);
        break;
    case RECEIVER_PROGRAM:
        write_program(options, message, &writer);
        break;
    case RECEIVER_MAIL:
        break;
    }
    json_end_object(&writer);
    if (options->receiver->kind == RECEIVER_PROGRAM)
        write_u8(out, '\n'); // "read" of a shell fails without it
}
