// API routes for the documents. Identical requests within the life of an answer share it, so the
// load does not grow with the number of readers. A request whose document needs another attempt is
// held (web_held.h).
#include "node/api/server/web_documents.h"
#include <assert.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/api/documents/table.h"
#include "node/api/server/web_held.h"
#include "node/api/server/web_versions.h"
#include "node/config/config.h"
#include "node/io/http/server.h"

#define CACHE_MAX       64
#define CACHE_BYTES_MAX DOCUMENT_SIZE_MAX
#define STATES_MAX      16
#define STATE_LIFE_MS   600000 // a repair of the store removes records without counting that

// A cached answer.
struct cached_document {
    const struct document *document;
    enum api_role role;   // API_PUBLIC if the document is the same for all
    uint8_t question[16]; // a hash of the parameters' values
    struct http_body *body;
    size_t notes_count;
    struct mono_time good_until;
};

// What a document with has_lasting_state has read. An open page asks every two seconds, and would
// otherwise have all payments of its address summed each time.
struct kept_state {
    struct cached_document key; // without a body
    uint64_t changes_count;     // of the payment records, when the reading began
    struct document_progress progress;
};

struct document_request {
    struct web_documents *documents;
    struct document_call call;
    struct kept_state reading;
    bool has_missed_cache;
};

struct web_documents {
    const struct document_sources *sources;
    struct document_queue *queue;
    struct web_held *held;
    struct web_versions *versions;
    struct cached_document cache[CACHE_MAX];
    size_t cache_count;
    size_t cache_bytes;
    struct kept_state states[STATES_MAX];
};

static void forget(struct web_documents *documents, size_t i)
{
    struct http_body *body = documents->cache[i].body;
    assert(body != nullptr);
    documents->cache_bytes -= body->size;
    http_body_unref(body);
    documents->cache_count--;
    documents->cache[i] = documents->cache[documents->cache_count];
}

static void forget_old(struct web_documents *documents, struct mono_time now)
{
    for (size_t i = documents->cache_count; i > 0; i--) {
        if (documents->cache[i - 1].good_until.ms <= now.ms)
            forget(documents, i - 1);
    }
}

static void hash_question(const struct document_call *call, uint8_t out[16])
{
    crypto_generichash_state state;
    crypto_generichash_init(&state, nullptr, 0, 16);
    for (size_t i = 0; i < call->document->route.parameters_count; i++) {
        const struct api_value *value = &call->values[i];
        uint8_t is_given = value->is_given;
        crypto_generichash_update(&state, &is_given, 1);
        crypto_generichash_update(&state, (const uint8_t *)value->text, strlen(value->text) + 1);
    }
    crypto_generichash_final(&state, out, 16);
}

static bool is_same(const struct cached_document *a, const struct cached_document *b)
{
    return a->document == b->document && a->role == b->role &&
           memcmp(a->question, b->question, sizeof(a->question)) == 0;
}

static const struct cached_document *find(const struct web_documents *documents,
                                          const struct cached_document *wanted)
{
    for (size_t i = 0; i < documents->cache_count; i++) {
        if (is_same(&documents->cache[i], wanted))
            return &documents->cache[i];
    }
    return nullptr;
}

static void keep(struct web_documents *documents, const struct cached_document *made)
{
    while (documents->cache_count > 0 &&
           (documents->cache_count == CACHE_MAX ||
            documents->cache_bytes + made->body->size > CACHE_BYTES_MAX))
        forget(documents, 0);
    documents->cache[documents->cache_count] = *made;
    documents->cache_count++;
    documents->cache_bytes += made->body->size;
}

// Adds the text to the cache as `wanted`.
static void add_answer(struct web_documents *documents, const struct document_call *call,
                       struct cached_document *wanted, struct buffer *text)
{
    const struct document_sources *sources = documents->sources;
    wanted->body = http_body_new(text->data, text->size);
    wanted->notes_count = call->notes_count;
    buffer_clear(text);
    wanted->good_until =
        mono_after(view_now(sources->view).mono, document_life_ms(sources, call->document));
    keep(documents, wanted);
}

// Whether a client without credentials would get the same answer, which then has no secret.
static bool is_public(const struct web_documents *documents, const struct document_call *call)
{
    return call->role == API_PUBLIC ||
           (documents->sources->config->http_public && call->document->route.role == API_PUBLIC &&
            !call->document->has_private_part);
}

// The place that has this question's state, or else the one that ends first.
static struct kept_state *find_state(struct web_documents *documents,
                                     const struct cached_document *wanted)
{
    struct kept_state *oldest = documents->states;
    for (struct kept_state *at = oldest; at < documents->states + STATES_MAX; at++) {
        if (is_same(&at->key, wanted))
            return at;
        oldest = at->key.good_until.ms < oldest->key.good_until.ms ? at : oldest;
    }
    return oldest;
}

static enum found attempt(struct document_request *request, const struct cached_document *wanted,
                          struct document_progress *progress, struct buffer *text)
{
    const struct document_sources *sources = request->documents->sources;
    const struct mono_time now = view_now(sources->view).mono;
    struct kept_state *kept = find_state(request->documents, wanted), *own = &request->reading;
    request->call.keeps_state = wanted->document->has_lasting_state;
    if (request->call.keeps_state && progress->state == nullptr) {
        *own = (struct kept_state){*wanted, sources->store->payment_changes_count, *progress};
        own->key.good_until = mono_after(now, STATE_LIFE_MS);
        if (is_same(&kept->key, wanted) && kept->changes_count == own->changes_count &&
            kept->key.good_until.ms > now.ms) {
            *own = *kept;
            *progress = kept->progress;
            *kept = (struct kept_state){.changes_count = 0};
        }
    }
    enum found found = document_attempt(sources, &request->call, progress, text);
    if (found == FOUND_YES && request->call.keeps_state) {
        document_progress_clear(&kept->progress);
        *kept = (struct kept_state){own->key, own->changes_count, *progress};
        *progress = (struct document_progress){.state = nullptr};
    }
    return found;
}

// Fills the reply with the document or a problem. False if the document needs another attempt.
static bool fill(void *state, struct document_progress *progress, struct http_reply *reply)
{
    struct document_request *request = state;
    struct web_documents *documents = request->documents;
    struct document_call *call = &request->call;
    const struct document *document = call->document;
    struct mono_time now = view_now(documents->sources->view).mono;
    struct cached_document wanted = {
        .document = document,
        .role = document->has_private_part ? call->role : API_PUBLIC,
    };
    hash_question(call, wanted.question);
    forget_old(documents, now);
    const bool has_begun = call->has_parts;
    const struct cached_document *cached = has_begun ? nullptr : find(documents, &wanted);
    if (cached == nullptr) {
        request->has_missed_cache = true;
        enum found found = attempt(request, &wanted, progress, reply->text);
        if (found == FOUND_NO) {
            http_reply_fail(reply, call->status, call->parameter, call->detail.text);
            reply->retry_after_s = call->status == 429 ? 1 : 0;
        }
        if (found != FOUND_YES)
            return found == FOUND_NO;
    }
    if (document->write_csv != nullptr) {
        reply->content_type = "text/csv; charset=utf-8";
        reply->notes_count = cached != nullptr ? cached->notes_count : call->notes_count;
    }
    if (has_begun || call->has_parts) {
        reply->body = http_body_new_part(reply->text->data, reply->text->size);
        reply->has_parts = call->has_parts;
        reply->has_etag = false;
        return true;
    }
    if (cached == nullptr) {
        add_answer(documents, call, &wanted, reply->text);
        cached = &wanted;
    }
    reply->body = http_body_ref(cached->body);
    reply->may_compress = is_public(documents, call);
    web_versions_add(documents->versions, call, now, reply);
    if (call->role == API_PUBLIC)
        reply->good_ms = cached->good_until.ms - now.ms;
    return true;
}

struct web_renewal web_documents_renew(struct web_documents *documents, const char *version,
                                       enum api_role role)
{
    struct document_request request = {.documents = documents};
    struct web_renewal renewal = {.patch = nullptr};
    if (!web_versions_find(documents->versions, version, role, &request.call))
        return renewal;
    struct document_progress progress = {.state = nullptr};
    struct buffer text = buffer_init(DOCUMENT_SIZE_MAX);
    struct http_reply reply = http_reply_init(&text);
    if (fill(&request, &progress, &reply))
        renewal.patch =
            web_versions_patch(documents->versions, version, &reply, &renewal.was_costly);
    renewal.was_costly |= request.has_missed_cache;
    renewal.is_public = is_public(documents, &request.call);
    document_progress_clear(&progress);
    http_body_unref(reply.body);
    buffer_clear(&text);
    return renewal;
}

static void answer_document(void *context, const struct api_call *call, struct http_reply *reply)
{
    struct web_documents *documents = context;
    struct document_request *request = memory_new(1, sizeof(*request));
    struct document_call *report = &request->call;
    request->documents = documents;
    document_call_init(report, (const struct document *)call->route, call->identity.role);
    report->accepts_parts = true;
    memcpy(report->values, call->values, sizeof(report->values));
    (void)ip_parse(call->identity.address, &report->client);
    const struct web_task task = {fill, free, request, documents->queue};
    web_held_answer(documents->held, &task, call, reply);
}

struct web_documents *web_documents_new(const struct document_sources *sources,
                                        struct document_queue *queue, struct web_held *held,
                                        struct api_router *router)
{
    struct web_documents *documents = memory_new(1, sizeof(*documents));
    documents->sources = sources;
    documents->queue = queue;
    documents->held = held;
    documents->versions = web_versions_new();
    for (size_t i = 0; document_route(i) != nullptr; i++)
        api_router_add(router, document_route(i), answer_document, documents);
    return documents;
}

void web_documents_free(struct web_documents *documents)
{
    if (documents == nullptr)
        return;
    while (documents->cache_count > 0)
        forget(documents, 0);
    for (size_t i = 0; i < STATES_MAX; i++)
        document_progress_clear(&documents->states[i].progress);
    web_versions_free(documents->versions);
    free(documents);
}
