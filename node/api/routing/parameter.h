// Validates the parameters of routes, documents and actions by their rows, with the same rules for
// queries, paths, JSON bodies and the control socket. No I/O.
#ifndef SHOAL_NODE_API_ROUTING_PARAMETER_H
#define SHOAL_NODE_API_ROUTING_PARAMETER_H

#include "node/api/routing/route.h"

#define API_DETAIL_SIZE  320
#define API_PROBLEM_SIZE 512

// The row with this name; NULL if unknown.
const struct api_parameter *api_parameter_find(const struct api_parameter *parameters, size_t count,
                                               const char *name);
// Sets the default value: the row's number, its first word, or "".
void api_parameter_default(const struct api_parameter *parameter, struct api_value *value);
// Parses a decoded value of `size` arbitrary bytes. False with a sentence that names the parameter,
// the given value and the valid ones.
bool api_parameter_read(const struct api_parameter *parameter, const char *text, size_t size,
                        struct api_value *value, char detail[API_DETAIL_SIZE]);
// Whether the text is a hash: 64 hex digits, upper or lower case.
bool api_parameter_is_hash(const char *text, size_t size);

// Why a request failed: a problem document (RFC 9457) for the API, an error for the control socket.
struct api_problem {
    int status;                    // HTTP status: 400, 403, 404, 409, 429, 503; 0 for none
    const char *parameter;         // the invalid parameter, or NULL; static text
    int64_t retry_after_s;         // for status 429
    char detail[API_PROBLEM_SIZE]; // a sentence: what is wrong, and what is valid
};

// Fills the problem and returns false.
bool api_problem_set(struct api_problem *problem, int status, const char *parameter,
                     const char *format, ...) __attribute__((format(printf, 4, 5)));
// For the API: makes the problem the answer.
void api_problem_reply(const struct api_problem *problem, struct http_reply *reply);
// For the control socket: replaces the content of `out` by {"error": "a sentence"}.
void api_problem_write(const char *sentence, struct buffer *out);

// Reads the members of a JSON object as parameters: the body of an API request, or a line of the
// control socket. Rejects unknown members.
struct api_member {
    struct api_parameter row;
    bool is_required;
};

// Fills values[i] for row i, with defaults for missing members. command: a member to ignore, or
// NULL. count: at most API_PARAMETERS_MAX. False (400) with the problem.
struct api_body {
    const struct api_member *members;
    size_t count;
    const char *command;
};
bool api_body_read(const struct api_body *body, struct json_value object, struct api_value *values,
                   struct api_problem *problem);

#endif
