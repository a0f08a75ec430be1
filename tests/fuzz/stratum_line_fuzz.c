// Any bytes as a line of Stratum, and as what a miner sends over a connection: views stay inside
// the line, ids come back as they were, and whatever the engine answers is whole lines of JSON.
// The connection is recorded, and the fault report makes printable ASCII of all that.
#include <assert.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include "node/api/fault_report/conversation.h"
#include "node/base/json/json.h"
#include "node/base/telemetry/log.h"
#include "stratum/v1/line.h"
#include "tests/support/deaf_stratum.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void try_value(const char *text, size_t size, const struct line_value *value, int depth)
{
    size_t copied;
    char copy[40];
    uint8_t bytes[8];
    uint32_t number;
    double real;
    struct line_value name;
    struct line_value inner;
    if (value->kind == LINE_ABSENT)
        return;
    assert(value->text >= text && value->text + value->size <= text + size);
    if (line_to_text(value, copy, sizeof(copy), &copied))
        assert(copied < sizeof(copy) && copy[copied] == '\0');
    if (line_to_double(value, &real))
        assert(isfinite(real));
    if (line_to_hex(value, bytes, sizeof(bytes)))
        assert(value->size == 16);
    if (line_to_hex_u32(value, &number))
        assert(value->size >= 1 && value->size <= 8);
    assert(depth < LINE_DEPTH_MAX);
    struct line_cursor cursor = line_enter(value);
    while (line_next(&cursor, &name, &inner)) {
        try_value(text, size, &name, depth + 1);
        try_value(text, size, &inner, depth + 1);
    }
    assert(cursor.at == cursor.end || value->size > 0);
}

static void try_line(const char *text, size_t size)
{
    struct line line;
    if (!line_parse(text, size, &line))
        return;
    assert(line.params_count <= LINE_PARAMS_MAX);
    assert(line.id.size <= sizeof(line.id.text));
    try_value(text, size, &line.method, 0);
    for (size_t i = 0; i < line.params_count; i++)
        try_value(text, size, &line.params[i], 0);
}

static void no_random(void *, void *out, size_t size)
{
    memset(out, 0x5a, size);
}

// An id of the miner's comes back as it was; everything else in our lines is ours and must be
// sound.
static size_t on_send(void *, uint64_t, const void *bytes, size_t size)
{
    const char *text = bytes;
    assert(size > 0);
    if (memcmp(text, "HTTP/1.1 ", size < 9 ? size : 9) == 0)
        return 0;
    assert(text[size - 1] == '\n');
    for (const char *at = text; at < text + size;) {
        const char *end = memchr(at, '\n', (size_t)(text + size - at));
        if (memcmp(at, "{\"id\":null", 10) == 0) {
            struct json *json = json_parse(at, (size_t)(end - at), 200);
            assert(json != nullptr);
            json_free(json);
        }
        at = end + 1;
    }
    return 0;
}

static bool on_job_commitment(void *, const struct stratum_job_request *,
                              struct stratum_commitment *commitment, struct buffer *)
{
    commitment->grain_target = u256_shift_right(&(struct u256){{0, 0, 0, UINT64_MAX}}, 20);
    commitment->link_target = commitment->grain_target;
    commitment->time_max = UINT32_MAX;
    return true;
}

static double on_worker_rate_find(void *, struct channel_id channel)
{
    return channel.number % 2 == 0 ? 0 : 1;
}

static void on_worker_rate_changed(void *, struct channel_id, double hashrate)
{
    assert(hashrate >= 0);
}

static struct stratum *make_engine(const struct env *env, struct now now)
{
    static const uint8_t prefix[100] = {1}; // with an empty scriptSig
    struct stratum_events events = deaf_stratum_events();
    events.send = on_send;
    events.job_commitment = on_job_commitment;
    events.worker_rate_find = on_worker_rate_find;
    events.worker_rate_changed = on_worker_rate_changed;
    struct stratum_config config = stratum_config_default(chain_params_by_name("regtest"));
    config.aux_chain = aux_chain_by_name("dogecoin");
    struct stratum *stratum = stratum_new(env, &events, &config);
    struct stratum_work work = {
        .height = 5, .prefix = prefix, .prefix_size = sizeof(prefix), .is_clean = true};
    stratum_set_work(stratum, &work, now);
    return stratum;
}

static void try_report(const struct stratum *stratum, struct now now, const uint8_t *data,
                       size_t size)
{
    static const char *const members[] = {"text", "user", "url", "user_agent"};
    char *text = strndup(size > 0 ? (const char *)data : "", size);
    struct buffer out;
    struct labels labels = {.out = &out};
    out = buffer_init(SIZE_MAX);
    conversation_write(stratum_recording(stratum), now, &labels, &out);
    labels_write_member(&labels, members[size % 4], text);
    for (size_t i = 0; i < out.size; i++)
        assert(out.data[i] == '\n' || (out.data[i] >= ' ' && out.data[i] <= '~'));
    labels_clear(&labels);
    buffer_clear(&out);
    free(text);
}

// Whether the miner has introduced itself already, and how its bytes are cut, is up to the first
// byte.
static void try_stream(const uint8_t *data, size_t size)
{
    static const char hello[] =
        "{\"id\":1,\"method\":\"mining.subscribe\",\"params\":[\"fuzz/1\"]}\n"
        "{\"id\":2,\"method\":\"mining.authorize\",\"params\":"
        "[\"bcrt1qw508d6qejxtdg4y5r3zarvary0c5xw7kygt080\",\"x\"]}\n";
    struct env env = {.random = no_random, .log = log_new_silent()};
    struct now now = {{1000}, {1700000000000}};
    struct stratum *stratum = make_engine(&env, now);
    struct stratum_peer peer = {.ip = {IP_V4, {192, 0, 2, 1}}};
    uint64_t session;
    stratum_record(stratum, "192.0.2.1", now);
    if (size > 0 && stratum_connected(stratum, &peer, now, &session) == STRATUM_CONNECTED) {
        size_t cut = (size_t)(data[0] >> 1) + 1;
        if (data[0] & 1)
            stratum_receive(stratum, session, hello, sizeof(hello) - 1, now);
        for (size_t at = 1; at < size; at += cut)
            stratum_receive(stratum, session, data + at, size - at < cut ? size - at : cut, now);
        now.mono.ms += 31000;
        stratum_tick(stratum, now);
    }
    try_report(stratum, now, data, size);
    stratum_free(stratum);
    log_free(env.log);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    try_line((const char *)data, size);
    try_stream(data, size);
    return 0;
}
