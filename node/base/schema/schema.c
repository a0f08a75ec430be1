#include "node/base/schema/schema.h"
#include <assert.h>
#include <string.h>

static void add_members(struct schema_members *members, const struct schema *schema)
{
    for (size_t i = 0; i < schema->columns_count; i++) {
        const struct column *column = &schema->columns[i];
        if (column->name == nullptr) {
            add_members(members, column->schema);
            continue;
        }
        assert(members->count < SCHEMA_MEMBERS_MAX);
        members->columns[members->count++] = column;
    }
}

struct schema_members schema_members(const struct schema *schema)
{
    struct schema_members members = {.count = 0};
    add_members(&members, schema);
    return members;
}

const struct column *schema_get(const struct schema *schema, const char *path)
{
    const struct schema_members members = schema_members(schema);
    const struct column *found = nullptr;
    size_t size = strcspn(path, ".");
    for (size_t i = 0; found == nullptr && i < members.count; i++) {
        const char *name = members.columns[i]->name;
        if (strncmp(name, path, size) == 0 && name[size] == '\0')
            found = members.columns[i];
    }
    assert(found != nullptr);
    return path[size] == '\0' ? found : schema_get(found->schema, path + size + 1);
}
