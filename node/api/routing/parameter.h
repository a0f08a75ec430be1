// Validates the parameters of routes, documents and actions by their rows, with the same rules for
// queries, paths, JSON bodies and the control socket. No I/O.
#ifndef SHOAL_NODE_API_ROUTING_PARAMETER_H
#define SHOAL_NODE_API_ROUTING_PARAMETER_H

#include "node/base/error.h"
#include "node/base/json/json.h"
#include "node/io/http/reply.h"

#define API_PARAMETERS_MAX 16
#define API_TEXT_SIZE      256
#define API_NUMBER_MAX     (UINT64_C(1) << 53) // the largest that all JSON readers keep exactly

enum api_kind {
    API_NUMBER, // an integer, min..max
    API_HASH,   // 64 hex digits
    API_WORD,   // a word from a list
    API_NAME,   // text of min..max bytes of UTF-8 without control characters
    API_TEXT,   // in a JSON object: any text up to max bytes. The route reads it from the object
};

struct api_parameter {
    const char *name;
    enum api_kind kind;
    uint64_t min, max;   // range of a number, or of the length of a name
    uint64_t number;     // the default value
    const char *words;   // "hour day week"; the first is the default
    const char *meaning; // a sentence, for error messages and openapi.json
    bool is_required;    // applies to members of a JSON object
    bool has_no_default; // an omitted parameter has a meaning of its own
};

// A validated value.
struct api_value {
    bool is_given;
    uint64_t number;
    char text[API_TEXT_SIZE]; // percent-decoded
};

// The row with this name; nullptr if unknown.
const struct api_parameter *api_parameter_find(const struct api_parameter *parameters, size_t count,
                                               const char *name);
// Sets the default value: the row's number, its first word, or "".
void api_parameter_default(const struct api_parameter *parameter, struct api_value *value);
// Parses a decoded value of `size` arbitrary bytes. False with a sentence that names the parameter,
// the given value and the valid ones.
bool api_parameter_read(const struct api_parameter *parameter, const char *text, size_t size,
                        struct api_value *value, struct error *detail);

// Why a request failed: a problem document (RFC 9457) for the API, an error for the control socket.
struct api_problem {
    int status;            // HTTP status: 400, 403, 404, 409, 429, 503; 0 for none
    const char *parameter; // the invalid parameter, or nullptr; static text
    int64_t retry_after_s; // for status 429
    struct error detail;   // a sentence with the fault and the valid values
};

// Fills the problem and returns false.
bool api_problem_set(struct api_problem *problem, int status, const char *parameter,
                     const char *format, ...) __attribute__((format(printf, 4, 5)));
// For the API: makes the problem the answer.
void api_problem_reply(const struct api_problem *problem, struct http_reply *reply);
// For the control socket: replaces the content of `out` by {"error": "a sentence"}.
void api_problem_write(const char *sentence, struct buffer *out);

// The parameters that a JSON object gives: the body of an API request, or a line of the control
// socket.
struct api_body {
    const struct api_parameter *parameters;
    size_t count;
    const char *command; // a member to ignore, or nullptr
};
// Fills values[i] for parameter i, with defaults for missing members. False (400) with the problem,
// also for an unknown member.
bool api_body_read(const struct api_body *body, struct json_value object, struct api_value *values,
                   struct api_problem *problem);

#endif
