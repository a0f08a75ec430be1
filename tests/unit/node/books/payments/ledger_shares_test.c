// The blocks that the ledger finds in the shares of a merged pool.
#include <stdlib.h>
#include <string.h>
#include "node/books/payments/ledger_state.h"
#include "tests/support/unit.h"
#include "tests/unit/node/books/payments/late_read.h"
#include "tests/unit/node/mining/chain_port/fixture.h"

#define EASY_BITS 0x207fffffu // every link meets them
#define HARD_BITS 0x1a010000u // no link does

// Faults that a small share-chain never has. The linker leads the ledger's calls to these
// functions.
struct faults {
    unsigned calls_until_late; // of outputs and of the best headers; 0: none is late
    bool lacks_headers, lacks_shares, lacks_links;
    bool are_headers_late;
    bool is_share_late; // only at the next read
    struct hash256 pruned_link;
};

static struct faults *faults(void)
{
    static struct faults faults;
    return &faults;
}

static bool is_late(void)
{
    return faults()->calls_until_late > 0 && --faults()->calls_until_late == 0;
}

// NOLINTBEGIN(bugprone-reserved-identifier, readability-identifier-naming): the linker's names
typeof(sharechain_share_outputs) __real_sharechain_share_outputs, __wrap_sharechain_share_outputs;
typeof(header_chain_is_on_branch) __real_header_chain_is_on_branch,
    __wrap_header_chain_is_on_branch;
typeof(header_chain_find) __real_header_chain_find, __wrap_header_chain_find;
typeof(sharechain_share) __real_sharechain_share, __wrap_sharechain_share;
typeof(sharechain_link) __real_sharechain_link, __wrap_sharechain_link;
typeof(sharechain_share_stored) __real_sharechain_share_stored, __wrap_sharechain_share_stored;

enum found __wrap_sharechain_share_outputs(struct sharechain *chain, const struct hash256 *id,
                                           enum coin coin, struct coinbase_output *outputs,
                                           size_t *outputs_count)
{
    return is_late() ? FOUND_LATER
                     : __real_sharechain_share_outputs(chain, id, coin, outputs, outputs_count);
}

enum found __wrap_header_chain_is_on_branch(const struct header_chain *chain,
                                            const struct header_node *tip, int64_t height,
                                            const struct hash256 *id)
{
    return is_late() || faults()->are_headers_late
               ? FOUND_LATER
               : __real_header_chain_is_on_branch(chain, tip, height, id);
}

const struct header_node *__wrap_header_chain_find(const struct header_chain *chain,
                                                   const struct hash256 *id)
{
    return faults()->lacks_headers ? nullptr : __real_header_chain_find(chain, id);
}

bool __wrap_sharechain_share(const struct sharechain *chain, const struct hash256 *id,
                             struct share_view *view)
{
    return __real_sharechain_share(chain, id, view) && !faults()->lacks_shares;
}

bool __wrap_sharechain_link(const struct sharechain *chain, const struct hash256 *id,
                            struct link_view *view)
{
    return __real_sharechain_link(chain, id, view) && !faults()->lacks_links &&
           !hash_equal(id, &faults()->pruned_link);
}

enum found __wrap_sharechain_share_stored(const struct sharechain *chain, const struct hash256 *id,
                                          struct share *share, struct hash256 *pow)
{
    if (!faults()->is_share_late)
        return __real_sharechain_share_stored(chain, id, share, pow);
    faults()->is_share_late = false;
    memset(share, 0, sizeof(*share));
    memset(pow, 0, sizeof(*pow)); // would meet any target
    return FOUND_LATER;
}
// NOLINTEND(bugprone-reserved-identifier, readability-identifier-naming)

struct test {
    struct pool pool;
    struct port_node node;
    struct ledger *ledger;
    uint32_t link_s;   // time of the newest link
    uint32_t aux_bits; // that the next links claim
};

static void reopen(struct test *test)
{
    ledger_free(test->ledger);
    test->ledger = ledger_new(&test->node.env, test->node.chain, test->node.store, test->link_s);
}

static int set_up(void **state)
{
    struct test *test = *state = calloc(1, sizeof(*test));
    port_pool_aux(&test->pool);
    port_node_open(&test->node, &test->pool, 1);
    test->link_s = test->pool.genesis_time + 100;
    test->aux_bits = EASY_BITS;
    reopen(test);
    return 0;
}

static int tear_down(void **state)
{
    struct test *test = *state;
    ledger_free(test->ledger);
    port_node_close(&test->node);
    free(test);
    return 0;
}

struct mined {
    struct hash256 id;
    struct hash256 txid; // the merkle root of a block without other transactions
    uint8_t header[HEADER_SIZE];
};

// Mines a link that is a block of both coins. is_in_chain: its header becomes the best one.
// aux_height 0: its node had no auxiliary daemon.
static struct mined mine_block(struct test *test, uint32_t aux_height, bool is_in_chain)
{
    struct sharechain *chain = test->node.chain;
    const struct aux_work work = {.time = test->link_s += 30,
                                  .bits = test->aux_bits,
                                  .height = aux_height,
                                  .value = test->pool.aux_chain->nominal_value};
    const struct maker_spec spec = {.prev = header_chain_best(sharechain_headers(chain))->id,
                                    .now = {test->link_s * INT64_C(1000)},
                                    .script = maker_script(1),
                                    .aux_script = maker_aux_script(1),
                                    .aux_work = aux_height == 0 ? nullptr : &work,
                                    .want = MAKER_LINK};
    struct made_share made;
    assert_true(maker_share(chain, &spec, &made));
    assert_int_equal(maker_add(chain, &made, SHARECHAIN_OWN), VERDICT_VALID);
    const uint8_t *bytes = made.bytes + share_header_at(&test->pool);
    struct header header = header_decode(bytes);
    if (is_in_chain)
        assert_int_equal(sharechain_add_header(chain, bytes), VERDICT_VALID);
    struct mined mined = {.id = made.id, .txid = header.merkle_root};
    memcpy(mined.header, bytes, HEADER_SIZE);
    made_share_clear(&made);
    return mined;
}

static void follow(const struct test *test)
{
    while (ledger_follow(test->ledger)) {
    }
}

static struct ledger_block *find(const struct test *test, const struct mined *mined)
{
    return ledger_find(test->ledger, COIN_OWN, &mined->id);
}

static size_t count_blocks(const struct test *test, enum coin coin)
{
    return ledger_blocks(test->ledger, coin).count;
}

UNIT_TEST(late_read_only_delays_a_block_and_its_txid, set_up, tear_down)
{
    struct test *test = *state;
    const struct mined blocks[] = {mine_block(test, 5, false), mine_block(test, 0, false)};
    struct hanging_store hanging = {.late_count = 1};
    for (unsigned before = 0; hanging.late_count > 0; before++) {
        port_node_restart(&test->node); // so that the shares are only in the store
        reopen(test);
        late_read_after(&hanging, test->node.store, before);
        follow(test);
        hanging_store_respond(&hanging, test->node.store);
        follow(test);
        assert_true(count_blocks(test, COIN_OWN) == 2 && count_blocks(test, COIN_AUX) == 1);
        assert_int_equal(ledger_blocks(test->ledger, COIN_AUX).items[0]->outputs_count, 1);
        for (size_t i = 0; i < 2; i++)
            assert_true(hash_equal(&find(test, &blocks[i])->txid, &blocks[i].txid));
    }
}

UNIT_TEST(only_a_block_of_the_best_headers_is_stored_and_it_is_read_once, set_up, tear_down)
{
    struct test *test = *state;
    const struct mined beside = mine_block(test, 0, false), best = mine_block(test, 0, true);
    follow(test);
    reopen(test);
    assert_true(find(test, &beside) == nullptr && find(test, &best) != nullptr);
    uint64_t written = store_durable(test->node.store);
    follow(test);
    assert_true(find(test, &beside) != nullptr && hash_is_zero(&find(test, &best)->txid));
    assert_int_equal(store_durable(test->node.store), written);
}

UNIT_TEST(without_a_daemon_the_headers_decide_a_race_but_pay_nothing, set_up, tear_down)
{
    struct test *test = *state;
    const struct mined loser = mine_block(test, 0, false), winner = mine_block(test, 0, false);
    uint32_t time;
    follow(test);
    assert_int_equal(ledger_header_evidence(test->ledger, find(test, &winner)), HEADERS_UNKNOWN);
    assert_int_equal(sharechain_add_header(test->node.chain, winner.header), VERDICT_VALID);
    faults()->calls_until_late = 1;
    follow(test);
    follow(test);
    assert_int_equal(ledger_header_evidence(test->ledger, find(test, &winner)), HEADERS_HAVE_IT);
    assert_int_equal(ledger_header_evidence(test->ledger, find(test, &loser)), HEADERS_HAVE_OTHER);
    ledger_set_tip(test->ledger, COIN_OWN, &(struct chain_query_tip){.height = 0});
    assert_int_equal(ledger_header_evidence(test->ledger, find(test, &loser)), HEADERS_UNKNOWN);
    ledger_set_tip(test->ledger, COIN_OWN, nullptr);
    find(test, &loser)->state = BLOCK_IN_CHAIN;
    assert_int_equal(ledger_header_evidence(test->ledger, find(test, &loser)), HEADERS_UNKNOWN);
    reopen(test);
    assert_null(find(test, &loser));
    assert_int_equal(find(test, &winner)->state, BLOCK_PENDING);
    assert_int_equal(payments_find(test->node.store, find(test, &winner), &time), FOUND_NO);
}

UNIT_TEST(find_gets_the_facts_of_its_share, set_up, tear_down)
{
    struct test *test = *state;
    const struct mined mined = mine_block(test, 0, false);
    const struct ledger_block *block = ledger_add_found(
        test->ledger, &(struct ledger_block){.id = mined.id,
                                             .share = mined.id,
                                             .height = test->pool.anchor_height + 1});
    follow(test);
    assert_int_equal(block->link_height, 1);
}

UNIT_TEST(each_call_adds_one_block_and_waits_for_the_daemon_to_check_it, set_up, tear_down)
{
    struct test *test = *state;
    for (int i = 0; i < 3; i++)
        mine_block(test, 0, false);
    assert_true(ledger_follow(test->ledger));
    assert_int_equal(count_blocks(test, COIN_OWN), 1);
    ledger_set_tip(test->ledger, COIN_OWN, &(struct chain_query_tip){.height = 0});
    follow(test);
    assert_int_equal(count_blocks(test, COIN_OWN), 1);
    assert_int_equal(ledger_questions(test->ledger, COIN_OWN, &(struct chain_query_question){}, 1),
                     0);
    follow(test);
    assert_int_equal(count_blocks(test, COIN_OWN), 2);
}

// The work that the pool has done for a new block in the chain, in links.
static int64_t links_for_next_block(struct test *test, struct mined *mined)
{
    struct link_view tip = sharechain_tip(test->node.chain);
    *mined = mine_block(test, 0, true);
    follow(test);
    double work = find(test, mined)->work_done;
    return work < 0 ? -1 : (int64_t)(work * tip.height / u256_to_double(&tip.credits_to) + 0.5);
}

UNIT_TEST(work_for_a_block_counts_from_the_last_one_that_was_in_the_chain, set_up, tear_down)
{
    struct test *test = *state;
    struct mined last;
    mine_block(test, 0, false);
    mine_block(test, 0, false);
    assert_int_equal(links_for_next_block(test, &last), 2);
    ledger_add(test->ledger,
               &(struct ledger_block){.id = {{2}}, .height = find(test, &last)->height});
    assert_int_equal(links_for_next_block(test, &last), 1);
    find(test, &last)->state = BLOCK_ORPHANED;
    assert_int_equal(links_for_next_block(test, &last), 2);
    // The scan has added a block whose share is unknown. It may be of another pool.
    const struct ledger_block scanned = {.id = {{1}}, .height = find(test, &last)->height};
    ledger_store_block(test->ledger, ledger_add(test->ledger, &scanned));
    assert_int_equal(links_for_next_block(test, &last), 1);
    assert_true(ledger_block_work(0x04923456) == 0); // a negative target
}

UNIT_TEST(node_that_has_joined_later_leaves_its_oldest_blocks_to_the_scan, set_up, tear_down)
{
    struct test *test = *state;
    struct port_node joined;
    port_pool_shorten(&test->pool); // the chain is still empty
    int64_t clock_s = test->link_s;
    port_node_grow(&test->node,
                   &(struct port_growth){12, .seconds = 1, .block_links = 6, .scripts = 2},
                   &clock_s);
    port_node_fill(&test->node, PORT_KEPT_LINKS - 200, &clock_s);
    for (uint32_t i = 1; i <= 30; i++) {
        port_node_grow(&test->node, &(struct port_growth){9, .seconds = 30, .scripts = 2},
                       &clock_s);
        test->link_s = (uint32_t)clock_s;
        mine_block(test, i, true);
        clock_s = test->link_s;
    }
    assert_true(sharechain_prune(test->node.chain, SIZE_MAX) > 0);
    port_node_open(&joined, &test->pool, 2);
    port_node_give_headers(&joined, &test->node);
    assert_true(port_sync_run(&(struct port_sync){&test->node, &joined, .clock_s = clock_s}));
    struct ledger *ledger = ledger_new(&joined.env, joined.chain, joined.store, clock_s);
    while (ledger_follow(ledger)) {
    }
    struct ledger_list own = ledger_blocks(ledger, COIN_OWN), aux = ledger_blocks(ledger, COIN_AUX);
    assert_true(own.items[0]->outputs == nullptr && hash_is_zero(&own.items[0]->txid));
    assert_true(own.items[0]->work_done < 0 && own.items[own.count - 1]->outputs != nullptr);
    assert_true(aux.count > 0 && aux.items[0]->outputs != nullptr);
    ledger_free(ledger);
    port_node_close(&joined);
}

UNIT_TEST(late_outputs_and_headers_only_delay_a_block, set_up, tear_down)
{
    struct test *test = *state;
    for (unsigned late = 1; late <= 4; late++) {
        const struct mined mined = mine_block(test, late, true);
        faults()->calls_until_late = late;
        follow(test);
        assert_int_equal(faults()->calls_until_late, 0);
        follow(test);
        assert_true(hash_equal(&find(test, &mined)->txid, &mined.txid));
        assert_true(find(test, &mined)->upkeep.is_stored && count_blocks(test, COIN_AUX) == late);
    }
}

UNIT_TEST(share_without_its_previous_header_is_skipped, set_up, tear_down)
{
    struct test *test = *state;
    mine_block(test, 0, false);
    faults()->lacks_headers = true;
    follow(test);
    faults()->lacks_headers = false;
    assert_int_equal(count_blocks(test, COIN_OWN), 0);
}

UNIT_TEST(work_is_unknown_if_a_share_or_its_anchor_is_gone, set_up, tear_down)
{
    struct test *test = *state;
    const struct mined mined = mine_block(test, 0, false);
    for (int i = 0; i < 2; i++) {
        reopen(test);
        *faults() = (struct faults){.lacks_shares = i == 0, .lacks_links = i == 1};
        follow(test);
        *faults() = (struct faults){};
        assert_true(find(test, &mined)->work_done < 0);
        assert_int_equal(hash_is_zero(&find(test, &mined)->txid), i == 0);
    }
    struct mined next = mine_block(test, 0, true);
    follow(test);
    faults()->pruned_link = mined.id; // the anchor of the last block in the chain
    assert_int_equal(links_for_next_block(test, &next), -1);
    *faults() = (struct faults){};
}

// A miner can build a block on an older link than that of the block before it.
UNIT_TEST(work_is_unknown_if_the_last_block_has_a_later_anchor, set_up, tear_down)
{
    struct test *test = *state;
    const struct mined mined = mine_block(test, 0, false), later = mine_block(test, 0, false);
    const struct ledger_block last = {.id = later.id,
                                      .height = test->pool.anchor_height,
                                      .payout_script = maker_script(1),
                                      .link_height = 1};
    ledger_store_block(test->ledger, ledger_add(test->ledger, &last));
    follow(test);
    assert_true(find(test, &mined)->work_done < 0);
}

// The daemon has this block as its tip, and names it in each answer.
static void answer_with(const struct test *test, struct hash256 id, int64_t height)
{
    struct chain_query_question question;
    ledger_set_tip(test->ledger, COIN_OWN, &(struct chain_query_tip){.id = id, .height = height});
    while (ledger_questions(test->ledger, COIN_OWN, &question, 1) == 1)
        ledger_receive(test->ledger, COIN_OWN,
                       &(struct ledger_answer){.question = &question, .id = &id});
}

static void add_headers(struct test *test, unsigned count)
{
    struct sharechain *chain = test->node.chain;
    uint8_t header[HEADER_SIZE];
    for (unsigned i = 0; i < count; i++) {
        maker_header(chain, header_chain_best(sharechain_headers(chain)), test->link_s, 1, header);
        assert_int_equal(sharechain_add_header(chain, header), VERDICT_VALID);
    }
}

UNIT_TEST(block_that_the_daemon_lacks_is_stored_after_a_late_read, set_up, tear_down)
{
    struct test *test = *state;
    answer_with(test, (struct hash256){{1}}, test->pool.anchor_height);
    const struct mined mined = mine_block(test, 0, true);
    faults()->calls_until_late = 2;
    follow(test);
    follow(test);
    reopen(test);
    assert_non_null(find(test, &mined));
}

UNIT_TEST(block_that_the_daemon_lacks_is_stored_if_its_header_follows_its_share, set_up, tear_down)
{
    struct test *test = *state;
    answer_with(test, (struct hash256){{1}}, test->pool.anchor_height);
    const struct mined mined = mine_block(test, 0, false);
    follow(test);
    assert_int_equal(sharechain_add_header(test->node.chain, mined.header), VERDICT_VALID);
    follow(test);
    reopen(test);
    assert_non_null(find(test, &mined));
}

UNIT_TEST(header_on_a_block_ends_its_dispute_although_the_daemon_is_cut_off, set_up, tear_down)
{
    struct test *test = *state;
    const struct mined mined = mine_block(test, 0, true);
    uint32_t time;
    follow(test);
    answer_with(test, mined.id, find(test, &mined)->height);
    ledger_review_disputes(test->ledger, COIN_OWN, true);
    assert_int_equal(payments_find(test->node.store, find(test, &mined), &time), FOUND_NO);
    add_headers(test, 1);
    ledger_review_disputes(test->ledger, COIN_OWN, true);
    assert_int_equal(payments_find(test->node.store, find(test, &mined), &time), FOUND_YES);
}

// The result must not depend on whether an old header happens to be in memory.
UNIT_TEST(old_headers_decide_a_pending_block_but_dispute_none, set_up, tear_down)
{
    struct test *test = *state;
    const struct mined mined = mine_block(test, 0, false);
    follow(test);
    const struct ledger_block *block = find(test, &mined);
    add_headers(test, HEADER_CHAIN_RECENT + 2);
    follow(test);
    assert_int_equal(ledger_header_evidence(test->ledger, block), HEADERS_HAVE_OTHER);
    answer_with(test, mined.id, block->height);
    assert_true(block_is_paying(block) && !block_is_disputed(block));
}

UNIT_TEST(fast_blocks_affect_neither_earlier_work_nor_the_auxiliary_coin, set_up, tear_down)
{
    struct test *test = *state;
    static struct chain_params fast;
    mine_block(test, 0, false);
    mine_block(test, 0, false);
    struct link_view link = sharechain_tip(test->node.chain);
    fast = *test->pool.chain;
    fast.fast_time = test->link_s;
    test->pool.chain = &fast;
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++)
        ledger_set_tip(test->ledger, coin, &(struct chain_query_tip){.median_time = test->link_s});
    assert_true(ledger_fast_work(test->ledger, &link) == 0);
    link.tip_height += 10;
    assert_true(ledger_fast_work(test->ledger, &link) > 0);
    link.credits_to = (struct u256){}; // as on a branch with less work
    assert_true(ledger_fast_work(test->ledger, &link) == 0);
    assert_int_equal(ledger_maturity(test->ledger, COIN_AUX, link.tip_height),
                     test->pool.aux_chain->params.maturity);
}

UNIT_TEST(false_auxiliary_bits_count_only_if_they_hide_a_block, set_up, tear_down)
{
    struct test *test = *state;
    static const struct {
        uint32_t claimed, required;
        bool is_on_tip, is_fetched, lacks_address, is_hidden;
    } rows[] = {
        {HARD_BITS, EASY_BITS, .is_hidden = true},
        {HARD_BITS, EASY_BITS, .is_fetched = true},
        {HARD_BITS, EASY_BITS, .lacks_address = true},
        {HARD_BITS, EASY_BITS, .is_on_tip = true, .is_fetched = true, .is_hidden = true},
        {HARD_BITS, HARD_BITS + 1, .is_on_tip = true},
        {EASY_BITS - 1, EASY_BITS, .is_on_tip = true},
    };
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        const struct block_template next = {
            .prev = {{!rows[i].is_on_tip}}, .height = 5, .bits = rows[i].required};
        const struct share share = {.aux_work = {.height = 5, .bits = rows[i].claimed},
                                    .info.aux_script = rows[i].lacks_address
                                                           ? (struct script){.size = 0}
                                                           : maker_aux_script(1)};
        reopen(test);
        ledger_find_losses(test->ledger, COIN_AUX, &(struct ledger_sight){.block_template = &next},
                           (struct now){.mono = {1}});
        test->aux_bits = rows[i].claimed;
        ledger_note_share(test->ledger, &(struct new_share){mine_block(test, 5, false).id, &share,
                                                            .is_fetched = rows[i].is_fetched});
        faults()->is_share_late = true;
        ledger_follow_suspects(test->ledger);
        faults()->is_share_late = false;
        ledger_follow_suspects(test->ledger);
        assert_int_equal(count_blocks(test, COIN_AUX), rows[i].is_hidden);
    }
}

UNIT_TEST(block_of_late_headers_is_stored_even_if_the_daemon_has_another, set_up, tear_down)
{
    struct test *test = *state;
    const struct mined mined = mine_block(test, 0, true);
    faults()->are_headers_late = true;
    follow(test);
    answer_with(test, (struct hash256){{1}}, test->pool.anchor_height + 1);
    faults()->are_headers_late = false;
    follow(test);
    reopen(test);
    assert_non_null(find(test, &mined));
}

UNIT_TEST(block_that_a_daemon_on_a_fork_has_orphaned_is_stored_with_its_header, set_up, tear_down)
{
    struct test *test = *state;
    const struct mined mined = mine_block(test, 0, false);
    follow(test);
    answer_with(test, (struct hash256){{1}}, test->pool.anchor_height + 1);
    assert_int_equal(find(test, &mined)->state, BLOCK_ORPHANED);
    assert_int_equal(sharechain_add_header(test->node.chain, mined.header), VERDICT_VALID);
    follow(test);
    reopen(test);
    assert_non_null(find(test, &mined));
}

UNIT_TEST(recent_block_is_compared_again_after_a_reorganisation, set_up, tear_down)
{
    struct test *test = *state;
    struct sharechain *chain = test->node.chain;
    const struct header_node *parent = header_chain_best(sharechain_headers(chain));
    const struct mined mined = mine_block(test, 0, true);
    follow(test);
    assert_int_equal(ledger_header_evidence(test->ledger, find(test, &mined)), HEADERS_HAVE_IT);
    for (int i = 0; i < 2; i++) {
        uint8_t header[HEADER_SIZE];
        maker_header(chain, parent, test->link_s, 1, header);
        assert_int_equal(sharechain_add_header(chain, header), VERDICT_VALID);
        struct hash256 id = header_id(header);
        parent = header_chain_find(sharechain_headers(chain), &id);
    }
    follow(test);
    assert_int_equal(ledger_header_evidence(test->ledger, find(test, &mined)), HEADERS_HAVE_OTHER);
}

UNIT_TEST(headers_do_not_decide_a_block_below_the_anchor, set_up, tear_down)
{
    const struct test *test = *state;
    const struct ledger_block *block = ledger_add(
        test->ledger,
        &(struct ledger_block){.id = {{1}}, .height = (int64_t)test->pool.anchor_height - 1});
    follow(test);
    assert_int_equal(ledger_header_evidence(test->ledger, block), HEADERS_UNKNOWN);
}

// The node makes these calls all the time, and a ledger can have tens of thousands of blocks.
UNIT_TEST(turn_without_news_reads_no_block, set_up, tear_down)
{
    struct test *test = *state;
    struct block_array *blocks = &test->ledger->books[COIN_OWN].blocks;
    struct chain_query_question question;
    const struct mined mined = mine_block(test, 0, true);
    follow(test);
    answer_with(test, mined.id, find(test, &mined)->height);
    follow(test);
    ledger_review_disputes(test->ledger, COIN_OWN, false);
    struct ledger_block *block = blocks->items[0];
    blocks->items[0] = nullptr; // any pass over the blocks would crash
    assert_false(ledger_follow(test->ledger));
    assert_int_equal(ledger_questions(test->ledger, COIN_OWN, &question, 1), 0);
    ledger_review_disputes(test->ledger, COIN_OWN, false);
    blocks->items[0] = block;
}
