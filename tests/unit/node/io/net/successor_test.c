// What passes between the old and the new process of an upgrade.
#include "node/io/net/successor.h"
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>
#include "node/io/net/inherited.h"
#include "node/io/net/message.h"
#include "node/io/net/tcp.h"
#include "tests/support/unit.h"

// A listener of this process stands for one of the old process: it has no close-on-exec flag.
UNIT_TEST(listener_continues_with_an_inherited_socket)
{
    int files[64];
    char address[64];
    struct error error;
    struct log *log = log_new_silent();
    struct net_loop *loop = net_loop_new();
    struct net_listen_options options = {.address = "127.0.0.1:0", .log = log};
    struct net_listener *old = net_listener_open(loop, &options, &error);
    assert_non_null(old);
    assert_int_equal(net_listening(files, 64), 1);
    int inherited = fcntl(files[0], F_DUPFD, 3);
    uint16_t port = net_listener_port(old);
    snprintf(address, sizeof(address), "127.0.0.1:%d", port);
    options.address = address;
    struct net_listener *successor = net_listener_open(loop, &options, &error);
    assert_non_null(successor); // the port is in use by the old one
    assert_int_equal(net_listener_port(successor), port);
    assert_int_equal(fcntl(inherited, F_GETFD), FD_CLOEXEC);
    assert_null(net_listener_open(loop, &options, &error)); // taken once
    net_listener_close(old);
    net_listener_close(successor);
    net_loop_free(loop);
    log_free(log);
}

UNIT_TEST(sockets_that_are_not_wanted_any_more_are_closed)
{
    int files[64];
    struct error error;
    struct log *log = log_new_silent();
    struct net_loop *loop = net_loop_new();
    struct net_listen_options options = {.address = "127.0.0.1:0", .log = log};
    struct net_listener *old = net_listener_open(loop, &options, &error);
    assert_int_equal(net_listening(files, 64), 1);
    int inherited = fcntl(files[0], F_DUPFD, 3);
    net_inherited_close();
    assert_int_equal(fcntl(inherited, F_GETFD), -1);
    assert_int_equal(net_listening(files, 64), 1);
    net_listener_close(old);
    net_loop_free(loop);
    log_free(log);
}

#define LIBRARY_FILE "SUCCESSOR_TEST_FILE" // the descriptor of a library in the old process

#define HAS_STARTED  "SUCCESSOR_TEST_STARTED"
#define HAS_REPLACED "SUCCESSOR_TEST_REPLACED"

// Tells whether the file is open, and then receives nothing.
static int run_successor(struct net_predecessor *predecessor)
{
    fputs("a warning\n", stderr);
    if (getenv(HAS_STARTED) != nullptr)
        net_predecessor_share_errors(predecessor);
    if (getenv(HAS_REPLACED) != nullptr)
        net_predecessor_replace(predecessor);
    struct net_message message = {.files_count = 0};
    int file = (int)strtol(getenv(LIBRARY_FILE), nullptr, 10);
    snprintf(message.text, sizeof(message.text), "%s",
             fcntl(file, F_GETFD) < 0 ? "closed" : "open");
    struct pollfd end = {.fd = predecessor->socket}; // reports the end of the test only
    return net_message_send(predecessor->socket, &message) && poll(&end, 1, 60000) == 1
               ? EXIT_SUCCESS
               : EXIT_FAILURE;
}

UNIT_TEST(successor_gets_no_other_files_and_blocks_nothing)
{
#ifdef SHOAL_EMULATED
    skip(); // the kernel cannot start this program
#endif
    char number[16];
    struct net_message message;
    struct net_successor successor;
    struct timeval limit;
    socklen_t size = sizeof(limit);
    int library = socket(AF_UNIX, SOCK_STREAM, 0); // without a close-on-exec flag
    int locks[2] = {net_memory_file("", 0), net_memory_file("", 0)};
    snprintf(number, sizeof(number), "%d", library);
    setenv(LIBRARY_FILE, number, 1);
    assert_true(net_successor_start(&successor, locks[0], locks[1]));
    assert_int_equal(net_message_receive(successor.socket, 60000, &message), NET_MESSAGE_ARRIVED);
    assert_string_equal(message.text, "closed");
    assert_int_equal(getsockopt(successor.socket, SOL_SOCKET, SO_SNDTIMEO, &limit, &size), 0);
    assert_in_range(limit.tv_sec, 1, 30);
    limit = (struct timeval){.tv_usec = 1000};
    setsockopt(successor.socket, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof(limit));
    while (net_message_send(successor.socket, &message)) // ends although nothing is received
        continue;
    struct buffer errors = buffer_init(1 << 16);
    net_successor_end(&successor, &errors);
    buffer_clear(&errors);
    close(library);
    close(locks[0]);
    close(locks[1]);
}

UNIT_TEST(successor_under_a_service_manager_is_no_child_and_can_be_ended)
{
#ifdef SHOAL_EMULATED
    skip(); // the kernel cannot start this program
#endif
#ifdef __SANITIZE_THREAD__
    skip(); // it takes each clone for a fork, and aborts if the child shares its memory
#endif
    struct net_message message;
    struct net_successor successor;
    int lock = net_memory_file("", 0);
    setenv(LIBRARY_FILE, "0", 1);
    setenv("NOTIFY_SOCKET", "@nobody", 1);
    assert_true(net_successor_start(&successor, lock, lock));
    unsetenv("NOTIFY_SOCKET");
    assert_int_equal(net_message_receive(successor.socket, 60000, &message), NET_MESSAGE_ARRIVED);
    assert_int_equal(waitpid(successor.pid, nullptr, WNOHANG), -1);
    int socket = dup(successor.socket); // so that only a signal can end the successor
    struct buffer errors = buffer_init(1 << 16);
    net_successor_end(&successor, &errors);
    assert_int_equal(net_message_receive(socket, 30000, &message), NET_MESSAGE_ENDED);
    buffer_clear(&errors);
    close(socket);
    close(lock);
}

static size_t size_of_early_errors(void)
{
    struct net_message message;
    struct net_successor successor;
    int lock = net_memory_file("", 0);
    setenv(LIBRARY_FILE, "0", 1);
    assert_true(net_successor_start(&successor, lock, lock));
    assert_int_equal(net_message_receive(successor.socket, 60000, &message), NET_MESSAGE_ARRIVED);
    struct buffer errors = buffer_init(1 << 16);
    net_successor_end(&successor, &errors);
    size_t size = errors.size;
    buffer_clear(&errors);
    close(lock);
    return size;
}

UNIT_TEST(early_lines_of_a_successor_count_only_until_it_has_started)
{
#ifdef SHOAL_EMULATED
    skip(); // the kernel cannot start this program
#endif
    assert_true(size_of_early_errors() > 0);
    setenv(HAS_STARTED, "1", 1);
    assert_int_equal(size_of_early_errors(), 0);
    unsetenv(HAS_STARTED);
}

static long read_oom_score(int pid)
{
    char path[64], text[16];
    snprintf(path, sizeof(path), "/proc/%d/oom_score_adj", pid);
    FILE *file = fopen(path, "r");
    assert_non_null(file);
    assert_non_null(fgets(text, sizeof(text), file));
    fclose(file);
    return strtol(text, nullptr, 10);
}

static long oom_score_of_successor(void)
{
    struct net_message message;
    struct net_successor successor;
    int lock = net_memory_file("", 0);
    setenv(LIBRARY_FILE, "0", 1);
    assert_true(net_successor_start(&successor, lock, lock));
    assert_int_equal(net_message_receive(successor.socket, 60000, &message), NET_MESSAGE_ARRIVED);
    long score = read_oom_score(successor.pid);
    struct buffer errors = buffer_init(1 << 16);
    net_successor_end(&successor, &errors);
    buffer_clear(&errors);
    close(lock);
    return score;
}

UNIT_TEST(lack_of_memory_ends_the_successor_first_until_it_has_taken_over)
{
#ifdef SHOAL_EMULATED
    skip(); // the kernel cannot start this program
#endif
    // A service may have a score of its own. Raising it needs no privilege.
    const long own = read_oom_score(getpid()) / 2 + 500;
    FILE *file = fopen("/proc/self/oom_score_adj", "w");
    assert_non_null(file);
    fprintf(file, "%ld", own);
    assert_int_equal(fclose(file), 0);
    assert_int_equal(oom_score_of_successor(), 1000);
    setenv(HAS_REPLACED, "1", 1);
    assert_int_equal(oom_score_of_successor(), own);
    unsetenv(HAS_REPLACED);
}

int main(void)
{
    struct net_predecessor predecessor;
    if (net_predecessor_find(&predecessor))
        return run_successor(&predecessor);
    return unit_run("tests", nullptr);
}
