// Splits the byte stream into lines and passes each to its method. A complete line is parsed in
// place; only an incomplete one is copied.
#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/telemetry/log.h"
#include "node/base/memory.h"
#include "stratum/connections/connections.h"
#include "stratum/shares/hashing.h"
#include "stratum/v1/v1.h"
#include "stratum/v2/session.h"

#define JUNK_LINES_MAX 3

static size_t line_limit(const struct session *session)
{
    return session->is_subscribed ? LIMIT_LINE_AFTER_SUBSCRIBE : LIMIT_LINE_BEFORE_SUBSCRIBE;
}

static void receive_junk(struct session *session, const char *text, size_t size)
{
    session->engine->totals.lines_junk++;
    if (!session->has_line && protocol_refuse_line(session, text, size))
        return;
    session->junk_lines++;
    log_event(session->engine->env->log, LOG_DEBUG, "stratum", "invalid Stratum line",
              LOG_TEXT("address", session->peer.text), LOG_U64("size", size));
    if (session->junk_lines >= JUNK_LINES_MAX)
        session_close(session, STRATUM_CLOSE_JUNK);
}

static bool is_blank(const char *text, size_t size)
{
    for (size_t i = 0; i < size; i++) {
        if (text[i] != ' ' && text[i] != '\t' && text[i] != '\r')
            return false;
    }
    return true;
}

static void receive_line(struct session *session, const char *text, size_t size)
{
    struct line line;
    if (is_blank(text, size))
        return;
    if (session->engine->recording != nullptr)
        recording_note_line(session, text, size);
    if (!session_take_token(session))
        return;
    session->engine->totals.lines++;
    if (!line_parse(text, size, &line) || (line.method.kind == LINE_ABSENT && !line.is_answer)) {
        receive_junk(session, text, size);
        return;
    }
    session->has_line = true;
    session->line_at = session->engine->now.mono;
    v1_receive(session, &line);
}

static void drop_partial(struct session *session)
{
    free(session->partial);
    session->partial = nullptr;
    session->partial_size = 0;
    session->partial_since = MONO_NEVER;
}

// Stores the start of an incomplete line; size is not 0.
static void keep_partial(struct session *session, const char *bytes, size_t size)
{
    if (session->partial_size + size > line_limit(session)) {
        session_close(session, STRATUM_CLOSE_LINE_TOO_LONG);
        return;
    }
    session->partial = memory_resize(session->partial, session->partial_size + size, 1);
    memcpy(session->partial + session->partial_size, bytes, size);
    if (session->partial_since.ms == MONO_NEVER.ms) {
        session->partial_since = session->engine->now.mono;
        session_reschedule(session);
    }
    session->partial_size += size;
}

// Completes a line whose start was stored.
static void finish_partial(struct session *session, const char *bytes, size_t size)
{
    if (size > 0) {
        keep_partial(session, bytes, size);
        if (session->state == SESSION_CLOSED)
            return;
    }
    char *line = session->partial;
    size_t line_size = session->partial_size;
    session->partial = nullptr;
    drop_partial(session);
    receive_line(session, line, line_size);
    free(line);
}

// Processes lines while the session may have more pending hashes. Returns the number of bytes used.
static size_t read_lines(struct session *session, const char *bytes, size_t size)
{
    size_t at = 0;
    while (at < size && session->state != SESSION_CLOSED && hashing_has_room(session)) {
        const char *newline = memchr(bytes + at, '\n', size - at);
        if (newline == nullptr) {
            keep_partial(session, bytes + at, size - at);
            return size;
        }
        size_t line_size = (size_t)(newline - (bytes + at));
        if (session->partial_size > 0)
            finish_partial(session, bytes + at, line_size);
        else if (line_size > line_limit(session))
            session_close(session, STRATUM_CLOSE_LINE_TOO_LONG);
        else
            receive_line(session, bytes + at, line_size);
        at += line_size + 1;
    }
    return at;
}

static size_t read_some(struct session *session, const char *bytes, size_t size)
{
    return session->v2 != nullptr ? v2_session_receive(session, (const uint8_t *)bytes, size)
                                  : read_lines(session, bytes, size);
}

// Stores the bytes that are already here. Later ones wait in the network.
static void pause_reading(struct session *session, const char *bytes, size_t size)
{
    struct stratum *stratum = session->engine;
    assert(session->unread == nullptr);
    session->unread = memory_new(1, sizeof(*session->unread) + size);
    session->unread->session = session;
    session->unread->size = size;
    memcpy(session->unread->bytes, bytes, size);
    session->partial_since = MONO_NEVER; // the delay is not caused by the miner
    hashing_update_waiting(session);
    stratum->events.reading_paused(stratum->events.context, session->id, true);
}

void receive_unread(struct session *session)
{
    struct stratum *stratum = session->engine;
    struct unread_bytes *unread = session->unread;
    unread->at += read_some(session, unread->bytes + unread->at, unread->size - unread->at);
    hashing_update_waiting(session);
    if (session->state == SESSION_CLOSED || unread->at < unread->size)
        return;
    free(unread);
    session->unread = nullptr;
    if (session->state == SESSION_ENDING)
        session_close(session, session->close_reason);
    else
        stratum->events.reading_paused(stratum->events.context, session->id, false);
}

// Finds the protocol by the first bytes. Returns false while they are not complete, or do not lead
// to a line of Stratum V1.
static bool is_text(struct session *session, const char *bytes, size_t size)
{
    char first[V2_NOISE_HELLO_SIZE];
    size_t kept = session->partial_size; // fewer than a hello has
    size_t taken = size < sizeof(first) - kept ? size : sizeof(first) - kept;
    if (kept > 0)
        memcpy(first, session->partial, kept);
    memcpy(first + kept, bytes, taken);
    enum v2_detected detected = v2_detect(first, kept + taken);
    if (detected == V2_DETECTED_TEXT) {
        session->protocol = SESSION_V1;
    } else if (detected != V2_DETECTED_NOTHING && detected != V2_DETECTED_V2) {
        protocol_refuse(session, detected);
    } else if (kept + size < sizeof(first)) {
        keep_partial(session, bytes, size);
    } else if (kept + size > sizeof(first)) {
        session_close(session, STRATUM_CLOSE_JUNK); // a client waits for the answer to its hello
    } else {
        drop_partial(session);
        session->protocol = SESSION_GREETED;
        session->engine->events.handshake_wanted(session->engine->events.context, session->id,
                                                 (const uint8_t *)first);
    }
    return detected == V2_DETECTED_TEXT;
}

void receive_bytes(struct session *session, const char *bytes, size_t size)
{
    if (session->protocol == SESSION_GREETED)
        session_close(session, STRATUM_CLOSE_JUNK);
    if (session->state == SESSION_CLOSED ||
        (session->protocol == SESSION_UNKNOWN && !is_text(session, bytes, size)))
        return;
    size_t read = read_some(session, bytes, size);
    if (read < size && session->state != SESSION_CLOSED)
        pause_reading(session, bytes + read, size - read);
}
