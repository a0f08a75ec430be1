// Mines a pool with a past into a folder (grown_pool.h), to try real nodes on it.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "tests/bench/grown_pool.h"

#define STATUS_USAGE 2

static int usage(void)
{
    fprintf(stderr, "grow_pool FOLDER --links N [--coin bitcoin|litecoin] [--version N]\n"
                    "          [--grains N] [--window BLOCKS] [--addresses N] [--commit-links N]\n"
                    "          [--copy LINK]...\n");
    return STATUS_USAGE;
}

static uint32_t *find_number(struct grown_spec *spec, const char *option)
{
    size_t copies = 0;
    while (copies < GROWN_COPIES_MAX && spec->copies[copies] != 0)
        copies++;
    const struct {
        const char *option;
        uint32_t *number;
    } rows[] = {
        {"--links", &spec->links},
        {"--version", &spec->version},
        {"--grains", &spec->grains},
        {"--window", &spec->window},
        {"--addresses", &spec->addresses},
        {"--commit-links", &spec->commit_links},
        {"--copy", copies < GROWN_COPIES_MAX ? &spec->copies[copies] : nullptr},
    };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        if (strcmp(option, rows[i].option) == 0)
            return rows[i].number;
    }
    return nullptr;
}

static bool set_option(struct grown_spec *spec, const char *option, const char *value)
{
    if (strcmp(option, "--coin") == 0) {
        spec->is_litecoin = strcmp(value, "litecoin") == 0;
        return spec->is_litecoin || strcmp(value, "bitcoin") == 0;
    }
    uint32_t *number = find_number(spec, option);
    if (number == nullptr)
        return false;
    char *end;
    *number = (uint32_t)strtoul(value, &end, 10);
    return *number > 0 && *end == '\0';
}

int main(int argc, char **argv)
{
    struct grown_spec spec = {.links = 0};
    for (int i = 2; i < argc; i += 2) {
        if (i + 1 == argc || !set_option(&spec, argv[i], argv[i + 1]))
            return usage();
    }
    if (spec.links == 0)
        return usage();
    struct pool pool;
    grown_pool_make(&spec, argv[1]);
    grown_pool_read(argv[1], &pool);
    struct header anchor = header_decode(pool.anchor_header);
    printf("devchain%s --data %s/coin --genesis-time %u --bits %08x\n",
           spec.is_litecoin ? " --scrypt" : "", argv[1], pool.genesis_time, anchor.bits);
    return EXIT_SUCCESS;
}
