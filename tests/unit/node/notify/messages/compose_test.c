// The texts of notifications, for everybody and for one address, and their history.
#include "node/notify/messages/compose.h"
#include "node/base/private.h"
#include "node/coin/test_networks.h"
#include "node/notify/messages/backlog.h"
#include "node/notify/messages/digest.h"
#include "node/notify/messages/history.h"
#include "node/view/problems/kinds.h"
#include "tests/support/raw_store.h"
#include "tests/support/store_memory.h"
#include "tests/support/unit.h"
#include "tests/unit/node/notify/small_farm.h"

#define NOW_MS INT64_C(1700000000000)

static struct notify_fact worker_fact(const char *name, uint32_t script)
{
    struct notify_fact fact = {.payout = maker_script(script), .since = {NOW_MS}};
    fact.since.ms -= 12 * MINUTE_MS;
    fact.until.ms = NOW_MS;
    snprintf(fact.name, sizeof(fact.name), "%s", name);
    return fact;
}

static bool make(const char *kind, const struct notify_fact *facts, size_t count,
                 const struct script *payout, struct notify_message *message)
{
    struct notify_event event = {.kind = kind, .at = {NOW_MS}, .facts = facts, .count = count};
    return compose_message(&event, farm_pool(), payout, message);
}

static void expect(const struct notify_message *message, const char *title, const char *text)
{
    assert_string_equal(message->title, title);
    assert_string_equal(message->text, text);
}

UNIT_TEST(one_worker_is_named_in_the_title)
{
    struct notify_message message;
    struct notify_fact fact = worker_fact("rig1", 1);
    assert_true(make("worker_away", &fact, 1, nullptr, &message));
    expect(&message, "rig1 has stopped mining", "No work for 12 min. Check its power and network.");
    assert_true(make("worker_back", &fact, 1, nullptr, &message));
    expect(&message, "rig1 is mining again", "The interruption lasted 12 min.");
    fact.value = 4e12;
    fact.usual = 1e13;
    assert_true(make("worker_low", &fact, 1, nullptr, &message));
    expect(&message, "rig1 mines at 40 % of its usual hashrate",
           "4.00 TH/s instead of 10.0 TH/s. Check temperature, fans and hashboards.");
    fact.name[0] = '\0';
    assert_true(make("worker_usual", &fact, 1, nullptr, &message));
    assert_non_null(strstr(message.title, "The miner of bc1qqyqq...ugekmn is back"));
}

UNIT_TEST(advice_on_rejected_shares_is_given_if_it_fits_all_workers)
{
    struct notify_message message;
    struct notify_fact facts[] = {worker_fact("rig1", 1), worker_fact("rig2", 1)};
    facts[0].advice = facts[1].advice = "First advice.";
    assert_true(make("worker_rejects", facts, 2, nullptr, &message));
    assert_non_null(strstr(message.text, "First advice."));
    facts[1].advice = "Second advice.";
    assert_true(make("worker_rejects", facts, 2, nullptr, &message));
    assert_null(strstr(message.text, " advice."));
}

UNIT_TEST(solo_block_belongs_to_its_miner_alone)
{
    struct notify_message message;
    struct notify_fact fact = worker_fact("rig1", 1);
    fact.height = 840000;
    fact.sats = 315000000;
    fact.is_solo = true;
    snprintf(fact.coin, sizeof(fact.coin), "BTC");
    assert_true(make("block", &fact, 1, &fact.payout, &message));
    expect(&message, "Block found",
           "rig1 found block 840000. Its 3.15 BTC are yours alone. They count once other blocks "
           "follow.");
    assert_true(make("block", &fact, 1, nullptr, &message));
    expect(&message, "Block found",
           "rig1 found block 840000. Its 3.15 BTC go to this miner alone. They count once other "
           "blocks follow.");
}

UNIT_TEST(count_of_blocks_names_their_coin)
{
    static const char *const kinds[] = {"block", "lost_block"};
    struct notify_message message;
    struct notify_fact facts[] = {worker_fact("rig1", 1), worker_fact("rig2", 1)};
    for (size_t i = 0; i < 2; i++)
        snprintf(facts[i].coin, sizeof(facts[i].coin), "DOGE");
    for (size_t i = 0; i < 2; i++) {
        assert_true(make(kinds[i], facts, 2, nullptr, &message));
        assert_non_null(strstr(message.title, "DOGE"));
    }
}

UNIT_TEST(title_of_one_block_names_its_coin_with_merged_mining)
{
    static const char *const kinds[] = {"block", "unconfirmed_block", "lost_block"};
    struct notify_message message;
    struct pool pool = *farm_pool();
    struct notify_fact fact = worker_fact("rig1", 1);
    pool.aux_chain = aux_chain_usual(chain_params_by_name("litecoin"));
    snprintf(fact.coin, sizeof(fact.coin), "DOGE");
    for (size_t i = 0; i < 3; i++) {
        struct notify_event event = {.kind = kinds[i], .at = {NOW_MS}, .facts = &fact, .count = 1};
        assert_true(compose_message(&event, &pool, nullptr, &message));
        assert_non_null(strstr(message.title, "DOGE"));
    }
}

UNIT_TEST(every_title_about_test_coins_names_them_once)
{
    static const char *const kinds[] = {"block",       "unconfirmed_block",   "lost_block",
                                        "payment",     "unconfirmed_payment", "restored_payments",
                                        "lost_payment"};
    struct notify_message message;
    struct notify_fact facts[] = {worker_fact("rig1", 1), worker_fact("rig2", 1)};
    for (size_t i = 0; i < 2; i++)
        snprintf(facts[i].coin, sizeof(facts[i].coin), TEST_COINS_UNIT);
    for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++) {
        for (size_t count = 1; count <= 2; count++) {
            assert_true(make(kinds[i], facts, count, nullptr, &message));
            const char *unit = strstr(message.title, TEST_COINS_UNIT);
            assert_non_null(unit);
            assert_null(strstr(unit + 1, TEST_COINS_UNIT));
        }
    }
}

UNIT_TEST(blocks_come_with_the_first_known_reason_for_solo_mining)
{
    struct notify_message message;
    struct notify_fact facts[] = {worker_fact("rig1", 1), worker_fact("rig2", 1)};
    facts[1].solo_text = "REASON";
    assert_true(make("block", facts, 2, nullptr, &message));
    assert_non_null(strstr(message.text, facts[1].solo_text));
}

UNIT_TEST(namesakes_of_different_addresses_are_told_apart)
{
    struct notify_message message;
    struct notify_fact facts[] = {worker_fact("rig1", 1), worker_fact("rig1", 2),
                                  worker_fact("rig2", 1)};
    assert_true(make("worker_away", facts, 3, nullptr, &message));
    assert_non_null(strstr(message.text, "rig1 of "));
    assert_null(strstr(message.text, "rig2 of "));
}

UNIT_TEST(many_workers_are_one_message_with_the_first_names)
{
    struct notify_message message;
    struct notify_fact facts[200];
    for (size_t i = 0; i < 200; i++) {
        char name[16];
        snprintf(name, sizeof(name), "rig%03zu", 199 - i);
        facts[i] = worker_fact(name, 1);
    }
    assert_true(make("worker_away", facts, 200, nullptr, &message));
    expect(&message, "200 workers have stopped mining",
           "rig000, rig001, rig002, rig003, rig004, rig005, rig006, rig007, rig008, rig009 and 190 "
           "more. No work for 12 min. Check what they share: power, a switch or the internet "
           "connection.");
    assert_int_equal(message.workers_count, 200);
    assert_int_equal(strncmp(message.workers, "rig000\nrig001\n", 14), 0);
}

UNIT_TEST(digest_gives_the_same_message_as_all_facts)
{
    enum { COUNT = 4 * DIGEST_FACTS_MAX };
    static struct notify_fact facts[COUNT];
    struct notify_digest digest = {.facts = nullptr};
    for (int i = 0; i < COUNT; i++) {
        char name[16];
        snprintf(name, sizeof(name), "rig%d", (i + 1) * 777 % COUNT);
        facts[i] = worker_fact(name, 1);
        facts[i].since.ms -= (COUNT - i) * MINUTE_MS;
        facts[i].until.ms -= i;
        facts[i].value = i;
        facts[i].usual = COUNT + i;
        digest_add(&digest, &facts[i]);
        assert_in_range(digest.count, 1, DIGEST_FACTS_MAX);
    }
    const struct notify_kind *kind;
    for (size_t i = 0; (kind = notify_kind_row(i)) != nullptr; i++) {
        const struct notify_event event =
            digest_event(&digest, kind->name, (struct wall_time){NOW_MS});
        struct notify_message whole, folded;
        if (kind->subject != NOTIFY_OF_WORKERS)
            continue;
        assert_true(make(kind->name, facts, COUNT, nullptr, &whole));
        assert_true(compose_message(&event, farm_pool(), nullptr, &folded));
        expect(&folded, whole.title, whole.text);
        assert_string_equal(folded.workers, whole.workers);
        assert_int_equal(folded.workers_count, COUNT);
        assert_int_equal(folded.since.ms, whole.since.ms);
        assert_int_equal(folded.until.ms, whole.until.ms);
    }
    digest_clear(&digest);
}

UNIT_TEST(numbers_in_names_are_sorted_by_their_value)
{
    struct notify_message message;
    struct notify_fact facts[] = {worker_fact("shed-10", 1), worker_fact("shed-2", 1)};
    assert_true(make("worker_back", facts, 2, nullptr, &message));
    assert_string_equal(message.text, "shed-2 and shed-10. The interruption lasted about 12 min.");
}

// ntfy shows the word "triggered" instead of an empty text.
UNIT_TEST(every_kind_has_a_title_and_a_text)
{
    const struct notify_kind *kind;
    struct notify_fact fact = worker_fact("rig1", 1);
    struct notify_event event = {
        .at = {NOW_MS}, .facts = &fact, .count = 1, .code = "disk", .text = "Full.", .advice = ""};
    for (size_t i = 0; (kind = notify_kind_row(i)) != nullptr; i++) {
        struct notify_message message;
        event.kind = kind->name;
        assert_true(compose_message(&event, farm_pool(), nullptr, &message));
        if (message.title[0] == '\0' || message.text[0] == '\0')
            fail_msg("%s lacks a title or a text", kind->name);
    }
}

UNIT_TEST(programs_get_a_hundred_names_of_any_length)
{
    struct notify_message message;
    struct notify_fact facts[101];
    for (size_t i = 0; i < 101; i++) {
        char name[NOTIFY_NAME_SIZE];
        snprintf(name, sizeof(name), "%063zu", i);
        facts[i] = worker_fact(name, 1);
    }
    assert_true(make("worker_away", facts, 101, nullptr, &message));
    assert_int_equal(strlen(message.workers), 100 * 64);
    assert_string_equal(message.workers + 99 * 64 + 61, "99\n");
    assert_int_equal(message.workers_count, 101);
}

UNIT_TEST(programs_get_the_workers_of_each_event_about_workers)
{
    static const char *const kinds[] = {"worker_away",        "worker_back",  "worker_low",
                                        "worker_slow",        "worker_usual", "worker_rejects",
                                        "worker_unprofitable"};
    struct notify_fact fact = worker_fact("rig1", 1);
    for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++) {
        struct notify_message message;
        assert_true(make(kinds[i], &fact, 1, nullptr, &message));
        assert_string_equal(message.workers, "rig1\n");
        assert_int_equal(message.workers_count, 1);
    }
}

UNIT_TEST(owner_gets_only_the_own_workers)
{
    struct notify_message message;
    struct notify_fact facts[] = {worker_fact("mine", 1), worker_fact("other", 2)};
    struct script mine = maker_script(1), stranger = maker_script(3);
    assert_true(make("worker_away", facts, 2, &mine, &message));
    assert_string_equal(message.title, "mine has stopped mining");
    assert_int_equal(strncmp(message.address, "bc1q", 4), 0);
    assert_int_equal(message.workers_count, 1);
    assert_false(make("worker_away", facts, 2, &stranger, &message));
}

static void skip_fact(void *, const struct notify_event *)
{
}

UNIT_TEST(backlog_gives_each_owner_one_event_in_parts)
{
    static struct farm farm;
    struct notify_backlog backlog = {.first = nullptr};
    const struct backlog_readers readers = {skip_fact, farm_happened, &farm};
    struct notify_fact facts[] = {worker_fact("d", 1),
                                  worker_fact("b", 2),
                                  worker_fact("a", 1),
                                  {.name = "without an address"}};
    backlog_add(&backlog,
                &(struct notify_event){.kind = "problem", .facts = &facts[3], .count = 1});
    assert_null(backlog.first);
    backlog_add(&backlog,
                &(struct notify_event){.kind = "worker_away", .facts = facts, .count = 4});
    backlog_add(&backlog, &(struct notify_event){.kind = "payment", .facts = facts, .count = 1});
    backlog_take(&backlog, 1, &readers);
    assert_int_equal(farm.events_count, 1);
    backlog_take(&backlog, 5, &readers);
    assert_null(backlog.first);
    assert_int_equal(farm.events_count, 3);
    for (size_t i = 0; i < 2; i++) {
        bool has_two = script_equal(&farm.events[i].first.payout, &facts[0].payout);
        assert_int_equal(farm.events[i].count, has_two ? 2 : 1);
    }
    assert_int_equal(farm.events[0].count + farm.events[1].count, 3);
    assert_string_equal(farm.events[2].kind, "payment");
}

UNIT_TEST(names_cannot_change_the_display)
{
    struct notify_message message;
    struct notify_fact fact = worker_fact("a\r\nb\xe2\x80\x8b"
                                          "c\xff\x1b[1m",
                                          1);
    assert_true(make("worker_back", &fact, 1, nullptr, &message));
    assert_string_equal(message.title, "abc[1m is mining again");
}

UNIT_TEST(problem_is_told_with_the_advice_of_the_dashboard)
{
    struct notify_message message;
    struct notify_fact fact = {.since = {NOW_MS}, .until = {NOW_MS}};
    struct script owner = maker_script(1);
    struct notify_event event = {.kind = "problem",
                                 .at = {NOW_MS},
                                 .facts = &fact,
                                 .count = 1,
                                 .code = "clock",
                                 .text = "The clock is 3.5 h ahead. No work.",
                                 .advice = "Set it."};
    assert_true(compose_message(&event, farm_pool(), nullptr, &message));
    expect(&message, "The clock is 3.5 h ahead", "No work. Set it.");
    assert_string_equal(message.code, "clock");
    assert_false(compose_message(&event, farm_pool(), &owner, &message));
    event.kind = "solved";
    assert_true(compose_message(&event, farm_pool(), nullptr, &message));
    expect(&message, "Solved: The clock is right again",
           "The problem \"The clock is 3.5 h ahead\" lasted 0 s.");
    event.code = "of_a_later_release";
    assert_true(compose_message(&event, farm_pool(), nullptr, &message));
    assert_string_equal(message.title, "Solved: The problem is over");
    struct pool pool = *farm_pool();
    event.code = "aux_daemon";
    pool.aux_chain = nullptr; // the pool has changed since the problem began
    assert_true(compose_message(&event, &pool, nullptr, &message));
    assert_string_equal(message.title, "Solved: The problem with the full node is over");
    pool.aux_chain = aux_chain_by_name("dogecoin");
    assert_true(compose_message(&event, &pool, nullptr, &message));
    assert_string_equal(message.title,
                        "Solved for Dogecoin: The problem with the full node is over");
    for (enum problem_kind kind = 0; kind < PROBLEM_KINDS_COUNT; kind++) {
        event.code = view_problem_code(kind, COIN_OWN);
        assert_true(compose_message(&event, &pool, nullptr, &message));
        assert_string_not_equal(message.title, "Solved: The problem is over");
    }
}

static void expect_for_visitors(const char *text, const char *wanted)
{
    struct buffer shown = BUFFER_ON_STACK(MESSAGE_TEXT_SIZE);
    private_write_hidden(&shown, text);
    write_u8(&shown, '\0');
    assert_string_equal((const char *)shown.data, wanted);
}

// The detector cuts a long text, and with it the mark that ends the value.
UNIT_TEST(private_value_that_is_cut_and_has_two_sentences_stays_hidden)
{
    struct notify_message message;
    struct notify_fact fact = {.since = {NOW_MS}, .until = {NOW_MS}};
    struct notify_event event = {.kind = "problem",
                                 .facts = &fact,
                                 .count = 1,
                                 .code = "upstream",
                                 .text = "It says " PRIVATE_BEGIN "anna.example. It is in Osl",
                                 .advice = "Replace it."};
    assert_true(compose_message(&event, farm_pool(), nullptr, &message));
    expect_for_visitors(message.title, "It says [hidden]");
    expect_for_visitors(message.text, "[hidden] Replace it.");
    event.kind = "solved";
    assert_true(compose_message(&event, farm_pool(), nullptr, &message));
    expect_for_visitors(message.text, "The problem \"It says [hidden]\" lasted 0 s.");
}

UNIT_TEST(change_of_the_chain_is_for_the_operator_only)
{
    struct notify_message message;
    struct notify_fact fact = {.links_left = 412};
    struct script owner = maker_script(1);
    struct notify_event event = {.kind = "deep_fork", .at = {NOW_MS}, .facts = &fact, .count = 1};
    assert_true(compose_message(&event, farm_pool(), nullptr, &message));
    assert_non_null(strstr(message.text, "left 412 links"));
    event.kind = "chain_replaced";
    assert_true(compose_message(&event, farm_pool(), nullptr, &message));
    assert_string_equal(message.title, "Share-chain replaced");
    assert_false(compose_message(&event, farm_pool(), &owner, &message));
}

UNIT_TEST(payments_are_summed_up)
{
    struct notify_message message;
    struct notify_fact facts[] = {worker_fact("", 1), worker_fact("", 2)};
    for (size_t i = 0; i < 2; i++) {
        facts[i].sats = 6300000;
        facts[i].height = 800000;
        snprintf(facts[i].coin, sizeof(facts[i].coin), "BTC");
    }
    assert_true(make("payment", facts, 2, nullptr, &message));
    expect(&message, "Payment received: 0.126 BTC",
           "To 2 addresses, from block 800000. It can be spent once the block is mature.");
    assert_int_equal(message.sats, 12600000);
    facts[0].workers = 3;
    facts[0].mining = 2;
    facts[0].payments = 2;
    facts[0].aux_sats = 1234500000000;
    snprintf(facts[0].aux_coin, sizeof(facts[0].aux_coin), "DOGE");
    facts[0].value = 1e12;
    assert_true(make("summary", facts, 1, nullptr, &message));
    expect(&message, "2 of 3 workers mining",
           "Last 24 hours: 1.00 TH/s, 0.063 BTC and 12345 DOGE in 2 payments.");
}

struct span {
    size_t count;
    int64_t newest_ms, oldest_ms;
};

static bool extend_span(void *visitor, const struct history_entry *entry)
{
    struct span *span = visitor;
    if (span->count++ == 0)
        span->newest_ms = entry->at.ms;
    span->oldest_ms = entry->at.ms;
    return true;
}

static bool count_record(void *count, const void *key, size_t key_size, const void *, size_t)
{
    *(size_t *)count += key_size > 8 && memcmp(key, "notified", 8) == 0 ? 1 : 0;
    return true;
}

// One for the node, and one for the address of each fact.
static void add_messages(struct notify_history *history, const struct notify_event *event)
{
    struct notify_message message;
    for (size_t i = 0; i <= event->count; i++) {
        const struct script *payout = i == 0 ? nullptr : &event->facts[i - 1].payout;
        assert_true(compose_message(event, farm_pool(), payout, &message));
        history_add(history, payout, &message);
    }
}

UNIT_TEST(history_drops_its_oldest_entries_also_from_the_store)
{
    struct store *store = store_memory_new();
    struct notify_history *history = history_new(store);
    struct notify_fact facts[20];
    for (uint32_t i = 0; i < 20; i++)
        facts[i] = worker_fact("rig", i + 1);
    struct notify_event event = {.kind = "worker_away", .facts = facts, .count = 20};
    for (event.at.ms = 1; event.at.ms <= HISTORY_NODE_MAX + 5; event.at.ms++) {
        add_messages(history, &event);
        if (event.at.ms == HISTORY_NODE_MAX) {
            history_free(history);
            history = history_new(store);
        }
    }
    event.kind = "summary";
    add_messages(history, &event);
    struct span of_node = {}, of_owner = {};
    history_each(history, nullptr, UINT64_MAX, extend_span, &of_node);
    history_each(history, &facts[0].payout, UINT64_MAX, extend_span, &of_owner);
    assert_int_equal(of_node.count, HISTORY_NODE_MAX);
    assert_int_equal(of_node.oldest_ms, 7);
    assert_int_equal(of_owner.count, HISTORY_ADDRESSES_MAX / 20);
    assert_int_equal(of_owner.newest_ms, HISTORY_NODE_MAX + 5); // without the summary
    size_t stored = 0;
    raw_each(store, STORE_META, nullptr, 0, count_record, &stored);
    assert_int_equal(stored, HISTORY_NODE_MAX + HISTORY_ADDRESSES_MAX);
    history_free(history);
    store_close(store);
}

static void count_made(void *count, const struct script *, const struct notify_message *)
{
    ++*(int *)count;
}

UNIT_TEST(program_gets_no_message_about_a_guest)
{
    const struct notify_fact facts[] = {{.payout = maker_script(1), .is_guest = true},
                                        {.payout = maker_script(2)}};
    const struct notify_event event = {.kind = "worker_away", .facts = facts, .count = 2};
    int count = 0;
    compose_for_program(&event, farm_pool(), count_made, &count);
    assert_int_equal(count, 1);
}
