// Any bytes as the answers to one round of rendezvous. The round ends, its traffic stays within the
// limits, and nothing goes to an address that is not public.
//
// The input is a sequence of answers, each followed by '|'. They go to the queries in turn, with
// the right transaction in place of "TTTT". An empty one lets its query fail.
#include <assert.h>
#include <string.h>
#include "dht/mainline/mainline.h"
#include "dht/mainline/found.h"
#include "dht/mainline/lookup.h"
#include "tests/support/mainline_model.h"
#include "tests/support/seeded.h"

#define QUERIES_MAX (MAINLINE_ANNOUNCED * MAINLINE_QUERIES_MAX)

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

struct sent {
    struct endpoint to[QUERIES_MAX];
    struct krpc_transaction transactions[QUERIES_MAX];
    size_t queries;
    size_t announcements;
    size_t knocks;
};

static void on_send(void *context, const struct endpoint *to, const uint8_t *data, size_t size)
{
    struct sent *sent = context;
    struct model_query query;
    assert(ip_is_public(&to->address) && model_query_decode(data, size, &query));
    sent->announcements += query.is_announce;
    if (query.is_announce)
        return;
    assert(sent->queries < QUERIES_MAX);
    sent->to[sent->queries] = *to;
    memcpy(&sent->transactions[sent->queries++], query.transaction.data, query.transaction.size);
}

static void on_knock(void *context, const struct endpoint *to, struct now)
{
    struct sent *sent = context;
    assert(ip_is_public(&to->address) && to->port >= MAINLINE_PORT_MIN);
    sent->knocks++;
}

static void on_bootstrap_wanted(void *, struct now)
{
}

// Returns the size of the next answer.
static size_t take_answer(struct reader *input, const struct krpc_transaction *transaction,
                          uint8_t answer[MODEL_ANSWER_MAX])
{
    size_t size = 0;
    while (input->left > 0 && size < MODEL_ANSWER_MAX && (answer[size] = read_u8(input)) != '|') {
        if (++size >= 4 && memcmp(answer + size - 4, "TTTT", 4) == 0)
            memcpy(answer + size - 4, transaction, 4);
    }
    return size;
}

static void run_round(struct mainline *mainline, const struct sent *sent, struct reader input)
{
    struct now now = {{}, {}};
    struct mainline_stats stats = {};
    for (size_t next = 0; stats.rounds == 0; mainline_stats(mainline, &stats)) {
        uint8_t answer[MODEL_ANSWER_MAX];
        if (next < sent->queries) {
            size_t size = take_answer(&input, &sent->transactions[next], answer);
            mainline_receive(mainline, &sent->to[next++], answer, size, now);
            continue;
        }
        now.mono = mainline_next_deadline(mainline);
        assert(now.mono.ms <= MAINLINE_QUERIES_MAX * MAINLINE_QUERY_MS);
        mainline_tick(mainline, now);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const struct membership membership;
    static const struct endpoint bootstrap = {{IP_V4, {20, 0, 0, 1}}, 6881};
    static const struct mainline_standing standing = {.is_searching = true, .own.port = 8400};
    static const struct now start;
    struct seeded seeded = {1};
    struct env env = seeded_env(&seeded);
    struct sent sent = {};
    const struct mainline_config config = {
        &membership, MAINLINE_PUBLIC, {&sent, on_send, on_knock, on_bootstrap_wanted}};
    struct mainline *mainline = mainline_new(&env, &config);
    mainline_set_block(mainline, &(struct hash256){{1}}, nullptr, start);
    mainline_set_standing(mainline, &standing, start);
    mainline_add_bootstrap(mainline, &bootstrap, start);
    run_round(mainline, &sent, reader_init(data, size));
    assert(sent.announcements <= MAINLINE_ANNOUNCED * MAINLINE_HOLDERS_MAX);
    assert(sent.knocks <= MAINLINE_RESULTS_MAX);
    mainline_load(mainline, data, size);
    mainline_free(mainline);
    seeded_env_clear(&env);
    return 0;
}
