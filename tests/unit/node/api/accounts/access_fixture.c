#include "tests/support/unit.h"
#include "tests/unit/node/api/accounts/access_fixture.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "node/api/accounts/access_state.h"

#define WAIT_MS 60000 // never reached

static void draw(void *context, void *out, size_t size)
{
    struct access_fixture *fixture = context;
    for (size_t i = 0; i < size; i++) {
        fixture->seed = fixture->seed * 6364136223846793005u + 1442695040888963407u;
        ((uint8_t *)out)[i] = (uint8_t)(fixture->seed >> 33);
    }
}

int access_fixture_open(void **state)
{
    struct access_fixture *fixture = calloc(1, sizeof(*fixture));
    fixture->folder = test_folder_new();
    snprintf(fixture->path, sizeof(fixture->path), "%s/accounts.json", fixture->folder.path);
    snprintf(fixture->audit_path, sizeof(fixture->audit_path), "%s/audit.log",
             fixture->folder.path);
    fixture->env = (struct env){.random = draw, .context = fixture};
    fixture->now = (struct now){.mono = {1000000}, .wall = {1700000010000}};
    fixture->local = access_local();
    access_fixture_reopen(fixture);
    *state = fixture;
    return 0;
}

int access_fixture_close(void **state)
{
    struct access_fixture *fixture = *state;
    access_close(fixture->access);
    test_folder_remove(&fixture->folder);
    free(fixture);
    return 0;
}

void access_fixture_reopen(struct access_fixture *fixture)
{
    access_close(fixture->access);
    fixture->access = access_open(fixture->folder.path, &fixture->env, &fixture->error);
    if (fixture->access == nullptr)
        fail_msg("%s", fixture->error.text);
}

void access_fixture_pass(struct access_fixture *fixture, int64_t seconds)
{
    fixture->now.mono.ms += seconds * 1000;
    fixture->now.wall.ms += seconds * 1000;
}

struct access_change *access_fixture_as(struct access_fixture *fixture,
                                        const struct api_identity *who)
{
    fixture->change = (struct access_change){.who = who, .now = fixture->now};
    return &fixture->change;
}

bool access_fixture_save(struct access_fixture *fixture, bool is_planned)
{
    struct access_change *change = &fixture->change;
    bool is_saved = is_planned && access_change_save(fixture->access, change, nullptr);
    if (is_saved)
        access_change_apply(fixture->access, change);
    access_change_clear(change);
    return is_saved;
}

bool access_fixture_enter(struct access_fixture *fixture, const struct access_login *login,
                          struct access_session *session)
{
    struct api_identity who = access_login_identity(login);
    struct access_change *change = access_fixture_as(fixture, &who);
    if (!access_fixture_save(fixture, access_login_end(fixture->access, change, login)))
        return false;
    access_session_begin(fixture->access, login, fixture->now, session);
    return true;
}

const char *access_fixture_hash(void)
{
    return "$argon2id$v=19$m=65536,t=2,p=1$FsIP5lSNTJR6bD0dBDGYrA$"
           "M7DkticXtqEzwFRXEvdMlsLP3nKlAjReaVd1bNStzek";
}

void access_fixture_add(struct access_fixture *fixture, const char *name, enum api_role role)
{
    if (!access_fixture_save(fixture,
                             access_account_add(fixture->access,
                                                access_fixture_as(fixture, &fixture->local), name,
                                                role, access_fixture_hash())))
        fail_msg("%s", fixture->change.problem.detail.text);
}

bool access_fixture_login(struct access_fixture *fixture, const char *name, bool is_right,
                          const char *code, struct access_session *session)
{
    struct access_login login;
    struct access_attempt attempt = {name, FIXTURE_PASSWORD, code, "192.0.2.1"};
    if (!access_login_begin(fixture->access, &attempt, fixture->now, &login,
                            &fixture->change.problem))
        return false;
    login.job.is_right = is_right;
    return access_fixture_enter(fixture, &login, session);
}

static enum access_result check(struct access_fixture *fixture,
                                const struct access_credentials *credentials,
                                struct api_identity *identity)
{
    return access_check(fixture->access, credentials, fixture->now, identity,
                        &fixture->retry_after_s);
}

enum access_result access_fixture_cookie(struct access_fixture *fixture, const char *id,
                                         const char *csrf, struct api_identity *identity)
{
    char cookie[512];
    snprintf(cookie, sizeof(cookie), "theme=dark; shoal_session=%s; other=1", id);
    struct access_credentials credentials = {"", cookie, "192.0.2.1", csrf != nullptr,
                                             csrf != nullptr ? csrf : ""};
    return check(fixture, &credentials, identity);
}

enum access_result access_fixture_token(struct access_fixture *fixture, const char *token,
                                        struct api_identity *identity)
{
    char header[512];
    snprintf(header, sizeof(header), "Bearer %s", token);
    struct access_credentials credentials = {header, "", "192.0.2.1", true, ""};
    return check(fixture, &credentials, identity);
}

char *access_fixture_read(const char *path)
{
    FILE *file = fopen(path, "rb");
    assert_non_null(file);
    char *text = calloc(1, 1 << 20);
    assert_true(fread(text, 1, (1 << 20) - 1, file) > 0);
    fclose(file);
    return text;
}

char *access_fixture_log(const struct access_fixture *fixture)
{
    assert_true(net_lane_wait(fixture->access->writer, WAIT_MS));
    return access_fixture_read(fixture->audit_path);
}

bool access_fixture_has_line(const struct access_fixture *fixture, const char *text)
{
    char *log = access_fixture_log(fixture);
    bool has = strstr(log, text) != nullptr;
    free(log);
    return has;
}
