// Sessions, tokens and second factors in rare cases: of other accounts, in full tables, or with
// files that cannot be replaced.
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "node/api/accounts/access_state.h"
#include "tests/support/unit.h"
#include "tests/unit/node/api/accounts/access_fixture.h"

static struct access_change *as_local(struct access_fixture *fixture)
{
    return access_fixture_as(fixture, &fixture->local);
}

static struct access_session sign_in(struct access_fixture *fixture, const char *name)
{
    struct access_session session;
    access_fixture_pass(fixture, 1);
    assert_true(access_fixture_login(fixture, name, true, "", &session));
    return session;
}

static bool is_signed_in(struct access_fixture *fixture, const struct access_session *session)
{
    struct api_identity who;
    assert_int_equal(access_fixture_cookie(fixture, session->id, nullptr, &who), ACCESS_GRANTED);
    return who.role != API_PUBLIC;
}

static bool remove_account(struct access_fixture *fixture, const struct api_identity *who,
                           const char *name)
{
    return access_fixture_save(
        fixture, access_account_remove(fixture->access, access_fixture_as(fixture, who), name));
}

static void create_token(struct access_fixture *fixture, const struct api_identity *who,
                         int64_t expires_s, char text[ACCESS_TOKEN_TEXT])
{
    const struct access_token_wish wish = {"ci", API_VIEWER, expires_s};
    assert_true(access_fixture_save(
        fixture,
        access_token_create(fixture->access, access_fixture_as(fixture, who), &wish, text)));
}

UNIT_TEST(viewer_is_no_last_admin_and_no_substitute_for_one, access_fixture_open,
          access_fixture_close)
{
    struct access_fixture *fixture = *state;
    access_fixture_add(fixture, "alice", API_ADMIN);
    access_fixture_add(fixture, "bob", API_VIEWER);
    const struct access_session alice = sign_in(fixture, "alice");
    assert_false(remove_account(fixture, &alice.identity, "alice"));
    assert_true(remove_account(fixture, &alice.identity, "bob"));
    access_fixture_add(fixture, "carol", API_ADMIN);
    assert_true(remove_account(fixture, &alice.identity, "alice"));
    assert_false(access_is_current(fixture->access, &alice.identity, fixture->now));
    assert_string_equal(access_session_csrf(fixture->access, alice.identity.session), "");
}

UNIT_TEST(new_password_ends_only_the_other_sessions_of_its_account, access_fixture_open,
          access_fixture_close)
{
    struct access_fixture *fixture = *state;
    struct password_job job = {.is_right = true};
    access_fixture_add(fixture, "alice", API_VIEWER);
    access_fixture_add(fixture, "bob", API_VIEWER);
    const struct access_session here = sign_in(fixture, "alice"), there = sign_in(fixture, "alice");
    const struct access_session bob = sign_in(fixture, "bob");
    struct access_change *change = access_fixture_as(fixture, &here.identity);
    assert_false(
        access_password_end(fixture->access, change, "alice", &job)); // the job found no memory
    assert_int_equal(change->problem.status, 503);
    snprintf(job.hash, sizeof job.hash, "%s", access_fixture_hash());
    change = access_fixture_as(fixture, &here.identity);
    assert_true(
        access_fixture_save(fixture, access_password_end(fixture->access, change, "alice", &job)));
    assert_true(is_signed_in(fixture, &here) && is_signed_in(fixture, &bob));
    assert_false(is_signed_in(fixture, &there));
}

UNIT_TEST(old_password_that_is_too_long_matters_only_for_the_own_account, access_fixture_open,
          access_fixture_close)
{
    struct access_fixture *fixture = *state;
    struct password_job job;
    char old[sizeof job.old + 1] = "";
    const struct access_password_wish wish = {"alice", memset(old, 'x', sizeof job.old),
                                              FIXTURE_PASSWORD};
    access_fixture_add(fixture, "alice", API_VIEWER);
    const struct access_session alice = sign_in(fixture, "alice");
    assert_false(access_password_begin(fixture->access, access_fixture_as(fixture, &alice.identity),
                                       &wish, &job));
    assert_true(access_password_begin(fixture->access, as_local(fixture), &wish, &job));
    assert_non_null(password_wrong(FIXTURE_PASSWORD "\x7f"));
}

UNIT_TEST(lock_for_wrong_old_passwords_is_logged_and_outlives_the_process, access_fixture_open,
          access_fixture_close)
{
    struct access_fixture *fixture = *state;
    const struct password_job job = {.against = "x"};
    struct access_session alice;
    access_fixture_add(fixture, "alice", API_VIEWER);
    alice = sign_in(fixture, "alice");
    for (int i = 0; i < 10; i++) {
        assert_false(access_fixture_has_line(fixture, "locked"));
        assert_false(access_password_end(
            fixture->access, access_fixture_as(fixture, &alice.identity), "alice", &job));
    }
    assert_true(access_fixture_has_line(fixture, "refused; locked"));
    access_fixture_reopen(fixture);
    assert_false(access_fixture_login(fixture, "alice", true, "", &alice));
}

static void fail_to_sign_in(struct access_fixture *fixture, const char *name, unsigned number)
{
    struct access_login login;
    struct access_session session;
    char address[32];
    snprintf(address, sizeof address, "198.51.100.%u", number);
    const struct access_attempt attempt = {name, FIXTURE_PASSWORD, "", address};
    assert_true(access_login_begin(fixture->access, &attempt, fixture->now, &login,
                                   &fixture->change.problem));
    assert_false(access_fixture_enter(fixture, &login, &session));
}

UNIT_TEST(refused_account_is_logged_however_many_unknown_names_came_before, access_fixture_open,
          access_fixture_close)
{
    struct access_fixture *fixture = *state;
    access_fixture_add(fixture, "alice", API_VIEWER);
    fail_to_sign_in(fixture, "alice", 1);
    assert_int_equal(fixture->access->unknown_count, 0);
    fixture->access->unknown_count = 100000;
    fail_to_sign_in(fixture, "alice", 222);
    assert_true(access_fixture_has_line(fixture, "198.51.100.222"));
    assert_false(access_fixture_has_line(fixture, "locked"));
}

UNIT_TEST(second_factor_of_others_is_for_admins_and_needs_an_account, access_fixture_open,
          access_fixture_close)
{
    struct access_fixture *fixture = *state;
    uint8_t secret[TOTP_SECRET_SIZE];
    struct access *access = fixture->access;
    const struct api_problem *problem = &fixture->change.problem;
    access_fixture_add(fixture, "alice", API_VIEWER);
    access_fixture_add(fixture, "bob", API_VIEWER);
    const struct access_session bob = sign_in(fixture, "bob");
    assert_false(
        access_totp_confirm(access, access_fixture_as(fixture, &bob.identity), "alice", ""));
    assert_int_equal(problem->status, 403);
    assert_false(access_totp_remove(access, access_fixture_as(fixture, &bob.identity), "alice"));
    assert_int_equal(problem->status, 403);
    assert_false(access_totp_begin(access, as_local(fixture), "nobody", secret));
    assert_false(access_totp_remove(access, as_local(fixture), "nobody"));
    assert_false(access_totp_confirm(access, as_local(fixture), "nobody", ""));
    assert_int_equal(problem->status, 404);
    assert_false(access_totp_confirm(access, as_local(fixture), "alice", ""));
    assert_int_equal(problem->status, 409);
    assert_false(access_has_totp(access, "alice") || access_has_totp(access, "nobody"));
}

static bool confirm(struct access_fixture *fixture, const char *name, const uint8_t *secret)
{
    char code[TOTP_CODE_SIZE];
    totp_code(secret, fixture->now.wall.ms / 30000, code);
    return access_fixture_save(fixture,
                               access_totp_confirm(fixture->access, as_local(fixture), name, code));
}

UNIT_TEST(change_of_the_second_factor_ends_only_the_other_sessions_of_its_account,
          access_fixture_open, access_fixture_close)
{
    struct access_fixture *fixture = *state;
    uint8_t secret[TOTP_SECRET_SIZE];
    char code[TOTP_CODE_SIZE];
    access_fixture_add(fixture, "alice", API_VIEWER);
    access_fixture_add(fixture, "bob", API_VIEWER);
    const struct access_session here = sign_in(fixture, "alice"), bob = sign_in(fixture, "bob");
    struct access_session there = sign_in(fixture, "alice");
    assert_true(access_totp_begin(fixture->access, as_local(fixture), "alice", secret));
    totp_code(secret, fixture->now.wall.ms / 30000, code);
    struct access_change *change = access_fixture_as(fixture, &here.identity);
    assert_true(
        access_fixture_save(fixture, access_totp_confirm(fixture->access, change, "alice", code)));
    assert_false(is_signed_in(fixture, &there));

    totp_code(secret, fixture->now.wall.ms / 30000 + 1, code);
    assert_true(access_fixture_login(fixture, "alice", true, code, &there));
    fixture->now.wall.ms += 30000;
    totp_code(secret, fixture->now.wall.ms / 30000 + 1, code);
    change = access_fixture_as(fixture, &here.identity);
    assert_true(
        access_fixture_save(fixture, access_totp_remove_end(fixture->access, change, "alice",
                                                            &(struct password_job){}, code)));
    assert_false(is_signed_in(fixture, &there));
    assert_true(is_signed_in(fixture, &here) && is_signed_in(fixture, &bob));
}

UNIT_TEST(secrets_of_removed_accounts_make_room_and_a_secret_is_confirmed_once, access_fixture_open,
          access_fixture_close)
{
    struct access_fixture *fixture = *state;
    uint8_t first[TOTP_SECRET_SIZE], second[TOTP_SECRET_SIZE];
    access_fixture_add(fixture, "alice", API_VIEWER);
    access_fixture_add(fixture, "bob", API_VIEWER);
    assert_true(access_totp_begin(fixture->access, as_local(fixture), "alice", first));
    for (size_t i = 1; i < ACCESS_ACCOUNTS_MAX; i++)
        snprintf(fixture->access->totp_begun[i].name, ACCESS_NAME_SIZE, "removed");
    assert_true(access_totp_begin(fixture->access, as_local(fixture), "bob", second));
    assert_true(confirm(fixture, "alice", first) && confirm(fixture, "bob", second));
    assert_false(confirm(fixture, "alice", first));
}

UNIT_TEST(ninth_session_of_an_account_ends_the_one_that_was_idle_longest, access_fixture_open,
          access_fixture_close)
{
    struct access_fixture *fixture = *state;
    struct access_session sessions[ACCESS_SESSIONS_OWN];
    access_fixture_add(fixture, "alice", API_VIEWER);
    for (size_t i = 0; i < ACCESS_SESSIONS_OWN; i++)
        sessions[i] = sign_in(fixture, "alice");
    assert_true(is_signed_in(fixture, &sessions[0]));
    sign_in(fixture, "alice");
    assert_true(is_signed_in(fixture, &sessions[0]));
    assert_false(is_signed_in(fixture, &sessions[1]));
}

static enum api_role role_by_cookie(struct access_fixture *fixture, const char *before,
                                    const char *id, const char *after)
{
    char cookie[256];
    struct api_identity who;
    snprintf(cookie, sizeof cookie, "%s%s%s", before, id, after);
    const struct access_credentials credentials = {"", cookie, "192.0.2.1", false, ""};
    access_check(fixture->access, &credentials, fixture->now, &who, &fixture->retry_after_s);
    return who.role;
}

UNIT_TEST(cookie_and_its_csrf_token_must_have_exactly_their_name_and_size, access_fixture_open,
          access_fixture_close)
{
    struct access_fixture *fixture = *state;
    char longer[ACCESS_CSRF_SIZE + 1], other[128];
    struct api_identity who;
    access_fixture_add(fixture, "alice", API_VIEWER);
    const struct access_session alice = sign_in(fixture, "alice");
    snprintf(other, sizeof other, "; " ACCESS_COOKIE "=%064d", 0);
    assert_int_equal(role_by_cookie(fixture, ACCESS_COOKIE "=", alice.id, other), API_VIEWER);
    assert_int_equal(role_by_cookie(fixture, ACCESS_COOKIE "=", alice.id, "0"), API_PUBLIC);
    assert_int_equal(role_by_cookie(fixture, "other_session=", alice.id, ""), API_PUBLIC);
    snprintf(longer, sizeof longer, "%s0", alice.csrf);
    assert_int_equal(access_fixture_cookie(fixture, alice.id, longer, &who), ACCESS_WRONG);
}

UNIT_TEST(token_must_have_its_form_and_ends_when_its_owner_revokes_it, access_fixture_open,
          access_fixture_close)
{
    struct access_fixture *fixture = *state;
    char text[ACCESS_TOKEN_TEXT];
    struct api_identity who, wrong;
    access_fixture_add(fixture, "alice", API_VIEWER);
    const struct access_session alice = sign_in(fixture, "alice");
    create_token(fixture, &alice.identity, ACCESS_TOKEN_S, text);
    assert_int_equal(access_fixture_token(fixture, text, &who), ACCESS_GRANTED);
    for (size_t at = 0; at <= 22; at += 22) { // the prefix, and the separator
        text[at] ^= 1;
        assert_int_equal(access_fixture_token(fixture, text, &wrong), ACCESS_WRONG);
        text[at] ^= 1;
    }
    struct access_change *change = access_fixture_as(fixture, &alice.identity);
    assert_true(
        access_fixture_save(fixture, access_token_revoke(fixture->access, change, who.token)));
    assert_false(access_is_current(fixture->access, &who, fixture->now));
}

UNIT_TEST(expired_token_stays_listed_and_a_use_during_a_save_is_kept, access_fixture_open,
          access_fixture_close)
{
    struct access_fixture *fixture = *state;
    char expired[ACCESS_TOKEN_TEXT], text[ACCESS_TOKEN_TEXT];
    struct api_identity who;
    create_token(fixture, &fixture->local, ACCESS_TOKEN_MIN_S, expired);
    access_fixture_pass(fixture, 2 * ACCESS_TOKEN_MIN_S);
    create_token(fixture, &fixture->local, ACCESS_TOKEN_S, text);
    assert_int_equal(fixture->access->book->tokens_count, 2);
    bool is_planned = access_account_add(fixture->access, as_local(fixture), "alice", API_VIEWER,
                                         access_fixture_hash());
    assert_int_equal(access_fixture_token(fixture, text, &who), ACCESS_GRANTED);
    assert_true(access_fixture_save(fixture, is_planned));
    assert_int_not_equal(access_token_find(fixture->access->book, who.token)->used_at, 0);
}

// Plans a change of the accounts and of the file "other".
static void plan_two_files(struct access_fixture *fixture)
{
    struct access_change *change = as_local(fixture);
    assert_true(
        access_account_add(fixture->access, change, "alice", API_VIEWER, access_fixture_hash()));
    snprintf(change->prepared, sizeof change->prepared, "%s/other", fixture->folder.path);
    assert_true(private_file_prepare(change->prepared, "x", 1, &fixture->error));
}

static bool has_file(const struct access_fixture *fixture, const char *name)
{
    char path[TEST_PATH_SIZE];
    return access(test_folder_file(&fixture->folder, name, path), F_OK) == 0;
}

UNIT_TEST(change_without_its_line_in_the_log_leaves_no_file, access_fixture_open,
          access_fixture_close)
{
    struct access_fixture *fixture = *state;
    plan_two_files(fixture);
    assert_true(has_file(fixture, "other.new"));
    assert_int_equal(unlink(fixture->audit_path), 0);
    assert_int_equal(mkdir(fixture->audit_path, 0700), 0);
    assert_false(access_fixture_save(fixture, true));
    assert_false(has_file(fixture, "other.new") || has_file(fixture, "accounts.json.new"));
    assert_false(
        access_fixture_save(fixture, access_change_plan(as_local(fixture), nullptr, "drain", "")));
    assert_null(access_open(fixture->folder.path, &fixture->env, &fixture->error));
    assert_non_null(strstr(fixture->error.text, "in use"));
    access_close(fixture->access);
    fixture->access = access_open(fixture->folder.path, &fixture->env, &fixture->error);
    assert_null(fixture->access);
    assert_int_equal(rmdir(fixture->audit_path), 0);
    assert_null(access_open("/nonexistent", &fixture->env, &fixture->error));
    assert_non_null(strstr(fixture->error.text, strerror(ENOENT)));
}

UNIT_TEST(file_that_cannot_be_replaced_is_logged_as_a_failure, access_fixture_open,
          access_fixture_close)
{
    struct access_fixture *fixture = *state;
    char path[TEST_PATH_SIZE];
    struct access_change *change = as_local(fixture);
    access_change_plan(change, nullptr, "settings", "");
    snprintf(change->prepared, sizeof change->prepared, "%s",
             test_folder_file(&fixture->folder, "other", path));
    assert_false(access_fixture_save(fixture, true));
    assert_true(access_fixture_has_line(fixture, "a file could not be replaced"));
}

UNIT_TEST(sign_in_without_a_second_factor_does_not_write_the_accounts, access_fixture_open,
          access_fixture_close)
{
    struct access_fixture *fixture = *state;
    access_fixture_add(fixture, "alice", API_VIEWER);
    assert_int_equal(unlink(fixture->path), 0);
    sign_in(fixture, "alice");
    assert_false(has_file(fixture, "accounts.json"));
}

UNIT_TEST(list_counts_the_sessions_of_each_account, access_fixture_open, access_fixture_close)
{
    struct access_fixture *fixture = *state;
    char text[1024] = "";
    access_fixture_add(fixture, "alice", API_VIEWER);
    access_fixture_add(fixture, "bob", API_VIEWER);
    sign_in(fixture, "alice");
    sign_in(fixture, "alice");
    sign_in(fixture, "bob");
    struct buffer out = buffer_init_fixed((uint8_t *)text, sizeof text - 1);
    struct json_writer writer = json_writer_init(&out);
    json_begin_object(&writer, nullptr);
    struct sink sink = sink_make(&sink_json, &writer, &access_accounts_schema, nullptr);
    const struct access_list list = {.access = fixture->access, .now = fixture->now};
    SINK_PUT(&sink, &list);
    assert_non_null(strstr(text, "\"sessions\":2},{\"name\":\"bob\""));
    assert_non_null(strstr(text, "\"sessions\":1}]"));
}
