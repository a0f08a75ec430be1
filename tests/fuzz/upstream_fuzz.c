// Any bytes as what another pool sends. Jobs are usable as reported, shares can be submitted for
// them, and what the client sends is whole lines of JSON.
#include <assert.h>
#include <string.h>
#include "node/base/json/json.h"
#include "stratum/client/upstream.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

struct pool {
    uint64_t job;
    size_t answers;
    bool has_ended;
};

static void on_send(void *context, const void *bytes, size_t size)
{
    const struct pool *pool = context;
    const char *text = bytes;
    assert(!pool->has_ended && size > 0 && text[size - 1] == '\n');
    for (const char *at = text; at < text + size;) {
        const char *end = memchr(at, '\n', (size_t)(text + size - at));
        struct json *json = json_parse(at, (size_t)(end - at), 4096);
        assert(json != nullptr);
        json_free(json);
        at = end + 1;
    }
}

static void on_job(void *context, const struct upstream_job *job)
{
    struct pool *pool = context;
    uint8_t sum = 0;
    assert(!pool->has_ended && job->id > pool->job && job->difficulty > 0);
    assert(job->extranonce2_size >= 1 && job->extranonce2_size <= UPSTREAM_EXTRANONCE_MAX);
    assert(job->extranonce1_size <= UPSTREAM_EXTRANONCE_MAX);
    assert(job->branch.count <= MERKLE_BRANCH_MAX);
    for (size_t i = 0; i < job->before_size; i++)
        sum ^= job->before[i];
    for (size_t i = 0; i < job->after_size; i++)
        sum ^= job->after[i];
    pool->job = job->id + (sum & 0);
}

static void check_text(const char *text)
{
    for (; *text != '\0'; text++)
        assert(*text >= ' ' && *text <= '~');
}

static void on_answered(void *context, const struct upstream_answer *answer)
{
    struct pool *pool = context;
    assert(!pool->has_ended);
    check_text(answer->rejection != nullptr ? answer->rejection : "");
    pool->answers++;
}

static void on_message(void *, const char *text)
{
    check_text(text);
}

static void on_reconnect(void *, const struct upstream_reconnect *request)
{
    check_text(request->host);
    assert(request->wait_ms >= 0);
}

static void on_ended(void *context, enum upstream_end end, const struct error *error)
{
    struct pool *pool = context;
    assert(!pool->has_ended && end != UPSTREAM_OPEN);
    check_text(error->text);
    pool->has_ended = true;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const char login[] = "{\"id\":1,\"result\":{\"version-rolling\":true}}\n"
                                "{\"id\":2,\"result\":[[],\"08000002\",4],\"error\":null}\n"
                                "{\"id\":3,\"result\":true,\"error\":null}\n";
    static const uint8_t extranonce2[UPSTREAM_EXTRANONCE_MAX];
    struct pool pool = {.job = 0};
    const struct upstream_events events = {&pool,      on_send,      on_job,  on_answered,
                                           on_message, on_reconnect, on_ended};
    const struct upstream_options options = {.user = "u",
                                             .password = "x",
                                             .agent = "fuzz",
                                             .version_mask = 0x1fffe000,
                                             .number = 1,
                                             .answer_ms = 30000,
                                             .first_job_ms = 60000,
                                             .job_ms = 600000};
    struct now now = {{1000}, {1700000000000}};
    size_t submitted = 0;
    struct upstream *upstream = upstream_new(&events, &options, now);
    if (upstream == nullptr || size == 0) {
        upstream_free(upstream);
        return 0;
    }
    // The first byte chooses the size of the pieces, and whether the login is over.
    size_t cut = (size_t)(data[0] >> 1) + 1;
    if (data[0] & 1)
        upstream_receive(upstream, login, sizeof(login) - 1, now);
    for (size_t at = 1; at < size; at += cut) {
        upstream_receive(upstream, data + at, size - at < cut ? size - at : cut, now);
        const struct upstream_share share = {.job = pool.job, .extranonce2 = extranonce2};
        submitted += upstream_submit(upstream, &share, now) ? 1 : 0;
        now.mono.ms += 500;
        upstream_tick(upstream, now);
    }
    assert(pool.answers <= submitted);
    assert(!pool.has_ended || upstream_next_deadline(upstream).ms == MONO_NEVER.ms);
    upstream_free(upstream);
    return 0;
}
