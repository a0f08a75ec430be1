// A Raspberry Pi 5 has memory pages of 16 KB, and most other machines of 4 KB. LMDB gives a new
// file the pages of its machine, and owners move their data from one kind to the other.
#include <fcntl.h>
#include <unistd.h>
#include "tests/world/actors/scene.h"
#include "tests/world/command.h"
#include "tests/world/io/damage.h"

#define PAGE_SIZE_OFFSET 40 // in LMDB's first page: its head, magic, version, address and map size

static long page_size; // 0: that of this machine

// NOLINTNEXTLINE(bugprone-reserved-identifier, readability-identifier-naming): glibc's name
long __sysconf(int name);

// This definition also serves the shared library of LMDB, and the sanitizers before they start.
__attribute__((no_sanitize("address", "thread", "undefined"))) long sysconf(int name)
{
    return name == _SC_PAGESIZE && page_size != 0 ? page_size : __sysconf(name);
}

static void reset_pages(void *)
{
    page_size = 0;
}

static long pages_of(struct world *world, const char *folder)
{
    uint32_t size = 0;
    int file = open(world_text(world, "%s/chain/store.mdb", folder), O_RDONLY | O_CLOEXEC);
    assert_int_equal(pread(file, &size, sizeof(size), PAGE_SIZE_OFFSET), sizeof(size));
    close(file);
    return size;
}

static int64_t count_payments(const struct scene *scene)
{
    return integer_at(shoal_ask(scene->node, "{\"command\":\"payments\",\"address\":\"%s\"}",
                                rig_address(scene->rig)),
                      "total");
}

// Starts the node, which must have its payments, and earns one more.
static void mine_on(struct scene *scene, int64_t payments)
{
    scene_start(scene);
    assert_int_equal(count_payments(scene), payments);
    rig_submit(scene->rig, SHARE_BLOCK);
    world_until(scene->world, count_payments(scene) == payments + 1, MINUTE);
}

static void move(struct world *world, long from, long to)
{
    world_at_end(world, reset_pages, nullptr);
    page_size = from;
    struct scene scene = scene_prepare(world);
    const char *data = shoal_data(scene.node);
    const char *saved = world_text(world, "%s/saved", world_folder(world));
    mine_on(&scene, 0);
    shoal_stop(scene.node);
    page_size = to;
    mine_on(&scene, 1);
    assert_int_equal(pages_of(world, data), from);

    shoal_run(scene.node, "backup %s", saved);
    assert_int_equal(pages_of(world, saved), to);
    shoal_stop(scene.node);
    page_size = from;
    shoal_run(scene.node, "restore %s --replace", saved);
    shoal_start(scene.node);
    scene_resume_alone(scene.node);
    shoal_stop(scene.node);
    mine_on(&scene, 2);
    assert_int_equal(shoal_logged(scene.node, "damaged"), 0);

    shoal_stop(scene.node);
    assert_int_not_equal(damage_store(scene.node, DAMAGE_PAYMENTS, 1), 0);
    shoal_start(scene.node);
    scene_resume_alone(scene.node);
    assert_int_equal(pages_of(world, data), from); // the repair has made a new file
    world_until(world, count_payments(&scene) == 3, 10 * MINUTE);
}

WORLD_TEST(data_moves_to_larger_pages_and_back)
{
    move(world, 4096, 16384);
}

WORLD_TEST(data_moves_to_smaller_pages_and_back)
{
    move(world, 16384, 4096);
}
