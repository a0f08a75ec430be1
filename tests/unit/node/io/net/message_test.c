// Messages with descriptors between two ends of a socket pair.
#include "node/io/net/message.h"
#include <fcntl.h>
#include <signal.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>
#include "tests/support/unit.h"

static void open_pair(int pair[2])
{
    assert_int_equal(socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, pair), 0);
}

UNIT_TEST(message_arrives_with_its_files)
{
    int pair[2];
    static const char content[] = "state";
    struct net_message sent = {.text = "files", .files_count = NET_FILES_MAX}, received;
    struct buffer read;
    open_pair(pair);
    assert_int_equal(net_message_receive(pair[1], 0, &received), NET_MESSAGE_LATE);
    for (size_t i = 0; i < NET_FILES_MAX; i++)
        sent.files[i] = net_memory_file(content, sizeof(content));
    assert_true(net_message_send(pair[0], &sent));
    assert_int_equal(net_message_receive(pair[1], 1000, &received), NET_MESSAGE_ARRIVED);
    assert_string_equal(received.text, "files");
    assert_int_equal(received.files_count, NET_FILES_MAX);
    for (size_t i = 0; i < NET_FILES_MAX; i++) {
        read = buffer_init(100);
        assert_int_equal(fcntl(received.files[i], F_GETFD), FD_CLOEXEC);
        assert_true(net_memory_read(received.files[i], &read));
        assert_memory_equal(read.data, content, sizeof(content));
        buffer_clear(&read);
        close(sent.files[i]);
    }
    close(pair[0]);
    assert_int_equal(net_message_receive(pair[1], 1000, &received), NET_MESSAGE_ENDED);
    assert_false(net_message_send(pair[1], &sent));
    close(pair[1]);
}

UNIT_TEST(files_above_the_limit_do_not_arrive)
{
    int pair[2];
    struct rlimit limit, lower;
    struct net_message message = {.text = "files", .files_count = 50};
    open_pair(pair);
    for (size_t i = 0; i < message.files_count; i++)
        message.files[i] = pair[0];
    assert_true(net_message_send(pair[0], &message));
    assert_int_equal(getrlimit(RLIMIT_NOFILE, &limit), 0);
    lower = limit;
    lower.rlim_cur = (rlim_t)pair[1] + 20;
    assert_int_equal(setrlimit(RLIMIT_NOFILE, &lower), 0);
    assert_int_equal(net_message_receive(pair[1], 1000, &message), NET_MESSAGE_ARRIVED);
    assert_int_equal(setrlimit(RLIMIT_NOFILE, &limit), 0);
    assert_int_equal(message.files_count, 0);
    close(pair[0]);
    close(pair[1]);
}

UNIT_TEST(memory_file_that_is_written_in_part_is_an_error)
{
    struct rlimit limit;
    signal(SIGXFSZ, SIG_IGN);
    assert_int_equal(getrlimit(RLIMIT_FSIZE, &limit), 0);
    assert_int_equal(setrlimit(RLIMIT_FSIZE, &(struct rlimit){2, limit.rlim_max}), 0);
    int file = net_memory_file("state", 5);
    assert_int_equal(setrlimit(RLIMIT_FSIZE, &limit), 0);
    signal(SIGXFSZ, SIG_DFL);
    assert_int_equal(file, -1);
}
