// Merged mining: jobs, targets and addresses of an auxiliary chain.
#include <stdio.h>
#include <string.h>
#include "node/coin/address.h"
#include "tests/support/unit.h"
#include "tests/unit/stratum/rig.h"

#define DOGECOIN "DH5yaieqoZN36fDVciNyRueRGvGLR3mr7L"

UNIT_TEST(new_aux_block_replaces_jobs_and_keeps_their_shares_valid)
{
    struct rig *rig = rig_calm();
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    struct rig_job old = miner.job;
    struct rig_solution solution = rig_miner_mine(&miner, miner.difficulty);
    rig->is_new_aux_block = true;
    rig_work(rig, 0x11, false);
    rig_miner_read(&miner);
    assert_int_equal(miner.jobs_count, 2);
    assert_true(miner.job.is_clean);
    rig_run_ms(rig, 30000);
    miner.job = old;
    rig_miner_expect(&miner, &solution, "null");
    rig_free(rig);
}

static double difficulty_with_aux(double aux, bool has_toy_blocks)
{
    struct rig *rig = rig_new("regtest");
    rig->grain_target = rig_target(rig, 1000);
    rig->aux_target = rig_target(rig, aux);
    rig->has_toy_blocks = has_toy_blocks;
    rig->config.difficulty_start = 512;
    rig_start(rig);
    double difficulty = rig_miner_open(rig, "test/1").difficulty;
    rig_free(rig);
    return difficulty;
}

UNIT_TEST(job_is_never_harder_than_a_block_of_the_auxiliary_chain)
{
    assert_true(difficulty_with_aux(40.5, false) == 40);
    assert_true(difficulty_with_aux(4000, false) == 512);
    assert_true(difficulty_with_aux(40.5, true) == 512);
}

static void expect_aux_block(struct rig *rig, struct rig_miner *miner,
                             const struct rig_solution *solution, const char *error,
                             enum stratum_verdict verdict)
{
    size_t before = rig->shares_count;
    rig_miner_expect(miner, solution, error);
    assert_int_equal(rig->shares_count, before + 1);
    const struct stratum_share *share = &rig->shares[before].share;
    assert_true(share->is_aux_block);
    assert_false(share->is_block || share->is_grain);
    assert_int_equal(share->verdict, verdict);
}

UNIT_TEST(aux_block_is_reported_like_a_block)
{
    struct rig *rig = rig_new("regtest");
    rig->grain_target = rig_target(rig, 1);
    rig->link_target = rig_target(rig, 10);
    rig->aux_target = rig_target(rig, 1e-6);
    rig->config.difficulty_fixed = 1e-7;
    rig_start(rig);
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    struct rig_job first = miner.job;
    struct rig_solution stale = rig_miner_mine(&miner, 1.01e-6);
    struct rig_solution good = rig_miner_mine(&miner, 1.01e-6);
    expect_aux_block(rig, &miner, &good, "null", STRATUM_ACCEPTED);
    // The block that a refused share solves can still be submitted.
    rig_work(rig, 0x22, true);
    rig_work(rig, 0x33, true);
    rig_miner_read(&miner);
    miner.job = first;
    expect_aux_block(rig, &miner, &stale, RIG_STALE, STRATUM_STALE);
    rig_free(rig);
}

static bool finds_aux_block(const char *user)
{
    struct rig *rig = rig_new("regtest");
    rig->config.aux_chain = aux_chain_by_name("dogecoin");
    rig->config.difficulty_fixed = 1e-7;
    rig->aux_target = rig_target(rig, 1e-6);
    rig_start(rig);
    struct rig_miner miner = {.rig = rig, .session = rig_connect(rig, "192.0.2.1")};
    rig_miner_begin(&miner, "test/1", user, nullptr);
    struct rig_solution solution = rig_miner_mine(&miner, 1.01e-6);
    rig_miner_expect(&miner, &solution, "null");
    bool is_found = rig->shares_count > 0 && rig->shares[0].share.is_aux_block;
    rig_free(rig);
    return is_found;
}

// The coinbase of such a solo miner commits to no auxiliary block.
UNIT_TEST(solo_miner_without_an_auxiliary_address_finds_no_aux_block)
{
    assert_false(finds_aux_block("solo:" RIG_ADDRESS ",none"));
    assert_true(finds_aux_block("solo:" RIG_ADDRESS "," DOGECOIN));
    assert_true(finds_aux_block(RIG_ADDRESS ",none"));
}

static const uint8_t hash[20] = {1, 2, 3}, other_hash[20] = {4, 5, 6};

// A miner of a Litecoin pool that also pays Dogecoin.
struct scene {
    struct rig *rig;
    const struct chain_params *own, *aux;
    char litecoin[ADDRESS_SIZE_MAX];
    char dogecoin[ADDRESS_SIZE_MAX];
    char other[ADDRESS_SIZE_MAX]; // of Dogecoin
    struct script script;         // of `dogecoin`
    uint64_t session;
};

static struct scene open_scene(bool has_mined_without_aux)
{
    struct scene scene = {.rig = rig_new("litecoin")};
    struct script payout;
    scene.rig->config.aux_chain = aux_chain_by_name("dogecoin");
    scene.rig->has_mined_without_aux = has_mined_without_aux;
    scene.rig->config.difficulty_fixed = 1e-7;
    scene.own = scene.rig->config.chain;
    scene.aux = &scene.rig->config.aux_chain->params;
    scene.script = script_p2pkh(other_hash);
    assert_true(script_witness(0, hash, sizeof(hash), &payout));
    assert_true(address_encode(scene.own, &payout, scene.litecoin));
    assert_true(address_encode(scene.aux, &scene.script, scene.dogecoin));
    payout = script_p2pkh(hash);
    assert_true(address_encode(scene.aux, &payout, scene.other));
    rig_start(scene.rig);
    return scene;
}

// %L, %D and %O in a text stand for the addresses of the scene.
static void fill_in(const struct scene *scene, const char *text, char out[600])
{
    size_t size = 0;
    for (; *text != '\0'; text++) {
        bool is_mark = *text == '%' && text[1] != '\0' && strchr("LDO", text[1]) != nullptr;
        const char *address = !is_mark         ? nullptr
                              : text[1] == 'L' ? scene->litecoin
                              : text[1] == 'D' ? scene->dogecoin
                                               : scene->other;
        size += (size_t)snprintf(out + size, 600 - size, "%.*s", is_mark ? 100 : 1,
                                 is_mark ? address : text);
        text += is_mark ? 1 : 0;
    }
}

// Sends mining.authorize on the open connection and returns the answer.
static const char *authorize(struct scene *scene, const char *user, const char *password)
{
    char texts[2][600], line[1300];
    fill_in(scene, user, texts[0]);
    fill_in(scene, password, texts[1]);
    snprintf(line, sizeof(line),
             "{\"id\":2,\"method\":\"mining.authorize\",\"params\":[\"%s\",\"%s\"]}", texts[0],
             texts[1]);
    rig_send(scene->rig, scene->session, line);
    return rig_take(scene->rig, scene->session);
}

static const char *log_in(struct scene *scene, const char *user, const char *password)
{
    scene->session = rig_connect(scene->rig, "192.0.2.7");
    rig_send(scene->rig, scene->session,
             "{\"id\":1,\"method\":\"mining.subscribe\",\"params\":[\"test/1\"]}");
    rig_take(scene->rig, scene->session);
    return authorize(scene, user, password);
}

static void assert_accepted(struct scene *scene, const char *user, const char *password,
                            const struct script *aux)
{
    const char *answer = log_in(scene, user, password);
    if (strstr(answer, "{\"id\":2,\"result\":true") == nullptr)
        fail_msg("%s, %s: %s", user, password, answer);
    struct stratum_session_view view = rig_view(scene->rig, scene->session);
    assert_int_equal(view.payout->size, 22);
    assert_string_equal(view.worker, strchr(user, '.') != nullptr ? "rig" : "");
    assert_true(script_equal(&scene->rig->asked_payee.aux, aux));
    if (aux->size == 0)
        assert_null(view.aux_payout);
    else
        assert_true(script_equal(view.aux_payout, aux));
}

UNIT_TEST(password_names_the_address_of_the_auxiliary_chain)
{
    static const char *const passwords[] = {
        "doge=%D",
        "DOGE=%D",
        "x,doge=%D",
        "d=5;doge=%D;team=red",
        "doge=%D d=5",
        " doge = %D ",
        "\\\"doge=%D\\\"",
        "doge='%D'",
        "doge=\u201c%D\u201d",
        "doge\u00a0=\u00a0%D",
        "doge%3D%D%2Cd%3D5",
        "doge=dogecoin:%D?amount=5",
        "doge=%D.rig",
    };
    static const struct script none = {};
    struct scene scene = open_scene(false);
    for (size_t i = 0; i < sizeof(passwords) / sizeof(passwords[0]); i++)
        assert_accepted(&scene, "%L.rig", passwords[i], &scene.script);
    assert_accepted(&scene, "%L", "doge=none", &none);
    assert_accepted(&scene, "%L", "d=5, DOGE = None", &none);
    rig_free(scene.rig);
}

UNIT_TEST(user_name_may_have_both_addresses_in_either_order)
{
    static const struct script none = {};
    struct scene scene = open_scene(false);
    assert_accepted(&scene, "%L,%D.rig", "x", &scene.script);
    assert_accepted(&scene, "%D,%L.rig", "x", &scene.script);
    assert_accepted(&scene, " %L , %D .rig", "x", &scene.script);
    assert_accepted(&scene, "%L,%D", "doge=%D", &scene.script);
    assert_accepted(&scene, "%L,none.rig", "x", &none);
    rig_free(scene.rig);
}

static void assert_refused(struct scene *scene, const char *user, const char *password,
                           const char *reason)
{
    const char *answer = log_in(scene, user, password);
    if (strstr(answer, "{\"id\":2,\"result\":false,\"error\":[24,\"") == nullptr ||
        strstr(answer, reason) == nullptr)
        fail_msg("%s, %s: \"%s\" does not say \"%s\"", user, password, answer, reason);
    assert_int_equal(rig_count(answer, "\n"), 1);
}

#define MISSING                                                                                    \
    "Invalid dogecoin address: none given; add +doge=ADDRESS to the password, with an address "    \
    "that "                                                                                        \
    "begins with D, 9 or A, or doge=none to give these coins up"

UNIT_TEST(each_wrong_address_has_a_reason_of_its_own)
{
    struct scene scene = open_scene(false);
    assert_refused(&scene, "%L", "x", MISSING);
    assert_refused(&scene, "%L", "doge=", MISSING);
    assert_refused(&scene, "%L", "doge=%L",
                   "Invalid dogecoin address: this is a Litecoin address; use a dogecoin address "
                   "that begins with D, 9 or A");
    assert_refused(&scene, "%L", "doge=mipcBbFg9gMiCh81Kj8tqqdgoZub1ZJRfn", "a test network");
    assert_refused(&scene, "%L", "doge=nUZQz5C5HSJcdCsXHmceHZzn7hREKEWkni", "a test network");
    assert_refused(&scene, "%L", "doge=%Dx", "the address is too long or too short");
    assert_refused(&scene, "%L", "doge=DH5yaieqoZN36fDVciNyRueRGvGLR3mr7M", "typing error");
    assert_refused(&scene, "%D", "doge=%L", "Invalid user name: this is a Dogecoin address");
    rig_free(scene.rig);
}

UNIT_TEST(each_address_takes_only_the_uri_scheme_of_its_coin)
{
    static const char *const refused[][2] = {
        {"bitcoin:%L", "doge=%D"},   {"DOGECOIN://%L", "doge=%D"}, {"solo:bitcoin:%L", "doge=%D"},
        {"%L", "doge=litecoin:%D"},  {"%L", "x,Bitcoin:%D"},       {"%L+doge=bitcoin:%D", "x"},
        {"%L,litecoin:%D.rig", "x"}, {"litecoin:%D,%L", "x"},      {"%D,dogecoin:%L", "x"},
    };
    struct scene scene = open_scene(true);
    for (size_t i = 0; i < sizeof(refused) / sizeof(refused[0]); i++)
        assert_refused(&scene, refused[i][0], refused[i][1], "");
    assert_accepted(&scene, "Litecoin:%L.rig", "x,DOGECOIN:%D", &scene.script);
    assert_accepted(&scene, "litecoin:%L,dogecoin:%D.rig", "x", &scene.script);
    assert_accepted(&scene, "dogecoin:%D,litecoin:%L.rig", "x", &scene.script);
    rig_free(scene.rig);
}

UNIT_TEST(old_form_logs_in_only_if_its_script_has_mined_here)
{
    struct scene scene = open_scene(false);
    const struct script script = script_p2sh(hash);
    assert_true(address_encode(chain_params_by_name("bitcoin"), &script, scene.litecoin));
    scene.rig->mined = script_p2sh(other_hash);
    assert_refused(&scene, "%L.rig", "doge=%D", "a Litecoin wallet");
    assert_refused(&scene, "%D,litecoin:%L", "x", "a Litecoin wallet");
    scene.rig->mined = script;
    assert_refused(&scene, "bitcoin:%L", "doge=%D", "a Litecoin wallet");
    assert_non_null(strstr(log_in(&scene, "%L.rig", "doge=%D"), "\"result\":true"));
    assert_true(script_equal(rig_view(scene.rig, scene.session).payout, &script));
    rig_free(scene.rig);
}

// The P2SH address of a wallet with segwit, with the version byte of Dogecoin.
UNIT_TEST(converted_script_address_is_refused)
{
    struct scene scene = open_scene(false);
    struct script script = script_p2sh(hash);
    assert_true(address_encode(scene.own, &script, scene.litecoin));
    assert_true(address_encode(scene.aux, &script, scene.dogecoin));
    assert_refused(&scene, "%L", "doge=%D", "converted from the payout address");
    script = script_p2sh(other_hash);
    assert_true(address_encode(scene.aux, &script, scene.dogecoin));
    assert_non_null(strstr(log_in(&scene, "%L", "doge=%D"), "\"result\":true"));
    rig_free(scene.rig);
}

static void count_device(void *context, const struct stratum_refused_device *device)
{
    size_t *count = context;
    assert_non_null(strstr(device->reason, "Invalid dogecoin address"));
    (*count)++;
}

UNIT_TEST(mistyped_address_of_a_farm_bans_no_miner)
{
    struct scene scene = open_scene(false);
    size_t listed = 0;
    for (size_t i = 0; i < 300; i++)
        assert_refused(&scene, "%L.rig", i % 2 == 0 ? "doge=%Dx" : "doge=%Dy", "too long");
    stratum_each_refused(scene.rig->stratum, count_device, &listed);
    assert_int_equal(listed, 2); // two miners with the same payout address
    assert_non_null(strstr(log_in(&scene, "%L.rig", "doge=%D"), "\"result\":true"));
    assert_int_equal(rig_totals(scene.rig).bans, 0);
    // One has been corrected, and the other returns to the list at its next attempt.
    assert_refused(&scene, "%L.rig", "doge=%Dy", "too long");
    listed = 0;
    stratum_each_refused(scene.rig->stratum, count_device, &listed);
    assert_int_equal(listed, 1);
    rig_free(scene.rig);
}

UNIT_TEST(all_workers_of_a_connection_have_the_same_two_addresses)
{
    struct scene scene = open_scene(false);
    assert_non_null(strstr(log_in(&scene, "%L.a", "doge=%D"), "\"result\":true"));
    assert_non_null(strstr(authorize(&scene, "%L.b", "doge=%D"), "\"result\":true"));
    assert_non_null(strstr(authorize(&scene, "%L.c", "x"), "\"result\":true"));
    assert_non_null(strstr(authorize(&scene, "%L.d", "doge=%O"), "open a second connection"));
    assert_non_null(strstr(authorize(&scene, "%L.d", "doge=none"), "open a second connection"));
    assert_int_equal(rig_view(scene.rig, scene.session).users_count, 3);
    rig_free(scene.rig);
}

UNIT_TEST(share_is_accepted_under_a_name_with_both_addresses)
{
    struct rig *rig = rig_new("regtest");
    rig->config.aux_chain = aux_chain_by_name("dogecoin");
    rig->config.difficulty_fixed = 1e-7;
    rig_start(rig);
    struct rig_miner miner = {.rig = rig, .session = rig_connect(rig, "192.0.2.1")};
    rig_miner_begin(&miner, "test/1", RIG_ADDRESS "," DOGECOIN ".rig", nullptr);
    assert_non_null(strstr(rig_miner_share(&miner), "\"result\":true"));
    assert_string_equal(rig->judged_worker, "rig");
    snprintf(miner.user, sizeof(miner.user), "%s", DOGECOIN "," RIG_ADDRESS ".two");
    assert_non_null(strstr(rig_miner_share(&miner), "\"result\":true"));
    snprintf(miner.user, sizeof(miner.user), "%s", RIG_ADDRESS ".three");
    assert_non_null(strstr(rig_miner_share(&miner), "\"result\":true"));
    snprintf(miner.user, sizeof(miner.user), "%s", RIG_ADDRESS ",none.rig");
    assert_non_null(strstr(rig_miner_share(&miner), "Unauthorized worker"));
    rig_free(rig);
}

UNIT_TEST(resumed_session_of_another_auxiliary_address_begins_anew)
{
    struct rig *rig = rig_new("regtest");
    rig->config.aux_chain = aux_chain_by_name("dogecoin");
    rig->config.difficulty_fixed = 1e-7;
    rig_start(rig);
    static const char *const users[] = {RIG_ADDRESS "," DOGECOIN, RIG_ADDRESS ",none"};
    struct rig_miner miner = {.rig = rig, .session = rig_connect(rig, "192.0.2.1")};
    rig_miner_begin(&miner, "test/1", users[0], nullptr);
    for (size_t i = 0; i < 2; i++) {
        stratum_disconnected(rig->stratum, miner.session, rig->now);
        miner.session = rig_connect(rig, "192.0.2.1");
        char name[sizeof(miner.name)];
        memcpy(name, miner.name, sizeof(name));
        rig_miner_begin(&miner, "test/1", users[i], name);
        assert_string_equal(miner.name, name);
        assert_int_equal(rig_view(rig, miner.session).is_resumed, i == 0);
    }
    rig_free(rig);
}

UNIT_TEST(miner_that_has_mined_without_an_address_needs_none)
{
    static const struct script none = {};
    struct scene scene = open_scene(true);
    assert_accepted(&scene, "%L", "x", &none);
    assert_int_equal(stratum_aux_miners(scene.rig->stratum, scene.rig->now).omitting, 1);
    assert_accepted(&scene, "%L", "doge=%D", &scene.script);
    assert_refused(&scene, "%L", "doge=%Dx", "too long");
    scene.rig->has_mined_without_aux = false;
    assert_refused(&scene, "%L", "x", MISSING);
    rig_free(scene.rig);
}

UNIT_TEST(pool_without_an_auxiliary_chain_ignores_the_option)
{
    struct rig *rig = rig_calm();
    uint64_t session = rig_connect(rig, "192.0.2.7");
    rig_send(rig, session, "{\"id\":1,\"method\":\"mining.subscribe\",\"params\":[]}");
    rig_send(rig, session,
             "{\"id\":2,\"method\":\"mining.authorize\",\"params\":[\"" RIG_ADDRESS
             "\",\"doge=x\"]}");
    assert_null(rig_view(rig, session).aux_payout);
    assert_true(rig_view(rig, session).is_authorized);
    rig_free(rig);
}
