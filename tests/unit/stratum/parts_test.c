// Small modules: duplicates, schedule, hashrate averages, user names and passwords.
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/json/json.h"
#include "stratum/login/fields.h"
#include "node/coin/pow/cpu.h"
#include "node/coin/pow/roots.h"
#include "stratum/shares/sent_jobs.h"
#include "stratum/difficulty/rate.h"
#include "stratum/schedule.h"
#include "stratum/stratum.h"
#include "tests/support/unit.h"

static uint64_t next_random(uint64_t *seed)
{
    *seed = *seed * 6364136223846793005u + 1442695040888963407u;
    return *seed >> 20;
}

UNIT_TEST(share_is_seen_only_if_every_part_of_it_is_the_same)
{
    const struct job_secret secret = {{9}};
    const struct duplicates_key key = {1, 2, 3, 4};
    const struct duplicates_key others[] = {
        {2, 2, 3, 4}, {1, 3, 3, 4}, {1, 2, 4, 4}, {1, 2, 3, 4 | 1u << 31}};
    uint64_t print = sent_jobs_print(&key, &secret);
    assert_int_equal(print,
                     0xf0d64befeb4a4157); // a hand-over from an earlier release has such prints
    assert_int_not_equal(sent_jobs_print(&key, &(struct job_secret){{8}}), print);
    for (size_t i = 0; i < 4; i++)
        assert_int_not_equal(sent_jobs_print(&others[i], &secret), print);
}

static uint64_t print_of(uint32_t id, uint32_t share)
{
    return ((uint64_t)id << 32 | share) * 0x9e3779b97f4a7c15u;
}

UNIT_TEST(set_of_seen_shares_is_bounded_and_forgets_none)
{
    struct workbase works[LIMIT_SESSION_JOBS];
    struct job unlike[LIMIT_SESSION_JOBS];
    struct sent_jobs jobs = {.count = 0};
    for (uint32_t id = 0; id < LIMIT_SESSION_JOBS; id++) {
        works[id] = (struct workbase){.bits = id};
        unlike[id] = (struct job){.work = &works[id]};
        struct sent_job *item =
            sent_jobs_add(&jobs, &(struct sent_job){.job = &unlike[id], .id = id});
        for (uint32_t i = 1; i < DUPLICATES_MAX; i++)
            assert_true(sent_jobs_add_print(&jobs, item, print_of(id, i)));
    }
    for (uint32_t id = 0; id < LIMIT_SESSION_JOBS; id++) {
        assert_true(sent_jobs_add_print(&jobs, sent_jobs_find(&jobs, id), print_of(id, 0)));
        assert_false(sent_jobs_add_print(&jobs, sent_jobs_find(&jobs, id), 1));
    }
    for (; jobs.count > 0; sent_jobs_remove(&jobs, jobs.count / 2)) {
        const struct sent_job *item = &jobs.items[jobs.count / 2];
        for (uint32_t i = 0; i <= DUPLICATES_MAX; i++)
            assert_int_equal(sent_jobs_has_print(&jobs, item, print_of(item->id, i)),
                             i < DUPLICATES_MAX);
        assert_false(sent_jobs_has_print(&jobs, item, print_of(item->id + 1, 5)));
    }
    assert_null(jobs.prints);
}

static struct line_value text_value(const char *text)
{
    return (struct line_value){.kind = LINE_TEXT,
                               .text = text,
                               .size = (uint32_t)strlen(text),
                               .has_escapes = strchr(text, '\\') != nullptr};
}

static struct login_fields read_fields(const char *user, const char *password)
{
    struct login_fields fields;
    struct line_value values[] = {text_value(user), text_value(password)};
    login_fields_parse(&values[0], &values[1], (struct login_chains){.aux = nullptr},
                       (struct login_cuts){}, &fields);
    assert_int_equal(fields.fault, LOGIN_FIELDS_OK);
    return fields;
}

static void assert_name(const char *written, const char *text, size_t address_size, double wanted)
{
    struct login_fields fields = read_fields(written, "");
    struct user_name name = fields.name;
    assert_string_equal(name.text, text);
    assert_int_equal(name.size, strlen(text));
    assert_int_equal(name.address_size, address_size);
    assert_true(fields.options.fixed == wanted);
}

static void assert_team(const char *written, const char *text, const char *team, bool is_bad)
{
    struct login_fields fields = read_fields(written, "");
    struct user_name name = fields.name;
    assert_string_equal(fields.options.team.name, team);
    assert_int_equal(fields.bad_team_in != nullptr, is_bad);
    assert_string_equal(name.text, text);
    assert_int_equal(name.address_size, 4);
}

static struct user_name parse(const char *text)
{
    struct user_name name = read_fields(text, "").name;
    assert_int_equal(strlen(name.text), name.size);
    assert_true(json_text_is_plain(name.text, name.size));
    return name;
}

static void assert_worker(const char *written, const char *worker)
{
    struct user_name name = parse(written);
    assert_string_equal(name.text + name.worker_at, worker);
}

static void assert_password(const char *text, double fixed, double start, double min)
{
    struct miner_options options = read_fields("addr", text).options;
    assert_true(options.fixed == fixed);
    assert_true(options.start == start);
    assert_true(options.min == min);
}

static void assert_password_team(const char *text, const char *team, bool is_bad)
{
    struct login_fields fields = read_fields("addr", text);
    assert_string_equal(fields.options.team.name, team);
    assert_int_equal(fields.bad_team_in != nullptr, is_bad);
}

static void assert_texts_differ(const char *const *texts, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        assert_string_not_equal(texts[i], "unknown");
        for (size_t j = 0; j < i; j++)
            assert_string_not_equal(texts[i], texts[j]);
    }
}

static void assert_roots(const struct roots_engine *engine)
{
    struct merkle_branch branch = {.count = 0};
    for (; branch.count < 2 * ROOTS_MAX; branch.count++) {
        struct hash256 leaves[ROOTS_MAX], roots[ROOTS_MAX], expected[ROOTS_MAX];
        size_t count = ROOTS_MAX - branch.count % ROOTS_MAX;
        for (size_t i = 0; i < ROOTS_MAX; i++) {
            leaves[i] = sha256_once(&i, sizeof(i));
            expected[i] = merkle_branch_root(&branch, &leaves[i]);
            roots[i] = leaves[i];
        }
        roots_compute(engine, roots, count, branch.hashes, branch.count);
        assert_memory_equal(roots, expected, count * sizeof(roots[0]));
        branch.hashes[branch.count] = expected[0];
    }
}

// The parts end at all places of a block, and the messages of one call differ in length.
static void assert_hashes(const struct roots_engine *engine)
{
    uint8_t bytes[512];
    for (size_t i = 0; i < sizeof(bytes); i++)
        bytes[i] = (uint8_t)(i * i / 7);
    for (size_t round = 0, n = 0; round < 4000; round++) {
        struct roots_message messages[ROOTS_MAX];
        struct hash256 hashes[ROOTS_MAX], expected[ROOTS_MAX];
        size_t count = 1 + round % ROOTS_MAX;
        for (size_t i = 0; i < count; i++, n++) {
            size_t begun = n % 71, middle = n * 37 % 263, tail = n % 81;
            messages[i] = (struct roots_message){
                .middle = bytes + begun, .middle_size = middle, .tail_size = tail};
            messages[i].begun = sha256_init();
            sha256_update(&messages[i].begun, bytes, begun);
            memcpy(messages[i].tail, bytes + begun + middle, tail);
            expected[i] = sha256d(bytes, begun + middle + tail);
        }
        roots_hash(engine, messages, count, hashes);
        assert_memory_equal(hashes, expected, count * sizeof(hashes[0]));
    }
}

static void assert_levels(const struct roots_engine *engine)
{
    for (size_t count = 0; count <= 3 * ROOTS_MAX; count++) {
        struct hash256 nodes[6 * ROOTS_MAX], expected[3 * ROOTS_MAX];
        for (size_t i = 0; i < 2 * count; i++)
            nodes[i] = sha256_once(&i, sizeof(i));
        for (size_t i = 0; i < count; i++)
            expected[i] = sha256d(&nodes[2 * i], 2 * sizeof(nodes[0]));
        roots_join_pairs(engine, nodes, count);
        assert_memory_equal(nodes, expected, count * sizeof(nodes[0]));
    }
}

UNIT_TEST(roots_computed_together_equal_single_ones)
{
    const struct roots_engine *engines[3] = {nullptr};
    size_t count = 1;
#ifdef __x86_64__
    if ((cpu_features() & CPU_AVX2) != 0)
        engines[count++] = &roots_engine_avx2;
    if ((cpu_features() & CPU_AVX512VL) != 0)
        engines[count++] = &roots_engine_avx512;
#endif
    for (size_t i = 0; i < count; i++) {
        assert_roots(engines[i]);
        assert_hashes(engines[i]);
        assert_levels(engines[i]);
    }
}

UNIT_TEST(schedule_agrees_with_a_sorted_list)
{
    enum { NODES = 200 };
    struct schedule schedule = {.count = 0};
    struct schedule_node nodes[NODES];
    bool is_in[NODES] = {false};
    uint64_t seed = 5;
    memset(nodes, 0, sizeof(nodes));
    for (size_t step = 0; step < 20000; step++) {
        size_t i = (size_t)(next_random(&seed) % NODES);
        struct mono_time at = {(int64_t)(next_random(&seed) % 1000)};
        if (!is_in[i]) {
            schedule_add(&schedule, &nodes[i], at);
            is_in[i] = true;
        } else if (next_random(&seed) % 3 == 0) {
            schedule_remove(&schedule, &nodes[i]);
            is_in[i] = false;
        } else {
            schedule_set(&schedule, &nodes[i], at);
        }
        int64_t least = INT64_MAX;
        for (size_t j = 0; j < NODES; j++) {
            if (is_in[j] && nodes[j].at.ms < least)
                least = nodes[j].at.ms;
        }
        const struct schedule_node *first = schedule_first(&schedule);
        assert_true(first == nullptr ? least == INT64_MAX : first->at.ms == least);
    }
    schedule_clear(&schedule);
}

UNIT_TEST(hashrate_averages_show_a_steady_miner_from_the_first_minute)
{
    struct rate rate;
    struct mono_time now = {1000};
    rate_init(&rate, now);
    for (int i = 0; i < 900; i++) {
        now.ms += 4000;
        rate_add(&rate, 4e12, now);
        if (i == 15 || i == 899) {
            for (int span = 0; span < RATE_SPANS; span++) {
                double shown = rate_get(&rate, (enum rate_span)span, now);
                assert_true(shown > 0.9e12 && shown < 1.1e12);
            }
        }
    }
    now.ms += 60000;
    assert_true(rate_get(&rate, RATE_1M, now) < 0.4e12);
    assert_true(rate_get(&rate, RATE_1H, now) > 0.9e12);
    assert_true(rate_get(&rate, RATE_1M, (struct mono_time){}) >= 0); // a clock that went back
}

UNIT_TEST(user_names_are_cut_into_address_worker_and_difficulty)
{
    assert_name("addr", "addr", 4, 0);
    assert_name("addr.rig", "addr.rig", 4, 0);
    assert_name("addr.rig.two", "addr.rig.two", 4, 0);
    assert_name("addr.rig+512", "addr.rig", 4, 512);
    assert_name("addr+1e3", "addr", 4, 1000);
    assert_name("addr.rig+512+solo", "addr.rig", 4, 512);
    assert_name("addr.a+b", "addr.a", 4, 0);
    assert_name("addr_rig", "addr_rig", 4, 0);
    assert_name("addr.<b>\\u0022;%25/", "addr.-b-----", 4, 0);
    assert_name("addr+-5", "addr", 4, 0);
    assert_name("addr/rig", "addr.rig", 4, 0);
    assert_name("addr/rig.two/3", "addr.rig.two-3", 4, 0);
    assert_name("addr.rig/two", "addr.rig-two", 4, 0);
    assert_name("addr/1000+512", "addr.1000", 4, 512);
    assert_name("addr.rig%2B512", "addr.rig", 4, 512);
    assert_name("addr%2erig%2", "addr.rig-2", 4, 0);
    assert_name("addr%%2erig%zz", "addr-.rig-zz", 5, 0);
    assert_name(" addr.rig\\t ", "addr.rig", 4, 0);
    assert_name("addr+inf", "addr", 4, 0);
    assert_name("addr+0", "addr", 4, 0);
}

UNIT_TEST(team_is_told_behind_the_name_and_is_no_part_of_it)
{
    assert_team("addr", "addr", "", false);
    assert_team("addr@red", "addr", "red", false);
    assert_team("addr.rig@red", "addr.rig", "red", false);
    assert_team("addr@red.rig", "addr.rig", "red", false);
    assert_team("addr.rig@Red-7", "addr.rig", "red-7", false);
    assert_team("addr.rig%40red", "addr.rig", "red", false);
    assert_team("addr.me@home@red", "addr.me@home", "red", false);
    assert_team("addr.rig@abcdefghijk", "addr.rig", "abcdefghijk", false);
    assert_team("addr.rig@red+512", "addr.rig", "red", false);
    assert_team("addr.rig+512@red", "addr.rig", "red", false);
    assert_team("addr.rig+512@red+solo", "addr.rig", "red", false);
    assert_name("addr.rig+512@red", "addr.rig", 4, 512);
    assert_name("addr.rig@red+512", "addr.rig", 4, 512);
    assert_name("addr_rig@red", "addr_rig", 4, 0);
}

UNIT_TEST(what_is_no_team_is_none_and_spoils_neither_name_nor_address)
{
    assert_team("addr@", "addr@", "", true);
    assert_team("addr.rig@", "addr.rig@", "", true);
    assert_team("addr.me@example.com", "addr.me@example.com", "", false);
    assert_team("addr.rig@abcdefghijkl", "addr.rig@abcdefghijkl", "", true);
    assert_team("addr.rig@<b>", "addr.rig@-b-", "", true);
    assert_team("addr.rig@a\\u0022b", "addr.rig@a-b", "", true);
    assert_team("addr.rig@a'b", "addr.rig@a-b", "", true);
    assert_team("addr.rig@a\\tb", "addr.rig@a=09b", "", true);
    assert_team("addr.rig@a b", "addr.rig@a-b", "", true);
    assert_team("addr@r\xc3\xb6t", "addr@r\xc3\xb6t", "", true);
    assert_team("addr.rig@red_1", "addr.rig@red_1", "", true);
    assert_team("addr.rig@_", "addr.rig@_", "", true);
}

UNIT_TEST(team_may_be_told_in_the_password)
{
    assert_password_team("x", "", false);
    assert_password_team("team=red", "red", false);
    assert_password_team("d=5,team=Red;md=1", "red", false);
    assert_password("d=5,team=red;md=1", 5, 0, 1);
    assert_password_team("team=", "", true);
    assert_password_team("team=red=blue", "", true);
    assert_password_team("team=abcdefghijkl", "", true);
    assert_password_team("team=<script>", "", true);
    assert_password_team("team=r\xc3\xb6t", "", true);
    assert_password_team("team=a\\u0000b", "", true);
    assert_password_team("teams=red", "", false);
}

UNIT_TEST(worker_names_of_all_alphabets_are_kept)
{
    assert_worker("addr.矿机一", "矿机一");
    assert_worker("addr.\\u77ff\\u673a\\u4e00", "矿机一");
    assert_worker("addr.%E7%9F%BF", "矿");
    assert_worker("addr.Ферма-3", "Ферма-3");
    assert_worker("addr.Köln", "Köln");
    assert_worker("addr.Ko\u0308ln", "Ko\u0308ln"); // decomposed: another name
    assert_worker("addr.\\ud83d\\ude00", "\U0001f600");
    assert_worker("addr。矿机一", "矿机一");
    assert_worker("\u00a0addr.rig\u3000", "rig");
    assert_worker("'addr.rig'", "rig");
}

UNIT_TEST(what_cannot_be_shown_is_written_in_hex)
{
    // GBK: the last two bytes alone would be UTF-8 for a Cyrillic letter.
    assert_worker("addr.\xbf\xf3\xbb\xfa\xd2\xbb", "=BF=F3=BB=FA=D2=BB");
    assert_worker("addr.a \x80", "a-=80");
    assert_worker("addr.K\xf6ln", "K=F6ln"); // Latin-1
    assert_worker("addr.a\u202eb\u202c", "a=E2=80=AEb=E2=80=AC");
    assert_worker("addr.a\u200bb", "a=E2=80=8Bb");
    assert_worker("addr.a\\u001b[2Jb", "a=1B-2Jb");
    assert_worker("addr.a\\ud83d", "a=ED=A0=BD");
    assert_worker("addr.a\u0301\u0301\u0301b", "a\u0301\u0301=CC=81b");
}

UNIT_TEST(long_worker_names_end_with_a_whole_character_and_stay_different)
{
    char text[2][400];
    struct user_name names[2];
    const char *const units[] = {"r", "é", "矿", "\U0001f600", "\xbf", "\u200b"};
    for (size_t i = 0; i < sizeof(units) / sizeof(units[0]); i++) {
        for (size_t j = 0; j < 2; j++) {
            char *at = text[j] + snprintf(text[j], sizeof(text[j]), "addr.");
            for (size_t k = 0; k < 70; k++, at += strlen(units[i]))
                memcpy(at, units[i], strlen(units[i]) + 1);
            memcpy(at, j == 0 ? "1" : "2", 2);
            names[j] = parse(text[j]);
            size_t size = (size_t)names[j].size - names[j].worker_at;
            assert_true(size <= LIMIT_WORKER_NAME && size > LIMIT_WORKER_NAME - 12);
        }
        assert_string_not_equal(names[0].text, names[1].text);
    }
    // A name of the maximum length is not truncated.
    char worker[LIMIT_WORKER_NAME + 1];
    memset(worker, 'r', LIMIT_WORKER_NAME);
    worker[LIMIT_WORKER_NAME] = '\0';
    snprintf(text[0], sizeof(text[0]), "addr.%s", worker);
    assert_worker(text[0], worker);
}

UNIT_TEST(name_that_is_no_text_is_refused)
{
    struct login_fields fields;
    struct line_value number = {.kind = LINE_NUMBER, .text = "1", .size = 1};
    login_fields_parse(&number, &number, (struct login_chains){.aux = nullptr},
                       (struct login_cuts){}, &fields);
    assert_int_equal(fields.name.size, 0);
    assert_int_equal(read_fields(" \u200b ", "").name.size, 0);
}

UNIT_TEST(password_options_are_found_between_any_separators)
{
    assert_password("x", 0, 0, 0);
    assert_password("", 0, 0, 0);
    assert_password("d=512", 512, 0, 0);
    assert_password("diff=0.001", 0.001, 0, 0);
    assert_password("x,d=64;md=8 sd=16", 64, 16, 8);
    assert_password("sd=1e3,,,md=5", 0, 1000, 5);
    assert_password("d=,d=-1,d=0,d=nan,d=1e400", 0, 0, 0);
    assert_password("dd=5,=7,difference=8", 0, 0, 0);
    assert_password("D=6,SD=7", 6, 7, 0);
    assert_password("x%2Cd%3D64", 64, 0, 0);
    assert_password("d=5=6", 0, 0, 0);
    assert_password("d = 5 , md =\\t6", 5, 0, 6);
    assert_password("\\u0022d=5\\u0022", 5, 0, 0);
    assert_password("'d=5;sd=\u201c6\u201d'", 5, 6, 0);
    assert_password("d\u00a0=\u00a05", 5, 0, 0);
}

UNIT_TEST(every_reason_has_a_text_of_its_own)
{
    const char *texts[64];
    for (unsigned i = 0; i < STRATUM_VERDICTS_COUNT; i++)
        texts[i] = stratum_verdict_text((enum stratum_verdict)i);
    assert_texts_differ(texts, STRATUM_VERDICTS_COUNT);
    for (unsigned i = 0; i < STRATUM_CLOSES_COUNT; i++)
        texts[i] = stratum_close_text((enum stratum_close)i);
    assert_texts_differ(texts, STRATUM_CLOSES_COUNT);
    for (unsigned i = 0; i < STRATUM_REFUSALS_COUNT; i++)
        texts[i] = stratum_refusal_text((enum stratum_refusal)i);
    assert_texts_differ(texts, STRATUM_REFUSALS_COUNT);
}
