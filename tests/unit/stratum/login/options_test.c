// The options of a miner mean the same in a user name, a password and an identity of Stratum V2.
#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "stratum/login/fields.h"
#include "tests/sim/random.h"
#include "tests/support/unit.h"
#include "tests/unit/stratum/rig_v2.h"

#define ME         RIG_ADDRESS
#define STRANGER   "bc1qw508d6qejxtdg4y5r3zarvary0c5xw7kv8f3t4"
#define DOGECOIN   "DH5yaieqoZN36fDVciNyRueRGvGLR3mr7L"
#define BARE       "qq063q3wdemv7e5ghgz3wwzm2unetpx8ng7gtellp3"
#define CASH       "bchreg:" BARE
#define CASH_TOKEN "BCHREG:ZQ063Q3WDEMV7E5GHGZ3WWZM2UNETPX8NGEZC83E7Z" // the same payee
#define CASH_OTHER "qraf05lvvy8j6c88zv4tmwlhlrhm5ks2sv688yza9l"
#define UNCLEAR    "Invalid option solo: write solo to mine solo"
#define TWO_MODES  "Invalid options: they name two modes"
#define NOT_PAID   "Invalid option: it has an address that would not be paid"
#define HIDDEN     "(a word of the password)"
#define LONE_AT    "(@ in the password: write team=)"
#define CUT_NAME   "(user name may be cut off)"
#define CUT_SOLO   "Invalid option solo: its percentage may be incomplete. This device may cut the"
#define AVALON     "cgminer/4.11.1"
#define TEXT_SIZE  1400
#define COUNT(all) (sizeof(all) / sizeof((all)[0]))

// "worker|options|ignored options", or the message of a refusal.
struct outcome {
    char text[TEXT_SIZE];
};

static struct rig *open_rig(bool has_aux)
{
    struct rig *rig = rig_new("regtest");
    rig->config.aux_chain = has_aux ? aux_chain_by_name("dogecoin") : nullptr;
    rig->has_mined_without_aux = true;
    rig_start(rig);
    rig_work(rig, 1, true);
    return rig;
}

static struct outcome outcome_of(struct rig *rig, struct channel_id channel)
{
    struct outcome outcome;
    struct stratum_session_view view = rig_view_channel(rig, channel);
    struct buffer out = buffer_init_fixed(outcome.text, TEXT_SIZE - 1);
    write_format(&out, "%s|", view.worker);
    miner_options_write(&view.options, view.aux_payout != nullptr ? rig->config.aux_chain : nullptr,
                        &out);
    write_format(&out, "|%s", view.ignored_options);
    outcome.text[out.size] = '\0';
    return outcome;
}

static struct outcome authorize(struct rig *rig, uint64_t session, const char *user,
                                const char *password)
{
    static const char refused[] = "{\"id\":2,\"result\":false,\"error\":[24,\"";
    char line[2 * TEXT_SIZE];
    struct outcome outcome;
    snprintf(line, sizeof(line),
             "{\"id\":2,\"method\":\"mining.authorize\",\"params\":[\"%s\",\"%s\"]}", user,
             password);
    rig_send(rig, session, line);
    const char *answer = strstr(rig_take(rig, session), refused);
    if (answer == nullptr)
        return outcome_of(rig, stratum_v1_channel(session));
    snprintf(outcome.text, TEXT_SIZE, "%s", answer + strlen(refused));
    return outcome;
}

static uint64_t subscribe_as(struct rig *rig, const char *agent)
{
    char line[TEXT_SIZE];
    uint64_t session = rig_connect(rig, "192.0.2.1");
    snprintf(line, sizeof(line), "{\"id\":1,\"method\":\"mining.subscribe\",\"params\":[\"%s\"]}",
             agent);
    rig_send(rig, session, line);
    return session;
}

static uint64_t subscribe(struct rig *rig)
{
    return subscribe_as(rig, "cpuminer/1"); // it cuts no name, and is no proxy
}

static struct outcome over_v2(struct rig *rig, const char *identity)
{
    struct outcome outcome;
    struct rig_v2 *v2 = rig_v2_open(rig, "cpuminer", 0);
    rig_v2_request(v2, V2_OPEN_STANDARD_CHANNEL, identity);
    const struct v2_message *answer = rig_v2_next(v2);
    if (answer->type == V2_OPEN_CHANNEL_ERROR) {
        struct v2_bytes code = answer->open_channel_error.error_code;
        snprintf(outcome.text, TEXT_SIZE, "%.*s", (int)code.size, (const char *)code.data);
    } else {
        outcome = outcome_of(rig, rig->authorized_channel);
    }
    rig_v2_free(v2);
    return outcome;
}

static void add_reason(void *context, const struct stratum_refused_device *device)
{
    write_text(context, device->reason);
}

// What the owner reads about refused miners.
static struct outcome reasons_of(const struct rig *rig)
{
    struct outcome outcome = {""};
    struct buffer out = buffer_init_fixed(outcome.text, TEXT_SIZE - 1);
    stratum_each_refused(rig->stratum, add_reason, &out);
    return outcome;
}

static void expect(struct outcome outcome, const char *wanted, const char *user,
                   const char *password)
{
    size_t size = strchr(wanted, '|') != nullptr ? TEXT_SIZE : strlen(wanted);
    if (strncmp(outcome.text, wanted, size) != 0)
        fail_msg("\"%s\", \"%s\": %s, not %s", user, password, outcome.text, wanted);
}

static void expect_v1(struct rig *rig, const char *user, const char *password, const char *wanted)
{
    expect(authorize(rig, subscribe(rig), user, password), wanted, user, password);
}

static void expect_name(struct rig *rig, const char *user, const char *wanted)
{
    expect_v1(rig, user, "x", wanted);
    expect(over_v2(rig, user), wanted, user, "V2");
}

static void expect_everywhere(struct rig *rig, const char *options, const char *wanted)
{
    char user[TEXT_SIZE];
    snprintf(user, sizeof(user), ME ".rig+%s", options);
    expect_name(rig, user, wanted);
    expect_v1(rig, ME ".rig", options, wanted);
}

UNIT_TEST(options_mean_the_same_in_every_field)
{
    static const char *const cases[][2] = {
        {"x", "rig|x|"},
        {"solo", "rig|solo=100|"},
        {"x,solo", "rig|solo=100|"},
        {"x+solo", "rig|solo=100|"},
        {"X;SOLO", "rig|solo=100|"},
        {"m=solo", "rig|solo=100|"},
        {"Mode = Solo", "rig|solo=100|"},
        {"m:solo", "rig|solo=100|"},
        {"@solo", "rig|solo=100|"},
        {"solo:" ME, "rig|solo=100|"},
        {"c=BTC,m=solo", "rig|solo=100|c=..."},
        {"d=1024;m=SOLO", "rig|solo=100,d=1024|"},
        {"x，solo", "rig|solo=100|"},
        {"ｓｏｌｏ＝２０、ｄ＝５", "rig|solo=20,d=5|"},
        {"so\u200blo", "rig|solo=100|"},
        {"m%3Dsolo%2Cd%3D5", "rig|solo=100,d=5|"},
        {"solo 20 %", "rig|solo=20|"},
        {"solo=20,m=solo", "rig|solo=20|"},
        {"solo+team=reef", "rig|solo=100,team=reef|"},
        {"+0.001+solo=20", "rig|solo=20,d=0.001|"},
        {"x@Reef md=2,,sd=1e+06", "rig|team=reef,sd=1000000,md=2|"},
        {"d=0.00005,sd=1e18,md=1.5e-12",
         "rig|d=0.00005,sd=1000000000000000000,md=0.0000000000015|"},
        {"m=pplns", "rig|x|"},
        {"doge=" DOGECOIN "+solo", "rig|doge=" DOGECOIN ",solo=100|"},
        {"solo=20+d=1024+team=reef+doge=" DOGECOIN,
         "rig|doge=" DOGECOIN ",solo=20,team=reef,d=1024|"},
        {DOGECOIN, "rig|doge=" DOGECOIN "|"},
        {ME, "rig|x|"},
        {"d=1.5k,team=<b>,id=7,id=8", "rig|x|d=1.5k, team=-b-, id=..."},
        {"<i>=1", "rig|x|-i-=..."},
        {"d=1,d=2,team=a,team=b", "rig|team=b,d=2|d=1, team=a"},
        {"aaaaaaaaaaaaaaaaaaaaaaaa=1,bbbbbbbbbbbbbbbbbbbbbbbb=1,cccccccccccccccccccccccc=1,e=1",
         "rig|x|aaaaaaaaaaaaaaaaaaaaaaaa=..., bbbbbbbbbbbbbbbbbbbbbbbb=..., ..."},
    };
    struct rig *rig = open_rig(true);
    for (size_t i = 0; i < COUNT(cases); i++)
        expect_everywhere(rig, cases[i][0], cases[i][1]);
    rig_free(rig);
}

UNIT_TEST(option_that_may_change_who_is_paid_is_refused_in_every_field)
{
    static const char *const unclear[] = {
        "team=solo", "@solo-club", "m=party", "party=5", "m=slo",    "sollo",     "slo=20",
        "S0LO",      "sоlо",       "соло",    "--solo",  "x/solo",   "d=5.solo",  "type=solo",
        "d=solo",    "solomining", "solo20",  "solo=no", "solo=0.5", "x%252Csolo"};
    static const char *const addresses[] = {
        STRANGER,
        "wallet=" STRANGER,
        "btc:" STRANGER,
        "solo:" STRANGER,
        "team=" STRANGER,
        "dogecoin=" DOGECOIN,
        "dog=DH5yaieqoZN36fDVciNyRueRGvGLR3mr7M", // with a typing error
        "doge=none,doge=" DOGECOIN,
        "eth=0x52908400098527886E0F7030069857D2E4169EE7"};
    struct rig *rig = open_rig(true);
    for (size_t i = 0; i < COUNT(unclear); i++)
        expect_everywhere(rig, unclear[i], UNCLEAR);
    for (size_t i = 0; i < COUNT(addresses); i++)
        expect_everywhere(rig, addresses[i], NOT_PAID);
    expect_everywhere(rig, "solo,m=pool", TWO_MODES);
    expect_everywhere(rig, "solo=20,solo=30", TWO_MODES);
    rig_free(rig);
    rig = open_rig(false);
    expect_everywhere(rig, "doge=" DOGECOIN, NOT_PAID);
    expect_name(rig, ME "," DOGECOIN ".rig", NOT_PAID);
    rig_free(rig);
}

UNIT_TEST(user_name_keeps_its_worker_name_around_the_options)
{
    static const char *const cases[][2] = {
        {"solo:" ME ".rig", "rig|solo=100|"},
        {ME ",solo", "|solo=100|"},
        {ME ".rig,solo", "rig|solo=100|"},
        {ME ".rig,x,solo", "rig|solo=100|"},
        {ME " solo", "|solo=100|"},
        {ME ".rig solo=20", "rig|solo=20|"},
        {ME ".Han Solo", UNCLEAR},
        {ME ".my solo 2", UNCLEAR},
        {ME ".rig@solo@reef", "rig|solo=100,team=reef|"},
        {ME ".rig@reef solo", "rig|solo=100,team=reef|"},
        {ME ".rig@reef,turbo", "rig|team=reef|turbo"},
        {ME ".rig;sd=8", "rig|sd=8|"},
        {ME ".rack 1,solo", "rack-1|solo=100|"},
        {ME "，" DOGECOIN ".rig＋solo", "rig|doge=" DOGECOIN ",solo=100|"},
        {ME ".rig," DOGECOIN, "rig|doge=" DOGECOIN "|"},
        {ME "|" DOGECOIN ".rig", "rig|doge=" DOGECOIN "|"},
        {DOGECOIN " | " ME ".rig", "rig|doge=" DOGECOIN "|"},
        {ME ".rig|2", "rig-2|x|"},
        {ME ".rig+turbo", "rig|x|turbo"},
        {ME ".rig,sollo", UNCLEAR},
        {ME ".rig:solo", UNCLEAR},
        {ME ".m=solo", UNCLEAR},
        {ME ".doge=" DOGECOIN, NOT_PAID},
        // What a proxy appends
        {ME "+solo.miner1", "miner1|solo=100|"},
        {ME ".farm+solo=20.miner1", "farm.miner1|solo=20|"},
        {ME "+0.001.miner1", "miner1|d=0.001|"},
        {ME "+d=0.5.7", "7|d=0.5|"},
        {ME "@reef.miner1", "miner1|team=reef|"},
        {ME "+team=reef.miner1", "miner1|team=reef|"},
        {ME "+doge=" DOGECOIN ".miner1", "miner1|doge=" DOGECOIN "|"},
        {ME "," DOGECOIN "+solo.miner1", "miner1|doge=" DOGECOIN ",solo=100|"},
        // Only names
        {ME ".solo", "solo|x|(solo as worker name)"},
        {ME ".solominer", "solominer|x|(solo as worker name)"},
        {ME ".solo+solo", "solo|solo=100|"},
        {ME ".rack 1,left", "rack-1-left|x|"},
        {ME ".矿机，一", "矿机，一|x|"},
        {ME ".me@example.com", "me@example.com|x|"},
        {ME ".silo@oslo", "silo|team=oslo|"},
        {ME ".rig@twelve-chars", "rig@twelve-chars|x|team=twelve-chars"},
    };
    struct rig *rig = open_rig(true);
    for (size_t i = 0; i < COUNT(cases); i++)
        expect_name(rig, cases[i][0], cases[i][1]);
    rig_free(rig);
}

UNIT_TEST(password_has_priority_unless_the_payee_is_in_doubt)
{
    struct rig *rig = open_rig(true);
    expect_v1(rig, ME ".rig+solo+8@red", "solo=10,d=4,team=blue",
              "rig|solo=10,team=blue,d=4|d=8, team=red, solo=100");
    expect_v1(rig, ME ".rig+solo", "d=4", "rig|solo=100,d=4|");
    expect_v1(rig, ME ".rig solo", "solo", "rig|solo=100|");
    expect_v1(rig, ME ".rig+solo", "m=pool", TWO_MODES);
    expect_v1(rig, ME ".rig+m=pool", "solo", TWO_MODES);
    expect_v1(rig, ME "," DOGECOIN, "doge=" DOGECOIN, "|doge=" DOGECOIN "|");
    expect_v1(rig, ME "," DOGECOIN, "doge=none", NOT_PAID);
    rig_free(rig);
}

UNIT_TEST(secret_in_the_password_is_not_published)
{
    static const char *const silent[] = {"",          "123",      "1024",          "password",
                                         "anything",  "hunter2",  "p@ssw0rd",      "admin@12",
                                         "abc+12345", "solomon",  "correct horse", "c2VjcmV0MQ==",
                                         "a:b",       "me@web.de"};
    char long_password[TEXT_SIZE];
    struct rig *rig = open_rig(false);
    for (size_t i = 0; i < COUNT(silent); i++)
        expect_v1(rig, ME ".rig", silent[i], "rig|x|");
    expect_v1(rig, ME ".rig", "@dmin123", "rig|x|" LONE_AT);
    expect_v1(rig, ME ".rig@reef", "@dmin.123", "rig|team=reef|" LONE_AT);
    expect_v1(rig, ME ".rig", "x,@reef", "rig|team=reef|");
    expect_v1(rig, ME ".rig", "123,d=5", "rig|d=5|");
    expect_v1(rig, ME ".rig", "123+solo", "rig|solo=100|");
    expect_v1(rig, ME ".rig", "hunter2,d=5", "rig|d=5|" HIDDEN);
    expect_v1(rig, ME ".rig", "pass=hunter2", "rig|x|pass=...");
    expect_v1(rig, ME ".rig", "hansolo77", UNCLEAR);
    assert_null(strstr(reasons_of(rig).text, "hansolo"));
    snprintf(long_password, sizeof(long_password), "%1100s", "solo");
    expect_v1(rig, ME ".rig", long_password, "Invalid user name or password: shorten it");
    rig_free(rig);
}

UNIT_TEST(further_worker_of_a_connection_cannot_have_another_mode)
{
    struct rig *rig = open_rig(false);
    uint64_t session = subscribe(rig);
    expect(authorize(rig, session, ME ".a", "d=4"), "a|d=4|", "a", "");
    expect(authorize(rig, session, ME ".b", "m=solo"),
           "Connection in use with a different solo option", "b", "");
    expect(authorize(rig, session, ME ".c@reef", "d=4,c=BTC"), "a|d=4|c=..., team=reef", "c", "");
    assert_int_equal(rig_view(rig, session).users_count, 2);
    rig_free(rig);
}

UNIT_TEST(further_worker_of_a_solo_connection_may_repeat_or_omit_the_mode)
{
    struct rig *rig = open_rig(false);
    uint64_t session = subscribe(rig);
    authorize(rig, session, ME ".a", "m=solo");
    authorize(rig, session, ME ".b", "m=solo");
    authorize(rig, session, ME ".c", "x");
    assert_int_equal(rig_view(rig, session).users_count, 3);
    rig_free(rig);
}

static void count_device(void *count, const struct stratum_refused_device *)
{
    ++*(size_t *)count;
}

UNIT_TEST(share_without_an_address_is_not_listed_as_a_login_of_another_one)
{
    struct rig *rig = rig_calm();
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    size_t refused = 0;
    snprintf(miner.user, sizeof(miner.user), "garbled.b");
    assert_null(strstr(rig_miner_share(&miner), "\"result\":true"));
    stratum_each_refused(rig->stratum, count_device, &refused);
    assert_int_equal(refused, 0);
    rig_free(rig);
}

UNIT_TEST(solo_that_is_only_in_the_name_of_a_share_is_listed)
{
    struct rig *rig = rig_calm();
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    snprintf(miner.user, sizeof(miner.user), ME ".b+solo");
    assert_non_null(strstr(rig_miner_share(&miner), "\"result\":true"));
    assert_string_equal(rig->judged.ignored_options, "(solo of a further worker)");
    rig_free(rig);
}

UNIT_TEST(device_without_a_password_is_told_where_to_write_its_second_address)
{
    struct rig *rig = rig_new("regtest");
    rig->config.aux_chain = aux_chain_by_name("dogecoin");
    rig_start(rig);
    expect(over_v2(rig, ME),
           "Invalid dogecoin address: none given; add +doge=ADDRESS to the user name", ME, "V2");
    rig_free(rig);
}

static const char *pick(struct random *random, const char *const *texts, size_t count)
{
    return texts[random_below(random, count)];
}

// Writes ASCII in any letter case, width and encoding.
static void write_disguised(struct random *random, const char *text, struct buffer *out)
{
    for (; *text != '\0'; text++) {
        char bytes[UTF8_SIZE_MAX];
        uint32_t code = (uint32_t)(random_chance(random, 300) ? toupper(*text) : *text);
        if (code != ' ' && random_chance(random, 100))
            code += 0xff01 - '!';
        size_t size = utf8_write(code, bytes);
        bool is_escaped = random_chance(random, 100);
        for (size_t i = 0; i < size; i++)
            write_format(out, is_escaped ? "%%%02X" : "%c", (unsigned char)bytes[i]);
    }
}

static void write_option(struct random *random, size_t which, struct miner_options *options,
                         struct buffer *out)
{
    static const char *const separators[] = {"+", ",", ";", " ", ", ", ",,", " + "};
    static const char *const numbers[] = {"1024", "0.5", "1e-07", "1e+06", "0.30000000000000004"};
    static const char *const solo[] = {"solo", "m=solo", "mode = solo", "@solo", "solo=100"};
    static const char *const keys[] = {"d=", "sd=", "md ="};
    double *difficulties[] = {&options->fixed, &options->start, &options->min};
    char text[64] = "c=BTC";
    if (which < 3) {
        const char *number = pick(random, numbers, COUNT(numbers));
        *difficulties[which] = strtod(number, nullptr);
        snprintf(text, sizeof(text), "%s%s", keys[which], number);
    } else if (which == 3) {
        team_from_text("reef-1", 6, &options->team);
        snprintf(text, sizeof(text), "%sreef-1", random_chance(random, 500) ? "@" : "team=");
    } else if (which == 4 && random_chance(random, 500)) {
        options->solo_percent = 100;
        snprintf(text, sizeof(text), "%s", pick(random, solo, COUNT(solo)));
    } else if (which == 4) {
        options->solo_percent = (uint8_t)(1 + random_below(random, 100));
        snprintf(text, sizeof(text), "solo=%u", options->solo_percent);
    } else if (which == 5) {
        address_decode(&aux_chain_by_name("dogecoin")->params, DOGECOIN, strlen(DOGECOIN),
                       &options->aux);
        snprintf(text, sizeof(text), "doge=");
    }
    const char *separator = pick(random, separators, COUNT(separators));
    bool is_like_name = strcmp(separator, " ") == 0 && strcmp(text, "solo") == 0;
    write_disguised(random, is_like_name ? "+" : separator, out);
    write_disguised(random, text, out);
    write_text(out, which == 5 ? DOGECOIN : "");
}

static void assert_parsed(const char *user, const char *password,
                          const struct miner_options *wanted, const char *name)
{
    struct login_fields read;
    struct line_value values[] = {{LINE_TEXT, (uint32_t)strlen(user), user, false},
                                  {LINE_TEXT, (uint32_t)strlen(password), password, false}};
    login_fields_parse(&values[0], &values[1],
                       (struct login_chains){.aux = aux_chain_by_name("dogecoin")},
                       (struct login_cuts){}, &read);
    const struct miner_options *options = &read.options;
    if (read.fault != LOGIN_FIELDS_OK || strcmp(read.name.text, name) != 0 ||
        options->fixed != wanted->fixed || options->start != wanted->start ||
        options->min != wanted->min || options->solo_percent != wanted->solo_percent ||
        strcmp(options->team.name, wanted->team.name) != 0 ||
        (strcmp(read.aux, DOGECOIN) == 0) != (wanted->aux.size > 0) ||
        (read.ignored[0] != '\0' && strcasecmp(read.ignored, "c=...") != 0))
        fail_msg("\"%s\", \"%s\": %s, ignored: %s", user, password, read.name.text, read.ignored);
}

static void try_random_options(struct random *random)
{
    struct miner_options options = {.fixed = 0};
    char user[TEXT_SIZE] = "", password[TEXT_SIZE] = "", canonical[MINER_OPTIONS_TEXT_SIZE] = "";
    struct buffer fields[2];
    size_t order[7] = {};
    fields[0] = buffer_init_fixed(user, sizeof(user) - 1);
    fields[1] = buffer_init_fixed(password, sizeof(password) - 1);
    bool has_worker = random_chance(random, 500), has_proxy = random_chance(random, 500);
    write_text(&fields[0], has_worker ? ME ".rig" : ME);
    write_text(&fields[1], "x"); // "@reef-1" alone would count as a secret
    for (size_t i = 1; i < COUNT(order); i++) {
        size_t j = random_below(random, i + 1);
        order[i] = order[j];
        order[j] = i;
    }
    for (size_t i = random_below(random, COUNT(order)); i < COUNT(order); i++)
        write_option(random, order[i], &options, &fields[random_below(random, 2)]);
    write_text(&fields[0], has_proxy ? ".miner1" : "");
    user[fields[0].size] = password[fields[1].size] = '\0';
    const char *names[2][2] = {{ME, ME ".miner1"}, {ME ".rig", ME ".rig.miner1"}};
    assert_parsed(user, password, &options, names[has_worker][has_proxy]);

    struct buffer out = buffer_init_fixed(canonical, sizeof(canonical) - 1);
    miner_options_write(&options, aux_chain_by_name("dogecoin"), &out);
    canonical[out.size] = '\0';
    assert_parsed(ME, canonical, &options, ME);
    snprintf(user, sizeof(user), ME "+%s.miner1", canonical);
    assert_parsed(user, "", &options, ME ".miner1");
}

UNIT_TEST(any_order_and_spelling_gives_the_same_options)
{
    for (uint64_t seed = 0; seed < 20000; seed++) {
        struct random random;
        random_init(&random, seed, 0);
        try_random_options(&random);
    }
}

static struct rig *open_rig_on(const char *chain)
{
    struct rig *rig = rig_new(chain);
    rig_start(rig);
    rig_work(rig, 1, true);
    return rig;
}

UNIT_TEST(prefix_of_a_cashaddr_is_no_option)
{
    static const char *const cases[][2] = {
        {CASH, "|x|"},
        {BARE ".rig", "rig|x|"},
        {CASH_TOKEN "_rig", "rig|x|"},
        {CASH ".rig:1+d=1024@reef", "rig:1|team=reef,d=1024|"},
        {"solo:" CASH ".rig", "rig|solo=100|"},
        {"SOLO:" CASH_TOKEN, "|solo=100|"},
        {"solo: bchreg: " BARE ".rig", "rig|solo=100|"},
        {"bchreg%3A" BARE ".rig", "rig|x|"},
        {" '" CASH ".rig' ", "rig|x|"},
        {CASH "?amount=0.1&label=my%2Dminer", "|x|"},
        {CASH ".rig+solo:" BARE, "rig|solo=100|"},
        {CASH "." CASH, CASH "|x|(an address as worker name)"},
        {CASH ".to:" BARE, NOT_PAID},
        {CASH ".rig+bchreg:" CASH_OTHER, NOT_PAID},
    };
    struct rig *rig = open_rig_on("bitcoincash-regtest");
    for (size_t i = 0; i < COUNT(cases); i++)
        expect_name(rig, cases[i][0], cases[i][1]);
    rig_free(rig);
}

UNIT_TEST(every_form_of_the_payout_address_may_be_repeated)
{
    static const char *const forms[] = {CASH, BARE, CASH_TOKEN};
    struct rig *rig = open_rig_on("bitcoincash-regtest");
    char solo[TEXT_SIZE];
    for (size_t i = 0; i < COUNT(forms); i++) {
        uint64_t session = subscribe(rig);
        for (size_t k = 0; k < COUNT(forms); k++) {
            expect_v1(rig, forms[i], forms[k], "|x|");
            snprintf(solo, sizeof(solo), "solo:%s", forms[k]);
            expect_v1(rig, forms[i], solo, "|solo=100|");
            // Behind a proxy, they are workers of one connection.
            expect(authorize(rig, session, forms[(i + k) % COUNT(forms)], "x"), "|x|", forms[i],
                   forms[k]);
        }
        expect_v1(rig, forms[i], CASH_OTHER, NOT_PAID);
        expect_v1(rig, forms[i], "qq063q3wdemv7e5ghgz3wwzm2unetpx8ng7gtellp4", NOT_PAID);
    }
    rig_free(rig);
}

UNIT_TEST(login_for_the_other_coin_is_refused_with_its_name)
{
    struct rig *cash = open_rig_on("bitcoincash"), *bitcoin = open_rig_on("bitcoin");
    expect_name(cash, "solo:" STRANGER ".rig", "Invalid user name: this is a Bitcoin address, and");
    // All of the longest message fits into the 255 bytes of Stratum V2.
    expect_name(cash, "1BgGZ9tcN4rm9KBzDn7KprQz87SZ26SAMH",
                "Invalid user name: this address has Bitcoin's format, so coins sent to it can be "
                "lost. Copy an address that begins with bitcoincash:q or bitcoincash:p from a "
                "Bitcoin Cash wallet. Optional worker name: ADDRESS.rig1");
    expect_name(bitcoin, "bitcoincash:qr6m7j9njldwwzlg9v7v53unlr4jkmx6eylep8ekg2.rig",
                "Invalid user name: this is a Bitcoin Cash address;");
    expect_name(bitcoin, "solo:qr6m7j9njldwwzlg9v7v53unlr4jkmx6eylep8ekg2",
                "Invalid user name: this is a Bitcoin Cash address;");
    rig_free(cash);
    rig_free(bitcoin);
}

struct cutting_device {
    const char *agent; // nullptr: any device of Stratum V2
    size_t size;
    bool cuts_password;
};

// Logs in with a field of the device's size, which ends with the first `kept` bytes of the options.
// The outcome is without the worker name.
static struct outcome log_in_cut(struct rig *rig, struct cutting_device device, const char *options,
                                 size_t kept, const char *password)
{
    char field[TEXT_SIZE];
    const char *head = device.cuts_password ? "x,c=" : ME ".";
    memset(field, 'w', sizeof(field));
    memcpy(field, head, strlen(head));
    snprintf(field + device.size - kept, kept + 1, "%s", options);
    struct outcome outcome =
        device.agent == nullptr
            ? over_v2(rig, field)
            : authorize(rig, subscribe_as(rig, device.agent), device.cuts_password ? ME : field,
                        device.cuts_password ? field : password);
    const char *bar = strchr(outcome.text, '|');
    if (bar != nullptr)
        memmove(outcome.text, bar + 1, strlen(bar));
    return outcome;
}

// The cut is named, and each option in effect is one of `meant`, which has commas around each.
static bool is_faithful(struct outcome outcome, const char *meant)
{
    char option[TEXT_SIZE];
    const char *bar = strchr(outcome.text, '|');
    if (bar == nullptr)
        return strstr(outcome.text, "This device may cut the") != nullptr;
    for (const char *at = outcome.text; at < bar; at += strcspn(at, ",|") + 1) {
        snprintf(option, sizeof(option), ",%.*s,", (int)strcspn(at, ",|"), at);
        if (strcmp(option, ",x,") != 0 && strstr(meant, option) == nullptr)
            return false;
    }
    return strstr(bar, "may be cut off") != nullptr;
}

static void try_every_cut(struct cutting_device device, const char *options, const char *meant)
{
    struct rig *rig = open_rig(true);
    size_t room = device.size - strlen(device.cuts_password ? "x,c=w" : ME ".");
    for (size_t kept = 0; kept <= strlen(options) && kept <= room; kept++) {
        struct outcome outcome = log_in_cut(rig, device, options, kept, "x");
        if (!is_faithful(outcome, meant))
            fail_msg("\"%.*s\" at %zu bytes: %s", (int)kept, options, device.size, outcome.text);
    }
    rig_free(rig);
}

UNIT_TEST(no_cut_is_silent_or_makes_another_option)
{
    static const struct cutting_device devices[] = {{AVALON, 63, false},
                                                    {AVALON, 128, false},
                                                    {AVALON, 128, true},
                                                    {"whatsminer/v1.0", 127, false},
                                                    {"NerdMinerV2/V1.7.0", 79, false},
                                                    {"HAN_SOLOminer/V1", 79, false},
                                                    {"NerdNOS/1", 79, false},
                                                    {"SparkMiner/2", 119, false},
                                                    {"SparkMiner/2", sizeof(ME) + 31, false},
                                                    {"SparkMiner/2", 63, true},
                                                    {nullptr, 255, false}};
    static const char *const cases[][2] = {
        {"+solo=20%+d=1024", ",solo=20,d=1024,"},
        {",SOLO = 100", ",solo=100,"},
        {"+solo 25", ",solo=25,"},
        {"@solo:15", ",solo=15,"},
        {"%2Bsolo%3D20%2C@reef", ",solo=20,team=reef,"},
        {"＋solo＝２０", ",solo=20,"},
        {"+m=solo;sd=1.5e+06", ",solo=100,sd=1500000,"},
        {"+mode=pplns md=512", ",md=512,"},
        {"+1024.5@reef-1.a", ",d=1024.5,team=reef-1,"},
        {" diff=65536", ",d=65536,"},
        {"+team=coral-reefs", ",team=coral-reefs,"},
        {"+doge=none", ""},
        {"+doge=" DOGECOIN "+solo=50", ",doge=" DOGECOIN ",solo=50,"},
        {"," DOGECOIN, ",doge=" DOGECOIN ","},
    };
    for (size_t i = 0; i < COUNT(devices); i++) {
        for (size_t k = 0; k < COUNT(cases); k++)
            try_every_cut(devices[i], cases[k][0], cases[k][1]);
    }
}

UNIT_TEST(only_an_ambiguous_end_at_the_devices_own_limit_loses_its_effect)
{
    static const struct {
        const char *agent;
        size_t size;
        const char *end, *password, *wanted;
    } cases[] = {
        {AVALON, 63, "+solo", "x", CUT_SOLO " name off at 63 bytes: shorten it"},
        {AVALON, 63, "+solo=10", "x", CUT_SOLO},
        {AVALON, 63, "@so", "x", CUT_SOLO},
        {AVALON, 67, "%2Bsolo%3D2", "x", CUT_SOLO},
        {AVALON, 68, "\\u002bsolo", "x", CUT_SOLO},
        {AVALON, 63, "+solo+d=10", "x", "solo=100|" CUT_NAME ", d=10"},
        {AVALON, 63, "", "d=4", "d=4|" CUT_NAME},
        {AVALON, 63, "+solo=2", "solo=2", "solo=2|" CUT_NAME},
        {AVALON, 63, "+solo=11", "x", "solo=11|" CUT_NAME},
        {AVALON, 63, "+solo=2%", "x", "solo=2|" CUT_NAME},
        {AVALON, 63, "+m=solo", "x", "solo=100|" CUT_NAME},
        {AVALON, 63, "+solo.a", "x", "solo=100|" CUT_NAME},
        {AVALON, 63, "@coral-reefs", "x", "team=coral-reefs|" CUT_NAME},
        {AVALON, 128, "+" DOGECOIN, "x", "doge=" DOGECOIN "|" CUT_NAME},
        {AVALON, 62, "+solo", "x", "solo=100|"},
        {AVALON, 64, "+solo", "x", "solo=100|"},
        {AVALON, 79, "+solo", "x", "solo=100|"},
        {"cgminer/4.9.0", 63, "+solo", "x", "solo=100|"},
        {"bitaxe/BM1370/v2.14.0", 63, "+solo", "x", "solo=100|"},
        {"bitaxe/BM1370/v2.14.0", 255, "+solo", "x", "solo=100|"},
        {nullptr, 254, "+solo", "x", "solo=100|"},
        {"some-proxy/1", 63, "+solo=2", "x", "solo=2|" CUT_NAME},
        {"some-proxy/1", 63, "", "x", "x|"},
    };
    struct rig *rig = open_rig(true);
    for (size_t i = 0; i < COUNT(cases); i++) {
        struct cutting_device device = {cases[i].agent, cases[i].size, false};
        expect(log_in_cut(rig, device, cases[i].end, strlen(cases[i].end), cases[i].password),
               cases[i].wanted, cases[i].end, cases[i].password);
    }
    rig_free(rig);
}

UNIT_TEST(refusal_of_a_cut_address_names_the_cut_to_the_owner)
{
    char names[][TEXT_SIZE] = {ME "," DOGECOIN, DOGECOIN "," ME};
    for (size_t i = 0; i < COUNT(names); i++) {
        struct rig *rig = open_rig(true);
        names[i][63] = '\0';
        expect(authorize(rig, subscribe_as(rig, AVALON), names[i], "x"), "Invalid", names[i], "x");
        assert_non_null(strstr(reasons_of(rig).text, "cut the name off at 63 bytes"));
        rig_free(rig);
    }
}
