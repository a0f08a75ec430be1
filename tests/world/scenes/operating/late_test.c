// Late reads of the store change nothing but the moment of an answer. The same story runs with no,
// all and random late reads, and each run must leave the same records, secrets, notifications and
// documents. Each step begins at a fixed time and with fixed random numbers, so even the ids of
// shares agree.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/books/payments/payments.h"
#include "node/mining/credit_watch.h"
#include "sharechain/store/record.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/scenes/network/cluster.h"

// No period of the node is a small multiple of it, so no timer races with a step.
#define STEP_MS (17 * SECOND)

struct story {
    struct world *world;
    struct scene scene;
    struct shoal *peer;
    struct rig *ben, *cho; // cho mines on the peer
    struct inbox *hook, *ntfy;
    FILE *outcome; // one line for each thing that must agree
};

static void pause_for(struct story *story, int64_t ms)
{
    int64_t step = (world_elapsed(story->world) + ms) / STEP_MS + 1;
    world_advance(story->world, step * STEP_MS - world_elapsed(story->world));
    world_reseed(story->world, (uint64_t)step);
}

static void next_step(struct story *story)
{
    pause_for(story, 0);
}

// The search reads a document of the node, which may be late.
static void submit(struct story *story, struct rig *rig, enum rig_share_kind kind)
{
    int64_t due_ms = world_elapsed(story->world) + 2 * SECOND;
    struct rig_share share = rig_find(rig, kind);
    assert_true(world_elapsed(story->world) <= due_ms);
    world_advance(story->world, due_ms - world_elapsed(story->world));
    assert_string_equal(rig_send(rig, &share), "accepted");
    fprintf(story->outcome, "share %s\n", share.id);
    next_step(story);
}

// Other pools find blocks, and the miner a link on each of them.
static void mine_on(struct story *story, struct rig *rig, unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        coin_daemon_mine(story->scene.daemon, 1);
        next_step(story);
        submit(story, rig, SHARE_LINK);
    }
}

static void start(struct story *story, struct shoal *node)
{
    next_step(story);
    world_advance(story->world, SECOND / 2); // the same for its timers of one second
    shoal_start(node);
    pause_for(story, MINUTE);
}

static void connect_miners(struct story *story)
{
    assert_true(rig_connect(story->scene.rig));
    next_step(story);
    assert_true(rig_connect(story->ben));
    next_step(story);
}

static void note_documents(struct story *story, struct shoal *node)
{
    const char *ana = rig_address(story->scene.rig);
    const char *aux = story->scene.aux_daemon != nullptr ? rig_aux_address(story->ben) : nullptr;
    const char *const paths[] = {
        "blocks",
        "payouts",
        "payouts/history",
        aux != nullptr ? "payouts/history?coin=aux" : "standings",
        "notified",
        world_text(story->world, "addresses/%s/payments", ana),
        world_text(story->world, "addresses/%s/payments",
                   aux != nullptr ? aux : rig_address(story->ben)),
        world_text(story->world, "addresses/%s/statement", ana),
    };
    struct client *client = client_with_role(node, "admin");
    for (size_t i = 0; i < sizeof(paths) / sizeof(paths[0]); i++) {
        next_step(story);
        struct answer answer = client_get(client, paths[i]);
        if (answer.status != 200)
            fail_msg("%s: %s", paths[i], answer.text);
        fprintf(story->outcome, "%s %s\n", paths[i], answer.text);
    }
    next_step(story);
    struct json_value page = client_read(client, "addresses/%s", ana);
    fprintf(story->outcome, "topic %s\n",
            json_as_text(story->world, value_at(page, "notifications_url")));
    next_step(story);
    fprintf(story->outcome, "banned peers: %zu\n", count_at(client_read(client, "peers"), "bans"));
    next_step(story);
    fprintf(story->outcome, "banned miners: %zu\n",
            count_at(client_read(client, "miners"), "bans"));
    next_step(story);
    const char *file = shoal_run(node, "payouts --csv --all");
    assert_contains(file, aux != nullptr ? aux : ana);
    fprintf(story->outcome, "%s\n", file);
    next_step(story);
}

static void note_messages(struct story *story, const struct inbox *inbox)
{
    for (struct json_value message = json_first(inbox_messages(inbox, "")); json_exists(message);
         message = json_next(message))
        fprintf(story->outcome, "message %s\n", json_as_text(story->world, message));
}

struct listing {
    FILE *out;
    unsigned kind;
};

static void note_bytes(FILE *out, struct bytes_view bytes)
{
    fputc(' ', out);
    for (size_t i = 0; i < bytes.size; i++)
        fprintf(out, "%02x", bytes.data[i]);
}

static bool note_record(void *context, struct bytes_view key, struct bytes_view value)
{
    const struct listing *listing = context;
    fprintf(listing->out, "record of kind %u:", listing->kind);
    note_bytes(listing->out, key);
    note_bytes(listing->out, value);
    fputc('\n', listing->out);
    return true;
}

static struct store *open_store(struct story *story, struct shoal *node, int lock)
{
    struct error error = {};
    const struct store_lmdb_options options = {
        .path = world_text(story->world, "%s/chain", shoal_data(node)), .lock = lock};
    struct store *store = store_lmdb_open(&options, &error);
    assert_string_equal(error.text, "");
    return store;
}

// Which share stands for a slot is drawn, and the two runs use their random numbers differently.
static bool note_credit_watch(void *context, struct bytes_view key, struct bytes_view value)
{
    struct credit_watch watch = {};
    struct codec codec = codec_reader(CODEC_PACKED, value.data, value.size);
    assert_true(credit_watch_fields(&codec, &watch));
    for (size_t i = 0; i < CREDIT_SAMPLES_MAX; i++)
        watch.sets[CREDIT_OWNER].samples[i].id = (struct hash256){};
    struct buffer out = buffer_init(SIZE_MAX);
    codec = codec_writer(CODEC_PACKED, &out);
    credit_watch_fields(&codec, &watch);
    bool goes_on = note_record(context, key, (struct bytes_view){out.data, out.size});
    buffer_clear(&out);
    return goes_on;
}

static void note_records(struct story *story, struct shoal *node)
{
    struct store *store = open_store(story, node, STORE_READ_ONLY);
    for (unsigned kind = 0; kind < RECORD_KINDS_COUNT; kind++) {
        struct listing listing = {story->outcome, kind};
        record_visitor *note = kind == RECORD_CREDIT_WATCH ? note_credit_watch : note_record;
        const struct record_walk walk = {.kind = kind, .visitor = note, .context = &listing};
        assert_int_not_equal(record_each(store, &walk), FOUND_LATER);
    }
    store_close(store);
}

static void begin(struct story *story, uint64_t late_seed)
{
    story->hook = inbox_new(story->world, "hook");
    story->ntfy = inbox_new(story->world, "ntfy");
    story->peer = scene_add_node(&story->scene, "peer");
    struct shoal *node = story->scene.node;
    shoal_configure(node, "notify-away = 1\nnotify = http://hook/, owners ntfy://ntfy");
    shoal_configure(story->peer, "notify = http://hook/peer");
    shoal_delay_reads(node, late_seed);
    shoal_delay_reads(story->peer, late_seed == SHOAL_ALL_LATE ? late_seed : 1000 * late_seed);
    start(story, node);
    story->scene.rig = rig_new(node, &(struct rig_options){.name = "ana.rig"});
    story->ben = rig_new(node, &(struct rig_options){.name = "ben.rig"});
    story->cho = rig_new(story->peer, &(struct rig_options){.name = "cho.rig"});
    connect_miners(story);
}

static void find_blocks(struct story *story)
{
    submit(story, story->ben, SHARE_GRAIN);
    mine_on(story, story->scene.rig, 7);
    submit(story, story->ben, SHARE_BLOCK);
    submit(story, story->scene.rig, SHARE_BLOCK);
    coin_daemon_reorganise(story->scene.daemon, 1);
    next_step(story);
    mine_on(story, story->ben, 2);
}

// The block reaches the daemon from the store.
static void find_a_block_while_the_daemon_is_down(struct story *story)
{
    int64_t height = coin_daemon_height(story->scene.daemon);
    struct rig_share block = rig_find(story->ben, SHARE_BLOCK);
    next_step(story);
    coin_daemon_stop(story->scene.daemon);
    assert_string_equal(rig_send(story->ben, &block), "accepted");
    next_step(story);
    shoal_stop(story->scene.node);
    coin_daemon_start(story->scene.daemon);
    start(story, story->scene.node);
    assert_int_equal(coin_daemon_height(story->scene.daemon), height + 1);
    connect_miners(story);
}

// The node removes this mark of an earlier release once it has found all pairs.
static void mark_unpaired(struct story *story)
{
    struct store *store = open_store(story, story->scene.node, 0);
    payments_mark_unpaired(store, 1);
    assert_true(store_close(store));
}

// The peer fetches a chain that the node has only on its disk. The short bans leave it at a start.
static void restart_and_let_a_peer_join(struct story *story)
{
    shoal_run(story->scene.node, "ban 198.51.100.1 --for 24h");
    next_step(story);
    shoal_run(story->scene.node, "ban 198.51.100.2 --miners --for 24h");
    next_step(story);
    shoal_run(story->scene.node, "ban 198.51.100.3 --for 1m");
    next_step(story);
    shoal_run(story->scene.node, "ban 198.51.100.4 --miners --for 1m");
    next_step(story);
    shoal_stop(story->scene.node);
    if (story->scene.aux_daemon != nullptr)
        mark_unpaired(story);
    start(story, story->scene.node);
    connect_miners(story);
    shoal_seed(story->peer, story->scene.node);
    start(story, story->peer);
    assert_int_equal(node_height(story->peer), node_height(story->scene.node));
    assert_true(rig_connect(story->cho));
    next_step(story);
    // Otherwise the time of its job would depend on that of the sync.
    coin_daemon_mine(story->scene.daemon, 1);
    next_step(story);
}

static void miss_blocks_after_a_crash(struct story *story)
{
    submit(story, story->ben, SHARE_BLOCK);
    pause_for(story, MINUTE);
    shoal_kill(story->scene.node);
    pause_for(story, MINUTE);
    coin_daemon_mine(story->scene.daemon, 1); // ends the doubt of the peer
    next_step(story);
    submit(story, story->cho, SHARE_BLOCK);
    mine_on(story, story->cho, 2);
    start(story, story->scene.node);
    connect_miners(story);
    mine_on(story, story->scene.rig, 6);
}

static void mine_one_coin(struct story *story)
{
    find_blocks(story);
    find_a_block_while_the_daemon_is_down(story);
    restart_and_let_a_peer_join(story);
    submit(story, story->cho, SHARE_BLOCK);
    mine_on(story, story->scene.rig, 6);
    miss_blocks_after_a_crash(story);
    rig_disconnect(story->ben);
    pause_for(story, 5 * MINUTE);
    assert_true(inbox_count(story->hook, "\"event\":\"payment\"") > 0);
    assert_true(inbox_count(story->ntfy, "has stopped mining") > 0);
}

// Short, because the hashes of scrypt are slow.
static void mine_two_coins(struct story *story)
{
    submit(story, story->ben, SHARE_AUX_BLOCK);
    submit(story, story->scene.rig, SHARE_AUX_BLOCK);
    restart_and_let_a_peer_join(story);
    coin_daemon_reorganise(story->scene.aux_daemon, 1);
    next_step(story);
    submit(story, story->cho, SHARE_AUX_BLOCK);
}

// The caller frees the text.
static char *tell(struct world *world, bool is_merged, uint64_t late_seed)
{
    char *text = nullptr;
    size_t size;
    struct story story = {.world = world, .outcome = open_memstream(&text, &size)};
    story.scene = is_merged ? scene_prepare_merged(world) : scene_prepare(world);
    begin(&story, late_seed);
    (is_merged ? mine_two_coins : mine_one_coin)(&story);
    struct shoal *const nodes[] = {story.scene.node, story.peer};
    for (size_t i = 0; i < 2; i++)
        note_documents(&story, nodes[i]);
    note_messages(&story, story.hook);
    note_messages(&story, story.ntfy);
    for (size_t i = 0; i < 2; i++) {
        assert_int_equal(shoal_logged(nodes[i], "peer banned"), 0);
        fprintf(story.outcome, "errors logged: %zu\n", shoal_logged(nodes[i], "Z error "));
        // Both at once, or a ping at a random time decides whether one remembers the other.
        shoal_terminate(nodes[i]);
    }
    for (size_t i = 0; i < 2; i++) {
        world_until(world, !shoal_is_running(nodes[i]), MINUTE);
        note_records(&story, nodes[i]);
    }
    assert_int_equal(fclose(story.outcome), 0);
    return text;
}

static void assert_same_lines(struct world *world, const char *text, const char *expected)
{
    while (*text != '\0' || *expected != '\0') {
        int size = (int)strcspn(text, "\n"), expected_size = (int)strcspn(expected, "\n");
        assert_string_equal(world_text(world, "%.*s", size, text),
                            world_text(world, "%.*s", expected_size, expected));
        text += size + (text[size] == '\n' ? 1 : 0);
        expected += size + (expected[size] == '\n' ? 1 : 0);
    }
}

static void compare_runs(struct world *world, bool is_merged)
{
    const uint64_t late_seeds[] = {SHOAL_ALL_LATE, (env_random_u64(world_env(world)) >> 32) + 1};
    world = world_begin_again(world);
    char *expected = tell(world, is_merged, 0);
    for (size_t i = 0; i < 2; i++) {
        world = world_begin_again(world);
        char *late = tell(world, is_merged, late_seeds[i]);
        assert_same_lines(world, late, expected);
        free(late);
    }
    free(expected);
}

WORLD_TEST(late_reads_leave_the_same_records_secrets_and_notifications)
{
    compare_runs(world, false);
}

WORLD_TEST(late_reads_leave_the_same_in_merged_mining)
{
    compare_runs(world, true);
}
