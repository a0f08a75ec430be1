// The published description of the API explains each parameter in the words of the error messages.
#include "node/api/server/web_documents.h"
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <cmocka.h>
#include "node/api/actions/access_action.h"
#include "node/api/actions/operate.h"
#include "node/api/documents/report.h"

#define TOKENS_MAX 100000

static struct json *read_description(struct buffer *text)
{
    struct http_reply reply = {.text = text};
    buffer_init(text, 1u << 20);
    web_openapi_route()->answer(NULL, NULL, &reply);
    struct json *json = json_parse((const char *)text->data, text->size, TOKENS_MAX);
    assert_non_null(json);
    return json;
}

// A parameter of the path or query, or a member of the body.
static struct json_value find_parameter(struct json_value operation, const char *name)
{
    struct json_value parameters = json_get(operation, "parameters");
    for (struct json_value v = json_first(parameters); json_exists(v); v = json_next(v)) {
        if (json_text_equals(json_get(v, "name"), name))
            return v;
    }
    struct json_value content = json_get(json_get(operation, "requestBody"), "content");
    struct json_value schema = json_get(json_get(content, "application/json"), "schema");
    return json_get(json_get(schema, "properties"), name);
}

static void check_parameter(struct json_value operation, const struct api_parameter *parameter)
{
    char text[256];
    struct json_value described = find_parameter(operation, parameter->name);
    assert_true(json_to_text(json_get(described, "description"), text, sizeof(text)));
    assert_string_equal(text, parameter->meaning);
}

static struct json_value find_operation(const struct json *json, const char *path,
                                        enum http_method method)
{
    static const char *const methods[] = {
        [HTTP_GET] = "get", [HTTP_POST] = "post", [HTTP_PUT] = "put", [HTTP_DELETE] = "delete"};
    char name[128];
    snprintf(name, sizeof(name), "/%s", path);
    return json_get(json_get(json_get(json_root(json), "paths"), name), methods[method]);
}

static void parameters_are_described_as_in_error_messages(void **state)
{
    (void)state;
    struct buffer text;
    struct json *json = read_description(&text);
    const struct report_document *document;
    const struct operate_action *operation;
    const struct access_action *action;
    for (size_t i = 0; (document = report_get(i)) != NULL; i++) {
        for (size_t k = 0; document->route.path != NULL && k < document->route.parameters_count;
             k++)
            check_parameter(find_operation(json, document->route.path, HTTP_GET),
                            &document->route.parameters[k]);
    }
    for (size_t i = 0; (operation = operate_get(i)) != NULL; i++) {
        for (size_t k = 0; k < operation->members_count; k++)
            check_parameter(find_operation(json, operation->path, HTTP_POST),
                            &operation->members[k].row);
    }
    for (size_t i = 0; (action = access_action_get(i)) != NULL; i++) {
        for (size_t k = 0; action->path != NULL && k < action->members_count; k++)
            check_parameter(find_operation(json, action->path, action->method),
                            &action->members[k].row);
    }
    json_free(json);
    buffer_clear(&text);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(parameters_are_described_as_in_error_messages),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
