// The file with the secret of the authority key: created once, for its user alone, and read as
// people copy it. The world's scene `certificate` has the files of an offline authority.
#include "node/mining/miners/v2_keys.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "node/io/net/loop.h"
#include "stratum/v2/url.h"
#include "tests/support/test_folder.h"
#include "tests/support/test_log.h"
#include "tests/support/unit.h"
#include "tests/support/utf16.h"

// The pair in the example configuration of SRI's pool.
#define SECRET "mkDLTBBRxdBv998612qipDYoTK3YUrqLe8uWw7gu3iXbSrn2n"
#define PUBLIC "9auqWEzQDVyd2oe1JVGFLMLHZtCo2FFqZwtKA5gd9xbuEu7PH72"

struct fixture {
    struct test_folder folder;
    char path[128];
    struct log *log;
    struct test_log lines;
    struct env env;
    struct v2_keys keys;
    struct error error;
};

static int set_up(void **state)
{
    struct fixture *fixture = calloc(1, sizeof(*fixture));
    fixture->folder = test_folder_new();
    snprintf(fixture->path, sizeof(fixture->path), "%s/" AUTHORITY_FILE_NAME, fixture->folder.path);
    fixture->log = log_new_silent();
    assert_true(net_env_init(&fixture->env, fixture->log));
    *state = fixture;
    return 0;
}

static int tear_down(void **state)
{
    struct fixture *fixture = *state;
    test_folder_remove(&fixture->folder);
    log_free(fixture->log);
    free(fixture);
    return 0;
}

static bool open_file(struct fixture *fixture)
{
    return v2_keys_open(fixture->folder.path, &fixture->env, &fixture->keys, &fixture->error);
}

static void write_file(const struct fixture *fixture, const void *content, size_t size)
{
    FILE *file = fopen(fixture->path, "wb");
    assert_non_null(file);
    assert_int_equal(chmod(fixture->path, 0600), 0);
    assert_int_equal(fwrite(content, 1, size, file), size);
    fclose(file);
}

UNIT_TEST(first_start_creates_the_key_of_all_later_ones, set_up, tear_down)
{
    struct fixture *fixture = *state;
    uint8_t first[CURVE_SECRET_SIZE];
    struct stat status;
    mode_t mask = umask(0);
    assert_true(open_file(fixture));
    umask(mask);
    memcpy(first, fixture->keys.secret, sizeof(first));
    assert_int_equal(stat(fixture->path, &status), 0);
    assert_int_equal(status.st_mode & 0777, 0600);
    memset(fixture->keys.secret, 0, sizeof(fixture->keys.secret));
    assert_true(open_file(fixture));
    assert_memory_equal(fixture->keys.secret, first, sizeof(first));
}

UNIT_TEST(key_of_another_pool_is_accepted_as_people_paste_it, set_up, tear_down)
{
    struct fixture *fixture = *state;
    static const char *const contents[] = {
        SECRET,
        (SECRET "\n"),
        ("\xef\xbb\xbf" SECRET "\r\n"),
        ("\"" SECRET "\"\n"),
        ("  " SECRET " \n\n"),
        ("\r\n" SECRET),
    };
    for (size_t i = 0; i < sizeof(contents) / sizeof(contents[0]); i++) {
        struct curve_x key;
        char text[V2_URL_KEY_SIZE];
        write_file(fixture, contents[i], strlen(contents[i]));
        assert_true(open_file(fixture));
        assert_true(curve_public(fixture->keys.secret, &key));
        v2_url_write_key(&key, text);
        assert_string_equal(text, PUBLIC);
    }
}

UNIT_TEST(key_in_another_encoding_is_read_or_refused_at_its_line, set_up, tear_down)
{
    struct fixture *fixture = *state;
    write_file(fixture, "\n\223" SECRET "\224", sizeof(SECRET) + 2);
    assert_false(open_file(fixture));
    assert_non_null(strstr(fixture->error.text, "line 2 "));
    for (enum utf16_form form = 0; form < UTF16_FORMS; form++) {
        assert_true(utf16_write_file(fixture->path, SECRET "\r\n", form));
        assert_int_equal(open_file(fixture), utf16_has_mark(form));
        assert_true(utf16_has_mark(form) || strstr(fixture->error.text, "line 1 ") != nullptr);
    }
}

UNIT_TEST(damaged_file_is_refused_with_the_way_out, set_up, tear_down)
{
    struct fixture *fixture = *state;
    char large[1000];
    memset(large, 'x', sizeof(large));
    const struct {
        const char *content;
        size_t size;
    } rows[] = {
        {"", 0},
        {SECRET, sizeof(SECRET) - 2},
        {"mkDLTBBRxdBv998612qipDYoTK3YUrqLe8uWw7gu3iXbSrn2m", sizeof(SECRET) - 1},
        {PUBLIC, sizeof(PUBLIC) - 1},
        {"11111111111111111111111111111111273Yts", 38}, // the secret 0
        {large, sizeof(large)},
    };
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        write_file(fixture, rows[i].content, rows[i].size);
        assert_false(open_file(fixture));
        assert_non_null(strstr(fixture->error.text, fixture->path));
        assert_non_null(strstr(fixture->error.text, "delete the file"));
    }
}

UNIT_TEST(file_of_another_user_that_others_can_read_is_refused, set_up, tear_down)
{
    struct fixture *fixture = *state;
    write_file(fixture, SECRET, sizeof(SECRET) - 1);
    assert_int_equal(chmod(fixture->path, 0640), 0);
    if (chown(fixture->path, geteuid() + 1, (gid_t)-1) != 0)
        skip();             // needs root
    log_free(fixture->log); // with a silent log, every such file is refused
    fixture->log = test_log_new(&fixture->lines, LOG_ERROR);
    fixture->env.log = fixture->log;
    assert_false(open_file(fixture));
    assert_non_null(strstr(fixture->error.text, "chmod 600"));
    assert_non_null(strstr(fixture->error.text, fixture->path));
}

// As on a full disk: miners with Stratum V1 do not need the key at all.
UNIT_TEST(unwritable_folder_does_not_stop_the_node, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct curve_x key;
    assert_int_equal(rmdir(fixture->folder.path), 0);
    assert_true(open_file(fixture));
    assert_true(curve_public(fixture->keys.secret, &key));
}
