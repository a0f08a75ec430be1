// When a start may change the pool of a data directory, and when it notes a loss of records.
// tests/world/scenes/sharechain/pool_change_test.c has whole nodes.
#include "node/io/data_store.h"
#include "node/config/values/invitation.h"
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>
#include "node/config/table.h"
#include "node/io/pool/earlier.h"
#include "node/io/pool/kept.h"
#include "sharechain/history/stored_pool.h"
#include "sharechain/pool/built_in.h"
#include "tests/support/test_folder.h"
#include "tests/support/unit.h"

struct test {
    struct test_folder folder;
    struct config config;
    struct net_loop *loop;
    struct log *log;
    bool fails_later; // a start fails after it has opened the store
    bool is_of_0_1_0; // a start saves no pool file in the store
    bool is_of_0_8_0; // a start leaves no record of its secret
    enum found loss;  // whether the last start has found the record of a loss
};

static int set_up(void **state)
{
    struct test *test = *state = calloc(1, sizeof(*test));
    test->folder = test_folder_new_in_memory();
    test->loop = net_loop_new();
    test->log = log_new_silent();
    snprintf(test->config.data, sizeof(test->config.data), "%s", test->folder.path);
    test->config.given[config_row_index(config_row_find("pool"))] = CONFIG_LAYER_FLAG;
    return 0;
}

static int tear_down(void **state)
{
    struct test *test = *state;
    net_loop_free(test->loop);
    log_free(test->log);
    test_folder_remove(&test->folder);
    free(test);
    return 0;
}

static void ignore_commit(void *)
{
}

static struct pool pool_of(uint8_t number)
{
    struct pool pool;
    struct pool_error error;
    const char name[] = {(char)('a' + number), '\0'};
    assert_true(pool_built_in_find(pool_built_in_name(0), &pool));
    assert_true(pool_set(&pool, "name", name, &error) && pool_finish(&pool, &error));
    return pool;
}

// Starts and stops a node. Pools have numbers from 1; `left` is that of leave-pool, or 0.
static bool start(struct test *test, uint8_t number, uint8_t left)
{
    struct data_store data = {.store = nullptr};
    struct error error;
    const struct pool pool = pool_of(number), leaving = pool_of(left);
    pool_earlier_id(&leaving.id, test->config.leave_pool);
    const struct data_store_options options = {test->loop, test->log, &test->config, &pool,
                                               .woken = ignore_commit};
    bool is_open = data_store_open(&data, &options, &error);
    if (is_open) {
        stored_pool_save(data.store, &pool.id);
        assert_true(test->is_of_0_1_0 || pool_kept_save_rules(data.store, &pool));
        test->loss = record_any(data.store, RECORD_FORGOTTEN, RECORD_NO_KEY);
    }
    if (is_open && !test->fails_later)
        data_store_end_start(&data);
    if (is_open && test->is_of_0_8_0)
        record_remove(data.store, RECORD_SECRET, RECORD_NO_KEY);
    data_store_close(&data);
    return is_open;
}

UNIT_TEST(change_of_pool_needs_a_confirmation_and_so_does_the_return, set_up, tear_down)
{
    struct test *test = *state;
    assert_true(start(test, 1, 0));
    assert_false(start(test, 2, 0));
    assert_true(start(test, 2, 1));
    assert_false(start(test, 1, 0));
    assert_true(start(test, 1, 2));
}

UNIT_TEST(store_without_its_pool_file_is_left_only_after_a_start_in_its_pool, set_up, tear_down)
{
    struct test *test = *state;
    test->is_of_0_1_0 = true;
    assert_true(start(test, 1, 0));
    test->is_of_0_1_0 = false;
    assert_false(start(test, 2, 1));
    assert_true(start(test, 1, 0));
    assert_true(start(test, 2, 1));
}

UNIT_TEST(failed_change_allows_only_a_return_without_a_confirmation, set_up, tear_down)
{
    struct test *test = *state;
    assert_true(start(test, 1, 0));
    test->fails_later = true;
    assert_true(start(test, 2, 1));
    assert_false(start(test, 3, 0));
    assert_true(start(test, 1, 0));
}

UNIT_TEST(only_a_marker_file_makes_a_start_note_a_loss, set_up, tear_down)
{
    struct test *test = *state;
    char path[TEST_PATH_SIZE];
    assert_true(start(test, 1, 0));
    assert_int_equal(test->loss, FOUND_NO);
    test_folder_file(&test->folder, DATA_STORE_UNSAVED_FILE, path);
    close(open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
    assert_true(start(test, 1, 0));
    assert_int_equal(test->loss, FOUND_YES);
    assert_int_equal(access(path, F_OK), -1);
}

// Sets a secret of 64 equal digits; '\0' removes it.
static void set_secret(struct test *test, char digit)
{
    memset(test->config.secret, digit, sizeof(test->config.secret) - 1);
}

// Sets `pool` to an invitation with the present secret.
static void set_invitation(struct test *test, uint8_t number)
{
    const struct pool pool = pool_of(number);
    struct invitation invitation = {.pool_size = 0};
    struct buffer canonical = buffer_init_fixed(invitation.pool, sizeof(invitation.pool));
    pool_write_canonical(&pool, &canonical);
    invitation.pool_size = canonical.size;
    memcpy(invitation.secret, test->config.secret, sizeof(invitation.secret));
    assert_true(invitation_encode(&invitation, test->config.pool));
}

UNIT_TEST(store_that_does_not_know_its_secret_is_left_only_after_a_start_in_its_pool, set_up,
          tear_down)
{
    struct test *test = *state;
    test->is_of_0_8_0 = true;
    assert_true(start(test, 1, 0));
    test->is_of_0_8_0 = false;
    assert_false(start(test, 2, 1));
    assert_true(start(test, 1, 0));
    assert_true(start(test, 2, 1));
}

UNIT_TEST(next_pool_gets_the_secret_only_from_its_own_invitation, set_up, tear_down)
{
    struct test *test = *state;
    set_secret(test, 'a');
    assert_true(start(test, 1, 0));
    assert_false(start(test, 2, 1));
    set_secret(test, 'A');
    assert_false(start(test, 2, 1));
    set_secret(test, 'b');
    assert_true(start(test, 2, 1));
    assert_false(start(test, 1, 2));
    set_invitation(test, 3);
    assert_true(start(test, 3, 2));
}

UNIT_TEST(successor_of_a_private_pool_needs_a_secret_or_an_invitation, set_up, tear_down)
{
    struct test *test = *state;
    set_secret(test, 'a');
    assert_true(start(test, 1, 0));
    set_secret(test, '\0');
    assert_false(start(test, 2, 1));
    set_invitation(test, 2);
    assert_true(start(test, 2, 1));
}

UNIT_TEST(pool_that_was_opened_has_an_open_successor, set_up, tear_down)
{
    struct test *test = *state;
    set_secret(test, 'a');
    assert_true(start(test, 1, 0));
    set_secret(test, '\0');
    assert_true(start(test, 1, 0));
    assert_true(start(test, 2, 1));
}

UNIT_TEST(failed_start_without_the_secret_does_not_open_the_pool, set_up, tear_down)
{
    struct test *test = *state;
    set_secret(test, 'a');
    assert_true(start(test, 1, 0));
    set_secret(test, '\0');
    test->fails_later = true;
    assert_true(start(test, 1, 0));
    set_secret(test, 'a');
    assert_false(start(test, 2, 1));
}

UNIT_TEST(secret_that_a_restore_has_kept_enters_no_other_pool, set_up, tear_down)
{
    struct test *test = *state;
    char path[TEST_PATH_SIZE];
    set_secret(test, 'a');
    assert_true(start(test, 1, 0));
    set_secret(test, 'b');
    test_folder_file(&test->folder, DATA_STORE_RESTORED_FILE, path);
    close(open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
    assert_false(start(test, 2, 1));
    test->fails_later = true;
    assert_true(start(test, 1, 0));
    assert_false(start(test, 2, 1));
    set_secret(test, 'c');
    assert_true(start(test, 2, 1));
}
