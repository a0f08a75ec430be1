// API routes for the documents. Identical requests within the life of an answer share it, so the
// load does not grow with the number of readers.
#include "node/api/server/web_documents.h"
#include <assert.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/api/documents/report_table.h"

#define CACHE_MAX       64
#define CACHE_BYTES_MAX (32u << 20)

// A cached answer.
struct cached_document {
    const struct report_document *document;
    enum api_role role;   // API_PUBLIC if the document is the same for all
    uint8_t question[16]; // a hash of the parameters' values
    struct http_body *body;
    struct mono_time good_until;
};

struct web_documents {
    const struct report_sources *sources;
    struct cached_document cache[CACHE_MAX];
    size_t cache_count;
    size_t cache_bytes;
};

static void forget(struct web_documents *documents, size_t i)
{
    struct http_body *body = documents->cache[i].body;
    assert(body != NULL);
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

static void hash_question(const struct api_call *call, uint8_t out[16])
{
    crypto_generichash_state state;
    crypto_generichash_init(&state, NULL, 0, 16);
    for (size_t i = 0; i < call->route->parameters_count; i++) {
        const struct api_value *value = &call->values[i];
        uint8_t is_given = value->is_given;
        crypto_generichash_update(&state, &is_given, 1);
        crypto_generichash_update(&state, (const uint8_t *)value->text, strlen(value->text) + 1);
    }
    crypto_generichash_final(&state, out, 16);
}

static const struct cached_document *find(const struct web_documents *documents,
                                          const struct cached_document *wanted)
{
    for (size_t i = 0; i < documents->cache_count; i++) {
        const struct cached_document *cached = &documents->cache[i];
        if (cached->document == wanted->document && cached->role == wanted->role &&
            memcmp(cached->question, wanted->question, sizeof(cached->question)) == 0)
            return cached;
    }
    return NULL;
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

static struct http_body *make(struct web_documents *documents, const struct api_call *call,
                              const struct report_document *document, struct http_reply *reply)
{
    struct report_call report;
    report_call_init(&report, document, call->identity.role);
    memcpy(report.values, call->values, sizeof(report.values));
    (void)ip_parse(call->identity.address, &report.client);
    enum found found = report_write(documents->sources, &report, reply->text);
    if (found != FOUND_YES) {
        http_reply_fail(reply, found == FOUND_LATER ? 503 : report.status, report.parameter,
                        report.detail);
        return NULL;
    }
    struct http_body *body = http_body_new(reply->text->data, reply->text->size);
    buffer_reset(reply->text);
    return body;
}

static void answer_document(void *context, const struct api_call *call, struct http_reply *reply)
{
    struct web_documents *documents = context;
    const struct report_document *document = (const struct report_document *)call->route;
    struct cached_document wanted = {
        .document = document,
        .role = document->has_private_part ? call->identity.role : API_PUBLIC,
    };
    hash_question(call, wanted.question);
    forget_old(documents, call->now.mono);
    const struct cached_document *found = find(documents, &wanted);
    if (found == NULL) {
        wanted.body = make(documents, call, document, reply);
        if (wanted.body == NULL)
            return;
        int64_t life_ms = report_life_ms(documents->sources, document);
        wanted.good_until = mono_after(call->now.mono, life_ms);
        keep(documents, &wanted);
        found = &wanted;
    }
    if (document->write_csv != NULL)
        reply->content_type = "text/csv; charset=utf-8";
    reply->body = http_body_ref(found->body);
    if (call->identity.role == API_PUBLIC)
        reply->good_ms = found->good_until.ms - call->now.mono.ms;
}

struct web_documents *web_documents_new(const struct report_sources *sources,
                                        struct api_router *router)
{
    struct web_documents *documents = memory_new(1, sizeof(*documents));
    documents->sources = sources;
    for (size_t i = 0; report_route(i) != NULL; i++)
        api_router_add(router, report_route(i), answer_document, documents);
    return documents;
}

void web_documents_free(struct web_documents *documents)
{
    if (documents == NULL)
        return;
    while (documents->cache_count > 0)
        forget(documents, 0);
    free(documents);
}
