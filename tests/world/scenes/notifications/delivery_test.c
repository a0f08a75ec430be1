// Receivers of notifications that fail: what the node shows, and what arrives after the repair.
#include <string.h>
#include <sys/stat.h>
#include "tests/world/actors/inbox.h"
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"
#include "tests/world/command.h"

#define AWAY (30 * SECOND) // the limit in these tests

enum { NTFY, TELEGRAM, DISCORD, MAIL, HOOK, SERVICES };

static const struct {
    const char *host, *url, *name;
} services[SERVICES] = {
    [NTFY] = {"ntfy", "ntfy://:tk_1@ntfy/rigs", "ntfy, ntfy"},
    [TELEGRAM] = {"api.telegram.org", "telegram://1:old/-5", "Telegram, chat -5"},
    [DISCORD] = {"discord.com", "https://discord.com/api/webhooks/1/old", "Discord, discord.com"},
    [MAIL] = {"mail", "smtp://ana:old@mail/ana@example.org", "e-mail, ana@example.org"},
    [HOOK] = {"hook", "http://hook/old", "webhook, hook"},
};

#define NTFY_ERROR(status, code, text)                                                             \
    {                                                                                              \
        NTFY, text,                                                                                \
        {                                                                                          \
            status, "{\"code\":" #code ",\"http\":" #status ",\"error\":\"" text "\"}", false,     \
                nullptr                                                                            \
        }                                                                                          \
    }
#define TELEGRAM_ERROR(status, text, more)                                                         \
    {                                                                                              \
        TELEGRAM, text,                                                                            \
        {                                                                                          \
            status,                                                                                \
                "{\"ok\":false,\"error_code\":" #status ",\"description\":\"" text "\"" more "}",  \
                false, nullptr                                                                     \
        }                                                                                          \
    }
#define DISCORD_ERROR(status, text, more)                                                          \
    {                                                                                              \
        DISCORD, text,                                                                             \
        {                                                                                          \
            status, "{\"message\":\"" text "\"," more "}", false, nullptr                          \
        }                                                                                          \
    }
#define MAIL_ERROR(status, text, is_after_text)                                                    \
    {                                                                                              \
        MAIL, #status " " text,                                                                    \
        {                                                                                          \
            status, #status " " text, is_after_text, nullptr                                       \
        }                                                                                          \
    }
#define STATUS_ONLY(service, status)                                                               \
    {                                                                                              \
        service, "HTTP " #status,                                                                  \
        {                                                                                          \
            status, "", false, nullptr                                                             \
        }                                                                                          \
    }

static const struct failure {
    size_t service;
    const char *reason;
    struct inbox_refusal refusal;
} failures[] = {
    // Recorded from ntfy 2.21.0.
    NTFY_ERROR(400, 40010, "invalid request: topic name is not allowed"),
    NTFY_ERROR(400, 40014, "invalid request: attachments not allowed"),
    NTFY_ERROR(401, 40101, "unauthorized"),
    NTFY_ERROR(403, 40301, "forbidden"),
    NTFY_ERROR(413, 41303, "JSON body too large"),
    NTFY_ERROR(429, 42901, "limit reached: too many requests"),
    // The other errors in its server/errors.go that JSON with the node's members can cause.
    NTFY_ERROR(400, 40007, "invalid priority parameter"),
    NTFY_ERROR(400, 40009, "invalid request: topic invalid"),
    NTFY_ERROR(400, 40011, "invalid request: message must be UTF-8 encoded"),
    NTFY_ERROR(400, 40017, "invalid request: request body must be message JSON"),
    NTFY_ERROR(404, 40401, "page not found"),
    NTFY_ERROR(413, 41301, "attachment too large, or bandwidth limit reached"),
    NTFY_ERROR(429, 42904,
               "limit reached: the total number of topics on the server has been reached, please "
               "contact the admin"),
    NTFY_ERROR(429, 42908, "limit reached: daily message quota reached"),
    NTFY_ERROR(429, 42909, "limit reached: too many auth failures"),
    NTFY_ERROR(507, 50701,
               "cannot publish to UnifiedPush topic without previously active subscriber"),
    NTFY_ERROR(500, 50001, "internal server error"),
    // telegram-bot-api 10.0: Client.cpp, ClientManager.cpp and HttpConnection.cpp.
    TELEGRAM_ERROR(400, "Bad Request: chat not found", ""),
    TELEGRAM_ERROR(400, "Bad Request: message thread not found", ""),
    TELEGRAM_ERROR(400, "Bad Request: private chat not found", ""),
    TELEGRAM_ERROR(400, "Bad Request: the bot has already been closed", ""),
    TELEGRAM_ERROR(400, "Logged out", ""),
    TELEGRAM_ERROR(401, "Unauthorized: invalid token specified", ""),
    TELEGRAM_ERROR(403, "Forbidden: user is deactivated", ""),
    TELEGRAM_ERROR(403, "Forbidden: the group chat was deleted", ""),
    TELEGRAM_ERROR(403, "Forbidden: bot is not a member of the group chat", ""),
    TELEGRAM_ERROR(403, "Forbidden: bot is not a member of the supergroup chat", ""),
    TELEGRAM_ERROR(403, "Forbidden: bot is not a member of the channel chat", ""),
    TELEGRAM_ERROR(403, "Forbidden: bot was kicked from the supergroup chat", ""),
    TELEGRAM_ERROR(403, "Forbidden: bot was kicked from the channel chat", ""),
    TELEGRAM_ERROR(403, "Forbidden: bot was blocked by the user", ""),
    TELEGRAM_ERROR(403, "Forbidden: bot was kicked from the group chat", ""),
    TELEGRAM_ERROR(404, "Not Found", ""),
    TELEGRAM_ERROR(421, "Misdirected Request: unallowed token specified", ""),
    TELEGRAM_ERROR(429, "Too Many Requests: retry after 9", ",\"parameters\":{\"retry_after\":9}"),
    TELEGRAM_ERROR(500, "Internal Server Error: restart", ""),
    // Discord's "Opcodes and Status Codes" and "Rate Limits". 404 has a test of its own.
    DISCORD_ERROR(400, "Webhooks posted to forum channels must have a thread_name or thread_id",
                  "\"code\":220001"),
    DISCORD_ERROR(400, "Webhooks can only create threads in forum channels", "\"code\":220003"),
    DISCORD_ERROR(400, "Webhook services cannot be used in forum channels", "\"code\":220004"),
    DISCORD_ERROR(400, "Message blocked by harmful links filter", "\"code\":240000"),
    DISCORD_ERROR(400, "Message was blocked by automatic moderation", "\"code\":200000"),
    DISCORD_ERROR(400, "Unknown channel", "\"code\":10003"),
    DISCORD_ERROR(403, "Thread is locked", "\"code\":160005"),
    DISCORD_ERROR(413, "Request entity too large", "\"code\":40005"),
    DISCORD_ERROR(400, "Invalid Form Body", "\"code\":50035"),
    DISCORD_ERROR(401, "Invalid Webhook Token", "\"code\":50027"),
    DISCORD_ERROR(429, "You are being rate limited.", "\"retry_after\":64.57,\"global\":false"),
    STATUS_ONLY(DISCORD, 304),
    STATUS_ONLY(DISCORD, 403),
    STATUS_ONLY(DISCORD, 405),
    STATUS_ONLY(DISCORD, 500),
    STATUS_ONLY(DISCORD, 502),
    // RFC 5321, 4.3.2, and RFC 4954, 6: the replies to all commands, then those to the text.
    MAIL_ERROR(421, "mail Service not available, closing transmission channel", false),
    MAIL_ERROR(432, "4.7.12 A password transition is needed", false),
    MAIL_ERROR(450, "Requested mail action not taken: mailbox unavailable", false),
    MAIL_ERROR(451, "Requested action aborted: local error in processing", false),
    MAIL_ERROR(452, "Requested action not taken: insufficient system storage", false),
    MAIL_ERROR(454, "4.7.0 Temporary authentication failure", false),
    MAIL_ERROR(455, "Server unable to accommodate parameters", false),
    MAIL_ERROR(500, "Syntax error, command unrecognized", false),
    MAIL_ERROR(501, "Syntax error in parameters or arguments", false),
    MAIL_ERROR(502, "Command not implemented", false),
    MAIL_ERROR(503, "Bad sequence of commands", false),
    MAIL_ERROR(504, "Command parameter not implemented", false),
    MAIL_ERROR(530, "5.7.0 Authentication required", false),
    MAIL_ERROR(534, "5.7.9 Authentication mechanism is too weak", false),
    MAIL_ERROR(535, "5.7.8 Authentication credentials invalid", false),
    MAIL_ERROR(538, "5.7.11 Encryption required for requested authentication mechanism", false),
    MAIL_ERROR(550, "Requested action not taken: mailbox unavailable", false),
    MAIL_ERROR(551, "User not local", false),
    MAIL_ERROR(552, "Requested mail action aborted: exceeded storage allocation", false),
    MAIL_ERROR(553, "Requested action not taken: mailbox name not allowed", false),
    MAIL_ERROR(554, "Transaction failed", false),
    MAIL_ERROR(555, "MAIL FROM/RCPT TO parameters not recognized or not implemented", false),
    MAIL_ERROR(421, "mail Service not available, closing transmission channel", true),
    MAIL_ERROR(450, "Requested mail action not taken: mailbox unavailable", true),
    MAIL_ERROR(451, "Requested action aborted: local error in processing", true),
    MAIL_ERROR(452, "Requested action not taken: insufficient system storage", true),
    MAIL_ERROR(550, "Requested action not taken: mailbox unavailable", true),
    MAIL_ERROR(552, "Requested mail action aborted: exceeded storage allocation", true),
    MAIL_ERROR(554, "Transaction failed", true),
    // docs/reference/events.md: all but its refusals. format_test.c has every status. The first
    // two
    // are of Go and nginx, for http:// at a port with TLS.
    {HOOK, "HTTP 400", {400, "Client sent an HTTP request to an HTTPS server.\n", false, nullptr}},
    {HOOK, "HTTP 400", {400, "<html>\r\n<head><title>400 The plain HTTP request", false, nullptr}},
    STATUS_ONLY(HOOK, 301),
    STATUS_ONLY(HOOK, 401),
    STATUS_ONLY(HOOK, 403),
    STATUS_ONLY(HOOK, 404),
    STATUS_ONLY(HOOK, 429),
    STATUS_ONLY(HOOK, 503),
};

struct stage {
    struct scene scene;
    struct inbox *inboxes[SERVICES];
    struct client *visitor;
    unsigned alarms;
};

// receivers: nullptr for one of each service.
static struct stage begin(struct world *world, const char *receivers)
{
    struct stage stage = {.scene = scene_prepare(world)};
    const char *all = services[0].url;
    for (size_t i = 0; i < SERVICES; i++) {
        stage.inboxes[i] = inbox_new(world, services[i].host);
        all = i == 0 ? all : world_text(world, "%s, %s", all, services[i].url);
    }
    shoal_configure(stage.scene.node, "notify-away = 0.5\nnotify = %s",
                    receivers == nullptr ? all : receivers);
    scene_start(&stage.scene);
    stage.visitor = client_new(stage.scene.node, "visitor");
    world_advance(world, 10 * SECOND); // a worker that stops earlier counts as lost in an outage
    return stage;
}

// Lets a new worker stop. Returns a text that only the alarm about it contains.
static const char *raise_alarm(struct stage *stage)
{
    struct world *world = stage->scene.world;
    struct rig *rig = rig_start(stage->scene.node, world_text(world, "ana.w%u", ++stage->alarms));
    rig_submit(rig, SHARE_PLAIN);
    rig_disconnect(rig);
    world_advance(world, AWAY + 5 * SECOND);
    return world_text(world, "w%u has stopped mining", stage->alarms);
}

static bool is_well(const struct stage *stage)
{
    return json_is_null(value_at(shoal_ask(stage->scene.node, "status"), "banner"));
}

// Returns the alarm that the receiver has missed.
static const char *expect_failure(struct stage *stage, size_t service, const char *reason)
{
    struct world *world = stage->scene.world;
    const char *told = world_text(world, "do not reach %s", services[service].name);
    const struct inbox *other = stage->inboxes[(service + 1) % SERVICES];
    size_t before = inbox_count(other, told);
    const char *alarm = raise_alarm(stage);
    world_advance(world, 25 * SECOND); // longer than the time limit of a request
    const char *status = shoal_run(stage->scene.node, "status");
    assert_contains(status, told);
    assert_contains(text_at(shoal_ask(stage->scene.node, "status"), "banner.advice"), reason);
    assert_int_equal(inbox_count(other, told), before + 1);
    return alarm;
}

static void expect_repair(struct stage *stage, size_t service, const char *alarm, size_t copies)
{
    inbox_set(stage->inboxes[service], INBOX_ACCEPTS);
    world_advance(stage->scene.world, MINUTE);
    for (size_t i = 0; i < SERVICES; i++)
        assert_int_equal(inbox_count(stage->inboxes[i], alarm), i == service ? copies : 1);
    assert_true(is_well(stage));
}

WORLD_TEST(five_receivers_fail_in_turn_and_each_alarm_arrives_once_after_the_repair)
{
    struct stage stage = begin(world, nullptr);
    for (size_t i = 0; i < sizeof(failures) / sizeof(failures[0]); i++) {
        const struct failure *failure = &failures[i];
        inbox_refuse(stage.inboxes[failure->service], failure->refusal);
        const char *alarm = expect_failure(&stage, failure->service, failure->reason);
        assert_int_equal(inbox_count(stage.inboxes[failure->service], alarm), 0);
        expect_repair(&stage, failure->service, alarm, 1);
    }
    assert_true(client_metric(stage.visitor, "shoal_notify_messages_dropped_total") == 0);
}

WORLD_TEST(alarm_arrives_again_only_if_the_answer_was_lost)
{
    struct stage stage = begin(world, nullptr);
    for (size_t i = 0; i < SERVICES; i++) {
        inbox_set(stage.inboxes[i], INBOX_HANGS);
        expect_repair(&stage, i, expect_failure(&stage, i, "timed out"), 1);

        size_t attempts = inbox_attempts(stage.inboxes[i]);
        inbox_set(stage.inboxes[i], INBOX_LOSES);
        const char *alarm = raise_alarm(&stage);
        assert_int_equal(inbox_attempts(stage.inboxes[i]), attempts + 1);
        expect_repair(&stage, i, alarm, 2);
    }
    // A crash soon after the delivery does not repeat the message either.
    const char *alarm = raise_alarm(&stage);
    shoal_kill(stage.scene.node);
    shoal_start(stage.scene.node);
    expect_repair(&stage, HOOK, alarm, 1);
}

WORLD_TEST(only_operators_see_which_receiver_fails_and_the_node_stays_healthy)
{
    const char *ana = owner_address(world, "devchain", "ana");
    struct stage stage =
        begin(world, world_text(world, "%s, %s, %s http://hook/, owners ntfy://ntfy",
                                services[MAIL].url, services[DISCORD].url, ana));
    struct shoal *node = stage.scene.node;
    struct client *viewer = client_with_role(node, "viewer"),
                  *boss = client_with_role(node, "operator");
    inbox_set(stage.inboxes[MAIL], INBOX_REFUSES);
    raise_alarm(&stage);
    world_advance(world, 10 * SECOND);
    assert_contains(text_at(client_read(boss, "status"), "banner.text"), "ana@example.org");
    static const char *const paths[] = {"status", "notified", "/metrics", "/healthz", "/readyz"};
    for (size_t i = 0; i < 2 * sizeof(paths) / sizeof(paths[0]); i++) {
        struct answer answer = client_get(i % 2 == 0 ? viewer : stage.visitor, paths[i / 2]);
        assert_int_equal(answer.status, 200);
        assert_null(strstr(answer.text, "ana@example.org"));
        assert_null(strstr(answer.text, "no such user"));
    }
    assert_string_equal(text_at(client_read(stage.visitor, "status"), "banner.code"), "notify");
    assert_true(client_metric(stage.visitor, "shoal_notify_receivers_failing") == 1);
    assert_true(client_metric(stage.visitor, "shoal_notify_messages_waiting") == 1);
    assert_int_equal(shoal_try(node, "status --check").status, 0);
    assert_int_equal(inbox_count(stage.inboxes[DISCORD], "Reason: 550 no such user."), 1);
    assert_int_equal(inbox_attempts(stage.inboxes[HOOK]), 1); // owners get only the alarm
    assert_int_equal(inbox_attempts(stage.inboxes[NTFY]), 1);

    // A worse problem takes the banner, and a restart does not repeat the news.
    shoal_stop(node);
    shoal_start(node);
    world_advance(world, 20 * SECOND);
    shoal_run(node, "drain");
    assert_contains(shoal_run(node, "status"), "do not reach e-mail, ana@example.org");
    inbox_set(stage.inboxes[MAIL], INBOX_ACCEPTS);
    world_until(world, inbox_count(stage.inboxes[DISCORD], "Solved: Notifications") == 1, MINUTE);
    assert_int_equal(inbox_count(stage.inboxes[DISCORD], "do not reach"), 2);
}

static void refuse_old_token(const struct stage *stage)
{
    inbox_refuse(stage->inboxes[TELEGRAM], (struct inbox_refusal){401, "", .only = ":old"});
}

WORLD_TEST(messages_survive_the_correction_of_tokens_in_the_file)
{
    struct stage stage = begin(world, "telegram://1:old/-5, telegram://2:good/-6");
    struct inbox *telegram = stage.inboxes[TELEGRAM];
    refuse_old_token(&stage);
    const char *first = raise_alarm(&stage);
    shoal_configure(stage.scene.node, "notify = telegram://1:older/-5, telegram://1:old/-7, "
                                      "telegram://2:good/-6");
    shoal_run(stage.scene.node, "reload");
    const char *second = raise_alarm(&stage);
    shoal_stop(stage.scene.node);
    world_advance(world, 2 * DAY);
    shoal_configure(stage.scene.node, "notify = telegram://2:good/-6, telegram://1:new/-7, "
                                      "telegram://1:new/-5");
    shoal_start(stage.scene.node);
    world_advance(world, 10 * SECOND);
    struct json_value got = inbox_messages(telegram, "\"chat_id\":\"-5\",\"text\":\"w");
    assert_int_equal(json_size(got), 2);
    assert_contains(text_at(got, "0.body.text"), first);
    assert_contains(text_at(got, "1.body.text"), second);
    assert_int_equal(inbox_count(telegram, first), 2);
    assert_int_equal(inbox_count(telegram, second), 3);
}

static const char *add_receiver(struct client *client, struct world *world, const char *url)
{
    const char *body = world_text(world, "{'url':'%s'}", url);
    return text_at(client_post(client, "notifications/add", body).json, "id");
}

static void act_on(struct client *client, struct world *world, const char *id, const char *action)
{
    const char *path = world_text(world, "notifications/%s/%s", id, action);
    assert_int_equal(client_post(client, path, nullptr).status, 200);
}

static void restart(const struct stage *stage)
{
    shoal_kill(stage->scene.node);
    shoal_start(stage->scene.node);
    world_advance(stage->scene.world, 10 * SECOND);
}

WORLD_TEST(messages_survive_the_correction_of_a_token_in_the_browser_in_either_order)
{
    struct stage stage = begin(world, "");
    struct client *client = client_with_role(stage.scene.node, "operator");
    struct inbox *telegram = stage.inboxes[TELEGRAM];
    const char *ben = owner_address(world, "devchain", "ben");
    refuse_old_token(&stage);
    const char *old = add_receiver(client, world, "telegram://1:old/-5");
    const char *first = raise_alarm(&stage);
    act_on(client, world, old, "remove");
    restart(&stage);
    // Neither another audience nor another service gets them.
    add_receiver(client, world, world_text(world, "%s telegram://2:ben/-6", ben));
    add_receiver(client, world, "http://hook/");
    old = add_receiver(client, world, "telegram://1:older/-5");
    const char *second = raise_alarm(&stage);
    add_receiver(client, world, "telegram://1:new/-5");
    const char *third = raise_alarm(&stage);
    restart(&stage);
    act_on(client, world, old, "remove");
    world_advance(world, 10 * SECOND);
    assert_int_equal(inbox_count(telegram, first), 1);
    assert_int_equal(inbox_count(telegram, second), 1);
    assert_int_equal(inbox_count(telegram, third), 1);
    assert_int_equal(inbox_count(telegram, "2:ben"), 0);
    assert_int_equal(inbox_count(stage.inboxes[HOOK], first), 0);
}

WORLD_TEST(deleted_discord_webhook_is_not_used_again_and_its_replacement_gets_the_alarm)
{
    struct stage stage = begin(world, nullptr);
    struct inbox *discord = stage.inboxes[DISCORD];
    inbox_refuse(discord,
                 (struct inbox_refusal){404, "{\"message\":\"Unknown Webhook\",\"code\":10015}",
                                        .only = "/1/old"});
    const char *alarm = expect_failure(&stage, DISCORD, "Unknown Webhook");
    assert_int_equal(inbox_attempts(discord), 1);
    shoal_configure(stage.scene.node, "notify = https://discord.com/api/webhooks/2/new");
    shoal_run(stage.scene.node, "reload");
    world_advance(world, 5 * SECOND);
    assert_string_equal(text_at(inbox_messages(discord, alarm), "0.query"), "wait=true");
    assert_contains(text_at(inbox_messages(discord, alarm), "0.user_agent"), "DiscordBot (");
    assert_true(is_well(&stage));
}

WORLD_TEST(alarm_follows_a_telegram_group_to_its_new_id)
{
    struct stage stage = begin(world, services[TELEGRAM].url);
    inbox_refuse(stage.inboxes[TELEGRAM],
                 (struct inbox_refusal){
                     400,
                     "{\"ok\":false,\"error_code\":400,\"description\":\"Bad Request: group chat "
                     "was upgraded to a supergroup chat\",\"parameters\":{\"migrate_to_chat_id\":"
                     "-1002407123456}}",
                     .only = "\"chat_id\":\"-5\""});
    const char *alarm = raise_alarm(&stage);
    assert_true(is_well(&stage));
    world_advance(world, 5 * SECOND);
    assert_string_equal(text_at(inbox_messages(stage.inboxes[TELEGRAM], alarm), "0.body.chat_id"),
                        "-1002407123456");
    assert_int_equal(shoal_logged(stage.scene.node, "chat=-1002407123456"), 1);
}

WORLD_TEST(message_that_is_at_fault_is_dropped_loudly_and_blocks_no_other)
{
    struct stage stage =
        begin(world, world_text(world, "%s, %s", services[MAIL].url, services[HOOK].url));
    inbox_refuse(stage.inboxes[MAIL],
                 (struct inbox_refusal){554, "554 Transaction failed", true, "w1 has"});
    inbox_refuse(stage.inboxes[HOOK], (struct inbox_refusal){422, "", false, "w1 has"});
    raise_alarm(&stage);
    assert_contains(shoal_run(stage.scene.node, "status"),
                    "refused this message, which is dropped");
    const char *next = raise_alarm(&stage);
    world_advance(world, MINUTE);
    assert_int_equal(inbox_count(stage.inboxes[MAIL], next), 1);
    assert_int_equal(inbox_count(stage.inboxes[HOOK], next), 1);
    assert_true(client_metric(stage.visitor, "shoal_notify_messages_dropped_total") == 2);
    assert_true(client_metric(stage.visitor, "shoal_notify_messages_waiting") == 0);
}

// On a shared ntfy server, another account can reserve the topic of one owner.
WORLD_TEST(forbidden_topic_of_one_owner_blocks_no_other_owner)
{
    struct stage stage = begin(world, "owners ntfy://ntfy");
    struct inbox *ntfy = stage.inboxes[NTFY];
    inbox_refuse(ntfy, (struct inbox_refusal){403, "", .only = "w1 has"});
    raise_alarm(&stage);
    assert_int_equal(inbox_count(ntfy, raise_alarm(&stage)), 1);
    assert_true(client_metric(stage.visitor, "shoal_notify_messages_dropped_total") == 1);
}

WORLD_TEST(messages_of_a_receiver_without_a_replacement_are_dropped_loudly)
{
    struct stage stage = begin(world, services[TELEGRAM].url);
    struct shoal *node = stage.scene.node;
    refuse_old_token(&stage);
    raise_alarm(&stage);
    shoal_configure(node, "notify = http://hook/");
    shoal_run(node, "reload");
    assert_int_equal(shoal_logged(node, "wait for its replacement"), 1);
    shoal_stop(node);
    world_advance(world, 7 * DAY);
    shoal_start(node);
    world_advance(world, MINUTE); // no block confirms that a week has passed
    assert_int_equal(shoal_logged(node, "dropping its notifications"), 0);
    coin_daemon_mine(stage.scene.daemon, 1);
    world_advance(world, MINUTE);
    assert_int_equal(shoal_logged(node, "dropping its notifications"), 1);
    assert_true(client_metric(stage.visitor, "shoal_notify_messages_dropped_total") == 1);
}

// Fastify's answer to an unknown route.
WORLD_TEST(answer_of_a_webhook_does_not_reveal_its_url)
{
    struct stage stage = begin(world, "http://hook/api/s3cr3t-t0ken?key=k3y-0f-ana, ntfy://ntfy/a");
    inbox_refuse(stage.inboxes[HOOK],
                 (struct inbox_refusal){
                     404, "{\"message\":\"Route POST:/api/s3cr3t-t0ken?key=k3y-0f-ana not found\"}",
                     false, nullptr});
    raise_alarm(&stage);
    world_advance(world, 10 * SECOND);
    const char *hidden = "Route POST:/api/************?key=********** not found";
    assert_int_equal(inbox_count(stage.inboxes[NTFY], hidden), 1);
    assert_int_equal(shoal_logged(stage.scene.node, hidden), 1);
}

// Release 7abf79fc took it for a webhook.
WORLD_TEST(node_that_has_run_starts_with_a_mail_address_as_receiver_and_reports_it)
{
    struct stage stage = begin(world, "");
    shoal_stop(stage.scene.node);
    mkdir(world_text(world, "%s/chain", shoal_data(stage.scene.node)), 0700); // as a real store
    shoal_configure(stage.scene.node, "notify = ana@example.org, http://hook/");
    shoal_start(stage.scene.node);
    world_advance(world, 10 * SECOND);
    assert_contains(shoal_run(stage.scene.node, "status"), "write smtps://");
    assert_int_equal(inbox_count(stage.inboxes[HOOK], "write smtps://"), 1);
}

WORLD_TEST(receiver_for_an_address_of_another_coin_is_a_problem)
{
    struct stage stage = begin(world, "DH5yaieqoZN36fDVciNyRueRGvGLR3mr7L http://hook/");
    assert_contains(shoal_run(stage.scene.node, "status"), "not a payout address of this pool");
    struct command_output test = shoal_try(stage.scene.node, "notify-test");
    assert_int_equal(test.status, 1);
    assert_contains(test.out, "not a payout address of this pool");
}

WORLD_TEST(wrong_topic_gets_an_error_about_topics_only)
{
    struct client *client = client_with_role(begin(world, "").scene.node, "operator");
    struct answer answer =
        client_post(client, "notifications/add", "{'url':'ntfy://ntfy/my%20rigs'}");
    assert_string_equal(
        text_at(answer.json, "detail"),
        "The receiver has no topic of 1 to 64 letters, digits, - and _, without spaces.");
}

WORLD_TEST(hundred_receivers_fit_in_the_file)
{
    struct stage stage = begin(world, "");
    const char *lines = "";
    for (int i = 0; i < 100; i++)
        lines = world_text(world, "%snotify = http://hook/%d\n", lines, i);
    shoal_configure(stage.scene.node, "%s", lines);
    shoal_run(stage.scene.node, "reload");
    assert_int_equal(count_at(shoal_ask(stage.scene.node, "notifications"), "receivers"), 100);
}

WORLD_TEST(owners_get_the_public_address_of_ntfy_and_no_link_into_the_operators_network)
{
    struct stage stage = begin(world, "owners ntfy+http://ntfy?public=https://ntfy.example.org/, "
                                      "ntfy://ntfy/rigs");
    const char *ana = owner_address(world, "devchain", "ana");
    shoal_configure(stage.scene.node, "http-host = nas.lan");
    shoal_run(stage.scene.node, "reload");
    raise_alarm(&stage);
    const char *url = text_at(client_read(stage.visitor, "addresses/%s", ana), "notifications_url");
    assert_contains(url, "https://ntfy.example.org/shoal-");
    assert_int_equal(inbox_count(stage.inboxes[NTFY], strrchr(url, '/') + 1), 1);
    struct json_value linked = inbox_messages(stage.inboxes[NTFY], "\"click\"");
    assert_int_equal(json_size(linked), 1);
    assert_string_equal(text_at(linked, "0.body.topic"), "rigs");
    assert_string_equal(text_at(linked, "0.body.click"), "http://nas.lan:8080/");
}
