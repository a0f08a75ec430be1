#include "tests/world/described.h"

#include <regex.h>
#include <string.h>

const char *member_name(struct world *world, struct json_value member)
{
    struct text_span name = json_name(member);
    return world_text(world, "%.*s", (int)name.size, name.at);
}

static bool is_named(struct json_value member, const char *wanted)
{
    struct text_span name = json_name(member);
    return name.size == strlen(wanted) && memcmp(name.at, wanted, name.size) == 0;
}

static struct json_value resolve(const struct description *api, struct json_value reference)
{
    char path[128];
    assert_true(json_to_text(reference, path, sizeof(path)));
    for (char *slash; (slash = strchr(path, '/')) != nullptr;)
        *slash = '.';
    struct json_value schema = value_at(api->root, path + strlen("#."));
    if (!json_is_object(schema))
        fail_msg("the reference %s leads nowhere", path);
    return schema;
}

static bool has_type(struct json_value type, struct json_value value)
{
    int64_t integer;
    uint64_t large;
    bool flag;
    return (json_text_equals(type, "null") && json_is_null(value)) ||
           (json_text_equals(type, "object") && json_is_object(value)) ||
           (json_text_equals(type, "array") && json_is_array(value)) ||
           (json_text_equals(type, "string") && json_is_text(value)) ||
           (json_text_equals(type, "number") && json_is_number(value)) ||
           (json_text_equals(type, "boolean") && json_to_bool(value, &flag)) ||
           (json_text_equals(type, "integer") &&
            (json_to_i64(value, &integer) || json_to_u64(value, &large)));
}

static bool is_same_text(struct json_value wanted, struct json_value value)
{
    return json_text_equals(value, text_at(wanted, ""));
}

// `choices` is one value, or an array of them.
static bool is_any(struct json_value choices, struct json_value value,
                   bool (*fits)(struct json_value choice, struct json_value value))
{
    if (!json_is_array(choices))
        return fits(choices, value);
    for (struct json_value at = json_first(choices); json_exists(at); at = json_next(at)) {
        if (fits(at, value))
            return true;
    }
    return false;
}

static bool matches(struct json_value pattern, struct json_value value)
{
    regex_t regex;
    assert_int_equal(regcomp(&regex, text_at(pattern, ""), REG_EXTENDED | REG_NOSUB), 0);
    bool is_match = regexec(&regex, text_at(value, ""), 0, nullptr, 0) == 0;
    regfree(&regex);
    return is_match;
}

static bool has_all(struct json_value names, struct json_value object)
{
    for (struct json_value name = json_first(names); json_exists(name); name = json_next(name)) {
        if (!json_exists(json_get(object, text_at(name, ""))))
            return false;
    }
    return true;
}

static bool is_exactly_one(const struct description *api, struct json_value schemas,
                           struct json_value value)
{
    size_t count = 0;
    for (struct json_value at = json_first(schemas); json_exists(at); at = json_next(at))
        count += described_difference(api, at, value) == nullptr ? 1 : 0;
    return count == 1;
}

// For the keywords that are about the value itself.
static bool obeys(const struct description *api, struct json_value rule, struct json_value value)
{
    if (is_named(rule, "type"))
        return is_any(rule, value, has_type);
    if (is_named(rule, "enum") || is_named(rule, "const"))
        return is_any(rule, value, is_same_text);
    if (is_named(rule, "oneOf"))
        return is_exactly_one(api, rule, value);
    if (is_named(rule, "required"))
        return !json_is_object(value) || has_all(rule, value);
    if (is_named(rule, "pattern"))
        return !json_is_text(value) || matches(rule, value);
    if (is_named(rule, "minimum"))
        return !json_is_number(value) || number_at(value, "") >= number_at(rule, "");
    if (is_named(rule, "maximum"))
        return !json_is_number(value) || number_at(value, "") <= number_at(rule, "");
    if (is_named(rule, "minLength"))
        return !json_is_text(value) || (int64_t)strlen(text_at(value, "")) >= integer_at(rule, "");
    if (is_named(rule, "maxLength"))
        return !json_is_text(value) || (int64_t)strlen(text_at(value, "")) <= integer_at(rule, "");
    if (is_named(rule, "minItems"))
        return !json_is_array(value) || (int64_t)json_size(value) >= integer_at(rule, "");
    if (is_named(rule, "maxItems"))
        return !json_is_array(value) || (int64_t)json_size(value) <= integer_at(rule, "");
    static const char *const others[] = {
        "description",          "default", "$ref",       "properties",
        "additionalProperties", "items",   "prefixItems"};
    for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++) {
        if (is_named(rule, others[i]))
            return true;
    }
    fail_msg("unknown keyword %s", member_name(api->world, rule));
    return false;
}

// The first difference in the members of an object or the items of an array.
static const char *inner_difference(const struct description *api, struct json_value schema,
                                    struct json_value value)
{
    bool is_object = json_is_object(value), is_allowed;
    struct json_value others = json_get(schema, is_object ? "additionalProperties" : "items");
    struct json_value prefix = json_first(json_get(schema, "prefixItems"));
    for (struct json_value at = json_first(value); json_exists(at); at = json_next(at)) {
        const char *name = is_object ? member_name(api->world, at) : "[]";
        struct json_value own = is_object ? json_get(json_get(schema, "properties"), name) : prefix;
        if (!json_exists(own) && json_to_bool(others, &is_allowed) && !is_allowed)
            return world_text(api->world, ".%s: not described", name);
        const char *difference = described_difference(api, json_exists(own) ? own : others, at);
        if (difference != nullptr)
            return world_text(api->world, ".%s%s", name, difference);
        prefix = json_next(prefix);
    }
    return nullptr;
}

const char *described_difference(const struct description *api, struct json_value schema,
                                 struct json_value value)
{
    if (!json_is_object(schema))
        return nullptr;
    for (struct json_value rule = json_first(schema); json_exists(rule); rule = json_next(rule)) {
        if (!obeys(api, rule, value))
            return world_text(api->world, ": %s", member_name(api->world, rule));
    }
    struct json_value reference = json_get(schema, "$ref");
    return json_exists(reference) ? described_difference(api, resolve(api, reference), value)
                                  : inner_difference(api, schema, value);
}
