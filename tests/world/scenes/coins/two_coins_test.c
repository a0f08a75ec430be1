// Money in a pool with two coins, as its miners see it: files, terminal, documents and messages.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "tests/world/actors/inbox.h"
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"
#include "tests/world/command.h"

static void mine_both(const struct scene *scene, int count)
{
    for (int i = 0; i < count; i++) {
        coin_daemon_mine(scene->daemon, 1);
        coin_daemon_mine(scene->aux_daemon, 1);
        rig_submit(scene->rig, SHARE_LINK);
        world_advance(scene->world, 10 * SECOND);
    }
}

WORLD_TEST(message_of_a_payment_names_its_coin_and_the_address_that_was_paid)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = scene_prepare_merged(world);
    shoal_configure(scene.node, "notify = http://hook/");
    coin_daemon_mine(scene.daemon, 10);
    coin_daemon_mine(scene.aux_daemon, 10);
    scene_start(&scene);
    world_advance(world, MINUTE); // what happens before the first look is history
    rig_submit(scene.rig, SHARE_BLOCK);
    mine_both(&scene, 8);
    world_until(world, inbox_count(hook, "\"event\":\"payment\"") == 2, MINUTE);
    const char *const paid[][2] = {{"coins", rig_address(scene.rig)},
                                   {"aux coins", rig_aux_address(scene.rig)}};
    for (size_t i = 0; i < 2; i++) {
        const char *address = paid[i][1];
        const char *to = world_text(world, "To %.8s...%s,", address, address + strlen(address) - 6);
        assert_int_equal(inbox_count(hook, to), 1);
        assert_string_equal(text_at(inbox_messages(hook, to), "0.body.coin"), paid[i][0]);
    }
}

WORLD_TEST(payment_to_an_auxiliary_address_of_two_miners_counts_once)
{
    struct inbox *hook = inbox_new(world, "hook"), *of_ben = inbox_new(world, "of-ben");
    struct scene scene = scene_prepare_merged(world);
    shoal_configure(scene.node, "notify = http://hook/, %s http://of-ben/",
                    owner_address(world, "devchain-scrypt", "ben"));
    coin_daemon_mine(scene.daemon, 10);
    coin_daemon_mine(scene.aux_daemon, 10);
    scene_start(&scene);
    struct rig *ben = rig_new(scene.node, &(struct rig_options){.name = "ben", .aux_name = "ana"});
    assert_true(rig_connect(ben));
    world_until(world, rig_has_job(ben), SECOND);
    rig_submit(ben, SHARE_LINK);
    world_advance(world, MINUTE);
    rig_submit(scene.rig, SHARE_AUX_BLOCK);
    int64_t sats = coin_daemon_paid(scene.aux_daemon, coin_daemon_tip(scene.aux_daemon).height,
                                    rig_aux_address(ben));
    mine_both(&scene, 8);
    const char *payment = "\"event\":\"payment\"";
    world_until(world, inbox_count(hook, payment) + inbox_count(of_ben, payment) == 2, MINUTE);
    struct inbox *const inboxes[] = {hook, of_ben};
    for (size_t i = 0; i < 2; i++)
        assert_string_equal(text_at(inbox_messages(inboxes[i], payment), "0.body.amount_sats"),
                            world_text(world, "%lld", (long long)sats));
}

static struct json_value aux_outcomes(const struct scene *scene, const struct rig *rig)
{
    return value_at(
        shoal_ask(scene->node, "{\"command\":\"address\",\"address\":\"%s\"}", rig_address(rig)),
        "aux_recent");
}

static int64_t aux_tip_paid(const struct scene *scene, const struct rig *rig)
{
    return coin_daemon_paid(scene->aux_daemon, coin_daemon_tip(scene->aux_daemon).height,
                            rig_aux_address(rig));
}

WORLD_TEST(address_learns_why_a_block_of_the_auxiliary_chain_did_not_pay_it)
{
    struct scene scene = scene_prepare_merged(world);
    coin_daemon_mine(scene.daemon, 10);
    coin_daemon_mine(scene.aux_daemon, 10);
    shoal_configure(scene.node, "stratum-public = 1");
    scene_start(&scene);
    struct rig *guest = // the node saves no figures for it
        rig_new(scene.node, &(struct rig_options){.name = "cho", .port = SHOAL_PEER_PORT});
    assert_true(rig_connect(guest));
    // Ana's second miner has another auxiliary address.
    struct rig *second =
        rig_new(scene.node, &(struct rig_options){.name = "ana.two", .aux_name = "other"});
    assert_true(rig_connect(second));
    world_until(world, rig_has_job(second), SECOND);
    mine_both(&scene, 2);
    rig_submit(second, SHARE_LINK);
    rig_submit(guest, SHARE_LINK);
    mine_both(&scene, 8);
    struct rig *late = rig_start(scene.node, "ben");
    rig_submit(late, SHARE_AUX_BLOCK);
    world_advance(world, MINUTE);

    struct json_value recent = aux_outcomes(&scene, late);
    assert_int_equal(integer_at(recent, "blocks.0.height"),
                     coin_daemon_tip(scene.aux_daemon).height);
    assert_string_equal(text_at(recent, "blocks.0.outcome"), "no_work");
    assert_int_equal(aux_tip_paid(&scene, late), 0);
    assert_contains(shoal_run(scene.node, "address %s", rig_address(late)),
                    text_at(recent, "blocks.0.text"));
    recent = aux_outcomes(&scene, scene.rig);
    assert_string_equal(text_at(recent, "blocks.0.outcome"), "exact");
    assert_true(aux_tip_paid(&scene, scene.rig) > 0 && aux_tip_paid(&scene, second) > 0);
    assert_int_equal(strtoll(text_at(recent, "blocks.0.amount_sats"), nullptr, 10),
                     aux_tip_paid(&scene, scene.rig) + aux_tip_paid(&scene, second));
    coin_daemon_reorganise(scene.aux_daemon, 1);
    world_advance(world, MINUTE);
    assert_string_equal(text_at(aux_outcomes(&scene, scene.rig), "blocks.0.outcome"), "lost");
}

// What one block has paid to the scene's miner.
struct paid {
    struct scene scene;
    const char *rows[2]; // from the block to the address, by coin
    const char *txids[2];
    int64_t sats[2];
};

static const char *coins_of(struct world *world, int64_t sats)
{
    return world_text(world, "%lld.%08lld", (long long)(sats / 100000000),
                      (long long)(sats % 100000000));
}

static void find_block(struct paid *paid)
{
    const struct scene *scene = &paid->scene;
    struct coin_daemon *const daemons[] = {scene->daemon, scene->aux_daemon};
    const char *const addresses[] = {rig_address(scene->rig), rig_aux_address(scene->rig)};
    rig_submit(scene->rig, SHARE_BLOCK);
    for (size_t i = 0; i < 2; i++) {
        struct coin_block block = coin_daemon_tip(daemons[i]);
        paid->sats[i] = coin_daemon_paid(daemons[i], block.height, addresses[i]);
        assert_true(paid->sats[i] > 0);
        paid->txids[i] = block.txid;
        paid->rows[i] = world_text(scene->world, ",%lld,%s,%s,%s", (long long)block.height,
                                   block.id, coins_of(scene->world, paid->sats[i]), addresses[i]);
    }
    mine_both(scene, 2);
}

static struct paid begin_paid(struct world *world)
{
    struct paid paid = {.scene = scene_prepare_merged(world)};
    scene_start(&paid.scene);
    find_block(&paid);
    return paid;
}

// The row of a coin has this price and its value; nullptr: both are empty.
static void assert_priced(const struct paid *paid, const char *file, size_t coin, const char *price)
{
    struct world *world = paid->scene.world;
    const char *end = price == nullptr
                          ? ","
                          : world_text(world, "%s,%.2f", price,
                                       (double)paid->sats[coin] / 1e8 * strtod(price, nullptr));
    assert_contains(file, world_text(world, "%s,%s,%s,", paid->rows[coin], end, paid->txids[coin]));
}

static const char *download(const struct scene *scene, const char *address, const char *query)
{
    struct answer answer =
        client_get(client_new(scene->node, "visitor"),
                   world_text(scene->world, "addresses/%s/payments.csv?%s", address, query));
    assert_int_equal(answer.status, 200);
    return answer.text;
}

static const char *write_file(const struct scene *scene, const char *name, const char *text)
{
    const char *path = world_text(scene->world, "%s/%s", shoal_data(scene->node), name);
    FILE *file = fopen(path, "we");
    assert_non_null(file);
    fputs(text, file);
    fclose(file);
    return path;
}

WORLD_TEST(price_belongs_to_one_coin)
{
    struct paid paid = begin_paid(world);
    const struct scene *scene = &paid.scene;
    const char *address = rig_address(scene->rig), *aux_address = rig_aux_address(scene->rig);
    struct command_output one = shoal_try(scene->node, "payouts --csv --price 90");
    assert_int_equal(one.status, 0);
    assert_priced(&paid, one.out, 0, "90");
    assert_priced(&paid, one.out, 1, nullptr);
    assert_contains(one.error, "empty value (1)");
    assert_contains(one.error, "--price devchain-aux=PRICE");
    const char *file = download(scene, address, "price=90"), *note = strstr(file, "\"Note: ");
    assert_non_null(note);
    assert_contains(note, "empty value (1)");
    assert_null(strstr(note, "--"));
    assert_contains(one.out, world_text(world, "%.*s", (int)(note - file), file));

    struct command_output both =
        shoal_try(scene->node, "payouts --csv %s --price DOGE=0.2 --price 90", address);
    assert_priced(&paid, both.out, 0, "90");
    assert_priced(&paid, both.out, 1, "0.2");
    assert_string_equal(both.error, "");
    assert_string_equal(download(scene, address, "price=90&aux_price=0.2"), both.out);
    const char *table = write_file(scene, "aux.csv", "Date,devchain-aux\n2027-01-01,0.2\n");
    assert_string_equal(shoal_run(scene->node,
                                  "payouts --csv %s --price devchain-scrypt=90 --price aux=%s",
                                  address, table),
                        both.out);

    const char *alone = shoal_run(scene->node, "payouts --csv %s --price 0.2", aux_address);
    assert_priced(&paid, alone, 1, "0.2");
    assert_null(strstr(alone, address));
    assert_string_equal(download(scene, aux_address, "price=0.2"), alone);

    const char *const refused[][2] = {
        {"--price BTC=5", "\"BTC\" is not a coin of this pool"},
        {"--price 90 --price 0.2", "set twice for devchain-scrypt"},
        {"--price doge=", "is not a price"},
        {world_text(world, "--price %s", table), "mention devchain-aux"},
        {world_text(world, "--price %s", write_file(scene, "devchain-aux.csv", "2027 0.2")),
         "mention devchain-aux"},
    };
    for (size_t i = 0; i < sizeof(refused) / sizeof(refused[0]); i++) {
        struct command_output output = shoal_try(scene->node, "payouts --csv %s", refused[i][0]);
        assert_int_equal(output.status, 2);
        assert_string_equal(output.out, "");
        assert_contains(output.error, refused[i][1]);
    }
}

// Ana has a mature block of both coins, and a new one. Ben has solo blocks of both, and names Ana's
// auxiliary address.
static struct rig *pay_in_all_ways(struct paid *paid)
{
    const struct scene *scene = &paid->scene;
    coin_daemon_mine(scene->daemon, 100);
    coin_daemon_mine(scene->aux_daemon, 100);
    world_advance(scene->world, 10 * SECOND);
    find_block(paid);
    struct rig *ben = rig_new(
        scene->node, &(struct rig_options){.name = "ben", .aux_name = "ana", .password = "solo"});
    assert_true(rig_connect(ben));
    world_until(scene->world, rig_has_job(ben), SECOND);
    rig_submit(ben, SHARE_BLOCK);
    mine_both(scene, 2);
    return ben;
}

WORLD_TEST(route_and_command_give_the_same_bytes_in_each_format_with_and_without_prices)
{
    static const char *const formats[] = {"comma", "semicolon", "decimal-comma",
                                          "plain", "koinly",    "cointracking"};
    static const char *const prices[][2] = {
        {"", ""},
        {"&price=2026-12+90.5+EUR", " --price 2026-12=90.5EUR"},
        {"&price=90+EUR&aux_price=0.2+EUR", " --price 90EUR --price aux=0.2EUR"},
    };
    struct paid paid = begin_paid(world);
    const struct scene *scene = &paid.scene;
    pay_in_all_ways(&paid);
    const char *address = rig_address(scene->rig);
    for (size_t i = 0; i < 6 * 3; i++) {
        const char *format = formats[i / 3], *const *price = prices[i % 3];
        const char *file = download(scene, address,
                                    world_text(world, "zone=-05:00&format=%s%s", format, price[0]));
        struct command_output output = shoal_try(
            scene->node, "payouts --csv %s --zone=-05:00 --format %s%s", address, format, price[1]);
        assert_string_equal(output.out, file);
        for (size_t coin = 0; coin < 2; coin++) // these payments are too young for tax programs
            assert_int_equal(strstr(file, paid.txids[coin]) != nullptr, i / 3 < 4);
        if (i / 3 < 3 && i % 3 > 0) // a spreadsheet with prices
            assert_contains(strstr(file, "Note:"), "EUR");
        assert_contains(output.error, "Count them only once.");
    }
    const char *plain = download(scene, address, "format=plain");
    assert_contains(plain, ",true,");
    assert_contains(plain, ",false,");
}

// Each payment of the first list is in the second, with the same value in all members of both.
static void assert_recorded(struct json_value recent, struct json_value recorded, size_t count)
{
    static const char *const members[] = {"height", "amount_sats",   "found_at",      "is_solo",
                                          "place",  "confirmations", "spendable_in_s"};
    assert_int_equal(json_size(recent), count);
    for (struct json_value v = json_first(recent); json_exists(v); v = json_next(v)) {
        struct json_value same = json_first(recorded);
        while (json_exists(same) && strcmp(text_at(same, "id"), text_at(v, "id")) != 0)
            same = json_next(same);
        assert_true(json_exists(same));
        for (size_t i = 0; i < sizeof(members) / sizeof(members[0]); i++) {
            assert_true(json_exists(json_get(v, members[i])));
            struct text_span one = json_raw(json_get(v, members[i]));
            struct text_span other = json_raw(json_get(same, members[i]));
            assert_int_equal(one.size, other.size);
            assert_memory_equal(one.at, other.at, one.size);
        }
    }
}

WORLD_TEST(page_of_a_miner_and_records_agree_about_confirmed_blocks)
{
    struct paid paid = begin_paid(world);
    const struct rig *rigs[] = {paid.scene.rig, pay_in_all_ways(&paid)};
    struct client *visitor = client_new(paid.scene.node, "visitor");
    for (size_t i = 0; i < 2; i++) {
        const size_t blocks = i == 0 ? 2 : 1;
        struct json_value page = client_read(visitor, "addresses/%s", rig_address(rigs[i]));
        struct json_value own = client_read(visitor, "addresses/%s/payments", rig_address(rigs[i]));
        struct json_value aux =
            client_read(visitor, "addresses/%s/payments", text_at(own, "related.0.address"));
        assert_int_equal(integer_at(own, "total"), blocks);
        assert_int_equal(integer_at(aux, "total"), 3);
        assert_true(truth_at(own, "payments.0.is_solo") == (i == 1));
        assert_recorded(json_get(page, "paid"), json_get(own, "payments"), blocks);
        assert_recorded(json_get(json_get(page, "aux"), "paid"), json_get(aux, "payments"), blocks);
    }
}

WORLD_TEST(terminal_and_documents_show_both_coins_for_an_address_of_either)
{
    struct paid paid = begin_paid(world);
    const struct scene *scene = &paid.scene;
    const char *const addresses[] = {rig_address(scene->rig), rig_aux_address(scene->rig)};
    for (size_t i = 0; i < 2; i++) {
        const char *table = shoal_run(scene->node, "payouts %s", addresses[i]);
        assert_contains(table, coins_of(world, paid.sats[0]));
        assert_contains(table, coins_of(world, paid.sats[1]));
        assert_contains(table, "aux coins");
        struct json_value payments =
            client_read(client_new(scene->node, "visitor"), "addresses/%s/payments", addresses[i]);
        assert_string_equal(text_at(payments, "related.0.address"), addresses[1 - i]);
        assert_string_equal(text_at(payments, "related.0.sums.0.amount_sats"),
                            world_text(world, "%lld", (long long)paid.sats[1 - i]));
        assert_int_equal(count_at(payments, "notes"), 0);
    }
    assert_contains(shoal_run(scene->node, "address %s", addresses[0]), "aux coins a day");
}

WORLD_TEST(files_have_the_payments_of_a_miner_that_has_left_the_window)
{
    struct paid paid = {.scene = scene_prepare_merged(world)};
    struct scene *scene = &paid.scene;
    struct pool_error error;
    scene->pool.window_multiple = 1;
    assert_true(pool_finish(&scene->pool, &error));
    scene->node = scene_add_node(scene, "short-window");
    scene_start(scene);
    find_block(&paid);
    const char *address = rig_address(scene->rig);
    rig_disconnect(scene->rig);
    scene->rig = rig_start(scene->node, "ben");
    struct client *visitor = client_new(scene->node, "visitor");
    for (int i = 0; count_at(client_read(visitor, "addresses/%s", address), "aux.addresses") > 0;
         i++) {
        assert_true(i < 200);
        mine_both(scene, 1);
        world_advance(world, 20 * SECOND);
    }
    shoal_stop(scene->node);
    shoal_start(scene->node);
    const char *const files[] = {shoal_run(scene->node, "payouts --csv"),
                                 download(scene, address, "")};
    for (size_t i = 0; i < 2; i++) {
        assert_contains(files[i], paid.rows[0]);
        assert_contains(files[i], paid.rows[1]);
    }
}

WORLD_TEST(file_without_an_address_has_the_miners_of_other_nodes_only_on_request)
{
    struct paid paid = {.scene = scene_prepare_merged(world)};
    scene_start(&paid.scene);
    struct shoal *other = scene_add_node(&paid.scene, "other");
    shoal_seed(other, paid.scene.node);
    shoal_start(other);
    scene_await_work(other);
    find_block(&paid);
    world_until(world, strstr(shoal_run(other, "payouts --csv --all"), paid.rows[1]) != nullptr,
                MINUTE);
    assert_contains(shoal_run(other, "payouts --csv --all"), paid.rows[0]);
    const char *own = shoal_run(other, "payouts --csv");
    assert_null(strstr(own, paid.rows[0]));
    assert_null(strstr(own, paid.rows[1]));
    const char *request = "\"command\":\"payees\",\"coin\":\"aux\"";
    const char *address = text_at(shoal_ask(other, "{%s}", request), "payees.0.address");
    assert_string_equal(address, rig_aux_address(paid.scene.rig));
    assert_int_equal(
        count_at(shoal_ask(other, "{%s,\"after\":\"%s\"}", request, address), "payees"), 0);
}

WORLD_TEST(file_says_when_the_other_coin_is_unknown_or_shared)
{
    struct paid paid = begin_paid(world);
    const struct scene *scene = &paid.scene;
    const char *stranger = owner_address(world, "devchain-scrypt", "cleo");
    assert_contains(download(scene, stranger, ""),
                    "\r\nNote: Payments of devchain-aux may be missing because the records have no "
                    "such address");
    struct rig *ben = rig_new(scene->node, &(struct rig_options){.name = "ben", .aux_name = "ana"});
    assert_true(rig_connect(ben));
    world_until(world, rig_has_job(ben), SECOND);
    rig_submit(ben, SHARE_LINK);
    mine_both(scene, 1);
    struct command_output file = shoal_try(scene->node, "payouts --csv %s", rig_address(ben));
    assert_contains(file.out, "Count them only once.,,,,,,,\r\n");
    assert_contains(file.error, "Count them only once.");
    assert_string_equal(download(scene, rig_address(ben), ""), file.out);
}

WORLD_TEST(miner_without_an_auxiliary_address_is_promised_no_income_there)
{
    struct scene scene = scene_prepare_merged(world);
    scene_start(&scene);
    struct rig *ben =
        rig_new(scene.node, &(struct rig_options){.name = "ben", .has_no_aux_address = true});
    assert_true(rig_connect(ben));
    world_until(world, rig_has_job(ben), SECOND);
    rig_submit(ben, SHARE_LINK);
    mine_both(&scene, 2);
    struct client *visitor = client_new(scene.node, "visitor");
    struct json_value of_ben = client_read(visitor, "addresses/%s", rig_address(ben));
    assert_true(number_at(of_ben, "earnings.sats_per_day") > 0);
    assert_true(number_at(of_ben, "earnings.aux_sats_per_day") == 0);
    assert_true(number_at(client_read(visitor, "addresses/%s", rig_address(scene.rig)),
                          "earnings.aux_sats_per_day") > 0);
}

WORLD_TEST(history_of_the_pool_and_page_of_a_share_have_the_auxiliary_blocks)
{
    struct scene scene = scene_prepare_merged(world);
    scene_start(&scene);
    scene_wake_pool(&scene);
    const char *share = rig_submit(scene.rig, SHARE_GRAIN);
    scene_share_payouts(&scene);
    mine_both(&scene, 1); // the window now has the link that credits the grain
    rig_submit(scene.rig, SHARE_AUX_BLOCK);
    struct coin_block block = coin_daemon_tip(scene.aux_daemon);
    const char *sats = world_text(world, "%lld", (long long)block.value_sats);
    mine_both(&scene, 1);
    struct client *visitor = client_new(scene.node, "visitor");
    struct json_value history = client_read(visitor, "payouts/history?coin=aux");
    assert_string_equal(text_at(history, "blocks.0.id"), block.id);
    assert_string_equal(text_at(history, "blocks.0.outputs.0.address"), rig_aux_address(scene.rig));
    struct json_value page = client_read(visitor, "shares/%s", share);
    assert_int_equal(count_at(page, "counted_in"), 0);
    assert_string_equal(text_at(page, "aux_counted_in.0.amount_sats"), sats);
}

WORLD_TEST(node_without_an_auxiliary_daemon_states_the_gap_in_each_file_and_in_the_terminal)
{
    struct scene scene = scene_prepare_merged(world);
    shoal_configure(scene.node, "aux-daemon =");
    scene_start(&scene);
    world_advance(world, 10 * MINUTE);
    const char *address = rig_address(scene.rig);
    const char *gap = "Gap in the records: payments of devchain-aux from ";
    struct command_output all = shoal_try(scene.node, "payouts --csv");
    assert_contains(all.out, world_text(world, "mature\r\nNote: %s", gap));
    assert_contains(all.error, gap);
    assert_contains(shoal_run(scene.node, "payouts --csv %s", address), gap);
    assert_contains(download(&scene, address, ""), gap);
    assert_contains(shoal_run(scene.node, "payouts %s", address), gap);
    assert_null(strstr(shoal_run(scene.node, "payouts --csv --to 2025"), gap));
}
