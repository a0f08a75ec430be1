// Limits how much one turn of the event loop reads from miners. libuv reads all ready sockets in
// one turn, which for thousands of miners would last as long as all their shares or logins. So the
// connections of listeners with is_patient (tcp.h) are in two separate epoll sets, `preferred` and
// `others`, and each turn takes only some of the ready ones. The kernel keeps the others, with
// their bytes: first come, first served.
#include "node/io/net/turn.h"
#include <errno.h>
#include <sys/epoll.h>
#include <unistd.h>
#include "node/base/memory.h"
#include "node/io/net/uv_state.h"

// For each set: the bytes of one read (SIZE), and the number of connections that are read (READS).
#define PREFERRED_SIZE  2048
#define PREFERRED_READS 16   // at once
#define OTHER_SIZE      1024 // ten shares, or as many new channels of Stratum V2
#define OTHER_READS_MIN 2    // in a turn
#define OTHER_READS_MAX 32

struct reads {
    size_t bytes; // see NET_TURN_BYTES
    bool has_more;
    bool has_end; // a connection has ended
};

static void read_one(struct net_connection *connection, size_t size_max, struct reads *reads)
{
    uint8_t *data = connection->loop->read_buffer;
    ssize_t size = recv(connection->descriptor, data, size_max, MSG_DONTWAIT);
    if (size < 0 && (errno == EAGAIN || errno == EINTR))
        return;
    if (size > 0) {
        reads->bytes += (size_t)size;
        reads->has_more |= (size_t)size == size_max;
    } else {
        reads->has_end = true;
        size = size == 0 ? UV_EOF : uv_translate_sys_error(errno);
    }
    net_connection_deliver(connection, data, size);
}

// The kernel moves the connections that it reports to the end of its queue, so all of them are
// read. One that an earlier read has closed stays in memory until the turn ends.
static void read_some(const struct net_readers *readers, size_t count_max, size_t size_max,
                      struct reads *reads)
{
    struct epoll_event events[OTHER_READS_MAX];
    int count = epoll_wait(readers->epoll, events, (int)count_max, 0);
    reads->has_more = count == (int)count_max;
    for (int i = 0; i < count; i++)
        memory_prefetch(events[i].data.ptr, sizeof(struct net_connection));
    for (int i = 0; i < count; i++) {
        struct net_connection *connection = events[i].data.ptr;
        reads->bytes += NET_TURN_READ_BYTES;
        if (connection->readers == readers)
            read_one(connection, size_max, reads);
    }
}

static void watch(struct net_readers *readers)
{
    if (readers->count > 0)
        uv_poll_start(&readers->poll, UV_READABLE, readers->ready);
    else
        uv_poll_stop(&readers->poll);
}

// Mutes or unmutes an epoll set. To do that, libuv would remove the set from its own epoll set and
// add it again, which makes the kernel visit every socket. So libuv polls a gate instead: an outer
// epoll set whose only member is this set.
static int set_gate(const struct net_readers *readers, int operation, bool is_open)
{
    struct epoll_event event = {.events = is_open ? EPOLLIN : 0};
    return epoll_ctl(readers->watched, operation, readers->epoll, &event);
}

static void on_pause_over(uv_timer_t *timer)
{
    set_gate(timer->data, EPOLL_CTL_MOD, true);
}

// Reads one batch. The batch also ends when a connection closes: that adds no bytes to the count,
// but costs the owner as much time as many bytes do.
static void on_preferred_ready(uv_poll_t *poll, int, int)
{
    struct net_turn *turn = poll->data;
    struct reads reads = {.has_more = true};
    turn->is_in_batch = true;
    turn->batch_ended = nullptr;
    while (reads.has_more && !reads.has_end && reads.bytes < NET_TURN_BYTES)
        read_some(&turn->preferred, PREFERRED_READS, PREFERRED_SIZE, &reads);
    turn->is_in_batch = false;
    turn->batch_bytes = reads.bytes;
    if (turn->batch_ended == nullptr)
        return;
    const struct net_pause pause = turn->batch_ended(turn->batch_context);
    unsigned pause_ms = reads.has_more || pause.ms < pause.least_ms ? pause.least_ms : pause.ms;
    if (pause_ms > 0) {
        set_gate(&turn->preferred, EPOLL_CTL_MOD, false);
        uv_timer_start(&turn->pause, on_pause_over, pause_ms, 0);
    }
}

static void on_others_ready(uv_poll_t *poll, int, int)
{
    struct net_turn *turn = poll->data;
    turn->are_others_ready = true;
}

// Large batches make turns rare, so the connections that are not preferred then get more reads per
// turn.
void net_turn_end(struct net_loop *loop)
{
    struct net_turn *turn = &loop->turn;
    size_t count = OTHER_READS_MIN + turn->batch_bytes * OTHER_READS_MAX / NET_TURN_BYTES;
    turn->batch_bytes = 0;
    turn->has_accepted = false;
    if (!turn->are_others_ready)
        return;
    turn->are_others_ready = false;
    read_some(&turn->others, count < OTHER_READS_MAX ? count : OTHER_READS_MAX, OTHER_SIZE,
              &(struct reads){});
}

bool net_turn_after_batch(struct net_loop *loop, net_batch_ended *ended, void *context)
{
    struct net_turn *turn = &loop->turn;
    if (!turn->is_in_batch || (turn->batch_ended != nullptr && turn->batch_context != context))
        return false;
    turn->batch_ended = ended;
    turn->batch_context = context;
    return true;
}

bool net_turn_may_accept(struct net_loop *loop)
{
    bool may_accept = !loop->turn.has_accepted;
    loop->turn.has_accepted = true;
    return may_accept;
}

int net_turn_join(struct net_connection *connection)
{
    struct net_turn *turn = &connection->loop->turn;
    struct net_readers *readers = connection->is_preferred ? &turn->preferred : &turn->others;
    struct epoll_event event = {.events = EPOLLIN, .data.ptr = connection};
    if (connection->readers == readers)
        return 0;
    net_turn_leave(connection);
    int result = uv_fileno(&connection->uv.handle, &connection->descriptor);
    if (result != 0)
        return result;
    if (epoll_ctl(readers->epoll, EPOLL_CTL_ADD, connection->descriptor, &event) != 0)
        return uv_translate_sys_error(errno);
    connection->readers = readers;
    if (readers->count++ == 0)
        watch(readers);
    return 0;
}

// Closing the socket is not enough: after an upgrade, another process has it, too.
void net_turn_leave(struct net_connection *connection)
{
    struct net_readers *readers = connection->readers;
    if (readers == nullptr)
        return;
    epoll_ctl(readers->epoll, EPOLL_CTL_DEL, connection->descriptor, nullptr);
    connection->readers = nullptr;
    if (--readers->count == 0)
        watch(readers);
}

static int open_readers(struct net_loop *loop, struct net_readers *readers, uv_poll_cb ready)
{
    int result = uv_poll_init(&loop->uv, &readers->poll, readers->watched);
    if (result != 0)
        return result;
    readers->poll.data = &loop->turn;
    readers->ready = ready;
    return 0;
}

int net_turn_open(struct net_loop *loop)
{
    struct net_turn *turn = &loop->turn;
    uv_timer_init(&loop->uv, &turn->pause);
    turn->pause.data = &turn->preferred;
    turn->others.epoll = turn->others.watched = epoll_create1(EPOLL_CLOEXEC);
    turn->preferred.epoll = epoll_create1(EPOLL_CLOEXEC);
    turn->preferred.watched = epoll_create1(EPOLL_CLOEXEC);
    if (turn->others.epoll < 0 || turn->preferred.epoll < 0 || turn->preferred.watched < 0 ||
        set_gate(&turn->preferred, EPOLL_CTL_ADD, true) != 0)
        return uv_translate_sys_error(errno);
    int result = open_readers(loop, &turn->preferred, on_preferred_ready);
    return result != 0 ? result : open_readers(loop, &turn->others, on_others_ready);
}

static void close_readers(struct net_readers *readers)
{
    if (readers->ready != nullptr)
        uv_close((uv_handle_t *)&readers->poll, nullptr);
    if (readers->watched >= 0 && readers->watched != readers->epoll)
        close(readers->watched);
    if (readers->epoll >= 0)
        close(readers->epoll);
}

void net_turn_close(struct net_loop *loop)
{
    uv_close((uv_handle_t *)&loop->turn.pause, nullptr);
    close_readers(&loop->turn.preferred);
    close_readers(&loop->turn.others);
}
