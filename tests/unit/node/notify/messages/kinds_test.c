// What every row of the table of kinds must meet.
#include "node/notify/messages/kinds.h"
#include "tests/support/unit.h"
#include "tests/unit/node/notify/small_farm.h"

UNIT_TEST(names_are_unique_and_ends_are_kinds)
{
    const struct notify_kind *kind;
    for (size_t i = 0; (kind = notify_kind_row(i)) != nullptr; i++) {
        assert_ptr_equal(notify_kind_find(kind->name), kind);
        assert_true(strlen(kind->name) < NOTIFY_KIND_SIZE);
        assert_true(kind->end == nullptr || notify_kind_find(kind->end) != nullptr);
    }
    assert_null(notify_kind_find("worker"));
}

UNIT_TEST(manual_lists_every_kind)
{
    static char manual[65536];
    FILE *file = fopen(TEST_DATA "/docs/reference/events.md", "r");
    assert_non_null(file);
    assert_in_range(fread(manual, 1, sizeof(manual), file), 1, sizeof(manual) - 1);
    fclose(file);
    const struct notify_kind *kind;
    for (size_t i = 0; (kind = notify_kind_row(i)) != nullptr; i++) {
        char name[NOTIFY_KIND_SIZE + 2];
        snprintf(name, sizeof(name), "`%s`", kind->name);
        if (strstr(manual, name) == nullptr)
            fail_msg("docs/reference/events.md lacks %s", name);
    }
}
