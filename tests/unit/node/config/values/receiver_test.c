// Receivers of notifications as operators write them.
#include "node/config/values/receiver.h"
#include <string.h>
#include "tests/support/unit.h"

static const struct {
    const char *text;
    enum receiver_kind kind;
    const char *audience, *url, *user, *password, *to, *name;
} valid[] = {
    {"https://ntfy.sh/my-rigs", RECEIVER_NTFY, "", "https://ntfy.sh/", "", "", "my-rigs",
     "ntfy, ntfy.sh"},
    {"ntfy.sh/my-rigs", RECEIVER_NTFY, "", "https://ntfy.sh/", "", "", "my-rigs", "ntfy, ntfy.sh"},
    {"ntfy://:tk_abc@push.example.org:8443/a_1", RECEIVER_NTFY, "",
     "https://push.example.org:8443/", "", "tk_abc", "a_1", "ntfy, push.example.org:8443"},
    {"ntfy+http://192.168.1.5/rigs", RECEIVER_NTFY, "", "http://192.168.1.5/", "", "", "rigs",
     "ntfy, 192.168.1.5"},
    {"owners https://ntfy.example.org", RECEIVER_NTFY, "owners", "https://ntfy.example.org/", "",
     "", "", "ntfy, ntfy.example.org"},
    {"telegram://123:AbC-d/-100987", RECEIVER_TELEGRAM, "",
     "https://api.telegram.org/bot123:AbC-d/sendMessage", "", "", "-100987",
     "Telegram, chat -100987"},
    {"https://api.telegram.org/bot123:AbC-d/sendMessage?chat_id=%40rigs&text=hi", RECEIVER_TELEGRAM,
     "", "https://api.telegram.org/bot123:AbC-d/sendMessage", "", "", "@rigs",
     "Telegram, chat @rigs"},
    {"https://discord.com/api/webhooks/12/To-ken", RECEIVER_DISCORD, "",
     "https://discord.com/api/webhooks/12/To-ken?wait=true", "", "", "", "Discord, discord.com"},
    {"https://canary.discord.com/api/webhooks/12/T", RECEIVER_DISCORD, "",
     "https://canary.discord.com/api/webhooks/12/T?wait=true", "", "", "",
     "Discord, canary.discord.com"},
    {"discord.com/api/webhooks/12/T?wait=false&thread_id=3", RECEIVER_DISCORD, "",
     "https://discord.com/api/webhooks/12/T?thread_id=3&wait=true", "", "", "",
     "Discord, discord.com"},
    {"https://hooks.slack.com/services/T1/B2/abC", RECEIVER_SLACK, "",
     "https://hooks.slack.com/services/T1/B2/abC", "", "", "", "Slack, hooks.slack.com"},
    {"https://hooks.slack-gov.com/services/T1/B2/abC", RECEIVER_SLACK, "",
     "https://hooks.slack-gov.com/services/T1/B2/abC", "", "", "", "Slack, hooks.slack-gov.com"},
    {"https://hooks.slack.com/triggers/T1/2/abc", RECEIVER_WEBHOOK, "",
     "https://hooks.slack.com/triggers/T1/2/abc", "", "", "", "webhook, hooks.slack.com"},
    {"https://a.org/services/T1/B2/abC", RECEIVER_WEBHOOK, "", "https://a.org/services/T1/B2/abC",
     "", "", "", "webhook, a.org"},
    {"http://a.org:8065/hooks/ybndrfg8ejkmcpqxot1uwisza3", RECEIVER_MATTERMOST, "",
     "http://a.org:8065/hooks/ybndrfg8ejkmcpqxot1uwisza3", "", "", "", "Mattermost, a.org:8065"},
    {"https://a.org/chat/hooks/ybndrfg8ejkmcpqxot1uwisza3", RECEIVER_MATTERMOST, "",
     "https://a.org/chat/hooks/ybndrfg8ejkmcpqxot1uwisza3", "", "", "", "Mattermost, a.org"},
    {"https://a.org/webhooks/ybndrfg8ejkmcpqxot1uwisza3", RECEIVER_WEBHOOK, "",
     "https://a.org/webhooks/ybndrfg8ejkmcpqxot1uwisza3", "", "", "", "webhook, a.org"},
    {"https://a.org/hooks/restart-the-miners-at-home", RECEIVER_WEBHOOK, "",
     "https://a.org/hooks/restart-the-miners-at-home", "", "", "", "webhook, a.org"},
    {"https://a.org/hooks/ybndrfg8ejkmcpqxot1uwisza3-", RECEIVER_WEBHOOK, "",
     "https://a.org/hooks/ybndrfg8ejkmcpqxot1uwisza3-", "", "", "", "webhook, a.org"},
    {"https://a.org/a/b", RECEIVER_WEBHOOK, "", "https://a.org/a/b", "", "", "", "webhook, a.org"},
    {"http://a.org/message?token=A1.b", RECEIVER_GOTIFY, "", "http://a.org/message?token=A1.b", "",
     "", "", "Gotify, a.org"},
    {"https://a.org/gotify/message?x=1&token=A1", RECEIVER_GOTIFY, "",
     "https://a.org/gotify/message?x=1&token=A1", "", "", "", "Gotify, a.org"},
    {"https://a.org/message", RECEIVER_WEBHOOK, "", "https://a.org/message", "", "", "",
     "webhook, a.org"},
    {"https://a.org/hook?token=A1", RECEIVER_WEBHOOK, "", "https://a.org/hook?token=A1", "", "", "",
     "webhook, a.org"},
    {"telegram://bot123:AbC/-5/42/", RECEIVER_TELEGRAM, "",
     "https://api.telegram.org/bot123:AbC/sendMessage", "", "", "-5",
     "Telegram, chat -5, topic 42"},
    {"example.org/hook", RECEIVER_WEBHOOK, "", "https://example.org/hook", "", "", "",
     "webhook, example.org"},
    {"https://notdiscord.com/api/webhooks/12/T", RECEIVER_WEBHOOK, "",
     "https://notdiscord.com/api/webhooks/12/T", "", "", "", "webhook, notdiscord.com"},
    {"bc1qxyz  http://u:p%40ss@ha.local:8123/api/webhook/x?y=1", RECEIVER_WEBHOOK, "bc1qxyz",
     "http://ha.local:8123/api/webhook/x?y=1", "u", "p@ss", "", "webhook, ha.local:8123"},
    {"smtps://ana@example.org:secret@mail.example.org/bob@example.net", RECEIVER_MAIL, "",
     "smtps://mail.example.org", "ana@example.org", "secret", "bob@example.net",
     "e-mail, bob@example.net"},
    {"smtp://ana:secret@mail.example.org/ana@example.org", RECEIVER_MAIL, "",
     "smtp://mail.example.org:587", "ana", "secret", "ana@example.org", "e-mail, ana@example.org"},
    {"SMTP://127.0.0.1:25/ana@example.org?from=pool@example.org", RECEIVER_MAIL, "",
     "smtp://127.0.0.1:25", "", "", "ana@example.org", "e-mail, ana@example.org"},
};

UNIT_TEST(receivers_are_recognised)
{
    for (size_t i = 0; i < sizeof(valid) / sizeof(valid[0]); i++) {
        struct receiver receiver;
        struct error wrong;
        char name[RECEIVER_NAME_SIZE];
        if (!receiver_parse(valid[i].text, &receiver, &wrong))
            fail_msg("%s: %s", valid[i].text, wrong.text);
        receiver_describe(&receiver, name);
        assert_int_equal(receiver.kind, valid[i].kind);
        assert_string_equal(receiver.audience, valid[i].audience);
        assert_string_equal(receiver.url, valid[i].url);
        assert_string_equal(receiver.user, valid[i].user);
        assert_string_equal(receiver.password, valid[i].password);
        assert_string_equal(receiver.to, valid[i].to);
        assert_string_equal(name, valid[i].name);
    }
}

UNIT_TEST(sender_of_mails_is_the_account_or_the_receiver)
{
    struct receiver receiver;
    struct error wrong;
    assert_true(receiver_parse("smtps://a@x.org:p@x.org/b@y.org", &receiver, &wrong));
    assert_string_equal(receiver.from, "a@x.org");
    assert_true(receiver_parse("smtps://a:p@x.org/b@y.org", &receiver, &wrong));
    assert_string_equal(receiver.from, "b@y.org");
    assert_true(receiver_parse("smtps://x.org/b@y.org?from=c@z.org", &receiver, &wrong));
    assert_string_equal(receiver.from, "c@z.org");
}

static const struct {
    const char *text, *wrong;
} invalid[] = {
    {"", "no host"},
    {"phone", "no host"},
    {"ana@example.org", "write smtps://"},
    {"MAILTO:ana@example.org?subject=a/b", "write smtps://"},
    {"mailto://ana@example.org", "write smtps://"},
    {"Ana <ana@example.org>", "write smtps://"},
    {"smtp.example.org:587", "only the name of a host"},
    {"telegram://123:abc/-5/General", "topic that is not a number"},
    {"ntfy.sh/a?click=nas.local", "does not begin with http"},
    {"gopher://x/y", "unknown scheme"},
    {"https://", "no host"},
    {"https://ntfy.sh", "no topic"},
    {"https://ntfy.sh/my rigs", "space in its URL"},
    {"https://ntfy.sh/r%C3%A4", "no topic"},
    {"telegram://123/45", "no bot token"},
    {"telegram://123:abc", "no chat"},
    {"https://api.telegram.org/bot123:abc/sendMessage", "no chat"},
    {"smtps://u:p@mail.example.org", "no mail address"},
    {"smtps://u:pass/word@mail.example.org/a@b.org", "write %2F"},
    {"smtps://mail.example.org/a%0d%0aBcc:x@y.org", "no mail address"},
    {"smtps://mail.example.org/a@b.org?from=x%0a", "no valid sender"},
    {"owners https://ntfy.example.org/topic", "from the node"},
    {"owners https://example.org/", "not an ntfy server"},
    {"a b https://example.org/", "more than an address"},
};

UNIT_TEST(wrong_receivers_are_explained)
{
    for (size_t i = 0; i < sizeof(invalid) / sizeof(invalid[0]); i++) {
        struct receiver receiver;
        struct error wrong;
        if (receiver_parse(invalid[i].text, &receiver, &wrong))
            fail_msg("\"%s\" is accepted", invalid[i].text);
        if (strstr(wrong.text, invalid[i].wrong) == nullptr)
            fail_msg("\"%s\": \"%s\"", invalid[i].text, wrong.text);
    }
}
