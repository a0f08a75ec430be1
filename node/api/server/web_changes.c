#include "node/api/server/web_changes.h"
#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/queue.h>
#include "node/api/accounts/access.h"
#include "node/api/documents/report.h"
#include "node/api/server/dashboard.h"
#include "node/api/server/web_documents.h"
#include "node/api/server/web_server.h"
#include "node/base/json_patch.h"
#include "node/base/memory.h"

#define VERSIONS_MAX 16
// An answer of this size gets no further patch: clients share documents in memory, but not these.
#define FULL_SIZE (256u << 10)

struct changes_request {
    TAILQ_ENTRY(changes_request) link;
    uint64_t ticket;
    enum api_role role;
    char versions[VERSIONS_MAX][HTTP_VERSION_SIZE];
    size_t count, done;
    struct buffer text; // the answer so far
    bool has_secret;
};

struct web_changes {
    struct node_dashboard *dashboard;
    struct web_documents *documents;
    struct net_timer *timer;
    TAILQ_HEAD(, changes_request) waiting;
};

static const struct api_parameter changes_parameters[] = {
    {"since", API_NAME, .min = 1, .max = VERSIONS_MAX * HTTP_VERSION_SIZE - 1,
     .meaning = "Up to 16 values of the header Shoal-Version, separated by commas."},
};

const struct api_route web_changes_route = {
    .name = "changes",
    .path = "changes",
    .summary = "The changes of documents that the client has read before.",
    .answer_doc = "`changes` has an item for each version: the new version and a patch, or null.",
    API_PARAMETERS(changes_parameters),
};

size_t web_changes_cost(const struct http_request *request)
{
    size_t count = strlen(request->query) / HTTP_VERSION_SIZE;
    if (count == 0 || strcmp(request->path, API_PREFIX "changes") != 0)
        return 1;
    return count < VERSIONS_MAX ? count : VERSIONS_MAX;
}

static struct json *parse(const struct http_body *body)
{
    return body == NULL ? NULL : json_parse((const char *)body->data, body->size, body->size);
}

static void write_next_change(struct web_changes *changes, struct changes_request *request)
{
    struct web_renewal renewal = {.before = NULL};
    if (request->text.size < FULL_SIZE)
        renewal = web_documents_renew(changes->documents, request->versions[request->done],
                                      request->role);
    struct json *before = parse(renewal.before), *after = parse(renewal.after);
    write_text(&request->text, request->done++ == 0 ? "" : ",");
    if (before == NULL || after == NULL) {
        write_text(&request->text, "null");
    } else {
        write_format(&request->text, "[\"%s\",", renewal.version);
        bool has_words = json_patch_write(&request->text, json_root(before), json_root(after));
        write_text(&request->text, "]");
        request->has_secret |= has_words && !renewal.is_public;
    }
    json_free(before);
    json_free(after);
    http_body_unref(renewal.before);
    http_body_unref(renewal.after);
}

static void fill_answer(void *context, struct http_reply *reply)
{
    struct changes_request *request = context;
    write_text(&request->text, "]}");
    http_reply_keep_back(reply); // no client asks the same again
    reply->may_compress = !request->has_secret;
    reply->text = &request->text;
}

static void request_free(struct changes_request *request)
{
    buffer_clear(&request->text);
    free(request);
}

// One document in each turn, because it can take milliseconds at a large site.
static void on_timer(void *context, struct now now)
{
    struct web_changes *changes = context;
    struct changes_request *request = TAILQ_FIRST(&changes->waiting);
    if (request == NULL)
        return;
    if (request->done < request->count)
        write_next_change(changes, request);
    if (request->done == request->count) {
        TAILQ_REMOVE(&changes->waiting, request, link);
        web_server_answer(changes->dashboard, request->ticket, fill_answer, request);
        request_free(request);
    }
    if (!TAILQ_EMPTY(&changes->waiting))
        net_timer_start(changes->timer, now.mono);
}

static bool read_versions(const char *text, struct changes_request *request)
{
    const size_t size = HTTP_VERSION_SIZE - 1;
    while (request->count < VERSIONS_MAX && strspn(text, "0123456789abcdef") == size) {
        memcpy(request->versions[request->count++], text, size);
        if (text[size] != ',')
            return text[size] == '\0';
        text += size + 1;
    }
    return false;
}

// Changes with the document "session", but is not derived from its secret.
static void write_session_mark(const struct web_changes *changes, const struct api_identity *who,
                               struct json_writer *writer)
{
    struct access *access = changes->dashboard->access;
    char facts[sizeof(*who)];
    uint8_t hash[crypto_generichash_BYTES_MIN];
    snprintf(facts, sizeof(facts), "%d %d %" PRIu64 " %s", (int)who->role,
             access != NULL && access_has_totp(access, who->name), who->session, who->token);
    crypto_generichash(hash, sizeof(hash), (const uint8_t *)facts, strlen(facts), NULL, 0);
    json_write_hex(writer, "session", hash, 4);
}

void web_changes_answer(void *context, const struct api_call *call, struct http_reply *reply)
{
    struct web_changes *changes = context;
    struct changes_request *request = memory_new(1, sizeof(*request));
    struct json_writer writer;
    if (call->values[0].is_given && !read_versions(call->values[0].text, request)) {
        http_reply_fail(reply, 400, "since",
                        "\"since\" must list up to 16 values of the header Shoal-Version, "
                        "separated by commas. Each has 12 hex digits in lower case.");
        free(request);
        return;
    }
    request->ticket = call->request->ticket;
    request->role = call->identity.role;
    buffer_init(&request->text, REPORT_SIZE_MAX);
    json_writer_init(&writer, &request->text);
    json_begin_object(&writer, NULL);
    write_session_mark(changes, &call->identity, &writer);
    json_begin_array(&writer, "changes");
    TAILQ_INSERT_TAIL(&changes->waiting, request, link);
    net_timer_start(changes->timer, call->now.mono);
    reply->is_held = true;
}

void web_changes_forget(struct web_changes *changes, uint64_t ticket)
{
    struct changes_request *request = TAILQ_FIRST(&changes->waiting);
    while (request != NULL && request->ticket != ticket)
        request = TAILQ_NEXT(request, link);
    if (request == NULL)
        return;
    TAILQ_REMOVE(&changes->waiting, request, link);
    request_free(request);
}

struct web_changes *web_changes_new(struct node_dashboard *dashboard,
                                    struct web_documents *documents)
{
    struct web_changes *changes = memory_new(1, sizeof(*changes));
    changes->dashboard = dashboard;
    changes->documents = documents;
    changes->timer = net_timer_new(dashboard->loop, on_timer, changes);
    TAILQ_INIT(&changes->waiting);
    return changes;
}

void web_changes_free(struct web_changes *changes)
{
    if (changes == NULL)
        return;
    for (struct changes_request *at = TAILQ_FIRST(&changes->waiting), *next; at != NULL;
         at = next) {
        next = TAILQ_NEXT(at, link);
        request_free(at);
    }
    net_timer_free(changes->timer);
    free(changes);
}
