// The receiver that runs a program, with real processes, and the example of the manual.
#include "node/io/net/program.h"
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>
#include "node/notify/messages/compose.h"
#include "node/notify/receivers/format.h"
#include "node/notify/receivers/sender.h"
#include "node/base/thread.h"
#include "node/io/net/proxy.h"
#include "tests/support/test_loop.h"
#include "tests/support/unit.h"
#include "tests/unit/node/notify/small_farm.h"
#include "tests/unit/node/mining/devices/recorded_replies.h"

#define GUARD_MS     20000
#define CGMINER_PORT 4028

struct fixture {
    char path[64]; // of the program
    char fifo[80];
    char answer[PROGRAM_ANSWER_SIZE];
};

static int set_up(void **state)
{
    struct fixture *fixture = calloc(1, sizeof(*fixture));
    snprintf(fixture->path, sizeof(fixture->path), "/tmp/shoal program;XXXXXX");
    close(mkstemp(fixture->path));
    snprintf(fixture->fifo, sizeof(fixture->fifo), "%s.fifo", fixture->path);
    *state = fixture;
    return 0;
}

static int tear_down(void **state)
{
    struct fixture *fixture = *state;
    unlink(fixture->path);
    unlink(fixture->fifo);
    free(fixture);
    return 0;
}

static void install(const struct fixture *fixture, const char *text)
{
    FILE *file = fopen(fixture->path, "w");
    assert_non_null(file);
    fputs(text, file);
    fclose(file);
    chmod(fixture->path, 0700);
}

static int run(struct fixture *fixture, const char *input, int64_t timeout_ms)
{
    struct program_call call = {.path = fixture->path,
                                .input = {(const uint8_t *)input, strlen(input)},
                                .timeout_ms = timeout_ms};
    return program_run(&call, fixture->answer);
}

UNIT_TEST(answer_tells_how_the_program_ended, set_up, tear_down)
{
    struct fixture *fixture = *state;
    install(fixture,
            "#!/bin/sh\nread -r line; echo out; printf 'first\\n%s\\033\\n\\n' \"$line\" >&2;"
            "exit 3");
    assert_int_equal(run(fixture, "$(true)\n", GUARD_MS), 3);
    assert_string_equal(fixture->answer, "exit status 3: $(true)?");
    signal(SIGPIPE, SIG_IGN); // as the node does
    install(fixture, "#!/bin/sh\nkill -PIPE $$");
    assert_int_equal(run(fixture, "", GUARD_MS), -1);
    assert_string_equal(fixture->answer, "ended by signal 13");
#ifndef SHOAL_EMULATED          // there, posix_spawn cannot report the errors of exec
    install(fixture, "exit 0"); // a shell would run it
    assert_int_equal(run(fixture, "", GUARD_MS), -1);
    assert_non_null(strstr(fixture->answer, "must begin with a line such as #!"));
    unlink(fixture->path);
    assert_int_equal(run(fixture, "", GUARD_MS), -1);
    assert_non_null(strstr(fixture->answer, "cannot be started: "));
    assert_non_null(strstr(fixture->answer, strerror(ENOENT)));
#endif
}

UNIT_TEST(program_inherits_neither_sockets_nor_secrets, set_up, tear_down)
{
    struct fixture *fixture = *state;
    int own = socket(AF_INET, SOCK_STREAM, 0), open_on_exec = dup2(own, 77);
    setenv("SHOAL_DAEMON_PASSWORD", "secret", 1);
    setenv("TZ", "UTC", 1);
    install(fixture, "#!/bin/sh\n[ -e /proc/$$/fd/1 ] && [ ! -e /proc/$$/fd/77 ] && "
                     "echo \"$# $TZ [$SHOAL_DAEMON_PASSWORD]\" >&2");
    assert_int_equal(run(fixture, "", GUARD_MS), 0);
    assert_string_equal(fixture->answer, "exit status 0: 0 UTC []");
    close(own);
    close(open_on_exec);
}

static void on_sent(void *context, const struct outbox_answer *answer)
{
    struct net_loop *loop = context;
    assert_non_null(strstr(answer->text, "[socks5h://ana:a%40b@127.0.0.1:1]"));
    net_loop_stop(loop);
}

UNIT_TEST(program_of_a_node_with_a_proxy_is_told_to_use_it, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct net_loop *loop = test_loop_new(GUARD_MS);
    struct http_client *client = http_client_new(loop);
    struct receiver receiver = {.kind = RECEIVER_PROGRAM};
    snprintf(receiver.url, sizeof(receiver.url), "%s", fixture->path);
    install(fixture, "#!/bin/sh\necho \"[$ALL_PROXY]\" >&2; exit 1");
    net_proxy_set(loop, "socks5://ana:a@b@127.0.0.1:1");
    struct sender *sender = sender_new(client, &receiver, on_sent, loop);
    struct buffer body = buffer_init(1);
    assert_true(sender_start(sender, &body));
    net_loop_run(loop);
    sender_free(sender, GUARD_MS);
    http_client_free(client);
    test_loop_free(loop);
}

// Sets the flag when the child of the program holds the pipe.
struct child_watch {
    struct pollfd pipe;
    atomic_bool is_running;
};

static void *await_child(void *context)
{
    struct child_watch *detector = context;
    char byte;
    if (poll(&detector->pipe, 1, GUARD_MS) == 1 && read(detector->pipe.fd, &byte, 1) == 1)
        atomic_store(&detector->is_running, true);
    return nullptr;
}

// A subreaper inherits orphans, as process 1 of a container does.
UNIT_TEST(children_of_the_program_do_not_stay_as_zombies, set_up, tear_down)
{
    struct fixture *fixture = *state;
    if (prctl(PR_SET_CHILD_SUBREAPER, 1) != 0)
        skip();
    install(fixture, "#!/bin/sh\n(sleep 30 & sleep 30) & sleep 30 &");
    assert_int_equal(run(fixture, "", GUARD_MS), 0);
    assert_int_equal(waitpid(-1, nullptr, WNOHANG), -1);
    assert_int_equal(prctl(PR_SET_CHILD_SUBREAPER, 0), 0);
}

UNIT_TEST(program_ends_with_its_children_when_it_is_late_or_cancelled, set_up, tear_down)
{
    struct fixture *fixture = *state;
    pthread_t thread;
    install(fixture, "#!/bin/sh\nexec sleep 30");
    assert_int_equal(run(fixture, "", 20), -1);
    assert_string_equal(fixture->answer, "timed out after 0.02 s");

    install(fixture, "#!/bin/sh\ntrap '' TERM; (printf x; sleep 30) >\"$0.fifo\" & wait");
    assert_int_equal(mkfifo(fixture->fifo, 0600), 0);
    struct child_watch detector = {{open(fixture->fifo, O_RDONLY | O_NONBLOCK), POLLIN, 0}, false};
    struct program_call call = {
        .path = fixture->path, .timeout_ms = GUARD_MS, .is_cancelled = &detector.is_running};
    assert_true(thread_start(&thread, await_child, &detector));
    assert_int_equal(program_run(&call, fixture->answer), -1);
    pthread_join(thread, nullptr);
    assert_true(detector.is_running);
    assert_int_equal(poll(&detector.pipe, 1, GUARD_MS), 1);
    assert_int_equal(detector.pipe.revents, POLLHUP);
    close(detector.pipe.fd);
}

// Braiins OS. The scene "pausing" of the world has the other firmware, and failures.
struct braiins_mock {
    int listener;
    char request[100];
};

static void answer_request(struct braiins_mock *mock)
{
    if (poll(&(struct pollfd){.fd = mock->listener, .events = POLLIN}, 1, GUARD_MS) != 1)
        return;
    int connection = accept(mock->listener, nullptr, nullptr);
    memset(mock->request, 0, sizeof(mock->request));
    (void)recv(connection, mock->request, sizeof(mock->request) - 1, 0);
    const char *reply = strstr(mock->request, "pause") != nullptr ? BRAIINS_PAUSE : BRAIINS_RESUME;
    (void)send(connection, reply, strlen(reply) + 1, 0);
    close(connection);
}

static void *serve(void *context)
{
    answer_request(context); // the script asks for the version first
    answer_request(context);
    return nullptr;
}

static void install_example(const struct fixture *fixture)
{
    static char manual[65536];
    FILE *file = fopen(TEST_DATA "/docs/farms/pausing.md", "r");
    assert_non_null(file);
    assert_in_range(fread(manual, 1, sizeof(manual), file), 1, sizeof(manual) - 1);
    fclose(file);
    char *script = strstr(manual, "#!/usr/bin/env python3");
    assert_non_null(script);
    *strstr(script, "```") = '\0';
    install(fixture, script);
}

static void write_input(void *context, const struct script *, const struct notify_message *message)
{
    const struct receiver program = {.kind = RECEIVER_PROGRAM};
    format_message(&(struct format_options){.receiver = &program, .pool = "pool"}, message,
                   context);
    write_u8(context, 0);
}

static int run_event(struct fixture *fixture, const char *kind, struct ip device)
{
    struct notify_fact fact = {.payout = maker_script(1), .name = "s9", .device = device};
    struct notify_event event = {.kind = kind, .facts = &fact, .count = 1};
    struct buffer input = buffer_init(4096);
    compose_for_program(&event, farm_pool(), write_input, &input);
    int status = run(fixture, (const char *)input.data, GUARD_MS);
    buffer_clear(&input);
    return status;
}

UNIT_TEST(example_of_the_manual_pauses_and_resumes_a_machine, set_up, tear_down)
{
    static const char *const steps[][2] = {{"worker_unprofitable", "{\"command\": \"pause\"}"},
                                           {"worker_profitable", "{\"command\": \"resume\"}"}};
    struct fixture *fixture = *state;
    // The port is fixed, so each run of this test takes another address of loopback.
    struct sockaddr_in address = {.sin_family = AF_INET,
                                  .sin_port = htons(CGMINER_PORT),
                                  .sin_addr = {htonl(0x7f400000u + (uint32_t)getpid())}};
    struct ip device = ip_v4((const uint8_t *)&address.sin_addr);
    struct braiins_mock mock = {.listener = socket(AF_INET, SOCK_STREAM, 0)};
    setsockopt(mock.listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
    assert_int_equal(bind(mock.listener, (struct sockaddr *)&address, sizeof(address)), 0);
    install_example(fixture);
    setenv("HOME", fixture->fifo, 1); // no such folder: the script has no pending commands
    assert_int_equal(listen(mock.listener, 1), 0);
    for (size_t i = 0; i < 2; i++) {
        pthread_t thread;
        assert_true(thread_start(&thread, serve, &mock));
        int status = run_event(fixture, steps[i][0], device);
        pthread_join(thread, nullptr);
        assert_int_equal(status, 0);
        assert_string_equal(mock.request, steps[i][1]);
    }
    close(mock.listener);
}
