#include "dht/gossip/throttle.h"

#define PING_TOKENS 150 // unread tokens that are worth a ping

// The strictest receiver accepts 200 tokens a second, after a burst of 1000. Pushes and
// announcements leave a reserve for links and answers, which in turn leave a reserve for own shares
// and blocks.
static const struct token_limit allowed = {.count = 195, .per_ms = 1000, .burst = 980};
#define RESERVE_URGENT 140
#define RESERVE_LINKS  140

// A receiver accepts 30 blocks of several frames, and one more in two seconds. The longest stall is
// 90 seconds, after which an unanswered ping ends the connection.
static const struct token_limit blocks_allowed = {.count = 1, .per_ms = 6000, .burst = 15};
// A receiver accepts two PEERS, and one more a minute.
static const struct token_limit records_allowed = {.count = 1, .per_ms = 90000, .burst = 2};

static unsigned reserve_of(const struct throttle_message *message)
{
    if (message->lane == TRANSPORT_LANE_URGENT)
        return 0;
    if (message->lane == TRANSPORT_LANE_ANSWER || message->type == PEER_LINK)
        return RESERVE_URGENT;
    return RESERVE_URGENT + RESERVE_LINKS;
}

// Takes from the limits that only some types have.
static bool take_for_type(struct throttle *throttle, const struct throttle_message *message,
                          struct now now)
{
    if (message->type == PEER_PEERS)
        return token_bucket_take(&throttle->records, &records_allowed, 1, now.mono);
    bool is_block = message->type == PEER_BLOCK || message->type == PEER_AUX_BLOCK;
    if (!is_block || message->bytes->size <= FRAME_PAYLOAD_MAX)
        return true;
    return token_bucket_take(&throttle->blocks[peer_block_coin(message->type)], &blocks_allowed, 1,
                             now.mono);
}

bool throttle_send(struct throttle *throttle, struct transport *transport,
                   const struct throttle_message *message, struct now now)
{
    uint32_t tokens = (uint32_t)peer_message_tokens(message->type, message->bytes->size);
    if (tokens > 0 && token_bucket_left(&throttle->read, &allowed, now.mono) <
                          throttle->unread + tokens + reserve_of(message))
        return false;
    if (!take_for_type(throttle, message, now) ||
        !transport_send_shared(transport, message->lane, (uint8_t)message->type, message->bytes))
        return false;
    throttle->unread += tokens;
    return true;
}

// A ping overtakes the messages in the transport's queue, so it proves something only if that queue
// is empty.
void throttle_written(struct throttle *throttle, struct transport *transport, struct now now)
{
    if (throttle->unread < PING_TOKENS || throttle->pinged > 0 || transport_awaits_pong(transport))
        return;
    throttle->pinged = throttle->unread;
    transport_ping(transport, now);
}

void throttle_received(struct throttle *throttle, const struct transport *transport, struct now now)
{
    if (throttle->pinged == 0 || transport_awaits_pong(transport))
        return;
    // The peer may have read all these messages just now, so their tokens are charged as of now.
    (void)token_bucket_fill(&throttle->read, &allowed, now.mono);
    token_bucket_charge(&throttle->read, &allowed, throttle->pinged);
    throttle->unread -= throttle->pinged;
    throttle->pinged = 0;
}
