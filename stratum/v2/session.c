#include "stratum/v2/session.h"

#include <stdlib.h>
#include "node/base/telemetry/log.h"
#include "node/base/memory.h"
#include "stratum/shares/hashing.h"
#include "stratum/shares/submit.h"

#define VERSION           2
#define PROTOCOL_MINING   0
#define WORK_SELECTION    2          // flag of SetupConnection: the client makes its own jobs
#define STANDARD_JOBS     1          // flag: see wants_standard_jobs in session.h
#define VERSION_ROLLING   4          // flag: see requires_rolling in session.h
#define VERSION_MASK      0x1fffffe0 // BIP 323
#define JUNK_MESSAGES_MAX 3
#define DEVICE_PART_MAX   40

void v2_session_begin(struct session *session, const struct v2_noise_keys *keys)
{
    struct v2_session *v2 = memory_new(1, sizeof(*v2));
    v2->next_number = 1;
    v2_frame_cipher_init(&v2->cipher, keys->to_client);
    v2_frame_reader_init(&v2->reader, keys->to_server, V2_FRAME_MINER_PAYLOAD_MAX);
    session->v2 = v2;
    // The client did not cause the time that its handshake took.
    session->line_awaited = session->engine->now.mono;
    session->authorize_by =
        mono_after(session->engine->now.mono, session->engine->config.authorize_ms);
    session->protocol = SESSION_V2;
    session->dialect = &dialect_v2;
    session->version_mask = VERSION_MASK;
}

void v2_session_free(struct v2_session *v2)
{
    if (v2 == nullptr)
        return;
    v2_frame_reader_clear(&v2->reader);
    v2_frame_cipher_clear(&v2->cipher);
    free(v2->ids);
    free(v2->numbers);
    free(v2);
}

void v2_session_write(struct session *session, const struct v2_message *message)
{
    struct v2_frame frame;
    v2_job_write_batch(session->engine);
    struct buffer *out = session_out(session);
    if (!v2_message_encode(message, &session->engine->payload, &frame) ||
        !v2_frame_seal(&session->v2->cipher, &frame, out))
        out->failed = true; // closes the session when it is sent
    else if (session->engine->recording != nullptr)
        recording_note_frame(session, &frame, RECORDED_SENT);
}

// "bitaxe/BM1370/v2.14", as in Stratum V1. Many devices leave parts empty.
static void set_device(struct session *session, const struct v2_setup_connection *setup)
{
    const struct v2_bytes parts[] = {setup->vendor, setup->hardware_version, setup->firmware};
    char text[SESSION_USER_AGENT_MAX];
    struct buffer out = buffer_init_fixed(text, sizeof(text));
    for (size_t i = 0; i < sizeof(parts) / sizeof(parts[0]); i++) {
        size_t size = parts[i].size < DEVICE_PART_MAX ? parts[i].size : DEVICE_PART_MAX;
        size_t room = sizeof(text) - out.size - 1;
        if (out.size > 0 && size > 0 && room > 1)
            write_u8(&out, '/');
        room = sizeof(text) - out.size;
        write_bytes(&out, parts[i].data, size < room ? size : room);
    }
    session_set_device(session, text, out.size);
}

struct request_id v2_request_id(uint32_t number)
{
    struct request_id id = {.size = sizeof(number)};
    memcpy(id.text, &number, sizeof(number));
    return id;
}

uint32_t v2_request_number(const struct request_id *id)
{
    uint32_t number;
    memcpy(&number, id->text, sizeof(number));
    return number;
}

static void refuse_set_up(struct session *session, const char *code, uint32_t flags)
{
    struct v2_message error = {
        .type = V2_SETUP_CONNECTION_ERROR,
        .setup_connection_error = {.flags = flags, .error_code = v2_text(code)}};
    v2_session_write(session, &error);
}

// Clients query features with their flags, so an error lists all that are not supported.
static void set_up(struct session *session, const struct v2_message *message)
{
    const struct v2_setup_connection *setup = &message->setup_connection;
    if (setup->protocol != PROTOCOL_MINING) {
        refuse_set_up(session, "unsupported-protocol", 0);
    } else if (setup->min_version > VERSION || setup->max_version < VERSION) {
        refuse_set_up(session, "protocol-version-mismatch", 0);
    } else if ((setup->flags & WORK_SELECTION) != 0) {
        refuse_set_up(session, "unsupported-feature-flags", WORK_SELECTION);
    } else {
        session->v2->is_set_up = true;
        session->v2->wants_standard_jobs = (setup->flags & STANDARD_JOBS) != 0;
        session->v2->requires_rolling = (setup->flags & VERSION_ROLLING) != 0;
        session->has_line = true;
        session->is_subscribed = true;
        session->authorize_by = MONO_NEVER;
        set_device(session, setup);
        struct v2_message success = {.type = V2_SETUP_CONNECTION_SUCCESS,
                                     .setup_connection_success = {.used_version = VERSION}};
        v2_session_write(session, &success);
    }
}

// Without an answer, the client waits, then connects again.
static void negotiate_extensions(struct session *session, const struct v2_message *message)
{
    static const uint8_t supported[] = {V2_EXTENSION_WORKERS, 0};
    const struct v2_bytes *wanted = &message->extensions.extensions;
    bool is_any = false;
    for (size_t i = 0; i < wanted->size; i += sizeof(supported))
        is_any = is_any || memcmp((const uint8_t *)wanted->data + i, supported, 2) == 0;
    struct v2_message answer = {
        .type = V2_REQUEST_EXTENSIONS_ERROR,
        .extensions = {.request_id = message->extensions.request_id, .extensions = *wanted}};
    if (is_any) {
        answer.type = V2_REQUEST_EXTENSIONS_SUCCESS;
        answer.extensions.extensions = (struct v2_bytes){supported, sizeof(supported)};
    }
    v2_session_write(session, &answer);
}

static v2_handler *find_handler(enum v2_message_type type)
{
    switch ((int)type) {
    case V2_SETUP_CONNECTION:
        return set_up;
    case V2_REQUEST_EXTENSIONS:
        return negotiate_extensions;
    case V2_OPEN_STANDARD_CHANNEL:
    case V2_OPEN_EXTENDED_CHANNEL:
        return v2_channel_open;
    case V2_UPDATE_CHANNEL:
        return v2_channel_update;
    case V2_CLOSE_CHANNEL:
        return v2_channel_close;
    case V2_SUBMIT_STANDARD:
    case V2_SUBMIT_EXTENDED:
        return v2_share_submit;
    default:
        return nullptr;
    }
}

static void receive_junk(struct session *session, const struct v2_frame *frame)
{
    session->engine->totals.lines_junk++;
    session->junk_lines++;
    log_event(session->engine->env->log, LOG_DEBUG, "stratum", "invalid Stratum V2 message",
              LOG_TEXT("address", session->peer.text), LOG_U64("type", frame->type),
              LOG_U64("size", frame->size));
    if (!session->v2->is_set_up || session->junk_lines >= JUNK_MESSAGES_MAX)
        session_close(session, STRATUM_CLOSE_JUNK);
}

static void receive_frame(struct session *session, const struct v2_frame *frame)
{
    struct v2_message message = {.type = V2_SETUP_CONNECTION};
    if (session->engine->recording != nullptr)
        recording_note_frame(session, frame, RECORDED_RECEIVED);
    if (!session_take_token(session))
        return;
    session->engine->totals.lines++;
    enum v2_message_result result = v2_message_decode(frame, &message);
    bool is_first = !session->v2->is_set_up;
    if (result == V2_MESSAGE_MALFORMED ||
        (is_first && (result != V2_MESSAGE_OK || message.type != V2_SETUP_CONNECTION))) {
        receive_junk(session, frame);
        return;
    }
    session->line_at = session->engine->now.mono;
    v2_handler *handler = result == V2_MESSAGE_OK ? find_handler(message.type) : nullptr;
    if (handler != v2_share_submit)
        gather_check(session->engine);
    if (handler != nullptr && session->state != SESSION_CLOSED)
        handler(session, &message);
    // A proxy stays connected while its miners are off, and some proxies exit if they lose the
    // connection.
    if (session->v2->is_set_up && session->channels_count == 0)
        session->line_at = MONO_NEVER;
}

size_t v2_session_receive(struct session *session, const uint8_t *bytes, size_t size)
{
    struct reader input = reader_init(bytes, size);
    struct v2_frame frame;
    while (session->state != SESSION_CLOSED && hashing_has_room(session)) {
        enum v2_frame_result result = v2_frame_read(&session->v2->reader, &input, &frame);
        if (result == V2_FRAME_INCOMPLETE) { // partial_since limits the wait for its end
            const struct v2_frame_reader *reader = &session->v2->reader;
            bool is_partial = reader->has_header || reader->sealed.size > 0;
            if (is_partial && session->partial_since.ms == MONO_NEVER.ms) {
                session->partial_since = session->engine->now.mono;
                session_reschedule(session);
            }
            break;
        }
        session->partial_since = MONO_NEVER;
        if (result == V2_FRAME_COMPLETE)
            receive_frame(session, &frame);
        else
            session_close(session, result == V2_FRAME_TOO_LONG ? STRATUM_CLOSE_LINE_TOO_LONG
                                                               : STRATUM_CLOSE_JUNK);
    }
    return size - input.left;
}
