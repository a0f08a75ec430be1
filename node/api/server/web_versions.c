#include "node/api/server/web_versions.h"
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <sys/queue.h>
#include "node/base/encoding/hex.h"
#include "node/base/json/patch.h"
#include "node/base/memory.h"

#define KEPT_MS       15000
#define COUNT_MAX     1024
#define BYTES_MAX     (8u << 20)
#define BODY_SIZE_MAX (256u << 10) // two of them are compared in one turn of the loop

struct web_version {
    TAILQ_ENTRY(web_version) link;
    char name[HTTP_VERSION_SIZE];
    struct mono_time kept_until;
    struct http_body *body;
    struct web_patch patch; // the last one that a client has asked for
    const struct document *document;
    enum api_role role;
    struct api_value values[];
};

struct web_versions {
    TAILQ_HEAD(, web_version) all; // the oldest first
    size_t count, bytes;
};

struct web_versions *web_versions_new(void)
{
    struct web_versions *versions = memory_new(1, sizeof(*versions));
    TAILQ_INIT(&versions->all);
    return versions;
}

// Frees a version, and returns the next one in the list.
static struct web_version *forget(struct web_versions *versions, struct web_version *version)
{
    struct web_version *next = TAILQ_NEXT(version, link);
    TAILQ_REMOVE(&versions->all, version, link);
    versions->count--;
    versions->bytes -= version->body->size + version->patch.text.size;
    buffer_clear(&version->patch.text);
    http_body_unref(version->body);
    free(version);
    return next;
}

void web_versions_free(struct web_versions *versions)
{
    if (versions == nullptr)
        return;
    for (struct web_version *at = TAILQ_FIRST(&versions->all); at != nullptr;)
        at = forget(versions, at);
    free(versions);
}

static struct web_version *find(const struct web_versions *versions, const char *name)
{
    struct web_version *at = TAILQ_FIRST(&versions->all);
    while (at != nullptr && strcmp(at->name, name) != 0)
        at = TAILQ_NEXT(at, link);
    return at;
}

static void hash_text(crypto_generichash_state *state, const char *text)
{
    crypto_generichash_update(state, (const uint8_t *)text, strlen(text) + 1);
}

// Names the version by a hash, so that the name keeps its meaning after a restart and at another
// node. The hash covers role and parameters too, because two requests with equal answers now may
// get different ones later.
static void write_name(const struct document_call *call, struct http_reply *reply)
{
    uint8_t hash[crypto_generichash_BYTES_MIN];
    crypto_generichash_state state;
    crypto_generichash_init(&state, nullptr, 0, sizeof(hash));
    hash_text(&state, reply->body->etag);
    hash_text(&state, api_role_text(call->role));
    for (size_t i = 0; i < call->document->route.parameters_count; i++) {
        hash_text(&state, call->values[i].is_given ? "=" : "");
        hash_text(&state, call->values[i].text);
    }
    crypto_generichash_final(&state, hash, sizeof(hash));
    hex_encode(hash, HTTP_VERSION_SIZE / 2, reply->version);
}

static size_t values_size(const struct document *document)
{
    return document->route.parameters_count * sizeof(struct api_value);
}

void web_versions_add(struct web_versions *versions, const struct document_call *call,
                      struct mono_time now, struct http_reply *reply)
{
    const struct document *document = call->document;
    // An answer that is never cached may depend on more than the role and the parameters.
    if (document->life_ms == 0 || document->write_csv != nullptr ||
        reply->body->size > BODY_SIZE_MAX)
        return;
    write_name(call, reply);
    struct web_version *version = find(versions, reply->version);
    if (version != nullptr) {
        TAILQ_REMOVE(&versions->all, version, link);
    } else {
        version = memory_new(1, sizeof(*version) + values_size(document));
        memcpy(version->name, reply->version, sizeof(version->name));
        version->body = http_body_ref(reply->body);
        version->patch.text = buffer_init(DOCUMENT_SIZE_MAX);
        version->document = document;
        version->role = call->role;
        memcpy(version->values, call->values, values_size(document));
        versions->count++;
        versions->bytes += version->body->size;
    }
    version->kept_until = mono_after(now, KEPT_MS);
    TAILQ_INSERT_TAIL(&versions->all, version, link);
    struct web_version *oldest = TAILQ_FIRST(&versions->all);
    while (oldest != version && (versions->count > COUNT_MAX || versions->bytes > BYTES_MAX ||
                                 oldest->kept_until.ms <= now.ms))
        oldest = forget(versions, oldest);
}

bool web_versions_find(const struct web_versions *versions, const char *name, enum api_role role,
                       struct document_call *call)
{
    const struct web_version *version = find(versions, name);
    if (version == nullptr || version->role != role)
        return false;
    document_call_init(call, version->document, role);
    memcpy(call->values, version->values, values_size(version->document));
    return true;
}

static struct json *parse(const struct http_body *body)
{
    return json_parse((const char *)body->data, body->size, body->size);
}

static void write_patch(struct web_version *version, const struct http_reply *reply)
{
    struct web_patch *patch = &version->patch;
    struct json *before = parse(version->body), *after = parse(reply->body);
    memcpy(patch->version, reply->version, sizeof(patch->version));
    buffer_clear(&patch->text);
    patch->text = buffer_init(DOCUMENT_SIZE_MAX);
    if (before != nullptr && after != nullptr)
        patch->has_words = json_patch_write(&patch->text, json_root(before), json_root(after));
    json_free(before);
    json_free(after);
}

const struct web_patch *web_versions_patch(struct web_versions *versions, const char *name,
                                           const struct http_reply *reply, bool *is_new)
{
    struct web_version *version = find(versions, name);
    if (version == nullptr || reply->version[0] == '\0')
        return nullptr;
    if (strcmp(version->patch.version, reply->version) != 0) {
        versions->bytes -= version->patch.text.size;
        write_patch(version, reply);
        versions->bytes += version->patch.text.size;
        *is_new = true;
    }
    return version->patch.text.size > 0 ? &version->patch : nullptr;
}
