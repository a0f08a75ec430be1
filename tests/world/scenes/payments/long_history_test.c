// The payments of an address with a long history, which take many turns and several parts.
#include <string.h>
#include "node/books/payments/payments.h"
#include "node/coin/address.h"
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"
#include "tests/world/command.h"

#define BEGIN_S 1704067200 // 2024-01-01
#define HOUR_S  3600

// One block an hour. Each odd block has a later time than the next one.
static struct scene begin_with_payments(struct world *world, uint32_t count)
{
    struct scene scene = scene_begin(world);
    const char *address = rig_address(scene.rig);
    struct coinbase_output output = {.amount = 1000};
    struct error error;
    assert_int_equal(address_decode(scene.pool.chain, address, strlen(address), &output.script),
                     ADDRESS_OK);
    shoal_stop(scene.node);
    struct store *store = store_lmdb_open(
        &(struct store_lmdb_options){.path = world_text(world, "%s/chain", shoal_data(scene.node))},
        &error);
    for (uint32_t i = 0; i < count; i++) {
        struct ledger_block block = {.height = i + 1,
                                     .time = BEGIN_S + (i ^ 1) * HOUR_S,
                                     .outputs = &output,
                                     .outputs_count = 1};
        memcpy(block.id.bytes, &block.height, sizeof(block.height));
        block.txid = block.id;
        assert_true(payments_set(store, &block, true));
    }
    assert_true(store_settle(store, 120000)); // with sanitizers, longer than a close waits
    assert_true(store_close(store));
    shoal_start(scene.node);
    scene_await_work(scene.node);
    return scene;
}

static struct answer get(const struct scene *scene, const char *rest)
{
    return client_get(
        client_new(scene->node, "visitor"),
        world_text(scene->world, "addresses/%s/payments%s", rig_address(scene->rig), rest));
}

WORLD_TEST(file_in_parts_equals_that_of_the_command_also_with_late_reads)
{
    const struct scene scene = begin_with_payments(world, 2000);
    const char *file =
        shoal_try(scene.node, "payouts %s --csv --price=2024-01;5", rig_address(scene.rig)).out;
    shoal_delay_reads(scene.node, 1);
    const struct answer csv = get(&scene, ".csv?price=2024-01;5");
    assert_string_equal(csv.text, file);
    assert_int_equal(csv.reply.good_ms, 0); // parts are never cached
    const struct json_value both = get(&scene, "/file?price=2024-01;5").json;
    assert_string_equal(text_at(both, "text"), file);
    // The note about the old price is known only after the last row.
    const struct json_value notes = get(&scene, "/notes?price=2024-01;5").json;
    assert_int_equal(csv.reply.notes_count, 1);
    assert_contains(file, text_at(notes, "notes.0.text"));
    assert_string_equal(text_at(both, "notes.0.text"), text_at(notes, "notes.0.text"));
}

// Either event would add a note: the first that a payment is immature, the second a gap.
WORLD_TEST(download_is_the_file_as_of_its_beginning_despite_a_payment_or_an_outage)
{
    const struct scene scene = begin_with_payments(world, HISTORY);
    struct rig *rig = rig_start(scene.node, "ana");
    const char *path =
        world_text(world, "addresses/%s/payments.csv?format=koinly", rig_address(rig));
    for (int is_outage = 0; is_outage < 2; is_outage++) {
        world_advance(world, 10 * SECOND);
        const struct answer before = get(&scene, ".csv?format=koinly");
        struct request *request = client_begin_slow_get(client_new(scene.node, "visitor"), path);
        world_advance(world, SECOND);
        if (is_outage)
            coin_daemon_stop(scene.daemon);
        else
            rig_submit(rig, SHARE_BLOCK);
        world_advance(world, 8 * SECOND);
        assert_true(get(&scene, ".csv?format=koinly").reply.notes_count > before.reply.notes_count);
        assert_false(request_is_answered(request));
        const struct answer slow = request_answer(request);
        assert_int_equal(slow.status, 200);
        assert_int_equal(slow.reply.notes_count, before.reply.notes_count);
        assert_string_equal(slow.text, before.text);
    }
}

WORLD_TEST(pages_and_sums_follow_the_times_of_blocks)
{
    const struct scene scene = begin_with_payments(world, 2000);
    const struct json_value page = get(&scene, "?from=1001&limit=3").json;
    assert_int_equal(integer_at(page, "total"), 2000);
    assert_int_equal(integer_at(page, "sums.2.payments"), 31 * 24);
    assert_int_equal(integer_at(page, "payments.0.height"), 1002);
    assert_int_equal(integer_at(page, "payments.1.height"), 999);
    assert_string_equal(text_at(page, "payments.2.txid"), text_at(page, "payments.2.id"));
    assert_int_equal(integer_at(page, "next"), 998);
    assert_int_equal(integer_at(get(&scene, "?since=2024-03-20&until=2024-03-20").json, "total"),
                     24);
}

// A renewal has only one turn, which is too short to sum these payments.
WORLD_TEST(open_page_gets_patches_for_a_long_history_and_sees_a_new_payment_at_once)
{
    const struct scene scene = begin_with_payments(world, 10000);
    struct client *page = client_new(scene.node, "page");
    const struct answer whole = get(&scene, "?limit=1");
    world_advance(world, 2 * SECOND);
    const struct json_value changes = client_read(page, "changes?since=%s", whole.reply.version);
    assert_false(json_is_null(value_at(changes, "changes.0")));
    assert_int_equal(integer_at(get(&scene, "?limit=1").json, "total"), 10000);
    rig_submit(rig_start(scene.node, "ana"), SHARE_BLOCK);
    world_advance(world, 10 * SECOND);
    assert_int_equal(integer_at(get(&scene, "?limit=1").json, "total"), 10001);
}

WORLD_TEST(only_the_file_in_a_document_has_a_limit)
{
    const struct scene scene = begin_with_payments(world, 80000);
    assert_int_equal(get(&scene, "/file?price=5").status, 400);
    assert_true(strlen(get(&scene, ".csv?price=5").text) > 16u << 20);
}
