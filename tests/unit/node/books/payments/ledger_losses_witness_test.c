// The verdict on one block, as a daemon, a lender or the headers show the chain over time.
#include "tests/support/unit.h"
#include "tests/unit/node/books/payments/ledger_cases.h"

#define BITS    0x2000ffffu
#define HEIGHT  10    // of the block
#define START_S 10000 // after the pool's genesis; the times of the tests count from here

#define LOSS_TEST(name) UNIT_TEST(name, begin, end)

// The block that a chain has at HEIGHT, if it is that long.
enum branch { RIVAL, BLOCK };

struct watch {
    struct test *test;
    struct ledger_block facts;
    uint8_t header[HEADER_SIZE]; // with COIN_OWN
};

static int begin(void **state)
{
    struct watch *watch = calloc(1, sizeof(*watch));
    set_up(state);
    watch->test = *state;
    watch->facts = (struct ledger_block){.coin = COIN_AUX,
                                         .id = {{7}},
                                         .height = HEIGHT,
                                         .pow = {{1}},
                                         .payout_script = maker_script(1)};
    *state = watch;
    return 0;
}

static int end(void **state)
{
    struct watch *watch = *state;
    *state = watch->test;
    free(watch);
    return tear_down(state);
}

static uint32_t time_at(const struct watch *watch, int at_s)
{
    return watch->test->pool.genesis_time + (uint32_t)(START_S + at_s);
}

static const struct header_node *best_of(const struct watch *watch)
{
    return header_chain_best(sharechain_headers(watch->test->node.chain));
}

static void extend_headers(struct watch *watch, int64_t height, enum branch branch)
{
    struct sharechain *chain = watch->test->node.chain;
    for (int next = (int)best_of(watch)->height + 1; next <= height; next++) {
        uint8_t other[HEADER_SIZE];
        maker_header(chain, best_of(watch), time_at(watch, next - HEIGHT), 1, other);
        const uint8_t *header = next == HEIGHT && branch == BLOCK ? watch->header : other;
        assert_int_equal(sharechain_add_header(chain, header), VERDICT_VALID);
    }
}

// Makes it a block of the pool's own coin, whose headers end just below it.
static struct watch *of_own_coin(struct watch *watch)
{
    extend_headers(watch, HEIGHT - 1, RIVAL);
    maker_header(watch->test->node.chain, best_of(watch), time_at(watch, 0), 2, watch->header);
    watch->facts.id = header_id(watch->header);
    watch->facts.coin = COIN_OWN;
    return watch;
}

static struct ledger_block *block_of(const struct watch *watch)
{
    return ledger_find(watch->test->ledger, watch->facts.coin, &watch->facts.id);
}

static bool has_record(const struct watch *watch)
{
    return block_of(watch)->loss.is_stored;
}

static struct ledger_block *add_from_peer(struct watch *watch, int at_s)
{
    watch->facts.time = time_at(watch, at_s);
    return ledger_add(watch->test->ledger, &watch->facts);
}

static struct ledger_block *find_without_fate(struct watch *watch, int at_s)
{
    watch->facts.find.found_at = time_at(watch, at_s);
    return ledger_add_found(watch->test->ledger, &watch->facts);
}

static struct ledger_block *find(struct watch *watch, int at_s, enum block_fate fate)
{
    watch->facts.find.has_fate = true;
    watch->facts.find.fate = fate;
    return find_without_fate(watch, at_s);
}

static void report(struct watch *watch, enum block_fate fate)
{
    const struct block_report result = {.hash = watch->facts.id, .fate = fate, .reason = ""};
    ledger_note_report(watch->test->ledger, watch->facts.coin, &result, false);
}

static struct hash256 id_on(const struct watch *watch, int64_t height, enum branch branch)
{
    if (height == HEIGHT && branch == BLOCK)
        return watch->facts.id;
    return (struct hash256){{(uint8_t)height, height >= HEIGHT && branch == BLOCK, 0, 1}};
}

static struct block_template template_on(const struct watch *watch, int at_s, int64_t tip,
                                         enum branch branch)
{
    return (struct block_template){.prev = id_on(watch, tip, branch),
                                   .height = tip + 1,
                                   .bits = BITS,
                                   .time = time_at(watch, at_s)};
}

static void set_tip(struct watch *watch, int64_t tip, enum branch branch)
{
    ledger_set_tip(watch->test->ledger, watch->facts.coin,
                   &(struct chain_query_tip){.id = id_on(watch, tip, branch), .height = tip});
}

// The daemon answers the ledger's questions, but no verdict is renewed.
static void answer(struct watch *watch, int64_t tip, enum branch branch)
{
    struct chain_query_question question;
    set_tip(watch, tip, branch);
    while (ledger_questions(watch->test->ledger, watch->facts.coin, &question, 1) == 1) {
        const struct hash256 id = id_on(watch, question.height, branch);
        bool has_it = !question.is_by_id && question.height <= tip;
        ledger_receive(
            watch->test->ledger, watch->facts.coin,
            &(struct ledger_answer){.question = &question, .id = has_it ? &id : nullptr});
    }
}

// This function and the next four return the block's verdict at that second.
static enum block_loss judge(struct watch *watch, int at_s, struct ledger_sight sight)
{
    const struct now now = {.mono = {INT64_C(1000) * (START_S + at_s)},
                            .wall = {INT64_C(1000) * time_at(watch, at_s)}};
    ledger_find_losses(watch->test->ledger, watch->facts.coin, &sight, now);
    return block_of(watch) == nullptr ? LOSS_NONE : block_of(watch)->loss.verdict;
}

static enum block_loss before_answer(struct watch *watch, int at_s, int64_t tip, enum branch branch)
{
    const struct block_template next = template_on(watch, at_s, tip, branch);
    set_tip(watch, tip, branch);
    return judge(watch, at_s, (struct ledger_sight){.block_template = &next});
}

static enum block_loss by_daemon(struct watch *watch, int at_s, int64_t tip, enum branch branch)
{
    before_answer(watch, at_s, tip, branch);
    answer(watch, tip, branch);
    return before_answer(watch, at_s, tip, branch);
}

static enum block_loss by_lender(struct watch *watch, int at_s, int64_t tip, enum branch branch)
{
    struct block_template lent = template_on(watch, at_s, tip, branch);
    lent.lender.bytes[0] = 7;
    ledger_set_tip(watch->test->ledger, watch->facts.coin, nullptr);
    return judge(watch, at_s, (struct ledger_sight){.block_template = &lent, .is_borrowing = true});
}

// With COIN_OWN, the headers are then the witness.
static enum block_loss without_template(struct watch *watch, int at_s)
{
    ledger_set_tip(watch->test->ledger, watch->facts.coin, nullptr);
    return judge(watch, at_s, (struct ledger_sight){});
}

LOSS_TEST(turn_without_news_examines_no_block)
{
    struct watch *watch = *state;
    struct ledger_block *block = add_from_peer(watch, 0);
    by_daemon(watch, 0, 7, RIVAL);
    block->loss.is_watched = false; // each examination sets it
    by_daemon(watch, 1, 7, RIVAL);
    assert_false(block->loss.is_watched);
    by_daemon(watch, 2, 8, RIVAL);
    assert_true(block->loss.is_watched);
}

LOSS_TEST(wait_for_a_fate_begins_with_the_find)
{
    struct watch *watch = *state;
    without_template(watch, 0);
    find_without_fate(watch, 1000);
    assert_int_equal(without_template(watch, 1000), LOSS_NONE);
    assert_false(has_record(watch));
    assert_int_equal(without_template(watch, 1659), LOSS_NONE);
    assert_int_equal(without_template(watch, 1660), LOSS_UNDELIVERED);
}

LOSS_TEST(first_block_of_a_chain_is_not_overdue_without_a_witness)
{
    struct watch *watch = *state;
    watch->facts.height = 1;
    find(watch, 0, BLOCK_ACCEPTED);
    without_template(watch, 0);
    assert_int_equal(without_template(watch, 60), LOSS_NONE);
    assert_false(has_record(watch));
}

LOSS_TEST(fault_keeps_the_time_at_which_it_became_known)
{
    struct watch *watch = *state;
    const struct ledger_block *block = find(watch, 0, BLOCK_REJECTED);
    assert_int_equal(by_daemon(watch, 5, 9, RIVAL), LOSS_REJECTED);
    assert_int_equal(by_daemon(watch, 60, 10, RIVAL), LOSS_REJECTED);
    assert_int_equal(block->loss.fault_at, time_at(watch, 5));
}

LOSS_TEST(find_that_the_daemon_calls_stale_is_a_race_and_no_failed_delivery)
{
    struct watch *watch = *state;
    const struct ledger_block *block = find(watch, 0, BLOCK_STALE);
    assert_int_equal(without_template(watch, 0), LOSS_RACE);
    assert_int_equal(by_lender(watch, 60, 12, RIVAL), LOSS_RACE);
    assert_int_equal(block->loss.fault_at, 0);
}

LOSS_TEST(accepted_find_that_the_chain_had_time_to_take_is_undelivered)
{
    struct watch *watch = *state;
    find(watch, 0, BLOCK_ACCEPTED);
    by_daemon(watch, 0, 9, RIVAL);
    assert_int_equal(by_daemon(watch, 120, 9, RIVAL), LOSS_NONE);
    assert_int_equal(by_daemon(watch, 200, 10, RIVAL), LOSS_UNDELIVERED);
}

// The header of the find is as old as the template, and the node starts after both blocks.
static enum block_loss judge_after_rival(struct watch *watch, int rival_age_s)
{
    watch->facts.id.bytes[1]++;
    watch->facts.time = time_at(watch, -rival_age_s);
    find(watch, 0, BLOCK_ACCEPTED);
    reopen(watch->test);
    block_of(watch)->time = watch->facts.time;
    block_of(watch)->loss.rival_time = time_at(watch, -rival_age_s);
    return by_daemon(watch, 10, 11, RIVAL);
}

LOSS_TEST(find_is_stale_five_minutes_after_the_date_of_its_rival_except_on_testnet4)
{
    struct watch *watch = *state;
    static struct chain_params chain;
    assert_int_equal(judge_after_rival(watch, 300), LOSS_UNKNOWN);
    assert_int_equal(judge_after_rival(watch, 301), LOSS_STALE);
    chain = *watch->test->pool.chain;
    chain.has_easy_blocks = true;
    watch->test->pool.chain = &chain;
    assert_int_equal(judge_after_rival(watch, 301), LOSS_UNKNOWN);
}

// The daemon accepts a new find, and then changes to another branch with this tip.
static enum block_loss judge_after_leap(struct watch *watch, int at_s, int64_t tip)
{
    reopen(watch->test);
    watch->facts.id.bytes[1]++;
    find(watch, 0, BLOCK_ACCEPTED);
    assert_int_equal(by_daemon(watch, 0, 10, BLOCK), LOSS_NONE);
    return by_daemon(watch, at_s, tip, RIVAL);
}

LOSS_TEST(auxiliary_daemon_was_cut_off_if_it_gains_three_heights_after_a_pause)
{
    assert_int_equal(judge_after_leap(*state, 30, 13), LOSS_UNKNOWN);
    assert_int_equal(judge_after_leap(*state, 29, 13), LOSS_RACE);
    assert_int_equal(judge_after_leap(*state, 30, 12), LOSS_RACE);
}

// The scan reads the rival later, here after a restart.
LOSS_TEST(find_of_a_daemon_that_was_cut_off_is_a_fault_only_by_the_date_of_its_rival)
{
    static const struct {
        int rival_s;
        enum block_loss loss;
    } cases[] = {
        {-121, LOSS_STALE}, {-120, LOSS_UNKNOWN}, {120, LOSS_UNKNOWN}, {121, LOSS_UNDELIVERED}};
    struct watch *watch = *state;
    for (size_t i = 0; i < 4; i++) {
        judge_after_leap(watch, 30, 13);
        reopen(watch->test);
        block_of(watch)->loss.rival_time = time_at(watch, cases[i].rival_s);
        assert_int_equal(by_daemon(watch, 40, 14, RIVAL), cases[i].loss);
    }
}

LOSS_TEST(leap_is_no_evidence_on_a_coin_with_headers)
{
    assert_int_equal(judge_after_leap(of_own_coin(*state), 30, 13), LOSS_RACE);
}

LOSS_TEST(later_leap_makes_no_fault_of_a_race)
{
    assert_int_equal(judge_after_leap(*state, 1, 11), LOSS_RACE);
    assert_int_equal(by_daemon(*state, 100, 20, RIVAL), LOSS_RACE);
}

LOSS_TEST(leap_is_no_evidence_against_a_find_that_was_never_in_the_chain)
{
    struct watch *watch = *state;
    find(watch, 0, BLOCK_INCONCLUSIVE);
    by_daemon(watch, 0, 9, RIVAL);
    assert_int_equal(by_daemon(watch, 30, 12, RIVAL), LOSS_RACE);
}

LOSS_TEST(first_tip_after_a_restart_is_no_leap)
{
    struct watch *watch = *state;
    find(watch, 0, BLOCK_ACCEPTED);
    by_daemon(watch, 0, 10, BLOCK);
    reopen(watch->test);
    assert_int_equal(by_daemon(watch, 100, 13, RIVAL), LOSS_RACE);
}

LOSS_TEST(leap_of_a_lender_makes_no_fault_of_a_race)
{
    struct watch *watch = *state;
    by_lender(watch, 0, 7, RIVAL);
    find(watch, 40, BLOCK_ACCEPTED);
    by_lender(watch, 40, 10, BLOCK);
    assert_int_equal(by_lender(watch, 50, 10, RIVAL), LOSS_RACE);
}

// The lender builds on a new find, and then reports the tip at height 13.
static enum block_loss judge_after_lent_leap(struct watch *watch, int at_s)
{
    reopen(watch->test);
    watch->facts.id.bytes[1]++;
    find(watch, 0, BLOCK_ACCEPTED);
    assert_int_equal(by_lender(watch, 0, 10, BLOCK), LOSS_NONE);
    return by_lender(watch, at_s, 13, RIVAL);
}

LOSS_TEST(find_is_doubted_if_the_lender_leaps_from_it_after_a_pause)
{
    assert_int_equal(judge_after_lent_leap(*state, 29), LOSS_NONE);
    assert_int_equal(judge_after_lent_leap(*state, 30), LOSS_UNDELIVERED);
}

LOSS_TEST(leap_from_a_later_tip_casts_no_doubt_on_a_find)
{
    struct watch *watch = *state;
    find(watch, 0, BLOCK_ACCEPTED);
    by_lender(watch, 0, 10, BLOCK);
    reopen(watch->test);
    by_lender(watch, 100, 11, BLOCK);
    assert_int_equal(by_lender(watch, 300, 14, BLOCK), LOSS_NONE);
}

LOSS_TEST(leap_of_a_lender_casts_no_doubt_on_a_find_that_the_own_daemon_had)
{
    struct watch *watch = *state;
    find(watch, 0, BLOCK_ACCEPTED);
    by_daemon(watch, 0, 10, BLOCK);
    by_lender(watch, 10, 10, BLOCK);
    assert_int_equal(by_lender(watch, 100, 13, BLOCK), LOSS_NONE);
}

// Such a chain grows only while a developer mines on it.
LOSS_TEST(lent_tip_of_a_toy_chain_may_last)
{
    struct watch *watch = *state;
    find(watch, 0, BLOCK_ACCEPTED);
    by_lender(watch, 0, 10, BLOCK);
    assert_int_equal(by_lender(watch, 3600, 10, BLOCK), LOSS_NONE);
}

LOSS_TEST(find_whose_height_the_lender_skips_is_doubted_after_two_minutes)
{
    static const struct {
        struct block_find find;
        int found_s;
        enum block_loss loss;
    } cases[] = {
        {{.has_fate = true, .fate = BLOCK_ACCEPTED}, 0, LOSS_UNDELIVERED},
        {{.has_fate = true, .fate = BLOCK_ACCEPTED}, -3599, LOSS_UNDELIVERED},
        {{.has_fate = true, .fate = BLOCK_ACCEPTED}, -3600, LOSS_NONE},
        {{.has_fate = true, .fate = BLOCK_ACCEPTED, .is_kept = true}, 0, LOSS_NONE},
        {{.has_fate = true, .fate = BLOCK_ACCEPTED, .is_carried = true}, 0, LOSS_NONE},
        {{.has_fate = false}, 0, LOSS_NONE},
    };
    struct watch *watch = *state;
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        reopen(watch->test);
        watch->facts.id.bytes[1]++;
        watch->facts.find = cases[i].find;
        find_without_fate(watch, cases[i].found_s);
        by_lender(watch, 0, 9, RIVAL);
        assert_int_equal(by_lender(watch, 119, 11, RIVAL), LOSS_NONE);
        assert_int_equal(by_lender(watch, 120, 11, RIVAL), cases[i].loss);
    }
}

LOSS_TEST(race_that_a_lender_has_shown_is_not_doubted_after_a_restart)
{
    struct watch *watch = *state;
    find(watch, 0, BLOCK_ACCEPTED);
    by_lender(watch, 0, 9, RIVAL);
    assert_int_equal(by_lender(watch, 1, 10, RIVAL), LOSS_RACE);
    reopen(watch->test);
    by_lender(watch, 100, 12, RIVAL);
    assert_int_equal(by_lender(watch, 300, 13, RIVAL), LOSS_RACE);
}

LOSS_TEST(find_that_reached_the_chain_has_no_failed_delivery)
{
    struct watch *watch = *state;
    find(watch, 0, BLOCK_UNREACHABLE);
    by_lender(watch, 0, 10, BLOCK);
    reopen(watch->test);
    without_template(watch, 100);
    assert_int_equal(without_template(watch, 200), LOSS_NONE);
}

LOSS_TEST(find_in_the_chain_of_the_daemon_needs_no_record)
{
    struct watch *watch = *state;
    find_without_fate(watch, 0);
    assert_int_equal(by_daemon(watch, 0, 10, BLOCK), LOSS_NONE);
    assert_false(has_record(watch));
}

LOSS_TEST(accepted_find_on_a_coin_with_headers_is_neither_doubted_nor_recorded)
{
    struct watch *watch = of_own_coin(*state);
    find(watch, 0, BLOCK_ACCEPTED);
    extend_headers(watch, 10, BLOCK);
    without_template(watch, 0);
    assert_int_equal(without_template(watch, 120), LOSS_NONE);
    extend_headers(watch, 11, BLOCK);
    assert_int_equal(without_template(watch, 130), LOSS_NONE);
    assert_false(has_record(watch));
}

LOSS_TEST(own_header_of_a_find_is_not_its_rival)
{
    struct watch *watch = of_own_coin(*state);
    without_template(watch, 0);
    find(watch, 0, BLOCK_UNREACHABLE);
    extend_headers(watch, 10, BLOCK);
    assert_int_equal(without_template(watch, 0), LOSS_NONE);
    assert_int_equal(without_template(watch, 30), LOSS_UNDELIVERED);
}

LOSS_TEST(headers_overrule_a_stopped_daemon_only_with_a_lead_of_two)
{
    struct watch *watch = of_own_coin(*state);
    find(watch, 0, BLOCK_ACCEPTED);
    by_daemon(watch, 0, 10, BLOCK);
    reopen(watch->test);
    extend_headers(watch, 11, RIVAL);
    assert_int_equal(without_template(watch, 100), LOSS_NONE);
    extend_headers(watch, 12, RIVAL);
    assert_int_equal(without_template(watch, 200), LOSS_RACE);
}

LOSS_TEST(verdict_of_the_headers_ends_only_with_a_new_answer_of_the_daemon)
{
    struct watch *watch = of_own_coin(*state);
    find(watch, 0, BLOCK_ACCEPTED);
    by_daemon(watch, 0, 10, BLOCK);
    extend_headers(watch, 12, RIVAL);
    assert_int_equal(without_template(watch, 100), LOSS_RACE);
    assert_int_equal(before_answer(watch, 200, 13, BLOCK), LOSS_RACE);
    assert_int_equal(by_daemon(watch, 200, 13, BLOCK), LOSS_NONE);
}

// Headers prove work, but not that a block is valid.
LOSS_TEST(headers_do_not_save_a_find_that_the_daemon_has_replaced)
{
    struct watch *watch = of_own_coin(*state);
    find(watch, 0, BLOCK_INCONCLUSIVE);
    extend_headers(watch, 11, BLOCK);
    assert_int_equal(by_daemon(watch, 0, 11, RIVAL), LOSS_RACE);
    extend_headers(watch, 13, BLOCK);
    assert_int_equal(without_template(watch, 100), LOSS_RACE);
}

LOSS_TEST(headers_take_no_mature_block_from_a_daemon_that_is_behind)
{
    struct watch *watch = of_own_coin(*state);
    const struct ledger_block *block = find(watch, 0, BLOCK_ACCEPTED);
    by_daemon(watch, 0, 1000, BLOCK);
    assert_int_equal(block->state, BLOCK_MATURE);
    extend_headers(watch, 12, RIVAL);
    assert_int_equal(judge(watch, 100, (struct ledger_sight){.is_daemon_behind = true}), LOSS_NONE);
}

LOSS_TEST(headers_judge_an_orphan_without_a_verdict_only_if_it_was_found_here)
{
    struct watch *watch = of_own_coin(*state);
    add_from_peer(watch, 0);
    answer(watch, 10, RIVAL);
    extend_headers(watch, 11, RIVAL);
    assert_int_equal(without_template(watch, 0), LOSS_NONE);
    find(watch, 0, BLOCK_ACCEPTED);
    assert_int_equal(without_template(watch, 0), LOSS_UNKNOWN);
}

// A record shows that the block is overdue, which makes it a fault once a rival follows.
LOSS_TEST(block_of_a_peer_is_overdue_30_seconds_after_it_arrives)
{
    struct watch *watch = *state;
    by_daemon(watch, 0, 9, RIVAL);
    add_from_peer(watch, 100);
    by_daemon(watch, 100, 9, RIVAL);
    by_daemon(watch, 129, 9, RIVAL);
    assert_false(has_record(watch));
    by_daemon(watch, 130, 9, RIVAL);
    assert_true(has_record(watch));
    assert_int_equal(by_daemon(watch, 200, 10, RIVAL), LOSS_UNDELIVERED);
}

LOSS_TEST(block_of_a_peer_is_overdue_30_seconds_after_the_daemon_has_its_parent)
{
    struct watch *watch = *state;
    add_from_peer(watch, 0);
    by_daemon(watch, 0, 8, RIVAL);
    by_daemon(watch, 99, 8, RIVAL);
    by_daemon(watch, 100, 9, RIVAL);
    by_daemon(watch, 129, 9, RIVAL);
    assert_false(has_record(watch));
    by_daemon(watch, 130, 9, RIVAL);
    assert_true(has_record(watch));
}

LOSS_TEST(block_of_a_peer_is_not_overdue_if_the_headers_have_its_rival)
{
    struct watch *watch = of_own_coin(*state);
    add_from_peer(watch, 0);
    extend_headers(watch, 10, RIVAL);
    by_daemon(watch, 0, 9, RIVAL);
    by_daemon(watch, 60, 9, RIVAL);
    assert_int_equal(by_daemon(watch, 100, 10, RIVAL), LOSS_UNKNOWN);
}

// The daemon follows a weak fork. Each of its blocks makes it look healthy for a while.
LOSS_TEST(block_of_a_peer_is_not_overdue_at_an_auxiliary_daemon_that_was_cut_off)
{
    struct watch *watch = *state;
    add_from_peer(watch, 0);
    by_daemon(watch, 0, 8, RIVAL);
    ledger_review_disputes(watch->test->ledger, COIN_AUX, true);
    by_daemon(watch, 100, 8, RIVAL);
    ledger_review_disputes(watch->test->ledger, COIN_AUX, false);
    by_daemon(watch, 200, 9, RIVAL);
    by_daemon(watch, 300, 9, RIVAL);
    assert_int_equal(by_daemon(watch, 400, 10, RIVAL), LOSS_UNKNOWN);
}

LOSS_TEST(block_of_a_peer_is_no_longer_overdue_once_the_auxiliary_tip_has_lasted_eight_minutes)
{
    struct watch *watch = *state;
    watch->test->pool.chain = chain_params_by_name("litecoin");
    add_from_peer(watch, 0);
    by_daemon(watch, 0, 9, RIVAL);
    by_daemon(watch, 479, 9, RIVAL);
    assert_true(has_record(watch));
    by_daemon(watch, 480, 9, RIVAL);
    assert_false(has_record(watch));
    assert_int_equal(by_daemon(watch, 900, 10, RIVAL), LOSS_UNKNOWN);
}

LOSS_TEST(auxiliary_daemon_that_is_cut_off_later_ends_no_verdict)
{
    struct watch *watch = *state;
    add_from_peer(watch, 0);
    by_daemon(watch, 0, 9, RIVAL);
    by_daemon(watch, 30, 9, RIVAL);
    by_daemon(watch, 100, 10, RIVAL);
    ledger_review_disputes(watch->test->ledger, COIN_AUX, true);
    assert_int_equal(by_daemon(watch, 200, 10, RIVAL), LOSS_UNDELIVERED);
    assert_int_equal(without_template(watch, 300), LOSS_UNDELIVERED);
}

LOSS_TEST(block_that_a_lender_had_is_not_overdue_at_a_daemon_that_catches_up)
{
    struct watch *watch = *state;
    add_from_peer(watch, 0);
    by_lender(watch, 0, 10, BLOCK);
    by_daemon(watch, 10, 9, RIVAL);
    add_from_peer(watch, 0); // another share with this block renews the verdicts
    assert_int_equal(by_daemon(watch, 100, 9, RIVAL), LOSS_NONE);
    assert_false(has_record(watch));
}

LOSS_TEST(only_the_own_daemon_shows_the_race_of_a_block_of_a_peer)
{
    struct watch *watch = *state;
    add_from_peer(watch, 0);
    by_lender(watch, 0, 9, RIVAL);
    assert_int_equal(by_lender(watch, 1, 10, RIVAL), LOSS_UNKNOWN);
    by_daemon(watch, 2, 9, RIVAL);
    assert_int_equal(by_daemon(watch, 3, 10, RIVAL), LOSS_RACE);
}

LOSS_TEST(auxiliary_block_without_known_work_is_a_false_claim_unless_it_is_stored)
{
    struct watch *watch = *state;
    watch->facts.pow = (struct hash256){};
    struct ledger_block *block = add_from_peer(watch, 0);
    assert_int_equal(by_daemon(watch, 0, 10, RIVAL), LOSS_FALSE_CLAIM);
    ledger_store_block(watch->test->ledger, block);
    assert_int_equal(by_daemon(watch, 1, 11, RIVAL), LOSS_UNKNOWN);
}

LOSS_TEST(block_of_a_peer_is_rejected_once_other_daemons_had_time_to_accept_it)
{
    struct watch *watch = *state;
    add_from_peer(watch, 0);
    report(watch, BLOCK_REJECTED);
    assert_int_equal(by_daemon(watch, 0, 9, RIVAL), LOSS_NONE);
    assert_int_equal(by_daemon(watch, 30, 9, RIVAL), LOSS_REJECTED);
}

LOSS_TEST(failed_submission_does_not_show_that_a_block_of_a_peer_is_valid)
{
    struct watch *watch = *state;
    add_from_peer(watch, 0);
    report(watch, BLOCK_UNREACHABLE);
    report(watch, BLOCK_STALE);
    assert_int_equal(by_daemon(watch, 0, 10, RIVAL), LOSS_UNKNOWN);
}

LOSS_TEST(block_with_false_bits_is_undelivered_before_it_has_a_rival)
{
    struct watch *watch = *state;
    watch->facts.loss.signs = SIGN_FALSE_BITS;
    add_from_peer(watch, 0);
    assert_int_equal(by_daemon(watch, 0, 9, RIVAL), LOSS_UNDELIVERED);
}

LOSS_TEST(lowest_difficulty_proves_work_except_on_testnet4)
{
    struct watch *watch = *state;
    static struct chain_params chain;
    chain = *watch->test->pool.chain;
    chain.bits_limit = BITS;
    watch->test->pool.chain = &chain;
    add_from_peer(watch, 0);
    assert_int_equal(by_daemon(watch, 0, 10, RIVAL), LOSS_UNKNOWN);
    chain.has_easy_blocks = true;
    reopen(watch->test);
    watch->facts.id.bytes[1]++;
    add_from_peer(watch, 0);
    assert_int_equal(by_daemon(watch, 0, 10, RIVAL), LOSS_FALSE_CLAIM);
}
