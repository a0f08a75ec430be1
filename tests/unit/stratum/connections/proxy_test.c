// Many miners on one connection, as behind a farm's proxy.
#include <stdio.h>
#include "node/base/limits.h"
#include "node/coin/pow/target.h"
#include "tests/support/unit.h"
#include "tests/unit/stratum/rig.h"

static void authorize_worker(struct rig *rig, uint64_t session, size_t number)
{
    char line[300];
    snprintf(line, sizeof(line),
             "{\"id\":1,\"method\":\"mining.authorize\",\"params\":[\"" RIG_ADDRESS ".w%zu\"]}",
             number);
    rig_send(rig, session, line);
    assert_string_equal(rig_take(rig, session), "{\"id\":1,\"result\":true,\"error\":null}\n");
}

UNIT_TEST(every_worker_of_a_farm_may_come_over_one_connection)
{
    struct rig *rig = rig_started();
    struct rig_miner miner = rig_miner_open(rig, "proxy/1");
    for (size_t i = 0; i < 1000; i++) {
        authorize_worker(rig, miner.session, i);
        authorize_worker(rig, miner.session, i / 2); // each worker authorizes twice
    }
    assert_int_equal(rig_view(rig, miner.session).users_count, 1001);
    assert_string_equal(rig_view(rig, miner.session).worker, "rig");
    // The number of counted workers is limited, but all are accepted.
    for (size_t i = 1000; i <= LIMIT_SESSION_USERS; i++) {
        authorize_worker(rig, miner.session, i);
        if (i == 20000)
            assert_int_equal(rig_view(rig, miner.session).users_count, 20002);
        if (i % 100 == 0)
            rig_pass_ms(rig, 1000); // more lines at once would be a flood
        rig_take(rig, miner.session);
    }
    assert_int_equal(rig_view(rig, miner.session).users_count, LIMIT_SESSION_USERS);
    rig_free(rig);
}

// If a proxy passes the difficulty on, each of its miners should still find shares from time to
// time.
UNIT_TEST(connection_of_many_workers_is_asked_for_more_shares)
{
    struct rig *rig = rig_new("regtest");
    rig->grain_target = target_from_difficulty(1e12, pow_algorithm(POW_SHA256D));
    rig->config.difficulty_min = 1e-9;
    rig_start(rig);
    rig->worker_rate = 1000;
    struct rig_miner one = rig_miner_open(rig, "test/1");
    struct rig_miner proxy = rig_miner_open(rig, "proxy/1");
    assert_true(one.difficulty == proxy.difficulty);
    for (size_t i = 1; i < 40; i++)
        authorize_worker(rig, proxy.session, i);
    // Both continue at the same hashrate: one share of the first difficulty every four seconds.
    double first = one.difficulty;
    double work[2] = {0, 0};
    struct rig_miner *miners[2] = {&one, &proxy};
    for (int64_t ms = 0; ms < 300000; ms += 50) {
        rig_pass_ms(rig, 50);
        for (size_t i = 0; i < 2; i++) {
            rig_miner_read(miners[i]);
            work[i] += first * 50 / 4000;
            if (work[i] >= miners[i]->difficulty) {
                work[i] -= miners[i]->difficulty;
                rig_miner_share(miners[i]);
            }
        }
    }
    assert_true(one.difficulty > first / 2);
    assert_true(proxy.difficulty < one.difficulty / 20);
    assert_true(proxy.difficulty > one.difficulty / 80);
    rig_free(rig);
}
