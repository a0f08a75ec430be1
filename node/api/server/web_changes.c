#include "node/api/server/web_changes.h"
#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/api/accounts/access.h"
#include "node/api/actions/action.h"
#include "node/api/documents/document.h"
#include "node/api/server/dashboard.h"
#include "node/api/server/web_documents.h"
#include "node/api/server/web_held.h"
#include "node/api/server/web_versions.h"
#include "node/base/encoding/hex.h"
#include "node/base/memory.h"

#define VERSIONS_MAX 16
// An answer of this size gets no further patch: unlike a cached document, it takes memory for each
// client.
#define FULL_SIZE (256u << 10)
// Limits how long a mark hides a change that no action has made, such as an edit of a file.
#define MARK_MS 300000

struct changes_request {
    struct web_documents *documents;
    enum api_role role;
    char versions[VERSIONS_MAX][HTTP_VERSION_SIZE];
    char marks[2][HTTP_VERSION_SIZE]; // of "tokens", and of the other tasks
    int64_t now_s;
    size_t count, done;
    struct buffer text; // the answer so far
    bool has_secret;
};

struct web_changes {
    struct node_dashboard *dashboard;
    struct web_documents *documents;
    struct web_held *held;
    // A separate queue. In the documents' queue, changes would wait behind a slow disk or a long
    // statement.
    struct document_queue *queue;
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

// Appends the patch for the next version. True if a document had to be written or compared for it.
static bool write_next_change(struct changes_request *request)
{
    struct web_renewal renewal = {.patch = nullptr};
    const char *version = request->versions[request->done];
    if (request->text.size < FULL_SIZE)
        renewal = web_documents_renew(request->documents, version, request->role);
    const struct web_patch *patch = renewal.patch;
    write_text(&request->text, request->done++ == 0 ? "" : ",");
    if (strcmp(version, request->marks[0]) == 0 || strcmp(version, request->marks[1]) == 0) {
        write_format(&request->text, "[\"%s\",{\"1\":%" PRId64 "}]", version, request->now_s);
    } else if (patch == nullptr) {
        write_text(&request->text, "null");
    } else {
        write_format(&request->text, "[\"%s\",", patch->version);
        write_bytes(&request->text, patch->text.data, patch->text.size);
        write_text(&request->text, "]");
        request->has_secret |= patch->has_words && !renewal.is_public;
    }
    return renewal.was_costly;
}

// Handles at most one costly document in each turn, because it can take milliseconds at a large
// site.
static bool fill(void *state, struct document_progress *progress, struct http_reply *reply)
{
    struct changes_request *request = state;
    for (bool was_costly = false; !was_costly && request->done < request->count;)
        was_costly = write_next_change(request);
    progress->has_steps_left = request->done < request->count;
    if (progress->has_steps_left)
        return false;
    write_bytes(reply->text, request->text.data, request->text.size);
    write_text(reply->text, "]}");
    http_reply_keep_back(reply); // not cached: no client repeats this request
    reply->may_compress = !request->has_secret;
    return true;
}

static void request_free(void *state)
{
    struct changes_request *request = state;
    buffer_clear(&request->text);
    free(request);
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

// Writes a short hash that changes whenever the document "session" does. It is not derived from the
// session's secret.
static void write_session_mark(const struct web_changes *changes, const struct api_identity *who,
                               struct json_writer *writer)
{
    struct access *access = changes->dashboard->access;
    char facts[sizeof(*who)];
    uint8_t hash[crypto_generichash_BYTES_MIN];
    snprintf(facts, sizeof(facts), "%d %d %" PRIu64 " %s", (int)who->role,
             access != nullptr && access_has_totp(access, who->name), who->session, who->token);
    crypto_generichash(hash, sizeof(hash), (const uint8_t *)facts, strlen(facts), nullptr, 0);
    json_write_hex(writer, "session", hash, 4);
}

void web_changes_mark(const struct node_dashboard *dashboard, const struct api_call *call,
                      const char *route, char out[HTTP_VERSION_SIZE])
{
    const struct api_identity *who = &call->identity;
    uint64_t facts[5] = {who->session, (uint64_t)(call->now.wall.ms / MARK_MS)};
    uint8_t hash[crypto_generichash_BYTES_MIN];
    if (who->session != 0 && strcmp(route, "tokens") == 0) {
        facts[2] = access_tokens_mark(dashboard->access, who, call->now);
    } else if (who->session != 0 && who->role == API_ADMIN && dashboard->actions != nullptr &&
               http_list_has("accounts, audit, settings", route)) {
        facts[2] = audit_next_number(access_audit(dashboard->access)); // each change has a line
        facts[3] = swarm_is_first_node(dashboard->actions->mining->swarm) ? 1 : 2;
        facts[4] = (uint64_t)dashboard->actions->core->started.wall.ms; // a start reads the files
    } else {
        return;
    }
    crypto_generichash(hash, sizeof(hash), (const uint8_t *)facts, sizeof(facts), nullptr, 0);
    hex_encode(hash, HTTP_VERSION_SIZE / 2, out);
}

void web_changes_answer(void *context, const struct api_call *call, struct http_reply *reply)
{
    struct web_changes *changes = context;
    struct changes_request *request = memory_new(1, sizeof(*request));
    if (call->values[0].is_given && !read_versions(call->values[0].text, request)) {
        http_reply_fail(reply, 400, "since",
                        "\"since\" must list up to 16 values of the header Shoal-Version, "
                        "separated by commas. Each has 12 hex digits in lower case.");
        free(request);
        return;
    }
    request->documents = changes->documents;
    request->role = call->identity.role;
    request->now_s = wall_seconds(call->now.wall);
    web_changes_mark(changes->dashboard, call, "tokens", request->marks[0]);
    web_changes_mark(changes->dashboard, call, "audit", request->marks[1]);
    request->text = buffer_init(DOCUMENT_SIZE_MAX);
    struct json_writer writer = json_begin_document(&request->text);
    write_session_mark(changes, &call->identity, &writer);
    json_begin_array(&writer, "changes");
    const struct web_task task = {fill, request_free, request, changes->queue};
    web_held_answer(changes->held, &task, call, reply);
}

struct web_changes *web_changes_new(struct node_dashboard *dashboard,
                                    struct web_documents *documents, struct web_held *held)
{
    struct web_changes *changes = memory_new(1, sizeof(*changes));
    changes->dashboard = dashboard;
    changes->documents = documents;
    changes->held = held;
    changes->queue = document_queue_new(dashboard->loop, dashboard->sources->store);
    return changes;
}

void web_changes_free(struct web_changes *changes)
{
    if (changes == nullptr)
        return;
    document_queue_free(changes->queue);
    free(changes);
}
