// Sessions, accounts and tokens over HTTP. The rules behind them have unit tests; a password costs
// a tenth of a second, so these tests check each route once.
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include "node/api/accounts/totp.h"
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"
#include "tests/world/command.h"

#define PASSWORD "correct horse battery"

// A running node with the admin ada, who is signed in.
static struct client *begin_as_ada(struct scene *scene)
{
    assert_int_equal(mkdir(shoal_data(scene->node), 0700), 0);
    shoal_run(scene->node, "account add ada --role admin <" PASSWORD); // while no node runs
    scene_start(scene);
    struct client *ada = client_new(scene->node, "ada");
    assert_int_equal(client_sign_in(ada, "ada", PASSWORD, nullptr).status, 200);
    return ada;
}

static const char *role_of(struct client *client)
{
    return text_at(client_read(client, "session"), "role");
}

static void assert_file_is_private_and_lacks(struct shoal *node, const char *name,
                                             const char *secret)
{
    static char text[65536];
    struct stat status;
    FILE *file = fopen(world_text(shoal_world(node), "%s/%s", shoal_data(node), name), "r");
    assert_non_null(file);
    size_t size = fread(text, 1, sizeof(text), file);
    assert_int_equal(fstat(fileno(file), &status), 0);
    fclose(file);
    assert_int_equal(status.st_mode & 0777, 0600);
    assert_in_range(size, 1, sizeof(text) - 1);
    assert_null(memmem(text, size, secret, strlen(secret)));
}

WORLD_TEST(private_files_that_a_group_could_read_are_closed_and_reported)
{
    static const char *const names[] = {"accounts.json", "authority.key", "identity.key",
                                        "miners-tls.pem"};
    struct scene scene = scene_prepare(world);
    begin_as_ada(&scene);
    shoal_stop(scene.node);
    for (size_t i = 0; i < 4; i++) // as Kubernetes leaves them
        assert_int_equal(chmod(world_text(world, "%s/%s", shoal_data(scene.node), names[i]), 0660),
                         0);
    shoal_start(scene.node);
    assert_int_equal(shoal_logged(scene.node, "private file was open to other users"), 4);
    for (size_t i = 0; i < 4; i++)
        assert_file_is_private_and_lacks(scene.node, names[i], PASSWORD);
}

WORLD_TEST(session_has_a_strict_cookie_needs_its_csrf_text_and_ends_with_its_streams)
{
    struct scene scene = scene_prepare(world);
    struct client *ada = begin_as_ada(&scene), *visitor = client_new(scene.node, "visitor");
    assert_string_equal(role_of(visitor), "public");
    assert_int_equal(client_get(visitor, "accounts").status, 401);
    struct answer session = client_get(ada, "session");
    assert_string_equal(text_at(session.json, "name"), "ada");
    assert_string_equal(session.reply.cache_control, "no-store");
    assert_false(session.reply.has_etag);

    client_set_field(ada, HTTP_CSRF, nullptr);
    assert_int_equal(client_post(ada, "drain", nullptr).status, 401);
    client_set_field(ada, HTTP_CSRF, "00000000000000000000000000000000");
    assert_int_equal(client_post(ada, "drain", nullptr).status, 401);
    client_set_field(ada, HTTP_CSRF, text_at(session.json, "csrf"));
    client_set_field(ada, HTTP_CONTENT_TYPE, "text/plain"); // as a form sends it
    assert_int_equal(client_post(ada, "log-level", "{'level':'debug'}").status, 415);
    client_set_field(ada, HTTP_CONTENT_TYPE, nullptr);
    assert_true(rig_is_connected(scene.rig));

    struct stream *stream = client_stream(ada, "events");
    struct answer ended = client_send(ada, HTTP_DELETE, "session", nullptr);
    assert_contains(ended.reply.set_cookie, "=; Path=/; HttpOnly; SameSite=Strict; Max-Age=0");
    assert_null(strstr(ended.reply.set_cookie, "Secure"));
    world_until(world, !stream_is_open(stream), 5 * SECOND);
    assert_int_equal(client_get(ada, "accounts").status, 401); // with the old cookie
    assert_contains(shoal_run(scene.node, "audit"), "session/end");

    // Behind a proxy that has TLS
    client_set_field(visitor, HTTP_ORIGIN,
                     world_text(world, "https://%s:8080", host_ip(shoal_host(scene.node))));
    assert_contains(client_sign_in(visitor, "ada", PASSWORD, nullptr).reply.set_cookie,
                    "; Path=/; HttpOnly; SameSite=Strict; Max-Age=43200; Secure");
    client_set_field(visitor, HTTP_BASE, "/shoal/");
    assert_contains(client_send(visitor, HTTP_DELETE, "session", nullptr).reply.set_cookie,
                    "; Path=/shoal/; ");
    client_set_field(visitor, HTTP_BASE, "/;Domain=lan");
    assert_contains(client_send(visitor, HTTP_DELETE, "session", nullptr).reply.set_cookie,
                    "; Path=/; ");
    assert_file_is_private_and_lacks(scene.node, "accounts.json", PASSWORD);
    assert_file_is_private_and_lacks(scene.node, "audit.log", PASSWORD);
}

WORLD_TEST(ten_wrong_passwords_lock_the_address_for_a_minute_and_no_other)
{
    struct scene scene = scene_prepare(world);
    struct client *ada = begin_as_ada(&scene), *guesser = client_new(scene.node, "guesser");
    const char *wrong = client_sign_in(guesser, "ada", "a wrong guess", nullptr).text;
    assert_contains(wrong, "\"status\":401");
    for (int i = 1; i < 10; i++)
        assert_string_equal(client_sign_in(guesser, "nobody", "a wrong guess", nullptr).text,
                            wrong);
    struct answer locked = client_sign_in(guesser, "ada", PASSWORD, nullptr);
    assert_int_equal(locked.status, 429);
    assert_in_range(locked.reply.retry_after_s, 50, 60);
    assert_int_equal(
        client_sign_in(client_new(scene.node, "other"), "ada", PASSWORD, nullptr).status, 200);
    assert_contains(client_get(ada, "audit").text, "refused; locked");
}

static const char *code_in(struct world *world, const char *secret, int64_t steps)
{
    uint8_t bytes[TOTP_SECRET_SIZE];
    char code[TOTP_CODE_SIZE];
    assert_true(totp_secret_read(secret, bytes));
    totp_code(bytes, (WORLD_START_S + world_elapsed(world) / SECOND) / TOTP_STEP_S + steps, code);
    return world_text(world, "%s", code);
}

WORLD_TEST(second_factor_is_confirmed_asked_for_and_removed)
{
    struct scene scene = scene_prepare(world);
    struct client *ada = begin_as_ada(&scene), *again = client_new(scene.node, "again");
    const char *path = "accounts/ada/totp";
    const char *secret = text_at(client_post(ada, path, "{}").json, "secret");
    assert_int_equal(client_post(ada, path, "{'code':'000000'}").status, 400);
    const char *confirmation = world_text(world, "{'code':'%s'}", code_in(world, secret, 0));
    assert_int_equal(client_post(ada, path, confirmation).status, 200);
    assert_int_equal(client_sign_in(again, "ada", PASSWORD, nullptr).status, 401);
    assert_int_equal(client_sign_in(again, "ada", PASSWORD, code_in(world, secret, 1)).status, 200);
    assert_int_equal(client_send(again, HTTP_DELETE, path, "{'password':'" PASSWORD "'}").status,
                     200);
    assert_int_equal(client_sign_in(again, "ada", PASSWORD, nullptr).status, 200);
}

WORLD_TEST(session_alone_neither_removes_nor_replaces_its_second_factor)
{
    struct scene scene = scene_prepare(world);
    struct client *ada = begin_as_ada(&scene);
    const char *path = "accounts/ada/totp";
    const char *secret = text_at(client_post(ada, path, "{}").json, "secret");
    const char *used = world_text(world, "{'code':'%s'}", code_in(world, secret, 0));
    assert_int_equal(client_post(ada, path, used).status, 200);
    assert_int_equal(client_post(ada, path, "{}").status, 409);
    const char *const wrong[] = {nullptr, "{}", "{'password':'not the password'}", used};
    for (size_t i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++)
        assert_int_equal(client_send(ada, HTTP_DELETE, path, wrong[i]).status, 403);
    int status = 403;
    for (int i = 0; i < 20 && status == 403; i++)
        status = client_send(ada, HTTP_DELETE, path, used).status;
    assert_int_equal(status, 429);
    world_advance(world, 20 * MINUTE);
    assert_true(truth_at(client_read(ada, "session"), "has_totp"));
    const char *fresh = world_text(world, "{'code':'%s'}", code_in(world, secret, 0));
    assert_int_equal(client_send(ada, HTTP_DELETE, path, fresh).status, 200);
    assert_false(truth_at(client_read(ada, "session"), "has_totp"));
}

WORLD_TEST(no_refusal_repeats_a_part_of_a_password)
{
    static const struct {
        enum http_method method;
        const char *path, *before, *after;
    } requests[] = {
        {HTTP_POST, "session", "{'name':'ada','password':'", "'}"},
        {HTTP_POST, "session", "{'name':'", "','password':'x'}"},
        {HTTP_POST, "session", "{'name':'ada','password':'x','code':'", "'}"},
        {HTTP_POST, "accounts", "{'name':'tom','role':'viewer','password':'", "'}"},
        {HTTP_PUT, "accounts/ada/password", "{'old':'x','password':'", "'}"},
        {HTTP_PUT, "accounts/ada/password", "{'password':'long enough','old':'", "'}"},
        {HTTP_DELETE, "accounts/ada/totp", "{'password':'", "'}"},
        {HTTP_POST, "notifications/add", "{'url':'smtp://u:", "\\t@mail/u@example.org'}"},
    };
    struct scene scene = scene_prepare(world);
    struct client *ada = begin_as_ada(&scene);
    const char *const passwords[] = {world_text(world, "hush%0130d", 0), "hush\\tand a tab"};
    for (size_t i = 0; i < 2 * sizeof(requests) / sizeof(requests[0]); i++) {
        struct answer answer = client_send(ada, requests[i / 2].method, requests[i / 2].path,
                                           world_text(world, "%s%s%s", requests[i / 2].before,
                                                      passwords[i % 2], requests[i / 2].after));
        assert_int_equal(answer.status, 400);
        assert_null(strstr(answer.text, "hush"));
    }
    static const char *const commands[] = {"account add tom hush",
                                           "account password ada -hush",
                                           "config --daemon-password two hush",
                                           "pool new --daemon-password two p hush",
                                           "config --daemon http://u:hush hush@127.0.0.1:1",
                                           "config --daemon http://u:hush hush hush@127.0.0.1:1",
                                           "config --daemon http://u:hush --hush@127.0.0.1:1",
                                           "pool new p --daemon http://u:hush hush@127.0.0.1:1",
                                           "config --daemon-password:hush",
                                           "config --daemon-passwordhush",
                                           "config --SECREThush",
                                           "config -daemon-password=hush",
                                           "config -rpcpassword:hush",
                                           "status --daemon-password:hush",
                                           "status --secrethush",
                                           "status -secret=hush"};
    for (size_t i = 0; i < sizeof(commands) / sizeof(commands[0]); i++) {
        struct command_output said = shoal_try(scene.node, "%s", commands[i]);
        assert_int_equal(said.status, 2);
        assert_null(strstr(said.error, "hush"));
    }
    static const char *const lines[] = {"daemon-password hush=hush", "[daemon]\npassword hush=hush",
                                        "[main]\npasword hush=hush",
                                        "secrethush=", "hush@127.0.0.1:1"};
    const char *path = world_text(world, "%s.wrong", shoal_data(scene.node));
    for (size_t i = 0; i < sizeof(lines) / sizeof(lines[0]); i++) {
        FILE *file = fopen(path, "w");
        assert_non_null(file);
        fputs(lines[i], file);
        assert_int_equal(fclose(file), 0);
        struct command_output said = shoal_try(scene.node, "config --config %s", path);
        assert_contains(said.error, "unknown setting");
        assert_null(strstr(said.error, "hush"));
    }
}

// A directory in the place of a file makes its writes fail.
static void block_file(struct shoal *node, const char *name)
{
    const char *path = world_text(shoal_world(node), "%s/%s", shoal_data(node), name);
    (void)remove(path);
    assert_int_equal(mkdir(path, 0700), 0);
}

WORLD_TEST(without_a_writable_disk_only_an_admin_signs_in_and_only_a_backup_is_done)
{
    struct scene scene = scene_prepare(world);
    struct client *ada = begin_as_ada(&scene), *again = client_new(scene.node, "again");
    const char *secret = text_at(client_post(ada, "accounts/ada/totp", "{}").json, "secret");
    client_post(ada, "accounts/ada/totp",
                world_text(world, "{'code':'%s'}", code_in(world, secret, 0)));
    shoal_run(scene.node, "account add tom --role operator <" PASSWORD);
    block_file(scene.node, "audit.log");
    block_file(scene.node, "accounts.json.new");
    const char *code = code_in(world, secret, 1);
    assert_int_equal(client_sign_in(again, "tom", PASSWORD, nullptr).status, 503);
    assert_int_equal(client_sign_in(again, "ada", PASSWORD, code).status, 200);
    assert_int_equal(client_get(again, "backup.tar").status, 200);
    assert_int_equal(shoal_logged(scene.node, "allowed, but not saved"), 2);
    assert_int_equal(client_post(again, "drain", nullptr).status, 503);
    assert_int_equal(client_sign_in(again, "ada", PASSWORD, code).status, 401);
}

WORLD_TEST(account_is_added_changes_its_own_password_and_is_removed_with_its_session)
{
    struct scene scene = scene_prepare(world);
    struct client *ada = begin_as_ada(&scene), *tom = client_new(scene.node, "tom");
    struct answer refused =
        client_post(ada, "accounts", "{'name':'tom','role':'viewer','password':'short'}");
    assert_int_equal(refused.status, 400);
    assert_string_equal(text_at(refused.json, "parameter"), "password");
    const char *account = "{'name':'tom','role':'viewer','password':'" PASSWORD "'}";
    assert_int_equal(client_post(ada, "accounts", account).status, 200);
    assert_contains(text_at(client_read(ada, "audit"), "entries.0.what"), "name=tom role=viewer");
    assert_int_equal(client_post(ada, "accounts", account).status, 409);
    assert_int_equal(count_at(client_read(ada, "accounts"), "accounts"), 2);

    assert_int_equal(client_sign_in(tom, "tom", PASSWORD, nullptr).status, 200);
    assert_int_equal(client_get(tom, "accounts").status, 403);
    const char *wrong = "{'old':'not the old one','password':'another password'}";
    const char *right = "{'old':'" PASSWORD "','password':'another password'}";
    assert_int_equal(client_send(tom, HTTP_PUT, "accounts/ada/password", right).status, 403);
    assert_int_equal(client_send(tom, HTTP_PUT, "accounts/tom/password", wrong).status, 403);
    assert_int_equal(client_send(tom, HTTP_PUT, "accounts/tom/password", right).status, 200);
    assert_int_equal(client_sign_in(tom, "tom", "another password", nullptr).status, 200);
    assert_int_equal(client_send(ada, HTTP_DELETE, "accounts/tom", nullptr).status, 200);
    assert_string_equal(role_of(tom), "public");
    assert_int_equal(client_send(ada, HTTP_DELETE, "accounts/ada", nullptr).status, 409);
}

WORLD_TEST(token_has_its_role_until_it_expires_or_is_revoked)
{
    struct scene scene = scene_prepare(world);
    struct client *ada = begin_as_ada(&scene), *viewer = client_new(scene.node, "viewer");
    struct client *brief = client_new(scene.node, "brief");
    struct json_value made = client_post(ada, "tokens", "{'label':'Grafana','role':'viewer'}").json;
    const char *secret = strrchr(text_at(made, "token"), '_') + 1;
    const char *wish = "{'label':'x','role':'operator','expires_s':60}";
    client_set_token(viewer, text_at(made, "token"));
    client_set_token(brief, text_at(client_post(ada, "tokens", wish).json, "token"));
    assert_string_equal(role_of(viewer), "viewer");
    assert_int_equal(client_post(viewer, "drain", nullptr).status, 403);
    assert_int_equal(client_post(brief, "tokens", wish).status, 403);
    assert_int_equal(count_at(client_read(ada, "tokens"), "tokens"), 2);
    assert_null(strstr(client_get(ada, "tokens").text, secret));
    assert_file_is_private_and_lacks(scene.node, "accounts.json", secret);
    world_advance(world, 61 * SECOND);
    assert_int_equal(client_get(brief, "status").status, 401);

    struct stream *stream = client_stream(viewer, "events");
    const char *path = world_text(world, "tokens/%s", text_at(made, "id"));
    assert_int_equal(client_send(ada, HTTP_DELETE, path, nullptr).status, 200);
    world_until(world, !stream_is_open(stream), 5 * SECOND);
    for (int i = 0; i < 10; i++)
        assert_int_equal(client_get(viewer, "status").status, 401);
    struct answer limited = client_get(viewer, "status");
    assert_int_equal(limited.status, 429);
    assert_in_range(limited.reply.retry_after_s, 1, 60);
}

// Sends a password without waiting for the answer.
static struct visit *begin_sign_in(struct shoal *node)
{
    const char *body = "{\"name\":\"ada\",\"password\":\"" PASSWORD "\"}";
    const struct visit_options options = {.method = HTTP_POST,
                                          .url = "http://127.0.0.1:8080/api/v1/session",
                                          .fields[HTTP_CONTENT_TYPE] = "application/json",
                                          .body = body,
                                          .body_size = strlen(body)};
    return visit_begin(host_loop(shoal_host(node)), &options);
}

WORLD_TEST(at_most_four_passwords_wait_for_their_check)
{
    struct scene scene = scene_begin(world);
    struct visit *visits[5];
    shoal_hold_tasks(scene.node, true);
    for (size_t i = 0; i < 5; i++) {
        visits[i] = begin_sign_in(scene.node);
        world_advance(world, SECOND);
        assert_int_equal(visit_answer(visits[i])->has_arrived, i == 4);
    }
    assert_int_equal(visit_answer(visits[4])->reply.status, 429);
    assert_int_equal(visit_answer(visits[4])->reply.retry_after_s, 1);
    shoal_stop(scene.node);
    for (size_t i = 0; i < 5; i++)
        visit_free(visits[i]);
}

WORLD_TEST(node_stops_while_a_password_waits_for_its_check)
{
    struct scene scene = scene_begin(world);
    shoal_hold_tasks(scene.node, true);
    struct visit *visit = begin_sign_in(scene.node);
    world_advance(world, SECOND);
    assert_false(visit_answer(visit)->has_arrived);
    shoal_stop(scene.node);
    world_advance(world, SECOND);
    assert_true(visit_answer(visit)->has_arrived);
    assert_int_not_equal(visit_answer(visit)->result, HTTP_OK);
    visit_free(visit);
    assert_int_equal(shoal_try(scene.node, "drain").status, 3); // actions need a node
}

WORLD_TEST(viewer_lists_only_its_own_tokens)
{
    struct scene scene = scene_prepare(world);
    struct client *ada = begin_as_ada(&scene), *viewer = client_new(scene.node, "viewer");
    const char *wish = "{'label':'x','role':'viewer'}";
    client_set_token(viewer, text_at(client_post(ada, "tokens", wish).json, "token"));
    assert_int_equal(client_get(viewer, "tokens").status, 403);
    struct client *bob = client_new(scene.node, "bob");
    shoal_run(scene.node, "account add bob --role viewer <" PASSWORD);
    assert_int_equal(client_sign_in(bob, "bob", PASSWORD, nullptr).status, 200);
    assert_int_equal(client_post(bob, "tokens", wish).status, 200);
    assert_int_equal(count_at(client_read(bob, "tokens"), "tokens"), 1);
    assert_string_equal(text_at(client_read(bob, "tokens"), "tokens.0.owner"), "bob");
    assert_int_equal(count_at(client_read(ada, "tokens"), "tokens"), 2);
    assert_null(strstr(shoal_run(scene.node, "token list"), "never"));
}

static int64_t last_use(struct shoal *node)
{
    return integer_at(shoal_ask(node, "tokens"), "tokens.0.used_at");
}

WORLD_TEST(last_use_of_a_token_outlasts_a_stop_and_but_for_an_hour_a_kill)
{
    struct scene scene = scene_begin(world);
    struct client *viewer = client_with_role(scene.node, "viewer");
    for (int i = 0; i < 3; i++) {
        world_advance(world, MINUTE);
        client_read(viewer, "config");
    }
    int64_t used_at = last_use(scene.node);
    shoal_stop(scene.node);
    shoal_start(scene.node);
    assert_int_equal(last_use(scene.node), used_at);
    world_advance(world, HOUR);
    client_read(viewer, "config");
    used_at = last_use(scene.node);
    world_advance(world, SECOND);
    shoal_kill(scene.node);
    shoal_start(scene.node);
    assert_int_equal(last_use(scene.node), used_at);
}

static bool is_current(struct world *world, struct client *client, const struct answer *read)
{
    const char *path = world_text(world, "changes?since=%s", read->reply.version);
    return !json_is_null(value_at(client_read(client, "%s", path), "changes.0"));
}

WORLD_TEST(documents_of_settings_are_read_again_only_after_a_change)
{
    static const char *const paths[] = {"accounts", "audit", "settings", "tokens"};
    struct scene scene = scene_prepare(world);
    struct client *ada = begin_as_ada(&scene), *bob = client_new(scene.node, "bob");
    struct client *program = client_new(scene.node, "program");
    shoal_run(scene.node, "account add bob --role viewer <" PASSWORD);
    assert_int_equal(client_sign_in(bob, "bob", PASSWORD, nullptr).status, 200);
    struct answer of_bob = client_get(bob, "tokens");
    for (size_t i = 0; i < sizeof(paths) / sizeof(*paths); i++) {
        struct answer read = client_get(ada, paths[i]);
        world_advance(world, SECOND);
        assert_true(is_current(world, ada, &read));
        assert_false(is_current(world, bob, &read));
        struct answer made = client_post(ada, "tokens", "{'label':'x','role':'admin'}");
        assert_false(is_current(world, ada, &read));
        client_set_token(program, text_at(made.json, "token"));
    }
    struct answer tokens = client_get(ada, "tokens"), audit = client_get(ada, "audit");
    assert_string_equal(client_get(program, "tokens").reply.version, "");
    assert_false(is_current(world, ada, &tokens));
    assert_true(is_current(world, ada, &audit));
    assert_true(is_current(world, bob, &of_bob)); // it learns nothing about the tokens of others
    struct answer receivers = client_get(ada, "notifications");
    assert_true(is_current(world, ada, &receivers));
    assert_false(is_current(world, bob, &receivers));
    world_advance(world, 5 * MINUTE);
    assert_false(is_current(world, ada, &audit));
}
