// A folder with accounts, a clock that the test sets, and shorthands for access requests.
#ifndef SHOAL_TESTS_UNIT_NODE_API_ACCOUNTS_ACCESS_FIXTURE_H
#define SHOAL_TESTS_UNIT_NODE_API_ACCOUNTS_ACCESS_FIXTURE_H

#include "node/api/accounts/access.h"
#include "node/base/error.h"
#include "tests/support/test_folder.h"

#define FIXTURE_PASSWORD "correct horse battery"

struct access_fixture {
    struct test_folder folder;
    char path[128], audit_path[128]; // accounts.json, audit.log
    uint64_t seed;
    struct env env;
    struct access *access;
    struct now now;
    struct api_identity local;
    struct access_change change;
    int64_t retry_after_s;
    struct error error;
};

int access_fixture_open(void **state);
int access_fixture_close(void **state);
void access_fixture_reopen(struct access_fixture *fixture);
void access_fixture_pass(struct access_fixture *fixture, int64_t seconds);

// Begins a change requested by `who` at the current time. The fixture keeps any error.
struct access_change *access_fixture_as(struct access_fixture *fixture,
                                        const struct api_identity *who);

// Saves the planned change and puts it into effect, as a task does.
bool access_fixture_save(struct access_fixture *fixture, bool is_planned);
// Completes a sign-in, and saves it like access_fixture_save.
bool access_fixture_enter(struct access_fixture *fixture, const struct access_login *login,
                          struct access_session *session);

// The hash of FIXTURE_PASSWORD, made beforehand.
const char *access_fixture_hash(void);
void access_fixture_add(struct access_fixture *fixture, const char *name, enum api_role role);
// Signs in without the cost of argon2: `is_right` replaces the result of the password check.
bool access_fixture_login(struct access_fixture *fixture, const char *name, bool is_right,
                          const char *code, struct access_session *session);
// Authenticate a request by session or by token. With `csrf`, it is a modifying request.
enum access_result access_fixture_cookie(struct access_fixture *fixture, const char *id,
                                         const char *csrf, struct api_identity *identity);
enum access_result access_fixture_token(struct access_fixture *fixture, const char *token,
                                        struct api_identity *identity);
// Whether the audit log has this text.
bool access_fixture_has_line(const struct access_fixture *fixture, const char *text);
// Reads a whole file as a zero-terminated string, which the caller frees.
char *access_fixture_read(const char *path);
// Reads the audit log after all pending lines are written.
char *access_fixture_log(const struct access_fixture *fixture);

#endif
