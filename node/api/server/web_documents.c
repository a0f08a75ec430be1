// API routes for the documents. Identical requests within the life of an answer share it, so the
// load does not grow with the number of readers. A request whose document is late is held.
#include "node/api/server/web_documents.h"
#include <assert.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/api/documents/report_queue.h"
#include "node/api/documents/report_table.h"
#include "node/api/server/web_versions.h"
#include "node/config/config.h"
#include "node/io/http/http_server.h"

#define CACHE_MAX       64
#define CACHE_BYTES_MAX (32u << 20)

// A cached answer.
struct cached_document {
    const struct report_document *document;
    enum api_role role;   // API_PUBLIC if the document is the same for all
    uint8_t question[16]; // a hash of the parameters' values
    struct http_body *body;
    size_t notes_count;
    struct mono_time good_until;
};

// A request that waits for the disk, or for its next step.
struct late_request {
    struct web_documents *documents;
    LIST_ENTRY(late_request) link;
    struct report_wait wait;
    uint64_t ticket;
    struct report_call call;
    struct http_reply reply; // with the header fields of the API
};

struct web_documents {
    const struct report_sources *sources;
    struct report_queue *queue;
    struct http_server *server;
    struct web_versions *versions;
    LIST_HEAD(, late_request) late;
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

static void hash_question(const struct report_call *call, uint8_t out[16])
{
    crypto_generichash_state state;
    crypto_generichash_init(&state, NULL, 0, 16);
    for (size_t i = 0; i < call->document->route.parameters_count; i++) {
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

// Writes the document, and adds it to the cache as `wanted`.
static MUST_USE enum found make(struct web_documents *documents, struct report_call *call,
                                struct report_progress *progress, struct cached_document *wanted,
                                struct http_reply *reply)
{
    const struct report_sources *sources = documents->sources;
    enum found found = report_attempt(sources, call, progress, reply->text);
    if (found == FOUND_NO) {
        http_reply_fail(reply, call->status, call->parameter, call->detail.text);
        reply->retry_after_s = call->status == 429 ? 1 : 0;
    }
    if (found != FOUND_YES)
        return found;
    wanted->body = http_body_new(reply->text->data, reply->text->size);
    wanted->notes_count = call->notes_count;
    buffer_reset(reply->text);
    wanted->good_until =
        mono_after(view_now(sources->view).mono, report_life_ms(sources, call->document));
    keep(documents, wanted);
    return FOUND_YES;
}

// Whether a client without credentials would get the same answer, which then has no secret.
static bool is_public(const struct web_documents *documents, const struct report_call *call)
{
    return call->role == API_PUBLIC ||
           (documents->sources->config->http_public && call->document->route.role == API_PUBLIC &&
            !call->document->has_private_part);
}

// Fills the reply with the document or a problem. False if the document is late.
static bool fill(struct web_documents *documents, struct report_call *call,
                 struct report_progress *progress, struct http_reply *reply)
{
    const struct report_document *document = call->document;
    struct mono_time now = view_now(documents->sources->view).mono;
    struct cached_document wanted = {
        .document = document,
        .role = document->has_private_part ? call->role : API_PUBLIC,
    };
    hash_question(call, wanted.question);
    forget_old(documents, now);
    const struct cached_document *cached = find(documents, &wanted);
    if (cached == NULL) {
        enum found found = make(documents, call, progress, &wanted, reply);
        if (found != FOUND_YES)
            return found == FOUND_NO;
        cached = &wanted;
    }
    if (document->write_csv != NULL)
        reply->content_type = "text/csv; charset=utf-8";
    reply->body = http_body_ref(cached->body);
    reply->notes_count = cached->notes_count;
    reply->may_compress = is_public(documents, call);
    web_versions_add(documents->versions, call, now, reply);
    if (call->role == API_PUBLIC)
        reply->good_ms = cached->good_until.ms - now.ms;
    return true;
}

struct web_renewal web_documents_renew(struct web_documents *documents, const char *version,
                                       enum api_role role)
{
    struct report_call call;
    struct buffer text;
    struct http_reply reply;
    struct http_body *before = web_versions_find(documents->versions, version, role, &call);
    buffer_init(&text, REPORT_SIZE_MAX);
    http_reply_init(&reply, &text);
    struct report_progress progress = {.state = NULL};
    bool is_renewed =
        before != NULL && fill(documents, &call, &progress, &reply) && reply.version[0] != '\0';
    report_progress_clear(&progress);
    buffer_clear(&text);
    if (!is_renewed) {
        http_body_unref(before);
        http_body_unref(reply.body);
        return (struct web_renewal){.before = NULL};
    }
    struct web_renewal renewal = {
        .before = before, .after = reply.body, .is_public = is_public(documents, &call)};
    memcpy(renewal.version, reply.version, sizeof(renewal.version));
    return renewal;
}

static void late_request_free(struct late_request *late)
{
    report_queue_remove(late->documents->queue, &late->wait);
    report_progress_clear(&late->wait.progress);
    LIST_REMOVE(late, link);
    free(late);
}

// Answers with the problem, or without one with the document. False if that is late.
static bool answer_late(struct late_request *late, const struct api_problem *problem)
{
    struct buffer text;
    struct http_reply reply = late->reply;
    buffer_init(&text, REPORT_SIZE_MAX);
    reply.text = &text;
    if (problem != NULL)
        api_problem_reply(problem, &reply);
    bool is_answered =
        problem != NULL || fill(late->documents, &late->call, &late->wait.progress, &reply);
    if (is_answered) {
        struct http_server *server = late->documents->server;
        uint64_t ticket = late->ticket;
        late_request_free(late);
        http_server_answer(server, ticket, &reply);
    }
    buffer_clear(&text);
    return is_answered;
}

static bool repeat_late(void *context)
{
    return answer_late(context, NULL);
}

static void refuse_late(void *context, const struct api_problem *problem)
{
    answer_late(context, problem);
}

static void hold(struct web_documents *documents, const struct report_call *call,
                 struct report_progress progress, uint64_t ticket, struct http_reply *reply)
{
    struct api_problem problem = {.status = 0};
    struct late_request *late = memory_new(1, sizeof(*late));
    *late = (struct late_request){.documents = documents,
                                  .wait = {.repeat = repeat_late,
                                           .refuse = refuse_late,
                                           .context = late,
                                           .role = call->role,
                                           .progress = progress},
                                  .ticket = ticket,
                                  .call = *call,
                                  .reply = *reply};
    LIST_INSERT_HEAD(&documents->late, late, link);
    reply->is_held = report_queue_add(documents->queue, &late->wait, &problem);
    if (reply->is_held)
        return;
    late_request_free(late);
    api_problem_reply(&problem, reply);
}

static void answer_document(void *context, const struct api_call *call, struct http_reply *reply)
{
    struct report_call report;
    struct report_progress progress = {.state = NULL};
    report_call_init(&report, (const struct report_document *)call->route, call->identity.role);
    memcpy(report.values, call->values, sizeof(report.values));
    (void)ip_parse(call->identity.address, &report.client);
    if (!fill(context, &report, &progress, reply))
        hold(context, &report, progress, call->request->ticket, reply);
}

struct web_documents *web_documents_new(const struct report_sources *sources,
                                        struct report_queue *queue, struct api_router *router)
{
    struct web_documents *documents = memory_new(1, sizeof(*documents));
    documents->sources = sources;
    documents->queue = queue;
    documents->versions = web_versions_new();
    for (size_t i = 0; report_route(i) != NULL; i++)
        api_router_add(router, report_route(i), answer_document, documents);
    return documents;
}

void web_documents_serve(struct web_documents *documents, struct http_server *server)
{
    documents->server = server;
}

void web_documents_forget(struct web_documents *documents, uint64_t ticket)
{
    struct late_request *late = LIST_FIRST(&documents->late);
    while (late != NULL && late->ticket != ticket)
        late = LIST_NEXT(late, link);
    if (late != NULL)
        late_request_free(late);
}

void web_documents_free(struct web_documents *documents)
{
    if (documents == NULL)
        return;
    for (struct late_request *late = LIST_FIRST(&documents->late), *next; late != NULL;
         late = next) {
        next = LIST_NEXT(late, link);
        late_request_free(late);
    }
    while (documents->cache_count > 0)
        forget(documents, 0);
    web_versions_free(documents->versions);
    free(documents);
}
