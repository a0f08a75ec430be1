// A configuration and its file, for the tests of node/config.
#ifndef SHOAL_TESTS_UNIT_NODE_CONFIG_FIXTURE_H
#define SHOAL_TESTS_UNIT_NODE_CONFIG_FIXTURE_H

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "node/config/config.h"
#include "tests/support/unit.h"

struct fixture {
    struct config config;
    struct error error;
    char path[128]; // of a configuration file
};

static inline int set_up(void **state)
{
    struct fixture *fixture = calloc(1, sizeof(*fixture));
    snprintf(fixture->path, sizeof(fixture->path), "/tmp/shoal-config-XXXXXX");
    int file = mkstemp(fixture->path);
    close(file);
    setenv("HOME", "/home/somebody", 1);
    *state = fixture;
    return file < 0;
}

static inline int tear_down(void **state)
{
    struct fixture *fixture = *state;
    unlink(fixture->path);
    free(fixture);
    return 0;
}

static inline void write_file(const struct fixture *fixture, const char *text)
{
    FILE *file = fopen(fixture->path, "wb");
    assert_non_null(file);
    assert_int_equal(fwrite(text, 1, strlen(text), file), strlen(text));
    fclose(file);
    chmod(fixture->path, 0600);
}

#define READ(fixture, ...)                                                                         \
    config_read((int)(sizeof((const char *const[]){__VA_ARGS__}) / sizeof(char *)),                \
                (const char *const[]){__VA_ARGS__}, &(fixture)->config, &(fixture)->error)
#define REQUIRED "--pool", "p", "--daemon", "http://127.0.0.1:8332"

static inline void assert_says(const struct fixture *fixture, const char *part)
{
    if (strstr(fixture->error.text, part) == nullptr)
        fail_msg("\"%s\" is not in \"%s\"", part, fixture->error.text);
}

#endif
