// A client of Stratum V2 and a scripted pool, which answers with the server's part of the handshake
// and the same frames.
#include <stdio.h>
#include <string.h>
#include "node/coin/pow/target.h"
#include "stratum/v2/message.h"
#include "tests/support/seeded.h"
#include "tests/support/unit.h"
#include "tests/unit/testnet/miner/client_fixture.h"

struct scripted_pool {
    struct v2_noise_server server;
    struct curve_x authority;
    struct v2_key fresh; // of each handshake
    struct v2_frame_cipher cipher;
    struct v2_frame_reader reader;
};

struct fixture {
    struct client_fixture client;
    struct scripted_pool pool;
};

// Keys are slow to make, so all tests have the same pool.
static const struct scripted_pool *unconnected_pool(void)
{
    static struct scripted_pool pool;
    static bool is_made;
    if (is_made)
        return &pool;
    uint8_t secret[CURVE_SECRET_SIZE] = {7};
    struct seeded seeded = {2};
    const struct env env = {.random = seeded_random, .context = &seeded};
    struct curve_x key;
    v2_key_init(&pool.server.key, &env);
    v2_key_init(&pool.fresh, &env);
    ellswift_decode(&pool.server.key.encoded, &key);
    assert_true(curve_public(secret, &pool.authority));
    assert_true(v2_certificate_sign(&pool.server.certificate, secret, &key,
                                    (struct wall_time){WALL_MS}, &env));
    is_made = true;
    return &pool;
}

static void set_up(struct fixture *f, size_t channels)
{
    client_set_up(&f->client);
    miner_client_free(f->client.client);
    f->client.settings.channels = channels;
    f->client.settings.hashrate = 5000;
    f->client.client = miner_client_new(&f->client.config, 1);
    f->pool = *unconnected_pool();
    f->client.pool.is_v2 = true;
    f->client.pool.has_authority = true;
    f->client.pool.authority = f->pool.authority;
}

static void tear_down(struct fixture *f)
{
    client_tear_down(&f->client);
    v2_frame_reader_clear(&f->pool.reader);
}

// The pool answers the hello of a new connection.
static bool shake_hands(struct fixture *f)
{
    struct buffer *output = miner_client_output(f->client.client);
    uint8_t answer[V2_NOISE_ANSWER_SIZE];
    struct v2_noise_keys keys;
    struct v2_key fresh = f->pool.fresh;
    client_connect(&f->client);
    assert_int_equal(output->size, V2_NOISE_HELLO_SIZE);
    v2_noise_answer(&f->pool.server, &fresh, output->data, answer, &keys);
    buffer_reset(output);
    v2_frame_cipher_init(&f->pool.cipher, keys.to_client);
    v2_frame_reader_clear(&f->pool.reader);
    v2_frame_reader_init(&f->pool.reader, keys.to_server, V2_FRAME_MINER_PAYLOAD_MAX);
    // In two pieces.
    assert_true(miner_client_receive(f->client.client, answer, 100, f->client.now_us));
    return miner_client_receive(f->client.client, answer + 100, sizeof answer - 100,
                                f->client.now_us);
}

static bool pool_sends(struct fixture *f, const struct v2_message *message)
{
    struct v2_frame frame;
    struct buffer payload = buffer_init(4096);
    struct buffer sealed = buffer_init(8192);
    assert_true(v2_message_encode(message, &payload, &frame));
    assert_true(v2_frame_seal(&f->pool.cipher, &frame, &sealed));
    bool is_good =
        miner_client_receive(f->client.client, sealed.data, sealed.size, f->client.now_us);
    buffer_clear(&payload);
    buffer_clear(&sealed);
    return is_good;
}

// Reads the next message of the client; valid until the next call.
static struct v2_message pool_reads(struct fixture *f)
{
    struct buffer *output = miner_client_output(f->client.client);
    struct reader input = reader_init(output->data, output->size);
    struct v2_message message;
    struct v2_frame frame;
    assert_int_equal(v2_frame_read(&f->pool.reader, &input, &frame), V2_FRAME_COMPLETE);
    assert_int_equal(v2_message_decode(&frame, &message), V2_MESSAGE_OK);
    buffer_consume(output, output->size - input.left);
    return message;
}

static void assert_text(struct v2_bytes bytes, const char *text)
{
    assert_int_equal(bytes.size, strlen(text));
    assert_memory_equal(bytes.data, text, bytes.size);
}

static bool pool_accepts_set_up(struct fixture *f, uint32_t flags)
{
    struct v2_message success = {.type = V2_SETUP_CONNECTION_SUCCESS,
                                 .setup_connection_success = {2, flags}};
    assert_int_equal(pool_reads(f).type, V2_SETUP_CONNECTION);
    return pool_sends(f, &success);
}

// Channel i gets the id 10 + i and the group 5.
static void pool_opens(struct fixture *f, uint32_t i)
{
    struct v2_message request = pool_reads(f);
    bool is_extended = request.type == V2_OPEN_EXTENDED_CHANNEL;
    struct v2_message success = {
        .type = is_extended ? V2_OPEN_EXTENDED_CHANNEL_SUCCESS : V2_OPEN_STANDARD_CHANNEL_SUCCESS,
        .open_channel_success = {.request_id = request.open_channel.request_id,
                                 .channel_id = 10 + i,
                                 .target = target_from_difficulty(0.5, pow_algorithm(POW_SHA256D)),
                                 .extranonce_size = is_extended ? 3 : 0,
                                 .extranonce_prefix = {"\x08\x01\x02", 3},
                                 .group_channel_id = 5}};
    assert_int_equal(request.open_channel.request_id, i);
    assert_true(pool_sends(f, &success));
}

static bool pool_sends_job(struct fixture *f, uint32_t channel, uint32_t id, uint32_t min_ntime)
{
    struct v2_message job = {.type = V2_NEW_JOB,
                             .new_job = {.channel_id = channel,
                                         .job_id = id,
                                         .min_ntime = {min_ntime != 0, min_ntime},
                                         .version = 0x20000000,
                                         .merkle_root = {{(uint8_t)id, 9}}}};
    return pool_sends(f, &job);
}

static bool pool_sends_prev(struct fixture *f, uint32_t channel, uint32_t job, uint8_t prev)
{
    struct v2_message next = {.type = V2_SET_NEW_PREV_HASH,
                              .set_new_prev_hash = {.channel_id = channel,
                                                    .job_id = job,
                                                    .prev_hash = {{prev}},
                                                    .min_ntime = 1700000000,
                                                    .nbits = 0x1c2ac4af}};
    return pool_sends(f, &next);
}

// With one standard channel that mines job 1.
static void set_up_mining(struct fixture *f)
{
    set_up(f, 1);
    assert_true(shake_hands(f));
    assert_true(pool_accepts_set_up(f, 0));
    pool_opens(f, 0);
    assert_true(pool_sends_job(f, 10, 1, 0));
    assert_false(miner_client_has_work(f->client.client)); // it waits for its block
    assert_true(pool_sends_prev(f, 10, 1, 0xaa));
    assert_true(miner_client_has_work(f->client.client));
}

UNIT_TEST(login_is_that_of_a_device)
{
    struct fixture f;
    set_up(&f, 1);
    assert_true(shake_hands(&f));
    struct v2_message message = pool_reads(&f);
    assert_int_equal(message.type, V2_SETUP_CONNECTION);
    assert_int_equal(message.setup_connection.min_version, 2);
    assert_int_equal(message.setup_connection.max_version, 2);
    assert_int_equal(message.setup_connection.flags, 1);
    assert_text(message.setup_connection.endpoint_host, "h");
    assert_int_equal(message.setup_connection.endpoint_port, 1);
    assert_text(message.setup_connection.vendor, "tester/1");
    struct v2_message success = {.type = V2_SETUP_CONNECTION_SUCCESS,
                                 .setup_connection_success = {2, 0}};
    assert_true(pool_sends(&f, &success));
    message = pool_reads(&f);
    assert_int_equal(message.type, V2_OPEN_STANDARD_CHANNEL);
    assert_text(message.open_channel.user_identity, "address.worker");
    assert_true(message.open_channel.nominal_hash_rate >= 5000 &&
                message.open_channel.nominal_hash_rate <= 5000);
    struct u256 any = u256_max();
    assert_int_equal(u256_compare(&message.open_channel.max_target, &any), 0);
    tear_down(&f);
}

UNIT_TEST(options_follow_the_user)
{
    struct fixture f;
    struct v2_message success = {.type = V2_SETUP_CONNECTION_SUCCESS,
                                 .setup_connection_success = {2, 0}};
    char user[250];
    set_up(&f, 1);
    f.client.settings.password = "d=2";
    f.client.settings.doge = "none";
    assert_true(shake_hands(&f));
    assert_true(pool_accepts_set_up(&f, 0));
    assert_text(pool_reads(&f).open_channel.user_identity, "address.worker+d=2,doge=none");
    memset(user, 'u', sizeof user - 1);
    user[sizeof user - 1] = '\0';
    f.client.settings.users = (struct option_list){{user}, 1};
    assert_true(shake_hands(&f));
    assert_int_equal(pool_reads(&f).type, V2_SETUP_CONNECTION);
    assert_false(pool_sends(&f, &success));
    assert_non_null(strstr(miner_client_error(f.client.client), "limited to 255 characters"));
    tear_down(&f);
}

UNIT_TEST(share_of_a_standard_channel_describes_its_header)
{
    struct fixture f;
    struct client_task task;
    struct scan_hit hit = {.nonce = 0xb2957c02};
    set_up_mining(&f);
    assert_true(miner_client_take(f.client.client, 1000, &task));
    miner_client_found(f.client.client, &task, &hit, f.client.now_us);
    miner_client_found(f.client.client, &task, &hit, f.client.now_us);
    struct v2_message share = pool_reads(&f);
    assert_int_equal(share.type, V2_SUBMIT_STANDARD);
    assert_int_equal(share.submit.channel_id, 10);
    assert_int_equal(share.submit.sequence_number, 0);
    assert_int_equal(share.submit.job_id, 1);
    assert_int_equal(share.submit.nonce, 0xb2957c02);
    struct header header = header_decode(task.work.header);
    assert_int_equal(share.submit.ntime, header.time);
    assert_int_equal(header.time, 1700000000);
    assert_int_equal(share.submit.version, header.version);
    assert_int_equal(header.version & ~0x1fffe000u, 0x20000000);
    assert_int_equal(header.bits, 0x1c2ac4af);
    assert_int_equal(header.prev.bytes[0], 0xaa);
    assert_int_equal(header.merkle_root.bytes[0], 1);
    assert_int_equal(pool_reads(&f).submit.sequence_number, 1);
    struct u256 half = target_from_difficulty(0.5, pow_algorithm(POW_SHA256D));
    assert_int_equal(u256_compare(&task.work.target, &half), 0);
    tear_down(&f);
}

// Without an extranonce there are as many headers as versions for each second.
UNIT_TEST(standard_channel_rolls_the_time_after_all_versions)
{
    struct fixture f;
    struct client_task first, task;
    set_up_mining(&f);
    assert_true(miner_client_take(f.client.client, UINT64_C(1) << 32, &first));
    for (size_t i = 1; i < 65536; i++) {
        assert_true(miner_client_take(f.client.client, UINT64_C(1) << 32, &task));
        assert_int_equal(task.time, first.time);
        assert_int_not_equal(task.version, first.version);
    }
    assert_true(miner_client_take(f.client.client, UINT64_C(1) << 32, &task));
    assert_int_equal(task.time, first.time + 1);
    assert_int_equal(task.version, first.version);
    tear_down(&f);
}

UNIT_TEST(new_block_ends_all_work_on_the_last_one)
{
    struct fixture f;
    struct client_task task, later;
    struct scan_hit hit = {.nonce = 1};
    set_up_mining(&f);
    miner_client_take(f.client.client, 10, &task);
    assert_true(pool_sends_job(&f, 10, 2, 1700000030)); // for the same block
    miner_client_found(f.client.client, &task, &hit, f.client.now_us);
    assert_int_equal(pool_reads(&f).submit.job_id, 1);
    assert_true(miner_client_take(f.client.client, 10, &later));
    assert_string_equal(later.job_id, "2");
    assert_int_equal(later.time, 1700000030);
    assert_int_equal(later.bits, 0x1c2ac4af);

    assert_true(pool_sends_job(&f, 10, 3, 0));
    assert_true(pool_sends_job(&f, 10, 4, 0));
    miner_client_take(f.client.client, 10, &later);
    assert_string_equal(later.job_id, "2");
    assert_true(pool_sends_prev(&f, 10, 3, 0xbb));
    miner_client_take(f.client.client, 10, &later);
    assert_string_equal(later.job_id, "3");
    miner_client_found(f.client.client, &task, &hit, f.client.now_us);
    assert_int_equal(f.client.stats.discarded, 1);
    assert_false(pool_sends_prev(&f, 10, 4, 0xcc)); // it was for the last block
    assert_string_equal(miner_client_error(f.client.client), "pool sent a block without its job");
    tear_down(&f);
}

UNIT_TEST(job_before_the_time_of_its_block_ends_the_connection)
{
    struct fixture f;
    set_up_mining(&f);
    assert_true(pool_sends_job(&f, 10, 2, 1700000000));
    assert_false(pool_sends_job(&f, 10, 3, 1700000000 - 4));
    assert_string_equal(miner_client_error(f.client.client),
                        "pool sent a job that begins 4 s before its block");
    tear_down(&f);
}

UNIT_TEST(answers_are_counted)
{
    struct fixture f;
    struct client_task task;
    set_up_mining(&f);
    miner_client_take(f.client.client, 1000, &task);
    for (uint32_t i = 0; i < 6; i++) {
        struct scan_hit hit = {.nonce = i};
        miner_client_found(f.client.client, &task, &hit, f.client.now_us);
    }
    f.client.now_us += 3000;
    struct v2_message message = {.type = V2_SUBMIT_ERROR,
                                 .submit_error = {10, 1, v2_text("stale-share")}};
    assert_true(pool_sends(&f, &message));
    // Numbers 0, 2 and 4; number 3 is answered later.
    message = (struct v2_message){.type = V2_SUBMIT_SUCCESS, .submit_success = {10, 4, 3, 9}};
    assert_true(pool_sends(&f, &message));
    assert_int_equal(f.client.stats.accepted, 3);
    assert_int_equal(f.client.stats.rejected, 1);
    assert_string_equal(f.client.stats.reasons[0].text, "stale-share");
    assert_int_equal(miner_client_pending(f.client.client), 2);
    assert_true(stats_latency_ms(&f.client.stats, 1) >= 3);
    message.submit_success = (struct v2_submit_success){10, 5, UINT32_MAX, 9};
    assert_true(pool_sends(&f, &message));
    assert_int_equal(f.client.stats.accepted, 5);
    assert_int_equal(miner_client_pending(f.client.client), 0);
    tear_down(&f);
}

UNIT_TEST(target_counts_from_the_next_job_on)
{
    struct fixture f;
    struct client_task task;
    struct u256 target = target_from_difficulty(1000, pow_algorithm(POW_SHA256D));
    struct v2_message message = {.type = V2_SET_TARGET, .set_target = {10, target}};
    set_up_mining(&f);
    assert_true(pool_sends(&f, &message));
    miner_client_take(f.client.client, 10, &task);
    assert_int_not_equal(u256_compare(&task.work.target, &target), 0);
    assert_true(pool_sends_job(&f, 10, 2, 1700000030));
    miner_client_take(f.client.client, 10, &task);
    assert_int_equal(u256_compare(&task.work.target, &target), 0);
    tear_down(&f);
}

// Extended jobs for the group of all channels: each channel builds coinbases of its own.
UNIT_TEST(channels_share_a_connection_and_the_jobs_of_their_group)
{
    struct fixture f;
    struct client_task tasks[3];
    struct scan_hit hit = {.nonce = 1};
    set_up(&f, 3);
    f.client.settings.is_extended = true;
    f.client.settings.users = (struct option_list){{"a.%n"}, 1};
    assert_true(shake_hands(&f));
    assert_true(pool_accepts_set_up(&f, 0));
    for (uint32_t i = 0; i < 3; i++)
        pool_opens(&f, i);
    struct v2_message job = {.type = V2_NEW_EXTENDED_JOB,
                             .new_extended_job = {.channel_id = 5,
                                                  .job_id = 1,
                                                  .version = 0x20000000,
                                                  .merkle_path = {nullptr, 0},
                                                  .coinbase_tx_prefix = {"\1\0\0", 3},
                                                  .coinbase_tx_suffix = {"\7\x2f", 2}}};
    assert_true(pool_sends(&f, &job));
    assert_true(pool_sends_prev(&f, 5, 1, 0xaa));
    for (size_t i = 0; i < 3; i++) {
        assert_true(miner_client_take(f.client.client, 10, &tasks[i]));
        assert_int_equal(tasks[i].channel, i);
        assert_int_equal(tasks[i].version, 0x20000000); // the job allows no other
    }
    miner_client_found(f.client.client, &tasks[2], &hit, f.client.now_us);
    struct v2_message share = pool_reads(&f);
    assert_int_equal(share.type, V2_SUBMIT_EXTENDED);
    assert_int_equal(share.submit.channel_id, 12);
    assert_int_equal(share.submit.extranonce.size, 3);
    uint8_t coinbase[] = {1, 0, 0, 8, 1, 2, 0, 0, 0, 7, 0x2f};
    memcpy(coinbase + 6, share.submit.extranonce.data, 3);
    struct hash256 root = sha256d(coinbase, sizeof coinbase);
    struct header header = header_decode(tasks[2].work.header);
    assert_true(hash_equal(&root, &header.merkle_root));
    // The client is the second one, so its channels are devices 4 to 6.
    struct v2_message error = {.type = V2_OPEN_CHANNEL_ERROR,
                               .open_channel_error = {2, v2_text("unknown-user")}};
    assert_false(pool_sends(&f, &error));
    assert_string_equal(miner_client_error(f.client.client), "pool refused user a.6: unknown-user");
    tear_down(&f);
}

UNIT_TEST(pool_with_another_key_is_refused)
{
    struct fixture f;
    set_up(&f, 1);
    f.client.pool.authority.bytes[5] ^= 1;
    assert_false(shake_hands(&f));
    assert_string_equal(miner_client_error(f.client.client),
                        "pool not authenticated: certificate not signed by the key in the URL");
    f.client.pool.has_authority = false;
    assert_true(shake_hands(&f));
    tear_down(&f);
}

UNIT_TEST(pool_of_stratum_v1_is_named_as_the_cause)
{
    struct fixture f;
    uint8_t text[V2_NOISE_ANSWER_SIZE];
    memset(text, '{', sizeof text);
    set_up(&f, 1);
    client_connect(&f.client);
    assert_false(miner_client_receive(f.client.client, text, sizeof text, f.client.now_us));
    assert_non_null(strstr(miner_client_error(f.client.client), "not a pool with Stratum V2"));
    tear_down(&f);
}

UNIT_TEST(refusals_name_their_reason)
{
    static const struct {
        struct v2_message message;
        const char *error;
    } cases[] = {
        {{.type = V2_SETUP_CONNECTION_ERROR,
          .setup_connection_error = {0, {"unsupported-protocol", 20}}},
         "pool refused the connection: unsupported-protocol"},
        {{.type = V2_SETUP_CONNECTION_SUCCESS, .setup_connection_success = {2, 2}},
         "pool accepts only extended channels: use --extended"},
        {{.type = V2_OPEN_STANDARD_CHANNEL_SUCCESS, .open_channel_success = {.request_id = 9}},
         "pool opened a channel that was not requested"},
        {{.type = V2_RECONNECT, .reconnect = {{"evil.example", 12}, 1}}, "pool asked to reconnect"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct fixture f;
        set_up(&f, 1);
        assert_true(shake_hands(&f));
        assert_false(pool_sends(&f, &cases[i].message));
        assert_string_equal(miner_client_error(f.client.client), cases[i].error);
        tear_down(&f);
    }
}

UNIT_TEST(connection_after_a_failure_begins_anew)
{
    struct fixture f;
    struct client_task task;
    struct scan_hit hit = {.nonce = 1};
    set_up_mining(&f);
    miner_client_take(f.client.client, 10, &task);
    assert_true(pool_sends_job(&f, 10, 2, 0));
    struct buffer *output = miner_client_output(f.client.client);
    miner_client_found(f.client.client, &task, &hit, f.client.now_us);
    assert_true(output->size > 0);
    assert_false(
        miner_client_receive(f.client.client, "0123456789012345678901", 22, f.client.now_us));
    assert_string_equal(miner_client_error(f.client.client), "pool sent damaged data");
    miner_client_end(f.client.client);
    assert_int_equal(f.client.stats.unanswered, 1);
    assert_true(shake_hands(&f));
    assert_true(pool_accepts_set_up(&f, 0));
    pool_opens(&f, 0);
    assert_false(miner_client_has_work(f.client.client));
    miner_client_found(f.client.client, &task, &hit, f.client.now_us);
    assert_int_equal(f.client.stats.discarded, 1);
    tear_down(&f);
}

// A pool gone mad: frames of every type with arbitrary content. Counts stay sound.
UNIT_TEST(arbitrary_messages_do_no_harm)
{
    size_t survived = 0;
    for (uint32_t round = 0; round < 4000; round++) {
        struct fixture f;
        struct client_task task;
        struct scan_hit hit = {.nonce = 3};
        uint8_t payload[200], sealed[300];
        set_up_mining(&f);
        assert_true(miner_client_take(f.client.client, 5, &task));
        miner_client_found(f.client.client, &task, &hit, f.client.now_us);
        f.client.seed = round;
        seeded_random(&f.client.seed, payload, sizeof payload);
        struct v2_frame frame = {.type = (uint8_t)(round % 0x28),
                                 .size = payload[0] % (uint32_t)sizeof payload,
                                 .payload = payload};
        memcpy(payload, (uint8_t[]){10, 0, 0, 0}, 4); // its channel, in most messages
        struct buffer out = buffer_init_fixed(sealed, sizeof sealed);
        assert_true(v2_frame_seal(&f.pool.cipher, &frame, &out));
        bool is_fine = miner_client_receive(f.client.client, out.data, out.size, f.client.now_us);
        survived += is_fine;
        assert_int_equal(is_fine, miner_client_state(f.client.client) != CLIENT_FAILED);
        if (miner_client_take(f.client.client, 5, &task))
            assert_true(task.extranonce2_size <= JOB_EXTRANONCE2_MAX);
        assert_int_equal(f.client.stats.accepted + f.client.stats.rejected +
                             miner_client_pending(f.client.client),
                         1);
        tear_down(&f);
    }
    assert_in_range(survived, 500, 3500);
}
