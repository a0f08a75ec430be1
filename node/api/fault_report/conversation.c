#include "node/api/fault_report/conversation.h"

#include <byteswap.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include "node/base/text/text.h"
#include "stratum/v1/line.h"

#define LINE_SIZE_MAX 1000  // bytes of one message in the report
#define SIZE_MAX_ALL  40000 // bytes of all messages in the report
#define OFFSET_MAX_S  86400 // the job's time could be computed from a larger offset

// The values that a report may show, by their names. For any other value it shows only the length:
// the nonce, time or rolled version of a share in the public share-chain would identify its owner.
static const char numbers[] =
    " difficulty mask version-rolling.mask version-rolling.min-bit-count minimum-difficulty.value "
    "version nbits flags protocol min_version max_version used_version target max_target "
    "maximum_target nominal_hash_rate extranonce_size min_extranonce_size request_id channel_id "
    "group_channel_id channel_ids extensions sequence_number last_sequence_number "
    "new_submits_accepted_count new_shares_sum ";
static const char texts[] = " id method message error text user user_identity user_agent vendor "
                            "hardware_version firmware error_code reason_code ";

// Gives names to the positional parameters of Stratum V1.
static const struct {
    const char *method, *names[LINE_PARAMS_MAX];
} methods[] = {
    {"mining.configure", {"text"}},
    {"mining.subscribe", {"user_agent"}},
    {"mining.authorize", {"user", "text"}},
    {"mining.suggest_difficulty", {"difficulty"}},
    {"mining.suggest_target", {"target"}},
    {"mining.set_difficulty", {"difficulty"}},
    {"mining.set_version_mask", {"mask"}},
    {"mining.set_extranonce", {[1] = "extranonce_size"}},
    {"mining.notify", {"job_id", [5] = "version", "nbits"}},
    {"mining.submit", {"user", "job_id", [5] = "version"}},
    {"client.show_message", {"text"}},
};

struct message {
    struct labels *labels;
    struct line line;
    bool is_sent, shows_version;
    size_t end; // size of the output buffer at which the message is cut off
};

static void write_scalar(const struct message *message, const char *name,
                         const struct line_value *value)
{
    char text[LINE_SIZE_MAX];
    struct buffer *out = message->labels->out;
    const char *quote = value->kind == LINE_TEXT ? "\"" : "";
    if (!line_to_text(value, text, sizeof(text), nullptr))
        snprintf(text, sizeof(text), "%.*s", (int)value->size, value->text);
    bool is_hex = *quote != '\0' && text[strspn(text, "0123456789abcdefABCDEF")] == '\0';
    bool is_shown = labels_is_listed(numbers, text_span_of(name)) &&
                    (is_hex || line_to_double(value, &(double){})) &&
                    (message->shows_version || strcmp(name, "version") != 0);
    write_text(out, quote);
    if (value->kind < LINE_NUMBER || is_shown || strcmp(text, "***") == 0 ||
        (message->is_sent && strcmp(name, "result") == 0 && !is_hex))
        write_text(out, text);
    else if (strcmp(name, "job_id") == 0)
        labels_write_value(message->labels, text_span_of(text));
    else if (labels_is_listed(texts, text_span_of(name)))
        labels_write_member(message->labels, name, text);
    else if (is_hex && value->size % 2 == 0)
        write_format(out, "<%u bytes>", value->size / 2);
    else
        write_format(out, "<%u characters>", value->size);
    write_text(out, quote);
}

static const char *parameter_name(const struct line *line, size_t place)
{
    for (size_t i = 0; i < sizeof(methods) / sizeof(methods[0]) && place < LINE_PARAMS_MAX; i++) {
        if (line_text_is(&line->method, methods[i].method) && methods[i].names[place] != nullptr)
            return methods[i].names[place];
    }
    return "";
}

static void write_value(const struct message *message, const char *name,
                        const struct line_value *value)
{
    struct buffer *out = message->labels->out;
    struct line_value key, item;
    if (value->kind != LINE_ARRAY && value->kind != LINE_OBJECT) {
        write_scalar(message, name, value);
        return;
    }
    struct line_cursor cursor = line_enter(value);
    write_text(out, cursor.is_object ? "{" : "[");
    for (size_t i = 0; out->size < message->end && line_next(&cursor, &key, &item); i++) {
        char own[64];
        write_text(out, i > 0 ? "," : "");
        snprintf(own, sizeof(own), "%s",
                 strcmp(name, "params") == 0 ? parameter_name(&message->line, i) : name);
        if (line_to_text(&key, own, sizeof(own), nullptr)) {
            labels_write_text(message->labels, own);
            write_text(out, ":");
        }
        write_value(message, own, &item);
    }
    write_text(out, out->size >= message->end ? "..." : cursor.is_object ? "}" : "]");
}

static void write_public(const struct transcript_entry *entry, bool is_explained,
                         struct labels *labels)
{
    struct message message = {labels, .is_sent = entry->kind == RECORDED_SENT,
                              .shows_version = entry->kind == RECORDED_SENT || is_explained,
                              .end = labels->out->size + LINE_SIZE_MAX};
    struct text_span text = plain_text_trim(text_span_of(entry->text));
    if (entry->kind == RECORDED_UNREADABLE)
        write_format(labels->out, "%.*s", LINE_SIZE_MAX, entry->text);
    else if (text.at[0] == '{' && line_parse(text.at, text.size, &message.line))
        write_value(&message, "",
                    &(struct line_value){LINE_OBJECT, (uint32_t)text.size, .text = text.at});
    else if (entry->kind != RECORDED_RECEIVED)
        labels_write_text(labels, entry->text);
}

// True if the share's version and time help to explain its rejection, and no public chain has them.
static bool is_explained(const struct transcript *list, const struct transcript_entry *entry)
{
    enum stratum_verdict verdict = entry->share.verdict;
    if (verdict != STRATUM_VERSION_INVALID && verdict != STRATUM_TIME_INVALID &&
        verdict != STRATUM_LOW_DIFFICULTY)
        return false;
    // This finds the share itself, too. A device may repeat an accepted share with another job.
    for (size_t i = 0; i < list->count; i++) {
        const struct recorded_share *other = &list->entries[i].share;
        if (other->is_private && other->nonce == entry->share.nonce)
            return false;
    }
    return true;
}

static void write_offset(const struct recorded_share *share, struct buffer *out)
{
    int64_t offset = (int64_t)share->time - share->job_time;
    int64_t reversed = (int64_t)bswap_32(share->time) - share->job_time;
    if (llabs(offset) <= OFFSET_MAX_S)
        write_format(out, " (time: that of the job %+lld s)", (long long)offset);
    else if (llabs(reversed) <= OFFSET_MAX_S)
        write_format(out, " (time, in reversed byte order: that of the job %+lld s)",
                     (long long)reversed);
    else
        write_format(out, " (time: days %s that of the job)", offset < 0 ? "before" : "after");
}

// Counts the private shares, and shows the form of the first one.
static void write_private_shares(const struct transcript *list, struct labels *labels)
{
    const struct transcript_entry *first = nullptr;
    size_t count = 0, accepted = 0;
    for (size_t i = 0; i < list->count; i++) {
        const struct recorded_share *share = &list->entries[i].share;
        if (share->is_private && count++ == 0)
            first = &list->entries[i];
        accepted += share->is_private && share->verdict == STRATUM_ACCEPTED;
    }
    if (first == nullptr)
        return;
    write_format(labels->out,
                 "Shares that are left out, because a public chain may have them: %zu accepted, "
                 "%zu others. The first:\n",
                 accepted, count - accepted);
    write_public(first, false, labels);
    write_u8(labels->out, '\n');
}

void conversation_write(const struct recording *recording, struct now now, struct labels *labels,
                        struct buffer *out)
{
    static const char *const kinds[] = {"device:", "node:  ", "device, invalid (masked):", "--"};
    if (recording == nullptr) {
        write_text(out, "There is no recording.\n");
        return;
    }
    const struct transcript *list = &recording->transcript;
    size_t begin = out->size, i = 0;
    char date[32];
    // The time of day would identify a share, too.
    strftime(date, sizeof(date), ", from %Y-%m-%d %H:%M:%S UTC",
             gmtime_r(&(time_t){wall_seconds(recording->begun.wall)}, &(struct tm){}));
    write_text(out, "Recording of ");
    if (labels != nullptr)
        labels_write_value(labels, text_span_of(recording->device));
    else
        text_write_safe(out, recording->device);
    write_format(out, "%s: %s.\n%s\n", labels == nullptr ? date : "",
                 now.mono.ms < recording->until.ms ? "running" : "ended by its time or size",
                 list->count == 0 ? "No such device has connected." : "  seconds  connection");
    for (; i < list->count && (labels == nullptr || out->size - begin < SIZE_MAX_ALL); i++) {
        const struct transcript_entry *entry = &list->entries[i];
        if (labels != nullptr && entry->share.is_private)
            continue;
        bool has_details = is_explained(list, entry);
        // The times of answers and new difficulties are those of private shares, and the intervals
        // between jobs would date the recording in the public share-chain.
        if (labels != nullptr && entry->kind == RECORDED_SENT)
            write_format(out, "%9s", "");
        else
            write_format(out, "%9.3f", (double)(entry->at.ms - recording->begun.mono.ms) / 1000);
        write_format(out, "  #%u %s ", entry->connection, kinds[entry->kind]);
        if (labels != nullptr)
            write_public(entry, has_details, labels);
        else
            text_write_safe(out, entry->text);
        if (has_details)
            write_offset(&entry->share, out);
        write_u8(out, '\n');
    }
    if (i < list->count)
        write_format(out, "(%zu more lines)\n", list->count - i);
    if (labels != nullptr)
        write_private_shares(list, labels);
}
