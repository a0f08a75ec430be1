#include "node/io/daemon/many.h"
#include <assert.h>
#include <string.h>
#include "node/base/limits.h"

#define BODY_SIZE_MAX (1u << 20)

static void on_batch(void *context, const struct daemon_answer *answer);
static void on_single(void *context, const struct daemon_answer *answer);

void many_init(struct many *many)
{
    memset(many, 0, sizeof(*many));
    for (size_t i = 0; i < MANY_SLOTS; i++) {
        many->slots[i].many = many;
        many->slots[i].body = buffer_init(BODY_SIZE_MAX);
    }
}

void many_cancel(struct many *many)
{
    for (size_t i = 0; i < MANY_SLOTS; i++)
        daemon_call_cancel(&many->slots[i].call);
    many->is_running = false;
}

void many_clear(struct many *many)
{
    many_cancel(many);
    for (size_t i = 0; i < MANY_SLOTS; i++)
        buffer_clear(&many->slots[i].body);
}

static void end(struct many *many, const char *error)
{
    many_cancel(many);
    many->spec.ended(many->spec.context, error);
}

static bool send_call(struct many_slot *slot, daemon_answered *answered, struct error *error)
{
    struct many *many = slot->many;
    const struct daemon_call_spec spec = {.body = &slot->body,
                                          .timeout_ms = many->spec.timeout_ms,
                                          .answered = answered,
                                          .context = slot};
    return daemon_call_start(&slot->call, many->spec.client, &spec, error);
}

static bool send_batch(struct many *many, struct error *error)
{
    struct many_slot *slot = &many->slots[0];
    buffer_reset(&slot->body);
    struct json_writer writer = json_writer_init(&slot->body);
    json_begin_array(&writer, nullptr);
    for (size_t i = 0; i < many->spec.count; i++)
        many->spec.write(many->spec.context, i, &writer);
    json_end_array(&writer);
    return send_call(slot, on_batch, error);
}

static bool send_single(struct many_slot *slot, struct error *error)
{
    struct many *many = slot->many;
    slot->index = many->next++;
    buffer_reset(&slot->body);
    struct json_writer writer = json_writer_init(&slot->body);
    many->spec.write(many->spec.context, slot->index, &writer);
    return send_call(slot, on_single, error);
}

static bool send_singles(struct many *many, struct error *error)
{
    many->next = 0;
    for (size_t i = 0; i < MANY_SLOTS && many->next < many->spec.count; i++) {
        if (!send_single(&many->slots[i], error)) {
            many_cancel(many);
            return false;
        }
    }
    return true;
}

bool many_start(struct many *many, const struct many_spec *spec, struct error *error)
{
    assert(!many->is_running && spec->count > 0 && spec->count <= MANY_CALLS_MAX);
    many->spec = *spec;
    many->taken = 0;
    memset(many->is_seen, 0, sizeof(many->is_seen));
    many->is_running =
        spec->count > 1 && *spec->has_batch ? send_batch(many, error) : send_singles(many, error);
    return many->is_running;
}

// Handles the reply to one call. False if the run is over: finished, failed or cancelled by the
// receiver.
static bool receive_reply(struct many *many, size_t i, const struct rpc_reply *reply)
{
    if (i >= many->spec.count || many->is_seen[i]) {
        end(many, "the full node answered a call that was not sent");
        return false;
    }
    many->is_seen[i] = true;
    many->taken++;
    bool goes_on = many->spec.take(many->spec.context, i, reply);
    if (many->is_running && !goes_on)
        end(many, nullptr);
    return many->is_running && goes_on;
}

static void receive_batch(struct many *many, struct json_value array)
{
    struct json_value value = json_first(array);
    for (; json_exists(value); value = json_next(value)) {
        struct rpc_reply reply;
        if (!rpc_read_reply(value, &reply) || !reply.has_id || reply.id >= many->spec.count) {
            end(many, "the full node's answer to a batch is malformed");
            return;
        }
        if (!receive_reply(many, (size_t)reply.id, &reply))
            return;
    }
    end(many, many->taken == many->spec.count ? nullptr
                                              : "the full node's answer to a batch is incomplete");
}

// Daemons without batches answer them with an error reply, an HTTP error or nothing. Any answer
// that is no array leads to single calls, which show whether the daemon works.
static void on_batch(void *context, const struct daemon_answer *answer)
{
    struct many_slot *slot = context;
    struct many *many = slot->many;
    struct json *json = nullptr;
    if (answer->body != nullptr)
        json = json_parse((const char *)answer->body->data, answer->body->size, LIMIT_RPC_TOKENS);
    if (json != nullptr && json_is_array(json_root(json))) {
        receive_batch(many, json_root(json));
        json_free(json);
        return;
    }
    json_free(json);
    struct error error = {};
    *many->spec.has_batch = false;
    if (!send_singles(many, &error))
        end(many, error.text);
}

static void on_single(void *context, const struct daemon_answer *answer)
{
    struct many_slot *slot = context;
    struct many *many = slot->many;
    struct error error = {};
    struct rpc_reply reply = {};
    if (answer->body == nullptr) {
        end(many, answer->error->text);
        return;
    }
    struct json *json = daemon_parse_reply(many->spec.client, answer, "a call", &reply, &error);
    if (json == nullptr && !reply.is_error) {
        end(many, error.text);
        return;
    }
    bool goes_on = receive_reply(many, slot->index, &reply);
    json_free(json);
    if (!goes_on)
        return;
    if (many->taken == many->spec.count)
        end(many, nullptr);
    else if (many->next < many->spec.count && !send_single(slot, &error))
        end(many, error.text);
}
