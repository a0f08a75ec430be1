// world_search: runs seeds of the search over whole nodes. See docs/development/testing.md.
#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "testnet/common/options.h"
#include "tests/world/io/internal.h"
#include "tests/world/search/shrink.h"
#include "tests/world/search/story.h"
#include "tests/world/search/trial.h"

#define JOBS_MAX 256

struct wishes {
    uint64_t seed, last_seed, jobs;
    const char *cuts, *activation, *devices, *store;
    bool has_rest, has_main_rules, has_narrow_line, has_doubtful_pools, has_customer;
    bool needs_effects, shrinks;
};

static const struct option options[] = {
    {"seed", OPTION_COUNT, offsetof(struct wishes, seed), 1, UINT32_MAX, "1", nullptr, "N",
     "Print the story of this seed, and run it."},
    {"last-seed", OPTION_COUNT, offsetof(struct wishes, last_seed), 0, UINT32_MAX, "0", nullptr,
     "N", "Run all seeds up to this one, and print a line for each."},
    {"fast-blocks", OPTION_CHOICE, offsetof(struct wishes, activation), 0, 0, "never",
     "never|during|before|dropped", nullptr,
     "Stories on Bitcoin Cash, whose blocks become fast in them or before them, or stay slow."},
    {"devices", OPTION_CHOICE, offsetof(struct wishes, devices), 0, 0, "plain",
     "plain|real|failing", nullptr,
     "Real devices have needs, and mine in a growing pool on Bitcoin. A failing one is switched "
     "off around an outage of its node."},
    {"rest", OPTION_FLAG, offsetof(struct wishes, has_rest), 0, 0, nullptr, nullptr, nullptr,
     "Stories in a public pool, which drops the shares of a node until that rests."},
    {"main-rules", OPTION_FLAG, offsetof(struct wishes, has_main_rules), 0, 0, nullptr, nullptr,
     nullptr,
     "Full nodes are judged as on a main network. One stalls for long, one is outdated, and one "
     "may be a Knots that has left Bitcoin. On Litecoin, logins lack a Dogecoin address, and a "
     "stranger names its own."},
    {"narrow-line", OPTION_FLAG, offsetof(struct wishes, has_narrow_line), 0, 0, nullptr, nullptr,
     nullptr, "Stories in a private pool, in which one node's line drops large packets."},
    {"doubtful-pools", OPTION_FLAG, offsetof(struct wishes, has_doubtful_pools), 0, 0, nullptr,
     nullptr, nullptr,
     "The nodes have a fixed user for their fall-back pools, or none. On Litecoin, a pool may lack "
     "merged mining."},
    {"customer", OPTION_FLAG, offsetof(struct wishes, has_customer), 0, 0, nullptr, nullptr,
     nullptr, "The first node hosts a customer, whose links pay a fee."},
    {"store", OPTION_CHOICE, offsetof(struct wishes, store), 0, 0, "usual",
     "usual|outdated|damaged", nullptr,
     "One node returns with a store that is older than its peers' pruning, or loses a page of it."},
    {"effects", OPTION_FLAG, offsetof(struct wishes, needs_effects), 0, 0, nullptr, nullptr,
     nullptr,
     "Seeds take the kinds of stories in turn. Fail if a kind of event has no effect in any."},
    {"jobs", OPTION_COUNT, offsetof(struct wishes, jobs), 0, JOBS_MAX, "0", nullptr, "N",
     "Seeds that run at once; 0: one for each core."},
    {"shrink", OPTION_FLAG, offsetof(struct wishes, shrinks), 0, 0, nullptr, nullptr, nullptr,
     "Shorten the story of each seed that fails, and print it."},
    {"cuts", OPTION_TEXT, offsetof(struct wishes, cuts), 0, 0, "0", nullptr, "HEX",
     "Run the short story that --shrink has printed."},
};

static const struct option_set option_set = {
    "world_search", "Searches for lost work and income in stories of whole nodes.",
    "WORLD_LOG=1 prints every line that a node logs.", options,
    sizeof(options) / sizeof(options[0])};

static struct plan_origin origin_of(const struct wishes *wishes, uint64_t seed)
{
    static const struct plan_origin turns[] = {{.activation = ACTIVATION_NEVER},
                                               {.has_real_devices = true},
                                               {.activation = ACTIVATION_DURING},
                                               {.has_failing_device = true},
                                               {.has_real_devices = true},
                                               {.activation = ACTIVATION_DURING},
                                               {.has_rest = true},
                                               {.store = PLAN_STORE_OUTDATED},
                                               {.store = PLAN_STORE_DAMAGED},
                                               {.has_main_rules = true},
                                               {.has_narrow_line = true},
                                               {.has_doubtful_pools = true, .has_customer = true}};
    struct plan_origin origin =
        turns[wishes->needs_effects ? seed % (sizeof(turns) / sizeof(turns[0])) : 0];
    origin.seed = seed;
    origin.has_real_devices |= strcmp(wishes->devices, "real") == 0;
    origin.has_failing_device |= strcmp(wishes->devices, "failing") == 0;
    origin.has_narrow_line |= wishes->has_narrow_line;
    origin.has_doubtful_pools |= wishes->has_doubtful_pools;
    origin.has_customer |= wishes->has_customer;
    origin.has_rest |= wishes->has_rest;
    origin.has_main_rules |= wishes->has_main_rules;
    if (strcmp(wishes->activation, "during") == 0)
        origin.activation = ACTIVATION_DURING;
    if (strcmp(wishes->activation, "before") == 0)
        origin.activation = ACTIVATION_BEFORE;
    if (strcmp(wishes->activation, "dropped") == 0)
        origin.activation = ACTIVATION_DROPPED;
    if (strcmp(wishes->store, "outdated") == 0)
        origin.store = PLAN_STORE_OUTDATED;
    if (strcmp(wishes->store, "damaged") == 0)
        origin.store = PLAN_STORE_DAMAGED;
    return origin;
}

static void report(const struct wishes *wishes, uint64_t seed, u128 cuts,
                   struct judge_verdict verdict)
{
    if (judge_holds(&verdict)) {
        printf("seed %" PRIu64 " holds for %s\n", seed, story_time(verdict.at_ms).text);
        return;
    }
    if (wishes->shrinks)
        cuts = shrink_search(origin_of(wishes, seed), cuts, &verdict);
    printf("FAILED seed %" PRIu64 " at %s, %s: %s\n", seed, story_time(verdict.at_ms).text,
           verdict.check, verdict.text);
    if (!wishes->shrinks)
        return;
    const struct plan plan = shrink_apply(origin_of(wishes, seed), cuts);
    printf("  world_search --fast-blocks %s --devices %s --store %s%s%s%s%s%s%s --seed %" PRIu64
           " --cuts %x%016" PRIx64 "\n",
           wishes->activation, wishes->devices, wishes->store, wishes->has_rest ? " --rest" : "",
           wishes->has_main_rules ? " --main-rules" : "",
           wishes->has_narrow_line ? " --narrow-line" : "",
           wishes->has_doubtful_pools ? " --doubtful-pools" : "",
           wishes->has_customer ? " --customer" : "", wishes->needs_effects ? " --effects" : "",
           seed, (unsigned)(cuts >> 64), (uint64_t)cuts);
    story_print(&plan);
}

static u128 parse_cuts(const char *hex)
{
    u128 cuts = 0;
    for (; *hex != '\0'; hex++)
        cuts = cuts << 4 | strtoul((const char[]){*hex, '\0'}, nullptr, 16);
    return cuts;
}

// Reports each seed as it ends, and returns how many have failed.
static uint64_t run(const struct wishes *wishes, struct effect_counts *effects)
{
    struct trial trials[JOBS_MAX];
    size_t count = 0;
    const u128 cuts = parse_cuts(wishes->cuts);
    uint64_t failed = 0, next = wishes->seed;
    while (next <= wishes->last_seed || count > 0) {
        for (; next <= wishes->last_seed && count < wishes->jobs; next++) {
            const struct plan plan = shrink_apply(origin_of(wishes, next), cuts);
            if (wishes->seed == wishes->last_seed && !wishes->shrinks)
                story_print(&plan);
            trials[count++] = trial_begin(&plan);
        }
        struct trial *ended = &trials[trial_await_any(trials, count)];
        const struct trial_result result = trial_end(ended);
        failed += !judge_holds(&result.verdict);
        effects_add(effects, &result.effects);
        report(wishes, ended->seed, cuts, result.verdict);
        *ended = trials[--count];
    }
    return failed;
}

int main(int argc, char **argv)
{
    struct wishes wishes = {};
    struct error error;
    enum options_result result = options_parse(&option_set, argc, argv, &wishes, &error);
    if (result != OPTIONS_OK)
        return options_end(&option_set, result, error.text);
    if ((strcmp(wishes.activation, "never") != 0) + (strcmp(wishes.devices, "plain") != 0) +
            (strcmp(wishes.store, "usual") != 0) + wishes.has_rest + wishes.has_main_rules +
            wishes.has_narrow_line + wishes.has_doubtful_pools + wishes.has_customer +
            wishes.needs_effects >
        1)
        return options_end(&option_set, OPTIONS_BAD,
                           "choose one of --fast-blocks, --devices, --store, --rest, --main-rules, "
                           "--narrow-line, --doubtful-pools, --customer and --effects");
    uint64_t cores = (uint64_t)sysconf(_SC_NPROCESSORS_ONLN);
    if (wishes.jobs == 0)
        wishes.jobs = cores < JOBS_MAX ? cores : JOBS_MAX;
    if (wishes.last_seed < wishes.seed)
        wishes.last_seed = wishes.seed;
    world_clean_environment();
    setenv("CMOCKA_TEST_ABORT", "1", 1); // outside a test, only this makes cmocka print a failure
    if (sodium_init() < 0)
        return EXIT_FAILURE;
    struct effect_counts effects = {.begun = {}};
    uint64_t failed = run(&wishes, &effects), passed = wishes.last_seed - wishes.seed + 1 - failed;
    if (wishes.last_seed > wishes.seed)
        failed += effects_print(&effects, wishes.needs_effects);
    printf("%" PRIu64 " passed, %" PRIu64 " failed\n", passed, failed);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
