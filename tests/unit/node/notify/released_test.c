// The records that release 7abf79fc wrote stay readable. They have numbers for kinds.
#include "node/notify/receivers/outbox.h"
#include "node/notify/detectors/detectors.h"
#include "node/base/encoding/hex.h"
#include "tests/support/store_memory.h"
#include "tests/support/unit.h"
#include "tests/unit/node/notify/small_farm.h"

#define KIND_AT 16 // after version, receiver and topic

static const char message_key[] = "6e6f746966792d6f75740000018bcfe56800";
static const char message_record[] =
    "0101020304050607080500746f706963050068e5cf8b01000005005469746c650500546578742e04006263317104"
    "006469736b0400610a620a020000000000000005000000000000004d00000000000000";
// An hour after farm_open: rig000 is away, rig001 slow, rig002 has rejects and rig003 costs more
// than it earns. The disk has a problem, and block 9 has paid 700 satoshis. All was reported.
static const char watches_record[] =
    "020104006469736b160050726f626c656d2077697468206469736b20312e352e0a005265706169722069742e1071"
    "eacf8b01000000010900000000000000000000000000000003004254430100000000000000000000000000000000"
    "0000db4c0000000000001600140100000000000000000000000000000000000000bc020000000000000000000000"
    "0000000100000000000000000068e5cf8b0100000116001401000000000000000000000000000000000000000672"
    "6967303030e0fbe9cf8b010000000000000000594008160014010000000000000000000000000000000000000006"
    "72696730303300000000000000000000000000005940041600140100000000000000000000000000000000000000"
    "06726967303032000000000000000000000000000059400216001401000000000000000000000000000000000000"
    "00067269673030310000000000000000000000000000594000";

static void from_hex(const char *hex, uint8_t *out, size_t size)
{
    assert_true(hex_decode(hex, 2 * size, out, size));
}

static struct waiting_message load_message(uint8_t kind)
{
    uint8_t key[sizeof(message_key) / 2], record[sizeof(message_record) / 2];
    from_hex(message_key, key, sizeof(key));
    from_hex(message_record, record, sizeof(record));
    assert_int_equal(record[KIND_AT], 5);
    record[KIND_AT] = kind;
    struct store *store = store_memory_new();
    store_put(store, STORE_META, key, sizeof(key), record, sizeof(record));
    struct outbox *outbox = outbox_new(store);
    struct outbox_queue queue = {.id = {{1, 2, 3, 4, 5, 6, 7, 8}}};
    outbox_open_queue(outbox, &queue);
    assert_int_equal(queue.waiting, 1);
    struct waiting_message waiting = *outbox_take(outbox, &queue, (struct now){.mono = {1}});
    outbox_free(outbox);
    store_close(store);
    return waiting;
}

UNIT_TEST(waiting_message_is_read_whole)
{
    const struct waiting_message waiting = load_message(5);
    const struct notify_message *message = &waiting.message;
    assert_int_equal(waiting.number, 1700000000000);
    assert_string_equal(waiting.topic, "topic");
    assert_string_equal(message->kind->name, "worker_unprofitable");
    assert_int_equal(message->at.ms, 1700000000000);
    assert_string_equal(message->title, "Title");
    assert_string_equal(message->text, "Text.");
    assert_string_equal(message->address, "bc1q");
    assert_string_equal(message->code, "disk");
    assert_string_equal(message->workers, "a\nb\n");
    assert_int_equal(message->workers_count, 2);
    assert_int_equal(message->sats, 5);
    assert_int_equal(message->height, 77);
}

UNIT_TEST(numbers_of_kinds_keep_their_meaning)
{
    struct buffer names = buffer_init(1000);
    for (uint8_t i = 0; i < 15; i++)
        write_format(&names, "%s ", load_message(i).message.kind->name);
    write_u8(&names, 0);
    assert_string_equal((const char *)names.data,
                        "worker_away worker_back worker_low worker_usual worker_rejects "
                        "worker_unprofitable problem solved block payment best_share summary test "
                        "chain_replaced deep_fork ");
    buffer_clear(&names);
}

UNIT_TEST(codes_of_problems_stay)
{
    char codes[] = "stopping disk clock daemon aux_daemon daemon_behind aux_daemon_behind "
                   "daemon_fork no_lender aux_no_lender "
                   "work_refused aux_work_refused headers daemon_slow drained proxy "
                   "proxy_setting identity "
                   "network cut_off upstream_rejects upstream split solo paused "
                   "block_rejected "
                   "aux_block_rejected block_lost aux_block_lost "
                   "daemon_refuses aux_daemon_refuses share_refused "
                   "aux_share_refused certificate certificate_files authority_key "
                   "rule_change daemon_disagrees coin_upgrade "
                   "daemon_version template_size daemon_warning "
                   "miners_refused login_refused no_aux_address miner_banned invalid_shares "
                   "workers device_fails device_limit "
                   "lender_lost borrowing aux_borrowing lending_off "
                   "daemon_late aux_daemon_late "
                   "work_wasted aux_work_wasted miner_unserved old_tips clocks_differ "
                   "blocks_only aux_blocks_only not_credited guests_not_credited "
                   "update_reminder notify store_repaired crashes upstream_unsuited device_hot "
                   "upstream_no_aux upstream_unpaid upstream_barred device_locked apart ";
    bool is_listed[PROBLEM_KINDS_COUNT][COINS_COUNT] = {{false}};
    enum coin coin;
    char *remainder = codes;
    for (const char *code; (code = strtok_r(remainder, " ", &remainder)) != nullptr;) {
        enum problem_kind kind = view_problem_of_code(code, &coin);
        if (kind == PROBLEM_KINDS_COUNT)
            fail_msg("the code %s is gone", code);
        else
            is_listed[kind][coin] = true;
    }
    for (size_t i = 0; i < (size_t)PROBLEM_KINDS_COUNT * COINS_COUNT; i++) {
        const char *code =
            view_problem_code((enum problem_kind)(i / COINS_COUNT), (enum coin)(i % COINS_COUNT));
        enum problem_kind kind = view_problem_of_code(code, &coin);
        if (!is_listed[kind][coin])
            fail_msg("add the new code %s to this list", code);
    }
}

static void pass(struct farm *farm, struct detectors *detectors, int64_t ms)
{
    for (; ms > 0; ms -= MINUTE_MS) {
        farm_pass(farm, MINUTE_MS);
        const struct look look = farm_look(farm);
        detectors_look(detectors, &look);
    }
}

// Replaces the detectors by new ones that have read their record.
static void restart(struct farm *farm, struct detectors **detectors)
{
    struct buffer record = buffer_init(10000);
    assert_true(detectors_save(*detectors, &record));
    detectors_free(*detectors);
    *detectors = detectors_new(&farm->env, farm_happened, farm, farm->now);
    detectors_load(*detectors, record.data, record.size, false, farm->now);
    buffer_clear(&record);
}

UNIT_TEST(what_was_reported_is_not_repeated_and_its_end_is_news)
{
    static struct farm farm;
    uint8_t record[sizeof(watches_record) / 2];
    from_hex(watches_record, record, sizeof(record));
    farm_open(&farm, 4);
    farm_pass(&farm, HOUR_MS);
    farm_stop(&farm, 0);
    farm.workers[1].is_low = farm.workers[1].is_slow = true;
    farm.workers[2].has_rejects = true;
    farm.workers[3].watts = 2;
    farm.income = 1;
    farm.problems[0] = &(struct view_problem){.kind = PROBLEM_DISK, .text = "Full.", .advice = ""};
    farm.payments[farm.payments_count++] = (struct view_news){
        .payout = &farm.workers[0].payout, .coin = "BTC", .height = 9, .sats = 700};
    struct detectors *detectors = detectors_new(&farm.env, farm_happened, &farm, farm.now);
    detectors_load(detectors, record, sizeof(record), false, farm.now);
    pass(&farm, detectors, HOUR_MS);
    assert_int_equal(farm.events_count, 0);

    farm.problems[0] = nullptr;
    pass(&farm, detectors, 10 * MINUTE_MS);
    farm_expect(&farm, "solved", 1);
    restart(&farm, &detectors);
    farm.workers[0].is_mining = true;
    pass(&farm, detectors, 10 * MINUTE_MS);
    farm_expect(&farm, "worker_back", 1);
    farm.workers[1].is_low = farm.workers[1].is_slow = false;
    pass(&farm, detectors, 10 * MINUTE_MS);
    farm_expect(&farm, "worker_usual", 1);
    assert_true(farm.events[0].first.usual == 100);
    pass(&farm, detectors, 12 * HOUR_MS);
    farm_expect(&farm, "summary", 1);
    assert_int_equal(farm.events[0].first.sats, 700);
    detectors_free(detectors);
    maker_env_clear(&farm.env);
}

int main(void)
{
    setenv("TZ", "UTC", 1); // the hour of the summary
    return unit_run("tests", nullptr);
}
