// The priority of the thread that parses templates. The test counts the requests for a lower one,
// because the result depends on the priority and the rights with which the test was started.
#include <stdatomic.h>
#include <sys/resource.h>
#include "node/io/net/cores.h"
#include "tests/support/unit.h"
#include "tests/unit/node/io/daemon/harness.h"

struct machine {
    size_t cores;
    atomic_size_t lowered_count;
};

static struct machine *the_machine(void)
{
    static struct machine machine;
    return &machine;
}

// NOLINTBEGIN(bugprone-reserved-identifier, readability-identifier-naming): the linker's names
typeof(net_cores_granted) __wrap_net_cores_granted;
size_t __wrap_net_cores_granted(const char *)
{
    return the_machine()->cores;
}

int __wrap_setpriority(int which, id_t who, int niceness);
int __wrap_setpriority(int, id_t, int niceness)
{
    the_machine()->lowered_count += niceness > 0;
    return 0;
}
// NOLINTEND(bugprone-reserved-identifier, readability-identifier-naming)

static bool parser_yields(size_t cores)
{
    the_machine()->cores = cores;
    the_machine()->lowered_count = 0;
    struct harness harness;
    harness_init(&harness, 1);
    harness_start(&harness);
    harness_run_until(&harness, has_work);
    harness_clear(&harness);
    return the_machine()->lowered_count > 0;
}

UNIT_TEST(parser_yields_only_on_a_single_core)
{
    assert_false(parser_yields(2));
    assert_true(parser_yields(1));
}
