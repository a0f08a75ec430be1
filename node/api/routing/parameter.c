#include "node/api/routing/parameter.h"
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include "node/base/encoding/decimal.h"
#include "node/base/encoding/hex.h"
#include "node/base/memory.h"

#define GIVEN_SHOWN_MAX 40

const struct api_parameter *api_parameter_find(const struct api_parameter *parameters, size_t count,
                                               const char *name)
{
    for (size_t i = 0; i < count; i++) {
        if (strcmp(parameters[i].name, name) == 0)
            return &parameters[i];
    }
    return nullptr;
}

void api_parameter_default(const struct api_parameter *parameter, struct api_value *value)
{
    *value = (struct api_value){.number = parameter->number};
    if (parameter->kind == API_WORD)
        snprintf(value->text, sizeof(value->text), "%.*s", (int)strcspn(parameter->words, " "),
                 parameter->words);
}

static bool is_hash(const char *text, size_t size)
{
    uint8_t bytes[32];
    return hex_decode(text, size, bytes, sizeof(bytes));
}

static bool is_one_of(const char *words, const char *text, size_t size)
{
    for (const char *word = words; *word != '\0';) {
        size_t word_size = strcspn(word, " ");
        if (word_size == size && memcmp(word, text, size) == 0)
            return true;
        word += word_size;
        word += strspn(word, " ");
    }
    return false;
}

// Describes the valid values.
static void describe(const struct api_parameter *parameter, struct buffer *out)
{
    switch (parameter->kind) {
    case API_NUMBER:
        write_format(out, "a whole number from %" PRIu64 " to %" PRIu64, parameter->min,
                     parameter->max);
        return;
    case API_HASH:
        write_text(out, "64 hex digits");
        return;
    case API_WORD:
        write_format(out, "one of these words: %s", parameter->words);
        return;
    case API_TEXT:
    case API_NAME:
        write_text(out, "text of ");
        if (parameter->min != parameter->max)
            write_format(out, "%" PRIu64 " to ", parameter->min);
        write_format(out, "%" PRIu64 " bytes, UTF-8 without control characters", parameter->max);
        return;
    }
}

static bool refuse(const struct api_parameter *parameter, const char *text, size_t size,
                   struct error *detail)
{
    char given[GIVEN_SHOWN_MAX + 1];
    size_t shown = size < GIVEN_SHOWN_MAX ? size : GIVEN_SHOWN_MAX;
    for (size_t i = 0; i < shown; i++)
        given[i] = (char)(text[i] >= 0x20 && text[i] < 0x7f ? text[i] : '?');
    given[shown] = '\0';
    struct buffer out = buffer_init(ERROR_TEXT_SIZE);
    describe(parameter, &out);
    error_set(detail, "\"%s\" is \"%s%s\", but must be %.*s", parameter->name, given,
              shown < size ? "..." : "", (int)out.size, (const char *)out.data);
    buffer_clear(&out);
    return false;
}

static bool is_right(const struct api_parameter *parameter, const char *text, size_t size,
                     struct api_value *value)
{
    switch (parameter->kind) {
    case API_NUMBER:
        return decimal_decode(text, size, UINT64_MAX, &value->number) &&
               value->number >= parameter->min && value->number <= parameter->max;
    case API_HASH:
        return is_hash(text, size);
    case API_WORD:
        return size > 0 && is_one_of(parameter->words, text, size);
    case API_NAME:
        return size >= parameter->min && size <= parameter->max && json_text_is_plain(text, size);
    case API_TEXT:
        break;
    }
    return false;
}

bool api_parameter_read(const struct api_parameter *parameter, const char *text, size_t size,
                        struct api_value *value, struct error *detail)
{
    *value = (struct api_value){.is_given = true};
    if (size >= sizeof(value->text) || memchr(text, '\0', size) != nullptr ||
        !is_right(parameter, text, size, value))
        return refuse(parameter, text, size, detail);
    memcpy(value->text, text, size);
    return true;
}

bool api_problem_set(struct api_problem *problem, int status, const char *parameter,
                     const char *format, ...)
{
    problem->status = status;
    problem->parameter = parameter;
    problem->retry_after_s = 0;
    va_list args;
    va_start(args, format);
    error_set_list(&problem->detail, format, args);
    va_end(args);
    return false;
}

void api_problem_reply(const struct api_problem *problem, struct http_reply *reply)
{
    http_reply_fail(reply, problem->status, problem->parameter, problem->detail.text);
    reply->retry_after_s = problem->retry_after_s;
}

void api_problem_write(const char *sentence, struct buffer *out)
{
    buffer_reset(out);
    struct json_writer writer = json_begin_document(out);
    json_write_text(&writer, "error", sentence);
    json_end_object(&writer);
}

static const struct api_parameter *find_member(const struct api_body *body, const char *name,
                                               size_t size)
{
    for (size_t i = 0; i < body->count; i++) {
        const char *own = body->parameters[i].name;
        if (strlen(own) == size && memcmp(own, name, size) == 0)
            return &body->parameters[i];
    }
    return nullptr;
}

static bool refuse_unknown(const struct api_body *body, struct api_problem *problem)
{
    char names[256] = "none";
    size_t size = 0;
    for (size_t i = 0; i < body->count && size < sizeof(names); i++)
        size += (size_t)snprintf(names + size, sizeof(names) - size, "%s%s", i == 0 ? "" : ", ",
                                 body->parameters[i].name);
    return api_problem_set(problem, 400, nullptr, "Unknown field. Valid fields: %s.", names);
}

// The message repeats nothing of the text, which may be a password.
static bool check_text(const struct api_parameter *member, struct json_value given,
                       struct api_problem *problem)
{
    char *text = memory_new(member->max + 1, 1);
    bool is_text = json_to_text(given, text, member->max + 1);
    memory_free_secret(text, member->max);
    return is_text || api_problem_set(problem, 400, member->name,
                                      "\"%s\" must be a text of at most %" PRIu64 " bytes.",
                                      member->name, member->max);
}

// Bodies carry passwords, also in URLs and in the wrong field, so this repeats no text either.
static bool refuse_name(const struct api_parameter *member, size_t size,
                        struct api_problem *problem)
{
    struct buffer out = buffer_init(ERROR_TEXT_SIZE);
    describe(member, &out);
    api_problem_set(problem, 400, member->name, "\"%s\" must be %.*s.%s", member->name,
                    (int)out.size, (const char *)out.data,
                    size > member->max ? " Characters outside ASCII take 2 to 4 bytes." : "");
    buffer_clear(&out);
    return false;
}

static bool read_member(const struct api_parameter *member, struct json_value given,
                        struct api_value *value, struct api_problem *problem)
{
    char text[API_TEXT_SIZE];
    struct error detail;
    const char *name = member->name;
    struct text_span raw = {text, 0};
    if (value->is_given)
        return api_problem_set(problem, 400, name, "\"%s\" is given twice.", name);
    if (member->kind == API_TEXT) {
        value->is_given = true;
        return check_text(member, given, problem);
    }
    if (json_is_text(given)) {
        if (!json_to_text(given, text, sizeof(text)))
            return api_problem_set(problem, 400, name, "\"%s\" is longer than %d bytes.", name,
                                   API_TEXT_SIZE - 1);
        raw.size = strlen(text);
    } else if (json_is_number(given) && member->kind == API_NUMBER) {
        raw = json_raw(given);
    } else {
        return api_problem_set(problem, 400, name, "\"%s\" must be a %s.", name,
                               member->kind == API_NUMBER ? "number" : "text");
    }
    if (api_parameter_read(member, raw.at, raw.size, value, &detail))
        return true;
    return member->kind == API_NAME ? refuse_name(member, raw.size, problem)
                                    : api_problem_set(problem, 400, name, "%s.", detail.text);
}

bool api_body_read(const struct api_body *body, struct json_value object, struct api_value *values,
                   struct api_problem *problem)
{
    for (size_t i = 0; i < body->count; i++)
        api_parameter_default(&body->parameters[i], &values[i]);
    for (struct json_value v = json_first(object); json_exists(v); v = json_next(v)) {
        struct text_span name = json_name(v);
        const struct api_parameter *member = find_member(body, name.at, name.size);
        if (member != nullptr) {
            if (!read_member(member, v, &values[member - body->parameters], problem))
                return false;
            continue;
        }
        if (body->command == nullptr || strlen(body->command) != name.size ||
            memcmp(body->command, name.at, name.size) != 0)
            return refuse_unknown(body, problem);
    }
    for (size_t i = 0; i < body->count; i++) {
        const char *name = body->parameters[i].name;
        if (body->parameters[i].is_required && !values[i].is_given)
            return api_problem_set(problem, 400, name, "\"%s\" is missing: %s", name,
                                   body->parameters[i].meaning);
    }
    return true;
}
