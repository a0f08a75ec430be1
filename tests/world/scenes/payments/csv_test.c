// The CSV files of payments and statements, as a user downloads or prints them.
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"
#include "tests/world/command.h"

#define BOM "\xef\xbb\xbf"

static const char *download(const struct scene *scene, const char *file)
{
    struct answer answer =
        client_get(client_new(scene->node, "visitor"),
                   world_text(scene->world, "addresses/%s/%s", rig_address(scene->rig), file));
    assert_int_equal(answer.status, 200);
    assert_string_equal(answer.reply.content_type, "text/csv; charset=utf-8");
    return answer.text;
}

// A block in the first minute of 2027 by UTC. It pays 50 coins and some fees to the scene's miner.
static struct coin_block find_block(const struct scene *scene)
{
    rig_submit(scene->rig, SHARE_BLOCK);
    struct coin_block block = coin_daemon_tip(scene->daemon);
    world_advance(scene->world, SECOND);
    return block;
}

// The digits after the decimal point.
static int fees_of(struct coin_block block)
{
    return (int)(block.value_sats - 5000000000);
}

// The test cannot choose the second of a block.
static void assert_matches(const char *text, const char *pattern)
{
    size_t i = 0;
    while (text[i] != '\0' && (pattern[i] == text[i] || pattern[i] == '?'))
        i++;
    if (text[i] != pattern[i])
        assert_string_equal(text, pattern);
}

WORLD_TEST(payments_are_listed_oldest_first_without_orphans_and_those_of_others)
{
    struct scene scene = scene_begin(world);
    const char *address = rig_address(scene.rig);
    struct coin_block first = find_block(&scene), second = find_block(&scene);
    struct rig *ben = rig_start(scene.node, "ben");
    rig_submit(ben, SHARE_BLOCK);
    const struct coin_block orphan = find_block(&scene);
    coin_daemon_reorganise(scene.daemon, 1);
    world_advance(world, SECOND);
    rig_submit(scene.rig, SHARE_LINK);
    world_advance(world, 10 * SECOND);
    const char *file = download(&scene, "payments.csv");
    assert_matches(file,
                   world_text(world,
                              BOM "date (UTC),coin,block,hash,amount,address,txid,mature\r\n"
                                  "2027-01-01 00:00:??,devchain,2101,%s,50.%08d,%s,%s,false\r\n"
                                  "2027-01-01 00:00:??,devchain,2102,%s,50.%08d,%s,%s,false\r\n",
                              first.id, fees_of(first), address, first.txid, second.id,
                              fees_of(second), address, second.txid));
    assert_string_equal(shoal_run(scene.node, "payouts --csv %s", address), file);
    assert_string_equal(
        text_at(client_read(client_new(scene.node, "visitor"), "addresses/%s/payments", address),
                "payments.0.txid"),
        second.txid);
    const struct json_value page =
        client_read(client_new(scene.node, "visitor"), "addresses/%s/payments", address);
    assert_int_equal(integer_at(page, "sums.0.payments"), 2);
    assert_int_equal(count_at(page, "orphaned"), 1);
    assert_string_equal(text_at(page, "orphaned.0.id"), orphan.id);
    assert_contains(shoal_run(scene.node, "payouts %s", address), "\norphaned");
    const char *of_all = shoal_run(scene.node, "payouts --csv");
    assert_memory_equal(of_all, file, strlen(file));
    assert_contains(of_all + strlen(file), rig_address(ben));
}

static size_t count_of(const char *text, const char *part)
{
    size_t count = 0;
    for (const char *at = text; (at = strstr(at, part)) != nullptr; at++)
        count++;
    return count;
}

// The end of the row for what the daemon's newest block pays to the address.
static const char *row_of_tip(struct world *world, const struct coin_daemon *daemon,
                              const char *address)
{
    struct coin_block block = coin_daemon_tip(daemon);
    long long sats = coin_daemon_paid(daemon, block.height, address);
    assert_true(sats > 0);
    return world_text(world, ",%lld,%s,%lld.%08lld,%s,%s,", (long long)block.height, block.id,
                      sats / 100000000, sats % 100000000, address, block.txid);
}

WORLD_TEST(payments_of_both_coins_are_those_of_their_blocks_and_listed_once)
{
    struct scene scene = scene_prepare_merged(world);
    scene_start(&scene);
    scene_wake_pool(&scene);
    struct rig *ben = rig_new(scene.node, &(struct rig_options){.name = "ben", .aux_name = "ana"});
    struct rig *cleo = rig_start(scene.node, "cleo");
    assert_true(rig_connect(ben));
    world_until(world, rig_has_job(ben), SECOND);
    assert_string_equal(rig_aux_address(ben), rig_aux_address(scene.rig));
    rig_submit(ben, SHARE_LINK);
    rig_submit(cleo, SHARE_LINK);
    scene_share_payouts(&scene);
    rig_submit(ben, SHARE_BLOCK);

    const char *rows[] = {row_of_tip(world, scene.daemon, rig_address(scene.rig)),
                          row_of_tip(world, scene.daemon, rig_address(ben)),
                          row_of_tip(world, scene.daemon, rig_address(cleo)),
                          row_of_tip(world, scene.aux_daemon, rig_aux_address(cleo)),
                          row_of_tip(world, scene.aux_daemon, rig_aux_address(ben))};
    world_advance(world, 10 * SECOND);
    coin_daemon_mine(scene.aux_daemon, 1); // payments on that chain are recorded at its next block
    world_advance(world, 10 * SECOND);
    const char *of_all = shoal_run(scene.node, "payouts --csv");
    for (size_t i = 0; i < 5; i++)
        assert_contains(of_all, rows[i]);
    assert_int_equal(count_of(of_all, "\r\n"), 1 + 5 + 1); // with heading and scope
    const char *path =
        world_text(world, "addresses/%s/payments.csv?coin=aux", rig_aux_address(ben));
    const char *file = client_get(client_new(scene.node, "visitor"), path).text;
    assert_contains(file, rows[4]);
    assert_int_equal(count_of(file, "\r\n"), 1 + 1);
}

WORLD_TEST(date_year_and_price_follow_the_time_zone_of_the_user)
{
    struct scene scene = scene_begin(world);
    const char *address = rig_address(scene.rig);
    const struct coin_block block = find_block(&scene);
    const char *id = block.id;
    const char *file = download(&scene, "payments.csv?zone=-05:00&since=2026&until=2026&"
                                        "format=decimal-comma&price=2026-12+2.5+2027-01+10");
    assert_matches(
        file,
        world_text(world,
                   BOM "date (UTC-05:00);coin;block;hash;amount;address;price;value;txid;mature\r\n"
                       "2026-12-31 19:00:??;devchain;2101;%s;50,%08d;%s;2,5;"
                       "125,00;%s;false\r\n",
                   id, fees_of(block), address, block.txid));
    assert_string_equal(shoal_run(scene.node,
                                  "payouts --csv %s --zone=-05:00 --from 2026 --to 2026 --format "
                                  "decimal-comma --price 2026-12=2.5;2027-01=10",
                                  address),
                        file);
    assert_contains(download(&scene, "payments.csv?price=2026-12+2.5+2027-01+10"), ",10,500.00,");
    assert_null(strstr(download(&scene, "payments.csv?until=2026"), id));
    assert_null(strstr(download(&scene, "payments.csv?zone=-05:00&since=2027"), id));
}

WORLD_TEST(old_price_is_noted_in_the_file_and_in_the_terminal)
{
    struct scene scene = scene_begin(world);
    find_block(&scene);
    const char *note = "The payment of devchain on 2027-01-01 has a price that is 8 days old";
    struct command_output output =
        shoal_try(scene.node, "payouts --csv %s --price 2026-12-24=2", rig_address(scene.rig));
    assert_int_equal(output.status, 0);
    assert_contains(output.out, world_text(world, "\r\nNote: %s", note));
    assert_contains(output.error, note);
    assert_string_equal(download(&scene, "payments.csv?price=2026-12-24+2"), output.out);
}

WORLD_TEST(statement_divides_a_sum_by_the_work_of_each_worker_and_defuses_names)
{
    struct scene scene = scene_begin(world);
    rig_submit(rig_start(scene.node, "ana.-1"), SHARE_PLAIN);
    rig_submit(rig_start(scene.node, "ben.other"), SHARE_PLAIN);
    for (int i = 0; i < 3; i++)
        rig_submit(scene.rig, SHARE_PLAIN);
    world_advance(world, MINUTE);
    const char *file = download(&scene, "statement.csv?sum=100.04&decimals=2&format=semicolon");
    assert_string_equal(file, BOM "worker;shares;percent;amount\r\n"
                                  "'-1;0.000000001;25.0000;25.01\r\n"
                                  "rig;0.000000003;75.0000;75.03\r\n");
    assert_string_equal(shoal_run(scene.node,
                                  "statement %s --csv --sum 100.04 --decimals 2 --format semicolon",
                                  rig_address(scene.rig)),
                        file);
    assert_string_equal(download(&scene, "statement.csv?until=2026"),
                        BOM "worker,shares,percent,amount\r\n");
}

// Finds a block within a minute after this time of 2027 by UTC, and returns its id.
static const char *find_block_at(const struct scene *scene, int month, int day, int minutes)
{
    struct tm date = {.tm_year = 127, .tm_mon = month - 1, .tm_mday = day, .tm_min = minutes};
    int64_t now_s = integer_at(shoal_ask(scene->node, "status"), "now");
    shoal_stop(scene->node);
    coin_daemon_stop(scene->daemon);
    world_advance(scene->world, (timegm(&date) - now_s) * SECOND);
    coin_daemon_start(scene->daemon);
    coin_daemon_mine(scene->daemon, 1);
    shoal_start(scene->node);
    scene_await_work(scene->node);
    assert_true(rig_connect(scene->rig));
    world_until(scene->world, rig_has_job(scene->rig), SECOND);
    return find_block(scene).id;
}

// London has summer time from March 28 to October 31, and its tax year ends with April 5.
WORLD_TEST(named_zone_follows_summer_time_around_midnight)
{
    static const struct {
        int month, day, minutes;
        const char *local;
    } times[] = {
        {3, 27, 23 * 60 + 30, "2027-03-27 23:3"},  {3, 28, 23 * 60 + 30, "2027-03-29 00:3"},
        {4, 5, 22 * 60 + 50, "2027-04-05 23:5"},   {4, 5, 23 * 60 + 10, "2027-04-06 00:1"},
        {10, 30, 23 * 60 + 30, "2027-10-31 00:3"}, {10, 31, 23 * 60 + 30, "2027-10-31 23:3"},
    };
    struct scene scene = scene_begin(world);
    const char *ids[6];
    for (size_t i = 0; i < 6; i++)
        ids[i] = find_block_at(&scene, times[i].month, times[i].day, times[i].minutes);
    world_advance(world, 10 * SECOND);
    const char *file =
        download(&scene, "payments.csv?zone=Europe%2FLondon&price=2027+1+2027-04-06+2");
    assert_contains(file, BOM "date (Europe/London),");
    for (size_t i = 0; i < 6; i++) {
        const char *row = strstr(file, world_text(world, "\r\n%s", times[i].local));
        assert_non_null(row);
        assert_true(strstr(row, ids[i]) < strstr(row + 1, "\r\n"));
    }
    assert_int_equal(count_of(file, ",1,50.00,"), 3);
    assert_int_equal(count_of(file, ",2,100.00,"), 3);
    assert_string_equal(
        shoal_run(scene.node, "payouts --csv %s --zone europe/london --price 2027=1;2027-04-06=2",
                  rig_address(scene.rig)),
        file);
    const char *year = shoal_run(scene.node, "payouts --csv --zone Europe/London --to 2027-04-05");
    assert_contains(year, ids[2]);
    assert_null(strstr(year, ids[3]));
    struct json_value days = client_read(
        client_new(scene.node, "visitor"),
        "addresses/%s/payments?zone=EUROPE/LONDON&since=2027-10-31", rig_address(scene.rig));
    assert_string_equal(text_at(days, "zone"), "Europe/London");
    assert_int_equal(integer_at(days, "total"), 2);
    struct command_output wrong = shoal_try(scene.node, "payouts --csv --zone Europe/Atlantis");
    assert_int_equal(wrong.status, 2);
    assert_contains(wrong.error, "not a known time zone");
}

WORLD_TEST(file_has_the_block_of_a_miner_that_was_new_when_the_node_crashed)
{
    struct scene scene = scene_begin(world);
    world_advance(world, 10 * SECOND);
    struct rig *ben = rig_start_with(scene.node, "ben", RIG_ANY, "solo");
    rig_submit(ben, SHARE_BLOCK);
    const char *id = coin_daemon_tip(scene.daemon).id;
    shoal_kill(scene.node);
    shoal_start(scene.node);
    world_advance(world, 10 * SECOND);
    assert_true(
        truth_at(client_read(client_new(scene.node, "visitor"), "addresses/%s", rig_address(ben)),
                 "is_known_here"));
    assert_contains(shoal_run(scene.node, "payouts --csv"), id);
}

WORLD_TEST(plain_file_tells_when_a_payment_is_mature)
{
    struct scene scene = scene_begin(world);
    struct coin_block block = find_block(&scene);
    const char *address = rig_address(scene.rig);
    for (int is_mature = 0; is_mature <= 1; is_mature++) {
        const char *file = download(&scene, "payments.csv?format=plain");
        assert_matches(file, world_text(world,
                                        "time,coin,height,hash,amount,address,is_mature,txid\n"
                                        "2027-01-01T00:00:??Z,devchain,2101,%s,50.%08d,%s,%s,%s\n",
                                        block.id, fees_of(block), address,
                                        is_mature ? "true" : "false", block.txid));
        assert_string_equal(shoal_run(scene.node, "payouts --csv --format plain"), file);
        assert_string_equal(shoal_run(scene.node, "payouts --csv --format plain %s", address),
                            file);
        coin_daemon_mine(scene.daemon, is_mature ? 0 : 100);
        world_advance(world, 10 * SECOND);
    }
}

WORLD_TEST(file_of_work_has_each_day_and_defuses_names_for_spreadsheets)
{
    struct scene scene = scene_begin(world);
    const char *address = rig_address(scene.rig);
    rig_submit(rig_start(scene.node, "ana.-1"), SHARE_PLAIN);
    find_block_at(&scene, 1, 3, 0);
    assert_string_equal(shoal_run(scene.node, "work --format semicolon"),
                        world_text(world,
                                   BOM "day (UTC);address;worker;shares\r\n"
                                       "2027-01-01;%s;'-1;0.000000001\r\n"
                                       "2027-01-03;%s;rig;0.000000001\r\n",
                                   address, address));
    const char *file = shoal_run(scene.node, "work --format plain --to 2027-01-02");
    assert_contains(file,
                    world_text(world, "day,address,worker,shares\n2027-01-01,%s,'-1,", address));
    assert_int_equal(count_of(file, "\n"), 1 + 1);
    assert_true(strtod(strrchr(file, ',') + 1, nullptr) > 0);
    assert_string_equal(shoal_run(scene.node, "work --format plain --from 2027-01-04"),
                        "day,address,worker,shares\n");
}
