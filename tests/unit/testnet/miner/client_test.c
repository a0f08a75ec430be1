#include "testnet/miner/client.h"

#include <stdio.h>
#include <string.h>
#include "node/coin/pow/target.h"
#include "tests/support/unit.h"
#include "tests/unit/testnet/miner/client_fixture.h"

UNIT_TEST(login_goes_one_step_after_the_other)
{
    struct client_fixture f;
    client_set_up(&f);
    client_connect(&f);
    assert_sent(&f,
                "{\"id\":1,\"method\":\"mining.configure\",\"params\":[[\"version-rolling\"],"
                "{\"version-rolling.mask\":\"1fffe000\",\"version-rolling.min-bit-count\":1}]}");
    assert_true(pool_says(&f, "{\"id\":1,\"result\":{\"version-rolling\":true,"
                              "\"version-rolling.mask\":\"00ffe000\"},\"error\":null}"));
    assert_sent(&f, "{\"id\":2,\"method\":\"mining.subscribe\",\"params\":[\"tester/1\"]}");
    assert_true(pool_says(&f, SUBSCRIBED));
    assert_sent(&f, "{\"id\":3,\"method\":\"mining.authorize\",\"params\":[\"address.worker\","
                    "\"x\"]}");
    assert_false(miner_client_has_work(f.client));
    assert_true(pool_says(&f, AUTHORIZED));
    assert_sent(&f, "");
    assert_int_equal(miner_client_state(f.client), CLIENT_MINING);
    assert_false(miner_client_has_work(f.client));
    pool_notifies(&f, "a", true);
    assert_true(miner_client_has_work(f.client));
    client_tear_down(&f);
}

UNIT_TEST(wishes_are_sent_after_the_login)
{
    struct client_fixture f;
    char text[SENT_SIZE];
    client_set_up(&f);
    f.settings.version_mask = 0;
    f.settings.wants_extranonce = true;
    f.settings.suggest_difficulty = 0.25;
    client_connect(&f);
    assert_sent(&f, "{\"id\":2,\"method\":\"mining.subscribe\",\"params\":[\"tester/1\"]}");
    pool_says(&f, SUBSCRIBED);
    client_sent(&f, text);
    pool_says(&f, AUTHORIZED);
    assert_sent(&f, "{\"id\":4,\"method\":\"mining.extranonce.subscribe\",\"params\":[]}\n"
                    "{\"id\":5,\"method\":\"mining.suggest_difficulty\",\"params\":[0.25]}");
    client_tear_down(&f);
}

UNIT_TEST(address_of_the_auxiliary_chain_follows_the_password)
{
    struct client_fixture f;
    char text[SENT_SIZE];
    client_set_up(&f);
    f.settings.version_mask = 0;
    f.settings.doge = "none";
    client_connect(&f);
    client_sent(&f, text);
    pool_says(&f, SUBSCRIBED);
    assert_sent(&f, "{\"id\":3,\"method\":\"mining.authorize\",\"params\":[\"address.worker\","
                    "\"x,doge=none\"]}");
    client_tear_down(&f);
}

UNIT_TEST(whole_reason_of_a_refusal_is_kept)
{
    struct client_fixture f;
    char reason[257], line[400];
    memset(reason, 'r', sizeof reason - 1);
    reason[sizeof reason - 1] = '\0';
    client_set_up(&f);
    f.settings.version_mask = 0;
    client_connect(&f);
    pool_says(&f, SUBSCRIBED);
    snprintf(line, sizeof line, "{\"id\":3,\"result\":false,\"error\":[24,\"%s\",null]}", reason);
    assert_false(pool_says(&f, line));
    assert_non_null(strstr(miner_client_error(f.client), reason));
    client_tear_down(&f);
}

UNIT_TEST(job_with_too_many_bytes_before_the_extranonce_is_ignored)
{
    struct client_fixture f;
    struct client_task task;
    client_set_up_mining(&f); // jobs have 5 such bytes
    f.settings.coinbase1_max = 4;
    pool_notifies(&f, "j2", true);
    assert_string_equal(f.printed, "job ignored: 5 bytes before the extranonce, limit 4");
    assert_true(miner_client_take(f.client, 1, &task));
    assert_string_equal(task.job_id, "j1");
    f.settings.coinbase1_max = 5;
    pool_notifies(&f, "j3", true);
    assert_true(miner_client_take(f.client, 1, &task));
    assert_string_equal(task.job_id, "j3");
    client_tear_down(&f);
}

UNIT_TEST(silence_on_configure_is_no_obstacle)
{
    struct client_fixture f;
    char text[SENT_SIZE];
    client_set_up(&f);
    client_connect(&f);
    client_sent(&f, text);
    assert_true(miner_client_tick(f.client, f.now_us + 4 * SECOND_US));
    assert_sent(&f, "");
    assert_true(miner_client_tick(f.client, f.now_us + 5 * SECOND_US));
    assert_sent(&f, "{\"id\":2,\"method\":\"mining.subscribe\",\"params\":[\"tester/1\"]}");
    client_tear_down(&f);
}

UNIT_TEST(error_on_configure_means_no_rolling)
{
    struct client_fixture f;
    struct client_task task;
    struct scan_hit hit = {.nonce = 7};
    char text[SENT_SIZE];
    client_set_up(&f);
    client_connect(&f);
    pool_says(&f, "{\"id\":1,\"result\":null,\"error\":[-3,\"Method not found\",null]}");
    pool_says(&f, SUBSCRIBED);
    pool_says(&f, AUTHORIZED);
    pool_notifies(&f, "a", true);
    client_sent(&f, text);
    assert_true(miner_client_take(f.client, 100, &task));
    assert_int_equal(task.version, 0x20000000);
    miner_client_found(f.client, &task, &hit, f.now_us);
    assert_sent(&f, "{\"id\":101,\"method\":\"mining.submit\",\"params\":[\"address.worker\",\"a\","
                    "\"00000000\",\"504e86ed\",\"00000007\"]}");
    client_tear_down(&f);
}

UNIT_TEST(share_is_submitted_with_all_that_makes_its_header)
{
    struct client_fixture f;
    struct client_task task;
    struct scan_hit hit = {.nonce = 0xb2957c02};
    client_set_up_mining(&f);
    assert_true(miner_client_take(f.client, 1000, &task));
    assert_int_equal(task.first, 0);
    assert_int_equal(task.count, 1000);
    assert_int_equal(task.version & ~0x1fffe000u, 0x20000000);
    struct u256 half = target_from_difficulty(0.5, pow_algorithm(POW_SHA256D));
    assert_int_equal(u256_compare(&task.work.target, &half), 0);
    miner_client_found(f.client, &task, &hit, f.now_us);
    char expected[300];
    snprintf(expected, sizeof expected,
             "{\"id\":101,\"method\":\"mining.submit\",\"params\":[\"address.worker\",\"j1\","
             "\"00000000\",\"504e86ed\",\"b2957c02\",\"%08x\"]}",
             task.version & 0x1fffe000);
    assert_sent(&f, expected);
    assert_int_equal(miner_client_pending(f.client), 1);
    // The header is the one that the submission describes.
    struct header header = header_decode(task.work.header);
    assert_int_equal(header.version, task.version);
    assert_int_equal(header.time, 0x504e86ed);
    uint8_t coinbase[] = {1, 0, 0, 0, 1, 8, 0, 0, 2, 0, 0, 0, 0, 7, 0x2f};
    struct hash256 root = sha256d(coinbase, sizeof coinbase);
    assert_true(hash_equal(&root, &header.merkle_root));
    client_tear_down(&f);
}

UNIT_TEST(counter_restarts_with_each_job)
{
    struct client_fixture f;
    struct client_task first, again;
    client_set_up_mining(&f);
    assert_true(miner_client_take(f.client, 1, &first));
    pool_notifies(&f, "j2", false);
    assert_true(miner_client_take(f.client, 1, &again));
    assert_string_equal(again.job_id, "j2");
    assert_memory_equal(again.work.header, first.work.header, HEADER_SIZE);
    client_tear_down(&f);
}

UNIT_TEST(no_nonce_is_handed_out_twice)
{
    struct client_fixture f;
    struct client_task task, before;
    client_set_up_mining(&f);
    assert_true(miner_client_take(f.client, UINT64_C(1) << 40, &before));
    assert_int_equal(before.count, 0x400000); // with rolled versions a header is left early
    for (int i = 0; i < 1000; i++) {
        assert_true(miner_client_take(f.client, 0x300000, &task));
        bool is_same_header = memcmp(task.work.header, before.work.header, 76) == 0;
        if (is_same_header)
            assert_true(task.first == before.first + before.count);
        else
            assert_int_equal(task.first, 0);
        assert_true(is_same_header ||
                    memcmp(task.extranonce2, before.extranonce2, sizeof task.extranonce2) != 0);
        before = task;
    }
    client_tear_down(&f);
}

UNIT_TEST(difficulty_counts_from_the_next_job_on)
{
    struct client_fixture f;
    struct client_task before, after;
    client_set_up_mining(&f);
    miner_client_take(f.client, 10, &before);
    pool_says(&f, "{\"id\":null,\"method\":\"mining.set_difficulty\",\"params\":[1e3]}");
    miner_client_take(f.client, 10, &after);
    assert_int_equal(u256_compare(&before.work.target, &after.work.target), 0);
    pool_notifies(&f, "j2", false);
    miner_client_take(f.client, 10, &after);
    struct u256 wanted = target_from_difficulty(1000, pow_algorithm(POW_SHA256D));
    assert_int_equal(u256_compare(&after.work.target, &wanted), 0);
    client_tear_down(&f);
}

UNIT_TEST(extranonce_counts_from_the_next_job_on)
{
    struct client_fixture f;
    struct client_task task;
    client_set_up_mining(&f);
    miner_client_take(f.client, 10, &task);
    assert_true(pool_says(&f, "{\"id\":null,\"method\":\"mining.set_extranonce\",\"params\":"
                              "[\"aabb\",8]}"));
    miner_client_take(f.client, 10, &task);
    assert_int_equal(task.extranonce2_size, 4);
    pool_notifies(&f, "j1", false); // even with the same id
    miner_client_take(f.client, 10, &task);
    assert_int_equal(task.extranonce2_size, 8);
    client_tear_down(&f);
}

UNIT_TEST(shares_of_old_jobs_count_until_a_clean_one_comes)
{
    struct client_fixture f;
    struct client_task task;
    struct scan_hit hit = {.nonce = 1};
    char text[SENT_SIZE];
    client_set_up_mining(&f);
    miner_client_take(f.client, 10, &task);
    pool_notifies(&f, "j2", false);
    miner_client_found(f.client, &task, &hit, f.now_us);
    assert_non_null(strstr(client_sent(&f, text), "\"j1\""));
    pool_notifies(&f, "j3", true);
    miner_client_found(f.client, &task, &hit, f.now_us);
    assert_sent(&f, "");
    assert_int_equal(f.stats.submitted, 1);
    assert_int_equal(f.stats.discarded, 1);
    client_tear_down(&f);
}

UNIT_TEST(answers_are_counted_by_what_they_say)
{
    static const char *const answers[] = {
        "{\"id\":101,\"result\":true,\"error\":null}",
        "{\"id\":102,\"result\":null,\"error\":[23,\"Low difficulty share\",null]}",
        "{\"id\":103,\"result\":false,\"error\":null}",
        "{\"id\":104,\"error\":{\"code\":21,\"message\":\"Stale\"}}",
        "{\"id\":105,\"result\":null,\"error\":\"plainly no\"}",
        "{\"id\":106,\"result\":true}",
        "{\"id\":106,\"result\":true}", // twice
        "{\"id\":999,\"result\":true}", // never asked
        "{\"id\":107,\"result\":null,\"error\":[{},[]]}",
        "{\"id\":\"108\",\"result\":true}", // not our id
        "{\"id\":-1,\"result\":true}",
        "{\"result\":true}",
    };
    struct client_fixture f;
    struct client_task task;
    client_set_up_mining(&f);
    miner_client_take(f.client, 1000, &task);
    for (uint32_t i = 0; i < 8; i++) {
        struct scan_hit hit = {.nonce = i};
        miner_client_found(f.client, &task, &hit, f.now_us);
    }
    f.now_us += 3000;
    for (size_t i = 0; i < sizeof answers / sizeof answers[0]; i++)
        assert_true(pool_says(&f, answers[i]));
    assert_int_equal(f.stats.submitted, 8);
    assert_int_equal(f.stats.accepted, 2);
    assert_int_equal(f.stats.rejected, 5);
    assert_int_equal(miner_client_pending(f.client), 1);
    assert_string_equal(f.stats.reasons[0].text, "23 Low difficulty share");
    assert_string_equal(f.stats.reasons[1].text, "no reason");
    assert_string_equal(f.stats.reasons[2].text, "21 Stale");
    assert_string_equal(f.stats.reasons[3].text, "plainly no");
    assert_string_equal(f.stats.reasons[4].text, "no text");
    // Two shares of difficulty 0.5 are 2^32 hashes.
    assert_true(f.stats.accepted_work > 4.29e9 && f.stats.accepted_work < 4.3e9);
    assert_true(stats_latency_ms(&f.stats, 1) >= 3);
    miner_client_end(f.client);
    assert_int_equal(f.stats.unanswered, 1);
    client_tear_down(&f);
}

UNIT_TEST(unanswered_shares_are_counted_when_too_many_wait)
{
    struct client_fixture f;
    struct client_task task;
    client_set_up_mining(&f);
    miner_client_take(f.client, 1000, &task);
    for (uint32_t i = 0; i < 300; i++) {
        struct scan_hit hit = {.nonce = i};
        miner_client_found(f.client, &task, &hit, f.now_us);
    }
    assert_int_equal(miner_client_pending(f.client), 256);
    assert_int_equal(f.stats.unanswered, 44);
    miner_client_end(f.client);
    assert_int_equal(f.stats.unanswered, 300);
    client_tear_down(&f);
}

UNIT_TEST(share_good_enough_for_the_bits_is_a_block)
{
    struct client_fixture f;
    struct client_task task;
    struct scan_hit hit = {.nonce = 1};
    client_set_up_mining(&f);
    miner_client_take(f.client, 10, &task);
    memset(hit.hash.bytes, 0xff, 28);
    miner_client_found(f.client, &task, &hit, f.now_us);
    assert_int_equal(f.stats.blocks, 0);
    memset(hit.hash.bytes + 20, 0, 12);
    miner_client_found(f.client, &task, &hit, f.now_us);
    assert_int_equal(f.stats.blocks, 1);
    client_tear_down(&f);
}

UNIT_TEST(session_is_taken_up_again)
{
    struct client_fixture f;
    char text[SENT_SIZE];
    client_set_up_mining(&f);
    miner_client_end(f.client);
    assert_false(miner_client_has_work(f.client));
    f.settings.version_mask = 0;
    client_sent(&f, text);
    client_connect(&f);
    assert_sent(&f, "{\"id\":2,\"method\":\"mining.subscribe\",\"params\":[\"tester/1\",\"s1\"]}");
    // Refused: without it next time.
    assert_false(pool_says(&f, "{\"id\":2,\"result\":null,\"error\":[20,\"no session\",null]}"));
    assert_string_equal(miner_client_error(f.client),
                        "pool refused the subscription: 20 no session");
    client_connect(&f);
    assert_sent(&f, "{\"id\":2,\"method\":\"mining.subscribe\",\"params\":[\"tester/1\"]}");
    client_tear_down(&f);
}

UNIT_TEST(hits_of_an_earlier_connection_are_discarded)
{
    struct client_fixture f;
    struct client_task task;
    struct scan_hit hit = {.nonce = 1};
    client_set_up_mining(&f);
    miner_client_take(f.client, 10, &task);
    miner_client_end(f.client);
    miner_client_found(f.client, &task, &hit, f.now_us);
    client_connect(&f);
    pool_says(&f, SUBSCRIBED);
    miner_client_found(f.client, &task, &hit, f.now_us);
    assert_int_equal(f.stats.discarded, 2);
    assert_int_equal(f.stats.submitted, 0);
    client_tear_down(&f);
}
