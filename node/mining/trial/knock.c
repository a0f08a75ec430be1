#include "node/mining/trial/knock.h"
#include <stdlib.h>
#include <string.h>
#include "dht/transport/stream_knock.h"
#include "node/base/memory.h"
#include "node/io/net/tcp.h"

struct trial_knock {
    struct trial_knock_options options;
    struct net_loop *loop;
    struct net_connection *connection; // nullptr once it is closed
    struct stream_knock knock;
    enum trial_knock_result result; // if the connection ended now
    struct dht_key key;
    bool is_abandoned; // the last event of the connection frees the knock
};

static void release(struct trial_knock *knock)
{
    stream_knock_clear(&knock->knock);
    free(knock);
}

static void on_connected(void *context, struct net_connection *connection)
{
    struct trial_knock *knock = context;
    knock->result = TRIAL_KNOCK_REFUSED;
    net_connection_write(connection, knock->knock.bytes, sizeof(knock->knock.bytes));
}

static void on_received(void *context, struct net_connection *connection, const uint8_t *data,
                        size_t size)
{
    struct trial_knock *knock = context;
    const struct membership *membership = knock->options.membership;
    struct stream_knock_answer answer;
    enum stream_knock_result result =
        stream_knock_receive(&knock->knock, membership, (struct bytes_view){data, size}, &answer);
    if (result == STREAM_KNOCK_WAITING)
        return;
    net_connection_reset(connection);
    if (result == STREAM_KNOCK_OTHER_KEY)
        knock->result = TRIAL_KNOCK_OTHER_KEY;
    if (result != STREAM_KNOCK_ANSWERED)
        return;
    bool is_valid = record_verify(answer.records[0].data, answer.records[0].size, membership,
                                  net_loop_now(knock->loop).wall, &answer.seed) == RECORD_VALID;
    knock->result = is_valid ? TRIAL_KNOCK_ANSWERED : TRIAL_KNOCK_INVALID_RECORD;
    knock->key = answer.seed.dht_key;
}

static void on_closed(void *context, struct net_connection *, const char *)
{
    struct trial_knock *knock = context;
    knock->connection = nullptr;
    if (knock->is_abandoned)
        release(knock);
    else
        knock->options.ended(knock->options.context, knock->result,
                             knock->result == TRIAL_KNOCK_ANSWERED ? &knock->key : nullptr);
}

struct trial_knock *trial_knock_new(struct net_loop *loop,
                                    const struct trial_knock_options *options)
{
    static const struct net_connection_events events = {
        .connected = on_connected, .received = on_received, .closed = on_closed};
    const struct net_connect_options to = {.host = options->host, .port = options->seed->port};
    struct trial_knock *knock = memory_new(1, sizeof(*knock));
    struct dht_key key;
    memcpy(key.bytes, options->seed->key, sizeof(key.bytes));
    knock->options = *options;
    knock->loop = loop;
    stream_knock_init(&knock->knock, options->membership, &key, options->env);
    knock->connection = net_connect(loop, &to, &events, knock);
    return knock;
}

void trial_knock_free(struct trial_knock *knock)
{
    if (knock == nullptr)
        return;
    knock->is_abandoned = true;
    if (knock->connection != nullptr)
        net_connection_reset(knock->connection);
    else
        release(knock);
}
