// Borrowers that hand over bad blocks, or flood their lender.
#include <string.h>
#include "node/coin/pow/pow.h"
#include "node/coin/pow/target.h"
#include "node/mining/loans/lender.h"
#include "tests/world/actors/cheat.h"
#include "tests/world/scenes/loans/loans.h"

#define NONCE_OFFSET (HEADER_SIZE - 4)
#define BYTES_MAX    4096

struct loan {
    struct scene scene; // its node lends
    struct shoal *borrower, *peer;
    struct cheat *cheat;
    struct rig *rig; // of the borrower
};

struct handed {
    uint8_t data[BYTES_MAX];
    size_t size;
};

static struct loan begin(struct scene scene)
{
    struct loan loan = {.scene = scene};
    shoal_configure(scene.node, "lend-templates = 1");
    scene_start(&loan.scene);
    loan.peer = scene_add_node(&scene, "peer");
    shoal_seed(loan.peer, scene.node);
    shoal_start(loan.peer);
    scene_await_work(loan.peer);
    loan.borrower = loans_add_borrower(&scene, "borrower", scene.node);
    loan.cheat = cheat_new(loan.borrower);
    loan.rig = loans_start(&scene, loan.borrower, "ben");
    return loan;
}

static struct handed copy_of_found(const struct loan *loan, enum coin coin)
{
    const struct bytes_view found = cheat_found(loan->cheat, coin);
    struct handed handed = {.size = found.size};
    assert_true(found.size < BYTES_MAX);
    memcpy(handed.data, found.data, found.size);
    return handed;
}

// The test fails unless the lender answers with this receipt.
static void hand_over(const struct loan *loan, enum coin coin, const struct handed *handed,
                      enum loan_receipt receipt)
{
    size_t before = cheat_receipts(loan->cheat, receipt);
    cheat_hand_over(loan->cheat, coin, (struct bytes_view){handed->data, handed->size});
    world_advance(loan->scene.world, SECOND);
    assert_int_equal(cheat_receipts(loan->cheat, receipt), before + 1);
}

// Changes the nonce of the header at this offset until it meets the bits, or misses them.
static void grind(const struct loan *loan, uint8_t *header, uint32_t bits, bool is_met)
{
    struct pow_memory *memory = pow_memory_new(loan->scene.pool.chain->pow);
    struct hash256 pow;
    struct header fields = header_decode(header);
    do {
        fields.nonce++;
        header_encode(&fields, header);
        pow_hash(memory, header, &pow);
    } while (target_bits_are_met(&pow, bits) != is_met);
    pow_memory_free(memory);
}

// The header of the parent ends the AuxPoW, and is that of the other coin's block.
static uint8_t *parent_in(struct handed *aux, const struct handed *own)
{
    uint8_t *parent = memmem(aux->data, aux->size, own->data, HEADER_SIZE);
    assert_non_null(parent);
    return parent;
}

static void assert_lender_unharmed(const struct loan *loan)
{
    struct json_value status = shoal_ask(loan->scene.node, "status");
    assert_int_equal(integer_at(status, "found.rejected_blocks"), 0);
    assert_int_equal(integer_at(shoal_ask(loan->scene.node, "blocks"), "total"), 0);
    assert_false(json_text_equals(value_at(status, "self_check.state"), "refused"));
    assert_false(truth_at(status, "stratum.is_paused"));
    loans_assert_harmless(loan->scene.node);
    loans_assert_harmless(loan->peer);
}

WORLD_TEST(only_the_true_block_reaches_the_daemons_and_only_once)
{
    struct loan loan = begin(scene_prepare_merged(world));
    cheat_hold_back(loan.cheat);
    assert_false(loans_find_block(&loan.scene, loan.rig));
    const struct handed found[] = {copy_of_found(&loan, COIN_OWN), copy_of_found(&loan, COIN_AUX)};
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++) {
        struct handed bad = found[coin];
        bad.size--;
        hand_over(&loan, coin, &bad, LOAN_RECEIPT_INVALID);
        bad = found[coin];
        bad.data[bad.size - 1] ^= 1; // the coinbase no longer gives the merkle root
        hand_over(&loan, coin, &bad, LOAN_RECEIPT_NO_TEMPLATE);
        bad = found[coin];
        memcpy(bad.data + NONCE_OFFSET - 4, "\xff\xff\x7f\x20", 4); // easier bits
        hand_over(&loan, coin, &bad, LOAN_RECEIPT_NO_TEMPLATE);
        bad = found[coin];
        grind(&loan, coin == COIN_AUX ? parent_in(&bad, &found[COIN_OWN]) : bad.data,
              COIN_DAEMON_AUX_BITS, false);
        hand_over(&loan, coin, &bad, LOAN_RECEIPT_INVALID);
    }
    struct handed unproven = found[COIN_AUX];
    unproven.data[NONCE_OFFSET] ^= 1; // the parent has the work, but commits to another header
    hand_over(&loan, COIN_AUX, &unproven, LOAN_RECEIPT_INVALID);
    assert_int_equal(shoal_logged(loan.scene.node, LOGGED_COMPLETED), 0);

    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++) {
        hand_over(&loan, coin, &found[coin], LOAN_RECEIPT_SUBMITTED);
        hand_over(&loan, coin, &found[coin], LOAN_RECEIPT_KNOWN);
    }
    assert_int_equal(coin_daemon_height(loan.scene.daemon), HISTORY + 1);
    assert_int_equal(coin_daemon_height(loan.scene.aux_daemon), 1);
    assert_int_equal(shoal_logged(loan.scene.node, "result of a block found by a peer"), 2);
    assert_lender_unharmed(&loan);
}

WORLD_TEST(cheap_blocks_on_one_tip_are_completed_only_a_few_times)
{
    struct loan loan = begin(scene_prepare(world));
    cheat_hold_back(loan.cheat);
    assert_false(loans_find_block(&loan.scene, loan.rig));
    struct handed block = copy_of_found(&loan, COIN_OWN);
    for (size_t i = 0; i < 2 * LENDER_BLOCKS_PER_TIP; i++) {
        grind(&loan, block.data, COIN_DAEMON_SHA256D_BITS, true);
        hand_over(&loan, COIN_OWN, &block,
                  i < LENDER_BLOCKS_PER_TIP ? LOAN_RECEIPT_SUBMITTED : LOAN_RECEIPT_NO_TEMPLATE);
    }
    assert_lender_unharmed(&loan);
}

static void claim_too_much(struct block_template *block_template)
{
    block_template->coinbase_value++;
}

static void commit_to_other_witnesses(struct block_template *block_template)
{
    block_template->has_witness = true;
    block_template->witness_commitment.bytes[0] ^= 1;
}

static void omit_the_commitment(struct block_template *block_template)
{
    block_template->has_witness = false;
}

// The shares are valid, so only the lender can keep such a block from its peers.
WORLD_TEST(bad_coinbase_of_a_borrower_does_not_harm_its_lender)
{
    static cheat_edit *const edits[] = {claim_too_much, commit_to_other_witnesses,
                                        omit_the_commitment};
    for (size_t i = 0; i < sizeof(edits) / sizeof(edits[0]); i++) {
        struct loan loan = begin(scene_prepare(world));
        cheat_borrow_edited(loan.cheat, COIN_OWN, edits[i]);
        coin_daemon_mine(loan.scene.daemon, 3);
        world_advance(world, 5 * SECOND);
        assert_false(loans_find_block(&loan.scene, loan.rig));
        assert_int_equal(shoal_logged(loan.scene.node, "fate=rejected"), 1);
        assert_int_equal(node_height(loan.peer), 1);
        assert_lender_unharmed(&loan);
        world = world_begin_again(world);
    }
}

WORLD_TEST(flood_of_one_borrower_is_bounded_and_delays_no_block_of_another)
{
    struct loan loan = begin(scene_prepare(world));
    struct shoal *honest = loans_add_borrower(&loan.scene, "honest", loan.scene.node);
    struct rig *rig = loans_start(&loan.scene, honest, "cho");
    cheat_hold_back(loan.cheat);
    assert_false(loans_find_block(&loan.scene, loan.rig));
    struct handed bad = copy_of_found(&loan, COIN_OWN);
    size_t log_size = strlen(shoal_log(loan.scene.node));
    for (int i = 0; i < 1000; i++) {
        grind(&loan, bad.data, COIN_DAEMON_SHA256D_BITS, false);
        cheat_hand_over(loan.cheat, COIN_OWN, (struct bytes_view){bad.data, bad.size});
        world_advance(world, 20);
    }
    assert_in_range(cheat_receipts(loan.cheat, LOAN_RECEIPT_INVALID), 1, 8 + 20 + 1);
    assert_in_range(strlen(shoal_log(loan.scene.node)) - log_size, 0, 1000);
    assert_true(loans_find_block(&loan.scene, rig));
    assert_int_equal(shoal_logged(loan.scene.node, LOGGED_COMPLETED), 1);
    loans_assert_harmless(honest);
}
