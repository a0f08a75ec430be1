// The mode for Bitcoin Cash from the activation of its fast blocks on.
#include "testnet/devchain/cash.h"
#include "tests/support/unit.h"
#include "tests/unit/testnet/devchain/rpc_fixture.h"

#define LAST_SLOW 20
#define COINS     UINT64_C(100000000)

static const struct block_entry *tip_of(const struct rpc_fixture *f)
{
    return chain_tip(f->daemon->chain);
}

static void mine_to(struct rpc_fixture *f, int64_t height)
{
    for (; tip_of(f)->height < height; f->now.wall.ms += 1000)
        rpc_result(f, "generate", "[1]");
}

// Blocks are a second apart, so the median time reaches the activation exactly at LAST_SLOW.
static void set_up(struct rpc_fixture *f, int64_t height)
{
    rpc_set_up_cash(f, 0);
    f->now.wall.ms = (CASH_ACTIVATION_TIME - LAST_SLOW + 6) * INT64_C(1000);
    mine_to(f, height);
}

// A child of the tip that is valid under either rules.
static struct block_spec next_spec(const struct rpc_fixture *f)
{
    struct block_spec spec;
    block_spec_init(&spec, &(struct test_chain){.chain = f->daemon->chain}, tip_of(f));
    spec.has_commitment = spec.has_nonce = false;
    spec.value = spec.locktime = 0;
    return spec;
}

static enum block_verdict propose(struct rpc_fixture *f, const struct block_spec *spec)
{
    struct buffer bytes;
    block_make(spec, &bytes);
    enum block_verdict verdict =
        chain_propose(f->daemon->chain, bytes.data, bytes.size, f->now.wall);
    buffer_clear(&bytes);
    return verdict;
}

static int64_t integer_of(struct rpc_fixture *f, const char *method, const char *member)
{
    return rpc_integer(json_get(rpc_result(f, method, "[]"), member));
}

UNIT_TEST(subsidy_and_lock_time_follow_the_ticks)
{
    static const struct {
        int64_t height;
        uint64_t subsidy;
        uint32_t locktime_max;
    } rows[] = {{20, 50 * COINS, 19},      {21, 5 * COINS, 20}, {22, 5 * COINS, 20},
                {30, 5 * COINS, 20},       {31, 5 * COINS, 21}, {1310, 5 * COINS, 148},
                {1311, 5 * COINS / 2, 149}};
    struct rpc_fixture f;
    set_up(&f, 0);
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        mine_to(&f, rows[i].height - 1);
        assert_int_equal(integer_of(&f, "getblocktemplate", "coinbasevalue"), rows[i].subsidy);
        struct block_spec spec = next_spec(&f);
        spec.value = rows[i].subsidy;
        spec.locktime = rows[i].locktime_max;
        assert_int_equal(propose(&f, &spec), VERDICT_OK);
        spec.value++;
        assert_int_equal(propose(&f, &spec), VERDICT_COINBASE_AMOUNT);
        spec.locktime++;
        assert_int_equal(propose(&f, &spec), VERDICT_NONFINAL);
    }
    rpc_tear_down(&f);
}

UNIT_TEST(coinbase_matures_after_60000_ticks)
{
    static const struct {
        int64_t created, mature;
    } rows[] = {{LAST_SLOW - 1, LAST_SLOW + 990}, {LAST_SLOW + 1, LAST_SLOW + 1001}};
    struct rpc_fixture f;
    set_up(&f, 0);
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        for (int64_t height = rows[i].mature - 1; height <= rows[i].mature; height++) {
            mine_to(&f, height - 1);
            struct tx_spec tx = tx_spec_genesis(&(struct test_chain){.chain = f.daemon->chain}, 0);
            tx.txid = chain_at(f.daemon->chain, rows[i].created)->block.txs[0].summary.txid;
            struct block_spec spec = next_spec(&f);
            block_spec_add(&spec, &tx);
            // The script is checked next, and belongs to another purse.
            assert_int_equal(propose(&f, &spec),
                             height < rows[i].mature ? VERDICT_PREMATURE_SPEND : VERDICT_SCRIPT);
            block_spec_clear(&spec);
        }
    }
    rpc_tear_down(&f);
}

static void assert_latest_time(struct rpc_fixture *f, int64_t time)
{
    struct block_spec spec = next_spec(f);
    spec.time = (uint32_t)time;
    assert_int_equal(propose(f, &spec), VERDICT_OK);
    spec.time++;
    assert_int_equal(propose(f, &spec), VERDICT_TIME_TOO_NEW);
}

UNIT_TEST(fast_block_is_at_most_720_s_ahead_or_follows_the_median)
{
    struct rpc_fixture f;
    set_up(&f, LAST_SLOW - 1);
    assert_latest_time(&f, wall_seconds(f.now.wall) + 7200);
    mine_to(&f, LAST_SLOW);
    assert_latest_time(&f, wall_seconds(f.now.wall) + 720);
    f.now.wall.ms -= 3600 * INT64_C(1000);
    assert_latest_time(&f, CASH_ACTIVATION_TIME + 1);
    rpc_tear_down(&f);
}

UNIT_TEST(fast_block_and_its_template_have_a_tenth_of_the_size)
{
    struct rpc_fixture f;
    set_up(&f, 0);
    for (int is_fast = 0; is_fast <= 1; is_fast++) {
        mine_to(&f, LAST_SLOW - 1 + is_fast);
        assert_int_equal(integer_of(&f, "getblocktemplate", "sizelimit"),
                         is_fast ? 3200000 : 32000000);
    }
    rpc_result(&f, "devfill", "[4, 500000]");
    assert_int_equal(json_size(json_get(rpc_result(&f, "getblocktemplate", "[]"), "transactions")),
                     3);
    rpc_tear_down(&f);

    rpc_set_up_cash(&f, 34000);
    f.now.wall.ms = CASH_ACTIVATION_TIME * INT64_C(1000);
    for (int64_t height = 0; height <= 1; height++) {
        mine_to(&f, height);
        struct block_spec spec = next_spec(&f);
        spec.p2pkh_outputs = 100;
        assert_int_equal(propose(&f, &spec), height == 0 ? VERDICT_OK : VERDICT_SIZE);
    }
    rpc_tear_down(&f);
}

static struct json_value status_member(struct rpc_fixture *f, const char *name)
{
    return json_get(json_get(rpc_result(f, "getblockchaininfo", "[]"), "upgrade_status"), name);
}

UNIT_TEST(answers_report_the_activation_of_the_best_branch)
{
    struct rpc_fixture f;
    set_up(&f, LAST_SLOW - 1);
    assert_int_equal(rpc_integer(status_member(&f, "mempool_activation_mtp")), 1810382400);
    assert_false(json_is_present(status_member(&f, "block_preactivation_height")));
    assert_int_equal(integer_of(&f, "getblockchaininfo", "next_target_time"), 600);
    mine_to(&f, LAST_SLOW);
    assert_int_equal(rpc_integer(status_member(&f, "block_preactivation_height")), LAST_SLOW);
    assert_false(json_is_present(status_member(&f, "block_postactivation_height")));
    assert_int_equal(integer_of(&f, "getblockchaininfo", "target_time"), 600);
    assert_int_equal(integer_of(&f, "getblockchaininfo", "next_target_time"), 60);
    assert_int_equal(integer_of(&f, "getblocktemplate", "target_time"), 60);

    rpc_result(&f, "devreorg", "[10]"); // 21 blocks after block 10, all with late times
    assert_int_equal(rpc_integer(status_member(&f, "block_postactivation_height")), 17);
    assert_int_equal(integer_of(&f, "getblockchaininfo", "blocks_ticks"), 16 * 600 + 15 * 60);
    rpc_tear_down(&f);
}
