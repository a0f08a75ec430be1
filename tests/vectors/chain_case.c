// Whole share-chains: adds the objects of a case to an empty engine, in every order of its lists.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "sharechain/sharechain.h"
#include "tests/support/store_memory.h"
#include "tests/vectors/vectors.h"

#define OBJECTS_MAX 4096

enum object_kind { OBJECT_HEADER, OBJECT_SHARE, OBJECT_BODY };

struct object {
    enum object_kind kind;
    struct buffer bytes;
    struct buffer body;
    bool has_body;
};

struct chain_run {
    const struct vector_case *c;
    struct pool pool;
    struct object *objects;
    size_t objects_count;
    struct store *store;
    struct sharechain *chain;
};

static bool read_object(struct chain_run *run, struct json_value value, struct object *object)
{
    const struct vector_case *c = run->c;
    object->bytes = buffer_init(1u << 20);
    object->body = buffer_init(1u << 20);
    if (json_is_present(json_get(value, "header"))) {
        object->kind = OBJECT_HEADER;
        return vector_read_blob(c, value, "header", &object->bytes) &&
               object->bytes.size == HEADER_SIZE;
    }
    object->has_body = json_is_present(json_get(value, "body"));
    if (object->has_body && !vector_read_blob(c, value, "body", &object->body))
        return false;
    object->kind = json_is_present(json_get(value, "share")) ? OBJECT_SHARE : OBJECT_BODY;
    if (object->kind == OBJECT_BODY)
        return object->has_body;
    return vector_read_blob(c, value, "share", &object->bytes);
}

static bool read_objects(struct chain_run *run)
{
    struct json_value list = json_get(run->c->inputs, "objects");
    size_t count = json_size(list);
    if (count == 0 || count > OBJECTS_MAX)
        return false;
    run->objects = calloc(count, sizeof(struct object));
    if (run->objects == nullptr)
        return false;
    for (struct json_value value = json_first(list); json_exists(value); value = json_next(value)) {
        if (!read_object(run, value, &run->objects[run->objects_count]))
            return false;
        run->objects_count++;
    }
    return true;
}

static void feed(struct chain_run *run, const struct object *object)
{
    // A body without bytes is valid input and needs an address.
    static const uint8_t nothing[1];
    const uint8_t *body = object->body.size > 0 ? object->body.data : nothing;
    switch (object->kind) {
    case OBJECT_HEADER:
        sharechain_add_header(run->chain, object->bytes.data);
        return;
    case OBJECT_BODY:
        sharechain_add_body(run->chain, body, object->body.size, SHARECHAIN_OWN);
        return;
    case OBJECT_SHARE:
        break;
    }
    struct share_arrival arrival = {
        .bytes = object->bytes.data,
        .size = object->bytes.size,
        .body = object->has_body ? body : nullptr,
        .body_size = object->body.size,
        .source = SHARECHAIN_OWN, // objects of this source may all wait
    };
    sharechain_add_share(run->chain, &arrival);
}

static void check_verdict(const struct chain_run *run, struct json_value expect, const char *key,
                          const char *got)
{
    if (json_text_equals(json_get(expect, key), "not valid") && strcmp(got, "valid") != 0 &&
        strcmp(got, "none") != 0)
        return;
    vector_check_text(run->c, expect, key, got);
}

static void check_object(const struct chain_run *run, const struct object *object,
                         struct json_value expect)
{
    vector_known_keys(run->c, expect,
                      object->kind == OBJECT_HEADER  ? "header reason"
                      : object->kind == OBJECT_SHARE ? "share link reason"
                                                     : "reason");
    struct hash256 id;
    if (object->kind == OBJECT_HEADER) {
        id = header_id(object->bytes.data);
        check_verdict(run, expect, "header",
                      verdict_text(header_chain_verdict(sharechain_headers(run->chain), &id)));
        return;
    }
    const uint8_t *bytes = object->bytes.data;
    struct share decoded;
    enum verdict share = VERDICT_INVALID;
    if (share_decode(&run->pool, bytes, object->bytes.size, &decoded)) {
        id = header_id(decoded.header);
        share = sharechain_share_verdict(run->chain, &id, bytes, object->bytes.size);
    }
    const char *link = verdict_text(share);
    if (share == VERDICT_VALID) {
        bool misses_link;
        enum verdict verdict = sharechain_link_verdict(run->chain, &id, &misses_link);
        link = misses_link ? "none" : verdict_text(verdict);
    }
    check_verdict(run, expect, "share", verdict_text(share));
    check_verdict(run, expect, "link", link);
}

static bool object_at(const struct chain_run *run, struct json_value index, struct object **object)
{
    uint64_t i;
    if (!vector_value_u64(index, &i) || i >= run->objects_count) {
        vector_malformed(run->c, "orders", "an index without an object");
        return false;
    }
    *object = &run->objects[i];
    return true;
}

static void check_objects(const struct chain_run *run, struct json_value order,
                          struct json_value expect, bool follows_order)
{
    size_t i = 0;
    struct json_value index = json_first(order);
    for (struct json_value value = json_first(expect); json_exists(value);
         value = json_next(value), i++) {
        struct object *object = i < run->objects_count ? &run->objects[i] : nullptr;
        if (follows_order && !object_at(run, index, &object))
            return;
        if (object == nullptr) {
            vector_malformed(run->c, "expect.objects", "more than there are objects");
            return;
        }
        vector_where(run->c, "objects[%zu].", i);
        if (object->kind != OBJECT_BODY)
            check_object(run, object, value);
        index = json_next(index);
    }
    vector_where(run->c, "%s", "");
    size_t wanted = follows_order ? json_size(order) : run->objects_count;
    if (i != wanted)
        vector_malformed(run->c, "expect.objects", "not one for each object");
}

struct credit_lines {
    char *lines[OBJECTS_MAX];
    size_t count;
};

static void add_credit_line(void *context, const struct script *script, const struct u256 *weight)
{
    struct credit_lines *lines = context;
    struct buffer line = buffer_init(512);
    char decimal[80];
    u256_to_decimal(weight, decimal);
    for (size_t i = 0; i < script->size; i++)
        write_format(&line, "%02x", script->bytes[i]);
    write_format(&line, ":%s", decimal);
    write_u8(&line, 0);
    if (lines->count < OBJECTS_MAX)
        lines->lines[lines->count++] = (char *)line.data;
}

static int compare_lines(const void *a, const void *b)
{
    return strcmp(*(char *const *)a, *(char *const *)b);
}

static void check_credits(const struct chain_run *run, const struct hash256 *id, enum coin coin,
                          struct json_value expect)
{
    struct credit_lines *lines = calloc(1, sizeof(*lines));
    sharechain_link_credits(run->chain, id, coin, add_credit_line, lines);
    qsort(lines->lines, lines->count, sizeof(char *), compare_lines);
    size_t i = 0;
    for (struct json_value value = json_first(expect); json_exists(value);
         value = json_next(value), i++) {
        if (i >= lines->count || !json_text_equals(value, lines->lines[i]))
            vector_mismatch(run->c, "credits", i < lines->count ? lines->lines[i] : "(none)",
                            "another line");
    }
    if (i != lines->count)
        vector_mismatch(run->c, "credits", "another number of lines", "as many as expected");
    for (i = 0; i < lines->count; i++)
        free(lines->lines[i]);
    free(lines);
}

static void check_window(const struct chain_run *run, const struct window_view *view,
                         struct json_value expect, const char *names)
{
    vector_known_keys(run->c, expect, names);
    vector_check_hash(run->c, expect, "link", &view->epoch);
    vector_check_u64(run->c, expect, "height", view->epoch_height);
    vector_check_u256(run->c, expect, "sum", &view->sum);
    vector_check_u64(run->c, expect, "links", view->links_count);
}

static void check_payout(const struct chain_run *run, const struct hash256 *id, enum coin coin,
                         struct json_value expect)
{
    static struct coinbase_output outputs[COINBASE_OUTPUTS_MAX];
    size_t count = 0;
    struct hash256 hash;
    if (sharechain_share_outputs(run->chain, id, coin, outputs, &count) != FOUND_YES) {
        vector_mismatch(run->c, "payout", "none", "a list");
        return;
    }
    vector_outputs_sha256(outputs, count, &hash);
    bool is_aux = coin == COIN_AUX;
    vector_check_u64(run->c, expect, is_aux ? "aux_payout_count" : "payout_count", count);
    vector_check_hash(run->c, expect, is_aux ? "aux_payout_sha256" : "payout_sha256", &hash);
}

static void add_weight(void *context, const struct script *, const struct u256 *weight)
{
    struct u256 *sum = context;
    *sum = u256_add(sum, weight);
}

// Version 2. `window` is the one that pays the share.
static void check_aux(const struct chain_run *run, const struct hash256 *id,
                      const struct window_view *window, struct json_value expect)
{
    struct share share;
    struct hash256 pow;
    struct u256 sum = u256_from_u64(0);
    if (!json_exists(json_get(expect, "flags")) ||
        sharechain_share_stored(run->chain, id, &share, &pow) != FOUND_YES)
        return;
    vector_check_u64(run->c, expect, "flags",
                     (share.has_witness ? 1u : 0u) | (share.is_early ? 2u : 0u));
    if (run->pool.aux_chain == nullptr)
        return;
    check_credits(run, id, COIN_AUX, json_get(expect, "aux_credits"));
    check_payout(run, id, COIN_AUX, expect);
    sharechain_window_weights(run->chain, &window->epoch, COIN_AUX, add_weight, &sum);
    vector_check_u256(run->c, expect, "aux_sum", &sum);
}

static void check_link(const struct chain_run *run, struct json_value expect)
{
    struct hash256 id;
    struct link_view view;
    struct window_view window;
    if (!vector_read_hash(run->c, expect, "id", &id))
        return;
    if (!sharechain_link(run->chain, &id, &view)) {
        vector_mismatch(run->c, "id", "no valid link", "a valid link");
        return;
    }
    vector_known_keys(run->c, expect,
                      "id height link_bits cum_work weight detached tip tip_height epoch window "
                      "payout_count payout_sha256 credits flags aux_credits aux_sum "
                      "aux_payout_count aux_payout_sha256");
    vector_check_u64(run->c, expect, "height", view.height);
    vector_check_bits(run->c, expect, "link_bits", view.link_bits);
    vector_check_u256(run->c, expect, "cum_work", &view.work);
    struct u256 weight = sharechain_link_weight(run->chain, &id);
    vector_check_u256(run->c, expect, "weight", &weight);
    vector_check_bool(run->c, expect, "detached", view.is_detached);
    vector_check_hash(run->c, expect, "tip", &view.tip);
    vector_check_i64(run->c, expect, "tip_height", view.tip_height);
    check_credits(run, &id, COIN_OWN, json_get(expect, "credits"));
    check_payout(run, &id, COIN_OWN, expect);
    if (sharechain_window(run->chain, &id, &window))
        check_window(run, &window, json_get(expect, "window"), "sum links");
    if (sharechain_share_window(run->chain, &id, &window)) {
        check_window(run, &window, json_get(expect, "epoch"), "link height sum links");
        check_aux(run, &id, &window, expect);
    }
}

static void check_links(const struct chain_run *run, struct json_value expect)
{
    struct sharechain_counts counts = sharechain_counts(run->chain);
    if (counts.links != json_size(expect))
        vector_mismatch(run->c, "links", "another number of valid links", "as many as expected");
    size_t i = 0;
    for (struct json_value value = json_first(expect); json_exists(value);
         value = json_next(value), i++) {
        vector_where(run->c, "links[%zu].", i);
        check_link(run, value);
    }
    vector_where(run->c, "%s", "");
}

static void check_state(const struct chain_run *run, struct json_value expect)
{
    struct link_view tip = sharechain_tip(run->chain);
    vector_check_hash(run->c, expect, "tip", &tip.id);
    vector_check_u64(run->c, expect, "tip_height", tip.height);
    if (json_exists(json_get(expect, "links")))
        check_links(run, json_get(expect, "links"));
}

// The cases have no node policy. With a daemon at the anchor header, all work is recent.
static void open_chain(struct chain_run *run)
{
    run->chain = sharechain_new(run->c->env, &run->pool, run->store, nullptr);
    sharechain_set_daemon_tip(run->chain, header_chain_anchor(sharechain_headers(run->chain)));
}

// After a restart, valid objects must still be valid. Refused and waiting ones are not stored.
static void restart(struct chain_run *run)
{
    struct error error = {};
    sharechain_free(run->chain);
    open_chain(run);
    if (!sharechain_load(run->chain, &error))
        vector_malformed(run->c, "restart", error.text);
}

static void feed_all(struct chain_run *run, struct json_value order)
{
    for (struct json_value index = json_first(order); json_exists(index);
         index = json_next(index)) {
        struct object *object;
        if (object_at(run, index, &object))
            feed(run, object);
    }
}

static void run_order(struct chain_run *run, struct json_value order, struct json_value expect,
                      bool follows_order)
{
    run->store = store_memory_new();
    open_chain(run);
    feed_all(run, order);
    vector_known_keys(run->c, expect, "tip tip_height objects links");
    check_state(run, expect);
    check_objects(run, order, json_get(expect, "objects"), follows_order);
    restart(run);
    check_state(run, expect);
    feed_all(run, order); // the same objects again
    check_state(run, expect);
    check_objects(run, order, json_get(expect, "objects"), follows_order);
    sharechain_free(run->chain);
    store_close(run->store);
}

static void run_orders(struct chain_run *run)
{
    const struct vector_case *c = run->c;
    struct json_value orders = json_get(c->inputs, "orders");
    if (json_size(orders) == 0)
        vector_malformed(c, "orders", "there are none");
    for (struct json_value order = json_first(orders); json_exists(order); order = json_next(order))
        run_order(run, order, c->expect, false);
    struct json_value partial = json_get(c->inputs, "partial");
    for (struct json_value part = json_first(partial); json_exists(part); part = json_next(part))
        run_order(run, json_get(part, "order"), json_get(part, "expect"), true);
}

enum case_outcome vector_chain_case(const struct vector_case *c)
{
    struct chain_run run = {.c = c};
    if (vector_read_pool(c, &run.pool)) {
        if (read_objects(&run))
            run_orders(&run);
        else
            vector_malformed(c, "objects", "not a list of headers, shares and bodies");
    }
    for (size_t i = 0; run.objects != nullptr && i < run.objects_count + 1; i++) {
        if (i >= json_size(json_get(c->inputs, "objects")))
            break;
        buffer_clear(&run.objects[i].bytes);
        buffer_clear(&run.objects[i].body);
    }
    free(run.objects);
    return vector_outcome(c);
}
