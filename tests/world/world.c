// The life of a world, its time and its random numbers.
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "node/base/memory.h"
#include "tests/world/io/internal.h"

#define WAIT_STEP_MIN_MS 10
#define WAIT_STEPS       20

struct ending {
    SLIST_ENTRY(ending) link;
    void (*end)(void *context);
    void *context;
};

struct world *the_world;

// SplitMix64
static void seeded_random(void *context, void *out, size_t size)
{
    struct world *world = context;
    const struct net_loop *loop = world->starting != nullptr ? world->starting : world->turning;
    uint64_t *state = world->is_reseeded && loop != nullptr
                          ? &world->host_states[loop->host->number]
                          : &world->random_state;
    for (size_t at = 0; at < size; at += sizeof(uint64_t)) {
        uint64_t value = *state += UINT64_C(0x9e3779b97f4a7c15);
        value = (value ^ (value >> 30)) * UINT64_C(0xbf58476d1ce4e5b9);
        value = (value ^ (value >> 27)) * UINT64_C(0x94d049bb133111eb);
        value ^= value >> 31;
        memcpy((uint8_t *)out + at, &value, size - at < sizeof(value) ? size - at : sizeof(value));
    }
}

void world_reseed(struct world *world, uint64_t number)
{
    world->is_reseeded = false;
    world->random_state = world->seed + (number << 32);
    seeded_random(world, world->host_states, sizeof(world->host_states));
    world->is_reseeded = true;
}

void world_clean_environment(void)
{
    for (size_t i = 0; environ[i] != nullptr;) {
        char name[128];
        snprintf(name, sizeof(name), "%.*s", (int)strcspn(environ[i], "="), environ[i]);
        const char *before = environ[i];
        if (strncmp(name, "SHOAL_", 6) == 0 || strcmp(name, "NOTIFY_SOCKET") == 0)
            unsetenv(name);
        i += environ[i] == before ? 1 : 0;
    }
}

struct world *world_new(uint64_t seed, const char *folder)
{
    struct world *world = memory_new(1, sizeof(*world));
    world->seed = world->random_state = seed;
    world->folder = folder;
    world->start_s = WORLD_START_S;
    world->env = (struct env){.random = seeded_random, .context = world, .log = log_new_silent()};
    TAILQ_INIT(&world->loops);
    TAILQ_INIT(&world->bindings);
    the_world = world;
    return world;
}

static void run_endings(struct ending **first)
{
    while (*first != nullptr) {
        struct ending *ending = *first;
        *first = SLIST_NEXT(ending, link);
        ending->end(ending->context);
        free(ending);
    }
}

void world_free(struct world *world)
{
    shoal_kill_all();
    run_endings(&SLIST_FIRST(&world->endings));
    while (!TAILQ_EMPTY(&world->loops))
        net_loop_free(TAILQ_FIRST(&world->loops));
    run_endings(&SLIST_FIRST(&world->releases));
    log_free(world->env.log);
    free(world);
    the_world = nullptr;
}

static struct ending *ending_new(void (*end)(void *context), void *context)
{
    struct ending *ending = memory_new(1, sizeof(*ending));
    ending->end = end;
    ending->context = context;
    return ending;
}

void world_at_end(struct world *world, void (*end)(void *context), void *context)
{
    struct ending *ending = ending_new(end, context);
    SLIST_INSERT_HEAD(&world->endings, ending, link);
}

void world_keep(struct world *world, void (*release)(void *memory), void *memory)
{
    struct ending *ending = ending_new(release, memory);
    SLIST_INSERT_HEAD(&world->releases, ending, link);
}

const char *world_text(struct world *world, const char *format, ...)
{
    char *text = nullptr;
    va_list arguments;
    va_start(arguments, format);
    int size = vasprintf(&text, format, arguments);
    va_end(arguments);
    assert(size >= 0);
    world_keep(world, free, text);
    return text;
}

void world_advance(struct world *world, int64_t ms)
{
    int64_t until_ms = world->elapsed_ms + ms;
    while (world_run_turn(world, until_ms))
        continue;
    if (world->elapsed_ms < until_ms) {
        world->elapsed_ms = until_ms;
        world->turns_at_once = 0;
    }
}

void world_keep_waiting(struct world *world, const struct world_wait *wait)
{
    int64_t waited_ms = world->elapsed_ms - wait->since_ms, left_ms = wait->limit_ms - waited_ms;
    if (left_ms <= 0) {
        print_error("not within %lld ms: %s\n", (long long)wait->limit_ms, wait->what);
        _fail(wait->file, wait->line);
    }
    int64_t step_ms = WAIT_STEP_MIN_MS + waited_ms / WAIT_STEPS;
    world_advance(world, step_ms < left_ms ? step_ms : left_ms);
}

int64_t world_elapsed(const struct world *world)
{
    return world->elapsed_ms;
}

void world_set_start(struct world *world, int64_t seconds)
{
    assert_int_equal(world->hosts_count, 0);
    world->start_s = seconds;
}

void world_use_one_core(struct world *world)
{
    world->has_one_core = true;
}

size_t world_deferred_writes(const struct world *world)
{
    return world->deferred_writes;
}

int64_t world_start(const struct world *world)
{
    return world->start_s;
}

const struct env *world_env(struct world *world)
{
    return &world->env;
}

const char *world_folder(const struct world *world)
{
    return world->folder;
}

void world_assert_contains(const char *text, const char *part, const char *file, int line)
{
    if (strstr(text, part) != nullptr)
        return;
    print_error("\"%s\" is not in: %s\n", part, text);
    _fail(file, line);
}

struct home {
    const char *before; // nullptr: HOME was not set
};

static void restore_home(void *context)
{
    struct home *home = context;
    if (home->before == nullptr)
        unsetenv("HOME");
    else
        setenv("HOME", home->before, 1);
    free(home);
}

void world_use_own_home(struct world *world)
{
    struct home *home = calloc(1, sizeof(*home));
    assert_non_null(home);
    const char *before = getenv("HOME");
    home->before = before == nullptr ? nullptr : world_text(world, "%s", before);
    world_at_end(world, restore_home, home);
    setenv("HOME", world_folder(world), 1);
}
