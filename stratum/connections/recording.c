#include "stratum/connections/recording.h"

#include <stdio.h>
#include <stdlib.h>
#include <strings.h>
#include "node/base/memory.h"
#include "node/base/addresses/url.h"
#include "stratum/login/login.h"
#include "stratum/login/option_text.h"
#include "stratum/shares/submit.h"
#include "stratum/v1/v1.h"
#include "stratum/v2/message.h"

#define EARLY_ENTRIES_MAX 16
#define EARLY_SIZE_MAX    4096

// A worker's name arrives only with its login. Until then each new connection keeps its messages.
struct recorded_session {
    uint32_t connection; // 0 before the login
    bool has_key;        // a private key is its user name, which its shares would repeat
    struct transcript early;
};

static void append(struct transcript *list, struct transcript_entry entry, struct text_span text)
{
    entry.text = memcpy(memory_new(text.size + 1, 1), text.at, text.size);
    MEMORY_APPEND(list->entries, list->count, list->capacity, entry);
    list->size += text.size;
}

static void clear(struct transcript *list)
{
    for (size_t i = 0; i < list->count; i++)
        free(list->entries[i].text);
    free(list->entries);
}

static bool is_running(const struct stratum *stratum)
{
    return stratum->recording != nullptr && stratum->now.mono.ms < stratum->recording->until.ms;
}

// The first entry starts the time limit, and one that does not fit ends the recording.
static void keep(struct stratum *stratum, struct transcript_entry entry, struct text_span text)
{
    struct recording *recording = stratum->recording;
    struct transcript *list = &recording->transcript;
    bool has_room =
        list->count < RECORDING_ENTRIES_MAX && list->size + text.size <= RECORDING_SIZE_MAX;
    if (!has_room || list->count == 0)
        recording->until = mono_after(stratum->now.mono, has_room ? RECORDING_MS : 0);
    if (is_running(stratum))
        append(list, entry, text);
}

static void add(struct session *session, struct transcript_entry entry, struct text_span text)
{
    struct recorded_session *own = session->recorded;
    if (own == nullptr || !is_running(session->engine))
        return;
    entry.at = session->engine->now.mono;
    entry.connection = own->connection;
    if (own->connection != 0)
        keep(session->engine, entry, text);
    else if (own->early.count < EARLY_ENTRIES_MAX && own->early.size + text.size <= EARLY_SIZE_MAX)
        append(&own->early, entry, text);
}

static void add_message(struct session *session, enum recorded kind, bool is_share,
                        struct buffer *text)
{
    struct transcript_entry entry = {.kind = kind};
    if (is_share) // the engine counts a message after it is recorded
        entry.share = (struct recorded_share){session->engine->totals.lines + 1,
                                              STRATUM_VERDICTS_COUNT, .is_private = true};
    if (text->size > 0)
        add(session, entry, (struct text_span){(const char *)text->data, text->size});
    buffer_clear(text);
}

static void release(struct session *session)
{
    if (session->recorded != nullptr)
        clear(&session->recorded->early);
    free(session->recorded);
    session->recorded = nullptr;
}

void recording_free(struct stratum *stratum)
{
    if (stratum->recording == nullptr)
        return;
    for (size_t i = 0; i < stratum->slots_count; i++) {
        if (stratum->slots[i] != nullptr)
            release(stratum->slots[i]);
    }
    clear(&stratum->recording->transcript);
    free(stratum->recording);
}

void stratum_record(struct stratum *stratum, const char *device, struct now now)
{
    struct text_span typed = plain_text_trim_item(text_span_of(device));
    recording_free(stratum);
    struct recording *recording = stratum->recording = memory_new(1, sizeof(*recording));
    snprintf(recording->device, sizeof(recording->device), "%.*s", (int)typed.size, typed.at);
    // An address may be copied with its port, or from the device's web page.
    struct text_span host = url_split(recording->device).host;
    if (!ip_parse(recording->device, &recording->ip) &&
        !ip_parse_host(host.at, host.size, &recording->ip))
        recording->ip.family = IP_NONE;
    recording->begun = now;
    recording->until = mono_after(now.mono, RECORDING_WAIT_MS);
}

const struct recording *stratum_recording(const struct stratum *stratum)
{
    return stratum->recording;
}

void recording_note_connection(struct stratum *stratum, const struct stratum_peer *peer,
                               enum stratum_refusal refusal, struct session *session)
{
    char text[160];
    if (!is_running(stratum))
        return;
    bool is_wanted = peer->ip.family != IP_NONE && ip_equal(&peer->ip, &stratum->recording->ip);
    snprintf(text, sizeof(text), "%s %s%s", peer->text, session == nullptr ? "refused: " : "",
             stratum_refusal_text(refusal));
    if (session != nullptr) {
        session->recorded = memory_new(1, sizeof(*session->recorded));
        session->recorded->connection = is_wanted ? ++stratum->recording->connections : 0;
        add(session, (struct transcript_entry){.kind = RECORDED_EVENT}, text_span_of(text));
    } else if (is_wanted) {
        keep(stratum, (struct transcript_entry){stratum->now.mono, .kind = RECORDED_EVENT},
             text_span_of(text));
    }
}

static bool is_named(const struct user_name *name, const char *device)
{
    char safe[LIMIT_USER_NAME + USER_NAME_SLACK + 1] = "";
    struct buffer out = buffer_init_fixed(safe, sizeof(safe) - 1);
    user_name_write_safe(text_span_of(device), LIMIT_USER_NAME, &out);
    return strcasecmp(safe, name->text) == 0 ||
           strcasecmp(safe, name->text + name->worker_at) == 0 ||
           option_text_is((struct text_span){name->text, name->address_size}, safe);
}

// Decides whether the connection is recorded. Returns the user name as it may be kept.
static struct text_span note_login(struct session *session, const struct line_value *user)
{
    struct stratum *stratum = session->engine;
    struct login_fields fields;
    login_fields_parse_name(user, stratum->config.aux_chain, &fields);
    bool is_undecided = session->recorded == nullptr || session->recorded->connection == 0;
    if (is_undecided && is_named(&fields.name, stratum->recording->device)) {
        if (session->recorded == nullptr) // a further worker of a proxy
            session->recorded = memory_new(1, sizeof(*session->recorded));
        const struct transcript *early = &session->recorded->early;
        session->recorded->connection = ++stratum->recording->connections;
        for (size_t i = 0; i < early->count; i++) {
            early->entries[i].connection = session->recorded->connection;
            keep(stratum, early->entries[i], text_span_of(early->entries[i].text));
        }
    } else if (is_undecided) {
        release(session);
    }
    bool is_key = address_typed_is_secret(fields.name.text, fields.name.address_size) ||
                  address_typed_is_secret(fields.aux, strlen(fields.aux));
    if (is_key && session->recorded != nullptr)
        session->recorded->has_key = true;
    return is_key ? text_span_of("(a private key)") : (struct text_span){user->text, user->size};
}

static void write_options(const struct stratum_config *config, const struct line_value *password,
                          struct buffer *out)
{
    const struct aux_chain *aux = config->aux_chain;
    struct login_fields fields;
    login_fields_parse(&(struct line_value){.kind = LINE_ABSENT}, password,
                       (struct login_chains){config->chain, aux}, (struct login_cuts){}, &fields);
    bool has_aux = aux != nullptr && (strcasecmp(fields.aux, "none") == 0 ||
                                      address_decode(&aux->params, fields.aux, strlen(fields.aux),
                                                     &fields.options.aux) == ADDRESS_OK);
    size_t begin = out->size;
    write_u8(out, ',');
    miner_options_write(&fields.options, has_aux ? aux : nullptr, out);
    if (fields.fault != LOGIN_FIELDS_OK || out->size == begin + strlen(",x"))
        out->size = begin;
}

// Writes a line that the node does not understand. Only JSON punctuation and a few known words are
// kept. Every other word becomes ***, because it may be a password.
static void write_shape(const char *text, size_t size, struct buffer *out)
{
    static const char words[] = " id method params result error null true false mining.configure "
                                "mining.subscribe mining.authorize mining.submit ";
    for (size_t begin = 0, end = 0; begin < size; begin = ++end) {
        char word[32];
        while (end < size && (text[end] == '\0' || strchr("{}[]:,\"' ", text[end]) == nullptr))
            end++;
        int length = snprintf(word, sizeof(word), " %.*s ", (int)(end - begin), text + begin);
        bool is_kept = end == begin || (length < 20 && strstr(words, word) != nullptr);
        write_bytes(out, is_kept ? word + 1 : "***", is_kept ? (size_t)length - 2 : 3);
        write_bytes(out, text + end, end < size ? 1 : 0);
    }
}

void recording_note_line(struct session *session, const char *text, size_t size)
{
    static const char login[] = "mining.authorize";
    struct line line;
    if (!is_running(session->engine) ||
        (session->recorded == nullptr && memmem(text, size, login, strlen(login)) == nullptr))
        return;
    struct buffer out = buffer_init(RECORDING_SIZE_MAX);
    bool is_request = line_parse(text, size, &line) && line.method.kind == LINE_TEXT;
    const char *id = is_request && line.id.size > 0 ? line.id.text : "null";
    int id_size = id == line.id.text ? line.id.size : 4;
    if (!is_request) {
        write_shape(text, size, &out);
    } else if (!v1_may_have_password(&line.method) && session->recorded != nullptr &&
               !session->recorded->has_key) {
        write_bytes(&out, text, size - (text[size - 1] == '\r'));
    } else if (line_text_is(&line.method, login) && line.params_count > 0 &&
               line.params[0].kind == LINE_TEXT) {
        struct text_span user = note_login(session, &line.params[0]);
        write_format(&out, "{\"id\":%.*s,\"method\":\"%s\",\"params\":[\"%.*s%s", id_size, id,
                     login, (int)user.size, user.at, line.params_count > 1 ? "\",\"***" : "");
        if (line.params_count > 1)
            write_options(&session->engine->config, &line.params[1], &out);
        write_text(&out, "\"]}");
    } else {
        const char *open = memchr(line.method.text, '(', line.method.size); // arguments follow it
        write_format(&out, "{\"id\":%.*s,\"method\":\"%.*s\",\"params\":\"***\"}", id_size, id,
                     (int)(open != nullptr ? open - line.method.text : line.method.size),
                     line.method.text);
    }
    add_message(session, is_request ? RECORDED_RECEIVED : RECORDED_UNREADABLE,
                is_request && v1_is_submit(&line.method), &out);
}

void recording_note_output(struct session *session, const struct buffer *lines)
{
    struct text_span remainder = {(const char *)lines->data, lines->size};
    while (session->recorded != nullptr && session->protocol == SESSION_V1 && remainder.size > 0)
        add(session, (struct transcript_entry){.kind = RECORDED_SENT}, plain_text_line(&remainder));
}

void recording_note_verdict(struct session *session, const struct submit *submit,
                            enum stratum_verdict verdict)
{
    struct recorded_session *own = session->recorded;
    struct transcript *list =
        own->connection != 0 ? &session->engine->recording->transcript : &own->early;
    for (size_t i = list->count; i-- > 0;) {
        if (list->entries[i].share.line != submit->line)
            continue;
        list->entries[i].share = (struct recorded_share){
            .line = submit->line,
            .verdict = verdict,
            .is_private = verdict == STRATUM_ACCEPTED || submit->is_repeated || submit->is_block,
            .nonce = submit->solution.nonce,
            .time = submit->solution.time,
            .job_time = submit->sent.time};
        return;
    }
}

void recording_note_frame(struct session *session, const struct v2_frame *frame, enum recorded kind)
{
    struct v2_message message;
    bool is_login = frame->extension == 0 && (frame->type == V2_OPEN_STANDARD_CHANNEL ||
                                              frame->type == V2_OPEN_EXTENDED_CHANNEL);
    if (!is_running(session->engine) || (session->recorded == nullptr && !is_login))
        return;
    bool is_read = v2_message_decode(frame, &message) == V2_MESSAGE_OK;
    struct v2_bytes *name = &message.open_channel.user_identity;
    if (is_read && is_login) {
        struct text_span user = note_login(
            session, &(struct line_value){LINE_TEXT, (uint32_t)name->size, .text = name->data});
        *name = (struct v2_bytes){user.at, user.size};
    }
    struct buffer out = buffer_init(RECORDING_SIZE_MAX);
    if (is_read)
        v2_message_describe(&message, &out);
    else
        write_format(&out, "extension %u, type 0x%02x, %u bytes", frame->extension, frame->type,
                     frame->size);
    add_message(session, is_read ? kind : RECORDED_UNREADABLE,
                is_read && (frame->type == V2_SUBMIT_STANDARD || frame->type == V2_SUBMIT_EXTENDED),
                &out);
}

void recording_note_close(struct session *session)
{
    char text[160];
    if (session->recorded == nullptr)
        return;
    snprintf(text, sizeof(text), "closed: %s%s", stratum_close_text(session->close_reason),
             session->partial_size > 0 ? "; its last line has no end" : "");
    add(session, (struct transcript_entry){.kind = RECORDED_EVENT}, text_span_of(text));
    release(session);
}
