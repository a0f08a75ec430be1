// A proxy on the loop of a test that follows a script: it answers the n-th message of a connection
// with the n-th answer, and is silent after the last. It connects to nothing.
#ifndef SHOAL_TESTS_UNIT_NODE_IO_NET_SCRIPTED_PROXY_H
#define SHOAL_TESTS_UNIT_NODE_IO_NET_SCRIPTED_PROXY_H

#include "node/io/net/proxy.h"

#define SCRIPT_STEPS_MAX 4
// An answer; an empty one closes the connection.
#define ANSWER(text)    {(const uint8_t *)(text), sizeof(text) - 1}
#define ANSWERS_LOGIN   ANSWER("\5\2"), ANSWER("\1\0")
#define REPLY_CONNECTED "\5\0\0\1\0\0\0\0\0\0"

struct script {
    struct bytes_view answers[SCRIPT_STEPS_MAX];
};

struct scripted_proxy {
    struct net_loop *loop;
    struct log *log;
    struct net_listener *listener;
    uint16_t port;
    struct script script;
    bool is_slow; // it sends one byte in each millisecond
    size_t connections_count;
    // State of the latest connection.
    struct net_connection *connection;
    size_t messages_count;
    struct {
        size_t size;
        uint8_t bytes[2048];
    } messages[SCRIPT_STEPS_MAX];
    struct net_timer *timer;
    struct bytes_view unsent;
};

// For cmocka: the state is a proxy with a loop of its own, which does not use the proxy yet.
int scripted_proxy_set_up(void **state);
int scripted_proxy_tear_down(void **state);
// Makes the loop use this proxy. `start` is the URL without the port: "socks5://127.0.0.1".
void scripted_proxy_use(struct scripted_proxy *proxy, const char *start);
void scripted_proxy_stop(struct scripted_proxy *proxy);

#define assert_message(proxy, n, text)                                                             \
    do {                                                                                           \
        assert_int_equal((proxy)->messages[n].size, sizeof(text) - 1);                             \
        assert_memory_equal((proxy)->messages[n].bytes, text, sizeof(text) - 1);                   \
    } while (0)

#endif
