// Blocks are looked up by height, because some daemons report confirmations for blocks that have
// left the best chain.
//
// The daemon behind a URL can be replaced by one of another coin between two calls, without any
// call failing. Its answers would make all blocks of the pool look orphaned. So each request ends
// with a query for the pool's anchor, the first coin block that the pool knows. The answers count
// only if the daemon has that block.
#include "node/io/daemon/chain_query.h"
#include <stdlib.h>
#include <string.h>
#include "node/base/encoding/hex.h"
#include "node/base/memory.h"
#include "node/coin/block_payouts.h"
#include "node/io/daemon/internal.h"

#define HTTP_FORBIDDEN 403 // rpcwhitelist lacks the call
// A block can be larger than any answer that the node accepts, and only its coinbase is needed.
#define BLOCK_ANSWER_SIZE (2 * BLOCK_PAYOUTS_SIZE_MAX + 1024)

static_assert(CHAIN_QUERY_QUESTIONS_MAX < MANY_CALLS_MAX, "the question for the anchor fits, too");

const struct block_template *chain_query_template(const struct backend *backend)
{
    const struct templates_state *templates = &backend->templates;
    return backend->active == NO_DAEMON || templates->is_doubted ? nullptr : templates->current;
}

// Bitcoin Cash changes from ten-minute to one-minute blocks (coin/pace.h). If the daemon makes this
// change as shoal expects, the result is PACE_USUAL. Otherwise the daemon has either kept slow
// blocks, or changed at a height that the node does not know. In the second case all its blocks
// count as fast, because fast blocks need more confirmations, and so no payment matures too soon.
static struct pace read_other_pace(const struct backend *backend,
                                   const struct block_template *current)
{
    const struct chain_params *params = backend->config.params;
    bool is_slow = block_template_has_pace(current, params, PACE_USUAL);
    bool is_due = current->min_time > params->fast_time;
    if (!activation_disagrees(&backend->daemons[backend->active]) && (is_due || is_slow))
        return PACE_USUAL;
    return is_due && is_slow ? (struct pace){.stays_slow = true} : (struct pace){.fast_above = 1};
}

bool chain_query_tip(const struct backend *backend, struct chain_query_tip *tip)
{
    const struct block_template *current = chain_query_template(backend);
    if (current == nullptr)
        return false;
    *tip = (struct chain_query_tip){current->prev, current->height - 1,
                                    current->min_time > 0 ? current->min_time - 1 : 0,
                                    read_other_pace(backend, current)};
    return true;
}

bool chain_query_is_busy(const struct backend *backend)
{
    return backend->query.many.is_running || daemon_call_is_pending(&backend->query.block.call);
}

static void write_call(void *context, size_t i, struct json_writer *writer)
{
    const struct backend *backend = context;
    const struct chain_query_question *question = &backend->query.questions[i];
    char text[65];
    if (question->is_by_id) {
        hash_to_display(&question->id, text);
        rpc_begin_call(writer, i, "getblockheader");
        json_write_text(writer, nullptr, text);
        json_write_bool(writer, nullptr, true);
    } else {
        rpc_begin_call(writer, i, "getblockhash");
        json_write_i64(writer, nullptr, question->height);
    }
    rpc_end_call(writer);
}

static bool receive_reply(void *context, size_t i, const struct rpc_reply *reply)
{
    struct backend *backend = context;
    const struct chain_query_question *question = &backend->query.questions[i];
    struct chain_query_answer *answer = &backend->query.answers[i];
    struct chain_query_tip tip;
    char text[65] = "";
    if (reply->is_error) {
        // Daemons use different error codes for a missing block. An error for a height up to the
        // tip does not mean that the block is missing, so it counts as no answer.
        bool is_absent =
            question->is_by_id || (chain_query_tip(backend, &tip) && question->height > tip.height);
        answer->is_given = is_absent && reply->code != RPC_WARMING_UP;
        return true;
    }
    answer->id = question->id;
    answer->has_block = question->is_by_id || (json_to_text(reply->result, text, sizeof(text)) &&
                                               hash_from_display(&answer->id, text));
    answer->is_given = answer->has_block;
    return true;
}

// The caller repeats the questions that got no answer.
static void on_ended(void *context, const char *)
{
    struct backend *backend = context;
    const struct chain_query_state *query = &backend->query;
    const struct chain_query_answer *anchor = &query->answers[query->count];
    if (!hash_equal(&anchor->id, &backend->config.anchor)) {
        if (anchor->has_block)
            probe_doubt(backend_active(backend));
        return;
    }
    for (size_t i = 0; i < query->count; i++) {
        const struct chain_query_answer *answer = &query->answers[i];
        if (answer->is_given)
            query->events.answered(query->events.context, &query->questions[i],
                                   answer->has_block ? &answer->id : nullptr);
    }
}

void chain_query_ask(struct backend *backend, const struct chain_query_question *questions,
                     size_t count, const struct chain_query_events *events)
{
    struct coin_daemon *daemon = backend_active(backend);
    struct chain_query_state *query = &backend->query;
    struct error error;
    query->events = *events;
    query->count = count;
    memcpy(query->questions, questions, count * sizeof(*questions));
    memset(query->answers, 0, (count + 1) * sizeof(*query->answers));
    if (!hash_is_zero(&backend->config.anchor))
        query->questions[count++] =
            (struct chain_query_question){.height = backend->config.header_floor};
    const struct many_spec spec = {.client = &daemon->client,
                                   .has_batch = &daemon->has_batch,
                                   .count = count,
                                   .timeout_ms = coin_daemon_timeout_ms(daemon),
                                   .write = write_call,
                                   .take = receive_reply,
                                   .ended = on_ended,
                                   .context = backend};
    many_start(&query->many, &spec, &error);
}

// Finds the beginning of the string in the member "result"; the size is 0 if it is not a string.
// Only the start of a large block is received, so the JSON parser would refuse the answer.
static struct bytes_view find_result(const struct buffer *body)
{
    static const char name[] = "\"result\"";
    const uint8_t *at = memmem(body->data, body->size, name, sizeof(name) - 1);
    const uint8_t *end = body->data + body->size;
    if (at == nullptr)
        return (struct bytes_view){nullptr, 0};
    at += sizeof(name) - 1;
    while (at < end && (*at == ':' || *at <= ' '))
        at++;
    if (at == end || *at++ != '"')
        return (struct bytes_view){nullptr, 0};
    size_t size = (size_t)(end - at), size_max = 2 * (size_t)BLOCK_PAYOUTS_SIZE_MAX;
    size = size < size_max ? size : size_max;
    const uint8_t *quote = memchr(at, '"', size);
    return (struct bytes_view){at, quote == nullptr ? size : (size_t)(quote - at)};
}

static void on_block(void *context, const struct daemon_answer *answer)
{
    struct coin_daemon *daemon = context;
    const struct chain_query_events *events = &daemon->backend->query.events;
    if (answer->body == nullptr) {
        if (answer->status == HTTP_FORBIDDEN)
            events->block_arrived(events->context, nullptr, 0, answer->error->text);
        return;
    }
    struct bytes_view hex = find_result(answer->body);
    size_t size = hex.size / 2;
    uint8_t *bytes = memory_new(size + 1, 1);
    if (size >= HEADER_SIZE && hex_decode((const char *)hex.data, hex.size, bytes, size)) {
        events->block_arrived(events->context, bytes, size, nullptr);
    } else {
        struct error error = {.text = "the answer to getblock is not a block"};
        struct rpc_reply reply = {.is_error = false};
        json_free(daemon_parse_reply(&daemon->client, answer, "getblock", &reply, &error));
        if (reply.is_error && reply.code != RPC_WARMING_UP)
            events->block_arrived(events->context, nullptr, 0, error.text);
    }
    free(bytes);
}

static bool can_supply(const struct backend *backend, unsigned excluded, size_t daemon)
{
    return daemon < backend->config.daemons_count && (excluded >> daemon & 1) == 0 &&
           (daemon == backend->active || backend->daemons[daemon].state == DAEMON_READY);
}

bool chain_query_choose_daemon(const struct backend *backend, unsigned excluded, size_t *daemon)
{
    if (!can_supply(backend, excluded, *daemon))
        *daemon = backend->active;
    for (size_t i = 0; i < backend->config.daemons_count && !can_supply(backend, excluded, *daemon);
         i++)
        *daemon = i;
    return can_supply(backend, excluded, *daemon);
}

uint64_t chain_query_arrivals(const struct backend *backend)
{
    uint64_t sum = 0;
    for (size_t i = 0; i < backend->config.daemons_count; i++)
        sum += can_supply(backend, 0, i) ? backend->daemons[i].failures_count + 1 : 0;
    return sum;
}

void chain_query_request_block(struct backend *backend, size_t daemon, const struct hash256 *id,
                               const struct chain_query_events *events)
{
    char text[65];
    hash_to_display(id, text);
    backend->query.events = *events;
    struct json_writer *writer = call_slot_begin(&backend->query.block, "getblock");
    json_write_text(writer, nullptr, text);
    // Early releases of Dogecoin Core 1.14 accept only a boolean here, btcd only a number.
    if (backend->config.is_aux)
        json_write_bool(writer, nullptr, false);
    else
        json_write_i64(writer, nullptr, 0);
    backend->query.block.cut_size = BLOCK_ANSWER_SIZE;
    call_slot_send(&backend->query.block, &backend->daemons[daemon],
                   backend->config.template_timeout_ms, on_block, false);
}
