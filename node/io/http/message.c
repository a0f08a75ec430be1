// The messages of streams (server.h), framed once for all their readers.
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/io/http/server.h"
#include "node/io/http/web_socket.h"

struct http_message {
    atomic_size_t references;
    uint64_t number;
    size_t size;
    size_t json_at, json_size;
    // A server-sent event, which contains the JSON text.
    uint8_t data[] __attribute__((counted_by(size)));
};

static struct http_message *message_of(const struct buffer *text, uint64_t number)
{
    struct http_message *message = memory_resize(nullptr, 1, sizeof(*message) + text->size);
    *message = (struct http_message){.references = 1, .number = number, .size = text->size};
    memcpy(message->data, text->data, text->size);
    return message;
}

struct http_message *http_message_new(const char *event, uint64_t number, const void *json,
                                      size_t size)
{
    struct buffer text = buffer_init(HTTP_MESSAGE_SIZE_MAX);
    if (number > 0)
        write_format(&text, "id: %llu\n", (unsigned long long)number);
    write_format(&text, "event: %s\ndata: ", event);
    size_t json_at = text.size;
    write_bytes(&text, json, size);
    write_text(&text, "\n\n");
    struct http_message *message = text.failed ? nullptr : message_of(&text, number);
    if (message != nullptr) {
        message->json_at = json_at;
        message->json_size = size;
    }
    buffer_clear(&text);
    return message;
}

struct http_message *http_message_new_id(uint64_t number)
{
    struct buffer text = BUFFER_ON_STACK(32);
    write_format(&text, "id: %llu\n\n", (unsigned long long)number);
    return message_of(&text, number);
}

struct http_message *http_message_ref(struct http_message *message)
{
    atomic_fetch_add_explicit(&message->references, 1, memory_order_relaxed);
    return message;
}

void http_message_unref(struct http_message *message)
{
    if (message == nullptr)
        return;
    if (atomic_fetch_sub_explicit(&message->references, 1, memory_order_acq_rel) == 1)
        free(message);
}

uint64_t http_message_number(const struct http_message *message)
{
    return message->number;
}

size_t http_message_size(const struct http_message *message)
{
    return message->size;
}

void http_message_write_event(const struct http_message *message, struct buffer *out)
{
    write_bytes(out, message->data, message->size);
}

void http_message_write_socket(const struct http_message *message, struct buffer *out)
{
    web_socket_write(WEB_SOCKET_TEXT, message->data + message->json_at, message->json_size, out);
}
