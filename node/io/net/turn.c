// Shares the turns of the loop. Thousands of miners that return at once would make a turn last as
// long as all their logins, so each turn does only a few of these steps. What patient connections
// have sent meanwhile is held in a queue: first come, first served.
#include <stdlib.h>
#include <string.h>
#include "node/io/net/uv_state.h"
#include "node/base/memory.h"

#define PATIENT_SIZE 1024 // ten shares, or as many new channels of Stratum V2
#define READS_MIN    4    // of connections that are not preferred, in a turn

bool net_turn_is_free(struct net_loop *loop)
{
    bool is_free = !loop->turn.is_taken;
    loop->turn.is_taken = true;
    return is_free;
}

size_t net_turn_size(struct net_connection *connection)
{
    struct net_turn *turn = &connection->loop->turn;
    bool is_over = connection->was_full || connection->held_size != 0;
    connection->was_full = false;
    if (is_over)
        return 0;
    if (!connection->is_patient)
        return NET_READ_SIZE;
    if (connection->is_preferred)
        return PATIENT_SIZE;
    turn->wanted_count++;
    return turn->wanted_count > turn->reads_max ? 0 : PATIENT_SIZE;
}

bool net_turn_wait(struct net_connection *connection, const void *data, ssize_t size)
{
    struct net_loop *loop = connection->loop;
    bool can_wait = connection->is_patient && (size < 0 || !connection->is_preferred);
    if (!can_wait || (TAILQ_EMPTY(&loop->turn.waiting) && net_turn_is_free(loop)))
        return false;
    if (size > 0)
        connection->held = memory_copy(data, (size_t)size);
    connection->held_size = size;
    TAILQ_INSERT_TAIL(&loop->turn.waiting, connection, held_link);
    return true;
}

void net_turn_leave(struct net_connection *connection)
{
    if (connection->held_size == 0)
        return;
    free(connection->held);
    connection->held = NULL;
    connection->held_size = 0;
    TAILQ_REMOVE(&connection->loop->turn.waiting, connection, held_link);
}

bool net_turn_end(struct net_loop *loop)
{
    struct net_turn *turn = &loop->turn;
    struct net_connection *connection = TAILQ_FIRST(&turn->waiting);
    turn->is_taken = false;
    // The kernel reports an unread connection again in each turn. With an eighth of them read in
    // each, thousands are read soon, and none of the turns is long.
    turn->reads_max = READS_MIN + turn->wanted_count / 8;
    turn->wanted_count = 0;
    if (connection == NULL)
        return false;
    uint8_t *data = connection->held;
    ssize_t size = connection->held_size;
    connection->held = NULL;
    net_turn_leave(connection);
    if (size > 0)
        net_connection_read(connection); // stopped if more bytes arrived while it waited
    net_connection_deliver(connection, data, size);
    free(data);
    return !TAILQ_EMPTY(&turn->waiting);
}
