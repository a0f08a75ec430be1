// What a running node hands to `shoal backup`.
#include "node/api/actions/backup.h"
#include <fcntl.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>
#include "node/api/actions/backup_files.h"
#include "node/config/table.h"
#include "node/io/data_store.h"
#include "sharechain/store/copy.h"
#include "sharechain/store/record.h"
#include "tests/support/raw_store.h"
#include "tests/support/settle.h"
#include "tests/support/store_memory.h"
#include "tests/support/test_folder.h"
#include "tests/support/unit.h"
#include "tests/unit/node/node_fixture.h"

#define RECORDS      4000u // several parts
#define RECORD_SIZE  1000u
#define ANSWER_MAX   (16u << 20)
#define TOKENS_MAX   64
#define SECRET_VALUE "hush"

struct test {
    struct node_fixture fixture;
    struct test_folder data, chain;
    struct store *store; // that of the fixture comes back at the end
    struct store *copy;  // in memory
    struct buffer answer;
};

static int set_up(void **state)
{
    struct test *test = calloc(1, sizeof(*test));
    uint8_t record[RECORD_SIZE] = {};
    struct error error;
    assert_non_null(test);
    node_fixture_open(&test->fixture);
    struct idle_node *node = &test->fixture.node;
    test->data = test_folder_new();
    test->chain = test_folder_new();
    node->access = access_open(test->data.path, &node->env, &error);
    assert_non_null(node->access);
    test->store = node->store;
    node->store = store_lmdb_open(&(struct store_lmdb_options){.path = test->chain.path}, &error);
    assert_non_null(node->store);
    for (uint32_t i = 0; i < RECORDS; i++)
        store_put(node->store, STORE_SHARES, &i, sizeof(i), record, sizeof(record));
    assert_true(store_settle(node->store, SETTLE_MS));
    idle_node_sources(node);
    test->copy = store_memory_new();
    test->answer = buffer_init(ANSWER_MAX);
    *state = test;
    return 0;
}

static int tear_down(void **state)
{
    struct test *test = *state;
    struct idle_node *node = &test->fixture.node;
    char path[TEST_PATH_SIZE];
    store_copy_end(node->actions.copy);
    store_close(node->store);
    node->store = test->store;
    idle_node_sources(node);
    access_close(node->access);
    unlink(test_folder_file(&test->data, "accounts.lock", path));
    unlink(test_folder_file(&test->data, "audit.log", path));
    test_folder_remove(&test->data);
    test_folder_remove(&test->chain);
    store_close(test->copy);
    buffer_clear(&test->answer);
    node_fixture_close(&test->fixture);
    free(test);
    return 0;
}

static void take_answer(struct access_task *task)
{
    struct test *test = task->caller.context;
    if (task->change.problem.status != 0)
        api_problem_write(task->change.problem.detail.text, &test->answer);
    else
        write_bytes(&test->answer, task->document.data, task->document.size);
}

// The answer to a client. Without a loop it comes at once.
static struct json *ask(struct test *test, const char *command, uint64_t client)
{
    const struct access_caller caller = {take_answer, test, client};
    buffer_reset(&test->answer);
    assert_true(backup_answer(&test->fixture.node.actions, command, &caller));
    struct json *json = json_parse((const char *)test->answer.data, test->answer.size, TOKENS_MAX);
    assert_non_null(json);
    return json;
}

static void apply(struct test *test, struct json_value entries)
{
    size_t size;
    struct text_span text = json_raw(entries);
    uint8_t *part = malloc(text.size + 1);
    assert_int_equal(sodium_base642bin(part, text.size, text.at, text.size, nullptr, &size, nullptr,
                                       sodium_base64_VARIANT_ORIGINAL),
                     0);
    assert_true(store_copy_apply(test->copy, part, size));
    free(part);
}

static bool count(void *context, const void *, size_t, const void *, size_t value_size)
{
    assert_int_equal(value_size, RECORD_SIZE);
    ++*(uint32_t *)context;
    return true;
}

UNIT_TEST(client_gets_configuration_pool_and_store, set_up, tear_down)
{
    struct test *test = *state;
    struct config *config = &test->fixture.config;
    struct pool pool;
    struct pool_error wrong;
    char text[4096];
    bool is_last = false;
    uint32_t records = 0;
    snprintf(config->daemon.password, sizeof(config->daemon.password), SECRET_VALUE);
    config->given[config_row_index(config_row_find("daemon-password"))] = CONFIG_LAYER_FLAG;
    struct json *json = ask(test, "backup/begin", 1);
    assert_true(json_to_text(json_get(json_root(json), "config"), text, sizeof(text)));
    assert_non_null(strstr(text, "password = " SECRET_VALUE "\n"));
    assert_true(json_to_text(json_get(json_root(json), "pool"), text, sizeof(text)));
    assert_true(pool_parse(text, strlen(text), &pool, &wrong));
    assert_true(hash_equal(&pool.id, &test->fixture.pool.id));
    for (;;) {
        apply(test, json_get(json_root(json), "entries"));
        assert_true(json_to_bool(json_get(json_root(json), "is_last"), &is_last));
        json_free(json);
        if (is_last)
            break;
        json = ask(test, "backup/next", 1);
    }
    raw_each(test->copy, STORE_SHARES, nullptr, 0, count, &records);
    assert_int_equal(records, RECORDS);
}

static bool is_refused(struct test *test, const char *command, uint64_t client)
{
    struct json *json = ask(test, command, client);
    bool is_refused = json_exists(json_get(json_root(json), "error"));
    json_free(json);
    return is_refused;
}

static bool is_completed(struct test *test)
{
    bool is_good = !is_refused(test, "backup/begin", 1);
    while (is_good && backup_has_more(&test->fixture.node.actions))
        is_good = !is_refused(test, "backup/next", 1);
    return is_good;
}

// Damages a record, or the number of its page, in a store that cannot repair itself.
static void expect_one_failure(struct test *test, bool is_page, const char *member)
{
    static const char value[] = "a payment", words[] = "found blocks: 1";
    struct store *store = test->fixture.node.store;
    char path[TEST_PATH_SIZE];
    store_put(store, STORE_BLOCKS, "k", 1, value, sizeof(value));
    do
        assert_true(store_settle(store, SETTLE_MS));
    while (!store_hold(store, true));
    int file = open(test_folder_file(&test->chain, "store.mdb", path), O_RDWR | O_CLOEXEC);
    size_t size = (size_t)lseek(file, 0, SEEK_END);
    uint8_t *bytes = mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    size_t offset = (size_t)((uint8_t *)memmem(bytes, size, value, sizeof(value)) - bytes);
    bytes[is_page ? offset - offset % (size_t)sysconf(_SC_PAGESIZE) : offset] ^= 1;
    munmap(bytes, size);
    close(file);
    assert_false(is_completed(test));
    assert_non_null(memmem(test->answer.data, test->answer.size, words, strlen(words)));
    assert_true(is_completed(test));
    assert_non_null(memmem(test->answer.data, test->answer.size, member, strlen(member)));
}

// No valid configuration is that large: the texts here lack their ends.
UNIT_TEST(configuration_that_cannot_be_written_whole_fails_the_backup, set_up, tear_down)
{
    struct test *test = *state;
    struct config *config = &test->fixture.config;
    memset(config->notify.items, 'x', sizeof(config->notify.items) - 1);
    config->notify.count = CONFIG_NOTIFY_MAX;
    config->given[config_row_index(config_row_find("notify"))] = CONFIG_LAYER_FLAG;
    assert_true(is_refused(test, "backup/begin", 1));
}

UNIT_TEST(damaged_record_fails_one_backup_even_if_it_cannot_be_removed, set_up, tear_down)
{
    expect_one_failure(*state, false, "\"damaged\":1,");
}

UNIT_TEST(skipped_page_fails_one_backup_and_is_counted_in_the_next, set_up, tear_down)
{
    expect_one_failure(*state, true, "\"skipped_pages\":1,");
}

UNIT_TEST(backup_has_what_the_node_saves_only_now_and_then, set_up, tear_down)
{
    struct test *test = *state;
    struct mining *mining = test->fixture.node.actions.mining;
    struct store *store = test->fixture.node.store;
    struct efficiency_book *book = &mining->books->efficiency;
    efficiency_open(book, store, (struct now){{}, {}});
    efficiency_add_forwarded(&book->coins[COIN_OWN], 1, 1, true);
    assert_int_equal(record_any(store, RECORD_EFFICIENCY, RECORD_NO_KEY), FOUND_NO);
    json_free(ask(test, "backup/begin", 1));
    assert_int_equal(record_any(store, RECORD_EFFICIENCY, RECORD_NO_KEY), FOUND_YES);
}

UNIT_TEST(backup_ends_with_its_client, set_up, tear_down)
{
    struct test *test = *state;
    struct idle_node *node = &test->fixture.node;
    assert_true(is_refused(test, "backup/next", 1));
    assert_false(is_refused(test, "backup/begin", 1));
    assert_true(is_refused(test, "backup/begin", 2));
    assert_false(is_refused(test, "backup/next", 1));
    backup_end(&node->actions, 2);
    assert_non_null(node->actions.copy);
    backup_end(&node->actions, 1);
    assert_null(node->actions.copy); // else it would keep all later commits in memory
    assert_false(is_refused(test, "backup/begin", 2));
}

UNIT_TEST(marker_of_one_data_directory_is_not_listed)
{
    static const char *const names[] = {DATA_STORE_RESTORED_FILE, BACKUP_ACCOUNTS};
    const struct test_folder data = test_folder_new();
    struct backup_files files = {.count = 0};
    char path[TEST_PATH_SIZE];
    for (size_t i = 0; i < 2; i++)
        close(open(test_folder_file(&data, names[i], path), O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
    DIR *folder = opendir(data.path);
    assert_non_null(folder);
    assert_true(backup_files_list(folder, &files));
    closedir(folder);
    assert_int_equal(files.count, 1);
    assert_non_null(backup_files_find(&files, BACKUP_ACCOUNTS));
    backup_files_clear(&files);
    test_folder_remove(&data);
}
