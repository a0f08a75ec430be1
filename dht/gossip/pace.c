#include "dht/gossip/pace.h"

#define PING_TOKENS 150 // unread tokens that are worth a ping

// The strictest receiver accepts 200 tokens a second, after a burst of 1000. Pushes and
// announcements leave a reserve for links and answers, and these for own shares and blocks.
static const struct token_limit allowed = {.count = 195, .per_ms = 1000, .burst = 980};
#define RESERVE_URGENT 140
#define RESERVE_LINKS  140

// A receiver accepts 30 blocks of several frames, and one more in two seconds. The longest stall is
// 90 seconds, after which an unanswered ping ends the connection.
static const struct token_limit blocks_allowed = {.count = 1, .per_ms = 6000, .burst = 15};
// A receiver accepts two PEERS, and one more a minute.
static const struct token_limit records_allowed = {.count = 1, .per_ms = 90000, .burst = 2};

static unsigned reserve_of(const struct pace_message *message)
{
    if (message->lane == TRANSPORT_LANE_URGENT)
        return 0;
    if (message->lane == TRANSPORT_LANE_ANSWER || message->type == PEER_LINK)
        return RESERVE_URGENT;
    return RESERVE_URGENT + RESERVE_LINKS;
}

// Takes from the limits that only some types have.
static bool take_for_type(struct pace *pace, const struct pace_message *message, struct now now)
{
    if (message->type == PEER_PEERS)
        return token_bucket_take(&pace->records, &records_allowed, 1, now.mono);
    bool is_block = message->type == PEER_BLOCK || message->type == PEER_AUX_BLOCK;
    if (!is_block || message->bytes->size <= FRAME_PAYLOAD_MAX)
        return true;
    return token_bucket_take(&pace->blocks[peer_block_coin(message->type)], &blocks_allowed, 1,
                             now.mono);
}

bool pace_send(struct pace *pace, struct transport *transport, const struct pace_message *message,
               struct now now)
{
    uint32_t tokens = (uint32_t)peer_message_tokens(message->type, message->bytes->size);
    if (tokens > 0 && token_bucket_left(&pace->read, &allowed, now.mono) <
                          pace->unread + tokens + reserve_of(message))
        return false;
    if (!take_for_type(pace, message, now) ||
        !transport_send_shared(transport, message->lane, (uint8_t)message->type, message->bytes))
        return false;
    pace->unread += tokens;
    return true;
}

// A ping overtakes the messages in the transport's queue, so it proves something only if that queue
// is empty.
void pace_written(struct pace *pace, struct transport *transport, struct now now)
{
    if (pace->unread < PING_TOKENS || pace->pinged > 0 || transport_awaits_pong(transport))
        return;
    pace->pinged = pace->unread;
    transport_ping(transport, now);
}

void pace_received(struct pace *pace, const struct transport *transport, struct now now)
{
    if (pace->pinged == 0 || transport_awaits_pong(transport))
        return;
    // The peer may have read all of them just now.
    (void)token_bucket_fill(&pace->read, &allowed, now.mono);
    token_bucket_charge(&pace->read, &allowed, pace->pinged);
    pace->unread -= pace->pinged;
    pace->pinged = 0;
}
