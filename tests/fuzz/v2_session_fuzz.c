// Miners of Stratum V2 whose steps follow from the bytes: messages in any order, damaged, repeated
// and for other channels, mixed with new work, time, saved shares, late hashes, slow transports,
// live upgrades and actions of the operator, also inside events. The clients check what they
// receive, and after each step the engine's counters agree with its sessions.
#include <assert.h>
#include <string.h>
#include "node/base/telemetry/log.h"
#include "stratum/hand_over/save.h"
#include "stratum/connections/recording.h"
#include "tests/fuzz/v2_client.h"
#include "tests/support/deaf_stratum.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

#define CLIENTS      3
#define TOKENS_MAX   64
#define PREFIX_MAX   70000
#define SCRIPT_SIG   41 // offset of its size
#define OWN_HEAD     62 // up to the end of the scriptSig
#define EVENT_DEPTHS 2

struct fuzzed_server {
    struct reader input;
    struct env env;
    struct stratum *stratum;
    struct now now;
    uint8_t options; // of the engine
    bool is_slow;    // the algorithm
    struct v2_client clients[CLIENTS];
    bool is_paused[CLIENTS]; // the engine does not read from it
    uint64_t hellos[CLIENTS];
    size_t queued; // what the transport reports
    uint64_t tokens[TOKENS_MAX];
    size_t tokens_count;
    uint64_t sequence; // 0: shares are not saved
    size_t works, works_released;
    size_t authorized, authorized_closed;
    unsigned event_steps; // to take inside the next events
    unsigned depth;
    uint8_t own_head[OWN_HEAD];
    bool has_own_head;
    bool is_handing_over;
    uint8_t prefix[PREFIX_MAX];
};

static void step(struct fuzzed_server *fuzzed);

static size_t pick(struct fuzzed_server *fuzzed, size_t count)
{
    return count == 0 ? 0 : read_u8(&fuzzed->input) % count;
}

// Engine functions can be called inside events.
static void step_inside(struct fuzzed_server *fuzzed)
{
    if (fuzzed->event_steps == 0 || fuzzed->depth >= EVENT_DEPTHS)
        return;
    fuzzed->event_steps--;
    step(fuzzed);
}

static struct v2_client *find_client(struct fuzzed_server *fuzzed, uint64_t session)
{
    for (size_t i = 0; i < CLIENTS; i++) {
        if (fuzzed->clients[i].session == session)
            return &fuzzed->clients[i];
    }
    return nullptr;
}

static size_t on_send(void *context, uint64_t session, const void *bytes, size_t size)
{
    struct fuzzed_server *fuzzed = context;
    struct v2_client *client = find_client(fuzzed, session);
    assert(client != nullptr && size > 0 && !fuzzed->is_handing_over);
    v2_client_receive(client, bytes, size);
    return fuzzed->queued;
}

static void on_close(void *context, uint64_t session, enum stratum_close)
{
    struct v2_client *client = find_client(context, session);
    if (client != nullptr) // it can have disconnected inside the event before
        v2_client_close(client);
}

static bool on_job_commitment(void *context, const struct stratum_job_request *request,
                              struct stratum_commitment *commitment, struct buffer *own_prefix)
{
    struct fuzzed_server *fuzzed = context;
    assert(request->hashrate > 0 && request->payee->payout.size > 0);
    // Nearly each hash is a share, and many are grains.
    struct u256 all = u256_max();
    commitment->grain_target = u256_shift_right(&all, 1);
    commitment->link_target = u256_shift_right(&all, 4);
    commitment->time_max = UINT32_MAX;
    memcpy(commitment->share_info_hash.bytes, request->payee->payout.bytes, 20);
    if (fuzzed->has_own_head)
        write_bytes(own_prefix, fuzzed->own_head, sizeof(fuzzed->own_head));
    step_inside(fuzzed);
    return request->channel.number % 61 != 0;
}

static uint64_t on_share_found(void *context, const struct stratum_share *share)
{
    struct fuzzed_server *fuzzed = context;
    assert(share->is_grain || share->is_block);
    step_inside(fuzzed);
    return fuzzed->sequence == 0 ? 0 : fuzzed->sequence++;
}

static void on_hash_wanted(void *context, uint64_t token, const uint8_t[HEADER_SIZE])
{
    struct fuzzed_server *fuzzed = context;
    if (fuzzed->tokens_count < TOKENS_MAX)
        fuzzed->tokens[fuzzed->tokens_count++] = token;
}

static void on_handshake_wanted(void *context, uint64_t session,
                                const uint8_t hello[V2_NOISE_HELLO_SIZE])
{
    struct fuzzed_server *fuzzed = context;
    fuzzed->hellos[hello[1]] = session;
}

static void on_reading_paused(void *context, uint64_t session, bool is_paused)
{
    struct fuzzed_server *fuzzed = context;
    const struct v2_client *client = find_client(fuzzed, session);
    if (client == nullptr)
        return;
    bool *known = &fuzzed->is_paused[client - fuzzed->clients];
    assert(*known != is_paused);
    *known = is_paused;
}

static void on_work_released(void *context, void *)
{
    struct fuzzed_server *fuzzed = context;
    fuzzed->works_released++;
}

static void on_session_authorized(void *context, const struct stratum_session_view *session)
{
    struct fuzzed_server *fuzzed = context;
    assert(session->is_authorized);
    fuzzed->authorized++;
    step_inside(fuzzed);
}

static void on_session_closed(void *context, const struct stratum_session_view *session,
                              enum stratum_close)
{
    struct fuzzed_server *fuzzed = context;
    fuzzed->authorized_closed += session->is_authorized ? 1 : 0;
    step_inside(fuzzed);
}

static struct stratum *make_engine(struct fuzzed_server *fuzzed)
{
    uint8_t options = fuzzed->options;
    struct stratum_events events = deaf_stratum_events();
    events.context = fuzzed;
    events.send = on_send;
    events.close = on_close;
    events.job_commitment = on_job_commitment;
    events.share_found = on_share_found;
    events.hash_wanted = on_hash_wanted;
    events.handshake_wanted = on_handshake_wanted;
    events.reading_paused = on_reading_paused;
    events.work_released = on_work_released;
    events.session_authorized = on_session_authorized;
    events.session_closed = on_session_closed;
    fuzzed->is_slow = (options & 1) != 0;
    struct stratum_config config = stratum_config_default(
        chain_params_by_name(fuzzed->is_slow ? "litecoin-regtest" : "regtest"));
    if ((options & 2) == 0)
        config.pool_version = 1; // has no early extranonce
    config.hashes_pending_max = (options & 4) != 0 ? 4 : TOKENS_MAX;
    config.sessions_max = 12;
    config.lines_burst = 100;
    return stratum_new(&fuzzed->env, &events, &config);
}

static void set_work(struct fuzzed_server *fuzzed)
{
    static const size_t sizes[] = {150, 150, 900, 2500, 66000, PREFIX_MAX};
    uint8_t kind = read_u8(&fuzzed->input);
    struct stratum_work work = {.height = 5,
                                .version = 0x20000000,
                                .bits = 0x207fffff,
                                .time = (uint32_t)(fuzzed->now.wall.ms / 1000),
                                .branch = {.count = kind % 3},
                                .is_clean = (kind & 0x80) != 0,
                                .prefix = fuzzed->prefix,
                                .prefix_size = sizes[kind % (sizeof(sizes) / sizeof(sizes[0]))]};
    work.prev.bytes[0] = kind & 0x40;
    if ((kind & 0x20) != 0) // each hash is a block
        work.network_target = u256_max();
    fuzzed->works++;
    stratum_set_work(fuzzed->stratum, &work, fuzzed->now);
}

static void pass_time(struct fuzzed_server *fuzzed)
{
    static const int64_t steps[] = {0, 1, 10, 1000, 6000, 16000, 41000, 600000};
    int64_t ms = steps[pick(fuzzed, sizeof(steps) / sizeof(steps[0]))];
    fuzzed->now.mono.ms += ms;
    fuzzed->now.wall.ms += ms;
    stratum_tick(fuzzed->stratum, fuzzed->now);
}

static void answer_hash(struct fuzzed_server *fuzzed)
{
    size_t i = pick(fuzzed, fuzzed->tokens_count);
    struct hash256 hash = {};
    if (fuzzed->tokens_count == 0)
        return;
    hash.bytes[31] = read_u8(&fuzzed->input);
    uint64_t token = fuzzed->tokens[i];
    fuzzed->tokens[i] = fuzzed->tokens[--fuzzed->tokens_count];
    stratum_hashed(fuzzed->stratum, token, &hash, fuzzed->now);
}

struct choice {
    size_t left;
    struct channel_id channel;
};

static void choose(void *context, const struct stratum_session_line *session)
{
    struct choice *choice = context;
    if (choice->left-- == 0)
        choice->channel = session->channel;
}

static void operate(struct fuzzed_server *fuzzed)
{
    struct stratum_peer peer = {.ip = {IP_V4, {192, 0, 2, 1}}};
    struct choice choice = {.left = pick(fuzzed, 8)};
    switch (pick(fuzzed, 8)) {
    case 0:
        stratum_pause(fuzzed->stratum, "test", fuzzed->now);
        break;
    case 1:
        stratum_send_away(fuzzed->stratum, "test", fuzzed->now);
        break;
    case 2:
        stratum_ban(fuzzed->stratum, &peer.ip, 1000, fuzzed->now);
        break;
    default:
        stratum_each_line(fuzzed->stratum, fuzzed->now, choose, &choice);
        stratum_disconnect(fuzzed->stratum, choice.channel, fuzzed->now);
    }
}

static void connect_client(struct fuzzed_server *fuzzed, size_t i)
{
    struct v2_client *client = &fuzzed->clients[i];
    const struct stratum_peer peer = {.ip = {IP_V4, {192, 0, 2, 1}}};
    uint8_t hello[V2_NOISE_HELLO_SIZE] = {0x81, (uint8_t)i};
    uint64_t session;
    if (client->session != 0 ||
        stratum_connected(fuzzed->stratum, &peer, fuzzed->now, &session) != STRATUM_CONNECTED)
        return;
    v2_client_open(client, session);
    fuzzed->is_paused[i] = false;
    stratum_receive(fuzzed->stratum, session, hello, sizeof(hello), fuzzed->now);
}

static void disconnect_client(struct fuzzed_server *fuzzed, size_t i)
{
    uint64_t session = fuzzed->clients[i].session;
    if (session == 0)
        return;
    v2_client_close(&fuzzed->clients[i]);
    stratum_disconnected(fuzzed->stratum, session, fuzzed->now);
}

static void save_owner(void *, void *, struct codec *)
{
}

static void *restore_owner(void *context, struct codec *)
{
    struct fuzzed_server *fuzzed = context;
    fuzzed->works++;
    return fuzzed;
}

static bool is_passed_on(void *context, uint64_t session)
{
    return find_client(context, session) != nullptr;
}

// Finishes what the node awaits before a live upgrade, and ends what it cannot hand over.
static void settle(struct fuzzed_server *fuzzed)
{
    fuzzed->event_steps = 0;
    fuzzed->queued = 0;
    for (size_t i = 0; i < CLIENTS; i++) {
        if (fuzzed->clients[i].hello_left > 0)
            disconnect_client(fuzzed, i);
        stratum_drained(fuzzed->stratum, fuzzed->clients[i].session, fuzzed->now);
    }
    while (fuzzed->tokens_count > 0)
        answer_hash(fuzzed);
    stratum_release(fuzzed->stratum, UINT64_MAX, fuzzed->now);
}

// Neither engine may send during the hand-over, or a failed upgrade would use a nonce twice.
static void upgrade(struct fuzzed_server *fuzzed)
{
    if (fuzzed->depth > 1)
        return;
    settle(fuzzed);
    fuzzed->is_handing_over = true;
    struct buffer state = buffer_init(SIZE_MAX);
    struct codec codec = codec_writer(CODEC_NAMED, &state);
    stratum_save(fuzzed->stratum, &(struct stratum_saver){fuzzed, save_owner, is_passed_on},
                 &codec);
    stratum_free(fuzzed->stratum);
    fuzzed->stratum = make_engine(fuzzed);
    codec = codec_reader(CODEC_NAMED, state.data, state.size);
    const struct stratum_restorer restorer = {fuzzed, restore_owner};
    assert(stratum_restore(fuzzed->stratum, &restorer, &codec, fuzzed->now));
    buffer_clear(&state);
    fuzzed->is_handing_over = false;
}

static struct v2_bytes choose_user(struct fuzzed_server *fuzzed)
{
    static const char *const users[] = {
        "bcrt1qw508d6qejxtdg4y5r3zarvary0c5xw7kygt080.rig",
        "mipcBbFg9gMiCh81Kj8tqqdgoZub1ZJRfn",
        "bcrt1qw508d6qejxtdg4y5r3zarvary0c5xw7kygt080.b@reds+d=3,sd=1",
        "rltc1qw508d6qejxtdg4y5r3zarvary0c5xw7k693xs3.rig",
        "rltc1qw508d6qejxtdg4y5r3zarvary0c5xw7k693xs3+md=1e9",
        "nobody",
    };
    size_t count = sizeof(users) / sizeof(users[0]);
    size_t i = pick(fuzzed, count + 1);
    if (i < count)
        return v2_text(users[i]);
    size_t size = pick(fuzzed, fuzzed->input.left < 256 ? fuzzed->input.left : 256);
    return (struct v2_bytes){read_view(&fuzzed->input, size), size};
}

// A channel of this client, or another number.
static struct v2_client_channel choose_channel(struct fuzzed_server *fuzzed,
                                               const struct v2_client *client)
{
    size_t i = pick(fuzzed, client->channels_count + 1);
    if (i < client->channels_count)
        return client->channels[i];
    return (struct v2_client_channel){.id = 77, .rolled_size = 7};
}

static struct u256 choose_target(struct fuzzed_server *fuzzed)
{
    struct u256 all = u256_max();
    uint8_t kind = read_u8(&fuzzed->input);
    return u256_shift_right(&all, kind < 0xf0 ? kind / 4 : kind);
}

static struct v2_message make_share(struct fuzzed_server *fuzzed,
                                    const struct v2_client_channel *channel)
{
    static const uint8_t zeros[32];
    uint8_t kind = read_u8(&fuzzed->input);
    struct v2_submit share = {.channel_id = channel->id,
                              .sequence_number = channel->shares,
                              .job_id = channel->job - ((kind & 0x30) == 0 ? kind & 3 : 0),
                              .nonce = read_u8(&fuzzed->input),
                              .ntime = channel->job_time,
                              .version = 0x20000000 | ((kind & 0xc0) == 0 ? 1 : 0),
                              .extranonce = {zeros, channel->rolled_size}};
    return (struct v2_message){
        .type = channel->is_standard ? V2_SUBMIT_STANDARD : V2_SUBMIT_EXTENDED, .submit = share};
}

static struct v2_message make_message(struct fuzzed_server *fuzzed, const struct v2_client *client)
{
    static const char *const vendors[] = {"", "bitaxe", "proxy", "NerdQAxe"};
    struct v2_client_channel channel = choose_channel(fuzzed, client);
    struct v2_message message = {.type = V2_SETUP_CONNECTION};
    switch (pick(fuzzed, 12)) {
    case 0:
        message.setup_connection = (struct v2_setup_connection){
            .min_version = 2, .max_version = 2, .vendor = v2_text(vendors[pick(fuzzed, 4)])};
        message.setup_connection.flags = (uint32_t)pick(fuzzed, 16) / 10;
        return message;
    case 1:
    case 2:
    case 3:
        message.type = pick(fuzzed, 2) == 0 ? V2_OPEN_STANDARD_CHANNEL : V2_OPEN_EXTENDED_CHANNEL;
        message.open_channel = (struct v2_open_channel){.request_id = read_u8(&fuzzed->input),
                                                        .user_identity = choose_user(fuzzed),
                                                        .nominal_hash_rate = 1e3,
                                                        .max_target = choose_target(fuzzed),
                                                        .min_extranonce_size = 2};
        return message;
    case 4:
        message.type = V2_UPDATE_CHANNEL;
        message.update_channel = (struct v2_update_channel){
            channel.id, (double)read_u8(&fuzzed->input), choose_target(fuzzed)};
        return message;
    case 5:
        message.type = V2_CLOSE_CHANNEL;
        message.channel_reason.channel_id = pick(fuzzed, 4) == 0 ? channel.group : channel.id;
        return message;
    case 6:
        message.type = V2_REQUEST_EXTENSIONS;
        message.extensions.extensions = (struct v2_bytes){"\2\0\3", 2};
        return message;
    default:
        return make_share(fuzzed, &channel);
    }
}

// Sends the frame, sometimes repeated, cut short, with fields behind it, of another type, or
// forged. Returns true if it was sent as it is.
static bool send_damaged(struct fuzzed_server *fuzzed, struct v2_client *client,
                         struct buffer *payload, struct v2_frame *frame)
{
    uint8_t damage = read_u8(&fuzzed->input);
    size_t times = damage == 1 ? 40 : damage == 2 ? 2 : 1;
    if (damage == 3) {
        payload->size -= pick(fuzzed, payload->size);
    } else if (damage >= 4 && damage < 16) {
        size_t size = pick(fuzzed, fuzzed->input.left);
        write_bytes(payload, read_view(&fuzzed->input, size), size);
    } else if (damage == 16) {
        frame->type = read_u8(&fuzzed->input);
    }
    frame->payload = payload->data;
    frame->size = damage == 17 ? 0 : (uint32_t)payload->size;
    struct buffer out = buffer_init(1 << 20);
    for (size_t i = 0; i < times; i++)
        assert(v2_frame_seal(&client->cipher, frame, &out));
    if (damage == 18)
        out.data[pick(fuzzed, out.size)] ^= 1;
    size_t first = damage >= 0xe0 ? pick(fuzzed, out.size) : out.size;
    size_t i = (size_t)(client - fuzzed->clients);
    uint64_t session = client->session;
    stratum_receive(fuzzed->stratum, session, out.data, first, fuzzed->now);
    if (damage >= 0xf0)
        upgrade(fuzzed);
    if (!fuzzed->is_paused[i] && first < out.size && client->session == session)
        stratum_receive(fuzzed->stratum, session, out.data + first, out.size - first, fuzzed->now);
    buffer_clear(&out);
    return damage == 0 || damage > 18;
}

static void send_message(struct fuzzed_server *fuzzed, size_t i)
{
    struct v2_frame frame;
    struct v2_client *client = &fuzzed->clients[i];
    if (client->session == 0 || client->hello_left > 0 || fuzzed->is_paused[i])
        return;
    struct v2_message message = make_message(fuzzed, client);
    for (size_t j = 0; j < client->channels_count; j++)
        client->channels[j].shares += 40; // more than any message contains
    struct buffer payload = buffer_init(1 << 20);
    assert(v2_message_encode(&message, &payload, &frame));
    bool is_sent = send_damaged(fuzzed, client, &payload, &frame);
    if (message.type == V2_CLOSE_CHANNEL)
        v2_client_forget(client, message.channel_reason.channel_id,
                         !is_sent || fuzzed->is_slow || fuzzed->depth > 1);
    buffer_clear(&payload);
}

static void shake_hands(struct fuzzed_server *fuzzed, size_t i)
{
    static const uint8_t answer[V2_NOISE_ANSWER_SIZE];
    stratum_handshaken(fuzzed->stratum, fuzzed->hellos[i], answer, &v2_client_keys, fuzzed->now);
    fuzzed->hellos[i] = 0;
}

static void count_session(void *context, const struct stratum_session_line *session)
{
    size_t *counts = context;
    counts[0]++;
    counts[1] += session->payee != nullptr ? 1 : 0;
}

static void check_counters(const struct fuzzed_server *fuzzed)
{
    size_t counts[2] = {};
    stratum_each_line(fuzzed->stratum, fuzzed->now, count_session, counts);
    struct stratum_totals totals = stratum_totals(fuzzed->stratum, fuzzed->now);
    assert(totals.sessions == counts[0] && totals.sessions_authorized == counts[1]);
    assert(fuzzed->authorized - fuzzed->authorized_closed == counts[1]);
    assert(fuzzed->works - fuzzed->works_released == totals.works);
}

static void step(struct fuzzed_server *fuzzed)
{
    uint8_t kind = read_u8(&fuzzed->input);
    size_t i = kind % CLIENTS;
    fuzzed->depth++;
    switch (kind / CLIENTS % 24) {
    case 0:
    case 1:
        connect_client(fuzzed, i);
        if (kind < 128)
            shake_hands(fuzzed, i);
        break;
    case 2:
        shake_hands(fuzzed, i);
        break;
    case 3:
        disconnect_client(fuzzed, i);
        break;
    case 4:
        set_work(fuzzed);
        break;
    case 5:
        pass_time(fuzzed);
        break;
    case 6:
        stratum_release(fuzzed->stratum, fuzzed->sequence - pick(fuzzed, 3), fuzzed->now);
        break;
    case 7:
        fuzzed->sequence = 10000;
        break;
    case 8:
        answer_hash(fuzzed);
        break;
    case 9:
        fuzzed->queued = kind >= 240 ? 1 << 20 : 1;
        break;
    case 10:
        fuzzed->queued = 0;
        stratum_drained(fuzzed->stratum, fuzzed->clients[i].session, fuzzed->now);
        break;
    case 11:
        operate(fuzzed);
        break;
    case 12:
        fuzzed->event_steps = (unsigned)pick(fuzzed, 4);
        break;
    case 13:
        fuzzed->has_own_head = !fuzzed->has_own_head;
        break;
    case 23:
        upgrade(fuzzed);
        break;
    default:
        send_message(fuzzed, i);
    }
    fuzzed->depth--;
}

static void no_random(void *, void *out, size_t size)
{
    memset(out, 0x5a, size);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static struct fuzzed_server fuzzed;
    fuzzed = (struct fuzzed_server){.input = reader_init(data, size),
                                    .env = {.random = no_random, .log = log_new_silent()},
                                    .now = {{1000}, {1700000000000}}};
    fuzzed.prefix[SCRIPT_SIG] = 20;
    fuzzed.own_head[SCRIPT_SIG] = OWN_HEAD - SCRIPT_SIG - 1;
    fuzzed.options = read_u8(&fuzzed.input);
    fuzzed.stratum = make_engine(&fuzzed);
    assert(fuzzed.stratum != nullptr);
    if (size % 2 == 0)
        stratum_record(fuzzed.stratum, "192.0.2.1", fuzzed.now);
    set_work(&fuzzed);
    while (fuzzed.input.left > 0) {
        step(&fuzzed);
        check_counters(&fuzzed);
    }
    fuzzed.event_steps = 0;
    for (size_t i = 0; i < CLIENTS; i++)
        disconnect_client(&fuzzed, i);
    settle(&fuzzed);
    check_counters(&fuzzed);
    assert(fuzzed.authorized == fuzzed.authorized_closed);
    stratum_free(fuzzed.stratum);
    assert(fuzzed.works == fuzzed.works_released);
    log_free(fuzzed.env.log);
    return 0;
}
