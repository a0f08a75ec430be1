#include <stdlib.h>
#include <string.h>
#include "dht/gossip/serve.h"
#include "node/coin/pow/sha256.h"
#include "tests/support/unit.h"

// A chain that has all ids whose second byte is 1: a share of bytes[0] times 4 bytes and a body of
// bytes[0] times 500.
struct library {
    struct network_chain table;
    size_t locator_count;
    size_t count_max;
    bool was_branch;
    uint8_t late_from; // shares whose third byte is at least this are late; 0: none
    size_t reads;      // of shares
};

static bool append_object(const struct hash256 *id, size_t unit, struct buffer *out)
{
    size_t size = id->bytes[1] == 1 ? id->bytes[0] * unit : 0;
    if (size > 0 && buffer_reserve(out, size)) {
        memset(out->data + out->size, id->bytes[2], size);
        out->size += size;
    }
    return id->bytes[1] == 1;
}

static enum found share_bytes(void *context, const struct hash256 *id, struct buffer *out)
{
    struct library *library = context;
    library->reads++;
    if (library->late_from != 0 && id->bytes[2] >= library->late_from)
        return FOUND_LATER;
    return found_if(append_object(id, 4, out));
}

static enum found body_bytes(void *, const struct hash256 *id, struct buffer *out)
{
    return found_if(append_object(id, 500, out));
}

static enum found links_after(void *context, const struct locator *locator, size_t count_max,
                              struct hash256 *from, struct buffer *out)
{
    struct library *library = context;
    library->locator_count = locator->count;
    library->count_max = count_max;
    *from = locator->count > 0 ? locator->ids[locator->count - 1] : (struct hash256){{9}};
    for (size_t i = 0; i < count_max; i++)
        peer_item_write(PEER_LINKS, "skeleton", 8, out);
    return found_if(count_max > 0);
}

static enum found headers_after(void *context, const struct hash256 *wanted,
                                const struct locator *locator, size_t count_max, struct buffer *out)
{
    static const uint8_t header[CHAIN_HEADER_SIZE] = {5};
    struct library *library = context;
    assert_true(wanted == nullptr || wanted->bytes[0] == 77);
    library->locator_count = locator->count;
    library->count_max = count_max;
    library->was_branch = wanted != nullptr;
    for (size_t i = 0; i < count_max; i++)
        write_bytes(out, header, sizeof header);
    return found_if(count_max > 0);
}

static struct library make_library(void)
{
    return (struct library){.table = {.share_bytes = share_bytes,
                                      .body_bytes = body_bytes,
                                      .links_after = links_after,
                                      .headers_after = headers_after}};
}

static struct now at(int64_t ms)
{
    return (struct now){.mono = {ms}, .wall = {ms}};
}

// Returns the decoded answer, which points into *out.
static struct peer_message ask(struct library *library, const struct peer_message *request,
                               struct serve *serve, struct buffer *out)
{
    struct peer_message answer;
    enum peer_message_type type;
    library->table.context = library;
    *out = buffer_init(PEER_ANSWER_BYTES_MAX + 1024);
    assert_int_equal(serve_answer(&library->table, request, serve, &type, out), FOUND_YES);
    assert_false(out->failed);
    assert_true(peer_message_decode((uint8_t)type, out->data, out->size, &answer));
    assert_int_equal(answer.request, request->request);
    return answer;
}

static double bytes_left(const struct serve *serve)
{
    const struct token_limit limit = {SERVE_BYTES_SECOND, 1000, SERVE_BURST};
    return token_bucket_left(&serve->bytes, &limit, serve->bytes.at);
}

static size_t count_items(const struct peer_message *message)
{
    struct bytes_view item;
    size_t count = 0;
    for (size_t offset = 0; peer_item_next(message, &offset, &item);)
        count++;
    return count;
}

UNIT_TEST(objects_that_are_here_are_answered_in_order)
{
    struct library library = make_library();
    struct serve serve = {};
    struct buffer out;
    struct bytes_view item;
    size_t offset = 0;
    uint8_t ids[4 * 32] = {};
    for (size_t i = 0; i < 4; i++) {
        ids[32 * i] = (uint8_t)(10 + i);
        ids[32 * i + 1] = i != 1; // the second one is unknown
        ids[32 * i + 2] = (uint8_t)(100 + i);
    }
    struct peer_message request = {.type = PEER_GET_SHARES, .request = 7, .ids = {ids, sizeof ids}};
    struct peer_message answer = ask(&library, &request, &serve, &out);
    assert_int_equal(answer.type, PEER_SHARES);
    for (size_t i = 0; i < 4; i++) {
        if (i == 1)
            continue;
        assert_true(peer_item_next(&answer, &offset, &item));
        assert_int_equal(item.size, 4 * (10 + i));
        assert_int_equal(item.data[0], 100 + i);
    }
    assert_false(peer_item_next(&answer, &offset, &item));
    buffer_clear(&out);
    request.type = PEER_GET_BODIES;
    answer = ask(&library, &request, &serve, &out);
    assert_int_equal(answer.type, PEER_BODIES);
    assert_int_equal(count_items(&answer), 3);
    assert_memory_equal(answer.ids.data, ids, 32);
    assert_memory_equal(answer.ids.data + 32, ids + 64, 64);
    buffer_clear(&out);
}

UNIT_TEST(answer_ends_where_the_next_object_does_not_fit)
{
    struct library library = make_library();
    struct serve serve = {};
    struct buffer out;
    uint8_t ids[100 * 32];
    memset(ids, 1, sizeof ids);
    for (size_t i = 0; i < 100; i++)
        ids[32 * i] = 50; // 25,000 bytes each: 5 of them fit
    struct peer_message request = {.type = PEER_GET_BODIES, .ids = {ids, sizeof ids}};
    struct peer_message answer = ask(&library, &request, &serve, &out);
    assert_int_equal(count_items(&answer), 5);
    assert_int_equal(peer_ids_count(&answer.ids), 5);
    assert_true(peer_answer_is_full(&answer));
    assert_true(out.size <= PEER_ANSWER_BYTES_MAX);
    buffer_clear(&out);
}

UNIT_TEST(nothing_here_is_an_empty_answer)
{
    struct library library = make_library();
    struct serve serve = {};
    struct buffer out;
    uint8_t ids[PEER_GET_IDS_MAX * 32] = {};
    struct peer_message request = {.type = PEER_GET_SHARES, .ids = {ids, sizeof ids}};
    struct peer_message answer = ask(&library, &request, &serve, &out);
    assert_int_equal(answer.items.size, 0);
    assert_true(bytes_left(&serve) < SERVE_BURST - PEER_GET_IDS_MAX * 32); // look-ups cost, too
    buffer_clear(&out);
}

UNIT_TEST(links_and_headers_follow_the_locator)
{
    struct library library = make_library();
    struct serve serve = {};
    struct buffer out;
    uint8_t locator[3 * 32] = {};
    locator[64] = 42;
    struct peer_message request = {
        .type = PEER_GET_LINKS, .request = 3, .max = 5, .ids = {locator, sizeof locator}};
    struct peer_message answer = ask(&library, &request, &serve, &out);
    assert_int_equal(answer.type, PEER_LINKS);
    assert_int_equal(answer.from.bytes[0], 42);
    assert_int_equal(library.locator_count, 3);
    assert_int_equal(library.count_max, 5);
    assert_int_equal(count_items(&answer), 5);
    buffer_clear(&out);
    request.type = PEER_GET_HEADERS;
    request.max = CHAIN_HEADERS_MAX;
    answer = ask(&library, &request, &serve, &out);
    assert_int_equal(answer.type, PEER_HEADERS);
    assert_int_equal(count_items(&answer), CHAIN_HEADERS_MAX);
    assert_false(library.was_branch);
    buffer_clear(&out);
    request.max = 30;
    request.wanted.bytes[0] = 77;
    answer = ask(&library, &request, &serve, &out);
    assert_true(library.was_branch);
    assert_int_equal(count_items(&answer), 30); // of 100: no more than requested
    buffer_clear(&out);
}

UNIT_TEST(other_messages_are_not_answered)
{
    struct library library = make_library();
    library.table.context = &library;
    struct serve serve = {};
    enum peer_message_type type;
    struct buffer out = buffer_init(1024);
    for (unsigned i = PEER_HELLO; i < PEER_TYPES_END; i++) {
        struct peer_message request = {.type = (enum peer_message_type)i};
        if (peer_message_answer(request.type) != PEER_TYPES_END)
            continue;
        assert_int_equal(serve_answer(&library.table, &request, &serve, &type, &out), FOUND_NO);
    }
    assert_int_equal(out.size, 0);
}

UNIT_TEST(late_reads_are_not_charged_and_earlier_ones_not_repeated)
{
    struct library library = make_library();
    struct serve serve = {};
    struct bytes_view item;
    enum peer_message_type type;
    uint8_t ids[100][32];
    for (uint8_t i = 0; i < 100; i++)
        memcpy(ids[i], (uint8_t[32]){10, 1, (uint8_t)(i + 1)}, 32);
    struct peer_message request = {.type = PEER_GET_SHARES, .ids = {ids[0], sizeof ids}};
    library.table.context = &library;
    struct buffer out = buffer_init(PEER_ANSWER_BYTES_MAX);
    for (library.late_from = 1; library.late_from <= 100; library.late_from++) {
        assert_int_equal(serve_answer(&library.table, &request, &serve, &type, &out), FOUND_LATER);
        assert_true(library.reads >= 100); // the first attempt asks the disk for all
    }
    assert_int_equal(out.size, 0);
    assert_true(bytes_left(&serve) == SERVE_BURST);
    struct peer_message answer = ask(&library, &request, &serve, &out);
    assert_in_range(library.reads, 100, 300);
    assert_int_equal(count_items(&answer), 100);
    for (size_t i = 1, offset = 0; peer_item_next(&answer, &offset, &item); i++)
        assert_int_equal(item.data[0], i);
    buffer_clear(&out);
}

UNIT_TEST(request_that_is_given_up_while_it_waits_is_charged)
{
    struct library library = make_library();
    struct serve serve = {};
    enum peer_message_type type;
    uint8_t id[32] = {10, 1, 100};
    struct peer_message request = {.type = PEER_GET_SHARES, .ids = {id, sizeof id}};
    library.table.context = &library;
    library.late_from = 1;
    struct buffer out = buffer_init(PEER_ANSWER_BYTES_MAX);
    assert_int_equal(serve_answer(&library.table, &request, &serve, &type, &out), FOUND_LATER);
    serve_drop_draft(&serve);
    assert_true(bytes_left(&serve) <= SERVE_BURST - PEER_ANSWER_BYTES_MAX);
}

// Headers of two branches that part at the anchor. One read in four is late.
struct branches {
    uint8_t headers[2][10][CHAIN_HEADER_SIZE];
    struct hash256 ids[2][10];
    size_t best, reads;
};

static enum found headers_in_parts(void *context, const struct hash256 *,
                                   const struct locator *locator, size_t count_max,
                                   struct buffer *out)
{
    struct branches *branches = context;
    size_t first = 0;
    for (size_t i = 0; i < 10 && locator->count > 0; i++)
        first = hash_equal(&branches->ids[branches->best][i], &locator->ids[0]) ? i + 1 : first;
    for (size_t i = first; i < 10 && i - first < count_max; i++) {
        if (++branches->reads % 4 == 0)
            return FOUND_LATER;
        write_bytes(out, branches->headers[branches->best][i], CHAIN_HEADER_SIZE);
    }
    return FOUND_YES;
}

UNIT_TEST(late_answer_continues_unless_the_best_chain_has_changed)
{
    for (size_t best = 0; best < 2; best++) {
        struct branches branches = {.best = 0};
        for (size_t i = 0; i < 20; i++) {
            uint8_t *header = branches.headers[i / 10][i % 10];
            header[0] = (uint8_t)i;
            if (i % 10 > 0)
                memcpy(header + 4, branches.ids[i / 10][i % 10 - 1].bytes, 32);
            sha256d_80(header, &branches.ids[i / 10][i % 10]);
        }
        const struct network_chain table = {.context = &branches,
                                            .headers_after = headers_in_parts};
        struct peer_message message = {.type = PEER_GET_HEADERS, .max = 8};
        struct serve serve = {};
        enum peer_message_type type;
        struct buffer out = buffer_init(PEER_ANSWER_BYTES_MAX);
        for (size_t i = 0; serve_answer(&table, &message, &serve, &type, &out) != FOUND_YES; i++) {
            assert_true(i < 5);
            branches.best = best;
        }
        assert_true(peer_message_decode((uint8_t)type, out.data, out.size, &message));
        assert_int_equal(message.items.size, 8 * CHAIN_HEADER_SIZE);
        assert_memory_equal(message.items.data, branches.headers[best], message.items.size);
        buffer_clear(&out);
    }
}

UNIT_TEST(bucket_runs_dry_and_fills_with_time)
{
    struct library library = make_library();
    struct serve serve = {};
    struct mono_time when = {};
    uint8_t ids[100 * 32];
    memset(ids, 1, sizeof ids);
    for (size_t i = 0; i < 100; i++)
        ids[32 * i] = 250;
    struct peer_message request = {.type = PEER_GET_BODIES, .ids = {ids, sizeof ids}};
    size_t answers = 0;
    size_t bytes = 0;
    for (; serve_is_allowed(&serve, at(5000), &when); answers++) {
        struct buffer out;
        ask(&library, &request, &serve, &out);
        bytes += out.size;
        buffer_clear(&out);
        assert_true(answers < 1000);
    }
    bytes += answers * (1024 + 64 * 100); // cost of looking up 100 ids
    assert_true(bytes >= SERVE_BURST - PEER_ANSWER_BYTES_MAX);
    assert_true(bytes <= SERVE_BURST + PEER_ANSWER_BYTES_MAX);
    assert_true(when.ms > 5000 && when.ms <= 5000 + 501); // one answer behind, at 4 MiB per second
    assert_false(serve_is_allowed(&serve, at(when.ms - 2), &when));
    assert_true(serve_is_allowed(&serve, at(when.ms), &when));
    assert_true(serve_is_allowed(&serve, at(when.ms + INT64_C(1000000000000)), &when));
    assert_true(bytes_left(&serve) == SERVE_BURST);
}
