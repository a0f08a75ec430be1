// Ordinary days in the public pools of the main networks.
#include <stdlib.h>
#include "node/coin/address.h"
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/scenes/loans/loans.h"
#include "tests/world/scenes/mainnet/mainnet.h"

#define EACH_PROTOCOL "it names the protocol of each miner"
#define MEGABYTE      UINT64_C(1000000)

static const enum rig_protocol protocols[] = {RIG_V1, RIG_V2_STANDARD, RIG_V2_EXTENDED};

// Headers cost time. Only Bitcoin Cash needs all of them to keep its difficulty.
static struct mainnet prepare(struct world *world, enum mainnet_kind kind)
{
    return mainnet_prepare(world, kind,
                           kind == MAINNET_CASH ? mainnet_height_at(kind, WORLD_START_S)
                                                : mainnet_coin(kind)->anchor_height + 100);
}

static void assert_paid_alone(const struct mainnet_daemon *daemon, size_t address,
                              struct json_value listed)
{
    const struct mainnet_coin *coin = daemon->state.chain.coin;
    const struct mainnet_tx *coinbase = &daemon->state.last.coinbase;
    assert_int_equal(mainnet_tx_paid(coinbase, coin->addresses[address].script), coinbase->value);
    assert_int_equal(daemon->state.last.txs_dropped, 0);
    assert_int_equal(integer_at(listed, "spendable_in_s"),
                     (coin->maturity_blocks - 1) * coin->spacing_s);
}

WORLD_TEST_V1(first_node_pays_solo_blocks_to_each_kind_of_address, EACH_PROTOCOL)
{
    for (enum mainnet_kind kind = MAINNET_BITCOIN; kind <= MAINNET_LITECOIN; kind++) {
        world = world_begin_again(world);
        const struct mainnet net = prepare(world, kind);
        mainnet_start(&net);
        for (size_t i = 0; i < 3; i++) {
            const struct rig_options options = {
                .name = "ana",
                .protocol = protocols[i],
                .address = mainnet_coin(kind)->addresses[i].text,
                .aux_address = net.aux_daemon != nullptr
                                   ? mainnet_coin(MAINNET_DOGECOIN)->addresses[i].text
                                   : nullptr};
            mainnet_find_block(&net, mainnet_rig(net.node, options));
            struct json_value blocks = shoal_ask(net.node, "blocks");
            assert_paid_alone(net.daemon, i, value_at(blocks, "blocks.0"));
            if (net.aux_daemon != nullptr)
                assert_paid_alone(net.aux_daemon, i, value_at(blocks, "aux.blocks.0"));
        }
    }
}

// nullptr if the coin has no longer script than that of a rig.
static const char *longest_address(const struct mainnet *net, size_t number)
{
    const uint8_t program[32] = {1, (uint8_t)number, (uint8_t)(number >> 8)};
    char address[ADDRESS_SIZE_MAX];
    struct script script;
    if (!mainnet_has_segwit(&net->daemon->state.chain))
        return nullptr;
    assert_true(script_witness(0, program, sizeof(program), &script));
    assert_true(address_encode(net->pool.chain, &script, address));
    return world_text(net->world, "%s", address);
}

// The high difficulty gives each share the same weight.
static struct rig *add_member(const struct mainnet *net, struct shoal *node, size_t number,
                              enum rig_protocol protocol)
{
    return mainnet_rig(node,
                       (struct rig_options){.name = world_text(net->world, "member%zu", number),
                                            .address = longest_address(net, number),
                                            .protocol = protocol,
                                            .password = "d=1000000000"});
}

static void credit_members(const struct mainnet *net, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        struct rig *rig = add_member(net, net->node, i, RIG_V1);
        rig_submit(rig, SHARE_LINK);
        rig_disconnect(rig);
        world_advance(net->world, 30 * SECOND); // keeps the target of links
        if (i % 20 == 0 || i + 8 >= count)      // credits count from the sixth block on
            mainnet_mine(net);
        else if (i % 5 == 0 && net->aux_daemon != nullptr) // or Dogecoin Core would seem to crawl
            mainnet_daemon_mine(net->aux_daemon);
    }
}

// A node that lends its work, and a borrower. The pool has more members than a block pays.
static struct mainnet begin_crowded_pool(struct world *world, enum mainnet_kind kind,
                                         size_t payouts)
{
    struct mainnet net = prepare(world, kind);
    mainnet_start(&net);
    mainnet_join(&net, PEER_WITH_LENDER);
    credit_members(&net, payouts + 20);
    return net;
}

static void fill_templates(const struct mainnet *net, uint64_t block_size)
{
    net->daemon->state.block_size = block_size;
    if (net->aux_daemon != nullptr)
        net->aux_daemon->state.block_size = block_size;
    mainnet_mine(net);
}

static void assert_largest_coinbase(const struct mainnet_daemon *daemon, size_t payouts)
{
    const struct mainnet_tx *coinbase = &daemon->state.last.coinbase;
    size_t longest_output = mainnet_has_segwit(&daemon->state.chain) ? 43 : 34;
    assert_int_equal(coinbase->payouts, payouts);
    assert_true(coinbase->outputs.size >= payouts * longest_output);
}

static void assert_full(const struct mainnet_daemon *daemon, size_t payouts)
{
    const struct mainnet_judged *block = &daemon->state.last;
    assert_largest_coinbase(daemon, payouts);
    // Dogecoin's block loses most, to the sigops of its payouts.
    assert_true(block->weight > 4 * daemon->state.block_size - 150000);
    assert_int_equal(block->txs_dropped == 0, daemon->state.chain.coin->kind == MAINNET_CASH);
}

// Miners of each protocol find one block, and then a miner of the borrower does.
static void mine_full_blocks(const struct mainnet *net, uint64_t block_size, size_t payouts,
                             size_t aux_payouts)
{
    fill_templates(net, block_size);
    for (size_t i = 0; i < 4; i++) {
        mainnet_find_pool_block(
            net, add_member(net, i < 3 ? net->node : net->peer, 1000 + i, protocols[i % 3]));
        assert_full(net->daemon, payouts);
        if (net->aux_daemon != nullptr)
            assert_full(net->aux_daemon, aux_payouts);
    }
}

WORLD_TEST_V1(full_bitcoin_blocks_have_room_for_the_largest_coinbase, EACH_PROTOCOL)
{
    const struct mainnet net = begin_crowded_pool(world, MAINNET_BITCOIN, 48);
    mine_full_blocks(&net, MEGABYTE, 48, 0);
}

// The setup proposes a blockmaxsize of 4 MB. The daemon's default is 16 MB.
WORLD_TEST_V1(full_cash_blocks_keep_8_megabytes_of_transactions, EACH_PROTOCOL)
{
    const struct mainnet net = begin_crowded_pool(world, MAINNET_CASH, 60);
    mine_full_blocks(&net, 4 * MEGABYTE, 60, 0);

    struct rig *own = add_member(&net, net.node, 2000, RIG_V1);
    struct rig *borrowing = add_member(&net, net.peer, 2001, RIG_V1);
    fill_templates(&net, 8 * MEGABYTE);
    net.daemon->state.block_size = 16 * MEGABYTE;
    const struct mainnet_judged largest = mainnet_find_pool_block(&net, borrowing);
    assert_true(largest.txs_dropped == 0 && largest.weight > 4 * 8 * MEGABYTE);
    assert_largest_coinbase(net.daemon, 60);

    assert_false(mainnet_reports(net.node, "alerts.0.code", "template_size"));
    net.daemon->state.block_size = 0;
    const struct mainnet_judged trimmed = mainnet_find_pool_block(&net, own);
    assert_true(trimmed.txs_dropped > 0);
    assert_in_range(trimmed.weight / 4, 8 * MEGABYTE, 8 << 20);
    assert_largest_coinbase(net.daemon, 60);
}

WORLD_TEST_V1(full_merged_blocks_have_room_for_the_largest_coinbases, EACH_PROTOCOL)
{
    const struct mainnet net = begin_crowded_pool(world, MAINNET_LITECOIN, 48 + 400);
    mine_full_blocks(&net, MEGABYTE, 48, 400);
}

WORLD_TEST(share_between_the_two_targets_is_only_a_dogecoin_block)
{
    struct mainnet net = prepare(world, MAINNET_LITECOIN);
    const struct mainnet_chain *own = &net.daemon->state.chain, *aux = &net.aux_daemon->state.chain;
    size_t own_count = own->count, aux_count = aux->count;
    mainnet_mempool_clear(&net.aux_daemon->state.mempool); // fees would hide a wrong subsidy
    mainnet_start(&net);
    mainnet_join(&net, PEER_WITH_DAEMON);
    struct rig *rig = mainnet_rig(net.node, (struct rig_options){.name = "ana"});
    const struct rig_share share = rig_find_bits(rig, mainnet_next_bits(aux), 0);
    assert_string_equal(rig_send(rig, &share), "accepted");
    world_advance(world, SECOND);
    assert_int_equal(own->count, own_count);
    assert_int_equal(aux->count, aux_count + 1);
}

static bool reconnects_and_works_on(struct rig *rig, const char *block_id)
{
    if (!rig_is_connected(rig))
        rig_connect(rig);
    return rig_works_on(rig, block_id);
}

WORLD_TEST(miner_uses_a_fall_back_pool_while_the_daemon_is_away)
{
    for (enum mainnet_kind kind = MAINNET_BITCOIN; kind <= MAINNET_LITECOIN; kind++) {
        world = world_begin_again(world);
        struct mainnet net = prepare(world, kind);
        struct foreign_pool *other = foreign_pool_new(world, "other");
        foreign_pool_settings(other)->difficulty = 524288;
        foreign_pool_settings(other)->pow = kind == MAINNET_LITECOIN ? POW_SCRYPT : POW_SHA256D;
        shoal_configure(net.node, "upstream-url = %s", foreign_pool_url(other));
        shoal_start(net.node);
        mainnet_join(&net, PEER_WITH_DAEMON);
        struct rig *rig = mainnet_rig(net.node, (struct rig_options){.name = "ana"});
        world_cut(world, net.daemon->host, nullptr);
        world_until(world, reconnects_and_works_on(rig, foreign_pool_tip(other)), 10 * MINUTE);
        const struct rig_share share = rig_find_difficulty(rig, 524288);
        assert_string_equal(rig_send(rig, &share), "accepted");
        assert_int_equal(foreign_pool_counts(other).accepted, 1);

        char tip[65];
        world_heal(world);
        mainnet_mine(&net);
        hash_to_display(&mainnet_tip(&net.daemon->state.chain)->id, tip);
        world_until(world, reconnects_and_works_on(rig, tip), 10 * MINUTE);
        mainnet_find_pool_block(&net, rig);
    }
}

#define MACHINE_HASHRATE 200e12
#define STEP_MS          250

static void run_machine(const struct mainnet *net, struct rig *rig, int64_t duration_ms)
{
    for (int64_t passed_ms = 0; passed_ms < duration_ms; passed_ms += STEP_MS) {
        rig_mine(rig, MACHINE_HASHRATE * STEP_MS / SECOND);
        world_advance(net->world, STEP_MS);
    }
}

// The hashes that the links above this height credit.
static double credited_above(struct shoal *node, int64_t height)
{
    struct json_value credits =
        shoal_ask(node, "{\"command\":\"credits\",\"from\":%lld}", (long long)height + 1);
    double sum = 0;
    assert_false(json_is_present(value_at(credits, "next")));
    for (struct json_value link = value_at(credits, "links.0"); json_exists(link);
         link = json_next(link))
        sum += strtod(text_at(link, "credits.0.1"), nullptr); // of the only miner
    return sum;
}

// At first the machine meets the target of links 67 times a second.
WORLD_TEST(new_pool_adapts_to_a_machine_of_200_terahashes_in_its_first_hour)
{
    struct mainnet net = prepare(world, MAINNET_BITCOIN);
    const struct mainnet_address *address = &mainnet_coin(MAINNET_BITCOIN)->addresses[0];
    mainnet_start(&net);
    mainnet_join(&net, PEER_WITH_DAEMON);
    struct rig *rig =
        mainnet_rig(net.node, (struct rig_options){.name = "ana",
                                                   .address = address->text,
                                                   .agent = "Antminer S21/1.0",
                                                   .hashrate = (uint64_t)MACHINE_HASHRATE});
    int64_t heights[8];
    for (size_t i = 0; i < 8; i++) {
        run_machine(&net, rig, HOUR / 8);
        heights[i] = node_height(net.peer);
        mainnet_mine(&net);
    }
    assert_true(heights[0] > 100);
    assert_in_range(heights[7] - heights[3], 40, 150); // 60 at the pool's spacing
    assert_in_range(100 * credited_above(net.peer, heights[3]) / (MACHINE_HASHRATE * 1800), 75,
                    125);
    assert_in_range(rig_stats(rig)->submitted, 1, 10000);
    assert_int_equal(rig_stats(rig)->accepted, rig_stats(rig)->submitted);

    const struct mainnet_judged block =
        mainnet_find_pool_block(&net, mainnet_rig(net.peer, (struct rig_options){.name = "ben"}));
    assert_true(mainnet_tx_paid(&block.coinbase, address->script) > block.coinbase.value / 10 * 9);
}
